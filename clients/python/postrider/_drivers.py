"""Adapters for synchronous drivers and ORMs. None is imported unless the application passes one of its objects."""

import importlib
import inspect
import itertools
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, closing, contextmanager, nullcontext, suppress
from typing import Any, ClassVar, TypeVar, cast
from weakref import WeakKeyDictionary

from . import _django
from ._database_errors import explained
from ._deferral import (
    Calls,
    IdleCommands,
    Proxy,
    SqliteProxy,
    adopting_savepoint,
    committing,
    deferred_in_sqlalchemy,
    replaced,
    savepoint_methods,
    watched,
)
from ._endings import judged
from ._errors import Error, NoTransaction, hook_failed
from ._merging import COMMIT, PSYCOPG_IDLE, Script, collecting, running
from ._snapshot_isolation import greeting_of, without_snapshot_isolation
from ._statements import INSERT_IGNORE, Dialect, Rows, Statement, Statements, Steps

T = TypeVar("T")
Operation = Callable[[Statements], Steps[T]]

DIALECTS: dict[str, Dialect] = {"postgresql": "postgres", "mysql": "mysql", "mariadb": "mysql", "sqlite": "sqlite"}
PSYCOPG2_BROKEN = 2
MYSQL_IN_TRANSACTION = 1
SQLALCHEMY_EVENTS = ("before_execute", "before_cursor_execute", "savepoint", "release_savepoint", "commit")
"""Their listeners can change a statement or refuse a commit."""
_savepoint_numbers = itertools.count()
_updatable = WeakKeyDictionary[object, set[str]]()


def updatable_by(connection: object) -> set[str]:
    """See `Statements.updatable`."""
    try:
        return _updatable.setdefault(connection, set())
    except TypeError:  # A wrapper may allow no weak reference.
        return set()


@contextmanager
def unsuppressed(manager: AbstractContextManager[T]) -> Iterator[T]:
    """Raises the block's exception even if `manager` swallows it, or work that was rolled back would count as done."""
    swallowed: BaseException | None = None
    with manager as value:
        try:
            yield value
        except BaseException as error:
            swallowed = error
            raise
    if swallowed is not None:
        raise swallowed


def no_transaction(advice: str) -> NoTransaction:
    return NoTransaction(f"No transaction is open, so this write would not commit together with your data. {advice}")


def require_idle(in_transaction: bool) -> None:
    """Nobody might commit a transaction that was already open, and the handler would still count as done."""
    if in_transaction:
        raise Error("`connect` must yield a connection without an open transaction, as engine.connect does.")


def savepoint_statements() -> tuple[str, str, str]:
    """Sets, releases and rolls back a savepoint. Its name is new, because on MySQL it would replace an outer one."""
    name = f"SAVEPOINT postrider_{next(_savepoint_numbers)}"
    return name, f"RELEASE {name}", f"ROLLBACK TO {name}"


def percent_style(sql: str) -> str:
    return sql.replace("%", "%%").replace("?", "%s")


def tuple_rows(_cursor: object) -> type:
    """Overrides the row factory of a psycopg connection."""
    return tuple


def synchronized(connection: Any) -> Any:
    """In psycopg's pipeline mode, results and the transaction's status arrive only at the end of such a block."""
    return connection.pipeline() if connection.pgconn.pipeline_status else nullcontext()


def is_broken(connection: Any) -> bool:
    """Whether a connection of psycopg 2 or 3 or of PyMySQL has found its server gone. It sends nothing."""
    return bool(getattr(connection, "broken", False) or getattr(connection, "closed", 0) == PSYCOPG2_BROKEN
                or not getattr(connection, "open", True))


