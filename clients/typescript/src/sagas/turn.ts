/** One run of a saga's function: it replays the journal, performs new steps, and ends, waits or compensates. */

import { setImmediate as letOthersRun } from "node:timers/promises";
import { types } from "node:util";
import type { Attempt } from "../attempt.js";
import { Refused } from "../errors.js";
import { Postponed } from "../postponed.js";
import { typeName } from "../reasons.js";
import { finished } from "../results.js";
import type { Steps } from "../steps.js";
import { FAILURE, INPUT, type Journal, REFUSAL, RERUN_MARKER } from "./journal.js";
import type { Ledger } from "./ledger.js";
import { errorOf } from "./refusals.js";
import type { Step } from "./steps.js";
import { Interrupted, Stop, Stuck, Suspended, TurnBack } from "./stops.js";
import {
  cleanCode, type Entry, isFinished, isUntouched, jsonOf, MAX_STEPS, SagaSuspended, type StepInfo,
} from "./values.js";

const TURN_MS = 60_000;
const DEPLOYMENT_MS = 600_000;
/** How long a turn waits for the `finally` blocks of a function that it has stopped. */
const UNWIND_MS = 1000;
/** Ends a loop that repeats a step until it succeeds. */
const MAX_IGNORED_STOPS = 2 * MAX_STEPS;
const RECHECKED = ["unknown_version", "definition_changed", "handler_failed", "refused_after_pivot"];
const CANCELLABLE = ["handler_failed", "invalid_result", "limit_exceeded"];
const ONE_AT_A_TIME = "Await each step before the next, and use child sagas for work that runs at the same time.";

/** The function's result as JSON, the refusal that has left it, or what has stopped it. */
type Ending = string | Refused | Stop;

/** What a turn needs of the saga that a worker has registered. */
export interface Registered {
  readonly version: number;
  readonly queue: string | undefined;
  readonly deadlineMs: number | undefined;
  readonly host: { readonly sagas: ReadonlyMap<string, Registered> };
  readonly rehearsal: { intercept(step: Step): void } | undefined;
  call(turn: Turn): unknown;
  report(text: string, error: unknown, attempt: Attempt): Promise<void>;
}

export class Turn {
  /** Once it is set, no step of the function succeeds or starts. */
  stopped: Stop | undefined;
  /** The steps that the function has called, and that start when it awaits them. */
  readonly unawaited = new Set<Step>();
  currentStep: StepInfo | undefined;
  /** The step that the function has called last, even if its arguments were refused. */
  called = "";
  private readonly reached = new Map<string, Step>();
  private readonly unreached: Set<string>;
  private readonly endsAt = performance.now() + TURN_MS;
  private active: { name: string; end: Promise<unknown> } | undefined;
  private hasEnded = false;
  private hasReturned = false;
  /** Steps that overlap may have nobody who handles their rejection, which would end the process. */
  private isMisused = false;
  /** How many steps have rejected with SagaSuspended. */
  private suspensions = 0;
  private onStop: ((stop: Stop) => void) | undefined;

  /** A dry turn only replays, and stops where it would write. */
  constructor(readonly runner: Registered, readonly ledger: Ledger, private readonly isDry = false) {
    this.unreached = new Set([...ledger.entries.values()].filter((entry) => !entry.skipped).map(({ name }) => name));
    this.unreached.delete(RERUN_MARKER);
  }

  get signal(): AbortSignal {
    return this.ledger.runtime.attempt.ownSignal;
  }

  // The course of a turn.

  async run(): Promise<void> {
    try {
      if (await this.prepare()) await this.conclude(await this.replay());
    } catch (error) {
      if (!(error instanceof Stuck)) throw error;
      this.leaveToNewerCode(error);
      const { reason, step, note, cause } = error;
      const triesAgain = RECHECKED.includes(reason) && !this.runner.rehearsal;
      const { ledger } = this;
      const isNew = await ledger.transaction((journal) =>
        ledger.withError(journal, step, cause, ledger.markStuck(journal, error, triesAgain)));
      if (!isNew) return;
      await this.report(`is stuck with ${reason}${step && ` at "${step}"`}. ${note}`, cause);
    }
  }

