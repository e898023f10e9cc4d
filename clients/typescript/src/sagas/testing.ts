/** Runs sagas in a test, and checks stored sagas against changed code. None of it needs the program. */

import { randomBytes } from "node:crypto";
import type { Transaction } from "../drivers.js";
import { KeyReused, Refused, Retry } from "../errors.js";
import type { Exactly } from "../jobs.js";
import { msUntilDue } from "../local_queue.js";
import { makeAttempt } from "../made_up.js";
import { checkOptions, numberIn } from "../options.js";
import { runJobs } from "../run_jobs.js";
import { textOf } from "../statements.js";
import type { Steps } from "../steps.js";
import type { Worker } from "../worker.js";
import type { Journal, StoredSteps } from "./journal.js";
import { parse } from "../json.js";
import { Postponed } from "../postponed.js";
import { Ledger } from "./ledger.js";
import type { Runner } from "./runner.js";
import { sendSignal, startSaga } from "./senders.js";
import { Call, type Step } from "./steps.js";
import { Stuck } from "./stops.js";
import { Turn } from "./turn.js";
import { UserStep } from "./user_steps.js";
import {
  type AnySaga, childIds, cleanCode, type Entry, idOf, type Instance, isFinished, type Kind, MAX_DELAY_MS, messageOf,
  nameOf, type SagaDefinition, type SagaInfo, type SagaKey, type Stored,
} from "./values.js";

const A_YEAR_MS = 366 * 86_400_000;
const MAX_LATE_RETRIES = 20;
const IDS_PER_PAGE = 500;
const INJECTED = "injected";
const FAILURES: Partial<Record<Kind, StepFailure["kind"][]>> =
  { transaction: ["refusal", "error"], step: ["refusal", "error"], call: ["refusal", "error"], children: ["refusal"] };

/** A failure to inject into a step. */
export interface StepFailure {
  step: string;
  /** After a refusal the step has had no effect. An error comes after the step's work, in every attempt. */
  kind: "refusal" | "error";
}

export interface Surroundings {
  /** The signals to send first, by name or as a list of pairs. */
  signals?: Record<string, unknown> | readonly (readonly [name: string, value: unknown])[];
  /** How a participant answers a type of command: with a payload, a `Refused`, or null for never. Others succeed. */
  replies?: Record<string, unknown>;
}

export interface RunSagaOptions extends Surroundings {
  /** The name of a step to refuse, or another failure. */
  fail?: StepFailure | string;
  /** How far time may move on, by default a year. */
  advanceMs?: number;
}

export interface SagaRun<Output = unknown> extends SagaInfo<Output> {
  /** The names of the steps that have succeeded, in order. */
  done: string[];
  undone: string[];
  /** Each command that the saga or its children have sent. */
  commands: { type: string; payload: unknown }[];
  /** What the steps and the function have thrown, except for refusals. */
  errors: unknown[];
  failure: StepFailure | undefined;
}

/** A stored saga that this code would stop. */
export interface Mismatch {
  saga: string;
  key: string;
  reason: string;
  step: string;
  detail: string;
}

/**
 * Starts a saga in the test's open transaction, and runs it with `runJobs` until it ends, is stuck, or waits for longer
 * than `advanceMs`. Time jumps from one timer to the next. A second call with the same key goes on with the same saga.
 * It rejects with an error that the function throws outside of its steps.
 */
export function runSaga<Input, Output>(
  worker: Worker, tx: Transaction, saga: SagaDefinition<Input, Output>, key: SagaKey, input: Exactly<Input>,
  options?: RunSagaOptions,
): Promise<SagaRun<Stored<Output>>>;
export function runSaga(
  worker: Worker, tx: Transaction, saga: string, key: SagaKey, input?: unknown, options?: RunSagaOptions,
): Promise<SagaRun>;
export async function runSaga(
  worker: Worker, tx: Transaction, saga: AnySaga, key: SagaKey, input?: unknown, options: RunSagaOptions = {},
): Promise<SagaRun> {
  checkOptions(options, ["signals", "replies", "fail", "advanceMs"]);
  return new Rehearsal(worker, tx, saga, key, options).run(input);
}

