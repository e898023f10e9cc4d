"""The rate at which one connection enqueues jobs in batches."""

from block import Block, Figures, Goal
from blocks import Bench
from contestants import WORKERS
from machine import BIN, CACHE, call, flags, sql

BATCHES = 20
# The worker whose tables are written, and the call that writes them.
CALLS = {
    "Postrider, Go": ("Postrider, Go", "EnqueueMany"),
    "River": ("River", "InsertMany"),
    "River, InsertManyFast": ("River", "InsertManyFast"),
    "Postrider, TypeScript": ("Postrider, TypeScript", "enqueueMany"),
    "graphile-worker": ("graphile-worker", "addJobs"),
}


def enqueue_many(bench: Bench, name: str) -> Figures:
    """Batches of 1000 jobs, each in its own transaction, after one batch that is not timed."""
    worker, function, size = WORKERS[CALLS[name][0]], CALLS[name][1], bench.size(1000)
    count = (BATCHES + 1) * size
    with bench.fresh(bench.with_jobs(worker, 0)) as (db, _):
        spent = bench.meter(broker=False)
        if function in ("enqueueMany", "addJobs"):
            seconds = call("node", CACHE / "node/enqueue.js", function, db, BATCHES, size)
        else:
            seconds = call(BIN / "enqueue", *flags(db=db, batches=BATCHES, size=size, **{"with": function}))
        return {"per_s": BATCHES * size / float(seconds), "postgres_us": spent([], count)["postgres_us"],
                "missing": count - int(sql(db, worker.open_jobs))}


BLOCKS = [Block("enqueue_many", list(CALLS), enqueue_many, goals=[
    Goal("jobs enqueued in batches", "per_s", "Postrider, Go", ["River"], "0.75 or more"),
    Goal("jobs enqueued in batches", "per_s", "Postrider, TypeScript", ["graphile-worker"]),
    Goal("jobs enqueued in batches", "per_s", "Postrider, Go", ["River, InsertManyFast"])])]
