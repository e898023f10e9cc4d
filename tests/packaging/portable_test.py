"""The wheel and the npm package of `make dist` that have no program."""

import ensurepip
import json
import pathlib
import sys
import zipfile

from harness import BUILD, DIST, SOURCE, Deployment, need

# The pip that Python puts into each virtual environment.
PIP = [f"{wheel}/pip" for wheel in pathlib.Path(ensurepip.__file__).parent.glob("_bundled/pip-*.whl")]
PYTHON_WRITER = """
import sqlite3, postrider
with sqlite3.connect("app.db") as db:
    db.execute("BEGIN")
    postrider.emit(db, "order.placed", 4711)
"""
NODE_WRITER = """
const db = new (require("better-sqlite3"))("app.db");
db.pragma("synchronous = FULL");
db.transaction(() => require("postrider").emit(db, "order.placed", 4711)).immediate();
"""


class Portable(Deployment):
    def setUp(self):
        super().setUp()
        for name in ("POSTRIDER", "PYTHONPATH"):
            self.environment.pop(name, None)

    def assert_works_without_the_program(self, interpreter, writer, migration):
        self.environment["PATH"] = str(self.folder / "nothing")
        self.run_program(*interpreter, writer)
        self.assertEqual(self.sql("SELECT type, CAST(payload AS TEXT) FROM outbox_events"), [("order.placed", "4711")])

        self.assertRegex(self.run_program(*interpreter, migration, code=1),
                         r"ProgramError: Cannot \w+ the program postrider\. .*make dist.*set POSTRIDER")
        self.environment["POSTRIDER"] = str(BUILD / "bin/postrider")
        self.run_program(*interpreter, migration)
        self.assertTrue((self.folder / "other.db").exists())

    def test_the_wheel(self):
        [wheel] = DIST.glob("clients/postrider_outbox-*-py3-none-any.whl")
        with zipfile.ZipFile(wheel) as files:
            self.assertEqual([name for name in files.namelist() if "/program/" in name or "entry_points" in name], [])
        self.run_program(sys.executable, *PIP, "install", "--no-index", "--no-cache-dir", "--no-compile",
                         "--platform=macosx_14_0_arm64", "--only-binary=:all:", "--target=site", wheel)

        self.environment["PYTHONPATH"] = "site"
        self.assert_works_without_the_program([sys.executable, "-c"], PYTHON_WRITER,
                                              "import postrider; postrider.migrate('sqlite:other.db')")

    def test_the_npm_package(self):
        [package] = DIST.glob("clients/postrider-*.npm.tgz")
        (self.folder / "package.json").write_text("{}")
        self.run_program(need("npm"), "install", "--offline", "--no-audit", "--no-fund", "--cache=npm-cache", package)
        installed = self.folder / "node_modules/postrider"
        manifest = json.loads((installed / "package.json").read_text())
        self.assertEqual({"os", "cpu", "libc", "bin"} & manifest.keys(), set())
        self.assertEqual(manifest["version"], self.cli("version").split()[1])
        self.assertFalse((installed / "program").exists())

        drivers = self.run_program(SOURCE / "scripts/fetch-clients", "--where").strip()
        installed.with_name("better-sqlite3").symlink_to(f"{drivers}/node_modules/better-sqlite3")
        self.assert_works_without_the_program([need("node"), "-e"], NODE_WRITER,
                                              "require('postrider').migrate('sqlite:other.db')")
