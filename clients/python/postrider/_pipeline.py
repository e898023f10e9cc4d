"""What surrounds a handler: middleware, the error hooks, and the decoding of a typed payload."""

import asyncio
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from typing import Any

from ._attempt import Attempt, Handler
from ._calls import chosen_outcome, finished, is_async, log
from ._drivers import unsuppressed
from ._errors import Fail, InvalidPayload
from ._event_types import EventType
from ._jobs import Job
from ._subscribers import Subscriber

Middleware = Callable[[Attempt], AbstractContextManager[object]]
"""Returns a context manager in which the handler runs, whether that is a plain or an `async` function."""
ErrorHook = Callable[[BaseException, Attempt], object]


def is_failure(error: BaseException, attempt: Attempt) -> bool:
    """False for what a handler raises in the normal course: Snooze, a cancellation, and Retry with attempts left."""
    if outcome := chosen_outcome(error):
        return outcome.result["outcome"] == "fail" or (outcome.result["outcome"] == "retry" and attempt.is_last)
    return not (isinstance(error, asyncio.CancelledError) and attempt.cancelled.peek())


class Pipeline:
    def __init__(self) -> None:
        self.middleware: list[Middleware] = []
        self.error_hooks: list[ErrorHook] = []
        self.definitions: dict[str, Job[Any]] = {}
        self.event_types: dict[str, EventType[Any]] = {}
        self.subscribers: dict[str, Subscriber] = {}

    def around(self, handler: Callable[[Attempt], Any]) -> Handler:
        if not (self.middleware or self.error_hooks or self.definitions or self.event_types or self.subscribers):
            return handler

        def plain(attempt: Attempt) -> object:
            with self._scope(attempt):
                return finished(handler(attempt))

        async def asynchronous(attempt: Attempt) -> object:
            with self._scope(attempt):
                return finished(await handler(attempt), awaited=True)

        return asynchronous if is_async(handler) else plain

    @contextmanager
    def _scope(self, attempt: Attempt) -> Iterator[None]:
        """Reports each error where it arises, so that the hooks run in the scopes of the middleware around it."""
        reported: list[BaseException] = []
        with ExitStack() as stack:
            invalid = self._decode(attempt)
            for middleware in self.middleware:
                stack.enter_context(self._reporting(attempt, reported))
                stack.enter_context(unsuppressed(middleware(attempt)))
            stack.enter_context(self._reporting(attempt, reported))
            if invalid:
                raise invalid
            yield

    def _decode(self, attempt: Attempt) -> Exception | None:
        """Runs first, so that middleware sees the typed payload. The error is raised later, inside the middleware."""
        definition, subscriber = self.definitions.get(attempt.job or ""), self.subscribers.get(attempt.job or "")
        try:
            if subscriber and (event_type := subscriber.types.get(attempt.type)):
                attempt.payload = event_type.decode(attempt)
            elif definition and (definition._codec or (not subscriber and attempt.body == b"{}")):
                attempt.payload = definition._decode(attempt)
            elif attempt.job is None and (event_type := self.event_types.get(attempt.type)):
                attempt.payload = event_type.decode(attempt)
        except InvalidPayload as error:
            failure = Fail("invalid_payload", str(error))
            failure.__cause__, failure._is_unreadable = error, True
            return failure
        except Exception as error:  # The application's own validator is broken, or a codec asks for a retry.
            return error
        return None

    @contextmanager
    def _reporting(self, attempt: Attempt, reported: list[BaseException]) -> Iterator[None]:
        try:
            yield
        except BaseException as error:
            seen = any(each is error or each is error.__cause__ for each in reported)
            if not seen and is_failure(error, attempt):
                reported.append(error)
                self.report(error, attempt)
            raise

    def report(self, error: BaseException, attempt: Attempt) -> None:
        for hook in self.error_hooks:
            try:
                hook(error, attempt)
            except Exception:
                log.exception("The error hook has failed for %s.", attempt._describe())
