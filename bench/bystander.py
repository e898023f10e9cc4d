"""The block `bystander` of `make bench`. It prints the pairs of its figures as one line of JSON.

One route gets a large backlog of some shape. A second route, to a file, is then measured alternately beside that
backlog and in a database without it. A slow route then catches up, which is compared with a plain drain.
"""

import argparse
import contextlib
import http.server
import json
import os
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import psycopg2  # type: ignore[import-untyped, unused-ignore]
import pymysql  # type: ignore[import-untyped, unused-ignore]

SOURCE = Path(__file__).resolve().parents[1]
CHUNK = 50_000
LATENCY_SAMPLES = 40
LATENCY_PAUSE_SECONDS = 0.037  # It is no multiple of the relay's pauses.
WEBHOOK_SECONDS = 0.2
TIMEOUT_SECONDS = 1800
PAYLOAD = "repeat('x', 300)"
ROUTES = """
[[routes]]
name = "orders"
events = ["order.*"]
to = "file:orders.jsonl"

[[routes]]
name = "neighbour"
events = ["contact.*"]
"""
TO_FILE = 'to = "file:contacts.jsonl"'
TO_WEBHOOK = """to = "http://127.0.0.1:{port}/"

[routes.http]
plain_http = true
allow = ["127.0.0.1"]
secrets = ["whsec_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"]
"""

Figures = dict[str, dict[str, list[tuple[float, float]]]]


class Shape(NamedTuple):
    """SQL expressions for the events of a backlog, in which `n` counts from 1."""

    aggregate: str = "n"
    payload: str = PAYLOAD
    available_at: str = "nullif(now(), now())"  # A NULL with the type of a time.


SHAPES = {
    "dead_letter": Shape(aggregate="1", payload=f"CASE n WHEN 1 THEN 'bad' ELSE {PAYLOAD} END"),
    "timers": Shape(available_at="now() + interval '2' day"),
    "slow_route": Shape(),
}


class Webhook(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["content-length"]))
        time.sleep(WEBHOOK_SECONDS)
        with contextlib.suppress(ConnectionError):
            self.send_response_only(400 if body == b"bad" else 200)
            self.send_header("content-length", "0")
            self.end_headers()


class Server:
    def __init__(self, kind: str, url: str, socket: str = "") -> None:
        self.kind, self.url, self.socket = kind, url, socket
        self.admin = self.connect(url.rpartition("/")[2].partition("?")[0])

    def url_of(self, database: str) -> str:
        address, mark, options = self.url.partition("?")
        return f"{address.rpartition('/')[0]}/{database}{mark}{options}"

    def connect(self, database: str) -> Any:
        if self.kind == "mysql":
            return pymysql.connect(unix_socket=self.socket, user="root", database=database, autocommit=True,
                                   init_command=f"SET cte_max_recursion_depth = {CHUNK}").cursor()
        connection = psycopg2.connect(self.url_of(database))
        connection.autocommit = True
        return connection.cursor()


class Outbox:
    """A migrated database, with a folder for its relay."""

    def __init__(self, server: Server, name: str, options: argparse.Namespace, port: int) -> None:
        self.server, self.name, self.options = server, f"bystander_{name}", options
        self.folder = Path(tempfile.mkdtemp(dir=options.folder))
        (self.folder / "postrider.toml").write_text(ROUTES + TO_WEBHOOK.format(port=port))
        self.environment = os.environ | {"POSTRIDER_STORE": server.url_of(self.name), "POSTRIDER_ADMIN_LISTEN": "off",
                                         "POSTRIDER_LOG_LEVEL": "error"}
        server.admin.execute(f"CREATE DATABASE {self.name}")
        subprocess.run([options.program, "migrate"], env=self.environment, check=True, stdout=subprocess.DEVNULL)
        self.cursor = server.connect(self.name)
        self.drained = 0

    def drop(self) -> None:
        self.cursor.connection.close()
        self.server.admin.execute(f"DROP DATABASE {self.name}")

    def write(self, aggregate_type: str, shape: Shape, count: int) -> None:
        for first in range(1, count + 1, CHUNK):
            self.cursor.execute(f"""
                INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload, available_at)
                WITH RECURSIVE numbers (n) AS (
                  SELECT {first} UNION ALL SELECT n + 1 FROM numbers WHERE n < {min(first + CHUNK - 1, count)})
                SELECT '{aggregate_type}', {shape.aggregate}, '{aggregate_type}.changed', {shape.payload},
                  {shape.available_at}
                FROM numbers ORDER BY n""")

    @contextlib.contextmanager
    def relay(self) -> Iterator[None]:
        (self.folder / "orders.jsonl").write_bytes(b"")
        with (subprocess.Popen([self.options.program, "relay", "--loop"], cwd=self.folder,
                               env=self.environment) as self.process,
              (self.folder / "orders.jsonl").open("rb") as self.orders):
            try:
                yield
            finally:
                self.process.terminate()

    def seconds_for(self, count: int, pause: float = 0.0005) -> float:
        """Writes orders in one transaction, and returns the time from its commit to the last arrival."""
        self.cursor.execute("BEGIN")
        self.write("order", Shape(aggregate="n % 1000"), count)
        self.cursor.execute("COMMIT")
        begun = time.monotonic()
        while (count := count - self.orders.read().count(b"\n")) > 0:
            if self.process.poll() is not None or time.monotonic() > begun + TIMEOUT_SECONDS:
                sys.exit(f"{count} events of the bystander did not arrive.")
            time.sleep(pause)
        return time.monotonic() - begun

    def load(self, shape: Shape) -> float:
        """Lets a relay read past the backlog, and returns how long the first order behind it waited."""
        self.write("contact", shape, self.options.waiting)
        with self.relay():
            waited = self.seconds_for(1, pause=0.05)
        if self.server.kind == "mysql":
            self.cursor.execute("ANALYZE TABLE outbox_events, outbox_deliveries")
        else:
            self.cursor.execute("VACUUM ANALYZE outbox_events, outbox_deliveries")
            self.cursor.execute("CHECKPOINT")
        return waited

    def drain(self) -> float:
        """Sends the neighbour's whole backlog to a file, and returns how long that took."""
        (self.folder / "postrider.toml").write_text(ROUTES + TO_FILE)
        begun = time.monotonic()
        subprocess.run([self.options.program, "relay", "--drain"], cwd=self.folder, env=self.environment, check=True,
                       stdout=subprocess.DEVNULL)
        seconds = time.monotonic() - begun
        contacts = self.folder / "contacts.jsonl"
        with contacts.open("rb") as lines:
            self.drained = sum(1 for _ in lines)
        contacts.unlink()
        return seconds

    def measure(self) -> tuple[float, float]:
        """Returns the bystander's rate, and its median latency in milliseconds."""
        with self.relay():
            self.seconds_for(1)
            latencies = []
            for _ in range(LATENCY_SAMPLES):
                time.sleep(LATENCY_PAUSE_SECONDS)
                latencies.append(1000 * self.seconds_for(1))
            events: int = self.options.events
            return events / self.seconds_for(events, pause=0.005), statistics.median(latencies)


