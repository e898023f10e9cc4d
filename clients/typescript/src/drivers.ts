/** Adapters for database drivers. They are recognised by their methods, so none is a dependency. */

import { type Connection, Mysql, Postgres, Sqlite, SynchronousSqlite } from "./connections.js";
import { noTransaction } from "./database_errors.js";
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

/** A client of pg, a connection of mysql2/promise, a database of better-sqlite3, or a {@link Queryable}. */
export type Transaction = Queryable | PgClient | MysqlConnection | SqliteDatabase;

/** better-sqlite3 has synchronous transactions, so it gets its result at once. */
export type Result<Tx, T> = Tx extends SqliteDatabase ? T : Promise<T>;

export const isSqlite = (tx: object): tx is SqliteDatabase => "inTransaction" in tx && "prepare" in tx;

export const isAdapter = (tx: object): tx is Queryable =>
  "dialect" in tx && ["postgres", "mysql", "sqlite"].includes(tx.dialect as string);

export function connectionOf(tx: Transaction): Connection {
  if (isSqlite(tx)) {
    requireOwnTurn(tx);
    return new SynchronousSqlite((sql, values) => {
      const statement = tx.prepare(sql);
      return statement.reader ? statement.all(values) : (statement.run(values) as { changes: number }).changes;
    }, () => tx.inTransaction);
  }
  if ("promise" in tx) throw new TypeError("Pass a connection of mysql2/promise, or connection.promise().");
  if (typeof tx.query !== "function") throw new TypeError("Expected a database connection, or { dialect, query }.");
  if (isAdapter(tx)) {
    return new { postgres: Postgres, mysql: Mysql, sqlite: Sqlite }[tx.dialect]((sql, values) => tx.query(sql, values));
  }
  if (typeof tx.dialect === "string") throw new TypeError('dialect must be "postgres", "mysql" or "sqlite".');
  if ("getConnection" in tx) throw noTransaction();
  if ("execute" in tx) {
    return new Mysql(
      async (sql, values) => (await (values.length > 0 ? tx.execute(sql, values as never[]) : tx.query(sql)))[0], true);
  }
  return new Postgres(
    async (sql, values) => (await tx.query(sql, values as never[])).rows,
    () => (tx as { readyForQuery?: boolean }).readyForQuery === true && tx.getTransactionStatus?.() === "T",
  );
}

/** Runs the requests of an operation. With `isChecked`, the caller knows that a transaction is open. */
export function* perform<T>(connection: Connection, steps: Steps<T>, isChecked = false): Flow<T> {
  let step = steps.next();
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

/** Runs an operation in the open transaction. Its first statement is sent before this function returns. */
export function run<Tx extends Transaction, T>(tx: Tx, operation: (dialect: Dialect) => Steps<T>): Result<Tx, T> {
  const start = () => {
    const connection = connectionOf(tx);
    return drive(perform(connection, operation(connection.dialect)));
  };
  return (isSqlite(tx) ? start() : (async () => start())()) as Result<Tx, T>;
}
