"""An adopted row keeps its id and its order, and its columns can become headers."""

import re

import application
import psycopg2
from recorder import Recorder

ID = "0190abcd-0000-7000-8000-000000000001"


def kinds(records):
    return [each["kind"].removeprefix("adopted_") for each in records]


class Identity:
    def create_messages(self):
        self.sql("""CREATE TABLE app_outbox (n bigint PRIMARY KEY, event_id varchar(36), type text, payload text,
                      aggregate_id text, sent boolean)""")
        self.assertIn("--map id=event_id", self.adopt("--dry-run", "--map", "order=n"))
        self.assertIn("is the UUID in event_id. A row without one gets", self.adopt("--map", "id=event_id,order=n"))

    def write(self, number, event_id=ID, payload="1", aggregate=None):
        self.sql("INSERT INTO app_outbox VALUES (?, ?, 'order.a', ?, ?, false)", number, event_id, payload, aggregate)

    def resend(self):
        self.sql("UPDATE app_outbox SET sent = false")
        ids, records = self.logged_relay()
        return sorted(ids), kinds(records)

    def test_a_row_is_sent_again_with_its_id_and_no_id_changes_silently(self):
        self.create_messages()
        self.write(1)
        self.assertEqual(self.logged_relay(), ([ID], []))
        self.assertEqual(self.resend(), ([ID], ["row_resent"]))

        self.write(2, payload="2")
        (other,), (record,) = self.logged_relay()
        self.assertLessEqual({"kind": "adopted_row_id_changed", "level": "warning", "key": "2", "id": ID,
                              "new_id": other}.items(), record.items())
        self.write(3, "cm5x0")
        (derived,), records = self.logged_relay()
        self.assertEqual(kinds(records), ["ids_derived"])
        self.sql("DELETE FROM app_outbox WHERE n = 2")
        self.assertEqual(self.resend()[0], sorted({ID, derived}))
        self.assertEqual(self.sql("SELECT count(*) FROM outbox_events"), [(3,)])

    def test_a_row_that_returns_to_an_earlier_content_is_a_new_event(self):
        tables = {"with_uuid": "id=uuid", "with_version": "id=uuid,version=version", "unmarked": "id=",
                  "by_entity": "id=,aggregate_id=uuid", "with_new_time": "id=uuid,created_at=version"}
        self.cli("route", "pause", "all", "--reason", "test")
        for table, mapping in tables.items():
            self.sql(f"""CREATE TABLE {table} (n integer PRIMARY KEY, uuid text, type text, payload text,
                           version integer, created_at bigint, sent boolean)""")
            self.adopt("--map", mapping, "--yes", table=table)
            self.sql(f"INSERT INTO {table} VALUES (1, ?, 'order.{table}', '', 0, 1700000000, true)",
                     ID[:-1] + str(list(tables).index(table)))

        def rewrite(names):
            for payload in "ABA":
                for table in names:
                    self.sql(f"UPDATE {table} SET payload = ?, version = version + 1, sent = false", payload)
                self.cli("relay")

        rewrite(tables)  # The events are still on their way.
        self.cli("route", "resume", "all")
        self.relay()
        rewrite(tables.keys() - {"unmarked"})
        for table in tables:
            ids = [each["id"] for each in self.delivered() if each["type"] == f"order.{table}"]
            self.assertEqual([len(ids), len(set(ids))], [3, 3] if table == "unmarked" else [6, 6], table)

    def test_a_row_whose_event_was_erased_may_have_changed(self):
        self.create_messages()
        self.write(1, aggregate="7")
        self.assertEqual(self.relay("id"), [ID])
        self.cli("erase", "--aggregate", "app_outbox/7", "--yes")
        self.sql("UPDATE app_outbox SET payload = '2'")
        (other,), records = self.resend()
        self.assertEqual((other == ID, records), (False, ["row_id_changed"]))

    def test_rows_without_a_uuid_keep_their_ids_in_spite_of_later_rows_of_their_aggregate(self):
        self.sql("""CREATE TABLE app_outbox (id integer PRIMARY KEY, type text, payload text, aggregate_id text,
                      created_at bigint, sent boolean)""")
        self.adopt("--yes")
        self.sql("INSERT INTO app_outbox VALUES " +
                 ", ".join(f"({n}, 'order.a', '{n % 2}', '7', 1700000000, false)" for n in range(4)))
        ids = self.relay("id")
        self.assertEqual(self.resend(), (sorted(ids), ["row_resent"] * 4))

    def test_a_field_is_read_from_json_that_has_odd_escapes_elsewhere(self):
        self.sql("CREATE TABLE app_outbox (type text, payload text)")
        self.adopt("--map", "aggregate_id=json:payload.order")
        payload = r'{"note": "\u0000 \uD83D \ude00 \\", "order": "\\u0000\ud83d\ude00"}'
        self.sql("INSERT INTO app_outbox VALUES ('order.a', ?)", payload)
        self.assertEqual([(each["payload"], each["aggregate_id"]) for each in self.relay(None)],
                         [(payload, "\\u0000\N{GRINNING FACE}")])

    def test_rows_of_one_batch_that_share_an_id_are_all_sent(self):
        self.create_messages()
        self.write(1)
        self.write(2)
        self.assertIn("the same id", self.adopt("--map", "header.n=n", code=65))
        ids, records = self.logged_relay()
        self.assertEqual((len(set(ids)), kinds(records)), (2, ["row_id_changed"]))

    def test_an_event_that_has_not_ended_is_neither_lost_nor_overtaken(self):
        self.configure(f"""[[routes]]
            name = "hook"
            to = "{self.receiver.url}"
            [routes.http]
            secrets = ["${{HOOK_SECRET}}"]
            plain_http = true
            allow = ["127.0.0.1"]
            statuses = ["400=rejected"]""")
        self.create_messages()
        self.write(1, aggregate="7")
        self.write(2, ID.replace("1", "2"), "2", aggregate="7")
        self.write(3, ID.replace("1", "3"), "3")
        self.receiver.status = self.receiver.REJECT
        self.logged_relay()
        self.receiver.status = self.receiver.ACCEPT

        ids, records = self.resend()

        self.assertEqual((ids, records), ([ID.replace("1", "3")], ["row_invalid", "row_not_repeated", "row_resent"]))
        self.assertIn("dead retry", self.findings()["adopted_rows_invalid"]["what"])
        (dead,) = self.cli_json("dead", "list")
        self.cli("dead", "retry", dead["id"], "--yes")
        self.relay()
        self.assertEqual(self.receiver.accepted, ["3", "1", "2"])

    def test_debeziums_format_sends_a_rows_id_as_it_is_spelled(self):
        def create(table, kind, *words, aggregate="aggregatetype", more=""):
            self.sql(f"""CREATE TABLE {table} (id {kind} PRIMARY KEY, {aggregate} text, aggregateid text, type text,
                           payload text{more})""")
            return self.adopt(*words, "--yes", table=table)

        create("numbered", "bigint")
        create("spelled", "varchar(36)")
        create("declined", "bigint", "--map", "header.id=")
        self.assertIn("add --map header.id=id", create("earlier", "bigint", aggregate="entity_type"))
        self.assertIn("write the header ce_id themselves",
                      create("asked", "bigint", "--map", "header.id=id,header.ce_id=id", aggregate="entity_type"))
        consumer = self.enterContext(Recorder())
        self.configure(f"""[[routes]]
            name = "consumer"
            to = "{consumer.url}"
            http = {{ format = "debezium", plain_http = true, allow = ["127.0.0.1"] }}""")
        create("marked", "bigint", aggregate="entity_type", more=", sent boolean DEFAULT false")
        self.adopt(table="earlier")
        own = {"numbered": "41", "spelled": ID.upper(), "asked": "42", "marked": "43"}
        for table, row_id in (own | {"declined": "44", "earlier": "45"}).items():
            self.sql(f"INSERT INTO {table} (id, type, payload) VALUES ('{row_id}', 'order.a', '{table}')")
        self.cli("emit", "--type", "order.a", "--header", "id=7", "--payload", "emitted",
                 "--content-type", "text/plain")

        event_ids = {each["payload"]: each["id"] for each in self.relay(None)}

        self.assertEqual({each.body.decode(): each.headers["id"] for each in consumer.requests}, event_ids | own)
        self.assertEqual((len(event_ids), self.findings("adoption_trigger")), (7, {}))

    def test_columns_become_headers(self):
        headers = ("header.eventType=type,header.tenant_value=tenant,header.it's:{schema}=const:x,header.at=at,"
                   "header.raw=raw,header.urgent=urgent,header.row=id,header.order=json:payload.order")
        writer = self.writer()
        if self.SET_ZONE:
            writer.execute(self.SET_ZONE)
        for table, more in (("marked", ", headers text, sent boolean"), ("forwarded", ", headers text"), ("bare", "")):
            self.sql(f"""CREATE TABLE {table} (id integer PRIMARY KEY, type text, payload text, tenant text,
                           at {self.TIME} NULL, raw {self.BYTES}, urgent boolean{more})""")
            self.assertIn("not sent: tenant, at, raw, urgent.", self.adopt("--dry-run", table=table))
            self.adopt("--map", headers, table=table)
            own = (", headers", """, '{"own": "1", "row": "0", "tenant_value": "t"}'""") if more else ("", "")
            writer.execute(f"""INSERT INTO {table} (id, type, payload, tenant, at, raw, urgent) VALUES
                               (1, 'order.a', '{{"order": 7}}', 'ä "b"', '2026-01-01 07:00:00', {self.RAW}, true)""")
            writer.execute(f"INSERT INTO {table} (id, type, payload{own[0]}) VALUES (2, 'order.a', '{{}}'{own[1]})")

            full, sparse = sorted(self.relay("headers"), key=lambda each: each["row"])

            always = {"eventType": "order.a", "it's:{schema}": "x"}
            self.assertRegex(full.pop("at"), self.NOON)
            self.assertEqual(full, always | {"tenant_value": 'ä "b"', "raw": "00ff", "urgent": self.TRUE, "row": "1",
                                             "order": "7"})
            self.assertEqual(sparse, always | {"row": "2"} | ({"own": "1", "tenant_value": "t"} if more else {}))

        self.sql("INSERT INTO marked (id, type, payload, headers) VALUES (3, 'order.a', '{}', '[1]')")
        self.assertEqual((self.relay(), list(self.findings())), ([], ["adopted_rows_invalid"]))
        self.assertIn("postrider-", self.adopt("--map", "header.Postrider-Id=id", table="bare", code=65))
        self.sql("ALTER TABLE bare RENAME COLUMN tenant TO customer")
        self.assertIn("header.tenant_value=COLUMN", self.findings()["adopted_table_changed"]["fix"])


