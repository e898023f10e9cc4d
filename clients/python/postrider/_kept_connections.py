"""Keeps connections of sqlite3 between jobs, because a new one has to parse the whole schema before its first query.

`connect` is still called for each job, which is cheap. Only it knows the database, which may depend on the job. Its new
connection is replaced by an earlier one of the same function, thread and files, which nothing has changed or broken.
"""

import os
import sys
import threading
import weakref
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

MAX_KEPT = 32

_reusable: set[int] = set()
"""The connections that handlers are using, unless they have left something on them."""
_all: "weakref.WeakSet[KeptConnections]" = weakref.WeakSet()


def forbid_reuse(connection: object) -> None:
    _reusable.discard(id(connection))


def files_of(connection: Any) -> tuple[object, ...] | None:
    """Identifies the open databases. Returns None if one is temporary, or the connection is closed or busy."""
    try:
        if connection.in_transaction:
            return None
        cursor = connection.cursor()
        cursor.row_factory = None
        rows = cursor.execute("PRAGMA database_list").fetchall()
        return tuple((name, (file := os.stat(path)).st_dev, file.st_ino) for _, name, path in rows)
    except (sys.modules["sqlite3"].Error, OSError):
        return None


class KeptConnections:
    """Those of one worker. Only its own thread may close a connection, so others drop the last reference."""

    def __init__(self) -> None:
        self._idle: dict[object, tuple[Any, object]] = {}
        """The least recently used comes first. Each holds its `connect`, whose id is part of the key."""
        self._lock, self._is_closed = threading.Lock(), False
        _all.add(self)

    @contextmanager
    def instead_of(self, new: Any, connect: object) -> Iterator[Any]:
        """`new` is the result of `connect`. Anything but a plain connection of sqlite3 is yielded as it is."""
        is_plain = type(new) is getattr(sys.modules.get("sqlite3"), "Connection", None)
        if not is_plain or (files := files_of(new)) is None:
            yield new
            return
        key = id(connect), threading.get_ident(), files
        with self._lock:
            connection, _ = self._idle.pop(key, (new, None))
        if connection is not new and files_of(connection) != files:
            connection = new
        connection.row_factory, connection.text_factory = new.row_factory, new.text_factory
        _reusable.add(id(connection))
        try:
            yield connection
            if id(connection) in _reusable:
                self._keep(key, connection, connect)
        finally:
            forbid_reuse(connection)

    def _keep(self, key: object, connection: Any, connect: object) -> None:
        with self._lock:
            if not self._is_closed:
                self._idle[key] = connection, connect
            if len(self._idle) > MAX_KEPT:
                del self._idle[next(iter(self._idle))]

    def clear(self) -> None:
        with self._lock:
            self._idle.clear()

    def close(self) -> None:
        self._is_closed = True
        self.clear()


def clear_before_fork() -> None:
    """A child that inherits a connection believes that it has its parent's locks."""
    for each in list(_all):
        each.clear()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=clear_before_fork)
