"""Messages from Redis behind an inbox, beside hand-written consumers. bench/receive.py has the contestants."""

from block import Figures, Goal
from blocks import Bench
from machine import LIVE, POSTRIDER, ROOT, call
from production import on_both_databases

CPP, PYTHON = "Postrider, C++", "Postrider, Python"
SHARED = ", shared transactions"
CONSUMERS = {CPP: "cpp_app", "C++ by hand": "cpp_by_hand", CPP + SHARED: "cpp_shared",
             PYTHON: "postrider", "Python by hand": "by_hand", PYTHON + SHARED: "shared"}


def migrate(db: str) -> None:
    call(POSTRIDER, "migrate", "--store", db, cwd=LIVE)


def receive(bench: Bench, name: str) -> Figures:
    python = call(ROOT / "scripts/fetch-venv", "producers", "--where")
    with bench.fresh(bench.template("receive", migrate)) as (db, _):
        return {"per_s": float(call(python, ROOT / "bench/receive.py", "--program", POSTRIDER, "--store", db,
                                    "--messages", bench.size(3000), "--only", CONSUMERS[name]))}


BLOCKS = on_both_databases("receive", list(CONSUMERS), receive, [
    Goal("receiving", "per_s", CPP, ["C++ by hand"], "0.65 or more"),
    Goal("receiving", "per_s", CPP + SHARED, ["C++ by hand"], "1.2 or more"),
    Goal("receiving", "per_s", PYTHON, ["Python by hand"]),
    Goal("receiving", "per_s", PYTHON + SHARED, ["Python by hand"])], once=list(CONSUMERS)[3:])
