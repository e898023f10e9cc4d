"""Jobs that events start. The client declares them, and only `run_jobs` creates their jobs without the program."""

import copy
import dataclasses
import json
import re
import subprocess
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from . import _job_writes, _program
from ._event import new_id, to_json
from ._event_types import EventType, type_of
from ._jobs import Job, new_job, options_of
from ._policy import JobDefaults, check_keywords, check_name
from ._statements import Due, Statements, Steps, text_of, time_of

Events = str | Sequence[str | EventType[Any]]
PLACEHOLDER = re.compile(r"\{(.*?)\}")


class Subscriber:
    def __init__(self, job: Job[Any] | str, on: Events | EventType[Any], ordered: bool, renamed_from: str | None,
                 from_beginning: bool, options: Mapping[str, Any]) -> None:
        check_keywords(options, JobDefaults)
        self.job = new_job(job, None, options_of(job, options), is_template=True)
        self.name, self.ordered, self.renamed_from = self.job.event.type, bool(ordered), renamed_from
        self.from_beginning = from_beginning
        events = [on] if isinstance(on, str) or not isinstance(on, Collection) else list(on)
        self.on = [type_of(each) for each in events]
        if not (self.on and all(isinstance(each, str) and re.fullmatch(r"\*|[^*]+(\.\*)?", each) for each in self.on)):
            raise ValueError('`on` takes a type, an EventType, a pattern such as "order.*" or "*", or a list of these.')
        if renamed_from is not None:
            check_name("job", renamed_from)
        if self.job.policy.on_failed == "halt" and not (ordered or self.job.serial_key):
            raise ValueError('on_failed="halt" has no key to hold up. Remove ordered=False, or give a serial_key.')
        self.types = {each.name: each for each in events if isinstance(each, EventType)}
        if isinstance(on, EventType):  # A job that is enqueued directly has its own name as its event's type.
            self.types[self.name] = copy.copy(on)
            self.types[self.name].name = self.name

    def declaration(self) -> dict[str, object]:
        return {"job": self.name, "on": self.on, "queue": self.job.queue, "options": _job_writes.options_of(self.job),
                "ordered": self.ordered, **({"renamed_from": self.renamed_from} if self.renamed_from else {}),
                **({"from_beginning": True} if self.from_beginning else {})}

    def takes(self, event_type: str) -> bool:
        return any(event_type[:-1].startswith(each[:-1]) if each.endswith("*") else each == event_type
                   for each in self.on)

    def add_job(self, sql: Statements, event_id: str, due: Due | None, parts: Mapping[str, str]) -> Steps[None]:
        def key(template: str | None) -> str | None:
            if template and all(name in parts for name in PLACEHOLDER.findall(template)):
                return PLACEHOLDER.sub(lambda match: parts[match[1]], template) or None
            return None

        route, job_id, policy = f"subscriber.{_job_writes._hash_of(self.name)}", new_id(), self.job.policy
        serial_key = key(self.job.serial_key or (route + "/{aggregate_type}/{aggregate_id}" if self.ordered else None))
        policy = policy._replace(serial_limit=(policy.serial_limit or 1) if serial_key else None,
                                 fairness_key=key(policy.fairness_key))
        job = dataclasses.replace(self.job, due=due, serial_key=serial_key, unique_key=key(self.job.unique_key),
                                  policy=policy)
        identity = f"{sql.cast('uuid')}, ?, ?", (job_id, route, self.name)
        if not (yield from sql.insert_if_absent(*sql.jobs_target(job, [event_id], identity))):
            job.unique_key = None  # Without a row, the next call would route the event again.
            yield from sql.insert_if_absent(*sql.jobs_target(job, [event_id], identity))
            yield (f"UPDATE {sql.tables}outbox_deliveries SET status = 'cancelled', failure_code = 'duplicate',"
                   f" finished_at = available_at WHERE id = {sql.cast('uuid')}", (job_id,))


def route_events(sql: Statements, subscribers: Mapping[str, Subscriber], seq: int) -> Steps[int]:
    """Creates the jobs for the events after `seq`, and returns where the next call can go on."""
    if not subscribers:
        return seq
    rows = yield (
        f"SELECT seq, id, {sql.time_text('available_at')}, headers, type, aggregate_type, aggregate_id"
        f" FROM {sql.tables}outbox_events AS e WHERE routed_at IS NULL AND seq > ? AND NOT EXISTS (SELECT 1 FROM"
        f" {sql.tables}outbox_deliveries WHERE event_seq = e.seq AND job IN ({', '.join('?' * len(subscribers))}))"
        " ORDER BY seq", (seq, *subscribers))
    for _, event_id, due, headers, *names in rows:
        parts = {f"header:{name}": str(value) for name, value in json.loads(headers or "{}").items()}
        parts.update(zip(("type", "aggregate_type", "aggregate_id"), map(text_of, filter(None, names)), strict=False))
        for subscriber in subscribers.values():
            if subscriber.takes(parts["type"]):
                yield from subscriber.add_job(sql, text_of(event_id), due and Due(time_of(due)), parts)
    return int(rows[-1][0]) if rows else seq


def declarations_of(subscribers: Mapping[str, Subscriber]) -> bytes:
    return to_json({"subscribers": [each.declaration() for each in subscribers.values()]}).encode()


def register(subscribers: Mapping[str, Subscriber], command: Sequence[str], environment: Mapping[str, str]) -> None:
    declared = declarations_of(subscribers)
    code = subprocess.run(command, env=environment, input=declared, stdout=subprocess.DEVNULL, check=False).returncode
    if code:
        raise _program.failure("route subscribe", code)
