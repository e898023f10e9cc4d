"""Adapters for asynchronous database drivers and ORMs. They have the methods of _drivers.Driver as coroutines."""

import itertools
import re
from collections.abc import AsyncIterator, Callable
from contextlib import AbstractAsyncContextManager, asynccontextmanager, nullcontext
from typing import Any, TypeVar, cast

from ._database_errors import explained
from ._deferral import deferred_in_psycopg
from ._drivers import (
    PSYCOPG_IDLE,
    Operation,
    SqlAlchemy,
    no_transaction,
    percent_style,
    require_idle,
    savepoint_statements,
    synchronized,
    tuple_rows,
)
from ._statements import Dialect, Rows, Statements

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


class AsyncPsycopg:
    dialect: Dialect = "postgres"

    def __init__(self, connection: Any, tables: str) -> None:
        self.connection, self.tables = connection, tables

    async def in_transaction(self) -> bool:
        async with synchronized(self.connection):
            pass
        return bool(self.connection.info.transaction_status != PSYCOPG_IDLE)

    async def execute(self, sql: str, values: tuple[object, ...]) -> Rows:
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
        async with nullcontext() if await self.is_busy() else self.transaction():
            return await self.drive(operation)

    async def drive(self, operation: Operation[T]) -> T:
        steps = operation(Statements("postgres", self.tables))
        try:
            sql, values = next(steps)
            while True:
                try:
                    rows = await self.execute(sql, values)
                except Exception as error:
                    sql, values = steps.throw(explained(error, sql))
                else:
                    sql, values = steps.send(rows)
        except StopIteration as end:
            return cast(T, end.value)

    def deferring_commits(self) -> AbstractAsyncContextManager[object]:
        return deferred_in_psycopg(self.connection)

    def transaction(self) -> AbstractAsyncContextManager[object]:
        require_idle(self.connection.info.transaction_status != PSYCOPG_IDLE)
        return self.savepoint()

    def savepoint(self) -> AbstractAsyncContextManager[object]:
        return aunsuppressed(self.connection.transaction())


class Asyncpg(AsyncPsycopg):
    async def in_transaction(self) -> bool:
        return bool(self.connection.is_in_transaction())

    async def execute(self, sql: str, values: tuple[object, ...]) -> Rows:
        numbers = itertools.count(1)
        rows = await self.connection.fetch(re.sub(r"\?", lambda _: f"${next(numbers)}", sql), *values)
        return [tuple(row) for row in rows]

    def deferring_commits(self) -> AbstractAsyncContextManager[object]:
        """asyncpg has no `commit`, and a handler's own `transaction()` is a savepoint."""
        return nullcontext()

    def transaction(self) -> AbstractAsyncContextManager[object]:
        require_idle(self.connection.is_in_transaction())
        return cast(AbstractAsyncContextManager[object], self.connection.transaction())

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

    @asynccontextmanager
    async def deferring_commits(self) -> AsyncIterator[object]:
        """The asynchronous object passes each call on to the synchronous one."""
        manager = self.sync.deferring_commits()
        await self.connection.run_sync(lambda _: manager.__enter__())
        try:
            yield self.connection
        except BaseException as error:
            await self.connection.run_sync(lambda _, *raised: manager.__exit__(*raised), type(error), error,
                                           error.__traceback__)
            raise
        await self.connection.run_sync(lambda _: manager.__exit__(None, None, None))

    def transaction(self) -> AbstractAsyncContextManager[object]:
        require_idle(self.connection.in_transaction())
        return cast(AbstractAsyncContextManager[object], self.connection.begin())

    def savepoint(self) -> AbstractAsyncContextManager[object]:
        return cast(AbstractAsyncContextManager[object], self.connection.begin_nested())


AsyncDriver = AsyncPsycopg | AsyncSqlAlchemy
ASYNC: dict[str, Callable[[Any, str], AsyncDriver]] = {
    "psycopg.AsyncConnection": AsyncPsycopg, "asyncpg.Connection": Asyncpg, "asyncpg.PoolConnectionProxy": Asyncpg,
    "sqlalchemy.AsyncSession": AsyncSqlAlchemy, "sqlalchemy.AsyncConnection": AsyncSqlAlchemy}
