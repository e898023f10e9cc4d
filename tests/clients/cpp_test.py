"""What only the C++ client has. contract_test.py has the setup."""

import json
import unittest

import contract_test
import psycopg
from contract_test import AWKWARD, DIALECT, DRIVERS, HERE, JOB_COLUMNS, TRACE, Actor, Fixture


def setUpModule():
    global db
    contract_test.setUpModule()
    db = contract_test.db


def run_prepared(sql, values):
    """The server binds the values, as it does for an asynchronous driver."""
    if DIALECT == "sqlite":
        db.connection.execute(sql, values)
    elif DIALECT == "postgres":
        psycopg.RawCursor(db.connection).execute(sql, values)
    else:
        cursor, names = db.connection.cursor(), [f"@v{number}" for number in range(len(values))]
        cursor.execute("PREPARE collected FROM %s", [sql])
        cursor.execute("SET " + ", ".join(f"{name} = %s" for name in names), values)
        cursor.execute("EXECUTE collected USING " + ", ".join(names))


class Client(Fixture):
    @classmethod
    def setUpClass(cls):
        cls.actor = Actor(cls.driver)
        cls.addClassCleanup(cls.actor.close)

    def test_a_saga_starts_with_the_transaction_and_a_taken_key_leaves_that_usable(self):
        order = DRIVERS.index(self.driver)
        with self.refused("no_transaction"):
            self.actor("start_saga", order=order)
        with self.actor.transaction("rollback"):
            self.actor("start_saga", order=order)
        with self.actor.transaction():
            saga = self.actor("start_saga", order=order, trace=TRACE)
            with self.refused("already_exists.*"):
                self.actor("start_saga", order=order)
        [(payload, headers)] = self.events("payload, headers", "type = 'refund.pay'")
        self.assertEqual((json.loads(payload), json.loads(headers)["saga-id"]), ({"order": order}, saga))
        self.assertIn(TRACE.split("-")[1], json.loads(headers)["traceparent"])
        self.assertIn("running", db.cli("saga", "show", saga))

    def test_a_call_overrides_the_defaults_of_its_job_type(self):
        defaults = {"queue": "mail", "priority": 3, "delay_ms": 1000, "headers": {"a": "1", "b": "1"},
                    "backoff": {"initial_ms": 1, "factor": 2, "maximum_ms": 9, "jitter": 0.5}, "max_attempts": 3}
        job = self.actor.write("enqueue", "a", defaults=defaults, priority=0, at="2040-01-02T03:04:05.6Z",
                               headers={"b": "2"}, retry_delays_ms=[7])
        [(queue, priority, delays)] = db.sql("SELECT queue, priority, retry_delays FROM @outbox_deliveries")
        self.assertEqual((queue, priority, json.loads(delays)), ("mail", 0, [7, 7]))
        self.assertEqual(json.loads(self.events("headers")[0][0]), {"a": "1", "b": "2"})
        self.assertEqual(self.actor("get_job", id=job)["run_at"], "2040-01-02T03:04:05.600000Z")


class FirstDriver(Client):
    def test_collected_statements_write_what_a_connection_writes(self):
        at = {"at": "2040-01-01T00:00:00Z"}
        requests = [("emit", {"payload": AWKWARD, "headers": AWKWARD, "aggregate": ["order", "é?"], **at}),
                    ("emit", {"hex": "00ff27"}), ("emit_many", {"payloads": [{}, AWKWARD], "delay_ms": 5000}),
                    ("enqueue", {"payload": AWKWARD, "priority": -3, "serial_key": "é?", "expires_after_ms": 9, **at}),
                    ("enqueue_many", {"payloads": [{}, AWKWARD], "fairness_key": "a", **at})]

        def stored():
            return (self.events("type, aggregate_id, payload, payload_bytes, headers, available_at IS NULL"),
                    db.sql(f"SELECT fairness_key, expires_at, {JOB_COLUMNS}"))

        for op, fields in requests:
            self.actor.write(op, "a", **fields)
        events, jobs = stored()
        self.setUp()
        for op, fields in requests:
            collected = self.actor(op, "a", collected=True, **fields)
            for sql, values in collected["statements"]:
                run_prepared(sql, values)
        # On MySQL, bytes can be in either column.
        self.assertEqual([set(row) for row in stored()[0]], [set(row) for row in events])
        self.assertEqual(stored()[1], jobs)
        self.assertEqual([each for each, in self.events()[-2:]], collected["result"])
        for op in ("emit", "enqueue"):
            with self.refused("unsupported.*"):
                self.actor(op, "a", collected=True, idempotency_key="k")

    def test_the_payloads_of_the_other_clients_are_read_and_written_as_those_read_them(self):
        cases = {case["name"]: case for case in json.loads((HERE / "tables/values.json").read_text())["stored"]}
        for language in ("Python", "TypeScript", "Go", "C++"):
            self.assertEqual(self.actor("rewrite", "Meeting", json=cases[f"a time from {language}"]["json"]),
                             cases["a time from C++"]["json"])
        for case in cases.values():
            if case.get("type") == "FullRefund":
                self.assertEqual(json.loads(self.actor("rewrite", "FullRefund", json=case["json"])),
                                 {"order": json.loads(case["json"])["order"]})


for each in DRIVERS:
    bases = (FirstDriver if each == DRIVERS[0] else Client, unittest.TestCase)
    globals()[f"With_{each}"] = type(f"With_{each}", bases, {"driver": each})
