"""Converts between a payload's declared type and JSON. No message quotes the payload, because it gets stored."""

import dataclasses
import datetime
import decimal
import enum
import json
import math
import re
import types
import typing
import uuid
from collections import abc
from collections.abc import Callable
from typing import Any

from ._event import json_encoder, to_json, to_string

Reader = Callable[[Any], Any]
"""Takes parsed JSON, and returns a value of one type or raises InvalidPayload."""


class InvalidPayload(ValueError):
    """A payload does not fit the type of its job."""

    def __init__(self, problem: str, path: str = "") -> None:
        super().__init__(problem, path)
        self.problem, self.path = problem, path

    def __str__(self) -> str:
        return f"payload{self.path} {self.problem}"


def _at(step: str, read: Reader, value: object) -> Any:
    try:
        return read(value)
    except InvalidPayload as error:
        raise InvalidPayload(error.problem, step + error.path) from error.__cause__


def _checked(value: Any, expected: str, *kinds: type) -> Any:
    if type(value) not in kinds:
        raise InvalidPayload(f"must be {expected}, not {'None' if value is None else type(value).__name__}")
    return value


def _built(kind: type, build: Callable[[], Any]) -> Any:
    try:
        return build()
    except (ValueError, TypeError, ArithmeticError, AssertionError) as error:
        raise InvalidPayload(f"is not a valid {kind.__name__}") from error


def _read_text(kind: Any, text: str) -> Any:
    if hasattr(kind, "fromisoformat"):  # Python 3.10 does not know the Z with which other languages end a time.
        return _built(kind, lambda: kind.fromisoformat(re.sub("Z$", "+00:00", text)))
    return _built(kind, lambda: kind(text))


def _is_model(kind: object) -> bool:
    return hasattr(kind, "model_validate_json")


def _read_model(kind: Any, value: object) -> Any:
    try:
        return kind.model_validate_json(json.dumps(value))
    except ValueError as error:
        first = error.errors()[0] if hasattr(error, "errors") else {"loc": (), "type": type(error).__name__}
        path = "".join(f"[{part}]" if isinstance(part, int) else f".{part}" if re.fullmatch(r"[A-Za-z_]\w{0,39}", part)
                       else "[*]" for part in first["loc"])
        raise InvalidPayload(f"is invalid: {first['type']}", path) from None


def _read_choice(choices: dict[Any, Any], value: object) -> Any:
    for stored, choice in choices.items():
        if type(stored) is type(value) and stored == value:
            return choice
    raise InvalidPayload(f"must be one of {', '.join(map(repr, choices))}")


def _read_union(readers: list[Reader], value: object) -> Any:
    errors = []
    for read in readers:
        try:
            return read(value)
        except InvalidPayload as error:
            errors.append(error)
    raise max(errors, key=lambda error: len(error.path))


def _read_tuple(readers: list[Reader], value: Any) -> tuple[Any, ...]:
    if len(_checked(value, "a list", list)) != len(readers):
        raise InvalidPayload(f"must have {len(readers)} items")
    return tuple(_at(f"[{index}]", read, value[index]) for index, read in enumerate(readers))


def _record_reader(kind: Any, known: dict[object, Reader]) -> Reader:
    """Reads a dataclass or a TypedDict. It ignores unknown fields, so that a newer writer can add some."""
    readers: dict[str, Reader] = {}
    try:
        hints = typing.get_type_hints(kind, localns={kind.__name__: kind})
    except NameError as error:
        raise TypeError(f"Define the types that {kind.__name__} uses before the job: {error}.") from error
    if dataclasses.is_dataclass(kind):
        fields = [field for field in dataclasses.fields(kind) if field.init]
        hints = {field.name: hints[field.name] for field in fields}
        required = {field.name for field in fields
                    if field.default is dataclasses.MISSING and field.default_factory is dataclasses.MISSING}
    else:
        required = kind.__required_keys__

    def read(value: Any) -> Any:
        if missing := sorted(required - _checked(value, "an object", dict).keys()):
            raise InvalidPayload("is missing", f".{missing[0]}")
        values = {name: _at(f".{name}", each, value[name]) for name, each in readers.items() if name in value}
        return _built(kind, lambda: kind(**values))

    known[kind] = read  # A field may have the type itself.
    readers.update({name: reader_of(hint, known) for name, hint in hints.items()})
    return read


def _container_reader(origin: Any, arguments: tuple[Any, ...], known: dict[object, Reader]) -> Reader | None:
    if origin is tuple and arguments and arguments[-1] is not ...:
        readers = [reader_of(each, known) for each in arguments]
        return lambda value: _read_tuple(readers, value)
    if origin in (list, tuple, set, frozenset, abc.Sequence):
        item, make = reader_of(arguments[0] if arguments else Any, known), list if origin is abc.Sequence else origin
        return lambda value: make(_at(f"[{index}]", item, each)
                                  for index, each in enumerate(_checked(value, "a list", list)))
    if origin in (dict, abc.Mapping):
        key_type, item_type = arguments or (str, Any)
        item = reader_of(item_type, known)
        key: Reader = (lambda text: _built(int, lambda: int(text))) if key_type is int else reader_of(key_type, known)
        return lambda value: {_at("[*]", key, name): _at("[*]", item, each)
                              for name, each in _checked(value, "an object", dict).items()}
    return None


