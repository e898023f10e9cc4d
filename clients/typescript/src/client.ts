/** Everything that runs on the application's own database connection. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Attempt, Handler } from "./attempt.js";
import { Barrier, type Reply, type StepKind } from "./barrier.js";
import { batchOf, emitMany, enqueueEach, enqueueMany } from "./batches.js";
import { Mysql } from "./connections.js";
import { deferringCommits } from "./deferral.js";
import {
  connectionOf, hasTransaction, isOrm, type Orm, perform, type Result, run, runAnywhere, type Transaction,
} from "./drivers.js";
import { PostriderError, Refused } from "./errors.js";
import { addCause, contentHash, currentEvent, Event, JSON_TYPE, newId, traceHeaders } from "./event.js";
import type { EventType } from "./event_types.js";
import { Failure } from "./endings.js";
import { Inbox } from "./inbox.js";
import {
  cancelJob, getJob, JobFailed, type JobFilter, jobIdOf, type JobInfo, JobNotFound, type JobPage, listJobs,
  rescheduleJob, WaitTimeout, writeUniqueJob,
} from "./job_operations.js";
import type { Exactly, Job } from "./jobs.js";
import { stringify } from "./json.js";
import { beginMerged, type MergingClient } from "./merged_inbox.js";
import { checkFunction, checkOptions, checkOptionsLeniently, numberIn } from "./options.js";
import { OutageWatch } from "./outages.js";
import { type Names, start } from "./program.js";
import { Registration } from "./registration.js";
import { finished } from "./results.js";
import { Journal } from "./sagas/journal.js";
import { listSagas, SagaFailed, type SagaFilter, SagaNotFound, type SagaPage } from "./sagas/reading.js";
import {
  cancelSaga, type SendOptions, sendSignal, type SignalOptions, type StartOptions, startSaga,
} from "./sagas/senders.js";
import {
  type AnySaga, cleanCode, idOf, type SagaDefinition, type SagaInfo, type SagaKey, type SendOutcome, type Stored,
} from "./sagas/values.js";
import { deleteSchedule, newSchedule, type ScheduleOptions, setSchedule } from "./schedules.js";
import { callAll, Line, type Member } from "./sharing.js";
import { transactionalHandlers } from "./slots.js";
import { type NewJob, Statements } from "./statements.js";
import { drive, type Flow, type Steps, wait } from "./steps.js";
import { checkTableNames, PerStore, scopeOf, tablesWithin } from "./stores.js";
import { type Database, type Merging, type Proof, type TransactionOf, Transactions } from "./transactions.js";
import {
  type AnyEventType, type AnyJob, DUE_OPTIONS, dueOf, type DueOptions, EVENT_BATCH_OPTIONS, EVENT_OPTIONS,
  type EventBatchOptions, type EventOptions, JOB_OPTIONS, type JobBatchOptions, type JobOptions, jobPayloadOf, keyOf,
  newEvent, newJob, type OptionsOfEach, withDefaults,
} from "./writes.js";

export interface ClientOptions extends Names {
  /** Adds the current trace context: `(headers) => propagation.inject(context.active(), headers)`. */
  inject?: (headers: Record<string, string>) => void;
  /**
   * The number of handlers under `inbox` and `sagaStep` that may be in a transaction at once. By default it is one
   * less than the size of their pool, and 4 with Kysely, Prisma or a function, which do not show their pool.
   */
  maxTransactions?: number;
}

export interface Enqueued {
  id: string;
  /** True if nothing was written, because the job `id` has the same unique key or idempotency key. */
  skipped: boolean;
}

export interface WaitOptions {
  /** By default 30 seconds. */
  timeoutMs?: number;
  signal?: AbortSignal;
}

export type TransactionalHandler<Payload, Tx> = (attempt: Attempt<Payload>, tx: Tx) => unknown;

type Source<Tx> = Database<Tx> | Orm<Tx> | PerStore<Database<Tx> | Orm<Tx>>;

