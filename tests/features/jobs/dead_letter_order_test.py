"""An operator learns what waits behind a dead letter, and what has passed it."""

import json
import subprocess

import servers
from harness import BUILD, LONG_AGO, PATIENCE, Deployment, eventually

# A job fails for good if its payload has "wrong", until the file `fixed` exists.
HANDLER = "--exec", "sh", "-c", "! grep -q wrong || test -e fixed"
LEDGER = """
[[routes]]
name = "ledger"
events = ["account.*"]
job = "book"
queue = "default"
serial_key = "{{aggregate_id}}"
retry_delays = []
on_failed = "{}"
"""


def successors(count, dead_letters, complete=True):
    return {"count": count, "dead_letters": dead_letters, "complete": complete}


class Order:
    def write(self, aggregate, *payloads, event_type="account.changed"):
        for payload in payloads:
            self.emit(type=event_type, aggregate_type="account", aggregate_id=aggregate, payload=json.dumps(payload))

    def jobs(self, status):
        return self.cli_json("job", "list", "--status", status)["jobs"][::-1]

    def work(self, waiting=0):
        """Runs a worker until only so many jobs are open, and none of them runs."""
        worker = self.start("worker", "--queue", "default", *HANDLER)
        eventually(lambda: [status for status, in self.sql(
            "SELECT status FROM outbox_deliveries WHERE status IN ('pending', 'dispatched') AND queue = 'default'")]
            == ["pending"] * waiting)
        self.assertEqual(worker.stop(), 0)

    def outputs(self, *words):
        done = subprocess.run([BUILD / "bin/postrider", *words], cwd=self.folder, env=self.environment, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=PATIENCE, check=True)
        return done.stdout, done.stderr

    def passed(self, command, *selection):
        return self.cli_json(command, "retry", *selection, "--dry-run").get("successors")

    def exceeded(self):
        checks = json.loads(self.cli("check", "--max-failed=0", "--format=json", code=1))["checks"]
        return {each["check"] for each in checks if each["exceeded"]} - {"failed"}

    def test_a_retry_counts_the_later_jobs_of_its_key_that_have_run(self):
        self.configure(LEDGER.format("skip"))
        self.write("a", "earlier", "wrong", "later", "wrong", "latest")
        self.write("b", "wrong")
        self.write("c", "unrelated")
        self.cli("relay")
        self.work()
        self.write("a", "not started")
        self.cli("relay")
        self.cli("job", "enqueue", "book", "--queue=other", "--serial-key=a")
        self.sql("UPDATE outbox_deliveries SET attempts = 1 WHERE queue = 'other'")
        first, second, last = (job["id"] for job in self.jobs("failed"))

        for command in ("job", "dead"):
            self.assertEqual([self.passed(command, *ids) for ids in ([first], [second], [last], ["--all"])],
                             [successors(3, 1), successors(1, 1), None, successors(2, 2)])
        self.assertNotIn("successors", self.cli_json("dead", "discard", "--all", "--dry-run"))
        api = self.start("serve")
        for path in ("jobs/retry", "dead/retry"):
            self.assertEqual(api.post(path, ids=[first], dry_run=True).json["successors"], successors(3, 1))
        self.assertIn("2 later jobs or events", self.outputs("dead", "retry", "--all", "--dry-run")[1])
        self.assertEqual(self.outputs("job", "retry", last), ("Retried 1 job.\n", ""))
        printed, warning = self.outputs("job", "retry", second)
        self.assertEqual(printed, "Retried 1 job.\n")
        self.assertIn("1 later job or event of the same key has already run", warning)
        printed, warning = self.outputs("dead", "retry", first, "--yes", "--format=json")
        self.assertEqual((json.loads(printed), warning),
                         ({"matched": 1, "changed": 1, "successors": successors(3, 1)}, ""))

    def test_a_retry_counts_the_later_events_that_its_route_has_sent(self):
        path = self.folder / "postrider.toml"
        path.write_text(path.read_text().replace("[routes.http]", 'on_failed = "skip"\n[routes.http]')
                        + LEDGER.format("skip"))
        self.make_dead_letters(1, aggregate_type="account", aggregate_id="a")
        self.write("a", "later", "latest", event_type="order.paid")
        self.write("a", "of another route")
        self.write("aa", "of another aggregate", event_type="order.paid")
        self.cli("job", "enqueue", "order.export", "--aggregate=account/a")
        self.cli("relay")
        self.write("a", "not routed", event_type="order.paid")
        self.assertEqual(len(self.receiver.accepted), 3)
        self.assertEqual(self.passed("dead", "--all"), successors(2, 1))

    def test_a_halted_key_is_explained_and_each_command_releases_it(self):
        self.configure(LEDGER.format("halt"))
        for key in "abcdef":
            self.write(key, "wrong", "later")
        self.cli("relay")
        self.work(waiting=6)
        letters, waiting = self.jobs("failed"), self.jobs("pending")
        ids = [letter["id"] for letter in letters]

        reason = self.cli_json("job", "show", waiting[0]["id"])["reasons"][0]
        self.assertEqual((reason["code"], reason["delivery_id"]), ("behind_dead_letter", ids[0]))
        self.assertIn(f"behind dead letter {ids[0]}", self.cli("events", "show", waiting[0]["event_id"]))
        self.assertIn("It holds up its serial key a,", self.cli("job", "show", ids[0]))
        for rows in (letters, self.cli_json("dead", "list")):
            self.assertEqual([row["holds_up"] for row in rows], list("abcdef"))
        self.assertIn("failed (holds up its key)", self.cli("job", "list"))
        self.assertRegex(self.cli("dead", "list"), r"(?i)holds up\n.* a\n")
        self.assertIn("dead letters block 6 aggregates", self.cli("doctor", "--as=reader"))
        self.assertEqual((self.passed("job", "--all"), self.exceeded()), (None, set()))

        (self.folder / "fixed").touch()
        api = self.start("serve")
        self.cli("job", "retry", ids[0])
        self.cli("dead", "discard", ids[1], "--yes")
        self.assertEqual(self.cli_json("job", "cancel", ids[2])["status"], "discarded")
        self.assertEqual(api.post(f"jobs/{ids[3]}/cancel").status, 200)
        self.assertEqual(api.post("jobs/cancel", key="e", yes=True).json["changed"], 2)
        self.work(waiting=1)
        self.assertEqual([job["serial_key"] for job in self.jobs("completed")], list("aabcd"))
        self.assertEqual([job["serial_key"] for job in self.jobs("discarded")], list("bcde"))


