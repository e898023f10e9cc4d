/** Attempts for unit tests, which need neither a database nor the program. */

import { Attempt, type RunFrame, type UpdateReceiver } from "./attempt.js";
import { currentTrace, JSON_TYPE, newId } from "./event.js";
import type { Exactly, Job } from "./jobs.js";
import { checkOptions } from "./options.js";
import type { Update } from "./progress.js";
import { finished } from "./results.js";
import type { Worker } from "./worker.js";
import { jobPayloadOf } from "./writes.js";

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
  checkOptions(options, ["number", "isLast", "checkpoint", "headers", "signal"]);
  const { number = 1, isLast = false, checkpoint, headers = {}, signal } = options;
  const [name, queue = "default"] = typeof job === "string" ? [job] : [job.name, job.defaults.queue];
  const [id, json] = [newId(), jobPayloadOf(job, payload)];
  const run: RunFrame = {
    type: "run", id: 1, job: name, queue, delivery_id: id, attempt: number, last_attempt: isLast, checkpoint,
    timeout_ms: 600_000,
    event: { id, type: name, aggregate_type: null, aggregate_id: null, content_type: JSON_TYPE, headers,
      payload: json },
  };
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
  if (!handler) throw new RangeError(`The worker has no handler of the job ${attempt.job}.`);
  return finished(await currentTrace.run(attempt.headers, handler, attempt));
}
