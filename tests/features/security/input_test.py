"""What writers of events and of configurations can put before an operator."""

import json
import subprocess

from harness import BUILD, PATIENCE, Deployment, eventually

STEERING = "[\x00-\x09\x0b-\x1f\x7f-\x9f\u202e\u2066]"


class HostileInput(Deployment):
    def test_S10_no_listing_lets_data_steer_a_terminal(self):
        name = "\u009b2J\u202e\u2066mark"  # The tables refuse ASCII controls in names.
        text = "\x1b]0;title\x07\x1b[2J\r\x7f" + name
        letter = self.make_dead_letters(1, type="order." + name, aggregate_type=name, aggregate_id=name,
                                        payload=text, headers=json.dumps({name: name}))[0]
        self.sql("UPDATE outbox_deliveries SET failure_detail = ?", text)
        self.sql("INSERT INTO postrider_audit VALUES (NULL, ?2, ?1, ?1, ?1, ?1, ?1)", text, letter["finished_at"])

        for command in (["events"], ["events", "show", letter["event_id"], "--payload"], ["audit"],
                        ["deliveries"], ["deliveries", "show", letter["id"]],
                        ["dead", "list"], ["dead", "show", letter["id"]]):
            for form in ("table", "json"):
                shown = self.cli(*command, "--format", form)
                self.assertIn("mark", shown, command)
                self.assertNotRegex(shown, STEERING, (command, form))

    def test_S10_a_result_cannot_steer_a_terminal_and_stays_equal_json(self):
        result = {"name": "é\u009b2J\u202e\u061c", "total": 10**30}
        job = self.cli_json("job", "enqueue", "report", "--queue", "reports")["id"]
        self.sql("UPDATE outbox_deliveries SET status = 'completed', finished_at = available_at")
        self.sql("INSERT INTO outbox_job_results (delivery_id, result) VALUES (?, ?)",
                 job, json.dumps(result, ensure_ascii=False, indent=1))
        shown = self.cli("job", "result", job)
        self.assertIn(r"é\u009b2J\u202e\u061c", shown)
        self.assertEqual(json.loads(shown), result)

    def test_S11_malformed_and_unreachable_urls_are_reported_without_their_passwords(self):
        self.emit(type="copy", payload="canary")
        endings = ["u:canary@127.0.0.1:1/d", "u:canary%zz@127.0.0.1:1/d", "u:canary@[::1/d", "u:canary@localhost:x/d",
                   "u:a@canary@127.0.0.1:1/d", "localhost:canary/a@127.0.0.1:1/d", "u@127.0.0.1:1/d?password=canary%"]
        for scheme in ("postgresql", "mariadb", "amqp", "nats", "redis", "https", "unknown"):
            for url in (f"{scheme}://{ending}" for ending in endings):
                is_store = scheme in ("postgresql", "mariadb")
                self.configure("" if is_store else f'[[routes]]\nname = "copy"\nto = "{url}"')
                store = url if is_store else "sqlite:app.db"
                done = subprocess.run([BUILD / "bin/postrider", "relay", "--log-level", "debug", "--store", store],
                                      cwd=self.folder, env=self.environment, capture_output=True, text=True,
                                      timeout=3 * PATIENCE, check=False)
                with self.subTest(url):
                    self.assertGreaterEqual(done.returncode, 0)
                    self.assertNotIn("canary", done.stdout + done.stderr)

    def test_S22_deep_nests_and_backtracking_patterns_are_refused_or_passed_on_unread(self):
        nest = "[" * 100_000 + "]" * 100_000
        self.emit(payload=nest)
        self.start("relay", "--loop")
        eventually(lambda: self.receiver.accepted == [nest])
        self.run_program(BUILD / "bin/postrider", "emit", "--jsonl", code=65,
                         stdin='{"type":"a","payload":"","headers":{"a":' + nest + "}}\n")
        for bomb in (f"headers = {nest}", f'[[routes]]\nname = "a"\nto = "stdout:"\nevents = ["{"a*" * 100}b"]'):
            self.configure(bomb)
            self.cli("relay", code=78)
