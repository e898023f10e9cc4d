"""Events as ORMs and their drivers write them."""

import uuid

import application
import pymysql

ID = "0190abcd-0000-7000-8000-000000000001"


class BoundBytes:
    def test_json_may_be_bound_as_bytes(self):
        self.sql("INSERT INTO outbox_events (type, payload) VALUES ('order.a', ?)", '{"é":1}'.encode())
        self.assertEqual(self.relay(), ['{"é":1}'])


class Orm(BoundBytes):
    def test_null_means_the_default(self):
        self.sql("""INSERT INTO outbox_events (id, type, payload, content_type, created_at, headers)
                    VALUES (NULL, 'order.a', '1', NULL, NULL, NULL), (NULL, 'order.a', '2', NULL, NULL, NULL)""")
        events = self.relay(None)
        self.assertEqual([each["content_type"] for each in events], ["application/json"] * 2)
        self.assertEqual(len({uuid.UUID(each["id"]) for each in events}), 2)

    def test_an_id_may_be_in_upper_case_or_lack_hyphens(self):
        for spelling in (ID.upper(), uuid.UUID(int=2).hex):
            self.sql("INSERT INTO outbox_events (id, type) VALUES (?, 'order.a')", spelling)
        self.assertCountEqual(self.relay("id"), [ID, str(uuid.UUID(int=2))])


class OnSqlite(Orm, application.Sqlite):
    def test_times_are_read_as_drivers_spell_them(self):
        spellings = ["2026-01-02 03:04:05.250000", "2026-01-02T03:04:05.250Z", "2026-01-02 05:04:05.25+02:00",
                     1767323045250, 1767323045250.0, 1767323045.25]
        for spelling in spellings:
            self.sql("INSERT INTO outbox_events (type, created_at, available_at) VALUES ('order.a', ?1, ?1)", spelling)
        self.assertEqual(self.sql("""SELECT created_at, strftime('%Y-%m-%d %H:%M:%f', available_at)
                                     FROM outbox_events"""),
                         [("2026-01-02T03:04:05.250000Z", "2026-01-02 03:04:05.250")] * len(spellings))


class OnPostgres(Orm, application.Postgres):
    def test_the_writer_role_reads_generated_values_but_no_payload(self):
        self.cli("migrate", "--grants")
        writer = self.connect(self.login("writer"))
        writer.execute("""INSERT INTO outbox_events (type, payload, created_at)
                          VALUES ('order.a', '1', NULL) RETURNING id, seq, created_at, content_type""")
        (event_id, *_) = writer.fetchone()
        writer.execute("INSERT INTO outbox_events (id, type) VALUES (%s, 'order.a') ON CONFLICT (id) DO NOTHING",
                       [event_id])
        self.assertEqual(self.relay("id"), [event_id])
        self.assertFalse(self.may(writer, "SELECT payload FROM outbox_events"))


class OnMariadb(Orm, application.Mariadb):
    def test_the_writer_role_may_repeat_an_event(self):
        self.cli("migrate", "--grants")
        writer = self.connect(self.login("writer"))
        for _ in range(2):
            writer.execute("INSERT IGNORE INTO outbox_events (id, type, created_at) VALUES (%s, 'order.a', NULL)", [ID])
        self.assertEqual(self.relay("id"), [ID])


class OnMysql(BoundBytes, application.Mysql):
    def test_null_is_refused_with_the_name_of_the_column(self):
        """MySQL has no trigger that could replace it."""
        with self.assertRaisesRegex(pymysql.Error, "content_type"):
            self.sql("INSERT INTO outbox_events (type, content_type) VALUES ('order.a', NULL)")
