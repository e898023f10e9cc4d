/** The SQL of docs/reference/sql-contracts.md, without any input or output. */

import { createHash } from "node:crypto";
import { types } from "node:util";
import { noTransaction } from "./database_errors.js";
import { ContentConflict, Fail, KeyReused, PostriderError, TransactionEnded } from "./errors.js";
import { type Event, JSON_TYPE } from "./event.js";
import { type Dialect, PROCEED, type Statement, type Steps, type Write } from "./steps.js";

const RETRY_DELAYS_MS = [1000, 5000, 30_000, 120_000];
const LAST_RETRY_DELAY_MS = 600_000;
const DEFAULT_ATTEMPTS = 6;
const UNFINISHED_CODE = "postrider:unfinished";
export const UNFINISHED_HASH = Buffer.alloc(32);

/** A point in time, or milliseconds from the database's now. */
export type Due = Date | number | undefined;
export type Key = [scope: string, key: string, contentHash: Uint8Array];
export type Receipt = [consumer: string, source: string, messageId: string, contentHash: Uint8Array];
export type SagaStep = [sagaId: string, step: string];

export interface NewJob {
  event: Event;
  queue: string;
  due: Due;
  uniqueKey: string | null;
  serialKey: string | null;
  priority: number;
  maxAttempts: number | null;
}

/** MySQL's INSERT IGNORE would cut a long name instead of refusing it. */
export function checkNames(names: Record<string, string | null | undefined>): void {
  for (const [what, name] of Object.entries(names)) {
    if (name === null || name === undefined) continue;
    if (typeof name !== "string" || !/^[ -~\u0080-\uffff]+$/.test(name) || Buffer.byteLength(name) > 255) {
      throw new RangeError(`${what} must be a string of 1 to 255 bytes without control characters.`);
    }
  }
}

export const textOf = (value: unknown) => (types.isUint8Array(value) ? Buffer.from(value).toString() : String(value));

const headersColumn = ({ headers }: Event) => (Object.keys(headers).length > 0 ? JSON.stringify(headers) : null);

export class Statements {
  /** `tables` is the schema and the prefix that precede each table's name. */
  constructor(readonly dialect: Dialect, readonly tables: string) {}

