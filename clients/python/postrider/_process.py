"""What a worker does to its process: signals, forks, and the exit while handlers still run."""

import contextlib
import logging
import os
import signal
import sys
import threading
import time
from collections.abc import Callable
from types import FrameType
from typing import IO, Any, NoReturn

from ._event import current_event

JOBS_WERE_RELEASED = 75
STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM)
CLEAN_UP_SECONDS = 5


class StopRequests:
    """Counts requests to stop. Two within a second are one, because shells signal a process and then its group."""

    def __init__(self) -> None:
        self._count, self._counted_at = 0, 0.0

    def add(self) -> int:
        """Returns the number of this request, from 1, or 0 if it does not count."""
        if self._count and time.monotonic() - self._counted_at < 1:
            return 0
        self._count, self._counted_at = self._count + 1, time.monotonic()
        return self._count


class StopSignals:
    """Handles SIGINT and SIGTERM in a `with` block on the main thread. The third signal ends the process."""

    def __init__(self, stop: Callable[[bool], None]) -> None:
        self._stop, self._requests = stop, StopRequests()
        self._previous: dict[int, Any] = {}
        self._received: int | None = None

    def __enter__(self) -> None:
        if threading.current_thread() is threading.main_thread():
            self._previous = {number: signal.signal(number, self) for number in STOP_SIGNALS}

    def __exit__(self, *_: object) -> None:
        for number, handler in self._previous.items():
            signal.signal(number, signal.SIG_DFL if handler is None else handler)

    def __call__(self, number: int, _: FrameType | None) -> None:
        self._received = self._received or number
        request = self._requests.add()
        if request >= 3:
            end_process()
        if request:
            self._stop(request == 2)

    def pass_on(self) -> None:
        """Gives the signal that has stopped the worker the effect that it would have had without the worker."""
        if self._received is None:
            return
        handler = signal.getsignal(self._received)
        if handler == signal.SIG_DFL:
            timer = threading.Timer(CLEAN_UP_SECONDS, die_by, [self._received])
            timer.daemon = True
            timer.start()
        elif callable(handler) and handler is not signal.default_int_handler:
            handler(self._received, None)


def die_by(number: int) -> NoReturn:
    flush_output()
    os.kill(os.getpid(), number)
    os._exit(128 + number)  # The first process of a container survives its signal.


def end_process() -> NoReturn:
    """Exits without waiting for anything, because other workers may already run the jobs of this one."""
    if multiprocessing := sys.modules.get("multiprocessing"):
        for child in multiprocessing.active_children():
            child.kill()
    os._exit(JOBS_WERE_RELEASED)


def flush_output() -> None:
    logging.shutdown()
    for stream in (sys.stdout, sys.stderr):
        with contextlib.suppress(Exception):
            stream.flush()


def is_imported_by_multiprocessing() -> bool:
    """The start methods "spawn" and "forkserver" run the main script again in each child."""
    multiprocessing = sys.modules.get("multiprocessing")
    return multiprocessing is not None and getattr(multiprocessing.current_process(), "_inheriting", False)


def take_standard_streams() -> tuple[IO[bytes], IO[bytes]]:
    """Moves the pipes to new descriptors, where neither `print` nor a subprocess can disturb them."""
    pipes = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
    with open(os.devnull, "rb") as nothing:
        os.dup2(nothing.fileno(), 0)
    os.dup2(2, 1)
    if reconfigure := getattr(sys.stdout, "reconfigure", None):
        reconfigure(line_buffering=True)
    return pipes


class ForkGuard(threading.local):
    """A fork inherits the signal handlers of the worker or its web server, and the event loop's wakeup descriptor. The
    SIGTERM with which multiprocessing ends a child would then stop the parent instead."""

    mask: set[int | signal.Signals] | None = None

    def before(self) -> None:
        if current_event.get(None) or isinstance(signal.getsignal(signal.SIGTERM), StopSignals):
            self.mask = signal.pthread_sigmask(signal.SIG_BLOCK, STOP_SIGNALS)

    def in_child(self) -> None:
        if self.mask is not None:
            signal.set_wakeup_fd(-1)
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
            signal.signal(signal.SIGINT, lambda *_: None)  # After Ctrl-C, running jobs may finish.
        self.after()

    def after(self) -> None:
        if self.mask is not None:
            signal.pthread_sigmask(signal.SIG_SETMASK, self.mask)
            self.mask = None


if hasattr(os, "register_at_fork"):
    _guard = ForkGuard()
    os.register_at_fork(before=_guard.before, after_in_parent=_guard.after, after_in_child=_guard.in_child)
