"""What a job costs from its fetch until its rows are gone. graphile-worker deletes a job when it completes."""

import time

from block import Block, Figures, Goal
from block_jobs import work_off
from blocks import Bench
from contestants import WORKERS, PostriderWorker
from machine import LIVE, POSTRIDER, call, sql

CONTESTANTS = ["Postrider, TypeScript, tuned", "graphile-worker, tuned"]


def purge(bench: Bench, name: str) -> Figures:
    worker, count = WORKERS[name], bench.size(20000)
    with bench.fresh(bench.with_jobs(worker, count)) as (db, _):
        ran = work_off(bench, worker, db, count, seconds=60)
        figures = {"run_us": ran["own_us"] + ran["postgres_us"], "purge_us": 0.0, "missing": 0.0}
        if isinstance(worker, PostriderWorker):
            time.sleep(1)  # The shortest retention.
            spent = bench.meter(broker=False)
            call(POSTRIDER, "purge", "--store", db, "--events", "--older-than", "1s", cwd=LIVE)
            figures["purge_us"] = spent([], count)["postgres_us"]
            figures["missing"] = int(sql(db, "SELECT count(*) FROM outbox_events"))
    return figures | {"total_us": figures["run_us"] + figures["purge_us"]}


BLOCKS = [Block("purge", CONTESTANTS, purge, goals=[
    Goal("CPU time to run and delete a job", "total_us", CONTESTANTS[0], CONTESTANTS[1:])])]
