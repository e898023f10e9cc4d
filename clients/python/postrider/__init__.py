"""Postrider's client: events and jobs in your own transactions, and handlers as functions."""

from ._attempt import Attempt
from ._client import Client
from ._codec import JsonCodec
from ._drivers import django_connection
from ._errors import (
    Cancelled,
    ContentConflict,
    Error,
    Fail,
    InvalidPayload,
    KeyReused,
    NoTransaction,
    ProgramError,
    Refused,
    ResultNotStored,
    Retry,
    SchemaOutdated,
    Snooze,
    TransactionEnded,
)
from ._event import Event, verify_webhook
from ._event_types import Codec, EventType
from ._job_rows import JobError, JobFailed, JobInfo, JobPage
from ._job_writes import Enqueued
from ._jobs import Job
from ._policy import Backoff
from ._sagas.api import AsyncSaga, Saga, SagaDefinition
from ._sagas.reading import SagaFailed, SagaPage
from ._sagas.values import SagaInfo, SendOutcome, Signal, StepFailed, StepInfo
from ._stores import Store, current_store, per_store, use_store
from ._worker import Worker

# These functions use the tables of the default schema, without a prefix. In a handler, they follow its job's store.
_default = Client()
migrate = _default.migrate
emit, aemit = _default.emit, _default.aemit
enqueue, aenqueue = _default.enqueue, _default.aenqueue
try_enqueue, atry_enqueue = _default.try_enqueue, _default.atry_enqueue
enqueue_many, aenqueue_many = _default.enqueue_many, _default.aenqueue_many
emit_many, aemit_many = _default.emit_many, _default.aemit_many
get_job, aget_job = _default.get_job, _default.aget_job
list_jobs, alist_jobs = _default.list_jobs, _default.alist_jobs
wait_for_job, await_for_job = _default.wait_for_job, _default.await_for_job
cancel_job, acancel_job = _default.cancel_job, _default.acancel_job
reschedule_job, areschedule_job = _default.reschedule_job, _default.areschedule_job
set_schedule, aset_schedule = _default.set_schedule, _default.aset_schedule
delete_schedule, adelete_schedule = _default.delete_schedule, _default.adelete_schedule
claim, aclaim = _default.claim, _default.aclaim
answer, aanswer = _default.answer, _default.aanswer
start_saga, astart_saga = _default.start_saga, _default.astart_saga
signal, asignal = _default.signal, _default.asignal
cancel_saga, acancel_saga = _default.cancel_saga, _default.acancel_saga
get_saga, aget_saga = _default.get_saga, _default.aget_saga
wait_for_saga, await_for_saga = _default.wait_for_saga, _default.await_for_saga
list_sagas, alist_sagas = _default.list_sagas, _default.alist_sagas
inbox, saga_step = _default.inbox, _default.saga_step

__all__ = [
    "AsyncSaga", "Attempt", "Backoff", "Cancelled", "Client", "Codec", "ContentConflict", "Enqueued", "Error", "Event",
    "EventType", "Fail", "InvalidPayload", "Job", "JobError", "JobFailed", "JobInfo", "JobPage", "JsonCodec",
    "KeyReused", "NoTransaction", "ProgramError", "Refused", "ResultNotStored", "Retry", "Saga", "SagaDefinition",
    "SagaFailed", "SagaInfo", "SagaPage", "SchemaOutdated", "SendOutcome", "Signal", "Snooze", "StepFailed", "StepInfo",
    "Store", "TransactionEnded", "Worker", "aanswer", "acancel_job", "acancel_saga", "aclaim", "adelete_schedule",
    "aemit", "aemit_many", "aenqueue", "aenqueue_many", "aget_job", "aget_saga", "alist_jobs", "alist_sagas", "answer",
    "areschedule_job", "aset_schedule", "asignal", "astart_saga", "atry_enqueue", "await_for_job", "await_for_saga",
    "cancel_job", "cancel_saga", "claim", "current_store", "delete_schedule", "django_connection", "emit", "emit_many",
    "enqueue", "enqueue_many", "get_job", "get_saga", "inbox", "list_jobs", "list_sagas", "migrate", "per_store",
    "reschedule_job", "saga_step", "set_schedule", "signal", "start_saga", "try_enqueue", "use_store", "verify_webhook",
    "wait_for_job", "wait_for_saga",
]
