/** The options of a job that say how it runs. Their names and limits are those of `postrider job enqueue`. */

import { checkOptions, integerIn, numberIn } from "./options.js";
import { checkNames, type Policy } from "./statements.js";

const DAY_MS = 86_400_000;
const MAX_RETRIES = 64;
const RETRY_DELAYS_MS = [1000, 5000, 30_000, 120_000, 600_000, 1_800_000, ...Array<number>(24).fill(3_600_000)];
const HOOKS = { completedEvent: "completed_event", deathEvent: "death_event", failedEvent: "failed_event",
  retryEvent: "retry_event" } as const;

/** Retry delays that grow exponentially. */
export interface Backoff {
  /** The first delay, by default one second. */
  initialMs?: number;
  /** By default 2. */
  factor?: number;
  /** The longest delay, by default one hour. */
  maximumMs?: number;
  /** Each delay is shortened by a random share of up to this, by default 0.5. */
  jitter?: number;
}

/** The options that a job's definition can set, too. */
export interface JobDefaults {
  /** "default" unless you set it. */
  queue?: string;
  /** From -100 to 100. Lower numbers run first. */
  priority?: number;
  /** From 1 to 65. By default there is one more attempt than there are retry delays. */
  maxAttempts?: number;
  /** While a job with this name and key waits or runs, the call writes nothing and returns that job's id. */
  uniqueKey?: string;
  /** Jobs of a queue that have the same key run one at a time, in order. */
  serialKey?: string;
  /** How many jobs with the same serial key may run at once. */
  serialLimit?: number;
  /** With "halt", a dead letter holds up the later jobs of its serial key. That is the default if the limit is 1. */
  onFailed?: "halt" | "skip";
  /** Jobs of a queue that have different keys, such as their tenants, take turns. It sets no limit and no order. */
  fairnessKey?: string;
  /** No attempt starts later than this after the job is first due. It is cancelled with the code `expired` instead. */
  expiresAfterMs?: number;
  /** The timeout of one attempt, by default 10 minutes. */
  timeoutMs?: number;
  /** The maximum to which an attempt may extend its timeout. By default it is one day, or the timeout if longer. */
  timeoutLimitMs?: number;
  /** The delay before each retry, by default for a day. If `maxAttempts` needs more, the last one is repeated. */
  retryDelaysMs?: readonly number[];
  backoff?: Backoff;
  /** What happens to the job if its worker crashes, by default "retry". */
  onWorkerDeath?: "retry" | "fail";
  /** The number of worker crashes after which the job is still retried, by default 2, or 0 with "fail". */
  maxDeaths?: number;
  /** This and the other hooks name the type of an event that Postrider writes when the job changes state. */
  completedEvent?: string;
  retryEvent?: string;
  failedEvent?: string;
  deathEvent?: string;
}

const POLICY_OPTIONS = ["serialLimit", "onFailed", "timeoutMs", "timeoutLimitMs", "retryDelaysMs", "backoff",
  "onWorkerDeath", "maxDeaths", "fairnessKey", "expiresAfterMs", ...Object.keys(HOOKS)] as (keyof JobDefaults)[];
export const JOB_DEFAULTS = ["queue", "priority", "maxAttempts", "uniqueKey", "serialKey", ...POLICY_OPTIONS];

/** True if the job has an option that `postrider_enqueue` does not take. */
export const hasPolicy = (options: JobDefaults) => POLICY_OPTIONS.some((option) => options[option] != null);

export function checkJobName(name: unknown, what = "A job's name"): void {
  if (typeof name === "string" && /^[\w.:-]{1,255}$/.test(name)) return;
  throw new RangeError(`${what} must have 1 to 255 letters, digits, _, ., : or -.`);
}

/** Checks the name, and the options that {@link policyOf} does not read. */
export function checkJob(name: unknown, { queue = "default", priority = 0, uniqueKey, serialKey }: JobDefaults): void {
  checkJobName(name);
  if (typeof queue !== "string" || !/^[a-z0-9_.-]{1,64}$/.test(queue)) {
    throw new RangeError("A queue's name must have 1 to 64 lower-case letters, digits, _, . or -.");
  }
  integerIn("priority", priority, -100, 100);
  checkNames({ uniqueKey, serialKey });
}

