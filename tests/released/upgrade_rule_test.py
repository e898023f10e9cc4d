"""When a relay or `migrate` completes an upgrade, and what the database refuses afterwards.

These tests write the rows that 0.4.0 writes.
"""

import datetime
import subprocess

import databases_test
import empty_databases
from harness import JOB_ROUTE, eventually


class UpgradeRule:
    TIME = "'%Y-%m-%dT%H:%M:%S.%fZ'"

    def time(self, seconds):
        return (datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=seconds)).strftime(self.TIME)

    def upgrade(self):
        return self.cli_json("status")["upgrade"]

    def older_relay_takes_the_leases(self):
        statement = f"UPDATE outbox_partitions SET owner = 'old', token = token + 1, leased_until = {self.time(300)}"
        return subprocess.run([*self.shell, statement], cwd=self.folder, capture_output=True, text=True, check=False)

    def test_a_relay_stands_by_for_an_older_one_and_then_refuses_it_until_a_rollback(self):
        self.environment["POSTRIDER_RELAY_LEASE_RENEWAL"] = "200ms"
        self.cli("migrate")
        self.cli("emit", "--type=order.placed", "--payload=1")
        self.cli("migrate", "--down-to=28")
        self.assertEqual(self.older_relay_takes_the_leases().returncode, 0)
        self.cli("migrate")
        relay = self.start("relay", "--loop")
        eventually(lambda: relay.get("/readyz").status == 200)
        self.assertEqual(self.upgrade(), {"version": "0.5.0", "state": "waits_for_processes",
                                          "older_processes": [{"kind": "relay", "name": "old"}]})
        self.assertIn("The relay old is older than 0.5.0", self.cli("status"))
        self.assertEqual(self.receiver.accepted, [])

        self.query(f"UPDATE outbox_partitions SET leased_until = {self.time(-1)}")
        eventually(lambda: self.receiver.accepted == ["1"])
        self.assertEqual(relay.stop(), 0)
        self.assert_complete()

        self.cli("migrate", "--down-to=28")
        self.assertEqual(self.record_of(-28), ["create_stored_routes >=0.3.0"])
        self.assertEqual(self.older_relay_takes_the_leases().returncode, 0)

    def test_migrate_completes_it_in_an_older_store_that_never_had_a_relay(self):
        self.cli("migrate")
        self.cli("migrate", "--down-to=28")
        self.cli("migrate")
        self.assert_complete()

    def test_a_store_that_another_tool_has_migrated_owes_events_from_its_first_pass(self):
        self.configure(JOB_ROUTE)  # A relay reads nothing while all its routes are paused.
        self.run_program(*self.loader(), stdin=self.cli("migrate", "--print"))
        self.cli("emit", "--type=order.placed", "--payload=1")
        for command in "events", "deliveries", "purge", "verify", "route list", "route pause orders":
            self.cli(*command.split())
        self.assertEqual(self.upgrade()["state"], "ready")
        self.cli("relay")
        self.assertEqual(self.query("SELECT events FROM outbox_owed"), ["1"])
        self.assert_complete()

    def record_of(self, step):
        return self.query(f"SELECT name FROM postrider_schema WHERE number = {step}")

    def assert_complete(self):
        self.assertEqual(self.upgrade(), {"version": "0.5.0", "state": "complete", "older_processes": []})
        self.assertIn("newer", self.older_relay_takes_the_leases().stderr)
        self.assertEqual(self.record_of(28), ["create_stored_routes >=0.5.0"])


class Sqlite(UpgradeRule, empty_databases.Sqlite):
    loader = databases_test.Sqlite.loader


class Postgres(UpgradeRule, empty_databases.Postgres):
    loader = databases_test.Postgres.loader


class Mariadb(UpgradeRule, empty_databases.Mariadb):
    TIME = "'%Y-%m-%d %H:%M:%S.%f'"
    loader = databases_test.Mariadb.loader


class Mysql(Mariadb):
    STORE = "mysql"
