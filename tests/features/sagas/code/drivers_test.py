"""Python's drivers on PostgreSQL: what a step costs with each, and what SQLAlchemy must still do for its users."""

import asyncio
import contextlib
import logging
import unittest
from collections.abc import Callable
from typing import Any

import asyncpg
import psycopg2
import sqlalchemy
from python_test import client, turn_of
from sqlalchemy import event, orm
from sqlalchemy.ext.asyncio import async_sessionmaker, create_async_engine
from stage import PREFIX, SCHEMA, Database, numbers

# isort: split
from round_trips import Wire

import postrider
from postrider._errors import Postponed
from postrider.testing import arun_handler, run_handler

database = Database()
logging.getLogger("postrider").addHandler(logging.NullHandler())


class Base(orm.DeclarativeBase):
    pass


class Effect(Base):
    __tablename__ = "effects"
    id: orm.Mapped[int] = orm.mapped_column(primary_key=True)
    label: orm.Mapped[str]


def start(connect: Any, function: Any) -> tuple[postrider.Worker, postrider.Attempt]:
    worker = postrider.Worker(schema=SCHEMA, prefix=PREFIX)
    definition = worker.saga("flow", connect)(function)
    with database.connection.transaction():
        return worker, turn_of("flow", client.start_saga(database.connection, definition, next(numbers)))


def effects() -> list[str]:
    return [label for label, in database.sql("SELECT label FROM effects ORDER BY id")]


class RoundTrips(unittest.TestCase):
    """The counts are those of a transaction without statements of its own, and of a step outside the database."""

    STEPS = 10  # By the last one, drivers have prepared their statements.

    def setUp(self) -> None:
        self.wire = self.enterContext(Wire.before(database.url))
        self.costs: dict[str, int] = {}

    def url_for(self, driver: str) -> str:
        return f"postgresql+{driver}:{self.wire.url.partition(':')[2]}"

    def count(self, connect: Any) -> tuple[int, ...]:
        def flow(saga: Any, _: None) -> None:
            for number, kind in enumerate(["transaction", "step"] * self.STEPS):
                before = len(self.wire.in_order)
                getattr(saga, kind)(f"s{number}", self.use)
                self.costs[kind] = len(self.wire.in_order) - before

        self.costs.clear()
        run_handler(*start(connect, flow))
        return tuple(self.costs.values())

    async def acount(self, connect: Any) -> tuple[int, ...]:
        async def use(given: Any) -> None:
            if hasattr(given, "run_sync"):
                await given.run_sync(self.use)

        async def flow(saga: Any, _: None) -> None:
            for number, kind in enumerate(["transaction", "step"] * self.STEPS):
                before = len(self.wire.in_order)
                await getattr(saga, kind)(f"s{number}", use)
                self.costs[kind] = len(self.wire.in_order) - before

        self.costs.clear()
        await arun_handler(*start(connect, flow))
        return tuple(self.costs.values())

    @staticmethod
    def use(given: object) -> None:
        if isinstance(given, orm.Session):
            given.connection()  # A session sets its savepoint only now.

    def test_sqlalchemy_costs_no_more_than_its_driver(self) -> None:
        for driver, costs in (("psycopg", (2, 2)), ("psycopg2", (4, 2))):
            with self.subTest(driver):
                engine = sqlalchemy.create_engine(self.url_for(driver))
                self.addCleanup(engine.dispose)
                self.assertEqual([self.count(orm.sessionmaker(engine)), self.count(engine.connect)], [costs] * 2)

    def test_psycopg2_sends_only_begin_and_commit_by_themselves(self) -> None:
        with contextlib.closing(psycopg2.connect(self.wire.url)) as connection:
            self.assertEqual(self.count(lambda: contextlib.nullcontext(connection)), (4, 2))
            self.assertEqual(self.count(lambda: connection), (4, 6))  # Its `with` block ignores autocommit.

    def test_of_the_asynchronous_drivers_only_psycopg_joins_statements(self) -> None:
        async def check() -> None:
            for driver, costs in (("psycopg", (2, 2)), ("asyncpg", (8, 6))):
                engine = create_async_engine(self.url_for(driver))
                found = await self.acount(async_sessionmaker(engine))
                await engine.dispose()
                self.assertEqual(found, costs, driver)
            with contextlib.ExitStack() as stack:
                connection = await asyncpg.connect(self.wire.url)
                stack.callback(connection.terminate)
                self.assertEqual(await self.acount(lambda: contextlib.nullcontext(connection)), (6, 2))

        asyncio.run(check())


