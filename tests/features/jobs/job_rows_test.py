"""On PostgreSQL a batch is checked once, and triggers tie failures and results to their jobs. No rule is lost."""

import json

from psycopg2 import errors

import servers

OPTIONS = {"job": "a", "queue": "q", "priority": 3, "retry_delays": [5, 6], "timeout_ms": 700, "max_deaths": 4,
           "serial_key": "k", "serial_limit": 2, "fairness_key": "f", "expires_after_ms": 9000,
           "hooks": {"failed_event": "lost"}, "headers": {"a": "b"}}
ROWS = """
    SELECT to_jsonb(d) - '{id,event_id,event_seq,referenced_seq,slot,available_at,expires_at}'::text[],
      to_jsonb(e) - '{id,seq,xid,slot,created_at,routed_at}'::text[],
      d.available_at - CASE WHEN NOT ? THEN e.routed_at ELSE '2001-01-01' END, d.expires_at - d.available_at,
      d.slot = ('x' || md5(e.id::text))::bit(14)::integer AND coalesce(e.slot, d.slot) = d.slot, d.id = e.id
    FROM outbox_deliveries AS d JOIN outbox_events AS e ON e.seq = d.event_seq
    WHERE d.id = ANY (?::uuid[]) ORDER BY e.seq"""
COUNTS = """SELECT (SELECT count(*) FROM outbox_job_failures), (SELECT count(*) FROM outbox_job_errors),
              (SELECT count(*) FROM outbox_job_results)"""


