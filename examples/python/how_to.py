"""The Python snippets of docs/jobs. how_to_test.py tests them."""

import logging
import sqlite3
from dataclasses import dataclass
from datetime import timedelta

import sentry_sdk

import postrider
from postrider.middleware import LogContext, opentelemetry

worker = postrider.Worker()
log = logging.getLogger(__name__)
sent: list[str] = []
copied: list[int] = []
indexed: list[str] = []


def deliver(address: str) -> None:
    if address.endswith("@down.example"):
        raise ConnectionError
    sent.append(address)


# [retry]
@dataclass
class Mail:
    to: str

SEND_MAIL = postrider.Job("mail:send", Mail, max_attempts=8, backoff=postrider.Backoff(initial=10, maximum=600))

@worker.job(SEND_MAIL)
def send_mail(job: postrider.Attempt[Mail]) -> dict[str, str]:
    if "@" not in job.payload.to:
        raise postrider.Fail("bad_address")  # a dead letter at once
    deliver(job.payload.to)  # any exception is retried
    return {"sent_to": job.payload.to}
# [retry]


# [timeout]
EXPORT = postrider.Job("export", list[int], timeout=30, timeout_limit=timedelta(hours=1))

@worker.job(EXPORT)
def export(job: postrider.Attempt[list[int]]) -> None:
    for index in range(int(job.checkpoint or 0), len(job.payload)):
        copied.append(job.payload[index])
        if not job.update(checkpoint=str(index + 1), extend=30):  # False after a timeout or a cancellation
            raise postrider.Cancelled
# [timeout]


# [cancel]
def remind_tomorrow(db: sqlite3.Connection, address: str) -> str:
    return postrider.enqueue(db, SEND_MAIL, Mail(address), delay=timedelta(days=1))  # store this id

def postpone_reminder(db: sqlite3.Connection, job_id: str) -> bool:
    return postrider.reschedule_job(db, job_id, delay=timedelta(days=7))

def drop_reminder(db: sqlite3.Connection, job_id: str) -> bool:
    return postrider.cancel_job(db, job_id)
# [cancel]


# [debounce]
def cart_changed(db: sqlite3.Connection, cart: int, items: list[int]) -> None:
    postrider.enqueue(db, EXPORT, items, unique_key=f"cart:{cart}", replace=True, delay=5)
# [debounce]


def request_export(db: sqlite3.Connection, user: int, items: list[int]) -> str:
    job = postrider.try_enqueue(db, EXPORT, items, unique_key=f"user:{user}")
    return "Your export is already in progress." if job.skipped else "Your export has started."


# [expire]
def request_code(db: sqlite3.Connection, user: int) -> None:
    postrider.enqueue(db, "send_code", {"user": user}, expires_after=timedelta(minutes=5))
# [expire]


# [schedule]
@worker.job("report", cron="0 3 * * *", timezone="Europe/Berlin", timeout=timedelta(minutes=30))
def report(job: postrider.Attempt) -> None:
    log.info("Writing the report for %s.", job.headers["postrider-slot"])
# [schedule]


# [set-schedule]
def subscribe(db: sqlite3.Connection, user: int, address: str, timezone: str) -> None:
    postrider.set_schedule(db, f"digest:{user}", SEND_MAIL, Mail(address), cron="0 8 * * MON", timezone=timezone)

def unsubscribe(db: sqlite3.Connection, user: int) -> None:
    postrider.delete_schedule(db, f"digest:{user}")
# [set-schedule]


# [subscribers]
@worker.job("confirm", on="order.placed")
def confirm(event: postrider.Attempt) -> None:
    deliver(event.payload["email"])

@worker.job("reindex", on="order.*", ordered=False, queue="search")
def reindex(event: postrider.Attempt) -> None:
    indexed.append(event.type)
# [subscribers]


# [log]
def add_job_to_logs(handler: logging.Handler) -> None:
    handler.addFilter(LogContext())
    handler.setFormatter(logging.Formatter("%(job)s %(job_id)s #%(attempt)s %(message)s"))
# [log]


# [trace]
worker.use(opentelemetry())
# [trace]


# [errors]
@worker.on_error
def report_to_sentry(error: BaseException, job: postrider.Attempt) -> None:
    sentry_sdk.capture_exception(error, tags={"job": job.job or job.type, "attempt": str(job.number)})
# [errors]
