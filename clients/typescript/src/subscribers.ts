/** Jobs that events start. The client declares them, and only `runJobs` creates their jobs without the program. */

import { newId } from "./event.js";
import { defineEvent, type EventType } from "./event_types.js";
import { waitInMs } from "./local_queue.js";
import { checkOptions } from "./options.js";
import { checkJobName, JOB_DEFAULTS, type JobDefaults, policyOf } from "./policy.js";
import { digestOf, type NewJob, optionsOf, type Statements, textOf } from "./statements.js";
import type { Steps } from "./steps.js";
import { type AnyEventType, type AnyJob, newJob, withDefaults } from "./writes.js";

const PLACEHOLDER = /\{(.*?)\}/g;

export interface SubscriberOptions<On = AnyEventType> extends JobDefaults {
  /** Types, patterns such as "order.*" or "*", or definitions of events, which decode the payload. */
  on: On | readonly On[];
  /** The subscriber gets the events of one aggregate in order, unless this is false. */
  ordered?: boolean;
  /** The job's former name. Without it, a new name is a new subscriber. */
  renamedFrom?: string;
  /** When the subscriber is first registered, it gets the retained events, before any new one. */
  fromBeginning?: boolean;
}

/** @internal */
export class Subscriber {
  /** As the frame `hello` has it. */
  readonly declaration;
  readonly types = new Map<string, EventType<never, unknown>>();
  private readonly job: NewJob;

  constructor(job: AnyJob, given: SubscriberOptions) {
    checkOptions(given, ["on", "ordered", "renamedFrom", "fromBeginning", ...JOB_DEFAULTS]);
    const { ordered = true, renamedFrom, fromBeginning } = given;
    const events = [given.on].flat();
    const on = events.map((each) => (typeof each === "string" ? each : each?.type));
    if (on.length === 0 || !on.every((each) => /^(\*|[^*]+(\.\*)?)$/.test(each ?? ""))) {
      throw new RangeError('`on` takes a type, a definition, a pattern such as "order.*" or "*", or a list of these.');
    }
    if (renamedFrom !== undefined) checkJobName(renamedFrom, "renamedFrom");
    const { onFailed, ...others } = withDefaults(job, given); // It may need the key that the subscription adds.
    this.job = newJob(job, "{}", others);
    if (onFailed != null) this.job.policy.on_failed = policyOf({ onFailed }).on_failed;
    if (onFailed === "halt" && !ordered && !this.job.serialKey) {
      throw new RangeError('onFailed: "halt" has no key to hold up. Remove `ordered: false`, or give a serialKey.');
    }
    const { queue, event: { type: name } } = this.job;
    const options = { ...optionsOf(this.job), headers: undefined };
    this.declaration = {
      job: name,
      on,
      queue,
      options,
      ordered: Boolean(ordered),
      renamed_from: renamedFrom,
      from_beginning: fromBeginning ? true : undefined,
    };
    for (const each of events) {
      if (typeof each === "string") continue;
      // A job that is enqueued directly has its own name as its event's type.
      if (events.length === 1) this.types.set(name, defineEvent(name, { codec: each.codec }));
      this.types.set(each.type, each);
    }
  }

  takes(type: string): boolean {
    return this.declaration.on.some((each) =>
      (each.endsWith("*") ? type.slice(0, -1).startsWith(each.slice(0, -1)) : each === type));
  }

  *addJob(sql: Statements, seq: string, due: number, parts: Record<string, string | undefined>): Steps<void> {
    const key = (template: string | null | undefined) => {
      if (!template || [...template.matchAll(PLACEHOLDER)].some(([, name = ""]) => parts[name] == null)) return null;
      return template.replace(PLACEHOLDER, (_, name: string) => parts[name] ?? "") || null;
    };
    const { job: name, ordered } = this.declaration;
    const [id, route, jobs] = [newId(), `subscriber.${digestOf(name)}`, `${sql.tables}outbox_deliveries`];
    const serialKey = key(this.job.serialKey ?? (ordered ? `${route}/{aggregate_type}/{aggregate_id}` : null));
    const policy = { ...this.job.policy, serial_limit: serialKey ? this.job.policy.serial_limit ?? 1 : null };
    if (!(policy.fairness_key = key(policy.fairness_key) ?? undefined)) delete policy.fairness_key;
    const uniqueKey = key(this.job.uniqueKey);
    const isDuplicate = uniqueKey !== null && (yield [`SELECT 1 AS one FROM ${jobs}
      WHERE job = ? AND unique_key = ? AND status IN ('pending', 'dispatched')`, [name, uniqueKey]]).length > 0;
    const [columns, expressions, values] =
      sql.jobColumns({ ...this.job, due, serialKey, policy, uniqueKey: isDuplicate ? null : uniqueKey }, route);
    yield [`INSERT INTO ${jobs} (id, event_seq, event_id, ${columns}) SELECT ${sql.cast("uuid")}, seq, id,
      ${expressions} FROM ${sql.tables}outbox_events WHERE seq = ${seq}`, [id, ...values]];
    if (!isDuplicate) return; // A duplicate needs a row too, or the next call would route its event again.
    yield [`UPDATE ${jobs} SET status = 'cancelled', failure_code = 'duplicate', finished_at = available_at
      WHERE id = ${sql.cast("uuid")}`, [id]];
  }
}

/** @internal Creates the jobs for the events whose `seq` is above `after`. Returns where the next call can go on. */
export function* routeEvents(sql: Statements, subscribers: Subscriber[], after: string): Steps<string> {
  if (subscribers.length === 0) return after;
  const rows = yield [
    `SELECT ${sql.text("seq")} AS place, ${sql.text(waitInMs(sql))} AS wait, ${sql.text("headers")} AS headers, type,
       aggregate_type, aggregate_id FROM ${sql.tables}outbox_events AS d
     WHERE routed_at IS NULL AND seq > ${after} AND NOT EXISTS (SELECT 1 FROM ${sql.tables}outbox_deliveries
       WHERE event_seq = d.seq AND job IN (${subscribers.map(() => "?").join(", ")})) ORDER BY seq`,
    subscribers.map(({ declaration }) => declaration.job),
  ];
  for (const row of rows) {
    const [seq = "", wait = "0", headers = "{}", type = "", aggregate_type, aggregate_id] =
      row.map((value) => (value === null ? undefined : textOf(value)));
    const parts: Record<string, string | undefined> = { type, aggregate_type, aggregate_id };
    for (const [name, value] of Object.entries(JSON.parse(headers) as object)) parts[`header:${name}`] = String(value);
    for (const each of subscribers) {
      if (each.takes(type)) yield* each.addJob(sql, seq, Math.max(Number(wait), 0), parts);
    }
    after = seq;
  }
  return after;
}
