"""Relay, worker and commands behind PgBouncer in transaction mode, beside an application."""

import contextlib
import os
import socket
import subprocess

import application
from harness import BUILD, JOB_ROUTE, eventually, need

LEFTOVERS = """
    SELECT name || '=' || setting FROM pg_settings WHERE source = 'session'
      AND name NOT IN ('application_name', 'client_encoding', 'DateStyle', 'TimeZone', 'standard_conforming_strings')
    UNION ALL SELECT 'prepared ' || name FROM pg_prepared_statements
    UNION ALL SELECT 'listening ' || pg_listening_channels()
    UNION ALL SELECT 'lock ' || classid FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()"""


class OnPostgres(application.Postgres):
    def start_pooler(self, size, more=""):
        """From now on, commands and new cursors connect through the pooler."""
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            port = probe.getsockname()[1]
        self.folder.chmod(0o755)
        (self.folder / "pgbouncer.ini").write_text("\n".join([
            "[databases]", f"* = host=127.0.0.1 port={self.port} user={self.OWNER}", "[pgbouncer]",
            "listen_addr = 127.0.0.1", f"listen_port = {port}", "unix_socket_dir =", "auth_type = any",
            "pool_mode = transaction", f"default_pool_size = {size}", more, ""]))
        program = "/usr/sbin/pgbouncer" if os.path.exists("/usr/sbin/pgbouncer") else "pgbouncer"
        self.spawn(need(program), *(["-u", "nobody"] if os.geteuid() == 0 else []), "pgbouncer.ini",
                   stderr=subprocess.DEVNULL)

        def listens():
            with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)):
                return True
        eventually(listens)
        self.port = port
        self.act_as(self.OWNER)

    def assert_nothing_left(self, sessions):
        cursors = [self.writer() for _ in range(sessions)]
        for cursor in cursors:  # Each transaction takes another session of the pool.
            cursor.execute("BEGIN")
            cursor.execute(LEFTOVERS)
            self.assertEqual(cursor.fetchall(), [])
        for cursor in cursors:
            cursor.execute("COMMIT")

    def use_everything(self):
        self.configure(JOB_ROUTE)
        self.cli("migrate", "--down-to", "0", "--yes")
        self.create_outbox()
        self.cli("migrate", "--adopt", "app_outbox")
        self.cli("source", "create", "notify")
        self.environment |= {"POSTRIDER_RELAY_SOURCE": "notify", "POSTRIDER_RELAY_SHARE": "true"}
        for number in ("1", "2"):
            self.sql("INSERT INTO outbox_events (type, payload) VALUES ('order.a', ?)", number)
            self.assertEqual(self.relay(), [number])

        daemons = [self.start("relay", "--loop"), self.start("worker", "--queue", "parcels", "--exec", "true")]
        self.sql("INSERT INTO app_outbox (event_type, payload) VALUES ('order.a', '3'), ('parcel.sent', '4')")
        eventually(lambda: "3" in self.delivered("payload"))
        eventually(lambda: self.sql("SELECT 1 FROM outbox_deliveries WHERE status = 'completed'"))
        for command in ("status", "events", "job list", "route pause all", "verify", "purge"):
            self.cli(*command.split())
        self.assertEqual(self.findings("pooler")["pooler_in_transaction_mode"]["severity"], "note")
        for daemon in daemons:
            daemon.await_record("pooler_in_transaction_mode")
            self.assertEqual(daemon.stop(), 0)
            self.assertNotIn('"level":"error"', daemon.log.read_text())

    def test_everything_works_through_one_session_and_leaves_nothing_in_it(self):
        self.start_pooler(1)
        self.use_everything()
        self.assert_nothing_left(1)

    def test_daemons_that_start_at_a_full_pooler_wait(self):
        self.configure(JOB_ROUTE)
        self.sql("INSERT INTO outbox_events (type, payload) VALUES ('parcel.sent', '1')")
        self.start_pooler(2, "max_client_conn = 12")
        others = [self.writer() for _ in range(12)]
        for words in (["relay", "--loop"], ["worker", "--queue", "parcels", "--exec", "true"]):
            path = self.folder / f"{words[0]}.log"
            with path.open("w") as log:
                self.spawn(BUILD / "bin/postrider", *words, stderr=log)
            eventually(lambda path=path: "max_client_conn" in path.read_text())
        for cursor in others:
            cursor.connection.close()
        eventually(lambda: self.sql("SELECT 1 FROM outbox_deliveries WHERE status = 'completed'"))

    def test_everything_works_when_each_transaction_gets_another_session(self):
        self.start_pooler(4, "server_round_robin = 1")
        self.assert_nothing_left(4)  # This also fills the pool.
        self.use_everything()
        self.assert_nothing_left(4)
