"""What an event costs the application: eight writers commit a business transaction with one event, beside the relay."""

import json
import re
from collections.abc import Callable
from functools import partial

from block import Block, Figures, Goal
from blocks import Bench
from contestants import RELAYS
from machine import BIN, LIVE, call, flags, probe
from tables import TABLES

# Takes the database, its table and the seconds to run. Returns the number of commits and their rate.
Writer = Callable[[str, str, int], tuple[int, float]]


def pgbench(protocol: str, db: str, table: str, seconds: int, writers: int = 8) -> tuple[int, float]:
    (LIVE / "business.sql").write_text(
        f"\\set a random(0, 9999)\n\\set i :i + 1\n\\set n :i * {writers} + :client_id\nBEGIN;\n"
        "UPDATE accounts SET balance = balance + 1 WHERE id = :a;\n"
        "INSERT INTO journal (account, amount) VALUES (:a, 1);\n"
        f"{TABLES[table].insert(':a::int', ':n::bigint')};\nCOMMIT;\n")
    out = call("pgbench", "-n", "-M", protocol, "-c", writers, "-j", 2, "-T", seconds, "-D", "i=0", "-f",
               LIVE / "business.sql", db)
    return int(re.findall(r"actually processed: (\d+)", out)[0]), float(re.findall(r"tps = ([\d.]+)", out)[0])


def go_program(db: str, table: str, seconds: int) -> tuple[int, float]:
    count, rate = json.loads(call(BIN / "writer", *flags(db=db, client=TABLES[table].migrated, seconds=seconds)))
    return int(count), rate


def sustained(write: Writer, bench: Bench, name: str) -> Figures:
    with bench.warm_relay(name) as (db, where, process):
        spent = bench.meter()
        count, rate = write(db, RELAYS[name].table, bench.size(4))
        expected = bench.size(RELAYS[name].warm_up) + count
        left = max(expected - probe("wait", count=expected, seconds=0, **where), 0)
        used = spent([process], count)
        probe("wait", count=expected, seconds=15, **where)
        got = probe("read", **where)
    return {"per_s": rate, "p50_ms": got["age_p50"], **used, "open_percent": 100 * left / count,
            "missing": count - got["distinct"], "repeated": got["count"] - got["distinct"]}


DIRECT, OWN_ID = "Postrider, direct mode", "Postrider, direct mode, own id"
BLOCKS = [
    Block("sustained", ["Postrider", "poller", OWN_ID], partial(sustained, partial(pgbench, "prepared")), goals=[
        Goal("writers with a plain INSERT", "per_s", "Postrider", ["poller"]),
        Goal("writers with a plain INSERT", "per_s", OWN_ID, ["poller"], "0.86 or more"),
        Goal("delay under full load", "p50_ms", "Postrider", ["poller"], "0.5 or less")]),
    Block("unprepared", ["Postrider", "poller", DIRECT], partial(sustained, partial(pgbench, "extended")), goals=[
        Goal("writers that do not prepare", "per_s", "Postrider", ["poller"]),
        Goal("writers that do not prepare", "per_s", DIRECT, ["poller"])]),
    Block("client", ["Postrider", "poller"], partial(sustained, go_program), goals=[
        Goal("writers through the Go client", "per_s", "Postrider", ["poller"])]),
]
