"""Imitates what ProxySQL does differently from the MySQL or MariaDB behind it."""

import io
import re
import socket

from round_trips import MYSQL_OFFERS_TLS, MysqlLink, Wire


def with_body(packet: bytes, body: bytes) -> bytes:
    return len(body).to_bytes(3, "little") + packet[3:4] + body


class Link(MysqlLink):
    def read_login(self, server: socket.socket) -> bytes:
        """Greets with ProxySQL's default version."""
        with server.makefile("rb") as stream:
            packet = self.read_packet(stream)
        greeting = bytearray(with_body(packet, re.sub(rb"^\x0a[^\0]+", b"\x0a8.0.11", packet[4:])))
        greeting[greeting.index(0, 5) + 15] &= ~MYSQL_OFFERS_TLS
        self.request.sendall(greeting)
        return self.read_packet(self.rfile)

    def read_packet(self, stream: io.BufferedIOBase) -> bytes:
        """ProxySQL only takes note of the access mode, so setting it never fails."""
        packet = super().read_packet(stream)
        body = re.sub(rb"^(\x03(?:\0\x01)?)SET (TRANSACTION READ|@@\w+_read_only).*", rb"\1DO 0", packet[4:])
        return packet and with_body(packet, body)


def before(url: str) -> Wire:
    wire = Wire.before(url)
    wire.RequestHandlerClass = Link
    return wire
