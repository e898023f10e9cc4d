"""Runs handlers for the `postrider` program."""

import asyncio
import inspect
import os
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Literal, TypeVar, overload

from . import _django, _program, _subscribers
from ._attempt import Attempt, Frame, Handler
from ._calls import is_async, log
from ._errors import Duration, Error
from ._event import to_json
from ._event_types import EventType, type_of
from ._jobs import Job, attempt_options, name_of
from ._pipeline import ErrorHook, Middleware, Pipeline
from ._policy import JobDefaults, check_name, whole_number
from ._process import JOBS_WERE_RELEASED, StopSignals, is_imported_by_multiprocessing, take_standard_streams
from ._registration import COMMAND, registration_of
from ._sagas.api import SagaDecorator, SagaDefinition
from ._sagas.old_undos import wants_last_values
from ._schedules import Schedule, ScheduleOptions
from ._session import Session
from ._stores import Scope, Store
from ._subscribers import Events, Subscriber
from ._transactions import Connect, Tx, is_transactional
from ._writer import Writer

if TYPE_CHECKING:
    from typing import Unpack
    from zoneinfo import ZoneInfo

MAX_SCHEDULES, MAX_SCHEDULES_BYTES = 1000, 900_000
MAX_BYTES_WITH_NAMES = 100_000

H = TypeVar("H", bound=Handler)
P = TypeVar("P")
R = TypeVar("R")


