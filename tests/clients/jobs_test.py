"""The operations of docs/internals/job-contracts.md in one client on one database. contract_test.py has the setup.

The actors' handler app.tasks:value follows its payload, in this order. `log` names a file to which it appends `name`.
`gate` names a file for which it waits. It asks for a retry until attempt `fail_until`, or fails if `fail` is set. It
returns its `own_id`, `size` times "x", something that is `not_json`, or `result`. With ACTOR_CRON, a worker declares a
schedule in the queue `ticks`, and handles the definition `mail`, which names the queue `mail`.
"""

import json
import subprocess
import unittest
import uuid

import contract_test
from contract_test import (
    AWKWARD,
    DRIVERS,
    JOB_COLUMNS,
    KIND,
    NAMES,
    PREFIX,
    Actor,
    Fixture,
    except_in_cpp,
    except_in_java,
    seconds_ahead,
)
from harness import BUILD, PATIENCE, eventually

JOB = "app.tasks:value"
EAGER = {"POSTRIDER_WORKER_HEARTBEAT": "200ms", "POSTRIDER_WORKER_POLL": "50ms"}
NEW_YEAR = "0 0 1 1 *"
HOUR_MS = 3_600_000


def setUpModule():
    global db
    contract_test.setUpModule()
    db = contract_test.db


class Jobs(Fixture):
    @classmethod
    def setUpClass(cls):
        cls.actor, cls.rival = Actor(cls.driver), Actor(cls.driver)
        cls.addClassCleanup(cls.actor.close)
        cls.addClassCleanup(cls.rival.close)

    def setUp(self):
        for table in ("@outbox_job_results", "@outbox_job_failures", "@outbox_job_schedules"):
            db.sql(f"DELETE FROM {table}")
        super().setUp()
        self.runs, self.gate = (db.folder / f"{name}-{uuid.uuid4()}" for name in ("runs", "gate"))
        self.runs.touch()

    def enqueue(self, payload=None, **options):
        return self.actor.write("enqueue", JOB, payload=payload or {}, **options)

    def logged(self, name, gated=False):
        return {"name": name, "log": str(self.runs)} | ({"gate": str(self.gate)} if gated else {})

    def started(self):
        return self.runs.read_text().split()

    def job(self, job_id, *fields):
        found = self.actor.write("get_job", id=job_id)
        return [found[field] or None for field in fields]

    def column(self, job_id, column):
        return db.sql(f"SELECT {column} FROM @outbox_deliveries WHERE id = '{job_id}'")[0][0]

    def await_status(self, job_id, status):
        eventually(lambda: self.column(job_id, "status") == status)

    def open_payloads(self):
        return [json.loads(payload) for payload, in db.sql(
            "SELECT e.payload FROM @outbox_deliveries AS d JOIN @outbox_events AS e ON e.seq = d.event_seq"
            " WHERE d.status IN ('pending', 'dispatched') ORDER BY e.seq")]


