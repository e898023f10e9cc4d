/** Everything that runs on the application's own database connection. */

import { types } from "node:util";
import { Barrier, type Reply, type StepKind } from "./barrier.js";
import { deferringCommits } from "./deferral.js";
import { connectionOf, perform, type Result, run, type Transaction } from "./drivers.js";
import { ProgramError, Refused } from "./errors.js";
import { type Aggregate, contentHash, currentTrace, Event, JSON_TYPE, newId, traceHeaders } from "./event.js";
import { Inbox } from "./inbox.js";
import { type Names, start } from "./program.js";
import { finished } from "./results.js";
import { checkNames, type Due, type Key, type NewJob, Statements } from "./statements.js";
import { drive, type Flow, type Steps } from "./steps.js";
import { type Database, Transactions } from "./transactions.js";
import type { Attempt, Handler } from "./worker.js";

const MAX_DELAY_MS = 10 * 365 * 86_400_000;

export interface ClientOptions extends Names {
  /** Adds the current trace context: `(headers) => propagation.inject(context.active(), headers)`. */
  inject?: (headers: Record<string, string>) => void;
  /**
   * The number of handlers under `inbox` and `sagaStep` that may be in a transaction at once. By default it is one
   * less than the size of their pool, and 4 if they get their transactions from a function.
   */
  maxTransactions?: number;
}

export interface WriteOptions {
  headers?: Record<string, string>;
  delayMs?: number;
  /** Like `delayMs`, but a point in time. */
  at?: Date;
  /** A repeated call with this key writes nothing, and returns the id from the first call. */
  idempotencyKey?: string;
  /** The namespace of the key, "default" unless you set it. */
  idempotencyScope?: string;
}

export interface EventOptions extends WriteOptions {
  /** The entity that the event belongs to. Its events are delivered in order. */
  aggregate?: { type: string; id: string | number | bigint };
  version?: number;
  contentType?: string;
  id?: string;
}

export interface JobOptions extends WriteOptions {
  /** "default" unless you set it. */
  queue?: string;
  /** From -100 to 100. Lower numbers run first. */
  priority?: number;
  maxAttempts?: number;
  /** While a job with this name and key waits or runs, the call writes nothing and returns that job's id. */
  uniqueKey?: string;
  /** Jobs of a queue that have the same key run one at a time, in order. */
  serialKey?: string;
}

export type TransactionalHandler<Payload, Tx> = (attempt: Attempt<Payload>, tx: Tx) => unknown;

/** Writes to Postrider's tables in transactions that the application has opened. */
export class Client {
  readonly #options: ClientOptions;
  readonly #tables: string;
  readonly #transactions: Transactions;

  constructor(options: ClientOptions = {}) {
    const { schema = "", prefix = "" } = options;
    if (![schema, prefix].every((name) => /^([a-z_][a-z0-9_]*)?$/.test(name))) {
      throw new RangeError("schema and prefix may contain a-z, 0-9 and _, and must not start with a digit.");
    }
    if (!within(options.maxTransactions ?? 1, 1, Infinity)) throw new RangeError("maxTransactions must be 1 or more.");
    this.#transactions = new Transactions(options.maxTransactions);
    this.#options = options;
    this.#tables = schema ? `"${schema}".${prefix}` : prefix;
  }

