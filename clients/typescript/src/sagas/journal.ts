/** The statements of docs/internals/saga-journal.md. Like those of `Statements`, they do no input or output. */

import { isDeepStrictEqual } from "node:util";
import { KeyReused } from "../errors.js";
import { addCause, currentCause, Event, newId } from "../event.js";
import { type NewJob, type Statements, textOf } from "../statements.js";
import type { Statement, Steps } from "../steps.js";
import { type JobOptions, newJob } from "../writes.js";
import { parseStored } from "../json.js";
import {
  cleanCode, derive, type Entry, infoOf, type Instance, isFinished, type Line, MAX_VALUE_BYTES, type Progress,
  type SagaInfo, type SagaState, type SendOutcome,
} from "./values.js";

export const STEP = "local/step/";
export const INPUT = "local/input/";
export const REFUSAL = "local/refusal/";
export const FAILURE = "local/failure/";
export const CHILDREN = "local/children/";
export const SIGNAL = "local/signal/";
const ERROR = "local/error/";
export const RESULT = "local/result";
export const CANCEL = "local/cancel";
export const UNDO = "local/undo";
const REPLY = "local/reply/";
export const STORE_MARKER = "@patch/postrider-0.4.0";
export const PLAIN_STORE_MARKER = "@patch/postrider-0.5.0";
export const RERUN_MARKER = "@patch/postrider-0.7.0";

const INITIAL_PROGRESS = {
  steps: [], timers: [], last_generation: 0, history_size: 0, turned_back: false, cancelled: false, overdue: false,
  parked: "", held: [], locks: [], parent_undoes: false, queue: "default", entries: 0,
};
const JOB_POLICY: JobOptions =
  { retryDelaysMs: Array.from({ length: 64 }, (_, at) => (at < 16 ? 1000 : 30_000)), maxDeaths: 64, onFailed: "skip" };
const BARRIER_COLUMNS = "saga_id, step, state, round_no, code, reply, created_at";
export const DEADLINE_TIMER = -1;
const RECENT_EVENTS = 100_000;
const IDS_PER_QUERY = 512;

/** A row of the journal. */
export type Row = [step: string, state: string, code: string, reply: string];

export interface Reply {
  isOk: boolean;
  code: string;
  payload: string;
}

export interface Child {
  id: string;
  state: string;
  failureCode: string;
  progress: Progress;
}

export interface StoredSteps {
  /** In the order of the steps. */
  entries: Entry[];
  /** Their inputs, refusals and failures, by the names of those rows. */
  values: Map<string, string>;
  /** The identity in their keys, if any. */
  store?: string;
  hasPlainSteps?: boolean;
}

/** What a turn stores beside the instance. */
export interface Change {
  rows?: readonly Row[];
  history?: readonly Line[];
  /** Sets `next_timer_at` to that many milliseconds from now. Without it, that column is cleared. */
  timer?: number | "keep";
}

export class Journal {
  private readonly instances: string;
  private readonly barrier: string;

  constructor(readonly sql: Statements, private readonly addTrace: (event: Event) => void) {
    this.instances = `${sql.tables}saga_instances`;
    this.barrier = `${sql.tables}saga_barrier`;
  }

  // What senders write.

  *start(
    name: string, key: string, input: string, queue: string, version: number, parentId: string | null = null,
  ): Steps<string> {
    const [id, { now }] = [derive("saga", name, key), this.sql];
    const columns = `id, saga, version, fingerprint, saga_key, parent_id, state, saga_data, progress, failure_code,
      stuck_reason, row_version, started_at, updated_at, next_timer_at`;
    const values: Statement = [`?, ?, ${version}, 'code', ?, ?, 'running', ?, ?, '', '', 1, ${now}, ${now}, ${now}`,
      [id, name, key, parentId, input, JSON.stringify({ ...INITIAL_PROGRESS, queue, cause: currentCause() })]];
    const turn = this.turn(name, id, queue);
    const isNew = yield* this.sql.insertWithJob("saga_instances", columns, values, ["id = ?", [id]], turn);
    if (isNew || parentId !== null) return id;
    const query = `SELECT saga_data, progress FROM ${this.sql.tables}saga_instances WHERE id = ?`;
    const [earlier, progress] = (yield* this.sql.selectLatest(query, [id])).map((each) => parseStored(textOf(each)));
    if (isDeepStrictEqual(earlier, parseStored(input)) || (progress as Progress).erased) return id;
    throw new KeyReused("A saga with this name and key was started with other input. Use a new key.");
  }

