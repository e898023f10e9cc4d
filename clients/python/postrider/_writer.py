"""Checks the events and jobs that a client or a saga writes, and turns them into operations."""

import uuid
from collections.abc import Callable, Iterable, Mapping
from datetime import datetime
from typing import Any, TypedDict, TypeVar

from . import _job_writes
from ._drivers import Operation
from ._errors import Duration
from ._event import JSON, UNSET_HEADER, Event, add_cause, content_hash, current_event, new_id, to_json, trace_headers
from ._event_types import Aggregate, EventType, type_of
from ._job_writes import Enqueued
from ._jobs import Job, event_of, new_job, options_of
from ._policy import JobDefaults, check_headers, check_keywords, whole_number
from ._registration import registration_of
from ._statements import Due, Key, NewJob, check_names
from ._stores import Tables, check_table_names, current_scope
from ._values import encode

MAX_BATCH_ROWS, MAX_BATCH_BYTES = 100_000, 64 << 20
MAX_HEADER_BYTES = 4 << 20

P = TypeVar("P")
AggregateOf = Aggregate | Callable[[P], Aggregate | None] | None


class BatchOptions(TypedDict, total=False):
    headers: Mapping[str, str] | None
    delay: Duration | None
    at: datetime | None
    """Like `delay`, but a point in time. It must have a time zone."""


class WriteOptions(BatchOptions, total=False):
    idempotency_key: str | None
    """A repeated call with this key writes nothing, and returns the id from the first call."""
    idempotency_scope: str
    """The namespace of the key, "default" unless you set it."""


class EventOptions(WriteOptions, total=False):
    aggregate: Aggregate | None
    """The type and the id of an entity. Its events are delivered in order."""
    version: int | None
    content_type: str | None
    id: str | uuid.UUID | None


class JobBatchOptions(BatchOptions, JobDefaults, total=False):
    pass


class JobOptions(WriteOptions, JobDefaults, total=False):
    replace: bool
    """Makes this job take the place of the open one with its unique key. If that runs, this one runs after it."""


