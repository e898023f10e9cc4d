/** Runs handlers for the `postrider` program, by the protocol of docs/reference/handler-protocol.md. */

import { inspect } from "node:util";
import { ContentConflict, Fail, PostriderError, ProgramError, Retry, Snooze } from "./errors.js";
import { contentHash, currentTrace, Event } from "./event.js";
import { type Names, start } from "./program.js";
import type { HeldProgress } from "./progress.js";
import type { Receipt } from "./statements.js";

const JOBS_WERE_RELEASED = 75;
const FIRST_FETCH_MS = 10_000;
const MAX_TRACEBACK = 16 * 1024;
const MAX_CHECKPOINT_BYTES = 64 * 1024;

interface RunFrame {
  type: "run";
  id: number;
  job?: string;
  queue?: string;
  delivery_id?: string;
  attempt: number;
  last_attempt: boolean;
  timeout_ms: number;
  checkpoint?: string | null;
  receipt?: { consumer: string; source: string; message_id: string; content_hash: string };
  event: {
    id: string;
    type: string;
    aggregate_type: string | null;
    aggregate_id: string | null;
    content_type: string;
    headers: Record<string, string>;
    payload?: string;
    payload_base64?: string;
    topic?: string;
    properties?: Record<string, string>;
  };
}

interface State {
  current?: boolean;
  cancel_requested?: boolean;
  error?: string;
}

type Frame = RunFrame | { type: "ready" } | { type: "cancel"; id: number } | ({ type: "state"; id: number } & State);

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
  cancel(): void {
    (this.#controller ??= new AbortController()).abort();
  }
}

/**
 * A handler succeeds by returning. It can throw {@link Retry}, {@link Fail} or {@link Snooze}. Any other error is
 * logged with its stack, and the handler is retried.
 */
export type Handler<Payload = unknown> = (attempt: Attempt<Payload>) => unknown;

export interface WorkerOptions extends Names {
  /** The number of handlers that run at once, by default 100. */
  concurrency?: number;
}

interface ServeOptions {
  /** The database URL, such as "sqlite:app.db". By default Postrider's configuration names it. */
  store?: string;
  /** Further options for the command. */
  args?: string[];
  /** Makes the same child also deliver events to the routes of its configuration. */
  relay?: boolean;
  /** Stops gracefully when it aborts. Without it, SIGINT and SIGTERM do so. */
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
    const session = new Session(program?.child.stdin ?? process.stdout, find, program && options.idleTimeoutMs);
    const stop = () => session.send({ type: "stop" });
    session.send({ type: "hello", protocol: 1, concurrency: this.#options.concurrency });
    if (signal?.aborted) stop();
    if (signal) signal.addEventListener("abort", stop);
    else process.on("SIGINT", stop).on("SIGTERM", stop);
    try {
      const [code = 0] = await Promise.all([program?.exitCode, session.read(program?.child.stdout ?? process.stdin)]);
      if (code !== 0 && code !== JOBS_WERE_RELEASED) {
        throw new ProgramError(`postrider ${words[0]} failed with ${code}.`);
      }
    } finally {
      signal?.removeEventListener("abort", stop);
      process.off("SIGINT", stop).off("SIGTERM", stop);
    }
  }
}

/** One connection to Postrider. */
class Session {
  private readonly running = new Map<number, Attempt>();
  private readonly states = new Map<number, (state: State) => void>();
  private unsent = "";
  private closed = false;
  private idleTimer: NodeJS.Timeout | undefined;

  constructor(
    private output: NodeJS.WritableStream,
    private find: (run: RunFrame) => Handler | undefined,
    private idleTimeoutMs: number | undefined,
  ) {
    // A write fails when Postrider has gone, which the end of the input reports.
    output.on("error", () => undefined);
  }

