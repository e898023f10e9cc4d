/** The application of stores_test.py, which describes it. */

import { AsyncResource } from "node:async_hooks";
import Sqlite from "better-sqlite3";
import mysql from "mysql2/promise";
import pg from "pg";
import { type Attempt, Client, currentStore, perStore, type Saga, Worker } from "postrider";

const urls = JSON.parse(process.env.APP_URLS ?? "") as Record<string, string>;
const client = new Client({ prefix: process.env.APP_PREFIX });
const worker = new Worker({ concurrency: 20 });

function openPool(url: string): pg.Pool {
  if (url.startsWith("postgresql:")) return new pg.Pool({ connectionString: url, max: 5 });
  return (url.startsWith("sqlite:") ? new Sqlite(url.slice(7)) : mysql.createPool(url)) as unknown as pg.Pool;
}

const pools = perStore((store) => openPool(urls[store.name]));
const database = urls["*"] ? (openPool(urls["*"]) as unknown as typeof pools) : pools;
const note = (order: string) => `${order} in ${currentStore()?.name}`;
/** Like a driver's callback, it runs in the context of the first job, whatever its store. */
let socket: AsyncResource | undefined;

worker.job("book", client.inbox(database, async (job: Attempt<string>, tx) => {
  await client.emit(tx, "done.book", `${job.payload} in ${job.store?.name}`);
  const enqueue = () => client.enqueue(tx, "mail", job.payload);
  await ("prepare" in tx ? enqueue() : (socket ??= new AsyncResource("socket")).runInAsyncScope(enqueue));
  await client.startSaga(tx, "order", job.payload.split("/")[1], job.payload);
}));
worker.job("mail", client.inbox(database, (job: Attempt<string>, tx) => client.emit(tx, "done.mail", note(job.payload))));
worker.job("charge", client.sagaStep(database, (command: Attempt<string>, tx) =>
  client.emit(tx, "done.charge", note(command.payload))));
worker.saga("order", database, async (saga: Saga<pg.PoolClient>, order: string) => {
  await saga.call("charge", "charge", order);
  await saga.transaction("ship", (tx) => client.emit(tx, "done.ship", note(order)));
});
await worker.work();
process.exit();
