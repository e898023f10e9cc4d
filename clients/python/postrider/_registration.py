"""Registers the subscribers that this process declares, when it migrates or first writes an event.

docs/internals/clients.md explains why a write waits for the program, and what it does on SQLite.
"""

import atexit
import subprocess
import threading
import time
from collections.abc import Mapping
from typing import Protocol

from . import _django, _program
from ._calls import log
from ._statements import Due, Statements, Steps, text_of
from ._subscribers import Subscriber, declarations_of, register

WAIT_SECONDS, SQLITE_WAIT_SECONDS, EXIT_WAIT_SECONDS = 5, 1, 1
PAUSE_MS = 5000
COMMAND = ("route", "subscribe")


class Declarer(Protocol):
    def _subscribed(self) -> dict[str, Subscriber]: ...
    def _own_store(self) -> str | None: ...


class Registration:
    """The workers of one schema and prefix that have neither started nor called `subscribe`."""

    is_in_test = False
    """A test's writes register nothing, because its transaction may never commit."""

    def __init__(self, schema: str, prefix: str) -> None:
        self.is_due = False
        """While this is False, a write does nothing else."""
        self._names = schema, prefix
        self._workers: dict[Declarer, None] = {}
        self._migrated_store: str | None = None
        self._lock = threading.Lock()
        self._thread: threading.Thread | None = None
        self._has_news, self._wait_until = False, 0.0

    def add(self, worker: Declarer) -> None:
        with self._lock:
            self._workers[worker] = None
            self.is_due = self._has_news = True

    def remove(self, worker: Declarer) -> None:
        with self._lock:
            self._workers.pop(worker, None)

    def after_migrate(self, store: str | None) -> None:
        self._migrated_store = store
        if subscribers := self._subscribers():
            register(subscribers, _program.command(COMMAND, *self._names), _program.environment(store))
        self._has_news = False

    def start(self, sql: Statements) -> Steps[None]:
        """Follows a write, in its transaction. Then call `wait` and run `finish`."""
        path = None
        if self._has_news and sql.dialect == "sqlite":
            path = text_of((yield "SELECT file FROM pragma_database_list WHERE name = 'main'", ())[0][0])
        is_private = path == "" or self.is_in_test or _django.is_in_test()  # A database in memory has no path.
        with self._lock:
            if self._has_news and not is_private and (subscribers := self._subscribers()):
                self._wait_until = time.monotonic() + (SQLITE_WAIT_SECONDS if path else WAIT_SECONDS)
                self._launch(subscribers, path)
            self._has_news = False

    def wait(self) -> None:
        if self._thread:
            self._thread.join(max(self._wait_until - time.monotonic(), 0))

    def finish(self, sql: Statements) -> Steps[None]:
        """On SQLite, the program may need the caller's write lock. No relay must read the event before it gets that."""
        with self._lock:
            is_running = bool(self._thread and self._thread.is_alive())
            self.is_due = is_running or self._has_news
        if is_running and sql.dialect == "sqlite":
            until, values = sql.time(Due(delay_ms=PAUSE_MS))
            yield (f"UPDATE {sql.tables}outbox_partitions SET owner = '@registration', token = token + 1,"
                   f" signed_token = token + 1, leased_until = {until} WHERE owner IS NOT NULL", values)

    def _subscribers(self) -> dict[str, Subscriber]:
        return {name: each for worker in list(self._workers) for name, each in worker._subscribed().items()}

    def _server_store(self) -> str | None:
        return next(filter(None, (worker._own_store() for worker in self._workers)), self._migrated_store)

    def _launch(self, subscribers: Mapping[str, Subscriber], sqlite_path: str | None) -> None:
        def run() -> None:
            try:
                done = subprocess.run(command, env=environment, input=declarations_of(subscribers), check=False,
                                      stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, start_new_session=True)
            except OSError as error:
                _warn(error)
                return
            if done.returncode:
                _warn(" ".join(done.stderr.decode(errors="replace").split())
                      or _program.failure("route subscribe", done.returncode))

        try:
            command = _program.command(COMMAND, *self._names)
            environment = _program.environment(f"sqlite:{sqlite_path}" if sqlite_path else self._server_store())
            thread = threading.Thread(target=run, name="postrider-subscribe", daemon=True)
            thread.start()
        except Exception as error:  # The write must not fail for this.
            _warn(error)
            return
        self._thread = thread
        atexit.register(thread.join, EXIT_WAIT_SECONDS)


def _warn(reason: object) -> None:
    log.warning("Postrider has not registered this process's subscribers, so a new one can miss events until a worker"
                " starts. If your deployment registers them, set the worker's auto_subscribe to False here."
                " The reason: %s", reason)


_registrations: dict[tuple[str, str], Registration] = {}


def registration_of(schema: str, prefix: str) -> Registration:
    return _registrations.setdefault((schema, prefix), Registration(schema, prefix))
