"""Tables of Postrider that an operator has partitioned."""

import json

import application
from harness import eventually

OLD = "now() - interval '99 days'"


class OnPostgres(application.Postgres):
    def partition(self, table, column):
        """Rows that are older than a day and newer ones get the same places in two partitions."""
        self.sql(f"""CREATE TABLE parted (LIKE {table} INCLUDING DEFAULTS) PARTITION BY RANGE ({column});
                     CREATE TABLE old_{table} PARTITION OF parted FOR VALUES FROM (MINVALUE) TO ('yesterday');
                     CREATE TABLE new_{table} PARTITION OF parted DEFAULT;
                     INSERT INTO parted SELECT * FROM {table};
                     ALTER TABLE {table} RENAME TO former_{table};
                     ALTER TABLE parted RENAME TO {table}""")

    def partition_jobs(self):
        """Leaves three jobs in each partition, whose queues are `old` and `new`."""
        self.sql("""SELECT postrider_enqueue(queue, 'ship', ('"' || queue || '"')::text)
                    FROM unnest(ARRAY['new', 'new', 'new', 'old', 'old', 'old']) AS queue""")
        self.partition("outbox_events", "created_at")
        self.partition("outbox_deliveries", "available_at")
        self.sql(f"""UPDATE outbox_events SET created_at = {OLD}, routed_at = {OLD} WHERE payload = '"old"';
                     UPDATE outbox_deliveries SET available_at = {OLD} WHERE queue = 'old'""")

    def test_a_purge_deletes_only_the_rows_that_it_chose(self):
        times = f"FROM unnest(ARRAY[now(), {OLD}]) AS at, generate_series(1, 3)"
        self.partition("outbox_keys", "created_at")
        self.partition("inbox_receipts", "received_at")
        self.sql(f"""INSERT INTO outbox_keys SELECT 's', gen_random_uuid(), gen_random_uuid(), sha256('x'), at {times};
                     INSERT INTO inbox_receipts SELECT 'c', 's', gen_random_uuid(), sha256('x'), at {times}""")
        self.partition_jobs()
        # One job of the new partitions is finished too, so that the purge has to choose from both.
        self.sql(f"""UPDATE outbox_deliveries SET status = 'completed', finished_at = {OLD}
                     WHERE queue = 'old' OR event_seq = 1;
                     UPDATE outbox_events SET routed_at = {OLD} WHERE seq = 1""")
        self.sql("VACUUM FULL outbox_events, outbox_deliveries")

        self.cli("purge")
        left = {"inbox_receipts": 3, "outbox_deliveries": 2, "outbox_events": 2, "outbox_keys": 3}
        for table, rows in left.items():
            self.assertEqual(self.sql(f"SELECT tableoid::regclass::text FROM {table}"), [(f"new_{table}",)] * rows)
        findings = json.loads(self.cli_either("doctor", "--format", "json"))["findings"]
        self.assertCountEqual([each["subject"] for each in findings if each["code"] == "table_partitioned"], left)

    def test_a_worker_fetches_only_its_jobs_with_their_own_payloads(self):
        self.partition_jobs()
        self.start("worker", "--queue", "old", "--exec", "sh", "-c", "cat >> ran")
        eventually(lambda: len(self.sql("SELECT 1 FROM outbox_deliveries WHERE status = 'completed'")) >= 3)
        self.assertEqual(self.sql("SELECT status FROM outbox_deliveries WHERE queue = 'new'"), [("pending",)] * 3)
        jobs = map(json.loads, (self.folder / "ran").read_text().splitlines())
        self.assertEqual([job["payload"] for job in jobs], ['"old"'] * 3)


class OnMysqlOrMariadb:
    def test_the_doctor_names_a_partitioned_table(self):
        self.sql("ALTER TABLE outbox_keys TABLESPACE innodb_file_per_table")
        self.sql("ALTER TABLE outbox_keys PARTITION BY KEY () PARTITIONS 2")
        self.assertEqual(self.findings("table")["table_partitioned"]["subject"], "outbox_keys")


class OnMariadb(OnMysqlOrMariadb, application.Mariadb):
    pass


class OnMysql(OnMysqlOrMariadb, application.Mysql):
    pass
