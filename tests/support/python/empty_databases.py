"""Deployments on an empty database of each kind. `shell` runs the statement that follows it."""

import os

from harness import BUILD, Deployment, need


class EmptyDatabase(Deployment):
    def query(self, statement):
        return self.run_program(*self.shell, statement).splitlines()

    def port_of(self, server):
        address = BUILD / "tests/servers" / server / "address"
        if not address.exists():
            self.skipTest(f"the fixture {server}_up of CTest holds no server")
        return address.read_text().split()[-1]

    def create_database(self, drop_options=""):
        name = f"upgrade_{os.getpid()}"
        self.query(f"CREATE DATABASE {name}")
        self.addCleanup(self.run_program, *self.shell, f"DROP DATABASE {name} {drop_options}")
        return name


class Sqlite(EmptyDatabase):
    STORE = "sqlite"

    def setUp(self):
        super().setUp()
        self.environment["POSTRIDER_STORE"] = "sqlite:old.db"
        self.shell = [need("sqlite3"), "-cmd", ".timeout 60000", "old.db"]


class Postgres(EmptyDatabase):
    STORE = "postgres"

    def setUp(self):
        super().setUp()
        server = f"postgresql://postgres@127.0.0.1:{self.port_of('postgres')}"
        self.shell = [need("psql"), server, "-XAtc"]
        self.shell[1] = self.environment["POSTRIDER_STORE"] = f"{server}/{self.create_database('(FORCE)')}"


class Mariadb(EmptyDatabase):
    STORE = "mariadb"

    def setUp(self):
        super().setUp()
        port = self.port_of(self.STORE)
        self.shell = [need("mariadb"), "--no-defaults", "-utester", "-h127.0.0.1", f"-P{port}", "-BNe"]
        name = self.create_database()
        self.shell.insert(-1, name)
        self.environment["POSTRIDER_STORE"] = f"{self.STORE}://tester@127.0.0.1:{port}/{name}"


class Mysql(Mariadb):
    STORE = "mysql"
