"""Writes a value of a declared type, and reads it back to find what docs/reference/values.md refuses."""

import contextlib
import functools
import json
import types
import typing
from collections.abc import Iterable, Iterator, Mapping, Sequence
from numbers import Number
from typing import Any, Generic, TypeVar, cast

from ._errors import InvalidPayload
from ._event import JSON
from ._payloads import LenientReaders, is_model, is_record, reader_of, step_to
from ._values import is_equal, name_of, parts_of, write

P = TypeVar("P")
Path = tuple[str | int, ...]


def _class_of(kind: Any) -> object:
    """The class of a type's values. Pydantic makes a class of its own for each parameter of a generic model."""
    origin = getattr(kind, "__pydantic_generic_metadata__", {}).get("origin") or typing.get_origin(kind) or kind
    return dict if origin is Mapping or hasattr(kind, "__required_keys__") else list if origin is Sequence else origin


def _members(kinds: Iterable[Any]) -> Iterator[Any]:
    """Takes unions and aliases apart."""
    for kind in kinds:
        origin, arguments = typing.get_origin(kind), typing.get_args(kind)
        if origin in (typing.Union, types.UnionType, typing.Annotated):
            yield from _members(arguments[:1] if origin is typing.Annotated else arguments)
        elif origin is typing.Literal:
            yield from map(type, arguments)
        elif alias := getattr(kind, "__supertype__", None) or getattr(kind, "__value__", None):
            yield from _members([alias, *arguments])
        else:
            yield kind


@functools.lru_cache(maxsize=256)
def _field_types(kind: Any) -> dict[Any, Any]:
    if is_model(kind):
        return {name: field.annotation for name, field in kind.model_fields.items()}
    try:
        return typing.get_type_hints(kind, localns={kind.__name__: kind})
    except NameError:  # Pydantic also resolves the local names of a function.
        return {}


def _types_at(kinds: list[Any], read: Any, key: str | int) -> Iterator[Any]:
    for kind in [read.__class__] if is_record(type(read)) else _members(kinds):
        arguments = typing.get_args(kind)
        if kind in (Any, object):
            yield kind
        elif is_record(kind) or hasattr(kind, "__required_keys__"):
            yield _field_types(kind).get(key)
        elif _class_of(kind) is tuple and ... not in arguments and isinstance(key, int):
            yield from arguments[key:key + 1]
        else:
            yield from arguments[-1:] if isinstance(read, Mapping) else arguments[:1]


def _is_other_member(kinds: list[Any], sent: object, read: object) -> bool:
    """Whether the two values belong to different members of a union."""
    classes = [_class_of(kind) for kind in _members(kinds)]
    first, second = (next((each for each in (*type(value).__mro__, Any) if each in classes), None)
                     for value in (sent, read))
    return None not in (first, second) and first is not second


def _parts(value: object) -> dict[Any, Any]:
    """The parts of a container or a record, under keys that are the same after a trip through JSON."""
    if isinstance(value, set | frozenset):
        value = sorted(value, key=name_of)
    return {name_of(key) if isinstance(value, Mapping) else key: each for key, each in parts_of(value)}


def _is_alike(first: object, second: object) -> bool:
    """Compares scalars, and only the keys of values that have parts."""
    before, after = _parts(first), _parts(second)
    return before.keys() == after.keys() if before or after else is_equal(first, second)


def _refusal(problem: str, path: Path) -> InvalidPayload:
    return InvalidPayload(problem, "".join(f"[{key}]" if isinstance(key, int) else step_to(key) for key in path))


def _conversions(kinds: list[Any], sent: Any, form: Any, read: Any, path: Path,
                 is_validated: bool) -> Iterator[tuple[Path, object]]:
    """Yields what the reader has changed in a record that had already passed its validators, and refuses the rest."""
    before, after = _parts(sent), _parts(read)
    if type(sent) is not type(read) and _is_other_member(kinds, sent, read):
        # A string is the JSON form of a UUID or a date, and a list is that of a tuple.
        is_form = list in (type(sent), type(read)) or str in (type(sent), type(read)) and name_of(sent) == name_of(read)
        if not (is_form or is_equal(sent, read)):
            raise _refusal(f"would arrive as {type(read).__name__}, not as {type(sent).__name__}. Declare a type that"
                           " tells them apart, or send the type that would arrive.", path)
    is_comparable = type(sent) is type(read) or isinstance(sent, Number) and isinstance(read, Number)
    if is_validated and is_comparable and not _is_alike(sent, read) and not _is_alike(form, read):
        yield path, read
    if is_record(type(read)):
        is_validated = _class_of(type(read)) in type(sent).__mro__
    fields, forms = type(read).model_fields if is_validated and is_model(type(read)) else {}, _parts(form)
    for key in filter(after.__contains__, before):
        if key in fields and key not in read.model_fields_set and not is_equal(before[key], after[key]):
            raise _refusal("would not arrive, because the model writes it under another name than it reads. Give the"
                           " field one alias for both.", (*path, key))
        if type(before[key]) is type(after[key]) in (str, int, float, bool, type(None)) and before[key] == after[key]:
            continue
        name = key in fields and fields[key].serialization_alias or key
        yield from _conversions([*_types_at(kinds, read, key)], before[key], forms.get(name), after[key], (*path, key),
                                is_validated)


def check_read_back(sent: object, read: object, body: str | bytes, declared: object) -> None:
    """Refuses another member of a union, and a conversion that would be applied twice.

    A validator that only normalizes, as `str.lower` does, changes nothing in one more pass. Neither does a division
    that has reached zero, which is refused nevertheless.
    """
    conversions, again = [*_conversions([declared], sent, json.loads(body), read, (), False)], None
    if conversions:
        with contextlib.suppress(InvalidPayload):
            again = reader_of(declared, {})(json.loads(write(read, is_declared=True)))

    @functools.cache
    def parts_at(path: Path) -> dict[Any, Any]:
        return _parts(parts_at(path[:-1]).get(path[-1]) if path else again)

    for path, value in conversions:
        if not _is_alike(value, parts_at(path[:-1]).get(path[-1])) or isinstance(value, Number) and not value:
            raise _refusal("would arrive changed, because a validator converts it a second time. Send the validator's"
                           " input as a dictionary.", path)


def _parsed(body: bytes) -> Any:
    try:
        return json.loads(body)
    except (ValueError, RecursionError):
        raise InvalidPayload("is not JSON") from None


class JsonCodec(Generic[P]):
    """Writes and reads a declared type as plain JSON. A value arrives as that type reads its JSON form."""

    content_type = JSON

    def __init__(self, payload: type[P]) -> None:
        self._declared, self._read = payload, reader_of(payload, {})
        self._read_leniently = reader_of(payload, LenientReaders())

    def encode(self, payload: P) -> bytes:
        body = write(payload, is_declared=True)
        check_read_back(payload, self._read(_parsed(body)), body, self._declared)
        return body

    def decode(self, body: bytes) -> P:
        value = _parsed(body)
        try:
            return cast(P, self._read(value))
        except InvalidPayload:  # Only now, so that a member of a union that fits as it is wins.
            return cast(P, self._read_leniently(value))
