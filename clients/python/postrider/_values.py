"""The JSON form of values, by docs/reference/values.md."""

import contextlib
import dataclasses
import datetime
import decimal
import enum
import json
import math
import re
import typing
import uuid
from collections.abc import Iterator, Mapping, Sized
from typing import Any

from ._errors import InvalidPayload
from ._event import to_json
from ._payloads import is_model, is_record, reader_of, step_to

SURROGATE = re.compile("[\ud800-\udfff]")
CONSTANT_FACTORIES = (list, dict, set, frozenset, tuple)


def parts_of(value: Any) -> Iterator[tuple[Any, Any]]:
    """The keys, indexes or names of what a container or a record sends, each with its value."""
    if isinstance(value, Mapping):
        yield from value.items()
    elif isinstance(value, list | tuple | set | frozenset):
        yield from enumerate(value)
    elif is_model(type(value)):
        yield from ((name, vars(value)[name]) for name, field in type(value).model_fields.items()
                    if not field.exclude and name in vars(value))
        yield from (value.model_extra or {}).items()
    elif is_record(type(value)):
        yield from ((field.name, getattr(value, field.name)) for field in dataclasses.fields(value) if field.init)


def _computed_parts(value: Any) -> Iterator[tuple[str, Any]]:
    """The public fields of a dataclass that its constructor does not take. Only a declared type can compute them."""
    for field in dataclasses.fields(value) if dataclasses.is_dataclass(value) else ():
        if field.compare and not field.init and not field.name.startswith("_") and hasattr(value, field.name):
            yield field.name, getattr(value, field.name)


def _inside(container: object, key: object, error: InvalidPayload) -> InvalidPayload:
    step = f"[{key}]" if isinstance(container, list | tuple | set | frozenset) else step_to(key)
    return InvalidPayload(error.problem, step + error.path)


def _check_scalar(value: object) -> None:
    if isinstance(value, str) and not value.isascii() and SURROGATE.search(value):
        raise InvalidPayload("has a string that is not valid Unicode, such as half of an emoji")
    if isinstance(value, float) and not math.isfinite(value):
        raise InvalidPayload("is not a finite number")


def _is_untouched(field: Any, value: object) -> bool:
    """Whether a reader restores the value if it is left out. A constant stays, because it tells types apart."""
    if typing.get_origin(field.annotation) is typing.Literal and len(typing.get_args(field.annotation)) == 1:
        return False
    if field.default_factory is not None:
        return field.default_factory in CONSTANT_FACTORIES and not value
    return is_default(field, value)


def is_default(field: Any, value: object) -> bool:
    return value is field.default or (_has_equality(value) and is_equal(value, field.default))


def is_converted_default(default: object, read: object) -> bool:
    """Pydantic does not validate a default, so only its reader turns a string into a URL, or None into []."""
    if default is None:
        return isinstance(read, Sized) and len(read) == 0
    return type(read) is not type(default)


def _unset_fields(value: Any) -> dict[Any, Any]:
    """Returns Pydantic's argument `exclude`. On the way, it refuses numbers and keys that Pydantic would replace."""
    _check_scalar(value)
    fields, unset = type(value).model_fields if is_model(type(value)) else {}, dict[Any, Any]()
    if fields and type(value).__pydantic_root_model__:
        return _unset_fields(value.root)
    if isinstance(value, Mapping) and len({key if type(key) is str else name_of(key) for key in value}) < len(value):
        raise InvalidPayload("has two keys that become the same string")
    for key, each in parts_of(value):
        try:
            _check_scalar(key if isinstance(key, str) else None)
            inner = _unset_fields(each)
        except InvalidPayload as error:
            raise _inside(value, key, error) from None
        if key in fields and key not in value.model_fields_set and _is_untouched(fields[key], each):
            unset[key] = True
        elif inner:
            unset[key] = inner
    return unset


def _model_form(model: Any, omits_unset: bool) -> object:
    unset = _unset_fields(model)
    try:
        text = model.model_dump_json(by_alias=True, round_trip=True, warnings=False,
                                     exclude=unset if omits_unset and unset else None)
    except ValueError as error:
        raise InvalidPayload(f"has a field that {type(model).__name__} cannot write as JSON") from error
    if '"**********"' in text and reader_of(type(model), {})(json.loads(text)).model_dump() != model.model_dump():
        raise InvalidPayload("has a secret field, which Pydantic would replace with asterisks")
    return json.loads(text)