  *emit(event: Event, version?: number, due?: Due, key?: Key): Steps<string> {
    const { aggregate } = event;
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

  *enqueue(job: NewJob, key?: Key): Steps<string> {
    const { event } = job;
    const { statements, undo } = this.claimKey(key, event.id);
    if (this.dialect === "postgres") {
      const [time, ...timeValues] = this.time(job.due);
      const call: Statement = [
        `SELECT ${this.tables}postrider_enqueue(?, ?, ?, ${time}, ?, ?, CAST(? AS integer), CAST(? AS integer),
           ${this.cast("jsonb")}, ${this.cast("uuid")}) AS id WHERE ${this.afterKey(key)}`,
        [job.queue, event.type, event.text, ...timeValues, job.uniqueKey, job.serialKey, job.priority,
          job.maxAttempts, headersColumn(event), event.id],
      ];
      const [[id] = []] = yield oneStatement(statements[0], call, "CAST(id AS text)");
      return key && id === null ? yield* this.earlierJob(key) : textOf(id);
    }
    // On MySQL an insert that meets the key would lock the end of the table. The subquery locks no gap.
    const findOpen = `SELECT id FROM ${this.tables}outbox_deliveries
      WHERE id = (SELECT id FROM ${this.tables}outbox_deliveries WHERE job = ? AND open_unique_key = ?)
        AND status IN ('pending', 'dispatched') LOCK IN SHARE MODE`;
    const [counts = [], open] = yield {
      unless: this.dialect === "mysql" && job.uniqueKey !== null ? [findOpen, [event.type, job.uniqueKey]] : undefined,
      statements: [...statements, ...this.jobInserts(job)],
      undo: [...undo, [`DELETE FROM ${this.tables}outbox_events WHERE id = ?`, [event.id]]],
    };
    if (open) return textOf(open[0]);
    if (counts.at(-1) === 1) return event.id;
    if (key && counts[0] === 0) return yield* this.earlierJob(key);
    if (job.uniqueKey === null || counts[0] === 0) throw noTransaction();
    const isOpen =
      this.dialect === "mysql" ? "open_unique_key = ?" : "unique_key = ? AND status IN ('pending', 'dispatched')";
    const [id] = yield* this.selectLatest(
      `SELECT id FROM ${this.tables}outbox_deliveries WHERE job = ? AND ${isOpen}`, [event.type, job.uniqueKey]);
    return textOf(id);
  }

  *claim(receipt: Receipt): Steps<boolean> {
    checkNames({ consumer: receipt[0], source: receipt[1], "The message id": receipt[2] });
    const insert = this.insertIfAbsent(
      `inbox_receipts (consumer, source, message_id, content_hash)
       SELECT ?, ?, ?, ? ${this.noTable} WHERE ${PROCEED}`, receipt);
    const [[count] = []] = yield this.dialect === "postgres"
      ? oneStatement(undefined, returningOne(insert), "count(*)")
      : { statements: [insert] };
    if (Number(count) === 1) return true;
    const [hash] = yield* this.selectLatest(
      `SELECT content_hash FROM ${this.tables}inbox_receipts WHERE consumer = ? AND source = ? AND message_id = ?`,
      receipt.slice(0, 3),
    );
    if (UNFINISHED_HASH.equals(hash as Uint8Array)) throw partlyCommitted("delete its row in inbox_receipts");
    if (Buffer.compare(hash as Uint8Array, receipt[3]) !== 0) {
      throw new ContentConflict("A message with this id was processed before with different content.");
    }
    return false;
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

  /**
   * Precedes a handler. On PostgreSQL it also makes every commit fail until {@link unguard}: COMMIT runs the query of
   * a held cursor, and this query fails.
   */
  *guard(name: string): Steps<void> {
    const failure = "current_setting('A handler must not commit the transaction that Postrider has given it')";
    if (this.dialect === "postgres") yield [`DECLARE ${name} CURSOR WITH HOLD FOR SELECT ${failure}`];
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
       ${this.dialect === "sqlite" ? "" : "FOR UPDATE"}`,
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
  private jobInserts(job: NewJob): Statement[] {
    const { event } = job;
    const [now, ...nowValues] = this.time(0);
    const eventInsert: Statement = [
      `INSERT INTO ${this.tables}outbox_events (id, type, headers, payload, routed_at)
       SELECT ?, ?, ?, ?, ${now} ${this.noTable} WHERE ${PROCEED}`,
      [event.id, event.type, headersColumn(event), event.text, ...nowValues],
    ];
    const retries = (job.maxAttempts ?? DEFAULT_ATTEMPTS) - 1;
    const delays = Array.from({ length: retries }, (_, retry) => RETRY_DELAYS_MS[retry] ?? LAST_RETRY_DELAY_MS);
    const [time, ...timeValues] = this.time(job.due ?? 0);
    const target = `outbox_deliveries (id, event_seq, event_id, route, status, kind, transport, on_failed, timeout_ms,
        timeout_limit_ms, on_worker_death, max_deaths, job, queue, retry_delays, priority, unique_key, serial_key,
        serial_limit, available_at)
      SELECT id, seq, id, '@enqueue', 'pending', 'job', 'database', 'skip', 600000, 86400000, 'retry', 2, type,
        ?, ?, ?, ?, ?, ?, ${time}
      FROM ${this.tables}outbox_events WHERE ${PROCEED} AND id = ?`;
    const values = [job.queue, JSON.stringify(delays), job.priority, job.uniqueKey, job.serialKey,
      job.serialKey === null ? null : 1, ...timeValues, event.id];
    if (job.uniqueKey !== null) return [eventInsert, this.insertIfAbsent(target, values)];
    return [eventInsert, [`INSERT INTO ${this.tables}${target}`, values]];
  }

  /** The start of a write: the key's insert, if there is a key. */
  private claimKey(key: Key | undefined, eventId: string): { statements: Statement[]; undo: Statement[] } {
    if (!key) return { statements: [], undo: [] };
    const target = `outbox_keys (scope, ${this.keyColumn}, content_hash, event_id)
      SELECT ?, ?, ?, ${this.cast("uuid")} ${this.noTable} WHERE ${PROCEED}`;
    return {
      statements: [this.insertIfAbsent(target, [...key, eventId])],
      undo: [[`DELETE FROM ${this.tables}outbox_keys WHERE scope = ? AND ${this.keyColumn} = ? AND event_id = ?`,
        [key[0], key[1], eventId]]],
    };
  }

  /** The condition of the statement that follows {@link claimKey}. */
  private afterKey(key: Key | undefined): string {
    return key && this.dialect === "postgres" ? "EXISTS (SELECT FROM claimed)" : PROCEED;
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

  /** MariaDB does not need this, because its insert trigger takes the lock. */
  private lock(aggregate: string): Write["lock"] {
    const digest = createHash("sha256").update(aggregate).digest("hex").slice(0, 32);
    return [`INSERT INTO ${this.tables}outbox_aggregates (aggregate_hash) VALUES (unhex(?))
      ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash`, [digest]];
  }

  /** It waits for an open transaction that has inserted the same key. */
  private insertIfAbsent(target: string, values: unknown[]): Statement {
    if (this.dialect === "mysql") return [`INSERT IGNORE INTO ${this.tables}${target}`, values];
    return [`INSERT INTO ${this.tables}${target} ON CONFLICT DO NOTHING`, values];
  }

  private get keyColumn(): string {
    return this.dialect === "mysql" ? "`key`" : "key";
  }

  private get noTable(): string {
    return this.dialect === "mysql" ? "FROM DUAL" : "";
  }

  /** Reads the row that prevented an insert. On MySQL it may be newer than the transaction's snapshot. */
  private *selectLatest(sql: string, values: unknown[]): Steps<unknown[]> {
    const [row] = yield [this.dialect === "mysql" ? `${sql} LOCK IN SHARE MODE` : sql, values];
    return row ?? disappeared();
  }

  /** A placeholder for a string. Some drivers would otherwise convert it to the column's type themselves. */
  private cast(postgresType: string): string {
    return this.dialect === "postgres" ? `CAST(CAST(? AS text) AS ${postgresType})` : "?";
  }

  /** An expression for a time, followed by its values. */
  private time(due: Due): [string, ...unknown[]] {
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

const returningOne = ([sql, values]: Statement): Statement => [`${sql} RETURNING 1`, values];

/** A write on PostgreSQL. Its only row has the value of `result` for the rows of `main`. */
function oneStatement(key: Statement | undefined, [main, values = []]: Statement, result: string): Write {
  const claimed = key ? `claimed AS (${key[0]} RETURNING 1), ` : "";
  const sql = `WITH ${claimed}written AS (${main}) SELECT (SELECT ${result} FROM written) AS result`;
  return { statements: [[sql, [...(key?.[1] ?? []), ...values]]] };
}

export function partlyCommitted(repair: string): Fail {
  const detail = `An earlier attempt committed in the middle of its handler. Check its work, ${repair}, and retry.`;
  return new Fail("partly_committed", { detail });
}

function transactionEnded(options?: ErrorOptions): TransactionEnded {
  return new TransactionEnded(
    "The transaction has ended or failed while the handler ran. A handler must not catch a database error " +
      "outside of a savepoint, or end the transaction, which DDL also does on MySQL.",
    options,
  );
}

function disappeared(): never {
  throw new PostriderError("A row disappeared while it was in use. Roll back and repeat the transaction.");
}
