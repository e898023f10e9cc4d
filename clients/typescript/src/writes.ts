/** Checks the arguments of a write, and makes its events and jobs. Nothing here reaches the database. */

import { isUtf8 } from "node:buffer";
import { types } from "node:util";
import { type Aggregate, contentHash, Event, JSON_TYPE, newId } from "./event.js";
import { encodeEvent, type EventType } from "./event_types.js";
import type { Job } from "./jobs.js";
import { InvalidPayload } from "./json.js";
import { writePayload } from "./payloads.js";
import { checkJob, hasPolicy, JOB_DEFAULTS, type JobDefaults, jitterHeader, policyOf } from "./policy.js";
import { checkNames, type Due, type Key, type NewJob } from "./statements.js";

const MAX_DELAY_MS = 10 * 365 * 86_400_000;
const YEAR_10000_MS = 253_402_300_800_000;

export interface DueOptions {
  /** A negative delay has already passed, so it means now. */
  delayMs?: number;
  /** Like `delayMs`, but a point in time. */
  at?: Date;
}

export interface WriteOptions extends DueOptions {
  headers?: Record<string, string>;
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

export interface JobOptions extends WriteOptions, JobDefaults {
  /**
   * Debounces: the new job takes the place of a waiting one with the same `uniqueKey`. If that job is running, the
   * new one runs after it.
   */
  replace?: boolean;
}

export type JobBatchOptions = Omit<JobOptions, "uniqueKey" | "replace" | "idempotencyKey" | "idempotencyScope">;

/** Returns the options of one job of a batch. */
export type OptionsOfEach<Payload> =
  (payload: Payload, index: number) => JobBatchOptions & Pick<JobOptions, "uniqueKey">;

export interface EventBatchOptions<Payload> extends Pick<WriteOptions, "headers" | "delayMs" | "at"> {
  /** The aggregate of all events, or a function that returns the aggregate of a payload. */
  aggregate?: EventOptions["aggregate"] | ((payload: Payload) => EventOptions["aggregate"]);
}

export type AnyJob = Job<never, unknown> | string;
export type AnyEventType = EventType<never, unknown> | string;

export const DUE_OPTIONS = ["delayMs", "at"];
const WRITE_OPTIONS = [...DUE_OPTIONS, "headers", "idempotencyKey", "idempotencyScope"];
export const EVENT_OPTIONS = [...WRITE_OPTIONS, "aggregate", "version", "contentType", "id"];
export const EVENT_BATCH_OPTIONS = [...DUE_OPTIONS, "headers", "aggregate"];
export const JOB_OPTIONS = [...WRITE_OPTIONS, ...JOB_DEFAULTS, "replace"];

export function newEvent(type: AnyEventType, payload: unknown, options: EventOptions): Event {
  if (typeof type !== "object" || type === null) return plainEvent(type, payload, options);
  if (options.contentType !== undefined) throw new TypeError("The definition's codec sets the contentType.");
  const body = encodeEvent(type, payload);
  const aggregate = options.aggregate ?? type.aggregate?.(payload as never);
  return plainEvent(type.type, body, { ...options, aggregate, contentType: type.codec.contentType });
}

function plainEvent(type: string, payload: unknown, options: EventOptions): Event {
  const isBinary = types.isUint8Array(payload);
  const aggregate = aggregateOf(options);
  const contentType = options.contentType ?? (isBinary ? "application/octet-stream" : JSON_TYPE);
  const id = options.id?.toLowerCase() ?? newId();
  if (isBinary && contentType === JSON_TYPE && !isUtf8(payload)) {
    throw new InvalidPayload("payload is not UTF-8, so it needs another content type than application/json.");
  }
  const body = isBinary ? payload : payloadOf(payload);
  const event = new Event(id, type, body, headersOf(options), aggregate, contentType);
  checkNames({ type: type ?? "", "aggregate.type": aggregate?.type, "aggregate.id": aggregate?.id, contentType });
  if (!/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(id)) throw new RangeError("id must be a UUID.");
  if (options.version !== undefined && !aggregate) throw new RangeError("version needs an aggregate.");
  if (!Number.isInteger(Number(options.version ?? 0))) throw new RangeError("version must be an integer.");
  return event;
}

/** The call's options win over the definition's. Its `retryDelaysMs` or `backoff` replaces both defaults. */
export function withDefaults<Options extends JobDefaults>(job: AnyJob, options: Options): Options {
  if (typeof job !== "object" || job === null) return options;
  const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
  const replaced = (options.retryDelaysMs ?? options.backoff) && { retryDelaysMs: undefined, backoff: undefined };
  return { ...job.defaults, ...replaced, ...given } as Options;
}

/** `options` include the definition's. */
export function newJob(job: AnyJob, json: string, options: JobOptions): NewJob {
  const { queue = "default", priority = 0, maxAttempts = null, uniqueKey = null, serialKey = null } = options;
  const { replace = false, idempotencyKey } = options;
  const name = typeof job === "string" ? job : job?.name;
  checkJob(name, options);
  if (idempotencyKey && uniqueKey) throw new RangeError("Give either an idempotency key or a unique key.");
  if (typeof replace !== "boolean") throw new TypeError("replace must be true or false.");
  if (replace && !uniqueKey) throw new RangeError("replace needs a uniqueKey.");
  if (!replace && uniqueKey && options.expiresAfterMs != null) {
    throw new RangeError("uniqueKey with expiresAfterMs needs replace, or a job could be skipped for one that then " +
      "expires. A schedule can use a serialKey instead.");
  }
  if (options.onFailed === "halt" && !serialKey) throw new RangeError('onFailed: "halt" needs a serialKey.');
  const policy = policyOf(options);
  const event = new Event(newId(), name, json, { ...headersOf(options), ...jitterHeader(options) });
  const isPlain = !replace && !hasPolicy(options);
  return { event, queue, due: dueOf(options), uniqueKey, replace, serialKey, priority, maxAttempts, policy, isPlain };
}

/** Without a definition, null stands for no payload. */
export const jobPayloadOf = (job: AnyJob, payload: unknown) =>
  (typeof job === "object" && job !== null ? writePayload(job.schema, payload) : payloadOf(payload));

export const payloadOf = (payload: unknown) => writePayload(undefined, payload ?? undefined);

function aggregateOf({ aggregate }: EventOptions): Aggregate | undefined {
  if (aggregate === undefined || aggregate === null) return undefined;
  const id = String(aggregate.id ?? "");
  if (id === "" || Number.isNaN(aggregate.id) || (typeof aggregate.id === "object" && id.startsWith("[object "))) {
    throw new RangeError("aggregate.id must be a string or a number. If it is generated, save the row first.");
  }
  return { type: aggregate.type ?? "", id };
}

function headersOf({ headers = {} }: WriteOptions): Record<string, string> {
  const isText = (text: unknown) => typeof text === "string" && !text.includes("\0") && !/\p{Surrogate}/u.test(text);
  if (typeof headers !== "object" || !Object.entries(headers).flat().every(isText)) {
    throw new RangeError("The names and values of headers must be well-formed strings without the character NUL.");
  }
  return { ...headers };
}

export function dueOf({ at, delayMs }: DueOptions): Due {
  if (delayMs !== undefined && (at || !(delayMs <= MAX_DELAY_MS))) {
    throw new RangeError("Give either `at`, or a delayMs of up to 10 years.");
  }
  if (at && !(types.isDate(at) && at.getTime() >= 0 && at.getTime() < YEAR_10000_MS)) {
    throw new RangeError("`at` must be a valid Date.");
  }
  return at ?? (delayMs === undefined ? undefined : Math.max(delayMs, 0));
}

/** Call it before the trace context is added, because a repeated request has another one. */
export function keyOf(event: Event, { idempotencyScope = "default", idempotencyKey }: WriteOptions): Key | undefined {
  checkNames({ idempotencyScope, idempotencyKey });
  return idempotencyKey ? [idempotencyScope, idempotencyKey, contentHash(event, true)] : undefined;
}
