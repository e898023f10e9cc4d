/** The object that a saga's function gets. */

import type { Attempt } from "../attempt.js";
import { PostriderError } from "../errors.js";
import type { Exactly } from "../jobs.js";
import { checkFunction, checkOptions, numberIn } from "../options.js";
import { parseStored } from "../json.js";
import { Call, Children, type Delays, Patch, Pivot, type Step, Wait } from "./steps.js";
import type { Turn } from "./turn.js";
import { currentStepOf, OutsideStep, TransactionStep, type UserCode } from "./user_steps.js";
import {
  type AnySaga, checkName, checkQueue, type Code, type Entry, jsonOf, MAX_DELAY_MS, messageOf, nameOf,
  type SagaDefinition, type StepInfo, type Stored,
} from "./values.js";

const RETRY_DELAYS_MS = [1000, 5000, 30_000, 120_000, 600_000, 1_200_000, 1_800_000];
const UNDO_RETRY_DELAYS_MS = [5000, 30_000, 120_000, 600_000];
const STEP_OPTIONS = ["undo", "retryDelaysMs", "undoRetryDelaysMs"];

export interface StepOptions<Undo> {
  undo?: Undo;
  /** The delay before each retry. By default there are seven, from 1 s to 30 min, but a call has none. */
  retryDelaysMs?: readonly number[];
  /** By default 5 s, 30 s, 2 min and 10 min. After that the saga is reported, and slower retries follow. */
  undoRetryDelaysMs?: readonly number[];
}

export interface InputStepOptions<Input, Undo> extends StepOptions<Undo> {
  /** It is stored, and given to the action and to the undo, so that neither needs the function's variables. */
  input: Input;
}

export interface StepTimeout {
  /** An attempt of the action or of the undo fails after that long, and `saga.currentStep.signal` aborts. */
  timeoutMs?: number;
}

/** `undo` is the type of the command that undoes the call. */
export interface CallOptions extends StepOptions<string> {
  /** Without it, the call waits for ever. */
  timeoutMs?: number;
}

export interface ChildOptions {
  /** By default the queue that the child's saga names, or else that of the parent. */
  queue?: string;
}

export interface Signal<Name extends string = string, Value = unknown> {
  name: Name;
  value: Value;
}

/**
 * The steps of a saga. The function runs again from the top after each wait and each crash, and a step that has
 * finished then returns its stored result. So outside of steps, use only the input and those results.
 *
 * Each step needs a name of its own, and must be awaited before the next. It rejects with `Refused` if it was refused,
 * and with `StepFailed` after its last attempt. If either leaves the function, the earlier steps are undone.
 * When the saga has to wait, the step rejects with `SagaSuspended`, so that `finally` runs. Let that error pass.
 */
export class Saga<Tx = unknown> {
  readonly id: string;
  readonly name: string;
  readonly key: string;
  /** The version with which this saga has started. Compare it to keep old steps for old sagas. */
  readonly version: number;
  /** The job that runs the function now. A step that needs more than nine minutes extends it. */
  readonly attempt: Attempt;
  readonly #turn: Turn;
  readonly #patches = new Map<string, boolean>();

  /** @internal */
  constructor(turn: Turn) {
    const { instance, runtime } = turn.ledger;
    this.id = instance.id;
    this.name = instance.saga;
    this.key = instance.key;
    this.version = instance.version || turn.runner.version;
    this.attempt = runtime.attempt;
    this.#turn = turn;
  }

