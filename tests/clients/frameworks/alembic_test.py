"""The helpers for Alembic, and examples/python/fastapi_app, on the database that CLIENT_STORE names."""

import contextlib
import os
import shutil
import socket
import subprocess
import sys
import unittest
import unittest.mock

import httpx
import sqlalchemy
from alembic.autogenerate import compare_metadata
from alembic.migration import MigrationContext
from alembic.operations import Operations
from databases import KIND, PATIENCE, SOURCE, Database, eventually

import postrider.alembic
from postrider._schema import steps_of


class Interrupted(Exception):
    pass


class Steps(unittest.TestCase):
    LAST = len(steps_of(KIND))

    def setUp(self):
        self.db = Database(self)

    def upgrade(self):
        with self.db.engine.connect().execution_options(isolation_level="AUTOCOMMIT") as connection, \
                Operations.context(MigrationContext.configure(connection)):
            postrider.alembic.upgrade(self.LAST)

    def test_each_interrupted_step_is_finished_and_later_steps_are_judged_by_their_version(self):
        seen = set()

        @sqlalchemy.event.listens_for(self.db.engine, "before_cursor_execute")
        def interrupt_once_before_each_record(_connection, _cursor, statement, *_):
            if "postrider_schema (number, name)" in statement and statement not in seen:
                seen.add(statement)
                raise Interrupted

        for number in range(1, self.LAST + 1):
            with self.assertLogs("postrider", "INFO") as logged, self.assertRaises(Interrupted):
                self.upgrade()
            self.assertIn(f"step {number:03}", logged.output[-1])
        self.upgrade()
        self.assertIn("up to date", self.db.cli("migrate"))
        self.assertIn("include it", self.db.cli("identity"))

        self.db.sql(f"INSERT INTO postrider_schema (name, number) VALUES ('add_a >=0.4.0', {self.LAST + 1})")
        self.upgrade()
        with self.db.engine.begin() as tx:
            event = postrider.emit(tx, "a")
        self.assertIn(event, self.db.cli("relay", "--to=stdout:"))
        self.db.sql("INSERT INTO postrider_schema (name, number) VALUES ('b >=9.10.0', 998), ('c >=9.9.0', 999)")
        self.assertRaisesRegex(postrider.Error, "needs Postrider 9.10.0", self.upgrade)

    @unittest.skipUnless(KIND == "postgres", "Only PostgreSQL has invalid indexes.")
    def test_an_invalid_index_is_refused(self):
        self.db.cli("migrate", "--to-step=18")
        self.db.sql("CREATE INDEX outbox_deliveries_time_idx ON outbox_deliveries (route)")
        self.db.sql("UPDATE pg_index SET indisvalid = false WHERE indexrelid = 'outbox_deliveries_time_idx'::regclass")
        self.assertRaisesRegex(sqlalchemy.exc.DBAPIError, "outbox_deliveries_time_idx is invalid", self.upgrade)
        self.assertEqual(self.db.sql("SELECT count(*) FROM postrider_schema WHERE number <> 0"), [(18,)])

    @unittest.skipUnless(KIND == "postgres", "Only PostgreSQL has schemas.")
    def test_tables_in_another_schema_get_no_second_set(self):
        self.db.cli("migrate", "--schema=clinic")
        self.assertRaisesRegex(postrider.Error, "in the schema clinic", self.upgrade)


