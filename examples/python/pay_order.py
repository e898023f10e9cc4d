"""Pays an order in app.db. Its transaction writes an event and a job, and the job then writes the invoice once."""

import sqlite3

import postrider

STORE = "sqlite:app.db"


# [pay]
def pay(db: sqlite3.Connection, order_id: int) -> None:
    with db:
        db.execute("UPDATE orders SET status = 'paid' WHERE id = ?", [order_id])
        postrider.emit(db, "order.paid", {"id": order_id}, aggregate=("order", order_id))
        postrider.enqueue(db, "write_invoice", {"id": order_id}, unique_key=str(order_id))
# [pay]


# [handler]
worker = postrider.Worker()

@worker.job("write_invoice")
@postrider.inbox(lambda: sqlite3.connect("app.db"))
def write_invoice(job: postrider.Attempt, db: sqlite3.Connection) -> None:
    written = db.execute("INSERT INTO invoices SELECT id FROM orders WHERE id = ?", [job.payload["id"]])
    if written.rowcount == 0:
        raise postrider.Fail("unknown_order")
# [handler]


def main() -> None:
    postrider.migrate(STORE)
    db = sqlite3.connect("app.db")
    db.executescript("""
        CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, status TEXT);
        CREATE TABLE IF NOT EXISTS invoices (order_id INTEGER);
        INSERT OR IGNORE INTO orders VALUES (17, 'placed');""")
    pay(db, 17)
    worker.work(STORE, idle_timeout=1)
    print("Invoices:", *(order_id for order_id, in db.execute("SELECT order_id FROM invoices")))


if __name__ == "__main__":
    main()
