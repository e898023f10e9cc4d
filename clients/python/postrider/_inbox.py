"""The receipt of a handler under `inbox`, which must never stand for work that was not done."""

from contextlib import suppress

from ._database_errors import is_denied
from ._errors import TransactionEnded
from ._statements import UNFINISHED_HASH, Receipt, Statements, Steps, partly_committed


class Inbox:
    """One attempt on its way through the inbox: `enter`, and if that returns True, the handler and `leave`.

    MySQL and SQLite cannot refuse a handler's commit, so there the receipt is marked as unfinished until `leave`.
    """

    def __init__(self, receipt: Receipt) -> None:
        self.receipt, self.is_marked = receipt, False

    def enter(self, sql: Statements) -> Steps[bool]:
        if not (yield from sql.claim(self.receipt)):
            return False
        if sql.dialect != "postgres":
            try:
                yield from sql.store_hash(self.receipt, UNFINISHED_HASH)
                self.is_marked = True
            except Exception as error:
                if not is_denied(error):
                    raise
        yield from sql.guard("postrider_inbox")
        return True

    def leave(self, sql: Statements) -> Steps[None]:
        yield from sql.unguard("postrider_inbox")
        if self.is_marked:
            yield from sql.store_hash(self.receipt, self.receipt.content_hash)

    def after_failure(self, sql: Statements) -> Steps[None]:
        """Prevents a retry if the handler has committed a receipt without the mark, which would look finished."""
        if sql.dialect == "postgres" or self.is_marked:
            return
        is_stored = False
        with suppress(Exception):  # The handler's own error says more.
            try:
                yield from sql.unguard("postrider_inbox")
            except TransactionEnded:
                is_stored = yield from sql.has_receipt(self.receipt)
        if is_stored:
            raise partly_committed("delete its row in inbox_receipts")
