"""A Kafka 4 broker for one test, with the topic `orders` and a SCRAM login."""

import socket
import subprocess

from harness import SOURCE, eventually, need

CLUSTER = "cG9zdHJpZGVyLXRlc3RzLg"
KAFKA_SETTINGS = """
process.roles=broker,controller
node.id=1
log.dirs=kafka-data
controller.quorum.voters=1@127.0.0.1:{controller}
controller.listener.names=CONTROLLER
inter.broker.listener.name=OPEN
listeners=OPEN://127.0.0.1:{open},LOGIN://127.0.0.1:{login},CONTROLLER://127.0.0.1:{controller}
listener.security.protocol.map=OPEN:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
sasl.enabled.mechanisms=SCRAM-SHA-512
listener.name.login.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
offsets.topic.replication.factor=1
log.cleaner.enable=false
"""


class WithKafka:
    """A mixin for a Deployment."""

    def start_kafka_4(self):
        """Returns the addresses without a login and with one."""
        jars = self.run_program(SOURCE / "scripts/fetch-kafka", "--where", "4").strip()
        ports = {}
        for name in ("open", "login", "controller"):
            # Bound but not listening, which keeps the port for the broker.
            reservation = self.enterContext(socket.socket())
            reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            reservation.bind(("127.0.0.1", 0))
            ports[name] = reservation.getsockname()[1]
        (self.folder / "kafka.properties").write_text(KAFKA_SETTINGS.format(**ports))
        java = [need("java"), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx1g",
                f"-Djava.io.tmpdir={self.folder}", "-Djava.net.preferIPv4Stack=true", "-cp", f"{jars}/*"]
        self.run_program(*java, "kafka.tools.StorageTool", "format", "--cluster-id", CLUSTER, "--config",
                         "kafka.properties", "--add-scram", "SCRAM-SHA-512=[name=relay,password=c4n4ry]")
        self.spawn(*java, "kafka.Kafka", "kafka.properties", stderr=subprocess.DEVNULL)
        address = f"127.0.0.1:{ports['open']}"
        # Asking for a topic creates it.
        eventually(lambda: "leader 1" in self.kcat(address, "-L", "-X", "allow.auto.create.topics=true"), 0.5)
        return address, f"127.0.0.1:{ports['login']}"

    def kcat(self, address, *words):
        return subprocess.run([need("kcat"), "-b", address, "-t", "orders", "-q", *words], capture_output=True,
                              text=True, timeout=30, check=False).stdout