class EveryDriver(Jobs):
    def test_all_options_are_stored_as_the_command_line_stores_them(self):
        name = "billing.tasks." * 17 + "Invoice:send"
        hooks = {f"{kind}_event": f"invoice.{kind}" for kind in ("completed", "retry", "failed", "death")}
        self.actor.write("enqueue", name, payload={"a": 1}, queue="mail", priority=-3, timeout_ms=30_000,
                         timeout_limit_ms=HOUR_MS, retry_delays_ms=[10, 2000], serial_key="k", serial_limit=4,
                         unique_key="u", on_worker_death="fail", max_deaths=7, hooks=hooks)
        db.cli("job", "enqueue", name, '--payload={"a":1}', "--queue=mail", "--priority=-3", "--timeout=30s",
               "--timeout-limit=1h", "--retry-delays=10ms,2s", "--serial-key=k", "--serial-limit=4", "--unique-key=v",
               "--on-worker-death=fail", "--max-deaths=7",
               *(f"--{hook.replace('_', '-')}={event}" for hook, event in hooks.items()))
        by_client, by_command = ((*row[1:-1], json.loads(row[-1])) for row in db.sql(f"SELECT {JOB_COLUMNS}"))
        self.assertEqual(by_client, by_command)

    def test_a_batch_is_written_in_order_and_with_its_transaction(self):
        payloads = [{"n": number} for number in range(1100)] + [AWKWARD]
        with self.actor.transaction("rollback"):
            self.actor("enqueue_many", JOB, payloads=payloads[:3])
            self.actor("emit_many", "order.paid", payloads=payloads[:3])
        with self.actor.transaction():
            self.assertEqual(self.actor("enqueue_many", JOB, payloads=[]), [])
            jobs = self.actor("enqueue_many", JOB, payloads=payloads, queue="bulk", timeout_ms=5000)
            events = self.actor("emit_many", "order.paid", payloads=payloads, aggregate=["order", "1"])
        self.assertEqual(self.open_payloads(), payloads)
        self.assertEqual(db.sql("SELECT id, queue, timeout_ms FROM @outbox_deliveries ORDER BY available_at, id"),
                         [(job, "bulk", 5000) for job in jobs])
        self.assertEqual([(event, aggregate, json.loads(payload)) for event, aggregate, payload in
                          self.events("id, aggregate_id, payload", "routed_at IS NULL")],
                         [(event, "1", payload) for event, payload in zip(events, payloads, strict=True)])

    def test_the_caller_learns_that_a_unique_job_was_skipped(self):
        for options in ({"unique_key": "a"}, {"unique_key": "b", "timeout_ms": 5000}):
            first, second = (self.actor.write("try_enqueue", JOB, payload={}, **options) for _ in range(2))
            self.assertEqual([first["skipped"], second], [False, {"id": first["id"], "skipped": True}])
        self.assertEqual(len(self.events()), 2)

    @except_in_java
    def test_a_waiting_job_is_replaced_moved_and_cancelled_with_the_transaction(self):
        first = self.enqueue({"n": 1}, unique_key="a", delay_ms=HOUR_MS)
        with self.actor.transaction("rollback"):
            self.assertTrue(self.actor("reschedule_job", id=first, delay_ms=1))
            self.assertTrue(self.actor("cancel_job", id=self.actor("enqueue", JOB, unique_key="a", replace=True)))
        self.assertEqual(self.job(first, "status", "name", "queue"), ["pending", JOB, "default"])
        self.assertGreater(seconds_ahead(self.column(first, "available_at")), 3000)

        second = self.enqueue({"n": 2}, unique_key="a", replace=True)
        self.assertEqual(self.job(first, "status", "error_code"), ["cancelled", "replaced"])
        self.assertEqual(self.open_payloads(), [{"n": 2}])
        self.assertTrue(self.actor.write("reschedule_job", id=second, at="2090-01-02T03:04:05+01:00"))
        self.assertEqual(json.loads(db.cli("job", "show", second, "--format=json"))["available_at"],
                         "2090-01-02T02:04:05.000000Z")
        self.assertTrue(self.actor.write("cancel_job", id=second))
        self.assertEqual(self.job(second, "status", "error_code"), ["cancelled", "cancelled"])
        for job in (second, str(uuid.uuid4())):
            self.assertFalse(self.actor.write("cancel_job", id=job))
            self.assertFalse(self.actor.write("reschedule_job", id=job, delay_ms=1))
        self.assertIsNone(self.actor.write("get_job", id=str(uuid.uuid4())))

    @except_in_java
    def test_a_retried_job_keeps_its_id_and_its_errors_and_is_listed_once(self):
        job, others = self.enqueue(unique_key="k"), [self.enqueue(queue="mail") for _ in range(3)]
        self.actor.write("enqueue", "saga.order", payload={}, queue="mail")
        worker = subprocess.Popen([BUILD / "bin/postrider", "worker", f"--store={db.url}", *NAMES, "--queue=default",
                                   "--exec", "sh", "-c", "echo é; echo boom; exit 1"], cwd=db.folder,
                                  stderr=subprocess.DEVNULL)
        self.addCleanup(worker.wait)
        self.addCleanup(worker.terminate)
        self.await_status(job, "failed")
        worker.terminate()
        worker.wait(PATIENCE)
        self.assertEqual(self.listed(status="failed"), [job])
        db.cli("job", "retry", job)
        db.sql("UPDATE @outbox_deliveries SET percent = 40, note = 'page 2' WHERE generation = 2")

        self.assertEqual(self.job(job, "id", "status", "percent", "note", "errors"),
                         [job, "pending", 40, "page 2", [[1, "exit_1", "", "boom", "é\nboom"]]])
        self.assertEqual([self.listed(status="failed"), self.listed(key="k"), self.listed(queue="mail", limit=2)],
                         [[], [job], others[::-1]])
        self.assertEqual([len(self.listed(name=name)) for name in (JOB, "saga.order", "app")], [4, 1, 0])

        successor = self.enqueue(unique_key="k")
        again = json.loads(db.cli("job", "enqueue", JOB, "--unique-key=k", "--format=json"))["id"]
        self.assertNotEqual(successor, job)
        self.assertEqual([again, self.enqueue(unique_key="k")], [successor, successor])
        if KIND == "postgres":
            self.assertEqual(db.sql(f"SELECT @postrider_enqueue('default', '{JOB}', '1', unique_key => 'k')"),
                             [(successor,)])
        self.assertTrue(self.actor.write("reschedule_job", id=job, delay_ms=HOUR_MS))
        self.assertEqual([self.actor.write("cancel_job", id=job) for _ in range(2)], [True, False])
        self.assertEqual(self.job(job, "status"), ["cancelled"])

        db.sql(f"ALTER TABLE @outbox_job_errors RENAME TO {PREFIX}outbox_hidden")
        self.addCleanup(db.sql, f"ALTER TABLE @outbox_hidden RENAME TO {PREFIX}outbox_job_errors")
        with self.actor.transaction():
            self.assertEqual(self.actor("get_job", id=job)["errors"], [])
            for wrong in ({"limit": 1001}, {"status": "it's"}, {"after": "1 OR 1"}):
                with self.subTest(wrong), self.refused("invalid"):
                    self.actor("list_jobs", filter=wrong)
            self.actor("enqueue", "kept")

    def listed(self, **chosen):
        """The ids on all pages."""
        page = self.actor.write("list_jobs", filter=chosen)
        return page["ids"] + (self.listed(**chosen | {"after": page["next"]}) if page["next"] else [])

    @except_in_java
    def test_a_schedule_is_set_changed_and_deleted_with_the_transaction(self):
        def stored():
            return db.sql("SELECT cron, time_zone, job, queue, payload, decided_until FROM @outbox_job_schedules")

        with self.actor.transaction("rollback"):
            self.actor("set_schedule", "lost", job=JOB, payload={}, cron="@daily")
        self.actor.write("set_schedule", "shop:17", job=JOB, payload={}, cron=NEW_YEAR, time_zone="Asia/Tokyo")
        [first] = stored()
        self.actor.write("set_schedule", "shop:17", job=JOB, payload=AWKWARD, cron=NEW_YEAR, time_zone="Asia/Tokyo",
                         queue="mail")
        [second] = stored()
        self.assertEqual([*second[:4], json.loads(second[4]), second[5]],
                         [NEW_YEAR, "Asia/Tokyo", JOB, "mail", AWKWARD, first[5]])
        self.assertEqual([self.actor.write("delete_schedule", "shop:17") for _ in range(2)], [True, False])
        self.assertEqual(stored(), [])

    @except_in_java
    def test_run_jobs_runs_due_jobs_and_moves_time_on_inside_the_transaction(self):
        with self.actor.transaction("rollback"):
            job = self.actor("enqueue", JOB, payload={"fail_until": 3, "result": [1]},
                             retry_delays_ms=[HOUR_MS, HOUR_MS])
            self.actor("enqueue", JOB, payload={"fail": True}, delay_ms=5 * HOUR_MS)
            self.assertEqual(self.actor("run_jobs"), [[JOB, 1, "retry"]])
            self.assertEqual(self.actor("run_jobs", advance_ms=3 * HOUR_MS), [[JOB, 2, "retry"], [JOB, 3, "done"]])
            self.assertEqual(self.actor("get_job", id=job)["result"], [1])
            self.assertEqual(self.actor("run_jobs", advance_ms=3 * HOUR_MS), [[JOB, 1, "fail"]])
        if contract_test.LANGUAGE != "cpp":  # Its test kit commits, in a database of the test's own.
            self.assertEqual(self.events(), [])

    def test_an_expiry_counts_from_the_due_time_and_is_stored_with_the_fairness_key(self):
        options = {"fairness_key": "acme é", "expires_after_ms": 2 * HOUR_MS}
        self.enqueue(delay_ms=HOUR_MS, **options)
        self.actor.write("enqueue_many", JOB, payloads=[{}, {}], **options)
        self.enqueue(unique_key="a", replace=True, **options)
        self.enqueue(at="2040-01-01T00:00:00Z", **options)
        rows = db.sql("SELECT fairness_key, available_at, expires_at FROM @outbox_deliveries")
        self.assertEqual([key for key, _, _ in rows], ["acme é"] * 5)
        for _, due, expiry in rows:
            self.assertAlmostEqual(seconds_ahead(expiry) - seconds_ahead(due), 7200, delta=PATIENCE)


