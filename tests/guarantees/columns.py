"""The columns of the table: the ways in which work runs.

Each column has two handlers. `other` gets the items of the key `n`, and `main` all the rest.
"""

import json
import subprocess
from typing import TYPE_CHECKING, Any, NamedTuple

import postrider
from harness import eventually, need
from own_servers import free_port, running
from table import Outcome

if TYPE_CHECKING:
    from cell import Cell


class Report(NamedTuple):
    """One of these checks of `postrider check` must fail, and one of these alerts must fire."""

    checks: set[str]
    alerts: set[str]


def handler_of(item: str) -> str:
    return "other" if item[0] == "n" else "main"


class Column:
    name: str
    # What `check` and the alerts call each outcome.
    reports = {
        Outcome.DELAYED: Report({"due_age"}, {"PostriderDeliveryLag"}),
        Outcome.FAILING: Report({"failing_jobs_blocked"}, {"PostriderStuckWork"}),
        Outcome.DEAD_LETTER: Report({"failed"}, {"PostriderDeadLetters"}),
        Outcome.STUCK_HANDLER: Report({"stuck_handlers_blocked"}, {"PostriderStuckWork"}),
        Outcome.OUTAGE: Report({"unrouted_age", "due_age"}, {"PostriderDatabaseErrors"}),  # on SQLite
    }

    def __init__(self, cell: "Cell") -> None:
        self.cell = cell

    def arguments(self) -> list[str]:
        """Returns the command of the program that does this work."""
        return ["worker", *(f"--queue={queue}" for queue in {self.queue(name) for name in self.cell.handlers})]

    def configuration(self) -> str:
        """Returns the column's part of postrider.toml."""
        return ""

    def offer(self, items: list[str]) -> None:
        with self.cell.database.transaction() as tx:
            for item in items:
                self.write(tx, item)

    def write(self, tx: Any, item: str) -> None:
        postrider.emit(tx, f"{handler_of(item)}.item", item, aggregate=("key", item[0]))

    def dead_letters(self) -> list[str]:
        """Returns their codes."""
        return self.cell.values("SELECT failure_code FROM outbox_deliveries WHERE status = 'failed'")

    def is_set_aside(self) -> bool:
        return bool(self.dead_letters())

    def retry(self) -> None:
        """Does what the manual tells an operator to do when the cause of a failure is gone."""
        self.cell.cli("dead", "retry", "--all", "--yes")

    def queue(self, handler: str) -> str:
        """A command or an endpoint gets every job of its queues, so there each handler needs its own."""
        return "default" if self.cell.runner.has_protocol else handler

    def policy(self) -> str:
        policy = self.cell.policy
        timeout = f'timeout = "{policy.timeout_ms}ms"\n' if policy.timeout_ms else ""
        if policy.retry_delays_ms is None:
            return timeout
        return f"{timeout}retry_delays = {json.dumps([f'{delay}ms' for delay in policy.retry_delays_ms])}\n"

    def route(self, name: str) -> str:
        on_failed = f'on_failed = "{chosen}"\n' if (chosen := self.cell.policy.on_failed) else ""
        return f'[[routes]]\nname = "{name}"\nevents = ["{name}.*"]\n{self.policy()}{on_failed}'


class Route(Column):
    name = "route"
    # An event stays unrouted until the relay moves its slow route aside.
    reports = Column.reports | {
        Outcome.DELAYED: Report({"unrouted_age", "due_age"}, {"PostriderLag", "PostriderDeliveryLag"})}

    def arguments(self) -> list[str]:
        return ["relay", "--loop"]

    def configuration(self) -> str:
        return "".join(f'{self.route(name)}to = "http://127.0.0.1:{self.cell.director.server_port}/{name}"\n'
                       f'http = {{ secrets = ["{"whsec_" + "canary00" * 4}"], plain_http = true, '
                       f'allow = ["127.0.0.1"], connections = {self.cell.SLOTS} }}\n' for name in self.cell.handlers)


