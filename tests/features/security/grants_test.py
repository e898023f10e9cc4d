"""The roles of `migrate --grants`: enough for their work, and no more than the manual says."""

import json
import re

import servers
from harness import SCHEDULE, SOURCE, eventually

# What an app of version 0.4.0 stores, which every later version must read.
APP_ROUTES = json.dumps({"app": {"program": "shop", "asks_until_ms": 0, "routes": [{
    "name": "app.message", "sends": False, "events": ["order.placed"], "aggregate_types": [], "match_headers": [],
    "order": 2, "on_failed": 1, "retry_delays_ms": [1000], "timeout_ms": 30000, "job": "app.message", "queue": "app",
    "on_worker_death": 1, "max_deaths": 3, "priority": 0, "serial_key": "", "serial_limit": 1, "unique_key": "",
    "fairness_key": "", "timeout_limit_ms": 30000, "expires_after_ms": 0, "completed_event": "", "retry_event": "",
    "failed_event": "", "death_event": ""}]}})


def documented_rights():
    """Letters by role and table."""
    manual = (SOURCE / "docs/reference/tables.md").read_text()
    lines = re.search(r"^\| table \| writer \|.*?(?=\n\n)", manual, re.DOTALL | re.MULTILINE)[0].splitlines()
    head, _, *rows = ([cell.strip(" `") for cell in line.split("|")[1:-1]] for line in lines)
    return {role: {row[0]: row[index] for row in rows} for index, role in enumerate(head) if index}


