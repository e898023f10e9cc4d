"""Opens the transaction of a handler under `inbox` or `saga_step`."""

import asyncio
import functools
import importlib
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

from . import _django
from ._async_drivers import ASYNC, aunsuppressed
from ._attempt import Attempt, Handler
from ._calls import finished
from ._drivers import SYNC, Django, adapt, try_adapt, unsuppressed
from ._errors import Error
from ._progress import HeldProgress

Tx = TypeVar("Tx")
Connect = Callable[[], AbstractContextManager[Tx] | AbstractAsyncContextManager[Tx]]

NEEDS_ASYNC_CONNECTION = "An async handler under inbox or saga_step needs an asynchronous connection, or Django's."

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

    def call_in_transaction(attempt: Attempt, manager: Callable[[], Any], call: Callable[[Any], object]) -> None:
        with ExitStack() as stack:
            if slots and not is_async:
                stack.enter_context(slots)
            tx = stack.enter_context(unsuppressed(manager()))
            driver = adapt(SYNC, tx, tables)
            if is_async and not isinstance(driver, Django):
                raise TypeError(NEEDS_ASYNC_CONNECTION)
            if driver.dialect == "sqlite":
                stack.enter_context(_sqlite_turn)
            held = HeldProgress(attempt.job_id, driver.dialect)
            with holding_progress(attempt, held), driver.transaction(attempt._joins_transaction):
                run(attempt, tx, call)
        if held.fields:
            with suppress(Error):  # The work is committed, whatever becomes of its progress.
                attempt.update(**held.fields)

    def wrapper(attempt: Attempt) -> None:
        call_in_transaction(attempt, lambda: connection_for(attempt, connect, SYNC), lambda tx: handler(attempt, tx))

    async def call_in_django(attempt: Attempt, manager: Any) -> None:
        """Django has no asynchronous transactions. A thread holds this one, and runs the handler's queries."""
        async def call(tx: object) -> object:
            return finished(await handler(attempt, tx), awaited=True)

        if not _django.configured_db():
            raise TypeError(NEEDS_ASYNC_CONNECTION)
        on_loop = importlib.import_module("asgiref.sync").async_to_sync
        await _django.in_thread(lambda: call_in_transaction(attempt, lambda: manager, on_loop(call)))

    async def async_wrapper(attempt: Attempt) -> None:
        async with AsyncExitStack() as stack:
            if slots:
                await stack.enter_async_context(slots)
            if not hasattr(manager := connection_for(attempt, connect, ASYNC), "__aenter__"):
                return await call_in_django(attempt, manager)
            tx = await stack.enter_async_context(aunsuppressed(manager))
            driver = adapt(ASYNC, tx, tables)
            held = HeldProgress(attempt.job_id, driver.dialect)
            with holding_progress(attempt, held):
                async with driver.transaction(attempt._joins_transaction):
                    await arun(attempt, tx, functools.partial(handler, attempt))
        if held.fields:
            with suppress(Error):
                await attempt.aupdate(**held.fields)

    return functools.wraps(handler)(async_wrapper if is_async else wrapper)
