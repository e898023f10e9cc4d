"""Measures what a worker of many stores costs in memory, and prints the figures as JSON.

One Python worker at its defaults serves schemas of one database. It is measured while all stores are idle, and again
while all have work at once. The server must run on this machine, because its memory is read from /proc. The schemas
stay in the database, so that a second run starts sooner.
"""

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

import psycopg2  # type: ignore[import-untyped, unused-ignore]

SOURCE = Path(__file__).resolve().parents[1]
WORKER = """
import os, sys, postrider
worker = postrider.Worker()
finished = os.open("finished", os.O_WRONLY | os.O_APPEND)

@worker.job("probe", on=sys.argv[1] or None)
def probe(job):
    os.write(finished, b".")

worker.work()
"""
TIMEOUT_SECONDS = 900


def private_mb(pid: int) -> float:
    """Leaves out the shared buffers, which do not grow with the number of stores."""
    try:
        return int(re.findall(r"RssAnon:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())[0]) / 1000
    except (OSError, IndexError):  # The process has ended.
        return 0


class Run:
    def __init__(self, url: str, stores: list[str], folder: Path, worker: int, event_type: str) -> None:
        self.stores, self.finished, self.worker = stores, folder / "finished", worker
        self.url, self.event_type = url, event_type
        self.observer = self.connect()
        self.written = 0

    def connect(self) -> Any:
        connection = psycopg2.connect(self.url)
        connection.autocommit = True
        return connection.cursor()

    def write(self, count: int) -> None:
        """Gives each store this many jobs or events, in one transaction for each store."""
        writer = self.connect()
        for store in self.stores:
            if self.event_type:
                statement = (f"INSERT INTO {store}.outbox_events (aggregate_type, aggregate_id, type, payload)"
                             f" SELECT 'order', n, '{self.event_type}', '{{}}'")
            else:
                statement = f"SELECT {store}.postrider_enqueue('default', 'probe', '{{}}')"
            writer.execute(f"{statement} FROM generate_series(1, {count}) n")
        writer.connection.close()
        self.written += count * len(self.stores)

    def usage(self) -> dict[str, float]:
        self.observer.execute("SELECT pid FROM pg_stat_activity"
                              " WHERE datname = current_database() AND application_name LIKE 'postrider%'")
        backends = [pid for pid, in self.observer.fetchall()]
        program = Path(f"/proc/{self.worker}/task/{self.worker}/children").read_text().split()
        return {"connections": len(backends), "server_mb": sum(map(private_mb, backends)),
                "worker_mb": sum(private_mb(int(pid)) for pid in program)}

    def peak(self, rounds: int, count: int, seconds: float) -> dict[str, int]:
        """The highest values until all work has finished, and for at least this many seconds."""
        begun = time.monotonic()
        samples = []
        while rounds > 0 or self.finished.stat().st_size < self.written or time.monotonic() < begun + seconds:
            if time.monotonic() > begun + TIMEOUT_SECONDS:
                raise RuntimeError(f"only {self.finished.stat().st_size} of {self.written} jobs have run")
            if rounds > 0:
                self.write(count)
                rounds -= 1
            time.sleep(1)
            samples.append(self.usage())
        highest = {name: round(max(sample[name] for sample in samples)) for name in samples[0]}
        return highest | {"seconds": round(time.monotonic() - begun)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--store", required=True, help="the URL of a PostgreSQL database for the schemas")
    parser.add_argument("--program", default=SOURCE / "build/release/bin/postrider", type=os.path.abspath)
    parser.add_argument("--stores", type=int, default=1000)
    parser.add_argument("--rounds", type=int, default=2, help="how often each store gets 10 jobs")
    parser.add_argument("--subscriber", dest="event_type", action="store_const", const="order.placed", default="",
                        help="write events for a subscriber instead of enqueueing jobs")
    options = parser.parse_args()
    stores = [f"tenant_{number}" for number in range(options.stores)]
    environment = os.environ | {"POSTRIDER": options.program, "PYTHONPATH": str(SOURCE / "clients/python")}
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "finished").touch()
        (folder / "postrider.toml").write_text(f"""store = {json.dumps(options.store)}
                                                   schema = "{{store}}"
                                                   stores.names = {json.dumps(stores)}""")
        subprocess.run([options.program, "migrate"], cwd=folder, check=True, capture_output=True)
        command = [sys.executable, "-B", "-c", WORKER, options.event_type]
        with subprocess.Popen(command, cwd=folder, env=environment) as worker:
            try:
                run = Run(options.store, stores, folder, worker.pid, options.event_type)
                figures = {"start": run.peak(1, 1, 0), "idle": run.peak(0, 0, 30),
                           "busy": run.peak(options.rounds, 10, 0)}
            finally:
                worker.terminate()
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
