/** Runs statements on a connection that other code of the application may be using at the same time. */

import { types } from "node:util";
import {
  explained, isInsideTransaction, isOutsideTransaction, isUnpreparable, noTransaction,
} from "./database_errors.js";
import { isLockingRead, isWrite, type MysqlServer, snapshotIsolationOff } from "./snapshot_isolation.js";
import { type Dialect, type Flow, PROCEED, isRead, type Rows, type Statement, wait, type Write } from "./steps.js";

type Query = (sql: string, values: unknown[]) => unknown;
type Unwrap = (result: unknown) => unknown;
type Settled = PromiseSettledResult<unknown>;

/** Where drivers and ORMs put the rows: in the result itself, in `{ rows }`, or in `[rows, metadata]`. */
const SHAPES: Unwrap[] = [
  (result) => result,
  (result) => (result as { rows?: unknown } | undefined)?.rows,
  (result) => (result as unknown[] | undefined)?.[0],
];

const isValue = (value: unknown) => typeof value !== "object" || value === null || types.isUint8Array(value);

function toRows(result: unknown): Rows | undefined {
  if (!Array.isArray(result)) return undefined;
  const rows = result.map((row: unknown) => (isValue(row) ? [] : Object.values(row as object)));
  return rows.every((row) => row.length > 0 && row.every(isValue)) ? rows : undefined;
}

function badShape(): never {
  throw new TypeError("The adapter's query must return the rows of a SELECT as an array of objects or arrays.");
}

function valueOf(result: Settled | undefined): unknown {
  if (result?.status === "rejected") throw result.reason;
  return result?.value;
}

/** One call of the client on one connection. */
export abstract class Connection {
  abstract readonly dialect: Dialect;
  /** Set it for an adapter if no check precedes the reads. The first one then learns where the rows are. */
  mustFindRows = false;
  private unwrap = SHAPES[0] as Unwrap;

  constructor(private readonly query: Query) {}

  /** Throws NoTransaction unless one is open. Few drivers know that, so the database is asked. */
  abstract check(): Flow<void>;

  /** Includes the check. */
  abstract write(write: Write): Flow<Rows>;

  /** Learns where an adapter puts the rows, for reads that no check precedes. */
  *findRows(): Flow<void> {
    this.learnShape(yield* wait(this.send("SELECT 1 AS one")));
  }

  *execute([sql, values]: Statement): Flow<Rows> {
    if (this.mustFindRows && isRead(sql)) yield* this.findRows();
    try {
      const result = yield* wait(this.send(sql, values));
      return isRead(sql) ? this.rowsOf(result) : [];
    } catch (error) {
      throw explained(error);
    }
  }

  protected send(sql: string, values: unknown[] = []): unknown {
    return this.query(sql, values);
  }

  /** Drivers run queries in the order of the calls, so nothing can come between these. */
  protected *sendTogether(statements: Statement[]): Flow<Settled[]> {
    return yield* wait(Promise.allSettled(statements.map(async ([sql, values]) => this.send(sql, values))));
  }

  protected rowsOf(result: unknown): Rows {
    return toRows(this.unwrap(result)) ?? badShape();
  }

  /** Learns where the rows are from a result that is known to be a single number, and returns that. */
  protected learnShape(result: unknown): string {
    const fits = (rows?: Rows) => rows?.length === 1 && rows[0]?.length === 1 && /^\d+$/.test(String(rows[0][0]));
    this.unwrap = SHAPES.find((unwrap) => fits(toRows(unwrap(result)))) ?? badShape();
    this.mustFindRows = false;
    return String(this.rowsOf(result)[0]?.[0]);
  }

  /**
   * Takes each statement's number of rows or its error, and removes the rows of a write that has stopped halfway.
   * A savepoint cannot do that, because returning to it would also undo the application's statements since then.
   */
  protected *conclude(write: Write, results: Settled[]): Flow<Rows> {
    const counts = results.map((result) => (result.status === "fulfilled" ? Number(result.value) : 0));
    if (counts.includes(0)) {
      // A role without the privilege DELETE leaves the row behind.
      for (const statement of (write.undo ?? []).filter((_, at) => counts[at]).reverse()) {
        yield* this.tryToExecute(statement);
      }
    }
    for (const result of results) {
      if (result.status === "rejected") throw explained(result.reason);
    }
    return [counts];
  }