class Driver:
    """A synchronous connection. The defaults are those of the DB-API."""

    dialect: Dialect
    advice: str

    def __init__(self, connection: Any, tables: str) -> None:
        self.connection, self.tables = connection, tables

    def in_transaction(self) -> bool:
        raise NotImplementedError

    def pool(self) -> object:
        """The pool from which this object has yet to take its connection, if there is one."""
        return None

    def watch(self) -> Callable[[], bool]:
        """In a transaction, returns a function that tells whether its connection has broken."""
        return lambda: is_broken(self.connection)

    def updatable(self) -> set[str]:
        return updatable_by(self.connection)

    def cursor(self) -> Any:
        return self.connection.cursor()

    def execute(self, sql: str, values: tuple[object, ...] = ()) -> Rows:
        with closing(self.cursor()) as cursor:
            cursor.execute(self.placeholders(self.as_sent(sql)), tuple(values))
            if sql.startswith(INSERT_IGNORE):
                return [(cursor.rowcount,)]
            rows = cursor.fetchall() if cursor.description else []
        return [tuple(row.values() if isinstance(row, Mapping) else row) for row in rows]

    def as_sent(self, sql: str) -> str:
        return without_snapshot_isolation(sql, self.mysql_version) if self.dialect == "mysql" else sql

    def mysql_version(self) -> str:
        return greeting_of(self.connection)

    def placeholders(self, sql: str) -> str:
        return percent_style(sql)

    def run(self, operation: Operation[T]) -> T:
        if not self.in_transaction():
            raise no_transaction(self.advice)
        return self.drive(operation)

    def is_busy(self) -> bool:
        """Unlike `in_transaction`, this never takes SQLite's write lock."""
        return self.in_transaction()

    def run_anywhere(self, operation: Operation[T]) -> T:
        """Runs in the open transaction if there is one, and otherwise leaves none open."""
        with nullcontext() if self.is_busy() else self.begin():
            return self.drive(operation)

    def drive(self, operation: Operation[T]) -> T:
        """Like `run`, without asking whether a transaction is open."""
        steps = operation(Statements(self.dialect, self.tables, self.updatable))
        try:
            sql, values = next(steps)
            while True:
                try:
                    rows = self.execute(sql, values)
                except Exception as error:
                    sql, values = steps.throw(explained(error))
                else:
                    sql, values = steps.send(rows)
        except StopIteration as end:
            return cast(T, end.value)

    @contextmanager
    def deferring_commits(self, calls: Calls | None = None) -> Iterator[object]:
        """Yields the connection for a handler."""
        with savepoint_methods(self.execute, calls or Calls()) as methods, replaced(self.connection, **methods):
            yield self.connection

    def transaction(self, may_join: bool = False) -> AbstractContextManager[object]:
        """Begins a handler's transaction, and commits it unless the block raises. In a test it can be a savepoint."""
        is_open = self.in_transaction()
        require_idle(is_open and not may_join)
        return self.with_commit_hooks(is_open)

    def with_commit_hooks(self, joins: bool) -> AbstractContextManager[object]:
        """Runs the framework's hooks after the commit, and raises `hook_failed` for one that fails."""
        return self.savepoint() if joins else self.begin()

    def begin(self) -> AbstractContextManager[object]:
        return self.bracket("BEGIN IMMEDIATE" if self.dialect == "sqlite" else "BEGIN", "COMMIT", "ROLLBACK")

    def savepoint(self) -> AbstractContextManager[object]:
        return self.bracket(*savepoint_statements())

    @contextmanager
    def bracket(self, begin: str, commit: str, rollback: str) -> Iterator[None]:
        if begin:
            self.execute(begin)
        try:
            yield
            self.execute(commit)
        except BaseException:
            if self.in_transaction():
                self.execute(rollback)
            raise


class Sqlite(Driver):
    dialect = "sqlite"
    advice = 'Execute "BEGIN IMMEDIATE" or one of your own writes first.'

    def in_transaction(self) -> bool:
        return bool(self.connection.in_transaction)

    def cursor(self) -> Any:
        cursor = self.connection.cursor()
        cursor.row_factory = None
        return cursor

    def placeholders(self, sql: str) -> str:
        return sql

    def run_anywhere(self, operation: Operation[T]) -> T:
        with nullcontext() if self.is_busy() else self.bracket("BEGIN", "COMMIT", "ROLLBACK"):
            return self.drive(operation)

    @contextmanager
    def deferring_commits(self, calls: Calls | None = None) -> Iterator[object]:
        with savepoint_methods(self.execute, calls or Calls()) as methods:
            proxy = SqliteProxy(self.connection, methods)
            with judged(proxy._wrote_late):
                yield proxy
            proxy._check_cursors()


