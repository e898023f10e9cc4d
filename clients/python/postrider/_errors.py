"""The exceptions that the client raises, and those that a handler raises to choose its outcome."""

import math
from datetime import timedelta
from enum import Enum

Duration = timedelta | float
"""A number is in seconds."""

MAX_SECONDS = 10**12


def milliseconds(duration: Duration) -> int:
    """JSON has no infinity, so the result is at most about 30,000 years."""
    seconds = duration.total_seconds() if isinstance(duration, timedelta) else duration
    try:
        is_nan = math.isnan(seconds)
    except TypeError:
        kind = type(duration).__name__
        raise TypeError(f"A duration must be a timedelta or a number of seconds, not {kind}.") from None
    if is_nan:
        raise ValueError("A duration must not be NaN.")
    return round(1000 * max(-MAX_SECONDS, min(seconds, MAX_SECONDS)))


class Error(Exception):
    """The base class of the client's errors. Errors of the database driver pass through unchanged."""


class NoTransaction(Error):
    """The connection has no open transaction, so the write would not commit together with your data."""


class TransactionEnded(Error):
    """The transaction of `inbox` or `saga_step` has ended or failed while its handler ran."""


class SchemaOutdated(Error):
    """The database lacks a table or function that the call needs. Run `postrider migrate`."""


class KeyReused(Error):
    """The idempotency key or the saga's key was used before, for different content."""


class ContentConflict(Error):
    """A message with this id was processed before, with different content."""


class ProgramError(Error):
    """The `postrider` program is missing or has failed. It has written the reason to standard error."""


class ResultNotStored(Error):
    """The job has completed, but what its handler returned was not stored."""


class InvalidPayload(ValueError, TypeError):
    """A value does not fit its type, or cannot pass through JSON."""

    def __init__(self, problem: str, path: str = "") -> None:
        super().__init__(problem, path)
        self.problem, self.path = problem, path

    def __str__(self) -> str:
        return f"payload{self.path} {self.problem}"


Reason = str | int | Enum | BaseException | None


def text_of(reason: object) -> str | None:
    """Exceptions and other objects can quote the payload, so only the name of their type is stored."""
    value = reason.value if isinstance(reason, Enum) else reason
    if value is None:
        return None
    return str(value)[:200] if isinstance(value, str | int | float) else type(value).__name__


class Outcome(Exception):
    result: dict[str, object] = {"outcome": "retry"}  # for a subclass that does not call __init__
    _is_unreadable = False
    """True for a failure that a newer worker may not have, because it can read the payload."""

    def __init__(self, outcome: str, code: Reason = None, detail: Reason = None, delay: Duration | None = None) -> None:
        super().__init__(code or outcome)
        if isinstance(detail, BaseException):
            self.__cause__ = detail
        if isinstance(code, BaseException):
            self.__cause__, code, detail = code, "exception", code if detail is None else detail
        self.result = {"outcome": outcome, "code": text_of(code), "detail": text_of(detail),
                       "delay_ms": None if delay is None else milliseconds(delay)}

    def __reduce__(self) -> tuple[object, ...]:
        """Lets an outcome come back from a child of multiprocessing, whatever its constructor takes."""
        return restore_outcome, (type(self),), {"result": self.result}


def restore_outcome(kind: type[Outcome]) -> Outcome:
    return kind.__new__(kind)


class Retry(Outcome):
    """Uses an attempt and runs the handler again, after `delay` or the next retry delay.

    `code` is a short word such as "smtp_busy", or a number. Longer text counts as `detail`. Both are stored, and
    Postrider logs them. An exception goes to the logger "postrider", and is stored as the job's error.
    """

    def __init__(self, code: Reason = None, detail: Reason = None, *, delay: Duration | None = None) -> None:
        super().__init__("retry", code, detail, delay)


class Fail(Outcome):
    """Makes the job or message a dead letter without further attempts. The arguments are those of Retry."""

    result = {"outcome": "fail"}

    def __init__(self, code: Reason = None, detail: Reason = None) -> None:
        super().__init__("fail", code, detail)


class UnreadablePayload(InvalidPayload, Fail):
    """A stored payload does not fit its type, so its job or message waits for a worker that can read it."""

    _is_unreadable = True

    def __init__(self, problem: str, path: str = "") -> None:
        super().__init__(problem, path)
        self.result = Fail("invalid_payload", str(self)).result

    def __reduce__(self) -> tuple[object, ...]:
        return type(self), (self.problem, self.path)


class Snooze(Outcome):
    """Runs the job again after `delay`, without using an attempt."""

    def __init__(self, delay: Duration) -> None:
        super().__init__("snooze", delay=delay)


class Postponed(Snooze):
    """A snooze of the client itself, which tells operators its reason."""

    def __init__(self, code: str, delay: Duration) -> None:
        super().__init__(delay)
        self.result["code"] = code


class NotStarted(Postponed):
    """Postrider has recalled an attempt before any of its job's code has run."""

    def __init__(self) -> None:
        super().__init__("not_started", 0.001)


class DatabaseFailed(Postponed):
    """A handler's transaction could not begin, or has lost its connection."""

    def __init__(self) -> None:
        super().__init__("database_failed", 1)


class WrongStore(Postponed):
    """A handler would write to another store than its job's, so the job waits for a corrected worker."""

    def __init__(self, advice: str) -> None:
        super().__init__("wrong_store", 15)
        self.__cause__ = Error(advice)


class Cancelled(Outcome):
    """Reports that the handler has stopped because `Attempt.cancelled` was set."""

    def __init__(self) -> None:
        super().__init__("cancelled")


def hook_failed(error: Exception) -> Fail:
    """A retry would find the work done and complete the job, which would hide the failure."""
    failure = Fail("commit_hook_failed", f"The work is committed, but a hook has then raised {type(error).__name__}.")
    failure.__cause__ = error
    return failure


class Refused(Exception):
    """Refuses a saga step for a business reason, such as "out_of_stock". The step's changes are rolled back."""

    def __init__(self, code: str) -> None:
        super().__init__(code)
        self.code = code
