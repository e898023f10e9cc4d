"""A deployment in a temporary folder: SQLite, the built program, and a webhook receiver."""

import collections
import contextlib
import http.client
import http.server
import json
import os
import pathlib
import re
import shutil
import socket
import sqlite3
import subprocess
import tempfile
import threading
import time
import unittest
import urllib.parse

SOURCE = pathlib.Path(__file__).resolve().parents[3]
BUILD = pathlib.Path(os.environ.get("POSTRIDER_TEST_BUILD_DIR", SOURCE / "build/release"))
DIST = BUILD / "tests/packaging/dist"  # what `make dist` writes, from the fixture dist.assemble
PATIENCE = 60  # seconds; a test that runs into it fails
ROLES = ["viewer", "operator", "admin"]
JOB_ROUTE = '[[routes]]\nname = "ship"\nevents = ["parcel.*"]\njob = "ship"\nqueue = "parcels"\n'
SCHEDULE = '[[schedules]]\nname = "leap"\ncron = "0 0 29 2 *"\ntype = "order.report"\n'
SAGA_ROUTE = f"""
    [[routes]]
    name = "sagas"
    events = ["order.placed", "saga.*"]
    to = "sagas:{SOURCE}/examples/python/declared_saga/sagas.toml"
    [[routes]]
    name = "commands"
    events = ["stock.*", "payment.*", "shipping.*"]
    to = "file:commands.jsonl"
    """
LONG_AGO = "2020-01-01T00:00:00.000000Z"
TOKENS = {}  # The tests of one process share them, because each costs a start of the program.
UPDATE_GOLDEN = os.environ.get("POSTRIDER_UPDATE_GOLDEN") == "1"


def eventually(condition, interval=0.03):
    """Returns the first true result of `condition`. A costly one is tested less often as the wait grows."""
    begun = before = time.monotonic()
    while not (result := condition()):
        now = time.monotonic()
        if now - begun > PATIENCE:
            raise AssertionError(f"not within {PATIENCE} s")
        time.sleep(max(interval, min((now - before) * 4, (now - begun) / 4, 0.5)))
        before = time.monotonic()
    return result


def need(program):
    """The path of a program. A missing one is a skip, and in CI a failure."""
    if path := shutil.which(program):
        return path
    kind = AssertionError if os.environ.get("CI") else unittest.SkipTest
    raise kind(f"{program} is not installed; run scripts/install-deps test")


def keep_log(test, log):
    """For scripts/find-canaries, which searches what all programs of a run have logged."""
    if folder := os.environ.get("POSTRIDER_TEST_LOGS"):
        with open(f"{folder}/{os.getpid()}", "a", encoding="utf-8") as file:
            file.write(f"\n==> {test.id()}\n{log}")


class Response(collections.namedtuple("Response", "status headers text")):
    @property
    def json(self):
        assert self.status == 200, (self.status, self.text)
        return json.loads(self.text)


class Client:
    def __init__(self, url, token=None, tls=None):
        self.url, self.token, self.tls = url, token, tls
        self.port = urllib.parse.urlsplit(url).port

    def request(self, method, path, body=None, headers=None):
        """A path without a leading slash is one of the API."""
        sent = {"Content-Type": "application/json"}
        if self.token is not None:
            sent["Authorization"] = f"Bearer {self.token}"
        connection = http.client.HTTPConnection("127.0.0.1", self.port)
        connection.sock = self.connect()
        with contextlib.closing(connection):
            target = path if path.startswith("/") else f"/api/v1/{path}"
            connection.request(method, target, body, sent | (headers or {}))
            answer = connection.getresponse()
            return Response(answer.status, answer.headers, answer.read().decode())

    def connect(self):
        line = socket.create_connection(("127.0.0.1", self.port), PATIENCE)
        return self.tls.wrap_socket(line, server_hostname="localhost") if self.tls else line

    def get(self, path, headers=None):
        return self.request("GET", path, None, headers)

    def post(self, path, **parameters):
        return self.request("POST", path, json.dumps(parameters))

    def metrics(self):
        """Values by series, such as 'postrider_retries_total{route="orders"}'."""
        lines = [line for line in self.get("/metrics").text.splitlines() if line[:1] != "#"]
        return {series: float(value) for series, value in (line.rsplit(" ", 1) for line in lines)}

    def await_metric(self, series, value):
        eventually(lambda: self.metrics().get(f"postrider_{series}") == value)

    def endpoints(self):
        """(method, path, operation) of everything in the OpenAPI document."""
        paths = self.get("openapi.json").json["paths"]
        return [(method.upper(), path, operation)
                for path, methods in paths.items() for method, operation in methods.items()]


class Receiver(http.server.ThreadingHTTPServer):
    """Answers webhooks with `status`, and keeps the bodies that it accepted."""

    ACCEPT, REJECT, DOWN = 200, 400, 503
    request_queue_size = 64

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            body = self.rfile.read(int(self.headers["Content-Length"]))
            status = self.server.status
            if status == Receiver.ACCEPT:
                self.server.accepted.append(body.decode(errors="replace"))
            self.answer(status)

        def do_GET(self):
            self.answer(200)

        def answer(self, status):
            self.send_response(status)
            self.send_header("Content-Type", "text/html")
            self.send_header("Content-Length", "0")
            self.end_headers()

        def log_message(self, *_):
            pass

    def __init__(self):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.status, self.accepted = self.ACCEPT, []
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Daemon(Client):
    """A running command, and a client of the address that it logs."""

    def __init__(self, process, log, command, token):
        self.process, self.log = process, log
        self.started = self.await_record(f"{command}_started")
        super().__init__(self.started.get("admin", self.started["metrics"]), token)

    def await_record(self, kind, count=1):
        def look():
            text = self.log.read_text()
            found = [line for line in text.split("\n")[:-1] if f'"kind":"{kind}"' in line]
            assert len(found) >= count or self.process.poll() is None, self.log.read_text()
            return len(found) >= count and json.loads(found[count - 1])
        return eventually(look)

    def stop(self):
        self.process.terminate()
        return self.process.wait(PATIENCE)


