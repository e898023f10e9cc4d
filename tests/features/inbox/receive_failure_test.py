"""The failure suite for `postrider receive`, on each broker."""

import contextlib
import http.server
import json
import os
import socket
import subprocess
import tempfile
import threading
import unittest.mock
import uuid

from failure_suite import FailureSuite, Loop
from own_servers import BUILD, SOURCE, eventually, free_port, need, running


def python_of(name):
    found = subprocess.run([SOURCE / "scripts/fetch-venv", name, "--where"], stdout=subprocess.PIPE, text=True,
                           check=False)
    return need(found.stdout.strip() or f"the Python of scripts/fetch-venv {name}")


class Endpoint(http.server.ThreadingHTTPServer):
    """Rejects poison. It refuses connections until `open` is called."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            record = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            item = json.loads(record["payload"])
            if not item["poison"]:
                self.server.accepted.append(item["number"])
            self.send_response_only(422 if item["poison"] else 200)
            self.send_header("Content-Length", "0")
            self.end_headers()

    def __init__(self):
        super().__init__(("127.0.0.1", 0), self.Handler, bind_and_activate=False)
        self.server_bind()
        self.accepted = []
        self.thread = threading.Thread(target=self.serve_forever, args=[0.02], daemon=True)

    def open(self):
        if not self.thread.is_alive():
            self.server_activate()
            self.thread.start()

    def __exit__(self, *_):
        if self.thread.is_alive():
            self.shutdown()
        self.server_close()


class ReceiveLoop(Loop):
    """A subclass names its `SERVER` in scripts/servers."""

    COMMAND = ()
    COMMIT = ("INSERT", "inbox_receipts", "true")
    FEATURE = "inbox"
    ITEMS = 4  # After each crash, a stored message waits for its lease.
    REPEATS_PER_LOST_COMMIT = 2
    TAKEOVER = "1s"
    KEY_FROM = "key"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.python = python_of("producers")
        cls.broker = cls.start_broker()

    @classmethod
    def start_broker(cls):
        script = SOURCE / "scripts/servers" / cls.SERVER
        parent = cls.enterClassContext(tempfile.TemporaryDirectory())
        os.chmod(parent, 0o755)
        environment = os.environ | {"POSTRIDER_BUILD_DIR": str(BUILD)}
        url = subprocess.check_output([script, "start", f"{parent}/broker"], env=environment, text=True).split()[0]
        cls.addClassCleanup(subprocess.run, [script, "stop", f"{parent}/broker"], env=environment, check=True)
        return url

    def source(self):
        return "--from", self.broker, "--from-queue", self.queue

    def prepare(self):
        self.queue = "q" + uuid.uuid4().hex
        self.endpoint = self.enterContext(Endpoint())
        self.is_down = False
        self.COMMAND = ("receive", *self.source(), "--consumer", "billing", "--concurrency", "2", "--key-from",
                        self.KEY_FROM, "--http", f"http://127.0.0.1:{self.endpoint.server_port}")
        self.configure(f'store = "{self.database.url()}"\nreceive.takeover_after = "{self.TAKEOVER}"\n')
        self.cli("migrate")

    def process(self):
        if not self.is_down:
            self.endpoint.open()
        return super().process()

    def offer(self, items):
        lines = "".join(json.dumps([str(item.number), item.key, item.payload]) + "\n" for item in items)
        subprocess.run([self.python, "-B", "-W", "ignore", SOURCE / "tests/features/inbox/offer_messages.py",
                        self.broker, self.queue], input=lines, text=True, check=True)

    def handled(self):
        return list(self.endpoint.accepted)

    def set_aside(self):
        return self.sql.count("inbox_messages WHERE status = 'failed'")

    def is_recorded(self):
        return self.sql.count("inbox_receipts") == len(set(self.handled()))

    @contextlib.contextmanager
    def outage(self):
        self.is_down = True
        yield
        self.endpoint.open()


class Redis(FailureSuite, ReceiveLoop):
    SERVER = "redis"


class Nats(FailureSuite, ReceiveLoop):
    SERVER = "nats"
    KEY_FROM = "topic"


class Rabbitmq(FailureSuite, ReceiveLoop):
    SERVER = "rabbitmq"
    KEY_FROM = "property:correlation_id"

    def offer(self, items):
        super().offer(items)
        # The server's script fails at its stop if a queue is left behind.
        code = "import pika, sys; pika.BlockingConnection(pika.URLParameters(sys.argv[1])).channel()"
        self.addCleanup(subprocess.run, [self.python, "-c", f"{code}.queue_delete(sys.argv[2])", self.broker,
                                         self.queue], check=True)


class Kafka(FailureSuite, ReceiveLoop):
    SERVER = "kafka"
    TAKEOVER = "6s"


class Sqs(FailureSuite, ReceiveLoop):
    TAKEOVER = "5s"

    @classmethod
    def start_broker(cls):
        port = cls.enterClassContext(free_port())
        environment = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")} | {
            "AWS_ENDPOINT_URL": f"http://127.0.0.1:{port}", "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_DEFAULT_REGION": "eu-west-1",
            "AWS_CONFIG_FILE": os.devnull, "AWS_SHARED_CREDENTIALS_FILE": os.devnull}
        cls.enterClassContext(unittest.mock.patch.dict(os.environ, environment, clear=True))
        cls.enterClassContext(running(python_of("moto"), "-B", SOURCE / "tests/features/inbox/sqs_server.py", str(port),
                                      stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))

        def listens():
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", port)) == 0

        eventually(listens)
        return "sqs://eu-west-1/123456789012"

    def source(self):
        return "--from", f"{self.broker}/{self.queue}.fifo"

    def test_memory_is_bounded_in_bytes(self):
        # moto needs seconds to return a batch of large messages, which must not become visible again meanwhile.
        self.configure(f'store = "{self.database.url()}"\nreceive.takeover_after = "2m"\n')
        super().test_memory_is_bounded_in_bytes()
