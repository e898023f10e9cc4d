"""The database, the actors and the answers to their questions. README.md describes the protocol."""

import atexit
import collections
import contextlib
import hashlib
import itertools
import json
import os
import pathlib
import select
import signal
import socketserver
import sqlite3
import subprocess
import sys
import tempfile
import threading
import unittest
import uuid

import psycopg
import pymysql

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[2] / "support/python"))
from harness import BUILD, PATIENCE, SOURCE, eventually  # noqa: E402

LANGUAGE, KIND = os.environ["CLIENT_LANGUAGE"], os.environ["CLIENT_STORE"]
DIALECT = "mysql" if KIND == "mariadb" else KIND
DRIVERS = {
    "python": {"postgres": "psycopg", "mysql": "pymysql", "sqlite": "sqlite3"},
    "typescript": {"postgres": "pg", "mysql": "mysql2", "sqlite": "better_sqlite3"},
    "go": {"postgres": "pgx", "mysql": "sql", "sqlite": "sql"},
    "cpp": {"postgres": "pqxx", "mysql": "native", "sqlite": "native"}}
DRIVER = os.environ.get("CLIENT_DRIVER") or DRIVERS[LANGUAGE][DIALECT]
SCHEMA, PREFIX = {"postgres": ("box", "app_"), "mariadb": ("", "app_")}.get(KIND, ("", ""))
NAMES = [f"--{option}={name}" for option, name in (("schema", SCHEMA), ("prefix", PREFIX)) if name]
NOW = {"postgres": "clock_timestamp()", "mysql": "utc_timestamp(6)",
       "sqlite": "strftime('%Y-%m-%dT%H:%M:%f', 'now') || '000Z'"}[DIALECT]
LONG_AGO = "'2020-01-01 00:00:00'" if DIALECT == "mysql" else "'2020-01-01T00:00:00.000000Z'"
FINISHED = ("completed", "compensated", "cancelled", "abandoned")
HOUR = 3_600_000
ROUTES = """
[[routes]]
name = "replies"
events = ["saga.flow.reply", "saga.flow"]
job = "saga.flow"
queue = "default"
on_worker_death = "retry"

[[routes]]
name = "ends"
events = ["saga.flow.completed"]
to = "file:ends.jsonl"
"""
cleanups = contextlib.ExitStack()
atexit.register(cleanups.close)
numbers = itertools.count()


def derive(*parts):
    digest = bytearray(hashlib.sha256("/".join(parts).encode()).digest()[:16])
    digest[6], digest[8] = digest[6] & 0x0F | 0x80, digest[8] & 0x3F | 0x80
    return str(uuid.UUID(bytes=bytes(digest)))


def actor_of(language, source, build):
    work = build / "tests/clients/work"
    folder = HERE if source == SOURCE else source / "tests/code_sagas"  # where the releases have it
    return {"python": [sys.executable, "-B", folder / "python/actor.py"],
            "typescript": ["node", work / "saga_actor.mjs"], "go": [work / "saga_actor"],
            "cpp": [build / "tests/features/sagas/code/cpp-saga-actor"]}[language]