class Writer:
    def __init__(self, *, schema: str = "", prefix: str = "",
                 inject: Callable[[dict[str, str]], object] | None = None) -> None:
        check_table_names(schema, prefix)
        self.schema, self.prefix, self._inject = schema, prefix, inject
        self._place, self._registration = Tables(schema, prefix), registration_of(schema, prefix)

    @property
    def _tables(self) -> str:
        return self._place.within(current_scope())

    def _trace(self, cause: Event | None) -> dict[str, str]:
        headers = trace_headers(cause)
        if self._inject:
            self._inject(headers)
        return headers

    def _add_trace(self, event: Event) -> None:
        """Runs after the key's hash was taken, because a repeated request has another trace context.
        The headers are then complete, so it also checks that a relay can read them."""
        if "traceparent" not in event.headers:
            event.headers = self._trace(current_event.get()) | dict(event.headers)
        if event.headers:
            _check_header_text(to_json(dict(event.headers)))

    def _emit(self, type: EventType[Any] | str, payload: object, options: EventOptions) -> Operation[str]:
        _check_options(options, EventOptions)
        headers = options.get("headers") or {}
        if isinstance(type, EventType):
            if options.get("content_type"):
                raise TypeError("The content type of a typed event comes from its codec.")
            (body, headers), content_type = type._encode(payload, headers), type.codec.content_type
            if type.aggregate and options.get("aggregate") is None:
                options = {**options, "aggregate": type.aggregate(payload)}
        elif isinstance(payload, bytes):
            body, content_type = payload, options.get("content_type") or "application/octet-stream"
        else:
            body, content_type = encode(payload), options.get("content_type") or JSON
        aggregate = _aggregate_of(options)
        event = Event(str(uuid.UUID(str(options["id"]))) if options.get("id") else new_id(), type_of(type), body,
                      headers, aggregate, content_type)
        kind, key = event.aggregate or (None, None)
        check_names(type=event.type or "", aggregate_type=kind, aggregate_id=key, content_type=event.content_type)
        if options.get("version") is not None and not aggregate:
            raise ValueError("version needs an aggregate.")
        if options.get("version") is not None:
            whole_number("version", options["version"], -2**63, 2**63 - 1)
        due, idempotency = Due.of(options.get("at"), options.get("delay")), _key_of(event, options)
        self._add_trace(event)
        return lambda sql: sql.emit(event, options.get("version"), due, idempotency)

    def _emit_many(self, type: EventType[P] | str, payloads: Iterable[P], aggregate: AggregateOf[P],
                   options: BatchOptions) -> Operation[list[str]]:
        _check_options(options, BatchOptions)
        check_names(type=type_of(type) or "")
        if isinstance(type, EventType):
            if type._has_own_codec:
                raise TypeError("A batch holds JSON, so it takes no event with a codec. Emit the events one by one.")
            aggregate = aggregate or type.aggregate
        due = Due.of(options.get("at"), options.get("delay"))
        template = Event("", type_of(type), b"", options.get("headers") or {})
        self._add_trace(template)

        def own_event(payload: P) -> Event:
            own = _aggregate_of({"aggregate": aggregate(payload) if callable(aggregate) else aggregate})
            if own:
                check_names(aggregate_type=own[0], aggregate_id=own[1])
            body, headers = (type._encode(payload, template.headers) if isinstance(type, EventType)
                             else (encode(payload), template.headers))
            return Event(new_id(), template.type, body, headers, own)

        events = _batch_of(payloads, own_event)
        return lambda sql: _job_writes.emit_many(sql, events, due)

    def _enqueue(self, job: Job[Any] | str, payload: object, options: JobOptions) -> Operation[str]:
        new, key = self._new_job(job, payload, options)
        return lambda sql: _job_writes.enqueue(sql, new, key)

    def _try_enqueue(self, job: Job[Any] | str, payload: object, options: JobOptions) -> Operation[Enqueued]:
        new, key = self._new_job(job, payload, options)
        return lambda sql: _job_writes.try_enqueue(sql, new, key)

    def _new_job(self, job: Job[Any] | str, payload: object, options: JobOptions) -> tuple[NewJob, Key | None]:
        check_keywords(options, JobOptions)
        new = new_job(job, payload, options_of(job, options))
        if (key := _key_of(new.event, options)) and new.unique_key:
            raise ValueError("Give either an idempotency key or a unique key.")
        new.event.headers = new.headers()
        add_cause(new.event)
        self._add_trace(new.event)
        return new, key

    def _enqueue_many(self, job: Job[Any] | str, payloads: Iterable[object],
                      options: JobBatchOptions) -> Operation[list[str]]:
        check_keywords(options, JobBatchOptions)
        new = new_job(job, None, options_of(job, options), is_template=True)
        if new.unique_key is not None:
            raise ValueError("A batch takes no unique_key, because its jobs would share it. Enqueue them one by one.")
        template = new.event
        template.headers = new.headers()
        add_cause(template)
        self._add_trace(template)
        events = _batch_of(payloads, lambda each: event_of(job, each, template.headers))
        return lambda sql: _job_writes.enqueue_many(sql, new, events)


def _batch_of(payloads: Iterable[P], make: Callable[[P], Event]) -> list[Event]:
    if isinstance(payloads, str | bytes | Mapping):
        raise TypeError(f"payloads must be a list of payloads, not {type(payloads).__name__}.")
    events, size = list[Event](), 0
    for payload in payloads:
        events.append(make(payload))
        size += len(events[-1].body) + len(events[-1].headers.get(UNSET_HEADER, ""))
        if len(events) > MAX_BATCH_ROWS or size > MAX_BATCH_BYTES:
            raise ValueError("One call can write up to 100,000 payloads with 64 MiB in total. Split the batch.")
    return events


def _check_options(options: BatchOptions, known: type) -> None:
    check_keywords(options, known)
    check_headers(options.get("headers"))


def _check_header_text(text: str) -> None:
    try:
        size = len(text.encode())
    except UnicodeEncodeError:  # Its message would quote the headers.
        raise ValueError("The names and values of headers must not contain lone surrogates.") from None
    if size > MAX_HEADER_BYTES:
        raise ValueError("The headers can have at most 4 MiB as JSON. Move some into the payload.")


def _aggregate_of(options: EventOptions) -> tuple[str, str] | None:
    aggregate: Any = options.get("aggregate")
    if aggregate is None or aggregate == ():
        return None
    if isinstance(aggregate, str) or len(aggregate) != 2 or not isinstance(aggregate[0], str):
        raise ValueError('aggregate must be a pair of a type and an id, such as ("order", 17).')
    if aggregate[1] is None:
        raise ValueError("The aggregate's id is None. If the database generates it, flush or save the row first.")
    return aggregate[0], str(aggregate[1])


def _key_of(event: Event, options: WriteOptions) -> Key | None:
    scope, key = options.get("idempotency_scope", "default"), options.get("idempotency_key")
    check_names(idempotency_scope=scope, idempotency_key=key)
    return None if key is None else Key(scope, key, content_hash(event, with_headers=True))
