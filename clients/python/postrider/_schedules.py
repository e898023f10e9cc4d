"""Schedules that enqueue a job at the times of a cron expression."""

from collections.abc import Mapping
from typing import Any, NamedTuple

from . import _job_writes
from ._cron import check_cron, check_time_zone
from ._event import to_json
from ._jobs import Job, new_job, options_of
from ._policy import JobDefaults, check_keywords, check_name
from ._statements import Due, Statements, Steps

MAX_BYTES = 64 * 1024


class ScheduleOptions(JobDefaults, total=False):
    headers: Mapping[str, str] | None


class Schedule(NamedTuple):
    """The columns of outbox_job_schedules, which are also the fields of a schedule in the frame `hello`."""

    name: str
    cron: str
    time_zone: str
    job: str
    queue: str
    options: dict[str, object]
    payload: str

    @classmethod
    def of(cls, name: str, job: Job[Any] | str, payload: object, cron: str, timezone: object,
           options: Mapping[str, Any]) -> "Schedule":
        check_keywords(options, ScheduleOptions)
        check_name("schedule", name)
        check_cron(cron)
        if not isinstance(zone := getattr(timezone, "key", timezone), str):
            raise TypeError('timezone must be a name such as "Europe/Berlin", or a ZoneInfo.')
        check_time_zone(zone)
        new = new_job(job, payload, options_of(job, options))
        new.event.headers = new.headers()
        settings = _job_writes.options_of(new)
        if max(len(new.event.body), len(to_json(settings).encode())) > MAX_BYTES:
            raise ValueError("The payload and the options of a schedule can have at most 64 KiB each.")
        return cls(name, cron, zone, new.event.type, new.queue, settings, new.event.body.decode())

    def store(self, sql: Statements) -> Steps[None]:
        if sql.dialect == "postgres":
            yield f"SELECT {sql.may_add_work}", ()
        now, now_values = sql.time(Due())
        alias, old, new, conflict = (("", "", "VALUES({})", "ON DUPLICATE KEY UPDATE") if sql.dialect == "mysql" else
                                     (" AS s", "s.", "excluded.{}", "ON CONFLICT (name) DO UPDATE SET"))
        changes = ", ".join(f"{column} = {new.format(column)}" for column in (*self._fields[1:], "next_at"))
        yield (f"INSERT INTO {sql.tables}outbox_job_schedules{alias} ({', '.join(self._fields)}, decided_until,"
               f" next_at) VALUES (?, ?, ?, ?, ?, ?, ?, {now}, {now}) {conflict} decided_until = CASE"
               f" WHEN {old}cron = {new.format('cron')} AND {old}time_zone = {new.format('time_zone')}"
               f" THEN {old}decided_until ELSE {new.format('decided_until')} END,"
               f" {changes}, declared_until = NULL, problem = NULL",
               (*self[:5], to_json(self.options), self.payload, *now_values * 2))


def delete(sql: Statements, name: str) -> Steps[bool]:
    rows = f"FROM {sql.tables}outbox_job_schedules WHERE name = ?"
    if sql.dialect != "mysql":
        return bool((yield f"DELETE {rows} RETURNING 1", (name,)))
    if not (yield f"SELECT 1 {rows} FOR UPDATE", (name,)):
        return False
    yield f"DELETE {rows}", (name,)
    return True
