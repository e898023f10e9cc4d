"""What a client tells the program about starts, outages and errors, with the actors of contract_test.py.

Most tests play the program's side of the handler protocol. They hold a handler in its transaction by leaving its
`update` unanswered. The jobs `action` and `typed` are a saga step and an inbox handler, `effect` is a function around
an inbox handler, `saga.idle` is a saga, and `compute` is `app.tasks:value` on a blocked event loop. `broken` fails with
an error whose cause has the payload's `text`, and with `retry` it passes that error to Retry.
"""

import json
import queue
import socket
import subprocess
import threading
import unittest
import urllib.parse
import uuid

import contract_test
from contract_test import DIALECT, DRIVERS, LANGUAGE, PATIENCE, SOURCE, Actor, Fixture, eventually, start_actor

DISCONNECT = "KILL connection_id()" if DIALECT == "mysql" else "SELECT pg_terminate_backend(pg_backend_pid())"
WITH_POOL = {"python": ["sqlalchemy", *["psycopg", "sqlalchemy_async", "django", "asyncpg"] * (DIALECT == "postgres")],
             "typescript": ["pg", "mysql2"], "go": DRIVERS}[LANGUAGE]
NOT_STARTED, DATABASE_FAILED = ("snooze", "not_started"), ("snooze", "database_failed")
DONE, EXCEPTION = ("done", None), ("retry", "exception")


def setUpModule():
    global db
    contract_test.setUpModule()
    db = contract_test.db


class Peer:
    """The program's side of the protocol."""

    def __init__(self, test, **variables):
        self.test, self.frames, self.seen = test, queue.SimpleQueue(), []
        self.log = test.enterContext((db.folder / "peer.log").open("w+"))
        self.process = test.enterContext(start_actor("work", test.driver, variables | {"POSTRIDER_STDIO": "1"},
                                                     stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self.log))
        reader = threading.Thread(target=self.read)
        reader.start()
        test.addCleanup(reader.join)
        test.addCleanup(self.process.kill)
        self.hello = self.expect("hello")
        self.send({"type": "ready", "protocol": 1, "concurrency": 100})

    def read(self):
        for line in self.process.stdout:
            self.frames.put(line.partition("\x1e")[2])

    def output(self):
        return (db.folder / "peer.log").read_text()

    def send(self, *frames):
        self.process.stdin.write("".join(json.dumps(frame) + "\n" for frame in frames))
        self.process.stdin.flush()

    def expect(self, kind, attempt=None):
        """Returns the first such frame that no earlier call has returned."""
        while True:
            for frame in self.seen:
                if frame["type"] == kind and attempt in frame.get("ids", [frame.get("id")]):
                    if "ids" in frame:
                        frame["ids"].remove(attempt)
                    else:
                        self.seen.remove(frame)
                    return frame
            try:
                text = self.frames.get(timeout=PATIENCE)
            except queue.Empty:
                self.test.fail(f"no {kind} for {attempt} after {self.seen}\n{self.output()}")
            self.test.assertLess(len(text.encode()), 200_000)
            self.seen.append(json.loads(text))

    def outcome(self, attempt):
        result = self.expect("result", attempt)
        return result["outcome"], result.get("code")

    def hold(self, attempt):
        self.send(run(attempt, "typed", name="holder", steps=["progress"]))
        self.expect("update", attempt)

    def let_go(self, attempt):
        self.send({"type": "state", "id": attempt, "current": True})


def run(attempt, job, is_message=False, **payload):
    key = str(uuid.uuid4())
    headers = {"saga-id": key, "saga-step": "s", "saga-command-id": key, "saga-round": "0", "saga-reply-type": "r"}
    identity = ({"receipt": {"consumer": "c", "source": "s", "message_id": key, "content_hash": "11" * 32}}
                if is_message else {"job": job, "queue": "default", "delivery_id": key})
    return {"type": "run", "id": attempt, "attempt": 1, "last_attempt": True, "timeout_ms": 600_000, **identity,
            "event": {"id": key, "type": job, "content_type": "application/json", "payload": json.dumps(payload),
                      "aggregate_type": None, "aggregate_id": None, "headers": headers if job == "action" else {}}}


def recall(attempt):
    return {"type": "recall", "id": attempt}


