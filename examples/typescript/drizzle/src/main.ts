import { migrate, waitForJob } from "postrider";
import { createShopTables, db, url } from "./database.js";
import { placeOrder } from "./orders.js";
import { makeWorker } from "./worker.js";

await migrate(url);
await createShopTables(db);

// In production, the worker usually has a process of its own, and runs until it gets SIGTERM.
const stop = new AbortController();
const working = makeWorker((to, text) => console.log(`To ${to}: ${text}`)).work({ store: url, signal: stop.signal });

const { orderId, invoiceJobId } = await placeOrder(db, "ada@example.com", 1999);
const invoiceId = await waitForJob<number>(db.$client, invoiceJobId, { timeoutMs: 120_000 });
console.log(`Order ${orderId} has invoice ${invoiceId}.`);

stop.abort();
await working;
await db.$client.end();
