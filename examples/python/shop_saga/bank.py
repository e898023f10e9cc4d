"""Stands for a payment provider: a system outside of the shop's database, whose calls take an idempotency key."""

import contextlib
import sqlite3
from collections.abc import Iterator

import postrider

FILE = "bank.db"


@contextlib.contextmanager
def ledger() -> Iterator[sqlite3.Connection]:
    with contextlib.closing(sqlite3.connect(FILE, timeout=60)) as db, db:
        db.execute("CREATE TABLE IF NOT EXISTS charges"
                   " (key text PRIMARY KEY, order_id text, cents integer, refunded integer DEFAULT 0)")
        yield db


def charge(order_id: str, cents: int, idempotency_key: str) -> str:
    if cents > 500_000:
        raise postrider.Refused("card_declined")
    with ledger() as db:
        db.execute("INSERT OR IGNORE INTO charges VALUES (?, ?, ?, 0)", [idempotency_key, order_id, cents])
    return f"receipt-{order_id}"


def refund(idempotency_key: str) -> None:
    """The charge may never have happened, and then there is nothing to do."""
    with ledger() as db:
        db.execute("UPDATE charges SET refunded = 1 WHERE key = ?", [idempotency_key])
