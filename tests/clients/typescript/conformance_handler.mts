/** The conformance handler of docs/internals/handler-protocol.md. */

import { writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { type Attempt, Fail, Retry, Snooze, Worker } from "postrider";

const echo = (attempt: Attempt) => writeFileSync(`${process.env.CONFORMANCE_DIR}/${attempt.id}`, attempt.body);
const gathered: (() => void)[] = [];

await new Worker()
  .job("noop", () => undefined)
  .job("echo", echo)
  .message("echo", echo)
  .job("fail", () => Promise.reject(new Fail("refused", { detail: "on purpose" })))
  .job("retry", (job) => {
    if (job.number === 1) throw new Retry("later", { delayMs: 10 });
  })
  .job("snooze", () => Promise.reject(new Snooze(3_600_000)))
  .job("throw", () => {
    throw new RangeError("conformance boom");
  })
  .job("print", () => process.stdout.write("conformance noise"))
  .job("steps", async (job) => {
    if (job.checkpoint === "page-2") return;
    const updates = [{ percent: 50, note: "half" }, { extendMs: 3_600_000 }, { checkpoint: "page-2" }];
    if ((await Promise.all(updates.map((update) => job.update(update)))).includes(false)) throw new Fail("replaced");
    throw new Retry("later", { delayMs: 10 });
  })
  .job("wait", (job) => {
    echo(job);
    return setTimeout(3_600_000, undefined, { signal: job.signal });
  })
  .job("gather", () => new Promise<void>((resolve) => gathered.push(resolve) >= 4 && gathered.forEach((end) => end())))
  .job("crash", () => process.exit(3))
  .work({ queues: ["conformance"] });
