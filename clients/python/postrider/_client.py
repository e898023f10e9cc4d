"""Everything that runs on the application's own database connection."""

import asyncio
import functools
import subprocess
import time
import uuid
from collections.abc import Awaitable, Callable, Iterable
from datetime import datetime
from typing import TYPE_CHECKING, Any, TypeVar, overload
from zoneinfo import ZoneInfo

from . import _job_rows, _program, _schedules
from ._async_drivers import ASYNC, ASYNC_CALLS
from ._attempt import Attempt
from ._barrier import Barrier
from ._calls import finished, log
from ._drivers import SYNC, Operation, adapt
from ._errors import Duration, Refused
from ._event import Event, content_hash
from ._event_types import EventType
from ._inbox import inbox_for
from ._job_rows import JobFilter, JobInfo, JobPage, Waiting
from ._job_writes import Enqueued
from ._jobs import Job
from ._policy import check_name
from ._sagas.calls import SagaCalls
from ._schedules import Schedule, ScheduleOptions
from ._sharing import with_inbox
from ._statements import Due, Receipt, Statements, StepKind, Steps
from ._transactions import Connect, Tx, in_transaction
from ._writer import AggregateOf, BatchOptions, EventOptions, JobBatchOptions, JobOptions

if TYPE_CHECKING:
    from typing import Unpack

P = TypeVar("P")


