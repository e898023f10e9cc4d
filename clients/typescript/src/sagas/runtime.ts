/**
 * Gives a turn its transactions. Their bodies are generators, so that with better-sqlite3 a transaction begins and
 * commits in one go, unless the user's code in it awaits something.
 */

import type { Attempt } from "../attempt.js";
import type { Client } from "../client.js";
import { isConflict, isOutage, isSocketError } from "../database_errors.js";
import { deferringCommits } from "../deferral.js";
import { connectionOf, isAdapter, isOrm, type Orm, perform, type Transaction } from "../drivers.js";
import { describeError } from "../error_text.js";
import { ping } from "../outages.js";
import { NotStarted, Postponed } from "../postponed.js";
import type { Logger } from "../results.js";
import type { Flow, Steps } from "../steps.js";
import type { Content, Database, Merging } from "../transactions.js";
import type { Journal } from "./journal.js";
import { MergedStep } from "./merged_step.js";
import { Interrupted, Stop } from "./stops.js";

export type AnyDatabase = Database<Transaction> | Orm<unknown>;

/** An open transaction. */
export interface Open {
  journal: Journal;
  /** If this is set, the body must begin and commit through it. */
  merged: MergedStep | undefined;
  /** Runs the saga's own statements. An error of the database interrupts the turn. */
  run<T>(steps: Steps<T>): Flow<T>;
  /** Runs statements whose errors count as those of the user's code. */
  runForUser<T>(steps: Steps<T>): Flow<T>;
  /** Calls the user's code with the connection, and defers its commits. */
  call(code: (tx: unknown) => unknown): Flow<unknown>;
}

const STALL_MS = 10_000;

/** Warns when no saga of a client gets a connection. The client cannot see or release those that a function holds. */
class StallWatch {
  private static readonly all = new WeakMap<Client, StallWatch>();
  private waiting = 0;
  private timer: NodeJS.Timeout | undefined;

  static of(client: Client): StallWatch {
    const watch = this.all.get(client) ?? new StallWatch();
    this.all.set(client, watch);
    return watch;
  }

  /** Returns the function that ends the wait. Only its first call counts. */
  begin(logger: Logger): () => void {
    this.waiting++;
    this.timer ??= setTimeout(() => {
      logger.warn(`No saga has got a database connection for ${STALL_MS / 1000} s. If the database is up, the pool is` +
        " used up. A saga's function that holds a connection or a transaction around its steps leaves none for them:" +
        " use the database only inside of steps, and restart the worker.");
    }, STALL_MS).unref();
    let hasEnded = false;
    return () => {
      if (hasEnded) return;
      hasEnded = true;
      if (--this.waiting > 0) return void this.timer?.refresh();
      clearTimeout(this.timer);
      this.timer = undefined;
    };
  }
}

export class Runtime {
  /** It is known after the first transaction. */
  isOnPostgres = false;

  constructor(
    private readonly client: Client,
    private readonly database: AnyDatabase,
    readonly attempt: Attempt,
    private readonly logger: Logger,
  ) {
    // A cancelled turn still stores the outcome of the step that it has run.
    attempt.writesAfterCancellation = true;
  }

  /** Only the user's code and its commit can throw anything but a Stop. */
  async transaction<T>(body: (open: Open) => Flow<T>, content: Content = "own_statements"): Promise<T> {
    // An ORM may replace the body's error.
    const seen: { ending?: "failed" | "succeeded"; error?: unknown } = {};
    const merging: Merging | undefined = content === "user_code" ? { sendsBatches: true } : undefined;
    const open = (tx: Transaction) => this.open(tx, merging?.isOn);
    const endWait = StallWatch.of(this.client).begin(this.logger);
    try {
      return await this.client.transactions.run(this.database, this.attempt, function* (tx: Transaction): Flow<T> {
        endWait();
        const opened = yield* open(tx);
        try {
          const result = yield* body(opened);
          seen.ending = "succeeded";
          return result;
        } catch (error) {
          [seen.ending, seen.error] = ["failed", error];
          throw error;
        }
      }, {}, merging, content);
    } catch (thrown) {
      const error = seen.ending === "failed" ? seen.error : thrown;
      if (error instanceof Stop) throw error;
      const isLost = isOutage(error) || (seen.ending === "succeeded" && isSocketError(error));
      const hasUserCode = content === "user_code";
      throw hasUserCode && seen.ending && !isLost && !isConflict(error) ? error : this.interruption(error);
    } finally {
      endWait();
    }
  }

  /** A transaction without the fence. */
  plain<T>(operation: (journal: Journal) => Steps<T>): Promise<T> {
    return this.transaction((open) => open.run(operation(open.journal)));
  }

  private *open(tx: Transaction, isMerged = false): Flow<Open> {
    const { database } = this;
    const connection = connectionOf(tx);
    this.isOnPostgres = connection.dialect === "postgres";
    if (typeof database === "function" || isAdapter(tx)) yield* connection.check();
    const interruption = (error: unknown) => (error instanceof Stop ? error : this.interruption(error));
    function* run<T>(steps: Steps<T>): Flow<T> {
      try {
        return yield* perform(connection, steps, true);
      } catch (error) {
        throw interruption(error);
      }
    }
    function* call(code: (tx: unknown) => unknown): Flow<unknown> {
      try {
        const result = yield* deferringCommits(tx, (own) => code(isOrm(database) ? (own as Orm<unknown>).native : own));
        // `exec` of better-sqlite3 returns its database, which an arrow function passes on without meaning to.
        return result === tx ? undefined : result;
      } catch (error) {
        if (isSocketError(error)) yield* run(ping()); // It may have been the socket of another system.
        throw error;
      }
    }
    const { scope } = this.attempt;
    // A step that has timed out stores its outcome after its attempt has ended.
    const tables = this.client.tablesOf(tx, scope && { ...scope, hasEnded: false });
    const journal = this.client.journal({ dialect: connection.dialect, tables });
    const merged = isMerged ? new MergedStep(tx, interruption) : undefined;
    return { journal, merged, run, call, runForUser: (steps) => perform(connection, steps, true) };
  }

  private interruption(error: unknown): Interrupted {
    if (error instanceof NotStarted) return new Interrupted(error);
    if (isConflict(error)) return new Interrupted(new Postponed("database_conflict", 200));
    this.logger.error(`A saga cannot use its database, and will try again: ${describeError(error)}`);
    const delayMs = isOutage(error) || isSocketError(error) ? 1000 : 10_000;
    return new Interrupted(new Postponed("database_failed", delayMs, error));
  }
}
