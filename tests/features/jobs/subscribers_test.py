"""Subscribers through kills, deployments and rollbacks, alone and beside a relay."""

import json
import os
import signal
import subprocess
import sys
import unittest.mock
from pathlib import Path

import administered
from deployed import Deployed, by_aggregate, job_route, route
from own_servers import PATIENCE, PROGRAM, eventually

HERE = Path(__file__).resolve().parent
ALL = {"on": "a.*", "retry_delays": [0.05] * 20, "max_deaths": 20}
BILL = ALL | {"name": "Bill", "renamed_from": "invoice"}
HALT = {"on_failed": "halt"}
RELAY = route("audit", events="*")


class Subscribed(Deployed):
    LEASE_TIME = "2s"
    WRITE_INTERVAL = 0.15

    def use(self, database):
        super().use(database)
        serial = "INTEGER" if "sqlite" in database.url() else "SERIAL"
        self.sql.run(f"CREATE TABLE ledger (id {serial} PRIMARY KEY, account varchar(20), n integer)")
        (self.folder / "postrider.toml").write_text(f'store = "{database.url()}"\n')
        self.enterContext(unittest.mock.patch.dict(os.environ, {
            "POSTRIDER": str(PROGRAM), "POSTRIDER_STORE": database.url(),
            "PYTHONPATH": str(HERE.parents[2] / "clients/python")}))

    def app(self, version, word):
        return self.start("-B", HERE / "subscribers_app.py", json.dumps(version), word, program=sys.executable)

    def processes(self):
        return {row[0] for row in self.sql.run("SELECT process FROM outbox_route_holders")}

    def worker(self, version, more=""):
        """Returns once the worker has recorded its subscribers."""
        before = self.processes()
        process = self.app(version, self.config(
            f'[metrics]\nworker_listen = "off"\n[worker]\nheartbeat = "500ms"\ndead_after = "4s"\n{more}'))
        self.addCleanup(lambda: (process.terminate(), process.wait(PATIENCE)))
        subscribes = any("on" in options for options in version.values())
        eventually(lambda: process.poll() is not None
                   or (self.processes() - before if subscribes else "worker_started" in process.log()), 0.05)
        self.assertIsNone(process.poll(), process.log())
        return process

    def register(self, version):
        process = self.app(version, "subscribe")
        self.assertEqual(process.wait(PATIENCE), 0, process.log())

    def booked(self, account):
        return [int(n) for (n,) in self.sql.run(f"SELECT n FROM ledger WHERE account = '{account}' ORDER BY id")]

    def skip_waits(self):
        """A job that has met a worker without its handler waits for 15 seconds or more."""
        for (job,) in self.sql.run("SELECT id FROM outbox_deliveries WHERE failure_code = 'no_handler' "
                                   "AND status = 'pending'"):
            self.sql.run(f"UPDATE outbox_deliveries SET available_at = (SELECT min(created_at) FROM outbox_events) "
                         f"WHERE id = '{job}' AND status = 'pending'")

    def await_booked(self, account, *numbers):
        eventually(lambda: self.skip_waits() or set(numbers) <= set(self.booked(account)), 0.2)

    def stored(self):
        (text,), = self.sql.run("SELECT routes FROM outbox_stored_routes")
        return {each["job"]: each["queue"] for each in json.loads(text).get("subscribers", {}).get("routes", [])}

    def readers(self):
        return {row[0] for row in self.sql.run("SELECT owner FROM outbox_partitions")}

    def relay_reads(self):
        return all((owner or "").startswith("relay") for owner in self.readers())


