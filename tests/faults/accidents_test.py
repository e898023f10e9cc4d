"""What operators and managed services do to a live database, on every store and mark."""

import concurrent.futures
import contextlib
import json
import os
import random
import socket
import sqlite3
import subprocess
import time
import unittest.mock
import uuid

from own_servers import (
    PROGRAM,
    Mariadb,
    Mysql,
    Postgres,
    ProgramTest,
    Sqlite,
    database_server,
    eventually,
    keep_log,
    need,
    running,
)

# isort: split
from harness import Daemon, Receiver

RETRY = 500
OPEN = "status IN ('held', 'pending', 'dispatched', 'failed')"


class Accidents:
    """A database adds `open_database` and the accidents, and may name a `MARK`."""

    MARK = "row"

    def setUp(self):
        super().setUp()
        self.receiver = self.enterContext(Receiver())
        self.database = self.open_database()
        self.use(self.database.url())
        self.cli("migrate")
        self.sql = self.enterContext(self.database.session())

    def use(self, url):
        self.configure(f"""
            store = "{url}"
            admin.listen = "127.0.0.1:0"
            relay = {{ sleep = "50ms", probe_max = "200ms", mark = "{self.MARK}" }}
            [[routes]]
            name = "orders"
            to = "{self.receiver.url}/hook"
            retry_delays = {json.dumps(["50ms"] * 30)}
            http = {{ plain_http = true, allow = ["127.0.0.1"] }}
            """)

    @contextlib.contextmanager
    def relay(self):
        log = self.folder / f"{uuid.uuid4()}.log"
        with (
            log.open("w") as errors,
            running(PROGRAM, "relay", "--loop", cwd=self.folder, stderr=errors) as process,
        ):
            relay = Daemon(process, log, "relay", None)
            relay.await_record("lease_gained")
            try:
                yield relay
                self.assertEqual(relay.stop(), 0)
            finally:
                keep_log(self, log.read_text())

    def write(self, count, aggregates=5, session=None):
        """Commits events in one statement, and returns their payloads."""
        payloads = [uuid.uuid4().hex for _ in range(count)]
        rows = ", ".join(
            f"('order', '{n % aggregates}', 'order.placed', '{payload}')"
            for n, payload in enumerate(payloads)
        )
        columns = "aggregate_type, aggregate_id, type, payload"
        (session or self.sql).run(f"INSERT INTO outbox_events ({columns}) VALUES {rows}")
        return payloads

    def await_delivery(self, payloads):
        eventually(lambda: set(payloads) <= set(self.receiver.accepted))

    def leave_a_retry(self):
        """Returns the payload of an event whose delivery waits. Requires: no relay is running."""
        self.receiver.status = RETRY
        (payload,) = self.write(1)
        self.cli("relay")
        self.receiver.status = Receiver.ACCEPT
        return payload

    def findings(self, *words):
        done = subprocess.run(
            [PROGRAM, "doctor", "--format", "json", *words],
            cwd=self.folder,
            capture_output=True,
            check=False,
        )
        return [finding["code"] for finding in json.loads(done.stdout)["findings"]]

    def test_events_that_are_numbered_across_the_stored_position_leave_in_order(self):
        self.write(20)
        self.cli("relay", "--drain")
        self.assertNotIn("events_passed_over", self.findings("--deep"))
        self.reset_numbering()
        payloads = self.write(30, aggregates=1)
        self.assertIn("events_passed_over", self.findings())

        with self.relay() as relay:
            self.await_delivery(payloads)
            self.assertEqual(relay.await_record("position_corrected")["rows"], 20)
            relay.await_metric("events_passed_over_total", 20)

        self.assertEqual(self.receiver.accepted[20:], payloads)
        self.assertNotIn("events_passed_over", self.findings("--deep"))

    def test_a_running_relay_follows_a_restore(self):
        with self.relay():
            self.await_delivery(self.write(5))
            self.back_up()
            self.await_delivery(self.write(40))
            self.restore()
            self.await_delivery(self.write(10))

    def test_a_delivery_whose_event_is_gone_becomes_a_dead_letter(self):
        self.leave_a_retry()
        self.delete_unchecked("outbox_events")

        with self.relay() as relay:
            self.assertEqual(relay.await_record("delivery_failed")["code"], "event_missing")
            (letter,) = json.loads(self.cli("dead", "list", "--format", "json"))
            self.assertIn(letter["id"], self.cli("deliveries", "--format", "json"))
            later = self.write(2)
            self.cli("dead", "discard", letter["id"], "--yes")
            self.await_delivery(later)

    def test_a_delivery_does_not_send_another_event_with_its_number(self):
        self.leave_a_retry()
        self.sql.run(f"UPDATE outbox_deliveries SET event_id = '{uuid.uuid4()}'")

        with self.relay() as relay:
            self.assertEqual(relay.await_record("delivery_failed")["code"], "event_missing")

        self.assertEqual(self.receiver.accepted, [])
        self.assertIn("rows_contradict", self.findings("--deep"))

    def test_a_leftover_delivery_does_not_cost_a_new_event_its_retry(self):
        self.leave_a_retry()
        self.reset_numbering(keep_deliveries=True)
        payload = self.leave_a_retry()

        with self.relay():
            self.await_delivery([payload])

    def test_a_drain_sends_the_event_that_it_stored_behind_a_retry(self):
        waiting = [self.leave_a_retry(), *self.write(1)]

        self.cli("relay", "--drain")

        self.assertEqual(self.receiver.accepted, waiting)

    def test_a_job_whose_event_is_gone_is_listed_and_does_not_run(self):
        self.configure(f"""store = "{self.database.url()}"
                           admin.listen = "off"
                           routes = [{{ name = "all", job = "ship", queue = "shipping" }}]""")
        self.write(3)
        self.cli("relay")
        (first,), (second,), _ = self.sql.run("SELECT seq FROM outbox_events ORDER BY seq")
        self.delete_unchecked(f"outbox_events WHERE seq = {first}")
        self.sql.run(f"""UPDATE outbox_deliveries SET event_id = '{uuid.uuid4()}'
                         WHERE event_seq = {second}""")

        def listed(noun):
            return json.loads(self.cli(noun, "list", "--format", "json"))

        jobs = listed("job")["jobs"]
        self.assertCountEqual([job["event_type"] for job in jobs], ["", "", "order.placed"])
        orphans = [job["id"] for job in jobs if not job["event_type"]]
        for job in orphans:
            self.assertIn(job, self.cli("job", "show", job))

        worker = ("worker", "--queue", "shipping", "--exec", "sh", "-c", "echo ran >> runs")
        with running(PROGRAM, *worker, cwd=self.folder, stderr=subprocess.DEVNULL):
            unfinished = "outbox_deliveries WHERE status IN ('pending', 'dispatched')"
            eventually(lambda: self.sql.count(unfinished) == 0)

        self.assertCountEqual([letter["id"] for letter in listed("dead")], orphans)
        self.assertEqual((self.folder / "runs").read_text(), "ran\n")

    def test_odd_headers_and_times_that_the_database_accepts_are_delivered(self):
        self.configure(f"""store = "{self.database.url()}"
                           routes = [{{ name = "all", to = "stdout:" }}]""")
        headers = '{"none": null, "list": [1, {"a": "b"}], "twice": "1", "twice": "2"}'
        self.sql.run(f"""INSERT INTO outbox_events (type, payload, headers, created_at)
                         VALUES ('t', 'x', '{headers}', '{self.UNREADABLE_TIME}')""")

        message = json.loads(self.cli("relay").splitlines()[0])

        self.assertEqual(message["headers"], {"list": '[1,{"a":"b"}]', "twice": "2"})
        self.assertEqual(message["created_at"], "1970-01-01T00:00:00.000000Z")

    def test_nothing_is_lost_when_all_accidents_happen_under_load(self):
        def delete_routed():
            self.delete_unchecked("outbox_events WHERE routed_at IS NOT NULL OR seq % 7 = 0")

        def be_read_only():
            with self.read_only():
                time.sleep(0.3)

        def reset_events_only():
            self.reset_numbering(keep_deliveries=True)

        def payloads_in(rows):
            found = self.sql.run(f"SELECT payload FROM {rows}")
            return {each.decode() if isinstance(each, bytes) else each for (each,) in found}

        seed = int(os.environ.get("POSTRIDER_ACCIDENTS_SEED", "1"))
        chance = random.Random(seed)
        accidents = [self.back_up, self.restore, self.reset_numbering, reset_events_only]
        accidents = (accidents + [delete_routed, be_read_only]) * 2
        chance.shuffle(accidents)
        expected = set()
        with self.relay():
            self.back_up()
            for accident in accidents:
                for status in (Receiver.ACCEPT, RETRY, Receiver.ACCEPT):
                    self.receiver.status = status
                    self.write(chance.randint(1, 30), aggregates=20)
                    time.sleep(chance.uniform(0, 0.15))
                accident()
                expected = payloads_in("outbox_events")
            expected |= set(self.write(50, aggregates=20))

            def all_are_delivered_or_visibly_open():
                visible = payloads_in(f"""outbox_events e JOIN outbox_deliveries d
                                          ON d.event_seq = e.seq AND d.event_id = e.id AND {OPEN}""")
                return expected <= visible | set(self.receiver.accepted)

            eventually(all_are_delivered_or_visibly_open)

            # Successors wait behind the dead letters of deleted events until those are discarded.
            def all_are_delivered():
                if json.loads(self.cli("dead", "list", "--format", "json")):
                    self.cli("dead", "discard", "--all", "--yes")
                return expected <= set(self.receiver.accepted)

            eventually(all_are_delivered, interval=0.2)


