"""Postrider's schema beside an application's own tables and migration tool, on every database."""

import json
import subprocess

import servers
from harness import PATIENCE, Deployment, need


class OwnMigrations:
    SECOND_SET = ["--prefix", "acme_"]
    DROP_ALL, DROP = "", "DROP TABLE {};"

    def setUp(self):
        super().setUp()
        self.cli("migrate", "--down-to", "0", "--yes")

    def run_script(self, script):
        done = subprocess.run(self.shell(), input=script, cwd=self.folder, text=True,
                              capture_output=True, timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)

    def assert_delivers(self):
        self.receiver.accepted.clear()
        self.emit(payload="1")
        self.cli("relay")
        self.assertEqual(self.receiver.accepted, ["1"])

    def test_printed_sql_makes_a_database_that_needs_no_migration(self):
        first = self.cli("migrate", "--print", "--to-step", "3")
        rest = self.cli("migrate", "--print", "--from-step", "4")
        self.assertNotIn("DELIMITER", first + rest)
        self.run_script(first)
        self.run_script(rest)

        self.assertEqual(self.cli("migrate"), "The tables are up to date.\n")
        self.assert_delivers()
        self.assertEqual(self.sql("SELECT count(*) FROM outbox"), [(1,)])
        self.cli("migrate", "--print", "--from-step", "999", code=64)
        self.cli("migrate", "--from-step", "3", code=64)

    def test_printed_sql_removes_the_tables_of_any_schema_and_nothing_else(self):
        self.run_script("CREATE TABLE orders (id integer);")
        for steps in ["--to-step=1"], ["--to-step=23"], []:
            self.run_script(self.cli("migrate", "--print", *steps))
            self.run_script(self.cli("migrate", "--print", "--down-to=0"))
            self.assertEqual(self.sql(self.TABLES), [("orders",)])
        self.cli("migrate", "--print", "--down-to=39", code=64)

    def test_files_are_written_without_a_database_and_never_replaced(self):
        write = ("migrate", "--store", self.ABSENT, "--prefix", "shop_", "--write")
        self.cli(*write, "sql")
        files = sorted(self.folder.glob("sql/*"))
        self.assertEqual(files[0].name, "V001__postrider_create_outbox.sql")
        for file in files:
            self.run_script(file.read_text())
        self.assertEqual(self.cli("migrate", "--prefix", "shop_"), "The tables are up to date.\n")

        files[0].write_text("edited")
        self.cli(*write, "sql")
        self.assertEqual(files[0].read_text(), "edited")
        self.assertEqual(self.cli(*write, "7{number}_{name}.up.sql", "--to-step", "1"),
                         "wrote 7001_create_outbox.up.sql\n")

    def test_migrate_repairs_missing_bookkeeping_and_keeps_the_rows(self):
        self.cli("migrate")
        self.assert_delivers()
        for damage in ("DROP TABLE postrider_schema;",
                       "DELETE FROM postrider_schema; DELETE FROM outbox_partitions;"):
            self.run_script(damage)
            self.cli("migrate")
            self.assert_delivers()
        self.assertEqual(self.sql("SELECT count(*) FROM outbox_events"), [(3,)])

    def test_migrate_recognises_what_is_left_after_a_tool_has_dropped_the_tables(self):
        self.cli("migrate")
        self.assert_delivers()
        self.run_script(self.DROP_ALL + "".join(self.DROP.format(name) for (name,) in self.sql(self.BASE_TABLES)))

        self.cli("migrate")

        self.assert_delivers()
        self.cli("job", "enqueue", "welcome", "--queue", "default")
        self.assertEqual(self.sql("SELECT count(*) FROM outbox"), [(2,)])
        self.cli("migrate", "--down-to", "0", "--even-with-rows")
        self.assertEqual(self.sql(self.TABLES), [])

    def test_doctor_finds_work_that_waits_in_a_second_set_of_tables(self):
        def found():
            findings = json.loads(self.cli("doctor", "--format", "json"))["findings"]
            return [str(each) for each in findings if each["code"] == "work_in_other_tables"]

        self.cli("migrate")
        self.cli("migrate", *self.SECOND_SET)
        self.cli("job", "enqueue", "welcome", "--queue", "default")
        self.assertEqual(found(), [])

        self.cli("job", "enqueue", "welcome", "--queue", "default", *self.SECOND_SET)
        self.assertRegex("".join(found()), "acme.outbox_events.*holds jobs that no worker serves[.]")

        self.cli("emit", "--type", "order.placed", *self.SECOND_SET)
        self.assertIn("serves and events that no relay serves", "".join(found()))

    def test_a_name_clash_is_reported_before_anything_is_changed(self):
        self.run_script("CREATE TABLE saga_history (note text);")

        self.assertRegex(self.cli("migrate", code=78), "the table saga_history.*prefix")

        self.assertEqual(self.sql(self.TABLES), [("saga_history",)])
        self.cli("migrate", "--prefix", "postrider_")

    def test_clashes_of_indexes_triggers_and_functions_are_reported_too(self):
        self.run_script("CREATE TABLE notes (n integer);" + "".join(self.CLASHES.values()))

        said = self.cli("migrate", code=78 if self.CLASHES else 0)

        for clash in self.CLASHES:
            self.assertIn(clash, said)
            self.assertNotIn(("outbox_events",), self.sql(self.TABLES))

    def test_rolling_back_keeps_a_table_of_the_application_that_has_our_name(self):
        self.cli("migrate")
        self.run_script("DROP TABLE saga_history; CREATE TABLE saga_history (note text);")
        self.cli("migrate", "--down-to", "0", "--yes")
        self.assertEqual(self.sql(self.TABLES), [("saga_history",)])

    def test_the_application_keeps_its_own_outbox(self):
        for kind in ("TABLE", "VIEW"):
            self.run_script(f"CREATE {kind} outbox AS SELECT 7 AS id;")
            for create in (lambda: self.cli("migrate", *self.GRANTS),
                           lambda: self.run_script(self.cli("migrate", "--print"))):
                create()
                self.assert_delivers()
                self.cli("migrate", "--down-to", "0", "--yes")
                self.assertEqual(self.sql("SELECT * FROM outbox"), [(7,)])
            self.run_script(f"DROP {kind} outbox;")