  async read(input: NodeJS.ReadableStream): Promise<void> {
    let partial = "";
    try {
      for await (const chunk of input.setEncoding("utf8")) {
        const lines = (chunk as string).split("\n");
        lines[0] = partial + lines[0];
        partial = lines.pop() ?? "";
        for (const line of lines) this.dispatch(JSON.parse(line) as Frame);
      }
    } finally {
      this.closed = true;
      clearTimeout(this.idleTimer);
      for (const attempt of this.running.values()) attempt.cancel();
      for (const resolve of this.states.values()) resolve({});
    }
  }

  ask(id: number, fields: object): Promise<State> {
    if (this.closed || !this.running.has(id)) return Promise.resolve({});
    this.send({ type: "update", id, ...fields });
    return new Promise((resolve) => this.states.set(id, resolve));
  }

  /** Frames that are sent in one turn of the event loop share a write. */
  send(frame: object): void {
    if (this.unsent === "") setImmediate(() => this.flush());
    this.unsent += `\x1e${JSON.stringify(frame)}\n`;
  }

  private flush(): void {
    if (!this.closed) this.output.write(this.unsent);
    this.unsent = "";
  }

  private dispatch(frame: Frame): void {
    if (frame.type === "run") {
      void this.start(frame);
    } else if (frame.type === "ready") {
      this.watchIdleness(FIRST_FETCH_MS);
    } else if (frame.type === "cancel") {
      this.running.get(frame.id)?.cancel();
    } else if (frame.type === "state") {
      this.states.get(frame.id)?.(frame);
      this.states.delete(frame.id);
    }
  }

  private async start(run: RunFrame): Promise<void> {
    const { id } = run;
    const attempt = new Attempt(run, this);
    this.running.set(id, attempt);
    this.watchIdleness();
    try {
      const handler = this.find(run);
      if (!handler) throw run.job ? new NoJobHandler() : new Fail("no_handler");
      // Once it is in use, AsyncLocalStorage slows down every promise, so untraced events leave it alone.
      await (attempt.headers.traceparent ? currentTrace.run(attempt.headers, handler, attempt) : handler(attempt));
      this.send({ type: "result", id, outcome: "done" });
    } catch (error) {
      this.send({ type: "result", id, ...resultOf(error, attempt) });
    }
    this.running.delete(id);
    this.watchIdleness();
  }

  private watchIdleness(minimumMs = 0): void {
    if (this.idleTimeoutMs === undefined) return;
    clearTimeout(this.idleTimer);
    if (this.running.size === 0 && !this.closed) {
      this.idleTimer = setTimeout(() => this.send({ type: "stop" }), Math.max(this.idleTimeoutMs, minimumMs));
    }
  }
}

const whole = (value: number | undefined) => value && Math.round(value);

/** Postrider refuses JSON with half of a surrogate pair, which slicing can leave behind. */
const clip = (text: string | undefined, length: number) => text && Buffer.from(text.slice(0, length)).toString();

/** During a rolling deployment, a newer worker may have the handler, so the job is snoozed. */
class NoJobHandler extends Error {}

function resultOf(error: unknown, attempt: Attempt): object {
  if (error instanceof NoJobHandler) return { outcome: "snooze", code: "no_handler", delay_ms: 15_000 };
  if (error instanceof Retry) {
    const { detail, delayMs } = error.options;
    return { outcome: "retry", code: error.code, detail: clip(detail, 200), delay_ms: whole(delayMs) };
  }
  if (error instanceof Fail) return { outcome: "fail", code: error.code, detail: clip(error.options.detail, 200) };
  if (error instanceof Snooze) return { outcome: "snooze", delay_ms: whole(error.delayMs) };
  if (error instanceof ContentConflict) return { outcome: "fail", code: "content_conflict" };
  if (error instanceof Error && error.name === "AbortError" && attempt.signal.aborted) return { outcome: "cancelled" };
  const type = error instanceof Error ? error.constructor.name : typeof error;
  // Unlike inspect, the stack leaves out an error's own fields, where drivers keep the values of a query.
  const traceback = clip(error instanceof Error ? error.stack : inspect(error), MAX_TRACEBACK);
  return { outcome: "retry", code: "exception", detail: type, exception: { type, traceback } };
}
