/** Judges a handler whose transaction has ended while it ran. docs/internals/clients.md explains the rules. */

import type { Attempt } from "./attempt.js";
import { isInsideTransaction, lacksGuard } from "./database_errors.js";
import { NoTransaction } from "./errors.js";
import { partlyCommitted, type Statements, UNFINISHED_HASH } from "./statements.js";
import type { Steps } from "./steps.js";

/** Returns the statement's error, if it has one. */
export function* errorOf(statement: string): Steps<unknown> {
  try {
    yield [statement];
    return undefined;
  } catch (error) {
    return error;
  }
}

/** ProxySQL itself answers what begins with SET and a space. MariaDB before 11.1 has only the second name. */
function* isInMysqlTransaction(): Steps<boolean> {
  return isInsideTransaction(yield* errorOf("SET@@transaction_read_only = 0")) ||
    isInsideTransaction(yield* errorOf("SET@@tx_read_only = 0"));
}

/** The error of an attempt. It is the client's own if the handler has returned. */
export class Failure {
  /** True if the handler has not noticed the end of its transaction. */
  private readonly wentOn: boolean;

  constructor(private readonly error: unknown, hasReturned: boolean, private readonly guard = "postrider_inbox") {
    this.wentOn = hasReturned || error instanceof NoTransaction;
  }

  /** On PostgreSQL the guard stays, in case the code around the handler commits after all. */
  *hasEnded({ dialect }: Statements): Steps<boolean> {
    if (this.wentOn && lacksGuard(this.error)) return true;
    let error = yield* errorOf(`${dialect === "postgres" ? "MOVE 0 IN" : "RELEASE SAVEPOINT"} ${this.guard}`);
    // SQLite also refuses RELEASE while the rows of a write are open.
    if (error && dialect === "sqlite") error = yield* errorOf(`ROLLBACK TO SAVEPOINT ${this.guard}`);
    // Whatever the driver says, the guard is gone if it cannot be used while other statements work.
    return Boolean(error) && (lacksGuard(error) || !(yield* errorOf("SELECT 1")));
  }

  /** Tells whether statements after the end may have been committed. To roll back and throw is common. */
  *mayHaveWritten({ dialect }: Statements): Steps<boolean> {
    // A deadlock is common on MySQL, and without autocommit what follows it is in a new transaction.
    return this.wentOn && (dialect !== "mysql" || !(yield* isInMysqlTransaction()));
  }

  /** For PostgreSQL. Returns true if it has prevented a retry. */
  *preventRetry(sql: Statements, attempt: Attempt): Steps<boolean> {
    if (!this.wentOn || !(yield* this.hasEnded(sql))) return false;
    yield* storeUnfinished(sql, attempt);
    return true;
  }
}

/** Commits a receipt that makes every later attempt fail as partly_committed. */
export function* storeUnfinished(sql: Statements, { receipt, jobId, isLast }: Attempt): Steps<void> {
  if (jobId === undefined && isLast) return; // The message becomes a dead letter now.
  yield* errorOf("ROLLBACK");
  try {
    if (yield* sql.hasReceipt(receipt)) return;
    yield [
      `INSERT INTO ${sql.tables}inbox_receipts (consumer, source, message_id, content_hash) VALUES (?, ?, ?, ?)`,
      [...receipt.slice(0, 3), UNFINISHED_HASH],
    ];
  } catch {
    throw partlyCommitted("delete any row that it has in inbox_receipts");
  }
  yield* errorOf("COMMIT");
}
