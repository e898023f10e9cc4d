"""A migrated PostgreSQL database for tests to copy, which takes a quarter of the time of migrating one."""

import contextlib
import os
import subprocess

import psycopg2

from harness import BUILD

NAME = "migrated_by_program"


def migrated_template(port: int) -> str:
    """Returns its name. The first test on a server makes it."""
    server = f"postgresql://postgres@127.0.0.1:{port}"
    with contextlib.closing(psycopg2.connect(f"{server}/postgres")) as connection:
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute("SELECT pg_advisory_lock(hashtext(%s))", [NAME])
        cursor.execute("SELECT FROM pg_database WHERE datname = %s", [NAME])
        if cursor.rowcount == 0:
            draft = f"draft_{os.getpid()}"
            cursor.execute(f"CREATE DATABASE {draft}")
            subprocess.run([BUILD / "bin/postrider", "migrate", "--store", f"{server}/{draft}"], cwd="/", env={},
                           check=True, stdout=subprocess.DEVNULL)
            cursor.execute(f"ALTER DATABASE {draft} IS_TEMPLATE true ALLOW_CONNECTIONS false")
            cursor.execute(f"ALTER DATABASE {draft} RENAME TO {NAME}")
    return NAME
