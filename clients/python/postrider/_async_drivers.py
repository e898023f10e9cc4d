"""Adapters for asynchronous database drivers and ORMs. They have the methods of _drivers.Driver as coroutines."""

import functools
import importlib
import itertools
import re
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import (
    AbstractAsyncContextManager,
    AbstractContextManager,
    ExitStack,
    asynccontextmanager,
    nullcontext,
    suppress,
)
from typing import Any, TypeVar, cast

from . import _django
from ._database_errors import explained
from ._deferral import Calls, deferred_in_psycopg
from ._drivers import (
    Django,
    Operation,
    SqlAlchemy,
    is_broken,
    no_transaction,
    percent_style,
    require_idle,
    savepoint_statements,
    synchronized,
    tuple_rows,
)
from ._merging import PSYCOPG_IDLE, Script, collecting, running
from ._statements import Dialect, Rows, Statement, Statements

T = TypeVar("T")


@asynccontextmanager
async def aunsuppressed(manager: AbstractAsyncContextManager[T]) -> AsyncIterator[T]:
    swallowed: BaseException | None = None
    async with manager as value:
        try:
            yield value
        except BaseException as error:
            swallowed = error
            raise
    if swallowed is not None:
        raise swallowed


@asynccontextmanager
async def entered_by(run: Callable[[Callable[[], Any]], Awaitable[Any]],
                     make: Callable[[], AbstractContextManager[object]]) -> AsyncIterator[object]:
    """Makes, enters and leaves a synchronous context manager in calls of `run`."""
    stack = ExitStack()
    value = await run(lambda: stack.enter_context(make()))
    try:
        yield value
    except BaseException as error:
        await run(functools.partial(stack.__exit__, type(error), error, error.__traceback__))
        raise
    await run(stack.close)


class AsyncPsycopg:
    dialect: Dialect = "postgres"

    def __init__(self, connection: Any, tables: str) -> None:
        self.connection, self.tables = connection, tables

    def pool(self) -> object:
        return None

    async def watch(self) -> Callable[[], bool]:
        return self._is_broken

    def _is_broken(self) -> bool:
        return is_broken(self.connection)

    async def in_transaction(self) -> bool:
        async with synchronized(self.connection):
            pass
        return bool(self.connection.info.transaction_status != PSYCOPG_IDLE)

    async def execute(self, sql: str, values: tuple[object, ...]) -> Rows:
        if isinstance(sql, Script):
            async with self.connection.lock:
                return cast(Rows, await self.connection.wait(running(self.connection, sql)))
        async with self.connection.cursor(row_factory=tuple_rows) as cursor:
            async with synchronized(self.connection):
                await cursor.execute(percent_style(sql), tuple(values))
            return cast(Rows, await cursor.fetchall() if cursor.description else [])

    async def run(self, operation: Operation[T]) -> T:
        if not await self.in_transaction():
            raise no_transaction("Use an `async with connection.transaction():` block.")
        return await self.drive(operation)

    async def is_busy(self) -> bool:
        return await self.in_transaction()

    async def run_anywhere(self, operation: Operation[T]) -> T:
        async with nullcontext() if await self.is_busy() else self.begin():
            return await self.drive(operation)

    async def drive(self, operation: Operation[T]) -> T:
        steps = operation(Statements("postgres", self.tables))
        try:
            sql, values = next(steps)
            while True:
                try:
                    rows = await self.execute(sql, values)
                except Exception as error:
                    sql, values = steps.throw(explained(error))
                else:
                    sql, values = steps.send(rows)
        except StopIteration as end:
            return cast(T, end.value)

    def deferring_commits(self, calls: Calls | None = None) -> AbstractAsyncContextManager[object]:
        return deferred_in_psycopg(self.connection, calls or Calls())

    @asynccontextmanager
    async def transaction(self, may_join: bool = False) -> AsyncIterator[None]:
        is_open = await self.in_transaction()
        require_idle(is_open and not may_join)
        async with self.savepoint() if is_open else self.begin():
            yield

    def begin(self) -> AbstractAsyncContextManager[object]:
        return self.savepoint()

    def savepoint(self) -> AbstractAsyncContextManager[object]:
        return aunsuppressed(self.connection.transaction())

    @asynccontextmanager
    async def single_statement(self) -> AsyncIterator[None]:
        require_idle(await self.in_transaction())
        autocommit = self.connection.autocommit
        await self.connection.set_autocommit(True)
        try:
            yield
        finally:
            if self.connection.pgconn.transaction_status == PSYCOPG_IDLE:
                await self.connection.set_autocommit(autocommit)
            else:
                await self.connection.close()

    async def execute_together(self, statements: Sequence[Statement]) -> None:
        errors: list[Exception] = []
        with collecting(errors):
            async with self.connection.pipeline():
                with collecting(errors):
                    for sql, values in statements:
                        await self.connection.execute(percent_style(sql), values, prepare=None if values else False)
        if errors:
            raise errors[0]

    @asynccontextmanager
    async def rolling_back(self) -> AsyncIterator[None]:
        try:
            yield
        finally:
            if self.connection.pgconn.transaction_status != PSYCOPG_IDLE:
                with suppress(Exception):  # The connection is broken.
                    await self.connection.rollback()


