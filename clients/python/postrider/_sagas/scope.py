"""Finds the variables and objects that a function can reach, and tells which of their fields its code names."""

import collections
import functools
import operator
import sys
import sysconfig
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from types import CellType, CodeType, FunctionType, MemberDescriptorType, MethodType, ModuleType
from typing import Any, cast

UNBOUND = object()
LENGTH = object()
"""The only field of a set, and of a collection that is too large to copy at each step."""
MAX_DEPTH = 3
MAX_COPIED_ITEMS = 256
MAX_FOLLOWED_ITEMS = 16
LIBRARIES = tuple({sysconfig.get_path(name) for name in ("stdlib", "purelib", "platlib")})
PLAIN = frozenset({type(None), bool, int, float, str, bytes})
UNCOPIED = set, collections.deque

Path = tuple[object, ...]
"""The way from the function to a holder, which is the same in each run of a saga's function."""
Place = tuple[Path, Any]
"""A holder, and the key of one of its fields."""
Change = tuple[Any, object, object]
"""The key of a field that has another object now, with the old and the new one."""
Reader = Callable[[Any], dict[Any, Any]]


@functools.lru_cache(maxsize=1024)
def _slots_of(kind: type) -> dict[str, MemberDescriptorType]:
    return {name: each for base in kind.__mro__ if "__slots__" in vars(base)
            for name, each in vars(base).items() if isinstance(each, MemberDescriptorType)}


def _variable(cell: CellType) -> dict[Any, Any]:
    try:
        return {None: cell.cell_contents}
    except ValueError:
        return {}


def _length(value: Any) -> dict[Any, Any]:
    return {LENGTH: len(value)}


def _entries(value: dict[Any, Any]) -> dict[Any, Any]:
    return dict.copy(value) if len(value) <= MAX_COPIED_ITEMS else _length(value)


def _items(value: Any) -> dict[Any, Any]:
    return dict(enumerate(value)) if len(value) <= MAX_COPIED_ITEMS else _length(value)


def _attributes(value: object) -> dict[Any, Any]:
    try:
        return dict(object.__getattribute__(value, "__dict__"))
    except Exception:  # A proxy's `__dict__` can raise anything.
        return {}


def _attributes_and_slots(value: Any) -> dict[Any, Any]:
    fields = _attributes(value)
    for name, slot in _slots_of(cast(type, type(value))).items():
        try:
            fields[name] = slot.__get__(value)
        except AttributeError:
            continue
    return fields


def _package_of(value: object) -> str:
    return str(getattr(value, "__module__", "")).partition(".")[0]


@functools.lru_cache(maxsize=1024)
def _reader_of(kind: Any) -> Reader | None:
    """Returns None for a type whose values are not followed."""
    if kind in PLAIN or issubclass(kind, type | ModuleType) or _package_of(kind) == "postrider":
        return None
    for bases, read in (CellType, _variable), (dict, _entries), (list | tuple, _items), (UNCOPIED, _length):
        if issubclass(kind, bases):
            return read
    return _attributes_and_slots if _slots_of(kind) else _attributes


def _is_scalar(kind: Any) -> bool:
    """Whether it is a value of the standard library, such as a number, a date or a UUID."""
    return _package_of(kind) in sys.stdlib_module_names and kind.__eq__ is not object.__eq__ and bool(kind.__hash__)


def fields_of(value: object) -> dict[Any, Any]:
    """Returns a shallow copy. It evaluates no property, and no lazy object."""
    kind: Any = type(value)
    read = _reader_of(kind)
    return read(value) if read else {}


class Holder:
    """The cell of a variable, an object or a collection, with the fields that it had when it was found."""

    __slots__ = ("fields", "label", "parent", "path", "read", "value")

    def __init__(self, value: Any, read: Reader, path: Path, label: str, parent: "tuple[Holder, Any] | None") -> None:
        self.value, self.read, self.path, self.label, self.parent = value, read, path, label, parent
        self.fields = read(value)

    @property
    def is_variable(self) -> bool:
        return self.read is _variable

    @property
    def has_items(self) -> bool:
        return self.read in (_entries, _items, _length)

    def name_of(self, key: object) -> str:
        """The key of an item may be data, so it is left out."""
        name = self.parent[0].name_of(self.parent[1]) if self.parent and not self.label else self.label
        return name if self.is_variable or self.has_items else f"{name}.{key}"

    def get(self, key: object) -> object:
        return self.read(self.value).get(key, UNBOUND)

    def changes(self) -> list[Change]:
        old, new = self.fields, self.read(self.value)
        if [*old] == [*new] and all(map(operator.is_, old.values(), new.values(), strict=True)):
            return []
        pairs = ((key, old.get(key, UNBOUND), new.get(key, UNBOUND)) for key in old | new)
        return [(key, before, now) for key, before, now in pairs
                if before is not now and (key is not LENGTH or before != now)]

    def can_restore(self, key: object) -> bool:
        """The items of a list move when an earlier one is removed."""
        return key is not LENGTH and self.read is not _items

    def write(self, key: Any, value: object) -> None:
        if key is LENGTH or value is UNBOUND or isinstance(self.value, tuple):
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