class OnSqlite(Accidents, ProgramTest):
    UNREADABLE_TIME = "2026-13-45T00:00:00.000000Z"

    def open_database(self):
        return Sqlite(self.folder / "app.db")

    def run_unchecked(self, statements):
        guard = "outbox_events_keep_open"
        [(create,)] = self.sql.run(f"SELECT sql FROM sqlite_master WHERE name = '{guard}'")
        self.sql.connection.executescript(
            f"BEGIN IMMEDIATE; DROP TRIGGER {guard}; {statements} {create}; COMMIT"
        )

    def delete_unchecked(self, rows):
        self.run_unchecked(f"DELETE FROM {rows};")

    def reset_numbering(self, keep_deliveries=False):
        tables = ["outbox_events", "sqlite_sequence"] + ["outbox_deliveries"] * (
            not keep_deliveries
        )
        self.run_unchecked("".join(f"DELETE FROM {table};" for table in tables))

    def back_up(self):
        with contextlib.closing(sqlite3.connect(self.folder / "backup.db")) as backup:
            self.sql.connection.backup(backup)

    def restore(self):
        with contextlib.closing(sqlite3.connect(self.folder / "backup.db")) as backup:
            backup.backup(self.sql.connection)

    @contextlib.contextmanager
    def read_only(self):
        self.sql.run("BEGIN IMMEDIATE")
        yield
        self.sql.run("ROLLBACK")

    def test_a_running_relay_opens_a_file_that_has_replaced_its_own(self):
        with self.relay() as relay:
            self.back_up()
            self.await_delivery(self.write(5))
            (self.folder / "backup.db").rename(self.database.path)
            self.assertIn("replaced", relay.await_record("store_failed")["detail"])
            for suffix in ("shm", "wal"):
                (self.folder / f"app.db-{suffix}").unlink()
            with self.database.session() as session:
                self.await_delivery(self.write(3, session=session))


