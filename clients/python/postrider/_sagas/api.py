"""The object that a saga's function gets, and the definition that a worker runs."""

import functools
import inspect
import json
from annotationlib import Format
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from datetime import timedelta
from typing import Any, Generic, TypeVar, cast, overload

from .._attempt import Attempt, Handler
from .._calls import is_async
from .._errors import Duration, Error, Fail
from .._payloads import is_record, reader_of
from .._pipeline import Pipeline
from .._policy import duration_ms, whole_number
from .._statements import Steps, check_names
from .._stores import PerStore, connect_of
from .._writer import Writer
from .journal import Journal, parse_reply
from .runtime import AsyncRuntime, Runtime, run_now
from .steps import Call, Children, Patch, Pivot, Sleep, Step, Wait
from .turn import Turn, as_job
from .typed import annotations_of, check_renames, presumed
from .user_steps import NO_INPUT, Outside, Transaction, UserCode, current_step
from .values import MAX_VALUE_BYTES, Entry, Signal, StepInfo, check_name, check_queue, check_saga_name, json_of

Tx = TypeVar("Tx", default=Any)
In = TypeVar("In")
Out = TypeVar("Out")
T = TypeVar("T")
Method = TypeVar("Method", bound=Callable[..., Awaitable[object]])
Delays = Sequence[Duration]

RETRY_DELAYS: Delays = (1, 5, 30, 120, 600, 1200, 1800)
UNDO_RETRY_DELAYS: Delays = (5, 30, 120, 600)


class SagaDefinition(Generic[In, Out]):
    """What `Worker.saga` makes of a function. Pass it in place of the saga's name to have inputs and results typed."""

    def __init__(self, client: Writer, pipeline: Pipeline, neighbours: "Mapping[str, SagaDefinition[Any, Any]]",
                 name: str, connect: Callable[[], Any], function: Callable[[Any, In], object], version: int,
                 queue: str | None, announce: bool, deadline: Duration | None = None) -> None:
        self.name, self.version = check_saga_name(name), whole_number("version", version, 1, 2**31 - 1)
        self.queue, self.announce = None if queue is None else check_queue(queue), announce
        self._deadline_ms = None if deadline is None else duration_ms("deadline", deadline, 1, 3650)
        if not callable(connect):
            raise TypeError("`connect` must return a context manager for a connection, as `pool.connection` does.")
        is_ours = str(getattr(connect, "__module__", "")).startswith("postrider.")
        if is_async(function) and is_ours and not isinstance(connect, PerStore):
            raise TypeError("Django has no asynchronous transactions. Define the saga with `def`, not `async def`.")
        inspect.signature(function, annotation_format=Format.FORWARDREF).bind("saga", "input")
        self.function, self._connect, self._client = function, connect, client
        self._pipeline, self._neighbours = pipeline, neighbours
        self._is_async, (self._input, self._result) = is_async(function), annotations_of(function)
        self._intercept: Callable[[Step], Step] | None = None
        """Set while `run_saga` runs, which also keeps a stuck saga from trying again."""

    def __repr__(self) -> str:
        return f"SagaDefinition({self.name!r}, version={self.version})"

    def _handler(self) -> Handler:
        def plain(attempt: Attempt) -> None:
            run_now(self._handle(attempt))

        return self._handle if self._is_async else plain

    def _runtime(self, attempt: Attempt) -> Runtime:
        tables, connect = self._client._place.of_job(attempt._scope), connect_of(attempt._scope, self._connect)
        return (AsyncRuntime if self._is_async else Runtime)(attempt, connect, tables)

    async def _handle(self, attempt: Attempt) -> None:
        attempt._is_recallable = True
        turn = Turn(self, self._runtime(attempt))

        async def write(operation: Callable[[Journal], Steps[None]]) -> None:
            async with turn.ledger.plain_transaction():
                await turn.ledger.sql(operation)

        if attempt.type == f"saga.{self.name}.reply":
            if "saga-replay" in attempt.headers:
                return
            id, command_id = attempt.headers.get("saga-id", ""), attempt.headers.get("saga-command-id", "")
            reply = parse_reply(attempt, MAX_VALUE_BYTES)
            if not reply or not all(len(each) == 36 and each.isprintable() for each in (id, command_id)):
                raise Fail("invalid_reply", "A reply needs the headers saga-id, saga-command-id and saga-answer, and at"
                                            " most 1 MiB of JSON.")
            storing = write(lambda journal: journal.store_reply(self.name, id, command_id, reply))
            return await as_job(turn.runtime, storing)
        payload = attempt.payload if attempt.type == f"saga.{self.name}" else None
        if not isinstance(payload, dict) or not isinstance(payload.get("id"), str):
            raise Fail("not_a_saga_job", f"Route only saga.{self.name}.reply to this job, and use start_saga to start.")
        await as_job(turn.runtime, write(lambda journal: journal.fire_timer(payload["id"], payload["timer"]))
                     if "timer" in payload else turn.run(payload["id"]))

    async def _call(self, turn: Turn) -> object:
        saga = AsyncSaga[Any](turn, self) if self._is_async else Saga[Any](turn, self)
        input = stored = json.loads(turn.ledger.instance.input)
        if (declared := self._input) and (is_record(declared.kind) or not turn.ledger.is_from_0_2):
            is_lenient = turn.ledger.entries and not is_record(declared.kind)
            input = declared.read_if_fitting(input) if is_lenient else declared.read(input)
            # Its starter may add fields. Only more of them than at the first reading can come from a rename.
            progress = turn.ledger.progress
            allowed = progress.get("unknown_fields", {}).get("0", 0) if turn.ledger.entries else None
            if (count := check_renames(stored, input, allowed)) and allowed is None:
                progress["unknown_fields"] = {"0": count}
        return await turn.runtime.call(self.function, saga, input)


