"""Creates Postrider's tables on the application's own connection, without the program.

Each JSON file of this folder holds the statements of `postrider migrate --print` for one database, step by step.
tests/clients/frameworks/schema_test.py writes and checks them. It makes those of MySQL and MariaDB repeatable.
"""

import json
import logging
import re
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager, nullcontext, suppress
from importlib import resources
from typing import Any

from .._errors import Error

Execute = Callable[[str], Sequence[Sequence[Any]]]

VERSION = "0.8.0"
TABLES = {
    "postgres": "SELECT c.relname FROM pg_class AS c JOIN pg_namespace AS n ON n.oid = c.relnamespace"
                " WHERE n.nspname = '<schema>'",
    "mysql": "SELECT table_name FROM information_schema.tables WHERE table_schema = database()",
    "sqlite": "SELECT name FROM sqlite_master",
}
VIEW_STATEMENT = re.compile(r'CREATE (VIEW|TRIGGER) ("<schema>"\.)?<prefix>outbox(_insert)?\s')


def steps_of(database: str) -> list[list[str]]:
    steps: list[list[str]] = json.loads(resources.files(__name__).joinpath(f"{database}.json").read_text("utf-8"))
    return steps


def table_names(prefix: str) -> set[str]:
    """The tables that Postrider has on any database."""
    scripts = (sql for database in ("postgres", "mysql", "mariadb", "sqlite") for step in steps_of(database)
               for sql in step)
    return {prefix + name for sql in scripts
            for name in re.findall(r'CREATE TABLE (?:IF NOT EXISTS )?(?:"<schema>"\.)?<prefix>(\w+)', sql)}


def check_version(names: Sequence[str]) -> None:
    """Takes the names of the recorded steps that this client does not know. Each ends with its oldest version."""
    def parts(version: str) -> list[int]:
        return [int(part) for part in re.findall(r"\d+", version)] or [sys.maxsize]

    needed = max([VERSION, *(name.partition(" >=")[2] for name in names)], key=parts)
    if needed != VERSION:
        wanted = f"Postrider {needed} or later" if needed else "a newer Postrider"
        raise Error(f"The database's schema needs {wanted}, and this client is {VERSION}. Upgrade the client.")


def log_step(number: int) -> None:
    logging.getLogger("postrider").info("Applying step %03d of Postrider's schema.", number)


def missing_steps(query: Execute, dialect: str, schema: str, prefix: str, to: int | None) -> dict[int, list[str]]:
    """The statements of those steps up to `to` that the database has not recorded yet, by the step's number."""
    is_mariadb = dialect == "mysql" and "mariadb" in str(query("SELECT (version())")[0][0]).lower()
    steps = steps_of("mariadb" if is_mariadb else dialect)
    if to is not None and not 1 <= to <= len(steps):
        raise ValueError(f"This version of Postrider has the migration steps 1 to {len(steps)}, but not {to}.")
    if dialect == "postgres" and not schema:
        schema = query("SELECT current_schema()")[0][0] or "public"
        if re.search(r"""["'$\\]""", schema):
            raise Error("The name of the current schema has a quote, a backslash or a $. Give Postrider a `schema`.")

    def named(sql: str) -> str:
        return sql.replace("<prefix>", prefix).replace("<schema>", schema)

    present = {name for name, in query(named(TABLES[dialect]))}
    applied = {}
    if has_records := prefix + "postrider_schema" in present:
        table = '"<schema>".<prefix>postrider_schema' if dialect == "postgres" else "<prefix>postrider_schema"
        applied = {abs(number): name for number, name in query(named(f"SELECT number, name FROM {table}"))}
    check_version([name for number, name in applied.items() if number > len(steps)])
    # On MySQL, an interrupted first step leaves some tables and no record.
    has_begun = applied or (has_records and dialect == "mysql")
    if not has_begun and (clashes := present & table_names(prefix) - {prefix + "postrider_schema"}):
        raise Error(f"The table {min(clashes)} exists, but no migration of Postrider is recorded. If the table is"
                    " yours, give Postrider a `prefix`. Otherwise run `postrider migrate` to repair the records.")
    has_own_outbox = not applied and prefix + "outbox" in present
    return {number: [named(sql) for sql in step if not (has_own_outbox and VIEW_STATEMENT.match(sql))]
            for number, step in enumerate(steps[:to], 1) if number not in applied}


def refuse_second_set(query: Execute, dialect: str, schema: str, prefix: str) -> None:
    """No worker would look into a second set, unless its schema was named, or the first is another role's."""
    if dialect != "postgres" or schema:
        return
    rows = query("SELECT schemaname, schemaname = current_schema() FROM pg_tables WHERE tablename ="
                 f" '{prefix}postrider_schema' AND EXISTS (SELECT FROM pg_settings WHERE name = 'search_path'"
                 " AND source NOT IN ('client', 'user', 'database user') AND (source = 'session'"
                 " OR current_schema() <> current_user AND has_schema_privilege(schemaname, 'USAGE'))) ORDER BY 1")
    if rows and not any(is_current for _, is_current in rows):
        raise Error(f"Postrider's tables are in the schema {rows[0][0]}, and this migration would create a second set"
                    " in the first schema of its search_path. No worker would run the jobs there. Name the"
                    ' schema: give the client `schema`, or in Django set POSTRIDER["SCHEMA"].')


def executor(connection: Any) -> Execute:
    """Runs statements as they are, so that no driver takes a % or a colon in them for a parameter."""
    def with_sqlalchemy(sql: str) -> Sequence[Sequence[Any]]:
        result = connection.exec_driver_sql(sql, execution_options={"no_parameters": True})
        return list(result) if result.returns_rows else []

    def with_cursor(sql: str) -> Sequence[Sequence[Any]]:
        with closing(connection.cursor()) as cursor:
            cursor.execute(sql)
            rows = cursor.fetchall() if cursor.description else []
        return [tuple(row.values() if isinstance(row, dict) else row) for row in rows]

    return with_sqlalchemy if hasattr(connection, "exec_driver_sql") else with_cursor


def apply(connection: Any, dialect: str, schema: str, prefix: str, to: int | None = None) -> None:
    """Each step is atomic where the database allows it, even on a connection that commits every statement."""
    execute = executor(connection)
    for number, step in missing_steps(execute, dialect, schema, prefix, to).items():
        log_step(number)
        if dialect == "postgres":
            execute(f"DO $step$ BEGIN EXECUTE $script${';'.join(step)}$script$; END $step$")
            continue
        with savepoint(execute) if dialect == "sqlite" else nullcontext():
            for sql in step:
                execute(sql)


@contextmanager
def savepoint(execute: Execute) -> Iterator[None]:
    execute("SAVEPOINT postrider_step")
    try:
        yield
    except BaseException:
        with suppress(Exception):  # Some errors have ended the whole transaction.
            execute("ROLLBACK TO postrider_step")
            execute("RELEASE postrider_step")
        raise
    execute("RELEASE postrider_step")
