"""The Django app, in a copy of examples/django_app on the database that CLIENT_STORE names."""

import json
import os
import shutil
import signal
import subprocess
import sys
import textwrap
import unittest

from databases import KIND, PATIENCE, SOURCE, Database, eventually

TASKS = """
from django_tasks import task

@task(takes_context=True, queue_name="slow", priority=5)
async def second_time(context, *, value):
    if context.attempt < 2:
        raise OSError("c4n4ry")
    return value

@task
def broken():
    raise KeyError("c4n4ry")
"""
RECONNECTING_JOBS = """
from django.db import connection
from django_tasks import task

@task(queue_name="unlisted")
def query(then_break):
    with connection.cursor() as cursor:
        cursor.execute("SELECT 1")
    if then_break and connection.vendor != "sqlite":  # As after a restart of the server, Django has seen no error.
        raw = connection.connection
        raw._sock.shutdown(2) if connection.vendor == "mysql" else raw.close()  # PyMySQL refuses a second close.
"""
FLUSHING_TEST = """
from django.test import TransactionTestCase
from postrider.django.testing import empty_tables, run_jobs
from accounts.tasks import total_credit

class Flushed(TransactionTestCase):
    def setUp(self):
        self.addCleanup(empty_tables)

    def test_one(self):
        self.client.post("/accounts", {"email": "ada@example.com"})
        self.assertEqual([run.name for run in run_jobs()], ["accounts:welcome"])
        total_credit.enqueue("left for the next test")

    test_two = test_one
"""