  /** `queue` applies if the saga has not started, or if this transaction cannot see it yet. */
  *send(name: string, id: string, row: Row, queue: string): Steps<SendOutcome> {
    const [found] = yield [`SELECT state, progress FROM ${this.instances} WHERE id = ?`, [id]];
    const progress = found && progressOf(found[1]);
    if (found && isFinished(textOf(found[0]))) return "finished";
    if (row[0] === CANCEL && progress?.pivot) return "past_pivot";
    if (!(yield* this.deliver(name, id, row, progress?.queue ?? queue))) return "duplicate";
    return found ? "sent" : "not_started";
  }

  deliver(name: string, id: string, row: Row, queue: string): Steps<boolean> {
    return this.sql.insertWithJob("saga_barrier", BARRIER_COLUMNS, [`?, ?, ?, 0, ?, ?, ${this.sql.now}`, [id, ...row]],
      ["saga_id = ? AND step = ?", [id, row[0]]], this.turn(name, id, queue));
  }

  *storeReply(name: string, id: string, commandId: string, { isOk, code, payload }: Reply): Steps<void> {
    const [found] = yield [
      `SELECT progress FROM ${this.instances}
       WHERE id = ? AND saga = ? AND fingerprint = 'code' AND finished_at IS NULL`,
      [id, name],
    ];
    if (!found) return;
    const row: Row = [REPLY + commandId, isOk ? "done" : "refused", code, payload];
    yield* this.deliver(name, id, row, progressOf(found[0]).queue);
  }

  *enqueueTurn(name: string, id: string, queue: string): Steps<void> {
    yield* this.sql.enqueue(this.turn(name, id, queue));
  }

  *enqueueTimer({ saga, id, rowVersion, progress }: Instance, delayMs: number, timer = rowVersion): Steps<void> {
    yield* this.sql.enqueue(this.job(saga, { id, timer }, { queue: progress.queue, delayMs }));
  }

  *emit(type: string, body: string, headers: Record<string, string>): Steps<void> {
    const event = new Event(newId(), type, body, { ...headers });
    this.addTrace(event);
    yield* this.sql.emit(event);
  }

  private turn(name: string, id: string, queue: string): NewJob {
    return this.job(name, { id }, { queue, serialKey: id });
  }

  private job(name: string, payload: object, options: JobOptions): NewJob {
    const job = newJob(`saga.${name}`, JSON.stringify(payload), { ...options, ...JOB_POLICY });
    this.addTrace(job.event);
    addCause(job.event);
    return job;
  }

  // Waking a saga.

  *fireTimer(id: string, timer: number): Steps<void> {
    const found = yield* this.lockProgress(id);
    if (!found) return;
    const [name, { wait, stuck, queue }] = found;
    const { now } = this.sql;
    // The program runs this job itself, but a test has no program.
    if (timer === DEADLINE_TIMER) yield* this.send(name, id, [CANCEL, "done", "deadline", "null"], queue);
    if (wait?.timer === timer) {
      yield [`UPDATE ${this.instances} SET next_timer_at = ${now} WHERE id = ? AND next_timer_at > ${now}`, [id]];
    } else if (stuck?.timer !== timer) {
      return;
    }
    yield* this.enqueueTurn(name, id, queue);
  }

  *wakeParent({ id, state, parentId }: Instance): Steps<void> {
    const found = parentId && (yield* this.lockProgress(parentId));
    if (!found) return;
    const [name, { wait, queue }] = found;
    if (wait && (wait.child === id || (state !== "completed" && !wait.undo))) {
      yield* this.enqueueTurn(name, parentId, queue);
    }
  }

