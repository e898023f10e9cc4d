/** The message and the stack of an error. They can quote the payload, so Postrider stores them and never logs them. */

import { inspect, types } from "node:util";
import { typeName } from "./reasons.js";

const MAX_CAUSES = 10;
const MAX_MESSAGE_BYTES = 4 * 1024;
const MAX_STACK_BYTES = 16 * 1024;
const GAP = "\n[...]\n";

export interface ErrorText {
  type: string;
  message: string;
  stack: string;
}

export const isError = (value: unknown): value is Error => value instanceof Error || types.isNativeError(value);

/** An application can put anything into the fields of an error. */
const textOf = (value: unknown) => (typeof value === "string" ? value : inspect(value));

/** `whole` is the error that wraps `error`, if there is one. */
export function errorText(error: unknown, whole = error): ErrorText {
  return {
    type: typeName(error),
    message: shortened(isError(error) ? textOf(error.message) : inspect(error), MAX_MESSAGE_BYTES),
    stack: shortened(describeError(whole), MAX_STACK_BYTES),
  };
}

/** Unlike inspect, the stacks leave out an error's own fields, where drivers keep the values of a query. */
export function describeError(error: unknown, seen = new Set<unknown>()): string {
  if (!isError(error)) return inspect(error);
  seen.add(error);
  const causes = [error.cause, ...(error instanceof AggregateError ? (error.errors as unknown[]) : [])];
  // Sequelize replaces the stack with one that lacks the message.
  const [message, stack] = [textOf(error.message), textOf(error.stack ?? "")];
  let text = stack !== "" && stack.includes(message) ? stack : `${textOf(error.name)}: ${message}\n${stack}`;
  for (const cause of causes) {
    if (cause === undefined || seen.has(cause) || seen.size >= MAX_CAUSES) continue;
    text += `\nCaused by: ${describeError(cause, seen)}`;
  }
  return text;
}

/** Keeps both ends, since the first cause is at the end. It also replaces half of an emoji, which Postrider refuses. */
function shortened(text: string, limit: number): string {
  const bytes = Buffer.from(text);
  if (bytes.length <= limit) return bytes.toString();
  const half = (limit - GAP.length) >> 1;
  const [start, end] = [bytes.subarray(0, half).toString(), bytes.subarray(-half).toString()];
  return start.replace(/\uFFFD+$/, "") + GAP + end.replace(/^\uFFFD+/, "");
}
