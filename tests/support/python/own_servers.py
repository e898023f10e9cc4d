"""Databases, Redis and the chaos proxy as context managers, and a test case that runs the program."""

import contextlib
import os
import pathlib
import random
import shutil
import socket
import sqlite3
import subprocess
import sys
import tempfile
import unittest
import uuid

import psycopg2
import pymysql

from harness import BUILD, PATIENCE, SOURCE, eventually, keep_log, need  # noqa: E402

PROGRAM = BUILD / "bin/postrider"


@contextlib.contextmanager
def running(*words, **options):
    with subprocess.Popen(words, stdin=subprocess.DEVNULL, **options) as process:
        try:
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def database_server(kind, binary_log=False):
    """Yields the port of a new "postgres", "mariadb" or "mysql". MySQL always has a binary log."""
    environment = os.environ | ({"POSTRIDER_TEST_BINARY_LOG": "1"} if binary_log else {})
    if kind == "mysql":
        found = subprocess.run([SOURCE / "scripts/fetch-mysql", "--where"], stdout=subprocess.PIPE, text=True,
                               check=False)
        need(f"{found.stdout.strip()}/bin/mysqld" if found.returncode == 0 else "mysqld of scripts/fetch-mysql")
        kind, environment["POSTRIDER_TEST_ON_MYSQL"] = "mariadb", "1"
    need({"postgres": shutil.which("initdb") or "pg_ctlcluster", "mariadb": "/usr/sbin/mariadbd"}[kind])
    supervisor = BUILD / f"tests/{kind}-supervisor"
    with tempfile.TemporaryDirectory() as parent:
        folder = pathlib.Path(parent) / kind
        subprocess.run([supervisor, "start", folder], env=environment, check=True)
        try:
            yield int((folder / "address").read_text().split()[-1])
        finally:
            subprocess.run([supervisor, "stop", folder], check=True)


class Session(contextlib.AbstractContextManager):
    """A connection that commits each statement, unless it is told BEGIN."""

    def __init__(self, connection):
        self.connection = connection

    def __exit__(self, *_):
        self.connection.close()

    def run(self, statement):
        with contextlib.closing(self.connection.cursor()) as cursor:
            cursor.execute(statement)
            return list(cursor.fetchall()) if cursor.description else []

    def count(self, rows):
        return self.run(f"SELECT count(*) FROM {rows}")[0][0]


class Sqlite:
    def __init__(self, path):
        self.path = path

    def url(self):
        return f"sqlite:{self.path}"

    def session(self):
        return Session(sqlite3.connect(self.path, timeout=PATIENCE, isolation_level=None))


class ServerDatabase:
    """An empty database on the server at `port`, or on PostgreSQL a copy of `template`."""

    def __init__(self, port, template=None):
        self.port, self.name, self.template = port, f"test_{uuid.uuid4().hex}", template

    def __enter__(self):
        with Session(self.connect(None)) as session:
            session.run(f"CREATE DATABASE {self.name}" + (f" TEMPLATE {self.template}" if self.template else ""))
        return self

    def __exit__(self, *_):
        with Session(self.connect(None)) as session:
            session.run(self.DROP.format(self.name))

    def session(self):
        return Session(self.connect(self.name))


class Postgres(ServerDatabase):
    DROP = "DROP DATABASE {} WITH (FORCE)"

    def url(self, user="postgres", port=None):
        return f"postgresql://{user}@127.0.0.1:{port or self.port}/{self.name}"

    def connect(self, name):
        connection = psycopg2.connect(host="127.0.0.1", port=self.port, user="postgres", dbname=name)
        connection.autocommit = True
        return connection


class Mariadb(ServerDatabase):
    DROP = "DROP DATABASE {}"

    def url(self, user="tester"):
        return f"mariadb://{user}@127.0.0.1:{self.port}/{self.name}"

    def connect(self, name):
        return pymysql.connect(host="127.0.0.1", port=self.port, user="tester", database=name,
                               autocommit=True)


class Mysql(Mariadb):
    def url(self, user="app"):
        """By default, of a user who has no privileges beyond the tests' databases."""
        return f"mysql://{user}@127.0.0.1:{self.port}/{self.name}"


@contextlib.contextmanager
def free_port():
    """Reserves a port in the way of tests/support/servers/loopback.cpp."""
    for port in random.sample(range(12_000, 32_000), 100):
        with socket.socket(socket.AF_UNIX) as reservation:
            try:
                reservation.bind(f"\0postrider-test-port-{port}".ljust(108, "\0"))
                socket.create_server(("127.0.0.1", port)).close()
            except OSError:
                continue
            yield port
            return
    raise OSError("no port is free")


class Redis(contextlib.AbstractContextManager):
    """Keeps what it has acknowledged when it is killed."""

    SECOND_ADDRESS = "127.0.0.2"
    name = "redis"

    def __init__(self, folder, port):
        import redis  # The Python of the clients' tests lacks it.

        self.folder, self.port, self.refusal = folder, port, redis.ConnectionError
        self.client = redis.Redis("127.0.0.1", port, decode_responses=True)
        self.start()

    def start(self):
        self.process = subprocess.Popen(
            [need("redis-server"), "--port", str(self.port), "--protected-mode", "no",
             "--bind", "127.0.0.1", self.SECOND_ADDRESS, "--save", "", "--appendonly", "yes",
             "--appendfsync", "no", "--auto-aof-rewrite-percentage", "0"],
            cwd=self.folder, stdout=subprocess.DEVNULL)
        eventually(self.answers)

    def answers(self):
        with contextlib.suppress(self.refusal):
            return self.client.ping()

    def kill(self):
        self.client.connection_pool.disconnect()
        self.process.kill()
        self.process.wait()

    def __exit__(self, *_):
        self.kill()


class Proxy(contextlib.ExitStack):
    """The commands are those of tests/support/servers/chaos_proxy.hpp."""

    def __init__(self, target_port):
        super().__init__()
        self.control = self.enter_context(tempfile.TemporaryDirectory()) + "/control"
        process = self.enter_context(running(BUILD / "tests/chaos-proxy", "0", str(target_port),
                                             self.control, stdout=subprocess.PIPE, text=True))
        self.port = int(process.stdout.readline().rpartition(":")[2])

    def tell(self, *commands):
        for command in commands:
            with socket.socket(socket.AF_UNIX) as line:
                line.connect(self.control)
                line.sendall(f"{command}\n".encode())
                assert line.recv(2, socket.MSG_WAITALL) == b"ok", command


class ProgramTest(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def configure(self, text):
        """A process that is still starting must not find the file empty."""
        draft = self.folder / "postrider.toml.new"
        draft.write_text(text)
        draft.replace(self.folder / "postrider.toml")

    def cli(self, *words, code=0):
        """Standard output; with an exit code of sysexits, standard error."""
        done = subprocess.run([PROGRAM, *words], cwd=self.folder, capture_output=True, text=True,
                              check=False)
        keep_log(self, done.stderr)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr if code >= os.EX_USAGE else done.stdout

    def assert_golden(self, name, text):
        path = SOURCE / "tests/golden" / name
        if "POSTRIDER_UPDATE_GOLDEN" in os.environ:
            path.write_text(text)
        self.assertEqual(text, path.read_text())
