/** The kinds of step that run no code of the user. `run` and `undo` each store an outcome, or a wait. */

import { createHash } from "node:crypto";
import { Refused } from "../errors.js";
import type { Steps } from "../steps.js";
import { type Child, CHILDREN, FAILURE, INPUT, type Journal, REFUSAL, UNDO } from "./journal.js";
import type { Ledger } from "./ledger.js";
import { isSubclass, refusalJson } from "./refusals.js";
import { type Stop, Stuck } from "./stops.js";
import {
  childIds, childKey, cleanCode, derive, type Entry, isFinished, jsonOf, type Kind, type Line, MAX_CHILD_RESULT_BYTES,
  MAX_CHILDREN, MAX_DELAY_MS, type StepInfo, type WaitsFor,
} from "./values.js";

const MAX_RECORDED_ERRORS = 100;
const MAX_BACKOFF_MS = 300_000;

export interface Delays {
  action: readonly number[];
  undo: readonly number[];
}

/** What a step needs of its turn. */
export interface Owner {
  readonly ledger: Ledger;
  readonly runner: { readonly rehearsal: unknown };
  readonly signal: AbortSignal;
  readonly stopped: Stop | undefined;
  /** Set while an action or an undo runs. */
  currentStep: StepInfo | undefined;
  checkReturned(step: string, value: unknown): void;
  encodeResult(step: string, value: unknown): string;
  report(text: string, error: unknown): Promise<void>;
}

export abstract class Step {
  abstract readonly kind: Kind;
  readonly ledger: Ledger;
  /** What is stored with the step's entry, or will be. */
  protected storedInput: string | undefined;
  /** The error with which the action is given up. */
  protected failure: string | undefined;

  constructor(readonly turn: Owner, readonly name: string, protected delays: Delays = { action: [], undo: [] }) {
    this.ledger = turn.ledger;
  }

  get hasUndo(): boolean {
    return false;
  }

  /** Whether it is a wait without a timeout. */
  get needsSignal(): boolean {
    return false;
  }

  /** Is called when the function reaches the step, also on a replay. */
  checkInput?(stored: string | undefined): void;

  run(entry: Entry): Promise<void> {
    return this.advance(entry, false);
  }

  undo(entry: Entry): Promise<void> {
    return this.advance(entry, true);
  }

  protected abstract advance(entry: Entry, isUndo: boolean): Promise<void>;

  protected get sagaId(): string {
    return this.ledger.instance.id;
  }

  protected get isNew(): boolean {
    return !this.ledger.entries.has(this.name);
  }

  /** What the entry says once the step may have had an effect. */
  protected get undoState(): "due" | "" {
    return this.hasUndo && !this.ledger.isPastPivot ? "due" : "";
  }

  protected begin(entry: Entry, isUndo: boolean): [Entry, Line[]] {
    if (isUndo) {
      return [{ ...entry, undo: "started" }, entry.undo === "due" ? [this.line("undo_began", this.kind)] : []];
    }
    const begun = { ...entry, undo: this.undoState };
    return this.isNew ? [begun, [this.line("began", this.kind)]] : [{ ...begun, repeated: true }, []];
  }

  /** A deployment may change a command or a child's input. But none may turn up again under another name. */
  protected refuseDisplaced(stored: readonly string[], given: readonly string[]): void {
    const { displaced } = this.ledger;
    for (const [at, now] of given.entries()) {
      const before = stored[at];
      if (before === now) continue;
      if (displaced.has(now)) throw this.otherInput();
      if (before !== undefined) displaced.add(before);
    }
  }

  protected otherInput(): Stuck {
    return new Stuck("definition_changed", this.name, "The step's name stands for another input than when it was" +
      " stored. In a loop, name each step by its item's key, and give the items an order.");
  }

  /** Returns the delay after that many failed attempts, or undefined if the step is given up. */
  protected nextDelay(failures: number, isUndo: boolean): number | undefined {
    const delays = isUndo ? this.delays.undo : this.delays.action;
    const isEndless = isUndo ? !this.turn.runner.rehearsal : this.ledger.isPastPivot;
    if (failures <= delays.length || !isEndless) return delays[failures - 1];
    return Math.max(Math.min(1000 * 2 ** (failures - delays.length - 1), MAX_BACKOFF_MS), delays.at(-1) ?? 0);
  }

  protected countError(entry: Entry, isUndo: boolean, what: string): [Entry, Line[]] {
    const counted = { ...entry, attempts: entry.attempts + 1 };
    const note = `attempt ${counted.attempts}: ${what}`;
    return [counted, this.lineOfAttempt(counted, isUndo ? "undo_error" : "error", note)];
  }

  protected line(what: string, note = ""): Line {
    return [what, this.name, note];
  }