export function policyOf(options: JobDefaults): Policy {
  const timeout = Math.round(numberIn("timeoutMs", options.timeoutMs ?? 600_000, 100, 7 * DAY_MS));
  const limit = numberIn("timeoutLimitMs", options.timeoutLimitMs ?? Math.max(timeout, DAY_MS), timeout, 7 * DAY_MS);
  const onWorkerDeath = options.onWorkerDeath ?? "retry";
  if (!["retry", "fail"].includes(onWorkerDeath)) throw new RangeError('onWorkerDeath must be "retry" or "fail".');
  const serialLimit = integerIn("serialLimit", options.serialLimit ?? 1, 1, 1000);
  if (serialLimit > 1 && !options.serialKey) throw new RangeError("serialLimit needs a serialKey.");
  const hooks: Record<string, string> = {};
  for (const [option, column] of Object.entries(HOOKS)) {
    const type = options[option as keyof typeof HOOKS];
    checkNames({ [option]: type });
    if (type?.includes("*")) throw new RangeError(`${option} names one event type, so it must not contain *.`);
    if (type) hooks[column] = type;
  }
  const { fairnessKey, expiresAfterMs, onFailed } = options;
  if (!["halt", "skip"].includes(onFailed ?? "skip")) throw new RangeError('onFailed must be "halt" or "skip".');
  checkNames({ fairnessKey });
  return {
    retry_delays: JSON.stringify(retryDelaysOf(options)),
    timeout_ms: timeout,
    timeout_limit_ms: Math.round(limit),
    on_worker_death: onWorkerDeath,
    max_deaths: integerIn("maxDeaths", options.maxDeaths ?? (onWorkerDeath === "fail" ? 0 : 2), 0, 100),
    serial_limit: options.serialKey ? serialLimit : null,
    hooks: Object.keys(hooks).length > 0 ? JSON.stringify(hooks) : null,
    ...(onFailed != null && { on_failed: onFailed }),
    ...(fairnessKey != null && { fairness_key: fairnessKey }),
    ...(expiresAfterMs != null
      && { expires_after_ms: Math.round(numberIn("expiresAfterMs", expiresAfterMs, 1, 365 * DAY_MS)) }),
  };
}

/** The options that the program gives to a job which was enqueued without its definition. */
export function attemptOptions(defaults: JobDefaults): object {
  const { retry_delays, timeout_ms, timeout_limit_ms, on_worker_death, max_deaths, hooks } =
    policyOf({ ...defaults, serialLimit: undefined });
  return { retry_delays: JSON.parse(retry_delays) as unknown, timeout_ms, timeout_limit_ms, on_worker_death, max_deaths,
    hooks: hooks && (JSON.parse(hooks) as unknown) };
}

function retryDelaysOf({ retryDelaysMs, backoff, maxAttempts }: JobDefaults): number[] {
  if (retryDelaysMs && backoff) throw new RangeError("Give either retryDelaysMs or backoff.");
  const given: unknown = retryDelaysMs ?? RETRY_DELAYS_MS;
  if (!Array.isArray(given) || given.length > MAX_RETRIES) {
    throw new RangeError("retryDelaysMs must be an array of up to 64 delays.");
  }
  const delays = Array.from(given, (delay) => Math.round(numberIn("A retry delay", delay, 1, 30 * DAY_MS)));
  const length = integerIn("maxAttempts", maxAttempts ?? delays.length + 1, 1, MAX_RETRIES + 1) - 1;
  if (length > 0 && delays.length === 0) throw new RangeError("A maxAttempts of more than 1 needs a retry delay.");
  if (backoff == null) return Array.from({ length }, (_, retry) => delays[Math.min(retry, delays.length - 1)] ?? 0);
  checkOptions(backoff, ["initialMs", "factor", "maximumMs", "jitter"]);
  jitterHeader({ backoff });
  const initial = numberIn("backoff.initialMs", backoff.initialMs ?? 1000, 1, 30 * DAY_MS);
  const { maximumMs = Math.max(initial, 3_600_000) } = backoff;
  const maximum = numberIn("backoff.maximumMs", maximumMs, initial, 30 * DAY_MS);
  const factor = numberIn("backoff.factor", backoff.factor ?? 2, 1, 100);
  return Array.from({ length }, (_, retry) => Math.round(Math.min(initial * factor ** retry, maximum)));
}

/** The worker draws the jitter, so that the jobs of one batch do not retry together. */
export function jitterHeader({ backoff }: JobDefaults): Record<string, string> {
  const percent = backoff ? Math.round(100 * numberIn("backoff.jitter", backoff.jitter ?? 0.5, 0, 1)) : 0;
  return percent > 0 ? { "postrider-retry-jitter": String(percent) } : {};
}
