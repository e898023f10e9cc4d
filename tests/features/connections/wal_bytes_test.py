"""What light traffic and a purge write, on a PostgreSQL server that no other test uses."""

import time

import own_servers as servers
from daemons import Daemons, postgres_server
from own_servers import eventually


class Postgres(Daemons):
    @classmethod
    def setUpClass(cls):
        cls.port = cls.enterClassContext(postgres_server())

    def setUp(self):
        super().setUp()
        self.use(self.enterContext(servers.Postgres(self.port)))

    def number(self, query):
        return int(self.sql.run(f"SELECT {query}")[0][0])

    def wal_bytes(self):
        return self.number("pg_current_wal_insert_lsn() - '0/0'")

    def test_light_traffic_is_cheap_and_a_takeover_repeats_nothing(self):
        relay, written = self.start("relay", "--loop"), 0
        eventually(lambda: self.number("count(DISTINCT leased_until) FROM outbox_partitions") == 2, 0.1)
        for _ in range(5):  # A stalled relay renews all its rows for a while.
            before, began = self.wal_bytes(), time.monotonic()
            for number in range(24):
                time.sleep(max(began + number / 8 - time.monotonic(), 0))
                self.write(written)
                written += 1
            if (each := (self.wal_bytes() - before) / 24) < 2000:
                break
        self.assertLess(each, 2000)

        eventually(lambda: not self.sql.count("outbox_unrouted"))
        relay.kill()
        successor = self.start("relay", "--loop")
        for last in (written, written + 1):
            self.write(last)
            self.assert_all_arrive_in_order(last + 1)
        successor.terminate()
        successor.wait()
        self.assertEqual(len(self.delivered()), written + 2)
        self.assertEqual(self.number("min(position) FROM outbox_partitions"), written + 2)

    def test_a_purge_neither_locks_nor_looks_up_each_event(self):
        def lookups_after(deleted):
            statistics = "FROM pg_stat_user_tables WHERE relname = 'outbox_routed_ranges'"
            eventually(lambda: self.number(f"n_tup_del {statistics}") >= deleted, 0.1)
            return self.number(f"idx_scan {statistics}")

        events, length = 6000, 30  # Some ranges reach over the end of a slice.
        self.sql.run(f"""INSERT INTO outbox_events (type) SELECT 'order.paid' FROM generate_series(1, {events});
                         INSERT INTO outbox_routed_ranges SELECT n, n + {length - 1}, now() - interval '1 year'
                         FROM generate_series(1, {events}, {length}) AS n""")
        before = self.wal_bytes()
        self.cli("purge", "--events")
        self.assertLess((self.wal_bytes() - before) / events, 80)
        self.assertLess(lookups_after(events // length), events / 10)
        self.assertEqual((self.sql.count("outbox_events"), self.sql.count("outbox_routed_ranges")), (0, 0))
