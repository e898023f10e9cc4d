/** Schedules that enqueue a job: their checks, and the statements of docs/internals/job-contracts.md. */

import { checkCron, checkTimeZone } from "./cron.js";
import { checkOptions } from "./options.js";
import { checkJobName, JOB_DEFAULTS, type JobDefaults } from "./policy.js";
import { oneStatement, optionsOf, returningOne, type Statements } from "./statements.js";
import type { Statement, Steps } from "./steps.js";
import { type AnyJob, jobPayloadOf, newJob, withDefaults } from "./writes.js";

const MAX_JSON_BYTES = 64 * 1024;

export interface ScheduleOptions extends JobDefaults {
  /** Five fields, such as "0 3 * * *", or a name such as "@daily". */
  cron: string;
  /** A name such as "Europe/Berlin", by default "UTC". */
  timeZone?: string;
  headers?: Record<string, string>;
}

/** As the frame `hello` has it. */
export interface Schedule {
  name: string;
  cron: string;
  time_zone: string;
  job: string;
  queue: string;
  payload: string;
  options: object;
}

export function newSchedule(name: string, job: AnyJob, payload: unknown, given: ScheduleOptions): Schedule {
  checkOptions(given, ["cron", "timeZone", "headers", ...JOB_DEFAULTS]);
  const { cron, timeZone = "UTC", ...jobOptions } = given;
  checkJobName(name, "A schedule's name");
  checkCron(cron);
  checkTimeZone(timeZone);
  const made = newJob(job, jobPayloadOf(job, payload), withDefaults(job, jobOptions));
  const { event, queue } = made;
  const options = optionsOf(made);
  if ([event.text, JSON.stringify(options)].some((json) => Buffer.byteLength(json) > MAX_JSON_BYTES)) {
    throw new RangeError("The payload and the options of a schedule can have at most 64 KiB each.");
  }
  return { name, cron, time_zone: timeZone, job: event.type, queue, payload: event.text, options };
}

export function* setSchedule(sql: Statements, schedule: Schedule): Steps<void> {
  const row = { ...schedule, options: JSON.stringify(schedule.options) };
  const columns = Object.keys(row);
  const table = `${sql.tables}outbox_job_schedules`;
  const isMysql = sql.dialect === "mysql";
  const given = (column: string) => (isMysql ? `VALUES(${column})` : `excluded.${column}`);
  const stored = isMysql ? "" : "s.";
  const upsert: Statement = [
    `INSERT INTO ${table} ${isMysql ? "" : "AS s"} (${columns.join(", ")}, decided_until, next_at)
     SELECT ${columns.map(() => "?").join(", ")}, ${sql.now}, ${sql.now} ${sql.noTable} WHERE ${sql.mayAddWork}
     ${isMysql ? "ON DUPLICATE KEY UPDATE" : "ON CONFLICT (name) DO UPDATE SET"}
       decided_until = CASE WHEN ${stored}cron = ${given("cron")} AND ${stored}time_zone = ${given("time_zone")}
         THEN ${stored}decided_until ELSE ${given("decided_until")} END,
       ${[...columns.slice(1), "next_at"].map((column) => `${column} = ${given(column)}`).join(", ")},
       declared_until = NULL, problem = NULL`,
    Object.values(row),
  ];
  yield sql.dialect === "postgres"
    ? oneStatement(undefined, returningOne(upsert), "count(*)")
    : { statements: [upsert] };
}

export function deleteSchedule(sql: Statements, name: string): Steps<boolean> {
  checkJobName(name, "A schedule's name");
  return sql.changeRow("outbox_job_schedules", [`DELETE FROM ${sql.tables}outbox_job_schedules`], ["name = ?", [name]]);
}
