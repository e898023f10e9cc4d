import { Worker } from "postrider";
import { sendWelcome, welcome } from "./jobs.js";

// [worker]
// worker.js
const stop = new AbortController();
new Worker({ logger: console })
  .job(welcome, (job) => sendWelcome(job.payload), { on: "user.signed_up" })
  .work({ signal: stop.signal }) // It finds the database in DATABASE_URL.
  .then(() => process.exit(0), (error) => {
    console.error(error);
    process.exit(1); // A server without its worker would look healthy.
  });
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => stop.abort());
// [worker]
