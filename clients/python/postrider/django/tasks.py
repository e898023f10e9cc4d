"""A backend for `django.tasks`, and for the package django-tasks on versions before Django 6.0."""

import builtins
from typing import Any

from django.db import connections
from django.utils import timezone
from django.utils.module_loading import import_string

from .._job_rows import JobInfo
from .._jobs import Job
from . import _app, _tenants
from ._task_framework import BaseTaskBackend, TaskResultDoesNotExist, base, normalize_json, signals
from ._task_runs import AnyTask, Status, as_enqueued, in_project_zone, is_call, result_of, task_named

__all__ = ["Backend"]

STATUSES = {"pending": Status.READY, "dispatched": Status.RUNNING, "completed": Status.SUCCESSFUL}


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
        if changes := changes_of(task):
            payload["using"] = changes
        at = task.run_after and task.run_after.astimezone()
        # Django runs higher priorities first, and Postrider lower ones.
        chosen = {**self.options, "queue": task.queue_name, "priority": -int(task.priority), "at": at}
        result = result_of(task, _app.enqueue(task.module_path, payload, **chosen), payload, Status.READY,
                           enqueued_at=timezone.now())
        signals.task_enqueued.send(type(self), task_result=result)
        return result

    def get_result(self, result_id: str) -> "base.TaskResult[Any]":
        try:
            with _tenants.following(connection := connections[_app.database()]):
                job = _app.client().get_job(connection, result_id)
        except ValueError:
            job = None
        if not job or not is_call(job.payload) or not (task := task_named(job.name)):
            raise TaskResultDoesNotExist(result_id)
        task = as_enqueued(task, job.payload).using(priority=-job.priority, queue_name=job.queue, backend=self.alias)
        status = Status.FAILED if job.result_dropped else STATUSES.get(job.status, Status.FAILED)
        result = result_of(task, result_id, job.payload, status, enqueued_at=in_project_zone(job.created_at),
                           started_at=in_project_zone(job.started_at), finished_at=in_project_zone(job.finished_at),
                           attempts=job.attempts + (job.status in ("dispatched", "completed")),
                           errors=errors_of(job))
        object.__setattr__(result, "_return_value", None if job.result_dropped else job.result)
        return result


def changes_of(task: AnyTask) -> dict[str, object]:
    """The fields in which the task differs from its definition, so that the worker's TaskResult has them too."""
    try:
        defined = import_string(task.module_path)
    except ImportError:  # The task is enqueued while its module is imported.
        defined = None
    return {name: getattr(task, name) for name in ("priority", "queue_name", "backend", "run_after")
            if getattr(task, name) not in (None, getattr(defined, name, None))}


def errors_of(job: JobInfo) -> list[base.TaskError]:
    """One for each failed attempt. Without stored failures, as in a test, it describes only the last one."""
    errors = [task_error(each.code, each.detail, each.stack or each.message) for each in job.errors]
    if job.result_dropped:
        return [*errors, base.TaskError(exception_class_path="postrider.ResultNotStored",
                                        traceback=f"{job.error_code}: {job.error_detail}")]
    if not job.error_code or job.status == "completed" or (job.status in STATUSES and (errors or not job.attempts)):
        return errors
    is_listed = errors and job.status in ("failed", "discarded")
    return errors if is_listed else [*errors, task_error(job.error_code, job.error_detail or "", "")]


def task_error(code: str, detail: str, stack: str) -> base.TaskError:
    path = detail.partition(" ")[0].rstrip(":") if code == "exception" else ""
    if "." not in path:
        path = f"builtins.{path}" if isinstance(getattr(builtins, path, None), type) else "postrider.Error"
    return base.TaskError(exception_class_path=path, traceback=stack or f"{code}: {detail}")
