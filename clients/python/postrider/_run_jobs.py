"""Runs the due jobs in a test, on the test's own connection."""

import importlib
from collections.abc import AsyncIterator, Iterator, Sequence
from contextlib import asynccontextmanager, closing, contextmanager, suppress
from typing import Any

from ._async_drivers import ASYNC, AsyncDriver
from ._calls import chosen_outcome
from ._drivers import SYNC, Django, Driver, Operation, adapt, try_adapt
from ._errors import Duration
from ._local_queue import JobRun, LocalQueue, Started
from ._made_up import Caller, acall
from ._registration import Registration
from ._statements import Statements, Steps
from ._worker import Worker
from ._writer import Writer

SAVEPOINT = "SAVEPOINT postrider_test"


def run_jobs(worker: Worker, db: object, *, advance: Duration = 0, queues: Sequence[str] | None = None,
             raise_errors: bool = False, max_runs: int = 10_000) -> list[JobRun]:
    """Runs jobs one at a time on this thread until none is due, and returns a JobRun for each attempt.

    `db` is a connection like that of `enqueue`. If it has an open transaction, everything happens in that transaction.
    Handlers under `inbox` get `db` instead of a connection of their own. Priorities, serial keys, retries, checkpoints
    and results work as in a worker. Timeouts, jitter, pauses and rate limits do not apply, and neither hooks nor
    schedules fire. A due job that has no handler raises LookupError. Subscribers get each event once.

    `advance` moves time on by making all waiting jobs due that much earlier. What falls due on the way runs in order,
    retries included. With `raise_errors`, an unexpected exception or one that fails the job is recorded and raised.
    """
    Registration.is_in_test = True
    queue, driver = LocalQueue(worker, db, advance, queues, max_runs), adapt(SYNC, db, _tables_of(worker))
    with closing(Caller()) as caller:
        while started := driver.run_anywhere(queue.start_next):
            with _surviving_errors(driver), started.catching():
                started.value = caller.call(started.handler, started.attempt)
            _check(driver.run_anywhere(_finishing(queue, started)), raise_errors)
    return queue.runs


async def arun_jobs(worker: Worker, db: object, *, advance: Duration = 0, queues: Sequence[str] | None = None,
                    raise_errors: bool = False, max_runs: int = 10_000) -> list[JobRun]:
    """Like `run_jobs`, on the running loop. `db` can be an asynchronous or a synchronous connection."""
    Registration.is_in_test = True
    driver = try_adapt(ASYNC, db, _tables_of(worker)) or Blocking(adapt(SYNC, db, _tables_of(worker)))
    if isinstance(driver, Blocking) and isinstance(driver.driver, Django):
        in_thread = importlib.import_module("asgiref.sync").sync_to_async(run_jobs)
        return list(await in_thread(worker, db, advance=advance, queues=queues, raise_errors=raise_errors,
                                    max_runs=max_runs))
    queue = LocalQueue(worker, db, advance, queues, max_runs)
    while started := await driver.run_anywhere(queue.start_next):
        async with _asurviving_errors(driver):
            with started.catching():
                started.value = await acall(started.handler, started.attempt)
        _check(await driver.run_anywhere(_finishing(queue, started)), raise_errors)
    return queue.runs


class Blocking:
    """Gives a synchronous connection the methods of an asynchronous one."""

    def __init__(self, driver: Driver) -> None:
        self.driver, self.dialect = driver, driver.dialect

    async def is_busy(self) -> bool:
        return self.driver.is_busy()

    async def run_anywhere(self, operation: Operation[Any]) -> Any:
        return self.driver.run_anywhere(operation)


def _tables_of(worker: Worker) -> str:
    if not isinstance(worker, Worker):
        raise TypeError(f"The first argument must be a postrider.Worker, not {type(worker).__name__}.")
    return Writer(schema=worker._names[0], prefix=worker._names[1])._tables


def _finishing(queue: LocalQueue, started: Started) -> Operation[JobRun]:
    return lambda sql: queue.finish(sql, started)


def _check(run: JobRun, raise_errors: bool) -> None:
    if raise_errors and run.error and (run.status == "failed" or not chosen_outcome(run.error)):
        raise run.error


@contextmanager
def _surviving_errors(driver: Driver) -> Iterator[None]:
    """A handler's failed statement must not end the test's transaction. Its other writes stay, as in a worker."""
    if not driver.is_busy():
        yield
    elif isinstance(driver, Django):
        block: Any = driver.begin()
        block._from_testcase = True  # This lets the handler use atomic(durable=True).
        with suppress(importlib.import_module("django.db").DatabaseError), block:
            yield
    else:
        driver.drive(_set_savepoint)
        yield
        if driver.is_busy():
            driver.drive(_repair)


@asynccontextmanager
async def _asurviving_errors(driver: AsyncDriver | Blocking) -> AsyncIterator[None]:
    if was_busy := await driver.is_busy():
        await driver.run_anywhere(_set_savepoint)
    yield
    if was_busy and await driver.is_busy():
        await driver.run_anywhere(_repair)


def _set_savepoint(sql: Statements) -> Steps[None]:
    """It is never released, because a handler that commits has removed it."""
    if sql.dialect == "postgres":
        yield SAVEPOINT, ()


def _repair(sql: Statements) -> Steps[None]:
    if sql.dialect == "postgres":
        try:
            yield "SELECT 1", ()
        except Exception:
            yield f"ROLLBACK TO {SAVEPOINT}", ()
