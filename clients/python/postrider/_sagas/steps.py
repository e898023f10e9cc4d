"""The kinds of step that run no code of the user. `run` and `undo` each store an outcome, or a wait."""

import functools
import hashlib
import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any, ClassVar

from .._errors import Refused
from .._event import to_json
from .._statements import MAX_DELAY_MS, Reply, Steps
from .journal import CHILDREN, FAILURE, INPUT, REFUSAL, UNDO, Child, Journal, parse_reply
from .ledger import Ledger
from .stops import Stuck
from .turn import Turn
from .typed import refusal_json
from .values import (
    FINISHED,
    MAX_CHILD_RESULT_BYTES,
    MAX_CHILDREN,
    MAX_JOURNAL_BYTES,
    MAX_VALUE_BYTES,
    Entry,
    Line,
    clean_code,
    derive,
    saga_id,
)

MAX_RECORDED_ERRORS = 100
MAX_BACKOFF_MS = 300_000


@dataclass
class Step:
    kind: ClassVar[str]
    turn: Turn
    name: str
    retry_delays: Sequence[int] = field(default=(), kw_only=True)
    undo_retry_delays: Sequence[int] = field(default=(), kw_only=True)
    stored_input: str | None = field(default=None, init=False)
    """What is stored with the step's entry, or will be."""
    failure: str | None = field(default=None, init=False)
    """The error with which the action is given up."""

    @property
    def ledger(self) -> Ledger:
        return self.turn.ledger

    @property
    def has_undo(self) -> bool:
        return False

    @property
    def needs_signal(self) -> bool:
        """Whether it is a wait without a timeout."""
        return False

    @property
    def has_code(self) -> bool:
        """Whether the undo is a function of the user."""
        return False

    def check_input(self, stored: str | None) -> None:
        """Is called when the function reaches the step, also on a replay."""

    def on_next_step(self) -> None:
        """Is called when the function reaches the next step, or ends."""

    def before_undos(self) -> None:
        """Is called when the function has ended, if this step is still to be undone."""

    def check_undo(self) -> None:
        """Is called when a dry turn has ended, and finds what `take_over` would."""

    def take_over(self, earlier: Any) -> None:
        """Is called when the function has run again for this step's undo, with the same step from its first run."""

    def has_room_for(self, input: str) -> bool:
        return self.ledger.input_bytes + len(input.encode()) <= MAX_JOURNAL_BYTES

    def refuse_displaced(self, stored: Sequence[str], given: Sequence[str]) -> None:
        """A deployment may change a command or a child's input. But none may turn up again under another name."""
        for before, now in zip(stored or given, given, strict=False):
            if now in self.turn.displaced and not (stored and before == now):
                raise other_input(self.name)
            if before != now:
                self.turn.displaced.add(before)

    async def save(self, entry: Entry, *history: Line, refusal: str | None = None, **wait: Any) -> None:
        values = {INPUT + self.name: self.stored_input, REFUSAL + self.name: refusal, FAILURE + self.name: self.failure}
        await self.ledger.save(entry, *history, values={row: text for row, text in values.items() if text},
                               alert=self.alert_for(entry), **wait)

    async def keep_waiting(self, entry: Entry) -> None:
        await self.ledger.keep_waiting(self.alert_for(entry))

    def is_undo_overdue(self, entry: Entry) -> bool:
        return entry.undo in ("started", "unfinished") and entry.attempts > len(self.undo_retry_delays)

    def alert_for(self, entry: Entry) -> str:
        if self.is_undo_overdue(entry):
            return "undo_failed"
        is_late = entry.attempts > len(self.retry_delays) and entry.status in ("started", "unfinished")
        return "retries_exhausted" if is_late and self.ledger.past_pivot else ""

    async def run(self, entry: Entry) -> None:
        raise NotImplementedError

    async def undo(self, entry: Entry) -> None:
        raise NotImplementedError

    @property
    def is_new(self) -> bool:
        return self.name not in self.ledger.entries

    @property
    def undo_state(self) -> str:
        """What the entry says once the step may have had an effect."""
        return "due" if self.has_undo and not self.ledger.past_pivot else ""

    def begin(self, entry: Entry, undoing: bool) -> tuple[Entry, list[Line]]:
        if undoing:
            return entry._replace(undo="started"), [Line("undo_began", self.name, self.kind)] * (entry.undo == "due")
        entry = entry._replace(undo=self.undo_state, repeated=not self.is_new)
        return entry, [Line("began", self.name, self.kind)] * self.is_new

    def next_delay(self, failures: int, undoing: bool) -> int | None:
        """Returns the delay after that many failed attempts, or None if the step is given up."""
        delays = self.undo_retry_delays if undoing else self.retry_delays
        if failures <= len(delays):
            return delays[failures - 1]
        is_endless = not self.ledger.definition._intercept if undoing else self.ledger.past_pivot
        if not is_endless:
            return None
        return max(min(1000 << min(failures - len(delays) - 1, 10), MAX_BACKOFF_MS), *delays[-1:], 0)

    def count_error(self, entry: Entry, undoing: bool, what: str) -> tuple[Entry, list[Line]]:
        entry = entry._replace(attempts=entry.attempts + 1)
        line = Line("undo_error" if undoing else "error", self.name, f"attempt {entry.attempts}: {what}")
        return entry, [line] * (entry.attempts <= MAX_RECORDED_ERRORS)

    async def succeed(self, entry: Entry, undoing: bool, result: str = "null") -> None:
        if undoing:
            await self.save(entry._replace(undo="done"), Line("undone", self.name))
        else:
            await self.save(entry._replace(status="ok", undo=self.undo_state, result=result),
                            Line("ok", self.name, self.kind))

    async def give_up(self, entry: Entry, undoing: bool, status: str, code: str, *history: Line) -> None:
        if undoing:
            await self.save(entry._replace(undo="failed"), *history, Line("undo_failed", self.name, code))
        else:
            await self.save(entry._replace(status=status, code=code, undo=entry.undo * (status == "failed")),
                            *history, Line(status, self.name, code))

    async def refuse(self, entry: Entry, undoing: bool, error: Refused) -> None:
        """A refusal speaks only for its own attempt. After an earlier one, the step is undone like a failed one."""
        code = clean_code(error.code)
        if undoing:
            return await self.give_up(entry, True, "refused", code)
        may_have_run = entry.undo == "due" and (entry.repeated or entry.attempts > 0)
        is_plain = type(error) is Refused and not may_have_run and REFUSAL + self.name not in self.ledger.values
        await self.save(
            entry._replace(status="failed" if may_have_run else "refused", code=code, undo="due" * may_have_run),
            Line("refused", self.name, code), refusal=None if is_plain else refusal_json(error, code))


