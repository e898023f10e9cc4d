"""Calls a handler, and turns whatever it does into a result."""

import asyncio
import inspect
import logging
import queue
import sys
import threading
import time
from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from types import FunctionType
from typing import Any

from . import _django
from ._attempt import Attempt, Frame
from ._error_text import error_text
from ._errors import ContentConflict, Fail, InvalidPayload, Outcome, Refused
from ._values import write

MAX_RESULT_BYTES = 256 * 1024
DONE: Frame = {"outcome": "done"}
RECEIPT_WRITTEN: Frame = {"outcome": "done", "code": "receipt_written"}
# During a rolling deployment, a newer worker may have the handler or be able to read the payload.
FOR_A_NEWER_WORKER: Frame = {"outcome": "snooze", "delay_ms": 15_000}
log = logging.getLogger("postrider")
job_log = logging.getLogger("postrider.jobs")
_warned_jobs: set[str] = set()


class Threads:
    """Runs plain handlers. ThreadPoolExecutor will not do, because it joins its threads at exit: a process that a
    handler has forked then fails, and a stuck handler keeps the application alive."""

    def __init__(self) -> None:
        self._calls: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()
        self._count = 0

    def submit(self, call: Callable[[], None], busy: int) -> None:
        """`busy` is the number of earlier calls that have not ended."""
        if busy >= self._count:
            threading.Thread(target=self._serve, name=f"postrider_{self._count}", daemon=True).start()
            self._count += 1
        self._calls.put(call)

    def close(self) -> None:
        for _ in range(self._count):
            self._calls.put(None)

    def _serve(self) -> None:
        while call := self._calls.get():
            call()
            del call  # It holds the payload.


def is_async(handler: Callable[..., object]) -> bool:
    if type(handler) is FunctionType:  # This runs for each attempt, and `inspect` is slow.
        return bool(handler.__code__.co_flags & inspect.CO_COROUTINE) or inspect.iscoroutinefunction(handler)
    return inspect.iscoroutinefunction(handler) or inspect.iscoroutinefunction(type(handler).__call__)


def finished(result: object, *, awaited: bool = False) -> object:
    """Returns a handler's result, unless it must not count as done: code that has yet to run, or another outcome."""
    if result is None:
        return None
    if isinstance(result, Outcome | Refused):
        raise result
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError("The handler is a generator, so its code has not run. Remove `yield` from it.")
    if awaited and inspect.iscoroutine(result):
        raise TypeError("The handler returned a coroutine, whose code has not run. Add the missing `await`.")
    if not awaited and inspect.isawaitable(result):
        raise TypeError("The handler returned an awaitable. Define it, and the wrapper of each of its decorators, "
                        "with `async def`.")
    return result


def call_sync(handler: Callable[[Attempt], object], attempt: Attempt) -> Frame:
    started = time.monotonic()
    with _sentry_scope():
        try:
            _django.before_job()
            try:
                with _django.tenants.selecting():
                    value = finished(handler(attempt))
            finally:
                _django.after_job()
        except BaseException as error:  # Even sys.exit() in a handler ends only its attempt.
            return _logged(_failed(error, attempt), attempt, started)
        return _logged(done(value, attempt), attempt, started)


async def call_async(handler: Callable[[Attempt], Any], attempt: Attempt) -> Frame:
    started = time.monotonic()
    with _sentry_scope():
        try:
            if db := _django.configured_db():
                async with _django.async_job_scope(db):
                    value = finished(await handler(attempt), awaited=True)
            else:
                value = finished(await handler(attempt), awaited=True)
        except (KeyboardInterrupt, GeneratorExit):
            raise
        except BaseException as error:
            return _logged(_failed(error, attempt), attempt, started)
        return _logged(done(value, attempt), attempt, started)


def _sentry_scope() -> AbstractContextManager[object]:
    """Keeps one job's user, tags and breadcrumbs out of the next job's reports, if the application uses Sentry."""
    scope: AbstractContextManager[object] = getattr(sys.modules.get("sentry_sdk"), "isolation_scope", nullcontext)()
    return scope


def _logged(result: Frame, attempt: Attempt, started: float) -> Frame:
    if job_log.isEnabledFor(logging.INFO) and result.get("code") != "not_started":
        job_log.info("%s ended with %s after %.3f s.", attempt._describe(), result["outcome"],
                     time.monotonic() - started)
    return result


def done(returned: object, attempt: Attempt) -> Frame:
    """A value that cannot be stored does not fail the job, whose work is done."""
    if attempt._has_seen_stop:  # It may have returned in the middle of its work.
        return {"outcome": "cancelled"}
    if attempt._has_receipt and "receipt" in attempt._run:
        return RECEIPT_WRITTEN
    value = attempt._result_of(returned)
    if attempt.job is None or (value is None and not attempt._was_skipped):
        return DONE
    if value is None:
        return {"outcome": "done", "code": "result_not_json"}
    try:
        if len(text := write(value)) <= MAX_RESULT_BYTES:
            return {"outcome": "done", "result": text.decode()}
        code, why = "result_too_large", "it has more than 256 KiB"
    except InvalidPayload as error:
        code, why = "result_not_json", f"result{error.path} {error.problem.rstrip('.')}"
    except Exception as error:
        code, why = "result_not_json", f"writing it has raised {type(error).__name__}"
    if attempt.job not in _warned_jobs:
        _warned_jobs.add(attempt.job)
        log.warning("The result of the job %r is not stored, because %s.", attempt.job, why)
    return {"outcome": "done", "code": code}


def _failed(error: BaseException, attempt: Attempt) -> Frame:
    """Unlike a test, a real worker may be followed by a newer one."""
    result, outcome = result_of(error, attempt), chosen_outcome(error)
    if outcome and outcome._is_unreadable:
        return result | (FOR_A_NEWER_WORKER if attempt.job else {"outcome": "retry"})
    return result


def result_of(error: BaseException, attempt: Attempt) -> Frame:
    """An exception's message can quote the payload, so `detail`, which Postrider logs, has only its type."""
    error = chosen_outcome(error) or error
    if isinstance(error, Outcome):
        if error.__cause__:
            log.warning("%s raised %s.", attempt._describe(), type(error).__name__, exc_info=error)
        cause = error.__cause__ or (None if error.__suppress_context__ else error.__context__)
        if cause is None or error.result["outcome"] not in ("retry", "fail"):
            return error.result
        return error.result | {"exception": error_text(cause, error)}
    if isinstance(error, asyncio.CancelledError) and attempt.cancelled.peek():
        return {"outcome": "cancelled"}
    log.error("%s failed.", attempt._describe(), exc_info=error)
    exception = error_text(error)
    if isinstance(error, ContentConflict):
        return Fail("content_conflict").result | {"exception": exception}
    detail = path_of(type(error)) if attempt._names_modules else exception["type"]
    return {"outcome": "retry", "code": "exception", "detail": detail, "exception": exception}


def path_of(kind: type) -> str:
    return f"{kind.__module__}.{kind.__qualname__}".removeprefix("builtins.")[:200]


def chosen_outcome(error: BaseException) -> Outcome | None:
    """A task group wraps an outcome in an exception group. It counts if the group holds nothing but outcomes."""
    if isinstance(error, Outcome):
        return error
    if not isinstance(error, BaseExceptionGroup):
        return None
    outcomes = [chosen_outcome(each) for each in error.exceptions]
    return outcomes[0] if outcomes and None not in outcomes else None