class OnServer(Fixture):
    def test_a_transaction_that_loses_its_connection_uses_no_attempt(self):
        peer, steps = Peer(self), [f"sql {DISCONNECT}", "write b"]
        lost = [run(1, "typed", name="a", steps=steps), run(2, "action", name="a", steps=steps),
                run(3, "effect", name="a", steps=steps), run(4, "typed", is_message=True, name="a", steps=steps)]
        if LANGUAGE != "go":  # The client's own statement finds the loss.
            lost.append(run(5, "typed", name="a", steps=[f"ignore {DISCONNECT}"]))
        for frame in lost:
            peer.send(frame)
            self.assertEqual(peer.outcome(frame["id"]), DATABASE_FAILED, peer.output())
        peer.send(run(6, "typed", name="a", steps=["sql SELECT * FROM missing"]))
        self.assertEqual(peer.outcome(6), EXCEPTION)
        peer.send(lost[0] | {"id": 7, "event": lost[0]["event"] | {"payload": '{"name": "again"}'}})
        self.assertEqual((peer.outcome(7), self.effects()), (DONE, ["again"]))

    if DIALECT == "mysql":
        def test_a_server_that_refuses_writes_uses_no_attempt(self):
            peer = Peer(self)
            self.addCleanup(db.sql, "DROP TRIGGER IF EXISTS demoted")
            for number, outcome in (1836, DATABASE_FAILED), (1792, DATABASE_FAILED), (1644, EXCEPTION):
                db.sql("CREATE TRIGGER demoted BEFORE INSERT ON @inbox_receipts FOR EACH ROW"
                       f" SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = {number}")
                peer.send(run(number, "typed", name="a"))
                self.assertEqual(peer.outcome(number), outcome, peer.output())
                db.sql("DROP TRIGGER demoted")

    def test_a_transaction_that_cannot_begin_uses_no_attempt(self):
        if self.driver == "gorm":
            return  # The application cannot start without its database.
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        port = urllib.parse.urlsplit(db.url).port
        peer = Peer(self, ACTOR_STORE=db.url.replace(f":{port}/", f":{closed.getsockname()[1]}/"))
        peer.send(run(1, "typed", name="a"), run(2, "action", name="a"), run(3, "typed", is_message=True, name="a"))
        self.assertEqual([peer.outcome(each) for each in (1, 2, 3)], [DATABASE_FAILED] * 3, peer.output())

    def test_attempts_that_wait_for_the_pool_say_so_and_are_given_back_unless_their_code_has_begun(self):
        if self.driver not in WITH_POOL:
            return
        peer = Peer(self, ACTOR_POOL_SIZE="2")
        peer.hold(1)
        peer.expect("started", 1)
        waiting = [run(2, "typed", name="job"), run(3, "action", name="step"),
                   run(4, "saga.idle", id=str(uuid.uuid4())),
                   run(5, "typed", is_message=True, name="message"), run(6, "effect", name="wrapped"),
                   run(7, "typed", name="last", steps=["progress"])]
        for frame in waiting:
            peer.send(frame)
            peer.expect("waiting", frame["id"])

        peer.send(*map(recall, (1, 6, 2, 3, 4, 5)))

        self.assertEqual([peer.outcome(each) for each in (2, 3, 4, 5)], [NOT_STARTED] * 4)
        peer.let_go(1)
        peer.expect("update", 7)
        peer.expect("started", 7)
        peer.let_go(7)
        self.assertEqual([peer.outcome(each) for each in (1, 6, 7)], [DONE] * 3)
        self.assertEqual((self.effects(), peer.output()), (["holder", "wrapped", "last"], ""))

    def test_a_job_that_comes_back_after_a_recall_keeps_its_place_in_line(self):
        if self.driver not in WITH_POOL:
            return
        peer = Peer(self, ACTOR_POOL_SIZE="2")
        peer.hold(1)
        for frame in (run(2, "typed", name="first"), run(5, "typed", name="fourth"),
                      run(6, "typed", name="third") | {"place": 4}, run(7, "typed", name="second") | {"place": 3}):
            peer.send(frame)
            peer.expect("waiting", frame["id"])
        peer.let_go(1)
        self.assertEqual([peer.outcome(each) for each in (1, 2, 5, 6, 7)], [DONE] * 5)
        self.assertEqual(self.effects(), ["holder", "first", "second", "third", "fourth"])


