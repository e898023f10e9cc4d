/** Definitions of jobs. */

import type { Json } from "./json.js";
import { checkOptions } from "./options.js";
import { checkSchema, type StandardSchema } from "./payloads.js";
import { checkJob, JOB_DEFAULTS, type JobDefaults, policyOf } from "./policy.js";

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

/**
 * Selects the overload for a payload whose JSON form has another type, as one with a Date. The compiler cannot decide
 * that for a type parameter, so generic code gets the next overload.
 */
export type NameIfChanged<Payload> = [Json<Payload>] extends [Payload] ? never : string;

/**
 * Ties a job's name to the type of its payload and to its default options. Pass the result in place of the name to
 * `enqueue` and to `Worker.job`.
 *
 * With a `schema`, `enqueue` throws `InvalidPayload` for a payload that does not fit or would not arrive whole. If a
 * worker gets one that does not fit, the job waits for a newer worker, with the code `invalid_payload`. Without a
 * schema, the handler gets the payload's JSON form, in which a Date is a string.
 */
export function defineJob<Input, Output>(
  name: string,
  options: JobDefaults & { schema: StandardSchema<Input, Output> },
): Job<Input, Output>;
export function defineJob<Payload = void>(
  name: NameIfChanged<Payload>, options?: JobDefaults): Job<Payload, Json<Payload>>;
export function defineJob<Payload = void>(name: string, options?: JobDefaults): Job<Payload>;
export function defineJob(name: string, options: JobDefaults & { schema?: StandardSchema } = {}): Job<unknown> {
  checkOptions(options, [...JOB_DEFAULTS, "schema"]);
  const { schema, ...defaults } = options;
  checkSchema(schema);
  checkJob(name, defaults);
  policyOf({ ...defaults, serialKey: "each call can give one" });
  return { name, defaults, schema };
}
