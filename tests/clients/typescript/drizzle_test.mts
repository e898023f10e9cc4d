import { sql } from "drizzle-orm";
import { mysqlTable, text as mysqlText } from "drizzle-orm/mysql-core";
import { drizzle as drizzleMysql } from "drizzle-orm/mysql2";
import { drizzle } from "drizzle-orm/node-postgres";
import { pgTable, text } from "drizzle-orm/pg-core";
import { fromDrizzle } from "postrider/adapters";
import { adapterSuite } from "./adapter_suite.mjs";
import { dialect, store } from "./database.mjs";

// `insert` compiles only if the adapter has inferred the type of Drizzle's transaction.
if (dialect === "postgres") {
  const db = drizzle(store);
  const effects = pgTable("effects", { name: text() });
  adapterSuite("Drizzle", fromDrizzle(db, sql), {
    wrap: (tx) => fromDrizzle(tx, sql),
    transaction: (body) => db.transaction(body),
    insert: (tx, name) => tx.insert(effects).values({ name }),
    close: () => db.$client.end(),
  });
} else if (dialect === "mysql") {
  const db = drizzleMysql(store);
  const effects = mysqlTable("effects", { name: mysqlText() });
  adapterSuite("Drizzle", fromDrizzle(db, sql), {
    wrap: (tx) => fromDrizzle(tx, sql),
    transaction: (body) => db.transaction(body),
    insert: (tx, name) => tx.insert(effects).values({ name }),
    close: () => db.$client.end(),
  });
}
