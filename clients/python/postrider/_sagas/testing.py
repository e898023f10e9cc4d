"""Runs sagas in a test, and checks stored sagas against changed code. None of it needs the program."""

import json
import uuid
from collections.abc import AsyncIterator, Callable, Collection, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple, TypeVar

from .._async_drivers import ASYNC
from .._attempt import Attempt, Handler
from .._client import Client
from .._drivers import SYNC, Operation, adapt, try_adapt
from .._errors import Duration, KeyReused, Refused, Retry
from .._made_up import Caller, acall, make_attempt
from .._policy import duration_ms
from .._run_jobs import arun_jobs, run_jobs
from .._statements import Due, Reply, Statements, Steps, text_of, time_of
from .._worker import Worker
from .api import SagaDefinition
from .calls import AnySaga, id_of, name_of
from .journal import Journal
from .runtime import Runtime, run_now
from .steps import Call, Step, child_ids
from .stops import Interrupted, Stuck
from .turn import Turn, as_job
from .user_steps import UserCode
from .values import FINISHED, Entry, Instance, SagaInfo, SagaKey, clean_code, json_of

T = TypeVar("T")
Signals = Mapping[str, object] | Sequence[tuple[str, object]]

A_YEAR = 366 * 86_400
MAX_LATE_RETRIES = 20
IDS_PER_PAGE = 500
INJECTED = "injected"
FAILURES: dict[str, tuple[Literal["refusal", "error"], ...]] = {
    "transaction": ("refusal", "error"), "step": ("refusal", "error"), "call": ("refusal", "error"),
    "children": ("refusal",)}


class Failure(NamedTuple):
    """A failure to inject into a step."""

    step: str
    kind: Literal["refusal", "error"] = "refusal"
    """After a refusal the step has had no effect. An error comes after the step's work, in every attempt."""


@dataclass(frozen=True)
class SagaRun(SagaInfo):
    done: list[str]
    """The names of the steps that have succeeded, in order."""
    undone: list[str]
    commands: list[tuple[str, Any]]
    """The type and the payload of each command that the saga or its children have sent."""
    errors: list[BaseException]
    """What the steps and the function have raised, except for refusals."""
    failure: Failure | None
    _possible_failures: list[Failure] = field(repr=False)


class Mismatch(NamedTuple):
    """A stored saga that this code would stop."""

    saga: str
    key: str
    reason: str
    step: str
    detail: str


def run_saga(worker: Worker, db: object, saga: AnySaga, key: SagaKey, input: object = None, *, signals: Signals = (),
             replies: Mapping[str, object] | None = None, fail: Failure | str | None = None,
             advance: Duration = A_YEAR) -> SagaRun:
    """Starts a saga, and runs it with `run_jobs` until it ends, is stuck, or waits for longer than `advance`.

    Time jumps from one timer to the next. A second call with the same key goes on with the same saga. An error of the
    function outside of its steps is raised.

    `signals` are sent first. `replies` says how a participant answers a type of command: with a payload, a Refused, or
    None for never. Any other command succeeds. `fail` is the name of a step to refuse, or a Failure.
    """
    return run_now(_Rehearsal(_Blocking(worker, db), saga, key, replies, fail).run(input, signals, advance))


async def arun_saga(worker: Worker, db: object, saga: AnySaga, key: SagaKey, input: object = None, *,
                    signals: Signals = (), replies: Mapping[str, object] | None = None,
                    fail: Failure | str | None = None, advance: Duration = A_YEAR) -> SagaRun:
    return await _Rehearsal(_Waiting(worker, db), saga, key, replies, fail).run(input, signals, advance)


def fail_each_step(worker: Worker, db: object, saga: AnySaga, input_of: Callable[[str], object], *,
                   signals: Signals = (), replies: Mapping[str, object] | None = None) -> Iterator[SagaRun]:
    """Runs the saga without a failure, and then once for each Failure that its steps can have.

    Each run has a new key, from which `input_of` makes the input. Check your data after each. After the pivot, a step
    gets one error and no refusal.
    """
    first = run_saga(worker, db, saga, key := _unused_key(), input_of(key), signals=signals, replies=replies)
    yield first
    for failure in first._possible_failures:
        yield run_saga(worker, db, saga, key := _unused_key(), input_of(key), signals=signals, replies=replies,
                       fail=failure)


