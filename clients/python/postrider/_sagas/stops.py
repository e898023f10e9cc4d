"""The ways in which a turn ends before its function does."""

from .._errors import Outcome


class Stop(BaseException):
    """Ends the function for this turn. The turn remembers it, so the function gains nothing by catching it."""


class Suspended(Stop):
    """The saga waits, and has stored what for."""


class TurnBack(Stop):
    """The saga is cancelled or already compensating, so it starts no new work."""


class Undone(Stop):
    """The function has run only to reach a step, and that step is undone now."""


class Interrupted(Stop):
    """The job ends with `outcome`, and runs again. `trouble` is the error of the database, if there was one."""

    def __init__(self, outcome: Outcome, trouble: Exception | None = None) -> None:
        self.outcome, self.trouble = outcome, trouble


class Stuck(Stop):
    """`note` is stored, so it never quotes data."""

    def __init__(self, reason: str, step: str, note: str, cause: BaseException | None = None) -> None:
        self.reason, self.step, self.note, self.cause = reason, step, note, cause
