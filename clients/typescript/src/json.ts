/** The JSON form of values, by docs/reference/values.md. No message quotes a value, because it may get stored. */

import { randomUUID } from "node:crypto";
import { types } from "node:util";

/** Stands before a long integer while it passes through JSON.parse as a string. */
const MARK = randomUUID();
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]* ?/g;

type Scalar = string | number | boolean | null | undefined | void;
type Plain = Scalar | readonly Plain[] | { readonly [key: string]: Plain };

/** The type of a value's JSON form. A Date is a string. An integer is a bigint only if a number cannot hold it. */
export type Json<T> = unknown extends T ? T
  : T extends Plain ? T
  : T extends { toJSON(): infer Text } ? Text
  : T extends bigint ? number | bigint
  : T extends readonly unknown[] ? { [Index in keyof T]: Json<T[Index]> }
  : { [Key in keyof T as T[Key] extends (...values: never) => unknown ? never : Key]: Json<T[Key]> };

export type Path = readonly PropertyKey[];

/** A value has no JSON form, or does not fit its schema. */
export class InvalidPayload extends TypeError {
  override name = "InvalidPayload";
}

export const isWord = (text: unknown): text is string => typeof text === "string" && /^[a-z_]\w{0,39}$/i.test(text);

/** A key that is not a word may be data. */
export const pathText = (path: Path) =>
  path.map((key) => (typeof key === "number" ? `[${key}]` : isWord(key) ? `.${key}` : "[*]")).join("");

/** How integers beyond Number.MAX_SAFE_INTEGER are written, so that a number and a bigint each arrive as such. */
export interface LongIntegers {
  write(value: number | bigint): string;
  isBigint(token: string): boolean;
}

/** True for the digits that JavaScript prints for some number, such as 1700000000123456800. */
const isPrintedNumber = (digits: string) => String(Number(digits)) === digits;

/**
 * Payloads, results and replies have the text of JSON.stringify, which integer fields in other languages read. A bigint
 * with the digits of a number is followed by a space, which other readers ignore.
 */
const AS_DIGITS: LongIntegers = {
  write: (value) => (typeof value === "bigint" && isPrintedNumber(String(value)) ? `${value} ` : String(value)),
  isBigint: (token) => !isPrintedNumber(token),
};

/** In a saga's journal all long digits are a bigint, and a number has an exponent. Stored sagas depend on that. */
export const IN_JOURNAL: LongIntegers = {
  write: (value) => (typeof value === "bigint" ? String(value) : value.toExponential()),
  isBigint: () => true,
};

/** Written out like this, the pattern lets the search skip most characters. */
const SIXTEEN_DIGITS = new RegExp("\\d".repeat(16));

export const parseStored = (text: string) => parse(text, IN_JOURNAL);

export function parse(text: string, integers = AS_DIGITS): unknown {
  if (!SIXTEEN_DIGITS.test(text) || !/(?<![\d."])\d{16}/.test(text)) return JSON.parse(text);
  const isLong = (token: string) => /^-?\d+ ?$/.test(token) && !Number.isSafeInteger(Number(token));
  const marked = text.replace(STRING_OR_NUMBER, (token) =>
    (isLong(token) && integers.isBigint(token) ? `"${MARK}${token}"` : token));
  return JSON.parse(marked, (_, value: unknown) =>
    (typeof value === "string" && value.startsWith(MARK) ? BigInt(value.slice(MARK.length)) : value));
}

/**
 * Throws {@link InvalidPayload} if JSON cannot hold the value, whose name is `root`. With `hasSchema`, a Set
 * becomes an array and a Map an object, and the caller checks that the schema restores them.
 */
export function stringify(value: unknown, root: string, hasSchema = false, integers = AS_DIGITS): string {
  return new Writer(root, hasSchema, integers).write(value) ?? "null";
}

/** Under Jest, a plain object can have the prototype of another realm. */
export function isPlainObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== "object" || value === null) return false;
  return Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) === null;
}

