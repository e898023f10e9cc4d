/** Replaces, reads, cancels and reschedules a job, as docs/reference/job-contracts.md defines. */

import { noTransaction } from "./database_errors.js";
import { PostriderError } from "./errors.js";
import { parse } from "./json.js";
import { digestOf, type Due, type NewJob, type Statements, textOf } from "./statements.js";
import { PROCEED, type Statement, type Steps } from "./steps.js";

const OPEN = "status IN ('pending', 'dispatched')";
const MAX_REPLACE_TRIES = 10;
const RESULT_CODES = ["result_too_large", "result_not_json", "result_not_stored"];

/** A job is open while it is "pending" or "dispatched", which means running. The other states are final. */
export type JobStatus = "pending" | "dispatched" | "completed" | "failed" | "discarded" | "cancelled";

export interface JobInfo<Result = unknown> {
  /** A retry of a dead letter gives the job a new id. */
  id: string;
  name: string;
  queue: string;
  status: JobStatus;
  /** The number of failed attempts. */
  attempts: number;
  priority: number;
  /** It is undefined if it is not JSON, or has been erased. */
  payload: unknown;
  /** What the handler has returned. If `resultDropped` is true, reading it throws {@link ResultNotStored}. */
  result: Result | undefined;
  resultDropped: boolean;
  /** Why the last attempt has failed, or why the job was cancelled or its result dropped. */
  errorCode: string | undefined;
  errorDetail: string | undefined;
  createdAt: Date;
  /** When the job is or was due. */
  runAt: Date;
  startedAt: Date | undefined;
  finishedAt: Date | undefined;
}

/** The job that `waitForJob` has waited for is a dead letter, or was cancelled, replaced or discarded. */
export class JobFailed extends PostriderError {
  constructor(readonly job: JobInfo) {
    super(`The job ${job.name} ${job.id} has the status ${job.status}, with the code ${job.errorCode}.`);
  }
}

/** The job has completed, but its result could not be stored. `job.errorCode` says why. */
export class ResultNotStored extends PostriderError {
  constructor(readonly job: JobInfo) {
    super(`The job ${job.name} ${job.id} has completed, but its result was not stored (${job.errorCode}).` +
      " The worker's log may say more.");
  }
}

/** The job has not finished in the time that `waitForJob` was given. It can still run. */
export class WaitTimeout extends PostriderError {}

/** The database does not have the job. It was never committed, or has been purged. */
export class JobNotFound extends PostriderError {}

export function jobIdOf(id: unknown): string {
  if (typeof id === "string" && /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(id)) return id.toLowerCase();
  throw new RangeError("A job's id must be a UUID, as `enqueue` returns it.");
}

function parsed(json: unknown): unknown {
  try {
    return json === null ? undefined : parse(textOf(json));
  } catch {
    return undefined;
  }
}

/** Drivers turn times into dates of different time zones, so they are read as text. */
function readTime(sql: Statements, column: string): string {
  if (sql.dialect === "sqlite") return column;
  return sql.text(sql.dialect === "postgres"
    ? `floor(extract(epoch FROM ${column}) * 1000)`
    : `timestampdiff(MICROSECOND, '1970-01-01', ${column}) DIV 1000`);
}

export function* getJob<Result>(sql: Statements, id: string): Steps<JobInfo<Result> | undefined> {
  const times = ["e.created_at", "d.available_at", "d.dispatched_at", "d.finished_at"]
    .map((column) => `${readTime(sql, column)} AS ${column.slice(2)}`);
  const [row] = yield [
    `SELECT ${sql.text("d.id")} AS id, d.job, d.queue, d.status, d.attempts, d.priority, d.failure_code,
       d.failure_detail, e.payload, r.result, ${times.join(", ")}
     FROM ${sql.tables}outbox_deliveries AS asked
       JOIN ${sql.tables}outbox_deliveries AS d ON d.event_seq = asked.event_seq AND d.route = asked.route
       JOIN ${sql.tables}outbox_events AS e ON e.seq = d.event_seq
       LEFT JOIN ${sql.tables}outbox_job_results AS r ON r.delivery_id = d.id
     WHERE asked.id = ${sql.cast("uuid")} AND asked.kind = 'job'
     ORDER BY d.generation DESC LIMIT 1`,
    [id],
  ];
  if (!row) return undefined;
  const [latest, name, queue, status, attempts, priority, code, detail] = row.slice(0, 8).map(textOf);
  const [payload, result] = row.slice(8, 10).map(parsed);
  const [createdAt, runAt, startedAt, finishedAt] = row.slice(10).map((time) =>
    (time === null ? undefined : new Date(sql.dialect === "sqlite" ? textOf(time) : Number(textOf(time)))));
  const resultDropped = status === "completed" && RESULT_CODES.includes(code ?? "");
  const job = {
    id: latest, name, queue, status, attempts: Number(attempts), priority: Number(priority), payload, result,
    errorCode: code || undefined, errorDetail: detail || undefined, createdAt, runAt, startedAt, finishedAt,
    resultDropped,
  } as JobInfo<Result>;
  // The field is not enumerable, so that the job can still be copied and logged.
  return !resultDropped ? job : Object.defineProperty(job, "result", { enumerable: false, get() {
    throw new ResultNotStored(job);
  } });
}

