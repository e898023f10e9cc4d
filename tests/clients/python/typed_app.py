"""mypy must report exactly the lines that ignore an error. With --strict, it also reports an unused comment."""

import sqlite3
from dataclasses import dataclass

import pydantic

import postrider
from postrider.testing import make_attempt


@dataclass
class Mail:
    to: str


class Order(pydantic.BaseModel):
    id: int


SEND, SHIP, REPORT = postrider.Job("send", Mail, timeout=30), postrider.Job("ship", Order), postrider.Job("report")
postrider.Job("a", Mail, timeuot=30)  # type: ignore[call-overload]
db, worker = sqlite3.connect(""), postrider.Worker()

job_id: str = postrider.enqueue(db, SEND, Mail("a"), delay=1, replace=True, unique_key="k")
postrider.enqueue(db, REPORT)
postrider.enqueue(db, "untyped", {"any": "thing"})
postrider.enqueue(db, SEND, Order(id=1))  # type: ignore[misc]
postrider.enqueue(db, SEND, {"to": "a"})  # type: ignore[misc]
postrider.enqueue(db, SEND)  # type: ignore[arg-type]
postrider.enqueue(db, SEND, Mail("a"), timeout="1m")  # type: ignore[call-overload]
postrider.enqueue_many(db, SHIP, [Order(id=1)])
postrider.enqueue_many(db, SHIP, [Mail("a")])  # type: ignore[misc]
postrider.set_schedule(db, "a", SEND, Order(id=1), cron="@daily")  # type: ignore[misc]
make_attempt(SHIP, Order(id=1)).payload.to  # type: ignore[attr-defined]  # noqa: B018

SENT = postrider.EventType("sent", Mail, aggregate=lambda mail: ("mail", mail.to))
postrider.emit(db, SENT, Mail("a"))
postrider.emit(db, SENT, Order(id=1))  # type: ignore[misc]
postrider.EventType("sent", Mail, codec=postrider.JsonCodec(Order))  # type: ignore[misc]


@worker.message(SENT)  # type: ignore[arg-type]
def sent(message: postrider.Attempt[Order]) -> None: ...


@worker.job("archive", on=SENT, max_attempts=1)
def archive(job: postrider.Attempt[Mail]) -> None: ...


@worker.job("count", on=SENT)  # type: ignore[arg-type]
def count(job: postrider.Attempt[Order]) -> None: ...


@worker.job(SEND)
def send(job: postrider.Attempt[Mail]) -> str:
    return job.payload.too  # type: ignore[attr-defined, no-any-return]


@worker.job(SHIP)  # type: ignore[arg-type]
async def ship_a_mail(job: postrider.Attempt[Mail]) -> None: ...


@worker.job(SHIP)
@postrider.inbox(lambda: db)
def ship_once(job: postrider.Attempt[Order], tx: sqlite3.Connection) -> None: ...


@worker.job(SHIP)  # type: ignore[arg-type]
@postrider.inbox(lambda: db)
def ship_a_mail_once(job: postrider.Attempt[Mail], tx: sqlite3.Connection) -> None: ...


@worker.job("untyped", cron="@daily")
def untyped(job: postrider.Attempt) -> None:
    print(job.payload["any"])
