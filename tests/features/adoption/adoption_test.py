"""`migrate --adopt` on the outbox tables that applications have."""

import sqlite3
import uuid

import application
from harness import eventually

ID = "0190abcd-0000-7000-8000-000000000001"


class Adoption:
    def insert(self, *payloads, cursor=None):
        rows = ", ".join(f"('order.placed', '{payload}')" for payload in payloads)
        (cursor.execute if cursor else self.sql)(f"INSERT INTO app_outbox (event_type, payload) VALUES {rows}")

    def unsent(self):
        return [row[0] for row in self.sql("SELECT id FROM app_outbox WHERE published_at IS NULL ORDER BY id")]

    def test_the_usual_table_is_relayed_in_order_and_marked(self):
        self.cli("migrate", "--down-to", "0", "--yes")
        self.create_outbox()
        self.sql("ALTER TABLE app_outbox RENAME TO outbox")
        self.sql("INSERT INTO outbox (event_type, payload, published_at) VALUES ('order.old', '0', CURRENT_TIMESTAMP)")
        numbers = [str(number) for number in range(1, 451)]
        self.sql("INSERT INTO outbox (event_type, payload) VALUES " + ", ".join(f"('order.a', '{n}')" for n in numbers))

        said = self.adopt(table="outbox")

        self.assertIn("type=event_type,payload=payload,created_at=created_at,sent=published_at", said)
        self.assertCountEqual(self.relay(), numbers)
        self.assertEqual([int(row[0]) for row in self.sql("SELECT payload FROM outbox_events ORDER BY seq")],
                         list(range(1, 451)))
        self.assertEqual(self.sql("SELECT count(*), count(published_at) FROM outbox"), [(451, 451)])
        self.assertEqual(self.relay(), [])
        self.sql(said.splitlines()[-1].strip(" ;"))  # the index that it suggests
        self.assertNotIn("INDEX", self.adopt(table="outbox"))
        self.assertEqual(self.findings(), {})

    def test_a_key_that_may_come_from_blocks_does_not_order_the_rows(self):
        columns = "id bigint PRIMARY KEY, event_type text, aggregate_id text, payload text, sent_at timestamp NULL"
        self.sql(f"CREATE TABLE untimed ({columns})")
        self.assertIn("may come from blocks", self.cli("migrate", "--adopt", "untimed", code=65))

        self.sql(f"CREATE TABLE timed ({columns}, created_at timestamp NULL)")
        for price, key in enumerate((51, 1, 52, 2)):
            self.sql("INSERT INTO timed (id, event_type, aggregate_id, payload, created_at)"
                     f" VALUES ({key}, 'order.priced', '1', '{price}', '2026-01-01 00:00:0{price}')")
        self.adopt("--yes", table="timed")
        self.assertEqual(self.relay(), ["0", "1", "2", "3"])

    def test_an_index_that_finds_the_unsent_rows_but_gives_no_order_is_not_enough(self):
        self.sql(f"""CREATE TABLE app_outbox (id varchar(36) PRIMARY KEY, event_type varchar(99), payload {self.JSON},
                       created_at {self.TIME} NULL, published_at {self.TIME} NULL)""")
        self.sql("CREATE INDEX app_outbox_unsent ON app_outbox (published_at)")
        index = self.adopt().splitlines()[-1].strip(" ;")
        self.assertIn("created_at", index)
        self.sql(index)
        self.assertNotIn("INDEX", self.adopt())

    def test_an_adoption_after_a_release_says_how_to_send_the_rows_in_between(self):
        self.create_outbox()
        self.sql("INSERT INTO app_outbox (event_type, payload, created_at) VALUES ('order.a', '1', '2020-01-01')")
        self.assertNotIn("released", self.adopt("--without-rows"))
        self.cli("migrate", "--release", "app_outbox")
        self.insert(2)
        (concern,) = [line for line in self.adopt(code=65).splitlines() if "was released at" in line]
        self.adopt(*concern.rstrip(".").split(", or ")[1].split())
        self.assertEqual(self.relay(), ["2"])

    def test_a_trigger_leaves_rows_with_a_waiting_status_behind_only_on_request(self):
        self.sql("CREATE TABLE app_outbox (id integer PRIMARY KEY, type text, payload text, status varchar(9))")
        self.sql("INSERT INTO app_outbox VALUES (1, 'order.a', '1', 'done'), (2, 'order.a', '2', 'pending')")
        self.assertIn("--map sent=status,unsent_value=pending,", self.adopt(code=65))
        self.assertIn("will be sent: 0", self.adopt("--without-rows", "--dry-run"))
        self.adopt("--map", "sent=status,unsent_value=pending,sent_value=done")
        self.assertEqual(self.relay(), ["2"])

    def test_declined_rows_wait_for_with_rows_and_ids_are_stable(self):
        self.create_outbox()
        self.insert(1)
        self.assertIn("will not be sent: 1", self.adopt("--without-rows"))
        self.insert(2)
        for repetition in ([], ["--without-rows"]):
            self.assertIn("already", self.adopt(*repetition))
        self.assertEqual(self.relay(), ["2"])
        self.adopt("--with-rows")
        (first,) = self.relay("id")
        self.assertEqual(uuid.UUID(first).version, 8)

        self.sql("UPDATE app_outbox SET published_at = NULL WHERE id = 1")
        self.assertEqual(self.relay("id"), [first])
        self.sql("DELETE FROM outbox_events")
        self.sql("UPDATE app_outbox SET published_at = NULL WHERE id = 1")
        self.assertEqual(self.relay("id"), [first])

    def test_a_row_that_is_no_event_stays_unsent_and_blocks_nothing(self):
        self.create_outbox()
        self.adopt()
        self.sql("INSERT INTO app_outbox (event_type, payload) VALUES (NULL, '1'), ('order.placed', '2')")
        self.assertEqual(self.relay(), ["2"])
        self.assertEqual(self.unsent(), [1])
        self.assertIn("the key 1", self.findings()["adopted_rows_invalid"]["what"])

        self.sql("UPDATE app_outbox SET event_type = 'order.placed'")
        self.adopt("--with-rows")
        self.assertEqual(self.relay(), ["1"])
        self.assertEqual(self.findings(), {})

    def test_columns_are_mapped_and_a_status_marks_rows(self):
        self.sql(f"""CREATE TABLE app_outbox (id varchar(36) PRIMARY KEY, kind text, doc {self.BYTES},
                       aggregate_id integer, headers {self.JSON}, available_at {self.TIME} NULL, state varchar(9))""")
        self.assertRegex(self.adopt(code=65), "--map type=COLUMN.*kind, doc")
        self.assertIn("aggregate_type", self.adopt("--map", "colour=kind", code=65))
        self.assertIn("no column sort", self.adopt("--map", "type=sort", code=65))
        self.assertIn("unsent_value", self.adopt("--map", "type=kind,payload=doc,sent=state", code=65))
        self.adopt("--map", "type=kind,payload=doc", "--map", "sent=state,unsent_value=NEW,sent_value=DONE",
                   "--yes")  # MySQL and MariaDB cannot keep the order of these rows.
        self.sql("INSERT INTO app_outbox VALUES (?, 'order.paid', ?, 7, ?, NULL, 'NEW')",
                 ID.upper(), b"\x00\xff", '{"tenant": "a"}')
        self.sql("""INSERT INTO app_outbox (id, kind, available_at, state)
                    VALUES ('later', 'order.paid', '2037-01-01 00:00:00', 'NEW'),
                           ('off', 'order.paid', NULL, 'FAILED')""")

        (event,) = self.relay(None)

        self.assertLessEqual({"id": ID, "type": "order.paid", "aggregate_type": "app_outbox", "aggregate_id": "7",
                              "content_type": "application/octet-stream", "payload_base64": "AP8="}.items(),
                             event.items())
        self.assertEqual(event["headers"], {"tenant": "a"})
        self.assertCountEqual(self.sql("SELECT state FROM app_outbox"), [("DONE",), ("NEW",), ("FAILED",)])

    def test_a_flag_marks_rows_with_binary_keys(self):
        self.sql(f"""CREATE TABLE app_outbox (id {self.UUID_BYTES} PRIMARY KEY, topic text, body text,
                       processed boolean NOT NULL DEFAULT false)""")
        self.adopt()
        self.sql("INSERT INTO app_outbox (id, topic, body) VALUES (?, 'order.a', '1')", uuid.UUID(ID).bytes)
        self.assertEqual(self.relay("id"), [ID])
        self.assertEqual(self.sql("SELECT count(*) FROM app_outbox WHERE processed"), [(1,)])

    def test_rows_are_deleted_when_that_is_allowed(self):
        self.sql(f"CREATE TABLE app_outbox (id {self.SERIAL} PRIMARY KEY, event_type text, payload text)")
        self.insert("left by the poller")
        self.adopt("--delete-rows")
        self.assertEqual(self.relay(), ["left by the poller"])
        self.start("relay", "--loop")
        for count in (2, 3):  # SQLite gives both rows the key 1.
            self.insert("same")
            eventually(lambda count=count: len(set(self.delivered("id"))) == count)
            self.assertEqual(self.sql("SELECT id FROM app_outbox"), [])

    def test_a_trigger_forwards_rows_that_are_deleted_at_once(self):
        self.sql("""CREATE TABLE app_outbox (id varchar(36) PRIMARY KEY, event_type text, aggregate_id text,
                      payload text)""")
        self.sql("INSERT INTO app_outbox VALUES ('old', 'order.a', '7', '1')")
        self.assertIn("trigger", self.adopt("--with-rows"))
        self.assertIn("already", self.adopt("--with-rows"))
        writer = self.writer()
        for statement in ("BEGIN", f"INSERT INTO app_outbox VALUES ('{ID}', 'order.a', '7', '2')",
                          "DELETE FROM app_outbox", "COMMIT",
                          "BEGIN", "INSERT INTO app_outbox VALUES ('x', 'order.a', NULL, '3')", "ROLLBACK"):
            writer.execute(statement)
        self.assertEqual(self.relay(), ["1", "2"])
        self.assertEqual(self.delivered("id")[1], ID)
        self.assertEqual(self.findings(), {})

        self.assertIn("--release", self.cli("migrate", "--down-to", "0", code=75))
        self.cli("migrate", "--release", "app_outbox")
        self.cli("migrate", "--down-to", "0", "--yes")
        self.sql("INSERT INTO app_outbox VALUES ('y', 'order.a', NULL, '4')")

    def test_a_changed_table_is_reported_and_other_events_still_leave(self):
        self.assertIn("no table app_outbox", self.adopt(code=65))
        self.assertIn("own table", self.adopt(table="outbox_events", code=65))
        self.create_outbox()
        self.assertIn("INSERT INTO", self.adopt("--print"))
        self.assertEqual(self.sql("SELECT * FROM outbox_adoptions"), [])
        self.adopt()
        self.assertIn("--release", self.adopt("--delete-rows", code=65))
        self.sql("ALTER TABLE app_outbox RENAME COLUMN event_type TO kind")
        self.sql("INSERT INTO outbox_events (type, payload) VALUES ('order.a', '1')")

        self.assertIn("no column event_type", self.cli("relay", code=65))

        self.assertEqual(self.delivered("payload"), ["1"])
        self.assertEqual(list(self.findings()), ["adopted_table_changed"])
        self.cli("migrate", "--release", "app_outbox")
        self.assertEqual(self.relay(), [])


