"""Finds the variables that an undo reads, but that get their value only after its step.

An undo runs inside the call of its step, so it sees every variable as the action did. That is not enough for
`receipt = saga.step(..., undo=lambda key, _: refund(receipt))`, because nothing has been assigned at that point.
"""

import functools
from collections.abc import Callable, Iterator
from types import CellType, FunctionType, MethodType
from typing import Any, NamedTuple

UNBOUND = object()


def fields_of(value: object) -> Any:
    return value if type(value) is dict else getattr(value, "__dict__", {})


class Variable(NamedTuple):
    """A variable of a closure, or with `field` an attribute or a key of its value."""

    cell: CellType
    field: str | None = None

    def read(self) -> Any:
        try:
            value = self.cell.cell_contents
        except ValueError:
            return UNBOUND
        return value if self.field is None else fields_of(value).get(self.field, UNBOUND)

    def write(self, value: object) -> None:
        if self.field is None:
            self.cell.cell_contents = value
        else:
            fields_of(self.cell.cell_contents)[self.field] = value

    def owner(self) -> object:
        return self.cell if self.field is None else Variable(self.cell).read()


def variables_of(function: object, seen: set[int], path: str = "") -> Iterator[tuple[str, Variable]]:
    """Includes those of the local functions that it uses."""
    while isinstance(function, functools.partial | MethodType):
        function = function.func if isinstance(function, functools.partial) else function.__func__
    if not isinstance(function, FunctionType) or not function.__closure__ or id(function) in seen:
        return
    seen.add(id(function))
    code = function.__code__
    fields = [name for name in (*code.co_names, *code.co_consts) if isinstance(name, str) and name.isidentifier()]
    for name, cell in zip(code.co_freevars, function.__closure__, strict=True):
        yield path + name, (whole := Variable(cell))
        if (value := whole.read()) is not UNBOUND:
            yield from ((f"{path}{name}.{field}", Variable(cell, field)) for field in fields)
            yield from variables_of(value, seen, f"{path}{name}/")


def differ(first: object, second: object) -> bool:
    try:
        return first is not second and bool(first != second)
    except (TypeError, ValueError):  # An array compares by element.
        return True


def is_interned(value: object) -> bool:
    """Whether another value can be the same object by chance."""
    return value is None or isinstance(value, int) and -5 <= value <= 256 or isinstance(value, str) and len(value) < 2


class Captures:
    """What an undo reads and its action does not, as the first run of the function assigns it."""

    def __init__(self, action: Callable[..., object], undo: Callable[..., object]) -> None:
        shared = {(id(cell), field) for _, (cell, field) in variables_of(action, set())}
        self._variables = {name: each for name, each in variables_of(undo, set())
                           if (id(each.cell), each.field) not in shared}
        self._first = {name: each.read() for name, each in self._variables.items()}
        self._results: set[str] = set()
        """The variables to which the step's own result is assigned."""
        self.result: object = UNBOUND

    def look_again(self) -> None:
        """Is called at the next step or at the end, when the result of this one has been assigned."""
        for name, variable in self._variables.items():
            before, now = self._first[name], variable.read()
            is_empty = before is None or before is UNBOUND
            if now is self.result and now is not before and now is not UNBOUND and (is_empty or not is_interned(now)):
                self._results.add(name)
            elif self._is_unassigned(name):
                self._first[name] = now

    def changed(self, again: Callable[..., object] | None) -> str | None:
        """Names a variable that has had two values since the step, so that the undo could mean either.

        `again` is the same undo in a later run. What both runs share is not the function's own, and may change.
        """
        owners = {name: each.owner() for name, each in variables_of(again, set())}
        return next((name.rpartition("/")[2] for name, each in self._variables.items()
                     if name not in self._results and not self._is_unassigned(name)
                     and owners.get(name) is not each.owner() and differ(self._first[name], each.read())), None)

    def complete(self, again: Callable[..., object]) -> None:
        """Gives the undo of a later run the step's result, and the variables that have not been assigned yet."""
        for name, variable in list(variables_of(again, set())):
            if name in self._results:
                variable.write(self.result)
            elif name in self._variables and variable.field is None and variable.read() is UNBOUND:
                if (later := self._variables[name].read()) is not UNBOUND:
                    variable.write(later)

    def _is_unassigned(self, name: str) -> bool:
        return self._first[name] is UNBOUND and self._variables[name].field is None
