"""What SQLAlchemy and Sentry see of a handler, on the database in CLIENT_STORE."""

import asyncio
import contextlib
import logging
import unittest
import urllib.parse

import contract_test
import sentry_sdk
import sqlalchemy
from contract_test import DIALECT, PREFIX, SCHEMA
from sqlalchemy import event, orm
from sqlalchemy.ext import asyncio as ext

import postrider
from postrider.testing import arun_handler, make_attempt, run_handler

client = postrider.Client(schema=SCHEMA, prefix=PREFIX)
logging.getLogger("postrider").addHandler(logging.NullHandler())
SAGA_HEADERS = {"saga-step": "bill", "saga-command-id": "c", "saga-round": "0", "saga-reply-type": "reply"}


class Effect(orm.declarative_base()):
    __tablename__ = "effects"
    id = sqlalchemy.Column(sqlalchemy.Integer, primary_key=True)
    name = sqlalchemy.Column(sqlalchemy.Text)


def setUpModule():
    global db
    db = contract_test.Database()


def add(session):
    session.add(Effect(name="a"))


def commit(session):
    add(session)
    session.commit()


def begin(session):
    with session.begin():
        add(session)


def commit_and_fail(session):
    commit(session)
    raise KeyError


def survive_a_failed_flush(session):
    commit(session)
    with contextlib.suppress(sqlalchemy.exc.IntegrityError):
        session.add(Effect(id=session.scalar(sqlalchemy.select(Effect.id))))
        session.flush()
    session.rollback()


class Session(unittest.TestCase):
    drivers = {"postgres": "postgresql+psycopg", "mysql": "mysql+pymysql", "sqlite": "sqlite"}

    def setUp(self):
        url, self.seen = urllib.parse.urlsplit(db.url), []
        self.url = f"{self.drivers[DIALECT]}://{url.netloc}{'/' * (DIALECT == 'sqlite')}{url.path}"
        self.kind = type("Watched", (orm.Session,), {})
        event.listen(self.kind, "before_commit", lambda session: self.seen.append(("before", len(session.new))))
        event.listen(self.kind, "after_commit", lambda _: self.seen.append(("after", self.committed())))

    def committed(self):
        return len(db.sql("SELECT 1 FROM effects"))

    def attempt(self):
        db.sql("DELETE FROM effects")
        self.seen.clear()
        attempt = make_attempt("bill", headers=SAGA_HEADERS)
        attempt.headers["saga-id"] = attempt.id
        return attempt

    def handle(self, body, wrapper=client.inbox, joins=False):
        worker, sessions = postrider.Worker(), orm.sessionmaker(self.engine(), class_=self.kind)
        worker.job("bill")(wrapper(sessions)(lambda job, session: body(session)))
        with sessions() as session:
            run_handler(worker, self.attempt(), session.begin().session if joins else None)

    def engine(self):
        return sqlalchemy.create_engine(self.url, poolclass=sqlalchemy.NullPool)

    def test_before_commit_runs_at_each_commit_and_after_commit_follows_the_real_one(self):
        for wrapper in (client.inbox, client.saga_step):
            for body, unflushed in ((add, [1]), (commit, [1, 0]), (survive_a_failed_flush, [1, 0])):
                with self.subTest(wrapper=wrapper.__name__, body=body.__name__):
                    self.handle(body, wrapper)
                    self.assertEqual(self.seen, [*(("before", each) for each in unflushed), ("after", 1)])

    def test_before_commit_sees_the_work_that_follows_the_last_commit(self):
        def write_collected(session):
            session.add_all(Effect(name=name) for name in session.info.pop("collected", []))

        def body(session):
            commit(session)
            add(session)
            session.flush()
            session.info["collected"] = ["announcement"]

        event.listen(self.kind, "before_commit", write_collected)
        self.handle(body)
        self.assertEqual(self.committed(), 3)

    def test_a_block_of_the_handler_announces_nothing(self):
        self.handle(begin)
        self.assertEqual([each for each in self.seen if each[0] == "after"], [("after", 1)])

    def test_work_that_is_rolled_back_is_not_announced(self):
        self.assertRaises(KeyError, self.handle, commit_and_fail)
        self.assertEqual((self.seen, self.committed()), ([("before", 1)], 0))

    def test_a_hook_that_the_handler_adds_runs_and_its_failure_is_final(self):
        def body(session):
            event.listen(session, "after_commit", lambda _: {}["c4n4ry"], once=True)
            commit(session)

        for joins in (False, True):
            with self.subTest(joins=joins), self.assertRaises(postrider.Fail) as caught:
                self.handle(body, joins=joins)
            self.assertEqual((caught.exception.result["code"], self.committed()), ("commit_hook_failed", not joins))
            self.assertNotIn("c4n4ry", caught.exception.result["detail"])

    def test_a_write_begins_the_transaction_that_the_caller_commits(self):
        with orm.Session(self.engine()) as session:
            lost = client.enqueue(session, "elsewhere", queue="other")
            session.rollback()
            kept = client.enqueue(session, "elsewhere", queue="other")
            session.commit()
            self.assertEqual([bool(client.get_job(session, each)) for each in (lost, kept)], [False, True])


@unittest.skipIf(DIALECT == "mysql", "No asynchronous driver for MySQL is installed.")
class AsyncSession(Session):
    drivers = {"postgres": "postgresql+asyncpg", "sqlite": "sqlite+aiosqlite"}
    test_a_write_begins_the_transaction_that_the_caller_commits = None

    def handle(self, body, wrapper=client.inbox, joins=False):
        engine = ext.create_async_engine(self.url, poolclass=sqlalchemy.NullPool)
        worker, sessions = postrider.Worker(), ext.async_sessionmaker(engine, sync_session_class=self.kind)

        @worker.job("bill")
        @wrapper(sessions)
        async def bill(job, session):
            await session.run_sync(body)

        async def run():
            async with sessions() as session:
                await arun_handler(worker, self.attempt(), (await session.begin()).session if joins else None)

        asyncio.run(run())


class Sentry(unittest.TestCase):
    def test_each_job_has_a_scope_of_its_own(self):
        def report(sent, _):
            reports.append((sent.get("user"), sent.get("breadcrumbs", {}).get("values", [])))
            if len(reports) == 2:
                worker.stop()

        def sign_in(job):
            sentry_sdk.set_user({"id": "ada"})
            sentry_sdk.add_breadcrumb(message="ada")

        async def fail(job):
            raise KeyError

        reports, worker = [], postrider.Worker(concurrency=1, schema=SCHEMA, prefix=PREFIX)
        sentry_sdk.init(transport=lambda _: None, before_send=report, default_integrations=False)
        self.addCleanup(sentry_sdk.init, default_integrations=False)
        worker.on_error(lambda error, job: sentry_sdk.capture_exception(error))
        for priority, handler in enumerate((sign_in, lambda job: 1 / 0, fail)):
            worker.job(f"job{priority}")(handler)
            db.cli("job", "enqueue", f"job{priority}", "--queue=default", f"--priority={priority}")
        worker.work(db.url, idle_timeout=5, args=["--log-level=error"])
        self.assertEqual(reports[:2], [(None, [])] * 2)
