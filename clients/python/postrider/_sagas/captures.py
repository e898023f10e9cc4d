"""Follows the variables and objects that an undo can reach, from its step to the end of the function.

An undo runs inside the call of its step, so it sees every variable as the action did. That is not enough for
`receipt = saga.step(..., undo=lambda key, _: refund(receipt))`, because nothing has been assigned at that point.
"""

import collections
import functools
from collections.abc import Callable, Iterator
from typing import Any

from .._payloads import is_record
from .scope import PLAIN, UNBOUND, Change, Holder, Path, Place, Scope, fields_of, variables_of


def differ(first: Any, second: Any) -> bool:
    try:
        return first is not second and bool(first != second)
    except (TypeError, ValueError):  # An array compares by element.
        return True


def is_interned(value: object) -> bool:
    """Whether another value can be the same object by chance."""
    return value is None or isinstance(value, int) and -5 <= value <= 256 or isinstance(value, str) and len(value) < 2


def parts_of(result: object) -> list[object]:
    parts = [result]
    for part in parts:
        if isinstance(part, dict):
            parts.extend(part.values())
        elif isinstance(part, list | tuple):
            parts.extend(part)
        elif type(part) not in PLAIN and is_record(type(part)):
            parts.extend(fields_of(part).values())
    return parts


def is_empty(value: object) -> bool:
    return value is None or value is UNBOUND


class Trail:
    """The captures of one run of the function. Most sagas undo nothing, so what they note is judged only on demand."""

    def __init__(self) -> None:
        self.steps: list[Captures] = []
        self.assignments: dict[int, dict[Any, tuple[Captures, Path]]] = {}
        """By a holder's id and a key, the last step after which the function has assigned that field."""
        self.set_by_actions: set[tuple[int, Any]] = set()
        self.unjudged: collections.deque[Callable[[], None]] = collections.deque()

    def judge(self) -> None:
        while self.unjudged:
            self.unjudged.popleft()()


