// Pays an order in app.db. Its transaction writes an event and a job, and the job then writes the invoice once.

import Database from "better-sqlite3";
import { emit, enqueue, Fail, inbox, migrate, Worker } from "postrider";

const store = "sqlite:app.db";
await migrate(store);
const db = new Database("app.db");
db.pragma("synchronous = FULL");
db.exec(`
  CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, status TEXT);
  CREATE TABLE IF NOT EXISTS invoices (order_id INTEGER);
  INSERT OR IGNORE INTO orders VALUES (17, 'placed');`);

// [pay]
const pay = db.transaction((id) => {
  db.prepare("UPDATE orders SET status = 'paid' WHERE id = ?").run(id);
  emit(db, "order.paid", { id }, { aggregate: { type: "order", id } });
  enqueue(db, "write_invoice", { id }, { uniqueKey: String(id) });
});
// [pay]

// [handler]
const worker = new Worker().job("write_invoice", inbox(db, (job, tx) => {
  const written = tx.prepare("INSERT INTO invoices SELECT id FROM orders WHERE id = ?").run(job.payload.id);
  if (written.changes === 0) throw new Fail("unknown_order");
}));
// [handler]

pay.immediate(17);
await worker.work({ store, idleTimeoutMs: 1000 });
console.log("Invoices:", ...db.prepare("SELECT order_id FROM invoices").pluck().all());
