"""Opens the transaction of a handler under `inbox` or `saga_step`."""

import asyncio
import functools
import inspect
import threading
import weakref
from collections.abc import Awaitable, Callable, Iterator, Mapping
from contextlib import (
    AbstractAsyncContextManager,
    AbstractContextManager,
    AsyncExitStack,
    ExitStack,
    contextmanager,
    nullcontext,
    suppress,
)
from typing import Any, TypeVar

from ._async_drivers import ASYNC, aunsuppressed
from ._attempt import Attempt, Handler
from ._drivers import SYNC, Django, adapt, try_adapt, unsuppressed
from ._errors import Error
from ._progress import HeldProgress

Tx = TypeVar("Tx")
Connect = Callable[[], AbstractContextManager[Tx] | AbstractAsyncContextManager[Tx]]

_slots: "weakref.WeakKeyDictionary[object, Any]" = weakref.WeakKeyDictionary()
_sqlite_turn = threading.RLock()
"""SQLite has one writer. Handlers wait here, because its own wait ends with "database is locked" after 5 s."""


def slots_of(connect: Callable[[], Any], semaphore: Callable[[int], Any]) -> Any:
    """Leaves one connection of a pool free, or handlers that also query the pool would wait for each other."""
    pool = getattr(connect, "__self__", None)
    size = pool.get_max_size() if pool and hasattr(pool, "get_max_size") else getattr(pool, "max_size", None)
    return _slots.setdefault(pool, semaphore(max(size - 1, 1))) if isinstance(size, int) and size > 0 else None


def connection_for(attempt: Attempt, connect: Callable[[], Any], adapters: Mapping[str, Any]) -> Any:
    """A test's own connection replaces `connect`. Django needs no such help, and `connect` may name another alias."""
    given = attempt._test_connection
    if given is None or isinstance(try_adapt(SYNC, given, ""), Django):
        return connect()
    if try_adapt(adapters, given, "") is None:  # Its own connection would commit, perhaps to another database.
        kind = "an asynchronous" if adapters is ASYNC else "a synchronous"
        raise TypeError(f"The handler of {attempt.job} needs {kind} connection, but the test gave"
                        f" {type(given).__name__}. Run this job with {kind} one.")
    return nullcontext(given)


@contextmanager
def holding_progress(attempt: Attempt, held: HeldProgress) -> Iterator[None]:
    outer, attempt._held = attempt._held, held
    try:
        yield
    finally:
        attempt._held = outer


def in_transaction(tables: str, connect: Callable[[], Any], run: Callable[..., None],
                   arun: Callable[..., Awaitable[None]], handler: Callable[[Attempt, Any], Any]) -> Handler:
    """`run` and `arun` take the attempt, the connection, and a function that calls the handler with a connection."""
    is_async = inspect.iscoroutinefunction(handler)
    slots = slots_of(connect, asyncio.Semaphore if is_async else threading.Semaphore)

    def wrapper(attempt: Attempt) -> None:
        with ExitStack() as stack:
            if slots:
                stack.enter_context(slots)
            tx = stack.enter_context(unsuppressed(connection_for(attempt, connect, SYNC)))
            driver = adapt(SYNC, tx, tables)
            if driver.dialect == "sqlite":
                stack.enter_context(_sqlite_turn)
            held = HeldProgress(attempt.job_id, driver.dialect)
            joins = attempt._joins_transaction and driver.in_transaction()
            with holding_progress(attempt, held), driver.savepoint() if joins else driver.transaction():
                run(attempt, tx, functools.partial(handler, attempt))
        if held.fields:
            with suppress(Error):  # The work is committed, whatever becomes of its progress.
                attempt.update(**held.fields)

    async def async_wrapper(attempt: Attempt) -> None:
        async with AsyncExitStack() as stack:
            if slots:
                await stack.enter_async_context(slots)
            tx = await stack.enter_async_context(aunsuppressed(connection_for(attempt, connect, ASYNC)))
            driver = adapt(ASYNC, tx, tables)
            held = HeldProgress(attempt.job_id, driver.dialect)
            joins = attempt._joins_transaction and await driver.in_transaction()
            with holding_progress(attempt, held):
                async with driver.savepoint() if joins else driver.transaction():
                    await arun(attempt, tx, functools.partial(handler, attempt))
        if held.fields:
            with suppress(Error):
                await attempt.aupdate(**held.fields)

    return functools.wraps(handler)(async_wrapper if is_async else wrapper)
