/** Values and typed events, on a database in memory and without the program. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { gunzipSync, gzipSync } from "node:zlib";
import Sqlite from "better-sqlite3";
import {
  defineEvent, defineJob, emit, emitMany, enqueue, Event, type EventType, getJob, inbox, InvalidPayload, type Job,
  jsonCodec, ResultNotStored, Retry, startSaga, Worker,
} from "postrider";
import { assertEvents, createTables, makeAttempt, makeMessage, runHandler, runJobs } from "postrider/testing";
import { z } from "zod";
import { z as z3 } from "zod/v3";

const table = JSON.parse(readFileSync(`${process.env.TABLES}/values.json`, "utf8"));
const rowsOf = (part: string) => table[part].filter(({ only }: { only?: string[] }) => only?.includes("typescript") ?? true);
const logger = { warn() {}, error() {} };
const db = new Sqlite(":memory:");
await createTables(db);
db.exec("BEGIN");
const last = (column: string, from = "outbox_events") =>
  db.prepare(`SELECT ${column} FROM ${from} ORDER BY rowid DESC LIMIT 1`).pluck().get() as string;
const arrival = (job: Job<never, unknown> | string, payload: unknown) =>
  runHandler(new Worker().job(job as string, (attempt) => [attempt.payload]), makeAttempt(job as string, payload))
    .then((got) => (got as unknown[])[0]);
const refusal = (path: string) => (error: unknown) => error instanceof InvalidPayload && error.message.startsWith(path);

const NOTATION: Record<string, (argument: never) => unknown> = {
  $integer: BigInt, $float: Number, $undefined: () => undefined, $promise: () => Promise.resolve(),
  $function: () => () => 1, $opaque: () => /a/, $time: (text: string) => new Date(text),
  $cut: (text: string) => `${text}\ud83d`, $cut_key: (text: string) => ({ [`${text}\ud83d`]: 1 }),
  $set: (items: unknown[]) => new Set(items), $entries: (entries: [unknown, unknown][]) => new Map(entries),
  $cycle: () => ((list: unknown[]) => (list.push(list), list))([]),
};

function build(given: unknown): unknown {
  if (typeof given !== "object" || given === null) return given;
  if (Array.isArray(given)) return given.map(build);
  if ("$record" in given && "fields" in given) return build(given.fields);
  const [[name, argument] = []] = Object.entries(given);
  if (name?.startsWith("$")) return NOTATION[name](argument as never);
  return Object.fromEntries(Object.entries(given).map(([key, value]) => [key, build(value)]));
}

const FullRefund = z.object({ order: z.int() });
const SCHEMAS: Record<string, z.ZodType> = {
  FullRefund,
  Refund: z.union([FullRefund, FullRefund.extend({ amount: z.string() })]),
  Meeting: z.object({ at: z.date() }),
  Patch: z.object({ name: z.string().nullish(), email: z.string().nullish() }),
  Price: z.object({ cents: z.int().transform((euros) => euros * 100) }),
  Note: z.object({ extra: z.any() }),
  Ticket: z.object({ id: z.bigint() }),
};
const jobOf = (schema: z.ZodType) => defineJob("a", { schema });
const expected = (row: { json?: string; instant?: object }) => row.json?.replace("\\u2028", "\u2028") ?? JSON.stringify(row.instant);

for (const [key, row] of rowsOf("untyped").entries()) {
  test(`without a type: ${row.name}`, async () => {
    const value = build(row.send);
    const id = enqueue(db, "result", {}, { queue: "results" });
    await runJobs(new Worker({ logger }).job("result", () => value), db, { queues: ["results"] });
    if (row.refused !== undefined) {
      assert.throws(() => enqueue(db, "a", value), refusal(`payload${row.refused}`));
      assert.throws(() => emit(db, "a", value), refusal(`payload${row.refused}`));
      assert.throws(() => startSaga(db, "a", key, value), refusal(`value${row.refused}`));
      return assert.throws(() => getJob(db, id)?.result, ResultNotStored);
    }
    enqueue(db, "a", value);
    const payload = last("payload");
    startSaga(db, "a", key, value);
    const result = db.prepare("SELECT result FROM outbox_job_results WHERE delivery_id = ?").pluck().get(id);
    const input = db.prepare("SELECT saga_data FROM saga_instances WHERE saga_key = ?").pluck().get(String(key));
    assert.deepEqual([payload, result, input], [expected(row), expected(row), row.in_saga ?? expected(row)]);
    const form = row.instant || /\$undefined/.test(JSON.stringify(row.send)) ? JSON.parse(expected(row)) : value;
    assert.deepEqual([await arrival("a", value), getJob(db, id)?.result], [form, form]);
  });
}

for (const row of rowsOf("typed")) {
  test(`with a type: ${row.name}`, async () => {
    const [job, value] = [jobOf(SCHEMAS[row.type]), build(row.send)];
    const write = () => enqueue(db, job, value);
    if (row.refused !== undefined) return assert.throws(write, refusal(`payload${row.refused}`));
    write();
    assert.deepEqual([last("payload"), await arrival(job, value)], [expected(row), build(row.arrives ?? row.send)]);
  });
}

for (const row of rowsOf("stored")) {
  test(`stored: ${row.name}`, async () => {
    const type = defineEvent("a", { schema: SCHEMAS[row.type] ?? z.unknown() });
    assert.deepEqual(await type.decode(new Event("1", "a", row.json, {})), build(row.arrives));
  });
}

test("a result that was not stored is told apart from no result", () => {
  for (const { status, code, result, dropped } of table.results) {
    const id = enqueue(db, "a");
    db.prepare(`UPDATE outbox_deliveries SET status = ?, failure_code = ?, finished_at = available_at WHERE id = ?`)
      .run(status, code, id);
    if (result) db.prepare("INSERT INTO outbox_job_results (delivery_id, result) VALUES (?, ?)").run(id, result);
    const job = getJob(db, id)!;
    assert.equal({ ...job }.resultDropped, dropped);
    if (dropped) assert.throws(() => job.result, ResultNotStored);
    else assert.deepEqual(job.result, result ? JSON.parse(result) : undefined);
  }
});

test("a job whose earlier attempt has committed under inbox says that its result is lost", async () => {
  const once = inbox(db, () => "the result");
  const worker = new Worker({ logger }).job("lost", async (job) => {
    const result = await once(job);
    return job.number === 1 ? new Retry("crashed") : result;
  });
  const id = enqueue(db, "lost", {}, { queue: "lost" });
  await runJobs(worker, db, { queues: ["lost"], advanceMs: 2000 });
  assert.deepEqual([getJob(db, id)?.status, getJob(db, id)?.resultDropped], ["completed", true]);
});

test("a schema may convert, rename and add, and may describe the JSON form", async () => {
  const at = new Date(5);
  const cases: [z.ZodType, unknown, unknown][] = [
    [z.object({ at: z.coerce.date(), id: z.string().default("new") }), { at }, { at, id: "new" }],
    [z.object({ at: z.iso.datetime() }), { at }, { at: at.toISOString() }],
    [z.object({ first: z.string() }).transform(({ first }) => ({ name: first })), { first: "Ada" }, { name: "Ada" }],
    [z.union([z.object({ a: z.date() }), z.object({ b: z.bigint() })]), { b: 1n }, { b: 1n }],
    [z.string().nullable(), null, null],
  ];
  for (const [schema, sent, arrives] of cases) assert.deepEqual(await arrival(jobOf(schema), sent), arrives);
  assert.throws(() => enqueue(db, jobOf(z.array(z.int())), new Set([1])), InvalidPayload);
  const earlier = new Event("1", "a", JSON.stringify(1e20), {});
  assert.equal(await defineEvent("a", { schema: z.number() }).decode(earlier), 1e20);
});

test("a field that only a later member of its union keeps is refused, however the union is nested", () => {
  let count = 0;
  const Keyed = FullRefund.extend({ key: z.int().default(() => count++) });
  const refund = jobOf(z.union([Keyed, Keyed.extend({ amount: z.string() })]));
  assert.throws(() => enqueue(db, refund, { order: 7, amount: "5.00" }), refusal("payload.amount would not arrive"));

  const Salted = z.object({ word: z.string().optional() }).transform(({ word }) => ({ hash: word && word + count++ }));
  assert.doesNotThrow(() => enqueue(db, jobOf(Salted), { word: "a" }));

  const [Refund, part] = [SCHEMAS.Refund, { order: 7, amount: "5.00" }];
  const Old = z3.object({ order: z3.number() });
  const cases: [unknown, unknown, string][] = [
    [z.array(Refund.nullable()), [null, part], "[1]"], [z.record(z.string(), z.lazy(() => Refund)), { a: part }, ".a"],
    [z.tuple([z.int(), Refund]).transform(String), [1, part], "[1]"], [z.preprocess((a) => a, Refund), part, ""],
    [z.object({ a: Refund }).and(z.object({})), { a: part }, ".a"],
    [z.union([z.object({ order: z.string().optional() }), z.object({ amount: z.string() })]), { amount: "5" }, ""],
    [z3.array(z3.union([Old, Old.extend({ amount: z3.string() })]).refine(Boolean)), [part], "[0]"],
  ];
  for (const [schema, sent, path] of cases) {
    assert.throws(() => enqueue(db, jobOf(schema as z.ZodType), sent), refusal(`payload${path}.amount would not`));
  }
});

test("any generated value of a generated type keeps its JSON form, or is refused at the call", async () => {
  let seed = Number(process.env.SEED ?? 1);
  const below = (limit: number) => ((seed = (Math.imul(seed, 1103515245) + 12345) >>> 0) >>> 8) % limit;
  const pick = <T,>(...choices: T[]) => choices[below(choices.length)];
  const some = <T,>(make: () => T) => Array.from({ length: below(3) }, make);
  const text = () => pick("", "é😀", '"\\\0', "2030-01-02T03:04:05.678Z", "12345678901234567890", "7", "a", "cut \ud83d");
  type Kind = [z.ZodType, () => unknown];
  const scalars: Kind[] = [
    [z.string(), text], [z.boolean(), () => pick(true, false)], [z.null(), () => null],
    [z.number(), () => pick(0, -1.5, 0.1 + 0.2, 2 ** 53, 1e20, 5e-324, 7, NaN)],
    [z.bigint(), () => pick(7n, -(2n ** 63n), 10n ** 20n)], [z.date(), () => new Date(below(2 ** 24) * 1e6 - 1e12)],
    [z.unknown(), () => pick<unknown>(1, 2 ** 60, 10n ** 18n, "a", [null], { a: [] }, new Date(0), new Set([1]), 7n, Promise.resolve())],
  ];
  function kind(depth: number): Kind {
    if (depth === 0) return pick(...scalars);
    const [[a, makeA], [b, makeB]] = [kind(depth - 1), kind(below(depth))];
    return pick<Kind>(
      [z.array(a), () => some(makeA)], [z.tuple([a, b]), () => [makeA(), makeB()]],
      [z.set(a), () => new Set(some(makeA))], [z.map(z.string(), a), () => new Map(some(() => [text(), makeA()]))],
      [z.record(z.string(), a), () => Object.fromEntries(some(() => [text(), makeA()]))],
      [z.object({ a, b: b.optional() }), () => pick<object>({ a: makeA() }, { a: makeA(), b: makeB() })],
      [z.union([a, b]), () => pick(makeA, makeB)()], [a.nullable(), () => pick(makeA, () => null)()],
      [z.union([z.object({ a }), z.object({ a, b })]), () => pick<object>({ a: makeA() }, { a: makeA(), b: makeB() })]);
  }
  const formOf = (value: unknown) => JSON.parse(JSON.stringify(value, (_, part) => (part instanceof Set ? [...part]
    : part instanceof Map ? Object.fromEntries(part) : typeof part === "bigint" ? Number(part) : part)));
  let arrived = 0;
  for (let round = 0; round < 1500; round++) {
    const [schema, make] = kind(below(4));
    const [value, codec] = [make(), jsonCodec(schema)];
    let body: Uint8Array;
    try {
      body = codec.encode(value);
    } catch (error) {
      assert.ok(error instanceof InvalidPayload, `round ${round}: ${error}`);
      continue;
    }
    const read = await codec.decode(body);
    assert.deepEqual([round, formOf(read)], [round, formOf(value)]);
    if (isDeepStrictEqual(read, value)) arrived++;
  }
  assert.ok(arrived > 900, `only ${arrived} values have arrived equal`);
});

const Order = z.object({ id: z.int(), at: z.date() });
const ORDER = { id: 7, at: new Date(5) };
const placed = defineEvent("order.placed", { schema: Order, aggregate: ({ id }) => ({ type: "order", id }) });
// [codec]
const json = jsonCodec(Order);
const packed = defineEvent("order.packed", {
  codec: {
    contentType: "application/gzip",
    encode: (order: z.input<typeof Order>) => gzipSync(json.encode(order)),
    decode: (body: Uint8Array) => json.decode(gunzipSync(body)),
  },
});
// [codec]

/** It never runs. The compiler fails unless each marked line has an error. */
export function mistakes<Payload>(worker: Worker): [Job<Payload>, EventType<Payload>] {
  // @ts-expect-error a string for a date
  emit(db, placed, { id: 7, at: "today" });
  // @ts-expect-error no payload
  emit(db, packed);
  // @ts-expect-error a misspelt field under inbox
  worker.message(packed, inbox(db, (message) => message.payload.di));
  // @ts-expect-error without a schema, a date arrives as a string
  worker.job(defineJob<{ at: Date }>("a"), (job) => job.payload.at.getTime());
  worker.message(defineEvent<{ at: Date }>("a"), (message) => message.payload.at.toUpperCase());
  type Tree = string | Tree[] | { [key: string]: Tree };
  worker.job(defineJob<{ tree: Tree; id: string & { brand: 1 } }>("a"), (job): Tree => [job.payload.tree, job.payload.id]);
  return [defineJob<Payload>("generic"), defineEvent<Payload>("generic")];
}

