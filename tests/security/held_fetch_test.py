"""Held fetches with real workers. A hold lasts 25 ms, so a test that needs to hit one tries until it has."""

import collections
import contextlib
import json
import os
import pathlib
import random
import signal
import subprocess
import time

import servers
from harness import BUILD, SOURCE, Deployment, eventually

# The job's name says what it does. The handler notes each start, and whether the job was held at that moment.
HANDLER = """
import json, os, signal, sys, psycopg2
connection = psycopg2.connect(sys.argv[1])
connection.autocommit = True
db, log, asking = connection.cursor(), open("runs", "a", buffering=1), {}
def say(**frame):
    print("\\x1e" + json.dumps(frame), flush=True)
def run(frame, job):
    name, outcome = frame["job"], {"outcome": "done"}
    if name in ("progress", "cancel"):
        db.execute("SELECT status FROM outbox_deliveries WHERE id = %s", [job])
        name += "-" + db.fetchone()[0]
    print(name, job, file=log)
    if name == "freeze" and os.path.exists("armed"):
        os.kill(os.getppid(), signal.SIGSTOP)
        os.remove("armed")
    elif name == "poison":
        return os.kill(os.getppid(), signal.SIGKILL)
    elif name == "slow":
        return None
    elif name.startswith("progress"):
        asking[frame["id"]] = job
        return say(type="update", id=frame["id"], percent=50)
    elif name.startswith("cancel"):
        db.execute("UPDATE outbox_deliveries SET cancel_requested_at = now() WHERE id = %s RETURNING status", [job])
        print("saw-" + db.fetchone()[0], job, file=log)
        outcome = {"outcome": "retry"}
    elif name == "fail":
        outcome = {"outcome": "fail"}
    elif name == "result":
        outcome["result"] = "17"
    return say(type="result", id=frame["id"], **outcome)
say(type="hello", protocol=1)
for frame in map(json.loads, sys.stdin):
    if frame["type"] == "run":
        run(frame, frame["event"]["id"])
    elif frame["type"] == "state":
        print("current" if frame.get("current") else "not-current", asking.pop(frame["id"]), file=log)
        say(type="result", id=frame["id"], outcome="done")
"""
APPLICATION = """
import os, psycopg2, postrider
worker = postrider.Worker(concurrency=4)
worker.job("quick")(lambda job: None)
@worker.job("effect")
@postrider.inbox(lambda: psycopg2.connect(os.environ["POSTRIDER_STORE"]))
def effect(job, db):
    db.cursor().execute("INSERT INTO effects VALUES (%s)", [job.id])
worker.work(queues=["default"])
"""
CHANGES = """
    CREATE TABLE changes (id uuid, job text, change text);
    CREATE FUNCTION note_change() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      INSERT INTO changes VALUES (NEW.id, NEW.job, OLD.status || ' ' || NEW.status); RETURN NEW; END $$;
    CREATE TRIGGER note_change AFTER UPDATE ON outbox_deliveries FOR EACH ROW WHEN (OLD.status <> NEW.status)
      EXECUTE FUNCTION note_change()"""


