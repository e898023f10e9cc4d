"""The Django app, in a copy of examples/python/django_app on the database that CLIENT_STORE names."""

import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import textwrap
import unittest

from databases import KIND, PATIENCE, SOURCE, Database, eventually

TASKS = """
from django.tasks import task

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
from django.tasks import task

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
PROCESS_JOBS = """
import os
from postrider.django import client, connect, worker
from accounts.models import Account

@worker.job("note")
@client.inbox(connect)
async def note(job, db):
    await Account.objects.acreate(email=f"first {os.getpid()} {job.id}")
"""
HELD_JOBS = """
import os, time
from postrider.django import worker

@worker.job("held")
def held(job):
    print(f"held by {os.getpid()}\\n", end="", flush=True)
    while not os.path.exists("go_on"):
        time.sleep(0.05)
"""
SUBSCRIBER = """
from postrider.django import client, connect, worker
from accounts.models import Account

@worker.job("invite", on="friend.named", queue="invitations")
@client.inbox(connect)
def invite(job, db):
    Account.objects.create(email=job.payload)
"""
SUBSCRIBER_TEST = """
from django.db import connection
from django.test import TestCase
from postrider.django import client
from postrider.django.testing import run_jobs

class Subscribed(TestCase):
    def test_once(self):
        client.emit(connection, "friend.named", "ada@example.com")
        self.assertEqual([(run.name, run.status) for run in run_jobs() + run_jobs()], [("invite", "completed")])
"""
ROUTER = """
class Router:
    def allow_migrate(self, db, app_label, **_):
        return (db == "jobs") == (app_label == "postrider")

DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "main.db"}, "jobs": DATABASES["default"]}
DATABASE_ROUTERS = ["mysite.settings.Router"]
"""
PRIMARY_ROUTER = """
class Router:
    def db_for_write(self, model, **_):
        return "primary"

    def allow_migrate(self, db, app_label, **_):
        return True

DATABASES = {"default": {}, "users": {"ENGINE": "django.db.backends.sqlite3", "NAME": "users.db"},
             "primary": DATABASES["default"]}
DATABASE_ROUTERS = ["mysite.settings.Router"]
"""
TENANT_ROUTER = """
class Router:
    tenant = None

    def db_for_write(self, model, **_):
        assert self.tenant, "no tenant is selected"
        return self.tenant if model._meta.app_label == "postrider" else None

