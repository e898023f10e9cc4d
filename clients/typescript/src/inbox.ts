import type { Attempt } from "./attempt.js";
import { isDenied, isUnpreparable } from "./database_errors.js";
import { type Failure, storeUnfinished } from "./endings.js";
import { TransactionEnded } from "./errors.js";
import { partlyCommitted, type Receipt, type Statements, UNFINISHED_HASH } from "./statements.js";
import type { Steps } from "./steps.js";

/**
 * One attempt on its way through the inbox: `enter`, and if that returns true, the handler and `leave`.
 * MySQL and SQLite cannot refuse a handler's commit, so there the receipt is marked as unfinished until `leave`.
 */
export class Inbox {
  private isMarked = false;
  private isGuarded = false;
  private hasLeft = false;

  /** If the handler's previous receipt could be updated, this one is inserted with its mark. */
  constructor(private readonly receipt: Receipt, private readonly previous: { wasUpdated?: boolean }) {}

  *enter(sql: Statements): Steps<boolean> {
    this.isMarked = this.previous.wasUpdated === true;
    if (!(yield* sql.claim(this.receipt, this.isMarked ? UNFINISHED_HASH : undefined))) return false;
    if (sql.dialect !== "postgres" && !this.isMarked) {
      try {
        yield* sql.storeHash(this.receipt, UNFINISHED_HASH);
        this.isMarked = true;
      } catch (error) {
        if (!isDenied(error)) throw error;
      }
    }
    try {
      yield* sql.guard("postrider_inbox");
      this.isGuarded = true;
    } catch (error) {
      if (!this.isMarked || !isUnpreparable(error)) throw error;
    }
    return true;
  }

  *leave(sql: Statements): Steps<void> {
    yield* this.isGuarded ? sql.unguard("postrider_inbox") : sql.requireMark(this.receipt);
    this.hasLeft = true;
    if (!this.isMarked) return;
    try {
      yield* sql.storeHash(this.receipt, this.receipt[3]);
      this.previous.wasUpdated = true;
    } catch (error) {
      this.previous.wasUpdated = false;
      throw error;
    }
  }

  /** Prevents a retry if the handler has ended its transaction, and a part of its work may be stored. */
  *afterFailure(sql: Statements, failure: Failure, attempt: Attempt): Steps<void> {
    if (this.hasLeft) return;
    const hasEnded = this.isGuarded ? yield* failure.hasEnded(sql) : yield* this.lacksMark(sql);
    if (!hasEnded) return;
    const mayHaveWritten = !attempt.testTransaction && (yield* failure.mayHaveWritten(sql));
    // A receipt that the handler has committed without the mark would look finished.
    if (sql.dialect !== "postgres" && !this.isMarked && (yield* sql.hasReceipt(this.receipt))) {
      throw partlyCommitted("delete its row in inbox_receipts");
    }
    if (mayHaveWritten) yield* storeUnfinished(sql, attempt);
  }

  private *lacksMark(sql: Statements): Steps<boolean> {
    try {
      yield* sql.requireMark(this.receipt);
      return false;
    } catch (error) {
      return error instanceof TransactionEnded;
    }
  }
}
