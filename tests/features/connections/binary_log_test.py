"""WAL mode on MySQL and MariaDB: its privileges, and killed relays around a failover."""

import copy
import json

import administered
import own_servers as servers
from daemons import Address
from own_servers import eventually

WAL_MODE = 'source = "wal"'
READERS = "information_schema.processlist WHERE command = 'Binlog Dump' AND db = database()"


class WalMode(administered.Administered):
    def source_findings(self, code: int = 0) -> list[str]:
        findings = json.loads(self.cli("doctor", "--format", "json", code=code))["findings"]
        return [each["code"] for each in findings if each["subject"] == "relay.source"]


class Privileges(WalMode):
    def test_a_relay_polls_until_it_has_the_privileges_that_doctor_names(self) -> None:
        user = self.database.name[:30]
        self.sql.run(f"CREATE USER {user}")
        self.addCleanup(self.sql.run, f"DROP USER {user}")
        self.sql.run(f"GRANT ALL ON {self.database.name}.* TO {user}")
        self.set_up(self.database.url(user), relay=WAL_MODE)
        self.assertEqual(self.source_findings(), ["replication_right"])
        self.sql.run(f"GRANT REPLICATION CLIENT ON *.* TO {user}")
        self.assertEqual(self.source_findings(), ["replication_right"])
        relay = self.start("relay", "--loop")
        eventually(lambda: "REPLICATION SLAVE" in relay.log())
        self.write(0)
        self.assert_all_arrive_in_order(1)

        self.sql.run(f"GRANT REPLICATION SLAVE ON *.* TO {user}")

        eventually(lambda: "wakeup_listening" in relay.log())
        self.assertEqual(self.source_findings(), ["binary_log_readable"])
        self.write(1)
        self.assert_all_arrive_in_order(2)
        self.sql.run("SET sql_log_bin = 0")
        self.write(2)
        self.assert_all_arrive_in_order(3)
        self.stop(relay)
        self.assertEqual(relay.log().count("wakeup_failed"), 1)


class OnMysql(Privileges, administered.OnMysql):
    pass


class MariadbPrivileges(Privileges):
    def setUp(self) -> None:
        super().setUp()
        self.use(self.enterContext(servers.Mariadb(self.enterContext(servers.database_server("mariadb", True)))))


class OnMariadbWithoutLog(WalMode, administered.OnMariadb):
    def test_doctor_fails_and_the_relay_polls(self) -> None:
        self.set_up(self.database.url(), relay=WAL_MODE)
        self.assertEqual(self.source_findings(code=1), ["wal_unsupported"])
        relay = self.start("relay", "--loop")
        eventually(lambda: "log_bin" in relay.log())
        self.write(0)
        self.assert_all_arrive_in_order(1)


class MysqlFailover(WalMode):
    DATABASE: type[servers.Mariadb] = servers.Mysql
    CHANGE, SOURCE = "CHANGE REPLICATION SOURCE", "SOURCE"

    def start_server(self) -> tuple[int, servers.Session]:
        port = self.enterContext(servers.database_server(self.DATABASE.__name__.lower(), binary_log=True))
        return port, self.enterContext(servers.Session(self.DATABASE(port).connect(None)))

    def write_and_kill(self, numbers: range) -> None:
        """The relay is killed in the middle of these events, just after a rotation."""
        eventually(lambda: self.sql.count(READERS))
        for number in numbers:
            self.write(number)
            if number == numbers[len(numbers) // 2]:
                self.sql.run("FLUSH LOCAL BINARY LOGS")
                self.relay.kill()
                self.relay = self.start("relay", "--loop")
        eventually(lambda: "wakeup_listening" in self.relay.log())
        self.assert_all_arrive_in_order(numbers.stop)

    def test_relays_follow_to_the_log_of_a_replica_that_lacks_the_last_commits(self) -> None:
        (primary, origin), (replica, standby) = self.start_server(), self.start_server()
        file, position, *_ = origin.run("SHOW BINARY LOGS")[-1]
        source = {"HOST": "127.0.0.1", "PORT": primary, "USER": "tester", "LOG_FILE": file, "LOG_POS": position}
        standby.run("SET GLOBAL server_id = 2")
        standby.run(f"{self.CHANGE} TO " + ", ".join(f"{self.SOURCE}_{key} = {source[key]!r}" for key in source))
        standby.run("START REPLICA")
        self.use(self.enterContext(self.DATABASE(primary)))
        address = self.enterContext(Address(primary))
        self.set_up(self.database.url("tester").replace(f":{primary}/", f":{address.port}/"), relay=WAL_MODE)
        self.relay = self.start("relay", "--loop")
        self.write_and_kill(range(30))
        file, position, *_ = origin.run("SHOW BINARY LOGS")[-1]
        [(applied,)] = standby.run(f"SELECT {self.SOURCE}_pos_wait('{file}', {position}, {servers.PATIENCE})")
        self.assertNotIn(applied, (None, -1), standby.run("SHOW REPLICA STATUS"))
        standby.run("STOP REPLICA")
        self.write_and_kill(range(30, 60))

        address.move(None)
        eventually(lambda: "wakeup_failed" in self.relay.log())
        promoted = copy.copy(self.database)
        promoted.port = replica
        self.addCleanup(promoted.__exit__)
        self.sql = self.enterContext(promoted.session())
        self.write(60)
        address.move(replica)

        self.assert_all_arrive_in_order(61)
        self.write_and_kill(range(61, 120))
        self.stop(self.relay)
        self.cli("verify")


class MariadbFailover(MysqlFailover):
    DATABASE, CHANGE, SOURCE = servers.Mariadb, "CHANGE MASTER", "MASTER"
