/** The TypeScript client behind the cases of tests/features/sagas/code. README.md there describes what it does. */

import { AsyncLocalStorage } from "node:async_hooks";
import { createRequire } from "node:module";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import {
  Client, type Database, Fail, KeyReused, type Orm, Refused, type Saga, SagaFailed, type SagaFilter, SagaNotFound,
  StepFailed, type SignalOptions, type Transaction, WaitTimeout, Worker,
} from "postrider";
import { fromDrizzle } from "postrider/adapters";

// The suite's lines have integers that JSON.parse would round.
const json: { parse<T>(text: string): T; stringify(value: unknown, root: string): string } =
  createRequire(import.meta.url)("./node_modules/postrider/dist/json.js");

const [mode, driver] = process.argv.slice(2);
const store = process.env.ACTOR_STORE!;
const names = { schema: process.env.ACTOR_SCHEMA, prefix: process.env.ACTOR_PREFIX };
const client = new Client(names);
const tenant = new AsyncLocalStorage<string>();

type Begin = (body: (tx: Transaction) => Promise<void>) => Promise<unknown>;

interface Backend {
  database: Database<Transaction> | Orm<unknown>;
  /** The same database as a transaction function. */
  begin: Begin;
  /** Makes something that the client takes of what a step gets. */
  adapt?(given: unknown): Transaction;
  /** Placeholders are those of the database. */
  execute(tx: Transaction, sql: string, values?: string[]): unknown;
}

const beginWith = (open: () => Promise<[Transaction, () => void]>, start = "BEGIN"): Begin => async (body) => {
  const [tx, release] = await open();
  try {
    await backend.execute(tx, start);
    await body(tx);
    await backend.execute(tx, "COMMIT");
  } catch (error) {
    await Promise.allSettled([(async () => backend.execute(tx, "ROLLBACK"))()]);
    throw error;
  } finally {
    release();
  }
};

const query = (tx: Transaction, sql: string, values: string[] = []) =>
  (tx as { query(sql: string, values: string[]): unknown }).query(sql, values);

async function backendOf(): Promise<Backend> {
  if (driver === "better_sqlite3") {
    const db = new (await import("better-sqlite3")).default(store.slice("sqlite:".length), { timeout: 60_000 });
    const begin = beginWith(async () => [db, () => undefined], "BEGIN IMMEDIATE");
    return { database: db, begin, execute: (_, sql, values = []) => db.prepare(sql).run(values) };
  }
  if (driver === "pg") {
    const pool = new (await import("pg")).default.Pool({ connectionString: store, allowExitOnIdle: true });
    const begin = beginWith(() => pool.connect().then((tx) => [tx, () => tx.release()]));
    return { database: pool, begin, execute: query };
  }
  if (driver === "mysql2") {
    const pool = (await import("mysql2/promise")).default.createPool(store);
    const begin = beginWith(() => pool.getConnection().then((tx) => [tx, () => tx.release()]));
    return { database: pool, begin, execute: query };
  }
  const { sql } = await import("drizzle-orm");
  const db = store.startsWith("postgres")
    ? (await import("drizzle-orm/node-postgres")).drizzle(store)
    : (await import("drizzle-orm/mysql2")).drizzle(store);
  const adapt = (given: unknown) => ("library" in (given as object) ? given : fromDrizzle(given as never, sql)) as Orm<unknown>;
  return { database: adapt(db), begin: async (body) => adapt(db).transaction(body), adapt, execute: query };
}

const backend = await backendOf();

async function ask<T>(question: object): Promise<T> {
  const suite = connect(Number(process.env.ACTOR_PORT), "127.0.0.1");
  suite.write(`${json.stringify(question, "question")}\n`);
  return json.parse(await text(suite));
}

