"""One run of a saga's function: it replays the journal, performs new steps, and ends, waits or compensates."""

import contextvars
import dataclasses
import inspect
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import asynccontextmanager
from datetime import datetime, timezone
from typing import Any, Protocol, TypeVar

from .._calls import log
from .._database_errors import is_conflict, is_outage
from .._error_text import error_text
from .._errors import Cancelled, Error, InvalidPayload, NotStarted, Outcome, Postponed, Refused
from .._outages import follows_cancellation
from .._pipeline import Pipeline
from .._statements import Due, Steps, time_of
from .._writer import Writer
from .captures import Assignments
from .journal import INPUT, REFUSAL, RESULT, STEP, UNDO, Journal, Row
from .runtime import Runtime, in_context
from .stops import Interrupted, Stop, Stuck, Suspended, TurnBack, Undone
from .typed import Declared, error_of
from .values import (
    FINISHED,
    MAX_JOURNAL_BYTES,
    MAX_STEPS,
    Entry,
    Instance,
    Line,
    clean_code,
    json_of,
)

T = TypeVar("T")

TURN_SECONDS = 60
MAX_RECHECK_SECONDS = 30
DEPLOYMENT_SECONDS = 600
STUCK_STATES = {"unknown_version": "needs_version", "definition_changed": "needs_version", "undo_failed": "undo_failed"}
RECHECKED = ("unknown_version", "definition_changed", "handler_failed", "refused_after_pivot")
CANCELLABLE = ("handler_failed", "invalid_result", "limit_exceeded")


class Definition(Protocol):
    """What a turn needs of a SagaDefinition."""

    version: int
    queue: str | None
    announce: bool
    _client: Writer
    _pipeline: Pipeline
    _intercept: Any
    _result: Declared | None

    async def _call(self, turn: "Turn") -> object: ...


class Step(Protocol):
    """What a turn needs of the classes in steps.py."""

    name: str
    retry_delays: Sequence[int]

    @property
    def kind(self) -> str: ...
    @property
    def has_undo(self) -> bool: ...
    @property
    def has_code(self) -> bool: ...
    def check_input(self, stored: str | None) -> None: ...
    def on_next_step(self) -> None: ...
    def check_undo(self) -> None: ...
    def take_over(self, earlier: Any) -> None: ...
    async def run(self, entry: Entry) -> None: ...
    async def undo(self, entry: Entry) -> None: ...


def database_trouble(error: Exception) -> Interrupted:
    if isinstance(error, NotStarted):
        return Interrupted(error)
    if is_conflict(error):
        return Interrupted(Postponed("database_conflict", 0.2))
    log.error("A saga cannot use its database, and will try again.", exc_info=error)
    return Interrupted(Postponed("database_failed", 1 if is_outage(error) else 10), error)


