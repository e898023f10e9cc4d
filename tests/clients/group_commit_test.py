"""Writers that have nothing in common do not wait for each other, whichever way they write.

PostgreSQL runs with a synchronous standby that never answers. Commits then stop at the flush, so the test can count
how many of them share it, and it ends the flush by cancelling their wait.
"""

import contextlib
import itertools
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor

import contract_test
import postrider
import psycopg
import pymysql
from contract_test import BUILD, PATIENCE, eventually

WRITERS = 8
INSERT = "INSERT INTO {} (aggregate_type, aggregate_id, type, payload) VALUES ('order', %s, 'a', '{{}}')"
ASK_FOR_EVENTS = "SELECT pg_advisory_lock(1349743998, 'outbox_events'::regclass::integer)"


def ways_of(client):
    """Each takes a transaction and a key that no other writer has."""
    return {
        "emit": lambda tx, key: client.emit(tx, "a", {}, aggregate=("order", key)),
        "idempotency key": lambda tx, key: client.emit(tx, "a", {}, idempotency_key=key),
        "batch of events": lambda tx, key: client.emit_many(tx, "a", [1, 2, 3], aggregate=("order", key)),
        "enqueue": lambda tx, _: client.enqueue(tx, "a", {}),
        "many queues": lambda tx, key: client.enqueue(tx, "a", {}, queue=key),
        "options": lambda tx, key: client.enqueue(tx, "a", {}, timeout=5, serial_key=key, fairness_key=key),
        "unique key": lambda tx, key: client.enqueue(tx, "a", {}, unique_key=key),
        "replace": lambda tx, key: client.enqueue(tx, "b", {}, unique_key=key, replace=True),
        "batch of jobs": lambda tx, _: client.enqueue_many(tx, "a", [1, 2, 3]),
        "cancel": lambda tx, _: client.cancel_job(tx, client.enqueue(tx, "a", {})),
        "start of a saga": lambda tx, key: client.start_saga(tx, "s", key),
        "signal": lambda tx, key: client.signal(tx, "s", key, "go"),
        "cancellation of a saga": lambda tx, key: client.cancel_saga(tx, "s", key),
    }


def insert(tx, key, table="outbox_events"):
    tx.execute(INSERT.format(table), [key])


class Mysql(unittest.TestCase):
    """InnoDB commits open transactions in groups, so it is enough that all of them can be open at once."""

    def test_no_writer_waits_for_a_lock_of_another(self):
        db, client = contract_test.Database("groups"), postrider.Client(prefix=contract_test.PREFIX)
        writers = [self.enterContext(pymysql.connect(
            host="127.0.0.1", port=db.connection.port, user="tester", database=db.url.rpartition("/")[2],
            init_command="SET innodb_lock_wait_timeout = 1")) for _ in range(WRITERS)]
        ways = ways_of(client) | {"schedule": lambda tx, key: client.set_schedule(tx, key, "a", cron="0 0 * * *")}
        # When a unique key is used again, InnoDB locks its neighbours in the index. These keep the writers' keys apart.
        writers[0].begin()
        for key in range(16):
            client.enqueue(writers[0], "b", {}, unique_key=f"k{key:02}x")
        writers[0].commit()
        # In the later rounds, new keys lie between stored ones, where a gap lock would stop them.
        rounds = range(0, 16, 2), range(8), range(15, 7, -1), range(8)
        for (name, write), keys in itertools.product(ways.items(), rounds):
            with self.subTest(name, keys=keys), contextlib.ExitStack() as commits:
                for tx, key in zip(writers, keys, strict=True):
                    tx.begin()
                    commits.callback(tx.commit)
                    write(tx, f"k{key:02}")
        self.assertEqual(db.sql("SELECT count(*) FROM @outbox_deliveries WHERE job = 'b' AND status = 'pending'"),
                         [(32,)])


