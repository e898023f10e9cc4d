"""Events as ORMs and their drivers write them."""

import uuid

import application
import psycopg2

ID = "0190abcd-0000-7000-8000-000000000001"


class Orm:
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


class WriterRole:
    def least_writer(self):
        self.cli("migrate", "--grants")
        return self.connect(self.login("writer"))

    def test_the_writer_role_reads_generated_values_but_no_payload(self):
        writer = self.least_writer()
        writer.execute("""INSERT INTO outbox_events (type, payload, created_at)
                          VALUES ('order.a', '1', CURRENT_TIMESTAMP) RETURNING id, seq, created_at, content_type""")
        (event_id, *_) = writer.fetchone()
        writer.execute(self.REPEAT.format(event_id))
        self.assertEqual(self.relay("id"), [event_id])
        self.assertFalse(self.may(writer, "SELECT payload FROM outbox_events"))


class OnSqlite(Orm, application.Sqlite):
    def test_times_are_read_as_drivers_spell_them(self):
        spellings = ["2026-01-02 03:04:05.250000", "2026-01-02T03:04:05.250Z", "2026-01-02 05:04:05.25+02:00",
                     1767323045250, 1767323045250.0, 1767323045.25]
        for spelling in spellings:
            self.sql("INSERT INTO outbox_events (type, created_at, available_at) VALUES ('order.a', ?1, ?1)", spelling)
        self.assertEqual(self.sql("""SELECT created_at, strftime('%Y-%m-%d %H:%M:%f', available_at)
                                     FROM outbox_events"""),
                         [("2026-01-02T03:04:05.250000Z", "2026-01-02 03:04:05.250")] * len(spellings))


class OnPostgres(Orm, WriterRole, application.Postgres):
    REPEAT = "INSERT INTO outbox_events (id, type) VALUES ('{}', 'order.a') ON CONFLICT (id) DO NOTHING"

    def test_json_bound_as_bytes_is_never_delivered_as_hexadecimal_text(self):
        try:
            self.sql("INSERT INTO outbox_events (type, payload) VALUES ('order.a', ?)", b'{"a":1}')
        except psycopg2.Error as error:
            self.assertIn("bytes", str(error))
        else:
            self.assertEqual(self.relay(), ['{"a":1}'])


class OnMariadb(Orm, WriterRole, application.Mariadb):
    REPEAT = "INSERT IGNORE INTO outbox_events (id, type) VALUES ('{}', 'order.a')"


class OnMysql(Orm, application.Mysql):
    pass