class Turn:
    instance: Instance

    def __init__(self, definition: Definition, runtime: Runtime, *, dry: bool = False) -> None:
        """A dry turn only replays, and stops where it would write."""
        self.definition, self.runtime, self.dry = definition, runtime, dry
        self.entries: dict[str, Entry] = {}
        self.reached: dict[str, Step] = {}
        self.unreached: dict[str, Entry] = {}
        self.values: dict[str, str] = {}
        """The inputs and refusals of the steps, by the names of their rows."""
        self.displaced: set[str] = set()
        """What stored commands and children were given, where the function gives them something else now."""
        self.assignments: Assignments = {}
        self.patches: dict[str, bool] = {}
        self.stopped: Stop | None = None
        self.active: str | None = None
        self.has_ended = self.is_cancelled = False
        self.result_bytes = self.input_bytes = self.unawaited = 0
        self._undoing: Step | None = None
        """The step for whose undo the function runs once more."""
        self._written_values: dict[str, str] = {}
        self._written: Entry | None = None
        self._found: tuple[str, dict[str, Any]] = "", {}
        """How the turn has found the saga stuck. An outside step clears that mark whenever it begins."""
        self._ends_at = time.monotonic() + TURN_SECONDS

    @property
    def progress(self) -> dict[str, Any]:
        return self.instance.progress

    @property
    def past_pivot(self) -> bool:
        return bool(self.progress.get("pivot"))

    @property
    def is_from_0_2(self) -> bool:
        """Whether a worker of 0.2.0 has stored the first step. That applied only the annotation of a record."""
        return bool(self.entries) and not self.progress.get("typed")

    # The course of a turn.

    async def run(self, id: str) -> None:
        try:
            if await self._prepare(id):
                context = contextvars.copy_context()
                await self._conclude(await self.replay(), context)
        except Stuck as stuck:
            self._leave_to_newer_code(stuck)
            await self._report(stuck)

    def _leave_to_newer_code(self, stuck: Stuck) -> None:
        """During a deployment another worker has that code, so the job is put off until one has had time to come."""
        is_newer = stuck.reason == "unknown_version" or (
            stuck.reason == "definition_changed" and any(entry.kind == "patch" for entry in self.unreached.values()))
        attempt = self.runtime.attempt
        if is_newer and not attempt._joins_transaction and (created_at := attempt._run["event"].get("created_at")):
            age = (datetime.now(timezone.utc) - time_of(created_at)).total_seconds()
            if age < DEPLOYMENT_SECONDS:
                raise Interrupted(Postponed("newer_saga", min(max(age / 10, 1), 15)))

    async def load(self, id: str) -> bool:
        """Returns False if there is nothing to run."""
        async with self.plain_transaction():
            instance = await self.sql(lambda journal: journal.instance(id))
            if instance is None:
                return False
            self.instance = instance
            self._found = instance.stuck_reason, instance.progress.get("stuck", {})
            if instance.state in FINISHED and not await self._must_reopen():
                return False
            if instance.progress["entries"] or not instance.is_untouched:
                self.entries, self.values = await self.sql(lambda journal: journal.entries(id))
        self.input_bytes = sum(len(value.encode()) for row, value in self.values.items() if row.startswith(INPUT))
        self.unreached = {name: entry for name, entry in self.entries.items() if not entry.skipped}
        self.result_bytes = sum(len(entry.result.encode()) for entry in self.entries.values())
        return True

    async def _must_reopen(self) -> bool:
        if self.dry:
            return not self.progress.get("erased")
        if self.instance.state != "completed" or self.past_pivot or self.progress.get("erased"):
            return False
        return bool(await self.sql(lambda journal: journal.row(self.instance.id, UNDO)))

    async def _prepare(self, id: str) -> bool:
        if not await self.load(id):
            return False
        is_known = self.instance.version <= self.definition.version
        if is_known and self.instance.is_untouched and self.definition.queue not in (None, self.progress["queue"]):
            async with self.transaction():
                self.progress["queue"] = self.definition.queue
                await self.save(None)
        if self.runtime.attempt.queue != self.progress["queue"]:  # A serial key holds within one queue only.
            async with self.plain_transaction():
                await self.sql(lambda journal: journal.enqueue_turn(self.instance.saga, id, self.progress["queue"]))
            return False
        if is_known and self.instance.state == "completed":
            async with self.transaction():
                await self._turn_back("cancelled", cancelled=True)
        return True

    async def replay(self) -> str | Refused | Stop:
        """Runs the function. Returns its result as JSON, the refusal that has left it, or what has stopped it."""
        if self.instance.version > self.definition.version:
            return Stuck("unknown_version", "", f"The saga has version {self.instance.version}, but a worker has only"
                                                f" {self.definition.version}. Deploy the newer code.")
        if len(self.entries) != self.progress["entries"]:
            return Stuck("journal_damaged", "", f"The journal has {len(self.entries)} of {self.progress['entries']}"
                                                " steps. Restore the saga's rows of saga_barrier.")
        ending: str | Refused | Stop
        try:
            ending = self._result_of(await self.definition._call(self))
        except (Stop, Refused) as error:
            ending = error
        except (KeyboardInterrupt, GeneratorExit):
            raise
        except BaseException as error:
            ending = self._stop_for(error, next(reversed(self.reached), ""), "The function")
        self._leave_step()
        if self.active is not None or self.unawaited:
            self.stopped = self.stopped or Stuck("handler_failed", self.active or "", "A step has not been awaited.")
            await self.runtime.until(lambda: self.active is None)
        ending, self.stopped, self.has_ended = self.stopped or ending, None, True
        if self.unreached and not isinstance(ending, Stuck | Interrupted):
            return self._not_reached("ends")
        return ending

    async def rehearse(self) -> str | Refused | Stop:
        """Replays a dry turn, and also finds what would stop its compensation."""
        ending = await self.replay()
        try:
            for name, step in () if isinstance(ending, Stuck) else self.reached.items():
                if name in self.entries and self.is_undo_open(step, self.entries[name]):
                    step.check_undo()
        except Stuck as stuck:
            return stuck
        return ending

    def _result_of(self, value: object) -> str:
        result = self.encode_result("", value)
        if self.instance.parent_id and (declared := self.definition._result):
            try:
                declared.check(value, result)
            except InvalidPayload as error:
                raise Stuck("invalid_result", "", "The result would not reach the parent as the type that the function"
                                                  " declares. Change the code, and resume the saga.", error) from None
        return result

    async def _conclude(self, ending: str | Refused | Stop, context: contextvars.Context) -> None:
        can_turn_back = isinstance(ending, Stuck) and ending.reason in CANCELLABLE and not self.unreached
        if isinstance(ending, Stop) and not isinstance(ending, TurnBack) and not can_turn_back:
            raise ending
        if not self.progress["turned_back"]:
            async with self.transaction():
                if isinstance(ending, Refused) and not self.past_pivot:
                    await self._turn_back(clean_code(ending.code), cancelled=False)
                elif self.is_cancelled:
                    await self._turn_back("cancelled", cancelled=True)
                elif isinstance(ending, Refused):
                    raise Stuck("refused_after_pivot", next(reversed(self.reached), ""),
                                f"The refusal {clean_code(ending.code)} has left the function after its pivot.")
                elif isinstance(ending, Stop):
                    raise ending
                else:
                    return await self._finish("completed", ending)
        steps = self.reached
        for entry in reversed(list(self.entries.values())):
            if entry.skipped:
                continue
            if steps[entry.name].has_code and self.is_undo_open(steps[entry.name], entry):
                await self.runtime.release()  # A connection is closed in the context in which it was opened.
                await in_context(context.copy(), self._undo_in_place(steps[entry.name]))
            else:
                await self._undo(steps[entry.name], entry)
        async with self.transaction():
            await self._finish("cancelled" if self.progress["cancelled"] else "compensated", None)

    async def _turn_back(self, code: str, *, cancelled: bool) -> None:
        self.progress.update(turned_back=True, cancelled=cancelled)
        self.instance.failure_code = code
        last = next(reversed(self.entries.values()), None)
        if last and last.status == "started":
            await self.save(last._replace(status="cancelled", code=code), Line("cancelled", last.name, code))
        else:
            await self.save(None)

    async def _undo_in_place(self, step: Step) -> None:
        """Runs the function up to the step again, so that the undo has the action's variables and `with` blocks."""
        self._undoing, self.reached, self.patches, self.has_ended, self.unawaited = step, {}, {}, False, 0
        self.displaced, self.assignments = set(), {}
        try:
            ending = await self.replay()
        finally:
            await self.runtime.release()
        if isinstance(ending, Suspended | Interrupted | Stuck):
            raise ending
        if not isinstance(ending, Undone):
            raise Stuck("handler_failed", step.name, "The function has not reached the step again to undo it. Outside"
                                                     " of steps, use only the input and the results of steps.")

    @staticmethod
    def is_undo_open(step: Step, entry: Entry) -> bool:
        return entry.undo in ("due", "started") or (not entry.undo and entry.status == "ok" and step.has_undo)

    async def _undo(self, step: Step, entry: Entry) -> None:
        if self.is_undo_open(step, entry):
            self._check_time()
            await step.undo(entry if entry.undo == "started" else
                            entry._replace(undo="due", attempts=0, repeated=False, lost=0))
            self._suspend_if_waiting()
        if self.entries[entry.name].undo == "failed":
            raise Stuck("undo_failed", entry.name, "The step's undo has failed. Retry it, or undo the step by hand and"
                                                   " skip it.")

    async def _finish(self, state: str, result: str | None) -> None:
        self.progress.pop("wait", None)
        await self._write(state, rows=[] if result is None else [(RESULT, "done", "", result)])
        instance = self.instance
        await self.sql(lambda journal: journal.announce(instance, state, instance.failure_code, result))
        if parent_id := instance.parent_id:
            await self.sql(lambda journal: journal.wake_parent(instance, parent_id))

    async def _report(self, stuck: Stuck) -> None:
        is_new = (self.instance.stuck_reason, self.progress.get("stuck", {}).get("step")) != (stuck.reason, stuck.step)
        reason, before = self._found
        turns = before["turns"] + 1 if (reason, before.get("step")) == (stuck.reason, stuck.step) else 1
        recheck = stuck.reason in RECHECKED and not self.definition._intercept
        async with self.transaction():
            mark = {"step": stuck.step, "turns": turns} | ({"timer": self.instance.row_version + 1} if recheck else {})
            await self._write(STUCK_STATES.get(stuck.reason, "needs_decision"), reason=stuck.reason, stuck=mark,
                              keep_timer="wait" in self.progress,
                              history=[Line("stuck", stuck.step, f"{stuck.reason}: {stuck.note}")] * is_new)
            await self.store_error(stuck.step, stuck.cause)
            if recheck:
                delay_ms = 1000 * min(2 ** min(turns - 1, 10), MAX_RECHECK_SECONDS)
                await self.sql(lambda journal: journal.enqueue_timer(self.instance, delay_ms))
        if is_new:
            self.log_error(f"is stuck with {stuck.reason}{f' at {stuck.step!r}' if stuck.step else ''}. {stuck.note}",
                           stuck.cause)

    # Reaching a step.

    async def reach(self, step: Step) -> Entry:
        """Returns the entry of a step that has succeeded, and raises the outcome of any other."""
        if self.has_ended:
            raise Stuck("handler_failed", step.name, "The step starts in an undo, or after the function has ended.")
        if self.active is not None:
            self.stopped = self.stopped or Stuck(
                "handler_failed", step.name, f"The step starts while {self.active!r} runs. Steps cannot be nested or"
                " run at the same time; use child sagas for that.")
        if self.unawaited:
            self.stopped = self.stopped or Stuck(
                "handler_failed", step.name, "The step starts before another has been awaited. Await each step in turn,"
                " and use child sagas for work that runs at the same time.")
        if self.stopped:
            raise self.stopped
        self.active = step.name
        try:
            if not self._undoing:
                await self.runtime.let_others_run()  # So steps that overlap are found on a replay, too.
            entry = await self._settle(step)
        except (KeyboardInterrupt, GeneratorExit):
            raise
        except BaseException as error:
            self.stopped = self.stopped or self._stop_for(error, step.name, "The step")
        finally:
            self.active = None
        if self.stopped:
            raise self.stopped
        if entry.status != "ok":
            raise error_of(entry, self.values.get(REFUSAL + step.name))
        return entry

    async def _settle(self, step: Step) -> Entry:
        name, entry = step.name, self.entries.get(step.name)
        if name in self.reached:
            raise Stuck("handler_failed", name, "The function uses the step's name twice. In a loop, add a key.")
        if entry:
            self._compare(step, entry)
        self._leave_step()
        self.reached[name] = step
        self.unreached.pop(name, None)
        is_target = self._undoing is not None and self._undoing.name == name
        if is_target or not (self._undoing or entry and entry.skipped):
            step.check_input(self.values.get(INPUT + name))
        if is_target and entry:
            step.take_over(self._undoing)
            await self._undo(step, entry)
            raise Undone
        if entry is None or entry.status == "started":
            self._admit(name)
            if entry is None and len(self.entries) >= MAX_STEPS:
                raise Stuck("limit_exceeded", name, f"A saga can have {MAX_STEPS} steps. Use child sagas, or start"
                                                    " a new saga to continue.")
            await step.run(entry or Entry(name, len(self.entries) + 1, step.kind))
            self._suspend_if_waiting()
            entry = self.entries[name]
        if entry.status == "cancelled":
            raise TurnBack
        if entry.status == "failed" and entry.undo not in ("", "done") and not entry.skipped:
            self._admit(name)
            await self._undo(step, entry)
        return entry

    def _leave_step(self) -> None:
        if self.reached:
            next(reversed(self.reached.values())).on_next_step()

    def has_patch(self, name: str) -> bool:
        """False if the saga has passed this place under code that lacked the marker."""
        is_past = self.unreached or self.progress["turned_back"] or self.instance.state in FINISHED
        return name in self.entries or not is_past

    def _compare(self, step: Step, entry: Entry) -> None:
        if entry.kind != step.kind:
            raise Stuck("definition_changed", step.name,
                        f"The step was stored as a {entry.kind}, but is now a {step.kind}. Give it a new name.")
        if "unfinished" in (entry.status, entry.undo):
            raise Stuck("partly_committed", step.name, "The step has committed in the middle of its work. Check that"
                                                       " work, and then retry or skip the step.")
        if entry.undo not in ("", "done") and not (step.has_undo or entry.skipped or self.past_pivot):
            raise Stuck("definition_changed", step.name, "The step was stored with an undo, but has none now.")

    def _admit(self, name: str) -> None:
        """Precedes all new work."""
        if self.unreached:
            raise self._not_reached(f"starts {name!r}")
        if self.progress["turned_back"]:
            raise TurnBack
        if self.dry:
            raise Suspended
        self._check_time()

    def _not_reached(self, what: str) -> Stuck:
        name = next(iter(self.unreached))
        return Stuck("definition_changed", name, f"The function {what} before it has reached the stored step {name!r}."
                     " Restore that step, and make the change under `patched` or a new version.")

    def _check_time(self) -> None:
        if self.runtime.attempt.cancelled.is_set():
            raise Interrupted(Cancelled())
        if time.monotonic() > self._ends_at:
            raise Interrupted(Postponed("long_turn", 0.001))

    def _suspend_if_waiting(self) -> None:
        if "wait" in self.progress:
            raise Suspended

    def _stop_for(self, error: BaseException, step: str, subject: str) -> Stop:
        if isinstance(error, Stop):
            return error
        if self.runtime.attempt.cancelled.is_set():
            return Interrupted(Cancelled())
        return Stuck("handler_failed", step, f"{subject} has raised {type(error).__name__}. The worker's log has the"
                                             " details.", error)

    # For steps.

    def check_returned(self, step: str, value: object) -> object:
        """Looks at what a function of the user has returned."""
        if isinstance(value, Refused | Outcome):
            raise value
        if inspect.isawaitable(value) or inspect.isgenerator(value) or inspect.isasyncgen(value):
            if inspect.iscoroutine(value):
                value.close()
            raise Stuck("handler_failed", step, "A function has returned code that has not run. Add the missing"
                                                " `await`, or define the saga with `async def`.")
        return value

    def encode_result(self, step: str, value: object, *, is_declared: bool = False) -> str:
        value = self.check_returned(step, value)
        try:
            # A lambda around `execute` returns a cursor without meaning to.
            result = json_of("A result", None if hasattr(type(value), "fetchone") else value, is_declared=is_declared)
        except ValueError as error:
            raise Stuck("invalid_result", step, f"A result of the type {type(value).__name__} is not JSON of at most"
                                                " 1 MiB. Change the code, and resume the saga.", error) from None
        return self.check_size(step, result) if step else result

    def check_size(self, step: str, result: str) -> str:
        if self.result_bytes + len(result.encode()) > MAX_JOURNAL_BYTES:
            raise Stuck("limit_exceeded", step, "The results of a saga's steps can have 16 MiB. Return ids instead.")
        return result

    async def store_error(self, step: str, error: BaseException | None) -> None:
        """Keeps it for operators, in the transaction that records the failure."""
        if error and self.runtime.attempt._run.get("keep_errors") is not False:
            text = error_text(error)
            await self.sql(lambda journal: journal.write_error(self.instance.id, step, text))

    def log_error(self, text: str, error: BaseException | None) -> None:
        log.error("Saga %s %s %s", self.instance.saga, self.instance.id, text, exc_info=error)
        if error:
            self.definition._pipeline.report(error, self.runtime.attempt)

    async def sql(self, operation: Callable[[Journal], Steps[T]]) -> T:
        try:
            return await self.runtime.drive(lambda sql: operation(Journal(self.definition._client, sql)))
        except Exception as error:
            raise database_trouble(error) from None

    @asynccontextmanager
    async def plain_transaction(self, *, has_user_code: bool = False) -> AsyncIterator[None]:
        """Only the user's code and its commit can raise an Exception here. Any other error interrupts the turn."""
        has_begun = is_broken = False
        try:
            async with self.runtime.transaction():
                watch = await self.runtime.watch() if has_user_code else None
                has_begun = True
                try:
                    yield
                except Exception:
                    is_broken = bool(watch and watch())  # The rollback may close or replace the connection.
                    raise
        except Exception as error:
            if is_broken:
                await self.runtime.release()
            is_lost = is_broken and not (isinstance(error, Refused | Outcome) or follows_cancellation(error))
            if has_begun and has_user_code and not (is_lost or is_conflict(error) or is_outage(error)):
                raise
            if not has_begun and self.active and type(error) is Error:  # The connection was idle before the function.
                raise Stuck("handler_failed", self.active, "The step runs inside a transaction of the function, such as"
                            " Django's atomic(). Open transactions only inside of steps.", error) from None
            raise database_trouble(error) from None

    @asynccontextmanager
    async def transaction(self, *, new_work: bool = False, has_user_code: bool = False) -> AsyncIterator[None]:
        """A transaction behind the fence. If it rolls back, so does what the turn remembers."""
        before = dataclasses.replace(self.instance, progress=dict(self.progress))
        self._written, self._written_values = None, {}
        try:
            async with self.plain_transaction(has_user_code=has_user_code):
                row_version, is_cancelled = await self.sql(lambda journal: journal.fence(before.id))
                if row_version != before.row_version:
                    raise Interrupted(Postponed("saga_changed", 0.1))
                self.is_cancelled = is_cancelled and not self.past_pivot
                if new_work and self.is_cancelled:
                    raise TurnBack
                yield
        except BaseException:
            self.instance = before
            raise
        if entry := self._written:
            if entry.status == "ok" and entry.undo in ("", "due"):
                self.result_bytes += len(entry.result.encode())
            self.entries[entry.name] = entry
        self.input_bytes += sum(len(value.encode()) - len(self.values.get(row, "").encode())
                                for row, value in self._written_values.items() if row.startswith(INPUT))
        self.values |= self._written_values

    def wait_at(self, entry: Entry) -> dict[str, Any] | None:
        wait: dict[str, Any] | None = self.progress.get("wait")
        return wait if wait and wait["step"] == entry.name else None

    async def is_due(self, wait: dict[str, Any]) -> bool:
        return "timer" in wait and await self.sql(lambda journal: journal.is_due(self.instance.id))

    async def save(self, entry: Entry | None, *history: Line, wait: dict[str, Any] | None = None,
                   delay_ms: int | None = None, values: dict[str, str] | None = None) -> None:
        """Ends the current wait, and begins `wait` if that is given. `values` are further rows of the step."""
        self.progress.pop("wait", None)
        changed = {row: value for row, value in (values or {}).items()
                   if value != self._written_values.get(row, self.values.get(row))}
        self._written_values |= changed
        rows: list[Row] = [(row, "done", "", value) for row, value in changed.items()]
        if entry:
            rows.append((STEP + entry.name, *entry.columns()))
            self._written = entry
            if not self.entries:
                self.progress["typed"] = True
            self.progress["entries"] = max(self.progress["entries"], entry.n)
        if entry and wait:
            timer = {} if delay_ms is None else {"timer": self.instance.row_version + 1}
            undo = {"undo": True} if entry.undo == "started" else {}
            self.progress["wait"] = {"step": entry.name, **wait, **undo, **timer}
        await self._write(self._live_state(), reason=self._alert(entry), history=list(history),
                          timer=None if delay_ms is None else Due(None, delay_ms), rows=rows)
        if delay_ms is not None:
            await self.sql(lambda journal: journal.enqueue_timer(self.instance, delay_ms))

    async def keep_waiting(self, entry: Entry) -> None:
        """Writes only if the saga was stuck, and has now got as far as it was."""
        if "stuck" in self.progress:
            await self._write(self._live_state(), reason=self._alert(entry), keep_timer=True)

    def _live_state(self) -> str:
        if self.progress["turned_back"]:
            return "compensating"
        return "waiting" if self.progress.get("wait", {}).get("for") in ("sleep", "signal") else "running"

    def _alert(self, entry: Entry | None) -> str:
        is_late = (entry and self.past_pivot and entry.status in ("started", "unfinished")
                   and entry.attempts > len(self.reached[entry.name].retry_delays))
        return "retries_exhausted" if is_late else ""

    async def _write(self, state: str, *, reason: str = "", stuck: dict[str, Any] | None = None,
                     timer: Due | None = None, keep_timer: bool = False, rows: Sequence[Row] = (),
                     history: list[Line] | None = None) -> None:
        instance, lines = self.instance, history or []
        if instance.is_untouched:
            instance.version = instance.version or self.definition.version
            lines.insert(0, Line("started", "", f"version {instance.version}"))
        if self.definition.announce:
            instance.progress["announce"] = True
        if state != instance.state and {state, instance.state} != {"running", "waiting"}:
            lines.append(Line("state", "", f"{instance.state} -> {state}"))
        is_newly_stuck = reason not in ("", instance.stuck_reason)
        if reason or instance.stuck_reason != "late_undo_failed":
            instance.stuck_reason = reason
        instance.state = state
        instance.row_version += 1
        instance.progress["history_size"] += len(lines)
        instance.progress.pop("stuck", None)
        if stuck:
            instance.progress["stuck"] = stuck
        await self.sql(lambda journal: journal.write(instance, timer, keep_timer, rows, lines))
        if is_newly_stuck:
            await self.sql(lambda journal: journal.announce(instance, "stuck", reason))


async def as_job(runtime: Runtime, work: Awaitable[None]) -> None:
    """Turns the way in which `work` stops into the outcome of its job."""
    try:
        await work
    except Suspended:
        pass
    except Interrupted as interruption:
        raise interruption.outcome from None
    finally:
        await runtime.release()
