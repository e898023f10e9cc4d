"""A database of d68ef79, with jobs in every state, is migrated while jobs are enqueued."""

import collections
import contextlib
import itertools
import sys
import threading
import time

import empty_databases
import psycopg2
import release
from harness import PATIENCE, eventually

# Notes each attempt before it answers. The job `long` runs until the file `gate` exists.
HANDLER = r"""
import json, os, sys, threading, time
def send(**frame):
    os.write(1, b"\x1e" + json.dumps(frame).encode() + b"\n")
def finish_after_gate(attempt):
    while not os.path.exists("gate"):
        time.sleep(0.05)
    send(type="result", id=attempt, outcome="done")
runs = os.open("runs", os.O_WRONLY | os.O_APPEND | os.O_CREAT)
send(type="hello", protocol=1, concurrency=200)
for frame in map(json.loads, sys.stdin):
    if frame["type"] != "run":
        continue
    os.write(runs, frame["delivery_id"].encode() + b"\n")
    if frame["job"] == "long":
        threading.Thread(target=finish_after_gate, args=[frame["id"]], daemon=True).start()
    else:
        send(type="result", id=frame["id"], outcome="done")
"""

# Every tenth due job has a serial key. The dispatched jobs belong to a worker that has crashed. Such jobs run one at a
# time afterwards, so all but two of them are in a queue that nobody serves.
FILL = """
    SET session_replication_role = replica;
    WITH planned AS (
      SELECT n, ('0200' || lpad(to_hex(n), 28, '0'))::uuid AS id,
        CASE WHEN n %% 100 = 0 THEN 'dispatched' WHEN n %% 100 <= 30 THEN 'pending'
             ELSE (ARRAY['completed', 'failed', 'discarded', 'cancelled'])[n %% 4 + 1] END AS status
      FROM generate_series(1, %(jobs)s) AS n),
    events AS (
      INSERT INTO outbox_events (seq, xid, id, slot, type, payload, routed_at)
      SELECT 1000000 + n, pg_current_xact_id(), id, ('x' || md5(id::text))::bit(14)::integer, 'old', '{}', now()
      FROM planned)
    INSERT INTO outbox_deliveries (
      id, event_seq, event_id, slot, route, status, retry_delays, timeout_ms, on_failed, available_at, kind, job,
      queue, transport, priority, on_worker_death, max_deaths, timeout_limit_ms, serial_key, serial_limit,
      finished_at, dispatch_id, dispatched_at, delivery_timeout_at, worker, deaths)
    SELECT id, 1000000 + n, id, ('x' || md5(id::text))::bit(14)::integer, '@enqueue', status, '[1,1]', 3600000,
      'skip', now() + CASE WHEN n %% 100 BETWEEN 11 AND 30 THEN interval '1 year' ELSE interval '0' END, 'job',
      'old', CASE WHEN status = 'dispatched' AND n > 200 THEN 'unserved' ELSE 'busy' END, 'database', 0,
      'retry', 2, 3600000,
      CASE WHEN n %% 100 = 1 THEN n::text END, CASE WHEN n %% 100 = 1 THEN 1 END,
      CASE WHEN status NOT IN ('pending', 'dispatched') THEN now() END, id, r.*, (status = 'dispatched')::integer
    FROM planned LEFT JOIN (
      SELECT now(), now() + interval '1 hour', id AS worker
      FROM outbox_workers WHERE state = 'dead') AS r ON status = 'dispatched';
    SELECT setval('outbox_events_seq', 1000000 + %(jobs)s);
    RESET session_replication_role;
    ANALYZE"""
TO_RUN = "queue = 'busy' AND status IN ('pending', 'dispatched') AND available_at < now() + interval '1 day'"
OTHERS = """SELECT status, count(*),
      sum(hashtext((to_jsonb(d) - 'fairness_key' - 'expires_at' - 'referenced_seq')::text))
    FROM outbox_deliveries AS d
    WHERE job = 'old' AND event_seq % 100 > 10 GROUP BY 1 ORDER BY 1"""


