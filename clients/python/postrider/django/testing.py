"""Helpers for a Django project's tests. They need neither a worker nor the program."""

from collections.abc import Sequence

from django.core import mail
from django.core.management.color import no_style
from django.db import connections

from .. import _django, _schema, testing
from .._errors import Duration, Error
from .._stores import current_store, use_store
from . import _app, _tenants
from ._settings import options

__all__ = ["empty_tables", "run_jobs"]


def run_jobs(*, advance: Duration = 0, queues: Sequence[str] | None = None, raise_errors: bool = False,
             max_runs: int = 10_000) -> list[testing.JobRun]:
    """Runs the project's due jobs, tasks and sagas on the test's connection. See `postrider.testing.run_jobs`.

    With a store for each schema of django-tenants, it serves them all, unless `use_store` has chosen one.
    """
    def run(by: Duration) -> list[testing.JobRun]:
        with _django.tenants.selecting():
            return testing.run_jobs(_app.loaded_worker(), connection, advance=by, queues=queues,
                                    raise_errors=raise_errors, max_runs=max_runs)

    connection = connections[_app.database()]
    if current_store() or not _tenants.has_stores(connection):
        return run(advance)
    runs: list[testing.JobRun] = []
    while (before := len(runs)) <= max_runs:  # A job can sign up a tenant, or enqueue for another.
        for schema in _tenants.schemas(connection):
            with use_store(_tenants.store_of(schema)):
                runs += run(0 if before else advance)
        if len(runs) == before:
            return runs
    raise Error(f"Jobs are still due after {max_runs} attempts. If tenants do not enqueue for each other without"
                " end, raise max_runs.")


def empty_tables() -> None:
    """Deletes all events, jobs, receipts and sagas. A TransactionTestCase needs this, as it only empties models."""
    if not hasattr(mail, "outbox"):
        raise Error("empty_tables deletes unfinished work, so it runs only under Django's test runner.")
    chosen = options()
    connection = connections[_app.database()]
    kept = {chosen.PREFIX + name for name in ("postrider_schema", "outbox_partitions")}
    tables = _schema.table_names(chosen.PREFIX) - kept
    with connection.cursor() as cursor:
        if connection.vendor == "postgresql":
            cursor.execute("SELECT format('%%I.%%I', schemaname, tablename) FROM pg_tables WHERE tablename = ANY (%s)"
                           " AND (%s OR schemaname = coalesce(nullif(%s, ''), current_schema()))",
                           [list(tables), _tenants.has_stores(connection), chosen.SCHEMA])
            statements = [f"TRUNCATE {', '.join(name for name, in cursor.fetchall())}"]
        else:
            present = sorted(tables.intersection(connection.introspection.table_names(cursor)))
            present.sort(key=lambda name: not name.endswith("outbox_owed"))  # An owed event cannot be deleted.
            statements = connection.ops.sql_flush(no_style(), present)
    connection.ops.execute_sql_flush(statements)
