/** Tests how_to.mts without the program. */

import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";
import Database from "better-sqlite3";
import { emit, enqueue, Fail, getJob } from "postrider";
import { createTables, makeAttempt, runHandler, runJobs } from "postrider/testing";
import * as app from "./how_to.mjs";
import { sendMail, worker } from "./how_to.mjs";

const DAY_MS = 86_400_000;

// [handler]
test("a mail is sent", async () => {
  const attempt = makeAttempt(sendMail, { to: "ada@example.org" });
  assert.deepEqual(await runHandler(worker, attempt), { sentTo: "ada@example.org" });
});
// [handler]

test("a bad address is not retried", async () => {
  await assert.rejects(runHandler(worker, makeAttempt(sendMail, { to: "ada" })), Fail);
});

// [run-jobs]
test("a mail is given up after eight attempts", async () => {
  const db = new Database(":memory:");
  await createTables(db);
  db.exec("BEGIN");
  const jobId = enqueue(db, sendMail, { to: "ada@down.example" });

  assert.deepEqual((await runJobs(worker, db)).map((run) => run.outcome), ["retry"]);
  assert.equal((await runJobs(worker, db, { advanceMs: 3_600_000 })).length, 7);
  assert.equal(getJob(db, jobId)?.status, "failed");
});
// [run-jobs]

let db: Database.Database;
beforeEach(async () => {
  await createTables((db = new Database(":memory:")));
  db.exec("BEGIN");
  app.sent.length = app.copied.length = 0;
});

test("an export stops when asked, and resumes at its checkpoint", async () => {
  const stopped = makeAttempt(app.exportItems, [7, 8, 9], { signal: AbortSignal.abort() });
  await assert.rejects(runHandler(worker, stopped), { name: "AbortError" });
  await runHandler(worker, makeAttempt(app.exportItems, [7, 8, 9], { checkpoint: stopped.updates[0].checkpoint }));
  assert.deepEqual(app.copied, [7, 8, 9]);
});

test("a reminder is postponed or dropped", async () => {
  const [, postponed, dropped] = await Promise.all(["a@b", "c@d", "e@f"].map((to) => app.remindTomorrow(db, to)));
  assert.ok((await app.postponeReminder(db, postponed)) && (await app.dropReminder(db, dropped)));
  await runJobs(worker, db, { advanceMs: 6 * DAY_MS });
  assert.deepEqual(app.sent, ["a@b"]);
  await runJobs(worker, db, { advanceMs: DAY_MS });
  assert.deepEqual(app.sent, ["a@b", "c@d"]);
});

test("only the latest cart is exported, and a second export is skipped", async () => {
  for (const item of [1, 2, 3]) await app.cartChanged(db, 17, [item]);
  assert.match(await app.requestExport(db, 1, [4]), /has started/);
  assert.match(await app.requestExport(db, 1, [5]), /already/);
  await runJobs(worker, db, { advanceMs: 5000 });
  assert.deepEqual(app.copied.sort(), [3, 4]);
});

test("an event starts each of its subscribers", async () => {
  for (const type of ["order.placed", "order.paid"]) emit(db, type, { email: "a@b" });
  await runJobs(worker, db);
  assert.deepEqual([app.sent, app.indexed.sort()], [["a@b"], ["order.paid", "order.placed"]]);
});

test("a code has an expiry", async () => {
  await app.requestCode(db, 17);
  const expiring = db.prepare("SELECT job FROM outbox_deliveries WHERE expires_at > available_at").raw();
  assert.deepEqual(expiring.all(), [["send_code"]]);
});

test("a subscription is a schedule", async () => {
  const schedules = db.prepare("SELECT name, job, payload FROM outbox_job_schedules").raw();
  await app.subscribe(db, 17, "a@b", "Europe/London");
  assert.deepEqual(schedules.all(), [["digest:17", "mail:send", '{"to":"a@b"}']]);
  await app.unsubscribe(db, 17);
  assert.deepEqual(schedules.all(), []);
});

test("a log line names its job", async () => {
  const attempt = makeAttempt("report", {}, { headers: { "postrider-slot": "today" } });
  await runHandler(worker, attempt);
  assert.deepEqual(app.logged,
    [{ job: "report", jobId: attempt.jobId, queue: "default", attempt: 1, message: "Writing the report for today." }]);
});
