"""The operation of which the app's migrations consist."""

from django.conf import settings
from django.db import router
from django.db.backends.base.schema import BaseDatabaseSchemaEditor
from django.db.migrations.operations.base import Operation
from django.db.migrations.state import ProjectState

from .. import _schema
from .._drivers import DIALECTS
from . import _tenants
from ._settings import options


class ApplySteps(Operation):
    """Applies those of Postrider's migration steps up to `to` that the database lacks."""

    reduces_to_sql = True

    def __init__(self, to: int) -> None:
        self.to = to

    def state_forwards(self, app_label: str, state: ProjectState) -> None:
        """The tables have no models."""

    def database_forwards(self, app_label: str, schema_editor: BaseDatabaseSchemaEditor, from_state: ProjectState,
                          to_state: ProjectState) -> None:
        connection, chosen = schema_editor.connection, options()
        is_named = "DATABASE" in getattr(settings, "POSTRIDER", {})
        if connection.alias != chosen.DATABASE or not (is_named or router.allow_migrate(connection.alias, app_label)):
            return
        schema = _tenants.store_of(own).schema if (own := _tenants.tenant_schema(connection)) else chosen.SCHEMA
        place = _schema.executor(connection), DIALECTS[connection.vendor], schema, chosen.PREFIX
        _schema.refuse_second_set(*place)
        for number, step in _schema.missing_steps(*place, self.to).items():
            if not schema_editor.collect_sql:
                _schema.log_step(number)
            for sql in step:
                schema_editor.execute(sql, params=None)

    def database_backwards(self, app_label: str, schema_editor: BaseDatabaseSchemaEditor, from_state: ProjectState,
                           to_state: ProjectState) -> None:
        """The tables stay, as they may hold unfinished work. `postrider migrate --down-to` checks that first."""

    def describe(self) -> str:
        return f"Apply Postrider's migration steps up to {self.to}"
