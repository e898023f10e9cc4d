"""Processes that start while their database is down, silent or full."""

import contextlib
import os
import re
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from typing import Any
from unittest import mock

import daemons
import own_servers as servers
from own_servers import BUILD, PATIENCE, PROGRAM, SOURCE, eventually, need

POOL_SIZE = 5
WORK = BUILD / "tests/clients/work"
CLIENTS = {"python": [sys.executable, SOURCE / "tests/clients/python/conformance_handler.py"],
           "typescript": ["node", WORK / "conformance_handler.mjs"], "go": [WORK / "actor", "conformance"]}


class Door(daemons.Address):
    """Holds new connections until `answers` is set, or refuses their login as a hosted pooler does."""

    def __init__(self, target: int) -> None:
        self.answers, self.refusal = threading.Event(), ""
        self.answers.set()
        super().__init__(target)

    def finish_request(self, request: Any, address: Any) -> None:
        self.answers.wait()
        if not (refusal := self.refusal):
            super().finish_request(request, address)
            return
        with contextlib.suppress(OSError):
            while len(request.recv(4096)) == len(b"sizecode"):  # The client asks for encryption.
                request.sendall(b"N")
            fields = f"SFATAL\0CXX000\0M{refusal}\0\0".encode()
            request.sendall(b"E" + (4 + len(fields)).to_bytes(4, "big") + fields)


class Outages(daemons.Daemons):
    def setUp(self) -> None:
        super().setUp()
        self.use(self.enterContext(servers.Postgres(self.fixture_port("postgres"))))
        self.user = f"{self.database.name}_limited"
        self.sql.run(f"CREATE ROLE {self.user} LOGIN IN ROLE postgres")
        self.addCleanup(self.sql.run, f"DROP ROLE {self.user}")
        self.door = self.enterContext(Door(self.database.port))
        self.port = self.door.port
        self.enterContext(mock.patch.dict(
            os.environ, POSTRIDER=str(PROGRAM), PYTHONPATH=str(SOURCE / "clients/python"),
            POSTRIDER_RELAY_STORE_TIMEOUT="3s", POSTRIDER_STORE=self.database.url(self.user, self.port)))

    def use_pgbouncer(self) -> None:
        self.port = self.enterContext(servers.free_port())
        self.folder.chmod(0o755)
        (self.folder / "pool.ini").write_text(
            f"[databases]\n* = host=127.0.0.1 port={self.door.port} user={self.user}\n[pgbouncer]\n"
            f"listen_addr = 127.0.0.1\nlisten_port = {self.port}\nunix_socket_dir =\nauth_type = any\n"
            f"pool_mode = transaction\ndefault_pool_size = {POOL_SIZE}\nserver_login_retry = 1\n")
        user = ["-u", "nobody"] if os.geteuid() == 0 else []
        self.enterContext(servers.running(need("/usr/sbin/pgbouncer"), *user, "pool.ini", cwd=self.folder,
                                          stderr=subprocess.DEVNULL))

        def listens() -> bool:
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", self.port)) == 0
        eventually(listens)
        os.environ["POSTRIDER_STORE"] = self.database.url(self.user, self.port)

    @contextlib.contextmanager
    def outage(self, kind: str) -> Iterator[str]:
        """Yields a pattern for the reason that a process should log."""
        is_direct = self.port == self.door.port
        with contextlib.ExitStack() as ending:
            if kind == "down":
                self.door.move(None)
                ending.callback(setattr, self.door, "target", self.database.port)
                yield "cannot connect" if is_direct else "did not answer|was refused"
            elif kind == "silent":
                self.door.answers.clear()
                ending.callback(self.door.answers.set)
                yield "did not answer"
            elif is_direct:
                self.sql.run(f"ALTER ROLE {self.user} CONNECTION LIMIT 0")
                ending.callback(self.sql.run, f"ALTER ROLE {self.user} CONNECTION LIMIT -1")
                yield "too many connections"
            else:
                for _ in range(POOL_SIZE):
                    connection = servers.Postgres(self.port).connect(self.database.name)
                    ending.enter_context(servers.Session(connection)).run("BEGIN")
                yield "pooler before it has a free connection"

    def assert_waits(self, process: Any, reason: str) -> None:
        eventually(lambda: re.search(reason, process.log()) or process.poll() is not None, 0.1)
        self.assertIsNone(process.poll(), process.log())

    def start_client(self, language: str) -> Any:
        (self.folder / language).mkdir()
        program, *words = CLIENTS[language]
        with mock.patch.dict(os.environ, CONFORMANCE_DIR=language):
            return self.start(*words, program=program)

    def check_daemons(self, kind: str, *languages: str) -> None:
        self.webhook_port = self.enterContext(servers.free_port())
        self.write(0)
        self.sql.run("SELECT postrider_enqueue('default', 'ship', '{}')")
        with self.outage(kind) as reason:
            processes = [self.start("relay", "--loop"),
                         self.start("worker", "--queue", "default", "--exec", "touch", "worked"),
                         self.start("receive", "--listen", f"127.0.0.1:{self.webhook_port}", "--consumer", "billing",
                                    "--exec", "touch", "received"), *map(self.start_client, languages)]
            for process in processes:
                self.assert_waits(process, reason)
        self.assert_all_arrive_in_order(1)
        eventually(lambda: self.post(1))
        eventually(lambda: (self.folder / "worked").exists() and (self.folder / "received").exists())
        clients = dict(zip(languages, processes[3:], strict=True))
        while clients:  # They share a queue, so each one leaves after its job.
            self.sql.run("SELECT postrider_enqueue('conformance', 'echo', '{}')")
            for language in eventually(lambda: [each for each in clients if any((self.folder / each).iterdir())]):
                self.stop(clients.pop(language))


