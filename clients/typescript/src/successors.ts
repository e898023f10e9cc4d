/** Warns if a job is skipped because of a job that runs in this process, which ends a chain of jobs. */

import type { Logger } from "./results.js";

/**
 * The loggers of the running jobs, by their ids. Only an AsyncLocalStorage could tell whether the caller is
 * that job, and it would slow down every promise.
 */
export const runningJobs = new Map<string | undefined, Logger>();
const warnedNames = new Set<string>();

/** `id` is what enqueueing a job with a unique key has returned. */
export function warnOfLostSuccessor(name: string, id: string): void {
  const logger = runningJobs.get(id);
  if (!logger || warnedNames.has(name)) return;
  warnedNames.add(name);
  logger.warn(`Job ${name} ${id} is running, so another job with its unique key was not written. To enqueue a` +
    " successor, pass `replace: true`. This is logged once for each job name.");
}
