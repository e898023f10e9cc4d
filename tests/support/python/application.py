"""An application with an outbox table of its own, on each database. Events go to a file."""

import json
import sqlite3
import subprocess

import servers
from harness import BUILD, PATIENCE, Deployment


class Application:
    EVENTS = 'events = ["order.*"]'

    def add_token(self, *_):
        return None  # The admin API is not used, and making tokens takes time.

    def configure(self, more=""):
        (self.folder / "postrider.toml").write_text(f"""
            store = "sqlite:app.db"
            [relay]
            sleep = "50ms"
            lease_time = "2m"
            store_timeout = "1m"
            [admin]
            listen = "127.0.0.1:0"
            [metrics]
            worker_listen = "127.0.0.1:0"
            [[routes]]
            name = "all"
            {self.EVENTS}
            to = "file:out.jsonl"
            {more}""")

    def lines(self):
        path = self.folder / "out.jsonl"
        return path.read_text().split("\n")[:-1] if path.exists() else []

    def delivered(self, field=None):
        return [json.loads(line)[field] if field else json.loads(line) for line in self.lines()]

    def relay(self, field="payload"):
        """Drains the outbox, and returns what that delivered."""
        before = len(self.delivered())
        self.cli("relay", "--drain")
        return self.delivered(field)[before:]

    def logged_relay(self):
        """Drains the outbox, and returns the ids that it delivered and its records about adopted tables."""
        before = len(self.lines())
        log = self.run_program("sh", "-c", '"$0" relay --drain --log-level info 2>&1', BUILD / "bin/postrider")
        records = [json.loads(line) for line in log.splitlines() if '"kind":"adopted_' in line]
        return self.delivered("id")[before:], records

    def adopt(self, *words, table="app_outbox", code=0):
        return self.cli("migrate", "--adopt", table, *words, code=code)

    def cli_either(self, *words):
        """Runs a command that exits with 1 if it has found something."""
        done = subprocess.run([BUILD / "bin/postrider", *words], cwd=self.folder,
                              env=self.environment, capture_output=True, timeout=PATIENCE, check=False)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return done.stdout

    def findings(self, about="adopt"):
        """The doctor's findings whose codes begin with `about`, by code."""
        findings = json.loads(self.cli_either("doctor", "--format", "json"))["findings"]
        self.assertNotIn("not_examined", [each["code"] for each in findings], findings)
        return {each["code"]: each for each in findings if each["code"].startswith(about)}

    def create_outbox(self, more=""):
        self.sql(f"""CREATE TABLE app_outbox (id {self.SERIAL} PRIMARY KEY, event_type varchar(300),
                       payload {self.JSON}, created_at {self.TIME} DEFAULT CURRENT_TIMESTAMP,
                       published_at {self.TIME} NULL{more})""")


class Sqlite(Application, Deployment):
    SERIAL, JSON, TIME, BYTES, UUID_BYTES = "integer", "text", "datetime", "blob", "blob"
    LOCAL_TIME, SET_ZONE = "datetime", None

    def writer(self):
        connection = sqlite3.connect(self.folder / "app.db", timeout=PATIENCE, isolation_level=None,
                                     check_same_thread=False)
        self.addCleanup(connection.close)
        return connection.cursor()


class OnServer(Application):
    def writer(self):
        return self.connect(self.OWNER)


class Postgres(OnServer, servers.Postgres):
    SERIAL, JSON, TIME, BYTES, UUID_BYTES = "bigserial", "jsonb", "timestamptz", "bytea", "bytea"
    LOCAL_TIME, SET_ZONE = "timestamp", "SET TIME ZONE 'America/New_York'"
    SHORT_LOCK_WAIT = "SET lock_timeout = 100"


class MariadbTypes(OnServer):
    SERIAL, JSON, TIME, BYTES, UUID_BYTES = "bigint AUTO_INCREMENT", "json", "timestamp", "blob", "binary(16)"
    LOCAL_TIME, SET_ZONE = "datetime", "SET time_zone = '-05:00'"
    SHORT_LOCK_WAIT = "SET innodb_lock_wait_timeout = 1"


class Mariadb(MariadbTypes, servers.Mariadb):
    pass


class Mysql(MariadbTypes, servers.Mysql):
    pass
