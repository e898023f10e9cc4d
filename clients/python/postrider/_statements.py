"""The SQL of docs/reference/sql-contracts.md, without any input or output.

Each operation is a generator that yields a statement with `?` placeholders and is sent its rows, so
that synchronous and asynchronous drivers share it.
"""

import hashlib
import re
from collections.abc import Generator
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any, Literal, NamedTuple, TypeVar

from ._errors import ContentConflict, Duration, Error, KeyReused, milliseconds
from ._event import JSON, Event, to_json

T = TypeVar("T")
Dialect = Literal["postgres", "mysql", "sqlite"]
Rows = list[tuple[Any, ...]]
Statement = tuple[str, tuple[object, ...]]
Steps = Generator[Statement, Rows, T]
StepKind = Literal["action", "undo", "question"]

RETRY_DELAYS_MS = (1000, 5000, 30_000, 120_000, 600_000)
MAX_DELAY_MS = 10 * 365 * 86_400_000
CONTROL_CHARACTER = re.compile(r"[\x00-\x1f\x7f]")


def check_names(**names: str | None) -> None:
    """MySQL's INSERT IGNORE would cut a long name instead of refusing it."""
    for what, name in names.items():
        if name is not None and (not 0 < len(name.encode()) <= 255 or CONTROL_CHARACTER.search(name)):
            raise ValueError(f"{what} must have 1 to 255 bytes and no control characters.")


class Due(NamedTuple):
    at: datetime | None = None
    delay_ms: int = 0

    @classmethod
    def of(cls, at: datetime | None, delay: Duration | None) -> "Due | None":
        if at is not None and (delay is not None or at.utcoffset() is None):
            raise ValueError("Give either a delay or a datetime with a time zone.")
        if delay is not None and not 0 <= milliseconds(delay) <= MAX_DELAY_MS:
            raise ValueError("delay must be between 0 and 10 years.")
        return None if at is None and delay is None else cls(at, milliseconds(delay or 0))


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


@dataclass
class NewJob:
    event: Event
    queue: str
    due: Due | None
    unique_key: str | None
    serial_key: str | None
    priority: int
    max_attempts: int | None


