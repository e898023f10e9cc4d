"""Helpers for your tests. None of them needs the `postrider` program."""

from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager, nullcontext

from . import _schema
from ._async_drivers import ASYNC
from ._client import Client
from ._drivers import SYNC, SqlAlchemy, adapt
from ._event import Event
from ._local_queue import JobRun
from ._made_up import MadeUpAttempt, arun_handler, make_attempt, make_message, run_handler
from ._registration import Registration
from ._run_jobs import arun_jobs, run_jobs
from ._sagas.testing import (
    Failure,
    Mismatch,
    SagaRun,
    acheck_histories,
    afail_each_step,
    arun_saga,
    check_histories,
    fail_each_step,
    run_saga,
)
from ._statements import EVENT_COLUMNS, Statements, Steps, event_of

__all__ = [
    "Failure", "JobRun", "MadeUpAttempt", "Mismatch", "SagaRun", "aassert_events", "acheck_histories",
    "afail_each_step", "arun_handler", "arun_jobs", "arun_saga", "assert_events", "check_histories", "create_tables",
    "fail_each_step", "make_attempt", "make_message", "run_handler", "run_jobs", "run_saga",
]


def create_tables(db: object, *, client: Client | None = None) -> None:
    """Creates or updates Postrider's tables on a synchronous connection, in its open transaction if it has one.

    With asynchronous SQLAlchemy, use `await connection.run_sync(create_tables)`.
    """
    Registration.is_in_test, client = True, client or Client()
    driver = adapt(SYNC, db, client._tables)
    with nullcontext() if driver.is_busy() else driver.begin():
        _schema.apply(driver.bind() if isinstance(driver, SqlAlchemy) else driver.connection, driver.dialect,
                      client.schema, client.prefix)


@contextmanager
def assert_events(tx: object, *types: str, client: Client | None = None) -> Iterator[list[Event]]:
    """Asserts that the block writes events of exactly these types, in this order, in the open transaction.

    A job counts as an event whose type is the job's name. After the block, the list holds the events. They are read
    from the database, so those that plain SQL or a trigger has written are included.
    """
    driver, events = adapt(SYNC, tx, (client or Client())._tables), list[Event]()
    before = driver.run(_last_seq)
    yield events
    events += driver.run(lambda sql: _events_after(sql, before))
    _compare(events, types)


@asynccontextmanager
async def aassert_events(tx: object, *types: str, client: Client | None = None) -> AsyncIterator[list[Event]]:
    driver, events = adapt(ASYNC, tx, (client or Client())._tables), list[Event]()
    before = await driver.run(_last_seq)
    yield events
    events += await driver.run(lambda sql: _events_after(sql, before))
    _compare(events, types)


def _compare(events: list[Event], types: tuple[str, ...]) -> None:
    if (written := [event.type for event in events]) != list(types):
        raise AssertionError(f"Expected the events {list(types)}, but the transaction wrote {written}.")


def _last_seq(sql: Statements) -> Steps[int]:
    return int((yield f"SELECT coalesce(max(seq), 0) FROM {sql.tables}outbox_events", ())[0][0])


def _events_after(sql: Statements, seq: int) -> Steps[list[Event]]:
    own = " AND xid = pg_current_xact_id()" if sql.dialect == "postgres" else ""
    rows = yield f"SELECT {EVENT_COLUMNS} FROM {sql.tables}outbox_events WHERE seq > ?{own} ORDER BY seq", (seq,)
    return [event_of(row) for row in rows]
