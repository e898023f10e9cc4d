"""Deployments that add, remove, rename, redirect and retire routes, and their rollbacks."""

import json
import os
import re
import signal
import unittest.mock

import administered
from deployed import Deployed, job_route, renamed_from, retired, route
from own_servers import eventually, free_port

AUDIT = route("audit", events="*")
BILLING = route("billing")
INVOICES = route("invoices", "billing", more=renamed_from("billing"))
FEE = job_route("fee", more='serial_key = "{aggregate_id}"')
MANY = 600  # It takes two pages to move them.


class Deployments(Deployed):
    def audited(self, action):
        return self.sql.run(f"SELECT object, detail FROM postrider_audit WHERE action = '{action}' ORDER BY id")

    def leave_backlog(self, routes, name, *numbers):
        self.cli("route", "pause", name, self.config(routes))
        self.write(*numbers)
        self.drain(routes, code=75)

    def test_a_job_route_makes_no_jobs_while_it_is_absent_and_all_when_it_returns(self):
        self.relay(AUDIT)
        eventually(lambda: self.sql.count("outbox_partitions WHERE owner IS NOT NULL"))
        self.stop(self.relay(AUDIT + FEE))
        self.write(*range(MANY))
        eventually(lambda: self.counts("due") == {"fee": MANY}, 0.1)
        self.assertEqual(self.jobs(), [])
        self.assertIn('retired_routes = ["fee"]', self.cli("status"))
        self.assertRegex(self.cli("route", "list"), "fee .* unserved")
        self.relay(AUDIT + FEE)
        self.write(MANY)
        eventually(lambda: len(self.jobs()) > MANY, 0.1)
        self.assert_once_and_in_order(self.jobs(), MANY + 1)

    def test_a_standby_keeps_its_routes_beyond_its_first_term(self):
        self.relay(AUDIT)
        eventually(lambda: self.sql.count("outbox_partitions WHERE owner IS NOT NULL"))
        self.LEASE_TIME = "1s"
        self.relay(AUDIT + FEE)
        query = "SELECT expires_at FROM outbox_route_holders WHERE route = 'fee'"
        first = self.sql.run(query)
        eventually(lambda: self.sql.run(query) != first, 0.1)
        self.assertGreater(self.sql.run(query), first)

    def test_a_rename_and_its_rollback_move_the_backlog_the_dead_letters_and_the_pause(self):
        self.emit("a.b", MANY)
        self.drain(AUDIT + BILLING + 'record = "all"')
        self.sql.run("CREATE TABLE letters AS SELECT * FROM outbox_deliveries")
        self.sql.run("DELETE FROM outbox_deliveries")
        columns = "id, event_seq, event_id, route, retry_delays, timeout_ms, on_failed, available_at, finished_at"
        columns += "" if "sqlite" in self.database.url() else ", slot"
        self.sql.run(
            f"INSERT INTO outbox_deliveries ({columns}, status, failure_code) "
            f"SELECT {columns}, 'failed', 'rejected' FROM letters"
        )
        self.leave_backlog(AUDIT + BILLING, "billing", *range(MANY))
        for name, version in ("invoices", INVOICES), ("billing", BILLING), ("invoices", INVOICES):
            self.drain(AUDIT + version, code=75)
            self.assertEqual((self.counts("due"), self.counts("failed")), ({name: MANY}, {name: 1}))
            self.assertEqual(self.sql.run("SELECT route FROM outbox_routes"), [(name,)])
        self.cli("route", "resume", "invoices")
        self.drain(AUDIT + route("invoices", "billing"))
        self.assert_once_and_in_order(self.sent("billing")[1:], MANY)
        self.assertEqual(self.audited("route_rename")[0], ("invoices", "was billing"))
        self.cli("verify")

    def test_a_rolling_rename_and_its_rollback_send_nothing_twice(self):
        versions = BILLING + job_route("fee"), INVOICES + job_route("charges", more=renamed_from("fee"))
        running = [self.relay(versions[0]), self.relay(versions[0])]
        with self.writing():
            for version in 1, 1, 0, 0:
                running.append(self.relay(versions[version]))
                self.stop(running.pop(0))
                eventually(lambda goal=self.written: goal in self.sent("billing"))
        eventually(lambda: len(self.jobs()) >= self.written <= len(set(self.sent("billing"))))
        self.assert_once_and_in_order(self.sent("billing"), self.written)
        self.assert_once_and_in_order(self.jobs(), self.written)
        renamed = sorted(name for name, _ in self.audited("route_rename"))
        self.assertEqual(renamed, ["billing", "charges", "fee", "invoices"])

    def test_a_new_destination_gets_only_the_backlog_that_it_asks_for(self):
        internal = AUDIT + route("feed", "internal", "*")
        self.emit("user.reset", 9)
        self.leave_backlog(internal, "feed", 0, 1)
        self.cli("route", "resume", "feed")
        self.drain(AUDIT + route("feed", "partner"))
        self.assertEqual(sorted(self.sent("partner")), [0, 1])
        self.assertIn("Only another destination of the route feed", self.cli("status"))
        self.assertRegex(self.audited("route_redirect")[0][1], "from seq 4 on, and a backlog from seq 1 to 3")
        self.drain(internal)
        self.assertEqual((self.sent("internal"), self.counts("due")), ([9], {}))

    def test_a_narrower_filter_sets_aside_what_it_excludes_until_it_asks_again(self):
        wide, narrow = AUDIT + route("feed", events="*"), AUDIT + route("feed")
        self.emit("user.reset", 9)
        self.leave_backlog(wide, "feed", *range(MANY))
        self.drain(narrow, code=75)
        self.cli("route", "resume", "feed")
        self.drain(narrow)
        self.assert_once_and_in_order(self.sent("feed"), MANY)
        self.assertIn("Only an earlier filter of the route feed", self.cli("status"))
        self.drain(wide)
        self.assertEqual((self.sent("feed")[MANY:], self.counts("due")), ([9], {}))

    def test_a_waiting_job_that_it_excludes_becomes_a_dead_letter_that_holds_up_nothing(self):
        self.write(0)
        self.emit("user.left", 1)
        self.drain(job_route("fee", events="*"))
        self.drain(FEE)
        self.assertEqual(self.sql.run("SELECT status, on_failed FROM outbox_deliveries ORDER BY event_seq"),
                         [("pending", "halt"), ("failed", "skip")])
        self.assertIn("handler_retired", self.cli("dead", "list"))

    def test_a_retry_that_it_excludes_fails_the_check_until_it_is_discarded(self):
        self.sql.run("INSERT INTO outbox_events (type, payload, available_at) VALUES ('user.reset', '9', "
                     f"'{'2100-01-01T00:00:00.000000Z' if 'sqlite' in self.database.url() else '2037-01-01'}')")
        self.cli("relay", self.config(route("feed", events="*")))
        self.sql.run("UPDATE outbox_deliveries SET available_at = "
                     f"'{'2020-01-01T00:00:00.000000Z' if 'sqlite' in self.database.url() else '2020-01-01'}'")
        self.drain(route("feed"))
        self.assertEqual(self.sent("feed"), [])
        [advice] = set(re.findall(r"`postrider (route forget feed@\S+ --discard)`", self.cli("check", code=1)))
        self.assertIn("discarded 1 event", self.cli(*advice.split()))
        self.cli("check")

    def test_a_new_route_does_not_get_the_backlog_that_a_removed_one_had_before(self):
        users = route("users", events="user.*")
        self.leave_backlog(users + BILLING, "billing", 0)
        self.write(1)
        self.drain(users)
        self.drain(users + route("partner"))
        self.assertEqual((self.sent("partner"), self.counts("due")), ([1], {"billing": 2}))

    def test_a_retired_route_drops_only_what_came_after_its_last_process(self):
        others = route("others", events="a.b")
        self.leave_backlog(others + BILLING, "billing", 0)
        self.write(1)
        self.emit("a.lone", 2)
        self.drain(others)
        self.drain('unrouted = "fail"\n' + retired("billing") + others)
        self.assertEqual((self.counts("due"), self.counts("failed")), ({"billing": 1}, {"unrouted": 1}))
        self.assertIn("1 event, from seq 1 to 1", self.cli("route", "forget", "billing", "--discard", "--dry-run"))
        self.assertIn("discarded 1 event", self.cli("route", "forget", "billing", "--discard"))
        self.cli("verify")

    def test_its_older_backlog_includes_the_events_that_no_relay_had_read(self):
        self.write(0, 1, 2)
        self.cli("relay", self.config("batch = 1\n" + AUDIT + FEE))
        self.write(3)
        for _ in range(2):
            self.drain(retired("fee") + AUDIT)
        self.assertEqual(self.audited("route_discard"), [("fee", "1 events, from seq 4 to 4")])
        self.drain(AUDIT + FEE)
        self.assertEqual(self.jobs(), [0, 1, 2])

    def test_a_route_that_returns_with_a_narrower_filter_gets_the_rest_only_when_it_asks_again(self):
        wide = route("feed", events="*") + job_route("fee", events="*")
        self.drain(AUDIT + wide)
        self.write(0)
        self.emit("user.left", 1)
        self.drain(AUDIT)
        self.drain(AUDIT + route("feed") + job_route("fee"))
        self.assertEqual((self.sent("feed"), self.jobs()), ([0], [0]))
        self.assertIn("Only an earlier filter of the route fee", self.cli("status"))
        self.drain(AUDIT + wide)
        self.assertEqual((self.sent("feed"), self.jobs(), self.sql.count("outbox_owed")), ([0, 1], [0, 1], 0))

    def test_a_plan_and_a_dry_run_count_the_events_that_no_relay_has_read(self):
        self.write(0, 1, 2)
        self.emit("user.left", 3)
        self.cli("relay", self.config("batch = 1\n" + AUDIT + FEE))
        self.write(4)
        plan = self.cli("route", "plan", "--format=json", self.config(retired("fee") + AUDIT), code=1)
        [change] = json.loads(plan)["changes"]
        self.assertEqual((change["waiting"], change["unread"]), (4, 3))  # The first event's job waits too.
        self.assertIn("older backlog of 2 events", change["detail"])
        self.assertIn("miss 3 events that no relay has read", self.cli("route", "forget", "fee", "--dry-run"))


