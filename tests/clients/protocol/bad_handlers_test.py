"""What a worker does with handlers that break the protocol, hang or die."""

import json
import signal
import sys

from support import RECEIVER, REFERENCE_HANDLER, WORKER, HandlerTest, is_running, post_webhook

HELLO = r"""printf '\036{"type":"hello","protocol":1}\n'"""


class BadHandlers(HandlerTest):
    def test_the_flag_overrides_the_handlers_concurrency_which_overrides_the_default(self):
        self.assertEqual(self.connect(), {"type": "ready", "protocol": 1, "concurrency": 100,
                                          "features": ["starts", "queue_concurrency"]})
        self.assertEqual(self.connect(concurrency=700)["concurrency"], 700)
        self.assertEqual(self.connect("--concurrency", "3", concurrency=700)["concurrency"], 3)

    def test_bad_frames_get_an_error_and_lose_nothing(self):
        self.connect()
        job, attempt = self.run_job()
        for frame, code in [(b"{secret", "malformed_frame"), (b"[]", "malformed_frame"), (b"", "malformed_frame"),
                            (b"[" * 500_000, "malformed_frame"), ({"type": "secret"}, "malformed_frame"),
                            ({"type": "result", "outcome": "done"}, "malformed_frame"),
                            ({"type": "hello", "protocol": 1}, "malformed_frame"),
                            (b"x" * 3_000_000, "oversized_frame"),
                            ({"type": "result", "id": attempt + 1, "outcome": "done"}, "unknown_attempt")]:
            self.send(frame)
            self.assertEqual(self.read()["code"], code)

        self.send(b'{"type":"result","id":%d,"outcome":"done"}' % attempt)
        self.send({"type": "result", "id": attempt, "outcome": "fail"})

        self.assertEqual(self.read()["code"], "unknown_attempt")
        self.await_job(job, status="completed", attempts=0)
        self.assertEqual(len(self.worker.records("handler_protocol_error")), 10)
        self.assertNotIn("secret", self.worker.output())

    def test_an_unknown_outcome_fails_its_job(self):
        self.connect()
        job, attempt = self.run_job()
        self.send({"type": "result", "id": attempt, "outcome": "ok"})
        self.assertEqual(self.read()["code"], "bad_result")
        self.await_job(job, status="failed", failure_code="bad_result")

    def test_a_retry_stays_one_whatever_its_fields_hold(self):
        self.connect()
        for fields, code, detail in [({"code": "No Word"}, "handler_error", "No Word"), ({"code": 503}, "503", None),
                                     ({"code": "E-Busy", "delay_ms": "soon"}, "e_busy", None),
                                     ({"code": {"to": "ada"}, "detail": []}, "handler_error", None),
                                     ({"outcome": "snooze"}, "bad_result", "snooze needs a number as its delay.")]:
            job, attempt = self.run_job("--retry-delays", "1h")
            self.send({"type": "result", "id": attempt, "outcome": "retry"} | fields)
            row = self.await_job(job, status="pending", attempts=1)
            self.assertEqual((row["failure_code"], row["failure_detail"] or None), (code, detail))

    def test_broken_characters_do_not_lose_a_result(self):
        self.connect()
        job, attempt = self.run_job()
        self.send(b'{"type":"result","id":%d,"outcome":"fail","code":"odd","detail":"\\ud83d \xff"}' % attempt)
        self.await_job(job, status="failed", failure_code="odd")

    def test_invalid_updates_are_refused_and_a_result_waits_for_its_checkpoint(self):
        self.connect()
        job, attempt = self.run_job()
        for fields in [{"percent": 101}, {"extend_ms": 0}, {"checkpoint": "x" * 70_000}, {"note": 1}]:
            self.send({"type": "update", "id": attempt} | fields)
            self.assertIn(next(iter(fields)), self.read()["error"])

        self.send({"type": "update", "id": attempt, "checkpoint": "page-2"})
        self.send({"type": "result", "id": attempt, "outcome": "retry", "delay_ms": 1})

        self.assertTrue(self.read()["current"])
        again = self.read()
        self.assertEqual((again["delivery_id"], again["attempt"], again["checkpoint"]), (job, 2, "page-2"))

    def test_a_parent_that_sent_no_pid_is_left_alive_when_its_slots_are_stuck(self):
        self.environment["POSTRIDER_WORKER_KILL_GRACE"] = "50ms"
        self.connect(concurrency=1)
        job, attempt = self.run_job("--timeout", "1s", "--retry-delays", "1ms")

        self.assertEqual(self.read(), {"type": "cancel", "id": attempt})

        self.assertEqual(self.worker.wait(), 69)
        self.assertEqual(self.worker.popen.stdout.read(), b"")
        self.await_job(job, status="pending", attempts=1)

    def test_a_stuck_message_keeps_its_slot_and_the_receiver_exits_when_none_is_left(self):
        self.environment["POSTRIDER_WORKER_KILL_GRACE"] = "50ms"
        self.connect("--timeout", "300ms", "--retry-delays", "1ms", command=RECEIVER, concurrency=2)
        url = self.await_record(self.worker, "receiver_started")["from"]
        post_webhook(url, "first", b'{"type": "a"}')
        self.await_record(self.worker, "handler_stuck")
        post_webhook(url, "second", b'{"type": "a"}')

        self.assertEqual(self.worker.wait(), 69)
        runs = [frame["event"]["id"] for frame in map(json.loads, self.worker.popen.stdout) if frame["type"] == "run"]
        self.assertEqual(runs, ["first", "second"])
        self.assertEqual([tuple(row) for row in self.sql("SELECT status, failure_code FROM inbox_messages")],
                         [("pending", "timed_out")] * 2)

    def test_a_child_that_never_answers_is_killed_and_its_other_jobs_are_given_back(self):
        self.environment["POSTRIDER_WORKER_KILL_GRACE"] = "50ms"
        bystander = self.enqueue("any")
        stuck = self.enqueue("any", "--timeout", "1s", "--retry-delays", "none")
        worker = self.spawn(*WORKER, "--stdio", "sh", "-c", f"{HELLO}; while read -r line; do :; done")

        self.await_job(stuck, status="failed", failure_code="timed_out")
        self.await_job(bystander, interruptions=1, attempts=0)
        self.assertIn("did not stop", self.await_record(worker, "handler_exited")["detail"])

    def test_a_job_that_a_dying_handler_never_read_is_not_a_crash(self):
        job = self.enqueue("noop")
        once = f'[ -e "$0" ] && exec "$@"; touch "$0"; {HELLO}; until [ -e "$0.go" ]; do sleep 0.02; done'
        self.spawn(*WORKER, "--stdio", "sh", "-c", once, self.folder / "first", *REFERENCE_HANDLER)
        self.await_job(job, status="dispatched")

        (self.folder / "first.go").touch()

        self.await_job(job, status="completed", attempts=0, deaths=0)

    def test_a_handler_that_cannot_greet_stops_the_worker_before_it_fetches(self):
        job = self.enqueue("noop")
        for command, message in [(["/no/such/handler"], "missing or not executable"),
                                 (["sh", "-c", "echo no such module; exit 2"], "code 2 before it sent hello"),
                                 (["sh", "-c", HELLO.replace(":1", ":2") + "; exec sleep 60"], "another version"),
                                 (["-"], "before it sent hello")]:
            self.assertIn(message, self.cli(*WORKER[1:], "--stdio", *command, code=78))
        self.assertIsNone(self.job(job)["dispatched_at"])

    def test_a_handler_gets_no_secret_and_dies_with_its_worker(self):
        script = f'sleep 600 & env > "$0.env"; echo $$ $! > "$0"; {HELLO}; wait'
        worker = self.spawn(*WORKER, "--stdio", "sh", "-c", script, self.folder / "pids")
        self.await_record(worker, "worker_started")

        worker.popen.send_signal(signal.SIGKILL)

        self.eventually(lambda: not any(map(is_running, (self.folder / "pids").read_text().split())))
        variables = (self.folder / "pids.env").read_text().splitlines()
        self.assertEqual([each for each in variables if each.startswith("POSTRIDER_")], ["POSTRIDER_STDIO=1"])

    def test_exec_retry_all_retries_every_exit_code_but_obeys_a_result_line(self):
        raising, refusing = (self.enqueue(name, "--retry-delays", "1ms,1ms") for name in ["raise", "refuse"])
        script = """import os; assert os.environ["POSTRIDER_JOB"] == "refuse"; os.write(3, b'{"outcome":"fail"}')"""
        worker = self.spawn(*WORKER, "--exec-retry-all", "--exec", sys.executable, "-c", script)

        self.await_job(raising, status="failed", failure_code="exit_1")
        self.await_job(refusing, status="failed")
        worker.stop()
        self.assertEqual([each["delivery_id"] for each in worker.records("retry_scheduled")], [raising] * 2)