class PyMysql(Driver):
    dialect = "mysql"
    advice = "Call connection.begin() first."
    _is_unchecked = False
    _in_handlers: ClassVar[set[int]] = set()
    """The connections whose transaction the client has begun, and checks before it commits."""

    def in_transaction(self) -> bool:
        # The status that PyMySQL keeps is out of date after a SELECT and after an error.
        self.execute("DO 0")
        return bool(self.connection.server_status & MYSQL_IN_TRANSACTION)

    def run(self, operation: Operation[T]) -> T:
        if id(self.connection) in self._in_handlers:
            return self.drive(operation)
        if not self.connection.server_status & MYSQL_IN_TRANSACTION:
            return super().run(operation)
        self._is_unchecked = True
        try:
            return self.drive(operation)
        finally:
            self._is_unchecked = False

    def execute(self, sql: str, values: tuple[object, ...] = ()) -> Rows:
        """A write's savepoint changes nothing, and brings the status up to date as well as `in_transaction` does."""
        if self._is_unchecked:
            is_probe = sql.startswith("SAVEPOINT")
            super().execute(sql if is_probe else "DO 0")
            if not self.connection.server_status & MYSQL_IN_TRANSACTION:
                raise no_transaction(self.advice)
            self._is_unchecked = False
            if is_probe:
                return []
        return super().execute(sql, values)

    @contextmanager
    def with_commit_hooks(self, joins: bool) -> Iterator[None]:
        with self.savepoint() if joins else self.begin(""):  # Without autocommit, the first statement begins it.
            if not joins:
                self._in_handlers.add(id(self.connection))
            try:
                yield
            finally:
                self._in_handlers.discard(id(self.connection))

    @contextmanager
    def begin(self, statement: str = "BEGIN") -> Iterator[None]:
        # In autocommit mode, a handler that ignores a deadlock would commit each later statement by itself.
        autocommit = self.connection.get_autocommit()
        self.connection.autocommit(False)
        has_committed = False
        try:
            with self.bracket(statement, "COMMIT", "ROLLBACK"):
                yield
            has_committed = True
        finally:
            if autocommit and self.connection.open and (has_committed or not self.in_transaction()):
                self.connection.autocommit(True)

    @contextmanager
    def deferring_commits(self, calls: Calls | None = None) -> Iterator[object]:
        # On MySQL, BEGIN commits the open transaction.
        with super().deferring_commits(calls), replaced(self.connection, begin=self.connection.commit):
            yield self.connection