  /** Tells an action or an undo which attempt it is. */
  get currentStep(): StepInfo {
    const step = currentStepOf(this.#turn);
    if (!step) throw new PostriderError("Only an action or an undo can read currentStep.");
    return step;
  }

  /** Runs `action` or `undo` in a transaction that also stores the step, so its changes and events happen once. */
  transaction<Input, T>(
    name: string,
    action: (tx: Tx, input: Stored<Input>) => T,
    options: InputStepOptions<Input, (tx: Tx, input: Stored<Input>, result: Stored<Awaited<T>>) => unknown>,
  ): Promise<Stored<Awaited<T>>>;
  transaction<T>(
    name: string,
    action: (tx: Tx) => T,
    options?: StepOptions<(tx: Tx, result: Stored<Awaited<T>>) => unknown>,
  ): Promise<Stored<Awaited<T>>>;
  transaction(name: string, action: unknown, options: StepOptions<unknown> = {}): Promise<unknown> {
    this.#enter(name);
    return this.#reach(new TransactionStep(this.#turn, name, ...codeOf(action, options)));
  }

  /**
   * Runs `action` at least once, without a transaction. Pass its key on as an idempotency key.
   * `undo` gets the same key. Its result is undefined if the action's outcome is unknown.
   */
  step<Input, T>(
    name: string,
    action: (idempotencyKey: string, input: Stored<Input>) => T,
    options: StepTimeout & InputStepOptions<
      Input, (idempotencyKey: string, input: Stored<Input>, result: Stored<Awaited<T>> | undefined) => unknown>,
  ): Promise<Stored<Awaited<T>>>;
  step<T>(
    name: string,
    action: (idempotencyKey: string) => T,
    options?: StepTimeout & StepOptions<(idempotencyKey: string, result: Stored<Awaited<T>> | undefined) => unknown>,
  ): Promise<Stored<Awaited<T>>>;
  step(name: string, action: unknown, options: StepTimeout & StepOptions<unknown> = {}): Promise<unknown> {
    this.#enter(name);
    const code = codeOf(action, options, "timeoutMs");
    const timeoutMs = options.timeoutMs == null ? undefined : numberIn("timeoutMs", options.timeoutMs, 1, 86_400_000);
    return this.#reach(new OutsideStep(this.#turn, name, ...code, timeoutMs));
  }

  /** Sends an event of the type `command` to a participant, and returns the payload of its reply. */
  call<Reply = unknown>(name: string, command: string, payload?: unknown, options: CallOptions = {}): Promise<Reply> {
    this.#enter(name);
    checkOptions(options, [...STEP_OPTIONS, "timeoutMs"]);
    if (name.startsWith("local/")) {
      throw new RangeError('The name of a call must not start with "local/".');
    }
    return this.#reach(new Call(this.#turn, name, delaysOf(options, []), {
      type: checkName("A command's type", command, 255),
      payload: messageOf("A command", payload ?? {}),
      undoType: options.undo == null ? undefined : checkName("The undo of a call", options.undo, 255),
      timeoutMs: timeoutOf(options),
    }));
  }

  sleep(name: string, durationMs: number): Promise<void> {
    this.#enter(name);
    return this.#reach(new Wait(this.#turn, name, [], timeLeft("A sleep", durationMs)), () => undefined);
  }

  /**
   * Returns the value of the next signal with that name, or undefined after the timeout.
   * The step has the signal's name, unless you give another.
   */
  wait<Value = unknown>(signal: string, options?: { name?: string; timeoutMs?: undefined }): Promise<Value>;
  wait<Value = unknown>(signal: string, options: { name?: string; timeoutMs?: number }): Promise<Value | undefined>;
  wait(signal: string, options: { name?: string; timeoutMs?: number } = {}): Promise<unknown> {
    this.#enter(options?.name ?? signal);
    checkOptions(options, ["name", "timeoutMs"]);
    return this.#reach(this.#wait(options.name ?? signal, [signal], options), (entry) => signalOf(entry)?.value);
  }

  /** Returns the first of these signals, or undefined after the timeout. */
  waitAny<Name extends string, Value = unknown>(
    name: string,
    signals: readonly Name[],
    options: { timeoutMs?: number } = {},
  ): Promise<Signal<Name, Value> | undefined> {
    this.#enter(name);
    checkOptions(options, ["timeoutMs"]);
    return this.#reach(this.#wait(name, signals, options), signalOf);
  }

  /** Marks the point of no return. After it nothing is undone or cancelled, and steps are retried without end. */
  pivot(): Promise<void> {
    return this.#reach(new Pivot(this.#turn, "@pivot"), () => undefined);
  }

  /**
   * Resolves to false if the saga has passed this place under older code, and otherwise to true from now on.
   * Put new steps under `if (await saga.patched("name"))`, and those that they replace under `else`.
   */
  patched(patch: string): Promise<boolean> {
    return this.#patch(patch, false);
  }

  /** Takes the place of `patched` once no saga needs the old steps, so that a later release can drop the call. */
  deprecatePatch(patch: string): Promise<unknown> {
    return this.#patch(patch, true);
  }

  /**
   * Runs a child saga for each input at the same time, and returns their results in order.
   * If one does not complete, the others are compensated, and the step rejects with `StepFailed`.
   */
  map<Input, Output>(
    name: string, saga: SagaDefinition<Input, Output>, inputs: readonly Exactly<Input>[], options?: ChildOptions,
  ): Promise<Stored<Output>[]>;
  map<Output = unknown>(
    name: string, saga: string, inputs: readonly unknown[], options?: ChildOptions,
  ): Promise<Output[]>;
  map(name: string, saga: AnySaga, inputs: readonly unknown[], options: ChildOptions = {}): Promise<unknown[]> {
    return this.#reach(this.#children(name, saga, inputs, options));
  }

  /** Runs one child saga, and returns its result. */
  child<Input, Output>(
    name: string, saga: SagaDefinition<Input, Output>, input: Exactly<Input>, options?: ChildOptions,
  ): Promise<Stored<Output>>;
  child<Output = unknown>(name: string, saga: string, input?: unknown, options?: ChildOptions): Promise<Output>;
  child(name: string, saga: AnySaga, input?: unknown, options: ChildOptions = {}): Promise<unknown> {
    const first = ({ result }: Entry) => (parseStored(result) as unknown[] | null)?.[0] ?? null;
    return this.#reach(this.#children(name, saga, [input], options), first);
  }

  #patch(patch: string, isDeprecated: boolean): Promise<boolean> {
    const name = `@patch/${checkName("A patch's name", patch)}`;
    const known = this.#patches.get(name);
    const hasPatch = known ?? this.#turn.hasPatch(name);
    this.#patches.set(name, hasPatch);
    if (known === undefined && hasPatch) return this.#reach(new Patch(this.#turn, name, isDeprecated), () => true);
    // A promise that is not awaited would count as true.
    const step = new Patch(this.#turn, name, isDeprecated);
    this.#turn.unawaited.add(step);
    return new LazyPromise(() => Promise.resolve((this.#turn.unawaited.delete(step), hasPatch)));
  }

  #wait(name: string, signals: readonly string[], options: { timeoutMs?: number }): Wait {
    if (!Array.isArray(signals) || signals.length < 1 || signals.length > 100) {
      throw new RangeError("signals must be an array of 1 to 100 names.");
    }
    const names = Array.from(signals, (each) => checkName("A signal's name", each));
    return new Wait(this.#turn, name, names, timeoutOf(options));
  }

  #children(name: string, saga: AnySaga, inputs: readonly unknown[], options: ChildOptions): Children {
    this.#enter(name);
    checkOptions(options, ["queue"]);
    if (!Array.isArray(inputs)) throw new TypeError("inputs must be an array.");
    const { runner, ledger } = this.#turn;
    const child = nameOf(saga);
    const [given, known] = [typeof saga === "string" ? undefined : saga, runner.host.sagas.get(child)];
    const queue = checkQueue(options.queue ?? given?.queue ?? known?.queue ?? ledger.progress.queue);
    return new Children(this.#turn, name, child, [...inputs], queue, given?.version ?? known?.version ?? 0);
  }

  /** Precedes the checks of a step's arguments, so that their errors are reported for this step. */
  #enter(name: string): void {
    this.#turn.called = checkName("A step's name", name);
  }

  #reach<T>(step: Step, read = (entry: Entry) => parseStored(entry.result)): Promise<T> {
    const turn = this.#turn;
    this.#enter(step.name);
    turn.runner.rehearsal?.intercept(step);
    turn.unawaited.add(step);
    return new LazyPromise(async () => read(await turn.reach(step)) as T);
  }
}

