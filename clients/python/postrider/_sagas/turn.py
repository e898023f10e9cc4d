"""One run of a saga's function: it replays the journal, performs new steps, and ends, waits or compensates."""

import contextvars
import inspect
import time
from collections.abc import Awaitable, Callable
from datetime import datetime, timezone
from typing import Any, Protocol

from .._errors import Cancelled, InvalidPayload, Outcome, Postponed, Refused
from .._statements import time_of
from .captures import Trail
from .journal import FAILURE, INPUT, REFUSAL, RERUN_MARKER
from .ledger import Ledger, Owner
from .runtime import Runtime, in_context
from .stops import Interrupted, Stop, Stuck, Suspended, TurnBack, Undone
from .typed import Declared, error_of
from .values import FINISHED, MAX_STEPS, Entry, clean_code, json_of

TURN_SECONDS = 60
DEPLOYMENT_SECONDS = 600
CANCELLABLE = ("handler_failed", "invalid_result", "limit_exceeded")


class Definition(Owner, Protocol):
    """What a turn needs of a SagaDefinition."""

    queue: str | None
    _deadline_ms: int | None
    _result: Declared | None

    async def _call(self, turn: "Turn") -> object: ...


class Step(Protocol):
    """What a turn needs of the classes in steps.py."""

    name: str

    @property
    def kind(self) -> str: ...
    @property
    def has_undo(self) -> bool: ...
    @property
    def has_code(self) -> bool: ...
    @property
    def needs_signal(self) -> bool: ...
    def check_input(self, stored: str | None) -> None: ...
    def is_undo_overdue(self, entry: Entry) -> bool: ...
    def on_next_step(self) -> None: ...
    def before_undos(self) -> None: ...
    def check_undo(self) -> None: ...
    def take_over(self, earlier: Any) -> None: ...
    async def run(self, entry: Entry) -> None: ...
    async def undo(self, entry: Entry) -> None: ...


def refusal_in(error: BaseException) -> Refused | None:
    """A TaskGroup wraps the refusal of a step in a group of one."""
    while isinstance(error, BaseExceptionGroup) and len(error.exceptions) == 1:
        error = error.exceptions[0]
    return error if isinstance(error, Refused) else None


