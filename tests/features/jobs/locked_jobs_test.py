"""An open transaction that has locked a job's row, or holds its unique key, delays only that job."""

import itertools
import json

import servers
from harness import eventually

# A job named "held" ends when the file "go" exists, with the outcome in it. Before that it saves a checkpoint and asks
# for more time if its payload says so. Every other job completes at once.
HANDLER = """
import json, pathlib, sys, threading, time
lock, states = threading.Lock(), {}
def say(**frame):
    with lock:
        print("\\x1e" + json.dumps(frame), flush=True)
def await_file(name):
    while not pathlib.Path(name).exists():
        time.sleep(0.01)
def hold(frame):
    if "update" in frame["event"]["payload"]:
        await_file("update")
        say(type="update", id=frame["id"], checkpoint="page-2", extend_ms=600000)
    await_file("go")
    say(type="result", id=frame["id"], **json.loads(pathlib.Path("go").read_text()))
    pathlib.Path(f"ended-{frame['id']}").touch()
say(type="hello", protocol=1)
for frame in map(json.loads, sys.stdin):
    if frame["type"] == "state":
        pathlib.Path("state.new").write_text(json.dumps(frame))
        pathlib.Path("state.new").rename("state")
    elif frame["type"] == "run" and frame["job"] == "held":
        threading.Thread(target=hold, args=[frame], daemon=True).start()
    elif frame["type"] == "run":
        say(type="result", id=frame["id"], outcome="done")
"""
NUMBERS = itertools.count(1)
JOB_ROUTE = """
    [[routes]]
    name = "index"
    events = ["page.*"]
    job = "reindex"
    queue = "default"
    unique_key = "{aggregate_id}"
"""


