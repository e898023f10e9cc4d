/** The TypeScript client behind the requests of contract_test.py, which describes them. */

import { AssertionError } from "node:assert";
import { appendFileSync, existsSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import Sqlite from "better-sqlite3";
import mysql from "mysql2/promise";
import pg from "pg";
import * as postrider from "postrider";
import { assertEvents, runJobs } from "postrider/testing";
import { Webhook, WebhookVerificationError } from "standardwebhooks";
import { z } from "zod";

const [mode, driver] = process.argv.slice(2);
const store = process.env.ACTOR_STORE!;
const names = { schema: process.env.ACTOR_SCHEMA, prefix: process.env.ACTOR_PREFIX };
const dialect = store.startsWith("postgres") ? "postgres" : store.startsWith("sqlite") ? "sqlite" : "mysql";
let injected: string | undefined;
const client = new postrider.Client({ ...names, inject: (headers) => injected && (headers.traceparent = injected) });

type Order = { name: string; then?: string; steps?: string[] };
type Execute = (sql: string) => unknown;
type Wrap = (kind?: postrider.StepKind) => postrider.Handler<Order>;
type Backend = { connect(): Promise<[postrider.Transaction, Execute]>; pool?: postrider.Transaction; wrap: Wrap };

const poolSize = Number(process.env.ACTOR_POOL_SIZE ?? 10);

/** transactions_test.py describes the steps. */
async function takeStep(attempt: postrider.Attempt<Order>, tx: postrider.Transaction, run: Execute, step: string) {
  const [, verb = "", text = ""] = /^(\w+) ?(.*)/.exec(step)!;
  const write = (suffix: string) => run(`INSERT INTO effects (name) VALUES ('${attempt.payload.name}${suffix}')`);
  const methods = tx as unknown as Record<string, () => Promise<void>>;
  switch (verb) {
    case "write":
      return write(text);
    case "resume":
      return attempt.checkpoint && write(`from ${attempt.checkpoint}`);
    case "begin":
    case "commit":
    case "rollback":
      return driver === "mysql2" ? methods[verb === "begin" ? "beginTransaction" : verb]() : run(verb);
    case "sql":
      return run(text);
    case "ignore":
      return Promise.allSettled([(async () => run(text))()]);
    case "pool":
      return (backend.pool as pg.Pool).query(text || "SELECT 1");
    case "checkpoint":
      return attempt.update({ checkpoint: "saved" });
    case "progress":
      return attempt.update({ percent: 50 });
    default:
      throw verb === "retry" ? new postrider.Retry("again", { delayMs: 10 }) : new postrider.Refused("sold_out");
  }
}

async function effect(attempt: postrider.Attempt<Order>, tx: postrider.Transaction, run: Execute) {
  const { name, then, steps = [] } = attempt.payload;
  await run(`INSERT INTO effects (name) VALUES ('${name}')`);
  await client.emit(tx, "effect.done", { name });
  for (const step of steps) {
    if (attempt.number === 1 || !step.startsWith("once ")) await takeStep(attempt, tx, run, step.replace("once ", ""));
  }
  if (then === "enqueue") await client.enqueue(tx, "follow_up", {}, { queue: "later" });
  if (then === "refuse") throw new postrider.Refused("sold\nout");
  if (then === "throw") throw new RangeError("thrown on purpose");
  if (then === "swallow") await Promise.allSettled([run(dialect === "postgres" ? "SELECT 1 / 0" : "ROLLBACK")]);
  return { did: name };
}

// Each handler uses a method that only its own driver has, so the compiler checks that the type is inferred.
function postgresBackend(): Backend {
  const pool = new pg.Pool({ connectionString: store, allowExitOnIdle: true, max: poolSize }).on("error", () => {});
  return {
    pool,
    connect: () => pool.connect().then((tx) => [tx, (sql) => tx.query(sql)]),
    wrap: (kind) =>
      kind
        ? client.sagaStep(pool, (job, tx) => effect(job, tx, (sql) => tx.query(sql)), kind)
        : client.inbox(pool, (job, tx) => effect(job, tx, (sql) => tx.query(sql + tx.escapeLiteral("").slice(2)))),
  };
}

function mysqlBackend(): Backend {
  const pool = mysql.createPool({ uri: store, connectionLimit: poolSize });
  return {
    pool,
    connect: () => pool.getConnection().then((tx) => [tx, (sql) => tx.query(sql)]),
    wrap: (kind) =>
      kind
        ? client.sagaStep(pool, (job, tx) => effect(job, tx, (sql) => tx.query(sql)), kind)
        : client.inbox(pool, (job, tx) => effect(job, tx, (sql) => tx.query(tx.format(sql)))),
  };
}

function sqliteBackend(): Backend {
  const db = new Sqlite(store.slice("sqlite:".length), { timeout: 60_000 });
  return {
    connect: async () => [db, (sql) => db.exec(sql)],
    wrap: (kind) =>
      kind
        ? client.sagaStep(db, (job, tx) => effect(job, tx, (sql) => tx.exec(sql)), kind)
        : client.inbox(db, (job, tx) => effect(job, tx, (sql) => tx.pragma("user_version") !== 0 && tx.exec(sql))),
  };
}

/** Stands for an ORM, of which the client sees only a query function and a transaction function. */
function queryFunctionBackend(): Backend {
  const open = async (): Promise<postrider.Queryable & { end(): unknown }> => {
    if (dialect === "postgres") {
      const db = new pg.Client(store).on("error", () => {});
      await db.connect();
      return { dialect, end: () => db.end(), query: async (sql, values) => (await db.query(sql, values)).rows };
    }
    if (dialect === "mysql") {
      const db = await mysql.createConnection({ uri: store, rowsAsArray: true });
      db.on("error", () => {});
      // As in Prisma, everything but the transaction's own begin and end is then a prepared statement.
      const send = (sql: string) => (driver === "preparing" && !/^(begin|commit|rollback)$/i.test(sql) ? "execute" : "query");
      return { dialect, end: () => db.end(), query: async (sql, values) => (await db[send(sql) as "query"](sql, values as []))[0] };
    }
    const db = new Sqlite(store.slice("sqlite:".length), { timeout: 60_000 });
    const query = async (sql: string, values: unknown[]) => db.prepare(sql)[db.prepare(sql).reader ? "all" : "run"](values);
    return { dialect, end: () => db.close(), query };
  };
  type Body = (tx: postrider.Queryable) => Promise<void>;
  const careful = async (body: Body) => {
    const tx = await open();
    try {
      await tx.query("BEGIN", []);
      await body(tx);
      await tx.query("COMMIT", []);
    } finally {
      await tx.end();
    }
  };
  /** Swallows errors and, as Knex does, resolves as soon as the handler has rolled back. */
  const swallowing = (body: Body) =>
    new Promise<void>((resolve) => {
      const watched = (tx: postrider.Queryable): postrider.Queryable => ({
        dialect,
        async query(sql, values) {
          const rows = await tx.query(sql, values);
          if (sql.startsWith("ROLLBACK --")) resolve();
          return rows;
        },
      });
      careful((tx) => body(watched(tx))).then(resolve, () => resolve());
    });
  const transaction = process.env.ACTOR_SWALLOWS ? swallowing : careful;
  const handler: postrider.TransactionalHandler<Order, postrider.Queryable> = (job, tx) =>
    effect(job, tx, (sql) => tx.query(sql, []));
  return {
    connect: () => open().then((tx) => [tx, (sql) => tx.query(sql, [])]),
    wrap: (kind) => (kind ? client.sagaStep(transaction, handler, kind) : client.inbox(transaction, handler)),
  };
}

const backend: Backend = {
  pg: postgresBackend,
  mysql2: mysqlBackend,
  better_sqlite3: sqliteBackend,
  query_function: queryFunctionBackend,
  preparing: queryFunctionBackend,
}[driver]!();

type Value = {
  name?: string;
  log?: string;
  gate?: string;
  fail_until?: number;
  fail?: boolean;
  size?: number;
  not_json?: boolean;
  own_id?: boolean;
  result?: unknown;
};

/** jobs_test.py describes this handler. */
async function value({ payload, number, signal, jobId }: postrider.Attempt<Value>) {
  if (payload.log) appendFileSync(payload.log, `${payload.name}\n`);
  while (payload.gate && !existsSync(payload.gate)) await sleep(10, undefined, { signal });
  if (number < (payload.fail_until ?? 0)) throw new postrider.Retry("later");
  if (payload.fail) throw new postrider.Fail("refused");
  if (payload.own_id) return jobId;
  if (payload.size !== undefined) return "x".repeat(payload.size);
  return payload.not_json ? { tags: new Set([1]) } : payload.result;
}

const camelCased = (fields: object) => Object.fromEntries(Object.entries(fields).map(
  ([name, value]) => [name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase()), value]));

