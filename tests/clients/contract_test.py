"""Tests one client on one database, with each of its drivers: CLIENT_LANGUAGE and CLIENT_STORE choose them.

Each language has an actor, a small program around its client. `actor requests DRIVER` reads one JSON request per line,
such as {"op": "emit", "name": "order.paid"}, and prints {"result": ...} or {"error": ...}. `actor work DRIVER` and
`actor receive DRIVER` run handlers. A handler inserts its payload's `name` into the table `effects`, writes the event
effect.done, and then does what the payload's `then` says. The real program writes what the results are compared with.
"""

import base64
import contextlib
import datetime
import itertools
import json
import os
import pathlib
import re
import select
import sqlite3
import subprocess
import sys
import tempfile
import time
import unittest
import uuid

import psycopg
import pymysql
import standardwebhooks

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "support/python"))
from harness import BUILD, PATIENCE, SOURCE, eventually, keep_log  # noqa: E402

LANGUAGE, KIND = os.environ["CLIENT_LANGUAGE"], os.environ["CLIENT_STORE"]
DIALECT = "mysql" if KIND == "mariadb" else KIND
WORK = BUILD / "tests/clients/work"
ACTOR = {"python": [sys.executable, "-B", HERE / "python/actor.py"], "typescript": ["node", WORK / "actor.mjs"],
         "go": [WORK / "actor"], "java": [HERE / "java/actor", WORK / "java"],
         "php": ["php", HERE / "php/actor.php"],
         "cpp": [BUILD / "tests/clients/cpp/cpp-actor"]}[LANGUAGE]
DRIVERS = {
    "python": {"postgres": ["psycopg", "psycopg_async", "sqlalchemy", "sqlalchemy_async", "django"],
               "mysql": ["pymysql", "sqlalchemy", "django"], "sqlite": ["sqlite3", "sqlalchemy", "django"]},
    "typescript": {"postgres": ["pg", "query_function"], "mysql": ["mysql2", "query_function"],
                   "sqlite": ["better_sqlite3", "query_function"]},
    "go": {"postgres": ["pgx", "sql", "gorm"], "mysql": ["sql", "gorm"], "sqlite": ["sql", "gorm"]},
    "java": {"postgres": ["pgjdbc", "pgjdbc_simple"], "mysql": ["connector_j", "connector_j_tuned", "mariadb"]},
    "php": {DIALECT: ["pdo", "pdo_tuned"]},
    "cpp": {"postgres": ["pqxx", "native"], "mysql": ["native", "sql_driver"], "sqlite": ["native", "sql_driver"]},
}[LANGUAGE][DIALECT]
if (DIALECT == "mysql" or LANGUAGE in ("java", "php")) and not os.environ.get("POSTRIDER_TEST_FULL"):
    DRIVERS = DRIVERS[:1]
if (LANGUAGE, KIND) == ("python", "postgres") and os.environ.get("POSTRIDER_TEST_FULL"):
    DRIVERS += ["psycopg2", "asyncpg"]
SCHEMA, PREFIX = {"postgres": ("box", "app_"), "mariadb": ("", "app_")}.get(KIND, ("", ""))
NAMES = [f"--{option}={name}" for option, name in (("schema", SCHEMA), ("prefix", PREFIX)) if name]
TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
OTHER_TRACE = TRACE.replace("b7ad", "1111")
SECRET = "whsec_" + base64.b64encode(b"c4n4ry" * 4).decode()
JOB_COLUMNS = """d.available_at, retry_delays, type, payload, content_type, routed_at IS NULL, route, status, kind, job,
    queue, transport, priority, serial_key, serial_limit, timeout_ms, on_failed, timeout_limit_ms, on_worker_death,
    max_deaths, unique_key IS NULL, hooks
    FROM @outbox_deliveries AS d JOIN @outbox_events AS e ON e.seq = d.event_seq ORDER BY e.seq"""
