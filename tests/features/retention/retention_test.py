"""What becomes of payloads and audit records, on every database."""

import base64
import json
import random

import servers
from harness import Deployment, eventually

PURGE = ["purge", "--events", "--older-than", "1s"]
CUSTOMER = {"aggregate_type": "customer", "aggregate_id": "4'2", "headers": '{"name":"canary"}'}


class Retention:
    def assert_trigger_refuses(self, message, statement):
        self.assertRaisesRegex(Exception, message, self.sql, statement)

    def with_content(self):
        return [row[0] for row in self.sql("""SELECT seq FROM outbox_events
            WHERE payload IS NOT NULL OR payload_bytes IS NOT NULL OR headers IS NOT NULL ORDER BY seq""")]

    def lines_of(self, name):
        return [json.loads(line) for line in (self.folder / name).read_text().splitlines()]

    def test_S27_S29_erase_removes_the_content_of_finished_events_and_keeps_their_history(self):
        self.emit(payload="canary" * 5000, **CUSTOMER)
        self.emit(payload="of somebody else")
        self.cli("relay")
        self.make_dead_letters(1, payload=None, payload_bytes=b"canary", **CUSTOMER)
        self.emit(payload="not sent yet", **CUSTOMER | {"headers": None})
        history = "SELECT seq, id, aggregate_id, type, created_at, routed_at FROM outbox_events ORDER BY seq"
        before = self.sql(history)
        erase = ["erase", "--aggregate", "customer/4'2", "--operator", "ann"]

        self.cli("erase", "--yes", code=64)
        self.cli("erase", "--aggregate", "customer/", "--yes", code=65)
        self.cli("erase", "--older-than", "1d", "--yes")
        self.assertIn("1 event would be erased", self.cli(*erase, "--discard-dead"))
        self.assertEqual((self.with_content(), self.audit()), ([1, 2, 3, 4], []))

        self.assertIn("2 events not finished, with 1 dead letter", self.cli(*erase, "--yes", code=75))
        self.assertEqual(self.with_content(), [2, 3, 4])
        self.assertEqual(self.audit(), [("ann", "erase", "customer/4'2", "")])
        self.cli(*erase, "--yes", "--discard-dead", code=75)
        self.assertEqual(self.with_content(), [2, 4])

        self.assertEqual(self.sql(history), before)
        self.assertEqual(self.sql("SELECT status FROM outbox_deliveries"), [("discarded",)])
        for file in self.folder.glob("app.db*"):
            self.assertFalse(b"canary" in file.read_bytes(), file)
        for change in ("payload = 'forged' WHERE seq = 1", "type = 'forged' WHERE seq = 1",
                       "payload = NULL WHERE seq = 4"):
            self.assert_trigger_refuses("immutable", f"UPDATE outbox_events SET {change}")

        self.cli("relay", "--drain")
        self.assertEqual(self.receiver.accepted[-1], "not sent yet")
        self.cli("erase", "--older-than", "1ms", "--yes")
        self.assertEqual(self.with_content(), [])

    def test_S30_R249_random_bytes_are_archived_as_sent_and_deleted_only_then(self):
        self.configure('[[routes]]\nname = "copy"\nevents = ["secret"]\nto = "file:sent.jsonl"\n'
                       '[retention]\narchive_file = "archive/events.jsonl"')
        payloads = [b"\xff\0" + random.Random(size).randbytes(size) for size in (0, 1000, 100_000)]
        for payload in payloads:
            self.emit(type="secret", payload=None, payload_bytes=payload, **CUSTOMER)
        self.make_dead_letters(1)
        eventually(lambda: "3 events would" in self.cli(*PURGE, "--dry-run"), interval=0.5)

        self.assertIn("archive cannot be written", self.cli(*PURGE, code=69))
        self.assertEqual(self.with_content(), [1, 2, 3, 4])
        (self.folder / "archive").mkdir()
        self.assertIn("0 events deleted", self.cli("purge"))
        self.assertIn("3 events deleted", self.cli(*PURGE))

        archived = self.lines_of("archive/events.jsonl")
        self.assertEqual(archived, [line | {"erased_at": None} for line in self.lines_of("sent.jsonl")])
        self.assertEqual([base64.b64decode(line["payload_base64"]) for line in archived], payloads)

        self.cli("dead", "discard", "--all", "--yes")
        eventually(lambda: "1 event would" in self.cli(*PURGE, "--dry-run"), interval=0.5)
        self.environment["POSTRIDER_RETENTION_EVENTS"] = "1s"
        self.start("relay", "--loop").await_record("rows_purged")
        self.assertEqual((self.with_content(), len(self.lines_of("archive/events.jsonl"))), ([], 4))

    def test_a_slice_of_the_purge_is_bounded_by_the_deliveries_of_its_events_too(self):
        for _ in range(20):
            self.emit()
        self.cli("relay")
        is_sqlite = isinstance(self, OnSqlite)
        numbers = " UNION ALL ".join(f"SELECT {n} AS n" for n in range(10, 30))
        slot = "" if is_sqlite else ", slot"
        name = "a.n || '-' || b.n" if is_sqlite else "concat(a.n, '-', b.n)"
        digits = "e.seq * 10000 + a.n * 100 + b.n + 100000000000"
        prefix = "'00000000-0000-7000-8000-'"
        uuid = f"{prefix} || ({digits})" if is_sqlite else f"concat({prefix}, {digits})"
        uuid = f"CAST({uuid} AS uuid)" if isinstance(self, servers.Postgres) else uuid
        self.sql(f"""INSERT INTO outbox_deliveries (id, event_seq, event_id, route, status, retry_delays, timeout_ms,
                       on_failed, available_at, finished_at{slot})
                     SELECT {uuid}, e.seq, e.id, {name}, 'completed', '[]', 0, 'halt', e.created_at, e.created_at{slot}
                     FROM outbox_events AS e, ({numbers}) AS a, ({numbers}) AS b""")
        eventually(lambda: "20 events would" in self.cli(*PURGE, "--dry-run"), interval=0.5)

        self.assertIn("20 events deleted", self.cli(*PURGE))

        audit = self.sql("SELECT detail FROM postrider_audit WHERE action = 'purge'")
        self.assertLessEqual(max(int(detail.split()[0]) for detail, in audit) * 401, 5000)

    def test_S28_a_seal_shows_audit_records_that_the_owner_removed_or_replaced(self):
        for verb in ("pause", "resume", "pause"):
            self.cli("route", verb, "orders")
        seal = self.cli("audit", "--seal").strip()
        self.cli("route", "resume", "orders")
        self.assert_trigger_refuses("not changed", "UPDATE postrider_audit SET who = 'x'")
        columns = "id, at, action, object, reason, detail, who"
        *record, who = self.sql(f"SELECT {columns} FROM postrider_audit WHERE id = 2")[0]
        overriding = "OVERRIDING SYSTEM VALUE" if isinstance(self, servers.Postgres) else ""

        for name, code in [("somebody else", 1), (who, 0)]:
            self.sql("DELETE FROM postrider_audit WHERE id = 2")
            self.cli("audit", "--verify", seal, code=1)
            self.sql(f"INSERT INTO postrider_audit ({columns}) {overriding} VALUES (?,?,?,?,?,?,?)", *record, name)
            self.cli("audit", "--verify", seal, code=code)

    def test_S13_quotes_in_values_stay_values_and_in_identifiers_are_refused(self):
        chance = random.Random(13)
        parts = ["'", '"', "`", "\\", ";", "--", "/*", "$1", ":now", "{prefix}", "\u02bc", "drop table outbox_events"]
        for text in ["a" + "".join(chance.sample(parts, len(parts))) for _ in range(3)]:
            self.cli("emit", "--type", "order.placed", "--aggregate", f"order/{text}", "--payload", text,
                     "--content-type", "text/plain")
            found = self.cli_json("events", "--aggregate", f"order/{text}")["events"]
            self.assertEqual([event["aggregate_id"] for event in found], [text])
            one_type = text.replace(";", "").replace("*", "")
            self.assertEqual(self.cli_json("dead", "list", "--code", text, "--type", one_type), [])
            self.assertIn("there is no route", self.cli("dead", "list", "--route", text, code=65))
        for name in ('a"; drop table x; --', '"a"', "a`", "a'"):
            for option in ("--schema", "--prefix"):
                self.cli("migrate", option, name, code=64)
        self.environment["POSTRIDER_SECURITY_ROLE_PREFIX"] = "a superuser; --"
        self.cli("migrate", "--grants", code=78)


class OnSqlite(Retention, Deployment):
    pass


class OnPostgres(Retention, servers.Postgres):
    pass


class OnMariadb(Retention, servers.Mariadb):
    pass


class OnMysql(Retention, servers.Mysql):
    def assert_trigger_refuses(self, message, statement):
        """MySQL has no triggers, so only privileges protect its rows."""
