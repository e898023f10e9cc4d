"""Reads, lists, cancels and reschedules jobs, by docs/internals/job-contracts.md."""

import json
import math
import re
import time
import uuid
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime
from typing import TYPE_CHECKING, Any, Literal, NamedTuple, TypedDict, cast, get_args

from ._database_errors import is_denied
from ._errors import Duration, Error, ResultNotStored, SchemaOutdated
from ._policy import duration_ms
from ._statements import Due, Statements, Steps, check_names, text_of, time_of

Status = Literal["pending", "dispatched", "completed", "failed", "discarded", "cancelled"]
OPEN = ("pending", "dispatched")
MAX_PAGE = 1000
DROPPED_RESULTS = {"result_too_large": "it has more than 256 KiB",
                   "result_not_json": "it is not JSON, or was lost in a crash after the commit of `inbox`",
                   "result_not_stored": "the database lacks a migration or a privilege"}


@dataclass(frozen=True)
class JobError:
    """A failed attempt. `type`, `message` and `stack` are empty if they were not stored, and can quote the payload."""

    attempt: int
    """It counts from 1 again after an operator has retried the job."""
    failed_at: datetime
    code: str
    detail: str
    type: str
    message: str = field(repr=False)
    stack: str = field(repr=False)


@dataclass(frozen=True)
class JobInfo:
    """The state of a job. It keeps its id when an operator retries it."""

    id: str
    name: str
    queue: str
    status: Status
    """A "pending" job waits, and a "dispatched" one runs. The other states are final."""
    attempts: int
    """The number of failed attempts."""
    priority: int
    error_code: str | None
    """Why the last attempt has failed, or why a completed job has no result."""
    error_detail: str | None
    created_at: datetime
    run_at: datetime
    started_at: datetime | None
    finished_at: datetime | None
    payload: Any = field(repr=False)
    """Parsed JSON. It is None if the payload is not JSON."""
    result: Any = field(repr=False, compare=False)
    """What the handler has returned, as parsed JSON. Reading it raises ResultNotStored if `result_dropped` is true."""
    percent: int | None = None
    """The progress that the handler has reported last, together with `note`."""
    note: str | None = None
    errors: tuple[JobError, ...] = field(default=(), repr=False)
    """The latest failed attempts, oldest first."""

    @property
    def result_dropped(self) -> bool:
        """Whether the job has completed without storing what its handler returned."""
        return self.status == "completed" and self.error_code in DROPPED_RESULTS

    def __post_init__(self) -> None:
        if self.result_dropped:
            object.__delattr__(self, "result")

    if not TYPE_CHECKING:
        def __getattr__(self, name: str) -> Any:
            if name != "result":
                raise AttributeError(f"'JobInfo' object has no attribute {name!r}")
            raise ResultNotStored(f"The job {self.name} {self.id} has completed, but its result was not stored, because"
                                  f" {DROPPED_RESULTS[self.error_code]}.")


class JobPage(NamedTuple):
    jobs: list[JobInfo]
    next: str | None
    """The value of `after` for the next page, or None if this is the last one."""


class JobFilter(TypedDict, total=False):
    queue: str | None
    name: str | None
    """Without it, the jobs that drive sagas are left out."""
    status: Status | None
    key: str | None
    """The unique key or the serial key."""
    limit: int
    """From 1 to 1000. The default is 100."""
    after: str | None


class JobFailed(Error):
    """The job for which the caller waits has failed, or was cancelled, replaced or discarded."""

    def __init__(self, job: JobInfo) -> None:
        super().__init__(job)
        self.job = job

    def __str__(self) -> str:
        return f"The job {self.job.name} {self.job.id} has the status {self.job.status} ({self.job.error_code})."


def checked_id(job_id: object) -> str:
    if not isinstance(job_id, str | uuid.UUID):
        raise TypeError(f"A job's id is a string or a UUID, not {type(job_id).__name__}.")
    try:
        return str(uuid.UUID(str(job_id)))
    except ValueError:
        raise ValueError("A job's id is a UUID, as `enqueue` returns it.") from None


def get(sql: Statements, job_id: str) -> Steps[JobInfo | None]:
    rows = yield (f"{_select(sql)} JOIN {sql.tables}outbox_deliveries AS asked"
                  f" ON asked.event_seq = d.event_seq AND asked.route = d.route WHERE asked.id = {sql.cast('uuid')}"
                  " AND asked.kind = 'job' ORDER BY d.generation DESC LIMIT 1", (job_id,))
    jobs = yield from _infos(sql, rows)
    return jobs[0] if jobs else None


