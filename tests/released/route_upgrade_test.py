"""Relays and workers with subscribers go from 0.6.0 to this version and back, one by one, while events are written.

POSTRIDER_TEST_RELEASED names the program of 0.6.0.
"""

import json
import os
import sys

import administered
from deployed import Deployed, job_route, route
from own_servers import eventually

ALL = route("all", "out")
BILLING = route("billing") + job_route("fee")
RELEASED = os.environ.get("POSTRIDER_TEST_RELEASED", "")
INVOICE = {"job": "invoice", "on": ["a.b"], "queue": "default", "ordered": True}
BILL = INVOICE | {"job": "bill", "on": ["a.b", "a.c"], "queue": "money", "renamed_from": "invoice"}

# It has the subscriber of its argument, and notes each job that it runs.
HANDLER = r"""
import json, os, sys
log = os.open("runs", os.O_WRONLY | os.O_APPEND | os.O_CREAT)
def send(**frame):
    os.write(1, b"\x1e" + json.dumps(frame).encode() + b"\n")
send(type="hello", protocol=1, concurrency=1, subscribers=[json.loads(sys.argv[1])])
for frame in map(json.loads, sys.stdin):
    if frame["type"] == "run":
        os.write(log, frame["event"]["payload"].encode() + b"\n")
        send(type="result", id=frame["id"], outcome="done")
"""


class RouteUpgrade(Deployed):
    def released(self, text):
        process = self.start("relay", "--loop", self.config(text), program=RELEASED)
        eventually(lambda: "relay_started" in process.log())
        return process

    def upgrade_and_go_back(self, *texts):
        self.cli("migrate", "--down-to=36")
        relays = [self.released(text) for text in texts]
        for name in "all", "fee":
            eventually(lambda name=name: f'"{name}"' in str(self.sql.run("SELECT routes FROM outbox_stored_routes")))
        with self.writing():
            self.await_a_new_event()
            self.cli("migrate")
            for start in self.relay, self.released:
                for slot, text in enumerate(texts):
                    old, relays[slot] = relays[slot], start(text)
                    self.await_a_new_event()
                    self.stop(old)
                    self.await_a_new_event()
        self.assert_all_arrive_in_order(self.written)
        eventually(lambda: len(self.jobs()) >= self.written <= len(set(self.sent("billing"))), 0.1)
        self.assert_once_and_in_order(self.jobs(), self.written)

    def test_replicas_lose_and_repeat_nothing(self):
        self.upgrade_and_go_back(ALL + BILLING, ALL + BILLING)
        for file in "out", "billing":
            self.assert_once_and_in_order(self.sent(file), self.written)

    def test_services_with_different_routes_lose_nothing(self):
        self.upgrade_and_go_back(ALL, BILLING)

    def test_the_same_if_the_job_route_goes_first(self):
        self.upgrade_and_go_back(BILLING, ALL)

    def worker(self, program, subscriber):
        """Returns once the worker has recorded its subscriber."""
        def processes():
            return {name for (name,) in self.sql.run("SELECT process FROM outbox_route_holders")}
        others = processes()
        process = self.start("worker", self.config(""), f"--queue={subscriber['queue']}", "--stdio", sys.executable,
                             "-c", HANDLER, json.dumps(subscriber), program=program)
        eventually(lambda: processes() - others)
        return process

    def runs(self):
        return [int(line) for line in (self.folder / "runs").read_text().split("\n")[:-1]]

    def await_a_new_run(self):
        number = self.written + 1
        eventually(lambda: number in self.runs(), 0.1)

    def upgrade_workers_and_go_back(self, next_version, relay=None):
        """Two workers, and perhaps a relay, are replaced one by one. The rollback also takes the migrations back."""
        self.cli("migrate", "--down-to=36")
        (self.folder / "runs").touch()
        relays = [self.released(relay)] if relay else []
        workers = [self.worker(RELEASED, INVOICE) for _ in range(2)]
        eventually(lambda: "subscriber.invoice" in str(self.sql.run("SELECT routes FROM outbox_stored_routes")))
        with self.writing():
            self.await_a_new_run()
            self.cli("migrate")
            for program, subscriber in (administered.PROGRAM, next_version), (RELEASED, INVOICE):
                for slot, old in enumerate(workers):
                    workers[slot] = self.worker(program, subscriber)
                    self.await_a_new_run()
                    self.stop(old)
                    self.await_a_new_run()
                for slot, old in enumerate(relays):
                    relays[slot] = self.released(relay) if program == RELEASED else self.relay(relay)
                    self.stop(old)
                    self.await_a_new_run()
            self.cli("migrate", "--down-to=36")
            self.await_a_new_run()
        eventually(lambda: len(set(self.runs())) == self.written, 0.1)
        self.assert_once_and_in_order(self.runs(), self.written)
        self.assertEqual(len(self.jobs()), self.written)

    def test_workers_alone_run_each_job_of_a_subscriber_once(self):
        self.upgrade_workers_and_go_back(INVOICE)

    def test_the_same_beside_a_relay_if_the_release_also_renames_and_moves_the_subscriber(self):
        self.upgrade_workers_and_go_back(BILL, ALL)
        self.assert_all_arrive_in_order(self.written)


class OnSqlite(RouteUpgrade, administered.OnSqlite):
    pass


class OnPostgres(RouteUpgrade, administered.OnPostgres):
    pass
