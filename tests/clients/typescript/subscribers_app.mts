/** The application of subscribers_test.py, which describes it. */

import { existsSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import Sqlite from "better-sqlite3";
import mysql from "mysql2/promise";
import pg from "pg";
import { defineEvent, defineJob, emit, inbox, jsonCodec, migrate, Retry, Worker } from "postrider";
import { runJobs } from "postrider/testing";

const [mode, url, isNext] = [process.argv[2], process.env.APP_URL ?? "", "APP_NEXT" in process.env];
const hangsUntil = process.env.APP_HANG;
const max = hangsUntil ? 5 : 10;
const pool = url.startsWith("postgresql:") ? new pg.Pool({ connectionString: url, max })
  : (url.startsWith("sqlite:") ? new Sqlite(url.slice(7))
    : mysql.createPool({ uri: url, connectionLimit: max })) as unknown as pg.Pool;
const worker = new Worker({
  unrouted: process.env.APP_DISCARD ? "discard" : undefined, autoSubscribe: !process.env.APP_MANUAL,
});

const json = jsonCodec<{ name: string }>();
const placed = defineEvent("order.placed", {
  codec: { ...json, decode: async (body) => ({ customer: (await json.decode(body)).name }) },
});

worker.job("invoice", inbox(pool, (job, tx) => emit(tx, "invoice.written", job.payload.customer)), { on: placed });
worker.job(isNext ? "journal" : "audit", inbox(pool, async (job, tx) => {
  if (job.type === "order.placed" && job.number === 1) throw new Retry("later");
  await emit(tx, "noted", `${job.type} ${job.aggregate?.id ?? ""} ${job.headers.by ?? ""}`);
}), {
  on: ["order.*", "invoice.written"], queue: "audits", retryDelaysMs: [50], renamedFrom: isNext ? "audit" : undefined,
  fromBeginning: true,
});
if (isNext) {
  worker.retire("mail");
} else {
  worker.job(defineJob<{ name: string }>("mail", { maxAttempts: 1 }), (job) => {
    if (job.payload.name) throw new Retry("down");
  }, { on: "order.placed", ordered: false });
}
worker.job("Cart:sum", () => undefined, { on: "cart.changed", uniqueKey: "{header:by}/{aggregate_id}" });
worker.job("order.export", () => undefined);
if (hangsUntil) {
  worker.job("crm", inbox(pool, async (job) => {
    writeFileSync(`${hangsUntil}.${job.id}`, "");
    while (!existsSync(hangsUntil)) await sleep(50);
  }), { on: "lead.*", ordered: false });
}
for (const name of process.env.APP_RETIRED?.split(" ") ?? []) worker.retire(name);
if (process.env.APP_LEDGER) {
  worker.job("ledger", (job) => {
    if (job.type === "account.opened" && process.env.APP_LEDGER === "down") throw new Retry("down");
  }, { on: "account.*", maxAttempts: 1, onFailed: "halt" });
}

async function write(type: string): Promise<void> {
  const db = pool as unknown as Sqlite.Database | mysql.Pool | pg.Pool;
  const [payload, options] = [{ name: "main" }, { aggregate: { type: "order", id: "7" }, headers: { by: "main" } }];
  if ("exec" in db) {
    db.pragma("journal_mode = WAL");
    db.pragma("synchronous = FULL");
    db.transaction(() => emit(db, type, payload, options)).immediate();
    return;
  }
  const tx = ("getConnection" in db ? await db.getConnection() : await db.connect()) as pg.PoolClient;
  await tx.query("BEGIN");
  await emit(tx, type, payload, options);
  await tx.query("COMMIT");
  tx.release();
}

if (mode === "write") {
  for (const type of ["order.placed", "order.paid"]) await write(type);
  await sleep(0); // Node.js prints a warning in the next tick.
} else if (mode === "migrate") await migrate();
else if (mode === "run_jobs") await runJobs(worker, pool as unknown as pg.PoolClient, { advanceMs: 60_000 });
else await (mode === "subscribe" ? worker.subscribe() : worker.work());
process.exit();