class SessionOnPsycopg(unittest.TestCase):
    driver = "psycopg"

    def setUp(self) -> None:
        database.sql("DELETE FROM effects")
        self.engine = sqlalchemy.create_engine(database.url.replace(":", f"+{self.driver}:", 1))
        self.addCleanup(self.engine.dispose)
        self.sessions = orm.sessionmaker(self.engine)

    def run_step(self, action: Callable[[orm.Session], object]) -> object:
        """Returns the state in which the saga ends. It runs one more turn after a lost connection."""
        worker, turn = start(self.sessions, lambda saga, _: saga.transaction("a", action, retry_delays=[]))
        try:
            run_handler(worker, turn)
        except Postponed:
            run_handler(worker, turn)
        return database.sql("SELECT state FROM @saga_instances WHERE id = ?", turn.payload["id"])[0][0]

    def test_own_commits_and_rollbacks_stay_inside_of_the_step(self) -> None:
        def action(session: orm.Session) -> None:
            for label, end in ends:
                session.add(Effect(label=label))
                session.flush()
                getattr(session, end)()
            session.add(Effect(label="unflushed"))
            seen.append(effects())
            event.listen(session, "after_commit", lambda _: seen.append(effects()), once=True)

        for ends in ([("kept", "commit"), ("lost", "rollback")], [("lost", "rollback"), ("kept", "commit")]):
            seen: list[list[str]] = []
            database.sql("DELETE FROM effects")
            self.assertEqual((self.run_step(action), seen), ("completed", [[], ["kept", "unflushed"]]), ends)

    def test_a_step_that_breaks_its_transaction_leaves_nothing(self) -> None:
        def action(session: orm.Session) -> None:
            session.add(Effect(label="a"))
            session.flush()
            with contextlib.suppress(sqlalchemy.exc.DBAPIError):
                session.execute(sqlalchemy.text(statement))

        for statement in ("COMMIT", "ROLLBACK", "ROLLBACK AND CHAIN", "SELECT 1 / 0"):
            self.assertEqual((self.run_step(action), effects()), ("compensated", []), statement)

    def test_a_listener_that_refuses_the_commit_is_obeyed(self) -> None:
        def refuse(connection: sqlalchemy.Connection) -> None:
            if connection.exec_driver_sql("SELECT 1 FROM effects").all():
                connection.connection.rollback()
                raise ValueError

        event.listen(self.engine, "commit", refuse)
        self.assertEqual((self.run_step(lambda session: session.add(Effect(label="a"))), effects()),
                         ("compensated", []))

    def test_a_setting_from_the_start_of_the_transaction_applies_to_the_step(self) -> None:
        event.listen(self.engine, "begin", lambda connection: connection.exec_driver_sql("SET LOCAL app.tenant = a"))
        state = self.run_step(lambda session: session.add(Effect(label=sqlalchemy.func.current_setting("app.tenant"))))
        self.assertEqual((state, effects()), ("completed", ["a"]))

    def test_a_connection_that_is_lost_after_the_step_uses_no_attempt_and_renews_the_pool(self) -> None:
        with self.engine.connect() as a, self.engine.connect() as b, self.engine.connect() as c:
            pids = [each.exec_driver_sql("SELECT pg_backend_pid()").scalar() for each in (a, b, c)]

        def action(session: orm.Session) -> None:
            session.add(Effect(label="a"))
            session.flush()
            while pids:
                database.sql("SELECT pg_terminate_backend(?, 30000)", pids.pop())

        self.assertEqual((self.run_step(action), effects()), ("completed", ["a"]))


class SessionOnPsycopg2(SessionOnPsycopg):
    driver = "psycopg2"
