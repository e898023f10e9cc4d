"""What `migrate --adopt` shows and refuses before it acts, and how it reads the columns."""

import datetime
import time

import application
from harness import eventually


def clock_reading(hours):
    """What a clock shows that is so many hours ahead of UTC."""
    reading = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(hours=hours)
    return reading.strftime("%Y-%m-%d %H:%M:%S")


class Preview:
    def test_a_dry_run_shows_the_next_event_and_the_audit_log_has_the_real_one(self):
        self.create_outbox(", aggregate_id varchar(9), headers text")
        self.sql("""INSERT INTO app_outbox (event_type, payload, aggregate_id, headers, published_at) VALUES
                    ('order.old', '0', '7', NULL, CURRENT_TIMESTAMP),
                    ('order.next', '[1]', '7', '{"token": "c4n4ry"}', NULL), ('order.last', '2', '7', NULL, NULL)""")

        shown = self.adopt("--with-rows", "--dry-run")

        self.assertRegex(shown, r"type +order.next\n +aggregate +app_outbox/7\n.*\n +headers +token\n +payload +\[1\]")
        self.assertIn("will be sent: 2", shown)
        self.assertIn("in the order of id", shown)
        self.assertEqual(self.sql("SELECT * FROM outbox_adoptions"), [])
        done = self.adopt("--with-rows", "--reason", "retire the poller")
        self.assertTrue(done.startswith(shown.split("Nothing was changed")[0]), done)
        self.assertIn(self.relay("id")[0], shown)
        self.adopt("--with-rows")  # It changes nothing.
        self.cli("migrate", "--release", "app_outbox")
        self.assertEqual(self.sql("""SELECT action, reason FROM postrider_audit
                                     WHERE object LIKE '%app_outbox' ORDER BY id"""),
                         [("adopt", "retire the poller"), ("release", "")])

    def test_the_advice_takes_no_other_status_for_that_of_new_rows(self):
        self.sql("CREATE TABLE by_status (id integer PRIMARY KEY, type text, payload text, status varchar(9))")
        for key, status, advised in ((1, "SENT", "VALUE"), (2, "FAILED", "VALUE"), (3, "PENDING", "PENDING"),
                                     (4, "NEW", "VALUE")):
            self.sql(f"INSERT INTO by_status VALUES ({key}, 'order.a', '1', '{status}')")
            self.assertIn(f"unsent_value={advised},", self.adopt("--with-rows", table="by_status", code=65))

    def test_rows_that_may_have_been_sent_need_consent(self):
        self.sql("CREATE TABLE by_status (id integer PRIMARY KEY, type text, payload text, status varchar(9))")
        self.sql("INSERT INTO by_status VALUES (1, 'order.a', '1', 'SENT'), (2, 'order.a', '2', 'NEW')")
        refusal = self.adopt("--with-rows", table="by_status", code=65)
        self.assertIn("would be refused", self.adopt("--with-rows", "--dry-run", table="by_status", code=65))
        advice = "sent=status,unsent_value=NEW,sent_value=SENT"
        self.assertIn(advice, refusal)
        self.adopt("--with-rows", "--map", advice, table="by_status")
        self.assertEqual(self.relay(), ["2"])

        self.sql("CREATE TABLE by_flag (id integer PRIMARY KEY, type text, payload text, handled boolean)")
        self.sql("INSERT INTO by_flag VALUES (1, 'order.a', '3', true), (2, 'order.a', '4', false)")
        self.assertIn("--map sent=handled", self.adopt("--with-rows", "--delete-rows", table="by_flag", code=65))
        self.adopt("--with-rows", "--yes", table="by_flag")
        self.assertCountEqual(self.relay(), ["3", "4"])

        for table, more in (("marked", ", published_at timestamp NULL"), ("forwarded", "")):
            self.sql(f"""CREATE TABLE {table} (id integer PRIMARY KEY, type text, payload text,
                           created_at {self.LOCAL_TIME}{more})""")
            self.sql(f"INSERT INTO {table} (id, type, payload, created_at) VALUES (1, 'order.a', '5', ?), "
                     "(2, 'order.a', '6', ?)", clock_reading(-72), clock_reading(0))
            self.assertIn("older than a day", self.adopt("--with-rows", table=table, code=65))
            self.assertIn("will be sent: 1", self.adopt("--with-rows", "--since", "1h", table=table))
            self.assertEqual(self.relay(), ["6"])

    def test_times_mean_the_same_in_every_zone(self):
        now = int(time.time())
        columns = {"seconds": ("bigint", now - 60, now + 3600, []),
                   "millis": ("bigint", (now - 60) * 1000, (now + 3600) * 1000, []),
                   "utc": (self.LOCAL_TIME, clock_reading(-0.1), clock_reading(1), []),
                   "east": (self.LOCAL_TIME, clock_reading(8.9), clock_reading(10), ["--map", "time_zone=+09:00"])}
        writer = self.writer()
        if self.SET_ZONE:
            writer.execute(self.SET_ZONE)
        expected = []
        for name, (kind, due, later, words) in columns.items():
            for table, more in ((f"{name}_m", ", sent boolean"), (f"{name}_t", "")):
                self.sql(f"CREATE TABLE {table} (id integer PRIMARY KEY, type text, payload text, "
                         f"available_at {kind}{more})")
                self.adopt(*words, table=table)
                writer.execute(f"INSERT INTO {table} (id, type, payload, available_at) VALUES "
                               f"(1, 'order.a', 'due {table}', '{due}'), (2, 'order.a', 'later', '{later}')")
                expected.append(f"due {table}")
        self.cli("relay")
        self.assertCountEqual(self.delivered("payload"), expected)
        self.assertIn("Mars", self.adopt("--map", "time_zone=Mars/Olympus", table="utc_m", code=65))

    def test_fields_come_from_constants_and_headers(self):
        words = ["--map", "type=header:kind|const:order.other,aggregate_id=header:order-id",
                 "--map", "aggregate_type=const:urn:it's {schema},headers=meta"]
        for table, more in (("marked", ", sent boolean"), ("forwarded", "")):
            self.sql(f"CREATE TABLE {table} (id {self.SERIAL} PRIMARY KEY, payload text, meta text{more})")
            self.assertIn("const:TEXT", self.adopt(table=table, code=65))
            self.assertIn("headers=COLUMN", self.adopt("--map", "type=header:kind", table=table, code=65))
            self.assertIn("cannot come from", self.adopt("--map", "key=const:1", *words, table=table, code=65))
            self.adopt(*words, table=table)
            self.sql(f"INSERT INTO {table} (payload, meta) VALUES ('1', ?), ('2', NULL)",
                     '{"kind": "order.paid", "order-id": 7}')
            self.assertCountEqual(
                [(each["type"], each.get("aggregate_type"), each.get("aggregate_id")) for each in self.relay(None)],
                [("order.paid", "urn:it's {schema}", "7"), ("order.other", None, None)])
        self.sql("INSERT INTO marked (payload, meta) VALUES ('3', 'no JSON'), ('4', '{}')")
        self.assertEqual(self.relay(), ["4"])
        self.assertEqual(list(self.findings()), ["adopted_rows_invalid"])


