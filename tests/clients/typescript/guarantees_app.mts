/** The application of tests/guarantees, whose README.md describes it. */

import { connect } from "node:net";
import { text } from "node:stream/consumers";
import type pg from "pg";
import { type Attempt, Fail, inbox, Refused, type Saga, Worker } from "postrider";

const variable = (name: string) => process.env[name] ?? "";
const [column, url] = [variable("APP_COLUMN"), variable("APP_URL")];
const [timeoutMs, delaysMs] = [variable("APP_TIMEOUT_MS"), variable("APP_RETRY_DELAYS_MS")];
const policy = {
  ...(timeoutMs && { timeoutMs: Number(timeoutMs) }), ...(delaysMs && { retryDelaysMs: JSON.parse(delaysMs) as number[] }),
};
const onFailed = variable("APP_ON_FAILED") ? { onFailed: "skip" as const } : {};

async function openPool(): Promise<unknown> {
  if (url.startsWith("sqlite:")) return new (await import("better-sqlite3")).default(url.slice(7), { timeout: 60_000 });
  if (url.startsWith("mysql:")) return (await import("mysql2/promise")).default.createPool(url);
  return new (await import("pg")).default.Pool({ connectionString: url }).on("error", () => undefined);
}

async function ask(item: string, signal: AbortSignal, failure: Error): Promise<void> {
  const director = connect({
    host: "127.0.0.1", port: Number(variable("APP_DIRECTOR")), signal: variable("APP_IGNORES_STOP") ? undefined : signal,
  });
  director.write(`GET /${item} HTTP/1.0\r\n\r\n`);
  const response = await text(director);
  if (response.endsWith("crash")) process.kill(process.pid, "SIGKILL");
  if (response.endsWith("error")) throw new Error("The service is down.");
  if (!response.endsWith("done")) throw failure;
}

async function takeEffect(tx: pg.PoolClient | { exec(sql: string): unknown }, item: string): Promise<void> {
  const sql = `INSERT INTO effects (item) VALUES ('${item}')`;
  await ("exec" in tx ? tx.exec(sql) : tx.query(sql));
}

const pool = await openPool() as pg.Pool;
const takeEffectOnce = inbox(pool, (attempt: Attempt<string>, tx) => takeEffect(tx, attempt.payload));

async function handle(attempt: Attempt<string>): Promise<unknown> {
  try {
    await ask(attempt.payload, attempt.signal, new Fail("refused"));
  } catch (error) {
    if (variable("APP_RETURNS_AT_STOP") && attempt.signal.aborted) return undefined;
    throw error;
  }
  return takeEffectOnce(attempt);
}

async function takeSteps(saga: Saga<pg.PoolClient>, key: string): Promise<void> {
  await saga.pivot();
  for (const item of [`${key}1`, `${key}2`, `${key}3`]) {
    await saga.wait(item, { name: `wait ${item}` });
    await saga.step(item, () => ask(item, saga.currentStep.signal, new Refused("refused")), policy);
    await saga.transaction(`effect ${item}`, (tx) => takeEffect(tx, item));
  }
}

const worker = new Worker();
for (const name of variable("APP_HANDLERS").split(" ")) {
  if (column === "subscriber") worker.job(name, handle, { on: `${name}.*`, ...policy, ...onFailed });
  else if (column === "message") worker.message(`${name}.item`, handle);
  else if (column === "saga") worker.saga(name, pool, takeSteps);
  else worker.job(name, handle);
}
await (column === "message" ? worker.receive() : worker.work({ relay: column === "job_route" }));
process.exit();
