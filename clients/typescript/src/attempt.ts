/** What a handler gets. */

import type { Transaction } from "./drivers.js";
import { PostriderError } from "./errors.js";
import { contentHash, Event } from "./event.js";
import type { HeldProgress, Update } from "./progress.js";
import type { Receipt } from "./statements.js";
import type { Scope, Store } from "./stores.js";

const MAX_CHECKPOINT_BYTES = 64 * 1024;

export interface RunFrame {
  type: "run";
  id: number;
  job?: string;
  queue?: string;
  delivery_id?: string;
  attempt: number;
  last_attempt: boolean;
  timeout_ms: number;
  checkpoint?: string | null;
  keep_errors?: boolean;
  place?: number;
  share?: boolean;
  store?: Store | null;
  receipt?: { consumer: string; source: string; message_id: string; content_hash: string };
  job_receipt?: { consumer: string; source: string; message_id: string };
  event: {
    id: string;
    type: string;
    aggregate_type: string | null;
    aggregate_id: string | null;
    content_type: string;
    headers: Record<string, string>;
    created_at?: string | null;
    payload?: string;
    payload_base64?: string;
    topic?: string;
    properties?: Record<string, string>;
  };
}

export interface State {
  current?: boolean;
  cancel_requested?: boolean;
  error?: string;
}

/** The session with Postrider, or what replaces it in a test. */
export interface UpdateReceiver {
  ask(id: number, fields: object): Promise<State>;
  warn?(message: string): void;
  /** Says that the attempt waits for its first transaction, or no longer does. */
  reportWait?(id: number, isWaiting: boolean): void;
}

/** One run of a handler, together with the job's or the message's event. */
export class Attempt<Payload = unknown> extends Event<Payload> {
  readonly number: number;
  readonly isLast: boolean;
  /** The name of the job. Like `queue`, it is undefined for a message. */
  readonly job: string | undefined;
  readonly queue: string | undefined;
  /** The same in every attempt of a job, and undefined for a message. */
  readonly jobId: string | undefined;
  /** What an earlier attempt has saved with {@link update}. */
  readonly checkpoint: string | undefined;
  /** The job's store, if the configuration has [stores]. */
  readonly store?: Store | undefined;
  /** @internal */
  scope: Scope | undefined;
  /** @internal False if a saga must not store the errors of its steps. */
  readonly keepsErrors: boolean;
  /** @internal */
  held: HeldProgress | undefined;
  /** @internal The open transaction that was given to `runJobs`. Handlers join it instead of beginning their own. */
  testTransaction: Transaction | undefined;
  /** @internal Lets a transaction begin although the attempt is cancelled. */
  writesAfterCancellation: boolean | undefined;
  /** @internal True if `inbox` has skipped the handler, whose result an earlier attempt has lost. */
  wasDuplicate: boolean | undefined;
  /** @internal True once `inbox` has committed the receipt, or has found it. */
  hasReceipt: boolean | undefined;
  /** @internal True if the message may share its transaction with others. */
  mayShare: boolean;
  /** @internal True if none of the job's own code runs before its first transaction. */
  isRecallable: boolean | undefined;
  /** @internal True in a worker with several subscribers. */
  hasSeveralSubscribers: boolean | undefined;
  /** @internal True once its first transaction has begun. */
  hasTransacted: boolean | undefined;
  /** @internal True if the job's own code begins in a later microtask than the attempt. */
  isCalledLater: boolean | undefined;
  /** @internal Ends the attempt's wait for its first transaction, if it can still be given back. */
  recall: (() => void) | undefined;
  /** A message's topic, subject, routing key, stream or queue. It is undefined for a job. */
  readonly topic: string | undefined;
  /** What the broker says about a message, such as its `partition` or `correlation_id`. */
  readonly properties: Readonly<Record<string, string>>;
  readonly #run: RunFrame;
  readonly #session: UpdateReceiver;
  #controller: AbortController | undefined;
  #hasSignal = false;
  #wasTold = false;
  #lastUpdate: Promise<unknown> | undefined;

  /** @internal */
  constructor(run: RunFrame, session: UpdateReceiver) {
    const { id, type, headers, aggregate_type, aggregate_id, content_type, payload, payload_base64 } = run.event;
    const aggregate = aggregate_type && aggregate_id ? { type: aggregate_type, id: aggregate_id } : undefined;
    super(id, type, payload ?? Buffer.from(payload_base64 ?? "", "base64"), headers, aggregate, content_type);
    this.number = run.attempt;
    this.isLast = run.last_attempt;
    this.keepsErrors = run.keep_errors !== false;
    this.mayShare = run.share === true;
    this.store = run.store ?? undefined;
    this.job = run.job;
    this.queue = run.queue;
    this.jobId = run.delivery_id ?? undefined;
    this.checkpoint = run.checkpoint ?? undefined;
    this.topic = run.event.topic;
    this.properties = run.event.properties ?? {};
    this.#run = run;
    this.#session = session;
  }

