/** What a turn knows of its saga, and its writes behind the fence. */

import { Postponed } from "../postponed.js";
import { errorText } from "../error_text.js";
import type { Flow, Steps } from "../steps.js";
import {
  CANCEL, type Change, DEADLINE_TIMER, INPUT, type Journal, PLAIN_STORE_MARKER, RESULT, type Row, rowOf, STORE_MARKER,
  type StoredSteps,
} from "./journal.js";
import type { Open, Runtime } from "./runtime.js";
import { Interrupted, Stop, Stuck, TurnBack } from "./stops.js";
import {
  type Entry, type Instance, isFinished, isUntouched, type Line, MAX_JOURNAL_BYTES, type Progress, type SagaState,
  type WaitsFor,
} from "./values.js";

const MAX_RECHECK_MS = 30_000;
const STUCK_STATES: Record<string, SagaState> =
  { unknown_version: "needs_version", definition_changed: "needs_version", undo_failed: "undo_failed" };

interface Saving {
  /** The wait that begins. The current one ends in any case. */
  wait?: WaitsFor;
  delayMs?: number;
  /** The `stuck_reason` of a saga that goes on nevertheless. */
  alert?: string;
  /** Further rows of the step. */
  values?: Record<string, string | undefined>;
}

/** A single statement has stored nothing. A transaction finds out why. */
class NeedsFence extends Stop {}

export class Ledger {
  /** In the order of the steps. */
  readonly entries: Map<string, Entry>;
  /** The inputs, refusals and failures of the steps, by the names of their rows. */
  readonly values = new Map<string, string>();
  /** What stored commands and children were given, where the function gives them something else now. */
  readonly displaced = new Set<string>();
  /** What the last fence has found. */
  isCancelled = false;
  /** The identity in the saga's keys, if any. */
  private readonly store: string;
  private readonly hasPlainSteps: boolean;
  private resultBytes: number;
  private inputBytes = 0;
  private isSingle = false;
  private written: Entry | undefined;
  private readonly writtenValues = new Map<string, string>();
  /** How the turn has found the saga. An outside step clears that mark when it begins, even if it gets stuck again. */
  private readonly found: { reason: string; mark: Progress["stuck"] };

  constructor(
    readonly runtime: Runtime,
    private readonly code: { version: number; announce: boolean },
    public instance: Instance,
    { entries, values, store = "", hasPlainSteps = false }: StoredSteps,
  ) {
    this.store = entries.length > 0 ? store : instance.store;
    this.hasPlainSteps = entries.length > 0 ? hasPlainSteps : instance.hasPlainSteps;
    this.remember(values);
    this.entries = new Map(entries.map((entry) => [entry.name, entry]));
    this.found = { reason: instance.stuckReason, mark: instance.progress.stuck };
    this.resultBytes = entries.reduce((sum, { result }) => sum + Buffer.byteLength(result), 0);
  }

  get progress(): Progress {
    return this.instance.progress;
  }

  get isPastPivot(): boolean {
    return this.progress.pivot === true;
  }

  /** `progress.entries` also counts the marker of the store. */
  get stepCount(): number {
    return Math.max(this.progress.entries - (this.store ? 1 : 0), 0);
  }

  /** The step's name outside of this store. */
  qualify(step: string): string {
    return this.store ? `${step}@${this.store}` : step;
  }

  stepHeaders(step: string): Record<string, string> {
    if (this.store && this.hasPlainSteps) return { "saga-step": step, "saga-store": this.store };
    return { "saga-step": this.qualify(step) };
  }

  waitAt({ name }: Entry): Progress["wait"] {
    return this.progress.wait?.step === name ? this.progress.wait : undefined;
  }

  checkSize(step: string, result: string): string {
    if (this.resultBytes + Buffer.byteLength(result) <= MAX_JOURNAL_BYTES) return result;
    throw new Stuck("limit_exceeded", step, "The results of a saga's steps can have 16 MiB. Return ids instead.");
  }

  hasRoomFor(input: string): boolean {
    return this.inputBytes + Buffer.byteLength(input) <= MAX_JOURNAL_BYTES;
  }

  private remember(values: ReadonlyMap<string, string>): void {
    for (const [row, text] of values) {
      const growth = Buffer.byteLength(text) - Buffer.byteLength(this.values.get(row) ?? "");
      if (row.startsWith(INPUT)) this.inputBytes += growth;
      this.values.set(row, text);
    }
  }