@dataclass
class Statements:
    dialect: Dialect
    tables: str
    """The schema and the prefix that precede each table's name."""

    def cast(self, postgres_type: str) -> str:
        """A placeholder for a string. Some drivers would otherwise demand an object of the column's type."""
        return f"CAST(CAST(? AS text) AS {postgres_type})" if self.dialect == "postgres" else "?"

    def time(self, due: Due | None) -> Statement:
        """An expression for a time. A delay counts from the database's clock."""
        if due is None:
            return "NULL", ()
        if due.at is not None:
            text = due.at.astimezone(timezone.utc).replace(tzinfo=None).isoformat(timespec="microseconds")
            return self.cast("timestamptz"), (text if self.dialect == "mysql" else text + "Z",)
        if self.dialect == "mysql":
            return "utc_timestamp(6) + INTERVAL ? MICROSECOND", (due.delay_ms * 1000,)
        seconds = (f"{due.delay_ms / 1000:.3f} seconds",)
        if self.dialect == "postgres":
            return f"clock_timestamp() + {self.cast('interval')}", seconds
        return "strftime('%Y-%m-%dT%H:%M:%f', 'now', ?) || '000Z'", seconds

    def insert_if_absent(self, target: str, values: tuple[object, ...]) -> Steps[bool]:
        """Waits for an open transaction that has inserted the same key."""
        if self.dialect != "mysql":
            return bool((yield f"INSERT INTO {self.tables}{target} ON CONFLICT DO NOTHING RETURNING 1", values))
        yield f"INSERT IGNORE INTO {self.tables}{target}", values
        return int((yield "SELECT row_count()", ())[0][0]) == 1

    def select_latest(self, sql: str, values: tuple[object, ...]) -> Steps[tuple[Any, ...]]:
        """Reads the row that prevented an insert. On MySQL it may be newer than the transaction's snapshot."""
        rows = yield sql + (" LOCK IN SHARE MODE" if self.dialect == "mysql" else ""), values
        if not rows:
            raise Error("A row disappeared while it was in use. Roll back and repeat the transaction.")
        return rows[0]

    def claim_key(self, key: Key | None, event_id: str) -> Steps[str | None]:
        """Returns the id that an earlier call has stored under the key."""
        if key is None:
            return None
        column = "`key`" if self.dialect == "mysql" else "key"
        if (yield from self.insert_if_absent(
                f"outbox_keys (scope, {column}, content_hash, event_id) VALUES (?, ?, ?, {self.cast('uuid')})",
                (*key, event_id))):
            return None
        earlier, stored_hash = yield from self.select_latest(
            f"SELECT event_id, content_hash FROM {self.tables}outbox_keys WHERE scope = ? AND {column} = ?", key[:2])
        if bytes(stored_hash) != key.content_hash:
            raise KeyReused("The idempotency key was used before for different content. Use a new key.")
        return text_of(earlier)

    def emit(self, event: Event, version: int | None = None, due: Due | None = None,
             key: Key | None = None) -> Steps[str]:
        if earlier := (yield from self.claim_key(key, event.id)):
            return earlier
        lock, lock_values = "", list[str]()
        if event.aggregate and self.dialect == "postgres":
            lock = f" FROM {self.tables}outbox_lock_aggregate(hashtext(?))"
            lock_values.append("/".join(event.aggregate))
        elif event.aggregate and self.dialect == "mysql":
            # MariaDB skips this comment, because its insert trigger takes the lock.
            digest = hashlib.sha256("/".join(event.aggregate).encode()).hexdigest()[:32]
            yield (f"/*!80000 INSERT INTO {self.tables}outbox_aggregates (aggregate_hash) VALUES (x'{digest}')"
                   " ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash */"), ()
        column, payload = payload_column(event)
        time, time_values = self.time(due)
        yield (f"INSERT INTO {self.tables}outbox_events (id, type, aggregate_type, aggregate_id, aggregate_version,"
               f" content_type, headers, {column}, available_at)"
               f" SELECT {self.cast('uuid')}, ?, ?, ?, ?, ?, ?, ?, {time}{lock}",
               (event.id, event.type, *(event.aggregate or (None, None)), version, event.content_type,
                headers_column(event), payload, *time_values, *lock_values))
        return event.id

    def enqueue(self, job: NewJob, key: Key | None) -> Steps[str]:
        event = job.event
        if earlier := (yield from self.claim_key(key, event.id)):
            rows = yield (f"SELECT d.id FROM {self.tables}outbox_deliveries AS d JOIN {self.tables}outbox_events AS e"
                          f" ON e.seq = d.event_seq WHERE e.id = {self.cast('uuid')} ORDER BY d.generation", (earlier,))
            return text_of(rows[0][0]) if rows else earlier
        if self.dialect == "postgres":
            time, time_values = self.time(job.due)
            rows = yield (f"SELECT {self.tables}postrider_enqueue(?, ?, ?, {time}, ?, ?, CAST(? AS integer),"
                          f" CAST(? AS integer), {self.cast('jsonb')}, {self.cast('uuid')})",
                          (job.queue, event.type, event.body.decode(), *time_values, job.unique_key, job.serial_key,
                           job.priority, job.max_attempts, headers_column(event), event.id))
            return text_of(rows[0][0])
        if job.unique_key is None:
            yield from self.insert_job(job)
            return event.id
        yield "SAVEPOINT postrider_job", ()
        job_id = event.id
        if not (yield from self.insert_job(job)):
            is_open = ("open_unique_key = ?" if self.dialect == "mysql"
                       else "unique_key = ? AND status IN ('pending', 'dispatched')")
            job_id, = yield from self.select_latest(
                f"SELECT id FROM {self.tables}outbox_deliveries WHERE job = ? AND {is_open}",
                (event.type, job.unique_key))
            yield "ROLLBACK TO SAVEPOINT postrider_job", ()
        yield "RELEASE SAVEPOINT postrider_job", ()
        return text_of(job_id)

    def insert_job(self, job: NewJob) -> Steps[bool]:
        """Returns False if an open job has the unique key."""
        event = job.event
        now, now_values = self.time(Due())
        yield (f"INSERT INTO {self.tables}outbox_events (id, type, headers, payload, routed_at)"
               f" VALUES (?, ?, ?, ?, {now})",
               (event.id, event.type, headers_column(event), event.body.decode(), *now_values))
        retries = len(RETRY_DELAYS_MS) if job.max_attempts is None else job.max_attempts - 1
        delays = [RETRY_DELAYS_MS[min(retry, len(RETRY_DELAYS_MS) - 1)] for retry in range(retries)]
        time, time_values = self.time(job.due or Due())
        target = ("outbox_deliveries (id, event_seq, event_id, route, status, kind, transport, on_failed, timeout_ms,"
                  " timeout_limit_ms, on_worker_death, max_deaths, job, queue, retry_delays, priority, unique_key,"
                  " serial_key, serial_limit, available_at)"
                  " SELECT id, seq, id, '@enqueue', 'pending', 'job', 'database', 'skip', 600000, 86400000,"
                  f" 'retry', 2, type, ?, ?, ?, ?, ?, ?, {time} FROM {self.tables}outbox_events WHERE id = ?")
        values = (job.queue, to_json(delays), job.priority, job.unique_key, job.serial_key,
                  1 if job.serial_key else None, *time_values, event.id)
        if job.unique_key is not None:
            return (yield from self.insert_if_absent(target, values))
        yield f"INSERT INTO {self.tables}{target}", values
        return True

    def claim(self, receipt: Receipt) -> Steps[bool]:
        check_names(consumer=receipt.consumer, source=receipt.source, message_id=receipt.message_id)
        if (yield from self.insert_if_absent(
                "inbox_receipts (consumer, source, message_id, content_hash) VALUES (?, ?, ?, ?)", receipt)):
            return True
        yield from self.check_receipt(receipt)
        return False

    def check_receipt(self, receipt: Receipt) -> Steps[None]:
        stored_hash, = yield from self.select_latest(
            f"SELECT content_hash FROM {self.tables}inbox_receipts"
            " WHERE consumer = ? AND source = ? AND message_id = ?", receipt[:3])
        if bytes(stored_hash) != receipt.content_hash:
            raise ContentConflict("A message with this id was processed before with different content.")

    def lock_barrier(self, step: tuple[str, str]) -> Steps[tuple[str, int, str, str]]:
        now, now_values = self.time(Due())
        keep = "ON DUPLICATE KEY UPDATE step = step" if self.dialect == "mysql" else "ON CONFLICT DO NOTHING"
        yield (f"INSERT INTO {self.tables}saga_barrier (saga_id, step, state, round_no, code, reply, created_at)"
               f" VALUES (?, ?, 'open', 0, '', '', {now}) {keep}", (*step, *now_values))
        [(state, round_no, code, reply)] = yield (
            f"SELECT state, round_no, code, reply FROM {self.tables}saga_barrier WHERE saga_id = ? AND step = ?"
            + ("" if self.dialect == "sqlite" else " FOR UPDATE"), step)
        return text_of(state), round_no, text_of(code), text_of(reply)

    def update_barrier(self, step: tuple[str, str], state: str, round_no: int, reply: Reply) -> Steps[None]:
        yield (f"UPDATE {self.tables}saga_barrier SET state = ?, round_no = ?, code = ?, reply = ?"
               " WHERE saga_id = ? AND step = ?", (state, round_no, reply.code, reply.payload, *step))


def text_of(value: object) -> str:
    return value.decode() if isinstance(value, bytes) else str(value)


def headers_column(event: Event) -> str | None:
    return to_json(event.headers) if event.headers else None


def payload_column(event: Event) -> tuple[str, str | bytes]:
    if event.content_type == JSON:
        return "payload", event.body.decode()
    return "payload_bytes", event.body
