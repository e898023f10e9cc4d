"""Recognises the few database errors that the client handles, whichever driver or ORM has raised them."""

import re

from ._error_codes import CONFLICT, DENIED_ON_MYSQL, MISSING_OBJECT, OUTAGE
from ._errors import Error, SchemaOutdated

TWO_SETS = "The search path has two sets of Postrider tables"
UNKNOWN_OPTION = "There is no option "
"""Begins the error of Postrider's functions for a job's option that their schema does not have."""


def codes_of(error: BaseException | None) -> set[str]:
    """The SQLSTATEs, MySQL's error numbers and SQLite's error names of an error and its causes."""
    codes = set[str]()
    while error is not None:
        first = error.args[0] if error.args else None
        found = [getattr(error, name, None) for name in ("sqlstate", "pgcode", "errno", "sqlite_errorname")]
        found.append(first.get("C") if isinstance(first, dict) else first if isinstance(first, int) else None)
        codes.update(str(code) for code in found if code)
        error = error.__cause__
    return codes


def is_denied(error: Exception) -> bool:
    return bool(codes_of(error) & DENIED_ON_MYSQL)


def is_conflict(error: BaseException) -> bool:
    return any(code in CONFLICT or code.startswith("SQLITE_BUSY") for code in codes_of(error))


def is_outage(error: BaseException) -> bool:
    return bool(codes_of(error) & OUTAGE) or _driver_says(error, r"connection (is|was) (closed|lost)|server closed")


def is_lost_connection(error: BaseException) -> bool:
    """For an error that only the connection of one transaction can have caused."""
    return is_outage(error) or isinstance(error, ConnectionError) or _driver_says(error, r"consuming input|\bSSL\b")


def is_unavailable(error: BaseException) -> bool:
    """For an error from connecting or from BEGIN. It is False for a mistake in the code that opens the transaction."""
    names = {kind.__name__ for kind in type(error).__mro__}
    return not names.isdisjoint({"OperationalError", "InterfaceError", "PostgresError", "TimeoutError", "OSError"})


def _driver_says(error: BaseException, pattern: str) -> bool:
    return type(error).__name__ in ("OperationalError", "InterfaceError") and bool(re.search(pattern, str(error)))


def explained(error: Exception) -> Exception:
    """Returns the client's own error if the statement has not found the right tables, and otherwise the error."""
    if f'"{TWO_SETS}"' in str(error):  # An ORM may quote the statement, but only PostgreSQL uses double quotes.
        hidden = Error(f"{TWO_SETS}, so this write could go where no worker looks. Name the worker's schema, as in"
                       ' postrider.Client(schema="public"), or in Django in POSTRIDER["SCHEMA"].')
        hidden.__cause__ = error
        return hidden
    is_missing = codes_of(error) & MISSING_OBJECT or re.match(
        r"(\(sqlite3\.\w+\) )?(no such (table|column)|table \S+ has no column)", str(error))
    if not is_missing and UNKNOWN_OPTION not in str(error):
        return error
    outdated = SchemaOutdated("The database lacks the schema that this Postrider client needs."
                              " Run `postrider migrate`, or check the client's schema and prefix.")
    outdated.__cause__ = error
    return outdated
