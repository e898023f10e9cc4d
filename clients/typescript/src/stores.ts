/** Keeps the stores of one worker apart: chooses the tables and the database of each job. */

import { AsyncLocalStorage } from "node:async_hooks";
import { isAdapter } from "./drivers.js";
import { PostriderError } from "./errors.js";
import { checkFunction } from "./options.js";
import { DatabaseFailed, WrongStore } from "./postponed.js";
import type { Names } from "./program.js";
import type { Steps } from "./steps.js";

/** One of the [stores] of the configuration, such as a tenant's schema or database. */
export interface Store {
  readonly name: string;
  readonly schema: string;
  readonly prefix: string;
}

/** The store of one attempt. */
export interface Scope {
  readonly store: Store;
  /** The field `stores` of the frame `ready`. */
  readonly layout: string | undefined;
  /** False in a worker for one store that has been told its tables. */
  readonly isFollowed: boolean;
  /** The scope of the job whose handler has called `withStore`. */
  readonly within?: Scope | undefined;
  hasEnded?: boolean;
}

export const currentScope = new AsyncLocalStorage<Scope>();
/** A driver's callback runs in the context of whoever opened its socket, so a handler's transaction knows better. */
const scopesOfTransactions = new WeakMap<object, Scope>();

export const hasOwnDatabase = (scope: Scope | undefined) => (scope?.layout ?? "one_database") !== "one_database";

/** Ties a driver's connection to a store, and returns the function that unties it. Handlers may share an adapter. */
export function tie(tx: object, scope: Scope): () => void {
  if (!isAdapter(tx)) scopesOfTransactions.set(tx, scope);
  return () => scopesOfTransactions.delete(tx);
}

export function scopeOf(tx: object): Scope | undefined {
  const [tied, current] = [scopesOfTransactions.get(tx), currentScope.getStore()];
  return tied && current?.within !== tied ? tied : current;
}

/** A timer or a callback that one job has left behind may now be working for another store. */
function storeOf({ store, layout, hasEnded }: Scope): Store {
  if (!hasEnded || !layout) return store;
  throw new PostriderError(`This code has outlived a job of the store ${store.name}, so its store is unknown. Await` +
    " it in the handler, or use a Client that names its schema and prefix.");
}

/** Returns the store of `withStore` or of the running job, for code that has no attempt, such as a saga. */
export function currentStore(): Store | undefined {
  const scope = currentScope.getStore();
  return scope && storeOf(scope);
}

/** Calls `work`, in which clients and `perStore` use that store, as they do in the handlers of its jobs. */
export function withStore<T>(store: Pick<Store, "name"> & Partial<Store>, work: () => T): T {
  const { name, schema = "", prefix = "" } = store;
  if (!name) throw new TypeError('withStore takes a store, such as { name: "acme", schema: "tenant_acme" }.');
  checkTableNames(schema, prefix);
  const outer = currentScope.getStore();
  const within = outer?.within ?? outer;
  return currentScope.run({ store: { name, schema, prefix }, layout: undefined, isFollowed: true, within }, work);
}

export function checkTableNames(schema: string, prefix: string): void {
  if (![schema, prefix].every((name) => /^([a-z_][a-z0-9_]*)?$/.test(name))) {
    throw new RangeError("schema and prefix may contain a-z, 0-9 and _, and must not start with a digit.");
  }
}

export const qualified = ({ schema, prefix = "" }: Names) => (schema ? `"${schema}".${prefix}` : prefix);

const follows = ({ schema, prefix }: Names, store: Store) =>
  (!schema || schema === store.schema) && (!prefix || prefix === store.prefix);

/** A client follows a job's store, unless it names another schema or prefix. */
export function tablesWithin(scope: Scope | undefined, names: Names): string {
  const own = qualified(names);
  if (!scope?.isFollowed || !follows(names, scope.store) || qualified(scope.store) === own) return own;
  return qualified(storeOf(scope));
}

/** Only the job's own store may hold its receipts and sagas. */
export function requireStore(scope: Scope, names: Names, database: object): void {
  const { store } = scope;
  if (scope.layout && !follows(names, store)) {
    throw new WrongStore(`The client has another schema or prefix than the store ${store.name}. Give it neither, so` +
      " that it follows each job's store.");
  }
  if (hasOwnDatabase(scope) && !(database instanceof PerStore)) {
    throw new WrongStore(`The store ${store.name} has a database of its own, but the handler has one database for` +
      " all stores. Pass perStore((store) => ...) instead.");
  }
}

export function* compareName(store: Store): Steps<void> {
  const tables = qualified(store);
  const [row] = yield [`SELECT name FROM ${tables}outbox_store_names WHERE id =` +
    ` (SELECT substr(name, 1, 36) FROM ${tables}postrider_schema WHERE number = 0)`];
  const name = row?.[0] instanceof Uint8Array ? Buffer.from(row[0]).toString() : row?.[0];
  if (typeof name !== "string" || name === store.name) return;
  throw new WrongStore(
    `The connection for the store ${store.name} leads to the store ${name}. Correct the function that chooses it.`);
}

/** What {@link perStore} returns. */
export class PerStore<Db> {
  readonly #choose: (store: Store) => Db | PromiseLike<Db>;
  readonly #chosen = new Map<string, Promise<Db>>();
  /** @internal The stores whose database has shown that it is theirs. */
  readonly checked = new Set<string>();

  /** @internal */
  constructor(choose: (store: Store) => Db | PromiseLike<Db>) {
    this.#choose = choose;
  }

  /** Returns the database of a store, by default that of the running job. */
  async get(store = currentStore()): Promise<Db> {
    if (!store) throw new PostriderError("perStore works only in a job's handler, with [stores] in the configuration.");
    const chosen = this.#chosen.get(store.name) ?? Promise.resolve(store).then(this.#choose).then((database) => {
      if (!database) throw new TypeError(`The function of perStore has returned nothing for the store ${store.name}.`);
      return database;
    }).catch((error: unknown) => {
      this.#chosen.delete(store.name);
      throw new DatabaseFailed(error);
    });
    this.#chosen.set(store.name, chosen);
    return chosen;
  }
}

/**
 * Gives `inbox`, `sagaStep` and sagas a database for each store. `choose` is called once for each store, so it may
 * create a pool. If it throws, the job waits without using an attempt.
 */
export function perStore<Db extends object>(choose: (store: Store) => Db | PromiseLike<Db>): PerStore<Db> {
  return new PerStore(checkFunction("The argument of perStore", choose));
}
