"""postrider.testing.run_jobs in a test's open transaction, with each driver of the database in CLIENT_STORE.

Django changes how handlers are called in the whole process, so its tests are in python_django_test.py.
"""

import asyncio
import contextlib
import inspect
import itertools
import logging
import sqlite3
import unittest
import urllib.parse

import contract_test
import pydantic
from contract_test import DIALECT, PATIENCE, PREFIX, SCHEMA

import postrider
from postrider import testing

client = postrider.Client(schema=SCHEMA, prefix=PREFIX)
logging.getLogger("postrider").addHandler(logging.NullHandler())


def setUpModule():
    global db
    db = contract_test.Database()


class Patch(pydantic.BaseModel):
    name: str | None = None
    email: str | None = None


def never_connect():
    raise AssertionError("A handler under inbox should get the test's connection.")


@contextlib.asynccontextmanager
async def open_transaction(driver):
    """Yields a connection, and a function that runs a statement on it. Nothing is committed."""
    url = urllib.parse.urlsplit(db.url)
    async with contextlib.AsyncExitStack() as stack:
        if driver.startswith("sqlalchemy"):
            from sqlalchemy import create_engine, orm, text
            from sqlalchemy.ext import asyncio as ext
            is_async = driver.endswith("async")
            address = {"postgres": f"postgresql+{'asyncpg' if is_async else 'psycopg2'}://{url.netloc}{url.path}",
                       "mysql": f"mysql+pymysql://{url.netloc}{url.path}",
                       "sqlite": f"sqlite{'+aiosqlite' * is_async}:///{url.path}"}[DIALECT]
            if is_async:
                stack.push_async_callback((engine := ext.create_async_engine(address)).dispose)
                await (tx := await stack.enter_async_context(ext.AsyncSession(engine))).begin()
            else:
                stack.callback((engine := create_engine(address)).dispose)
                (tx := stack.enter_context(orm.Session(engine))).begin()
            yield tx, lambda statement: tx.execute(text(statement))
        elif driver in ("asyncpg", "psycopg_async"):
            module = __import__(driver.removesuffix("_async"))
            tx = await (module if driver == "asyncpg" else module.AsyncConnection).connect(db.url)
            stack.push_async_callback(tx.close)
            await tx.execute("BEGIN" if driver == "asyncpg" else "SELECT 1")
            yield tx, tx.execute
        else:
            module = __import__(driver)
            tx = (sqlite3.connect(url.path) if driver == "sqlite3" else module.connect(db.url) if driver != "pymysql"
                  else module.connect(host=url.hostname, port=url.port, user=url.username, database=url.path[1:]))
            stack.callback(tx.close)
            tx.cursor().execute("SELECT 1" if DIALECT == "postgres" else "BEGIN")
            yield tx, lambda statement: tx.cursor().execute(statement) and None


async def resolved(value):
    return await value if inspect.isawaitable(value) else value


