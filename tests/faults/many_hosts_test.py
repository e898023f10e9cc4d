"""Three relays that share an outbox, and a broker of three nodes, on six hosts of which two are lost."""

import collections
import itertools

from broker_clusters import KafkaCluster, NatsCluster
from cluster import RETRIES, Node
from hosts import allow_remote_logins, enter_own_network, make_host, unplug
from own_servers import Postgres, ProgramTest, database_server, eventually, keep_log

AGGREGATES = 50
# As in the middle of a change from one mark to the other.
MARKS = {"relay_a": "cursor", "relay_b": "cursor", "relay_c": "row"}


def configuration(store, mark, route):
    return f"""
        store = "{store}"
        admin.listen = "off"
        [relay]
        share = true
        mark = "{mark}"
        batch = 20
        sleep = "20ms"
        lease_time = "3s"
        lease_renewal = "300ms"
        probe_max = "500ms"
        [[routes]]
        name = "orders"
        timeout = "3s"
        {RETRIES}
        {route}
        """


def by_aggregate(payloads):
    lanes = collections.defaultdict(list)
    for payload in payloads:
        lanes[payload.split()[0]].append(payload)
    return lanes


class ManyHosts(ProgramTest):
    def setUp(self):
        enter_own_network(self)
        super().setUp()
        self.database = self.enterContext(Postgres(self.enterContext(database_server("postgres"))))
        self.sql = self.enterContext(self.database.session())
        self.networks = (f"10.0.{number}" for number in itertools.count(10))
        allow_remote_logins(self.sql)
        self.configure(f'store = "{self.database.url()}"')
        self.cli("migrate")

    def add_relay(self, name, route):
        (self.folder / f"{name}.toml").write_text(
            configuration(self.database.url(), MARKS[name], route))
        relay = Node(self.folder, name, make_host(self, {name: (next(self.networks), "default")}))
        self.addCleanup(lambda: keep_log(self, relay.log.read_text()))
        self.addCleanup(relay.kill)
        relay.start()
        return relay

    def write(self, events):
        self.sql.run(f"""INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload)
                         SELECT 'order', n % {AGGREGATES}, 'order.changed',
                                n % {AGGREGATES} || ' ' || gen_random_uuid()
                         FROM generate_series(1, {events}) AS n""")

    def await_shares(self, *shares):
        eventually(lambda: [(share,) for share in shares] == self.sql.run(
            "SELECT count(*) FROM outbox_partitions GROUP BY owner "
            "HAVING max(leased_until) > now() ORDER BY 1"), interval=0.1)

    def await_delivery(self):
        eventually(lambda: not self.sql.count("outbox_unrouted")
                   and not self.sql.count("outbox_deliveries WHERE status <> 'completed'"),
                   interval=0.1)

    def start_a_burst(self):
        """Returns when relays are in the middle of it."""
        self.write(1000)
        eventually(lambda: self.sql.count("outbox_unrouted") < 1000, interval=0.001)

    def lose_two_hosts(self, brokers):
        lost, *others = [self.add_relay(name, brokers.route()) for name in MARKS]
        self.await_shares(21, 21, 22)
        self.write(100)
        self.await_delivery()

        leader = eventually(brokers.leader, interval=0.3)
        self.start_a_burst()
        brokers.lose(leader)
        unplug(lost.name)
        lost.kill()
        self.write(200)

        self.await_shares(32, 32)
        self.await_delivery()
        for relay in others:
            relay.stop()
        written = [row[0] for row in self.sql.run("SELECT payload FROM outbox_events ORDER BY seq")]
        first_occurrences = dict.fromkeys(brokers.payloads())
        self.assertEqual(by_aggregate(first_occurrences), by_aggregate(written))
        self.cli("verify")


class OnNats(ManyHosts):
    def test_nothing_is_lost_and_order_is_kept(self):
        self.lose_two_hosts(NatsCluster(self))


class OnKafka(ManyHosts):
    def test_nothing_is_lost_and_order_is_kept(self):
        self.lose_two_hosts(KafkaCluster(self))