/** `given` is a connection, or an idempotency key. */
async function act(saga: Saga, op: Operation, isUndo: boolean, given: unknown, ...values: unknown[]): Promise<unknown> {
  const { key, currentStep: { attempt, isRetry } } = saga;
  const label = isUndo ? `undo ${op.name}` : op.name;
  const [input, result] = ["input" in op ? values[0] : null, isUndo ? (values.at(-1) ?? null) : null];
  const idempotency_key = typeof given === "string" ? given : null;
  const tx = (idempotency_key ? given : (backend.adapt?.(given) ?? given)) as Transaction;
  if (!idempotency_key) {
    const values = store.startsWith("postgres") ? "$1, $2" : "?, ?";
    await backend.execute(tx, `INSERT INTO effects (saga_key, label) VALUES (${values})`, [key, label]);
    await client.emit(tx, "effect.done", { key, label });
  }
  const { then, value } = await ask<{ then: string; value: string }>(
    { ask: "act", key, label, idempotency_key, input, result, tenant: tenant.getStore() ?? "", attempt, is_retry: isRetry });
  if (then === "refuse") throw new Refused(value);
  if (then === "fail") throw new Fail(value);
  if (then === "error") throw new Error("c4n4ry");
  if (then === "not_json") return { lost: new Set([1]) };
  if (then === "commit") await backend.execute(tx, "COMMIT /* This comment keeps the client from deferring it. */");
  for (const statement of then === "sql" ? String(value).split("\n") : []) await backend.execute(tx, statement);
  if (then === "block") Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(value));
  if (then === "nest") await saga.sleep("inner", 0);
  return value;
}

interface Operation {
  op: string;
  name: string;
  undo: boolean | string | null;
  retry_ms: number[];
  undo_retry_ms: number[];
  command: string;
  payload: unknown;
  timeout_ms: number | null;
  ms: number;
  signals: string[];
  inputs: unknown[];
  code: string;
  input?: unknown;
  test: Operation;
  then: Operation[];
  else: Operation[];
  catch?: "refusal" | "failure" | "everything";
}

async function perform(saga: Saga, op: Operation): Promise<unknown> {
  const { name } = op;
  const retries = { retryDelaysMs: op.retry_ms, undoRetryDelaysMs: op.undo_retry_ms };
  const timeoutMs = op.timeout_ms ?? undefined;
  const action = (...values: [unknown]) => act(saga, op, false, ...values);
  const undo = op.undo ? (...values: [unknown]) => act(saga, op, true, ...values) : undefined;
  const options = { undo, ...retries, ...("input" in op && { input: op.input }) };
  switch (op.op) {
    case "transaction":
      return saga.transaction(name, action, options);
    case "step":
      return saga.step(name, action, { ...options, timeoutMs });
    case "tenant":
      return tenant.run(name, () => follow(saga, op.then));
    case "if":
      return follow(saga, (await perform(saga, op.test)) === true ? op.then : op.else);
    case "patched":
      return saga.patched(name);
    case "deprecate":
      return saga.deprecatePatch(name).then(() => null);
    case "call":
      return saga.call(name, op.command, op.payload, { undo: op.undo ? String(op.undo) : undefined, timeoutMs, ...retries });
    case "sleep":
      return saga.sleep(name, op.ms);
    case "wait":
      return saga.waitAny(name, op.signals, { timeoutMs }).then((signal) => signal && [signal.name, signal.value]);
    case "pivot":
      return saga.pivot();
    case "map":
      return saga.map(name, "flow", op.inputs);
    default:
      throw op.op === "refuse" ? new Refused(op.code) : new Error("c4n4ry");
  }
}

async function flow(saga: Saga, input: unknown): Promise<unknown[]> {
  const release = Number(process.env.ACTOR_RELEASE);
  return follow(saga, await ask<Operation[]>({ ask: "script", version: saga.version, release, input }));
}

async function follow(saga: Saga, script: Operation[]): Promise<unknown[]> {
  const results = [];
  for (const op of script) {
    try {
      results.push(await perform(saga, op));
    } catch (error) {
      if (op.catch === "refusal" && error instanceof Refused) results.push({ caught: error.code });
      else if (op.catch === "failure" && error instanceof StepFailed) results.push([error.errorType, error.errorMessage]);
      else if (op.catch !== "everything") throw error;
    }
  }
  return results;
}

