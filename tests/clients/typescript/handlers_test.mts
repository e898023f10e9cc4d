/** Typed jobs, options and middleware. Nothing here needs the program or a server. */

import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import * as api from "@opentelemetry/api";
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from "@opentelemetry/sdk-trace-node";
import Sqlite from "better-sqlite3";
import {
  type Attempt, Client, defineJob, emit, emitMany, enqueue, enqueueMany, Fail, getJob, inbox, InvalidPayload,
  logContext, logFields, openTelemetry, Retry, setSchedule, Snooze, tryEnqueue, Worker,
} from "postrider";
import { createTables, makeAttempt, runHandler, runJobs } from "postrider/testing";
import { z } from "zod";

const mail = defineJob("mail:send", {
  schema: z.object({ to: z.email(), copies: z.number().default(1), on: z.iso.date().transform((day) => new Date(day)) }),
  queue: "mail",
  retryDelaysMs: [5000],
});
const resize = defineJob<{ width: number }>("resize");
const tick = defineJob("tick");
const ADA = { to: "ada@example.com", on: "2031-02-03" };
const logger = { warn() {}, error() {} };

async function database(): Promise<Sqlite.Database> {
  const db = new Sqlite(":memory:");
  await createTables(db);
  return db.exec("BEGIN");
}

/** It never runs. The compiler fails unless each marked line has an error. */
export function mistakes(db: Sqlite.Database, worker: Worker): string {
  // @ts-expect-error a misspelt field
  enqueue(db, resize, { widht: 1 });
  // @ts-expect-error a further field
  enqueue(db, resize, { width: 1, height: 2 });
  // @ts-expect-error no payload
  enqueue(db, resize);
  // @ts-expect-error the schema's output instead of its input
  tryEnqueue(db, mail, { to: "a", on: new Date() });
  // @ts-expect-error a wrong type in a batch
  enqueueMany(db, resize, [{ width: 1 }, { width: "2" }]);
  // @ts-expect-error a misspelt option
  enqueue(db, resize, { width: 1 }, { timeout: 5 });
  // @ts-expect-error a schedule with the payload of another job
  setSchedule(db, "a", resize, ADA, { cron: "@daily" });
  // @ts-expect-error the handler of another job
  worker.job(mail, (job: Attempt<{ width: number }>) => job.payload.width);
  // @ts-expect-error a misspelt field under inbox
  worker.job(resize, inbox(db, (job) => job.payload.widht));
  // @ts-expect-error a schedule without the job's payload
  worker.job(resize, () => undefined, { cron: "@daily" });
  worker.job(tick, () => undefined, { cron: "@daily" });
  // @ts-expect-error a made-up attempt with a wrong payload
  makeAttempt(resize, {});
  worker.job(resize, inbox(db, (job, tx) => tx.prepare("SELECT ?").get(job.payload.width.toFixed())));
  return enqueue(db, tick);
}

test("a definition gives its defaults to the job, and its schema's output to the handler", async () => {
  const db = await database();
  const [first, second] = [enqueue(db, mail, ADA), enqueue(db, mail, ADA, { queue: "slow", backoff: { jitter: 0 },
    maxAttempts: 6 })];
  assert.deepEqual(db.prepare("SELECT queue, retry_delays FROM outbox_deliveries ORDER BY id").raw().all(),
    [["mail", "[5000]"], ["slow", "[1000,2000,4000,8000,16000]"]]);
  const worker = new Worker().job(mail, ({ payload }) => [payload.copies, payload.on.getUTCFullYear()]);
  await runJobs(worker, db, { queues: ["mail"] });
  assert.deepEqual([getJob(db, first)?.result, getJob(db, second)?.status], [[1, 2031], "pending"]);
});

