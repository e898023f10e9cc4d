"""Empty databases on CTest's servers, for the tests of this folder."""

import os
import pathlib
import subprocess
import sys
import tempfile
import uuid

import sqlalchemy

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "support/python"))
from harness import BUILD, PATIENCE, SOURCE, eventually

__all__ = ["KIND", "PATIENCE", "SOURCE", "Database", "eventually"]

KIND = os.environ.get("CLIENT_STORE", "sqlite")


class Database:
    def __init__(self, test, kind=KIND):
        self.kind, self.name = kind, f"frameworks_{uuid.uuid4().hex[:12]}"
        self.folder = pathlib.Path(test.enterContext(tempfile.TemporaryDirectory()))
        if kind == "sqlite":
            self.url = f"sqlite+pysqlite:///{self.folder}/app.db"
        else:
            address = BUILD / "tests/servers" / kind / "address"
            if not address.exists():
                test.skipTest(f"the fixture {kind}_up of CTest holds no server")
            self.port = int(address.read_text().split()[-1])
            login = "postgresql+psycopg://postgres" if kind == "postgres" else "mysql+pymysql://tester"
            server = sqlalchemy.create_engine(f"{login}@127.0.0.1:{self.port}", isolation_level="AUTOCOMMIT")
            test.addCleanup(server.dispose)
            admin = test.enterContext(server.connect())
            admin.exec_driver_sql(f"CREATE DATABASE {self.name}")
            test.addCleanup(admin.exec_driver_sql, f"DROP DATABASE {self.name}" + " (FORCE)" * (kind == "postgres"))
            self.url = f"{login}@127.0.0.1:{self.port}/{self.name}"
        self.engine = sqlalchemy.create_engine(self.url)
        test.addCleanup(self.engine.dispose)

    def sql(self, statement):
        with self.engine.begin() as connection:
            result = connection.exec_driver_sql(statement)
            return [tuple(row) for row in result] if result.returns_rows else []

    def cli(self, *words):
        done = subprocess.run([BUILD / "bin/postrider", *words, f"--store={self.url}"], cwd=self.folder,
                              capture_output=True, text=True, timeout=3 * PATIENCE, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout
