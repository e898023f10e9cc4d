/** Recognises the few database errors that the client handles, whichever driver or ORM has thrown them. */

import * as codes from "./error_codes.js";
import { NoTransaction, PostriderError, SchemaOutdated } from "./errors.js";

/** SQLite has no code for these. */
const MISSING_OBJECT = /^(SQLITE_ERROR: )?(no such (table|column)|table \S+ has no column)/m;
/** Postrider's functions say this of a job's option that their schema does not have. */
const UNKNOWN_OPTION = /There is no option \w/;

/** The text of the error that a statement raises on purpose. */
export const HIDDEN_TABLES = "The search path has two sets of Postrider tables";

/** An error and those that it wraps. Prisma has the database's code in `meta`, or in its adapter's error there. */
function chainOf(error: unknown, depth = 0): Record<string, unknown>[] {
  if (typeof error !== "object" || error === null || depth > 6) return [];
  const own = error as Record<string, unknown>;
  const wrapped = [own.cause, own.parent, own.driverError, own.meta, own.driverAdapterError];
  return [own, ...wrapped.flatMap((inner) => chainOf(inner, depth + 1))];
}

const codesOf = (error: unknown) =>
  chainOf(error).flatMap(({ code, errno, originalCode }) => [code, errno, originalCode]).filter(Boolean).map(String);

/** The codes and messages, each on a line of its own, for what has no code or comes from an adapter without one. */
const describe = (error: unknown) =>
  [...codesOf(error), ...chainOf(error).map(({ message }) => message)].filter(Boolean).join("\n");

const hasCode = (error: unknown, wanted: string[]) => codesOf(error).some((code) => wanted.includes(code));

export const isDenied = (error: unknown) => hasCode(error, codes.DENIED_ON_MYSQL);

export const isDeniedOnPostgres = (error: unknown) => hasCode(error, codes.DENIED_ON_POSTGRES);

export const isOutsideTransaction = (error: unknown) => hasCode(error, codes.OUTSIDE_TRANSACTION) ||
  /ER_SP_DOES_NOT_EXIST|used in transaction|postrider_probe does not exist/.test(describe(error));

/** What SQLite answers to BEGIN in a transaction, and MySQL to SET TRANSACTION. */
export const isInsideTransaction = (error: unknown) => hasCode(error, codes.INSIDE_TRANSACTION) ||
  /within a transaction|while a transaction is in progress/.test(describe(error));

/** The cursor or the savepoint that guards a handler's transaction has ended with it. */
export const lacksGuard = (error: unknown) => hasCode(error, codes.LOST_GUARD);

/** MySQL has no savepoints for a driver that prepares every statement. */
export const isUnpreparable = (error: unknown) =>
  hasCode(error, codes.UNPREPARABLE) || describe(error).includes("not supported in the prepared statement protocol");

/** A deadlock, a lock that was not granted in time, or a failure to serialize. */
export const isConflict = (error: unknown) =>
  hasCode(error, codes.CONFLICT) || codesOf(error).some((code) => code.startsWith("SQLITE_BUSY"));

/** knex puts the statement and a dash before the driver's message. */
const LOST_CONNECTION =
  /(^| - )(PROTOCOL_CONNECTION_LOST|Connection terminated|Client has encountered a connection error)|in closed state/m;

export const isOutage = (error: unknown) => hasCode(error, codes.OUTAGE) || LOST_CONNECTION.test(describe(error));

/** Drivers pass these on from Node.js, and so do the clients of other systems. */
export const isSocketError = (error: unknown) => /^(ECONNRESET|ECONNREFUSED|EPIPE|ETIMEDOUT)$/m.test(describe(error));

/** For an error that only the connection of one transaction can have caused. */
export const isLostConnection = (error: unknown) => isOutage(error) || isSocketError(error) ||
  /query runner (was )?already released/i.test(describe(error)); // TypeORM releases a connection that breaks.

/** PostgreSQL's answer to any statement after one that has failed. */
export const isInFailedTransaction = (error: unknown) =>
  hasCode(error, codes.FAILED_TRANSACTION) || describe(error).includes("current transaction is aborted");

/** For an error from connecting or from BEGIN. It is false for a mistake in the code that opens the transaction. */
export function isUnavailable(error: unknown): boolean {
  if (isLostConnection(error)) return true;
  if ([TypeError, ReferenceError, RangeError, PostriderError].some((mistake) => error instanceof mistake)) return false;
  const { code, parent } = (error ?? {}) as Record<string, unknown>;
  return Boolean(code ?? parent) || /connect|pool|time(d )?out/i.test(describe(error));
}

/** Returns an error with advice if the statement has failed for a known reason, and otherwise the error itself. */
export function explained(error: unknown): unknown {
  if (isUnpreparable(error)) {
    return new TypeError(
      "This call needs a savepoint, which MySQL cannot prepare. Let the adapter send statements without values as text.",
      { cause: error });
  }
  // An ORM may quote the statement in its message, but only PostgreSQL puts the text in double quotes.
  if (describe(error).includes(`"${HIDDEN_TABLES}"`)) {
    return new PostriderError(`${HIDDEN_TABLES}, so this write could go where no worker looks. Name the worker's` +
      ' schema, as in new Client({ schema: "public" }).', { cause: error });
  }
  const saysSo = [MISSING_OBJECT, UNKNOWN_OPTION].some((each) => each.test(describe(error)));
  if (!saysSo && !hasCode(error, codes.MISSING_OBJECT)) return error;
  const advice = "Run `postrider migrate`, or check the client's schema and prefix." +
    " If each tenant has its own search path, migrate only once, and give the client that schema.";
  return new SchemaOutdated(`The database lacks the schema that this Postrider client needs. ${advice}`,
    { cause: error });
}

export function noTransaction(): NoTransaction {
  return new NoTransaction(
    "No transaction is open, so this write would not commit together with your data. " +
      "Pass the connection on which you have begun one, and not a pool, and await the call before you commit.",
  );
}
