"""The header that says which fields of a payload's Pydantic models were never set. The payload has all fields.

The header mirrors the payload, so that a reader with a newer or a smaller type still finds its fields. An unset field
is 1. A part without any is 0 in an array, and is left out of an object. A record is an object by the names in the JSON.
A list, a set or a dictionary is an array with the form of each item, or with one form for all: [{"email":1}]. Beyond
256 bytes, the header is compressed with zlib and written in URL-safe Base64.
"""

import base64
import json
import logging
import sys
import zlib
from collections import deque
from collections.abc import Mapping
from typing import Any

from ._errors import InvalidPayload
from ._event import UNSET_HEADER
from ._payloads import is_model, is_record
from ._values import CONSTANT_FACTORIES, is_converted_default, is_default, name_of, parts_of

MAX_PLAIN_BYTES, MAX_BYTES = 256, 7 * 1024
UNSET, COMPLETE = 1, 0
SCALARS = frozenset((str, int, float, bool, type(None)))


def _may_be_unset(field: Any, value: object) -> bool:
    """A value that differs from the default counts as set, as that of a list which was changed in place."""
    if field.default_factory is None:
        return not field.is_required() and (is_default(field, value) or is_converted_default(field.default, value))
    return field.default_factory not in CONSTANT_FACTORIES or not value


def _named_parts(value: Any) -> list[tuple[str, Any, Any]]:
    """The name in the JSON, the key and the value of each part of a record or a dictionary."""
    fields = type(value).model_fields if is_model(type(value)) else {}
    return [((fields[key].serialization_alias or key) if key in fields else name_of(key), key, each)
            for key, each in parts_of(value)]


def _items(value: Any) -> list[Any]:
    """In an order that the reader finds again. It keeps a dictionary's keys, which are data, out of the header."""
    if isinstance(value, Mapping):
        return [value[key] for key in sorted(value, key=name_of)]
    if isinstance(value, set | frozenset):
        return sorted(value, key=repr)
    return list(value) if isinstance(value, list | tuple | deque) else []


def _marks_of(value: Any, is_input: bool) -> object:
    """`is_input` is true inside a dictionary that stands for a record, whose reader needs the names."""
    if type(value) in SCALARS:
        return COMPLETE
    if is_record(type(value)) or (is_input and isinstance(value, Mapping)):
        fields = type(value).model_fields if is_model(type(value)) else {}
        named = {name: UNSET if key in fields and key not in value.model_fields_set and _may_be_unset(fields[key], each)
                 else _marks_of(each, is_input and isinstance(value, Mapping))
                 for name, key, each in _named_parts(value)}
        return {name: marks for name, marks in named.items() if marks} or COMPLETE
    items = [_marks_of(each, is_input) for each in _items(value)]
    return COMPLETE if not any(items) else items[:1] if items.count(items[0]) == len(items) else items


def with_unset(headers: Mapping[str, str], payload: object, kind: object) -> Mapping[str, str]:
    """Adds the header if a payload of a declared type needs it. One that was copied from another event is dropped."""
    if UNSET_HEADER in headers:
        headers = {name: value for name, value in headers.items() if name != UNSET_HEADER}
    try:
        marks = _marks_of(payload, is_record(kind)) if "pydantic" in sys.modules else COMPLETE
    except RecursionError:
        raise InvalidPayload("contains itself, or is nested too deeply") from None
    if not marks:
        return headers
    text = json.dumps(marks, separators=(",", ":"))
    if len(text) > MAX_PLAIN_BYTES:
        text = base64.urlsafe_b64encode(zlib.compress(text.encode(), 9)).decode()
    if len(text) > MAX_BYTES:
        logging.getLogger("postrider").warning(
            "A payload of the type %s has so many models with different unset fields that their header would exceed"
            " 7 KiB, so every field will count as set. Split the payload if its handler uses exclude_unset.", kind)
        return headers
    return {**headers, UNSET_HEADER: text}


def _unmark(value: Any, marks: object) -> None:
    if isinstance(marks, dict) and (is_record(type(value)) or isinstance(value, Mapping)):
        fields = type(value).model_fields if is_model(type(value)) else {}
        for name, key, each in _named_parts(value):
            if marks.get(name) != UNSET:
                _unmark(each, marks.get(name))
            elif key in fields and _may_be_unset(fields[key], each):
                value.model_fields_set.discard(key)
    elif isinstance(marks, list) and len(marks) in (1, len(items := _items(value))):
        for index, each in enumerate(items):
            _unmark(each, marks[index % len(marks)])


def restore_unset(payload: object, header: str | None) -> None:
    """Takes the header's fields out of `model_fields_set` in a payload that has just been decoded."""
    if not header:
        return
    try:
        if len(header) > MAX_BYTES:  # This also bounds what it can expand to, at about 5 MiB.
            raise ValueError
        marks = json.loads(header if header[0] in "[{" else zlib.decompress(base64.urlsafe_b64decode(header)))
    except (ValueError, RecursionError, zlib.error):
        raise InvalidPayload(f"has a header {UNSET_HEADER} that cannot be read") from None
    _unmark(payload, marks)
