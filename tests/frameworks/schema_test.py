"""The SQL that the clients ship is the program's. POSTRIDER_UPDATE_GOLDEN=1 writes it anew."""

import json
import os
import re
import sqlite3
import unittest

from databases import SOURCE, Database

FOLDER = SOURCE / "clients/python/postrider/_schema"
UPDATE = os.environ.pop("POSTRIDER_UPDATE_GOLDEN", None)


def statements_of(script, kind):
    statement, start = "", 0
    for token in re.finditer(r"--[^\n]*\n|'[^']*'|(\$\w*\$).*?\1|;", script, re.DOTALL):
        statement += script[start:token.start()] + ("" if token[0].startswith("--") else token[0])
        start = token.end()
        if token[0] == ";" and (kind != "sqlite" or sqlite3.complete_statement(statement)):
            yield statement.strip().removesuffix(";")
            statement = ""


class Schema(unittest.TestCase):
    def test_the_package_has_the_steps_of_the_program(self):
        for kind in ("sqlite", "postgres", "mysql", "mariadb"):
            with self.subTest(kind):
                names = ["--prefix=xprefix_", *["--schema=xschema"] * (kind == "postgres")]
                script = Database(self, kind).cli("migrate", "--print", *names)
                script = script.replace("xprefix_", "<prefix>").replace("xschema", "<schema>")
                steps = [list(statements_of(step, kind)) for step in re.split(r"(?m)^-- \d{3} \w+$", script)[1:]]
                for path in (FOLDER / f"{kind}.json", SOURCE / f"clients/go/postridertest/schema/{kind}.json"):
                    if UPDATE:
                        path.write_text(json.dumps(steps, indent=0) + "\n")
                    self.assertTrue(json.loads(path.read_text()) == steps,
                                    f"{path} is outdated. Run this test with POSTRIDER_UPDATE_GOLDEN=1.")

    def test_the_django_app_has_a_migration_for_the_last_step(self):
        newest = max((FOLDER.parent / "django/migrations").glob("0*.py"))
        self.assertIn(f"ApplySteps(to={len(json.loads((FOLDER / 'postgres.json').read_text()))})", newest.read_text())
