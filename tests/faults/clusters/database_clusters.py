"""Clusters of database servers on loopback ports. The first node is the primary, where there is only one."""

import contextlib
import getpass
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import uuid
from typing import Any

import own_servers as servers
import psutil
import psycopg2
import pymysql
from listeners import assert_loopback_only
from own_servers import SOURCE, eventually, need

DATABASE_ERRORS = (psycopg2.Error, pymysql.Error)


class DatabaseCluster(contextlib.ExitStack):
    DATABASE: Any
    SIZE = 3

    def __enter__(self) -> "DatabaseCluster":
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.ports = [self.new_port() for _ in range(self.SIZE)]
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        try:
            self.start()
            for process in self.processes.values():
                assert_loopback_only(process.pid)
        except BaseException:
            for log in sorted(self.folder.glob("*.log")):
                print(log.name, log.read_text()[-2000:])
            self.close()
            raise
        return self

    def start(self) -> None:
        raise NotImplementedError

    def new_port(self) -> int:
        return int(self.enter_context(servers.free_port()))

    def spawn(self, name: object, *words: object, user: str | None = None) -> None:
        with (self.folder / f"{name}.log").open("w") as log:
            self.processes[str(name)] = self.enter_context(
                servers.running(*words, cwd=self.folder, stdout=log, stderr=log, user=user))

    def kill(self, node: int) -> None:
        self.processes[str(node)].kill()
        self.processes[str(node)].wait()

    def run(self, node: int, *statements: str) -> Any:
        with servers.Session(self.DATABASE(self.ports[node]).connect(None)) as session:
            return [session.run(each) for each in statements][-1]

    def await_answer(self, node: int, query: str, expected: object) -> None:
        def answers() -> bool:
            assert self.processes[str(node)].poll() is None, f"node {node} has ended"
            with contextlib.suppress(*DATABASE_ERRORS):
                return bool(self.run(node, query)[0][-1] == expected)
            return False
        eventually(answers, 0.3)