def reader_of(kind: Any, known: dict[object, Reader]) -> Reader:
    """Raises TypeError for a type that JSON cannot carry."""
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    if kind in (Any, object):
        return lambda value: value
    if kind is type(None):
        return lambda value: _checked(value, "None", kind)
    if kind in (str, int, bool):
        return lambda value: _checked(value, kind.__name__, kind)
    if kind is float:
        return lambda value: _checked(value, "float", float, int)
    if kind in (datetime.datetime, datetime.date, datetime.time, decimal.Decimal, uuid.UUID):
        return lambda value: _read_text(kind, _checked(value, "str", str))
    if hasattr(kind, "__supertype__"):  # NewType
        return reader_of(kind.__supertype__, known)
    if origin in (typing.Union, types.UnionType):
        readers = [reader_of(each, known) for each in arguments]
        return lambda value: _read_union(readers, value)
    if origin is typing.Literal or isinstance(kind, enum.EnumMeta):
        choices = {each.value if isinstance(each, enum.Enum) else each: each for each in arguments or kind}
        return lambda value: _read_choice(choices, value)
    if _is_model(kind):
        return lambda value: _read_model(kind, value)
    if origin is None and (dataclasses.is_dataclass(kind) or hasattr(kind, "__required_keys__")):
        return known.get(kind) or _record_reader(kind, known)
    if reader := _container_reader(origin or kind, arguments, known):
        return reader
    raise TypeError(f"A payload cannot hold the type {kind!r}. Use a Pydantic model for it.")


def plain(value: Any) -> object:
    """Returns a value that `to_json` accepts."""
    if isinstance(value, enum.Enum):
        return plain(value.value)
    if _is_model(type(value)):
        text = value.model_dump_json(by_alias=True, round_trip=True, warnings=False)
        if '"**********"' in text and _read_model(type(value), json.loads(text)).model_dump() != value.model_dump():
            raise InvalidPayload("has a secret field, which Pydantic would replace with asterisks")
        return json.loads(text)
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {field.name: plain(getattr(value, field.name)) for field in dataclasses.fields(value) if field.init}
    if isinstance(value, abc.Mapping):
        return {key if type(key) in (str, int) else json.loads(to_json(plain(key))): plain(each)
                for key, each in value.items()}
    if isinstance(value, set | frozenset):  # An idempotency key needs the same bytes each time.
        return sorted(map(plain, value), key=to_json)
    return [plain(each) for each in value] if isinstance(value, list | tuple) else value


def check_arrival(sent: Any, read: Any, path: str = "") -> None:
    """Refuses a value that Pydantic has dropped without an error on its way through JSON.

    It does not compare the values themselves, because validators may change them.
    """
    if read is None and isinstance(sent, float) and not math.isfinite(sent):
        raise InvalidPayload("is not a finite number", path)
    if _is_model(type(read)) and isinstance(sent, type(read)):
        for name, field in type(read).model_fields.items():
            if field.exclude or not hasattr(sent, name):
                continue
            before, after = getattr(sent, name), getattr(read, name)
            if name not in read.model_fields_set and before != after:
                raise InvalidPayload("would not reach the handler, because the model writes it under another name than"
                                     " it reads. Give the field one alias for both.", f"{path}.{name}")
            check_arrival(before, after, f"{path}.{name}")
    elif dataclasses.is_dataclass(read) and isinstance(sent, type(read)):
        for name in (each.name for each in dataclasses.fields(read) if each.init):
            check_arrival(getattr(sent, name), getattr(read, name), f"{path}.{name}")
    elif isinstance(sent, abc.Mapping) and isinstance(read, abc.Mapping):
        for key in sent.keys() & read.keys():
            check_arrival(sent[key], read[key], f"{path}[*]")
    elif isinstance(sent, list | tuple) and isinstance(read, list | tuple) and len(sent) == len(read):
        for index, each in enumerate(sent):
            check_arrival(each, read[index], f"{path}[{index}]")


def _convert(value: object) -> object:
    is_record = _is_model(type(value)) or (dataclasses.is_dataclass(value) and not isinstance(value, type))
    return plain(value) if is_record or isinstance(value, enum.Enum) else to_string(value)


_ENCODER = json_encoder(_convert)


def encode(payload: object) -> bytes:
    """Encodes a payload or a result that has no declared type."""
    return b"{}" if payload is None else _ENCODER.encode(payload).encode()
