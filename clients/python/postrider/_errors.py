"""The exceptions that the client raises, and those that a handler raises to choose its outcome."""

from datetime import timedelta

Duration = timedelta | float
"""A number is in seconds."""


def milliseconds(duration: Duration) -> int:
    return round(1000 * (duration.total_seconds() if isinstance(duration, timedelta) else duration))


class Error(Exception):
    """The base class of the client's errors. Errors of the database driver pass through unchanged."""


class NoTransaction(Error):
    """The connection has no open transaction, so the write would not commit together with your data."""


class TransactionEnded(Error):
    """The transaction of `inbox` or `saga_step` has ended or failed while its handler ran."""


class SchemaOutdated(Error):
    """The database lacks a table or function that the call needs. Run `postrider migrate`."""


class KeyReused(Error):
    """The idempotency key was used before, for different content."""


class ContentConflict(Error):
    """A message with this id was processed before, with different content."""


class ProgramError(Error):
    """The `postrider` program is missing or has failed. It has written the reason to standard error."""


class Outcome(Exception):
    def __init__(self, outcome: str, code: str | None = None, detail: str | None = None,
                 delay: Duration | None = None) -> None:
        super().__init__(code or outcome)
        self.result: dict[str, object] = {
            "outcome": outcome, "code": code, "detail": detail and detail[:200],
            "delay_ms": None if delay is None else milliseconds(delay)}


class Retry(Outcome):
    """Uses an attempt and runs the handler again, after `delay` or the next retry delay.

    `code` has 1 to 64 characters of a-z, 0-9 and _. It is stored and logged together with `detail`.
    """

    def __init__(self, code: str, detail: str | None = None, *, delay: Duration | None = None) -> None:
        super().__init__("retry", code, detail, delay)


class Fail(Outcome):
    """Makes the job or message a dead letter without further attempts. The arguments are those of Retry."""

    def __init__(self, code: str, detail: str | None = None) -> None:
        super().__init__("fail", code, detail)


class Snooze(Outcome):
    """Runs the job again after `delay`, without using an attempt."""

    def __init__(self, delay: Duration) -> None:
        super().__init__("snooze", delay=delay)


class Cancelled(Outcome):
    """Reports that the handler has stopped because `Attempt.cancelled` was set."""

    def __init__(self) -> None:
        super().__init__("cancelled")


class Refused(Exception):
    """Refuses a saga step for a business reason, such as "out_of_stock". The step's changes are rolled back."""

    def __init__(self, code: str) -> None:
        super().__init__(code)
        self.code = code
