/** Lets handlers take turns on one connection of better-sqlite3, and keeps other code out of their transactions. */

import { AsyncLocalStorage } from "node:async_hooks";
import { PostriderError } from "./errors.js";

const ownDatabase = new AsyncLocalStorage<object>();
/** The end of each connection's queue of transactions. */
const queues = new WeakMap<object, Promise<unknown>>();
/** The connections whose handler awaits something in its transaction. */
const awaiting = new WeakSet<object>();

export function takeTurn(db: object, body: () => unknown): Promise<void> {
  const turn = Promise.resolve(queues.get(db)).then(async () => {
    const result = ownDatabase.run(db, body);
    if (result === undefined) return;
    awaiting.add(db);
    try {
      await result;
    } finally {
      awaiting.delete(db);
    }
  });
  queues.set(db, turn.catch(() => undefined));
  return turn;
}

export const isOthersTurn = (db: object) => awaiting.has(db) && ownDatabase.getStore() !== db;

export function requireOwnTurn(db: { inTransaction: boolean }): void {
  if (!db.inTransaction || !isOthersTurn(db)) return;
  throw new PostriderError(
    "An async handler has a transaction open on this SQLite connection, and its rollback would undo this write. " +
      "Make the handlers under inbox and sagaStep synchronous, or give them a connection of their own.",
  );
}
