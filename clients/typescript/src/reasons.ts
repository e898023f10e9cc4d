/** Makes the fields of a result from whatever a handler has passed to an outcome. */

/** Names the method that gives an outcome's result. Unlike instanceof, it works across two copies of the package. */
export const OUTCOME = Symbol.for("postrider.outcome");

export function typeName(value: unknown): string {
  const name: unknown = typeof value === "object" ? value?.constructor?.name : undefined;
  return typeof name === "string" && name ? name.slice(0, 200) : typeof value;
}

export const isScalar = (value: unknown) => ["string", "number", "bigint", "boolean"].includes(typeof value);

/** Errors and other objects can quote the payload, so only the name of their type is stored. */
export function textOf(value: unknown): string | undefined {
  if (value === undefined || value === null) return undefined;
  return isScalar(value) ? String(value).slice(0, 200) : typeName(value);
}

/** JSON has no infinity, and Postrider clamps the delay anyway. */
export const delayOf = (delayMs: unknown) =>
  (delayMs == null ? undefined : Math.round(Math.min(Math.max(Number(delayMs), 0), 1e15)));