class Turn:
    def __init__(self, definition: Definition, runtime: Runtime, *, dry: bool = False) -> None:
        """A dry turn only replays, and stops where it would write."""
        self.definition, self.runtime, self.dry = definition, runtime, dry
        self.ledger = Ledger(definition, runtime)
        self.reached: dict[str, Step] = {}
        self.unreached: dict[str, Entry] = {}
        self.displaced: set[str] = set()
        """What stored commands and children were given, where the function gives them something else now."""
        self.trail = Trail()
        self.patches: dict[str, bool] = {}
        self.stopped: Stop | None = None
        self.called = ""
        """The step that the function has called last, even if its arguments were refused."""
        self.has_ended, self.unawaited = False, 0
        self._undoing: Step | None = None
        """The step for whose undo the function runs once more."""
        self._ends_at = time.monotonic() + TURN_SECONDS

    # The course of a turn.

    async def run(self, id: str) -> None:
        try:
            if await self._prepare(id):
                context = contextvars.copy_context()
                await self._conclude(await self.replay(), context)
        except Stuck as stuck:
            self._leave_to_newer_code(stuck)
            await self.ledger.report(stuck)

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
        can_run = await self.ledger.load(id, dry=self.dry)
        self.unreached = {name: entry for name, entry in self.ledger.entries.items()
                          if not entry.skipped and name != RERUN_MARKER}
        return can_run

    async def _prepare(self, id: str) -> bool:
        ledger = self.ledger
        if not await self.load(id):
            return False
        is_known = ledger.instance.version <= self.definition.version
        if is_known and ledger.instance.is_untouched and self.definition.queue not in (None, ledger.progress["queue"]):
            async with ledger.transaction():
                ledger.progress["queue"] = self.definition.queue
                await ledger.save(None)
        if self.runtime.attempt.queue != ledger.progress["queue"]:  # A serial key holds within one queue only.
            saga, queue = ledger.instance.saga, ledger.progress["queue"]
            async with ledger.plain_transaction():
                await ledger.sql(lambda journal: journal.enqueue_turn(saga, id, queue))
            return False
        if is_known and ledger.instance.state == "completed":
            async with ledger.transaction():
                await ledger.turn_back("cancelled", cancelled=True)
        elif is_known and self.definition._deadline_ms and not (ledger.entries or "deadline_ms" in ledger.progress):
            async with ledger.transaction():
                await ledger.set_deadline(self.definition._deadline_ms)
        return True

    async def replay(self) -> str | Refused | Stop:
        """Runs the function. Returns its result as JSON, the refusal that has left it, or what has stopped it."""
        ledger = self.ledger
        if ledger.instance.version > self.definition.version:
            return Stuck("unknown_version", "", f"The saga has version {ledger.instance.version}, but a worker has only"
                                                f" {self.definition.version}. Deploy the newer code.")
        if len(ledger.entries) != ledger.instance.step_count:
            return Stuck("journal_damaged", "", f"The journal has {len(ledger.entries)} of {ledger.instance.step_count}"
                                                " steps. Restore the saga's rows of saga_barrier.")
        ending: str | Refused | Stop
        try:
            ending = self._result_of(await self.definition._call(self))
        except (Stop, Refused) as error:
            ending = error
        except (KeyboardInterrupt, GeneratorExit):
            raise
        except BaseException as error:
            ending = refusal_in(error) or self._stop_for(error, self.called, "The function")
        self._leave_step()
        if ledger.step is not None or self.unawaited:
            self.stopped = self.stopped or Stuck("handler_failed", ledger.step or "", "A step has not been awaited.")
            await self.runtime.until(lambda: ledger.step is None)
        ending, self.stopped, self.has_ended = self.stopped or ending, None, True
        if self.unreached and not isinstance(ending, Stuck | Interrupted):
            return self._not_reached("ends")
        return ending

    async def rehearse(self) -> str | Refused | Stop:
        """Replays a dry turn, and also finds what would stop its compensation."""
        ending = await self.replay()
        try:
            for name, step in () if isinstance(ending, Stuck) else self.reached.items():
                if name in self.ledger.entries and self.is_undo_open(step, self.ledger.entries[name]):
                    step.before_undos()
                    step.check_undo()
        except Stuck as stuck:
            return stuck
        return ending

    def _result_of(self, value: object) -> str:
        result = self.encode_result("", value)
        if self.ledger.instance.parent_id and (declared := self.definition._result):
            try:
                declared.check(value, result)
            except InvalidPayload as error:
                raise Stuck("invalid_result", "", "The result would not reach the parent as the type that the function"
                                                  " declares. Change the code, and resume the saga.", error) from None
        return result

    async def _conclude(self, ending: str | Refused | Stop, context: contextvars.Context) -> None:
        ledger = self.ledger
        can_turn_back = isinstance(ending, Stuck) and ending.reason in CANCELLABLE and not self.unreached
        if isinstance(ending, Stop) and not isinstance(ending, TurnBack) and not can_turn_back:
            raise ending
        if not ledger.progress["turned_back"]:
            async with ledger.transaction():
                if isinstance(ending, Refused) and not ledger.past_pivot:
                    await ledger.turn_back(clean_code(ending.code), cancelled=False)
                elif ledger.is_cancelled:
                    await ledger.obey_cancellation()
                elif isinstance(ending, Refused):
                    raise Stuck("refused_after_pivot", next(reversed(self.reached), ""),
                                f"The refusal {clean_code(ending.code)} has left the function after its pivot.")
                elif isinstance(ending, Stop):
                    raise ending
                else:
                    return await ledger.finish("completed", ending)
        steps = self.reached
        for entry in ledger.entries.values():
            if not entry.skipped and self.is_undo_open(steps[entry.name], entry):
                steps[entry.name].before_undos()
        for entry in reversed(list(ledger.entries.values())):
            if entry.skipped:
                continue
            if steps[entry.name].has_code and self.is_undo_open(steps[entry.name], entry):
                await self.runtime.release()  # A connection is closed in the context in which it was opened.
                await in_context(context.copy(), self._undo_in_place(steps[entry.name]))
            else:
                await self._undo(steps[entry.name], entry)
        async with ledger.transaction():
            await ledger.finish("cancelled" if ledger.progress["cancelled"] else "compensated", None)

    async def _undo_in_place(self, step: Step) -> None:
        """Runs the function up to the step again, so that the undo has the action's variables and `with` blocks."""
        self._undoing, self.reached, self.patches, self.has_ended, self.unawaited = step, {}, {}, False, 0
        self.displaced, self.trail = set(), Trail()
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
            if step.is_undo_overdue(self.ledger.entries[entry.name]) and not step.is_undo_overdue(entry):
                raise Stuck("undo_failed", entry.name,
                            "The step's undo keeps failing. It is retried slowly until it succeeds.")
            self._suspend_if_waiting()
        if self.ledger.entries[entry.name].undo == "failed":
            raise Stuck("undo_failed", entry.name, "The step's undo has failed. Retry it, or undo the step by hand and"
                                                   " skip it.")

    # Reaching a step.

    async def reach(self, step: Step) -> Entry:
        """Returns the entry of a step that has succeeded, and raises the outcome of any other."""
        if self.has_ended:
            raise Stuck("handler_failed", step.name, "The step starts in an undo, or after the function has ended.")
        if self.ledger.step is not None:
            self.stopped = self.stopped or Stuck(
                "handler_failed", step.name, f"The step starts while {self.ledger.step!r} runs. Steps cannot be nested"
                " or run at the same time; use child sagas for that.")
        if self.unawaited:
            self.stopped = self.stopped or Stuck(
                "handler_failed", step.name, "The step starts before another has been awaited. Await each step in turn,"
                " and use child sagas for work that runs at the same time.")
        if self.stopped:
            raise self.stopped
        self.ledger.step = step.name
        try:
            if not self._undoing:
                await self.runtime.let_others_run()  # So steps that overlap are found on a replay, too.
            entry = await self._settle(step)
        except (KeyboardInterrupt, GeneratorExit):
            raise
        except BaseException as error:
            self.stopped = self.stopped or self._stop_for(error, step.name, "The step")
        finally:
            self.ledger.step = None
        if self.stopped:
            raise self.stopped
        if entry.status != "ok":
            values = self.ledger.values
            raise error_of(entry, values.get(REFUSAL + step.name), values.get(FAILURE + step.name))
        return entry

    async def _settle(self, step: Step) -> Entry:
        ledger = self.ledger
        name, entry = step.name, ledger.entries.get(step.name)
        if name in self.reached:
            raise Stuck("handler_failed", name, "The function uses the step's name twice. In a loop, add a key.")
        if entry:
            self._compare(step, entry)
        self._leave_step()
        self.reached[name] = step
        self.unreached.pop(name, None)
        has_timed_out = entry is not None and (entry.status, entry.code) == ("ok", "") and not entry.skipped
        if step.needs_signal and has_timed_out and not self._has_gone_further():
            raise Stuck("definition_changed", name, "The wait has timed out, but has no timeout now. Restore the"
                                                    " timeout until the saga has gone on.")
        is_target = self._undoing is not None and self._undoing.name == name
        if is_target or not (self._undoing or entry and entry.skipped):
            step.check_input(ledger.values.get(INPUT + name))
        if is_target and entry:
            step.take_over(self._undoing)
            await self._undo(step, entry)
            raise Undone
        if entry is None or entry.status == "started":
            self._admit(name)
            if entry is None and len(ledger.entries) >= MAX_STEPS:
                raise Stuck("limit_exceeded", name, f"A saga can have {MAX_STEPS} steps. Use child sagas, or start"
                                                    " a new saga to continue.")
            await step.run(entry or Entry(name, len(ledger.entries) + 1, step.kind))
            self._suspend_if_waiting()
            entry = ledger.entries[name]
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
        return name in self.ledger.entries or not self._has_gone_further()

    def _has_gone_further(self) -> bool:
        """Whether an earlier turn has passed the place that the function has reached."""
        ledger = self.ledger
        return bool(self.unreached or ledger.progress["turned_back"] or ledger.instance.state in FINISHED)

    def _compare(self, step: Step, entry: Entry) -> None:
        if entry.kind != step.kind:
            raise Stuck("definition_changed", step.name,
                        f"The step was stored as a {entry.kind}, but is now a {step.kind}. Give it a new name.")
        if "unfinished" in (entry.status, entry.undo):
            raise Stuck("partly_committed", step.name, "The step has committed in the middle of its work. Check that"
                                                       " work, and then retry or skip the step.")
        if entry.undo not in ("", "done") and not (step.has_undo or entry.skipped or self.ledger.past_pivot):
            raise Stuck("definition_changed", step.name, "The step was stored with an undo, but has none now.")

    def _admit(self, name: str) -> None:
        """Precedes all new work."""
        if self.unreached:
            raise self._not_reached(f"starts {name!r}")
        if self.ledger.progress["turned_back"]:
            raise TurnBack
        if self.dry:
            raise Suspended
        self._check_time()

    def _not_reached(self, what: str) -> Stuck:
        name = next(iter(self.unreached))
        return Stuck("definition_changed", name, f"The function {what} before it has reached the stored step {name!r}."
                     " Restore that step, and make the change under `patched` or a new version.")

    def _check_time(self) -> None:
        if self.runtime.attempt.cancelled.peek():
            raise Interrupted(Cancelled())
        if time.monotonic() > self._ends_at:
            raise Interrupted(Postponed("long_turn", 0.001))

    def _suspend_if_waiting(self) -> None:
        if "wait" in self.ledger.progress:
            raise Suspended

    def _stop_for(self, error: BaseException, step: str, subject: str) -> Stop:
        if isinstance(error, Stop):
            return error
        if self.runtime.attempt.cancelled.peek():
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

    def encode_result(self, step: str, value: object, read: Callable[[str], object] | None = None) -> str:
        value = self.check_returned(step, value)
        try:
            # A lambda around `execute` returns a cursor without meaning to.
            result = json_of("A result", None if hasattr(type(value), "fetchone") else value, read=read)
        except ValueError as error:
            raise Stuck("invalid_result", step, f"A result of the type {type(value).__name__} is not JSON of at most"
                                                " 1 MiB. Change the code, and resume the saga.", error) from None
        return self.ledger.check_size(step, result) if step else result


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
