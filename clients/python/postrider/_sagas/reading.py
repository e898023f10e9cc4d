"""Lists sagas, and waits for the result of one."""

import math
import time
import typing
from typing import NamedTuple

from .._errors import Duration, Error
from .._policy import duration_ms, whole_number
from .._statements import Steps
from .journal import Journal
from .values import SagaInfo, SagaState


class SagaPage(NamedTuple):
    sagas: list[SagaInfo]
    """They have no `result`; `get_saga` reads that."""
    next: str | None
    """The value of `after` for the next page, or None if this is the last one."""


class SagaFailed(Error):
    """The saga for which the caller waits was compensated, cancelled or abandoned."""

    def __init__(self, saga: SagaInfo) -> None:
        super().__init__(saga)
        self.saga = saga

    def __str__(self) -> str:
        return f"The saga {self.saga.name} {self.saga.id} is {self.saga.state} ({self.saga.failure_code})."


def page(journal: Journal, name: str | None, state: SagaState | None, stuck: bool, limit: int,
         after: str | None) -> Steps[SagaPage]:
    if state not in (None, *typing.get_args(SagaState)):
        raise ValueError("`state` is not the state of a saga.")
    limit = whole_number("limit", limit, 1, 1000)
    start = f"(SELECT started_at FROM {journal.tables}saga_instances WHERE id = ?)"
    conditions: list[tuple[object, str, list[object]]] = [
        (name, " AND saga = ?", [name]), (state, " AND state = ?", [state]), (stuck, " AND stuck_reason <> ''", []),
        (after, f" AND started_at <= {start} AND (started_at < {start} OR id < ?)", [after] * 3)]
    where = "".join(condition for given, condition, _ in conditions if given)
    found = yield from journal.instances(f"fingerprint = 'code'{where} ORDER BY started_at DESC, id DESC"
                                         f" LIMIT {limit + 1}",
                                         tuple(value for given, _, values in conditions if given for value in values))
    if after and not found and not (yield from journal.instance(after)):
        raise LookupError("`after` is not the `next` of a page, or its saga has been purged. Begin at the first page.")
    return SagaPage([each.info() for each in found[:limit]], found[limit - 1].id if len(found) > limit else None)


class Waiting:
    """The state of one call of `wait_for_saga`. It polls quickly at first, and then twice a second."""

    def __init__(self, timeout: Duration | None, is_busy: bool) -> None:
        self.pause = 0.01
        self.deadline = math.inf if timeout is None else (
            time.monotonic() + duration_ms("timeout", timeout, 0, 3650) / 1000)
        if is_busy:
            raise Error("wait_for_saga needs a connection without an open transaction. Commit first, because no worker"
                        " sees a saga before that.")

    def if_completed(self, saga: SagaInfo | None) -> SagaInfo | None:
        """Returns None while the caller should pause and poll again."""
        if saga is None:
            raise LookupError("There is no such saga. It was purged, or its start has not committed.")
        if saga.state == "completed":
            return saga
        if saga.finished:
            raise SagaFailed(saga)
        if (left := self.deadline - time.monotonic()) <= 0:
            hint = f" It is stuck with {saga.stuck_reason}." if saga.stuck_reason else ""
            raise TimeoutError(f"The saga {saga.name} {saga.id} is still {saga.state}.{hint}")
        self.pause = min(self.pause * 1.5, 0.5, left)
        return None