/** Writes to Postrider's tables in transactions that the application has opened. */
export class Client {
  readonly #options: ClientOptions;
  readonly #names: Names;
  readonly #transactions: Transactions;
  readonly #registration: Registration;
  readonly #lines = new WeakMap<object, Line>();

  constructor(options: ClientOptions = {}) {
    checkOptionsLeniently(options, ["schema", "prefix", "inject", "maxTransactions"]);
    const { schema = "", prefix = "" } = options;
    checkTableNames(schema, prefix);
    if (!within(options.maxTransactions ?? 1, 1, Infinity)) throw new RangeError("maxTransactions must be 1 or more.");
    this.#names = { schema, prefix };
    this.#transactions = new Transactions(options.maxTransactions, this.#names);
    this.#registration = Registration.of(this.#names);
    this.#options = options;
  }

  /**
   * Creates or updates Postrider's tables, and registers the subscribers that the process has declared so far.
   * `store` is a URL such as "sqlite:app.db".
   */
  async migrate(store?: string): Promise<void> {
    const { child, exitCode, failure } = start(["migrate"], this.#options, { POSTRIDER_STORE: store });
    let output = "";
    child.stdout.on("data", (chunk) => (output += String(chunk)));
    const code = await exitCode;
    const steps = output.match(/(?<=^applied )\d+/gm);
    if (steps) process.stderr.write(`postrider: applied the migration steps ${steps.join(", ")}\n`);
    if (code !== 0) throw failure(code);
    await this.#registration.afterMigrate(store);
  }

  /** Writes an event and returns its id. With a plain type, a payload other than a Uint8Array is sent as JSON. */
  emit<Tx extends Transaction, Input>(
    tx: Tx, type: EventType<Input, unknown>, payload: Exactly<Input>, options?: Omit<EventOptions, "contentType">,
  ): Result<Tx, string>;
  emit<Tx extends Transaction>(tx: Tx, type: EventType<void, unknown>): Result<Tx, string>;
  emit<Tx extends Transaction>(tx: Tx, type: string, payload?: unknown, options?: EventOptions): Result<Tx, string>;
  emit<Tx extends Transaction>(tx: Tx, type: AnyEventType, payload?: unknown, options: EventOptions = {}) {
    return this.#writeEvents(tx, (sql) => {
      (typeof type === "string" ? checkOptionsLeniently : checkOptions)(options, EVENT_OPTIONS);
      const event = newEvent(type, payload, options);
      const key = keyOf(event, options);
      this.#addTrace(event);
      return sql.emit(event, options.version, dueOf(options), key);
    });
  }

  /** Writes an event for each JSON payload, all or none, and returns their ids. */
  emitMany<Tx extends Transaction, Input>(
    tx: Tx, type: EventType<Input, unknown>, payloads: readonly Exactly<Input>[], options?: EventBatchOptions<Input>,
  ): Result<Tx, string[]>;
  emitMany<Tx extends Transaction, Payload>(
    tx: Tx, type: string, payloads: readonly Payload[], options?: EventBatchOptions<Payload>): Result<Tx, string[]>;
  emitMany<Tx extends Transaction>(
    tx: Tx, type: AnyEventType, payloads: readonly unknown[], options: EventBatchOptions<never> = {},
  ): Result<Tx, string[]> {
    return this.#writeEvents(tx, (sql) => {
      checkOptions(options, EVENT_BATCH_OPTIONS);
      const { aggregate, headers } = options;
      const shared = newEvent(typeof type === "string" ? type : type?.type, {}, { headers });
      this.#addTrace(shared);
      const events = batchOf(payloads, (payload) => {
        const own = { aggregate: typeof aggregate === "function" ? aggregate(payload) : aggregate };
        const event = newEvent(type, payload, own);
        if (event.contentType !== JSON_TYPE) throw new TypeError("A batch takes only JSON payloads.");
        return event;
      });
      return emitMany(sql, shared, events, dueOf(options));
    });
  }

  /** Writes a job and returns its id. The payload is stored as JSON. */
  enqueue<Tx extends Transaction, Input>(
    tx: Tx, job: Job<Input, unknown>, payload: Exactly<Input>, options?: JobOptions): Result<Tx, string>;
  enqueue<Tx extends Transaction>(tx: Tx, job: Job<void, unknown>): Result<Tx, string>;
  enqueue<Tx extends Transaction>(tx: Tx, name: string, payload?: unknown, options?: JobOptions): Result<Tx, string>;
  enqueue<Tx extends Transaction>(tx: Tx, job: AnyJob, payload?: unknown, given: JobOptions = {}) {
    return this.run(tx, (sql) => {
      (typeof job === "string" ? checkOptionsLeniently : checkOptions)(given, JOB_OPTIONS);
      return this.#enqueue(sql, job, payload, given, false);
    }) as Result<Tx, string>;
  }

  /** Like {@link enqueue}, and also says whether the job was skipped because of its unique or idempotency key. */
  tryEnqueue<Tx extends Transaction, Input>(
    tx: Tx, job: Job<Input, unknown>, payload: Exactly<Input>, options?: JobOptions): Result<Tx, Enqueued>;
  tryEnqueue<Tx extends Transaction>(
    tx: Tx, name: string, payload?: unknown, options?: JobOptions): Result<Tx, Enqueued>;
  tryEnqueue<Tx extends Transaction>(tx: Tx, job: AnyJob, payload?: unknown, options: JobOptions = {}) {
    return this.run(tx, (sql) => {
      checkOptions(options, JOB_OPTIONS);
      return this.#enqueue(sql, job, payload, options, true);
    }) as Result<Tx, Enqueued>;
  }

  /** Writes a job for each payload, all or none, and returns their ids. A function gives each job its own options. */
  enqueueMany<Tx extends Transaction, Input>(
    tx: Tx, job: Job<Input, unknown>, payloads: readonly Exactly<Input>[],
    options?: JobBatchOptions | OptionsOfEach<Exactly<Input>>,
  ): Result<Tx, string[]>;
  enqueueMany<Tx extends Transaction, Payload>(
    tx: Tx, name: string, payloads: readonly Payload[], options?: JobBatchOptions | OptionsOfEach<Payload>,
  ): Result<Tx, string[]>;
  enqueueMany<Tx extends Transaction>(
    tx: Tx, job: AnyJob, payloads: readonly unknown[], given: JobOptions | OptionsOfEach<never> = {},
  ) {
    return this.run(tx, (sql) => {
      if (typeof given === "function") return enqueueEach(sql, this.#jobsOf(job, payloads, given));
      checkOptions(given, JOB_OPTIONS);
      const options = withDefaults(job, given);
      if (options.uniqueKey != null || options.idempotencyKey != null) {
        throw new RangeError("The jobs of a batch cannot share a uniqueKey or an idempotencyKey. Pass a function that" +
          " returns the uniqueKey of each payload, or enqueue them one by one.");
      }
      const shared = newJob(job, "{}", options);
      const { type, headers } = shared.event;
      addCause(shared.event);
      this.#addTrace(shared.event);
      const events = batchOf(payloads, (payload) => new Event(newId(), type, jobPayloadOf(job, payload), headers));
      return enqueueMany(sql, shared, events);
    });
  }

  /** Returns undefined for a job that is unknown or purged. It needs no transaction, and also takes a pool. */
  getJob<Db extends Transaction>(db: Db, id: string): Result<Db, JobInfo | undefined> {
    return this.runAnywhere(db, (sql) => getJob(sql, jobIdOf(id)));
  }

  /**
   * Returns a page of the jobs that match the filter, newest first. Like `getJob`, it also takes a pool. It reads the
   * table until the page is full, so a filter that few jobs match is slow, except for the status "failed".
   */
  listJobs<Db extends Transaction>(db: Db, filter: JobFilter = {}): Result<Db, JobPage> {
    return this.runAnywhere(db, (sql) => listJobs(sql, filter));
  }

  /**
   * Polls until the job has finished, and returns its result. It rejects with {@link JobFailed}, {@link JobNotFound},
   * `ResultNotStored` or {@link WaitTimeout}. Pass a pool, or a connection that has no open transaction.
   */
  async waitForJob<Value = unknown>(db: Transaction, id: string, options: WaitOptions = {}): Promise<Value> {
    checkOptions(options, ["timeoutMs", "signal"]);
    const deadline = performance.now() + numberIn("timeoutMs", options.timeoutMs ?? 30_000, 0, Infinity);
    jobIdOf(id);
    if (await hasTransaction(db)) {
      throw new PostriderError("waitForJob cannot see a job's progress from within a transaction. Commit first.");
    }
    for (let pauseMs = 10; ; pauseMs = Math.min(pauseMs * 1.5, 500)) {
      const job = await this.getJob(db, id);
      if (!job) throw new JobNotFound(`There is no job ${id}. It was not committed, or has been purged.`);
      if (job.status === "completed") return job.result as Value;
      if (job.status !== "pending" && job.status !== "dispatched") throw new JobFailed(job);
      const leftMs = deadline - performance.now();
      if (leftMs <= 0) throw new WaitTimeout(`The job ${job.name} ${id} is still ${job.status}.`);
      await sleep(Math.min(pauseMs, leftMs), undefined, { signal: options.signal });
    }
  }

  /**
   * Cancels a job that waits, or asks one that runs to stop. A running job is not retried, but it can still complete.
   * Returns false if the job is unknown or has finished.
   */
  cancelJob<Tx extends Transaction>(tx: Tx, id: string): Result<Tx, boolean> {
    return this.run(tx, (sql) => cancelJob(sql, jobIdOf(id)));
  }

  /** Changes when a job is due. Returns false unless the job waits. */
  rescheduleJob<Tx extends Transaction>(tx: Tx, id: string, due: DueOptions): Result<Tx, boolean> {
    return this.run(tx, (sql) => {
      checkOptions(due, DUE_OPTIONS);
      return rescheduleJob(sql, jobIdOf(id), dueOf(due));
    });
  }

  /** Adds the schedule `name`, or changes it. Running workers then enqueue the job at the times of `options.cron`. */
  setSchedule<Tx extends Transaction, Input>(
    tx: Tx, name: string, job: Job<Input, unknown>, payload: Exactly<Input>, options: ScheduleOptions,
  ): Result<Tx, void>;
  setSchedule<Tx extends Transaction>(
    tx: Tx, name: string, job: string, payload: unknown, options: ScheduleOptions): Result<Tx, void>;
  setSchedule<Tx extends Transaction>(tx: Tx, name: string, job: AnyJob, payload: unknown, options: ScheduleOptions) {
    return this.run(tx, (sql) => setSchedule(sql, newSchedule(name, job, payload, options)));
  }

  /** Returns false if there is no such schedule. The jobs that it has enqueued stay. */
  deleteSchedule<Tx extends Transaction>(tx: Tx, name: string): Result<Tx, boolean> {
    return this.run(tx, (sql) => deleteSchedule(sql, name));
  }

  /** Starts a saga when the transaction commits, and returns its id. A second start with the key does nothing. */
  startSaga<Tx extends Transaction, Input>(
    tx: Tx, saga: SagaDefinition<Input>, key: SagaKey, input: Exactly<Input>, options?: StartOptions,
  ): Result<Tx, string>;
  startSaga<Tx extends Transaction>(tx: Tx, saga: SagaDefinition<void>, key: SagaKey): Result<Tx, string>;
  startSaga<Tx extends Transaction>(
    tx: Tx, name: string, key: SagaKey, input?: unknown, options?: StartOptions): Result<Tx, string>;
  startSaga<Tx extends Transaction>(tx: Tx, saga: AnySaga, key: SagaKey, input?: unknown, options: StartOptions = {}) {
    return this.run(tx, (sql) => startSaga(this.journal(sql), saga, key, input, options));
  }

  /** Sends a signal when the transaction commits. It is kept until a wait takes it, even before the start. */
  signal<Tx extends Transaction>(
    tx: Tx, saga: AnySaga, key: SagaKey, name: string, value: unknown = true, options: SignalOptions = {},
  ): Result<Tx, SendOutcome> {
    return this.run(tx, (sql) => sendSignal(this.journal(sql), saga, key, name, value, options));
  }

  /** Asks a saga to undo its steps. That has no effect once it has passed its pivot or has finished. */
  cancelSaga<Tx extends Transaction>(
    tx: Tx, saga: AnySaga, key: SagaKey, options: SendOptions = {},
  ): Result<Tx, SendOutcome> {
    return this.run(tx, (sql) => cancelSaga(this.journal(sql), saga, key, options));
  }

  /** Returns undefined for a saga that has not started or is purged. It needs no transaction, and also takes a pool. */
  getSaga<Db extends Transaction, Output>(
    db: Db, saga: SagaDefinition<never, Output>, key: SagaKey): Result<Db, SagaInfo<Stored<Output>> | undefined>;
  getSaga<Db extends Transaction>(db: Db, name: string, key: SagaKey): Result<Db, SagaInfo | undefined>;
  getSaga<Db extends Transaction>(db: Db, saga: AnySaga, key: SagaKey): unknown {
    return this.runAnywhere(db, (sql) => this.journal(sql).info(idOf(saga, key)));
  }

  /** Returns a page of the sagas that match, newest first. It needs no transaction, and also takes a pool. */
  listSagas<Db extends Transaction>(db: Db, filter: SagaFilter = {}): Result<Db, SagaPage> {
    return this.runAnywhere(db, (sql) => listSagas(this.journal(sql), filter));
  }

  /**
   * Polls until the saga has completed, and returns its result. No transaction may be open.
   * It throws {@link SagaFailed} if the saga ends in another way, {@link WaitTimeout}, or {@link SagaNotFound}.
   */
  waitForSaga<Output>(
    db: Transaction, saga: SagaDefinition<never, Output>, key: SagaKey, options?: WaitOptions): Promise<Stored<Output>>;
  waitForSaga(db: Transaction, name: string, key: SagaKey, options?: WaitOptions): Promise<unknown>;
  async waitForSaga(db: Transaction, saga: AnySaga, key: SagaKey, options: WaitOptions = {}): Promise<unknown> {
    checkOptions(options, ["timeoutMs", "signal"]);
    const deadline = performance.now() + numberIn("timeoutMs", options.timeoutMs ?? 30_000, 0, Infinity);
    const id = idOf(saga, key);
    if (await hasTransaction(db)) {
      throw new PostriderError("waitForSaga cannot see a saga's progress from within a transaction. Commit first.");
    }
    for (let pauseMs = 10; ; pauseMs = Math.min(pauseMs * 1.5, 500)) {
      const info = await this.runAnywhere(db, (sql) => this.journal(sql).info(id));
      if (!info) throw new SagaNotFound(`There is no saga ${id}. Its start was not committed, or it has been purged.`);
      if (info.state === "completed") return info.result;
      if (info.finished) throw new SagaFailed(info);
      const leftMs = deadline - performance.now();
      const hint = info.stuckReason && ` It is stuck with ${info.stuckReason}.`;
      if (leftMs <= 0) throw new WaitTimeout(`The saga ${info.name} ${id} is still ${info.state}.${hint}`);
      await sleep(Math.min(pauseMs, leftMs), undefined, { signal: options.signal });
    }
  }

  /** Writes the event's receipt to the inbox. Returns false for a duplicate, which you should skip. */
  claim<Tx extends Transaction>(tx: Tx, event: Event, consumer: string, source = "default") {
    return this.run(tx, (sql) => sql.claim([consumer, source, event.id, contentHash(event, false)]));
  }

  /**
   * Passes a saga command through the barrier, calls the handler if it must run, and writes the reply.
   * The handler returns the reply's payload or throws {@link Refused}. After any other error, roll back.
   */
  async answer(tx: Transaction, command: Event, handler: () => unknown, kind: StepKind = "action"): Promise<void> {
    await drive(this.#answer(tx, command, () => handler(), kind));
  }

  /**
   * Wraps a handler in a transaction with a receipt, so that its changes happen once per job or message.
   * The handler's own commits and its checkpoints take effect when that transaction commits.
   */
  inbox<Db extends object, Payload = unknown>(
    database: PerStore<Db>, handler: TransactionalHandler<Payload, TransactionOf<Db>>): Handler<Payload>;
  inbox<Tx, Payload = unknown>(database: Orm<Tx>, handler: TransactionalHandler<Payload, Tx>): Handler<Payload>;
  inbox<Tx extends Transaction, Payload = unknown>(
    database: Database<Tx>, handler: TransactionalHandler<Payload, Tx>): Handler<Payload>;
  inbox<Tx extends Transaction, Payload>(database: Source<Tx>, handler: TransactionalHandler<Payload, Tx>) {
    const previous = {};
    const alone = this.#transactional(database, handler, (tx, attempt, call, proof, merging) =>
      (merging?.isOn ? this.#onceMerged(tx, attempt, call, merging)
        : this.#once(tx, attempt, call, proof, new Inbox(attempt.receipt, previous), merging)), true);
    const wrapped: Handler<Payload> = (attempt) => {
      if (!attempt.mayShare || !attempt.isRecallable || attempt.scope || database instanceof PerStore) {
        return alone(attempt);
      }
      const line = this.#lines.get(database) ?? new Line();
      this.#lines.set(database, line);
      const call = (tx: Transaction) => handler(attempt, isOrm(database) ? (tx as Orm<Tx>).native : (tx as Tx));
      return line.run({ attempt, call }, (members) => this.#together(database, attempt, members), () => alone(attempt));
    };
    transactionalHandlers.add(wrapped);
    return wrapped;
  }

  /** Wraps the handler of a saga command, so that {@link answer} runs it in a transaction. */
  sagaStep<Db extends object, Payload = unknown>(
    database: PerStore<Db>, handler: TransactionalHandler<Payload, TransactionOf<Db>>, kind?: StepKind,
  ): Handler<Payload>;
  sagaStep<Tx, Payload = unknown>(
    database: Orm<Tx>, handler: TransactionalHandler<Payload, Tx>, kind?: StepKind): Handler<Payload>;
  sagaStep<Tx extends Transaction, Payload = unknown>(
    database: Database<Tx>, handler: TransactionalHandler<Payload, Tx>, kind?: StepKind): Handler<Payload>;
  sagaStep<Tx extends Transaction, Payload>(
    database: Source<Tx>,
    handler: TransactionalHandler<Payload, Tx>,
    kind: StepKind = "action",
  ) {
    return this.#transactional(database, handler,
      (tx, attempt, call, proof) => this.#answer(tx, attempt, call, kind, proof, !attempt.testTransaction));
  }

  /** @internal */
  get names(): Names {
    return this.#options;
  }

  /** @internal */
  get transactions(): Transactions {
    return this.#transactions;
  }

  /** @internal */
  tablesOf(tx: Transaction, scope = scopeOf(tx)): string {
    return tablesWithin(scope, this.#names);
  }

  /** @internal */
  journal({ dialect, tables }: Pick<Statements, "dialect" | "tables">): Journal {
    return new Journal(new Statements(dialect, tables), (event) => this.#addTrace(event));
  }

  /** @internal */
  run<Tx extends Transaction, T>(tx: Tx, operation: (sql: Statements) => Steps<T>): Result<Tx, T> {
    return run(tx, (dialect) => operation(new Statements(dialect, this.tablesOf(tx))));
  }

  /** @internal */
  runAnywhere<Db extends Transaction, T>(db: Db, operation: (sql: Statements) => Steps<T>): Result<Db, T> {
    return runAnywhere(db, (dialect) => operation(new Statements(dialect, this.tablesOf(db))));
  }

  /** The statements go first, so that they keep their place among the application's own. */
  #writeEvents<Tx extends Transaction, T>(tx: Tx, operation: (sql: Statements) => Steps<T>): Result<Tx, T> {
    const registration = this.#registration;
    if (!registration.isDue) return this.run(tx, operation);
    let waiting: Promise<unknown> | undefined;
    const result = this.run(tx, function* (sql) {
      const written = yield* operation(sql);
      if (sql.dialect === "sqlite") yield* registration.afterWriteOnSqlite(sql);
      else waiting = registration.afterWriteOnServer();
      return written;
    });
    if (!(result instanceof Promise)) return result;
    return result.then(async (written: unknown) => {
      await waiting;
      return written;
    }) as Result<Tx, T>;
  }

  *#enqueue(sql: Statements, job: AnyJob, payload: unknown, given: JobOptions, reports: boolean): Steps<unknown> {
    const written = newJob(job, jobPayloadOf(job, payload), withDefaults(job, given));
    const key = keyOf(written.event, given);
    addCause(written.event);
    this.#addTrace(written.event);
    // Only `postrider_enqueue` gives a job another id than its event.
    if (reports) written.isPlain = false;
    const isUnique = written.uniqueKey !== null && sql.dialect !== "postgres";
    const id = yield* isUnique ? writeUniqueJob(sql, written) : sql.enqueue(written, key);
    return reports ? { id, skipped: id !== written.event.id } : id;
  }

  #jobsOf(job: AnyJob, payloads: readonly unknown[], optionsOf: OptionsOfEach<never>): NewJob[] {
    const jobs: NewJob[] = [];
    batchOf(payloads, (payload, index) => {
      const options: JobOptions = optionsOf(payload, index);
      if (typeof (options as PromiseLike<unknown> | undefined)?.then === "function") {
        throw new TypeError("The function that returns the options cannot be asynchronous.");
      }
      checkOptions(options, JOB_OPTIONS);
      if (options.replace || options.idempotencyKey != null) {
        throw new RangeError("A batch takes no replace or idempotencyKey. Enqueue such jobs one by one.");
      }
      const made = newJob(job, jobPayloadOf(job, payload), withDefaults(job, options));
      addCause(made.event);
      this.#addTrace(made.event);
      jobs.push(made);
      return made.event;
    });
    return jobs;
  }

  #transactional<Tx extends Transaction, Payload>(
    source: Source<Tx>,
    handler: TransactionalHandler<Payload, Tx>,
    flow: (tx: Tx, attempt: Attempt, call: (tx: Tx) => unknown, proof: Proof, merging?: Merging) => Flow<unknown>,
    isInbox = false,
  ): Handler<Payload> {
    checkFunction("The handler", handler);
    const wrapped: Handler<Payload> = async (attempt) => {
      const database = attempt.scope || source instanceof PerStore
        ? await this.#transactions.choose<Database<Tx> | Orm<Tx>>(source, attempt) : source;
      const proof: Proof = {};
      const merging = isInbox ? {} : undefined;
      const watch = new OutageWatch(attempt);
      const call = (given: Tx) => {
        watch.hasCalledHandler = true;
        return handler(attempt, isOrm(database) ? (given as Orm<Tx>).native : given);
      };
      try {
        const body = (tx: Tx) => watch.around(tx, flow(tx, attempt, call, proof, merging));
        const result = await this.#transactions.run(database, attempt, body, proof, merging);
        attempt.hasReceipt ||= isInbox;
        return result;
      } catch (error) {
        throw watch.judge(error);
      }
    };
    transactionalHandlers.add(wrapped);
    return wrapped;
  }

  #together<Tx extends Transaction>(database: Database<Tx> | Orm<Tx>, leader: Attempt, members: Member[]) {
    const [proof, merging]: [Proof, Merging] = [{}, {}];
    const body = (tx: Tx) => callAll(tx, this.tablesOf(tx), members, proof, merging);
    return this.#transactions.run(database, leader, body, proof, merging);
  }

  /** Returns the handler's result, or nothing for a duplicate. */
  *#once<Tx extends Transaction>(
    tx: Tx, attempt: Attempt, handler: (tx: Tx) => unknown, proof: Proof, inbox: Inbox, merging?: Merging,
  ): Flow<unknown> {
    const connection = connectionOf(tx);
    if (connection instanceof Mysql) connection.isOwnTransaction = merging?.isPooled === true;
    const sql = new Statements(connection.dialect, this.tablesOf(tx));
    attempt.wasDuplicate = !(yield* perform(connection, inbox.enter(sql)));
    if (attempt.wasDuplicate) return;
    let hasReturned = false;
    try {
      const result = finished(yield* deferringCommits(tx, handler));
      hasReturned = true;
      yield* perform(connection, inbox.leave(sql), true);
      proof.find = () => sql.hasReceipt(attempt.receipt);
      return result;
    } catch (error) {
      yield* perform(connection, inbox.afterFailure(sql, new Failure(error, hasReturned), attempt), true);
      throw error;
    }
  }

  *#onceMerged<Tx extends Transaction>(
    tx: Tx, attempt: Attempt, handler: (tx: Tx) => unknown, merging: Merging,
  ): Flow<unknown> {
    const sql = new Statements("postgres", this.tablesOf(tx));
    attempt.wasDuplicate = (yield* wait(beginMerged(tx as MergingClient, sql, [attempt.receipt]))) === 0;
    if (attempt.wasDuplicate) return yield* perform(connectionOf(tx), sql.requireDuplicate(attempt.receipt), true);
    const preventRetry = (error: unknown, hasReturned: boolean) =>
      perform(connectionOf(tx), new Failure(error, hasReturned).preventRetry(sql, attempt), true);
    merging.afterFailedCommit = (error) => drive(preventRetry(error, true));
    try {
      return finished(yield* deferringCommits(tx, handler));
    } catch (error) {
      yield* preventRetry(error, false);
      throw error;
    }
  }

  *#answer<Tx extends Transaction>(
    tx: Tx, command: Event, handler: (tx: Tx) => unknown, kind: StepKind, proof: Proof = {}, mayCommit = false,
  ): Flow<void> {
    if ("saga-replay" in command.headers) return;
    const barrier = new Barrier(command, kind, this.#trace(command.headers));
    const connection = connectionOf(tx);
    const sql = new Statements(connection.dialect, this.tablesOf(tx));
    if (!(yield* perform(connection, barrier.enter(sql)))) return;
    let reply: Reply | undefined;
    try {
      try {
        reply = { answer: "ok", payload: stringify(finished(yield* deferringCommits(tx, handler)) ?? {}, "reply") };
      } catch (error) {
        if (!(error instanceof Refused)) throw error;
        reply = { answer: "refused", code: error.code && cleanCode(error.code) };
      }
      yield* perform(connection, barrier.leave(sql, reply), true);
    } catch (error) {
      if (mayCommit) yield* perform(connection, barrier.afterFailure(sql, error, reply !== undefined), true);
      throw error;
    }
    proof.find = () => barrier.isStored(sql);
  }

  #trace(cause: Record<string, string>): Record<string, string> {
    const headers = traceHeaders(cause);
    this.#options.inject?.(headers);
    return headers;
  }

  /**
   * Runs after the key's hash was taken, because a repeated request has another trace context. The headers are then
   * complete, so it also checks that a relay can read them.
   */
  #addTrace({ headers }: Event): void {
    if (!headers.traceparent) Object.assign(headers, this.#trace(currentEvent.getStore()?.headers ?? {}), { ...headers });
    if (Buffer.byteLength(JSON.stringify(headers)) > MAX_HEADER_BYTES) {
      throw new RangeError("The headers can have at most 4 MiB as JSON. Move some into the payload.");
    }
  }
}

const MAX_HEADER_BYTES = 4 * 1024 * 1024;

const within = (value: number, low: number, high: number) => Number.isInteger(value) && value >= low && value <= high;

/** The client behind the package's functions. */
export const defaultClient = new Client();