  private *tryToExecute(statement: Statement): Flow<void> {
    try {
      yield* this.execute(statement);
    } catch {
      // The caller reports why the write has stopped.
    }
  }

  /** `count` is the result of asking the database for the number of rows that `insert` has added. */
  protected counted(insert: Settled | undefined, count: Settled | undefined): Settled {
    if (insert?.status === "rejected") return insert;
    const reported = (this.unwrap(insert?.value) as { affectedRows?: number } | undefined)?.affectedRows;
    return { status: "fulfilled", value: reported ?? this.rowsOf(valueOf(count))[0]?.[0] ?? badShape() };
  }
}

const when = (condition: string, [sql, values]: Statement): Statement =>
  [sql.replaceAll(PROCEED, condition), values];

export class Postgres extends Connection {
  readonly dialect = "postgres";

  /** `isIdleInTransaction` is true if the driver knows that its next statement will run in a transaction. */
  constructor(query: Query, private readonly isIdleInTransaction = () => false) {
    super(query);
  }

  *check(): Flow<void> {
    if (this.isIdleInTransaction()) return;
    if ((yield* this.transactionId()) !== (yield* this.transactionId())) throw noTransaction();
  }

  /** The transaction's id stays the same only in a transaction, and only until that ends. */
  *write({ statements: [[sql, values = []] = [""]] }: Write): Flow<Rows> {
    const id = this.isIdleInTransaction() ? null : yield* this.transactionId();
    // The id is a value, so that drivers which prepare statements see the same text each time.
    const isSame = `CAST(pg_current_xact_id() AS text) = CAST($${values.length + 1} AS text)`;
    const checked = when(id === null ? "true" : isSame, [`${sql}, CAST(${PROCEED} AS integer) AS is_open`]);
    const [row] = yield* this.execute([checked[0], id === null ? values : [...values, id]]);
    if (Number((row ?? badShape()).pop()) !== 1) throw noTransaction();
    return [row ?? []];
  }

  protected override send(sql: string, values?: unknown[]): unknown {
    let count = 0;
    return super.send(sql.replaceAll("?", () => `$${++count}`), values);
  }

  private *transactionId(): Flow<string> {
    return this.learnShape(yield* wait(this.send("SELECT CAST(pg_current_xact_id() AS text) AS id")));
  }
}

/** MySQL has no function that tells whether a transaction is open, but some statements fail in only one case. */
interface Probe {
  /** The last one sets the variable to whether a transaction is open. */
  statements: [Statement, Statement, Statement];
  /** Throws unless the results of the first two say that one is. */
  require(first: Settled | undefined, second: Settled | undefined): void;
}

const BY_SAVEPOINT: Probe = {
  statements: [["SAVEPOINT postrider_probe"], ["RELEASE SAVEPOINT postrider_probe"],
    ["SET @postrider_proceed = (/*M! @@in_transaction OR */ @@error_count = 0)"]],
  require(...results) {
    for (const result of results) {
      if (result?.status === "rejected") throw isOutsideTransaction(result.reason) ? noTransaction() : result.reason;
    }
  },
};

/** MySQL cannot prepare a statement that reads error_count, but row_count() is -1 after an error. */
const AFTER_REFUSAL: Statement = ["SET @postrider_proceed = (row_count() < 0 OR NOT @@autocommit)"];

/**
 * For adapters that prepare every statement. The first statement only gets the last one prepared.
 * Without autocommit, the write's own statements begin a transaction.
 */
const BY_REFUSAL: Probe = {
  statements: [AFTER_REFUSAL, ["SET TRANSACTION READ WRITE"], AFTER_REFUSAL],
  require(_, second) {
    if (second?.status === "rejected" && !isInsideTransaction(second.reason)) throw second.reason;
  },
};

