/** What surrounds a handler: middleware, the error hooks, and the decoding of a typed payload. */

import type { Attempt, Handler } from "./attempt.js";
import { Fail, PostriderError } from "./errors.js";
import type { Job } from "./jobs.js";
import { InvalidPayload } from "./json.js";
import { readPayload } from "./payloads.js";
import { OUTCOME, typeName } from "./reasons.js";
import { finished, type Logger } from "./results.js";

/**
 * Runs around a handler, which `next` calls. It can throw an error of its own, but if it returns, the handler's result
 * stands. So a missing `await` or a `catch` cannot turn a failed attempt into a completed job.
 */
export type Middleware = (attempt: Attempt, next: () => Promise<unknown>) => unknown;

export type ErrorHook = (error: unknown, attempt: Attempt) => unknown;

/** False for what a handler throws in the normal course: Snooze, a cancellation, and Retry with attempts left. */
export function isFailure(error: unknown, attempt: Attempt): boolean {
  const thrown = error as { name?: unknown; [OUTCOME]?: () => { outcome: string } } | null | undefined;
  const outcome = thrown?.[OUTCOME]?.().outcome;
  if (outcome) return outcome === "fail" || (outcome === "retry" && attempt.isLast);
  return !(thrown?.name === "AbortError" && attempt.isCancelled);
}

/** Gives the attempt the payload that `decode` has returned. */
export function decoding(decode: (attempt: Attempt) => Promise<unknown>, handler: Handler): Handler {
  return async (attempt) => {
    attempt.isCalledLater = true;
    return handler(Object.defineProperty(attempt, "payload", { value: await decode(attempt), configurable: true }));
  };
}

class Unreadable extends Fail {
  override [OUTCOME](): object {
    return { ...super[OUTCOME](), isUnreadable: true };
  }
}

export async function decodeJob({ schema }: Job<never, unknown>, attempt: Attempt): Promise<unknown> {
  try {
    return await readPayload(schema, attempt.text);
  } catch (error) {
    if (!(error instanceof InvalidPayload)) throw error;
    throw new Unreadable("invalid_payload", { detail: error.message, cause: error });
  }
}

export class Pipeline {
  readonly middleware: Middleware[] = [];
  readonly errorHooks: ErrorHook[] = [];
  private hasWarnedOfMiddleware = false;

  around(handler: Handler, logger: Logger): Handler {
    if (this.middleware.length + this.errorHooks.length === 0) return handler;
    return (attempt) => {
      attempt.isCalledLater = this.middleware.length > 0;
      if (attempt.mayShare && this.middleware.length > 0) this.refuseSharing(attempt, logger);
      const reported = new Set<unknown>();
      // Errors are reported where they arise, so that the hooks run in the scopes of the middleware around it.
      const runFrom = async (depth: number): Promise<unknown> => {
        const middleware = this.middleware[depth];
        try {
          if (middleware) return await callMiddleware(middleware, attempt, () => runFrom(depth + 1));
          return finished(await handler(attempt));
        } catch (error) {
          if (!reported.has(error) && isFailure(error, attempt)) await this.report(error, attempt, logger);
          reported.add(error);
          throw error;
        }
      };
      return runFrom(0);
    };
  }

  /** Middleware may set up state for its message, such as a tenant, that a shared transaction would lack. */
  private refuseSharing(attempt: Attempt, logger: Logger): void {
    attempt.mayShare = false;
    if (!this.hasWarnedOfMiddleware) logger.warn("Messages share no transactions, because the worker has middleware.");
    this.hasWarnedOfMiddleware = true;
  }

  async report(error: unknown, attempt: Attempt, logger: Logger): Promise<void> {
    for (const hook of this.errorHooks) {
      try {
        await hook(error, attempt);
      } catch (own) {
        logger.error(`The error hook has failed for ${attempt.describe()}: ${(own as Error)?.stack ?? typeName(own)}`);
      }
    }
  }
}

async function callMiddleware(middleware: Middleware, attempt: Attempt, next: () => Promise<unknown>) {
  const calls: Promise<unknown>[] = [];
  try {
    finished(await middleware(attempt, () => {
      const call = next();
      calls.push(call);
      call.catch(() => undefined);
      return call;
    }));
  } finally {
    // The attempt must not end while its handler runs.
    await Promise.allSettled(calls);
  }
  if (calls.length === 0) throw new PostriderError("A middleware has returned without calling `next`.");
  return calls.at(-1);
}
