"""Registers the project's subscribers at the end of `manage.py migrate`."""

from collections.abc import Sequence
from typing import Any

from django.core.management.base import CommandError
from django.db import connections, transaction

from .. import _django, _program, _schema, _subscribers
from .._calls import log
from .._drivers import DIALECTS
from .._errors import ProgramError
from . import _app, _tenants
from ._settings import options, store_url

NOT_REGISTERED = "Postrider has not registered any subscribers, so new ones can miss events until a worker starts."


def after_migrate(using: str, plan: Sequence[tuple[object, bool]] | None = None, **_: object) -> None:
    """`flush` sends the signal too, without a plan."""
    if plan is None or any(is_reverse for _, is_reverse in plan) or _django.is_in_test():
        return
    connection, public = connections[using], _tenants.public_schema()
    tenant = _tenants.tenant_schema(connection)
    has_tables = using == options().DATABASE and (tenant or getattr(connection, "schema_name", public) == public)
    if has_tables and options().AUTO_SUBSCRIBE:
        # A tenant can sign up in a transaction, whose tables the program cannot see yet.
        transaction.on_commit(lambda: register(connection, tenant), using)


def register(connection: Any, tenant: str | None) -> None:
    schema, prefix, words = options().SCHEMA, options().PREFIX, ["route", "subscribe"]
    try:
        if not (subscribers := _app.loaded_worker()._subscribed()):
            return
        environment = _program.environment(store_url())
        if _tenants.is_configured(connection):  # The other stores of the configuration may not be migrated yet.
            schema, words = tenant or _tenants.public_schema(), [*words, "--config=/dev/null"]
            environment = {name: value for name, value in environment.items() if "POSTRIDER_STORES_" not in name}
        command = _program.command(words, schema, prefix)
    except Exception as error:  # A machine that only migrates may lack the program, or what the handlers import.
        log.warning("%s %s: %s", NOT_REGISTERED, type(error).__name__, error)
        return
    if _schema.missing_steps(_schema.executor(connection), DIALECTS[connection.vendor], schema, prefix, None):
        return  # Only other apps were migrated.
    try:
        _subscribers.register(subscribers, command, environment)
    except ProgramError as error:
        if not tenant:  # After an error, django-tenants would delete a tenant that signs up.
            raise CommandError(f"{NOT_REGISTERED} {error}") from error
        log.warning("%s In the schema %s: %s", NOT_REGISTERED, tenant, error)