class SagaDecorator(Generic[Tx]):
    def __init__(self, define: Callable[[Any], SagaDefinition[Any, Any]]) -> None:
        self._define = define

    @overload
    def __call__(self, function: "Callable[[AsyncSaga[Tx], In], Awaitable[Out]]") -> SagaDefinition[In, Out]: ...
    @overload
    def __call__(self, function: "Callable[[Saga[Tx], In], Out]") -> SagaDefinition[In, Out]: ...
    def __call__(self, function: Any) -> SagaDefinition[Any, Any]:
        return self._define(function)


def _reader(kind: type | None) -> Callable[[str], Any]:
    if kind is None:
        return json.loads
    read = reader_of(kind, {})
    return lambda text: read(json.loads(text))


def input_json(what: str, saga: SagaDefinition[Any, Any] | str, input: object) -> str:
    """Reads the input back, as the saga will. A saga known only by name is presumed to declare its type."""
    declared = saga._input if isinstance(saga, SagaDefinition) else presumed(cast(type, type(input)))
    text = json_of(what, input, read=declared.parse if declared and isinstance(saga, SagaDefinition) else None)
    if declared:
        declared.check(input, text)
    return text


def _delays(name: str, delays: Delays) -> list[int]:
    if delays is RETRY_DELAYS or delays is UNDO_RETRY_DELAYS:
        return [1000 * cast(int, delay) for delay in delays]
    return [duration_ms(f"Each of {name}", delay, 0, 3650) for delay in delays]


def _time_left(name: str, duration: Duration) -> int:
    """The time until a deadline is negative once that has passed."""
    seconds = duration.total_seconds() if isinstance(duration, timedelta) else duration
    return 0 if isinstance(seconds, int | float) and seconds < 0 else duration_ms(name, duration, 0, 3650)


def _timeout(timeout: Duration | None) -> int | None:
    return None if timeout is None else _time_left("timeout", timeout)


