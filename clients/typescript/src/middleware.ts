/** Ready middleware for `Worker.use`. */

import { AsyncLocalStorage } from "node:async_hooks";
import type { Attempt } from "./attempt.js";
import { isFailure, type Middleware } from "./pipeline.js";
import { typeName } from "./reasons.js";

/** For a message, `job` is its type, `jobId` is its id and `queue` is its topic. */
export interface LogFields {
  job: string;
  jobId: string;
  queue: string;
  attempt: number;
}

const current = new AsyncLocalStorage<Attempt>();

const fieldsOf = ({ job, type, jobId, id, queue, topic, number }: Attempt): LogFields =>
  ({ job: job ?? type, jobId: jobId ?? id, queue: queue ?? topic ?? "", attempt: number });

/** Lets all code that a handler calls use {@link logFields}. */
export const logContext: Middleware = (attempt, next) => current.run(attempt, next);

/** Identifies the attempt that runs under {@link logContext}, and is empty elsewhere. It fits pino's `mixin`. */
export function logFields(): Partial<LogFields> {
  const attempt = current.getStore();
  return attempt ? fieldsOf(attempt) : {};
}

interface Span {
  setAttribute(name: string, value: string): unknown;
  setStatus(status: { code: number }): unknown;
  end(): void;
}

/** The part of the package `@opentelemetry/api` that is used. */
export interface OpenTelemetryApi<Context> {
  context: { active(): Context };
  propagation: { extract(context: Context, headers: Record<string, string>): Context };
  trace: {
    getTracer(name: string): {
      startActiveSpan(
        name: string,
        options: { kind: number; attributes: Record<string, string | number> },
        parent: Context,
        body: (span: Span) => Promise<void>,
      ): unknown;
    };
  };
  SpanKind: { CONSUMER: number };
  SpanStatusCode: { ERROR: number };
}

/**
 * Runs each attempt in a consumer span, whose parent is the span that has written the job or the message. Pass the
 * module `@opentelemetry/api`. An error's message can quote the payload, so the span gets only its type.
 */
export function openTelemetry<Context>(api: OpenTelemetryApi<Context>): Middleware {
  return (attempt, next) => {
    const { job, jobId, queue } = fieldsOf(attempt);
    const attributes = {
      "messaging.system": "postrider", "messaging.operation.name": "process", "messaging.operation.type": "process",
      "messaging.destination.name": queue, "messaging.message.id": jobId, "postrider.attempt": attempt.number,
    };
    const parent = api.propagation.extract(api.context.active(), attempt.headers);
    const options = { kind: api.SpanKind.CONSUMER, attributes };
    return api.trace.getTracer("postrider").startActiveSpan(`process ${job}`, options, parent, async (span) => {
      try {
        await next();
      } catch (error) {
        if (isFailure(error, attempt)) {
          span.setAttribute("error.type", typeName(error));
          span.setStatus({ code: api.SpanStatusCode.ERROR });
        }
        throw error;
      } finally {
        span.end();
      }
    });
  };
}
