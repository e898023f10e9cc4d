"""Reads JSON as a declared type. No message quotes the payload, because it gets stored."""

import dataclasses
import datetime
import decimal
import enum
import functools
import json
import re
import typing
import uuid
from collections import abc
from collections.abc import Callable
from typing import Any

from ._errors import InvalidPayload

Reader = Callable[[Any], Any]
"""Takes parsed JSON, and returns a value of one type or raises InvalidPayload."""


class LenientReaders(dict[object, Reader]):
    """The readers that are made with this cache take null for an empty container, as Go writes a nil one."""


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
    if hasattr(kind, "fromisoformat"):
        return _built(kind, lambda: kind.fromisoformat(text))
    return _built(kind, lambda: kind(text))


def is_model(kind: object) -> bool:
    return hasattr(kind, "model_validate_json")


def is_record(kind: object) -> bool:
    return isinstance(kind, type) and (dataclasses.is_dataclass(kind) or is_model(kind))


def step_to(key: object) -> str:
    """A part of a path. It shows a key only if that looks like the name of a field."""
    return f".{key}" if isinstance(key, str) and re.fullmatch(r"[A-Za-z_]\w{0,39}", key, re.ASCII) else "[*]"


def _read_model(kind: Any, value: object) -> Any:
    try:
        return kind.model_validate_json(json.dumps(value))
    except ValueError as error:
        first = error.errors()[0] if hasattr(error, "errors") else {"loc": (), "type": type(error).__name__}
        path = "".join(f"[{part}]" if isinstance(part, int) else step_to(part) for part in first["loc"])
        raise InvalidPayload(f"is invalid: {first['type']}", path) from None


def _read_choice(choices: dict[Any, Any], value: object) -> Any:
    for stored, choice in choices.items():
        if type(stored) is type(value) and stored == value:
            return choice
    raise InvalidPayload(f"must be one of {', '.join(map(repr, choices))}")


def ignored_fields(value: Any, read: Any) -> int:
    """Counts the fields of parsed JSON that the value which was read from it has no place for."""
    if isinstance(value, list) and isinstance(read, list | tuple):
        return sum(map(ignored_fields, value, read, strict=False))
    if not isinstance(value, dict) or read is value:
        return 0
    if is_model(type(read)):
        kept = {name: getattr(read, name) for name in read.model_fields_set}
    elif dataclasses.is_dataclass(read):
        kept = {field.name: getattr(read, field.name) for field in dataclasses.fields(read)
                if field.init and field.name in value}
    else:
        kept = read if isinstance(read, dict) else value
    return max(len(value) - len(kept), 0) + sum(ignored_fields(value[key], kept[key]) for key in kept if key in value)


def _read_union(readers: list[Reader], value: object) -> Any:
    """Prefers the type that ignores the fewest fields, because a smaller type fits the JSON of a larger one."""
    errors, fits = [], []
    for read in readers:
        try:
            fit = read(value)
        except InvalidPayload as error:
            errors.append(error)
            continue
        if not (ignored := ignored_fields(value, fit)):
            return fit
        fits.append((ignored, fit))
    if fits:
        return min(fits, key=lambda each: each[0])[1]
    raise max(errors, key=lambda error: len(error.path))


def _read_key(kind: object, read: Reader, text: str) -> Any:
    """JSON has made a string of an integer key, whose type may also be a NewType, an enumeration or a literal."""
    try:
        return read(text)
    except InvalidPayload:
        if kind is not int and not re.fullmatch(r"-?\d+", text):
            raise
    return read(_built(int, lambda: int(text)))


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
        key = functools.partial(_read_key, key_type, reader_of(key_type, known))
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
    if isinstance(kind, typing.TypeAliasType):
        if kind not in known:
            known[kind] = lambda value: known[kind](value)  # The alias may refer to itself.
            known[kind] = reader_of(kind.__value__, known)
        return known[kind]
    if origin is typing.Union:
        readers = [reader_of(each, known) for each in arguments]
        if isinstance(known, LenientReaders) and type(None) in arguments:
            return lambda value: None if value is None else _read_union(readers, value)
        return lambda value: _read_union(readers, value)
    if origin is typing.Literal or isinstance(kind, enum.EnumMeta):
        choices = {each.value if isinstance(each, enum.Enum) else each: each for each in arguments or kind}
        return lambda value: _read_choice(choices, value)
    if is_model(kind):
        return lambda value: _read_model(kind, value)
    if origin is None and (dataclasses.is_dataclass(kind) or hasattr(kind, "__required_keys__")):
        return known.get(kind) or _record_reader(kind, known)
    if reader := _container_reader(origin or kind, arguments, known):
        if isinstance(known, LenientReaders):
            is_mapping = (origin or kind) in (dict, abc.Mapping)
            return lambda value: reader(({} if is_mapping else []) if value is None else value)
        return reader
    raise TypeError(f"A payload cannot hold the type {kind!r}. Use a Pydantic model for it.")
