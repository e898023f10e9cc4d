"""The frames `started` and `waiting`. An attempt that ends within 20 ms usually needs neither."""

import asyncio
from collections.abc import Callable, Iterable

from ._attempt import Attempt, Frame

REPORT_SECONDS = 0.02


class Starts:
    """Its methods run on the event loop."""

    def __init__(self, send: Callable[[Frame], None]) -> None:
        self._send = send
        self._unreported: dict[int, Attempt] = {}
        self._is_timer_set = False

    def add(self, attempt_id: int, attempt: Attempt) -> None:
        self._unreported[attempt_id] = attempt
        if not self._is_timer_set:
            self._is_timer_set = True
            asyncio.get_running_loop().call_later(REPORT_SECONDS, self._on_timer)

    def remove(self, attempt_id: int) -> None:
        self._unreported.pop(attempt_id, None)

    def report(self, attempts: Iterable[Attempt]) -> None:
        ids: dict[str, list[int]] = {}
        for attempt in attempts:
            attempt._is_reported = True
            ids.setdefault("waiting" if attempt._is_waiting else "started", []).append(attempt._run["id"])
        for kind, each in ids.items():
            self._send({"type": kind, "ids": each})

    def _on_timer(self) -> None:
        self._is_timer_set = False
        self.report(self._unreported.values())
        self._unreported.clear()