class Small(empty_databases.Postgres):
    JOBS = 10_000

    def connect(self):
        connection = self.enterContext(contextlib.closing(psycopg2.connect(self.shell[1])))
        connection.autocommit = True
        return connection.cursor()

    def rows(self, statement):
        self.cursor.execute(statement)
        return self.cursor.fetchall()

    def runs(self):
        path = self.folder / "runs"
        return path.read_text().split() if path.exists() else []

    @contextlib.contextmanager
    def application(self):
        """Enqueues all the time. Yields the ids of its jobs, and fails the test if any call has failed."""
        cursor, ids, errors, stop = self.connect(), [], [], threading.Event()

        def enqueue():
            for n in itertools.takewhile(lambda _: not stop.wait(0.01), itertools.count()):
                try:
                    cursor.execute("SELECT postrider_enqueue('busy', 'new', '{}', priority => -1, unique_key => %s)",
                                   [str(n) if n % 2 else None])
                    ids.append(str(cursor.fetchone()[0]))
                except psycopg2.Error as error:
                    errors.append(error)
        thread = threading.Thread(target=enqueue)
        thread.start()
        try:
            yield ids
        finally:
            stop.set()
            thread.join()
        self.assertEqual(errors, [])

    def await_new_job(self, ids):
        known = len(ids)
        eventually(lambda: len(ids) > known and ids[known] in self.runs(), 0.2)

    def await_all_jobs(self):
        """Fails only if no job has run for a while."""
        progress, deadline = 0, 0
        while self.rows(f"""SELECT FROM outbox_deliveries WHERE {TO_RUN} AND status = 'dispatched'
                UNION ALL SELECT FROM outbox_deliveries WHERE {TO_RUN} AND status = 'pending'
                  AND transport = 'database' LIMIT 1"""):
            if (size := (self.folder / "runs").stat().st_size) > progress:
                progress, deadline = size, time.monotonic() + PATIENCE
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.5)

    def test_no_job_is_lost_or_repeated(self):
        self.run_program(*self.shell[:2], "-Xq", "--set=ON_ERROR_STOP=1",
                         stdin=release.read_recording(13)["postgres.sql"])
        self.cursor = self.connect()
        self.cursor.execute(FILL, {"jobs": self.JOBS})
        others = self.rows(OTHERS)
        self.assertEqual([row[0] for row in others], ["cancelled", "completed", "discarded", "failed", "pending"])
        self.rows("SELECT postrider_enqueue('busy', 'long', '{}', priority => -2)")
        expected = [str(row[0]) for row in self.rows(f"SELECT id FROM outbox_deliveries WHERE {TO_RUN}")]

        (self.folder / "postrider.toml").write_text("""
            [metrics]
            listen = "127.0.0.1:0"
            worker_listen = "127.0.0.1:0"
            [[routes]]
            name = "unused"
            events = ["unused"]
            to = "file:unused.jsonl"
            """)
        with self.application() as enqueued:
            eventually(lambda: enqueued)
            self.cli("migrate")
            worker = ("worker", "--queue", "busy", "--stdio", sys.executable, "-c", HANDLER)
            daemons = [self.start(*words) for words in (worker, worker, ("relay", "--loop"))]
            self.await_new_job(enqueued)
        self.assertEqual(self.rows("SELECT status FROM outbox_deliveries WHERE job = 'long'"), [("dispatched",)])
        (self.folder / "gate").touch()
        self.await_all_jobs()
        eventually(lambda: not self.rows("SELECT FROM outbox_deliveries WHERE status = 'dispatched' "
                                         "AND queue = 'unserved' LIMIT 1"), 0.5)
        self.assertEqual([daemon.stop() for daemon in daemons], [0, 0, 0])

        runs = collections.Counter(self.runs())
        runs.subtract(expected + enqueued)
        self.assertEqual([(job, excess) for job, excess in runs.items() if excess][:10], [])
        self.assertEqual(self.rows(OTHERS), others)
        self.assertEqual(self.rows("""SELECT queue, status, count(*) FROM outbox_deliveries
            WHERE queue IN ('busy', 'unserved') AND (job <> 'old' OR event_seq % 100 <= 10)
            GROUP BY 1, 2 ORDER BY 1"""), [
            ("busy", "completed", len(expected) + len(enqueued)), ("unserved", "pending", self.JOBS // 100 - 2)])


class Million(Small):
    JOBS = 1_000_000
