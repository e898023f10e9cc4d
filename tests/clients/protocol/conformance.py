"""The conformance suite of the handler protocol, which every client runs.

    POSTRIDER=build/ci/bin/postrider python3 tests/clients/protocol/conformance.py COMMAND [ARGUMENT...]

COMMAND is the client's conformance handler, which docs/internals/handler-protocol.md describes. It runs in the current
directory. Without a command, the suite tests reference_handler.py. CONFORMANCE_ONLY=WORD selects tests by name.
"""

import os
import signal
import sys
import unittest

from support import PROGRAM, REFERENCE_HANDLER, ProgramTest, is_running, post_webhook

HANDLER = list(REFERENCE_HANDLER)


class BothDirections:
    """A subclass has `start`, which returns the outer process once the worker has started."""

    def tearDown(self):
        for process in self.processes:
            self.assertEqual(process.records("handler_protocol_error"), [])

    def worker_pid(self):
        return self.eventually(lambda: self.cli_json("worker", "list"))[0]["pid"]

    def test_outcomes(self):
        jobs = {name: self.enqueue(name) for name in ["noop", "fail", "retry", "snooze", "unknown"]}
        self.start()

        self.await_job(jobs["noop"], status="completed", attempts=0)
        self.await_job(jobs["fail"], status="failed", failure_code="refused", failure_detail="on purpose")
        self.await_job(jobs["retry"], status="completed", attempts=1)
        self.await_job(jobs["snooze"], status="pending", snoozes=1, attempts=0)
        self.await_job(jobs["unknown"], status="pending", attempts=0, failure_code="no_handler")

    def test_payloads_arrive_unchanged(self):
        payloads = [b'{"big": 12345678901234567890}', "line\nend\u2028\x1e\\ \U0001f4ec".encode(), bytes(range(256)),
                    bytes(range(128)), "\u00e4\u20ac".encode() * 200_000]
        jobs = [self.enqueue("echo", "--content-type", "application/octet-stream", payload=each) for each in payloads]
        self.start()

        for job, payload in zip(jobs, payloads, strict=True):
            event_id = self.await_job(job, status="completed")["event_id"]
            self.assertTrue((self.folder / event_id).read_bytes() == payload, payload[:40])

    def test_an_uncaught_exception_is_retried_and_logged(self):
        job = self.enqueue("throw", "--retry-delays", "10ms")
        process = self.start()

        row = self.await_job(job, status="failed", failure_code="exception")
        logged = self.await_record(process, "handler_exception", count=2)

        self.assertEqual(logged["delivery_id"], job)
        self.assertTrue(logged["type"])
        self.assertIn("conformance boom", process.output())
        self.assertNotIn("conformance boom", row["failure_detail"])
        self.await_job(self.enqueue("noop"), status="completed")

    def test_printing_breaks_nothing(self):
        jobs = [self.enqueue("print") for _ in range(5)]
        process = self.start()

        for job in jobs:
            self.await_job(job, status="completed", attempts=0)
        self.assertEqual(process.stop(), 0)
        self.assertEqual(process.output().count("conformance noise"), 5)

    def test_progress_extension_and_checkpoint(self):
        job = self.enqueue("steps", "--timeout", "5m")
        self.sql("CREATE TABLE seen (percent, note, minutes)")
        self.sql("""CREATE TRIGGER see AFTER UPDATE ON outbox_deliveries BEGIN
                      INSERT INTO seen VALUES (new.percent, new.note,
                        (julianday(new.delivery_timeout_at) - julianday('now')) * 24 * 60);
                    END""")
        self.start()

        self.await_job(job, status="completed", attempts=1)
        self.assertTrue(self.sql("SELECT 1 FROM seen WHERE percent = 50 AND note = 'half'"))
        self.assertTrue(self.sql("SELECT 1 FROM seen WHERE minutes BETWEEN 55 AND 61"))

    def test_attempts_run_concurrently_and_in_large_numbers(self):
        (self.folder / "routes.toml").write_text(
            '[[routes]]\nname = "noop"\nevents = ["noop"]\njob = "noop"\nqueue = "conformance"\n')
        self.cli("emit", "--jsonl", stdin=b'{"type": "noop", "payload": "{}"}\n' * 2000)
        self.cli("relay", "--drain", "--config", self.folder / "routes.toml")
        for _ in range(4):
            self.enqueue("gather")
        self.start()

        done = "SELECT count(*) FROM outbox_deliveries WHERE status = 'completed' AND attempts = 0"
        while (before := self.sql(done)[0][0]) != 2004:  # The timeout counts from the last progress.
            self.eventually(lambda before=before: self.sql(done)[0][0] > before)

    def test_cancel_and_timeout_reach_the_function(self):
        process = self.start()
        cancelled = self.start_waiting_job()
        self.cli("job", "cancel", cancelled)
        self.await_job(cancelled, status="cancelled")

        self.await_job(self.enqueue("wait", "--timeout", "300ms", "--retry-delays", "none"), status="failed",
                       failure_code="timed_out")
        self.assertEqual(process.stop(), 0)
        self.assertEqual(process.records("handler_exited"), [])

    def test_a_shutdown_gives_a_running_job_back(self):
        self.environment["POSTRIDER_WORKER_GRACE"] = "50ms"
        process = self.start()
        job = self.start_waiting_job()

        process.stop()

        self.await_job(job, status="pending", attempts=0, deaths=0)
        self.assertEqual(process.records("handler_exited"), [])

    def test_a_crash_is_recorded_at_once_and_only_once(self):
        process = self.start()
        waiting = self.start_waiting_job("--on-worker-death", "fail")
        crashing = self.enqueue("crash", "--on-worker-death", "fail")

        for job in (waiting, crashing):
            self.await_job(job, status="failed", deaths=1)
        # A worker whose parent has crashed logs after the end of `process`.
        self.eventually(lambda: len(process.records("worker_died")) >= 2)
        self.after_crash(process)
        self.assertEqual(len(process.records("worker_died")), 2)


