/** Replaces, reads, lists, cancels and reschedules jobs, as docs/internals/job-contracts.md defines. */

import { isDenied, noTransaction } from "./database_errors.js";
import { PostriderError, SchemaOutdated } from "./errors.js";
import { parse } from "./json.js";
import { checkOptions, integerIn } from "./options.js";
import { checkNames, digestOf, type Due, type NewJob, type Statements, textOf } from "./statements.js";
import { PROCEED, type Rows, type Statement, type Steps } from "./steps.js";

const OPEN = "status IN ('pending', 'dispatched')";
const MAX_UNIQUE_KEY_TRIES = 10;
const STATUSES = ["pending", "dispatched", "completed", "failed", "discarded", "cancelled"];
const RESULT_CODES = ["result_too_large", "result_not_json", "result_not_stored"];

/** A job is open while it is "pending" or "dispatched", which means running. The other states are final. */
export type JobStatus = "pending" | "dispatched" | "completed" | "failed" | "discarded" | "cancelled";

/** A failed attempt. `type`, `message` and `stack` are empty if they were not stored, and can quote the payload. */
export interface JobError {
  /** It counts from 1 again after an operator has retried the job. */
  attempt: number;
  failedAt: Date;
  code: string;
  detail: string;
  type: string;
  message: string;
  stack: string;
}

export interface JobInfo<Result = unknown> {
  /** The job keeps it when an operator retries it. */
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
  /** The progress that the handler has reported last. */
  percent: number | undefined;
  note: string | undefined;
  /** The latest failed attempts, oldest first. */
  errors: JobError[];
}

export interface JobFilter {
  queue?: string;
  /** Without it, the jobs that drive sagas are left out. */
  name?: string;
  status?: JobStatus;
  /** The unique key or the serial key. */
  key?: string;
  /** From 1 to 1000. The default is 100. */
  limit?: number;
  /** The `next` of the previous page. */
  after?: string;
}

