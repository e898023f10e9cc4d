"""Everything that runs on the application's own database connection."""

import functools
import re
import subprocess
import uuid
from collections.abc import Awaitable, Callable, Mapping
from contextlib import AbstractAsyncContextManager, AbstractContextManager
from datetime import datetime
from typing import TYPE_CHECKING, Any, TypedDict, TypeVar

from . import _program
from ._barrier import Barrier
from ._calls import finished
from ._drivers import ASYNC, SYNC, Operation, adapt
from ._errors import Duration, ProgramError, Refused
from ._event import JSON, Event, content_hash, current_event, new_id, to_json, trace_headers
from ._inbox import Inbox
from ._statements import Due, Key, NewJob, Receipt, StepKind, check_names
from ._transactions import in_transaction
from ._worker import Attempt, Handler

if TYPE_CHECKING:
    from typing import Unpack

Tx = TypeVar("Tx")
Connect = Callable[[], AbstractContextManager[Tx] | AbstractAsyncContextManager[Tx]]


class WriteOptions(TypedDict, total=False):
    headers: Mapping[str, str] | None
    delay: Duration | None
    at: datetime | None
    """Like `delay`, but a point in time. It must have a time zone."""
    idempotency_key: str | None
    """A repeated call with this key writes nothing, and returns the id from the first call."""
    idempotency_scope: str
    """The namespace of the key, "default" unless you set it."""


class EventOptions(WriteOptions, total=False):
    aggregate: tuple[str, str | int | uuid.UUID] | None
    """The type and the id of an entity. Its events are delivered in order."""
    version: int | None
    content_type: str | None
    id: str | uuid.UUID | None


class JobOptions(WriteOptions, total=False):
    queue: str
    priority: int
    """From -100 to 100. Lower numbers run first."""
    max_attempts: int | None
    unique_key: str | None
    """While a job with this name and key waits or runs, the call writes nothing and returns that job's id."""
    serial_key: str | None
    """Jobs of a queue that have the same key run one at a time, in order."""