class FirstDriver(Fixture):
    def test_an_error_is_sent_with_its_stack_and_its_causes_and_within_a_bound(self):
        peer = Peer(self)
        peer.send(run(1, "broken", text="no such order"), run(2, "broken", text="é😀\0" * 200_000),
                  run(3, "broken", text="down", retry=True), run(4, "broken", text="odd"))
        self.assertIn("the export failed", peer.expect("result", 4)["exception"]["message"])
        short, long, chosen = (peer.expect("result", each)["exception"] for each in (1, 2, 3))
        self.assertIn("the export failed", short["message"])
        for words in ("the export failed", "no such order", *["actor."] * (LANGUAGE != "go")):
            self.assertIn(words, short["stack"])
        self.assertNotIn("traceback", short)
        self.assertIn("down", chosen["stack"])
        self.assertIn("the export failed", long["stack"])
        self.assertNotIn("\ufffd", long["stack"])
        self.assertLessEqual(len(long["stack"].encode()), 16 * 1024)

    def test_a_payload_that_does_not_fit_is_left_to_a_newer_worker(self):
        peer = Peer(self)
        peer.send(run(1, "typed", name=7), run(2, "typed", is_message=True, name=7))
        job, message = peer.expect("result", 1), peer.expect("result", 2)
        self.assertEqual([job["outcome"], job["code"], job["delay_ms"], message["outcome"], message["code"]],
                         ["snooze", "invalid_payload", 15_000, "retry", "invalid_payload"])
        self.assertIn("payload.name", job["detail"].lower())

    def test_hello_names_the_limit_of_a_queue(self):
        peer = Peer(self, ACTOR_QUEUE_LIMIT="2")
        self.assertEqual((peer.hello["starts"], peer.hello["queue_concurrency"]), (True, {"default": 2}))

    @unittest.skipIf(LANGUAGE == "go", "it has no event loop")
    def test_jobs_that_block_the_loop_report_one_by_one_and_can_be_recalled(self):
        peer, log = Peer(self), db.folder / "computed"
        gates = [db.folder / f"gate {each}" for each in range(3)]
        peer.send(*(run(each, "compute", name=str(each), log=str(log), gate=str(gates[each])) for each in range(3)))
        eventually(log.exists)
        peer.send(recall(2))
        gates[0].touch()
        self.assertEqual(peer.outcome(0), DONE)
        peer.expect("started", 1)
        gates[1].touch()
        self.assertEqual([peer.outcome(1), peer.outcome(2), log.read_text().split()], [DONE, NOT_STARTED, ["0", "1"]])

    @unittest.skipIf(LANGUAGE == "go", "a Go application handles its signals itself")
    def test_a_process_that_exits_at_a_signal_has_not_crashed(self):
        log = db.folder / "interrupted"
        self.enqueue("app.tasks:value", [{"name": "a", "log": str(log), "gate": str(db.folder / "never")}])
        with self.handlers("work", ACTOR_EXITS="1"):
            eventually(log.exists)
        eventually(lambda: self.jobs() != [("dispatched", 0)])
        self.assertEqual(db.sql("SELECT status, attempts, deaths, interruptions FROM @outbox_deliveries"),
                         [("pending", 0, 0, 1)])

    def enqueue(self, job, payloads, **options):
        actor = Actor(self.driver)
        self.addCleanup(actor.close)
        actor.write("enqueue_many", job, payloads=payloads, **options)

    def jobs(self):
        return db.sql("SELECT status, attempts FROM @outbox_deliveries")

    def test_a_worker_keeps_to_the_limit_of_a_queue(self):
        log, gate = db.folder / "limited", db.folder / "limit"
        self.enqueue("app.tasks:value", [{"name": "a", "log": str(log), "gate": str(gate)}] * 4)
        with self.handlers("work", ACTOR_QUEUE_LIMIT="2"):
            eventually(lambda: log.exists() and len(log.read_text().split()) >= 2)
            self.assertCountEqual(self.jobs(), [("dispatched", 0), ("pending", 0)] * 2)
            gate.touch()
            eventually(lambda: self.jobs() == [("completed", 0)] * 4)

    def test_a_limit_of_a_queue_that_is_out_of_range_is_refused(self):
        with start_actor("work", self.driver, {"ACTOR_QUEUE_LIMIT": "1001"}, stderr=subprocess.PIPE) as process:
            said = process.communicate(timeout=PATIENCE)[1]
        self.assertEqual(process.returncode, 1)
        self.assertRegex(said, "default.* 1 to 1,?000")


class FirstDriverOnServer(FirstDriver, OnServer):
    def test_the_loss_of_another_connection_uses_an_attempt(self):
        peer = Peer(self)
        peer.send(run(1, "typed", name="a", steps=[f"pool {DISCONNECT}"]))
        self.assertEqual(peer.outcome(1), EXCEPTION)

    @unittest.skipUnless(DIALECT == "postgres", "a sequence remembers the first run")
    def test_a_job_or_a_message_uses_no_attempt_when_it_has_lost_its_connection(self):
        db.sql("CREATE SEQUENCE runs")
        self.addCleanup(db.sql, "DROP SEQUENCE runs")
        payload = {"name": "a", "steps": [f"sql {DISCONNECT} WHERE nextval('runs') IN (1, 3)"]}
        self.enqueue("typed", [payload])
        self.run_jobs()
        self.assertEqual((self.jobs(), self.effects()), ([("completed", 0)], ["a"]))

        redis, folder = SOURCE / "scripts/servers/redis", db.folder / "redis"
        url = subprocess.check_output([redis, "start", folder], text=True).strip()
        self.addCleanup(subprocess.run, [redis, "stop", folder], check=True)
        for command in (["XGROUP", "CREATE", "orders", "billing", "0", "MKSTREAM"],
                        ["XADD", "orders", "*", "postrider-id", "m", "postrider-type", "typed", "payload",
                         json.dumps(payload)]):
            subprocess.run(["redis-cli", "-u", url, *command], check=True, capture_output=True)
        with self.handlers("receive", ACTOR_BROKER=url, ACTOR_QUEUE="orders", POSTRIDER_RECEIVE_RETRY_DELAYS="none"):
            eventually(lambda: len(self.effects()) == 2
                       or db.sql("SELECT 1 FROM @inbox_messages WHERE status = 'failed'"))
        self.assertEqual((self.effects(), db.sql("SELECT last_value FROM runs")), (["a", "a"], [(4,)]))


for each in DRIVERS[:1] if DIALECT == "sqlite" else DRIVERS:
    base = FirstDriver if DIALECT == "sqlite" else FirstDriverOnServer if each == DRIVERS[0] else OnServer
    globals()[f"With_{each}"] = type(f"With_{each}", (base, unittest.TestCase), {"driver": each})
