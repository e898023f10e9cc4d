"""The Python client behind the cases of this folder. README.md describes what it does."""

import asyncio
import contextlib
import contextvars
import functools
import json
import os
import signal
import socket
import sqlite3
import sys
import time
import urllib.parse

import postrider
from postrider._async_drivers import ASYNC
from postrider._drivers import SYNC, adapt
from postrider._sagas import runtime

MODE, DRIVER = sys.argv[1:]
STORE, QUEUE = os.environ["ACTOR_STORE"], os.environ["ACTOR_QUEUE"]
NAMES = {"schema": os.environ["ACTOR_SCHEMA"], "prefix": os.environ["ACTOR_PREFIX"]}
URL = urllib.parse.urlsplit(STORE)
DIALECT = {"postgresql": "postgres", "mariadb": "mysql"}.get(URL.scheme, URL.scheme)
IS_ASYNC = "async" in DRIVER
client = postrider.Client(**NAMES)
tenant = contextvars.ContextVar("tenant", default="")


def connector():
    if DRIVER == "sqlite3":
        return lambda: contextlib.closing(sqlite3.connect(URL.path, timeout=60))
    if DRIVER == "pymysql":
        import pymysql
        # With TLS, PyMySQL reads every CA certificate of the system for each new connection.
        return lambda: pymysql.connect(host=URL.hostname, port=URL.port, user=URL.username, database=URL.path[1:],
                                       ssl_disabled=True)
    if DRIVER == "psycopg":
        import psycopg
        return lambda: psycopg.connect(STORE, prepare_threshold=None if os.environ.get("ACTOR_POOLER") else 5)
    if DRIVER == "psycopg_pool":
        import psycopg_pool
        return psycopg_pool.ConnectionPool(STORE, min_size=1, max_size=16, open=True).connection
    if DRIVER == "django":
        import django
        import pymysql
        from django.conf import settings
        pymysql.install_as_MySQLdb()
        engine = {"postgres": "postgresql", "mysql": "mysql", "sqlite": "sqlite3"}[DIALECT]
        options = {"timeout": 60, "transaction_mode": "IMMEDIATE"}  # As docs/integrations/django.md asks.
        database = {"NAME": URL.path, "OPTIONS": options} if DIALECT == "sqlite" else {
            "NAME": URL.path[1:], "HOST": URL.hostname, "PORT": URL.port, "USER": URL.username}
        settings.configure(DATABASES={"default": database | {"ENGINE": f"django.db.backends.{engine}"}})
        django.setup()
        return postrider.django_connection
    if DRIVER in ("psycopg_async", "asyncpg"):
        @contextlib.asynccontextmanager
        async def connect():
            library = __import__(DRIVER.removesuffix("_async"))
            connection = await getattr(library, "AsyncConnection", library).connect(STORE)
            try:
                yield connection
            finally:
                await connection.close()
        return connect
    import sqlalchemy.ext.asyncio
    import sqlalchemy.orm
    url = {"postgres": f"postgresql+psycopg{'2' * DRIVER.endswith('psycopg2')}://{URL.netloc}{URL.path}",
           "mysql": f"mysql+pymysql://{URL.netloc}{URL.path}",
           "sqlite": f"sqlite{'+aiosqlite' * IS_ASYNC}:///{URL.path}?timeout=60"}[DIALECT]
    if IS_ASYNC:
        return sqlalchemy.ext.asyncio.async_sessionmaker(sqlalchemy.ext.asyncio.create_async_engine(url))
    options = {"prepare_threshold": None} if os.environ.get("ACTOR_POOLER") else {}
    return sqlalchemy.orm.sessionmaker(sqlalchemy.create_engine(url, connect_args=options))


connect = connector()


# The actor is written once, as coroutines. With a synchronous driver they never wait.

async def done(value):
    return await value if IS_ASYNC else value


def as_callback(function):
    return function if IS_ASYNC else lambda *arguments: runtime.run_now(function(*arguments))


def method(name):
    return getattr(client, "a" * IS_ASYNC + name)


