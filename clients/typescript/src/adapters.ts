/**
 * Adapters for ORMs and query builders. They use only the objects that they are given, so none is a dependency.
 *
 * Wrap the library's transaction for `emit`, `enqueue` and the other writes. Wrap its database for `inbox` and
 * `sagaStep`, whose handler then gets the library's own transaction.
 */

import { EventEmitter } from "node:events";
import type { Orm } from "./drivers.js";
import { PostriderError } from "./errors.js";
import { type Dialect, isRead } from "./steps.js";

export type { Orm };

/** The longest timeout that Node.js has. The attempt's own timeout is the one that counts. */
const NO_TIMEOUT_MS = 2 ** 31 - 1;

interface Parts<Tx> extends Omit<Orm<Tx>, "native" | "transaction" | "nested"> {
  native: unknown;
  begin(body: (tx: Tx) => Promise<void>): PromiseLike<unknown>;
  nest?(body: (tx: Tx) => Promise<void>): PromiseLike<unknown>;
  wrap(tx: Tx): Orm<Tx>;
}

const adapter = <Tx>({ native, begin, nest, wrap, ...parts }: Parts<Tx>): Orm<Tx> => ({
  ...parts,
  native: native as Tx,
  transaction: (body) => begin((tx) => body(wrap(tx))),
  nested: nest && ((body) => nest((tx) => body(wrap(tx)))),
});

function unsupported(library: string, databases: string): never {
  throw new TypeError(`The adapter for ${library} supports ${databases}.`);
}

/** Libraries have their pool in fields that their types do not declare, and that a version may lack. */
const fieldAt = (root: unknown, ...path: string[]) =>
  path.reduce((value, name) => (value as Record<string, unknown> | null | undefined)?.[name], root);

const ignore = () => undefined;

/** pg ends the process if a connection breaks and nobody listens. The query or the commit reports the loss anyway. */
function surviveErrors(connection: unknown): void {
  if (connection instanceof EventEmitter && !connection.listeners("error").includes(ignore)) {
    connection.on("error", ignore);
  }
}

/** Returns the text around the placeholders, and a value for each placeholder. */
function split(dialect: Dialect, sql: string, values: unknown[]): [string[], unknown[]] {
  if (dialect !== "postgres") return [sql.split("?"), values];
  return [sql.split(/\$\d+/), Array.from(sql.matchAll(/\$(\d+)/g), ([, number]) => values[Number(number) - 1])];
}

export interface DrizzleDatabase<Tx> {
  execute(query: never): unknown;
  transaction(body: (tx: Tx) => Promise<void>): Promise<unknown>;
}

/** `sql` of drizzle-orm. */
export interface DrizzleSql {
  (strings: TemplateStringsArray, ...values: unknown[]): unknown;
  param(value: unknown): unknown;
}

/** For Drizzle on PostgreSQL and MySQL. With better-sqlite3, use `db.$client` without an adapter. */
export function fromDrizzle<Tx>(db: DrizzleDatabase<Tx>, sql: DrizzleSql): Orm<Tx> {
  if (typeof sql?.param !== "function") throw new TypeError("Pass `sql` of drizzle-orm as the second argument.");
  const { escapeName, escapeParam } = (db as { dialect?: Record<string, (value: unknown) => string> }).dialect ?? {};
  const dialect = escapeParam?.(0) === "$1" ? "postgres" : escapeName?.("a") === "`a`" && "execute" in db ? "mysql"
    : unsupported("Drizzle", "PostgreSQL and MySQL. With better-sqlite3, pass db.$client");
  return adapter({
    library: "Drizzle",
    origin: () => fieldAt(db, "session", "client"),
    native: db,
    dialect,
    pool: () => fieldAt(db, "session", "client"),
    isTransaction: () => "rollback" in db,
    query(text, given) {
      const [strings, values] = split(dialect, text, given);
      // Without `param`, Drizzle would expand an array and drop undefined.
      const params = values.map((value) => sql.param(value));
      return db.execute(sql(Object.assign(strings, { raw: strings }), ...params) as never);
    },
    begin: (body) => db.transaction((tx) => {
      surviveErrors(fieldAt(tx, "session", "client"));
      return body(tx);
    }),
    wrap: (tx) => fromDrizzle(tx as DrizzleDatabase<Tx>, sql),
  });
}

