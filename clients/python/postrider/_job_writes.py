"""Batches, a job's further options and replacing, by docs/internals/job-contracts.md."""

import dataclasses
import hashlib
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ._errors import Error
from ._event import UNSET_HEADER, Event, to_json
from ._statements import Due, Key, NewJob, Statement, Statements, Steps, headers_column, text_of

STATEMENT_ROWS = 500
STATEMENT_BYTES = 1 << 20
"""MySQL closes the connection if a statement exceeds max_allowed_packet."""
MAX_UNIQUE_KEY_TRIES = 10


class Enqueued(NamedTuple):
    id: str
    skipped: bool
    """True if nothing was written, because the job `id` has the same unique key or idempotency key."""


def enqueue(sql: Statements, job: NewJob, key: Key | None) -> Steps[str]:
    """A job without special options takes a faster way, which does not say whether it was skipped."""
    if job.policy.is_basic and not job.replace and (job.unique_key is None or sql.dialect == "postgres"):
        return (yield from sql.enqueue(job, key))
    return (yield from try_enqueue(sql, job, key)).id


def try_enqueue(sql: Statements, job: NewJob, key: Key | None) -> Steps[Enqueued]:
    if sql.dialect != "postgres":
        writing = sql.enqueue(job, key) if job.unique_key is None else sql.all_or_nothing(_write_unique(sql, job))
        job_id = yield from writing
        return Enqueued(job_id, job_id != job.event.id)
    rows = yield sql.with_key(key, job.event.id, f"SELECT id, outcome FROM {_enqueue_jobs(sql)}",
                              _arguments(job, [job.event]))
    if key and not rows:
        return Enqueued((yield from sql.earlier_job(key)), True)
    return Enqueued(text_of(rows[0][0]), rows[0][1] == "skipped")


def enqueue_many(sql: Statements, job: NewJob, events: Sequence[Event]) -> Steps[list[str]]:
    """All jobs have the options and the name of `job`, which has no unique key."""
    if events and sql.dialect == "postgres":
        yield f"SELECT count(*) FROM {_enqueue_jobs(sql)} WHERE {sql.may_add_work}", _arguments(job, events)
    elif events:
        yield from sql.all_or_nothing(_insert_jobs(sql, job, events))
    return [event.id for event in events]


def emit_many(sql: Statements, events: Sequence[Event], due: Due | None) -> Steps[list[str]]:
    if events and sql.dialect == "postgres":
        shared = _time_fields(due, "available_at") | {"type": events[0].type}
        rows = [{"id": event.id, "payload": event.body.decode(), "headers": headers_column(event), **shared,
                 **dict(zip(("aggregate_type", "aggregate_id"), event.aggregate or (), strict=False))}
                for event in events]
        yield (f"SELECT {sql.tables}postrider_emit_events({sql.cast('jsonb')}) WHERE {sql.may_add_work}",
               (to_json(rows),))
    elif events:
        yield from sql.all_or_nothing(_insert_events(sql, events, due))
    return [event.id for event in events]


def options_of(job: NewJob) -> dict[str, object]:
    """The options that a schedule can have too."""
    policy = job.policy._asdict()
    del policy["is_basic"]
    options = {"priority": job.priority, "unique_key": job.unique_key, "serial_key": job.serial_key,
               "headers": job.event.headers or None, **policy}
    return {name: value for name, value in options.items() if value is not None}


def _enqueue_jobs(sql: Statements) -> str:
    return f"{sql.tables}postrider_enqueue_jobs({sql.cast('jsonb')}, {sql.cast('jsonb')})"


def _arguments(job: NewJob, events: Sequence[Event]) -> tuple[str, str]:
    options = {"job": job.event.type, "queue": job.queue, "replace": job.replace, **_time_fields(job.due, "run_at")}
    rows = [{"id": event.id, "payload": event.body.decode(),
             **({} if event.headers is job.event.headers else {"headers": event.headers})} for event in events]
    return to_json(rows), to_json(options | options_of(job))


def _time_fields(due: Due | None, name: str) -> dict[str, object]:
    return {} if due is None else {name: due.utc_text() + "Z"} if due.at else {"delay_ms": due.delay_ms}


def _parts(events: Sequence[Event]) -> Iterator[Sequence[Event]]:
    start, size, shared = 0, 0, len(to_json(events[0].headers)) + 1000
    for index, event in enumerate(events):
        size += (own := len(event.body) + shared + 2 * len(event.headers.get(UNSET_HEADER, "")))
        if index > start and (index - start == STATEMENT_ROWS or size > STATEMENT_BYTES):
            yield events[start:index]
            start, size = index, own
    yield events[start:]