async def afail_each_step(worker: Worker, db: object, saga: AnySaga, input_of: Callable[[str], object], *,
                          signals: Signals = (), replies: Mapping[str, object] | None = None) -> AsyncIterator[SagaRun]:
    first = await arun_saga(worker, db, saga, key := _unused_key(), input_of(key), signals=signals, replies=replies)
    yield first
    for failure in first._possible_failures:
        yield await arun_saga(worker, db, saga, key := _unused_key(), input_of(key), signals=signals, replies=replies,
                              fail=failure)


def check_histories(worker: Worker, db: object, *, finished: bool = False, queues: Collection[str] | None = None,
                    ignore: Collection[str] = ()) -> list[Mismatch]:
    """Returns the stored sagas that could run again, and that the worker would stop or would never run.

    It runs no step and writes nothing, so `db` can be a production database. `finished` also replays finished sagas.
    `queues` are those that your workers serve, by default the worker's own. `ignore` names the sagas of other programs.
    """
    return run_now(_HistoryCheck(_Blocking(worker, db), finished, queues, ignore).run())


async def acheck_histories(worker: Worker, db: object, *, finished: bool = False, queues: Collection[str] | None = None,
                           ignore: Collection[str] = ()) -> list[Mismatch]:
    return await _HistoryCheck(_Waiting(worker, db), finished, queues, ignore).run()


class _Blocking:
    """The test's connection, for synchronous tests."""

    def __init__(self, worker: Worker, db: object) -> None:
        if not isinstance(worker, Worker) or not worker._sagas:
            raise TypeError("The first argument must be a postrider.Worker that has a saga.")
        self.worker, self.db, self.client = worker, db, Client(schema=worker._names[0], prefix=worker._names[1])

    async def sql(self, operation: Operation[T]) -> T:
        return adapt(SYNC, self.db, self.client._tables).run_anywhere(operation)

    async def run_jobs(self, advance: float) -> None:
        run_jobs(self.worker, self.db, advance=advance)

    async def call(self, handler: Handler, attempt: Attempt) -> None:
        with closing(Caller()) as caller:
            caller.call(handler, attempt)


class _Waiting(_Blocking):
    async def sql(self, operation: Operation[T]) -> T:
        driver = try_adapt(ASYNC, self.db, self.client._tables)
        return await (driver.run_anywhere(operation) if driver else super().sql(operation))

    async def run_jobs(self, advance: float) -> None:
        await arun_jobs(self.worker, self.db, advance=advance)

    async def call(self, handler: Handler, attempt: Attempt) -> None:
        await acall(handler, attempt)


