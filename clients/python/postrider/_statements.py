"""The SQL of docs/reference/sql-contracts.md, without any input or output.

Each operation is a generator that yields a statement with `?` placeholders and is sent its rows or thrown
its error, so that synchronous and asynchronous drivers share it.
"""

import hashlib
import json
import re
from collections.abc import Callable, Generator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any, Literal, NamedTuple, TypeVar

from ._database_errors import TWO_SETS
from ._errors import ContentConflict, Duration, Error, Fail, KeyReused, TransactionEnded, milliseconds
from ._event import JSON, Event, to_json

T = TypeVar("T")
Dialect = Literal["postgres", "mysql", "sqlite"]
Rows = list[tuple[Any, ...]]
Statement = tuple[str, tuple[object, ...]]
Steps = Generator[Statement, Rows, T]
StepKind = Literal["action", "undo", "question"]

MAX_DELAY_MS = 10 * 365 * 86_400_000
CONTROL_CHARACTER = re.compile(r"[\x00-\x1f\x7f]")
INSERT_IGNORE = "INSERT IGNORE"
"""Its result is the driver's row count. MySQL's row_count() is lost when a driver pings between two statements."""
EVENT_COLUMNS = "id, type, payload, payload_bytes, headers, aggregate_type, aggregate_id, content_type"
UNFINISHED_HASH = bytes(32)
UNFINISHED_CODE = "postrider:unfinished"
# PostgreSQL runs a held cursor's query at COMMIT. This one fails, so the transaction rolls back instead.
COMMIT_GUARD = ("DECLARE {} CURSOR WITH HOLD FOR"
                " SELECT current_setting('A handler must not commit the transaction that Postrider has given it')")


def check_names(**names: str | None) -> None:
    """MySQL's INSERT IGNORE would cut a long name instead of refusing it."""
    for what, name in names.items():
        if not isinstance(name, str | None):
            raise TypeError(f"{what} must be a string, not {type(name).__name__}.")
        if name is not None and (not 0 < len(name.encode()) <= 255 or CONTROL_CHARACTER.search(name)):
            raise ValueError(f"{what} must have 1 to 255 bytes and no control characters.")


class Due(NamedTuple):
    at: datetime | None = None
    delay_ms: int = 0

    @classmethod
    def of(cls, at: datetime | None, delay: Duration | None) -> "Due | None":
        if not isinstance(at, datetime | None):
            raise TypeError(f"`at` must be a datetime with a time zone, not {type(at).__name__}.")
        if at is not None and (delay is not None or at.utcoffset() is None):
            raise ValueError("Give either a delay or a datetime with a time zone.")
        if delay is not None and milliseconds(delay) > MAX_DELAY_MS:
            raise ValueError("delay can be at most 10 years.")
        return None if at is None and delay is None else cls(at, max(milliseconds(delay or 0), 0))

    def later(self, delay_ms: int) -> "Due":
        if self.at is None:
            return Due(None, self.delay_ms + delay_ms)
        start, delay = self.at.astimezone(timezone.utc), timedelta(milliseconds=delay_ms)
        return Due(min(start, datetime.max.replace(tzinfo=timezone.utc) - delay) + delay)

    def utc_text(self) -> str:
        assert self.at
        return self.at.astimezone(timezone.utc).replace(tzinfo=None).isoformat(timespec="microseconds")


class Receipt(NamedTuple):
    consumer: str
    source: str
    message_id: str
    content_hash: bytes


class Key(NamedTuple):
    scope: str
    key: str
    content_hash: bytes


class Reply(NamedTuple):
    answer: Literal["ok", "refused"]
    code: str = ""
    payload: str = "{}"


class Policy(NamedTuple):
    """The options that say how a job runs, with the names of their columns."""

    retry_delays: Sequence[int]
    timeout_ms: int
    timeout_limit_ms: int
    on_worker_death: str
    max_deaths: int
    serial_limit: int | None
    hooks: dict[str, str] | None
    is_basic: bool
    """True if `max_attempts` and `serial_key` imply all of this."""
    fairness_key: str | None = None
    expires_after_ms: int | None = None
    on_failed: str | None = None