class OnServer(Accidents):
    """A database adds `DATABASE` and `set_read_only`."""

    @classmethod
    def setUpClass(cls):
        cls.port = cls.enterClassContext(database_server(cls.DATABASE.__name__.lower()))

    def open_database(self):
        return self.enterContext(self.DATABASE(self.port))

    @contextlib.contextmanager
    def read_only(self):
        """Sessions that begin during this time stay read-only after it."""
        self.set_read_only(True)
        try:
            self.end_other_sessions()
            yield
        finally:
            self.set_read_only(False)

    def test_a_session_that_turned_read_only_is_opened_again(self):
        with self.relay() as relay:
            with self.read_only():
                errors = 'postrider_store_errors_total{call="lease"}'
                eventually(lambda: relay.metrics().get(errors, 0) >= 2)
            self.await_delivery(self.write(3))


class OnPostgres(OnServer, ProgramTest):
    DATABASE = Postgres
    UNREADABLE_TIME = "-infinity"
    TABLES = ("outbox_events", "outbox_deliveries", "outbox_routed_ranges", "outbox_partitions")

    def run_unchecked(self, statements):
        """The table lock on the partitions comes first, as it does in a relay's settle."""
        self.sql.run(f"""BEGIN; SET LOCAL session_replication_role = replica;
                         LOCK outbox_partitions IN EXCLUSIVE MODE; {statements}; COMMIT""")

    def delete_unchecked(self, rows):
        self.run_unchecked(f"DELETE FROM {rows}")

    def reset_numbering(self, keep_deliveries=False):
        tables = [t for t in self.TABLES[:3] if not (keep_deliveries and t == "outbox_deliveries")]
        deletes = "".join(f"DELETE FROM {table};" for table in tables)
        self.run_unchecked(f"{deletes} SELECT setval('outbox_events_seq', 1, false)")

    def back_up(self):
        copies = (
            f"DROP TABLE IF EXISTS old_{t}; CREATE TABLE old_{t} AS TABLE {t}" for t in self.TABLES
        )
        self.run_unchecked(";".join(copies))
        self.next_number = self.sql.run("SELECT nextval('outbox_events_seq')")[0][0]

    def restore(self):
        copies = "".join(f"DELETE FROM {t}; INSERT INTO {t} TABLE old_{t};" for t in self.TABLES)
        self.run_unchecked(f"{copies} SELECT setval('outbox_events_seq', {self.next_number})")
        self.end_other_sessions()

    def set_read_only(self, value):
        self.sql.run(
            f"ALTER DATABASE {self.database.name} SET default_transaction_read_only = {value}"
        )

    def end_other_sessions(self):
        self.sql.run("""SELECT pg_terminate_backend(pid) FROM pg_stat_activity
                        WHERE datname = current_database() AND pid <> pg_backend_pid()""")

    def test_a_data_only_dump_keeps_its_numbers(self):
        self.sql.run("SELECT nextval('outbox_events_seq')")
        self.write(3)
        self.cli("relay")
        waiting = [self.leave_a_retry(), *self.write(2)]
        dump = subprocess.check_output(
            [need("pg_dump"), "--data-only", self.database.url()], stderr=subprocess.DEVNULL
        )
        copy = self.open_database()
        self.use(copy.url())
        self.cli("migrate")
        subprocess.run(
            [need("psql"), "-X", copy.url()], input=dump, capture_output=True, check=True
        )

        self.cli("relay", "--drain")

        self.assertCountEqual(self.receiver.accepted[3:], waiting)

    def test_a_data_only_dump_does_not_send_the_rows_of_an_adopted_table_again(self):
        table = "CREATE TABLE app_outbox (id serial PRIMARY KEY, type text, payload text)"
        insert = "INSERT INTO app_outbox (type, payload) VALUES ('order.placed', '{}')"
        self.sql.run(table)
        self.cli("migrate", "--adopt", "app_outbox")
        self.sql.run(insert.format("sent"))
        self.cli("relay")
        dump = [need("pg_dump"), "--data-only", self.database.url()]

        for name, follows_the_runbook in (("careless", False), ("careful", True)):
            self.sql.run(insert.format(name))
            data = subprocess.check_output(dump, stderr=subprocess.DEVNULL)
            copy = self.open_database()
            self.use(copy.url())
            with copy.session() as sql:
                sql.run(table)
                self.cli("migrate", "--adopt", "app_outbox")
                if follows_the_runbook:
                    self.cli("migrate", "--release", "app_outbox")
                    sql.run("DELETE FROM postrider_audit; DELETE FROM outbox_stored_routes")
                errors = subprocess.run(
                    [need("psql"), "-X", copy.url()], input=data, capture_output=True, check=True
                ).stderr
                if follows_the_runbook:
                    self.assertEqual(errors.count(b"ERROR"), 2, errors)
                    self.cli("migrate", "--adopt", "app_outbox")
                    sql.run(insert.format("new"))
                else:
                    self.assertIn(b"would be sent again", errors)
            before = len(self.receiver.accepted)
            self.cli("relay", "--drain")
            expected = ["careless", "careful", "new"] if follows_the_runbook else ["careless"]
            self.assertCountEqual(self.receiver.accepted[before:], expected)

    def test_a_silent_host_does_not_keep_the_next_one_from_being_tried(self):
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        hosts = f"@127.0.0.1:{silent.getsockname()[1]},"
        self.use(self.database.url().replace("@", hosts) + "?connect_timeout=1")
        payloads = self.write(1)

        self.cli("relay")

        self.assertEqual(self.receiver.accepted, payloads)