type Request = postrider.JobOptions & {
  id: string;
  job: string;
  payloads: unknown[];
  hooks?: object;
  advanceMs?: number;
  filter?: postrider.JobFilter;
  op: string;
  name: string;
  payload?: unknown;
  hex?: string;
  trace?: string;
  aggregate?: [string, string];
  secret: string;
  body: string;
  expected: string[];
  written: string[];
  write: string;
  queries: number;
  end: string;
  shape?: "pair" | "object" | "nothing";
};

const pair = (aggregate?: postrider.Aggregate) => (aggregate ? [aggregate.type, aggregate.id] : null);

/** Returns an adapter that wraps the rows as some ORMs do, or forgets to return them. */
function reshaped(tx: postrider.Queryable, shape: string): postrider.Queryable {
  const wrap = (rows: unknown) => ({ pair: [rows, { rowCount: 1 }], object: { rows } })[shape];
  return { dialect, query: async (sql, values) => wrap(await tx.query(sql, values)) };
}

/** The fields of a request that are options of its call. */
function optionsOf({ at, aggregate, hooks, backoff, ...fields }: Request) {
  const own = ["op", "name", "payload", "payloads", "hex", "trace", "shape", "write", "queries", "end", "job"];
  if (fields.op !== "emit") own.push("id");
  return {
    ...Object.fromEntries(Object.entries(fields).filter(([name]) => !own.includes(name))),
    ...camelCased(hooks ?? {}),
    backoff: backoff && camelCased(backoff),
    at: at && new Date(at),
    aggregate: aggregate && { type: aggregate[0], id: aggregate[1] },
  };
}

