"""Limits the transactions on a pool. If handlers held all its connections, none of them could query it."""

import asyncio
import collections
import threading
import weakref
from collections.abc import AsyncIterator, Iterator
from concurrent.futures import Future
from contextlib import asynccontextmanager, contextmanager
from typing import Any

from ._attempt import Attempt
from ._errors import NotStarted


class Slots:
    """A semaphore for threads and tasks alike. It serves them in order, and an attempt needs at most one slot."""

    def __init__(self, count: int) -> None:
        self._free, self._lock = count, threading.Lock()
        self._turns: collections.deque[tuple[int, Future[None]]] = collections.deque()
        self._holders: set[int] = set()

    def is_held_by(self, attempt: Attempt) -> bool:
        return id(attempt) in self._holders

    def ask(self, attempt: Attempt) -> Future[None] | None:
        """Takes a slot, or returns a future that completes when one has been handed over."""
        with self._lock:
            if self._free:
                self._free -= 1
                return None
            place, turn, at = attempt._run.get("id", 0), Future[None](), len(self._turns)
            if "place" in attempt._run and not attempt._has_transacted:  # It was recalled, and keeps its place.
                self._turns = collections.deque(each for each in self._turns if not each[1].cancelled())
                place = attempt._run["place"]
                at = next((i for i, (other, _) in enumerate(self._turns) if other > place), len(self._turns))
            self._turns.insert(at, (place, turn))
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
                self._give()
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
            self._give()

    def _give(self) -> None:
        with self._lock:
            while self._turns:
                if (turn := self._turns.popleft()[1]).set_running_or_notify_cancel():
                    return turn.set_result(None)
            self._free += 1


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


_sqlite_turn = Slots(1)
_slots_by_pool: "weakref.WeakKeyDictionary[object, Slots]" = weakref.WeakKeyDictionary()


def turn_of(dialect: str) -> Slots | None:
    """SQLite has one writer. Handlers wait here, because its own wait ends with "database is locked" after 5 s."""
    return _sqlite_turn if dialect == "sqlite" else None


def slots_of_method(connect: object) -> Slots | None:
    """For a method of a pool, or of an engine of SQLAlchemy."""
    owner = getattr(connect, "__self__", None)
    return slots_of(owner) or slots_of(getattr(owner, "pool", None))


def slots_of(pool: Any) -> Slots | None:
    """Leaves one connection free. Returns None if the pool has no limit, or does not show it."""
    if hasattr(pool, "get_max_size"):  # asyncpg, whose pool cannot be referred to weakly, unlike its queue.
        size, pool = pool.get_max_size(), getattr(pool, "_queue", None)
    elif hasattr(pool, "_max_overflow"):  # SQLAlchemy
        size = pool.size() + pool._max_overflow if pool.size() and pool._max_overflow >= 0 else None
    else:
        size = getattr(pool, "max_size", None)
    if pool is None or not isinstance(size, int) or size <= 0:
        return None
    return _slots_by_pool.get(pool) or _slots_by_pool.setdefault(pool, Slots(max(size - 1, 1)))
