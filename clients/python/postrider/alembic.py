"""Creates Postrider's tables in Alembic revisions, and keeps autogenerate away from them."""

from collections.abc import Callable, Mapping
from typing import Any

from alembic import op

from . import _schema
from ._client import Client
from ._drivers import DIALECTS
from ._errors import Error

__all__ = ["filters", "upgrade"]


def upgrade(to: int, *, client: Client | None = None) -> None:
    """Applies Postrider's migration steps up to number `to`. Call it in the `upgrade` function of a revision.

    Steps that the database already has are skipped. `client` gives the schema and the prefix of the tables.
    """
    if op.get_context().as_sql:
        raise Error("Postrider must read the database to know which steps it lacks, so it cannot run with --sql."
                    " Use `postrider migrate --print` to get its SQL.")
    connection, client = op.get_bind(), client or Client()
    dialect = DIALECTS[connection.dialect.name]
    _schema.refuse_second_set(_schema.executor(connection), dialect, client.schema, client.prefix)
    _schema.apply(connection, dialect, client.schema, client.prefix, to)


def filters(*, client: Client | None = None, include_name: Callable[..., bool] | None = None,
            include_object: Callable[..., bool] | None = None) -> dict[str, Any]:
    """The arguments for `context.configure` with which autogenerate leaves Postrider's tables alone.

    Pass your own `include_name` and `include_object` here. They decide about everything else.
    """
    client = client or Client()
    tables, schema = _schema.table_names(client.prefix), client.schema

    def is_ours(name: str | None, kind: str, schema_name: str | None) -> bool:
        # Alembic calls the connection's default schema None, whichever it is.
        return kind == "table" and name in tables and schema_name in (None, schema)

    def keeps_name(name: str | None, kind: str, parents: Mapping[str, str | None]) -> bool:
        if is_ours(name, kind, parents.get("schema_name")):
            return False
        return include_name(name, kind, parents) if include_name else True

    def keeps_object(item: object, name: str | None, kind: str, reflected: bool, compare_to: object) -> bool:
        if is_ours(name, kind, getattr(item, "schema", None)):
            return False
        return include_object(item, name, kind, reflected, compare_to) if include_object else True

    return {"include_name": keeps_name, "include_object": keeps_object}
