"""Notes when each job's handler began, as the Go package tally does."""

import json
import time


class Starts:
    def __init__(self, expected: int) -> None:
        self.expected = expected
        self.seen: list[tuple[int, int]] = []

    def note(self, n: int) -> None:
        self.seen.append((n, time.monotonic_ns() // 1000))
        # Another thread may have appended meanwhile.
        if len(self.seen) >= self.expected:
            print("all", flush=True)

    def print(self) -> None:
        print(json.dumps(self.seen), flush=True)
