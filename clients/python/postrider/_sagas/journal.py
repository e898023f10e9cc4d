"""The statements of docs/internals/saga-journal.md. Like those of `Statements`, they do no input or output."""

import json
from collections.abc import Sequence
from typing import Any, NamedTuple, cast

from .._deferral import SET
from .._errors import KeyReused
from .._event import Event, current_cause, new_id, to_json
from .._merging import Script
from .._statements import COMMIT_GUARD, Due, Reply, Statement, Statements, Steps, text_of
from .._writer import Writer
from .values import FINISHED, Entry, Instance, Line, SagaInfo, SendOutcome, clean_code, saga_id

GUARD = "postrider_saga"
STEP, SIGNAL, REPLY = "local/step/", "local/signal/", "local/reply/"
INPUT, REFUSAL, FAILURE = "local/input/", "local/refusal/", "local/failure/"
RESULT, CANCEL, UNDO, ERROR = "local/result", "local/cancel", "local/undo", "local/error/"
STORE_MARKER, PLAIN_STORE_MARKER = "@patch/postrider-0.4.0", "@patch/postrider-0.5.0"
CHILDREN, RERUN_MARKER = "local/children/", "@patch/postrider-0.7.0"

INITIAL_PROGRESS = {
    "steps": [], "timers": [], "last_generation": 0, "history_size": 0, "turned_back": False, "cancelled": False,
    "overdue": False, "parked": "", "held": [], "locks": [], "parent_undoes": False, "queue": "default", "entries": 0}
JOB_RETRY_DELAYS = [1] * 16 + [30] * 48
BARRIER_COLUMNS = "saga_barrier (saga_id, step, state, round_no, code, reply, created_at)"
DEADLINE_TIMER = -1
RECENT_EVENTS = 100_000
IDS_PER_QUERY = 500

Row = tuple[str, str, str, str]
"""The `step`, `state`, `code` and `reply` of a row of the journal."""


class Child(NamedTuple):
    id: str
    state: str
    failure_code: str
    progress: str