/** Ends a job that waits, and assigns `also` to one that runs too. MySQL assigns in order, so status is last. */
function ending(sql: Statements, code: string, also: string): string {
  return `SET finished_at = CASE status WHEN 'pending' THEN ${sql.now} END,
    failure_code = CASE status WHEN 'pending' THEN '${code}' ELSE failure_code END,
    failure_detail = CASE status WHEN 'pending' THEN '' ELSE failure_detail END, ${also},
    status = CASE status WHEN 'pending' THEN 'cancelled' ELSE status END`;
}

export function cancelJob(sql: Statements, id: string): Steps<boolean> {
  const set = ending(sql, "cancelled", `cancel_requested_at = coalesce(cancel_requested_at, ${sql.now})`);
  return sql.changeRow("outbox_deliveries", [`UPDATE ${sql.tables}outbox_deliveries ${set}`],
    [`id = ${sql.cast("uuid")} AND kind = 'job' AND ${OPEN}`, [id]]);
}

export function rescheduleJob(sql: Statements, id: string, due: Due): Steps<boolean> {
  if (due === undefined) throw new RangeError("Give `at` or delayMs.");
  const [time, ...values] = sql.time(due);
  return sql.changeRow("outbox_deliveries",
    [`UPDATE ${sql.tables}outbox_deliveries SET available_at = ${time}`, values],
    [`id = ${sql.cast("uuid")} AND kind = 'job' AND status = 'pending'`, [id]]);
}

/** For MySQL and SQLite. On PostgreSQL, a function does the same. */
export function* replaceJob(sql: Statements, given: NewJob): Steps<string> {
  const { event, uniqueKey } = given;
  const name = `${event.type} ${uniqueKey}`;
  const serialKey = given.serialKey ?? `replace:${digestOf(name)}`;
  const job = { ...given, serialKey, policy: { ...given.policy, serial_limit: given.policy.serial_limit ?? 1 } };
  const jobs = `${sql.tables}outbox_deliveries`;
  const isMysql = sql.dialect === "mysql";
  // SQLite waits for its write lock only in a transaction that has not read yet.
  yield isMysql ? sql.lock(name) : [`UPDATE ${jobs} SET unique_key = NULL WHERE 0`];
  for (let tries = 0; tries < MAX_REPLACE_TRIES; tries++) {
    // The subquery locks no gap, but it misses a job that is newer than the transaction's snapshot.
    const holder = !isMysql ? "job = ? AND unique_key = ?"
      : tries === 0 ? `id = (SELECT id FROM ${jobs} WHERE job = ? AND open_unique_key = ?)`
      : "job = ? AND open_unique_key = ?";
    const [row] =
      yield [`SELECT id, status FROM ${jobs} WHERE ${holder} AND ${OPEN} ${sql.forUpdate}`, [event.type, uniqueKey]];
    const [id, status] = row?.map(textOf) ?? [];
    if (status === "dispatched") {
      yield [
        `UPDATE ${isMysql ? "" : "OR"} IGNORE ${jobs} SET serial_key = ?, serial_limit = 1, serial_slot = 0
         WHERE id = ? AND status = 'dispatched' AND serial_key IS NULL`,
        [serialKey, id],
      ];
    }
    const set = ending(sql, "replaced", "unique_key = CASE status WHEN 'pending' THEN unique_key END");
    const release: Statement[] = id ? [[`UPDATE ${jobs} ${set} WHERE ${PROCEED} AND id = ? AND ${OPEN}`, [id]]] : [];
    const [eventInsert, jobInsert] = sql.jobInserts(job);
    const [counts = []] = yield {
      statements: [eventInsert, ...release, jobInsert],
      undo: [[`DELETE FROM ${sql.tables}outbox_events WHERE id = ?`, [event.id]]],
    };
    if (counts.at(-1) === 1) return event.id;
    if (counts[0] === 0) throw noTransaction();
  }
  throw new PostriderError("Other transactions keep taking the unique key. Roll back and repeat the transaction.");
}
