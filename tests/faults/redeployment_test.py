"""Three relays go through random deployments, canaries, rollbacks, crashes and single passes, while events are written.

The route `feed` changes its name, its file and its filter, and the job route its name. Both leave for a while. Further
routes come and are retired. POSTRIDER_SOAK_MINUTES and POSTRIDER_SOAK_SEED mean the same as in the chaos run.
"""

import dataclasses
import os
import random
import time

from deployed import Deployed, by_aggregate, job_route, renamed_from, retired, route
from own_servers import PATIENCE, Mysql, Postgres, database_server, eventually

RELAYS = 3
SECRET = -1


@dataclasses.dataclass(frozen=True)
class Version:
    name: int = 0
    file: int = 0
    extra: int = 0
    is_wide: bool = False
    has_routes: bool = True

    def text(self):
        text = retired(*(f"extra{each}" for each in (self.extra - 1, self.extra + 1)))
        text += route("all", "out") + route(f"extra{self.extra}")
        if not self.has_routes:
            return text
        file = f"{'wide' if self.is_wide else 'narrow'}{self.file}"
        text += route(f"feed{self.name}", file, "*" if self.is_wide else "a.*", renamed_from(f"feed{self.name - 1}"))
        return text + job_route(f"fee{self.name}", more=renamed_from(f"fee{self.name - 1}"))

    def changes(self):
        return [
            {"name": self.name + 1},
            {"file": self.file + 1},
            {"is_wide": not self.is_wide},
            {"extra": self.extra + 1},
            {"has_routes": False},
        ]


class Redeployment(Deployed):
    LEASE_TIME = "2s"

    def replace(self, slot, version):
        old, how = self.relays[slot], self.chance.choice(["surge", "surge", "restart", "restart", "crash"])
        self.assertIsNone(old.poll(), old.log())
        if how == "crash":
            old.kill()
        elif how == "restart":
            self.stop(old)
        self.relays[slot] = self.relay(self.fixed + version.text())
        if how == "surge":
            self.stop(old)
        self.emit("secret", SECRET)
        if self.chance.random() < 0.1:
            self.assertIn(self.start("relay", self.config(self.fixed + version.text())).wait(PATIENCE), (0, 75))

    def deploy(self, version):
        """Returns the version that all relays have afterwards."""
        changed = dataclasses.replace(version, **self.chance.choice(version.changes()))
        slots = self.chance.sample(range(RELAYS), self.chance.choice([1, RELAYS, RELAYS]))
        print(changed, slots, flush=True)
        for slot in slots:
            self.replace(slot, changed)
        self.await_a_new_event()
        if len(slots) == RELAYS and changed.has_routes and self.chance.random() < 0.7:
            return changed
        for slot in slots:
            self.replace(slot, version)
        return version

    def feeds(self):
        return {path.stem: self.delivered(path.name) for path in self.folder.glob("[wn]*.jsonl")}

    def test_nothing_is_lost_misdelivered_or_made_twice(self):
        seed = int(os.environ.get("POSTRIDER_SOAK_SEED", random.randrange(10**6)))
        print(f"seed {seed}", flush=True)
        self.chance = random.Random(seed)
        self.fixed = 'unrouted = "discard"\n' + self.chance.choice(["", "share = true\n"])
        version = Version()
        self.drain(version.text())
        self.relays = [self.relay(self.fixed + version.text()) for _ in range(RELAYS)]
        end = time.monotonic() + 15 * float(os.environ.get("POSTRIDER_SOAK_MINUTES", "2"))
        with self.writing():
            while time.monotonic() < end:
                version = self.deploy(version)

        self.assert_all_arrive_in_order(self.written)
        eventually(lambda: set(range(self.written)) <= set().union(*self.feeds().values()), 0.2)
        for file, numbers in self.feeds().items():
            self.assertTrue(file.startswith("wide") or SECRET not in numbers, file)
        eventually(lambda: len(self.jobs()) >= self.written, 0.2)
        self.assertEqual(by_aggregate(self.jobs()), by_aggregate(range(self.written)))
        self.cli("verify")


class OnPostgres(Redeployment):
    DATABASE = Postgres

    def setUp(self):
        super().setUp()
        port = self.enterContext(database_server(self.DATABASE.__name__.lower()))
        self.use(self.enterContext(self.DATABASE(port)))


class OnMysql(OnPostgres):
    DATABASE = Mysql