  protected lineOfAttempt({ attempts }: Entry, what: string, note: string): Line[] {
    return attempts <= MAX_RECORDED_ERRORS ? [this.line(what, note)] : [];
  }

  protected save(journal: Journal, entry: Entry, history: Line[], wait?: WaitsFor, delayMs?: number): Steps<void> {
    const values = { [INPUT + this.name]: this.storedInput, [FAILURE + this.name]: this.failure };
    return this.ledger.save(journal, entry, history, { wait, delayMs, values, alert: this.alertFor(entry) });
  }

  /** A refusal speaks only for its own attempt. After an earlier one, the step is undone like a failed one. */
  protected refuse(journal: Journal, entry: Entry, isUndo: boolean, error: Refused): Steps<void> {
    const code = cleanCode(error.code);
    if (isUndo) return this.giveUp(journal, entry, true, "refused", code);
    const mayHaveRun = entry.undo === "due" && (entry.repeated === true || entry.attempts > 0);
    const row = REFUSAL + this.name;
    const isPlain = !mayHaveRun && !isSubclass(error) && !this.ledger.values.has(row);
    const values = { [INPUT + this.name]: this.storedInput, [row]: isPlain ? undefined : refusalJson(error, code) };
    const ended: Entry = { ...entry, code, status: mayHaveRun ? "failed" : "refused", undo: mayHaveRun ? "due" : "" };
    return this.ledger.save(journal, ended, [this.line("refused", code)], { values });
  }

  protected keepWaiting(journal: Journal, entry: Entry): Steps<void> {
    return this.ledger.keepWaiting(journal, this.alertFor(entry));
  }

  protected succeed(journal: Journal, entry: Entry, isUndo: boolean, result = "null"): Steps<void> {
    if (isUndo) return this.save(journal, { ...entry, undo: "done" }, [this.line("undone")]);
    return this.save(journal, { ...entry, status: "ok", undo: this.undoState, result }, [this.line("ok", this.kind)]);
  }

  giveUp(
    journal: Journal, entry: Entry, isUndo: boolean, status: "refused" | "failed", code: string, history: Line[] = [],
  ): Steps<void> {
    if (isUndo) return this.save(journal, { ...entry, undo: "failed" }, [...history, this.line("undo_failed", code)]);
    const undo = status === "failed" ? entry.undo : "";
    return this.save(journal, { ...entry, status, code, undo }, [...history, this.line(status, code)]);
  }

  isUndoOverdue({ undo, attempts }: Entry): boolean {
    return (undo === "started" || undo === "unfinished") && attempts > this.delays.undo.length;
  }

  private alertFor(entry: Entry): string {
    if (this.isUndoOverdue(entry)) return "undo_failed";
    const { status, attempts } = entry;
    const isOpen = status === "started" || status === "unfinished";
    return this.ledger.isPastPivot && isOpen && attempts > this.delays.action.length ? "retries_exhausted" : "";
  }
}

/** A step that gets as far as it can in one transaction. */
abstract class Bookkeeping extends Step {
  protected advance(entry: Entry, isUndo: boolean): Promise<void> {
    return this.ledger.transaction((journal) => this.write(journal, entry, isUndo), { isNewWork: !isUndo });
  }

  protected abstract write(journal: Journal, entry: Entry, isUndo: boolean): Steps<void>;
}

export class Pivot extends Bookkeeping {
  readonly kind = "pivot";

  protected write(journal: Journal, entry: Entry): Steps<void> {
    this.ledger.progress.pivot = true;
    return this.succeed(journal, entry, false);
  }
}

/** The marker of `patched`. Code need not reach one that is deprecated. */
export class Patch extends Bookkeeping {
  readonly kind = "patch";

  constructor(turn: Owner, name: string, private readonly isDeprecated: boolean) {
    super(turn, name);
  }

  protected write(journal: Journal, entry: Entry): Steps<void> {
    return this.succeed(journal, this.isDeprecated ? { ...entry, skipped: true } : entry, false);
  }
}

/** Without signals, it is a sleep. */
export class Wait extends Bookkeeping {
  readonly kind: Kind;

  constructor(turn: Owner, name: string, private readonly signals: string[], private readonly timeoutMs?: number) {
    super(turn, name);
    this.kind = signals.length > 0 ? "wait" : "sleep";
  }

  override get needsSignal(): boolean {
    return this.timeoutMs === undefined;
  }

