import { sql } from "drizzle-orm";
import { drizzle, type NodePgQueryResultHKT } from "drizzle-orm/node-postgres";
import { boolean, integer, type PgDatabase, pgTable, serial, text, uuid } from "drizzle-orm/pg-core";

export const url = process.env.DATABASE_URL ?? "postgresql://localhost/shop";
export const db = drizzle(url);

/** The database or a transaction. */
export type Database = PgDatabase<NodePgQueryResultHKT>;

export const orders = pgTable("orders", {
  id: serial().primaryKey(),
  email: text().notNull(),
  cents: integer().notNull(),
  paid: boolean().notNull().default(false),
  reminderId: uuid("reminder_id"),
});

export const invoices = pgTable("invoices", {
  id: serial().primaryKey(),
  orderId: integer("order_id").notNull(),
});

/** A larger application would use drizzle-kit. */
export async function createShopTables(database: Database): Promise<void> {
  await database.execute(sql`
    CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY, email text NOT NULL, cents integer NOT NULL,
      paid boolean NOT NULL DEFAULT false, reminder_id uuid);
    CREATE TABLE IF NOT EXISTS invoices (id serial PRIMARY KEY, order_id integer NOT NULL)`);
}
