"""A job that enqueues the next job of its chain."""

import json

from stage import Case, eventually


class Successors(Case):
    def test_a_successor_can_have_the_unique_key_of_its_predecessor(self):
        for key, replace in (("a", True), ("b", False)):
            payload = json.dumps({"key": key, "replace": replace})
            self.db.cli("job", "enqueue", "chain", "--queue=default", f"--unique-key={key}", f"--payload={payload}")
            eventually(lambda key=key: self.db.sql(
                "SELECT 1 FROM @outbox_deliveries WHERE unique_key = ? AND serial_key LIKE 'replace:%'", key))