  protected *write(journal: Journal, entry: Entry): Steps<void> {
    const { ledger, signals } = this;
    const [begun, isSleep] = [ledger.waitAt(entry), this.kind === "sleep"];
    // If a deployment has removed the timeout, the wait begins again without it.
    const wait = this.needsSignal && begun?.timer !== undefined ? undefined : begun;
    // The clock is read first, so that a signal which was committed before the timeout is seen.
    const isDue = yield* ledger.isDue(journal, wait);
    const signal = isSleep ? undefined : yield* journal.takeSignal(this.sagaId, signals, wait?.timer !== undefined);
    if (signal) {
      const [code, result] = [signal[0], ledger.checkSize(this.name, signal[1])];
      yield* this.save(journal, { ...entry, status: "ok", code, result }, [this.line("ok", `signal ${code}`)]);
    } else if (isDue) {
      yield* this.save(journal, { ...entry, status: "ok" }, [this.line("ok", isSleep ? "sleep" : "timeout")]);
    } else if (wait) {
      yield* this.keepWaiting(journal, entry);
    } else {
      const waitsFor: WaitsFor = isSleep ? { for: "sleep" } : { for: "signal", signals };
      yield* this.save(journal, ...this.begin(entry, false), waitsFor, this.timeoutMs);
    }
  }
}

export interface Command {
  type: string;
  payload: string;
  undoType: string | undefined;
  timeoutMs: number | undefined;
}

export class Call extends Bookkeeping {
  readonly kind = "call";

  constructor(turn: Owner, name: string, delays: Delays, readonly command: Command) {
    super(turn, name, delays);
  }

  override get hasUndo(): boolean {
    return this.command.undoType !== undefined;
  }

  override checkInput(stored: string | undefined): void {
    const { type, payload } = this.command;
    if (this.isNew && this.sharesAnId()) {
      throw new Stuck("handler_failed", this.name, "The names of two calls differ only by /undo, so one would get the" +
        " other's reply. Rename the later one.");
    }
    this.refuseDisplaced(stored === undefined ? [] : [`${type} ${stored}`], [`${type} ${payload}`]);
    this.storedInput = stored;
  }

  /** The undo of the call X has the id that the command of a call X/undo would have. */
  private sharesAnId(): boolean {
    const { entries } = this.ledger;
    const undone = this.name.endsWith("/undo") ? entries.get(this.name.slice(0, -"/undo".length)) : undefined;
    return (undone?.kind === "call" && undone.undo !== "") ||
      (this.hasUndo && entries.get(`${this.name}/undo`)?.kind === "call");
  }

  protected *write(journal: Journal, given: Entry, isUndo: boolean): Steps<void> {
    const { ledger, sagaId, command } = this;
    const wait = ledger.waitAt(given);
    const commandId = derive(sagaId, ledger.qualify(this.name), `${isUndo ? "undo/" : ""}${given.round}`);
    const isDue = yield* ledger.isDue(journal, wait);
    const reply = (yield* journal.reply(sagaId, commandId)) ??
      (isDue ? yield* journal.replyInOutbox(this.replyType, commandId) : undefined);
    if (reply?.isOk) {
      return yield* this.succeed(journal, given, isUndo, isUndo ? "null" : ledger.checkSize(this.name, reply.payload));
    }
    if (reply) return yield* this.refuse(journal, given, isUndo, new Refused(reply.code));
    if (wait && !isDue) return yield* this.keepWaiting(journal, given);
    const [entry, history] = isDue ? this.countError(given, isUndo, "timeout") : this.begin(given, isUndo);
    if (isDue && this.nextDelay(entry.attempts, isUndo) === undefined) {
      return yield* this.giveUp(journal, entry, isUndo, "failed", "timeout", history);
    }
    if (!isUndo && !isDue && (this.storedInput || ledger.hasRoomFor(command.payload))) {
      this.storedInput = command.payload; // Only an operator's retry sends the payload of newer code.
    }
    command.payload = this.storedInput ?? command.payload;
    const type = (isUndo && command.undoType) || command.type;
    yield* this.send(journal, type, commandId, entry.round, isUndo);
    const isReportNext = isUndo && entry.attempts === this.delays.undo.length; // No pause may delay that.
    const pauseMs = isReportNext ? 0 : (this.nextDelay(entry.attempts + 1, isUndo) ?? 0);
    const delayMs = command.timeoutMs === undefined ? undefined : Math.min(command.timeoutMs + pauseMs, MAX_DELAY_MS);
    history.push(...this.lineOfAttempt(entry, "sent", type));
    yield* this.save(journal, entry, history, { for: "reply", command: commandId }, delayMs);
  }

  send(journal: Journal, type: string, commandId: string, round: number, isUndo: boolean): Steps<void> {
    return journal.emit(type, this.command.payload, { "saga-id": this.sagaId, ...this.ledger.stepHeaders(this.name),
      "saga-command-id": commandId, "saga-round": String(round), "saga-kind": isUndo ? "undo" : "action",
      "saga-reply-type": this.replyType });
  }

  private get replyType(): string {
    return `saga.${this.ledger.instance.saga}.reply`;
  }
}

export class Children extends Bookkeeping {
  readonly kind = "children";
  private encoded: string[] = [];

