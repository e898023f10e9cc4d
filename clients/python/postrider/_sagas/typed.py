"""Gives the stored values of a saga their types again."""

import copy
import dataclasses
import functools
import inspect
import json
import typing
from annotationlib import Format
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from .._codec import check_read_back
from .._errors import InvalidPayload, Refused
from .._event import to_json
from .._payloads import Reader, is_model, is_record, reader_of
from .._values import is_parsed_json, key_form, write
from .values import Entry, StepFailed

MAX_REFUSAL_BYTES = 4096
JSON_TYPES = (Any, object, None, type(None), str, int, float, bool, list, dict, Ellipsis)


@dataclasses.dataclass(frozen=True)
class Declared:
    """The annotation of a saga's input or result."""

    kind: Any
    read: Reader

    def parse(self, text: str) -> Any:
        return self.read(json.loads(text))

    def check(self, value: object, text: str) -> None:
        """Raises InvalidPayload unless the value can be read back. Parsed JSON is converted by its reader."""
        arrived = self.parse(text)
        if is_record(type(arrived)) or not is_parsed_json(value):
            check_read_back(value, arrived, text, self.kind)

    def read_if_fitting(self, value: object) -> Any:
        """For a value that was stored before its annotation counted, and has always arrived as JSON."""
        try:
            return self.read(value)
        except InvalidPayload:
            return value


def _is_plain(kind: Any, seen: frozenset[int] = frozenset()) -> bool:
    """Whether parsed JSON already has this type."""
    origin = typing.get_origin(kind)
    if origin is typing.Literal or id(kind) in seen:
        return all(type(each) in JSON_TYPES for each in typing.get_args(kind))
    if hasattr(kind, "__required_keys__"):
        return all(_is_plain(each, seen | {id(kind)}) for each in typing.get_type_hints(kind).values())
    if isinstance(kind, typing.TypeAliasType):
        return _is_plain(kind.__value__, seen | {id(kind)})
    if origin is None:
        return _is_plain(kind.__supertype__, seen) if hasattr(kind, "__supertype__") else kind in JSON_TYPES
    arguments = typing.get_args(kind)
    if origin in (tuple, set, frozenset) or origin in (dict, Mapping) and arguments[:1] == (int,):
        return False
    return all(_is_plain(each, seen) for each in arguments)


@functools.lru_cache(maxsize=256)
def presumed(kind: type) -> Declared | None:
    """A saga that is known only by name is presumed to declare the type of a record that it is given."""
    try:
        return Declared(kind, reader_of(kind, {})) if is_record(kind) else None
    except TypeError:  # No saga can declare this type.
        return None


def annotations_of(function: Callable[..., object]) -> tuple[Declared | None, Declared | None]:
    """Those of the input and of the result. JSON needs none, and a type that it cannot carry is ignored."""
    signature = inspect.signature(function, annotation_format=Format.FORWARDREF)
    parameters = list(signature.parameters.values())[1:2]
    scope = getattr(inspect.unwrap(function), "__globals__", {})

    def declared(annotation: object, is_input: bool) -> Declared | None:
        def holder() -> None:
            """Each annotation is resolved alone, because another may name a type that only the checker imports."""

        holder.__annotations__ = {"value": annotation}
        kind = None
        try:
            kind = typing.get_type_hints(holder, scope)["value"]
            return None if _is_plain(kind) else Declared(kind, reader_of(kind, {}))
        except (NameError, AttributeError, SyntaxError, TypeError):
            if is_input and is_record(kind):
                raise
            return None

    input = parameters[0].annotation if parameters else None
    return declared(input, True), declared(signature.return_annotation, False)


def is_same_input(stored: Any, given: Any) -> bool:
    """Compares parsed JSON. A deployment may add fields to an object, or remove some."""
    if isinstance(stored, dict) and isinstance(given, dict):
        common = stored.keys() & given.keys()
        return len(common) == min(len(stored), len(given)) and all(
            is_same_input(stored[key], given[key]) for key in common)
    if isinstance(stored, list) and isinstance(given, list):
        return len(stored) == len(given) and all(map(is_same_input, stored, given, strict=True))
    return bool(stored == given) and isinstance(stored, bool) == isinstance(given, bool)


