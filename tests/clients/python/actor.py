"""The Python client behind the requests of contract_test.py, which describes them."""

import asyncio
import contextlib
import dataclasses
import datetime
import inspect
import json
import os
import signal
import sqlite3
import sys
import threading
import time
import urllib.parse

import postrider
from postrider import testing

MODE, DRIVER = sys.argv[1:]
STORE = os.environ["ACTOR_STORE"]
NAMES = {"schema": os.environ["ACTOR_SCHEMA"], "prefix": os.environ["ACTOR_PREFIX"]}
URL = urllib.parse.urlsplit(STORE)
DIALECT = {"postgresql": "postgres", "mariadb": "mysql"}.get(URL.scheme, URL.scheme)
IS_ASYNC = "async" in DRIVER
POOL_SIZE = int(os.environ.get("ACTOR_POOL_SIZE", "0"))
PREPARING = {"prepare_threshold": None} if "ACTOR_POOLER" in os.environ else {}
injected = {}
client = postrider.Client(**NAMES, inject=lambda headers: headers.update(injected))


class Sqlite3:
    def connect(self):
        connection = sqlite3.connect(URL.path, timeout=60)
        connection.row_factory = sqlite3.Row
        return contextlib.closing(connection)

    @contextlib.contextmanager
    def begin(self, connection):
        with connection:
            connection.execute("BEGIN IMMEDIATE")
            yield

    def execute(self, tx, statement):
        return tx.execute(statement)

    def add_effect(self, tx, name):
        return self.execute(tx, f"INSERT INTO effects (name) VALUES ('{name}')")

    def begin_again(self, tx):
        """Most drivers begin the next transaction by themselves."""


class Psycopg(Sqlite3):
    def connect(self):
        import psycopg
        return psycopg.connect(STORE, row_factory=psycopg.rows.dict_row)

    def begin(self, connection):
        return connection.transaction()


class PsycopgPipeline(Psycopg):
    @contextlib.contextmanager
    def connect(self):
        import psycopg
        with psycopg.connect(STORE, autocommit=True) as connection, connection.pipeline():
            yield connection


class PsycopgAsync(Psycopg):
    @contextlib.asynccontextmanager
    async def connect(self):
        import psycopg
        async with await psycopg.AsyncConnection.connect(STORE) as connection:
            yield connection


class Psycopg2(Sqlite3):
    def connect(self):
        import psycopg2.extras
        connection = psycopg2.connect(STORE, cursor_factory=psycopg2.extras.RealDictCursor)
        connection.autocommit = True  # Otherwise every statement is in a transaction.
        return contextlib.closing(connection)

    def begin(self, connection):
        return connection

    def execute(self, tx, statement):
        tx.cursor().execute(statement)


class Asyncpg(Psycopg):
    @contextlib.asynccontextmanager
    async def connect(self):
        import asyncpg
        async with asyncpg.create_pool(STORE, min_size=1, max_size=1) as pool, pool.acquire() as connection:
            yield connection


class Pymysql(Sqlite3):
    def connect(self):
        import pymysql
        return pymysql.connect(host=URL.hostname, port=URL.port, user=URL.username, database=URL.path[1:],
                               cursorclass=pymysql.cursors.DictCursor)

    @contextlib.contextmanager
    def begin(self, connection):
        connection.begin()
        try:
            yield
            connection.commit()
        finally:
            connection.rollback()

    def execute(self, tx, statement):
        tx.cursor().execute(statement)

    def begin_again(self, tx):
        tx.begin()


