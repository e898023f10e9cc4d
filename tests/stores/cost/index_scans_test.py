"""Counts the index scans that an ordered subscriber's job costs PostgreSQL, from its event to its result."""

import json
import subprocess

import administered
from own_servers import PROGRAM, eventually

EVENTS, SUBSCRIBERS, MAX_SCANS = 1000, ("invoice", "mail", "index"), 8
JOBS = EVENTS * len(SUBSCRIBERS)


class OnPostgres(administered.OnPostgres):
    def run_jobs(self) -> None:
        with subprocess.Popen([PROGRAM, "worker", "--queue", "default", "--stdio", "-"], cwd=self.folder, text=True,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE) as worker:
            def send(**frame: object) -> None:
                print("\x1e" + json.dumps(frame), file=worker.stdin, flush=True)

            assert worker.stdout is not None
            send(type="hello", protocol=1, concurrency=500,
                 subscribers=[{"job": name, "on": ["order.paid"]} for name in SUBSCRIBERS])
            runs = (each["id"] for each in map(json.loads, worker.stdout) if each["type"] == "run")
            for _ in range(JOBS):
                send(type="result", id=next(runs), outcome="done")
            send(type="stop")
            worker.stdout.read()

    def test_an_ordered_job_takes_few_index_scans_without_statistics_of_small_tables(self) -> None:
        self.configure(f'store = "{self.database.url()}"\nadmin.listen = "off"\n')
        self.sql.run("INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload)"
                     f" SELECT 'order', n, 'order.paid', '{{}}' FROM generate_series(1, {EVENTS}) AS n")
        self.sql.run("ANALYZE outbox_events, outbox_deliveries")
        self.run_jobs()

        def counted(column: str, tables: str) -> int:
            return int(self.sql.run(f"SELECT sum({column}) FROM pg_stat_user_tables WHERE relname ~ '{tables}'")[0][0])

        # A session reports its counts when it ends, at the latest.
        eventually(lambda: self.sql.count("pg_stat_activity WHERE datname = current_database()") == 1
                   and counted("n_tup_ins", "^outbox_deliveries$") >= JOBS)
        scans = counted("idx_scan", "^outbox_(events|deliveries|routed_ranges)$") / JOBS
        print(f"{scans:.1f} index scans for each job")
        self.assertLessEqual(scans, MAX_SCANS)
        self.assertEqual(self.sql.count("outbox_deliveries WHERE status = 'completed'"), JOBS)
