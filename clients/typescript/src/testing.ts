/** For your tests, without the program: assertions about what a transaction writes, and ways to run handlers. */

import { deepStrictEqual } from "node:assert";
import { Client } from "./client.js";
import type { Transaction } from "./drivers.js";
import { Event } from "./event.js";
import { type Statements, textOf } from "./statements.js";
import type { Steps } from "./steps.js";

export { makeAttempt, makeMessage, runHandler } from "./made_up.js";
export type { AttemptOptions, MadeUpAttempt } from "./made_up.js";
export { runJobs } from "./run_jobs.js";
export type { JobRun, RunJobsOptions } from "./run_jobs.js";
export { checkHistories, failEachStep, runSaga } from "./sagas/testing.js";
export type { HistoryOptions, Mismatch, RunSagaOptions, SagaRun, StepFailure, Surroundings } from "./sagas/testing.js";
export { createTables } from "./schema.js";

/**
 * Asserts that `body` writes events of exactly these types, in this order, in the open transaction, and returns them.
 * A job counts as an event whose type is the job's name. The events are read from the database, so those that plain
 * SQL or a trigger has written are included.
 */
export async function assertEvents(
  tx: Transaction,
  types: string[],
  body: () => unknown,
  client: Client = new Client(),
): Promise<Event[]> {
  const before = await client.run(tx, lastSeq);
  await body();
  const events = await client.run(tx, (sql) => eventsAfter(sql, before));
  deepStrictEqual(events.map((event) => event.type), types);
  return events;
}

function* lastSeq(sql: Statements): Steps<number> {
  return Number((yield [`SELECT coalesce(max(seq), 0) FROM ${sql.tables}outbox_events`])[0]?.[0]);
}

function* eventsAfter(sql: Statements, seq: number): Steps<Event[]> {
  const own = sql.dialect === "postgres" ? "AND xid = pg_current_xact_id()" : "";
  const rows = yield [
    `SELECT id, type, payload, payload_bytes, headers, aggregate_type, aggregate_id, content_type
     FROM ${sql.tables}outbox_events WHERE seq > ? ${own} ORDER BY seq`,
    [seq],
  ];
  return rows.map(([id, type, text, binary, headers, aggregateType, aggregateId, contentType]) => {
    const aggregate = aggregateType ? { type: textOf(aggregateType), id: textOf(aggregateId) } : undefined;
    const parsed = JSON.parse(textOf(headers ?? "{}")) as Record<string, string>;
    const body = (text ?? binary ?? "") as string | Uint8Array;
    return new Event(textOf(id), textOf(type), body, parsed, aggregate, textOf(contentType));
  });
}
