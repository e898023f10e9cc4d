/** Tells a handler's own failure from the loss of its transaction's database, which uses no attempt. */

import type { Attempt } from "./attempt.js";
import { isInFailedTransaction, isLostConnection, isOutage, isUnavailable } from "./database_errors.js";
import { connectionOf, isOnSqlite, perform, type Transaction } from "./drivers.js";
import { isError } from "./error_text.js";
import { DatabaseFailed } from "./postponed.js";
import { OUTCOME } from "./reasons.js";
import type { Flow, Steps } from "./steps.js";

export function* ping(): Steps<void> {
  yield ["SELECT 1 AS one"];
}

/** Watches one transaction of `inbox` or `sagaStep`. */
export class OutageWatch {
  hasCalledHandler = false;
  private hasBegun = false;
  private failure: { error: unknown; isLost: boolean } | undefined;

  constructor(private readonly attempt: Attempt) {}

  *around<T>(tx: Transaction, body: Flow<T>): Flow<T> {
    [this.hasBegun, this.failure] = [true, undefined];
    try {
      return yield* body;
    } catch (error) {
      const isLost = !this.stands(error) && !isOnSqlite(tx) &&
        ((!this.hasCalledHandler && isOutage(error)) || (yield* hasLostConnection(tx, error)));
      this.failure = { error, isLost };
      throw error;
    }
  }

  /** Returns what the attempt ends with, if its transaction has thrown this. */
  judge(thrown: unknown): unknown {
    const { failure } = this;
    if (this.stands(failure ? failure.error : thrown)) return thrown;
    // A library may report the loss instead of the body's error.
    const isLost = failure ? failure.isLost || (isOutage(thrown) && !isOutage(failure.error))
      : this.hasBegun ? isLostConnection(thrown) : isUnavailable(thrown);
    return isLost ? new DatabaseFailed(thrown) : thrown;
  }

  private stands(error: unknown): boolean {
    const { attempt } = this;
    return (isError(error) && OUTCOME in error) || attempt.isCancelled || attempt.testTransaction !== undefined;
  }
}

/** The handler's error may be that of another connection, so this asks the transaction's own. */
function* hasLostConnection(tx: Transaction, error: unknown): Flow<boolean> {
  try {
    yield* perform(connectionOf(tx), ping(), true);
    return false;
  } catch (own) {
    return isLostConnection(own) || (!isInFailedTransaction(own) && isLostConnection(error));
  }
}