@dataclass
class NewJob:
    event: Event
    queue: str
    due: Due | None
    unique_key: str | None
    serial_key: str | None
    priority: int
    max_attempts: int | None
    policy: Policy
    replace: bool = False
    jitter_percent: int = 0

    def headers(self) -> dict[str, str]:
        """The event's headers and the jitter, which is no part of the content that an idempotency key covers."""
        return {**self.event.headers, **({"postrider-retry-jitter": str(self.jitter_percent)}
                                         if self.jitter_percent else {})}


@dataclass
class Statements:
    dialect: Dialect
    tables: str
    """The schema and the prefix that precede each table's name."""
    updatable: Callable[[], set[str]] = set
    """Returns the tables that the connection has shown it may update."""

    def cast(self, postgres_type: str) -> str:
        """A placeholder for a string. Some drivers would otherwise demand an object of the column's type."""
        return f"CAST(CAST(? AS text) AS {postgres_type})" if self.dialect == "postgres" else "?"

    def time(self, due: Due | None) -> Statement:
        """An expression for a time. A delay counts from the database's clock."""
        if due is None:
            return "NULL", ()
        if due.at is not None:
            return self.cast("timestamptz"), (due.utc_text() + ("" if self.dialect == "mysql" else "Z"),)
        if self.dialect == "mysql":
            return "utc_timestamp(6) + INTERVAL ? MICROSECOND", (due.delay_ms * 1000,)
        seconds = (f"{due.delay_ms / 1000:.3f} seconds",)
        if self.dialect == "postgres":
            return f"clock_timestamp() + {self.cast('interval')}", seconds
        return "strftime('%Y-%m-%dT%H:%M:%f', 'now', ?) || '000Z'", seconds

    def time_text(self, expression: str) -> str:
        """Selects a time as a string for `time_of`, because drivers and ORMs convert times in different ways."""
        if self.dialect == "postgres":
            return f"""to_char({expression} AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS.US')"""
        return f"CAST({expression} AS CHAR)" if self.dialect == "mysql" else expression

    def earlier(self, column: str, delay_ms: int) -> str:
        """An expression for the column's time minus the delay."""
        if self.dialect == "sqlite":
            return f"strftime('%Y-%m-%dT%H:%M:%f', {column}, '-{delay_ms / 1000:.3f} seconds') || '000Z'"
        return f"{column} - INTERVAL " + (f"{delay_ms * 1000} MICROSECOND" if self.dialect == "mysql"
                                          else f"'{delay_ms / 1000:.3f} seconds'")

    def insert_if_absent(self, target: str, values: tuple[object, ...]) -> Steps[bool]:
        """Waits for an open transaction that has inserted the same key."""
        if self.dialect != "mysql":
            return bool((yield f"INSERT INTO {self.tables}{target} ON CONFLICT DO NOTHING RETURNING 1", values))
        return bool((yield f"{INSERT_IGNORE} INTO {self.tables}{target}", values) == [(1,)])

    def select_latest(self, sql: str, values: tuple[object, ...]) -> Steps[tuple[Any, ...]]:
        """Reads the row that prevented an insert. On MySQL it may be newer than the transaction's snapshot."""
        rows = yield sql + (" LOCK IN SHARE MODE" if self.dialect == "mysql" else ""), values
        if not rows:
            raise Error("A row disappeared while it was in use. Roll back and repeat the transaction.")
        return rows[0]

    def key_row(self, key: Key, event_id: str) -> Statement:
        return (f"outbox_keys (scope, {self.key_column}, content_hash, event_id)"
                f" VALUES (?, ?, ?, {self.cast('uuid')})", (*key, event_id))

    @property
    def job_by_id(self) -> str:
        """The table for an UPDATE of one job. Through the index of states, InnoDB would lock out other jobs."""
        return f"{self.tables}outbox_deliveries" + " FORCE INDEX (PRIMARY)" * (self.dialect == "mysql")

    @property
    def key_column(self) -> str:
        return "`key`" if self.dialect == "mysql" else "key"

    @property
    def may_add_work(self) -> str:
        """A condition for PostgreSQL. It fails its statement if the search path puts a tenant's copy of the tables
        before those in `public`, where workers look by default."""
        if "." in self.tables:
            return "true"
        events = f"{self.tables}outbox_events"
        return ("CASE WHEN NOT 'public' = ANY (current_schemas(false)) THEN true"
                f" WHEN to_regclass('{events}') <> to_regclass('public.{events}')"
                f" THEN current_setting('{TWO_SETS}') = '' ELSE true END")

    def with_key(self, key: Key | None, event_id: str, sql: str, values: tuple[object, ...],
                 suffix: str = "") -> Statement:
        """Makes one PostgreSQL statement, which inserts the key and runs `sql` only if the key is new."""
        if key is None:
            return f"{sql} WHERE {self.may_add_work}", values
        target, key_values = self.key_row(key, event_id)
        return (f"WITH claimed AS (INSERT INTO {self.tables}{target} ON CONFLICT DO NOTHING RETURNING 1)"
                f" {sql} WHERE EXISTS (SELECT FROM claimed) AND {self.may_add_work}{suffix}", (*key_values, *values))

    def earlier_event(self, key: Key) -> Steps[str]:
        """Returns the id that an earlier call has stored under the key."""
        earlier, stored_hash = yield from self.select_latest(
            f"SELECT event_id, content_hash FROM {self.tables}outbox_keys WHERE scope = ? AND {self.key_column} = ?",
            key[:2])
        if bytes(stored_hash) != key.content_hash:
            raise KeyReused("The idempotency key was used before for different content. Use a new key.")
        return text_of(earlier)

    def earlier_job(self, key: Key) -> Steps[str]:
        earlier = yield from self.earlier_event(key)
        rows = yield (f"SELECT d.id FROM {self.tables}outbox_deliveries AS d JOIN {self.tables}outbox_events AS e"
                      f" ON e.seq = d.event_seq WHERE e.id = {self.cast('uuid')} ORDER BY d.generation", (earlier,))
        return text_of(rows[0][0]) if rows else earlier

    def all_or_nothing(self, steps: Steps[T], savepoint: str = "postrider_write") -> Steps[T]:
        """On MySQL and SQLite an error undoes only its own statement, and the application may still commit."""
        yield f"SAVEPOINT {savepoint}", ()
        try:
            result = yield from steps
        except Exception:
            with suppress(Exception):  # A deadlock has rolled back everything.
                yield f"ROLLBACK TO SAVEPOINT {savepoint}", ()
                yield f"RELEASE SAVEPOINT {savepoint}", ()
            raise
        if self.dialect != "mysql":  # There the next savepoint of this name replaces it.
            yield f"RELEASE SAVEPOINT {savepoint}", ()
        return result

    def emit(self, event: Event, version: int | None = None, due: Due | None = None,
             key: Key | None = None) -> Steps[str]:
        if self.dialect == "postgres" and key is None and due is None and event.content_type == JSON:
            # With its last argument, the function checks the search path as `may_add_work` does.
            yield (f"SELECT {self.tables}postrider_emit(CAST(? AS uuid), ?, ?, ?, CAST(? AS bigint), ?, ?,"
                   f" {'.' not in self.tables})",
                   (event.id, event.type, *(event.aggregate or (None, None)), version, event.body.decode(),
                    headers_column(event)))
            return event.id
        insert = self.event_insert(event, version, due)
        if self.dialect == "postgres":
            rows = yield self.with_key(key, event.id, *insert, suffix=" RETURNING 1")
            return event.id if rows or not key else (yield from self.earlier_event(key))
        steps = self.emit_in_steps(event, insert, key)
        return (yield from self.all_or_nothing(steps) if key else steps)

    def emit_in_steps(self, event: Event, insert: Statement, key: Key | None) -> Steps[str]:
        if key and not (yield from self.insert_if_absent(*self.key_row(key, event.id))):
            return (yield from self.earlier_event(key))
        if event.aggregate and self.dialect == "mysql":
            # MariaDB skips this comment, because its insert trigger takes the lock.
            digest = hashlib.sha256("/".join(event.aggregate).encode()).hexdigest()[:32]
            yield (f"/*!80000 INSERT INTO {self.tables}outbox_aggregates (aggregate_hash) VALUES (x'{digest}')"
                   " ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash */"), ()
        yield insert
        return event.id

    def event_insert(self, event: Event, version: int | None, due: Due | None) -> Statement:
        lock, lock_values = "", list[str]()
        if event.aggregate and self.dialect == "postgres":
            lock = f" FROM {self.tables}outbox_lock_aggregate(hashtext(?))"
            lock_values.append("/".join(event.aggregate))
        column, payload = payload_column(event)
        time, time_values = self.time(due)
        return (f"INSERT INTO {self.tables}outbox_events (id, type, aggregate_type, aggregate_id, aggregate_version,"
                f" content_type, headers, {column}, available_at)"
                f" SELECT {self.cast('uuid')}, ?, ?, ?, ?, ?, ?, ?, {time}{lock}",
                (event.id, event.type, *(event.aggregate or (None, None)), version, event.content_type,
                 headers_column(event), payload, *time_values, *lock_values))

    def enqueue(self, job: NewJob, key: Key | None) -> Steps[str]:
        """Only PostgreSQL takes a unique key here."""
        if self.dialect != "postgres":
            return (yield from self.all_or_nothing(self.enqueue_in_steps(job, key)))
        event = job.event
        time, time_values = self.time(job.due)
        rows = yield self.with_key(
            key, event.id,
            f"SELECT {self.tables}postrider_enqueue(?, ?, ?, {time}, ?, ?, CAST(? AS integer), CAST(? AS integer),"
            f" {self.cast('jsonb')}, {self.cast('uuid')})",
            (job.queue, event.type, event.body.decode(), *time_values, job.unique_key, job.serial_key, job.priority,
             job.max_attempts, headers_column(event), event.id))
        return text_of(rows[0][0]) if rows or not key else (yield from self.earlier_job(key))

    def enqueue_in_steps(self, job: NewJob, key: Key | None) -> Steps[str]:
        event = job.event
        if key and not (yield from self.insert_if_absent(*self.key_row(key, event.id))):
            return (yield from self.earlier_job(key))
        yield self.events_insert([event], "routed_at", Due())
        target, values = self.jobs_target(job, [event.id])
        yield f"INSERT INTO {self.tables}{target}", values
        return event.id

    def events_insert(self, events: Sequence[Event], time_column: str, due: Due | None) -> Statement:
        """On MySQL and SQLite, inserts JSON events."""
        time, time_values = self.time(due)
        shared = headers_column(events[0])
        return (f"INSERT INTO {self.tables}outbox_events (id, type, aggregate_type, aggregate_id, headers, payload,"
                f" {time_column}) VALUES " + ", ".join([f"(?, ?, ?, ?, ?, ?, {time})"] * len(events)),
                tuple(value for event in events for value in (
                    event.id, event.type, *(event.aggregate or (None, None)),
                    shared if event.headers is events[0].headers else headers_column(event), event.body.decode(),
                    *time_values)))

    def jobs_target(self, job: NewJob, event_ids: Sequence[str],
                    identity: Statement = ("id, '@enqueue', type", ())) -> Statement:
        """The rest of an INSERT that gives each of the events a job. `identity` selects its id, route and name."""
        policy, (time, time_values) = job.policy, self.time(job.due or Due())
        expiry, expiry_values = self.time(
            None if policy.expires_after_ms is None else (job.due or Due()).later(policy.expires_after_ms))
        slot_column, slot = (", slot", ", 0") if self.dialect == "postgres" else ("", "")
        on_failed = policy.on_failed or ("halt" if policy.serial_limit == 1 else "skip")
        # A scan would lock other events.
        hint = f" FORCE INDEX ({self.tables.rpartition('.')[2]}outbox_events_id_key)" * (
            self.dialect == "mysql" and len(event_ids) > 1)
        return ("outbox_deliveries (id, route, job, event_seq, event_id, status, kind, transport, on_failed, queue,"
                " priority, unique_key, serial_key, retry_delays, timeout_ms, timeout_limit_ms, on_worker_death,"
                f" max_deaths, serial_limit, hooks, fairness_key, available_at, expires_at{slot_column})"
                f" SELECT {identity[0]}, seq, id, 'pending', 'job', 'database', '{on_failed}',"
                f" ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, {time}, {expiry}{slot} FROM {self.tables}outbox_events{hint}"
                f" WHERE id IN ({', '.join([self.cast('uuid')] * len(event_ids))})",
                (*identity[1], job.queue, job.priority, job.unique_key, job.serial_key, to_json(policy.retry_delays),
                 policy.timeout_ms, policy.timeout_limit_ms, policy.on_worker_death, policy.max_deaths,
                 policy.serial_limit, policy.hooks and to_json(policy.hooks), policy.fairness_key, *time_values,
                 *expiry_values, *event_ids))

    def claim(self, receipt: Receipt, as_unfinished: bool = False) -> Steps[bool]:
        check_names(consumer=receipt.consumer, source=receipt.source, message_id=receipt.message_id)
        if (yield from self.insert_if_absent(
                "inbox_receipts (consumer, source, message_id, content_hash) VALUES (?, ?, ?, ?)",
                receipt._replace(content_hash=UNFINISHED_HASH) if as_unfinished else receipt)):
            return True
        yield from self.require_duplicate(receipt)
        return False

    def claim_all(self, receipts: Sequence[Receipt]) -> Steps[int]:
        """Returns how many of the receipts are new."""
        if self.dialect != "postgres":  # There a handler could commit the receipts of messages that have not run.
            raise Error("Messages share a transaction only on PostgreSQL.")
        rows = yield (f"INSERT INTO {self.tables}inbox_receipts (consumer, source, message_id, content_hash) VALUES"
                      f" {', '.join(['(?, ?, ?, ?)'] * len(receipts))} ON CONFLICT DO NOTHING RETURNING 1",
                      tuple(value for receipt in receipts for value in receipt))
        return len(rows)

    def receipts_insert(self, receipts: Sequence[Receipt]) -> str:
        """A statement for PostgreSQL without placeholders. Its values are hexadecimal, so they need no quoting."""
        rows = []
        for receipt in receipts:
            check_names(consumer=receipt.consumer, source=receipt.source, message_id=receipt.message_id)
            names = (f"convert_from(decode('{name.encode().hex()}', 'hex'), 'UTF8')" for name in receipt[:3])
            rows.append(f"({', '.join(names)}, decode('{receipt.content_hash.hex()}', 'hex'))")
        return (f"INSERT INTO {self.tables}inbox_receipts (consumer, source, message_id, content_hash)"
                f" VALUES {', '.join(rows)} ON CONFLICT DO NOTHING")

    def require_duplicate(self, receipt: Receipt) -> Steps[None]:
        """Fails unless the row that has prevented the receipt's insert stands for the same, finished work."""
        stored_hash, = yield from self.select_latest(
            f"SELECT content_hash FROM {self.tables}inbox_receipts"
            " WHERE consumer = ? AND source = ? AND message_id = ?", receipt[:3])
        if bytes(stored_hash) == UNFINISHED_HASH:
            raise partly_committed("delete its row in inbox_receipts")
        if bytes(stored_hash) != receipt.content_hash:
            raise ContentConflict("A message with this id was processed before with different content.")

    def has_receipt(self, receipt: Receipt) -> Steps[bool]:
        return bool((yield f"SELECT 1 FROM {self.tables}inbox_receipts"
                     " WHERE consumer = ? AND source = ? AND message_id = ?", receipt[:3]))

    def store_hash(self, receipt: Receipt, content_hash: bytes) -> Steps[None]:
        yield (f"UPDATE {self.tables}inbox_receipts SET content_hash = ?"
               " WHERE consumer = ? AND source = ? AND message_id = ?", (content_hash, *receipt[:3]))

    def guard(self, name: str) -> Steps[None]:
        """Precedes a handler. On PostgreSQL it also makes every commit fail until `unguard`."""
        yield (COMMIT_GUARD if self.dialect == "postgres" else "SAVEPOINT {}").format(name), ()

    def unguard(self, name: str) -> Steps[None]:
        """Fails unless the transaction is still the one in which `guard` ran."""
        try:
            yield f"{'CLOSE' if self.dialect == 'postgres' else 'RELEASE SAVEPOINT'} {name}", ()
        except Exception as error:
            raise transaction_ended() from error

    def lock_barrier(self, step: tuple[str, str]) -> Steps[tuple[str, int, str, str]]:
        now, now_values = self.time(Due())
        keep = "ON DUPLICATE KEY UPDATE step = step" if self.dialect == "mysql" else "ON CONFLICT DO NOTHING"
        yield (f"INSERT INTO {self.tables}saga_barrier (saga_id, step, state, round_no, code, reply, created_at)"
               f" VALUES (?, ?, 'open', 0, '', '', {now}) {keep}", (*step, *now_values))
        [(state, round_no, code, reply)] = yield (
            f"SELECT state, round_no, code, reply FROM {self.tables}saga_barrier WHERE saga_id = ? AND step = ?"
            + ("" if self.dialect == "sqlite" else " FOR UPDATE"), step)
        if text_of(code) == UNFINISHED_CODE:
            raise partly_committed("set code = '' in its row of saga_barrier")
        return text_of(state), round_no, text_of(code), text_of(reply)

    def mark_barrier(self, step: tuple[str, str]) -> Steps[None]:
        """Marks the step as unfinished until `update_barrier`, in case that its handler commits."""
        if self.dialect != "postgres":
            yield (f"UPDATE {self.tables}saga_barrier SET code = ? WHERE saga_id = ? AND step = ?",
                   (UNFINISHED_CODE, *step))

    def update_barrier(self, step: tuple[str, str], state: str, round_no: int, reply: Reply) -> Steps[None]:
        yield (f"UPDATE {self.tables}saga_barrier SET state = ?, round_no = ?, code = ?, reply = ?"
               " WHERE saga_id = ? AND step = ?", (state, round_no, reply.code, reply.payload, *step))


