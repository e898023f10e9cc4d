"""Gives a turn its connection, and calls the user's functions.

A turn is written once, as coroutines. For a plain function none of them ever waits, so `run_now` needs no event loop.
"""

import asyncio
import contextvars
import inspect
import threading
import time
import types
from collections.abc import AsyncIterator, Callable, Coroutine, Generator, Iterator
from concurrent.futures import Future, wait
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager, contextmanager, suppress
from typing import Any, TypeVar, cast

from .. import _django
from .._async_drivers import ASYNC, AsyncSqlAlchemy, aunsuppressed
from .._attempt import Attempt
from .._deferral import Calls
from .._drivers import SYNC, Operation, Psycopg2, SqlAlchemy, adapt, no_transaction, try_adapt, unsuppressed
from .._errors import Retry
from .._inbox import can_merge
from .._merging import has_pipelines, merged_begin
from .._progress import HeldProgress
from .._slots import aslot, slot, slots_of, slots_of_method, turn_of
from .._statements import Statement
from .._transactions import connection_for, holding_progress

T = TypeVar("T")

NO_AUTOCOMMIT = "A saga needs a connection that is not in SQLAlchemy's AUTOCOMMIT mode."


def run_now(coroutine: Coroutine[Any, Any, T]) -> T:
    try:
        coroutine.send(None)
    except StopIteration as end:
        return cast(T, end.value)
    raise AssertionError("The turn of a plain function never waits.")


@types.coroutine
def in_context(context: contextvars.Context, coroutine: Coroutine[Any, Any, T]) -> Generator[Any, Any, T]:
    """Awaits the coroutine in that context. Unlike a task, this needs no event loop."""
    resume: Callable[[Any], Any] = coroutine.send
    value: object = None
    while True:
        try:
            awaited = context.run(resume, value)
        except StopIteration as end:
            return cast(T, end.value)
        try:
            resume, value = coroutine.send, (yield awaited)
        except BaseException as error:
            resume, value = coroutine.throw, error


