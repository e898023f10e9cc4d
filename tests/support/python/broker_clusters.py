"""NATS and Kafka on three hosts, with a stream or topic "orders" that each of them has a copy of."""

import base64
import contextlib
import json
import socket
import subprocess

from hosts import make_host, shell, unplug
from own_servers import PATIENCE, SOURCE, eventually, need, running

NODES = (1, 2, 3)


def address(node):
    return f"10.0.{node}.2"


class BrokerCluster:
    """A subclass has `command`, `route`, `leader` and `payloads`."""

    def __init__(self, test):
        self.processes = {}
        for node in NODES:
            launcher = make_host(test, {f"broker{node}": (f"10.0.{node}", "default")})
            shell("ip link set lo up", launcher)
            folder = test.folder / f"broker{node}"
            folder.mkdir()
            log = test.enterContext((folder / "log").open("w"))
            self.processes[node] = test.enterContext(
                running(*launcher, *self.command(node, folder), cwd=folder, stdout=log, stderr=log))
        eventually(self.leader, interval=0.3)

    def addresses(self):
        return [address(node) for node in self.processes]

    def shut_down(self, node):
        process = self.processes.pop(node)
        process.terminate()
        process.wait(2 * PATIENCE)

    def lose(self, node):
        """As by a power cut: the cable goes first, so that no connection is closed."""
        unplug(f"broker{node}")
        self.processes.pop(node).kill()


class NatsCluster(BrokerCluster):
    STREAM = {"name": "orders", "subjects": ["order.>"], "storage": "file", "num_replicas": 3}

    def command(self, node, folder):
        routes = ",".join(f"nats://{address(other)}:6222" for other in NODES if other != node)
        return [need("nats-server"), "--name", str(node), "--jetstream", "--store_dir", folder,
                "--cluster_name", "test", "--cluster", f"nats://{address(node)}:6222",
                "--routes", routes]

    def route(self):
        return f'to = "nats://{",".join(self.addresses())}"\nnats.connect_timeout = "1s"'

    def ask(self, api, request):
        """The answer of JetStream; nothing while the cluster is not ready to give one."""
        body = json.dumps(request)
        with (contextlib.suppress(OSError),
              socket.create_connection((self.addresses()[0], 4222), timeout=2) as line):
            line.sendall(f'CONNECT {{"verbose":false}}\r\nSUB answer.{line.getsockname()[1]} 1\r\n'
                         f"PUB $JS.API.{api}.orders answer.{line.getsockname()[1]} {len(body)}\r\n"
                         f"{body}\r\n".encode())
            with line.makefile() as lines:
                return next((json.loads(one) for one in lines if one.startswith("{")), {})
        return {}

    def leader(self):
        info = self.ask("STREAM.INFO", {})
        if info.get("error", {}).get("code") == 404:
            self.ask("STREAM.CREATE", self.STREAM)
        return int(info.get("cluster", {}).get("leader", 0))

    def payloads(self):
        eventually(self.leader, interval=0.3)
        state = eventually(lambda: self.ask("STREAM.INFO", {}).get("state"))
        for seq in range(1, state["last_seq"] + 1):
            message = eventually(lambda: self.ask("STREAM.MSG.GET", {"seq": seq}).get("message"))
            yield base64.b64decode(message["data"]).decode()


class KafkaCluster(BrokerCluster):
    SETTINGS = """
        process.roles=broker,controller
        node.id={node}
        log.dirs={folder}/data
        controller.quorum.voters={voters}
        controller.listener.names=CONTROLLER
        listeners=PLAINTEXT://{address}:9092,CONTROLLER://{address}:9093
        num.partitions=6
        default.replication.factor=3
        min.insync.replicas=2
        broker.heartbeat.interval.ms=500
        broker.session.timeout.ms=4000
        controller.socket.timeout.ms=3000
        replica.socket.timeout.ms=3000
        socket.connection.setup.timeout.ms=2000
        initial.broker.registration.timeout.ms=240000
        log.cleaner.enable=false
        log.index.size.max.bytes=65536
        """
    JAVA = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx512m",
            "-Djava.net.preferIPv4Stack=true", "-Djava.io.tmpdir=.",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"]
    FORMAT_AND_RUN = """"$@" kafka.tools.StorageTool format -t cG9zdHJpZGVyLXRlc3RzLg -c settings
                        exec "$@" kafka.Kafka settings"""

    def command(self, node, folder):
        java = need("java")
        jars = subprocess.check_output([SOURCE / "scripts/fetch-kafka", "--where"], text=True)
        voters = ",".join(f"{one}@{address(one)}:9093" for one in NODES)
        (folder / "settings").write_text(
            self.SETTINGS.format(node=node, folder=folder, voters=voters, address=address(node)))
        return ["sh", "-ec", self.FORMAT_AND_RUN, "sh", java, *self.JAVA, "-cp", f"{jars.strip()}/*"]

    def route(self):
        return f'to = "kafka://{",".join(self.addresses())}"\nkafka.topic = "orders"'

    def kcat(self, *words, check):
        return subprocess.run([need("kcat"), "-b", ",".join(self.addresses()), "-t", "orders", *words],
                              capture_output=True, text=True, timeout=PATIENCE, check=check).stdout

    def leader(self):
        """Of the first partition, once all have three copies. Asking for the topic creates it."""
        listing = self.kcat("-L", "-J", "-X", "allow.auto.create.topics=true", check=False)
        partitions = json.loads(listing)["topics"][0]["partitions"] if listing else []
        ready = partitions and all(len(one["isrs"]) == len(NODES) for one in partitions)
        return ready and partitions[0]["leader"]

    def payloads(self):
        return self.kcat("-C", "-e", check=True).splitlines()
