"""An adopted table that is stuck or has changed is reported, and the advice repairs it."""

import json
import re
import shlex

import application
from harness import eventually


class Watch:
    def follow(self, advice, **placeholders):
        """Runs the first command that the advice quotes."""
        command = re.search(r"`postrider ([^`]*)`", advice)[1]
        for name, value in placeholders.items():
            command = command.replace(name, value)
        return self.cli(*shlex.split(command))

    def exceeded(self, *words):
        report = json.loads(self.cli_either("check", "--format", "json", *words))
        return [each["check"] for each in report["checks"] if each["exceeded"]]

    def backlog(self):
        (own,) = [each for each in self.cli_json("status")["backlogs"] if each["feature"] == "adoption"]
        return own

    def test_waiting_and_invalid_rows_fail_the_check(self):
        self.create_outbox()
        self.sql("INSERT INTO app_outbox (event_type, payload, created_at) VALUES ('order.a', '0', '2020-01-01')")
        self.adopt()
        self.assertEqual(self.exceeded(), [])
        self.sql("""INSERT INTO app_outbox (event_type, payload, created_at)
                    VALUES ('order.a', '1', '2021-01-01'), (NULL, '2', '2021-01-01')""")
        self.assertEqual(self.exceeded(), ["adoption_age"])
        self.assertEqual(self.backlog()["waiting"], 2)
        self.assertEqual(self.relay(), ["1"])
        self.assertEqual(self.exceeded(), ["adoption_failed"])

        self.sql("UPDATE app_outbox SET event_type = 'order.a'")
        self.follow(self.findings()["adopted_rows_invalid"]["fix"])
        self.assertEqual(self.relay(), ["2"])
        self.assertEqual(self.exceeded(), [])

    def test_renamed_columns_and_tables_lose_no_row_and_send_no_old_one(self):
        self.create_outbox(", aggregate_id varchar(9), headers text")
        self.sql("INSERT INTO app_outbox (event_type, payload) VALUES ('order.a', '0')")
        self.adopt()
        self.sql("ALTER TABLE app_outbox RENAME COLUMN event_type TO type")
        self.sql("ALTER TABLE app_outbox DROP COLUMN headers")
        self.sql("INSERT INTO app_outbox (type, payload) VALUES ('order.a', '1')")
        self.assertEqual(self.exceeded(), ["adoption_blocked"])
        self.follow(self.findings()["adopted_table_changed"]["fix"], COLUMN="")
        self.assertEqual(self.relay(), ["1"])

        self.sql("ALTER TABLE app_outbox RENAME TO messages")
        self.sql("INSERT INTO messages (type, payload, aggregate_id) VALUES ('order.a', '2', '7')")
        self.assertEqual(self.exceeded(), ["adoption_blocked"])
        self.follow(self.findings()["adopted_table_changed"]["fix"], NEW_NAME="messages")
        self.assertEqual([(each["payload"], each["aggregate_type"]) for each in self.relay(None)],
                         [("2", "app_outbox")])
        self.assertEqual(list(self.findings()), ["adopted_rows_left"])

    def test_rows_that_a_swap_leaves_behind_are_reported(self):
        columns = "(id integer PRIMARY KEY, type text, payload text, sent boolean)"
        self.sql(f"CREATE TABLE app_outbox {columns}")
        self.adopt()
        self.sql("INSERT INTO app_outbox VALUES (1, 'order.a', '1', false)")
        self.sql(f"CREATE TABLE fresh {columns}")
        self.sql("ALTER TABLE app_outbox RENAME TO app_outbox_old")
        self.sql("ALTER TABLE fresh RENAME TO app_outbox")
        self.sql("INSERT INTO app_outbox VALUES (2, 'order.a', '2', false)")
        self.assertEqual(self.exceeded(), ["adoption_blocked"])  # The rows have no time, and no relay runs.
        self.assertEqual(self.relay(), ["2"])
        self.follow(self.findings()["adopted_table_swapped"]["fix"])
        self.assertEqual((self.relay(), self.findings()), (["1"], {}))

    def test_a_trigger_is_repaired_after_renames_and_a_swap(self):
        columns = f"""(id varchar(36) PRIMARY KEY, aggregatetype text, {{}} text, type text, payload text,
                       created_at {self.TIME} DEFAULT CURRENT_TIMESTAMP)"""

        def insert(number, table="app_outbox"):
            self.sql(f"""INSERT INTO {table} VALUES ('0190abcd-0000-7000-8000-00000000000{number}', 'order', '7',
                                                     'order.a', '{number}', CURRENT_TIMESTAMP)""")

        self.sql("CREATE TABLE app_outbox " + columns.format("aggregateid"))
        self.adopt()
        self.sql("ALTER TABLE app_outbox RENAME COLUMN aggregateid TO aggregate_id")
        self.assertEqual(self.exceeded(), ["adoption_blocked"])
        self.follow(self.findings()["adopted_table_changed"]["fix"])
        insert(1)
        self.assertEqual(self.relay(), ["1"])

        self.sql("CREATE TABLE fresh " + columns.format("aggregate_id"))
        self.sql("INSERT INTO fresh SELECT * FROM app_outbox")
        self.sql("ALTER TABLE app_outbox RENAME TO app_outbox_old")
        self.sql("ALTER TABLE fresh RENAME TO app_outbox")
        insert(2)
        self.assertEqual(self.exceeded(), ["adoption_blocked"])
        self.assertRegex(self.findings()["adoption_trigger_missing"]["what"], "now on .*app_outbox_old")
        self.assertIn("--since", self.adopt("--with-rows", code=65))
        self.assertIn("will be sent: 1", self.adopt("--with-rows", "--since", "1h", "--yes"))
        insert(3)
        self.assertEqual(self.relay(), ["2", "3"])

        self.sql("ALTER TABLE app_outbox RENAME TO messages")
        self.assertIn("--renamed-from", self.adopt(table="messages", code=65))
        self.follow(self.findings()["adopted_table_changed"]["fix"])
        insert(4, "messages")
        self.assertEqual((self.relay(), self.findings(), self.exceeded()), (["4"], {}, []))

    def test_a_row_that_the_database_refuses_stops_no_other(self):
        self.sql("""CREATE TABLE app_outbox (id integer PRIMARY KEY, type text, payload text, sent boolean,
                      CHECK (payload <> '5' OR NOT sent))""")
        self.adopt()
        self.sql("INSERT INTO app_outbox VALUES " + ", ".join(f"({n}, 'order.a', '{n}', false)" for n in range(10)))
        self.assertCountEqual(self.relay(), "012346789")
        self.assertIn("the key 5", self.findings()["adopted_rows_invalid"]["what"])