  /** It updates the row, because a mere lock would let a turn at REPEATABLE READ keep an older snapshot. */
  private *lockProgress(id: string): Steps<[name: string, progress: Progress] | undefined> {
    yield [`UPDATE ${this.instances} SET updated_at = ${this.sql.now} WHERE id = ?`, [id]];
    const [row] = yield [`SELECT saga, progress FROM ${this.instances} WHERE id = ? ${this.sql.forUpdate}`, [id]];
    return row && [textOf(row[0]), progressOf(row[1])];
  }

  // What a turn reads.

  *instance(id: string): Steps<Instance | undefined> {
    return (yield* this.select("id = ?", [id], "saga_data"))[0];
  }

  *instanceForTurn(id: string): Steps<Instance | undefined> {
    return (yield* this.select("id = ?", [id], `saga_data, (SELECT substr(name, 1, 36)
      FROM ${this.sql.tables}postrider_schema WHERE number = 0 AND substr(name, 38) = 'keys') AS store,
      (SELECT plain_steps FROM ${this.sql.tables}postrider_schema WHERE number = 0) AS plain`))[0];
  }

  *select(where: string, values: string[], lastColumns = "'null' AS saga_data"): Steps<Instance[]> {
    const rows = yield [
      `SELECT id, saga, saga_key, parent_id, state, failure_code, stuck_reason, version, row_version, progress,
         ${lastColumns} FROM ${this.instances} WHERE ${where}`,
      values,
    ];
    return rows.map((row) => {
      const [id = "", saga = "", key = "", parentId, state, failureCode = "", stuckReason = "", version, rowVersion,
        progress, input = "null", store = "", plain] = row.map((value) => (value === null ? undefined : textOf(value)));
      return { id, saga, key, parentId, state: state as SagaState, failureCode, stuckReason, version: Number(version),
        rowVersion: Number(rowVersion), progress: progressOf(progress), input, store, hasPlainSteps: plain === "1" };
    });
  }

  *steps(id: string): Steps<StoredSteps> {
    const rows = yield [
      `SELECT step, code, reply FROM ${this.barrier}
       WHERE saga_id = ? AND (step LIKE '${STEP}%' OR step LIKE '${INPUT}%' OR step LIKE '${REFUSAL}%'
         OR step LIKE '${FAILURE}%')`,
      [id],
    ];
    const stored: StoredSteps = { entries: [], values: new Map() };
    for (const [step = "", code = "", reply = ""] of rows.map((row) => row.map(textOf))) {
      if (step === STEP + STORE_MARKER || step === STEP + PLAIN_STORE_MARKER) {
        stored.store = entryOf(STORE_MARKER, code, reply).code;
        stored.hasPlainSteps = step === STEP + PLAIN_STORE_MARKER;
      } else if (step.startsWith(STEP)) stored.entries.push(entryOf(step.slice(STEP.length), code, reply));
      else stored.values.set(step, reply);
    }
    stored.entries.sort((left, right) => left.n - right.n);
    return stored;
  }

  *entry(id: string, name: string): Steps<Entry | undefined> {
    const row = yield* this.row(id, STEP + name);
    return row && entryOf(name, row[2], row[3]);
  }

  *row(id: string, step: string): Steps<Row | undefined> {
    const [row] = yield [`SELECT state, code, reply FROM ${this.barrier} WHERE saga_id = ? AND step = ?`, [id, step]];
    return row && [step, textOf(row[0]), textOf(row[1]), textOf(row[2])];
  }

  /** Locks the instance. Returns its `row_version`, or NaN if it is gone, and whether it was asked to turn back. */
  *fence(id: string): Steps<[rowVersion: number, isCancelled: boolean]> {
    const { dialect, forUpdate } = this.sql;
    // An ORM begins without SQLite's write lock, and a reader cannot wait for that.
    if (dialect === "sqlite") yield [`UPDATE ${this.instances} SET row_version = row_version WHERE id = ?`, [id]];
    const [row] = yield [
      `SELECT row_version, CASE WHEN ${this.isCancelled} THEN 1 ELSE 0 END AS is_cancelled FROM ${this.instances} AS i
       WHERE id = ? ${forUpdate}`,
      [id],
    ];
    return [Number(row?.[0]), Number(row?.[1]) === 1];
  }

