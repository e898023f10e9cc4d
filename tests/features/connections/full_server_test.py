"""Workers and a relay on a PostgreSQL that has few connections for them."""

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


class OnPostgres(Backlog, administered.OnPostgres):
    def test_a_worker_waits_for_its_first_connection_and_needs_no_second(self):
        role = f"{self.database.name}_limited"
        self.sql.run(f"CREATE ROLE {role} LOGIN CONNECTION LIMIT 0 IN ROLE postgres")
        self.addCleanup(self.sql.run, f"DROP ROLE {role}")
        self.set_up(self.database.url(role))
        self.sql.run("SELECT postrider_enqueue('parcels', 'ship', n::text) FROM generate_series(1, 50) AS n")
        worker = self.start_worker()
        eventually(lambda: "too many connections" in worker.log())
        self.sql.run(f"ALTER ROLE {role} CONNECTION LIMIT 1")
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
