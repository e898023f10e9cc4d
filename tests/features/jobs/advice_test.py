"""An application with subscribers and no configuration file is repaired by doing what `check` says."""

import datetime
import json
import os
import re
import shlex
import subprocess
import unittest.mock
from typing import Any

import administered
import own_servers as servers
from own_servers import PROGRAM, eventually
from subscribers_test import ALL, HALT, Subscribed

INVOICE = {"invoice": ALL}


class Advised(Subscribed):
    def use(self, database: Any) -> None:
        super().use(database)
        (self.folder / "postrider.toml").unlink()

    def run_program(self, *words: str) -> "subprocess.CompletedProcess[str]":
        return subprocess.run([PROGRAM, *words], cwd=self.folder, stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, check=False)

    def long_ago(self) -> str:
        return self.time_in(datetime.timedelta(hours=-1))

    def time_in(self, delay: datetime.timedelta) -> str:
        time = datetime.datetime.now(datetime.UTC) + delay
        form = {servers.Sqlite: "%Y-%m-%dT%H:%M:%S.%fZ", servers.Postgres: "%Y-%m-%d %H:%M:%S+00"}
        return f"'{time.strftime(form.get(type(self.database), '%Y-%m-%d %H:%M:%S'))}'"

    def write_old(self, *types: str) -> None:
        rows = ", ".join(f"('{each}', '0', {self.long_ago()})" for each in types)
        self.sql.run(f"INSERT INTO outbox_events (type, payload, created_at) VALUES {rows}")

    def age_jobs(self, count: int) -> None:
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status = 'pending'") == count, 0.1)
        self.sql.run(f"UPDATE outbox_deliveries SET available_at = {self.long_ago()} WHERE status = 'pending'")

    def await_refusals(self) -> None:
        """Saves the minute for which `check` takes refusals for a deployment."""
        refused = "status = 'pending' AND failure_code = 'no_handler'"
        eventually(lambda: self.sql.count(f"outbox_deliveries WHERE {refused}"), 0.1)
        self.sql.run(f"UPDATE outbox_deliveries SET snoozes = 5 WHERE {refused}")

    def finding(self, row: str) -> str:
        """Waits until that row is exceeded, and returns the output of `check`."""
        def look() -> Any:
            text = self.run_program("check").stdout
            return re.search(rf"^{row} .* exceeded$", text, re.MULTILINE) and text
        text: str = eventually(look, 0.2)
        self.assertNotIn("relay --loop", text)
        return text

    def follow(self, text: str, command: str) -> str:
        """Runs the advised command that begins with these words, and confirms it if it asks."""
        advised = re.search(rf"(?:`|^ +)postrider ({command}[^`\n]*)", text, re.MULTILINE)
        assert advised, text
        words = shlex.split(advised[1])
        done = self.run_program(*words)
        return done.stdout if done.returncode == 0 else str(self.cli(*words, "--yes"))

    def await_pass(self) -> None:
        eventually(lambda: self.run_program("check").returncode == 0, 0.2)


