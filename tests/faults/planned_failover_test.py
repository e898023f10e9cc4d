"""An operator moves a broker's leader while events flow. No event that was confirmed may be missing.

Each test has its own network namespace, so its servers can use their usual ports.
"""

import contextlib
import itertools
import json
import os
import subprocess
import threading

import pika
import redis

from broker_clusters import NODES, KafkaCluster, NatsCluster
from cluster import Node
from hosts import enter_own_network
from own_servers import PATIENCE, ProgramTest, Sqlite, eventually, keep_log, need, running


class PlannedFailover(ProgramTest):
    def setUp(self):
        enter_own_network(self)
        super().setUp()
        self.database = Sqlite(self.folder / "shop.db")
        self.sql = self.enterContext(self.database.session())

    def write(self, stop):
        with self.database.session() as sql:
            for first in itertools.count(step=5):
                rows = ", ".join(f"('order', '{number % 20}', 'order.changed', '{number}')"
                                 for number in range(first, first + 5))
                sql.run(f"INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) VALUES {rows}")
                if stop.wait(0.02):
                    return

    def await_confirmations(self):
        """Waits until 200 events have been confirmed that were not written yet."""
        wanted = self.sql.count("outbox_events") + 200
        eventually(lambda: self.sql.count("outbox_events") - self.waiting() >= wanted, interval=0.1)

    def waiting(self):
        return (self.sql.count("outbox_events WHERE routed_at IS NULL")
                + self.sql.count("outbox_deliveries WHERE status <> 'completed'"))

    def expect_no_loss(self, route, fail_over, payloads):
        """The route has default settings. Events are written before, during and after `fail_over`."""
        self.configure(f'store = "{self.database.url()}"\nadmin.listen = "off"\nrelay.probe_max = "1s"\n'
                       f'[[routes]]\nname = "orders"\n{route}\n')
        (self.folder / "relay.toml").symlink_to("postrider.toml")
        self.cli("migrate")
        relay = Node(self.folder, "relay", [])
        self.addCleanup(lambda: keep_log(self, relay.log.read_text()))
        self.addCleanup(relay.kill)
        relay.start()
        stop = threading.Event()
        writer = threading.Thread(target=self.write, args=[stop])
        writer.start()
        try:
            self.await_confirmations()
            fail_over()
            self.await_confirmations()
        finally:
            stop.set()
            writer.join()
        eventually(lambda: not self.waiting(), interval=0.2)
        written = {str(number) for number in range(self.sql.count("outbox_events"))}
        lost = written - set(payloads())
        self.assertEqual(len(lost), 0, f"of {len(written)} events")


class OnSentinel(PlannedFailover):
    SERVERS, SENTINELS = (6381, 6382, 6383), (26381, 26382, 26383)

    def serve(self, port, settings, *words):
        (self.folder / f"{port}.conf").write_text(
            f"bind 127.0.0.1\nport {port}\n{settings}\n" + ("" if words else f"appendonly yes\nappenddirname {port}"))
        self.enterContext(running(need("redis-server"), f"{port}.conf", *words, cwd=self.folder,
                                  stdout=subprocess.DEVNULL))
        client = self.enterContext(redis.Redis("127.0.0.1", port, decode_responses=True))
        eventually(lambda: self.ask(client.ping))
        return client

    @staticmethod
    def ask(call, *words):
        """Sentinel disconnects the clients of a server that it reconfigures."""
        with contextlib.suppress(redis.RedisError):
            return call(*words)
        return None

    def test_nothing_is_lost_with_two_replicas_and_three_sentinels(self):
        first = self.SERVERS[0]
        servers = [self.serve(port, f'save ""\ndbfilename {port}.rdb\nrepl-diskless-sync-delay 0\n'
                              + f"replicaof 127.0.0.1 {first}" * (port != first)) for port in self.SERVERS]

        def primary():
            states = [self.ask(server.info, "replication") or {} for server in servers]
            if sum(state.get("master_link_status") == "up" for state in states) != len(servers) - 1:
                return None
            return next(one for one, state in zip(servers, states, strict=True) if "master_link_status" not in state)

        eventually(primary)
        sentinels = [self.serve(port, f"sentinel monitor shop 127.0.0.1 {first} 2", "--sentinel")
                     for port in self.SENTINELS]

        def fail_over():
            # The relay begins with the first Sentinel, which hears of this only later.
            eventually(lambda: self.ask(sentinels[-1].execute_command, "SENTINEL", "FAILOVER", "shop"), interval=0.5)
            eventually(lambda: primary() not in (None, servers[0]), interval=0.2)

        hosts = ",".join(f"127.0.0.1:{port}" for port in self.SENTINELS)
        self.expect_no_loss(f'to = "redis+sentinel://{hosts}/shop"\nredis.create_stream = true', fail_over,
                            lambda: [fields["payload"] for _, fields in eventually(primary).xrange("events")])

    def test_doctor_warns_of_a_replica_that_a_route_without_sentinel_does_not_wait_for(self):
        primary = self.serve(6381, 'save ""\nrepl-diskless-sync-delay 0')
        self.serve(6382, "replicaof 127.0.0.1 6381")
        eventually(lambda: primary.info("replication")["connected_slaves"])
        self.configure(f'store = "{self.database.url()}"\n[[routes]]\nname = "orders"\n'
                       'to = "redis://127.0.0.1:6381"\nredis.create_stream = true')
        self.cli("migrate")

        self.assertIn("route_can_lose_events", self.cli("doctor", "--deep", "--format", "json"))


