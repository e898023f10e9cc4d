"""Events with three subscribers in Go, beside River with three jobs for each. The worker is also the relay."""

import json
from contextlib import ExitStack

from block import Figures, Goal
from block_jobs import start, work_off
from blocks import Bench, analyze, load
from contestants import WORKERS, GoClient, Worker, open_subscriber_jobs
from machine import BIN, call, flags, sql
from production import Production, on_both_databases
from tables import BUSINESS

SUBSCRIBERS = 3
# The jobs keep up if at most this part of them is open when the writers stop, which is 0.2 s of their work.
KEPT_UP_PERCENT = 5


class Subscribers(GoClient):
    open_jobs = open_subscriber_jobs(SUBSCRIBERS)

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
        sql(db, BUSINESS)
        analyze(db)
    return bench.template(("subscribers", worker.family, jobs), fill)


def write(bench: Bench, name: str, rate: float) -> Figures:
    """Commits for 4 s, once a first event has been handled. A rate of 0 is as fast as the writers can."""
    worker = CONTESTANTS[name]
    what = flags(jobs="river", copies=SUBSCRIBERS) if name == RIVER else flags(client=True)
    with bench.fresh(with_backlog(bench, worker, SUBSCRIBERS)) as (db, _), ExitStack() as stack:
        if not start(stack, worker, db, SUBSCRIBERS)[0].says("all", 30):
            raise RuntimeError(f"{name} has not run its first jobs.")
        writers = 16 if isinstance(bench, Production) else 8
        count, reached = json.loads(
            call(BIN / "writer", *what, *flags(db=db, writers=writers, rate=rate, seconds=bench.size(4))))
        left = int(sql(bench.nearby(db), worker.open_jobs))
        return {"per_s": reached, "open_percent": 100 * left / (SUBSCRIBERS * count)}


def subscriber_writers(bench: Bench, name: str) -> Figures:
    """Searches the highest rate of commits at which the jobs keep up, to within 5 %. `peak` is without a limit."""
    peak = best = write(bench, name, 0)
    low, high = peak["per_s"] * (1 - peak["open_percent"] / 100), peak["per_s"]
    for _ in range(1 if bench.quick else 6):
        has_kept_up = best["open_percent"] <= KEPT_UP_PERCENT
        if has_kept_up and (best is peak or high < 1.05 * low):
            break
        rate = (low + high) / 2
        tried = write(bench, name, rate)
        if tried["open_percent"] <= KEPT_UP_PERCENT:
            best, low = tried, rate
        elif has_kept_up:
            high = rate
        else:  # `low` is only a guess so far.
            best, low, high = tried, min(low, 0.85 * rate), rate
    return best | {f"peak_{key}": value for key, value in peak.items()}


def subscriber_jobs(bench: Bench, name: str) -> Figures:
    worker, jobs = CONTESTANTS[name], SUBSCRIBERS * bench.size(10000)
    with bench.fresh(with_backlog(bench, worker, jobs)) as (db, _):
        return work_off(bench, worker, db, jobs, seconds=15)


BLOCKS = [
    *on_both_databases("subscriber_writers", [ORDERED, RIVER], subscriber_writers, profile="subscribers", goals=[
        Goal("commits while three subscribers keep up", "per_s", ORDERED, [RIVER], "1.1 or more")]),
    *on_both_databases("subscriber_jobs", list(CONTESTANTS), subscriber_jobs, [
        Goal("jobs of three subscribers", "per_s", ORDERED, [RIVER], "2 or more"),
        Goal("jobs of three subscribers", "per_s", UNORDERED, [RIVER])], once=[UNORDERED], profile="subscribers"),
]