class OnServer(Identity):
    NOON = r"^2026-01-01T12:00:00(\.0+)?Z$"

    def follow_statements(self, said):
        for statement in re.findall(r"(?m)^  (CREATE .*);$", said):
            self.sql(statement)

    def test_the_relay_role_may_send_a_row_again(self):
        if self.SCHEME == "postgresql":
            self.environment["POSTRIDER_RELAY_MARK"] = "cursor"
        self.create_messages()
        self.cli("migrate", "--grants")
        self.sql(f"GRANT SELECT, UPDATE ON app_outbox TO {self.name}_relay")
        self.write(1)
        self.act_as(self.login("relay"))
        self.assertEqual(self.relay("id"), [ID])
        self.assertEqual(self.resend(), ([ID], ["row_resent"]))

    def test_the_rows_of_several_listeners_become_one_event(self):
        self.sql("CREATE TABLE app_outbox (type text, payload text, listener text)")
        self.adopt("--map", "listener=listener")
        writer = self.writer()
        for rows, end in (("1z", "ROLLBACK"), ("1a 1b 1c 1a 1b 2b 2c", "COMMIT"), ("2b 2c 3a", "COMMIT")):
            writer.execute("BEGIN")
            for payload, listener in rows.split():
                writer.execute(f"INSERT INTO app_outbox VALUES ('order.a', '{payload}', '{listener}')")
            writer.execute(end)
        self.assertCountEqual(self.relay(), "11223")

    def test_a_partitioned_table_keeps_its_ids_and_order_with_the_advice(self):
        self.create_partitioned()
        refusal = self.adopt(code=65)
        self.assertIn("could change places", refusal)
        self.sql(refusal.split("Add a counter first: ")[1].split(".\n")[0])
        self.follow_statements(self.adopt())
        self.assertNotIn("INDEX", self.adopt())
        ids = [f"{ID[:-2]}{number}" for number in range(40, 10, -1)]
        self.sql("INSERT INTO app_outbox (event_id, aggregate_id, type, payload) VALUES " +
                 ", ".join(f"('{each}', '7', 'order.a', '1')" for each in ids))
        self.assertEqual((self.relay("id"), list(self.findings())), (ids, ["adoption_partitioned"]))


