/** Turns whatever a handler throws into a result. An error can quote the payload, so `detail` has only its type. */

import { types } from "node:util";
import type { Attempt } from "./attempt.js";
import { describeError, type ErrorText, errorText, isError } from "./error_text.js";
import { ContentConflict, Refused } from "./errors.js";
import { InvalidPayload, stringify } from "./json.js";
import { OUTCOME, typeName } from "./reasons.js";

const MAX_RESULT_BYTES = 256 * 1024;

/** The fields of the frame `result`. */
export interface Outcome {
  outcome: "done" | "retry" | "fail" | "snooze" | "cancelled";
  code?: string;
  detail?: string;
  delay_ms?: number;
  exception?: Partial<ErrorText>;
  result?: string;
  /** Marks a failure that a newer worker may not have. It is not sent. */
  isUnreadable?: true;
}

/** @internal The most common result, whose frame the session writes directly. */
export const DONE: Outcome = Object.freeze({ outcome: "done" });

/** A job whose handler has returned is complete, even if the value cannot be stored. */
export function doneWith(value: unknown, attempt: Attempt, logger: Logger): Outcome {
  if (attempt.hasSeenStop) return { outcome: "cancelled" };
  if (attempt.job === undefined) return attempt.hasReceipt ? { outcome: "done", code: "receipt_written" } : DONE;
  if (value === undefined) return attempt.wasDuplicate ? { outcome: "done", code: "result_not_json" } : DONE;
  const dropped = (code: string, reason: string): Outcome => {
    logger.warn(`${attempt.describe()} has completed, but its result is not stored: ${reason}`);
    return { outcome: "done", code };
  };
  try {
    const result = stringify(value, "result");
    if (Buffer.byteLength(result) <= MAX_RESULT_BYTES) return { outcome: "done", result };
    return dropped("result_too_large", "it has more than 256 KiB of JSON.");
  } catch (error) {
    return dropped("result_not_json", error instanceof InvalidPayload ? error.message : typeName(error));
  }
}

/** Returns a handler's result, unless it must not count as done: code that has yet to run, or another outcome. */
export function finished<T>(result: T): T {
  if (result === undefined) return result;
  if (isError(result) && (OUTCOME in result || result instanceof Refused)) throw result;
  if (types.isGeneratorObject(result)) {
    throw new TypeError("The handler is a generator, so its code has not run. Use `async` and `await` instead.");
  }
  return result;
}

/** Receives the client's log. `console` and the loggers of NestJS and winston fit. */
export interface Logger {
  warn(message: string): void;
  error(message: string): void;
  /** Gets a line with the outcome and the duration of each attempt. */
  debug?(message: string): void;
}

/** Attempts are logged only in development. Standard output may carry the protocol, so all goes to standard error. */
export function defaultLogger(): Logger {
  const { NODE_ENV } = process.env;
  const isDevelopment = NODE_ENV ? NODE_ENV === "development" : process.stderr.isTTY;
  const error = (message: string) => console.error(message);
  return { warn: (message) => console.warn(message), error, debug: isDevelopment ? error : undefined };
}

function judge(error: unknown, attempt: Attempt, logger: Logger): Outcome {
  const outcome = isError(error) && (error as { [OUTCOME]?: () => Outcome })[OUTCOME]?.();
  if (outcome) {
    const { cause } = error;
    if (cause === undefined) return outcome;
    logger.warn(`${attempt.describe()} threw ${typeName(error)}: ${describeError(cause)}`);
    return outcome.outcome === "snooze" ? outcome : { ...outcome, exception: errorText(cause, error) };
  }
  if (isError(error) && error.name === "AbortError" && (attempt.isCancelled || attempt.hasSeenStop)) {
    return { outcome: "cancelled" };
  }
  logger.error(`${attempt.describe()} failed: ${describeError(error)}`);
  const exception = errorText(error);
  if (error instanceof ContentConflict) return { outcome: "fail", code: "content_conflict", exception };
  return { outcome: "retry", code: "exception", detail: exception.type, exception };
}

/**
 * Never throws, even if the error's getters do.
 * @internal
 */
export function resultOf(error: unknown, attempt: Attempt, logger: Logger): Outcome {
  try {
    return judge(error, attempt, logger);
  } catch {
    logger.error(`${attempt.describe()} failed with an error that cannot be described.`);
    return { outcome: "retry", code: "exception", detail: "unknown", exception: { type: "unknown" } };
  }
}

/**
 * A logger that throws must not lose a result.
 * @internal
 */
export function guarded(logger: Logger): Logger {
  const write = (level: keyof Logger) => (message: string) => {
    try {
      logger[level]?.(`postrider: ${message}`);
    } catch {
      console[level](`postrider: ${message}`);
    }
  };
  return { warn: write("warn"), error: write("error"), debug: logger.debug && write("debug") };
}