  /** During a deployment another worker has that code, so the job is put off until one has had time to come. */
  private leaveToNewerCode({ reason }: Stuck): void {
    const { entries, runtime: { attempt: { ageMs } } } = this.ledger;
    const lacksPatch = [...this.unreached].some((name) => entries.get(name)?.kind === "patch");
    if ((reason === "unknown_version" || (reason === "definition_changed" && lacksPatch)) && ageMs < DEPLOYMENT_MS) {
      throw new Interrupted(new Postponed("newer_saga", Math.round(Math.min(Math.max(ageMs / 10, 1000), 15_000))));
    }
  }

  private async prepare(): Promise<boolean> {
    const { ledger, runner: { queue, deadlineMs } } = this;
    const { id, saga, state, version } = ledger.instance;
    const isKnown = version <= this.runner.version;
    if (isKnown && isUntouched(ledger.instance) && queue !== undefined && queue !== ledger.progress.queue) {
      await ledger.transaction((journal) => {
        ledger.progress.queue = queue;
        return ledger.save(journal);
      });
    }
    if (ledger.runtime.attempt.queue !== ledger.progress.queue) { // A serial key holds within one queue only.
      await ledger.runtime.plain((journal) => journal.enqueueTurn(saga, id, ledger.progress.queue));
      return false;
    }
    if (isKnown && state === "completed") {
      await ledger.transaction((journal) => ledger.turnBack(journal, "cancelled", true));
    } else if (isKnown && deadlineMs && ledger.entries.size === 0 && !ledger.progress.deadline_ms) {
      await ledger.transaction((journal) => ledger.setDeadline(journal, deadlineMs));
    }
    return true;
  }

  async replay(): Promise<Ending> {
    const { instance: { version }, entries, stepCount } = this.ledger;
    if (version > this.runner.version) {
      return new Stuck("unknown_version", "",
        `The saga has version ${version}, but a worker has only ${this.runner.version}. Deploy the newer code.`);
    }
    if (entries.size !== stepCount) {
      return new Stuck("journal_damaged", "",
        `The journal has ${entries.size} of ${stepCount} steps. Restore the saga's rows of saga_barrier.`);
    }
    const stop = new Promise<Stop>((resolve) => (this.onStop = resolve));
    const call = this.callFunction();
    const first = await Promise.race([stop, call]);
    const [forgotten = this.active] = this.unawaited;
    if (forgotten && !this.stopped) {
      this.isMisused = true;
      this.stop(new Stuck("handler_failed", forgotten.name, "The step has not been awaited."));
    }
    await this.active?.end;
    if (this.stopped && !this.isMisused) await settledWithin(UNWIND_MS, call);
    const ending = this.stopped ?? first;
    [this.stopped, this.hasEnded, this.hasReturned] = [undefined, true, !(ending instanceof Stop)];
    const isCutShort = ending instanceof Stuck || ending instanceof Interrupted;
    return this.unreached.size > 0 && !isCutShort ? this.notReached("ends") : ending;
  }

  private async callFunction(): Promise<Ending> {
    try {
      return this.encodeResult("", await this.runner.call(this));
    } catch (error) {
      return error instanceof Refused ? error : this.stopFor(error, this.called, "The function");
    }
  }

  private async conclude(ending: Ending): Promise<void> {
    const { ledger } = this;
    const isCancellable = ending instanceof Stuck && CANCELLABLE.includes(ending.reason) && this.unreached.size === 0;
    if (ending instanceof Stop && !(ending instanceof TurnBack) && !isCancellable) throw ending;
    if (!ledger.progress.turned_back) await ledger.transaction((journal) => this.decide(journal, ending));
    if (!ledger.progress.turned_back) return;
    for (const entry of [...ledger.entries.values()].reverse()) await this.undo(entry);
    const state = ledger.progress.cancelled ? "cancelled" : "compensated";
    await ledger.transaction((journal) => ledger.finish(journal, state));
  }

  /** Completes the saga, or begins its compensation. */
  private decide(journal: Journal, ending: Ending): Steps<void> {
    const { ledger } = this;
    if (ending instanceof Refused && !ledger.isPastPivot) {
      return ledger.turnBack(journal, cleanCode(ending.code), false);
    }
    if (ledger.isCancelled) return ledger.obeyCancellation(journal);
    if (typeof ending === "string") return ledger.finish(journal, "completed", ending);
    if (!(ending instanceof Refused)) throw ending;
    throw new Stuck("refused_after_pivot", this.lastReached,
      `The refusal ${cleanCode(ending.code)} has left the function after its pivot.`);
  }