class BaseSaga:
    def __init__(self, turn: Turn, definition: SagaDefinition[Any, Any]) -> None:
        self._turn, self._definition = turn, definition
        instance = turn.ledger.instance
        self.id, self.name, self.key = instance.id, instance.saga, instance.key
        self.version = instance.version or turn.definition.version
        """The version with which this saga has started. Compare it to keep old steps for old sagas."""
        self.attempt: Attempt = turn.runtime.attempt
        """The job that runs the function now. A step that needs more than nine minutes extends it."""

    @property
    def current_step(self) -> StepInfo:
        """Tells an action or an undo which attempt it is."""
        if (step := current_step.get()) is None:
            raise Error("Only an action or an undo can read current_step.")
        return step

    def _enter(self, name: str) -> None:
        """Precedes the checks of a step's arguments, so that their errors are reported for this step."""
        self._turn.called = check_name("step", name)

    async def _reach(self, step: Step) -> Entry:
        self._enter(step.name)
        intercept = self._definition._intercept
        return await self._turn.reach(intercept(step) if intercept else step)

    async def _user_code(self, kind: type[UserCode], name: str, action: Callable[..., object],
                         undo: Callable[..., object] | None, input: object, retry_delays: Delays,
                         undo_retry_delays: Delays, returns: type | None, timeout: Duration | None = None) -> Any:
        self._enter(name)
        if not callable(action) or not (undo is None or callable(undo)):
            raise TypeError("A step's action and its undo must be functions.")
        step = kind(self._turn, name, action, undo, input, _reader(returns), returns,
                    None if timeout is None else duration_ms("timeout", timeout, 1, 1),
                    retry_delays=_delays("retry_delays", retry_delays),
                    undo_retry_delays=_delays("undo_retry_delays", undo_retry_delays))
        return step.returned(await self._reach(step))

    async def _call(self, name: str, command: str, payload: object, undo: str | None, timeout: Duration | None,
                    retry_delays: Delays, undo_retry_delays: Delays) -> Any:
        self._enter(name)
        check_names(command=command or "", undo=undo)
        if name.startswith("local/"):
            raise ValueError('The name of a call must not start with "local/".')
        body = json_of("A command", {} if payload is None else payload)
        entry = await self._reach(Call(self._turn, name, command, body, undo, _timeout(timeout),
                                       retry_delays=_delays("retry_delays", retry_delays),
                                       undo_retry_delays=_delays("undo_retry_delays", undo_retry_delays)))
        return json.loads(entry.result)

    async def _sleep(self, name: str, duration: Duration) -> None:
        self._enter(name)
        await self._reach(Sleep(self._turn, name, (), _time_left("A sleep", duration)))

    async def _wait_any(self, name: str, signals: Sequence[str], timeout: Duration | None) -> Signal | None:
        self._enter(name)
        if isinstance(signals, str) or not 0 < len(signals) <= 100:
            raise ValueError("`signals` must be a list of 1 to 100 names.")
        names = [check_name("signal", each) for each in signals]
        entry = await self._reach(Wait(self._turn, name, names, _timeout(timeout)))
        return Signal(entry.code, json.loads(entry.result)) if entry.code else None

    async def _wait(self, signal: str, timeout: Duration | None, name: str | None) -> Any:
        received = await self._wait_any(name or signal, [signal], timeout)
        return received.value if received else None

    async def _pivot(self) -> None:
        await self._reach(Pivot(self._turn, "@pivot"))

    async def _patched(self, patch: str, is_deprecated: bool) -> bool:
        turn, name = self._turn, "@patch/" + check_name("patch", patch)
        if name not in turn.patches:
            if has_patch := turn.has_patch(name):
                await self._reach(Patch(turn, name, is_deprecated))
            turn.patches[name] = has_patch
        return turn.patches[name]

    async def _map(self, name: str, saga: "SagaDefinition[Any, Any] | str", inputs: Iterable[object],
                   queue: str | None) -> Any:
        self._enter(name)
        if isinstance(inputs, str | bytes | set | frozenset):
            raise TypeError("`inputs` must be a list, or another collection that has an order.")
        child = saga.name if isinstance(saga, SagaDefinition) else check_saga_name(saga)
        known = saga if isinstance(saga, SagaDefinition) else self._definition._neighbours.get(child)
        queue = check_queue(queue or (known and known.queue) or self._turn.ledger.progress["queue"])
        encode = functools.partial(input_json, "The input of a child saga", known or child)
        version = known.version if known else 0
        entry = await self._reach(Children(self._turn, name, child, list(inputs), queue, version, encode))
        results, declared = json.loads(entry.result), saga._result if isinstance(saga, SagaDefinition) else None
        if not declared or not results or self._turn.ledger.is_from_0_2:
            return results
        return [declared.read_if_fitting(each) for each in results]