export interface KyselyDatabase<Tx> {
  readonly isTransaction: boolean;
  withoutPlugins(): { executeQuery(query: never): Promise<unknown> };
  transaction(): { execute(body: (tx: Tx) => Promise<void>): Promise<unknown> };
}

/** For Kysely on PostgreSQL, MySQL and SQLite. */
export function fromKysely<Tx>(db: KyselyDatabase<Tx>): Orm<Tx> {
  const flavour = (db as unknown as { getExecutor(): { adapter: Record<string, boolean> } }).getExecutor().adapter;
  const { supportsReturning, supportsTransactionalDdl, supportsOutput } = flavour;
  if (supportsOutput) unsupported("Kysely", "PostgreSQL, MySQL and SQLite");
  // A plugin might parse the JSON in a result.
  const plain = db.withoutPlugins();
  return adapter({
    library: "Kysely",
    origin: () => flavour,
    native: db,
    dialect: supportsTransactionalDdl ? "postgres" : supportsReturning ? "sqlite" : "mysql",
    isTransaction: () => db.isTransaction,
    query: (sql, parameters) => plain.executeQuery(
      { sql, parameters, query: { kind: "RawNode", sqlFragments: [sql], parameters: [] }, queryId: {} } as never),
    begin: (body) => db.transaction().execute(body),
    wrap: (tx) => fromKysely(tx as KyselyDatabase<Tx>),
  });
}

export interface KnexDatabase<Tx> {
  readonly isTransaction?: boolean;
  readonly client: { dialect: string };
  raw(sql: string, values: never): unknown;
  transactionProvider(): () => Promise<Tx>;
  transaction(body: never): PromiseLike<unknown>;
}

/** For knex on PostgreSQL, MySQL and SQLite. */
export function fromKnex<Tx>(knex: KnexDatabase<Tx>): Orm<Tx> {
  const dialects: Record<string, Dialect> = { postgresql: "postgres", mysql: "mysql", sqlite3: "sqlite" };
  const dialect = dialects[knex.client.dialect] ?? unsupported("knex", "PostgreSQL, MySQL and SQLite");
  const trx = knex as { isCompleted?(): boolean; executionPromise?: Promise<unknown> };
  return adapter({
    library: "knex",
    origin: () => fieldAt(knex, "client", "config"),
    native: knex,
    dialect,
    pool: () => fieldAt(knex, "client", "pool"),
    isTransaction: () => knex.isTransaction === true && !trx.isCompleted?.(),
    committed: () => trx.isCompleted?.() && trx.executionPromise,
    query(text, given) {
      const [strings, values] = split(dialect, text, given);
      return knex.raw(strings.join("?"), values as never);
    },
    begin: (body) => knex.transaction(body as never),
    nest: (body) => knex.transaction(body as never),
    wrap: (tx) => fromKnex(tx as KnexDatabase<Tx>),
  });
}

export interface TypeOrmManager {
  readonly connection: { options: { type: string } };
  readonly queryRunner?: { isTransactionActive: boolean } | undefined;
  query(sql: string, values: unknown[]): Promise<unknown>;
  transaction(body: never): Promise<unknown>;
}

/**
 * For TypeORM on PostgreSQL and MySQL. It takes an EntityManager, a DataSource or a QueryRunner. On SQLite, TypeORM
 * runs all transactions on one connection, so one's rollback would undo the writes of another.
 */
export function fromTypeOrm<Manager extends TypeOrmManager>(given: Manager | { manager: Manager }): Orm<Manager> {
  const manager = "manager" in given ? given.manager : given;
  const dialects: Record<string, Dialect> = { postgres: "postgres", mysql: "mysql", mariadb: "mysql" };
  return adapter<Manager>({
    library: "TypeORM",
    origin: () => manager.connection,
    native: manager,
    dialect: dialects[manager.connection.options.type] ?? unsupported("TypeORM", "PostgreSQL and MySQL"),
    pool: () => fieldAt(manager.connection, "driver", "master") ?? fieldAt(manager.connection, "driver", "pool"),
    isTransaction: () => manager.queryRunner?.isTransactionActive === true,
    query: (sql, values) => manager.query(sql, values),
    begin: (body) => manager.transaction(body as never),
    nest: (body) => manager.transaction(body as never),
    wrap: (tx) => fromTypeOrm<Manager>(tx),
  });
}

export interface SequelizeDatabase<Tx> {
  getDialect(): string;
  query(sql: string, options: never): Promise<unknown>;
  transaction(body: never): Promise<unknown>;
  transaction(): Promise<Tx>;
}

