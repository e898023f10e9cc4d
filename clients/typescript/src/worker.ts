/** Runs handlers for the `postrider` program. */

import { Attempt, type Handler } from "./attempt.js";
import { Client, defaultClient } from "./client.js";
import type { Orm, Transaction } from "./drivers.js";
import type { EventType } from "./event_types.js";
import type { Exactly, Job } from "./jobs.js";
import { checkFunction, checkOptions, checkOptionsLeniently, integerIn } from "./options.js";
import { decodeJob, decoding, type ErrorHook, type Middleware, Pipeline } from "./pipeline.js";
import { attemptOptions, checkJobName } from "./policy.js";
import { atExit, JOBS_WERE_RELEASED, StopSignals } from "./process.js";
import { type Names, start } from "./program.js";
import { register, Registration } from "./registration.js";
import { defaultLogger, guarded, type Logger } from "./results.js";
import { Runner, type SagaFunction, type SagaOptions } from "./sagas/runner.js";
import type { AnyDatabase } from "./sagas/runtime.js";
import type { AnySaga, SagaDefinition } from "./sagas/values.js";
import { newSchedule, type Schedule, type ScheduleOptions } from "./schedules.js";
import { Session } from "./session.js";
import { recallableIfTransactional } from "./slots.js";
import { type PerStore, qualified } from "./stores.js";
import { Subscriber, type SubscriberOptions } from "./subscribers.js";
import type { Database, TransactionOf } from "./transactions.js";
import { type AnyEventType, type AnyJob } from "./writes.js";

const MAX_SCHEDULES = 1000;
const MAX_SCHEDULE_BYTES = 1000 * 1000;
const MAX_BYTES_WITH_NAMES = 100_000;
const SERVE_OPTIONS = ["store", "args", "relay", "signal"];

export interface WorkerOptions extends Names {
  /** The number of handlers that run at once, by default 100. */
  concurrency?: number;
  /** The maximum number of jobs that run at once from each named queue, as in `{ reports: 2 }`. */
  queueConcurrency?: Readonly<Record<string, number>>;
  /** Receives the errors of handlers and a line for each attempt. By default they go to standard error. */
  logger?: Logger;
  /**
   * A handler that still runs when the worker has stopped could overlap its job's next attempt, so the worker then
   * ends the process with exit code 75. This option prevents that.
   */
  keepProcess?: boolean;
  /**
   * What happens to a new event that no subscriber and no route matches, while this worker reads the events. It
   * replaces the setting `relay.unrouted`, whose default is "hold".
   */
  unrouted?: "hold" | "discard" | "fail";
  /**
   * The process registers the worker's subscribers when it calls `migrate` or first writes an event, through a client
   * with the same schema and prefix. Set this to false if that is another database, or if its role may not.
   */
  autoSubscribe?: boolean;
}

interface ServeOptions {
  /** The database URL, such as "sqlite:app.db". By default Postrider's configuration names it. */
  store?: string;
  /** Further options for the command. */
  args?: string[];
  /** Makes the same child also deliver events to the routes of its configuration. */
  relay?: boolean;
  /** Stops gracefully when it aborts. Without it, SIGINT and SIGTERM do so. Later signals stop sooner. */
  signal?: AbortSignal;
}

export interface WorkOptions extends ServeOptions {
  /** By default the setting `worker.queues`, or else "default" and those of definitions, schedules and sagas. */
  queues?: string[];
  /** Also stops when no job has run for this long. It waits at least 10 seconds for the first job. */
  idleTimeoutMs?: number;
}

/** What is empty comes from the settings of `[receive]`. */
export interface ReceiveOptions extends ServeOptions {
  broker: string;
  queue: string;
  consumer: string;
  /** The first name of a renamed consumer, under which its receipts stay. */
  renamedFrom?: string;
}

/** Returns the options of a call that may begin with the database URL. */
function withUrl<Options extends { store?: string }>(first: string | Options | undefined,
  afterUrl?: Omit<Options, "store">): Partial<Options> {
  if (typeof first !== "string" && first !== undefined) return first;
  return { store: first, ...afterUrl } as Partial<Options>;
}

/** A set of handlers. If Postrider has started this process with --stdio, its command line replaces the options. */
export class Worker {
  readonly #options: WorkerOptions;
  readonly #jobs = new Map<string, Handler>();
  readonly #messages = new Map<string, Handler>();
  readonly #pipeline = new Pipeline();
  readonly #schedules = new Map<string, Schedule>();
  readonly #subscribers: Subscriber[] = [];
  readonly #retired = new Set<string>();
  #sessions = 0;
  /** The limits that definitions state, until the worker has warned of a job that exceeds one. */
  readonly #definitions = new Map<string, object>();
  /** @internal */
  readonly namedQueues = new Set(["default"]);
  #client: Client | undefined;
  /** @internal */
  readonly sagas = new Map<string, Runner>();
  /** @internal */
  readonly logger: Logger;

