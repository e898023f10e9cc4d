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

    def test_a_new_key_replaces_one_that_no_longer_identifies_a_row(self):
        columns = "type text, payload text, sent boolean"
        self.sql(f"CREATE TABLE app_outbox (id integer PRIMARY KEY, n integer NOT NULL UNIQUE, {columns})")
        self.sql("INSERT INTO app_outbox VALUES (2, 1, 'order.a', '1', false)")
        self.adopt("--without-rows")
        self.assertIn("adopted already", self.adopt("--map", "key=n", code=65))
        # The row from before the adoption stays unsent, and the row that has got its old key is sent.
        self.sql("DROP TABLE app_outbox")
        self.sql(f"CREATE TABLE app_outbox (id integer, n integer PRIMARY KEY, {columns})")
        self.sql("INSERT INTO app_outbox VALUES (2, 1, 'order.a', '1', false), (NULL, 2, 'order.a', '2', false)")
        self.assertIn("--map key=COLUMN", self.cli("check", code=1))
        self.adopt("--map", "key=n")
        self.assertEqual((self.relay(), self.exceeded()), (["2"], []))

    def test_waiting_and_invalid_rows_fail_the_check(self):
        self.create_outbox()
        self.sql("INSERT INTO app_outbox (event_type, payload, created_at) VALUES ('order.a', '0', '2020-01-01')")
        self.adopt("--without-rows")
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
        self.adopt("--without-rows")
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
        self.assertEqual(self.findings(), {})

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

    def test_a_row_whose_mark_a_trigger_undoes_is_not_sent_again_and_again(self):
        self.sql("CREATE TABLE app_outbox (id integer PRIMARY KEY, type text, payload text, sent boolean)")
        self.sql(self.KEEP_ROW_2_UNSENT)
        self.adopt()
        self.sql("INSERT INTO app_outbox VALUES " + ", ".join(f"({n}, 'order.a', '{n}', false)" for n in range(4)))
        self.assertCountEqual(self.relay() + self.relay(), "013")
        self.assertIn("the key 2", self.findings()["adopted_rows_invalid"]["what"])

    def test_a_part_of_a_composite_key_is_not_taken_for_unique(self):
        self.sql("""CREATE TABLE app_outbox (id integer NOT NULL, tenant integer NOT NULL, type text,
                      payload text, sent boolean, PRIMARY KEY (id, tenant))""")
        self.assertIn("id is not unique", self.adopt(code=65))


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
    KEEP_ROW_2_UNSENT = """CREATE TRIGGER keep AFTER UPDATE ON app_outbox WHEN NEW.id = 2
                           BEGIN UPDATE app_outbox SET sent = false WHERE id = 2; END"""


class OnPostgres(OnServer, application.Postgres):
    KEEP_ROW_2_UNSENT = """
        CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN OLD; END';
        CREATE TRIGGER keep BEFORE UPDATE ON app_outbox FOR EACH ROW WHEN (OLD.id = 2) EXECUTE FUNCTION keep()"""

    def test_a_table_that_inherits_no_trigger_is_reported(self):
        self.sql("CREATE TABLE app_outbox (id serial PRIMARY KEY, aggregate_id text, type text, payload text)")
        self.adopt()
        self.sql("""CREATE TABLE january () INHERITS (app_outbox);
                    INSERT INTO january VALUES (1, '7', 'order.a', '1')""")
        self.assertEqual(self.exceeded(), ["adoption_blocked"])
        self.follow(self.findings()["adoption_trigger_missing"]["fix"], january="january --with-rows --yes")
        self.sql("INSERT INTO january VALUES (2, '7', 'order.a', '2')")
        self.assertEqual([(each["payload"], each["aggregate_type"]) for each in self.relay(None)],
                         [("1", "app_outbox"), ("2", "app_outbox")])
        self.assertEqual(self.findings(), {})

        self.sql("CREATE TABLE other (type text, payload text); CREATE TABLE child () INHERITS (other)")
        self.assertIn("child inherits", self.adopt(table="other", code=65))

    def test_partitions_between_which_rows_may_move_draw_a_warning(self):
        columns = "(id serial, type text, payload text, created_at timestamptz, archived boolean)"
        self.sql(f"""CREATE TABLE app_outbox {columns} PARTITION BY RANGE (created_at);
                     CREATE TABLE plain PARTITION OF app_outbox FOR VALUES FROM (MINVALUE) TO ('2020-01-01')""")
        self.adopt("--dry-run")
        self.sql("CREATE TABLE split PARTITION OF app_outbox DEFAULT PARTITION BY LIST ((NOT archived))")
        self.assertIn("partitioned by archived", self.adopt(code=65))

    def test_rows_that_could_not_be_marked_draw_a_warning(self):
        self.sql("""CREATE TYPE state AS ENUM ('new', 'sent');
                    CREATE TABLE app_outbox (id serial, type text, payload text, status state)""")
        mapping = "sent=status,unsent_value=new,sent_value="
        self.assertIn("could not mark", self.adopt("--map", mapping + "done", code=65))
        self.adopt("--map", mapping + "sent", "--dry-run")
        self.sql("CREATE PUBLICATION changes FOR TABLE app_outbox")
        self.assertIn("REPLICA IDENTITY", self.adopt("--delete-rows", code=65))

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
    KEEP_ROW_2_UNSENT = """CREATE TRIGGER keep BEFORE UPDATE ON app_outbox FOR EACH ROW
                           SET NEW.sent = NEW.id <> 2, NEW.payload = concat(NEW.payload, ' ')"""

    def test_a_status_that_the_enum_lacks_draws_a_warning(self):
        self.sql("CREATE TABLE app_outbox (id int PRIMARY KEY, type text, payload text, status enum('NEW', 'SENT'))")
        self.assertIn("lacks done", self.adopt("--map", "sent=status,unsent_value=new,sent_value=done", code=65))
        self.adopt("--map", "sent=status,unsent_value=new,sent_value=sent", "--dry-run")

    def test_an_enum_is_refused_as_a_key(self):
        self.sql("CREATE TABLE app_outbox (id enum('b', 'a') PRIMARY KEY, type text, payload text, sent boolean)")
        self.assertIn("--map key=COLUMN", self.adopt(code=65))

    def test_a_trigger_whose_definer_was_dropped_is_reported_and_replaced(self):
        self.sql("CREATE TABLE app_outbox (id integer PRIMARY KEY, type text, payload text)")
        account = f"{self.name}_admin@'127.0.0.1'"
        self.sql(f"CREATE USER {account}")
        self.sql(f"GRANT ALL ON {self.name}.* TO {account}")
        self.sql(f"GRANT SUPER ON *.* TO {account}")
        self.act_as(f"{self.name}_admin")
        self.adopt()
        self.act_as(self.OWNER)
        self.sql("INSERT INTO app_outbox VALUES (1, 'order.a', '1')")
        self.assertEqual(self.findings(), {})
        self.sql(f"DROP USER {account}")
        self.assertEqual(self.exceeded(), ["adoption_blocked"])
        self.follow(self.findings()["adoption_definer_missing"]["fix"], app_outbox="app_outbox --with-rows")
        self.sql("INSERT INTO app_outbox VALUES (2, 'order.a', '2')")
        self.assertCountEqual(self.relay(), "12")
        self.assertEqual(self.findings(), {})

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