  /** A transaction behind the fence. A cancellation stops it if it is new work. */
  transaction<T>(body: (journal: Journal) => Steps<T>, { isNewWork = false } = {}): Promise<T> {
    return this.fenced((open) => open.run(body(open.journal)), { isNewWork, hasUserCode: false });
  }

  /** A transaction that only saves an entry. On PostgreSQL that is one statement, which includes the fence. */
  async record(save: (journal: Journal) => Steps<void>, options: { isNewWork?: boolean } = {}): Promise<void> {
    try {
      this.isSingle = this.runtime.isOnPostgres;
      return await this.transaction(save, options);
    } catch (error) {
      if (!(error instanceof NeedsFence)) throw error;
    } finally {
      this.isSingle = false;
    }
    await this.transaction(save, options);
  }

  /** If the transaction rolls back, so does what the turn remembers. */
  async fenced<T>(body: (open: Open) => Flow<T>, options: { isNewWork: boolean; hasUserCode: boolean }): Promise<T> {
    const before = this.instance;
    let result: T;
    try {
      result = await this.runtime.transaction((open) => this.behindFence(open, before, body, options.isNewWork),
        options.hasUserCode ? "user_code" : this.isSingle ? "one_statement" : "own_statements");
    } catch (error) {
      this.instance = before;
      throw error;
    }
    const entry = this.written;
    this.remember(this.writtenValues);
    if (entry) this.entries.set(entry.name, entry);
    if (entry?.status === "ok" && (entry.undo === "" || entry.undo === "due")) {
      this.resultBytes += Buffer.byteLength(entry.result);
    }
    return result;
  }

  /** An application's transaction function may run this more than once. */
  private *behindFence<T>(open: Open, before: Instance, body: (open: Open) => Flow<T>, isNewWork: boolean): Flow<T> {
    this.instance = { ...before, progress: { ...before.progress } };
    this.written = undefined;
    this.writtenValues.clear();
    const { signal } = this.runtime.attempt;
    if (isNewWork && signal.aborted) throw new Interrupted(signal.reason);
    const fence = open.journal.fence(before.id);
    const [rowVersion, isCancelled] =
      this.isSingle ? [before.rowVersion, false] : yield* (open.merged?.begin(fence) ?? open.run(fence));
    if (rowVersion !== before.rowVersion) throw new Interrupted(new Postponed("saga_changed", 100));
    this.isCancelled = isCancelled && !this.isPastPivot;
    if (isNewWork && this.isCancelled) throw new TurnBack();
    return yield* body(open);
  }

  *isDue(journal: Journal, wait: Progress["wait"]): Steps<boolean> {
    return wait?.timer !== undefined && (yield* journal.isDue(this.instance.id));
  }

  *save(journal: Journal, entry?: Entry, history: Line[] = [], saving: Saving = {}): Steps<void> {
    const { progress } = this;
    const { wait, delayMs, alert, values = {} } = saving;
    const rows: Row[] = entry ? [rowOf(entry)] : [];
    for (const [row, text] of Object.entries(values)) {
      if (text === undefined || text === (this.writtenValues.get(row) ?? this.values.get(row))) continue;
      this.writtenValues.set(row, text);
      rows.push([row, "done", "", text]);
    }
    progress.wait = entry && wait && {
      step: entry.name,
      ...wait,
      ...(entry.undo === "started" && { undo: true }),
      ...(delayMs !== undefined && { timer: this.instance.rowVersion + 1 }),
    };
    if (entry) {
      this.written = entry;
      if (this.store && progress.entries === 0) {
        const name = this.hasPlainSteps ? PLAIN_STORE_MARKER : STORE_MARKER;
        rows.push(rowOf({ name, n: 0, kind: "patch", status: "ok", code: this.store, undo: "",
          attempts: 0, round: 0, result: "null" }));
      }
      progress.entries = Math.max(progress.entries, entry.n + (this.store ? 1 : 0));
    }
    yield* this.write(journal, this.liveState(alert), { rows, history, timer: delayMs }, alert);
    if (delayMs !== undefined) yield* journal.enqueueTimer(this.instance, delayMs);
  }

  /** Writes only if the saga was stuck, and has now got as far as it was. */
  *keepWaiting(journal: Journal, alert: string): Steps<void> {
    if (this.progress.stuck) yield* this.write(journal, this.liveState(alert), { timer: "keep" }, alert);
  }

