"""Workers and receivers that recover jobs, fire schedules and apply retention, with and without relays."""

import contextlib
import json
import os
import pathlib
import signal
import subprocess
import tempfile

from own_servers import (PROGRAM, Mariadb, Mysql, Postgres, ProgramTest, Sqlite, database_server, eventually,
                     keep_log)
from harness import Daemon

# The first attempt of a job never ends, and the second one succeeds.
HANGS_ONCE = ["--exec", "sh", "-c", "cat >/dev/null; [ -e started ] || { touch started; exec sleep 600; }"]
JOB_ROUTE = '[[routes]]\nname = "reports"\nevents = ["report.*"]\njob = "report"\nqueue = "default"\n'
LONG_AGO = "2020-01-01T00:00:00.000000"


def schedule(cron):
    return f'[[schedules]]\nname = "report"\ncron = "{cron}"\ntype = "report.wanted"\n'


class Processes(ProgramTest):
    TIME_SUFFIX = ""

    def setUp(self):
        super().setUp()
        self.database = self.open_database()
        self.configure(self.configuration(""))
        self.cli("migrate")
        self.sql = self.enterContext(self.database.session())
        self.long_ago = f"'{LONG_AGO}{self.TIME_SUFFIX}'"

    def configuration(self, more):
        return f"""store = "{self.database.url()}"
                   admin.listen = "127.0.0.1:0"
                   relay = {{ sleep = "100ms", lease_time = "2s", lease_renewal = "300ms" }}
                   worker.heartbeat = "200ms"
                   worker.dead_after = "3s"
                   {more}"""

    def start(self, command, *words, settings="", started=None):
        """Each process has a configuration file of its own."""
        folder = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        (folder / "postrider.toml").write_text(self.configuration(settings))
        environment = os.environ | {"POSTRIDER_RECEIVE_WEBHOOK_SECRETS": "whsec_" + "canary00" * 4}
        with (folder / "log").open("w") as log:
            process = subprocess.Popen([PROGRAM, command, "--config", folder / "postrider.toml", *words],
                                       cwd=self.folder, env=environment, stdin=subprocess.DEVNULL, stderr=log)
        self.addCleanup(lambda: keep_log(self, (folder / "log").read_text()))
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        daemon = Daemon(process, folder / "log", started or command, None)
        daemon.file = folder / "postrider.toml"
        return daemon

    def worker(self, *words, settings="", queue="default"):
        return self.start("worker", "--queue", queue, *words, *HANGS_ONCE, settings=settings)

    def receiver(self, settings=""):
        return self.start("receive", "--consumer", "billing", "--listen", "127.0.0.1:0", "--exec", "true",
                          settings=settings, started="receiver")

    def relay(self, settings=""):
        return self.start("relay", "--loop", settings=settings)

    def crash_during_a_job(self):
        worker = self.worker()
        self.cli("job", "enqueue", "report", "--queue", "default", "--on-worker-death", "retry")
        eventually((self.folder / "started").exists)
        worker.process.kill()
        worker.process.wait()

    def await_jobs(self, status, count=1):
        eventually(lambda: self.sql.count(f"outbox_deliveries WHERE status = '{status}'") == count)

    def add_old_rows(self):
        """An event and an idempotency key that every default period has passed."""
        self.cli("emit", "--type", "old", "--payload", "{}", "--key", "test/old")
        self.sql.run(f"UPDATE outbox_events SET routed_at = {self.long_ago} WHERE type = 'old'")
        self.sql.run(f"UPDATE outbox_keys SET created_at = {self.long_ago}")

    def assert_events_survive_a_sweep(self):
        """A sweep goes over events before it comes to keys."""
        eventually(lambda: not self.sql.count("outbox_keys"))
        self.assertEqual(self.sql.count("outbox_events WHERE type = 'old'"), 1)

    def findings(self):
        done = subprocess.run([PROGRAM, "doctor", "--format", "json"], cwd=self.folder, capture_output=True,
                              check=False)
        return {each["code"] for each in json.loads(done.stdout)["findings"]}

    def make_schedule_due(self):
        eventually(lambda: self.sql.count("outbox_schedules"))
        self.sql.run(f"UPDATE outbox_schedules SET decided_until = {self.long_ago}")


