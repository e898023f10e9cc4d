"""PostgreSQL as hosting providers offer it: some functions are missing, and TLS is required."""

import json

import application


class OnPostgres(application.Postgres):
    def test_commands_work_where_functions_of_the_log_are_refused(self):
        self.cli("migrate", "--grants")
        operator = self.login("operator")
        self.sql(f"GRANT {self.name}_relay TO {operator}")
        self.act_as(operator)
        for number, function in enumerate(["pg_walfile_name", "pg_current_wal_lsn", "pg_control_system"]):
            self.sql(f"REVOKE EXECUTE ON FUNCTION {function} FROM PUBLIC")
            self.cli("emit", "--type", "order.a", "--payload", str(number))
            self.assertEqual(self.relay(), [str(number)])
        self.cli("status")
        self.assertEqual(self.findings(), {})

    def test_the_log_file_is_not_asked_for_on_aurora(self):
        self.sql("CREATE FUNCTION aurora_version() RETURNS text LANGUAGE sql AS 'SELECT ''16.4'''")
        self.sql("INSERT INTO outbox_events (type, payload) VALUES ('order.a', '1')")
        self.assertEqual(self.relay(), ["1"])
        ((identity,),) = self.sql("SELECT DISTINCT server_identity FROM outbox_partitions")
        self.assertNotRegex(identity, "/1$")  # The start time is there in place of the timeline.

    def test_a_tls_failure_names_the_settings(self):
        self.environment["POSTRIDER_STORE"] += "?sslmode=verify-full"
        self.assertRegex(self.cli("status", code=69), "sslmode.*sslrootcert")

    def test_the_suggested_grants_name_schema_and_prefix(self):
        self.environment |= {"POSTRIDER_SCHEMA": "relay", "POSTRIDER_PREFIX": "shop_"}
        self.cli("migrate")
        user = f"{self.name}_app"
        self.sql(f"CREATE USER {user}; GRANT USAGE ON SCHEMA relay TO {user}")
        self.act_as(user)
        advice = self.cli("doctor", "--as", "writer", "--format", "json", code=1)
        for finding in json.loads(advice[advice.index("{"):])["findings"]:
            if finding["code"] == "right_missing":
                self.sql(finding["fix"])
        self.connect(user).execute("INSERT INTO relay.shop_outbox_events (type) VALUES ('order.a')")
