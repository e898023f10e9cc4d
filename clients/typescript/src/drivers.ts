/** Adapters for database drivers. They are recognised by their methods, so none is a dependency. */

import { NoTransaction } from "./errors.js";

export type Dialect = "postgres" | "mysql" | "sqlite";
export type Rows = unknown[][];
export type Statement = [sql: string, values?: unknown[]];
/** An operation that yields statements with `?` placeholders and is sent their rows. */
export type Steps<T> = Generator<Statement, T, Rows>;

/** Any other driver or ORM. `query` must run the statement on the connection that has the open transaction. */
export interface Queryable {
  dialect: Dialect;
  /**
   * Placeholders are `$1` on PostgreSQL, and `?` otherwise. Returns the rows as objects or arrays. The result of a
   * statement without rows is ignored.
   */
  query(sql: string, values: unknown[]): PromiseLike<unknown>;
}

interface PgClient {
  query(sql: string, values: never[]): PromiseLike<{ rows: object[] }>;
  getTransactionStatus?(): string | null;
}

interface MysqlConnection {
  beginTransaction(): Promise<void>;
  query(sql: string): Promise<unknown[]>;
  execute(sql: string, values: never[]): Promise<unknown[]>;
}

interface SqliteDatabase {
  inTransaction: boolean;
  exec(sql: string): unknown;
  prepare(sql: string): { reader: boolean; all(values: unknown[]): unknown[]; run(values: unknown[]): unknown };
}

/** A client of pg, a connection of mysql2/promise, a database of better-sqlite3, or a {@link Queryable}. */
export type Transaction = Queryable | PgClient | MysqlConnection | SqliteDatabase;

/** better-sqlite3 has synchronous transactions, so it gets its result at once. */
export type Result<Tx, T> = Tx extends SqliteDatabase ? T : Promise<T>;

/**
 * Where a handler gets its transaction from: a pool of pg or mysql2/promise, a database of better-sqlite3, or a
 * function that calls `body` in a transaction, and commits unless it rejects.
 */
export type Database<Tx> =
  | { connect(): Promise<Tx>; connect(callback: never): void; totalCount: number }
  | { getConnection(): Promise<Tx> }
  | (Tx & SqliteDatabase)
  | ((body: (tx: Tx) => Promise<void>) => PromiseLike<unknown>);

const isSqlite = (tx: object): tx is SqliteDatabase => "inTransaction" in tx && "prepare" in tx;

const toRows = (rows: unknown): Rows => (Array.isArray(rows) ? rows.map((row) => Object.values(row as object)) : []);

function noTransaction(): NoTransaction {
  return new NoTransaction(
    "No transaction is open, so this write would not commit together with your data. " +
      "Pass the connection on which you have begun one, and not a pool.",
  );
}

function asQueryable(tx: Exclude<Transaction, SqliteDatabase>): Queryable {
  if ("dialect" in tx && ["postgres", "mysql", "sqlite"].includes(tx.dialect)) return tx;
  if ("promise" in tx) throw new TypeError("Pass a connection of mysql2/promise, or connection.promise().");
  if ("execute" in tx) {
    const query = (sql: string, values: unknown[]) =>
      values.length > 0 ? tx.execute(sql, values as never[]) : tx.query(sql);
    return { dialect: "mysql", query: async (sql, values) => (await query(sql, values))[0] };
  }
  if (typeof tx.query !== "function") throw new TypeError("Expected a database connection, or { dialect, query }.");
  const client = tx as PgClient;
  return { dialect: "postgres", query: async (sql, values) => (await client.query(sql, values as never[])).rows };
}

/** Few drivers know whether a transaction is open, so the database is asked. */
async function hasTransaction(db: Queryable): Promise<boolean> {
  try {
    if (db.dialect === "sqlite") {
      await db.query("BEGIN", []);
      await db.query("ROLLBACK", []);
      return false;
    }
    await db.query("SAVEPOINT postrider_probe", []);
    await db.query("RELEASE SAVEPOINT postrider_probe", []);
    return true;
  } catch (error) {
    const { message = "", code, cause } = error as Error & { code?: string };
    const text = `${code} ${message} ${cause}`;
    if (/25P01|ER_SP_DOES_NOT_EXIST|used in transaction|postrider_probe does not exist/.test(text)) return false;
    if (/within a transaction/.test(text)) return true;
    throw error;
  }
}

async function runAsync<T>(tx: Exclude<Transaction, SqliteDatabase>, operation: (dialect: Dialect) => Steps<T>) {
  const db = asQueryable(tx);
  const steps = operation(db.dialect);
  if ((tx as PgClient).getTransactionStatus?.() !== "T" && !(await hasTransaction(db))) throw noTransaction();
  let step = steps.next();
  while (!step.done) {
    const [text, values = []] = step.value;
    let count = 0;
    const sql = db.dialect === "postgres" ? text.replaceAll("?", () => `$${++count}`) : text;
    step = steps.next(toRows(await db.query(sql, values)));
  }
  return step.value;
}

function runSync<T>(db: SqliteDatabase, steps: Steps<T>): T {
  if (!db.inTransaction) throw noTransaction();
  let step = steps.next();
  while (!step.done) {
    const [sql, values = []] = step.value;
    const statement = db.prepare(sql);
    step = steps.next(toRows(statement.reader ? statement.all(values) : statement.run(values)));
  }
  return step.value;
}

/** Runs an operation in the open transaction. */
export function run<Tx extends Transaction, T>(tx: Tx, operation: (dialect: Dialect) => Steps<T>): Result<Tx, T> {
  const connection: Transaction = tx;
  const result = isSqlite(connection) ? runSync(connection, operation("sqlite")) : runAsync(connection, operation);
  return result as Result<Tx, T>;
}

/** The end of each SQLite connection's queue of transactions. */
const sqliteTurns = new WeakMap<object, Promise<unknown>>();

async function inSqliteTransaction(db: SqliteDatabase, body: () => Promise<void>): Promise<void> {
  db.exec("BEGIN IMMEDIATE");
  try {
    await body();
    db.exec("COMMIT");
  } finally {
    if (db.inTransaction) db.exec("ROLLBACK");
  }
}

interface Pooled {
  query(sql: string): Promise<unknown>;
  release(destroy?: boolean): void;
  destroy?(): void;
  on(event: "error", listener: () => void): void;
  removeListener(event: "error", listener: () => void): void;
}

/** Calls `body` in a new transaction, and commits unless it rejects. */
export async function inTransaction<Tx>(database: Database<Tx>, body: (tx: Tx) => Promise<void>): Promise<void> {
  if (typeof database === "function") return void (await database(body));
  if (isSqlite(database)) {
    const before = sqliteTurns.get(database) ?? Promise.resolve();
    const turn = before.then(() => inSqliteTransaction(database, () => body(database as Tx)));
    sqliteTurns.set(database, turn.catch(() => undefined));
    return turn;
  }
  const tx = await ("getConnection" in database ? database.getConnection() : database.connect());
  const connection = tx as Pooled;
  // pg emits an error when a connection breaks between two queries. Without a listener that ends the process.
  const ignore = () => undefined;
  connection.on("error", ignore);
  let broken = false;
  try {
    await connection.query("BEGIN");
    await body(tx);
    await connection.query("COMMIT");
  } catch (error) {
    await connection.query("ROLLBACK").catch(() => (broken = true));
    throw error;
  } finally {
    if (!broken) connection.removeListener("error", ignore);
    if (broken && connection.destroy) connection.destroy();
    else connection.release(broken);
  }
}
