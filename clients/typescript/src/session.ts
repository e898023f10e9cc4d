/** One connection to the `postrider` program, by the protocol of docs/internals/handler-protocol.md. */

import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import type { Attempt, Handler, RunFrame, State } from "./attempt.js";
import { currentEvent, isInherited } from "./event.js";
import { JOBS_WERE_RELEASED } from "./process.js";
import { DONE, doneWith, finished, type Logger, type Outcome, resultOf } from "./results.js";
import { Starts } from "./starts.js";
import { currentScope } from "./stores.js";

const FIRST_FETCH_MS = 10_000;
const CANCEL_MS = 5000;
const MAX_TURN_MS = 50;
const MAX_REPORTED_NAMES = 1000;
const NOT_STARTED: Outcome = { outcome: "snooze", code: "not_started", delay_ms: 1 };
/** During a rolling deployment, a newer worker may have the handler or be able to read the payload. */
const FOR_A_NEWER_WORKER = { outcome: "snooze", delay_ms: 15_000 } as const;

/** A callback of nextTick that a microtask has added runs after all microtasks. */
const afterMicrotasks = () => new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve)));

type Frame =
  | RunFrame
  | { type: "ready"; stores?: string | null; subscribers?: boolean }
  | { type: "ping" | "exit" }
  | { type: "cancel" | "recall"; id: number }
  | ({ type: "state"; id: number } & State);

interface SessionOptions {
  prepare: (run: RunFrame) => [Attempt, Handler | undefined];
  onSubscribed: () => void;
  logger: Logger;
  idleTimeoutMs: number | undefined;
  keepProcess: boolean;
}

export class Session {
  ready = false;
  /** Says how the stores differ, if the worker serves many. */
  stores: string | undefined;
  stopWasRequested = false;
  /** The attempts whose handlers have not been called, because an earlier one blocks the event loop. */
  private readonly queued = new Map<number, RunFrame>();
  private readonly running = new Map<number, Attempt>();
  private readonly states = new Map<number, (state: State) => void>();
  private readonly missing = new Set<string>();
  private readonly starts = new Starts((frame) => this.send(frame), () => this.flush());
  private isStarting = false;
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
        for (const line of lines) this.dispatch(JSON.parse(line) as Frame);
        if (!this.isStarting) void this.startQueued();
      }
    } finally {
      this.closed = true;
      this.queued.clear();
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

  warn(message: string): void {
    this.options.logger.warn(message);
  }

  reportWait(id: number, isWaiting: boolean): void {
    if (isWaiting) this.starts.wait(id);
    else this.starts.resume(id);
  }

  /** Writes at once, because a framework may end the process in its own signal handler. */
  stop(isIdle = false): void {
    this.send({ type: "stop", idle: (isIdle && !this.stopWasRequested) || undefined });
    this.stopWasRequested = true;
    this.flush();
  }

  send(frame: object): void {
    this.sendEncoded(JSON.stringify(frame));
  }

  /** Frames that are sent in one turn of the event loop share a write. */
  private sendEncoded(frame: string): void {
    if (this.unsent === "") setImmediate(() => this.flush());
    this.unsent += `\x1e${frame}\n`;
  }

  flush(): void {
    this.starts.reportStarted();
    if (!this.closed && this.unsent !== "") this.output.write(this.unsent);
    this.unsent = "";
  }

  private dispatch(frame: Frame): void {
    switch (frame.type) {
      case "run":
        return void this.queued.set(frame.id, frame);
      case "ready":
        this.stores = frame.stores ?? undefined;
        this.ready = true;
        if (frame.subscribers) this.options.onSubscribed();
        return this.watchIdleness(FIRST_FETCH_MS);
      case "cancel":
      case "recall":
        if (this.queued.delete(frame.id)) return this.send({ type: "result", id: frame.id, ...NOT_STARTED });
        return this.running.get(frame.id)?.[frame.type]?.();
      case "state":
        this.states.get(frame.id)?.(frame);
        return void this.states.delete(frame.id);
      case "ping":
        return this.send({ type: "pong" });
      case "exit":
        this.queued.clear();
        return this.exitIfBusy();
    }
  }

  /** Handlers that compute would hold back their results and hide their starts, if the loop never paused. */
  private async startQueued(): Promise<void> {
    this.isStarting = true;
    let [turnBegan, wasBlocked] = [performance.now(), false];
    for (const [id, run] of this.queued) {
      this.queued.delete(id);
      const [attempt, handler] = this.options.prepare(run);
      if (!handler) {
        this.reportMissing(run);
        continue;
      }
      this.starts.start(id);
      if (wasBlocked) this.flush();
      const { scope } = attempt;
      void this.call(id, attempt, scope ? () => currentScope.run(scope, handler, attempt) : handler);
      if (attempt.isCalledLater && this.queued.size > 0) await afterMicrotasks();
      wasBlocked = performance.now() - turnBegan >= MAX_TURN_MS;
      if (!wasBlocked) continue;
      await nextTurn();
      this.flush();
      await nextTurn(); // Only the second one follows a poll for input, which can have a recall.
      turnBegan = performance.now();
    }
    this.isStarting = false;
  }

  private async call(id: number, attempt: Attempt, handler: Handler): Promise<void> {
    this.running.set(id, attempt);
    this.watchIdleness();
    const { logger } = this.options;
    const began = logger.debug ? performance.now() : 0;
    let end: Outcome;
    try {
      // Once it is in use, AsyncLocalStorage slows down every promise, so it is used only if needed.
      const running = isInherited(attempt) ? currentEvent.run(attempt, handler, attempt) : handler(attempt);
      end = doneWith(finished(await running), attempt, logger);
    } catch (error) {
      const { isUnreadable, ...failure } = resultOf(error, attempt, logger);
      end = !isUnreadable ? failure : { ...failure, ...(attempt.job ? FOR_A_NEWER_WORKER : { outcome: "retry" }) };
    }
    if (attempt.scope) attempt.scope.hasEnded = true;
    this.starts.end(id);
    if (end === DONE) this.sendEncoded(`{"type":"result","id":${id},"outcome":"done"}`);
    else this.send({ type: "result", id, ...end });
    if (logger.debug && end.code !== NOT_STARTED.code) {
      const ms = Math.round(performance.now() - began);
      logger.debug(`${attempt.describe()} ended with "${end.outcome}" after ${ms} ms.`);
    }
    this.running.delete(id);
    this.watchIdleness();
  }

  private reportMissing({ id, job, event }: RunFrame): void {
    const name = JSON.stringify(job ?? event.type);
    if (!this.missing.has(name) && this.missing.size < MAX_REPORTED_NAMES) {
      this.missing.add(name);
      this.options.logger.warn(
        job
          ? `The job ${name} has no handler, so it waits for a worker that has one.`
          : `The message type ${name} has no handler, so its messages wait for one.`,
      );
    }
    const outcome = job ? FOR_A_NEWER_WORKER : { outcome: "fail" };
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
      this.idleTimer = setTimeout(() => this.stop(true), Math.max(idleTimeoutMs, minimumMs));
    }
  }
}