class Client:
    """Writes to Postrider's tables in transactions that the application has opened.

    `tx` is a connection of psycopg 3, sqlite3, PyMySQL or Django, or a Session or Connection of SQLAlchemy. The
    methods that start with an extra `a` take the asynchronous objects of psycopg and SQLAlchemy.

    `inject` adds the current trace context to a dictionary of headers, as `opentelemetry.propagate.inject` does.
    """

    def __init__(self, *, schema: str = "", prefix: str = "",
                 inject: Callable[[dict[str, str]], object] | None = None) -> None:
        if not all(re.fullmatch(r"([a-z_][a-z0-9_]*)?", name) for name in (schema, prefix)):
            raise ValueError("schema and prefix may contain a-z, 0-9 and _, and must not start with a digit.")
        self.schema, self.prefix, self._inject = schema, prefix, inject
        self._tables = f'"{schema}".{prefix}' if schema else prefix

    def migrate(self, store: str | None = None) -> None:
        """Creates or updates Postrider's tables. `store` is a URL such as "sqlite:app.db"."""
        command = _program.command(["migrate"], self.schema, self.prefix)
        if code := subprocess.call(command, env=_program.environment(store), stdin=subprocess.DEVNULL,
                                   stdout=subprocess.DEVNULL):
            raise ProgramError(f"postrider migrate failed with exit code {code}.")

    def emit(self, tx: object, type: str, payload: object = None, **options: "Unpack[EventOptions]") -> str:
        """Writes an event and returns its id. The payload is sent as JSON, unless it is `bytes`."""
        return adapt(SYNC, tx, self._tables).run(self._emit(type, payload, options))

    async def aemit(self, tx: object, type: str, payload: object = None, **options: "Unpack[EventOptions]") -> str:
        return await adapt(ASYNC, tx, self._tables).run(self._emit(type, payload, options))

    def enqueue(self, tx: object, job: str, payload: object = None, **options: "Unpack[JobOptions]") -> str:
        """Writes a job, by default to the queue "default", and returns its id. The payload is stored as JSON."""
        return adapt(SYNC, tx, self._tables).run(self._enqueue(job, payload, options))

    async def aenqueue(self, tx: object, job: str, payload: object = None, **options: "Unpack[JobOptions]") -> str:
        return await adapt(ASYNC, tx, self._tables).run(self._enqueue(job, payload, options))

    def claim(self, tx: object, event: Event, consumer: str, source: str = "default") -> bool:
        """Writes the event's receipt to the inbox. Returns False for a duplicate, which you should skip."""
        receipt = Receipt(consumer, source, event.id, content_hash(event, with_headers=False))
        return adapt(SYNC, tx, self._tables).run(lambda sql: sql.claim(receipt))

    async def aclaim(self, tx: object, event: Event, consumer: str, source: str = "default") -> bool:
        receipt = Receipt(consumer, source, event.id, content_hash(event, with_headers=False))
        return await adapt(ASYNC, tx, self._tables).run(lambda sql: sql.claim(receipt))

    def answer(self, tx: object, command: Event, handler: Callable[[], object], kind: StepKind = "action") -> None:
        """Passes a saga command through the barrier, calls the handler if it must run, and writes the reply.

        The handler returns the reply's payload or raises Refused. After any other exception, roll back.
        """
        self._answer(command, tx, lambda _: handler(), kind)

    async def aanswer(self, tx: object, command: Event, handler: Callable[[], Awaitable[object]],
                      kind: StepKind = "action") -> None:
        await self._aanswer(command, tx, lambda _: handler(), kind)

    def inbox(self, connect: Connect[Tx]) -> Callable[[Callable[[Attempt, Tx], object]], Handler]:
        """Decorates a handler so that its changes to the database happen once per job or message.

        The handler runs in a transaction that also stores a receipt. `connect` returns a context manager for a
        connection or session: `pool.connection`, a `sessionmaker`, or `postrider.django_connection`. The
        handler's own commits and its checkpoints take effect when that transaction commits.
        """
        return functools.partial(in_transaction, self._tables, connect, self._once, self._aonce)

    def saga_step(self, connect: Connect[Tx],
                  kind: StepKind = "action") -> Callable[[Callable[[Attempt, Tx], object]], Handler]:
        """Decorates the handler of a saga command, so that `answer` runs it in a transaction. See `inbox`."""
        return functools.partial(in_transaction, self._tables, connect, functools.partial(self._answer, kind=kind),
                                 functools.partial(self._aanswer, kind=kind))

    def _once(self, attempt: Attempt, tx: object, handler: Callable[[Any], object]) -> None:
        driver, inbox = adapt(SYNC, tx, self._tables), Inbox(attempt.receipt)
        if driver.run(inbox.enter):
            try:
                with driver.deferring_commits() as given:
                    finished(handler(given))
                driver.drive(inbox.leave)
            except Exception:
                driver.drive(inbox.after_failure)
                raise

    async def _aonce(self, attempt: Attempt, tx: object, handler: Callable[[Any], Awaitable[object]]) -> None:
        driver, inbox = adapt(ASYNC, tx, self._tables), Inbox(attempt.receipt)
        if await driver.run(inbox.enter):
            try:
                async with driver.deferring_commits():
                    finished(await handler(tx), awaited=True)
                await driver.drive(inbox.leave)
            except Exception:
                await driver.drive(inbox.after_failure)
                raise

    def _answer(self, command: Event, tx: object, handler: Callable[[Any], object], kind: StepKind) -> None:
        if "saga-replay" in command.headers:
            return
        driver, barrier = adapt(SYNC, tx, self._tables), Barrier(command, kind, self._trace(command))
        if driver.run(barrier.enter):
            try:
                with driver.savepoint():
                    driver.drive(barrier.guard)
                    with driver.deferring_commits() as given:
                        barrier.succeed(finished(handler(given)))
                    driver.drive(barrier.unguard)
            except Refused as refusal:
                barrier.refuse(refusal.code)
        driver.run(barrier.leave)

    async def _aanswer(self, command: Event, tx: object, handler: Callable[[Any], Awaitable[object]],
                       kind: StepKind) -> None:
        if "saga-replay" in command.headers:
            return
        driver, barrier = adapt(ASYNC, tx, self._tables), Barrier(command, kind, self._trace(command))
        if await driver.run(barrier.enter):
            try:
                async with driver.savepoint():
                    await driver.drive(barrier.guard)
                    async with driver.deferring_commits():
                        barrier.succeed(finished(await handler(tx), awaited=True))
                    await driver.drive(barrier.unguard)
            except Refused as refusal:
                barrier.refuse(refusal.code)
        await driver.run(barrier.leave)

    def _trace(self, cause: Event | None) -> dict[str, str]:
        headers = trace_headers(cause)
        if self._inject:
            self._inject(headers)
        return headers

    def _add_trace(self, event: Event) -> None:
        """Runs after the key's hash was taken, because a repeated request has another trace context."""
        if "traceparent" not in event.headers:
            event.headers = self._trace(current_event.get()) | dict(event.headers)

    def _emit(self, type: str, payload: object, options: EventOptions) -> Operation[str]:
        _check_options(options, EventOptions)
        aggregate, is_binary = _aggregate_of(options), isinstance(payload, bytes)
        event = Event(str(uuid.UUID(str(options["id"]))) if options.get("id") else new_id(), type,
                      payload if isinstance(payload, bytes) else _encode(payload), options.get("headers") or {},
                      aggregate, options.get("content_type") or ("application/octet-stream" if is_binary else JSON))
        kind, key = event.aggregate or (None, None)
        check_names(type=type or "", aggregate_type=kind, aggregate_id=key, content_type=event.content_type)
        if options.get("version") is not None and not aggregate:
            raise ValueError("version needs an aggregate.")
        due, idempotency = Due.of(options.get("at"), options.get("delay")), _key_of(event, options)
        self._add_trace(event)
        return lambda sql: sql.emit(event, options.get("version"), due, idempotency)

    def _enqueue(self, name: str, payload: object, options: JobOptions) -> Operation[str]:
        _check_options(options, JobOptions)
        event = Event(new_id(), name, _encode(payload), options.get("headers") or {})
        job = NewJob(event, options.get("queue", "default"), Due.of(options.get("at"), options.get("delay")),
                     options.get("unique_key"), options.get("serial_key"), options.get("priority", 0),
                     options.get("max_attempts"))
        if not re.fullmatch(r"[a-zA-Z0-9_.-]{1,64}", name) or not re.fullmatch(r"[a-z0-9_.-]{1,64}", job.queue):
            raise ValueError("Job and queue names have 1 to 64 letters, digits, _, . or -. Queues are in lower case.")
        if not -100 <= job.priority <= 100 or (job.max_attempts is not None and not 1 <= job.max_attempts <= 65):
            raise ValueError("priority must be from -100 to 100, and max_attempts from 1 to 65.")
        check_names(unique_key=job.unique_key, serial_key=job.serial_key)
        idempotency = _key_of(event, options)
        if idempotency and job.unique_key:
            raise ValueError("Give either an idempotency key or a unique key.")
        self._add_trace(event)
        return lambda sql: sql.enqueue(job, idempotency)


