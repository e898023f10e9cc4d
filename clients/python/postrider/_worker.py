"""Runs handlers for the `postrider` program, by the protocol of docs/reference/handler-protocol.md."""

import asyncio
import base64
import contextvars
import inspect
import json
import os
import signal
import subprocess
import sys
import threading
import traceback
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import cached_property
from typing import IO, Any, TypeVar

from . import _django, _program
from ._errors import ContentConflict, Duration, Error, Fail, Outcome, ProgramError, milliseconds
from ._event import Event, content_hash, current_event
from ._progress import HeldProgress
from ._statements import Receipt

Frame = dict[str, Any]
JOBS_WERE_RELEASED = 75
FIRST_FETCH_SECONDS = 10
MAX_TRACEBACK = 16 * 1024
MAX_CHECKPOINT_BYTES = 64 * 1024
# During a rolling deployment, a newer worker may have the handler.
NO_JOB_HANDLER: Frame = {"outcome": "snooze", "code": "no_handler", "delay_ms": 15_000}


class Attempt(Event):
    """One run of a handler, together with the job's or the message's event."""

    def __init__(self, run: Frame, session: "Session") -> None:
        event = run["event"]
        body = event["payload"].encode() if "payload" in event else base64.b64decode(event["payload_base64"])
        aggregate = (event["aggregate_type"], event["aggregate_id"]) if event.get("aggregate_type") else None
        super().__init__(event["id"], event["type"], body, event["headers"], aggregate, event["content_type"])
        self.number: int = run["attempt"]
        self.is_last: bool = run["last_attempt"]
        self.job_id: str | None = run.get("delivery_id")
        """The same in every attempt of a job, and None for a message."""
        self.checkpoint: str | None = run.get("checkpoint")
        """What an earlier attempt has saved with `update`."""
        self.topic: str | None = event.get("topic")
        """A message's topic, subject, routing key, stream or queue. It is None for a job."""
        self.properties: dict[str, str] = event.get("properties") or {}
        """What the broker says about a message, such as its `partition` or `correlation_id`."""
        self.cancelled = threading.Event()
        """Set when the handler should stop and raise Cancelled. An `async` handler's task is cancelled, too."""
        self._run, self._session = run, session
        self._one_update = asyncio.Lock()
        self._held: HeldProgress | None = None

    @cached_property
    def receipt(self) -> Receipt:
        if given := self._run.get("receipt"):
            return Receipt(given["consumer"], given["source"], given["message_id"],
                           bytes.fromhex(given["content_hash"]))
        return Receipt(self._run["job"], "queue:" + self._run["queue"], self.id, content_hash(self, with_headers=False))

    def update(self, *, percent: int | None = None, note: str | None = None, checkpoint: str | None = None,
               extend: Duration | None = None) -> bool:
        """Reports progress, saves a checkpoint, or moves the deadline to `extend` from now.

        Returns False if the handler should stop, because it was cancelled or another attempt has replaced it.
        """
        if threading.current_thread() is self._session.thread:
            raise Error("An async handler must call `await attempt.aupdate(...)` instead of update.")
        update = self.aupdate(percent=percent, note=note, checkpoint=checkpoint, extend=extend)
        return asyncio.run_coroutine_threadsafe(update, self._session.loop).result()

    async def aupdate(self, *, percent: int | None = None, note: str | None = None, checkpoint: str | None = None,
                      extend: Duration | None = None) -> bool:
        if checkpoint and len(checkpoint.encode()) > MAX_CHECKPOINT_BYTES:
            raise ValueError("A checkpoint can have at most 64 KiB.")
        if held := self._held:
            if held.keep(percent=percent, note=note, checkpoint=checkpoint, extend=extend):
                return not self.cancelled.is_set()
            checkpoint = None
        async with self._one_update:
            state = await self._session.ask({
                "type": "update", "id": self._run["id"], "percent": percent, "note": note and note[:200],
                "checkpoint": checkpoint, "extend_ms": None if extend is None else milliseconds(extend)})
        if state.get("error"):
            raise Error(state["error"])
        return bool(state.get("current") and not state.get("cancel_requested"))


Handler = Callable[[Attempt], object]
H = TypeVar("H", bound=Handler)


