"""Runs a task of `django.tasks` as a job's handler, with the results and signals that Django's own backends give."""

import contextlib
import inspect
import json
import logging
import sys
import traceback
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from asgiref.sync import sync_to_async
from django.apps import apps
from django.conf import settings
from django.utils import timezone
from django.utils.module_loading import import_string

from .._attempt import Attempt, Handler
from .._calls import MAX_RESULT_BYTES, chosen_outcome, finished, path_of
from .._errors import Fail, ResultNotStored
from .._pipeline import is_failure
from .._statements import time_of
from .._values import write
from ._task_framework import base, normalize_json, signals

Status = base.TaskResultStatus
AnyTask = Any


def in_project_zone(time: datetime | None) -> datetime | None:
    return timezone.make_naive(time) if time and not settings.USE_TZ else time


def result_of(task: AnyTask, id: str, call: Mapping[str, Any], status: base.TaskResultStatus, *,
              enqueued_at: datetime | None = None, started_at: datetime | None = None,
              finished_at: datetime | None = None, attempts: int = 0,
              errors: Sequence[base.TaskError] = ()) -> "base.TaskResult[Any]":
    return base.TaskResult(task=task, id=id, status=status, enqueued_at=enqueued_at, started_at=started_at,
                           last_attempted_at=started_at, finished_at=finished_at, args=call["args"],
                           kwargs=call["kwargs"], backend=task.backend, errors=list(errors),
                           worker_ids=["postrider"] * attempts)


def as_enqueued(task: AnyTask, call: Mapping[str, Any]) -> AnyTask:
    """Applies what the caller has changed with `using`."""
    changes = dict(call.get("using") or {})
    if "run_after" in changes:
        changes["run_after"] = datetime.fromisoformat(changes["run_after"])
    return task.using(**changes) if changes else task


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


def json_form(returned: object) -> object:
    """Django's form, or that of any job's result for what Django does not convert, such as a date."""
    try:
        return normalize_json(returned)
    except TypeError:
        with contextlib.suppress(TypeError):
            return json.loads(write(returned))
        raise


class Run:
    """One attempt of a task."""

    def __init__(self, task: AnyTask, attempt: Attempt) -> None:
        if not is_call(attempt.payload):
            raise Fail("invalid_payload", "The payload of a task must have a list `args` and an object `kwargs`.")
        attempt._names_modules = True
        task, created_at = as_enqueued(task, attempt.payload), attempt._run["event"].get("created_at")
        self.attempt, self.sender = attempt, type(task.get_backend())
        self.result = result_of(task, attempt.job_id or "", attempt.payload, Status.RUNNING, attempts=attempt.number,
                                enqueued_at=in_project_zone(created_at and time_of(created_at)),
                                started_at=timezone.now())
        self.args = [*([base.TaskContext(task_result=self.result)] if task.takes_context else []), *self.result.args]

    def start(self) -> None:
        signals.task_started.send_robust(self.sender, task_result=self.result)

    def succeed(self, returned: object) -> object:
        """A value that cannot be stored fails the task, as in Django. Its work is done, so it is not retried."""
        try:
            value = json_form(returned)
            if len(write(value)) > MAX_RESULT_BYTES:
                raise ResultNotStored("The return value of a task can have at most 256 KiB of JSON.")
        except Exception as error:
            self._add_error(error)
            self._finish(Status.FAILED)
            raise Fail("exception", public_path(type(error))) from error
        self._finish(Status.SUCCESSFUL, value)
        return value

    def fail(self, error: BaseException) -> None:
        """The task has finished only if no retry follows."""
        outcome = chosen_outcome(error)
        if is_failure(error, self.attempt) and (outcome or self.attempt.is_last):
            self._add_error(error)
            self._finish(Status.FAILED)

    def _add_error(self, error: BaseException) -> None:
        path = public_path(type(error))
        self.result.errors.append(base.TaskError(exception_class_path=path if "." in path else f"builtins.{path}",
                                                 traceback="".join(traceback.format_exception(error))))

    def _finish(self, status: base.TaskResultStatus, value: object = None) -> None:
        for name, field in (("status", status), ("finished_at", timezone.now()), ("_return_value", value)):
            object.__setattr__(self.result, name, field)
        signals.task_finished.send_robust(self.sender, task_result=self.result)


def public_path(kind: type) -> str:
    return path_of(kind).replace("postrider._errors.", "postrider.")


def handler_of(path: str) -> Handler | None:
    if not (task := task_named(path)):
        return None

    def call(attempt: Attempt) -> object:
        run = Run(task, attempt)
        run.start()
        try:
            value = task.call(*run.args, **run.result.kwargs)
            if isinstance(value, Exception):
                finished(value)  # A returned outcome counts as raised.
        except BaseException as error:
            run.fail(error)
            raise
        return run.succeed(value)

    async def acall(attempt: Attempt) -> object:
        run = Run(task, attempt)
        await sync_to_async(run.start)()
        try:
            value = await task.acall(*run.args, **run.result.kwargs)
            if isinstance(value, Exception):
                finished(value)
        except GeneratorExit:
            raise
        except BaseException as error:
            await sync_to_async(run.fail)(error)
            raise
        return await sync_to_async(run.succeed)(value)

    return acall if inspect.iscoroutinefunction(task.func) else call
