"""Every command knows the events that a route is owed, and a route keeps its place until it lapses."""

import json
from typing import Any

import administered
from own_servers import eventually

EVENTS = 70  # They span two rows of outbox_owed.
SEARCH = '[[routes]]\nname = "search"\nevents = ["a.b"]\nto = "file:search.jsonl"\n'
SHIP = '[[routes]]\nname = "ship"\nevents = ["a.b"]\njob = "ship"\nqueue = "parcels"\n'
QUICK = 'sleep = "50ms"\nlease_renewal = "200ms"'


class Owed(administered.Administered):
    def routes(self, more: str) -> None:
        self.set_up(self.database.url(), more, QUICK)

    def json(self, *words: str, code: int = 0) -> Any:
        return json.loads(self.cli(*words, "--format", "json", code=code))

    def due(self) -> dict[str, int]:
        return {row["route"]: row["due"] for row in self.json("status")["routes"] if row["due"]}

    def states(self, seq: int) -> dict[str, str]:
        timeline = self.json("events", "show", str(seq))["timeline"]
        return {entry["route"]: entry["state"] for entry in timeline}

    def fall_behind(self) -> None:
        """The paused route `search` is owed all events but the last, which it does not take."""
        self.routes(SEARCH)
        self.cli("route", "pause", "search")
        self.write(*range(EVENTS))
        self.sql.run("INSERT INTO outbox_events (type, payload) VALUES ('a.other', '-1')")
        self.cli("relay", "--drain", code=75)
        self.assertEqual(self.sql.count("outbox_deliveries"), 0)

    def catch_up(self) -> list[int]:
        self.cli("route", "resume", "search")
        self.cli("relay", "--drain")
        return sorted(self.delivered("search.jsonl"))

    def test_owed_events_are_shown_and_discarded_like_pending_deliveries(self) -> None:
        self.fall_behind()
        self.assertEqual(self.due(), {"search": EVENTS})
        newest = self.json("events", "--limit=2")["events"]
        self.assertEqual([event["delivery"] for event in newest], ["done", "waiting"])
        self.assertEqual(self.states(1), {"all": "delivered", "search": "waiting"})
        for route, total in ("search", 0), ("all", EVENTS + 1):
            self.assertEqual(int(self.json("replay", "--route", route, "--dry-run")["total"]), total)

        [last] = self.json("deliveries", "--aggregate=k/1", "--due", "--limit=1")["deliveries"]
        self.assertEqual(self.json("deliveries", "show", last["id"])["reasons"][0]["code"], "route_paused")
        self.cli("deliveries", "retry", last["id"])
        self.cli("deliveries", "discard", last["id"])
        first = self.json("deliveries", "--limit=40")
        listed = first["deliveries"] + self.json("deliveries", "--after", first["next"])["deliveries"]
        self.assertEqual(
            [(int(each["event_seq"]), each["status"]) for each in listed],
            [(seq, "discarded" if seq == 68 else "pending") for seq in range(EVENTS, 0, -1)],
        )
        self.assertEqual(self.catch_up(), [number for number in range(EVENTS) if number != 67])
        self.assertEqual(self.due(), {})

    def test_nothing_removes_an_owed_event_and_check_names_its_route(self) -> None:
        self.fall_behind()
        self.routes(SEARCH + '[retention]\nevents = "1s"')
        self.cli("erase", "--aggregate=k/0", "--yes", code=75)
        self.assertIn("owed to routes: 70", self.cli("migrate", "--down-to=0", code=75))
        with self.assertRaisesRegex(Exception, "owed"):
            self.sql.run("DELETE FROM outbox_events")
        eventually(lambda: self.cli("purge") and self.sql.count("outbox_events") <= EVENTS, 0.2)
        self.assertRegex(self.cli("check", code=1), "route search .* holds back retention")
        self.routes(SEARCH + '[retention]\nevents = "1s"\narchive_file = "archive.jsonl"')
        self.cli("purge")
        self.assertEqual(self.delivered("archive.jsonl"), [])
        self.cli("verify")

        self.assertEqual(self.catch_up(), list(range(EVENTS)))
        self.cli("purge")
        self.assertEqual(self.delivered("archive.jsonl"), list(range(EVENTS)))

    def test_verify_finds_owed_events_that_a_restore_has_lost(self) -> None:
        self.fall_behind()
        self.sql.run(f"UPDATE outbox_owed SET bits = bits | {1 << 59} WHERE first_seq = 60")
        [violation] = self.json("verify", code=1)["violations"]
        self.assertEqual((violation["code"], violation["count"]), ("owed_without_event", 1))
        self.assertEqual(self.catch_up(), list(range(EVENTS)))
        self.cli("verify")

    def test_routes_keep_their_place_through_a_deployment_that_lacks_them(self) -> None:
        self.routes(SEARCH + SHIP)
        self.cli("relay")
        self.routes("")
        self.write(0, 1, 2)
        self.cli("relay")
        self.assertEqual(self.due(), {"search": 3, "ship": 3})
        self.assertIn("No running process has this route", self.cli("check"))

        self.routes(SEARCH + SHIP)
        self.cli("relay", "--drain")
        self.assertEqual(sorted(self.delivered("search.jsonl")), [0, 1, 2])
        self.assertEqual(self.states(1), {"all": "delivered", "search": "delivered", "ship": "waiting"})
        self.assertEqual(self.sql.count("outbox_route_absences"), 0)

    def test_a_removed_route_lapses_with_a_record_but_not_after_a_mere_outage(self) -> None:
        self.fall_behind()
        self.routes("")
        self.cli("relay")
        long_ago = "2020-01-01T00:00:00.000000" + ("Z" if "sqlite" in self.database.url() else "")
        self.sql.run(f"UPDATE outbox_route_absences SET counted_at = '{long_ago}'")
        self.cli("relay")
        self.write(EVENTS)
        self.cli("relay")
        self.assertEqual(self.due(), {"search": EVENTS + 1})

        self.routes('[retention]\nremoved_routes = "1h"')
        relay = self.start("relay", "--loop")
        eventually(lambda: "route_lapsed" in relay.log())
        self.write(EVENTS + 1)
        eventually(lambda: EVENTS + 1 in self.delivered())
        self.stop(relay)
        self.assertEqual(self.due(), {"search": EVENTS})  # They are older than the route's last process.
        self.assertEqual(self.states(72), {"all": "delivered", "search": "discarded"})
        self.assertEqual(
            self.sql.run("SELECT action, detail FROM postrider_audit WHERE object = 'search' ORDER BY id")[1:],
            [("route_lapse", ""), ("route_discard", "1 events, from seq 72 to 72")],
        )

    def test_forgetting_a_route_discards_its_events_only_on_request(self) -> None:
        self.fall_behind()
        self.routes("")
        self.cli("route", "forget", "search")
        self.write(EVENTS)
        self.cli("relay")
        self.assertEqual(self.due(), {"search": EVENTS})
        self.assertIn("discarded 70 events", self.cli("route", "forget", "search", "--discard"))
        self.assertEqual(self.due(), {})

    def test_history_that_the_last_release_has_begun_to_give_to_its_first_routes_arrives(self) -> None:
        self.write(*range(EVENTS))
        self.cli("job", "enqueue", "a.b", "--queue=direct")
        self.cli("relay")
        self.routes(SEARCH + SHIP + 'unique_key = "{aggregate_id}"')
        self.cli("relay")
        [(text,)] = self.sql.run("SELECT routes FROM outbox_stored_routes")
        stored = json.loads(text)
        stored["postrider relay"] |= {"backfill_routes": ["search", "ship"], "backfill_last_seq": EVENTS + 1}
        self.sql.run(f"UPDATE outbox_stored_routes SET routes = '{json.dumps(stored)}'")

        self.write(EVENTS)
        self.cli("relay", "--drain")
        self.assertEqual(self.sql.count("outbox_deliveries WHERE job = 'ship'"), administered.AGGREGATES)
        self.routes(SEARCH + SEARCH.replace("search", "later"))
        self.cli("relay", "--drain")
        self.assertEqual(self.delivered("later.jsonl"), [])
        for name in "search.jsonl", "out.jsonl":
            self.assertEqual(by_aggregate(self.delivered(name)), by_aggregate(list(range(EVENTS + 1))))


