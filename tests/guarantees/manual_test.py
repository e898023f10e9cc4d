"""The README of this suite shows table.py in short."""

import pathlib
import re
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support/python"))
from harness import SOURCE, UPDATE_GOLDEN  # noqa: E402
from table import DIFFERENCES, ROWS, promise_of  # noqa: E402

PAGE = SOURCE / "tests/guarantees/README.md"
COLUMNS = {"route": "route", "job": "job", "job_route": "job route", "subscriber": "subscriber",
           "message": "received message", "saga": "saga step"}


def summary(row: str, column: str) -> str:
    """The table shows the promises of the Python client on a database server."""
    promise = promise_of(row, column, "python", "postgres")
    if promise is None:
        return "–"
    text = promise.outcome.value
    if promise.order.index("a1") > 0:
        text += ", overtaken"
    return text + (", others wait" if "n1" in promise.waiting else "")


class Manual(unittest.TestCase):
    maxDiff = None

    def test_it_has_the_table(self) -> None:
        lines = [["the handler", *COLUMNS.values()], ["---"] * (len(COLUMNS) + 1),
                 *([row.title, *(summary(name, column) for column in COLUMNS)] for name, row in ROWS.items())]
        table = "".join(f"| {' | '.join(line)} |\n" for line in lines)
        shown = re.search(r"(?m)^\| the handler .*\n(\|.*\n)*", PAGE.read_text())[0]
        if UPDATE_GOLDEN:
            PAGE.write_text(PAGE.read_text().replace(shown, table))
        else:
            self.assertEqual(shown, table, "POSTRIDER_UPDATE_GOLDEN=1 rewrites it.")

    def test_each_difference_names_rows_and_columns_that_exist(self) -> None:
        for each in DIFFERENCES:
            self.assertLessEqual(set(each.rows.split()), set(ROWS), each.why)
            self.assertLessEqual(set(each.columns.split()), set(COLUMNS), each.why)
