"""A test case with a cluster for its class, a database for each test, and daemons on the nodes that a test names."""

import copy
import json
import os
from typing import Any
from unittest import mock

from administered import Administered
from database_clusters import DatabaseCluster, Galera, Group
from own_servers import eventually

MULTI_PRIMARY = "single-primary-mode=OFF"
NOTE_JOB = 'printf "%s\\n" "$(cat)" >> jobs'
JOB_ROUTE = '[[routes]]\nname = "book"\nevents = ["a.*"]\njob = "book"\nqueue = "default"\n'


class ClusterCase(Administered):
    cluster: DatabaseCluster

    @classmethod
    def setUpClass(cls) -> None:
        cls.enterClassContext(cls.cluster)

    def setUp(self) -> None:
        super().setUp()
        self.daemons: list[Any] = []
        self.database = self.cluster.DATABASE(self.cluster.ports[0]).__enter__()  # It ends with the cluster.
        self.set_up(self.url(0))
        self.cli("migrate")
        self.sql = self.enterContext(self.session(0))

    def url(self, *nodes: int) -> str:
        hosts = ",".join(f"127.0.0.1:{self.cluster.ports[node]}" for node in nodes)
        return str(self.database.url().replace(f"127.0.0.1:{self.database.port}", hosts))

    def session(self, node: int) -> Any:
        """It sees what the other nodes have committed."""
        database = copy.copy(self.database)
        database.port = self.cluster.ports[node]
        session = database.session()
        if isinstance(self.cluster, Galera):
            session.run("SET wsrep_sync_wait = 7")
        elif isinstance(self.cluster, Group):
            session.run("SET group_replication_consistency = 'BEFORE'")
        return session

    def start_daemon(self, command: str, nodes: tuple[int, ...], *words: str) -> Any:
        with mock.patch.dict(os.environ, {f"POSTRIDER_{command.upper()}_NAME": f"{command}{len(self.daemons)}"}):
            daemon = self.start(command, "--store", self.url(*nodes), *words)
        self.daemons.append(daemon)
        self.until(lambda: f"{command}_started" in daemon.log())
        return daemon

    def start_relay(self, *nodes: int) -> Any:
        relay = self.start_daemon("relay", nodes, "--loop")
        self.until(lambda: self.sql.count("outbox_partitions WHERE owner IS NULL") == 0)
        return relay

    def start_worker(self, *nodes: int) -> Any:
        return self.start_daemon("worker", nodes, "--queue", "default", "--exec", "sh", "-c", NOTE_JOB)

    def until(self, condition: Any) -> None:
        """No daemon may end meanwhile."""
        try:
            eventually(lambda: self.assertEqual({each.poll() for each in self.daemons}, {None}) or condition(), 0.2)
        except AssertionError as error:
            error.add_note("\n".join(each.log()[-3000:] for each in self.daemons))
            raise

    def findings(self) -> set[str]:
        return {each["code"] for each in json.loads(self.cli("doctor", "--format=json"))["findings"]}
