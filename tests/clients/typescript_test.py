"""Runs the TypeScript client's own tests, which are in typescript/, on the database of CLIENT_STORE."""

import contextlib
import os
import pathlib
import shutil
import socket
import sqlite3
import subprocess
import tempfile
import unittest
import urllib.request
from unittest import mock

import contract_test
from contract_test import DIALECT, HERE, PATIENCE, PREFIX, SCHEMA, SOURCE, WORK, eventually, keep_log

COMPILE = [WORK / "node_modules/typescript/bin/tsc"]


def setUpModule():
    contract_test.setUpModule()


class NodeTest(unittest.TestCase):
    def node(self, *words, folder=WORK, **variables):
        variables |= {"ACTOR_STORE": contract_test.db.url, "ACTOR_SCHEMA": SCHEMA, "ACTOR_PREFIX": PREFIX,
                      "TABLES": str(HERE / "tables")}
        done = subprocess.run(["node", *words], cwd=folder, env=os.environ | variables, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=15 * PATIENCE)
        keep_log(self, done.stdout)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def passes(self, file, **options):
        self.assertRegex(self.node("--test-reporter=spec", file, **options), r"pass [1-9]")

    def scratch(self):
        """Node.js looks for packages in the folders above, so this one sees those of the tests."""
        return pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir=WORK)))


class Client(NodeTest):
    def test_run_jobs(self):
        self.passes("run_jobs_test.mjs")

    def test_sagas(self):
        self.passes("sagas_test.mjs", POSTRIDER="/missing/postrider")

    @unittest.skipUnless(DIALECT == "sqlite", "it has a database in memory")
    def test_typed_jobs_and_middleware(self):
        self.passes("handlers_test.mjs", POSTRIDER="/missing/postrider")
        self.passes("values_test.mjs", POSTRIDER="/missing/postrider")
        self.passes("how_to.test.mjs", POSTRIDER="/missing/postrider")
        self.passes("shop_saga.test.mjs", POSTRIDER="/missing/postrider")

    @unittest.skipUnless(DIALECT == "sqlite", "it has a database of its own")
    def test_a_worker_takes_a_url(self):
        self.passes("url_test.mjs")

    @unittest.skipIf(DIALECT == "sqlite", "there Drizzle needs no adapter")
    def test_drizzle(self):
        self.passes("drizzle_test.mjs")

    @unittest.skipUnless(DIALECT == "postgres", "the example uses PostgreSQL")
    def test_the_drizzle_example_passes_its_own_tests_and_runs(self):
        folder = self.scratch()
        shutil.copytree(SOURCE / "examples/typescript/drizzle", folder, dirs_exist_ok=True)
        self.node(*COMPILE, "--noCheck", folder=folder)  # scripts/lint-new checks the types.
        options = {"folder": folder, "DATABASE_URL": contract_test.db.url}
        self.passes("dist/shop.test.js", POSTRIDER="/missing/postrider", **options)
        self.assertIn("Order 1 has invoice 1.", self.node("dist/main.js", **options))


class Orms(NodeTest):
    def test_the_other_adapters(self):
        folder = self.scratch()
        installed = subprocess.check_output([SOURCE / "scripts/fetch-orms"], text=True).strip()
        (folder / "node_modules").symlink_to(f"{installed}/node_modules")
        own = HERE / "typescript"
        for source in (own / "orms/orms_test.mts", own / "adapter_suite.mts", own / "database.mts"):
            shutil.copy(source, folder)
        provider = {"postgres": "postgresql"}.get(DIALECT, DIALECT)
        (folder / "schema.prisma").write_text((own / "orms/schema.prisma").read_text().replace("PROVIDER", provider))
        # Generating needs no schema engine, which Prisma would download. The second variable turns off its telemetry.
        self.node("node_modules/prisma/build/index.js", "generate", folder=folder,
                  PRISMA_SCHEMA_ENGINE_BINARY="/bin/false", CHECKPOINT_DISABLE="1")
        self.node(*COMPILE, "--strict", "--skipLibCheck", "--target", "es2025", "--module", "nodenext", "--types",
                  "node", *([] if DIALECT == "postgres" else ["--noCheck"]), "orms_test.mts", folder=folder)
        self.passes("orms_test.mjs", folder=folder, NODE_PATH=str(WORK / "node_modules"))


