"""The outbox tables of frameworks are recognized.

No framework runs here; modulith_test.py runs one. The tables have the columns of those that Spring Modulith 2.1,
Eventuate 0.19, watermill-sql 4.1, Symfony Messenger 5.4 and Prisma's schema engine create. MassTransit's and CAP's
follow their published sources.
"""

import json
import re

import application

ID = "0190abcd-0000-7000-8000-000000000001"


class Frameworks:
    EVENTS = ""

    def ddl(self, statement, *values):
        return self.sql(statement.replace('"', self.QUOTE), *values)

    def expect(self, **fields):
        (event,) = self.relay(None)
        event["payload"] = json.loads(event["payload"])
        self.assertEqual({name: event.get(name) for name in fields}, fields)

    def test_each_table_is_adopted_without_naming_its_columns(self):
        for check in (self.spring_modulith, self.masstransit, self.cap, self.prisma, self.symfony, self.watermill,
                      self.watermill_queue, self.eventuate):
            with self.subTest(check.__name__):
                check()

    def create_publications(self):
        self.ddl(f"""CREATE TABLE event_publication (id {self.UUID} PRIMARY KEY, listener_id varchar(512) NOT NULL,
                       event_type varchar(512) NOT NULL, serialized_event text NOT NULL,
                       publication_date {self.TIME} NOT NULL DEFAULT CURRENT_TIMESTAMP,
                       completion_date {self.TIME} NULL, status varchar(20), completion_attempts integer,
                       last_resubmission_date {self.TIME} NULL)""")

    def publish(self, number, listener, event="Placed"):
        self.sql("""INSERT INTO event_publication (id, listener_id, event_type, serialized_event, status)
                    VALUES (?, ?, ?, '[1]', 'PUBLISHED')""", ID[:-1] + str(number), listener, event)

    def spring_modulith(self):
        self.create_publications()
        self.publish(0, "export")
        self.sql("UPDATE event_publication SET completion_date = CURRENT_TIMESTAMP")
        self.publish(1, "export")
        self.publish(2, "mail")
        self.assertIn("filter=" if self.JSON == "text" else "once for each listener",
                      self.adopt("--with-rows", table="event_publication", code=65))
        self.adopt("--with-rows", "--map", "filter=listener_id,filter_value=export", table="event_publication")
        self.expect(id=ID, type="Placed", payload=[1])
        self.assertEqual(self.sql("SELECT count(completion_date) FROM event_publication"), [(1,)])

    def test_an_adoption_that_can_miss_publications_needs_consent(self):
        self.create_publications()
        for words in (["--delete-rows"], ["--map", "sent=completion_date"]):
            self.assertIn("the relay misses", self.adopt(*words, table="event_publication", code=65))
        self.assertIn("needs a trigger", self.adopt("--delete-rows", "--map", "listener=listener_id",
                                                    table="event_publication", code=65))
        self.publish(1, "export")
        self.publish(2, "book", "Paid")
        self.assertIn("not be sent: Paid.", self.adopt("--map", "filter=listener_id,filter_value=export",
                                                       table="event_publication", code=65))

        self.adopt("--with-rows", "--map", "sent=completion_date", "--yes", table="event_publication")
        self.assertEqual(len(self.relay()), 2)
        self.publish(3, "export")
        self.sql("UPDATE event_publication SET completion_date = CURRENT_TIMESTAMP")
        fix = self.findings()["adoption_may_miss_rows"]["fix"]
        for command in re.findall(r"`postrider ([^`]*)`", fix):
            self.cli(*command.replace("TIME", "1h --yes").split())
        self.assertEqual((self.relay("id"), self.findings()), ([ID[:-1] + "3"], {}))

    def masstransit(self):
        self.ddl(f"""CREATE TABLE "OutboxMessage" ("SequenceNumber" {self.SERIAL} PRIMARY KEY,
                       "EnqueueTime" {self.TIME} NULL, "SentTime" {self.TIME} NOT NULL DEFAULT CURRENT_TIMESTAMP,
                       "Headers" text, "Properties" text, "OutboxId" {self.UUID}, "MessageId" {self.UUID} NOT NULL,
                       "ContentType" varchar(256) NOT NULL, "MessageType" text NOT NULL, "Body" text NOT NULL,
                       "DestinationAddress" varchar(256), "ExpirationTime" {self.TIME} NULL)""")
        self.assertIn("MassTransit", self.adopt(table="OutboxMessage"))
        own_id, content_type = ID.replace("1", "3"), "application/vnd.masstransit+json"
        self.ddl("""INSERT INTO "OutboxMessage" ("MessageId", "ContentType", "MessageType", "Body")
                    VALUES (?, ?, ?, '[2]')""",
                 own_id, content_type, "urn:message:Shop:OrderPlaced" + ";urn:message:Shop:IEvent" * 20)
        self.expect(id=own_id, type="urn:message:Shop:OrderPlaced", content_type=content_type, payload=[2])

    def cap(self):
        self.ddl(f"""CREATE TABLE published ("Id" bigint PRIMARY KEY, "Version" varchar(20) NOT NULL,
                       "Name" varchar(200) NOT NULL, "Content" text, "Retries" integer NOT NULL,
                       "Added" {self.LOCAL_TIME} NOT NULL, "ExpiresAt" {self.LOCAL_TIME},
                       "StatusName" varchar(50) NOT NULL)""")
        content = json.dumps({"Headers": {"cap-callback-name": None, "cap-msg-id": "2"}, "Value": {"total": 3}})
        for number, status in ((1, "Succeeded"), (2, "Scheduled")):
            self.sql("INSERT INTO published VALUES (?, 'v1', 'order.placed', ?, 0, CURRENT_TIMESTAMP, NULL, ?)",
                     6757258586250821630 + number, content, status)
        self.assertIn("the relay misses", self.adopt("--with-rows", table="published", code=65))
        self.adopt("--with-rows", "--yes", table="published")
        self.expect(type="order.placed", payload={"total": 3}, headers={"cap-msg-id": "2"})
        self.assertEqual(self.ddl('SELECT DISTINCT "StatusName" FROM published'), [("Succeeded",)])

    def prisma(self):
        self.ddl(f"""CREATE TABLE "OutboxEvent" ("id" varchar(191) NOT NULL PRIMARY KEY,
                       "eventType" varchar(191) NOT NULL, "payload" {self.JSON} NOT NULL,
                       "createdAt" {self.LOCAL_TIME} NOT NULL DEFAULT CURRENT_TIMESTAMP,
                       "processedAt" {self.LOCAL_TIME})""")
        self.adopt(table="OutboxEvent")
        self.ddl("""INSERT INTO "OutboxEvent" (id, "eventType", payload) VALUES ('cm5x0', 'order.placed', '[4]')""")
        self.expect(type="order.placed", payload=[4])

    def symfony(self):
        self.ddl(f"""CREATE TABLE messenger_messages (id {self.SERIAL} PRIMARY KEY, body text NOT NULL,
                       headers text NOT NULL, queue_name varchar(190) NOT NULL, created_at {self.LOCAL_TIME} NOT NULL,
                       available_at {self.LOCAL_TIME} NOT NULL, delivered_at {self.LOCAL_TIME})""")
        self.adopt(table="messenger_messages")
        for headers, expected in (('{"type": "App\\\\OrderPlaced"}', "App\\OrderPlaced"), ("[]", "events")):
            self.sql("""INSERT INTO messenger_messages (body, headers, queue_name, created_at, available_at)
                        VALUES ('[5]', ?, 'events', '2026-01-01 00:00:00', '2026-01-01 00:00:00')""", headers)
            self.expect(type=expected, payload=[5])

    def watermill(self):
        key = ('"offset" bigserial, transaction_id xid8 DEFAULT pg_current_xact_id(), '
               'PRIMARY KEY (transaction_id, "offset")' if self.JSON == "jsonb"
               else f'"offset" {self.SERIAL} PRIMARY KEY')
        self.ddl(f"""CREATE TABLE watermill_orders ("uuid" varchar(36) NOT NULL,
                       created_at timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP, payload json, metadata json, {key})""")
        insert = "INSERT INTO watermill_orders (uuid, payload, metadata) VALUES (?, '[6]', ?)"
        self.sql(insert, ID.replace("1", "4"), '{"name": "OrderPlaced"}')
        self.adopt("--with-rows", table="watermill_orders")
        self.expect(id=ID.replace("1", "4"), type="OrderPlaced", payload=[6])
        self.sql(insert, ID.replace("1", "5"), "{}")
        self.expect(type="orders", payload=[6])

    def watermill_queue(self):
        self.ddl(f"""CREATE TABLE watermill_jobs ("offset" {self.SERIAL} PRIMARY KEY, "uuid" varchar(36) NOT NULL,
                       payload json, metadata json, acked boolean NOT NULL DEFAULT false,
                       created_at {self.TIME} NOT NULL DEFAULT CURRENT_TIMESTAMP)""")
        self.adopt(table="watermill_jobs")
        self.sql("INSERT INTO watermill_jobs (uuid, payload, metadata) VALUES (?, '[8]', '{}')", ID.replace("1", "6"))
        self.expect(type="jobs", payload=[8])
        self.assertEqual(self.sql("SELECT count(*) FROM watermill_jobs WHERE acked"), [(1,)])

    def eventuate(self):
        self.ddl("""CREATE TABLE message (id varchar(255) PRIMARY KEY, destination text NOT NULL, headers text NOT NULL,
                      payload text NOT NULL, published smallint DEFAULT 0, message_partition smallint,
                      creation_time bigint)""")
        self.adopt(table="message")
        headers = {"PARTITION_ID": "7", "event-aggregate-type": "shop.Order", "event-type": "shop.OrderPlaced"}
        self.sql("INSERT INTO message VALUES ('00000183c7c93c05-f2d3907995f30000', 'shop.Order', ?, '[7]', 0, NULL, ?)",
                 json.dumps(headers), 1_700_000_000_000)
        self.expect(type="shop.OrderPlaced", aggregate_type="shop.Order", aggregate_id="7", payload=[7])


class OnSqlite(Frameworks, application.Sqlite):
    QUOTE, UUID = '"', "text"


class OnPostgres(Frameworks, application.Postgres):
    QUOTE, UUID = '"', "uuid"


class OnMariadb(Frameworks, application.Mariadb):
    QUOTE, UUID = "`", "char(36)"


class OnMysql(Frameworks, application.Mysql):
    QUOTE, UUID = "`", "char(36)"