def check_renames(stored: Any, read: Any, allowed: int | None) -> int:
    """Returns how many fields of parsed JSON the records that were read from it do not know.

    Raises InvalidPayload if those are more than `allowed`, and an object that has some also lacks a field.
    """
    records = list(_differences(stored, read))
    count = sum(unknown for unknown, _ in records)
    missing = [name for unknown, names in records if unknown for name in names]
    if missing and allowed is not None and count > allowed:
        raise InvalidPayload("is missing beside unknown fields, so keep its former name", f".{missing[0]}")
    return count


def _differences(stored: Any, read: Any) -> Iterator[tuple[int, list[str]]]:
    """Yields the number of unknown fields and the missing names of each record."""
    pairs: list[tuple[Any, Any]] = []
    if isinstance(stored, list) and isinstance(read, list | tuple):
        pairs = list(zip(stored, read, strict=False))
    elif isinstance(stored, dict) and isinstance(read, dict):
        pairs = [(stored[key], read[key]) for key in stored.keys() & read.keys()]
    elif isinstance(stored, dict) and dataclasses.is_dataclass(read):
        fields = {field.name: field.init for field in dataclasses.fields(read)}
        missing = [name for name, is_read in fields.items() if is_read and name not in stored]
        yield sum(stored[name] is not None for name in stored.keys() - fields), missing
        pairs = [(stored[name], getattr(read, name, None)) for name in stored.keys() & fields]
    for pair in pairs:
        yield from _differences(*pair)


def filled(stored: Any, given: Any) -> Any:
    """Adds the fields that a stored input lacks. Both are parsed JSON."""
    if isinstance(stored, dict) and isinstance(given, dict):
        return given | {key: filled(each, given.get(key)) for key, each in stored.items()}
    if isinstance(stored, list) and isinstance(given, list) and len(stored) == len(given):
        return list(map(filled, stored, given, strict=True))
    return stored


def _form_of(value: object) -> Any:
    return json.loads(write(value, is_declared=True))


def restored(stored: Any, given: Any) -> Any:
    """Returns a stored input with the types of the one that the function gives now, or raises InvalidPayload."""
    if stored == _form_of(given):
        return copy.deepcopy(given)
    if is_record(type(given)):
        read = reader_of(type(given), {})(stored)
        if not is_same_input(stored, _form_of(read)):
            raise InvalidPayload("is not read back as it was stored")
        if is_model(type(given)):  # A default that was stored still counts as unset.
            read.model_fields_set.difference_update(
                [name for name, each in given if name not in given.model_fields_set and getattr(read, name) == each])
        return read
    if isinstance(given, Mapping):
        keys = {key_form(key): key for key in given}
        return {keys.get(name, name): restored(each, given[keys[name]]) if name in keys else each
                for name, each in stored.items()}
    if isinstance(given, list | tuple):
        return (list if isinstance(given, list) else tuple)(map(restored, stored, given, strict=False))
    return copy.deepcopy(given)


def refusal_json(error: Refused, code: str) -> str:
    """The class of a refusal, and those of its attributes that are plain JSON and fit."""
    kind = type(error)
    stored: dict[str, Any] = {"code": code, "types": [kind.__qualname__], "module": kind.__module__, "fields": {}}
    for name, value in vars(error).items():
        try:
            if name != "code" and is_parsed_json(value) and len(write([stored, name, value])) <= MAX_REFUSAL_BYTES:
                stored["fields"][name] = value
        except (InvalidPayload, RecursionError):
            continue
    return to_json(stored)


def _subclasses(kind: type[Refused]) -> Iterator[type[Refused]]:
    for each in kind.__subclasses__():
        yield each
        yield from _subclasses(each)


def error_of(entry: Entry, refusal: str | None, failure: str | None) -> Refused:
    """What a step raises that has not succeeded. A subclass is restored without its constructor."""
    stored = json.loads(refusal or "null")
    if not stored or stored["code"] != entry.code:
        if entry.status != "failed":
            return Refused(entry.code)
        cause = json.loads(failure or "{}")
        return StepFailed(entry.code, entry.name, cause.get("type", ""), cause.get("message", ""))
    # A module is `__main__` in one process and has its name in another, so it only decides between namesakes.
    namesakes = [each for each in _subclasses(Refused) if each.__qualname__ in stored["types"][:1]]
    kind = max(reversed(namesakes), key=lambda each: each.__module__ == stored.get("module"), default=Refused)
    error = kind.__new__(kind, entry.code)
    vars(error).update(stored["fields"], code=entry.code)
    return error
