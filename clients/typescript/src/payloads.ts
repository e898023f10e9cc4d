/** Writes and reads a payload that has a schema, by docs/reference/values.md. */

import { isDeepStrictEqual, types } from "node:util";
import { InvalidPayload, isPlainObject, isWord, parse, type Path, pathText, stringify } from "./json.js";
import { drive, type Flow, wait } from "./steps.js";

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
  return schema ? drive(restored(schema, form)) : form;
}

/** Reads the JSON back as the receiver will, and throws {@link InvalidPayload} unless the payload would arrive. */
export function writePayload(schema: AnySchema, given: unknown): string {
  const payload = given === undefined ? {} : given;
  if (!schema) return stringify(payload, "payload");
  const json = stringify(payload, "payload", true);
  const arrived = readPayload(schema, json);
  if (types.isPromise(arrived)) {
    // A write must not wait for anything but its connection, so an asynchronous schema is left to the receiver.
    arrived.catch(() => undefined);
    return stringify(payload, "payload");
  }
  new Comparison(schema, payload, json, arrived).check();
  return json;
}

/** JSON has no dates, sets or maps. The validator's issues say where the schema expects one. */
function* restored(schema: StandardSchema, form: unknown): Flow<unknown> {
  const box = { form };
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

/** True if the value's JSON form has another type. */
const isConverted = (value: unknown) => typeof value === "bigint" ||
  (isObject(value) && (typeof value.toJSON === "function" || types.isSet(value) || types.isMap(value)));

/** A set as an array and a map as an object, so that their paths are those of the JSON form. */
const opened = (value: unknown): unknown =>
  (types.isSet(value) ? [...value] : types.isMap(value) ? Object.fromEntries(value) : value);

function childrenOf(value: unknown): [PropertyKey, unknown][] {
  if (Array.isArray(value)) return [...value.entries()];
  return isObject(value) && typeof value.toJSON !== "function" ? Object.entries(value) : [];
}

/** Returns the first place of `sent` at which the schema's outputs for the value itself and for its JSON differ. */
function difference(sent: unknown, direct: unknown, arrived: unknown): Path | undefined {
  if (isConverted(sent)) return isDeepStrictEqual(direct, arrived) ? undefined : [];
  if (isConverted(direct) !== isConverted(arrived)) return [];
  for (const [key, child] of childrenOf(sent)) {
    const path = difference(child, childOf(direct, key), childOf(arrived, key));
    if (path) return [key, ...path];
  }
  return undefined;
}

/** Ignores what a schema generates, such as a random default. That differs in `repeated`, a repetition of `first`. */
function isSameOutput(first: unknown, second: unknown, repeated: unknown): boolean {
  if (isDeepStrictEqual(first, second)) return true;
  if (typeof first !== typeof second || isDeepStrictEqual(first, repeated)) return false;
  const [children, others] = [childrenOf(opened(first)), opened(second)];
  return children.length === childrenOf(others).length &&
    children.every(([key, child]) => isSameOutput(child, childOf(others, key), childOf(opened(repeated), key)));
}

/** Compares a payload with what the schema makes of its JSON. What a schema adds or converts is no difference. */
class Comparison {
  private hasConverted = false;
  /** The fields that the schema's output lacks. A list has many, so one of each place and shape stands for all. */
  private readonly missing = new Map<string, Path>();

  constructor(
    private readonly schema: StandardSchema, private readonly payload: unknown, private readonly json: string,
    private readonly arrived: unknown,
  ) {}

  check(): void {
    this.collect(this.payload, this.arrived, []);
    if (this.hasConverted) this.checkConverted();
    // Zod's objects and unions strip unknown fields.
    const ignored = [...this.missing.values()].find((path) => this.isIgnored(path));
    if (!ignored) return;
    throw new InvalidPayload(`payload${pathText(ignored)} would not arrive, because the schema ignores it. Declare or` +
      " remove the field. In a union, give each member a field with a constant value.");
  }

  private collect(given: unknown, output: unknown, path: Path): void {
    this.hasConverted ||= isConverted(given);
    const [sent, arrived] = [opened(given), opened(output)];
    const hasFields = isPlainObject(arrived) && !Array.isArray(sent);
    for (const [key, value] of childrenOf(sent)) {
      if (value === undefined || typeof value === "function") continue;
      if (hasFields && !Object.hasOwn(arrived, key)) {
        const place = [...path, key].filter((step) => typeof step === "string");
        this.missing.set(JSON.stringify([place, Object.keys(arrived)]), [...path, key]);
      }
      if (isObject(value) || typeof value === "bigint") this.collect(value, childOf(arrived, key), [...path, key]);
    }
  }

  private checkConverted(): void {
    const direct = this.schema["~standard"].validate(this.payload);
    if ("then" in direct) direct.catch(() => undefined);
    // A schema that refuses the payload itself describes its JSON form, as one with a string for a date does.
    if ("then" in direct || direct.issues) return void stringify(this.payload, "payload");
    const lost = difference(this.payload, direct.value, this.arrived);
    if (!lost) return;
    throw new InvalidPayload(
      `payload${pathText(lost)} would arrive as another value. Declare its type in the schema, or send its JSON form.`);
  }

  /** A schema that renames a field gives another output without it. */
  private isIgnored(path: Path): boolean {
    const without = parse(this.json);
    const parent = path.slice(0, -1).reduce(childOf, without);
    if (!isObject(parent) || !Reflect.deleteProperty(parent, path.at(-1) ?? "")) return false;
    try {
      const output = drive(restored(this.schema, without));
      if (types.isPromise(output)) output.catch(() => undefined);
      return isSameOutput(this.arrived, output, readPayload(this.schema, this.json));
    } catch {
      return false;
    }
  }
}
