import { isDenied, isUnpreparable } from "./database_errors.js";
import { partlyCommitted, type Receipt, type Statements, UNFINISHED_HASH } from "./statements.js";
import type { Steps } from "./steps.js";

/**
 * One attempt on its way through the inbox: `enter`, and if that returns true, the handler and `leave`.
 * MySQL and SQLite cannot refuse a handler's commit, so there the receipt is marked as unfinished until `leave`.
 */
export class Inbox {
  private isMarked = false;
  private isGuarded = false;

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
    if (!this.isMarked) return;
    try {
      yield* sql.storeHash(this.receipt, this.receipt[3]);
      this.previous.wasUpdated = true;
    } catch (error) {
      this.previous.wasUpdated = false;
      throw error;
    }
  }

  /** Prevents a retry if the handler has committed a receipt without the mark, which would look finished. */
  *afterFailure(sql: Statements): Steps<void> {
    if (sql.dialect === "postgres" || this.isMarked) return;
    try {
      return yield* sql.unguard("postrider_inbox");
    } catch {
      // The transaction has ended, by a commit or by a rollback.
    }
    if (yield* sql.hasReceipt(this.receipt)) throw partlyCommitted("delete its row in inbox_receipts");
  }
}