class OnSqlite(Order, Deployment):
    def drop_triggers(self):
        for name, in self.sql("SELECT name FROM sqlite_master WHERE type = 'trigger'"):
            self.sql(f"DROP TRIGGER {name}")

    def test_the_count_stops_in_a_large_table_and_says_so(self):
        self.configure(LEDGER.format("skip"))
        self.write("a", "wrong", "later")
        self.cli("relay")
        self.work()
        self.drop_triggers()
        with self.database() as database:  # Bare rows are much cheaper to write.
            database.executescript("""
                PRAGMA ignore_check_constraints = ON;
                WITH RECURSIVE n (seq) AS (SELECT 3 UNION ALL SELECT seq + 1 FROM n WHERE seq < 201000)
                INSERT INTO outbox_deliveries (id, event_seq, event_id, route, status, available_at)
                SELECT seq, seq, '', 'orders', 'completed', '' FROM n""")
        letter = self.cli_json("dead", "list")[0]["id"]
        self.assertEqual(self.passed("job", letter), successors(1, 1, complete=False))
        self.assertIn("At least 1 later job", self.outputs("job", "retry", letter)[1])

    def test_verify_finds_a_job_that_has_passed_a_halted_one(self):
        self.configure(LEDGER.format("skip"))
        self.write("a", "wrong")
        self.cli("relay")
        self.write("a", "later")
        self.cli("relay")
        self.work()
        self.drop_triggers()
        self.sql("UPDATE outbox_deliveries SET dispatched_at = ?1, finished_at = ?1", LONG_AGO)
        self.sql("UPDATE outbox_events SET routed_at = ?", LONG_AGO)
        self.cli("verify")
        self.sql("UPDATE outbox_deliveries SET on_failed = 'halt' WHERE status = 'failed'")
        self.assertIn("2 is completed on ledger, but had to wait for 1", self.cli("verify", code=1))


class OnPostgres(Order, servers.Postgres):
    pass


class OnMariadb(Order, servers.Mariadb):
    pass


class OnMysql(Order, servers.Mysql):
    pass