class Postgres(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = cls.enterClassContext(tempfile.TemporaryDirectory())
        programs = pathlib.Path(subprocess.check_output(["pg_config", "--bindir"], text=True).strip())
        if user := "nobody" if os.geteuid() == 0 else None:
            shutil.chown(cls.folder, user)

        def run(program, *words):
            subprocess.run([programs / program, "-D", "data", *words], cwd=cls.folder, user=user, check=True,
                           stdout=subprocess.DEVNULL)
        run("initdb", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C", "-N")
        run("pg_ctl", "start", "-l", "log", "-o", f"-F -h '' -k {cls.folder} --synchronous_standby_names=absent"
            " --synchronous_commit=local")
        cls.addClassCleanup(run, "pg_ctl", "stop", "-m", "immediate")
        cls.numbers = itertools.count()

    def setUp(self):
        self.url, name = f"postgresql:///postgres?host={self.folder}&user=postgres", f"test{next(self.numbers)}"
        self.connect().execute(f"CREATE DATABASE {name}")
        self.url = self.url.replace("///postgres", f"///{name}")
        self.cli("migrate")
        self.db, self.writers = self.connect(), [self.connect() for _ in range(WRITERS)]
        self.listen()
        self.heard = []
        self.db.add_notify_handler(lambda notification: self.heard.append(notification.payload))

    def listen(self):
        for channel in self.db.execute("SELECT 'postrider_events_' || 'outbox_events'::regclass::oid,"
                                       " 'postrider_jobs_' || md5('public.outbox_deliveries')").fetchone():
            self.db.execute(f"LISTEN {channel}")

    def connect(self):
        return self.enterContext(contextlib.closing(psycopg.connect(self.url, autocommit=True)))

    def cli(self, *words):
        subprocess.run([BUILD / "bin/postrider", *words, f"--store={self.url}"], cwd=self.folder, check=True,
                       stdout=subprocess.DEVNULL)

    def await_payload(self, payload):
        eventually(lambda: self.db.execute("SELECT") and payload in self.heard, 0.005)

    def await_stopped(self, count):
        """Waits until so many commits cannot go on, and returns the sessions of those that wait for the flush."""
        def stopped():
            rows = self.db.execute("SELECT pid, wait_event FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
                                   " OR wait_event = 'object' AND pg_blocking_pids(pid) <> '{}'").fetchall()
            return len(rows) == count and [pid for pid, event in rows if event == "SyncRep"]
        return eventually(stopped, 0.005)

    def commits_per_flush(self, write):
        for number, tx in enumerate(self.writers):
            tx.execute("BEGIN; SET LOCAL synchronous_commit = on; SET LOCAL lock_timeout = '1min'")
            write(tx, f"k{number}")
        groups, commits = [], {}
        with ThreadPoolExecutor(WRITERS) as threads:
            try:
                for tx in self.writers:
                    pid = tx.info.backend_pid
                    commits[pid] = threads.submit(tx.commit)
                    self.await_stopped(len(commits))
                while commits:
                    groups.append(self.await_stopped(len(commits)))
                    for pid in groups[-1]:
                        self.db.execute("SELECT pg_cancel_backend(%s)", [pid])
                        commits.pop(pid).result(PATIENCE)
            finally:
                self.db.execute("SELECT pg_terminate_backend(unnest(%s::integer[]))", [list(commits)])
        return [len(group) for group in groups]

    def assert_grouped(self, write):
        """Only the second transaction that notifies waits for the first, and it announces the silent ones."""
        self.heard.clear()
        self.assertEqual(self.commits_per_flush(write), [WRITERS - 1, 1])
        self.await_payload("*")

    def test_every_call_of_a_client_commits_in_a_group_in_both_insert_modes(self):
        self.db.execute(ASK_FOR_EVENTS)
        for mode in "trigger", "direct":
            self.cli("insert-mode", mode)
            for name, write in (ways_of(postrider.Client()) | {"INSERT": insert}).items():
                with self.subTest(name, mode=mode):
                    self.assert_grouped(lambda tx, key, write=write, mode=mode: write(tx, mode + key))

    def test_writers_of_an_adopted_table_commit_in_a_group(self):
        self.db.execute("CREATE TABLE own (id serial PRIMARY KEY, aggregate_type text, aggregate_id text, type text,"
                        " payload text)")
        self.cli("migrate", "--adopt=own", "--yes")
        self.db.execute(ASK_FOR_EVENTS)
        self.assert_grouped(lambda tx, key: insert(tx, key, "own"))

    def test_writers_commit_in_a_group_with_the_source_notify(self):
        self.cli("source", "create", "notify")
        self.assert_grouped(insert)

    def test_updates_that_make_jobs_due_again_commit_in_a_group(self):
        self.db.execute("SELECT postrider_enqueue('k' || n, 'a', '{}', '2100-01-01') FROM generate_series(0, 9) AS n")
        self.assert_grouped(
            lambda tx, key: tx.execute("UPDATE outbox_deliveries SET available_at = now() WHERE queue = %s", [key]))

    def test_the_migration_replaces_what_earlier_versions_have_set_up(self):
        self.cli("migrate", "--down-to=0", "--yes")
        self.cli("migrate", "--to-step=13")
        self.listen()
        self.db.execute("SELECT outbox_set_insert_mode('direct')")
        self.db.execute("""
            CREATE FUNCTION outbox_notify_relays() RETURNS trigger LANGUAGE plpgsql
              AS 'BEGIN NOTIFY old; RETURN NULL; END';
            CREATE TRIGGER outbox_events_notify AFTER INSERT ON outbox_events
              EXECUTE FUNCTION outbox_notify_relays()""")
        self.db.execute(ASK_FOR_EVENTS)
        self.assertEqual(self.commits_per_flush(insert), [1] * WRITERS)
        self.cli("migrate")
        self.assert_grouped(insert)

    def test_transactions_that_stay_open_or_roll_back_silence_nobody(self):
        def write(tx, key):
            tx.execute("BEGIN")
            insert(tx, key)
            postrider.enqueue(tx, "a", {}, queue="mail")

        first, *others, last = self.writers
        write(first, "early")
        self.assertEqual(self.db.execute(ASK_FOR_EVENTS.replace("pg_", "pg_try_")).fetchone(), (True,))
        for number, tx in enumerate(others):
            write(tx, str(number))
        others[0].rollback()
        write(last, "last")
        last.commit()
        self.await_payload("mail")
        # An open transaction has the first lock of jobs, so a `*` follows.
        self.assertEqual(self.heard[:2], ["", "mail"])

    def test_a_transaction_truncates_what_it_has_written_and_still_wakes_listeners(self):
        self.db.execute(ASK_FOR_EVENTS)
        self.cli("source", "create", "notify")
        tx = self.writers[0]
        for name, write in (ways_of(postrider.Client()) | {"INSERT": insert}).items():
            with self.subTest(name), tx.transaction():
                write(tx, "k")
                tx.execute("TRUNCATE outbox_events, outbox_deliveries CASCADE")
        self.await_payload("default")
        self.await_payload("")

    def test_a_relay_that_is_refused_the_lock_asks_more_often_than_it_renews_its_lease(self):
        def count(statement):
            # A pooled connection puts a number before the name if another service has used it first.
            return len(re.findall(rf"execute \d*{statement}", pathlib.Path(self.folder, "log").read_text()))

        self.db.execute(ASK_FOR_EVENTS.replace("_lock", "_lock_shared"))
        self.db.execute(f"ALTER DATABASE {self.db.info.dbname} SET log_statement = 'all'")
        relay = self.enterContext(subprocess.Popen(
            [BUILD / "bin/postrider", "relay", "--loop", f"--store={self.url}", "--to=file:events.jsonl"],
            cwd=self.folder, env=os.environ | {"POSTRIDER_ADMIN_LISTEN": "off"}, stderr=subprocess.DEVNULL))
        self.addCleanup(relay.kill)
        eventually(lambda: count("wakeup_ask"))
        before = count("partitions_(lease|renew)")
        eventually(lambda: count("partitions_(lease|renew)") > before + 1)
        self.assertGreater(count("wakeup_ask"), 5)

    def test_emit_takes_the_lock_after_a_change_of_mode_that_its_snapshot_does_not_see(self):
        tx, emit = self.writers[0], ways_of(postrider.Client())["emit"]
        for _ in range(10):  # The server then keeps a plan.
            with tx.transaction():
                emit(tx, "k")
        tx.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1")
        self.cli("insert-mode", "direct")
        emit(tx, "k")
        self.assertEqual(self.db.execute("SELECT count(*) FROM pg_locks WHERE classid = 1349743988").fetchone(), (1,))

    def test_emit_follows_a_search_path_that_changes(self):
        self.cli("migrate", "--schema=tenant")
        tx, emit = self.writers[0], ways_of(postrider.Client())["emit"]
        tx.execute("BEGIN")
        for path in "public", "public", "tenant", "pg_catalog, public":
            tx.execute(f"SET search_path = {path}")
            emit(tx, path)
        self.assertEqual(tx.execute("SELECT aggregate_id FROM tenant.outbox_events").fetchall(), [("tenant",)])
        self.assertEqual(tx.execute("SELECT count(*) FROM public.outbox_events").fetchone(), (3,))
        tx.execute("SET search_path = tenant, public")
        with self.assertRaisesRegex(postrider.Error, "two sets"):
            emit(tx, "k")