AWKWARD = {"text": "c4n4ry '\"\\ %s ? $1 :p0 @ <é😀>"}
# They exceed 4 MiB only if bytes are counted, and after the quotes have been escaped.
TOO_LONG_HEADERS = {"a": 'é"' * 2**20}
# The codes of a job whose handler has thrown, or has committed a part of its work. Java's handlers answer over HTTP.
THROWN, PARTLY_COMMITTED = ("http_500", "http_422") if LANGUAGE == "java" else ("exception", "partly_committed")
if LANGUAGE == "cpp":
    THROWN = "handler_error"
if LANGUAGE == "php":
    THROWN = "exit_75"


def except_in_java(test):
    """Java and PHP only write and have an inbox. They have no worker, no sagas and no operations on stored jobs."""
    return None if LANGUAGE in ("java", "php") else test


def except_in_cpp(test):
    """C++ has test helpers of another kind, and its App owns the connections and transactions of handlers."""
    return None if LANGUAGE == "cpp" else test


class Database:
    """An empty database with Postrider's tables and the table `effects`."""

    def __init__(self, name="clients", migrated=True):
        self.folder = pathlib.Path(unittest.enterModuleContext(tempfile.TemporaryDirectory()))
        name = f"{name}_{os.getpid()}"
        if KIND == "sqlite":
            self.url = f"sqlite:{self.folder}/app.db"
            self.connection = sqlite3.connect(self.folder / "app.db", timeout=PATIENCE, isolation_level=None)
        else:
            port = int((BUILD / "tests/servers" / KIND / "address").read_text().split()[-1])
        if KIND == "postgres":
            server = unittest.enterModuleContext(psycopg.connect(
                f"postgresql://postgres@127.0.0.1:{port}", autocommit=True))
            server.execute(f"CREATE DATABASE {name}")
            unittest.addModuleCleanup(server.execute, f"DROP DATABASE {name} (FORCE)")
            self.url = f"postgresql://postgres@127.0.0.1:{port}/{name}"
            self.connection = psycopg.connect(self.url, autocommit=True)
        elif DIALECT == "mysql":
            self.url = f"{KIND}://tester@127.0.0.1:{port}/{name}"
            self.connection = pymysql.connect(host="127.0.0.1", port=port, user="tester", autocommit=True)
        unittest.addModuleCleanup(self.connection.close)
        if DIALECT == "mysql":
            self.sql(f"CREATE DATABASE {name}")
            unittest.addModuleCleanup(self.sql, f"DROP DATABASE {name}")
            self.connection.select_db(name)
        if migrated:
            self.sql(f"CREATE TABLE effects (id {'integer' if KIND == 'sqlite' else 'serial'} PRIMARY KEY, name text)")
            self.cli("migrate")

    def sql(self, statement):
        """@ stands for the schema and the prefix. UUIDs, and bytes that are text, are returned as strings."""
        def plain(value):
            with contextlib.suppress(UnicodeDecodeError):
                value = value.decode() if isinstance(value, bytes) else value
            return str(value) if isinstance(value, uuid.UUID) else value

        with contextlib.closing(self.connection.cursor()) as cursor:
            cursor.execute(statement.replace(" @", f" {SCHEMA}.{PREFIX}" if SCHEMA else f" {PREFIX}"))
            return [tuple(map(plain, row)) for row in cursor.fetchall()] if cursor.description else []

    def cli(self, *words):
        done = subprocess.run([BUILD / "bin/postrider", *words, f"--store={self.url}", *NAMES], cwd=self.folder,
                              capture_output=True, text=True, timeout=3 * PATIENCE, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout


def setUpModule():
    global db
    db = Database()


def start_actor(mode, driver, variables=None, **streams):
    environment = os.environ | {"ACTOR_STORE": db.url, "ACTOR_SCHEMA": SCHEMA, "ACTOR_PREFIX": PREFIX,
                                "POSTRIDER": str(BUILD / "bin/postrider"), "PYTHONPATH": str(SOURCE / "clients/python")}
    return subprocess.Popen([*ACTOR, mode, driver], cwd=db.folder, env=environment | (variables or {}), text=True,
                            encoding="utf-8", **streams)


class Refusal(Exception):
    pass


class Actor:
    def __init__(self, driver, **variables):
        self.process = start_actor("requests", driver, variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def close(self):
        self.process.kill()
        self.process.communicate()

    def send(self, op, name=None, **fields):
        request = {"op": op, **({} if name is None else {"name": name}), **fields}
        print(json.dumps(request, ensure_ascii=False), file=self.process.stdin, flush=True)

    def has_answered(self, timeout):
        return bool(select.select([self.process.stdout], [], [], timeout)[0])

    def result(self):
        assert self.has_answered(PATIENCE), "the actor does not answer"
        response = json.loads(self.process.stdout.readline())
        if "error" in response:
            raise Refusal(response["error"])
        return response["result"]

    def __call__(self, op, name=None, **fields):
        self.send(op, name, **fields)
        return self.result()

    @contextlib.contextmanager
    def transaction(self, end="commit"):
        self("begin")
        try:
            yield
        except BaseException:
            self("rollback")
            raise
        self(end)

    def write(self, op, name=None, **fields):
        with self.transaction():
            return self(op, name, **fields)


def seconds_ahead(value):
    moment = datetime.datetime.fromisoformat(value) if isinstance(value, str) else value
    return moment.replace(tzinfo=moment.tzinfo or datetime.UTC).timestamp() - time.time()


def signed(message_id, body, aggregate_id):
    now = datetime.datetime.now(datetime.UTC)
    return {"secret": SECRET, "body": body, "headers": {
        "Webhook-Id": message_id, "Webhook-Timestamp": str(int(now.timestamp())), "Content-Type": "application/json",
        "Webhook-Signature": standardwebhooks.Webhook(SECRET).sign(message_id, now, body),
        "Postrider-Type": "order.paid", "Postrider-Aggregate-Type": "order", "Postrider-Aggregate-Id": aggregate_id}}


class Fixture:
    driver = None

    def setUp(self):
        for table in ("@outbox_deliveries", "@outbox_events", "@outbox_keys", "@inbox_receipts", "@inbox_messages",
                      "@saga_barrier", "effects"):
            db.sql(f"DELETE FROM {table}")

    def refused(self, reason):
        return self.assertRaisesRegex(Refusal, f"^{reason}$")

    def events(self, columns="id", where="1 = 1"):
        return db.sql(f"SELECT {columns} FROM @outbox_events WHERE {where} ORDER BY seq")

    def effects(self):
        return [name for name, in db.sql("SELECT name FROM effects ORDER BY id")]

    @contextlib.contextmanager
    def handlers(self, mode, **variables):
        with tempfile.TemporaryFile("w+") as log:
            process = start_actor(mode, self.driver, variables, stdin=subprocess.DEVNULL, stderr=log)
            self.addCleanup(process.wait)
            self.addCleanup(process.kill)
            try:
                yield process
                process.terminate()
                self.assertEqual(process.wait(PATIENCE), 0)
            except BaseException:
                print(log.seek(0) or log.read(), file=sys.stderr)
                raise
            self.log = log.seek(0) or log.read()
            keep_log(self, self.log)

    def run_jobs(self, **variables):
        with self.handlers("work", **variables) as process:
            eventually(lambda: process.poll() is not None or not db.sql(
                "SELECT 1 FROM @outbox_deliveries WHERE status IN ('pending', 'dispatched')"))


class Contract(Fixture):
    @classmethod
    def setUpClass(cls):
        cls.actor, cls.rival = Actor(cls.driver), Actor(cls.driver)
        cls.addClassCleanup(cls.actor.close)
        cls.addClassCleanup(cls.rival.close)

    def race(self, op, name=None, **fields):
        """Returns the results of two transactions with the same request. The second has to wait for the first."""
        if KIND == "sqlite":  # Its writers take turns anyway.
            return self.actor.write(op, name, **fields), self.rival.write(op, name, **fields)
        with self.rival.transaction():
            # On MySQL this takes a snapshot, from which the first transaction's rows are missing.
            self.rival("assert_events", expected=[], written=[])
            with self.actor.transaction():
                first = self.actor(op, name, **fields)
                self.rival.send(op, name, **fields)
                self.assertFalse(self.rival.has_answered(0.15))
            return first, self.rival.result()

    def test_events_and_jobs_commit_and_roll_back_with_the_transaction(self):
        with self.actor.transaction("rollback"):
            self.actor("enqueue", "lost", unique_key="a")
            self.actor("emit", "lost")
        with self.actor.transaction():
            written = self.actor("emit", "kept")
            job = self.actor("enqueue", "kept")
            self.assertEqual(self.events(), [])
        self.assertEqual(self.events("type"), [("kept",), ("kept",)])
        self.assertEqual(self.events(where="routed_at IS NULL"), [(written,)])
        self.assertEqual(db.sql("SELECT id FROM @outbox_deliveries"), [(job,)])

    def test_nothing_is_written_without_a_transaction(self):
        self.actor.write("assert_events", expected=[], written=[])
        for op in ("emit", "enqueue"):
            with self.refused("no_transaction"):
                self.actor(op, "a")
        if self.driver in ("sqlalchemy", "pg", "mysql2"):
            with self.refused("no_transaction"):
                self.actor("emit_in_autocommit_mode")
        self.assertEqual(self.events(), [])

    def test_an_event_is_stored_as_it_was_given(self):
        chosen = str(uuid.uuid4())
        with self.actor.transaction():
            self.actor("emit", "é?", payload=AWKWARD, headers=AWKWARD, aggregate=["order", "é/'%s?"], version=3,
                       id=chosen)
            self.actor("emit", "binary", hex="00ff27", at="2031-02-03T06:05:06.789+02:00")
            self.actor("emit", "later", delay_ms=7_200_000, hex="61", content_type="text/plain")
        first, second, third = self.events("id, type, aggregate_type, aggregate_id, aggregate_version, content_type,"
                                           " payload, payload_bytes, headers, available_at")
        if LANGUAGE == "cpp":  # Its outboxes choose the payload's column by the bytes and the database.
            second, third = ((*row[:6], None, row[6] or row[7], *row[8:]) for row in (second, third))
        self.assertEqual(first[:6], (chosen, "é?", "order", "é/'%s?", 3, "application/json"))
        self.assertEqual([text and json.loads(text) for text in first[6:]], [AWKWARD, None, AWKWARD, None])
        self.assertEqual(second[1:9], ("binary", None, None, None, "application/octet-stream", None, b"\0\xff'", None))
        self.assertAlmostEqual(seconds_ahead(second[9]), seconds_ahead("2031-02-03T04:05:06.789Z"), delta=30)
        self.assertEqual((uuid.UUID(third[0]).version, third[5], third[7]), (7, "text/plain", "a"))
        self.assertAlmostEqual(seconds_ahead(third[9]), 7200, delta=PATIENCE)

    def test_invalid_arguments_are_refused_and_leave_the_transaction_usable(self):
        cases = [("emit", {"name": ""}), ("emit", {"name": "é" * 128}), ("emit", {"name": "a\n"}),
                 ("emit", {"aggregate": ["order", ""]}), ("emit", {"version": 1}), ("emit", {"id": "17"}),
                 ("emit", {"delay_ms": 4000 * 86_400_000}),
                 ("emit", {"delay_ms": 1000, "at": "2031-01-01T00:00:00Z"}),
                 ("emit", {"idempotency_key": "k" * 256}), ("enqueue", {"name": "a b"}), ("enqueue", {"queue": "Mail"}),
                 ("enqueue", {"priority": 101}), ("enqueue", {"max_attempts": 66}),
                 ("enqueue", {"unique_key": "k" * 256}), ("enqueue", {"unique_key": "a", "idempotency_key": "b"})]
        with self.actor.transaction():
            for op, fields in cases:
                with self.subTest(fields), self.refused("invalid"):
                    self.actor(op, **{"name": "a"} | fields)
            self.actor("emit", "valid")
        self.assertEqual(self.events("type"), [("valid",)])

    def test_headers_that_a_relay_could_not_read_are_refused_before_any_statement(self):
        with self.actor.transaction():
            for op in ("emit", "enqueue"):
                with self.subTest(op), self.refused("invalid"):
                    self.actor(op, "a", headers=TOO_LONG_HEADERS, idempotency_key="k")
            self.actor("emit", "valid", idempotency_key="k")
        self.assertEqual(self.events("type"), [("valid",)])

    def test_a_writer_waits_for_an_open_transaction_of_the_same_aggregate(self):
        written = self.race("emit", "a", aggregate=["order", "é"])
        if KIND == "postgres":
            db.cli("insert-mode", "direct")
            self.addCleanup(db.cli, "insert-mode", "trigger")
            written += self.race("emit", "a", aggregate=["order", "é"])
        self.assertEqual([(each,) for each in written], self.events())

    def test_an_idempotency_key_is_shared_with_the_program(self):
        request = {"payload": {"é": "<"}, "aggregate": ["order", "1"], "headers": {"z": "1", "😀": "2", "\uff21": "3"},
                   "idempotency_key": "k"}
        first, second = self.race("emit", "a", trace=TRACE, **request)
        self.assertEqual([second, self.actor.write("emit", "a", trace=OTHER_TRACE, **request)], [first, first])
        self.assertIn(first, db.cli("emit", "--type=a", '--payload={"é":"<"}', "--aggregate=order/1",
                                    "--key=default/k", "--header=z=1", "--header=😀=2", "--header=\uff21=3"))
        with self.refused("key_reused"):
            self.actor.write("emit", "b", **request)
        self.assertEqual(self.events(), [(first,)])
        self.assertNotEqual(self.actor.write("emit", "b", idempotency_scope="other", **request), first)

    def test_a_job_is_stored_as_the_program_stores_it(self):
        enqueue = ["job", "enqueue", "mail", "--on-worker-death=retry"]
        db.cli(*enqueue, "--queue=default", "--payload={}")
        db.cli(*enqueue, "--queue=slow", '--payload={"a":1}', "--priority=-5",
               "--serial-key=s", "--unique-key=program", "--retry-delays=1s,5s,30s,2m,10m,30m", "--delay=2h")
        with self.actor.transaction():
            self.actor("enqueue", "mail")
            self.actor("enqueue", "mail", queue="slow", payload={"a": 1}, priority=-5, serial_key="s",
                       unique_key="client", max_attempts=7, delay_ms=7_200_000)
        rows = db.sql(f"SELECT {JOB_COLUMNS}")
        for expected, written in zip(rows[:2], rows[2:], strict=True):
            self.assertEqual((json.loads(written[1]), *written[2:]), (json.loads(expected[1]), *expected[2:]))
            self.assertAlmostEqual(seconds_ahead(written[0]), seconds_ahead(expected[0]), delta=PATIENCE)

    def test_a_repeated_key_returns_the_first_job(self):
        unique, repeated = self.race("enqueue", "report", unique_key="k")
        keyed, retried = self.race("enqueue", "report", idempotency_key="k")
        self.assertEqual((repeated, retried, len(self.events())), (unique, keyed, 2))
        db.cli("job", "cancel", unique, "--reason=test")
        db.cli("job", "cancel", keyed, "--reason=test")
        self.assertNotEqual(self.actor.write("enqueue", "report", unique_key="k"), unique)
        self.assertEqual(self.actor.write("enqueue", "report", idempotency_key="k"), keyed)

    def test_the_trace_context_is_added_unless_the_caller_gives_one(self):
        with self.actor.transaction():
            self.actor("emit", "a", trace=TRACE)
            self.actor("enqueue", "a", trace=TRACE)
            self.actor("emit", "a", trace=TRACE, headers={"traceparent": OTHER_TRACE})
        self.assertEqual([json.loads(headers) for headers, in self.events("headers")],
                         [{"traceparent": trace} for trace in (TRACE, TRACE, OTHER_TRACE)])

    def test_a_webhook_is_verified_and_claimed_once(self):
        def request(body):
            return signed("m1", body, "%C3%A9+%25")

        with self.actor.transaction("rollback"):
            self.assertEqual(self.actor("webhook", **request("[1]") | {"body": "[2]"}), "forged")
            self.assertTrue(self.actor("webhook", **request("[1]"))[3])
        self.assertEqual(self.race("webhook", **request("[1]")),
                         tuple(["order.paid", ["order", "é+%"], [1], is_new] for is_new in (True, False)))
        with self.refused("content_conflict"):
            self.actor.write("webhook", **request("[2]"))

    @except_in_cpp
    def test_the_assertion_sees_exactly_the_events_of_its_block(self):
        with self.actor.transaction():
            self.actor("emit", "earlier")
            self.assertEqual(self.actor("assert_events", expected=["a", "b"], written=["a", "b"]),
                             [[{"is": name}, ["order", "1"], {"a": "b"}] for name in "ab"])
            for written in (["b", "a"], ["a"], ["a", "b", "c"]):
                with self.refused("assertion"):
                    self.actor("assert_events", expected=["a", "b"], written=written)

    def test_the_inbox_commits_the_effect_of_a_job_once_or_not_at_all(self):
        with self.actor.transaction():
            self.actor("enqueue", "effect", payload={"name": "once", "then": "again"}, trace=TRACE)
            for then in ("throw", "swallow"):
                self.actor("enqueue", "effect", payload={"name": then, "then": then}, max_attempts=1)
        self.run_jobs()
        self.assertEqual(db.sql("SELECT status, attempts, failure_code FROM @outbox_deliveries ORDER BY event_seq")[1:],
                         [("failed", 1, THROWN)] * 2)
        self.assertEqual(db.sql("SELECT attempts FROM @outbox_deliveries WHERE status = 'completed'"), [(1,)])
        self.assertEqual(self.effects(), ["once"])
        [(headers,)] = self.events("headers", "type = 'effect.done'")
        self.assertEqual(json.loads(headers), {"traceparent": TRACE})
        if LANGUAGE == "php":  # A command's output is stored with its job, and is not logged.
            self.log = str(db.sql("SELECT stack FROM @outbox_job_errors"))
        self.assertIn("thrown on purpose", self.log)

    def test_a_job_inherits_the_aggregate_of_the_handler_that_enqueues_it(self):
        for origin in "--aggregate=order/7", "--header=postrider-cause=order/8", "--header=other=order/9":
            db.cli("job", "enqueue", "effect", "--queue=default", origin, '--payload={"name":"a","then":"enqueue"}')
        with self.handlers("work"):
            eventually(lambda: len(self.effects()) == 3)
        jobs = self.events("aggregate_id, headers", "type = 'follow_up'")
        self.assertCountEqual([(aggregate, json.loads(headers or "{}").get("postrider-cause"))
                               for aggregate, headers in jobs],
                              [(None, "order/7"), (None, "order/8"), (None, None)])
        self.assertEqual(self.events("headers", "type = 'effect.done'"), [(None,)] * 3)

    @except_in_java
    def test_the_barrier_makes_every_order_of_commands_safe(self):
        # A command is its job, its round, what the handler does, whether that takes effect, and the reply.
        ok, undone = ("ok", None, {}), ("refused", "undone", {})
        # The handler's code has a line break, which some brokers refuse in a header.
        sold_out, never_ran = ("refused", "sold out", {}), ("refused", "never_ran", {})

        def did(name):
            return "ok", None, {"did": name}

        sagas = {
            "a": [("action", 0, None, True, did("a0")), ("action", 0, None, False, did("a0")),
                  ("question", 0, None, False, did("a0")), ("undo", 0, "refuse", False, sold_out),
                  ("undo", 0, None, True, did("a4")), ("undo", 0, None, False, ok), ("action", 0, None, False, undone),
                  ("question", 0, None, False, undone)],
            "b": [("undo", 0, None, False, ok), ("action", 0, None, False, undone)],
            "c": [("action", 0, "refuse", False, sold_out), ("action", 0, None, False, sold_out),
                  ("question", 0, None, False, sold_out), ("action", 1, None, True, did("c3"))],
            "d": [("question", 0, None, False, never_ran), ("action", 0, None, False, never_ran),
                  ("undo", 0, None, False, ok)],
            "e": [("action", 0, "throw", False, None), ("action", 0, "replay", False, None),
                  ("action", 0, None, True, did("e2"))],
        }
        effects, replies = [], {}
        with self.actor.transaction():
            for saga, commands in sagas.items():
                for name, (job, round_no, then, takes_effect, reply) in zip(
                        (f"{saga}{number}" for number in itertools.count()), commands, strict=False):
                    headers = {"saga-id": saga, "saga-step": "stock", "saga-command-id": name, "traceparent": TRACE,
                               "saga-round": str(round_no), "saga-reply-type": "saga.order.reply"}
                    self.actor("enqueue", job, payload={"name": name, "then": then}, serial_key=saga, max_attempts=1,
                               on_failed="skip", headers=headers | ({"saga-replay": "1"} if then == "replay" else {}))
                    effects += [name] * takes_effect
                    replies |= {name: (saga, TRACE, *reply)} if reply else {}
        self.run_jobs()
        self.assertEqual(sorted(self.effects()), effects)
        self.assertEqual(len(self.events(where="type = 'effect.done'")), len(effects))
        written = [tuple(map(json.loads, row)) for row in self.events("headers, payload", "type = 'saga.order.reply'")]
        names = ("saga-id", "traceparent", "saga-answer", "saga-code")
        self.assertEqual({headers["saga-command-id"]: (*map(headers.get, names), payload)
                          for headers, payload in written}, replies)

    @except_in_java
    def test_the_barrier_follows_the_kind_that_the_sender_names(self):
        with self.actor.transaction():
            for job, kind in ("undo", "action"), ("action", "undo"):
                headers = {"saga-id": "a", "saga-step": "refund", "saga-command-id": kind, "saga-round": "0",
                           "saga-kind": kind, "saga-reply-type": "saga.order.reply"}
                self.actor("enqueue", job, payload={"name": kind, "then": None}, serial_key="a", headers=headers)
        self.run_jobs()
        self.assertCountEqual(self.effects(), ["action", "undo"])
        self.assertEqual([tuple(row) for row in db.sql("SELECT state FROM @saga_barrier")], [("undone",)])

    @except_in_java
    def test_the_barrier_tells_stores_apart_and_continues_the_rows_of_older_participants(self):
        # A command is its saga, its store, its id, its job, and whether it takes effect. One without a store is
        # handled as an older participant would handle any.
        commands = [
            ("shared", "A", "id1", "action", True), ("shared", "B", "id2", "action", True),
            ("shared", "A", "id1", "action", False), ("shared", "B", "id2", "action", False),
            ("shared", "B", "id3", "undo", True), ("shared", "", "id4", "undo", True),
            ("upgraded", "", "id5", "action", True), ("upgraded", "A", "id5", "action", False),
            ("upgraded", "A", "id6", "undo", True),
            ("foreign", "", "id7", "action", True), ("foreign", "A", "id8", "action", True)]
        with self.actor.transaction():
            for number, (saga, store, command, job, _) in enumerate(commands):
                headers = {"saga-id": saga, "saga-step": "stock", "saga-command-id": command, "saga-round": "0",
                           "saga-reply-type": "saga.order.reply"} | ({"saga-store": store} if store else {})
                self.actor("enqueue", job, payload={"name": f"n{number}", "then": None}, serial_key=saga,
                           max_attempts=1, headers=headers)
        self.run_jobs()
        self.assertCountEqual(self.effects(), [f"n{number}" for number, each in enumerate(commands) if each[-1]])
        self.assertEqual(len(self.events(where="type = 'saga.order.reply'")), len(commands))


class FirstDriver(Contract):
    """Tests that are slow and do not depend on the driver."""

    def test_the_statements_of_the_manual_agree_with_the_client(self):
        page = (SOURCE / "docs/reference/sql-contracts.md").read_text()
        for dialects, block in re.findall(r"<!-- runs on (.*) -->\n```sql\n([^`]*)", page):
            if DIALECT == "sqlite":
                block = block.replace("utc_timestamp(6)", "strftime('%Y-%m-%dT%H:%M:%f', 'now') || '000Z'")
            block = re.sub(r"\b(outbox_|inbox_|saga_barrier|postrider_enqueue)", r"@\1", block)
            for statement in block.split(";")[:-1] * (DIALECT in dialects):
                db.sql(statement)
        self.actor.write("enqueue", "send_receipt", queue="mail", payload={"order": 17})
        by_hand, by_client = db.sql(f"SELECT {JOB_COLUMNS}")
        self.assertEqual((json.loads(by_hand[1]), *by_hand[2:]), (json.loads(by_client[1]), *by_client[2:]))
        if KIND == "postgres":
            request = signed("0199c3a0-52a0-7b3e-9c55-0d4e8a7b6c21", '{"id":17}', "17")
            db.sql("UPDATE @inbox_receipts SET consumer = 'hook'")
            self.assertFalse(self.actor.write("webhook", **request)[3])

    @except_in_java
    def test_a_worker_runs_the_relay_in_its_child(self):
        events = db.folder / "relayed.jsonl"
        self.actor.write("emit", "order.relayed")
        variables = {"ACTOR_RELAY": "1", "POSTRIDER_TO": f"file:{events}", "POSTRIDER_ADMIN_LISTEN": "off"}
        with self.handlers("work", **variables) as process:
            eventually(lambda: process.poll() is not None or (events.exists() and events.read_text()))
        self.assertIn("order.relayed", events.read_text())

    def test_the_inbox_commits_the_effect_of_a_received_message_once(self):
        folder = db.folder / "redis"
        url = subprocess.check_output([SOURCE / "scripts/servers/redis", "start", folder], text=True).strip()
        self.addCleanup(subprocess.run, [SOURCE / "scripts/servers/redis", "stop", folder], check=True)
        commands = ["XGROUP CREATE orders billing 0 MKSTREAM"] + [
            f"XADD orders * postrider-id {name} postrider-type order.paid postrider-aggregate-type order"
            f""" postrider-aggregate-id 1 payload '{json.dumps({"name": name, "then": then})}'"""
            for name, then in (("m1", "again"), ("m1", "again"), ("m2", None))]
        subprocess.run(["redis-cli", "-u", url], input="\n".join(commands), text=True, check=True, capture_output=True)
        with self.handlers("receive", ACTOR_BROKER=url, ACTOR_QUEUE="orders") as process:
            eventually(lambda: process.poll() is not None or "m2" in self.effects())
        self.assertEqual(self.effects(), ["m1", "m2"])
        self.assertEqual(db.sql("SELECT consumer, message_id FROM @inbox_receipts ORDER BY message_id"),
                         [("billing", "m1"), ("billing", "m2")])
        self.assertEqual(db.sql("SELECT id FROM @inbox_messages WHERE status = 'failed'"), [])


for each in DRIVERS:
    bases = (FirstDriver if each == DRIVERS[0] else Contract, unittest.TestCase)
    globals()[f"With_{each}"] = type(f"With_{each}", bases, {"driver": each})
