/** Postrider's client: events and jobs in your own transactions, and handlers as functions. */

import { Client, defaultClient as client } from "./client.js";

export { Client };
export { Attempt } from "./attempt.js";
export type { Handler } from "./attempt.js";
export type { ClientOptions, Enqueued, TransactionalHandler, WaitOptions } from "./client.js";
export type {
  DueOptions, EventBatchOptions, EventOptions, JobBatchOptions, JobOptions, OptionsOfEach, WriteOptions,
} from "./writes.js";
export type { Orm, Queryable, Result, Transaction } from "./drivers.js";
export type { Dialect } from "./steps.js";
export type { Database } from "./transactions.js";
export * from "./errors.js";
export { Event, verifyWebhook } from "./event.js";
export type { Aggregate, Verifier } from "./event.js";
export { defineEvent, jsonCodec } from "./event_types.js";
export type { Codec, EventType, EventTypeOptions } from "./event_types.js";
export type { StepKind } from "./barrier.js";
export { JobFailed, JobNotFound, ResultNotStored, WaitTimeout } from "./job_operations.js";
export type { JobError, JobFilter, JobInfo, JobPage, JobStatus } from "./job_operations.js";
export { defineJob } from "./jobs.js";
export type { Job } from "./jobs.js";
export { InvalidPayload } from "./json.js";
export type { Json } from "./json.js";
export type { StandardSchema } from "./payloads.js";
export { logContext, logFields, openTelemetry } from "./middleware.js";
export type { LogFields, OpenTelemetryApi } from "./middleware.js";
export type { ErrorHook, Middleware } from "./pipeline.js";
export type { Backoff, JobDefaults } from "./policy.js";
export type { Update } from "./progress.js";
export type { Logger } from "./results.js";
export { SagaFailed, SagaNotFound } from "./sagas/reading.js";
export type { SagaFilter, SagaPage } from "./sagas/reading.js";
export type { SagaFunction, SagaOptions } from "./sagas/runner.js";
export type {
  CallOptions, ChildOptions, InputStepOptions, Saga, Signal, StepOptions, StepTimeout,
} from "./sagas/saga.js";
export type { SendOptions, SignalOptions, StartOptions } from "./sagas/senders.js";
export { defineSaga, SagaSuspended, StepFailed } from "./sagas/values.js";
export type { SagaDefinition, SagaInfo, SagaKey, SagaState, SendOutcome, StepInfo, Stored } from "./sagas/values.js";
export type { ScheduleOptions } from "./schedules.js";
export { currentStore, perStore, withStore } from "./stores.js";
export type { PerStore, Store } from "./stores.js";
export type { SubscriberOptions } from "./subscribers.js";
export { Worker } from "./worker.js";
export type { ReceiveOptions, WorkerOptions, WorkOptions } from "./worker.js";

// These functions use the tables of the default schema, without a prefix. In a handler, they follow its job's store.
export const migrate = client.migrate.bind(client);
export const emit = client.emit.bind(client);
export const emitMany = client.emitMany.bind(client);
export const enqueue = client.enqueue.bind(client);
export const tryEnqueue = client.tryEnqueue.bind(client);
export const enqueueMany = client.enqueueMany.bind(client);
export const getJob = client.getJob.bind(client);
export const listJobs = client.listJobs.bind(client);
export const waitForJob = client.waitForJob.bind(client);
export const cancelJob = client.cancelJob.bind(client);
export const rescheduleJob = client.rescheduleJob.bind(client);
export const setSchedule = client.setSchedule.bind(client);
export const deleteSchedule = client.deleteSchedule.bind(client);
export const startSaga = client.startSaga.bind(client);
export const signal = client.signal.bind(client);
export const cancelSaga = client.cancelSaga.bind(client);
export const getSaga = client.getSaga.bind(client);
export const listSagas = client.listSagas.bind(client);
export const waitForSaga = client.waitForSaga.bind(client);
export const claim = client.claim.bind(client);
export const answer = client.answer.bind(client);
export const inbox = client.inbox.bind(client);
export const sagaStep = client.sagaStep.bind(client);