class OnPostgres(servers.Postgres):
    def add_token(self, *_):
        return None

    def enqueue(self, jobs, **options):
        rows = self.sql("SELECT id::text FROM postrider_enqueue_jobs(?, ?)", json.dumps(jobs), json.dumps(options))
        return [job for job, in rows]

    def finished_jobs(self, count):
        """Each has a failure with its text, and a result."""
        jobs = self.enqueue([{}] * count, job="a")
        self.sql("""
            UPDATE outbox_deliveries SET status = 'completed', finished_at = '2001-01-01' WHERE id = ANY (?::uuid[]);
            INSERT INTO outbox_job_failures SELECT j, j, 1, now(), 'c', '' FROM unnest(?::uuid[]) AS j;
            INSERT INTO outbox_job_errors SELECT j, j, 't', 'm', 's' FROM unnest(?::uuid[]) AS j;
            INSERT INTO outbox_job_results SELECT j, '1' FROM unnest(?::uuid[]) AS j""", *[jobs] * 4)
        return jobs

    def test_a_batch_writes_the_rows_that_its_jobs_would_get_one_by_one(self):
        jobs = [{"payload": "1"}, {}, {"payload": None}, {"payload": "\\x7b7d"}, {"payload": {"a": 1}}]
        for mode in ("trigger", "direct"):
            self.sql("SELECT outbox_set_insert_mode(?)", mode)
            for options in ({"job": "a"}, OPTIONS | {"delay_ms": 5000}, OPTIONS | {"run_at": "2001-02-03T00:00:00Z"}):
                with self.subTest(mode=mode, options=options):
                    singly = [self.enqueue([job], **options)[0] for job in jobs]
                    expected = self.sql(ROWS, "run_at" in options, singly)
                    for batch in (self.enqueue(jobs, **options), self.enqueue([job | options for job in jobs])):
                        self.assertEqual(self.sql(ROWS, "run_at" in options, batch), expected)
                        ordered = "SELECT id::text FROM outbox_events WHERE id = ANY (?::uuid[]) ORDER BY seq"
                        self.assertEqual([job for job, in self.sql(ordered, batch)], batch)

    def test_a_bad_batch_is_refused_whole_and_later_rows_are_checked_again(self):
        same = {"id": "00000000-0000-7000-8000-000000000001"}
        for jobs, options, error in [([{}, {}], {"priority": 101}, errors.CheckViolation),
                                     ([{}, {"priority": 101}], {}, errors.CheckViolation),
                                     ([{}, {"headers": "[]"}], {}, errors.CheckViolation),
                                     ([{}, {}], {"queue": "Q"}, errors.InvalidParameterValue),
                                     ([{}, {"id": "x"}], {}, errors.InvalidTextRepresentation),
                                     ([{}, same, same], {}, errors.UniqueViolation)]:
            with self.subTest(jobs=jobs, options=options), self.assertRaises(error):
                self.enqueue(jobs, job="a", **options)
        self.assertEqual(self.sql("SELECT count(*) FROM outbox_events"), [(0,)])

        batch = """SELECT postrider_enqueue_jobs('[{}, {}]', '{"job": "a"}');"""
        for statement in ("""SELECT postrider_enqueue_jobs('[{}]', '{"job": "a", "priority": 101}')""",
                          "UPDATE outbox_deliveries SET status = 'completed'",
                          "INSERT INTO outbox_events (type, payload, xid) VALUES ('', '{}', '1')"):
            with self.subTest(statement), self.assertRaises(errors.CheckViolation):
                self.sql(batch + statement)

    def test_failures_and_results_go_with_their_jobs(self):
        self.cli("migrate", "--grants")
        relay = self.connect(self.login("relay"))
        jobs = self.finished_jobs(4)
        for left in 3, 2, 1:
            relay.execute("DELETE FROM outbox_deliveries WHERE id = %s", [jobs[left]])
            self.assertEqual(self.sql(COUNTS), [(left,) * 3])
        self.sql("TRUNCATE outbox_events CASCADE")
        self.assertEqual(self.sql(COUNTS), [(0, 0, 0)])

    def test_a_failure_or_a_result_needs_its_job_and_keeps_it_until_the_commit(self):
        job, = self.finished_jobs(1)
        for statement in ("INSERT INTO outbox_job_results VALUES (gen_random_uuid(), '1')",
                          "INSERT INTO outbox_job_failures SELECT j, j, 1, now(), 'c', '' FROM gen_random_uuid() AS j",
                          "UPDATE outbox_job_results SET delivery_id = gen_random_uuid()",
                          "UPDATE outbox_deliveries SET id = gen_random_uuid()"):
            with self.subTest(statement), self.assertRaises(errors.ForeignKeyViolation):
                self.sql(statement)

        writer = self.connect(self.OWNER)
        writer.execute("BEGIN; INSERT INTO outbox_job_failures VALUES (%s, gen_random_uuid(), 2, now(), '', '')", [job])
        with self.assertRaises(errors.LockNotAvailable):
            self.sql("SELECT FROM outbox_deliveries FOR UPDATE NOWAIT")

    def test_no_job_loses_its_event_whichever_schema_it_was_written_on(self):
        self.cli("migrate", "--down-to", "0", "--yes")
        for step in (("--to-step", "32"), ()):
            self.cli("migrate", *step)
            self.enqueue([{}, {}], job="a")
            self.sql("SELECT postrider_enqueue('q', 'a', '{}')")
        for seq, in self.sql("SELECT seq FROM outbox_events"):
            for statement in ("DELETE FROM outbox_events WHERE seq = ?",
                              "UPDATE outbox_deliveries SET event_seq = 99 WHERE event_seq = ?"):
                with self.subTest(statement, seq=seq), self.assertRaisesRegex(errors.IntegrityError, "foreign key"):
                    self.sql(statement, seq)
        with self.assertRaises(errors.FeatureNotSupported):
            self.sql("TRUNCATE outbox_events")
        self.assertEqual(self.sql("SELECT count(*) FROM outbox_events"), [(6,)])

    def test_an_old_snapshot_can_delete_only_events_that_have_no_delivery(self):
        self.sql("INSERT INTO outbox_events (type) VALUES ('free'), ('used')")
        cleaner = self.connect(self.OWNER)
        cleaner.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; DELETE FROM outbox_events WHERE type = 'free'")
        self.sql("""
            INSERT INTO outbox_deliveries (id, event_seq, event_id, slot, route, status, retry_delays, timeout_ms,
              on_failed, available_at)
            SELECT id, seq, id, slot, 'r', 'pending', '[]', 1, 'skip', now() FROM outbox_events WHERE type = 'used'""")
        with self.assertRaises(errors.IntegrityError):
            cleaner.execute("DELETE FROM outbox_events")

    def test_a_job_writes_six_index_entries_when_it_is_enqueued_and_five_when_it_runs(self):
        def records(statement, *values):
            (plan,), = self.sql(f"EXPLAIN (ANALYZE, WAL, FORMAT JSON) {statement}", *values)
            return plan[0]["Plan"]["WAL Records"] // 1000

        # Two rows are inserted. An update writes two records for a row that leaves its page.
        self.assertEqual(records("SELECT postrider_enqueue_jobs(?)", json.dumps([{"job": "a"}] * 1000)), 2 + 6)
        self.assertLess(records("""UPDATE outbox_deliveries SET status = 'dispatched', dispatch_id = id, worker = id,
                                     dispatched_at = now(), delivery_timeout_at = now()"""), 2 + 3)
        self.assertLess(records("""UPDATE outbox_deliveries
                                   SET status = 'completed', finished_at = now(), delivery_timeout_at = NULL"""), 2 + 2)

    def test_doctor_reports_a_trigger_that_is_switched_off(self):
        self.sql("ALTER TABLE outbox_deliveries DISABLE TRIGGER outbox_job_rows_follow_delete")
        self.assertIn("outbox_job_rows_follow_delete", self.cli("doctor", code=1))
