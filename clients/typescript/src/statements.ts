/** The SQL of docs/reference/sql-contracts.md, without any input or output. */

import { createHash } from "node:crypto";
import { types } from "node:util";
import { HIDDEN_TABLES, noTransaction } from "./database_errors.js";
import { ContentConflict, Fail, KeyReused, PostriderError, TransactionEnded } from "./errors.js";
import { type Event, JSON_TYPE } from "./event.js";
import { type Dialect, PROCEED, type Statement, type Steps, type Write } from "./steps.js";

const IS_CLAIMED = "EXISTS (SELECT FROM claimed)";
export const UNFINISHED_CODE = "postrider:unfinished";
export const UNFINISHED_HASH = Buffer.alloc(32);

/** A point in time, or milliseconds from the database's now. */
export type Due = Date | number | undefined;
export type Key = [scope: string, key: string, contentHash: Uint8Array];
export type Receipt = [consumer: string, source: string, messageId: string, contentHash: Uint8Array];
export type SagaStep = [sagaId: string, step: string];

/** The columns of a job that say how it runs. */
export interface Policy {
  retry_delays: string;
  timeout_ms: number;
  timeout_limit_ms: number;
  on_worker_death: string;
  max_deaths: number;
  serial_limit: number | null;
  hooks: string | null;
  on_failed?: string;
  fairness_key?: string;
  expires_after_ms?: number;
}

export interface NewJob {
  event: Event;
  queue: string;
  due: Due;
  uniqueKey: string | null;
  replace: boolean;
  serialKey: string | null;
  priority: number;
  maxAttempts: number | null;
  policy: Policy;
  /** True if the function `postrider_enqueue` can write it, which is the faster one. */
  isPlain: boolean;
}

/** COMMIT runs the query of a held cursor, and this query fails. */
export const COMMIT_GUARD =
  "CURSOR WITH HOLD FOR SELECT current_setting('A handler must not commit the transaction that Postrider has given it')";

/** MySQL's INSERT IGNORE would cut a long name instead of refusing it. */
export function checkNames(names: Record<string, string | null | undefined>): void {
  for (const [what, name] of Object.entries(names)) {
    if (name === null || name === undefined) continue;
    if (typeof name !== "string" || !/^[ -~\u0080-\uffff]+$/.test(name) || Buffer.byteLength(name) > 255) {
      throw new RangeError(`${what} must be a string of 1 to 255 bytes without control characters.`);
    }
  }
}

const LAST_TIME_MS = Date.UTC(10_000, 0) - 1;
const later = (due: Date | number, ms: number) =>
  (typeof due === "number" ? due + ms : new Date(Math.min(due.getTime() + ms, LAST_TIME_MS)));

export const textOf = (value: unknown) => (types.isUint8Array(value) ? Buffer.from(value).toString() : String(value));

export const headersColumn = ({ headers }: Event) =>
  (Object.keys(headers).length > 0 ? JSON.stringify(headers) : null);

export const digestOf = (name: string) => createHash("sha256").update(name).digest("hex").slice(0, 32);

/** The options of docs/reference/job-options.md that both a job and a schedule have. */
export function optionsOf({ event, priority, uniqueKey, serialKey, policy }: NewJob): object {
  const { retry_delays, hooks, ...numbers } = policy;
  const options = {
    priority, unique_key: uniqueKey, serial_key: serialKey, ...numbers, headers: headersColumn(event) && event.headers,
    retry_delays: JSON.parse(retry_delays) as unknown, hooks: hooks && (JSON.parse(hooks) as unknown),
  };
  // A driver would also replace half of a surrogate pair, which PostgreSQL refuses in JSON.
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== null)
    .map(([name, value]) => [name, typeof value === "string" ? Buffer.from(value).toString() : value]));
}

/** All options of a job, as `postrider_enqueue_jobs` takes them. */
export function functionOptions(job: NewJob): object {
  const { event, queue, replace, due } = job;
  const time = typeof due === "number" ? { delay_ms: Math.round(due) } : { run_at: due };
  return { ...optionsOf(job), job: event.type, queue, replace, ...time };
}

export class Statements {
  /** `tables` is the schema and the prefix that precede each table's name. */
  constructor(readonly dialect: Dialect, readonly tables: string) {}

