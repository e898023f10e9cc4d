"""Relays of 0.6.0 are replaced one by one while events are written, retried and held up by a dead letter.

The old relay is today's program on schema 36. POSTRIDER_TEST_RELEASED may name a released one to use instead.
"""

import collections
import itertools
import os
import threading

import servers
from harness import BUILD, Deployment, Receiver, eventually

AGGREGATES = 12
POISON = "0/3"


class FlakyReceiver(Receiver):
    """Refuses the first attempt of every seventh event, and rejects one event until it is mended."""

    class Handler(Receiver.Handler):
        def do_POST(self):
            body = self.rfile.read(int(self.headers["Content-Length"])).decode()
            server = self.server
            server.attempts[body] += 1
            if body == POISON and not server.mended:
                self.answer(400)
            elif server.attempts[body] == 1 and sum(map(int, body.split("/"))) % 7 == 0:
                self.answer(500)
            else:
                server.accepted.append(body)
                self.answer(200)

    def __init__(self):
        super().__init__()
        self.attempts, self.mended = collections.Counter(), False


class RelayUpgrade:
    def write_until(self, stop, written):
        for number in itertools.count():
            aggregate, version = number % AGGREGATES, number // AGGREGATES
            self.emit(aggregate_type="order", aggregate_id=str(aggregate), payload=f"{aggregate}/{version}")
            written[aggregate].append(version)
            if stop.wait(0.01):
                return

    def await_progress(self):
        goal = len(self.receiver.accepted) + 100
        eventually(lambda: len(self.receiver.accepted) >= goal)

    def test_a_rolling_upgrade_loses_and_reorders_nothing(self):
        self.receiver = self.enterContext(FlakyReceiver())
        self.configure()
        file = self.folder / "postrider.toml"
        file.write_text(file.read_text().replace("[routes.http]", 'retry_delays = ["50ms", "50ms"]\n[routes.http]')
                        .replace('lease_time = "2m"', 'lease_time = "10s"').replace('"1m"', '"5s"'))
        self.cli("migrate", "--down-to", "36")
        stop, written = threading.Event(), collections.defaultdict(list)
        writer = threading.Thread(target=self.write_until, args=[stop, written])
        writer.start()
        self.addCleanup(writer.join)
        self.addCleanup(stop.set)

        released = os.environ.get("POSTRIDER_TEST_RELEASED", BUILD / "bin/postrider")
        old = self.start("relay", "--loop", program=released)
        self.await_progress()
        self.cli("migrate")
        self.await_progress()
        self.start("relay", "--loop")
        self.await_progress()
        self.assertEqual(old.stop(), 0)
        self.await_progress()
        self.receiver.mended = True
        self.cli("dead", "retry", "--all", "--yes")
        self.await_progress()
        self.assertTrue(writer.is_alive())
        stop.set()
        writer.join()

        eventually(lambda: len(set(self.receiver.accepted)) == sum(map(len, written.values())))
        arrived = collections.defaultdict(list)
        for body in dict.fromkeys(self.receiver.accepted):
            aggregate, version = map(int, body.split("/"))
            arrived[aggregate].append(version)
        self.assertEqual(arrived, written)


class OnSqlite(RelayUpgrade, Deployment):
    pass


class OnPostgres(RelayUpgrade, servers.Postgres):
    pass


class OnMariadb(RelayUpgrade, servers.Mariadb):
    pass


class OnMysql(RelayUpgrade, servers.Mysql):
    pass
