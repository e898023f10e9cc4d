/** What only TypeScript can get wrong in a saga, and the helpers for tests. tests/features/sagas has the rest. */

import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { after, afterEach, beforeEach, test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import Sqlite from "better-sqlite3";
import {
  type Database, defineSaga, getSaga, NoTransaction, Refused, Retry, type Saga, SagaSuspended, startSaga, StepFailed,
  type Transaction, Worker,
} from "postrider";
import {
  checkHistories, createTables, failEachStep, makeAttempt, runHandler, runJobs, runSaga, type RunSagaOptions,
} from "postrider/testing";
import { client, connect, dialect, empty, names } from "./database.mjs";

const plain = await connect();
const { db, column } = plain;
const unused: Database<Transaction> = () => assert.fail("A saga has left the test's transaction.");
const logger = { warn() {}, error() {} };
await empty(plain);
beforeEach(async () => void (await column("BEGIN")));
afterEach(async () => void (await column("ROLLBACK")));
after(() => plain.close());

type Body = (saga: Saga<Transaction>, input: unknown) => Promise<unknown>;

function workerOf(body: Body): Worker {
  const worker = new Worker({ ...names, logger });
  worker.saga("flow", unused, body);
  return worker;
}

const run = (body: Body, options?: RunSagaOptions, input?: unknown) =>
  runSaga(workerOf(body), db, "flow", 1, input, options);

const misuses: Record<string, (saga: Saga, act: () => void) => Promise<unknown>> = {
  "a forgotten await before the end": async (saga, act) => void saga.step("a", act),
  "a forgotten await before a step": async (saga, act) => (saga.step("a", act), saga.step("b", act)),
  "a floating chain": async (saga, act) => void saga.step("a", act).then(act, act),
  "two floating chains": async (saga, act) => ["a", "b"].forEach((name) => saga.step(name, act).then(act)),
  "forEach": async (saga, act) => ["a", "b"].forEach(async (name) => void (await saga.transaction(name, act))),
  "Promise.all": (saga, act) => Promise.all([saga.step("a", act), saga.transaction("b", act)]),
  "Promise.race": (saga, act) => Promise.race([saga.wait("a"), saga.sleep("b", 0)]).then(act),
  "Promise.allSettled over functions": (saga, act) =>
    Promise.allSettled(["a", "b"].map(async (name, at) => saga.step(at ? await name : name, act))),
};
for (const [title, misuse] of Object.entries(misuses)) {
  test(`${title} stops the saga before a step runs, and a fix lets it go on`, async () => {
    const stuck = await run((saga) => misuse(saga, () => assert.fail("It has run.")));
    assert.deepEqual([stuck.stuckReason, stuck.done, stuck.errors], ["handler_failed", [], []]);
    assert.match((await column("SELECT note FROM @saga_history WHERE what = 'stuck'")).join(), /await/i);
    assert.equal((await run((saga) => saga.step("a", () => 1))).result, 1);
  });
}

test("a step that starts after its function has returned is reported", async () => {
  const hooked: unknown[] = [];
  let callLate = () => {};
  const worker = workerOf(async (saga) => {
    callLate = () => void saga.step("late", () => assert.fail("It has run.")).then();
  }).onError((error) => hooked.push(error));
  await runSaga(worker, db, "flow", 1);
  callLate();
  await nextTurn();
  assert.match(hooked.join(), /after the function has ended/);
});

test("an action and its undo get their input, and the context in which the step was called", async () => {
  const [tenant, seen] = [new AsyncLocalStorage<string>(), [] as string[]];
  const { state } = await run(async (saga) => {
    const line = { sku: "", at: new Date(0) };
    for (line.sku of ["a", "b"]) {
      await tenant.run(line.sku.toUpperCase(), () => saga.transaction(line.sku, (_, input) => {
        seen.push(`${input.sku} ${tenant.getStore()}`);
        input.sku = "changed";
        return input.at.length;
      }, { input: line, undo: (_, { sku }, result) => seen.push(`undo ${sku} ${tenant.getStore()} ${result.toFixed()}`) }));
    }
    throw new Refused("no");
  });
  assert.deepEqual([state, seen], ["compensated", ["a A", "b B", "undo b B 24", "undo a A 24"]]);
});

test("an action that outlives its timeout, its late undo and the next step each read their own currentStep", async () => {
  const seen: string[] = [];
  let [endAction, endUndo] = [() => {}, () => {}];
  const [mayEnd, isUndone] = [new Promise<void>((end) => (endAction = end)), new Promise<void>((end) => (endUndo = end))];
  const { state } = await run(async (saga) => {
    const note = (what: string) => void seen.push(`${what} ${saga.currentStep.name}`);
    const undo = (_: string, result: unknown) => result && (note("undo"), endUndo());
    await saga.step("slow", () => mayEnd.then(() => (note("action"), 1)), { timeoutMs: 20, retryDelaysMs: [], undo })
      .catch((error: unknown) => assert.ok(error instanceof StepFailed));
    await saga.step("next", async () => {
      endAction();
      await isUndone;
      await nextTurn();
      note("action");
    }, { retryDelaysMs: [] });
  });
  assert.deepEqual([state, seen], ["completed", ["action slow", "undo slow", "action next"]]);
});

test("a refusal keeps its class and fields on a replay", async () => {
  class Unavailable extends Refused {}
  class SoldOut extends Unavailable {
    constructor(readonly others: string[]) {
      super("sold_out");
    }
    get first() {
      return this.others[0];
    }
  }
  const seen: unknown[] = [];
  await run(async (saga) => {
    const error: unknown = await saga.step("a", () => Promise.reject(new SoldOut(["b"]))).catch((each) => each);
    seen.push([error instanceof StepFailed, error instanceof Unavailable, error instanceof SoldOut && error.first]);
    await saga.sleep("nap", 1);
  });
  assert.deepEqual(seen, [[false, true, "b"], [false, true, "b"]]);
});

test("the answer of patched must be awaited", async () => {
  await run((saga) => saga.wait("go"));
  const stuck = await run(async (saga) => (void saga.patched("new"), saga.wait("go")), { signals: { go: 1 } });
  assert.equal(stuck.stuckReason, "handler_failed");
});

test("an undo that only returns a function is not done", async () => {
  const { stuckReason, undone } = await run(async (saga) => {
    await saga.step("a", () => {}, { undo: () => () => {} });
    throw new Refused("no");
  });
  assert.deepEqual([stuckReason, undone], ["handler_failed", []]);
});

test("an abort that is the step's own uses an attempt", async () => {
  const { failureCode, errors } = await run((saga) =>
    saga.step("a", () => AbortSignal.abort().throwIfAborted(), { retryDelaysMs: [1] }));
  assert.deepEqual([failureCode, errors.length], ["retries_exhausted", 2]);
});

test("a function that waits lets go of what it holds, and cannot swallow the wait", async () => {
  const seen: unknown[] = [];
  const body: Body = async (saga) => {
    try {
      return await saga.wait("go");
    } catch (error) {
      seen.push(error instanceof SagaSuspended);
      await saga.step("instead", () => seen.push("instead")).catch((again) => seen.push(again instanceof SagaSuspended));
      throw new Refused("swallowed");
    } finally {
      await nextTurn();
      seen.push("finally");
    }
  };
  assert.deepEqual([(await run(body)).waitingFor, seen.splice(0)], ["go", [true, true, "finally"]]);
  assert.deepEqual([(await run(body, { signals: { go: null } })).result, seen], [null, ["finally"]]);
});

test("a loop that repeats a wait after any error does not hold its turn up", async () => {
  const { waitingFor } = await run(async (saga) => {
    for (let round = 0; ; round++) await saga.wait("go", { name: `go ${round}` }).catch(() => undefined);
  });
  assert.equal(waitingFor, "go 0");
});

test("a result has its stored type on the first run too, and long numbers keep their digits", async () => {
  const { result } = await run(async (saga, input) => {
    const stored = await saga.step("a", async () => ({ at: new Date(0), long: 2n ** 64n, short: 7n, float: 1e20 }));
    const typed: { at: string; long: number | bigint; float: number } = stored;
    const none: null = await saga.transaction("b", () => {});
    return [typed, none, input, await saga.wait("never", { timeoutMs: 1000 }) === undefined];
  }, {}, { text: '12345678901234567890 " 12345678901234567890', low: -(2n ** 63n), fraction: 0.1234567890123456 });
  assert.deepEqual(result, [{ at: "1970-01-01T00:00:00.000Z", long: 2n ** 64n, short: 7, float: 1e20 }, null,
    { text: '12345678901234567890 " 12345678901234567890', low: -(2n ** 63n), fraction: 0.1234567890123456 }, true]);
});

test("a value that JSON would lose is refused, and so are other bad arguments", async () => {
  for (const [key, value] of [{ a: NaN }, [new Map()], { a: Promise.resolve() }, () => 1].entries()) {
    const worker = workerOf((saga) => saga.step("a", () => value));
    assert.equal((await runSaga(worker, db, "flow", key)).stuckReason, "invalid_result");
    await assert.rejects(async () => client.startSaga(db, "flow", "other", value), TypeError);
  }
  await assert.rejects(async () => client.startSaga(db, "flow", 2 ** 53), TypeError);
  await assert.rejects(async () => client.signal(db, "flow", 1, "half \ud83d"), RangeError);
  const misspelt = workerOf((saga) => saga.step("a", () => 1, { retryDelays: [1] } as object));
  await assert.rejects(runSaga(misspelt, db, "flow", "misspelt"), /Use retryDelaysMs/);
});

test("a start needs a transaction", async () => {
  await column("ROLLBACK");
  await assert.rejects(async () => client.startSaga(db, "flow", 1), NoTransaction);
  await assert.rejects(async () => client.signal(db, "flow", 1, "go"), NoTransaction);
  assert.equal(await client.getSaga(db, "flow", 1), undefined);
  await column("BEGIN");
});

test("errors reach the hooks, Retry does not, and the undo of an unknown outcome gets undefined", async () => {
  const [hooked, undone, error] = [[] as unknown[], [] as unknown[], new Error("down")];
  const thrown = [new Retry("busy"), error];
  const worker = workerOf(async (saga) => {
    const options = { retryDelaysMs: [60_000], undo: (_: string, result: unknown) => undone.push(result) };
    return saga.step("a", () => Promise.reject(thrown.shift()), options)
      .catch((failure) => failure instanceof StepFailed && [failure.step, failure.code]);
  }).onError((each) => hooked.push(each));
  const { result, errors } = await runSaga(worker, db, "flow", 1);
  assert.deepEqual([result, errors, hooked, undone], [["a", "retries_exhausted"], [error], [error], [undefined]]);
  await assert.rejects(runSaga(workerOf(() => Promise.reject(error)), db, "flow", 2), error);
});

test("failEachStep tries each failure, with children and participants", async () => {
  const worker = new Worker({ ...names, logger });
  const double = defineSaga<number, number>("double");
  worker.saga(double, unused, async (_, number) => 2 * number);
  const parent = worker.saga("parent", unused, async (saga, key: string) => {
    await saga.transaction("t", () => column(`INSERT INTO effects (name) VALUES ('${key}')`),
      { undo: () => column(`DELETE FROM effects WHERE name = '${key}'`) });
    const reply = await saga.call<{ seat: number }>("c", "book", {}, { undo: "cancel" });
    const doubled: number = await saga.child("kid", double, reply.seat);
    await saga.pivot();
    return saga.step("s", () => doubled);
  });
  const seen = [];
  for await (const each of failEachStep(worker, db, parent, (key) => key, { replies: { book: { seat: 4 } } })) {
    const effects = await column(`SELECT name FROM effects WHERE name = '${each.key}'`);
    seen.push([each.failure?.step, each.failure?.kind, each.result ?? each.failureCode, each.undone.join(), effects.length]);
  }
  assert.deepEqual(seen, [
    [undefined, undefined, 8, "", 1], ["t", "refusal", "injected", "", 0], ["t", "error", "retries_exhausted", "", 0],
    ["c", "refusal", "injected", "t", 0], ["c", "error", "timeout", "c,t", 0], ["kid", "refusal", "injected", "c,t", 0],
    ["s", "error", 8, "", 1]]);
  const refused = await runSaga(worker, db, parent, "r", "r", { replies: { book: new Refused("full") } });
  assert.deepEqual([refused.failureCode, refused.commands], ["full", [{ type: "book", payload: {} }]]);
  await assert.rejects(runSaga(worker, db, parent, "x", "x", { fail: "typo", replies: { book: { seat: 1 } } }), /typo/);
  // @ts-expect-error The input has another type.
  void (() => client.startSaga(db, parent, "k", 1));
});

test("checkHistories names the step that changed code has lost, and runs nothing", async () => {
  let calls = 0;
  const bodyWith = (name: string): Body => async (saga) => (await saga.step(name, () => ++calls), saga.sleep("nap", 9000));
  assert.equal((await run(bodyWith("a"), { advanceMs: 0 })).waitingFor, "nap");
  assert.deepEqual(await checkHistories(workerOf(bodyWith("a")), db), []);
  const found = await checkHistories(workerOf(bodyWith("b")), db);
  assert.deepEqual([found.map(({ key, reason, step }) => [key, reason, step]), calls], [[["1", "definition_changed", "a"]], 1]);
});

test("checkHistories covers completed children, renamed sagas and changed queues", async () => {
  const deploy = ({ step = "book", name = "flow", queue = "rooms" }) => {
    const worker = new Worker({ ...names, logger });
    const room = worker.saga("room", unused, (saga) => saga.step(step, () => 1), { queue });
    worker.saga(name, unused, async (saga) => [await saga.child("a", room, undefined), await saga.wait("go")]);
    return worker;
  };
  const found = async (worker: Worker, options = {}) =>
    (await checkHistories(worker, db, options)).map(({ saga, reason }) => `${saga} ${reason}`);
  await runSaga(deploy({}), db, "flow", 1);
  assert.deepEqual(await found(deploy({})), []);
  assert.deepEqual(await found(deploy({ step: "reserve" }), { finished: true }), ["room definition_changed"]);
  assert.deepEqual(await found(deploy({ step: "reserve" })), ["room definition_changed"]);
  assert.deepEqual(await found(deploy({ name: "order" })), ["flow unknown_saga"]);
  assert.deepEqual(await found(deploy({ queue: "hotels" })), ["room unserved_queue"]);
  assert.deepEqual(await found(deploy({ name: "order", queue: "hotels" }), { ignore: ["flow"], queues: ["rooms"] }), []);
});

test("a definition gives its sagas its version", async () => {
  const worker = new Worker({ ...names, logger });
  for (const saga of [defineSaga("a", { version: 2 }), worker.saga("b", unused, async () => {}, { version: 2 })]) {
    await client.startSaga(db, saga, 1);
    assert.equal((await client.getSaga(db, saga, 1))?.version, 2);
  }
});

test("with better-sqlite3, other code never finds a synchronous step's transaction open", { skip: dialect !== "sqlite" }, async () => {
  const own = new Sqlite(":memory:");
  await createTables(own);
  const worker = new Worker();
  const seen = new Set<boolean>();
  const look = async () => {
    for (let round = 0; round < 50; round++) {
      seen.add(own.inTransaction);
      await (round % 10 === 9 ? nextTurn() : null);
    }
  };
  const flow = worker.saga("flow", own, (saga) => saga.transaction("a", (tx) => {
    queueMicrotask(look);
    return tx.exec("CREATE TABLE t (a)");
  }));
  const id: string = own.transaction(() => startSaga(own, flow, 1n))();
  await runJobs(worker, own);
  assert.deepEqual([[...seen], getSaga(own, flow, 1)?.id, getSaga(own, flow, "1")?.result], [[false], id, null]);
});

test("a worker whose sagas get no connection says so once", async (t) => {
  const warnings: string[] = [];
  const worker = new Worker({ ...names, logger: { warn: (text: string) => void warnings.push(text), error() {} } });
  let asked = 0;
  const emptyPool: Database<Transaction> = () => (asked++, new Promise<never>(() => {}));
  worker.saga("flow", emptyPool, async () => 1);
  t.mock.timers.enable({ apis: ["setTimeout"] });
  void runHandler(worker, makeAttempt("saga.flow", { id: "1" }));
  for (let round = 0; round < 100 && !asked; round++) await nextTurn();
  t.mock.timers.tick(9000);
  assert.deepEqual([asked, warnings.length], [1, 0]);
  t.mock.timers.tick(21_000);
  assert.equal(warnings.length, 1);
  assert.match(warnings.join(), /around its steps/);
});
