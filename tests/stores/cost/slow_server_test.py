"""A worker gets on with smaller batches if the server cannot fetch or record a whole one within the timeout."""

import servers
from harness import eventually

JOBS = 60
ROW_SECONDS = 0.04


class SlowServer:
    def test_every_job_runs_once_and_uses_no_attempt(self):
        self.cli("job", "enqueue", "report", "--payloads", "{}\n" * JOBS)
        self.sql(self.SLOW_UPDATES)
        self.environment |= {"POSTRIDER_RELAY_STORE_TIMEOUT": "1s", "POSTRIDER_WORKER_HEARTBEAT": "500ms"}

        worker = self.start("worker", "--queue", "default", "--concurrency", str(JOBS),
                            "--exec", "sh", "-c", "echo >> ran")

        eventually(lambda: not self.sql("SELECT 1 FROM outbox_deliveries WHERE finished_at IS NULL"), 0.2)
        self.assertEqual(self.sql("SELECT DISTINCT status, attempts, deaths FROM outbox_deliveries"),
                         [("completed", 0, 0)])
        self.assertEqual((self.folder / "ran").read_text().count("\n"), JOBS)
        worker.await_record("store_failed")


class OnPostgres(SlowServer, servers.Postgres):
    SLOW_UPDATES = f"""
        CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql
          AS 'BEGIN PERFORM pg_sleep({ROW_SECONDS}); RETURN NEW; END';
        CREATE TRIGGER slow BEFORE UPDATE ON outbox_deliveries FOR EACH ROW EXECUTE FUNCTION slow()"""


class OnMariadb(SlowServer, servers.Mariadb):
    SLOW_UPDATES = f"CREATE TRIGGER slow BEFORE UPDATE ON outbox_deliveries FOR EACH ROW DO sleep({ROW_SECONDS})"


class OnMysql(OnMariadb, servers.Mysql):
    pass
