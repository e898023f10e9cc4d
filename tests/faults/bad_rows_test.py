"""Rows, ranges and disks that must neither stop a relay nor make it pass over or repeat events."""

import json
import os

import administered
from own_servers import eventually


class Postgres(administered.OnPostgres):
    def dead_letters(self):
        return json.loads(self.cli("dead", "list", "--format", "json"))

    def refuse(self, operation, condition, state):
        self.sql.run(f"""
            CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql
            AS $$ BEGIN RAISE EXCEPTION 'refused' USING ERRCODE = '{state}'; END $$;
            CREATE TRIGGER refuse BEFORE {operation} FOR EACH ROW WHEN ({condition}) EXECUTE FUNCTION refuse()""")

    def test_in_direct_mode_each_invalid_row_is_a_dead_letter_and_the_others_go_on(self):
        self.cli("insert-mode", "direct")
        long = f"'{os.urandom(4000).hex()}'"
        valid = {"aggregate_type": "'bad'", "aggregate_id": "gen_random_uuid()", "type": "'a.b'", "payload": "'-1'"}
        rows = [{"aggregate_id": long}, {"aggregate_type": long}, {"aggregate_id": f"repeat('é', 131) || {long}"},
                {"aggregate_id": long, "aggregate_type": "NULL"}, {"type": f"'a.' || {long}"}, {"content_type": long},
                {"headers": "'[1'"}, {"available_at": "'infinity'", "aggregate_id": f"'x' || {long}"}]
        for number, row in enumerate(rows):
            row = valid | row  # noqa: PLW2901
            self.sql.run(f"INSERT INTO outbox_events ({', '.join(row)}) VALUES ({', '.join(row.values())})")
            self.write(number)
        relay = self.start("relay", "--loop")
        eventually(lambda: len(self.dead_letters()) == len(rows), 0.2)
        self.cli("dead", "retry", "--all", "--yes")
        self.write(len(rows))
        self.assert_all_arrive_in_order(len(rows) + 1)
        eventually(lambda: [each["generation"] for each in self.dead_letters()] == [2] * len(rows), 0.2)
        self.assertNotIn("store_failed", relay.log())

    def test_on_a_full_disk_the_marking_is_repeated_and_the_sending_is_not(self):
        self.write(*range(200))
        self.sql.run("CREATE SEQUENCE tries")
        self.refuse("UPDATE ON outbox_events", "nextval('tries') > 0", "53100")
        relay = self.start("relay", "--loop")
        eventually(lambda: self.sql.run("SELECT last_value FROM tries")[0][0] > 6)
        self.sql.run("DROP TRIGGER refuse ON outbox_events")
        eventually(lambda: self.sql.count("outbox_unrouted") == 0)
        self.stop(relay)
        self.assertEqual(sorted(self.delivered()), list(range(200)))
        self.assertEqual([relay.log().count(f'"{kind}"') for kind in ("store_failed", "store_recovered")], [1, 1])

    def test_an_event_whose_result_is_refused_becomes_a_dead_letter(self):
        self.assert_refusal_is_isolated("22000")

    def test_so_does_one_for_which_a_trigger_raises_a_plain_exception(self):
        self.assert_refusal_is_isolated("P0001")

    def assert_refusal_is_isolated(self, state):
        self.set_up(self.database.url(), 'record = "all"\non_failed = "skip"')
        self.write(*range(200))
        self.refuse("INSERT ON outbox_deliveries", "NEW.event_seq = 30 AND NEW.status = 'completed'", state)
        self.start("relay", "--loop")
        eventually(lambda: self.sql.count("outbox_unrouted") == 0)
        self.assertEqual([(each["event_seq"], each["failure_code"]) for each in self.dead_letters()],
                         [("30", "result_refused")])
        self.assert_all_arrive_in_order(200)
        self.assertLess(len(self.delivered()), 3 * 200)

    def lose_events(self, above):
        """As a restore does that has older events than ranges."""
        self.sql.run(f"""
            BEGIN; SET LOCAL session_replication_role = replica; DELETE FROM outbox_events WHERE seq > {above};
            SELECT setval('outbox_events_seq', {above + 1}, false); COMMIT""")

    def route_with_the_cursor_mark(self, count):
        self.set_up(self.database.url(), relay='mark = "cursor"\nbatch = 7')
        self.write(*range(count))
        self.cli("relay", "--drain")
        (self.folder / "out.jsonl").unlink()

    def test_ranges_that_have_outlived_their_events_swallow_no_new_event(self):
        self.route_with_the_cursor_mark(100)
        self.lose_events(above=10)
        self.write(*range(120))
        self.assertIn("ranges_stale", self.cli("doctor", "--format", "json"))
        self.cli("relay", "--drain")
        self.assertEqual(len(self.delivered()), 120)
        self.assert_all_arrive_in_order(120)
        self.assertNotIn("ranges_stale", self.cli("doctor", "--deep", "--format", "json"))
        self.cli("verify")

    def test_a_running_relay_notices_stale_ranges(self):
        self.route_with_the_cursor_mark(30)
        relay = self.start("relay", "--loop")
        eventually(lambda: "lease_gained" in relay.log())
        self.lose_events(above=0)
        self.write(*range(20))
        self.assert_all_arrive_in_order(20)

    def test_an_event_from_a_clock_that_is_ahead_does_not_contradict_its_range(self):
        self.sql.run("ALTER TABLE outbox_events ALTER created_at SET DEFAULT now() + interval '1 hour'")
        self.route_with_the_cursor_mark(10)
        self.cli("relay", "--drain")
        self.assertEqual(self.delivered(), [])
