"""What an application may do with an SQLite file that has Postrider's tables."""

import shutil
import sqlite3

from harness import Deployment


class SqliteFile(Deployment):
    def test_a_copy_of_the_file_alone_has_the_schema_when_migrate_has_exited(self):
        self.cli("migrate", "--store", "sqlite:new.db")
        shutil.copy(self.folder / "new.db", self.folder / "copy.db")
        self.assertEqual(self.cli("migrate", "--store", "sqlite:copy.db"), "The tables are up to date.\n")

    def test_an_application_that_distrusts_the_schema_writes_and_is_still_checked(self):
        self.cli("job", "enqueue", "welcome", "--queue", "default")
        with self.database() as database:
            database.execute("PRAGMA trusted_schema = OFF")
            insert = "INSERT INTO outbox_events (type, headers) VALUES ('order.placed', ?)"
            for headers in (None, "{}", ' { "tenant": "acme" }\n'):
                database.execute(insert, (headers,))
            for headers in ("", "[]", "{", "{'tenant': 'acme'}", '{"tenant"}', '{"a": "b"} }'):
                self.assertRaises(sqlite3.DatabaseError, database.execute, insert, (headers,))
            # Compiling a statement also compiles the constraints and triggers of its table.
            for (table,) in self.sql("SELECT name FROM sqlite_master WHERE type = 'table'"):
                columns = [row[1] for row in database.execute(f"PRAGMA table_info({table})")]
                database.execute(f"EXPLAIN INSERT INTO {table} DEFAULT VALUES")
                database.execute(f"EXPLAIN UPDATE {table} SET " + ", ".join(f'"{c}" = "{c}"' for c in columns))
                database.execute(f"EXPLAIN DELETE FROM {table}")
            self.assertEqual(database.execute("PRAGMA integrity_check").fetchall(), [("ok",)])
