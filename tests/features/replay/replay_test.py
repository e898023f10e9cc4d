"""`postrider replay` with real relays: on every store, under kills, and against failing destinations."""

import collections
import contextlib
import http.server
import json
import pathlib
import socket
import subprocess
import threading
import time
import uuid
from collections.abc import Iterator
from typing import Any

from own_servers import (
    PROGRAM,
    Mariadb,
    Mysql,
    Postgres,
    ProgramTest,
    Sqlite,
    database_server,
    eventually,
    free_port,
    keep_log,
    need,
    running,
)

AGGREGATES = 37
SEARCH = '[[routes]]\nname = "search"\nevents = ["order.*"]\nto = "file:search.jsonl"\n'
OTHERS = """
    [[routes]]
    name = "billing"
    to = "file:billing.jsonl"
    [[routes]]
    name = "ship"
    events = ["order.paid"]
    job = "ship"
    queue = "parcels"
    """


class Replays(ProgramTest):
    """Starts with the routes `billing` and `ship`. The route `search` is added later."""

    MARK = "row"
    ORDERS = AGGREGATES

    def open_database(self) -> Any:
        return Sqlite(self.folder / "app.db")

    def setUp(self) -> None:
        super().setUp()
        self.database = self.open_database()
        self.use(OTHERS)
        self.cli("migrate")
        self.sql = self.enterContext(self.database.session())
        self.written = 0

    def use(self, routes: str) -> None:
        self.configure(f"""
            store = "{self.database.url()}"
            admin.listen = "off"
            retention.archive_file = "archive.jsonl"
            relay = {{ sleep = "50ms", lease_time = "1s", lease_renewal = "200ms", mark = "{self.MARK}" }}
            {routes}""")

    def write(self, count: int, kind: str = "order.placed") -> None:
        """The payload of an event is its number, and its aggregate is that modulo AGGREGATES."""
        numbers = range(self.written, self.written + count)
        rows = ", ".join(f"('order', '{n % AGGREGATES}', '{kind}', '{n}')" for n in numbers)
        columns = "aggregate_type, aggregate_id, type, payload"
        self.sql.run(f"INSERT INTO outbox_events ({columns}) VALUES {rows}")
        self.written += count

    @contextlib.contextmanager
    def relay(self) -> Iterator["subprocess.Popen[bytes]"]:
        """Kills the relay at the end."""
        log = self.folder / f"{uuid.uuid4()}.log"
        with (
            log.open("w") as errors,
            running(PROGRAM, "relay", "--loop", cwd=self.folder, stderr=errors) as process,
        ):
            yield process
        keep_log(self, log.read_text())

    def replay(self, *words: str, code: int = 0) -> Any:
        return json.loads(self.cli("replay", *words, "--format", "json", code=code))

    def count(self, *words: str) -> int:
        return int(self.replay("--route", "search", "--dry-run", *words)["total"])

    def await_replay(self, **fields: object) -> Any:
        """Waits until the latest replay has these fields. A string may be a part of the value."""

        def look() -> Any:
            row = self.replay("list")["replays"][0]
            fits = all(
                wanted in row[name] if isinstance(wanted, str) else wanted == row[name]
                for name, wanted in fields.items()
            )
            return fits and row

        return eventually(look, interval=0.1)

    def records(self, route: str) -> Iterator[Any]:
        """Skips a line that a kill has cut."""
        with (self.folder / f"{route}.jsonl").open() as lines:
            for line in lines:
                with contextlib.suppress(json.JSONDecodeError):
                    yield json.loads(line)

    def numbers(self, route: str) -> list[int]:
        return [int(record["payload"]) for record in self.records(route)]

    def assert_complete_and_ordered(self, numbers: list[int], expected: range) -> None:
        first_copies = list(dict.fromkeys(numbers))
        self.assertEqual(sorted(first_copies), list(expected))
        last: dict[int, int] = collections.defaultdict(lambda: -1)
        for number in first_copies:
            self.assertGreater(number, last[number % self.ORDERS])
            last[number % self.ORDERS] = number

    def replay_with_two_kills(self, rate: int) -> list[int]:
        """Returns the peak memory of the three relays, in KiB."""
        self.use(SEARCH + OTHERS)
        started = self.replay("--route", "search", "--rate", str(rate), "--yes")
        self.assertEqual((started["state"], started["total"]), ("waiting", self.written))
        peaks = []
        for goal in (self.written // 10, self.written * 3 // 10, self.written):
            with self.relay() as process:
                sent = 0
                while sent < goal:  # Each step must make progress within the usual timeout.
                    sent = self.await_more_than(sent)
                status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
                peaks.append(int(status.split("VmHWM:")[1].split()[0]))
                if goal == self.written:
                    self.await_replay(state="completed", sent=self.written, failed=0)
        numbers = self.numbers("search")
        self.assert_complete_and_ordered(numbers, range(self.written))
        self.assertLessEqual(len(numbers), self.written + 2 * min(rate // 10, 1000))
        return peaks

    def await_more_than(self, sent: int) -> int:
        query = f"SELECT sent FROM outbox_replays WHERE sent > {sent}"
        return int(eventually(lambda: self.sql.run(query))[0][0])


class OnSqlite(Replays):
    def test_a_new_route_is_backfilled_in_order_while_the_relay_is_killed_twice(self) -> None:
        self.write(2990)
        self.write(10, "order.paid")
        self.cli("relay", "--drain")
        originals = {record["id"]: record for record in self.records("billing")}

        peaks = self.replay_with_two_kills(rate=2000)

        self.assertLess(peaks[-1], peaks[0] + 16 * 1024)
        self.assertEqual({record["id"]: record for record in self.records("search")}, originals)
        self.assertEqual(len(self.numbers("billing")), 3000)
        self.assertEqual(self.sql.count("outbox_deliveries"), 10)
        audit = self.sql.run("SELECT action, object FROM postrider_audit WHERE action <> 'migrate'")
        self.assertEqual(audit, [("replay", "search")])

    def test_filters_select_and_the_archive_is_merged_with_the_table(self) -> None:
        self.write(80)
        self.write(5, "invoice.sent")
        self.cli("relay", "--drain")
        time.sleep(0.01)
        self.cli("purge", "--events", "--older-than", "1ms")
        self.assertEqual(self.sql.count("outbox_events"), 0)
        self.write(20, "order.viewed")
        self.cli("relay", "--drain")
        # A purge may write events out of order and twice, and a crash may cut a line.
        archive = self.folder / "archive.jsonl"
        lines = archive.read_text().splitlines()
        archive.write_text("\n".join([lines[3][:90], *reversed(lines), lines[7], ""]))
        self.use(SEARCH + OTHERS)

        self.assertEqual(self.count(), 20)
        self.assertEqual(self.count("--archive"), 100)
        self.assertEqual(self.count("--archive", "--type", "order.placed"), 80)
        self.assertEqual(self.count("--type", "order.*"), 20)
        self.assertEqual(self.count("--archive", "--aggregate", "order/12"), 3)
        self.assertEqual(self.count("--archive", "--until", "1h"), 0)
        newer = next(each for each in self.records("billing") if each["type"] == "order.viewed")
        self.assertLessEqual(self.count("--archive", "--since", newer["created_at"]), 20)
        self.assertEqual(self.count("--archive", "--since", "1h"), 100)
        self.assertEqual(self.replay("list")["replays"], [])

        with self.relay():
            done = self.replay("--route", "search", "--archive", "--yes", "--wait")
        self.assertEqual((done["sent"], done["left_out"]["unreadable"]), (100, 1))
        originals = [each for each in self.records("billing") if each["type"] != "invoice.sent"]
        replayed = list(self.records("search"))
        self.assertCountEqual(replayed, originals)
        for aggregate in range(AGGREGATES):
            own = [int(each["seq"]) for each in replayed if each["aggregate_id"] == str(aggregate)]
            self.assertEqual(own, sorted(own))

    def test_a_job_is_no_event_but_an_event_without_a_payload_is_one(self) -> None:
        def replayed(*flags: str) -> list[str]:
            (self.folder / "billing.jsonl").write_text("")
            with self.relay():
                self.replay("--route", "billing", "--yes", "--wait", *flags)
            return sorted(each["type"] for each in self.records("billing"))

        job = self.cli("job", "enqueue", "reset", "--aggregate", "user/1", "--payload", '"c4n4ry"').strip()
        self.cli("job", "cancel", job)
        self.cli("job", "rerun", job, "--yes")
        self.cli("job", "cancel", "--all", "--yes")
        self.sql.run("INSERT INTO outbox_events (type) VALUES ('cache.cleared')")
        self.write(1)
        self.cli("relay", "--drain")
        self.cli("erase", "--aggregate", "order/0", "--yes")
        self.assertEqual(replayed(), ["cache.cleared"])

        time.sleep(0.01)
        self.cli("purge", "--events", "--older-than", "1ms")
        archive = self.folder / "archive.jsonl"
        self.assertEqual((self.sql.count("outbox_events"), archive.read_text().count("\n")), (0, 2))
        self.assertEqual(replayed("--archive"), ["cache.cleared"])

        # Version 0.7.0 wrote no `erased_at`, and also archived jobs.
        archive.write_text(archive.read_text().replace('"erased_at":null,', "")
                           .replace('"payload":""', '"payload":"1"'))
        plan = self.replay("--route", "billing", "--archive", "--dry-run")
        self.assertEqual((plan["total"], plan["left_out"]["possible_jobs"]), (0, 1))
        self.assertEqual(replayed("--archive", "--type", "cache.cleared"), ["cache.cleared"])

    def test_a_replay_waits_for_a_paused_route_and_is_cancelled_and_resumed(self) -> None:
        self.write(40)
        self.sql.run("INSERT INTO outbox_events (type, payload_bytes) VALUES ('order.x', {})".format(
            r"'\xff00'" if isinstance(self.database, Postgres) else "x'ff00'"))
        self.cli("relay", "--drain")
        self.use(SEARCH + OTHERS)
        self.cli("route", "pause", "search")
        with self.relay():
            self.replay("--route", "search", "--rate", "1", "--yes")
            self.await_replay(state="waiting", detail="route resume search", sent=0)
            self.cli("route", "resume", "search")
            self.await_more_than(0)
            self.replay("--route", "search", "--type", "order.x", "--yes")
            self.await_replay(state="waiting", detail="replay 1 of this route")
            self.assertEqual(self.replay("cancel", "1")["state"], "cancelled")
            self.await_replay(state="completed", sent=1)
            self.assertLess(self.replay("show", "1")["sent"], 41)
            self.sql.run("UPDATE outbox_replays SET rate = 1000")
            self.assertEqual(self.replay("resume", "1", "--wait")["sent"], 41)
        payloads = [each.get("payload", each.get("payload_base64")) for each in self.records("search")]
        self.assertCountEqual(payloads, [*map(str, range(40)), "/wA=", "/wA="])


class OnServer(OnSqlite):
    DATABASE: Any
    port: int

    @classmethod
    def setUpClass(cls) -> None:
        cls.port = cls.enterClassContext(database_server(cls.DATABASE.__name__.lower()))

    def open_database(self) -> Any:
        return self.enterContext(self.DATABASE(self.port))


class OnPostgres(OnServer):
    DATABASE = Postgres


class OnPostgresWithCursorMark(OnPostgres):
    MARK = "cursor"


class OnMariadb(OnServer):
    DATABASE = Mariadb


class OnMysql(OnServer):
    DATABASE = Mysql


class MillionEvents(Replays):
    ORDERS = 499

    def open_database(self) -> Any:
        return self.enterContext(Postgres(self.enterContext(database_server("postgres"))))

    def test_all_arrive_in_order_with_flat_memory_while_the_relay_is_killed_twice(self) -> None:
        self.written = 1_000_000
        self.sql.run(f"""SET postrider.ordering = off;
            INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload, routed_at)
            SELECT 'order', n % {self.ORDERS}, 'order.placed', n, now()
            FROM generate_series(0, {self.written - 1}) AS n ORDER BY n""")
        peaks = self.replay_with_two_kills(rate=1_000_000)
        print(f"Peak memory of the three relays, in KiB: {peaks}")
        self.assertLess(peaks[-1], peaks[0] + 8 * 1024)

    def test_an_unsorted_archive_that_exceeds_the_index_arrives_in_order(self) -> None:
        expected = range(520_000)
        with (self.folder / "archive.jsonl").open("w") as archive:
            for n in reversed(expected):
                archive.write(
                    f'{{"id":"00000000-0000-7000-8000-{n:012x}","seq":"{n + 1}",'
                    f'"aggregate_type":"order","aggregate_id":"{n % self.ORDERS}","type":"order.x",'
                    f'"created_at":"2020-01-01T00:00:00.000000Z","payload":"{n}"}}\n'
                )
        self.use(SEARCH)
        with self.relay():
            self.replay("--route", "search", "--archive", "--rate", "1000000", "--yes", "--wait")
        self.assert_complete_and_ordered(self.numbers("search"), expected)


class Webhook(http.server.ThreadingHTTPServer):
    """Answers with `statuses[payload]`, or else with `status`."""

    request_queue_size = 64

    class Handler(http.server.BaseHTTPRequestHandler):
        server: "Webhook"

        def do_POST(self) -> None:
            number = int(self.rfile.read(int(self.headers["Content-Length"])))
            status = self.server.statuses.get(number, self.server.status)
            if status == 200:
                self.server.accepted.append(number)
            self.send_response(status)
            self.send_header("Content-Length", "0")
            self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.status = 200
        self.statuses: dict[int, int] = {}
        self.accepted: list[int] = []
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()


class Policies(Replays):
    def use_webhook(self, more: str = "", retry_delays: str = '["50ms", "50ms"]') -> Webhook:
        hook = Webhook()
        self.addCleanup(hook.server_close)
        self.addCleanup(hook.shutdown)
        self.use(f"""
            [[routes]]
            name = "search"
            to = "http://127.0.0.1:{hook.server_port}"
            retry_delays = {retry_delays}
            {more}
            [routes.http]
            plain_http = true
            allow = ["127.0.0.1"]
            statuses = ["400=rejected", "503=unavailable"]
            {OTHERS}""")
        return hook

    def test_an_outage_is_waited_out_and_a_failed_event_holds_back_its_successors(self) -> None:
        self.write(100)
        self.cli("relay", "--drain")
        hook = self.use_webhook()
        hook.status, hook.statuses = 503, {50: 500, 60: 400}
        with self.relay():
            self.replay("--route", "search", "--yes")
            self.await_replay(state="running", detail="unavailable", sent=0)
            hook.status = 200
            self.await_replay(state="failed", sent=50, detail="replay resume 1")
            self.assertNotIn(50 + AGGREGATES, hook.accepted)

            del hook.statuses[50]
            self.assertEqual(self.replay("resume", "1", "--wait", code=1)["sent"], 60)
            self.assertNotIn(60 + AGGREGATES, hook.accepted)
            done = self.replay("resume", "1", "--skip-failed", "--wait", code=1)
        self.assertEqual((done["state"], done["sent"], done["failed"]), ("completed", 99, 1))
        self.assertEqual(set(hook.accepted), set(range(100)) - {60})
        self.assertEqual(self.sql.count("outbox_deliveries"), 0)

    def test_a_last_event_that_draws_a_502_fails_and_is_skipped_after_a_resume(self) -> None:
        self.write(3)
        self.cli("relay", "--drain")
        hook = self.use_webhook()
        hook.statuses = {2: 502}
        with self.relay():
            self.replay("--route", "search", "--yes")
            self.await_replay(state="failed", sent=2, detail="Other messages were accepted")
            self.replay("resume", "1", "--skip-failed")
            self.await_replay(state="completed", sent=2, failed=1)

    def test_with_outage_counts_an_outage_uses_up_the_retries(self) -> None:
        self.write(3)
        self.cli("relay", "--drain")
        self.use_webhook("outage_counts = true").status = 503
        with self.relay():
            self.replay("--route", "search", "--skip-failed", "--yes")
            self.await_replay(state="completed", sent=0, failed=3)

    def test_other_aggregates_go_on_while_an_event_that_may_be_skipped_waits(self) -> None:
        self.write(30)
        self.cli("relay", "--drain")
        hook = self.use_webhook(retry_delays='["1h"]')
        hook.statuses = {1: 500}
        with self.relay():
            self.replay("--route", "search", "--rate", "50", "--skip-failed", "--yes")
            eventually(lambda: len(hook.accepted) == 29)
            self.await_replay(state="running", sent=1, detail="will be retried")

    def test_every_line_of_the_archive_that_is_no_event_is_counted(self) -> None:
        self.write(2)
        self.cli("relay", "--drain")
        time.sleep(0.01)
        self.cli("purge", "--events", "--older-than", "1ms")
        archive = self.folder / "archive.jsonl"
        first, second = archive.read_bytes().splitlines()
        archive.write_bytes(b"\n".join([b"\x1f\x8b\x08", b"", first, b"{}", second[:40]]))

        plan = self.replay("--route", "billing", "--archive", "--dry-run")
        self.assertEqual((plan["total"], plan["left_out"]["unreadable"]), (1, 3))
        self.assertIn("cannot be read", self.cli("replay", "--route", "billing", "--archive", "--dry-run"))

    def test_undelivered_discarded_and_erased_events_are_left_out(self) -> None:
        hook = self.use_webhook()
        hook.statuses = {1: 400, 2: 400}
        self.write(AGGREGATES + 2)
        self.cli("relay")
        letter = self.sql.run("SELECT id FROM outbox_deliveries WHERE event_seq = 3")[0][0]
        self.cli("dead", "discard", letter, "--yes")
        self.cli("erase", "--aggregate", "order/5", "--yes")
        self.write(1)

        plan = self.replay("--route", "search", "--dry-run")
        self.assertEqual(
            plan["left_out"],
            {"undelivered": 3, "discarded": 1, "empty": 1, "possible_jobs": 0, "unreadable": 0},
        )
        self.assertEqual(plan["total"], self.written - 5)
        self.assertEqual(self.count("--include-discarded", "--include-empty"), self.written - 3)
        self.assertIn("add --include-empty", self.cli("replay", "--route", "search", "--dry-run"))

    def test_bad_input_is_refused_and_starts_nothing(self) -> None:
        self.write(1)
        self.cli("relay")
        billing = ("--route", "billing")
        for words, code, message in [
            ((), 64, "Use --route"),
            (billing, 64, "Use --yes"),
            ((*billing, "--rate", "0"), 64, "--rate"),
            (("--route", "biling"), 65, "Did you mean billing?"),
            (("--route", "ship", "--archive"), 65, "cannot make jobs for them"),
            ((*billing, "--since", "yesterday"), 65, "neither a duration nor a time"),
            ((*billing, "--since", "1h", "--until", "2h"), 65, "later than --until"),
            ((*billing, "--aggregate", "order/"), 65, "TYPE/ID"),
            ((*billing, "--archive"), 78, "archive.jsonl cannot be read"),
            (("cancel", "7"), 65, "no replay 7"),
        ]:
            with self.subTest(words):
                self.assertIn(message, self.cli("replay", *words, code=code))
        self.assertIn("No replay was started", self.cli("replay", *billing, "--type", "x", "--yes"))
        self.assertEqual(self.sql.count("outbox_replays"), 0)


class OnJetStream(Replays):
    def ask(self, port: int, api: str, request: object) -> Any:
        body = json.dumps(request)
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port), 5) as line:
            line.sendall(
                'CONNECT {"verbose":false}\r\nSUB answer 1\r\n'
                f"PUB $JS.API.STREAM.{api}.orders answer {len(body)}\r\n{body}\r\n".encode()
            )
            with line.makefile() as lines:
                return next((json.loads(one) for one in lines if one.startswith("{")), {})
        return {}

    def test_the_deduplication_window_does_not_swallow_replayed_events(self) -> None:
        port = self.enterContext(free_port())
        server = [need("nats-server"), "-js", "-a", "127.0.0.1", "-p", str(port), "-sd", self.folder]
        self.enterContext(running(*server, stderr=subprocess.DEVNULL))
        stream = {"name": "orders", "subjects": ["order.>"]}
        eventually(lambda: "config" in self.ask(port, "CREATE", stream))
        self.use(f'[[routes]]\nname = "search"\nto = "nats://127.0.0.1:{port}"')
        self.write(50)
        self.cli("relay", "--drain")
        with self.relay():
            for copies in (2, 3):
                self.replay("--route", "search", "--yes", "--wait")
                self.assertEqual(self.ask(port, "INFO", {})["state"]["messages"], copies * 50)