/** A set as an array and a map as an object, so that their paths are those of the JSON form. */
export const opened = (value: unknown): unknown =>
  (types.isSet(value) ? [...value] : types.isMap(value) ? Object.fromEntries(value) : value);

/** True for objects such as a RegExp or a Response, and for an Error or an instance without public fields. */
function hidesContent(value: object): boolean {
  if (types.isTypedArray(value) || Object.keys(value).length > 0) return false;
  return types.isNativeError(value) || Reflect.ownKeys(Object.getPrototypeOf(value) as object).length > 1;
}

class Writer {
  private readonly path: PropertyKey[] = [];
  private readonly parents: object[] = [];

  constructor(
    private readonly root: string, private readonly hasSchema: boolean, private readonly integers: LongIntegers,
  ) {}

  /** Returns undefined for what JSON.stringify leaves out, such as a method. */
  write(given: unknown): string | undefined {
    const value = typeof given === "object" && given !== null ? this.ownForm(given) : given;
    switch (typeof value) {
      case "string":
        return this.string(value);
      case "number":
      case "bigint":
        if (typeof value === "number" && !Number.isFinite(value)) this.refuse("A number that is NaN or infinite");
        return Math.abs(Number(value)) > Number.MAX_SAFE_INTEGER ? this.integers.write(value) : String(value);
      case "boolean":
        return String(value);
      case "object":
        return value === null ? "null" : this.container(value);
      default:
        return value === undefined || this.path.length > 0 ? undefined : this.refuse(`A ${typeof value}`);
    }
  }

  private ownForm(value: { toJSON?: unknown }): unknown {
    if (typeof value.toJSON !== "function") return types.isBoxedPrimitive(value) ? value.valueOf() : value;
    if (types.isDate(value) && Number.isNaN(value.getTime())) this.refuse("An invalid date");
    return (value as { toJSON(key: string): unknown }).toJSON(String(this.path.at(-1) ?? ""));
  }

  private string(text: string): string {
    if (/\p{Surrogate}/u.test(text)) this.refuse("Half of an emoji", "Cut strings between characters.");
    return JSON.stringify(text);
  }

  private container(value: object): string {
    if (this.parents.includes(value)) this.refuse("A value that contains itself");
    this.parents.push(value);
    const text = Array.isArray(value) ? this.items(value) : this.object(value);
    this.parents.pop();
    return text;
  }

  private object(value: object): string {
    if ("then" in value && typeof value.then === "function") this.refuse("A promise", "Add the missing `await`.");
    if (isPlainObject(value)) return this.fields(Object.entries(value));
    if (types.isSet(value) || types.isMap(value)) {
      if (!this.hasSchema) this.refuse("A Map or a Set", "Convert it, or declare it in a schema.");
      return types.isSet(value) ? this.items([...value]) : this.fields([...value]);
    }
    if (hidesContent(value)) this.refuse("The content of this object", "Send its fields, or give it a method toJSON.");
    return this.fields(Object.entries(value));
  }

  private items(items: unknown[]): string {
    return `[${Array.from(items, (item, index) => this.child(index, item) ?? "null").join(",")}]`;
  }

  private fields(entries: [unknown, unknown][]): string {
    const fields: string[] = [];
    for (const [key, value] of entries) {
      if (typeof key !== "string") this.refuse("A key that is not a string");
      const text = this.child(key, value);
      if (text !== undefined) fields.push(`${this.string(key)}:${text}`);
    }
    return `{${fields.join(",")}}`;
  }

  private child(key: PropertyKey, value: unknown): string | undefined {
    this.path.push(key);
    const text = this.write(value);
    this.path.pop();
    return text;
  }

  private refuse(what: string, advice = ""): never {
    const message = `${this.root}${pathText(this.path)} is refused. ${what} cannot be written as JSON. ${advice}`;
    throw new InvalidPayload(message.trimEnd());
  }
}
