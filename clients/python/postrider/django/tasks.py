"""A backend for `django.tasks`, and for the package django-tasks on versions before Django 6.0."""

import builtins
import inspect
import logging
import sys
from collections.abc import Mapping, Sequence
from datetime import datetime
from importlib.util import find_spec
from typing import TYPE_CHECKING, Any

from asgiref.sync import sync_to_async
from django.apps import apps
from django.conf import settings
from django.db import connections
from django.utils import timezone
from django.utils.module_loading import import_string

from .._attempt import Attempt, Handler
from .._errors import Fail
from .._job_rows import JobInfo
from .._jobs import Job
from . import _app
from ._settings import options

if TYPE_CHECKING or "django_tasks" in settings.INSTALLED_APPS or not find_spec("django.tasks"):
    from django_tasks import base, signals
    from django_tasks.backends.base import BaseTaskBackend
    from django_tasks.exceptions import TaskResultDoesNotExist
    from django_tasks.utils import normalize_json
else:
    from django.tasks import base, signals
    from django.tasks.backends.base import BaseTaskBackend
    from django.tasks.exceptions import TaskResultDoesNotExist
    from django.utils.json import normalize_json

__all__ = ["Backend"]

Status = base.TaskResultStatus
STATUSES = {"pending": Status.READY, "dispatched": Status.RUNNING, "completed": Status.SUCCESSFUL}
AnyTask = Any


class Backend(BaseTaskBackend):
    """Stores each task as a job that is named after its function, in the open transaction if there is one.

    OPTIONS holds options of jobs, such as `max_attempts` and `timeout`, for all tasks of this backend.
    """

    supports_async_task = supports_defer = supports_get_result = supports_priority = True

    def __init__(self, alias: str, params: dict[str, Any]) -> None:
        super().__init__(alias, params)
        Job("checked", **self.options)

    def validate_task(self, task: AnyTask) -> None:
        """Django calls this when a task is defined. With an empty QUEUES, nothing else names the task's queue."""
        super().validate_task(task)
        _app.task_queues.setdefault(task.module_path, task.queue_name)

    def enqueue(self, task: AnyTask, args: Any, kwargs: Any) -> "base.TaskResult[Any]":
        self.validate_task(task)
        payload = {"args": normalize_json(args), "kwargs": normalize_json(kwargs)}
        at = task.run_after and task.run_after.astimezone()
        # Django runs higher priorities first, and Postrider lower ones.
        chosen = {**self.options, "queue": task.queue_name, "priority": -int(task.priority), "at": at}
        result = result_of(task, _app.enqueue(task.module_path, payload, **chosen), payload, Status.READY,
                           enqueued_at=timezone.now())
        signals.task_enqueued.send(type(self), task_result=result)
        return result

    def get_result(self, result_id: str) -> "base.TaskResult[Any]":
        try:
            job = _app.client().get_job(connections[options().DATABASE], result_id)
        except ValueError:
            job = None
        if not job or not is_call(job.payload) or not (task := task_named(job.name)):
            raise TaskResultDoesNotExist(result_id)
        task = task.using(priority=-job.priority, queue_name=job.queue, backend=self.alias)
        status = STATUSES.get(job.status, Status.FAILED)
        result = result_of(task, result_id, job.payload, status, enqueued_at=in_project_zone(job.created_at),
                           started_at=in_project_zone(job.started_at), finished_at=in_project_zone(job.finished_at),
                           attempts=job.attempts + (status in (Status.RUNNING, Status.SUCCESSFUL)),
                           errors=errors_of(job))
        object.__setattr__(result, "_return_value", job.result)
        return result


def in_project_zone(time: datetime | None) -> datetime | None:
    return timezone.make_naive(time) if time and not settings.USE_TZ else time


def errors_of(job: JobInfo) -> list[base.TaskError]:
    """Tracebacks can quote payloads, so they are only in the worker's log."""
    if not job.error_code or job.status == "completed":
        return []
    name = (job.error_detail or "").partition(" ")[0].rstrip(":")
    is_builtin = job.error_code == "exception" and inspect.isclass(getattr(builtins, name, None))
    return [base.TaskError(exception_class_path=f"builtins.{name}" if is_builtin else "postrider.Error",
                           traceback=f"{job.error_code}: {job.error_detail}")]


def result_of(task: AnyTask, id: str, call: Mapping[str, Any], status: base.TaskResultStatus, *,
              enqueued_at: datetime | None = None, started_at: datetime | None = None,
              finished_at: datetime | None = None, attempts: int = 0,
              errors: Sequence[base.TaskError] = ()) -> "base.TaskResult[Any]":
    return base.TaskResult(task=task, id=id, status=status, enqueued_at=enqueued_at, started_at=started_at,
                           last_attempted_at=started_at, finished_at=finished_at, args=call["args"],
                           kwargs=call["kwargs"], backend=task.backend, errors=list(errors),
                           worker_ids=["postrider"] * attempts)


def is_call(payload: object) -> bool:
    return (isinstance(payload, dict) and isinstance(payload.get("args"), list)
            and isinstance(payload.get("kwargs"), dict))


def task_named(path: str) -> AnyTask | None:
    """A job's name is data, so it can only cause the import of a module that belongs to an installed app."""
    module = path.rpartition(".")[0]
    if module not in sys.modules and not apps.get_containing_app_config(module):
        return None
    try:
        task = import_string(path)
    except Exception:
        logging.getLogger("postrider").exception("The task %s cannot be imported.", path)
        return None
    return task if isinstance(task, base.Task) else None


def started(task: AnyTask, attempt: Attempt) -> tuple["base.TaskResult[Any]", list[Any]]:
    """The task's result and its positional arguments."""
    if not is_call(attempt.payload):
        raise Fail("invalid_payload", "The payload of a task must have a list `args` and an object `kwargs`.")
    result = result_of(task, attempt.job_id or "", attempt.payload, Status.RUNNING, started_at=timezone.now(),
                       attempts=attempt.number)
    return result, [*([base.TaskContext(task_result=result)] if task.takes_context else []), *result.args]


def finish(result: "base.TaskResult[Any]", status: base.TaskResultStatus, value: object = None) -> None:
    for name, field in (("status", status), ("finished_at", timezone.now()), ("_return_value", value)):
        object.__setattr__(result, name, field)
    signals.task_finished.send_robust(Backend, task_result=result)


def is_final(error: Exception, attempt: Attempt) -> bool:
    return isinstance(error, Fail) or attempt.is_last


def handler_of(path: str) -> Handler | None:
    if not (task := task_named(path)):
        return None

    def call(attempt: Attempt) -> object:
        result, args = started(task, attempt)
        signals.task_started.send_robust(Backend, task_result=result)
        try:
            value = task.call(*args, **result.kwargs)
        except Exception as error:
            if is_final(error, attempt):
                finish(result, Status.FAILED)
            raise
        finish(result, Status.SUCCESSFUL, value)
        return value

    async def acall(attempt: Attempt) -> object:
        result, args = started(task, attempt)
        await signals.task_started.asend_robust(Backend, task_result=result)
        try:
            value = await task.acall(*args, **result.kwargs)
        except Exception as error:
            if is_final(error, attempt):
                await sync_to_async(finish)(result, Status.FAILED)
            raise
        await sync_to_async(finish)(result, Status.SUCCESSFUL, value)
        return value

    return acall if inspect.iscoroutinefunction(task.func) else call
