/** With a pool of pg, a step's transaction needs one round trip before the user's code and one after it. */

import { isSocketError } from "../database_errors.js";
import { connectionOf, perform, type Transaction } from "../drivers.js";
import { sendBatch } from "../pg_batch.js";
import { COMMIT_GUARD, transactionEnded } from "../statements.js";
import { type Flow, type Statement, type Steps, wait } from "../steps.js";

export const GUARD = "postrider_saga";

export class MergedStep {
  /** `interruption` wraps an error that is not the fault of the user's code. */
  constructor(private readonly tx: Transaction, private readonly interruption: (error: unknown) => Error) {}

  /** Sends BEGIN, the fence's one statement and the guard. */
  *begin<T>(fence: Steps<T>): Flow<T> {
    const { rows, failure } = yield* wait(
      sendBatch(this.tx, [["BEGIN"], fence.next().value as Statement, [`DECLARE ${GUARD} ${COMMIT_GUARD}`]]));
    if (failure) throw this.interruption(failure.error);
    return fence.next(rows).value as T;
  }

  /** Ends the guard, saves the step and commits. The first statement of `save` must not need its rows. */
  *commit(save: Steps<void>): Flow<void> {
    const ending: Statement[] = [[`CLOSE ${GUARD}`], save.next().value as Statement];
    const rest = save.next([]);
    if (rest.done) return yield* this.send([...ending, ["COMMIT"]]);
    yield* this.send(ending);
    try {
      yield* perform(connectionOf(this.tx), save, true, rest);
    } catch (error) {
      throw this.interruption(error);
    }
    yield* this.send([["COMMIT"]]);
  }

  private *send(statements: Statement[]): Flow<void> {
    const { failure } = yield* wait(sendBatch(this.tx, statements));
    if (!failure) return;
    const failed = isSocketError(failure.error) ? undefined : statements[failure.at]?.[0];
    if (failed === `CLOSE ${GUARD}`) throw transactionEnded({ cause: failure.error });
    throw failed === "COMMIT" ? failure.error : this.interruption(failure.error);
  }
}