class OnPostgres(servers.Postgres):
    def add_token(self, *_):
        return None

    def setUp(self):
        super().setUp()
        self.configure_only_jobs()
        self.sql(CHANGES)
        (self.folder / "runs").touch()

    def work(self, *words):
        return self.start("worker", "--queue", "default", "--queue", "other", "--concurrency", "8", *words,
                          "--stdio", "/usr/bin/python3", "-c", HANDLER, self.environment["POSTRIDER_STORE"])

    def work_held(self):
        return self.work("--held-fetch", "default")

    def enqueue(self, *jobs):
        jobs = [{"job": job} if isinstance(job, str) else job for job in jobs]
        return [job for job, in self.sql("SELECT id::text FROM postrider_enqueue_jobs(?)", json.dumps(jobs))]

    def job(self, job, columns="status"):
        return self.sql(f"SELECT {columns} FROM outbox_deliveries WHERE id = ?", job)[0]

    def runs(self, name):
        lines = (self.folder / "runs").read_text().split("\n")[:-1]
        return collections.Counter(job for each, job in map(str.split, lines) if each == name)

    def held_jobs(self):
        return [name for name, in self.sql("SELECT job FROM changes WHERE change = 'pending completed'")]

    def await_idle(self):
        open_jobs = "SELECT 1 FROM outbox_deliveries WHERE status IN ('pending', 'dispatched') AND job <> 'slow'"
        eventually(lambda: not self.sql(open_jobs), interval=0.01)

    def warm_up(self):
        """Runs quick jobs until the last of them was held."""
        def last_is_held():
            last = self.enqueue(*["quick"] * 24)[-1]
            self.await_idle()
            return self.sql("SELECT 1 FROM changes WHERE id = ? AND change = 'pending completed'", last)
        eventually(last_is_held)

    def break_a_hold(self, worker, action):
        """Freezes the worker in a hold, and calls `action` with its transaction's id. Returns the held job."""
        def attempt():
            self.warm_up()
            (self.folder / "armed").touch()
            job, = self.enqueue("freeze")
            eventually(lambda: not (self.folder / "armed").exists())
            status, xid = self.job(job, "status, xmax::text")
            outcome = "SELECT pg_xact_status(?::xid8) WHERE pg_xact_status(?::xid8) <> 'in progress'"
            if status == "pending":
                action(xid)
                if eventually(lambda: self.sql(outcome, xid, xid)) == [("aborted",)]:
                    return job
            return worker.process.send_signal(signal.SIGCONT)
        return eventually(attempt)

    def test_a_quick_success_is_one_update_and_every_other_job_is_recorded_as_usual(self):
        workers = self.work_held(), self.work()
        self.enqueue(*["quick"] * 200)
        self.await_idle()
        self.assertEqual(workers[1].stop(), 0)
        jobs = {}
        for name in ("fail", "result", "slow"):
            self.warm_up()
            jobs[name] = self.enqueue("quick", name, "quick")[1]
            self.await_idle()

        eventually(lambda: self.job(jobs["slow"], "status, deaths") == ("dispatched", 1))
        self.assertEqual(self.job(jobs["fail"], "status, attempts"), ("failed", 1))
        self.assertEqual(self.cli("job", "result", jobs["result"]), "17\n")
        self.assertEqual(set(self.held_jobs()), {"quick"})
        self.assertEqual(set(self.runs("quick").values()), {1})
        self.assertEqual(self.sql("""
            SELECT DISTINCT status, attempts, deaths, result, failure_code, dispatched_at <= finished_at,
              num_nulls(dispatch_id, worker, delivery_timeout_at)
            FROM outbox_deliveries WHERE job = 'quick'"""), [("completed", 0, 0, "done", "", True, 1)])
        self.assertEqual(workers[0].started["held_fetch"], "default")

    def test_G14_a_job_that_needs_every_guarantee_is_never_held(self):
        self.work_held()
        for options in ({"max_deaths": 0}, {"unique_key": "k"}, {"serial_key": "k"}, {"fairness_key": "k"},
                        {"expires_after_ms": 600_000}, {"queue": "other"}):
            self.warm_up()
            self.enqueue({"job": "strict"} | options)
            self.await_idle()
        for change in ("deaths = 1", "failure_code = 'crash_suspect'"):
            self.warm_up()
            self.sql(f"""SELECT postrider_enqueue('default', 'strict', '{{}}');
                         UPDATE outbox_deliveries SET {change} WHERE status = 'pending'""")
            self.await_idle()
        self.warm_up()
        self.cli("queue", "limit", "default", "100/1s")
        self.enqueue("strict")
        self.await_idle()

        self.assertEqual(len(self.runs("strict")), 9)
        self.assertNotIn("strict", self.held_jobs())

    def test_a_handler_can_use_its_own_row_during_a_hold(self):
        self.work_held()
        for name in ("progress", "cancel"):
            def hit(name=name):
                self.warm_up()
                self.enqueue(name)
                self.await_idle()
                return list(self.runs(f"{name}-pending"))
            job, = eventually(hit)
            if name == "progress":
                self.assertIn(job, self.runs("current"))
                self.assertEqual(self.job(job, "status, percent"), ("completed", 50))
            else:
                self.assertIn(job, self.runs("saw-dispatched"))
                self.assertEqual(self.job(job), ("cancelled",))
        self.assertFalse(self.runs("not-current"))

    def test_a_frozen_worker_loses_its_locks_and_its_late_result_changes_nothing(self):
        self.environment |= {"POSTRIDER_WORKER_HEARTBEAT": "250ms", "POSTRIDER_WORKER_DEAD_AFTER": "2s"}
        frozen = self.work_held()
        job = self.break_a_hold(frozen, lambda _: None)
        other = self.work()
        self.await_idle()
        finished = self.job(job, "status, attempts, deaths, dispatch_id")
        self.assertEqual(other.stop(), 0)

        frozen.process.send_signal(signal.SIGCONT)

        frozen.await_record("result_stale")
        self.assertEqual(self.job(job, "status, attempts, deaths, dispatch_id"), finished)
        self.assertEqual(finished[0], "completed")
        self.warm_up()

    def test_a_lost_connection_frees_the_jobs_and_uses_no_attempt(self):
        worker = self.work_held()
        job = self.break_a_hold(worker, lambda xid: self.sql(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE backend_xid::text = ?", xid))

        worker.process.send_signal(signal.SIGCONT)

        self.assertIn("may run again", worker.await_record("store_failed")["detail"])
        self.await_idle()
        self.assertEqual(self.job(job, "status, attempts, deaths"), ("completed", 0, 0))
        self.assertEqual(self.runs("freeze")[job], 2)
        worker.await_record("store_recovered")
        self.assertEqual(worker.stop(), 0)

    def test_G14_the_next_worker_counts_a_crash_that_a_hold_has_hidden(self):
        worker = self.work_held()
        self.warm_up()
        job, = self.enqueue("poison")
        worker.process.wait()
        if self.job(job) == ("pending",):
            eventually(lambda: self.sql("SELECT 1 FROM outbox_deliveries WHERE id = ? FOR SHARE SKIP LOCKED", job))
            self.spawn(*worker.process.args, stderr=subprocess.DEVNULL).wait()
        self.assertEqual(self.job(job, "status, deaths"), ("dispatched", 1))

    def test_killed_at_random_it_ends_every_job_once_and_the_inbox_has_every_effect_once(self):
        self.sql("CREATE TABLE effects (id text)")
        self.environment |= {"POSTRIDER": str(BUILD / "bin/postrider"), "PYTHONPATH": str(SOURCE / "clients/python"),
                             "POSTRIDER_WORKER_HELD_FETCH": "*", "POSTRIDER_ADMIN_LISTEN": "off"}

        def start():
            application = self.spawn("/usr/bin/python3", "-B", "-c", APPLICATION, stderr=subprocess.DEVNULL)
            self.addCleanup(kill, application)
            return application

        def kill(application):
            """As when a container ends, neither the application nor its worker sees the other go."""
            if application.poll() is not None:
                return
            application.send_signal(signal.SIGSTOP)
            for children in pathlib.Path(f"/proc/{application.pid}/task").glob("*/children"):
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    for child in children.read_text().split():
                        os.kill(int(child), signal.SIGKILL)
            application.kill()
            application.wait()

        def holds_again(before):
            """On a busy machine, a job that opens a connection is not quick enough to keep the queue held."""
            if len(self.sql("SELECT 1 FROM outbox_deliveries WHERE status = 'pending'")) < 40:
                self.enqueue(*["quick"] * 40, "effect", "effect")
            return len(self.held_jobs()) > before

        for _ in range(10):
            application, held = start(), len(self.held_jobs())
            eventually(lambda held=held: holds_again(held))
            time.sleep(random.uniform(0, 0.02))
            kill(application)
        start()
        self.await_idle()

        jobs = self.sql("SELECT id::text FROM outbox_deliveries ORDER BY id")
        self.assertEqual(self.sql("SELECT id FROM effects ORDER BY id::uuid"),
                         self.sql("SELECT id::text FROM outbox_deliveries WHERE job = 'effect' ORDER BY id"))
        self.assertEqual(self.sql("SELECT id::text FROM changes WHERE change LIKE '% completed' ORDER BY 1"), jobs)


class OnPostgresThroughPgBouncer(OnPostgres):
    def setUp(self):
        super().setUp()
        self.start_pooler(6)


class OnSqlite(Deployment):
    def add_token(self, *_):
        return None

    def test_the_option_is_checked_and_has_no_effect(self):
        worker = "worker", "--queue", "default", "--held-fetch"
        self.assertIn("does not serve", self.cli(*worker, "mail", "--exec", "true", code=78))
        job = self.cli("job", "enqueue", "a").strip()
        self.start(*worker, "*", "--exec", "true").await_record("held_fetch_ignored")
        self.cli("job", "result", job, "--wait", "1m")
