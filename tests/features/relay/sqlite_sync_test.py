"""Work leaves SQLite only after the write-ahead log is synced, even if its writer has not synced it."""

from harness import BUILD, Deployment, eventually, need

EVENT = "INSERT INTO outbox_events (type, payload) VALUES ('out.a', 'mark-{number}')"
JOB = """
    BEGIN IMMEDIATE;
    INSERT INTO outbox_events (type, payload, routed_at)
    VALUES ('ship', '"mark-{number}"', '2020-01-01T00:00:00.000000Z');
    INSERT INTO outbox_deliveries (
      id, event_seq, event_id, job, queue, available_at, priority, retry_delays, timeout_ms, timeout_limit_ms,
      on_worker_death, max_deaths, route, status, kind, transport, on_failed)
    SELECT id, seq, id, type, 'parcels', routed_at, 0, '[]', 600000, 600000,
      'retry', 2, '@enqueue', 'pending', 'job', 'database', 'skip'
    FROM outbox_events WHERE seq = last_insert_rowid();
    COMMIT"""


class SyncOrder(Deployment):
    def expect_sync_before_sending(self, words: list[str], script: str, finished: str) -> None:
        """There are several rounds, because any commit of the daemon's own syncs the log by chance."""
        # The connection stays open, because closing the last one makes a checkpoint.
        writer = self.enterContext(self.database())
        writer.execute("PRAGMA synchronous = NORMAL")
        trace = self.folder / "trace"
        trace.touch()
        with (self.folder / "log").open("w") as log:
            # With -D, the process that is killed in the end is the daemon. -z prints a call when it has succeeded.
            self.spawn(need("strace"), "-Dfyz", "-s2000", "-o", trace, "-etrace=fsync,fdatasync,write,writev,sendto",
                       BUILD / "bin/postrider", *words, stderr=log)
        for number in range(4):
            before = trace.stat().st_size
            writer.executescript(script.format(number=number))
            eventually(lambda number=number: self.sql(f"SELECT count(*) FROM {finished}") == [(number + 1,)])

            earlier_calls, sent, _ = trace.read_bytes()[before:].decode().partition(f"mark-{number}")
            self.assertTrue(sent)
            self.assertRegex(earlier_calls, r"sync\(\d+<.*/app\.db-wal>\)")

    def test_the_log_is_synced_before_an_event_is_sent(self) -> None:
        self.configure('[[routes]]\nname = "out"\nevents = ["out.*"]\nto = "file:out.jsonl"')

        self.expect_sync_before_sending(["relay", "--loop"], EVENT, "outbox_events WHERE routed_at IS NOT NULL")

    def test_the_log_is_synced_before_a_handler_gets_a_job(self) -> None:
        self.expect_sync_before_sending(["worker", "--queue", "parcels", "--exec", "sh", "-c", "cat >>handled"], JOB,
                                        "outbox_deliveries WHERE status = 'completed'")
