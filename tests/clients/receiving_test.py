"""A client's inbox under `postrider receive` on PostgreSQL, with the actors and drivers of contract_test.py.

The actors register the inbox itself for the type `typed`. transactions_test.py describes the steps of a payload.
"""

import contextlib
import json
import os
import socket
import subprocess
import unittest
import urllib.parse

import contract_test
from contract_test import DRIVERS, LANGUAGE, SOURCE, Fixture, eventually
from harness import need
from postgres_wire import Wire

FULL = bool(os.environ.get("POSTRIDER_TEST_FULL"))
MERGING_DRIVERS = {"psycopg", "psycopg_async", "pg", "pgx"}
GATE = "sql SELECT pg_advisory_xact_lock_shared(7)"
ODD_ID = "msg-'\"\\ %s ? $1 :p0 @ é😀"


def setUpModule():
    global db, broker
    contract_test.setUpModule()
    db = contract_test.db
    db.folder.chmod(0o755)
    script, folder = SOURCE / "scripts/servers/redis", db.folder / "redis"
    broker = subprocess.check_output([script, "start", folder], text=True).strip()
    unittest.addModuleCleanup(subprocess.run, [script, "stop", folder], check=True)


def redis(*commands):
    """Runs the commands in one transaction."""
    lines = [" ".join(json.dumps(str(word), ensure_ascii=False) for word in each) for each in commands]
    return subprocess.run(["redis-cli", "-u", broker], input="\n".join(["MULTI", *lines, "EXEC"]), encoding="utf-8",
                          check=True, capture_output=True).stdout


class Receiving(Fixture):
    def setUp(self):
        super().setUp()
        redis(["DEL", "orders"], ["XGROUP", "CREATE", "orders", "billing", "0", "MKSTREAM"])
        self.wire = self.enterContext(Wire(self.database_port()))
        self.variables = {"ACTOR_STORE": db.url.replace(f":{db.connection.info.port}/", f":{self.wire.port}/"),
                          "ACTOR_BROKER": broker, "ACTOR_QUEUE": "orders", "ACTOR_POOL_SIZE": "6",
                          "POSTRIDER_RECEIVE_RETRY_DELAYS": "none"}
        if self.driver == "asyncpg":  # With a pool, its actor only runs jobs.
            del self.variables["ACTOR_POOL_SIZE"]

    def database_port(self):
        return urllib.parse.urlsplit(db.url).port

    def receiving(self, **variables):
        return self.handlers("receive", **self.variables | variables)

    def send(self, *messages):
        """A message is its name, its key, and its steps."""
        redis(*(["XADD", "orders", "*", "postrider-id", ODD_ID + name, "postrider-type", "typed", "ce_partitionkey",
                 key, "payload", json.dumps({"name": name, "steps": steps})] for name, key, *steps in messages))

    def count(self, rows):
        return db.sql(f"SELECT count(*) FROM {rows}")[0][0]

    def await_effects(self, count):
        eventually(lambda: self.count("effects") >= count)

    def stored(self):
        return {name.removeprefix(ODD_ID): (status, code) for name, status, code in db.sql(
            "SELECT message_id, status, failure_code FROM @inbox_messages")}

    def close_gate(self):
        db.sql("SELECT pg_advisory_lock(7)")
        self.addCleanup(self.open_gate)

    def open_gate(self):
        db.sql("SELECT pg_advisory_unlock_all()")

    def await_gate(self):
        eventually(lambda: self.count("pg_locks WHERE locktype = 'advisory' AND objid = 7 AND NOT granted"))

    def assert_each_once_and_in_order(self, messages):
        key_of = {name: key for name, key, *_ in messages}
        self.assertEqual(sorted(self.effects(), key=key_of.get), sorted(key_of, key=key_of.get))
        self.assertEqual({name for name, in db.sql("SELECT message_id FROM @inbox_receipts")},
                         {ODD_ID + name for name in key_of})


