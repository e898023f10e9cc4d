"""A worker whose subscriber appends the payload of each event to a file."""

import sys

import postrider

worker = postrider.Worker(concurrency=32)
with open("handled.txt", "a", buffering=1) as handled:

    @worker.job("search", on="a.*", retry_delays=[0.05] * 20, max_deaths=20)
    async def search(event: postrider.Attempt[int]) -> None:
        handled.write(f"{event.payload}\n")

    worker.work(args=sys.argv[1:])