class Asyncpg(AsyncPsycopg):
    def _is_broken(self) -> bool:
        try:
            return bool(self.connection.is_closed())
        except Exception:  # The pool has taken the broken connection back.
            return True

    async def in_transaction(self) -> bool:
        return bool(self.connection.is_in_transaction())

    async def execute(self, sql: str, values: tuple[object, ...]) -> Rows:
        numbers = itertools.count(1)
        rows = await self.connection.fetch(re.sub(r"\?", lambda _: f"${next(numbers)}", sql), *values)
        return [tuple(row) for row in rows]

    def deferring_commits(self, calls: Calls | None = None) -> AbstractAsyncContextManager[object]:
        """asyncpg has no `commit`, and a handler's own `transaction()` is a savepoint."""
        return nullcontext()

    def begin(self) -> AbstractAsyncContextManager[object]:
        return cast(AbstractAsyncContextManager[object], self.connection.transaction())

    @asynccontextmanager
    async def single_statement(self) -> AsyncIterator[None]:
        require_idle(await self.in_transaction())
        yield

    @asynccontextmanager
    async def savepoint(self) -> AsyncIterator[object]:
        """asyncpg's own `transaction()` refuses to nest in a transaction that a plain BEGIN has opened."""
        begin, release, rollback = savepoint_statements()
        await self.connection.execute(begin)
        try:
            yield None
            await self.connection.execute(release)
        except BaseException:
            if not self.connection.is_closed() and self.connection.is_in_transaction():
                await self.connection.execute(rollback)
            raise


class AsyncSqlAlchemy:
    """An AsyncSession or an AsyncConnection."""

    def __init__(self, connection: Any, tables: str) -> None:
        self.connection = connection
        self.sync = SqlAlchemy(getattr(connection, "sync_session", None) or connection.sync_connection, tables)
        self.dialect = self.sync.dialect

    def pool(self) -> object:
        return self.sync.pool()

    async def watch(self) -> Callable[[], bool]:
        return cast(Callable[[], bool], await self.connection.run_sync(lambda _: self.sync.watch()))

    async def in_transaction(self) -> bool:
        return bool(await self.connection.run_sync(lambda _: self.sync.in_transaction()))

    async def run(self, operation: Operation[T]) -> T:
        return cast(T, await self.connection.run_sync(lambda _: self.sync.run(operation)))

    async def is_busy(self) -> bool:
        return self.sync.is_busy()

    async def run_anywhere(self, operation: Operation[T]) -> T:
        return cast(T, await self.connection.run_sync(lambda _: self.sync.run_anywhere(operation)))

    async def drive(self, operation: Operation[T]) -> T:
        return cast(T, await self.connection.run_sync(lambda _: self.sync.drive(operation)))

    def deferring_commits(self, calls: Calls | None = None) -> AbstractAsyncContextManager[object]:
        """The asynchronous object passes each call on to the synchronous one."""
        return self._entered(lambda: self.sync.deferring_commits(calls))

    def transaction(self, may_join: bool = False) -> AbstractAsyncContextManager[object]:
        return self._entered(lambda: self.sync.transaction(may_join))

    def savepoint(self) -> AbstractAsyncContextManager[object]:
        return self._entered(self.sync.savepoint)

    def bypassing(self) -> AbstractAsyncContextManager[object]:
        return self._entered(self.sync.bypassing)

    def _entered(self, make: Callable[[], AbstractContextManager[object]]) -> AbstractAsyncContextManager[object]:
        return entered_by(lambda call: self.connection.run_sync(lambda _: call()), make)


class AsyncDjango:
    """Runs a call on the thread of Django's asynchronous queries, and so in the transaction that they are in."""

    def __init__(self, connection: Any, tables: str) -> None:
        self.alias, self.tables = connection.alias if "alias" in vars(connection) else connection._alias, tables

    async def run(self, operation: Operation[T]) -> T:
        return await _django.in_thread(lambda: self._driver().run(operation))

    async def is_busy(self) -> bool:
        return await _django.in_thread(lambda: self._driver().is_busy())

    async def run_anywhere(self, operation: Operation[T]) -> T:
        return await _django.in_thread(lambda: self._driver().run_anywhere(operation))

    def _driver(self) -> Django:
        return Django(importlib.import_module("django.db").connections[self.alias], self.tables)


AsyncDriver = AsyncPsycopg | AsyncSqlAlchemy
ASYNC: dict[str, Callable[[Any, str], AsyncDriver]] = {
    "psycopg.AsyncConnection": AsyncPsycopg, "asyncpg.Connection": Asyncpg, "asyncpg.PoolConnectionProxy": Asyncpg,
    "sqlalchemy.AsyncSession": AsyncSqlAlchemy, "sqlalchemy.AsyncConnection": AsyncSqlAlchemy}
ASYNC_CALLS: dict[str, Callable[[Any, str], AsyncDriver | AsyncDjango]] = {
    **ASYNC, "django.BaseDatabaseWrapper": AsyncDjango, "django.ConnectionProxy": AsyncDjango}
"""The connections for calls that open no transaction of their own, which Django cannot do asynchronously."""
