"""Opens the transaction of a handler under `inbox` or `saga_step`."""

import functools
import importlib
import inspect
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
from ._errors import Cancelled, Error
from ._event import current_event
from ._inbox import can_merge
from ._outages import OutageWatch
from ._progress import HeldProgress
from ._slots import aslot, slot, slots_of, slots_of_method, turn_of
from ._stores import Tables, connect_of

Tx = TypeVar("Tx")
Connect = Callable[[], AbstractContextManager[Tx] | AbstractAsyncContextManager[Tx]]

NEEDS_ASYNC_CONNECTION = "An async handler under inbox or saga_step needs an asynchronous connection, or Django's."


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
    outer, attempt._held, attempt._has_transacted = attempt._held, held, True
    try:
        yield
    finally:
        attempt._held = outer


def unless_stopped(attempt: Attempt, result: object) -> object:
    """A handler that returns after it has seen the request to stop must not commit half of its work."""
    if attempt._has_seen_stop:
        raise Cancelled
    return result


def in_transaction(tables: Tables, connect: Callable[[], Any], run: Callable[..., None],
                   arun: Callable[..., Awaitable[None]], handler: Callable[[Attempt, Any], Any], *,
                   is_inbox: bool = False) -> Handler:
    """`run` and `arun` take the attempt, the connection, and a function that calls the handler with a connection."""
    is_async = inspect.iscoroutinefunction(handler)

    def transaction(driver: Any, attempt: Attempt) -> Any:
        if is_inbox and can_merge(driver):
            return driver.rolling_back()
        return driver.transaction(attempt._joins_transaction)

    def enter_store(attempt: Attempt, stack: ExitStack | AsyncExitStack) -> tuple[str, Callable[[], Any]]:
        if attempt._scope:  # A decorator may have moved the handler to a thread without its context.
            stack.callback(current_event.reset, current_event.set(attempt))
        return tables.of_job(attempt._scope), connect_of(attempt._scope, connect)

    def call_in_transaction(attempt: Attempt, manager: Any, call: Callable[[Any], object]) -> None:
        def watched(given: object) -> object:
            watch.is_in_handler = True
            result = unless_stopped(attempt, call(given))
            watch.is_in_handler = False
            return result

        with OutageWatch(attempt) as watch, ExitStack() as stack:
            own_tables, own_connect = enter_store(attempt, stack)
            if slots := slots_of_method(own_connect):
                stack.enter_context(slot(slots, attempt))
            if manager is None:
                manager = connection_for(attempt, own_connect, SYNC)
                if attempt._connections:
                    manager = stack.enter_context(attempt._connections.instead_of(manager, connect))
            tx = stack.enter_context(unsuppressed(manager))
            driver = adapt(SYNC, tx, own_tables)
            if is_async and not isinstance(driver, Django):
                raise TypeError(NEEDS_ASYNC_CONNECTION)
            if slots := turn_of(driver.dialect, attempt) or slots_of(driver.pool()):
                stack.enter_context(slot(slots, attempt))
            held = HeldProgress(attempt.job_id, driver.dialect)
            with holding_progress(attempt, held), transaction(driver, attempt), watch.begun(driver.watch()):
                run(attempt, tx, watched)
        attempt._has_receipt |= is_inbox
        if held.fields:
            with suppress(Error):  # The work is committed, whatever becomes of its progress.
                attempt.update(**held.fields)
            attempt.cancelled.was_seen = False

    def wrapper(attempt: Attempt) -> None:
        call_in_transaction(attempt, None, lambda tx: handler(attempt, tx))

    async def call_in_django(attempt: Attempt, manager: Any) -> None:
        """Django has no asynchronous transactions. A thread holds this one, and runs the handler's queries."""
        async def call(tx: object) -> object:
            return finished(await handler(attempt, tx), awaited=True)

        if not _django.configured_db():
            raise TypeError(NEEDS_ASYNC_CONNECTION)
        on_loop = importlib.import_module("asgiref.sync").async_to_sync
        await _django.in_thread(lambda: call_in_transaction(attempt, manager, on_loop(call)))

    async def async_wrapper(attempt: Attempt) -> None:
        async def watched(given: object) -> object:
            watch.is_in_handler = True
            result = unless_stopped(attempt, await handler(attempt, given))
            watch.is_in_handler = False
            return result

        async with AsyncExitStack() as stack:
            own_tables, own_connect = enter_store(attempt, stack)
            await stack.enter_async_context(aslot(slots_of_method(own_connect), attempt))
            if not hasattr(manager := connection_for(attempt, own_connect, ASYNC), "__aenter__"):
                return await call_in_django(attempt, manager)
            watch = stack.enter_context(OutageWatch(attempt))
            tx = await stack.enter_async_context(aunsuppressed(manager))
            driver = adapt(ASYNC, tx, own_tables)
            await stack.enter_async_context(aslot(turn_of(driver.dialect, attempt) or slots_of(driver.pool()), attempt))
            held = HeldProgress(attempt.job_id, driver.dialect)
            stack.enter_context(holding_progress(attempt, held))
            async with transaction(driver, attempt):
                with watch.begun(await driver.watch()):
                    await arun(attempt, tx, watched)
        attempt._has_receipt |= is_inbox
        if held.fields:
            with suppress(Error):
                await attempt.aupdate(**held.fields)
            attempt.cancelled.was_seen = False

    wrapped: Handler = functools.wraps(handler)(async_wrapper if is_async else wrapper)
    vars(wrapped)["_transactional"] = wrapped
    return wrapped


def is_transactional(handler: Handler | None) -> bool:
    """False for a function around `inbox`, which may do something before the transaction. `wraps` copies the mark."""
    return getattr(handler, "_transactional", False) is handler
