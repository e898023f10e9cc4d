"""The kinds of step. `run` and `undo` each get as far as they can: they store an outcome, or a wait."""

import asyncio
import functools
import inspect
import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any, ClassVar

from .._errors import Cancelled, Fail, InvalidPayload, Outcome, Postponed, Refused
from .._statements import MAX_DELAY_MS, Reply, Steps
from .._values import check_read_back, is_parsed_json
from .journal import STEP, UNDO, Child, Journal, parse_reply
from .turn import Interrupted, Stop, Stuck, Turn
from .values import (
    FINISHED,
    MAX_CHILD_RESULT_BYTES,
    MAX_CHILDREN,
    MAX_VALUE_BYTES,
    Entry,
    Line,
    clean_code,
    derive,
    saga_id,
)

MAX_RECORDED_ERRORS = 100
MAX_BACKOFF_MS = 300_000
GUARD = "postrider_saga"


@dataclass
class Step:
    kind: ClassVar[str]
    turn: Turn
    name: str
    retry_delays: Sequence[int] = field(default=(), kw_only=True)
    undo_retry_delays: Sequence[int] = field(default=(), kw_only=True)

    @property
    def has_undo(self) -> bool:
        return False

    def check(self) -> None:
        """Is called when the function reaches the step, also on a replay."""

    async def run(self, entry: Entry) -> None:
        raise NotImplementedError

    async def undo(self, entry: Entry) -> None:
        raise NotImplementedError

    @property
    def is_new(self) -> bool:
        return self.name not in self.turn.entries

    @property
    def undo_state(self) -> str:
        """What the entry says once the step may have had an effect."""
        return "due" if self.has_undo and not self.turn.past_pivot else ""

    def begin(self, entry: Entry, undoing: bool) -> tuple[Entry, list[Line]]:
        if undoing:
            return entry._replace(undo="started"), [Line("undo_began", self.name, self.kind)] * (entry.undo == "due")
        return entry._replace(undo=self.undo_state), [Line("began", self.name, self.kind)] * self.is_new

    def next_delay(self, failures: int, undoing: bool) -> int | None:
        """Returns the delay after that many failed attempts, or None if the step is given up."""
        delays = self.undo_retry_delays if undoing else self.retry_delays
        if failures <= len(delays):
            return delays[failures - 1]
        if undoing or not self.turn.past_pivot:
            return None
        return max(min(1000 << min(failures - len(delays) - 1, 10), MAX_BACKOFF_MS), *delays[-1:], 0)

    def count_error(self, entry: Entry, undoing: bool, what: str) -> tuple[Entry, list[Line]]:
        entry = entry._replace(attempts=entry.attempts + 1)
        line = Line("undo_error" if undoing else "error", self.name, f"attempt {entry.attempts}: {what}")
        return entry, [line] * (entry.attempts <= MAX_RECORDED_ERRORS)

    async def succeed(self, entry: Entry, undoing: bool, result: str = "null") -> None:
        if undoing:
            await self.turn.save(entry._replace(undo="done"), Line("undone", self.name))
        else:
            await self.turn.save(entry._replace(status="ok", undo=self.undo_state, result=result),
                                 Line("ok", self.name, self.kind))

    async def give_up(self, entry: Entry, undoing: bool, status: str, code: str, *history: Line) -> None:
        if undoing:
            await self.turn.save(entry._replace(undo="failed"), *history, Line("undo_failed", self.name, code))
        else:
            await self.turn.save(entry._replace(status=status, code=code, undo=entry.undo * (status == "failed")),
                                 *history, Line(status, self.name, code))


