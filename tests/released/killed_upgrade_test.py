"""Writers, relays and workers of 0.3.0 run beside today's through the migration, and each is killed again and again.

The old writer has the client of that release. The old daemons are today's program, unless POSTRIDER_TEST_RELEASED
names one of that release.
"""

import collections
import json
import os
import subprocess
import sys

import servers
from harness import BUILD, JOB_ROUTE, SOURCE, eventually

# The ledger is written after the event, so only Postrider's lock makes its order that of the events.
WRITER = """
import random, sys, time, uuid
sys.path.insert(0, sys.argv[1])
import postrider, psycopg2
tx = psycopg2.connect(sys.argv[2])
while True:
    order, mark = str(random.randrange(4)), uuid.uuid4().hex
    postrider.emit(tx, "order.placed", {"mark": mark}, aggregate=("order", order))
    postrider.enqueue(tx, "ship", {"mark": mark}, queue="parcels", max_deaths=100, retry_delays=[0.05] * 50)
    postrider.enqueue(tx, "rest", {}, queue="unserved")
    tx.cursor().execute("INSERT INTO ledger (aggregate, mark) VALUES (%s, %s)", [order, mark])
    tx.rollback() if random.random() < 0.1 else tx.commit()
    time.sleep(0.03)
"""
HANDLER = "mark=$(grep -oE '[0-9a-f]{32}') && echo $mark >> shipped"


class KilledUpgrade(servers.Postgres):
    def shipped(self):
        return set((self.folder / "shipped").read_text().split())

    def arrived(self):
        return [json.loads(body)["mark"] for body in dict.fromkeys(self.receiver.accepted[:]) if body]

    def await_progress(self):
        events, jobs = len(self.arrived()) + 10, len(self.shipped()) + 10
        eventually(lambda: len(self.arrived()) > events and len(self.shipped()) > jobs)

    def test_nothing_is_lost_invented_or_reordered(self):
        self.configure(JOB_ROUTE)
        self.environment["POSTRIDER_RELAY_SOURCE"] = "notify"  # `auto` does not listen on this server.
        self.cli("migrate", "--down-to=23")
        self.sql("CREATE TABLE ledger (place serial, aggregate text, mark text)")
        (self.folder / "shipped").touch()
        archive = subprocess.check_output(["git", "archive", "862e8713", "clients/python"], cwd=SOURCE)
        subprocess.run(["tar", "-x"], input=archive, cwd=self.folder, check=True)
        today = BUILD / "bin/postrider"
        released = os.environ.get("POSTRIDER_TEST_RELEASED", today)
        self.run_program(released, "source", "create", "notify")

        def starters(program, tree):
            return [lambda: self.spawn(sys.executable, "-Bc", WRITER, tree / "clients/python",
                                       self.environment["POSTRIDER_STORE"], stderr=None),
                    lambda: self.start("relay", "--loop", program=program).process,
                    lambda: self.start("worker", "--queue=parcels", "--exec", "sh", "-c", HANDLER,
                                       program=program).process]

        running = {start: start() for start in starters(released, self.folder) + starters(today, SOURCE)}
        for migrates in False, True:
            if migrates:
                self.cli("migrate")
            for start, process in running.items():
                self.await_progress()
                self.assertIsNone(process.poll())
                process.kill()
                process.wait()
                running[start] = start()
        for writer in list(running.values())[::3]:
            writer.kill()
            writer.wait()

        def committed():
            return dict(self.sql("SELECT mark, aggregate FROM ledger ORDER BY place"))

        def by_aggregate(marks):
            found = collections.defaultdict(list)
            for mark in marks:
                found[ledger[mark]].append(mark)
            return found

        eventually(lambda: set(self.arrived()) == self.shipped() == set(committed()))
        ledger = committed()
        self.assertEqual(by_aggregate(self.arrived()), by_aggregate(ledger))
