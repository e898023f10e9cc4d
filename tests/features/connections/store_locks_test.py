"""The locks that writers take in a PostgreSQL database with several stores."""

from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

import many_stores_test as stores
import own_servers as servers
from harness import eventually

LOCK = "SELECT t0.outbox_lock_aggregate(hashtext('order/1'))"
INSERT = "INSERT INTO t0.outbox_events (type, aggregate_type, aggregate_id) VALUES ('placed', 'order', '1')"
ENQUEUE = "SELECT t0.postrider_enqueue('default', 'mail', '{}', unique_key => 'k')"
ENQUEUE_MANY = """SELECT t0.postrider_enqueue_jobs('[{"queue": "default", "job": "mail", "unique_key": "k"}]')"""
LOCKS = "pg_locks JOIN pg_database AS d ON d.oid = database WHERE datname = current_database()"


class OnPostgres(stores.OneDatabase):
    def open(self, count: int) -> None:
        database = servers.Postgres(self.shared_port("POSTRIDER_TEST_POSTGRES"))
        self.create(database, count)
        self.threads = self.enterContext(ThreadPoolExecutor())
        self.second = self.enterContext(database.session())
        self.first = self.enterContext(database.session())

    def upgrade(self) -> None:
        self.cli("migrate", "--store", "0")

    def recreate_at_schema_35(self) -> None:
        self.cli("migrate", "--store", "0", "--down-to", "0", "--yes")
        self.cli("migrate", "--store", "0", "--to-step", "35")

    def waits(self, statement: str) -> bool:
        try:
            self.second.run(f"BEGIN; SET LOCAL lock_timeout = 20; {statement}")
        except self.second.connection.OperationalError as error:
            self.assertIn("lock timeout", str(error))
            return True
        finally:
            self.second.run("ROLLBACK")
        return False

    def start_blocked(self, *call: Any) -> Future[Any]:
        result: Future[Any] = self.threads.submit(*call)
        eventually(lambda: result.done() or self.session.count(f"{LOCKS} AND NOT granted"))
        self.assertFalse(result.done())
        return result

    def test_equal_keys_exclude_each_other_only_within_a_store(self) -> None:
        self.open(2)
        for held, wanted in ((INSERT, LOCK), (LOCK, INSERT), (ENQUEUE, ENQUEUE_MANY), (ENQUEUE_MANY, ENQUEUE)):
            with self.subTest(held=held):
                elsewhere = wanted.replace("t0.", "t1.")
                self.first.run(f"ROLLBACK; BEGIN; {held}")
                self.assertEqual([self.waits(wanted), self.waits(elsewhere)], [True, False])
                self.first.run(held.replace("t0.", "t1."))
                self.assertTrue(self.waits(elsewhere))
        self.first.run("ROLLBACK; BEGIN;" + ENQUEUE.replace("'k'", "n::text") + " FROM generate_series(1, 200) AS n")
        self.assertEqual(self.session.count(f"{LOCKS} AND classid = 1349743999"), 200 + 64)

    def test_a_writer_that_spans_the_change_of_the_locks_still_excludes_the_next(self) -> None:
        self.open(1)
        for mode in ("trigger", "direct"):
            with self.subTest(mode=mode):
                self.recreate_at_schema_35()
                self.session.run(f"SELECT t0.outbox_set_insert_mode('{mode}')")
                self.first.run(f"BEGIN; {LOCK.replace('/1', '/2')}; {LOCK}")
                self.upgrade()
                self.first.run(INSERT)
                self.assertTrue(self.waits(LOCK))
            self.first.run("ROLLBACK")

        self.recreate_at_schema_35()
        self.first.run(f"BEGIN; {LOCK}; {INSERT}")
        upgraded = self.start_blocked(self.upgrade)
        self.first.run("COMMIT")
        upgraded.result()

    def test_a_caller_of_the_former_function_finds_the_unique_job_of_a_later_one(self) -> None:
        self.open(1)
        self.recreate_at_schema_35()
        self.second.run(f"BEGIN; {ENQUEUE}; ROLLBACK; BEGIN")
        self.upgrade()
        job = self.first.run(f"BEGIN; {ENQUEUE}")
        self.assertEqual(self.session.run("SELECT pg_try_advisory_xact_lock(1349743999, hashtext('mail k'))"),
                         [(False,)])
        found = self.start_blocked(self.second.run, ENQUEUE)
        self.first.run("COMMIT")
        self.assertEqual(found.result(), job)
