"""A proxy that records the round trips of PostgreSQL's protocol."""

import contextlib
import socket
import socketserver
import threading

ENCRYPTION_REQUESTS = [(80877103).to_bytes(4, "big"), (80877104).to_bytes(4, "big")]


class Wire(socketserver.ThreadingTCPServer):
    """A round trip is all that a client sends up to a Query or a Sync. Each list has an entry for each connection."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, server_port):
        super().__init__(("127.0.0.1", 0), Link)
        self.server_port, self.port = server_port, self.server_address[1]
        self.of_program, self.of_client = [], []
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Link(socketserver.StreamRequestHandler):
    disable_nagle_algorithm = True

    def read_sized(self):
        size = self.rfile.read(4)
        return size + self.rfile.read(max(int.from_bytes(size, "big") - 4, 0))

    def pass_answers(self, server):
        with contextlib.suppress(OSError):
            while answer := server.recv(1 << 16):
                self.request.sendall(answer)
        with contextlib.suppress(OSError):
            self.request.shutdown(socket.SHUT_RDWR)

    def handle(self):
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.server.server_port)) as server:
            server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while (startup := self.read_sized())[4:] in ENCRYPTION_REQUESTS:
                self.request.sendall(b"N")
            trips, trip = [], b""
            is_program = b"application_name\0postrider" in startup
            (self.server.of_program if is_program else self.server.of_client).append(trips)
            threading.Thread(target=self.pass_answers, args=[server], daemon=True).start()
            try:
                server.sendall(startup)
                while kind := self.rfile.read(1):
                    trip += (message := kind + self.read_sized())
                    if kind in b"QS":
                        trips.append(trip)
                        trip = b""
                    server.sendall(message)
            finally:
                server.shutdown(socket.SHUT_RDWR)