class InTransaction:
    driver = None

    async def asyncSetUp(self):
        asyncio.get_running_loop().set_debug(False)
        self.tx, self.execute = await self.enterAsyncContext(open_transaction(self.driver))
        self.worker, self.prefix = postrider.Worker(schema=SCHEMA, prefix=PREFIX), "a" * ("async" in self.driver)

    def tearDown(self):
        self.assertEqual(db.sql("SELECT 1 FROM @outbox_events UNION ALL SELECT 1 FROM effects"), [])

    async def call(self, name, *arguments, **options):
        return await resolved(getattr(client, self.prefix + name)(self.tx, *arguments, **options))

    async def run_jobs(self, **options):
        if self.prefix:
            runs = await testing.arun_jobs(self.worker, self.tx, **options)
        else:
            runs = testing.run_jobs(self.worker, self.tx, **options)
        return [(run.payload, run.attempt, run.status) for run in runs]

    async def test_the_subscribers_of_each_worker_get_an_event_once(self):
        patched = postrider.EventType("user.patched", Patch)
        await self.call("emit", patched, Patch(name="é"), aggregate=("user", 1))
        self.worker.job("typed", on=patched, expires_after=600, fairness_key="{aggregate_id}")(lambda job: None)
        self.assertEqual(await self.run_jobs() + await self.run_jobs(), [(Patch(name="é"), 1, "completed")])
        self.worker = postrider.Worker(schema=SCHEMA, prefix=PREFIX)
        self.worker.job(postrider.Job("untyped"), on="*", ordered=False)(lambda job: None)
        self.assertEqual(await self.run_jobs(), [({"name": "é", "email": None}, 1, "completed")])

    async def test_a_retry_holds_back_its_serial_key_until_time_has_moved_on(self):
        @self.worker.job("a")
        def handler(job):
            if job.payload == "first" and not job.checkpoint:
                job.update(checkpoint="é")
                raise KeyError
            return [job.payload, job.checkpoint]

        first, _ = await self.call("enqueue_many", "a", ["first", "second"], serial_key="k", retry_delays=[0.001])
        await self.call("enqueue", "a", "urgent", priority=-1)
        await self.call("enqueue", "a", "late", delay=3600)
        await self.call("enqueue", "a", "elsewhere", queue="other")
        self.assertEqual(await self.run_jobs(queues=["default"]), [("urgent", 1, "completed"), ("first", 1, "pending")])
        self.assertEqual(await self.run_jobs(advance=3000, queues=["default"]),
                         [("first", 2, "completed"), ("second", 1, "completed")])
        self.assertEqual(await self.run_jobs(advance=600), [("elsewhere", 1, "completed"), ("late", 1, "completed")])
        self.assertEqual((await self.call("get_job", first)).result, ["first", "é"])

    async def test_each_way_of_writing_keeps_an_update_partial(self):
        job, event, seen = postrider.Job("patch", Patch), postrider.EventType("patched", Patch), []
        patches = [Patch(name="A"), Patch(name="A", email=None), Patch(email=None)]
        sent = [each.model_fields_set for each in patches]

        @self.worker.job(job)
        def handler(attempt):
            if attempt.number == 1:
                raise postrider.Retry
            seen.append((attempt.payload.model_fields_set, attempt.headers))

        options = {"headers": {"a": "b"}, "serial_key": "k", "retry_delays": [1]}
        await self.call("enqueue_many", job, patches, **options)
        for patch in (patches[2], patches[0]):
            await self.call("enqueue", job, patch, unique_key="u", replace=True, **options)
        await self.run_jobs(advance=60)
        self.assertEqual(seen, [(fields, {"a": "b"}) for fields in (*sent, sent[0])])
        recording = getattr(testing, self.prefix + "assert_events")(self.tx, *["patched"] * 3, client=client)
        async with contextlib.AsyncExitStack() as stack:
            events = await resolved((stack.enter_async_context if self.prefix else stack.enter_context)(recording))
            await self.call("emit_many", event, patches)
        self.assertEqual([event.decode(each).model_fields_set for each in events], sent)

    async def test_a_failed_statement_of_a_handler_leaves_the_transaction_usable(self):
        async def asynchronous(job):
            await self.execute("SELECT * FROM missing")

        self.worker.job("a")(asynchronous if self.prefix else lambda job: self.execute("SELECT * FROM missing"))
        await self.call("enqueue", "a", 1, max_attempts=2)
        self.assertEqual(await self.run_jobs(advance=1), [(1, 1, "pending"), (1, 2, "failed")])

    async def test_a_handler_under_inbox_joins_the_transaction(self):
        def finish(job):
            if job.payload == "parent" and job.number == 1:
                raise postrider.Retry
            return job.payload

        def plain(job, tx):
            if job.payload == "parent":
                client.enqueue(tx, "a", "child")
            return finish(job)

        async def asynchronous(job, tx):
            if job.payload == "parent":
                await client.aenqueue(tx, "a", "child")
            return finish(job)

        self.worker.job("a")(client.inbox(never_connect)(asynchronous if self.prefix else plain))
        parent = await self.call("enqueue", "a", "parent")
        self.assertEqual(await self.run_jobs(advance=1, raise_errors=True),
                         [("parent", 1, "pending"), ("parent", 2, "completed"), ("child", 1, "completed")])
        self.assertEqual((await self.call("get_job", parent)).result, "parent")

    async def test_a_handler_that_cannot_use_the_connection_does_not_open_its_own(self):
        async def asynchronous(job, tx):
            pass

        self.worker.job("a")(client.inbox(never_connect)((lambda job, tx: None) if self.prefix else asynchronous))
        await self.call("enqueue", "a", 1)
        with self.assertRaisesRegex(TypeError, "The handler of a needs an? a?synchronous connection"):
            await testing.arun_jobs(self.worker, self.tx, raise_errors=True)

    async def test_a_saga_step_nests_its_savepoint_in_the_transaction(self):
        def refuse(job, tx):
            raise postrider.Refused("sold_out")

        async def asynchronous(job, tx):
            refuse(job, tx)

        self.worker.job("a")(client.saga_step(never_connect)(asynchronous if self.prefix else refuse))
        headers = {f"saga-{name}": "0" for name in ("id", "step", "command-id", "round", "reply-type")}
        await self.call("enqueue", "a", 1, headers=headers)
        self.assertEqual(await self.run_jobs(raise_errors=True), [(1, 1, "completed")])