const COUNT: Statement = ["SET @postrider_proceed = (row_count() > 0)"];
const READ_COUNT: Statement = ["SELECT @postrider_proceed AS n"];
const AFTER_LOCK = "SET @postrider_proceed = @postrider_proceed AND row_count() >= 0";
/** Its last result is 1 on MySQL, or 0 if the adapter has lost the count. On MariaDB it is a key of SERIES. */
const TRY_COUNTING: Statement[] = [["SELECT 1 INTO @postrider_proceed"], COUNT,
  ["SELECT @postrider_proceed * (1 /*M! + 1 */ /*M!110000 + 1 */ /*M!110400 + 1 */ /*M!110500 + 1 */) AS n"]];
const SERIES: Record<string, string> = { 2: "10.11.", 3: "", 4: "11.4.", 5: "" };

/** Switches MariaDB's snapshot isolation off for the statements that write or lock. */
abstract class OnMysql extends Connection {
  readonly dialect = "mysql";
  /** Stands in for the version, so that a plain write need not ask. */
  protected series = "";

  constructor(query: Query, private readonly server: MysqlServer) {
    super(query);
  }

  override *execute(statement: Statement): Flow<Rows> {
    if (isLockingRead(statement[0])) yield* this.askVersion();
    return yield* super.execute(statement);
  }

  protected override send(sql: string, values?: unknown[]): unknown {
    const { version } = this.server;
    const hasComment = isWrite(sql) || (version && isLockingRead(sql));
    return super.send(hasComment ? snapshotIsolationOff(version || this.series) + sql : sql, values);
  }

  /** It asks once. The answer also shows whether an adapter returns the rows of a read after a comment. */
  protected *askVersion(): Flow<void> {
    if (this.server.version !== undefined) return;
    const [result] = yield* this.sendTogether([[`${snapshotIsolationOff("")}SELECT version() AS v`]]);
    if (result?.status !== "fulfilled") return;
    const values = SHAPES.map((unwrap) => String(toRows(unwrap(result.value))?.[0]?.[0]));
    this.server.version = values.find((value) => /^\d+\./.test(value)) ?? "";
  }
}

export class Mysql extends OnMysql {
  private probe = BY_SAVEPOINT;
  private isMariadb = false;
  /** The caller has begun the transaction without autocommit, and nobody else uses it yet. */
  isOwnTransaction = false;

  /** `isMysql2` is true for a connection of that driver. Anything else may be a pool, or have its own shapes. */
  constructor(query: Query, server: MysqlServer, private readonly isMysql2 = false) {
    super(query, server);
  }

  *check(): Flow<void> {
    const counting = this.isMysql2 ? [] : TRY_COUNTING;
    // Preparing a statement resets row_count(), so each statement that reads it must have run before.
    for (let tries = 0; tries < 3; tries++) {
      const isByRefusal = this.probe === BY_REFUSAL;
      const probing: Statement[] =
        isByRefusal ? [...this.probe.statements, READ_COUNT, [AFTER_LOCK]] : this.probe.statements.slice(0, 2);
      const results = yield* this.sendTogether([...probing, ...counting]);
      if (results[0]?.status === "rejected" && isUnpreparable(results[0].reason)) {
        this.probe = BY_REFUSAL;
        continue;
      }
      this.probe.require(results[0], results[1]);
      if (!this.isMysql2) {
        const count = this.learnShape(valueOf(results[probing.length + counting.length - 1]));
        if (count === "0") continue;
        this.isMariadb = count in SERIES;
        this.series = SERIES[count] ?? "";
      }
      if (isByRefusal && this.learnShape(valueOf(results[3])) !== "1") {
        if (results[1]?.status === "fulfilled") throw noTransaction();
        continue;
      }
      return;
    }
    throw new TypeError(
      "The adapter must send statements in the order of the calls, with nothing between them that resets row_count().");
  }

  *write(write: Write): Flow<Rows> {
    const [only, second] = write.statements;
    if (this.isOwnTransaction && this.isMysql2 && only && !second && !write.lock) {
      const [result] = yield* this.sendTogether([when("1", only)]);
      return yield* this.conclude(write, [this.counted(result, undefined)]);
    }
    if (!this.isMysql2) yield* this.check();
    const batch: Statement[] = [...this.probe.statements];
    let lockAt = -1;
    const positions = write.statements.map((statement, at) => {
      const isLast = at === write.statements.length - 1;
      if (write.lock && isLast && !this.isMariadb) lockAt = batch.push(...this.locking(write.lock)) - 2;
      const position = batch.push(when("@postrider_proceed", statement)) - 1;
      const isCopied = write.endsWithCopy && at === write.statements.length - 2;
      if (!(isLast || isCopied) || !this.isMysql2) batch.push(COUNT);
      if (!this.isMysql2) batch.push(READ_COUNT);
      return position;
    });
    const results = yield* this.sendTogether(batch);
    this.probe.require(results[0], results[1]);
    const counts = positions.map((at) => this.counted(results[at], results[at + 2]));
    const lock = results[lockAt];
    if (lock?.status === "rejected") counts[counts.length - 1] = lock;
    return yield* this.conclude(write, counts);
  }

