"""Calls handlers in tests, which need neither a database nor the program for it."""

import asyncio
import base64
import contextvars
import importlib
from collections.abc import Awaitable, Callable, Mapping
from contextlib import closing, nullcontext
from typing import Any, TypeVar, cast, overload

from . import _django
from ._async_drivers import entered_by
from ._attempt import Attempt, AttemptPayload, Frame, Handler, Link
from ._calls import finished, is_async
from ._errors import Duration
from ._event import JSON, Event, content_hash, current_event, new_id
from ._event_types import EventType
from ._jobs import Job, event_of, options_of
from ._worker import Worker

P = TypeVar("P")


class MadeUpAttempt(Attempt[AttemptPayload]):
    """Records its updates instead of sending them. To cancel it, call `cancelled.set()`."""

    _joins_transaction = True

    def __init__(self, run: Frame) -> None:
        super().__init__(run, cast(Link, None))
        self.updates: list[dict[str, Any]] = []
        """One entry for each update, with those of `percent`, `note`, `checkpoint` and `extend_ms` that it has set."""

    def update(self, *, percent: float | None = None, note: str | None = None, checkpoint: str | None = None,
               extend: Duration | None = None) -> bool:
        try:
            self.aupdate(percent=percent, note=note, checkpoint=checkpoint, extend=extend).send(None)
        except StopIteration as end:
            return bool(end.value)
        raise AssertionError("The update of a made-up attempt never waits.")

    async def _ask(self, fields: Frame) -> Frame:
        if not 0 <= (fields["percent"] or 0) <= 100:
            return {"error": "percent must be an integer from 0 to 100."}
        if given := {name: value for name, value in fields.items() if value is not None}:
            self.updates.append(given)
        return {"current": True, "cancel_requested": self.cancelled.peek()}


@overload
def make_attempt(job: Job[P], payload: P, *, number: int = 1, is_last: bool = False, checkpoint: str | None = None,
                 headers: Mapping[str, str] | None = None) -> MadeUpAttempt[P]: ...
@overload
def make_attempt(job: Job[None], *, number: int = 1, is_last: bool = False, checkpoint: str | None = None,
                 headers: Mapping[str, str] | None = None) -> MadeUpAttempt[None]: ...
@overload
def make_attempt(job: str, payload: object = None, *, number: int = 1, is_last: bool = False,
                 checkpoint: str | None = None, headers: Mapping[str, str] | None = None) -> MadeUpAttempt[Any]: ...
def make_attempt(job: Job[Any] | str, payload: object = None, *, number: int = 1, is_last: bool = False,
                 checkpoint: str | None = None, headers: Mapping[str, str] | None = None) -> MadeUpAttempt[Any]:
    """Returns an attempt to pass to a handler or to `run_handler`. Its payload has been through JSON."""
    event = event_of(job, payload, headers or {})
    name, job_id = event.type, event.id
    attempt = MadeUpAttempt[Any]({
        "job": name, "queue": options_of(job, {}).get("queue", "default"), "delivery_id": job_id, "attempt": number,
        "last_attempt": is_last, "checkpoint": checkpoint,
        "event": {"id": job_id, "type": name, "payload": event.body.decode(),
                  "headers": event.headers, "content_type": JSON}})
    if isinstance(job, Job):
        attempt.payload = job._decode(attempt)
    return attempt


def make_message(type: EventType[P], payload: P, *, number: int = 1, is_last: bool = False,
                 headers: Mapping[str, str] | None = None) -> MadeUpAttempt[P]:
    """Like `make_attempt`, for the handler of a typed event. Its payload has been through the codec."""
    event = Event(new_id(), type.name, *type._encode(payload, headers or {}), None, type.codec.content_type)
    kind, key = (type.aggregate and type.aggregate(payload)) or (None, None)
    attempt = MadeUpAttempt[P]({
        "attempt": number, "last_attempt": is_last,
        "receipt": {"consumer": "test", "source": "default", "message_id": event.id,
                    "content_hash": content_hash(event, with_headers=False).hex()},
        "event": {"id": event.id, "type": event.type, "payload_base64": base64.b64encode(event.body).decode(),
                  "headers": event.headers, "content_type": event.content_type, "aggregate_type": kind,
                  "aggregate_id": str(key)}})
    attempt.payload = type.decode(attempt)
    return attempt


def run_handler(worker: Worker, attempt: Attempt, db: object = None) -> Any:
    """Calls the worker's handler of the attempt on this thread, with its middleware and its error hooks.

    It returns or raises what the handler does. A handler under `inbox` gets `db`, if you give it, instead of a
    connection of its own, and joins the open transaction.
    """
    attempt._test_connection = db
    with closing(Caller()) as caller:
        return caller.call(handler_of(worker, attempt), attempt)


async def arun_handler(worker: Worker, attempt: Attempt, db: object = None) -> Any:
    attempt._test_connection = db
    return await acall(handler_of(worker, attempt), attempt)


def handler_of(worker: Worker, attempt: Attempt) -> Handler:
    if handler := worker._wrapped_handler(attempt._run):
        return handler
    raise LookupError(f"The worker has no handler for the job {attempt.job!r}." if attempt.job else
                      f"The worker has no handler for the message type {attempt.type!r}.")


class Caller:
    """Calls handlers from synchronous code. The `async` ones share an event loop, as they do in a worker."""

    def __init__(self) -> None:
        self._loop: asyncio.AbstractEventLoop | None = None

    def call(self, handler: Handler, attempt: Attempt) -> object:
        if not is_async(handler):
            return contextvars.copy_context().run(_call_plain, handler, attempt)
        if _django.configured_db():  # This runs the handler's queries on this thread, in the test's transaction.
            return importlib.import_module("asgiref.sync").async_to_sync(acall)(handler, attempt)
        self._loop = self._loop or asyncio.new_event_loop()
        return self._loop.run_until_complete(acall(handler, attempt))

    def close(self) -> None:
        if self._loop:
            self._loop.close()


def _call_plain(handler: Handler, attempt: Attempt) -> object:
    current_event.set(attempt)
    with _django.running_commit_hooks():
        return attempt._result_of(finished(handler(attempt)))


async def acall(handler: Handler, attempt: Attempt) -> object:
    """A plain handler blocks the loop, because it may share a connection that belongs to the test's thread."""
    if not is_async(handler):
        call = contextvars.copy_context().run
        if _django.configured_db():
            return await importlib.import_module("asgiref.sync").sync_to_async(call)(_call_plain, handler, attempt)
        return call(_call_plain, handler, attempt)
    token = current_event.set(attempt)
    try:
        async with (entered_by(_django.in_thread, _django.running_commit_hooks) if _django.configured_db()
                    else nullcontext()):
            result = await cast(Callable[[Attempt], Awaitable[object]], handler)(attempt)
        return attempt._result_of(finished(result, awaited=True))
    finally:
        current_event.reset(token)