def _check_options(options: WriteOptions, known: type) -> None:
    if unknown := options.keys() - known.__annotations__.keys():
        raise TypeError(f"Unexpected keyword argument: {', '.join(sorted(unknown))}.")
    if not all(isinstance(text, str) for header in (options.get("headers") or {}).items() for text in header):
        raise ValueError("The names and values of headers must be strings.")


def _aggregate_of(options: EventOptions) -> tuple[str, str] | None:
    aggregate: Any = options.get("aggregate")
    if aggregate is None or aggregate == ():
        return None
    if isinstance(aggregate, str) or len(aggregate) != 2 or not isinstance(aggregate[0], str):
        raise ValueError('aggregate must be a pair of a type and an id, such as ("order", 17).')
    if aggregate[1] is None:
        raise ValueError("The aggregate's id is None. If the database generates it, flush or save the row first.")
    return aggregate[0], str(aggregate[1])


def _encode(payload: object) -> bytes:
    return b"{}" if payload is None else to_json(payload).encode()


def _key_of(event: Event, options: WriteOptions) -> Key | None:
    scope, key = options.get("idempotency_scope", "default"), options.get("idempotency_key")
    check_names(idempotency_scope=scope, idempotency_key=key)
    return None if key is None else Key(scope, key, content_hash(event, with_headers=True))