  constructor(options: WorkerOptions = {}) {
    checkOptionsLeniently(options,
      ["schema", "prefix", "concurrency", "queueConcurrency", "logger", "keepProcess", "unrouted", "autoSubscribe"]);
    if (!["hold", "discard", "fail"].includes(options.unrouted ?? "hold")) {
      throw new RangeError('unrouted must be "hold", "discard" or "fail".');
    }
    for (const [queue, limit] of Object.entries(options.queueConcurrency ?? {})) {
      integerIn(`queueConcurrency.${queue}`, limit, 1, 1000);
    }
    this.#options = options;
    this.logger = guarded(options.logger ?? defaultLogger());
  }

  /**
   * Registers the handler of a job. With a definition, the attempt's payload has the definition's type.
   * `schedule` is short for a call of {@link schedule} with the job's name and an empty payload.
   * With the option `on`, the job is a subscriber, which runs for each of these events.
   */
  job<Payload>(
    job: AnyJob, handler: Handler<Exactly<Payload>>, options: SubscriberOptions<EventType<never, Payload>>): this;
  job<Payload>(job: Job<never, Payload>, handler: Handler<Exactly<Payload>>, options: SubscriberOptions<string>): this;
  job<Payload = unknown>(name: string, handler: Handler<Payload>, options: SubscriberOptions<string>): this;
  job(job: AnyJob, handler: Handler, options: SubscriberOptions): this;
  job<Payload>(job: Job<never, Payload>, handler: Handler<Exactly<Payload>>): this;
  job(job: Job<void>, handler: Handler<void>, schedule: ScheduleOptions): this;
  job<Payload = unknown>(name: string, handler: Handler<Payload>, schedule?: ScheduleOptions): this;
  job(job: AnyJob, given: Handler<never>, options?: ScheduleOptions | SubscriberOptions): this {
    const name = typeof job === "string" ? job : job?.name;
    if (typeof name !== "string") throw new TypeError("A job is a name, or the result of defineJob.");
    const handler = recallableIfTransactional(checkFunction("The handler", given) as Handler);
    const decoded = typeof job === "string" ? handler : decoding((attempt) => decodeJob(job, attempt), handler);
    const isSubscriber = options && "on" in options;
    if (options && !isSubscriber) this.schedule(name, job as string, undefined, options);
    if (typeof job !== "string" && job.defaults.queue) this.namedQueues.add(job.defaults.queue);
    if (typeof job !== "string" && !isSubscriber) this.#definitions.set(name, attemptOptions(job.defaults));
    if (isSubscriber) return this.#addSubscriber(new Subscriber(job, options), handler, decoded);
    return this.#register(this.#jobs, name, decoded);
  }