class Ledger(Subscribed):
    def kill(self, process):
        children = [int(pid) for path in Path(f"/proc/{process.pid}/task").glob("*/children")
                    for pid in path.read_text().split()]
        process.send_signal(signal.SIGSTOP)
        for pid in (*children, process.pid):
            os.kill(pid, signal.SIGKILL)
        process.wait()

    def roll(self, version, end):
        old, self.running = self.running, self.worker(version)
        self.await_booked("stock", self.written + 1)
        end(old)
        wanted = {options.get("name", key): options.get("queue", "default")
                  for key, options in version.items() if key not in ("retired", *version.get("retired", []))}
        eventually(lambda: wanted.items() <= self.stored().items()
                   and not set(version.get("retired", [])) & set(self.stored()), 0.1)
        self.await_booked("invoice", self.written + 1)

    def test_every_effect_happens_once_and_in_order(self):
        first = {"invoice": ALL, "stock": ALL}
        added = first | {"mail": ALL}
        moved = added | {"invoice": ALL | {"queue": "slow", "priority": 1}}
        renamed = added | {"invoice": BILL}
        retired = renamed | {"retired": ["mail"]}
        crash = self.kill if os.environ.get("POSTRIDER_TEST_FULL") else self.stop
        self.running = self.worker(first)
        with self.writing():
            self.roll(added, self.kill)
            mail_from = self.written + 1
            for version, end in [(first, self.stop), (added, crash), (moved, crash), (added, self.stop)]:
                self.roll(version, end)
            relay = self.relay(RELAY)
            for version, end in [(renamed, self.stop), (added, crash), (renamed, self.kill)]:
                self.roll(version, end)
            relay.kill()
            mail_until = self.written
            self.roll(retired, crash)
            self.await_booked("stock", unwanted := self.written + 1)
            self.register(renamed)
            self.await_booked("stock", (mail_again := self.written + 1) + 3)
            self.roll(renamed, self.stop)
        for account in ("invoice", "stock"):
            self.await_booked(account, *range(self.written))
            self.assert_once_and_in_order(self.booked(account), self.written)
        self.await_booked("mail", *range(mail_from, mail_until), *range(mail_again, self.written))
        mails = self.booked("mail")
        self.assertEqual(by_aggregate(mails), by_aggregate(sorted(set(mails))))
        self.assertNotIn(unwanted, mails)
        eventually(lambda: not self.sql.count("outbox_deliveries WHERE kind = 'job' AND status <> 'completed'"), 0.1)


