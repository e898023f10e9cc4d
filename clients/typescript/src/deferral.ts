/**
 * Defers a handler's own commits to the commit of the transaction that holds its receipt. While the handler runs,
 * BEGIN, COMMIT and ROLLBACK on its connection work on a savepoint, and `release` does nothing.
 */

import { isAdapter, isSqlite, type Transaction } from "./drivers.js";
import { TransactionEnded } from "./errors.js";
import { isOthersTurn } from "./sqlite_turns.js";
import { type Flow, wait } from "./steps.js";

type Method = (this: unknown, first: unknown, ...rest: unknown[]) => unknown;

const BEGIN = /^\s*(BEGIN|START\s+TRANSACTION)(?!\s+NOT\s+ATOMIC)\b[\w\s,]*;?\s*$/i;
const END = /^\s*(?:(COMMIT|END)|ROLLBACK|ABORT)(?:\s+(?:WORK|TRANSACTION))?\s*;?\s*$/i;
const COMMENTED_ROLLBACK = /^\s*ROLLBACK\s*(?:--[^\n]*|\/\*[^*]*\*\/)\s*;?\s*$/i;
const NOTHING = "SELECT 1";

class Deferral {
  private depth = 0;
  private hasLostWork = false;
  private readonly restorers: (() => void)[] = [];

  /** Returns the connection for the handler. */
  start<Tx extends Transaction>(tx: Tx): Tx {
    if (isSqlite(tx)) {
      this.intercept(tx, "exec", () => !isOthersTurn(tx));
    } else if (isAdapter(tx)) {
      // Handlers may share an adapter, so each gets a copy. That of a class might not work.
      if (Object.getPrototypeOf(tx) !== Object.prototype) return tx;
      const copy = Object.defineProperties({}, { ...Object.getOwnPropertyDescriptors(tx), query: {
        value: tx.query.bind(tx), writable: true, configurable: true, enumerable: true } });
      this.intercept(copy, "query");
      return copy as Tx;
    } else {
      // All methods of mysql2/promise end in these two of the connection that it wraps.
      const inner = "execute" in tx && "connection" in tx ? (tx.connection as object) : tx;
      for (const name of ["query", "execute"]) this.intercept(inner, name);
      this.replace(tx, "release", () => () => undefined);
    }
    return tx;
  }

  restore(): void {
    for (const restore of this.restorers) restore();
  }

  check(): void {
    if (!this.hasLostWork) return;
    throw new TransactionEnded(
      "The handler has rolled back a transaction that it had not begun, and returned. " +
        "Let the error propagate, or use a savepoint to undo only a part.",
    );
  }

  private translate(sql: string): string {
    if (BEGIN.test(sql)) return ++this.depth === 1 ? "SAVEPOINT postrider_commit" : NOTHING;
    const end = END.exec(sql) ?? COMMENTED_ROLLBACK.exec(sql);
    if (!end) return sql;
    const depth = this.depth;
    this.depth = Math.max(depth - 1, 0);
    if (depth === 1) return `${end[1] ? "RELEASE" : "ROLLBACK TO"} SAVEPOINT postrider_commit`;
    this.hasLostWork ||= !end[1];
    return NOTHING;
  }

  private intercept(target: object, name: string, applies = () => true): void {
    const translated = (query: unknown): unknown => {
      if (typeof query === "string") return this.translate(query);
      for (const field of ["text", "sql"]) {
        const sql = (query as Record<string, unknown> | undefined)?.[field];
        const replacement = typeof sql === "string" ? this.translate(sql) : sql;
        if (replacement !== sql) return { ...(query as object), [field]: replacement, name: undefined };
      }
      return query;
    };
    this.replace(target, name, (original) => function (query, ...rest) {
      return original.call(this, applies() ? translated(query) : query, ...rest);
    });
  }

  /** Overrides a method on the object itself, so that code with its own reference to it is covered too. */
  private replace(target: object, name: string, wrap: (original: Method) => Method): void {
    const methods = target as Record<string, Method | undefined>;
    const original = methods[name];
    if (typeof original !== "function") return;
    const wasOwn = Object.hasOwn(target, name);
    methods[name] = wrap(original);
    this.restorers.push(() => (wasOwn ? (methods[name] = original) : Reflect.deleteProperty(target, name)));
  }
}

export function* deferringCommits<Tx extends Transaction>(tx: Tx, handler: (tx: Tx) => unknown): Flow<unknown> {
  const deferral = new Deferral();
  try {
    const result = yield* wait(handler(deferral.start(tx)));
    deferral.check();
    return result;
  } finally {
    deferral.restore();
  }
}
