/** What an operation asks of a connection. Operations do no input or output, so all drivers share them. */

export type Dialect = "postgres" | "mysql" | "sqlite";
export type Rows = unknown[][];
/** SQL with `?` placeholders. Only the result of a statement that starts with SELECT or WITH is read. */
export type Statement = [sql: string, values?: unknown[]];

/** In a {@link Write}, a condition that holds if the transaction is open and the statement before changed a row. */
export const PROCEED = "{proceed}";

/**
 * Statements that reach the connection in one go, so that no query, commit or rollback of the application can come
 * between them. Each must change nothing unless {@link PROCEED} holds.
 *
 * On PostgreSQL it is one statement, whose row is the result. Otherwise the result has one row, with the number of
 * rows that each statement has inserted.
 */
export interface Write {
  statements: Statement[];
  /** On MySQL, a statement that takes a lock before the last one runs. Its value has only hexadecimal digits. */
  lock?: [sql: string, values: [string]];
  /** The last statement selects the new row of the one before it, and so inserts nothing without that row. */
  endsWithCopy?: boolean;
  /** Removes the rows of the statement at the same position, if a later one fails or inserts nothing. */
  undo?: Statement[];
}

/** An operation yields requests, and is sent their rows or thrown their errors. */
export type Steps<T> = Generator<Statement | Write, T, Rows>;

/** On MySQL, a comment may come first. */
export const isRead = (sql: string) => /^(\/\*M![^*]*\*\/ )?(SELECT|WITH)/.test(sql);

/** Code that yields where an async function would await. */
export type Flow<T> = Generator<unknown, T, unknown>;

export function* wait<T>(value: T | PromiseLike<T>): Flow<T> {
  return (yield value) as T;
}

/** Runs a flow, which stays synchronous until it yields a promise. With better-sqlite3 it often never does. */
export function drive<T>(flow: Flow<T>, step = flow.next()): T | Promise<T> {
  while (!step.done) {
    if (typeof (step.value as PromiseLike<unknown> | undefined)?.then === "function") {
      return Promise.resolve(step.value).then(
        (value) => drive(flow, flow.next(value)),
        (error: unknown) => drive(flow, flow.throw(error)),
      );
    }
    step = flow.next(step.value);
  }
  return step.value;
}