class OnSqlite(OwnMigrations, Deployment):
    ABSENT, GRANTS = "sqlite:absent/app.db", []
    TABLES = "SELECT name FROM sqlite_master WHERE name NOT LIKE 'sqlite%'"
    BASE_TABLES = TABLES + " AND type = 'table'"
    CLASHES = {"the index inbox_receipts_age": "CREATE INDEX inbox_receipts_age ON notes (n);",
               "the trigger outbox_insert": "CREATE TRIGGER outbox_insert AFTER INSERT ON notes BEGIN SELECT 1; END;"}

    def shell(self):
        return [need("sqlite3"), "-bail", "app.db"]


class OnPostgres(OwnMigrations, servers.Postgres):
    GRANTS = ["--grants"]
    TABLES = "SELECT table_name FROM information_schema.tables WHERE table_schema = 'public'"
    BASE_TABLES = TABLES + " AND table_type = 'BASE TABLE'"
    DROP = "DROP TABLE {} CASCADE;"
    SECOND_SET = ["--schema", "acme"]
    CLASHES = {"the index outbox_keys_pkey": "CREATE INDEX outbox_keys_pkey ON notes (n);",
               "the function postrider_enqueue": "CREATE FUNCTION postrider_enqueue() RETURNS int RETURN 1;"}

    def setUp(self):
        super().setUp()
        self.ABSENT = f"postgresql:///app?host={self.folder}"

    def shell(self):
        return [need("psql"), "-X1", "-vON_ERROR_STOP=1", "-f-", self.environment["POSTRIDER_STORE"]]


class OnMariadb(OwnMigrations, servers.Mariadb):
    GRANTS = ["--grants"]
    TABLES = "SELECT table_name FROM information_schema.tables WHERE table_schema = database()"
    BASE_TABLES = TABLES + " AND table_type = 'BASE TABLE'"
    DROP_ALL = "SET foreign_key_checks = 0;"
    CLASHES = {"the trigger outbox_events_normalize":
               "CREATE TRIGGER outbox_events_normalize BEFORE INSERT ON notes FOR EACH ROW SET NEW.n = 1;"}

    def setUp(self):
        super().setUp()
        self.ABSENT = f"mariadb://app@localhost/app?socket={self.folder}/absent"

    def shell(self):
        return [need("mariadb"), "--no-defaults", "-h127.0.0.1", f"-P{self.port}", f"-u{self.OWNER}",
                self.name]


class OnMysql(OnMariadb, servers.Mysql):
    CLASHES = {}  # Postrider has no triggers there, and each table has its own names of indexes.

    def test_files_are_written_without_a_database_and_never_replaced(self):
        """Only the server can tell that it is MySQL."""
        self.cli("migrate", "--prefix", "shop_", "--write", "sql")
        for file in sorted(self.folder.glob("sql/*")):
            self.run_script(file.read_text())
        self.assertEqual(self.cli("migrate", "--prefix", "shop_"), "The tables are up to date.\n")
        self.assertIn("CREATE SEQUENCE", self.cli("migrate", "--store", self.ABSENT, "--print"))