@dataclass
class UserCode(Step):
    """A step whose action and undo are functions of the user."""

    action: Callable[..., object]
    compensation: Callable[..., object] | None
    read: Callable[[str], object]
    returns: type | None

    @property
    def has_undo(self) -> bool:
        return self.compensation is not None

    def check(self) -> None:
        if self.compensation and not self.turn.past_pivot:
            self.turn.captures.add(self.name, self.compensation)
            self.refuse_changed_capture()

    def refuse_changed_capture(self) -> None:
        if changed := self.turn.captures.changed:
            raise Stuck("handler_failed", changed.step, f"The step's undo uses the variable {changed.variable!r}, which"
                        " the loop has changed since. Bind its value with a default argument or functools.partial.")

    async def run(self, entry: Entry) -> None:
        await self.attempt(entry, False)

    async def undo(self, entry: Entry) -> None:
        self.refuse_changed_capture()
        await self.attempt(entry, True)

    async def perform(self, entry: Entry, undoing: bool) -> None:
        raise NotImplementedError

    async def attempt(self, entry: Entry, undoing: bool) -> None:
        turn = self.turn
        if wait := turn.wait_at(entry):
            async with turn.transaction(new_work=not undoing):
                if not await turn.is_due(wait):
                    return await turn.keep_waiting(entry)
        with turn.runtime.watching_loop() as is_loop_closing:
            try:
                await self.perform(entry, undoing)
            except (Stop, KeyboardInterrupt, GeneratorExit):
                raise
            except BaseException as error:  # Such as the CancelledError of a timeout around the step.
                if turn.stopped:  # The user's code has replaced the stop.
                    raise turn.stopped from None
                if turn.runtime.attempt.cancelled.is_set() and not isinstance(error, Refused):
                    raise Interrupted(Cancelled()) from None
                if is_loop_closing() and not isinstance(error, Refused):
                    raise Interrupted(Postponed("loop_closed", 0.1)) from None
                await self.record_failure(entry, undoing, error)

    async def record_failure(self, entry: Entry, undoing: bool, error: BaseException) -> None:
        turn = self.turn
        entry = entry._replace(undo="started" if undoing else turn.entries.get(self.name, entry).undo)
        if isinstance(error, Refused):
            async with turn.transaction():
                return await self.give_up(entry, undoing, "refused", clean_code(error.code))
        chosen: dict[str, Any] = error.result if isinstance(error, Outcome) else {}
        code = clean_code(chosen.get("code") or type(error).__name__)
        history: list[Line] = []
        delay: int | None = 0
        if chosen.get("outcome") != "snooze":
            entry, history = self.count_error(entry, undoing, code)
            delay = self.next_delay(entry.attempts, undoing)
        if isinstance(error, Fail) or not chosen:
            turn.log_error(f"has failed to {'undo' if undoing else 'run'} {self.name!r} (attempt {entry.attempts}).",
                           error)
        async with turn.transaction():
            if chosen.get("outcome") != "snooze":
                await turn.store_error(self.name, error)
            if isinstance(error, Fail) and (undoing or not turn.past_pivot):
                await self.give_up(entry, undoing, "failed", code, *history)
            elif delay is None:
                await self.give_up(entry, undoing, "failed", "retries_exhausted", *history)
            else:
                delay = delay if chosen.get("delay_ms") is None else min(max(chosen["delay_ms"], 0), MAX_DELAY_MS)
                await turn.save(entry, *history, wait={"for": "retry"}, delay_ms=delay)

    def function_for(self, entry: Entry, undoing: bool) -> tuple[Callable[..., object], tuple[object, ...]]:
        """Returns the function, and the arguments that follow the connection or the key."""
        if undoing and self.compensation:
            return self.compensation, (None if entry.result == "null" else self.read(entry.result),)
        return self.action, ()

    def result_of(self, value: object, undoing: bool) -> str:
        if undoing:
            if inspect.isroutine(self.turn.check_returned(self.name, value)) or isinstance(value, functools.partial):
                raise Stuck("handler_failed", self.name,
                            "The step's undo has returned a function, which has not run. Call it.")
            return "null"
        result = self.turn.encode_result(self.name, value, is_declared=self.returns is not None)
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


class Transaction(UserCode):
    kind = "transaction"

    async def perform(self, entry: Entry, undoing: bool) -> None:
        turn, runtime = self.turn, self.turn.runtime
        function, arguments = self.function_for(entry, undoing)
        async with turn.transaction(new_work=not undoing, has_user_code=True):
            if runtime.driver.dialect != "postgres":  # There the guard refuses a commit.
                await turn.save(entry._replace(undo="unfinished") if undoing else entry._replace(status="unfinished"))
            await runtime.drive(lambda sql: sql.guard(GUARD))
            result = self.result_of(await runtime.call_in_transaction(function, *arguments), undoing)
            await runtime.drive(lambda sql: sql.unguard(GUARD))
            await self.succeed(entry, undoing, result)