export interface JobPage {
  jobs: JobInfo[];
  /** It is undefined on the last page. */
  next: string | undefined;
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

const dateOf = (sql: Statements, time: unknown) =>
  new Date(sql.dialect === "sqlite" ? textOf(time) : Number(textOf(time)));

/** An expression for the id that the job `d` got when it was enqueued, as text. */
export const firstId = (sql: Statements): string =>
  sql.text(`CASE d.generation WHEN 1 THEN d.id ELSE (SELECT g.id FROM ${sql.tables}outbox_deliveries AS g
    WHERE g.event_seq = d.event_seq AND g.route = d.route AND g.generation = 1) END`);

function selectJobs(sql: Statements): string {
  const jobs = `${sql.tables}outbox_deliveries`;
  const times = ["e.created_at", "d.available_at", "d.dispatched_at", "d.finished_at"]
    .map((column) => `${readTime(sql, column)} AS ${column.slice(2)}`);
  return `SELECT ${firstId(sql)} AS id, d.job, d.queue, d.status, d.attempts, d.priority, d.failure_code,
      d.failure_detail, e.payload, r.result, ${times.join(", ")}, d.percent, d.note, d.generation,
      ${sql.text("d.event_seq")} AS event_seq, d.route
    FROM ${jobs} AS d
      LEFT JOIN ${sql.tables}outbox_events AS e ON e.seq = d.event_seq
      LEFT JOIN ${sql.tables}outbox_job_results AS r ON r.delivery_id = d.id`;
}

export function* getJob<Result>(sql: Statements, id: string): Steps<JobInfo<Result> | undefined> {
  const rows = yield [
    `${selectJobs(sql)}
       JOIN ${sql.tables}outbox_deliveries AS asked ON asked.event_seq = d.event_seq AND asked.route = d.route
     WHERE asked.id = ${sql.cast("uuid")} AND asked.kind = 'job'
     ORDER BY d.generation DESC LIMIT 1`,
    [id],
  ];
  return (yield* jobsOf<Result>(sql, rows))[0];
}

export function* listJobs(sql: Statements, filter: JobFilter): Steps<JobPage> {
  checkOptions(filter, ["queue", "name", "status", "key", "limit", "after"]);
  const { queue, name, status, key, after } = filter;
  checkNames({ queue, name, key });
  if (status !== undefined && !STATUSES.includes(status)) {
    throw new RangeError(`status must be one of ${STATUSES.join(", ")}.`);
  }
  const limit = integerIn("limit", filter.limit ?? 100, 1, 1000);
  const [, seq, route] = /^(\d{1,18}):(.+)$/.exec(after ?? "") ?? [];
  if (after !== undefined && !seq) throw new RangeError("after must be the `next` of the previous page.");
  const conditions: Statement[] = [
    [`d.kind = 'job' AND d.current${sql.dialect === "postgres" ? "" : " = 1"}`],
    name ? ["d.job = ?", [name]] : ["substr(d.job, 1, 5) <> 'saga.'"],
  ];
  if (queue) conditions.push(["d.queue = ?", [queue]]);
  if (status) conditions.push([`d.status = '${status}'`]);
  if (key) conditions.push(["(d.unique_key = ? OR d.serial_key = ?)", [key, key]]);
  if (seq) conditions.push([`d.event_seq <= ${seq} AND (d.event_seq < ${seq} OR d.route < ?)`, [route]]);
  const rows = yield [
    `${selectJobs(sql)} WHERE ${conditions.map(([text]) => text).join(" AND ")}
     ORDER BY d.event_seq DESC, d.route DESC LIMIT ${limit + 1}`,
    conditions.flatMap(([, values = []]) => values),
  ];
  const next = rows.length > limit ? rows[limit - 1]?.slice(-2).map(textOf).join(":") : undefined;
  return { jobs: yield* jobsOf(sql, rows.slice(0, limit)), next };
}

function* jobsOf<Result>(sql: Statements, rows: Rows): Steps<JobInfo<Result>[]> {
  const haveFailed = rows.filter((row) => Number(row[4]) > 0 || Number(row[16]) > 1).map(([id]) => textOf(id));
  const errors = new Map(haveFailed.map((id): [string, JobError[]] => [id, []]));
  for (const [id, attempt, time, ...words] of yield* failuresOf(sql, haveFailed)) {
    const [code = "", detail = "", type = "", message = "", stack = ""] = words.map((each) => textOf(each ?? ""));
    errors.get(textOf(id))
      ?.push({ attempt: Number(attempt), failedAt: dateOf(sql, time), code, detail, type, message, stack });
  }
  // MySQL can run out of memory when it sorts long texts.
  for (const each of errors.values()) each.sort((a, b) => +a.failedAt - +b.failedAt || a.attempt - b.attempt);
  return rows.map((row) => jobOf(sql, row, errors.get(textOf(row[0])) ?? []));
}

/** Finds none without the table or the privilege. PostgreSQL is asked first, because an error ends its transaction. */
function* failuresOf(sql: Statements, ids: string[]): Steps<Rows> {
  const [jobs, failures, texts] =
    ["deliveries", "job_failures", "job_errors"].map((name) => `${sql.tables}outbox_${name}`);
  const readable = [failures, texts].map((table) => `has_table_privilege(to_regclass('${table}'), 'SELECT')`);
  if (ids.length === 0) return [];
  if (sql.dialect === "postgres" && (yield [`SELECT 1 AS one WHERE ${readable.join(" AND ")}`]).length === 0) return [];
  try {
    return yield [
      `SELECT ${sql.text("g.id")} AS id, f.attempt, ${readTime(sql, "f.failed_at")} AS failed_at, f.code, f.detail,
         x.type, x.message, x.stack
       FROM ${jobs} AS g
         JOIN ${jobs} AS d ON d.event_seq = g.event_seq AND d.route = g.route
         JOIN ${failures} AS f ON f.delivery_id = d.id
         LEFT JOIN ${texts} AS x ON x.delivery_id = f.delivery_id AND x.dispatch_id = f.dispatch_id
       WHERE g.id IN (${ids.map(() => sql.cast("uuid")).join(", ")})`,
      ids,
    ];
  } catch (error) {
    if (error instanceof SchemaOutdated || isDenied(error)) return [];
    throw error;
  }
}

function jobOf<Result>(sql: Statements, row: unknown[], errors: JobError[]): JobInfo<Result> {
  const [id, name, queue, status, attempts, priority, code, detail] = row.slice(0, 8).map(textOf);
  const [payload, result] = row.slice(8, 10).map(parsed);
  const [createdAt, runAt, startedAt, finishedAt] =
    row.slice(10, 14).map((time) => (time === null ? undefined : dateOf(sql, time)));
  const [percent, note] = row.slice(14, 16);
  const resultDropped = status === "completed" && RESULT_CODES.includes(code ?? "");
  const job = {
    id, name, queue, status, attempts: Number(attempts), priority: Number(priority), payload, result,
    errorCode: code || undefined, errorDetail: detail || undefined, createdAt, runAt, startedAt, finishedAt,
    resultDropped, percent: percent === null ? undefined : Number(percent), note: textOf(note ?? "") || undefined,
    errors,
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

/** A job that an operator has retried is in a later row, which has another id. */
function* changeJob(sql: Statements, id: string, [set, values]: Statement, state: string): Steps<boolean> {
  const jobs = `${sql.tables}outbox_deliveries`;
  const change = (row: string) => sql.changeRow("outbox_deliveries", [`UPDATE ${sql.jobById} ${set}`, values],
    [`id = ${sql.cast("uuid")} AND kind = 'job' AND ${state}`, [row]]);
  if (yield* change(id)) return true;
  const [later] = yield [
    `SELECT ${sql.text("d.id")} AS id FROM ${jobs} AS asked
       JOIN ${jobs} AS d ON d.event_seq = asked.event_seq AND d.route = asked.route AND d.generation > asked.generation
     WHERE asked.id = ${sql.cast("uuid")} ORDER BY d.generation DESC LIMIT 1`,
    [id],
  ];
  return later !== undefined && (yield* change(textOf(later[0])));
}

export function cancelJob(sql: Statements, id: string): Steps<boolean> {
  const set = ending(sql, "cancelled", `cancel_requested_at = coalesce(cancel_requested_at, ${sql.now})`);
  return changeJob(sql, id, [set], OPEN);
}

export function rescheduleJob(sql: Statements, id: string, due: Due): Steps<boolean> {
  if (due === undefined) throw new RangeError("Give `at` or delayMs.");
  const [time, ...values] = sql.time(due);
  return changeJob(sql, id, [`SET available_at = ${time}`, values], "status = 'pending'");
}

/**
 * Takes the unique key from a job that has begun, and with `replace` from any job. Otherwise it returns the id of
 * that job. This is for MySQL and SQLite, and a function does the same on PostgreSQL.
 */
export function* writeUniqueJob(sql: Statements, given: NewJob): Steps<string> {
  const { event, uniqueKey } = given;
  const name = `${event.type} ${uniqueKey}`;
  const serialKey = given.serialKey ?? `replace:${digestOf(name)}`;
  const policy = given.serialKey === null ? { ...given.policy, serial_limit: 1, on_failed: "skip" } : given.policy;
  const jobs = `${sql.tables}outbox_deliveries`;
  const isMysql = sql.dialect === "mysql";
  // SQLite waits for its write lock only in a transaction that has not read yet.
  yield isMysql ? sql.lock(name) : [`UPDATE ${jobs} SET unique_key = NULL WHERE 0`];
  for (let tries = 0; tries < MAX_UNIQUE_KEY_TRIES; tries++) {
    // The subquery locks no gap, but it misses a job that is newer than the transaction's snapshot.
    const holder = !isMysql ? "job = ? AND unique_key = ?"
      : tries === 0 ? `id = (SELECT id FROM ${jobs} WHERE job = ? AND open_unique_key = ?)`
      : "job = ? AND open_unique_key = ?";
    const [row] = yield [
      `SELECT id, CASE WHEN dispatch_id IS NULL AND generation = 1 THEN 'new' ELSE status END AS state FROM ${jobs}
       WHERE ${holder} AND ${OPEN} ${sql.forUpdate}`,
      [event.type, uniqueKey],
    ];
    const [id = "", state] = row?.map(textOf) ?? [];
    if (state === "new" && !given.replace) return id;
    const job = given.replace || id ? { ...given, serialKey, policy } : given;
    if (id && (state === "dispatched" || !given.replace)) {
      yield [
        `UPDATE ${isMysql ? "" : "OR"} IGNORE ${jobs} SET serial_key = ?, serial_limit = 1,
           serial_slot = CASE status WHEN 'dispatched' THEN 0 END
         WHERE id = ? AND serial_key IS NULL`,
        [serialKey, id],
      ];
    }
    const set = given.replace ? ending(sql, "replaced", "unique_key = CASE status WHEN 'pending' THEN unique_key END")
      : "SET unique_key = NULL";
    const release: Statement[] =
      id ? [[`UPDATE ${sql.jobById} ${set} WHERE ${PROCEED} AND id = ? AND ${OPEN}`, [id]]] : [];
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
