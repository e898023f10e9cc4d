/** Adapters for database drivers. They are recognised by their methods, so none is a dependency. */

import { type Connection, CountingMysql, Mysql, Postgres, Sqlite, SynchronousSqlite } from "./connections.js";
import { noTransaction } from "./database_errors.js";
import { NoTransaction } from "./errors.js";
import { serverOf, serverOfMysql2 } from "./snapshot_isolation.js";
import { requireOwnTurn } from "./sqlite_turns.js";
import { type Dialect, drive, type Flow, type Rows, type Steps } from "./steps.js";

/** Any other driver or ORM. `query` must run the statement on the connection that has the open transaction. */
export interface Queryable {
  dialect: Dialect;
  /**
   * Placeholders are `$1` on PostgreSQL, and `?` otherwise. Returns the rows as objects or arrays, by themselves or
   * as `{ rows }` or `[rows, metadata]`, or a promise of them. Statements must run in the order of the calls.
   */
  query(sql: string, values: unknown[]): unknown;
}

/** What the functions of "postrider/adapters" return. `Tx` is the type of the library's own transaction. */
export interface Orm<Tx> extends Queryable {
  readonly library: string;
  /** The library's object, which is a `Tx` if {@link isTransaction} is true. */
  readonly native: Tx;
  /** @internal On MySQL, `query` returns the number of changed rows, and statements need not run back to back. */
  readonly countsRows?: boolean;
  /** @internal Rejects if the transaction has ended with a failure that the library's `commit` does not report. */
  readonly committed?: () => unknown;
  /** @internal In a transaction, runs `body` in a nested one, whose hooks the library runs when that ends. */
  readonly nested?: (body: (tx: Orm<Tx>) => Promise<void>) => PromiseLike<unknown>;
  /** @internal Returns the pool behind the library's database, if the library shows it. */
  readonly pool?: () => unknown;
  /** @internal Returns an object that outlives the transaction and belongs to only one database. */
  readonly origin?: () => unknown;
  isTransaction(): boolean;
  /** Calls `body` in a new transaction, and commits unless it rejects. */
  transaction(body: (tx: Orm<Tx>) => Promise<void>): PromiseLike<unknown>;
}

// `dialect` tells the compiler which `query` an adapter that is written in place implements.
interface PgClient {
  dialect?: undefined;
  query(sql: string, values: never[]): PromiseLike<{ rows: object[] }>;
  getTransactionStatus?(): string | null;
}

interface MysqlConnection {
  dialect?: undefined;
  beginTransaction(): Promise<void>;
  query(sql: string): Promise<unknown[]>;
  execute(sql: string, values: never[]): Promise<unknown[]>;
}

export interface SqliteDatabase {
  inTransaction: boolean;
  exec(sql: string): unknown;
  prepare(sql: string): { reader: boolean; all(values: unknown[]): unknown[]; run(values: unknown[]): unknown };
}

type SqliteStatement = ReturnType<SqliteDatabase["prepare"]>;

/** A client of pg, a connection of mysql2/promise, a database of better-sqlite3, or a {@link Queryable}. */
export type Transaction = Queryable | PgClient | MysqlConnection | SqliteDatabase;

/** better-sqlite3 has synchronous transactions, so it gets its result at once. */
export type Result<Tx, T> = Tx extends SqliteDatabase ? T : Promise<T>;

export const isSqlite = (tx: object): tx is SqliteDatabase => "inTransaction" in tx && "prepare" in tx;

export const isAdapter = (tx: object): tx is Queryable =>
  "dialect" in tx && ["postgres", "mysql", "sqlite"].includes(tx.dialect as string);

export const isOnSqlite = (tx: Transaction) => isSqlite(tx) || (isAdapter(tx) && tx.dialect === "sqlite");

export const isOrm = <Tx>(database: object | Orm<Tx>): database is Orm<Tx> =>
  isAdapter(database) && "library" in database && "native" in database;

/** A pool of pg is not among these, because the check for a transaction tells it apart. */
const isPool = (db: object) => (isOrm(db) ? !db.isTransaction() : "getConnection" in db);

/** True if a client of pg knows that its next statement will run in a transaction. */
export const isIdleInTransaction = (tx: object) =>
  (tx as { readyForQuery?: boolean }).readyForQuery === true && (tx as PgClient).getTransactionStatus?.() === "T";

const KEPT_STATEMENTS = 128;
const KEPT_LENGTH = 8192;
const keptStatements = new WeakMap<SqliteDatabase, Map<string, SqliteStatement>>();

/** better-sqlite3 keeps no statements, and compiling an INSERT with its checks costs more than running it. */
function prepared(db: SqliteDatabase, sql: string): SqliteStatement {
  // A PRAGMA can take effect when it is compiled.
  if (sql.length > KEPT_LENGTH || sql.startsWith("PRAGMA")) return db.prepare(sql);
  const kept = keptStatements.get(db) ?? new Map<string, SqliteStatement>();
  const statement = kept.get(sql) ?? db.prepare(sql);
  if (kept.size >= KEPT_STATEMENTS) kept.clear();
  keptStatements.set(db, kept.set(sql, statement));
  return statement;
}

