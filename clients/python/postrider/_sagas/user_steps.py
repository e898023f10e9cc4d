"""The steps whose action and undo are functions of the user."""

import asyncio
import contextlib
import copy
import functools
import inspect
import json
import re
from collections.abc import Callable
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any

from .._calls import log
from .._codec import check_read_back
from .._endings import Failure
from .._error_text import error_text
from .._errors import Cancelled, Error, Fail, InvalidPayload, Outcome, Postponed, Refused, TransactionEnded
from .._event import to_json
from .._statements import MAX_DELAY_MS
from .._values import is_parsed_json
from .captures import Captures
from .journal import GUARD, STEP
from .old_undos import LastValues, wants_last_values, was_refused
from .runtime import Runtime, run_now
from .scope import Place
from .steps import Step, other_input
from .stops import Interrupted, Stop, Stuck
from .turn import Turn, as_job
from .typed import filled, is_same_input, restored
from .values import Entry, Line, StepInfo, clean_code, derive, json_of

FREE_LOSSES = 4
NO_INPUT: Any = object()
ALWAYS_ALLOWED_SECONDS = 480
"""The timeout of a turn's job leaves a step this much time, with a minute to spare."""

current_step: ContextVar[StepInfo | None] = ContextVar("postrider_step", default=None)


@dataclass
class UserCode(Step):
    """A step whose action and undo are functions of the user."""

    action: Callable[..., object]
    compensation: Callable[..., object] | None
    input: object
    read: Callable[[str], object]
    returns: type | None
    timeout_ms: int | None
    captures: Captures | None = field(default=None, init=False)
    last_values: LastValues | None = field(default=None, init=False)
    """Is set if the undo has the variables of the function's first run, as under 0.2.0."""
    own_values: dict[Place, object] = field(default_factory=dict, init=False)
    has_run: bool = field(default=False, init=False)
    may_have_written: bool = field(default=False, init=False)
    """Is set if the code has ended its transaction, and its later statements may have been committed."""

    @property
    def has_undo(self) -> bool:
        return self.compensation is not None

    @property
    def has_code(self) -> bool:
        return True

    def check_input(self, stored: str | None) -> None:
        if self.compensation and not self.ledger.past_pivot:
            self.captures = Captures(self.action, self.compensation, self.turn.trail)
        if self.input is NO_INPUT:
            return
        if self.captures:
            self.captures.scope.arguments.append(self.input)
        given = json_of("A step's input", self.input, is_declared=True, has_defaults=True)
        if stored is None and not self.has_room_for(given):
            raise Stuck("limit_exceeded", self.name, "The inputs of a saga's steps can have 16 MiB. Pass ids instead.")
        loop = re.sub("[0-9]+", "", self.name)
        self.refuse_displaced([f"{loop} {stored}"] if stored else [], [f"{loop} {given}"])
        self.stored_input = given
        if stored and stored != given:
            self.use_stored_input(json.loads(stored), json.loads(given))
        elif self.timeout_ms is not None:  # A late undo runs when the function may have changed it.
            self.input = copy.deepcopy(self.input)

    def use_stored_input(self, stored: object, given: object) -> None:
        """A deployment may change a model's default. The step keeps the one that it has had."""
        if not (is_same_input(stored, given)
                or is_same_input(stored, json.loads(json_of("A step's input", self.input, is_declared=True)))):
            raise other_input(self.name)
        whole = filled(stored, given)
        try:
            self.stored_input, self.input = to_json(whole), restored(whole, self.input)
        except (InvalidPayload, TypeError) as error:
            raise Stuck("definition_changed", self.name, "The step's stored input does not fit the type that it has"
                        " now. Keep the old type under `patched` or a new version.", error) from None

    def returned(self, entry: Entry) -> object:
        """What the function gets."""
        result = self.read(entry.result)
        if self.captures:
            self.captures.note_result(result, functools.partial(self.read, entry.result), has_run=self.has_run)
        return result

    def on_next_step(self) -> None:
        if self.captures:
            self.captures.look_again()

    def keeps_last_values(self, captures: Captures) -> bool:
        return (self.ledger.is_from_0_2 or wants_last_values()) and not was_refused(captures)

    def before_undos(self) -> None:
        self.turn.trail.judge()
        if self.captures and self.keeps_last_values(self.captures):
            self.last_values = LastValues(self.captures)

    def check_undo(self, again: Captures | None = None) -> None:
        if not (captures := self.captures):
            return
        variable = self.last_values.doubt(again) if self.last_values else captures.changed(again)
        self.report_doubt(captures, variable, "changes after the step")
        if self.turn.dry and self.ledger.entries[self.name].status != "ok":
            self.report_leftover(captures)

    def report_leftover(self, captures: Captures) -> None:
        self.report_doubt(captures, captures.left_over(), "still has the value of an earlier step")

    def report_doubt(self, captures: Captures, variable: str | None, why: str) -> None:
        if not variable:
            return
        advice = "Give the step an `input`, or use the result that the undo is called with."
        if not self.keeps_last_values(captures):
            if not was_refused(captures):
                advice = "Give the step an `input`, or set POSTRIDER_SAGA_UNDOS=last_values for the rule of 0.2.0."
            raise Stuck("handler_failed", self.name, f"The step's undo uses {variable!r}, which {why}. {advice}")
        instance = self.ledger.instance
        log.warning("Saga %s %s: the undo of %r uses %r, which %s. By the rule of 0.2.0, the undo gets the"
                    " last value. Check that it undoes its own step. %s",
                    instance.saga, instance.id, self.name, variable, why, advice)

    def take_over(self, earlier: "UserCode") -> None:
        self.turn.trail.judge()
        earlier.check_undo(self.captures)
        if earlier.last_values:
            self.own_values = earlier.last_values.own(self.captures)
            self.compensation, self.captures = earlier.compensation, earlier.captures
        elif earlier.captures and self.captures:
            earlier.captures.complete(self.captures)

    async def run(self, entry: Entry) -> None:
        await self.attempt(entry, False)

    async def undo(self, entry: Entry) -> None:
        if not (captures := self.captures):
            return await self.attempt(entry, True)
        values = self.own_values
        if entry.status != "ok":
            captures.trail.judge()
            self.report_leftover(captures)
            values = values | dict.fromkeys(captures.previous_results())
        with captures.scope.replacing(values):
            await self.attempt(entry, True)

    async def perform(self, entry: Entry, undoing: bool) -> None:
        raise NotImplementedError

    async def attempt(self, entry: Entry, undoing: bool) -> None:
        ledger = self.ledger
        if wait := ledger.wait_at(entry):
            async with ledger.transaction(new_work=not undoing):
                if not await ledger.is_due(wait):
                    return await self.keep_waiting(entry)
        with ledger.runtime.watching_loop() as is_loop_closing:
            token = current_step.set(self.describe(entry, undoing))
            try:
                await self.perform(entry, undoing)
            except (Stop, KeyboardInterrupt, GeneratorExit):
                raise
            except BaseException as error:  # Such as the CancelledError of a timeout around the step.
                if self.turn.stopped:  # The user's code has replaced the stop.
                    raise self.turn.stopped from None
                if ledger.runtime.attempt.cancelled.peek() and not isinstance(error, Refused):
                    raise Interrupted(Cancelled()) from None
                if is_loop_closing() and not isinstance(error, Refused):
                    raise Interrupted(Postponed("loop_closed", 0.1)) from None
                await self.record_failure(entry, undoing, error)
            finally:
                current_step.reset(token)

    async def record_failure(self, entry: Entry, undoing: bool, error: BaseException) -> None:
        ledger = self.ledger
        stored = ledger.entries.get(self.name, entry)
        entry = entry._replace(undo="started" if undoing else stored.undo, repeated=stored.repeated and not undoing)
        if isinstance(error, Refused):
            async with ledger.transaction():
                return await self.refuse(entry, undoing, error)
        chosen: dict[str, Any] = error.result if isinstance(error, Outcome) else {}
        code = clean_code(chosen.get("code") or type(error).__name__)
        history: list[Line] = []
        delay: int | None = 0
        if chosen.get("outcome") != "snooze":
            entry, history = self.count_error(entry, undoing, code)
            delay = self.next_delay(entry.attempts, undoing)
        if isinstance(error, Fail) or not chosen:
            ledger.log_error(f"has failed to {'undo' if undoing else 'run'} {self.name!r} (attempt {entry.attempts}).",
                           error)
        async with ledger.transaction():
            if chosen.get("outcome") != "snooze":
                await ledger.store_error(self.name, error)
            is_final = isinstance(error, Fail) and (undoing or not ledger.past_pivot)
            if (is_final or delay is None) and not undoing:
                text = error_text((error.__cause__ or error) if chosen else error)
                self.failure = json.dumps({"type": text["type"], "message": text["message"] * ledger.keeps_errors})
            if is_final:
                await self.give_up(entry, undoing, "failed", code, *history)
            elif delay is None:
                await self.give_up(entry, undoing, "failed", "retries_exhausted", *history)
            elif self.may_have_written:
                await self.save(unfinished(entry, undoing), *history)
            else:
                if chosen.get("delay_ms") is not None:
                    delay = min(max(chosen["delay_ms"], delay if self.is_undo_overdue(entry) else 0), MAX_DELAY_MS)
                await self.save(entry, *history, wait={"for": "retry"}, delay_ms=delay)
        if self.may_have_written and not is_final and delay is not None:
            raise Stuck("partly_committed", self.name, "The step has gone on after the end of its transaction. Check"
                                                       " its work, and then retry or skip the step.")

    def function_for(self, entry: Entry, undoing: bool) -> tuple[Callable[..., object], tuple[object, ...]]:
        """Returns the function, and the arguments that follow the connection or the key."""
        # Each call gets a copy, so that an action which changes its input changes nothing for the undo.
        input = () if self.input is NO_INPUT else (copy.deepcopy(self.input),)
        if undoing and self.compensation:
            return self.compensation, (*input, None if entry.result == "null" else self.read(entry.result))
        return self.action, input

    def describe(self, entry: Entry, undoing: bool) -> StepInfo:
        """Precedes the write with which an attempt begins."""
        is_retry = entry.undo == "started" if undoing else not self.is_new
        return StepInfo(self.name, entry.attempts + 1, is_retry)

    def result_of(self, value: object, undoing: bool) -> str:
        if undoing:
            if inspect.isroutine(self.turn.check_returned(self.name, value)) or isinstance(value, functools.partial):
                raise Stuck("handler_failed", self.name,
                            "The step's undo has returned a function, which has not run. Call it.")
            return "null"
        result = self.turn.encode_result(self.name, value, None if self.returns is None else self.read)
        # Parsed JSON, such as an API's response, is stored whole, and the declared type reads what it needs.
        if self.returns is None or is_parsed_json(value):
            return result
        try:
            arrived = self.read(result)
        except Exception:  # The function gets this error after the result is stored, so the action need not run again.
            return result
        try:
            check_read_back(value, arrived, result, self.returns)
        except InvalidPayload as error:
            raise Stuck("invalid_result", self.name, "The result would change on its way through JSON."
                                                     " Change its type, and resume the saga.", error) from None
        return result


