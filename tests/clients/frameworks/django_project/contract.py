"""Tests that django_test.py copies into the app `accounts` of its project, and runs with `manage.py test`."""

import datetime
import logging
import sys

from asgiref.sync import sync_to_async
from django.db import connection, transaction
from django.test import TestCase, TransactionTestCase
from django.utils import timezone
from django.tasks import signals, task, task_backends
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider

import postrider
from postrider.django import aenqueue, client, connect, enqueue, worker
from postrider.django.testing import empty_tables, run_jobs

from .models import Account

logging.disable()
seen = []


class CardDeclined(Exception):
    pass


BEHAVIOURS = {"none": lambda: None, "tuple": lambda: (1, b"two", {"three": ()}), "set": lambda: {1},
              "date": lambda: datetime.date(2030, 1, 2), "builtin": lambda: {}["c4n4ry"], "exit": sys.exit,
              "large": lambda: "x" * 300_000}


@task(takes_context=True)
def plain(context, behaviour, **_):
    seen.append(("context", snapshot(context.task_result)))
    if behaviour == "own":
        raise CardDeclined("c4n4ry")
    return BEHAVIOURS[behaviour]()


@task(takes_context=True)
async def asynchronous(context, behaviour, **_):
    return plain.func(context, behaviour)


def snapshot(result):
    times = [result.enqueued_at, result.started_at, result.last_attempted_at, result.finished_at]
    return (result.status, result.attempts, result.args, result.kwargs, result.task.priority, result.task.queue_name,
            result.backend == result.task.backend, [time and timezone.is_aware(time) for time in times],
            [error.exception_class for error in result.errors], result.status == "SUCCESSFUL" and result.return_value)


class Tasks(TestCase):
    def setUp(self):
        for name in ("task_enqueued", "task_started", "task_finished"):
            def note(sender, task_result, name=name, **_):
                is_backend = sender is type(task_backends[task_result.backend])
                seen.append((name, snapshot(task_result), is_backend,
                             ["c4n4ry" in error.traceback for error in task_result.errors]))

            getattr(signals, name).connect(note, weak=False)
            self.addCleanup(getattr(signals, name).disconnect, note)

    def story(self, defined, backend, behaviour):
        seen.clear()
        result = defined.using(backend=backend, priority=3, queue_name="slow").enqueue(behaviour, extra=(1,))
        if backend != "immediate":
            run_jobs()
            result.refresh()
        return [*seen, snapshot(result)]

    def test_results_errors_signals_and_times_are_those_of_the_immediate_backend(self):
        for behaviour in ("none", "tuple", "set", "builtin", "own", "exit"):
            with self.subTest(behaviour):
                expected = self.story(plain, "immediate", behaviour)
                self.assertEqual(self.story(plain, "once", behaviour), expected)
                if behaviour != "exit":  # It would end the event loop.
                    self.assertEqual(self.story(asynchronous, "once", behaviour), expected)

    def test_a_value_that_cannot_be_stored_fails_the_task_without_a_retry(self):
        *_, finished, stored = self.story(plain, "default", "large")
        self.assertEqual(finished[1], stored)
        self.assertEqual((stored[0], stored[1], stored[-2]), ("FAILED", 1, [postrider.ResultNotStored]))

    def test_a_date_that_django_does_not_convert_is_stored_as_for_any_job(self):
        self.assertEqual(self.story(plain, "once", "date")[-1][-1], "2030-01-02")

    def test_run_after_is_kept(self):
        later = timezone.now() + datetime.timedelta(hours=1)
        result = plain.using(run_after=later).enqueue("none")
        self.assertEqual((plain.get_result(result.id).task.run_after, run_jobs()), (later, []))


def sign_up(job):
    Account.objects.create(email="ada@example.com")
    transaction.on_commit(lambda: seen.append(Account.objects.count()))
    if job.payload == "hook fails":
        transaction.on_commit(lambda: 1 / 0)
    if job.payload == "handler fails":
        raise postrider.Fail("declined")


worker.job("next")(lambda job: None)
worker.job("plain")(transaction.atomic(sign_up))
worker.job("inbox")(client.inbox(connect)(lambda job, _: sign_up(job)))


@worker.job("async")
async def in_own_transaction(job):
    await sync_to_async(transaction.atomic(sign_up))(job)


@worker.job("async_inbox")
@client.inbox(connect)
async def under_inbox(job, db):
    await aenqueue("next", delay=60)
    await client.aemit(db, "account.created")
    await sync_to_async(sign_up)(job)
    return await Account.objects.acount()


class Hooks:
    databases = {"default", "other"}

    def run_one(self, name, payload):
        Account.objects.all().delete()
        seen.clear()
        job_id = enqueue(name, payload, max_attempts=1 if "inbox" not in name else 3)
        run_jobs()
        job = client.get_job(connection, job_id)
        return job.status, job.error_code, Account.objects.count(), seen

    def test_callbacks_run_after_the_commit_and_their_failure_is_visible(self):
        for name in ("plain", "async", "inbox", "async_inbox"):
            with self.subTest(name):
                self.assertEqual(self.run_one(name, "works"), ("completed", None, 1, [1]))
                self.assertEqual(self.run_one(name, "handler fails"), ("failed", "declined", 0, []))
                self.assertEqual(self.run_one(name, "hook fails"),
                                 ("failed", "commit_hook_failed" if "inbox" in name else "exception", 1, [1]))

    def test_what_an_async_handler_writes_is_part_of_its_transaction(self):
        for payload, expected in (("handler fails", []), ("works", ["next"])):
            self.run_one("async_inbox", payload)
            self.assertEqual([run.name for run in run_jobs(advance=60)], expected)

    def test_a_transaction_on_another_database_is_refused(self):
        with transaction.atomic(using="other"):
            self.assertRaisesRegex(postrider.NoTransaction, "'other'", enqueue, "plain")
            self.assertRaises(postrider.NoTransaction, plain.enqueue, "none")
        with transaction.atomic(), transaction.atomic(using="other"):
            enqueue("plain")
        self.assertEqual(len(run_jobs()), 1)


class HooksInATestCase(Hooks, TestCase):
    async def test_a_job_continues_the_trace_of_its_caller(self):
        worker.job("traced")(lambda job: trace.get_current_span().get_span_context().trace_id)
        with TracerProvider().get_tracer("test").start_as_current_span("request") as span:
            job_id = await aenqueue("traced")
        await sync_to_async(run_jobs)()
        self.assertEqual((await client.aget_job(connection, job_id)).result, span.get_span_context().trace_id)


class HooksWithRealCommits(Hooks, TransactionTestCase):
    def setUp(self):
        self.addCleanup(empty_tables)
