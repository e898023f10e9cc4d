// Enqueues jobs in batches, and prints how many seconds that took. The first batch is not timed.
// node enqueue.js enqueueMany|addJobs URL BATCHES SIZE
import { makeWorkerUtils } from "graphile-worker";
import pg from "pg";

import { enqueueMany } from "./postrider/dist/index.js";

const [call, connectionString, batches, size] = process.argv.slice(2);

async function withPostrider() {
  const db = new pg.Client({ connectionString });
  await db.connect();
  const write = async (payloads) => {
    await db.query("BEGIN");
    await enqueueMany(db, "noop", payloads);
    await db.query("COMMIT");
  };
  return { write, close: () => db.end() };
}

async function withGraphile() {
  const utils = await makeWorkerUtils({ connectionString });
  const write = (payloads) => utils.addJobs(payloads.map((payload) => ({ identifier: "noop", payload })));
  return { write, close: () => utils.release() };
}

const { write, close } = await (call === "addJobs" ? withGraphile() : withPostrider());
const pad = "x".repeat(265);
const batchOf = (first) => Array.from({ length: Number(size) }, (_, i) => ({ a: (first + i) % 10000, n: first + i, pad }));
await write(batchOf(0));
const began = performance.now();
for (let batch = 1; batch <= Number(batches); batch++) await write(batchOf(batch * Number(size)));
console.log((performance.now() - began) / 1000);
await close();
