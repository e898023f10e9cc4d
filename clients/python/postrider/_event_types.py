"""Definitions of events."""

import uuid
from collections.abc import Callable, Mapping
from typing import Any, Generic, Protocol, TypeVar

from ._codec import JsonCodec
from ._errors import InvalidPayload, Outcome, UnreadablePayload
from ._event import Event
from ._statements import check_names
from ._unset import restore_unset, with_unset

P = TypeVar("P")
Aggregate = tuple[str, str | int | uuid.UUID]


class Codec(Protocol[P]):
    """Converts between a payload and its bytes. The client does not check that a value survives both."""

    @property
    def content_type(self) -> str: ...
    def encode(self, payload: P, /) -> bytes: ...
    def decode(self, body: bytes, /) -> P: ...


class EventType(Generic[P]):
    """Ties an event's type, such as "order.placed", to the type of its payload and to a codec.

    Pass it in place of the name to `emit` and to `Worker.message`. Without a codec, the payload is written as JSON with
    the checks of a job's. `aggregate` returns the aggregate of a payload, for calls that name none.
    """

    def __init__(self, name: str, payload: type[P], *, codec: Codec[P] | None = None,
                 aggregate: Callable[[P], Aggregate | None] | None = None) -> None:
        self.name, self.aggregate, self._has_own_codec = name, aggregate, codec is not None
        self._kind = payload
        self.codec: Codec[P] = JsonCodec(payload) if codec is None else codec
        if not all(hasattr(self.codec, each) for each in ("content_type", "encode", "decode")):
            raise TypeError("A codec needs the attribute content_type, and the methods encode and decode.")
        if not (aggregate is None or callable(aggregate)):
            raise TypeError('aggregate must be a function of the payload, such as lambda order: ("order", order.id).')
        check_names(type=name or "", content_type=self.codec.content_type or "")

    def __repr__(self) -> str:
        return f"EventType({self.name!r})"

    def decode(self, event: Event) -> P:
        """Returns the payload, or raises InvalidPayload. If a handler lets that pass, it makes a dead letter."""
        if event.type != self.name:
            raise UnreadablePayload(f"belongs to an event of another type than {self.name}")
        try:
            payload = self.codec.decode(event.body)
            restore_unset(payload, event._unset)
        except Outcome:
            raise
        except InvalidPayload as error:
            raise UnreadablePayload(error.problem, error.path) from error
        except Exception as error:
            if not self._has_own_codec:  # The application's validator is broken, which a deployment can fix.
                raise
            raise UnreadablePayload(f"cannot be decoded: {type(error).__name__}") from error
        return payload

    def _encode(self, payload: P, headers: Mapping[str, str]) -> tuple[bytes, Mapping[str, str]]:
        body: object = self.codec.encode(payload)
        if not isinstance(body, bytes | bytearray | memoryview):
            raise TypeError(f"The codec of {self.name} must return bytes, not {type(body).__name__}.")
        return bytes(body), with_unset(headers, payload, self._kind)


def type_of(event: EventType[Any] | str) -> str:
    return event.name if isinstance(event, EventType) else event
