"""Runs the TypeScript client's own tests, which are in typescript/, on the database of CLIENT_STORE."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest
from unittest import mock

import contract_test
from contract_test import DIALECT, HERE, PATIENCE, PREFIX, SCHEMA, SOURCE, WORK, keep_log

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
        self.passes("how_to.test.mjs", POSTRIDER="/missing/postrider")
        self.passes("shop_saga.test.mjs", POSTRIDER="/missing/postrider")

    @unittest.skipIf(DIALECT == "sqlite", "there Drizzle needs no adapter")
    def test_drizzle(self):
        self.passes("drizzle_test.mjs")

    @unittest.skipUnless(DIALECT == "postgres", "the example uses PostgreSQL")
    def test_the_drizzle_example_passes_its_own_tests_and_runs(self):
        folder = self.scratch()
        shutil.copytree(SOURCE / "examples/drizzle", folder, dirs_exist_ok=True)
        self.node(*COMPILE, "--noCheck", folder=folder)  # scripts/lint-new checks the types.
        options = {"folder": folder, "DATABASE_URL": contract_test.db.url}
        self.passes("dist/shop.test.js", POSTRIDER="/missing/postrider", **options)
        self.assertIn("Order 1 has invoice 1.", self.node("dist/main.js", **options))


class Orms(NodeTest):
    def test_the_other_adapters(self):
        folder = self.scratch()
        fetched = subprocess.run([SOURCE / "scripts/fetch-orms"], stdout=subprocess.PIPE, text=True, check=False)
        if fetched.returncode == os.EX_UNAVAILABLE and "CI" not in os.environ:
            self.skipTest("scripts/fetch-orms needs micromamba")
        fetched.check_returncode()
        installed = fetched.stdout.strip()
        (folder / "node_modules").symlink_to(f"{installed}/node_modules")
        self.enterContext(mock.patch.dict(os.environ, PATH=f"{installed}/node/bin:{os.environ['PATH']}"))
        own = HERE / "typescript"
        for source in (own / "orms/orms_test.mts", own / "adapter_suite.mts", own / "database.mts"):
            shutil.copy(source, folder)
        provider = {"postgres": "postgresql"}.get(DIALECT, DIALECT)
        (folder / "schema.prisma").write_text((own / "orms/schema.prisma").read_text().replace("PROVIDER", provider))
        # Generating needs no schema engine, which Prisma would download. The second variable turns off its telemetry.
        self.node("node_modules/prisma/build/index.js", "generate", folder=folder,
                  PRISMA_SCHEMA_ENGINE_BINARY="/bin/false", CHECKPOINT_DISABLE="1")
        self.node(*COMPILE, "--strict", "--skipLibCheck", "--target", "es2022", "--module", "nodenext", "--types",
                  "node", *([] if DIALECT == "postgres" else ["--noCheck"]), "orms_test.mts", folder=folder)
        self.passes("orms_test.mjs", folder=folder, NODE_PATH=str(WORK / "node_modules"))