  *emit(event: Event, version?: number, due?: Due, key?: Key): Steps<string> {
    const { aggregate } = event;
    if (this.dialect === "postgres" && !key && due === undefined && event.contentType === JSON_TYPE) {
      // With its last argument, the function checks the search path as `mayAddWork` does.
      const call = `${this.tables}postrider_emit(${this.cast("uuid")}, ?, ?, ?, CAST(? AS bigint), ?, ?,
        ${!this.tables.includes(".")})`;
      yield { statements: [[`SELECT CASE WHEN ${PROCEED} THEN ${call} IS NULL END AS result`, [event.id, event.type,
        aggregate?.type ?? null, aggregate?.id ?? null, version ?? null, event.text, headersColumn(event)]]] };
      return event.id;
    }
    const name = aggregate && `${aggregate.type}/${aggregate.id}`;
    const [from, ...fromValues] = name && this.dialect === "postgres"
      ? [`FROM ${this.tables}outbox_lock_aggregate(hashtext(?))`, name]
      : [this.noTable];
    const [column, payload] =
      event.contentType === JSON_TYPE ? ["payload", event.text] : ["payload_bytes", Buffer.from(event.body)];
    const [time, ...timeValues] = this.time(due);
    const isDue = this.afterKey(key);
    const insert: Statement = [
      `INSERT INTO ${this.tables}outbox_events (id, type, aggregate_type, aggregate_id, aggregate_version,
         content_type, headers, ${column}, available_at)
       SELECT ${this.cast("uuid")}, ?, ?, ?, ?, ?, ?, ?, ${time} ${from} WHERE ${isDue}`,
      [event.id, event.type, aggregate?.type ?? null, aggregate?.id ?? null, version ?? null, event.contentType,
        headersColumn(event), payload, ...timeValues, ...fromValues],
    ];
    const { statements, undo } = this.claimKey(key, event.id);
    const lock = name && this.dialect === "mysql" ? this.lock(name) : undefined;
    const [row = []] = yield this.dialect === "postgres"
      ? oneStatement(statements[0], returningOne(insert), "count(*)")
      : { statements: [...statements, insert], undo, lock };
    if (Number(row.at(-1)) === 1) return event.id;
    if (key && Number(row[0]) === 0) return yield* this.earlierEvent(key);
    throw noTransaction();
  }

  /** Only PostgreSQL takes a unique key here. */
  *enqueue(job: NewJob, key?: Key): Steps<string> {
    const { event } = job;
    const { statements, undo } = this.claimKey(key, event.id);
    if (this.dialect === "postgres") {
      const [time, ...timeValues] = this.time(job.due);
      const call: Statement = !job.isPlain ? this.enqueueJobs(job, [event], key) : [
        `SELECT ${this.tables}postrider_enqueue(?, ?, ?, ${time}, ?, ?, CAST(? AS integer), CAST(? AS integer),
           ${this.cast("jsonb")}, ${this.cast("uuid")}) AS id WHERE ${this.afterKey(key)}`,
        [job.queue, event.type, event.text, ...timeValues, job.uniqueKey, job.serialKey, job.priority,
          job.maxAttempts, headersColumn(event), event.id],
      ];
      const [[id] = []] = yield oneStatement(statements[0], call, "CAST(id AS text)");
      return key && id === null ? yield* this.earlierJob(key) : textOf(id);
    }
    const [counts = []] = yield {
      statements: [...statements, ...this.jobInserts(job)],
      endsWithCopy: true,
      undo: [...undo, [`DELETE FROM ${this.tables}outbox_events WHERE id = ?`, [event.id]]],
    };
    if (counts.at(-1) === 1) return event.id;
    if (key && counts[0] === 0) return yield* this.earlierJob(key);
    throw noTransaction();
  }

  /** On PostgreSQL, a query that writes a job like `job` for each event, and has their ids. */
  enqueueJobs(job: NewJob, events: Event[], key?: Key, condition = this.afterKey(key)): Statement {
    const json = this.cast("jsonb");
    return [
      `SELECT (${this.tables}postrider_enqueue_jobs(${json}, ${json})).id WHERE ${condition}`,
      [JSON.stringify(events.map(({ id, text }) => ({ id, payload: text }))), JSON.stringify(functionOptions(job))],
    ];
  }

