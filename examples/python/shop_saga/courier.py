"""The courier, a participant. It shares the shop's database here, but sees only commands and sends only replies."""

import sqlite3

from shop import STORE, connect

import postrider

worker = postrider.Worker()


@worker.job("book")
@postrider.saga_step(connect)
def book(command: postrider.Attempt, db: sqlite3.Connection) -> None:
    order = command.payload
    if order["country"] == "AQ":
        raise postrider.Refused("no_courier")
    db.execute("INSERT INTO bookings VALUES (?, ?)", [order["id"], order["parcels"]])


@worker.job("cancel_booking")
@postrider.saga_step(connect, "undo")
def cancel_booking(command: postrider.Attempt, db: sqlite3.Connection) -> None:
    db.execute("INSERT INTO bookings VALUES (?, ?)", [command.payload["id"], -command.payload["parcels"]])


if __name__ == "__main__":
    worker.work(STORE, queues=["courier"])
