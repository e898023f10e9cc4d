"""The methods of Client that start, signal, cancel and read a saga."""

import asyncio
import time
from typing import Any, TypeVar, overload

from .._async_drivers import ASYNC_CALLS
from .._drivers import SYNC, Operation, adapt
from .._errors import Duration
from .._event import new_id
from .._policy import whole_number
from .._statements import Statements, Steps, check_names
from .._writer import Writer
from .api import SagaDefinition, input_json
from .journal import CANCEL, SIGNAL, Journal, Row
from .reading import SagaPage, Waiting, page
from .values import (
    SagaInfo,
    SagaKey,
    SagaState,
    SendOutcome,
    check_name,
    check_queue,
    check_saga_name,
    derive,
    json_of,
    key_text,
    saga_id,
)

In = TypeVar("In")
Out = TypeVar("Out")
T = TypeVar("T")
AnySaga = SagaDefinition[Any, Any] | str
CANCELLATION: Row = CANCEL, "done", "", "null"


class SagaCalls(Writer):
    """`queue` is needed only if no worker with the saga's function serves the queue "default"."""

    @overload
    def start_saga(self, tx: object, saga: SagaDefinition[In, Any], key: SagaKey, input: In, *,
                   queue: str | None = None, version: int | None = None) -> str: ...
    @overload
    def start_saga(self, tx: object, saga: str, key: SagaKey, input: object = None, *,
                   queue: str | None = None, version: int | None = None) -> str: ...
    def start_saga(self, tx: object, saga: AnySaga, key: SagaKey, input: object = None, *,
                   queue: str | None = None, version: int | None = None) -> str:
        """Starts a saga when the transaction commits, and returns its id. A second start with the key does nothing.

        The saga has the version of its definition. With only a name and no `version`, its first worker decides.
        """
        return adapt(SYNC, tx, self._tables).run(self._start(saga, key, input, queue, version))

    @overload
    async def astart_saga(self, tx: object, saga: SagaDefinition[In, Any], key: SagaKey, input: In, *,
                          queue: str | None = None, version: int | None = None) -> str: ...
    @overload
    async def astart_saga(self, tx: object, saga: str, key: SagaKey, input: object = None, *,
                          queue: str | None = None, version: int | None = None) -> str: ...
    async def astart_saga(self, tx: object, saga: AnySaga, key: SagaKey, input: object = None, *,
                          queue: str | None = None, version: int | None = None) -> str:
        return await adapt(ASYNC_CALLS, tx, self._tables).run(self._start(saga, key, input, queue, version))

    def signal(self, tx: object, saga: AnySaga, key: SagaKey, name: str, value: object = True, *,
               idempotency_key: str | None = None, queue: str | None = None) -> SendOutcome:
        """Sends a signal when the transaction commits. It is kept until a wait takes it, even before the start.

        Returns "sent", "not_started" if it is kept for a saga that does not exist yet, or why it was dropped:
        "duplicate" or "finished".
        """
        return adapt(SYNC, tx, self._tables).run(self._signal(saga, key, name, value, idempotency_key, queue))

    async def asignal(self, tx: object, saga: AnySaga, key: SagaKey, name: str, value: object = True, *,
                      idempotency_key: str | None = None, queue: str | None = None) -> SendOutcome:
        operation = self._signal(saga, key, name, value, idempotency_key, queue)
        return await adapt(ASYNC_CALLS, tx, self._tables).run(operation)

    def cancel_saga(self, tx: object, saga: AnySaga, key: SagaKey, *, queue: str | None = None) -> SendOutcome:
        """Asks a saga to undo its steps. Returns what `signal` does, or "past_pivot" if it is too late.

        "sent" does not mean cancelled: the saga may still complete or pass its pivot. `get_saga` tells how it ends.
        """
        return adapt(SYNC, tx, self._tables).run(self._send(saga, key, CANCELLATION, queue))

    async def acancel_saga(self, tx: object, saga: AnySaga, key: SagaKey, *, queue: str | None = None) -> SendOutcome:
        return await adapt(ASYNC_CALLS, tx, self._tables).run(self._send(saga, key, CANCELLATION, queue))

    def get_saga(self, db: object, saga: AnySaga, key: SagaKey) -> SagaInfo | None:
        """Returns a saga's state and result, or None if it has not started or was purged. It needs no transaction."""
        return adapt(SYNC, db, self._tables).run_anywhere(self._info(saga, key))

    async def aget_saga(self, db: object, saga: AnySaga, key: SagaKey) -> SagaInfo | None:
        return await adapt(ASYNC_CALLS, db, self._tables).run_anywhere(self._info(saga, key))

    @overload
    def wait_for_saga(self, db: object, saga: SagaDefinition[Any, Out], key: SagaKey, *,
                      timeout: Duration | None = 30) -> Out: ...
    @overload
    def wait_for_saga(self, db: object, saga: str, key: SagaKey, *, timeout: Duration | None = 30) -> Any: ...
    def wait_for_saga(self, db: object, saga: AnySaga, key: SagaKey, *, timeout: Duration | None = 30) -> Any:
        """Polls until the saga has completed, and returns its result. No transaction may be open.

        Raises SagaFailed if it ends in another way, TimeoutError, or LookupError if there is no such saga.
        """
        driver = adapt(SYNC, db, self._tables)
        waiting = Waiting(timeout, driver.is_busy())
        while not (info := waiting.if_completed(driver.run_anywhere(self._info(saga, key)))):
            time.sleep(waiting.pause)
        return _result_of(saga, info)

    @overload
    async def await_for_saga(self, db: object, saga: SagaDefinition[Any, Out], key: SagaKey, *,
                             timeout: Duration | None = 30) -> Out: ...
    @overload
    async def await_for_saga(self, db: object, saga: str, key: SagaKey, *, timeout: Duration | None = 30) -> Any: ...
    async def await_for_saga(self, db: object, saga: AnySaga, key: SagaKey, *, timeout: Duration | None = 30) -> Any:
        driver = adapt(ASYNC_CALLS, db, self._tables)
        waiting = Waiting(timeout, await driver.is_busy())
        while not (info := waiting.if_completed(await driver.run_anywhere(self._info(saga, key)))):
            await asyncio.sleep(waiting.pause)
        return _result_of(saga, info)

    def list_sagas(self, db: object, saga: AnySaga | None = None, *, state: SagaState | None = None,
                   stuck: bool = False, limit: int = 100, after: str | None = None) -> SagaPage:
        """Returns a page of the sagas that match all options, newest first. It needs no transaction.

        It reads the table until the page is full, so a filter that few sagas match is slow.
        """
        return adapt(SYNC, db, self._tables).run_anywhere(self._page(saga, state, stuck, limit, after))

    async def alist_sagas(self, db: object, saga: AnySaga | None = None, *, state: SagaState | None = None,
                          stuck: bool = False, limit: int = 100, after: str | None = None) -> SagaPage:
        return await adapt(ASYNC_CALLS, db, self._tables).run_anywhere(self._page(saga, state, stuck, limit, after))

    def _page(self, saga: AnySaga | None, state: SagaState | None, stuck: bool, limit: int,
              after: str | None) -> Operation[SagaPage]:
        name = None if saga is None else name_of(saga)
        return lambda sql: page(Journal(self, sql), name, state, stuck, limit, after)

    def _start(self, saga: AnySaga, key: SagaKey, input: object, queue: str | None,
               version: int | None = None) -> Operation[str]:
        default = saga.version if isinstance(saga, SagaDefinition) else 0
        chosen = default if version is None else whole_number("version", version, 1, 2**31 - 1)
        arguments = name_of(saga), key_text(key), input_json("A saga's input", saga, input), _queue_of(saga, queue)
        return lambda sql: _whole(sql, Journal(self, sql).start(*arguments, chosen))

    def _signal(self, saga: AnySaga, key: SagaKey, name: str, value: object, idempotency_key: str | None,
                queue: str | None) -> Operation[SendOutcome]:
        check_name("signal", name)
        check_names(idempotency_key=idempotency_key)
        unique = new_id() if idempotency_key is None else derive(id_of(saga, key), name, idempotency_key)
        return self._send(saga, key, (f"{SIGNAL}{name}/{unique}", "open", name, json_of("A signal", value)), queue)

    def _send(self, saga: AnySaga, key: SagaKey, row: Row, queue: str | None) -> Operation[SendOutcome]:
        arguments = name_of(saga), id_of(saga, key), row, _queue_of(saga, queue)
        return lambda sql: _whole(sql, Journal(self, sql).send(*arguments))

    def _info(self, saga: AnySaga, key: SagaKey) -> Operation[SagaInfo | None]:
        id = id_of(saga, key)
        return lambda sql: Journal(self, sql).info(id)


def name_of(saga: AnySaga) -> str:
    return saga.name if isinstance(saga, SagaDefinition) else check_saga_name(saga)


def id_of(saga: AnySaga, key: SagaKey) -> str:
    return saga_id(name_of(saga), key_text(key))


def _result_of(saga: AnySaga, info: SagaInfo) -> Any:
    declared = saga._result if isinstance(saga, SagaDefinition) else None
    return declared.read_if_fitting(info.result) if declared else info.result


def _queue_of(saga: AnySaga, queue: str | None) -> str:
    return check_queue(queue or (saga.queue if isinstance(saga, SagaDefinition) else None) or "default")


def _whole(sql: Statements, steps: Steps[T]) -> Steps[T]:
    """A caller that commits after an error must not store a row without its turn."""
    return steps if sql.dialect == "postgres" else sql.all_or_nothing(steps, "postrider_saga_write")
