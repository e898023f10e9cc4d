#!/usr/bin/env python3
"""Places an order and writes its confirmation mail in the same transaction.

    place_order.py NAME ADDRESS QUANTITY

The mail is sent if and only if the order commits.
"""

import json
import sqlite3
import sys

ORDERS = """
CREATE TABLE IF NOT EXISTS orders (
  id INTEGER PRIMARY KEY,
  address TEXT NOT NULL,
  quantity INTEGER NOT NULL CHECK (quantity > 0)
)
"""


def place_order(connection: sqlite3.Connection, name: str, address: str, quantity: int) -> int:
    with connection:  # commits, or rolls back when something is raised
        (order_id,) = connection.execute(
            "INSERT INTO orders (address, quantity) VALUES (?, ?) RETURNING id", (address, quantity)
        ).fetchone()
        mail = {
            "to": {"name": name, "address": address},
            "subject": f"Order {order_id} is confirmed",
            "text": f"Hello {name},\n\nthank you for your order. Quantity: {quantity}.\n",
        }
        connection.execute(
            "INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload)"
            " VALUES ('order', ?, 'mail.order_confirmed', ?)",
            (str(order_id), json.dumps(mail)),
        )
    return int(order_id)


def main() -> None:
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    connection = sqlite3.connect("shop.db")
    connection.execute(ORDERS)
    print("order", place_order(connection, sys.argv[1], sys.argv[2], int(sys.argv[3])))
    connection.close()


if __name__ == "__main__":
    main()