  /** Inserts a row and enqueues a job, both or neither. Returns false if the row, which `where` finds, exists. */
  *insertWithJob(
    table: string, columns: string, row: Statement, [where, keys = []]: Statement, job: NewJob,
  ): Steps<boolean> {
    const insert = this.insertIfAbsent(
      `${table} (${columns}) SELECT ${row[0]} ${this.noTable} WHERE ${this.mayAddWork}`, row[1] ?? []);
    if (this.dialect === "postgres") {
      const [row] = yield oneStatement(insert, this.enqueueJobs(job, [job.event], undefined, IS_CLAIMED), "count(id)");
      return Number(row?.[0]) > 0;
    }
    const source = `FROM ${this.tables}${table} WHERE ${where}`;
    const [counts = []] = yield {
      statements: [insert, ...this.jobInserts(job)],
      undo: [[`DELETE ${source}`, keys], [`DELETE FROM ${this.tables}outbox_events WHERE id = ?`, [job.event.id]]],
    };
    if (counts[0] === 0) yield* this.selectLatest(`SELECT 1 AS one ${source}`, keys);
    else if (counts.includes(0)) throw noTransaction();
    return counts[0] !== 0;
  }

  /** Runs an UPDATE or a DELETE on one row, and returns whether it has found the row. */
  *changeRow(table: string, [change, values = []]: Statement, [where, keys = []]: Statement): Steps<boolean> {
    const guarded: Statement = [`${change} WHERE ${where} AND ${PROCEED}`, [...values, ...keys]];
    if (this.dialect === "postgres") {
      return Number((yield oneStatement(undefined, returningOne(guarded), "count(*)"))[0]?.[0]) > 0;
    }
    if (this.dialect === "sqlite") return (yield { statements: [guarded] })[0]?.[0] === 1;
    // MySQL does not count a row whose values stay the same.
    const found = yield [`SELECT 1 AS one FROM ${this.tables}${table} WHERE ${where} FOR UPDATE`, keys];
    if (found.length === 0) return false;
    yield { statements: [guarded] };
    return true;
  }

  *claim(receipt: Receipt, hash = receipt[3]): Steps<boolean> {
    checkNames({ consumer: receipt[0], source: receipt[1], "The message id": receipt[2] });
    const insert = this.insertIfAbsent(
      `inbox_receipts (consumer, source, message_id, content_hash)
       SELECT ?, ?, ?, ? ${this.noTable} WHERE ${PROCEED}`, [...receipt.slice(0, 3), hash]);
    const [[count] = []] = yield this.dialect === "postgres"
      ? oneStatement(undefined, returningOne(insert), "count(*)")
      : { statements: [insert] };
    if (Number(count) === 1) return true;
    yield* this.requireDuplicate(receipt);
    return false;
  }

  /** A statement for PostgreSQL without placeholders. Its values are hexadecimal, so they need no quoting. */
  receiptsInsert(receipts: Receipt[]): string {
    const bytes = (value: Uint8Array) => `decode('${Buffer.from(value).toString("hex")}', 'hex')`;
    const rows = receipts.map(([consumer, source, id, hash]) => {
      checkNames({ consumer, source, "The message id": id });
      const names = [consumer, source, id].map((name) => `convert_from(${bytes(Buffer.from(name))}, 'UTF8')`);
      return `(${names.join(", ")}, ${bytes(hash)})`;
    });
    return `INSERT INTO ${this.tables}inbox_receipts (consumer, source, message_id, content_hash)
      VALUES ${rows.join(", ")} ON CONFLICT DO NOTHING`;
  }

  /** Fails unless the row that has prevented the receipt's insert stands for the same, finished work. */
  *requireDuplicate(receipt: Receipt): Steps<void> {
    const [hash] = yield* this.selectLatest(
      `SELECT content_hash FROM ${this.tables}inbox_receipts WHERE consumer = ? AND source = ? AND message_id = ?`,
      receipt.slice(0, 3),
    );
    if (UNFINISHED_HASH.equals(hash as Uint8Array)) throw partlyCommitted("delete its row in inbox_receipts");
    if (Buffer.compare(hash as Uint8Array, receipt[3]) !== 0) {
      throw new ContentConflict("A message with this id was processed before with different content.");
    }
  }