def unfinished(entry: Entry, undoing: bool) -> Entry:
    return entry._replace(undo="unfinished") if undoing else entry._replace(status="unfinished")


class Transaction(UserCode):
    kind = "transaction"

    async def attempt(self, entry: Entry, undoing: bool) -> None:
        self.has_run = self.may_have_written = False
        try:
            await super().attempt(entry, undoing)
        except Interrupted as interruption:
            if not (self.has_run and interruption.trouble):
                raise
            await self.ledger.runtime.release()
            if not await self.count_loss(entry, undoing, interruption.trouble):
                raise

    async def count_loss(self, entry: Entry, undoing: bool, error: Exception) -> bool:
        """Returns whether the loss of the connection has used an attempt. In an outage, this write fails too."""
        entry = entry._replace(lost=entry.lost + 1, undo="started" if undoing else entry.undo)
        if entry.lost > FREE_LOSSES:
            await self.record_failure(entry, undoing, error)
            return True
        async with self.ledger.transaction():
            await self.ledger.store_error(self.name, error)
            await self.save(entry, Line("undo_error" if undoing else "error", self.name,
                                        f"connection lost ({entry.lost}), no attempt used"))
        return False

    async def perform(self, entry: Entry, undoing: bool) -> None:
        ledger, runtime = self.ledger, self.ledger.runtime
        function, arguments = self.function_for(entry, undoing)
        async with ledger.transaction(new_work=not undoing, has_user_code=True):
            if runtime.driver.dialect != "postgres":  # There the guard refuses a commit.
                await self.save(unfinished(entry, undoing))
            if not runtime.is_merged:  # Otherwise the fence has set the guard, and the write ends it.
                await runtime.drive(lambda sql: sql.guard(GUARD))
            self.has_run = True
            result = None
            try:
                result = self.result_of(await runtime.call_in_transaction(function, *arguments), undoing)
                if not runtime.is_merged:
                    await runtime.drive(lambda sql: sql.unguard(GUARD))
                await self.succeed(entry, undoing, result)
            except Exception as error:
                # Otherwise the guard has ended in order, and the commit has failed.
                if result is None or isinstance(error, TransactionEnded):
                    await self.look_for_later_writes(error)
                raise

    async def look_for_later_writes(self, error: Exception) -> None:
        runtime = self.ledger.runtime
        if not isinstance(error, Refused) and not runtime.attempt._joins_transaction:
            failure = Failure(error, GUARD, has_returned=runtime.has_returned)
            self.may_have_written = (await runtime.drive(failure.has_ended)
                                     and await runtime.drive(failure.may_have_written))


