/** Keeps other code out of a handler's transaction on a connection of better-sqlite3. */

import { AsyncLocalStorage } from "node:async_hooks";
import { PostriderError } from "./errors.js";

const ownDatabase = new AsyncLocalStorage<object>();
/** The connections whose handler awaits something in its transaction. */
const awaiting = new WeakSet<object>();

/** The caller has the connection's only slot. */
export async function withTurn(db: object, body: () => unknown): Promise<void> {
  const result = ownDatabase.run(db, body);
  if (result === undefined) return;
  awaiting.add(db);
  try {
    await result;
  } finally {
    awaiting.delete(db);
  }
}

export const isOthersTurn = (db: object) => awaiting.has(db) && ownDatabase.getStore() !== db;

export function requireOwnTurn(db: { inTransaction: boolean }): void {
  if (!db.inTransaction || !isOthersTurn(db)) return;
  throw new PostriderError(
    "An async handler has a transaction open on this SQLite connection, and its rollback would undo this write. " +
      "Make the handlers under inbox and sagaStep synchronous, or give them a connection of their own.",
  );
}