class Database:
    """An empty database with Postrider's tables and the table `effects`."""

    def __init__(self):
        self.folder = pathlib.Path(cleanups.enter_context(tempfile.TemporaryDirectory()))
        name = f"code_sagas_{os.getpid()}_{next(numbers)}"
        if KIND == "sqlite":
            self.url = f"sqlite:{self.folder}/app.db"
            self.connection = sqlite3.connect(self.folder / "app.db", timeout=PATIENCE, isolation_level=None)
        else:
            port = int((BUILD / "tests/servers" / KIND / "address").read_text().split()[-1])
        if KIND == "postgres":
            server = cleanups.enter_context(psycopg.connect(f"postgresql://postgres@127.0.0.1:{port}", autocommit=True))
            server.execute(f"CREATE DATABASE {name}")
            cleanups.callback(server.execute, f"DROP DATABASE {name} (FORCE)")
            self.url = f"postgresql://postgres@127.0.0.1:{port}/{name}"
            self.connection = psycopg.connect(self.url, autocommit=True)
        elif DIALECT == "mysql":
            self.url = f"{KIND}://tester@127.0.0.1:{port}/{name}"
            self.connection = pymysql.connect(host="127.0.0.1", port=port, user="tester", autocommit=True)
        cleanups.callback(self.connection.close)
        if DIALECT == "mysql":
            self.sql(f"CREATE DATABASE {name} CHARACTER SET utf8mb4 COLLATE utf8mb4_bin")
            cleanups.callback(self.sql, f"DROP DATABASE {name}")
            self.connection.select_db(name)
            self.sql("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED")
        self.sql(f"CREATE TABLE effects (id {'integer' if KIND == 'sqlite' else 'serial'} PRIMARY KEY,"
                 " saga_key varchar(255), label varchar(255))")
        self.cli("migrate")
        (self.folder / "relay.toml").write_text(ROUTES)
        self.requests = self.actor("requests", {}, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        cleanups.callback(self.requests.communicate)
        cleanups.callback(self.requests.kill)

    def sql(self, statement, *values):
        """@ stands for the schema and the prefix. UUIDs and bytes are returned as strings."""
        def plain(value):
            return value.decode() if isinstance(value, bytes) else str(value) if isinstance(value, uuid.UUID) else value

        statement = statement.replace(" @", f" {SCHEMA}.{PREFIX}" if SCHEMA else f" {PREFIX}")
        if KIND != "sqlite":
            statement = statement.replace("%", "%%").replace("?", "%s")
        for last_try in [False] * 5 + [True]:
            try:
                with contextlib.closing(self.connection.cursor()) as cursor:
                    cursor.execute(statement, values)
                    return [tuple(map(plain, row)) for row in cursor.fetchall()] if cursor.description else []
            except (pymysql.OperationalError, psycopg.OperationalError) as error:
                if last_try or "eadlock" not in str(error):
                    raise

    def cli(self, *words, codes=(0,)):
        done = subprocess.run([BUILD / "bin/postrider", *words, f"--store={self.url}", *NAMES], cwd=self.folder,
                              capture_output=True, text=True, timeout=3 * PATIENCE, check=False)
        assert done.returncode in codes, (done.returncode, done.stdout + done.stderr)
        return done.stdout

    def actor(self, mode, variables, language=LANGUAGE, source=SOURCE, **options):
        """Another `source` is a folder that tests/released/build-client has filled."""
        environment = os.environ | {
            "ACTOR_STORE": self.url, "ACTOR_SCHEMA": SCHEMA, "ACTOR_PREFIX": PREFIX, "ACTOR_QUEUE": "",
            "ACTOR_VERSION": "1", "ACTOR_RELEASE": "1", "ACTOR_PORT": str(director.server_address[1]),
            "POSTRIDER_WORKER_POLL": "30ms", "POSTRIDER_RELAY_SLEEP": "50ms", "POSTRIDER": str(BUILD / "bin/postrider"),
            "PYTHONPATH": str(source / "clients/python")}
        driver = DRIVER if language == LANGUAGE else DRIVERS[language][DIALECT]
        command = actor_of(language, source, BUILD if source == SOURCE else source / "build")
        return subprocess.Popen([*command, mode, driver], cwd=self.folder, env=environment | variables,
                                text=True, encoding="utf-8", **options)

    def request(self, **request):
        print(json.dumps(request), file=self.requests.stdin, flush=True)
        assert select.select([self.requests.stdout], [], [], PATIENCE)[0], "the actor does not answer"
        response = json.loads(self.requests.stdout.readline())
        if "error" in response:
            raise ValueError(response["error"])
        return response["result"]

    def qualify(self, step):
        """Returns the name that a step of a new saga has outside of this store."""
        return f"{step}@{json.loads(self.cli('identity', '--format=json'))['id']}"

    def relay(self):
        self.cli("relay", "--drain", "--config=relay.toml")

    def hurry(self):
        """Spares a case the wait for turns that are snoozing, or are retried after a crash."""
        for job, in self.sql("SELECT id FROM @outbox_deliveries WHERE status = 'pending' AND serial_key IS NOT NULL"
                             f" AND available_at > {NOW}"):
            self.sql(f"UPDATE @outbox_deliveries SET available_at = {NOW} WHERE id = ? AND status = 'pending'", job)


class Worker:
    def __init__(self, db, source=SOURCE, language=LANGUAGE, **variables):
        self.db, self.source, self.language, self.variables = db, source, language, variables
        self.log = db.folder / f"worker_{next(numbers)}.log"
        self.start()

    def start(self):
        with self.log.open("a") as log:
            self.process = self.db.actor("work", self.variables, self.language, self.source, stdin=subprocess.DEVNULL,
                                         stdout=log, stderr=log)

    def family(self):
        """The actor, and the `postrider` that it has started."""
        tasks = pathlib.Path(f"/proc/{self.process.pid}/task").glob("*/children")
        with contextlib.suppress(OSError):
            return [self.process.pid, *(int(pid) for task in tasks for pid in task.read_text().split())]
        return [self.process.pid]

    def send(self, number):
        if self.process.poll() is None:
            for pid in self.family():
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, number)

    def kill(self):
        self.send(signal.SIGKILL)
        self.process.wait()

    def revive(self):
        if self.process.poll() is not None:
            self.start()


