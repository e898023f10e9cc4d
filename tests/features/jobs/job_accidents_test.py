"""Workers and declared sagas under broken handlers, signals, outages and changed configuration."""

import json
import os
import signal
import threading
import time

from harness import BUILD, JOB_ROUTE, SAGA_ROUTE, SOURCE, Deployment, Receiver, eventually
from recorder import Recorder

NO_RETRIES = JOB_ROUTE + "retry_delays = []\n"
WAIT_FOR_GO = "echo $$ >> pids; until [ -e go ]; do sleep 0.05; done"
# Its delay for other jobs would outlast the test.
KNOWS_ONE_JOB = """
import json, sys
print('\\x1e{"type":"hello","protocol":1}', flush=True)
for frame in map(json.loads, sys.stdin):
    if frame["type"] == "run":
        refusal = {"outcome": "snooze", "code": "no_handler", "delay_ms": 3_600_000}
        answer = {"outcome": "done"} if frame["job"] == sys.argv[1] else refusal
        print("\\x1e" + json.dumps({"type": "result", "id": frame["id"]} | answer), flush=True)
"""


class JobAccidents(Deployment):
    def make_jobs(self, count, route=NO_RETRIES):
        self.configure(route)
        for _ in range(count):
            self.emit(type="parcel.packed")
        self.cli("relay")

    def test_a_worker_leaves_the_jobs_that_it_lacks_to_another_service(self):
        def start_service(known):
            return self.worker("--stdio", "python3", "-c", KNOWS_ONE_JOB, known)

        def enqueue(job):
            self.cli("job", "enqueue", job, "--queue", "parcels")

        start_service("index")
        enqueue("charge")
        eventually(lambda: self.sql("SELECT 1 FROM outbox_deliveries WHERE failure_code = 'no_handler'"))
        for job in ("charge", "charge", "index"):
            enqueue(job)
        eventually(lambda: ("completed", 0) in self.jobs())
        self.assertEqual(self.sql("SELECT sum(snoozes) FROM outbox_deliveries"), [(1,)])

        start_service("charge")
        self.await_completed(4)

    def handler(self, script):
        path = self.folder / "handler"
        (self.folder / "next").write_text(f"#!/bin/sh\n{script}\n")
        (self.folder / "next").chmod(0o755)
        (self.folder / "next").rename(path)
        return path

    def worker(self, *words):
        return self.start("worker", "--queue", "parcels", *words)

    def jobs(self):
        return self.sql("SELECT status, attempts FROM outbox_deliveries WHERE current = 1")

    def await_completed(self, count):
        eventually(lambda: not {"pending", "dispatched"} & {status for status, _ in self.jobs()})
        self.assertEqual(self.jobs(), [("completed", 0)] * count)

    def await_pids(self, count):
        path = self.folder / "pids"
        eventually(lambda: path.exists() and len(path.read_text().split()) == count)
        return [int(pid) for pid in path.read_text().split()]

    def commands(self):
        return list(map(json.loads, (self.folder / "commands.jsonl").read_text().splitlines()))

    def test_a_worker_refuses_a_program_that_it_cannot_run(self):
        for program, why in [("./gone", "does not exist"), ("no-such-program", "not in PATH"),
                             ("./postrider.toml", "not an executable file")]:
            self.assertIn(why, self.cli("worker", "--queue", "q", "--exec", program, code=78))

    def test_a_handler_that_breaks_after_the_start_uses_no_attempts(self):
        for count, script in [(5, None), (10, "exec no-such-interpreter")]:
            self.cli("queue", "pause", "parcels", "--in-advance")
            self.make_jobs(5)
            path = self.handler(script or "true")
            worker = self.worker("--exec", path)
            if not script:
                path.unlink()
            self.cli("queue", "resume", "parcels")
            worker.await_record("handler_unavailable")
            self.handler("true")
            self.await_completed(count)
            worker.await_record("handler_recovered")
            worker.stop()

    def test_an_endpoint_that_is_down_uses_no_attempts_and_gets_our_headers(self):
        self.environment["TOKEN"] = "c4n4ry"
        self.make_jobs(6, NO_RETRIES + '[worker]\nhttp_headers = ["X-Team: a"]')
        with Recorder() as closed:
            pass
        refused = self.worker("--http", closed.url)
        refused.await_record("handler_unavailable")
        refused.stop()

        endpoint = self.enterContext(Recorder())
        endpoint.status = Receiver.DOWN
        self.worker("--concurrency", "2", "--http", endpoint.url, "--http-timeout", "1m",
                    "--http-header", "Authorization: Digest a=${TOKEN}, b=2")
        eventually(lambda: len(endpoint.requests) >= 4)
        endpoint.status = Receiver.ACCEPT

        self.await_completed(6)
        headers = endpoint.requests[-1].headers
        self.assertEqual((headers["Authorization"], headers["X-Team"]),
                         ("Digest a=c4n4ry, b=2", "a"))

    def test_a_slow_endpoint_gets_ten_requests_at_once_by_default(self):
        release, arrived = threading.Event(), []

        class Slow(Receiver):
            request_queue_size = 64

            class Handler(Receiver.Handler):
                def do_POST(self):
                    arrived.append(self.rfile.read(int(self.headers["Content-Length"])))
                    release.wait()
                    self.answer(Receiver.ACCEPT)

        self.make_jobs(12)
        self.worker("--http", self.enterContext(Slow()).url)
        self.addCleanup(release.set)
        eventually(lambda: len(arrived) >= 10)
        statuses = [status for status, _ in self.jobs()]
        release.set()

        self.assertEqual(statuses.count("dispatched"), 10)
        self.await_completed(12)

    def test_signals_that_are_meant_for_others_leave_jobs_running(self):
        self.make_jobs(2)
        worker = self.worker("--exec", self.handler(WAIT_FOR_GO))
        self.await_pids(2)
        for number in (signal.SIGUSR1, signal.SIGUSR2, signal.SIGHUP):
            worker.process.send_signal(number)
        worker.await_record("reload_ignored")
        worker.process.send_signal(signal.SIGQUIT)
        worker.await_record("worker_quiet")
        (self.folder / "go").touch()
        self.assertEqual(worker.process.wait(), 0)
        self.await_completed(2)

    def test_a_stop_signal_to_every_process_gives_jobs_back(self):
        self.make_jobs(2, JOB_ROUTE)
        worker = self.worker("--exec", self.handler(WAIT_FOR_GO))
        pids = self.await_pids(2)
        worker.process.terminate()
        worker.await_record("worker_quiet")
        os.kill(pids[0], signal.SIGTERM)
        os.kill(pids[1], signal.SIGINT)
        self.assertEqual(worker.process.wait(), 75)
        self.assertEqual(self.jobs(), [("pending", 0)] * 2)

    def test_a_locked_database_is_not_held_against_a_worker(self):
        self.make_jobs(2, NO_RETRIES + '[worker]\nheartbeat = "500ms"\ndead_after = "3s"')
        self.start("relay", "--loop")
        self.worker("--exec", self.handler(WAIT_FOR_GO))
        self.await_pids(2)
        with self.database() as database:
            database.execute("BEGIN IMMEDIATE")
            (self.folder / "go").touch()
            time.sleep(4)
        self.await_completed(2)

    def test_a_relay_waits_for_the_longer_dead_after_of_a_worker(self):
        self.make_jobs(1, NO_RETRIES + '[worker]\nheartbeat = "1m"\ndead_after = "10m"')
        self.worker("--exec", self.handler(WAIT_FOR_GO))
        self.await_pids(1)
        eventually(lambda: self.sql("SELECT 1 FROM outbox_housekeeping WHERE process = 'worker'"))
        silence = "UPDATE outbox_workers SET last_seen_at = strftime('%Y-%m-%dT%H:%M:%f000Z', 'now', '-{} minutes')"
        self.sql(silence.format(5))
        self.configure(NO_RETRIES + '[worker]\nheartbeat = "100ms"\ndead_after = "1s"')
        self.cli("relay")
        self.start("relay", "--loop")
        renewals = set()  # Six of them take longer than the relay's own dead_after.
        renewal = "SELECT live_until FROM outbox_housekeeping WHERE process = 'relay'"
        eventually(lambda: renewals.update(self.sql(renewal)) or len(renewals) > 6)
        self.assertEqual(self.sql("SELECT state FROM outbox_workers"), [("running",)])
        self.sql(silence.format(11))
        eventually(lambda: ("dead",) in self.sql("SELECT state FROM outbox_workers"))
        (self.folder / "go").touch()

    def test_attempt_opens_the_database_itself_when_its_worker_is_frozen(self):
        self.make_jobs(1)
        script = f"{WAIT_FOR_GO}; {BUILD}/bin/postrider attempt current > said; mv said answer"
        worker = self.worker("--exec", self.handler(script))
        self.await_pids(1)
        worker.process.send_signal(signal.SIGSTOP)
        self.addCleanup(worker.process.send_signal, signal.SIGCONT)
        (self.folder / "go").touch()

        eventually((self.folder / "answer").exists)
        self.assertIn("current", (self.folder / "answer").read_text())

    def test_attempt_reaches_its_worker_without_configuration_and_moves_its_deadline(self):
        self.make_jobs(1, NO_RETRIES + 'timeout = "3s"')
        program = BUILD / "bin/postrider"
        (self.folder / "postrider.toml").unlink()
        script = (f"set -e; cd /; {program} attempt extend 1m; {program} attempt checkpoint p=4\n"
                  f"{program} attempt progress 40 --note 'a \"b\"'; sleep 3")
        self.worker("--store", "sqlite:app.db", "--exec", self.handler(script))
        self.await_completed(1)
        self.assertEqual(self.sql("SELECT checkpoint, percent, note FROM outbox_deliveries"),
                         [(b"p=4", 40, 'a "b"')])

    def test_G26_commands_endpoints_and_hooks_get_one_id_through_an_operators_retries(self):
        self.make_jobs(1, NO_RETRIES + 'failed_event = "order.failed"')
        [(job,)] = self.sql("SELECT id FROM outbox_deliveries")
        endpoint = self.enterContext(Recorder())
        endpoint.status = 422
        command = self.handler(f"""{BUILD}/bin/postrider attempt progress 50 &&
            {BUILD}/bin/postrider attempt current --store sqlite:app.db && echo $POSTRIDER_DELIVERY_ID >> ids
            exit 1""")
        for words in (["--exec", command], ["--http", endpoint.url], ["--exec", command]):
            worker = self.worker(*words)
            eventually(lambda: self.jobs() == [("failed", 1)])
            worker.stop()
            self.cli("job", "retry", job)

        [request] = endpoint.requests
        self.assertEqual([request.headers[name] for name in ("Idempotency-Key", "Postrider-Delivery-Id")], [job] * 2)
        self.assertEqual((self.folder / "ids").read_text().split(), [job] * 2)
        hooks = self.sql("SELECT payload FROM outbox_events WHERE type = 'order.failed'")
        self.assertEqual([json.loads(payload)["delivery_id"] for payload, in hooks], [job] * 3)

    def test_dead_retry_takes_the_current_policy_and_says_what_it_skips(self):
        route = NO_RETRIES + 'unique_key = "one"\non_failed = "skip"\n'
        worker = self.worker("--exec", "false")
        for count in (1, 2):
            self.make_jobs(1, route)
            eventually(lambda count=count: self.jobs() == [("failed", 1)] * count)
        worker.stop()
        retry = ["dead", "retry", "--all", "--yes", "--current-policy"]
        self.configure()
        self.assertIn("route 'ship' is not in the configuration", self.cli(*retry, code=78))

        self.configure(JOB_ROUTE + 'retry_delays = ["7s"]\ntimeout = "48h"')
        self.assertIn("Skipped 1 dead letter: an open job has the same unique", self.cli(*retry))
        self.assertEqual(
            self.sql("SELECT retry_delays, timeout_ms FROM outbox_deliveries WHERE generation = 2"),
            [("[7000]", 48 * 3600 * 1000)])

    def test_numbers_pass_through_a_declared_saga_digit_for_digit(self):
        self.configure(SAGA_ROUTE)
        payload = '{"order":25000000000000000001,"a":7654321.123456789012,"b":[19.90,1E2,1e-400]}'
        self.emit(payload=payload)
        self.cli("relay")
        self.cli("relay")
        self.assertEqual(self.commands()[0]["payload"], payload)
        [saga] = self.cli_json("saga", "list", "--key", "25000000000000000001")
        shown = self.cli("saga", "show", saga["id"], "--data", "--format", "json")
        self.assertIn(payload, shown)
        self.assertEqual(json.loads(shown)["saga_data"], json.loads(payload))

    def test_a_reply_that_was_committed_in_time_wins_over_its_timer(self):
        self.configure(SAGA_ROUTE.replace(f"{SOURCE}/examples/python/declared_saga/", ""))
        (self.folder / "sagas.toml").write_text("""
            [[sagas]]
            name = "order"
            version = 1
            started_by = "order.placed"
            key = "order"
            [[sagas.steps]]
            name = "stock"
            send = "stock.reserve"
            undo = "stock.release"
            timeout = "1h"
            retry_delays = []""")
        answered, silent = self.start_saga(1), self.start_saga(2)
        self.cli("relay")
        [headers] = [c["headers"] for c in self.commands() if c["headers"]["saga-id"] == answered]
        self.cli("saga", "reply", answered, "--command-id", headers["saga-command-id"],
                 "--answer", "ok")
        self.sql("UPDATE outbox_deliveries SET available_at = '2020-01-01T00:00:00.000000Z'")
        self.sql("DELETE FROM outbox_events WHERE type = 'stock.reserve'")  # They have left long ago.

        self.start("relay", "--loop")

        expected = {answered: "completed", silent: "compensating"}
        eventually(lambda: dict(self.sql("SELECT id, state FROM saga_instances")) == expected)