  *setDeadline(journal: Journal, delayMs: number): Steps<void> {
    this.progress.deadline_ms = delayMs;
    yield* this.save(journal, undefined, [["deadline", "", `in ${delayMs} ms`]]);
    yield* journal.enqueueTimer(this.instance, delayMs, DEADLINE_TIMER);
  }

  *obeyCancellation(journal: Journal): Steps<void> {
    const cause = (yield* journal.row(this.instance.id, CANCEL))?.[2];
    yield* this.turnBack(journal, cause || "cancelled", !cause);
  }

  *turnBack(journal: Journal, code: string, isCancelled: boolean): Steps<void> {
    Object.assign(this.progress, { turned_back: true, cancelled: isCancelled });
    this.instance.failureCode = code;
    const last = [...this.entries.values()].at(-1);
    if (last?.status !== "started") return yield* this.save(journal);
    yield* this.save(journal, { ...last, status: "cancelled", code }, [["cancelled", last.name, code]]);
  }

  *finish(journal: Journal, state: SagaState, result?: string): Steps<void> {
    this.progress.wait = undefined;
    yield* this.write(journal, state, { rows: result === undefined ? [] : [[RESULT, "done", "", result]] });
    yield* journal.announce(this.instance, state, this.instance.failureCode, result);
    yield* journal.wakeParent(this.instance);
  }

  /** Keeps the error for operators, and then records the failure in the same transaction. */
  *withError<T>(journal: Journal, step: string, error: unknown, record: Steps<T>): Steps<T> {
    if (error !== undefined && this.runtime.attempt.keepsErrors) {
      yield* journal.writeError(this.instance.id, step, errorText(error));
    }
    return yield* record;
  }

  /** Returns whether that is news. */
  *markStuck(journal: Journal, { reason, step, note }: Stuck, triesAgain: boolean): Steps<boolean> {
    const { stuck, wait } = this.progress;
    const { found } = this;
    const isNew = this.instance.stuckReason !== reason || stuck?.step !== step;
    const turns = found.reason === reason && found.mark?.step === step ? found.mark.turns + 1 : 1;
    const mark = { step, turns, ...(triesAgain && { timer: this.instance.rowVersion + 1 }) };
    const history: Line[] = isNew ? [["stuck", step, `${reason}: ${note}`]] : [];
    const state = STUCK_STATES[reason] ?? "needs_decision";
    yield* this.write(journal, state, { history, timer: wait && "keep" }, reason, mark);
    if (triesAgain) yield* journal.enqueueTimer(this.instance, Math.min(1000 * 2 ** (turns - 1), MAX_RECHECK_MS));
    return isNew;
  }

  private liveState(alert?: string): SagaState {
    if (alert === "undo_failed") return alert;
    const { turned_back, wait } = this.progress;
    return turned_back ? "compensating" : wait?.for === "sleep" || wait?.for === "signal" ? "waiting" : "running";
  }

  private *write(
    journal: Journal, state: SagaState, change: Change, reason = "", stuck?: Progress["stuck"],
  ): Steps<void> {
    const { instance, progress } = this;
    const history = [...(change.history ?? [])];
    if (isUntouched(instance)) {
      instance.version ||= this.code.version;
      history.unshift(["started", "", `version ${instance.version}`]);
    }
    if (this.code.announce) progress.announce = true;
    const isRoutine = [instance.state, state].every((each) => each === "running" || each === "waiting");
    if (state !== instance.state && !isRoutine) history.push(["state", "", `${instance.state} -> ${state}`]);
    if (progress.overdue && !isFinished(state)) reason ||= "deadline_passed";
    const isNewlyStuck = reason !== "" && reason !== instance.stuckReason;
    if (reason || instance.stuckReason !== "late_undo_failed") instance.stuckReason = reason;
    instance.state = state;
    instance.rowVersion++;
    progress.history_size += history.length;
    progress.stuck = stuck;
    if (this.isSingle) {
      if (isNewlyStuck || !(yield* journal.writeFenced(instance, change.rows ?? [], history))) throw new NeedsFence();
      return;
    }
    yield* journal.write(instance, { ...change, history });
    if (isNewlyStuck) yield* journal.announce(instance, "stuck", reason);
  }
}
