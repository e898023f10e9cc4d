"""Runs the cells of table.py for the runner SUITE_RUNNER on the database CLIENT_STORE. See README.md."""

import concurrent.futures
import os
import pathlib
import sys
import unittest
from collections.abc import Iterable

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support/python"))
import situations  # noqa: E402
from cell import Cell  # noqa: E402
from runners import RUNNERS  # noqa: E402
from table import ROWS, Promise, promise_of  # noqa: E402

RUNNER, STORE = RUNNERS[os.environ["SUITE_RUNNER"]], os.environ["CLIENT_STORE"]
CELLS_AT_ONCE = 4  # A cell mostly waits.


class Cells(unittest.TestCase):
    """It has one test for each cell, such as test_subscriber_fails_and_halts."""

    maxDiff = None


def add_test(row: str, column: str, promise: Promise) -> None:
    def test(self: Cells) -> None:
        getattr(situations, row)(Cell(self, STORE, RUNNER, column, promise))
    setattr(Cells, f"test_{column}_{row}", test)


for row in ROWS:
    for column in RUNNER.columns:
        if promise := promise_of(row, column, RUNNER.name, STORE):
            add_test(row, column, promise)


class Concurrently(unittest.TestSuite):
    def run(self, result: unittest.TestResult, debug: bool = False) -> unittest.TestResult:
        with concurrent.futures.ThreadPoolExecutor(CELLS_AT_ONCE) as pool:
            for test, own in zip(self, pool.map(lambda test: test.run(unittest.TestResult()), self), strict=True):
                print(test.id(), "ok" if own.wasSuccessful() else "FAILED", file=sys.stderr, flush=True)
                result.testsRun += 1
                result.errors += own.errors
                result.failures += own.failures
                result.skipped += own.skipped
        return result


def load_tests(_loader: unittest.TestLoader, classes: Iterable[unittest.TestSuite], _pattern: str) -> Concurrently:
    return Concurrently(test for tests in classes for test in tests)
