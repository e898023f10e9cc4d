"""The subscribers, absent routes and unfinished renames of a release go on: see record.py."""

import json

import databases_test
import release
from harness import eventually


def by_customer(numbers: list[int]) -> list[int]:
    return sorted(numbers, key=lambda number: number % 3)


class RecordedLedger:
    def restore(self, schema: int) -> set[str]:
        self.ledger = release.Ledger(self)
        self.ledger.configure(self.ledger.ACCOUNTS + self.ledger.FEE)
        return self.load(release.read_recording(schema)[f"ledger.{self.STORE}.sql"])

    def finish_the_subscribers(self, sales: list[int]) -> None:
        """Three invoices have receipts from before the rename, and must not be booked again."""
        worker = self.ledger.start("second")
        invoiced = [sale for sale in sales if sale != 3]
        eventually(lambda: set(self.ledger.booked("invoice")) >= set(invoiced)
                   and set(self.ledger.booked("mail")) >= set(sales), 0.2)
        self.assertEqual(by_customer(self.ledger.booked("invoice")), by_customer(invoiced))
        self.assertEqual(by_customer(self.ledger.booked("mail")), by_customer(sales))

        [dead] = self.query("SELECT id FROM outbox_deliveries"
                            " WHERE status = 'failed' AND job = 'bill' AND queue = 'bills'")
        self.cli("dead", "retry", dead, "--yes")
        eventually(lambda: not self.query("SELECT id FROM outbox_deliveries"
                                          " WHERE queue <> 'fees' AND status IN ('pending', 'dispatched')"), 0.2)
        self.ledger.stop(worker)
        self.assertEqual(sorted(self.ledger.booked("invoice")), sales)

    def go_on(self, schema: int) -> None:
        ledger = self.ledger
        ledger.check_recorded_state(schema)
        events = ledger.SALES + ledger.READINGS
        ledger.write("sale.made", [events])
        sales = [*range(ledger.SALES), events]
        self.finish_the_subscribers(sales)

        self.cli("relay")
        self.assertEqual(self.query("SELECT sum(events) FROM outbox_owed WHERE route = 'accounts'"), [str(events + 1)],
                         "the pause has moved with the rename")
        self.cli("route", "resume", "accounts")
        self.cli("relay", "--drain")
        sent = [int(json.loads(line)["payload"]) for line in (self.folder / "billing.jsonl").read_text().splitlines()]
        self.assertEqual(by_customer(sent), by_customer(list(range(events + 1))))
        self.assertEqual(self.query("SELECT event_seq FROM outbox_deliveries WHERE job = 'charge' ORDER BY event_seq"),
                         self.query("SELECT seq FROM outbox_events WHERE type = 'sale.made' ORDER BY seq"))
        self.assertEqual((ledger.states()["transfers"], self.query("SELECT route FROM outbox_owed")), ([], []))
        self.cli("verify")

    def test_those_of_schema_36_go_on(self) -> None:
        self.migrate_and_compare_rows(self.restore(36))
        self.go_on(36)

    def test_those_of_schema_39_go_on(self) -> None:
        self.migrate_and_compare_rows(self.restore(39))
        self.go_on(39)


class Sqlite(RecordedLedger, databases_test.SqliteRows):
    pass


class Postgres(RecordedLedger, databases_test.PostgresRows):
    pass


class Mariadb(RecordedLedger, databases_test.MariadbRows):
    pass


class Mysql(Mariadb):
    STORE = "mysql"
