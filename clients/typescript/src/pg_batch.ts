/**
 * Sends several statements through a client of pg in one round trip. Their values stay parameters, because the server
 * logs the text of a statement that fails.
 */

import { explained } from "./database_errors.js";
import type { Rows, Statement } from "./steps.js";

/** What pg gives to a query object with a `submit` method, such as those of pg-cursor. */
interface Wire {
  stream: { cork?(): void; uncork?(): void };
  parse(message: { text: string }): void;
  bind(message: { values: (string | null)[] }): void;
  execute(message: object): void;
  sync(): void;
}

export interface BatchResult {
  /** The rows of all statements, as text. */
  rows: Rows;
  /** The server has skipped the statements after the one at this position. */
  failure?: { at: number; error: unknown };
}

/** pg-native and pg's pipeline mode accept no such query objects. */
export function canBatch(client: object): boolean {
  const { connection, pipeline } = client as { connection?: Partial<Wire>; pipeline?: unknown };
  return typeof connection?.parse === "function" && !pipeline;
}

function submit(wire: Wire, statements: Statement[]): void {
  wire.stream.cork?.();
  for (const [sql, values = []] of statements) {
    let count = 0;
    wire.parse({ text: sql.replaceAll("?", () => `$${++count}`) });
    wire.bind({ values: (values as (string | number | null)[]).map((value) => value?.toString() ?? null) });
    wire.execute({});
  }
  wire.sync();
  wire.stream.uncork?.();
}

/** The values must be strings, numbers or null. */
export function sendBatch(client: object, statements: Statement[]): Promise<BatchResult> {
  return new Promise((resolve) => {
    const rows: Rows = [];
    let at = 0;
    const query = {
      text: statements.map(([sql]) => sql).join("; "),
      // Tracers and pg's `query_timeout` replace this function.
      callback(error?: unknown): void {
        resolve(error ? { rows, failure: { at, error: explained(error) } } : { rows });
      },
      submit: (wire: Wire): void => submit(wire, statements),
      handleDataRow: ({ fields }: { fields: unknown[] }): number => rows.push(fields),
      handleCommandComplete: (): number => at++,
      handleError: (error: unknown): void => query.callback(error),
      handleReadyForQuery: (): void => query.callback(),
    };
    Promise.resolve((client as { query(query: object): unknown }).query(query)).catch(query.handleError);
  });
}
