"""The application of faults_test.py, which describes its handlers."""

import asyncio
import http.server
import multiprocessing
import os
import sqlite3
import threading
import time
from pathlib import Path

import postrider

FOLDER = Path(os.environ["CONFORMANCE_DIR"])
worker = postrider.Worker(concurrency=int(os.environ["FAULTS_CONCURRENCY"]))


@worker.job("block")
@worker.message("block")
def block(attempt):
    with (FOLDER / "started").open("a") as started:
        started.write(attempt.id + "\n")
    while not (FOLDER / attempt.payload["until"]).exists():
        time.sleep(0.02)


@worker.job("crash")
@worker.message("crash")
def crash(attempt):
    block(attempt)
    os._exit(3)


for pattern, code in {"bill.*": "short", "bill.tax.*": "long", "bill.tax.due": "exact"}.items():
    @worker.message(pattern)
    def fail_with_code(_message, code=code):
        raise postrider.Fail(code)


@worker.job("freeze")
async def freeze(job):
    await asyncio.to_thread(block, job)
    time.sleep(3600)


@worker.job("retry")
def retry(job):
    raise postrider.Retry(ConnectionError(job.payload["error"]) if "error" in job.payload else job.payload["reason"])


@worker.job("throw")
def throw(job):
    raise RuntimeError("the query failed") from KeyError(job.payload["error"])


@worker.job("generator")
def generator(*_):
    yield


worker.job("generator_in_inbox")(postrider.inbox(lambda: sqlite3.connect(FOLDER / "app.db"))(generator))


@worker.job("returned_fail")
def returned_fail(*_):
    return postrider.Fail("returned")


worker.job("returned_fail_in_inbox")(postrider.inbox(lambda: sqlite3.connect(FOLDER / "app.db"))(returned_fail))


@worker.job("third")
def third(job):
    job.update(percent=100 / 3)


@worker.job("unawaited")
async def unawaited(_):
    return asyncio.sleep(0)


@worker.job("endless_delay")
def endless_delay(job):
    job.update(extend=float("inf"))
    raise postrider.Retry("later", delay=float("inf"))


@worker.job("bad_delay")
def bad_delay(_job):
    raise postrider.Retry(delay="1")


@worker.job("bad_time")
def bad_time(_job):
    postrider.enqueue(sqlite3.connect(":memory:"), "a", at="tomorrow")


@worker.job("bad_checkpoint")
def bad_checkpoint(job):
    job.update(checkpoint={"row": 1})


def snooze(_):
    raise postrider.Snooze(3600)


@worker.job("children")
def children(job):
    context = multiprocessing.get_context(job.payload["method"])
    child = context.Process(target=abs, args=[1])
    child.start()
    child.join()
    assert child.exitcode == 0
    with context.Pool(2) as pool:  # Its end sends SIGTERM to the child that still sleeps.
        pool.apply_async(time.sleep, [3600])
        pool.apply(snooze, [None])


if os.environ.get("FAULTS_SERVER"):
    server = http.server.HTTPServer(("127.0.0.1", 0), http.server.BaseHTTPRequestHandler)
    threading.Thread(target=server.serve_forever).start()
worker.work(queues=["conformance"])