class Captures:
    """What becomes of an undo's scope in the first run of the function. Call `Trail.judge` before you ask."""

    def __init__(self, action: Callable[..., object], undo: Callable[..., object], trail: Trail) -> None:
        self.scope, self.trail = Scope(undo), trail
        self._action, self._action_variables = action, variables_of(action)
        self.result: object = UNBOUND
        self.results: dict[Place, object] = {}
        """The fields that have got the step's result, or a part of it."""
        self._filled: dict[Place, object] = {}
        """Those that were empty, and have got another value before the next step."""
        self.doubtful: list[Place] = []
        """Those that have got what may be a part of the result, or the value for the next step."""
        self._collections: set[Path] = set()
        """The holders that have gained nothing but results. They may go on to gain those of later steps."""
        self._inherited: list[tuple[Place, Captures, Place]] = []
        trail.steps.append(self)
        trail.unjudged.append(self._inherit)

    def _inherit(self) -> None:
        self._inherited = [((path, key), earlier, (there, key)) for path, holder in self.scope.holders.items()
                           for key, (earlier, there) in self.trail.assignments.get(id(holder.value), {}).items()]

    def note_action(self) -> None:
        """Is called if the action has run in this turn. What it has changed will be missing from a later run."""
        for holder in self.scope.holders.values():
            if changes := holder.changes():
                self.trail.set_by_actions.update((id(holder.value), key) for key, _, _ in changes)
                holder.fields = fields_of(holder.value)

    def look_again(self) -> None:
        """Is called at the next step or at the end, when the result of this one has been assigned."""
        if self.result is UNBOUND:
            return
        if changed := [(holder, changes) for holder in self.scope.holders.values() if (changes := holder.changes())]:
            self.trail.unjudged.append(functools.partial(self._judge, changed, parts_of(self.result)))

    def _judge(self, changed: list[tuple[Holder, list[Change]]], parts: list[object]) -> None:
        ids = {id(part) for part in parts if part is not None}
        for holder, changes in changed:
            for key, before, now in changes:
                self._note((holder.path, key), holder, before, now, id(now) in ids)
            if all((holder.path, key) in self.results for key, _, _ in changes):
                self._collections.add(holder.path)

    def _note(self, place: Place, holder: Holder, before: object, now: object, is_part: bool) -> None:
        is_certain = is_part and (is_empty(before) or not is_interned(now))
        if is_certain and (now is self.result or not self.is_shared(place)):
            self.results[place] = now
        elif is_part:
            self.doubtful.append(place)
        elif self.is_shared(place) or not differ(before, now):
            return
        elif is_empty(before) and not isinstance(holder.value, list):
            self._filled[place] = now
        self.trail.assignments.setdefault(id(holder.value), {})[place[1]] = self, place[0]

    @functools.cached_property
    def _action_scope(self) -> Scope:
        known = {id(holder.value): holder.fields for holder in self.scope.holders.values()}
        return Scope(self._action, known | self._action_variables)

    def is_shared(self, place: Place) -> bool:
        """Whether the action uses it too, so that the undo means the value which the action had."""
        return self._action_scope.place_of(self.scope.holders[place[0]], place[1]) is not None

    def is_own(self, path: Path, again: "Captures | None") -> bool:
        """`again` is the same step in a later run. What both runs share is not the function's own, and may change."""
        other = again.scope.holders.get(path) if again else None
        return not other or other.value is not self.scope.holders[path].value

    def changed(self, again: "Captures | None") -> str | None:
        """Names a field that has had two values since the step, so that the undo could mean either."""
        for path, holder in self.scope.holders.items():
            if not self.is_own(path, again):
                continue
            doubtful = [key for there, key in self.doubtful if there == path]
            keys = doubtful + [key for key, before, now in holder.changes()
                               if not self._is_explained((path, key), holder, before, now)]
            for key in keys:
                if self.scope.uses((path, key)):
                    return holder.name_of(key)
        return None

    def _is_explained(self, place: Place, holder: Holder, before: object, now: object) -> bool:
        if place in self.results or before is UNBOUND and place[0] in self._collections:
            return True
        return self.has_one_value(place, holder, before, now) or place not in self._filled and self.is_shared(place)

    def has_one_value(self, place: Place, holder: Holder, before: object, now: object) -> bool:
        """Whether a field that has another object now has only been given its first value, or an equal one."""
        if place in self._filled:
            return not differ(self._filled[place], now)
        return before is UNBOUND and holder.is_variable or not differ(before, now)

    def complete(self, again: "Captures") -> None:
        """Gives the undo of a later run the step's result, and the variables that have not been assigned yet."""
        later = {(path, None): now for path, holder in self.scope.holders.items() if holder.is_variable
                 for _, before, now in holder.changes() if before is UNBOUND}
        values: dict[Place, object] = {**dict(self._left_by_actions(again)), **later, **self._filled, **self.results}
        for (path, key), value in values.items():
            if not (holder := again.scope.holders.get(path)):
                continue
            is_own, is_used = self.is_own(path, again), self.scope.uses((path, key))
            if is_used and value is self.result or is_own and (is_used or (path, key) in self.results):
                holder.write(key, value)
        again._inherited = [each for each in self._inherited if each[0][0] in again.scope.holders]

    def _left_by_actions(self, again: "Captures") -> Iterator[tuple[Place, object]]:
        """The guide forbids relying on these, but it works as long as the function has not had to run again."""
        for path, holder in self.scope.holders.items():
            if (other := again.scope.holders.get(path)) and other.read is holder.read and self.is_own(path, again):
                for key, value in holder.fields.items():
                    is_missing = is_empty(other.fields.get(key)) and value is not None
                    if is_missing or (id(holder.value), key) in self.trail.set_by_actions:
                        yield (path, key), value

    def moved(self) -> str | None:
        """Names a field that no longer has, or never had, the value which belongs to this step."""
        places = [(path, key) for path, holder in self.scope.holders.items()
                  for key, before, now in holder.changes() if differ(before, now)]
        return next((self.scope.holders[path].name_of(key) for path, key in [*places, *dict(self._leftovers())]
                     if self.scope.uses((path, key))), None)

    def _leftovers(self) -> Iterator[tuple[Place, bool]]:
        """Yields the fields in which an earlier step's undo finds its values, and whether that is the same loop's."""
        for place, earlier, there in self._inherited:
            holder = self.scope.holders[place[0]]
            has_own_key = isinstance(holder.value, dict) and place[1] not in self.scope.names
            if not has_own_key and self.scope.uses(place) and earlier.scope.uses(there):
                is_loop = earlier.scope.code is self.scope.code
                if is_loop or not self.is_shared(place):
                    yield place, is_loop and there in earlier.results and not isinstance(holder.value, list)

    def left_over(self) -> str | None:
        """For a step without a result, names a field that may be waiting for one, and still has an earlier step's."""
        return next((self.scope.holders[path].name_of(key)
                     for (path, key), is_certain in self._leftovers() if not is_certain), None)

    def previous_results(self) -> list[Place]:
        """The fields that have the result of a loop's previous step."""
        return [place for place, is_certain in self._leftovers() if is_certain]