class RoundTrips(Receiving):
    def test_a_message_needs_one_round_trip_before_its_handler_and_one_after_it(self):
        messages = [(f"m{number}", number % 10) for number in range(60)]
        self.send(*messages)
        with self.receiving():
            self.await_effects(len(messages))
        self.assert_each_once_and_in_order(messages)

        # Each of the first four messages needs two, and the lookups grow with the fetches. It would be three each.
        about_messages = [trip for trips in self.wire.of_program for trip in trips if b"msg-" in trip]
        self.assertLess(len(about_messages), len(messages) / 2)
        if self.driver not in MERGING_DRIVERS:
            return
        own = [trip for trips in self.wire.of_client for trip in trips
               if any(word in trip.upper() for word in (b"BEGIN", b"INBOX", b"SAVEPOINT", b"COMMIT"))]
        if self.driver == "pgx" and any(b"commit\0" in trip for trip in own):  # Before 5.7.2, CLOSE travels alone.
            own = [trip for trip in own if b"CLOSE" not in trip]
        self.assertEqual(len(own), 2 * len(messages))

    def test_a_receipt_that_appears_while_its_message_waits_is_respected(self):
        self.send(("copy", "b"), ("first", "b"))
        with self.receiving():
            self.await_effects(2)
            db.sql("UPDATE @inbox_receipts SET consumer = 'hidden' WHERE message_id LIKE '%copy'")
            self.close_gate()
            self.send(("gate", "b", GATE), ("copy", "b"), ("forged", "b"), ("last", "b"))
            self.await_gate()
            db.sql("UPDATE @inbox_receipts SET consumer = 'billing' WHERE consumer = 'hidden'")
            db.sql("INSERT INTO @inbox_receipts (consumer, source, message_id, content_hash) SELECT consumer, source,"
                   " replace(message_id, 'copy', 'forged'), content_hash FROM @inbox_receipts"
                   " WHERE message_id LIKE '%copy'")
            self.open_gate()
            self.await_effects(4)
        self.assertEqual(self.effects(), ["copy", "first", "gate", "last"])
        self.assertEqual(self.stored(), {"forged": ("failed", "content_conflict")})


class ThroughPgBouncer:
    def database_port(self):
        with socket.create_server(("127.0.0.1", 0)) as probe:
            port = probe.getsockname()[1]
        (db.folder / "pool.ini").write_text(
            f"[databases]\n* = host=127.0.0.1 port={super().database_port()} user=postgres\n[pgbouncer]\n"
            f"listen_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\nauth_type = any\n"
            "pool_mode = transaction\ndefault_pool_size = 4\n")
        user = ["-u", "nobody"] if os.geteuid() == 0 else []
        pooler = self.enterContext(subprocess.Popen([need("/usr/sbin/pgbouncer"), *user, "pool.ini"], cwd=db.folder,
                                                    stderr=subprocess.DEVNULL))
        self.addCleanup(pooler.terminate)

        def listens():
            with socket.socket() as line:
                return line.connect_ex(("127.0.0.1", port)) == 0

        eventually(listens)
        return port

    def receiving(self, **variables):
        return super().receiving(ACTOR_POOLER="1", **variables)


@unittest.skipUnless(LANGUAGE == "python", "only psycopg has such settings")
class PsycopgSettings(Fixture, unittest.TestCase):
    def test_the_transaction_has_the_isolation_level_of_its_connection(self):
        import postrider
        import psycopg
        from postrider import testing

        seen = []
        client = postrider.Client(schema=contract_test.SCHEMA, prefix=contract_test.PREFIX)
        with psycopg.connect(db.url) as connection:
            connection.isolation_level, connection.deferrable = psycopg.IsolationLevel.REPEATABLE_READ, True
            handler = client.inbox(lambda: contextlib.nullcontext(connection))(lambda _, tx: seen.extend(tx.execute(
                "SELECT current_setting('transaction_isolation'), current_setting('transaction_deferrable')",
            ).fetchone()))
            (worker := postrider.Worker()).job("a")(handler)
            testing.run_handler(worker, testing.make_attempt("a"))
            self.assertEqual((seen, connection.info.transaction_status.name), (["repeatable read", "on"], "IDLE"))


def declare(name, driver, *bases):
    globals()[name] = type(name, (*bases, unittest.TestCase), {"driver": driver})


for each in DRIVERS if FULL else DRIVERS[:1]:
    declare(f"With_{each}", each, RoundTrips)
if FULL:
    declare("Pooled", DRIVERS[0], ThroughPgBouncer, RoundTrips)
