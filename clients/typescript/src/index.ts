/** Postrider's client: events and jobs in your own transactions, and handlers as functions. */

import { Client } from "./client.js";

export { Client };
export type { ClientOptions, EventOptions, JobOptions, TransactionalHandler, WriteOptions } from "./client.js";
export type { Queryable, Result, Transaction } from "./drivers.js";
export type { Dialect } from "./steps.js";
export type { Database } from "./transactions.js";
export * from "./errors.js";
export { Event, verifyWebhook } from "./event.js";
export type { Aggregate, Verifier } from "./event.js";
export type { StepKind } from "./barrier.js";
export type { Logger } from "./results.js";
export { Attempt, Worker } from "./worker.js";
export type { Handler, ReceiveOptions, Update, WorkerOptions, WorkOptions } from "./worker.js";

// These functions use the tables of the default schema, without a prefix.
const client = new Client();
export const migrate = client.migrate.bind(client);
export const emit = client.emit.bind(client);
export const enqueue = client.enqueue.bind(client);
export const claim = client.claim.bind(client);
export const answer = client.answer.bind(client);
export const inbox = client.inbox.bind(client);
export const sagaStep = client.sagaStep.bind(client);