class Runtime:
    """It connects for the first transaction, and keeps the connection until `release`."""

    def __init__(self, attempt: Attempt, connect: Callable[[], Any], tables: str) -> None:
        self.attempt, self.connect, self.tables = attempt, connect, tables
        self.driver: Any = None
        self.direct: Any = None
        """Runs our own statements. It is `driver`, or the one below SQLAlchemy, which can join them."""
        self.connection: Any = None
        self.may_merge = self.is_merged = False
        """Whether the next transaction may leave BEGIN and COMMIT to its body, and whether the current one does."""
        self.has_returned = False
        """Whether the last function of `call_in_transaction` has returned."""
        self._stack = ExitStack()

    @asynccontextmanager
    async def transaction(self, is_single: bool = False) -> AsyncIterator[None]:
        if self.driver is None:
            self._stack.enter_context(slot(slots_of_method(self.connect), self.attempt))
            self.connection = self._stack.enter_context(unsuppressed(connection_for(self.attempt, self.connect, SYNC)))
            self.driver = adapt(SYNC, self.connection, self.tables)
            if self.driver.dialect != "sqlite":
                self._stack.enter_context(slot(slots_of(self.driver.pool()), self.attempt))
        with ExitStack() as stack:
            stack.enter_context(slot(turn_of(self.driver.dialect, self.attempt), self.attempt))
            stack.enter_context(holding_progress(self.attempt, HeldProgress(self.attempt.job_id, self.driver.dialect)))
            stack.enter_context(self._use(self.driver, is_single)
                                or self.driver.transaction(self.attempt._joins_transaction))
            if isinstance(self.driver, SqlAlchemy):
                if not self.driver.in_transaction():  # It begins lazily.
                    raise no_transaction(NO_AUTOCOMMIT)
                below = try_adapt(SYNC, stack.enter_context(self.driver.bypassing()), self.tables)
                if below and (substitute := self._use(below, is_single)):
                    stack.enter_context(substitute)
            yield

    def _use(self, direct: Any, is_single: bool) -> Any:
        """Chooses the driver for our statements. Returns what takes the place of its transaction, or None."""
        self.direct, is_psycopg2 = direct, isinstance(direct, Psycopg2)
        self.is_merged = self.may_merge and (
            not direct.in_transaction() if is_psycopg2 else can_merge(direct) and has_pipelines())
        if is_single and hasattr(direct, "single_statement") and not self.attempt._joins_transaction:
            return direct.single_statement()
        return direct.rolling_back() if self.is_merged and direct is self.driver and not is_psycopg2 else None

    def begin_statement(self) -> str | None:
        """Returns the BEGIN of a merged transaction, or None if the driver insists on sending it."""
        return None if isinstance(self.direct, Psycopg2) else merged_begin(self.direct.connection)

    async def execute_together(self, *statements: Statement) -> None:
        await self.call(self.direct.execute_together, statements)

    async def release(self) -> None:
        """Everything is committed or rolled back by now, so an error of a broken connection changes nothing."""
        self.driver = self.direct = self.connection = None
        with suppress(Exception):
            self._stack.close()

    async def drive(self, operation: Operation[T]) -> T:
        return cast(T, self.direct.drive(operation))

    async def watch(self) -> Callable[[], bool]:
        """In a transaction, returns a function that tells whether its connection has broken."""
        return cast(Callable[[], bool], self.driver.watch())

    async def call(self, function: Callable[..., object], *arguments: object) -> object:
        return function(*arguments)

    async def call_within(self, seconds: float, function: Callable[[], object],
                          if_late: Callable[[object], None]) -> object:
        """A thread cannot be stopped. If it ends after the timeout, it calls `if_late` with its result or None."""
        def run() -> None:
            result = error = None
            try:
                with _django.tenants.selecting():
                    result = function()
            except BaseException as raised:
                error = raised
            if not outcome.set_running_or_notify_cancel():
                return if_late(result)
            return outcome.set_exception(error) if error else outcome.set_result(result)

        outcome: Future[object] = Future()
        threading.Thread(target=contextvars.copy_context().run, args=[run], name="postrider-step", daemon=True).start()
        wait([outcome], seconds)
        if outcome.cancel():
            raise Retry("timeout")
        return outcome.result()

    async def extend(self, seconds: float) -> None:
        self.attempt.update(extend=seconds)

    async def call_in_transaction(self, function: Callable[..., object], *arguments: object) -> object:
        self.has_returned = False
        with self.driver.deferring_commits(Calls(has_savepoint=self.is_merged)) as connection:
            result = function(connection, *arguments)
            self.has_returned = True
        return result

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
    async def transaction(self, is_single: bool = False) -> AsyncIterator[None]:
        if self.driver is None:
            await self._async_stack.enter_async_context(aslot(slots_of_method(self.connect), self.attempt))
            self.connection = await self._async_stack.enter_async_context(
                aunsuppressed(connection_for(self.attempt, self.connect, ASYNC)))
            self.driver = adapt(ASYNC, self.connection, self.tables)
            if self.driver.dialect != "sqlite":
                await self._async_stack.enter_async_context(aslot(slots_of(self.driver.pool()), self.attempt))
        async with aslot(turn_of(self.driver.dialect, self.attempt), self.attempt), AsyncExitStack() as stack:
            stack.enter_context(holding_progress(self.attempt, HeldProgress(self.attempt.job_id, self.driver.dialect)))
            await stack.enter_async_context(self._use(self.driver, is_single)
                                            or self.driver.transaction(self.attempt._joins_transaction))
            if isinstance(self.driver, AsyncSqlAlchemy):
                if not await self.driver.in_transaction():
                    raise no_transaction(NO_AUTOCOMMIT)
                below = try_adapt(ASYNC, await stack.enter_async_context(self.driver.bypassing()), self.tables)
                if below and (substitute := self._use(below, is_single)):
                    await stack.enter_async_context(substitute)
            yield

    async def release(self) -> None:
        self.driver = self.direct = self.connection = None
        with suppress(Exception):
            await self._async_stack.aclose()

    async def drive(self, operation: Operation[T]) -> T:
        return cast(T, await self.direct.drive(operation))

    async def watch(self) -> Callable[[], bool]:
        return cast(Callable[[], bool], await self.driver.watch())

    async def call(self, function: Callable[..., object], *arguments: object) -> object:
        result = function(*arguments)
        return await result if inspect.isawaitable(result) else result

    async def call_within(self, seconds: float, function: Callable[[], object],
                          if_late: Callable[[object], None]) -> object:
        """The task is cancelled, and has ended when this returns."""
        deadline = time.monotonic() + seconds
        try:
            result = await asyncio.wait_for(self.call(function), seconds)
        except asyncio.TimeoutError:
            if time.monotonic() < deadline - 0.001:  # It is the action's own.
                raise
            raise Retry("timeout") from None
        if time.monotonic() > deadline:  # It has blocked the loop, or has ignored its cancellation.
            raise Retry("timeout")
        return result

    async def extend(self, seconds: float) -> None:
        await self.attempt.aupdate(extend=seconds)

    async def call_in_transaction(self, function: Callable[..., object], *arguments: object) -> object:
        self.has_returned = False
        async with self.driver.deferring_commits(Calls(has_savepoint=self.is_merged)):
            result = await self.call(function, self.connection, *arguments)
            self.has_returned = True
        return result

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
