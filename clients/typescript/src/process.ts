/** What a worker does to its process: signals, and the exit while handlers still run. */

import { constants } from "node:os";

export const JOBS_WERE_RELEASED = 75;
const SIGNALS = ["SIGINT", "SIGTERM"] as const;
const CLEAN_UP_MS = 5000;

/** All workers of the process share one listener, so that any other listener is the application's. */
const watchers = new Set<StopSignals>();

function onSignal(signal: NodeJS.Signals): void {
  for (const watcher of watchers) watcher.request(process.listenerCount(signal) === 1 ? signal : undefined);
}

const exitHooks = new Set<(isBySignal: boolean) => void>();

function onExit(code: number): void {
  const isBySignal = SIGNALS.some((signal) => code === 128 + constants.signals[signal]);
  for (const hook of exitHooks) hook(isBySignal);
}

/**
 * Calls `hook` if the process exits, with true if its exit code is that of a stop signal. Returns how to remove it.
 * @internal
 */
export function atExit(hook: (isBySignal: boolean) => void): () => void {
  if (exitHooks.size === 0) process.on("exit", onExit);
  exitHooks.add(hook);
  return () => {
    exitHooks.delete(hook);
    if (exitHooks.size === 0) process.off("exit", onExit);
  };
}

/**
 * Counts the requests to stop one worker. The first two call `stop`, and the third ends the process.
 * @internal
 */
export class StopSignals {
  private count = 0;
  private countedAt = 0;
  private unhandled: NodeJS.Signals | undefined;

  constructor(private stop: (hurry: boolean) => void) {}

  listen(): void {
    // The listener goes first, because one that was added with `once` is gone after it has run.
    if (watchers.size === 0) for (const signal of SIGNALS) process.prependListener(signal, onSignal);
    watchers.add(this);
  }

  /** `unhandled` is a signal that would have ended the process, if the worker did not listen. */
  request(unhandled?: NodeJS.Signals): void {
    this.unhandled ??= unhandled;
    // Shells signal a process and then its group, so two requests within a second are one.
    if (this.count > 0 && performance.now() - this.countedAt < 1000) return;
    this.countedAt = performance.now();
    if (++this.count >= 3) process.exit(JOBS_WERE_RELEASED);
    this.stop(this.count === 2);
  }

  /** If something else, such as a web server, keeps the process alive, the signal now takes its usual effect. */
  close(): void {
    if (!watchers.delete(this) || watchers.size > 0) return;
    for (const signal of SIGNALS) process.off(signal, onSignal);
    const signal = this.unhandled;
    if (!signal) return;
    setTimeout(() => {
      process.kill(process.pid, signal);
      process.exit(128 + constants.signals[signal]); // The first process of a container survives its signal.
    }, CLEAN_UP_MS).unref();
  }
}
