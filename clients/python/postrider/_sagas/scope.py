"""Finds the variables and objects that a function can reach, and tells which of their fields its code names."""

import collections
import functools
import sysconfig
from collections.abc import Iterator
from types import CellType, CodeType, FunctionType, MemberDescriptorType, MethodType, ModuleType
from typing import Any, NamedTuple, cast

UNBOUND = object()
LENGTH = object()
"""The only field of a set, and of a collection that is too large to copy at each step."""
MAX_DEPTH = 3
MAX_COPIED_ITEMS = 256
MAX_FOLLOWED_ITEMS = 16
LIBRARIES = tuple({sysconfig.get_path(name) for name in ("stdlib", "purelib", "platlib")})
PLAIN = frozenset({type(None), bool, int, float, str, bytes})

Path = tuple[object, ...]
"""The way from the function to a holder, which is the same in each run of a saga's function."""
Place = tuple[Path, Any]
"""A holder, and the key of one of its fields."""


@functools.lru_cache(maxsize=1024)
def _slots_of(kind: type) -> dict[str, MemberDescriptorType]:
    return {name: each for base in kind.__mro__ if "__slots__" in vars(base)
            for name, each in vars(base).items() if isinstance(each, MemberDescriptorType)}


def fields_of(value: Any) -> dict[Any, Any]:
    """Returns a shallow copy. It evaluates no property, and no lazy object."""
    kind: Any = type(value)
    if kind is CellType:
        try:
            return {None: value.cell_contents}
        except ValueError:
            return {}
    if issubclass(kind, dict | list | tuple | set | collections.deque):
        if len(value) > MAX_COPIED_ITEMS or issubclass(kind, set | collections.deque):
            return {LENGTH: len(value)}
        return dict.copy(value) if issubclass(kind, dict) else dict(enumerate(value))
    try:
        fields = dict(object.__getattribute__(value, "__dict__"))
    except Exception:  # A proxy's `__dict__` can raise anything.
        fields = {}
    for name, slot in _slots_of(kind).items():
        try:
            fields[name] = slot.__get__(value)
        except AttributeError:
            continue
    return fields


class Holder(NamedTuple):
    """The cell of a variable, an object or a collection, with the fields that it had when it was found."""

    value: Any
    fields: dict[Any, Any]
    name: str
    parent: Place | None

    @property
    def is_variable(self) -> bool:
        return type(self.value) is CellType

    @property
    def has_items(self) -> bool:
        return issubclass(type(self.value), dict | list | tuple | set | collections.deque)

    def name_of(self, key: object) -> str:
        """The key of an item may be data, so it is left out."""
        return self.name if self.is_variable or self.has_items else f"{self.name}.{key}"

    def changes(self) -> Iterator[tuple[Any, object, object]]:
        """Yields each key that has another object now, with the old and the new one."""
        fields = fields_of(self.value)
        for key in self.fields | fields:
            before, now = self.fields.get(key, UNBOUND), fields.get(key, UNBOUND)
            if before is not now and (key is not LENGTH or before != now):
                yield key, before, now

    def write(self, key: Any, value: object) -> None:
        if key is LENGTH or value is UNBOUND:
            return
        if self.is_variable:
            self.value.cell_contents = value
        elif isinstance(self.value, list):
            self.value[key:key + 1] = [value]
        elif self.has_items:
            self.value[key] = value
        elif slot := _slots_of(cast(type, type(self.value))).get(key):
            slot.__set__(self.value, value)
        else:
            vars(self.value)[key] = value


@functools.lru_cache(maxsize=1024)
def _names_in(code: CodeType) -> frozenset[str]:
    nested = (_names_in(each) for each in code.co_consts if isinstance(each, CodeType))
    return frozenset(code.co_names).union((each for each in code.co_consts if isinstance(each, str)), *nested)


def _package_of(value: object) -> str:
    return str(getattr(value, "__module__", "")).partition(".")[0]


