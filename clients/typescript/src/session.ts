/** One connection to the `postrider` program, by the protocol of docs/reference/handler-protocol.md. */

import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import type { Attempt, Handler, RunFrame, State } from "./attempt.js";
import { currentTrace } from "./event.js";
import { JOBS_WERE_RELEASED } from "./process.js";
import { doneWith, finished, type Logger, type Outcome, resultOf } from "./results.js";

const FIRST_FETCH_MS = 10_000;
const CANCEL_MS = 5000;
const MAX_TURN_MS = 50;
const MAX_REPORTED_NAMES = 1000;

type Frame =
  | RunFrame
  | { type: "ready" | "ping" | "exit" }
  | { type: "cancel"; id: number }
  | ({ type: "state"; id: number } & State);

interface SessionOptions {
  prepare: (run: RunFrame) => [Attempt, Handler | undefined];
  logger: Logger;
  idleTimeoutMs: number | undefined;
  keepProcess: boolean;
}

export class Session {
  ready = false;
  private readonly running = new Map<number, Attempt>();
  private readonly states = new Map<number, (state: State) => void>();
  private readonly missing = new Set<string>();
  private unsent = "";
  private closed = false;
  private idleTimer: ReturnType<typeof setTimeout> | undefined;

  /** @internal */
  constructor(
    private output: NodeJS.WritableStream,
    private options: SessionOptions,
  ) {
    // A write fails when Postrider has gone, which the end of the input reports.
    output.on("error", () => undefined);
  }

  /** @internal */
  async read(input: NodeJS.ReadableStream): Promise<void> {
    let partial = "";
    try {
      for await (const chunk of input.setEncoding("utf8")) {
        const lines = (chunk as string).split("\n");
        lines[0] = partial + lines[0];
        partial = lines.pop() ?? "";
        let turnBegan = performance.now();
        for (const line of lines) {
          this.dispatch(JSON.parse(line) as Frame);
          if (performance.now() - turnBegan < MAX_TURN_MS) continue;
          // Handlers that compute would otherwise hold back their results until the whole batch is done.
          await nextTurn();
          this.flush();
          turnBegan = performance.now();
        }
      }
    } finally {
      this.closed = true;
      clearTimeout(this.idleTimer);
      for (const attempt of this.running.values()) attempt.cancel();
      for (const resolve of this.states.values()) resolve({});
    }
    const giveUpAt = performance.now() + CANCEL_MS;
    while (this.running.size > 0 && performance.now() < giveUpAt) await sleep(20);
    this.exitIfBusy();
  }

  ask(id: number, fields: object): Promise<State> {
    if (this.closed || !this.running.has(id)) return Promise.resolve({});
    this.send({ type: "update", id, ...fields });
    return new Promise((resolve) => this.states.set(id, resolve));
  }

  /** Frames that are sent in one turn of the event loop share a write. */
  send(frame: object): void {
    if (this.unsent === "") setImmediate(() => this.flush());
    this.unsent += `\x1e${JSON.stringify(frame)}\n`;
  }

  private flush(): void {
    if (!this.closed && this.unsent !== "") this.output.write(this.unsent);
    this.unsent = "";
  }

  private dispatch(frame: Frame): void {
    switch (frame.type) {
      case "run":
        return void this.start(frame);
      case "ready":
        this.ready = true;
        return this.watchIdleness(FIRST_FETCH_MS);
      case "cancel":
        return this.running.get(frame.id)?.cancel();
      case "state":
        this.states.get(frame.id)?.(frame);
        return void this.states.delete(frame.id);
      case "ping":
        return this.send({ type: "pong" });
      case "exit":
        return this.exitIfBusy();
    }
  }

  private async start(run: RunFrame): Promise<void> {
    const { id } = run;
    const [attempt, handler] = this.options.prepare(run);
    if (!handler) return this.reportMissing(run);
    this.running.set(id, attempt);
    this.watchIdleness();
    const { logger } = this.options;
    const began = performance.now();
    let end: Outcome;
    try {
      // Once it is in use, AsyncLocalStorage slows down every promise, so untraced events leave it alone.
      const { headers } = attempt;
      const running = headers.traceparent ? currentTrace.run(headers, handler, attempt) : handler(attempt);
      end = doneWith(finished(await running), attempt, logger);
    } catch (error) {
      end = resultOf(error, attempt, logger);
    }
    this.send({ type: "result", id, ...end });
    logger.debug?.(
      `${attempt.describe()} ended with "${end.outcome}" after ${Math.round(performance.now() - began)} ms.`);
    this.running.delete(id);
    this.watchIdleness();
  }

  /** During a rolling deployment, a newer worker may have the handler, so a job is snoozed. */
  private reportMissing({ id, job, event }: RunFrame): void {
    const name = JSON.stringify(job ?? event.type);
    if (!this.missing.has(name) && this.missing.size < MAX_REPORTED_NAMES) {
      this.missing.add(name);
      this.options.logger.warn(
        job
          ? `The job ${name} has no handler, so it waits for a worker that has one.`
          : `The message type ${name} has no handler, so its messages are set aside as dead letters.`,
      );
    }
    const outcome = job ? { outcome: "snooze", delay_ms: 15_000 } : { outcome: "fail" };
    this.send({ type: "result", id, code: "no_handler", ...outcome });
  }

  private exitIfBusy(): void {
    if (this.running.size === 0 || this.options.keepProcess) return;
    const names = [...this.running.values()].slice(0, 10).map((attempt) => attempt.describe());
    this.options.logger.error(
      `The process exits, because the worker has stopped and these handlers have not: ${names.join(", ")}.`,
    );
    process.exit(JOBS_WERE_RELEASED);
  }

  private watchIdleness(minimumMs = 0): void {
    const { idleTimeoutMs } = this.options;
    if (idleTimeoutMs === undefined) return;
    clearTimeout(this.idleTimer);
    if (this.running.size === 0 && !this.closed) {
      this.idleTimer = setTimeout(() => this.send({ type: "stop" }), Math.max(idleTimeoutMs, minimumMs));
    }
  }
}