class _Rehearsal:
    def __init__(self, test: _Blocking, saga: AnySaga, key: SagaKey, replies: Mapping[str, object] | None,
                 fail: Failure | str | None) -> None:
        if name_of(saga) not in test.worker._sagas:
            raise LookupError(f"The worker has no saga {name_of(saga)!r}.")
        self.test, self.saga, self.key, self.id = test, test.worker._sagas[name_of(saga)], key, id_of(saga, key)
        self.replies, self.failure = replies or {}, Failure(fail) if isinstance(fail, str) else fail
        self.commands: list[tuple[str, Any]] = []
        self.errors: list[BaseException] = []
        self.has_injected = False

    async def run(self, input: object, signals: Signals, advance: Duration) -> SagaRun:
        client, left = self.test.client, duration_ms("advance", advance, 0, 3650) / 1000
        with suppress(KeyReused):  # A second call goes on with the first input.
            await self.test.sql(client._start(self.saga, self.key, input, None))
        for name, value in signals.items() if isinstance(signals, Mapping) else signals:
            await self.test.sql(client._signal(self.saga, self.key, name, value, None, None))
        await self.test.sql(self.resume_if_stuck)
        with self.intercepting():
            gap, late_retries = 0.0, 0
            while True:
                await self.test.run_jobs(gap)
                info = await self.test.sql(client._info(self.saga, self.key))
                assert info
                late_retries += info.stuck_reason == "retries_exhausted"
                if info.finished or info.stuck_reason not in ("", "retries_exhausted") or not left:
                    break
                if late_retries > MAX_LATE_RETRIES or (wait := await self.test.sql(_next_timer)) is None:
                    break
                left -= (gap := min(wait, left))
        if info.stuck_reason == "handler_failed" and self.errors:
            raise self.errors[-1]
        if self.failure and not self.has_injected:
            raise LookupError(f"The saga has not run a step {self.failure.step!r} that can fail in that way.")
        return await self.test.sql(lambda sql: self.summary(sql, info))

    def resume_if_stuck(self, sql: Statements) -> Steps[None]:
        journal = Journal(self.test.client, sql)
        if (instance := (yield from journal.instance(self.id))) and instance.stuck_reason:
            yield from journal.enqueue_turn(instance.saga, self.id, instance.progress["queue"])

    def summary(self, sql: Statements, info: SagaInfo) -> Steps[SagaRun]:
        entries = list((yield from Journal(self.test.client, sql).entries(self.id))[0].values())
        pivot = next((entry.n for entry in entries if entry.kind == "pivot"), len(entries) + 1)
        possible = [Failure(entry.name, kind) for entry in entries for kind in FAILURES.get(entry.kind, ())
                    if entry.n < pivot or kind == "error"]
        return SagaRun(**vars(info), done=[entry.name for entry in entries if entry.status == "ok"],
                       undone=[entry.name for entry in entries[::-1] if entry.undo == "done"], commands=self.commands,
                       errors=self.errors, failure=self.failure, _possible_failures=possible)

    @contextmanager
    def intercepting(self) -> Iterator[None]:
        definitions, hooks = self.test.worker._sagas.values(), self.test.worker._pipeline.error_hooks
        hooks.append(hook := lambda error, _: self.errors.append(error))
        for each in definitions:
            each._intercept = self.intercept
        try:
            yield
        finally:
            hooks.remove(hook)
            for each in definitions:
                each._intercept = None

    def intercept(self, step: Step) -> Step:
        failure = self.failure if self.failure and step.ledger.instance.id == self.id else None
        kind = next((kind for kind in FAILURES.get(step.kind, ()) if failure == (step.name, kind)), None)
        if isinstance(step, Call):
            vars(step)["send"] = lambda *arguments: self.answer(step, kind, *arguments)
        elif kind == "refusal":
            vars(step)["run"] = lambda entry: self.refuse(step, entry)
        elif kind and isinstance(step, UserCode):
            vars(step)["result_of"] = self.failing(step, step.result_of)
        return step

    def fails_now(self, step: Step) -> bool:
        fails, self.has_injected = not (self.has_injected and step.ledger.past_pivot), True
        return fails

    async def refuse(self, step: Step, entry: Entry) -> None:
        self.has_injected = True
        async with step.ledger.transaction(new_work=True):
            await step.give_up(entry, False, "failed" if step.kind == "children" else "refused", INJECTED)

    def failing(self, step: Step, result_of: Callable[[object, bool], str]) -> Callable[[object, bool], str]:
        def after_the_work(value: object, undoing: bool) -> str:
            if not undoing and self.fails_now(step):
                raise Retry(INJECTED)
            return result_of(value, undoing)
        return after_the_work

    def answer(self, step: Call, failure: str | None, journal: Journal, type: str,
               headers: dict[str, str]) -> Steps[None]:
        yield from Call.send(step, journal, type, headers)
        self.commands.append((type, json.loads(step.payload)))
        answer = self.replies.get(type, {})
        if failure and type == step.command and self.fails_now(step):
            answer = Refused(INJECTED) if failure == "refusal" else None
            step.timeout_ms = 0 if step.timeout_ms is None else step.timeout_ms
        if answer is not None:
            reply = (Reply("refused", clean_code(answer.code), "null") if isinstance(answer, Refused)
                     else Reply("ok", "", json_of("A reply", answer)))
            instance = step.ledger.instance
            yield from journal.store_reply(instance.saga, instance.id, headers["saga-command-id"], reply)


def _unused_key() -> str:
    return f"test-{uuid.uuid4().hex[:12]}"


def _next_timer(sql: Statements) -> Steps[float | None]:
    """Returns the seconds until the next job of any saga is due."""
    now, values = sql.time(Due())
    [(due, start)] = yield (f"SELECT {sql.time_text('min(available_at)')}, {sql.time_text(f'({now})')}"
                            f" FROM {sql.tables}outbox_deliveries WHERE status = 'pending' AND job LIKE ?",
                            (*values, "saga.%"))
    return None if due is None else max((time_of(due) - time_of(start)).total_seconds(), 0) + 0.5


