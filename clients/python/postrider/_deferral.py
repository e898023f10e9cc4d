"""Defers a handler's own commits to the commit of the transaction that holds its receipt.

While the handler runs, `commit` sets a savepoint, `rollback` returns to it, and `close` does nothing.
"""

import functools
import weakref
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, asynccontextmanager, contextmanager, nullcontext, suppress
from typing import Any

from ._endings import judged
from ._errors import TransactionEnded, hook_failed
from ._kept_connections import forbid_reuse
from ._merging import PSYCOPG_IDLE

SAVEPOINT = "postrider_commit"
SET, RELEASE, ROLL_BACK = (f"{verb}SAVEPOINT {SAVEPOINT}" for verb in ("", "RELEASE ", "ROLLBACK TO "))


class Calls:
    """Records which of the two methods the handler has called."""

    def __init__(self, *, has_savepoint: bool = False, is_shared: bool = False) -> None:
        self.is_shared = is_shared
        """True if a rollback can also undo the work of other handlers."""
        self.has_savepoint = has_savepoint
        """True if the first savepoint was sent together with the receipt."""
        self.committed = self.rolled_back = False

    def check(self) -> None:
        """A handler that never commits relies on our commit, so its rollback has discarded work that it expects."""
        if self.rolled_back and (self.is_shared or not self.committed):
            raise TransactionEnded("The handler has rolled back its work and returned. Let the error propagate, or"
                                   " use a savepoint to undo only a part.")


@contextmanager
def replaced(target: Any, **methods: Callable[..., object]) -> Iterator[None]:
    """Overrides methods on the object itself, so that code with its own reference to it is covered too."""
    earlier = {name: vars(target)[name] for name in methods if name in vars(target)}
    vars(target).update(methods)
    try:
        yield
    finally:
        for name in methods:
            del vars(target)[name]
        vars(target).update(earlier)


def nothing(*_: object, **__: object) -> None:
    pass


@contextmanager
def savepoint_methods(execute: Callable[[str], object], calls: Calls) -> Iterator[dict[str, Callable[..., None]]]:
    def commit() -> None:
        calls.committed = True
        execute(RELEASE)
        execute(SET)

    def rollback() -> None:
        calls.rolled_back = True
        execute(ROLL_BACK)

    if not calls.has_savepoint:
        execute(SET)
    yield {"commit": commit, "rollback": rollback, "close": nothing}
    calls.check()


def is_idle(connection: Any) -> bool:
    """Tells whether a connection of psycopg, asyncpg or sqlite3 is outside of any transaction. Others never are."""
    try:
        if hasattr(connection, "pgconn"):
            return bool(connection.pgconn.transaction_status == PSYCOPG_IDLE and not connection.pgconn.pipeline_status)
        if hasattr(connection, "get_transaction_status"):
            return bool(connection.get_transaction_status() == PSYCOPG_IDLE)
        if hasattr(connection, "is_in_transaction"):
            return not connection.is_closed() and not connection.is_in_transaction()
        return not getattr(connection, "in_transaction", True)
    except Exception:  # It has been closed.
        return False


class IdleCommands:
    """Watches the commands that leave no transaction open. Only those after the first can commit a late write."""

    def __init__(self, connection: Any) -> None:
        self._connection, self._has_ended, self._wrote_late = connection, False, False

    @contextmanager
    def counting(self) -> Iterator[None]:
        try:
            yield
            self._wrote_late = self._wrote_late or (self._has_ended and is_idle(self._connection))
        finally:
            self._has_ended = self._has_ended or is_idle(self._connection)

    def call(self, send: Callable[..., Any], /, *arguments: Any, **options: Any) -> Any:
        with self.counting():
            return send(*arguments, **options)

    def wrote_late(self) -> bool | None:
        return self._wrote_late if self._has_ended else None


@contextmanager
def watched(connection: Any, sender: Any, method: str) -> Iterator[None]:
    """Watches a driver's connection, whose commands all pass this method of `sender`."""
    idle = IdleCommands(connection)
    with replaced(sender, **{method: functools.partial(idle.call, getattr(sender, method))}), judged(idle.wrote_late):
        yield


