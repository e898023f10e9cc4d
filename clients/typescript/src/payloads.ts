/** Writes and reads a payload that has a schema, by docs/reference/values.md. */

import { types } from "node:util";
import { InvalidPayload, isPlainObject, isWord, opened, parse, type Path, pathText, stringify } from "./json.js";
import { drive, type Flow, wait } from "./steps.js";
import { lostInUnion } from "./unions.js";

interface Issue {
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** What Zod, Valibot and ArkType add to an issue. `errors` has the issues of each member of a union of Zod. */
type DetailedIssue = Issue & { code?: unknown; type?: unknown; expected?: unknown; errors?: unknown };

type Validation<Output = unknown> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly Issue[] };

/** A validator that follows Standard Schema, as those of Zod, Valibot and ArkType do. */
export interface StandardSchema<Input = unknown, Output = Input> {
  readonly "~standard": {
    readonly validate: (value: unknown) => Validation<Output> | Promise<Validation<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

export type AnySchema = StandardSchema<unknown, unknown> | undefined;

const TIME = /^[+-]?\d{4,6}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)$/;

/** For each type that a validator can expect, how its JSON form is restored. Any other value stays as it is. */
const RESTORERS: [expected: RegExp, restore: (form: unknown) => unknown][] = [
  [/\bdate\b/i, (form) => (typeof form === "string" && TIME.test(form) ? new Date(form) : form)],
  // Beyond 2^53, a number prints the digits that were sent, although its exact value can be another.
  [/\bbigint\b/i, (form) => (typeof form === "number" && /^-?\d+$/.test(String(form)) ? BigInt(String(form)) : form)],
  [/\bset\b/i, (form) => (Array.isArray(form) ? new Set(form) : form)],
  [/\bmap\b/i, (form) => (isPlainObject(form) ? new Map(Object.entries(form)) : form)],
  [/\bnumber\b/i, (form) => (typeof form === "bigint" && String(Number(form)) === String(form) ? Number(form) : form)],
];

/** Each round restores one level of nested sets and maps. */
const MAX_ROUNDS = 16;

export function checkSchema(schema: AnySchema): void {
  if (schema === undefined || typeof schema?.["~standard"]?.validate === "function") return;
  throw new TypeError("schema must follow Standard Schema, as those of Zod 3.24 and later do.");
}

/** Returns the schema's output, or a promise of it if the schema is asynchronous. */
export function readPayload(schema: AnySchema, json: string): unknown {
  let form: unknown;
  try {
    form = parse(json);
  } catch {
    throw new InvalidPayload("payload is not JSON");
  }
  return schema ? drive(restored(schema, { form })) : form;
}

/** Reads the JSON back as the receiver will, and throws {@link InvalidPayload} unless the payload would arrive. */
export function writePayload(schema: AnySchema, given: unknown): string {
  const payload = given === undefined || (given === null && schema && !fits(schema, null)) ? {} : given;
  if (!schema) return stringify(payload, "payload");
  const json = stringify(payload, "payload", true);
  const input = { form: parse(json) };
  const arrived: unknown = drive(restored(schema, input));
  if (types.isPromise(arrived)) {
    // A write must not wait for anything but its connection, so an asynchronous schema is left to the receiver.
    arrived.catch(() => undefined);
    return stringify(payload, "payload");
  }
  if (hasCollection(payload)) checkCollections(schema, payload, arrived);
  const lost = lostInUnion(schema, input.form, fits);
  if (!lost) return json;
  throw new InvalidPayload(`payload${pathText(lost)} would not arrive, because an earlier member of its union also` +
    " fits. Give each member a field with a constant value.");
}

/** An asynchronous schema is presumed to fit. */
function fits(schema: unknown, form: unknown): boolean {
  try {
    const output = readPayload(schema as StandardSchema, stringify(form, "payload", true));
    if (types.isPromise(output)) output.catch(() => undefined);
    return true;
  } catch {
    return false;
  }
}

/** JSON has no dates, sets or maps. The validator's issues say where in the box the schema expects one. */
function* restored(schema: StandardSchema, box: { form: unknown }): Flow<unknown> {
  for (let round = 0; ; round++) {
    const result = yield* wait(schema["~standard"].validate(box.form));
    if (!result.issues) return result.value;
    if (round === MAX_ROUNDS || !restoreAll(box, result.issues, ["form"])) throw invalid(result.issues[0] ?? {});
  }
}

const pathOf = ({ path = [] }: Issue): Path => Array.from(path, (step) => (typeof step === "object" ? step.key : step));

/** Returns whether it has changed anything. */
function restoreAll(box: object, issues: readonly DetailedIssue[], base: Path): boolean {
  let hasChanged = false;
  for (const issue of issues) {
    const path = [...base, ...pathOf(issue)];
    if (Array.isArray(issue.errors) && restoreAll(box, issue.errors.flat() as Issue[], path)) hasChanged = true;
    for (const [expected, restore] of RESTORERS) {
      if (typeof issue.expected !== "string" || !expected.test(issue.expected)) continue;
      replaceAt(box, path, (form) => {
        const value = restore(form);
        hasChanged ||= !Object.is(value, form);
        return value;
      });
    }
  }
  return hasChanged;
}

/** Changes objects in place. A path has no step for the member of a set, so it applies to all of them. */
function replaceAt(value: unknown, path: Path, replace: (value: unknown) => unknown): unknown {
  if (types.isSet(value)) return new Set(Array.from(value, (member) => replaceAt(member, path, replace)));
  const [key, ...rest] = path;
  if (key === undefined) return replace(value);
  if (types.isMap(value) && value.has(key)) return value.set(key, replaceAt(value.get(key), rest, replace));
  if (isObject(value) && Object.hasOwn(value, key)) value[key] = replaceAt(value[key], rest, replace);
  return value;
}

/** Some validators quote the value in an issue's message, so this uses the path and the kind of the issue. */
function invalid(issue: DetailedIssue): InvalidPayload {
  const { code, type, expected } = issue;
  const reasons = [[code, type].find(isWord), isWord(expected) && `expected ${expected}`].filter(Boolean).join(", ");
  return new InvalidPayload(`payload${pathText(pathOf(issue))} is invalid${reasons && ": "}${reasons}`);
}

const isObject = (value: unknown): value is Record<PropertyKey, unknown> => typeof value === "object" && value !== null;

const childOf = (parent: unknown, key: PropertyKey) => (isObject(parent) ? parent[key] : undefined);

const isCollection = (value: unknown) => types.isSet(value) || types.isMap(value);

function childrenOf(value: unknown): [PropertyKey, unknown][] {
  if (Array.isArray(value)) return [...value.entries()];
  return isObject(value) && typeof value.toJSON !== "function" ? Object.entries(value) : [];
}

const hasCollection = (value: unknown): boolean =>
  isCollection(value) || childrenOf(value).some(([, child]) => hasCollection(child));

/** Returns the place of a set or a map that the schema's output has for the value itself, but not for its JSON. */
function lostCollection(direct: unknown, arrived: unknown): Path | undefined {
  if (direct === arrived) return undefined;
  if (isCollection(direct) !== isCollection(arrived)) return [];
  const others = opened(arrived);
  for (const [key, child] of childrenOf(opened(direct))) {
    const path = lostCollection(child, childOf(others, key));
    if (path) return [key, ...path];
  }
  return undefined;
}

function checkCollections(schema: StandardSchema, payload: unknown, arrived: unknown): void {
  const direct = schema["~standard"].validate(payload);
  if ("then" in direct) direct.catch(() => undefined);
  // A schema that refuses the payload itself describes its JSON form, and a set or a map has none.
  if ("then" in direct || direct.issues) return void stringify(payload, "payload");
  const lost = lostCollection(direct.value, arrived);
  if (!lost) return;
  throw new InvalidPayload(
    `payload${pathText(lost)} would not arrive as a Set or a Map. Declare its type in the schema, or convert it.`);
}
