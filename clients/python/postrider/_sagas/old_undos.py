"""The undos of a saga whose first step 0.2.0 has stored.

That release called an undo with the variables as the function had left them, and the application may rely on it. So
such a saga keeps those, except where they are certainly another step's.
"""

from .captures import Captures, differ
from .scope import UNBOUND, Holder, Place


def was_refused(step: Captures) -> bool:
    """Whether a loop changes one of the undo's own variables. 0.2.0 stopped there, so nothing relies on what it did."""
    variables = [holder for path, holder in step.scope.holders.items() if holder.is_variable and len(path) == 1]
    return any(other.scope.code is step.scope.code and (theirs := other.scope.holders.get(holder.path))
               and theirs.value is holder.value
               and differ(holder.fields.get(None, UNBOUND), theirs.fields.get(None, UNBOUND))
               for holder in variables for other in step.trail.steps)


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
                is_new_entry = before is UNBOUND and isinstance(holder.value, dict) and self._has_result_in(holder)
                if not ((path, key) in step.results or is_new_entry
                        or step.has_one_value((path, key), holder, before, now)):
                    self._note(holder, key, before, before is not UNBOUND and self._has_other_item(holder, key, now))

    def _note(self, holder: Holder, key: object, value: object, is_certain: bool) -> None:
        if not self._step.scope.uses((holder.path, key)):
            return
        if is_certain and holder.can_restore(key):
            self._own[holder.path, key] = value
        else:
            self._doubtful.append((holder.path, key))

    def _has_result_in(self, holder: Holder) -> bool:
        return any(path == holder.path for path, _ in self._step.results)

    def _has_other_result(self, holder: Holder, key: object) -> bool:
        """Whether another step's undo finds its own result in the same field."""
        return any(other is not self._step and other.scope.place_of(holder, key) in other.results
                   for other in self._step.trail.steps)

    def _has_other_item(self, holder: Holder, key: object, now: object) -> bool:
        """Whether the field tells several actions and their undos what to work on, and was last set for another."""
        step = self._step
        if not step.is_shared((holder.path, key)) or (holder.path, key) in step.doubtful:
            return False
        return any((other.scope.code is step.scope.code or step.result is None)
                   and (place := other.scope.place_of(holder, key)) and other.is_shared(place)
                   and other.scope.holders[place[0]].fields.get(key, UNBOUND) is now
                   for other in reversed(step.trail.steps))

    def own(self, again: Captures | None) -> dict[Place, object]:
        """The step's values, for the fields that have another step's by now."""
        return {place: value for place, value in self._own.items()
                if place in self._step.results or self._step.is_own(place[0], again)}

    def doubt(self, again: Captures | None) -> str | None:
        """Names a field that keeps its last value, although the undo could mean an earlier one."""
        return next((self._step.scope.holders[path].name_of(key) for path, key in self._doubtful
                     if self._step.is_own(path, again)), None)
