"""The rules of the saga barrier, as docs/reference/sql-contracts.md lists them."""

from ._endings import Failure, error_of
from ._errors import Fail
from ._event import Event, new_id
from ._sagas.values import clean_code
from ._statements import UNFINISHED_CODE, Reply, Statements, StepKind, Steps, check_names, text_of
from ._values import encode

SENT_KINDS: dict[str, StepKind] = {"action": "action", "undo": "undo"}


class Barrier:
    """One command on its way through the barrier: `enter`, then the handler if it must run, then `leave`."""

    def __init__(self, command: Event, kind: StepKind, trace: dict[str, str]) -> None:
        headers = command.headers
        check_names(**{f"The header {name}": headers.get(name, "")
                       for name in ("saga-id", "saga-step", "saga-command-id", "saga-reply-type")})
        if not headers.get("saga-round", "").isdecimal():
            raise ValueError("The header saga-round must be a number. Pass the command's headers on unchanged.")
        if kind != "question":  # One type can be the action of one step and the undo of another.
            kind = SENT_KINDS.get(headers.get("saga-kind", ""), kind)
        self.headers, self.kind, self.trace = headers, kind, trace
        self.step = headers["saga-id"], headers["saga-step"]
        self.round = int(headers["saga-round"])
        self.reply: Reply | None = None
        self.new_state: str | None = None

    def enter(self, sql: Statements) -> Steps[bool]:
        """Locks the step, and returns whether the handler must run."""
        if (store := self.headers.get("saga-store")) and store != (yield from self._owner(sql, store)):
            self.step = self.step[0], f"{self.headers['saga-step']}@{store}"
        state, round_no, code, payload = yield from sql.lock_barrier(self.step)
        if self.kind == "undo":
            if state != "done":
                self.reply, self.new_state = Reply("ok"), "undone"
        elif state == "undone":
            self.reply = Reply("refused", "undone")
        elif state == "done" or (state == "refused" and self.round <= round_no):
            self.reply = Reply("ok" if state == "done" else "refused", code, payload)
        elif self.kind == "question":
            self.reply, self.new_state = Reply("refused", "never_ran"), "refused"
        return self.reply is None

    def _owner(self, sql: Statements, store: str) -> Steps[str]:
        """Returns the store that uses the row under the step's plain name, as older participants do."""
        saga_id, step = self.headers["saga-id"], self.headers["saga-step"]
        state, _, owner, _ = yield from sql.lock_barrier((saga_id, step + "@"))
        if state != "open":
            return owner
        rows = yield (f"SELECT step FROM {sql.tables}saga_barrier WHERE saga_id = ? AND step IN (?, ?)"
                      " AND state <> 'open'", (saga_id, step, f"{step}@{store}"))
        owner = store if all(text_of(row[0]) == step for row in rows) else ""
        if owner and rows and self.kind == "action":
            replies = yield (
                f"SELECT 1 FROM (SELECT type, headers FROM {sql.tables}outbox_events ORDER BY seq DESC LIMIT 10000)"
                " AS e WHERE type = ? AND headers LIKE ? LIMIT 1",
                (self.headers["saga-reply-type"], f"%{self.headers['saga-command-id']}%"))
            owner = store if replies else ""
        yield from sql.update_barrier((saga_id, step + "@"), "done", 0, Reply("ok", owner))
        return owner

    def guard(self, sql: Statements) -> Steps[None]:
        """Runs inside the handler's savepoint, so that a refusal undoes it."""
        yield from sql.mark_barrier(self.step)
        yield from sql.guard("postrider_step")

    def unguard(self, sql: Statements) -> Steps[None]:
        yield from sql.unguard("postrider_step")

    def after_failure(self, sql: Statements, error: Exception) -> Steps[None]:
        """Commits the step as unfinished if its handler may have written after the end of its transaction."""
        failure = Failure(error, "postrider_step", has_returned=self.reply is not None)
        if (yield from failure.has_ended(sql)) and (yield from failure.may_have_written(sql)):
            yield from error_of("ROLLBACK")
            try:
                yield from sql.lock_barrier(self.step)
            except Fail:
                return  # The handler has committed the mark.
            yield (f"UPDATE {sql.tables}saga_barrier SET code = ? WHERE saga_id = ? AND step = ?",
                   (UNFINISHED_CODE, *self.step))
            yield from error_of("COMMIT")

    def succeed(self, result: object) -> None:
        self.reply = Reply("ok", "", encode(result).decode())
        self.new_state = "undone" if self.kind == "undo" else "done"

    def refuse(self, code: str) -> None:
        """A refused undo is not stored, so that an operator's retry runs it again."""
        self.reply = Reply("refused", code and clean_code(code))
        self.new_state = None if self.kind == "undo" else "refused"

    def leave(self, sql: Statements) -> Steps[None]:
        assert self.reply is not None
        if self.new_state:
            yield from sql.update_barrier(self.step, self.new_state, self.round, self.reply)
        headers = self.trace | {name: self.headers[name] for name in ("saga-id", "saga-command-id")}
        headers["saga-answer"] = self.reply.answer
        if self.reply.code:
            headers["saga-code"] = self.reply.code
        yield from sql.emit(Event(new_id(), self.headers["saga-reply-type"], self.reply.payload.encode(), headers))