class OnPostgresWithDeleteMark(OnPostgres):
    MARK = "delete"


class OnPostgresWithCursorMark(OnPostgres):
    MARK = "cursor"


class OnMariadb(OnServer, ProgramTest):
    DATABASE = Mariadb
    UNREADABLE_TIME = "0000-00-00"
    TABLES = ("outbox_partitions", "outbox_deliveries", "outbox_events")

    def run_unchecked(self, *statements):
        """Locks the partitions first, as a relay's settle does."""
        lock = "SELECT 1 FROM outbox_partitions FOR UPDATE"
        for statement in ("SET foreign_key_checks = 0", "BEGIN", lock, *statements, "COMMIT"):
            self.sql.run(statement)
        self.sql.run("SET foreign_key_checks = 1")

    def delete_unchecked(self, rows):
        self.run_unchecked(f"DELETE FROM {rows}")

    def reset_numbering(self, keep_deliveries=False):
        self.run_unchecked(*(f"DELETE FROM {t}" for t in self.TABLES[1 + keep_deliveries :]))
        self.sql.run("ALTER SEQUENCE outbox_events_seq RESTART")

    def columns_of(self, table):
        found = self.sql.run(f"""SELECT column_name FROM information_schema.columns
                                 WHERE table_schema = database() AND table_name = '{table}'
                                   AND is_generated = 'NEVER'""")
        return ", ".join(f"`{name}`" for (name,) in found)

    def back_up(self):
        self.run_unchecked(
            *(
                f"CREATE OR REPLACE TEMPORARY TABLE old_{t} SELECT {self.columns_of(t)} FROM {t}"
                for t in self.TABLES
            )
        )

    def restore(self):
        """In the order of mariadb-dump, which has deliveries before their events."""
        self.sql.run("ALTER SEQUENCE outbox_events_seq RESTART")
        self.run_unchecked(
            *(f"DELETE FROM {table}" for table in self.TABLES),
            *(f"INSERT INTO {t} ({self.columns_of(t)}) SELECT * FROM old_{t}" for t in self.TABLES),
        )
        self.end_other_sessions()

    def set_read_only(self, value):
        self.sql.run(f"SET GLOBAL tx_read_only = {value}")

    def end_other_sessions(self):
        others = "information_schema.processlist WHERE db = database() AND id <> connection_id()"
        for (session,) in self.sql.run(f"SELECT id FROM {others}"):
            with contextlib.suppress(self.sql.connection.OperationalError):
                self.sql.run(f"KILL {session}")

    def test_a_data_only_dump_keeps_its_numbers(self):
        self.sql.run("/*M! SELECT setval(outbox_events_seq, 2500) */"
                     "/*!80000 ALTER TABLE outbox_events AUTO_INCREMENT = 2501 */")
        payload = self.leave_a_retry()
        self.back_up()
        self.restore()

        self.cli("relay", "--drain")

        self.assertEqual(self.receiver.accepted, [payload])
        self.write(1)
        self.assertEqual(self.sql.count("outbox_events WHERE seq > 2500"), 2)

    def test_global_defaults_of_the_server_do_not_reach_the_relay(self):
        defaults = {"sql_select_limit": 2, "completion_type": "'CHAIN'", "sql_safe_updates": 1}
        for name, value in (defaults | {"max_join_size": 1}).items():
            self.sql.run(f"SET GLOBAL {name} = {value}")
            self.addCleanup(self.sql.run, f"SET GLOBAL {name} = DEFAULT")

        with self.relay() as relay:
            self.await_delivery(self.write(40, aggregates=20))
            self.await_delivery(self.write(40, aggregates=20))
            relay.await_metric("partitions_owned", 64)
            self.cli("status")
            self.assertNotIn("store_failed", relay.log.read_text())

    def test_a_character_set_that_the_server_imposes_changes_no_value(self):
        """In GBK, the last byte of this character would swallow the backslash before the quote."""
        user, payload = "imposed@'127.0.0.1'", '"中\'s"'
        self.sql.run(f"CREATE USER {user}")
        self.addCleanup(self.sql.run, f"DROP USER {user}")
        self.sql.run(f"GRANT ALL ON {self.database.name}.* TO {user}")
        self.sql.run("SET GLOBAL init_connect = 'SET NAMES gbk'")
        self.addCleanup(self.sql.run, "SET GLOBAL init_connect = ''")
        self.use(self.database.url("imposed"))

        self.cli("emit", "--type", "order.placed", "--payload", payload)
        self.cli("relay")

        self.assertEqual(self.receiver.accepted, [payload])

    def test_statements_that_share_a_round_trip_fit_a_small_packet(self):
        self.sql.run("SET GLOBAL max_allowed_packet = 65536")
        self.addCleanup(self.sql.run, "SET GLOBAL max_allowed_packet = DEFAULT")

        self.cli("job", "enqueue", "report", "--payloads", "{}\n" * 200)

        self.assertEqual(self.sql.count("outbox_deliveries"), 200)

    def test_writers_that_wait_for_a_first_writer_commit_when_it_rolls_back(self):
        def write_twice():
            with self.database.session() as session:
                session.run("BEGIN")
                self.write(2, aggregates=1, session=session)
                session.run("COMMIT")

        self.sql.run("BEGIN")
        self.write(1)
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            writers = [pool.submit(write_twice) for _ in range(4)]
            waiting = "information_schema.processlist WHERE db = database() AND time_ms > 100"
            eventually(lambda: self.sql.count(f"{waiting} AND command = 'Query'") == 4)
            self.write(1)
            self.sql.run("ROLLBACK")
        self.assertEqual([writer.exception() for writer in writers], [None] * 4)
        self.assertEqual(self.sql.count("outbox_events"), 8)

    def test_localhost_with_a_port_uses_that_port(self):
        self.use(self.database.url().replace("127.0.0.1", "localhost"))
        with unittest.mock.patch.dict(os.environ, MYSQL_UNIX_PORT=str(self.folder / "no-socket")):
            self.cli("status")


