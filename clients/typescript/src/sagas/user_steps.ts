/** The steps whose action and undo are functions of the user. */

import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import { isUnpreparable } from "../database_errors.js";
import { Failure } from "../endings.js";
import { errorText } from "../error_text.js";
import { Refused, Retry, TransactionEnded } from "../errors.js";
import { Postponed } from "../postponed.js";
import { OUTCOME, typeName } from "../reasons.js";
import type { Outcome } from "../results.js";
import { transactionEnded } from "../statements.js";
import type { Flow, Steps } from "../steps.js";
import type { Journal } from "./journal.js";
import { parseStored } from "../json.js";
import { GUARD } from "./merged_step.js";
import type { Open } from "./runtime.js";
import { type Delays, type Owner, Step } from "./steps.js";
import { Interrupted, Stop, Stuck } from "./stops.js";
import {
  cleanCode, type Code, derive, type Entry, filled, isSameInput, jsonOf, type Line, MAX_DELAY_MS, type StepInfo,
} from "./values.js";

const FREE_LOSSES = 4;
/** The timeout of a turn's job leaves a step this much time, with a minute to spare. */
const ALWAYS_ALLOWED_MS = 480_000;

/** Code that may run beside a later step of its turn: one with a timeout, and a late undo. */
const overlapping = new AsyncLocalStorage<{ turn: Owner; info: StepInfo }>();

export function currentStepOf(turn: Owner): StepInfo | undefined {
  const own = overlapping.getStore();
  return own?.turn === turn ? own.info : turn.currentStep;
}

export interface UserCode {
  action: Code;
  undo: Code | undefined;
  /** JSON. */
  input: string | undefined;
}

export abstract class UserStep extends Step {
  /** An action starts when it is awaited, and an undo much later. Both get the AsyncLocalStorage of the call. */
  private readonly context = new AsyncResource("postrider.step");

  constructor(turn: Owner, name: string, delays: Delays, private readonly code: UserCode) {
    super(turn, name, delays);
  }

  override get hasUndo(): boolean {
    return this.code.undo !== undefined;
  }

  override checkInput(stored: string | undefined): void {
    const { input } = this.code;
    if (input === undefined) return;
    if (stored === undefined && !this.ledger.hasRoomFor(input)) {
      throw new Stuck("limit_exceeded", this.name, "The inputs of a saga's steps can have 16 MiB. Pass ids instead.");
    }
    const loop = this.name.replace(/\d+/g, "");
    this.refuseDisplaced(stored ? [`${loop} ${stored}`] : [], [`${loop} ${input}`]);
    this.storedInput = input;
    if (!stored || stored === input) return;
    const [before, now] = [parseStored(stored), parseStored(input)];
    if (!isSameInput(before, now)) throw this.otherInput();
    this.storedInput = jsonOf("A step's input", filled(before, now));
  }

  override run(entry: Entry): Promise<void> {
    return this.context.runInAsyncScope(() => super.run(entry));
  }

  override undo(entry: Entry): Promise<void> {
    return this.context.runInAsyncScope(() => super.undo(entry));
  }

  /** Is set if the code has ended its transaction, and its later statements may have been committed. */
  protected mayHaveWritten = false;

  protected abstract perform(entry: Entry, isUndo: boolean): Promise<void>;

  protected async advance(entry: Entry, isUndo: boolean): Promise<void> {
    const { ledger, turn } = this;
    const isDue = !ledger.waitAt(entry) ||
      (await ledger.transaction((journal) => this.checkRetryTimer(journal, entry), { isNewWork: !isUndo }));
    if (!isDue) return;
    try {
      await this.perform(entry, isUndo);
    } catch (error) {
      if (error instanceof Stop) throw error;
      if (turn.stopped) throw turn.stopped; // The user's code has replaced the stop.
      if (turn.signal.aborted && !(error instanceof Refused)) throw new Interrupted(turn.signal.reason);
      await this.recordFailure(isUndo ? { ...entry, undo: "started" } : this.begun(entry), isUndo, error);
    }
  }

