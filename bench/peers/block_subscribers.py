"""Events with three subscribers in Go, beside River with three jobs for each. The worker is also the relay."""

import json
from contextlib import ExitStack

from block import Figures, Goal
from block_jobs import start, work_off
from blocks import Bench, load
from contestants import WORKERS, GoClient, Worker
from machine import BIN, call, flags, sql
from production import Production, on_both_databases
from tables import BUSINESS

SUBSCRIBERS = 3


class Subscribers(GoClient):
    open_jobs = f"{GoClient.open_jobs} + {SUBSCRIBERS} * (SELECT count(*) FROM outbox_events WHERE routed_at IS NULL)"

    def load(self, db: str, count: int) -> None:
        load(db, "postrider", range(count // SUBSCRIBERS))


ORDERED, UNORDERED, RIVER = "Postrider, Go, tuned", "Postrider, Go, tuned, without order", "River, tuned"
SETTINGS = WORKERS[ORDERED].settings | {"subscribers": SUBSCRIBERS}
CONTESTANTS = {ORDERED: Subscribers(SETTINGS), RIVER: WORKERS[RIVER],
               UNORDERED: Subscribers(SETTINGS | {"unordered": True})}


def with_backlog(bench: Bench, worker: Worker, jobs: int) -> str:
    def fill(db: str) -> None:
        worker.migrate(db)
        worker.load(db, jobs)
        sql(db, BUSINESS, "VACUUM ANALYZE" if jobs > SUBSCRIBERS else "VACUUM ANALYZE accounts")
    return bench.template(("subscribers", worker.family, jobs), fill)


def subscriber_writers(bench: Bench, name: str) -> Figures:
    """The writers begin once a first event has been handled. `open` counts the unfinished jobs when they stop."""
    worker = CONTESTANTS[name]
    what = flags(jobs="river", copies=SUBSCRIBERS) if name == RIVER else flags(client=True)
    with bench.fresh(with_backlog(bench, worker, SUBSCRIBERS)) as (db, _), ExitStack() as stack:
        if not start(stack, worker, db, SUBSCRIBERS)[0].says("all", 30):
            raise RuntimeError(f"{name} has not run its first jobs.")
        writers = 16 if isinstance(bench, Production) else 8
        _, rate = json.loads(call(BIN / "writer", *what, *flags(db=db, writers=writers, seconds=bench.size(4))))
        return {"per_s": rate, "open": int(sql(db, worker.open_jobs))}


def subscriber_jobs(bench: Bench, name: str) -> Figures:
    worker, jobs = CONTESTANTS[name], SUBSCRIBERS * bench.size(10000)
    with bench.fresh(with_backlog(bench, worker, jobs)) as (db, _):
        return work_off(bench, worker, db, jobs, seconds=15)


BLOCKS = [
    *on_both_databases("subscriber_writers", [ORDERED, RIVER], subscriber_writers, [
        Goal("writers with three subscribers", "per_s", ORDERED, [RIVER], "1 or more")]),
    *on_both_databases("subscriber_jobs", list(CONTESTANTS), subscriber_jobs, [
        Goal("jobs of three subscribers", "per_s", ours, [RIVER], "0.8 or more") for ours in (ORDERED, UNORDERED)]),
]