async function perform(request: Request, given: postrider.Transaction, run: Execute): Promise<unknown> {
  const tx = request.shape ? reshaped(given as postrider.Queryable, request.shape) : given;
  const { op, name, payload, payloads, hex, id } = request;
  const options = optionsOf(request);
  injected = request.trace;
  switch (op) {
    case "emit":
      return client.emit(tx, name, hex === undefined ? payload : Buffer.from(hex, "hex"), options);
    case "emit_many":
      return client.emitMany(tx, name, payloads, options);
    case "enqueue":
      return client.enqueue(tx, name, payload, options);
    case "try_enqueue":
      return client.tryEnqueue(tx, name, payload, options);
    case "enqueue_many":
      return client.enqueueMany(tx, name, payloads, options);
    case "get_job": {
      const job = await client.getJob(tx, id);
      return job && { id: job.id, name: job.name, queue: job.queue, status: job.status, attempts: job.attempts,
        result: job.resultDropped ? null : job.result ?? null, error_code: job.errorCode ?? null,
        percent: job.percent ?? null, note: job.note ?? null,
        errors: job.errors.map((each) => [each.attempt, each.code, each.type, each.message, each.stack]) };
    }
    case "list_jobs": {
      const page = await client.listJobs(tx, request.filter);
      return { ids: page.jobs.map((job) => job.id), next: page.next ?? null };
    }
    case "wait_for_job":
      return client.waitForJob(tx, id, { timeoutMs: request.timeoutMs });
    case "cancel_job":
      return client.cancelJob(tx, id);
    case "reschedule_job":
      return client.rescheduleJob(tx, id, options);
    case "set_schedule":
      return client.setSchedule(tx, name, request.job, payload, options as unknown as postrider.ScheduleOptions);
    case "delete_schedule":
      return client.deleteSchedule(tx, name);
    case "run_jobs": {
      const worker = new postrider.Worker(names).job("app.tasks:value", value);
      return (await runJobs(worker, tx, { advanceMs: request.advanceMs })).map((run) => [run.name, run.attempt, run.outcome]);
    }
    case "beside": {
      const others = async () => {
        for (let count = 0; count < request.queries; count++) await run("INSERT INTO effects (name) VALUES ('a')");
        if (request.end === "rollback") throw new Error("out of stock");
      };
      const both = [others(), perform({ ...request, op: request.write }, tx, run)];
      await Promise.all(both).then(() => run("commit"), () => run("rollback"));
      return void (await Promise.allSettled(both));
    }
    case "emit_in_autocommit_mode":
      return client.emit(backend.pool!, "a");
    case "webhook": {
      const event = postrider.verifyWebhook(new Webhook(request.secret), request.headers!, Buffer.from(request.body));
      return [event.type, pair(event.aggregate), event.payload, await client.claim(tx, event, "hook")];
    }
    case "assert_events": {
      const write = async () => {
        for (const type of request.written) {
          await client.emit(tx, type, { is: type }, { aggregate: { type: "order", id: 1 }, headers: { a: "b" } });
        }
      };
      const events = await assertEvents(tx, request.expected, write, client);
      return events.map((event) => [event.payload, pair(event.aggregate), event.headers]);
    }
    default:
      return void (await run(op));
  }
}