class Moves(Subscribed):
    def test_open_jobs_take_their_order_and_their_receipts_to_a_new_name_and_queue(self):
        (self.folder / "invoice.unconfirmed").touch()
        old = self.worker({"invoice": ALL})
        self.write(*range(600))  # It takes two pages to move them.
        self.await_booked("invoice", 0, 1, 2)
        eventually(lambda: self.sql.count("outbox_deliveries") == 600)
        self.worker({"invoice": BILL | {"queue": "slow"}})
        self.assertEqual(self.stored(), {"invoice": "default"})
        self.stop(old)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE job = 'Bill' AND queue = 'slow'") == 600, 0.1)
        self.write(600)
        eventually(lambda: self.sql.count("outbox_deliveries") == 601, 0.1)
        self.assertEqual(len(self.sql.run("SELECT DISTINCT serial_key FROM outbox_deliveries")), 3)
        self.assertEqual(sorted(self.booked("invoice")), [0, 1, 2])
        (self.folder / "invoice.unconfirmed").unlink()
        self.await_booked("invoice", *range(9))
        self.assert_once_and_in_order([n for n in self.booked("invoice") if n < 9], 9)

    def halt_first_aggregate(self):
        """Event 0 becomes a dead letter, and event 3 waits behind it."""
        (self.folder / "invoice.refuses.0").touch()
        worker = self.worker({"invoice": ALL | HALT})
        self.write(*range(6))
        self.await_booked("invoice", 1, 2, 4, 5)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status = 'failed'") == 1)
        return worker

    def assert_halted_until_retry(self):
        self.write(7)
        self.await_booked("invoice", 7)
        self.assertEqual(sorted(self.booked("invoice")), [1, 2, 4, 5, 7])
        (self.folder / "invoice.refuses.0").unlink()
        self.cli("dead", "retry", "--all", "--yes")
        self.await_booked("invoice", 0, 3)
        self.assertEqual(self.booked("invoice")[5:], [0, 3])

    def test_a_halted_key_stays_halted_under_a_new_name_and_queue(self):
        old = self.halt_first_aggregate()
        self.worker({"invoice": BILL | HALT | {"queue": "slow"}})
        self.stop(old)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE job = 'Bill' AND queue = 'slow'") == 2, 0.1)
        self.assert_halted_until_retry()

    def test_a_retry_counts_the_later_jobs_of_a_former_name_and_queue(self):
        self.assert_counts_across_a_move({})

    def test_a_retry_counts_those_of_a_chosen_serial_key_too(self):
        self.assert_counts_across_a_move({"serial_key": "books/{aggregate_id}"})

    def assert_counts_across_a_move(self, options):
        options = options | {"on_failed": "skip"}
        (self.folder / "invoice.refuses.0").touch()
        old = self.worker({"invoice": ALL | options})
        self.write(0, 3, 6)
        self.await_booked("invoice", 3, 6)
        self.worker({"invoice": BILL | options | {"queue": "slow"}})
        self.stop(old)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE job = 'Bill'") == 1, 0.1)
        answer = json.loads(self.cli("job", "retry", "--all", "--dry-run", "--format=json"))
        self.assertEqual(answer["successors"]["count"], 2)

    def test_a_subscriber_takes_over_from_a_job_route_in_another_queue(self):
        version = {"invoice": ALL | {"name": "charge", "queue": "money"}}
        old = self.relay(RELAY + job_route("fee"))
        version["invoice"]["renamed_from"] = "fee"
        self.register(version)
        self.write(0)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE queue = 'fees'"))
        self.worker(version)
        self.write(1)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE queue = 'fees'") == 2)
        self.stop(old)
        self.write(2)
        self.await_booked("invoice", 0, 1, 2)
        self.assertEqual(self.sql.run("SELECT queue FROM outbox_deliveries"), [("money",)] * 3)

    def test_open_jobs_share_the_keys_of_later_ones_on_the_way_to_a_subscriber_and_back(self):
        def lines():
            return self.sql.run("SELECT DISTINCT job, queue, serial_key FROM outbox_deliveries "
                                "WHERE status = 'pending'")

        old = RELAY + job_route("fee", events="a.b", more='serial_key = "{aggregate_id}"')
        self.cli("queue", "pause", "money", "--in-advance")
        self.write(0)
        self.drain(old)
        worker = self.worker({"invoice": ALL | {"queue": "money", "renamed_from": "fee"}})
        self.write(3)
        self.emit("a.other", 4)
        eventually(lambda: self.jobs() == [0, 3, 4], 0.1)
        self.assertEqual({key for _, _, key in lines()}, {"subscriber.invoice/k/0", None})
        self.stop(worker)
        self.write(6)
        self.drain(old)
        self.assertEqual((self.jobs(), lines()), ([0, 3, 4, 6], [("charge", "fees", "0")]))
        failed = "SELECT route, job, failure_code FROM outbox_deliveries WHERE status = 'failed'"
        self.assertEqual(self.sql.run(failed), [("fee", "invoice", "handler_retired")])

    def test_jobs_without_a_key_that_were_put_off_run_first_under_their_subscriber(self):
        old = self.relay(RELAY + job_route("fee"))
        self.write(0, 3)
        eventually(lambda: self.jobs() == [0, 3], 0.1)
        later = "2037-01-01T00:00:00.000000Z" if "sqlite" in self.database.url() else "2037-01-01 00:00:00"
        self.sql.run(f"UPDATE outbox_deliveries SET failure_code = 'no_handler', available_at = '{later}'")
        self.worker({"invoice": ALL | {"renamed_from": "fee"}})
        self.stop(old)
        self.write(6)
        eventually(lambda: len(self.booked("invoice")) == 3, 0.1)
        self.assertEqual(self.booked("invoice"), [0, 3, 6])
        self.assertEqual(self.sql.run("SELECT DISTINCT serial_key FROM outbox_deliveries"),
                         [("subscriber.invoice/k/0",)])

    def test_a_worker_that_replaces_a_stopped_job_route_puts_off_none_of_its_jobs(self):
        self.write(0, 3)
        self.drain(RELAY + job_route("fee"))
        self.write(6)
        worker = self.worker({"invoice": ALL | {"queue": "fees", "renamed_from": "fee"}})
        eventually(lambda: len(self.booked("invoice")) == 3, 0.1)
        self.assertEqual(self.booked("invoice"), [0, 3, 6])
        self.assertNotIn("handler_missing", worker.log())

    def test_the_first_route_gets_no_history_but_all_that_follows_its_migration(self):
        self.worker({"invoice": ALL})
        self.write(0)
        self.await_booked("invoice", 0)
        self.cli("migrate", self.config(RELAY))
        self.write(3)
        self.await_booked("invoice", 3)
        self.relay(RELAY)
        self.write(6)
        eventually(lambda: 6 in self.sent("audit"))
        self.assertEqual(self.sent("audit"), [3, 6])

    def test_a_subscriber_whose_record_is_lost_misses_nothing_and_check_fails(self):
        self.register({"invoice": ALL})
        self.drain(RELAY)
        self.sql.run("DELETE FROM outbox_stored_routes")
        self.write(0)
        self.drain(RELAY)
        self.worker({"invoice": ALL | {"queue": "bills"}})
        self.await_booked("invoice", 0)
        self.assertIn("missing from outbox_stored_routes", self.cli("check", code=1))
        self.cli("verify", "--accept-loss", "--reason=replayed")
        self.cli("verify")

    def test_a_worker_reads_only_while_no_relay_runs(self):
        self.worker({"invoice": ALL})
        self.write(0)
        self.await_booked("invoice", 0)
        for number in (1, 3):
            relay = self.relay(RELAY)
            eventually(self.relay_reads, 0.1)
            self.write(number)
            self.await_booked("invoice", number)
            eventually(lambda sent=number: sent in self.sent("audit"))
            self.stop(relay)
            self.write(number + 1)
            self.await_booked("invoice", number + 1)
        self.assertEqual(sorted(self.sent("audit")), [1, 2, 3])