class ConcurrentAdoption(Adoption):
    def test_open_transactions_neither_block_the_relay_nor_lose_rows(self):
        self.create_outbox(", aggregate_id varchar(9)")
        self.adopt()
        late, locker = self.writer(), self.writer()
        late.execute("BEGIN")
        self.insert(1, cursor=late)
        self.sql("""INSERT INTO app_outbox (event_type, payload, aggregate_id)
                    VALUES ('order.a', '2', 'a'), ('order.a', '3', 'a'), ('order.a', '4', 'b')""")
        locker.execute("BEGIN")
        locker.execute("SELECT 1 FROM app_outbox WHERE id = 2 FOR UPDATE")
        self.assertEqual(self.relay(), ["4"])
        locker.execute("COMMIT")
        self.assertEqual(self.relay(), ["2", "3"])
        late.execute("COMMIT")
        self.assertEqual(self.relay(), ["1"])


class OnSqlite(Adoption, application.Sqlite):
    def test_a_conflict_clause_neither_drops_nor_replaces_an_event(self):
        self.sql("CREATE TABLE app_outbox (id text PRIMARY KEY, type text, payload text, queue text)")
        self.sql("INSERT INTO app_outbox VALUES ('a', 'order.a', '1', 'q'), ('b', 'order.a', '2', 'q')")
        self.adopt("--map", "filter=queue,filter_value=q", "--with-rows")
        writer = self.writer()
        writer.execute(f"""INSERT OR IGNORE INTO app_outbox VALUES ('{ID}', 'order.a', '3', 'q'),
            ('{ID}', 'order.a', '0', 'q'), ('c', 'order.a', '4', 'q'), ('d', NULL, '0', 'other')""")
        with self.assertRaisesRegex(sqlite3.IntegrityError, "not a valid event"):
            writer.execute("INSERT OR IGNORE INTO app_outbox VALUES ('e', 'order.a', '0', 'q'), ('f', NULL, '0', 'q')")
        with self.assertRaisesRegex(sqlite3.IntegrityError, "already has an event"):
            writer.execute(f"INSERT OR REPLACE INTO app_outbox VALUES ('{ID}', 'order.a', '0', 'q')")
        self.assertEqual(self.sql("SELECT count(*) FROM app_outbox"), [(5,)])
        self.assertCountEqual(self.relay(), "1234")
        self.assertEqual({uuid.UUID(each).version for each in self.delivered("id")}, {7})
        self.assertEqual(self.findings(), {})