  /** As it depends on the instance `i`, MySQL takes its snapshot only when that is locked. */
  private get isCancelled(): string {
    return `EXISTS (SELECT 1 FROM ${this.barrier} WHERE saga_id = i.id AND step IN ('${CANCEL}', '${UNDO}'))`;
  }

  *isDue(id: string): Steps<boolean> {
    const sql = `SELECT 1 AS one FROM ${this.instances} WHERE id = ? AND next_timer_at <= ${this.sql.now}`;
    return (yield [sql, [id]]).length > 0;
  }

  /** Returns the oldest signal that was sent in time, and marks it as taken. */
  *takeSignal(id: string, names: readonly string[], hasTimer: boolean): Steps<[string, string] | undefined> {
    const inTime = hasTimer ? `AND created_at <= (SELECT next_timer_at FROM ${this.instances} WHERE id = ?)` : "";
    const [list, values] = listOf(names);
    const [row] = yield [
      `SELECT step, code, reply FROM ${this.barrier} WHERE saga_id = ? AND step LIKE '${SIGNAL}%' AND state = 'open'
         AND code IN (${list}) ${inTime} ORDER BY created_at, step LIMIT 1`,
      [id, ...values, ...(hasTimer ? [id] : [])],
    ];
    if (!row) return undefined;
    yield [`UPDATE ${this.barrier} SET state = 'done' WHERE saga_id = ? AND step = ?`, [id, textOf(row[0])]];
    return [textOf(row[1]), textOf(row[2])];
  }

  *reply(id: string, commandId: string): Steps<Reply | undefined> {
    const row = yield* this.row(id, REPLY + commandId);
    return row && { isOk: row[1] === "done", code: row[2], payload: row[3] };
  }

  /** Finds a reply that still waits for the relay. */
  *replyInOutbox(type: string, commandId: string): Steps<Reply | undefined> {
    const events = `${this.sql.tables}outbox_events`;
    const rows = yield [
      `SELECT ${this.sql.text("headers")} AS all_headers, payload, payload_bytes FROM ${events}
       WHERE seq > (SELECT max(seq) FROM ${events}) - ${RECENT_EVENTS} AND type = ? AND headers LIKE ?
       ORDER BY seq LIMIT 10`,
      [type, `%${commandId}%`],
    ];
    return rows
      .map(([headers, text, binary]) => new Event(
        "", type, (text ?? binary ?? "") as string | Uint8Array, JSON.parse(textOf(headers)) as Record<string, string>))
      .filter(({ headers }) => headers["saga-command-id"] === commandId && !("saga-replay" in headers))
      .map(replyOf).find(Boolean);
  }

  /** Returns those that exist, in the order of `ids`. */
  *children(ids: readonly string[]): Steps<Child[]> {
    const found = new Map<string, Child>();
    for (const [list, values] of listsOf(ids)) {
      const sql = `SELECT id, state, failure_code, progress FROM ${this.instances} WHERE id IN (${list})`;
      for (const row of yield [sql, values]) {
        const [id = "", state = "", failureCode = "", progress] = row.map(textOf);
        found.set(id, { id, state, failureCode, progress: progressOf(progress) });
      }
    }
    return ids.flatMap((id) => found.get(id) ?? []);
  }

  /** Returns a JSON array, unless that would be too large. It reads no results before it knows their size. */
  *results(ids: readonly string[], maxBytes: number): Steps<string | undefined> {
    const found = new Map<string, string>();
    const length = this.sql.dialect === "sqlite" ? "length(CAST(reply AS BLOB))" : "octet_length(reply)";
    for (const [list, values] of listsOf(ids)) {
      const source = `FROM ${this.barrier} WHERE saga_id IN (${list}) AND step = '${RESULT}'`;
      const [size] = yield [`SELECT ${this.sql.text(`coalesce(sum(${length}), 0)`)} AS size ${source}`, values];
      if ((maxBytes -= Number(textOf(size?.[0]))) < 0) return undefined;
      for (const [id, reply] of yield [`SELECT saga_id, reply ${source}`, values]) found.set(textOf(id), textOf(reply));
    }
    return `[${ids.map((id) => found.get(id) ?? "null").join(",")}]`;
  }