def by_aggregate(numbers: list[int]) -> list[int]:
    return sorted(numbers, key=lambda number: number % administered.AGGREGATES)


class OnSqlite(Owed, administered.OnSqlite):
    def test_two_relays_with_different_routes_both_send_everything_and_neither_route_lapses(self) -> None:
        self.routes(SEARCH)
        self.cli("relay")
        brief = '[retention]\nremoved_routes = "2s"\n'
        self.routes(brief)
        shared = (self.folder / "postrider.toml").read_text().partition("[[routes]]")[0]
        (self.folder / "other.toml").write_text(shared + SEARCH + brief)
        relays = self.start("relay", "--loop"), self.start("relay", "--loop", "--config=other.toml")
        with self.writing():
            eventually(lambda: len(self.delivered("search.jsonl")) > 100, 0.2)
        self.assert_all_arrive_in_order(self.written)
        eventually(lambda: len(set(self.delivered("search.jsonl"))) == self.written)
        for relay in relays:
            self.assertNotIn("route_lapsed", relay.log())


class OnPostgres(Owed, administered.OnPostgres):
    def test_a_single_pass_waits_for_partitions_that_are_locked(self) -> None:
        self.cli("relay")
        self.write(0)
        with self.database.session() as operator:
            operator.run("BEGIN")
            operator.run("SELECT 1 FROM outbox_partitions FOR UPDATE")
            relay = self.start("relay")
            waiting = "pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'"
            eventually(lambda: self.sql.count(waiting) or relay.poll() is not None)
        self.assertEqual((relay.wait(), self.delivered()), (0, [0]), relay.log())


class OnMariadb(Owed, administered.OnMariadb):
    pass


class OnMysql(Owed, administered.OnMysql):
    pass
