"""The application whose halted key and rerun job are in the databases since schema 39. It never changes.

It was written for 0.7.0. While the file `post.broken` exists, the subscriber `post` fails on payment 3.
"""

import os
from typing import Any

import postrider
from shop import STORE, connect

worker = postrider.Worker()


def note(db: Any, handler: str, number: int) -> None:
    db.cursor().execute(f"INSERT INTO postings (handler, payment) VALUES ('{handler}', {number})")


@worker.job("post", on="payment.*", on_failed="halt")
@postrider.inbox(connect)
def post(event: postrider.Attempt, db: Any) -> None:
    if event.payload == 3 and os.path.exists("post.broken"):
        raise postrider.Fail("broken")
    note(db, "post", event.payload)


@worker.job("notify", on="payment.*")
@postrider.inbox(connect)
def notify(event: postrider.Attempt, db: Any) -> None:
    note(db, "notify", event.payload)


@worker.job("report")
@postrider.inbox(connect)
def report(job: postrider.Attempt, db: Any) -> None:
    note(db, "report", job.payload["month"])


if __name__ == "__main__":
    worker.work(STORE, queues=["default"])