  private async undo(entry: Entry): Promise<void> {
    const step = this.reached.get(entry.name);
    if (entry.skipped || !step) return;
    if (entry.undo === "due" || entry.undo === "started" || (!entry.undo && entry.status === "ok" && step.hasUndo)) {
      this.checkTime();
      const fresh = { undo: "due", attempts: 0, repeated: undefined, lost: undefined } as const;
      await step.undo(entry.undo === "started" ? entry : { ...entry, ...fresh });
      if (step.isUndoOverdue(this.ledger.entries.get(entry.name) as Entry) && !step.isUndoOverdue(entry)) {
        throw new Stuck("undo_failed", entry.name,
          "The step's undo keeps failing. It is retried slowly until it succeeds.");
      }
      if (this.ledger.progress.wait) throw new Suspended();
    }
    if (this.ledger.entries.get(entry.name)?.undo !== "failed") return;
    throw new Stuck("undo_failed", entry.name,
      "The step's undo has failed. Retry it, or undo the step by hand and skip it.");
  }

  // Reaching a step.

  /** Returns the entry of a step that has succeeded, and throws the refusal or failure of any other. */
  async reach(step: Step): Promise<Entry> {
    this.unawaited.delete(step);
    if (this.suspensions > 0 && !this.currentStep) return this.suspend();
    const misuse = this.misuseOf(step);
    if (misuse && !this.hasEnded) {
      this.isMisused = true;
      this.stop(misuse);
    }
    if (misuse && this.currentStep) { // An action that awaits this step must end, or its transaction would stay open.
      await letOthersRun();
      throw misuse;
    }
    if (misuse && this.hasReturned && !this.isDry) { // The saga may have ended, so it cannot be stuck.
      await this.report(`has not run "${step.name}", because the code that calls it was not awaited.`, misuse);
    }
    if (misuse || this.stopped) return never();
    const end = this.settle(step).catch((error: unknown) => this.stop(this.stopFor(error, step.name, "The step")));
    this.active = { name: step.name, end };
    const entry = await end;
    this.active = undefined;
    if (this.isMisused || this.hasEnded) return never();
    if (!entry) return this.suspend();
    if (entry.status === "ok") return entry;
    throw errorOf(entry, this.ledger.values.get(REFUSAL + step.name), this.ledger.values.get(FAILURE + step.name));
  }

  /** Makes the function let go of what it holds, such as a lock or a place in a limiter. */
  private async suspend(): Promise<never> {
    if (++this.suspensions > MAX_IGNORED_STOPS) return never();
    if (this.suspensions > 1) await letOthersRun();
    throw new SagaSuspended();
  }

  /** False if the saga has passed this place under code that lacked the marker. */
  hasPatch(name: string): boolean {
    return this.ledger.entries.has(name) || !this.hasGoneFurther();
  }

  /** Whether an earlier turn has passed the place that the function has reached. */
  private hasGoneFurther(): boolean {
    const { progress, instance } = this.ledger;
    return this.unreached.size > 0 || progress.turned_back || isFinished(instance.state);
  }

  private misuseOf({ name }: Step): Stuck | undefined {
    const [other] = this.unawaited;
    const note = this.hasEnded ? "The step starts in an undo, or after the function has ended."
      : this.active ? `The step starts while "${this.active.name}" runs. Steps cannot be nested. ${ONE_AT_A_TIME}`
      : other && `The step starts although "${other.name}" has not been awaited. ${ONE_AT_A_TIME}`;
    return note ? new Stuck("handler_failed", name, note) : undefined;
  }