class EveryDatabase(Processes):
    def test_a_worker_alone_recovers_fires_and_purges(self):
        self.crash_during_a_job()
        self.add_old_rows()
        workers = [self.worker(settings=schedule("@yearly")) for _ in range(2)]
        self.await_jobs("completed")
        self.make_schedule_due()
        eventually(lambda: self.sql.count("outbox_events WHERE type = 'report.wanted'"))
        eventually(lambda: not self.sql.count("outbox_events WHERE type = 'old'"))
        eventually(lambda: not self.findings() & {"no_job_recovery", "no_scheduler", "no_retention"})
        workers[0].await_record("schedules_without_relay")
        self.assertEqual([worker.stop() for worker in workers], [0, 0])
        self.assertEqual(self.sql.count("outbox_events WHERE type = 'report.wanted'"), 1)

    def test_defaults_keep_what_a_stopped_relay_keeps_and_leave_its_schedule(self):
        relay = self.relay('retention.events = "off"\n' + JOB_ROUTE + schedule("@yearly"))
        eventually(lambda: self.sql.count("outbox_schedules") and self.sql.count("outbox_housekeeping"))
        self.assertEqual(relay.stop(), 0)
        self.add_old_rows()
        self.worker(settings=schedule("@monthly")).await_record("schedule_left_to_relay")
        self.assert_events_survive_a_sweep()
        self.assertEqual(self.sql.run("SELECT cron FROM outbox_schedules"), [("@yearly",)])

        self.cli("schedule", "forget", "report")
        eventually(lambda: self.sql.run("SELECT cron FROM outbox_schedules") == [("@monthly",)])