class Scope:
    """Starts from a function's closure, its defaults, its `self` and the arguments of a partial."""

    def __init__(self, function: object) -> None:
        self.holders: dict[Path, Holder] = {}
        self._functions: list[FunctionType] = []
        self.arguments: list[object] = []
        """The plain values among its defaults and arguments. A step adds its input."""
        seen: set[int] = set()
        queue: list[tuple[Any, Path, str, tuple[Holder, Any] | None, int]] = [(function, (), "self", None, 0)]
        for value, path, label, parent, depth in queue:  # This runs for each step, also on a replay.
            kind: Any = type(value)
            if kind in PLAIN:
                self.arguments.append(value)
            if (read := _reader_of(kind)) is None or id(value) in seen:
                continue
            seen.add(id(value))
            if kind is FunctionType or kind is MethodType or issubclass(kind, functools.partial):
                queue += [(part, (*path, key), name, parent, depth) for key, name, part in self._parts_of(value)]
            elif depth < MAX_DEPTH:
                holder = self.holders[path] = Holder(value, read, path, label, parent)
                if len(holder.fields) <= MAX_FOLLOWED_ITEMS or not holder.has_items:
                    below = depth + (read is not _variable)
                    for key, part in holder.fields.items():
                        if type(part) not in PLAIN:
                            queue.append((part, (*path, key), "", (holder, key), below))

    def _parts_of(self, function: Any) -> list[tuple[Any, str, Any]]:
        """Returns a key, a name and a value for each."""
        if isinstance(function, MethodType):
            return [("function", "", function.__func__), ("self", "self", function.__self__)]
        if isinstance(function, functools.partial):
            arguments = [*enumerate(function.args), *function.keywords.items()]
            return [((), "self", function.func), *((key, f"argument {key}", each) for key, each in arguments)]
        self._functions.append(function)
        code = function.__code__
        parts = [*zip(code.co_freevars, code.co_freevars, function.__closure__ or (), strict=True)]
        if defaults := function.__defaults__:
            names = code.co_varnames[:code.co_argcount][::-1]
            parts += zip(names, names, defaults[::-1], strict=False)
        if keywords := function.__kwdefaults__:
            parts += zip(keywords, keywords, keywords.values(), strict=True)
        return parts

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

    @functools.cached_property
    def _strings(self) -> set[str]:
        """Those from which it may compute a key."""
        fields = (each for holder in self.holders.values() for each in holder.fields.values())
        inner = (each for argument in self.arguments for each in fields_of(argument).values())
        return {each for each in (*self.arguments, *fields, *inner) if isinstance(each, str)}

    def uses(self, place: Place) -> bool:
        """This is a guess, so it may only excuse a change. Code that names no key of a collection may use any."""
        holder, key = self.holders[place[0]], place[1]
        if holder.parent and not self.uses((holder.parent[0].path, holder.parent[1])):
            return False
        if holder.is_variable or key in self.names or key in self._strings:
            return True
        return holder.has_items and self.names.isdisjoint(holder.fields | fields_of(holder.value))

    @functools.cached_property
    def paths(self) -> dict[int, Path]:
        """By the id of a holder's value."""
        return {id(holder.value): path for path, holder in self.holders.items()}

    def place_of(self, holder: Holder, key: object) -> Place | None:
        """Finds a field of another scope, if this one uses it too."""
        path = self.paths.get(id(holder.value))
        return (path, key) if path is not None and self.uses((path, key)) else None

    def differs(self, first: object, second: object) -> bool:
        """Compares two values to any depth, except for its own holders and for attributes that it does not name."""
        pairs: list[tuple[Any, Any]] = [(first, second)]
        seen = set[int]()
        for one, other in pairs:
            kind: Any = type(one)
            if one is other or id(one) in seen or id(one) in self.paths and one is not first:
                continue
            if kind.__qualname__ != type(other).__qualname__:
                return True
            read = _reader_of(kind)
            if read is _entries:
                if one.keys() != other.keys():
                    return True
                pairs += [(each, other[key]) for key, each in one.items()]
            elif read is _items or issubclass(kind, collections.deque):
                if len(one) != len(other):
                    return True
                pairs += zip(one, other, strict=True)
            elif read is _length or _is_scalar(kind) and not callable(one):
                if one != other:
                    return True
                continue
            else:
                ours, theirs = fields_of(one), fields_of(other)
                pairs += [(ours.get(name), theirs.get(name)) for name in self.names.intersection(ours | theirs)]
            seen.add(id(one))
        return False

    @contextmanager
    def replacing(self, values: Mapping[Place, object]) -> Iterator[None]:
        kept = {(path, key): self.holders[path].get(key) for path, key in values}
        for (path, key), value in values.items():
            self.holders[path].write(key, value)
        try:
            yield
        finally:
            for (path, key), value in kept.items():
                self.holders[path].write(key, value)
