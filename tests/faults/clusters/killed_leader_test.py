"""A ledger of events and jobs runs while the leader of a clustered broker is lost."""

import contextlib
import json
import os
import signal
import subprocess

import pika

from broker_ledger import BrokerLedger
from listeners import assert_loopback_only
from own_servers import PATIENCE, eventually, free_port, need, running
from redis_cluster import STREAMS, RedisCluster


class OnRedis(BrokerLedger):
    def start_cluster(self, keys: str = "", streams: tuple[str, ...] = STREAMS) -> RedisCluster:
        cluster = RedisCluster(self, replicas=3, settings="cluster-node-timeout 4000")
        for node in cluster.nodes:
            assert_loopback_only(node.process.pid)
        stream = "{aggregate_type}" if len(streams) > 1 else streams[0]
        self.route_to(cluster.primaries[0].url, f'redis.stream = "{stream}"\n{keys}', streams)
        self.start_daemons()
        return cluster

    def test_the_only_seed_is_killed_and_then_another_primary(self) -> None:
        cluster = self.start_cluster()
        for primary in cluster.primaries[:2]:
            with self.writing():
                primary.process.kill()

    def test_the_seed_is_killed_before_it_has_redirected_anything(self) -> None:
        cluster = self.start_cluster(streams=STREAMS[:1])
        with self.writing():
            cluster.primaries[0].process.kill()

    def test_a_primary_freezes_and_returns_after_it_was_replaced(self) -> None:
        frozen = self.start_cluster('timeout = "2s"').primaries[1].process
        with self.writing():
            frozen.send_signal(signal.SIGSTOP)
            self.await_progress()
            frozen.send_signal(signal.SIGCONT)

    def test_a_shard_waits_for_the_replica_that_the_route_demands(self) -> None:
        frozen = self.start_cluster("redis.replicas = 1").replicas[1].process
        with self.writing():
            frozen.send_signal(signal.SIGSTOP)
            eventually(lambda: "fewer replicas in sync" in self.log("relay"), interval=0.2)
            frozen.send_signal(signal.SIGCONT)

    def test_slots_migrate_and_an_operator_promotes_a_replica(self) -> None:
        cluster = self.start_cluster()
        source, target = cluster.primaries[:2]
        with self.writing():
            with cluster.migrating("b", source, target), cluster.migrating("parcels", source, target):
                self.await_progress()
            self.await_progress()
            cluster.replicas[2].call("CLUSTER", "FAILOVER")
            eventually(lambda: cluster.primaries[2].call("ROLE")[0] == "slave")


class OnRabbitmq(BrokerLedger):
    SCRIPTS = "/usr/lib/rabbitmq/bin"

    def environment(self, node: int) -> dict[str, str]:
        folder = self.folder / f"rabbit{node}"
        loopback = "-start_epmd false +S 1:1 +sbwt none +sbwtdio none -kernel inet_dist_use_interface {127,0,0,1}"
        return os.environ | {
            "HOME": str(self.folder), "LANG": "C.UTF-8", "RUNNING_UNDER_SYSTEMD": "1", "ERL_EPMD_PORT": self.epmd,
            "ERL_EPMD_ADDRESS": "127.0.0.1", "RABBITMQ_NODENAME": f"rabbit{node}@localhost",
            "RABBITMQ_DIST_PORT": str(self.enterContext(free_port())),
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": loopback, "RABBITMQ_CTL_ERL_ARGS": loopback,
            "RABBITMQ_MNESIA_BASE": str(folder), "RABBITMQ_LOG_BASE": str(folder),
            "RABBITMQ_CONFIG_FILE": f"{folder}.conf", "RABBITMQ_CONF_ENV_FILE": str(folder / "missing"),
            "RABBITMQ_ENABLED_PLUGINS_FILE": str(folder / "missing")}

    def connect(self, node: int) -> pika.BlockingConnection | None:
        with contextlib.suppress(pika.exceptions.AMQPError):
            return pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", self.ports[node]))
        return None

    def start_node(self, node: int) -> subprocess.Popen[bytes]:
        (self.folder / f"rabbit{node}.conf").write_text(
            f"listeners.tcp.1 = 127.0.0.1:{self.ports[node]}\ndistribution.listener.interface = 127.0.0.1\n"
            "disk_free_limit.absolute = 1MB\ncluster_formation.peer_discovery_backend = classic_config\n"
            "cluster_formation.classic_config.nodes.1 = rabbit0@localhost\n")
        process = self.enterContext(
            running(need(f"{self.SCRIPTS}/rabbitmq-server"), env=self.environment(node), stdout=subprocess.DEVNULL))
        eventually(lambda: self.connect(node), interval=0.5).close()
        assert_loopback_only(process.pid)
        return process

    def leaders(self) -> set[str]:
        words = f"{self.SCRIPTS}/rabbitmqctl", "list_queues", "leader", "--formatter", "json"
        queues = json.loads(subprocess.check_output(words, env=self.environment(2), timeout=4 * PATIENCE))
        return {queue["leader"] for queue in queues if queue.get("leader")}

    def test_the_node_with_the_leaders_and_the_connections_is_killed(self) -> None:
        self.epmd = str(self.enterContext(free_port()))
        self.ports = [self.enterContext(free_port()) for _ in range(3)]
        epmd = self.enterContext(running(need("epmd"), "-port", self.epmd, "-address", "127.0.0.1"))
        nodes = [self.start_node(node) for node in range(3)]
        assert_loopback_only(epmd.pid)
        with self.connect(0) as connection:  # The node that declares a queue is its first leader.
            for queue in "orders", "invoices", "parcels":
                connection.channel().queue_declare(queue, durable=True, arguments={"x-queue-type": "quorum"})
            connection.channel().queue_declare("classic", durable=True)
        self.assertEqual(self.leaders(), {"rabbit0@localhost"})
        # A message uses an attempt if it is the only one that is lost with the connection.
        self.route_to("amqp://" + ",".join(f"127.0.0.1:{port}" for port in self.ports),
                      'amqp.routing_key = "{aggregate_type}"', ["orders"], retries=1)
        self.start_daemons()
        # This receiver keeps its connection, and loses only its queue's leader.
        self.url, self.queues = f"amqp://127.0.0.1:{self.ports[2]}", ["orders", "invoices"]
        self.start_receiver("invoices")

        with self.writing():
            nodes[0].kill()

        self.assertLessEqual(self.sql.count("outbox_deliveries WHERE attempts > 0"), 1)
        self.assertIn("Connected", self.cli("route", "test", "orders"))
        self.start_receiver("classic")
        eventually(lambda: self.handled("events") and "has the queue is down" in self.log("classic"), interval=0.2)