test("an event's definition writes it with its codec and its aggregate, and reads it back", async () => {
  const [first, second, third] = await assertEvents(db, ["order.placed", "order.packed", "order.placed"], () => {
    emit(db, placed, ORDER, { aggregate: { type: "cart", id: 1 } });
    emit(db, packed, ORDER);
    emitMany(db, placed, [ORDER]);
  });
  assert.deepEqual([first.aggregate?.type, third.aggregate, first.text, second.contentType],
    ["cart", { type: "order", id: "7" }, JSON.stringify(ORDER), "application/gzip"]);
  assert.deepEqual([await placed.decode(third), await packed.decode(second)], [ORDER, ORDER]);
  await assert.rejects(placed.decode(second), /does not have the type order.placed/);
  await assertEvents(db, [], () => {
    assert.throws(() => emit(db, packed, { ...ORDER, id: 0.5 }), refusal("payload.id"));
    assert.throws(() => emitMany(db, packed, [ORDER]), /only JSON/);
    assert.throws(() => emit(db, placed, ORDER, { contentType: "a/b" } as object), /codec sets/);
  });
});

test("an event that cannot be decoded is a dead letter that does not quote it, unless the codec retries", async () => {
  const down = defineEvent("down", { codec: { ...json, decode: () => Promise.reject(new Retry("registry_down")) } });
  const worker = new Worker({ logger });
  for (const type of [placed, packed, down]) worker.job(type.type, (job) => type.decode(job));
  const ids = [placed, packed, down].map(({ type }) => enqueue(db, type, { id: "c4n4ry" }, { queue: "events" }));
  await runJobs(worker, db, { queues: ["events"] });
  assert.deepEqual(ids.map((id) => getJob(db, id)!).map((job) => [job.status, job.errorCode, job.errorDetail]), [
    ["failed", "invalid_payload", "payload.id is invalid: invalid_type, expected number"],
    ["failed", "invalid_payload", "the codec has thrown Error"], ["pending", "registry_down", undefined]]);
});

