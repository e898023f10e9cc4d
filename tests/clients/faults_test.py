"""Handlers that crash, hang, freeze or fail in odd ways, in the client that CLIENT_LANGUAGE names.

Each language has an application with these handlers. `block` appends its event's id to the file `started`, and waits
for the file that the payload's `until` names, even if it is cancelled. `crash` and `freeze` do so too, and then end or
freeze the process. `retry` asks for a retry with the payload's `reason`, or with an exception whose message is `error`.
`throw` fails with an error whose cause has that message. With FAULTS_SERVER, the application also serves HTTP.
The handlers of `bill.*`, `bill.tax.*` and `bill.tax.due` fail with the codes `short`, `long` and `exact`.
"""

import contextlib
import json
import os
import pathlib
import signal
import sqlite3
import subprocess
import sys
import time
import unittest

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE / "protocol"))
from support import BUILD, PROGRAM, ProgramTest, is_running, post_webhook  # noqa: E402

LANGUAGE, STORE = os.environ["CLIENT_LANGUAGE"], os.environ.get("CLIENT_STORE", "sqlite")
WORK = BUILD / "tests/clients/work"
APP = {"python": [sys.executable, "-B", HERE / "python/faulty_app.py"], "typescript": ["node", WORK / "faulty_app.mjs"],
       "go": [WORK / "actor", "faults"]}[LANGUAGE]
PERSONAL = "ada@example.com"  # The application may log it, so it is not the canary.


class FaultsTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.environment |= {"FAULTS_CONCURRENCY": "4", "POSTRIDER_WORKER_KILL_GRACE": "200ms",
                             "POSTRIDER_ADMIN_LISTEN": "off", "POSTRIDER_RELAY_SLEEP": "100ms"}
        (self.folder / "now").touch()

    def start(self):
        """Returns the application. The worker outlives it for a moment, and must not write into a removed folder."""
        app = self.spawn(*APP)
        self.addCleanup(self.await_workers_gone, app)
        return app

    def await_workers_gone(self, app):
        app.kill()
        self.eventually(lambda: not any(is_running(each["pid"]) for each in self.cli_json("worker", "list")))

    def start_relay(self):
        (self.folder / "relay.toml").write_text('[[routes]]\nname = "r"\nevents = ["none"]\njob = "r"\nqueue = "r"\n')
        self.spawn(PROGRAM, "relay", "--loop", "--config", self.folder / "relay.toml")

    def add(self, job, *words, **payload):
        return self.enqueue(job, *words, payload=json.dumps({"until": "now"} | payload).encode())

    def job(self, job_id):
        return self.cli_json("job", "show", job_id)

    def await_starts(self, count):
        started = self.folder / "started"
        self.eventually(lambda: started.exists() and len(started.read_text().split()) >= count)

    def starts_of(self, job):
        return (self.folder / "started").read_text().split().count(self.job(job)["event_id"])

    def supervise(self, app, jobs):
        """Restarts the application until the jobs have ended. Returns the status, attempts and crashes of each."""
        def ended():
            nonlocal app
            if app.popen.poll() is not None:
                app = self.start()
            return all(self.job(job)["status"] in ("completed", "failed") for job in jobs)
        self.eventually(ended)
        return [(row["status"], row["attempts"], row["deaths"]) for row in map(self.job, jobs)]


class EveryStore:
    def test_the_jobs_of_a_killed_worker_run_again_and_only_the_one_that_crashes_is_charged(self):
        self.start_relay()
        jobs = [self.add(name, "--retry-delays", "10ms", until="go") for name in ("block", "crash", "block")]
        strict = self.add("block", "--max-attempts", "1", until="go")
        app = self.start()
        self.await_starts(4)

        worker = self.cli_json("worker", "list")[0]["pid"]
        os.kill(app.popen.pid, signal.SIGSTOP)  # as when a container ends: neither sees the other go
        os.kill(worker, signal.SIGKILL)
        app.kill()
        self.eventually(lambda: not is_running(worker))
        (self.folder / "go").touch()

        self.assertEqual(self.supervise(app, [*jobs, strict]),
                         [("completed", 0, 0), ("failed", 2, 2), ("completed", 0, 0), ("failed", 1, 1)])
        self.assertEqual(self.starts_of(strict), 1)

    def test_a_stuck_handler_keeps_its_serial_key(self):
        self.start_relay()
        first = self.add("block", "--serial-key", "k", "--timeout", "3s", "--retry-delays", "none", until="go")
        second = self.add("block", "--serial-key", "k")
        app = self.start()
        self.await_record(app, "handler_stuck")
        self.eventually(lambda: "still running" in self.job(first)["note"])
        self.eventually(lambda: [each["stuck"] for each in self.cli_json("worker", "list")] == [1])
        self.await_job(self.add("block"), status="completed")
        self.assertEqual(self.starts_of(second), 0)

        (self.folder / "go").touch()

        self.await_job(first, status="completed")
        self.await_job(second, status="completed")


