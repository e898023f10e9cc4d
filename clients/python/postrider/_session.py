"""One connection to the `postrider` program, by the protocol of docs/internals/handler-protocol.md."""

import asyncio
import atexit
import collections
import contextlib
import contextvars
import json
import os
import sys
import threading
import time
from collections.abc import Callable
from typing import IO

from . import _pipes
from ._attempt import Attempt, Frame, Handler
from ._calls import DONE, FOR_A_NEWER_WORKER, RECEIPT_WRITTEN, Threads, call_async, call_sync, is_async, log, result_of
from ._errors import Duration, Fail, NotStarted, milliseconds
from ._event import current_event
from ._kept_connections import KeptConnections
from ._process import StopRequests, end_process, flush_output
from ._program import Child
from ._starts import Starts

FIRST_FETCH_SECONDS = 10
CANCEL_SECONDS = 5
MAX_TURN_SECONDS = 0.05
EXIT_SECONDS = 1
MAX_REPORTED_NAMES = 1000


class Session:
    """All methods but `forward_signal`, `report_again` and `on_exit` run on the event loop."""

    def __init__(self, prepare: "Callable[[Frame, Session], tuple[Attempt, Handler | None]]",
                 is_last_result: Callable[[], bool], on_subscribed: Callable[[], None], child: Child | None,
                 idle_timeout: Duration | None, keep_process: bool) -> None:
        self.loop, self.thread = asyncio.get_running_loop(), threading.current_thread()
        self.prepare, self.child, self.idle_timeout, self.keep_process = prepare, child, idle_timeout, keep_process
        self.is_last_result, self.on_subscribed = is_last_result, on_subscribed
        self.idle_timer: asyncio.TimerHandle | None = None
        self.running: dict[int, Attempt] = {}
        self.tasks: dict[int, asyncio.Task[Frame]] = {}
        self.states: dict[int, asyncio.Future[Frame]] = {}
        self.output: list[str] = []
        self.pipes: _pipes.Pipes | None = None
        self.threads = Threads()
        self.thread_results: collections.deque[tuple[int, Frame]] = collections.deque()
        self.loop_is_woken = self.flush_is_due = False
        self.cancellations = StopRequests()
        self.missing: set[str] = set()
        self.lines: dict[object, object] = {}
        self.connections = KeptConnections()
        self.stores: str | None = None
        self.starts = Starts(self.send)
        self.turn_began, self.next_turn = time.monotonic(), asyncio.Lock()
        self.pid = os.getpid()
        self.ready = self.closed = self.stop_was_requested = False

    async def serve(self, input: IO[bytes], output: IO[bytes], hello: Frame) -> None:
        """`hello` has the worker's own fields of that frame."""
        reader = asyncio.StreamReader(limit=sys.maxsize // 4)
        self.pipes = await _pipes.connect(reader, input, output)
        self.output.insert(0, encode({"type": "hello", "protocol": 1, "ping": True, "starts": True, "stores": True,
                                      "pid": None if self.keep_process else self.pid, **hello}))
        self.flush()
        atexit.register(self.on_exit)
        try:
            while (line := await self.read_line(reader)).endswith(b"\n"):
                self.dispatch(DECODER.raw_decode(line.decode().lstrip())[0])
        finally:
            self.closed = True
            atexit.unregister(self.on_exit)
            for attempt_id in list(self.running):
                self.cancel(attempt_id)
            for state in self.states.values():
                if not state.done():
                    state.set_result({})
            self.threads.close()
            self.connections.close()
            self.pipes.close()
        give_up_at = self.loop.time() + CANCEL_SECONDS
        while self.running and self.loop.time() < give_up_at:
            await asyncio.sleep(0.02)
        self.exit_if_busy()

    async def read_line(self, reader: asyncio.StreamReader) -> bytes:
        """A loop that closes cancels all tasks. Closing the pipes then would count as a crash of the running jobs."""
        while True:
            try:
                return await reader.readline()
            except asyncio.CancelledError:
                self.on_cancelled()

    def dispatch(self, frame: Frame) -> None:
        match frame["type"]:
            case "run":
                self.start(frame)
            case "cancel":
                self.cancel(frame["id"])
            case "recall":
                self.recall(frame["id"])
            case "state":
                if (state := self.states.pop(frame["id"], None)) and not state.done():
                    state.set_result(frame)
            case "ping":
                self.send({"type": "pong"})
            case "exit":
                self.exit_if_busy()
            case "ready":
                self.ready, self.stores = True, frame.get("stores")
                if frame.get("subscribers"):
                    self.on_subscribed()
                self.watch_idleness(FIRST_FETCH_SECONDS)

    def start(self, run: Frame) -> None:
        attempt_id = run["id"]
        attempt, handler = self.prepare(run, self)
        if handler is None:
            self.report_missing(run)
            return
        busy_threads = len(self.running) - len(self.tasks)
        self.running[attempt_id], attempt._connections = attempt, self.connections
        self.watch_idleness()
        context = contextvars.copy_context()
        context.run(current_event.set, attempt)
        if is_async(handler):
            self.turn_began = time.monotonic()
            task = self.tasks[attempt_id] = context.run(self.loop.create_task, self.call(attempt_id, attempt, handler))
            task.add_done_callback(lambda _: self.finish_task(attempt_id))
            return

        def call() -> None:
            self.thread_results.append((attempt_id, context.run(call_sync, handler, attempt)))
            if not self.loop_is_woken:
                self.loop_is_woken = True
                with contextlib.suppress(RuntimeError):  # The loop is closed.
                    self.loop.call_soon_threadsafe(self.finish_threads)

        self.starts.add(attempt_id, attempt)
        try:
            self.threads.submit(call, busy_threads)
        except RuntimeError as no_thread:
            self.finish(attempt_id, result_of(no_thread, attempt))

    async def call(self, attempt_id: int, attempt: Attempt, handler: Handler) -> Frame:
        if self.next_turn.locked() or time.monotonic() - self.turn_began >= MAX_TURN_SECONDS:
            attempt._recall = self.tasks[attempt_id].cancel
            try:
                await self.await_turn(attempt)
            except asyncio.CancelledError:
                return NotStarted().result
            finally:
                attempt._recall = None
        self.starts.add(attempt_id, attempt)
        return await call_async(handler, attempt)

    async def await_turn(self, attempt: Attempt) -> None:
        """Handlers that block the loop would hold back their results and hide their starts, if it never paused."""
        async with self.next_turn:
            if time.monotonic() - self.turn_began >= MAX_TURN_SECONDS:
                await asyncio.sleep(0.001)
                self.turn_began = time.monotonic()
                self.starts.report([attempt])
                self.flush()

    def report_again(self, attempt: Attempt) -> None:
        with contextlib.suppress(RuntimeError):  # The loop is closed.
            self.loop.call_soon_threadsafe(self.starts.report, [attempt])

    def report_missing(self, run: Frame) -> None:
        name = run.get("job") or run["event"]["type"]
        if name not in self.missing and len(self.missing) < MAX_REPORTED_NAMES:
            self.missing.add(name)
            log.warning("The job %r has no handler, so it waits for a worker that has one." if run.get("job") else
                        "The message type %r has no handler, so its messages wait for one.", name)
        result = FOR_A_NEWER_WORKER | {"code": "no_handler"} if run.get("job") else Fail("no_handler").result
        self.send({"type": "result", "id": run["id"], **result})

    def finish_threads(self) -> None:
        """Results share one system call that wakes the loop. The flag is cleared first, so that none is left behind."""
        self.loop_is_woken = False
        self.flush_is_due = True  # Another turn of the loop would compete with the threads for the global lock.
        try:
            while self.thread_results:
                self.finish(*self.thread_results.popleft())
        finally:
            self.flush()

    def finish_task(self, attempt_id: int) -> None:
        try:
            result = self.tasks.pop(attempt_id).result()
        except BaseException as error:  # It was cancelled before it began, or interrupted.
            result = result_of(error, self.running[attempt_id])
        self.finish(attempt_id, result)

    def finish(self, attempt_id: int, result: Frame) -> None:
        del self.running[attempt_id]
        self.starts.remove(attempt_id)
        if result.get("code") != "not_started" and self.is_last_result():
            self.stop()  # It precedes the result, so that the free slot fetches no further job.
        self.send_encoded(encode_result(attempt_id, result))
        self.watch_idleness()

    def recall(self, attempt_id: int) -> None:
        if (attempt := self.running.get(attempt_id)) and (recall := attempt._recall):
            recall()

    def cancel(self, attempt_id: int) -> None:
        self.recall(attempt_id)
        if attempt := self.running.get(attempt_id):
            attempt.cancelled.set()
            if (task := self.tasks.get(attempt_id)) and task.cancel():
                attempt.cancelled.was_seen = True  # It can only return now by swallowing the CancelledError.

    def exit_if_busy(self) -> None:
        if self.running and not self.keep_process:
            names = ", ".join(attempt._describe() for attempt in list(self.running.values())[:10])
            log.critical("The process exits, because the worker has stopped and these handlers have not: %s.", names)
            flush_output()
            end_process()

    def watch_idleness(self, minimum: float = 0) -> None:
        if self.idle_timer:
            self.idle_timer.cancel()
        if self.idle_timeout is not None and not self.running:
            seconds = max(milliseconds(self.idle_timeout) / 1000, minimum)
            self.idle_timer = self.loop.call_later(seconds, lambda: self.stop(is_idle=True))

    def stop(self, is_idle: bool = False) -> None:
        """Writes at once, because the application may end the process without waiting for the worker."""
        self.send({"type": "stop", "idle": True} if is_idle and not self.stop_was_requested else {"type": "stop"})
        self.stop_was_requested = True
        self.flush()

    def on_exit(self) -> None:
        """The application exits without having stopped its worker. No handler can cause that, so it is no crash."""
        if os.getpid() != self.pid or self.loop.is_closed():
            return
        if not self.loop.is_running():
            return self.stop()
        is_written = threading.Event()
        for step in (self.stop, is_written.set):
            self.loop.call_soon_threadsafe(step)
        is_written.wait(EXIT_SECONDS)

    def on_cancelled(self) -> None:
        request = self.cancellations.add()
        if request == 1:
            self.stop()
        elif request == 2:
            self.forward_signal(hurry=True)

    def forward_signal(self, hurry: bool) -> None:
        """Unlike `stop`, this works while the loop is blocked, and a second call shortens the shutdown.

        A command around the program may die of the signal, so a graceful stop does not send it one.
        """
        self.stop_was_requested = True
        if self.child and self.ready and (hurry or not self.child.is_wrapped):
            self.child.signal()

    async def ask(self, update: Frame) -> Frame:
        if self.closed or update["id"] not in self.running:
            return {}
        self.send(update)
        self.states[update["id"]] = self.loop.create_future()
        return await self.states[update["id"]]

    def send(self, frame: Frame) -> None:
        self.send_encoded(encode(frame))

    def send_encoded(self, frame: str) -> None:
        """Frames that are sent in one turn of the loop share a write."""
        self.output.append(frame)
        if not self.flush_is_due:
            self.flush_is_due = True
            self.loop.call_soon(self.flush)

    def flush(self) -> None:
        self.flush_is_due = False
        if self.pipes and self.output and not self.closed:
            self.pipes.write("".join(self.output).encode(errors="replace"))
            self.output.clear()


DECODER = json.JSONDecoder()
ENCODER = json.JSONEncoder(ensure_ascii=False, allow_nan=False)


def encode(frame: Frame) -> str:
    return f"\x1e{ENCODER.encode(frame)}\n"


def encode_result(attempt_id: int, result: Frame) -> str:
    """Nearly all results are one of two, which neither side needs its JSON library for."""
    if result is DONE:
        return f'\x1e{{"type":"result","id":{attempt_id},"outcome":"done"}}\n'
    if result is RECEIPT_WRITTEN:
        return f'\x1e{{"type":"result","id":{attempt_id},"outcome":"done","code":"receipt_written"}}\n'
    return encode({"type": "result", "id": attempt_id, **result})