/** Starts its work when it is awaited. So a step that is forgotten or in `Promise.all` is found before it runs. */
class LazyPromise<T> implements Promise<T> {
  readonly [Symbol.toStringTag] = "Promise";
  private started: Promise<T> | undefined;

  constructor(private readonly start: () => Promise<T>) {}

  then<Value = T, Other = never>(
    onValue?: ((value: T) => Value | PromiseLike<Value>) | null,
    onError?: ((error: unknown) => Other | PromiseLike<Other>) | null,
  ): Promise<Value | Other> {
    return (this.started ??= this.start()).then(onValue, onError);
  }

  catch<Other = never>(onError?: ((error: unknown) => Other | PromiseLike<Other>) | null): Promise<T | Other> {
    return this.then(undefined, onError);
  }

  finally(onEnd?: (() => void) | null): Promise<T> {
    return this.then().finally(onEnd);
  }
}

const duration = (what: string, ms: unknown) => Math.round(numberIn(what, ms, 0, MAX_DELAY_MS));

/** The time until a deadline is negative once that has passed. */
const timeLeft = (what: string, ms: unknown) => duration(what, typeof ms === "number" ? Math.max(ms, 0) : ms);

const timeoutOf = ({ timeoutMs }: { timeoutMs?: number }) =>
  (timeoutMs == null ? undefined : timeLeft("timeoutMs", timeoutMs));

const signalOf = ({ code, result }: Entry) => (code ? { name: code, value: parseStored(result) } : undefined);

function delaysOf({ retryDelaysMs, undoRetryDelaysMs }: StepOptions<unknown>, byDefault: number[]): Delays {
  const check = (name: string, delays: unknown) => {
    if (!Array.isArray(delays)) throw new TypeError(`${name} must be an array.`);
    return Array.from(delays, (delay) => duration(`Each of ${name}`, delay));
  };
  return {
    action: check("retryDelaysMs", retryDelaysMs ?? byDefault),
    undo: check("undoRetryDelaysMs", undoRetryDelaysMs ?? UNDO_RETRY_DELAYS_MS),
  };
}

function codeOf(action: unknown, options: StepOptions<unknown>, ...further: string[]): [Delays, UserCode] {
  checkFunction("A step's action", action);
  checkOptions(options, [...STEP_OPTIONS, "input", ...further]);
  const undo = options.undo == null ? undefined : checkFunction("A step's undo", options.undo);
  const input = "input" in options ? jsonOf("A step's input", options.input) : undefined;
  return [delaysOf(options, RETRY_DELAYS_MS), { action: action as Code, undo: undo as Code | undefined, input }];
}
