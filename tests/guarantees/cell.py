"""One cell of the table: a deployment of one column under one runner, and the checks of its promise."""

import contextlib
import dataclasses
import json
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import threading
import unittest
from collections.abc import Callable
from typing import Any

import alerts
from columns import COLUMNS, Report
from databases import DATABASES
from director import Director
from harness import PATIENCE, Client, eventually, keep_log
from own_servers import free_port
from runners import PROGRAM, Runner, Words
from table import Outcome, Promise

# With these limits, `check` and `serve` report whatever waits, as they would after a quarter of an hour.
STRICT = ("--max-due-age=1ms", "--max-unrouted-age=1ms")
STRICT_VARIABLES = {"POSTRIDER_ALERTS_MAX_DUE_AGE": "1ms", "POSTRIDER_ALERTS_MAX_UNROUTED_AGE": "1ms"}
# One of these takes the place of the alert about a delay if a missing process explains that delay.
ABSENCE_ALERTS = {"PostriderNoRelay", "PostriderNoWorker", "PostriderNoSubscriberWorker", "PostriderRouteAbsent"}
UNREACHABLE = "unreachable"  # `check` has failed to connect.
MAX_STARTS = 15


@dataclasses.dataclass
class Policy:
    """What a user would configure. A situation sets it before it starts the process."""

    timeout_ms: int | None = None  # None and "" leave an option out.
    retry_delays_ms: tuple[int, ...] | None = None
    on_failed: str = ""
    ignores_stop: bool = False
    returns_at_stop: bool = False
    grace_ms: int = 100
    store_timeout_ms: int = 60_000


class Process:
    """It has ended when it and the children that share its standard error have exited."""

    def __init__(self, words: Words, folder: pathlib.Path, environment: dict[str, str]) -> None:
        self.log: list[str] = []
        self.popen = subprocess.Popen(words, cwd=folder, env=environment, stdin=subprocess.DEVNULL, text=True,
                                      stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, errors="replace")
        self._reader = threading.Thread(target=self.log.extend, args=[self.popen.stderr], daemon=True)
        self._reader.start()

    def has_ended(self) -> bool:
        return self.popen.poll() is not None and not self._reader.is_alive()

    def records(self, kinds: str) -> list[dict[str, Any]]:
        return [json.loads(line[line.index('{"time"'):]) for line in self.log if re.search(f'"kind":"({kinds})"', line)]

    def close(self) -> None:
        self.popen.kill()
        eventually(self.has_ended, 0.01)
        self.popen.stderr.close()


