/** What a worker does in the database, for `runJobs`. docs/internals/job-contracts.md has the statements. */

import type { RunFrame } from "./attempt.js";
import { firstId } from "./job_operations.js";
import type { Outcome } from "./results.js";
import { type Statements, textOf } from "./statements.js";
import type { Steps } from "./steps.js";

const MAX_DELAY_MS = 30 * 86_400_000;
const MAX_SNOOZES = 1000;

export interface DueJob {
  run: RunFrame & { job: string; delivery_id: string };
  /** It differs from the job's id after an operator's retry. */
  rowId: string;
  /** The delay before the next attempt, unless this one is the last. */
  retryDelayMs: number | undefined;
  snoozes: number;
}

export class LocalQueue {
  private readonly jobs: string;
  private readonly byId: string;
  private readonly waiting: string;

  constructor(private readonly sql: Statements, private readonly queues: readonly string[] = []) {
    this.jobs = `${sql.tables}outbox_deliveries`;
    this.byId = `WHERE id = ${sql.cast("uuid")}`;
    const inQueues = queues.length > 0 ? `AND d.queue IN (${queues.map(() => "?").join(", ")})` : "";
    this.waiting = `d.kind = 'job' AND d.status = 'pending' ${inQueues}`;
  }

  *next(): Steps<DueJob | undefined> {
    const { sql } = this;
    yield* this.updateExpiring(`finished_at = ${sql.now}, failure_code = 'expired',
      failure_detail = 'no attempt could start before the expiry time', status = 'cancelled'`, `<= ${sql.now}`);
    const [row] = yield [
      `SELECT ${sql.text("d.id")} AS row_id, ${firstId(sql)} AS job_id,
         d.job, d.queue, d.attempts, ${sql.text("d.retry_delays")} AS delays,
         d.timeout_ms, ${sql.text("e.id")} AS event_id, e.type, e.content_type, ${sql.text("e.headers")} AS headers,
         e.aggregate_type, e.aggregate_id, d.checkpoint, d.snoozes, e.payload, e.payload_bytes
       FROM ${this.jobs} AS d JOIN ${sql.tables}outbox_events AS e ON e.seq = d.event_seq
       WHERE ${this.waiting} AND d.available_at <= ${sql.now}
         AND (d.serial_key IS NULL OR d.serial_limit > (
           SELECT count(*) FROM ${this.jobs} AS o
           WHERE o.queue = d.queue AND o.serial_key = d.serial_key AND o.event_seq < d.event_seq
             AND o.status IN ('pending', 'dispatched')))
         AND NOT EXISTS (
           SELECT 1 FROM ${this.jobs} AS h
           WHERE h.queue = d.queue AND h.serial_key = d.serial_key AND h.event_seq < d.event_seq
             AND h.status = 'failed' AND h.current AND h.on_failed = 'halt')
       ORDER BY d.priority, d.available_at, d.id LIMIT 1`,
      [...this.queues],
    ];
    if (!row) return undefined;
    const [rowId = "", delivery_id = "", job = "", queue, attempts, delays = "[]", timeout, id = "", type = "",
      content_type = "", headers = "{}", aggregate_type = null, aggregate_id = null, checkpoint, snoozes, payload,
    ] = row.map((value) => (value === null ? undefined : textOf(value)));
    const payload_base64 = Buffer.from((row.at(-1) ?? []) as Uint8Array).toString("base64");
    const retryDelayMs = (JSON.parse(delays) as number[])[Number(attempts)];
    const event = { id, type, aggregate_type, aggregate_id, content_type, payload, payload_base64,
      headers: JSON.parse(headers) as Record<string, string> };
    return {
      rowId,
      retryDelayMs,
      snoozes: Number(snoozes),
      run: { type: "run", id: 1, job, queue, delivery_id, attempt: Number(attempts) + 1, checkpoint, event,
        last_attempt: retryDelayMs === undefined, timeout_ms: Number(timeout) },
    };
  }

  private *updateExpiring(changes: string, condition: string): Steps<void> {
    yield [`UPDATE ${this.jobs} SET ${changes} WHERE status = 'pending' AND expires_at ${condition}`];
  }

  *start({ rowId }: DueJob): Steps<void> {
    yield [
      `UPDATE ${this.jobs} SET dispatch_id = id, dispatched_at = ${this.sql.now}, delivery_timeout_at = ${this.sql.now},
         serial_slot = CASE WHEN serial_key IS NOT NULL THEN 0 END, status = 'dispatched' ${this.byId}`,
      [rowId],
    ];
  }

