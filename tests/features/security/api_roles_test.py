"""Default privileges give PUBLIC and the roles of a data API nothing on Postrider's tables."""

import json

import servers
from harness import BUILD

KINDS = ("TABLES", "SEQUENCES", "FUNCTIONS")


class OnPostgres(servers.Postgres):
    def setUp(self) -> None:
        """The roles are like Supabase's. `visitor` belongs to the API, and `team` to the application."""
        super().setUp()
        self.api_roles = [self.role(name) for name in ("anon", "authenticated", "visitor")]
        self.own_roles = [self.role(name) for name in ("app", "team", "service")]
        self.sql(f"""
            CREATE SCHEMA api;
            GRANT USAGE ON SCHEMA api TO PUBLIC;
            ALTER ROLE {self.name}_app LOGIN;
            ALTER ROLE {self.name}_service BYPASSRLS;
            CREATE USER {self.name}_authenticator NOINHERIT IN ROLE {self.name}_visitor, {self.name}_service""")
        self.environment["POSTRIDER_SCHEMA"] = "api"

    def role(self, name: str) -> str:
        self.sql(f"CREATE ROLE {self.name}_{name}")
        return f"{self.name}_{name}"

    def default_privileges(self, change: str = "GRANT ALL ON {} TO") -> None:
        for kind in KINDS:
            self.sql(f"ALTER DEFAULT PRIVILEGES {change.format(kind)} {', '.join(self.api_roles + self.own_roles)}")
        self.sql(f"ALTER DEFAULT PRIVILEGES IN SCHEMA api {change.format('TABLES')} PUBLIC")

    def usable_by(self, role: str) -> set[str]:
        """Returns the relations of the schema, and its functions with their owner's privileges, that `role` may use."""
        return {name for name, in self.sql("""
            SELECT relname FROM pg_class
            WHERE relnamespace = 'api'::regnamespace AND CASE
              WHEN relkind = 'S' THEN has_sequence_privilege(?, oid, 'USAGE, SELECT, UPDATE')
              WHEN relkind IN ('r', 'v') THEN has_table_privilege(?, oid, 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE')
            END
            UNION ALL
            SELECT proname FROM pg_proc
            WHERE pronamespace = 'api'::regnamespace AND prosecdef AND has_function_privilege(?, oid, 'EXECUTE')
              AND proname !~ 'outbox_claim_aggregate$'  -- It runs only within a trigger.
            """, role, role, role)}

    def open_to(self) -> dict[str, str]:
        """Returns the remedy of `doctor` for each role that it reports."""
        output = self.run_program("sh", "-c", f"{BUILD}/bin/postrider doctor --format json; [ $? -le 1 ]")
        return {each["subject"]: each["fix"] for each in json.loads(output)["findings"]
                if (each["code"], each["severity"]) == ("tables_open", "error")}

    def assert_closed(self, except_for: frozenset[str] = frozenset()) -> None:
        for role in self.api_roles:
            self.assertEqual(self.usable_by(role), except_for, role)
        self.assertEqual(self.open_to(), {})

    def test_S41_migrate_closes_only_its_own_tables_and_only_to_the_api(self) -> None:
        self.default_privileges()
        self.sql("CREATE TABLE api.outbox (letter text); CREATE TABLE api.inbox_items (id integer)")

        self.cli("migrate")

        self.assert_closed(except_for=frozenset({"outbox", "inbox_items"}))
        for role in self.own_roles:
            self.assertEqual(self.usable_by(role), self.usable_by(self.OWNER), role)
        session = self.connect(self.OWNER)
        for role in self.api_roles + self.own_roles:
            session.execute(f"SET ROLE {role}")
            self.assertEqual(self.may(session, "SELECT api.postrider_enqueue('mail', 'send', '{}')"),
                             role in self.own_roles)
            self.assertFalse(self.may(session, "SELECT api.outbox_claim_aggregate('order/1', false)"))

    def test_S41_every_table_of_the_printed_steps_is_closed(self) -> None:
        """If this fails for a new table, its step must call postrider_revoke_api_privileges."""
        self.default_privileges()
        self.environment["POSTRIDER_PREFIX"] = "shop_"
        self.sql(self.cli("migrate", "--print"))
        self.assert_closed()

    def test_S41_an_adoption_opens_nothing_and_keeps_a_narrow_grant(self) -> None:
        self.sql("""CREATE TABLE legacy (id uuid PRIMARY KEY, aggregatetype text NOT NULL, aggregateid text NOT NULL,
                                         type text NOT NULL, payload text)""")
        self.cli("migrate")
        self.sql(f"GRANT INSERT ON api.outbox_events TO {self.name}_authenticated")
        self.default_privileges()

        self.cli("migrate", "--adopt", "public.legacy")

        self.assertEqual([self.usable_by(role) for role in self.api_roles], [set(), {"outbox_events"}, set()])

    def test_S41_an_upgrade_closes_a_store_whose_default_privileges_are_gone(self) -> None:
        self.default_privileges()
        self.cli("migrate", "--to-step", "39")
        self.default_privileges("REVOKE ALL ON {} FROM")
        self.assertIn("outbox_events", self.usable_by(f"{self.name}_anon"))

        self.sql(self.cli("migrate", "--print", "--from-step", "40"))

        self.assert_closed()
        self.assertIn("outbox_events", self.usable_by(f"{self.name}_team"))

    def test_S41_doctor_sees_a_store_that_is_opened_again(self) -> None:
        anon, authenticated, visitor = self.api_roles
        self.cli("migrate")
        self.sql(f"""GRANT ALL ON ALL TABLES IN SCHEMA api TO {anon};
                     GRANT SELECT (payload) ON api.outbox_events TO {authenticated};
                     GRANT INSERT ON api.outbox_events TO {self.name}_team;
                     GRANT {self.name}_team TO {visitor}""")
        remedies = self.open_to()
        self.assertIn("postrider migrate", remedies[anon])
        self.assertIn("api.outbox_events", remedies[authenticated])

        self.assertIn(f"revoked: the privileges of {anon} ", self.cli("migrate"))

        self.assertEqual(set(self.open_to()), {authenticated, visitor})
        self.assertEqual(self.usable_by(anon), set())
