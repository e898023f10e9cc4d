/** Definitions of jobs. No message quotes a payload, because it gets stored. */

import { checkOptions } from "./options.js";
import { checkJob, JOB_DEFAULTS, type JobDefaults, policyOf } from "./policy.js";

interface Issue {
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

type Validation<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly Issue[] };

/** A validator that follows Standard Schema, as those of Zod, Valibot and ArkType do. */
export interface StandardSchema<Input = unknown, Output = Input> {
  readonly "~standard": {
    readonly validate: (value: unknown) => Validation<Output> | Promise<Validation<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

/** What {@link defineJob} returns. `Input` is the payload that is enqueued, and `Output` the one that is handled. */
export interface Job<Input, Output = Input> {
  readonly name: string;
  readonly defaults: JobDefaults;
  readonly schema: StandardSchema<unknown, unknown> | undefined;
  /** Only the compiler uses this field. */
  readonly types?: (input: Input) => Output;
}

/** `NoInfer`, which compilers before TypeScript 5.4 lack. */
export type Exactly<T> = [T][T extends unknown ? 0 : never];

/** A payload does not fit the schema of its job. */
export class InvalidPayload extends TypeError {
  override name = "InvalidPayload";
}

/**
 * Ties a job's name to the type of its payload and to its default options. Pass the result in place of the name to
 * `enqueue` and to `Worker.job`.
 *
 * With a `schema`, `enqueue` throws {@link InvalidPayload} for a payload that does not fit once it has been through
 * JSON. If a worker gets one, the job becomes a dead letter with the code `invalid_payload`.
 */
export function defineJob<Input, Output>(
  name: string,
  options: JobDefaults & { schema: StandardSchema<Input, Output> },
): Job<Input, Output>;
export function defineJob<Payload = void>(name: string, options?: JobDefaults): Job<Payload>;
export function defineJob(name: string, options: JobDefaults & { schema?: StandardSchema } = {}): Job<unknown> {
  checkOptions(options, [...JOB_DEFAULTS, "schema"]);
  const { schema, ...defaults } = options;
  if (schema !== undefined && typeof schema?.["~standard"]?.validate !== "function") {
    throw new TypeError("schema must follow Standard Schema, as those of Zod 3.24 and later do.");
  }
  checkJob(name, defaults);
  policyOf({ ...defaults, serialKey: "each call can give one" });
  return { name, defaults, schema };
}

/** A write must not wait for anything but its connection, so an asynchronous schema is left to the worker. */
export function checkPayload({ schema }: Job<never, unknown>, json: string): void {
  const result = schema?.["~standard"].validate(JSON.parse(json));
  if (result && "then" in result) result.catch(() => undefined);
  else if (result) valueOf(result);
}

export async function decode({ schema }: Job<never, unknown>, json: string): Promise<unknown> {
  let parsed: unknown;
  try {
    parsed = JSON.parse(json);
  } catch {
    throw new InvalidPayload("payload is not JSON");
  }
  return schema ? valueOf(await schema["~standard"].validate(parsed)) : parsed;
}

/** Some validators quote the value in an issue's message, so this uses the path and the kind of the issue. */
function valueOf(result: Validation<unknown>): unknown {
  if (!result.issues) return result.value;
  const { path = [], code, type, expected } = (result.issues[0] ?? {}) as Issue & Record<string, unknown>;
  const isWord = (text: unknown): text is string => typeof text === "string" && /^[a-z_]\w{0,39}$/i.test(text);
  const steps = Array.from(path, (step) => (typeof step === "object" ? step.key : step))
    .map((key) => (typeof key === "number" ? `[${key}]` : isWord(key) ? `.${key}` : "[*]"));
  const reasons = [[code, type].find(isWord), isWord(expected) && `expected ${expected}`].filter(Boolean);
  throw new InvalidPayload(`payload${steps.join("")} is invalid${reasons.length > 0 ? ": " : ""}${reasons.join(", ")}`);
}
