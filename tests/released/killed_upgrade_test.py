"""The processes of 0.6.0 are replaced by today's under busy writers, and each is killed or frozen on the way.

POSTRIDER_TEST_RELEASED names the program of that release, which build-release makes. Without it, today's program
stands in, which is enough only for the tests of `Rolling`. One writer always has the client of the release.
"""

import collections
import json
import os
import pathlib
import signal
import subprocess
import sys

import servers
from harness import BUILD, JOB_ROUTE, SOURCE, Receiver, eventually

TODAY = BUILD / "bin/postrider"
RELEASED = pathlib.Path(os.environ.get("POSTRIDER_TEST_RELEASED", TODAY))
RELEASED_VERSION = 600
CONNECT = """
import random, sys, time, uuid
client, driver, user, port, database = sys.argv[1:]
sys.path.insert(0, client)
import postrider
tx = __import__(driver).connect(host="127.0.0.1", user=user, port=int(port), database=database)
"""
# The ledger is written after the event, so only Postrider's lock makes its order that of the events.
WRITER = CONNECT + """
while True:
    order, mark = str(random.randrange(4)), uuid.uuid4().hex
    if driver == "pymysql":
        tx.begin()
    postrider.emit(tx, "order.placed", {"mark": mark}, aggregate=("order", order))
    postrider.enqueue(tx, "ship", {"mark": mark}, queue="parcels", max_deaths=100, retry_delays=[0.05] * 50)
    postrider.enqueue(tx, "rest", {}, queue="unserved")
    tx.cursor().execute("INSERT INTO ledger (aggregate, mark) VALUES (%s, %s)", [order, mark])
    tx.rollback() if random.random() < 0.1 else tx.commit()
    time.sleep(0.1)
"""
MIGRATOR = CONNECT + """
from postrider import _schema
_schema.apply(tx, "postgres" if driver == "psycopg2" else "mysql", "", "")
"""
RELAY = ("relay", "--loop")
WORKER = ("worker", "--queue=parcels", "--exec", "sh", "-c", "mark=$(grep -oE '[0-9a-f]{32}') && echo $mark >> shipped")