class OnServer(Preview):
    def test_the_trigger_makes_writers_of_one_aggregate_wait(self):
        self.sql("CREATE TABLE app_outbox (id varchar(36) PRIMARY KEY, type text, aggregate_id text, payload text)")
        self.adopt()
        first, second = self.writer(), self.writer()
        first.execute("BEGIN")
        first.execute("INSERT INTO app_outbox VALUES ('a', 'order.a', '7', '1')")
        second.execute("INSERT INTO app_outbox VALUES ('b', 'order.a', '8', '2')")
        second.execute(self.SHORT_LOCK_WAIT)
        with self.assertRaisesRegex(Exception, "(?i)lock (wait )?timeout"):
            second.execute("INSERT INTO app_outbox VALUES ('c', 'order.a', '7', '3')")

    def test_an_open_transaction_delays_the_adoption_and_no_writer(self):
        self.sql("CREATE TABLE app_outbox (id integer PRIMARY KEY, type text, payload text)")
        holder = self.writer()
        holder.execute("BEGIN")
        holder.execute("INSERT INTO app_outbox VALUES (1, 'order.a', '1')")
        with (self.folder / "adopt.log").open("w") as log:
            adoption = self.spawn(application.BUILD / "bin/postrider", "migrate", "--adopt", "app_outbox", stderr=log)
        eventually(lambda: "trying again" in (self.folder / "adopt.log").read_text())
        self.sql("INSERT INTO app_outbox VALUES (2, 'order.a', '2')")
        holder.execute("COMMIT")
        self.assertEqual(adoption.wait(application.PATIENCE), 0)
        self.sql("INSERT INTO app_outbox VALUES (3, 'order.a', '3')")
        self.assertEqual(self.relay(), ["3"])


class OnSqlite(Preview, application.Sqlite):
    def test_no_derived_id_is_shown_before_the_store_has_its_identity(self):
        self.cli("migrate", "--down-to", "0", "--even-with-rows")
        self.create_outbox()
        self.sql("INSERT INTO app_outbox (event_type, payload) VALUES ('order.a', '1')")
        self.assertRegex(self.adopt("--with-rows"), "id +a derived one,")
        self.assertEqual(self.relay(), ["1"])