const SYNCHRONOUS_FULL = 2;
const durableDatabases = new WeakSet<SqliteDatabase>();
let hasWarnedOfDurability = false;

/** better-sqlite3 lowers `synchronous` in WAL mode, and SQLite refuses to raise it within a transaction. */
function warnIfNotDurable(db: SqliteDatabase): void {
  if (hasWarnedOfDurability || durableDatabases.has(db) || !db.inTransaction) return;
  const [row] = db.prepare("PRAGMA main.synchronous").all([]) as { synchronous: number | bigint }[];
  if (!row || row.synchronous >= SYNCHRONOUS_FULL) {
    durableDatabases.add(db);
    return;
  }
  hasWarnedOfDurability = true;
  process.emitWarning(
    "postrider: PRAGMA synchronous is below FULL on this connection, so a power failure can undo a commit whose " +
      'events were sent. Call db.pragma("synchronous = FULL") after opening the database.',
    { code: "POSTRIDER_SQLITE_NOT_DURABLE" },
  );
}

export function connectionOf(tx: Transaction, admitsPool = false): Connection {
  if (isSqlite(tx)) {
    requireOwnTurn(tx);
    warnIfNotDurable(tx);
    return new SynchronousSqlite((sql, values) => {
      const statement = prepared(tx, sql);
      return statement.reader ? statement.all(values) : (statement.run(values) as { changes: number }).changes;
    }, () => tx.inTransaction);
  }
  if ("promise" in tx) throw new TypeError("Pass a connection of mysql2/promise, or connection.promise().");
  if (typeof tx.query !== "function") {
    throw new TypeError('Expected a database connection. For an ORM, use an adapter of "postrider/adapters".');
  }
  if (!admitsPool && isPool(tx)) throw noTransaction();
  if (isAdapter(tx)) {
    const query = (sql: string, values: unknown[]) => tx.query(sql, values);
    if (tx.dialect !== "mysql") return new { postgres: Postgres, sqlite: Sqlite }[tx.dialect](query);
    const origin = isOrm(tx) ? tx.origin?.() : undefined;
    const server = serverOf(typeof origin === "object" && origin !== null ? origin : tx);
    return isOrm(tx) && tx.countsRows ? new CountingMysql(query, server) : new Mysql(query, server);
  }
  if (typeof tx.dialect === "string") throw new TypeError('dialect must be "postgres", "mysql" or "sqlite".');
  if ("execute" in tx) {
    return new Mysql(
      async (sql, values) => (await (values.length > 0 ? tx.execute(sql, values as never[]) : tx.query(sql)))[0],
      serverOfMysql2(tx), true);
  }
  return new Postgres(
    async (sql, values) => (await tx.query(sql, values as never[])).rows,
    () => isIdleInTransaction(tx),
  );
}

/** Runs the requests of an operation. With `isChecked`, the caller knows that a transaction is open. */
export function* perform<T>(connection: Connection, steps: Steps<T>, isChecked = false, step = steps.next()): Flow<T> {
  if (!isChecked && Array.isArray(step.value)) yield* connection.check();
  while (!step.done) {
    let rows: Rows;
    try {
      rows = yield* (Array.isArray(step.value) ? connection.execute(step.value) : connection.write(step.value));
    } catch (error) {
      step = steps.throw(error);
      continue;
    }
    step = steps.next(rows);
  }
  return step.value;
}

function start<Tx extends Transaction, T>(tx: Tx, flow: () => Flow<T>): Result<Tx, T> {
  const isObject = (typeof tx === "object" && tx !== null) || typeof tx === "function";
  if (isObject && isSqlite(tx)) return drive(flow()) as Result<Tx, T>;
  return (async () => {
    if (!isObject) throw new TypeError("The first argument must be a database connection.");
    return drive(flow());
  })() as Result<Tx, T>;
}

/** Runs an operation in the open transaction. Its first statement is sent before this function returns. */
export function run<Tx extends Transaction, T>(tx: Tx, operation: (dialect: Dialect) => Steps<T>): Result<Tx, T> {
  return start(tx, () => {
    const connection = connectionOf(tx);
    return perform(connection, operation(connection.dialect));
  });
}

/** Runs an operation that needs no transaction, on a connection or a pool. */
export function runAnywhere<Db extends Transaction, T>(
  db: Db,
  operation: (dialect: Dialect) => Steps<T>,
): Result<Db, T> {
  return start(db, function* () {
    const connection = connectionOf(db, true);
    connection.mustFindRows = isAdapter(db);
    return yield* perform(connection, operation(connection.dialect), true);
  });
}

export async function hasTransaction(db: Transaction): Promise<boolean> {
  if (isPool(db)) return false;
  try {
    await drive(connectionOf(db).check());
    return true;
  } catch (error) {
    if (error instanceof NoTransaction) return false;
    throw error;
  }
}
