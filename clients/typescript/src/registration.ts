/**
 * Registers the subscribers that this process declares, when it migrates or first writes an event.
 * docs/internals/clients.md explains why a write waits for the program, and what it does on SQLite.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { type Names, runBriefly, start } from "./program.js";
import { type Statements, textOf } from "./statements.js";
import type { Steps } from "./steps.js";
import type { Subscriber } from "./subscribers.js";

const COMMAND = "route subscribe";
const WAIT_MS = 5000;
const SQLITE_WAIT_MS = 1000;
const PAUSE_MS = 5000;

interface Declarer {
  readonly subscribers: Subscriber[];
}

const inputOf = (subscribers: Subscriber[]) =>
  JSON.stringify({ subscribers: subscribers.map(({ declaration }) => declaration) });

/** @internal With `isQuiet`, the error has the program's message, which otherwise goes to standard error. */
export async function register(
  subscribers: Subscriber[], names: Names, store?: string, args: string[] = [], isQuiet = false,
): Promise<void> {
  if (subscribers.length === 0) return;
  const { child, exitCode, failure } = start([COMMAND, ...args], names, { POSTRIDER_STORE: store }, isQuiet);
  child.stdin.on("error", () => undefined).end(inputOf(subscribers)); // The exit code says more.
  child.stdout.resume();
  const code = await exitCode;
  if (code !== 0) throw failure(code);
}

function warn(error: unknown): void {
  process.emitWarning(
    "postrider: This process's subscribers are not registered, so a new one can miss events until a worker starts. " +
      "If your deployment registers them, set the worker's autoSubscribe to false here. " +
      `The reason: ${(error as Error).message}`,
    { code: "POSTRIDER_NOT_SUBSCRIBED" },
  );
}

/** @internal The workers of one schema and prefix that have neither started nor called `subscribe`. */
export class Registration {
  /** A test's writes register nothing, because its transaction may never commit. */
  static isInTest = false;
  static readonly #all = new Map<string, Registration>();

  readonly #workers = new Set<Declarer>();
  #migratedStore: string | undefined;
  #hasNews = false;
  /** While the program runs, this resolves when writes need not wait for it any longer. */
  #running: Promise<unknown> | undefined;

  private constructor(private readonly names: Names) {}

  static of({ schema = "", prefix = "" }: Names): Registration {
    const found = this.#all.get(`${schema}.${prefix}`) ?? new Registration({ schema, prefix });
    this.#all.set(`${schema}.${prefix}`, found);
    return found;
  }

  /** While this is false, a write does nothing else. */
  get isDue(): boolean {
    return this.#hasNews || this.#running !== undefined;
  }

  add(worker: Declarer): void {
    this.#workers.add(worker);
    this.#hasNews = true;
  }

  remove(worker: Declarer): void {
    this.#workers.delete(worker);
  }

  async afterMigrate(store: string | undefined): Promise<void> {
    this.#migratedStore = store;
    await register(this.#takeNews(), this.names, store);
  }

  /** Follows a write on PostgreSQL or MySQL, which must then wait for the result. */
  afterWriteOnServer(): Promise<unknown> | undefined {
    const subscribers = this.#hasNews ? this.#takeNews() : [];
    if (subscribers.length > 0 && !Registration.isInTest) this.#launch(subscribers, this.#migratedStore);
    return this.#running;
  }

  /** The program may need the caller's write lock. No relay must read the event before it gets that. */
  *afterWriteOnSqlite(sql: Statements): Steps<void> {
    if (this.#hasNews) {
      const [[path] = []] = yield ["SELECT file FROM pragma_database_list WHERE name = 'main'"];
      const [subscribers, store] = [this.#takeNews(), `sqlite:${textOf(path)}`];
      // No other process can read a database in memory. A synchronous write cannot await the program.
      if (subscribers.length > 0 && path && !Registration.isInTest) {
        try {
          const input = inputOf(subscribers);
          if (!runBriefly(COMMAND, this.names, store, input, SQLITE_WAIT_MS)) this.#launch(subscribers, store);
        } catch (error) {
          warn(error);
        }
      }
    }
    if (!this.#running) return;
    const [until, ...values] = sql.time(PAUSE_MS);
    yield [`UPDATE ${sql.tables}outbox_partitions SET owner = '@registration', token = token + 1,
      signed_token = token + 1, leased_until = ${until} WHERE owner IS NOT NULL`, values];
  }

  #takeNews(): Subscriber[] {
    this.#hasNews = false;
    const all = [...this.#workers].flatMap(({ subscribers }) => subscribers);
    return [...new Map(all.map((each) => [each.declaration.job, each])).values()];
  }

  #launch(subscribers: Subscriber[], store: string | undefined): void {
    const ended = register(subscribers, this.names, store, [], true).catch(warn).then(() => {
      if (this.#running === running) this.#running = undefined;
    });
    const running = Promise.race([ended, sleep(WAIT_MS, undefined, { ref: false })]);
    this.#running = running;
  }
}