class Outside(UserCode):
    kind = "step"
    late_entry: Entry

    @property
    def key(self) -> str:
        return derive(self.ledger.instance.id, self.ledger.instance.qualify(self.name), "action")

    async def attempt(self, entry: Entry, undoing: bool) -> None:
        self.has_run, self.late_entry = False, entry
        try:
            await super().attempt(entry, undoing)
        except (Interrupted, asyncio.CancelledError):
            if self.has_run and not undoing and self.undo_state:
                self.turn.trail.judge()
                await self.undo_if_late(has_gone_on=False)
            raise

    async def perform(self, entry: Entry, undoing: bool) -> None:
        ledger = self.ledger
        entry, history = self.begin(entry, undoing)
        await ledger.record(lambda: self.save(entry, *history), new_work=not undoing)
        await ledger.runtime.release()
        function, arguments = self.function_for(entry, undoing)
        self.has_run = True
        result = self.result_of(await self.call(functools.partial(function, self.key, *arguments), undoing), undoing)
        self.late_entry = entry._replace(result=result)
        await ledger.record(lambda: self.succeed(entry, undoing, result))

    async def call(self, function: Callable[[], object], undoing: bool) -> object:
        runtime = self.ledger.runtime
        if self.timeout_ms is None:
            return await runtime.call(function)
        if (seconds := self.timeout_ms / 1000) > ALWAYS_ALLOWED_SECONDS:
            await runtime.extend(seconds + 60)
        needs_undo = not undoing and self.undo_state
        self.turn.trail.judge()  # A late undo asks on another thread.
        return await runtime.call_within(seconds, function, self.end_late if needs_undo else lambda _: None)

    def end_late(self, result: object) -> None:
        """Runs on the thread of an action that has outlived its timeout, and so needs a connection of its own."""
        late, runtime = copy.copy(self), self.ledger.runtime
        late.turn = Turn(self.turn.definition, Runtime(runtime.attempt, runtime.connect, runtime.tables))
        late.ledger.instance = self.ledger.instance
        with contextlib.suppress(Exception, Stuck):  # The undo then gets None, as for any unknown outcome.
            late.late_entry = self.late_entry._replace(result=late.result_of(result, False))
        try:
            run_now(as_job(late.ledger.runtime, late.undo_if_late(has_gone_on=True)))
        except Outcome as error:
            late.ledger.log_error(f"has run {self.name!r} beyond its timeout, and could not check whether it needs"
                                  " to be undone again. Check its effect by hand.", error)

    async def undo_if_late(self, *, has_gone_on: bool) -> None:
        """If this worker was frozen, or after a timeout, the action may have taken effect after its undo.

        `has_gone_on` tells whether the function has done so meanwhile.
        """
        ledger, captures = self.ledger, self.captures
        async with ledger.plain_transaction():
            row = await ledger.sql(lambda journal: journal.row(ledger.instance.id, STEP + self.name))
        stored = Entry.parse(self.name, *row[2:]) if row else self.late_entry
        if stored.status != "refused" and stored.undo in ("", "due"):
            return
        await ledger.runtime.release()
        token = current_step.set(StepInfo(self.name, 1, True))
        try:
            if variable := captures and captures.misleading(has_gone_on=has_gone_on):
                raise Error(f"The undo uses {variable!r}, which may belong to another step by now. Undo the step by"
                            " hand, and give it an `input`.")
            function, arguments = self.function_for(self.late_entry, True)
            self.turn.check_returned(self.name, await ledger.runtime.call(function, self.key, *arguments))
            if self.late_entry.result != "null" and (variable := captures and captures.unassigned()):
                raise Error(f"The undo has run, but uses {variable!r}, which may have been meant to get the step's"
                            " result. Check the step by hand, and use the result that the undo is called with.")
        except Exception as error:
            ledger.log_error(f"has run {self.name!r} after its undo, and has failed to undo it again.", error)
            kind = type(error).__name__
            async with ledger.plain_transaction():
                await ledger.sql(lambda journal: journal.report_late_undo(ledger.instance.id, self.name, kind))
        finally:
            current_step.reset(token)