  private begun(entry: Entry): Entry {
    const { undo, repeated } = this.ledger.entries.get(this.name) ?? entry;
    return { ...entry, undo, repeated };
  }

  /** Precedes the write with which an attempt begins. */
  protected describe({ attempts, undo }: Entry, isUndo: boolean): StepInfo {
    const isRetry = isUndo ? undo === "started" : !this.isNew;
    return { name: this.name, attempt: attempts + 1, isRetry, signal: this.turn.signal };
  }

  protected codeFor({ status, result }: Entry, isUndo: boolean): (given: unknown) => unknown {
    const { action, undo, input } = this.code;
    // Each call gets a copy, so that an action which changes its input changes nothing for the undo.
    const inputs = input === undefined ? [] : [parseStored(this.storedInput ?? input)];
    if (!isUndo) return (given) => action(given, ...inputs);
    return (given) => undo?.(given, ...inputs, status === "ok" || result !== "null" ? parseStored(result) : undefined);
  }

  resultOf(value: unknown, isUndo: boolean): string {
    if (!isUndo) return this.turn.encodeResult(this.name, value);
    this.turn.checkReturned(this.name, value);
    if (typeof value === "function") {
      throw new Stuck("handler_failed", this.name,
        "The step's undo has returned a function, which has not run. Call it.");
    }
    return "null";
  }

  private *checkRetryTimer(journal: Journal, entry: Entry): Steps<boolean> {
    const isDue = yield* this.ledger.isDue(journal, this.ledger.waitAt(entry));
    if (!isDue) yield* this.keepWaiting(journal, entry);
    return isDue;
  }

  protected async recordFailure(given: Entry, isUndo: boolean, error: unknown): Promise<void> {
    const { ledger } = this;
    if (error instanceof Refused) return ledger.transaction((journal) => this.refuse(journal, given, isUndo, error));
    const chosen = (error as { [OUTCOME]?: () => Outcome } | null | undefined)?.[OUTCOME]?.();
    const [isSnooze, isFail] = [chosen?.outcome === "snooze", chosen?.outcome === "fail"];
    const code = cleanCode(chosen?.code || typeName(error));
    const [entry, history]: [Entry, Line[]] = isSnooze ? [given, []] : this.countError(given, isUndo, code);
    const usualMs = isSnooze ? 0 : this.nextDelay(entry.attempts, isUndo);
    if (!chosen || isFail || (error as Error).cause !== undefined) {
      const text = `has failed to ${isUndo ? "undo" : "run"} "${this.name}" (attempt ${entry.attempts}).`;
      await this.turn.report(text, error);
    }
    const isFinal = isFail && (isUndo || !ledger.isPastPivot);
    if ((isFinal || usualMs === undefined) && !isUndo) {
      const { type, message } = errorText((chosen && (error as Error).cause) ?? error);
      this.failure = JSON.stringify({ type, message: ledger.runtime.attempt.keepsErrors ? message : "" });
    }
    const record = (journal: Journal) => {
      if (isFinal) return this.giveUp(journal, entry, isUndo, "failed", code, history);
      if (usualMs === undefined) return this.giveUp(journal, entry, isUndo, "failed", "retries_exhausted", history);
      if (this.mayHaveWritten) return this.save(journal, unfinished(entry, isUndo), history);
      const wantedMs = chosen?.delay_ms ?? NaN;
      const minMs = this.isUndoOverdue(entry) ? usualMs : 0;
      const delayMs = Number.isNaN(wantedMs) ? usualMs : Math.min(Math.max(wantedMs, minMs), MAX_DELAY_MS);
      return this.save(journal, entry, history, { for: "retry" }, delayMs);
    };
    await ledger.transaction((journal) =>
      ledger.withError(journal, this.name, isSnooze ? undefined : error, record(journal)));
    if (this.mayHaveWritten && !isFinal && usualMs !== undefined) {
      throw new Stuck("partly_committed", this.name,
        "The step has gone on after the end of its transaction. Check its work, and then retry or skip the step.");
    }
  }
}

