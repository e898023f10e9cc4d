"""The failure suite for the loop that moves the rows of an adopted table."""

import contextlib
import json

from failure_suite import FailureSuite, Item, Loop


class AdoptedRows(FailureSuite, Loop):
    COMMIT = ("UPDATE", "app_outbox", "NEW.sent")
    FEATURE = "adoption"
    ITEMS = 700

    def prepare(self) -> None:
        self.configure(f"""
            store = "{self.database.url()}"
            admin.listen = "off"
            [relay]
            sleep = "50ms"
            lease_time = "1s"
            lease_renewal = "200ms"
            batch_bytes = 4194304
            [[routes]]
            name = "all"
            to = "file:/dev/null"
            """)
        # The database refuses to mark a poison row, so only a failed batch shows that there is one.
        self.sql.run("""
            CREATE TABLE app_outbox (id integer PRIMARY KEY, type text, aggregate_id text, payload text,
              created_at timestamptz DEFAULT now(), sent boolean NOT NULL DEFAULT false,
              CHECK (NOT sent OR aggregate_id NOT LIKE 'poison%'))""")
        self.cli("migrate", "--adopt", "app_outbox")

    def offer(self, items: list[Item]) -> None:
        rows = ", ".join(
            f"({item.number}, 'order.placed', '{item.key}', '{item.number} ' || repeat('x', {item.size}))"
            for item in items
        )
        self.sql.run(f"INSERT INTO app_outbox (id, type, aggregate_id, payload) VALUES {rows}")

    def handled(self) -> list[int]:
        rows = self.sql.run("SELECT split_part(substr(payload, 1, 9), ' ', 1) FROM outbox_events ORDER BY seq")
        return [int(row[0]) for row in rows]

    def set_aside(self) -> int:
        backlogs = json.loads(self.cli("status", "--format", "json"))["backlogs"]
        return sum(int(each["failed"]) for each in backlogs if each["feature"] == self.FEATURE)

    def outage(self) -> contextlib.AbstractContextManager[object]:
        return self.failing_writes("connection_failure", ["outbox_events"])