class Worker:
    """A set of handlers. Plain functions run in threads, and `async` functions on the event loop.

    A handler succeeds by returning. It can raise Retry, Fail, Snooze or Cancelled. Any other exception goes to
    the logger "postrider", and the handler is retried.

    `queue_concurrency` limits the jobs that run at once from each named queue, as in {"reports": 2}.

    `unrouted` says what happens to a new event that no subscriber and no route matches, while this worker reads the
    events. It replaces the setting `relay.unrouted`, whose default is "hold".

    The process registers the worker's subscribers when it calls `migrate` or first writes an event, through a client
    with the same schema and prefix. Set `auto_subscribe` to False if that is another database, or if its role may not.

    A handler that still runs when the worker has stopped could overlap its job's next attempt, so the worker then ends
    the process with exit code 75. `keep_process` prevents that.
    """

    def __init__(self, *, concurrency: int = 10, schema: str = "", prefix: str = "",
                 keep_process: bool = False, queue_concurrency: Mapping[str, int] | None = None,
                 unrouted: Literal["hold", "discard", "fail"] | None = None, auto_subscribe: bool = True) -> None:
        if unrouted not in (None, "hold", "discard", "fail"):
            raise ValueError('unrouted must be "hold", "discard" or "fail".')
        self._unrouted, self._auto_subscribe = unrouted, auto_subscribe
        self._concurrency, self._names, self._keep_process = concurrency, (schema, prefix), keep_process
        self._queue_concurrency = {queue: whole_number(f"queue_concurrency[{queue!r}]", limit, 1, 1000)
                                   for queue, limit in (queue_concurrency or {}).items()}
        self._handlers: dict[tuple[str, str], Handler] = {}
        self._sessions: set[Session] = set()
        self._pipeline = Pipeline()
        self._sagas: dict[str, SagaDefinition[Any, Any]] = {}
        self._schedules: dict[str, Schedule] = {}
        self._retired: set[str] = set()
        """The limits that definitions state, until the worker has warned of a job that exceeds one."""
        self._jobs_left: int | None = None
        """The number of results after which the worker stops, if there is a limit."""
        self._was_signalled = self._has_warned_of_middleware = False

    @overload
    def job(self, name: Job[P] | Job[None] | str, *, on: EventType[P], ordered: bool = True,
            renamed_from: str | None = None, from_beginning: bool = False, **options: "Unpack[JobDefaults]",
            ) -> Callable[[Callable[[Attempt[P]], R]], Callable[[Attempt[P]], R]]: ...
    @overload
    def job(self, name: Job[P], *, cron: str | None = None, timezone: "str | ZoneInfo | None" = None,
            on: Events | None = None, ordered: bool = True, renamed_from: str | None = None,
            from_beginning: bool = False, **options: "Unpack[ScheduleOptions]",
            ) -> Callable[[Callable[[Attempt[P]], R]], Callable[[Attempt[P]], R]]: ...
    @overload
    def job(self, name: str, *, cron: str | None = None, timezone: "str | ZoneInfo | None" = None,
            on: Events | None = None, ordered: bool = True, renamed_from: str | None = None,
            from_beginning: bool = False, **options: "Unpack[ScheduleOptions]") -> Callable[[H], H]: ...
    def job(self, name: Job[Any] | str, *, cron: str | None = None, timezone: "str | ZoneInfo | None" = None,
            on: Events | EventType[Any] | None = None, ordered: bool = True, renamed_from: str | None = None,
            from_beginning: bool = False, **options: Any) -> Callable[[H], H]:
        """Registers the handler of a job. With a definition, the attempt's payload has the definition's type.

        With `cron`, it also calls `schedule` with the job's name, the time zone and the options.

        With `on`, the job is a subscriber: it runs for each event of these types or patterns, and an EventType decodes
        the payload. It gets the events of one aggregate in order, unless `ordered` is False. Later events wait behind a
        dead letter until it is retried or discarded, unless `on_failed` is "skip". Its name is its
        identity, so give the former one in `renamed_from` when you change it, and call `retire` when you remove it.
        With `from_beginning`, a new subscriber gets the retained events before any new one.
        """
        text = name_of(name)
        if cron is None and (timezone or (options and on is None)):
            raise TypeError("Only a handler with `cron` takes options, and one with `on` takes all but the time zone."
                            " Give a job's options to enqueue or to a"
                            f" definition: postrider.Job({text!r}, timeout=30).")
        if on is None and (renamed_from or from_beginning or not ordered):
            raise TypeError("Only a handler with `on` takes ordered, renamed_from and from_beginning.")
        subscriber = None if on is None else Subscriber(name, on, ordered, renamed_from, from_beginning, options)
        if cron is not None:
            self._declare(Schedule.of(text, name, None, cron, timezone or "UTC", options))

        def register(handler: H) -> H:
            if subscriber and (self._sessions or text in self._pipeline.subscribers):
                raise ValueError(f"Declare the subscriber {text} once, with all its events, before the worker starts.")
            self._register("job", text, handler)
            if subscriber:
                self._pipeline.subscribers[text] = subscriber
            if subscriber and self._auto_subscribe:
                registration_of(*self._names).add(self)
            if isinstance(name, Job):
                self._pipeline.definitions[text] = name
            return handler

        return register

    def retire(self, name: Job[Any] | str) -> None:
        """Ends a subscriber once no running worker declares it. Otherwise its events would wait for it."""
        check_name("job", text := name_of(name))
        self._retired.add(text)

    def subscribe(self, store: str | None = None, args: Sequence[str] = ()) -> None:
        """Registers the subscribers from a script that neither migrates nor writes, so that they miss no event."""
        if subscribers := self._subscribed():
            command = _program.command([*COMMAND, *args], *self._names)
            _subscribers.register(subscribers, command, _program.environment(store))
        self._on_subscribed()

    @overload
    def schedule(self, name: str, job: Job[P], payload: P, *, cron: str, timezone: "str | ZoneInfo" = "UTC",
                 **options: "Unpack[ScheduleOptions]") -> None: ...
    @overload
    def schedule(self, name: str, job: Job[None] | str, *, cron: str, timezone: "str | ZoneInfo" = "UTC",
                 **options: "Unpack[ScheduleOptions]") -> None: ...
    @overload
    def schedule(self, name: str, job: str, payload: object, *, cron: str, timezone: "str | ZoneInfo" = "UTC",
                 **options: "Unpack[ScheduleOptions]") -> None: ...
    def schedule(self, name: str, job: Job[Any] | str, payload: object = None, *, cron: str,
                 timezone: "str | ZoneInfo" = "UTC", **options: "Unpack[ScheduleOptions]") -> None:
        """Declares a schedule, which enqueues the job once at each of its times, however many workers declare it."""
        self._declare(Schedule.of(name, job, payload, cron, timezone, options))

    def use(self, middleware: Middleware) -> Middleware:
        """Runs every handler in the context manager that `middleware(attempt)` returns. The first is the outermost.

        Middleware can raise another exception or outcome than the handler's, but it cannot swallow one.
        """
        if not callable(middleware) or inspect.isgeneratorfunction(middleware) or is_async(middleware):
            raise TypeError("Middleware must return a context manager. Use a plain function with @contextmanager.")
        if inspect.isasyncgenfunction(inspect.unwrap(middleware)):
            raise TypeError("Use @contextmanager instead of @asynccontextmanager. It works for async handlers, too.")
        self._pipeline.middleware.append(middleware)
        return middleware

    def on_error(self, hook: ErrorHook) -> ErrorHook:
        """Calls `hook(error, attempt)` for each unexpected exception, each Fail, and a Retry in the last attempt."""
        if not callable(hook) or is_async(hook):
            raise TypeError("An error hook must be a plain function, not an `async` one.")
        self._pipeline.error_hooks.append(hook)
        return hook

    @overload
    def message(self, type: EventType[P]) -> Callable[[Callable[[Attempt[P]], R]], Callable[[Attempt[P]], R]]: ...
    @overload
    def message(self, type: str) -> Callable[[H], H]: ...
    def message(self, type: EventType[Any] | str) -> Callable[[H], H]:
        """Registers the handler of a type of received message, or of a pattern such as "order.*" or "*".

        A message goes to the handler of its exact type, or else to that of the longest pattern that matches.
        """
        def register(handler: H) -> H:
            self._register("message", type_of(type), handler)
            if isinstance(type, EventType):
                self._pipeline.event_types[type.name] = type
            return handler

        return register

    def saga(self, name: str, connect: Connect[Tx], *, version: int = 1, queue: str | None = None,
             announce: bool = False, deadline: Duration | None = None) -> SagaDecorator[Tx]:
        """Registers a function `(saga, input)` as a saga. `connect` is what `inbox` takes.

        A saga keeps the `version` with which it has started, and a worker with a lower one leaves it to others. With
        `announce`, it writes an event such as saga.NAME.completed when it ends or gets stuck. These need a route.
        When its `deadline` passes, a saga is compensated, or is only reported if it has passed its pivot.
        """
        wants_last_values()  # A misspelt value fails here, and not in the middle of a compensation.
        client = Writer(schema=self._names[0], prefix=self._names[1])

        def define(function: Any) -> SagaDefinition[Any, Any]:
            saga = SagaDefinition[Any, Any](client, self._pipeline, self._sagas, name, connect, function, version,
                                            queue, announce, deadline)
            self._register("message", f"saga.{name}.reply", self._register("job", f"saga.{name}", saga._handler()))
            self._sagas[name] = saga
            return saga

        return SagaDecorator(define)

    def work(self, store: str | None = None, *, queues: Sequence[str] | None = None, args: Sequence[str] = (),
             idle_timeout: Duration | None = None, relay: bool = False) -> None:
        """Starts `postrider worker` and runs jobs until SIGINT, SIGTERM or `stop`.

        `store` is the database URL, and `args` holds further options for the command. With `idle_timeout`, the call
        also returns when no job has run for that long; it waits at least 10 seconds for the first job. If Postrider
        has started this process with --stdio, all arguments are ignored.

        Without `queues`, it serves those of the setting `worker.queues`, or else "default" and the queues that its job
        definitions, subscribers, schedules and sagas name.

        With `relay`, the same child also delivers events to the routes of its configuration.
        """
        self._run_until_signal(self.awork(store, queues=queues, args=args, idle_timeout=idle_timeout, relay=relay))

    async def awork(self, store: str | None = None, *, queues: Sequence[str] | None = None, args: Sequence[str] = (),
                    idle_timeout: Duration | None = None, relay: bool = False) -> None:
        """Like `work`, on the running loop and without signal handlers. Cancelling it acts like a signal."""
        defaults = sorted(self._named_queues()) if queues is None else []
        names = [queues] if isinstance(queues, str) else queues or defaults
        args = [*args, "--relay"] if relay else args
        await self._serve(["worker", *(f"--queue={name}" for name in names), *args], store,
                          {"POSTRIDER_DEFAULT_QUEUES": ",".join(defaults)}, idle_timeout)

    def receive(self, store: str | None = None, *, broker: str = "", queue: str = "", consumer: str = "",
                args: Sequence[str] = (), relay: bool = False, renamed_from: str = "") -> None:
        """Starts `postrider receive` and handles the messages of a broker's queue. See `work`.

        What is left empty comes from the settings of `[receive]`. `renamed_from` is the first name of a renamed
        consumer, under which its receipts stay.
        """
        self._run_until_signal(self.areceive(store, broker=broker, queue=queue, consumer=consumer, args=args,
                                             relay=relay, renamed_from=renamed_from))

    async def areceive(self, store: str | None = None, *, broker: str = "", queue: str = "", consumer: str = "",
                       args: Sequence[str] = (), relay: bool = False, renamed_from: str = "") -> None:
        args = [*args, "--relay"] if relay else args
        flags = {"from-queue": queue, "consumer": consumer, "renamed-from": renamed_from}
        given = [f"--{name}={value}" for name, value in flags.items() if value]
        await self._serve(["receive", *given, *args], store, {"POSTRIDER_RECEIVE_FROM": broker}, None)

    def stop(self) -> None:
        """Lets running handlers finish, and starts no new ones. Any thread may call it."""
        for session in list(self._sessions):
            session.loop.call_soon_threadsafe(session.stop)

    def _register(self, kind: str, name: str, handler: H) -> H:
        if self._handlers.setdefault((kind, name), handler) is not handler:
            raise ValueError(f"The {kind} {name} already has a handler.")
        return handler

    def _find(self, run: Frame) -> Handler | None:
        if run.get("job"):
            return self._handlers.get(("job", run["job"]))
        prefix = run["event"]["type"]
        handler = self._handlers.get(("message", prefix))
        while handler is None and "." in prefix:
            prefix = prefix.rpartition(".")[0]
            handler = self._handlers.get(("message", f"{prefix}.*"))
        return handler or self._handlers.get(("message", "*"))

    def _declare(self, schedule: Schedule) -> None:
        if self._sessions:
            raise Error("The worker has already started. Use postrider.set_schedule to add a schedule at run time.")
        if self._schedules.setdefault(schedule.name, schedule) != schedule:
            raise ValueError(f"The worker already has a schedule with the name {schedule.name}.")

    def _subscribed(self) -> dict[str, Subscriber]:
        return {name: each for name, each in self._pipeline.subscribers.items() if name not in self._retired}

    def _on_subscribed(self) -> None:
        registration_of(*self._names).remove(self)

    def _own_store(self) -> str | None:
        """The database URL, if a framework knows it."""
        return None

    def _named_queues(self) -> set[str]:
        return {"default",
                *(job._defaults.get("queue") or "default" for job in self._pipeline.definitions.values()),
                *(subscriber.job.queue for subscriber in self._pipeline.subscribers.values()),
                *(schedule.queue for schedule in self._schedules.values()),
                *(saga.queue or "default" for saga in self._sagas.values())}

    def _declared(self) -> list[Frame]:
        return [schedule._asdict() for schedule in self._schedules.values()]

    def _job_names(self) -> list[str]:
        return [name for kind, name in self._handlers if kind == "job"]

    def _declarations(self) -> Frame:
        """The fields of `hello`. The handlers' names only serve warnings, so a large frame goes without them."""
        replies = {f"saga.{name}.reply" for name in self._sagas}
        fields: Frame = {"schedules": self._declared(), "retired": sorted(self._retired), "unrouted": self._unrouted,
                         "subscribers": [each.declaration() for each in self._pipeline.subscribers.values()],
                         "definitions": {name: attempt_options(job) for name, job in self._pipeline.definitions.items()
                                         if job._defaults}}
        names = {"jobs": self._job_names(),
                 "messages": [name for kind, name in self._handlers if kind == "message" and name not in replies]}
        if len(to_json(fields | names)) <= MAX_BYTES_WITH_NAMES:
            fields |= names
        return {name: value for name, value in fields.items() if value}

    def _wrapped_handler(self, run: Frame) -> Handler | None:
        handler = self._find(run)
        return None if handler is None else self._pipeline.around(handler)

    def _prepare(self, run: Frame, session: Session) -> tuple[Attempt, Handler | None]:
        attempt, handler = Attempt(run, session), self._find(run)
        attempt._shares_pool = bool(run.get("job_receipt")) and len(self._subscribed()) > 1
        if store := run.get("store"):
            attempt.store = Store(store["name"], store["schema"], store["prefix"])
            if session.stores or not any(self._names):  # Otherwise the application has named its one store's tables.
                attempt._scope = Scope(attempt.store, session.stores)
        if is_transactional(handler):
            attempt._is_recallable = True
            if run.get("share") and not session.stores and self._may_share():
                attempt._lines = session.lines
        return attempt, None if handler is None else self._pipeline.around(handler)

    def _may_share(self) -> bool:
        """Middleware may set up state for its message, such as a tenant, that a shared transaction would lack."""
        if self._pipeline.middleware and not self._has_warned_of_middleware:
            self._has_warned_of_middleware = True
            log.warning("Messages share no transactions, because the worker has middleware.")
        return not self._pipeline.middleware

    def _count_result(self) -> bool:
        if not self._jobs_left:
            return False
        self._jobs_left -= 1
        return self._jobs_left == 0

    def _run_until_signal(self, serving: Any) -> None:
        async def main() -> StopSignals:
            loop = asyncio.get_running_loop()

            def on_signal(hurry: bool) -> None:
                self._was_signalled = True
                loop.call_soon_threadsafe(self.stop)
                for session in list(self._sessions):
                    session.forward_signal(hurry)

            signals = StopSignals(on_signal)
            with signals:
                await serving
            return signals

        asyncio.run(main()).pass_on()

    async def _serve(self, words: list[str], store: str | None, variables: Mapping[str, str],
                     idle_timeout: Duration | None) -> None:
        if is_imported_by_multiprocessing():
            return
        _django.refuse_green_threads()
        if len(self._schedules) > MAX_SCHEDULES or len(to_json(self._declared()).encode()) > MAX_SCHEDULES_BYTES:
            raise ValueError("A worker can declare 1000 schedules with 900 kB in total. Use set_schedule for more.")
        child = None
        if os.environ.get("POSTRIDER_STDIO"):
            pipes, idle_timeout = take_standard_streams(), None
        else:
            variables = {**variables, "POSTRIDER_RELAY_UNROUTED": self._unrouted or ""}  # `hello` is late for --relay.
            environment = _program.environment(store) | {name: value for name, value in variables.items() if value}
            child = _program.Child(_program.command(words, *self._names), environment)
            assert child.process.stdout and child.process.stdin
            pipes = child.process.stdout, child.process.stdin
        session = Session(self._prepare, self._count_result, self._on_subscribed, child, idle_timeout,
                          self._keep_process)
        self._sessions.add(session)
        serving = asyncio.ensure_future(session.serve(*pipes, {
            "concurrency": self._concurrency, "queue_concurrency": self._queue_concurrency or None,
            **self._declarations()}))
        cancellation = None
        try:
            while not serving.done():
                try:
                    await asyncio.shield(serving)
                except asyncio.CancelledError as error:
                    cancellation = error
                    session.on_cancelled()
            serving.result()
        finally:
            self._sessions.remove(session)
            code = await asyncio.to_thread(child.process.wait) if child else 0
        if cancellation:
            raise cancellation
        if code != 0 and not (code == JOBS_WERE_RELEASED and session.stop_was_requested):
            raise _program.failure(words[0], code)
