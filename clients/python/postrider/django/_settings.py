"""Reads the setting POSTRIDER, and turns an entry of DATABASES into a URL for the program."""

import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, fields
from typing import Any
from urllib.parse import quote, urlencode

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.db import connections

# Django's own options for PostgreSQL. All others are libpq's.
NOT_FOR_LIBPQ = {"assume_role", "client_encoding", "context", "cursor_factory", "isolation_level", "pool",
                 "prepare_threshold", "server_side_binding"}
MYSQL_TLS = {"VERIFY_IDENTITY": "verify", "VERIFY_CA": "verify_ca", "REQUIRED": "required", "PREFERRED": "preferred",
             "DISABLED": "off"}


@dataclass(frozen=True)
class Options:
    DATABASE: str = "default"
    SCHEMA: str = ""
    PREFIX: str = ""
    STORE: str | None = None
    QUEUES: Sequence[str] = ()
    CONCURRENCY: int = 10
    IMPORTS: Sequence[str] = ()


def options() -> Options:
    given = getattr(settings, "POSTRIDER", {})
    known = [field.name for field in fields(Options)]
    if unknown := sorted(given.keys() - known):
        raise ImproperlyConfigured(f"POSTRIDER has no key {unknown[0]!r}. Its keys are {', '.join(known)}.")
    for key in ("QUEUES", "IMPORTS"):
        if isinstance(given.get(key), str):
            raise ImproperlyConfigured(f'POSTRIDER["{key}"] must be a list of names, not one string.')
    chosen = Options(**given)
    if chosen.DATABASE not in settings.DATABASES:
        raise ImproperlyConfigured(f'POSTRIDER["DATABASE"] is {chosen.DATABASE!r}, which is not in DATABASES.')
    return chosen


def store_url() -> str:
    chosen = options()
    if chosen.STORE:
        return chosen.STORE
    connection = connections[chosen.DATABASE]
    database: Mapping[str, Any] = connection.settings_dict
    if connection.vendor == "sqlite":
        name = str(database["NAME"])
        if name == ":memory:" or name.startswith("file:"):
            raise needs_store("A worker cannot open an SQLite database that is in memory or named by a URI.")
        return "sqlite:" + os.path.abspath(name)
    if connection.vendor == "postgresql":
        return postgres_url(database)
    if connection.vendor == "mysql":
        return mysql_url(database)
    raise ImproperlyConfigured(f"Postrider supports PostgreSQL, MySQL, MariaDB and SQLite, not {connection.vendor}.")


def needs_store(reason: str) -> ImproperlyConfigured:
    return ImproperlyConfigured(f'{reason} Give the URL of the database in POSTRIDER["STORE"].')


def url(scheme: str, database: Mapping[str, Any], host: str, parameters: Mapping[str, object]) -> str:
    user, password = (quote(str(database[key] or ""), safe="") for key in ("USER", "PASSWORD"))
    login = f"{user}:{password}@" if password else f"{user}@" if user else ""
    address = (f"[{host}]" if ":" in host else host) + (f":{database['PORT']}" if database["PORT"] else "")
    query = urlencode({key: value for key, value in parameters.items() if value not in (None, "")}, quote_via=quote)
    return f"{scheme}://{login}{address}/{quote(database['NAME'] or '', safe='')}" + (f"?{query}" if query else "")


def postgres_url(database: Mapping[str, Any]) -> str:
    parameters = {key: value for key, value in database["OPTIONS"].items() if key not in NOT_FOR_LIBPQ}
    if role := database["OPTIONS"].get("assume_role"):
        escaped = role.replace("\\", "\\\\").replace(" ", "\\ ")
        parameters["options"] = f"{parameters.get('options', '')} -c role={escaped}".strip()
    host = database["HOST"] or ""
    if host.startswith("/") or "," in host:
        return url("postgresql", {**database, "PORT": ""}, "", {"host": host, "port": database["PORT"], **parameters})
    return url("postgresql", database, host, parameters)


def mysql_url(database: Mapping[str, Any]) -> str:
    given, host = database["OPTIONS"], database["HOST"] or "localhost"
    ssl = given.get("ssl") or {}
    if given.keys() & {"read_default_file", "read_default_group"} or not isinstance(ssl, Mapping) or "cert" in ssl:
        raise needs_store("A worker cannot use MySQL's option files, an SSL context or a client certificate.")
    mode = given.get("ssl_mode")
    parameters = {"socket": host if host.startswith("/") else given.get("unix_socket"),
                  "tls": mode and MYSQL_TLS.get(mode.upper(), mode), "tls_ca": ssl.get("ca") or given.get("ssl_ca")}
    return url("mysql", database, "localhost" if host.startswith("/") else host, parameters)