class Question(socketserver.StreamRequestHandler):
    def handle(self):
        if line := self.rfile.readline():
            with contextlib.suppress(OSError):  # A case has killed the actor.
                self.wfile.write(json.dumps(director.answer(json.loads(line))).encode() + b"\n")


class Director(socketserver.ThreadingTCPServer):
    daemon_threads, request_queue_size = True, 128

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Question)
        self.flows, self.on_commit = {}, lambda: None
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def answer(self, question):
        if question["ask"] == "commit":
            return self.on_commit()
        flow = self.flows[question["input"]["flow"] if question["ask"] == "script" else question["key"]]
        return flow.script_for(question) if question["ask"] == "script" else flow.act(question)


director = Director()


def transaction(name, undo=True, **fields):
    return {"op": "transaction", "name": name, "undo": undo, "retry_ms": [], "undo_retry_ms": []} | fields


def step(name, undo=True, **fields):
    return transaction(name, undo, **fields) | {"op": "step"}


def call(name, undo=True, **fields):
    return transaction(name) | {"op": "call", "command": f"{name}.do", "undo": f"{name}.undo" if undo else None,
                                "payload": {"for": name}, "timeout_ms": HOUR} | fields


def sleep(name, ms=HOUR, **fields):
    return {"op": "sleep", "name": name, "ms": ms} | fields


def wait(name, *signals, timeout_ms=None, **fields):
    return {"op": "wait", "name": name, "signals": signals or [name], "timeout_ms": timeout_ms} | fields


def refuse(code):
    return {"op": "refuse", "code": code}


def tenant(name, *script):
    return {"op": "tenant", "name": name, "then": script}


def branch(test, then, otherwise=()):
    return {"op": "if", "test": test, "then": then, "else": otherwise}


def patched(name, then, otherwise=()):
    return branch({"op": "patched", "name": name}, then, otherwise)


PIVOT, BUG = {"op": "pivot"}, {"op": "bug"}


class Hold:
    """Keeps a step from returning until `release`."""

    def __init__(self, then):
        self.then, self.arrived, self.released = then, threading.Event(), threading.Event()

    def wait(self):
        assert self.arrived.wait(PATIENCE), "the step has not started"

    def release(self):
        self.released.set()