  *hasReceipt(receipt: Receipt): Steps<boolean> {
    const sql = `SELECT 1 FROM ${this.tables}inbox_receipts WHERE consumer = ? AND source = ? AND message_id = ?`;
    return (yield [sql, receipt.slice(0, 3)]).length > 0;
  }

  /** Takes the place of {@link unguard} without savepoints: a rollback has removed the receipt's mark. */
  *requireMark(receipt: Receipt): Steps<void> {
    const rows = yield [
      `SELECT 1 FROM ${this.tables}inbox_receipts
       WHERE consumer = ? AND source = ? AND message_id = ? AND content_hash = ?`,
      [...receipt.slice(0, 3), UNFINISHED_HASH],
    ];
    if (rows.length === 0) throw transactionEnded();
  }

  *storeHash(receipt: Receipt, hash: Uint8Array): Steps<void> {
    yield [
      `UPDATE ${this.tables}inbox_receipts SET content_hash = ? WHERE consumer = ? AND source = ? AND message_id = ?`,
      [hash, ...receipt.slice(0, 3)],
    ];
  }

  /** Precedes a handler. On PostgreSQL it also makes every commit fail until {@link unguard}. */
  *guard(name: string): Steps<void> {
    if (this.dialect === "postgres") yield [`DECLARE ${name} ${COMMIT_GUARD}`];
    else yield [`SAVEPOINT ${name}`];
  }

  /** Fails unless the transaction is still the one in which {@link guard} ran. */
  *unguard(name: string): Steps<void> {
    try {
      yield [`${this.dialect === "postgres" ? "CLOSE" : "RELEASE SAVEPOINT"} ${name}`];
    } catch (cause) {
      throw transactionEnded({ cause });
    }
  }

  /** Returns the state, the round, the code and the reply. */
  *lockBarrier(step: SagaStep): Steps<string[]> {
    const [now, ...nowValues] = this.time(0);
    const keep = this.dialect === "mysql" ? "ON DUPLICATE KEY UPDATE step = step" : "ON CONFLICT DO NOTHING";
    yield [
      `INSERT INTO ${this.tables}saga_barrier (saga_id, step, state, round_no, code, reply, created_at)
       VALUES (?, ?, 'open', 0, '', '', ${now}) ${keep}`,
      [...step, ...nowValues],
    ];
    const [row] = yield [
      `SELECT state, round_no, code, reply FROM ${this.tables}saga_barrier WHERE saga_id = ? AND step = ?
       ${this.forUpdate}`,
      step,
    ];
    const texts = (row ?? disappeared()).map(textOf);
    if (texts[2] === UNFINISHED_CODE) throw partlyCommitted("set code = '' in its row of saga_barrier");
    return texts;
  }

  /** Marks the step as unfinished until {@link updateBarrier}, in case that its handler commits. */
  *markBarrier(step: SagaStep): Steps<void> {
    if (this.dialect === "postgres") return;
    yield [`UPDATE ${this.tables}saga_barrier SET code = ? WHERE saga_id = ? AND step = ?`, [UNFINISHED_CODE, ...step]];
  }

  *updateBarrier(step: SagaStep, state: string, round: number, code: string, reply: string): Steps<void> {
    yield [
      `UPDATE ${this.tables}saga_barrier SET state = ?, round_no = ?, code = ?, reply = ?
       WHERE saga_id = ? AND step = ?`,
      [state, round, code, reply, ...step],
    ];
  }

  /** The event, and the job unless an open one has its unique key. */
  jobInserts(job: NewJob): [Statement, Statement] {
    const { event } = job;
    const [now, ...nowValues] = this.time(0);
    const eventInsert: Statement = [
      `INSERT INTO ${this.tables}outbox_events (id, type, headers, payload, routed_at)
       SELECT ?, ?, ?, ?, ${now} ${this.noTable} WHERE ${PROCEED}`,
      [event.id, event.type, headersColumn(event), event.text, ...nowValues],
    ];
    const [columns, expressions, settings] = this.jobColumns(job);
    const target = `outbox_deliveries (id, event_seq, event_id, ${columns})
      SELECT id, seq, id, ${expressions} FROM ${this.tables}outbox_events WHERE ${PROCEED} AND id = ?`;
    const values = [...settings, event.id];
    if (job.uniqueKey !== null) return [eventInsert, this.insertIfAbsent(target, values)];
    return [eventInsert, [`INSERT INTO ${this.tables}${target}`, values]];
  }

