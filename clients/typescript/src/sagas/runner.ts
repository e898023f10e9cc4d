/** A saga's function in a worker: it handles the turns, timers and replies of docs/internals/saga-journal.md. */

import type { Attempt } from "../attempt.js";
import type { Client } from "../client.js";
import { describeError } from "../error_text.js";
import { Fail } from "../errors.js";
import { checkFunction, checkOptions, integerIn, numberIn } from "../options.js";
import type { Pipeline } from "../pipeline.js";
import type { Logger } from "../results.js";
import type { Steps } from "../steps.js";
import { PerStore } from "../stores.js";
import { type Journal, replyOf, type StoredSteps, UNDO } from "./journal.js";
import { parseStored } from "../json.js";
import { Ledger } from "./ledger.js";
import { type AnyDatabase, Runtime } from "./runtime.js";
import { Saga } from "./saga.js";
import type { Step } from "./steps.js";
import { Interrupted, Suspended } from "./stops.js";
import { Turn } from "./turn.js";
import {
  type AnySaga, checkQueue, type Instance, isFinished, isUntouched, MAX_DELAY_MS, MAX_VERSION, nameOf,
} from "./values.js";

export interface SagaOptions {
  /** By default that of the definition, or 1. A saga keeps its starter's version, and older workers leave it alone. */
  version?: number;
  queue?: string;
  /** Writes an event such as saga.NAME.completed when the saga ends or gets stuck. These events need a route. */
  announce?: boolean;
  /** After that long a saga is compensated, or is only reported if it has passed its pivot. */
  deadlineMs?: number;
  /** The client whose `inject` and `maxTransactions` apply. It must have the worker's schema and prefix. */
  client?: Client;
}

export type SagaFunction<Tx, Input, Output> = (saga: Saga<Tx>, input: Input) => Output | PromiseLike<Output>;

/** What the sagas of a worker share. */
export interface Host {
  readonly sagas: ReadonlyMap<string, Runner>;
  readonly client: Client;
  readonly logger: Logger;
  readonly pipeline: Pipeline;
}

export class Runner {
  readonly name: string;
  readonly version: number;
  readonly queue: string | undefined;
  readonly announce: boolean;
  readonly deadlineMs: number | undefined;
  readonly client: Client;
  /** Set while `runSaga` runs, which also keeps a stuck saga from trying again. */
  rehearsal: { intercept(step: Step): void; errors: unknown[] } | undefined;

  constructor(
    readonly host: Host,
    saga: AnySaga,
    private readonly database: AnyDatabase | PerStore<AnyDatabase>,
    private readonly body: SagaFunction<never, never, unknown>,
    options: SagaOptions,
  ) {
    this.name = nameOf(saga);
    if (typeof database !== "function" && (typeof database !== "object" || database === null)) {
      throw new TypeError("The second argument must be what `inbox` takes, such as a pool.");
    }
    checkFunction("The saga's function", body);
    checkOptions(options, ["version", "queue", "announce", "deadlineMs", "client"]);
    const defined = typeof saga === "string" ? undefined : saga;
    const queue = options.queue ?? defined?.queue;
    this.version = integerIn("version", options.version ?? defined?.version ?? 1, 1, MAX_VERSION);
    this.queue = queue === undefined ? undefined : checkQueue(queue);
    this.announce = Boolean(options.announce);
    const { deadlineMs } = options;
    this.deadlineMs = deadlineMs == null ? undefined : Math.round(numberIn("deadlineMs", deadlineMs, 1, MAX_DELAY_MS));
    this.client = options.client ?? host.client;
  }

  async handle(attempt: Attempt): Promise<void> {
    attempt.isRecallable = true;
    const { client, database } = this;
    const runtime = this.runtimeFor(attempt, attempt.scope || database instanceof PerStore
      ? await client.transactions.choose<AnyDatabase>(database, attempt) : database);
    try {
      await (attempt.type === `saga.${this.name}.reply` ? this.storeReply(runtime) : this.wake(runtime));
    } catch (error) {
      if (!(error instanceof Suspended)) throw error instanceof Interrupted ? error.outcome : error;
    }
  }

  /** A replay leaves the database out, because it opens no transaction. */
  runtimeFor(attempt: Attempt, database = this.database): Runtime {
    return new Runtime(this.client, database as AnyDatabase, attempt, this.host.logger);
  }

  call(turn: Turn): unknown {
    const { body } = this;
    return body(new Saga<never>(turn), parseStored(turn.ledger.instance.input) as never);
  }

  async report(text: string, error: unknown, attempt: Attempt): Promise<void> {
    const { logger, pipeline } = this.host;
    if (error === undefined) return logger.error(text);
    logger.error(`${text} ${describeError(error)}`);
    this.rehearsal?.errors.push(error);
    await pipeline.report(error, attempt, logger);
  }

  private async wake(runtime: Runtime): Promise<void> {
    const { attempt } = runtime;
    const { id, timer } = (attempt.type === `saga.${this.name}` && attempt.payload ? attempt.payload : {}) as
      { id?: unknown; timer?: number };
    if (typeof id !== "string") {
      throw new Fail("not_a_saga_job",
        { detail: `Route only saga.${this.name}.reply to this job, and use startSaga to start.` });
    }
    if (timer !== undefined) return runtime.plain((journal) => journal.fireTimer(id, timer));
    const stored = await runtime.plain((journal) => load(journal, id));
    if (stored) await new Turn(this, new Ledger(runtime, this, ...stored)).run();
  }

  private async storeReply(runtime: Runtime): Promise<void> {
    const { headers } = runtime.attempt;
    if ("saga-replay" in headers) return;
    const { "saga-id": id = "", "saga-command-id": commandId = "" } = headers;
    const reply = replyOf(runtime.attempt);
    if (!reply || ![id, commandId].every((each) => /^[ -~]{36}$/.test(each))) {
      throw new Fail("invalid_reply",
        { detail: "A reply needs the headers saga-id, saga-command-id and saga-answer, and at most 1 MiB of JSON." });
    }
    await runtime.plain((journal) => journal.storeReply(this.name, id, commandId, reply));
  }
}

/** Returns undefined if there is nothing to run. */
function* load(journal: Journal, id: string): Steps<[Instance, StoredSteps] | undefined> {
  const instance = yield* journal.instanceForTurn(id);
  if (!instance) return undefined;
  const { state, progress } = instance;
  const canReopen = state === "completed" && !progress.pivot && !progress.erased;
  if (isFinished(state) && !(canReopen && (yield* journal.row(id, UNDO)))) return undefined;
  const hasNoSteps = isUntouched(instance) && progress.entries === 0;
  return [instance, hasNoSteps ? { entries: [], values: new Map() } : yield* journal.steps(id)];
}
