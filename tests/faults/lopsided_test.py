"""Lopsided data on every store: one bad event, one busy aggregate, and large events."""

import http.server
import pathlib
import re
import threading
import time

from own_servers import (PROGRAM, Mariadb, Postgres, ProgramTest, Sqlite, database_server, eventually,
                     running)

BATCH_BYTES = 8 << 20
LARGE_EVENTS, LARGE_BYTES = 400, 250_000


class Endpoint(http.server.ThreadingHTTPServer):
    """Answers each request with `answer(body)`, and keeps the start of the bodies it accepted."""

    request_queue_size = 64

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_POST(self):
            body = self.rfile.read(int(self.headers["Content-Length"]))[:20].decode()
            status = self.server.answer(body)
            if status == 200:
                self.server.accepted.append(body)
            self.send_response(status)
            self.send_header("Content-Length", "0")
            self.end_headers()

        def log_message(self, *_):
            pass

    def __init__(self):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.answer, self.accepted = lambda _: 200, []
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def handle_error(self, *_):
        """The relay is killed at the end of a test, with its connections open."""

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class OnAnyStore:
    LARGE_TEXT = f"repeat('x', {LARGE_BYTES})"
    LARGE_HEADERS = f"""concat('{{"note":"', {LARGE_TEXT}, '"}}')"""

    def setUp(self):
        super().setUp()
        self.database = self.make_database()
        self.endpoint = self.enterContext(Endpoint())
        self.configure(f"""
            store = "{self.database.url()}"
            [admin]
            listen = "off"
            [relay]
            batch = 200
            batch_bytes = {BATCH_BYTES}
            sleep = "20ms"
            settle_timeout = "200ms"
            lease_time = "2m"
            store_timeout = "1m"
            [[routes]]
            name = "hook"
            events = ["order.*"]
            to = "http://127.0.0.1:{self.endpoint.server_port}/"
            timeout = "5m"
            retry_delays = ["50ms"]
            [routes.http]
            plain_http = true
            allow = ["127.0.0.1"]
            statuses = ["502=unavailable"]
            """)
        self.cli("migrate")
        self.sql = self.enterContext(self.database.session())

    def write(self, events):
        """Each event is an aggregate id and a payload."""
        rows = ", ".join(f"('order', '{key}', 'order.placed', '{body}')" for key, body in events)
        self.sql.run("INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) "
                     f"VALUES {rows}")

    def write_large(self, event_type, payload, headers="NULL"):
        rows = ", ".join([f"('{event_type}', {payload}, {headers})"] * (LARGE_EVENTS // 10))
        for _ in range(10):
            self.sql.run(f"INSERT INTO outbox_events (type, payload, headers) VALUES {rows}")

    def relay(self):
        log = self.enterContext((self.folder / "relay.log").open("a"))
        return running(PROGRAM, "relay", "--loop", cwd=self.folder, stderr=log)

    def peak_memory(self, process):
        status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
        return int(re.search(r"VmHWM:\s*(\d+)", status)[1]) << 10

    def idle_memory(self):
        with self.relay() as relay:
            self.write([("first", "first")])
            eventually(lambda: not self.sql.count("outbox_events WHERE routed_at IS NULL"))
            peak = self.peak_memory(relay)
            relay.terminate()
            relay.wait()
        return peak

    def test_an_event_that_always_draws_unavailable_becomes_the_only_dead_letter(self):
        self.endpoint.answer = lambda body: 502 if body == "bad" else 200
        self.write([("bad", "bad")] + [("bad", f"behind{n}") for n in range(500)])
        with self.relay():
            eventually(lambda: "route_paused" in (self.folder / "relay.log").read_text())
            self.write([(n, f"good{n}") for n in range(100)])

            eventually(lambda: len(self.endpoint.accepted) == 100)
            eventually(lambda: self.sql.count("outbox_deliveries WHERE status = 'failed'"))

        self.assertEqual(set(self.endpoint.accepted), {f"good{n}" for n in range(100)})
        self.assertEqual(self.sql.run("SELECT event_seq, failure_code FROM outbox_deliveries "
                                      "WHERE attempts > 0"), [(1, "http_502")])

    def test_another_aggregate_and_its_retry_pass_a_busy_one_that_stays_in_order(self):
        busy = [f"busy{n}" for n in range(1500)]
        quiet_answers = [200, 500]

        def answer(body):
            if body == "quiet":
                return quiet_answers.pop()
            time.sleep(0.1 if quiet_answers else 0)
            return 200

        self.endpoint.answer = answer
        self.write([("busy", body) for body in busy] + [("quiet", "quiet")])
        with self.relay():
            eventually(lambda: "quiet" in self.endpoint.accepted)
            eventually(lambda: len(self.endpoint.accepted) > len(busy))

        self.assertLess(self.endpoint.accepted.index("quiet"), len(busy) // 2)
        self.assertEqual([body for body in self.endpoint.accepted if body != "quiet"], busy)

    def test_large_payloads_behind_a_slow_endpoint_take_less_than_four_batches_of_memory(self):
        idle = self.idle_memory()
        self.endpoint.answer = lambda _: time.sleep(0.05) or 200
        self.write_large("order.scanned", self.LARGE_TEXT)
        with self.relay() as relay:
            eventually(lambda: len(self.endpoint.accepted) > 100)

            self.assertLess(self.peak_memory(relay) - idle, 4 * BATCH_BYTES)

    def test_large_headers_of_held_events_take_less_than_four_batches_of_memory(self):
        idle = self.idle_memory()
        self.write_large("unheard.of", "'{}'", self.LARGE_HEADERS)
        for start in ["holds them", "reads them again"]:
            with self.subTest(start), self.relay() as relay:
                self.write([(start, start)])
                eventually(lambda body=start: body in self.endpoint.accepted)

                self.assertLess(self.peak_memory(relay) - idle, 4 * BATCH_BYTES)
                relay.terminate()
                relay.wait()


class OnSqlite(OnAnyStore, ProgramTest):
    LARGE_TEXT = f"hex(zeroblob({LARGE_BYTES // 2}))"
    LARGE_HEADERS = f"json_object('note', {LARGE_TEXT})"

    def make_database(self):
        return Sqlite(self.folder / "app.db")


class OnAnyServer(OnAnyStore):
    @classmethod
    def setUpClass(cls):
        cls.port = cls.enterClassContext(database_server(cls.DATABASE.__name__.lower()))

    def make_database(self):
        return self.enterContext(self.DATABASE(self.port))


class OnPostgres(OnAnyServer, ProgramTest):
    DATABASE = Postgres


class OnMariadb(OnAnyServer, ProgramTest):
    DATABASE = Mariadb
