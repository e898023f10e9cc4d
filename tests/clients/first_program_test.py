"""The README's first program as the only process of an application."""

import contextlib
import os
import pathlib
import random
import signal
import sqlite3
import subprocess
import sys
import threading
import time

import postrider
from examples_test import EmptyFolder, first_program_of
from harness import PATIENCE, eventually, keep_log

HANDLER = 'def welcome(job: postrider.Attempt) -> None:\n    print("Welcome,", job.payload["name"])\n'
HANDLER_WITH_INBOX = '''@postrider.inbox(lambda: sqlite3.connect("app.db", timeout=60))
def welcome(job, db):
    db.execute("INSERT INTO welcomed VALUES (?)", [job.id])
'''


class FirstProgram(EmptyFolder):
    KILLS = 8

    def write_program(self):
        program = first_program_of("python")
        self.assertIn(HANDLER, program)
        self.assertIn(", idle_timeout=1", program)
        (self.folder / "app.py").write_text(
            program.replace(HANDLER, HANDLER_WITH_INBOX).replace(", idle_timeout=1", ""))

    def connect(self):
        return contextlib.closing(sqlite3.connect(self.folder / "app.db", timeout=PATIENCE))

    def count(self, rows):
        with self.connect() as db:
            return db.execute(f"SELECT count(*) FROM {rows}").fetchone()[0]

    def print_jobs(self):
        with self.connect() as db:
            print("status, code, crashes, jobs:", *db.execute(
                "SELECT status, failure_code, deaths, count(*) FROM outbox_deliveries GROUP BY 1, 2, 3"), sep="\n")

    def write_jobs(self, stop):
        with self.connect() as db:
            while not stop.wait(0.05):
                # Recovered jobs go to the end of the queue, where a long backlog would hide them from the next kills.
                if self.count("outbox_deliveries WHERE status = 'pending' AND interruptions + deaths = 0") > 30:
                    continue
                with db:
                    db.execute("BEGIN IMMEDIATE")
                    for _ in range(3):
                        postrider.enqueue(db, "welcome", {"name": "Grace"})

    def start(self):
        with (self.folder / "log").open("a") as log:
            application = subprocess.Popen([sys.executable, "app.py"], cwd=self.folder, stderr=log,
                                           env=self.environment, stdin=subprocess.DEVNULL)
        self.addCleanup(application.wait)
        self.addCleanup(application.kill)
        return application

    def kill(self, application):
        """Ends the application and its child at the same moment, as the end of a container does."""
        self.assertIsNone(application.poll(), (self.folder / "log").read_text()[-2000:])
        application.send_signal(signal.SIGSTOP)
        for children in pathlib.Path(f"/proc/{application.pid}/task").glob("*/children"):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                for child in children.read_text().split():
                    os.kill(int(child), signal.SIGKILL)
        application.kill()
        application.wait()

    def test_killed_at_random_it_has_every_effect_once_and_needs_no_operator(self):
        self.write_program()
        postrider.migrate(f"sqlite:{self.folder}/app.db")
        with self.connect() as db:
            db.execute("CREATE TABLE welcomed (event_id TEXT)")
        self.addCleanup(lambda: keep_log(self, (self.folder / "log").read_text()))
        self.addCleanup(self.print_jobs)
        stop = threading.Event()
        writer = threading.Thread(target=self.write_jobs, args=[stop])
        writer.start()
        self.addCleanup(writer.join)
        self.addCleanup(stop.set)

        kills = kills_during_jobs = 0
        while kills < self.KILLS or not kills_during_jobs:
            welcomed = self.count("welcomed")
            application = self.start()
            if kills % 5:  # The other kills come while it starts.
                eventually(lambda before=welcomed: self.count("welcomed") > before, interval=0.005)
            time.sleep(random.uniform(0, random.choice([0.02, 0.3])))
            self.kill(application)
            kills += 1
            kills_during_jobs += self.count("outbox_deliveries WHERE status = 'dispatched'") > 0
        stop.set()
        writer.join()

        users = self.count("users")
        application = self.start()
        eventually(lambda: self.count("users") > users)
        eventually(lambda: not self.count("outbox_deliveries WHERE status IN ('pending', 'dispatched')"))
        application.terminate()
        self.assertEqual(application.wait(PATIENCE), 0)

        jobs = self.count("outbox_deliveries")
        print(f"{jobs} jobs, {kills_during_jobs} of {kills} kills left jobs dispatched")
        self.assertEqual(self.count("outbox_deliveries WHERE status = 'completed'"), jobs)
        self.assertEqual(self.count("welcomed"), jobs)
        self.assertEqual(self.count("(SELECT DISTINCT event_id FROM welcomed)"), jobs)


class FiftyKills(FirstProgram):
    KILLS = 50
