"""The worker's side of the job tables for `run_jobs`, by docs/internals/job-contracts.md."""

import base64
import json
import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, Literal, NamedTuple

from ._attempt import Frame, Handler
from ._calls import done, result_of
from ._errors import Duration, Error, Fail
from ._event import Event, new_id
from ._job_rows import Status, first_id
from ._made_up import MadeUpAttempt, handler_of
from ._policy import DAY_MS, duration_ms, whole_number
from ._statements import EVENT_COLUMNS, Due, Statements, Steps, event_of, text_of, time_of
from ._stores import Scope, chosen_scope
from ._subscribers import route_events
from ._worker import Worker

MAX_SNOOZES = 1000
DROPPED_RESULTS = {"result_not_json": "the result is not JSON, or was lost in a crash",
                   "result_too_large": "the result exceeds 256 KiB, so it was dropped"}
EXPIRED = "no attempt could start before the expiry time"
MILLISECOND = timedelta(milliseconds=1)

time_shifts: list[Callable[[Statements, int], Steps[None]]] = []
"""Further operations that move stored times back by a number of milliseconds when a test moves time on."""


@dataclass(frozen=True)
class JobRun:
    """One attempt that `run_jobs` has made."""

    id: str
    name: str
    attempt: int
    outcome: Literal["done", "retry", "fail", "snooze", "cancelled"]
    """What the handler has done. An unexpected exception is "retry"."""
    status: Status
    """The status of the job after the attempt."""
    result: Any = None
    """The stored result, after it has been through JSON."""
    error: BaseException | None = None
    """What the handler has raised."""
    payload: Any = None
    result_dropped: bool = False
    """Whether the job has completed without storing what its handler returned."""


class Row(NamedTuple):
    """The columns of outbox_deliveries that an attempt needs."""

    job_id: str
    """The id of the job's first row, which differs from `id` after an operator's retry."""
    id: Any
    job: str
    queue: str
    attempts: int
    snoozes: int
    retry_delays: str
    timeout_ms: int
    serial_key: str | None
    checkpoint: Any


@dataclass
class Started:
    row: Row
    attempt: MadeUpAttempt[Any]
    handler: Handler
    value: object = None
    error: BaseException | None = None

    @contextmanager
    def catching(self) -> Iterator[None]:
        """Lets KeyboardInterrupt and pytest's own outcomes through."""
        try:
            yield
        except (Exception, SystemExit) as error:
            self.error = error


@dataclass
class Verdict:
    outcome: Literal["done", "retry", "fail", "snooze", "cancelled"]
    code: str = ""
    detail: str = ""
    delay_ms: int = 0

    @property
    def status(self) -> Status:
        final: dict[str, Status] = {"done": "completed", "fail": "failed", "cancelled": "cancelled"}
        return final.get(self.outcome, "pending")


@dataclass
class Wait:
    """A retry falls due by the test's clock alone, so that a slow machine makes no more attempts than a fast one."""

    left_ms: float
    due: datetime


