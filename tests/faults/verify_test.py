"""`postrider verify` on a healthy database and on damaged ones. All stores share the golden files."""

import json
import uuid

from own_servers import SOURCE, Mariadb, Postgres, ProgramTest, Sqlite, database_server

ROUTE = """
    [relay]
    lease_time = "2m"
    store_timeout = "1m"
    [[routes]]
    name = "orders"
    events = ["order.*"]
    to = "file:events.jsonl"
    record = "all"
"""


def insert(*types, order=1):
    rows = ", ".join(f"('order', '{order}', '{name}', '{{}}')" for name in types)
    return f"INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) VALUES {rows}"


class OnAnyStore:
    """Events 1 to 3 are delivered, 4 is held, and 5 has not been read."""

    TIME = "'{}-01-01 00:00:00'"
    NOT_CURRENT = "FALSE"
    MARK_AHEAD, BAD_MARK = "mark = '9000'", "mark = 'garbage'"
    CLEAR_MARKS = "UPDATE outbox_partitions SET mark = '';"

    def setUp(self):
        super().setUp()
        self.database = self.make_database()
        self.configure(f'store = "{self.database.url()}"\n{ROUTE}')
        self.cli("migrate")
        self.sql = self.enterContext(self.database.session())
        self.sql.run(insert("order.placed", "order.paid", "order.sent", "unheard.of"))
        self.cli("relay", "--drain")
        self.sql.run(insert("order.returned"))

    def expect(self, code, *damage):
        for statement in [*self.REMOVE_GUARDS, *damage]:
            self.sql.run(statement)
        self.assert_golden(f"verify_{code}.txt", self.cli("verify", code=1))
        found = json.loads(self.cli("verify", "--format", "json", code=1))["violations"]
        self.assertEqual([violation["code"] for violation in found], [code])

    def year(self, number):
        return self.TIME.format(number)

    @staticmethod
    def event(seq, change):
        return f"UPDATE outbox_events SET {change} WHERE seq = {seq}"

    @staticmethod
    def delivery(seq, change):
        return f"UPDATE outbox_deliveries SET {change} WHERE event_seq = {seq}"

    @staticmethod
    def partition(change):
        return f"UPDATE outbox_partitions AS p SET {change} WHERE p.partition = 0"

    def test_healthy_beside_an_open_transaction(self):
        self.sql.run("BEGIN")
        self.sql.run("UPDATE outbox_partitions SET generation = generation + 1")
        self.assert_golden("verify_healthy.txt", self.cli("verify"))
        self.assert_golden("verify_healthy.json", self.cli("verify", "--format", "json"))

    def test_event_passed_over(self):
        self.expect("event_passed_over", self.event(2, "routed_at = NULL"),
                    "DELETE FROM outbox_deliveries WHERE event_seq = 2")
        self.assert_golden("verify_damaged.json", self.cli("verify", "--format", "json", code=1))
        self.assertEqual(self.cli("verify", "--save", "saved.jsonl", code=1),
                         self.cli("verify", "--history", "saved.jsonl", "--offline", code=1))

        self.assertIn(self.CLEAR_MARKS, (SOURCE / "docs/operate/doctor.md").read_text())
        self.sql.run(self.CLEAR_MARKS)
        self.cli("relay", "--drain")
        self.cli("verify")

    def test_position_ahead(self):
        self.expect("position_ahead", self.partition(self.MARK_AHEAD),
                    "DELETE FROM outbox_events WHERE seq = 5")

    def test_mark_unreadable(self):
        self.expect("mark_unreadable", self.partition(self.BAD_MARK))

    def test_partition_missing(self):
        self.expect("partition_missing",
                    "DELETE FROM outbox_partitions WHERE outbox_partitions.partition = 0")

    def test_lease_far_ahead(self):
        self.expect("lease_far_ahead",
                    self.partition(f"owner = 'relay', leased_until = {self.year(2200)}"))

    def test_held_but_routed(self):
        self.expect("held_but_routed", self.event(4, "routed_at = created_at"))

    def test_delivery_before_routing(self):
        fifth = "event_seq = 5, event_id = (SELECT id FROM outbox_events WHERE seq = 5)"
        self.expect("delivery_before_routing", self.delivery(3, fifth))

    def test_delivery_without_event(self):
        self.expect("delivery_without_event", "DELETE FROM outbox_events WHERE seq = 2",
                    self.delivery(3, "event_seq = 70"))

    def test_wrong_event(self):
        self.expect("wrong_event", self.delivery(2, f"event_id = '{uuid.UUID(int=7)}'"))

    def test_too_many_attempts(self):
        self.expect("too_many_attempts", self.delivery(1, "attempts = 6"),
                    self.delivery(2, "attempts = 7"))

    def test_attempt_after_end(self):
        self.expect("attempt_after_end", self.delivery(2, f"dispatched_at = {self.year(2200)}"))

    def test_generations_broken(self):
        self.expect("generations_broken",
                    self.delivery(3, f"status = 'failed', current = {self.NOT_CURRENT}"))

    def test_head_overtaken(self):
        self.expect("head_overtaken",
                    self.event(1, f"routed_at = {self.year(2001)}"),
                    self.delivery(1, "status = 'failed'"),
                    self.delivery(2, f"dispatched_at = NULL, finished_at = {self.year(2002)}"))

    def test_lock_without_saga(self):
        self.expect("lock_without_saga", "INSERT INTO saga_locks (resource, instance_id, since) "
                                         f"VALUES ('order/1', 's-1', {self.year(2001)})")

    def test_every_page_is_read_and_examples_are_bounded(self):
        self.sql.run(insert(*["order.placed"] * 4100))
        self.sql.run(f"UPDATE outbox_partitions SET {self.MARK_AHEAD}")
        found = json.loads(self.cli("verify", "--format", "json", code=1))["violations"][0]
        self.assertEqual((found["code"], found["count"], len(found["examples"])),
                         ("event_passed_over", 4101, 20))


