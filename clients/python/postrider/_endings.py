"""Judges a handler whose transaction has ended while it ran. docs/internals/clients.md explains the rules."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager

from ._database_errors import codes_of
from ._errors import NoTransaction, Refused
from ._statements import Statements, Steps

NO_SUCH_CURSOR, MYSQL_IN_TRANSACTION = "34000", "1568"
WROTE_LATE = "_postrider_wrote_late"
LOST_SAVEPOINT = {"3B001", "25P01", "1305"}


def error_of(statement: str) -> Steps[Exception | None]:
    try:
        yield statement, ()
    except Exception as error:
        return error
    return None


def chain_of(error: BaseException | None) -> Iterator[BaseException]:
    seen = set[int]()
    while error is not None and id(error) not in seen:
        seen.add(id(error))
        yield error
        error = error.__cause__ or error.__context__


def lacks_guard(error: BaseException | None) -> bool:
    return bool(codes_of(error) & {NO_SUCH_CURSOR, *LOST_SAVEPOINT}) or any(
        "no such savepoint" in str(each) for each in chain_of(error))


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
        self.went_on = (has_returned or isinstance(error, NoTransaction | Refused)
                        or (guard in str(error) and lacks_guard(error)))
        """True if the handler has not noticed the end of its transaction."""

    def has_ended(self, sql: Statements) -> Steps[bool]:
        """On PostgreSQL the guard stays, in case the code around the handler commits after all."""
        if vars(self.error).get(WROTE_LATE) or (self.went_on and lacks_guard(self.error)):
            return True
        probe = "MOVE 0 IN" if sql.dialect == "postgres" else "RELEASE SAVEPOINT"
        return lacks_guard((yield from error_of(f"{probe} {self.guard}")))

    def may_have_written(self, sql: Statements) -> Steps[bool]:
        """Tells whether statements after the end may have been committed. To roll back and raise is common."""
        if (seen := vars(self.error).get(WROTE_LATE)) is not None:
            return bool(seen)
        if sql.dialect == "mysql":  # A deadlock is common there, and what follows it is in a new transaction.
            return self.went_on and MYSQL_IN_TRANSACTION not in codes_of(
                (yield from error_of("SET TRANSACTION READ WRITE")))
        return self.went_on
