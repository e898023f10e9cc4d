"""What a job costs from its fetch until its rows are gone. graphile-worker deletes a job when it completes."""

import time

from block import Block, Figures, Goal
from block_jobs import work_off
from blocks import Bench
from contestants import WORKERS, PostriderWorker
from machine import LIVE, POSTRIDER, call, sql

# The worker, and the step to which the schema is rolled back before the purge.
CONTESTANTS = {
    "Postrider": ("Postrider, TypeScript, tuned", 0),
    "Postrider, schema 18": ("Postrider, TypeScript, tuned", 18),
    "graphile-worker, tuned": ("graphile-worker, tuned", 0),
}


def purge(bench: Bench, name: str) -> Figures:
    worker, step, count = WORKERS[CONTESTANTS[name][0]], CONTESTANTS[name][1], bench.size(20000)
    with bench.fresh(bench.with_jobs(worker, count)) as (db, _):
        ran = work_off(bench, worker, db, count, seconds=60)
        figures = {"run_us": ran["own_us"] + ran["postgres_us"], "purge_us": 0.0, "missing": 0.0}
        if isinstance(worker, PostriderWorker):
            if step:
                call(POSTRIDER, "migrate", "--store", db, "--down-to", step, cwd=LIVE)
            time.sleep(1)  # The shortest retention.
            spent = bench.meter(broker=False)
            call(POSTRIDER, "purge", "--store", db, "--events", "--older-than", "1s", cwd=LIVE)
            figures["purge_us"] = spent([], count)["postgres_us"]
            figures["missing"] = int(sql(db, "SELECT count(*) FROM outbox_events"))
    return figures | {"total_us": figures["run_us"] + figures["purge_us"]}


BLOCKS = [Block("purge", list(CONTESTANTS), purge, goals=[
    Goal("PostgreSQL's time to purge a job", "purge_us", "Postrider", ["Postrider, schema 18"], "0.5 or less"),
    Goal("CPU time to run and delete a job", "total_us", "Postrider", ["graphile-worker, tuned"])])]
