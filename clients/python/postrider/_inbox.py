"""The receipt of a handler under `inbox`, which must never stand for work that was not done."""

from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from ._async_drivers import AsyncPsycopg
from ._attempt import Attempt
from ._database_errors import codes_of, is_denied, is_unavailable
from ._deferral import SET, Calls
from ._drivers import Operation, Psycopg
from ._endings import Failure, error_of
from ._error_codes import FAILED_TRANSACTION, LOST_GUARD
from ._errors import DatabaseFailed, Error, Fail
from ._merging import Script, can_begin_in_script, merged_begin
from ._statements import COMMIT_GUARD, UNFINISHED_HASH, Receipt, Statements, Steps, partly_committed, transaction_ended

PSYCOPG_IN_ERROR = 3
ENDED_OR_FAILED = LOST_GUARD | FAILED_TRANSACTION
"""What CLOSE answers if the handler has ended the transaction, or has swallowed an error."""


class Inbox:
    """One attempt on its way through the inbox: `enter`, and if that returns True, the handler and `leave`.

    MySQL and SQLite cannot refuse a handler's commit, so there the receipt is marked as unfinished until `leave`.
    A shared transaction has several receipts, all of which must be new.
    """

    sends_begin = has_left = False

    def __init__(self, receipts: Sequence[Receipt]) -> None:
        self.receipts, self.receipt, self.is_marked = receipts, receipts[0], False
        self.is_shared = len(receipts) > 1
        self.calls = Calls(has_savepoint=self.sends_begin, is_shared=self.is_shared)

    def require_all(self, claimed: int) -> None:
        if claimed != len(self.receipts):
            raise Error("One of the messages already has a receipt.")

    def enter(self, sql: Statements) -> Steps[bool]:
        if sql.dialect == "mysql":
            updatable, table = sql.updatable(), f"{sql.tables}inbox_receipts"
            self.is_marked = table in updatable
            updatable.discard(table)  # The privilege may have been revoked, so `leave` has to confirm it.
        if self.is_shared:
            self.require_all((yield from sql.claim_all(self.receipts)))
        elif not (yield from sql.claim(self.receipt, self.is_marked)):
            return False
        if sql.dialect != "postgres" and not self.is_marked:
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
        self.has_left = True
        if self.is_marked:
            yield from sql.store_hash(self.receipt, self.receipt.content_hash)
            sql.updatable().add(f"{sql.tables}inbox_receipts")  # The next receipt is inserted with its mark.

    def after_failure(self, sql: Statements, attempt: Attempt, failure: Failure) -> Steps[None]:
        """Prevents a retry if the handler has ended its transaction, and a part of its work may be stored."""
        if not (yield from failure.has_ended(sql)):
            return
        may_have_written = attempt._test_connection is None and (yield from failure.may_have_written(sql))
        is_stored = False
        if sql.dialect != "postgres" and not self.is_marked:  # A committed receipt would look finished.
            with suppress(Exception):  # The handler's own error says more.
                is_stored = yield from sql.has_receipt(self.receipt)
        if is_stored:
            raise partly_committed("delete its row in inbox_receipts")
        if may_have_written:
            culprit = attempt._group.blame(failure.error) if self.is_shared else attempt
            if culprit.job_id or not culprit.is_last:  # Otherwise the message becomes a dead letter now.
                yield from store_unfinished(sql, culprit.receipt)

    def steps_after(self, attempt: Attempt, error: Exception, *, has_returned: bool) -> Operation[None]:
        """A group is checked after each handler, so what fails later cannot be blamed on its last one."""
        def steps(sql: Statements) -> Steps[None]:
            if not self.has_left and not (self.is_shared and has_returned):
                failure = Failure(error, "postrider_inbox", has_returned=has_returned)
                yield from self.after_failure(sql, attempt, failure)

        return steps


def store_unfinished(sql: Statements, receipt: Receipt) -> Steps[None]:
    """Commits a receipt that makes every later attempt fail as partly_committed."""
    yield from error_of("ROLLBACK")
    try:
        yield from sql.claim(receipt, as_unfinished=True)
    except Fail:
        return  # The handler has committed it.
    except Exception as error:
        raise partly_committed("delete any row that it has in inbox_receipts") from error
    yield from error_of("COMMIT")


class MergedInbox(Inbox):
    """Needs one round trip before the handler, with BEGIN, and one after it, with COMMIT."""

    sends_begin = True

    def __init__(self, receipts: Sequence[Receipt], connection: Any) -> None:
        super().__init__(receipts)
        self.connection = connection

    def enter(self, sql: Statements) -> Steps[bool]:
        script = Script("; ".join([merged_begin(self.connection), sql.receipts_insert(self.receipts),
                                   COMMIT_GUARD.format("postrider_inbox"), SET]))
        try:
            _, (inserted,), *_ = yield script, ()
        except Exception as error:
            if self.connection.pgconn.transaction_status != PSYCOPG_IN_ERROR and is_unavailable(error):
                raise DatabaseFailed from error  # The transaction has not begun.
            raise
        count = inserted.command_tuples
        if self.is_shared:
            self.require_all(count)
        elif not count:
            yield from sql.require_duplicate(self.receipt)
        return bool(count)

    def leave(self, sql: Statements) -> Steps[None]:
        try:
            yield Script("CLOSE postrider_inbox; COMMIT"), ()  # If CLOSE fails, the server skips COMMIT.
        except Exception as error:
            if codes_of(error) & ENDED_OR_FAILED:
                raise transaction_ended() from error
            self.has_left = True  # The commit has failed.
            raise


def can_merge(driver: Any) -> bool:
    return type(driver) in (Psycopg, AsyncPsycopg) and can_begin_in_script(driver.connection)


def inbox_for(attempt: Attempt, driver: Any) -> Inbox:
    """If `can_merge` still holds, `in_transaction` has left BEGIN to the inbox."""
    receipts, attempt._shared_receipts = attempt._shared_receipts or [attempt.receipt], None
    return MergedInbox(receipts, driver.connection) if can_merge(driver) else Inbox(receipts)
