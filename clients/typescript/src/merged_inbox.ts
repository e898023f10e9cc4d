/** With a pool of pg, the inbox needs one round trip before its handler and one after it. */

import { explained, isInFailedTransaction, isUnavailable, lacksGuard } from "./database_errors.js";
import { DatabaseFailed } from "./postponed.js";
import { COMMIT_GUARD, type Receipt, type Statements, transactionEnded } from "./statements.js";

/** A query without values can have several statements, and then has a result for each. */
export interface MergingClient {
  query(sql: string): Promise<unknown>;
}

/** Sends BEGIN, the guard and the receipts, and returns how many of those are new. */
export async function beginMerged(client: MergingClient, sql: Statements, receipts: Receipt[]): Promise<number> {
  const script = `BEGIN; DECLARE postrider_inbox ${COMMIT_GUARD}; ${sql.receiptsInsert(receipts)}`;
  try {
    const insert = [await client.query(script)].flat().at(-1) as { rowCount: number };
    return insert.rowCount;
  } catch (error) {
    const hasBegun = await client.query("SELECT 1").then(() => false, isInFailedTransaction);
    throw !hasBegun && isUnavailable(error) ? new DatabaseFailed(error) : explained(error);
  }
}

/** If CLOSE fails, the server skips COMMIT. */
export async function commitMerged(client: MergingClient): Promise<void> {
  try {
    await client.query("CLOSE postrider_inbox; COMMIT");
  } catch (cause) {
    const hasEnded = isInFailedTransaction(cause) || lacksGuard(cause);
    throw hasEnded ? transactionEnded({ cause }) : cause;
  }
}