def page(sql: Statements, chosen: JobFilter) -> Steps[JobPage]:
    if unknown := chosen.keys() - JobFilter.__annotations__.keys():
        raise TypeError(f"list_jobs has no option {min(unknown)!r}. It has {', '.join(JobFilter.__annotations__)}.")
    queue, name, key, status = chosen.get("queue"), chosen.get("name"), chosen.get("key"), chosen.get("status")
    check_names(queue=queue, name=name, key=key)
    if status is not None and status not in get_args(Status):
        raise ValueError(f"status must be one of {', '.join(get_args(Status))}.")
    if type(limit := chosen.get("limit", 100)) is not int or not 1 <= limit <= MAX_PAGE:
        raise ValueError(f"limit must be an integer from 1 to {MAX_PAGE}.")
    conditions: list[tuple[object, ...]] = [
        ("d.kind = 'job' AND d.current" + ("" if sql.dialect == "postgres" else " = 1"),),
        ("d.job = ?", name) if name else ("substr(d.job, 1, 5) <> 'saga.'",),
        *[("d.queue = ?", queue)] * bool(queue), *[(f"d.status = '{status}'",)] * bool(status),
        *[("(d.unique_key = ? OR d.serial_key = ?)", key, key)] * bool(key)]
    if (after := chosen.get("after")) is not None:
        if not (cursor := re.fullmatch(r"([0-9]{1,18}):(.+)", after)):
            raise ValueError("after must be the `next` of the previous page.")
        conditions.append((f"d.event_seq <= {cursor[1]} AND (d.event_seq < {cursor[1]} OR d.route < ?)", cursor[2]))
    rows = yield (f"{_select(sql)} WHERE {' AND '.join(str(each[0]) for each in conditions)}"
                  f" ORDER BY d.event_seq DESC, d.route DESC LIMIT {limit + 1}",
                  tuple(value for each in conditions for value in each[1:]))
    following = ":".join(map(text_of, rows[limit - 1][:2])) if len(rows) > limit else None
    return JobPage((yield from _infos(sql, rows[:limit])), following)


def first_id(sql: Statements) -> str:
    """Returns an expression for the id that the job `d` got when it was enqueued."""
    return (f"CASE d.generation WHEN 1 THEN d.id ELSE (SELECT g.id FROM {sql.tables}outbox_deliveries AS g"
            " WHERE g.event_seq = d.event_seq AND g.route = d.route AND g.generation = 1) END")


def _select(sql: Statements) -> str:
    jobs = f"{sql.tables}outbox_deliveries"
    times = ", ".join(map(sql.time_text, ("e.created_at", "d.available_at", "d.dispatched_at", "d.finished_at")))
    return (f"SELECT d.event_seq, d.route, {first_id(sql)},"
            " d.attempts + d.generation - 1, d.job, d.queue, d.status, d.attempts, d.priority, d.failure_code,"
            f" d.failure_detail, {times}, e.payload, r.result, d.percent, d.note FROM {jobs} AS d"
            f" LEFT JOIN {sql.tables}outbox_events AS e ON e.seq = d.event_seq"
            f" LEFT JOIN {sql.tables}outbox_job_results AS r ON r.delivery_id = d.id")


def _infos(sql: Statements, rows: Sequence[tuple[Any, ...]]) -> Steps[list[JobInfo]]:
    errors = yield from _errors(sql, [text_of(row[2]) for row in rows if row[3]])
    return [JobInfo(text_of(found), text_of(name), text_of(queue), cast(Status, text_of(status)), attempts, priority,
                    text_of(code) or None, text_of(detail) or None, time_of(created), time_of(due),
                    started and time_of(started), finished and time_of(finished), _parsed(payload), _parsed(result),
                    percent, text_of(note) if note else None, tuple(errors.get(text_of(found), ())))
            for _, _, found, _, name, queue, status, attempts, priority, code, detail, created, due, started, finished,
            payload, result, percent, note in rows]


def _errors(sql: Statements, ids: Sequence[str]) -> Steps[dict[str, list[JobError]]]:
    """Finds none without the table or the privilege. PostgreSQL is asked first, because an error ends its transaction.
    """
    found: dict[str, list[JobError]] = {}
    jobs, failures, texts = (f"{sql.tables}outbox_{name}" for name in ("deliveries", "job_failures", "job_errors"))
    readable = " AND ".join(f"has_table_privilege(to_regclass('{each}'), 'SELECT')" for each in (failures, texts))
    if not ids or (sql.dialect == "postgres" and not (yield f"SELECT 1 WHERE {readable}", ())):
        return found
    try:
        rows = yield (f"SELECT g.id, f.attempt, {sql.time_text('f.failed_at')}, f.code, f.detail, x.type, x.message,"
                      f" x.stack FROM {jobs} AS g JOIN {jobs} AS d ON d.event_seq = g.event_seq AND d.route = g.route"
                      f" JOIN {failures} AS f ON f.delivery_id = d.id"
                      f" LEFT JOIN {texts} AS x ON x.delivery_id = f.delivery_id AND x.dispatch_id = f.dispatch_id"
                      f" WHERE g.id IN ({', '.join([sql.cast('uuid')] * len(ids))})", tuple(ids))
    except Exception as error:
        if isinstance(error, SchemaOutdated) or is_denied(error):
            return found
        raise
    # MySQL can run out of memory when it sorts long texts.
    for job_id, attempt, failed_at, *words in sorted(rows, key=lambda row: (text_of(row[2]), row[1])):
        found.setdefault(text_of(job_id), []).append(
            JobError(attempt, time_of(failed_at), *(text_of(each or "") for each in words)))
    return found