def _insert_jobs(sql: Statements, job: NewJob, events: Sequence[Event]) -> Steps[None]:
    for part in _parts(events):
        yield sql.events_insert(part, "routed_at", Due())
        target, values = sql.jobs_target(job, [event.id for event in part])
        yield f"INSERT INTO {sql.tables}{target}", values


def _insert_events(sql: Statements, events: Sequence[Event], due: Due | None) -> Steps[None]:
    if sql.dialect == "mysql":
        hashes = sorted({_hash_of("/".join(event.aggregate)) for event in events if event.aggregate})
        for start in range(0, len(hashes), STATEMENT_ROWS):
            # MariaDB skips this comment, because its insert trigger takes the locks.
            yield f"/*!80000 {_lock(sql, hashes[start:start + STATEMENT_ROWS])} */", ()
    for part in _parts(events):
        yield sql.events_insert(part, "available_at", due)


def _hash_of(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:32]


def _lock(sql: Statements, hashes: Sequence[str]) -> str:
    rows = ", ".join(f"(x'{each}')" for each in hashes)
    return (f"INSERT INTO {sql.tables}outbox_aggregates (aggregate_hash) VALUES {rows}"
            " ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash")


def _write_unique(sql: Statements, job: NewJob) -> Steps[str]:
    """Returns the id of a job that has not begun, if that keeps the unique key."""
    digest = _hash_of(" ".join((job.event.type, job.unique_key or "")))
    successor = job if job.serial_key is not None else dataclasses.replace(
        job, serial_key=f"replace:{digest}", policy=job.policy._replace(serial_limit=1, on_failed="skip"))
    written = successor if job.replace else job
    # SQLite waits for its write lock only in a transaction that has not read yet.
    yield (_lock(sql, [digest]) if sql.dialect == "mysql"
           else f"UPDATE {sql.tables}outbox_deliveries SET unique_key = NULL WHERE 0"), ()
    for tries in range(MAX_UNIQUE_KEY_TRIES):
        for row in (yield _lock_holder(sql, job, in_snapshot=tries == 0)):
            holder, state = map(text_of, row)
            if state == "new" and not job.replace:
                if tries > 0:
                    yield "ROLLBACK TO SAVEPOINT postrider_write", ()
                return holder
            written = successor
            yield from _release(sql, holder, successor, cancels=job.replace and state != "dispatched")
        if tries == 0:
            yield sql.events_insert([job.event], "routed_at", Due())
        if (yield from sql.insert_if_absent(*sql.jobs_target(written, [job.event.id]))):
            return job.event.id
    raise Error("Other writers keep taking the unique key. Roll back and repeat the transaction.")


def _lock_holder(sql: Statements, job: NewJob, in_snapshot: bool) -> Statement:
    """Finds the open job with the unique key. A search in MySQL's snapshot locks no gap, but misses newer jobs."""
    jobs, is_mysql = f"{sql.tables}outbox_deliveries", sql.dialect == "mysql"
    has_key = f"job = ? AND {'open_' * is_mysql}unique_key = ?"
    if is_mysql and in_snapshot:
        has_key = f"id = (SELECT id FROM {jobs} WHERE {has_key})"
    return (f"SELECT id, CASE WHEN dispatch_id IS NULL AND generation = 1 THEN 'new' ELSE status END FROM {jobs}"
            f" WHERE {has_key} AND status IN ('pending', 'dispatched'){' FOR UPDATE' * is_mysql}",
            (job.event.type, job.unique_key))


def _release(sql: Statements, earlier: str, job: NewJob, cancels: bool) -> Steps[None]:
    """Cancels the earlier job, or takes its unique key and makes the new job wait for it."""
    if cancels:
        now, now_values = sql.time(Due())
        yield (f"UPDATE {sql.job_by_id} SET finished_at = {now}, failure_code = 'replaced', failure_detail = '',"
               " status = 'cancelled' WHERE id = ?", (*now_values, earlier))
        return
    yield f"UPDATE {sql.job_by_id} SET unique_key = NULL WHERE id = ?", (earlier,)
    yield (f"UPDATE {'IGNORE' if sql.dialect == 'mysql' else 'OR IGNORE'} {sql.job_by_id}"
           " SET serial_key = ?, serial_limit = 1, serial_slot = CASE status WHEN 'dispatched' THEN 0 END"
           " WHERE id = ? AND serial_key IS NULL", (job.serial_key, earlier))
