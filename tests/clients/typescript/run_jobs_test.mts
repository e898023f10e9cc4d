/** `runJobs`, `createTables` and batches on each database, without the program. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, afterEach, beforeEach, test } from "node:test";
import { type Attempt, Client, Fail, type JobOptions, Retry, Snooze, withStore, Worker } from "postrider";
import { createTables, runJobs, type RunJobsOptions } from "postrider/testing";
import { client, connect, dialect, empty, names } from "./database.mjs";

process.env.POSTRIDER = "/missing/postrider";
const HOUR = 3_600_000;
const connection = await connect();
const { db, column } = connection;
const makeWorker = () => new Worker({ ...names, logger: { warn() {}, error() {} } });
const enqueue = (name: string, payload?: unknown, options?: JobOptions) => client.enqueue(db, name, payload, options);
const outcomes = async (worker: Worker, options?: RunJobsOptions) =>
  (await runJobs(worker, db, options)).map((run) => `${run.name} ${run.attempt} ${run.outcome}`);
const insert = (name: string) => column(`INSERT INTO effects (name) VALUES ('${name}')`);

await empty(connection);
beforeEach(() => column("BEGIN"));
afterEach(() => column("ROLLBACK").catch(() => undefined));
after(() => connection.close());

test("jobs run by priority and time, and a retry holds back the later jobs of its serial key", async () => {
  await enqueue("flaky", {}, { serialKey: "s", retryDelaysMs: [HOUR, HOUR] });
  await enqueue("behind", {}, { serialKey: "s", priority: -9 });
  await enqueue("later", {}, { delayMs: 1.5 * HOUR });
  await enqueue("urgent", {}, { priority: -1 });
  const worker = makeWorker().job("flaky", (job) => (job.isLast ? undefined : new Retry("busy")));
  for (const name of ["behind", "later", "urgent"]) worker.job(name, () => undefined);
  assert.deepEqual(await outcomes(worker), ["urgent 1 done", "flaky 1 retry"]);
  assert.deepEqual(await outcomes(worker, { advanceMs: 0.5 * HOUR }), []);
  assert.deepEqual(await outcomes(worker, { advanceMs: 1.5 * HOUR }),
    ["flaky 2 retry", "later 1 done", "flaky 3 done", "behind 1 done"]);
});

test("a request chooses its store", async () => {
  await withStore({ name: "acme", ...names }, () => new Client().enqueue(db, "chosen"));
  assert.deepEqual(await column("SELECT job FROM @outbox_deliveries"), ["chosen"]);
  await assert.rejects(withStore({ name: "birch", prefix: "missing_" }, async () => new Client().enqueue(db, "lost")));
  assert.throws(() => withStore({ name: "cedar", schema: 'a"b' }, () => undefined), RangeError);
});

const verdicts = JSON.parse(readFileSync(`${process.env.TABLES}/verdicts.json`, "utf8"));
for (const { name, job, end, verdict } of verdicts.rows) {
  test(`the verdict is the worker's: ${name}`, async () => {
    const id = await enqueue("a", {}, { retryDelaysMs: job.retry_delays_ms });
    await column(`UPDATE @outbox_deliveries SET attempts = ${job.attempts}, snoozes = ${job.snoozes}`);
    const { code, detail, delay_ms: delayMs } = end;
    const ends: Record<string, unknown> =
      { retry: new Retry(code, { detail, delayMs }), fail: new Fail(code, { detail }), snooze: new Snooze(delayMs) };
    const began = Date.now();
    await runJobs(makeWorker().job("a", async () => {
      if (job.cancel_requested) await client.cancelJob(db, id);
      return ends[end.outcome];
    }), db, { maxRuns: 1 });
    const { status, attempts, errorCode = "", errorDetail = "", runAt } = (await client.getJob(db, id))!;
    const snoozes = Number(await column("SELECT snoozes FROM @outbox_deliveries"));
    const endedAt = runAt.getTime() - verdict.due_in_ms;
    const dueIn = endedAt >= began - 2 && endedAt <= Date.now() + 2 ? verdict.due_in_ms : runAt.getTime() - began;
    assert.deepEqual({ status, attempts, snoozes, code: errorCode, detail: errorDetail,
      due_in_ms: status === "pending" ? dueIn : null }, verdict);
  });
}

test("snoozes, checkpoints, results and failures are recorded as a worker records them", async () => {
  const worker = makeWorker()
    .job("paged", async (job) => {
      if (job.checkpoint) return { from: job.checkpoint };
      await job.update({ checkpoint: "é2" });
      throw new Snooze(HOUR);
    })
    .job("refused", () => new Fail("No such user"))
    .job("broken", () => JSON.parse("c4n4ry"))
    .job("large", () => "x".repeat(256 * 1024));
  const ids = [];
  for (const name of ["paged", "refused", "broken", "large"]) {
    ids.push(await enqueue(name, {}, { maxAttempts: 2 }));
  }
  await runJobs(worker, db, { advanceMs: HOUR });
  const jobs = await Promise.all(ids.map((id) => client.getJob(db, id)));
  assert.deepEqual(jobs.map((job) => [job?.status, job?.attempts, job?.errorCode, job?.errorDetail,
    job?.resultDropped || job?.result]), [
    ["completed", 0, undefined, undefined, { from: "é2" }],
    ["failed", 1, "handler_error", "No such user", undefined],
    ["failed", 2, "exception", "SyntaxError", undefined],
    ["completed", 0, "result_too_large", undefined, true]]);
});

test("handlers can neither commit nor break the test's transaction, and a failed inbox leaves nothing", async () => {
  const unused = () => assert.fail("The handler must not begin a transaction of its own.");
  const worker = makeWorker()
    .job("inbox", client.inbox(unused, async (job: Attempt<string>) => {
      await insert(job.payload);
      if (job.payload === "undone") await column("SELECT 1 FROM missing");
    }))
    .job("committing", () => column("BEGIN").then(() => insert("committed")).then(() => column("COMMIT")))
    .job("failing", () => column("SELECT 1 FROM missing"));
  await client.enqueueMany(db, "inbox", ["kept", "undone"], { maxAttempts: 1 });
  for (const name of ["failing", "committing"]) await enqueue(name, {}, { maxAttempts: 1 });
  assert.deepEqual(await outcomes(worker), ["inbox 1 done", "inbox 1 retry", "failing 1 retry", "committing 1 done"]);
  assert.deepEqual(await column("SELECT name FROM effects ORDER BY id"), ["kept", "committed"]);
  await column("ROLLBACK");
  assert.deepEqual(await column("SELECT name FROM effects"), []);
});

test("a misspelt name, an endless chain and, if asked, a handler's error fail the test", async () => {
  const worker = makeWorker().job("again", () => enqueue("again", {}, { queue: "a" })).job("bad", () => new Fail("no"));
  for (const name of ["again", "bad", "misspelt"]) await enqueue(name, {}, { queue: name[0] });
  await assert.rejects(runJobs(worker, db, { queues: ["a"], maxRuns: 3 }), /still due after 3 attempts/);
  await assert.rejects(runJobs(worker, db, { queues: ["b"], throwErrors: true }), Fail);
  await assert.rejects(runJobs(worker, db), /The job misspelt has no handler/);
});

test("a batch of several statements keeps its order, and leaves nothing if one of them fails", async () => {
  const payloads = Array.from({ length: 30 }, (_, at) => `${at}é`.padEnd(100_000, "\\"));
  const ids = await client.enqueueMany(db, "a", payloads);
  assert.deepEqual(await column("SELECT id FROM @outbox_deliveries ORDER BY event_seq"), ids);
  assert.equal((await client.getJob(db, ids[29]))?.payload, payloads[29]);
  if (dialect === "postgres") return; // It needs only one statement.
  await column("ROLLBACK");
  const rename = (from: string, to: string) => column(`ALTER TABLE @${from} RENAME TO @${to}`);
  await rename("outbox_deliveries", "absent");
  try {
    await column("BEGIN");
    await assert.rejects(async () => client.enqueueMany(db, "a", payloads), /postrider migrate/);
    assert.deepEqual(await column("SELECT id FROM @outbox_events"), []);
  } finally {
    await column("ROLLBACK");
    await rename("absent", "outbox_deliveries");
  }
});

test("each job of a batch can have its own options, and a delay that has passed means now", async () => {
  const held = await enqueue("a", {}, { uniqueKey: "held" });
  const options: JobOptions[] = [{ delayMs: -HOUR }, { delayMs: -HOUR }, { uniqueKey: "held" }, { uniqueKey: "k" },
    { uniqueKey: "k" }, { delayMs: HOUR, queue: "slow" }, { priority: -1, headers: { a: "b" }, maxAttempts: 1 }];
  const ids = await client.enqueueMany(db, "a", [...options.keys()], (index) => options[index]);
  assert.deepEqual([ids[2], ids[4], new Set(ids).size], [held, ids[3], 6]);
  const worker = makeWorker().job("a", (job) => [job.payload, job.queue, job.headers.a, job.isLast].join());
  const results = async (advanceMs: number) => (await runJobs(worker, db, { advanceMs })).map((run) => run.result);
  assert.deepEqual((await results(0)).toString(),
    "6,default,b,true,[object Object],default,,false,0,default,,false,1,default,,false,3,default,,false");
  assert.deepEqual(await results(HOUR), ["5,slow,,false"]);
  await assert.rejects(async () => client.enqueueMany(db, "b", [0, 101], (priority) => ({ priority })), RangeError);
  if (dialect === "sqlite") {
    await column(`CREATE TRIGGER refuse BEFORE INSERT ON outbox_deliveries WHEN new.priority = 2
      BEGIN SELECT raise(ABORT, 'refused'); END`);
    await assert.rejects(async () => client.enqueueMany(db, "b", [0, 1, 2], (priority) => ({ priority })), /refused/);
  }
  assert.deepEqual(await column("SELECT id FROM @outbox_events WHERE type = 'b'"), []);
});

test("a tenant's search path cannot send work where no worker looks", { skip: dialect !== "postgres" }, async () => {
  const [plain, shared] = [new Client({ prefix: "t_" }), new Client({ schema: "public", prefix: "t_" })];
  await createTables(db, shared);
  await column("CREATE SCHEMA acme");
  await column("SET LOCAL search_path = acme, public");
  await plain.enqueue(db, "a");
  await createTables(db, new Client({ schema: "acme", prefix: "t_" }));
  for (const write of [() => plain.emit(db, "a"), () => plain.emit(db, "a", {}, { idempotencyKey: "k" }),
    () => plain.emitMany(db, "a", [1]), () => plain.enqueue(db, "a"), () => plain.enqueueMany(db, "a", [1]),
    () => plain.enqueueMany(db, "a", [1], () => ({})), () => plain.startSaga(db, "a", 1),
    () => plain.setSchedule(db, "a", "a", {}, { cron: "@daily" })]) {
    await column("SAVEPOINT write");
    await assert.rejects(async () => write(), /Name the worker's schema/);
    await column("ROLLBACK TO write");
  }
  await shared.enqueue(db, "a");
  assert.deepEqual(await column("SELECT count(*) FROM public.t_outbox_deliveries"), ["2"]);
});

test("createTables applies each step once, and accepts later steps that allow its version", async () => {
  const other = { schema: names.schema, prefix: "other_" };
  const create = () => createTables(db, new Client(other));
  const records = `${other.schema ? `${other.schema}.` : ""}other_postrider_schema`;
  await create();
  if (dialect === "mysql") { // This is what an interruption before the record of each step leaves.
    await column(`DELETE FROM ${records}`);
    await create();
  }
  await column(`INSERT INTO ${records} (number, name)
    VALUES (997, 'a >=0.4.0'), (998, 'b >=9.10.0'), (999, 'c >=9.9.0')`);
  await assert.rejects(create, /needs at least Postrider 9\.10\.0/);
  await column(`DELETE FROM ${records} WHERE number > 997`);
  await create();
  if (dialect === "mysql") await column("BEGIN");
  await new Client(other).enqueueMany(db, "a", [1]);
  assert.equal((await runJobs(new Worker(other).job("a", (job) => job.payload), db))[0].result, 1);
});