  /** `fallback` takes the events that have no definition. */
  #addSubscriber(subscriber: Subscriber, handler: Handler, fallback: Handler): this {
    const { job: name, queue } = subscriber.declaration;
    if (this.#sessions > 0) throw new RangeError(`Declare the subscriber ${name} before the worker starts.`);
    this.#register(this.#jobs, name, (attempt) => {
      const type = subscriber.types.get(attempt.type);
      return (type ? decoding(type.decode, handler) : fallback)(attempt);
    });
    this.#subscribers.push(subscriber);
    if (this.#options.autoSubscribe ?? true) Registration.of(this.#options).add(this);
    this.namedQueues.add(queue);
    return this;
  }

  /** @internal */
  get subscribers(): Subscriber[] {
    return this.#subscribers.filter(({ declaration }) => !this.#retired.has(declaration.job));
  }

  /** Ends a subscriber once no running worker declares it. Otherwise its events would wait for it. */
  retire(name: string): this {
    checkJobName(name);
    this.#retired.add(name);
    return this;
  }

  /** Registers the subscribers from a script that neither migrates nor writes, so that they miss no event. */
  async subscribe(urlOrOptions?: string | Pick<ServeOptions, "store" | "args">,
    afterUrl?: Pick<ServeOptions, "args">): Promise<void> {
    const options = withUrl(urlOrOptions, afterUrl);
    checkOptions(options, ["store", "args"]);
    await register(this.subscribers, this.#options, options.store, options.args);
    Registration.of(this.#options).remove(this);
  }

  /** Enqueues the job at the times of `options.cron`, once for all workers that declare the schedule `name`. */
  schedule<Input>(name: string, job: Job<Input, unknown>, payload: Exactly<Input>, options: ScheduleOptions): this;
  schedule(name: string, job: string, payload: unknown, options: ScheduleOptions): this;
  schedule(name: string, job: AnyJob, payload: unknown, options: ScheduleOptions): this {
    if (this.#schedules.has(name)) throw new RangeError(`The schedule ${name} is already declared.`);
    const schedule = newSchedule(name, job, payload, options);
    const all = [...this.#schedules.values(), schedule];
    if (all.length > MAX_SCHEDULES || Buffer.byteLength(JSON.stringify(all)) > MAX_SCHEDULE_BYTES) {
      throw new RangeError("A worker can declare up to 1000 schedules with 1 MB in total. Use setSchedule for more.");
    }
    this.#schedules.set(name, schedule);
    this.namedQueues.add(schedule.queue);
    return this;
  }

  /**
   * Registers the handler of a type of received message, or of a pattern such as "order.*" or "*". A message goes to
   * the handler of its exact type, or else to that of the longest pattern that matches.
   */
  message<Payload>(type: EventType<never, Payload>, handler: Handler<Exactly<Payload>>): this;
  message<Payload = unknown>(type: string, handler: Handler<Payload>): this;
  message(type: AnyEventType, given: Handler<never>): this {
    const handler = recallableIfTransactional(checkFunction("The handler", given) as Handler);
    if (typeof type === "string") return this.#register(this.#messages, type, handler);
    if (typeof type?.decode !== "function") throw new TypeError("A type is a string, or the result of defineEvent.");
    return this.#register(this.#messages, type.type, decoding(type.decode, handler));
  }

  /**
   * Registers a function as a saga. `database` is what `inbox` takes. Pass the result to `startSaga` and to
   * `saga.map`, to have inputs and results typed.
   */
  saga<Db extends object, Input = void, Output = void>(
    saga: SagaDefinition<Input, Output> | string, database: PerStore<Db>,
    body: SagaFunction<TransactionOf<Db>, Input, Output>, options?: SagaOptions,
  ): SagaDefinition<Input, Output>;
  saga<Tx, Input = void, Output = void>(
    saga: SagaDefinition<Input, Output> | string, database: Orm<Tx>, body: SagaFunction<Tx, Input, Output>,
    options?: SagaOptions,
  ): SagaDefinition<Input, Output>;
  saga<Tx extends Transaction, Input = void, Output = void>(
    saga: SagaDefinition<Input, Output> | string, database: Database<Tx>, body: SagaFunction<Tx, Input, Output>,
    options?: SagaOptions,
  ): SagaDefinition<Input, Output>;
  saga(saga: AnySaga, database: unknown, body: SagaFunction<never, never, unknown>, options: SagaOptions = {}) {
    const host = { sagas: this.sagas, client: this.client, logger: this.logger, pipeline: this.#pipeline };
    const runner = new Runner(host, saga, database as AnyDatabase, body, options);
    const { name, queue, version } = runner;
    this.#register(this.#jobs, `saga.${name}`, (attempt) => runner.handle(attempt));
    this.#register(this.#messages, `saga.${name}.reply`, (attempt) => runner.handle(attempt));
    this.sagas.set(name, runner);
    if (queue) this.namedQueues.add(queue);
    return { name, queue, version };
  }

  /** Runs `middleware` around every handler. The first one is the outermost. */
  use(middleware: Middleware): this {
    this.#pipeline.middleware.push(checkFunction("The middleware", middleware));
    return this;
  }

  /** Calls `hook` with each unexpected error, each {@link Fail}, and a {@link Retry} in the last attempt. */
  onError(hook: ErrorHook): this {
    this.#pipeline.errorHooks.push(checkFunction("The error hook", hook));
    return this;
  }

  /** @internal A client for this worker's tables. The default one shares its limit of transactions with `inbox`. */
  get client(): Client {
    const { schema, prefix } = this.#options;
    return (this.#client ??= schema || prefix ? new Client({ schema, prefix }) : defaultClient);
  }

  /** @internal */
  handlerOf({ job, type }: Attempt): Handler | undefined {
    const handler = job ? this.#jobs.get(job) : this.#messageHandler(type);
    return handler && this.#pipeline.around(handler, this.logger);
  }

  #messageHandler(type: string): Handler | undefined {
    let handler = this.#messages.get(type);
    for (let end = type.length; !handler && end > 0; end--) {
      if (type[end - 1] === ".") handler = this.#messages.get(`${type.slice(0, end)}*`);
    }
    return handler ?? this.#messages.get("*");
  }

  /** Starts `postrider worker`, and runs jobs until it is stopped. It takes the database URL, options, or both. */
  async work(urlOrOptions?: string | WorkOptions, afterUrl?: Omit<WorkOptions, "store">): Promise<void> {
    const options = withUrl(urlOrOptions, afterUrl);
    checkOptionsLeniently(options, [...SERVE_OPTIONS, "queues", "idleTimeoutMs"]);
    const queues = options.queues ?? [...this.namedQueues];
    const defaults = options.queues ? undefined : queues.join(",");
    return this.#serve(["worker", ...queues.map((queue) => `--queue=${queue}`)], options, defaults);
  }

  /** Starts `postrider receive`, and handles the messages of a broker's queue until it is stopped. */
  async receive(urlOrOptions?: string | Partial<ReceiveOptions>,
    afterUrl?: Partial<Omit<ReceiveOptions, "store">>): Promise<void> {
    const options = withUrl(urlOrOptions, afterUrl);
    checkOptionsLeniently(options, [...SERVE_OPTIONS, "broker", "queue", "consumer", "renamedFrom", "idleTimeoutMs"]);
    const { queue, consumer, renamedFrom } = options;
    const given = Object.entries({ "from-queue": queue, consumer, "renamed-from": renamedFrom });
    return this.#serve(["receive", ...given.flatMap(([name, value]) => (value ? `--${name}=${value}` : []))], options);
  }

  #register(handlers: Map<string, Handler>, name: string, handler: Handler): this {
    if (handlers.has(name)) throw new RangeError(`${name} already has a handler.`);
    handlers.set(name, handler);
    return this;
  }

  /** The fields of `hello`. The handlers' names only serve warnings, so a large frame goes without them. */
  #declarations(): object {
    const replies = [...this.sagas.keys()].map((name) => `saga.${name}.reply`);
    const fields = { schedules: [...this.#schedules.values()], retired: [...this.#retired],
      subscribers: this.subscribers.map(({ declaration }) => declaration) };
    const messages = [...this.#messages.keys()].filter((type) => !replies.includes(type));
    const all = { ...fields, jobs: [...this.#jobs.keys()], messages };
    const chosen = JSON.stringify(all).length <= MAX_BYTES_WITH_NAMES ? all : fields;
    const definitions = this.#definitions.size > 0 ? Object.fromEntries(this.#definitions) : undefined;
    return { ...Object.fromEntries(Object.entries(chosen).filter(([, list]) => list.length > 0)), definitions };
  }

  async #serve(words: string[], options: WorkOptions & { broker?: string }, defaults?: string): Promise<void> {
    const { store, broker, args = [], signal } = options;
    const { concurrency, queueConcurrency, keepProcess = false, unrouted } = this.#options;
    const variables = { POSTRIDER_STORE: store, POSTRIDER_RECEIVE_FROM: broker, POSTRIDER_DEFAULT_QUEUES: defaults,
      POSTRIDER_RELAY_UNROUTED: unrouted }; // `hello` is late for --relay.
    const program = process.env.POSTRIDER_STDIO
      ? undefined
      : start([...words, ...(options.relay ? ["--relay"] : []), ...args, "--stdio", "-"], this.#options, variables);
    const hasSeveralSubscribers = this.subscribers.length > 1;
    const session: Session = new Session(program?.child.stdin ?? process.stdout, {
      prepare: (run) => {
        const attempt = new Attempt(run, session);
        attempt.hasSeveralSubscribers = hasSeveralSubscribers;
        if (attempt.store) {
          const layout = session.stores;
          attempt.scope = { store: attempt.store, layout, isFollowed: Boolean(layout) || !qualified(this.#options) };
        }
        return [attempt, this.handlerOf(attempt)];
      },
      onSubscribed: () => Registration.of(this.#options).remove(this),
      logger: this.logger,
      idleTimeoutMs: program && options.idleTimeoutMs,
      keepProcess,
    });
    const pid = keepProcess ? undefined : process.pid;
    session.send({ type: "hello", protocol: 1, concurrency, queue_concurrency: queueConcurrency, ping: true,
      starts: true, stores: true, pid, unrouted, ...this.#declarations() });
    const removeExitHook = atExit((isBySignal) => (isBySignal ? session.stop() : session.flush()));
    const signals = new StopSignals((hurry) => {
      if (hurry && session.ready) program?.hurry();
      else session.stop();
    });
    const onAbort = () => {
      signals.request();
      signals.listen();
    };
    if (!signal) signals.listen();
    else if (signal.aborted) onAbort();
    else signal.addEventListener("abort", onAbort);
    this.#sessions++;
    try {
      const [code = 0] = await Promise.all([program?.exitCode, session.read(program?.child.stdout ?? process.stdin)]);
      const hasStopped = code === 0 || (code === JOBS_WERE_RELEASED && session.stopWasRequested);
      if (program && !hasStopped) throw program.failure(code);
    } finally {
      this.#sessions--;
      signal?.removeEventListener("abort", onAbort);
      removeExitHook();
      signals.close();
    }
  }
}
