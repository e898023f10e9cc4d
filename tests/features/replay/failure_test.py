"""The failure suite for the loops that send events to a route."""

import contextlib
import http.server
import json
import threading
from collections.abc import Iterator

from failure_suite import FailureSuite, Item, Loop


class Endpoint(http.server.ThreadingHTTPServer):
    """Answers as a gateway does: with 502 to a poison item, and to all while it is down."""

    request_queue_size = 64

    class Handler(http.server.BaseHTTPRequestHandler):
        server: "Endpoint"

        def do_POST(self) -> None:
            item = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            fails = item["poison"] or self.server.down
            if not fails:
                self.server.accepted.append(item["number"])
            self.send_response(502 if fails else 200)
            self.send_header("Content-Length", "0")
            self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.down = False
        self.accepted: list[int] = []
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()


class SendingLoop(Loop):
    def prepare(self) -> None:
        self.endpoint = Endpoint()
        self.addCleanup(self.endpoint.server_close)
        self.addCleanup(self.endpoint.shutdown)
        self.configure(f"""
            store = "{self.database.url()}"
            admin.listen = "off"
            [relay]
            sleep = "50ms"
            lease_time = "1s"
            lease_renewal = "200ms"
            probe_max = "300ms"
            [[routes]]
            name = "search"
            to = "http://127.0.0.1:{self.endpoint.server_port}"
            retry_delays = ["50ms"]
            http = {{ plain_http = true, allow = ["127.0.0.1"] }}""")
        self.cli("migrate")

    def insert(self, items: list[Item], routed_at: str) -> None:
        for item in items:
            self.sql.run(f"""
                INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload, routed_at)
                VALUES ('order', '{item.key}', 'order.placed', '{item.payload}', {routed_at})""")

    def handled(self) -> list[int]:
        return list(self.endpoint.accepted)

    @contextlib.contextmanager
    def outage(self) -> Iterator[None]:
        self.endpoint.down = True
        yield
        self.endpoint.down = False


class Replay(FailureSuite, SendingLoop):
    COMMIT = ("UPDATE", "outbox_replays", "NEW.done_seq > OLD.done_seq")
    FEATURE = "replay"
    REPEATS_PER_LOST_COMMIT = 20

    def offer(self, items: list[Item]) -> None:
        self.insert(items, routed_at="now()")
        # A batch is a tenth of the rate. Large items must be bounded by their bytes alone.
        rate = 10_000 if items[0].size else 10 * self.REPEATS_PER_LOST_COMMIT
        self.cli("replay", "--route", "search", "--rate", str(rate), "--skip-failed", "--yes")

    def set_aside(self) -> int:
        return int(json.loads(self.cli("replay", "show", "1", "--format", "json"))["failed"])

    def is_recorded(self) -> bool:
        return bool(self.sql.count("outbox_replays WHERE state = 'completed'"))
