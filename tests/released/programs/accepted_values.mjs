/** Values that the TypeScript client of 0.2.0 accepted, and what arrived. That client passes this file too. */

import assert from "node:assert/strict";
import { test } from "node:test";
import Sqlite from "better-sqlite3";
import { defineJob, enqueue, getJob, getSaga, startSaga, Worker } from "postrider";
import { createTables, runJobs } from "postrider/testing";
import { z } from "zod";

const db = new Sqlite(":memory:");
await createTables(db);
db.exec("BEGIN");

const [at, User] = [new Date(5), z.object({ id: z.number() })];
const Admin = User.extend({ level: z.number() });

const TYPED = {
  "a row with more fields": [z.array(User), [{ id: 7, name: "a", since: at, tags: new Set([1]) }], [{ id: 7 }]],
  "a field that no member of a union has": [z.union([User, Admin]), { id: 7, name: "a" }, { id: 7 }],
  "a field of a member that does not fit": [
    z.union([User.extend({ kind: z.literal("user") }), Admin.extend({ kind: z.literal("admin") })]),
    { kind: "user", id: 7, level: 1 }, { kind: "user", id: 7 }],
  "a date without a type": [z.record(z.string(), z.unknown()), { at }, { at: at.toJSON() }],
  "a date for a string or a date": [z.union([z.string(), z.date()]), at, at.toJSON()],
  "an object with toJSON": [z.any(), [{ toJSON: () => "5.10" }], ["5.10"]],
  "null for no payload": [z.object({}), null, {}],
};

const UNTYPED = {
  "a method and a symbol": [{ id: 7, save() {}, kind: Symbol("a"), hooks: [() => 1] }, { id: 7, hooks: [null] }],
  "an error with fields": [{ error: Object.assign(new Error("a"), { code: 7 }) }, { error: { code: 7 } }],
  "a typed array": [{ vector: new Float32Array([0.5]) }, { vector: { 0: 0.5 } }],
};

for (const [name, [schema, sent, arrives]] of Object.entries(TYPED)) {
  test(name, async () => {
    const [job, seen] = [defineJob("a", { schema }), []];
    enqueue(db, job, sent);
    await runJobs(new Worker().job(job, ({ payload }) => seen.push(payload)), db);
    assert.deepEqual(seen, [arrives]);
  });
}

for (const [name, [sent, arrives]] of Object.entries(UNTYPED)) {
  test(name, async () => {
    const worker = new Worker().job("a", ({ payload }) => [payload, sent]);
    worker.saga("b", db, async (saga, input) => [input, await saga.step("c", () => sent), sent]);
    const id = enqueue(db, "a", sent);
    startSaga(db, "b", name, sent);
    await runJobs(worker, db);
    assert.deepEqual([...getJob(db, id).result, ...getSaga(db, "b", name).result], Array(5).fill(arrives));
  });
}
