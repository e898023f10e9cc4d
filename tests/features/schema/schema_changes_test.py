"""Migrations, rollbacks and the removal of the tables. tests/released has upgrades from the real last release."""

import json
import os
from unittest import mock

import administered
from own_servers import PATIENCE, eventually


class EveryDatabase:
    def migrations_in_the_audit_log(self):
        lines = json.loads(self.cli("audit", "--format", "json"))["records"]
        return [(line["who"], line["reason"], line["detail"]) for line in lines if line["action"] == "migrate"]

    def recreate_at(self, schema):
        self.cli("migrate", "--down-to=0", "--yes")
        self.cli("migrate", f"--to-step={schema}")

    def test_an_older_schema_needs_a_migration_and_still_takes_events(self):
        self.enterContext(mock.patch.dict(os.environ, POSTRIDER_RECEIVE_WEBHOOK_SECRETS="whsec_" + "canary00" * 4))
        newest = self.sql.count("postrider_schema WHERE number <> 0")
        for schema in newest - 1, 39, 27:
            self.recreate_at(schema)
            for command in ("relay", "worker --queue=a --exec true", "status", "check", "job list", "purge --events",
                            "route plan", "receive --listen=127.0.0.1:0 --consumer=a --exec true"):
                self.assertIn(f"schema {schema} and this build needs {newest}. Run `postrider migrate`",
                              self.cli(*command.split(), code=78))
        self.write(1)
        self.cli("migrate", "--print")
        self.cli("migrate")
        self.cli("relay")
        self.assertEqual(self.delivered(), [1])

    def test_a_rollback_ends_at_the_last_release_and_keeps_the_work(self):
        self.write(1)
        steps = self.sql.count("postrider_schema WHERE number <> 0")
        self.assertIn("no further than to schema 39", self.cli("migrate", "--down-to=38", "--yes", code=65))
        self.assertEqual(self.sql.count("postrider_schema WHERE number <> 0"), steps)

        self.cli("migrate", "--down-to=39", "--operator", "ada", "--reason", "drill")
        self.cli("migrate", "--operator", "bob")
        self.cli("migrate")
        self.cli("relay")
        self.assertEqual(self.delivered(), [1])
        *newest, (_, _, first) = self.migrations_in_the_audit_log()
        self.assertEqual(newest, [("bob", "", f"from 39 to {steps}"), ("ada", "drill", f"from {steps} to 39")])
        self.assertEqual(first, f"from 0 to {steps}")

    def test_a_rollback_that_would_forget_an_erasure_asks_first(self):
        self.cli("emit", "--type=a.b", "--aggregate=customer/1", "--payload=1")
        self.cli("relay")
        self.cli("erase", "--aggregate=customer/1", "--yes")
        self.assertIn("marks of erased events: 1", self.cli("migrate", "--down-to=39", code=75))
        self.assertEqual(self.cli("migrate"), "The tables are up to date.\n")
        self.assertIn("rolled back 040", self.cli("migrate", "--down-to=39", "--yes"))

    def test_the_removal_always_asks_and_says_what_would_be_lost(self):
        self.assertIn("add --yes", self.cli("migrate", "--down-to=0", code=75))
        self.cli("emit", "--type=a.b", "--payload=1", "--key=api/17")
        self.cli("relay")
        self.sql.run("INSERT INTO inbox_receipts (consumer, source, message_id, content_hash)"
                     " SELECT 'crm', 'shop', 'm', content_hash FROM outbox_keys")
        refusal = self.cli("migrate", "--down-to=0", code=75)
        for lost in "idempotency keys: 1", "receipts: 1", "including finished ones: 1":
            self.assertIn(lost, refusal)
        self.assertNotIn("unsent", refusal)
        self.assertEqual(self.sql.count("outbox_keys"), 1)

        self.assertEqual(self.cli("migrate", "--down-to=0", "--yes"), "Removed Postrider's tables.\n")
        self.assertEqual(self.cli("migrate", "--down-to=0"), "Nothing to roll back.\n")


class EveryServer(EveryDatabase):
    def assert_gives_way(self, *words):
        with self.database.session() as reader, self.impatient(self.database.session()) as writer:
            reader.run("BEGIN")
            reader.count("outbox_events, outbox_deliveries")
            change = self.start(*words)

            def write_until_it_tries_again():
                self.write(1, session=writer)
                writer.count("outbox_deliveries")
                self.assertIsNone(change.poll(), change.log())
                return "trying again" in change.log()
            eventually(write_until_it_tries_again, 0.2)
        self.assertEqual(change.wait(PATIENCE), 0, change.log())

    def test_a_migration_gives_way_to_writers_and_tries_again(self):
        steps = self.sql.count("postrider_schema")
        self.assert_gives_way("migrate", "--down-to", "39")
        self.assert_gives_way("migrate")
        self.assertEqual(self.sql.count("postrider_schema"), steps)


class Sqlite(EveryDatabase, administered.OnSqlite):
    pass


class Postgres(EveryServer, administered.OnPostgres):
    def test_a_change_of_the_insert_mode_gives_way_too(self):
        self.assert_gives_way("insert-mode", "direct")
        self.assertIn("direct", self.cli("insert-mode"))


class Mariadb(EveryServer, administered.OnMariadb):
    def test_the_rebuild_of_a_table_with_jobs_is_announced(self):
        self.recreate_at(21)
        self.write(1)
        self.sql.run("""INSERT INTO outbox_deliveries (id, event_seq, event_id, slot, route, status, available_at,
                                                     retry_delays, timeout_ms, on_failed)
                        SELECT id, seq, id, slot, 'out', 'pending', created_at, '[]', 1000, 'halt'
                        FROM outbox_events""")
        for is_pending in (True, False):
            change = self.start("migrate")
            self.assertEqual(change.wait(PATIENCE), 0, change.log())
            self.assertEqual("step 022 rebuilds" in change.log(), is_pending)


class Mysql(EveryServer, administered.OnMysql):
    def setUp(self):
        """The fixture's view belongs to an administrator, and only such a user may drop it."""
        super().setUp()
        self.sql.run("DROP VIEW outbox")
