"""What commands show of subscribers and of blocked keys, and the pause of one subscriber."""

import json
import os
import pty
import re
import subprocess
import termios
from typing import Any

import administered
from own_servers import PATIENCE, PROGRAM, eventually
from subscribers_test import ALL, HALT, Subscribed

BILL = "shop.billing:WriteTheInvoiceAndSendItToTheCustomer"


class Commands(Subscribed):
    def answer(self, *words: str, code: int = 0) -> Any:
        return json.JSONDecoder().raw_decode(self.cli(*words, "--format=json", code=code))[0]

    def write_order(self, order: int, *numbers: int) -> None:
        rows = ", ".join(f"('order', '{order}', 'a.b', '{number}')" for number in numbers)
        self.sql.run(f"INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) VALUES {rows}")

    def make_old(self, condition: str) -> None:
        self.sql.run(f"UPDATE outbox_deliveries SET available_at = '2020-01-01 00:00:00' WHERE {condition}"
                     .replace("01 00:00:00", "01T00:00:00.000000Z" if "sqlite" in self.database.url() else "01"))

    def test_blocked_jobs_are_told_apart_and_the_advice_releases_them(self) -> None:
        (self.folder / "invoice.refuses.1").touch()
        self.worker({"invoice": ALL | HALT | {"name": BILL}, "mail": ALL})
        self.write_order(7, 1, 2, 3)
        self.write_order(8, 4)
        self.await_booked("invoice", 4)
        self.await_booked("mail", 3, 4)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status IN ('completed', 'failed')") == 6)
        self.make_old("status = 'pending'")

        status = self.answer("status")
        [blocked] = status["blocked_keys"]
        [job] = blocked["blocking_jobs"]
        self.assertEqual([blocked[key] for key in ("subscriber", "cause", "keys", "waiting")],
                         [BILL, "dead_letter", 1, 2])
        self.assertEqual([(row["due"], row["blocked"], row["oldest_ready_age_ms"]) for row in status["routes"]
                          if row["route"] == blocked["route"]], [(2, 2, None)])
        self.assertEqual({each["name"]: (each["state"], len(each["workers"]), each["ready"], each["blocked"])
                          for each in status["subscribers"]}, {BILL: ("blocked", 1, 0, 2), "mail": ("active", 1, 0, 0)})
        exceeded = [row["check"] for row in self.answer("check", code=1)["checks"] if row["exceeded"]]
        self.assertEqual(exceeded, ["failed", "blocked_age"])
        self.cli("check", "--max-failed=1", "--max-blocked-age=36500d")
        for name in (BILL, blocked["route"]):
            self.assertIn(f"Job {job['id']} holds up 2 jobs of the key order/7", self.cli("route", "show", name))
            self.assertEqual(len(self.answer("dead", "list", "--route", name)), 1)
            self.assertEqual(len(self.answer("deliveries", "--route", name, "--status=pending")["deliveries"]), 2)
        self.assertIn("Did you mean mail?", self.cli("route", "show", "mial", code=65))
        [row] = [line for line in self.cli("route", "list").splitlines() if "mail" in line]
        self.assertRegex(row, r"^mail +active .* subscriber\.mail$")

        (self.folder / "invoice.refuses.1").unlink()
        self.assertEqual(job["commands"][0], f"postrider job retry {job['id']}")
        self.cli("dead", "retry", job["id"], "--yes", "--current-policy")
        self.await_booked("invoice", 3)
        self.assertEqual(self.booked("invoice"), [4, 1, 2, 3])
        self.cli("check")

    def test_retries_block_a_key_only_if_they_take_all_its_places_and_hide_no_other_lag(self) -> None:
        def enqueue(key: str, *flags: str, queue: str = "hooks") -> str:
            return str(self.answer("job", "enqueue", "send", "--queue", queue, "--serial-key", key, *flags)["id"])

        failed = [enqueue("one"), enqueue("two", "--serial-limit=2"), enqueue("alone")]
        enqueue("one")
        self.make_old("1 = 1")
        enqueue("two", "--serial-limit=2")
        elsewhere = enqueue("one", queue="other")
        self.sql.run("UPDATE outbox_deliveries SET attempts = 1, failure_code = 'http_500', available_at = "
                     f"(SELECT max(created_at) FROM outbox_events) WHERE id IN {tuple(failed)}")

        def late() -> list[str]:
            rows = self.answer("check", "--max-due-age=1d", "--max-blocked-age=1d", code=1)["checks"]
            return [row["check"] for row in rows if row["exceeded"] and row["check"].endswith("_age")]

        [blocked] = self.answer("status")["blocked_keys"]
        self.assertEqual((blocked["cause"], blocked["keys"], blocked["subscriber"]), ("retry", 1, None))
        self.assertEqual([(job["id"], job["waiting"]) for job in blocked["blocking_jobs"]], [(failed[0], 1)])
        self.assertEqual(late(), ["blocked_age"])
        self.make_old(f"id = '{elsewhere}'")
        self.assertEqual(late(), ["due_age", "blocked_age"])

    def test_a_subscriber_is_paused_alone_also_for_a_worker_that_starts_later(self) -> None:
        version = {"invoice": ALL | {"name": BILL}, "mail": ALL}
        self.register(version)
        self.assertIn(f'Paused subscriber "{BILL}"', self.cli("route", "pause", BILL))
        self.write_order(7, 1, 2)
        self.worker(version)
        self.await_booked("mail", 2)
        self.write_order(8, 3)
        self.await_booked("mail", 3)
        self.assertEqual(self.booked("invoice"), [])
        shown = self.answer("route", "show", BILL)["subscriber"]
        self.assertEqual((shown["state"], shown["ready"]), ("paused", 3))
        job, *_ = self.answer("job", "list", "--status=pending")["jobs"]
        self.assertIn("route resume", self.cli("job", "show", job["id"]))

        self.cli("route", "resume", BILL)
        self.await_booked("invoice", 1, 2, 3)

    def test_a_worker_without_subscribers_neither_runs_nor_refuses_the_jobs_of_a_paused_one(self) -> None:
        self.cli("queue", "pause", "default")
        full = self.worker({"invoice": ALL, "mail": ALL})
        self.write(*range(6))
        eventually(lambda: self.sql.count("outbox_deliveries") == 12, 0.1)
        self.cli("route", "pause", "mail")
        self.stop(full)
        self.cli("queue", "resume", "default")
        untouched = "outbox_deliveries WHERE job = 'mail' AND status = 'pending' AND attempts + snoozes = 0"
        for number, plain in enumerate([{"invoice": {}}, {"invoice": {}, "mail": {}}], 6):
            self.cli("job", "enqueue", "invoice", f"--payload={number}")
            worker = self.worker(plain)
            self.await_booked("invoice", *range(number + 1))
            eventually(lambda: self.sql.count(untouched) == 6, 0.1)
            if "mail" not in plain:
                self.stop(worker)
        self.assertEqual(self.booked("mail"), [])
        self.cli("route", "resume", "mail")
        self.await_booked("mail", *range(6))
        self.assert_once_and_in_order(self.booked("mail"), 6)

    def test_check_can_allow_a_pause_however_long_it_lasts(self) -> None:
        self.cli("queue", "pause", "default")  # Its jobs then get rows.
        worker = self.worker({"mail": ALL})
        self.write_order(7, 1, 2)
        eventually(lambda: self.sql.count("outbox_deliveries") == 2, 0.1)
        self.stop(worker)
        self.cli("route", "pause", "mail")
        self.cli("queue", "resume", "default")
        self.worker({"mail": ALL})
        self.sql.run("INSERT INTO outbox_events (type, payload, created_at) VALUES ('a.b', '3', '2020-01-01 00:00:00')"
                     .replace("01 00:00:00", "01T00:00:00.000000Z" if "sqlite" in self.database.url() else "01"))
        eventually(lambda: self.sql.count("outbox_owed") == 1, 0.1)
        self.make_old("job = 'mail'")
        self.sql.run("UPDATE outbox_deliveries SET attempts = 1, failure_code = 'exception' WHERE event_seq = 1")
        self.assertIn("Its next attempt has been due since", self.cli("check", code=1))
        self.cli("check", "--allow-paused")


