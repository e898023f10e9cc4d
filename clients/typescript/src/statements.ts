/** The SQL of docs/reference/sql-contracts.md, without any input or output. */

import { createHash } from "node:crypto";
import type { Dialect, Steps } from "./drivers.js";
import { ContentConflict, KeyReused, PostriderError } from "./errors.js";
import { type Event, JSON_TYPE } from "./event.js";

const RETRY_DELAYS_MS = [1000, 5000, 30_000, 120_000];
const LAST_RETRY_DELAY_MS = 600_000;
const DEFAULT_ATTEMPTS = 6;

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

export const textOf = (value: unknown) => (value instanceof Uint8Array ? Buffer.from(value).toString() : String(value));

const headersColumn = ({ headers }: Event) => (Object.keys(headers).length > 0 ? JSON.stringify(headers) : null);

export class Statements {
  /** `tables` is the schema and the prefix that precede each table's name. */
  constructor(readonly dialect: Dialect, readonly tables: string) {}

  *emit(event: Event, version?: number, due?: Due, key?: Key): Steps<string> {
    const earlier = yield* this.claimKey(key, event.id);
    if (earlier) return earlier;
    const { aggregate } = event;
    let lock: [string, ...unknown[]] = [""];
    if (aggregate && this.dialect === "postgres") {
      lock = [` FROM ${this.tables}outbox_lock_aggregate(hashtext(?))`, `${aggregate.type}/${aggregate.id}`];
    } else if (aggregate && this.dialect === "mysql") {
      // MariaDB skips this comment, because its insert trigger takes the lock.
      const digest = createHash("sha256").update(`${aggregate.type}/${aggregate.id}`).digest("hex").slice(0, 32);
      yield [`/*!80000 INSERT INTO ${this.tables}outbox_aggregates (aggregate_hash) VALUES (x'${digest}')
        ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash */`];
    }
    const [column, payload] =
      event.contentType === JSON_TYPE ? ["payload", event.text] : ["payload_bytes", Buffer.from(event.body)];
    const [time, ...timeValues] = this.time(due);
    yield [
      `INSERT INTO ${this.tables}outbox_events (id, type, aggregate_type, aggregate_id, aggregate_version,
         content_type, headers, ${column}, available_at)
       SELECT ${this.cast("uuid")}, ?, ?, ?, ?, ?, ?, ?, ${time}${lock[0]}`,
      [event.id, event.type, aggregate?.type ?? null, aggregate?.id ?? null, version ?? null, event.contentType,
        headersColumn(event), payload, ...timeValues, ...lock.slice(1)],
    ];
    return event.id;
  }

  *enqueue(job: NewJob, key?: Key): Steps<string> {
    const { event } = job;
    const earlier = yield* this.claimKey(key, event.id);
    if (earlier) {
      const [row] = yield [
        `SELECT d.id FROM ${this.tables}outbox_deliveries AS d
         JOIN ${this.tables}outbox_events AS e ON e.seq = d.event_seq
         WHERE e.id = ${this.cast("uuid")} ORDER BY d.generation`,
        [earlier],
      ];
      return row ? textOf(row[0]) : earlier;
    }
    if (this.dialect === "postgres") {
      const [time, ...timeValues] = this.time(job.due);
      const rows = yield [
        `SELECT ${this.tables}postrider_enqueue(?, ?, ?, ${time}, ?, ?, CAST(? AS integer), CAST(? AS integer),
           ${this.cast("jsonb")}, ${this.cast("uuid")})`,
        [job.queue, event.type, event.text, ...timeValues, job.uniqueKey, job.serialKey, job.priority,
          job.maxAttempts, headersColumn(event), event.id],
      ];
      return textOf(rows[0]?.[0]);
    }
    if (job.uniqueKey === null) {
      yield* this.insertJob(job);
      return event.id;
    }
    yield ["SAVEPOINT postrider_job"];
    let id: unknown = event.id;
    if (!(yield* this.insertJob(job))) {
      const isOpen =
        this.dialect === "mysql" ? "open_unique_key = ?" : "unique_key = ? AND status IN ('pending', 'dispatched')";
      [id] = yield* this.selectLatest(
        `SELECT id FROM ${this.tables}outbox_deliveries WHERE job = ? AND ${isOpen}`, [event.type, job.uniqueKey]);
      yield ["ROLLBACK TO SAVEPOINT postrider_job"];
    }
    yield ["RELEASE SAVEPOINT postrider_job"];
    return textOf(id);
  }

