/** Runs handlers for the `postrider` program. */

import { PostriderError, ProgramError } from "./errors.js";
import { contentHash, Event } from "./event.js";
import { JOBS_WERE_RELEASED, StopSignals } from "./process.js";
import { type Names, start } from "./program.js";
import type { HeldProgress } from "./progress.js";
import { clip, guarded, type Logger } from "./results.js";
import { type RunFrame, Session } from "./session.js";
import type { Receipt } from "./statements.js";

const MAX_CHECKPOINT_BYTES = 64 * 1024;

export interface Update {
  percent?: number;
  note?: string;
  /** A string of at most 64 KiB for the next attempt. */
  checkpoint?: string;
  /** Moves the deadline to this long from now. */
  extendMs?: number;
}

/** One run of a handler, together with the job's or the message's event. */
export class Attempt<Payload = unknown> extends Event<Payload> {
  readonly number: number;
  readonly isLast: boolean;
  /** The same in every attempt of a job, and undefined for a message. */
  readonly jobId: string | undefined;
  /** What an earlier attempt has saved with {@link update}. */
  readonly checkpoint: string | undefined;
  /** @internal */
  held: HeldProgress | undefined;
  /** A message's topic, subject, routing key, stream or queue. It is undefined for a job. */
  readonly topic: string | undefined;
  /** What the broker says about a message, such as its `partition` or `correlation_id`. */
  readonly properties: Readonly<Record<string, string>>;
  readonly #run: RunFrame;
  readonly #session: Session;
  #controller: AbortController | undefined;
  #lastUpdate: Promise<unknown> | undefined;

  /** @internal */
  constructor(run: RunFrame, session: Session) {
    const { id, type, headers, aggregate_type, aggregate_id, content_type, payload, payload_base64 } = run.event;
    const aggregate = aggregate_type && aggregate_id ? { type: aggregate_type, id: aggregate_id } : undefined;
    super(id, type, payload ?? Buffer.from(payload_base64 ?? "", "base64"), headers, aggregate, content_type);
    this.number = run.attempt;
    this.isLast = run.last_attempt;
    this.jobId = run.delivery_id ?? undefined;
    this.checkpoint = run.checkpoint ?? undefined;
    this.topic = run.event.topic;
    this.properties = run.event.properties ?? {};
    this.#run = run;
    this.#session = session;
  }