class Django(Pymysql):
    def __init__(self):
        import django
        from django.conf import settings
        if DIALECT == "mysql":
            import pymysql
            pymysql.install_as_MySQLdb()
        engine = {"postgres": "postgresql", "mysql": "mysql", "sqlite": "sqlite3"}[DIALECT]
        database = {"NAME": URL.path, "OPTIONS": {"timeout": 60}} if DIALECT == "sqlite" else {
            "NAME": URL.path[1:], "HOST": URL.hostname, "PORT": URL.port, "USER": URL.username}
        if POOL_SIZE and DIALECT == "postgres":
            database["OPTIONS"] = {"pool": {"min_size": POOL_SIZE}}
        settings.configure(DEBUG=True, DATABASES={"default": database | {"ENGINE": f"django.db.backends.{engine}"}})
        django.setup()

    def connect(self):
        from django.db import connection
        return contextlib.nullcontext(connection) if MODE == "requests" else postrider.django_connection()

    def begin(self, _):
        from django.db import transaction
        return transaction.atomic()


class Sqlalchemy(Sqlite3):
    def __init__(self):
        import sqlalchemy
        from sqlalchemy import orm
        from sqlalchemy.ext import asyncio as ext

        class Effect(orm.declarative_base()):
            __tablename__ = "effects"
            id = sqlalchemy.Column(sqlalchemy.Integer, primary_key=True)
            name = sqlalchemy.Column(sqlalchemy.Text)

        self.effect, self.text = Effect, sqlalchemy.text
        url = {"postgres": f"postgresql+psycopg://{URL.netloc}{URL.path}", "sqlite": f"sqlite:///{URL.path}?timeout=60",
               "mysql": f"mysql+pymysql://{URL.netloc}{URL.path}"}[DIALECT]
        if DRIVER == "sqlalchemy_connector":
            url = url.replace("pymysql", "mysqlconnector")
        begins = MODE != "requests"  # Otherwise every write is in a transaction.
        size = {"pool_size": POOL_SIZE - 1, "max_overflow": 1} if POOL_SIZE else {}
        if IS_ASYNC:
            self.connect = ext.async_sessionmaker(ext.create_async_engine(url, **size), autobegin=begins)
        else:
            self.engine = sqlalchemy.create_engine(url, **size)
            self.connect = orm.sessionmaker(self.engine, autobegin=begins)

    def begin(self, session):
        return session.begin()

    def execute(self, tx, statement):
        return tx.execute(self.text(statement))

    def add_effect(self, tx, name):
        """The object is not flushed, so a plain savepoint would not roll it back."""
        tx.add(self.effect(name=name))


driver = {"sqlite3": Sqlite3, "psycopg": Psycopg, "psycopg_async": PsycopgAsync, "pymysql": Pymysql, "django": Django,
          "sqlalchemy": Sqlalchemy, "sqlalchemy_async": Sqlalchemy, "sqlalchemy_connector": Sqlalchemy,
          "psycopg_pipeline": PsycopgPipeline, "psycopg2": Psycopg2, "asyncpg": Asyncpg}[DRIVER]()
if DRIVER == "psycopg" and POOL_SIZE:
    import psycopg_pool
    pool = psycopg_pool.ConnectionPool(STORE, min_size=POOL_SIZE, open=True, kwargs=PREPARING)
    driver.connect = pool.connection
if "ACTOR_SWALLOWS" in os.environ:
    careful = driver.connect

    @contextlib.contextmanager
    def swallowing():
        with contextlib.suppress(Exception), careful() as tx:
            yield tx

    @contextlib.asynccontextmanager
    async def async_swallowing():
        with contextlib.suppress(Exception):
            async with careful() as tx:
                yield tx

    driver.connect = async_swallowing if IS_ASYNC else swallowing


def method(owner, name):
    return getattr(owner, "a" * IS_ASYNC + name)


def job_options(delay_ms=None, at=None, retry_delays_ms=None, backoff=None, hooks=None, **options):
    def in_seconds(fields):
        return {name.removesuffix("_ms"): value / 1000 if name.endswith("_ms") else value
                for name, value in fields.items()}

    given = {"delay": delay_ms and delay_ms / 1000, "at": at and datetime.datetime.fromisoformat(at),
             "retry_delays": retry_delays_ms and [delay / 1000 for delay in retry_delays_ms],
             "backoff": None if backoff is None else postrider.Backoff(**in_seconds(backoff))}
    return {name: value for name, value in given.items() if value is not None} | in_seconds(options) | (hooks or {})


