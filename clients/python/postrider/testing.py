"""Assertions for your tests about the events and jobs that a transaction writes."""

import json
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager

from ._client import Client
from ._drivers import ASYNC, SYNC, adapt
from ._event import Event
from ._statements import Statements, Steps, text_of

__all__ = ["aassert_events", "assert_events"]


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
    rows = yield ("SELECT id, type, payload, payload_bytes, headers, aggregate_type, aggregate_id, content_type"
                  f" FROM {sql.tables}outbox_events WHERE seq > ?{own} ORDER BY seq", (seq,))
    return [Event(text_of(id), type, text.encode() if isinstance(text, str) else bytes(text or binary or b""),
                  json.loads(headers or "{}"), (kind, key) if kind else None, content_type)
            for id, type, text, binary, headers, kind, key, content_type in rows]
