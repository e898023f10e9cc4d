"""A store that has lost the rows of one table is noticed, and a sound one raises no alarm."""

import base64
import hashlib
import hmac
import json
import os
import sqlite3
import subprocess
import time
import unittest.mock
import urllib.request
from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import ClassVar

import administered
import own_servers as servers
from deployed import Deployed, job_route, renamed_from, route
from harness import need
from own_servers import PROGRAM, eventually, free_port

FEE, CRM, AUDIT = job_route("fee"), route("crm"), route("audit")
SECRET = b"0123456789abcdef0123456789abcdef"
SAGA = "0676d62d-42c8-8e76-89e1-1f59c7faa605"


class Damaged(Deployed):
    def use(self, database) -> None:
        super().use(database)
        self.configure(f'store = "{database.url()}"\nadmin.listen = "off"\nmetrics.worker_listen = "off"\n')

    def answer(self, *words: str) -> dict:
        done = subprocess.run([PROGRAM, *words, "--format=json"], cwd=self.folder, capture_output=True, check=False)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return json.loads(done.stdout)

    def violations(self, *flags: str) -> dict[str, str]:
        return {each["code"]: " ".join(each["examples"]) for each in self.answer("verify", *flags)["violations"]}

    def check_notices(self, *flags: str) -> bool:
        return any(row["check"] == "tables_disagree" for row in self.answer("check", *flags)["checks"])

    def assert_sound(self) -> None:
        self.assertEqual((self.violations(), self.check_notices()), ({}, False))

    def enqueue(self, count: int, *flags: str) -> list[str]:
        return [self.answer("job", "enqueue", "mail", f"--payload={n}", *flags)["id"] for n in range(count)]

    def purge(self) -> None:
        self.cli("purge", "--events", "--older-than=0s")

    def follow_advice(self, text: str, config: str) -> None:
        self.cli(*text.split("`")[1].split()[1:], self.config(config))

    def store_failing_message(self) -> None:
        port = self.enterContext(free_port())
        self.enterContext(unittest.mock.patch.dict(
            os.environ, POSTRIDER_RECEIVE_WEBHOOK_SECRETS="whsec_" + base64.b64encode(SECRET).decode()))
        receiver = self.start("receive", f"--listen=127.0.0.1:{port}", "--consumer=shop", "--retry-delays=none",
                              "--exec", "false")
        eventually(lambda: self.sql.count("inbox_receivers"))
        body, now = b'{"type":"a.b"}', str(int(time.time()))
        signature = base64.b64encode(hmac.digest(SECRET, f"m1.{now}.".encode() + body, hashlib.sha256)).decode()
        headers = {"webhook-id": "m1", "webhook-timestamp": now, "webhook-signature": f"v1,{signature}"}
        urllib.request.urlopen(urllib.request.Request(f"http://127.0.0.1:{port}/", body, headers)).close()
        eventually(lambda: self.sql.count("inbox_messages WHERE status = 'failed'"))
        self.stop(receiver)

    def leave_backlog(self, *numbers: int) -> None:
        self.cli("route", "pause", "crm", self.config(AUDIT + CRM))
        self.write(*numbers)
        self.drain(AUDIT + CRM, code=75)
        self.assertGreater(self.sql.count("outbox_owed"), 0)