class HeldEvents(Advised):
    def test_held_events_are_named_and_dropped_and_can_still_be_replayed(self) -> None:
        self.worker(INVOICE)
        self.write_old("b.viewed", "b.viewed", "a.b", "it''s; odd", "c.gone")
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status = 'held'") == 4, 0.1)
        self.assertIn("4 held events: b.viewed (2), c.gone (1), it's; odd (1).", self.finding("unrouted_age"))
        self.assertIn("b.viewed (2)", self.cli("doctor"))
        self.assertIn("would discard 2 held events", self.cli("events", "discard", "--type=b.*", "--dry-run"))
        self.cli("events", "discard", "--yes", code=64)
        self.assertEqual(self.sql.count("outbox_deliveries WHERE status = 'held'"), 4)

        (last,), = self.sql.run("SELECT id FROM outbox_deliveries WHERE status = 'held' AND event_seq = "
                                "(SELECT seq FROM outbox_events WHERE type = 'c.gone')")
        self.cli("deliveries", "discard", str(last))
        self.follow(self.finding("unrouted_age"), "events discard")
        self.await_pass()
        self.cli("verify")
        self.assertRegex(self.cli("audit"), r"events_discard .*b\.viewed \(2\)")

        self.worker({"views": {"on": "b.*"}})
        self.cli("replay", "--route=views", "--yes", "--wait")
        eventually(lambda: self.skip_waits() or self.booked("views") == [0, 0], 0.1)

    def test_the_reply_to_a_saga_is_never_discarded_and_its_route_is_named(self) -> None:
        self.enterContext(unittest.mock.patch.dict(os.environ, POSTRIDER_RELAY_UNROUTED="discard"))
        self.worker(INVOICE)
        self.write_old("saga.trip.reply", "b.viewed")
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status = 'held'"), 0.1)
        text = self.run_program("check").stdout
        self.assertIn("1 held event: saga.trip.reply (1)", text)
        self.assertNotIn("events discard", text)
        fields = dict(re.findall(r"(\w+) = (\[.*?]|\".*?\"|\d+)", text))
        self.relay("[[routes]]\n" + "".join(f"{key} = {value}\n" for key, value in fields.items()))
        eventually(lambda: self.sql.count("outbox_deliveries WHERE job = 'saga.trip' AND queue = 'default'"), 0.1)

    def test_the_events_of_a_subscriber_that_is_gone_are_given_up(self) -> None:
        self.worker(INVOICE)
        self.register({"views": {"on": "b.*"}})
        self.write_old("b.viewed", "b.left")
        text = self.finding("unserved_route")
        self.assertIn("absent", text)
        self.follow(text, "route forget")
        self.assertIn("@unrouted", self.finding("unserved_route"))
        done = json.loads(self.cli("events", "discard", "--type=b.left", "--yes", "--format=json"))
        self.assertEqual([done["matched"], done["discarded"]], [1, 1])
        self.follow(self.finding("unserved_route"), "route forget")
        self.await_pass()
        self.cli("verify")


