"""Ready middleware for `Worker.use`, and the fields that identify an attempt in a log."""

import importlib
import logging
from collections.abc import Iterator
from contextlib import contextmanager

from ._attempt import Attempt
from ._event import current_event
from ._pipeline import ErrorHook, Middleware, is_failure

__all__ = ["ErrorHook", "LogContext", "Middleware", "log_fields", "opentelemetry"]


def log_fields(attempt: Attempt) -> dict[str, object]:
    """For a message, `job` is its type, `job_id` is its id and `queue` is its topic."""
    return {"job": attempt.job or attempt.type, "job_id": attempt.job_id or attempt.id,
            "queue": attempt.queue or attempt.topic or "", "attempt": attempt.number}


class LogContext(logging.Filter):
    """Adds the `log_fields` of the running attempt to each record. Outside of an attempt they are "-".

    Add it to a `logging.Handler`, because the filter of a logger does not see the records of its children.
    """

    def filter(self, record: logging.LogRecord) -> bool:
        event = current_event.get()
        fields = (log_fields(event) if isinstance(event, Attempt)
                  else dict.fromkeys(("job", "job_id", "queue", "attempt"), "-"))
        for name, value in fields.items():
            vars(record).setdefault(name, value)
        return True


def opentelemetry(tracer_provider: object = None) -> Middleware:
    """Runs each attempt in a consumer span, whose parent is the span that has written the job or the message.

    An exception's message can quote the payload, so the span gets only its type.
    """
    trace, propagate, context = (importlib.import_module(f"opentelemetry.{name}")
                                 for name in ("trace", "propagate", "context"))
    tracer = trace.get_tracer("postrider", tracer_provider=tracer_provider)

    @contextmanager
    def middleware(attempt: Attempt) -> Iterator[None]:
        fields = log_fields(attempt)
        attributes = {"messaging.system": "postrider",
                      "messaging.operation.name": "process", "messaging.operation.type": "process",
                      "messaging.destination.name": fields["queue"], "messaging.message.id": fields["job_id"],
                      "postrider.attempt": attempt.number}
        token = context.attach(propagate.extract(dict(attempt.headers)))  # This includes the baggage.
        try:
            with tracer.start_as_current_span(f"process {fields['job']}", kind=trace.SpanKind.CONSUMER,
                                              attributes=attributes, record_exception=False,
                                              set_status_on_exception=False) as span:
                try:
                    yield
                except BaseException as error:
                    if is_failure(error, attempt):
                        span.set_attribute("error.type", type(error).__name__)
                        span.set_status(trace.StatusCode.ERROR)
                    raise
        finally:
            context.detach(token)

    return middleware
