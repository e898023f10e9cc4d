/** Limits the transactions on a pool. If handlers held all its connections, none of them could query it. */

import type { Attempt, Handler } from "./attempt.js";
import { NotStarted } from "./postponed.js";

/** The handlers that `inbox` and `sagaStep` have returned. */
export const transactionalHandlers = new WeakSet<object>();

/** A function of the application around `inbox` may already have done something, which a recall would repeat. */
export function recallableIfTransactional(handler: Handler): Handler {
  if (!transactionalHandlers.has(handler)) return handler;
  return (attempt) => {
    attempt.isRecallable = true;
    return handler(attempt);
  };
}

/** It is empty unless several stores share the pool. */
const storeOf = ({ scope }: Attempt) => (scope?.layout === "one_database" ? scope.store.name : "");

/**
 * One of many stores holds at most twice as many slots as it leaves free, plus one. If its transactions hang, the other
 * stores go on. For the same reason, a subscriber holds at most four times as many as it leaves free, or one.
 */
export class Slots {
  private readonly waiting: { place: number; attempt: Attempt; wake: () => void }[] = [];
  private readonly byStore = new Map<string, number>();
  private readonly bySubscriber = new Map<string, number>();

  /** With `canExtend`, a wait that Postrider is not told of moves the attempt's deadline instead. */
  constructor(private free: number, private readonly canExtend = true) {}

  /** Rejects with {@link NotStarted} if the attempt is recalled while it waits. */
  async take(attempt: Attempt): Promise<void> {
    if (this.admit(attempt)) return;
    if (attempt.hasTransacted || !attempt.reportWait(true)) return this.waitInJob(attempt);
    try {
      await new Promise<void>((resolve, reject) => {
        this.join(attempt, resolve);
        if (attempt.isRecallable) attempt.recall = () => void (this.leave(resolve) && reject(new NotStarted()));
      });
    } finally {
      attempt.recall = undefined;
    }
    attempt.reportWait(false);
  }

  give(attempt: Attempt): void {
    this.count(attempt, -1);
    while (this.free > 0) {
      const at = this.waiting.findIndex((each) => this.admit(each.attempt));
      if (at < 0) return;
      this.waiting.splice(at, 1)[0]?.wake();
    }
  }

  /** Takes a slot if the attempt's store and subscriber may have one. */
  private admit(attempt: Attempt): boolean {
    if ((this.byStore.get(storeOf(attempt)) ?? 0) > 2 * (this.free - 1)) return false;
    const held = this.bySubscriber.get(attempt.subscriber) ?? 0;
    if (held > 0 && held >= 4 * (this.free - 1)) return false;
    this.count(attempt, 1);
    return true;
  }

  private count(attempt: Attempt, taken: number): void {
    this.free -= taken;
    const add = (held: Map<string, number>, name: string) => name && held.set(name, (held.get(name) ?? 0) + taken);
    add(this.byStore, storeOf(attempt));
    add(this.bySubscriber, attempt.subscriber);
  }

  private join(attempt: Attempt, wake: () => void): void {
    const { number: place, isKept } = attempt.place;
    const at = isKept ? this.waiting.findIndex((other) => other.place > place) : -1;
    this.waiting.splice(at < 0 ? this.waiting.length : at, 0, { place, attempt, wake });
  }

  private leave(wake: () => void): boolean {
    const at = this.waiting.findIndex((each) => each.wake === wake);
    if (at >= 0) this.waiting.splice(at, 1);
    return at >= 0;
  }

  private async waitInJob(attempt: Attempt): Promise<void> {
    const turn = new Promise<void>((resolve) => this.join(attempt, resolve));
    if (!this.canExtend) return turn;
    const since = Date.now();
    const extend = () => attempt.ownUpdate({ extendMs: attempt.timeoutMs }).catch(() => false);
    const timer = setInterval(extend, Math.min(Math.max(attempt.timeoutMs / 3, 100), 60_000));
    await turn;
    clearInterval(timer);
    if (Date.now() - since > attempt.timeoutMs / 20) await extend();
  }
}

/** Where the drivers and the ORMs keep the size of a pool. */
interface Pool {
  pool?: Pool;
  /** pg and postgres.js. */
  options?: { max?: number };
  /** mysql2, whose promise API has the pool in `pool`. */
  config?: { connectionLimit?: number };
  /** knex. */
  max?: number;
  /** Sequelize. */
  maxSize?: number;
}

/** One less than the smallest default pool of the common ORMs, which is Sequelize's. */
const TRANSACTIONS_OF_UNKNOWN_POOL = 4;

const slotsByPool = new WeakMap<object, Slots>();

export function slotsFor(key: object, count: number, canExtend = true): Slots {
  const slots = slotsByPool.get(key) ?? new Slots(count, canExtend);
  slotsByPool.set(key, slots);
  return slots;
}

/** All pools whose size cannot be read share the slots of `otherwise`, because they are usually one and the same. */
export function slotsOfPool(given: unknown, otherwise: object): Slots {
  const pool = (given as Pool | undefined)?.pool ?? (given as Pool | undefined);
  const size = Number(pool?.options?.max ?? pool?.config?.connectionLimit ?? pool?.max ?? pool?.maxSize);
  if (!pool || Number.isNaN(size)) return slotsFor(otherwise, TRANSACTIONS_OF_UNKNOWN_POOL);
  return slotsFor(pool, size > 0 ? Math.max(size - 1, 1) : Infinity);
}
