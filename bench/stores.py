"""Measures how long a job waits in a worker of many stores. It prints the median and the maximum in ms, as JSON.

One Python worker at its defaults serves schemas of one database. It is measured while all stores are idle, and then
while one has a large backlog and the tables of another are locked, so that all its calls hang. A sample lasts from just
before COMMIT until the handler begins.
"""

import argparse
import contextlib
import json
import os
import random
import statistics
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import psycopg2  # type: ignore[import-untyped, unused-ignore]

SOURCE = Path(__file__).resolve().parents[1]
WORKER = """
import postrider, time
worker = postrider.Worker()

@worker.job("import")
def import_row(job):
    time.sleep(0.01)

@worker.job("probe")
def probe(job):
    with open("started", "a") as started:
        started.write(f"{time.time() - job.payload}\\n")

worker.work()
"""
TIMEOUT_SECONDS = 120


def connect(url: str, database: str | None = None) -> Any:
    connection = psycopg2.connect(url, dbname=database)
    connection.autocommit = True
    return connection.cursor()


@contextlib.contextmanager
def new_database(url: str) -> Iterator[str]:
    admin, name = connect(url), f"stores_{uuid.uuid4().hex}"
    admin.execute(f"CREATE DATABASE {name}")
    try:
        yield name
    finally:
        admin.execute(f"DROP DATABASE {name} WITH (FORCE)")


def sample(writer: Any, stores: list[str], started: Path) -> dict[str, int]:
    """Gives each store one job, out of step with the worker's polls."""
    started.write_text("")
    for store in stores:
        time.sleep(random.uniform(0.1, 0.3))
        writer.execute(f"SELECT {store}.postrider_enqueue('default', 'probe', '{time.time()}')")
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while len(waits := [1000 * float(line) for line in started.read_text().split()]) < len(stores):
        if time.monotonic() > deadline:
            raise RuntimeError(f"only {len(waits)} of {len(stores)} jobs have started")
        time.sleep(0.1)
    return {"median": round(statistics.median(waits)), "maximum": round(max(waits))}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--store", required=True, help="the URL of a database of a PostgreSQL server")
    parser.add_argument("--program", default=SOURCE / "build/release/bin/postrider", type=os.path.abspath)
    parser.add_argument("--stores", type=int, default=20)
    parser.add_argument("--waiting", type=int, default=100_000, help="jobs of the backlog")
    parser.add_argument("--samples", type=int, default=100)
    options = parser.parse_args()
    stores = [f"tenant_{number}" for number in range(options.stores)]
    busy, locked, *others = stores
    environment = os.environ | {"POSTRIDER": options.program, "PYTHONPATH": str(SOURCE / "clients/python")}
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        database = stack.enter_context(new_database(options.store))
        address, mark, parameters = options.store.partition("?")
        (folder / "postrider.toml").write_text(f"""store = "{address.rpartition('/')[0]}/{database}{mark}{parameters}"
                                                   schema = "{{store}}"
                                                   stores.names = {json.dumps(stores)}""")
        subprocess.run([options.program, "migrate"], cwd=folder, check=True, capture_output=True)
        log = stack.enter_context((folder / "worker.log").open("w"))
        worker = stack.enter_context(subprocess.Popen([sys.executable, "-B", "-c", WORKER], cwd=folder,
                                                      env=environment, stderr=log))
        stack.callback(worker.terminate)
        writer, holder = connect(options.store, database), connect(options.store, database)
        stack.callback(holder.connection.close)
        sample(writer, stores, folder / "started")  # The stores start one by one, so this waits for all.
        figures = {"idle": sample(writer, random.choices(others, k=options.samples), folder / "started")}
        writer.execute(f"SELECT count({busy}.postrider_enqueue('default', 'import', '{{}}'))"
                       f" FROM generate_series(1, {options.waiting})")
        holder.execute(f"BEGIN; LOCK {locked}.outbox_deliveries, {locked}.outbox_workers")
        figures["troubled"] = sample(writer, random.choices(others, k=options.samples), folder / "started")
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
