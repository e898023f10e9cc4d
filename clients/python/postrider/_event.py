"""Events as a consumer sees them."""

import hashlib
import json
import os
import time
from collections.abc import Mapping
from contextvars import ContextVar
from dataclasses import dataclass
from functools import cached_property
from typing import Any, Protocol
from urllib.parse import unquote

JSON = "application/json"
TRACE_HEADERS = ("traceparent", "tracestate")
CAUSE_HEADER = "postrider-cause"
UNSET_HEADER = "pydantic-unset"
"""Some routes drop a header whose name starts with postrider-."""


@dataclass
class Event:
    id: str
    type: str
    body: bytes
    headers: Mapping[str, str]
    aggregate: tuple[str, str] | None = None
    """The type and the id of the entity that the event belongs to."""
    content_type: str = JSON

    @cached_property
    def payload(self) -> Any:
        """The body, parsed as JSON. An empty body is None."""
        return json.loads(self.body) if self.body else None

    @cached_property
    def _unset(self) -> str | None:
        return self.headers.get(UNSET_HEADER)


current_event: ContextVar[Event | None] = ContextVar("postrider_event", default=None)
"""The event whose handler is running. Whatever the handler writes inherits its trace context."""


def trace_headers(event: Event | None) -> dict[str, str]:
    return {name: event.headers[name] for name in TRACE_HEADERS if event and name in event.headers}


def current_cause() -> str | None:
    """The aggregate that the running handler's jobs and sagas inherit, so that `postrider erase` finds them."""
    event = current_event.get()
    if event is None:
        return None
    return "/".join(event.aggregate) if event.aggregate else event.headers.get(CAUSE_HEADER)


def add_cause(job: Event) -> None:
    if cause := current_cause():
        job.headers = {CAUSE_HEADER: cause, **job.headers}


def content_hash(event: Event, *, with_headers: bool) -> bytes:
    """The hash that docs/reference/sql-contracts.md defines."""
    def part(text: str) -> bytes:
        encoded = text.encode()
        return b"%d:%b" % (len(encoded), encoded)

    headers = sorted(each for each in event.headers.items() if each[0] != UNSET_HEADER) if with_headers else []
    parts = [part(event.type), b"".join(map(part, event.aggregate)) if event.aggregate else b"-",
             part(event.content_type), part(str(len(headers))),
             *(part(name) + part(value) for name, value in headers), b"%d:" % len(event.body), event.body]
    return hashlib.sha256(b"".join(parts)).digest()


to_json = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode


def new_id() -> str:
    """A UUIDv7 with the fraction of the millisecond in it, so that jobs sort in the order of writing."""
    whole, nanoseconds = divmod(time.time_ns(), 1_000_000)
    random = int.from_bytes(os.urandom(8), "big") >> 2
    text = f"{whole << 80 | 7 << 76 | nanoseconds * 4096 // 1_000_000 << 64 | 2 << 62 | random:032x}"
    return f"{text[:8]}-{text[8:12]}-{text[12:16]}-{text[16:20]}-{text[20:]}"


class Verifier(Protocol):
    """`standardwebhooks.Webhook`."""

    def verify(self, data: bytes, headers: dict[str, str], *, json_parse: bool) -> object: ...


def verify_webhook(verifier: Verifier, headers: Mapping[str, str], body: bytes) -> Event:
    """Returns the event in a request of an HTTP route, or raises the verifier's exception."""
    raw = {name.lower(): value for name, value in headers.items()}
    verifier.verify(body, raw, json_parse=False)
    decoded = {name: value if name in ("baggage", "tracestate") else unquote(value) for name, value in raw.items()}
    kind, key = decoded.get("postrider-aggregate-type"), decoded.get("postrider-aggregate-id")
    return Event(raw["webhook-id"], decoded.get("postrider-type", ""), body, decoded,
                 (kind, key) if kind and key else None, decoded.get("content-type", ""))