/**
 * Runs the saga without a failure, and then once for each failure that its steps can have. Each run has a new key,
 * from which `inputOf` makes the input. Check your data after each. After the pivot, a step gets one error.
 */
export function failEachStep<Input, Output>(
  worker: Worker, tx: Transaction, saga: SagaDefinition<Input, Output>, inputOf: (key: string) => Exactly<Input>,
  options?: Surroundings,
): AsyncGenerator<SagaRun<Stored<Output>>>;
export function failEachStep(
  worker: Worker, tx: Transaction, saga: string, inputOf: (key: string) => unknown, options?: Surroundings,
): AsyncGenerator<SagaRun>;
export async function* failEachStep(
  worker: Worker, tx: Transaction, saga: AnySaga, inputOf: (key: string) => unknown, options: Surroundings = {},
): AsyncGenerator<SagaRun> {
  checkOptions(options, ["signals", "replies"]);
  const rehearse = async (fail?: StepFailure) => {
    const key = `test-${randomBytes(6).toString("hex")}`;
    const rehearsal = new Rehearsal(worker, tx, saga, key, { ...options, fail });
    return [await rehearsal.run(inputOf(key)), rehearsal.entries] as const;
  };
  const [first, entries] = await rehearse();
  yield first;
  const pivot = entries.find(({ kind }) => kind === "pivot")?.n ?? Infinity;
  for (const entry of entries) {
    for (const kind of FAILURES[entry.kind] ?? []) {
      if (entry.n < pivot || kind === "error") yield (await rehearse({ step: entry.name, kind }))[0];
    }
  }
}

export interface HistoryOptions {
  /** Also replays the sagas that have finished. */
  finished?: boolean;
  /** The queues that your workers serve. By default they are the worker's own. */
  queues?: readonly string[];
  /** The names of the sagas that other programs run. */
  ignore?: readonly string[];
}

/**
 * Returns the stored sagas that could run again, and that the worker would stop or would never run. It runs no step and
 * writes nothing, so `db` can be a pool of a production database.
 */
export async function checkHistories(
  worker: Worker, db: Transaction, options: HistoryOptions = {},
): Promise<Mismatch[]> {
  checkOptions(options, ["finished", "queues", "ignore"]);
  const runners = sagasOf(worker);
  const [reader] = runners.values() as Iterable<Runner> as [Runner];
  const queues = new Set(options.queues ?? worker.namedQueues);
  const found = new Map<string, Mismatch>();

  async function check(id: string, isChild: boolean): Promise<void> {
    const [instance, steps] = await on(reader, db, (journal) => read(journal, id));
    if (!instance) return;
    const { saga, key, state, progress } = instance;
    if (progress.erased || (isChild && (state !== "completed" || progress.pivot))) return;
    const canRun = isChild || !isFinished(state);
    if (!options.ignore?.includes(saga)) {
      const runner = runners.get(saga);
      const stops = [canRun && lackOf(runner, progress.queue, queues), runner && await replay(runner, instance, steps)];
      for (const { reason, step, note, cause } of stops.filter((each) => each instanceof Stuck)) {
        const detail = cause instanceof Error ? `${note} ${String(cause)}` : note;
        found.set(`${id} ${reason}`, { saga, key, reason, step, detail });
      }
    }
    if (!canRun || progress.pivot) return;
    // A parent can still undo its completed children.
    const undoable = steps.entries.filter((each) => each.undo !== "done" && !each.skipped);
    for (const child of undoable.flatMap((entry) => childIds(id, entry))) await check(child, true);
  }

  const pageAfter = (id: string) => on(reader, db, (journal) => page(journal, id, options.finished));
  for (let ids = await pageAfter(""); ids.length > 0; ids = await pageAfter(ids.at(-1) ?? "")) {
    for (const id of ids) await check(id, false);
  }
  return [...found.values()];
}

