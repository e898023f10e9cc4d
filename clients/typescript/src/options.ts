/** Refuses wrong options before anything is written. */

/** What BullMQ, pg-boss and graphile-worker call some of the options. */
const SYNONYMS: Record<string, string> = {
  attempts: "maxAttempts", retrylimit: "maxAttempts", runat: "at", startafter: "at", jobid: "uniqueKey",
  jobkey: "uniqueKey", singletonkey: "uniqueKey", deduplication: "uniqueKey", queuename: "queue", tz: "timezone",
};
const MAX_WARNINGS = 100;
const warned = new Set<string>();

const stem = (name: string) => name.toLowerCase().replaceAll("_", "").replace(/ms$/, "");

/** True if one letter is missing, added or replaced, or if two are swapped. */
function isTypo(given: string, known: string): boolean {
  let at = 0;
  while (at < known.length && given[at] === known[at]) at++;
  const isSwapped = given[at] === known[at + 1] && given[at + 1] === known[at];
  const skips = [[0, 1], [1, 0], [1, 1], ...(isSwapped ? [[2, 2]] : [])];
  return known.length >= 5 && skips.some(([left = 0, right = 0]) => given.slice(at + left) === known.slice(at + right));
}

function* unknownOptions(options: unknown, known: readonly string[]): Generator<[message: string, isNear: boolean]> {
  if (typeof options !== "object" || options === null) throw new TypeError("The options must be an object.");
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || known.includes(name)) continue;
    const meant = known.find((each) => stem(each) === stem(name) || each === SYNONYMS[stem(name)]) ??
      known.find((each) => isTypo(stem(name), stem(each)));
    const advice = meant ? `Use ${meant}.` : `The options are ${known.join(", ")}.`;
    yield [`${name} is not an option here. ${advice}`, meant !== undefined];
  }
}

export function checkOptions(options: unknown, known: readonly string[]): void {
  for (const [message] of unknownOptions(options, known)) throw new TypeError(message);
}

/**
 * For calls that used to ignore unknown options, to which applications may pass objects with further fields. It
 * refuses a name that resembles an option, and warns once of any other.
 */
export function checkOptionsLeniently(options: unknown, known: readonly string[]): void {
  for (const [message, isNear] of unknownOptions(options, known)) {
    if (isNear) throw new TypeError(message);
    if (warned.has(message) || warned.size >= MAX_WARNINGS) continue;
    warned.add(message);
    process.emitWarning(`postrider: ${message}`, { code: "POSTRIDER_UNKNOWN_OPTION" });
  }
}

export function numberIn(name: string, value: unknown, minimum: number, maximum: number): number {
  if (typeof value === "number" && value >= minimum && value <= maximum) return value;
  throw new RangeError(`${name} must be a number from ${minimum} to ${maximum}.`);
}

export function integerIn(name: string, value: unknown, minimum: number, maximum: number): number {
  if (!Number.isInteger(value)) throw new RangeError(`${name} must be an integer from ${minimum} to ${maximum}.`);
  return numberIn(name, value, minimum, maximum);
}

export function checkFunction<T>(name: string, value: T): T {
  if (typeof value !== "function") throw new TypeError(`${name} must be a function.`);
  return value;
}
