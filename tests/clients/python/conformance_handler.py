"""The conformance handler of docs/internals/handler-protocol.md."""

import asyncio
import os
import threading
from pathlib import Path

import postrider

FOLDER = Path(os.environ["CONFORMANCE_DIR"])
worker = postrider.Worker()
gathered, all_gathered = [], asyncio.Event()


@worker.job("noop")
async def noop(_):
    pass


@worker.job("echo")
@worker.message("echo")
def echo(attempt):
    (FOLDER / attempt.id).write_bytes(attempt.body)


@worker.job("fail")
def fail(_):
    raise postrider.Fail("refused", "on purpose")


@worker.job("retry")
async def retry(job):
    if job.number == 1:
        raise postrider.Retry("later", delay=0.01)


@worker.job("snooze")
def snooze(_):
    raise postrider.Snooze(3600)


@worker.job("throw")
def throw(_):
    raise RuntimeError("conformance boom")


@worker.job("print")
def noise(_):
    print("conformance noise", end="", flush=True)


@worker.job("steps")
def steps(job):
    assert threading.current_thread() is not threading.main_thread()
    if job.checkpoint != "page-2":
        assert job.update(percent=50, note="half") and job.update(extend=3600) and job.update(checkpoint="page-2")
        raise postrider.Retry("later", delay=0.01)


def wait_in_thread(job):
    (FOLDER / job.id).touch()
    job.cancelled.wait()
    raise postrider.Cancelled


async def wait_in_task(job):
    (FOLDER / job.id).touch()
    await asyncio.Event().wait()


worker.job("wait")(wait_in_thread if os.environ.get("POSTRIDER_STDIO") else wait_in_task)


@worker.job("gather")
async def gather(job):
    gathered.append(job)
    if len(gathered) == 4:
        all_gathered.set()
    await all_gathered.wait()


worker.job("crash")(lambda _: os._exit(3))
worker.work(queues=["conformance"])
