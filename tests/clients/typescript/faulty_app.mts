/** The application of faults_test.py, which describes its handlers. */

import { appendFileSync, existsSync } from "node:fs";
import { createServer } from "node:http";
import { setTimeout } from "node:timers/promises";
import Database from "better-sqlite3";
import { type Attempt, enqueue, Fail, inbox, type Queryable, Retry, Worker } from "postrider";

type Job = Attempt<{ until: string; error?: string; reason?: string | number }>;
const folder = process.env.CONFORMANCE_DIR;

async function block(attempt: Job): Promise<void> {
  appendFileSync(`${folder}/started`, `${attempt.id}\n`);
  while (!existsSync(`${folder}/${attempt.payload.until}`)) await setTimeout(20);
}

async function crash(attempt: Job): Promise<void> {
  await block(attempt);
  void Promise.reject(new Error("nobody awaits this"));
  await setTimeout(3_600_000);
}

let shared: Database.Database | undefined;

/** Like TypeORM on SQLite, this runs all transactions on one connection. */
async function onSharedConnection(body: (tx: Queryable) => Promise<void>): Promise<void> {
  const db = (shared ??= new Database(`${folder}/app.db`, { timeout: 60_000 }));
  db.exec("BEGIN IMMEDIATE");
  try {
    await body({ dialect: "sqlite", query(sql, values) {
      const statement = db.prepare(sql);
      return statement.reader ? statement.all(values) : statement.run(values);
    } });
    db.exec("COMMIT");
  } finally {
    if (db.inTransaction) db.exec("ROLLBACK");
  }
}

if (process.env.FAULTS_SERVER) createServer().listen(0, "127.0.0.1");
await new Worker({ concurrency: Number(process.env.FAULTS_CONCURRENCY) })
  .job("block", block)
  .message("block", block)
  .job("crash", crash)
  .message("crash", crash)
  .message("bill.*", () => Promise.reject(new Fail("short")))
  .message("bill.tax.*", () => Promise.reject(new Fail("long")))
  .message("bill.tax.due", () => Promise.reject(new Fail("exact")))
  .job("freeze", async (job: Job) => {
    await block(job);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  })
  .job("retry", ({ payload }: Job) => {
    throw new Retry(payload.error ? new RangeError(payload.error) : payload.reason);
  })
  .job("throw", ({ payload }: Job) => {
    throw new Error("the query failed", { cause: new RangeError(payload.error) });
  })
  .job("generator", function* () {})
  .job("generator_in_inbox", (job) => inbox(new Database(`${folder}/app.db`), async function* () {})(job))
  .job("returned_fail", () => new Fail("returned"))
  .job("returned_fail_in_inbox", inbox(onSharedConnection, () => new Fail("returned")))
  .job("third", (job) => job.update({ percent: 100 / 3 }))
  .job("shared_connection", inbox(onSharedConnection, () => setTimeout(100)))
  .job("promise_payload", inbox(onSharedConnection, (_, tx) => enqueue(tx, "next", Promise.resolve({ id: 1 }))))
  .job("map_payload", inbox(onSharedConnection, (_, tx) => enqueue(tx, "next", new Map([["id", 1]]))))
  .work({ queues: ["conformance"] });