class OnSqlite(Identity, application.Sqlite):
    RAW, TRUE, NOON = "x'00ff'", "true", "^2026-01-01 07:00:00$"


class OnPostgres(OnServer, application.Postgres):
    RAW, TRUE = "decode('00ff', 'hex')", "true"

    def create_partitioned(self):
        self.sql("""CREATE TABLE app_outbox (event_id uuid NOT NULL, aggregate_id text, type text, payload text,
                      created_at timestamptz DEFAULT now(), sent_at timestamptz, UNIQUE (event_id, created_at))
                      PARTITION BY RANGE (created_at);
                    CREATE TABLE recent PARTITION OF app_outbox DEFAULT PARTITION BY HASH (event_id);
                    CREATE TABLE "Even" PARTITION OF recent FOR VALUES WITH (MODULUS 2, REMAINDER 0);
                    CREATE TABLE odd PARTITION OF recent FOR VALUES WITH (MODULUS 2, REMAINDER 1)""")

    def test_the_doctor_knows_partitions(self):
        self.create_partitioned()
        self.sql("""INSERT INTO app_outbox (event_id, type, sent_at)
                    SELECT gen_random_uuid(), 'order.a', now() FROM generate_series(1, 10000)""")
        self.adopt("--yes")
        findings = self.findings()
        self.assertCountEqual(findings, ["adoption_partitioned", "adoption_order_unknown", "adoption_index_missing"])
        for statement in findings["adoption_index_missing"]["fix"].split("; "):
            self.sql(statement)
        self.assertEqual(self.sql("SELECT count(*) FROM pg_indexes WHERE indexdef LIKE '%sent_at IS NULL%'"), [(4,)])
        self.assertCountEqual(self.findings(), ["adoption_partitioned", "adoption_order_unknown"])

    def test_partitions_by_the_aggregate_need_no_counter(self):
        self.sql("""CREATE TABLE app_outbox (id uuid NOT NULL, aggregate_id text, type text, payload text,
                      created_at timestamptz, sent boolean) PARTITION BY HASH (aggregate_id)""")
        self.adopt("--dry-run")

    def test_the_number_of_a_new_large_object_is_never_sent(self):
        insert = "INSERT INTO {} (type, payload) VALUES ('order.a', lo_from_bytea(0, '[1]')::bigint)"
        self.sql("CREATE TABLE marked (id serial PRIMARY KEY, type text, payload text, sent boolean)")
        self.sql("CREATE TABLE forwarded (type text, payload text)")
        for table in ("marked", "forwarded"):
            self.adopt(table=table)
        for table in ("outbox_events", "forwarded"):
            with self.assertRaisesRegex(psycopg2.IntegrityError, "number of a large object"):
                self.sql(insert.format(table))

        ((number,),) = self.sql("SELECT lo_create(0)::text")
        for table in ("outbox_events", "marked"):
            self.sql(f"INSERT INTO {table} (type, payload) VALUES ('order.a', ?), ('order.a', '9999999999')", number)
        self.sql(insert.format("marked"))
        self.assertCountEqual(self.relay(), [number, "9999999999"] * 2)
        self.assertIn("payload=lob:payload", self.findings()["adopted_rows_invalid"]["what"])
        self.adopt("--map", "payload=lob:payload", table="marked")
        self.assertEqual(self.relay(), ["[1]"])


