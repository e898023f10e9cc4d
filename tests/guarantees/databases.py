"""A migrated database for each cell, in which time can pass and which can go away."""

import contextlib
import functools
import pathlib
import sqlite3
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from typing import Any

import own_servers
from harness import BUILD
from migrated_template import create_mysql_tables, migrated_template
from runners import PROGRAM

ONE_AT_A_TIME = threading.Lock()
MINUTES_AGO = "strftime('%Y-%m-%dT%H:%M:%f000Z', 'now', '-{} minutes')"
# The id of a running job without a row is derived from the first two, so it would lose its receipt if they moved.
# The third must agree with the first.
TIMES_OF_JOB_IDS = {("outbox_events", "created_at"), ("outbox_subscribers", "rebuilt_at"),
                    ("outbox_owed", "newest_at")}


class Database(contextlib.ExitStack):
    """`url` is for the processes. `sql` is the test's own session, which no outage affects."""

    url: str
    sql: own_servers.Session
    BEGIN = "BEGIN"

    def create_effects(self, serial: str) -> None:
        self.sql.run(f"CREATE TABLE effects (id {serial} PRIMARY KEY, item varchar(9))")

    @contextlib.contextmanager
    def transaction(self) -> Iterator[Any]:
        self.sql.run(self.BEGIN)
        yield self.sql.connection
        self.sql.run("COMMIT")

    def pass_time(self, seconds: int) -> None:
        """Moves the stored times back. No process may be running."""
        raise NotImplementedError

    def by_table(self, columns: list[tuple[str, str]], expression: str) -> list[tuple[str, str]]:
        """Returns the assignments for each table. In the expression, @ stands for the column."""
        fixed = TIMES_OF_JOB_IDS if self.sql.count("outbox_reservations") else set()
        assignments: dict[str, list[str]] = {}
        for table, column in columns:
            if (table, column) not in fixed:
                assignments.setdefault(table, []).append(f"{column} = {expression.replace('@', column)}")
        return [(table, ", ".join(each)) for table, each in assignments.items()]

    def prepare_outage(self) -> None:
        """It may change `url`, so call it before any process starts."""

    def outage(self) -> contextlib.AbstractContextManager[object]:
        raise NotImplementedError


@functools.cache
def migrated_file() -> bytes:
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([PROGRAM, "migrate", "--store", "sqlite:app.db"], cwd=folder, env={}, check=True,
                       stdout=subprocess.DEVNULL)
        with contextlib.closing(sqlite3.connect(f"{folder}/app.db")) as connection:
            connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")
        return pathlib.Path(folder, "app.db").read_bytes()


class Sqlite(Database):
    BEGIN = "BEGIN IMMEDIATE"

    def __init__(self, folder: pathlib.Path) -> None:
        super().__init__()
        self.file = own_servers.Sqlite(folder / "app.db")
        with ONE_AT_A_TIME:
            self.file.path.write_bytes(migrated_file())
        self.url, self.sql = self.file.url(), self.enter_context(self.file.session())
        self.create_effects("integer")

    def pass_time(self, seconds: int) -> None:
        columns = self.sql.run("""
            SELECT t.name, c.name FROM sqlite_schema AS t, pragma_table_info(t.name) AS c
            WHERE t.type = 'table' AND (c.name GLOB '*_at' OR c.name GLOB '*until' OR c.name GLOB '*since')""")
        triggers = self.sql.run("SELECT name, sql FROM sqlite_schema WHERE type = 'trigger'")
        with self.transaction():
            for name, _ in triggers:  # They keep finished rows from changing.
                self.sql.run(f"DROP TRIGGER {name}")
            for table, assignments in self.by_table(
                    columns, f"strftime('%Y-%m-%dT%H:%M:%S', substr(@, 1, 19), '-{seconds} seconds') || substr(@, 20)"):
                self.sql.run(f"UPDATE {table} SET {assignments}")
            for _, definition in triggers:
                self.sql.run(definition)

    @contextlib.contextmanager
    def outage(self) -> Iterator[None]:
        """An open file cannot go away, but another program can keep its write lock."""
        with self.file.session() as other:
            other.run("BEGIN IMMEDIATE")
            # A receiver is missed once its last report is old, and the test does not wait for that.
            while other.count(f"inbox_receivers WHERE reported_at > {MINUTES_AGO.format(1)}"):
                other.run(f"UPDATE inbox_receivers SET reported_at = {MINUTES_AGO.format(2)}")
                other.run("COMMIT")
                other.run("BEGIN IMMEDIATE")
            yield


class Server(Database):
    def __init__(self, kind: str) -> None:
        super().__init__()
        self.port = int((BUILD / "tests/servers" / kind / "address").read_text().split()[-1])

    def prepare_outage(self) -> None:
        self.proxy = self.enter_context(own_servers.Proxy(self.port))
        self.url = self.url.replace(f":{self.port}/", f":{self.proxy.port}/")

    @contextlib.contextmanager
    def outage(self) -> Iterator[None]:
        self.proxy.tell("refuse", "both reset")
        yield
        self.proxy.tell("accept")


class Postgres(Server):
    def __init__(self, _folder: pathlib.Path) -> None:
        super().__init__("postgres")
        created = self.enter_context(own_servers.Postgres(self.port, migrated_template(self.port)))
        self.url, self.sql = created.url(), self.enter_context(created.session())
        self.create_effects("serial")

    def pass_time(self, seconds: int) -> None:
        columns = self.sql.run("""
            SELECT table_name, column_name FROM information_schema.columns JOIN information_schema.tables
              USING (table_schema, table_name)
            WHERE table_schema = 'public' AND table_type = 'BASE TABLE' AND data_type LIKE 'timestamp%'""")
        with self.transaction():
            self.sql.run("SET LOCAL session_replication_role = replica")  # No trigger fires.
            for table, assignments in self.by_table(columns, f"@ - interval '{seconds} seconds'"):
                self.sql.run(f"UPDATE {table} SET {assignments}")


class Mysql(Server):
    def __init__(self, _folder: pathlib.Path) -> None:
        super().__init__("mysql")
        created = self.enter_context(own_servers.Mysql(self.port))
        with ONE_AT_A_TIME:
            create_mysql_tables(self.port, created.name)
        self.url, self.sql = created.url(), self.enter_context(created.session())
        self.create_effects("integer AUTO_INCREMENT")

    def pass_time(self, seconds: int) -> None:
        columns = self.sql.run("""
            SELECT table_name, column_name FROM information_schema.columns JOIN information_schema.tables
              USING (table_schema, table_name)
            WHERE table_schema = database() AND table_type = 'BASE TABLE' AND data_type = 'datetime'
              AND generation_expression = ''""")
        with self.transaction():
            for table, assignments in self.by_table(columns, f"@ - INTERVAL {seconds} SECOND"):
                self.sql.run(f"UPDATE {table} SET {assignments}")


DATABASES = {"sqlite": Sqlite, "postgres": Postgres, "mysql": Mysql}
