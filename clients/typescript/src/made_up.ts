/** Attempts for unit tests, which need neither a database nor the program. */

import { Attempt, type RunFrame, type UpdateReceiver } from "./attempt.js";
import { currentEvent, JSON_TYPE, newId } from "./event.js";
import type { EventType } from "./event_types.js";
import type { Exactly, Job } from "./jobs.js";
import { checkOptions } from "./options.js";
import type { Update } from "./progress.js";
import { finished } from "./results.js";
import type { Worker } from "./worker.js";
import { type AnyEventType, jobPayloadOf, newEvent } from "./writes.js";

export interface AttemptOptions {
  /** By default 1. */
  number?: number;
  isLast?: boolean;
  checkpoint?: string;
  headers?: Record<string, string>;
  /** Cancels the attempt when it aborts. */
  signal?: AbortSignal;
}

/** It records its updates instead of sending them. */
export type MadeUpAttempt<Payload = unknown> = Attempt<Payload> & { readonly updates: Update[] };

/**
 * Returns an attempt to pass to {@link runHandler} or to a handler. Its payload has been through JSON. Only
 * `runHandler` applies the defaults and the transformations of the job's schema.
 */
export function makeAttempt<Input>(
  job: Job<Input, unknown>,
  payload: Exactly<Input>,
  options?: AttemptOptions,
): MadeUpAttempt<Input>;
export function makeAttempt<Payload>(job: string, payload?: Payload, options?: AttemptOptions): MadeUpAttempt<Payload>;
export function makeAttempt(job: Job<never, unknown> | string, payload?: unknown, options: AttemptOptions = {}) {
  const [name, queue = "default"] = typeof job === "string" ? [job] : [job.name, job.defaults.queue];
  const [id, json] = [newId(), jobPayloadOf(job, payload)];
  const event = { id, type: name, aggregate_type: null, aggregate_id: null, content_type: JSON_TYPE, payload: json };
  return madeUp({ job: name, queue, delivery_id: id }, event, options);
}

/** Like {@link makeAttempt}, for a received message. With a definition, its payload has been through the codec. */
export function makeMessage<Input>(
  type: EventType<Input, unknown>, payload: Exactly<Input>, options?: AttemptOptions): MadeUpAttempt;
export function makeMessage<Payload>(type: string, payload?: Payload, options?: AttemptOptions): MadeUpAttempt<Payload>;
export function makeMessage(given: AnyEventType, payload?: unknown, options: AttemptOptions = {}): MadeUpAttempt {
  const { id, type, aggregate, contentType, body } = newEvent(given, payload, {});
  const event = { id, type, aggregate_type: aggregate?.type ?? null, aggregate_id: aggregate?.id ?? null,
    content_type: contentType, payload_base64: Buffer.from(body).toString("base64") };
  const receipt = { consumer: "test", source: "default", message_id: id, content_hash: "01".repeat(32) };
  return madeUp({ receipt }, event, options);
}

function madeUp(
  fields: Partial<RunFrame>, event: Omit<RunFrame["event"], "headers">, options: AttemptOptions,
): MadeUpAttempt {
  checkOptions(options, ["number", "isLast", "checkpoint", "headers", "signal"]);
  const { number = 1, isLast = false, checkpoint, headers = {}, signal } = options;
  const run: RunFrame = { ...fields, type: "run", id: 1, attempt: number, last_attempt: isLast, checkpoint,
    timeout_ms: 600_000, event: { ...event, headers } };
  const updates: Update[] = [];
  const session: UpdateReceiver = {
    async ask(_, { extend_ms, ...fields }: { extend_ms?: number }) {
      const given = Object.entries({ ...fields, extendMs: extend_ms }).filter(([, value]) => value !== undefined);
      if (given.length > 0) updates.push(Object.fromEntries(given));
      return { current: true, cancel_requested: signal?.aborted };
    },
  };
  const attempt = new Attempt(run, session);
  if (signal?.aborted) attempt.cancel();
  signal?.addEventListener("abort", () => attempt.cancel(), { once: true });
  return Object.assign(attempt, { updates });
}

/**
 * Calls the worker's handler of the attempt, with its middleware and error hooks. It returns what the handler returns,
 * and rejects with what it throws.
 */
export async function runHandler(worker: Worker, attempt: Attempt): Promise<unknown> {
  const handler = worker.handlerOf(attempt);
  const subject = attempt.job ? `the job ${attempt.job}` : `the message type ${attempt.type}`;
  if (!handler) throw new RangeError(`The worker has no handler of ${subject}.`);
  return finished(await currentEvent.run(attempt, handler, attempt));
}
