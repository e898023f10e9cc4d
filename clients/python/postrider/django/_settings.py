"""Reads the setting POSTRIDER, and turns an entry of DATABASES into a URL for the program."""

import functools
import os
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, fields
from typing import Any, Literal
from urllib.parse import quote, urlencode

from django.apps.registry import Apps
from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.db import connections, models, router

# Django's own options for PostgreSQL. All others are libpq's.
NOT_FOR_LIBPQ = {"assume_role", "client_encoding", "context", "cursor_factory", "isolation_level", "pool",
                 "prepare_threshold", "server_side_binding"}
NOT_POSTGRES = ("django.db.backends.sqlite3", "django.db.backends.mysql")
MYSQL_LOGIN = {"user": "USER", "password": "PASSWORD", "database": "NAME", "host": "HOST", "port": "PORT"}
MYSQL_TLS = {"VERIFY_IDENTITY": "verify", "VERIFY_CA": "verify_ca", "REQUIRED": "required", "PREFERRED": "preferred",
             "DISABLED": "off"}


@dataclass(frozen=True)
class Options:
    DATABASE: str = "default"
    SCHEMA: str = ""
    PREFIX: str = ""
    STORE: str | None = None
    STORE_DATABASE: str = ""
    QUEUES: Sequence[str] = ()
    CONCURRENCY: int = 10
    QUEUE_CONCURRENCY: Mapping[str, int] | None = None
    UNROUTED: Literal["hold", "discard", "fail"] | None = None
    AUTO_SUBSCRIBE: bool = True
    IMPORTS: Sequence[str] = ()
    OPENTELEMETRY: bool = False


def options() -> Options:
    given = getattr(settings, "POSTRIDER", {})
    known = [field.name for field in fields(Options)]
    if unknown := sorted(given.keys() - known):
        raise ImproperlyConfigured(f"POSTRIDER has no key {unknown[0]!r}. Its keys are {', '.join(known)}.")
    for key in ("QUEUES", "IMPORTS"):
        if isinstance(given.get(key), str):
            raise ImproperlyConfigured(f'POSTRIDER["{key}"] must be a list of names, not one string.')
    if given.get("UNROUTED") not in (None, "hold", "discard", "fail"):
        raise ImproperlyConfigured('POSTRIDER["UNROUTED"] must be "hold", "discard" or "fail".')
    defaults: dict[str, Any] = {}
    if "DATABASE" not in given and settings.DATABASE_ROUTERS:
        defaults["DATABASE"] = routed_database(tuple(map(str, settings.DATABASE_ROUTERS)))
    if any(name.partition(".")[0] == "django_tenants" for name in settings.INSTALLED_APPS) and settings.DATABASES.get(
            (defaults | given).get("DATABASE", "default"), {}).get("ENGINE") not in NOT_POSTGRES:
        defaults["SCHEMA"] = getattr(settings, "PUBLIC_SCHEMA_NAME", "public")  # A tenant's search path has no effect.
    chosen = Options(**defaults | given)
    if chosen.DATABASE not in settings.DATABASES:
        raise ImproperlyConfigured(f'POSTRIDER["DATABASE"] is {chosen.DATABASE!r}, which is not in DATABASES.')
    return chosen


@functools.cache
def routed_database(_routers: tuple[str, ...]) -> str:
    """The database to which the routers send the app. It is asked once, as an answer can depend on the tenant."""
    aliases = sorted(settings.DATABASES, key=lambda alias: alias != "default")
    allowed = (alias for alias in aliases if router.allow_migrate(alias, "postrider"))
    if not is_empty(first := next(allowed, "default")):
        return first
    # As in Django's own example, `default` is empty. Jobs then belong where the routers send other writes.
    usable = [alias for alias in allowed if not is_empty(alias)]
    with suppress(Exception):  # Some routers raise while no tenant is selected.
        if (written := router.db_for_write(routed_model())) in usable:
            return str(written)
    return usable[0] if usable else first


def is_empty(alias: str) -> bool:
    return bool(connections.settings[alias]["ENGINE"] == "django.db.backends.dummy")


@functools.cache
def routed_model() -> type[models.Model]:
    """Routers decide by a model, and the app has none. This one stays out of the project's registry."""
    meta = type("Meta", (), {"app_label": "postrider", "apps": Apps(), "managed": False})
    return type("Job", (models.Model,), {"__module__": __name__, "Meta": meta})