  /** The columns of a job but for its ids, with their expressions and the values of those. */
  jobColumns(job: NewJob, route = "@enqueue"): [string, string, unknown[]] {
    const { due = 0, policy: { expires_after_ms: expiry, ...policy } } = job;
    const settings = { job: job.event.type, queue: job.queue, priority: job.priority, unique_key: job.uniqueKey,
      serial_key: job.serialKey, on_failed: policy.serial_limit === 1 ? "halt" : "skip", ...policy,
      ...(this.dialect === "postgres" && { slot: 0 }) };
    const times = { available_at: this.time(due), ...(expiry && { expires_at: this.time(later(due, expiry)) }) };
    const expressions = [...Object.keys(settings).fill("?"), ...Object.values(times).map(([time]) => time)];
    return [
      `route, status, kind, transport, ${Object.keys({ ...settings, ...times }).join(", ")}`,
      `'${route}', 'pending', 'job', 'database', ${expressions.join(", ")}`,
      [...Object.values(settings), ...Object.values(times).flatMap((time) => time.slice(1))],
    ];
  }

  /** The start of a write: the key's insert, if there is a key. */
  private claimKey(key: Key | undefined, eventId: string): { statements: Statement[]; undo: Statement[] } {
    if (!key) return { statements: [], undo: [] };
    const target = `outbox_keys (scope, ${this.keyColumn}, content_hash, event_id)
      SELECT ?, ?, ?, ${this.cast("uuid")} ${this.noTable} WHERE ${this.mayAddWork}`;
    return {
      statements: [this.insertIfAbsent(target, [...key, eventId])],
      undo: [[`DELETE FROM ${this.tables}outbox_keys WHERE scope = ? AND ${this.keyColumn} = ? AND event_id = ?`,
        [key[0], key[1], eventId]]],
    };
  }

  /** The condition of the statement that follows {@link claimKey}. */
  private afterKey(key: Key | undefined): string {
    return key && this.dialect === "postgres" ? IS_CLAIMED : this.mayAddWork;
  }

  /** Returns the id that an earlier call has stored under the key. */
  private *earlierEvent(key: Key): Steps<string> {
    const [earlier, hash] = yield* this.selectLatest(
      `SELECT event_id, content_hash FROM ${this.tables}outbox_keys WHERE scope = ? AND ${this.keyColumn} = ?`,
      key.slice(0, 2),
    );
    if (Buffer.compare(hash as Uint8Array, key[2]) !== 0) {
      throw new KeyReused("The idempotency key was used before for different content. Use a new key.");
    }
    return textOf(earlier);
  }

  private *earlierJob(key: Key): Steps<string> {
    const earlier = yield* this.earlierEvent(key);
    const [row] = yield [
      `SELECT d.id FROM ${this.tables}outbox_deliveries AS d
       JOIN ${this.tables}outbox_events AS e ON e.seq = d.event_seq
       WHERE e.id = ${this.cast("uuid")} ORDER BY d.generation`,
      [earlier],
    ];
    return row ? textOf(row[0]) : earlier;
  }

  /** Makes writers of one name take turns on MySQL. For an event, MariaDB's insert trigger does that. */
  lock(name: string): NonNullable<Write["lock"]> {
    return [`INSERT INTO ${this.tables}outbox_aggregates (aggregate_hash) VALUES (unhex(?))
      ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash`, [digestOf(name)]];
  }

  /** It waits for an open transaction that has inserted the same key. */
  private insertIfAbsent(target: string, values: unknown[]): Statement {
    if (this.dialect === "mysql") return [`INSERT IGNORE INTO ${this.tables}${target}`, values];
    return [`INSERT INTO ${this.tables}${target} ON CONFLICT DO NOTHING`, values];
  }

  private get keyColumn(): string {
    return this.dialect === "mysql" ? "`key`" : "key";
  }

