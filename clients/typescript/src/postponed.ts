/** The outcomes with which the client itself puts a job off. docs/internals/handler-protocol.md lists their codes. */

import { PostriderError, Snooze } from "./errors.js";
import { OUTCOME } from "./reasons.js";

/** A snooze that tells operators its reason. `trouble` is the error of the database, if there was one. */
export class Postponed extends Snooze {
  constructor(private readonly code: string, delayMs: number, readonly trouble?: unknown) {
    super(delayMs);
  }

  /** @internal */
  override [OUTCOME](): object {
    return { ...super[OUTCOME](), code: this.code };
  }
}

/** Postrider has recalled an attempt that waited for its transaction. */
export class NotStarted extends Postponed {
  constructor() {
    super("not_started", 1);
  }
}

/** A handler would write to another store than its job's, so the job waits for a corrected worker. */
export class WrongStore extends Postponed {
  override readonly cause: unknown;

  constructor(advice: string) {
    super("wrong_store", 15_000);
    this.cause = new PostriderError(advice);
  }
}

/** A handler's transaction could not begin, or has lost its connection. */
export class DatabaseFailed extends Postponed {
  constructor(override readonly cause: unknown) {
    super("database_failed", 1000);
  }
}