  /** With mysql2 the server's kind is unknown, so the lock goes into comments that MariaDB skips. */
  private locking([sql, values]: NonNullable<Write["lock"]>): [Statement, Statement] {
    if (!this.isMysql2) return [[sql, values], [AFTER_LOCK]];
    return [[`/*!80000 ${sql.replace("?", `'${values[0]}'`)} */`], [`/*!80000 ${AFTER_LOCK} */`]];
  }
}

/**
 * MySQL through a library that can put other queries between those of a write, so that row_count() is of no use.
 * It reports each statement's number of rows instead, and refuses statements once its transaction has ended.
 */
export class CountingMysql extends OnMysql {
  *check(): Flow<void> {
    yield* this.findRows();
  }

  *write(write: Write): Flow<Rows> {
    yield* this.askVersion();
    const counts: Settled[] = write.statements.map(() => ({ status: "fulfilled", value: 0 }));
    for (const [at, statement] of write.statements.entries()) {
      try {
        if (write.lock && at === counts.length - 1) yield* this.execute(write.lock);
        const value = yield* wait(this.send(...when("1", statement)));
        counts[at] = { status: "fulfilled", value };
        if (value === 0) break;
      } catch (reason) {
        counts[at] = { status: "rejected", reason };
        break;
      }
    }
    return yield* this.conclude(write, counts);
  }
}

/** Keeps a statement from being deferred like one of the handler's. */
const OWN = "/* postrider */";

/** SQLite through an adapter. BEGIN fails exactly if a transaction is open. */
export class Sqlite extends Connection {
  readonly dialect = "sqlite";

  *check(): Flow<void> {
    const [begun, one] = yield* this.sendTogether([[`BEGIN ${OWN}`], ["SELECT 1 AS one"]]);
    yield* this.requireRefusal(begun, "COMMIT");
    this.learnShape(valueOf(one));
  }

  *write(write: Write): Flow<Rows> {
    yield* this.check();
    const batch = write.statements.flatMap((statement, at): Statement[] =>
      [when(at === 0 ? "1" : "changes() > 0", statement), ["SELECT changes() AS n"]]);
    const [begun, ...results] = yield* this.sendTogether([[`BEGIN ${OWN}`], ...batch]);
    yield* this.requireRefusal(begun, "ROLLBACK");
    const counts = write.statements.map((_, at) => this.counted(results[2 * at], results[2 * at + 1]));
    return yield* this.conclude(write, counts);
  }

  private *requireRefusal(begun: Settled | undefined, end: string): Flow<void> {
    if (begun?.status === "rejected") {
      if (isInsideTransaction(begun.reason)) return;
      throw begun.reason;
    }
    yield* this.execute([`${end} ${OWN}`]);
    throw noTransaction();
  }
}

/** better-sqlite3, whose calls are synchronous. `query` returns the number of rows that an insert has added. */
export class SynchronousSqlite extends Connection {
  readonly dialect = "sqlite";

  constructor(query: Query, private readonly inTransaction: () => boolean) {
    super(query);
  }

  *check(): Flow<void> {
    if (!(yield* wait(this.inTransaction()))) throw noTransaction();
  }

  *write(write: Write): Flow<Rows> {
    yield* this.check();
    const results: Settled[] = [];
    try {
      for (const statement of write.statements) {
        const condition = results.length === 0 ? "1" : "changes() > 0";
        results.push({ status: "fulfilled", value: this.send(...when(condition, statement)) });
      }
    } catch (reason) {
      results.push({ status: "rejected", reason });
    }
    return yield* this.conclude(write, results);
  }
}
