"""Runs `manage.py work` in child processes, for its options --processes and --reload."""

import os
import signal
import subprocess
import sys
import sysconfig
import threading
import time
from contextlib import suppress
from pathlib import Path
from types import FrameType

from django.apps import apps
from django.utils import autoreload

from .._process import JOBS_WERE_RELEASED, STOP_SIGNALS
from ._app import loaded_worker

VARIABLE = "_POSTRIDER_WORK_CHILD"
REPLACE_ME = 3
"""The exit code of a child that has reached --max-jobs, or that a signal has stopped."""
POLL_SECONDS, RELOAD_SECONDS, CRASH_PAUSE_SECONDS = 0.1, 1, 1


def child_number() -> int | None:
    """Returns None unless a supervisor has started this process, which then stops when the supervisor dies."""
    if not (value := os.environ.pop(VARIABLE, None)):
        return None
    parent, number = map(int, value.split())

    def stop_with_parent() -> None:
        while os.getppid() == parent:
            time.sleep(1)
        os.kill(os.getpid(), signal.SIGTERM)

    threading.Thread(target=stop_with_parent, name="postrider_parent", daemon=True).start()
    return number


class Sources:
    """The files that `runserver` watches, and those that a child may import later."""

    def __init__(self) -> None:
        with suppress(Exception):  # A child reports the error, and the next change may correct it.
            loaded_worker()
        self._reloader = autoreload.StatReloader()
        for app in apps.get_app_configs():
            if not Path(app.path).is_relative_to(sysconfig.get_path("purelib")):
                self._reloader.watch_dir(Path(app.path), "**/*.py")
        self._times, self._polled_at = dict(self._reloader.snapshot_files()), time.monotonic()

    def changed_file(self) -> Path | None:
        if time.monotonic() - self._polled_at < RELOAD_SECONDS:
            return None
        before, self._times, self._polled_at = self._times, dict(self._reloader.snapshot_files()), time.monotonic()
        return next((path for path, _ in before.items() ^ self._times.items()), None)


class Supervisor:
    def __init__(self, count: int, reload: bool) -> None:
        self._count, self._sources = count, Sources() if reload else None
        self._children: dict[int, subprocess.Popen[bytes]] = {}
        self._due = dict.fromkeys(range(count), 0.0)
        """When to start each child that is missing."""
        self._is_stopping, self._code = False, 0

    def run(self) -> int:
        """Returns the exit code. A child that crashes is replaced, and one that reports an error stops them all."""
        for each in STOP_SIGNALS:
            signal.signal(each, self._stop)
        while self._children or self._due or (self._sources and self._code and not self._is_stopping):
            for number, due in list(self._due.items()):
                if due <= time.monotonic() and number not in self._children:
                    self._start(number)
            time.sleep(POLL_SECONDS)
            for number, child in list(self._children.items()):
                if (code := child.poll()) is not None:
                    self._on_exit(number, code)
            if not self._is_stopping and self._sources and (path := self._sources.changed_file()):
                print(f"{path} has changed, so the worker restarts.", file=sys.stderr)
                self._restart()
            if self._is_stopping:
                self._due.clear()
        return self._code

    def _restart(self) -> None:
        for number, child in self._children.items():
            if number not in self._due:  # It is already stopping, and a second signal would cut its jobs short.
                child.terminate()
        self._due, self._code = dict.fromkeys(range(self._count), 0.0), 0

    def _start(self, number: int) -> None:
        del self._due[number]
        self._children[number] = subprocess.Popen(autoreload.get_child_arguments(),
                                                  env=os.environ | {VARIABLE: f"{os.getpid()} {number}"})
        if self._is_stopping:  # The signal has arrived in the meantime.
            self._children[number].terminate()

    def _on_exit(self, number: int, code: int) -> None:
        del self._children[number]
        if code == 0 or number in self._due or (self._is_stopping and (code == REPLACE_ME or -code in STOP_SIGNALS)):
            return
        if self._is_stopping:
            self._code = self._code or (code if code > 0 else 128 - code)
        elif code == REPLACE_ME:
            self._due[number] = 0
        elif code < 0 or code == JOBS_WERE_RELEASED:
            print(f"Worker process {number + 1} has ended with {code}, and is replaced.", file=sys.stderr)
            self._due[number] = time.monotonic() + CRASH_PAUSE_SECONDS
        else:
            self._code = code
            if not self._sources:  # With --reload, the next change may correct the error.
                self._stop(signal.SIGTERM, None)

    def _stop(self, _number: int, _frame: FrameType | None) -> None:
        self._is_stopping = True
        for child in list(self._children.values()):
            child.terminate()
