/** Opens the transaction of a handler under `inbox` or `sagaStep`. */

import type { Attempt } from "./attempt.js";
import { isDenied, isDeniedOnPostgres, lacksGuard } from "./database_errors.js";
import { isOnSqlite, isOrm, isSqlite, type Orm, runAnywhere, type SqliteDatabase, type Transaction } from "./drivers.js";
import { TransactionEnded } from "./errors.js";
import { commitMerged } from "./merged_inbox.js";
import { canBatch } from "./pg_batch.js";
import { DatabaseFailed, Postponed } from "./postponed.js";
import type { Names } from "./program.js";
import { HeldProgress } from "./progress.js";
import { Slots, slotsFor, slotsOfPool } from "./slots.js";
import { withTurn } from "./sqlite_turns.js";
import { drive, type Flow, type Steps, wait } from "./steps.js";
import { compareName, currentScope, hasOwnDatabase, PerStore, requireStore, tie } from "./stores.js";

/**
 * Where a handler gets its transaction from: a pool of pg or mysql2/promise, a database of better-sqlite3, or a
 * function that calls `body` in a transaction, and commits unless it rejects.
 */
export type Database<Tx> =
  | { connect(): Promise<Tx>; connect(callback: never): void; totalCount: number }
  | { getConnection(): Promise<Tx> }
  | (Tx & SqliteDatabase)
  | ((body: (tx: Tx) => Promise<void>) => PromiseLike<unknown>);

/** What a handler gets from this kind of database. */
export type TransactionOf<Db> =
  Db extends Orm<infer Tx> ? Tx : Db extends SqliteDatabase ? Db : Db extends Database<infer Tx> ? Tx : never;

/** The body of a transaction sets `find` to a query that tells whether its work was committed. */
export interface Proof {
  find?: () => Steps<boolean>;
}

/** `inbox` passes this. If `isOn` is set when the body starts, the body must call `beginMerged`. */
export interface Merging {
  isOn?: boolean;
  /** A saga's step passes this. Under `isOn`, its body begins and commits with `sendBatch`. */
  sendsBatches?: boolean;
  /** Is set if the client itself has begun the transaction, on a connection of a pool. */
  isPooled?: boolean;
  /** The body sets this. It is called while the connection is still held. */
  afterFailedCommit?: (error: unknown) => unknown;
}

/** What a transaction holds. The less that is, the fewer statements have to surround it. */
export type Content = "user_code" | "own_statements" | "one_statement";

/** The transactions of one client's handlers. */
export class Transactions {
  /** Stores with a database of their own share no limit. */
  private readonly owners = new Map<string, object>();

  constructor(private readonly limit: number | undefined, private readonly names: Names) {}

  /** Returns the database of the attempt's store. The first call for a store checks that it leads there. */
  async choose<Db extends object>(given: Db | PerStore<Db>, attempt: Attempt): Promise<Db> {
    const { scope, store, testTransaction } = attempt;
    if (scope) requireStore(scope, this.names, given);
    if (!(given instanceof PerStore)) return given;
    if (testTransaction) return testTransaction as Db;
    const database = await given.get(store);
    if (!store || given.checked.has(store.name)) return database;
    try {
      const body = (tx: Transaction) => wait(runAnywhere(tx, () => compareName(store)));
      await this.run(database as Database<Transaction>, attempt, body, {}, undefined, "own_statements");
    } catch (error) {
      if (error instanceof Postponed) throw error;
      if (!isDenied(error) && !isDeniedOnPostgres(error)) throw new DatabaseFailed(error); // A role need not see it.
    }
    given.checked.add(store.name);
    return database;
  }

