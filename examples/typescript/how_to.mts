/** The TypeScript snippets of docs/jobs. how_to.test.mts tests them. */

import * as api from "@opentelemetry/api";
import {
  cancelJob, defineJob, deleteSchedule, enqueue, Fail, logContext, logFields, openTelemetry, rescheduleJob, setSchedule,
  type Transaction, tryEnqueue, Worker,
} from "postrider";
import { z } from "zod";

const DAY_MS = 86_400_000;

export const worker = new Worker();
export const sent: string[] = [];
export const copied: number[] = [];
export const indexed: string[] = [];
export const logged: object[] = [];

async function deliver(address: string): Promise<void> {
  if (address.endsWith("@down.example")) throw new Error("The mail server is down.");
  sent.push(address);
}

// [retry]
export const sendMail = defineJob("mail:send", {
  schema: z.object({ to: z.string() }),
  maxAttempts: 8,
  backoff: { initialMs: 10_000, maximumMs: 600_000 },
});

worker.job(sendMail, async (job) => {
  if (!job.payload.to.includes("@")) throw new Fail("bad_address"); // a dead letter at once
  await deliver(job.payload.to); // any error is retried
  return { sentTo: job.payload.to };
});
// [retry]

// [timeout]
export const exportItems = defineJob<number[]>("export", { timeoutMs: 30_000, timeoutLimitMs: 3_600_000 });

worker.job(exportItems, async (job) => {
  for (let index = Number(job.checkpoint ?? 0); index < job.payload.length; index++) {
    copied.push(job.payload[index]);
    await job.update({ checkpoint: String(index + 1), extendMs: 30_000 });
    job.signal.throwIfAborted(); // after a timeout or a cancellation
  }
});
// [timeout]

// [cancel]
export async function remindTomorrow(tx: Transaction, to: string): Promise<string> {
  return enqueue(tx, sendMail, { to }, { delayMs: DAY_MS }); // store this id
}

export async function postponeReminder(tx: Transaction, jobId: string): Promise<boolean> {
  return rescheduleJob(tx, jobId, { delayMs: 7 * DAY_MS });
}

export async function dropReminder(tx: Transaction, jobId: string): Promise<boolean> {
  return cancelJob(tx, jobId);
}
// [cancel]

// [debounce]
export async function cartChanged(tx: Transaction, cart: number, items: number[]): Promise<void> {
  await enqueue(tx, exportItems, items, { uniqueKey: `cart:${cart}`, replace: true, delayMs: 5000 });
}
// [debounce]

export async function requestExport(tx: Transaction, user: number, items: number[]): Promise<string> {
  const { skipped } = await tryEnqueue(tx, exportItems, items, { uniqueKey: `user:${user}` });
  return skipped ? "Your export is already in progress." : "Your export has started.";
}

// [expire]
export async function requestCode(tx: Transaction, user: number): Promise<void> {
  await enqueue(tx, "send_code", { user }, { expiresAfterMs: 300_000 });
}
// [expire]

// [schedule]
worker.job("report", (job) => log(`Writing the report for ${job.headers["postrider-slot"]}.`), {
  cron: "0 3 * * *",
  timeZone: "Europe/Berlin",
  timeoutMs: 1_800_000,
});
// [schedule]

// [set-schedule]
export async function subscribe(tx: Transaction, user: number, to: string, timeZone: string): Promise<void> {
  await setSchedule(tx, `digest:${user}`, sendMail, { to }, { cron: "0 8 * * MON", timeZone });
}

export async function unsubscribe(tx: Transaction, user: number): Promise<void> {
  await deleteSchedule(tx, `digest:${user}`);
}
// [set-schedule]

// [subscribers]
const confirm = defineJob<{ email: string }>("confirm");
worker.job(confirm, (event) => deliver(event.payload.email), { on: "order.placed" });

worker.job("reindex", (event) => indexed.push(event.type), { on: "order.*", ordered: false, queue: "search" });
// [subscribers]

// [log]
worker.use(logContext);

function log(message: string): void {
  logged.push({ ...logFields(), message }); // logFields also fits pino's option `mixin`
}
// [log]

// [trace]
worker.use(openTelemetry(api)); // import * as api from "@opentelemetry/api"
// [trace]
