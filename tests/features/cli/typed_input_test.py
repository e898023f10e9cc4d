"""Flags, variables and files as people type and save them, given to the built program."""

import json
import subprocess

from harness import BUILD, LONG_AGO, PATIENCE, Deployment, eventually

PROGRAM = BUILD / "bin/postrider"


class TypedInput(Deployment):
    def errors_of(self, *words):
        done = subprocess.run([PROGRAM, *words], cwd=self.folder, env=self.environment, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=PATIENCE,
                              check=True)
        return done.stderr

    def test_variables_alone_configure_a_daemon_that_logs_their_warnings_as_json(self):
        (self.folder / "postrider.toml").unlink()
        self.environment |= {
            "DATABASE_URL": "sqlite:///app.db", "POSTRIDER_TO": f"{self.receiver.url}/hook",
            "POSTRIDER_ROUTE_HTTP_PLAIN_HTTP": "1", "POSTRIDER_ROUTE_HTTP_ALLOW": "127.0.0.1",
            "POSTRIDER_ADMIN_LISTEN": "127.0.0.1:0", "POSTRIDER_RELAY_BACTH": "5"}
        self.assertIn("Did you mean POSTRIDER_RELAY_BATCH?", self.errors_of("migrate"))
        self.emit(payload="1")

        relay = self.start("relay", "--loop")

        eventually(lambda: self.receiver.accepted == ["1"])
        self.assertEqual(relay.stop(), 0)
        kinds = [json.loads(line)["kind"] for line in relay.log.read_text().splitlines()]
        self.assertIn("variable_unknown", kinds)

    def test_flags_alone_configure_a_pass(self):
        self.cli("relay", "--to", "stdout:", code=64)
        (self.folder / "postrider.toml").unlink()
        self.emit(payload="1")
        printed = self.cli("relay", "--store", "jdbc:sqlite:app.db", "--to", "stdout:")
        self.assertEqual(json.loads(printed)["payload"], "1")

    def test_a_misspelt_pattern_is_refused_by_the_check_and_by_the_relay(self):
        self.configure('[[routes]]\nname = "billing"\nevents = ["order.#"]\nto = "file:b"')
        for command in (["config", "check"], ["relay"]):
            self.assertIn("The only wildcards", self.cli(*command, code=78))

    def test_a_secret_in_the_path_of_a_url_is_not_printed(self):
        self.environment["TOKEN"] = "c4n4ry"
        for secret in ("${TOKEN}", "c4n4ryC4N4RYc4n4ry"):
            route = f'[[routes]]\nname = "chat"\nto = "{self.receiver.url}/in/{secret}"\n'
            self.configure(route)
            shown = self.cli("config", "check", code=78)
            self.configure(route + '[routes.http]\nplain_http = true\nallow = ["127.0.0.1"]')
            self.emit()
            shown += self.cli("relay") + self.cli("config", "show") + self.cli("route", "list")
            self.assertIn("/in/***", shown)
            self.assertNotIn("c4n4ry", shown)

    def test_json_lines_from_windows_are_read(self):
        lines = '\ufeff{"type":"a","payload":{"id": 1.0}}\r\n  \r\n{"type":"b"}\r\n\r\n'
        self.run_program(PROGRAM, "emit", "--jsonl", stdin=lines)
        self.assertEqual(self.sql("SELECT CAST(payload AS TEXT) FROM outbox_events ORDER BY seq"),
                         [('{"id": 1.0}',), ("",)])

    def test_a_payload_above_the_limit_is_refused_with_that_limit(self):
        line = json.dumps({"type": "a", "payload": "x" * 2**21})
        for message in (self.cli("emit", "--type", "a", "--payload", "@/dev/zero", code=65),
                        self.run_program(PROGRAM, "emit", "--jsonl", stdin=line, code=65)):
            self.assertIn("limit of 1048576 bytes", message)

    def test_numbers_in_flags_are_decimal(self):
        self.cli("emit", "--type", "a", "--aggregate", "o/1", "--aggregate-version", "010")
        self.assertEqual(self.sql("SELECT aggregate_version FROM outbox_events"), [(10,)])
        self.assertIn("without separators", self.cli("events", "--limit", "1,000", code=64))

    def test_events_are_listed_between_two_times_exactly(self):
        for second in range(5):
            self.emit(type=str(second), created_at=f"2020-01-01T00:00:0{second}.000000Z")
        between = ("events", "--since", "2020-01-01 01:00:01+01", "--until", "2020-01-01T00:00:02Z")
        for limit, expected in (("9", ["2", "1"]), ("1", ["2"])):
            events = self.cli_json(*between, "--limit", limit)["events"]
            self.assertEqual([event["type"] for event in events], expected)

    def test_an_age_without_a_unit_is_refused_wherever_data_is_deleted(self):
        self.emit(created_at=LONG_AGO, routed_at=LONG_AGO)
        commands = (["erase", "--yes"], 64), (["purge", "--events"], 64), (["saga", "purge"], 65)
        for command, code in commands:
            self.assertIn('Write "30d" for days', self.cli(*command, "--older-than", "30", code=code))
        self.assertEqual(self.sql("SELECT payload FROM outbox_events"), [("{}",)])
        for command, _ in commands:
            self.assertEqual(self.errors_of(*command, "--older-than", "30s"), "")

    def test_a_time_with_an_impossible_offset_is_refused(self):
        for time in ["10:00+99:99", "10:00+24:00", "10:00-0260", "10:00+25"]:
            for words in (["emit", "--type", "a", "--available-at"], ["events", "--since"],
                          ["job", "enqueue", "send", "--queue", "mail", "--available-at"]):
                self.assertIn("time", self.cli(*words, f"2026-12-01T{time}", code=65))
        self.cli("emit", "--type", "a", "--available-at", "9999-12-31T23:00-02:00", code=65)
        self.cli("emit", "--type", "a", "--available-at", "2026-12-01T10:00+14:00")
        self.assertEqual(self.sql("SELECT available_at FROM outbox_events"), [("2026-11-30T20:00:00.000000Z",)])

    def test_a_number_with_a_leading_zero_is_decimal(self):
        for given in ["010", "09", "0"]:
            self.cli("emit", "--type", "a", "--aggregate", "order/1", "--aggregate-version", given)
        self.assertEqual(self.sql("SELECT aggregate_version FROM outbox_events ORDER BY seq"), [(10,), (9,), (0,)])