class OnNats(PlannedFailover):
    def test_nothing_is_lost_when_the_leader_steps_down_and_the_next_one_shuts_down(self):
        brokers = NatsCluster(self)

        def step_down():
            """The same server can be elected again, so this may have to be repeated."""
            brokers.ask("STREAM.LEADER.STEPDOWN", {})

        def fail_over():
            first = eventually(brokers.leader, interval=0.3)
            eventually(lambda: brokers.leader() not in (0, first) or step_down(), interval=0.5)
            self.await_confirmations()
            second = eventually(brokers.leader, interval=0.3)
            brokers.shut_down(second)
            eventually(lambda: brokers.leader() not in (0, second), interval=0.3)

        self.expect_no_loss(brokers.route(), fail_over, brokers.payloads)


class OnKafka(PlannedFailover):
    def test_nothing_is_lost_when_a_leader_shuts_down(self):
        brokers = KafkaCluster(self)

        def leaders():
            (topic,) = json.loads(brokers.kcat("-L", "-J", check=True))["topics"]
            return {partition["leader"] for partition in topic["partitions"]}

        def fail_over():
            brokers.shut_down(eventually(brokers.leader, interval=0.3))
            eventually(lambda: leaders() <= set(brokers.processes), interval=0.3)

        self.expect_no_loss(brokers.route(), fail_over, brokers.payloads)
        self.assertNotIn("Warning", self.cli("route", "test", "orders"))


class OnRabbitmq(PlannedFailover):
    SCRIPTS = "/usr/lib/rabbitmq/bin"

    def environment(self, node):
        folder = self.folder / f"rabbit{node}"
        return os.environ | {
            "HOME": str(self.folder), "LANG": "C.UTF-8", "RUNNING_UNDER_SYSTEMD": "1",
            "RABBITMQ_NODENAME": f"rabbit{node}@localhost", "RABBITMQ_NODE_PORT": str(5670 + node),
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "-start_epmd false +S 1:1",
            "RABBITMQ_MNESIA_BASE": str(folder), "RABBITMQ_LOG_BASE": str(folder),
            "RABBITMQ_CONFIG_FILE": str(self.folder / "rabbitmq.conf"),
            "RABBITMQ_CONF_ENV_FILE": str(folder / "missing"),
            "RABBITMQ_ENABLED_PLUGINS_FILE": str(folder / "missing")}

    def control(self, node, *words):
        return subprocess.check_output([f"{self.SCRIPTS}/rabbitmqctl", *words], env=self.environment(node),
                                       text=True, timeout=4 * PATIENCE)

    def queue(self):
        (queue,) = json.loads(self.control(3, "list_queues", "leader", "members", "--formatter", "json"))
        return queue

    @staticmethod
    def connect(node):
        with contextlib.suppress(pika.exceptions.AMQPError):
            return pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", 5670 + node))
        return None

    def payloads(self):
        with eventually(lambda: self.connect(2)) as connection:
            channel = connection.channel()
            count = channel.queue_declare("orders", passive=True).method.message_count
            messages = channel.consume("orders", auto_ack=True, inactivity_timeout=PATIENCE)
            return [body.decode() for _, _, body in itertools.islice(messages, count)]

    def test_nothing_is_lost_when_the_leader_of_a_quorum_queue_restarts(self):
        server = need(f"{self.SCRIPTS}/rabbitmq-server")
        peers = "".join(f"cluster_formation.classic_config.nodes.{node} = rabbit{node}@localhost\n" for node in NODES)
        (self.folder / "rabbitmq.conf").write_text(
            f"disk_free_limit.absolute = 1MB\ncluster_formation.peer_discovery_backend = classic_config\n{peers}")
        self.enterContext(running(need("epmd"), "-address", "127.0.0.1"))
        for node in NODES:
            self.enterContext(running(server, env=self.environment(node), stdout=subprocess.DEVNULL))
            eventually(lambda node=node: self.connect(node), interval=0.5).close()
        with self.connect(1) as connection:  # The node that declares a queue is its first leader.
            connection.channel().queue_declare("orders", durable=True, arguments={"x-queue-type": "quorum"})

        before = self.queue()
        self.assertEqual((before["leader"], len(before["members"])), ("rabbit1@localhost", len(NODES)))

        def fail_over():
            self.control(1, "stop_app")
            self.await_confirmations()
            self.control(1, "start_app")
            self.assertNotEqual(self.queue()["leader"], before["leader"])

        self.expect_no_loss('to = "amqp://127.0.0.1:5672"\namqp.routing_key = "orders"', fail_over, self.payloads)
