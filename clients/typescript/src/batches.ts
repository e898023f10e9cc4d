/** Writes many events or jobs with few statements. The rows travel as JSON, in one parameter of a statement. */

import { noTransaction } from "./database_errors.js";
import type { Event } from "./event.js";
import { writeUniqueJob } from "./job_operations.js";
import {
  digestOf, type Due, functionOptions, headersColumn, type NewJob, oneStatement, type Statements, textOf,
} from "./statements.js";
import { PROCEED, type Statement, type Steps } from "./steps.js";

const MAX_ROWS = 100_000;
const MAX_BYTES = 64 << 20;
const MYSQL_STATEMENT_CHARACTERS = 1 << 20;

/** What differs between the rows of a batch. */
type Row = { id: string; payload?: string; aggregate_type?: string; aggregate_id?: string };

const TEXT = "LONGTEXT CHARACTER SET utf8mb4";
const MYSQL_TYPES =
  { id: "CHAR(36) CHARACTER SET ascii COLLATE ascii_bin", payload: TEXT, aggregate_type: TEXT, aggregate_id: TEXT };

/** Makes the events of a batch, and stops as soon as they are too many or too large. */
export function batchOf(payloads: readonly unknown[], make: (payload: never, index: number) => Event): Event[] {
  if (!Array.isArray(payloads)) throw new TypeError("payloads must be an array.");
  let bytes = 0;
  return Array.from(payloads, (payload, index) => {
    const event = make(payload as never, index);
    if (payloads.length <= MAX_ROWS && (bytes += Buffer.byteLength(event.text)) <= MAX_BYTES) return event;
    throw new RangeError("One call can write up to 100,000 payloads with 64 MiB in total. Split the batch.");
  });
}

/** All events have the type and the headers of `first`. */
export function* emitMany(sql: Statements, first: Event, events: Event[], due: Due): Steps<string[]> {
  if (events.length === 0) return [];
  if (sql.dialect === "postgres") {
    const time = typeof due === "number" ? { delay_ms: Math.round(due) } : { available_at: due };
    const shared = { type: wellFormed(first.type), headers: headersColumn(first) && first.headers, ...time };
    const call = `SELECT ${sql.tables}postrider_emit_events(${sql.cast("jsonb")}) WHERE ${sql.mayAddWork}`;
    const rows = events.map((event) => ({ ...shared, ...rowOf(event) }));
    yield oneStatement(undefined, [call, [JSON.stringify(rows)]], "count(*)");
  } else {
    if (sql.dialect === "mysql") yield* lockAggregates(sql, events);
    yield* writeAll(sql, eventInserts(sql, first, events, "available_at", due));
  }
  return events.map((event) => event.id);
}

/** `job` has the options, the name and the headers of all jobs. It has no unique key. */
export function* enqueueMany(sql: Statements, job: NewJob, events: Event[]): Steps<string[]> {
  if (events.length === 0) return [];
  if (sql.dialect === "postgres") {
    yield oneStatement(undefined, sql.enqueueJobs(job, events), "count(*)");
  } else {
    const [columns, expressions, values] = sql.jobColumns(job);
    // A subquery finds each event by its unique key. A join might scan the table, which locks it on MySQL.
    const insert = `INSERT INTO ${sql.tables}outbox_deliveries (id, event_id, event_seq, ${columns})
      SELECT r.id, r.id, (SELECT seq FROM ${sql.tables}outbox_events AS e WHERE e.id = r.id), ${expressions}
      FROM ${table(sql, ["id"])} WHERE ${PROCEED} ORDER BY n`;
    const parts = partsOf(sql, events.map(({ id }) => ({ id })));
    yield* writeAll(sql, [
      ...eventInserts(sql, job.event, events, "routed_at", 0),
      ...parts.map((part): Insert => ({ into: "outbox_deliveries", statement: [insert, values], part })),
    ]);
  }
  return events.map((event) => event.id);
}

/** Writes jobs that have options of their own. The id of a job that is skipped is that of the job with its key. */
export function* enqueueEach(sql: Statements, jobs: NewJob[]): Steps<string[]> {
  if (jobs.length === 0) return [];
  if (sql.dialect === "postgres") {
    const rows = jobs.map((job) => ({ id: job.event.id, payload: job.event.text, ...functionOptions(job) }));
    const call = `SELECT (${sql.tables}postrider_enqueue_jobs(${sql.cast("jsonb")}, '{}')).id WHERE ${sql.mayAddWork}`;
    const [[ids] = []] =
      yield oneStatement(undefined, [call, [JSON.stringify(rows)]], "string_agg(CAST(id AS text), ',')");
    return textOf(ids).split(",");
  }
  const ids: string[][] = [];
  try {
    for (const [job, events] of runsOf(jobs)) {
      ids.push(job.uniqueKey === null ? yield* enqueueMany(sql, job, events) : [yield* writeUniqueJob(sql, job)]);
    }
    return ids.flat();
  } catch (error) {
    yield* tryToRemove(sql, jobs.slice(0, ids.flat().length).map(({ event }) => ({ id: event.id })));
    throw error;
  }
}