function lackOf(runner: Runner | undefined, queue: string, served: ReadonlySet<string>): Stuck | undefined {
  if (!runner) {
    return new Stuck("unknown_saga", "",
      "The worker has no saga with this name. Keep the old name registered, or ignore it if another program runs it.");
  }
  return served.has(queue) ? undefined : new Stuck("unserved_queue", "",
    `The saga runs on the queue ${queue}. Keep serving that queue, and name it in \`queues\`.`);
}

async function replay(runner: Runner, instance: Instance, steps: StoredSteps): Promise<unknown> {
  const ledger = new Ledger(runner.runtimeFor(makeAttempt(`saga.${runner.name}`)), runner, instance, steps);
  if (steps.entries.length > ledger.stepCount) return undefined; // It has added a step between the two reads.
  return new Turn(runner, ledger, true).replay();
}

class Rehearsal {
  /** The saga's steps after the run. */
  entries: Entry[] = [];
  readonly errors: unknown[] = [];
  private readonly commands: SagaRun["commands"] = [];
  private readonly runner: Runner;
  private readonly id: string;
  private readonly failure: StepFailure | undefined;
  private hasInjected = false;

  constructor(
    private readonly worker: Worker,
    private readonly tx: Transaction,
    saga: AnySaga,
    private readonly key: SagaKey,
    private readonly options: RunSagaOptions,
  ) {
    const runner = sagasOf(worker).get(nameOf(saga));
    if (!runner) throw new RangeError(`The worker has no saga ${nameOf(saga)}.`);
    this.runner = runner;
    this.id = idOf(saga, key);
    this.failure = typeof options.fail === "string" ? { step: options.fail, kind: "refusal" } : options.fail;
  }

  async run(input: unknown): Promise<SagaRun> {
    const { runner, tx, errors, commands, failure } = this;
    const advanceMs = numberIn("advanceMs", this.options.advanceMs ?? A_YEAR_MS, 0, MAX_DELAY_MS);
    await runner.client.run(tx, (sql) => this.begin(runner.client.journal(sql), input));
    const runners = [...runner.host.sagas.values()];
    for (const each of runners) each.rehearsal = this;
    const info = await this.play(advanceMs).finally(() => runners.forEach((each) => (each.rehearsal = undefined)));
    if (info.stuckReason === "handler_failed" && errors.length > 0) throw errors.at(-1);
    if (failure && !this.hasInjected) {
      throw new RangeError(`The saga has not run a step "${failure.step}" that can fail in that way.`);
    }
    this.entries = (await on(runner, tx, (journal) => journal.steps(this.id))).entries;
    const names = (fits: (entry: Entry) => boolean) => this.entries.filter(fits).map(({ name }) => name);
    const [done, undone] = [names(({ status }) => status === "ok"), names(({ undo }) => undo === "done").reverse()];
    return { ...info, done, undone, commands, errors, failure };
  }

  intercept(step: Step): void {
    const { failure } = this;
    const isMeant = step.ledger.instance.id === this.id && step.name === failure?.step;
    const kind = isMeant ? FAILURES[step.kind]?.find((each) => each === failure.kind) : undefined;
    if (step instanceof Call) {
      const send = step.send.bind(step);
      step.send = (journal, type, id, round, isUndo) =>
        this.answer(step, kind, send(journal, type, id, round, isUndo), journal, type, id);
    } else if (kind === "refusal") {
      step.run = (entry) => {
        this.hasInjected = true;
        const status = step.kind === "children" ? "failed" : "refused";
        return step.ledger.transaction(
          (journal) => step.giveUp(journal, entry, false, status, INJECTED), { isNewWork: true });
      };
    } else if (kind && step instanceof UserStep) {
      const resultOf = step.resultOf.bind(step);
      step.resultOf = (value, isUndo) => {
        if (!isUndo && this.failsNow(step)) throw new Retry(INJECTED);
        return resultOf(value, isUndo);
      };
    }
  }

