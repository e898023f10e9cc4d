"""Profiles one more run of a contestant with `perf`, so that the measured runs are not disturbed."""

import os
import signal
import time
from pathlib import Path

from block import Block
from blocks import Bench
from machine import LIVE, Process, call

VIEWS = {"comm": 12, "comm,dso": 20, "comm,dso,symbol": 80}  # the sort keys, and the number of lines


def save(bench: Bench, block: Block, name: str, file: Path) -> None:
    """Covers what this process and PostgreSQL start meanwhile: the contestant, its sessions, and the probes."""
    data, pids = LIVE / "perf.data", f"{os.getpid()},{bench.postgres.child.pid}"
    with Process("perf", "perf", "record", "-q", "-e", "cpu-clock", "-F", 999, "--no-buildid-cache", "-o", data,
                 "-p", pids) as perf:
        time.sleep(0.5)
        perf.alive()
        block.measure(bench, name)
        perf.child.send_signal(signal.SIGINT)
        perf.child.wait(60)
    parts = [f"{block.name}: {name}. Shares of CPU time, without the broker's."]
    for keys, count in VIEWS.items():
        lines = call("perf", "report", "-i", data, "--stdio", "-q", "--sort", keys)
        parts.append("\n".join([f"By {keys}:", *(" ".join(line.split())[:160] for line in lines.splitlines()[:count])]))
    file.write_text("\n\n".join(parts) + "\n")