class Scope:
    """Starts from a function's closure, its defaults, its `self` and the arguments of a partial."""

    def __init__(self, function: object) -> None:
        self.holders: dict[Path, Holder] = {}
        self._functions: list[FunctionType] = []
        seen: set[int] = set()
        queue: list[tuple[Any, Path, str, Place | None, int]] = [(function, (), "self", None, 0)]
        for value, path, name, parent, depth in queue:
            kind = type(value)
            if kind in PLAIN or id(value) in seen or issubclass(kind, type | ModuleType):
                continue
            seen.add(id(value))
            if kind is FunctionType or kind is MethodType or issubclass(kind, functools.partial):
                queue.extend((part, (*path, key), label, parent, depth) for key, label, part in self._parts_of(value))
            elif depth < MAX_DEPTH and _package_of(kind) != "postrider":
                holder = self.holders[path] = Holder(value, fields_of(value), name, parent)
                if not holder.has_items or len(holder.fields) <= MAX_FOLLOWED_ITEMS:
                    below = depth + (not holder.is_variable)
                    queue.extend((part, (*path, key), holder.name_of(key), (path, key), below)
                                 for key, part in holder.fields.items() if type(part) not in PLAIN)

    def _parts_of(self, function: Any) -> list[tuple[object, str, object]]:
        """Returns a key, a name and a value for each."""
        if isinstance(function, MethodType):
            return [("function", "", function.__func__), ("self", "self", function.__self__)]
        if isinstance(function, functools.partial):
            arguments = [*enumerate(function.args), *function.keywords.items()]
            return [((), "self", function.func), *((key, f"argument {key}", each) for key, each in arguments)]
        self._functions.append(function)
        code = function.__code__
        named = [*zip(code.co_freevars, function.__closure__ or (), strict=True),
                 *zip(code.co_varnames[:code.co_argcount][::-1], (function.__defaults__ or ())[::-1], strict=False),
                 *(function.__kwdefaults__ or {}).items()]
        return [(name, name, each) for name, each in named]

    @property
    def code(self) -> CodeType | None:
        return self._functions[0].__code__ if self._functions else None

    @functools.cached_property
    def names(self) -> set[str]:
        """The attributes and strings in its code, and in the application's functions and methods that this names."""
        names, seen = {"__call__"}, set[int]()
        package = _package_of(self._functions[0]) if self._functions else ""
        found: list[Any] = [*self._functions, *(holder.value for holder in self.holders.values())]
        spaces: list[Any] = []
        while found:
            value = found.pop()
            kind = type(value)
            if id(value) in seen or kind in PLAIN:
                pass
            elif kind is FunctionType:
                if _package_of(value) == package or not (
                        _package_of(value) == "postrider" or value.__code__.co_filename.startswith(LIBRARIES)):
                    names |= _names_in(value.__code__)
                    found += [value.__globals__.get(name) for name in _names_in(value.__code__)]
                found.append(getattr(value, "__wrapped__", None))
            elif issubclass(kind, property | staticmethod | classmethod | MethodType | functools.partial):
                found += [getattr(value, name, None) for name in ("fget", "__func__", "__self__", "func")]
            elif issubclass(kind, ModuleType):
                spaces.append(vars(value))
            elif kind is CellType:
                found += fields_of(value).values()
            else:
                spaces += map(vars, (value if issubclass(kind, type) else kind).__mro__)
            seen.add(id(value))
            if not found:
                found = [space[name] for space in spaces for name in names & space.keys()
                         if id(space[name]) not in seen]
        return names

    def uses(self, place: Place) -> bool:
        """Code that names no key of a collection may use any."""
        holder, key = self.holders[place[0]], place[1]
        if holder.parent and not self.uses(holder.parent):
            return False
        if holder.is_variable or key in self.names:
            return True
        return holder.has_items and self.names.isdisjoint(holder.fields | fields_of(holder.value))
