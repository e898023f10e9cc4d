"""Runs the handlers of several messages in one transaction, if Postrider allows that for each of them.

Messages that arrive while a transaction runs form the next group. The first of them leads it: its thread or task opens
the transaction and calls all handlers. If anything fails, each message runs again in a transaction of its own.
"""

import asyncio
import functools
import inspect
import threading
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

from ._async_drivers import ASYNC_CALLS, AsyncPsycopg
from ._attempt import Attempt, Handler
from ._calls import finished, log
from ._database_errors import codes_of
from ._drivers import SYNC, Operation, Psycopg, adapt
from ._error_codes import LOST_GUARD
from ._errors import Cancelled, Fail, NotStarted, NoTransaction, hook_failed
from ._event import current_event
from ._statements import Statements, Steps
from ._stores import Tables
from ._transactions import in_transaction

MAX_WAIT_SECONDS = 0.1
"""After this time, a group starts beside the previous one."""


class Group:
    def __init__(self, ended: Any) -> None:
        self.attempts: list[Attempt] = []
        self.handlers: list[Callable[[Attempt, Any], Any]] = []
        self.ended = ended
        """An Event of threading or of asyncio."""
        self.current: Attempt | None = None
        """The attempt whose handler has been called last."""
        self._is_committed = False
        self._hook_error: Any = None
        self._own_error: Exception | None = None

    def blame(self, error: Exception) -> Attempt | None:
        """Returns the attempt that has ended the transaction. It fails with this error, and does not run again."""
        self._own_error = error
        return self.current

    @contextmanager
    def running(self) -> Iterator[None]:
        """Encloses the transaction. Its error may be that of any message, so nobody fails with it."""
        leader = self.attempts[0]
        leader._group, leader._shared_receipts = self, [attempt.receipt for attempt in self.attempts]
        try:
            yield
            self._is_committed = True
        except (NotStarted, KeyboardInterrupt, GeneratorExit):
            raise
        except BaseException as error:
            cause = error.__cause__
            if isinstance(error, Fail) and error.result.get("code") == "commit_hook_failed" and cause:
                self._hook_error = cause
            else:
                log.warning("A transaction of %d messages has failed with %s, so each runs again alone.",
                            len(self.attempts), type(error).__name__)
        finally:
            leader._group = leader._shared_receipts = None

    def has_handled(self, attempt: Attempt) -> bool:
        """Returns False if the message has to run alone."""
        if self._hook_error:  # The hooks of every message may have been skipped.
            raise hook_failed(self._hook_error)
        if self._own_error and attempt is self.current:
            raise self._own_error
        if not self._is_committed and attempt.cancelled.peek():
            raise Cancelled
        attempt._has_receipt = self._is_committed
        return self._is_committed


class Line:
    """The groups on one database."""

    def __init__(self, make_event: Callable[[], Any]) -> None:
        self._make_event, self._lock = make_event, threading.Lock()
        self._forming: Group | None = None
        self._last_ended: Any = None

    def join(self, attempt: Attempt, handler: Callable[[Attempt, Any], Any]) -> tuple[Group, Any]:
        """The leader also gets the event of the previous group, if there was one."""
        attempt._lines = None  # An inbox that its handler calls runs alone.
        with self._lock:
            previous = None
            if self._forming is None:
                self._forming = Group(self._make_event())
                previous, self._last_ended = self._last_ended, self._forming.ended
            self._forming.attempts.append(attempt)
            self._forming.handlers.append(handler)
            return self._forming, previous

    def close(self, group: Group) -> None:
        with self._lock:
            if self._forming is group:
                self._forming = None


@contextmanager
def turn_of(attempt: Attempt) -> Iterator[None]:
    if attempt.cancelled.peek():
        raise Cancelled
    token = current_event.set(attempt)
    try:
        yield
    finally:
        current_event.reset(token)
    if attempt._has_seen_stop:
        raise Cancelled