class Findings(Advised):
    def test_the_only_worker_is_down(self) -> None:
        self.stop(self.worker(INVOICE))
        self.write_old("a.b")
        self.assertIn("Start your application's worker", self.finding("no_relay"))
        for words in (["doctor"], ["events", "show", "1"]):
            self.assertIn("Start your application's worker", self.cli(*words))
        self.assertNotIn("no_route", self.cli("config", "check"))
        self.worker(INVOICE)
        self.await_booked("invoice", 0)
        self.await_pass()

    def test_a_subscriber_is_absent(self) -> None:
        self.worker(INVOICE)
        self.register({"stock": ALL})
        self.write_old("a.b")
        self.assertIn("Start a worker that has this subscriber", self.finding("unserved_route"))
        self.worker({"stock": ALL})
        self.await_booked("stock", 0)
        self.await_pass()

    def test_a_dead_letter_is_retried(self) -> None:
        (self.folder / "invoice.refuses.0").touch()
        self.worker(INVOICE)
        self.write(0)
        text = self.finding("failed")
        (self.folder / "invoice.refuses.0").unlink()
        self.assertIn("The subscriber invoice has 1 dead letter.", text)
        self.assertIn("refused", self.follow(text, "job list"))
        self.follow(text, "job retry")
        self.await_booked("invoice", 0)
        self.await_pass()

    def test_a_dead_letter_that_halts_its_aggregate_is_discarded(self) -> None:
        (self.folder / "invoice.refuses.0").touch()
        self.worker({"invoice": ALL | HALT})
        self.write(0, 3)
        self.finding("failed")
        self.age_jobs(1)
        self.follow(self.finding("failed"), "dead discard")
        self.await_booked("invoice", 3)
        self.await_pass()

    def test_a_subscriber_is_paused(self) -> None:
        self.worker(INVOICE)
        self.cli("route", "pause", "invoice")
        self.follow(self.finding("paused_routes"), "route resume invoice")
        self.write(0)
        self.await_booked("invoice", 0)
        self.await_pass()

    def test_a_queue_is_paused(self) -> None:
        self.worker(INVOICE)
        self.cli("queue", "pause", "default")
        self.write(0)
        self.age_jobs(1)
        self.follow(self.finding("due_age"), "queue resume")
        self.await_booked("invoice", 0)
        self.await_pass()

    def test_a_queue_has_no_worker(self) -> None:
        self.worker(INVOICE | {"mail": ALL | {"queue": "mail"}}, 'queues = ["default"]')
        self.cli("job", "enqueue", "mail", "--queue=mail", "--payload=7")
        self.age_jobs(1)
        self.assertIn("Queue mail has 1 job due, and no worker serves it. Start a worker", self.finding("no_worker"))
        self.worker({"mail": ALL | {"queue": "mail"}})
        self.await_booked("mail", 7)
        self.await_pass()

    def test_a_withdrawn_version_has_registered_a_type(self) -> None:
        self.worker(INVOICE)
        self.register({"invoice": ALL | {"on": ["a.*", "b.new"]}})
        self.sql.run("INSERT INTO outbox_events (aggregate_type, aggregate_id, type) VALUES ('k', '0', 'b.new')")
        self.write(0)
        self.await_refusals()
        text = self.finding("unknown_jobs_blocked")
        self.assertNotIn("cancel", text)
        self.follow(text, "route forget subscriber.invoice --type b.new")
        self.follow(self.finding("failed"), "dead discard")
        self.await_booked("invoice", 0)
        self.await_pass()

    def test_a_withdrawn_version_has_registered_a_pattern(self) -> None:
        self.worker(INVOICE)
        self.register({"invoice": ALL | {"on": ["a.*", "b.*"]}})
        self.sql.run("INSERT INTO outbox_events (aggregate_type, aggregate_id, type) VALUES ('k', '0', 'b.new')")
        self.write(0)
        self.await_refusals()
        self.follow(self.finding("unknown_jobs_blocked"), "route forget subscriber.invoice --type 'b.*'")
        self.follow(self.finding("failed"), "dead discard")
        self.await_booked("invoice", 0)

    def test_the_only_worker_lacks_a_subscriber(self) -> None:
        self.register({"mail": ALL})
        self.worker(INVOICE)
        self.cli("queue", "pause", "default")
        mailer = self.worker({"mail": ALL})
        self.write(0)
        eventually(lambda: self.sql.count("outbox_deliveries") == 2, 0.1)
        self.stop(mailer)
        self.cli("queue", "resume", "default")
        self.await_refusals()
        text = self.finding("unknown_jobs_blocked")
        self.assertNotIn("cancel", text)
        self.assertIn("mail", self.follow(text, "route show"))
        self.worker({"mail": ALL})
        self.await_booked("mail", 0)
        self.await_pass()

    def test_a_busy_subscriber_is_late_only_after_the_limit_and_needs_no_other_worker(self) -> None:
        self.cli("queue", "pause", "default")
        self.worker({"mail": ALL})
        self.write(0)
        eventually(lambda: self.sql.count("outbox_deliveries"), 0.1)
        soon = datetime.timedelta(seconds=45)
        self.sql.run("UPDATE outbox_deliveries SET failure_code = 'no_handler', snoozes = 5,"
                     f" available_at = {self.time_in(soon)}")
        self.assertNotIn("Start a worker", self.cli("check"))
        self.sql.run(f"UPDATE outbox_deliveries SET snoozes = 61, available_at = {self.time_in(soon)}")
        self.assertIn("The workers that have this subscriber are busy", self.finding("unknown_jobs_age"))

    def test_an_enqueued_job_has_no_handler_and_another_fails(self) -> None:
        (self.folder / "invoice.refuses.1").touch()
        self.worker(INVOICE)
        for _ in range(3):
            self.cli("job", "enqueue", "invoise", "--serial-key=one")
        self.await_refusals()
        self.follow(self.finding("unknown_jobs_blocked"), "job cancel")
        self.await_pass()
        self.cli("job", "enqueue", "invoice", "--payload=1")
        self.follow(self.finding("failed"), "dead discard")
        self.await_pass()

    def test_a_saga_has_no_code(self) -> None:
        self.worker(INVOICE)
        self.cli("job", "enqueue", "saga.trip")
        self.await_refusals()
        text = self.finding("unknown_jobs_blocked")
        self.assertIn("`postrider saga abandon`", text)
        self.assertNotIn("job cancel", text)

    def test_a_forgotten_type_is_still_declared(self) -> None:
        self.worker({"invoice": ALL | {"on": ["a.*", "b.new"]}})
        self.assertIn("stores it again", self.cli("route", "forget", "invoice", "--type=b.new"))


