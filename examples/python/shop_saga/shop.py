"""A shop whose orders are sagas. README.md shows how to run it.

    shop.py setup | work | place ORDER CENTS COUNTRY | approve ORDER | cancel ORDER | show ORDER
"""

import contextlib
import os
import sqlite3
import sys
from dataclasses import dataclass
from datetime import timedelta

import bank

import postrider

STORE = os.environ.get("POSTRIDER_STORE", "sqlite:shop.db")
TABLES = ["CREATE TABLE orders (id text PRIMARY KEY)", "CREATE TABLE stock (on_hand integer)",
          "CREATE TABLE labels (parcel text)", "CREATE TABLE bookings (order_id text, parcels integer)",
          "CREATE TABLE reviews (order_id text)", "INSERT INTO stock VALUES (10000)"]


def connect() -> contextlib.closing[sqlite3.Connection]:
    return contextlib.closing(sqlite3.connect("shop.db", timeout=60))


@dataclass
class Order:
    id: str
    cents: int
    country: str
    parcels: int = 2


worker = postrider.Worker()


@worker.saga("print_label", connect)
def print_label(saga: postrider.Saga[sqlite3.Connection], parcel: str) -> str:
    saga.transaction("print", lambda db, parcel: db.execute("INSERT INTO labels VALUES (?)", [parcel]), input=parcel)
    return f"label-{parcel}"


# [saga]
def reserve(db: sqlite3.Connection, order: Order) -> None:  # The change, the event and the step commit together.
    if not db.execute("UPDATE stock SET on_hand = on_hand - ? WHERE on_hand >= ?", [order.parcels] * 2).rowcount:
        raise postrider.Refused("out_of_stock")
    postrider.emit(db, "stock.reserved", order, aggregate=("order", order.id))


def put_back(db: sqlite3.Connection, order: Order, _result: None) -> None:
    db.execute("UPDATE stock SET on_hand = on_hand + ?", [order.parcels])
    postrider.emit(db, "stock.released", order, aggregate=("order", order.id))


@worker.saga("place_order", connect, announce=True)
def place_order(saga: postrider.Saga[sqlite3.Connection], order: Order) -> dict[str, object]:
    saga.transaction("stock", reserve, input=order, undo=put_back)
    receipt = saga.step("charge", lambda key, order: bank.charge(order.id, order.cents, idempotency_key=key),
                        input=order, undo=lambda key, *_: bank.refund(key), retry_delays=[1, 30, 600])
    saga.call("courier", "courier.book", order, undo="courier.cancel", timeout=timedelta(hours=1))
    if order.cents > 100_000 and not saga.wait("approved", timeout=timedelta(days=2)):
        raise postrider.Refused("not_approved")  # This undoes the steps above, the last one first.

    saga.pivot()  # From here on, nothing is undone.
    labels = saga.map("labels", print_label, [f"{order.id}-{number}" for number in range(order.parcels)])
    saga.sleep("cooling_off", timedelta(days=3))
    saga.transaction("review", lambda db, id: db.execute("INSERT INTO reviews VALUES (?)", [id]), input=order.id)
    return {"receipt": receipt, "labels": labels}
# [saga]


# [start]
def place(order: Order) -> None:
    with connect() as db, db:  # The order and its saga commit together.
        db.execute("INSERT INTO orders VALUES (?) ON CONFLICT DO NOTHING", [order.id])
        postrider.start_saga(db, place_order, order.id, order)
# [start]


def approve(order_id: str) -> None:
    with connect() as db, db:
        db.execute("BEGIN IMMEDIATE")
        postrider.signal(db, "place_order", order_id, "approved")


def cancel(order_id: str) -> None:
    with connect() as db, db:
        db.execute("BEGIN IMMEDIATE")
        postrider.cancel_saga(db, "place_order", order_id)


def setup() -> None:
    postrider.migrate(STORE)
    with connect() as db, db:
        for statement in TABLES:
            db.execute(statement)


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["setup"]:
            setup()
        case ["work"]:
            worker.work(STORE, relay=True)
        case ["place", order_id, cents, country]:
            place(Order(order_id, int(cents), country))
        case ["approve", order_id]:
            approve(order_id)
        case ["cancel", order_id]:
            cancel(order_id)
        case ["show", order_id]:
            with connect() as connection:
                print(postrider.get_saga(connection, place_order, order_id))
        case _:
            sys.exit(__doc__)