class OnSqlite(Deployments, administered.OnSqlite):
    def test_a_retirement_under_traffic_leaves_no_backlog(self):
        old = self.relay(AUDIT + BILLING)
        self.write(0)
        eventually(lambda: self.sent("billing") and not self.sql.count("outbox_events WHERE routed_at IS NULL"))
        new = self.relay(retired("billing") + AUDIT)
        for process in old, new:
            eventually(lambda log=process.log: "route_name_disputed" in log())
        self.sql.run("CREATE TRIGGER traffic AFTER UPDATE OF ended_at ON outbox_route_holders "
                     "BEGIN INSERT INTO outbox_events (type, payload) VALUES ('a.b', '1'); END")
        self.stop(old)
        eventually(lambda: self.audited("route_forget") and 1 in self.sent("audit"), 0.1)
        self.assertEqual(self.counts("due"), {})

    def test_a_transfer_that_fails_stops_no_other_route_and_fails_the_check(self):
        self.LEASE_TIME = "1s"
        both = AUDIT + job_route("fee") + job_route("tax").replace("charge", "tax")
        self.drain(both)
        self.write(0)
        self.drain(AUDIT)
        self.sql.run("CREATE TRIGGER stall BEFORE INSERT ON outbox_deliveries WHEN new.route = 'fee' "
                     "BEGIN SELECT raise(ABORT, 'not yet'); END")
        self.relay(both)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE route = 'tax'"))
        eventually(lambda: self.sql.count("outbox_service_failures WHERE needs_operator"), 0.1)
        self.assertRegex(self.cli("check", code=1), "route.transfer.*fee")
        self.sql.run("DROP TRIGGER stall")
        eventually(lambda: self.jobs() == [0, 0] and not self.sql.count("outbox_service_failures"), 0.1)

    def test_a_rename_can_be_declared_afterwards(self):
        self.leave_backlog(AUDIT + BILLING, "billing", 0)
        self.cli("route", "resume", "billing")
        self.write(1)
        self.drain(AUDIT + route("invoices", "billing"))
        self.assertIn('renamed_from = "billing"', self.cli("status"))
        self.drain(AUDIT + INVOICES)
        self.assertEqual((self.sent("billing"), self.counts("due")), ([1, 0], {}))

    def test_so_can_the_way_back_from_a_rename_that_was_not_declared(self):
        self.leave_backlog(AUDIT + BILLING, "billing", 0)
        self.cli("route", "resume", "billing")
        self.write(1)
        self.drain(AUDIT + route("invoices", "billing"))
        back = AUDIT + route("billing", more=renamed_from("invoices"))
        self.assertIn("renamed", self.cli("route", "plan", self.config(back)))
        self.drain(back)
        self.assertEqual((self.sent("billing"), self.counts("due")), ([1, 0], {}))

    def test_two_routes_that_swap_their_names_each_keep_their_backlog(self):
        self.drain(AUDIT + route("x", "orders") + route("y", "users", "user.*"))
        self.write(0)
        self.emit("user.new", 1)
        self.drain(AUDIT)
        self.drain(AUDIT + route("y", "orders") + route("x", "users", "user.*"))
        self.assertEqual((self.sent("orders"), self.sent("users"), self.counts("due")), ([0], [1], {}))

    def test_a_former_destination_that_stays_under_another_name_gets_its_backlog_too(self):
        self.leave_backlog(AUDIT + route("feed", "old"), "feed", 0, 1)
        self.cli("route", "resume", "feed")
        self.write(2)
        self.drain(AUDIT + route("feed", "new") + route("legacy", "old"))
        for file in "old", "new":
            self.assert_once_and_in_order(self.sent(file), 3)

    def test_so_does_one_that_swaps_names_with_a_route_that_has_sent_the_same_events(self):
        self.leave_backlog(AUDIT + route("x", "all", "*") + route("y", "some"), "x", 0)
        self.cli("route", "resume", "x")
        self.drain(AUDIT + route("y", "all", "*") + route("x", "some"))
        self.assertEqual((self.sent("all"), self.counts("due")), ([0], {}))

    def test_forgetting_a_route_names_the_events_that_no_relay_has_read(self):
        self.write(0, 1)
        self.cli("relay", self.config("batch = 1\n" + AUDIT + FEE))
        self.assertIn("events from seq 2 on", self.cli("route", "forget", "fee"))

    def test_events_that_only_an_absent_route_matches_go_to_a_new_one_once(self):
        users = route("users", events="user.*")
        self.drain(users + BILLING)
        self.write(0)
        for version in "", route("invoices", "billing"), INVOICES:
            self.drain(users + version)
        self.assertEqual((self.sent("billing"), self.counts("due")), ([0], {}))

    def test_they_are_not_discarded_before_the_new_route_has_got_them(self):
        users, invoices = route("users", events="user.*"), route("invoices")
        self.drain(users + BILLING)
        self.write(0)
        self.drain(users)
        self.sql.run("CREATE TRIGGER stall BEFORE INSERT ON outbox_owed BEGIN SELECT raise(ABORT, 'not yet'); END")
        self.stop(self.relay(users + invoices))
        self.assertIn("being moved", self.cli("route", "forget", "billing", "--discard", code=75))
        self.sql.run("DROP TRIGGER stall")
        self.drain(users + invoices)
        self.assertEqual(self.sent("invoices"), [0])
        self.assertIn("discarded 1 event", self.cli("route", "forget", "billing", "--discard"))

    def test_they_are_held_when_that_route_is_retired(self):
        users = route("users", events="user.*")
        self.drain(users + BILLING)
        self.write(0)
        self.drain(users)
        self.assertIn("No route has taken 1 event", self.cli("route", "forget", "billing", "--discard"))
        self.assertEqual(json.loads(self.cli("events", "--format=json"))["events"][0]["delivery"], "waiting")
        self.drain(route("users", events="*") + FEE)
        self.assertEqual((self.sent("users"), self.jobs(), self.sql.count("outbox_owed")), ([0], [0], 0))

    def test_a_route_is_not_retired_while_a_standby_has_it_but_after_its_crash(self):
        self.LEASE_TIME = "600ms"
        reader = self.relay(retired("fee") + AUDIT)
        eventually(lambda: "lease_gained" in reader.log())
        standby = self.relay(AUDIT + FEE)
        eventually(lambda: "fee" in self.cli("route", "list"))
        self.write(0)
        eventually(self.jobs)
        standby.kill()
        eventually(lambda: self.audited("route_forget"), 0.1)
        self.write(1)
        eventually(lambda: not self.sql.count("outbox_events WHERE routed_at IS NULL"))
        self.assertEqual((self.jobs(), self.sql.count("outbox_owed")), ([0], 0))

    def test_a_pass_from_cron_makes_its_jobs_beside_a_looping_relay(self):
        self.LEASE_TIME = "2s"
        self.drain(FEE)
        self.relay(AUDIT)
        self.write(0)
        eventually(lambda: self.sql.count("outbox_owed"))
        self.cli("relay", self.config(FEE), code=75)
        self.assertEqual(self.jobs(), [0])

    def test_a_second_service_with_the_same_name_gets_its_events_under_a_new_one(self):
        first = self.relay(route("all", "orders"))
        eventually(lambda: "lease_gained" in first.log())
        second = self.relay(route("all", "users", "user.*"))
        eventually(lambda: "route_redefined" in second.log())
        self.emit("user.new", 1)
        self.write(0)
        eventually(lambda: self.sql.count("outbox_owed") and self.sent("orders"))
        self.sql.run("UPDATE outbox_route_holders SET started_at = '2020-01-01T00:00:00.000000Z'")
        self.assertIn("replay --route NAME --since 2020-01-01", self.cli("check", code=1))
        self.stop(second)
        self.assertIn("all@", self.cli("check", "--max-due-age=1ms", code=1))
        self.relay(route("users", events="user.*"))
        eventually(lambda: self.sent("users"))
        self.assertEqual((set(self.sent("orders")), self.sent("users")), ({0}, [1]))
        self.cli("check")

    def test_check_tells_a_rollback_from_services_that_take_turns(self):
        self.drain(route("all", "a"))
        self.write(0)
        for file in "bab":
            self.drain(route("all", file))
        self.cli("check")
        self.drain(route("all", "a"))
        [since] = re.findall(r"keep taking turns.* --since (\S+)`", self.cli("check", code=1))
        self.assertEqual(self.sql.count(f"outbox_events WHERE created_at >= '{since}'"), 1)
        self.drain(route("search", "b"))
        self.cli("check")

    def test_webhooks_that_differ_only_in_a_query_or_a_variable_are_different_destinations(self):
        def plan(to, path="a"):
            text = f'[[routes]]\nname = "hook"\nto = "{to}"\n[routes.http]\nallow = ["127.0.0.1"]\nplain_http = true\n'
            with unittest.mock.patch.dict(os.environ, HOOK=f"{host}/{path}"):
                planned = self.cli("route", "plan", self.config(text))
                self.drain(text)
            return planned

        host = f"http://127.0.0.1:{self.enterContext(free_port())}"
        for first, second in ([f"{host}/?team=a"], [f"{host}/?team=b"]), (["${HOOK}"], ["${HOOK}", "b"]):
            plan(*first)
            self.assertIn("would not change", plan(*first))
            self.assertIn("redirected", plan(*second))

    def test_so_are_files_of_one_name_in_different_folders(self):
        self.drain(BILLING)
        self.folder /= "other"
        self.folder.mkdir()
        self.assertIn("redirected", self.cli("route", "plan", self.config(BILLING)))

    def test_another_token_or_header_is_another_destination_only_with_another_filter(self):
        def plan(to, key, events):
            text = (f'[[routes]]\nname = "hook"\nevents = ["{events}"]\nto = "{to}"\n[routes.http]\n'
                    f'allow = ["127.0.0.1"]\nplain_http = true\nheaders = ["X-Key: {key}"]\n')
            planned = self.cli("route", "plan", self.config(text))
            self.drain(text)
            return planned

        url = f"http://127.0.0.1:{self.enterContext(free_port())}/hook"
        for name in "ab":
            (self.folder / name).write_text(f"{url}/{name}1{'0123456789abcdef' * 2}")
        files = [(f"${{file:{self.folder / name}}}", "a") for name in "ab"]
        for first, second in ((url, "a"), (url, "b")), ((url, "a"), (f"{url}?team=b", "a")), files:
            plan(*first, "a.*")
            self.assertIn("would not change", plan(*second, "a.*"))
            self.assertNotIn("redirected", plan(*second, "b.*"))
            plan(*first, "a.*")
            self.assertIn("redirected", plan(*second, "b.*"))

    def test_neither_the_flag_nor_init_takes_the_route_of_a_file(self):
        self.cli("relay")
        self.write(0)
        for mode in "--drain", "--loop":
            self.assertIn("route test all", self.cli("relay", mode, self.config(""), "--to=file:flag.jsonl", code=78))
        self.cli("relay")
        self.assertEqual((self.sent("flag"), self.delivered()), ([], [0]))
        init = self.start("init", "--config=new.toml", f"--store={self.database.url()}", "--to=file:other.jsonl")
        self.assertEqual(init.wait(), 0)
        self.assertIn('already has a route "all"', init.log())

    def test_the_plan_lists_each_change_and_fails_for_a_route_that_is_left_absent(self):
        def plan(text, *flags, code=0):
            found = json.loads(self.cli("route", "plan", "--format=json", self.config(text), *flags, code=code))
            return {each["route"]: (each["change"], each["waiting"]) for each in found["changes"]}

        before = AUDIT + BILLING + route("feed") + route("old")
        self.leave_backlog(before, "billing", 0, 1)
        running = self.relay(before)
        eventually(lambda: "lease_gained" in running.log())
        self.assertEqual(plan(before), {})
        after = route("audit") + INVOICES + route("feed", "partner") + FEE
        expected = {"audit": ("changed", 0), "invoices": ("renamed", 2), "feed": ("redirected", 0), "fee": ("added", 0)}
        self.assertEqual(plan(after, code=1), expected | {"old": ("absent", 0)})
        plan(after, "--allow-absent=old")
        self.assertEqual(plan(retired("old") + after), expected | {"old": ("retired", 0)})
        plan(retired("billing", "feed", "old") + AUDIT, code=1)
        self.assertIn("still owed", self.cli("route", "plan", self.config(job_route("billing")), code=78))
        self.assertRegex(self.relay(after).log(), r'route_planned.*"invoices"')

    def test_a_reload_that_cannot_be_applied_is_refused(self):
        self.leave_backlog(AUDIT + BILLING, "billing", 0)
        relay = self.relay(AUDIT + BILLING)
        file = self.folder / relay.args[-1].removeprefix("--config=")
        file.write_text(file.read_text().replace(BILLING, job_route("billing")))
        relay.send_signal(signal.SIGHUP)
        eventually(lambda: "reload_refused" in relay.log())
        self.write(1)
        eventually(lambda: 1 in self.sent("audit"))

    def test_contradicting_names_are_refused(self):
        twin = route("twin", more=renamed_from("billing"))
        for text in BILLING + INVOICES, INVOICES + twin, retired("billing") + BILLING:
            self.assertIn("Remove", self.drain(text, code=78))
        self.drain(BILLING)
        self.cli("migrate", "--down-to=39", "--yes")
        self.assertIn("postrider migrate", self.drain(INVOICES, code=78))

    def test_a_copy_that_discards_its_work_forgets_the_routes_of_its_original(self):
        original = self.relay(AUDIT + FEE)
        eventually(lambda: "lease_gained" in original.log())
        original.kill()
        self.cli("identity", "renew", "--open-work=discard")
        self.assertEqual(self.sql.count("outbox_route_holders"), 0)
        self.assertNotIn("fee", self.cli("route", "plan", self.config(AUDIT)))


class OnPostgres(Deployments, administered.OnPostgres):
    def event_rows_read(self):
        sessions = "pg_stat_activity WHERE datname = current_database() AND application_name ~ '^postrider'"
        eventually(lambda: not self.sql.count(sessions))
        query = "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_user_tables WHERE relname = 'outbox_events'"
        return self.sql.run(query)[0][0]

    def test_a_late_commit_counts_as_unread_and_is_found_without_reading_the_history(self):
        history = 5000
        self.sql.run(f"INSERT INTO outbox_events (type, payload) SELECT 'old', '0' FROM generate_series(1, {history})")
        with self.database.session() as late:
            late.run("BEGIN")
            self.write(0, session=late)
            self.write(1)
            self.drain(AUDIT + BILLING)
            late.run("COMMIT")
        before = self.event_rows_read()
        self.assertIn(f"events from seq {history + 1} on", self.cli("route", "forget", "billing"))
        self.assertLess(self.event_rows_read() - before, history / 10)


class OnMariadb(Deployments, administered.OnMariadb):
    pass


class OnMysql(Deployments, administered.OnMysql):
    pass
