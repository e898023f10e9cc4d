"""Adopted tables share a few connections, and a long backlog keeps its order."""

import application
from harness import eventually


class ManyTables:
    TABLES = tuple(f"tenant_{number}" for number in range(12))

    def test_locked_tables_delay_no_other_and_all_share_four_connections(self):
        relay = self.start("relay", "--loop")
        for table in self.TABLES:
            self.sql(f"CREATE TABLE {table} (id {self.SERIAL} PRIMARY KEY, event_type varchar(99), "
                     f"payload {self.JSON}, published_at {self.TIME} NULL)")
        self.sql("INSERT INTO outbox_events (type, payload) VALUES ('order.a', '\"first\"')")
        eventually(self.lines)
        without_tables = self.sql(self.CONNECTIONS)[0][0]
        self.assertEqual(relay.stop(), 0)
        self.adopt(table=self.TABLES[0])
        for table in self.TABLES[1:]:
            self.sql("INSERT INTO outbox_adoptions (table_name, method, mapping) "
                     "SELECT replace(table_name, ?, ?), method, mapping FROM outbox_adoptions WHERE table_name LIKE ?",
                     self.TABLES[0], table, "%" + self.TABLES[0])
        for table in self.TABLES:
            self.sql(f"INSERT INTO {table} (event_type, payload) VALUES ('order.a', '\"{table}\"')")
        locked, free = self.TABLES[:6], self.TABLES[6:]
        locker = self.writer()
        self.lock_tables(locker, locked)

        relay = self.start("relay", "--loop")

        eventually(lambda: len(self.lines()) == 1 + len(free))
        # The locker has one, and the relay's other services open one now and then.
        eventually(lambda: self.sql(self.CONNECTIONS)[0][0] <= without_tables + 1 + 4)
        locker.execute(self.UNLOCK)
        eventually(lambda: len(self.lines()) == 1 + len(self.TABLES))
        self.assertCountEqual(self.delivered("payload")[1:], [f'"{table}"' for table in self.TABLES])
        self.assertNotIn("adopted_table_failed", relay.log.read_text())

    def test_two_relays_keep_the_order_of_a_backlog_behind_a_locked_row(self):
        self.create_outbox(", aggregate_id varchar(9)")
        self.adopt()
        self.sql("INSERT INTO app_outbox (event_type, payload, aggregate_id) VALUES " +
                 ", ".join(f"('other.a', '{n}', '{n % 3}')" for n in range(1500)))
        locker = self.writer()
        locker.execute("BEGIN")
        locker.execute("SELECT 1 FROM app_outbox WHERE id = 601 FOR UPDATE")
        for _ in range(2):
            self.start("relay", "--loop")

        def moved():
            return self.sql("SELECT count(*) FROM outbox_events")[0][0]

        eventually(lambda: moved() == 1200)
        locker.execute("COMMIT")
        eventually(lambda: moved() == 1500)
        for aggregate in range(3):
            payloads = self.sql("SELECT payload FROM outbox_events WHERE aggregate_id = ? ORDER BY seq", str(aggregate))
            self.assertEqual([int(payload) for payload, in payloads], list(range(aggregate, 1500, 3)))


class OnPostgres(ManyTables, application.Postgres):
    CONNECTIONS = "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
    UNLOCK = "COMMIT"

    def lock_tables(self, locker, tables):
        locker.execute("BEGIN")
        locker.execute("LOCK TABLE " + ", ".join(tables))


class WithLockTables(ManyTables):
    CONNECTIONS = "SELECT count(*) FROM information_schema.processlist WHERE db = database()"
    UNLOCK = "UNLOCK TABLES"

    def lock_tables(self, locker, tables):
        locker.execute("LOCK TABLES " + ", ".join(f"{table} WRITE" for table in tables))


class OnMariadb(WithLockTables, application.Mariadb):
    pass


class OnMysql(WithLockTables, application.Mysql):
    pass
