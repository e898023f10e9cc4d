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


def effect_of(statement):
    """Returns a condition that holds once MySQL has run the statement, or None if it can simply be repeated."""
    def has(view, table, column, names):
        listed = ", ".join(f"'{name}'" for name in names)
        return (f"(SELECT count(DISTINCT {column}) FROM information_schema.{view} WHERE table_schema = database()"
                f" AND table_name = '{table}' AND {column} IN ({listed})) = {len(names)}")

    # An application's table of the same name lacks our columns, and so remains an error.
    if found := re.match(r"CREATE TABLE (<prefix>\w+)", statement):
        return has("columns", found[1], "column_name", re.findall(r"(?m)^  `?([a-z]\w*)", statement))
    if found := re.match(r"CREATE VIEW (<prefix>\w+)", statement):
        return has("tables", found[1], "table_name", [found[1]])
    if found := re.match(r"CREATE (?:UNIQUE )?INDEX (<prefix>\w+)\s+ON (<prefix>\w+)", statement):
        return has("statistics", found[2], "index_name", [found[1]])
    # An ALTER TABLE is atomic, so its first change stands for all.
    if found := re.match(r"ALTER TABLE (<prefix>\w+)\s+(ADD|DROP) (COLUMN|KEY) (?!IF )([<>\w]+)", statement):
        view, column = ("columns", "column_name") if found[3] == "COLUMN" else ("statistics", "index_name")
        return "NOT " * (found[2] == "DROP") + has(view, found[1], column, [found[4]])
    return None


def text_in_sql(statement):
    """On MySQL, a check's name ends with a hash of its table's name, which must follow the client's prefix."""
    text = "'" + statement.replace("'", "''") + "'"
    if suffix := re.search(r"CONSTRAINT \w+(_[0-9a-f]{8})\s", statement):
        table = re.search(r"<prefix>\w+", statement)[0]
        return f"replace({text}, '{suffix[1]}', concat('_', left(sha2('{table}', 256), 8)))"
    return text


def repeatable(step):
    """MySQL and MariaDB commit each statement, so a client that was interrupted runs the step's first ones again."""
    for statement in step:
        if condition := effect_of(statement):
            assert "\\" not in statement, "The meaning of a backslash in a string depends on sql_mode."
            yield f"SET @postrider_ddl = IF({condition}, 'DO 0', {text_in_sql(statement)})"
            yield "PREPARE postrider_ddl FROM @postrider_ddl"
            yield "EXECUTE postrider_ddl"
        else:
            assert text_in_sql(statement).startswith("'"), "The names of its checks would clash."
            yield statement


def for_clients(steps, kind):
    """Puts the migrator's precautions into the SQL, so that no client has to implement them."""
    if kind in ("mysql", "mariadb"):
        return [list(repeatable(step)) for step in steps]
    if kind == "postgres":  # The printed scripts check for invalid indexes only from step 24 on.
        [check] = [sql for sql in steps[23] if "NOT indisvalid AND indexrelid IN" in sql]
        for step in steps[:23]:
            if any(" INDEX IF NOT EXISTS " in sql for sql in step):
                step.insert(-1, check)
    return steps


class Schema(unittest.TestCase):
    def test_the_package_has_the_steps_of_the_program(self):
        for kind in ("sqlite", "postgres", "mysql", "mariadb"):
            with self.subTest(kind):
                names = ["--prefix=xprefix_", *["--schema=xschema"] * (kind == "postgres")]
                script = Database(self, kind).cli("migrate", "--print", *names)
                script = script.replace("xprefix_", "<prefix>").replace("xschema", "<schema>")
                steps = [list(statements_of(step, kind)) for step in re.split(r"(?m)^-- \d{3} \w+$", script)[1:]]
                steps = for_clients(steps, kind)
                for path in (FOLDER / f"{kind}.json", SOURCE / f"clients/go/postridertest/schema/{kind}.json"):
                    if UPDATE:
                        path.write_text(json.dumps(steps, indent=0) + "\n")
                    self.assertTrue(json.loads(path.read_text()) == steps,
                                    f"{path} is outdated. Run this test with POSTRIDER_UPDATE_GOLDEN=1.")

    def test_the_python_package_has_a_django_migration_for_the_last_step(self):
        newest = max((FOLDER.parent / "django/migrations").glob("0*.py"))
        last = len(json.loads((FOLDER / "postgres.json").read_text()))
        if UPDATE and f"(to={last})" not in (text := newest.read_text()):
            text = re.sub(r'"\d{4}_\w+"', f'"{newest.stem}"', re.sub(r"to=\d+", f"to={last}", text))
            newest = newest.with_name(f"{int(newest.name[:4]) + 1:04}_step_{last}.py")
            newest.write_text(text)
        self.assertIn(f"ApplySteps(to={last})", newest.read_text())

    def test_the_records_of_the_steps_are_the_same_on_every_database(self):
        records = {tuple(step[-1].partition("VALUES")[2] for step in json.loads(path.read_text()))
                   for path in FOLDER.glob("*.json")}
        self.assertEqual(len(records), 1)

    def test_each_migrator_has_the_version_of_the_program(self):
        version = re.search(r"project\(postrider VERSION (\S+)", (SOURCE / "CMakeLists.txt").read_text())[1]
        for path in ("python/postrider/_schema/__init__.py", "typescript/src/schema.ts", "go/postridertest/tables.go",
                     "java/core/src/main/java/io/postrider/Migrator.java", "php/src/Internal/Schema.php"):
            text = (SOURCE / "clients" / path).read_text()
            self.assertEqual(re.findall(r"""(?i)version += ["'](.*)["']""", text), [version], path)
