// A worker on Postrider's TypeScript client: node client.js URL EXPECTED SETTINGS_AS_JSON
import { Worker } from "./postrider/dist/index.js";
import { noteStarts } from "./starts.js";

const [store, expected, settings] = process.argv.slice(2);
const note = noteStarts(expected);
console.log("ready");
await new Worker(JSON.parse(settings))
  .job("noop", (job) => note(job.payload))
  .work({ store, queues: ["bench"], signal: new AbortController().signal });
