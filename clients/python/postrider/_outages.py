"""Tells a handler's own failure from the loss of its transaction's database, which uses no attempt."""

import asyncio
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from ._attempt import Attempt
from ._calls import chosen_outcome
from ._database_errors import is_lost_connection, is_unavailable
from ._errors import DatabaseFailed


class OutageWatch:
    """Encloses one transaction of `inbox` or `saga_step`, and raises DatabaseFailed if that loses its database."""

    def __init__(self, attempt: Attempt) -> None:
        self.is_in_handler = False
        """It stays True if the handler raises."""
        self._attempt = attempt
        self._has_begun = self._is_broken = False
        self._failure: Exception | None = None

    def __enter__(self) -> "OutageWatch":
        return self

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        if isinstance(error, Exception) and self._is_outage(error):
            raise DatabaseFailed from error

    @contextmanager
    def begun(self, is_broken: Callable[[], bool]) -> Iterator[None]:
        """Asks the connection before the rollback, which may close or replace it."""
        self._has_begun = True
        try:
            yield
        except Exception as error:
            self._failure, self._is_broken = error, is_broken()
            raise

    def _is_outage(self, error: Exception) -> bool:
        first, attempt = self._failure or error, self._attempt
        if chosen_outcome(first) or attempt.cancelled.peek() or attempt._test_connection is not None:
            return False
        if not self._has_begun:
            return is_unavailable(error)
        if follows_cancellation(first):  # SQLAlchemy drops a connection at a timeout of the handler's own.
            return False
        is_own = error is not first or not self.is_in_handler  # The handler's error may be that of another connection.
        return self._is_broken or (is_own and is_lost_connection(error))


def follows_cancellation(error: BaseException | None) -> bool:
    seen = set[int]()
    while error is not None and id(error) not in seen and not isinstance(error, asyncio.CancelledError):
        seen.add(id(error))
        error = error.__cause__ or error.__context__
    return isinstance(error, asyncio.CancelledError)
