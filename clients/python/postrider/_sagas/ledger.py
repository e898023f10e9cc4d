"""What a turn knows of its saga, and its writes behind the fence."""

import dataclasses
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import asynccontextmanager, suppress
from typing import Any, Protocol, TypeVar

from .._calls import log
from .._database_errors import codes_of, is_conflict, is_outage
from .._deferral import RELEASE
from .._error_text import error_text
from .._errors import Error, NotStarted, Outcome, Postponed, Refused, WrongStore
from .._inbox import ENDED_OR_FAILED, PSYCOPG_IN_ERROR
from .._merging import COMMIT
from .._outages import follows_cancellation
from .._pipeline import Pipeline
from .._statements import Due, Statement, Statements, Steps, transaction_ended
from .._writer import Writer
from .journal import (
    CANCEL,
    DEADLINE_TIMER,
    GUARD,
    INPUT,
    PLAIN_STORE_MARKER,
    RESULT,
    STEP,
    STORE_MARKER,
    UNDO,
    Journal,
    Row,
)
from .runtime import Runtime
from .stops import Interrupted, Stuck, TurnBack
from .values import FINISHED, MAX_JOURNAL_BYTES, Entry, Instance, Line

T = TypeVar("T")

MAX_RECHECK_SECONDS = 30
STUCK_STATES = {"unknown_version": "needs_version", "definition_changed": "needs_version", "undo_failed": "undo_failed"}
RECHECKED = ("unknown_version", "definition_changed", "handler_failed", "refused_after_pivot")


class Owner(Protocol):
    """What a ledger needs of a SagaDefinition."""

    version: int
    announce: bool
    _client: Writer
    _pipeline: Pipeline
    _intercept: Any


class NeedsFence(BaseException):
    """A single statement has stored nothing. A transaction finds out why."""


def database_trouble(error: Exception) -> Interrupted:
    if isinstance(error, NotStarted):
        return Interrupted(error)
    if isinstance(error, WrongStore):
        log.error("A saga waits for a corrected worker. %s", error.__cause__)
        return Interrupted(error)
    if is_conflict(error):
        return Interrupted(Postponed("database_conflict", 0.2))
    log.error("A saga cannot use its database, and will try again.", exc_info=error)
    return Interrupted(Postponed("database_failed", 1 if is_outage(error) else 10), error)