  /**
   * Runs `body` in a new transaction, and commits unless it throws. The application's own transaction function may
   * hide a commit that has failed, so a second transaction then looks for the `proof`.
   */
  async run<Tx extends Transaction, T>(
    database: Database<Tx> | Orm<unknown>,
    attempt: Attempt,
    body: (tx: Tx) => Flow<T>,
    proof: Proof = {},
    merging?: Merging,
    content: Content = "user_code",
  ): Promise<T> {
    let held: HeldProgress | undefined;
    let result: T | undefined;
    const { scope } = attempt;
    function* holdingProgress(tx: Tx): Flow<void> {
      const outer = attempt.held;
      attempt.hasTransacted = true;
      attempt.held = held = new HeldProgress(isOnSqlite(tx) && attempt.jobId !== undefined);
      const untie = scope && tie(tx, scope);
      try {
        result = yield* body(tx);
        if (attempt.hasSeenStop) throw new DOMException("The handler has stopped early.", "AbortError");
      } finally {
        untie?.();
        attempt.held = outer;
      }
    }
    // A pool may call back in the context of the job that has released the connection.
    const driveInStore = (flow: Flow<void>) => (scope ? currentScope.run(scope, () => drive(flow)) : drive(flow));
    const start = async (tx: Transaction) => driveInStore(holdingProgress(tx as Tx));
    if (attempt.testTransaction) {
      await inTestTransaction(database, attempt.testTransaction, start);
    } else {
      attempt.isCalledLater ||= isSqlite(database);
      const slots = this.slotsOf(database, databaseNameOf(attempt));
      await slots.take(attempt);
      try {
        if (!attempt.writesAfterCancellation) attempt.ownSignal.throwIfAborted();
        if (isSqlite(database)) {
          await withTurn(database, () => driveInStore(inSqliteTransaction(database, holdingProgress(database as Tx))));
        } else if (typeof database === "function") await inFunction(database, attempt, start, proof);
        else if (isOrm(database)) await inOrmTransaction(database, attempt, start);
        else await inPooledTransaction(database, start, merging, content);
      } finally {
        slots.give(attempt);
      }
    }
    // The work is committed, whatever becomes of its progress.
    if (held?.update) await attempt.ownUpdate(held.update).catch(() => false);
    return result as T;
  }

  private slotsOf(database: object, name: string): Slots {
    if (isSqlite(database)) return slotsFor(database, 1, false); // A transaction would block the extension.
    const owner = this.owners.get(name) ?? {};
    this.owners.set(name, owner);
    if (this.limit) return slotsFor(owner, this.limit);
    if (typeof database === "function") return slotsOfPool(undefined, owner);
    return isOrm(database) ? slotsOfPool(database.pool?.(), owner) : slotsOfPool(database, database);
  }
}

const databaseNameOf = ({ scope }: Attempt) => (scope && hasOwnDatabase(scope) ? scope.store.name : "");

function* inSqliteTransaction(db: SqliteDatabase, body: Flow<void>): Flow<void> {
  db.exec("BEGIN IMMEDIATE");
  try {
    yield* body;
    db.exec("COMMIT");
  } finally {
    if (db.inTransaction) db.exec("ROLLBACK");
  }
}

/** Under `runJobs`, a savepoint in the test's transaction takes the place of the handler's own. */
async function inTestTransaction(database: object, tx: Transaction, body: (tx: Transaction) => Promise<void>) {
  const kindOf = (each: object) => (isOrm(each) ? `an adapter for ${each.library}` : "a driver's connection");
  if (typeof database !== "function" && kindOf(database) !== kindOf(tx)) {
    throw new TypeError(`This handler uses ${kindOf(database)}, so runJobs needs one too, but it got ${kindOf(tx)}.`);
  }
  if (isOrm(tx) && tx.nested) return inOwnTransaction(tx.nested, body);
  const execute = (command: string) => runAnywhere(tx, function* (): Steps<void> {
    yield [`${command} postrider_handler`];
  });
  await execute("SAVEPOINT");
  try {
    await body(tx);
  } catch (error) {
    await execute("ROLLBACK TO SAVEPOINT");
    throw error;
  } finally {
    await execute("RELEASE SAVEPOINT");
  }
}

async function inOrmTransaction(orm: Orm<unknown>, attempt: Attempt, body: (tx: Transaction) => Promise<void>) {
  // The receipt would be in a savepoint, and the job would count as done before anything has committed.
  if (orm.isTransaction()) throw new TypeError("inbox and sagaStep need the database, and not a transaction.");
  await (orm.dialect === "sqlite" ? inTurn(orm.transaction, attempt, body) : inOwnTransaction(orm.transaction, body));
}

async function inFunction<Tx extends Transaction>(
  transaction: (body: (tx: Tx) => Promise<void>) => PromiseLike<unknown>,
  attempt: Attempt,
  body: (tx: Transaction) => Promise<void>,
  proof: Proof,
): Promise<void> {
  await inTurn(transaction, attempt, body);
  const { find } = proof;
  if (!find) return;
  let isFound = false;
  const look = async (tx: Transaction) => void (isFound = await runAnywhere(tx, find));
  await inTurn(transaction, attempt, look, true);
  if (isFound) return;
  throw new TransactionEnded(
    "The transaction function has returned, but nothing was committed. It must await its commit, and pass errors on.");
}

/** Each store with a database of its own has its own turn. */
const turns = new Map<string, { slots: Slots; holder?: Attempt | undefined }>();
/** The transaction functions that are known to use PostgreSQL or MySQL. */
const concurrentFunctions = new WeakSet<object>();