class Saga(BaseSaga, Generic[Tx]):
    """The steps of a saga. The function runs again from the top after each wait and each crash, and a step that has
    finished then returns its stored result. So outside of steps, use only the input and those results.

    Each step needs a name of its own. A result passes through JSON, even on the first run. A step raises Refused if it
    was refused, and StepFailed after its last attempt. If either leaves the function, the earlier steps are undone.
    """

    @overload
    def transaction(self, name: str, action: Callable[[Tx], T], *,
                    undo: Callable[[Tx, T], object] | None = None,
                    retry_delays: Delays = ..., undo_retry_delays: Delays = ...,
                    returns: type[T] | None = None) -> T: ...
    @overload
    def transaction(self, name: str, action: Callable[[Tx, In], T], *, input: In,
                    undo: Callable[[Tx, In, T], object] | None = None,
                    retry_delays: Delays = ..., undo_retry_delays: Delays = ...,
                    returns: type[T] | None = None) -> T: ...
    def transaction(self, name: str, action: Callable[..., object], *, input: object = NO_INPUT,
                    undo: Callable[..., object] | None = None, retry_delays: Delays = RETRY_DELAYS,
                    undo_retry_delays: Delays = UNDO_RETRY_DELAYS, returns: type | None = None) -> Any:
        """Runs `action(db)` in a transaction that also stores the step, so its changes and events happen once.

        `undo(db, result)` gets a transaction in the same way. An `input` is stored, and the calls are then
        `action(db, input)` and `undo(db, input, result)`. Give `returns` if the result is not a type of JSON, such as a
        dataclass or a datetime.
        """
        return run_now(self._user_code(Transaction, name, action, undo, input, retry_delays, undo_retry_delays,
                                       returns))

    @overload
    def step(self, name: str, action: Callable[[str], T], *,
             undo: Callable[[str, T | None], object] | None = None,
             retry_delays: Delays = ..., undo_retry_delays: Delays = ...,
             returns: type[T] | None = None, timeout: Duration | None = None) -> T: ...
    @overload
    def step(self, name: str, action: Callable[[str, In], T], *, input: In,
             undo: Callable[[str, In, T | None], object] | None = None,
             retry_delays: Delays = ..., undo_retry_delays: Delays = ...,
             returns: type[T] | None = None, timeout: Duration | None = None) -> T: ...
    def step(self, name: str, action: Callable[..., object], *, input: object = NO_INPUT,
             undo: Callable[..., object] | None = None, retry_delays: Delays = RETRY_DELAYS,
             undo_retry_delays: Delays = UNDO_RETRY_DELAYS, returns: type | None = None,
             timeout: Duration | None = None) -> Any:
        """Runs `action(key)` at least once, without a transaction. Pass the key on as an idempotency key.

        `undo(key, result)` gets the same key. Its result is None if the action's outcome is unknown. An `input` is
        stored, and the calls are then `action(key, input)` and `undo(key, input, result)`.

        An attempt of either fails after `timeout`. With one, both run on a thread of their own, which has the context
        variables but not the thread-local state of the caller.
        """
        return run_now(self._user_code(Outside, name, action, undo, input, retry_delays, undo_retry_delays, returns,
                                       timeout))

    def call(self, name: str, command: str, payload: object = None, *, undo: str | None = None,
             timeout: Duration | None = None, retry_delays: Delays = (),
             undo_retry_delays: Delays = UNDO_RETRY_DELAYS) -> Any:
        """Sends an event of the type `command` to a participant, and returns the payload of its reply."""
        return run_now(self._call(name, command, payload, undo, timeout, retry_delays, undo_retry_delays))

    def sleep(self, name: str, duration: Duration) -> None:
        run_now(self._sleep(name, duration))

    def wait(self, signal: str, timeout: Duration | None = None, *, name: str | None = None) -> Any:
        """Returns the value of the next signal with that name, or None after the timeout.

        The step has the signal's name, unless you give another.
        """
        return run_now(self._wait(signal, timeout, name))

    def wait_any(self, name: str, signals: Sequence[str], timeout: Duration | None = None) -> Signal | None:
        """Returns the first of these signals, or None after the timeout."""
        return run_now(self._wait_any(name, signals, timeout))

    def pivot(self) -> None:
        """Marks the point of no return. After it nothing is undone or cancelled, and steps are retried without end."""
        run_now(self._pivot())

    def patched(self, patch: str) -> bool:
        """Returns False if the saga has passed this place under older code, and otherwise True from now on.

        Put new steps under `if saga.patched("name")`, and those that they replace under `else`.
        """
        return run_now(self._patched(patch, False))

    def deprecate_patch(self, patch: str) -> None:
        """Takes the place of `patched` once no saga needs the old steps, so that a later release can drop the call."""
        run_now(self._patched(patch, True))

    @overload
    def map(self, name: str, saga: SagaDefinition[In, Out], inputs: Iterable[In], *,
            queue: str | None = None) -> list[Out]: ...
    @overload
    def map(self, name: str, saga: str, inputs: Iterable[object], *, queue: str | None = None) -> list[Any]: ...
    def map(self, name: str, saga: SagaDefinition[Any, Any] | str, inputs: Iterable[object], *,
            queue: str | None = None) -> Any:
        """Runs a child saga for each input at the same time, and returns their results in order.

        If one does not complete, the others are compensated, and the step raises StepFailed.
        """
        return run_now(self._map(name, saga, inputs, queue))

    @overload
    def child(self, name: str, saga: SagaDefinition[In, Out], input: In, *, queue: str | None = None) -> Out: ...
    @overload
    def child(self, name: str, saga: str, input: object = None, *, queue: str | None = None) -> Any: ...
    def child(self, name: str, saga: SagaDefinition[Any, Any] | str, input: object = None, *,
              queue: str | None = None) -> Any:
        """Runs one child saga, and returns its result."""
        return (run_now(self._map(name, saga, [input], queue)) or [None])[0]


