"""Gives a turn its connection, and calls the user's functions.

A turn is written once, as coroutines. For a plain function none of them ever waits, so `run_now` needs no event loop.
"""

import asyncio
import inspect
import re
import threading
import time
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager, contextmanager, suppress
from typing import Any, TypeVar, cast

from .._async_drivers import ASYNC, aunsuppressed
from .._attempt import Attempt
from .._database_errors import codes_of
from .._drivers import SYNC, Operation, adapt, no_transaction, unsuppressed
from .._progress import HeldProgress
from .._transactions import _sqlite_turn, connection_for, holding_progress, slots_of

T = TypeVar("T")

CONFLICTS = {"40001", "40P01", "1020", "1205", "1213"}
OUTAGES = {"57P01", "57P02", "57P03", "08000", "08003", "08006", "25006", "53100", "1053", "1290", "1927", "2006",
           "2013"}
NO_AUTOCOMMIT = "A saga needs a connection that is not in SQLAlchemy's AUTOCOMMIT mode."


def run_now(coroutine: Coroutine[Any, Any, T]) -> T:
    try:
        coroutine.send(None)
    except StopIteration as end:
        return cast(T, end.value)
    raise AssertionError("The turn of a plain function never waits.")


def is_conflict(error: BaseException) -> bool:
    return bool(codes_of(error) & CONFLICTS) or _driver_says(error, "database is locked")


def is_outage(error: BaseException) -> bool:
    return bool(codes_of(error) & OUTAGES) or _driver_says(error, r"connection (is|was) (closed|lost)|server closed")


def _driver_says(error: BaseException, pattern: str) -> bool:
    return type(error).__name__ in ("OperationalError", "InterfaceError") and bool(re.search(pattern, str(error)))


class Runtime:
    """It connects for the first transaction, and keeps the connection until `release`."""

    def __init__(self, attempt: Attempt, connect: Callable[[], Any], tables: str) -> None:
        self.attempt, self.connect, self.tables = attempt, connect, tables
        self.driver: Any = None
        self.connection: Any = None
        self._stack = ExitStack()

    @asynccontextmanager
    async def transaction(self) -> AsyncIterator[None]:
        if self.driver is None:
            if slots := slots_of(self.connect, threading.Semaphore):
                self._stack.enter_context(slots)
            self.connection = self._stack.enter_context(unsuppressed(connection_for(self.attempt, self.connect, SYNC)))
            self.driver = adapt(SYNC, self.connection, self.tables)
        with ExitStack() as stack:
            if self.driver.dialect == "sqlite":
                stack.enter_context(_sqlite_turn)
            stack.enter_context(holding_progress(self.attempt, HeldProgress(self.attempt.job_id, self.driver.dialect)))
            stack.enter_context(self.driver.transaction(self.attempt._joins_transaction))
            if hasattr(self.driver, "bind") and not self.driver.in_transaction():  # SQLAlchemy begins lazily.
                raise no_transaction(NO_AUTOCOMMIT)
            yield

    async def release(self) -> None:
        """Everything is committed or rolled back by now, so an error of a broken connection changes nothing."""
        self.driver = self.connection = None
        with suppress(Exception):
            self._stack.close()

    async def drive(self, operation: Operation[T]) -> T:
        return cast(T, self.driver.drive(operation))

    async def call(self, function: Callable[..., object], *arguments: object) -> object:
        return function(*arguments)

    async def call_in_transaction(self, function: Callable[..., object], *arguments: object) -> object:
        with self.driver.deferring_commits() as connection:
            return function(connection, *arguments)

    @contextmanager
    def watching_loop(self) -> Iterator[Callable[[], bool]]:
        """Yields a function that tells whether the event loop has begun to close."""
        yield lambda: False

    async def let_others_run(self) -> None:
        pass

    async def until(self, condition: Callable[[], bool]) -> None:
        while not condition():
            time.sleep(0.01)


class AsyncRuntime(Runtime):
    def __init__(self, attempt: Attempt, connect: Callable[[], Any], tables: str) -> None:
        super().__init__(attempt, connect, tables)
        self._async_stack = AsyncExitStack()

    @asynccontextmanager
    async def transaction(self) -> AsyncIterator[None]:
        if self.driver is None:
            if slots := slots_of(self.connect, asyncio.Semaphore):
                await self._async_stack.enter_async_context(slots)
            self.connection = await self._async_stack.enter_async_context(
                aunsuppressed(connection_for(self.attempt, self.connect, ASYNC)))
            self.driver = adapt(ASYNC, self.connection, self.tables)
        with holding_progress(self.attempt, HeldProgress(self.attempt.job_id, self.driver.dialect)):
            async with self.driver.transaction(self.attempt._joins_transaction):
                if not await self.driver.in_transaction():
                    raise no_transaction(NO_AUTOCOMMIT)
                yield

    async def release(self) -> None:
        self.driver = self.connection = None
        with suppress(Exception):
            await self._async_stack.aclose()

    async def drive(self, operation: Operation[T]) -> T:
        return cast(T, await self.driver.drive(operation))

    async def call(self, function: Callable[..., object], *arguments: object) -> object:
        result = function(*arguments)
        return await result if inspect.isawaitable(result) else result

    async def call_in_transaction(self, function: Callable[..., object], *arguments: object) -> object:
        async with self.driver.deferring_commits():
            return await self.call(function, self.connection, *arguments)

    @contextmanager
    def watching_loop(self) -> Iterator[Callable[[], bool]]:
        """A loop that closes cancels every task, while a timeout in the user's code cancels only its own."""
        async def watch() -> None:
            await end

        end: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        watcher = asyncio.create_task(watch())
        try:
            yield lambda: end.cancelled() or watcher.cancelled()
        finally:
            end.cancel()

    async def let_others_run(self) -> None:
        await asyncio.sleep(0)

    async def until(self, condition: Callable[[], bool]) -> None:
        while not condition():
            await asyncio.sleep(0.01)