class _HistoryCheck:
    def __init__(self, test: _Blocking, finished: bool, queues: Collection[str] | None,
                 ignore: Collection[str]) -> None:
        if isinstance(queues, str) or isinstance(ignore, str):
            raise TypeError("`queues` and `ignore` must be lists of names.")
        self.test, self.finished, self.ignore = test, finished, ignore
        self.queues = test.worker._named_queues() if queues is None else queues
        self.found: list[Mismatch] = []

    async def run(self) -> list[Mismatch]:
        after = ""
        while ids := await self.test.sql(_page(after, self.finished)):
            after, by_name = ids[-1], dict[str, list[str]]()
            for instance, can_run in await self.test.sql(self.with_children(ids)):
                if self.has_code_for(instance, can_run):
                    by_name.setdefault(instance.saga, []).append(instance.id)
            for name, own in by_name.items():
                attempt = make_attempt(f"saga.{name}")
                attempt._test_connection = self.test.db
                await self.test.call(_replaying(self.test.worker._sagas[name], own, self.found), attempt)
        return list(dict.fromkeys(self.found))

    def with_children(self, ids: list[str]) -> Operation[list[tuple[Instance, bool]]]:
        """Adds the completed children that a parent can still undo, and tells which sagas can run again."""
        def read(sql: Statements) -> Steps[list[tuple[Instance, bool]]]:
            journal, found, queue = Journal(self.test.client, sql), [], [(id, False) for id in ids]
            for id, is_child in queue:
                if not (instance := (yield from journal.instance(id))):
                    continue
                is_final = instance.progress.get("pivot") or instance.progress.get("erased")
                if is_child and (instance.state != "completed" or is_final):
                    continue
                can_run = is_child or instance.state not in FINISHED
                instance.input = ""  # A page could hold many large ones.
                found.append((instance, can_run))
                if can_run and not is_final:
                    queue += [(child, True) for entry in (yield from journal.entries(id))[0].values()
                              if entry.undo != "done" and not entry.skipped for child in child_ids(id, entry)]
            return found
        return read

    def has_code_for(self, instance: Instance, can_run: bool) -> bool:
        name, queue = instance.saga, instance.progress["queue"]
        definition = self.test.worker._sagas.get(name)
        if name in self.ignore:
            return False
        if can_run and not definition:
            self.found.append(Mismatch(name, instance.key, "unknown_saga", "", "The worker has no saga with this name."
                                       " Keep the old name registered, or ignore it if another program runs it."))
        elif can_run and queue not in self.queues:
            self.found.append(Mismatch(name, instance.key, "unserved_queue", "", f"The saga runs on the queue {queue}."
                                       " Keep serving that queue, and name it in `queues`."))
        return definition is not None


def _page(after: str, finished: bool) -> Operation[list[str]]:
    def read(sql: Statements) -> Steps[list[str]]:
        rows = yield (f"SELECT id FROM {sql.tables}saga_instances WHERE id > ? AND fingerprint = 'code'"
                      f"{' AND finished_at IS NULL' * (not finished)} ORDER BY id LIMIT {IDS_PER_PAGE}", (after,))
        return [text_of(id) for id, in rows]
    return read


def _replaying(definition: SagaDefinition[Any, Any], ids: list[str], found: list[Mismatch]) -> Handler:
    async def replay_all(runtime: Runtime) -> None:
        for id in ids:
            turn = Turn(definition, runtime, dry=True)
            try:
                ending = await turn.rehearse() if await turn.load(id) else None
            except Interrupted as interruption:  # A job would try again later, but the caller needs the cause.
                raise interruption.trouble or interruption from None
            # A running saga can add a step between the two reads of `load`.
            if isinstance(ending, Stuck) and len(turn.ledger.entries) <= turn.ledger.instance.step_count:
                detail = f"{ending.note} {ending.cause!r}" if ending.cause else ending.note
                found.append(Mismatch(definition.name, turn.ledger.instance.key, ending.reason, ending.step, detail))

    async def handle(attempt: Attempt) -> None:
        runtime = definition._runtime(attempt)
        await as_job(runtime, replay_all(runtime))

    def plain(attempt: Attempt) -> None:
        run_now(handle(attempt))

    return handle if definition._is_async else plain
