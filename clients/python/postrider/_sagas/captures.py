"""Follows the variables and objects that an undo can reach, from its step to the end of the function.

An undo runs inside the call of its step, so it sees every variable as the action did. That is not enough for
`receipt = saga.step(..., undo=lambda key, _: refund(receipt))`, because nothing has been assigned at that point.

So each field that changes after the step needs one of the reasons in `_is_explained`, or the saga stops. Which value
the undo gets follows from what has happened to the field. The names in the undo's code are only a guess, and do no more
than excuse a change.
"""

import collections
import functools
from collections.abc import Callable, Iterator
from types import CodeType
from typing import Any

from .._payloads import is_record
from .scope import LENGTH, PLAIN, UNBOUND, Change, Holder, Path, Place, Scope, fields_of


def differ(first: Any, second: Any) -> bool:
    try:
        return first is not second and bool(first != second)
    except (TypeError, ValueError):  # An array compares by element.
        return True


def is_interned(value: object) -> bool:
    """Whether another value can be the same object by chance."""
    return value is None or isinstance(value, int) and -5 <= value <= 256 or isinstance(value, str) and len(value) < 2


def is_empty(value: object) -> bool:
    return value is None or value is UNBOUND


def parts_of(value: object) -> dict[int, object]:
    """Returns the value and everything within it, by id."""
    parts, found = [value], {}
    for part in parts:
        if part is None or id(part) in found:
            continue
        found[id(part)] = part
        if isinstance(part, dict):
            parts.extend(part.values())
        elif isinstance(part, list | tuple):
            parts.extend(part)
        elif type(part) not in PLAIN and is_record(type(part)):
            parts.extend(fields_of(part).values())
    return found