/**
 * Runs transaction functions on SQLite one at a time. An ORM may have a single connection there, on which it nests a
 * second transaction in the first, so that one handler's rollback undoes another's completed work.
 * A function shows its database only when it calls `body`, so an unknown one holds the turn until then.
 */
async function inTurn<Tx extends Transaction>(
  transaction: (body: (tx: Tx) => Promise<void>) => PromiseLike<unknown>,
  attempt: Attempt,
  body: (tx: Tx) => Promise<void>,
  ignoresCancellation = attempt.writesAfterCancellation,
): Promise<void> {
  const turn = turns.get(databaseNameOf(attempt)) ?? { slots: new Slots(1) };
  turns.set(databaseNameOf(attempt), turn);
  if (concurrentFunctions.has(transaction) || turn.holder === attempt) return inOwnTransaction(transaction, body);
  await turn.slots.take(attempt);
  turn.holder = attempt;
  const endTurn = () => {
    if (turn.holder !== attempt) return;
    turn.holder = undefined;
    turn.slots.give(attempt);
  };
  try {
    if (!ignoresCancellation) attempt.ownSignal.throwIfAborted();
    await inOwnTransaction(transaction, async (tx) => {
      if (!isOnSqlite(tx)) {
        concurrentFunctions.add(transaction);
        endTurn();
      }
      await body(tx);
    });
  } finally {
    endTurn();
  }
}

/**
 * The application's function can resolve although nothing was committed: it may swallow the body's error, and Knex
 * resolves as soon as the handler rolls back. So the body's last run must have succeeded before that, too.
 */
async function inOwnTransaction<Tx>(
  transaction: (body: (tx: Tx) => Promise<void>) => PromiseLike<unknown>,
  body: (tx: Tx) => Promise<void>,
): Promise<void> {
  let running: Promise<void> | undefined;
  let hasSucceeded = false;
  let isComplete: boolean;
  let last: Tx | undefined;
  try {
    await transaction((tx) => {
      [last, hasSucceeded] = [tx, false];
      running = body(tx).then(() => void (hasSucceeded = true));
      running.catch(() => undefined);
      return running;
    });
    isComplete = hasSucceeded;
  } finally {
    // The handler keeps its slot until it ends, even if its transaction has timed out.
    await running?.catch(() => undefined);
  }
  await running;
  if (!isComplete) {
    throw new TransactionEnded("The transaction function has returned before the handler ended. It must await its argument.");
  }
  await (last as Partial<Orm<unknown>> | undefined)?.committed?.();
}

interface Pooled {
  query(sql: string): Promise<unknown>;
  release(destroy?: boolean): void;
  destroy?(): void;
  on(event: "error", listener: () => void): void;
  removeListener(event: "error", listener: () => void): void;
}

async function inPooledTransaction<Tx>(
  pool: { connect(): Promise<Tx> } | { getConnection(): Promise<Tx> },
  body: (tx: Tx) => Promise<void>,
  merging: Merging | undefined,
  content: Content,
): Promise<void> {
  const isMysql = "getConnection" in pool;
  const tx = await (isMysql ? pool.getConnection() : pool.connect());
  const connection = tx as Pooled;
  // pg emits an error when a connection breaks between two queries. Without a listener that ends the process.
  const ignore = () => undefined;
  connection.on("error", ignore);
  let broken = false;
  // In autocommit mode, a handler that ignores a deadlock would commit each later statement by itself.
  const stopsAutocommit = isMysql && content === "user_code";
  try {
    if (content === "one_statement" && !isMysql) return await body(tx);
    if (merging) merging.isPooled = true;
    if (merging && !isMysql && (!merging.sendsBatches || canBatch(connection))) {
      merging.isOn = true;
      await body(tx);
      if (merging.sendsBatches) return;
      return await commitMerged(connection).catch(async (error: unknown) => {
        if (lacksGuard(error)) await merging.afterFailedCommit?.(error);
        throw error;
      });
    }
    if (stopsAutocommit) await connection.query("SET @postrider_autocommit = @@autocommit, autocommit = 0");
    await connection.query("BEGIN");
    await body(tx);
    // PostgreSQL answers the COMMIT of a failed transaction without an error.
    const { command } = (await connection.query("COMMIT")) as { command?: string };
    if (command === "ROLLBACK") throw new TransactionEnded("A query that the handler has not awaited has failed.");
  } catch (error) {
    await connection.query("ROLLBACK").catch(() => (broken = true));
    throw error;
  } finally {
    if (stopsAutocommit && !broken) {
      await connection.query("SET autocommit = @postrider_autocommit").catch(() => (broken = true));
    }
    if (!broken) connection.removeListener("error", ignore);
    if (broken && connection.destroy) connection.destroy();
    else connection.release(broken);
  }
}