@asynccontextmanager
async def deferred_in_psycopg(connection: Any, calls: Calls) -> AsyncIterator[object]:
    execute: Callable[[str], Awaitable[object]] = connection.execute

    async def commit() -> None:
        calls.committed = True
        await execute(RELEASE)
        await execute(SET)

    async def rollback() -> None:
        calls.rolled_back = True
        await execute(ROLL_BACK)

    async def close() -> None:
        pass

    async def wait(*arguments: Any, **options: Any) -> Any:
        with idle.counting():
            return await real_wait(*arguments, **options)

    if not calls.has_savepoint:
        await execute(SET)
    idle, real_wait = IdleCommands(connection), connection.wait
    with replaced(connection, commit=commit, rollback=rollback, close=close, wait=wait), judged(idle.wrote_late):
        yield connection
    calls.check()


class SessionEvents:
    """Stands in for a session's `dispatch`, because SQLAlchemy reports the release of a savepoint as a commit."""

    def __init__(self, session: Any, **hooks: Callable[[Any], object]) -> None:
        vars(self).update(_session=session, _real=session.dispatch, _hooks=hooks)

    def __getattr__(self, name: str) -> Any:
        if name == "after_commit":
            innermost = self._session.get_nested_transaction() or self._session.get_transaction()
            if innermost is None or innermost.is_active:  # The handler is adding a listener.
                return self._real.after_commit
        return self._hooks[name] if name in self._hooks else getattr(self._real, name)

    def __setattr__(self, name: str, value: object) -> None:
        setattr(self._real, name, value)


def with_hooks(session: Any, **hooks: Callable[[Any], object]) -> AbstractContextManager[None]:
    events: Any = SessionEvents(session, **hooks)
    return replaced(session, dispatch=events)


@contextmanager
def committing(session: Any, transaction: Any, *, is_final: bool) -> Iterator[None]:
    """Encloses a handler, whose end has run `before_commit`. Only the final commit runs `after_commit`."""
    errors: list[Exception] = []

    def after_commit(_: object) -> None:
        stack.close()
        try:
            session.dispatch.after_commit(session)
        except Exception as error:  # It would leave the session in the middle of its commit.
            errors.append(error)

    with ExitStack() as stack, transaction:
        yield
        stack.enter_context(with_hooks(session, before_commit=nothing,
                                       after_commit=after_commit if is_final else nothing))
    if errors:
        raise hook_failed(errors[0])


def adopting_savepoint(bind: Any) -> AbstractContextManager[None]:
    """Lets SQLAlchemy's first nested transaction use the savepoint that we have set, and leave its release to us.

    A version of SQLAlchemy without these two methods would only set and release a savepoint of its own.
    """
    unused = [SAVEPOINT]

    def create(*arguments: object) -> object:
        return unused.pop() if unused else type(bind)._savepoint_impl(bind, *arguments)

    def release(name: str) -> None:
        if name != SAVEPOINT:
            type(bind)._release_savepoint_impl(bind, name)

    return replaced(bind, _savepoint_impl=create, _release_savepoint_impl=release)


@contextmanager
def deferred_in_sqlalchemy(target: Any, calls: Calls) -> Iterator[object]:
    """Uses nested transactions, because a failed flush rolls back the innermost one that SQLAlchemy knows of."""
    is_session, real_begin = hasattr(target, "flush"), target.begin

    def begin(nested: bool = True) -> Any:
        return real_begin(nested=True) if is_session else target.begin_nested()

    current = begin()

    def commit() -> None:
        nonlocal current
        calls.committed = True
        if target.get_nested_transaction() is current:
            current.commit()
            current = begin()
        elif is_session:  # The handler's own block is still open, and ends its savepoint itself.
            target.flush()
        if is_session and target.expire_on_commit:
            target.expire_all()

    def rollback() -> None:
        nonlocal current
        calls.rolled_back = True
        current.rollback()
        current = begin()

    try:
        with with_hooks(target, after_commit=nothing) if is_session else nullcontext():
            with replaced(target, begin=begin, commit=commit, rollback=rollback, close=nothing):
                yield target
            calls.check()
            current.commit()
    except Exception:
        with suppress(Exception):  # A deadlock has already removed the savepoint.
            current.rollback()
        raise