class Outside(UserCode):
    kind = "step"

    @property
    def key(self) -> str:
        return derive(self.turn.instance.id, self.name, "action")

    async def attempt(self, entry: Entry, undoing: bool) -> None:
        self.has_run, self.late_entry = False, entry
        try:
            await super().attempt(entry, undoing)
        except (Interrupted, asyncio.CancelledError):
            if self.has_run and not undoing and self.undo_state:
                await self.undo_if_late()
            raise

    async def perform(self, entry: Entry, undoing: bool) -> None:
        turn = self.turn
        async with turn.transaction(new_work=not undoing):
            entry, history = self.begin(entry, undoing)
            await turn.save(entry, *history)
        await turn.runtime.release()
        function, arguments = self.function_for(entry, undoing)
        self.has_run = True
        result = self.result_of(await turn.runtime.call(function, self.key, *arguments), undoing)
        self.late_entry = entry._replace(result=result)
        async with turn.transaction():
            await self.succeed(entry, undoing, result)

    async def undo_if_late(self) -> None:
        """If this worker was frozen, its action may have taken effect after another worker gave the step up."""
        turn = self.turn
        async with turn.plain_transaction():
            row = await turn.sql(lambda journal: journal.row(turn.instance.id, STEP + self.name))
        stored = Entry.parse(self.name, *row[2:]) if row else self.late_entry
        if stored.status != "refused" and stored.undo in ("", "due"):
            return
        await turn.runtime.release()
        try:
            function, arguments = self.function_for(self.late_entry, True)
            turn.check_returned(self.name, await turn.runtime.call(function, self.key, *arguments))
        except Exception as error:
            turn.log_error(f"has run {self.name!r} after its undo, and has failed to undo it again.", error)
            kind = type(error).__name__
            async with turn.plain_transaction():
                await turn.sql(lambda journal: journal.report_late_undo(turn.instance.id, self.name, kind))


class Pivot(Step):
    kind = "pivot"

    async def run(self, entry: Entry) -> None:
        async with self.turn.transaction(new_work=True):
            self.turn.progress["pivot"] = True
            await self.succeed(entry, False)


@dataclass
class Wait(Step):
    kind = "wait"
    signals: Sequence[str]
    timeout_ms: int | None

    async def run(self, entry: Entry) -> None:
        turn, wait = self.turn, self.turn.wait_at(entry)
        async with turn.transaction(new_work=True):
            # The clock is read first, so that a signal which was committed before the timeout is seen.
            is_due = wait is not None and await turn.is_due(wait)
            signal = await turn.sql(lambda journal: journal.take_signal(
                turn.instance.id, self.signals, "timer" in (wait or {}))) if self.signals else None
            if signal:
                entry = entry._replace(status="ok", code=signal[0], result=turn.check_size(self.name, signal[1]))
                await turn.save(entry, Line("ok", self.name, f"signal {signal[0]}"))
            elif is_due:
                await turn.save(entry._replace(status="ok"),
                                Line("ok", self.name, "timeout" if self.signals else "sleep"))
            elif wait:
                await turn.keep_waiting(entry)
            else:
                await turn.save(entry, *self.begin(entry, False)[1], delay_ms=self.timeout_ms,
                                wait={"for": "signal", "signals": self.signals} if self.signals else {"for": "sleep"})


class Sleep(Wait):
    kind = "sleep"


@dataclass
class Call(Step):
    kind = "call"
    command: str
    payload: str
    undo_command: str | None
    timeout_ms: int | None

    @property
    def has_undo(self) -> bool:
        return self.undo_command is not None

    @property
    def reply_type(self) -> str:
        return f"saga.{self.turn.instance.saga}.reply"

    async def run(self, entry: Entry) -> None:
        await self.exchange(entry, False)

    async def undo(self, entry: Entry) -> None:
        await self.exchange(entry, True)

    async def exchange(self, entry: Entry, undoing: bool) -> None:
        turn, wait, id = self.turn, self.turn.wait_at(entry), self.turn.instance.id
        command_id = derive(id, self.name, f"undo/{entry.round}" if undoing else str(entry.round))
        async with turn.transaction(new_work=not undoing):
            is_due = wait is not None and await turn.is_due(wait)
            reply = await turn.sql(lambda journal: self.find_reply(journal, command_id, is_due))
            if reply and reply.answer == "ok":
                result = "null" if undoing else turn.check_size(self.name, reply.payload)
                return await self.succeed(entry, undoing, result)
            if reply:
                return await self.give_up(entry, undoing, "refused", reply.code)
            if wait and not is_due:
                return await turn.keep_waiting(entry)
            entry, history = self.count_error(entry, undoing, "timeout") if is_due else self.begin(entry, undoing)
            if is_due and self.next_delay(entry.attempts, undoing) is None:
                return await self.give_up(entry, undoing, "failed", "timeout", *history)
            type = self.undo_command if undoing and self.undo_command else self.command
            headers = {"saga-id": id, "saga-step": self.name, "saga-command-id": command_id,
                       "saga-round": str(entry.round), "saga-reply-type": self.reply_type}
            await turn.sql(lambda journal: self.send(journal, type, headers))
            delay = None if self.timeout_ms is None else min(
                self.timeout_ms + (self.next_delay(entry.attempts + 1, undoing) or 0), MAX_DELAY_MS)
            await turn.save(entry, *history, *[Line("sent", self.name, type)] * (entry.attempts <= MAX_RECORDED_ERRORS),
                            wait={"for": "reply", "command": command_id}, delay_ms=delay)

    def send(self, journal: Journal, type: str, headers: dict[str, str]) -> Steps[None]:
        yield from journal.emit(type, self.payload, headers)

    def find_reply(self, journal: Journal, command_id: str, is_due: bool) -> Steps[Reply | None]:
        reply = yield from journal.reply(self.turn.instance.id, command_id)
        if reply or not is_due:
            return reply
        for event in (yield from journal.replies_in_outbox(self.reply_type, command_id)):
            if event.headers.get("saga-command-id") == command_id and "saga-replay" not in event.headers:
                reply = reply or parse_reply(event, MAX_VALUE_BYTES)
        return reply