class Ledger:
    instance: Instance

    def __init__(self, definition: Owner, runtime: Runtime) -> None:
        self.definition, self.runtime = definition, runtime
        self.entries: dict[str, Entry] = {}
        self.values: dict[str, str] = {}
        """The inputs, refusals and failures of the steps, by the names of their rows."""
        self.step: str | None = None
        """The step that runs now."""
        self.is_cancelled = self._is_postgres = self._is_single = False
        self.result_bytes = self.input_bytes = 0
        self._written_values: dict[str, str] = {}
        self._written: Entry | None = None
        self._found: tuple[str, dict[str, Any]] = "", {}
        """How the turn has found the saga stuck. An outside step clears that mark whenever it begins."""

    @property
    def progress(self) -> dict[str, Any]:
        return self.instance.progress

    @property
    def keeps_errors(self) -> bool:
        return self.runtime.attempt._run.get("keep_errors") is not False

    @property
    def past_pivot(self) -> bool:
        return bool(self.progress.get("pivot"))

    @property
    def is_from_0_2(self) -> bool:
        """Whether a worker of 0.2.0 has stored the first step. That applied only the annotation of a record."""
        return bool(self.entries) and not self.progress.get("typed")

    async def load(self, id: str, *, dry: bool) -> bool:
        """Returns False if there is nothing to run."""
        async with self.plain_transaction(is_single=not dry):  # The fence notices a change between these reads.
            instance = await self.sql(lambda journal: journal.instance_for_turn(id))
            if instance is None:
                return False
            self.instance, self._is_postgres = instance, self.runtime.driver.dialect == "postgres"
            self._found = instance.stuck_reason, instance.progress.get("stuck", {})
            if instance.state in FINISHED and not await self._must_reopen(dry):
                return False
            if instance.progress["entries"] or not instance.is_untouched:
                self.entries, self.values, marker = await self.sql(lambda journal: journal.entries(id))
                if self.entries:
                    instance.store = marker.code if marker else ""
                    instance.has_plain_steps = marker is not None and marker.name == PLAIN_STORE_MARKER
        self.input_bytes = sum(len(value.encode()) for row, value in self.values.items() if row.startswith(INPUT))
        self.result_bytes = sum(len(entry.result.encode()) for entry in self.entries.values())
        return True

    async def _must_reopen(self, dry: bool) -> bool:
        if dry:
            return not self.progress.get("erased")
        if self.instance.state != "completed" or self.past_pivot or self.progress.get("erased"):
            return False
        return bool(await self.sql(lambda journal: journal.row(self.instance.id, UNDO)))

    def check_size(self, step: str, result: str) -> str:
        if self.result_bytes + len(result.encode()) > MAX_JOURNAL_BYTES:
            raise Stuck("limit_exceeded", step, "The results of a saga's steps can have 16 MiB. Return ids instead.")
        return result

    async def sql(self, operation: Callable[[Journal], Steps[T]]) -> T:
        try:
            return await self.runtime.drive(lambda sql: operation(Journal(self.definition._client, sql)))
        except Exception as error:
            raise database_trouble(error) from None

    @asynccontextmanager
    async def plain_transaction(self, *, has_user_code: bool = False, is_single: bool = False) -> AsyncIterator[None]:
        """Only the user's code and its commit can raise an Exception here. Any other error interrupts the turn."""
        has_begun = is_broken = False
        self.runtime.may_merge = has_user_code
        try:
            async with self.runtime.transaction(is_single):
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
            if not has_begun and self.step and type(error) is Error:  # The connection was idle before the function.
                raise Stuck("handler_failed", self.step, "The step runs inside a transaction of the function, such as"
                            " Django's atomic(). Open transactions only inside of steps.", error) from None
            raise database_trouble(error) from None

    async def record(self, save: Callable[[], Awaitable[None]], *, new_work: bool = False) -> None:
        """A transaction that only saves an entry. On PostgreSQL that is one statement, which includes the fence."""
        if self._is_postgres:
            with suppress(NeedsFence):
                async with self.transaction(is_single=True):
                    await save()
                return
        async with self.transaction(new_work=new_work):
            await save()

    @asynccontextmanager
    async def transaction(self, *, new_work: bool = False, has_user_code: bool = False,
                          is_single: bool = False) -> AsyncIterator[None]:
        """A transaction behind the fence. If it rolls back, so does what the turn remembers."""
        before = dataclasses.replace(self.instance, progress=dict(self.progress))
        self._written, self._written_values, self._is_single = None, {}, is_single
        try:
            async with self.plain_transaction(has_user_code=has_user_code, is_single=is_single):
                is_cancelled = False
                if not is_single:
                    row_version, is_cancelled = await self.sql(self._fence)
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

    def _fence(self, journal: Journal) -> Steps[tuple[int | None, bool]]:
        if self.runtime.is_merged:
            return journal.begin_fenced(self.instance.id, self.runtime.begin_statement())
        return journal.fence(self.instance.id)

    async def _end_merged(self, *statements: Statement) -> None:
        """An error of CLOSE or of COMMIT is the step's. One of the journal's write is not, and uses no attempt."""
        try:
            await self.runtime.execute_together(*statements)
        except Exception as error:
            if codes_of(error) & ENDED_OR_FAILED:
                raise transaction_ended() from error
            if self.runtime.direct.connection.info.transaction_status == PSYCOPG_IN_ERROR:
                raise database_trouble(error) from None
            raise

    def wait_at(self, entry: Entry) -> dict[str, Any] | None:
        wait: dict[str, Any] | None = self.progress.get("wait")
        return wait if wait and wait["step"] == entry.name else None

    async def is_due(self, wait: dict[str, Any]) -> bool:
        return "timer" in wait and await self.sql(lambda journal: journal.is_due(self.instance.id))

    async def save(self, entry: Entry | None, *history: Line, wait: dict[str, Any] | None = None,
                   delay_ms: int | None = None, values: dict[str, str] | None = None, alert: str = "") -> None:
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
            store = self.instance.store
            if store and not self.progress["entries"]:
                marker = PLAIN_STORE_MARKER if self.instance.has_plain_steps else STORE_MARKER
                rows.append((STEP + marker, *Entry(marker, 0, "patch", "ok", store).columns()))
            self.progress["entries"] = max(self.progress["entries"], entry.n + bool(store))
        if entry and wait:
            timer = {} if delay_ms is None else {"timer": self.instance.row_version + 1}
            undo = {"undo": True} if entry.undo == "started" else {}
            self.progress["wait"] = {"step": entry.name, **wait, **undo, **timer}
        await self._write(self._live_state(alert), reason=alert, history=list(history),
                          timer=None if delay_ms is None else Due(None, delay_ms), rows=rows)
        if delay_ms is not None:
            await self.sql(lambda journal: journal.enqueue_timer(self.instance, delay_ms))

    async def keep_waiting(self, alert: str) -> None:
        """Writes only if the saga was stuck, and has now got as far as it was."""
        if "stuck" in self.progress:
            await self._write(self._live_state(alert), reason=alert, keep_timer=True)

    async def set_deadline(self, delay_ms: int) -> None:
        self.progress["deadline_ms"] = delay_ms
        await self.save(None, Line("deadline", "", f"in {delay_ms} ms"))
        await self.sql(lambda journal: journal.enqueue_timer(self.instance, delay_ms, DEADLINE_TIMER))

    async def obey_cancellation(self) -> None:
        row = await self.sql(lambda journal: journal.row(self.instance.id, CANCEL))
        cause = row and row[2]
        await self.turn_back(cause or "cancelled", cancelled=not cause)

    async def turn_back(self, code: str, *, cancelled: bool) -> None:
        self.progress.update(turned_back=True, cancelled=cancelled)
        self.instance.failure_code = code
        last = next(reversed(self.entries.values()), None)
        if last and last.status == "started":
            await self.save(last._replace(status="cancelled", code=code), Line("cancelled", last.name, code))
        else:
            await self.save(None)

    async def finish(self, state: str, result: str | None) -> None:
        self.progress.pop("wait", None)
        await self._write(state, rows=[] if result is None else [(RESULT, "done", "", result)])
        instance = self.instance
        await self.sql(lambda journal: journal.announce(instance, state, instance.failure_code, result))
        if parent_id := instance.parent_id:
            await self.sql(lambda journal: journal.wake_parent(instance, parent_id))

    async def report(self, stuck: Stuck) -> None:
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

    async def store_error(self, step: str, error: BaseException | None) -> None:
        """Keeps it for operators, in the transaction that records the failure."""
        if error and self.keeps_errors:
            text = error_text(error)
            await self.sql(lambda journal: journal.write_error(self.instance.id, step, text))

    def log_error(self, text: str, error: BaseException | None) -> None:
        log.error("Saga %s %s %s", self.instance.saga, self.instance.id, text, exc_info=error)
        if error:
            self.definition._pipeline.report(error, self.runtime.attempt)

    def _live_state(self, alert: str) -> str:
        if alert == "undo_failed":
            return alert
        if self.progress["turned_back"]:
            return "compensating"
        return "waiting" if self.progress.get("wait", {}).get("for") in ("sleep", "signal") else "running"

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
        if not reason and instance.progress.get("overdue") and state not in FINISHED:
            reason = "deadline_passed"
        is_newly_stuck = reason not in ("", instance.stuck_reason)
        if reason or instance.stuck_reason != "late_undo_failed":
            instance.stuck_reason = reason
        instance.state = state
        instance.row_version += 1
        instance.progress["history_size"] += len(lines)
        instance.progress.pop("stuck", None)
        if stuck:
            instance.progress["stuck"] = stuck
        if self._is_single:
            if is_newly_stuck or not await self.sql(lambda journal: journal.write_fenced(instance, rows, lines)):
                raise NeedsFence
            return
        if self.runtime.is_merged:
            own = Journal(self.definition._client, Statements("postgres", self.runtime.tables))
            # Inside of the savepoint, updating the row that the fence has locked would use up a multixact id.
            await self._end_merged((f"CLOSE {GUARD}", ()), (RELEASE, ()),
                                   *own.write(instance, timer, keep_timer, rows, lines),
                                   *[COMMIT] * (not is_newly_stuck))
        else:
            await self.sql(lambda journal: journal.write(instance, timer, keep_timer, rows, lines))
        if is_newly_stuck:
            await self.sql(lambda journal: journal.announce(instance, "stuck", reason))
            if self.runtime.is_merged:
                await self._end_merged(COMMIT)
