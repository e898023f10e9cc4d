"""The application of subscribers_test.py, which describes it."""

import dataclasses
import os
import pathlib
import sys
import time
from typing import Any

import sqlalchemy

import postrider
from postrider.testing import run_jobs

MODE, IS_NEXT = sys.argv[1], "APP_NEXT" in os.environ
scheme, rest = os.environ["APP_URL"].split(":", 1)
connect = sqlalchemy.create_engine(
    {"postgresql": "postgresql+psycopg:", "sqlite": "sqlite:///"}.get(scheme, "mysql+pymysql:") + rest,
    **({"pool_size": 5, "max_overflow": 0} if "APP_HANG" in os.environ else {})).connect
worker = postrider.Worker(unrouted="discard" if "APP_DISCARD" in os.environ else None,
                          auto_subscribe="APP_MANUAL" not in os.environ)


@dataclasses.dataclass
class Order:
    name: str


@worker.job("invoice", on=postrider.EventType("order.placed", Order))
@postrider.inbox(connect)
def invoice(job: postrider.Attempt[Order], tx: Any) -> None:
    postrider.emit(tx, "invoice.written", job.payload.name)


@worker.job("journal" if IS_NEXT else "audit", on=["order.*", "invoice.written"], queue="audits", retry_delays=[0.05],
            renamed_from="audit" if IS_NEXT else None, from_beginning=True)
@postrider.inbox(connect)
def audit(job: postrider.Attempt, tx: Any) -> None:
    if job.type == "order.placed" and job.number == 1:
        raise postrider.Retry("later")
    postrider.emit(tx, "noted", f"{job.type} {job.aggregate[1] if job.aggregate else ''} {job.headers.get('by', '')}")


def mail(_job: postrider.Attempt) -> None:
    raise postrider.Retry("down")


if IS_NEXT:
    worker.retire("mail")
else:
    worker.job(postrider.Job("mail", Order, max_attempts=1), on="order.placed", ordered=False)(mail)
worker.job("Cart:sum", on="cart.changed", unique_key="{header:by}/{aggregate_id}")(lambda _job: None)
worker.job("order.export")(lambda _job: None)


def ledger(job: postrider.Attempt) -> None:
    if job.type == "account.opened" and os.environ["APP_LEDGER"] == "down":
        raise postrider.Retry("down")


def crm(job: postrider.Attempt, _tx: Any) -> None:
    pathlib.Path(f"{os.environ['APP_HANG']}.{job.id}").touch()
    while not os.path.exists(os.environ["APP_HANG"]):
        time.sleep(0.05)


if "APP_HANG" in os.environ:
    worker.job("crm", on="lead.*", ordered=False)(postrider.inbox(connect)(crm))
if "APP_LEDGER" in os.environ:
    worker.job("ledger", on="account.*", max_attempts=1, on_failed="halt")(ledger)
for name in os.environ.get("APP_RETIRED", "").split():
    worker.retire(name)

if MODE == "run_jobs":
    with connect() as db, db.begin():
        run_jobs(worker, db, advance=60)
elif MODE == "migrate":
    postrider.migrate()
elif MODE == "write":
    for kind in "order.placed", "order.paid":
        with connect() as db, db.begin():
            postrider.emit(db, kind, {"name": "main"}, aggregate=("order", 7), headers={"by": "main"})
elif MODE == "subscribe":
    worker.subscribe()
else:
    worker.work()