class Proxy:
    """Stands for a connection of sqlite3 or psycopg2, whose methods cannot be overridden on the object."""

    def __init__(self, connection: Any, methods: dict[str, Callable[..., None]]) -> None:
        vars(self).update(methods, _connection=connection)

    @property  # type: ignore[misc]
    def __class__(self) -> type:  # Libraries such as pandas ask isinstance.
        return type(self._connection)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._connection, name)

    def __setattr__(self, name: str, value: object) -> None:
        setattr(self._connection, name, value)

    def __enter__(self) -> "Proxy":
        return self

    def __exit__(self, error_type: type | None, *_: object) -> None:
        (self.rollback if error_type else self.commit)()


@functools.cache
def watching_cursor() -> type:
    import sqlite3  # Some builds of Python lack it.

    class Cursor(sqlite3.Cursor):
        changes_at_ends: list[int]

        def execute(self, sql: str, parameters: Any = (), /) -> Any:
            was_open = self.connection.in_transaction
            if "pragma" in str(sql).lower():
                forbid_reuse(self.connection)
            try:
                return super().execute(sql, parameters)
            finally:
                if was_open and not self.connection.in_transaction:
                    self.changes_at_ends.append(self.connection.total_changes)

    return Cursor


RENEWED_ATTRIBUTES = frozenset({"row_factory", "text_factory"})
"""A kept connection gets these from the new one."""
HARMLESS_ATTRIBUTES = RENEWED_ATTRIBUTES | {"executemany", "in_transaction", "isolation_level", "total_changes"}


class SqliteProxy(Proxy):
    """It also keeps later jobs from a connection on which the handler may have left something."""

    def __init__(self, connection: Any, methods: dict[str, Callable[..., None]]) -> None:
        super().__init__(connection, methods)
        vars(self).update(_changes_at_ends=[], _cursors=weakref.WeakSet())
        if type(connection).__module__ == "sqlite3":  # A subclass may have cursors of its own.
            vars(self).update(cursor=self._cursor, execute=lambda *given: self._cursor().execute(*given))

    def __getattr__(self, name: str) -> Any:
        value = super().__getattr__(name)
        if name not in HARMLESS_ATTRIBUTES:
            forbid_reuse(self._connection)
        return value

    def __setattr__(self, name: str, value: object) -> None:
        if name not in RENEWED_ATTRIBUTES:
            forbid_reuse(self._connection)
        super().__setattr__(name, value)

    def _check_cursors(self) -> None:
        """A cursor that outlives the handler may hold a snapshot, from which no later transaction could write."""
        if self._cursors:
            forbid_reuse(self._connection)

    def _cursor(self, factory: type | None = None) -> Any:
        if factory is not None:
            forbid_reuse(self._connection)
            return self._connection.cursor(factory)
        cursor = self._connection.cursor(watching_cursor())
        cursor.changes_at_ends = self._changes_at_ends
        self._cursors.add(cursor)
        return cursor

    def _wrote_late(self) -> bool | None:
        if not self._changes_at_ends:
            return None
        if self._changes_at_ends[0] == self._connection.total_changes:
            return False
        return True if len(self._changes_at_ends) > 1 or not self._connection.in_transaction else None

    def executescript(self, script: str) -> Any:
        """The original commits first."""
        import sqlite3  # Some builds of Python lack it.

        cursor, statement = self.cursor(), ""
        for part in script.split(";"):
            statement += part + ";"
            if sqlite3.complete_statement(statement):
                cursor.execute(statement)
                statement = ""
        return cursor.execute(statement)