def transaction_ended() -> TransactionEnded:
    return TransactionEnded("The transaction has ended or failed while the handler ran. A handler must not catch a"
                            " database error outside of a savepoint, or run COMMIT, ROLLBACK or, on MySQL, DDL.")


def partly_committed(repair: str) -> Fail:
    return Fail("partly_committed",
                f"An earlier attempt committed in the middle of its handler. Check its work, {repair}, and retry.")


def text_of(value: object) -> str:
    return value.decode() if isinstance(value, bytes | bytearray) else str(value)


def time_of(value: object) -> datetime:
    return datetime.fromisoformat(text_of(value).removesuffix("Z")).replace(tzinfo=timezone.utc)


def event_of(row: Sequence[Any]) -> Event:
    """Reads the EVENT_COLUMNS."""
    event_id, event_type, text, binary, headers, kind, key, content_type = row
    body = text.encode() if isinstance(text, str) else bytes(text or binary or b"")
    return Event(text_of(event_id), event_type, body, json.loads(headers or "{}"), (kind, key) if kind else None,
                 content_type)


def headers_column(event: Event) -> str | None:
    return to_json(event.headers) if event.headers else None


def payload_column(event: Event) -> tuple[str, str | bytes]:
    if event.content_type == JSON:
        return "payload", event.body.decode()
    return "payload_bytes", event.body
