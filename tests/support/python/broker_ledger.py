"""Numbered events go through a broker to receivers, and as jobs to a worker. The ledger says what arrived."""

import contextlib
import json
import subprocess
import threading
from collections.abc import Iterator, Sequence

from own_servers import PROGRAM, ProgramTest, Sqlite, eventually, keep_log, running

HANDLER = "--exec", "sh", "-c", '''read -r event; printf '%s\\n' "$event" >>"$0"'''


class BrokerLedger(ProgramTest):
    """An event's aggregate type names its queue or stream. That of the jobs is "parcels"."""

    def setUp(self) -> None:
        super().setUp()
        self.database = Sqlite(self.folder / "shop.db")
        self.sql = self.enterContext(self.database.session())
        self.written: list[tuple[str, int]] = []  # the aggregate of each event
        self.jobs: list[int] = []
        self.daemons: dict[str, subprocess.Popen[bytes]] = {}

    def route_to(self, url: str, keys: str, queues: Sequence[str], retries: int = 0) -> None:
        """Without `retries`, whatever uses an attempt becomes a dead letter and fails the test."""
        self.url, self.queues = url, queues
        common = f'to = "{url}"\nretry_delays = {json.dumps(["1s"] * retries)}'
        self.configure(f"""
            store = "{self.database.url()}"
            admin.listen = "off"
            relay = {{ sleep = "50ms", probe_max = "500ms" }}
            [[routes]]
            name = "ship"
            events = ["order.paid"]
            job = "ship"
            queue = "parcels"
            {common}
            [[routes]]
            name = "orders"
            {common}
            {keys}""")
        self.cli("migrate")

    def start(self, name: str, *words: str) -> None:
        path = self.folder / f"{name}.log"
        log = self.enterContext(path.open("w"))
        self.addCleanup(lambda: keep_log(self, path.read_text()))
        self.daemons[name] = self.enterContext(running(PROGRAM, *words, cwd=self.folder, stdout=log, stderr=log))

    def log(self, name: str) -> str:
        return (self.folder / f"{name}.log").read_text()

    def start_receiver(self, queue: str) -> None:
        self.start(queue, "receive", "--from", self.url, "--from-queue", queue, "--consumer", "billing",
                   *HANDLER, "events")

    def start_daemons(self) -> None:
        self.start("relay", "relay", "--loop")
        self.start("worker", "worker", "--from", self.url, "--from-queue", "parcels", *HANDLER, "jobs")
        for queue in self.queues:
            self.start_receiver(queue)

    def write(self, *queues: str) -> list[int]:
        """Writes a run of three events for each queue, and returns their numbers. The first is a job too."""
        first, rows = len(self.written), []
        self.jobs.append(first)
        order = len(self.jobs) % 4
        for number, queue in enumerate([*(queues or self.queues)] * 3, first):
            self.written.append((queue, order))
            rows.append(f"('{queue}', '{order}', 'order.{'paid' if number == first else 'changed'}', '{number}')")
        with self.database.session() as sql:
            sql.run(f"INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) VALUES {','.join(rows)}")
        return list(range(first, len(self.written)))

    @contextlib.contextmanager
    def writing(self) -> Iterator[None]:
        """Events and jobs arrive before and after the block, and are written all the time."""
        def write_until_stopped() -> None:
            while not stop.wait(0.2):
                self.write()

        self.await_events(self.write())
        self.check_ledger()
        stop, writer = threading.Event(), threading.Thread(target=write_until_stopped)
        writer.start()
        try:
            self.await_progress()
            yield
            self.await_progress()
        finally:
            stop.set()
            writer.join()
        self.check_ledger()

    def handled(self, name: str) -> list[int]:
        for daemon, process in self.daemons.items():
            if process.poll() is not None:
                self.fail(f"{daemon} has ended: {self.log(daemon)[-2000:]}")
        self.assertEqual(self.sql.run("SELECT failure_detail FROM outbox_deliveries WHERE status = 'failed'"), [])
        (self.folder / name).touch()
        return [int(json.loads(line)["payload"]) for line in (self.folder / name).read_text().split("\n")[:-1]]

    def await_events(self, numbers: Sequence[int]) -> None:
        eventually(lambda: set(numbers) <= set(self.handled("events")), interval=0.1)

    def await_progress(self) -> None:
        self.await_events(range(len(self.written) + 6 * len(self.queues)))

    def check_ledger(self) -> None:
        """Each event was handled once and in the order of its aggregate, and each job ran once."""
        numbers = range(len(self.written))
        self.await_events(numbers)
        eventually(lambda: set(self.jobs) <= set(self.handled("jobs")), interval=0.1)
        self.assertEqual(sorted(self.handled("jobs")), self.jobs)
        aggregate = self.written.__getitem__
        self.assertEqual(sorted(self.handled("events"), key=aggregate), sorted(numbers, key=aggregate))
