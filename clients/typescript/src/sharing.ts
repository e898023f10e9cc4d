/**
 * Runs the handlers of several messages in one transaction, if Postrider allows that for each of them.
 *
 * Messages that arrive while a transaction runs form the next group. The first of them leads it: it opens the
 * transaction and calls all handlers. If anything fails, each message runs again in a transaction of its own.
 */

import { setImmediate as nextTurn } from "node:timers/promises";
import type { Attempt } from "./attempt.js";
import { deferringCommits } from "./deferral.js";
import { connectionOf, isIdleInTransaction, perform, type Transaction } from "./drivers.js";
import { Failure } from "./endings.js";
import { PostriderError } from "./errors.js";
import { currentEvent, isInherited } from "./event.js";
import { beginMerged, type MergingClient } from "./merged_inbox.js";
import { NotStarted } from "./postponed.js";
import { typeName } from "./reasons.js";
import { finished } from "./results.js";
import { type Receipt, Statements } from "./statements.js";
import { type Flow, type Steps, wait } from "./steps.js";
import type { Merging, Proof } from "./transactions.js";

/** After this time, a group starts beside the previous one. */
const MAX_WAIT_MS = 100;

export interface Member {
  attempt: Attempt;
  call(tx: Transaction): unknown;
  /** Is set if its handler has ended the group's transaction. It then fails with this, and does not run again. */
  blamed?: { error: unknown };
}

/** The groups on one database. */
export class Line {
  private forming: { members: Member[]; committed: Promise<boolean> } | undefined;
  private running: Promise<unknown> | undefined;

  /** `together` runs the transaction of a group, and `alone` that of this member. */
  async run(member: Member, together: (members: Member[]) => Promise<void>, alone: () => unknown): Promise<unknown> {
    const { attempt } = member;
    attempt.mayShare = false; // An inbox that its handler calls runs alone.
    if (this.forming) {
      this.forming.members.push(member);
      return conclude(member, await this.forming.committed, alone);
    }
    let end: (isCommitted: boolean) => void = () => undefined;
    const group = { members: [member], committed: new Promise<boolean>((resolve) => (end = resolve)) };
    const previous = this.running;
    [this.forming, this.running] = [group, group.committed];
    let isCommitted = false;
    try {
      await turnAfter(previous);
      this.forming = undefined;
      if (group.members.length === 1) return await alone();
      isCommitted = await together(group.members).then(() => true, (error: unknown) => {
        if (error instanceof NotStarted) throw error;
        attempt.warn(`A transaction of ${group.members.length} messages has failed with ${typeName(error)},` +
          " so each runs again alone.");
        return false;
      });
    } finally {
      end(isCommitted);
    }
    return conclude(member, isCommitted, alone);
  }
}

function conclude({ attempt, blamed }: Member, isCommitted: boolean, alone: () => unknown): unknown {
  if (blamed) throw blamed.error;
  attempt.hasReceipt = isCommitted;
  return isCommitted ? undefined : alone();
}

/** Waits for at least one turn of the loop, in which the messages that have arrived together start. */
async function turnAfter(previous: Promise<unknown> | undefined): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  if (previous) await Promise.race([previous, new Promise((resolve) => (timer = setTimeout(resolve, MAX_WAIT_MS)))]);
  clearTimeout(timer);
  await nextTurn();
}

/** The body of a group's transaction. */
export function* callAll(tx: Transaction, tables: string, members: Member[], proof: Proof, merging: Merging): Flow<void> {
  const connection = connectionOf(tx);
  // Elsewhere a handler could commit the receipts of messages that have not run.
  if (connection.dialect !== "postgres") throw new PostriderError("Messages share a transaction only on PostgreSQL.");
  const sql = new Statements(connection.dialect, tables);
  const receipts = members.map(({ attempt }) => attempt.receipt);
  const claimed = yield* merging.isOn ? wait(beginMerged(tx as MergingClient, sql, receipts))
    : perform(connection, claimAll(sql, receipts));
  if (claimed !== receipts.length) throw new PostriderError("One of the messages already has a receipt.");
  for (const member of members) {
    const { attempt, call } = member;
    if (attempt.isCancelled) throw new PostriderError("One of the messages was cancelled.");
    const isTraced = isInherited(attempt) || currentEvent.getStore();
    let hasReturned = false;
    try {
      const traced = (given: Transaction) => (isTraced ? currentEvent.run(attempt, call, given) : call(given));
      finished(yield* deferringCommits(tx, traced));
      hasReturned = true;
      if (attempt.hasSeenStop) throw new PostriderError("One of the messages was cancelled.");
      if (!isIdleInTransaction(tx)) yield* perform(connection, requireOpen(), true);
    } catch (error) {
      const failure = new Failure(error, hasReturned);
      if (yield* perform(connection, failure.preventRetry(sql, member.attempt), true)) member.blamed = { error };
      throw error;
    }
  }
  if (!merging.isOn) yield* perform(connection, sql.unguard("postrider_inbox"), true);
  proof.find = () => hasAll(sql, receipts);
}

/** Fails if a handler has ended the transaction, after which the next one's statements would commit one by one. */
function* requireOpen(): Steps<void> {
  yield ["MOVE 0 IN postrider_inbox"];
}

function* claimAll(sql: Statements, receipts: Receipt[]): Steps<number> {
  const rows = yield [
    `WITH claimed AS (INSERT INTO ${sql.tables}inbox_receipts (consumer, source, message_id, content_hash)
     VALUES ${receipts.map(() => "(?, ?, ?, ?)").join(", ")} ON CONFLICT DO NOTHING RETURNING 1)
     SELECT count(*) AS n FROM claimed`,
    receipts.flat(),
  ];
  yield* sql.guard("postrider_inbox");
  return Number(rows[0]?.[0]);
}

function* hasAll(sql: Statements, receipts: Receipt[]): Steps<boolean> {
  const rows = yield [
    `SELECT count(*) AS n FROM ${sql.tables}inbox_receipts
     WHERE (consumer, source, message_id) IN (${receipts.map(() => "(?, ?, ?)").join(", ")})`,
    receipts.flatMap((receipt) => receipt.slice(0, 3)),
  ];
  return Number(rows[0]?.[0]) === receipts.length;
}
