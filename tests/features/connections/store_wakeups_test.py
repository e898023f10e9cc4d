"""One listening connection wakes the relays and workers of all schemas of a database."""

import many_stores_test as stores
import own_servers as servers
from daemons import postgres_server
from harness import Daemon, eventually

ASKING = ("pg_locks JOIN pg_database AS d ON d.oid = database "
          "WHERE datname = current_database() AND classid = 1349743998 AND mode = 'ExclusiveLock'")
NO_POLLS = 'worker.poll = "1m"\nrelay.sleep = "1m"'


class OnPostgres(stores.OneDatabase):
    def serve(self, settings: str) -> Daemon:
        self.database = servers.Postgres(self.enterContext(postgres_server()))
        self.create(self.database, 2, settings)
        daemon = self.start("worker", "--relay", "--queue", "default",
                            "--exec", "sh", "-c", 'echo >> "jobs$POSTRIDER_STORE_NAME.jsonl"')
        self.await_asking(2)
        return daemon

    def await_asking(self, count: int) -> None:
        eventually(lambda: self.session.count(ASKING) == count)

    def write_and_await(self, store: str) -> None:
        """These are more polls than a test has time for."""
        for _ in range(4):
            events, jobs = self.delivered(store), self.delivered(f"jobs{store}")
            self.session.run(stores.INSERT.format(f"t{store}."))
            self.await_events([store], events + 1)
            self.session.run(f"SELECT t{store}.postrider_enqueue('default', 'quick', '{{}}')")
            self.await_events([f"jobs{store}"], jobs + 1)

    def test_commits_wake_stores_that_come_and_go_also_after_a_lost_connection(self) -> None:
        daemon = self.serve(NO_POLLS)
        self.write_and_await("0")
        self.cli("migrate", "--store", "2")
        self.session.run("INSERT INTO tenants VALUES (2)")
        self.await_asking(3)
        self.write_and_await("2")
        self.await_asking(3)
        [(listener,)] = self.session.run(f"SELECT DISTINCT pid FROM {ASKING}")
        self.session.run("DELETE FROM tenants WHERE id = 0")
        self.await_asking(2)
        self.session.run(f"SELECT pg_terminate_backend({listener})")
        self.write_and_await("1")
        self.assertEqual(len(stores.records(daemon, "wakeup_failed")), 1)
        self.assertEqual(daemon.stop(), 0)

    def test_the_writers_of_a_busy_store_stop_notifying_and_its_relay_is_still_woken(self) -> None:
        self.serve(NO_POLLS)

        def is_muted() -> bool:
            for _ in range(20):
                self.session.run(stores.INSERT.format("t0."))
            return bool(self.session.run(f"SELECT objid::regclass::text FROM {ASKING}") == [("t1.outbox_events",)])
        eventually(is_muted)
        self.session.run(stores.INSERT.format("t0."))
        self.await_events("0", self.session.count("t0.outbox_events"))
        self.await_asking(2)

    def test_the_listener_gives_its_connection_to_a_small_pool_in_which_a_store_hangs(self) -> None:
        self.serve('pool.max_connections = 5\nrelay.store_timeout = "10m"')
        holder = self.lock(self.database, "0")
        self.await_asking(0)
        holder.run("ROLLBACK")
        self.await_asking(2)
