"""postrider.testing.run_jobs inside Django's TestCase, on the database in CLIENT_STORE."""

import logging
import urllib.parse

import contract_test
import django
import pymysql
from contract_test import DIALECT, PREFIX, SCHEMA
from django import conf
from django.db import connection, models, transaction
from django.test import TestCase

import postrider
from postrider.testing import arun_jobs, run_jobs

client = postrider.Client(schema=SCHEMA, prefix=PREFIX)
worker = postrider.Worker(schema=SCHEMA, prefix=PREFIX)
logging.getLogger("postrider").addHandler(logging.NullHandler())


def setUpModule():
    global db, Effect
    db = contract_test.Database()
    url, engine = urllib.parse.urlsplit(db.url), {"postgres": "postgresql", "sqlite": "sqlite3"}.get(DIALECT, DIALECT)
    database = {"NAME": url.path} if DIALECT == "sqlite" else {
        "NAME": url.path[1:], "HOST": url.hostname, "PORT": url.port, "USER": url.username}
    pymysql.install_as_MySQLdb()
    conf.settings.configure(DATABASES={"default": database | {"ENGINE": f"django.db.backends.{engine}"}})
    django.setup()

    class Effect(models.Model):
        name = models.TextField()

        class Meta:
            app_label, db_table = "tests", "effects"


@worker.job("plain")
def plain(job):
    with transaction.atomic(durable=True):
        return Effect.objects.create(name="plain").name


@worker.job("async")
async def asynchronous(job):
    return (await Effect.objects.acreate(name="async")).name


@worker.job("once")
@client.inbox(postrider.django_connection)
def once(job, _):
    Effect.objects.create(name="once")
    if job.number == 1:
        raise postrider.Retry


@worker.job("duplicate")
def duplicate(job):
    Effect.objects.create(id=Effect.objects.first().id)


class RunJobs(TestCase):
    def setUp(self):
        Effect.objects.create(name="test")
        for name in ("duplicate", "plain", "async", "once"):
            client.enqueue(connection, name, max_attempts=2)

    def tearDown(self):
        self.assertEqual(db.sql("SELECT 1 FROM @outbox_events UNION ALL SELECT 1 FROM effects"), [])

    def check(self, runs, effects):
        self.assertEqual(sorted((run.name, run.status) for run in runs if run.status != "pending"), [
            ("async", "completed"), ("duplicate", "failed"), ("once", "completed"), ("plain", "completed")])
        self.assertEqual(sorted(effect.name for effect in effects), ["async", "once", "plain", "test"])

    def test_handlers_share_the_transaction_of_the_test(self):
        self.check(run_jobs(worker, connection, advance=1), Effect.objects.all())

    async def test_an_async_test_does_the_same(self):
        self.check(await arun_jobs(worker, connection, advance=1), [effect async for effect in Effect.objects.all()])
