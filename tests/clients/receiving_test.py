"""A client's inbox under `postrider receive` on PostgreSQL, with the actors and drivers of contract_test.py.

The actors register the inbox itself for the type `typed`. transactions_test.py describes the steps of a payload.
"""

import contextlib
import json
import os
import pathlib
import signal
import subprocess
import unittest
import urllib.parse

import contract_test
from contract_test import DRIVERS, LANGUAGE, SOURCE, THROWN, Fixture, eventually, start_actor
from round_trips import Wire
from transaction_pooler import transaction_pooler

FULL = bool(os.environ.get("POSTRIDER_TEST_FULL"))
MERGING_DRIVERS = {"psycopg", "psycopg_async", "pg", "pgx", "native", "pqxx"}
UNDER_FAULTS = DRIVERS if LANGUAGE == "cpp" else DRIVERS[:1]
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
        with self.receiving(POSTRIDER_RECEIVE_SHARE_TRANSACTIONS="another.type"):
            self.await_effects(len(messages))
        self.assert_each_once_and_in_order(messages)

        # Each of the first four messages needs two, and the lookups grow with the fetches. It would be three each.
        about_messages = [trip for trips in self.wire.of_program for trip in trips if b"msg-" in trip]
        self.assertLess(len(about_messages), len(messages) / 2)
        if self.driver not in MERGING_DRIVERS:
            return
        own = [trip for trips in self.wire.of_client for trip in trips
               if any(word in trip.upper() for word in (b"BEGIN", b"INBOX", b"SAVEPOINT", b"COMMIT", b"CLOSE "))]
        if self.driver == "pgx" and any(b"commit\0" in trip for trip in own):  # Before 5.7.2, CLOSE travels alone.
            own = [trip for trip in own if b"CLOSE" not in trip]
        per_message = 4 if self.driver == "pqxx" else 2  # It sends its own BEGIN and COMMIT.
        self.assertEqual(len(own), per_message * len(messages))
        if LANGUAGE == "cpp" and "ACTOR_POOLER" not in self.variables:
            self.assertLessEqual(sum(b"inbox_receipts" in trip for trip in own), len(self.wire.of_client), "prepared")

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


class Sharing(Receiving):
    @contract_test.except_in_cpp
    def test_a_renamed_consumer_keeps_its_group_and_its_receipts(self):
        self.send(("before", "a"))
        with self.receiving():
            self.await_effects(1)
        self.send(("before", "a"), ("after", "a"))
        with self.receiving(ACTOR_NEW_NAME="invoices"):
            self.await_effects(2)
        self.assertEqual(self.effects(), ["before", "after"])

    SLOW = "sql SELECT pg_sleep(0.05)"  # The messages behind it form a group meanwhile.

    def setUp(self):
        super().setUp()
        self.variables |= {"POSTRIDER_RECEIVE_SHARE_TRANSACTIONS": "typed", "POSTRIDER_RECEIVE_CONCURRENCY": "16"}

    def introduce_handler(self):
        """Messages share once the receiver has seen a receipt of their handler."""
        self.send(*(messages := [("first", "0"), ("second", "0")]))
        self.await_effects(2)
        return messages

    def around(self, name, *steps):
        """Returns a batch with one message that takes these steps."""
        others = [(f"{name}.{number}", f"other{number}") for number in range(6)]
        return [(f"{name}.slow", "slow", self.SLOW), *others[:2], (name, name, *steps), *others[2:]]

    def test_messages_share_transactions_and_a_failure_affects_only_its_own_message(self):
        failures = {"retried": (["retry"], "again"), "broken": (["sql SELECT 1 / 0"], THROWN),
                    "committed": (["sql COMMIT -- hidden"], THROWN),
                    "undone": (["sql ROLLBACK -- hidden"], THROWN),
                    "undone again": (["sql ROLLBACK -- hidden"], THROWN)}  # The order in a group varies.
        if self.driver != "asyncpg":  # It has no such method.
            failures["discarded"] = (["rollback"], THROWN)
        with self.receiving():
            handled = self.introduce_handler()
            self.send(*(batch := [("slow", "slow", self.SLOW), *((f"m{n}", f"key{n % 8}") for n in range(24))]))
            self.await_effects(len(handled := handled + batch))
            self.assertLess(self.count("(SELECT DISTINCT xmin::text FROM @inbox_receipts) AS commits"), len(handled))

            for name, (steps, _) in failures.items():
                self.send(*(batch := self.around(name, *steps)), (f"{name}.next", name))
                self.await_effects(len(handled := handled + [each for each in batch if each[0] != name]))
                eventually(lambda name=name: f"{name}.next" in self.stored())
            if LANGUAGE == "python" and self.driver != "asyncpg":  # Alone, this rollback undoes nothing.
                self.send(*(batch := self.around("careful", "commit", "rollback")))
                self.await_effects(len(handled := handled + batch))

        self.assert_each_once_and_in_order(handled)
        self.assertEqual(self.stored(), {name: ("failed", code) for name, (_, code) in failures.items()}
                         | {f"{name}.next": ("pending", "behind") for name in failures})
        self.assertEqual(self.count("@outbox_events"), len(handled))
        self.assertIn("so each runs again alone", self.log)

    def test_a_write_after_the_end_of_a_shared_transaction_does_not_take_effect_twice(self):
        steps = ["sql ROLLBACK AND NO CHAIN", "sql BEGIN /* hidden */",
                 "sql INSERT INTO effects (name) VALUES ('late')", "sql COMMIT -- hidden"]
        with self.receiving(POSTRIDER_RECEIVE_RETRY_DELAYS="10ms"):
            handled = self.introduce_handler()
            self.send(*(batch := self.around("careless", *steps)))
            others = [name for name, *_ in handled + batch if name != "careless"]
            self.await_effects(len(others))
            eventually(lambda: self.stored().get("careless", [""])[0] == "failed")
        late = [] if self.driver == "native" else ["late"]  # Its session refuses a statement outside a transaction.
        eventually(lambda: len(self.effects()) >= len(others + late))
        self.assertCountEqual(self.effects(), others + late)
        self.assertEqual(list(self.stored()), ["careless"])