class OnServer(Watch):
    def test_a_locked_row_holds_back_only_its_aggregate(self):
        self.create_outbox(", aggregate_id varchar(9)")
        self.adopt()
        self.sql("INSERT INTO app_outbox (event_type, payload, aggregate_id) VALUES " +
                 ", ".join(f"('order.a', '{n}', '{'a' if n < 450 else 'b'}')" for n in range(452)))
        locker = self.writer()
        locker.execute("BEGIN")
        locker.execute("SELECT 1 FROM app_outbox WHERE id = 1 FOR UPDATE")
        self.assertEqual(self.relay(), ["450", "451"])
        locker.execute("COMMIT")
        self.assertEqual(self.relay(), [str(n) for n in range(450)])


class OnSqlite(Watch, application.Sqlite):
    pass


class OnPostgres(OnServer, application.Postgres):
    def test_row_level_security_is_reported_until_a_policy_shows_all_rows(self):
        self.create_outbox(", tenant text")
        self.cli("migrate", "--grants")
        user = self.login("relay")
        self.sql(f"""GRANT SELECT, UPDATE ON app_outbox TO {user};
                     ALTER TABLE app_outbox ENABLE ROW LEVEL SECURITY;
                     CREATE POLICY tenant ON app_outbox USING (tenant = current_setting('app.tenant', true))""")
        self.assertIn("BYPASSRLS", self.adopt())
        self.sql("INSERT INTO app_outbox (event_type, payload, tenant) VALUES ('order.a', '1', 'a')")
        self.act_as(user)
        self.assertIn("Row level security", self.adopt("--with-rows", "--dry-run", code=65))
        self.assertIn("row level security", self.cli("relay", code=77))
        fix = self.findings()["adoption_row_security"]["fix"]
        self.start("relay", "--loop")

        self.act_as(self.OWNER)  # This user sees all rows, and learns of the problem from the relay.
        eventually(lambda: "row level security" in (self.backlog()["last_failure"] or ""), interval=0.3)
        self.sql(fix.split(": ")[1].replace("USER_NAME", user).rstrip("."))
        eventually(lambda: self.delivered("payload") == ["1"])

    def test_a_table_that_the_first_release_adopted_is_watched_and_upgraded(self):
        self.sql("""CREATE TABLE app_outbox (id uuid, aggregatetype text, aggregateid text, type text, payload text)""")
        self.adopt()
        self.sql("DELETE FROM outbox_adoptions; ALTER TABLE app_outbox RENAME type TO event_type")
        self.follow(self.findings()["adopted_table_changed"]["fix"])
        self.sql("INSERT INTO app_outbox VALUES (gen_random_uuid(), 'order', '7', 'order.a', '1')")
        self.assertEqual((self.relay(), self.findings()), (["1"], {}))


class OnMysqlOrMariadb(OnServer):
    def test_a_user_who_cannot_see_the_table_is_told_so(self):
        self.sql("CREATE TABLE app_outbox (id integer PRIMARY KEY, type text, payload text)")
        self.adopt()
        self.cli("migrate", "--grants")
        self.act_as(self.login("reader"))
        self.assertEqual(list(self.findings()), ["adoption_not_watched"])
        self.sql(f"GRANT SELECT ON app_outbox TO {self.name}_reader")
        self.assertNotIn("adoption_trigger_missing", self.findings())

    def test_the_relay_role_moves_rows_of_several_aggregates(self):
        self.create_outbox(", aggregate_id varchar(9)")
        self.adopt()
        self.cli("migrate", "--grants")
        self.sql(f"GRANT SELECT, UPDATE ON app_outbox TO {self.name}_relay")
        self.sql("""INSERT INTO app_outbox (event_type, payload, aggregate_id)
                    VALUES ('order.a', '1', 'a'), ('order.a', '2', 'b')""")
        self.act_as(self.login("relay"))
        self.assertCountEqual(self.relay(), ["1", "2"])


class OnMariadb(OnMysqlOrMariadb, application.Mariadb):
    pass


class OnMysql(OnMysqlOrMariadb, application.Mysql):
    pass