class LocalQueue:
    def __init__(self, worker: Worker, db: object, advance: Duration, queues: Sequence[str] | None,
                 max_runs: int) -> None:
        self.worker, self.db, self.left_ms = worker, db, duration_ms("advance", advance, 0, 3650)
        self.queues = None if queues is None else [queues] if isinstance(queues, str) else list(queues)
        if self.queues is not None and not (self.queues and all(isinstance(name, str) for name in self.queues)):
            raise ValueError("queues must be a list of one or more names, or None for all queues.")
        self.max_runs = whole_number("max_runs", max_runs, 1, 10**9)
        self.runs: list[JobRun] = []
        self.waits: dict[str, Wait] = {}
        self.routed_seq = 0

    def start_next(self, sql: Statements) -> Steps[Started | None]:
        self.routed_seq = yield from route_events(sql, self.worker._subscribed(), self.routed_seq)
        while not (row := (yield from self._next_due(sql))):
            if not self.left_ms:
                return None
            yield from self._move_time(sql)
        if len(self.runs) == self.max_runs:
            raise Error(f"Jobs are still due after {self.max_runs} attempts, such as {row.job!r}. If they do not"
                        " enqueue each other without end, raise max_runs.")
        [(created_at, *columns)] = yield (
            f"SELECT {sql.time_text('created_at')}, {EVENT_COLUMNS} FROM {sql.tables}outbox_events WHERE seq ="
            f" (SELECT event_seq FROM {sql.tables}outbox_deliveries WHERE id = {sql.cast('uuid')})", (row.id,))
        attempt = MadeUpAttempt[Any](_run_frame(row, event_of(columns), text_of(created_at)))
        attempt._test_connection = self.db
        if scope := chosen_scope():
            attempt.store, attempt._scope = scope.store, Scope(scope.store, None)
        started = Started(row, attempt, handler_of(self.worker, attempt))
        yield from self._dispatch(sql, started)
        return started

    def _next_due(self, sql: Statements) -> Steps[Row | None]:
        now, now_values = sql.time(Due())
        yield from _update_expiring(sql, f"finished_at = {now}, failure_code = 'expired', failure_detail = '{EXPIRED}',"
                                    " status = 'cancelled'", f"<= {now}", now_values * 2)
        chosen = f" AND queue IN ({', '.join('?' * len(self.queues))})" if self.queues else ""
        rows = yield (
            f"SELECT {sql.time_text('available_at')}, {first_id(sql)} AS job_id, {', '.join(Row._fields[1:])}"
            f" FROM {sql.tables}outbox_deliveries AS d"
            f" WHERE kind = 'job' AND status = 'pending' AND available_at <= {now}{chosen}"
            f" AND (serial_key IS NULL OR serial_limit > (SELECT count(*) FROM {sql.tables}outbox_deliveries AS o"
            " WHERE o.queue = d.queue AND o.serial_key = d.serial_key AND (o.status = 'dispatched'"
            " OR (o.status = 'pending' AND (o.event_seq, o.id) < (d.event_seq, d.id)))))"
            f" AND NOT EXISTS (SELECT 1 FROM {sql.tables}outbox_deliveries AS h WHERE h.queue = d.queue"
            " AND h.serial_key = d.serial_key AND h.event_seq < d.event_seq AND h.status = 'failed' AND h.current"
            " AND h.on_failed = 'halt')"
            f" ORDER BY priority, available_at, event_seq, id LIMIT {len(self.waits) + 1}",
            (*now_values, *(self.queues or ())))
        for due, job_id, row_id, *columns in rows:
            wait = self.waits.get(text_of(row_id))
            if not wait or time_of(due) < wait.due - MILLISECOND:  # A handler may have rescheduled it.
                return Row(text_of(job_id), text_of(row_id), *columns)
        return None

    def _move_time(self, sql: Statements) -> Steps[None]:
        """Goes to the next time at which a job falls due, or to the end."""
        now, now_values = sql.time(Due())
        waiting = "WHERE kind = 'job' AND status = 'pending'"
        [(start,)] = yield f"SELECT {sql.time_text(f'({now})')}", now_values
        after, after_values = sql.time(Due(time_of(start)))
        [(first,)] = yield (f"SELECT {sql.time_text('min(available_at)')} FROM {sql.tables}outbox_deliveries"
                            f" {waiting} AND available_at > {after}", after_values)
        if (yield from self._next_due(sql)):  # It has fallen due since the last query.
            return
        gaps = [(time_of(first) - time_of(start)) // MILLISECOND + 1] if first else []
        step = int(min([self.left_ms, *gaps, *(wait.left_ms for wait in self.waits.values())]))
        yield (f"UPDATE {sql.tables}outbox_deliveries SET available_at = {sql.earlier('available_at', step)}"
               f" {waiting}", ())
        yield from _update_expiring(sql, f"expires_at = {sql.earlier('expires_at', step)}", "IS NOT NULL", ())
        for shift in time_shifts:
            yield from shift(sql, step)
        self.left_ms -= step
        self.waits = {job_id: Wait(wait.left_ms - step, wait.due - step * MILLISECOND)
                      for job_id, wait in self.waits.items() if wait.left_ms > step}

    def _dispatch(self, sql: Statements, started: Started) -> Steps[None]:
        row, slot = started.row, None
        if row.serial_key is not None:
            taken = yield (f"SELECT serial_slot FROM {sql.tables}outbox_deliveries WHERE queue = ?"
                           " AND serial_key = ? AND serial_slot IS NOT NULL", (row.queue, row.serial_key))
            slot = min(set(range(len(taken) + 1)) - {each for each, in taken})
        now, now_values = sql.time(Due())
        deadline, deadline_values = sql.time(Due(None, row.timeout_ms))
        yield (f"UPDATE {sql.tables}outbox_deliveries SET status = 'dispatched', dispatch_id = {sql.cast('uuid')},"
               f" dispatched_at = {now}, delivery_timeout_at = {deadline}, serial_slot = ?"
               f" WHERE id = {sql.cast('uuid')}",
               (started.attempt._run["dispatch_id"], *now_values, *deadline_values, slot, row.id))

    def finish(self, sql: Statements, started: Started) -> Steps[JobRun]:
        row, attempt = started.row, started.attempt
        result = result_of(started.error, attempt) if started.error else done(started.value, attempt)
        [(is_cancelled,)] = yield (f"SELECT cancel_requested_at IS NOT NULL FROM {sql.tables}outbox_deliveries"
                                   f" WHERE id = {sql.cast('uuid')}", (row.id,))
        verdict = _judge(row, result, bool(is_cancelled))
        yield from self._record(sql, started, verdict)
        if stored := result.get("result"):
            yield (f"INSERT INTO {sql.tables}outbox_job_results (delivery_id, result) VALUES ({sql.cast('uuid')}, ?)",
                   (row.id, stored))
        self.runs.append(JobRun(row.job_id, row.job, attempt.number, result["outcome"], verdict.status,
                                stored and json.loads(stored), started.error, _payload_of(attempt),
                                verdict.outcome == "done" and bool(verdict.code)))
        return self.runs[-1]

    def _record(self, sql: Statements, started: Started, verdict: Verdict) -> Steps[None]:
        row, progress = started.row, {name: value for each in started.attempt.updates for name, value in each.items()}
        status = verdict.status
        columns: dict[str, object] = {
            "status": status, "failure_code": verdict.code, "failure_detail": verdict.detail,
            "attempts": row.attempts + (verdict.outcome in ("retry", "fail")),
            "snoozes": row.snoozes + (verdict.outcome == "snooze"),
            **{name: progress[name] for name in ("percent", "note") if name in progress},
            **({"checkpoint": progress["checkpoint"].encode()} if "checkpoint" in progress else {})}
        time, time_values = sql.time(Due(None, verdict.delay_ms))
        times = f"dispatched_at = NULL, available_at = {time}" if status == "pending" else f"finished_at = {time}"
        yield (f"UPDATE {sql.tables}outbox_deliveries SET {', '.join(f'{name} = ?' for name in columns)}, {times},"
               f" serial_slot = NULL, delivery_timeout_at = NULL WHERE id = {sql.cast('uuid')}",
               (*columns.values(), *time_values, row.id))
        self.waits.pop(row.id, None)
        if status == "pending":
            [(due,)] = yield (f"SELECT {sql.time_text('available_at')} FROM {sql.tables}outbox_deliveries"
                              f" WHERE id = {sql.cast('uuid')}", (row.id,))
            self.waits[row.id] = Wait(verdict.delay_ms, time_of(due))


def _update_expiring(sql: Statements, changes: str, condition: str, values: tuple[object, ...]) -> Steps[None]:
    yield (f"UPDATE {sql.tables}outbox_deliveries SET {changes} WHERE status = 'pending' AND expires_at {condition}",
           values)


def _run_frame(row: Row, event: Event, created_at: str) -> Frame:
    kind, key = event.aggregate or (None, None)
    return {"job": row.job, "queue": row.queue, "delivery_id": row.job_id, "dispatch_id": new_id(),
            "attempt": row.attempts + 1, "last_attempt": row.attempts >= len(json.loads(row.retry_delays)),
            "timeout_ms": row.timeout_ms, "checkpoint": bytes(row.checkpoint).decode() if row.checkpoint else None,
            "event": {"id": event.id, "type": event.type, "headers": event.headers, "content_type": event.content_type,
                      "aggregate_type": kind, "aggregate_id": key, "created_at": created_at,
                      "payload_base64": base64.b64encode(event.body).decode()}}


def _payload_of(attempt: MadeUpAttempt[Any]) -> object:
    try:
        return attempt.payload
    except ValueError:
        return attempt.body


def _judge(row: Row, result: Frame, is_cancelled: bool) -> Verdict:
    if result["outcome"] == "done":
        return Verdict("done", result.get("code", ""), DROPPED_RESULTS.get(result.get("code", ""), ""))
    if is_cancelled:
        return Verdict("cancelled", "cancelled")
    if result["outcome"] == "snooze" and row.snoozes >= MAX_SNOOZES:
        result = Fail("snoozed_too_often", f"{row.snoozes} times; use retry, or longer delays").result
    code, detail = result.get("code") or "", result.get("detail") or ""
    if not re.fullmatch(r"[a-zA-Z0-9_-]{0,64}", code):
        code, detail = "handler_error", f"{code}: {detail}" if detail else code
    code, detail = code.lower().replace("-", "_"), detail.encode(errors="replace")[:200].decode(errors="ignore")
    delays, own = json.loads(row.retry_delays), result.get("delay_ms")
    own = None if own is None else max(1, min(own, 30 * DAY_MS))
    if result["outcome"] == "snooze":
        return Verdict("snooze", code, detail, own or 1)
    if result["outcome"] == "cancelled":
        code, detail = "cancelled_unasked", "the handler stopped although nobody had asked it to"
    if result["outcome"] == "fail" or row.attempts >= len(delays):
        return Verdict("fail", code or "handler_error", detail)
    return Verdict("retry", code or "handler_error", detail, own or delays[row.attempts])
