/** The rules of the saga barrier, as docs/reference/sql-contracts.md lists them. */

import { errorOf, Failure } from "./endings.js";
import { Event, newId } from "./event.js";
import { checkNames, type SagaStep, type Statements, textOf, UNFINISHED_CODE } from "./statements.js";
import type { Steps } from "./steps.js";

/** A question asks what became of the action. The barrier answers it without a handler. */
export type StepKind = "action" | "undo" | "question";

export interface Reply {
  answer: "ok" | "refused";
  code?: string;
  payload?: string;
}

/** One command on its way through the barrier: `enter`, and if that returns true, the handler and `leave`. */
export class Barrier {
  private step: SagaStep;
  private readonly round: number;
  private written: string | undefined;
  private hasLeft = false;

  constructor(private command: Event, private kind: StepKind, private trace: Record<string, string>) {
    for (const name of ["saga-id", "saga-step", "saga-command-id", "saga-reply-type"]) {
      checkNames({ [`The header ${name}`]: this.header(name) });
    }
    if (!/^\d{1,15}$/.test(this.header("saga-round"))) {
      throw new RangeError("The header saga-round must be a number. Pass the command's headers on unchanged.");
    }
    // One type can be the action of one step and the undo of another.
    const sent = this.header("saga-kind");
    if (kind !== "question" && (sent === "action" || sent === "undo")) this.kind = sent;
    this.step = [this.header("saga-id"), this.header("saga-step")];
    this.round = Number(this.header("saga-round"));
  }

  /** Locks the step. Returns true if the handler must run, and otherwise writes the reply. */
  *enter(sql: Statements): Steps<boolean> {
    const store = this.header("saga-store");
    if (store && store !== (yield* this.owner(sql, store))) {
      this.step = [this.header("saga-id"), `${this.header("saga-step")}@${store}`];
    }
    const [state, round, code, payload] = yield* sql.lockBarrier(this.step);
    if (this.kind === "undo") {
      if (state !== "done") return yield* this.reply(sql, { answer: "ok" }, "undone");
    } else if (state === "undone") {
      return yield* this.reply(sql, { answer: "refused", code: "undone" });
    } else if (state === "done" || (state === "refused" && this.round <= Number(round))) {
      return yield* this.reply(sql, { answer: state === "done" ? "ok" : "refused", code, payload });
    } else if (this.kind === "question") {
      return yield* this.reply(sql, { answer: "refused", code: "never_ran" }, "refused");
    }
    yield ["SAVEPOINT postrider_barrier"];
    yield* sql.markBarrier(this.step);
    yield* sql.guard("postrider_step");
    return true;
  }

  *leave(sql: Statements, reply: Reply): Steps<void> {
    const refused = reply.answer === "refused";
    if (refused) yield ["ROLLBACK TO SAVEPOINT postrider_barrier"];
    else yield* sql.unguard("postrider_step");
    this.hasLeft = true;
    yield ["RELEASE SAVEPOINT postrider_barrier"];
    // A refused undo is not stored, so that an operator's retry runs it again.
    if (this.kind === "undo") yield* this.reply(sql, reply, refused ? undefined : "undone");
    else yield* this.reply(sql, reply, refused ? "refused" : "done");
  }

  /** Commits the step as unfinished if its handler may have written after the end of its transaction. */
  *afterFailure(sql: Statements, error: unknown, hasReturned: boolean): Steps<void> {
    const failure = new Failure(error, hasReturned, "postrider_step");
    if (this.hasLeft || !(yield* failure.hasEnded(sql)) || !(yield* failure.mayHaveWritten(sql))) return;
    yield* errorOf("ROLLBACK");
    yield* sql.lockBarrier(this.step);
    const mark = `UPDATE ${sql.tables}saga_barrier SET code = ? WHERE saga_id = ? AND step = ?`;
    yield [mark, [UNFINISHED_CODE, ...this.step]];
    yield* errorOf("COMMIT");
  }

  /** In a later transaction, tells whether the state that this command has written was committed. */
  *isStored(sql: Statements): Steps<boolean> {
    const query = `SELECT 1 AS one FROM ${sql.tables}saga_barrier WHERE saga_id = ? AND step = ? AND state = ?`;
    return !this.written || (yield [query, [...this.step, this.written]]).length > 0;
  }

  /** Returns the store that uses the row under the step's plain name, as older participants do. */
  private *owner(sql: Statements, store: string): Steps<string> {
    const [sagaId, step] = [this.header("saga-id"), this.header("saga-step")];
    const [state, , stored = ""] = yield* sql.lockBarrier([sagaId, `${step}@`]);
    if (state !== "open") return stored;
    const rows = yield [
      `SELECT step FROM ${sql.tables}saga_barrier WHERE saga_id = ? AND step IN (?, ?) AND state <> 'open'`,
      [sagaId, step, `${step}@${store}`],
    ];
    let owner = rows.every(([name]) => textOf(name) === step) ? store : "";
    if (owner && rows.length > 0 && this.kind === "action") {
      const replies = yield [
        `SELECT 1 AS one FROM (SELECT type, headers FROM ${sql.tables}outbox_events ORDER BY seq DESC LIMIT 10000) AS e
         WHERE type = ? AND headers LIKE ? LIMIT 1`,
        [this.header("saga-reply-type"), `%${this.header("saga-command-id")}%`],
      ];
      if (replies.length === 0) owner = "";
    }
    yield* sql.updateBarrier([sagaId, `${step}@`], "done", 0, owner, "{}");
    return owner;
  }

  private *reply(sql: Statements, { answer, code = "", payload = "{}" }: Reply, newState?: string): Steps<false> {
    this.written = newState;
    if (newState) yield* sql.updateBarrier(this.step, newState, this.round, code, payload);
    const headers = {
      ...this.trace,
      "saga-id": this.header("saga-id"),
      "saga-command-id": this.header("saga-command-id"),
      "saga-answer": answer,
      ...(code && { "saga-code": code }),
    };
    yield* sql.emit(new Event(newId(), this.header("saga-reply-type"), payload, headers));
    return false;
  }

  private header(name: string): string {
    return this.command.headers[name] ?? "";
  }
}