class Flow:
    """One saga: its script, which a case can replace at any time, and what its steps have been asked to do."""

    def __init__(self, db, script, key=None, saga="flow", queue=None):
        self.db, self.script, self.saga, self.queue = db, list(script), saga, queue
        self.key = key or f"key-{next(numbers)}"
        self.id, self.input = derive("saga", saga, self.key), {"flow": self.key}
        self.plans, self.acts, self.turns = collections.defaultdict(list), [], []
        director.flows[self.key] = self

    def script_for(self, question):
        self.turns.append(question)
        return self.script(question["version"], question["release"]) if callable(self.script) else self.script

    def act(self, question):
        self.acts.append(question)
        plan = self.plans[question["label"]]
        then = plan.pop(0) if plan else ("return", question["label"].upper())
        if isinstance(then, Hold):
            then.arrived.set()
            then.released.wait(3 * PATIENCE)
            then = then.then
        return {"then": then[0], "value": then[1]} if isinstance(then, tuple) else {"then": then, "value": None}

    def plan(self, label, *outcomes):
        """Sets what the next calls do. Any later one returns its label in capitals."""
        self.plans[label] += outcomes
        return self

    def hold(self, label, then=None):
        self.plan(label, hold := Hold(then or ("return", label.upper())))
        return hold

    def children(self, name, *scripts, **fields):
        """Returns the operation that starts children with these scripts, and the children."""
        flows = [Flow(self.db, script, f"{self.id}/{name}/{index}") for index, script in enumerate(scripts)]
        return {"op": "map", "name": name, "inputs": [flow.input for flow in flows]} | fields, flows

    def request(self, op, **fields):
        return self.db.request(**{"op": op, "saga": self.saga, "key": self.key, "queue": self.queue} | fields)

    def start(self, **fields):
        assert self.request("start", **{"input": self.input} | fields) == self.id
        return self

    def signal(self, name, value=True, **fields):
        return self.request("signal", name=name, value=value, **fields)

    def cancel(self):
        return self.request("cancel")

    @property
    def calls(self):
        return [act["label"] for act in self.acts]

    @property
    def effects(self):
        """The committed changes, each of which must have exactly one event."""
        labels = [label for label, in self.db.sql("SELECT label FROM effects WHERE saga_key = ? ORDER BY id", self.key)]
        assert labels == [payload["label"] for payload, _ in self.events("effect.done") if payload["key"] == self.key]
        return labels

    def events(self, type):
        rows = self.db.sql("SELECT payload, headers FROM @outbox_events WHERE type = ? ORDER BY seq", type)
        # Another test's erasure leaves events without a payload.
        found = [(json.loads(payload), json.loads(headers or "{}")) for payload, headers in rows if payload]
        return [(payload, headers) for payload, headers in found if headers.get("saga-id", self.id) == self.id]

    @property
    def row(self):
        columns = ["state", "stuck_reason", "failure_code", "version", "row_version", "next_timer_at", "progress"]
        rows = self.db.sql(f"SELECT {', '.join(columns)} FROM @saga_instances WHERE id = ?", self.id)
        return dict(zip(columns, rows[0], strict=True)) | json.loads(rows[0][-1]) if rows else {"state": None}

    @property
    def history(self):
        return [" ".join(filter(None, line)) for line in self.db.sql(
            "SELECT what, step, note FROM @saga_history WHERE instance_id = ? ORDER BY seq", self.id)]

    def until(self, condition):
        try:
            return eventually(lambda: (row := self.row)["state"] and condition(row) and row, 0.02)
        except AssertionError:
            raise AssertionError(f"The saga is at {self.row}, after {self.history[-20:]}.") from None

    def waits_at(self, name, undo=False):
        return self.until(lambda row: row.get("wait", {}).get("step") == name and "stuck" not in row
                          and row["wait"].get("undo", False) == undo)

    def is_stuck(self, reason):
        return self.until(lambda row: row["stuck_reason"] == reason)

    def ends(self, state, code=""):
        """Returns the result, as the client reads it."""
        self.until(lambda row: row["state"] in FINISHED)
        info = self.request("get")
        assert (info["state"], info["failure_code"], info["stuck_reason"]) == (state, code, ""), (info, self.history)
        announced = [headers.get("saga-code", "") for _, headers in self.events(f"saga.{self.saga}.{state}")]
        assert announced == [code] * (self.saga != "placed"), announced
        return info["result"]

    def settles(self):
        """Waits until no turn is left."""
        eventually(lambda: not self.db.sql("SELECT 1 FROM @outbox_deliveries WHERE serial_key = ?"
                                           " AND status IN ('pending', 'dispatched')", self.id), 0.02)

    def fire_timers(self):
        """Makes the saga's timer jobs due, as if their time had come."""
        for job, in self.db.sql(
                "SELECT d.id FROM @outbox_deliveries AS d JOIN @outbox_events AS e ON e.seq = d.event_seq"
                " WHERE d.status = 'pending' AND d.serial_key IS NULL AND e.payload LIKE ?", f"%{self.id}%"):
            self.db.sql(f"UPDATE @outbox_deliveries SET available_at = {NOW} WHERE id = ? AND status = 'pending'", job)

    def is_left_alone(self):
        """Waits until a worker has put a turn off, because the saga belongs to newer code."""
        eventually(lambda: self.db.sql("SELECT 1 FROM @outbox_deliveries WHERE serial_key = ? AND status = 'pending'"
                                       " AND failure_code = 'newer_saga'", self.id), 0.02)

    def deploy(self, *script):
        """Replaces the code, and spares a stuck saga the wait for its next try."""
        self.script = list(script)
        self.signal("unused")

    def command(self, type, count=1):
        """Waits for that many commands of the type, and returns the headers of the last."""
        return eventually(lambda: self.events(type)[count - 1:], 0.02)[0][1]

    def reply(self, command, answer="ok", payload="{}", code=None, relay=True):
        headers = {name: command[name] for name in ("saga-id", "saga-command-id")} | {"saga-answer": answer}
        self.db.sql("INSERT INTO @outbox_events (id, type, payload, headers) VALUES (?, ?, ?, ?)", str(uuid.uuid4()),
                    command["saga-reply-type"], payload, json.dumps(headers | ({"saga-code": code} if code else {})))
        if relay:
            self.db.relay()


