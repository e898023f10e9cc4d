/** The saga of examples/python/shop_saga in TypeScript. docs/sagas/write.md explains it. */

import Database from "better-sqlite3";
import { emit, Refused, signal, startSaga, Worker } from "postrider";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

export const TABLES = `CREATE TABLE orders (id text PRIMARY KEY); CREATE TABLE stock (on_hand integer);
  CREATE TABLE labels (parcel text); CREATE TABLE reviews (order_id text); INSERT INTO stock VALUES (10000)`;

export interface Order {
  id: string;
  cents: number;
  parcels: number;
}

/** Stands for a payment provider, whose calls take an idempotency key. */
export const bank = {
  charges: new Map<string, Order>(),
  async charge(order: Order, idempotencyKey: string): Promise<string> {
    if (order.cents > 500_000) throw new Refused("card_declined");
    bank.charges.set(idempotencyKey, order);
    return `receipt-${order.id}`;
  },
  async refund(idempotencyKey: string): Promise<void> {
    bank.charges.delete(idempotencyKey);
  },
};

export const db = new Database(process.env.SHOP_DB ?? ":memory:");
export const worker = new Worker();

const printLabel = worker.saga("print_label", db, async (saga, parcel: string) => {
  await saga.transaction("print", (tx, id) => tx.prepare("INSERT INTO labels VALUES (?)").run(id), { input: parcel });
  return `label-${parcel}`;
});

// [saga]
function reserve(tx: Database.Database, order: Order) { // The change, the event and the step commit together.
  const take = tx.prepare("UPDATE stock SET on_hand = on_hand - ? WHERE on_hand >= ?");
  if (take.run(order.parcels, order.parcels).changes === 0) throw new Refused("out_of_stock");
  emit(tx, "stock.reserved", order, { aggregate: { type: "order", id: order.id } });
}

function putBack(tx: Database.Database, order: Order) {
  tx.prepare("UPDATE stock SET on_hand = on_hand + ?").run(order.parcels);
  emit(tx, "stock.released", order, { aggregate: { type: "order", id: order.id } });
}

export const placeOrder = worker.saga("place_order", db, async (saga, order: Order) => {
  await saga.transaction("stock", reserve, { input: order, undo: putBack });
  const receipt = await saga.step("charge", (key, input) => bank.charge(input, key),
    { input: order, undo: (key) => bank.refund(key), retryDelaysMs: [1000, 30_000, 600_000] });
  await saga.call("courier", "courier.book", order, { undo: "courier.cancel", timeoutMs: HOUR_MS });
  if (order.cents > 100_000 && !(await saga.wait("approved", { timeoutMs: 2 * DAY_MS }))) {
    throw new Refused("not_approved"); // This undoes the steps above, the last one first.
  }

  await saga.pivot(); // From here on, nothing is undone.
  const parcels = Array.from({ length: order.parcels }, (_, number) => `${order.id}-${number}`);
  const labels = await saga.map("labels", printLabel, parcels);
  await saga.sleep("cooling_off", 3 * DAY_MS);
  await saga.transaction("review", (tx, id) => tx.prepare("INSERT INTO reviews VALUES (?)").run(id),
    { input: order.id });
  return { receipt, labels };
}, { announce: true });
// [saga]

// [start]
export const place = db.transaction((order: Order) => { // The order and its saga commit together.
  db.prepare("INSERT INTO orders VALUES (?) ON CONFLICT DO NOTHING").run(order.id);
  startSaga(db, placeOrder, order.id, order);
}).immediate;
// [start]

export const approve = db.transaction((orderId: string) => signal(db, "place_order", orderId, "approved")).immediate;
