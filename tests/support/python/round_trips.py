"""A proxy that records the round trips to PostgreSQL, MySQL or MariaDB, apart from those of logging in.

It reads the protocols, so its counts do not depend on timing. A round trip is all that a client sends up to a Query or
a Sync on PostgreSQL, and each command that has an answer on MySQL.
"""

import contextlib
import os
import socket
import socketserver
import sys
import threading
import urllib.parse

ENCRYPTION_REQUESTS = (b"\x04\xd2\x16\x2f", b"\x04\xd2\x16\x30")
MYSQL_UNANSWERED = (b"\x01", b"\x18", b"\x19")  # QUIT, STMT_SEND_LONG_DATA and STMT_CLOSE
MYSQL_OFFERS_TLS = 0x08


class Wire(socketserver.ThreadingTCPServer):
    """`of_program` and `of_client` have a list of round trips for each connection. `in_order` has them all."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, server_port, is_mysql=False):
        super().__init__(("127.0.0.1", 0), MysqlLink if is_mysql else PostgresLink)
        self.server_port, self.port = server_port, self.server_address[1]
        self.of_program, self.of_client, self.in_order = [], [], []
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    @classmethod
    def before(cls, url):
        """Returns a proxy whose `url` leads to the same database."""
        wire = cls(urllib.parse.urlsplit(url).port, not url.startswith("postgres"))
        wire.url = url.replace(f":{wire.server_port}/", f":{wire.port}/")
        return wire

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


def take(connections):
    """Returns the round trips since the previous call. Requires: the connections are silent."""
    taken = [trip for trips in connections for trip in trips]
    for trips in connections:
        trips.clear()
    return taken


def without_pool(trips):
    """Leaves out how PyMySQL sets up a connection, and how pgx checks one that has been idle for a while."""
    return [trip for trip in trips if not trip.startswith((b"SET NAMES", b"SET AUTOCOMMIT")) and b"-- ping" not in trip]


def assert_trips(test, what, trips, limit, times=1):
    """With POSTRIDER_PRINT_COSTS in the environment, it also prints the count."""
    count = len(trips) / times
    if os.environ.get("POSTRIDER_PRINT_COSTS"):
        print(f"\nround trips of {what}: {count:g}", file=sys.stderr)
    with test.subTest(what):
        shown = "\n".join(repr(trip[:100]) for trip in trips[-30:])
        test.assertTrue(0 < count <= limit, f"{count:g} round trips, and {limit} are allowed:\n{shown}")


class Link(socketserver.StreamRequestHandler):
    disable_nagle_algorithm = True

    def pass_answers(self, server):
        with contextlib.suppress(OSError):
            while answer := server.recv(1 << 16):
                self.request.sendall(answer)
        with contextlib.suppress(OSError):
            self.request.shutdown(socket.SHUT_RDWR)

    def handle(self):
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.server.server_port)) as server:
            server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            login, trips = self.read_login(server), []
            (self.server.of_program if self.PROGRAM in login else self.server.of_client).append(trips)
            threading.Thread(target=self.pass_answers, args=[server], daemon=True).start()
            try:
                server.sendall(login)
                self.pass_requests(server, trips)
            finally:
                server.shutdown(socket.SHUT_RDWR)


class PostgresLink(Link):
    PROGRAM = b"application_name\0postrider"

    def read_sized(self):
        size = self.rfile.read(4)
        return size + self.rfile.read(max(int.from_bytes(size, "big") - 4, 0))

    def read_login(self, _server):
        while (startup := self.read_sized())[4:] in ENCRYPTION_REQUESTS:
            self.request.sendall(b"N")
        return startup

    def pass_requests(self, server, trips):
        trip = b""
        while kind := self.rfile.read(1):
            trip += (message := kind + self.read_sized())
            if kind in b"QS":
                trips.append(trip)
                self.server.in_order.append(trip)
                trip = b""
            server.sendall(message)


class MysqlLink(Link):
    PROGRAM = b"program_name\x09postrider"

    @staticmethod
    def read_packet(stream):
        header = stream.read(4)
        return header + stream.read(int.from_bytes(header[:3], "little"))

    def read_login(self, server):
        with server.makefile("rb") as stream:
            greeting = bytearray(self.read_packet(stream))
        greeting[greeting.index(0, 5) + 15] &= ~MYSQL_OFFERS_TLS  # The capabilities follow the version and 13 bytes.
        self.request.sendall(greeting)
        return self.read_packet(self.rfile)

    def pass_requests(self, server, trips):
        while packet := self.read_packet(self.rfile):
            if packet[3] == 0 and packet[4:5] not in MYSQL_UNANSWERED:
                trips.append(packet[5:])
                self.server.in_order.append(packet[5:])
            server.sendall(packet)