class OnSqlite(Commands, administered.OnSqlite):
    def test_status_fits_a_terminal_of_100_columns_and_a_pipe_gets_every_column(self) -> None:
        (self.folder / "invoice.refuses.1").touch()
        self.worker({"invoice": ALL | HALT | {"name": BILL}, "mail": ALL})
        self.write_order(7, 1, 2)
        eventually(lambda: "blocked_keys" in self.answer("status"), 0.1)
        ours, theirs = pty.openpty()
        termios.tcsetwinsize(theirs, (50, 100))
        with open(ours, "rb", buffering=0) as screen, open(theirs, "wb", buffering=0) as terminal:
            subprocess.run([PROGRAM, "status"], cwd=self.folder, env=os.environ | {"TERM": "xterm"}, stdout=terminal,
                           timeout=PATIENCE, check=True)
            terminal.write(b"END")
            shown = b""
            while not shown.endswith(b"END"):
                shown += screen.read(4096)
        text = re.sub(r"\x1b\[\d*m", "", shown.decode())

        self.assertLessEqual(max(map(len, text.splitlines())), 100, text)
        self.assertRegex(text, r"(?m)^route .* due .*failed")
        self.assertNotIn("interruptions", text)
        self.assertRegex(self.cli("status"), r"(?m)^queue +job +due +delayed .* interruptions +oldest due")


class OnPostgres(Commands, administered.OnPostgres):
    pass


class OnMysql(Commands, administered.OnMysql):
    pass


class OnMariadb(Commands, administered.OnMariadb):
    pass
