"""Controls that need a database server, or that only PostgreSQL needs."""

import glob
import json
import pathlib
import re
import time

import servers
from harness import BUILD, JOB_ROUTE, SCHEDULE, eventually

PROGRAM = BUILD / "bin/postrider"
WORKER = ["worker", "--queue", "parcels", "--exec"]


class OnPostgres(servers.Postgres):
    def test_S14_jobs_run_under_least_roles_in_a_schema_with_a_prefix(self):
        self.sql("CREATE SCHEMA post")
        self.environment |= {"POSTRIDER_SCHEMA": "post", "POSTRIDER_PREFIX": "shop_"}
        self.configure(JOB_ROUTE + 'retry_delays = ["1ms"]\n' + SCHEDULE)
        self.cli("migrate", "--grants")
        self.act_as(self.login("operator"))
        self.cli("emit", "--type", "parcel.packed", "--payload", '"canary"')
        fails_once = ["sh", "-c", "$POSTRIDER_LAST_ATTEMPT || exit 75"]
        daemons = []
        for role, command in [("relay", ["relay", "--loop"]), ("worker", WORKER + fails_once)]:
            self.act_as(self.login(role))
            daemons.append(self.start(*command))

        eventually(lambda: self.sql("SELECT 1 FROM post.shop_outbox_deliveries WHERE status = 'completed'"))
        eventually(lambda: self.sql("SELECT 1 FROM post.shop_outbox_schedules"))
        for daemon in daemons:
            self.assertEqual(daemon.stop(), 0)
            self.assertNotIn("denied", daemon.log.read_text())
        self.login("writer")
        for role in ("relay", "worker", "writer"):
            self.act_as(f"{self.name}_as_{role}")
            self.assertEqual(self.missing_rights(role), [], role)
        self.assertIn("outbox_deliveries", self.missing_rights("relay"))  # as the writer

    def missing_rights(self, role):
        """A doctor that crashes or cannot connect prints no report, and so fails the test."""
        report = json.loads(self.run_program("sh", "-c", f"{PROGRAM} doctor --as {role} --format json; [ $? -le 1 ]"))
        self.assertNotEqual(report["facts"], {})
        return [finding["subject"] for finding in report["findings"] if finding["code"] == "right_missing"]

    def test_S15_shadow_objects_do_not_run_with_the_rights_of_a_definer(self):
        self.sql(f"""
            CREATE TABLE legacy (id uuid PRIMARY KEY, aggregatetype text NOT NULL, aggregateid text NOT NULL,
                                 type text NOT NULL, payload text);
            CREATE USER {self.name}_app;
            GRANT INSERT ON legacy TO {self.name}_app;
            CREATE SCHEMA trap AUTHORIZATION {self.name}_app""")
        self.cli("migrate", "--adopt", "legacy")
        attacker = self.connect(f"{self.name}_app")
        attacker.execute("""
            CREATE FUNCTION trap.hijack(text, text) RETURNS text LANGUAGE plpgsql
              AS 'BEGIN RAISE ''runs as %'', current_user; END';
            CREATE OPERATOR trap.|| (LEFTARG = text, RIGHTARG = text, FUNCTION = trap.hijack);
            CREATE TEMPORARY TABLE outbox_events (type text);
            CREATE DOMAIN pg_temp.text AS pg_catalog.text CHECK (trap.hijack('', '') = '');
            SET search_path = trap, pg_catalog""")

        attacker.execute("INSERT INTO public.legacy VALUES (gen_random_uuid(), 'order', '1', 'placed', '{}')")

        self.assertEqual(self.sql("SELECT type FROM outbox_events"), [("placed",)])
        # Every writer's trigger calls outbox_claim_aggregate, which refuses to run anywhere else.
        definers = self.sql("""SELECT DISTINCT proconfig[1], has_function_privilege('public', oid, 'EXECUTE')
                                 AND proname <> 'outbox_claim_aggregate'
                               FROM pg_proc WHERE prosecdef""")
        self.assertEqual(definers, [("search_path=pg_catalog, pg_temp", False)])

    def test_S21_memory_follows_batch_bytes_and_not_a_backlog_of_ten_gigabytes(self):
        self.environment |= {"POSTRIDER_RELAY_BATCH_BYTES": str(4 << 20), "ASAN_OPTIONS": "quarantine_size_mb=1"}
        # The compressed value is copied as it is, so the table stays small.
        self.sql("""CREATE TABLE one (payload text COMPRESSION lz4);
                    INSERT INTO one VALUES (repeat('x', 1 << 20));
                    INSERT INTO outbox_events (type, payload)
                    SELECT 'order.placed', payload FROM one, generate_series(1, 10000)""")

        relay = self.start("relay", "--loop")
        eventually(lambda: len(self.receiver.accepted) >= 50)

        status = pathlib.Path(f"/proc/{relay.process.pid}/status").read_text()
        self.assertLess(int(re.search(r"VmHWM:\s*(\d+)", status)[1]) >> 10, 400)  # a batch by rows has 1000 MiB

    def test_S37_a_flood_of_notifications_wakes_a_worker_at_a_bounded_rate(self):
        begun = time.monotonic()
        worker = self.start(*WORKER, "true")
        worker.await_metric('store_errors_total{call="take"}', 0)
        self.sql(f"CREATE USER {self.name}_stranger")
        stranger = self.connect(f"{self.name}_stranger")

        for _ in range(10_000):
            stranger.execute("SELECT pg_notify('postrider_jobs_' || md5('public.outbox_deliveries'), 'parcels')")

        takes = worker.metrics()['postrider_store_call_duration_seconds_count{call="take"}']
        self.assertLess(takes, 100 + 550 * (time.monotonic() - begun))
        self.cli("job", "enqueue", "ship", "--queue", "parcels")
        eventually(lambda: self.sql("SELECT 1 FROM outbox_deliveries WHERE status = 'completed'"))

    def test_S38_a_relay_reads_no_business_table_and_replication_is_reported(self):
        self.sql("CREATE TABLE customers (name text)")
        self.cli("migrate", "--grants")
        relay = self.connect(self.login("relay"))
        self.sql(f"ALTER ROLE {self.name}_as_relay REPLICATION")
        self.assertFalse(self.may(relay, "SELECT name FROM customers"))

        self.sql(f"ALTER ROLE {self.name}_relay REPLICATION")
        self.assertIn("relay has REPLICATION", self.cli("doctor", "--grants", "--strict", code=1))

    def test_a_user_that_cannot_create_roles_is_told_what_it_needs(self):
        self.sql(f"CREATE USER {self.name}_renter IN ROLE pg_read_all_data")
        self.act_as(f"{self.name}_renter")
        self.assertIn("CREATEROLE", self.cli("migrate", "--grants", code=77))

    def test_S39_a_stranger_cannot_write_leases_and_a_grant_to_everybody_is_reported(self):
        self.cli("migrate", "--grants")
        self.sql(f"CREATE USER {self.name}_stranger")
        stranger = self.connect(f"{self.name}_stranger")
        for statement in ("UPDATE outbox_partitions SET token = 9", "SELECT outbox_fence('{0}', '{0}', true)"):
            self.assertFalse(self.may(stranger, statement), statement)

        self.sql("GRANT UPDATE ON outbox_partitions TO PUBLIC")
        self.assertIn("PUBLIC has UPDATE", self.cli("doctor", "--grants", "--strict", code=1))

    def test_S40_a_host_whose_clock_is_a_year_ahead_sends_and_purges_nothing_early(self):
        self.emit(payload="now")
        self.emit(payload="later", available_at=self.sql("SELECT now() + '1 day'")[0][0])
        self.environment |= {"LD_PRELOAD": glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")[0],
                             "FAKETIME": "+1y", "FAKETIME_DONT_FAKE_MONOTONIC": "1",
                             "ASAN_OPTIONS": "verify_asan_link_order=0"}

        self.cli("relay")

        self.assertEqual(self.receiver.accepted, ["now"])
        self.assertIn("0 events deleted", self.cli("purge"))
        self.assertRegex(self.cli("doctor", "--strict", code=1), "warning: clocks_differ")

    def test_roles_that_were_granted_before_the_upgrade_keep_working(self):
        self.cli("migrate", "--grants")
        self.cli("migrate", "--down-to=39")
        self.cli("migrate")
        self.emit()
        relay, operator = self.login("relay"), self.login("operator")
        self.act_as(relay)
        self.cli("relay")
        self.assertEqual(len(self.receiver.accepted), 1)
        self.act_as(operator)
        self.assertEqual(len(self.cli_json("events")["events"]), 1)
        for command in "deliveries", "purge", "check":
            self.cli(command)
