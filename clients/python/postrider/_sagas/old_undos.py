"""The undos of a saga whose first step 0.2.0 has stored, and of every saga under POSTRIDER_SAGA_UNDOS.

That release called an undo with the variables as the function had left them, and the application may rely on it. So
such a saga keeps those, except where they are certainly another step's.
"""

import os

from .captures import Captures, differ
from .scope import UNBOUND, Holder, Place


def wants_last_values() -> bool:
    """The setting is a variable of the environment, so that a program which was written for 0.2.0 needs no change."""
    value = os.environ.get("POSTRIDER_SAGA_UNDOS", "")
    if value not in ("", "last_values"):
        raise ValueError("POSTRIDER_SAGA_UNDOS has an unknown value. Set it to last_values, or remove it.")
    return bool(value)


def was_refused(step: Captures) -> bool:
    """Whether a loop changes one of the undo's own variables. 0.2.0 stopped there, so nothing relies on what it did."""
    return any(id(holder.value) in other.scope.paths and differ(step.value_of(holder), other.value_of(holder))
               for path, holder in step.scope.holders.items() if holder.is_variable and len(path) == 1
               for other in step.loop)


class LastValues:
    """Is made when the function has ended, before any undo has changed anything."""

    def __init__(self, step: Captures) -> None:
        self._step = step
        self._own: dict[Place, object] = {}
        self._doubtful: list[Place] = []
        for (path, key), result in step.results.items():
            holder = step.scope.holders[path]
            if differ(result, holder.get(key)):
                self._note(holder, key, result, self._has_other_result(holder, key))
        for path, holder in step.scope.holders.items():
            for key, before, now in holder.changes():
                is_new_entry = isinstance(holder.value, dict) and step.belongs_to_later_step(holder, key, before)
                is_first_value = step.is_filled_with((path, key), now) or before is UNBOUND and holder.is_variable
                if differ(before, now) and not ((path, key) in step.results or is_new_entry or is_first_value):
                    self._note(holder, key, before, self._has_other_item(holder, now))

    def _note(self, holder: Holder, key: object, value: object, is_certain: bool) -> None:
        if is_certain and holder.can_restore(key):
            self._own[holder.path, key] = value
        elif self._step.scope.uses((holder.path, key)):
            self._doubtful.append((holder.path, key))

    def _has_other_result(self, holder: Holder, key: object) -> bool:
        """Whether another step's undo finds its own result in the same field."""
        return any(other is not self._step and other.scope.place_of(holder, key) in other.results
                   for other in self._step.trail.steps)

    def _has_other_item(self, holder: Holder, now: object) -> bool:
        """Whether it is a variable that tells actions and their undos what to work on, and was last set for another."""
        step, place = self._step, (holder.path, None)
        return step.is_item(place) or step.is_shared(place) and step.result is None and any(
            other.value_of(holder) is now and (there := other.scope.place_of(holder, None)) and other.is_shared(there)
            for other in step.trail.steps)

    def own(self, again: Captures | None) -> dict[Place, object]:
        """The step's values, for the fields that have another step's by now."""
        return {place: value for place, value in self._own.items()
                if place in self._step.results or self._step.is_own(place[0], again)}

    def doubt(self, again: Captures | None) -> str | None:
        """Names a field that keeps its last value, although the undo could mean an earlier one."""
        return next((self._step.scope.holders[path].name_of(key) for path, key in self._doubtful
                     if self._step.is_own(path, again)), None)
