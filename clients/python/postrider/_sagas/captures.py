"""Follows the variables and objects that an undo can reach, from its step to the end of the function.

An undo runs inside the call of its step, so it sees every variable as the action did. That is not enough for
`receipt = saga.step(..., undo=lambda key, _: refund(receipt))`, because nothing has been assigned at that point.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from .._payloads import is_record
from .scope import UNBOUND, Holder, Path, Place, Scope, fields_of

Assignments = dict[int, dict[Any, tuple["Captures", Path]]]
"""By a holder's id and a key, the last step of a turn after which the function has assigned that field."""


def differ(first: Any, second: Any) -> bool:
    try:
        return first is not second and bool(first != second)
    except (TypeError, ValueError):  # An array compares by element.
        return True


def is_interned(value: object) -> bool:
    """Whether another value can be the same object by chance."""
    return value is None or isinstance(value, int) and -5 <= value <= 256 or isinstance(value, str) and len(value) < 2


def ids_within(result: object) -> set[int]:
    parts = [result]
    for part in parts:
        if isinstance(part, dict):
            parts.extend(part.values())
        elif isinstance(part, list | tuple):
            parts.extend(part)
        elif is_record(type(part)):
            parts.extend(fields_of(part).values())
    return {id(part) for part in parts if part is not None}


class Captures:
    """What becomes of an undo's scope in the first run of the function."""

    def __init__(self, action: Callable[..., object], undo: Callable[..., object], assignments: Assignments) -> None:
        self._scope, self._assignments = Scope(undo), assignments
        self._action = Scope(action if self._scope.holders else None)
        self._results: dict[Place, object] = {}
        """The fields that have got the step's result, or a part of it."""
        self._filled: dict[Place, object] = {}
        """Those that were empty, and have got another value before the next step."""
        self._doubtful: list[Place] = []
        self._collections: set[Path] = set()
        """The holders that have gained nothing but results. They may go on to gain those of later steps."""
        self._inherited = [((path, key), earlier, (there, key)) for path, holder in self._scope.holders.items()
                           for key, (earlier, there) in assignments.get(id(holder.value), {}).items()]
        self.result: object = UNBOUND

    def look_again(self) -> None:
        """Is called at the next step or at the end, when the result of this one has been assigned."""
        if self.result is UNBOUND:
            return
        parts: set[int] | None = None
        for path, holder in self._scope.holders.items():
            changes = list(holder.changes())
            for key, before, now in changes:
                parts = ids_within(self.result) if parts is None else parts
                self._note((path, key), holder, before, now, now is not UNBOUND and id(now) in parts)
            if changes and all((path, key) in self._results for key, _, _ in changes):
                self._collections.add(path)

    def _note(self, place: Place, holder: Holder, before: object, now: object, is_part: bool) -> None:
        is_empty = before is None or before is UNBOUND
        is_certain = is_part and (is_empty or not is_interned(now))
        if is_certain and (now is self.result or not self._is_shared(place)):
            self._results[place] = now
        elif is_part:
            self._doubtful.append(place)
        elif self._is_shared(place) or not differ(before, now):
            return
        elif is_empty and not isinstance(holder.value, list):
            self._filled[place] = now
        self._assignments.setdefault(id(holder.value), {})[place[1]] = self, place[0]

    def _is_shared(self, place: Place) -> bool:
        """Whether the action uses it too, so that the undo means the value which the action had."""
        value = self._scope.holders[place[0]].value
        return any(holder.value is value and self._action.uses((path, place[1]))
                   for path, holder in self._action.holders.items())

    def changed(self, again: "Captures | None", *, is_strict: bool) -> str | None:
        """Names a field that has had two values since the step, so that the undo could mean either.

        `again` is the same step in a later run. What both runs share is not the function's own, and may change.
        With `is_strict`, it also names one that the action uses, and a list that has gained later results.
        """
        for path, holder in self._scope.holders.items():
            other = again._scope.holders.get(path) if again else None
            if other and other.value is holder.value:
                continue
            doubtful = [key for there, key in self._doubtful if there == path]
            keys = doubtful + [key for key, before, now in holder.changes()
                               if not self._is_explained((path, key), holder, before, now, is_strict)]
            for key in keys:
                if self._scope.uses((path, key)):
                    return holder.name_of(key)
        return None

    def _is_explained(self, place: Place, holder: Holder, before: object, now: object, is_strict: bool) -> bool:
        if place in self._results:
            return True
        if before is UNBOUND and place[0] in self._collections and not (is_strict and isinstance(holder.value, list)):
            return True
        if place in self._filled:
            return not differ(self._filled[place], now)
        if before is UNBOUND and holder.is_variable or not differ(before, now):
            return True
        return not is_strict and self._is_shared(place)

    def complete(self, again: "Captures") -> None:
        """Gives the undo of a later run the step's result, and the variables that have not been assigned yet."""
        later = {(path, None): now for path, holder in self._scope.holders.items() if holder.is_variable
                 for _, before, now in holder.changes() if before is UNBOUND}
        values: dict[Place, object] = {**later, **self._filled, **self._results}
        for (path, key), value in values.items():
            if not (holder := again._scope.holders.get(path)):
                continue
            is_own = holder.value is not self._scope.holders[path].value
            is_used = self._scope.uses((path, key))
            if is_used and value is self.result or is_own and (is_used or (path, key) in self._results):
                holder.write(key, value)
        again._inherited = [each for each in self._inherited if each[0][0] in again._scope.holders]

    def moved(self) -> str | None:
        """Names a field that no longer has, or never had, the value which belongs to this step."""
        places = [(path, key) for path, holder in self._scope.holders.items()
                  for key, before, now in holder.changes() if differ(before, now)]
        return next((self._scope.holders[path].name_of(key) for path, key in [*places, *dict(self._leftovers())]
                     if self._scope.uses((path, key))), None)

    def _leftovers(self) -> Iterator[tuple[Place, bool]]:
        """Yields the fields in which an earlier step's undo finds its values, and whether that is the same loop's."""
        for place, earlier, there in self._inherited:
            holder = self._scope.holders[place[0]]
            has_own_key = isinstance(holder.value, dict) and place[1] not in self._scope.names
            if not has_own_key and self._scope.uses(place) and earlier._scope.uses(there):
                is_loop = earlier._scope.code is self._scope.code
                if is_loop or not self._is_shared(place):
                    yield place, is_loop and there in earlier._results and not isinstance(holder.value, list)

    def left_over(self) -> str | None:
        """For a step without a result, names a field that may be waiting for one, and still has an earlier step's."""
        return next((self._scope.holders[path].name_of(key)
                     for (path, key), is_certain in self._leftovers() if not is_certain), None)

    @contextmanager
    def without_result(self) -> Iterator[None]:
        """Hides the result of a loop's previous step."""
        hidden = [(self._scope.holders[path], key) for (path, key), _ in self._leftovers()]
        values = [fields_of(holder.value).get(key) for holder, key in hidden]
        for holder, key in hidden:
            holder.write(key, None)
        try:
            yield
        finally:
            for (holder, key), value in zip(hidden, values, strict=True):
                holder.write(key, value)