class OnSqlite(EveryDatabase):
    TIME_SUFFIX = "Z"

    def open_database(self):
        return Sqlite(self.folder / "app.db")

    def test_a_receiver_alone_recovers_fires_and_purges(self):
        self.crash_during_a_job()
        self.add_old_rows()
        receiver = self.receiver(schedule("@yearly"))
        self.await_jobs("pending")
        self.make_schedule_due()
        receiver.await_record("schedule_fired")
        eventually(lambda: not self.sql.count("outbox_events WHERE type = 'old'"))
        self.assertEqual(receiver.stop(), 0)

    def test_a_worker_takes_over_from_a_relay_that_has_crashed(self):
        relay = self.relay(JOB_ROUTE)
        self.worker(queue="other")
        eventually(lambda: self.sql.count("outbox_partitions WHERE owner IS NOT NULL"))
        eventually(lambda: self.sql.run("SELECT max(recovers_until) < max(live_until) OR max(recovers_until) IS NULL "
                                        "FROM outbox_housekeeping WHERE process = 'worker'") == [(1,)])
        relay.process.kill()
        self.crash_during_a_job()
        self.await_jobs("pending")

    def test_defaults_keep_what_a_receiver_keeps(self):
        self.add_old_rows()
        self.receiver('worker.housekeeping = false\nretention.events = "3650d"')
        eventually(lambda: self.sql.count("outbox_housekeeping"))
        self.relay()
        self.assert_events_survive_a_sweep()

    def test_a_single_pass_leaves_the_default_periods_in_force(self):
        self.cli("relay", "--to", "file:events.jsonl")
        self.add_old_rows()
        self.worker()
        eventually(lambda: not self.sql.count("outbox_keys"))
        self.assertEqual(self.sql.count("outbox_events WHERE type = 'old'"), 0)

    def test_defaults_keep_what_a_single_pass_keeps(self):
        (self.folder / "pass.toml").write_text(self.configuration('retention.events = "off"'))
        self.cli("relay", "--config", "pass.toml", "--to", "file:events.jsonl")
        self.add_old_rows()
        self.worker()
        self.assert_events_survive_a_sweep()

    def test_the_doctor_reports_work_that_nobody_does(self):
        undone = {"no_job_recovery", "no_scheduler", "no_retention"}
        self.assertFalse(self.findings() & undone)
        self.worker(settings="worker.housekeeping = false\n" + schedule("@yearly"))
        eventually(lambda: undone <= self.findings())
        self.relay(schedule("@yearly"))
        eventually(lambda: not self.findings() & undone)

    def test_check_sees_a_purge_that_fails_in_any_daemon_until_it_stops(self):
        def failures():
            backlogs = json.loads(self.cli("status", "--format", "json"))["backlogs"]
            return [each["name"] for each in backlogs if each["feature"] == "retention"]

        (self.folder / "gone").write_text("This is not a folder.")
        settings = f'retention.archive_file = "{self.folder}/gone/archive.jsonl"'
        self.add_old_rows()
        for start, name in ((self.worker, "worker"), (self.receiver, "receiver billing"), (self.relay, "relay")):
            daemon = start(settings=settings)
            self.assertEqual(eventually(failures, interval=0.2), [f"on {name}"])
            self.assertIn("retention_age", self.cli("check", "--max-due-age", "1ms", code=1))
            self.assertEqual(daemon.stop(), 0)
            self.assertEqual(failures(), [])

    def test_a_relay_without_routes_recovers_jobs_and_leaves_events_until_it_gets_a_route(self):
        self.cli("emit", "--type", "report.wanted", "--payload", "{}")
        relay = self.relay()
        eventually(lambda: relay.get("/readyz").status == 200)
        self.crash_during_a_job()
        self.await_jobs("pending")
        self.assertEqual(self.sql.count("outbox_events WHERE routed_at IS NULL"), 1)
        self.assertEqual(self.sql.count("outbox_partitions WHERE token > 0"), 0)

        relay.file.write_text(self.configuration(JOB_ROUTE))
        relay.process.send_signal(signal.SIGHUP)
        self.await_jobs("pending", 2)
        relay.file.write_text(self.configuration(""))
        relay.process.send_signal(signal.SIGHUP)
        relay.await_record("reload_refused")
        self.assertEqual(relay.stop(), 0)

    def test_a_worker_that_hosts_the_relay_runs_a_scheduled_job_and_reloads_its_routes(self):
        (self.folder / "started").touch()
        worker = self.worker("--relay", settings=JOB_ROUTE + schedule("@yearly"))
        self.make_schedule_due()
        self.await_jobs("completed")

        worker.file.write_text(self.configuration('[[routes]]\nname = "all"\nto = "file:events.jsonl"'))
        worker.process.send_signal(signal.SIGHUP)
        worker.await_record("relay_started", 2)
        self.cli("emit", "--type", "order.placed", "--payload", "{}")
        events = self.folder / "events.jsonl"
        eventually(lambda: events.exists() and "order.placed" in events.read_text())
        self.assertEqual(worker.stop(), 0)
        self.assertEqual(self.sql.count("outbox_partitions WHERE owner IS NOT NULL"), 0)

    def test_a_hosted_relay_must_not_write_into_the_handlers_pipe(self):
        self.configure(self.configuration('[[routes]]\nname = "all"\nto = "stdout:"'))
        said = self.cli("worker", "--queue", "default", "--relay", "--stdio", "-", code=os.EX_CONFIG)
        self.assertIn("standard output", said)


class OnServer(EveryDatabase):
    @classmethod
    def setUpClass(cls):
        stack = cls.enterClassContext(contextlib.ExitStack())
        cls.port = stack.enter_context(database_server(cls.DATABASE.__name__.lower()))

    def open_database(self):
        return self.enterContext(self.DATABASE(self.port))


class OnPostgres(OnServer):
    DATABASE, TIME_SUFFIX = Postgres, "Z"


class OnMariadb(OnServer):
    DATABASE = Mariadb


class OnMysql(OnServer):
    DATABASE = Mysql