class Losses(Damaged):
    def test_enqueued_jobs_are_reported_kept_from_the_purge_and_requeued(self) -> None:
        self.write(1, 2)
        self.drain(AUDIT)
        self.enqueue(3, "--delay=1h")
        self.write(3)
        self.drain(AUDIT)
        self.sql.run("DELETE FROM outbox_deliveries")
        self.enqueue(1)
        self.purge()
        self.assertEqual(self.sql.run("SELECT type FROM outbox_events"), [("mail",)] * 4)
        self.assertIn("named mail are missing from outbox_deliveries: 3", self.violations()["jobs_missing"])
        self.assertIn("--requeue", self.cli("check", code=1))
        self.assertIn("jobs_missing", [each["code"] for each in self.answer("doctor")["findings"]])

        self.assertIn("queue", self.cli("verify", "--requeue=No Queue", code=64))
        self.assertEqual(self.answer("verify", "--requeue=again"), {"requeued": 3})
        self.assertEqual((self.jobs(), self.sql.count("outbox_deliveries WHERE queue = 'again'")), ([0, 0, 1, 2], 3))
        self.assert_sound()

    def test_one_lost_job_fails_only_verify_and_an_acceptance_hides_no_later_loss(self) -> None:
        jobs = self.enqueue(3)
        self.sql.run(f"DELETE FROM outbox_deliveries WHERE id = '{jobs[1]}'")
        self.assertEqual((list(self.violations()), self.check_notices()), (["jobs_missing"], False))
        self.assertIn("Accepted", self.cli("verify", "--accept-loss", "--reason=deleted by hand"))
        self.assertEqual(self.sql.run("SELECT object, reason FROM postrider_audit WHERE action = 'accept_loss'"),
                         [("jobs_missing", "deleted by hand")])
        self.assert_sound()
        self.purge()
        self.assertEqual(self.sql.count("outbox_events"), 2)
        self.sql.run(f"DELETE FROM outbox_deliveries WHERE id = '{jobs[2]}'")
        self.assertEqual(list(self.violations()), ["jobs_missing"])

    def test_the_purge_sees_a_lost_job_beside_one_whose_event_does_not_look_enqueued(self) -> None:
        jobs = self.enqueue(20)
        self.sql.run(f"UPDATE outbox_events SET created_at = {self.time(2020)} WHERE id = '{jobs[0]}'")
        self.sql.run(f"DELETE FROM outbox_deliveries WHERE id = '{jobs[1]}'")
        self.purge()
        self.assertEqual(self.sql.count("outbox_events"), 20)

    def test_the_jobs_that_a_dump_without_locks_has_missed_are_replayed(self) -> None:
        self.write(*range(10))
        self.drain(FEE)
        self.sql.run("DELETE FROM outbox_deliveries WHERE event_seq > 7")
        self.purge()
        advice = self.violations()["route_jobs_missing"]
        self.assertIn("route fee are missing from outbox_deliveries: 3 among the events 8 to 10", advice)
        self.assertIn("run again, also with `inbox`", advice)
        self.follow_advice(advice, FEE)
        relay = self.relay(FEE)
        eventually(lambda: len(self.jobs()) == 10)
        self.stop(relay)
        self.assert_sound()

    def test_a_rename_or_a_removal_hides_no_loss_of_another_route(self) -> None:
        tax = job_route("tax").replace("charge", "tax")
        self.write(1, 2)
        self.drain(FEE + tax)
        self.sql.run("DELETE FROM outbox_deliveries")
        self.assertNotIn("--route NAME", self.violations()["deliveries_missing"])
        self.drain(job_route("toll", more=renamed_from("fee")) + tax)
        self.assertIn("route tax are missing", self.violations()["route_jobs_missing"])
        self.drain(tax)
        self.cli("route", "forget", "toll", "--discard", "--yes")
        self.assertIn("route tax are missing", self.violations()["route_jobs_missing"])

    def test_no_alarm_when_a_name_returns_as_the_successor_of_the_route_that_did_its_work(self) -> None:
        toll = job_route("toll").replace("charge", "levy")
        for number, routes in enumerate([FEE, toll, FEE, FEE, toll + renamed_from("fee")]):
            self.write(number)
            self.drain(routes)
            self.assert_sound()

    def test_check_passes_after_a_script_has_deleted_the_oldest_finished_jobs(self) -> None:
        self.enqueue(3)
        self.write(1, 2, 3)
        self.drain(FEE)
        worker = self.start("worker", "--queue=default", "--queue=fees", "--exec", "true")
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status = 'completed'") == 6)
        self.stop(worker)
        self.sql.run("DELETE FROM outbox_deliveries WHERE event_seq < 6")
        self.assertFalse(self.check_notices())
        doubts = [each for each in self.answer("doctor")["findings"] if each["code"].endswith("jobs_missing")]
        self.assertEqual([each["severity"] for each in doubts], ["warning"] * 2)
        self.assertIn("Run `postrider verify`", doubts[0]["fix"])
        purge = subprocess.run([PROGRAM, "purge", "--events", "--older-than=0s"], cwd=self.folder,
                               capture_output=True, text=True, check=True)
        self.assertIn("Some old events are kept", purge.stderr)

    def test_check_keeps_failing_after_the_first_jobs_of_a_store_are_lost(self) -> None:
        worker = self.start("worker", "--queue=default", "--exec", "true")
        eventually(lambda: self.sql.count("outbox_workers"))
        self.enqueue(3, "--delay=1h")
        self.enqueue(1)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status = 'completed'"))
        time.sleep(1)  # This is well before the first regular renewal of the witnesses.
        self.sql.run("DELETE FROM outbox_deliveries")
        self.enqueue(1)
        self.assertTrue(self.check_notices())
        self.stop(worker)
        self.assertTrue(self.check_notices())

    def test_a_backlog_that_is_lost_in_a_crash_is_reported_by_the_next_relay_and_replayed(self) -> None:
        self.LEASE_TIME = "1s"
        self.cli("route", "pause", "crm", self.config(AUDIT + CRM))
        relay = self.relay(AUDIT + CRM)
        self.write(*range(5))
        eventually(lambda: self.sql.count("outbox_witnesses WHERE subject = 'owed'"))
        relay.kill()
        relay.wait()
        self.sql.run("DELETE FROM outbox_owed")
        self.cli("route", "resume", "crm", self.config(AUDIT + CRM))
        relay = self.relay(AUDIT + CRM)
        self.write(5)
        eventually(lambda: self.sent("crm") and "tables_disagree" in relay.log())
        self.purge()
        self.assertTrue(self.check_notices())
        self.follow_advice(self.violations()["owed_events_missing"], AUDIT + CRM)
        eventually(lambda: set(self.sent("crm")) == set(range(6)))
        self.cli("verify", "--accept-loss")
        self.assert_sound()

    def test_a_delivery_that_was_due_later_is_reported(self) -> None:
        self.sql.run(f"INSERT INTO outbox_events (type, payload, available_at) VALUES ('a.b', '1', {self.time(2200)})")
        self.cli("relay", self.config(AUDIT))
        self.assert_sound()
        self.sql.run("DELETE FROM outbox_deliveries")
        self.purge()
        self.assertIn("replay --route audit", self.violations()["deliveries_missing"])
        self.assertTrue(self.check_notices())

    def test_migrate_restores_the_partitions(self) -> None:
        count = self.sql.count("outbox_partitions")
        for rows in "outbox_partitions", "outbox_partitions WHERE outbox_partitions.partition = 0":
            self.sql.run(f"DELETE FROM {rows}")
            self.assertIn("postrider migrate", self.cli("check", code=1))
            self.assertIn("repaired", self.cli("migrate"))
            self.assertEqual(self.sql.count("outbox_partitions"), count)
        self.write(1)
        self.drain(AUDIT)
        self.assertEqual(self.sent("audit"), [1])
        self.assertNotIn("repaired", self.cli("migrate"))

    def test_no_alarm_after_a_backlog_is_sent_discarded_renamed_or_left_to_the_original(self) -> None:
        self.leave_backlog(1, 2)
        self.assert_sound()
        relay = self.relay(AUDIT + CRM)
        eventually(lambda: self.sql.run("SELECT CAST(detail AS DECIMAL) FROM outbox_witnesses")
                   == self.sql.run("SELECT sum(token) FROM outbox_partitions WHERE owner IS NOT NULL"))
        self.cli("route", "resume", "crm", self.config(AUDIT + CRM))
        eventually(lambda: not self.sql.count("outbox_owed"))
        self.assert_sound()
        self.stop(relay)
        self.leave_backlog(3)
        self.drain(AUDIT + route("sales", "crm", more=renamed_from("crm")), code=75)
        self.assert_sound()
        self.cli("route", "forget", "sales", "--discard", "--yes")
        self.assert_sound()
        self.leave_backlog(4)
        self.cli("identity", "renew", "--open-work=discard")
        self.assert_sound()

    def test_no_alarm_for_events_that_a_job_route_was_not_to_take(self) -> None:
        once = job_route("once", more='unique_key = "{type}"').replace("charge", "count")
        for number, routes in enumerate([AUDIT, AUDIT + FEE + once, AUDIT + FEE + once,
                                         AUDIT + once + job_route("fee", "b.*"), AUDIT + once + FEE,
                                         AUDIT + once + job_route("twin")]):
            self.write(number)
            self.drain(routes)
            self.assert_sound()
        self.cli("route", "forget", "fee", "--discard", "--yes")
        self.assert_sound()

    def test_no_alarm_after_cancellations_reruns_erasures_archives_and_purges(self) -> None:
        self.write(1, 2)
        jobs = self.enqueue(3)
        self.drain(AUDIT + FEE + job_route("tax").replace("charge", "tax").replace("fees", "taxes"))
        routed = self.sql.run("SELECT id FROM outbox_deliveries WHERE route IN ('fee', 'tax')")
        for job in [*jobs[1:], *(str(job) for job, in routed)]:
            self.cli("job", "cancel", job)
        self.cli("job", "rerun", "--queue=fees", "--yes")
        self.assert_sound()
        self.cli("job", "cancel", "--queue=fees", "--yes")
        self.cli("erase", "--aggregate=k/1", "--yes")
        self.assert_sound()
        self.cli("purge", "--events", "--older-than=0s", self.config('[retention]\narchive_file = "old.jsonl"'))
        self.assertEqual(self.sql.count("outbox_events"), 1)
        self.assert_sound()

    def test_no_alarm_when_the_only_dead_letter_is_deleted(self) -> None:
        self.write(1)
        failing = self.config('unrouted = "fail"\n' + route("audit", events="b.*"))
        subprocess.run([PROGRAM, "relay", failing], cwd=self.folder, capture_output=True, check=False)
        self.assertEqual(self.sql.count("outbox_deliveries WHERE status = 'failed'"), 1)
        self.sql.run("DELETE FROM outbox_deliveries")
        self.assert_sound()

    def test_no_alarm_for_imported_history_or_a_writer_whose_clock_is_ahead(self) -> None:
        self.sql.run("INSERT INTO outbox_events (type, payload, created_at, routed_at) VALUES "
                     + ", ".join([f"('a.old', '1', {self.time(2001)}, {self.time(2001)})"] * 3))
        self.sql.run("INSERT INTO outbox_events (type, payload, created_at) VALUES "
                     + ", ".join([f"('a.early', '1', {self.time(2200)})"] * 3))
        self.drain(AUDIT)
        self.assert_sound()
        self.purge()
        self.assertEqual(self.sql.count("outbox_events"), 0)

    def test_no_alarm_when_a_message_is_discarded_and_its_receipt_is_purged(self) -> None:
        self.store_failing_message()
        self.assertEqual(self.sql.count("outbox_witnesses"), 1)
        self.cli("inbox", "discard", str(self.sql.run("SELECT id FROM inbox_messages")[0][0]))
        self.assert_sound()
        self.cli("purge", "--receipts", "--older-than=0s")
        self.assertEqual(self.sql.count("inbox_receipts"), 0)
        self.assert_sound()

    def test_lost_messages_and_replays_are_reported_until_they_are_accepted(self) -> None:
        self.write(1)
        self.drain(AUDIT)
        self.cli("route", "pause", "audit", self.config(AUDIT))
        self.cli("replay", "--route=audit", "--since=1h", "--yes", self.config(AUDIT))
        self.stop(self.relay(AUDIT))
        self.store_failing_message()
        self.assert_sound()
        self.sql.run("DELETE FROM inbox_messages")
        self.sql.run("DELETE FROM outbox_replays")
        self.assertEqual(set(self.violations()), {"messages_missing", "replays_missing"})
        self.assertEqual(len(self.answer("verify", "--accept-loss")["accepted"]), 2)
        self.assert_sound()

    def time(self, year: int) -> str:
        return f"'{year}-01-01 00:00:00'"


