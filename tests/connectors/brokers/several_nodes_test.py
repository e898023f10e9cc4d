"""The relay, receivers, a worker and `doctor` find the node of a broker that serves them."""

import os
import socket
import subprocess

from broker_ledger import BrokerLedger
from own_servers import BUILD, Proxy, eventually, free_port
from redis_cluster import STREAMS, RedisCluster


class Redirections(BrokerLedger):
    def test_one_seed_serves_every_slot_through_a_migration_and_the_outage_of_a_shard(self) -> None:
        cluster = RedisCluster(self, settings="cluster-require-full-coverage no")
        first, second, seed = cluster.primaries
        self.route_to(seed.url, 'redis.stream = "{aggregate_type}"', STREAMS)
        self.start_daemons()
        self.write()
        self.check_ledger()

        with cluster.migrating("b", first, second), cluster.migrating("parcels", first, second):
            self.assertIn("The stream parcels exists", self.cli("route", "test", "ship"))
            self.write()
            self.check_ledger()
        self.write()
        self.check_ledger()
        self.assertIn("errorstat_ASK", first.call("INFO", "errorstats"))
        self.assertEqual(second.call("XLEN", "b"), 9)
        for daemon in self.daemons:
            self.assertNotRegex(self.log(daemon), "route_paused|source_failed")

        seed.call("CONFIG", "SET", "min-replicas-to-write", 1)
        self.write("a")
        for tries in range(1, 5):  # A message that is blamed would use an attempt at its third failure.
            eventually(lambda tries=tries: self.log("relay").count("no_replicas") >= tries, interval=0.1)
            self.await_events(self.write("b"))
        seed.call("CONFIG", "SET", "min-replicas-to-write", 0)
        self.check_ledger()

    def test_events_wait_for_a_node_without_an_append_only_file(self) -> None:
        cluster = RedisCluster(self)
        seed, owner, _ = cluster.primaries
        owner.call("CONFIG", "SET", "appendonly", "no")
        self.route_to(seed.url, f'redis.stream = "{STREAMS[1]}"', [STREAMS[1]])
        self.assertIn("appendonly yes", self.cli("route", "test", "orders", code=1))
        self.start_daemons()
        self.write()

        eventually(lambda: self.sql.count("outbox_route_health WHERE route = 'orders'"), interval=0.1)
        self.assertIn("redis.allow_loss = true", self.cli("check", code=1))
        self.assertEqual(owner.call("XLEN", STREAMS[1]), 0)

        owner.call("CONFIG", "SET", "appendonly", "yes")
        self.check_ledger()

    def test_a_replica_is_a_seed_and_a_user_needs_no_cluster_commands_to_follow_moved(self) -> None:
        cluster = RedisCluster(self, replicas=1)
        self.route_to(cluster.replicas[0].url, 'redis.stream = "a"', ["a"])
        self.assertIn("The stream a exists", self.cli("route", "test", "orders"))
        self.route_to(cluster.primaries[0].url + "/3", 'redis.stream = "a"', ["a"])
        # A cluster of Valkey 9 can have several databases, so it answers like a single server.
        self.assertRegex(self.cli("route", "test", "orders", code=1), "only database 0|no database of this number")

        for node in cluster.nodes:
            node.call("ACL", "SETUSER", "app", "-cluster", "-asking")
        self.route_to(cluster.primaries[1].url, 'redis.stream = "a"', ["a"])
        self.start_daemons()
        self.write()
        self.check_ledger()


class AmqpHosts(BrokerLedger):
    def test_a_closed_a_silent_and_a_lost_host_are_passed_over(self) -> None:
        import pika  # The tests of Redis run without it.

        ask = BUILD / "tests/rabbitmq-supervisor", "ask", os.environ["POSTRIDER_TEST_RABBITMQ"]
        port = int(subprocess.check_output([*ask, "ports"]).split()[0])
        broker = self.enterContext(pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", port, heartbeat=0)))
        channel = broker.channel()
        for queue in "several_hosts", "parcels":
            channel.queue_delete(queue)
            channel.queue_declare(queue, durable=True)
            self.addCleanup(channel.queue_delete, queue)
        silent, proxy = self.enterContext(socket.create_server(("127.0.0.1", 0))), self.enterContext(Proxy(port))
        ports = self.enterContext(free_port()), silent.getsockname()[1], proxy.port, port
        self.route_to("amqp://guest:guest@" + ",".join(f"127.0.0.1:{each}" for each in ports),
                      'amqp.routing_key = "{aggregate_type}"', ["several_hosts"], retries=1)
        self.start_daemons()
        self.assertEqual(self.cli("doctor", "--deep", "--format", "json").count("Connected."), 2)
        self.write()
        self.check_ledger()

        proxy.tell("leave", "both reset")

        self.write()
        self.check_ledger()
