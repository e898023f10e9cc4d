"""The profile `production`, which gives most figures in the project's README."""

import functools
import json
from collections.abc import Callable
from contextlib import ExitStack

from block import Block, Figures, Goal
from block_jobs import jobs, start
from block_writers import pgbench, sustained
from blocks import Bench
from contestants import WORKERS
from machine import BIN, call, flags, sql
from production import production_beside

WRITERS = 16
UNREAD = "plain table, not read"


def event_writers(bench: Bench, name: str) -> Figures:
    write = functools.partial(pgbench, "prepared", writers=WRITERS)
    if name != UNREAD:
        return sustained(write, bench, name)
    with bench.fresh(bench.with_events("poller")) as (db, _):
        return {"per_s": write(db, "poller", bench.size(4))[1]}


def job_writers(bench: Bench, name: str) -> Figures:
    """`open_percent` is the part of the jobs that the worker has not finished when the writers stop."""
    worker = WORKERS[name]
    with bench.fresh(bench.with_jobs(worker, 0)) as (db, _), ExitStack() as stack:
        processes, spent = start(stack, worker, db, 0), bench.meter(broker=False)
        count, rate = json.loads(
            call(BIN / "writer", *flags(db=db, jobs=worker.family, writers=WRITERS, seconds=bench.size(4))))
        left = int(sql(bench.nearby(db), worker.open_jobs))
        return {"per_s": rate, **spent(processes, count), "open_percent": 100 * left / count}


def block(name: str, contestants: list[str], measure: Callable[[Bench, str], Figures], *goals: Goal) -> Block:
    return Block(f"production_{name}", contestants, lambda bench, who: measure(production_beside(bench), who), goals,
                 profile="production")


CPP, GO, TYPESCRIPT = "Postrider, C++, tuned", "Postrider, Go, tuned", "Postrider, TypeScript, tuned"
RIVER, GRAPHILE = "River, tuned", "graphile-worker, tuned"
BLOCKS = [
    block("writers", ["Postrider", "poller, equal delay", UNREAD], event_writers,
          Goal("writers of events", "per_s", "Postrider", ["poller, equal delay"], "0.75 or more"),
          Goal("writers of events", "per_s", "Postrider", [UNREAD])),
    block("job_writers", [GO, RIVER, GRAPHILE], job_writers,
          Goal("writers of jobs", "per_s", GO, [RIVER], "0.9 or more"),
          Goal("writers of jobs", "per_s", GO, [GRAPHILE])),
    block("latency", ["Postrider", "poller, tuned", "Debezium, 1 ms"],
          functools.partial(Bench.latency, rate=60, count=900),
          Goal("median latency", "p50_ms", "Postrider", ["Debezium, 1 ms"]),
          Goal("p99 latency", "p99_ms", "Postrider", ["Debezium, 1 ms"], "1 or less")),
    block("quiet_latency", ["Postrider", "Debezium, 1 ms"], functools.partial(Bench.latency, rate=4, count=100),
          Goal("median latency at a quiet rate", "p50_ms", "Postrider", ["Debezium, 1 ms"])),
    block("drain", ["Postrider", "poller, tuned", "Debezium, tuned"], Bench.drain,
          Goal("backlog to Kafka", "per_s", "Postrider", ["poller, tuned"], "1.5 or more"),
          Goal("backlog to Kafka", "per_s", "Postrider", ["Debezium, tuned"])),
    block("jobs", [CPP, GO, TYPESCRIPT, "Postrider, Python, tuned", RIVER, GRAPHILE, "Procrastinate, tuned"], jobs,
          *(Goal("jobs", "per_s", ours, [RIVER], "1.15 or more") for ours in (CPP, GO, TYPESCRIPT)),
          Goal("jobs", "per_s", TYPESCRIPT, [GRAPHILE], "0.7 or more"),
          Goal("CPU time of worker and client", "own_us", GO, [GRAPHILE], "0.9 or less"),
          Goal("jobs", "per_s", "Postrider, Python, tuned", ["Procrastinate, tuned"])),
]
