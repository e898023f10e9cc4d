"""Whether a relay's own purge deletes expired events as fast as 20,000 new ones a second arrive."""

import time
from contextlib import ExitStack

from block import Figures, Goal
from blocks import Bench, analyze, load
from machine import LIVE, POSTRIDER, Process, call, sql, until
from production import on_both_databases
from tables import TABLES

BUSY, IDLE = "Postrider, beside the writers", "Postrider, alone"
CONFIG, SENT = LIVE / "retention.toml", LIVE / "retention.jsonl"
EVENTS_PER_COMMIT = 200


def configure(db: str) -> None:
    call(POSTRIDER, "init", "--force", "--config", CONFIG, "--store", db, "--to", f"file:{SENT}")


def writers(db: str, events_per_second: int) -> Process:
    """Each connection has its own aggregates, because they would otherwise wait for each other."""
    insert = TABLES["postrider"].insert(f"(n + :client_id * {EVENTS_PER_COMMIT})", "n")
    (LIVE / "batch.sql").write_text(f"{insert} FROM generate_series(1, {EVENTS_PER_COMMIT}) AS n;\n")
    return Process("writers", "pgbench", "-n", "-M", "prepared", "-c", 4, "-T", 120, "-f", "batch.sql",
                   "-R", events_per_second // EVENTS_PER_COMMIT, db)


def retention(bench: Bench, name: str) -> Figures:
    """The clock runs from the first deletion until the expired events are gone, or for 5 s."""
    expired = max(bench.size(200000), 10000)

    def fill(db: str) -> None:
        configure(db)
        call(POSTRIDER, "migrate", "--config", CONFIG)
        load(db, "postrider", range(expired))
        call(POSTRIDER, "relay", "--drain", "--config", CONFIG)
        analyze(db)
        time.sleep(1)

    def seq(end: str) -> int:
        return int(sql(bench.nearby(db), f"SELECT coalesce({end}(seq), {expired + 1}) FROM outbox_events"))

    with bench.fresh(bench.template("retention", fill)) as (db, _), ExitStack() as stack:
        configure(db)
        stack.callback(SENT.unlink, missing_ok=True)
        processes = [stack.enter_context(Process(
            "relay", "env", "POSTRIDER_RETENTION_EVENTS=1s", POSTRIDER, "relay", "--loop", "--listen", "off",
            "--config", CONFIG))]
        if not until(lambda: processes[0].alive() and seq("min") > 1, 70):
            raise RuntimeError("The relay has not begun to purge.")
        if name == BUSY:
            processes.append(stack.enter_context(writers(db, bench.size(20000))))
        first, began = seq("min"), time.monotonic()
        until(lambda: all(each.alive() for each in processes) and seq("min") > expired, 5, 0.25)
        purged, seconds = seq("min") - first, time.monotonic() - began
        return {"per_s": purged / seconds} | ({"new_per_s": (seq("max") - expired) / seconds} if name == BUSY else {})


BLOCKS = on_both_databases("retention", [BUSY, IDLE], retention, once=[IDLE], goals=[
    Goal("events purged per second", "per_s", name, [], "20000 or more") for name in (BUSY, IDLE)])