POSTRIDER = {"STORE": "sqlite:../{store}.db", "STORE_DATABASE": "of_{store}"}
DATABASES["of_app"] = DATABASES["default"] | {"NAME": "../app.db"}
DATABASE_ROUTERS = ["mysite.settings.Router"]
"""
TENANTS = """
DATABASES["default"]["ENGINE"] = "django_tenants.postgresql_backend"
DATABASE_ROUTERS = ["django_tenants.routers.TenantSyncRouter"]
SHARED_APPS, TENANT_APPS = ["django_tenants", "django.contrib.contenttypes", *INSTALLED_APPS], ["postrider.django"]
INSTALLED_APPS, POSTRIDER = SHARED_APPS, {}
TENANT_MODEL = TENANT_DOMAIN_MODEL = "accounts.Account"
"""


class Project(unittest.TestCase):
    def setUp(self):
        self.db = Database(self)
        self.project = shutil.copytree(SOURCE / "examples/python/django_app", self.db.folder / "project")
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

    @contextlib.contextmanager
    def working(self, *words):
        """Yields a function that returns the log. It fails if the worker has ended."""
        def read():
            self.assertIsNone(work.poll(), log.read_text())
            return log.read_text()

        log = self.db.folder / "work.log"
        with log.open("w") as output, subprocess.Popen([sys.executable, "-u", "manage.py", "work", *words],
                                                       cwd=self.project, stdout=output, stderr=output) as work:
            try:
                yield read
            finally:
                work.send_signal(signal.SIGTERM)
        self.assertEqual(work.returncode, 0, log.read_text())

    def test_the_tests_of_the_example_and_of_the_contract_pass_without_the_program(self):
        shutil.copy(SOURCE / "tests/clients/frameworks/django_project/contract.py",
                    self.project / "accounts/test_contract.py")
        self.configure("""
            DATABASES["other"] = {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}
            POSTRIDER["OPENTELEMETRY"] = True
            TASKS["once"] = TASKS["default"] | {"OPTIONS": {"max_attempts": 1}}
            TASKS["immediate"] = {"BACKEND": "django.tasks.backends.immediate.ImmediateBackend", "QUEUES": []}
            """)
        (self.project / "accounts/tests/test_flushed.py").write_text(FLUSHING_TEST)
        self.assertIn("Found 15 test(s)", self.manage("test", "--noinput", POSTRIDER="missing"))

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

        deliveries = self.names.get("PREFIX", "") + "outbox_deliveries"
        table = ".".join(filter(None, [self.names.get("SCHEMA"), deliveries]))
        finished = f"SELECT count(*) FROM {table} WHERE status IN ('completed', 'failed')"
        with self.working() as log:
            eventually(lambda: log() and self.db.sql(finished) == [(3,)])
            self.assertIn("To: ada@example.com", log())
        self.assertEqual(jobs(), [("accounts.elsewhere.broken", "failed"),
                                  ("accounts.elsewhere.second_time", "completed"),
                                  ("accounts:bonus", "pending"), ("accounts:welcome", "completed")])
        self.assertEqual(self.shell(f"""
            from accounts.elsewhere import broken, second_time
            from django.tasks.exceptions import TaskResultDoesNotExist
            good, bad = second_time.get_result({ids[0]!r}), broken.get_result({ids[1]!r})
            print(good.status, good.return_value, good.attempts, good.task.priority, good.kwargs == dict(value=[2**60]))
            print(bad.status, bad.attempts, bad.errors[0].exception_class.__name__,
                  [", in broken" in error.traceback for error in bad.errors])
            try:
                broken.get_result("nonsense")
            except TaskResultDoesNotExist:
                print("unknown")""").splitlines(), [f"SUCCESSFUL [{2**60}] 2 5 True",
                                            "FAILED 2 KeyError [True, True]", "unknown"])

    def test_migrate_registers_subscribers_except_in_a_test_database_and_work_runs_them(self):
        (self.project / "accounts/sagas.py").write_text(SUBSCRIBER)
        (self.project / "subscriber_test.py").write_text(SUBSCRIBER_TEST)
        self.configure("import logging, sys; logging.basicConfig(stream=sys.stdout)")
        self.assertIn("Found 1 test", self.manage("test", "subscriber_test", "--noinput", POSTRIDER="false"))
        self.manage("migrate", "accounts", POSTRIDER="false")
        self.assertRegex(self.manage("migrate", POSTRIDER="missing"), "not registered.*Cannot find the program")
        self.assertIn("not registered", self.manage("migrate", POSTRIDER="false", code=1))
        self.manage("migrate")
        table = ".".join(filter(None, [self.names.get("SCHEMA"), self.names.get("PREFIX", "") + "outbox_events"]))
        self.db.sql(f"""INSERT INTO {table} (type, payload) VALUES ('friend.named', '"ada"')""")
        self.manage("postrider", "relay", "--to=file:events.jsonl")
        with self.working() as log:
            eventually(lambda: log() and self.db.sql("SELECT email FROM accounts_account") == [("ada",)])

    def test_the_first_event_registers_the_imported_subscribers_in_the_database_of_the_settings(self):
        (self.project / "accounts/sagas.py").write_text(SUBSCRIBER)
        self.manage("migrate", POSTRIDER="missing")
        self.shell("""
            import accounts.sagas
            from django.db import connection, transaction
            from postrider.django import client
            with transaction.atomic():
                client.emit(connection, "friend.named", "ada")
            """)
        self.assertIn("subscriber.invite", self.manage("postrider", "route", "list"))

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

    def test_a_setting_of_the_program_wins_over_a_default_and_loses_to_a_flag(self):
        self.manage("migrate")
        (self.project / "postrider.toml").write_text('[worker]\nqueues = ["mail"]\nconcurrency = 3\n')
        with self.working("--concurrency=2") as log:
            eventually(lambda: "worker_started" in log())
            [worker] = json.loads(self.manage("postrider", "worker", "list", "--format=json"))
            self.assertEqual(worker["queues"], ["mail"])
            self.assertRegex(log(), r"concurrency\W+2\b")

    def test_the_limits_of_queues_reach_the_program(self):
        self.manage("migrate")
        self.assertIn("mail", self.manage("work", "--queue-concurrency=mail=0", code=1))
        self.configure('POSTRIDER = globals().get("POSTRIDER", {}) | {"QUEUE_CONCURRENCY": {"reports": 0}}')
        self.assertIn("queue_concurrency", self.manage("work", code=1))

    def test_the_setting_unrouted_reaches_the_worker(self):
        self.configure('POSTRIDER = globals().get("POSTRIDER", {}) | {"UNROUTED": "discard"}')
        script = "from postrider.django import _app; print(_app.loaded_worker()._declarations()['unrouted'])"
        self.assertIn("discard", self.manage("shell", "--command", script))
        self.configure('POSTRIDER = globals().get("POSTRIDER", {}) | {"UNROUTED": "drop"}')
        self.assertIn('POSTRIDER["UNROUTED"] must be', self.manage("check", code=1))

    def test_processes_are_replaced_after_their_jobs_and_after_a_change_of_the_code(self):
        def notes():
            return [email.split()[:2] for email, in self.db.sql("SELECT email FROM accounts_account ORDER BY id")]

        def enqueue():
            self.db.cli("job", "enqueue", "note", "--queue=default", *names)

        names = [f"--{key.lower()}={name}" for key, name in self.names.items()]
        (self.project / "accounts/sagas.py").write_text(PROCESS_JOBS)
        self.configure("DEBUG = True")
        self.manage("migrate")
        for _ in range(3):
            enqueue()
        with self.working("--processes=2", "--max-jobs=1", "--reload") as log:
            eventually(lambda: log().count("ended with done") == 3)
            self.assertEqual(len({pid for _, pid in notes()}), 3)
            (self.project / "accounts/sagas.py").write_text(PROCESS_JOBS.replace("first", "second"))
            eventually(lambda: log().partition("sagas.py has changed")[2].count("worker_started") >= 2)
            enqueue()
            eventually(lambda: log().count("ended with done") == 4)
        self.assertEqual(notes()[-1][0], "second")

    def test_further_changes_let_a_job_finish_and_a_process_that_a_signal_has_stopped_is_replaced(self):
        def run_job(number):
            self.db.cli("job", "enqueue", "held", "--queue=default",
                        *(f"--{key.lower()}={name}" for key, name in self.names.items()))
            eventually(lambda: log().count("held by") == number)

        (source := self.project / "accounts/sagas.py").write_text(HELD_JOBS)
        self.configure("DEBUG = True")
        self.manage("migrate")
        with self.working("--reload") as log:
            run_job(1)
            for count in (1, 2, 3):
                source.touch()
                eventually(lambda count=count: log().count("has changed") >= count)
            (self.project / "go_on").touch()
            eventually(lambda: "ended with done" in log())
            self.assertEqual(log().count("held by"), 1)
            run_job(2)
            os.kill(int(re.findall(r"held by (\d+)", log())[-1]), signal.SIGTERM)
            eventually(lambda: log().count("worker_started") == 3)

    def test_the_worker_connects_as_django_does(self):
        given = {"postgres": [{}, {"sslmode": "require"}],
                 "mysql": [{}, {"ssl": {"ca": "ca.pem"}}, {"ssl_ca": "ca.pem"}]}
        expected = {"postgres": ["sslmode=prefer", "sslmode=require"],
                    "mysql": ["tls=preferred", "tls=verify&tls_ca=ca.pem", "tls=verify_ca&tls_ca=ca.pem"]}
        if KIND not in given:
            self.skipTest("It has no TLS, or that of MySQL.")
        self.assertEqual(self.shell(f"""
            from django.db import connection
            from postrider.django._settings import store_url
            for options in {given[KIND]}:
                connection.settings_dict.update(HOST="db", OPTIONS=options)
                print(store_url().partition("?")[2])""").split(), expected[KIND])

    def test_the_tables_are_where_the_router_sends_them(self):
        self.configure(ROUTER)
        self.manage("migrate", "--database=jobs")
        self.shell("from postrider.django import enqueue; enqueue('routed')")
        self.assertIn("routed", self.manage("postrider", "job", "list"))
        self.assertIn("routed", self.db.cli("job", "list", *(f"--{key.lower()}={name}"
                                                             for key, name in self.names.items())))

    def test_without_a_default_database_the_tables_are_where_the_router_sends_writes(self):
        self.configure(PRIMARY_ROUTER)
        self.manage("migrate", "--database=primary")
        self.shell("from postrider.django import enqueue; enqueue('routed')")
        self.assertIn("routed", self.db.cli("job", "list", *(f"--{key.lower()}={name}"
                                                             for key, name in self.names.items())))

    def test_migrate_creates_the_tables_for_tests_without_migrations(self):
        self.configure('DATABASES["default"]["TEST"] = {"MIGRATE": False}')
        (self.project / "test_flushed.py").write_text(FLUSHING_TEST)
        self.assertIn("Found 2 test(s)", self.manage("test", "test_flushed", "--noinput", POSTRIDER="missing"))

    def test_migrate_applies_the_steps_of_recorded_migrations_and_stops_at_an_earlier_target(self):
        enqueue = "from postrider.django import enqueue; enqueue('late')"
        self.manage("migrate", "postrider", "0009", "--fake")
        self.assertIn("SchemaOutdated", self.manage("shell", "--command", enqueue, code=1))
        self.manage("migrate", "postrider", "--fake")
        self.shell(enqueue)

    def test_the_database_in_the_settings_needs_no_consent_of_a_router(self):
        self.configure(ROUTER + """