class OnPostgres(ConcurrentAdoption, application.Postgres):
    def test_triggers_fire_in_replica_sessions_and_the_doctor_sees_a_disabled_one(self):
        self.sql("""CREATE TABLE debezium (id uuid, aggregatetype text, aggregateid text, type text, payload jsonb);
                    CREATE TABLE "Other" (id serial, type text, payload jsonb)""")
        for table in ("debezium", '"Other"'):
            self.adopt(table=table)
        self.writer().execute("""SET session_replication_role = replica;
            INSERT INTO debezium VALUES (gen_random_uuid(), 'order', '1', 'order.a', '1');
            INSERT INTO "Other" VALUES (1, 'order.a', '2')""")
        self.assertCountEqual(self.relay(), ["1", "2"])

        for change, code in (("DISABLE", "adoption_trigger_disabled"), ("ENABLE", "adoption_skips_replicas")):
            self.sql(f"ALTER TABLE debezium {change} TRIGGER USER")
            self.sql(self.findings()[code]["fix"])
        self.sql('DROP TRIGGER postrider_forward ON "Other"')
        self.assertEqual(list(self.findings()), ["adoption_trigger_missing"])
        self.adopt(table='"Other"')
        self.cli("migrate", "--release", "debezium")
        self.sql("INSERT INTO debezium VALUES (gen_random_uuid(), 'order', '1', 'order.a', '3')")
        self.assertEqual((self.relay(), self.findings()), ([], {}))

    def test_the_doctor_repairs_the_triggers_that_a_restore_has_enabled(self):
        self.sql("CREATE TABLE app_outbox (id serial, event_type text, payload jsonb)")
        self.adopt()
        self.sql("ALTER TABLE app_outbox ENABLE TRIGGER ALL; ALTER TABLE outbox_events ENABLE TRIGGER ALL")
        for finding in self.findings().values():
            self.sql(finding["fix"])
        replica = self.writer()
        replica.execute("SET session_replication_role = replica")
        self.insert(1, cursor=replica)
        self.assertEqual((self.relay(), self.findings()), (["1"], {}))
        self.cli("insert-mode", "direct")
        self.assertEqual(self.findings(), {})

    def test_a_payload_in_a_domain_over_bytea_is_binary(self):
        self.sql("""CREATE DOMAIN bytes AS bytea; CREATE DOMAIN body AS bytes;
                    CREATE TABLE app_outbox (id serial PRIMARY KEY, type text, payload body, sent boolean);
                    CREATE TABLE forwarded (type text, payload body)""")
        for table in ("app_outbox", "forwarded"):
            self.adopt(table=table)
            self.sql(f"INSERT INTO {table} (type, payload) VALUES ('order.a', decode('00ff', 'hex'))")
        self.assertEqual([(each["content_type"], each.get("payload_base64")) for each in self.relay(None)],
                         [("application/octet-stream", "AP8=")] * 2)

    def test_repeating_the_adoption_replaces_a_trigger_that_accepts_dumps(self):
        self.sql("CREATE TABLE app_outbox (id serial, event_type text, payload jsonb)")
        self.adopt()
        ((function,),) = self.sql(
            "SELECT pg_get_functiondef(tgfoid) FROM pg_trigger WHERE tgname = 'postrider_forward'")
        self.writer().execute(function.replace("postrider.import", "other.setting"))
        self.assertEqual(list(self.findings()), ["adoption_trigger_outdated"])
        self.adopt()
        self.assertEqual(self.findings(), {})

    def test_a_table_is_found_in_the_schema_of_the_store(self):
        self.sql('CREATE SCHEMA app; CREATE TABLE app."Outbox" (id serial, type text, payload jsonb)')
        self.adopt("--schema", "app", table="Outbox")
        self.assertEqual(self.sql("SELECT table_name FROM app.outbox_adoptions"), [('app."Outbox"',)])
        self.cli("migrate", "--schema", "app", "--release", "Outbox")
        self.assertEqual(self.sql("SELECT table_name FROM app.outbox_adoptions"), [])

    def test_the_relay_role_needs_only_privileges_on_the_table(self):
        self.create_outbox()
        self.cli("migrate", "--grants")
        self.sql(self.adopt("--print"))
        self.insert(1)
        self.act_as(self.login("relay"))
        self.assertIn("permission denied for table app_outbox", self.cli("relay", code=77))
        self.sql(f"GRANT SELECT, UPDATE ON app_outbox TO {self.name}_relay")
        self.assertEqual(self.relay(), ["1"])


class OnMariadb(ConcurrentAdoption, application.Mariadb):
    pass


class OnMysql(ConcurrentAdoption, application.Mysql):
    pass
