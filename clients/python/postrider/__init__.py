"""Postrider's client: events and jobs in your own transactions, and handlers as functions."""

from ._client import Client
from ._drivers import django_connection
from ._errors import (
    Cancelled,
    ContentConflict,
    Error,
    Fail,
    KeyReused,
    NoTransaction,
    ProgramError,
    Refused,
    Retry,
    SchemaOutdated,
    Snooze,
    TransactionEnded,
)
from ._event import Event, verify_webhook
from ._worker import Attempt, Worker

# These functions use the tables of the default schema, without a prefix.
_default = Client()
migrate = _default.migrate
emit, aemit = _default.emit, _default.aemit
enqueue, aenqueue = _default.enqueue, _default.aenqueue
claim, aclaim = _default.claim, _default.aclaim
answer, aanswer = _default.answer, _default.aanswer
inbox, saga_step = _default.inbox, _default.saga_step

__all__ = [
    "Attempt", "Cancelled", "Client", "ContentConflict", "Error", "Event", "Fail", "KeyReused", "NoTransaction",
    "ProgramError", "Refused", "Retry", "SchemaOutdated", "Snooze", "TransactionEnded", "Worker", "aanswer", "aclaim",
    "aemit", "aenqueue", "answer", "claim", "django_connection", "emit", "enqueue", "inbox", "migrate", "saga_step",
    "verify_webhook",
]
