"""The halted key, the pause, the rerun job, the erasure, the replay and the archive of 0.7.0 go on: see record.py."""

import json
from typing import Any

import databases_test
import release
from harness import eventually


class RecordedBank:
    def finish_the_jobs(self: Any, bank: release.Bank) -> None:
        with bank.working():
            bank.pay(bank.PAYMENTS)
            bank.await_postings(post=[0, 1, 2, 4, 6, 8], report=[1, 2, 2])
            self.assertEqual(bank.statuses("post").count("pending"), 2)
            self.assertEqual(sorted(bank.postings("notify")), [0, 1, 2, 3, 4])

            self.cli("dead", "retry", "--all", "--yes")
            self.cli("route", "resume", "subscriber.notify")
            bank.await_postings(post=list(range(9)), notify=list(range(9)))
        self.assertEqual([each for each in bank.postings("post") if each % 2], [1, 3, 5, 7])

    def replayed(self: Any, bank: release.Bank, replay: int) -> list[dict[str, Any]]:
        relay = self.start("relay", "--loop")
        eventually(lambda: self.query(f"SELECT state FROM outbox_replays WHERE id = {replay}") == ["completed"], 0.2)
        self.assertEqual(relay.stop(), 0)
        sent = bank.sent()
        (self.folder / "partner.jsonl").unlink()
        return sent

    def test_they_go_on_after_the_migration(self: Any) -> None:
        files, bank = release.read_recording(39), release.Bank(self)
        self.migrate_and_compare_rows(self.load(files[f"bank.{self.STORE}.sql"]))
        bank.check_recorded_state()
        self.assertEqual(self.query("SELECT type FROM outbox_events WHERE erased_at IS NOT NULL"), ["account.closed"])

        # No job is replayed. The release has ended this replay before the event without a payload.
        sent = json.loads(files[f"bank.{self.STORE}.replayed.json"]) + self.replayed(bank, 1)
        self.assertCountEqual([each["type"] for each in sent], ["payment.made"] * 7)

        # A new replay sends that event, but not the erased one.
        (self.folder / "archive.jsonl").write_text(files[f"bank.{self.STORE}.archive.jsonl"])
        self.environment["POSTRIDER_RETENTION_ARCHIVE_FILE"] = "archive.jsonl"
        self.cli("replay", "--route", "partner", "--since", "2020-01-01T00:00:00Z", "--archive", "--yes")
        self.assertCountEqual([each["type"] for each in self.replayed(bank, 2)],
                              ["payment.made"] * 8 + ["account.touched"])

        self.finish_the_jobs(bank)
        self.cli("verify")


class Sqlite(RecordedBank, databases_test.SqliteRows):
    pass


class Postgres(RecordedBank, databases_test.PostgresRows):
    pass


class Mariadb(RecordedBank, databases_test.MariadbRows):
    pass


class Mysql(Mariadb):
    STORE = "mysql"
