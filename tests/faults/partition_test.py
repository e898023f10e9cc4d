"""A relay on a host of its own, with one cable to the database and one to the broker."""

from cluster import STREAMS, Cluster
from hosts import allow_remote_logins, enter_own_network, make_host, unplugged
from own_servers import Redis, eventually

CABLES = {"database": ("10.0.1", "127.0.0.1"), "broker": ("10.0.2", Redis.SECOND_ADDRESS)}


class Partitions(Cluster):
    def setUp(self):
        enter_own_network(self)
        launcher = make_host(self, CABLES)
        super().setUp()
        allow_remote_logins(self.sql)
        self.remote = self.add_node("relay_remote", launcher=launcher,
                                    broker=f"{Redis.SECOND_ADDRESS}:{self.broker.port}")
        self.add_node("worker_1")
        self.warm_up()

    def test_a_relay_cut_off_from_the_database_is_replaced_and_comes_back(self):
        self.write(self.sql, range(20))
        with unplugged("database"):
            standby = self.add_node("relay_standby")
            self.write(self.sql, range(20))
            self.await_delivery()
            eventually(lambda: not self.partitions_of(self.remote))
            # The cut may fall into a transaction, whose locks last as long as its session.
            eventually(lambda: not self.sql.count("pg_locks JOIN pg_stat_activity USING (pid) "
                                                  "WHERE usename = 'relay_remote'"))
        standby.stop()
        self.nodes.remove(standby)
        self.write(self.sql, range(20))
        self.finish()

    def test_a_relay_cut_off_from_the_broker_keeps_the_events_and_still_makes_jobs(self):
        before = len(self.written)
        with unplugged("broker"):
            self.write(self.sql, range(20))
            self.await_delivery(kinds="'job'")
            eventually(lambda: self.remote.logged("route_paused"))
            for stream in STREAMS:
                self.assertEqual(len({one["postrider-id"] for one in self.entries(stream)}), before)
        self.finish()
