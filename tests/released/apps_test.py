"""The stores, identities, stored routes and C++ apps of releases go on with today's program and library."""

import json

import databases_test
import empty_databases
import release


class RecordedApps:
    def go_on(self, schema):
        files = release.read_recording(schema)
        self.run_program(*self.loader(), stdin=files[f"stores.{self.STORE}.sql"])
        tenants = release.Tenants(self, files["stores.toml"])
        self.cli("migrate")
        recorded = json.loads(files[f"stores.{self.STORE}.json"])
        for store, identity in tenants.identities().items():
            self.assertEqual(identity | recorded[store], identity)

        self.cli("relay")  # It knows the apps only from what the release has stored.
        tenants.sell(4)
        tenants.work_until_idle()

        self.assertCountEqual(tenants.effects(), [f"{store}-{order} {effect}" for store in tenants.NAMES
                                                  for order in (2, 3, 4)
                                                  for effect in ("invoiced", "counted", "charged")])
        for store in tenants.NAMES:
            lines = (self.folder / f"{store}.jsonl").read_text().splitlines()
            self.assertEqual([json.loads(line)["aggregate_id"] for line in lines], [f"{store}-3", f"{store}-4"])

    def go_on_in_the_depot(self, schema, versions=0):
        self.run_program(*self.loader(), stdin=release.read_recording(schema)[f"depot.{self.STORE}.sql"])
        depot = release.Depot(self)
        depot.configure("parcel.scanned")
        self.cli("migrate")
        depot.check_recorded_state(versions)

        depot.scan(depot.SCANS)
        depot.run("a", "yes")
        depot.run("b", "no")
        depot.work_until(["completed", "compensated", "waiting"], ["a sent", "b unloaded", "c counted", "c loaded"])
        self.cli("route", "resume", "scans")
        self.cli("relay", "--drain")

        sent = [int(json.loads(line)["payload"]) for line in (self.folder / "scans.jsonl").read_text().splitlines()]
        for belt in range(7):
            self.assertEqual([each for each in sent if each % 7 == belt], list(range(belt, depot.SCANS + 1, 7)))
        self.cli("verify")

    def test_those_of_schema_28_go_on_after_the_migration(self):
        self.go_on(28)

    def test_those_of_schema_34_go_on_after_the_migration(self):
        self.go_on(34)

    def test_those_of_schema_36_go_on_after_the_migration(self):
        self.go_on(36)

    def test_those_of_schema_39_go_on_after_the_migration(self):
        self.go_on(39)

    def test_owed_events_a_redefined_route_and_the_sagas_of_a_named_app_go_on(self):
        self.go_on_in_the_depot(34, versions=2)

    def test_the_same_with_the_holders_of_schema_36(self):
        self.go_on_in_the_depot(36)

    def test_the_same_with_schema_39(self):
        self.go_on_in_the_depot(39)


class Sqlite(RecordedApps, empty_databases.Sqlite):
    loader = databases_test.Sqlite.loader


class Postgres(RecordedApps, empty_databases.Postgres):
    loader = databases_test.Postgres.loader


class Mariadb(RecordedApps, empty_databases.Mariadb):
    loader = databases_test.Mariadb.loader


class Mysql(Mariadb):
    STORE = "mysql"
