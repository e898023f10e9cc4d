"""The rate and the latency of jobs, and their cost under a held snapshot."""

import time
from contextlib import ExitStack
from statistics import median

from block import Block, Figures, Goal
from blocks import Bench, quantiles, scattered
from contestants import WORKERS, Graphile, PythonClient, Worker
from machine import Process, probe, sql, until

# The worker with one slot, and the one that works off the jobs between its measurements.
ONE_AT_A_TIME = {
    "Postrider, Python": (PythonClient({"concurrency": 1}), WORKERS["Postrider, Go, tuned"]),
    "graphile-worker": (Graphile(), WORKERS["graphile-worker, tuned"]),
}


def start(stack: ExitStack, worker: Worker, db: str, count: int) -> list[Process]:
    processes = worker.start(stack, db, count)
    if not processes[0].says("ready", 30):
        raise RuntimeError(f"The worker did not start: {processes[0].err.read_text()[-1500:]}")
    return processes


def work_off(bench: Bench, worker: Worker, db: str, count: int, seconds: float) -> Figures:
    """From the first handler until the database has recorded the last result, or for `seconds`."""
    with ExitStack() as stack:
        spent = bench.meter(broker=False)
        processes = start(stack, worker, db, count)
        if processes[0].says("all", seconds):
            until(lambda: sql(db, worker.open_jobs) == "0", 5, 0.005)
        done, ended = count - int(sql(db, worker.open_jobs)), time.monotonic()
        used = spent(processes, done)
        starts = processes[0].last_words()
    return {"per_s": done / (ended - min(at for _, at in starts) / 1e6), **used,
            "open_percent": 100 * (count - done) / count,
            "repeated": len(starts) - len({n for n, _ in starts})}


def jobs(bench: Bench, name: str) -> Figures:
    """A slow worker gets 4 s."""
    worker, count = WORKERS[name], bench.size(50000)
    with bench.fresh(bench.with_jobs(worker, count)) as (db, _):
        return work_off(bench, worker, db, count, seconds=4)


def job_latency(bench: Bench, name: str) -> Figures:
    """100 jobs a second, from just before COMMIT to the handler."""
    worker, count = WORKERS[name], max(bench.size(400), 40)
    with bench.fresh(bench.with_jobs(worker, 0)) as (db, _), ExitStack() as stack:
        witness = start(stack, worker, db, count)[0]
        time.sleep(0.5)
        enqueue = worker.enqueue(scattered("$1::bigint"), "$1::bigint")
        commits = probe("trickle", db=db, sql=f"SELECT {enqueue}", rate=100, count=count)
        witness.says("all", 5)
        return quantiles(commits, witness.last_words())


def ms_per_job(worker: Worker, db: str, count: int) -> float:
    """The median of three means. Each adds `count` jobs and gives the worker up to 2 s for them."""
    means = []
    for _ in range(3):
        worker.load(db, count)
        with ExitStack() as stack:
            witness = start(stack, worker, db, count)[0]
            witness.says("all", 2)
            times = [at for _, at in witness.last_words()]
        means.append((max(times) - min(times)) / 1000 / (len(times) - 1))
    return median(means)


def held_snapshot(bench: Bench, name: str) -> Figures:
    """One job at a time: in a new database, and after 200,000 jobs whose old rows a snapshot keeps alive."""
    (single, fast), count, few = ONE_AT_A_TIME[name], bench.size(200000), max(bench.size(500), 20)
    with bench.fresh(bench.with_jobs(single, 0)) as (db, _):
        first = ms_per_job(single, db, few)
    with bench.fresh(bench.with_jobs(fast, count)) as (db, _), Process(
            "holder", "psql", "-X", db, "-c", "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_sleep(3600)") as holder:
        holding = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND backend_xmin IS NOT NULL"
        until(lambda: holder.alive() and sql(db, holding), 30)
        with ExitStack() as stack:
            witness = start(stack, fast, db, count)[0]
            if not (witness.says("all", 90) and until(lambda: sql(db, fast.open_jobs) == "0", 15, 0.1)):
                raise RuntimeError(f"{name} did not finish {count} jobs under the snapshot in time.")
            times = [at for _, at in witness.last_words()]
        after = ms_per_job(single, db, few)
        holder.alive()
    return {"first_ms": first, "after_ms": after, "slowdown": after / first,
            "batched_per_s": count * 1e6 / (max(times) - min(times))}


DEFAULTS_WITHOUT_GOALS = ["River", "graphile-worker", "Procrastinate", "Postrider, Python", "Postrider, HTTP",
                          "Postrider, C++"]
BLOCKS = [
    Block("jobs", list(WORKERS), jobs, once=DEFAULTS_WITHOUT_GOALS, goals=[
        Goal("jobs", "per_s", "Postrider, Go, tuned", ["graphile-worker, tuned"]),
        Goal("jobs", "per_s", "Postrider, TypeScript, tuned", ["graphile-worker, tuned"], "1.1 or more"),
        Goal("jobs", "per_s", "Postrider, Go", ["graphile-worker, tuned"]),
        Goal("jobs", "per_s", "Postrider, TypeScript", ["graphile-worker, tuned"]),
        Goal("jobs", "per_s", "Postrider, Python, tuned", ["Procrastinate, tuned"], "5 or more"),
        Goal("jobs", "per_s", "Postrider, HTTP, tuned", ["River, tuned"]),
        Goal("jobs", "per_s", "Postrider, Go, tuned", ["River, tuned"], "1.05 or more")]),
    Block("job_latency", ["Postrider, C++", "Postrider, TypeScript", "graphile-worker"], job_latency, goals=[
        Goal("median job latency", "p50_ms", "Postrider, TypeScript", ["graphile-worker"], "1 or less")]),
    Block("held_snapshot", list(ONE_AT_A_TIME), held_snapshot, once=list(ONE_AT_A_TIME), goals=[
        Goal("time per job under a held snapshot", "slowdown", "Postrider, Python", [], "1.5 or less")]),
]
