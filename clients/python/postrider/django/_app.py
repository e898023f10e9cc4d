"""The project's client and worker."""

import functools
import importlib
from contextlib import AbstractContextManager, nullcontext
from typing import TYPE_CHECKING, Any, TypeVar, overload

from django.conf import settings
from django.db import DEFAULT_DB_ALIAS, connections, router, transaction
from django.utils.module_loading import autodiscover_modules

from .. import _django, middleware
from .._attempt import Frame, Handler
from .._calls import log
from .._client import Client
from .._drivers import django_connection
from .._errors import NoTransaction, WrongStore
from .._jobs import Job
from .._stores import PerStore, current_scope, current_store
from .._worker import Worker
from .._writer import JobOptions
from . import _tenants
from ._settings import options, routed_model, store_in, store_url

if TYPE_CHECKING:
    from typing import Unpack

P = TypeVar("P")
BACKEND = "postrider.django.tasks.Backend"
task_queues: dict[str, str] = {}
"""The queue in the definition of each imported task, by the task's path."""


def task_settings() -> list[dict[str, Any]]:
    return [entry for entry in getattr(settings, "TASKS", {}).values() if entry.get("BACKEND") == BACKEND]


class ProjectWorker(Worker):
    """Also runs the tasks of `django.tasks`, whose jobs are named after their functions."""

    def _find(self, run: Frame) -> Handler | None:
        handler = super()._find(run)
        if handler or not run.get("job") or not task_settings():
            return handler
        from ._task_runs import handler_of  # Only a project with TASKS has that framework.

        return handler_of(run["job"])

    def _own_store(self) -> str:
        return store_url()

    def _job_names(self) -> list[str]:
        return [] if task_settings() else super()._job_names()  # A task is imported when its job arrives.

    def _named_queues(self) -> set[str]:
        return {*super()._named_queues(), *task_queues.values(),
                *(queue for entry in task_settings() for queue in entry.get("QUEUES", ()))}


@functools.cache
def client() -> Client:
    inject = importlib.import_module("opentelemetry.propagate").inject if options().OPENTELEMETRY else None
    return Client(schema=options().SCHEMA, prefix=options().PREFIX, inject=inject)


@functools.cache
def worker() -> Worker:
    made = ProjectWorker(concurrency=options().CONCURRENCY, schema=options().SCHEMA, prefix=options().PREFIX,
                         queue_concurrency=options().QUEUE_CONCURRENCY, unrouted=options().UNROUTED,
                         auto_subscribe=options().AUTO_SUBSCRIBE)
    if options().OPENTELEMETRY:
        made.use(middleware.opentelemetry())
    return made


def loaded_worker() -> Worker:
    """The worker, after the modules that register handlers have been imported."""
    autodiscover_modules("jobs", "sagas", *["tasks"] * bool(task_settings()))
    for module in options().IMPORTS:
        importlib.import_module(module)
    return worker()


def database() -> str:
    """The alias of the database that has Postrider's tables, or those of the current store."""
    chosen, scope = options(), current_scope()
    client()._place.of_job(scope)
    if (store := current_store()) and chosen.STORE_DATABASE:
        if (alias := chosen.STORE_DATABASE.replace("{store}", store.name)) not in connections:
            raise WrongStore(f"The store {store.name} needs the database {alias!r}. Add it to DATABASES.")
        return alias
    if scope and scope.has_own_database:
        raise WrongStore(f"The store {scope.store.name} has a database of its own. Name its alias in"
                         ' POSTRIDER["STORE_DATABASE"], as in "tenant_{store}".')
    if chosen.STORE_DATABASE:
        if routed := _routed_store_database():
            return routed
        _warn_of_missing_store(chosen.DATABASE)
    return chosen.DATABASE


def _routed_store_database() -> str | None:
    """The database to which the routers now send the app's rows, if it is that of a store."""
    main = options().DATABASE
    if store_in(main) and connections[main].in_atomic_block:
        return None  # It is a store too, and the job belongs into its open transaction.
    try:
        alias = router.db_for_write(routed_model())
    except Exception:  # Some routers raise while no tenant is selected.
        return None
    return alias if alias != DEFAULT_DB_ALIAS and store_in(alias) else None


@functools.cache
def _warn_of_missing_store(alias: str) -> None:
    log.warning("No store is chosen, so Postrider uses the database %r, which your workers may not serve. Choose the"
                " tenant's store with `with postrider.use_store(postrider.Store(name)):`.", alias)


def connect() -> AbstractContextManager[Any]:
    """The `connect` argument of `inbox` and `saga`, for the database that has Postrider's tables."""
    return django_connection(database())


vars(connect)["_for_store"] = PerStore(lambda _: connect)._for_store


@overload
def enqueue(job: Job[P], payload: P, **job_options: "Unpack[JobOptions]") -> str: ...
@overload
def enqueue(job: Job[None], **job_options: "Unpack[JobOptions]") -> str: ...
@overload
def enqueue(job: str, payload: object = None, **job_options: "Unpack[JobOptions]") -> str: ...
def enqueue(job: Any, payload: object = None, **job_options: "Unpack[JobOptions]") -> str:
    """Writes a job as `save` writes a row: in the open transaction, or else in one of its own. Returns its id."""
    connection = connections[database()]
    aliases = [each.alias for each in _django.atomic_connections()
               if not all(getattr(block, "_from_testcase", False) for block in each.atomic_blocks)]
    if aliases and connection.alias not in aliases:
        raise NoTransaction(
            f"The open transaction is on the database {aliases[0]!r}, but Postrider's tables are on"
            f" {connection.alias!r}, so the job would survive a rollback. Put atomic(using={connection.alias!r})"
            f" around the block, or enqueue in transaction.on_commit(..., using={aliases[0]!r}).")
    block = nullcontext() if connection.in_atomic_block else transaction.atomic(connection.alias)
    with block, _tenants.following(connection):
        return client().enqueue(connection, job, payload, **job_options)


@overload
async def aenqueue(job: Job[P], payload: P, **job_options: "Unpack[JobOptions]") -> str: ...
@overload
async def aenqueue(job: Job[None], **job_options: "Unpack[JobOptions]") -> str: ...
@overload
async def aenqueue(job: str, payload: object = None, **job_options: "Unpack[JobOptions]") -> str: ...
async def aenqueue(job: Any, payload: object = None, **job_options: "Unpack[JobOptions]") -> str:
    """Writes a job as `asave` writes a row. See `enqueue`."""
    return await _django.in_thread(lambda: enqueue(job, payload, **job_options))
