"""Whom the clients talk to, and what they put on the wire."""

import base64
import hmac
import json
import queue
import select
import socket
import socketserver
import ssl
import struct
import subprocess
import threading

from harness import BUILD, PATIENCE, Deployment, eventually, need
from recorder import Recorder


def greet_as_postgres(line, tls):
    line.recv(8, socket.MSG_WAITALL)
    line.sendall(b"S" if tls else b"N")


def greet_as_mariadb(line, tls):
    capabilities = 0xF7FE | (0x0800 if tls else 0)
    greeting = (b"\x0a5.5.5-10.11.0-MariaDB\0" + struct.pack("<I8sxHBHHB10x", 1, b"s" * 8, capabilities, 45, 2, 0xFF, 21)
                + b"s" * 12 + b"\0mysql_native_password\0")
    line.sendall(struct.pack("<I", len(greeting)) + greeting)
    if tls:
        line.recv(36, socket.MSG_WAITALL)


def greet_as_nats(line, tls):
    about = {"version": "2.9.0", "headers": True, "max_payload": 1 << 20, "tls_required": bool(tls)}
    line.sendall(f"INFO {json.dumps(about)}\r\n".encode())


class Impostor(socketserver.ThreadingTCPServer):
    """Puts into `trusted`, for each connection, whether the client went on to speak its protocol."""

    daemon_threads = True

    def __init__(self, greet, tls):
        super().__init__(("127.0.0.1", 0), None)
        self.greet, self.tls, self.trusted = greet, tls, queue.Queue()
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def finish_request(self, request, _):
        try:
            self.greet(request, self.tls)
            with self.tls.wrap_socket(request, server_side=True) if self.tls else request as line:
                first = line.recv(1)
        except OSError:
            first = b""
        self.trusted.put(first not in (b"", b"\x16"))  # 0x16 begins a TLS handshake.

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Transport(Deployment):
    def openssl(self, words):
        self.run_program(need("openssl"), *words.split())

    def certificate(self, host="localhost", signer="-CA ca.pem -CAkey ca.key", days=2):
        self.openssl(f"req -new -key leaf.key -subj /CN={host} -out leaf.csr "
                     f"-addext subjectAltName=DNS:{host},DNS:db.{host}")
        self.openssl(f"x509 -req -in leaf.csr {signer} -days {days} -copy_extensions copy -out leaf.pem")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.folder / "leaf.pem", self.folder / "leaf.key")
        return context

    def certificates(self):
        for name in ("ca", "stranger", "leaf"):
            self.openssl(f"req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN={name} "
                         f"-keyout {name}.key -out {name}.pem")
        return {"valid": self.certificate(),
                "wrong host": self.certificate(host="other.example"),
                "self-signed": self.certificate(signer="-key leaf.key"),
                "expired": self.certificate(days=-1),
                "unknown authority": self.certificate(signer="-CA stranger.pem -CAkey stranger.key"),
                "plain server": None}

    def expect_verification(self, backend, greet=lambda *_: None, store="sqlite:app.db", route=""):
        if not any(BUILD.glob(f"src/*/*/libpostrider_{backend}.a")):
            self.skipTest(f"this build has no {backend}")
        for case, tls in self.certificates().items():
            with self.subTest(case), Impostor(greet, tls) as server:
                port = server.server_address[1]
                self.configure(route and '[[routes]]\nname = "copy"\n' + route.format(port=port)
                               + '\nca_file = "ca.pem"\nconnect_timeout = "1m"')
                self.sql("UPDATE outbox_partitions SET owner = NULL, leased_until = NULL, crashes = 0")
                self.emit(type="copy", payload="canary")
                relay = self.spawn(BUILD / "bin/postrider", "relay", "--loop", "--store", store.format(port=port),
                                   stderr=None)
                trusted = server.trusted.get(timeout=PATIENCE)
                relay.kill()
                relay.wait()
                self.assertEqual(trusted, case == "valid")

    def test_S16_postgres_on_another_host_is_verified_without_being_asked(self):
        self.expect_verification("store_postgres", greet_as_postgres, store=(
            "postgresql://u:canary@db.localhost:{port}/d?hostaddr=127.0.0.1&sslrootcert=ca.pem&gssencmode=disable"))

    def test_S16_mariadb_trusts_only_a_valid_certificate(self):
        # To the client, the name in lower case means the Unix socket.
        self.expect_verification("store_mariadb", greet_as_mariadb,
                                 store="mariadb://u:canary@LOCALHOST:{port}/d?tls=verify&tls_ca=ca.pem")

    def test_S16_amqps_trusts_only_a_valid_certificate(self):
        self.expect_verification("publisher_amqp", route='to = "amqps://u:canary@localhost:{port}"\n[routes.amqp]')

    def test_S16_kafka_trusts_only_a_valid_certificate(self):
        self.expect_verification("publisher_kafka", route='to = "kafkas://localhost:{port}"\n[routes.kafka]')

    def test_S16_nats_trusts_only_a_valid_certificate(self):
        self.expect_verification("publisher_nats", greet_as_nats,
                                 route='to = "nats+tls://u:canary@localhost:{port}"\n[routes.nats]')

    def test_S16_https_trusts_only_a_valid_certificate(self):
        self.expect_verification("publisher_http",
                                 route='to = "https://localhost:{port}"\n[routes.http]\nallow = ["127.0.0.1"]')

    def test_S17_no_spelling_of_this_host_is_connected_to(self):
        listener = self.enterContext(socket.create_server(("", 0)))
        numbers = """127.0.0.1 127.1 127.0.1 127.0.0.2 127.255.255.254 2130706433 0x7f000001 0X7F000001 017700000001
            0177.0.0.1 0177.1 0x7f.0.0.1 0x7f.1 0x7f.0x0.0x0.0x1 0177.0x0.0.01 127.000.000.001 127.0x1 127.65537
            0 0.0 0.0.0.0 0x0 00 000177.0.0.1 0x00007f.1 %31%32%37.0.0.1 127%2e0%2e0%2e1""".split()
        mapped = """::ffff:127.0.0.1 ::FFFF:7F00:1 0:0:0:0:0:ffff:7f00:0001 ::ffff:0.0.0.0 ::ffff:0:0
            0::ffff:127.1.2.3 0000::ffff:7f00:1""".split()
        names = "localhost LOCALHOST a.localhost %6cocalhost a.example@localhost a.example:80@127.1".split()
        self.emit(type="copy")
        for host in numbers + [f"[{each}]" for each in mapped] + names:
            self.configure(f'[[routes]]\nname = "copy"\nto = "https://{host}:{listener.getsockname()[1]}/"')
            done = subprocess.run([BUILD / "bin/postrider", "relay"], cwd=self.folder, env=self.environment,
                                  capture_output=True, timeout=3 * PATIENCE, check=False)
            self.assertIn(done.returncode, (75, 78), (host, done))
            self.assertEqual(select.select([listener], [], [], 0)[0], [], host)

    def test_S18_an_endless_answer_is_cut_off_and_not_quoted(self):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        listener.settimeout(PATIENCE)
        self.receiver.url = f"http://127.0.0.1:{listener.getsockname()[1]}"
        self.configure()
        relay = self.start("relay", "--loop")
        for head, part in [(b"X: ", b"canary"), (b"", b"X: canary\r\n"), (b"\r\n", b"canary"),
                           (b"Transfer-Encoding: chunked\r\n\r\n", b"6\r\ncanary\r\n")]:
            self.emit()
            with listener.accept()[0] as line, self.assertRaises(ConnectionError, msg=head):
                line.recv(65536)
                line.sendall(b"HTTP/1.1 500 \x1b[2J\r\n" + head)
                for _ in range(1000):
                    line.sendall(part * 20_000)
        listener.close()

        self.assertEqual(relay.stop(), 0)
        self.assertNotRegex(relay.log.read_text(), "canary|\x1b")

    def test_S23_a_header_of_an_event_cannot_add_one_to_the_request(self):
        self.receiver = self.enterContext(Recorder())
        self.configure()
        for cut in ("\r\n", "\n", "\r", "\0"):
            self.emit(headers=json.dumps({"a": f"b{cut}Injected: 1"}))
            self.emit(headers=json.dumps({f"a: b{cut}Injected": "1"}))
        self.emit(payload="harmless")

        self.cli("relay", "--drain")

        self.assertIn(b"harmless", [request.body for request in self.receiver.requests])
        for request in self.receiver.requests:
            self.assertNotIn("Injected", request.headers)
            self.assertNotIn("\0", str(request.headers))

    def test_S24_another_implementation_verifies_the_signature_over_id_time_and_body(self):
        self.receiver = self.enterContext(Recorder())
        self.configure()
        body = b'{ "a" : 1.0 }\r\n\0\xff'
        event = self.emit(payload=None, payload_bytes=body)

        self.cli("relay")

        request = eventually(lambda: self.receiver.requests)[0]
        key = base64.b64decode(self.environment["HOOK_SECRET"].removeprefix("whsec_"))
        signature = hmac.digest(key, f"{event}.{request.headers['webhook-timestamp']}.".encode() + body, "sha256")
        self.assertEqual((request.body, request.headers["webhook-id"]), (body, event))
        self.assertEqual(request.headers["webhook-signature"], "v1," + base64.b64encode(signature).decode())