  *info(id: string): Steps<SagaInfo | undefined> {
    const instance = yield* this.instance(id);
    if (!instance) return undefined;
    const row = instance.state === "completed" && !instance.progress.erased ? yield* this.row(id, RESULT) : undefined;
    return infoOf(instance, row && parseStored(row[3]));
  }

  // What a turn writes.

  /** Stores `instance`, whose `rowVersion` and `history_size` already count this write. */
  *write(instance: Instance, { rows = [], history = [], timer }: Change): Steps<void> {
    const { id, version, state, progress, failureCode, stuckReason, rowVersion } = instance;
    const { dialect, now } = this.sql;
    const [due, ...dueValues] = timer === "keep" ? ["next_timer_at"] : this.sql.time(timer);
    const statements: Statement[] = [[
      `UPDATE ${this.instances} SET version = ?, state = ?, progress = ?, failure_code = ?, stuck_reason = ?,
         row_version = ?, updated_at = ${now}, next_timer_at = ${due}, finished_at = ${isFinished(state) ? now : "NULL"}
       WHERE id = ?`,
      [version, state, JSON.stringify(progress), failureCode, stuckReason, rowVersion, ...dueValues, id],
    ]];
    if (rows.length > 0) {
      const replace = dialect === "mysql"
        ? "ON DUPLICATE KEY UPDATE state = VALUES(state), code = VALUES(code), reply = VALUES(reply)"
        : `ON CONFLICT (saga_id, step)
           DO UPDATE SET state = excluded.state, code = excluded.code, reply = excluded.reply`;
      const list = rows.map(() => `(?, ?, ?, 0, ?, ?, ${now})`).join(", ");
      statements.push([`INSERT INTO ${this.barrier} (${BARRIER_COLUMNS}) VALUES ${list} ${replace}`,
        rows.flatMap((row) => [id, ...row])]);
    }
    if (history.length > 0) statements.push(this.appendHistory(instance, history));
    if (dialect === "postgres") { // One round trip is enough there.
      const parts = statements.map(([sql], at) => `part${at} AS (${sql})`);
      yield [`WITH ${parts.join(", ")} SELECT 1 AS one`, statements.flatMap(([, values = []]) => values)];
    } else {
      for (const statement of statements) yield statement;
    }
  }

  /**
   * On PostgreSQL, `write` for a saga that does not wait. It returns false, and writes nothing, if `fence` would find
   * another row version or a new request to turn back.
   */
  *writeFenced(instance: Instance, rows: readonly Row[], history: readonly Line[]): Steps<boolean> {
    const { id, version, state, progress, stuckReason, rowVersion } = instance;
    const statements: Statement[] = [
      [`UPDATE ${this.instances} AS i SET version = ?, state = ?, progress = ?, stuck_reason = ?,
          row_version = row_version + 1, updated_at = clock_timestamp(), next_timer_at = NULL
        WHERE id = ? AND row_version = ? ${progress.turned_back ? "" : `AND NOT ${this.isCancelled}`} RETURNING id`,
      [version, state, JSON.stringify(progress), stuckReason, id, rowVersion - 1]],
      ...rows.map((row): Statement => [
        `INSERT INTO ${this.barrier} (${BARRIER_COLUMNS}) SELECT id, ?, ?, 0, ?, ?, clock_timestamp() FROM part0
         ON CONFLICT (saga_id, step)
         DO UPDATE SET state = excluded.state, code = excluded.code, reply = excluded.reply`, [...row]]),
      ...history.map((line, at): Statement => [
        `INSERT INTO ${this.sql.tables}saga_history (instance_id, seq, what, step, note, actor, recorded_at)
         SELECT id, ?, ?, ?, ?, '', statement_timestamp() FROM part0`,
        [progress.history_size - history.length + 1 + at, ...line]]),
    ];
    const parts = statements.map(([sql], at) => `part${at} AS (${sql})`).join(", ");
    return (yield [`WITH ${parts} SELECT 1 AS one FROM part0`, statements.flatMap(([, each = []]) => each)]).length > 0;
  }