  /** Aborts when the handler should stop. An AbortError that it then throws counts as a cancellation. */
  get signal(): AbortSignal {
    // Creating a signal costs more than the rest of an attempt, and most handlers never ask for it.
    return (this.#controller ??= new AbortController()).signal;
  }

  /**
   * Reports progress, saves a checkpoint or extends the timeout.
   * Returns false if the handler should stop, because it was cancelled or another attempt has replaced it.
   */
  async update({ percent, note, checkpoint, extendMs }: Update = {}): Promise<boolean> {
    if (Buffer.byteLength(checkpoint ?? "") > MAX_CHECKPOINT_BYTES) {
      throw new RangeError("A checkpoint can have at most 64 KiB.");
    }
    if (this.held?.keep({ percent, note, checkpoint, extendMs })) return !this.signal.aborted;
    if (this.held) checkpoint = undefined;
    const fields = { percent: whole(percent), note: clip(note, 200), checkpoint, extend_ms: whole(extendMs) };
    const asked = Promise.resolve(this.#lastUpdate).then(() => this.#session.ask(this.#run.id, fields));
    this.#lastUpdate = asked;
    const state = await asked;
    if (state.error) throw new PostriderError(state.error);
    return Boolean(state.current && !state.cancel_requested);
  }

  /** @internal */
  get timeoutMs(): number {
    return this.#run.timeout_ms;
  }

  /** @internal */
  get receipt(): Receipt {
    const { receipt, job = "", queue } = this.#run;
    if (!receipt) return [job, `queue:${queue}`, this.id, contentHash(this, false)];
    return [receipt.consumer, receipt.source, receipt.message_id, Buffer.from(receipt.content_hash, "hex")];
  }

  /** @internal */
  describe(): string {
    const { job } = this.#run;
    const quoted = JSON.stringify;
    const subject = job ? `Job ${job} ${this.jobId}` : `Message ${quoted(this.type)} ${quoted(this.id)}`;
    return `${subject} (attempt ${this.number})`;
  }

  /** @internal */
  cancel(): void {
    (this.#controller ??= new AbortController()).abort();
  }
}

/**
 * A handler succeeds by returning. It can throw {@link Retry}, {@link Fail} or {@link Snooze}. Any other error is
 * logged with its stack and its causes, and the handler is retried.
 */
export type Handler<Payload = unknown> = (attempt: Attempt<Payload>) => unknown;

export interface WorkerOptions extends Names {
  /** The number of handlers that run at once, by default 100. */
  concurrency?: number;
  /** Receives the errors of handlers, by default `console`. */
  logger?: Logger;
  /**
   * A handler that still runs when the worker has stopped could overlap its job's next attempt, so the worker then
   * ends the process with exit code 75. This option prevents that.
   */
  keepProcess?: boolean;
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
  /** By default the queue "default". */
  queues?: string[];
  /** Also stops when no job has run for this long. It waits at least 10 seconds for the first job. */
  idleTimeoutMs?: number;
}

export interface ReceiveOptions extends ServeOptions {
  broker: string;
  queue: string;
  consumer: string;
}

/** A set of handlers. If Postrider has started this process with --stdio, its command line replaces the options. */
export class Worker {
  readonly #options: WorkerOptions;
  readonly #jobs = new Map<string, Handler>();
  readonly #messages = new Map<string, Handler>();

  constructor(options: WorkerOptions = {}) {
    this.#options = options;
  }

  /** Registers the handler of a job. */
  job<Payload = unknown>(name: string, handler: Handler<Payload>): this {
    return this.#register(this.#jobs, name, handler as Handler);
  }

  /** Registers the handler of a type of received message. "*" matches all types that have no handler. */
  message<Payload = unknown>(type: string, handler: Handler<Payload>): this {
    return this.#register(this.#messages, type, handler as Handler);
  }

  /** Starts `postrider worker`, and runs jobs until it is stopped. */
  work(options: WorkOptions = {}): Promise<void> {
    return this.#serve(["worker", ...(options.queues ?? ["default"]).map((queue) => `--queue=${queue}`)], options);
  }

  /** Starts `postrider receive`, and handles the messages of a broker's queue until it is stopped. */
  receive(options: ReceiveOptions): Promise<void> {
    return this.#serve(["receive", `--from-queue=${options.queue}`, `--consumer=${options.consumer}`], options);
  }

  #register(handlers: Map<string, Handler>, name: string, handler: Handler): this {
    if (handlers.has(name)) throw new RangeError(`${name} already has a handler.`);
    handlers.set(name, handler);
    return this;
  }

  async #serve(words: string[], options: WorkOptions & { broker?: string }): Promise<void> {
    const { store, broker, args = [], signal } = options;
    const variables = { POSTRIDER_STORE: store, POSTRIDER_RECEIVE_FROM: broker };
    const program = process.env.POSTRIDER_STDIO
      ? undefined
      : start([...words, ...(options.relay ? ["--relay"] : []), ...args, "--stdio", "-"], this.#options, variables);
    const find = ({ job, event }: RunFrame) =>
      job ? this.#jobs.get(job) : (this.#messages.get(event.type) ?? this.#messages.get("*"));
    const { concurrency, logger = console, keepProcess = false } = this.#options;
    const session: Session = new Session(program?.child.stdin ?? process.stdout, {
      prepare: (run) => [new Attempt(run, session), find(run)],
      logger: guarded(logger),
      idleTimeoutMs: program && options.idleTimeoutMs,
      keepProcess,
    });
    session.send({ type: "hello", protocol: 1, concurrency, ping: true, pid: keepProcess ? undefined : process.pid });
    const signals = new StopSignals((hurry) => {
      if (hurry && session.ready) program?.child.kill("SIGTERM");
      else session.send({ type: "stop" });
    });
    const onAbort = () => {
      signals.request();
      signals.listen();
    };
    if (!signal) signals.listen();
    else if (signal.aborted) onAbort();
    else signal.addEventListener("abort", onAbort);
    try {
      const [code = 0] = await Promise.all([program?.exitCode, session.read(program?.child.stdout ?? process.stdin)]);
      if (code !== 0 && code !== JOBS_WERE_RELEASED) {
        throw new ProgramError(`postrider ${words[0]} failed with ${code}.`);
      }
    } finally {
      signal?.removeEventListener("abort", onAbort);
      signals.close();
    }
  }
}

const whole = (value: number | undefined) => value && Math.round(value);