class Psycopg(Driver):
    dialect = "postgres"
    advice = "Use a `with connection.transaction():` block."

    def in_transaction(self) -> bool:
        with synchronized(self.connection):
            pass
        return bool(self.connection.info.transaction_status != PSYCOPG_IDLE)

    def execute(self, sql: str, values: tuple[object, ...] = ()) -> Rows:
        if isinstance(sql, Script):
            with self.connection.lock:
                return cast(Rows, self.connection.wait(running(self.connection, sql)))
        with self.connection.cursor(row_factory=tuple_rows) as cursor:
            with synchronized(self.connection):
                cursor.execute(percent_style(sql), tuple(values))
            return cast(Rows, cursor.fetchall() if cursor.description else [])

    @contextmanager
    def deferring_commits(self, calls: Calls | None = None) -> Iterator[object]:
        with super().deferring_commits(calls) as given, watched(self.connection, self.connection, "wait"):
            yield given

    def begin(self) -> AbstractContextManager[object]:
        return unsuppressed(self.connection.transaction())  # It swallows psycopg.Rollback.

    savepoint = begin

    @contextmanager
    def single_statement(self) -> Iterator[None]:
        """Takes the place of `transaction` for one statement, which needs no BEGIN and no COMMIT."""
        require_idle(self.in_transaction())
        autocommit, self.connection.autocommit = self.connection.autocommit, True
        try:
            yield
        finally:
            if self.connection.pgconn.transaction_status == PSYCOPG_IDLE:
                self.connection.autocommit = autocommit
            else:
                self.connection.close()

    def execute_together(self, statements: Sequence[Statement]) -> None:
        """Needs one round trip. After an error, the server skips the remaining statements."""
        errors: list[Exception] = []
        with collecting(errors), self.connection.pipeline(), collecting(errors):
            for sql, values in statements:
                self.connection.execute(percent_style(sql), values, prepare=None if values else False)
        if errors:
            raise errors[0]

    @contextmanager
    def rolling_back(self) -> Iterator[None]:
        """Encloses code that sends BEGIN and COMMIT itself, and rolls back what that leaves open."""
        try:
            yield
        finally:
            if self.connection.pgconn.transaction_status != PSYCOPG_IDLE:
                with suppress(Exception):  # The connection is broken.
                    self.connection.rollback()


class Psycopg2(Driver):
    dialect = "postgres"
    advice = "Turn autocommit off, or use a `with connection:` block."

    def in_transaction(self) -> bool:
        return bool(self.connection.info.transaction_status != PSYCOPG_IDLE)

    def cursor(self) -> Any:
        return self.connection.cursor(cursor_factory=importlib.import_module("psycopg2.extensions").cursor)

    def run(self, operation: Operation[T]) -> T:
        if not self.in_transaction():  # psycopg2 has no call that begins a transaction. Its next statement does.
            self.execute("SELECT 1")
        return super().run(operation)

    @contextmanager
    def begin(self, is_single: bool = False) -> Iterator[None]:
        autocommit, self.connection.autocommit = self.connection.autocommit, is_single
        try:
            yield
            self.connection.commit()
        finally:
            if not self.connection.closed:
                self.connection.rollback()
                self.connection.autocommit = autocommit

    def single_statement(self) -> AbstractContextManager[None]:
        """Inside of a `with connection:` block, psycopg2 begins a transaction even in autocommit mode."""
        require_idle(self.in_transaction())
        return self.begin(is_single=True)

    def execute_together(self, statements: Sequence[Statement]) -> None:
        """A final COMMIT needs a second round trip, because psycopg2 would not notice it in a script."""
        if joined := [statement for statement in statements if statement != COMMIT]:
            self.execute("; ".join(sql for sql, _ in joined), tuple(value for _, values in joined for value in values))
        if COMMIT in statements:
            self.connection.commit()

    @contextmanager
    def deferring_commits(self, calls: Calls | None = None) -> Iterator[object]:
        with savepoint_methods(self.execute, calls or Calls()) as methods:
            yield Proxy(self.connection, methods)


