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

    def test_every_table_without_rowid_begins_with_its_key(self):
        """Otherwise the integrity check of SQLite 3.40 reports damage in a sound file."""
        tables = self.sql("SELECT name FROM pragma_table_list WHERE wr")
        self.assertIn(("outbox_route_gaps",), tables)
        for (table,) in tables:
            key = self.sql(f"SELECT cid FROM pragma_table_xinfo('{table}') WHERE pk ORDER BY pk")
            self.assertEqual(key, [(column,) for column in range(len(key))], table)

    def test_the_gaps_of_routes_survive_the_step_that_reorders_their_columns(self):
        gaps = [("crm", 3, 9, "2026-01-01T00:00:00.000000Z"), ("crm", 11, 12, "2026-01-02T00:00:00.000000Z")]
        columns = "route, first_seq, last_seq, discarded_at"
        self.cli("migrate", "--down-to=0", "--yes")
        self.cli("migrate", "--to-step=36")
        self.sql(f"INSERT INTO outbox_route_gaps ({columns}) VALUES {gaps[0]}, {gaps[1]}")
        self.sql("CREATE VIEW broken AS SELECT * FROM dropped_long_ago")
        self.cli("migrate")
        self.assertEqual(self.sql(f"SELECT {columns} FROM outbox_route_gaps ORDER BY first_seq"), gaps)
        self.assertEqual(self.sql("PRAGMA integrity_check"), [("ok",)])

    def test_a_script_without_foreign_keys_deletes_no_event_that_is_still_needed(self):
        self.cli("job", "enqueue", "remind", "--delay", "30d")
        self.sql("INSERT INTO outbox_events (type) VALUES ('needed.by.nobody')")
        self.assertEqual(self.sql("PRAGMA foreign_keys"), [(0,)])
        running = "dispatch_id = id, dispatched_at = available_at, delivery_timeout_at = available_at"
        for change in ("status = 'pending'", f"status = 'dispatched', {running}",
                       "status = 'failed', finished_at = available_at"):
            self.sql(f"UPDATE outbox_deliveries SET {change}")
            with self.subTest(change), self.assertRaisesRegex(sqlite3.IntegrityError, "postrider purge"):
                self.sql("DELETE FROM outbox_events")
        self.assertEqual(self.sql("SELECT count(*) FROM outbox_events"), [(2,)])
        self.sql("UPDATE outbox_deliveries SET status = 'discarded'")
        self.sql("DELETE FROM outbox_events")
        self.assertEqual(self.sql("SELECT count(*) FROM outbox_events"), [(0,)])