async def execute(db, statement, *values):
    def steps(_):
        yield statement, values
    await done(adapt(ASYNC if IS_ASYNC else SYNC, db, "").drive(steps))


async def ask(**question):
    def exchange():
        with socket.create_connection(("127.0.0.1", int(os.environ["ACTOR_PORT"]))) as suite:
            suite.sendall(json.dumps(question).encode() + b"\n")
            return json.loads(suite.makefile("rb").readline())
    return await asyncio.to_thread(exchange) if IS_ASYNC else exchange()


async def act(saga, op, is_undo, given, *values):
    """`given` is a connection, or an idempotency key."""
    label, step = "undo " * is_undo + op["name"], saga.current_step
    key = given if isinstance(given, str) else None
    if key is None:
        await execute(given, "INSERT INTO effects (saga_key, label) VALUES (?, ?)", saga.key, label)
        await done(method("emit")(given, "effect.done", {"key": saga.key, "label": label}))
    answer = await ask(ask="act", key=saga.key, label=label, idempotency_key=key, tenant=tenant.get(),
                       input=values[0] if "input" in op else None, result=values[-1] if is_undo else None,
                       attempt=step.attempt, is_retry=step.is_retry)
    match answer["then"]:
        case "refuse":
            raise postrider.Refused(answer["value"])
        case "fail":
            raise postrider.Fail(answer["value"])
        case "error":
            raise RuntimeError("c4n4ry")
        case "not_json":
            return object()
        case "commit":
            await execute(given, "COMMIT")
        case "sql":
            for statement in answer["value"].splitlines():
                await execute(given, statement)
        case "block":
            time.sleep(seconds(answer["value"]))
        case "nest":
            await done(saga.sleep("inner", 0))
    return answer["value"]


def seconds(milliseconds):
    return None if milliseconds is None else milliseconds / 1000


async def perform(saga, op):
    name = op.get("name")
    retries = {f"{kind}_delays": [*map(seconds, op.get(f"{kind}_ms", []))] for kind in ("retry", "undo_retry")}
    match op["op"]:
        case "transaction" | "step":
            undo = as_callback(functools.partial(act, saga, op, True)) if op["undo"] else None
            action = as_callback(functools.partial(act, saga, op, False))
            options = {"input": op["input"]} if "input" in op else {}
            options |= {"timeout": seconds(op["timeout_ms"])} if "timeout_ms" in op else {}
            return await done(getattr(saga, op["op"])(name, action, undo=undo, **retries, **options))
        case "tenant":
            token = tenant.set(name)
            try:
                return await follow(saga, op["then"])
            finally:
                tenant.reset(token)
        case "if":
            return await follow(saga, op["then" if await perform(saga, op["test"]) is True else "else"])
        case "patched":
            return await done(saga.patched(name))
        case "deprecate":
            return await done(saga.deprecate_patch(name))
        case "call":
            return await done(saga.call(name, op["command"], op["payload"], undo=op["undo"],
                                        timeout=seconds(op["timeout_ms"]), **retries))
        case "sleep":
            return await done(saga.sleep(name, seconds(op["ms"])))
        case "wait":
            return await done(saga.wait_any(name, op["signals"], seconds(op["timeout_ms"])))
        case "pivot":
            return await done(saga.pivot())
        case "map":
            return await done(saga.map(name, "flow", op["inputs"]))
        case "refuse":
            raise postrider.Refused(op["code"])
    raise RuntimeError("c4n4ry")


async def flow(saga, input):
    release = int(os.environ["ACTOR_RELEASE"])
    return await follow(saga, await ask(ask="script", version=saga.version, release=release, input=input))


async def follow(saga, script):
    results = []
    for op in script:
        try:
            results.append(await perform(saga, op))
        except BaseException as error:
            if op.get("catch") == "refusal" and isinstance(error, postrider.Refused):
                results.append({"caught": error.code})
            elif op.get("catch") == "failure" and isinstance(error, postrider.StepFailed):
                results.append([error.error_type, error.error_message])
            elif op.get("catch") != "everything":
                raise
    return results


class OperationalError(Exception):
    pass


