"""Upgrades and rollbacks of a live system.

POSTRIDER_TEST_RELEASED may name the program of the last release. Without it, today's program on the oldest usable
schema plays the old version.
"""

import json
import os

import administered
from own_servers import PATIENCE, PROGRAM, eventually

OLD = os.environ.get("POSTRIDER_TEST_RELEASED", PROGRAM)
OLD_SCHEMA = "36"


class EveryDatabase:
    def migrations_in_the_audit_log(self):
        lines = json.loads(self.cli("audit", "--format", "json"))["records"]
        return [(line["who"], line["reason"], line["detail"]) for line in lines if line["action"] == "migrate"]

    def run_old(self, *words):
        process = self.start(*words, program=OLD)
        self.assertEqual(process.wait(PATIENCE), 0, process.log())

    def hand_over(self, relay, program):
        successor = self.start("relay", "--loop", program=program)
        eventually(lambda: "relay_started" in successor.log())
        self.stop(relay)
        self.await_a_new_event()
        return successor

    def test_an_upgrade_and_its_rollback_lose_nothing_and_block_no_writer(self):
        if OLD == PROGRAM:
            self.cli("migrate", "--down-to", OLD_SCHEMA)
        else:
            self.cli("migrate", "--down-to", "0")
            self.run_old("migrate")
        for number in range(3):
            self.run_old("job", "enqueue", "ship", "--queue", "parcels", "--payload", str(number))
        with self.writing():
            relay = self.start("relay", "--loop", program=OLD)
            self.await_a_new_event()
            self.cli("migrate")
            relay = self.hand_over(relay, PROGRAM)
            self.cli("job", "enqueue", "ship", "--queue", "parcels", "--payload", "3")
            self.stop(relay)
            stopped_at = self.written
            eventually(lambda: self.written > stopped_at)
            self.cli("migrate", "--down-to", OLD_SCHEMA)
            self.start("relay", "--loop", program=OLD)
            self.await_a_new_event()
        self.assert_all_arrive_in_order(self.written)
        self.start("worker", "--queue", "parcels", "--exec", "sh", "-c", "cat >> jobs.jsonl", program=OLD)
        eventually(lambda: sorted(self.delivered("jobs.jsonl")) == [0, 1, 2, 3])

    def test_a_schema_before_the_last_release_needs_a_migration_and_still_takes_events(self):
        for schema in 35, 28, 27:
            self.cli("migrate", f"--down-to={schema}")
            for command in ("relay", "worker --queue=a --exec true", "status", "check", "job list", "purge --events"):
                self.assertIn(f"schema {schema} and this build needs 36 or later. Run `postrider migrate`",
                              self.cli(*command.split(), code=78))
        self.write(1)
        self.cli("migrate", "--print")
        self.cli("migrate")
        self.cli("relay")
        self.assertEqual(self.delivered(), [1])

    def test_a_rollback_is_refused_before_its_first_step_and_only_for_what_it_would_lose(self):
        self.write(1)
        job = self.cli("job", "enqueue", "ship", "--queue", "parcels").strip()
        steps = self.sql.count("postrider_schema WHERE number <> 0")
        self.assertIn("jobs would be lost: 1", self.cli("migrate", "--down-to", "3", code=75))
        self.cli("job", "cancel", job)
        self.assertIn("unsent events would be lost: 1", self.cli("migrate", "--down-to", "0", code=75))
        self.assertEqual(self.sql.count("postrider_schema WHERE number <> 0"), steps)

        self.cli("migrate", "--down-to", "3", "--operator", "ada", "--reason", "drill")
        self.cli("migrate", "--operator", "bob")
        self.cli("migrate")
        self.cli("relay")
        self.assertEqual(self.delivered(), [1])
        *newest, (_, _, first) = self.migrations_in_the_audit_log()
        self.assertEqual(newest, [("bob", "", f"from 3 to {steps}"), ("ada", "drill", f"from {steps} to 3")])
        self.assertEqual(first, f"from 0 to {steps}")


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
        self.assert_gives_way("migrate", "--down-to", "3")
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
        self.cli("job", "enqueue", "ship")
        self.cli("migrate", "--down-to", "21")
        for is_pending in (True, False):
            change = self.start("migrate")
            self.assertEqual(change.wait(PATIENCE), 0, change.log())
            self.assertEqual("step 022 rebuilds" in change.log(), is_pending)


class Mysql(EveryServer, administered.OnMysql):
    pass