  /**
   * The condition of a statement that adds an event, a job or a schedule. Without a schema, it fails the statement if
   * the search path has a tenant's copy of the tables before those in `public`, where workers look by default.
   */
  get mayAddWork(): string {
    if (this.dialect !== "postgres" || this.tables.includes(".")) return PROCEED;
    const events = `${this.tables}outbox_events`;
    return `${PROCEED} AND CASE WHEN NOT 'public' = ANY (current_schemas(false)) THEN true
      WHEN to_regclass('${events}') <> to_regclass('public.${events}') THEN current_setting('${HIDDEN_TABLES}') = ''
      ELSE true END`;
  }

  /** The table for an UPDATE of one job. Through the index of states, InnoDB would lock out other jobs. */
  get jobById(): string {
    return `${this.tables}outbox_deliveries${this.dialect === "mysql" ? " FORCE INDEX (PRIMARY)" : ""}`;
  }

  get forUpdate(): string {
    return this.dialect === "sqlite" ? "" : "FOR UPDATE";
  }

  get now(): string {
    const sqlite = "strftime('%Y-%m-%dT%H:%M:%f', 'now') || '000Z'";
    return { postgres: "clock_timestamp()", mysql: "utc_timestamp(6)", sqlite }[this.dialect];
  }

  /** Selects a value as text, which no driver converts. */
  text(expression: string): string {
    return this.dialect === "mysql" ? `CONVERT(${expression} USING utf8mb4)` : `CAST(${expression} AS text)`;
  }

  get noTable(): string {
    return this.dialect === "mysql" ? "FROM DUAL" : "";
  }

  /** Reads the row that prevented an insert. On MySQL it may be newer than the transaction's snapshot. */
  *selectLatest(sql: string, values: unknown[]): Steps<unknown[]> {
    const [row] = yield [this.dialect === "mysql" ? `${sql} LOCK IN SHARE MODE` : sql, values];
    return row ?? disappeared();
  }

  /** A placeholder for a string. Some drivers would otherwise convert it to the column's type themselves. */
  cast(postgresType: string): string {
    return this.dialect === "postgres" ? `CAST(CAST(? AS text) AS ${postgresType})` : "?";
  }

  /** An expression for a time, followed by its values. */
  time(due: Due): [string, ...unknown[]] {
    if (due === undefined) return ["NULL"];
    if (typeof due !== "number") {
      return [this.cast("timestamptz"), due.toISOString().replace("Z", this.dialect === "mysql" ? "" : "000Z")];
    }
    if (this.dialect === "mysql") return ["utc_timestamp(6) + INTERVAL ? MICROSECOND", Math.round(due) * 1000];
    const seconds = `${(due / 1000).toFixed(3)} seconds`;
    if (this.dialect === "postgres") return [`clock_timestamp() + ${this.cast("interval")}`, seconds];
    return ["strftime('%Y-%m-%dT%H:%M:%f', 'now', ?) || '000Z'", seconds];
  }
}

export const returningOne = ([sql, values]: Statement): Statement => [`${sql} RETURNING 1`, values];

/** A write on PostgreSQL. Its only row has the value of `result` for the rows of `main`. */
export function oneStatement(key: Statement | undefined, [main, values = []]: Statement, result: string): Write {
  const claimed = key ? `claimed AS (${key[0]} RETURNING 1), ` : "";
  const sql = `WITH ${claimed}written AS (${main}) SELECT (SELECT ${result} FROM written) AS result`;
  return { statements: [[sql, [...(key?.[1] ?? []), ...values]]] };
}

export function partlyCommitted(repair: string): Fail {
  const detail = `An earlier attempt committed in the middle of its handler. Check its work, ${repair}, and retry.`;
  return new Fail("partly_committed", { detail });
}

export function transactionEnded(options?: ErrorOptions): TransactionEnded {
  return new TransactionEnded(
    "The transaction has ended or failed while the handler ran. A handler must not catch a database error " +
      "outside of a savepoint, or end the transaction, which DDL also does on MySQL.",
    options,
  );
}

function disappeared(): never {
  throw new PostriderError("A row disappeared while it was in use. Roll back and repeat the transaction.");
}
