"""Finds settings that fail under load, and work that would run on the wrong rows or never."""

import sys
from collections.abc import Sequence
from typing import Any

from django.core import checks, mail
from django.db import connections

from .. import _schema
from .._drivers import DIALECTS
from .._stores import qualified
from . import _tenants
from ._settings import options, store_in

OPEN_WORK = {"outbox_deliveries": "finished_at IS NULL", "outbox_events": "routed_at IS NULL", "outbox_owed": "1 = 1",
             "saga_instances": "finished_at IS NULL"}


def own_aliases() -> list[str]:
    return [alias for alias in connections if alias == options().DATABASE or store_in(alias)]


def has_rows(connection: Any, conditions: dict[str, str]) -> bool:
    """Takes a condition for each table. A table that has not been migrated has no rows."""
    chosen, query = options(), _schema.executor(connection)
    schema = _tenants.tenant_schema(connection) or chosen.SCHEMA
    if connection.vendor == "postgresql" and not schema:
        schema = query("SELECT current_schema()")[0][0] or "public"
    listing = _schema.TABLES[DIALECTS[connection.vendor]].replace("<schema>", schema)
    present = {name for name, in query(listing)}
    return any(query(f"SELECT 1 FROM {qualified(schema, chosen.PREFIX)}{table} WHERE {condition} LIMIT 1")
               for table, condition in conditions.items() if chosen.PREFIX + table in present)


def check_sqlite(**_: object) -> list[checks.CheckMessage]:
    """A transaction that has begun by reading cannot wait for the worker's write lock."""
    hint = 'Set "transaction_mode": "IMMEDIATE" in the OPTIONS of that database.'
    found: list[checks.CheckMessage] = []
    for alias in own_aliases():
        database = connections.settings[alias]
        is_stock_sqlite = database["ENGINE"].startswith("django.") and connections[alias].vendor == "sqlite"
        mode = str(database["OPTIONS"].get("transaction_mode")).upper()
        if is_stock_sqlite and database["NAME"] != ":memory:" and mode not in ("IMMEDIATE", "EXCLUSIVE"):
            found.append(checks.Warning(
                f'On the SQLite database {alias!r}, a transaction that reads and then writes fails with "database is'
                " locked\" whenever Postrider's worker has written in between.", hint=hint, id="postrider.W001"))
    return found


def stray_work() -> str | None:
    """Describes the work that waits in the main database although each store has its own."""
    chosen = options()
    if not chosen.STORE_DATABASE or store_in(chosen.DATABASE):
        return None
    connection = connections[chosen.DATABASE]
    if connection.vendor not in DIALECTS or not has_rows(connection, OPEN_WORK):
        return None
    if has_rows(connection, {"outbox_workers": "state = 'running'"}):
        return None
    return (f"Jobs, events or sagas wait in the database {chosen.DATABASE!r}, which belongs to no store and has no"
            " worker. Write them under `postrider.use_store`, or let your routers send the app `postrider` to the"
            " tenant's database.")


def check_stray_work(databases: Sequence[str] | None = None, **_: object) -> list[checks.CheckMessage]:
    problem = stray_work() if databases and options().DATABASE in databases else None
    return [checks.Warning(problem, id="postrider.W002")] if problem else []


def after_flush(using: str, plan: object = None, **_: object) -> None:
    """`flush` sends post_migrate without a plan. The test runner, which has an outbox for mail, flushes often."""
    if plan is not None or hasattr(mail, "outbox") or using not in own_aliases():
        return
    connection = connections[using]
    if connection.vendor not in DIALECTS or not has_rows(connection, OPEN_WORK):
        return
    store = store_in(using) or (_tenants.is_configured(connection) and getattr(connection, "schema_name", None))
    migrate = "manage.py postrider migrate" + (f" --store {store}" if store else "")
    print(f"Postrider's tables in the database {using!r} were not flushed. Their unfinished jobs, events and sagas"
          " will run, and may then meet new rows with the old ids. To delete them, stop the workers and run"
          f" `{migrate} --down-to 0 --even-with-rows`, and then `{migrate}`.", file=sys.stderr)
