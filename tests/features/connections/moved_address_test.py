"""The store's address begins to lead to another server, while the old one stays up and writable."""

import contextlib
import datetime
import itertools
import json
import select
import socket
import socketserver
import threading

import administered
import own_servers as servers
from own_servers import eventually

QUICK_POOL = '[pool]\nserver_check_interval = "1s"'


class Address(socketserver.ThreadingTCPServer):
    """Sends new connections to its ports by turns. Like a name in DNS, it leaves the open ones alone."""

    daemon_threads = True
    request_queue_size = 64

    class Forwarder(socketserver.BaseRequestHandler):
        def handle(self):
            port = next(self.server.ports)
            self.server.reached.append(port)
            with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)) as server:
                other = {server: self.request, self.request: server}
                for end in other:
                    end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                while data := (end := select.select(list(other), [], [])[0][0]).recv(65536):
                    other[end].sendall(data)

    def __init__(self, port):
        super().__init__(("127.0.0.1", 0), self.Forwarder)
        self.lead_to(port)
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def lead_to(self, *ports):
        self.ports, self.reached = itertools.cycle(ports), []

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


def changes(daemon):
    return [json.loads(line) for line in daemon.log().split("\n")[:-1] if '"database_server_changed"' in line]


class Moves:
    """`self.database` is on the shared server, and `self.other` has the same name on a server of its own."""

    @classmethod
    def setUpClass(cls):
        cls.other_port = cls.enterClassContext(servers.database_server(cls.KIND))

    def setUp(self):
        super().setUp()
        self.other = type(self.database)(self.other_port)
        self.other.name = self.database.name
        self.other_sql = self.enterContext(self.enterContext(self.other).session())
        self.cli("migrate", "--store", self.other.url())

    def use_hosts(self, *ports, relay=""):
        hosts = ",".join(f"127.0.0.1:{port}" for port in ports)
        self.set_up(self.database.url().replace(f"127.0.0.1:{self.database.port}", hosts), QUICK_POOL, relay)

    def test_daemons_stay_behind_a_balancer_and_follow_a_move(self):
        address = self.enterContext(Address(self.database.port))
        self.use_hosts(address.server_address[1])
        self.other_sql.run(f"""INSERT INTO inbox_receipts (consumer, source, message_id, content_hash, received_at)
                               VALUES ('c', 's', 'm', '{"h" * 32}', '2020-01-02 12:00:00')""")
        relay = self.start("relay", "--loop")
        self.write(0)
        eventually(lambda: self.delivered() == [0])
        address.lead_to(self.other.port, self.database.port)
        eventually(lambda: address.reached.count(self.other.port) >= 3)
        self.assertEqual(changes(relay), [])

        address.lead_to(self.database.port)
        worker = self.start("worker", "--queue", "parcels", "--exec", "sh", "-c", "cat >> jobs.jsonl")
        eventually(lambda: self.sql.count("outbox_workers"))
        address.lead_to(self.other.port)
        self.write(1, 2, session=self.other_sql)
        self.cli("job", "enqueue", "ship", "--queue", "parcels", "--payload", "7")
        eventually(lambda: set(self.delivered()) == {0, 1, 2} and 7 in self.delivered("jobs.jsonl"))
        eventually(lambda: self.sql.count(self.CONNECTIONS) == 1)
        for daemon in relay, worker:
            change, = eventually(lambda daemon=daemon: changes(daemon))
            self.assertNotEqual(change["previous"], change["current"])
            self.assertEqual(datetime.datetime.fromisoformat(change["rewind_from"]).year, 2020)
            self.stop(daemon)

    def test_of_several_hosts_the_writable_one_is_used(self):
        self.use_hosts(self.enterContext(servers.free_port()), self.other.port, self.database.port)
        relay = self.start("relay", "--loop")
        self.write(0, session=self.other_sql)
        eventually(lambda: self.delivered() == [0])
        self.other_sql.run(self.READ_ONLY.format(name=self.other.name, value="ON"))
        self.addCleanup(self.other_sql.run, self.READ_ONLY.format(name=self.other.name, value="OFF"))
        self.write(1, 2)
        eventually(lambda: set(self.delivered()) == {0, 1, 2})
        self.assertEqual(len(eventually(lambda: changes(relay))), 1)

    def test_a_host_that_falls_silent_is_left_before_any_statement_times_out(self):
        proxy = self.enterContext(servers.Proxy(self.other.port))
        self.use_hosts(proxy.port, self.database.port, relay='store_timeout = "4m"\nlease_time = "10m"')
        self.start("relay", "--loop")
        self.write(0, session=self.other_sql)
        eventually(lambda: self.delivered() == [0])
        proxy.tell("both black-hole")
        self.write(1, 2)
        eventually(lambda: set(self.delivered()) == {0, 1, 2})


class OnPostgres(Moves, administered.OnPostgres):
    KIND = "postgres"
    CONNECTIONS = "pg_stat_activity WHERE datname = current_database()"
    READ_ONLY = "ALTER DATABASE {name} SET default_transaction_read_only = {value}"


class MovesOfMysql(Moves):
    CONNECTIONS = "information_schema.processlist WHERE db = database()"
    READ_ONLY = "SET GLOBAL read_only = {value}"


class OnMariadb(MovesOfMysql, administered.OnMariadb):
    KIND = "mariadb"


class OnMysql(MovesOfMysql, administered.OnMysql):
    KIND = "mysql"