  /** A request to cancel and the limit on snoozes come before the handler's outcome. */
  private *overruled({ rowId, snoozes }: DueJob, given: Outcome): Steps<Outcome> {
    if (given.outcome === "done") return given;
    const sql = `SELECT 1 AS one FROM ${this.jobs} ${this.byId} AND cancel_requested_at IS NOT NULL`;
    if ((yield [sql, [rowId]]).length > 0) return { outcome: "cancelled" };
    if (given.outcome === "cancelled") {
      const detail = "the handler stopped although nobody had asked it to";
      return { outcome: "retry", code: "cancelled_unasked", detail };
    }
    if (given.outcome !== "snooze" || snoozes < MAX_SNOOZES) return given;
    return { outcome: "fail", code: "snoozed_too_often", detail: `${snoozes} times; use retry, or longer delays` };
  }

  *record(job: DueJob, given: Outcome, checkpoint: string | undefined): Steps<void> {
    const { run, rowId, retryDelayMs } = job;
    const end = yield* this.overruled(job, given);
    const { outcome, result } = end;
    const waits = outcome === "snooze" || (outcome === "retry" && !run.last_attempt);
    const status = waits ? "pending" : outcome === "done" ? "completed" : outcome === "cancelled" ? outcome : "failed";
    const wanted = Number.isFinite(end.delay_ms) ? end.delay_ms : retryDelayMs;
    const delayMs = Math.min(Math.max(wanted ?? 1, 1), MAX_DELAY_MS);
    const [due, ...dueValues] = waits ? this.sql.time(delayMs) : ["available_at"];
    if (checkpoint !== undefined) {
      yield [`UPDATE ${this.jobs} SET checkpoint = ? ${this.byId}`, [Buffer.from(checkpoint), rowId]];
    }
    if (result !== undefined) {
      const into = `${this.sql.tables}outbox_job_results (delivery_id, result)`;
      yield [`INSERT INTO ${into} VALUES (${this.sql.cast("uuid")}, ?)`, [rowId, result]];
    }
    yield [
      `UPDATE ${this.jobs} SET attempts = attempts + ${outcome === "retry" || outcome === "fail" ? 1 : 0},
         snoozes = snoozes + ${outcome === "snooze" ? 1 : 0},
         available_at = ${due}, ${waits ? "dispatched_at = NULL" : `finished_at = ${this.sql.now}`}, failure_code = ?,
         failure_detail = ?, delivery_timeout_at = NULL, serial_slot = NULL, status = '${status}' ${this.byId}`,
      [...dueValues, ...failureOf(end), rowId],
    ];
  }

  /** Moves time on to when the next job is due, but by no more than `limitMs`. Returns by how much. */
  *advance(limitMs: number): Steps<number> {
    const { dialect, now } = this.sql;
    const [[waitMs] = []] = yield [
      `SELECT ${msUntilDue(this.sql)} AS wait FROM ${this.jobs} AS d
       WHERE ${this.waiting} AND d.available_at > ${now}`,
      [...this.queues],
    ];
    // A job that has become due since the last search must run before time moves past it.
    if (yield* this.next()) return 0;
    const ms = waitMs === null ? limitMs : Math.min(limitMs, Math.max(Math.ceil(Number(textOf(waitMs))), 1));
    const earlier = (column: string) => `${column} = ${{
      postgres: `${column} - ${ms} * interval '1 ms'`,
      mysql: `${column} - INTERVAL ${ms * 1000} MICROSECOND`,
      sqlite: `strftime('%Y-%m-%dT%H:%M:%f', ${column}, '-${(ms / 1000).toFixed(3)} seconds') || '000Z'`,
    }[dialect]}`;
    yield [`UPDATE ${this.jobs} SET ${earlier("available_at")} WHERE kind = 'job' AND status = 'pending'`];
    yield* this.updateExpiring(earlier("expires_at"), "IS NOT NULL");
    return ms;
  }
}

/** An expression for the time until the first of the jobs `d` is due, as text. */
export const msUntilDue = (sql: Statements) => sql.text(`min(${waitInMs(sql)})`);

/** An expression for the time until the row `d` is due. */
export function waitInMs(sql: Statements): string {
  return {
    postgres: "extract(epoch FROM d.available_at - clock_timestamp()) * 1000",
    mysql: "timestampdiff(MICROSECOND, utc_timestamp(6), d.available_at) / 1000",
    sqlite: "(julianday(d.available_at) - julianday('now')) * 86400000",
  }[sql.dialect];
}

/** The code and the detail, as docs/internals/handler-protocol.md says that they are stored. */
function failureOf({ outcome, code = "", detail = "" }: Outcome): [string, string] {
  if (outcome === "cancelled") return [outcome, ""];
  if (outcome === "retry" || outcome === "fail") code ||= "handler_error";
  const isWord = /^[\w-]{0,64}$/.test(code);
  const text = isWord ? detail : [code, detail].filter(Boolean).join(": ");
  const bytes = Buffer.from(text.replace(/\p{Cc}/gu, " ")).subarray(0, 200);
  const clipped = new TextDecoder().decode(bytes, { stream: true });
  return [isWord ? code.toLowerCase().replaceAll("-", "_") : "handler_error", clipped];
}