const unfinished = (entry: Entry, isUndo: boolean): Entry => ({ ...entry, [isUndo ? "undo" : "status"]: "unfinished" });

export class TransactionStep extends UserStep {
  readonly kind = "transaction";
  private hasRun = false;

  protected override async advance(entry: Entry, isUndo: boolean): Promise<void> {
    this.hasRun = this.mayHaveWritten = false;
    try {
      await super.advance(entry, isUndo);
    } catch (error) {
      const trouble = error instanceof Interrupted && error.outcome instanceof Postponed && error.outcome.trouble;
      if (!this.hasRun || !trouble || !(await this.countLoss(entry, isUndo, trouble))) throw error;
    }
  }

  /** Returns whether the loss of the connection has used an attempt. In an outage, this write fails too. */
  private async countLoss(given: Entry, isUndo: boolean, error: unknown): Promise<boolean> {
    const { ledger } = this;
    const lost = (given.lost ?? 0) + 1;
    const entry: Entry = { ...given, lost, undo: isUndo ? "started" : given.undo };
    const line = this.line(isUndo ? "undo_error" : "error", `connection lost (${lost}), no attempt used`);
    const count = (journal: Journal) => ledger.withError(journal, this.name, error, this.save(journal, entry, [line]));
    await (lost > FREE_LOSSES ? this.recordFailure(entry, isUndo, error) : ledger.transaction(count));
    return lost > FREE_LOSSES;
  }

  protected perform(entry: Entry, isUndo: boolean): Promise<void> {
    return this.ledger.fenced((open) => this.body(open, entry, isUndo), { isNewWork: !isUndo, hasUserCode: true });
  }

  private *body({ journal, merged, run, runForUser, call }: Open, entry: Entry, isUndo: boolean): Flow<void> {
    if (journal.sql.dialect !== "postgres") { // There the guard refuses a commit.
      yield* run(this.save(journal, unfinished(entry, isUndo), []));
    }
    const isGuarded = merged !== undefined || (yield* run(guard(journal)));
    let result: string | undefined;
    try {
      [this.hasRun, this.turn.currentStep] = [true, this.describe(entry, isUndo)];
      result = this.resultOf(yield* call(this.codeFor(entry, isUndo)), isUndo);
      if (merged) return yield* merged.commit(this.succeed(journal, entry, isUndo, result));
      yield* runForUser(isGuarded ? journal.sql.unguard(GUARD) : this.requireMark(journal));
    } catch (error) {
      // After a result, any other error means that the guard has ended in order, and the commit has failed.
      const hasEnded = error instanceof TransactionEnded;
      if (!(error instanceof Stop || error instanceof Refused) && (result === undefined || hasEnded) &&
        this.ledger.runtime.attempt.testTransaction === undefined) {
        const failure = new Failure(error, result !== undefined, GUARD);
        this.mayHaveWritten = (isGuarded ? yield* runForUser(failure.hasEnded(journal.sql)) : hasEnded) &&
          (yield* runForUser(failure.mayHaveWritten(journal.sql)));
      }
      throw error;
    } finally {
      this.turn.currentStep = undefined;
    }
    yield* run(this.succeed(journal, entry, isUndo, result));
  }

  /** Takes the place of the guard without savepoints: a rollback has removed the write of `unfinished`. */
  private *requireMark(journal: Journal): Steps<void> {
    const [rowVersion] = yield* journal.fence(this.sagaId);
    if (rowVersion !== this.ledger.instance.rowVersion) throw transactionEnded();
  }
}

/** Returns false on MySQL if the driver prepares every statement. */
function* guard({ sql }: Journal): Steps<boolean> {
  try {
    yield* sql.guard(GUARD);
    return true;
  } catch (error) {
    if (isUnpreparable(error)) return false;
    throw error;
  }
}

export class OutsideStep extends UserStep {
  readonly kind = "step";
  /** The entry once this turn has started the action, and with its result once that has returned. */
  private ran: Entry | undefined;

  constructor(turn: Owner, name: string, delays: Delays, code: UserCode, private readonly timeoutMs?: number) {
    super(turn, name, delays, code);
  }

