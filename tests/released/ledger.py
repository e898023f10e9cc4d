"""The application whose subscribers are in the databases since schema 36. It was written for 0.6.0, and never changes.

    ledger.py first     has the subscribers `invoice` and `mail`
    ledger.py second    has renamed `invoice` to `bill` and moved it to another queue, and lacks `mail`
    ledger.py third     has `bill`, and `mail` again
"""

import os
import sys
from collections.abc import Callable
from typing import Any

import postrider
from shop import STORE, connect


def handler_of(account: str) -> Callable[[postrider.Attempt], None]:
    @postrider.inbox(connect)
    def book(event: postrider.Attempt, db: Any) -> None:
        db.cursor().execute(f"INSERT INTO ledger (account, sale) VALUES ('{account}', {event.payload})")

    def handle(event: postrider.Attempt) -> None:
        if os.path.exists(f"{account}.broken"):
            raise postrider.Fail("broken")
        book(event)
        if os.path.exists(f"{account}.unconfirmed"):  # It is as if the worker had died after the commit.
            raise postrider.Snooze(1)
    return handle


def main(version: str) -> None:
    worker = postrider.Worker()
    if version == "first":
        worker.job("invoice", on="sale.*")(handler_of("invoice"))
    else:
        worker.job("bill", on="sale.*", renamed_from="invoice", queue="bills")(handler_of("invoice"))
    worker.job("mail", on="sale.made")(handler_of("mail"))
    worker.work(STORE)


if __name__ == "__main__":
    main(*sys.argv[1:])
