"""Judges a handler whose transaction has ended while it ran. docs/internals/clients.md explains the rules."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager

from ._database_errors import codes_of
from ._error_codes import INSIDE_TRANSACTION, LOST_GUARD
from ._errors import NoTransaction, Refused
from ._statements import Statements, Steps

WROTE_LATE = "_postrider_wrote_late"


def error_of(statement: str) -> Steps[Exception | None]:
    try:
        yield statement, ()
    except Exception as error:
        return error
    return None


def is_in_mysql_transaction() -> Steps[bool]:
    """ProxySQL itself answers what begins with SET and a space. MariaDB before 11.1 has only the second name."""
    for variable in "transaction_read_only", "tx_read_only":
        if codes_of((yield from error_of(f"SET@@{variable} = 0"))) & INSIDE_TRANSACTION:
            return True
    return False


@contextmanager
def judged(wrote_late: Callable[[], bool | None]) -> Iterator[None]:
    """Notes on a handler's error whether it has committed after the end of its transaction, if that is known."""
    try:
        yield
    except Exception as error:
        vars(error)[WROTE_LATE] = wrote_late()
        raise


class Failure:
    """The error of an attempt. It is the client's own if the handler has returned."""

    def __init__(self, error: Exception, guard: str, *, has_returned: bool) -> None:
        self.error, self.guard = error, guard
        self.went_on = has_returned or isinstance(error, NoTransaction | Refused)
        """True if the handler has not noticed the end of its transaction."""

    def has_ended(self, sql: Statements) -> Steps[bool]:
        """On PostgreSQL the guard stays, in case the code around the handler commits after all."""
        if vars(self.error).get(WROTE_LATE) or (self.went_on and codes_of(self.error) & LOST_GUARD):
            return True
        probe = "MOVE 0 IN" if sql.dialect == "postgres" else "RELEASE SAVEPOINT"
        error = yield from error_of(f"{probe} {self.guard}")
        if error is not None and sql.dialect == "sqlite":  # It also refuses RELEASE while the rows of a write are open.
            error = yield from error_of(f"ROLLBACK TO SAVEPOINT {self.guard}")
        # Whatever the driver says, the guard is gone if it cannot be used while other statements work.
        return error is not None and (bool(codes_of(error) & LOST_GUARD) or (yield from error_of("SELECT 1")) is None)

    def may_have_written(self, sql: Statements) -> Steps[bool]:
        """Tells whether statements after the end may have been committed. To roll back and raise is common."""
        if (seen := vars(self.error).get(WROTE_LATE)) is not None:
            return bool(seen)
        if sql.dialect == "mysql":  # A deadlock is common there, and what follows it is in a new transaction.
            return self.went_on and not (yield from is_in_mysql_transaction())
        return self.went_on