class Django(Driver):
    advice = "Use a `with transaction.atomic():` block."

    def __init__(self, connection: Any, tables: str) -> None:
        if type(connection).__name__ == "ConnectionProxy":
            connection = importlib.import_module("django.db").connections[connection.alias]
        super().__init__(connection, _django.tenants.tables_of(connection, tables))
        self.dialect = DIALECTS[connection.vendor]

    def pool(self) -> object:
        return getattr(self.connection, "pool", None) if self.connection.connection is None else None

    def updatable(self) -> set[str]:
        return updatable_by(self.connection.connection)

    def mysql_version(self) -> str:
        return greeting_of(self.connection.connection)

    def watch(self) -> Callable[[], bool]:
        raw = self.connection.connection  # mysqlclient knows of a loss only by a ping.
        return lambda: not self.connection.closed_in_transaction and (
            is_broken(raw) or (self.dialect == "mysql" and not self.connection.is_usable()))

    def is_busy(self) -> bool:
        return bool(self.connection.in_atomic_block or not self.connection.get_autocommit())

    def run_anywhere(self, operation: Operation[T]) -> T:
        return self.drive(operation)  # With SQLite's transaction_mode IMMEDIATE, atomic() would take the write lock.

    def in_transaction(self) -> bool:
        if not self.is_busy():
            return False
        if self.dialect == "sqlite" and not self.connection.connection.in_transaction:
            self.execute("BEGIN IMMEDIATE")  # A savepoint outside of a transaction would commit by itself.
        return True

    def begin(self) -> AbstractContextManager[object]:
        atomic = importlib.import_module("django.db.transaction").atomic
        return cast(AbstractContextManager[object], atomic(self.connection.alias))

    savepoint = begin

    @contextmanager
    def deferring_commits(self, calls: Calls | None = None) -> Iterator[object]:
        idle = IdleCommands(self.connection.connection)
        with super().deferring_commits(calls) as given, judged(idle.wrote_late):
            wrappers = self.connection.execute_wrappers  # Its own context manager would remove one that is added later.
            wrappers.append(idle.call)
            try:
                yield given
            finally:
                wrappers.remove(idle.call)

    @contextmanager
    def with_commit_hooks(self, joins: bool) -> Iterator[None]:
        commits: list[bool] = []
        try:
            with _django.running_commit_hooks([self.connection] * joins), self.begin():
                self.connection.on_commit(lambda: commits.append(True))
                yield
        except Exception as error:
            if commits:
                raise hook_failed(error) from error
            raise


class SqlAlchemy(Driver):
    """A Session or a Connection."""

    advice = "Use a `with session.begin():` block, on an engine that is not in AUTOCOMMIT mode."

    def __init__(self, connection: Any, tables: str) -> None:
        super().__init__(connection, tables)
        self.is_session = not hasattr(connection, "dialect")
        self.dialect = DIALECTS[(connection.get_bind() if self.is_session else connection).dialect.name]

    def bind(self) -> Any:
        return self.connection.connection() if self.is_session else self.connection

    def pool(self) -> object:
        return getattr(self.connection.get_bind(), "pool", None) if self.is_session else None

    def updatable(self) -> set[str]:
        return updatable_by(self.bind().connection.driver_connection)

    def mysql_version(self) -> str:
        return ".".join(map(str, self.bind().dialect.server_version_info or ()))

    def watch(self) -> Callable[[], bool]:
        bind = self.bind()  # A session connects only now.
        raw = bind.connection.driver_connection if self.dialect == "postgres" else None
        return lambda: bool(bind.invalidated) or is_broken(raw)

    @contextmanager
    def bypassing(self) -> Iterator[object]:
        """In a new transaction, yields the connection of psycopg 2 or 3 if we may use and commit it, or else None."""
        bind = self.bind()
        raw = bind.connection.driver_connection
        if (bind.dialect.driver not in ("psycopg", "psycopg2") or raw.info.transaction_status != PSYCOPG_IDLE
                or (self.is_session and self.pool() is None)  # It may have joined the transaction of a connection.
                or bind.dialect.dispatch.do_execute or any(getattr(bind.dispatch, name) for name in SQLALCHEMY_EVENTS)):
            yield None
            return
        try:
            yield raw
        finally:
            if raw.closed and not bind.invalidated:
                with suppress(Exception):  # SQLAlchemy renews its pool only after a failure that it has seen itself.
                    bind.exec_driver_sql("SELECT 1")

    def run(self, operation: Operation[T]) -> T:
        if self.is_session and getattr(self.connection, "autobegin", False):
            self.bind()  # Like `add`, a write begins the session's transaction, which the caller commits.
        return super().run(operation)

    def is_busy(self) -> bool:
        return bool(self.connection.in_transaction())

    def in_transaction(self) -> bool:
        if not self.is_busy():
            return False
        bind = self.bind()
        raw = bind.connection.dbapi_connection
        if self.dialect == "mysql":
            ask = getattr(bind.connection.driver_connection, "get_autocommit", None)
            knows = ask and not inspect.iscoroutinefunction(ask)
            return not (ask() if ask and knows else int(self.execute("SELECT @@autocommit")[0][0]))
        if self.dialect == "postgres":
            return not raw.autocommit
        if not bind.connection.driver_connection.in_transaction:
            if raw.isolation_level is None:
                return False
            # sqlite3 delays its BEGIN, and a savepoint outside of a transaction would commit by itself.
            bind.exec_driver_sql("BEGIN IMMEDIATE")
        return True

    def execute(self, sql: str, values: tuple[object, ...] = ()) -> Rows:
        numbers = itertools.count()
        named = re.sub(r"\?", lambda _: f":p{next(numbers)}", self.as_sent(sql))
        text = importlib.import_module("sqlalchemy").text(named)
        result = self.bind().execute(text, {f"p{number}": value for number, value in enumerate(values)})
        if sql.startswith(INSERT_IGNORE):
            return [(result.rowcount,)]
        return [tuple(row) for row in result] if result.returns_rows else []

    def begin(self) -> AbstractContextManager[object]:
        return cast(AbstractContextManager[object], self.connection.begin())

    def savepoint(self) -> AbstractContextManager[object]:
        # Unlike a plain SAVEPOINT, this also discards the objects that the session has not flushed yet.
        nested: AbstractContextManager[object] = self.connection.begin_nested()
        return committing(self.connection, nested, is_final=False) if self.is_session else nested

    def with_commit_hooks(self, joins: bool) -> AbstractContextManager[object]:
        transaction: AbstractContextManager[object] = self.connection.begin_nested() if joins else self.begin()
        return committing(self.connection, transaction, is_final=True) if self.is_session else transaction

    @contextmanager
    def deferring_commits(self, calls: Calls | None = None) -> Iterator[object]:
        calls, bind = calls or Calls(), self.bind()
        can_watch = self.dialect != "mysql" and hasattr(bind, "_execute_context")
        with (adopting_savepoint(bind) if calls.has_savepoint else nullcontext(),
              deferred_in_sqlalchemy(self.connection, calls) as target,
              watched(bind.connection.driver_connection, bind, "_execute_context") if can_watch else nullcontext()):
            yield target