class Client(SagaCalls):
    """Writes to Postrider's tables in transactions that the application has opened.

    `tx` is a connection of psycopg 2 or 3, sqlite3, PyMySQL or Django, or a Session or Connection of SQLAlchemy. The
    methods that start with an extra `a` take a connection of asyncpg or Django, or the asynchronous objects of
    psycopg 3 and SQLAlchemy.

    `inject` adds the current trace context to a dictionary of headers, as `opentelemetry.propagate.inject` does.
    """

    def migrate(self, store: str | None = None) -> None:
        """Creates or updates Postrider's tables, and registers the subscribers that the process has declared so far.

        `store` is a URL such as "sqlite:app.db".
        """
        command = _program.command(["migrate"], self.schema, self.prefix)
        done = subprocess.run(command, env=_program.environment(store), stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, errors="replace", check=False)
        for line in done.stdout.splitlines():
            if line.startswith("applied "):
                log.info("postrider migrate: %s", line)
        if done.returncode:
            raise _program.failure("migrate", done.returncode)
        self._registration.after_migrate(store)

    @overload
    def emit(self, tx: object, type: EventType[P], payload: P, **options: "Unpack[EventOptions]") -> str: ...
    @overload
    def emit(self, tx: object, type: str, payload: object = None, **options: "Unpack[EventOptions]") -> str: ...
    def emit(self, tx: object, type: EventType[Any] | str, payload: object = None,
             **options: "Unpack[EventOptions]") -> str:
        """Writes an event and returns its id. The payload is sent as JSON, unless it is `bytes` or has a codec."""
        return self._write_events(tx, self._emit(type, payload, options))

    @overload
    async def aemit(self, tx: object, type: EventType[P], payload: P, **options: "Unpack[EventOptions]") -> str: ...
    @overload
    async def aemit(self, tx: object, type: str, payload: object = None, **options: "Unpack[EventOptions]") -> str: ...
    async def aemit(self, tx: object, type: EventType[Any] | str, payload: object = None,
                    **options: "Unpack[EventOptions]") -> str:
        return await self._awrite_events(tx, self._emit(type, payload, options))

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
        return await adapt(ASYNC_CALLS, tx, self._tables).run(self._enqueue(job, payload, options))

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
        return await adapt(ASYNC_CALLS, tx, self._tables).run(self._try_enqueue(job, payload, options))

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
        return await adapt(ASYNC_CALLS, tx, self._tables).run(self._enqueue_many(job, payloads, options))

    def emit_many(self, tx: object, type: EventType[P] | str, payloads: Iterable[P], *,
                  aggregate: AggregateOf[P] = None, **options: "Unpack[BatchOptions]") -> list[str]:
        """Writes an event for each JSON payload, all or none, and returns their ids in order.

        `aggregate` is that of all events, or a function that returns the aggregate of a payload.
        """
        return self._write_events(tx, self._emit_many(type, payloads, aggregate, options))

    async def aemit_many(self, tx: object, type: EventType[P] | str, payloads: Iterable[P], *,
                         aggregate: AggregateOf[P] = None, **options: "Unpack[BatchOptions]") -> list[str]:
        return await self._awrite_events(tx, self._emit_many(type, payloads, aggregate, options))

    def get_job(self, db: object, id: str | uuid.UUID) -> JobInfo | None:
        """Returns None if the job is unknown or purged. The connection need not have an open transaction."""
        return adapt(SYNC, db, self._tables).run_anywhere(_of_job(_job_rows.get, id))

    async def aget_job(self, db: object, id: str | uuid.UUID) -> JobInfo | None:
        return await adapt(ASYNC_CALLS, db, self._tables).run_anywhere(_of_job(_job_rows.get, id))

    def list_jobs(self, db: object, **options: "Unpack[JobFilter]") -> JobPage:
        """Returns a page of the jobs that match all options, newest first. It needs no transaction.

        It reads the table until the page is full, so a filter that few jobs match is slow, except `status="failed"`.
        """
        return adapt(SYNC, db, self._tables).run_anywhere(lambda sql: _job_rows.page(sql, options))

    async def alist_jobs(self, db: object, **options: "Unpack[JobFilter]") -> JobPage:
        return await adapt(ASYNC_CALLS, db, self._tables).run_anywhere(lambda sql: _job_rows.page(sql, options))

    def wait_for_job(self, db: object, id: str | uuid.UUID, *, timeout: Duration | None = 30) -> Any:
        """Polls until the job has completed, and returns its result. No transaction may be open.

        Raises JobFailed if the job ends in another way, ResultNotStored, TimeoutError, or LookupError if there is no
        such job.
        """
        driver = adapt(SYNC, db, self._tables)
        waiting = Waiting(id, timeout, driver.is_busy())
        while not (job := waiting.if_completed(driver.run_anywhere(waiting.poll))):
            time.sleep(waiting.pause)
        return job.result

    async def await_for_job(self, db: object, id: str | uuid.UUID, *, timeout: Duration | None = 30) -> Any:
        driver = adapt(ASYNC_CALLS, db, self._tables)
        waiting = Waiting(id, timeout, await driver.is_busy())
        while not (job := waiting.if_completed(await driver.run_anywhere(waiting.poll))):
            await asyncio.sleep(waiting.pause)
        return job.result

    def cancel_job(self, tx: object, id: str | uuid.UUID) -> bool:
        """Cancels a job that waits, or asks a running one to stop. Returns False if it is unknown or has ended."""
        return adapt(SYNC, tx, self._tables).run(_of_job(_job_rows.cancel, id))

    async def acancel_job(self, tx: object, id: str | uuid.UUID) -> bool:
        return await adapt(ASYNC_CALLS, tx, self._tables).run(_of_job(_job_rows.cancel, id))

    def reschedule_job(self, tx: object, id: str | uuid.UUID, *, delay: Duration | None = None,
                       at: datetime | None = None) -> bool:
        """Changes when a job is due, to an earlier or a later time. Returns False unless the job waits."""
        return adapt(SYNC, tx, self._tables).run(_reschedule(id, delay, at))

    async def areschedule_job(self, tx: object, id: str | uuid.UUID, *, delay: Duration | None = None,
                              at: datetime | None = None) -> bool:
        return await adapt(ASYNC_CALLS, tx, self._tables).run(_reschedule(id, delay, at))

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
        await adapt(ASYNC_CALLS, tx, self._tables).run(Schedule.of(name, job, payload, cron, timezone, options).store)

    def delete_schedule(self, tx: object, name: str) -> bool:
        """Returns False if there is no such schedule. Jobs that it has already enqueued still run."""
        check_name("schedule", name)
        return adapt(SYNC, tx, self._tables).run(lambda sql: _schedules.delete(sql, name))

    async def adelete_schedule(self, tx: object, name: str) -> bool:
        check_name("schedule", name)
        return await adapt(ASYNC_CALLS, tx, self._tables).run(lambda sql: _schedules.delete(sql, name))

    def claim(self, tx: object, event: Event, consumer: str, source: str = "default") -> bool:
        """Writes the event's receipt to the inbox. Returns False for a duplicate, which you should skip."""
        receipt = Receipt(consumer, source, event.id, content_hash(event, with_headers=False))
        return adapt(SYNC, tx, self._tables).run(lambda sql: sql.claim(receipt))

    async def aclaim(self, tx: object, event: Event, consumer: str, source: str = "default") -> bool:
        receipt = Receipt(consumer, source, event.id, content_hash(event, with_headers=False))
        return await adapt(ASYNC_CALLS, tx, self._tables).run(lambda sql: sql.claim(receipt))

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
        return functools.partial(with_inbox, self._place, connect, self._once, self._aonce)

    def saga_step(self, connect: Connect[Tx], kind: StepKind = "action",
                  ) -> Callable[[Callable[[Attempt[P], Tx], object]], Callable[[Attempt[P]], object]]:
        """Decorates the handler of a saga command, so that `answer` runs it in a transaction. See `inbox`."""
        def run(attempt: Attempt, tx: object, handler: Callable[[Any], object]) -> None:
            self._answer(attempt, tx, handler, kind, may_commit=attempt._test_connection is None)

        async def arun(attempt: Attempt, tx: object, handler: Callable[[Any], Awaitable[object]]) -> None:
            await self._aanswer(attempt, tx, handler, kind, may_commit=attempt._test_connection is None)

        return functools.partial(in_transaction, self._place, connect, run, arun)

    def _write_events(self, tx: object, operation: Operation[P]) -> P:
        driver = adapt(SYNC, tx, self._tables)
        written = driver.run(operation)
        if self._registration.is_due:
            driver.run(self._registration.start)
            self._registration.wait()
            driver.run(self._registration.finish)
        return written

    async def _awrite_events(self, tx: object, operation: Operation[P]) -> P:
        driver = adapt(ASYNC_CALLS, tx, self._tables)
        written = await driver.run(operation)
        if self._registration.is_due:
            await driver.run(self._registration.start)
            await asyncio.to_thread(self._registration.wait)
            await driver.run(self._registration.finish)
        return written

    def _once(self, attempt: Attempt, tx: object, handler: Callable[[Any], object]) -> None:
        inbox = inbox_for(attempt, driver := adapt(SYNC, tx, self._tables))
        if (driver.drive if inbox.sends_begin else driver.run)(inbox.enter):
            has_returned = False
            try:
                with driver.deferring_commits(inbox.calls) as given:
                    attempt._inbox_result = finished(handler(given))
                    has_returned = True
                driver.drive(inbox.leave)
            except Exception as error:
                driver.drive(inbox.steps_after(attempt, error, has_returned=has_returned))
                raise
        else:
            attempt._was_skipped = True

    async def _aonce(self, attempt: Attempt, tx: object, handler: Callable[[Any], Awaitable[object]]) -> None:
        inbox = inbox_for(attempt, driver := adapt(ASYNC, tx, self._tables))
        if await (driver.drive if inbox.sends_begin else driver.run)(inbox.enter):
            has_returned = False
            try:
                async with driver.deferring_commits(inbox.calls):
                    attempt._inbox_result = finished(await handler(tx), awaited=True)
                    has_returned = True
                await driver.drive(inbox.leave)
            except Exception as error:
                await driver.drive(inbox.steps_after(attempt, error, has_returned=has_returned))
                raise
        else:
            attempt._was_skipped = True

    def _answer(self, command: Event, tx: object, handler: Callable[[Any], object], kind: StepKind, *,
                may_commit: bool = False) -> None:
        if "saga-replay" in command.headers:
            return
        driver, barrier = adapt(SYNC, tx, self._tables), Barrier(command, kind, self._trace(command))
        if driver.run(barrier.enter):
            try:
                with driver.savepoint():
                    driver.drive(barrier.guard)
                    try:
                        with driver.deferring_commits() as given:
                            barrier.succeed(finished(handler(given)))
                        driver.drive(barrier.unguard)
                    except Exception as error:
                        if may_commit:
                            driver.drive(functools.partial(barrier.after_failure, error=error))
                        raise
            except Refused as refusal:
                barrier.refuse(refusal.code)
        driver.run(barrier.leave)

    async def _aanswer(self, command: Event, tx: object, handler: Callable[[Any], Awaitable[object]],
                       kind: StepKind, *, may_commit: bool = False) -> None:
        if "saga-replay" in command.headers:
            return
        driver, barrier = adapt(ASYNC, tx, self._tables), Barrier(command, kind, self._trace(command))
        if await driver.run(barrier.enter):
            try:
                async with driver.savepoint():
                    await driver.drive(barrier.guard)
                    try:
                        async with driver.deferring_commits():
                            barrier.succeed(finished(await handler(tx), awaited=True))
                        await driver.drive(barrier.unguard)
                    except Exception as error:
                        if may_commit:
                            await driver.drive(functools.partial(barrier.after_failure, error=error))
                        raise
            except Refused as refusal:
                barrier.refuse(refusal.code)
        await driver.run(barrier.leave)


def _of_job(steps: Callable[[Statements, str], Steps[P]], job_id: object) -> Operation[P]:
    checked = _job_rows.checked_id(job_id)
    return lambda sql: steps(sql, checked)


def _reschedule(job_id: object, delay: Duration | None, at: datetime | None) -> Operation[bool]:
    if (due := Due.of(at, delay)) is None:
        raise ValueError("Give either a delay or a datetime with a time zone. With delay=0, the job is due now.")
    return _of_job(functools.partial(_job_rows.reschedule, due=due), job_id)
