"""The IAM tokens of Amazon RDS, as a server receives them, against botocore's for the same time."""

import contextlib
import select
import socket
import socketserver
import struct
import subprocess
import threading
import time
import urllib.parse

import servers
from harness import BUILD, PATIENCE, SOURCE, Deployment, eventually, need

KEYS = {"AWS_ACCESS_KEY_ID": "AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY": "c4n4ry/secret+key",
        "AWS_EC2_METADATA_DISABLED": "true", "AWS_REGION": "us-east-1"}
BOTOCORE = """
import datetime, sys, unittest.mock
import botocore.session
port, user, region, time = sys.argv[1:]
client = botocore.session.get_session().create_client("rds", region_name=region)
now = datetime.datetime.strptime(time, "%Y%m%dT%H%M%SZ")
with unittest.mock.patch("botocore.auth.get_current_datetime", lambda: now):
    print(client.generate_db_auth_token("127.0.0.1", int(port), user))
"""


def ask_for_password(line, stream):
    line.sendall(b"R" + struct.pack("!II", 8, 3))
    return stream.read(struct.unpack("!xI", stream.read(5))[0] - 4)


def postgres_password(line, stream):
    while stream.read(struct.unpack("!I", stream.read(4))[0] - 4)[:2] != b"\0\3":
        line.sendall(b"N")  # neither TLS nor GSSAPI
    return ask_for_password(line, stream)


def mysql_password(line, stream):
    def exchange(number, packet):
        line.sendall(len(packet).to_bytes(3, "little") + bytes([number]) + packet)
        return stream.read(int.from_bytes(stream.read(4)[:3], "little"))
    # Protocol 10, with the capabilities PROTOCOL_41, SECURE_CONNECTION and PLUGIN_AUTH.
    exchange(0, b"\x0a8.4.0\0\1\0\0\0" + b"s" * 8 + b"\0\x01\x82\x2d\2\0\x08\0\x15" + bytes(10) + b"s" * 12
             + b"\0mysql_native_password\0")
    return exchange(2, b"\xfemysql_clear_password\0")


def parts_of(token):
    address, query = token.split("?")
    return address, dict(each.split("=") for each in query.split("&"))


def next_token(server, read_password):
    with server.accept()[0] as line, line.makefile("rb") as stream:
        return parts_of(read_password(line, stream).rstrip(b"\0").decode())


class WithKeys:
    def add_token(self, *_):
        return None  # The admin API is not used, and making tokens takes time.

    def setUp(self):
        super().setUp()
        self.environment = {name: value for name, value in self.environment.items() if not name.startswith("AWS_")}
        self.environment |= KEYS | {"HOME": str(self.folder)}


class Tokens(WithKeys, Deployment):
    def assert_token(self, scheme, read_password, user, region, parameters="", **variables):
        self.environment |= variables
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        server.settimeout(PATIENCE)
        port = server.getsockname()[1]
        self.spawn(BUILD / "bin/postrider", "status", "--store",
                   f"{scheme}://{urllib.parse.quote(user)}@127.0.0.1:{port}/shop?aws_iam=true{parameters}",
                   stderr=subprocess.DEVNULL)
        ours = next_token(server, read_password)

        moto = subprocess.run([SOURCE / "scripts/fetch-moto", "--where"], capture_output=True, text=True, check=False)
        python = need(moto.stdout.strip() or "the Python of scripts/fetch-moto")
        theirs = self.run_program(python, "-c", BOTOCORE, str(port), user, region, ours[1]["X-Amz-Date"])
        self.assertEqual(ours, parts_of(theirs.strip()))

    def test_postgresql_gets_the_token_that_botocore_makes(self):
        self.assert_token("postgresql", postgres_password, "relay", "us-east-1")

    def test_mysql_gets_it_too_with_temporary_credentials_and_any_user(self):
        self.assert_token("mysql", mysql_password, "a b+é@c", "eu-west-1", "&aws_region=eu-west-1",
                          AWS_SESSION_TOKEN="c4n4ry/session+token==")

    def test_the_region_comes_from_the_host_unless_that_is_global(self):
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        server.settimeout(PATIENCE)
        for place, region in (("abc.eu-west-1", "eu-west-1"), ("global-abc.global", "us-east-1")):
            # With hostaddr, the name is not looked up.
            status = self.spawn(BUILD / "bin/postrider", "status", "--store",
                                f"postgresql://relay@shop.{place}.rds.amazonaws.com:{server.getsockname()[1]}/shop"
                                "?aws_iam=true&hostaddr=127.0.0.1&sslmode=disable", stderr=subprocess.DEVNULL)
            self.assertIn(f"%2F{region}%2Frds-db", next_token(server, postgres_password)[1]["X-Amz-Credential"])
            status.kill()

    def test_a_url_for_which_no_token_can_be_made_is_refused(self):
        for url, reason in (("postgresql://a:c4n4ry@127.0.0.1:1/d?aws_iam=true", "no password"),
                            ("postgresql://a@127.0.0.1:1/d?aws_iam=true&port=2", "one host"),
                            ("postgresql://127.0.0.1:1/d?aws_iam=true", "with a user"),
                            ("mysql://a@127.0.0.1:1/d?aws_iam=true&aws_region=EU%20WEST", "region"),
                            ("mysql://a@127.0.0.1:1/d?aws_profile=shop", "without aws_iam")):
            self.assertIn(reason, self.cli("status", "--store", url, code=78))


class Gate(socketserver.BaseRequestHandler):
    """Asks for a password and notes it, then connects the client to a PostgreSQL server that asks for none."""

    def handle(self):
        client = self.request
        with contextlib.suppress(OSError, struct.error), socket.create_connection(self.server.database) as database:
            length = client.recv(4, socket.MSG_WAITALL)
            database.sendall(length + client.recv(struct.unpack("!I", length)[0] - 4, socket.MSG_WAITALL))
            with client.makefile("rb") as stream:
                self.server.tokens.append(parts_of(ask_for_password(client, stream).decode())[1])
            while True:
                ready = select.select([client, database], [], [])[0][0]
                if not (data := ready.recv(65536)):
                    return
                (database if ready is client else client).sendall(data)


class OnPostgres(WithKeys, servers.Postgres):
    def test_a_relay_signs_a_new_token_when_it_connects_again(self):
        gate = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Gate))
        gate.daemon_threads, gate.database, gate.tokens = True, ("127.0.0.1", self.port), []
        threading.Thread(target=gate.serve_forever, daemon=True).start()
        self.addCleanup(gate.shutdown)
        self.environment["POSTRIDER_STORE"] = (f"postgresql://{self.OWNER}@127.0.0.1:{gate.server_address[1]}/"
                                               f"{self.name}?aws_iam=true&sslmode=disable&gssencmode=disable")
        self.start("relay", "--loop")
        self.emit(payload="1")
        eventually(lambda: "1" in self.receiver.accepted)

        old = max(token["X-Amz-Date"] for token in gate.tokens)
        time.sleep(1.1)  # A token has its time in whole seconds.
        self.sql("""SELECT pg_terminate_backend(pid) FROM pg_stat_activity
                    WHERE datname = current_database() AND pid <> pg_backend_pid()""")
        self.emit(payload="2")
        eventually(lambda: "2" in self.receiver.accepted)
        self.assertGreater(max(token["X-Amz-Date"] for token in gate.tokens), old)
