#!/usr/bin/python3
"""Tests scripts/bench-report on invented results and a copy of bench/RESULTS.md."""

import json
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]


class ReportTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.page = Path(shutil.copy(ROOT / "bench/RESULTS.md", self.folder))

    def publish(self, figures: dict[str, list[list[float]]], failed: tuple[str, ...] = ()) -> str:
        results = self.folder / "results.json"
        results.write_text(json.dumps({
            "cpu": "Test CPU", "cores": 2, "events_small": 300, "events_large": 600, "pairs": 3,
            "failed": failed,
            "figures": {name: {"unit": "u", "pairs": pairs} for name, pairs in figures.items()}}))
        subprocess.run([ROOT / "scripts/bench-report", results, "--publish", self.page],
                       check=True, stdout=subprocess.DEVNULL)
        return self.page.read_text(encoding="utf-8")

    def test_a_goal_judges_the_median_ratio_or_the_value(self) -> None:
        page = self.publish({"publisher_mail": [[100, 70], [200, 150], [1000, 900]],
                             "takeover_killed": [[0, 900], [0, 2500], [0, 1000]],
                             "unknown": [[10, 5]]})
        self.assertIn("| `publisher_mail` | u | 150 | 200 | 0.75 | 0.70 to 0.90 | 0.8 or more "
                      "| **no** |", page)
        self.assertIn("| `takeover_killed` | u | 1,000 |  |  | 900 to 2,500 | 2,000 or less | yes |",
                      page)
        self.assertIn("| `unknown` | u | 5 | 10 | 0.50 | one round |  |  |", page)

    def test_a_run_replaces_all_earlier_figures_and_keeps_the_prose(self) -> None:
        prose = self.page.read_text(encoding="utf-8").partition("<!-- end -->")[2]
        self.publish({"earlier": [[1, 2]]})
        page = self.publish({"later": [[1, 2]]}, failed=("kafka",))
        self.assertNotIn("`earlier`", page)
        self.assertIn("`later`", page)
        self.assertIn("These measurements failed: kafka.", page)
        self.assertTrue(prose and page.endswith(prose))


if __name__ == "__main__":
    unittest.main()