class OnMysql(OnMariadb):
    DATABASE = Mysql
    test_writers_that_wait_for_a_first_writer_commit_when_it_rolls_back = None  # of the trigger

    def setUp(self):
        super().setUp()
        self.sql.run("SET sql_mode = ''")

    def reset_numbering(self, keep_deliveries=False):
        self.run_unchecked(*(f"DELETE FROM {t}" for t in self.TABLES[1 + keep_deliveries :]))
        self.sql.run("ALTER TABLE outbox_events AUTO_INCREMENT = 1")

    def columns_of(self, table):
        found = self.sql.run(f"""SELECT column_name FROM information_schema.columns
                                 WHERE table_schema = database() AND table_name = '{table}'
                                   AND generation_expression = '' ORDER BY ordinal_position""")
        return ", ".join(f"`{name}`" for (name,) in found)

    def back_up(self):
        self.run_unchecked(
            *(f"DROP TEMPORARY TABLE IF EXISTS old_{t}" for t in self.TABLES),
            *(f"CREATE TEMPORARY TABLE old_{t} SELECT {self.columns_of(t)} FROM {t}" for t in self.TABLES),
        )

    def restore(self):
        self.run_unchecked(
            *(f"DELETE FROM {table}" for table in self.TABLES),
            *(f"INSERT INTO {t} ({self.columns_of(t)}) SELECT * FROM old_{t}" for t in self.TABLES),
        )
        self.sql.run("ALTER TABLE outbox_events AUTO_INCREMENT = 1")
        self.end_other_sessions()

    def set_read_only(self, value):
        self.sql.run(f"SET GLOBAL transaction_read_only = {value}")
