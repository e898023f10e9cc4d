"""Everything that runs on the application's own database connection."""

import asyncio
import functools
import re
import subprocess
import time
import uuid
from collections.abc import Awaitable, Callable, Iterable, Mapping
from contextlib import AbstractAsyncContextManager, AbstractContextManager
from datetime import datetime
from typing import TYPE_CHECKING, Any, TypedDict, TypeVar, overload
from zoneinfo import ZoneInfo

from . import _job_rows, _job_writes, _program, _schedules
from ._async_drivers import ASYNC
from ._barrier import Barrier
from ._calls import finished
from ._drivers import SYNC, Operation, adapt
from ._errors import Duration, Refused
from ._event import JSON, Event, content_hash, current_event, new_id, trace_headers
from ._inbox import Inbox
from ._job_rows import JobInfo, Waiting
from ._job_writes import Enqueued
from ._jobs import Job, body_of, new_job, options_of
from ._payloads import encode
from ._policy import JobDefaults, check_headers, check_keywords, check_name, whole_number
from ._sagas.calls import SagaCalls
from ._schedules import Schedule, ScheduleOptions
from ._statements import Due, Key, NewJob, Receipt, Statements, StepKind, Steps, check_names
from ._transactions import in_transaction
from ._worker import Attempt

if TYPE_CHECKING:
    from typing import Unpack

MAX_BATCH_ROWS, MAX_BATCH_BYTES = 100_000, 64 << 20

P = TypeVar("P")
Tx = TypeVar("Tx")
Aggregate = tuple[str, str | int | uuid.UUID]
AggregateOf = Aggregate | Callable[[P], Aggregate | None] | None
Connect = Callable[[], AbstractContextManager[Tx] | AbstractAsyncContextManager[Tx]]


class BatchOptions(TypedDict, total=False):
    headers: Mapping[str, str] | None
    delay: Duration | None
    at: datetime | None
    """Like `delay`, but a point in time. It must have a time zone."""


class WriteOptions(BatchOptions, total=False):
    idempotency_key: str | None
    """A repeated call with this key writes nothing, and returns the id from the first call."""
    idempotency_scope: str
    """The namespace of the key, "default" unless you set it."""


class EventOptions(WriteOptions, total=False):
    aggregate: Aggregate | None
    """The type and the id of an entity. Its events are delivered in order."""
    version: int | None
    content_type: str | None
    id: str | uuid.UUID | None


class JobBatchOptions(BatchOptions, JobDefaults, total=False):
    pass


class JobOptions(WriteOptions, JobDefaults, total=False):
    replace: bool
    """Makes this job take the place of the open one with its unique key. If that runs, this one runs after it."""


