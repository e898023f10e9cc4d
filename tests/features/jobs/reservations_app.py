"""Two subscribers that note each start and end in a file, and follow the files in their folder."""

import sys
import time
from pathlib import Path

import postrider

worker = postrider.Worker(concurrency=10)


def note(*words):
    with open("notes", "a") as notes:
        print(*words, file=notes)


def handle(job):
    note(job.job, "start", job.payload, job.job_id)
    while Path(f"{job.job}.hangs.{job.payload}").exists() and not job.cancelled:
        time.sleep(0.02)
    if Path(f"{job.job}.refuses.{job.payload}").exists():
        raise postrider.Fail("refused")
    note(job.job, "end", job.payload, job.job_id)
    return 42 if Path(f"{job.job}.answers.{job.payload}").exists() else None


worker.job("invoice", on="a.*")(handle)
worker.job("stock", on="a.*", on_failed="skip")(handle)
worker.job("plain")(handle)
worker.work(args=sys.argv[1:])
