"""Input that does not come from a client: events that bring their time, and headers in plain SQL."""

import json
import re

import servers
from harness import BUILD, Deployment, eventually

OLD = "2024-03-01T10:00:00.123456Z"
ROUTES = """
    [[routes]]
    name = "copy"
    events = ["old.*"]
    to = "file:copy.jsonl"
    [[routes]]
    name = "index"
    events = ["old.*"]
    job = "index"
    queue = "search"
    expires_after = "1h"
"""


class Imports:
    refuses_long_headers = True

    def import_events(self, *events: dict[str, object], code: int = 0) -> str:
        lines = "".join(json.dumps({"type": "old.order"} | event) + "\n" for event in events)
        return str(self.run_program(BUILD / "bin/postrider", "emit", "--jsonl", stdin=lines, code=code))

    def copied(self) -> list[dict[str, str]]:
        return [json.loads(line) for line in (self.folder / "copy.jsonl").read_text().splitlines()]

    def test_an_imported_event_keeps_its_time_but_is_not_late_expired_or_purged(self) -> None:
        self.configure(ROUTES)
        self.import_events({"created_at": OLD}, {"created_at": "2024-03-01 12:00+02:00"}, {})
        self.assertLess(self.cli_json("status")["events"]["oldest_unrouted_age_ms"], 600_000)

        self.cli("route", "pause", "copy")
        self.cli("relay")
        ages = re.findall(r'_age_ms": ?(\d+)', self.cli("status", "--format", "json"))
        self.assertLess(max(map(int, ages)), 600_000)
        self.cli("route", "resume", "copy")
        self.cli("relay")
        worker = self.start("worker", "--queue", "search", "--exec", "true")
        eventually(lambda: not self.sql("SELECT 1 FROM outbox_deliveries WHERE finished_at IS NULL"), 0.1)
        worker.stop()
        self.cli("purge", "--events", "--older-than", "1d")

        *kept, own = (event["created_at"] for event in self.copied())
        self.assertEqual(kept, [OLD, "2024-03-01T10:00:00.000000Z"])
        self.assertGreater(own, "2025")
        self.assertEqual([job["status"] for job in self.cli_json("job", "list")["jobs"]], ["completed"] * 3)
        self.assertEqual(len(self.cli_json("events", "--until", "2025-01-01T00:00Z")["events"]), 2)
        self.cli("verify")

    def test_a_line_with_a_wrong_time_or_payload_is_refused(self) -> None:
        for field, value, cause in (("created_at", "2024-03-01 10:00", "created_at is not a time"),
                                    ("created_at", "2999-01-01T00:00:00Z", "in the future"),
                                    ("created_at", "0001-01-01T00:00:00Z", "created_at"),
                                    ("payload", "word", "the payload is not valid JSON"),
                                    ("payload_base64", "//57AH0A", "the payload is not valid JSON")):
            self.assertIn(cause, self.import_events({field: value}, code=65))
        self.import_events({"payload": "word", "content_type": "text/plain"}, {"payload": ""})
        self.assertEqual(self.cli_json("status")["events"]["total"], 2)

    def insert(self, headers: str) -> None:
        literal = headers.replace("\\", "\\\\") if isinstance(self, servers.Mariadb) else headers
        self.sql(f"INSERT INTO outbox_events (type, headers) VALUES ('old.order', '{literal}')")

    def test_the_database_accepts_only_headers_that_the_relay_can_read(self) -> None:
        self.configure(ROUTES)
        longest = '{"a":"' + "x" * (4 * 2**20 - 8) + '"}'
        unreadable = ['{"a":1e999}', '{"a": [{"b": -2E+309}]}', '{"a":' + "9" * 310 + "}", '{"a":"b",}',
                      '{"a":"C:\\data"}']
        for headers in unreadable + [longest + " "] * self.refuses_long_headers:
            with self.subTest(headers[:30]), self.assertRaisesRegex(Exception, "(?i)headers|json"):
                self.insert(headers)
        readable = [longest, '{"a":"b\\":1e999","1e999":"é£\ufffd😀"}', '{"a":1e300,"b":1e-400,"c":null,"d":[true]}']
        for headers in readable:
            self.insert(headers)

        self.cli("relay")

        self.assertEqual(len(self.copied()), len(readable))


class OnSqlite(Imports, Deployment):
    def test_headers_in_another_encoding_are_refused(self) -> None:
        for value in ("café", "£"):
            with self.assertRaisesRegex(Exception, "headers_are_utf8"):
                self.sql("INSERT INTO outbox_events (type, headers) VALUES ('a', CAST(? AS TEXT))",
                         f'{{"a":"{value}"}}'.encode("latin-1"))


class OnPostgres(Imports, servers.Postgres):
    def test_the_functions_refuse_such_headers_too(self) -> None:
        for headers in ("""'{"a":1e999}'::jsonb""", "jsonb_build_object('a', repeat('x', 4194304))"):
            job = f"jsonb_build_object('job', 'a', 'headers', {headers})"
            event = f"jsonb_build_object('type', 'a', 'headers', {headers})"
            for call in (f"postrider_enqueue('a', 'a', '{{}}', headers => {headers})",
                         f"postrider_enqueue_jobs('[{{}}, {{}}]', {job})",
                         f"postrider_emit_events(jsonb_build_array({event}))",
                         f"postrider_emit(gen_random_uuid(), 'a', NULL, NULL, NULL, '{{}}', {headers}::text, false)"):
                with self.subTest(call), self.assertRaisesRegex(Exception, "could not be delivered: .*headers"):
                    self.sql(f"SELECT {call}")

    def test_the_function_for_many_events_takes_their_time(self) -> None:
        self.sql(f"""SELECT postrider_emit_events('[{{"type": "a", "created_at": "{OLD}"}}]')""")
        self.assertEqual(self.cli_json("events")["events"][0]["created_at"][:23], OLD[:23])


class OnMariadb(Imports, servers.Mariadb):
    pass


class OnMysql(Imports, servers.Mysql):
    refuses_long_headers = False