def other_input(step: str) -> Stuck:
    return Stuck("definition_changed", step, "The step's name stands for another input than when it was stored. In a"
                                             " loop, name each step by its item's key, and give the items an order.")


class Pivot(Step):
    kind = "pivot"

    async def run(self, entry: Entry) -> None:
        async with self.ledger.transaction(new_work=True):
            self.ledger.progress["pivot"] = True
            await self.succeed(entry, False)


@dataclass
class Patch(Step):
    """The marker of `patched`. Code need not reach one that is deprecated."""

    kind = "patch"
    is_deprecated: bool

    async def run(self, entry: Entry) -> None:
        async with self.ledger.transaction(new_work=True):
            await self.succeed(entry._replace(skipped=self.is_deprecated), False)


@dataclass
class Wait(Step):
    kind = "wait"
    signals: Sequence[str]
    timeout_ms: int | None

    @property
    def needs_signal(self) -> bool:
        return self.timeout_ms is None

    async def run(self, entry: Entry) -> None:
        ledger, wait = self.ledger, self.ledger.wait_at(entry)
        if wait and "timer" in wait and self.needs_signal:
            wait = None  # A deployment has removed the timeout, so the wait begins again without it.
        async with ledger.transaction(new_work=True):
            # The clock is read first, so that a signal which was committed before the timeout is seen.
            is_due = wait is not None and await ledger.is_due(wait)
            signal = await ledger.sql(lambda journal: journal.take_signal(
                ledger.instance.id, self.signals, "timer" in (wait or {}))) if self.signals else None
            if signal:
                entry = entry._replace(status="ok", code=signal[0], result=ledger.check_size(self.name, signal[1]))
                await self.save(entry, Line("ok", self.name, f"signal {signal[0]}"))
            elif is_due:
                await self.save(entry._replace(status="ok"),
                                Line("ok", self.name, "timeout" if self.signals else "sleep"))
            elif wait:
                await self.keep_waiting(entry)
            else:
                await self.save(entry, *self.begin(entry, False)[1], delay_ms=self.timeout_ms,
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
        return f"saga.{self.ledger.instance.saga}.reply"

    def check_input(self, stored: str | None) -> None:
        if self.is_new and self.shares_an_id():
            raise Stuck("handler_failed", self.name, "The names of two calls differ only by /undo, so one would get the"
                                                     " other's reply. Rename the later one.")
        self.refuse_displaced([f"{self.command} {stored}"] if stored else [], [f"{self.command} {self.payload}"])
        self.stored_input = stored

    def shares_an_id(self) -> bool:
        """The undo of the call X has the id that the command of a call X/undo would have."""
        shorter, longer = map(self.ledger.entries.get, (self.name.removesuffix("/undo"), f"{self.name}/undo"))
        return bool(shorter and shorter.kind == "call" and shorter.undo
                    or longer and longer.kind == "call" and self.has_undo)

    async def run(self, entry: Entry) -> None:
        await self.exchange(entry, False)

    async def undo(self, entry: Entry) -> None:
        await self.exchange(entry, True)

    async def exchange(self, entry: Entry, undoing: bool) -> None:
        ledger, wait, id = self.ledger, self.ledger.wait_at(entry), self.ledger.instance.id
        step = ledger.instance.qualify(self.name)
        command_id = derive(id, step, f"undo/{entry.round}" if undoing else str(entry.round))
        async with ledger.transaction(new_work=not undoing):
            is_due = wait is not None and await ledger.is_due(wait)
            reply = await ledger.sql(lambda journal: self.find_reply(journal, command_id, is_due))
            if reply and reply.answer == "ok":
                result = "null" if undoing else ledger.check_size(self.name, reply.payload)
                return await self.succeed(entry, undoing, result)
            if reply:
                return await self.refuse(entry, undoing, Refused(reply.code))
            if wait and not is_due:
                return await self.keep_waiting(entry)
            entry, history = self.count_error(entry, undoing, "timeout") if is_due else self.begin(entry, undoing)
            if is_due and self.next_delay(entry.attempts, undoing) is None:
                return await self.give_up(entry, undoing, "failed", "timeout", *history)
            if not (undoing or is_due) and (self.stored_input or self.has_room_for(self.payload)):
                self.stored_input = self.payload  # Only an operator's retry sends the payload of newer code.
            self.payload = self.stored_input or self.payload
            type = self.undo_command if undoing and self.undo_command else self.command
            headers = {"saga-id": id, **ledger.instance.step_headers(self.name), "saga-command-id": command_id,
                       "saga-round": str(entry.round), "saga-kind": "undo" if undoing else "action",
                       "saga-reply-type": self.reply_type}
            await ledger.sql(lambda journal: self.send(journal, type, headers))
            is_report_next = undoing and entry.attempts == len(self.undo_retry_delays)  # No pause may delay that.
            pause = 0 if is_report_next else self.next_delay(entry.attempts + 1, undoing) or 0
            delay = None if self.timeout_ms is None else min(self.timeout_ms + pause, MAX_DELAY_MS)
            await self.save(entry, *history, *[Line("sent", self.name, type)] * (entry.attempts <= MAX_RECORDED_ERRORS),
                            wait={"for": "reply", "command": command_id}, delay_ms=delay)

    def send(self, journal: Journal, type: str, headers: dict[str, str]) -> Steps[None]:
        yield from journal.emit(type, self.payload, headers)

    def find_reply(self, journal: Journal, command_id: str, is_due: bool) -> Steps[Reply | None]:
        reply = yield from journal.reply(self.ledger.instance.id, command_id)
        if reply or not is_due:
            return reply
        for event in (yield from journal.replies_in_outbox(self.reply_type, command_id)):
            if event.headers.get("saga-command-id") == command_id and "saga-replay" not in event.headers:
                reply = reply or parse_reply(event, MAX_VALUE_BYTES)
        return reply


def child_key(parent_id: str, step: str, index: int) -> str:
    return f"{parent_id}/{step}/{index}"


def child_ids(parent_id: str, entry: Entry) -> list[str]:
    return [saga_id(entry.saga, child_key(parent_id, entry.name, index)) for index in range(entry.children)]


@dataclass
class Children(Step):
    kind = "children"
    saga: str
    inputs: Sequence[object]
    queue: str
    version: int
    encode: Callable[[object], str]

    @property
    def has_undo(self) -> bool:
        return True

    @functools.cached_property
    def encoded(self) -> list[str]:
        return [self.encode(each) for each in self.inputs]

    def check_input(self, stored: str | None) -> None:
        """The children have their inputs, so the parent keeps only a hash of each."""
        if len(self.inputs) > MAX_CHILDREN or not (stored or self.is_new):
            return
        hashes = [hashlib.sha256(f"{self.saga} {each}".encode()).hexdigest()[:16] for each in self.encoded]
        self.refuse_displaced(json.loads(stored or "[]"), hashes)
        if self.is_new and self.has_room_for(text := to_json(hashes)):
            self.stored_input = text

    async def run(self, entry: Entry) -> None:
        ledger = self.ledger
        if self.is_new:
            return await self.start(entry)
        async with ledger.transaction(new_work=True):
            children = await self.read(entry)
            live = [child.id for child in children if child.state not in FINISHED]
            failed = next((child for child in children if child.state in FINISHED and child.state != "completed"), None)
            if failed and not (live and ledger.past_pivot):
                await self.give_up(entry, False, "failed",
                                   "abandoned" if failed.state == "abandoned" else failed.failure_code)
            elif live:
                await self.wait_for(entry, live)
            else:
                ids = [child.id for child in children]
                results = await ledger.sql(lambda journal: journal.results(ids, MAX_CHILD_RESULT_BYTES))
                if results is None:
                    raise Stuck("limit_exceeded", self.name, "The results of a step's children can have 4 MiB.")
                await self.succeed(entry, False, ledger.check_size(self.name, results))

    async def start(self, entry: Entry) -> None:
        ledger = self.ledger
        if len(self.inputs) > MAX_CHILDREN:
            raise Stuck("limit_exceeded", self.name, f"A step can have {MAX_CHILDREN} children. Give each a batch.")
        inputs = self.encoded

        def start_all(journal: Journal) -> Steps[list[str]]:
            ids, parent = [], ledger.instance.id
            for index, input in enumerate(inputs):
                key = child_key(parent, self.name, index)
                ids.append((yield from journal.start(self.saga, key, input, self.queue, self.version, parent)))
            return ids

        entry, history = self.begin(entry._replace(saga=self.saga, children=len(inputs)), False)
        async with ledger.transaction(new_work=True):
            if ids := await ledger.sql(start_all):
                await self.wait_for(entry, ids, *history)
            else:
                await self.succeed(entry, False, "[]")

    async def undo(self, entry: Entry) -> None:
        ledger = self.ledger
        async with ledger.transaction():
            children = [(child, json.loads(child.progress)) for child in await self.read(entry)]
            kept = {child.id for child, progress in children
                    if child.state == "completed" and (progress.get("pivot") or progress.get("erased"))}
            live = {child.id: progress["queue"] for child, progress in children
                    if child.id not in kept and (child.state == "completed" or child.state not in FINISHED)}

            def ask_all(journal: Journal) -> Steps[None]:
                for id, queue in live.items():
                    yield from journal.deliver(entry.saga, id, (UNDO, "done", "", "null"), queue)

            if live:
                if not ledger.wait_at(entry):
                    await ledger.sql(ask_all)
                entry, history = self.begin(entry, True)
                await self.wait_for(entry, list(live), *history)
            elif kept:
                await self.give_up(entry, True, "failed", "child_past_pivot")
            else:
                await self.succeed(entry, True)

    async def read(self, entry: Entry) -> list[Child]:
        id = self.ledger.instance.id
        # An operator's retry replaces the failed children by new ones.
        row = await self.ledger.sql(lambda journal: journal.row(id, CHILDREN + self.name)) if entry.round else None
        ids = json.loads(row[3]) if row else child_ids(id, entry)
        children = await self.ledger.sql(lambda journal: journal.children(ids))
        if len(children) != len(ids):
            raise Stuck("journal_damaged", self.name, "A child's row in saga_instances is missing. Restore it.")
        return children

    async def wait_for(self, entry: Entry, ids: list[str], *history: Line) -> None:
        """Ids are hashes, so the lowest is a random child, and about half of the others end before it."""
        if (self.ledger.wait_at(entry) or {}).get("child") == min(ids):
            await self.keep_waiting(entry)
        else:
            await self.save(entry, *history, wait={"for": "children", "child": min(ids)})