Router.allow_migrate = lambda self, db, app_label, **_: db == "default"
POSTRIDER = {**globals().get("POSTRIDER", {}), "DATABASE": "jobs"}""")
        self.manage("migrate", "--database=jobs")
        self.shell("from postrider.django import enqueue; enqueue('named')")

    @unittest.skipUnless(KIND == "postgres", "Only PostgreSQL has a search path.")
    def test_a_tenant_gets_no_tables_of_its_own_and_writes_to_the_shared_ones(self):
        self.configure("POSTRIDER = {}")
        self.db.cli("migrate")
        self.db.sql("CREATE SCHEMA acme")
        self.assertIn("would create a second set", self.manage("shell", "--command", textwrap.dedent("""
            from django.core.management import call_command
            from django.db import connection
            connection.cursor().execute("SET search_path = acme")
            call_command("migrate", "postrider")"""), code=1))
        self.db.cli("migrate", "--schema=acme")  # An earlier version has left these.
        self.configure(TENANTS)
        self.shell("""
            from django_tenants.utils import schema_context
            from postrider.django import enqueue
            with schema_context("acme"):
                enqueue("invoice")""")
        self.assertEqual(self.db.sql("SELECT job FROM public.outbox_deliveries"), [("invoice",)])

    @unittest.skipUnless(KIND == "postgres", "django-tenants needs PostgreSQL.")
    def test_the_tenants_of_the_guide_sign_up_and_run_their_jobs_in_tests_and_in_a_worker(self):
        shutil.copytree(SOURCE / "tests/clients/frameworks/tenants_project", self.project, dirs_exist_ok=True)
        self.configure('from settings import *\nDATABASES["default"]["ENGINE"] = "django_tenants.postgresql_backend"\n'
                       "del ROOT_URLCONF")
        self.manage("makemigrations", "customers", "notes")
        self.assertIn("Found 5 test(s)", self.manage("test", "tests", "--noinput", POSTRIDER="missing"))
        self.manage("migrate")
        self.shell("""
            from customers.models import Tenant
            from django.db import transaction
            with transaction.atomic():
                Tenant.objects.create(schema_name="early")""")
        for schema in ("public", "early"):
            self.assertIn("subscriber.note_event", self.db.cli("route", "list", f"--schema={schema}"))
        with self.working() as log:
            self.shell("""
                from customers.models import Tenant
                from django.db import connection, transaction
                from django_tenants.utils import tenant_context
                from notes.tasks import add_note, notes, pass_on
                from postrider.django import client, enqueue
                with transaction.atomic(), tenant_context(Tenant.objects.create(schema_name="acme")):
                    add_note.enqueue("task")
                    enqueue("note")
                    client.emit(connection, "note.wanted", "event")
                    client.start_saga(connection, notes, "1", "step")
                pass_on.enqueue("acme")""")
            with contextlib.suppress(AssertionError):  # The comparison says more.
                eventually(lambda: log() and len(self.db.sql("SELECT text FROM acme.notes_note")) == 5)
            self.assertEqual(self.db.sql("SELECT text FROM acme.notes_note ORDER BY 1"),
                             [("async in acme",), ("event",), ("passed on",), ("step",), ("task",)], log())
        self.assertEqual(self.db.sql("SELECT job FROM public.outbox_deliveries"), [("notes.tasks.pass_on",)])
        (self.project / "postrider.toml").unlink()
        self.assertIn("serves no tenant's schema", self.manage("work", "--queue-concurrency=mail=0", code=1))

    @unittest.skipUnless(KIND == "sqlite", "It is the same on every database.")
    def test_a_request_chooses_the_database_of_its_store(self):
        self.configure("""
            DATABASES = {"default": DATABASES["default"] | {"NAME": "main.db"}, "of_acme": DATABASES["default"]}
            POSTRIDER = {"STORE_DATABASE": "of_{store}"}""")
        self.db.cli("migrate")
        self.assertIn("No store is chosen", self.manage("shell", "--command", textwrap.dedent("""
            import postrider.django
            with postrider.use_store(postrider.Store("acme")):
                postrider.django.enqueue("chosen")
            postrider.django.enqueue("stray")"""), code=1))
        self.assertEqual(self.db.sql("SELECT job FROM outbox_deliveries"), [("chosen",)])

    @unittest.skipUnless(KIND == "sqlite", "It is the same on every database.")
    def test_a_request_chooses_its_store_through_the_routers_and_check_finds_the_other_jobs(self):
        self.configure('DATABASES["default"]["NAME"] = "main.db"')
        self.manage("migrate", POSTRIDER="missing")  # Without the program, it registers no subscribers.
        (self.project / "postrider.toml").write_text('[stores]\nnames = ["app"]\n')
        self.configure(TENANT_ROUTER)
        self.db.cli("migrate")
        enqueue = """
            from accounts.tasks import total_credit
            from mysite.settings import Router
            Router.tenant = {!r}
            total_credit.get_result(total_credit.enqueue("example.com").id)"""
        self.shell(enqueue.format("of_app"))
        self.assertEqual(self.db.sql("SELECT job FROM outbox_deliveries"), [("accounts.tasks.total_credit",)])
        self.manage("postrider", "check")

        self.shell(enqueue.format(None))
        self.assertIn("wait in the database 'default'", self.manage("postrider", "check", code=1))
        self.assertIn("postrider.W002", self.manage("check", "--database=default", "--fail-level=WARNING", code=1))
        self.manage("postrider", "check", "--allow-other-tables")

    def test_flush_names_the_commands_that_delete_the_unfinished_work(self):
        self.manage("migrate")
        said = self.shell("""
            import contextlib, sys
            from django.core.management import call_command
            from postrider.django import enqueue
            with contextlib.redirect_stderr(sys.stdout):
                call_command("flush", "--noinput")
                enqueue("old")
                call_command("flush", "--noinput")""")
        commands = re.findall(r"`manage.py (.*?)`", said)
        self.assertEqual(len(commands), 2, said)
        for command in commands:
            self.manage(*command.split())
        self.assertEqual(json.loads(self.manage("postrider", "job", "list", "--format=json"))["jobs"], [])

    @unittest.skipUnless(KIND == "postgres", "It is the same on every database.")
    def test_work_refuses_to_start_under_gevent(self):
        manage = self.project / "manage.py"
        manage.write_text("from gevent import monkey\nmonkey.patch_all()\n" + manage.read_text())
        self.assertIn("needs real threads", self.manage("work", code=1))

    def test_migrate_continues_the_steps_of_the_program_and_keeps_the_tables_when_reversed(self):
        names = [f"--{key.lower()}={name}" for key, name in self.names.items()]
        self.db.cli("migrate", "--to-step=13", *names)
        self.manage("migrate")
        self.db.cli("job", "enqueue", "old", "--queue=default", *names)
        self.manage("migrate", "postrider", "zero")
        self.assertIn("up to date", self.db.cli("migrate", *names))
        self.assertEqual(len(json.loads(self.db.cli("job", "list", "--format=json", *names))["jobs"]), 1)

    @unittest.skipUnless(KIND == "sqlite", "The settings are the same on every database.")
    def test_mistakes_are_explained(self):
        self.assertIn("only under Django's test runner", self.manage(
            "shell", "--command", "from postrider.django.testing import empty_tables; empty_tables()", code=1))
        self.db.sql("CREATE TABLE outbox_events (mine integer)")
        self.assertIn("give Postrider a `prefix`", self.manage("migrate", code=1))
        self.manage("check", "--fail-level=WARNING")
        self.configure('DATABASES["default"]["OPTIONS"] = {}')
        self.assertIn('"transaction_mode": "IMMEDIATE"', self.manage("check", "--fail-level=WARNING", code=1))
        self.configure('POSTRIDER = {"QUEUE": ["mail"]}')
        self.assertIn("POSTRIDER has no key 'QUEUE'", self.manage("check", code=1))