class PostriderStartsTheHandler(BothDirections, ProgramTest):
    def start(self):
        worker = self.spawn(PROGRAM, "worker", "--queue", "conformance", "--stdio", *HANDLER)
        self.await_record(worker, "worker_started")
        return worker

    def after_crash(self, worker):
        self.await_job(self.enqueue("noop"), status="completed")
        self.assertEqual(worker.stop(), 0)

    def test_the_handler_exits_at_the_end_of_its_input(self):
        self.environment["POSTRIDER_STDIO"] = "1"
        self.spawn(*HANDLER).wait()

    def test_received_messages(self):
        receiver, url = self.listen("--stdio", *HANDLER)

        self.assertEqual(post_webhook(url, "msg_1", b'{"type": "echo"}'), 200)

        self.eventually(lambda: self.sql("SELECT 1 FROM inbox_receipts WHERE message_id = 'msg_1'"))
        self.assertEqual((self.folder / "msg_1").read_bytes(), b'{"type": "echo"}')
        self.assertEqual(receiver.stop(), 0)


class TheHandlerStartsPostrider(BothDirections, ProgramTest):
    def start(self):
        application = self.spawn(*HANDLER)
        self.await_record(application, "worker_started")
        self.pid = self.worker_pid()
        # The worker outlives its parent for a moment, and must not write into a folder that is being removed.
        self.addCleanup(self.eventually, lambda: not is_running(self.pid))
        self.addCleanup(application.kill)
        return application

    def after_crash(self, application):
        self.assertEqual(application.wait(), 3)
        self.eventually(lambda: not is_running(self.pid))

    def test_the_application_notices_that_postrider_was_killed(self):
        application = self.start()
        self.start_waiting_job()

        os.kill(self.pid, signal.SIGKILL)

        self.assertNotEqual(application.wait(), 0)


if __name__ == "__main__":
    HANDLER[:] = sys.argv[1:] or HANDLER
    unittest.main(argv=[sys.argv[0], "-v", "-k", os.environ.get("CONFORMANCE_ONLY", "test_")])
