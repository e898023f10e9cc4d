"""Finds an undo that has captured a loop's variable.

A closure sees the last value of a variable. An action runs at once, so it works, but the undos run after the loop. They
would all undo the last item, and none of the others.
"""

from collections.abc import Callable
from types import CellType, CodeType, FunctionType
from typing import NamedTuple

UNBOUND = object()


class Capture(NamedTuple):
    step: str
    variable: str
    cell: CellType
    value: object


def value_in(cell: CellType) -> object:
    try:
        return cell.cell_contents
    except ValueError:
        return UNBOUND


def has_changed(capture: Capture) -> bool:
    value = value_in(capture.cell)
    try:
        return value is not capture.value and bool(value != capture.value)
    except (TypeError, ValueError):  # An array compares by element.
        return True


class Captures:
    """Only an undo whose code serves several steps is judged, so a variable can be assigned again outside of loops."""

    def __init__(self) -> None:
        self.changed: Capture | None = None
        self._last: dict[CodeType, list[Capture]] = {}

    def add(self, step: str, undo: Callable[..., object]) -> None:
        if not isinstance(undo, FunctionType) or not undo.__closure__:
            return
        code = undo.__code__
        self.changed = self.changed or next(filter(has_changed, self._last.get(code, ())), None)
        self._last[code] = [Capture(step, variable, cell, value_in(cell))
                            for variable, cell in zip(code.co_freevars, undo.__closure__, strict=True)]