class Case(unittest.TestCase):
    """All cases share a database, and a worker on the default queues."""

    maxDiff = None
    db = shared_worker = None

    @classmethod
    def setUpClass(cls):
        if Case.db is None:
            Case.db = Database()
            Case.shared_worker = Worker(Case.db)
            cleanups.callback(Case.shared_worker.kill)

    def setUp(self):
        self.workers, self.dead_letters = [self.shared_worker], []

    def tearDown(self):
        for flow in director.flows.values():
            for hold in itertools.chain(*flow.plans.values()):
                if isinstance(hold, Hold):
                    hold.release()
        director.on_commit = lambda: None
        dead = self.db.sql("SELECT failure_code FROM @outbox_deliveries WHERE status = 'failed'")
        stored = self.db.sql("SELECT note FROM @saga_history WHERE note LIKE '%c4n4ry%'")
        self.db.sql("DELETE FROM @outbox_deliveries WHERE status IN ('pending', 'failed')")
        self.assertEqual(([code for code, in dead], stored), (self.dead_letters, []))

    def run(self, result=None):
        before = len(result.failures) + len(result.errors)
        super().run(result)
        if len(result.failures) + len(result.errors) > before:
            for worker in getattr(self, "workers", []):
                print(f"==> {worker.log.name}\n{worker.log.read_text()[-3000:]}", file=sys.stderr)
        return result

    def flow(self, *script, **options):
        return Flow(self.db, script, **options)

    def worker(self, queue, **variables):
        """Starts a worker that the case can kill, on a queue of its own."""
        self.workers.append(worker := Worker(self.db, ACTOR_QUEUE=queue, **variables))
        self.addCleanup(worker.kill)
        return worker

    def own_queue(self):
        return f"queue_{next(numbers)}"
