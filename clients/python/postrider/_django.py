"""Gives each handler of a Django application what a request gets: clean connections, a thread, and commit hooks."""

import importlib
import logging
import os
import sys
from collections.abc import AsyncIterator, Callable, Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack, asynccontextmanager, contextmanager, nullcontext
from typing import Any, TypeVar, cast

from ._errors import Error

T = TypeVar("T")


class Tenants:
    """How stores relate to a project's tenants. By default they do not."""

    def tables_of(self, connection: Any, tables: str) -> str:
        return tables

    def selecting(self) -> AbstractContextManager[None]:
        """Selects the tenant of the current store on this thread's connection."""
        return nullcontext()


tenants = NO_TENANTS = Tenants()
"""The app replaces it under django-tenants."""


def configured_db() -> Any:
    """The module django.db, if the application uses it."""
    db, conf = sys.modules.get("django.db"), sys.modules.get("django.conf")
    return db if db and conf and conf.settings.configured else None


def is_in_test() -> bool:
    """Django's test runner is known by its outbox for mail."""
    return hasattr(sys.modules.get("django.core.mail"), "outbox")


async def in_thread(call: Callable[[], T]) -> T:
    """Calls a function on the thread that runs the asynchronous queries of this task."""
    return cast(T, await importlib.import_module("asgiref.sync").sync_to_async(call)())


def refuse_green_threads() -> None:
    """Green threads share the thread of the worker's event loop, on which Django refuses every query."""
    if not configured_db() or os.environ.get("DJANGO_ALLOW_ASYNC_UNSAFE"):
        return
    gevent, eventlet = sys.modules.get("gevent.monkey"), sys.modules.get("eventlet.patcher")
    if (gevent and gevent.is_module_patched("threading")) or (eventlet and eventlet.is_monkey_patched("thread")):
        raise Error("A Django worker needs real threads, but gevent or eventlet has patched them. Start it without the"
                    " patch. For many jobs at once, raise the concurrency or write async handlers.")


def atomic_connections() -> list[Any]:
    return [each for each in _used_connections() if each.in_atomic_block]


def _used_connections() -> list[Any]:
    if not (db := configured_db()):
        return []
    return list(db.connections.all(**{"initialized_only": True} if sys.modules["django"].VERSION >= (4, 1) else {}))


@contextmanager
def running_commit_hooks(connections: Sequence[Any] | None = None) -> Iterator[None]:
    """Runs the `on_commit` callbacks that the block leaves, because a test's transaction never commits."""
    chosen = atomic_connections() if connections is None else connections
    starts = [(each, len(each.run_on_commit)) for each in chosen]
    try:
        yield
    finally:
        for connection, start in starts:
            if not connection.needs_rollback:
                _run_commit_hooks(connection, start)


def _run_commit_hooks(connection: Any, start: int) -> None:
    while hooks := connection.run_on_commit[start:]:
        del connection.run_on_commit[start:]
        for _, hook, *is_robust in hooks:
            try:
                hook()
            except Exception:
                if not any(is_robust):
                    raise
                logging.getLogger("postrider").exception("A robust on_commit callback has failed.")


def before_job() -> None:
    """Closes connections that are broken or older than CONN_MAX_AGE, and returns pooled ones to their pool."""
    if db := configured_db():
        db.reset_queries()
        db.close_old_connections()
        # After a restart of the database, each thread has a dead connection. Without a check before its first use,
        # one job could spend all of its attempts on them.
        for connection in _used_connections():
            connection.health_check_enabled = True


def after_job() -> None:
    if db := configured_db():
        db.close_old_connections()


@asynccontextmanager
async def async_job_scope(db: Any) -> AsyncIterator[None]:
    """As under ASGI, the handler's queries get a thread of their own, whose connections end with it."""
    sync = importlib.import_module("asgiref.sync")
    async with sync.ThreadSensitiveContext():
        stack = ExitStack()
        stack.callback(db.connections.close_all)
        try:
            if tenants is not NO_TENANTS:
                await in_thread(lambda: stack.enter_context(tenants.selecting()))
            yield
        finally:
            await in_thread(stack.close)