class Worker:
    """A set of handlers. Plain functions run in threads, and `async` functions on the event loop.

    A handler succeeds by returning. It can raise Retry, Fail, Snooze or Cancelled. Any other exception is logged
    with its traceback, and the handler is retried.
    """

    def __init__(self, *, concurrency: int = 10, schema: str = "", prefix: str = "") -> None:
        self._concurrency, self._names = concurrency, (schema, prefix)
        self._handlers: dict[tuple[str, str], Handler] = {}
        self._sessions: set[Session] = set()

    def job(self, name: str) -> Callable[[H], H]:
        """Registers the handler of a job."""
        return lambda handler: self._register("job", name, handler)

    def message(self, type: str) -> Callable[[H], H]:
        """Registers the handler of a type of received message. "*" matches all types that have no handler."""
        return lambda handler: self._register("message", type, handler)

    def work(self, store: str | None = None, *, queues: Sequence[str] = ("default",), args: Sequence[str] = (),
             idle_timeout: Duration | None = None, relay: bool = False) -> None:
        """Starts `postrider worker` and runs jobs until SIGINT, SIGTERM or `stop`.

        `store` is the database URL, and `args` holds further options for the command. With `idle_timeout`, the call
        also returns when no job has run for that long; it waits at least 10 seconds for the first job. If Postrider
        has started this process with --stdio, all arguments are ignored.

        With `relay`, the same child also delivers events to the routes of its configuration.
        """
        self._run_until_signal(self.awork(store, queues=queues, args=args, idle_timeout=idle_timeout, relay=relay))

    async def awork(self, store: str | None = None, *, queues: Sequence[str] = ("default",), args: Sequence[str] = (),
                    idle_timeout: Duration | None = None, relay: bool = False) -> None:
        """Like `work`, on the running loop and without signal handlers. Cancelling it stops gracefully."""
        names = [queues] if isinstance(queues, str) else queues
        args = [*args, "--relay"] if relay else args
        await self._serve(["worker", *(f"--queue={name}" for name in names), *args], store, None, idle_timeout)

    def receive(self, store: str | None = None, *, broker: str, queue: str, consumer: str,
                args: Sequence[str] = (), relay: bool = False) -> None:
        """Starts `postrider receive` and handles the messages of a broker's queue. See `work`."""
        self._run_until_signal(
            self.areceive(store, broker=broker, queue=queue, consumer=consumer, args=args, relay=relay))

    async def areceive(self, store: str | None = None, *, broker: str, queue: str, consumer: str,
                       args: Sequence[str] = (), relay: bool = False) -> None:
        args = [*args, "--relay"] if relay else args
        await self._serve(["receive", f"--from-queue={queue}", f"--consumer={consumer}", *args], store, broker, None)

    def stop(self) -> None:
        """Lets running handlers finish, and starts no new ones. Any thread may call it."""
        for session in list(self._sessions):
            session.loop.call_soon_threadsafe(session.stop)

    def _register(self, kind: str, name: str, handler: H) -> H:
        if self._handlers.setdefault((kind, name), handler) is not handler:
            raise ValueError(f"The {kind} {name} already has a handler.")
        return handler

    def _find(self, run: Frame) -> Handler | None:
        if run.get("job"):
            return self._handlers.get(("job", run["job"]))
        return self._handlers.get(("message", run["event"]["type"])) or self._handlers.get(("message", "*"))

    def _run_until_signal(self, serving: Any) -> None:
        async def main() -> None:
            if threading.current_thread() is threading.main_thread():
                for number in (signal.SIGINT, signal.SIGTERM):
                    asyncio.get_running_loop().add_signal_handler(number, self.stop)
            await serving

        asyncio.run(main())

    async def _serve(self, words: list[str], store: str | None, broker: str | None,
                     idle_timeout: Duration | None) -> None:
        child = None
        if os.environ.get("POSTRIDER_STDIO"):
            pipes, idle_timeout = take_standard_streams(), None
        else:
            environment = _program.environment(store) | ({"POSTRIDER_RECEIVE_FROM": broker} if broker else {})
            child = subprocess.Popen([*_program.command(words, *self._names), "--stdio", "-"], env=environment,
                                     stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True)
            assert child.stdout and child.stdin
            pipes = child.stdout, child.stdin
        session = Session(self._find, idle_timeout)
        self._sessions.add(session)
        serving = asyncio.ensure_future(session.serve(*pipes, self._concurrency))
        try:
            await asyncio.shield(serving)
        except asyncio.CancelledError:
            session.stop()
            await serving
            raise
        finally:
            self._sessions.remove(session)
            code = await asyncio.to_thread(child.wait) if child else 0
        if code not in (0, JOBS_WERE_RELEASED):
            raise ProgramError(f"postrider {words[0]} failed with exit code {code}.")


def take_standard_streams() -> tuple[IO[bytes], IO[bytes]]:
    """Moves the pipes to new descriptors, where neither `print` nor a subprocess can disturb them."""
    pipes = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
    with open(os.devnull, "rb") as nothing:
        os.dup2(nothing.fileno(), 0)
    os.dup2(2, 1)
    if reconfigure := getattr(sys.stdout, "reconfigure", None):
        reconfigure(line_buffering=True)
    return pipes


