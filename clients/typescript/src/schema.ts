/** Creates Postrider's tables on a test's own connection, without the program. */

import { debuglog } from "node:util";
import { Client } from "./client.js";
import { connectionOf, isAdapter, isSqlite, type Transaction } from "./drivers.js";
import { PostriderError } from "./errors.js";
import { Registration } from "./registration.js";
import steps from "./schema_steps.js";
import { textOf } from "./statements.js";

const VERSION = "0.8.0";
const TABLES = {
  postgres: `SELECT c.relname FROM pg_class AS c JOIN pg_namespace AS n ON n.oid = c.relnamespace
    WHERE n.nspname = '<schema>'`,
  mysql: "SELECT table_name FROM information_schema.tables WHERE table_schema = database()",
  sqlite: "SELECT name FROM sqlite_master",
};
const VIEW_STATEMENT = /^CREATE (VIEW|TRIGGER) ("<schema>"\.)?<prefix>outbox(_insert)?\s/;

/** Sends the statement unchanged, and returns the first column. */
async function execute(db: Transaction, sql: string): Promise<string[]> {
  let rows: unknown;
  if (isSqlite(db)) {
    rows = sql.startsWith("SELECT") ? db.prepare(sql).all([]) : db.exec(sql);
  } else {
    const result = await (db as { query(sql: string): Promise<unknown> }).query(sql);
    rows = Array.isArray(result) ? result[0] : (result as { rows: unknown }).rows;
  }
  return Array.isArray(rows) ? rows.map((row: object) => textOf(Object.values(row)[0])) : [];
}

/** Takes the names of the recorded steps that this client does not know. Each ends with its oldest version. */
function checkVersion(names: string[]): void {
  const [needed] = [VERSION, ...names.map((name) => name.split(" >=")[1] ?? "of a newer version")]
    .sort((one, other) => other.localeCompare(one, "en", { numeric: true }));
  if (needed === VERSION) return;
  throw new PostriderError(
    `The database's schema needs at least Postrider ${needed}, and this client is ${VERSION}. Upgrade the client.`);
}

/** An interrupted step leaves nothing behind, except on MySQL, whose statements can be repeated. */
async function applyStep(dialect: string, step: string[], run: (sql: string) => Promise<unknown>): Promise<void> {
  if (dialect === "mysql") {
    for (const sql of step) await run(sql);
  } else if (dialect === "postgres") {
    await run(`DO $step$ BEGIN EXECUTE $script$${step.join(";")}$script$; END $step$`);
  } else {
    await run(`SAVEPOINT postrider_step; ${step.join(";")}; RELEASE postrider_step`).catch(async (error: unknown) => {
      // Some errors have ended the whole transaction.
      await run("ROLLBACK TO postrider_step; RELEASE postrider_step").catch(() => undefined);
      throw error;
    });
  }
}

/**
 * Applies the steps of the schema that a test's database lacks. It takes a connection or a pool of pg or
 * mysql2/promise, or a database of better-sqlite3. On MySQL it commits an open transaction, as all DDL does.
 * Use `migrate` for a database that other processes share, because this function takes no lock.
 */
export async function createTables(db: Transaction, client: Client = new Client()): Promise<void> {
  if (isAdapter(db)) throw new TypeError("createTables needs the driver's connection, such as Drizzle's db.$client.");
  Registration.isInTest = true;
  const { dialect } = connectionOf(db, true);
  if (dialect === "mysql" && "getConnection" in db) { // The statements share a variable of their session.
    const connection = await (db as { getConnection(): Promise<Transaction & { release(): void }> }).getConnection();
    return createTables(connection, client).finally(() => connection.release());
  }
  const { prefix = "" } = client.names;
  let { schema = "" } = client.names;
  if (dialect === "postgres" && !schema) {
    [schema = ""] = await execute(db, "SELECT coalesce(current_schema(), 'public')");
    if (/["'$\\]/.test(schema)) throw new PostriderError("The current schema needs quoting. Give the client a schema.");
  }
  const run = (sql: string) => execute(db, sql.replaceAll("<prefix>", prefix).replaceAll("<schema>", schema));
  const isMariadb = dialect === "mysql" && /mariadb/i.test(String(await run("SELECT (version())")));
  const tables = await run(TABLES[dialect]);
  const records = `${dialect === "postgres" ? '"<schema>".' : ""}<prefix>postrider_schema`;
  const known = steps[isMariadb ? "mariadb" : dialect];
  const applied = tables.includes(`${prefix}postrider_schema`) ? await run(`SELECT abs(number) FROM ${records}`) : [];
  if (applied.length > 0) checkVersion(await run(`SELECT name FROM ${records} WHERE number > ${known.length}`));
  const hasOwnOutbox = applied.length === 0 && tables.includes(`${prefix}outbox`);
  for (const [at, step] of known.entries()) {
    if (applied.includes(String(at + 1))) continue;
    debuglog("postrider")("Applying step %d of Postrider's schema.", at + 1);
    await applyStep(dialect, step.filter((sql) => !(hasOwnOutbox && VIEW_STATEMENT.test(sql))), run);
  }
}