class Journal:
    def __init__(self, client: Writer, sql: Statements) -> None:
        self.client, self.sql, self.tables = client, sql, sql.tables
        self.now, self.now_values = sql.time(Due())
        self.for_update = "" if sql.dialect == "sqlite" else " FOR UPDATE"
        # As it depends on the instance `i`, MySQL takes its snapshot only when that is locked.
        self.is_cancelled = (f"EXISTS (SELECT 1 FROM {self.tables}saga_barrier WHERE saga_id = i.id"
                             f" AND step IN ('{CANCEL}', '{UNDO}'))")

    # What senders write.

    def start(self, name: str, key: str, input: str, queue: str, version: int,
              parent_id: str | None = None) -> Steps[str]:
        id, cause = saga_id(name, key), current_cause()
        progress = INITIAL_PROGRESS | {"queue": queue} | ({"cause": cause} if cause else {})
        if (yield from self.sql.insert_if_absent(
                "saga_instances (id, saga, version, fingerprint, saga_key, parent_id, state, saga_data, progress,"
                " failure_code, stuck_reason, row_version, started_at, updated_at, next_timer_at)"
                f" VALUES (?, ?, ?, 'code', ?, ?, 'running', ?, ?, '', '', 1, {self.now}, {self.now}, {self.now})",
                (id, name, version, key, parent_id, input, to_json(progress), *self.now_values * 3))):
            yield from self.enqueue_turn(name, id, queue)
        elif parent_id is None:
            earlier, progress = (json.loads(text_of(each)) for each in (yield from self.sql.select_latest(
                f"SELECT saga_data, progress FROM {self.sql.tables}saga_instances WHERE id = ?", (id,))))
            if earlier != json.loads(input) and not progress.get("erased"):
                raise KeyReused("A saga with this name and key was started with other input. Use a new key.")
        return id

    def send(self, name: str, id: str, row: Row, queue: str) -> Steps[SendOutcome]:
        """`queue` applies if the saga has not started, or if this transaction cannot see it yet."""
        rows = yield f"SELECT state, progress FROM {self.tables}saga_instances WHERE id = ?", (id,)
        progress = json.loads(rows[0][1]) if rows else {"queue": queue}
        if rows and text_of(rows[0][0]) in FINISHED:
            return "finished"
        if row[0] == CANCEL and progress.get("pivot"):
            return "past_pivot"
        if not (yield from self.deliver(name, id, row, progress["queue"])):
            return "duplicate"
        return "sent" if rows else "not_started"

    def deliver(self, name: str, id: str, row: Row, queue: str) -> Steps[bool]:
        is_new = yield from self.sql.insert_if_absent(f"{BARRIER_COLUMNS} VALUES (?, ?, ?, 0, ?, ?, {self.now})",
                                                      (id, *row, *self.now_values))
        if is_new:
            yield from self.enqueue_turn(name, id, queue)
        return is_new

    def store_reply(self, name: str, id: str, command_id: str, reply: Reply) -> Steps[None]:
        rows = yield (f"SELECT progress FROM {self.tables}saga_instances"
                      " WHERE id = ? AND saga = ? AND fingerprint = 'code' AND finished_at IS NULL", (id, name))
        if rows:
            row = REPLY + command_id, "done" if reply.answer == "ok" else "refused", reply.code, reply.payload
            yield from self.deliver(name, id, row, json.loads(rows[0][0])["queue"])

    def enqueue_turn(self, name: str, id: str, queue: str) -> Steps[None]:
        yield from self._enqueue(name, {"id": id}, {"queue": queue, "serial_key": id})

    def enqueue_timer(self, instance: Instance, delay_ms: int, timer: int = 0) -> Steps[None]:
        yield from self._enqueue(instance.saga, {"id": instance.id, "timer": timer or instance.row_version},
                                 {"queue": instance.progress["queue"], "delay": delay_ms / 1000})

    def _enqueue(self, name: str, payload: dict[str, object], options: dict[str, object]) -> Steps[None]:
        policy = {"retry_delays": JOB_RETRY_DELAYS, "max_deaths": len(JOB_RETRY_DELAYS), "on_failed": "skip"}
        yield from self.client._enqueue(f"saga.{name}", payload, cast(Any, options | policy))(self.sql)

    def emit(self, type: str, body: str, headers: dict[str, str]) -> Steps[None]:
        event = Event(new_id(), type, body.encode(), headers)
        self.client._add_trace(event)
        yield from self.sql.emit(event)

    # Waking a saga.

    def _lock_progress(self, id: str) -> Steps[tuple[str, dict[str, Any]]]:
        """It updates the row, because a mere lock would let a turn at REPEATABLE READ keep an older snapshot."""
        yield f"UPDATE {self.tables}saga_instances SET updated_at = {self.now} WHERE id = ?", (*self.now_values, id)
        rows = yield f"SELECT saga, progress FROM {self.tables}saga_instances WHERE id = ?{self.for_update}", (id,)
        return (text_of(rows[0][0]), json.loads(rows[0][1])) if rows else ("", {})

    def fire_timer(self, id: str, timer: int) -> Steps[None]:
        name, progress = yield from self._lock_progress(id)
        if timer == DEADLINE_TIMER and name:  # The program runs this job itself, but a test has no program.
            yield from self.send(name, id, (CANCEL, "done", "deadline", "null"), progress["queue"])
        if progress.get("wait", {}).get("timer") == timer:
            yield (f"UPDATE {self.tables}saga_instances SET next_timer_at = {self.now}"
                   f" WHERE id = ? AND next_timer_at > {self.now}", (*self.now_values, id, *self.now_values))
        elif progress.get("stuck", {}).get("timer") != timer:
            return
        yield from self.enqueue_turn(name, id, progress["queue"])

    def wake_parent(self, child: Instance, parent_id: str) -> Steps[None]:
        name, progress = yield from self._lock_progress(parent_id)
        wait = progress.get("wait", {})
        if wait and (wait.get("child") == child.id or (child.state != "completed" and not wait.get("undo"))):
            yield from self.enqueue_turn(name, parent_id, progress["queue"])

    # What a turn reads.

    def instance(self, id: str) -> Steps[Instance | None]:
        found = yield from self.instances("id = ?", (id,), input="saga_data")
        return found[0] if found else None

    def instance_for_turn(self, id: str) -> Steps[Instance | None]:
        """Its `store` is the one that applies if it has no steps yet."""
        store = (f"coalesce((SELECT substr(name, 1, 36) FROM {self.tables}postrider_schema"
                 " WHERE number = 0 AND substr(name, 38) = 'keys'), '') AS store,"
                 f" (SELECT plain_steps FROM {self.tables}postrider_schema WHERE number = 0) AS plain")
        found = yield from self.instances("id = ?", (id,), input="saga_data", store=store)
        return found[0] if found else None

    def instances(self, where: str, values: tuple[object, ...], input: str = "'null'",
                  store: str = "'' AS store, 0 AS plain") -> Steps[list[Instance]]:
        rows = yield ("SELECT id, saga, saga_key, parent_id, state, failure_code, stuck_reason, version, row_version,"
                      f" progress, {input}, {store} FROM {self.tables}saga_instances WHERE {where}", values)
        return [Instance(text_of(id), text_of(saga), text_of(key), parent and text_of(parent), text_of(state),
                         text_of(code), text_of(reason), version, row_version, json.loads(progress), text_of(stored),
                         text_of(identity), bool(plain))
                for id, saga, key, parent, state, code, reason, version, row_version, progress, stored, identity, plain
                in rows]

    def entries(self, id: str) -> Steps[tuple[dict[str, Entry], dict[str, str], Entry | None]]:
        """Returns the steps in order, their inputs, refusals and failures by their rows' names, and the marker."""
        rows = yield (f"SELECT step, code, reply FROM {self.tables}saga_barrier WHERE saga_id = ?"
                      " AND (step LIKE ? OR step LIKE ? OR step LIKE ? OR step LIKE ?)",
                      (id, STEP + "%", INPUT + "%", REFUSAL + "%", FAILURE + "%"))
        texts = [tuple(map(text_of, row)) for row in rows]
        entries = (Entry.parse(step[len(STEP):], code, reply) for step, code, reply in texts if step.startswith(STEP))
        steps = {entry.name: entry for entry in sorted(entries, key=lambda entry: entry.n)}
        marker = steps.pop(STORE_MARKER, None) or steps.pop(PLAIN_STORE_MARKER, None)
        return steps, {step: reply for step, _, reply in texts if not step.startswith(STEP)}, marker

    def row(self, id: str, step: str) -> Steps[Row | None]:
        rows = yield (f"SELECT state, code, reply FROM {self.tables}saga_barrier WHERE saga_id = ? AND step = ?",
                      (id, step))
        return (step, text_of(rows[0][0]), text_of(rows[0][1]), text_of(rows[0][2])) if rows else None

    def fence(self, id: str) -> Steps[tuple[int | None, bool]]:
        """Locks the instance. Returns its `row_version`, and whether it has been asked to turn back."""
        instance = f"{self.tables}saga_instances"
        if self.sql.dialect == "sqlite":  # Django begins without the write lock, and a reader cannot wait for that.
            yield f"UPDATE {instance} SET row_version = row_version WHERE id = ?", (id,)
        rows = yield (f"SELECT row_version, {self.is_cancelled} FROM {instance} AS i WHERE id = ?{self.for_update}",
                      (id,))
        return (rows[0][0], bool(rows[0][1])) if rows else (None, False)

    def begin_fenced(self, id: str, begin: str | None) -> Steps[tuple[int | None, bool]]:
        """With psycopg, `fence` in one round trip with BEGIN, the guard and the savepoint for the user's commits."""
        # convert_from returns the collation "C", with which the comparison could not use the index.
        literal = f"convert_from(decode('{id.encode().hex()}', 'hex'), 'UTF8') COLLATE \"default\""
        fence = next(self.fence(id))[0].replace("?", literal)
        if begin is None:  # psycopg2 returns only the last result, but the lock must be taken before the savepoint.
            rows = yield "; ".join([fence, COMMIT_GUARD.format(GUARD), SET, fence.removesuffix(self.for_update)]), ()
            return (rows[0][0], bool(rows[0][1])) if rows else (None, False)
        _, (found,), *_ = yield Script("; ".join([begin, fence, COMMIT_GUARD.format(GUARD), SET])), ()
        return (int(found.get_value(0, 0)), found.get_value(0, 1) == b"t") if found.ntuples else (None, False)

    def is_due(self, id: str) -> Steps[bool]:
        return bool((yield f"SELECT 1 FROM {self.tables}saga_instances WHERE id = ? AND next_timer_at <= {self.now}",
                     (id, *self.now_values)))

    def take_signal(self, id: str, names: Sequence[str], has_timer: bool) -> Steps[tuple[str, str] | None]:
        """Returns the name and the value of the oldest signal that was sent in time, and marks it as taken."""
        in_time = f" AND created_at <= (SELECT next_timer_at FROM {self.tables}saga_instances WHERE id = ?)"
        rows = yield (f"SELECT step, code, reply FROM {self.tables}saga_barrier WHERE saga_id = ? AND step LIKE ?"
                      f" AND state = 'open' AND code IN ({placeholders(names)}){in_time * has_timer}"
                      " ORDER BY created_at, step LIMIT 1", (id, SIGNAL + "%", *names, *[id] * has_timer))
        if not rows:
            return None
        step, name, value = map(text_of, rows[0])
        yield f"UPDATE {self.tables}saga_barrier SET state = 'done' WHERE saga_id = ? AND step = ?", (id, step)
        return name, value

    def reply(self, id: str, command_id: str) -> Steps[Reply | None]:
        row = yield from self.row(id, REPLY + command_id)
        return row and Reply("ok" if row[1] == "done" else "refused", row[2], row[3])

    def replies_in_outbox(self, type: str, command_id: str) -> Steps[list[Event]]:
        events = f"{self.tables}outbox_events"
        rows = yield (f"SELECT headers, payload, payload_bytes FROM {events}"
                      f" WHERE seq > (SELECT max(seq) FROM {events}) - {RECENT_EVENTS}"
                      " AND type = ? AND headers LIKE ? ORDER BY seq LIMIT 10", (type, f"%{command_id}%"))
        return [Event("", type, text.encode() if isinstance(text, str) else bytes(text or binary or b""),
                      json.loads(headers)) for headers, text, binary in rows]

    def children(self, ids: Sequence[str]) -> Steps[list[Child]]:
        """Returns those that exist, in the order of `ids`."""
        found: dict[str, Child] = {}
        for start in range(0, len(ids), IDS_PER_QUERY):
            part = ids[start:start + IDS_PER_QUERY]
            rows = yield (f"SELECT id, state, failure_code, progress FROM {self.tables}saga_instances"
                          f" WHERE id IN ({placeholders(part)})", tuple(part))
            found |= {text_of(row[0]): Child(*map(text_of, row)) for row in rows}
        return [found[id] for id in ids if id in found]

    def results(self, ids: Sequence[str], max_bytes: int) -> Steps[str | None]:
        """Returns a JSON array, or None if that would be too large. It reads no results before it knows their size."""
        found: dict[str, str] = {}
        length = "length(CAST(reply AS BLOB))" if self.sql.dialect == "sqlite" else "octet_length(reply)"
        for start in range(0, len(ids), IDS_PER_QUERY):
            part = ids[start:start + IDS_PER_QUERY]
            source = f"FROM {self.tables}saga_barrier WHERE saga_id IN ({placeholders(part)}) AND step = '{RESULT}'"
            max_bytes -= int((yield f"SELECT coalesce(sum({length}), 0) {source}", tuple(part))[0][0])
            if max_bytes < 0:
                return None
            rows = yield f"SELECT saga_id, reply {source}", tuple(part)
            found |= {text_of(id): text_of(reply) for id, reply in rows}
        return f"[{','.join(found.get(id, 'null') for id in ids)}]"

    def info(self, id: str) -> Steps[SagaInfo | None]:
        if not (instance := (yield from self.instance(id))):
            return None
        result = (yield from self.row(id, RESULT)) if instance.state == "completed" else None
        return instance.info(json.loads(result[3]) if result else None)

    # What a turn writes.

    def write(self, instance: Instance, timer: Due | None, keep_timer: bool, rows: Sequence[Row],
              history: Sequence[Line]) -> Steps[None]:
        """Stores `instance`, whose `row_version` and `history_size` already count this write."""
        due, due_values = ("next_timer_at", ()) if keep_timer else self.sql.time(timer)
        finished, finished_values = self.sql.time(Due() if instance.state in FINISHED else None)
        statements: list[Statement] = [(
            f"UPDATE {self.tables}saga_instances SET version = ?, state = ?, progress = ?, failure_code = ?,"
            f" stuck_reason = ?, row_version = ?, updated_at = {self.now}, next_timer_at = {due},"
            f" finished_at = {finished} WHERE id = ?",
            (instance.version, instance.state, to_json(instance.progress), instance.failure_code, instance.stuck_reason,
             instance.row_version, *self.now_values, *due_values, *finished_values, instance.id))]
        if rows:
            replace = ("ON DUPLICATE KEY UPDATE state = VALUES(state), code = VALUES(code), reply = VALUES(reply)"
                       if self.sql.dialect == "mysql" else "ON CONFLICT (saga_id, step) DO UPDATE"
                       " SET state = excluded.state, code = excluded.code, reply = excluded.reply")
            statements.append((
                f"INSERT INTO {self.tables}{BARRIER_COLUMNS}"
                f" VALUES {', '.join([f'(?, ?, ?, 0, ?, ?, {self.now})'] * len(rows))} {replace}",
                tuple(value for row in rows for value in (instance.id, *row, *self.now_values))))
        if history:
            first = instance.progress["history_size"] - len(history) + 1
            statements.append((
                f"INSERT INTO {self.tables}saga_history (instance_id, seq, what, step, note, actor, recorded_at)"
                f" VALUES {', '.join([f'(?, ?, ?, ?, ?, ?, {self.now})'] * len(history))}",
                tuple(value for seq, line in enumerate(history, first)
                      for value in (instance.id, seq, *line, "", *self.now_values))))
        if self.sql.dialect == "postgres" and len(statements) > 1:  # One round trip is enough there.
            parts = ", ".join(f"part{number} AS ({sql})" for number, (sql, _) in enumerate(statements[:-1]))
            statements = [(f"WITH {parts} {statements[-1][0]}",
                           tuple(value for _, values in statements for value in values))]
        for statement in statements:  # `yield from` would send the rows to the list.
            yield statement

    def write_fenced(self, instance: Instance, rows: Sequence[Row], history: Sequence[Line]) -> Steps[bool]:
        """On PostgreSQL, `write` for a saga that does not wait. Returns False, and writes nothing, if `fence` would
        find another `row_version` or a new request to turn back."""
        progress = instance.progress
        condition = "" if progress["turned_back"] else f" AND NOT {self.is_cancelled}"
        parts = [f"UPDATE {self.tables}saga_instances AS i SET version = ?, state = ?, progress = ?, stuck_reason = ?,"
                 " row_version = row_version + 1, updated_at = clock_timestamp(), next_timer_at = NULL"
                 f" WHERE id = ? AND row_version = ?{condition} RETURNING id"]
        values = [instance.version, instance.state, to_json(progress), instance.stuck_reason, instance.id,
                  instance.row_version - 1]
        for row in rows:
            parts.append(f"INSERT INTO {self.tables}{BARRIER_COLUMNS} SELECT id, ?, ?, 0, ?, ?, clock_timestamp()"
                         " FROM part0 ON CONFLICT (saga_id, step) DO UPDATE"
                         " SET state = excluded.state, code = excluded.code, reply = excluded.reply")
            values += row
        for seq, line in enumerate(history, progress["history_size"] - len(history) + 1):
            parts.append(f"INSERT INTO {self.tables}saga_history (instance_id, seq, what, step, note, actor,"
                         " recorded_at) SELECT id, ?, ?, ?, ?, '', statement_timestamp() FROM part0")
            values += (seq, *line)
        named = ", ".join(f"part{number} AS ({sql})" for number, sql in enumerate(parts))
        return bool((yield f"WITH {named} SELECT 1 FROM part0", tuple(values)))

    def write_error(self, id: str, step: str, text: dict[str, str]) -> Steps[None]:
        replace = ("ON DUPLICATE KEY UPDATE reply = VALUES(reply), created_at = VALUES(created_at)"
                   if self.sql.dialect == "mysql" else "ON CONFLICT (saga_id, step) DO UPDATE"
                   " SET reply = excluded.reply, created_at = excluded.created_at")
        yield (f"INSERT INTO {self.tables}{BARRIER_COLUMNS} VALUES (?, ?, 'done', 0, '', ?, {self.now}) {replace}",
               (id, ERROR + step, json.dumps(text), *self.now_values))

    def announce(self, instance: Instance, what: str, code: str, result: str | None = None) -> Steps[None]:
        if not instance.progress.get("announce"):
            return
        body = f'{{"key":{to_json(instance.key)}' + ("}" if result is None else f',"result":{result}}}')
        yield from self.emit(f"saga.{instance.saga}.{what}", body,
                             {"saga-id": instance.id} | ({"saga-code": code} if code else {}))

    def report_late_undo(self, id: str, step: str, error: str) -> Steps[None]:
        """Runs without the fence, because its caller has lost that."""
        yield from self.fence(id)
        if instance := (yield from self.instance(id)):
            instance.progress["history_size"] += 1
            yield (f"UPDATE {self.tables}saga_instances SET stuck_reason = 'late_undo_failed', progress = ?,"
                   " row_version = row_version + 1 WHERE id = ?", (to_json(instance.progress), id))
            yield (f"INSERT INTO {self.tables}saga_history (instance_id, seq, what, step, note, actor, recorded_at)"
                   f" VALUES (?, ?, 'stuck', ?, ?, '', {self.now})",
                   (id, instance.progress["history_size"], step,
                    f"late_undo_failed: The step ran after its undo, and a second undo raised {error}.",
                    *self.now_values))
            yield from self.announce(instance, "stuck", "late_undo_failed")


def placeholders(values: Sequence[object]) -> str:
    return ", ".join("?" * len(values))


def parse_reply(event: Event, max_bytes: int) -> Reply | None:
    """Returns None for a reply that cannot be used."""
    answer = event.headers.get("saga-answer")
    if answer == "refused":
        return Reply("refused", clean_code(event.headers.get("saga-code", "")), "null")
    if answer != "ok" or len(event.body) > max_bytes:
        return None
    try:
        payload = event.body.decode() or "{}"
        to_json(json.loads(payload))  # Python reads NaN, which is not JSON.
    except (ValueError, RecursionError):
        return None
    return Reply("ok", "", payload)
