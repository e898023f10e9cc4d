"""The order service. Each order starts the saga of sagas.toml, and a job records how the saga ended.

    orders.py place ORDER CUSTOMER CENTS COUNTRY
    orders.py                                        # under `postrider worker --stdio`
"""

import contextlib
import sqlite3
import sys

import postrider

worker = postrider.Worker()


def connect() -> contextlib.closing[sqlite3.Connection]:
    return contextlib.closing(sqlite3.connect("orders.db", timeout=60))


def place(order: str, customer: str, cents: int, country: str) -> None:
    """The order and its event commit together. Placing the same order again does nothing."""
    with connect() as db, db:
        if db.execute("INSERT INTO orders VALUES (?, 'placed') ON CONFLICT DO NOTHING", [order]).rowcount:
            payload = {"order": order, "customer": customer, "cents": cents, "country": country}
            postrider.emit(db, "order.placed", payload, aggregate=("customer", customer))


@worker.job("finish_order")
@postrider.inbox(connect)
def finish_order(job: postrider.Attempt, db: sqlite3.Connection) -> None:
    status = "confirmed" if job.type == "saga.place_order.completed" else "cancelled"
    order, customer = job.payload["order"], job.payload["customer"]
    db.execute("UPDATE orders SET status = ? WHERE id = ?", [status, order])
    postrider.emit(db, f"order.{status}", {"order": order, "customer": customer}, aggregate=("customer", customer))


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["place", order, customer, cents, country]:
            place(order, customer, int(cents), country)
        case []:
            worker.work()
        case _:
            sys.exit(__doc__)