  *claim(receipt: Receipt): Steps<boolean> {
    checkNames({ consumer: receipt[0], source: receipt[1], "The message id": receipt[2] });
    const target = "inbox_receipts (consumer, source, message_id, content_hash) VALUES (?, ?, ?, ?)";
    if (yield* this.insertIfAbsent(target, receipt)) return true;
    yield* this.checkReceipt(receipt);
    return false;
  }

  *checkReceipt(receipt: Receipt): Steps<void> {
    const [hash] = yield* this.selectLatest(
      `SELECT content_hash FROM ${this.tables}inbox_receipts WHERE consumer = ? AND source = ? AND message_id = ?`,
      receipt.slice(0, 3),
    );
    if (Buffer.compare(hash as Uint8Array, receipt[3]) !== 0) {
      throw new ContentConflict("A message with this id was processed before with different content.");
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
    return (row ?? disappeared()).map(textOf);
  }

  *updateBarrier(step: SagaStep, state: string, round: number, code: string, reply: string): Steps<void> {
    yield [
      `UPDATE ${this.tables}saga_barrier SET state = ?, round_no = ?, code = ?, reply = ?
       WHERE saga_id = ? AND step = ?`,
      [state, round, code, reply, ...step],
    ];
  }

  /** Returns false if an open job has the unique key. */
  private *insertJob(job: NewJob): Steps<boolean> {
    const { event } = job;
    const [now, ...nowValues] = this.time(0);
    yield [
      `INSERT INTO ${this.tables}outbox_events (id, type, headers, payload, routed_at) VALUES (?, ?, ?, ?, ${now})`,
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
      FROM ${this.tables}outbox_events WHERE id = ?`;
    const values = [job.queue, JSON.stringify(delays), job.priority, job.uniqueKey, job.serialKey,
      job.serialKey === null ? null : 1, ...timeValues, event.id];
    if (job.uniqueKey !== null) return yield* this.insertIfAbsent(target, values);
    yield [`INSERT INTO ${this.tables}${target}`, values];
    return true;
  }

  /** Returns the id that an earlier call has stored under the key. */
  private *claimKey(key: Key | undefined, eventId: string): Steps<string | undefined> {
    if (!key) return undefined;
    const column = this.dialect === "mysql" ? "`key`" : "key";
    const target = `outbox_keys (scope, ${column}, content_hash, event_id) VALUES (?, ?, ?, ${this.cast("uuid")})`;
    if (yield* this.insertIfAbsent(target, [...key, eventId])) return undefined;
    const [earlier, hash] = yield* this.selectLatest(
      `SELECT event_id, content_hash FROM ${this.tables}outbox_keys WHERE scope = ? AND ${column} = ?`,
      key.slice(0, 2),
    );
    if (Buffer.compare(hash as Uint8Array, key[2]) !== 0) {
      throw new KeyReused("The idempotency key was used before for different content. Use a new key.");
    }
    return textOf(earlier);
  }

  /** Waits for an open transaction that has inserted the same key. */
  private *insertIfAbsent(target: string, values: unknown[]): Steps<boolean> {
    if (this.dialect !== "mysql") {
      return (yield [`INSERT INTO ${this.tables}${target} ON CONFLICT DO NOTHING RETURNING 1`, values]).length > 0;
    }
    yield [`INSERT IGNORE INTO ${this.tables}${target}`, values];
    return Number((yield ["SELECT row_count()"])[0]?.[0]) === 1;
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
    if (due instanceof Date) {
      return [this.cast("timestamptz"), due.toISOString().replace("Z", this.dialect === "mysql" ? "" : "000Z")];
    }
    if (this.dialect === "mysql") return ["utc_timestamp(6) + INTERVAL ? MICROSECOND", Math.round(due) * 1000];
    const seconds = `${(due / 1000).toFixed(3)} seconds`;
    if (this.dialect === "postgres") return [`clock_timestamp() + ${this.cast("interval")}`, seconds];
    return ["strftime('%Y-%m-%dT%H:%M:%f', 'now', ?) || '000Z'", seconds];
  }
}

function disappeared(): never {
  throw new PostriderError("A row disappeared while it was in use. Roll back and repeat the transaction.");
}
