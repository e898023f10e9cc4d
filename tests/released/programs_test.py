"""Programs that were written for a release run unchanged with today's clients.

The variable RELEASE has the release's commit. Its examples and its table of values are taken from git.
"""

import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent
SOURCE = HERE.parents[1]
WORK = pathlib.Path(os.environ["POSTRIDER_TEST_BUILD_DIR"]) / "tests/clients/work"
RELEASE = os.environ["RELEASE"]
OUTPUTS = {"first_job": "Welcome, Ada\n", "pay_order": "Invoices: 17\n"}


class Release(unittest.TestCase):
    """Each test has a checkout of the release in which the clients are today's."""

    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.examples, self.tests = self.root / "examples", self.root / "tests/clients"
        self.passes("git", "archive", "--output", self.root / "all.tar", RELEASE, "examples", "tests/clients",
                    cwd=SOURCE)
        self.passes("tar", "--extract", "--file=all.tar", cwd=self.root)
        (self.root / "clients").symlink_to(SOURCE / "clients")
        (self.root / "node_modules").symlink_to(WORK / "node_modules")
        file = self.tests / "tables/values.json"
        table = json.loads(file.read_text())
        accepted = {part: [row for row in table[part] if "refused" not in row] for part in ("untyped", "typed")}
        file.write_text(json.dumps(table | accepted))

    def passes(self, *words, cwd=None, **variables):
        done = subprocess.run(words, cwd=cwd or tempfile.mkdtemp(dir=self.root), env=os.environ | variables, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout


class Python(Release):
    def test_examples(self):
        for name, output in OUTPUTS.items():
            self.assertEqual(self.passes(sys.executable, self.examples / f"python/{name}.py"), output)
        for file in self.examples.rglob("*_test.py"):
            with self.subTest(file.name):
                self.passes(sys.executable, "-m", "unittest", file.stem, cwd=file.parent)
        for file in self.examples.rglob("manage.py"):
            self.assertRegex(self.passes(sys.executable, file, "test", cwd=file.parent), "Found [1-9]")

    def test_values(self):
        self.passes(sys.executable, "-m", "unittest", "python_values_test.Table", cwd=self.tests)


class Typescript(Release):
    def test_examples(self):
        for name, output in OUTPUTS.items():
            self.assertEqual(self.passes("node", self.examples / f"typescript/{name}.mjs"), output)
        self.passes(WORK / "node_modules/typescript/bin/tsc", "--strict", "--skipLibCheck", "--target", "es2022",
                    "--module", "nodenext", "--types", "node", *self.examples.glob("*/*.mts"), cwd=self.root)
        for file in self.examples.glob("*/*.test.mjs"):
            self.assertRegex(self.passes("node", file), "pass [1-9]")

    def test_values(self):
        self.passes(WORK / "node_modules/esbuild/bin/esbuild", "typescript/values_test.mts", "--outfile=values.mjs",
                    cwd=self.tests)
        words = ["--test-name-pattern=^(with a type|without a type|stored):", self.tests / "values.mjs"]
        self.assertRegex(self.passes("node", *words, TABLES=str(self.tests / "tables")), r"pass [1-9]\d")


class Go(Release):
    def go(self, verb, *words, cwd, **variables):
        """With the real path of the client, the compiler's cache has it already."""
        module = cwd / "go.mod"
        module.write_text(re.sub(r"=> [./]+/clients/", f"=> {SOURCE}/clients/", module.read_text()))
        self.passes("go", "mod", "tidy", cwd=cwd)  # the step of UPGRADING.md
        return self.passes("go", verb, "-tags=libsqlite3", "-buildvcs=false", *words, cwd=cwd, **variables)

    def test_examples(self):
        self.assertEqual(self.go("run", "./first_job", cwd=self.examples / "go"), OUTPUTS["first_job"])
        self.go("test", "-vet=off", "./...", cwd=self.examples / "go")
        self.go("vet", ".", cwd=self.examples / "polyglot_shop")

    def test_values(self):
        store = f"sqlite:{self.root}/app.db"
        self.passes(os.environ["POSTRIDER"], "migrate", "--store", store)
        self.passes("sqlite3", self.root / "app.db", "CREATE TABLE effects (name TEXT)")
        output = self.go("test", "-v", "-vet=off", "-run=TestTheTableOfValues", "./api", cwd=self.tests / "go",
                         ACTOR_STORE=store)
        self.assertIn("--- PASS", output)


class Java(Release):
    def test_the_example_compiles(self):
        for name in ("scripts", "LICENSE"):
            self.passes("cp", "--recursive", SOURCE / name, self.root)
        example = "examples/java"
        pom, version = f"{example}/pom.xml", r"postrider-spring-boot-starter</artifactId>\s*<version>[^<]+"
        current = re.search(version, (SOURCE / "examples/java/pom.xml").read_text())[0]
        (self.root / pom).write_text(re.sub(version, current, (self.root / pom).read_text()))
        self.passes(self.root / "scripts/build-java", self.root / "built", "clients/java", example)


if __name__ == "__main__":
    unittest.main()