class Ledger:
    """The route `orders` is always up. The route `late` is down until the end, so its backlog crosses the upgrade."""

    def setUp(self):
        super().setUp()
        self.late = self.enterContext(Receiver())
        self.late.status = Receiver.DOWN
        self.configure(f"""{JOB_ROUTE}
            [[routes]]
            name = "late"
            events = ["order.*"]
            to = "{self.late.url}/hook"
            [routes.http]
            secrets = ["${{HOOK_SECRET}}"]
            plain_http = true
            allow = ["127.0.0.1"]
            statuses = ["503=unavailable"]""")
        self.environment |= {"POSTRIDER_RELAY_LEASE_TIME": "9s", "POSTRIDER_RELAY_LEASE_RENEWAL": "500ms",
                             "POSTRIDER_RELAY_STORE_TIMEOUT": "5s", "POSTRIDER_WORKER_HEARTBEAT": "500ms",
                             "POSTRIDER_WORKER_DEAD_AFTER": "6s"}
        self.cli("migrate", "--down-to=0")
        self.run_program(RELEASED, "migrate")
        self.cli("migrate", "--down-to=36")
        if self.DRIVER == "psycopg2":
            self.environment["POSTRIDER_RELAY_SOURCE"] = "notify"  # `auto` does not listen on this server.
            self.run_program(RELEASED, "source", "create", "notify")
        self.sql("CREATE TABLE ledger (place serial, aggregate text, mark text)")
        (self.folder / "shipped").touch()
        archive = subprocess.check_output(["git", "archive", "8dbc377f", "clients/python"], cwd=SOURCE)
        subprocess.run(["tar", "-x"], input=archive, cwd=self.folder, check=True)
        self.writers = {tree: self.start_writer(tree) for tree in (self.folder, SOURCE)}
        self.daemons = [(command, self.start(*command, program=RELEASED)) for command in (RELAY, WORKER) * 2]

    def client(self, script, tree):
        return (sys.executable, "-Bc", script, tree / "clients/python", self.DRIVER, self.OWNER, str(self.port),
                self.name)

    def start_writer(self, tree):
        return self.spawn(*self.client(WRITER, tree), stderr=None)

    def kill(self, process):
        self.assertIsNone(process.poll(), process.args)
        process.kill()
        process.wait()

    def shipped(self):
        return (self.folder / "shipped").read_text().split()

    def arrived(self, receiver):
        return [json.loads(body)["mark"] for body in receiver.accepted[:] if body]

    def await_progress(self):
        events, jobs = len(set(self.arrived(self.receiver))) + 10, len(set(self.shipped())) + 10
        eventually(lambda: len(set(self.arrived(self.receiver))) > events and len(set(self.shipped())) > jobs)

    def replace(self, program, count=4):
        """Kills the first daemons one by one, and starts `program` in their place. The writers are killed too."""
        for place, (command, daemon) in enumerate(self.daemons[:count]):
            self.await_progress()
            self.kill(daemon.process)
            self.daemons[place] = command, self.start(*command, program=program)
        for tree, writer in self.writers.items():
            self.kill(writer)
            self.writers[tree] = self.start_writer(tree)
        self.await_progress()

    def committed(self):
        return dict(self.sql("SELECT mark, aggregate FROM ledger ORDER BY place"))

    def check_ledger(self):
        """Only a crash may repeat anything, so what is written after the last one arrives exactly once."""
        self.await_progress()
        earlier = set(self.committed())
        eventually(lambda: len(self.committed()) > len(earlier) + 10, 0.2)
        for writer in self.writers.values():
            self.kill(writer)
        self.late.status = Receiver.ACCEPT
        eventually(lambda: set(self.arrived(self.receiver)) == set(self.arrived(self.late)) == set(self.shipped())
                   == set(self.committed()), 0.2)
        ledger = self.committed()
        in_order = sorted(ledger, key=ledger.get)
        self.assertEqual(sorted(dict.fromkeys(self.arrived(self.receiver)), key=ledger.get), in_order)
        self.assertEqual(sorted(self.arrived(self.late), key=ledger.get), in_order)
        for marks in self.arrived(self.receiver), self.shipped():
            self.assertEqual({mark for mark, count in collections.Counter(marks).items() if count > 1} - earlier, set())


class Rolling(Ledger):
    def test_migrating_first(self):
        self.await_progress()
        self.cli("migrate")
        self.replace(RELEASED, 2)
        self.replace(TODAY)
        self.replace(TODAY)
        self.check_ledger()

    def test_restarting_first(self):
        self.replace(TODAY)
        self.cli("migrate")
        self.replace(TODAY)
        self.check_ledger()


class WithTheRelease(Rolling):
    def owner_versions(self):
        return {row[0] for row in self.sql("SELECT owner_version FROM outbox_partitions WHERE owner IS NOT NULL")}

    def test_rolling_back(self):
        self.cli("migrate")
        self.replace(TODAY)
        self.assertNotIn(RELEASED_VERSION, self.owner_versions())
        self.replace(RELEASED)
        self.assertEqual(self.owner_versions(), {RELEASED_VERSION})
        self.cli("migrate", "--down-to=36")
        self.check_ledger()

    def test_frozen_processes_do_no_harm_and_take_over_again(self):
        self.environment["POSTRIDER_RETENTION_EVENTS"] = "1s"
        self.replace(RELEASED)
        self.cli("migrate")
        for _, daemon in self.daemons:
            daemon.process.send_signal(signal.SIGSTOP)
        relay = self.start(*RELAY)
        self.start(*WORKER)
        eventually(lambda: RELEASED_VERSION not in self.owner_versions(), 0.2)
        self.await_progress()

        for _, daemon in self.daemons:
            daemon.process.send_signal(signal.SIGCONT)
        self.await_progress()
        self.assertEqual(relay.stop(), 0)
        # PostgreSQL refuses a purge that reaches an event just as it becomes owed.
        self.run_program(RELEASED, "purge", "--events", "--older-than=5s")
        self.run_program(*self.client(MIGRATOR, self.folder))
        self.check_ledger()


class OnPostgres(WithTheRelease, servers.Postgres):
    DRIVER = "psycopg2"


class OnMysql(WithTheRelease, servers.Mysql):
    DRIVER = "pymysql"