def value(attempt):
    """jobs_test.py describes the payload."""
    payload = attempt.payload
    if "log" in payload:
        with open(payload["log"], "a") as log:
            log.write(f"{payload['name']}\n")
    while "gate" in payload and not os.path.exists(payload["gate"]):
        if attempt.cancelled.is_set():
            raise postrider.Cancelled
        time.sleep(0.01)
    if attempt.number < payload.get("fail_until", 0):
        raise postrider.Retry("later")
    if payload.get("fail"):
        raise postrider.Fail("refused")
    if payload.get("own_id"):
        return attempt.job_id
    if "size" in payload:
        return "x" * payload["size"]
    return object() if payload.get("not_json") else payload.get("result")


class Requests:
    def __init__(self):
        self.loop = asyncio.new_event_loop()
        self.connection = driver.connect()
        self.tx = self.enter(self.connection)

    def wait(self, result):
        return self.loop.run_until_complete(result) if inspect.isawaitable(result) else result

    def enter(self, manager):
        return self.wait(manager.__aenter__() if IS_ASYNC else manager.__enter__())

    def leave(self, manager, error=None):
        self.wait((manager.__aexit__ if IS_ASYNC else manager.__exit__)(error and type(error), error, None))

    def begin(self):
        self.enter(transaction := driver.begin(self.tx))
        self.transaction = transaction

    def commit(self):
        self.leave(self.transaction)

    def rollback(self):
        self.leave(self.transaction, RuntimeError())

    def write(self, verb, name, payload=None, hex=None, trace=None, **options):
        injected.clear()
        injected.update({"traceparent": trace} if trace else {})
        return self.call(verb, name, payload if hex is None else bytes.fromhex(hex), **options)

    def call(self, verb, *arguments, **options):
        return self.wait(method(client, verb)(self.tx, *arguments, **job_options(**options)))

    def emit(self, **fields):
        return self.write("emit", **fields)

    def enqueue(self, **fields):
        return self.write("enqueue", **fields)

    def try_enqueue(self, **fields):
        return self.write("try_enqueue", **fields)._asdict()

    def enqueue_many(self, payloads, **fields):
        return self.write("enqueue_many", payload=payloads, **fields)

    def emit_many(self, payloads, **fields):
        return self.write("emit_many", payload=payloads, **fields)

    def get_job(self, id):
        job = self.call("get_job", id)
        return job and {name: None if name == "result" and job.result_dropped else getattr(job, name) for name in (
            "id", "name", "queue", "status", "attempts", "result", "error_code", "percent", "note")} | {
            "errors": [[each.attempt, each.code, each.type, each.message, each.stack] for each in job.errors]}

    def list_jobs(self, filter):
        page = self.wait(method(client, "list_jobs")(self.tx, **filter))
        return {"ids": [job.id for job in page.jobs], "next": page.next}

    def cancel_job(self, id):
        return self.call("cancel_job", id)

    def reschedule_job(self, id, **due):
        return self.call("reschedule_job", id, **due)

    def wait_for_job(self, id, **options):
        return self.call("wait_for_job", id, **options)

    def set_schedule(self, name, job, payload=None, time_zone="UTC", **options):
        return self.call("set_schedule", name, job, payload, timezone=time_zone, **options)

    def delete_schedule(self, name):
        return self.call("delete_schedule", name)

    def run_jobs(self, advance_ms=0):
        worker = postrider.Worker(**NAMES)
        worker.job("app.tasks:value")(value)
        runs = self.wait(method(testing, "run_jobs")(worker, self.tx, advance=advance_ms / 1000))
        return [[run.name, run.attempt, run.outcome] for run in runs]

    def beside(self, write, name, queries, end, **options):
        async def others():
            for _ in range(queries):
                await driver.add_effect(self.tx, name)
            if end == "rollback":
                raise LookupError

        async def both():
            writing = asyncio.ensure_future(method(client, write)(self.tx, name, **options))
            with contextlib.suppress(LookupError):
                await asyncio.gather(writing, others())

        self.wait(both())

    def emit_in_autocommit_mode(self):
        if DRIVER == "psycopg_pipeline":
            driver.execute(self.tx, "SELECT 1")
            return client.emit(self.tx, "a")
        with driver.engine.execution_options(isolation_level="AUTOCOMMIT").begin() as connection:
            return client.emit(connection, "a")

    def webhook(self, secret, headers, body):
        import standardwebhooks
        try:
            event = postrider.verify_webhook(standardwebhooks.Webhook(secret), headers, body.encode())
        except standardwebhooks.WebhookVerificationError:
            return "forged"
        return [event.type, event.aggregate, event.payload, self.wait(method(client, "claim")(self.tx, event, "hook"))]

    def assert_events(self, expected, written):
        events = self.enter(check := method(testing, "assert_events")(self.tx, *expected, client=client))
        for name in written:
            self.emit(name=name, payload={"is": name}, aggregate=["order", "1"], headers={"a": "b"})
        self.leave(check)
        return [[event.payload, event.aggregate, event.headers] for event in events]


