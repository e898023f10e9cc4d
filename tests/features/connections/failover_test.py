"""A failover to an asynchronous replica that lacks the last commits, with a ledger of all that was handled."""

import collections
import copy
import datetime
import json
import os
from unittest import mock

import own_servers as servers
from daemons import Address, Daemons, postgres_server
from own_servers import PATIENCE, eventually

# Each handler notes its event. It then waits for as long as the file `hold` exists.
HANDLER = 'printf "%s\\n" "$(cat)" >> "$0"; while [ -e hold ]; do sleep 0.1; done'
REPLICATED, LOST, LATER = range(6), range(6, 12), range(12, 18)


class Failover:
    def enqueue(self, number):
        self.cli("job", "enqueue", "sync", "--payload", str(number), "--serial-key", "customer-7",
                 "--store", self.database.url())

    def work_off(self, numbers):
        for number in numbers:
            self.write(number)
            self.enqueue(number)
            eventually(lambda number=number: self.post(number), 0.1)
        eventually(lambda: set(numbers) <= set(self.delivered()) & set(self.delivered("messages")), 0.1)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status <> 'completed'") == 0, 0.1)
        eventually(lambda: self.sql.count("inbox_messages") + self.sql.count(self.UNROUTED) == 0, 0.1)

    def test_all_daemons_follow_and_only_the_job_whose_result_was_lost_runs_again(self):
        primary, replica = self.start_servers()
        self.use(self.enterContext(self.DATABASE(primary)))
        self.enterContext(mock.patch.dict(os.environ, POSTRIDER_WORKER_HEARTBEAT="1s"))
        address = self.enterContext(Address(primary))
        relay = self.start_daemon("relay", address, "--loop")
        worker = self.start_daemon("worker", address, "--queue", "default", "--exec", "sh", "-c", HANDLER, "jobs")
        receiver = self.start_daemon("receive", address, "--exec", "sh", "-c", HANDLER, "messages")
        self.work_off(REPLICATED)
        (self.folder / "hold").touch()
        self.enqueue(100)
        eventually(lambda: 100 in self.delivered("jobs"))

        standby = self.enterContext(servers.Session(self.DATABASE(replica).connect(None)))
        self.catch_up_and_detach(standby)
        detached_at = datetime.datetime.now(datetime.UTC)
        (self.folder / "hold").unlink()
        self.work_off(LOST)
        address.move(None)
        standby.run(self.PROMOTE)
        self.database = copy.copy(self.database)
        self.database.port = replica
        self.addCleanup(self.database.__exit__)
        self.sql = self.enterContext(self.database.session())
        self.assertEqual(self.sql.count("outbox_deliveries WHERE status = 'dispatched'"), 1)
        address.move(replica)
        self.work_off(LATER)

        self.assert_all_arrive_in_order(LATER.stop)
        self.assertEqual(self.delivered("jobs"), [*REPLICATED, 100, *LOST, 100, *LATER])
        self.assertEqual(self.sql.count("outbox_deliveries WHERE attempts + deaths > 0"), 0)
        for daemon in (relay, worker, receiver):
            line = eventually(lambda daemon=daemon: next(
                (each for each in daemon.log().split("\n")[:-1] if "database_server_changed" in each), None))
            self.assertLessEqual(datetime.datetime.fromisoformat(json.loads(line)["rewind_from"]), detached_at)

        # The sender rewinds. The receipts that the replica has keep their messages from being handled again.
        for number in range(LATER.stop):
            self.assertTrue(self.post(number))
        eventually(lambda: self.sql.count("inbox_receipts") == LATER.stop, 0.1)
        for daemon in (relay, worker, receiver):
            self.stop(daemon)
        self.assertEqual(collections.Counter(self.delivered("messages")),
                         collections.Counter([*REPLICATED, *LOST, *LOST, *LATER]))


class Postgres(Failover, Daemons):
    DATABASE, UNROUTED, PROMOTE = servers.Postgres, "outbox_unrouted", "SELECT pg_promote()"

    def test_a_relay_that_is_stopped_before_it_has_followed_releases_only_its_own_leases(self) -> None:
        primary, replica = self.start_servers()
        self.use(self.enterContext(self.DATABASE(primary)))
        address = self.enterContext(Address(primary))
        relay = self.start_daemon("relay", address, "--loop")
        eventually(lambda: self.sql.count("outbox_partitions WHERE owner IS NULL") == 0)
        self.catch_up_and_detach(self.enterContext(servers.Session(self.DATABASE(replica).connect(None))))
        promoted = copy.copy(self.database)
        promoted.port = replica
        sql = self.enterContext(promoted.session())
        sql.run(self.PROMOTE)
        sql.run("UPDATE outbox_partitions SET owner = 'other', session_lock = NULL, oldest_version = NULL, "
                "leased_until = now() + interval '5 min' WHERE partition = 0")
        sql.run("ALTER TABLE outbox_partitions ADD CHECK (token = 1)")  # This keeps the relay backing off.

        address.move(None)
        eventually(lambda: '"store_failed"' in relay.log())
        address.move(replica)
        self.stop(relay)

        self.assertEqual(sql.run("SELECT owner FROM outbox_partitions WHERE owner IS NOT NULL"), [("other",)])

    def start_servers(self):
        primary = self.enterContext(postgres_server())
        return primary, self.enterContext(postgres_server(primary))

    def catch_up_and_detach(self, standby):
        [(position,)] = self.sql.run("SELECT pg_current_wal_lsn()")
        eventually(lambda: standby.run(f"SELECT pg_last_wal_replay_lsn() >= '{position}'")[0][0])
        standby.run("ALTER SYSTEM SET primary_conninfo = ''")
        standby.run("SELECT pg_reload_conf()")
        eventually(lambda: self.sql.count("pg_stat_replication") == 0)


class Mysql(Failover, Daemons):
    DATABASE, UNROUTED = servers.Mysql, "outbox_events WHERE routed_at IS NULL"
    PROMOTE = "SET GLOBAL read_only = OFF"

    def start_servers(self):
        primary, replica = (self.enterContext(servers.database_server("mysql")) for _ in range(2))
        with servers.Session(servers.Mysql(primary).connect(None)) as session:
            file, position, *_ = session.run("SHOW BINARY LOGS")[-1]
        with servers.Session(servers.Mysql(replica).connect(None)) as session:
            session.run("SET GLOBAL server_id = 2, read_only = ON")
            session.run(f"CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = {primary}, "
                        f"SOURCE_USER = 'tester', SOURCE_LOG_FILE = '{file}', SOURCE_LOG_POS = {position}")
            session.run("START REPLICA")
        return primary, replica

    def catch_up_and_detach(self, standby):
        file, position, *_ = self.sql.run("SHOW BINARY LOGS")[-1]
        [(applied,)] = standby.run(f"SELECT source_pos_wait('{file}', {position}, {PATIENCE})")
        self.assertNotIn(applied, (None, -1), standby.run("SHOW REPLICA STATUS"))
        standby.run("STOP REPLICA")