@dataclass
class Children(Step):
    kind = "children"
    saga: str
    inputs: Sequence[object]
    queue: str
    encode: Callable[[object], str]

    @property
    def has_undo(self) -> bool:
        return True

    def key_of(self, index: int) -> str:
        return f"{self.turn.instance.id}/{self.name}/{index}"

    async def run(self, entry: Entry) -> None:
        turn = self.turn
        if self.is_new:
            return await self.start(entry)
        async with turn.transaction(new_work=True):
            children = await self.read(entry)
            live = [child.id for child in children if child.state not in FINISHED]
            failed = next((child for child in children if child.state in FINISHED and child.state != "completed"), None)
            if failed and not (live and turn.past_pivot):
                await self.give_up(entry, False, "failed",
                                   "abandoned" if failed.state == "abandoned" else failed.failure_code)
            elif live:
                await self.wait_for(entry, live)
            else:
                ids = [child.id for child in children]
                results = await turn.sql(lambda journal: journal.results(ids, MAX_CHILD_RESULT_BYTES))
                if results is None:
                    raise Stuck("limit_exceeded", self.name, "The results of a step's children can have 4 MiB.")
                await self.succeed(entry, False, turn.check_size(self.name, results))

    async def start(self, entry: Entry) -> None:
        turn = self.turn
        if len(self.inputs) > MAX_CHILDREN:
            raise Stuck("limit_exceeded", self.name, f"A step can have {MAX_CHILDREN} children. Give each a batch.")
        inputs = [self.encode(each) for each in self.inputs]

        def start_all(journal: Journal) -> Steps[list[str]]:
            ids, parent = [], turn.instance.id
            for index, input in enumerate(inputs):
                ids.append((yield from journal.start(self.saga, self.key_of(index), input, self.queue, parent)))
            return ids

        entry, history = self.begin(entry._replace(saga=self.saga, children=len(inputs)), False)
        async with turn.transaction(new_work=True):
            if ids := await turn.sql(start_all):
                await self.wait_for(entry, ids, *history)
            else:
                await self.succeed(entry, False, "[]")

    async def undo(self, entry: Entry) -> None:
        turn = self.turn
        async with turn.transaction():
            children = [(child, json.loads(child.progress)) for child in await self.read(entry)]
            kept = {child.id for child, progress in children
                    if child.state == "completed" and (progress.get("pivot") or progress.get("erased"))}
            live = {child.id: progress["queue"] for child, progress in children
                    if child.id not in kept and (child.state == "completed" or child.state not in FINISHED)}

            def ask_all(journal: Journal) -> Steps[None]:
                for id, queue in live.items():
                    yield from journal.deliver(entry.saga, id, (UNDO, "done", "", "null"), queue)

            if live:
                if not turn.wait_at(entry):
                    await turn.sql(ask_all)
                entry, history = self.begin(entry, True)
                await self.wait_for(entry, list(live), *history)
            elif kept:
                await self.give_up(entry, True, "failed", "child_past_pivot")
            else:
                await self.succeed(entry, True)

    async def read(self, entry: Entry) -> list[Child]:
        ids = [saga_id(entry.saga, self.key_of(index)) for index in range(entry.children)]
        children = await self.turn.sql(lambda journal: journal.children(ids))
        if len(children) != len(ids):
            raise Stuck("journal_damaged", self.name, "A child's row in saga_instances is missing. Restore it.")
        return children

    async def wait_for(self, entry: Entry, ids: list[str], *history: Line) -> None:
        """Ids are hashes, so the lowest is a random child, and about half of the others end before it."""
        if (self.turn.wait_at(entry) or {}).get("child") == min(ids):
            await self.turn.keep_waiting(entry)
        else:
            await self.turn.save(entry, *history, wait={"for": "children", "child": min(ids)})
