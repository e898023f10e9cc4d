"""Limits the transactions on a pool. If handlers held all its connections, none of them could query it."""

import asyncio
import collections
import threading
import weakref
from collections.abc import AsyncIterator, Iterator
from concurrent.futures import Future
from contextlib import asynccontextmanager, contextmanager
from typing import Any, NamedTuple

from ._attempt import Attempt
from ._errors import NotStarted


class _Owner(NamedTuple):
    store: str
    """It is empty unless several stores share the pool."""
    subscriber: str
    """It is empty for other jobs, and for a worker's only subscriber."""


class Slots:
    """A semaphore for threads and tasks alike. It serves them in order, and an attempt needs at most one slot.

    One of many stores holds at most twice as many slots as it leaves free, plus one. If its transactions hang, the
    other stores go on. For the same reason, a subscriber holds at most four times as many as it leaves free, or one.
    """

    def __init__(self, count: int) -> None:
        self._free, self._lock = count, threading.Lock()
        self._turns: collections.deque[tuple[int, Future[None], _Owner]] = collections.deque()
        self._by_store: collections.Counter[str] = collections.Counter()
        self._by_subscriber: collections.Counter[str] = collections.Counter()
        self._holders: set[int] = set()

    def is_held_by(self, attempt: Attempt) -> bool:
        return id(attempt) in self._holders

    def ask(self, attempt: Attempt) -> Future[None] | None:
        """Takes a slot, or returns a future that completes when one has been handed over."""
        with self._lock:
            if self._admits(owner := _owner_of(attempt)):
                self._count(owner, 1)
                return None
            place, turn, at = attempt._run.get("id", 0), Future[None](), len(self._turns)
            if "place" in attempt._run and not attempt._has_transacted:  # It was recalled, and keeps its place.
                self._turns = collections.deque(each for each in self._turns if not each[1].cancelled())
                place = attempt._run["place"]
                at = next((i for i, other in enumerate(self._turns) if other[0] > place), len(self._turns))
            self._turns.insert(at, (place, turn, owner))
            return turn

    @contextmanager
    def waiting(self, attempt: Attempt, turn: Future[None]) -> Iterator[None]:
        """Encloses the wait for `turn`. Raises NotStarted if the attempt is recalled meanwhile."""
        if is_first := not attempt._has_transacted:
            attempt._recall = turn.cancel if attempt._is_recallable else None
            attempt._set_waiting(True)
        try:
            yield
        except BaseException:
            if not turn.cancel():
                self._give(attempt)
            elif attempt._recall:
                raise NotStarted from None
            raise
        finally:
            attempt._recall = None
        if is_first:
            attempt._set_waiting(False)

    @contextmanager
    def using(self, attempt: Attempt) -> Iterator[None]:
        self._holders.add(id(attempt))
        try:
            yield
        finally:
            self._holders.discard(id(attempt))
            self._give(attempt)

    def _admits(self, owner: _Owner) -> bool:
        left = self._free - 1
        if left < 0 or (owner.store and self._by_store[owner.store] > 2 * left):
            return False
        return not owner.subscriber or self._by_subscriber[owner.subscriber] < max(4 * left, 1)

    def _count(self, owner: _Owner, taken: int) -> None:
        self._free -= taken
        self._by_store[owner.store] += taken
        self._by_subscriber[owner.subscriber] += taken

    def _give(self, attempt: Attempt) -> None:
        with self._lock:
            self._count(_owner_of(attempt), -1)
            at = 0
            while self._free and at < len(self._turns):
                _, turn, owner = self._turns[at]
                if not turn.cancelled() and not self._admits(owner):
                    at += 1
                    continue
                del self._turns[at]
                if turn.set_running_or_notify_cancel():
                    self._count(owner, 1)
                    turn.set_result(None)


def _owner_of(attempt: Attempt) -> _Owner:
    scope, run = attempt._scope, attempt._run
    return _Owner(scope.store.name if scope and scope.layout == "one_database" else "",
                  run.get("job", "") if attempt._shares_pool else "")


@contextmanager
def slot(slots: Slots | None, attempt: Attempt) -> Iterator[None]:
    if slots is None or slots.is_held_by(attempt):
        yield
        return
    if turn := slots.ask(attempt):
        with slots.waiting(attempt, turn):
            turn.result()
    with slots.using(attempt):
        yield


@asynccontextmanager
async def aslot(slots: Slots | None, attempt: Attempt) -> AsyncIterator[None]:
    if slots is None or slots.is_held_by(attempt):
        yield
        return
    if turn := slots.ask(attempt):
        with slots.waiting(attempt, turn):
            await asyncio.wrap_future(turn)
    with slots.using(attempt):
        yield


_sqlite_turns: dict[str, Slots] = {}
_slots_by_pool: "weakref.WeakKeyDictionary[object, Slots]" = weakref.WeakKeyDictionary()


def turn_of(dialect: str, attempt: Attempt) -> Slots | None:
    """SQLite has one writer. Handlers wait here, because its own wait ends with "database is locked" after 5 s."""
    if dialect != "sqlite":
        return None
    file = scope.store.name if (scope := attempt._scope) and scope.has_own_database else ""
    return _sqlite_turns.get(file) or _sqlite_turns.setdefault(file, Slots(1))


def slots_of_method(connect: object) -> Slots | None:
    """For a method of a pool, or of an engine of SQLAlchemy."""
    owner = getattr(connect, "__self__", None)
    return slots_of(owner) or slots_of(getattr(owner, "pool", None))


def slots_of(pool: Any) -> Slots | None:
    """Leaves one connection free. Returns None if the pool has no limit, or does not show it."""
    if pool is None:
        return None
    if hasattr(pool, "get_max_size"):  # asyncpg, whose pool cannot be referred to weakly, unlike its queue.
        size, pool = pool.get_max_size(), getattr(pool, "_queue", None)
    elif hasattr(pool, "_max_overflow"):  # SQLAlchemy
        size = pool.size() + pool._max_overflow if pool.size() and pool._max_overflow >= 0 else None
    else:
        size = getattr(pool, "max_size", None)
    if pool is None or not isinstance(size, int) or size <= 0:
        return None
    return _slots_by_pool.get(pool) or _slots_by_pool.setdefault(pool, Slots(max(size - 1, 1)))
