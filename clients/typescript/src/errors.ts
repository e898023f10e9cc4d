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

/**
 * Throw this to use an attempt and run the handler again, after `delayMs` or the next retry delay.
 * `code` has 1 to 64 characters of a-z, 0-9 and _. It is stored and logged together with `detail`.
 */
export class Retry extends Error {
  constructor(readonly code: string, readonly options: { detail?: string; delayMs?: number } = {}) {
    super(code);
  }
}

/** Throw this to make the job or message a dead letter without further attempts. See {@link Retry}. */
export class Fail extends Error {
  constructor(readonly code: string, readonly options: { detail?: string } = {}) {
    super(code);
  }
}

/** Throw this to run the job again later, without using an attempt. */
export class Snooze extends Error {
  constructor(readonly delayMs: number) {
    super("snooze");
  }
}

/** Throw this to refuse a saga step for a business reason, such as "out_of_stock". Its changes are rolled back. */
export class Refused extends Error {
  constructor(readonly code: string) {
    super(code);
  }
}
