import assert from "node:assert/strict";
import { after, mock, test } from "node:test";
import { sql } from "drizzle-orm";
import { InvalidPayload } from "postrider";
import { fromDrizzle } from "postrider/adapters";
import { createTables, makeAttempt, runHandler, runJobs } from "postrider/testing";
import { createShopTables, type Database, db, invoices, orders } from "./database.js";
import { remind } from "./jobs.js";
import { DAY_MS, pay, placeOrder } from "./orders.js";
import { makeWorker, type SendMail } from "./worker.js";

await createTables(db.$client);
after(() => db.$client.end());

/** Runs a test in a transaction that is rolled back. */
async function rolledBack(body: (tx: Database) => Promise<void>): Promise<void> {
  const end = new Error("end of the test");
  await db.transaction(async (tx) => {
    await createShopTables(tx);
    await body(tx);
    throw end;
  }).catch((error: unknown) => (error === end ? undefined : Promise.reject(error)));
}

test("an order gets its invoice at once, and a reminder after three days", () => rolledBack(async (tx) => {
  const sendMail = mock.fn<SendMail>();
  const worker = makeWorker(sendMail);
  await placeOrder(tx, "ada@example.com", 1999);

  await runJobs(worker, fromDrizzle(tx, sql));
  assert.deepEqual([await tx.$count(invoices), sendMail.mock.callCount()], [1, 0]);

  await runJobs(worker, fromDrizzle(tx, sql), { advanceMs: 3 * DAY_MS });
  assert.equal(sendMail.mock.callCount(), 1);
}));

test("a payment cancels the reminder", () => rolledBack(async (tx) => {
  await pay(tx, (await placeOrder(tx, "ada@example.com", 1999)).orderId);
  const runs = await runJobs(makeWorker(() => undefined), fromDrizzle(tx, sql), { advanceMs: 30 * DAY_MS });
  assert.deepEqual(runs.map((run) => run.name), ["shop:write_invoice"]);
}));

test("an invalid address leaves neither an order nor a job", () => rolledBack(async (tx) => {
  await assert.rejects(placeOrder(tx, "ada", 1999), InvalidPayload);
  assert.equal(await tx.$count(orders), 0);
  assert.deepEqual(await runJobs(makeWorker(() => undefined), fromDrizzle(tx, sql)), []);
}));

test("the reminder names the order", async () => {
  const sendMail = mock.fn<SendMail>();
  await runHandler(makeWorker(sendMail), makeAttempt(remind, { orderId: 17, email: "ada@example.com" }));
  assert.deepEqual(sendMail.mock.calls[0].arguments, ["ada@example.com", "Order 17 is not paid yet."]);
});
