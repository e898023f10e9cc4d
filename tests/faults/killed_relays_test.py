"""Relays that share a MySQL or MariaDB outbox are killed while 32 writers commit and roll back."""

import collections
import concurrent.futures
import contextlib
import json
import os
import random
import re
import subprocess
import threading

from own_servers import PROGRAM, Mariadb, Mysql, ProgramTest, database_server, eventually, running

WRITERS, ORDERS = 32, 40
KILLS = 40 if os.environ.get("POSTRIDER_TEST_FULL") else 4


class KilledRelays(ProgramTest):
    DATABASE: type[Mariadb]
    RELAY, BINARY_LOG = 'sleep = "20ms"', False

    def setUp(self) -> None:
        super().setUp()
        port = self.enterContext(database_server(self.DATABASE.__name__.lower(), self.BINARY_LOG))
        self.database = self.enterContext(self.DATABASE(port))
        self.configure(f"""store = "{self.database.url()}"
                           admin.listen = "off"
                           relay = {{ share = true, {self.RELAY} }}
                           routes = [{{ name = "all", to = "stdout:" }}]""")
        self.cli("migrate")
        self.sql = self.enterContext(self.database.session())
        self.sql.run("CREATE TABLE orders (id INT PRIMARY KEY, version INT NOT NULL DEFAULT 0)")
        self.sql.run("INSERT INTO orders (id) VALUES " + ",".join(f"({n})" for n in range(ORDERS)))
        self.output = self.enterContext((self.folder / "delivered").open("a"))

    def relay(self, name: str) -> subprocess.Popen[bytes]:
        environment = os.environ | {"POSTRIDER_RELAY_NAME": name}
        process: subprocess.Popen[bytes] = self.enterContext(
            running(PROGRAM, "relay", "--loop", cwd=self.folder, env=environment, stdout=self.output))
        return process

    def write_until(self, stop: threading.Event, seed: int) -> None:
        """The order of events rests on the lock that the UPDATE takes."""
        choices = random.Random(seed)
        with self.database.session() as session:
            while not stop.wait(choices.uniform(0, 0.3)):
                order = choices.randrange(ORDERS)
                session.run("BEGIN")
                session.run(f"UPDATE orders SET version = version + 1 WHERE id = {order}")
                [(version,)] = session.run(f"SELECT version FROM orders WHERE id = {order}")
                commits = choices.random() < 0.8
                session.run(f"""INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload)
                                VALUES ('order', '{order}', 'order.changed', '<{order}:{version * commits}>')""")
                stop.wait(choices.uniform(0, 0.05))  # Later numbers commit meanwhile.
                session.run("COMMIT" if commits else "ROLLBACK")

    def shares(self) -> list[int]:
        rows = self.sql.run("SELECT count(*) FROM outbox_partitions WHERE owner IS NOT NULL GROUP BY owner")
        return [count for (count,) in rows]

    def await_more_deliveries(self, writers: list[concurrent.futures.Future[None]]) -> None:
        routed = "outbox_events WHERE routed_at IS NOT NULL"
        goal = self.sql.count(routed) + 100
        try:
            eventually(lambda: self.sql.count(routed) >= goal)
        except AssertionError:
            errors = {repr(writer.exception()) for writer in writers if writer.done()}
            self.fail(f"{self.sql.count(routed)} of {self.sql.count('outbox_events')} events are routed. "
                      f"Writers failed with {errors}. Sessions: {self.sql.run('SHOW PROCESSLIST')}")

    def first_copies(self) -> dict[int, list[int]]:
        """A killed relay may leave half a line, so the payloads are found without parsing."""
        versions = collections.defaultdict(list)
        found = re.findall(r"<(\d+):(\d+)>", (self.folder / "delivered").read_text())
        for order, version in dict.fromkeys(found):
            versions[int(order)].append(int(version))
        return versions

    def test_nothing_is_lost_and_each_aggregate_stays_in_order(self) -> None:
        relays = [self.relay("a"), self.relay("b")]
        eventually(lambda: self.shares() == [32, 32])
        stop = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool, contextlib.ExitStack() as end:
            end.callback(stop.set)
            writers = [pool.submit(self.write_until, stop, seed) for seed in range(WRITERS)]
            for kill in range(KILLS):
                self.await_more_deliveries(writers)
                relays.pop(0).kill()
                relays.append(self.relay(f"successor-{kill}"))
        for writer in writers:
            writer.result()

        # After kills in quick succession, the relays send one event at a time, which can take long.
        unrouted = "outbox_events WHERE routed_at IS NULL"
        while backlog := self.sql.count(unrouted):
            eventually(lambda backlog=backlog: self.sql.count(unrouted) < backlog, 0.5)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status <> 'completed'") == 0)
        eventually(lambda: self.shares() == [32, 32])
        written = self.sql.run("SELECT id, version FROM orders WHERE version > 0")
        self.assertEqual(self.first_copies(), {order: list(range(1, last + 1)) for order, last in written})
        self.cli("verify")
        findings = json.loads(self.cli("doctor", "--deep", "--format", "json"))["findings"]
        self.assertEqual([each for each in findings if each["severity"] == "error"], [])


class OnMysql(KilledRelays):
    DATABASE = Mysql


class OnMariadb(KilledRelays):
    DATABASE = Mariadb


class MariadbInWalMode(KilledRelays):
    """The log is also rotated and purged before each kill."""

    DATABASE, RELAY, BINARY_LOG = Mariadb, 'source = "wal"', True

    def await_more_deliveries(self, writers: list[concurrent.futures.Future[None]]) -> None:
        eventually(lambda: self.sql.count("information_schema.processlist WHERE command = 'Binlog Dump'") == 2)
        self.sql.run("FLUSH BINARY LOGS")
        self.sql.run(f"PURGE BINARY LOGS TO '{self.sql.run('SHOW BINARY LOGS')[-1][0]}'")
        super().await_more_deliveries(writers)


class MysqlInWalMode(MariadbInWalMode):
    DATABASE = Mysql

    def setUp(self) -> None:
        super().setUp()
        self.sql.run("GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO app")