class Restores(Damaged):
    """The store has waiting work of every kind."""

    REPORTED: ClassVar = {
        "outbox_events": "delivery_without_event", "outbox_deliveries": "jobs_missing",
        "outbox_owed": "owed_events_missing", "outbox_replays": "replays_missing",
        "outbox_job_schedules": "schedules_missing", "inbox_messages": "messages_missing",
        "saga_instances": "sagas_missing", "saga_barrier": "saga_steps_missing",
        "outbox_stored_routes": "routes_missing",
    }
    # A new table has to get rows in `make_busy`, unless it is added here.
    WITHOUT_WORK = frozenset((
        "inbox_receipts", "inbox_versions", "outbox_adoption_skips", "outbox_adoptions", "outbox_excerpts",
        "outbox_housekeeping", "outbox_job_errors", "outbox_job_failures", "outbox_job_results", "outbox_keys",
        "outbox_queues", "outbox_route_absences", "outbox_route_gaps", "outbox_route_health", "outbox_route_leases",
        "outbox_routed_ranges", "outbox_schedule_slots", "outbox_schedules", "outbox_service_failures",
        "outbox_store_names", "outbox_targets", "outbox_throttles", "saga_definitions", "saga_keys", "saga_locks",
        "inbox_horizons", "outbox_aggregate_claims", "outbox_reservations", "outbox_subscribers",
    ))
    WORK = (
        "outbox_events", "outbox_deliveries WHERE finished_at IS NULL", "outbox_owed", "inbox_messages",
        "outbox_replays WHERE state = 'running'", "outbox_job_schedules", "saga_instances", "saga_barrier",
    )

    def store_schedule(self) -> None:
        self.sql.run("INSERT INTO outbox_job_schedules (name, cron, time_zone, job, queue, options, payload, "
                     "decided_until, next_at) VALUES ('digest:7', '0 0 1 1 *', 'UTC', 'digest', 'idle', '{}', '{}', "
                     f"{self.NOW}, {self.NOW})")
        worker = self.start("worker", "--queue=idle", "--exec", "true")
        eventually(lambda: self.sql.count("outbox_workers"))
        self.stop(worker)

    def store_saga(self) -> None:
        progress = json.dumps({"steps": [], "timers": [], "last_generation": 0, "history_size": 1, "parked": "",
                               "turned_back": False, "cancelled": False, "overdue": False, "held": [], "locks": [],
                               "parent_undoes": False, "queue": "default", "entries": 1})
        self.sql.run("INSERT INTO saga_instances (id, saga, version, fingerprint, saga_key, state, saga_data, "
                     "progress, failure_code, stuck_reason, row_version, started_at, updated_at) VALUES "
                     f"('{SAGA}', 'place_order', 1, 'code', '17', 'waiting', '1', '{progress}', '', '', 2, "
                     f"{self.NOW}, {self.NOW})")
        self.sql.run(f"INSERT INTO saga_history VALUES ('{SAGA}', 1, {self.NOW}, 'started', '', 'version 1', '')")
        self.sql.run(f"INSERT INTO saga_barrier VALUES ('{SAGA}', 'local/step/pay', 'done', 0, "
                     f"""'{{"n":1,"kind":"step","status":"ok"}}', 'null', {self.NOW})""")

    def make_busy(self) -> None:
        routes = AUDIT + CRM + FEE
        self.write(0)
        self.drain(routes)
        self.cli("route", "pause", "crm", self.config(routes))
        self.cli("replay", "--route=crm", "--since=1h", "--yes", self.config(routes))
        relay = self.relay(routes)
        self.write(1, 2, 3)
        eventually(lambda: len(self.jobs()) == 4)
        self.stop(relay)
        self.store_schedule()
        self.store_failing_message()
        self.store_saga()
        self.enqueue(3, "--delay=1h")
        self.write(4)

    def test_without_each_table_nothing_is_lost_or_the_loss_is_reported(self) -> None:
        self.make_busy()
        work = [self.sql.count(rows) for rows in self.WORK]
        self.assertNotIn(0, work)
        tables = [name for name, in self.sql.run(self.TABLES)]
        self.assertLess(set(self.REPORTED), set(tables))
        self.assertLessEqual({table for table in tables if not self.sql.count(table)}, self.WITHOUT_WORK)
        # Leaving out an empty table is a whole restore.
        for table in [None, *filter(self.sql.count, tables)]:
            with self.subTest(table), self.restored_without(table) as copy, copy.session() as sql:
                store = f"--store={copy.url()}"
                self.cli("migrate", store)
                found = self.violations(store)
                if table in self.REPORTED:
                    self.assertIn(self.REPORTED[table], found)
                else:
                    self.assertEqual((found, [sql.count(rows) for rows in self.WORK]), ({}, work))
                self.assertEqual(self.check_notices(store), table in self.REPORTED)

    def test_no_alarm_when_a_test_suite_empties_the_tables_even_if_it_forgets_the_witnesses(self) -> None:
        self.make_busy()
        self.empty({name for name, in self.sql.run(self.TABLES)}
                   - {"postrider_schema", "outbox_partitions", "outbox_witnesses"})
        self.assert_sound()
        self.write(1, 2, 3, 4, 5, 6, 7, 8, 9)
        self.drain(AUDIT + CRM)
        self.assert_sound()

    def test_no_alarm_when_a_schedule_is_deleted(self) -> None:
        self.store_schedule()
        self.assertEqual(self.sql.count("outbox_witnesses"), 1)
        self.sql.run("DELETE FROM outbox_job_schedules WHERE name = 'digest:7'")
        self.assert_sound()


