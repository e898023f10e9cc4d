"""A store for each schema of django-tenants. A request writes to its tenant's store, and a job runs as that tenant."""

import re
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from contextvars import ContextVar
from typing import Any

from django.apps import apps
from django.conf import settings
from django.db import DatabaseError, connections, router

from .. import _django
from .._errors import DatabaseFailed, Error
from .._stores import NAME, Store, chosen_scope, current_store, qualified, use_store
from ._settings import options

_tenant_of_job: ContextVar[Any] = ContextVar("postrider_tenant", default=None)
"""The thread of a saga's step inherits it, and so needs no connection for the lookup."""


class SchemaTenants(_django.Tenants):
    def tables_of(self, connection: Any, tables: str) -> str:
        """The search path would lead to the public tables if the tenant has none, so the schema is named."""
        schema = None if "." in tables else tenant_schema(connection)
        return qualified(store_of(schema).schema, tables) if schema else tables

    @contextmanager
    def selecting(self) -> Iterator[None]:
        connection: Any = connections[options().DATABASE]
        before, store = connection.tenant, current_store()
        if not (store and store.schema):
            yield
            return
        outer = tenant = _tenant_of_job.get()
        try:
            if outer is None or outer.schema_name != store.schema:
                tenant = find_tenant(connection, store.schema)
            connection.set_tenant(tenant)
            _tenant_of_job.set(tenant)
            yield
        finally:
            _tenant_of_job.set(outer)
            connection.set_tenant(before)


def find_tenant(connection: Any, schema: str) -> Any:
    """Routers and handlers may need the tenant's row, as they have it in a request. Without one, a stand-in will do."""
    connection.set_schema(schema)
    if schema == public_schema():
        return connection.tenant
    tenants = apps.get_model(settings.TENANT_MODEL)._base_manager.using(connection.alias)
    try:
        return tenants.filter(schema_name=schema).first() or connection.tenant
    except DatabaseError as error:
        raise DatabaseFailed from error


def is_configured(connection: Any) -> bool:
    if not hasattr(connection, "set_tenant"):
        return False
    return getattr(settings, "POSTRIDER", {}).get("SCHEMA") == "" and connection.alias == options().DATABASE


def has_stores(connection: Any) -> bool:
    """Tenants share the public tables as long as none has its own, or gets them when it signs up."""
    return is_configured(connection) and (gets_tables(connection)
                                          or any(schema != public_schema() for schema in schemas(connection)))


def gets_tables(connection: Any) -> bool:
    """With several types of tenants, the router needs the type, which `schema_context` does not select."""
    if (getattr(settings, "HAS_MULTI_TYPE_TENANTS", False) and connection.schema_name != public_schema()
            and connection.tenant.get_tenant_type() not in getattr(settings, "TENANT_TYPES", {})):
        return False
    return router.allow_migrate(connection.alias, "postrider")


def public_schema() -> str:
    return getattr(settings, "PUBLIC_SCHEMA_NAME", "public")


def tenant_schema(connection: Any) -> str | None:
    """The schema of the tenant that the connection has selected, if tenants have stores of their own."""
    schema: str | None = getattr(connection, "schema_name", None)
    return schema if schema and schema != public_schema() and has_stores(connection) else None


def store_of(schema: str) -> Store:
    if not re.fullmatch(NAME, schema):
        raise Error(f"The schema {schema!r} cannot hold a store. Use only a-z, 0-9 and _ in the names of tenants'"
                    " schemas, and do not start with a digit.")
    return Store(schema, schema, options().PREFIX)


def following(connection: Any) -> AbstractContextManager[None]:
    """A handler that has selected another tenant enqueues for that one."""
    store = current_store()
    schema = tenant_schema(connection) if store else None
    if not store or not schema or schema in (store.name, store.schema) or chosen_scope():
        return nullcontext()
    return use_store(store_of(schema))


def schemas(connection: Any) -> list[str]:
    """Those that have Postrider's tables."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT schemaname FROM pg_tables WHERE tablename = %s ORDER BY 1",
                       [options().PREFIX + "postrider_schema"])
        return [schema for schema, in cursor.fetchall()]
