"""Creates and upgrades the tables during `manage.py migrate`."""

import pkgutil
from typing import Any

from django.conf import settings
from django.db import connections, router
from django.db.backends.base.schema import BaseDatabaseSchemaEditor
from django.db.migrations.loader import MigrationLoader
from django.db.migrations.operations.base import Operation
from django.db.migrations.recorder import MigrationRecorder
from django.db.migrations.state import ProjectState

from .. import _schema
from .._drivers import DIALECTS
from . import _tenants, migrations
from ._settings import options


def missing_steps(connection: Any, to: int | None) -> dict[int, list[str]]:
    """Returns nothing for a database or a tenant that should not have the tables."""
    chosen, is_named = options(), "DATABASE" in getattr(settings, "POSTRIDER", {})
    if connection.alias != chosen.DATABASE or not (is_named or router.allow_migrate(connection.alias, "postrider")):
        return {}
    schema = _tenants.store_of(own).schema if (own := _tenants.tenant_schema(connection)) else chosen.SCHEMA
    place = _schema.executor(connection), DIALECTS[connection.vendor], schema, chosen.PREFIX
    _schema.refuse_second_set(*place)
    return _schema.missing_steps(*place, to)


def apply(schema_editor: BaseDatabaseSchemaEditor, steps: dict[int, list[str]]) -> None:
    for number, step in steps.items():
        if not schema_editor.collect_sql:
            _schema.log_step(number)
        for sql in step:
            schema_editor.execute(sql, params=None)


def after_migrate(using: str, plan: object = None, **_: object) -> None:
    """Applies the steps for which Django will run no migration. `flush` sends the signal too, without a plan.

    A test run can switch migrations off, and Django also records them where the routers or settings made them skip.
    """
    connection = connections[using]
    if plan is None or connection.vendor not in DIALECTS or has_pending_migrations(connection):
        return
    if steps := missing_steps(connection, None):
        with connection.schema_editor() as schema_editor:
            apply(schema_editor, steps)


def has_pending_migrations(connection: Any) -> bool:
    """Returns True if `migrate` was asked for another app or for an earlier migration."""
    if MigrationLoader.migrations_module("postrider")[0] is None:
        return False
    applied = MigrationRecorder(connection).applied_migrations()
    return any(("postrider", module.name) not in applied for module in pkgutil.iter_modules(migrations.__path__))


class ApplySteps(Operation):
    """Applies those of Postrider's migration steps up to `to` that the database lacks."""

    reduces_to_sql = True

    def __init__(self, to: int) -> None:
        self.to = to

    def state_forwards(self, app_label: str, state: ProjectState) -> None:
        """The tables have no models."""

    def database_forwards(self, app_label: str, schema_editor: BaseDatabaseSchemaEditor, from_state: ProjectState,
                          to_state: ProjectState) -> None:
        apply(schema_editor, missing_steps(schema_editor.connection, self.to))

    def database_backwards(self, app_label: str, schema_editor: BaseDatabaseSchemaEditor, from_state: ProjectState,
                           to_state: ProjectState) -> None:
        """The tables stay, as they may hold unfinished work. `postrider migrate --down-to` checks that first."""

    def describe(self) -> str:
        return f"Apply Postrider's migration steps up to {self.to}"