class Client(SagaCalls):
    """Writes to Postrider's tables in transactions that the application has opened.

    `tx` is a connection of psycopg 2 or 3, sqlite3, PyMySQL or Django, or a Session or Connection of SQLAlchemy. The
    methods that start with an extra `a` take a connection of asyncpg, or the asynchronous objects of psycopg 3 and
    SQLAlchemy.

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
            raise _program.failure("migrate", code)

    def emit(self, tx: object, type: str, payload: object = None, **options: "Unpack[EventOptions]") -> str:
        """Writes an event and returns its id. The payload is sent as JSON, unless it is `bytes`."""
        return adapt(SYNC, tx, self._tables).run(self._emit(type, payload, options))

    async def aemit(self, tx: object, type: str, payload: object = None, **options: "Unpack[EventOptions]") -> str:
        return await adapt(ASYNC, tx, self._tables).run(self._emit(type, payload, options))

    @overload
    def enqueue(self, tx: object, job: Job[P], payload: P, **options: "Unpack[JobOptions]") -> str: ...
    @overload
    def enqueue(self, tx: object, job: Job[None], **options: "Unpack[JobOptions]") -> str: ...
    @overload
    def enqueue(self, tx: object, job: str, payload: object = None, **options: "Unpack[JobOptions]") -> str: ...
    def enqueue(self, tx: object, job: Job[Any] | str, payload: object = None, **options: "Unpack[JobOptions]") -> str:
        """Writes a job, by default to the queue "default", and returns its id. The payload is stored as JSON."""
        return adapt(SYNC, tx, self._tables).run(self._enqueue(job, payload, options))

    @overload
    async def aenqueue(self, tx: object, job: Job[P], payload: P, **options: "Unpack[JobOptions]") -> str: ...
    @overload
    async def aenqueue(self, tx: object, job: Job[None], **options: "Unpack[JobOptions]") -> str: ...
    @overload
    async def aenqueue(self, tx: object, job: str, payload: object = None, **options: "Unpack[JobOptions]") -> str: ...
    async def aenqueue(self, tx: object, job: Job[Any] | str, payload: object = None,
                       **options: "Unpack[JobOptions]") -> str:
        return await adapt(ASYNC, tx, self._tables).run(self._enqueue(job, payload, options))

    @overload
    def try_enqueue(self, tx: object, job: Job[P], payload: P, **options: "Unpack[JobOptions]") -> Enqueued: ...
    @overload
    def try_enqueue(self, tx: object, job: Job[None], **options: "Unpack[JobOptions]") -> Enqueued: ...
    @overload
    def try_enqueue(self, tx: object, job: str, payload: object = None,
                    **options: "Unpack[JobOptions]") -> Enqueued: ...
    def try_enqueue(self, tx: object, job: Job[Any] | str, payload: object = None,
                    **options: "Unpack[JobOptions]") -> Enqueued:
        """Like `enqueue`, and also says whether the job was skipped because of its unique or idempotency key."""
        return adapt(SYNC, tx, self._tables).run(self._try_enqueue(job, payload, options))

    @overload
    async def atry_enqueue(self, tx: object, job: Job[P], payload: P, **options: "Unpack[JobOptions]") -> Enqueued: ...
    @overload
    async def atry_enqueue(self, tx: object, job: Job[None], **options: "Unpack[JobOptions]") -> Enqueued: ...
    @overload
    async def atry_enqueue(self, tx: object, job: str, payload: object = None,
                           **options: "Unpack[JobOptions]") -> Enqueued: ...
    async def atry_enqueue(self, tx: object, job: Job[Any] | str, payload: object = None,
                           **options: "Unpack[JobOptions]") -> Enqueued:
        return await adapt(ASYNC, tx, self._tables).run(self._try_enqueue(job, payload, options))

    @overload
    def enqueue_many(self, tx: object, job: Job[P], payloads: Iterable[P],
                     **options: "Unpack[JobBatchOptions]") -> list[str]: ...
    @overload
    def enqueue_many(self, tx: object, job: str, payloads: Iterable[object],
                     **options: "Unpack[JobBatchOptions]") -> list[str]: ...
    def enqueue_many(self, tx: object, job: Job[Any] | str, payloads: Iterable[object],
                     **options: "Unpack[JobBatchOptions]") -> list[str]:
        """Writes a job for each of up to 100,000 payloads, all or none, and returns their ids in order."""
        return adapt(SYNC, tx, self._tables).run(self._enqueue_many(job, payloads, options))

    @overload
    async def aenqueue_many(self, tx: object, job: Job[P], payloads: Iterable[P],
                            **options: "Unpack[JobBatchOptions]") -> list[str]: ...
    @overload
    async def aenqueue_many(self, tx: object, job: str, payloads: Iterable[object],
                            **options: "Unpack[JobBatchOptions]") -> list[str]: ...
    async def aenqueue_many(self, tx: object, job: Job[Any] | str, payloads: Iterable[object],
                            **options: "Unpack[JobBatchOptions]") -> list[str]:
        return await adapt(ASYNC, tx, self._tables).run(self._enqueue_many(job, payloads, options))

    def emit_many(self, tx: object, type: str, payloads: Iterable[P], *, aggregate: AggregateOf[P] = None,
                  **options: "Unpack[BatchOptions]") -> list[str]:
        """Writes an event for each JSON payload, all or none, and returns their ids in order.

        `aggregate` is that of all events, or a function that returns the aggregate of a payload.
        """
        return adapt(SYNC, tx, self._tables).run(self._emit_many(type, payloads, aggregate, options))

    async def aemit_many(self, tx: object, type: str, payloads: Iterable[P], *, aggregate: AggregateOf[P] = None,
                         **options: "Unpack[BatchOptions]") -> list[str]:
        return await adapt(ASYNC, tx, self._tables).run(self._emit_many(type, payloads, aggregate, options))

    def get_job(self, db: object, id: str | uuid.UUID) -> JobInfo | None:
        """Returns None if the job is unknown or purged. The connection need not have an open transaction."""
        return adapt(SYNC, db, self._tables).run_anywhere(_of_job(_job_rows.get, id))

    async def aget_job(self, db: object, id: str | uuid.UUID) -> JobInfo | None:
        return await adapt(ASYNC, db, self._tables).run_anywhere(_of_job(_job_rows.get, id))

    def wait_for_job(self, db: object, id: str | uuid.UUID, *, timeout: Duration | None = 30) -> Any:
        """Polls until the job has completed, and returns its result. No transaction may be open.

        Raises JobFailed if the job ends in another way, TimeoutError, or LookupError if there is no such job.
        """
        driver = adapt(SYNC, db, self._tables)
        waiting = Waiting(id, timeout, driver.is_busy())
        while not (job := waiting.if_completed(driver.run_anywhere(waiting.poll))):
            time.sleep(waiting.pause)
        return job.result

    async def await_for_job(self, db: object, id: str | uuid.UUID, *, timeout: Duration | None = 30) -> Any:
        driver = adapt(ASYNC, db, self._tables)
        waiting = Waiting(id, timeout, await driver.is_busy())
        while not (job := waiting.if_completed(await driver.run_anywhere(waiting.poll))):
            await asyncio.sleep(waiting.pause)
        return job.result

    def cancel_job(self, tx: object, id: str | uuid.UUID) -> bool:
        """Cancels a job that waits, or asks a running one to stop. Returns False if it is unknown or has ended."""
        return adapt(SYNC, tx, self._tables).run(_of_job(_job_rows.cancel, id))

    async def acancel_job(self, tx: object, id: str | uuid.UUID) -> bool:
        return await adapt(ASYNC, tx, self._tables).run(_of_job(_job_rows.cancel, id))

    def reschedule_job(self, tx: object, id: str | uuid.UUID, *, delay: Duration | None = None,
                       at: datetime | None = None) -> bool:
        """Changes when a job is due, to an earlier or a later time. Returns False unless the job waits."""
        return adapt(SYNC, tx, self._tables).run(_reschedule(id, delay, at))

    async def areschedule_job(self, tx: object, id: str | uuid.UUID, *, delay: Duration | None = None,
                              at: datetime | None = None) -> bool:
        return await adapt(ASYNC, tx, self._tables).run(_reschedule(id, delay, at))

    @overload
    def set_schedule(self, tx: object, name: str, job: Job[P], payload: P, *, cron: str,
                     timezone: str | ZoneInfo = "UTC", **options: "Unpack[ScheduleOptions]") -> None: ...
    @overload
    def set_schedule(self, tx: object, name: str, job: Job[None], *, cron: str, timezone: str | ZoneInfo = "UTC",
                     **options: "Unpack[ScheduleOptions]") -> None: ...
    @overload
    def set_schedule(self, tx: object, name: str, job: str, payload: object = None, *, cron: str,
                     timezone: str | ZoneInfo = "UTC", **options: "Unpack[ScheduleOptions]") -> None: ...
    def set_schedule(self, tx: object, name: str, job: Job[Any] | str, payload: object = None, *, cron: str,
                     timezone: str | ZoneInfo = "UTC", **options: "Unpack[ScheduleOptions]") -> None:
        """Adds or changes the schedule `name`. Workers enqueue its job until you call `delete_schedule`."""
        adapt(SYNC, tx, self._tables).run(Schedule.of(name, job, payload, cron, timezone, options).store)

    @overload
    async def aset_schedule(self, tx: object, name: str, job: Job[P], payload: P, *, cron: str,
                            timezone: str | ZoneInfo = "UTC", **options: "Unpack[ScheduleOptions]") -> None: ...
    @overload
    async def aset_schedule(self, tx: object, name: str, job: Job[None], *, cron: str, timezone: str | ZoneInfo = "UTC",
                            **options: "Unpack[ScheduleOptions]") -> None: ...
    @overload
    async def aset_schedule(self, tx: object, name: str, job: str, payload: object = None, *, cron: str,
                            timezone: str | ZoneInfo = "UTC", **options: "Unpack[ScheduleOptions]") -> None: ...
    async def aset_schedule(self, tx: object, name: str, job: Job[Any] | str, payload: object = None, *, cron: str,
                            timezone: str | ZoneInfo = "UTC", **options: "Unpack[ScheduleOptions]") -> None:
        await adapt(ASYNC, tx, self._tables).run(Schedule.of(name, job, payload, cron, timezone, options).store)

    def delete_schedule(self, tx: object, name: str) -> bool:
        """Returns False if there is no such schedule. Jobs that it has already enqueued still run."""
        check_name("schedule", name)
        return adapt(SYNC, tx, self._tables).run(lambda sql: _schedules.delete(sql, name))

    async def adelete_schedule(self, tx: object, name: str) -> bool:
        check_name("schedule", name)
        return await adapt(ASYNC, tx, self._tables).run(lambda sql: _schedules.delete(sql, name))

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

    def inbox(self, connect: Connect[Tx],
              ) -> Callable[[Callable[[Attempt[P], Tx], object]], Callable[[Attempt[P]], object]]:
        """Decorates a handler so that its changes to the database happen once per job or message.

        The handler runs in a transaction that also stores a receipt. `connect` returns a context manager for a
        connection or session: `pool.connection`, a `sessionmaker`, or `postrider.django_connection`. The
        handler's own commits and its checkpoints take effect when that transaction commits.
        """
        return functools.partial(in_transaction, self._tables, connect, self._once, self._aonce)

    def saga_step(self, connect: Connect[Tx], kind: StepKind = "action",
                  ) -> Callable[[Callable[[Attempt[P], Tx], object]], Callable[[Attempt[P]], object]]:
        """Decorates the handler of a saga command, so that `answer` runs it in a transaction. See `inbox`."""
        return functools.partial(in_transaction, self._tables, connect, functools.partial(self._answer, kind=kind),
                                 functools.partial(self._aanswer, kind=kind))

    def _once(self, attempt: Attempt, tx: object, handler: Callable[[Any], object]) -> None:
        driver, inbox = adapt(SYNC, tx, self._tables), Inbox(attempt.receipt)
        if driver.run(inbox.enter):
            try:
                with driver.deferring_commits() as given:
                    attempt._inbox_result = finished(handler(given))
                driver.drive(inbox.leave)
            except Exception:
                driver.drive(inbox.after_failure)
                raise

    async def _aonce(self, attempt: Attempt, tx: object, handler: Callable[[Any], Awaitable[object]]) -> None:
        driver, inbox = adapt(ASYNC, tx, self._tables), Inbox(attempt.receipt)
        if await driver.run(inbox.enter):
            try:
                async with driver.deferring_commits():
                    attempt._inbox_result = finished(await handler(tx), awaited=True)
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
                      payload if isinstance(payload, bytes) else encode(payload), options.get("headers") or {},
                      aggregate, options.get("content_type") or ("application/octet-stream" if is_binary else JSON))
        kind, key = event.aggregate or (None, None)
        check_names(type=type or "", aggregate_type=kind, aggregate_id=key, content_type=event.content_type)
        if options.get("version") is not None and not aggregate:
            raise ValueError("version needs an aggregate.")
        if options.get("version") is not None:
            whole_number("version", options["version"], -2**63, 2**63 - 1)
        due, idempotency = Due.of(options.get("at"), options.get("delay")), _key_of(event, options)
        self._add_trace(event)
        return lambda sql: sql.emit(event, options.get("version"), due, idempotency)

    def _emit_many(self, type: str, payloads: Iterable[P], aggregate: AggregateOf[P],
                   options: BatchOptions) -> Operation[list[str]]:
        _check_options(options, BatchOptions)
        check_names(type=type or "")
        due = Due.of(options.get("at"), options.get("delay"))
        template = Event("", type, b"", options.get("headers") or {})
        self._add_trace(template)

        def event_of(payload: P) -> Event:
            own = _aggregate_of({"aggregate": aggregate(payload) if callable(aggregate) else aggregate})
            if own:
                check_names(aggregate_type=own[0], aggregate_id=own[1])
            return Event(new_id(), type, encode(payload), template.headers, own)

        events = _batch_of(payloads, event_of)
        return lambda sql: _job_writes.emit_many(sql, events, due)

    def _enqueue(self, job: Job[Any] | str, payload: object, options: JobOptions) -> Operation[str]:
        new, key = self._new_job(job, payload, options)
        return lambda sql: _job_writes.enqueue(sql, new, key)

    def _try_enqueue(self, job: Job[Any] | str, payload: object, options: JobOptions) -> Operation[Enqueued]:
        new, key = self._new_job(job, payload, options)
        return lambda sql: _job_writes.try_enqueue(sql, new, key)

    def _new_job(self, job: Job[Any] | str, payload: object, options: JobOptions) -> tuple[NewJob, Key | None]:
        check_keywords(options, JobOptions)
        new = new_job(job, payload, options_of(job, options))
        if (key := _key_of(new.event, options)) and new.unique_key:
            raise ValueError("Give either an idempotency key or a unique key.")
        new.event.headers = new.headers()
        self._add_trace(new.event)
        return new, key

    def _enqueue_many(self, job: Job[Any] | str, payloads: Iterable[object],
                      options: JobBatchOptions) -> Operation[list[str]]:
        check_keywords(options, JobBatchOptions)
        new = new_job(job, None, options_of(job, options), is_template=True)
        if new.unique_key is not None:
            raise ValueError("A batch takes no unique_key, because its jobs would share it. Enqueue them one by one.")
        template = new.event
        template.headers = new.headers()
        self._add_trace(template)
        events = _batch_of(payloads, lambda each: Event(new_id(), template.type, body_of(job, each), template.headers))
        return lambda sql: _job_writes.enqueue_many(sql, new, events)


def _batch_of(payloads: Iterable[P], event_of: Callable[[P], Event]) -> list[Event]:
    if isinstance(payloads, str | bytes | Mapping):
        raise TypeError(f"payloads must be a list of payloads, not {type(payloads).__name__}.")
    events, size = list[Event](), 0
    for payload in payloads:
        events.append(event_of(payload))
        size += len(events[-1].body)
        if len(events) > MAX_BATCH_ROWS or size > MAX_BATCH_BYTES:
            raise ValueError("One call can write up to 100,000 payloads with 64 MiB in total. Split the batch.")
    return events


def _of_job(steps: Callable[[Statements, str], Steps[P]], job_id: object) -> Operation[P]:
    checked = _job_rows.checked_id(job_id)
    return lambda sql: steps(sql, checked)


def _reschedule(job_id: object, delay: Duration | None, at: datetime | None) -> Operation[bool]:
    if (due := Due.of(at, delay)) is None:
        raise ValueError("Give either a delay or a datetime with a time zone. With delay=0, the job is due now.")
    return _of_job(functools.partial(_job_rows.reschedule, due=due), job_id)


def _check_options(options: BatchOptions, known: type) -> None:
    check_keywords(options, known)
    check_headers(options.get("headers"))


def _aggregate_of(options: EventOptions) -> tuple[str, str] | None:
    aggregate: Any = options.get("aggregate")
    if aggregate is None or aggregate == ():
        return None
    if isinstance(aggregate, str) or len(aggregate) != 2 or not isinstance(aggregate[0], str):
        raise ValueError('aggregate must be a pair of a type and an id, such as ("order", 17).')
    if aggregate[1] is None:
        raise ValueError("The aggregate's id is None. If the database generates it, flush or save the row first.")
    return aggregate[0], str(aggregate[1])


def _key_of(event: Event, options: WriteOptions) -> Key | None:
    scope, key = options.get("idempotency_scope", "default"), options.get("idempotency_key")
    check_names(idempotency_scope=scope, idempotency_key=key)
    return None if key is None else Key(scope, key, content_hash(event, with_headers=True))