class WithoutTransaction(unittest.TestCase):
    def setUp(self):
        self.worker = postrider.Worker(schema=SCHEMA, prefix=PREFIX)
        self.addCleanup(lambda: [db.sql(f"DELETE FROM @{table}") for table in ("outbox_deliveries", "outbox_events")])

    def enqueue(self, name, payloads, **options):
        db.sql("BEGIN")
        client.enqueue_many(db.connection, name, payloads, **options)
        db.sql("COMMIT")

    def test_the_jobs_end_as_they_do_in_a_real_worker(self):
        outcomes = [postrider.Retry(), postrider.Retry("Smtp-Busy", "x" * 300), postrider.Retry("no code", "detail"),
                    postrider.Fail(), postrider.Fail(404), postrider.Cancelled(), KeyError("c4n4ry"), SystemExit(),
                    postrider.Snooze(0.001), {"a": "é"}, object(), None]
        calls, expected_calls = itertools.count(1), len(outcomes) + 7

        @self.worker.job("a")
        def handler(job):
            if next(calls) == expected_calls:
                self.worker.stop()
            self.assertFalse(job.cancelled)
            outcome, is_resumed = outcomes[job.payload], job.checkpoint
            job.update(percent=50, note="half", checkpoint=str(job.number))
            if isinstance(outcome, postrider.Snooze) and is_resumed:
                return "resumed"
            if isinstance(outcome, BaseException):
                raise outcome
            return outcome

        self.enqueue("a", range(len(outcomes)), queue="real", retry_delays=[0.001])
        self.worker.work(db.url, queues=["real"], idle_timeout=PATIENCE)
        self.enqueue("a", range(len(outcomes)), queue="test", retry_delays=[0.001])
        testing.run_jobs(self.worker, db.connection, advance=1, queues=["test"])
        real, test = (db.sql("SELECT status, attempts, snoozes, failure_code, failure_detail, r.result"
                             " FROM @outbox_deliveries AS d LEFT JOIN @outbox_job_results AS r ON r.delivery_id = d.id"
                             f" WHERE queue = '{queue}' ORDER BY event_seq") for queue in ("real", "test"))
        self.assertEqual(test, real)

    def test_mistakes_are_raised(self):
        self.enqueue("a", [1])
        self.assertRaisesRegex(LookupError, "'a'", testing.run_jobs, self.worker, db.connection)

        @self.worker.job("a")
        async def handler(job):
            self.enqueue("a", [job.payload + 1])
            assert job.payload > 1

        self.assertRaises(AssertionError, testing.run_jobs, self.worker, db.connection, raise_errors=True)
        self.assertRaisesRegex(postrider.Error, "max_runs", testing.run_jobs, self.worker, db.connection, max_runs=3)


for each in {"postgres": ["psycopg", "psycopg2", "psycopg_async", "asyncpg", "sqlalchemy", "sqlalchemy_async"],
             "mysql": ["pymysql", "sqlalchemy"], "sqlite": ["sqlite3", "sqlalchemy", "sqlalchemy_async"]}[DIALECT]:
    bases = InTransaction, unittest.IsolatedAsyncioTestCase
    globals()[f"With_{each}"] = type(f"With_{each}", bases, {"driver": each})