def _must_be_awaited(method: Method) -> Method:
    """Counts the steps that have been called but not awaited, because Python would skip them with a mere warning."""
    @functools.wraps(method)
    def call(self: BaseSaga, /, *arguments: object, **options: object) -> Awaitable[object]:
        async def step() -> object:
            self._turn.unawaited -= 1
            return await method(self, *arguments, **options)

        self._turn.unawaited += 1
        return step()

    return cast(Method, call)


class AsyncSaga(BaseSaga, Generic[Tx]):
    """Saga for an `async` function. Await each step before you start the next."""

    @overload
    async def transaction(self, name: str, action: Callable[[Tx], Awaitable[T]], *,
                          undo: Callable[[Tx, T], Awaitable[object]] | None = None,
                          retry_delays: Delays = ..., undo_retry_delays: Delays = ...,
                          returns: type[T] | None = None) -> T: ...
    @overload
    async def transaction(self, name: str, action: Callable[[Tx, In], Awaitable[T]], *, input: In,
                          undo: Callable[[Tx, In, T], Awaitable[object]] | None = None,
                          retry_delays: Delays = ..., undo_retry_delays: Delays = ...,
                          returns: type[T] | None = None) -> T: ...
    @_must_be_awaited
    async def transaction(self, name: str, action: Callable[..., object], *, input: object = NO_INPUT,
                          undo: Callable[..., object] | None = None, retry_delays: Delays = RETRY_DELAYS,
                          undo_retry_delays: Delays = UNDO_RETRY_DELAYS, returns: type | None = None) -> Any:
        return await self._user_code(Transaction, name, action, undo, input, retry_delays, undo_retry_delays, returns)

    @overload
    async def step(self, name: str, action: Callable[[str], Awaitable[T]], *,
                   undo: Callable[[str, T | None], Awaitable[object]] | None = None,
                   retry_delays: Delays = ..., undo_retry_delays: Delays = ...,
                   returns: type[T] | None = None, timeout: Duration | None = None) -> T: ...
    @overload
    async def step(self, name: str, action: Callable[[str, In], Awaitable[T]], *, input: In,
                   undo: Callable[[str, In, T | None], Awaitable[object]] | None = None,
                   retry_delays: Delays = ..., undo_retry_delays: Delays = ...,
                   returns: type[T] | None = None, timeout: Duration | None = None) -> T: ...
    @_must_be_awaited
    async def step(self, name: str, action: Callable[..., object], *, input: object = NO_INPUT,
                   undo: Callable[..., object] | None = None, retry_delays: Delays = RETRY_DELAYS,
                   undo_retry_delays: Delays = UNDO_RETRY_DELAYS, returns: type | None = None,
                   timeout: Duration | None = None) -> Any:
        return await self._user_code(Outside, name, action, undo, input, retry_delays, undo_retry_delays, returns,
                                     timeout)

    @_must_be_awaited
    async def call(self, name: str, command: str, payload: object = None, *, undo: str | None = None,
                   timeout: Duration | None = None, retry_delays: Delays = (),
                   undo_retry_delays: Delays = UNDO_RETRY_DELAYS) -> Any:
        return await self._call(name, command, payload, undo, timeout, retry_delays, undo_retry_delays)

    @_must_be_awaited
    async def sleep(self, name: str, duration: Duration) -> None:
        await self._sleep(name, duration)

    @_must_be_awaited
    async def wait(self, signal: str, timeout: Duration | None = None, *, name: str | None = None) -> Any:
        return await self._wait(signal, timeout, name)

    @_must_be_awaited
    async def wait_any(self, name: str, signals: Sequence[str], timeout: Duration | None = None) -> Signal | None:
        return await self._wait_any(name, signals, timeout)

    @_must_be_awaited
    async def pivot(self) -> None:
        await self._pivot()

    @_must_be_awaited
    async def patched(self, patch: str) -> bool:
        return await self._patched(patch, False)

    @_must_be_awaited
    async def deprecate_patch(self, patch: str) -> None:
        await self._patched(patch, True)

    @overload
    async def map(self, name: str, saga: SagaDefinition[In, Out], inputs: Iterable[In], *,
                  queue: str | None = None) -> list[Out]: ...
    @overload
    async def map(self, name: str, saga: str, inputs: Iterable[object], *, queue: str | None = None) -> list[Any]: ...
    @_must_be_awaited
    async def map(self, name: str, saga: SagaDefinition[Any, Any] | str, inputs: Iterable[object], *,
                  queue: str | None = None) -> Any:
        return await self._map(name, saga, inputs, queue)

    @overload
    async def child(self, name: str, saga: SagaDefinition[In, Out], input: In, *, queue: str | None = None) -> Out: ...
    @overload
    async def child(self, name: str, saga: str, input: object = None, *, queue: str | None = None) -> Any: ...
    @_must_be_awaited
    async def child(self, name: str, saga: SagaDefinition[Any, Any] | str, input: object = None, *,
                    queue: str | None = None) -> Any:
        return (await self._map(name, saga, [input], queue) or [None])[0]
