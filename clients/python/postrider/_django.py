"""Gives each handler of a Django application the clean-up of connections that a request gets."""

import importlib
import sys
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager
from typing import Any


def configured_db() -> Any:
    """The module django.db, if the application uses it."""
    db, conf = sys.modules.get("django.db"), sys.modules.get("django.conf")
    return db if db and conf and conf.settings.configured else None


@contextmanager
def job_scope() -> Iterator[None]:
    """Closes connections that are broken or older than CONN_MAX_AGE, and returns pooled ones to their pool."""
    if db := configured_db():
        db.reset_queries()
        db.close_old_connections()
        if sys.modules["django"].VERSION >= (4, 1):
            # After a restart of the database, each thread has a dead connection. Without a check before its first use,
            # one job could spend all of its attempts on them.
            for connection in db.connections.all(initialized_only=True):
                connection.health_check_enabled = True
    try:
        yield
    finally:
        if db := configured_db():
            db.close_old_connections()


@asynccontextmanager
async def async_job_scope() -> AsyncIterator[None]:
    """As under ASGI, the handler's queries get a thread of their own, whose connections end with it."""
    if not (db := configured_db()):
        yield
        return
    sync = importlib.import_module("asgiref.sync")
    async with sync.ThreadSensitiveContext():
        try:
            yield
        finally:
            await sync.sync_to_async(db.connections.close_all)()