def store_in(alias: str) -> str | None:
    """The name of the store whose database has this alias, according to STORE_DATABASE."""
    before, placeholder, after = options().STORE_DATABASE.partition("{store}")
    found = re.fullmatch(rf"{re.escape(before)}([\w-]+){re.escape(after)}", alias)
    return found[1] if placeholder and found else None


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
        return postgres_url(database, postgres_tls(connection))
    if connection.vendor == "mysql":
        return mysql_url(database, connection.Database.__name__ == "pymysql")  # type: ignore[attr-defined]
    raise ImproperlyConfigured(f"Postrider supports PostgreSQL, MySQL, MariaDB and SQLite, not {connection.vendor}.")


def needs_store(reason: str) -> ImproperlyConfigured:
    return ImproperlyConfigured(f'{reason} Give the URL of the database in POSTRIDER["STORE"].')


def url(scheme: str, database: Mapping[str, Any], host: str, parameters: Mapping[str, object]) -> str:
    user, password = (quote(str(database[key] or ""), safe="") for key in ("USER", "PASSWORD"))
    login = f"{user}:{password}@" if password else f"{user}@" if user else ""
    address = (f"[{host}]" if ":" in host else host) + (f":{database['PORT']}" if database["PORT"] else "")
    query = urlencode({key: value for key, value in parameters.items() if value not in (None, "")}, quote_via=quote)
    return f"{scheme}://{login}{address}/{quote(database['NAME'] or '', safe='')}" + (f"?{query}" if query else "")


def postgres_tls(connection: Any) -> str | None:
    """The `sslmode` that Django's connection has if nothing names one. The program's own default is stricter."""
    given = connection.settings_dict["OPTIONS"]
    if given.get("sslmode"):
        return str(given["sslmode"])
    if given.get("service") or os.environ.get("PGSERVICE"):  # Only libpq knows what the service file says.
        with connection.temporary_connection():
            info = connection.connection.info
            return str((info.get_parameters() if hasattr(info, "get_parameters") else info.dsn_parameters)
                       .get("sslmode", "prefer"))
    if os.environ.get("PGSSLMODE") or (given.get("sslrootcert") or os.environ.get("PGSSLROOTCERT")) == "system":
        return None
    return "prefer"


def postgres_url(database: Mapping[str, Any], sslmode: str | None) -> str:
    parameters = {key: value for key, value in database["OPTIONS"].items() if key not in NOT_FOR_LIBPQ}
    parameters["sslmode"] = sslmode
    if role := database["OPTIONS"].get("assume_role"):
        escaped = role.replace("\\", "\\\\").replace(" ", "\\ ")
        parameters["options"] = f"{parameters.get('options', '')} -c role={escaped}".strip()
    host = database["HOST"] or ""
    if host.startswith("/") or "," in host:
        return url("postgresql", {**database, "PORT": ""}, "", {"host": host, "port": database["PORT"], **parameters})
    return url("postgresql", database, host, parameters)


def mysql_url(database: Mapping[str, Any], is_pymysql: bool) -> str:
    given = database["OPTIONS"]
    database = {**database, **{key: given[name] for name, key in MYSQL_LOGIN.items() if name in given}}
    host = database["HOST"] or "localhost"
    ssl = given.get("ssl") or {}
    if given.keys() & {"read_default_file", "read_default_group"} or not isinstance(ssl, Mapping) or "cert" in ssl:
        raise needs_store("A worker cannot use MySQL's option files, an SSL context or a client certificate.")
    ca = ssl.get("ca") or given.get("ssl_ca")
    socket = host if host.startswith("/") else given.get("unix_socket")
    checks_host = given.get("ssl_verify_identity") or (is_pymysql and ssl.get("ca") and ssl.get("check_hostname", True))
    mode = given.get("ssl_mode") or (  # What Django's driver does. The program's own default is stricter.
        "verify" if checks_host else "verify_ca" if ca or given.get("ssl_verify_cert") else "required" if ssl else
        None if socket else "preferred")
    parameters = {"socket": socket, "tls": mode and MYSQL_TLS.get(mode.upper(), mode), "tls_ca": ca}
    return url("mysql", database, "localhost" if host.startswith("/") else host, parameters)