class FirstDriver(EveryDriver):
    @except_in_java
    def test_G32_an_expired_job_ends_without_running_in_a_worker(self):
        stale = self.enqueue(self.logged("stale"), expires_after_ms=1)
        fresh = self.enqueue(self.logged("fresh"), expires_after_ms=HOUR_MS)
        with self.handlers("work"):
            self.await_status(stale, "cancelled")
            self.await_status(fresh, "completed")
        self.assertEqual((self.started(), self.job(stale, "error_code")), (["fresh"], ["expired"]))

    @except_in_java
    def test_G26_a_handler_gets_the_id_from_enqueue_after_an_operators_retry(self):
        job = self.enqueue({"own_id": True})
        db.sql("UPDATE @outbox_deliveries SET finished_at = available_at, failure_code = 'refused', status = 'failed'")
        db.cli("job", "retry", job)
        if contract_test.LANGUAGE != "cpp":  # Its test kit commits, which would leave nothing for the worker.
            with self.actor.transaction("rollback"):
                self.assertEqual(self.actor("run_jobs"), [[JOB, 1, "done"]])
                self.assertEqual(self.actor("get_job", id=job)["result"], job)
        with self.handlers("work"):
            eventually(lambda: self.job(job, "status") == ["completed"])
        self.assertEqual(self.job(job, "result"), [job])

    @except_in_java
    def test_run_jobs_lets_a_job_expire_between_its_retries(self):
        with self.actor.transaction("rollback"):
            job = self.actor("enqueue", JOB, payload={"fail_until": 9}, retry_delays_ms=[2 * HOUR_MS] * 3,
                             expires_after_ms=3 * HOUR_MS)
            self.assertEqual(self.actor("run_jobs", advance_ms=9 * HOUR_MS), [[JOB, 1, "retry"], [JOB, 2, "retry"]])
            found = self.actor("get_job", id=job)
            self.assertEqual((found["status"], found["error_code"]), ("cancelled", "expired"))

    @except_in_java
    def test_a_schedule_stores_its_expiry_and_fairness_key(self):
        self.actor.write("set_schedule", "code", job=JOB, payload={}, cron=NEW_YEAR, fairness_key="acme",
                         expires_after_ms=5000)
        options = json.loads(db.sql("SELECT options FROM @outbox_job_schedules")[0][0])
        self.assertEqual((options["fairness_key"], options["expires_after_ms"]), ("acme", 5000))

    def test_the_defaults_are_those_of_the_command_line_except_after_a_crash(self):
        self.actor.write("enqueue", "a", payload={})
        self.actor.write("enqueue_many", "a", payloads=[{}])
        db.cli("job", "enqueue", "a", "--payload={}", "--on-worker-death=retry")
        self.assertEqual(len({row[1:] for row in db.sql(f"SELECT {JOB_COLUMNS}")}), 1)

    def test_bad_input_is_refused_and_leaves_the_transaction_usable(self):
        with self.actor.transaction():
            for options in ({"timeout_ms": 5}, {"timeout_ms": 9000, "timeout_limit_ms": 8000}, {"max_deaths": 101},
                            {"retry_delays_ms": [1] * 65}, {"retry_delays_ms": [-1]}, {"serial_limit": 2},
                            {"serial_key": "a", "serial_limit": 1001}, {"replace": True},
                            {"unique_key": "a", "expires_after_ms": 60_000},
                            {"hooks": {"failed_event": "a.*"}}, {"queue": "Mail"}, {"expires_after_ms": -1},
                            {"expires_after_ms": 9000 * HOUR_MS}, {"fairness_key": "a" * 256},
                            {"backoff": {"initial_ms": 1000, "factor": 2, "maximum_ms": 9000, "jitter": 2}}):
                with self.subTest(options), self.refused("invalid"):
                    self.actor("enqueue", JOB, payload={}, **options)
            for name in ("a b", "a" * 256):
                with self.subTest(name), self.refused("invalid"):
                    self.actor("enqueue_many", name, payloads=[{}])
            for op in ("enqueue_many", "emit_many"):
                with self.subTest(op), self.refused("invalid"):
                    self.actor(op, "a", payloads=[{}], headers=contract_test.TOO_LONG_HEADERS)
            self.actor("enqueue", "kept")
        self.assertEqual(self.events("type"), [("kept",)])

    @except_in_java
    def test_a_bad_schedule_or_id_is_refused_and_leaves_the_transaction_usable(self):
        with self.actor.transaction():
            for fields in ({"cron": "61 * * * *"}, {"cron": "* * * *"}, {"cron": "5/0 * * * *"},
                           {"cron": "@daily", "time_zone": "Europe/Atlantis"}):
                with self.subTest(fields), self.refused("invalid"):
                    self.actor("set_schedule", "a", job=JOB, payload={}, **fields)
            for op in ("get_job", "cancel_job"):
                with self.subTest(op), self.refused("invalid"):
                    self.actor(op, id="17")
            self.actor("enqueue", "kept")
        self.assertEqual(self.events("type"), [("kept",)])

    @except_in_java
    def test_results_are_stored_and_awaited_and_one_that_cannot_be_stored_fails_nothing(self):
        limit = 256 * 1024
        value, nothing, largest, too_large, huge, not_json, failed = (self.enqueue(payload) for payload in (
            {"result": AWKWARD}, {}, {"size": limit - 2}, {"size": limit - 1}, {"size": 8 * limit}, {"not_json": True},
            {"fail": True}))
        later = self.enqueue(delay_ms=HOUR_MS)
        with self.handlers("work"):
            self.assertEqual(self.actor("wait_for_job", id=value, timeout_ms=PATIENCE * 900), AWKWARD)
            with self.refused("job_failed"):
                self.actor("wait_for_job", id=failed, timeout_ms=PATIENCE * 900)
            with self.refused("timeout"):
                self.actor("wait_for_job", id=later, timeout_ms=50)
            eventually(lambda: len(self.open_payloads()) == 1)
        self.assertNotIn("c4n4ry", self.log)
        self.assertEqual([self.job(job, "status", "error_code", "result") for job in (
            nothing, largest, too_large, huge, not_json, failed)], [
            ["completed", None, None], ["completed", None, "x" * (limit - 2)], ["completed", "result_too_large", None],
            ["completed", "result_too_large", None], ["completed", "result_not_json", None],
            ["failed", "refused", None]])
        self.assertEqual(json.loads(db.cli("job", "result", value)), AWKWARD)
        db.cli("dead", "retry", failed, "--yes")
        self.assertEqual(self.job(failed, "status"), ["pending"])

    def test_backoff_grows_to_its_maximum_and_jitter_spreads_the_retries_of_a_batch(self):
        self.actor.write("enqueue_many", JOB, payloads=[{"fail_until": 2}] * 20, max_attempts=5,
                         backoff={"initial_ms": HOUR_MS, "factor": 2, "maximum_ms": 5 * HOUR_MS, "jitter": 0.5})
        with self.handlers("work"):
            eventually(lambda: db.sql("SELECT min(attempts) FROM @outbox_deliveries") == [(1,)])
        rows = db.sql("SELECT retry_delays, available_at FROM @outbox_deliveries")
        self.assertEqual({tuple(json.loads(delays)) for delays, _ in rows},
                         {tuple(hours * HOUR_MS for hours in (1, 2, 4, 5))})
        waits = sorted(seconds_ahead(due) for _, due in rows)
        self.assertTrue(1800 - 3 * PATIENCE < waits[0] < waits[-1] - 300 < 3300, waits)

    def test_a_replaced_job_that_runs_ends_before_the_latest_one_starts(self):
        with self.handlers("work", **EAGER):
            for key, replace in (("a", True), ("b", False)):
                running = self.enqueue(self.logged(f"{key}1", gated=True), unique_key=key, replace=replace)
                self.await_status(running, "dispatched")
                self.enqueue(self.logged(f"{key}2"), unique_key=key, replace=True)
            self.enqueue(self.logged("a3"), unique_key="a", replace=True)
            db.cli("job", "enqueue", JOB, "--unique-key=b", "--replace", f"--payload={json.dumps(self.logged('b3'))}")
            self.await_status(self.enqueue(), "completed")
            eventually(lambda: len(self.started()) >= 2)
            self.assertCountEqual(self.started(), ["a1", "b1"])
            self.gate.touch()
            eventually(lambda: not self.open_payloads())
        self.assertCountEqual(self.started()[2:], ["a3", "b3"])

    def test_a_running_job_with_a_unique_key_gets_one_successor_which_starts_after_it(self):
        with self.handlers("work", **EAGER):
            running = self.enqueue(self.logged("first", gated=True), unique_key="a")
            self.await_status(running, "dispatched")
            successor, skipped = (self.enqueue(self.logged(name), unique_key="a") for name in ("second", "third"))
            self.assertEqual((successor != running, skipped), (True, successor))
            self.await_status(self.enqueue(), "completed")
            self.assertEqual(self.column(successor, "status"), "pending")
            self.gate.touch()
            self.await_status(successor, "completed")
        self.assertEqual(self.started(), ["first", "second"])

    def test_a_job_that_has_begun_and_waits_again_gets_one_successor_too(self):
        begun = self.enqueue({"fail_until": 2}, unique_key="a", retry_delays_ms=[HOUR_MS])
        with self.handlers("work", **EAGER):
            eventually(lambda: self.column(begun, "attempts") == 1)
            successor, skipped = (self.enqueue(unique_key="a") for _ in range(2))
            self.assertEqual((successor != begun, skipped), (True, successor))
            self.await_status(self.enqueue(), "completed")
            self.assertEqual(self.column(successor, "status"), "pending")
            db.cli("job", "reschedule", begun)
            self.await_status(successor, "completed")
        self.assertEqual(self.column(begun, "status"), "completed")

    @unittest.skipIf(contract_test.DIALECT == "sqlite", "there a writer keeps the worker out")
    def test_a_job_does_not_start_before_a_transaction_that_was_skipped_for_it_has_ended(self):
        waiting = self.enqueue(unique_key="a")
        with self.actor.transaction():
            self.assertEqual(self.actor("enqueue", JOB, payload={}, unique_key="a"), waiting)
            other = self.rival.write("enqueue", JOB, payload={})
            with self.handlers("work", **EAGER):
                self.await_status(other, "completed")
            self.assertEqual(self.column(waiting, "status"), "pending")

    def test_a_dead_letter_holds_up_its_serial_key_unless_the_job_skips(self):
        cases = {"halt": {"serial_key": "a"}, "skip": {"serial_key": "b", "serial_limit": 2}}
        jobs = {policy: self.enqueue(**options) for policy, options in cases.items()}
        self.assertEqual([self.column(job, "on_failed") for job in (*jobs.values(), self.enqueue())], [*cases, "skip"])

    def test_two_callers_that_replace_beside_a_worker_never_lose_the_latest_change(self):
        with self.handlers("work", **EAGER):
            self.await_status(self.enqueue(), "completed")
            for number in range(0, 30, 2):
                fields = [{"payload": self.logged(str(number + each)), "unique_key": "a", "replace": True}
                          for each in range(2)]
                self.replace_in_a_race(*fields)
            eventually(lambda: not self.open_payloads())
        numbers = list(map(int, self.started()))
        self.assertEqual((numbers, numbers[-1]), (sorted(set(numbers)), 29))

    def replace_in_a_race(self, first, second):
        """The second caller has an older snapshot, and waits for the first."""
        if KIND == "sqlite":  # Its writers take turns anyway.
            self.actor.write("enqueue", JOB, **first)
            self.rival.write("enqueue", JOB, **second)
            return
        with self.rival.transaction():
            self.rival("assert_events", expected=[], written=[])
            with self.actor.transaction():
                self.actor("enqueue", JOB, **first)
                self.rival.send("enqueue", JOB, **second)
            self.rival.result()

    @except_in_java
    def test_a_cancel_and_a_fetch_have_one_winner_and_an_open_cancel_stops_no_other_job(self):
        if KIND != "sqlite":
            contested, undone = self.enqueue(self.logged("contested")), self.enqueue()
            with self.actor.transaction(), self.rival.transaction("rollback"):
                self.actor("cancel_job", id=contested)
                self.rival("cancel_job", id=undone)
                other = db.cli("job", "enqueue", JOB, "--payload={}").strip()
                self.enterContext(self.handlers("work", **EAGER))
                self.await_status(other, "completed")
            self.await_status(undone, "completed")
        else:
            self.enterContext(self.handlers("work", **EAGER))
        running = self.enqueue(self.logged("running", gated=True))
        eventually(self.started)
        self.assertFalse(self.actor.write("reschedule_job", id=running, delay_ms=HOUR_MS))
        self.assertTrue(self.actor.write("cancel_job", id=running))
        self.await_status(running, "cancelled")

        jobs = self.actor.write("enqueue_many", JOB, payloads=[self.logged(str(number)) for number in range(30)])
        answers = [self.actor.write("cancel_job", id=job) for job in reversed(jobs)][::-1]
        eventually(lambda: not self.open_payloads())
        self.assertNotIn("contested", self.started())
        for number, (job, cancelled) in enumerate(zip(jobs, answers, strict=True)):
            status, runs = self.column(job, "status"), self.started().count(str(number))
            if not cancelled or status == "completed":
                self.assertEqual((status, runs), ("completed", 1))
            else:
                self.assertEqual(status, "cancelled")
                self.assertLessEqual(runs, int(self.column(job, "dispatch_id") is not None))

    @except_in_java
    def test_a_worker_without_queues_serves_those_of_its_definitions_and_schedules(self):
        unnamed = self.enqueue(queue="other")
        named = [self.actor.write("enqueue", "mail", payload={}, queue="mail"), self.enqueue(queue="ticks")]
        with self.handlers("work", ACTOR_CRON=NEW_YEAR, **EAGER):
            for job in named:
                self.await_status(job, "completed")
        self.assertEqual(self.column(unnamed, "status"), "pending")

    @except_in_java
    @except_in_cpp  # app_test.cpp has this test.
    def test_a_job_that_is_enqueued_by_name_gets_the_attempts_of_its_definition_unless_it_has_its_own(self):
        jobs = [self.actor.write("enqueue", "mail", payload={}, queue="mail", **own)
                for own in ({}, {"max_attempts": 2})]
        self.run_jobs(ACTOR_CRON=NEW_YEAR, **EAGER)
        self.assertEqual([json.loads(self.column(job, "retry_delays")) for job in jobs], [[], [1000]])

    @except_in_java
    def test_two_workers_fire_each_slot_of_declared_and_added_schedules_once(self):
        self.actor.write("set_schedule", "added", job=JOB, payload={"result": "added"}, cron=NEW_YEAR,
                         timeout_ms=7000)
        with self.handlers("work", ACTOR_CRON=NEW_YEAR, **EAGER), self.handlers("work", ACTOR_CRON=NEW_YEAR, **EAGER):
            eventually(lambda: len(db.sql("SELECT 1 FROM @outbox_workers WHERE state = 'running'")) == 2)
            self.assertEqual(self.events(), [])
            past = "2020-06-01T00:00:00.000000Z" if KIND == "sqlite" else "2020-06-01 00:00:00"
            for runs in (2, 4, 6):
                db.sql(f"UPDATE @outbox_job_schedules SET decided_until = '{past}', next_at = '{past}'")
                eventually(lambda runs=runs: len(db.sql("SELECT 1 FROM @outbox_job_results")) >= runs)
        rows = db.sql("SELECT r.result, d.timeout_ms, e.headers FROM @outbox_deliveries AS d JOIN @outbox_events AS e"
                      " ON e.seq = d.event_seq LEFT JOIN @outbox_job_results AS r ON r.delivery_id = d.id")
        self.assertCountEqual([(result, timeout, json.loads(headers)["postrider-slot"][4:19])
                               for result, timeout, headers in rows],
                              [('"added"', 7000, "-01-01T00:00:00"), ('"tick"', 600_000, "-12-31T23:00:00")] * 3)


for each in DRIVERS:
    bases = (FirstDriver if each == DRIVERS[0] else EveryDriver, unittest.TestCase)
    globals()[f"With_{each}"] = type(f"With_{each}", bases, {"driver": each})
