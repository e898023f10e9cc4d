/** The application of faults_test.py, which describes its handlers. */

import { appendFileSync, existsSync } from "node:fs";
import { createServer } from "node:http";
import { setTimeout } from "node:timers/promises";
import Database from "better-sqlite3";
import { type Attempt, inbox, Retry, Worker } from "postrider";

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

if (process.env.FAULTS_SERVER) createServer().listen(0, "127.0.0.1");
await new Worker({ concurrency: Number(process.env.FAULTS_CONCURRENCY) })
  .job("block", block)
  .message("block", block)
  .job("crash", crash)
  .message("crash", crash)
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
  .work({ queues: ["conformance"] });
