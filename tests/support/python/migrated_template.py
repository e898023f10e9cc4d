"""Migrated databases for tests to copy, which takes a fraction of the time of migrating one."""

import contextlib
import json
import os
import pathlib
import subprocess

import psycopg2
import pymysql

from harness import BUILD

NAME = "migrated_by_program"


def migrate(url: str) -> None:
    subprocess.run([BUILD / "bin/postrider", "migrate", "--store", url], cwd="/", env={}, check=True,
                   stdout=subprocess.DEVNULL)


def migrated_template(port: int) -> str:
    """Returns the name of the template on PostgreSQL. The first test on a server makes it."""
    server = f"postgresql://postgres@127.0.0.1:{port}"
    with contextlib.closing(psycopg2.connect(f"{server}/postgres")) as connection:
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute("SELECT pg_advisory_lock(hashtext(%s))", [NAME])
        cursor.execute("SELECT FROM pg_database WHERE datname = %s", [NAME])
        if cursor.rowcount == 0:
            draft = f"draft_{os.getpid()}"
            cursor.execute(f"CREATE DATABASE {draft}")
            migrate(f"{server}/{draft}")
            cursor.execute(f"ALTER DATABASE {draft} IS_TEMPLATE true ALLOW_CONNECTIONS false")
            cursor.execute(f"ALTER DATABASE {draft} RENAME TO {NAME}")
    return NAME


def dump_mysql(cursor: pymysql.cursors.Cursor) -> list[str]:
    """Returns statements that create the tables with their rows, and then the views."""
    statements = ["SET foreign_key_checks = 0"]
    cursor.execute("SHOW FULL TABLES")
    for table, kind in sorted(cursor.fetchall(), key=lambda row: row[1]):
        cursor.execute(f"SHOW CREATE TABLE {table}")
        statements.append(cursor.fetchall()[0][1])
        if kind != "VIEW" and cursor.execute(f"SELECT * FROM {table}"):
            rows = ", ".join(cursor.mogrify("%s", [row]) for row in cursor.fetchall())
            statements.append(f"INSERT INTO {table} VALUES {rows}")
    return statements


def create_mysql_tables(port: int, database: str) -> None:
    """MySQL has no templates, so the first test on a server leaves a dump in that server's folder."""
    with pymysql.connect(host="127.0.0.1", port=port, user="tester", database=database, autocommit=True) as connection:
        cursor = connection.cursor()
        cursor.execute("SELECT @@tmpdir")
        dump = pathlib.Path(cursor.fetchall()[0][0], NAME)
        if dump.exists():
            for statement in json.loads(dump.read_text()):
                cursor.execute(statement)
        else:
            migrate(f"mysql://tester@127.0.0.1:{port}/{database}")
            draft = dump.with_suffix(f".{os.getpid()}")
            draft.write_text(json.dumps(dump_mysql(cursor)))
            draft.replace(dump)
