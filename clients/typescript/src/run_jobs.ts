/** Runs the due jobs in a test, on the test's own connection. */

import { Attempt } from "./attempt.js";
import { deferringCommits } from "./deferral.js";
import { hasTransaction, type Transaction } from "./drivers.js";
import { PostriderError } from "./errors.js";
import { currentEvent } from "./event.js";
import { parse } from "./json.js";
import { type DueJob, LocalQueue } from "./local_queue.js";
import { checkOptions, integerIn, numberIn } from "./options.js";
import { isFailure } from "./pipeline.js";
import { Registration } from "./registration.js";
import { doneWith, finished, type Outcome, resultOf } from "./results.js";
import { drive, type Steps } from "./steps.js";
import { routeEvents } from "./subscribers.js";
import type { Worker } from "./worker.js";

const MAX_ADVANCE_MS = 10 * 365 * 86_400_000;

export interface RunJobsOptions {
  /**
   * Moves time on by making all waiting jobs due that much earlier. What falls due on the way runs in order, retries
   * included. The clocks of the process and of the database do not change.
   */
  advanceMs?: number;
  /** By default all queues. */
  queues?: readonly string[];
  /** Rejects with the first error that the worker's error hooks would get, after its attempt is recorded. */
  throwErrors?: boolean;
  /** Stops jobs that enqueue each other for ever, by default after 10,000 attempts. */
  maxRuns?: number;
}

/** One attempt. */
export interface JobRun {
  id: string;
  name: string;
  attempt: number;
  /** It is "retry" for an unexpected error, also in the last attempt. */
  outcome: Outcome["outcome"];
  /** What the handler has returned, after it has been through JSON. */
  result: unknown;
  /** What the handler has thrown. */
  error: unknown;
}

/**
 * Runs jobs one at a time until none is due, and returns their attempts. It does not need the program.
 *
 * If `db` has an open transaction, everything happens in that transaction, which handlers under `inbox` join.
 * Priorities, serial keys, retries, checkpoints and results work as in a worker. Timeouts, jitter, pauses and rate
 * limits do not apply, no hook event is written, and no schedule fires. It rejects if a due job has no handler.
 * Subscribers get each event once.
 */
export async function runJobs(worker: Worker, db: Transaction, options: RunJobsOptions = {}): Promise<JobRun[]> {
  if (typeof worker?.handlerOf !== "function") throw new TypeError("The first argument must be a Worker.");
  checkOptions(options, ["advanceMs", "queues", "throwErrors", "maxRuns"]);
  Registration.isInTest = true;
  const { queues = [], throwErrors = false } = options;
  if (!Array.isArray(queues)) throw new TypeError("queues must be an array.");
  let leftMs = Math.round(numberIn("advanceMs", options.advanceMs ?? 0, 0, MAX_ADVANCE_MS));
  const maxRuns = integerIn("maxRuns", options.maxRuns ?? 10_000, 1, Number.MAX_SAFE_INTEGER);
  const runner = new Runner(worker, db, queues, await hasTransaction(db));
  const runs: JobRun[] = [];
  for (let routedSeq = "0"; ;) {
    routedSeq = await worker.client.runAnywhere(db, (sql) => routeEvents(sql, worker.subscribers, routedSeq));
    const job = await runner.inQueue((queue) => queue.next());
    if (job && runs.length >= maxRuns) {
      throw new PostriderError(`Jobs are still due after ${maxRuns} attempts, such as ${job.run.job}. Raise maxRuns.`);
    }
    if (job) runs.push(await runner.run(job, throwErrors));
    else if (leftMs > 0) leftMs -= await runner.inQueue((queue) => queue.advance(leftMs));
    else return runs;
  }
}

class Runner {
  constructor(
    private readonly worker: Worker,
    private readonly db: Transaction,
    private readonly queues: readonly string[],
    private readonly isInTransaction: boolean,
  ) {}

  async inQueue<T>(operation: (queue: LocalQueue) => Steps<T>): Promise<T> {
    return this.worker.client.runAnywhere(this.db, (sql) => operation(new LocalQueue(sql, this.queues)));
  }

  async run(job: DueJob, throwErrors: boolean): Promise<JobRun> {
    let checkpoint: string | undefined;
    const attempt = new Attempt(job.run, {
      ask: async (_, fields: { checkpoint?: string }) => {
        checkpoint = fields.checkpoint ?? checkpoint;
        return { current: true };
      },
    });
    const { job: name, delivery_id: id } = job.run;
    const handler = this.worker.handlerOf(attempt);
    if (!handler) throw new PostriderError(`The job ${name} has no handler. Check its name, or leave out its queue.`);
    if (this.isInTransaction) attempt.testTransaction = this.db;
    await this.inQueue((queue) => queue.start(job));
    const [end] = await this.shielded(async () => finished(await currentEvent.run(attempt, handler, attempt)));
    const error: unknown = end.status === "rejected" ? end.reason : undefined;
    const { logger } = this.worker;
    const outcome = end.status === "rejected" ? resultOf(error, attempt, logger) : doneWith(end.value, attempt, logger);
    await this.inQueue((queue) => queue.record(job, outcome, checkpoint));
    if (throwErrors && end.status === "rejected" && isFailure(error, attempt)) throw error;
    const result: unknown = outcome.result && parse(outcome.result);
    return { id, name, attempt: attempt.number, outcome: outcome.outcome, result, error };
  }

  /** A handler that shares the test's connection must neither commit its transaction nor leave it failed. */
  private async shielded(call: () => Promise<unknown>): Promise<[PromiseSettledResult<unknown>]> {
    if (!this.isInTransaction) return Promise.allSettled([call()]);
    const onPostgres = async (command: string) => this.worker.client.runAnywhere(this.db, function* (sql): Steps<void> {
      if (sql.dialect === "postgres") yield [`${command} postrider_test`];
    });
    await onPostgres("SAVEPOINT");
    const end = await Promise.allSettled([drive(deferringCommits(this.db, call))]);
    await onPostgres("RELEASE SAVEPOINT").catch(() => onPostgres("ROLLBACK TO SAVEPOINT"));
    return end;
  }
}