function responseTo(error: unknown): object {
  if (error instanceof WebhookVerificationError) return { result: "forged" };
  const known = [
    [postrider.NoTransaction, "no_transaction"],
    [postrider.KeyReused, "key_reused"],
    [postrider.ContentConflict, "content_conflict"],
    [postrider.SchemaOutdated, "schema_outdated"],
    [postrider.JobFailed, "job_failed"],
    [postrider.WaitTimeout, "timeout"],
    [RangeError, "invalid"],
    [AssertionError, "assertion"],
  ] as const;
  return { error: known.find(([type]) => error instanceof type)?.[1] ?? String(error) };
}

if (mode === "requests") {
  const [tx, run] = await backend.connect();
  for await (const line of createInterface({ input: process.stdin })) {
    const response = perform(camelCased(JSON.parse(line) as object) as Request, tx, run);
    console.log(JSON.stringify(await response.then((result) => ({ result: result ?? null }), responseTo)));
  }
} else {
  // A second SQLite connection that waits for the lock would block the thread of the one that holds it.
  const concurrency = dialect === "sqlite" && driver === "query_function" ? 1 : 4;
  const limit = Number(process.env.ACTOR_QUEUE_LIMIT);
  const worker = new postrider.Worker({ ...names, concurrency, queueConcurrency: limit ? { default: limit } : undefined });
  if (process.env.ACTOR_EXITS) process.on("SIGTERM", () => process.exit(0)); // As `next start` does.
  const once = backend.wrap();
  const loseFirstResult: postrider.Handler<Order> = async (attempt) => {
    await once(attempt);
    if (attempt.payload.then === "again" && attempt.number === 1) throw new postrider.Retry("lost", { delayMs: 10 });
  };
  worker.job("effect", loseFirstResult).message("*", loseFirstResult).job("app.tasks:value", value);
  const schema = z.object({ name: z.string(), steps: z.array(z.string()).optional() });
  worker.job(postrider.defineJob("typed", { schema }), once).message(postrider.defineEvent("typed", { schema }), once);
  if (backend.pool) worker.saga("idle", backend.pool as pg.Pool, () => {});
  worker.job(postrider.defineJob<Value>("compute"), ({ payload }) => {
    appendFileSync(payload.log!, `${payload.name}\n`);
    do Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60);
    while (!existsSync(payload.gate!));
  });
  worker.job<{ text: string; retry?: boolean }>("broken", ({ payload }) => {
    const error = new Error("the export failed", { cause: new RangeError(payload.text) });
    if (payload.text === "odd") Object.assign(error, { stack: 7 }); // Some libraries store a list of frames.
    throw payload.retry ? new postrider.Retry(error) : error;
  });
  const newName = process.env.ACTOR_NEW_NAME;
  const cron = process.env.ACTOR_CRON;
  if (cron) {
    worker.schedule("tick", "app.tasks:value", { result: "tick" }, { cron, timeZone: "Europe/Berlin", queue: "ticks" });
    worker.job(postrider.defineJob<object>("mail", { queue: "mail", maxAttempts: 1 }), () => undefined);
  }
  for (const kind of ["action", "undo", "question"] as const) worker.job(kind, backend.wrap(kind));
  const { ACTOR_BROKER: broker = "", ACTOR_QUEUE: queue = "" } = process.env;
  if (mode === "work") await worker.work({ store, relay: "ACTOR_RELAY" in process.env });
  else await worker.receive({ store, broker, queue, consumer: newName ?? "billing", renamedFrom: newName && "billing" });
}
process.exit(0);