ERRORS = {postrider.NoTransaction: "no_transaction", postrider.KeyReused: "key_reused", ValueError: "invalid",
          postrider.ContentConflict: "content_conflict", AssertionError: "assertion",
          postrider.SchemaOutdated: "schema_outdated", postrider.JobFailed: "job_failed", TimeoutError: "timeout"}


def serve_requests():
    requests = Requests()
    for line in sys.stdin:
        request = json.loads(line)
        try:
            response = {"result": getattr(requests, request.pop("op"))(**request)}
        except Exception as error:
            response = {"error": ERRORS.get(type(error), repr(error))}
        print(json.dumps(response), flush=True)


def take_step(attempt, tx, verb, text=""):
    """transactions_test.py describes the steps."""
    async def ignoring(statement):
        with contextlib.suppress(Exception):
            await statement

    match verb:
        case "write":
            return driver.add_effect(tx, attempt.payload["name"] + text)
        case "resume":
            return attempt.checkpoint and take_step(attempt, tx, "write", f"from {attempt.checkpoint}")
        case "begin":
            return driver.begin_again(tx)
        case "commit" | "rollback":
            return getattr(tx, verb)()
        case "sql":
            return driver.execute(tx, text)
        case "ignore":
            with contextlib.suppress(Exception):
                return ignoring(driver.execute(tx, text)) if IS_ASYNC else driver.execute(tx, text)
        case "pool":
            with driver.connect() as other:
                return driver.execute(other, text or "SELECT 1") and None
        case "abort":
            import psycopg
            raise psycopg.Rollback
        case "checkpoint":
            return method(attempt, "update")(checkpoint="saved")
        case "progress":
            return method(attempt, "update")(percent=50)
        case _:
            raise postrider.Retry("again", delay=0.01) if verb == "retry" else postrider.Refused("sold_out")


def disconnect(_attempt):
    from django.db import connection
    driver.execute(connection, "SELECT 1")
    with contextlib.suppress(Exception):
        driver.execute(connection, "KILL connection_id()" if DIALECT == "mysql"
                       else "SELECT pg_terminate_backend(pg_backend_pid())")


async def async_disconnect(attempt):
    from asgiref.sync import sync_to_async
    await sync_to_async(disconnect)(attempt)


def steps_of(attempt, tx):
    """Yields what an async handler awaits."""
    name, then = attempt.payload["name"], attempt.payload.get("then")
    yield driver.add_effect(tx, name)
    yield method(client, "emit")(tx, "effect.done", {"name": name})
    for step in attempt.payload.get("steps", []):
        if attempt.number == 1 or not step.startswith("once "):
            yield take_step(attempt, tx, *step.removeprefix("once ").split(" ", 1))
    if then == "enqueue":
        yield method(client, "enqueue")(tx, "follow_up", {}, queue="later")
    if then == "refuse":
        raise postrider.Refused("sold\nout")
    if then == "throw":
        raise LookupError("thrown on purpose")
    if then == "swallow":
        with contextlib.suppress(Exception):
            yield driver.execute(tx, "SELECT 1 / 0" if DIALECT == "postgres" else "ROLLBACK")