test("a handler gets the payload of an event's definition", async () => {
  const [tx, worker, reserve] = [new Sqlite(":memory:"), new Worker(), (total: string) => total];
  await createTables(tx);
  tx.exec("BEGIN");
  // [events]
  const orderPlaced = defineEvent("order.placed", {
    schema: z.object({ id: z.number(), total: z.string() }),
    aggregate: (order) => ({ type: "order", id: order.id }),
  });

  await emit(tx, orderPlaced, { id: 7, total: "25.00" });

  worker.job("reserve", (attempt) => reserve(attempt.payload.total), { on: orderPlaced });
  // [events]
  assert.deepEqual((await runJobs(worker, tx)).map(({ result }) => result), ["25.00"]);
  const written = tx.prepare("SELECT payload FROM outbox_events").pluck().get() as string;
  worker.message(orderPlaced, (attempt) => reserve(attempt.payload.total));
  assert.equal(await runHandler(worker, makeMessage("order.placed", JSON.parse(written))), "25.00");
  await assert.rejects(runHandler(worker, makeMessage("order.placed", { id: 7 })), refusal("payload.total"));
  const message = makeMessage(packed, ORDER);
  db.exec("COMMIT"); // inbox begins a transaction of its own.
  worker.message(packed, inbox(db, ({ payload }) => payload.at));
  assert.deepEqual([await runHandler(worker, message), await runHandler(worker, message)], [ORDER.at, undefined]);
});