class Helpers(unittest.TestCase):
    def test_upgrade_goes_step_by_step_and_autogenerate_sees_only_the_application(self):
        db = Database(self)
        db.sql("CREATE TABLE outbox (mine integer)")
        db.sql("CREATE TABLE ignored (mine integer)")
        for to in (7, 7, 18):
            with db.engine.begin() as connection, Operations.context(MigrationContext.configure(connection)):
                postrider.alembic.upgrade(to)
            self.assertEqual(db.sql("SELECT max(number) FROM postrider_schema"), [(to,)])
        db.cli("migrate")
        db.cli("job", "enqueue", "works", "--queue=default")
        metadata = sqlalchemy.MetaData()
        sqlalchemy.Table("outbox_events", metadata, sqlalchemy.Column("type", sqlalchemy.Text))
        with db.engine.connect() as connection:
            options = postrider.alembic.filters(include_name=lambda name, *_: name != "ignored")
            changes = compare_metadata(MigrationContext.configure(connection, opts=options), metadata)
        self.assertEqual([(change[0], change[1].name) for change in changes], [("remove_table", "outbox")])

    @unittest.skipUnless(KIND == "postgres", "Only PostgreSQL has a search path.")
    def test_a_migration_for_each_tenant_creates_no_second_set_of_tables(self):
        db = Database(self)
        db.cli("migrate")
        with db.engine.begin() as connection, Operations.context(MigrationContext.configure(connection)):
            connection.exec_driver_sql("CREATE SCHEMA acme; SET LOCAL search_path = acme")
            self.assertRaisesRegex(postrider.Error, "second set", postrider.alembic.upgrade, 18)
            postrider.alembic.upgrade(18, client=postrider.Client(schema="public"))
        self.assertEqual(db.sql("SELECT tablename FROM pg_tables WHERE schemaname = 'acme'"), [])

    @unittest.skipUnless(KIND == "postgres", "Only PostgreSQL has a search path.")
    def test_a_write_to_the_tables_of_a_tenant_is_refused(self):
        db = Database(self)
        db.cli("migrate")
        db.cli("migrate", "--schema=acme")
        writes = [lambda client, tx: client.emit(tx, "a"), lambda client, tx: client.emit(tx, "a", aggregate=("a", 1)),
                  lambda client, tx: client.emit(tx, "a", idempotency_key="k"),
                  lambda client, tx: client.enqueue(tx, "a"), lambda client, tx: client.enqueue(tx, "a", timeout=5),
                  lambda client, tx: client.enqueue(tx, "a", timeout=5, idempotency_key="k"),
                  lambda client, tx: client.enqueue_many(tx, "a", [1]),
                  lambda client, tx: client.emit_many(tx, "a", [1]),
                  lambda client, tx: client.start_saga(tx, "a", 1),
                  lambda client, tx: client.set_schedule(tx, "a", "a", cron="@daily")]
        for number, write in enumerate(writes):
            for path, schema, is_refused in (("acme, public", "", True), ("acme, public", "public", False),
                                             ("empty, public", "", False), ("acme", "", False)):
                with self.subTest(number, path=path, schema=schema), db.engine.connect() as tx:
                    tx.exec_driver_sql(f"SET LOCAL search_path = {path}")
                    refusal = self.assertRaisesRegex(postrider.Error, "two sets")
                    with refusal if is_refused else contextlib.nullcontext():
                        write(postrider.Client(schema=schema), tx)


@unittest.skipUnless(KIND in ("sqlite", "postgres"), "The example has asynchronous drivers for these only.")
class FastApi(unittest.TestCase):
    def setUp(self):
        db = Database(self)
        self.project = shutil.copytree(SOURCE / "examples/python/fastapi_app", db.folder / "project")
        url = db.url.replace("pysqlite", "aiosqlite").replace("psycopg", "asyncpg")
        self.enterContext(unittest.mock.patch.dict(os.environ, DATABASE_URL=url))

    def python(self, *words, **variables):
        done = subprocess.run([sys.executable, "-m", *words], cwd=self.project, env=os.environ | variables,
                              capture_output=True, text=True, timeout=3 * PATIENCE, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    @unittest.skipUnless(KIND == "sqlite", "They use a database in memory.")
    def test_its_own_tests_pass_without_the_program(self):
        self.python("unittest", "app_test", POSTRIDER="missing")

    def test_the_server_runs_its_jobs_and_stops(self):
        self.python("alembic", "upgrade", "head", POSTRIDER="missing")
        self.python("alembic", "check")
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        api = self.enterContext(httpx.Client(base_url=f"http://127.0.0.1:{listener.getsockname()[1]}",
                                             timeout=PATIENCE, trust_env=False))
        with subprocess.Popen([sys.executable, "-m", "uvicorn", "app:app", f"--fd={listener.fileno()}"],
                              cwd=self.project, pass_fds=[listener.fileno()], stderr=subprocess.PIPE,
                              stdout=subprocess.DEVNULL, text=True) as server:
            try:
                job = api.post("/documents", json={"text": "one two"}).json()["job"]
                eventually(lambda: api.get(f"/jobs/{job}").json() == {"status": "completed", "words": 2}, 0.2)
            finally:
                server.terminate()
            self.assertIn("Application shutdown complete", server.communicate(timeout=PATIENCE)[1])