  *writeError(id: string, step: string, text: object): Steps<void> {
    const replace = this.sql.dialect === "mysql"
      ? "ON DUPLICATE KEY UPDATE reply = VALUES(reply), created_at = VALUES(created_at)"
      : "ON CONFLICT (saga_id, step) DO UPDATE SET reply = excluded.reply, created_at = excluded.created_at";
    yield [
      `INSERT INTO ${this.barrier} (${BARRIER_COLUMNS}) VALUES (?, ?, 'done', 0, '', ?, ${this.sql.now}) ${replace}`,
      [id, ERROR + step, JSON.stringify(text)],
    ];
  }

  *announce({ id, saga, key, progress }: Instance, what: string, code: string, result?: string): Steps<void> {
    if (!progress.announce) return;
    const body = `{"key":${JSON.stringify(key)}${result === undefined ? "" : `,"result":${result}`}}`;
    yield* this.emit(`saga.${saga}.${what}`, body, { "saga-id": id, ...(code && { "saga-code": code }) });
  }

  /** Runs without the fence, because its caller has lost that. */
  *reportLateUndo(id: string, step: string, error: string): Steps<void> {
    yield* this.fence(id);
    const instance = yield* this.instance(id);
    if (!instance) return;
    instance.progress.history_size++;
    yield [
      `UPDATE ${this.instances} SET stuck_reason = 'late_undo_failed', progress = ?, row_version = row_version + 1
       WHERE id = ?`,
      [JSON.stringify(instance.progress), id],
    ];
    const note = `late_undo_failed: The step ran after its undo, and a second undo threw ${error}.`;
    yield this.appendHistory(instance, [["stuck", step, note]]);
    yield* this.announce(instance, "stuck", "late_undo_failed");
  }

  private appendHistory({ id, progress }: Instance, lines: readonly Line[]): Statement {
    const first = progress.history_size - lines.length + 1;
    return [
      `INSERT INTO ${this.sql.tables}saga_history (instance_id, seq, what, step, note, actor, recorded_at)
       VALUES ${lines.map(() => `(?, ?, ?, ?, ?, '', ${this.sql.now})`).join(", ")}`,
      lines.flatMap((line, at) => [id, first + at, ...line]),
    ];
  }
}

export function rowOf({ name, result, ...fields }: Entry): Row {
  const { status, undo } = fields;
  const isOpen = status === "started" || status === "unfinished";
  const state = undo === "done" ? "undone" : isOpen ? "open" : status === "refused" ? status : "done";
  return [STEP + name, state, JSON.stringify(fields), result];
}

/** Returns undefined for a reply that cannot be used. */
export function replyOf({ headers, body }: Event): Reply | undefined {
  const answer = headers["saga-answer"];
  if (answer === "refused") return { isOk: false, code: cleanCode(headers["saga-code"]), payload: "null" };
  if (answer !== "ok" || body.length > MAX_VALUE_BYTES) return undefined;
  try {
    const payload = new TextDecoder("utf-8", { fatal: true }).decode(body) || "{}";
    JSON.parse(payload);
    return { isOk: true, code: "", payload };
  } catch {
    return undefined;
  }
}

const progressOf = (column: unknown) => JSON.parse(textOf(column)) as Progress;

const entryOf = (name: string, code: string, result: string) => ({ ...JSON.parse(code), name, result }) as Entry;

/** The length is rounded up to a power of two, because drivers keep a prepared statement for each. */
function listOf(given: readonly string[]): [placeholders: string, values: unknown[]] {
  const values = Array.from({ length: 2 ** Math.ceil(Math.log2(given.length)) }, (_, at) => given[at] ?? given[0]);
  return [values.map(() => "?").join(", "), values];
}

function* listsOf(ids: readonly string[]): Generator<[placeholders: string, values: unknown[]]> {
  for (let start = 0; start < ids.length; start += IDS_PER_QUERY) yield listOf(ids.slice(start, start + IDS_PER_QUERY));
}
