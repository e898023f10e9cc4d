"""Lists of hosts, and imitations of what hosted servers and their proxies do."""

import contextlib
import json
import re
import socket
import subprocess
from typing import Any

import redis

import administered
import daemons
import own_servers as servers
from own_servers import PATIENCE, eventually
from redis_cluster import RedisCluster


def unreachable(test: Any, *words: str) -> list[str]:
    findings = json.loads(test.cli("doctor", "--format", "json", *words))["findings"]
    return [each["subject"] for each in findings if each["code"] == "host_unreachable"]


class Lists:
    def test_the_second_host_is_used_and_the_first_is_reported(self: Any) -> None:
        down = f"127.0.0.1:{self.enterContext(servers.free_port())}"
        self.set_up(self.database.url().replace("127.0.0.1", f"{down} , LOCALHOST"))
        self.write(0)
        self.cli("relay")
        self.assertEqual(self.delivered(), [0])
        self.assertEqual(unreachable(self), [down])


class OnPostgres(Lists, administered.OnPostgres):
    pass


class StrictProxy(daemons.Address):
    """Greets as ProxySQL does, and refuses named locks as Percona XtraDB Cluster does."""

    REFUSAL = (b"SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1105,"
               b" MESSAGE_TEXT = 'Percona-XtraDB-Cluster prohibits use of GET_LOCK'")

    @staticmethod
    def copy(source: socket.socket, sink: socket.socket, _: bytearray) -> None:
        with contextlib.suppress(OSError), source.makefile("rb") as packets:
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while header := packets.read(4):
                body = packets.read(int.from_bytes(header[:3], "little"))
                if header[3] == 0:
                    body = re.sub(rb"^\x0a[^\0]+", b"\x0a8.0.11", body)
                    body = re.sub(rb"(?s)SELECT get_lock.*", StrictProxy.REFUSAL, body)
                sink.sendall(len(body).to_bytes(3, "little") + header[3:] + body)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)


class Proxied(Lists):
    def test_it_works_behind_a_false_greeting_and_without_named_locks(self: Any) -> None:
        self.cli("migrate", "--down-to=0", "--yes")
        self.cli("migrate", "--to-step=23")
        proxy = self.enterContext(StrictProxy(self.database.port))
        self.set_up(self.database.url().replace(f":{self.database.port}/", f":{proxy.port}/"), relay="share = true")
        for migration in [self.start("migrate") for _ in range(2)]:
            self.assertEqual(migration.wait(PATIENCE), 0, migration.log())
        self.write(0, 1, 2)
        self.start("relay", "--loop")
        self.assert_all_arrive_in_order(3)

    def test_the_lock_of_a_migration_that_has_crashed_is_taken_over(self: Any) -> None:
        proxy = self.enterContext(StrictProxy(self.database.port))
        self.set_up(self.database.url("tester").replace(f":{self.database.port}/", f":{proxy.port}/"))
        self.cli("migrate", "--down-to=0", "--yes")
        self.cli("migrate", "--to-step=27")
        self.sql.run("INSERT INTO postrider_migration_lock"
                     " VALUES (1, concat_ws('/', @@hostname, @@port, current_user(), 999999999))")
        self.cli("migrate")
        self.assertEqual(self.sql.count("postrider_migration_lock"), 0)

    def test_a_refused_login_is_quoted(self: Any) -> None:
        self.assertIn("Access denied", self.cli("status", "--store", self.database.url("tester:c4n4ry"), code=77))


class OnMysql(Proxied, administered.OnMysql):
    pass


class OnMariadb(Proxied, administered.OnMariadb):
    pass


class Redis(administered.OnSqlite):
    def route_to(self, url: str, more: str) -> None:
        self.ROUTE = f'to = "{url}"'
        self.set_up(self.database.url(), more)

    def test_a_stalled_replica_does_not_stop_the_route(self) -> None:
        cluster = RedisCluster(self, replicas=1)
        down = f"127.0.0.1:{self.enterContext(servers.free_port())}"
        self.route_to(f"{cluster.primaries[0].url}, {down}", 'redis.stream = "b"')
        self.assertEqual(unreachable(self, "--deep"), [down])
        cluster.replicas[0].call("CLIENT", "PAUSE", 10_000 * PATIENCE, "WRITE")
        self.start("relay", "--loop")
        for number in range(3):
            self.write(number)
            eventually(lambda: not self.sql.count("outbox_events WHERE routed_at IS NULL"), 0.1)
        self.assertEqual(self.sql.count("outbox_deliveries WHERE status <> 'completed'"), 0)
        self.assertEqual(cluster.primaries[0].call("XLEN", "b"), 3)

    def test_a_node_needs_a_certificate_for_its_address_or_for_the_name_in_the_url(self) -> None:
        names = {"name": "DNS:localhost", "address": "IP:127.0.0.1", "other": "DNS:other.example,IP:127.0.0.9"}
        for name, value in names.items():
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", f"/CN={name}",
                            "-addext", f"subjectAltName={value}", "-keyout", f"{name}.key", "-out", f"{name}.pem"],
                           cwd=self.folder, check=True, capture_output=True)
        (self.folder / "ca.pem").write_text("".join((self.folder / f"{name}.pem").read_text() for name in names))
        seed, owner, _ = RedisCluster(self).primaries
        ports = {node: self.enterContext(servers.free_port()) for node in (seed, owner)}

        def serve(node: Any, name: str) -> None:
            node.call("CONFIG", "SET", "tls-cert-file", f"../{name}.pem", "tls-key-file", f"../{name}.key",
                      "tls-auth-clients", "no", "tls-port", ports[node], "cluster-announce-port", ports[node])

        def is_announced() -> bool:
            with self.assertRaises(redis.ResponseError) as moved:
                seed.call("TYPE", "c")
            return str(moved.exception).endswith(f":{ports[owner]}")
        serve(seed, "name")
        self.route_to(f"rediss://localhost:{ports[seed]}", 'redis.stream = "c"\nredis.ca_file = "ca.pem"')
        for name, code, words in (("name", 0, "exists"), ("address", 0, "exists"), ("other", 1, "not trusted")):
            serve(owner, name)
            eventually(is_announced, 0.1)
            self.assertIn(words, self.cli("route", "test", "all", code=code))