class Trail:
    """The captures of one run of the function. Most sagas undo nothing, so what they note is judged only on demand."""

    def __init__(self) -> None:
        self.steps: list[Captures] = []
        self.loops: dict[CodeType | None, list[Captures]] = {}
        """The steps whose undos have the same code."""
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
        self.scope, self.trail, self._action = Scope(undo), trail, action
        self.result: object = UNBOUND
        self._read_result: Callable[[], object] = lambda: UNBOUND
        self.results: dict[Place, object] = {}
        """The fields that have got the step's result, or a part of it."""
        self._filled: dict[Place, object] = {}
        """Those that were empty, and have got another value before the next step."""
        self.doubtful: set[Place] = set()
        """Those that have got a value which may come from the result, or may be meant for the next step."""
        self._new_values: dict[Place, Scope] = {}
        self._inherited: dict[Place, tuple[Captures, Place]] = {}
        self.loop = trail.loops.setdefault(self.scope.code, [])
        self.loop.append(self)
        trail.steps.append(self)
        trail.unjudged.append(self._inherit)

    # Taking notes.

    def note_result(self, result: object, read_again: Callable[[], object], *, has_run: bool) -> None:
        """What an action has changed in this turn will be missing from a later run."""
        self.result, self._read_result = result, read_again
        for holder in self.scope.holders.values() if has_run else ():
            if changes := holder.changes():
                self.trail.set_by_actions.update((id(holder.value), key) for key, _, _ in changes)
                holder.fields = fields_of(holder.value)

    def look_again(self) -> None:
        """Is called at the next step or at the end, when the result of this one has been assigned."""
        if self.result is UNBOUND:
            return
        changes = [(holder, change) for holder in self.scope.holders.values() for change in holder.changes()]
        if changes:
            parts = parts_of(self.result)
            self._new_values = {(holder.path, key): Scope(now) for holder, (key, before, now) in changes
                                if is_empty(before) and type(now) not in PLAIN and id(now) not in parts}
            self.trail.unjudged.append(functools.partial(self._judge, changes, parts))

    # Judging them, in the order of the steps.

    def _inherit(self) -> None:
        self._inherited = {(path, key): (earlier, (there, key)) for path, holder in self.scope.holders.items()
                           for key, (earlier, there) in self.trail.assignments.get(id(holder.value), {}).items()}

    def _judge(self, changes: list[tuple[Holder, Change]], parts: dict[int, object]) -> None:
        for holder, (key, before, now) in changes:
            place = holder.path, key
            if (now is self.result or id(now) in parts) and self._is_meant_for_result(place, before, now):
                self.results[place] = now
            elif is_empty(before) and not isinstance(holder.value, list) and not self.is_shared(place):
                self._filled[place] = now
            elif id(now) in parts or any(id(each) in parts for each in parts_of(now).values() if not is_interned(each)):
                self.doubtful.add(place)
            elif not differ(before, now) or self.is_shared(place):
                continue
            self.trail.assignments.setdefault(id(holder.value), {})[key] = self, holder.path

    def _is_meant_for_result(self, place: Place, before: object, now: object) -> bool:
        """`now` is the result or a part of it, but may be so by chance, or be what the next step is to work on."""
        if now is self.result and not is_interned(now):
            return True
        if now is not self.result and self.is_shared(place):
            return False
        is_placeholder = type(before) in PLAIN and not before and not (is_interned(now) and len(self.loop) > 1)
        return is_empty(before) or is_placeholder or self._has_previous_result(place)

    def _has_previous_result(self, place: Place) -> bool:
        earlier, there = self._inherited.get(place, (None, None))
        return earlier is not None and earlier.loop is self.loop and there in earlier.results

    @functools.cached_property
    def _action_scope(self) -> Scope:
        return Scope(self._action)

    def is_shared(self, place: Place) -> bool:
        """Whether it is a variable that the action reads too."""
        holder = self.scope.holders[place[0]]
        return holder.is_variable and id(holder.value) in self._action_scope.paths

    def value_of(self, variable: Holder) -> object:
        """What a variable of another step's undo was at this step."""
        path = self.scope.paths.get(id(variable.value))
        return UNBOUND if path is None else self.scope.holders[path].fields.get(None, UNBOUND)

    def is_item(self, place: Place) -> bool:
        """Whether it is a variable that a loop sets before each of its steps, for the action and the undo."""
        holder = self.scope.holders[place[0]]
        if not self.is_shared(place) or place in self.doubtful or is_empty(first := self.loop[0].value_of(holder)):
            return False
        return any(not is_empty(value := other.value_of(holder)) and differ(first, value) for other in self.loop)

    # For an undo in a later run. `again` is the same step in that run.

    def is_own(self, path: Path, again: "Captures | None") -> bool:
        """What both runs share is not the function's own, and may change."""
        other = again.scope.holders.get(path) if again else None
        return not other or other.value is not self.scope.holders[path].value

    def changed(self, again: "Captures | None") -> str | None:
        """Names a field that has had two values since the step, so that the undo could mean either."""
        doubtful = [*self.doubtful, *self._spoiled()]
        for path, holder in self.scope.holders.items():
            if not self.is_own(path, again):
                continue
            keys = [key for there, key in doubtful if there == path]
            keys += [key for key, before, now in holder.changes() if not self._is_explained(holder, key, before, now)]
            if again and (other := again.scope.holders.get(path)):
                keys += self._changed_beyond(holder, other)
            if name := self._first_used([(path, key) for key in keys]):
                return name
        return None

    def _is_explained(self, holder: Holder, key: object, before: object, now: object) -> bool:
        place = holder.path, key
        if place in self._filled:
            return self.is_filled_with(place, now)
        return (place in self.results or not differ(before, now) or self.is_item(place)
                or self.belongs_to_later_step(holder, key, before) or self._is_set_by_actions(holder, key))

    def is_filled_with(self, place: Place, value: object) -> bool:
        return place in self._filled and not differ(self._filled[place], value)

    def belongs_to_later_step(self, holder: Holder, key: object, before: object) -> bool:
        """Whether the field was empty until the same loop has put a later step's value there."""
        later, there = self.trail.assignments.get(id(holder.value), {}).get(key, (self, ()))
        return (is_empty(before) and not holder.is_variable and later is not self and later.loop is self.loop
                and ((there, key) in later.results or (there, key) in later._filled))

    def _is_set_by_actions(self, holder: Holder, key: object) -> bool:
        is_assigned = key in self.trail.assignments.get(id(holder.value), {}) or self.is_shared((holder.path, key))
        return (id(holder.value), key) in self.trail.set_by_actions and not is_assigned

    def _spoiled(self) -> list[Place]:
        """The fields whose new value the function has gone on to change in place."""
        places = [place for place, scope in self._new_values.items()
                  if place in self._filled and any(holder.changes() for holder in scope.holders.values())]
        if (mutable := [place for place, value in self.results.items() if type(value) not in PLAIN]) \
                and self.scope.differs(self.result, self._read_result()):
            places += mutable
        return places

    def _changed_beyond(self, holder: Holder, other: Holder) -> Iterator[object]:
        """What the scope has not followed is compared now: this run has its last state, the later one the step's."""
        for key, value in holder.fields.items():
            pair = (holder.value, other.value) if key is LENGTH else (value, other.fields.get(key, value))
            is_cut = key is LENGTH or type(value) not in PLAIN and id(value) not in self.scope.paths
            if is_cut and pair[1] is not None and self.scope.uses((holder.path, key)) and self.scope.differs(*pair):
                yield key

    def complete(self, again: "Captures") -> None:
        """Gives the undo of a later run what the function assigns after the step."""
        for (path, key), value in {**dict(self._left_by_actions(again)), **self._filled, **self.results}.items():
            holder = again.scope.holders.get(path)
            if holder and (value is self.result or self.is_own(path, again)):
                holder.write(key, value)
        again._inherited = {place: each for place, each in self._inherited.items() if place[0] in again.scope.holders}
        again.loop = self.loop

    def _left_by_actions(self, again: "Captures") -> Iterator[tuple[Place, object]]:
        """The guide forbids relying on these, but it works as long as the function has not had to run again.

        Only what the undo names is copied, so that no object of a library gets half of another's state.
        """
        for path, holder in self.scope.holders.items():
            if (other := again.scope.holders.get(path)) and other.read is holder.read and self.is_own(path, again):
                for key, value in holder.fields.items():
                    is_missing = is_empty(other.fields.get(key)) and value is not None
                    if (is_missing or (id(holder.value), key) in self.trail.set_by_actions) \
                            and self.scope.uses((path, key)):
                        yield (path, key), value

    # For the undo of a step whose result the function has not got.

    def previous_results(self) -> list[Place]:
        """The fields that have the result of an earlier step of the same loop."""
        return [place for place in self._inherited
                if self._has_previous_result(place) and self.scope.holders[place[0]].can_restore(place[1])]

    def left_over(self) -> str | None:
        """Names any other field that may be waiting for the result, and from which another undo reads its own."""
        hidden = set(self.previous_results())
        for place, (earlier, there) in self._inherited.items():
            holder = self.scope.holders[place[0]]
            has_own_key = isinstance(holder.value, dict) and place[1] not in self.scope.names
            if place not in hidden and not has_own_key and self.scope.uses(place) and earlier.scope.uses(there) \
                    and (earlier.loop is self.loop or not self.is_shared(place)):
                return holder.name_of(place[1])
        return None

    def _first_used(self, places: list[Place]) -> str | None:
        used = next(filter(self.scope.uses, places), None)
        return used and self.scope.holders[used[0]].name_of(used[1])

    def misleading(self, *, has_gone_on: bool) -> str | None:
        """Names a field in which a late undo would find another step's value."""
        places = [(path, key) for path, holder in self.scope.holders.items() if has_gone_on
                  for key, before, now in holder.changes() if differ(before, now)]
        hidden = [(path, key) for path, key in self.previous_results()
                  if not isinstance(self.scope.holders[path].value, dict) or key in self.scope.names]
        return self._first_used(places + hidden) or self.left_over()

    def unassigned(self) -> str | None:
        """Names a field in which a late undo may have looked for its result in vain."""
        empty = [(path, key) for path, holder in self.scope.holders.items()
                 for key, value in (holder.fields or {None: None}).items()
                 if value is None and (holder.fields or holder.is_variable or holder.has_items)]
        return self._first_used([*empty, *self._inherited])