  private async settle(step: Step): Promise<Entry> {
    await letOthersRun(); // So steps that overlap are found before they start, and on a replay too.
    const { name, kind } = step;
    const { entries } = this.ledger;
    let entry = entries.get(name);
    if (this.reached.has(name)) {
      throw new Stuck("handler_failed", name, "The function uses the step's name twice. In a loop, add a key.");
    }
    if (entry) this.compare(step, entry);
    this.reached.set(name, step);
    this.unreached.delete(name);
    const hasTimedOut = entry?.status === "ok" && !entry.code && !entry.skipped;
    if (step.needsSignal && hasTimedOut && !this.hasGoneFurther()) {
      throw new Stuck("definition_changed", name,
        "The wait has timed out, but has no timeout now. Restore the timeout until the saga has gone on.");
    }
    if (!entry?.skipped) step.checkInput?.(this.ledger.values.get(INPUT + name));
    if (!entry || entry.status === "started") {
      this.admit(name);
      if (!entry && entries.size >= MAX_STEPS) {
        throw new Stuck("limit_exceeded", name,
          `A saga can have ${MAX_STEPS} steps. Use child sagas, or start a new saga to continue.`);
      }
      const n = entries.size + 1;
      await step.run(
        entry ?? { name, n, kind, status: "started", code: "", undo: "", attempts: 0, round: 0, result: "null" });
      if (this.ledger.progress.wait) throw new Suspended();
      entry = entries.get(name) as Entry;
    }
    if (entry.status === "cancelled") throw new TurnBack();
    if (entry.status === "failed" && owesUndo(entry)) {
      this.admit(name);
      await this.undo(entry);
    }
    return entry;
  }

  private compare({ name, kind, hasUndo }: Step, entry: Entry): void {
    if (entry.kind !== kind) {
      throw new Stuck("definition_changed", name,
        `The step was stored as a ${entry.kind}, but is now a ${kind}. Give it a new name.`);
    }
    if (entry.status === "unfinished" || entry.undo === "unfinished") {
      throw new Stuck("partly_committed", name,
        "The step has committed in the middle of its work. Check that work, and then retry or skip the step.");
    }
    if (owesUndo(entry) && !hasUndo && !this.ledger.isPastPivot) {
      throw new Stuck("definition_changed", name, "The step was stored with an undo, but has none now.");
    }
  }

  /** Precedes all new work. */
  private admit(name: string): void {
    if (this.stopped) throw this.stopped;
    if (this.unreached.size > 0) throw this.notReached(`starts "${name}"`);
    if (this.ledger.progress.turned_back) throw new TurnBack();
    if (this.isDry) throw new Suspended();
    this.checkTime();
  }

  private notReached(what: string): Stuck {
    const [name = ""] = this.unreached;
    return new Stuck("definition_changed", name,
      `The function ${what} before it has reached the stored step "${name}".` +
      " Restore that step, and make the change under `patched` or a new version.");
  }

  private checkTime(): void {
    if (this.signal.aborted) throw new Interrupted(this.signal.reason);
    if (performance.now() > this.endsAt) throw new Interrupted(new Postponed("long_turn", 1));
  }

  private get lastReached(): string {
    return [...this.reached.keys()].at(-1) ?? "";
  }

  private stop(stop: Stop): undefined {
    this.onStop?.((this.stopped ??= stop));
  }

  private stopFor(error: unknown, step: string, subject: string): Stop {
    if (error instanceof Stop) return error;
    if (this.signal.aborted) return new Interrupted(this.signal.reason);
    const note = `${subject} has thrown ${typeName(error)}. The worker's log has the details.`;
    return new Stuck("handler_failed", step, note, error);
  }

  // For steps.

  /** Looks at what a function of the user has returned. */
  checkReturned(step: string, value: unknown): void {
    if (types.isGeneratorObject(value)) {
      throw new Stuck("handler_failed", step, "A function is a generator, so it has not run. Use `async` instead.");
    }
    finished(value);
  }

  /** `step` is empty for the result of the function. */
  encodeResult(step: string, value: unknown): string {
    this.checkReturned(step, value);
    let result: string;
    try {
      result = jsonOf("A result", value);
    } catch (error) {
      const note = `A result of the type ${typeName(value)} is not JSON of at most 1 MiB.`;
      throw new Stuck("invalid_result", step, `${note} Change the code, and resume the saga.`, error);
    }
    return step ? this.ledger.checkSize(step, result) : result;
  }

  report(text: string, error: unknown): Promise<void> {
    const { instance: { saga, id }, runtime } = this.ledger;
    return this.runner.report(`Saga ${saga} ${id} ${text}`, error, runtime.attempt);
  }
}

const owesUndo = ({ undo, skipped }: Entry) => undo !== "" && undo !== "done" && !skipped;

/** Each is a new promise, because a shared one would keep its waiters alive. */
const never = () => new Promise<never>(() => undefined);

async function settledWithin(ms: number, promise: Promise<unknown>): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  await Promise.race([promise, new Promise((resolve) => (timer = setTimeout(resolve, ms)))]);
  clearTimeout(timer);
}
