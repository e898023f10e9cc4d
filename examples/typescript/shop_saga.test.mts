/** Tests shop_saga.mts without the program. */

import assert from "node:assert/strict";
import { afterEach, beforeEach, test } from "node:test";
import { getSaga } from "postrider";
import { checkHistories, createTables, failEachStep, runJobs, runSaga } from "postrider/testing";
import { approve, bank, db, place, placeOrder, TABLES, worker } from "./shop_saga.mjs";

await createTables(db);
db.exec(TABLES);
beforeEach(() => void db.exec("BEGIN"));
afterEach(() => void db.exec("ROLLBACK"));

const onHand = () => db.prepare("SELECT on_hand FROM stock").pluck().get() as number;
const isPaid = (orderId: string) => [...bank.charges.values()].some((order) => order.id === orderId);

test("an approved order completes", async () => {
  const order = { id: "1", cents: 150_000, parcels: 2 };
  place(order);
  approve("1");
  assert.equal((await runSaga(worker, db, placeOrder, "1", order)).state, "completed");
  assert.deepEqual(getSaga(db, placeOrder, "1")?.result, { receipt: "receipt-1", labels: ["label-1-0", "label-1-1"] });
});

// [run]
test("a large order is undone without approval", async () => {
  const run = await runSaga(worker, db, placeOrder, "2", { id: "2", cents: 150_000, parcels: 2 });
  assert.deepEqual([run.state, run.failureCode], ["compensated", "not_approved"]);
  assert.deepEqual(run.undone, ["courier", "charge", "stock"]);
});
// [run]

test("no failure loses stock or money", async () => {
  let stock = onHand();
  for await (const run of failEachStep(worker, db, placeOrder, (id) => ({ id, cents: 2500, parcels: 2 }))) {
    const isSold = run.state === "completed";
    if (isSold) stock -= 2;
    assert.deepEqual([run.finished, onHand(), isPaid(run.key)], [true, stock, isSold], run.failure?.step);
  }
});

test("stored sagas fit the code", async () => {
  place({ id: "3", cents: 2500, parcels: 2 });
  await runJobs(worker, db);
  assert.equal(getSaga(db, placeOrder, "3")?.waitingFor, "courier");
  assert.deepEqual(await checkHistories(worker, db), []);
});
