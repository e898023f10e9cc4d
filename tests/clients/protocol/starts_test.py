"""A handler that reports what has started, and the results that use no attempt."""

import contextlib
import json
import os
import time

from support import PROGRAM, RECEIVER, WORKER, HandlerTest, post_webhook


class Starts(HandlerTest):
    def connect(self, *words, **hello):
        return super().connect(*words, starts=True, ping=True, **hello)

    def next_frame(self):
        """Answers pings, and returns the next other frame."""
        while (frame := self.read())["type"] == "ping":
            self.send({"type": "pong"})
        return frame

    def frames(self, kind, count):
        frames = [self.next_frame() for _ in range(count)]
        self.assertEqual([frame["type"] for frame in frames], [kind] * count)
        return frames

    def stay_idle(self, seconds):
        """Keeps answering pings, and expects no `run` or `cancel`."""
        until = time.monotonic() + seconds
        while time.monotonic() < until:
            self.assertIn(self.read()["type"], ("ping", "recall"))
            self.send({"type": "pong"})

    def snooze(self, frame, code):
        self.send({"type": "result", "id": frame["id"], "outcome": "snooze", "code": code, "delay_ms": 1})

    def finish(self, frame):
        self.send({"type": "result", "id": frame["id"], "outcome": "done"})

    def test_only_a_few_jobs_wait_and_they_make_room_for_an_urgent_one(self):
        jobs = [self.enqueue("report") for _ in range(6)]
        self.connect()
        runs = self.frames("run", 4)
        self.send({"type": "waiting", "ids": [run["id"] for run in runs]})
        urgent = self.enqueue("urgent", "--priority", "-10")

        for recall in self.frames("recall", 4):
            self.snooze(recall, "not_started")

        again = self.frames("run", 4)
        self.assertEqual(again[0]["delivery_id"], urgent)
        self.assertEqual([run.get("place") for run in again], [None, *(run["id"] for run in runs[:3])])
        self.assertEqual(tuple(self.sql("SELECT sum(attempts + snoozes + interruptions) FROM outbox_deliveries")[0]),
                         (0,))
        self.assertEqual(self.sql("SELECT id FROM outbox_deliveries ORDER BY available_at LIMIT 1")[0]["id"], jobs[0])

    def test_the_timeout_of_a_job_counts_from_its_start(self):
        job = self.enqueue("report", "--timeout", "2s", "--retry-delays", "none")
        self.connect()
        run, = self.frames("run", 1)
        self.send({"type": "waiting", "ids": [run["id"]]})
        self.stay_idle(2.5)
        self.send({"type": "started", "ids": [run["id"]]})
        began = time.monotonic()

        while self.next_frame()["type"] != "cancel":
            pass

        self.assertGreater(time.monotonic() - began, 1.9)
        self.await_job(job, status="failed", failure_code="timed_out")

    def test_a_message_waits_for_its_start_and_for_the_database_without_using_an_attempt(self):
        self.connect("--timeout", "2s", "--retry-delays", "none", command=RECEIVER)
        post_webhook(self.await_record(self.worker, "receiver_started")["from"], "first", b'{"type": "a"}')
        run, = self.frames("run", 1)
        self.send({"type": "waiting", "ids": [run["id"]]})
        self.stay_idle(2.5)
        self.snooze(run, "database_failed")

        again, = self.frames("run", 1)
        self.finish(again)

        self.assertEqual(again["attempt"], 1)
        self.eventually(lambda: self.sql("SELECT * FROM inbox_receipts"))

    def test_a_receiver_exits_when_its_messages_wait_only_for_a_stuck_one(self):
        self.environment["POSTRIDER_WORKER_KILL_GRACE"] = "1s"
        self.connect("--timeout", "1s", command=RECEIVER, concurrency=4)
        url = self.await_record(self.worker, "receiver_started")["from"]
        post_webhook(url, "first", b'{"type": "a"}')
        self.send({"type": "started", "ids": [self.frames("run", 1)[0]["id"]]})
        post_webhook(url, "second", b'{"type": "a"}')

        until = time.monotonic() + 30
        while self.worker.popen.stdout.readline() and time.monotonic() < until:
            with contextlib.suppress(BrokenPipeError):
                os.write(self.worker.popen.stdin.fileno(), b'\x1e{"type":"pong"}\n')

        self.assertEqual(self.worker.wait(), 69)
        self.assertIn("handlers that do not stop", self.worker.output())

    def test_a_job_that_keeps_losing_the_database_is_slowed_and_shown(self):
        job = self.enqueue("report", "--retry-delays", "1h")
        self.sql("UPDATE outbox_deliveries SET snoozes = 20, failure_code = 'database_failed'")
        self.connect()

        self.snooze(self.next_frame(), "database_failed")

        self.await_job(job, status="pending", attempts=0, snoozes=21)
        reasons = [reason["code"] for reason in self.cli_json("job", "show", job)["reasons"]]
        self.assertEqual(reasons[:2], ["released_repeatedly", "retry_scheduled"])
        check = self.spawn(PROGRAM, "check")
        self.assertEqual(check.wait(), 1)
        self.assertRegex(check.output(), "released_jobs_blocked.*exceeded")

    def test_a_handler_that_exits_after_stop_has_not_crashed(self):
        job = self.enqueue("report", "--on-worker-death", "fail")
        self.connect()
        self.frames("run", 1)

        self.send({"type": "stop"})
        self.worker.popen.stdin.close()

        self.await_job(job, status="pending", attempts=0, deaths=0, failure_code="interrupted")

    def test_no_job_replaces_one_whose_result_follows_stop(self):
        jobs = [self.enqueue("report") for _ in range(2)]
        self.connect(concurrency=1)
        run, = self.frames("run", 1)

        result = {"type": "result", "id": run["id"], "outcome": "done"}
        self.send(b'{"type":"stop"}\n\x1e' + json.dumps(result).encode())

        self.assertNotIn("run", [json.loads(line)["type"] for line in self.worker.popen.stdout])
        self.await_job(jobs[0], status="completed")
        self.await_job(jobs[1], status="pending", attempts=0)

    def test_the_flag_overrides_the_handlers_limit_for_a_queue(self):
        for _ in range(3):
            for queue in ("conformance", "mail"):
                self.cli("job", "enqueue", "report", "--queue", queue)
        self.connect("--queue", "mail", "--queue-concurrency", "mail=2",
                     queue_concurrency={"conformance": 1, "mail": 3, "other": 1})
        runs = sorted(self.frames("run", 3), key=lambda run: run["queue"])
        self.send({"type": "started", "ids": [run["id"] for run in runs]})
        self.assertEqual([run["queue"] for run in runs], ["conformance", "mail", "mail"])

        self.finish(runs[0])

        self.assertEqual(self.next_frame()["queue"], "conformance")

    def test_a_wrong_limit_for_a_queue_is_refused(self):
        for limit, message, code in [("conformance=0", "from 1 to 1000", 64), ("conformance", "reports=2", 64),
                                     ("mial=2", "does not serve", 78)]:
            self.assertIn(message, self.cli(*WORKER[1:], "--queue-concurrency", limit, "--exec", "true", code=code))
        self.assertIn("queue_concurrency", self.connect(queue_concurrency={"mail": 0})["message"])