def compare_with_drain(behind: Outbox, waited: float, port: int, figures: Figures) -> None:
    plain = Outbox(behind.server, "plain", behind.options, port)
    plain.write("contact", SHAPES["slow_route"], behind.options.waiting)
    drain_seconds, catch_up_seconds = plain.drain(), behind.drain()
    plain.drop()
    figure = f"bystander_{behind.server.kind}_slow_route"
    figures["s"][f"{figure}_first"] = [(drain_seconds, waited)]
    figures["events/s"][f"{figure}_catch_up"] = [(plain.drained / drain_seconds, behind.drained / catch_up_seconds)]


def measure_server(server: Server, options: argparse.Namespace, port: int, figures: Figures) -> None:
    calm = Outbox(server, "calm", options, port)
    for name in options.shapes:
        troubled = Outbox(server, name, options, port)
        figure = f"bystander_{server.kind}_{name}"
        waited = troubled.load(SHAPES[name])
        figures["s"][f"{figure}_first"] = [(0, waited)]
        pairs = [(calm.measure(), troubled.measure()) for _ in range(options.pairs)]
        figures["events/s"][f"{figure}_rate"] = [(alone[0], beside[0]) for alone, beside in pairs]
        figures["ms"][f"{figure}_latency"] = [(alone[1], beside[1]) for alone, beside in pairs]
        if name == "slow_route":
            compare_with_drain(troubled, waited, port, figures)
        troubled.drop()
    calm.drop()


@contextlib.contextmanager
def mysql_server(parent: str) -> Iterator[Server]:
    script, folder = SOURCE / "scripts/servers/mysql", f"{parent}/mysql"
    url = subprocess.check_output([script, "start", folder], text=True).strip()
    try:
        server = Server("mysql", url, f"{folder}/socket")
        server.admin.execute("GRANT ALL ON `bystander%`.* TO app")
        server.admin.execute("SET GLOBAL innodb_buffer_pool_size = 4 << 30, innodb_redo_log_capacity = 4 << 30")
        yield server
    finally:
        subprocess.run([script, "stop", folder], check=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--store", help="the URL of a database of a PostgreSQL server; without it, MySQL is started")
    parser.add_argument("--program", default=SOURCE / "build/release/bin/postrider", type=os.path.abspath)
    parser.add_argument("--shapes", nargs="+", choices=SHAPES, default=list(SHAPES))
    parser.add_argument("--waiting", type=int, default=1_000_000, help="events of the backlog")
    parser.add_argument("--events", type=int, default=25_000, help="of the bystander in each round")
    parser.add_argument("--pairs", type=int, default=3)
    options = parser.parse_args()
    figures: Figures = {"s": {}, "events/s": {}, "ms": {}}
    with (http.server.ThreadingHTTPServer(("127.0.0.1", 0), Webhook) as webhook,
          tempfile.TemporaryDirectory() as options.folder, contextlib.ExitStack() as stack):
        threading.Thread(target=webhook.serve_forever, daemon=True).start()
        server = (Server("postgres", options.store) if options.store
                  else stack.enter_context(mysql_server(options.folder)))
        measure_server(server, options, webhook.server_port, figures)
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
