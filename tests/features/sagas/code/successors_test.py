"""A job that enqueues the next job of its chain."""

import json

from stage import Case, eventually


class Successors(Case):
    def test_only_a_successor_that_is_skipped_for_its_own_predecessor_is_warned_of(self):
        for own, key, replace, count in (("a", "a", True, 0), ("b", "a", False, 0), ("c", "c", False, 1)):
            payload = json.dumps({"key": key, "replace": replace})
            job = self.db.cli("job", "enqueue", "chain", "--queue=default", f"--unique-key={own}",
                              f"--payload={payload}").strip()
            eventually(lambda job=job: self.db.sql(
                "SELECT 1 FROM @outbox_deliveries WHERE id = ? AND status = 'completed'", job))
            warnings = [line for line in self.shared_worker.log.read_text().splitlines() if "successor" in line]
            self.assertEqual(len(warnings), count)
        self.assertRegex(warnings[0], f"chain {job} .*[Rr]eplace")
