"""What a handler is called with."""

import asyncio
import base64
import threading
from collections.abc import Callable
from functools import cached_property
from typing import TYPE_CHECKING, Any, Generic, Protocol, TypeVar

from ._errors import Duration, Error, milliseconds
from ._event import UNSET_HEADER, Event, content_hash
from ._kept_connections import KeptConnections
from ._progress import HeldProgress
from ._statements import Receipt
from ._stores import Scope, Store

AttemptPayload = TypeVar("AttemptPayload", default=Any)

Frame = dict[str, Any]
MAX_CHECKPOINT_BYTES = 64 * 1024


class Flag(threading.Event):
    """An event that is true only once it is set. It remembers whether a handler has found it so."""

    was_seen = False

    def peek(self) -> bool:
        return super().is_set()

    def is_set(self) -> bool:
        return self._show(self.peek())

    def wait(self, timeout: float | None = None) -> bool:
        return self._show(super().wait(timeout))

    def __bool__(self) -> bool:
        return self.is_set()

    def _show(self, is_set: bool) -> bool:
        self.was_seen |= is_set
        return is_set


class Link(Protocol):
    """Carries an attempt's updates to the program."""

    loop: asyncio.AbstractEventLoop
    thread: threading.Thread

    async def ask(self, update: Frame) -> Frame: ...
    def report_again(self, attempt: "Attempt") -> None: ...


class Attempt(Event, Generic[AttemptPayload]):
    """One run of a handler, together with the job's or the message's event."""

    if TYPE_CHECKING:
        payload: AttemptPayload
    store: Store | None = None
    """The job's store, if the configuration has [stores]."""
    _scope: Scope | None = None
    _joins_transaction = False
    """True in a test, where `inbox` may use a transaction that is already open."""
    _test_connection: object = None
    _connections: KeptConnections | None = None
    """Those of the worker. A test has none."""
    _inbox_result: object = None
    _was_skipped = False
    """True if `inbox` has found the receipt of an earlier attempt, whose result is lost."""
    _has_receipt = False
    """True once `inbox` has committed the receipt, or has found it."""
    _lines: dict[object, Any] | None = None
    """The session's lines of shared transactions, if this message may join one."""
    _group: Any = None
    """The group whose transaction this attempt runs."""
    _shared_receipts: list[Receipt] | None = None
    """The receipts of that group, until its transaction claims them."""
    _names_modules = False
    """True if an exception's type is stored together with its module."""
    _is_recallable = False
    """True if none of the job's own code runs before its first transaction."""
    _shares_pool = False
    """True for the job of one of several subscribers."""
    _has_transacted = False
    _is_waiting = False
    """True while it waits for its first transaction."""
    _is_reported = False
    """True once Postrider has been told whether it waits."""
    _recall: Callable[[], object] | None = None
    """Ends the attempt's wait, as long as it can be given back."""

    def __init__(self, run: Frame, session: Link) -> None:
        event = run["event"]
        body = event["payload"].encode() if "payload" in event else base64.b64decode(event["payload_base64"])
        aggregate = (event["aggregate_type"], event["aggregate_id"]) if event.get("aggregate_type") else None
        headers = dict(event["headers"])
        self._unset = headers.pop(UNSET_HEADER, None)  # A handler may pass its headers on with another payload.
        super().__init__(event["id"], event["type"], body, headers, aggregate, event["content_type"])
        self.number: int = run["attempt"]
        self.is_last: bool = run["last_attempt"]
        self.job: str | None = run.get("job")
        """The name of the job. Like `queue`, it is None for a message."""
        self.queue: str | None = run.get("queue")
        self.job_id: str | None = run.get("delivery_id")
        """The same in every attempt of a job, and None for a message."""
        self.checkpoint: str | None = run.get("checkpoint")
        """What an earlier attempt has saved with `update`."""
        self.topic: str | None = event.get("topic")
        """A message's topic, subject, routing key, stream or queue. It is None for a job."""
        self.properties: dict[str, str] = event.get("properties") or {}
        """What the broker says about a message, such as its `partition` or `correlation_id`."""
        self._run, self._session = run, session
        self._held: HeldProgress | None = None

    @cached_property
    def cancelled(self) -> Flag:
        """True when the handler should stop. If it returns after it has seen that, its job is not done and runs again.

        An `async` handler's task is cancelled, too.
        """
        flag: Flag = vars(self).setdefault("cancelled", Flag())  # Two threads may ask at once.
        return flag

    @property
    def _has_seen_stop(self) -> bool:
        return "cancelled" in vars(self) and self.cancelled.was_seen

    @cached_property
    def _one_update(self) -> asyncio.Lock:
        return asyncio.Lock()

    @cached_property
    def receipt(self) -> Receipt:
        if given := self._run.get("receipt"):
            return Receipt(given["consumer"], given["source"], given["message_id"],
                           bytes.fromhex(given["content_hash"]))
        if given := self._run.get("job_receipt"):
            return Receipt(given["consumer"], given["source"], given["message_id"],
                           content_hash(self, with_headers=False))
        return Receipt(self._run["job"], "queue:" + self._run["queue"], self.id, content_hash(self, with_headers=False))

    def update(self, *, percent: float | None = None, note: str | None = None, checkpoint: str | None = None,
               extend: Duration | None = None) -> bool:
        """Reports progress, saves a checkpoint, or moves the deadline to `extend` from now.

        Returns False if the handler should stop, because it was cancelled or another attempt has replaced it.
        """
        if threading.current_thread() is self._session.thread:
            raise Error("An async handler must call `await attempt.aupdate(...)` instead of update.")
        update = self.aupdate(percent=percent, note=note, checkpoint=checkpoint, extend=extend)
        return asyncio.run_coroutine_threadsafe(update, self._session.loop).result()

    async def aupdate(self, *, percent: float | None = None, note: str | None = None, checkpoint: str | None = None,
                      extend: Duration | None = None) -> bool:
        if checkpoint and not isinstance(checkpoint, str):
            raise TypeError("A checkpoint must be a string. Encode other values with json.dumps.")
        if checkpoint and len(checkpoint.encode()) > MAX_CHECKPOINT_BYTES:
            raise ValueError("A checkpoint can have at most 64 KiB.")
        percent = None if percent is None else round(percent)
        if held := self._held:
            if held.keep(percent=percent, note=note, checkpoint=checkpoint, extend=extend):
                return not self.cancelled.is_set()
            checkpoint = None
        state = await self._ask({"percent": percent, "note": note and note[:200], "checkpoint": checkpoint,
                                 "extend_ms": None if extend is None else milliseconds(extend)})
        if state.get("error"):
            raise Error(state["error"])
        if state.get("current") and not state.get("cancel_requested"):
            return True
        self.cancelled.was_seen = True
        return False

    async def _ask(self, fields: Frame) -> Frame:
        async with self._one_update:
            return await self._session.ask({"type": "update", "id": self._run["id"], **fields})

    def _set_waiting(self, is_waiting: bool) -> None:
        """The loop sets `_is_reported` before it reads `_is_waiting`, so one of the two threads sees the change."""
        self._is_waiting = is_waiting
        if self._is_reported:
            self._session.report_again(self)

    def _result_of(self, returned: object) -> object:
        """A function that `inbox` has decorated returns None, and leaves the handler's result here."""
        return self._inbox_result if returned is None else returned

    def _describe(self) -> str:
        subject = f"Job {self._run['job']} {self.job_id}" if self.job_id else f"Message {self.type!r} {self.id!r}"
        if self.store:
            subject += f" of the store {self.store.name}"
        return f"{subject} (attempt {self.number})"


Handler = Callable[[Attempt], object]
