/** Checks a cron expression and a time zone, so that a mistake is refused before it is stored. */

const NICKNAMES = ["@hourly", "@daily", "@midnight", "@weekly", "@monthly", "@yearly", "@annually"];
const DAYS_OF_MONTHS = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

type Field = [name: string, minimum: number, maximum: number, words?: string[]];

const FIELDS: Field[] = [
  ["minute", 0, 59], ["hour", 0, 23], ["day of the month", 1, 31],
  ["month", 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec".split(" ")],
  ["day of the week", 0, 7, "sun mon tue wed thu fri sat".split(" ")],
];

function valuesOf([name, minimum, maximum, words = []]: Field, part: string): number[] {
  const refuse = (): never => {
    throw new RangeError(`The ${name} ${JSON.stringify(part)} of the cron expression is invalid. ` +
      `Write *, */2, a value from ${minimum} to ${maximum}, or an ascending range.`);
  };
  const number = (text: string) => {
    const value = words.includes(text) ? minimum + words.indexOf(text) : /^\d+$/.test(text) ? Number(text) : NaN;
    return value >= minimum && value <= maximum ? value : refuse();
  };
  const [, start, to, every] = /^(?:\*|(\w+)(?:-(\w+))?)(?:\/(\d+))?$/.exec(part) ?? refuse();
  const [end, step] = [to ?? (every ? undefined : start), Number(every ?? 1)];
  const first = start ? number(start) : minimum;
  const last = to === "sun" && words.includes(to) && first > 0 ? 7 : end ? number(end) : maximum;
  if (first > last || step < 1 || step > maximum) refuse();
  return Array.from({ length: Math.floor((last - first) / step) + 1 }, (_, at) => first + at * step);
}

/** Accepts what docs/jobs/schedules.md describes. */
export function checkCron(cron: unknown): void {
  const texts = typeof cron === "string" && /^[\t -~]{1,256}$/.test(cron) ? cron.toLowerCase().trim().split(/\s+/) : [];
  if (NICKNAMES.includes(texts.join(" "))) return;
  if (texts.length !== 5) {
    throw new RangeError(`cron must have five fields, such as "30 2 * * *", or be one of ${NICKNAMES.join(", ")}.`);
  }
  const [, , days = [], months = []] =
    FIELDS.map((field, at) => (texts[at] ?? "").split(",").flatMap((part) => valuesOf(field, part)));
  if (texts[4]?.startsWith("*") && months.every((month) => Math.min(...days) > (DAYS_OF_MONTHS[month - 1] ?? 0))) {
    throw new RangeError("No date matches the cron expression. Give a day that the month has.");
  }
}

/** Intl also accepts offsets and any capitalisation, which the tz database does not. */
export function checkTimeZone(name: unknown): void {
  try {
    const { timeZone } = new Intl.DateTimeFormat("en", { timeZone: name as string }).resolvedOptions();
    const isMiswritten = timeZone !== name && timeZone.toLowerCase() === (name as string).toLowerCase();
    if (/^[A-Z][\w+-]*(\/[A-Z][\w+-]*)*$/.test(name as string) && !isMiswritten) return;
  } catch {
    // The error below says what to do.
  }
  throw new RangeError(`The time zone ${JSON.stringify(name)} is unknown. Give a name such as "Europe/Berlin".`);
}
