#!/usr/bin/env python3
"""Tests scripts/bench-report on invented results and a copy of bench/README.md."""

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
        self.page = Path(shutil.copy(ROOT / "bench/README.md", self.folder))

    def publish(self, figures: dict[str, list[list[float]]], failed: tuple[str, ...] = ()) -> str:
        results = self.folder / "results.json"
        results.write_text(json.dumps({
            "cpu": "Test CPU", "cores": 2, "events_small": 300, "events_large": 600, "pairs": 3,
            "version": "9.8.7", "failed": failed,
            "figures": {name: {"unit": "u", "pairs": pairs} for name, pairs in figures.items()}}))
        self.printed = subprocess.check_output(
            [ROOT / "scripts/bench-report", results, "--publish", self.page], text=True)
        return self.page.read_text(encoding="utf-8")

    def test_a_goal_judges_the_median_ratio_or_the_value(self) -> None:
        self.publish({"publisher_mail": [[100, 70], [200, 150], [1000, 900]],
                      "takeover_killed": [[0, 900], [0, 2500], [0, 1000]],
                      "unknown": [[10, 5]]})
        self.assertIn("| `publisher_mail` | u | 150 | 200 | 0.75 | 0.70 to 0.90 | 0.8 or more "
                      "| **no** |", self.printed)
        self.assertIn("| `takeover_killed` | u | 1,000 |  |  | 900 to 2,500 | 2,000 or less | yes |",
                      self.printed)
        self.assertIn("| `unknown` | u | 5 | 10 | 0.50 | one round |  |  |", self.printed)

    def test_the_page_has_the_version_and_selected_figures_under_plain_names(self) -> None:
        page = self.publish({"relay_redis": [[100, 70], [300, 90], [200, 10]], "takeover_killed": [[0, 58]],
                             "publisher_mail": [[100, 654]]})
        self.assertIn("version 9.8.7", page)
        self.assertIn("| Redis | 70 u | 200 u |\n", page)
        self.assertIn("was killed | 58 u |\n", page)
        self.assertNotIn("654 u", page)

    def test_a_run_replaces_all_earlier_figures_and_keeps_the_prose(self) -> None:
        prose = self.page.read_text(encoding="utf-8").partition("<!-- end -->")[2]
        self.publish({"relay_nats": [[1, 2]]})
        page = self.publish({"relay_redis": [[1, 2]]}, failed=("kafka",))
        self.assertNotIn("| NATS |", page)
        self.assertIn("| Redis | 2 u |", page)
        self.assertIn("These measurements failed: kafka.", page)
        self.assertTrue(prose and page.endswith(prose))


if __name__ == "__main__":
    unittest.main()