class OnAnyServer(OnAnyStore):
    @classmethod
    def setUpClass(cls):
        cls.port = cls.enterClassContext(database_server(cls.DATABASE.__name__.lower()))

    def make_database(self):
        return self.enterContext(self.DATABASE(self.port))

    def test_wrong_slot(self):
        self.expect("wrong_slot", self.event(2, "slot = 7"))

    def test_a_late_commit_below_the_position_is_not_lost(self):
        with self.database.session() as slow:
            slow.run("BEGIN")
            slow.run(insert("order.placed", order=2))
            self.sql.run(insert("order.placed", order=3))
            self.cli("relay", "--drain")
            slow.run("COMMIT")
        self.cli("verify")
        self.sql.run(f"UPDATE outbox_partitions SET {self.FORGET_LATE_COMMITS}")
        self.assertIn("event 6 is not routed", self.cli("verify", code=1))

    def test_select_on_a_few_tables_is_enough_and_the_rest_is_named(self):
        self.sql.run(f"CREATE USER {self.AUDITOR}")
        for table in self.AUDITED:
            self.sql.run(f"GRANT SELECT ON outbox_{table} TO {self.AUDITOR}")
        self.assert_golden("verify_few_rights.txt",
                           self.cli("verify", "--store", self.database.url("auditor")))
        self.sql.run(self.DROP_AUDITOR)


class OnSqlite(OnAnyStore, ProgramTest):
    TIME = "'{}-01-01T00:00:00.000000Z'"
    REMOVE_GUARDS = ["PRAGMA ignore_check_constraints = ON",
                     "DROP TRIGGER outbox_events_are_routed_once",
                     "DROP TRIGGER outbox_deliveries_final_stays_final"]

    def make_database(self):
        return Sqlite(self.folder / "app.db")

    def test_a_database_without_our_tables_is_an_error(self):
        self.assertIn("migrate", self.cli("verify", "--prefix", "other_", code=78))


class OnPostgres(OnAnyServer, ProgramTest):
    DATABASE = Postgres
    TIME = "'{}-01-01T00:00:00Z'"
    FORGET_LATE_COMMITS = "in_flight = '0|'"
    MARK_AHEAD, BAD_MARK = f"position = 9000, {FORGET_LATE_COMMITS}", "in_flight = 'garbage'"
    CLEAR_MARKS = ("UPDATE outbox_partitions "
                   "SET position = NULL, in_flight = NULL, server_identity = NULL;")
    AUDITED = ["events", "deliveries", "partitions", "routed_ranges"]
    AUDITOR, DROP_AUDITOR = "auditor", "DROP OWNED BY auditor; DROP USER auditor"
    REMOVE_GUARDS = ["SET session_replication_role = replica"]


class OnMariadb(OnAnyServer, ProgramTest):
    DATABASE = Mariadb
    NOT_CURRENT = "NULL"
    FORGET_LATE_COMMITS = "mark = substring_index(mark, ';', 1)"
    AUDITED = ["events", "deliveries", "partitions"]
    AUDITOR, DROP_AUDITOR = "auditor@'127.0.0.1'", "DROP USER auditor@'127.0.0.1'"
    REMOVE_GUARDS = ["SET foreign_key_checks = 0, check_constraint_checks = 0",
                     "DROP TRIGGER outbox_events_before_update",
                     "DROP TRIGGER outbox_deliveries_before_update"]