class OnPostgres(Outages):
    def test_daemons_wait_for_a_database_that_is_down(self) -> None:
        self.check_daemons("down", "python")

    def test_they_quote_a_pooler_and_stop_on_request(self) -> None:
        self.door.refusal = "Max client connections reached"
        self.assertIn(self.door.refusal, self.cli("status", code=69))
        for process in (self.start("relay", "--loop"), self.start_client("python")):
            self.assert_waits(process, self.door.refusal)
            self.stop(process)

    def test_a_mistake_is_not_waited_for(self) -> None:
        self.assertIn("sslmode", self.cli("relay", "--loop", "--store", f"{self.database.url()}?sslmode=verify-full",
                                          code=69))
        for refusal in ('database "gone" does not exist', "(EAUTHQUERY) user not found in the database",
                        "(ESSLREQUIRED) SSL connection is required", "(ENOIDENTIFIER) no tenant identifier provided",
                        "Tenant or user not found", "(ENOTFOUND) tenant/user app.shop not found"):
            self.door.refusal = refusal
            self.cli("relay", "--loop", code=os.EX_CONFIG)
        self.door.refusal = "Couldn't connect to compute node"
        worker = self.start("worker", "--queue", "default", "--exec", "true")
        self.assert_waits(worker, self.door.refusal)
        self.door.refusal = "password authentication failed for user"
        self.assertEqual(worker.wait(PATIENCE), os.EX_NOPERM)

    def test_a_parameter_of_a_newer_libpq_works_or_is_named(self) -> None:
        for name, value in (("load_balance_hosts", "random"), ("oauth_client_secret", "c4n4ry")):
            done = subprocess.run([PROGRAM, "status", "--store", f"{self.database.url()}?{name}={value}"],
                                  cwd=self.folder, capture_output=True, text=True, timeout=PATIENCE, check=False)
            self.assertTrue(done.returncode == 0 or f"{name} needs a newer libpq" in done.stderr, done.stderr)
            self.assertNotRegex(done.stderr, "password|c4n4ry")

    def test_a_worker_that_idles_in_an_outage_has_failed(self) -> None:
        code = "import postrider as p; p._session.FIRST_FETCH_SECONDS = 2; p.Worker().work(idle_timeout=0)"
        with self.outage("down"):
            worker = self.start("-c", code, program=sys.executable)
            self.assertEqual(worker.wait(PATIENCE), 1)
        self.assertIn("the idle timeout passed", worker.log())


class OnPostgresWithClients(Outages):
    def check(self, kind: str) -> None:
        self.check_daemons(kind, *CLIENTS)

    def test_down(self) -> None:
        self.check("down")

    def test_silent(self) -> None:
        self.check("silent")

    def test_full(self) -> None:
        self.check("full")

    def test_down_behind_pgbouncer(self) -> None:
        self.use_pgbouncer()
        self.check("down")

    def test_silent_behind_pgbouncer(self) -> None:
        self.use_pgbouncer()
        self.check("silent")

    def test_full_behind_pgbouncer(self) -> None:
        self.use_pgbouncer()
        self.check("full")

    def test_a_program_that_gives_up_unasked_fails_its_client(self) -> None:
        os.environ["POSTRIDER"] = "sh -c 'read hello; exit 75'"
        for language in CLIENTS:
            client = self.start_client(language)
            self.assertNotEqual(client.wait(PATIENCE), 0, language)
            self.assertIn("75", client.log())


class OnPostgresWithApp(OnPostgresWithClients):
    def check(self, kind: str) -> None:
        self.configure("")
        self.sql.run((SOURCE / "examples/cpp/orders/schema.sql").read_text())
        with self.outage(kind) as reason:
            app = self.start("1", program=BUILD / "examples/orders")
            self.assert_waits(app, reason)
        eventually(lambda: self.sql.count("ledger WHERE entry = 'invoiced'") or app.poll() is not None, 0.1)
        self.assertIsNone(app.poll(), app.log())