class Patroni(DatabaseCluster):
    """A primary and a synchronous standby."""

    DATABASE, SIZE = servers.Postgres, 2

    def start(self) -> None:
        user = "postgres" if os.geteuid() == 0 else None
        if user:
            shutil.chown(self.folder, user)
        etcd, peer = f"127.0.0.1:{self.new_port()}", f"http://127.0.0.1:{self.new_port()}"
        self.spawn("etcd", need("etcd"), f"--listen-client-urls=http://{etcd}",
                   f"--advertise-client-urls=http://{etcd}", f"--listen-peer-urls={peer}",
                   f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=default={peer}")
        for node in range(self.SIZE):
            (self.folder / f"{node}.yml").write_text(json.dumps(self.configuration(node, etcd)))
            self.spawn(node, need("patroni"), f"{node}.yml", user=user)
            self.callback(self.kill, node)
            self.await_answer(node, "SELECT pg_is_in_recovery()", node > 0)
            assert_loopback_only(self.postmaster(node).pid)
        # Patroni promotes only a standby that it has recorded as synchronous.
        eventually(lambda: "Synchronous standby status assigned" in (self.folder / "0.log").read_text(), 0.3)

    def configuration(self, node: int, etcd: str) -> dict[str, object]:
        api, address = f"127.0.0.1:{self.new_port()}", f"127.0.0.1:{self.ports[node]}"
        return {
            "scope": "test", "name": f"node{node}", "etcd3": {"host": etcd}, "watchdog": {"mode": "off"},
            "restapi": {"listen": api, "connect_address": api},
            "bootstrap": {"dcs": {"ttl": 20, "loop_wait": 1, "retry_timeout": 9, "synchronous_mode": True},
                          "initdb": ["no-sync", {"encoding": "UTF8"}, {"locale": "C"}, {"auth": "trust"}]},
            "postgresql": {
                "listen": address, "connect_address": address, "data_dir": f"{self.folder}/{node}",
                "bin_dir": str(max(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb")).parent),
                "pgpass": f"{self.folder}/{node}.pgpass", "basebackup": ["no-sync", {"checkpoint": "fast"}],
                "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "standby"}},
                "parameters": {"unix_socket_directories": str(self.folder), "fsync": "off"}}}

    def postmaster(self, node: int) -> psutil.Process:
        """Patroni detaches it, so it is not among Patroni's children."""
        return psutil.Process(int((self.folder / f"{node}/postmaster.pid").read_text().split()[0]))

    def kill(self, node: int) -> None:
        super().kill(node)
        with contextlib.suppress(FileNotFoundError, psutil.NoSuchProcess):
            postmaster = self.postmaster(node)
            (self.folder / f"{node}/postmaster.pid").unlink()
            postmaster.suspend()
            for process in (*postmaster.children(), postmaster):
                process.kill()


class MysqlCluster(DatabaseCluster):
    """The user `tester` administers it, and `app` has privileges only on the tests' databases."""

    DATABASE = servers.Mysql
    USERS = "CREATE USER tester, app;\nGRANT ALL ON *.* TO tester;\nGRANT ALL ON `test%`.* TO app;\n"

    def start_node(self, node: int, program: str, empty_data: object, *options: str) -> None:
        data = shutil.copytree(str(empty_data), self.folder / str(node), ignore=shutil.ignore_patterns("auto.cnf"))
        self.spawn(node, program, "--no-defaults", f"--user={getpass.getuser()}", f"--datadir={data}",
                   f"--tmpdir={data}", f"--socket={data}.sock", f"--pid-file={data}.pid", f"--port={self.ports[node]}",
                   "--bind-address=127.0.0.1", "--skip-name-resolve", f"--server-id={node + 1}", "--sync-binlog=0",
                   "--innodb-flush-log-at-trx-commit=0", f"--init-file={self.folder}/users.sql", *options)


class Galera(MysqlCluster):
    def start(self) -> None:
        empty, small_log = self.folder / "empty", "--innodb-log-file-size=8M"
        subprocess.run([need("mariadb-install-db"), "--no-defaults", f"--datadir={empty}", "--skip-test-db",
                        "--skip-name-resolve", small_log], check=True, capture_output=True)
        (self.folder / "users.sql").write_text(f"SET wsrep_on = OFF;\n{self.USERS}")
        peers = [f"127.0.0.1:{self.new_port()}" for _ in self.ports]
        # The nodes begin as after a power cut, all in one state, so they need none of the tools for a state transfer.
        history, members = uuid.uuid4(), sorted(str(uuid.uuid4()) for _ in peers)
        view = f"view_id: 3 {members[0]} 3\nbootstrap: 0\n" + "".join(f"member: {each} 0\n" for each in members)
        (empty / "grastate.dat").write_text(f"version: 2.1\nuuid: {history}\nseqno: 1\n")
        for node, peer in enumerate(peers):
            (empty / "gvwstate.dat").write_text(f"my_uuid: {members[node]}\n#vwbeg\n{view}#vwend\n")
            self.start_node(
                node, need("/usr/sbin/mariadbd"), empty, small_log, "--binlog-format=ROW", "--wsrep-on=ON",
                "--innodb-autoinc-lock-mode=2", "--wsrep-provider=/usr/lib/galera/libgalera_smm.so",
                "--log-bin-trust-function-creators",
                "--wsrep-sst-method=skip", f"--wsrep-node-name=node{node}", f"--wsrep-node-address={peer}",
                f"--wsrep-cluster-address=gcomm://{','.join(peers)}", f"--wsrep-start-position={history}:1",
                f"--wsrep-provider-options=gmcast.listen_addr=tcp://{peer};gcache.size=16M;"
                f"ist.recv_addr=127.0.0.1:{self.new_port()}")
        for node in range(self.SIZE):
            self.await_answer(node, "SHOW STATUS LIKE 'wsrep_local_state_comment'", "Synced")


class Group(MysqlCluster):
    """MySQL's Group Replication. The stack MYSQL keeps its traffic on the servers' own ports."""

    def __init__(self, *settings: str) -> None:
        super().__init__()
        self.settings = settings

    def start(self) -> None:
        home = subprocess.run([SOURCE / "scripts/fetch-mysql", "--where"], stdout=subprocess.PIPE, text=True,
                              check=False).stdout.strip()
        (self.folder / "users.sql").write_text(f"SET sql_log_bin = OFF;\n{self.USERS}")
        common = [f"group-name={uuid.uuid4()}", "start-on-boot=OFF", "communication-stack=MYSQL",
                  f"group-seeds=127.0.0.1:{self.ports[0]}", *self.settings]
        for node, port in enumerate(self.ports):
            settings = [*common, f"local-address=127.0.0.1:{port}", f"bootstrap-group={int(node == 0)}"]
            self.start_node(node, need(f"{home}/bin/mysqld"), f"{home}/empty-data", "--mysqlx=OFF", "--gtid-mode=ON",
                            "--enforce-gtid-consistency=ON", "--report-host=127.0.0.1",
                            "--innodb-redo-log-capacity=32M", "--plugin-load-add=group_replication.so",
                            *(f"--group-replication-{each}" for each in settings))
        for node in range(self.SIZE):
            self.await_answer(node, "SELECT 1", 1)
            self.run(node, "CHANGE REPLICATION SOURCE TO SOURCE_USER = 'tester' "
                           "FOR CHANNEL 'group_replication_recovery'", "START GROUP_REPLICATION")
            self.await_answer(node, "SELECT count(*) FROM performance_schema.replication_group_members "
                                    "WHERE member_state = 'ONLINE'", node + 1)