class LockedJobs:
    def add_token(self, *_):
        return None

    def setUp(self):
        super().setUp()
        self.configure('[worker]\nheartbeat = "125ms"\ndead_after = "1m"\n' + JOB_ROUTE)
        self.application = self.connect(self.OWNER)

    def work(self, concurrency=2):
        return self.start("worker", "--queue", "default", "--concurrency", str(concurrency),
                          "--stdio", "python3", "-c", HANDLER)

    def enqueue(self, name, *words):
        return self.cli("job", "enqueue", name, *words).strip()

    def job(self, job, columns="status"):
        return self.sql(f"SELECT {columns} FROM outbox_deliveries WHERE id = ?", job)[0]

    def await_status(self, job, status):
        eventually(lambda: self.job(job) == (status,))

    def start_held(self, *words):
        job = self.enqueue("held", *words)
        self.await_status(job, "dispatched")
        return job

    def lock(self, *jobs):
        self.application.execute("BEGIN")
        for job in jobs:
            self.application.execute("SELECT 1 FROM outbox_deliveries WHERE id = %s FOR UPDATE", [job])

    def finish_held(self, **outcome):
        (self.folder / "go.new").write_text(json.dumps(outcome))
        (self.folder / "go.new").rename(self.folder / "go")

    def run_bystanders(self):
        (self.folder / "payloads").write_text("{}\n" * 20)
        self.enqueue("other", "--payloads", "@payloads")
        unfinished = "SELECT 1 FROM outbox_deliveries WHERE job = 'other' AND status <> 'completed'"
        eventually(lambda: not self.sql(unfinished))

    def insert_keyed_job(self, name, key):
        """Enqueues in the application's transaction, as a client does. MariaDB locks the gap below the id."""
        job = f"00e3c6a0-0000-7000-8000-{next(NUMBERS):012}"
        self.application.execute("INSERT INTO outbox_events (id, type, payload, created_at, routed_at) "
                                 "VALUES (%s, %s, '{}', '2001-01-01', '2001-01-01')", [job, name])
        self.application.execute(f"""
            INSERT INTO outbox_deliveries (id, event_seq, event_id, slot, route, status, retry_delays, timeout_ms,
              on_failed, available_at, kind, job, queue, transport, priority, unique_key, on_worker_death, max_deaths,
              timeout_limit_ms)
            SELECT id, seq, id, 0, '@enqueue', 'pending', '[]', 60000, 'skip', '2001-01-01', 'job', type, 'default',
              'database', 0, %s, 'retry', 2, 60000
            FROM outbox_events {self.BY_ID} WHERE id = %s""", [key, job])
        return job

    def test_locked_results_stop_no_other_job_and_use_no_attempt(self):
        self.work()
        self.application.execute("BEGIN")
        jobs = []
        for _ in range(3):  # More results are locked than the worker may otherwise hold.
            pair = [self.start_held(), self.start_held()]
            for job in pair:
                self.application.execute("SELECT 1 FROM outbox_deliveries WHERE id = %s FOR UPDATE", [job])
            self.finish_held(outcome="done")
            self.run_bystanders()
            jobs += pair
            eventually(lambda ended=jobs: len(list(self.folder.glob("ended-*"))) == len(ended))
            (self.folder / "go").unlink()
        eventually(lambda: self.sql("SELECT 1 FROM outbox_workers WHERE version LIKE '%+locked'"))
        self.assertNotIn("locked", self.cli_json("worker", "list")[0]["version"])

        self.application.execute("COMMIT")

        for job in jobs:
            self.await_status(job, "completed")
            self.assertEqual(self.job(job, "attempts, deaths"), (0, 0))
        eventually(lambda: not self.sql("SELECT 1 FROM outbox_workers WHERE version LIKE '%+locked'"))

    def abandon(self):
        """Returns a job that a dead worker has left behind."""
        job = self.enqueue("lost", "--queue", "unserved", "--on-worker-death", "fail")
        self.sql("""UPDATE outbox_deliveries SET dispatch_id = id, worker = id, dispatched_at = '2001-01-01',
                    deaths = 1, delivery_timeout_at = '2001-01-02', status = 'dispatched' WHERE id = ?""", job)
        return job

    def await_reaper(self):
        self.await_status(self.abandon(), "failed")

    def test_the_reaper_passes_over_a_locked_job(self):
        job = self.abandon()
        self.lock(job)
        self.start("relay", "--loop")
        self.await_reaper()
        self.await_reaper()
        self.application.execute("COMMIT")
        self.await_status(job, "failed")

    def test_a_handler_whose_row_is_locked_can_save_a_checkpoint_and_extend_its_time(self):
        self.work()
        job = self.start_held("--payload", '"update"', "--timeout", "1m")
        self.lock(job)
        (self.folder / "update").touch()
        eventually((self.folder / "state").exists)
        state = json.loads((self.folder / "state").read_text())
        self.assertTrue(state["current"])
        self.assertGreater(state["timeout_ms"], 500_000)
        self.finish_held(outcome="snooze", delay_ms=600_000)
        self.run_bystanders()
        self.application.execute("COMMIT")

        self.await_status(job, "pending")
        checkpoint, attempts = self.job(job, "checkpoint, attempts")
        self.assertEqual((bytes(checkpoint), attempts), (b"page-2", 0))

    def test_a_job_route_whose_key_is_held_stops_no_other_route(self):
        rolled_back, committed = self.connect(self.OWNER), self.application
        for self.application, key in ((rolled_back, "a"), (committed, "b")):
            self.application.execute("BEGIN")
            self.insert_keyed_job("reindex", key)
        self.start("relay", "--loop")
        for key in "abcab":
            self.emit(type="page.changed", aggregate_type="page", aggregate_id=key)
        self.emit()
        eventually(lambda: self.cli_json("status")["events"]["unrouted"] == 0, interval=0.2)
        rolled_back.execute("ROLLBACK")
        committed.execute("COMMIT")

        jobs = """SELECT unique_key, job, route, transport, status, failure_code FROM outbox_deliveries
                  WHERE kind = 'job'"""
        eventually(lambda: not self.sql(jobs + " AND job <> 'reindex'"))
        self.assertEqual(self.sql(jobs + " ORDER BY 1"),
                         [(key, "reindex", route, "database", "pending", "")
                          for key, route in (("a", "index"), ("b", "@enqueue"), ("c", "index"))])

    def test_a_purge_passes_over_locked_rows(self):
        jobs = [self.insert_keyed_job("old", key) for key in "abc"]
        self.sql("UPDATE outbox_deliveries SET finished_at = '2001-01-01', status = 'completed'")
        for name in "a", "A", "a ", "it's \"\\n\" \U0001f4e6", "\u00e4":
            self.sql("INSERT INTO inbox_receipts (consumer, source, message_id, content_hash, received_at) "
                     "VALUES ('c', 's', ?, ?, '2001-01-01')", name, b"h" * 32)
        self.lock(jobs[0])
        self.application.execute("SELECT 1 FROM inbox_receipts WHERE consumer = 'c' AND source = 's' "
                                 "AND message_id = 'a' FOR UPDATE")

        self.cli("purge", "--events", "--receipts", "--older-than", "365d")

        self.assertEqual([str(job) for job, in self.sql("SELECT id FROM outbox_deliveries")], jobs[:1])
        self.assertEqual(self.sql("SELECT message_id FROM inbox_receipts"), [("a",)])


class OnPostgres(LockedJobs, servers.Postgres):
    BY_ID = ""


class WithGapLocks(LockedJobs):
    BY_ID = "FORCE INDEX (outbox_events_id_key)"

    def test_a_result_that_meets_a_locked_gap_stops_no_other_job(self):
        # From step 025 on, a replaced job no longer locks this gap. So the test restores the earlier index.
        self.cli("migrate", "--down-to=0", "--yes")
        self.cli("migrate", "--to-step=24")
        self.application.execute("INSERT INTO postrider_schema (number, name) "
                                 "VALUES (-25, 'commit_jobs_in_groups >=0.3.0')")
        self.cli("migrate")
        self.work(concurrency=3)
        replaced, neighbour = self.start_held("--unique-key", "a"), self.start_held("--unique-key", "m")
        self.application.execute("BEGIN")
        self.application.execute("UPDATE outbox_deliveries SET unique_key = NULL WHERE id = %s", [replaced])
        self.insert_keyed_job("held", "a")
        self.finish_held(outcome="done")
        self.run_bystanders()
        self.assertEqual(self.job(neighbour), ("dispatched",))
        self.application.execute("COMMIT")
        for job in (replaced, neighbour):
            self.await_status(job, "completed")


class OnMariadb(WithGapLocks, servers.Mariadb):
    pass


class OnMysql(WithGapLocks, servers.Mysql):
    pass