  private *begin(journal: Journal, input: unknown): Steps<void> {
    const { runner, key, id, options: { signals = [] } } = this;
    try {
      yield* startSaga(journal, runner, key, input, {});
    } catch (error) {
      if (!(error instanceof KeyReused)) throw error; // A second call goes on with the first input.
    }
    for (const [name, value] of Array.isArray(signals) ? signals : Object.entries(signals)) {
      yield* sendSignal(journal, runner, key, name, value, {});
    }
    const instance = yield* journal.instance(id);
    if (instance?.stuckReason) yield* journal.enqueueTurn(runner.name, id, instance.progress.queue);
  }

  private async play(leftMs: number): Promise<SagaInfo> {
    const { runner, tx } = this;
    for (let advanceMs = 0, lateRetries = 0; ; leftMs -= advanceMs) {
      for (const { error } of await runJobs(this.worker, tx, { advanceMs })) {
        if (error instanceof Postponed && error.trouble) throw error.trouble;
      }
      const info = (await on(runner, tx, (journal) => journal.info(this.id))) as SagaInfo;
      const goesOn = info.stuckReason === "retries_exhausted" ? ++lateRetries <= MAX_LATE_RETRIES : !info.stuckReason;
      const waitMs = !info.finished && goesOn && leftMs > 0 ? await on(runner, tx, nextTimer) : undefined;
      if (waitMs === undefined) return info;
      advanceMs = Math.min(waitMs, leftMs);
    }
  }

  private failsNow({ ledger }: Step): boolean {
    const fails = !(this.hasInjected && ledger.isPastPivot);
    this.hasInjected = true;
    return fails;
  }

  private *answer(
    step: Call, kind: StepFailure["kind"] | undefined, sending: Steps<void>, journal: Journal, type: string, id: string,
  ): Steps<void> {
    const { command, ledger: { instance } } = step;
    yield* sending;
    this.commands.push({ type, payload: parse(command.payload) });
    let { [type]: answer = {} }: Record<string, unknown> = this.options.replies ?? {};
    if (kind && type === command.type && this.failsNow(step)) {
      answer = kind === "refusal" ? new Refused(INJECTED) : null;
      command.timeoutMs ??= 0;
    }
    if (answer === null) return;
    yield* journal.storeReply(instance.saga, instance.id, id, answer instanceof Refused
      ? { isOk: false, code: cleanCode(answer.code), payload: "null" }
      : { isOk: true, code: "", payload: messageOf("A reply", answer) });
  }
}

function sagasOf(worker: Worker): ReadonlyMap<string, Runner> {
  if (!worker?.sagas?.size) throw new TypeError("The first argument must be a Worker that has a saga.");
  return worker.sagas;
}

const on = async <T>({ client }: Runner, db: Transaction, operation: (journal: Journal) => Steps<T>): Promise<T> =>
  client.runAnywhere(db, (sql) => operation(client.journal(sql)));

/** Returns the time until the next job of any saga is due, with a margin. */
function* nextTimer({ sql }: Journal): Steps<number | undefined> {
  const [[ms] = []] = yield [
    `SELECT ${msUntilDue(sql)} AS wait FROM ${sql.tables}outbox_deliveries AS d
     WHERE d.status = 'pending' AND d.job LIKE 'saga.%'`,
  ];
  return ms === null ? undefined : Math.ceil(Math.max(Number(textOf(ms)), 0)) + 500;
}

function* page({ sql }: Journal, after: string, withFinished = false): Steps<string[]> {
  const rows = yield [
    `SELECT id FROM ${sql.tables}saga_instances WHERE id > ? AND fingerprint = 'code'
       ${withFinished ? "" : "AND finished_at IS NULL"} ORDER BY id LIMIT ${IDS_PER_PAGE}`,
    [after],
  ];
  return rows.map(([id]) => textOf(id));
}

function* read(journal: Journal, id: string): Steps<[Instance | undefined, StoredSteps]> {
  return [yield* journal.instance(id), yield* journal.steps(id)];
}
