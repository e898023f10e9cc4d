"""The jobs of a subscriber wait and run without rows, and operators still see and change them."""

import json
import os
import sys
import unittest.mock
from pathlib import Path

import administered
from deployed import Deployed
from own_servers import PATIENCE, PROGRAM, eventually

HERE = Path(__file__).resolve().parent
OPEN = "outbox_deliveries WHERE status IN ('pending', 'dispatched')"


class Reservations(Deployed):
    def use(self, database):
        super().use(database)
        (self.folder / "postrider.toml").write_text(f'store = "{database.url()}"\n')
        self.enterContext(unittest.mock.patch.dict(os.environ, {
            "POSTRIDER": str(PROGRAM), "POSTRIDER_STORE": database.url(),
            "PYTHONPATH": str(HERE.parents[2] / "clients/python")}))
        settings = self.config('[metrics]\nworker_listen = "off"\n[worker]\nheartbeat = "500ms"\n')
        process = self.start("-B", HERE / "reservations_app.py", settings, program=sys.executable)
        self.addCleanup(lambda: (process.terminate(), process.wait(PATIENCE)))
        eventually(lambda: self.sql.count("outbox_subscribers WHERE may_reserve = 1") == 2, 0.05)

    def add(self, *numbers, aggregate=None):
        rows = ", ".join(f"('k', '{aggregate or number}', 'a.b', '{number}')" for number in numbers)
        self.sql.run(f"INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) VALUES {rows}")

    def notes(self, job):
        path = self.folder / "notes"
        lines = [line.split() for line in path.read_text().split("\n")[:-1]] if path.exists() else []
        return [(what, int(number), id) for name, what, number, id in lines if name == job]

    def ended(self, job):
        return [number for what, number, _ in self.notes(job) if what == "end"]

    def listed(self, *words):
        return json.loads(self.cli("job", "list", "--job=invoice", "--format=json", *words))

    def pause_with_backlog(self, *numbers, aggregate=None):
        self.cli("route", "pause", "invoice")
        beats = set()  # The worker reads the pauses between two heartbeats.
        eventually(lambda: beats.update(self.sql.run("SELECT last_seen_at FROM outbox_workers")[0]) or len(beats) > 2)
        self.add(*numbers, aggregate=aggregate)
        eventually(lambda: set(numbers) <= set(self.ended("stock")), 0.05)

    def test_waiting_jobs_are_listed_counted_and_cancelled_under_the_ids_that_they_get(self):
        self.pause_with_backlog(*range(1, 131))
        self.assertEqual(self.sql.count("outbox_deliveries WHERE job = 'invoice'"), 0)
        first = self.listed("--status=pending")
        second = self.listed("--status=pending", f"--after={first['next']}")
        ids = [job["id"] for job in reversed(first["jobs"] + second["jobs"])]
        self.assertEqual((len(first["jobs"]), len(set(ids))), (100, 130))
        self.assertEqual([job["id"] for job in self.listed("--key=k/7")["jobs"]], [ids[6]])
        self.assertEqual(self.listed("--status=completed")["jobs"], [])
        shown = json.loads(self.cli("job", "show", ids[0], "--format=json"))
        self.assertEqual((shown["status"], shown["job"], shown["queue"]), ("pending", "invoice", "default"))
        self.assertEqual(self.counts("due"), {"subscriber.invoice": 130})
        self.assertRegex(self.cli("queue", "list"), r"default\s.*\b130\b")

        self.assertIn("was cancelled", self.cli("job", "cancel", ids[0]))
        self.assertIn("Cancelled 2 jobs", self.cli("job", "cancel", ids[1], ids[70]))
        self.assertIn("Cancelled 1 job", self.cli("job", "cancel", "--job=invoice", "--key=k/130", "--yes"))
        self.cli("route", "resume", "invoice")
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status = 'completed'") == 256, 0.1)
        wanted = [("end", n, ids[n - 1]) for n in range(3, 130) if n != 71]
        self.assertEqual(sorted(each for each in self.notes("invoice") if each[0] == "end"), wanted)
        self.assertEqual((self.sql.count("outbox_owed"), self.sql.count("outbox_reservations")), (0, 0))
        self.cli("verify")

    def test_a_rescheduled_job_passes_no_earlier_one_of_its_key(self):
        self.pause_with_backlog(1, 2, 3, aggregate="one")
        self.cli("job", "reschedule", self.listed()["jobs"][1]["id"], "--delay=1s")
        self.assertEqual(self.sql.count(f"{OPEN} AND job = 'invoice'"), 2)
        self.sql.run("DELETE FROM outbox_subscribers")  # The worker lists its subscribers again.
        self.cli("route", "resume", "invoice")
        eventually(lambda: len(self.ended("invoice")) == 3, 0.05)
        self.assertEqual(self.ended("invoice"), [1, 2, 3])

    def test_a_job_gets_its_row_for_a_result_a_failure_or_a_long_run(self):
        for name in ("answers.1", "refuses.2", "hangs.4"):
            (self.folder / f"invoice.{name}").touch()
        self.add(1, 4)
        self.add(2, 3, aggregate="hält \"😀")
        states = "SELECT status FROM outbox_deliveries WHERE job = 'invoice' ORDER BY event_seq"
        wanted = ["completed", "dispatched", "failed", "pending"]
        eventually(lambda: [status for (status,) in self.sql.run(states)] == wanted, 0.1)
        ids = {number: id for _, number, id in self.notes("invoice")}
        self.assertEqual(self.cli("job", "result", ids[1]), "42\n")
        self.cli("job", "cancel", ids[4])
        (self.folder / "invoice.refuses.2").unlink()
        self.cli("job", "retry", ids[2])
        eventually(lambda: not self.sql.count(OPEN), 0.1)
        self.assertEqual([n for n in self.ended("invoice") if n != 4], [1, 2, 3])

    def test_a_long_line_of_one_key_hides_neither_other_keys_nor_enqueued_jobs(self):
        (self.folder / "invoice.hangs.0").touch()
        self.cli("route", "pause", "stock")
        self.add(*range(1100), aggregate="busy")
        self.add(5000)
        self.cli("job", "enqueue", "plain", "--payload=7", "--priority=5")
        eventually(lambda: self.ended("invoice") == [5000] and self.ended("plain") == [7], 0.05)
        self.cli("job", "cancel", "--job=invoice", "--yes")


class OnSqlite(Reservations, administered.OnSqlite):
    pass


class OnPostgres(Reservations, administered.OnPostgres):
    pass


class OnMysql(Reservations, administered.OnMysql):
    pass


class OnMariadb(Reservations, administered.OnMariadb):
    pass
