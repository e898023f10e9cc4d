/** JSON that keeps long integers, which other languages write and JSON.parse would round. */

import { randomUUID } from "node:crypto";
import { types } from "node:util";

/** Stands before a number while it passes through the built-in functions as a string. */
const MARK = randomUUID();
const MARKED = new RegExp(`"${MARK}([^"]+)"`, "g");
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** An integer beyond Number.MAX_SAFE_INTEGER becomes a bigint. */
export function parse(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const marked = text.replace(STRING_OR_NUMBER, (token) =>
    (/^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${MARK}${token}"` : token));
  return JSON.parse(marked, (_, value: unknown) =>
    (typeof value === "string" && value.startsWith(MARK) ? BigInt(value.slice(MARK.length)) : value));
}

/** Writes a bigint as an integer and undefined as null. It refuses, at any depth, values that would come back empty. */
export function stringify(value: unknown): string {
  const text = JSON.stringify(value ?? null, replace) as string | undefined;
  if (text === undefined) throw new TypeError(`A ${typeof value} cannot be written as JSON.`);
  return text.replace(MARKED, "$1");
}

function replace(_: string, value: unknown): unknown {
  if (typeof value === "bigint") return MARK + value;
  if (typeof value === "number") {
    if (!Number.isFinite(value)) throw new TypeError("NaN and Infinity cannot be written as JSON.");
    // With an exponent it is read as a number again.
    return Math.abs(value) > Number.MAX_SAFE_INTEGER ? MARK + value.toExponential() : value;
  }
  if (typeof value !== "object" || value === null) return value;
  if (typeof (value as PromiseLike<unknown>).then === "function") {
    throw new TypeError("A promise cannot be written as JSON. Add the missing `await`.");
  }
  if (types.isMap(value) || types.isSet(value)) {
    throw new TypeError("A Map or a Set cannot be written as JSON. Convert it to an object or an array.");
  }
  return value;
}