def disturb_commits():
    kind = runtime.AsyncRuntime if IS_ASYNC else runtime.Runtime
    real = kind.transaction

    def disturb(fault, moment):
        if fault == f"crash_{moment}":
            os.kill(os.getpid(), signal.SIGKILL)
        if fault == f"error_{moment}":
            raise OperationalError("the connection is lost")

    @contextlib.asynccontextmanager
    async def transaction(self, is_single=False):
        async with real(self, is_single):
            if commits_itself := is_single or self.is_merged:
                disturb(fault := await ask(ask="commit"), "before")
            yield
            if not commits_itself:
                disturb(fault := await ask(ask="commit"), "before")
        disturb(fault, "after")

    kind.transaction = transaction


async def chain(attempt):
    async with contextlib.AsyncExitStack() as stack:
        enter = stack.enter_async_context if IS_ASYNC else stack.enter_context
        db = await done(enter(connect()))
        await done(enter(adapt(ASYNC if IS_ASYNC else SYNC, db, "").transaction()))
        await done(method("enqueue")(db, "chain", unique_key=attempt.payload["key"], delay=3600,
                                     replace=attempt.payload["replace"]))


def work():
    if os.environ.get("ACTOR_COMMITS"):
        disturb_commits()
    worker, version = postrider.Worker(**NAMES), int(os.environ["ACTOR_VERSION"])
    worker.saga("flow", connect, version=version, announce=True)(as_callback(flow))
    worker.saga("placed", connect, version=version, queue="elsewhere")(as_callback(flow))
    worker.saga("timed", connect, announce=True, deadline=3600)(as_callback(flow))
    worker.job("chain")(as_callback(chain))
    worker.work(STORE, queues=[QUEUE] if QUEUE else None)


class RollBack(Exception):
    pass


async def respond(db, request):
    subject, queue = (db, request["saga"], request["key"]), request.get("queue")
    if request["op"] == "get":
        info = await done(method("get_saga")(*subject))
        return info and {name: getattr(info, name)
                         for name in ("state", "result", "failure_code", "stuck_reason", "version")}
    if request["op"] == "list":
        filter = {name: request[name] for name in ("state", "stuck", "limit", "after") if request.get(name)}
        page = await done(method("list_sagas")(db, request["saga"], **filter))
        return {"keys": [each.key for each in page.sagas], "next": page.next or ""}
    if request["op"] == "start":
        return await done(method("start_saga")(*subject, request["input"], queue=queue,
                                               version=request.get("version")))
    if request["op"] == "signal":
        return await done(method("signal")(*subject, request["name"], request["value"], queue=queue,
                                           idempotency_key=request.get("idempotency_key")))
    return await done(method("cancel_saga")(*subject, queue=queue))


async def wait_for(db, request):
    try:
        return await done(method("wait_for_saga")(db, request["saga"], request["key"], timeout=seconds(request["ms"])))
    except postrider.SagaFailed as error:
        return error.saga.state
    except (TimeoutError, LookupError) as error:
        return "timeout" if isinstance(error, TimeoutError) else "not_found"


async def serve_requests():
    async with contextlib.AsyncExitStack() as outer:
        db = await done((outer.enter_async_context if IS_ASYNC else outer.enter_context)(connect()))
        for line in sys.stdin:
            request = json.loads(line)
            if request["op"] == "wait":
                print(json.dumps({"result": await wait_for(db, request)}), flush=True)
                continue
            with contextlib.suppress(RollBack):
                async with contextlib.AsyncExitStack() as stack:
                    transaction = adapt(ASYNC if IS_ASYNC else SYNC, db, "").transaction()
                    await done((stack.enter_async_context if IS_ASYNC else stack.enter_context)(transaction))
                    try:
                        response = {"result": await respond(db, request)}
                    except postrider.KeyReused:
                        response = {"error": "key_reused"}
                    except (TypeError, ValueError):
                        response = {"error": "invalid"}
                    if request.get("rollback"):
                        raise RollBack
            print(json.dumps(response), flush=True)


if MODE == "work":
    work()
else:
    (asyncio.run if IS_ASYNC else runtime.run_now)(serve_requests())