def open_check(driver: object) -> Operation[None]:
    """Fails if a handler has ended the transaction, after which the next one's statements could commit one by one."""
    def check(_sql: Statements) -> Steps[None]:
        if type(driver) not in (Psycopg, AsyncPsycopg):  # There the check of `run` suffices, and needs no round trip.
            try:
                yield "MOVE 0 IN postrider_inbox", ()
            except Exception as error:
                if codes_of(error) & LOST_GUARD:
                    raise NoTransaction("The handler has ended the transaction that Postrider gave it.") from error
                raise

    return check


def call_all(leader: Attempt, tx: Any) -> None:
    driver = adapt(SYNC, tx, "")
    for attempt, handler in zip(leader._group.attempts, leader._group.handlers, strict=True):
        with turn_of(attempt):
            leader._group.current = attempt
            finished(handler(attempt, tx))
            driver.run(open_check(driver))
            if hasattr(tx, "expunge_all"):  # Each handler starts with an empty session of SQLAlchemy.
                tx.flush()
                tx.expunge_all()


async def acall_all(leader: Attempt, tx: Any) -> None:
    driver = adapt(ASYNC_CALLS, tx, "")
    for attempt, handler in zip(leader._group.attempts, leader._group.handlers, strict=True):
        with turn_of(attempt):
            leader._group.current = attempt
            finished(await handler(attempt, tx), awaited=True)
            await driver.run(open_check(driver))
            if hasattr(tx, "expunge_all"):
                await tx.flush()
                tx.expunge_all()


def with_inbox(tables: Tables, connect: Callable[[], Any], run: Callable[..., None],
               arun: Callable[..., Awaitable[None]], handler: Callable[[Attempt, Any], Any]) -> Handler:
    """Takes the arguments of `in_transaction`."""
    is_async = inspect.iscoroutinefunction(handler)
    alone: Any = in_transaction(tables, connect, run, arun, handler, is_inbox=True)
    together: Any = in_transaction(tables, connect, run, arun, acall_all if is_async else call_all, is_inbox=True)
    # A method such as `pool.connection` is a new object each time.
    database = id(getattr(connect, "__self__", connect)), getattr(connect, "__name__", ""), tables.own, is_async
    make_event = asyncio.Event if is_async else threading.Event

    def line_in(lines: dict[object, Any]) -> Line:
        line: Line = lines.get(database) or lines.setdefault(database, Line(make_event))
        return line

    def wrapper(attempt: Attempt) -> Any:
        if attempt._lines is None:
            return alone(attempt)
        group, previous = (line := line_in(attempt._lines)).join(attempt, handler)
        if group.attempts[0] is attempt:
            try:
                if previous:
                    previous.wait(MAX_WAIT_SECONDS)
                line.close(group)
                if len(group.attempts) == 1:
                    return alone(attempt)
                with group.running():
                    together(attempt)
            finally:
                group.ended.set()
        group.ended.wait()
        if not group.has_handled(attempt):
            alone(attempt)

    async def async_wrapper(attempt: Attempt) -> Any:
        if attempt._lines is None:
            return await alone(attempt)
        group, previous = (line := line_in(attempt._lines)).join(attempt, handler)
        if group.attempts[0] is attempt:
            try:
                await asyncio.sleep(0)  # Messages that have arrived together start in this turn of the loop.
                if previous and not previous.is_set():
                    with suppress(asyncio.TimeoutError):
                        await asyncio.wait_for(previous.wait(), MAX_WAIT_SECONDS)
                line.close(group)
                if len(group.attempts) == 1:
                    return await alone(attempt)
                with group.running():
                    await together(attempt)
            finally:
                line.close(group)
                group.ended.set()
        await group.ended.wait()
        if not group.has_handled(attempt):
            await alone(attempt)

    wrapped: Handler = functools.wraps(handler)(async_wrapper if is_async else wrapper)
    vars(wrapped)["_transactional"] = wrapped
    return wrapped