  /** Creates or updates Postrider's tables. `store` is a URL such as "sqlite:app.db". */
  async migrate(store?: string): Promise<void> {
    const { child, exitCode } = start(["migrate"], this.#options, { POSTRIDER_STORE: store });
    child.stdout.resume();
    const code = await exitCode;
    if (code !== 0) throw new ProgramError(`postrider migrate failed with ${code}.`);
  }

  /** Writes an event and returns its id. The payload is sent as JSON, unless it is a Uint8Array. */
  emit<Tx extends Transaction>(tx: Tx, type: string, payload?: unknown, options: EventOptions = {}) {
    return this.run(tx, (sql) => {
      const isBinary = types.isUint8Array(payload);
      const aggregate = aggregateOf(options);
      const contentType = options.contentType ?? (isBinary ? "application/octet-stream" : JSON_TYPE);
      const id = options.id?.toLowerCase() ?? newId();
      const body = isBinary ? payload : payloadOf(payload);
      const event = new Event(id, type, body, headersOf(options), aggregate, contentType);
      checkNames({ type: type ?? "", "aggregate.type": aggregate?.type, "aggregate.id": aggregate?.id, contentType });
      if (!/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(id)) throw new RangeError("id must be a UUID.");
      if (options.version !== undefined && !aggregate) throw new RangeError("version needs an aggregate.");
      const key = keyOf(event, options);
      this.#addTrace(event);
      return sql.emit(event, options.version, dueOf(options), key);
    });
  }

  /** Writes a job and returns its id. The payload is stored as JSON. */
  enqueue<Tx extends Transaction>(tx: Tx, name: string, payload?: unknown, options: JobOptions = {}) {
    return this.run(tx, (sql) => {
      const { queue = "default", priority = 0, maxAttempts = null, uniqueKey = null, serialKey = null } = options;
      if (!/^[\w.-]{1,64}$/.test(name ?? "") || !/^[a-z0-9_.-]{1,64}$/.test(queue)) {
        throw new RangeError("Job and queue names have 1 to 64 letters, digits, _, . or -. Queues are in lower case.");
      }
      if (!within(priority, -100, 100) || !within(maxAttempts ?? 1, 1, 65)) {
        throw new RangeError("priority must be from -100 to 100, and maxAttempts from 1 to 65.");
      }
      checkNames({ uniqueKey, serialKey });
      const event = new Event(newId(), name, payloadOf(payload), headersOf(options));
      const job: NewJob = { event, queue, due: dueOf(options), uniqueKey, serialKey, priority, maxAttempts };
      const key = keyOf(event, options);
      if (key && uniqueKey) throw new RangeError("Give either an idempotency key or a unique key.");
      this.#addTrace(event);
      return sql.enqueue(job, key);
    });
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
  inbox<Tx extends Transaction, Payload = unknown>(
    database: Database<Tx>,
    handler: TransactionalHandler<Payload, Tx>,
  ): Handler<Payload> {
    return (attempt) =>
      this.#transactions.run(database, attempt, (tx) => this.#once(tx, attempt, (given) => handler(attempt, given)));
  }

  /** Wraps the handler of a saga command, so that {@link answer} runs it in a transaction. */
  sagaStep<Tx extends Transaction, Payload = unknown>(
    database: Database<Tx>,
    handler: TransactionalHandler<Payload, Tx>,
    kind: StepKind = "action",
  ): Handler<Payload> {
    return (attempt) => this.#transactions.run(database, attempt, (tx) =>
      this.#answer(tx, attempt, (given) => handler(attempt, given), kind));
  }

  /** @internal */
  run<Tx extends Transaction, T>(tx: Tx, operation: (sql: Statements) => Steps<T>): Result<Tx, T> {
    return run(tx, (dialect) => operation(new Statements(dialect, this.#tables)));
  }

  *#once<Tx extends Transaction>(tx: Tx, attempt: Attempt, handler: (tx: Tx) => unknown): Flow<void> {
    const connection = connectionOf(tx);
    const sql = new Statements(connection.dialect, this.#tables);
    const inbox = new Inbox(attempt.receipt);
    if (!(yield* perform(connection, inbox.enter(sql)))) return;
    try {
      finished(yield* deferringCommits(tx, handler));
      yield* perform(connection, inbox.leave(sql), true);
    } catch (error) {
      yield* perform(connection, inbox.afterFailure(sql), true);
      throw error;
    }
  }

  *#answer<Tx extends Transaction>(tx: Tx, command: Event, handler: (tx: Tx) => unknown, kind: StepKind): Flow<void> {
    if ("saga-replay" in command.headers) return;
    const barrier = new Barrier(command, kind, this.#trace(command.headers));
    const connection = connectionOf(tx);
    const sql = new Statements(connection.dialect, this.#tables);
    if (!(yield* perform(connection, barrier.enter(sql)))) return;
    let reply: Reply;
    try {
      reply = { answer: "ok", payload: toJson(finished(yield* deferringCommits(tx, handler))) };
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      reply = { answer: "refused", code: error.code };
    }
    yield* perform(connection, barrier.leave(sql, reply), true);
  }

  #trace(cause: Record<string, string>): Record<string, string> {
    const headers = traceHeaders(cause);
    this.#options.inject?.(headers);
    return headers;
  }

  /** Runs after the key's hash was taken, because a repeated request has another trace context. */
  #addTrace({ headers }: Event): void {
    if (!headers.traceparent) Object.assign(headers, this.#trace(currentTrace.getStore() ?? {}), { ...headers });
  }
}

const within = (value: number, low: number, high: number) => Number.isInteger(value) && value >= low && value <= high;

const toJson = (payload: unknown) => JSON.stringify(payload ?? {});

/** Refuses the values whose whole content JSON.stringify would drop. */
function payloadOf(payload: unknown): string {
  if (types.isPromise(payload)) throw new TypeError("The payload is a promise. Add the missing `await`.");
  const json = toJson(payload);
  if (json === "{}" && (types.isMap(payload) || types.isSet(payload)) && payload.size > 0) {
    throw new TypeError("A Map or a Set cannot be written as JSON. Convert it to an object or an array.");
  }
  return json;
}

function aggregateOf({ aggregate }: EventOptions): Aggregate | undefined {
  if (aggregate === undefined || aggregate === null) return undefined;
  const id = String(aggregate.id ?? "");
  if (id === "" || Number.isNaN(aggregate.id) || (typeof aggregate.id === "object" && id.startsWith("[object "))) {
    throw new RangeError("aggregate.id must be a string or a number. If it is generated, save the row first.");
  }
  return { type: aggregate.type ?? "", id };
}

function headersOf({ headers = {} }: WriteOptions): Record<string, string> {
  if (Object.values(headers).some((value) => typeof value !== "string")) {
    throw new RangeError("The values of headers must be strings.");
  }
  return { ...headers };
}

function dueOf({ at, delayMs }: WriteOptions): Due {
  if (delayMs !== undefined && (at || !(delayMs >= 0 && delayMs <= MAX_DELAY_MS))) {
    throw new RangeError("Give either `at`, or a delayMs between 0 and 10 years.");
  }
  if (at && !(types.isDate(at) && at.getTime() >= 0)) throw new RangeError("`at` must be a valid Date.");
  return at ?? delayMs;
}

function keyOf(event: Event, { idempotencyScope = "default", idempotencyKey }: WriteOptions): Key | undefined {
  checkNames({ idempotencyScope, idempotencyKey });
  return idempotencyKey ? [idempotencyScope, idempotencyKey, contentHash(event, true)] : undefined;
}
