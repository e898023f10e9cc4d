"""A worker on Postrider's Python client: postrider_worker.py URL EXPECTED SETTINGS_AS_JSON"""

import json
import sys

import postrider
from starts import Starts

starts, settings = Starts(int(sys.argv[2])), json.loads(sys.argv[3])


def in_thread(job: postrider.Attempt) -> None:
    starts.note(job.payload["n"])


async def on_loop(job: postrider.Attempt) -> None:
    starts.note(job.payload["n"])


handler = on_loop if settings.pop("async", False) else in_thread
worker = postrider.Worker(**settings)
worker.job("noop")(handler)
print("ready", flush=True)
worker.work(sys.argv[1], queues=["bench"])
starts.print()