  constructor(
    turn: Owner, name: string, private readonly saga: string, private readonly inputs: readonly unknown[],
    private readonly queue: string, private readonly version: number,
  ) {
    super(turn, name);
  }

  override get hasUndo(): boolean {
    return true;
  }

  /** The children have their inputs, so the parent keeps only a hash of each. */
  override checkInput(stored: string | undefined): void {
    if (this.inputs.length > MAX_CHILDREN || !(stored || this.isNew)) return;
    this.encoded = this.inputs.map((input) => jsonOf("The input of a child saga", input));
    const hashes = this.encoded.map((input) =>
      createHash("sha256").update(`${this.saga} ${input}`).digest("hex").slice(0, 16));
    this.refuseDisplaced(JSON.parse(stored ?? "[]") as string[], hashes);
    const text = JSON.stringify(hashes);
    if (this.isNew && this.ledger.hasRoomFor(text)) this.storedInput = text;
  }

  override async run(entry: Entry): Promise<void> {
    if (!this.isNew) return super.run(entry);
    if (this.inputs.length > MAX_CHILDREN) {
      throw new Stuck("limit_exceeded", this.name, `A step can have ${MAX_CHILDREN} children. Give each a batch.`);
    }
    await this.ledger.transaction((journal) => this.start(journal, entry), { isNewWork: true });
  }

  protected *write(journal: Journal, entry: Entry, isUndo: boolean): Steps<void> {
    // An operator's retry replaces the failed children by new ones.
    const row = entry.round > 0 ? yield* journal.row(this.sagaId, CHILDREN + this.name) : undefined;
    const ids = row ? (JSON.parse(row[3]) as string[]) : childIds(this.sagaId, entry);
    const children = yield* journal.children(ids);
    if (children.length !== ids.length) {
      throw new Stuck("journal_damaged", this.name, "A child's row in saga_instances is missing. Restore it.");
    }
    yield* isUndo ? this.compensate(journal, entry, children) : this.collect(journal, entry, children);
  }

  private *start(journal: Journal, given: Entry): Steps<void> {
    const ids: string[] = [];
    for (const [at, input] of this.encoded.entries()) {
      const key = childKey(this.sagaId, this.name, at);
      ids.push(yield* journal.start(this.saga, key, input, this.queue, this.version, this.sagaId));
    }
    const [entry, history] = this.begin({ ...given, saga: this.saga, children: ids.length || undefined }, false);
    yield* ids.length > 0 ? this.waitFor(journal, entry, ids, history) : this.succeed(journal, entry, false, "[]");
  }

  private *collect(journal: Journal, entry: Entry, children: Child[]): Steps<void> {
    const live = children.filter(({ state }) => !isFinished(state));
    const failed = children.find(({ state }) => isFinished(state) && state !== "completed");
    if (failed && !(live.length > 0 && this.ledger.isPastPivot)) {
      const code = failed.state === "abandoned" ? "abandoned" : failed.failureCode;
      return yield* this.giveUp(journal, entry, false, "failed", code);
    }
    if (live.length > 0) return yield* this.waitFor(journal, entry, idsOf(live), []);
    const results = yield* journal.results(idsOf(children), MAX_CHILD_RESULT_BYTES);
    if (!results) throw new Stuck("limit_exceeded", this.name, "The results of a step's children can have 4 MiB.");
    yield* this.succeed(journal, entry, false, this.ledger.checkSize(this.name, results));
  }

  private *compensate(journal: Journal, given: Entry, children: Child[]): Steps<void> {
    const isKept = ({ state, progress }: Child) => state === "completed" && (progress.pivot || progress.erased);
    const live = children.filter((child) => (child.state === "completed" ? !isKept(child) : !isFinished(child.state)));
    if (live.length === 0) {
      if (children.some(isKept)) return yield* this.giveUp(journal, given, true, "failed", "child_past_pivot");
      return yield* this.succeed(journal, given, true);
    }
    for (const { id, progress } of this.ledger.waitAt(given) ? [] : live) {
      yield* journal.deliver(given.saga ?? "", id, [UNDO, "done", "", "null"], progress.queue);
    }
    const [entry, history] = this.begin(given, true);
    yield* this.waitFor(journal, entry, idsOf(live), history);
  }

  /** Ids are hashes, so the lowest is a random child, and about half of the others end before it. */
  private waitFor(journal: Journal, entry: Entry, ids: string[], history: Line[]): Steps<void> {
    const child = ids.reduce((lowest, id) => (id < lowest ? id : lowest));
    if (this.ledger.waitAt(entry)?.child === child) return this.keepWaiting(journal, entry);
    return this.save(journal, entry, history, { for: "children", child });
  }
}

const idsOf = (children: Child[]) => children.map(({ id }) => id);
