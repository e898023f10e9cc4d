"""A relay, a worker and a receiver with default timing, behind an address that a test controls."""

import base64
import contextlib
import hmac
import http.client
import os
import pathlib
import shutil
import signal
import socket
import socketserver
import subprocess
import tempfile
import threading
import time

import own_servers as servers
from administered import Administered
from own_servers import PATIENCE, eventually

KEY = b"a key that only these tests use."


@contextlib.contextmanager
def postgres_server(primary=None):
    """Yields the port of a new server or replica. Unlike the shared one, it lets relays use notifications."""
    installed = sorted(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"))
    programs = pathlib.Path(servers.need(installed[-1] if installed else "initdb")).parent
    options = {"user": "postgres" if os.geteuid() == 0 else None, "cwd": "/", "stdout": subprocess.DEVNULL}
    with tempfile.TemporaryDirectory() as folder, servers.free_port() as port:
        if options["user"]:
            shutil.chown(folder, options["user"])
        create = [programs / "initdb", "-A", "trust", "-E", "UTF8", "--locale=C"] if primary is None else [
            programs / "pg_basebackup", "-h", "127.0.0.1", "-p", str(primary), "-R", "--checkpoint=fast"]
        subprocess.run([*create, "-U", "postgres", "--no-sync", "-D", folder], check=True, **options)
        address = "-h", "127.0.0.1", "-p", str(port)
        with servers.running(programs / "postgres", "-D", folder, *address, "-k", "", "-F", "--autovacuum=off",
                             stderr=subprocess.DEVNULL, **options) as server:
            try:
                eventually(lambda: subprocess.call([programs / "pg_isready", "-q", *address]) == 0, 0.2)
                yield port
            finally:
                server.send_signal(signal.SIGQUIT)
                server.wait(PATIENCE)


class Address(socketserver.ThreadingTCPServer):
    """Forwards to a loopback port, and keeps what each client has sent."""

    daemon_threads = True
    request_queue_size = 64

    def __init__(self, target):
        super().__init__(("127.0.0.1", 0), None)
        self.target, self.port, self.open, self.sent = target, self.server_address[1], set(), []
        threading.Thread(target=self.serve_forever, args=[0.1], daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.move(None)
        self.server_close()

    def move(self, target):
        """Breaks all connections. Without a target, new ones are closed at once."""
        self.target = target
        for client in list(self.open):
            with contextlib.suppress(OSError):
                client.shutdown(socket.SHUT_RDWR)

    def finish_request(self, request, _):
        self.open.add(request)
        if target := self.target:
            with socket.create_connection(("127.0.0.1", target)) as server:
                self.sent.append(sent := bytearray())
                back = threading.Thread(target=self.copy, args=[server, request, bytearray()], daemon=True)
                back.start()
                self.copy(request, server, sent)
                back.join()
        self.open.remove(request)

    @staticmethod
    def copy(source, sink, kept):
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(1 << 16):
                kept.extend(data)
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)


class Daemons(Administered):
    def use(self, database):
        super().use(database)
        self.set_up(database.url(), f'''
            [pool]
            idle_timeout = "1s"
            [receive]
            webhook_secrets = ["whsec_{base64.b64encode(KEY).decode()}"]''')

    def start_daemon(self, command, address, *words):
        url = self.database.url().replace(f":{self.database.port}/", f":{address.port}/")
        if command == "receive":
            self.webhook_port = self.enterContext(servers.free_port())
            words = "--listen", f"127.0.0.1:{self.webhook_port}", "--consumer", "billing", *words
        process = self.start(command, "--store", url, *words)
        eventually(lambda: "_started" in process.log() or process.poll() is not None, 0.1)
        self.assertIsNone(process.poll(), process.log())
        return process

    def post(self, number):
        """Sends a webhook, and returns whether it was acknowledged."""
        at, body = int(time.time()), str(number)
        signature = base64.b64encode(hmac.digest(KEY, f"m{number}.{at}.{body}".encode(), "sha256")).decode()
        line = http.client.HTTPConnection("127.0.0.1", self.webhook_port, timeout=PATIENCE)
        with contextlib.closing(line), contextlib.suppress(ConnectionError):
            line.request("POST", "/", body, {"webhook-id": f"m{number}", "webhook-timestamp": at,
                                             "webhook-signature": f"v1,{signature}"})
            return line.getresponse().status == http.HTTPStatus.OK
        return False