  /** @internal How long ago the job was enqueued, or NaN if that is unknown. */
  get ageMs(): number {
    return Date.now() - Date.parse(this.#run.event.created_at ?? "");
  }

  /** Aborts when the handler should stop. If it has taken the signal and ends after that, its job runs again. */
  get signal(): AbortSignal {
    this.#hasSignal = true;
    return this.ownSignal;
  }

  /** @internal True if the handler may have returned in the middle of its work. */
  get hasSeenStop(): boolean {
    return this.#wasTold || (this.#hasSignal && this.isCancelled);
  }

  /** @internal */
  get ownSignal(): AbortSignal {
    // Creating a signal costs more than the rest of an attempt, and most handlers never ask for it.
    return (this.#controller ??= new AbortController()).signal;
  }

  /**
   * Reports progress, saves a checkpoint or extends the timeout.
   * Returns false if the handler should stop, because it was cancelled or another attempt has replaced it.
   */
  async update(update: Update = {}): Promise<boolean> {
    const mayGoOn = await this.ownUpdate(update);
    this.#wasTold ||= !mayGoOn;
    return mayGoOn;
  }

  /** @internal */
  async ownUpdate({ percent, note, checkpoint, extendMs }: Update): Promise<boolean> {
    if (Buffer.byteLength(checkpoint ?? "") > MAX_CHECKPOINT_BYTES) {
      throw new RangeError("A checkpoint can have at most 64 KiB.");
    }
    if (this.held?.keep({ percent, note, checkpoint, extendMs })) return !this.isCancelled;
    if (this.held) checkpoint = undefined;
    const fields = { percent: whole(percent), note: clip(note, 200), checkpoint, extend_ms: whole(extendMs) };
    const asked = Promise.resolve(this.#lastUpdate).then(() => this.#session.ask(this.#run.id, fields));
    this.#lastUpdate = asked;
    const state = await asked;
    if (state.error) throw new PostriderError(state.error);
    return Boolean(state.current && !state.cancel_requested);
  }

  /** @internal Its place among the attempts that wait. A job that was recalled has kept an earlier one. */
  get place(): { number: number; isKept: boolean } {
    return { number: this.#run.place ?? this.#run.id, isKept: this.#run.place !== undefined && !this.hasTransacted };
  }

  /** @internal Returns false in a test, where there is no program to tell. */
  reportWait(isWaiting: boolean): boolean {
    this.#session.reportWait?.(this.#run.id, isWaiting);
    return this.#session.reportWait !== undefined;
  }

  /** @internal */
  warn(message: string): void {
    this.#session.warn?.(message);
  }

  /** @internal Unlike `signal`, it creates nothing. */
  get isCancelled(): boolean {
    return this.#controller?.signal.aborted ?? false;
  }

  /** @internal */
  get timeoutMs(): number {
    return this.#run.timeout_ms;
  }

  /** @internal It is empty unless this is the job of one of several subscribers. */
  get subscriber(): string {
    return this.hasSeveralSubscribers && this.#run.job_receipt ? this.#run.job ?? "" : "";
  }

  /** @internal */
  get receipt(): Receipt {
    const { receipt, job_receipt: own, job = "", queue } = this.#run;
    if (own) return [own.consumer, own.source, own.message_id, contentHash(this, false)];
    if (!receipt) return [job, `queue:${queue}`, this.id, contentHash(this, false)];
    return [receipt.consumer, receipt.source, receipt.message_id, Buffer.from(receipt.content_hash, "hex")];
  }

  /** @internal */
  describe(): string {
    const { job } = this.#run;
    const quoted = JSON.stringify;
    const subject = job ? `Job ${job} ${this.jobId}` : `Message ${quoted(this.type)} ${quoted(this.id)}`;
    return `${subject}${this.store ? ` of the store ${this.store.name}` : ""} (attempt ${this.number})`;
  }

  /** @internal */
  cancel(): void {
    this.recall?.();
    (this.#controller ??= new AbortController()).abort();
  }
}

/**
 * A handler succeeds by returning. It can throw {@link Retry}, {@link Fail} or {@link Snooze}. Any other error is
 * logged with its stack and its causes, and the handler is retried.
 */
export type Handler<Payload = unknown> = (attempt: Attempt<Payload>) => unknown;

const whole = (value: number | undefined) => value && Math.round(value);

/** Postrider refuses JSON with half of a surrogate pair, which slicing can leave behind. */
const clip = (text: string | undefined, length: number) => text && Buffer.from(text.slice(0, length)).toString();
