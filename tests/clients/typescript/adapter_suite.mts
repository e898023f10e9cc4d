/** What every adapter must do, on the real library and with the real program. */

import assert from "node:assert/strict";
import { after, before, beforeEach, describe, test } from "node:test";
import { type Attempt, defineJob, Event, NoTransaction, type Orm, Refused, Retry, Snooze, Worker } from "postrider";
import { makeAttempt, runJobs } from "postrider/testing";
import { client, connect, type Connection, dialect, empty, names, store } from "./database.mjs";

export interface Library<Tx> {
  wrap(tx: Tx): Orm<Tx>;
  /** The library's own way to run a transaction. */
  transaction(body: (tx: Tx) => Promise<void>): PromiseLike<unknown>;
  /** Inserts a row into `effects` with the library's own API. */
  insert(tx: Tx, name: string): PromiseLike<unknown>;
  close(): unknown;
  /** Registers the library's own hook for the commit of `tx`, if it has one. */
  afterCommit?(tx: Tx, hook: () => void): unknown;
  /** True if it prepares every statement, which MySQL cannot do for a savepoint. */
  lacksSavepoints?: boolean;
  /** The number of handlers that may be in a transaction at once, by default 9 for a pool of 10. */
  slots?: number;
}

const AWKWARD = { text: "c4n4ry '\"\\ %s ? $1 $$ :p0 @ <é😀>" };
const effect = defineJob<{ name: string }>("shop:effect", { retryDelaysMs: [10], timeoutMs: 120_000 });