class Job(Column):
    name = "job"

    def write(self, tx: Any, item: str) -> None:
        policy, name = self.cell.policy, handler_of(item)
        delays = None if policy.retry_delays_ms is None else [delay / 1000 for delay in policy.retry_delays_ms]
        postrider.enqueue(tx, name, item, queue=self.queue(name), serial_key=item[0], retry_delays=delays,
                          timeout=policy.timeout_ms and policy.timeout_ms / 1000, on_failed=policy.on_failed or None)


class JobRoute(Column):
    name = "job_route"

    def arguments(self) -> list[str]:
        return [*super().arguments(), "--relay"]

    def configuration(self) -> str:
        return "".join(f'{self.route(name)}job = "{name}"\nqueue = "{self.queue(name)}"\n'
                       for name in self.cell.handlers)


class Subscriber(Column):
    name = "subscriber"


class Message(Column):
    name = "message"
    reports = {
        Outcome.DELAYED: Report({"inbox_age", "inbox_blocked"}, {"PostriderStuckWork"}),
        Outcome.FAILING: Report({"inbox_blocked"}, {"PostriderStuckWork"}),
        Outcome.DEAD_LETTER: Report({"inbox_failed"}, {"PostriderInboxDeadLetters"}),
        Outcome.STUCK_HANDLER: Report({"inbox_blocked"}, {"PostriderOverdueHandler"}),
        Outcome.OUTAGE: Report({"inbox_blocked"}, {"PostriderStuckWork"}),
    }

    def __init__(self, cell: "Cell") -> None:
        super().__init__(cell)
        self.port = cell.enter_context(free_port())
        cell.enter_context(running(need("redis-server"), "--bind", "127.0.0.1", "--port", str(self.port), "--save", "",
                                   "--appendonly", "yes", cwd=cell.folder, stdout=subprocess.DEVNULL))
        eventually(lambda: self.redis("XGROUP CREATE items suite 0 MKSTREAM") == "OK\n")

    def redis(self, commands: str) -> str:
        return subprocess.run(["redis-cli", "-h", "127.0.0.1", "-p", str(self.port)], input=commands, text=True,
                              capture_output=True, check=False).stdout

    def arguments(self) -> list[str]:
        return ["receive"]

    def configuration(self) -> str:
        halts = "halt_on_failure = false\n" if self.cell.policy.on_failed == "skip" else ""
        return (f'[receive]\nconsumer = "suite"\nfrom = "redis://127.0.0.1:{self.port}"\nfrom_queue = "items"\n'
                f'key_from = ["header:key"]\ntakeover_after = "300ms"\nconcurrency = {self.cell.SLOTS}\n'
                f"{self.policy()}{halts}")

    def offer(self, items: list[str]) -> None:
        self.redis("".join(f"XADD items * postrider-type {handler_of(item)}.item key {item[0]} payload '\"{item}\"'\n"
                           for item in items))

    def dead_letters(self) -> list[str]:
        return self.cell.values("SELECT failure_code FROM inbox_messages WHERE status = 'failed'")

    def retry(self) -> None:
        self.cell.cli("inbox", "retry", "--all", "--yes")


class Saga(Column):
    """A key is a saga, and its items are that saga's steps."""

    name = "saga"
    reports = Column.reports | {Outcome.STUCK_SAGA: Report({"stuck_sagas"}, {"PostriderStuckSagas"})}

    def write(self, tx: Any, item: str) -> None:
        postrider.start_saga(tx, handler_of(item), item[0], item[0])
        postrider.signal(tx, handler_of(item), item[0], item)

    def is_set_aside(self) -> bool:
        return bool(json.loads(self.cell.cli("saga", "list", "--stuck", "--format=json")))

    def retry(self) -> None:
        if self.dead_letters():
            super().retry()
        for saga in self.cell.values("SELECT id FROM saga_instances WHERE state = 'needs_decision'"):
            self.cell.cli("saga", "retry-step", saga, "a1")


COLUMNS = {column.name: column for column in (Route, Job, JobRoute, Subscriber, Message, Saga)}