/** Groups the neighbours that have the same options and no unique key. */
function runsOf(jobs: NewJob[]): [NewJob, Event[]][] {
  const runs: [NewJob, Event[]][] = [];
  let previous = "";
  for (const job of jobs) {
    const options = JSON.stringify(functionOptions(job));
    if (options !== previous || job.uniqueKey !== null) runs.push([job, []]);
    runs.at(-1)?.[1].push(job.event);
    previous = options;
  }
  return runs;
}

function* tryToRemove(sql: Statements, rows: Row[]): Steps<void> {
  try {
    for (const part of rows.length > 0 ? partsOf(sql, rows) : []) {
      for (const from of ["outbox_deliveries", "outbox_events"]) yield removal(sql, from, part);
    }
  } catch {
    // The caller reports why the write has stopped.
  }
}

function removal(sql: Statements, from: string, part: Row[]): Statement {
  const ids = table(sql, ["id"]);
  return [
    sql.dialect === "mysql"
      ? `DELETE gone FROM ${ids} STRAIGHT_JOIN ${sql.tables}${from} AS gone ON gone.id = r.id`
      : `DELETE FROM ${sql.tables}${from} WHERE id IN (SELECT id FROM ${ids})`,
    [JSON.stringify(part, ["id"])],
  ];
}

/** One statement of a batch on MySQL or SQLite. `part` becomes its last value. */
interface Insert {
  into: string;
  statement: Statement;
  part: Row[];
}

function eventInserts(sql: Statements, first: Event, events: Event[], timeColumn: string, due: Due): Insert[] {
  const [time, ...timeValues] = sql.time(due);
  const columns = Object.keys(MYSQL_TYPES) as (keyof Row)[];
  const statement: Statement = [
    `INSERT INTO ${sql.tables}outbox_events (${columns.join(", ")}, type, headers, ${timeColumn})
     SELECT ${columns.join(", ")}, ?, ?, ${time} FROM ${table(sql, columns)} WHERE ${PROCEED} ORDER BY n`,
    [first.type, headersColumn(first), ...timeValues],
  ];
  return partsOf(sql, events.map(rowOf)).map((part) => ({ into: "outbox_events", statement, part }));
}

function* writeAll(sql: Statements, inserts: Insert[]): Steps<void> {
  const [counts = []] = yield {
    statements: inserts.map(({ statement: [text, values = []], part }) => [text, [...values, JSON.stringify(part)]]),
    undo: inserts.map(({ into, part }) => removal(sql, into, part)),
  };
  if (counts.includes(0)) throw noTransaction();
}

/** The order of the hashes keeps two batches from deadlocking. */
function* lockAggregates(sql: Statements, events: Event[]): Steps<void> {
  const names = new Set(events.flatMap(({ aggregate }) => (aggregate ? [`${aggregate.type}/${aggregate.id}`] : [])));
  if (names.size === 0) return;
  yield [
    `INSERT INTO ${sql.tables}outbox_aggregates (aggregate_hash)
     SELECT unhex(digest) FROM JSON_TABLE(CONVERT(? USING utf8mb4), '$[*]' COLUMNS (digest CHAR(32) PATH '$')) AS r
     ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash`,
    [JSON.stringify([...names].map(digestOf).sort())],
  ];
}

/** Replaces half of a surrogate pair as a driver would. Databases refuse it in JSON. */
const wellFormed = (text: string) => Buffer.from(text).toString();

const rowOf = ({ id, text, aggregate }: Event): Row => ({
  id,
  payload: text,
  ...(aggregate && { aggregate_type: wellFormed(aggregate.type), aggregate_id: wellFormed(aggregate.id) }),
});

/** The table `r`, with the rows of the next parameter. Its column `n` has their order. */
function table(sql: Statements, columns: (keyof Row)[]): string {
  if (sql.dialect === "sqlite") {
    const fields = columns.map((name) => `json_extract(value, '$.${name}') AS ${name}`);
    return `(SELECT key AS n, ${fields.join(", ")} FROM json_each(?)) AS r`;
  }
  const fields = columns.map((name) => `${name} ${MYSQL_TYPES[name]} PATH '$.${name}' ERROR ON ERROR`);
  return `JSON_TABLE(CONVERT(? USING utf8mb4), '$[*]' COLUMNS (n FOR ORDINALITY, ${fields.join(", ")})) AS r`;
}

/** MySQL closes the connection if a statement exceeds max_allowed_packet. */
function partsOf(sql: Statements, rows: Row[]): Row[][] {
  if (sql.dialect !== "mysql") return [rows];
  const parts: Row[][] = [];
  let size = Infinity;
  for (const row of rows) {
    const length = Object.values(row).reduce((sum, value) => sum + value.length + 20, 0);
    if ((size += length) > MYSQL_STATEMENT_CHARACTERS) {
      parts.push([]);
      size = length;
    }
    parts.at(-1)?.push(row);
  }
  return parts;
}
