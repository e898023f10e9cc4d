"""Commands that change many rows work on sets, and only on the rows that they have counted."""

import json
import os
import pty
import subprocess
from typing import Any

import servers
from harness import BUILD, LONG_AGO, PATIENCE, Deployment, eventually
from round_trips import Wire, take

ROWS = 600
MAX_STATEMENTS = ROWS // 5  # It includes what any command needs to start.


class OnSqlite(Deployment):
    def enqueue(self, count: int, *words: str) -> list[str]:
        (self.folder / "payloads").write_text("\n".join(json.dumps({"n": n}) for n in range(count)))
        return list(self.cli("job", "enqueue", "bill", "--payloads", "@payloads", *words).split())

    def fail_open_jobs(self) -> None:
        self.sql("""UPDATE outbox_deliveries
                    SET finished_at = available_at, attempts = 1, failure_code = 'exception', status = 'failed'
                    WHERE status = 'pending'""")

    def count(self, rows: str) -> int:
        return int(self.sql(f"SELECT count(*) FROM {rows}")[0][0])

    def audited(self, action: str) -> dict[str, str]:
        return dict(self.sql("SELECT object, detail FROM postrider_audit WHERE action = ?", action))

    def change_all(self, *words: str) -> str:
        """The database servers count its statements."""
        return str(self.cli(*words))

    def test_each_change_works_on_sets_and_audits_each_row(self) -> None:
        jobs = self.enqueue(ROWS, "--delay", "1h")
        self.sql("UPDATE outbox_deliveries SET attempts = 1")
        self.assertIn(f"Retried {ROWS} jobs.", self.change_all("job", "retry", "--all", "--yes"))
        self.assertIn(f"Cancelled {ROWS} jobs.", self.change_all("job", "cancel", *jobs))
        self.assertEqual([set(self.audited(action)) for action in ("job_retry", "job_cancel")], [set(jobs)] * 2)

        self.assertIn(f"Enqueued {ROWS} jobs again.", self.change_all("job", "rerun", "--all", "--yes"))
        copies = self.audited("job_rerun")
        payloads = self.sql("SELECT CAST(id AS CHAR(36)), payload FROM outbox_events ORDER BY seq")
        self.assertEqual([(copies[job], payload) for job, payload in payloads[:ROWS]], payloads[ROWS:])

        for command in "dead", "job":
            self.fail_open_jobs()
            self.assertIn(f"Retried {ROWS} ", self.change_all(command, "retry", "--all", "--yes"))
        generations = self.sql("""SELECT CAST(a.id AS CHAR(36)), CAST(b.id AS CHAR(36))
                                  FROM outbox_deliveries AS a, outbox_deliveries AS b
                                  WHERE b.event_seq = a.event_seq AND b.generation = a.generation + 1""")
        self.assertEqual(len(generations), 2 * ROWS)
        self.assertLessEqual(set(generations), self.audited("dead_retry").items())
        self.fail_open_jobs()
        self.assertIn("Discarded 300 dead", self.change_all("dead", "discard", "--yes", *list(copies.values())[:300]))
        self.assertIn(f"Discarded {ROWS - 300} jobs.", self.change_all("job", "discard", "--all", "--yes"))

        self.assertIn(f"{2 * ROWS} events erased.", self.change_all("erase", "--job", "bill", "--yes"))
        self.assertEqual(self.count("outbox_events WHERE payload IS NOT NULL"), 0)

    def test_held_events_are_discarded_and_archived_in_sets(self) -> None:
        self.sql("INSERT INTO outbox_events (type, payload) VALUES " + ", ".join(["('nobody.asks', '1')"] * ROWS))
        self.cli("relay")
        self.assertIn(f"Discarded {ROWS} held events.", self.change_all("events", "discard", "--type", "*", "--yes"))

        self.environment["POSTRIDER_RETENTION_ARCHIVE_FILE"] = "archive.jsonl"
        eventually(lambda: f"{ROWS} events" in self.cli("purge", "--events", "--older-than", "1s", "--dry-run"), 0.3)
        self.assertIn(f"{ROWS} events deleted", self.change_all("purge", "--events", "--older-than", "1s"))
        self.assertEqual(len((self.folder / "archive.jsonl").read_text().splitlines()), ROWS)

    def hold(self, condition: str) -> None:
        """Does what a relay does with an event that no route matches."""
        slot = ", slot" if isinstance(self, servers.ServerDeployment) else ""
        self.sql(f"""INSERT INTO outbox_deliveries (id, event_seq, event_id, route, status, available_at, retry_delays,
                       timeout_ms, on_failed{slot})
                     SELECT id, seq, id, '', 'held', created_at, '[]', 0, 'skip'{slot} FROM outbox_events
                     WHERE {condition}""")

    def test_one_job_of_each_unique_key_is_retried_or_run_again(self) -> None:
        for key in "aabbc":
            self.cli("job", "enqueue", "bill", "--unique-key", key, "--serial-key", key * 2, "--on-failed", "skip")
            self.fail_open_jobs()
        self.cli("job", "enqueue", "bill", "--unique-key", "b")
        open_keys = "SELECT unique_key, serial_key FROM outbox_deliveries WHERE status = 'pending' ORDER BY unique_key"

        answer = self.cli_json("job", "retry", "--all", "--yes")
        self.assertEqual((answer["matched"], answer["changed"]), (5, 2))
        self.assertEqual(self.sql(open_keys), [("a", "aa"), ("b", None), ("c", "cc")])
        self.cli("job", "discard", "--all", "--yes")
        self.cli("job", "cancel", "--key", "a", "--yes")
        answer = self.cli_json("job", "rerun", "--all", "--yes")
        self.assertEqual((answer["matched"], answer["changed"]), (4, 1))
        self.assertEqual(self.sql(open_keys), [("a", "aa"), ("b", None), ("c", "cc")])

    def test_a_batch_names_the_counted_generation_and_ignores_the_filter(self) -> None:
        def change(command: str, *words: str) -> Any:
            return self.cli_json(command, "discard", "--code", "exception", *words)

        again, _ = self.enqueue(2)
        self.fail_open_jobs()
        batches = {command: change(command, "--dry-run", "--list-batches")["batches"] for command in ("job", "dead")}
        self.cli("job", "retry", again)
        self.enqueue(1)
        self.fail_open_jobs()

        for command, [batch] in batches.items():
            self.assertEqual(change(command, "--until", LONG_AGO, "--batch", batch, "--dry-run")["matched"], 1)
            for malformed in "", batch + ",", "1":
                self.cli(command, "discard", "--all", "--yes", "--batch", malformed, code=65)
        self.cli("saga", "repair", "cancel", "--saga", "order", "--stuck", "--yes", "--batch", again, code=65)
        self.assertEqual(change("job", "--batch", batches["job"][0], "--yes")["changed"], 1)
        self.assertEqual(len(self.cli_json("dead", "list")), 2)

    def test_an_event_that_is_held_during_the_question_is_not_discarded(self) -> None:
        for number in "123":
            self.emit(type="nobody.asks", payload=number)
        self.hold("payload <> '2'")

        ours, theirs = pty.openpty()
        with open(ours, "rb", buffering=0) as screen:
            discard = subprocess.Popen([BUILD / "bin/postrider", "events", "discard", "--type", "*"], cwd=self.folder,
                                       env=self.environment, stdin=theirs, stdout=theirs, stderr=theirs)
            self.addCleanup(discard.kill)
            os.close(theirs)
            shown = b""
            while b"[y/N]" not in shown:
                shown += screen.read(4096)
            self.hold("payload = '2'")
            os.write(ours, b"y\n")
            self.assertEqual(discard.wait(PATIENCE), 0)
        self.assertEqual(self.sql("SELECT status FROM outbox_deliveries ORDER BY event_seq"),
                         [("discarded",), ("held",), ("discarded",)])


class OnServer(OnSqlite):
    def statements_in(self, trip: bytes) -> int:
        return trip.count(b";") + 1

    def change_all(self, *words: str) -> str:
        with Wire.before(self.environment["POSTRIDER_STORE"]) as wire:
            printed = super().change_all(*words, "--store", wire.url)
        statements = sum(map(self.statements_in, take(wire.of_program)))
        self.assertTrue(0 < statements <= MAX_STATEMENTS, f"{words[:2]} has sent {statements} statements")
        return printed


class OnPostgres(OnServer, servers.Postgres):
    def statements_in(self, trip: bytes) -> int:
        count = at = 0
        while at < len(trip):
            count += trip[at] in b"EQ"  # Execute and Query
            at += 1 + int.from_bytes(trip[at + 1:at + 5])
        return count


class OnMariadb(OnServer, servers.Mariadb):
    pass


class OnMysql(OnServer, servers.Mysql):
    pass
