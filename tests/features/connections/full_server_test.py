"""Workers and a relay on a server that has few connections for them."""

import collections
import json

import administered
import own_servers as servers
from harness import JOB_ROUTE, Receiver
from own_servers import eventually


class Backlog:
    def setUp(self):
        super().setUp()
        self.handler = self.enterContext(Receiver())

    def start_worker(self):
        return self.start("worker", "--queue", "parcels", "--http", self.handler.url)

    def assert_each_job_runs_once(self, count, daemons):
        done = 0
        while done < count:  # Each wait ends at the next progress.
            eventually(lambda done=done: self.sql.count("outbox_deliveries WHERE status = 'completed'") > done, 0.2)
            done = self.sql.count("outbox_deliveries WHERE status = 'completed'")
        runs = collections.Counter(int(json.loads(body)["payload"]) for body in self.handler.accepted)
        self.assertEqual(runs, collections.Counter(range(1, count + 1)))
        for daemon in daemons:
            self.assertIsNone(daemon.poll(), daemon.log())


class LimitedUser:
    """A subclass creates `self.user`, who has no connection before `allow` is called."""

    def start_waiting_relay(self):
        relay = self.start("relay", "--loop")
        eventually(lambda: "store_failed" in relay.log() or relay.poll() is not None)
        self.assertIsNone(relay.poll(), relay.log())
        return relay

    def test_a_relay_waits_for_its_first_connection_and_can_be_stopped_meanwhile(self):
        self.set_up(self.database.url(self.user), "keep_excerpts = true")
        self.stop(self.start_waiting_relay())
        self.start_waiting_relay()
        self.write(0)
        self.allow(2)
        self.assert_all_arrive_in_order(1)

    def test_a_relay_that_has_waited_still_checks_the_schema(self):
        self.cli("migrate", "--down-to", "0", "--yes")
        self.set_up(self.database.url(self.user))
        relay = self.start_waiting_relay()
        self.allow(2)
        self.assertNotEqual(relay.wait(servers.PATIENCE), 0)
        self.assertIn("postrider migrate", relay.log())
        self.assertNotIn("relay_started", relay.log())

    def test_a_relay_that_shares_delivers_with_one_connection(self):
        self.allow(1)
        self.set_up(self.database.url(self.user), relay="share = true")
        self.start("relay", "--loop")
        self.write(*range(9))
        self.assert_all_arrive_in_order(9)


class OnMariadb(LimitedUser, administered.OnMariadb):
    def setUp(self):
        super().setUp()
        self.user = f"{self.database.name}_limited"
        self.sql.run(f"CREATE USER {self.user}@'127.0.0.1' WITH MAX_USER_CONNECTIONS -1")
        self.addCleanup(self.sql.run, f"DROP USER {self.user}@'127.0.0.1'")
        self.sql.run(f"GRANT ALL ON {self.database.name}.* TO {self.user}@'127.0.0.1'")

    def allow(self, connections):
        self.sql.run(f"ALTER USER {self.user}@'127.0.0.1' WITH MAX_USER_CONNECTIONS {connections}")


class OnPostgres(LimitedUser, Backlog, administered.OnPostgres):
    def setUp(self):
        super().setUp()
        self.user = f"{self.database.name}_limited"
        self.sql.run(f"CREATE ROLE {self.user} LOGIN CONNECTION LIMIT 0 IN ROLE postgres")
        self.addCleanup(self.sql.run, f"DROP ROLE {self.user}")

    def allow(self, connections):
        self.sql.run(f"ALTER ROLE {self.user} CONNECTION LIMIT {connections}")

    def test_a_worker_waits_for_its_first_connection_and_needs_no_second(self):
        self.set_up(self.database.url(self.user))
        self.sql.run("SELECT postrider_enqueue('parcels', 'ship', n::text) FROM generate_series(1, 50) AS n")
        worker = self.start_worker()
        eventually(lambda: "too many connections" in worker.log())
        self.allow(1)
        self.assert_each_job_runs_once(50, [worker])


class FortyWorkersOnPostgres(Backlog, administered.Administered):
    def test_they_finish_a_backlog_beside_a_relay_with_a_hundred_connections(self):
        self.use(self.enterContext(servers.Postgres(self.enterContext(servers.database_server("postgres")))))
        self.assertEqual(self.sql.run("SHOW max_connections"), [("100",)])
        self.set_up(self.database.url(), JOB_ROUTE)
        relay = self.start("relay", "--loop")
        eventually(lambda: self.sql.count("outbox_partitions WHERE owner IS NOT NULL"))
        workers = [self.start_worker() for _ in range(40)]
        eventually(lambda: self.sql.count("outbox_workers") >= 40, 0.2)
        self.sql.run("""INSERT INTO outbox_events (type, payload)
                        SELECT 'parcel.sent', n FROM generate_series(1, 2000) AS n""")
        self.assert_each_job_runs_once(2000, [relay, *workers])
