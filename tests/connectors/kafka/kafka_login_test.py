"""Which token reaches a Kafka broker. The broker is a double that reads the login and then refuses it."""

import base64
import contextlib
import http.server
import os
import select
import socket
import socketserver
import ssl
import struct
import subprocess
import threading
import unittest.mock
import urllib.parse

from own_servers import ProgramTest, need

METADATA, SASL_HANDSHAKE, API_VERSIONS, SASL_AUTHENTICATE = 3, 17, 18, 36
UNSUPPORTED_VERSION, AUTHENTICATION_FAILED = 35, 58


class Broker(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError):
            while size := self.rfile.read(4):
                request = self.rfile.read(int.from_bytes(size))
                response = request[4:8] + self.answer(*struct.unpack(">hh", request[:4]), request)
                self.wfile.write(len(response).to_bytes(4) + response)

    def answer(self, api, version, request):
        if api == API_VERSIONS and version > 0:
            return struct.pack(">hi", UNSUPPORTED_VERSION, 0)
        if api == API_VERSIONS:
            return struct.pack(">hi9h", 0, 3, METADATA, 0, 4, SASL_HANDSHAKE, 0, 1, SASL_AUTHENTICATE, 0, 0)
        if api == SASL_HANDSHAKE:
            return struct.pack(">hih", 0, 1, 11) + b"OAUTHBEARER"
        self.server.tokens.append(request.partition(b"auth=Bearer ")[2].partition(b"\1")[0].decode())
        return struct.pack(">hhi", AUTHENTICATION_FAILED, -1, 0)


class TokenEndpoint(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"access_token": "c4n4ry", "expires_in": 60}')

    def log_message(self, *_):
        pass


class KafkaLogin(ProgramTest):
    def setUp(self):
        super().setUp()
        self.certificate, key = self.folder / "certificate.pem", self.folder / "key.pem"
        subprocess.run([need("openssl"), "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=localhost",
                        "-addext", "subjectAltName=DNS:localhost", "-keyout", key, "-out", self.certificate],
                       check=True, capture_output=True)
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(self.certificate, key)
        self.broker = self.serve(Broker)
        self.broker.tokens = []

    def serve(self, handler):
        server = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), handler))
        server.daemon_threads = True
        server.socket = self.tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=[0.05]).start()
        self.addCleanup(server.shutdown)
        return server

    def log_in(self, keys, **variables):
        """Returns what `route test` says. The program sees none of this host's AWS or proxy settings."""
        self.configure(f'store = "sqlite:shop.db"\n[[routes]]\nname = "orders"\n'
                       f'to = "kafkas://localhost:{self.broker.server_address[1]}"\n'
                       f'[routes.kafka]\nca_file = "{self.certificate}"\n{keys}')
        aws = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        aws_url = f"http://127.0.0.1:{aws.getsockname()[1]}"
        environment = {name: value for name, value in os.environ.items() if name.startswith("POSTRIDER_TEST")}
        environment |= {"HOME": str(self.folder), "AWS_ENDPOINT_URL": aws_url,
                        "AWS_EC2_METADATA_SERVICE_ENDPOINT": aws_url, **variables}
        with unittest.mock.patch.dict(os.environ, environment, clear=True):
            said = " ".join(self.cli("route", "test", "orders", code=1).split())
        self.assertNotIn("c4n4ry", said)
        self.assertEqual(select.select([aws], [], [], 0)[0], [], "STS or the instance was asked")
        return said

    def test_the_token_endpoint_is_trusted_by_ssl_cert_file(self):
        keys = ('sasl_mechanism = "OAUTHBEARER"\nusername = "id"\npassword = "c4n4ry"\n'
                f'oauth_token_url = "https://localhost:{self.serve(TokenEndpoint).server_address[1]}/token"')
        self.assertIn("No OAuth token was obtained", self.log_in(keys))

        self.assertIn("Kafka refused the login", self.log_in(keys, SSL_CERT_FILE=str(self.certificate)))

        self.assertEqual(set(self.broker.tokens), {"c4n4ry"})

    def test_the_iam_login_is_a_url_that_the_aws_credentials_have_signed(self):
        keys = 'sasl_mechanism = "AWS_MSK_IAM"\naws_region = "eu-west-1"'
        self.assertIn("No AWS credentials were found", self.log_in(keys))

        said = self.log_in(keys, AWS_ACCESS_KEY_ID="AKIDEXAMPLE", AWS_SECRET_ACCESS_KEY="c4n4ry")

        self.assertIn("Kafka refused the IAM login", said)
        url = urllib.parse.unquote(base64.urlsafe_b64decode(self.broker.tokens[0] + "==").decode())
        self.assertRegex(url, r"Credential=AKIDEXAMPLE/\d{8}/eu-west-1/kafka-cluster/aws4_request")