class MovedTypes(Advised):
    def test_a_type_has_gone_to_another_subscriber(self) -> None:
        old = self.worker(INVOICE)
        self.write(0, 1)
        self.await_booked("invoice", 0, 1)
        self.stop(old)
        self.cli("queue", "pause", "default")
        old = self.worker(INVOICE)
        self.write(2)
        self.sql.run(f"INSERT INTO outbox_events (type, payload, created_at) VALUES ('a.c', '4', {self.long_ago()})")
        self.write(3)
        eventually(lambda: self.sql.count("outbox_deliveries") == 5, 0.1)
        self.stop(old)
        self.worker({"invoice": ALL | {"on": "b.*"}, "mail": ALL})
        self.cli("queue", "resume", "default")
        eventually(lambda: self.skip_waits() or self.sql.count("outbox_deliveries WHERE status = 'failed'") == 3, 0.2)
        text = self.finding("failed")
        self.assertIn("meant for 2 events. Any other event in it is handled again", text)
        self.follow(text, "replay --route mail --type a.b")
        self.await_booked("mail", 2, 3)
        self.follow(text, "replay --route mail --type a.c")
        self.await_booked("mail", 4)
        self.assertCountEqual(self.booked("mail"), [2, 3, 4])
        self.follow(text, "dead discard")
        self.await_pass()

    def test_a_halting_subscriber_has_many_jobs_of_a_dropped_type(self) -> None:
        halting = {"invoice": ALL | {"on_failed": "halt"}}
        self.worker(halting)
        self.register({"invoice": halting["invoice"] | {"on": ["a.*", "b.new"]}})
        for _ in range(3):
            self.sql.run("INSERT INTO outbox_events (aggregate_type, aggregate_id, type) VALUES ('k', '0', 'b.new')")
        self.write(0)
        eventually(lambda: self.sql.count("outbox_deliveries") == 4, 0.1)
        self.assertNotIn("stores it again", self.cli("route", "forget", "invoice", "--type=b.new"))
        eventually(lambda: self.skip_waits() or self.sql.count("outbox_deliveries WHERE status = 'failed'"), 0.2)
        text = self.finding("failed")
        self.follow(text, "job cancel --job invoice --type b.new")
        self.follow(text, "dead discard")
        self.await_booked("invoice", 0)
        self.await_pass()


class OnSqlite(HeldEvents, MovedTypes, Findings, administered.OnSqlite):
    pass


class OnPostgres(HeldEvents, MovedTypes, administered.OnPostgres):
    pass


class OnPostgresFindings(Findings, administered.OnPostgres):
    pass


class OnMysql(HeldEvents, MovedTypes, administered.OnMysql):
    pass


class OnMariadb(HeldEvents, MovedTypes, administered.OnMariadb):
    pass