def key_form(key: object) -> str:
    form = _form(key, False, False, False)
    if isinstance(form, list | dict):
        raise InvalidPayload(f"has a key of the type {type(key).__name__}, which cannot be written as a string")
    return form if isinstance(form, str) else to_json(form)


def name_of(key: object) -> str:
    try:
        return key_form(key)
    except InvalidPayload:  # Pydantic and codecs can write further types.
        return repr(key)


def _form(value: Any, is_declared: bool, has_type: bool, omits_unset: bool, parents: tuple[int, ...] = ()) -> object:
    """Returns the JSON form. `has_type` is also true in the fields of a dataclass, which declares their types."""
    if isinstance(value, enum.Enum):
        return _form(value.value, is_declared, has_type, omits_unset)
    if value is None or isinstance(value, str | int | float):
        _check_scalar(value)
        return value
    if isinstance(value, dict | list | tuple | Mapping):
        pass
    elif isinstance(value, datetime.date | datetime.time):
        return value.isoformat()
    elif isinstance(value, decimal.Decimal | uuid.UUID):  # A float would lose digits.
        return str(value)
    elif is_model(type(value)):
        return _model_form(value, omits_unset)
    elif is_record(type(value)):
        has_type = True
    elif not (has_type and isinstance(value, set | frozenset)):
        raise InvalidPayload(f"has the type {type(value).__name__}, which cannot be written as JSON. Convert it first.")
    if id(value) in parents:
        raise InvalidPayload("contains itself")
    forms, parents = {}, (*parents, id(value))
    for key, each in parts_of(value):
        try:
            forms[key] = _form(each, is_declared, has_type, omits_unset, parents)
        except InvalidPayload as error:
            raise _inside(value, key, error) from error.__cause__
    for key, each in () if is_declared else _computed_parts(value):
        with contextlib.suppress(InvalidPayload):  # It may be a lock, a connection or a reference to its owner.
            forms[key] = _form(each, is_declared, has_type, omits_unset, parents)
    if isinstance(value, list | tuple):
        return list(forms.values())
    if isinstance(value, set | frozenset):  # An idempotency key needs the same bytes each time.
        return sorted(forms.values(), key=to_json)
    fields = {key if type(key) is str and key.isascii() else key_form(key): each for key, each in forms.items()}
    if len(fields) < len(forms):
        raise InvalidPayload("has two keys that become the same string")
    return fields


def write(value: object, *, is_declared: bool = False, omits_unset: bool = False) -> bytes:
    """`omits_unset` leaves out a model's unset fields. It suits only a value that the same Python type reads back."""
    try:
        return to_json(_form(value, is_declared, is_declared, omits_unset)).encode()
    except RecursionError:
        raise InvalidPayload("contains itself, or is nested too deeply") from None


def encode(payload: object) -> bytes:
    """Encodes a payload that has no declared type."""
    return b"{}" if payload is None else write(payload)


def _has_equality(value: object) -> bool:
    return any("__eq__" in vars(kind) for kind in type(value).__mro__[:-1])


def is_equal(sent: Any, read: Any) -> bool:
    if isinstance(sent, datetime.datetime | datetime.time):  # In the hour that repeats, == never holds across zones.
        return isinstance(read, datetime.datetime | datetime.time) and sent.isoformat() == read.isoformat()
    if type(sent) is type(read) and not isinstance(sent, enum.Enum):
        if isinstance(sent, decimal.Decimal) and sent.is_nan():
            return bool(read.is_nan())
        if not _has_equality(sent):  # Only its own serializer knows what it consists of.
            return True
    try:
        return bool(sent == read)
    except (ValueError, TypeError):  # An array compares item by item.
        return type(sent) is type(read)


def is_parsed_json(value: object) -> bool:
    """Whether the value consists only of the types that `json.loads` returns."""
    if type(value) is dict:
        return all(type(key) is str and is_parsed_json(each) for key, each in value.items())
    if type(value) is list:
        return all(map(is_parsed_json, value))
    return value is None or type(value) in (str, int, float, bool)
