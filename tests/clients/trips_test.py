"""Counts the round trips of a client's writes and of its inbox, with the first driver of contract_test.py."""

import unittest
import uuid

import contract_test
import pymysql
from contract_test import DIALECT, DRIVERS, LANGUAGE, Actor, Fixture, except_in_java
from round_trips import Wire, assert_trips, take, without_pool

# A job, an event with an idempotency key and an aggregate, a batch, and a message under `inbox` with two writes.
ENQUEUE, EMIT, BATCH, INBOX = {
    "postgres": {"python": (1, 1, 1, 4), "typescript": (1, 1, 1, 4), "go": (1, 1, 1, 5), "java": (1, 1, 1, None)},
    "mysql": {"python": (3, 4, 3, 10), "typescript": (5, 8, 6, 13), "go": (2, 3, 4, 10), "java": (3, 4, 3, None)},
}[DIALECT][LANGUAGE]


def setUpModule():
    contract_test.setUpModule()


class RoundTrips(Fixture, unittest.TestCase):
    driver = DRIVERS[0]

    def setUp(self):
        super().setUp()
        self.wire = self.enterContext(Wire.before(contract_test.db.url))
        # Without this option, Go's driver prepares each statement anew.
        self.url = self.wire.url + "?interpolateParams=true" * ((LANGUAGE, DIALECT) == ("go", "mysql"))
        self.actor = Actor(self.driver, ACTOR_STORE=self.url)
        self.addCleanup(self.actor.close)

    def assert_write(self, what, limit, write):
        with self.actor.transaction():
            write()  # Some drivers prepare a statement when they first see it.
            take(self.wire.of_client)
            write()
            assert_trips(self, what, take(self.wire.of_client), limit)

    def test_writes(self):
        self.assert_write("enqueue", ENQUEUE, lambda: self.actor("enqueue", "report"))
        self.assert_write("emit", EMIT, lambda: self.actor(
            "emit", "order.paid", aggregate=["order", "1"], idempotency_key=str(uuid.uuid4())))
        for op in ("enqueue_many", "emit_many"):
            for size in (1, 100):
                self.assert_write(f"{op} of {size}", BATCH,
                                  lambda op=op, size=size: self.actor(op, "report", payloads=[{}] * size))

    @except_in_java
    def test_a_message_under_the_inbox(self):
        def handle(count):
            self.actor.write("enqueue_many", "effect", payloads=[{"name": "counted"}] * count, serial_key="one")
            take(self.wire.of_client)
            self.run_jobs(ACTOR_STORE=self.url)
            return without_pool(take(self.wire.of_client))

        # What the first messages need more, such as a connection, cancels out.
        few, many = handle(2), handle(4)
        self.assertEqual(len(self.effects()), 6)
        assert_trips(self, "a message", many[len(few):], INBOX, times=2)

    if DIALECT == "mysql" and LANGUAGE != "java":
        def test_a_change_of_one_job_can_use_only_one_index(self):
            """Through the index of states, InnoDB would lock other jobs. Its choice depends on the statistics."""
            job = self.actor.write("enqueue", "report", unique_key="a")
            for op, fields in (("reschedule_job", {"id": job, "delay_ms": 1}), ("cancel_job", {"id": job}),
                               ("enqueue", {"name": "report", "unique_key": "a", "replace": True})):
                take(self.wire.of_client)
                with self.actor.transaction("rollback"):
                    self.actor(op, **fields)
                updates = {trip.decode() for trip in take(self.wire.of_client) if trip.startswith(b"UPDATE")}
                self.assertEqual({self.possible_keys(update, job) for update in updates}, {"PRIMARY"}, updates)

        def possible_keys(self, update, job):
            """A prepared statement comes without its values."""
            with contract_test.db.connection.cursor(pymysql.cursors.DictCursor) as plan:
                plan.execute("SET @postrider_proceed = 1")
                plan.execute("EXPLAIN " + update.replace("id = ?", f"id = '{job}'").replace("?", "1"))
                return plan.fetchone()["possible_keys"]

        def test_a_batch_of_jobs_locks_no_event_of_another_writer(self):
            db = contract_test.db
            self.actor.write("emit", "order.paid")
            with self.actor.transaction("rollback"):
                self.actor("enqueue_many", "report", payloads=[{}] * 50)
                self.assertEqual(len(db.sql("SELECT payload FROM @outbox_events FOR UPDATE SKIP LOCKED")), 1)
