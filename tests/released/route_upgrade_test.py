"""Relays go from 0.6.0 to this version and back, one by one, while events are written.

POSTRIDER_TEST_RELEASED names the program of 0.6.0.
"""

import os

import administered
from deployed import Deployed, job_route, route
from own_servers import eventually

ALL = route("all", "out")
BILLING = route("billing") + job_route("fee")


class RouteUpgrade(Deployed):
    def released(self, text):
        process = self.start("relay", "--loop", self.config(text), program=os.environ["POSTRIDER_TEST_RELEASED"])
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


class OnSqlite(RouteUpgrade, administered.OnSqlite):
    pass


class OnPostgres(RouteUpgrade, administered.OnPostgres):
    pass
