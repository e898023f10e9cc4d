/** The billing service. It charges and refunds for the saga, and keeps each customer's history of orders. */

import Database from "better-sqlite3";
import { inbox, Refused, sagaStep, Worker } from "postrider";

interface Order {
  order: string;
  customer: string;
  cents: number;
}

const CREDIT_LIMIT_CENTS = 100_000;

const db = new Database("billing.db", { timeout: 60_000 });
db.pragma("synchronous = FULL");
const book = db.prepare("INSERT INTO ledger (order_id, cents) VALUES (?, ?)");
const remember = db.prepare("INSERT INTO history (customer, event, order_id) VALUES (?, ?, ?)");

// No statement here checks for duplicates. The barrier and the inbox do that, in the same transaction.
const charge = sagaStep<Database.Database, Order>(db, ({ payload }) => {
  if (payload.cents > CREDIT_LIMIT_CENTS) throw new Refused("over_limit");
  book.run(payload.order, payload.cents);
});
const refund = sagaStep<Database.Database, Order>(db, ({ payload }) => {
  book.run(payload.order, -payload.cents);
}, "undo");
const record = inbox<Database.Database, Order>(db, ({ type, payload }) => {
  remember.run(payload.customer, type, payload.order);
});

// This service starts `postrider receive` itself.
await new Worker()
  .message("payment.charge", charge)
  .message("payment.refund", refund)
  .message("*", record)
  .receive({ store: "sqlite:billing.db", broker: process.env.BROKER ?? "", queue: "billing", consumer: "billing" });
