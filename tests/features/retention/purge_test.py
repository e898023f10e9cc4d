"""Cleanup in a large table, beside a slow writer, killed in the middle of a statement."""

import os

from own_servers import PROGRAM, Postgres, ProgramTest, database_server, eventually, running

ROWS = int(os.environ.get("POSTRIDER_PURGE_ROWS", 100_000))
OLD, SLICE = 20_000, 1000
REOPENED, LOCKED = 10, 10_500
EVENT = "INSERT INTO outbox_events (type, payload) VALUES ('order.placed', '{}')"


def delivery(seq, status, finished_at):
    return f"""INSERT INTO outbox_deliveries (id, event_seq, event_id, route, slot, status,
                 retry_delays, timeout_ms, on_failed, available_at, finished_at)
               SELECT id, seq, id, 'a', slot, '{status}', '[]', 0, 'halt', created_at, {finished_at}
               FROM outbox_events WHERE seq = {seq}"""


class Purge(ProgramTest):
    def setUp(self):
        super().setUp()
        self.database = self.enterContext(Postgres(self.enterContext(database_server("postgres"))))
        self.set_timeout("5m")
        self.cli("migrate")
        self.sql = self.enterContext(self.database.session())
        self.sql.run(f"""
            SET LOCAL session_replication_role = replica;
            INSERT INTO outbox_events (seq, xid, id, type, slot, created_at, routed_at)
            SELECT n, '3', lpad(n::text, 32, '0')::uuid, 'order.placed', 0, at, at
            FROM generate_series(1, {ROWS}) AS n,
              LATERAL (SELECT now() - (n <= {OLD})::int * interval '1 year' AS at) AS times;
            SELECT setval('outbox_events_seq', {ROWS});
            {delivery(LOCKED, 'completed', 'created_at')};
            INSERT INTO outbox_job_results SELECT id, '1' FROM outbox_deliveries""")

    def set_timeout(self, timeout):
        self.configure(f'store = "{self.database.url()}"\n[relay]\nstore_timeout = "{timeout}"')

    def old_events(self):
        return self.sql.count(f"outbox_events WHERE seq <= {OLD}")

    def test_F154_cleanup_works_in_slices_spares_a_slow_writer_and_survives_a_kill(self):
        with self.database.session() as writer, self.database.session() as obstacle:
            writer.run(f"BEGIN; {EVENT}; {delivery(REOPENED, 'pending', 'NULL')}")
            # A purge passes over a locked delivery, but waits for a result.
            obstacle.run("BEGIN; SELECT 1 FROM outbox_job_results FOR UPDATE")
            with running(PROGRAM, "purge", "--events", cwd=self.folder):
                eventually(lambda: self.sql.count("pg_locks WHERE NOT granted"))
                self.sql.run(EVENT)  # A purge that is stuck holds no writer up.
            self.assertEqual(self.old_events(), OLD - LOCKED // SLICE * SLICE + 1)

            self.sql.run("SELECT pg_terminate_backend(pid, 60000) FROM pg_locks WHERE NOT granted")
            self.set_timeout("3s")
            self.cli("purge", "--events", code=os.EX_TEMPFAIL)  # Its wait for a lock has a bound.
            obstacle.run("ROLLBACK")
            writer.run("COMMIT")

        self.set_timeout("5m")
        eventually(lambda: self.cli("purge", "--events") and self.old_events() == 1)
        self.assertEqual(self.sql.run("SELECT event_seq FROM outbox_deliveries"), [(REOPENED,)])
        self.assertEqual(self.sql.count("outbox_events"), ROWS - OLD + 3)
        audit = self.sql.run("SELECT detail FROM postrider_audit WHERE action = 'purge'")
        slices = [int(detail.split()[0]) for detail, in audit]
        self.assertEqual((max(slices), sum(slices)), (SLICE, OLD - 1))
        self.cli("verify")


class Ranges(ProgramTest):
    """Events 1 to 3,000 were routed long ago under the cursor mark, in ranges of 30."""

    def setUp(self):
        super().setUp()
        self.database = self.enterContext(Postgres(self.enterContext(database_server("postgres"))))
        self.configure(f'store = "{self.database.url()}"\n[relay]\nstore_timeout = "5m"')
        self.cli("migrate")
        self.sql = self.enterContext(self.database.session())
        self.sql.run("""INSERT INTO outbox_events (type) SELECT 'order.placed' FROM generate_series(1, 3000);
                        INSERT INTO outbox_routed_ranges
                        SELECT n, n + 29, now() - interval '1 year' FROM generate_series(1, 3000, 30) AS n""")

    def owe(self, seq):
        self.sql.run(f"INSERT INTO outbox_owed (route, first_seq, bits, newest_at)"
                     f" VALUES ('a', {seq - seq % 60}, {1 << seq % 60}, now())")

    def assert_left(self, routed, unrouted=()):
        covered = self.sql.run("SELECT generate_series(first_seq, last_seq) FROM outbox_routed_ranges")
        self.assertCountEqual([seq for seq, in covered], routed)
        self.assertCountEqual([seq for seq, in self.sql.run("SELECT seq FROM outbox_events")], [*routed, *unrouted])

    def test_unsent_young_open_owed_and_locked_events_stay_as_they_are(self):
        self.sql.run(f"""UPDATE outbox_routed_ranges SET first_seq = 32, last_seq = 59 WHERE last_seq = 60;
                         UPDATE outbox_routed_ranges SET routed_at = now() WHERE last_seq = 120;
                         {delivery(500, 'pending', 'NULL')}; {delivery(2000, 'pending', 'NULL')}""")
        self.owe(1001)  # The second slice keeps only its first and its last event.
        self.owe(2519)
        routed = [*range(91, 121), 500, 1001, 2000, 2519]
        self.assertIn(str(3000 - len(routed) - 2), self.cli("purge", "--events", "--dry-run"))
        with self.database.session() as other:
            other.run("BEGIN; SELECT 1 FROM outbox_events WHERE seq = 2700 FOR KEY SHARE")
            self.cli("purge", "--events")
        self.assert_left([*routed, 2700], unrouted=[31, 60])

    def purge_during(self, change):
        with self.database.session() as other:
            other.run("BEGIN; SELECT pg_advisory_xact_lock(1349743997, 'outbox_events'::regclass::oid::integer)")
            [(pid,)] = other.run("SELECT pg_backend_pid()")
            with running(PROGRAM, "purge", "--events", cwd=self.folder) as purge:
                eventually(lambda: self.sql.count(f"pg_locks WHERE NOT granted AND {pid} = ANY(pg_blocking_pids(pid))"))
                change(other)
                other.run("COMMIT")
                self.assertEqual(purge.wait(), 0)

    def test_a_slice_is_repeated_if_an_event_becomes_owed_meanwhile(self):
        self.purge_during(lambda _: self.owe(77))
        self.assert_left([77])

    def test_a_range_that_somebody_cuts_meanwhile_does_not_come_back(self):
        self.owe(1005)
        self.purge_during(lambda other: other.run("DELETE FROM outbox_events WHERE seq = 1010"))
        self.assert_left([1005])