class OnMysqlOrMariadb(OnServer):
    RAW, TRUE = "x'00ff'", "1"

    def create_partitioned(self):
        self.sql("""CREATE TABLE app_outbox (event_id char(36) NOT NULL, aggregate_id text, type text, payload text,
                      created_at datetime NOT NULL DEFAULT CURRENT_TIMESTAMP, sent_at datetime,
                      PRIMARY KEY (event_id, created_at)) PARTITION BY KEY (event_id) PARTITIONS 2""")

    def test_a_wait_for_the_aggregate_does_not_split_an_event(self):
        self.sql("CREATE TABLE app_outbox (type text, payload text, listener text)")
        self.adopt("--map", "listener=listener")
        writer = self.writer()
        writer.execute("SET timestamp = unix_timestamp() - 60")  # The statement began a minute ago.
        writer.execute("INSERT INTO app_outbox VALUES ('order.a', '1', 'a')")
        writer.execute("SET timestamp = DEFAULT")
        writer.execute("INSERT INTO app_outbox VALUES ('order.a', '1', 'b')")
        self.assertEqual(self.relay(), ["1"])


class OnMariadb(OnMysqlOrMariadb, application.Mariadb):
    pass


class OnMysql(OnMysqlOrMariadb, application.Mysql):
    pass