test("a payload that does not fit is refused, or becomes a dead letter that says why without quoting it", async () => {
  const db = await database();
  assert.throws(() => enqueueMany(db, mail, [ADA, { ...ADA, to: "c4n4ry" }]), InvalidPayload);
  const id = enqueue(db, "mail:send", { ...ADA, copies: "c4n4ry" });
  assert.equal((await runJobs(new Worker({ logger }).job(mail, () => assert.fail()), db)).length, 1);
  const { status, errorCode, errorDetail } = getJob(db, id)!;
  assert.deepEqual([status, errorCode, errorDetail],
    ["failed", "invalid_payload", "payload.copies is invalid: invalid_type, expected number"]);
});

test("a wrong option is refused before anything is written", async () => {
  const db = await database();
  const job = (options: object) => () => enqueue(db, "a", {}, options);
  const schedule = (options: object) => () => setSchedule(db, "a", "a", {}, { cron: "@daily", ...options });
  const calls: [() => unknown, RegExp][] = [
    [job({ delay: 5 }), /Use delayMs/], [job({ attempts: 3 }), /Use maxAttempts/], [job({ unique_key: "k" }), /uniqueKey/],
    [job({ priorty: 1 }), /Use priority/], [job({ queeu: "a" }), /Use queue/],
    [job({ timeoutMs: "5s" }), /timeoutMs must be a number/], [job({ replace: true }), /needs a uniqueKey/],
    [job({ backoff: { type: "fixed" } }), /type is not an option/], [job({ serialLimit: 2 }), /needs a serialKey/],
    [() => enqueue(db, tick, undefined, { colour: 1 } as object), /colour is not an option/],
    [() => enqueue(db, "a", () => 1), /cannot be written as JSON/],
    [() => emit(db, "a", {}, { agregate: {} } as object), /Use aggregate/],
    [() => emitMany(db, "a", [1, new Set([1])]), /A Map or a Set/],
    [() => enqueueMany(db, "a", [1], { uniqueKey: "k" } as object), /one by one/],
    [() => enqueueMany(db, "a", new Array(100_001)), /Split the batch/],
    [() => defineJob("a b"), /A job's name/], [() => getJob(db, "17"), /must be a UUID/],
    [() => new Worker({ concurency: 1 } as object), /Use concurrency/],
    [() => new Client({ shema: "a" } as object), /Use schema/],
    [() => new Worker().job("a", "handler" as never), /must be a function/],
    [schedule({ cron: "0 24 * * *" }), /hour "24"/], [schedule({ cron: "0 0 30 2 *" }), /No date matches/],
    [schedule({ cron: "* * * * * *" }), /five fields/], [schedule({ timeZone: "europe/berlin" }), /is unknown/],
    [schedule({ timezone: "UTC" }), /Use timeZone/], [schedule({ delayMs: 1 }), /delayMs is not an option/],
  ];
  for (const [call, message] of calls) assert.throws(call, message);
  await assert.rejects(new Worker().work({ queue: "mail" } as object), /Use queues/);
  assert.equal(db.prepare("SELECT count(*) FROM outbox_events").pluck().get(), 0);
  schedule({ cron: "*/15 9-17 1,15 JAN-jun FRI-SUN", timeZone: "Asia/Kolkata" })();
});

test("a call that has always accepted further fields warns of them", async () => {
  const db = await database();
  await nextTurn();
  const warning = once(process, "warning");
  assert.ok(getJob(db, enqueue(db, "a", {}, { tenant: "c4n4ry" } as object)));
  assert.match(String(await warning), /tenant is not an option/);
});

test("a made-up attempt records its updates, and can be cancelled", async () => {
  const stop = new AbortController();
  const worker = new Worker().job(resize, async (job) => {
    const before = await job.update({ percent: 50, checkpoint: `${job.checkpoint}b` });
    stop.abort();
    return [job.number, job.payload.width, before, await job.update(), job.signal.aborted];
  });
  const attempt = makeAttempt(resize, { width: 3 }, { number: 2, checkpoint: "a", signal: stop.signal });
  assert.deepEqual(await runHandler(worker, attempt), [2, 3, true, false, true]);
  assert.deepEqual(attempt.updates, [{ percent: 50, checkpoint: "ab" }]);
});

test("middleware nests in order, and cannot turn a failure into a success", async () => {
  const seen: string[] = [];
  const worker = new Worker().job("good", () => "value").job("bad", () => Promise.reject(new RangeError("boom")));
  worker.use(async (_, next) => void seen.push("outer", String(await next().catch(() => "caught"))));
  worker.use((_, next) => void (seen.push("inner"), next()));
  assert.equal(await runHandler(worker, makeAttempt("good")), "value");
  assert.deepEqual(seen, ["inner", "outer", "value"]);
  await assert.rejects(runHandler(worker, makeAttempt("bad")), /boom/);
  await assert.rejects(runHandler(worker.use(() => undefined), makeAttempt("good")), /without calling `next`/);
  const snoozing = new Worker().job("good", () => assert.fail()).use(() => new Snooze(5));
  await assert.rejects(runHandler(snoozing, makeAttempt("good")), Snooze);
});

test("the error hook gets each failure once, in the logging context, and cannot change the outcome", async () => {
  const reported: unknown[] = [];
  const ends = { error: new TypeError(), fail: new Fail("no"), retry: new Retry("later"), snooze: new Snooze(1) };
  const worker = new Worker({ logger }).use(logContext).onError(() => assert.fail("a broken hook"));
  worker.onError(() => reported.push(`${logFields().job} ${logFields().attempt}`));
  for (const [name, end] of Object.entries(ends)) {
    worker.job(name, () => (end instanceof Fail ? end : Promise.reject(end)));
    for (const number of [1, 2]) {
      await assert.rejects(runHandler(worker, makeAttempt(name, {}, { number, isLast: number === 2 })), end);
    }
  }
  assert.deepEqual([reported, logFields()], [["error 1", "error 2", "fail 1", "fail 2", "retry 2"], {}]);
});

test("a job's span continues the trace of the code that has enqueued it", async () => {
  const exporter = new InMemorySpanExporter();
  new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
  const db = await database();
  const worker = new Worker({ logger });
  const client = new Client({ inject: (headers) => api.propagation.inject(api.context.active(), headers) });
  worker.use(openTelemetry(api));
  worker.job("first", () => client.enqueue(db, "second")).job("second", () => Promise.reject(new TypeError("c4n4ry")));
  api.trace.getTracer("test").startActiveSpan("request", (span) => (client.enqueue(db, "first"), span.end()));
  await runJobs(worker, db);
  const [request, first, second] = exporter.getFinishedSpans();
  assert.deepEqual([first, second].map((span) => [span.name, span.parentSpanContext?.spanId, span.status.code]), [
    ["process first", request.spanContext().spanId, api.SpanStatusCode.UNSET],
    ["process second", first.spanContext().spanId, api.SpanStatusCode.ERROR]]);
  assert.deepEqual([second.attributes["error.type"], second.events], ["TypeError", []]);
  assert.equal(second.attributes["messaging.operation.name"], "process");
});

test("better-sqlite3 compiles a repeated statement once", async (context) => {
  const db = await database();
  enqueue(db, resize, { width: 1 });
  const prepare = context.mock.method(db, "prepare");
  enqueue(db, resize, { width: 2 });
  assert.equal(prepare.mock.callCount(), 0);
  assert.equal(db.prepare("SELECT count(*) FROM outbox_deliveries").pluck().get(), 2);
});

test("a connection whose commits a power failure can undo gets one warning", async (context) => {
  const warn = context.mock.method(process, "emitWarning", () => undefined);
  const durable = await database();
  enqueue(durable, tick);
  assert.equal(warn.mock.callCount(), 0);
  const db = new Sqlite(durable.exec("COMMIT").serialize()).exec("PRAGMA synchronous = NORMAL; BEGIN");
  enqueue(db, tick);
  enqueue(db, tick);
  assert.deepEqual(warn.mock.calls.map((call) => call.arguments[1]), [{ code: "POSTRIDER_SQLITE_NOT_DURABLE" }]);
});
