"""Deployments with a database of their own on the servers that CTest's fixtures hold."""

import contextlib
import os
import pathlib
import unittest

import psycopg2
import pymysql

from harness import Deployment
from migrated_template import create_mysql_tables, migrated_template


class ServerDeployment(Deployment):
    """Roles and logins belong to the whole server, so their names begin with `self.name`."""

    def setUp(self):
        address = pathlib.Path(os.environ.get(self.FIXTURE, ""), "address")
        if not address.exists():
            raise (AssertionError if os.environ.get("CI") else unittest.SkipTest)("the server does not run")
        super().setUp()
        self.port = int(address.read_text().split()[-1])
        self.name = f"secure_{os.getpid()}"
        self.server = self.connect(self.OWNER, self.SYSTEM_DATABASE)
        self.create()
        self.addCleanup(self.drop)
        self.owner = self.connect(self.OWNER)
        self.environment["POSTRIDER_SECURITY_ROLE_PREFIX"] = f"{self.name}_"
        self.act_as(self.OWNER)
        self.cli("migrate")

    def create(self):
        self.server.execute(f"CREATE DATABASE {self.name}")

    def connect(self, user, database=None):
        """A cursor that commits each statement."""
        connection = self.open_connection(user=user, database=database or self.name, host="127.0.0.1", port=self.port)
        return self.enterContext(contextlib.closing(connection)).cursor()

    def act_as(self, user):
        self.environment["POSTRIDER_STORE"] = f"{self.SCHEME}://{user}@127.0.0.1:{self.port}/{self.name}"

    def sql(self, statement, *values):
        self.owner.execute(statement.replace("?", "%s"), values or None)
        return list(self.owner.fetchall()) if self.owner.description else []

    def may(self, cursor, statement):
        try:
            cursor.execute(statement)
        except (psycopg2.Error, pymysql.Error) as error:
            if "denied" in str(error) or "must be owner" in str(error):
                return False
            raise
        return True


class Postgres(ServerDeployment):
    FIXTURE, SCHEME, OWNER, SYSTEM_DATABASE = "POSTRIDER_TEST_POSTGRES", "postgresql", "postgres", "postgres"
    SCHEMA = "current_schema()"

    def create(self):
        self.server.execute(f"CREATE DATABASE {self.name} TEMPLATE {migrated_template(self.port)}")

    def open_connection(self, **address):
        connection = psycopg2.connect(**address)
        connection.autocommit = True
        return connection

    def login(self, role):
        """Makes a user who has nothing but this role."""
        self.sql(f"CREATE USER {self.name}_as_{role} IN ROLE {self.name}_{role}")
        return f"{self.name}_as_{role}"

    def drop(self):
        self.server.execute(f"DROP DATABASE {self.name} WITH (FORCE)")
        self.server.execute(f"SELECT rolname FROM pg_roles WHERE rolname ~ '^{self.name}_'")
        for (role,) in self.server.fetchall():
            self.server.execute(f"DROP ROLE {role}")


class Mariadb(ServerDeployment):
    FIXTURE, SCHEME, OWNER, SYSTEM_DATABASE = "POSTRIDER_TEST_MARIADB", "mariadb", "tester", "mysql"
    SCHEMA = "database()"

    def open_connection(self, **address):
        return pymysql.connect(autocommit=True, sql_mode="", **address)

    def login(self, role):
        account = f"{self.name}_as_{role}@'127.0.0.1'"
        self.sql(f"CREATE USER {account}")
        self.sql(f"GRANT {self.name}_{role} TO {account}")
        self.sql(f"SET DEFAULT ROLE {self.name}_{role} FOR {account}")
        return f"{self.name}_as_{role}"

    def drop(self):
        self.server.execute(f"SELECT user, host FROM mysql.user WHERE user RLIKE '^{self.name}_'")
        for user, host in self.server.fetchall():
            self.server.execute(f"DROP USER {user}@'{host}'" if host else f"DROP ROLE {user}")
        # MariaDB 10.11 now and then leaves a backup of a trigger file, and then cannot drop its folder.
        self.server.execute("SELECT @@datadir")
        for backup in pathlib.Path(self.server.fetchone()[0], self.name).glob("*-"):
            backup.unlink()
        self.server.execute(f"DROP DATABASE {self.name}")


class Mysql(Mariadb):
    """CTest names the folder of its MySQL in the variable of MariaDB."""

    SCHEME = "mysql"

    def create(self):
        super().create()
        create_mysql_tables(self.port, self.name)

    def sql(self, statement, *values):
        """Stands in for the RETURNING of `emit`."""
        rows = super().sql(statement.removesuffix(" RETURNING id"), *values)
        if statement.endswith(" RETURNING id"):
            return super().sql("SELECT id FROM outbox_events WHERE seq = last_insert_id()")
        return rows

    def login(self, role):
        account = f"{self.name}_as_{role}@'127.0.0.1'"
        self.sql(f"CREATE USER {account} DEFAULT ROLE {self.name}_{role}")
        return f"{self.name}_as_{role}"