class OnSqlite(Moves, administered.OnSqlite):
    def test_a_registered_type_waits_for_its_version_and_a_dropped_one_holds_up_nothing(self):
        before, after = {"invoice": ALL | {"on": "a.b"}}, {"invoice": ALL | {"on": ["a.b", "a.new"]}}
        self.relay(RELAY)
        self.worker(before)
        self.register(after)
        self.emit("a.new", 1)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE failure_code = 'no_handler'"))
        self.assertEqual(self.booked("invoice"), [])
        self.assertIn("route forget", self.sql.run("SELECT failure_detail FROM outbox_deliveries")[0][0])
        (self.folder / "invoice.unconfirmed").touch()
        new = self.worker(after)
        self.await_booked("invoice", 1)
        self.stop(new)
        self.emit("a.new", 2)
        eventually(lambda: self.sql.count("outbox_deliveries") == 2)
        self.cli("route", "forget", "invoice", "--type=a.new")
        eventually(lambda: self.skip_waits() or "handler_retired" in self.cli("dead", "list"), 0.2)

    def test_the_job_of_a_dropped_type_does_not_halt_its_aggregate(self):
        self.cli("queue", "pause", "default")
        old = self.worker({"invoice": ALL | HALT})
        self.sql.run("INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) "
                     "VALUES ('k', '0', 'a.dropped', '0')")
        self.write(3)
        eventually(lambda: len(self.jobs()) == 2)
        self.stop(old)
        self.worker({"invoice": ALL | HALT | {"on": "a.b"}})
        self.cli("queue", "resume", "default")
        self.await_booked("invoice", 3)
        self.assertEqual(self.booked("invoice"), [3])

    def test_a_type_registered_for_the_successor_of_a_job_route_waits_for_it(self):
        version = {"invoice": ALL | {"renamed_from": "fee"}}
        old = self.relay(RELAY + job_route("fee", events="a.b"))
        self.register(version)
        self.write(0)
        self.emit("a.other", 1)
        eventually(lambda: len(self.sent("audit")) == 2 and self.sql.count("outbox_owed"))
        self.assertEqual(self.jobs(), [0])
        self.assertIn("Only the subscriber that replaces the job route fee", self.cli("status"))
        self.stop(old)
        self.emit("a.other", 2)
        self.drain(RELAY)
        self.worker(version)
        self.await_booked("invoice", 0, 1, 2)

    def test_check_fails_if_the_registered_successor_of_a_job_route_never_starts(self):
        self.relay(RELAY + job_route("fee", events="a.b"))
        self.register({"invoice": ALL | {"renamed_from": "fee"}})
        self.sql.run("INSERT INTO outbox_events (type, payload, created_at) "
                     "VALUES ('a.other', '1', strftime('%Y-%m-%dT%H:%M:%S.000000Z', 'now', '-2 minutes'))")
        eventually(lambda: self.sql.count("outbox_owed WHERE route LIKE 'fee@%'"))
        self.assertIn("route forget fee --type", self.cli("check", code=1))

    def test_a_clean_restart_of_a_worker_does_not_interrupt_the_relay(self):
        self.relay(RELAY)
        worker = self.worker({"invoice": ALL})
        self.write(0)
        self.await_booked("invoice", 0)
        tokens = self.sql.run("SELECT token FROM outbox_partitions")
        self.stop(worker)
        self.write(1)
        self.worker({"invoice": ALL})
        self.await_booked("invoice", 1)
        self.assertEqual(self.sql.run("SELECT token FROM outbox_partitions"), tokens)

    def test_a_former_name_is_disputed_until_it_is_freed(self):
        self.register({"invoice": ALL})
        renaming = self.worker({"invoice": BILL})
        eventually(lambda: list(self.stored()) == ["Bill"])
        self.assertIn("renamed_from", self.cli("route", "forget", "invoice", code=75))
        self.stop(renaming)
        both = self.worker({"shop": ALL | {"name": "Bill"}}), self.worker({"crm": ALL | {"name": "invoice"}})
        for process in both:
            eventually(lambda log=process.log: "route_name_disputed" in log())
        self.sql.run("UPDATE outbox_route_holders SET started_at = '2020-01-01T00:00:00.000000Z'")
        self.assertIn("postrider route forget subscriber.invoice", self.cli("check", code=1))
        self.cli("route", "forget", "subscriber.invoice")
        eventually(lambda: len(self.stored()) == 2)
        self.write(0, 1, 2)
        for account in "shop", "crm":
            self.await_booked(account, 0, 1, 2)
        self.cli("check")

    def test_subscribe_registers_a_former_name_beside_its_successor(self):
        self.register({"invoice": ALL})
        renaming = self.worker({"invoice": BILL})
        eventually(lambda: list(self.stored()) == ["Bill"])
        both = {"shop": ALL | {"name": "Bill"}, "crm": ALL | {"name": "invoice"}}
        early = self.app(both, "subscribe")
        self.assertEqual(early.wait(PATIENCE), 0)
        self.assertIn("it is not registered", early.log())
        self.stop(renaming)
        old = self.worker({"shop": both["shop"]})
        self.register(both)
        self.write(0, 1)
        self.await_booked("shop", 0, 1)
        self.stop(old)
        self.worker(both)
        self.write(2)
        for account in "shop", "crm":
            self.await_booked(account, 0, 1, 2)

    def test_subscribe_warns_of_a_route_that_makes_the_same_job(self):
        self.drain(job_route("fee"))
        process = self.app({"charge": ALL}, "subscribe")
        self.assertEqual(process.wait(PATIENCE), 0)
        self.assertIn('"fee" makes the same job', process.log())
        worker = self.worker({"charge": ALL})
        eventually(lambda: "job_made_twice" in worker.log())

    def test_a_retired_handler_gets_no_type_that_it_has_not_declared(self):
        self.cli("queue", "pause", "default")
        old = self.worker({"invoice": ALL})
        self.emit("a.other", 0)
        self.write(1)
        eventually(lambda: self.sql.count("outbox_deliveries") == 2)
        self.stop(old)
        last = self.app({"invoice": ALL | {"on": "a.b"}, "retired": ["invoice"]}, self.config(""))
        eventually(lambda: not self.stored())
        self.cli("queue", "resume", "default")
        self.await_booked("invoice", 1)
        eventually(lambda: "handler_retired" in self.cli("dead", "list"), 0.2)
        self.assertIn("postrider check", self.sql.run("SELECT max(failure_detail) FROM outbox_deliveries")[0][0])
        self.assertEqual(self.booked("invoice"), [1])
        self.stop(last)

    def test_a_worker_with_some_handlers_retires_no_others_and_the_last_one_can_be_retired(self):
        self.register({"invoice": ALL, "mail": ALL})
        partial = self.worker({"invoice": ALL})
        self.write(0)
        self.await_booked("invoice", 0)
        self.assertIn("Start a worker that has this subscriber", self.cli("status"))
        self.assertNotIn("no_route", subprocess.getoutput(f"{PROGRAM} doctor --format=json"))
        self.assertIn('Paused subscriber "mail"', self.cli("route", "pause", "subscriber.mail"))
        self.cli("route", "resume", "mail")
        other = self.worker({"mail": ALL | {"queue": "mail"}})
        self.await_booked("mail", 0)
        self.stop(other)
        self.worker({"retired": ["invoice", "mail"]})
        eventually(lambda: list(self.stored()) == ["invoice"])
        self.stop(partial)
        eventually(lambda: not self.stored())

    def test_a_retirement_that_waits_for_unread_events_says_what_to_do(self):
        self.write(0)
        self.register({"invoice": ALL})
        last = self.worker({"retired": ["invoice"]})
        eventually(lambda: "retirement_waits" in last.log())
        reader = self.worker({"invoice": ALL})
        self.await_booked("invoice", 0)
        self.stop(reader)
        eventually(lambda: not self.stored(), 0.1)

    def test_a_worker_does_not_look_dead_at_the_moment_when_it_hands_over(self):
        self.worker({"invoice": ALL})
        terms = "SELECT expires_at > last_seen_at FROM outbox_route_holders"
        eventually(lambda: not self.sql.run(terms)[0][0])  # Only its lease shows that it runs.
        self.sql.run("CREATE TABLE hand_overs (had_term integer)")
        self.sql.run("CREATE TRIGGER hand_over AFTER UPDATE OF owner ON outbox_partitions WHEN new.owner IS NULL "
                     f"BEGIN INSERT INTO hand_overs {terms} WHERE process = old.owner; END")
        self.relay(RELAY)
        eventually(self.relay_reads, 0.1)
        self.assertEqual(self.sql.run("SELECT DISTINCT had_term FROM hand_overs"), [(1,)])

    def test_a_worker_that_reads_still_purges(self):
        worker = self.worker({"invoice": ALL})
        eventually(lambda: None not in self.readers())
        leases, query = set(), "SELECT purges_until FROM outbox_housekeeping"
        eventually(lambda: leases.update(self.sql.run(query)) or len(leases) > 3)
        self.assertNotIn("unknown settings", worker.log())

    def test_a_long_aggregate_id_is_no_dead_letter(self):
        self.worker({"invoice": ALL})
        self.sql.run("INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) "
                     f"VALUES ('order', 'x{'é' * 125}', 'a.b', '7')")
        self.await_booked("invoice", 7)

    def test_what_cannot_work_is_a_warning(self):
        key = 'serial_key = "{aggregate_id}"'
        routes = job_route("fee", more=key) + job_route("tax", more=key).replace("charge", "tax")
        version = {"tax": ALL | {"on": "b.paid twice", "queue": "fees"}, "messages": ["order.placed"]}
        worker = self.worker(version, routes)
        eventually(lambda: "message_handler_not_fed" in worker.log())
        for pattern in ("not_fed.*order.placed", "job_without_handler.*charge", "serial_key_shared", "misspelt"):
            self.assertRegex(worker.log(), pattern)
        self.assertEqual(worker.log().count("job_without_handler"), 1)

    def test_a_contradiction_or_a_missing_migration_is_refused(self):
        def refusal(version):
            process = self.app(version, self.config(""))
            self.assertNotEqual(process.wait(PATIENCE), 0)
            return process.log()
        self.assertIn("appears twice", refusal({"invoice": ALL, "bill": BILL}))
        self.cli("migrate", "--down-to=39", "--yes")
        self.assertIn("Run `postrider migrate`", refusal({"invoice": ALL}))


class OnPostgres(Moves, administered.OnPostgres):
    def test_a_backlog_becomes_jobs_although_a_full_page_takes_too_long(self):
        self.register({"invoice": ALL})
        self.write(*range(200))
        self.drain(RELAY)
        self.sql.run("CREATE FUNCTION slowly() RETURNS trigger LANGUAGE plpgsql AS "
                     "'BEGIN PERFORM pg_sleep(0.012); RETURN NEW; END'")
        self.sql.run("CREATE TRIGGER slowly BEFORE INSERT ON outbox_deliveries FOR EACH ROW EXECUTE FUNCTION slowly()")
        os.environ["POSTRIDER_RELAY_STORE_TIMEOUT"] = "2s"
        self.worker({"invoice": ALL})
        self.await_booked("invoice", 0)


class OnMysql(Moves, administered.OnMysql):
    pass


class OnMariadb(Moves, Ledger, administered.OnMariadb):
    pass


class OnSqliteLedger(Ledger, administered.OnSqlite):
    pass


class OnPostgresLedger(Ledger, administered.OnPostgres):
    pass


class OnMysqlLedger(Ledger, administered.OnMysql):
    pass