class Cell(contextlib.ExitStack):
    """An item such as "a2" is the second piece of work with the key "a"."""

    SLOTS = 5

    def __init__(self, test: unittest.TestCase, store: str, runner: Runner, column: str, promise: Promise) -> None:
        super().__init__()
        self.test, self.store, self.runner, self.promise = test, store, runner, promise
        self.policy, self.handlers = Policy(), ("main", "other")
        self.offered: list[str] = []
        self.is_supervised = False  # While the cell waits, it restarts a process that has crashed.
        self._processes: list[Process] = []
        self._server: Process | None = None
        self._endpoint: Process | None = None
        self._seen: object = None
        test.addCleanup(self.close)
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.database = self.enter_context(DATABASES[store](self.folder))
        self._endpoint_port = self.enter_context(free_port()) if runner.endpoint else 0
        self.column = COLUMNS[column](self)
        self.callback(self._end_processes)
        self.director = self.enter_context(Director(lambda: self.process.popen.kill()))

    @property
    def handler_locks_database(self) -> bool:
        """An App handles a message inside its transaction, and SQLite has only one."""
        return (self.store, self.runner.name, self.column.name) == ("sqlite", "cpp", "message")

    # What a situation does.

    def start(self) -> None:
        """Starts the runner with `handlers` and `policy`."""
        policy = self.policy
        draft = self.folder / "draft.toml"
        draft.write_text(f"""
            store = "{self.database.url}"
            admin.listen = "127.0.0.1:0"
            metrics = {{ worker_listen = "127.0.0.1:0", sample_interval = "100ms" }}
            [relay]
            sleep = "50ms"
            settle_timeout = "100ms"
            probe_max = "200ms"
            lease_time = "2m"
            store_timeout = "1m"
            drain_timeout = "{policy.grace_ms}ms"
            [worker]
            concurrency = {self.SLOTS}
            poll = "50ms"
            heartbeat = "500ms"
            dead_after = "5m"
            grace = "{policy.grace_ms}ms"
            hard_grace = "1s"
            kill_grace = "{200 if policy.ignores_stop else 30_000}ms"
            {self.column.configuration()}""")
        draft.replace(self.folder / "postrider.toml")
        arguments = self.column.arguments()
        if self.runner.endpoint:
            self._start_endpoint()
            arguments.append(f"--http=http://127.0.0.1:{self._endpoint_port}")
        self.process = self._spawn(self.runner.command(arguments),
                                   POSTRIDER_RELAY_STORE_TIMEOUT=f"{policy.store_timeout_ms}ms")
        self._await("the process starts", lambda: self.process.has_ended()
                    or self.process.records("(relay|worker|receiver|app)_started"))
        self.test.assertTrue(self.is_supervised or not self.process.has_ended(), self.describe())

    def stop(self) -> None:
        self.process.popen.terminate()
        self.await_exit()

    def await_exit(self) -> None:
        self.wait("the process exits", self.process.has_ended)

    def offer(self, items: str) -> None:
        self.offered += items.split()
        self.column.offer(items.split())

    def await_started(self, item: str) -> None:
        self.wait(f"{item} starts", lambda: item in self.director.started)

    def await_finished(self, *items: str) -> None:
        self.wait(f"{' '.join(items)} finish", lambda: set(items) <= set(self.director.finished))

    def wait(self, what: str, condition: Callable[[], Any]) -> Any:
        """Returns the first true result of the condition."""
        while True:
            result = self._await(what, lambda: condition() or self._has_crashed())
            if not self._has_crashed():
                return result
            self.test.assertLess(len(self._processes), MAX_STARTS, f"Expected that {what}.\n{self.describe()}")
            if self._endpoint:
                self._start_endpoint()
            else:
                self.database.pass_time(600)  # Its leases expire, and its retries become due.
                self.start()

    def cli(self, *words: str) -> str:
        done = self._run(*words)
        self.test.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def values(self, query: str) -> list[Any]:
        return [value.decode() if isinstance(value, bytes) else value for value, in self.database.sql.run(query)]

    # What every cell checks.

    def check_trouble(self, codes: str = "", limits: tuple[str, ...] = STRICT) -> None:
        """Checks the outcome, who waits, and what is reported. The codes of dead letters must match `codes`."""
        waiting = self.promise.waiting.split()
        excused = waiting + self.promise.may_wait.split()
        self.await_finished(*(item for item in self.offered if item not in excused and self.director.is_sound(item)))
        if self.promise.outcome is Outcome.DEAD_LETTER:
            for code in self.wait("there is a dead letter", self.column.dead_letters):
                self.test.assertRegex(code, f"^({codes})$", self.describe())
        report = self._report()
        if report and not limits and self.promise.outcome is Outcome.DELAYED:
            report = Report(report.checks, report.alerts | ABSENCE_ALERTS)
        self._await_report(report, limits)
        if self.promise.outcome is not Outcome.DEAD_LETTER:
            self.test.assertEqual(self.column.dead_letters(), [], self.describe())
        self.test.assertEqual([item for item in waiting if item in self.director.started], [], self.describe())

    def recover(self) -> None:
        """Removes the cause, and lets an operator retry the work if the table says that it needs one."""
        self.director.heal()
        if self.promise.outcome in (Outcome.DEAD_LETTER, Outcome.STUCK_SAGA):
            self.column.retry()

    def check_end(self) -> None:
        """Checks that nothing is lost, the order, that each effect exists once, and that nothing is reported."""
        self.await_finished(*self.offered)
        order = [item for item in dict.fromkeys(self.director.finished) if item[0] == "a"]
        self.test.assertEqual(" ".join(order), self.promise.order, self.describe())
        self.await_effects(*self.offered)
        self._await_report(None, STRICT)
        if self._has_effects():
            self.test.assertCountEqual(self.values("SELECT item FROM effects"), self.offered, self.describe())

    def await_effects(self, *items: str) -> None:
        if self._has_effects():
            self.wait("the effects commit", lambda: set(self.values("SELECT item FROM effects")) >= set(items))

    def _has_effects(self) -> bool:
        return self.runner.has_inbox and self.column.name != "route"

    def check_no_attempt_is_used(self) -> None:
        self.test.assertEqual(self.values("SELECT failure_code FROM outbox_deliveries WHERE attempts > 0"), [],
                              self.describe())

    def describe(self) -> str:
        log = "".join(line for process in self._processes[-3:] for line in process.log[-15:])
        return (f"started: {self.director.started}\nfinished: {self.director.finished}\n"
                f"dead letters: {self.column.dead_letters()}\nlast report: {self._seen}\n{log}")

    def _await(self, what: str, condition: Callable[[], Any]) -> Any:
        try:
            return eventually(condition, 0.02)
        except AssertionError as failure:
            raise AssertionError(f"Expected that {what}: {failure}\n{self.describe()}") from None

    def _has_crashed(self) -> bool:
        return self.is_supervised and (self._endpoint or self.process).has_ended()

    def _start_endpoint(self) -> None:
        if not self._endpoint or self._endpoint.has_ended():
            endpoint = self._endpoint = self._spawn((*self.runner.endpoint, str(self._endpoint_port)))
            self._await("the endpoint starts", lambda: "listening\n" in endpoint.log)

    def _report(self) -> Report | None:
        if self.promise.outcome is Outcome.UNREPORTED:
            return None
        if self.promise.outcome is Outcome.OUTAGE and self.store != "sqlite":
            return Report({UNREACHABLE}, {"PostriderBacklogUnknown"})
        return self.column.reports[self.promise.outcome]

    def _await_report(self, report: Report | None, limits: tuple[str, ...]) -> None:
        """Without a report, `check` must pass and no alert may fire."""
        def fits(found: set[str], expected: set[str]) -> bool:
            self._seen = found
            return bool(found & expected) if expected else not found

        earlier: alerts.Scrape = {}

        def firing() -> set[str]:
            scrape = self._scrape()
            names = alerts.firing(scrape, earlier)
            earlier.update(scrape)
            return names

        checks, names = report or (set(), set())
        self.wait(f"`check` reports {checks or 'nothing'}", lambda: fits(self._exceeded(limits), checks))
        self.wait(f"the alerts report {names or 'nothing'}", lambda: fits(firing(), names))

    def _exceeded(self, limits: tuple[str, ...]) -> set[str]:
        done = self._run("check", "--format=json", *limits)
        if done.returncode == os.EX_UNAVAILABLE:
            return {UNREACHABLE}
        assert done.returncode in (0, 1), done.stderr
        exceeded = {each["check"] for each in json.loads(done.stdout)["checks"] if each["exceeded"]}
        assert bool(exceeded) == bool(done.returncode), done.stdout
        return set(filter(alerts.counts, exceeded))

    def serve_metrics(self) -> Process:
        """Starts `postrider serve`, which reports the backlog even while the runner is down."""
        if not self._server:
            self._server = self._spawn((PROGRAM, "serve", "--listen=127.0.0.1:0"), **STRICT_VARIABLES)
            self._await("`serve` starts", lambda: self._server.records("serve_started"))
        return self._server

    def _scrape(self) -> alerts.Scrape:
        scrape = alerts.parse(metrics_of(self.serve_metrics()), "serve")
        if not self.is_supervised and not self.process.has_ended():
            scrape |= alerts.parse(self._metrics_of_app() if self.runner.name == "cpp" else metrics_of(self.process),
                                   "runner")
        return scrape

    def _metrics_of_app(self) -> str:
        file = self.folder / "metrics"
        file.unlink(missing_ok=True)
        self.process.popen.send_signal(signal.SIGUSR1)
        eventually(file.exists, 0.01)
        return file.read_text()

    def _environment(self) -> dict[str, str]:
        policy = self.policy
        return {name: value for name, value in os.environ.items() if not re.match("POSTRIDER_(?!TEST_)", name)} | {
            "POSTRIDER": str(PROGRAM), "APP_URL": self.database.url, "APP_DIRECTOR": str(self.director.server_port),
            "APP_COLUMN": self.column.name, "APP_HANDLERS": " ".join(self.handlers),
            "APP_TIMEOUT_MS": str(policy.timeout_ms or ""),
            "APP_RETRY_DELAYS_MS": "" if policy.retry_delays_ms is None else json.dumps(policy.retry_delays_ms),
            "APP_RETURNS_AT_STOP": "1" if policy.returns_at_stop else "",
            "APP_ON_FAILED": policy.on_failed, "APP_IGNORES_STOP": "1" if policy.ignores_stop else "",
            "ACTOR_SCHEMA": "", "ACTOR_PREFIX": ""}

    def _run(self, *words: str) -> "subprocess.CompletedProcess[str]":
        done = subprocess.run([PROGRAM, *words], cwd=self.folder, env=self._environment(), capture_output=True,
                              text=True, timeout=3 * PATIENCE, check=False)
        keep_log(self.test, done.stderr)
        return done

    def _spawn(self, words: Words, **variables: str) -> Process:
        self._processes.append(Process(words, self.folder, self._environment() | variables))
        return self._processes[-1]

    def _end_processes(self) -> None:
        for process in self._processes:
            process.close()
            keep_log(self.test, "".join(process.log))


def metrics_of(process: Process) -> str:
    started = process.records("(relay|worker|receiver|serve)_started")
    address = next(address for record in started if (address := record.get("admin") or record.get("metrics")))
    return Client(address).get("/metrics").text