  override async run(entry: Entry): Promise<void> {
    try {
      await super.run(entry);
    } catch (error) {
      if (error instanceof Interrupted && this.ran && this.undoState) await this.undoIfLate(this.ran);
      throw error;
    }
  }

  protected async perform(given: Entry, isUndo: boolean): Promise<void> {
    const info = this.describe(given, isUndo);
    const [entry, history] = this.begin(given, isUndo);
    await this.ledger.record((journal) => this.save(journal, entry, history), { isNewWork: !isUndo });
    this.ran = entry;
    const result = this.resultOf(await this.callInTime(entry, isUndo, info), isUndo);
    this.ran = { ...entry, status: "ok", result };
    await this.ledger.record((journal) => this.succeed(journal, entry, isUndo, result));
  }

  /** A promise cannot be stopped, so an action that ends after its timeout may need to be undone again. */
  private async callInTime(entry: Entry, isUndo: boolean, info: StepInfo): Promise<unknown> {
    const { timeoutMs } = this;
    if (timeoutMs === undefined) return this.as(info, () => this.call(entry, isUndo));
    if (timeoutMs > ALWAYS_ALLOWED_MS) await this.ledger.runtime.attempt.ownUpdate({ extendMs: timeoutMs + 60_000 });
    const controller = new AbortController();
    const stopWithJob = () => controller.abort(info.signal.reason);
    info.signal.addEventListener("abort", stopWithJob);
    let timer: NodeJS.Timeout | undefined;
    const timed = { ...info, signal: controller.signal };
    return this.as(timed, () => new Promise((resolve, reject) => {
      const endsAt = performance.now() + timeoutMs;
      const work = overlapping.run({ turn: this.turn, info: timed }, () => this.call(entry, isUndo));
      // Code that has blocked the event loop ends before its timer can fire.
      work.then((value) => (performance.now() > endsAt ? reject(new Retry("timeout")) : resolve(value)), reject);
      timer = setTimeout(() => {
        reject(new Retry("timeout"));
        controller.abort(new DOMException("The step has timed out.", "TimeoutError"));
        if (!isUndo && this.undoState) void this.endLate(entry, work);
      }, timeoutMs);
    })).finally(() => {
      clearTimeout(timer);
      info.signal.removeEventListener("abort", stopWithJob);
    });
  }

  private async endLate(entry: Entry, work: Promise<unknown>): Promise<void> {
    const ran = await work.then((value): Entry => ({ ...entry, status: "ok", result: this.resultOf(value, false) }))
      .catch(() => entry);
    await this.undoIfLate(ran).catch((error: unknown) => this.turn.report(
      `has run "${this.name}" beyond its timeout, and could not check whether it needs to be undone again.` +
      " Check its effect by hand.", error));
  }

  private async as(info: StepInfo, body: () => Promise<unknown>): Promise<unknown> {
    try {
      this.turn.currentStep = info;
      return await body();
    } finally {
      if (this.turn.currentStep === info) this.turn.currentStep = undefined;
    }
  }

  private async call(entry: Entry, isUndo: boolean): Promise<unknown> {
    return await this.codeFor(entry, isUndo)(derive(this.sagaId, this.ledger.qualify(this.name), "action"));
  }

  /** If this worker was frozen, or after a timeout, the action may have taken effect after its undo. */
  private async undoIfLate(ran: Entry): Promise<void> {
    const { ledger: { runtime }, sagaId, name } = this;
    const stored = await runtime.plain((journal) => journal.entry(sagaId, name));
    if (!stored || (stored.status !== "refused" && (stored.undo === "" || stored.undo === "due"))) return;
    try {
      const info = { name, attempt: 1, isRetry: true, signal: new AbortController().signal };
      this.resultOf(await overlapping.run({ turn: this.turn, info }, () => this.call(ran, true)), true);
    } catch (error) {
      await this.turn.report(`has run "${name}" after its undo, and has failed to undo it again.`, error);
      await runtime.plain((journal) => journal.reportLateUndo(sagaId, name, typeName(error)));
    }
  }
}
