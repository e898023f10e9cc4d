import { delayOf, isScalar, OUTCOME, textOf, typeName } from "./reasons.js";

/** The base class of the client's errors. Errors of the database driver pass through unchanged. */
export class PostriderError extends Error {
  override name = this.constructor.name;
}

/** The connection has no open transaction, so the write would not commit together with your data. */
export class NoTransaction extends PostriderError {}

/** The transaction of `inbox` or `sagaStep` has ended or failed while its handler ran. */
export class TransactionEnded extends PostriderError {}

/** The database lacks a table or function that the call needs. Run `postrider migrate`. */
export class SchemaOutdated extends PostriderError {}

/** The idempotency key was used before, for different content. */
export class KeyReused extends PostriderError {}

/** A message with this id was processed before, with different content. */
export class ContentConflict extends PostriderError {}

/** The `postrider` program is missing or has failed. It has written the reason to standard error. */
export class ProgramError extends PostriderError {}

/** What {@link Retry} and {@link Fail} share. */
class Failure<Options extends { detail?: string; cause?: unknown }> extends Error {
  readonly code: string;
  readonly options: Options;

  constructor(reason?: unknown, options?: Options) {
    const isCause = reason != null && !isScalar(reason);
    const code = isCause ? "exception" : (textOf(reason) ?? "handler_error");
    const cause = isCause ? reason : options?.cause;
    super(code, cause === undefined ? undefined : { cause });
    this.code = code;
    const given = typeof options === "string" ? { detail: options } : options;
    this.options = { ...(isCause && { detail: typeName(reason) }), ...given } as Options;
  }
}

/**
 * Throw this to use an attempt and run the handler again, after `delayMs` or the next retry delay.
 * The first argument is a short code such as "smtp_busy", or a number. Longer text counts as `detail`. Both are stored,
 * and Postrider logs them. An error, there or as `cause`, goes to the worker's logger and is the job's error.
 */
export class Retry extends Failure<{ detail?: string; delayMs?: number; cause?: unknown }> {
  /** @internal */
  [OUTCOME](): object {
    const { detail, delayMs } = this.options;
    return { outcome: "retry", code: textOf(this.code), detail: textOf(detail), delay_ms: delayOf(delayMs) };
  }
}

/** Throw this to make the job or message a dead letter without further attempts. See {@link Retry}. */
export class Fail extends Failure<{ detail?: string; cause?: unknown }> {
  /** @internal */
  [OUTCOME](): object {
    return { outcome: "fail", code: textOf(this.code), detail: textOf(this.options.detail) };
  }
}

/** Throw this to run the job again later, without using an attempt. */
export class Snooze extends Error {
  constructor(readonly delayMs: number) {
    super("snooze");
  }

  /** @internal */
  [OUTCOME](): object {
    return { outcome: "snooze", delay_ms: delayOf(this.delayMs) };
  }
}

/** Throw this to refuse a saga step for a business reason, such as "out_of_stock". Its changes are rolled back. */
export class Refused extends Error {
  constructor(readonly code: string) {
    super(code);
  }
}
