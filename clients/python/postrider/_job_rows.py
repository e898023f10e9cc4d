"""Reads, cancels and reschedules a job, by docs/reference/job-contracts.md."""

import json
import math
import time
import uuid
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime
from typing import TYPE_CHECKING, Any, Literal, cast

from ._errors import Duration, Error, ResultNotStored
from ._policy import duration_ms
from ._statements import Due, Statements, Steps, text_of, time_of

Status = Literal["pending", "dispatched", "completed", "failed", "discarded", "cancelled"]
OPEN = ("pending", "dispatched")
DROPPED_RESULTS = {"result_too_large": "it has more than 256 KiB",
                   "result_not_json": "it is not JSON, or was lost in a crash after the commit of `inbox`",
                   "result_not_stored": "the database lacks a migration or a privilege"}


@dataclass(frozen=True)
class JobInfo:
    """The state of a job. After `postrider dead retry`, it is that of the new job, which has another id."""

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
    times = ", ".join(map(sql.time_text, ("e.created_at", "d.available_at", "d.dispatched_at", "d.finished_at")))
    rows = yield (
        f"SELECT d.id, d.job, d.queue, d.status, d.attempts, d.priority, d.failure_code, d.failure_detail, {times},"
        f" e.payload, r.result FROM {sql.tables}outbox_deliveries AS asked"
        f" JOIN {sql.tables}outbox_deliveries AS d ON d.event_seq = asked.event_seq AND d.route = asked.route"
        f" JOIN {sql.tables}outbox_events AS e ON e.seq = d.event_seq"
        f" LEFT JOIN {sql.tables}outbox_job_results AS r ON r.delivery_id = d.id"
        f" WHERE asked.id = {sql.cast('uuid')} AND asked.kind = 'job' ORDER BY d.generation DESC LIMIT 1", (job_id,))
    if not rows:
        return None
    found, name, queue, status, attempts, priority, code, detail, created, due, started, finished, *texts = rows[0]
    return JobInfo(text_of(found), text_of(name), text_of(queue), cast(Status, text_of(status)), attempts, priority,
                   text_of(code) or None, text_of(detail) or None, time_of(created), time_of(due),
                   started and time_of(started), finished and time_of(finished), _parsed(texts[0]), _parsed(texts[1]))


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
    """Returns False unless the job is in one of the states. MySQL's row count leaves out an unchanged row."""
    if sql.dialect == "mysql" and (yield from _locked_status(sql, job_id)) not in states:
        return False
    rows = yield (f"UPDATE {sql.tables}outbox_deliveries SET {changes} WHERE id = {sql.cast('uuid')} AND kind = 'job'"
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