class OnPostgres(OnServer, application.Postgres):
    def test_large_objects_are_read(self):
        for table, columns in (("marked", "payload oid, sent boolean"), ("forwarded", "payload oid"),
                               ("as_text", "payload text, sent boolean")):
            self.sql(f"CREATE TABLE {table} (id serial PRIMARY KEY, type text, {columns})")
            insert = f"INSERT INTO {table} (type, payload) VALUES ('order.a', lo_from_bytea(0, '[1]'))"
            self.sql(insert)
            words = ["--map", "payload=lob:payload"] if table == "as_text" else []
            if words:
                self.assertIn(words[1], self.adopt("--with-rows", table=table, code=65))
            self.adopt("--with-rows", *words, table=table)
            self.sql(insert)
            self.assertEqual(self.relay(), ["[1]", "[1]"])
        self.sql("INSERT INTO marked (type, payload) VALUES ('order.a', 1), ('order.a', lo_from_bytea(0, '[2]'))")
        self.assertEqual(self.relay(), ["[2]"])

    def test_rows_with_one_time_keep_the_order_of_writing(self):
        self.sql("""CREATE TABLE app_outbox (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), type text DEFAULT 'order.a',
                      aggregate_id text DEFAULT '7', payload text, created_at timestamp(0) DEFAULT '2026-01-01',
                      sent boolean)""")
        self.adopt()
        self.sql("INSERT INTO app_outbox (payload) VALUES ('gone'), ('1')")
        self.sql("DELETE FROM app_outbox WHERE payload = 'gone'")
        self.sql("VACUUM (INDEX_CLEANUP ON) app_outbox")  # The next row gets a place before the first.
        self.sql("INSERT INTO app_outbox (payload) VALUES ('2')")
        self.assertEqual(self.relay(), ["1", "2"])

    def test_a_named_zone_and_a_column_that_is_no_time(self):
        self.sql("""CREATE TABLE "Outbox" (id serial PRIMARY KEY, type text, payload text, available_at text,
                      due timestamp, sent_at timestamp)""")
        self.assertIn("cannot be read as a time", self.adopt(table="Outbox", code=65))
        self.adopt("--map", "available_at=due,time_zone=Asia/Tokyo", table="Outbox")
        self.sql("""INSERT INTO "Outbox" (type, payload, due) VALUES ('order.a', '1', ?), ('order.a', '2', ?)""",
                 clock_reading(8.9), clock_reading(10))
        self.assertEqual(self.relay(), ["1"])
        self.assertEqual(self.sql("""SELECT sent_at - due BETWEEN '0' AND '1h' FROM "Outbox" WHERE id = 1"""),
                         [(True,)])


class OnMysqlOrMariadb(OnServer):
    def test_a_timestamp_is_an_instant_in_every_session(self):
        self.sql("CREATE TABLE app_outbox (id serial, type text, payload text, available_at timestamp NULL)")
        self.adopt()
        writer = self.writer()
        for zone, payload, due in (("+09:00", "due", "now() - INTERVAL 1 SECOND"),
                                   ("-05:00", "later", "now() + INTERVAL 1 HOUR")):
            writer.execute(f"SET time_zone = '{zone}'")
            writer.execute(f"INSERT INTO app_outbox VALUES (NULL, 'order.a', '{payload}', {due})")
        self.cli("relay")
        self.assertEqual(self.delivered("payload"), ["due"])

    def test_a_table_without_order_needs_a_counter_and_large_json_is_no_obstacle(self):
        self.sql("""CREATE TABLE app_outbox (id char(36) PRIMARY KEY, type text, aggregate_id text, payload json,
                      created_at timestamp DEFAULT CURRENT_TIMESTAMP, sent_at timestamp NULL, KEY (sent_at))""")
        insert = "INSERT INTO app_outbox (id, type, aggregate_id, payload) VALUES (?, 'order.a', '7', ?)"
        large = '"' + "x" * 400_000 + '"'
        self.sql(insert, "z", large)
        refusal = self.adopt("--with-rows", code=65)
        self.adopt("--with-rows", "--yes")
        self.assertEqual(self.relay(), [large])

        self.cli("migrate", "--release", "app_outbox")
        self.sql(refusal.split("Add a counter first: ")[1].split(".\n")[0])
        self.assertIn("in the order of seq", self.adopt())
        for key, payload in (("c", "1"), ("b", large), ("a", "3")):
            self.sql(insert, key, payload)
        self.assertEqual(self.relay(), ["1", large, "3"])


class OnMariadb(OnMysqlOrMariadb, application.Mariadb):
    pass


class OnMysql(OnMysqlOrMariadb, application.Mysql):
    pass
