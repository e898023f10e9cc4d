"""Schedules that handlers declare, or that are set at run time. No relay runs."""

import json
import time

import servers
from harness import Deployment, eventually

HANDLER = """
import json, sys
print("\\x1e" + json.dumps({"type": "hello", "protocol": 1, "schedules": json.loads(sys.argv[1])}), flush=True)
for frame in map(json.loads, sys.stdin):
    if frame["type"] == "run":
        answer = {"type": "result", "id": frame["id"], "outcome": "done", "result": frame["event"]["payload"]}
        print("\\x1e" + json.dumps(answer), flush=True)
"""
NEW_YEAR = "0 0 1 1 *"


def report(version, **fields):
    return {"name": "report", "cron": NEW_YEAR, "payload": str(version)} | fields


class Schedules:
    PAST = "2020-06-01 00:00:00"

    def setUp(self):
        super().setUp()
        self.configure('[worker]\nheartbeat = "125ms"\ndead_after = "1m"')

    def worker_words(self, *schedules):
        return "worker", "--queue", "default", "--stdio", "python3", "-c", HANDLER, json.dumps(schedules)

    def work(self, *schedules):
        return self.start(*self.worker_words(*schedules))

    def pass_a_slot(self):
        self.sql(f"UPDATE outbox_job_schedules SET decided_until = '{self.PAST}', next_at = '{self.PAST}'")

    def results(self):
        return [result for result, in self.sql("SELECT result FROM outbox_job_results ORDER BY delivery_id")]

    def states(self):
        return {each["schedule"]: each["state"] for each in self.cli_json("schedule", "list")}

    def fire(self, *expected):
        self.pass_a_slot()
        eventually(lambda: len(self.results()) >= len(expected))
        self.assertEqual(self.results(), list(expected))

    def test_a_rolling_deployment_its_rollback_and_a_removal(self):
        old = self.work(report(1))
        self.fire("1")
        new = self.work(report(2))
        self.fire("1", "2")
        self.assertEqual(new.stop(), 0)
        self.sql(f"UPDATE outbox_job_schedules SET declared_until = '{self.PAST}'")
        eventually(lambda: self.sql("SELECT payload FROM outbox_job_schedules") == [("1",)])
        self.fire("1", "2", "1")

        self.assertEqual(old.stop(), 0)
        self.cli("schedule", "set", "other", "--cron", NEW_YEAR, "--payload", "3")
        self.work()
        self.fire("1", "2", "1", "3")
        self.sql(f"UPDATE outbox_job_schedules SET declared_until = '{self.PAST}' WHERE name = 'report'")
        eventually(lambda: self.states() == {"other": "active"})
        self.assertEqual(len(self.sql("SELECT 1 FROM outbox_deliveries")), 4)

    def test_the_schedule_of_a_service_that_is_down_is_late_although_another_service_runs(self):
        self.assertEqual(self.work(report(1, queue="billing")).stop(), 0)
        self.work()
        self.pass_a_slot()
        days_ago = self.PAST.replace("2020-06-01", time.strftime("%F", time.gmtime(time.time() - 2 * 86400)))
        self.sql(f"UPDATE outbox_job_schedules SET declared_until = '{days_ago}'")
        self.assertIn("postrider schedule delete report", self.cli("check", code=1))

        self.cli("schedule", "delete", "report")
        self.cli("check")

    def test_commands_and_a_broken_schedule_that_stops_no_other(self):
        self.assertIn("minute", self.cli("schedule", "set", "a", "--cron", "61 * * * *", code=65))
        for name in ("broken", "paused", "sync:17"):
            self.cli("schedule", "set", name, "--cron", NEW_YEAR, "--job", "sync", "--payload", f'"{name}"',
                     "--unique-key", name, "--backoff", "1s", "--failed-event", "sync.failed")
        self.sql("UPDATE outbox_job_schedules SET time_zone = 'Europe/Atlantis' WHERE name = 'broken'")
        self.cli("schedule", "pause", "paused")
        self.pass_a_slot()
        self.assertIn("No worker has fired it", self.cli("check", code=1))

        worker = self.work()
        eventually(lambda: self.results() and self.states()["broken"] == "failing")
        self.assertEqual(self.states(), {"broken": "failing", "paused": "paused", "sync:17": "active"})
        self.assertIn("Atlantis", self.cli("check", code=1))
        self.cli("schedule", "delete", "broken")
        self.cli("schedule", "delete", "broken", code=65)
        self.cli("schedule", "resume", "paused")
        self.assertEqual(self.results(), ['"sync:17"'])
        job = self.cli_json("schedule", "run", "paused")["job_id"]
        self.assertEqual(self.cli("job", "result", job, "--wait", "1m"), '"paused"\n')
        self.cli("check")
        self.assertEqual(worker.stop(), 0)
        self.assertEqual(len(self.sql("SELECT 1 FROM outbox_deliveries")), 2)
        self.assertIn("job schedules", self.cli("migrate", "--down-to", "0", code=75))

    def test_a_worker_refuses_to_start_with_a_schedule_that_could_not_fire(self):
        for schedules, reason in (([report(1, cron="daily")], "five"), ([report(1), report(2)], "twice"),
                                  ([report(1, options={"timeout": 5})], "has no timeout"),
                                  ([report("c4n4ry")], "not JSON"), ([report(1, queue=7)], "queue")):
            message = self.cli(*self.worker_words(*schedules), code=78)
            self.assertIn(reason, message)
            self.assertNotIn("c4n4ry", message)
        self.assertEqual(self.states(), {})


class Roles:
    def test_the_role_jobs_is_enough(self):
        self.cli("migrate", "--grants")
        self.act_as(self.login("worker"))
        self.assertIn("role `jobs`", self.cli(*self.worker_words(report(1)), code=78))
        self.act_as(self.login("jobs"))
        worker = self.work(report(1, options={"unique_key": "a"}))
        self.fire("1")
        self.assertEqual(worker.stop(), 0)
        self.pass_a_slot()
        self.act_as(self.login("monitor"))
        self.assertIn("job_schedules report", self.cli("check", code=1))


class OnSqlite(Schedules, Deployment):
    PAST = "2020-06-01T00:00:00.000000Z"


class OnPostgres(Schedules, Roles, servers.Postgres):
    pass


class OnMariadb(Schedules, servers.Mariadb):
    pass


class OnMysql(Schedules, Roles, servers.Mysql):
    pass