class Server(EveryStore, FaultsTest):
    def create_store(self):
        port = (BUILD / "tests/servers" / STORE / "address").read_text().split()[-1]
        url = f"postgresql://postgres@127.0.0.1:{port}" if STORE == "postgres" else f"{STORE}://tester@127.0.0.1:{port}"
        shell = (["psql", url, "-XAtc"] if STORE == "postgres" else
                 ["mariadb", "--no-defaults", "-utester", "-h127.0.0.1", f"-P{port}", "-e"])
        name = f"faults_{os.getpid()}"
        drop = f"DROP DATABASE {name}" + (" (FORCE)" if STORE == "postgres" else "")
        subprocess.run([*shell, f"CREATE DATABASE {name}"], check=True, capture_output=True)
        self.addCleanup(subprocess.run, [*shell, drop], check=True, capture_output=True)
        return f"{url}/{name}"


class Sqlite(EveryStore, FaultsTest):
    def test_stuck_handlers_keep_their_slots_and_the_process_ends_when_none_is_left(self):
        self.environment["FAULTS_CONCURRENCY"] = "2"
        stuck = ["--timeout", "1s", "--retry-delays", "none"]
        self.add("block", *stuck, until="never")
        app = self.start()
        self.await_record(app, "handler_stuck")
        self.await_job(self.add("block"), status="completed")
        self.add("block", *stuck, until="never")
        waiting = self.add("block", *stuck)

        self.assertEqual(app.wait(), 75)

        self.await_job(waiting, status="pending", attempts=0, dispatch_id=None)
        self.assertIn("these handlers have not: Job block", app.output())

    def test_a_frozen_application_gets_no_jobs_and_is_ended_without_charging_any(self):
        limits = ["--timeout", "4s", "--retry-delays", "1h"]
        jobs = [self.add("freeze", *limits, until="freeze"), self.add("block", *limits, until="go")]
        app = self.start()
        self.await_starts(2)
        (self.folder / "freeze").touch()
        self.await_record(app, "handler_unresponsive")
        self.eventually(lambda: [each["state"] for each in self.cli_json("worker", "list")] != ["running"])
        later = self.add("block", *limits)

        self.assertEqual(app.wait(), -signal.SIGKILL)

        self.await_job(later, status="pending", dispatch_id=None)
        for job in jobs:
            self.await_job(job, status="pending", attempts=0, failure_code="crash_suspect")

    def test_every_outcome_arrives_and_only_the_application_logs_its_cause(self):
        later = ["--retry-delays", "1h"]
        codes = {self.add("retry", *later, reason="Service unavailable"): "handler_error",
                 self.add("retry", *later, reason=503): "503", self.add("retry", *later, reason="EPIPE"): "epipe",
                 self.add("retry", *later, error=f"refused {PERSONAL}"): "exception",
                 self.add("throw", *later, error=f"no table for {PERSONAL}"): "exception"}
        if LANGUAGE == "python":
            codes[self.add("endless_delay", *later)] = "later"
        self.add("wellcome")
        app = self.start()

        for job, code in codes.items():
            row = self.await_job(job, status="pending", attempts=1, failure_code=code)
            self.assertNotIn(PERSONAL, json.dumps(row))
        self.assertEqual(self.await_record(app, "handler_missing")["job"], "wellcome")
        self.assertEqual(app.stop(), 0)
        lines = app.output().splitlines()
        self.assertEqual([line for line in lines if PERSONAL in line and '"kind":' in line], [])
        own_log = "\n".join(line for line in lines if '"kind":' not in line)
        for words in (f"refused {PERSONAL}", "the query failed", f"no table for {PERSONAL}", "wellcome"):
            self.assertIn(words, own_log)

    def test_a_message_without_a_handler_or_with_a_crash_hurts_no_other(self):
        _, url = self.listen("--retry-delays", "none", "--stdio", *APP)

        def post(name, kind, aggregate, until="now"):
            headers = {"postrider-aggregate-type": "order", "postrider-aggregate-id": aggregate}
            self.assertEqual(post_webhook(url, name, json.dumps({"type": kind, "until": until}).encode(), headers), 200)

        def stored():
            return sorted(map(tuple, self.sql("SELECT message_id, status, failure_code FROM inbox_messages")))

        post("unknown", "order.placed", "3")
        post("sound", "block", "1", until="go")
        self.await_starts(1)
        post("poison", "crash", "2")
        self.await_starts(3)
        (self.folder / "go").touch()

        self.eventually(lambda: stored() == [("poison", "failed", "worker_died"), ("unknown", "pending", "no_handler")])
        self.assertEqual(list(map(tuple, self.sql("SELECT message_id FROM inbox_receipts"))), [("sound",)])

    def test_a_message_goes_to_its_exact_type_or_else_to_the_longest_pattern(self):
        _, url = self.listen("--stdio", *APP)
        codes = {"bill.tax.due": "exact", "bill.tax.due.soon": "long", "bill.tax": "short", "bill.a.b": "short",
                 "bill": "no_handler", "billing.tax.due": "no_handler"}
        for kind in codes:
            self.assertEqual(post_webhook(url, kind, json.dumps({"type": kind}).encode(), {}), 200)

        failed = "SELECT message_id, failure_code FROM inbox_messages"
        self.eventually(lambda: dict(map(tuple, self.sql(failed))) == codes)

    def start_stopping(self):
        """Returns a blocked job and its application, which has got one signal."""
        job = self.add("block", until="never")
        app = self.start()
        self.await_starts(1)
        app.popen.terminate()
        self.await_record(app, "worker_quiet")
        return job, app

    def test_the_process_does_not_outlive_the_jobs_that_it_has_released(self):
        self.environment |= {"POSTRIDER_WORKER_GRACE": "100ms", "POSTRIDER_WORKER_HARD_GRACE": "100ms"}
        job, app = self.start_stopping()
        self.assertEqual(app.wait(), 75)
        self.await_job(job, status="pending", attempts=0, deaths=0)

    def test_a_second_signal_cancels_the_handlers_and_a_third_ends_the_process(self):
        self.environment |= {"POSTRIDER_WORKER_GRACE": "10m", "POSTRIDER_WORKER_HARD_GRACE": "10m"}
        job, app = self.start_stopping()
        time.sleep(1.2)  # Signals within a second count as one.
        app.popen.terminate()
        self.await_record(app, "worker_stopping")
        time.sleep(1.2)
        self.assertEqual(app.stop(), 75)
        self.await_job(job, status="pending", attempts=0, deaths=0)

    @unittest.skipIf(LANGUAGE == "go", "a Go application handles its signals itself")
    def test_a_server_that_hosts_the_worker_still_ends_on_sigterm(self):
        self.environment["FAULTS_SERVER"] = "1"
        job = self.add("block", until="go")
        app = self.start()
        self.await_starts(1)
        app.popen.terminate()
        self.await_record(app, "worker_quiet")
        (self.folder / "go").touch()

        self.assertEqual(app.wait(), -signal.SIGTERM)
        self.await_job(job, status="completed")

    @unittest.skipIf(LANGUAGE == "go", "the compiler refuses such handlers")
    def test_a_handler_whose_code_has_not_run_fails_and_says_why(self):
        reasons = dict.fromkeys(["generator", "generator_in_inbox"], "The handler is a generator")
        if LANGUAGE == "python":
            reasons |= {"unawaited": "Add the missing `await`", "bad_checkpoint": "A checkpoint must be a string",
                        "bad_delay": "a number of seconds, not str", "bad_time": "with a time zone, not str"}
        jobs = {self.add(name, "--retry-delays", "none"): reason for name, reason in reasons.items()}
        app = self.start()

        for job, reason in jobs.items():
            self.await_job(job, status="failed", failure_code="exception")
            self.assertIn(reason, app.output())
        with contextlib.closing(sqlite3.connect(self.folder / "app.db")) as db:
            self.assertEqual(db.execute("SELECT * FROM inbox_receipts").fetchall(), [])

    @unittest.skipIf(LANGUAGE == "go", "its handlers always return their outcome")
    def test_an_outcome_that_is_returned_counts_as_raised(self):
        jobs = [self.add(name) for name in ("returned_fail", "returned_fail_in_inbox")]
        self.start()

        for job in jobs:
            self.await_job(job, status="failed", failure_code="returned")
        with contextlib.closing(sqlite3.connect(self.folder / "app.db")) as db:
            self.assertEqual(db.execute("SELECT * FROM inbox_receipts").fetchall(), [])

    @unittest.skipIf(LANGUAGE == "go", "its percentage is an integer")
    def test_a_fractional_percentage_is_accepted(self):
        job = self.add("third", "--retry-delays", "none")
        self.start()

        self.await_job(job, status="completed")

    @unittest.skipIf(LANGUAGE != "typescript", "the other clients know the database before a transaction begins")
    def test_transaction_functions_take_turns(self):
        jobs = [self.add("shared_connection", "--retry-delays", "none") for _ in range(3)]

        self.assertEqual(self.supervise(self.start(), jobs), [("completed", 0, 0)] * 3)

    @unittest.skipIf(LANGUAGE != "typescript", "only JSON.stringify writes these as an empty object")
    def test_a_payload_whose_content_would_be_dropped_is_refused(self):
        reasons = {"promise_payload": "A promise cannot be written", "map_payload": "A Map or a Set cannot"}
        jobs = {self.add(name, "--retry-delays", "none"): reason for name, reason in reasons.items()}
        app = self.start()

        for job, reason in jobs.items():
            self.await_job(job, status="failed", failure_code="exception")
            self.assertIn(reason, app.output())

    @unittest.skipIf(LANGUAGE != "python", "only Python forks")
    def test_multiprocessing_works_in_a_handler(self):
        jobs = [self.add("children", method=method) for method in ("fork", "fork", "spawn")]
        app = self.start()
        for job in jobs:
            self.await_job(job, status="pending", snoozes=1, attempts=0)
        self.assertEqual(app.records("worker_quiet"), [])
        self.assertEqual(len(app.records("worker_started")), 1)