class Session:
    """One connection to Postrider. All methods run on the event loop."""

    def __init__(self, find: Callable[[Frame], Handler | None], idle_timeout: Duration | None) -> None:
        self.loop, self.thread = asyncio.get_running_loop(), threading.current_thread()
        self.find, self.idle_timeout = find, idle_timeout
        self.idle_timer: asyncio.TimerHandle | None = None
        self.running: dict[int, tuple[Attempt, asyncio.Future[Any] | None]] = {}
        self.states: dict[int, asyncio.Future[Frame]] = {}
        self.output: list[str] = []
        self.writer: asyncio.WriteTransport | None = None
        self.threads: ThreadPoolExecutor | None = None
        self.closed = False

    async def serve(self, input: IO[bytes], output: IO[bytes], concurrency: int) -> None:
        reader = asyncio.StreamReader(limit=sys.maxsize // 4)
        reading, _ = await self.loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), input)
        self.writer, _ = await self.loop.connect_write_pipe(asyncio.Protocol, output)
        self.output.insert(0, encode({"type": "hello", "protocol": 1, "concurrency": concurrency}))
        self.flush()
        try:
            while (line := await reader.readline()).endswith(b"\n"):
                self.dispatch(json.loads(line))
        finally:
            self.closed = True
            for attempt_id in list(self.running):
                self.cancel(attempt_id)
            for state in self.states.values():
                if not state.done():
                    state.set_result({})
            if self.threads:
                self.threads.shutdown(wait=False)
            reading.close()
            self.writer.close()

    def dispatch(self, frame: Frame) -> None:
        match frame["type"]:
            case "run":
                self.start(frame)
            case "cancel":
                self.cancel(frame["id"])
            case "state":
                if (state := self.states.pop(frame["id"], None)) and not state.done():
                    state.set_result(frame)
            case "ready":
                self.threads = ThreadPoolExecutor(frame["concurrency"], "postrider")
                self.watch_idleness(FIRST_FETCH_SECONDS)

    def start(self, run: Frame) -> None:
        attempt, handler = Attempt(run, self), self.find(run)
        if handler is None:
            missing = NO_JOB_HANDLER if run.get("job") else Fail("no_handler").result
            self.send({"type": "result", "id": run["id"], **missing})
            return
        context = contextvars.copy_context()
        context.run(current_event.set, attempt)
        future: asyncio.Future[Frame]
        if inspect.iscoroutinefunction(handler):
            future = context.run(self.loop.create_task, call_async(handler, attempt))
            self.running[run["id"]] = attempt, future
        else:
            future = self.loop.run_in_executor(self.threads, context.run, call_sync, handler, attempt)
            self.running[run["id"]] = attempt, None
        future.add_done_callback(lambda _: self.finish(run["id"], future))
        self.watch_idleness()

    def finish(self, attempt_id: int, future: "asyncio.Future[Frame]") -> None:
        del self.running[attempt_id]
        result = {"outcome": "cancelled"} if future.cancelled() else future.result()
        self.send({"type": "result", "id": attempt_id, **result})
        self.watch_idleness()

    def cancel(self, attempt_id: int) -> None:
        if attempt_id in self.running:
            attempt, task = self.running[attempt_id]
            attempt.cancelled.set()
            if task:
                task.cancel()

    def watch_idleness(self, minimum: float = 0) -> None:
        if self.idle_timer:
            self.idle_timer.cancel()
        if self.idle_timeout is not None and not self.running:
            self.idle_timer = self.loop.call_later(max(milliseconds(self.idle_timeout) / 1000, minimum), self.stop)

    def stop(self) -> None:
        self.send({"type": "stop"})

    async def ask(self, update: Frame) -> Frame:
        if self.closed or update["id"] not in self.running:
            return {}
        state: asyncio.Future[Frame] = self.loop.create_future()
        self.states[update["id"]] = state
        self.send(update)
        return await state

    def send(self, frame: Frame) -> None:
        """Frames that are sent in one turn of the loop share a write."""
        self.output.append(encode(frame))
        if len(self.output) == 1:
            self.loop.call_soon(self.flush)

    def flush(self) -> None:
        if self.writer and not self.writer.is_closing():
            self.writer.write("".join(self.output).encode(errors="replace"))
            self.output.clear()


def encode(frame: Frame) -> str:
    return f"\x1e{json.dumps(frame, ensure_ascii=False)}\n"


def call_sync(handler: Handler, attempt: Attempt) -> Frame:
    try:
        with _django.job_scope():
            result = handler(attempt)
        if inspect.isawaitable(result):
            raise TypeError("The handler returned an awaitable. Define it with `async def`.")
    except BaseException as error:  # Even sys.exit() in a handler ends only its attempt.
        return result_of(error)
    return {"outcome": "done"}


async def call_async(handler: Callable[[Attempt], Any], attempt: Attempt) -> Frame:
    try:
        async with _django.async_job_scope():
            await handler(attempt)
    except (Exception, SystemExit, asyncio.CancelledError) as error:
        if isinstance(error, asyncio.CancelledError) and attempt.cancelled.is_set():
            raise
        return result_of(error)
    return {"outcome": "done"}


def result_of(error: BaseException) -> Frame:
    if isinstance(error, Outcome):
        return error.result
    if isinstance(error, ContentConflict):
        return Fail("content_conflict").result
    name, trace = type(error).__name__, "".join(traceback.format_exception(error))
    return {"outcome": "retry", "code": "exception", "detail": name,
            "exception": {"type": name, "traceback": trace[-MAX_TRACEBACK:]}}