class Project(unittest.TestCase):
    def setUp(self):
        self.db = Database(self)
        self.project = shutil.copytree(SOURCE / "examples/django_app", self.db.folder / "project")
        self.names = {"postgres": {"SCHEMA": "box", "PREFIX": "app_"}, "mysql": {"PREFIX": "app_"}}.get(KIND, {})
        if KIND == "sqlite":
            database = {"NAME": str(self.db.folder / "app.db")}
        else:
            engine, user = ("postgresql", "postgres") if KIND == "postgres" else ("mysql", "tester")
            database = {"ENGINE": f"django.db.backends.{engine}", "NAME": self.db.name, "USER": user,
                        "HOST": "127.0.0.1", "PORT": self.db.port,
                        "OPTIONS": {"server_side_binding": False} if KIND == "postgres" else {}}
        self.configure(f"""
            import pymysql
            pymysql.install_as_MySQLdb()
            DATABASES["default"].update({database})
            POSTRIDER = {self.names}
            ALLOWED_HOSTS = ["testserver"]
            TASKS["default"].update(QUEUES=["default", "slow"], OPTIONS={{"retry_delays": [0.01]}})
            """)

    def configure(self, text):
        with (self.project / "mysite/settings.py").open("a") as settings:
            settings.write(textwrap.dedent(text) + "\n")

    def manage(self, *words, code=0, **variables):
        done = subprocess.run([sys.executable, "manage.py", *words], cwd=self.project, env=os.environ | variables,
                              capture_output=True, text=True, timeout=4 * PATIENCE, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout if code == 0 else done.stderr

    def shell(self, text):
        return self.manage("shell", "--verbosity=0", "--command", textwrap.dedent(text))

    def test_the_tests_of_the_example_pass_without_the_program(self):
        (self.project / "accounts/tests/test_flushed.py").write_text(FLUSHING_TEST)
        self.manage("test", "--noinput", POSTRIDER="missing")

    def test_work_runs_jobs_and_tasks_of_every_queue(self):
        (self.project / "accounts/elsewhere.py").write_text(TASKS)
        self.manage("migrate", POSTRIDER="missing")
        self.assertIn("up to date", self.manage("postrider", "migrate"))
        ids = self.shell("""
            from django.db import transaction
            from django.test import Client
            from accounts.elsewhere import broken, second_time
            Client().post("/accounts", {"email": "ada@example.com"})
            with transaction.atomic():
                broken.enqueue()
                transaction.set_rollback(True)
            print(second_time.enqueue(value=[2**60]).id, broken.enqueue().id)""").split()

        def jobs():
            listed = json.loads(self.manage("postrider", "job", "list", "--format=json"))
            return sorted((job["job"], job["status"]) for job in listed["jobs"])

        log = self.db.folder / "work.log"
        with log.open("w") as output, subprocess.Popen([sys.executable, "-u", "manage.py", "work"], cwd=self.project,
                                                       stdout=output, stderr=output) as work:
            try:
                deliveries = self.names.get("PREFIX", "") + "outbox_deliveries"
                table = ".".join(filter(None, [self.names.get("SCHEMA"), deliveries]))
                finished = f"SELECT count(*) FROM {table} WHERE status IN ('completed', 'failed')"
                eventually(lambda: work.poll() is not None or self.db.sql(finished) == [(3,)])
            finally:
                work.send_signal(signal.SIGTERM)
        self.assertEqual(work.returncode, 0, log.read_text())
        self.assertIn("To: ada@example.com", log.read_text())
        self.assertEqual(jobs(), [("accounts.elsewhere.broken", "failed"),
                                  ("accounts.elsewhere.second_time", "completed"),
                                  ("accounts:bonus", "pending"), ("accounts:welcome", "completed")])
        self.assertEqual(self.shell(f"""
            from accounts.elsewhere import broken, second_time
            from django_tasks.exceptions import TaskResultDoesNotExist
            good, bad = second_time.get_result({ids[0]!r}), broken.get_result({ids[1]!r})
            print(good.status, good.return_value, good.attempts, good.task.priority, good.kwargs == dict(value=[2**60]))
            print(bad.status, bad.attempts, bad.errors[0].exception_class.__name__)
            try:
                broken.get_result("nonsense")
            except TaskResultDoesNotExist:
                print("unknown")""").splitlines(), [f"SUCCESSFUL [{2**60}] 2 5 True", "FAILED 2 KeyError", "unknown"])

    def test_work_serves_the_queue_of_a_task_and_a_dead_connection_uses_no_attempt(self):
        (self.project / "accounts/tasks.py").write_text(RECONNECTING_JOBS)
        self.configure("""
            DATABASES["default"]["CONN_MAX_AGE"] = None
            TASKS["default"].update(QUEUES=[], OPTIONS={"max_attempts": 1})
            """)
        self.manage("migrate")
        self.shell("from accounts.tasks import query; query.enqueue(True); query.enqueue(False)")
        self.manage("work", "--concurrency=1", "--idle-timeout=2")
        listed = json.loads(self.manage("postrider", "job", "list", "--format=json"))
        self.assertEqual([job["status"] for job in listed["jobs"]], ["completed"] * 2)

    def test_migrate_continues_the_steps_of_the_program_and_keeps_the_tables_when_reversed(self):
        names = [f"--{key.lower()}={name}" for key, name in self.names.items()]
        self.db.cli("migrate", *names)
        self.db.cli("migrate", "--down-to=13", *names)
        self.db.cli("job", "enqueue", "old", "--queue=default", *names)
        self.manage("migrate")
        self.manage("migrate", "postrider", "zero")
        self.assertIn("up to date", self.db.cli("migrate", *names))
        self.assertEqual(len(json.loads(self.db.cli("job", "list", "--format=json", *names))["jobs"]), 1)

    @unittest.skipUnless(KIND == "sqlite", "The settings are the same on every database.")
    def test_mistakes_are_explained(self):
        self.assertIn("only under Django's test runner", self.manage(
            "shell", "--command", "from postrider.django.testing import empty_tables; empty_tables()", code=1))
        self.db.sql("CREATE TABLE outbox_events (mine integer)")
        self.assertIn("give Postrider a `prefix`", self.manage("migrate", code=1))
        self.configure('POSTRIDER = {"QUEUE": ["mail"]}')
        self.assertIn("POSTRIDER has no key 'QUEUE'", self.manage("check", code=1))