class OnSqlite(Losses, Restores, administered.OnSqlite):
    NOW = "strftime('%Y-%m-%dT%H:%M:%f000Z', 'now')"
    TABLES = "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'"

    def time(self, year: int) -> str:
        return f"'{year}-01-01T00:00:00.000000Z'"

    def empty(self, tables: set[str]) -> None:
        for table in sorted(tables, key=lambda name: name == "outbox_events"):
            self.sql.run(f"DELETE FROM {table}")

    @contextmanager
    def restored_without(self, table: str | None) -> Iterator[servers.Sqlite]:
        copy = servers.Sqlite(self.folder / f"without_{table}.db")
        dump = [line for line in self.sql.connection.iterdump() if not line.startswith(f'INSERT INTO "{table}" ')]
        with closing(sqlite3.connect(copy.path)) as connection:
            connection.executescript("\n".join([*dump, "PRAGMA journal_mode = WAL;"]))
        yield copy


class OnPostgres(Losses, Restores, administered.OnPostgres):
    NOW = "clock_timestamp()"
    TABLES = "SELECT tablename FROM pg_tables WHERE schemaname = 'public'"

    def empty(self, tables: set[str]) -> None:
        self.sql.run(f"TRUNCATE {', '.join(tables)}")

    @contextmanager
    def restored_without(self, table: str | None) -> Iterator[servers.Postgres]:
        dump = subprocess.check_output([need("pg_dump"), f"--exclude-table-data={table}", self.database.url()])
        with servers.Postgres(self.database.port) as copy:
            subprocess.run([need("psql"), "-qX", copy.url()], input=dump, capture_output=True, check=True)
            yield copy

    def test_jobs_of_the_sql_functions_are_recognised_after_a_truncate(self) -> None:
        self.drain(AUDIT)
        self.sql.run("SELECT postrider_enqueue('default', 'one', '{}') FROM generate_series(1, 20)")
        self.sql.run("""SELECT postrider_enqueue_jobs(jsonb_agg('{}'::jsonb), '{"job": "batch"}')
                        FROM generate_series(1, 20)""")
        self.sql.run("TRUNCATE outbox_deliveries")
        for name in "one", "batch":
            self.assertIn(f"named {name} are missing", self.cli("check", code=1))

    def test_no_alarm_for_a_rerun_that_the_last_release_has_made(self) -> None:
        self.write(1)
        self.drain(FEE + job_route("tax").replace("charge", "tax").replace("fees", "taxes"))
        self.cli("job", "cancel", "--queue=fees", "--yes")
        self.cli("job", "rerun", "--queue=fees", "--yes")
        # Its copy of the event was routed a moment after it was created.
        self.sql.run("SET session_replication_role = replica; "
                     "UPDATE outbox_events SET routed_at = created_at + interval '1 ms' WHERE seq > 1")
        self.assert_sound()

    def test_migrate_gives_a_copy_of_the_events_their_views_triggers_and_stray_rows(self) -> None:
        self.write(1)
        self.drain(AUDIT)
        triggers = "SELECT tgname, tgenabled FROM pg_trigger WHERE tgrelid = 'outbox_events'::regclass " \
                   "AND NOT tgisinternal ORDER BY 1"
        before = self.sql.run(triggers)
        self.sql.run("""CREATE TABLE smaller (LIKE outbox_events INCLUDING ALL);
            INSERT INTO smaller SELECT * FROM outbox_events;
            ALTER TABLE outbox_events RENAME TO "Old events"; ALTER TABLE smaller RENAME TO outbox_events""")
        self.sql.run("INSERT INTO outbox (event_type, payload) VALUES ('a.b', '2')")
        relay = self.relay(AUDIT)
        eventually(lambda: "table_replaced" in relay.log())
        self.assertIn("Old events", self.cli("check", code=1))
        self.assertIn("repaired", self.cli("migrate"))
        self.sql.run('DROP TABLE "Old events"')
        self.write(3)
        eventually(lambda: set(self.sent("audit")) == {1, 2, 3})
        self.assertEqual(self.sql.run(triggers), before)
        self.assert_sound()

    def test_a_role_that_cannot_see_an_acceptance_reports_nothing(self) -> None:
        self.enqueue(3)
        self.sql.run("TRUNCATE outbox_deliveries")
        self.cli("verify", "--accept-loss")
        role = self.database.name
        self.sql.run(f"CREATE USER {role}; GRANT SELECT ON ALL TABLES IN SCHEMA public TO {role};"
                     f"REVOKE ALL ON outbox_witnesses FROM {role}")
        self.addCleanup(self.sql.run, f"DROP OWNED BY {role}; DROP USER {role}")
        self.cli("check", f"--store={self.database.url(role)}")
        self.cli("verify", f"--store={self.database.url(role)}")


class OnMariadb(Losses, administered.OnMariadb):
    pass


class OnMysql(Losses, administered.OnMysql):
    pass