def _parsed(text: str | bytes | None) -> Any:
    with suppress(ValueError):
        return json.loads(text or "null")
    return None


def _locked_status(sql: Statements, job_id: str) -> Steps[str | None]:
    rows = yield (f"SELECT status FROM {sql.tables}outbox_deliveries WHERE id = {sql.cast('uuid')} AND kind = 'job'"
                  + ("" if sql.dialect == "sqlite" else " FOR UPDATE"), (job_id,))
    return text_of(rows[0][0]) if rows else None


def _update(sql: Statements, job_id: str, states: tuple[str, ...], changes: str,
            values: tuple[object, ...]) -> Steps[bool]:
    """A job that an operator has retried is in a later row, which has another id."""
    if (yield from _update_row(sql, job_id, states, changes, values)):
        return True
    jobs = f"{sql.tables}outbox_deliveries"
    later = yield (f"SELECT d.id FROM {jobs} AS asked JOIN {jobs} AS d ON d.event_seq = asked.event_seq"
                   f" AND d.route = asked.route AND d.generation > asked.generation WHERE asked.id = {sql.cast('uuid')}"
                   " ORDER BY d.generation DESC LIMIT 1", (job_id,))
    return bool(later) and (yield from _update_row(sql, text_of(later[0][0]), states, changes, values))


def _update_row(sql: Statements, job_id: str, states: tuple[str, ...], changes: str,
                values: tuple[object, ...]) -> Steps[bool]:
    """Returns False unless the job is in one of the states. MySQL's row count leaves out an unchanged row."""
    if sql.dialect == "mysql" and (yield from _locked_status(sql, job_id)) not in states:
        return False
    rows = yield (f"UPDATE {sql.job_by_id} SET {changes} WHERE id = {sql.cast('uuid')} AND kind = 'job'"
                  f" AND status IN ({', '.join(map(repr, states))}){'' if sql.dialect == 'mysql' else ' RETURNING 1'}",
                  (*values, job_id))
    return sql.dialect == "mysql" or bool(rows)


def cancel(sql: Statements, job_id: str) -> Steps[bool]:
    now, now_values = sql.time(Due())
    return _update(sql, job_id, OPEN,
                   f"finished_at = CASE status WHEN 'pending' THEN {now} END,"
                   " failure_code = CASE status WHEN 'pending' THEN 'cancelled' ELSE failure_code END,"
                   " failure_detail = CASE status WHEN 'pending' THEN '' ELSE failure_detail END,"
                   f" cancel_requested_at = coalesce(cancel_requested_at, {now}),"
                   " status = CASE status WHEN 'pending' THEN 'cancelled' ELSE status END", now_values * 2)


def reschedule(sql: Statements, job_id: str, due: Due) -> Steps[bool]:
    due_at, values = sql.time(due)
    return _update(sql, job_id, ("pending",), f"available_at = {due_at}", values)


class Waiting:
    """The state of one call of `wait_for_job`. It polls quickly at first, and then twice a second."""

    def __init__(self, job_id: object, timeout: Duration | None, is_busy: bool) -> None:
        self.job_id, self.pause = checked_id(job_id), 0.01
        self.deadline = time.monotonic() + (math.inf if timeout is None else
                                            duration_ms("timeout", timeout, 0, 3650) / 1000)
        if is_busy:
            raise Error("wait_for_job needs a connection without an open transaction. Commit first, because no worker"
                        " sees a job before that.")

    def poll(self, sql: Statements) -> Steps[JobInfo | None]:
        return get(sql, self.job_id)

    def if_completed(self, job: JobInfo | None) -> JobInfo | None:
        """Returns None while the caller should pause and poll again."""
        if job is None:
            raise LookupError(f"There is no job {self.job_id}. It was purged, or its transaction has not committed.")
        if job.status == "completed":
            return job
        if job.status not in OPEN:
            raise JobFailed(job)
        if (left := self.deadline - time.monotonic()) <= 0:
            hint = " Its worker has no handler with this name." if job.error_code == "no_handler" else ""
            raise TimeoutError(f"The job {job.name} {job.id} is still {job.status} in the queue {job.queue}.{hint}")
        self.pause = min(self.pause * 1.5, 0.5, left)
        return None