export function adapterSuite<Tx>(title: string, db: Orm<Tx>, library: Library<NoInfer<Tx>>): void {
  describe(title, () => {
    let plain: Connection;
    before(async () => void (plain = await connect()));
    beforeEach(() => empty(plain));
    after(() => Promise.all([library.close(), plain.close()]));

    const undone = new Error("rolled back on purpose");
    const effects = () => plain.column("SELECT name FROM effects ORDER BY name");
    const count = async (table: string) => Number(await plain.column(`SELECT count(*) FROM ${table}`));
    async function commit<T>(body: (adapted: Orm<Tx>, tx: Tx) => Promise<T>): Promise<T> {
      let result: T;
      await library.transaction(async (tx) => void (result = await body(library.wrap(tx), tx)));
      return result!;
    }
    const rollBack = (body: (adapted: Orm<Tx>, tx: Tx) => Promise<unknown>) =>
      assert.rejects(commit((adapted, tx) => body(adapted, tx).then(() => Promise.reject(undone))), undone);

    test("every kind of write commits and rolls back with the library's transaction", async () => {
      const write = async (adapted: Orm<Tx>, tx: Tx) => {
        const aggregate = { type: "order", id: "é?" };
        await library.insert(tx, "a");
        await client.emit(adapted, "json", AWKWARD, { aggregate, version: 1, headers: AWKWARD, idempotencyKey: "e" });
        await client.emit(adapted, "binary", Buffer.from([0, 255]), { at: new Date("2031-01-01") });
        await client.emitMany(adapted, "many", [AWKWARD, 2], { aggregate });
        await client.enqueue(adapted, "plain", AWKWARD, { delayMs: 60_000, idempotencyKey: "j" });
        await client.enqueueMany(adapted, effect, [{ name: AWKWARD.text }, { name: "b" }]);
        await client.setSchedule(adapted, "nightly", "plain", AWKWARD, { cron: "0 3 * * *" });
      };
      const tables = ["effects", "@outbox_events", "@outbox_deliveries", "@outbox_keys", "@outbox_job_schedules"];
      await rollBack(write);
      assert.deepEqual(await Promise.all(tables.map(count)), [0, 0, 0, 0, 0]);
      await commit(write);
      assert.deepEqual(await Promise.all(tables.map(count)), [1, 7, 3, 2, 1]);
      const payloads = await plain.column("SELECT payload FROM @outbox_events WHERE payload IS NOT NULL ORDER BY seq");
      assert.deepEqual(payloads.map((text) => JSON.parse(text)),
        [AWKWARD, AWKWARD, 2, AWKWARD, { name: AWKWARD.text }, { name: "b" }]);
    });

    test("keys and receipts recognise a repetition, and a job can be read, moved, replaced and cancelled", async () => {
      const enqueue = (options: object) => commit((tx) => client.tryEnqueue(tx, "a", AWKWARD, options));
      const claim = () => commit((tx) => client.claim(tx, new Event("m1", "a", "{}", {}), "billing"));
      assert.deepEqual([await claim(), await claim()], [true, false]);
      for (const options of [{ uniqueKey: "k" }, { idempotencyKey: "k" }]) {
        const { id, skipped } = await enqueue(options);
        assert.deepEqual([skipped, await enqueue(options)], [false, { id, skipped: true }]);
      }
      const { id } = await enqueue({ uniqueKey: "k", replace: true });
      const at = new Date("2031-02-03T04:05:06.789Z");
      assert.equal(await commit((tx) => client.rescheduleJob(tx, id, { at })), true);
      const job = await client.getJob(db, id);
      assert.deepEqual([job?.status, job?.runAt, job?.payload, job?.attempts], ["pending", at, AWKWARD, 0]);
      const cancel = () => commit((tx) => client.cancelJob(tx, id));
      assert.deepEqual([await cancel(), await cancel()], [true, false]);
      assert.deepEqual(await plain.column("SELECT failure_code FROM @outbox_deliveries ORDER BY event_seq"),
        ["replaced", "", "cancelled"]);
    });

    test("nothing is written on the database itself, or on a transaction that has ended", async () => {
      await assert.rejects(client.enqueue(db, "a"), NoTransaction);
      const ended = await commit(async (adapted) => adapted);
      await assert.rejects(client.emit(ended, "a"));
      assert.equal(await count("@outbox_events"), 0);
    });

    test("a write beside the library's own queries follows the transaction", async () => {
      const beside = (adapted: Orm<Tx>, tx: Tx) => Promise.all([
        library.insert(tx, "a"),
        client.enqueue(adapted, "a", {}, { uniqueKey: "k" }),
        (async () => {
          for (let round = 0; round < 8; round++) await library.insert(tx, "b");
        })(),
        client.emit(adapted, "b", {}, { aggregate: { type: "order", id: 1 }, idempotencyKey: "k" }),
      ]);
      await rollBack(beside);
      await commit(beside);
      const tables = ["effects", "@outbox_events", "@outbox_deliveries"];
      assert.deepEqual(await Promise.all(tables.map(count)), [9, 2, 1]);
    });

    function makeWorker(): Worker {
      const once = client.inbox(db, async (job: Attempt<{ name: string }>, tx) => {
        await library.insert(tx, job.payload.name);
        await client.emit(library.wrap(tx), "effect.done");
        if (job.payload.name === "failing") throw new Retry("again");
        return { did: job.payload.name };
      });
      const step = client.sagaStep(db, async (job: Attempt<string>, tx) => {
        await library.insert(tx, job.payload);
        if (job.payload === "refused") throw new Refused("sold_out");
      });
      return new Worker(names).job("step", step).job(effect, async (job) => {
        const result = await once(job);
        if (job.payload.name === "repeated" && job.number === 1) throw new Retry("lost");
        return result;
      });
    }

    test("handlers get the library's transaction, whose work commits once or not at all", async () => {
      const steps = library.lacksSavepoints ? [] : ["refused", "step"];
      const ids = await commit(async (tx) => [
        ...(await client.enqueueMany(tx, effect, ["a", "b", "c", "d", "failing", "repeated"].map((name) => ({ name })))),
        ...(await Promise.all(steps.map((name) => client.enqueue(tx, "step", name, { headers: {
          "saga-id": name, "saga-step": "s", "saga-command-id": name, "saga-round": "0", "saga-reply-type": "r" } })))),
      ]);
      const stop = new AbortController();
      const working = makeWorker().work({ store, signal: stop.signal });
      const ends = await Promise.allSettled(ids.map((id) => client.waitForJob(plain.db, id, { timeoutMs: 120_000 })));
      stop.abort();
      await working;
      assert.deepEqual(ends[0], { status: "fulfilled", value: { did: "a" } });
      assert.deepEqual(ends.flatMap((end) => (end.status === "rejected" ? [end.reason.job?.errorCode] : [])),
        ["again", "result_not_json"]);
      assert.deepEqual(await effects(), ["a", "b", "c", "d", "repeated", ...steps.slice(1)]);
      assert.equal(await count("@outbox_events WHERE type = 'effect.done'"), 5);
    });

    test("handlers leave one connection of the library's pool free", { skip: dialect === "sqlite" }, async () => {
      const slots = library.slots ?? 9;
      let [open, most] = [0, 0];
      let letGo: () => void;
      const isFull = new Promise<void>((resolve) => (letGo = resolve));
      const once = client.inbox(db, async () => {
        most = Math.max(most, ++open);
        if (open === slots) setTimeout(letGo, 100);
        await isFull;
        open--;
      });
      await Promise.all(Array.from({ length: slots + 2 }, () => once(makeAttempt("a"))));
      assert.equal(most, slots);
    });

    test("a transaction that loses its connection is put off", { skip: dialect === "sqlite" }, async () => {
      for (const queriesAgain of [true, false]) {
        const once = client.inbox(db, async ({ id }, tx) => {
          await library.insert(tx, "a");
          if (dialect === "postgres") {
            await plain.column(`SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity
              WHERE datname = current_database() AND state = 'idle in transaction'`);
          } else {
            await library.wrap(tx).query(`SELECT get_lock('${id}', 0) AS taken`, []);
            await plain.column(`KILL ${await plain.column(`SELECT is_used_lock('${id}')`)}`);
            await plain.column(`SELECT get_lock('${id}', 60)`);
          }
          if (queriesAgain) await library.insert(tx, "b");
        });
        await assert.rejects(once(makeAttempt("a")) as Promise<unknown>, Snooze);
      }
      assert.deepEqual(await effects(), []);
    });

    test("a saga's steps get the library's transaction, and are undone", async () => {
      const worker = new Worker(names);
      const child = worker.saga("child", db, async (saga) => saga.transaction("c", () => 2n ** 63n));
      const seen: unknown[] = [];
      const parent = worker.saga("parent", db, async (saga, input: object) => {
        await saga.transaction("a", (tx) => library.insert(tx, "a"), { undo: (tx) => library.insert(tx, "undo a") });
        const values = [input, await saga.wait("go", { timeoutMs: 600_000 }), await saga.child("b", child, undefined)];
        await saga.transaction("c", async (tx) => {
          seen.push(values);
          await library.insert(tx, "c");
          throw new Refused("sold_out");
        });
      });
      await rollBack((tx) => client.startSaga(tx, parent, "é?", { rolled: "back" }));
      for (let round = 0; round < 2; round++) await commit((tx) => client.startSaga(tx, parent, "é?", AWKWARD));
      await runJobs(worker, db);
      await commit((tx) => client.signal(tx, parent, "é?", "go", AWKWARD));
      await runJobs(worker, db);
      const info = await client.getSaga(db, parent, "é?");
      assert.deepEqual([info?.state, info?.failureCode], ["compensated", "sold_out"]);
      assert.deepEqual([seen, await effects()], [[[AWKWARD, AWKWARD, 2n ** 63n]], ["a", "undo a"]]);
    });

    test("a commit that fails completes nothing, even if a function hides it", { skip: dialect !== "postgres" }, async (t) => {
      await plain.column("ALTER TABLE effects ADD CONSTRAINT once UNIQUE (name) DEFERRABLE INITIALLY DEFERRED");
      t.after(() => plain.column("ALTER TABLE effects DROP CONSTRAINT once"));
      const twice = (tx: Tx) => library.insert(tx, "a").then(() => library.insert(tx, "a"));
      const hiding = (body: (tx: Orm<Tx>) => Promise<void>) => commit(body).catch(() => undefined);
      const worker = new Worker({ ...names, logger: { warn() {}, error() {} } })
        .job("a", client.inbox(db, (_, tx) => twice(tx))).job("b", client.sagaStep(db, (_, tx) => twice(tx)))
        .job("c", client.inbox(hiding, (_, tx) => twice(tx.native)))
        .job("d", client.sagaStep(hiding, (_, tx) => twice(tx.native)))
        .job("e", client.inbox(hiding, (_, tx) => library.insert(tx.native, "e")))
        .job("f", client.sagaStep(hiding, (_, tx) => library.insert(tx.native, "f").then(() => undefined)));
      for (const name of "abcdef") {
        const headers = { "saga-id": name, "saga-step": "s", "saga-command-id": name, "saga-round": "0", "saga-reply-type": "r" };
        await commit((tx) => client.enqueue(tx, name, {}, { headers, maxAttempts: 1 }));
      }
      const outcomes = (await runJobs(worker, db)).map(({ outcome }) => outcome);
      assert.deepEqual([outcomes.join(), await effects()], ["retry,retry,retry,retry,done,done", ["e", "f"]]);
    });

    test("the library's hook runs only for a handler that succeeds, in tests too", { skip: !library.afterCommit }, async () => {
      const seen: string[] = [];
      const worker = new Worker(names).job(effect, client.inbox(db, ({ payload: { name } }, tx) => {
        library.afterCommit?.(tx, () => void seen.push(name));
        seen.push("handler");
        if (name === "failing") throw new Retry("again", { delayMs: 600_000 });
      }));
      const enqueue = (tx: Orm<Tx>) => client.enqueueMany(tx, effect, [{ name: "failing" }, { name: "a" }]);
      await rollBack((tx) => enqueue(tx).then(() => runJobs(worker, tx)));
      await commit(enqueue).then(() => runJobs(worker, db));
      assert.deepEqual(seen, ["handler", "handler", "a", "handler", "handler", "a"]);
    });

    test("runJobs gives an event once to the subscribers of each worker", async () => {
      await commit((tx) => client.emit(tx, "order.paid", AWKWARD, { aggregate: { type: "order", id: 1 } }));
      const results = async (name: string) => {
        const worker = new Worker(names).job(name, ({ payload }) => payload, { on: "*", expiresAfterMs: 600_000 });
        return (await runJobs(worker, db)).map(({ result }) => result);
      };
      assert.deepEqual([await results("a"), await results("b"), await results("a")], [[AWKWARD], [AWKWARD], []]);
    });

    test("runJobs works in the library's transaction, and on its database", async () => {
      const payloads = [{ name: "a" }, { name: "failing" }];
      const run = async (on: Orm<Tx>) => assert.deepEqual(
        (await runJobs(makeWorker(), on, { advanceMs: 1000 })).map(({ outcome }) => outcome), ["done", "retry", "retry"]);
      if (!library.lacksSavepoints) await rollBack((tx) => client.enqueueMany(tx, effect, payloads).then(() => run(tx)));
      assert.deepEqual(await effects(), []);
      await commit((tx) => client.enqueueMany(tx, effect, payloads));
      await run(db);
      assert.deepEqual(await effects(), ["a"]);
    });
  });
}