def effect(attempt, tx):
    list(steps_of(attempt, tx))
    return {"did": attempt.payload["name"]}


async def async_effect(attempt, tx):
    for step in steps_of(attempt, tx):
        if inspect.isawaitable(step):
            with contextlib.suppress(Exception if attempt.payload.get("then") == "swallow" else ()):
                await step
    return {"did": attempt.payload["name"]}


@dataclasses.dataclass
class Order:
    name: str
    steps: list[str] = dataclasses.field(default_factory=list)

    def __getitem__(self, name):
        return getattr(self, name)

    def get(self, name, default=None):
        return getattr(self, name, default)


async def compute(attempt):
    time.sleep(0.06)
    return value(attempt)


def broken(attempt):
    try:
        raise RuntimeError("the export failed") from KeyError(attempt.payload["text"])
    except RuntimeError as error:
        if attempt.payload.get("retry"):
            raise postrider.Retry(error) from error
        raise


async def async_idle(_saga, _input):
    pass


def serve_handlers():
    limits = {"default": int(os.environ["ACTOR_QUEUE_LIMIT"])} if "ACTOR_QUEUE_LIMIT" in os.environ else None
    worker = postrider.Worker(concurrency=4, queue_concurrency=limits, **NAMES)
    handler = async_effect if IS_ASYNC else effect
    if DRIVER == "asyncpg" and POOL_SIZE:
        import asyncpg
        asyncio.set_event_loop(loop := asyncio.new_event_loop())
        driver.connect = loop.run_until_complete(asyncpg.create_pool(STORE, min_size=1, max_size=POOL_SIZE)).acquire
    once = client.inbox(driver.connect)(handler)

    def lose_first_result(attempt):
        if attempt.payload.get("then") == "again" and attempt.number == 1:
            raise postrider.Retry("lost", delay=0.01)

    async def async_once(attempt):
        lose_first_result(await once(attempt) or attempt)

    for register in (worker.job("effect"), worker.message("*")):
        register(async_once if IS_ASYNC else lambda attempt: lose_first_result(once(attempt) or attempt))
    for kind in ("action", "undo", "question"):
        worker.job(kind)(client.saga_step(driver.connect, kind)(handler))
    worker.job("app.tasks:value")(value)
    if cron := os.environ.get("ACTOR_CRON"):
        worker.schedule("tick", "app.tasks:value", {"result": "tick"}, cron=cron, timezone="Europe/Berlin",
                        queue="ticks")
        worker.job(postrider.Job("mail", dict, queue="mail", max_attempts=1))(value)
    worker.job("disconnect")(disconnect)
    worker.job("async_disconnect")(async_disconnect)
    worker.job(postrider.Job("typed", Order))(once)
    worker.message(postrider.EventType("typed", Order))(once)
    worker.saga("idle", driver.connect)(async_idle if IS_ASYNC else lambda _saga, _input: None)
    worker.job("compute")(compute)
    worker.job("broken")(broken)
    if "ACTOR_EXITS" in os.environ:  # As in a web server, which knows nothing of the worker's thread.
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
        threading.Thread(target=worker.work, args=[STORE], daemon=True).start()
        while True:
            time.sleep(0.05)
    elif DRIVER == "asyncpg" and POOL_SIZE:
        loop.run_until_complete(worker.awork(STORE))
    elif MODE == "work":
        worker.work(STORE, relay="ACTOR_RELAY" in os.environ)
    else:
        name = os.environ.get("ACTOR_NEW_NAME", "")
        worker.receive(STORE, broker=os.environ["ACTOR_BROKER"], queue=os.environ["ACTOR_QUEUE"],
                       consumer=name or "billing", renamed_from=name and "billing")


serve_requests() if MODE == "requests" else serve_handlers()