const withDisturbedCommits: Begin = async (body) => {
  let fault: string | null = null;
  const disturb = (moment: string) => {
    if (fault === `crash_${moment}`) process.kill(process.pid, "SIGKILL");
    if (fault === `error_${moment}`) throw new Error("Connection terminated unexpectedly");
  };
  await backend.begin(async (tx) => {
    await body(tx);
    fault = await ask({ ask: "commit" });
    disturb("before");
  });
  disturb("after");
};

async function work(): Promise<void> {
  const database = (process.env.ACTOR_COMMITS ? withDisturbedCommits : backend.database) as Database<Transaction>;
  const [worker, version, queue] = [new Worker(names), Number(process.env.ACTOR_VERSION), process.env.ACTOR_QUEUE];
  worker.saga("flow", database, flow, { version, announce: true });
  worker.saga("placed", database, flow, { version, queue: "elsewhere" });
  worker.saga("timed", database, flow, { announce: true, deadlineMs: 3_600_000 });
  worker.job<{ key: string; replace: boolean }>("chain", client.inbox(database, async ({ payload }, given) => {
    const tx = (backend.adapt?.(given) ?? given) as Transaction;
    await client.enqueue(tx, "chain", {}, { uniqueKey: payload.key, replace: payload.replace, delayMs: 3_600_000 });
  }));
  await worker.work({ store, queues: queue ? [queue] : undefined });
}

interface Request extends SagaFilter {
  ms: number;
  op: string;
  saga: string;
  key: string;
  queue?: string | null;
  rollback?: boolean;
  input: unknown;
  name: string;
  value: unknown;
  idempotency_key?: string;
  version?: number;
}

async function respond(tx: Transaction, request: Request): Promise<unknown> {
  const { op, saga, key } = request;
  const options: SignalOptions = { queue: request.queue ?? undefined, idempotencyKey: request.idempotency_key };
  if (op === "start") return client.startSaga(tx, saga, key, request.input, { ...options, version: request.version });
  if (op === "signal") return client.signal(tx, saga, key, request.name, request.value, options);
  if (op === "cancel") return client.cancelSaga(tx, saga, key, options);
  if (op === "list") {
    const { state, stuck, limit, after } = request;
    const { sagas, next = "" } = await client.listSagas(tx, { saga, state, stuck, limit, after });
    return { keys: sagas.map((each) => each.key), next };
  }
  const info = await client.getSaga(tx, saga, key);
  return info && { state: info.state, result: info.result ?? null, failure_code: info.failureCode,
    stuck_reason: info.stuckReason, version: info.version };
}

const waitFor = ({ saga, key, ms }: Request) =>
  client.waitForSaga(backend.database as Transaction, saga, key, { timeoutMs: ms }).catch((error: unknown) => {
    if (error instanceof SagaFailed) return error.saga.state;
    if (error instanceof WaitTimeout) return "timeout";
    if (error instanceof SagaNotFound) return "not_found";
    throw error;
  });

async function serveRequests(): Promise<void> {
  const rollBack = new Error("rolled back on purpose");
  for await (const line of createInterface(process.stdin)) {
    const request = json.parse<Request>(line);
    if (request.op === "wait") {
      console.log(json.stringify({ result: await waitFor(request) }, "response"));
      continue;
    }
    let response: object | undefined;
    await backend.begin(async (tx) => {
      response = await respond(tx, request).then((result) => ({ result: result ?? null }), (error) => {
        if (error instanceof TypeError || error instanceof RangeError) return { error: "invalid" };
        if (error instanceof KeyReused) return { error: "key_reused" };
        throw error;
      });
      if (request.rollback) throw rollBack;
    }).catch((error) => error === rollBack || Promise.reject(error));
    console.log(json.stringify(response, "response"));
  }
}

await (mode === "work" ? work() : serveRequests());
process.exit();