class Grants:
    ALSO_ALLOWED = {}  # by role, as pairs of a table and a letter

    def setUp(self):
        super().setUp()
        self.cli("migrate", "--grants")

    def statements_by_table(self):
        """For each letter a statement that changes no row and needs that right alone."""
        last_columns = dict(self.sql(f"""
            SELECT table_name, column_name
            FROM information_schema.columns NATURAL JOIN information_schema.tables
            WHERE table_schema = {self.SCHEMA} AND table_type = 'BASE TABLE'
              AND coalesce(generation_expression, '') = ''
            ORDER BY ordinal_position""")) | {"outbox_events": "seq", "postrider_schema": "applied_at"}
        statements = {table: {"S": f"SELECT * FROM {table}",
                              "I": f"INSERT INTO {table} ({column}) SELECT NULL WHERE false",
                              "U": f"UPDATE {table} SET {column} = NULL WHERE false",
                              "D": f"DELETE FROM {table} WHERE false",
                              "never truncate": f"TRUNCATE {table}",
                              "never alter": f"ALTER TABLE {table} ADD planted integer"}
                      for table, column in last_columns.items()}
        statements["outbox_events"] |= {
            "s": "SELECT seq, routed_at FROM outbox_events",
            "i": "INSERT INTO outbox_events (type, payload) SELECT 'a', 'b' WHERE false",
            "u": "UPDATE outbox_events SET routed_at = NULL WHERE false"}
        return statements

    def test_S14_S28_S39_each_role_may_do_exactly_what_the_manual_says(self):
        statements = self.statements_by_table()
        for role, rights in documented_rights().items():
            cursor = self.connect(self.login(role))
            allowed = {(table, letter) for table in statements for letter, statement in statements[table].items()
                       if self.may(cursor, statement)}

            self.assertEqual(allowed, {(table, letter) for table in statements for letter in statements[table]
                                       if {letter, letter.upper()} & set(rights.get(table, ""))}
                             | self.ALSO_ALLOWED.get(role, set()), role)
            self.assertFalse(allowed & {("postrider_audit", "U"), ("postrider_audit", "D")})
            self.assertEqual(("outbox_partitions", "U") in allowed, role in ("relay", "operator"))

    def test_S14_an_event_is_written_retried_delivered_and_purged_by_least_roles(self):
        self.connect(self.login("writer")).execute("""
            INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload)
            VALUES ('order', '1', 'order.placed', 'canary')""")
        self.receiver.status = self.receiver.REJECT
        self.act_as(self.login("relay"))
        relay = self.start("relay", "--loop")
        relay.await_record("delivery_failed")
        relay.await_metric("sample_success", 1)

        self.act_as(self.login("monitor"))
        self.assertIn("orders", self.cli("status"))
        self.assertIn("exceeded", self.cli("check", code=1))

        self.receiver.status = self.receiver.ACCEPT
        self.act_as(self.login("operator"))
        for command in ("route pause orders", "dead retry --all --yes", "route resume orders"):
            self.cli(*command.split())
        eventually(lambda: self.sql("SELECT 1 FROM outbox_deliveries WHERE status = 'completed'"))
        self.cli("erase", "--aggregate", "order/1", "--yes")
        purge = "purge --events --keys --receipts --workers --older-than 1s".split()
        eventually(lambda: "1 event deleted" in self.cli(*purge), interval=0.5)

        self.assertEqual(relay.stop(), 0)
        self.assertEqual(self.receiver.accepted, ["canary"])
        self.assertNotIn("denied", relay.log.read_text())

    def test_a_relay_changes_nothing_until_it_may_use_the_tables_of_routes(self):
        for table in "outbox_stored_routes", "outbox_owed":
            self.sql(f"REVOKE ALL ON {table} FROM {self.name}_relay")
        as_owner = f"--store={self.environment['POSTRIDER_STORE']}"
        self.act_as(self.login("relay"))
        self.sql("DELETE FROM outbox_stored_routes")
        self.sql("INSERT INTO outbox_stored_routes (id, routes) VALUES (1, ?)", APP_ROUTES)
        self.emit()
        for command in "relay", "route forget app.message":
            self.assertIn("migrate --grants", self.cli(*command.split(), code=77))

        self.cli("migrate", "--grants", as_owner)
        self.cli("relay")
        self.assertEqual(len(self.receiver.accepted), 1)
        self.assertTrue(self.sql("SELECT 1 FROM outbox_deliveries WHERE job = 'app.message'"))
        self.act_as(self.login("operator"))
        self.cli("route", "forget", "app.message")
        [(stored,)] = self.sql("SELECT routes FROM outbox_stored_routes")
        self.assertEqual(list(json.loads(stored)), ["postrider relay"])

    def test_a_daemon_names_a_missing_privilege_at_its_start(self):
        self.environment["POSTRIDER_RECEIVE_WEBHOOK_SECRETS"] = self.environment["HOOK_SECRET"]
        handler = "--exec", "true"
        self.emit()
        for role, privilege, table, words in [
                ("relay", "UPDATE", "outbox_route_holders", ["relay"]),
                ("relay", "INSERT", "outbox_route_health", ["relay", "--loop"]),
                ("worker", "INSERT", "outbox_job_results", ["worker", "--queue=default", *handler]),
                ("inbox", "SELECT", "inbox_receivers", ["receive", "--listen=127.0.0.1:0", "--consumer=a", *handler])]:
            self.sql(f"REVOKE {privilege} ON {table} FROM {self.name}_{role}")
            self.act_as(self.login(role) if "--loop" not in words else f"{self.name}_as_relay")
            self.assertRegex(self.cli(*words, code=77), rf"role {role}: .*{privilege} on {table}.*migrate --grants")
        self.assertEqual(self.receiver.accepted, [])

        self.act_as(self.OWNER)
        self.cli("migrate", "--grants")
        self.act_as(f"{self.name}_as_inbox")
        self.assertEqual(self.start(*words).stop(), 0)

    def test_after_the_upgrade_a_role_that_cannot_see_all_routes_says_so(self):
        self.cli("relay")
        self.emit()
        self.sql(f"REVOKE ALL ON outbox_stored_routes FROM {self.name}_relay")
        self.sql(f"REVOKE ALL ON outbox_owed FROM {self.name}_monitor")
        relay, monitor = self.login("relay"), self.login("monitor")
        self.act_as(relay)
        self.assertIn("migrate --grants", self.cli("relay", code=77))
        self.assertEqual(self.receiver.accepted, [])
        self.act_as(monitor)
        for command in "status", "check":
            self.assertIn("migrate --grants", self.cli(command, code=77))

    def test_a_worker_recovers_jobs_with_its_own_role_and_says_what_it_may_not_do(self):
        self.configure(SCHEDULE + '[worker]\nheartbeat = "200ms"\ndead_after = "3s"')
        self.cli("job", "enqueue", "ship", "--queue", "parcels", "--on-worker-death", "retry")
        self.act_as(self.login("worker"))
        handler = "[ -e started ] || { touch started; exec sleep 600; }"
        words = "worker", "--queue", "parcels", "--exec", "sh", "-c", handler
        crashing = self.start(*words)
        eventually((self.folder / "started").exists)
        crashing.process.kill()
        worker = self.start(*words)

        eventually(lambda: self.sql("SELECT 1 FROM outbox_deliveries WHERE status = 'completed'"))
        self.assertIn("lacks the privileges to apply retention", worker.await_record("purge_failed")["detail"])
        self.assertIn("lacks the privileges to fire schedules", worker.await_record("service_failed")["detail"])
        self.act_as(self.OWNER)

        def undone():
            return re.findall(r"no_(?:job_recovery|scheduler|retention)", self.cli("doctor", "--format", "json"))
        eventually(lambda: undone() == ["no_scheduler", "no_retention"])
        self.assertEqual(worker.stop(), 0)

    def test_S4_every_get_works_under_a_role_that_can_only_read(self):
        letter = self.make_dead_letters(1)[0]
        owner = self.start("serve")
        self.act_as(self.login("reader"))
        reader = self.start("serve")
        for method, path, _ in owner.endpoints():
            if method == "GET" and not path.endswith("/doctor"):  # That one judges the role.
                path = re.sub(r"{\w+}", letter["event_id" if "events" in path else "id"], path)
                self.assertEqual(reader.get(path).status, owner.get(path).status, path)

    def test_S14_the_doctor_finds_too_little_and_too_much_and_migrate_mends_both(self):
        self.cli("doctor", "--grants", "--strict")
        self.sql(f"REVOKE UPDATE ON outbox_partitions FROM {self.name}_relay")
        self.sql(f"GRANT SELECT (payload) ON outbox_events TO {self.name}_monitor")
        self.assertIn("REVOKE ALL", self.cli("migrate", "--grants", "--print"))

        findings = json.loads(self.cli("doctor", "--grants", "--format", "json", code=1))["findings"]

        self.assertCountEqual([each["what"].replace(f"{self.name}_", "") for each in findings], [
            "role relay lacks UPDATE.", "role monitor has SELECT (payload)."])
        self.cli("migrate", "--grants")
        self.cli("doctor", "--grants", "--strict")

        self.sql(f"GRANT {self.name}_reader TO {self.name}_writer")
        self.assertIn(f"writer has the role {self.name}_reader", self.cli("doctor", "--grants", "--strict", code=1))

    def test_the_role_inbox_may_mark_a_receipt_as_unfinished(self):
        cursor = self.connect(self.login("inbox"))
        allowed = self.may(cursor, "UPDATE inbox_receipts SET content_hash = NULL WHERE false")
        self.assertEqual(allowed, not isinstance(self, servers.Postgres))


class OnPostgres(Grants, servers.Postgres):
    pass


class OnMariadb(Grants, servers.Mariadb):
    ALSO_ALLOWED = {"jobs": {("outbox_events", "D"), ("outbox_keys", "D")}}


class OnMysql(Grants, servers.Mysql):
    AGGREGATE_LOCK = {("outbox_aggregates", letter) for letter in "SIU"}
    FETCH_LOCK = {("postrider_schema", "U")}
    ALSO_ALLOWED = {"relay": FETCH_LOCK, "saga": AGGREGATE_LOCK, "worker": FETCH_LOCK,
                    "jobs": FETCH_LOCK | OnMariadb.ALSO_ALLOWED["jobs"]}
