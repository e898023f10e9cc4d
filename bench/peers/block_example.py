"""The README's C++ example at its defaults, on PostgreSQL and SQLite."""

import sqlite3
import time
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from tempfile import TemporaryDirectory

from block import Block, Figures
from blocks import Bench, analyze, load
from contestants import open_subscriber_jobs
from machine import LIVE, POSTRIDER, Process, call, sql, until

SUBSCRIBERS, EVENTS = 2, 2500
PROGRAMS = {"Postrider, C++": POSTRIDER.parents[1] / "bench/bench-example"}
EFFECTS = "CREATE TABLE effects (n bigint)"
SQLITE_EVENTS = f"""
    WITH RECURSIVE numbers (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM numbers WHERE n + 1 < ?)
    INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload)
    SELECT 'order', n, 'order.paid', json_object('n', n, 'pad', '{'x' * 280}') FROM numbers"""


def run_jobs(bench: Bench, name: str, db: str, number: Callable[[str], int]) -> Figures:
    """The clock runs from the first handler to the last result. `cpu_us` includes the server and the start."""
    jobs, spent = SUBSCRIBERS * bench.size(EVENTS), bench.meter(broker=False)
    with Process("example", PROGRAMS[name], db, jobs) as app:
        if not (app.says("all", 120) and until(lambda: number(open_subscriber_jobs(SUBSCRIBERS)) == 0, 10, 0.005)):
            raise RuntimeError(f"{name} has not finished its jobs: {app.err.read_text()[-1500:]}")
        ended, used = time.monotonic(), spent([app], jobs)
        [[_, first]] = app.last_words()
    if db.startswith("sqlite:"):
        del used["postgres_us"]
    effects = number("SELECT count(*) FROM effects")
    return {"per_s": jobs / (ended - first / 1e6), "cpu_us": sum(used.values()), **used,
            "missing": max(jobs - effects, 0), "repeated": max(effects - jobs, 0)}


def on_postgres(bench: Bench, name: str) -> Figures:
    def fill(db: str) -> None:
        call(PROGRAMS[name], db)
        sql(db, EFFECTS)
        load(db, "postrider", range(bench.size(EVENTS)))
        analyze(db)

    with bench.fresh(bench.template(("example", name), fill)) as (db, _):
        return run_jobs(bench, name, db, lambda query: int(sql(db, query)))


def on_sqlite(bench: Bench, name: str) -> Figures:
    with TemporaryDirectory(dir=LIVE) as folder:
        file = Path(folder) / "shop.db"
        call(PROGRAMS[name], f"sqlite:{file}")
        with closing(sqlite3.connect(file, timeout=60, isolation_level=None)) as db:
            db.execute(EFFECTS)
            db.execute(SQLITE_EVENTS, [bench.size(EVENTS)])
            return run_jobs(bench, name, f"sqlite:{file}", lambda query: int(db.execute(query).fetchall()[0][0]))


BLOCKS = [Block("example_postgres", list(PROGRAMS), on_postgres, profile="subscribers"),
          Block("example_sqlite", list(PROGRAMS), on_sqlite, profile="subscribers")]