/** For Sequelize 6 on PostgreSQL and MySQL. Give `transaction` too, except for `inbox` and `sagaStep`. */
export function fromSequelize<Tx>(sequelize: SequelizeDatabase<Tx>, transaction?: Tx | null): Orm<Tx> {
  const dialects: Record<string, Dialect> = { postgres: "postgres", mysql: "mysql" };
  const dialect = dialects[sequelize.getDialect()] ?? unsupported("Sequelize", 'the dialects "postgres" and "mysql"');
  return adapter({
    library: "Sequelize",
    origin: () => sequelize,
    native: transaction,
    dialect,
    pool() {
      const pool = fieldAt(sequelize, "connectionManager", "pool");
      return fieldAt(pool, "write") ?? pool;
    },
    isTransaction: () => Boolean(transaction) && !(transaction as { finished?: string }).finished,
    query(text, given) {
      const [strings, values] = split(dialect, text, given);
      const sql = strings.reduce((start, rest, at) => `${start}$${at}${rest}`);
      // A retry would repeat one statement of a write after a deadlock has rolled back the others.
      const options = { transaction, bind: values.length > 0 ? values : undefined, raw: true, retry: { max: 0 } };
      return sequelize.query(sql, options as never);
    },
    begin: (body) => sequelize.transaction(body as never),
    nest: (body) => (sequelize.transaction as (options: object, body: unknown) => Promise<unknown>)
      .call(sequelize, { transaction }, body),
    wrap: (tx) => fromSequelize(sequelize, tx),
  });
}

export interface PostgresJsTransaction {
  unsafe(sql: string, values: never): unknown;
  savepoint: unknown;
}

export interface PostgresJsDatabase<Tx> {
  unsafe(sql: string, values: never): unknown;
  begin(body: never): Promise<unknown>;
  begin(options: string, body: (tx: Tx) => Promise<void>): Promise<unknown>;
}

/** For postgres.js. */
export function fromPostgresJs<Tx>(sql: PostgresJsDatabase<Tx> | (Tx & PostgresJsTransaction)): Orm<Tx> {
  return adapter<Tx>({
    library: "postgres.js",
    native: sql,
    dialect: "postgres",
    pool: () => sql,
    isTransaction: () => "savepoint" in sql,
    query: (text, values) => sql.unsafe(text, values as never),
    begin: (body) => (sql as PostgresJsDatabase<Tx>).begin(body as never),
    wrap: (tx) => fromPostgresJs(tx as Tx & PostgresJsTransaction),
  });
}

export interface PrismaDatabase {
  $queryRawUnsafe(sql: string, ...values: unknown[]): PromiseLike<unknown>;
  $executeRawUnsafe(sql: string, ...values: unknown[]): PromiseLike<number>;
}

/** The client of an interactive transaction. */
export type PrismaTransaction<Db> = Omit<Db, "$connect" | "$disconnect" | "$on" | "$transaction" | "$use" | "$extends">;

/** For Prisma on PostgreSQL and MySQL. A handler's transaction does not have Prisma's timeout of 5 seconds. */
export function fromPrisma<Db extends PrismaDatabase>(prisma: Db): Orm<PrismaTransaction<Db>> {
  const client = prisma as Db & {
    _activeProvider?: string;
    $connect?: unknown;
    $transaction(body: unknown, options: object): Promise<unknown>;
  };
  const dialects: Record<string, Dialect> = { postgresql: "postgres", mysql: "mysql" };
  const dialect = dialects[client._activeProvider ?? ""] ?? unsupported("Prisma", "PostgreSQL and MySQL");
  return adapter<PrismaTransaction<Db>>({
    library: "Prisma",
    origin: () => fieldAt(prisma, "_engine"),
    native: prisma,
    dialect,
    countsRows: dialect === "mysql",
    isTransaction: () => client.$connect === undefined,
    async query(sql, values) {
      const result = await prisma[isRead(sql) ? "$queryRawUnsafe" : "$executeRawUnsafe"](sql, ...values);
      // Prisma sends concurrent queries as a batch, and resolves those after a failed one without running them.
      if (result === undefined) throw new PostriderError("Another query of the transaction has failed. Roll back.");
      return result;
    },
    begin: (body) => client.$transaction(body, { timeout: NO_TIMEOUT_MS, maxWait: 60_000 }),
    wrap: (tx) => fromPrisma(tx as Db),
  });
}
