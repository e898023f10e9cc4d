/** The database that typescript_test.py has prepared, through its plain driver. */

import Sqlite from "better-sqlite3";
import mysql from "mysql2/promise";
import pg from "pg";
import { Client, type Transaction } from "postrider";

export const store = process.env.ACTOR_STORE!;
export const names = { schema: process.env.ACTOR_SCHEMA, prefix: process.env.ACTOR_PREFIX };
export const dialect = store.startsWith("postgres") ? "postgres" : store.startsWith("sqlite") ? "sqlite" : "mysql";
export const client = new Client(names);

export interface Connection {
  db: Transaction;
  /** `@` stands for the schema and the prefix. Returns the first column. */
  column(sql: string): Promise<string[]>;
  close(): unknown;
}

export async function connect(): Promise<Connection> {
  const tables = `${names.schema ? `${names.schema}.` : ""}${names.prefix ?? ""}`;
  const make = (db: Transaction, query: (sql: string) => unknown, close: () => unknown): Connection => ({
    db,
    close,
    async column(sql) {
      const rows = await query(sql.replaceAll(" @", ` ${tables}`));
      return Array.isArray(rows) ? rows.map((row) => String(Object.values(row)[0])) : [];
    },
  });
  if (dialect === "postgres") {
    const db = new pg.Client(store);
    await db.connect();
    return make(db, async (sql) => (await db.query(sql)).rows, () => db.end());
  }
  if (dialect === "mysql") {
    const db = await mysql.createConnection(store);
    return make(db, async (sql) => (await db.query(sql))[0], () => db.end());
  }
  const db = new Sqlite(store.slice("sqlite:".length), { timeout: 60_000 });
  return make(db, (sql) => (sql.startsWith("SELECT") ? db.prepare(sql).all() : db.exec(sql)), () => db.close());
}

export async function empty({ column }: Connection): Promise<void> {
  const tables = ["outbox_deliveries", "outbox_events", "outbox_keys", "outbox_job_schedules", "outbox_queues",
    "inbox_receipts", "saga_barrier", "saga_history", "saga_instances"];
  for (const table of tables) await column(`DELETE FROM @${table}`);
  await column("DELETE FROM effects");
}