class SharingUnderFaults(Sharing):
    test_a_receipt_that_appears_while_its_message_waits_is_respected = (
        RoundTrips.test_a_receipt_that_appears_while_its_message_waits_is_respected)

    def test_a_lost_connection_and_the_timeout_of_another_message_use_no_attempt(self):
        db.sql("CREATE SEQUENCE runs")
        self.addCleanup(db.sql, "DROP SEQUENCE runs")
        with self.receiving(POSTRIDER_RECEIVE_TIMEOUT="4s"):
            handled = self.introduce_handler()
            for name, call in (("lost", "pg_terminate_backend(pg_backend_pid())"), ("late", "pg_sleep(5)")):
                db.sql("ALTER SEQUENCE runs RESTART")
                self.send(*(batch := self.around(name, f"sql SELECT {call} WHERE nextval('runs') = 1")))
                self.await_effects(len(handled := handled + batch))
        self.assert_each_once_and_in_order(handled)
        self.assertEqual(self.stored(), {})

    def test_every_message_has_one_effect_in_order_across_kills(self):
        self.variables |= {"POSTRIDER_RECEIVE_RETRY_DELAYS": ",".join(["10ms"] * 10),
                           "POSTRIDER_RECEIVE_TAKEOVER_AFTER": "1s", "POSTRIDER_RECEIVE_PREFETCH": "48"}
        messages = [(f"m{number}", number % 20) for number in range(400)]
        for kill, start in enumerate(range(0, 400, 100)):
            process = start_actor("receive", self.driver, self.variables, stdin=subprocess.DEVNULL,
                                  stderr=subprocess.DEVNULL)
            with process:
                try:
                    self.send(*messages[max(start - 10, 0):start + 100])  # Ten are sent again.
                    self.await_effects(start + 60)
                    if kill % 2:
                        for children in pathlib.Path(f"/proc/{process.pid}/task").glob("*/children"):
                            with contextlib.suppress(OSError):  # The thread has ended.
                                for program in children.read_text().split():
                                    os.kill(int(program), signal.SIGKILL)
                finally:
                    process.kill()
        with self.receiving():
            self.await_effects(len(messages))
            eventually(lambda: not self.stored())
        self.assert_each_once_and_in_order(messages)


class ThroughPgBouncer:
    def database_port(self):
        return self.enterContext(transaction_pooler(super().database_port(), db.folder))

    def setUp(self):
        super().setUp()
        self.variables["ACTOR_POOLER"] = "1"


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


for each in DRIVERS if FULL or LANGUAGE == "cpp" else DRIVERS[:1]:
    declare(f"With_{each}", each, RoundTrips)
    declare(f"Sharing_{each}", each, SharingUnderFaults if FULL and each in UNDER_FAULTS else Sharing)
for each in UNDER_FAULTS if FULL else []:
    declare(f"PooledSharing_{each}", each, ThroughPgBouncer, SharingUnderFaults)
    declare(f"Pooled_{each}", each, ThroughPgBouncer, RoundTrips)