class Frameworks(NodeTest):
    """The recipes of docs/integrations/node.md and docs/integrations/orms.md, on PostgreSQL."""

    def setUp(self):
        self.installed = pathlib.Path(
            subprocess.check_output([SOURCE / "scripts/fetch-orms", "--frameworks"], text=True).strip())
        self.db = contract_test.db
        self.enterContext(mock.patch.dict(
            os.environ, DATABASE_URL=self.db.url,
            NEXT_TELEMETRY_DISABLED="1", TMPDIR=self.enterContext(tempfile.TemporaryDirectory())))

    def project(self, name):
        """Next.js follows no link out of its project, so the copy is below the installed packages."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir=self.installed)))
        shutil.copytree(HERE / "typescript/frameworks" / name, folder, dirs_exist_ok=True)
        shutil.copytree(WORK / "node_modules/postrider", folder / "node_modules/postrider")
        (folder / "node_modules/@types").symlink_to(WORK / "node_modules/@types")
        return folder

    def migrate(self, *words, store=None):
        subprocess.run([os.environ["POSTRIDER"], "migrate", f"--store={store or self.db.url}", *words], check=True,
                       capture_output=True)

    def assert_finishes_its_job_at_sigterm(self, folder, *words, act=lambda: None, **variables):
        self.migrate("--schema=public")
        self.db.sql("DELETE FROM outbox_deliveries")
        log = folder / "log"
        with log.open("w") as output, subprocess.Popen(
                ["node", *words], cwd=folder, env=os.environ | variables, stdout=output, stderr=output) as server:
            try:
                act()
                eventually(lambda: server.poll() is not None or "Sending to Ada" in log.read_text())
            finally:
                server.terminate()
            server.wait(PATIENCE)
        self.assertEqual(self.db.sql("SELECT status, attempts, interruptions FROM outbox_deliveries"),
                         [("completed", 0, 0)], log.read_text())
        self.assertRegex(log.read_text(), r'Job mail:welcome \S+ \(attempt 1\) ended with "done" after \d+ ms')

    def test_next(self):
        folder, program = self.project("next"), self.installed / "node_modules/next/dist/bin/next"
        self.node(program, "build", folder=folder)
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]

        def is_listening():
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", port)) == 0

        def sign_up():
            eventually(is_listening)
            urllib.request.urlopen(f"http://127.0.0.1:{port}/users", b'{"name": "Ada"}', PATIENCE).close()

        self.assert_finishes_its_job_at_sigterm(folder, program, "start", "--hostname=127.0.0.1", f"--port={port}",
                                                act=sign_up, NEXT_MANUAL_SIG_HANDLE="true")

    def test_nest(self):
        folder = self.project("nest")
        self.node(*COMPILE, "--strict", "--skipLibCheck", "--target", "es2025", "--module", "nodenext", "--types",
                  "node", "--experimentalDecorators", "--emitDecoratorMetadata", "main.ts", folder=folder)
        self.assert_finishes_its_job_at_sigterm(folder, "main.js")

    def test_schema_tools_leave_the_tables_alone(self):
        folder = self.project("schema_tools")
        push = [self.installed / "node_modules/drizzle-kit/bin.cjs", "push", "--force"]
        self.migrate("--schema=postrider")
        objects = "SELECT count(*) FROM pg_class WHERE relnamespace = 'postrider'::regnamespace"
        before = self.db.sql(objects)
        self.db.sql("DROP SCHEMA public CASCADE; CREATE SCHEMA public")
        self.node(*push, "--config=postgres.config.mjs", folder=folder)
        self.assertEqual(self.db.sql("SELECT name FROM users"), [])
        self.node("drop_everything.mjs", folder=folder)
        self.assertEqual(self.db.sql("SELECT to_regclass('users')") + self.db.sql(objects), [(None,), *before])

        self.migrate("--prefix=pr_", store=f"sqlite:{folder}/app.db")
        with contextlib.closing(sqlite3.connect(folder / "app.db")) as file:
            file.execute("DROP VIEW pr_outbox")
            before = file.execute("SELECT name FROM sqlite_master").fetchall()
            self.node(*push, "--config=sqlite.config.mjs", folder=folder)
            self.assertCountEqual(file.execute("SELECT name FROM sqlite_master").fetchall(), [("users",), *before])
        self.migrate("--prefix=pr_", store=f"sqlite:{folder}/app.db")
