"""Keeps the stores of one worker apart: chooses the tables and the connection of each job."""

import asyncio
import re
import threading
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import asynccontextmanager, contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any, NamedTuple, TypeVar

from ._async_drivers import ASYNC, aunsuppressed
from ._database_errors import codes_of
from ._drivers import SYNC, adapt, unsuppressed
from ._error_codes import DENIED_ON_MYSQL, DENIED_ON_POSTGRES
from ._errors import DatabaseFailed, Error, WrongStore
from ._event import current_event
from ._statements import Statements, Steps, text_of

Manager = TypeVar("Manager")
NAME = r"([a-z_][a-z0-9_]*)?"


@dataclass(frozen=True)
class Store:
    """One of the [stores] of the configuration, such as a tenant's schema or database."""

    name: str
    schema: str = ""
    prefix: str = ""


class Scope(NamedTuple):
    """The store that a handler's calls follow. `layout` is the field `stores` of the frame `ready`."""

    store: Store
    layout: str | None

    @property
    def has_own_database(self) -> bool:
        return self.layout not in (None, "one_database")


_choice: ContextVar[tuple[Scope, Scope | None] | None] = ContextVar("postrider_store", default=None)
"""The scope of `use_store`, and that of the job in which it was called. Another job does not inherit it."""


def _job_scope() -> Scope | None:
    return getattr(current_event.get(), "_scope", None)


def chosen_scope() -> Scope | None:
    choice = _choice.get()
    return choice[0] if choice and choice[1] is _job_scope() else None


def current_scope() -> Scope | None:
    return chosen_scope() or _job_scope()


def current_store() -> Store | None:
    """The store of `use_store` or of the running job, for code that has no attempt, such as a saga or a router."""
    return scope.store if (scope := chosen_scope()) else getattr(current_event.get(), "store", None)


@contextmanager
def use_store(store: Store) -> Iterator[None]:
    """In this block, clients and `per_store` use that store, as they do in the handlers of its jobs."""
    if not isinstance(store, Store):
        raise TypeError('use_store takes a store, such as postrider.Store("acme", schema="tenant_acme").')
    check_table_names(store.schema, store.prefix)
    token = _choice.set((Scope(store, None), _job_scope()))
    try:
        yield
    finally:
        _choice.reset(token)


def check_table_names(schema: str, prefix: str) -> None:
    if not all(re.fullmatch(NAME, name) for name in (schema, prefix)):
        raise ValueError("schema and prefix may contain a-z, 0-9 and _, and must not start with a digit.")


def qualified(schema: str, prefix: str) -> str:
    return f'"{schema}".{prefix}' if schema else prefix


class Tables:
    """Where a client writes. It follows a job's store, unless it names another schema or prefix."""

    def __init__(self, schema: str, prefix: str) -> None:
        self.schema, self.prefix, self.own = schema, prefix, qualified(schema, prefix)

    def follows(self, store: Store) -> bool:
        return self.schema in ("", store.schema) and self.prefix in ("", store.prefix)

    def within(self, scope: Scope | None) -> str:
        return qualified(scope.store.schema, scope.store.prefix) if scope and self.follows(scope.store) else self.own

    def of_job(self, scope: Scope | None) -> str:
        """For receipts and sagas, which only the job's own store may hold."""
        if scope and scope.layout and not self.follows(scope.store):
            raise WrongStore(f"The client has another schema or prefix than the store {scope.store.name}. Give it"
                             " neither, so that it follows each job's store.")
        return self.within(scope)


def _is_entered_asynchronously(manager: object) -> bool:
    """Some managers work in both ways. Plain handlers run on threads without an event loop."""
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return hasattr(manager, "__aenter__")


class StoreConnection:
    """The `connect` of one store. Its first connection shows whether it leads to that store."""

    def __init__(self, store: Store, connect: Callable[[], Any]) -> None:
        self.store, self.connect, self.is_checked = store, connect, False
        self.tables = qualified(store.schema, store.prefix)
        self.__self__ = getattr(connect, "__self__", None)  # The pool, which limits the transactions.

    def __call__(self) -> Any:
        manager = self.connect()
        if self.is_checked:
            return manager
        return self._achecked(manager) if _is_entered_asynchronously(manager) else self._checked(manager)

    @contextmanager
    def _checked(self, manager: Any) -> Iterator[object]:
        with unsuppressed(manager) as connection:
            driver = adapt(SYNC, connection, self.tables)
            with self._checking():
                driver.run_anywhere(self._compare_name)
            yield connection

    @asynccontextmanager
    async def _achecked(self, manager: Any) -> AsyncIterator[object]:
        async with aunsuppressed(manager) as connection:
            driver = adapt(ASYNC, connection, self.tables)
            with self._checking():
                await driver.run_anywhere(self._compare_name)
            yield connection

    @contextmanager
    def _checking(self) -> Iterator[None]:
        try:
            yield
        except WrongStore:
            raise
        except Exception as error:
            if not codes_of(error) & (DENIED_ON_POSTGRES | DENIED_ON_MYSQL):  # A role need not see the name.
                raise DatabaseFailed from error
        self.is_checked = True

    def _compare_name(self, sql: Statements) -> Steps[None]:
        rows = yield (f"SELECT name FROM {sql.tables}outbox_store_names WHERE id ="
                      f" (SELECT substr(name, 1, 36) FROM {sql.tables}postrider_schema WHERE number = 0)"), ()
        if rows and (name := text_of(rows[0][0])) != self.store.name:
            raise WrongStore(f"The connection for the store {self.store.name} leads to the store {name}. Correct the"
                             " function that chooses it.")


class PerStore:
    def __init__(self, choose: Callable[[Store], Callable[[], Any]]) -> None:
        self._choose = choose
        self._chosen: dict[Store, StoreConnection] = {}
        self._locks: dict[Store, threading.Lock] = {}

    def __call__(self) -> Any:
        if not (store := current_store()):
            raise Error("A connection of per_store works only in a job's handler, with [stores] in the configuration."
                        " Elsewhere, choose the store with postrider.use_store.")
        return self._for_store(store)()

    def _for_store(self, store: Store) -> StoreConnection:
        with self._locks.setdefault(store, threading.Lock()):
            if store not in self._chosen:
                try:
                    connect = self._choose(store)
                except Exception as error:
                    raise DatabaseFailed from error
                if not callable(connect) or {"__enter__", "__aenter__"} & set(dir(type(connect))):
                    raise WrongStore("The function of per_store must return a `connect` such as `pool.connection`,"
                                     f" without calling it. It has returned {type(connect).__name__}.")
                self._chosen[store] = StoreConnection(store, connect)
            return self._chosen[store]


def per_store(choose: Callable[[Store], Callable[[], Manager]]) -> Callable[[], Manager]:
    """Returns a `connect` for stores with a database each: `per_store(lambda store: pools[store.name].connection)`.

    `choose` is called once for each store, so it may create a pool. It must not block if handlers are `async`. If it
    raises, the job waits without using an attempt.
    """
    if not callable(choose):
        raise TypeError("per_store takes a function from a store to its `connect`.")
    return PerStore(choose)


def connect_of(scope: Scope | None, connect: Callable[[], Any]) -> Callable[[], Any]:
    if scope and (for_store := getattr(connect, "_for_store", None)):
        connect = for_store(scope.store)
    elif scope and scope.has_own_database:
        raise WrongStore(f"The store {scope.store.name} has a database of its own, but the handler has one connection"
                         " for all stores. Pass postrider.per_store(lambda store: ...) as its `connect`.")
    return connect