class Deployment(unittest.TestCase):
    """The route `orders` leads to `self.receiver`; `self.tokens` has one token per role."""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.receiver = self.enterContext(Receiver())
        self.environment = os.environ | {"HOOK_SECRET": "whsec_" + "canary00" * 4}
        self.tokens, self.entries = {}, []
        for role in ROLES:
            self.tokens[role] = self.add_token(f"the-{role}", "--role", role)
        self.configure()
        self.cli("migrate")

    def add_token(self, *words):
        if words not in TOKENS:
            TOKENS[words] = self.cli_json("token", *words)
        made = TOKENS[words]
        self.entries.append(made["entry"])
        return made["token"]

    def configure(self, more="", admin=""):
        tokens = f"tokens = {json.dumps(self.entries)}" if self.entries else ""
        (self.folder / "postrider.toml").write_text(f"""
            store = "sqlite:app.db"
            [relay]
            sleep = "50ms"
            probe_max = "200ms"
            lease_time = "2m"
            store_timeout = "1m"
            [metrics]
            sample_interval = "100ms"
            worker_listen = "127.0.0.1:0"
            [admin]
            listen = "127.0.0.1:0"
            {tokens}
            {admin}
            [[routes]]
            name = "orders"
            events = ["order.*"]
            to = "{self.receiver.url}/hook"
            [routes.http]
            secrets = ["${{HOOK_SECRET}}"]
            plain_http = true
            allow = ["127.0.0.1"]
            statuses = ["400=rejected", "503=unavailable"]
            {more}""")

    def configure_only_jobs(self):
        path = self.folder / "postrider.toml"
        path.write_text(path.read_text().partition("[[routes]]")[0])
        self.cli("migrate")  # This withdraws the route.

    def run_program(self, *words, code=0, stdin=""):
        done = subprocess.run(words, cwd=self.folder, env=self.environment, input=stdin, text=True,
                              capture_output=True, timeout=3 * PATIENCE, check=False)
        keep_log(self, done.stderr)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr + done.stdout if code else done.stdout

    def cli(self, *words, code=0):
        return self.run_program(BUILD / "bin/postrider", *words, code=code)

    def cli_json(self, *words):
        return json.loads(self.cli(*words, "--format", "json"))

    def spawn(self, *words, stderr):
        process = subprocess.Popen(words, cwd=self.folder, env=self.environment, stderr=stderr,
                                   stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def start(self, command, *words, program=BUILD / "bin/postrider"):
        with tempfile.NamedTemporaryFile(dir=self.folder, delete=False) as log:
            process = self.spawn(program, command, *words, stderr=log)
        self.addCleanup(lambda: keep_log(self, pathlib.Path(log.name).read_text(errors="replace")))
        token = self.tokens["admin"] if self.entries else None
        return Daemon(process, pathlib.Path(log.name), "receiver" if command == "receive" else command, token)

    def start_dashboard(self):
        """Returns the process, the link that it prints, and a client with the link's token."""
        with tempfile.NamedTemporaryFile(dir=self.folder, delete=False) as output:
            process = self.spawn("sh", "-c", 'exec "$0" dashboard >&2', BUILD / "bin/postrider", stderr=output)
        link = eventually(lambda: re.search(r"(http\S+)/#token=(\w+)\n", pathlib.Path(output.name).read_text()))
        return process, link[0].strip(), Client(link[1], link[2])

    def database(self):
        connection = sqlite3.connect(self.folder / "app.db", timeout=PATIENCE, isolation_level=None)
        return contextlib.closing(connection)

    def sql(self, statement, *values):
        with self.database() as database:
            return database.execute(statement, values).fetchall()

    def emit(self, **columns):
        columns = {"type": "order.placed", "payload": "{}"} | columns
        names, marks = ",".join(columns), ",".join("?" * len(columns))
        statement = f"INSERT INTO outbox_events ({names}) VALUES ({marks}) RETURNING id"
        return self.sql(statement, *columns.values())[0][0]

    def make_dead_letters(self, count, **columns):
        """Requires: no relay is running."""
        self.receiver.status = Receiver.REJECT
        for _ in range(count):
            self.emit(**columns)
        self.cli("relay")
        self.receiver.status = Receiver.ACCEPT
        return self.cli_json("dead", "list")

    def start_saga(self, key):
        """Returns its id. Requires: SAGA_ROUTE, and no relay is running."""
        self.emit(payload=json.dumps({"order": key}))
        self.cli("relay")
        return self.cli_json("saga", "list", "--key", str(key))[0]["id"]

    def store_failed_message(self, message_id):
        """What a receiver leaves when its handler gives up."""
        self.sql("""INSERT INTO inbox_messages (consumer, source, message_id, content_hash,
                      ordering_key, version, type, partition_key, headers, body, status, attempts,
                      failure_code, available_at, received_at)
                    VALUES ('billing', 'shop', ?1, zeroblob(32), 'order/7', -1, 'order.placed', x'',
                      x'', x'', 'failed', 3, 'unknown_customer', ?2, ?2)""", message_id, LONG_AGO)

    def audit(self):
        """Without the records that `postrider migrate` has written in a shell."""
        return self.sql("SELECT who, action, object, reason FROM postrider_audit"
                        " WHERE NOT (action = 'migrate' AND detail <> '') ORDER BY id")