SYNC: dict[str, type[Driver]] = {
    "sqlite3.Connection": Sqlite, "pymysql.Connection": PyMysql, "psycopg.Connection": Psycopg,
    "psycopg2.connection": Psycopg2, "django.BaseDatabaseWrapper": Django, "django.ConnectionProxy": Django,
    "sqlalchemy.Session": SqlAlchemy, "sqlalchemy.Connection": SqlAlchemy}


def try_adapt(adapters: Mapping[str, Callable[[Any, str], T]], tx: Any, tables: str) -> T | None:
    for base in tx.__class__.__mro__:
        name = f"{base.__module__.partition('.')[0]}.{base.__name__}"
        if name in adapters:
            return adapters[name](tx, tables)
        if name in ("sqlalchemy.scoped_session", "sqlalchemy.async_scoped_session"):
            return try_adapt(adapters, tx(), tables)
    return None


def adapt(adapters: Mapping[str, Callable[[Any, str], T]], tx: Any, tables: str) -> T:
    if driver := try_adapt(adapters, tx, tables):
        return driver
    raise TypeError(f"Expected one of {', '.join(adapters)}, but got {type(tx).__name__}."
                    " Asynchronous connections need the calls that start with an extra a, such as aenqueue.")


@contextmanager
def django_connection(using: str = "default") -> Iterator[Any]:
    """The `connect` argument for Django. Like a request, it drops a connection that is broken or too old."""
    connection = importlib.import_module("django.db").connections[using]
    if connection.in_atomic_block:  # The check would close the connection of a TestCase.
        yield connection
        return
    connection.close_if_unusable_or_obsolete()
    try:
        yield connection
    finally:
        connection.close_if_unusable_or_obsolete()
