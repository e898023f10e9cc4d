"""What only the Python client has, and needs no database server: payload types, middleware and argument checks."""

import asyncio
import contextlib
import dataclasses
import datetime
import decimal
import enum
import json
import logging
import pathlib
import sqlite3
import subprocess
import sys
import tempfile
import unittest
import uuid
import zoneinfo
from typing import Literal, TypedDict

import pydantic
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

import postrider
from postrider import Backoff, Fail, InvalidPayload, Job, Retry, Snooze, middleware
from postrider.testing import arun_handler, create_tables, make_attempt, run_handler, run_jobs

HERE = pathlib.Path(__file__).resolve().parent
logging.getLogger("postrider").addHandler(logging.NullHandler())


class Size(enum.Enum):
    SMALL = "s"


class Address(TypedDict):
    zip: int


class Customer(pydantic.BaseModel):
    name: str = pydantic.Field(alias="fullName", min_length=1)


@dataclasses.dataclass
class Order:
    id: uuid.UUID
    total: decimal.Decimal
    at: datetime.datetime
    size: Size
    kind: Literal["a", "b"]
    counts: dict[int, tuple[str, ...]]
    tags: set[str]
    address: Address
    customer: Customer
    parent: "Order | None" = None


ORDER = Order(uuid.uuid4(), decimal.Decimal("0.10"), datetime.datetime.now(datetime.UTC), Size.SMALL, "a", {1: ("x",)},
              {"b", "a"}, {"zip": 1}, Customer(fullName="Ada"))
PLACE = Job("shop.orders:place", Order)


class WithDatabase(unittest.TestCase):
    def setUp(self):
        self.db, self.worker = sqlite3.connect(":memory:"), postrider.Worker()
        self.addCleanup(self.db.close)
        create_tables(self.db)
        self.db.execute("BEGIN")


class Payloads(WithDatabase):
    def test_a_payload_arrives_with_its_types(self):
        order, seen = dataclasses.replace(ORDER, parent=ORDER), []
        self.worker.job(PLACE)(lambda job: seen.append(job.payload))
        postrider.enqueue(self.db, PLACE, order)
        postrider.enqueue_many(self.db, PLACE, [order])
        postrider.enqueue(self.db, PLACE.name, order)
        run_jobs(self.worker, self.db)
        self.assertEqual(seen, [order] * 3)

    def test_a_payload_of_another_writer_is_a_dead_letter_that_says_why_without_its_values(self):
        self.worker.job(PLACE)(lambda job: None)
        valid = postrider.get_job(self.db, postrider.enqueue(self.db, PLACE, ORDER, delay=60)).payload
        cases = {"payload.address.zip must be int, not str": {"address": {"zip": "c4n4ry"}},
                 "payload.address.zip is missing": {"address": {}},
                 "payload.id is not a valid UUID": {"id": "c4n4ry"},
                 "payload.kind must be one of 'a', 'b'": {"kind": "c4n4ry"},
                 "payload.counts[*] is not a valid int": {"counts": {"c4n4ry": []}},
                 "payload.customer.fullName is invalid: string_too_short": {"customer": {"fullName": ""}},
                 None: {"a_newer_field": 1, "at": "2030-01-01T00:00:00.000Z"}}
        jobs = {why: postrider.enqueue(self.db, PLACE.name, valid | change) for why, change in cases.items()}
        run_jobs(self.worker, self.db)
        for why, job_id in jobs.items():
            job = postrider.get_job(self.db, job_id)
            self.assertEqual((job.status, job.error_code, job.error_detail),
                             ("failed", "invalid_payload", why) if why else ("completed", None, None))

    def test_a_result_is_json_and_anything_else_still_completes(self):
        cycle = []
        cycle.append(cycle)
        cases = [(Customer(fullName="Ada"), {"fullName": "Ada"}, None), (0, 0, None), (None, None, None),
                 (object(), None, "result_not_json"), (cycle, None, "result_not_json"),
                 (float("nan"), None, "result_not_json"), ("\ud800", None, "result_not_json"),
                 ("é" * (1 << 17), None, "result_too_large")]
        self.worker.job("a")(lambda job: cases[job.payload][0])
        jobs = postrider.enqueue_many(self.db, "a", range(len(cases)))
        run_jobs(self.worker, self.db)
        self.assertEqual([(job.status, None if job.result_dropped else job.result, job.error_code)
                          for job in (postrider.get_job(self.db, each) for each in jobs)],
                         [("completed", *case[1:]) for case in cases])

    def test_a_delay_that_has_passed_means_now(self):
        self.worker.job("a")(lambda job: None)
        postrider.enqueue(self.db, "a", delay=datetime.timedelta(days=-1))
        postrider.reschedule_job(self.db, postrider.enqueue(self.db, "a", delay=60), delay=-0.5)
        self.assertEqual(len(run_jobs(self.worker, self.db)), 2)

    def test_a_definition_without_a_type_keeps_the_payload_of_a_job_that_is_enqueued_by_name(self):
        job, payloads = Job("export", timeout=30), []
        self.worker.job(job)(lambda attempt: payloads.append(attempt.payload))
        postrider.enqueue(self.db, "export", {"customer": 7})
        postrider.enqueue(self.db, job)
        run_jobs(self.worker, self.db)
        self.assertEqual(payloads, [{"customer": 7}, None])

    def test_a_call_overrides_the_defaults_of_its_definition(self):
        job = Job("a", int, queue="q", timeout=5, backoff=Backoff(2, 3, 10, 0.25), max_attempts=4)
        postrider.enqueue(self.db, job, 1)
        postrider.enqueue(self.db, job, 2, timeout=6, retry_delays=[1])
        rows = self.db.execute("SELECT queue, timeout_ms, retry_delays, headers FROM outbox_deliveries"
                               " JOIN outbox_events ON seq = event_seq ORDER BY seq").fetchall()
        self.assertEqual(rows, [("q", 5000, "[2000,6000,10000]", '{"postrider-retry-jitter":"25"}'),
                                ("q", 6000, "[1000,1000,1000]", None)])


class Verdicts(WithDatabase):
    def test_run_jobs_judges_an_attempt_as_a_worker_does(self):
        @self.worker.job("judged")
        def judged(job):
            end = job.payload["end"]
            if job.payload["job"]["cancel_requested"]:
                postrider.cancel_job(self.db, job.job_id)
            reason, delay = (end.get("code"), end.get("detail")), end.get("delay_ms") and end["delay_ms"] / 1000
            return {"done": lambda: None, "retry": lambda: Retry(*reason, delay=delay), "fail": lambda: Fail(*reason),
                    "snooze": lambda: Snooze(delay), "cancelled": postrider.Cancelled}[end["outcome"]]()

        for row in json.loads((HERE / "tables/verdicts.json").read_text())["rows"]:
            with self.subTest(row["name"]):
                job, verdict, job_id = row["job"], row["verdict"], postrider.enqueue(self.db, "judged", row)
                self.db.execute("UPDATE outbox_deliveries SET retry_delays = ?, attempts = ?, snoozes = ? WHERE id = ?",
                                (json.dumps(job["retry_delays_ms"]), job["attempts"], job["snoozes"], job_id))
                margin, before = datetime.timedelta(milliseconds=2), datetime.datetime.now(datetime.UTC)
                run_jobs(self.worker, self.db)
                self.assertEqual(
                    self.db.execute("SELECT status, attempts, snoozes, failure_code, failure_detail"
                                    " FROM outbox_deliveries WHERE id = ?", [job_id]).fetchone(),
                    tuple(verdict[name] for name in ("status", "attempts", "snoozes", "code", "detail")))
                if verdict["due_in_ms"] is not None:
                    ended = postrider.get_job(self.db, job_id).run_at - margin / 2 * verdict["due_in_ms"]
                    self.assertTrue(before - margin <= ended <= datetime.datetime.now(datetime.UTC) + margin)
                postrider.cancel_job(self.db, job_id)


class BadInput(WithDatabase):
    def test_a_field_that_pydantic_would_drop_is_refused(self):
        class Lossy(pydantic.BaseModel):
            written: int = pydantic.Field(0, serialization_alias="Written")
            read: int = pydantic.Field(0, validation_alias="Read")
            ratio: float | None = None
            local: int = pydantic.Field(0, exclude=True)

        job = Job("a", dict[str, list[Lossy]])
        for name, model in {"written": Lossy(written=7), "read": Lossy(Read=7), "ratio": Lossy(ratio="inf")}.items():
            with self.subTest(name), self.assertRaises(InvalidPayload) as caught:
                postrider.enqueue(self.db, job, {"k": [model]})
            self.assertEqual(caught.exception.path, f".k[0].{name}")
        postrider.enqueue(self.db, job, {"k": [Lossy(ratio=0.5, local=7)]})

    def test_it_is_refused_before_any_statement(self):
        class Secret(pydantic.BaseModel):
            token: pydantic.SecretStr

        def enqueue(job="a", payload=None, **options):
            return lambda: postrider.enqueue(self.db, job, payload, **options)

        def schedule(name="s", payload=None, cron="@daily", **options):
            return lambda: postrider.set_schedule(self.db, name, "a", payload, cron=cron, **options)

        cases = {
            InvalidPayload: [enqueue(PLACE, {"id": 1}), enqueue(PLACE), enqueue(Job("a"), 1),
                             enqueue(Job("a", int), True), enqueue(Job("a", Secret), Secret(token="c4n4ry")),
                             lambda: postrider.enqueue_many(self.db, Job("a", int), [1, "2"])],
            TypeError: [enqueue(print), enqueue(timeuot=1), enqueue(timeout="1m"), enqueue(priority=True),
                        enqueue(retry_delays=5), enqueue(retry_delays="5"), enqueue(backoff=2), enqueue(unique_key=17),
                        enqueue(headers=["a"]), enqueue(replace="yes", unique_key="k"), enqueue(payload=object()),
                        lambda: postrider.enqueue_many(self.db, "a", {"a": 1}), lambda: Job("a", sqlite3.Connection),
                        lambda: postrider.cancel_job(self.db, 17), schedule(delay=1), schedule(timezone=datetime.UTC),
                        lambda: self.worker.job(print), lambda: self.worker.job("a", timeout=1),
                        lambda: run_jobs(self.db, self.worker)],
            ValueError: [enqueue("a" * 256), enqueue(timeout=0), enqueue(timeout=float("nan")), enqueue(replace=True),
                         enqueue(timeout=60, timeout_limit=30), enqueue(serial_limit=2), enqueue(max_deaths=101),
                         enqueue(retry_delays=[1] * 65), enqueue(retry_delays=[1], backoff=Backoff()),
                         enqueue(failed_event="a.*"), enqueue(on_worker_death="ignore"), enqueue(headers={"a": "\0"}),
                         lambda: Backoff(jitter=2), lambda: postrider.get_job(self.db, "17"),
                         lambda: postrider.enqueue_many(self.db, "a", [1], unique_key="k"),
                         lambda: postrider.enqueue_many(self.db, "a", iter(lambda: "x" * 2**20, None)),
                         lambda: postrider.reschedule_job(self.db, uuid.uuid4()), schedule("a b"),
                         schedule(payload="x" * 65536), schedule(timezone="Europe/Berlyn"), schedule(timezone="../a"),
                         *(schedule(cron=cron) for cron in ("", "* * * * * *", "60 * * * *", "5/ * * * *", "@reboot",
                                                            "*/0 * * * *", "0 0 30 2 *", "0 0 * * 5-1", "0 0 L * *",
                                                            "0,,1 * * * *", "* * * * *\n")),
                         lambda: run_jobs(self.worker, self.db, advance=-1)]}
        statements = []
        self.db.set_trace_callback(statements.append)
        for error, calls in cases.items():
            for number, call in enumerate(calls):
                with self.subTest(error=error, number=number):
                    self.assertRaises(error, call)
        self.assertEqual(statements, [])

    def test_what_the_program_accepts_is_a_valid_schedule(self):
        for cron in ("@Daily", " */15  9-17/2 * JAN-mar,12 FRI-SUN ", "0 0 29 2 *", "0 0 30 2 MON", "0 0 * * 0-7"):
            postrider.set_schedule(self.db, "s", "a", cron=cron, timezone=zoneinfo.ZoneInfo("Asia/Tokyo"))
        self.assertEqual(self.db.execute("SELECT cron, time_zone FROM outbox_job_schedules").fetchall(),
                         [("0 0 * * 0-7", "Asia/Tokyo")])

    def test_a_former_name_of_a_time_zone_needs_no_file(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        pathlib.Path(folder, "tzdata.zi").write_text("L Asia/Kolkata Asia/Former\n")
        self.addCleanup(zoneinfo.reset_tzpath, zoneinfo.TZPATH)
        zoneinfo.reset_tzpath([folder, *zoneinfo.TZPATH])
        postrider.set_schedule(self.db, "s", "a", cron="@daily", timezone="Asia/Former")
        self.assertRaises(ValueError, postrider.set_schedule, self.db, "s", "a", cron="@daily", timezone="Former")

    def test_waiting_in_the_transaction_that_hides_the_job_is_refused(self):
        job_id = postrider.enqueue(self.db, "a")
        self.assertRaisesRegex(postrider.Error, "Commit first", postrider.wait_for_job, self.db, job_id)


class Subscribers(unittest.TestCase):
    def test_a_wrong_declaration_is_refused(self):
        for options in ({"on": []}, {"on": ""}, {"on": "order*"}, {"on": Size}, {"on": Job("a")}, {"ordered": False},
                        {"on": "a", "delay": 1}, {"on": "a", "renamed_from": "b c"}, {"on": "a", "max_attempts": 0},
                        {"on_failed": "halt"}, {"on": "a", "on_failed": "stop"},
                        {"on": "a", "on_failed": "halt", "ordered": False}):
            with self.subTest(options), self.assertRaises((TypeError, ValueError)):
                postrider.Worker().job("a", **options)

    def test_a_typed_event_also_decodes_a_job_that_is_enqueued_by_name(self):
        worker = postrider.Worker()
        worker.job("a", on=postrider.EventType("day.closed", list[datetime.date]))(lambda job: job.payload)
        self.assertEqual(run_handler(worker, make_attempt("a", ["2026-01-02"])), [datetime.date(2026, 1, 2)])


class Middleware(unittest.TestCase):
    def setUp(self):
        self.worker, self.log = postrider.Worker(), []
        self.worker.on_error(lambda error, job: self.log.append(type(error).__name__))

        @self.worker.job("plain")
        def plain(job):
            self.log.append("handler")
            if self.error:
                raise self.error
            return 7

        @self.worker.job("async")
        async def asynchronous(job):
            await asyncio.sleep(0)
            return plain(job)

    def run_each(self, error=None, **fields):
        """Returns what both handlers have returned or raised, and what they have logged."""
        seen = []
        for name in ("plain", "async"):
            for run in (run_handler, lambda *arguments: asyncio.run(arun_handler(*arguments))):
                self.error, self.log[:] = error, []
                try:
                    outcome = run(self.worker, make_attempt(name, **fields))
                except Exception as raised:
                    outcome = type(raised)
                seen.append((outcome, list(self.log)))
        self.assertEqual(seen, seen[:1] * 4)
        return seen[0]

    def test_the_first_is_outermost_and_hooks_run_once_inside_it(self):
        @contextlib.contextmanager
        def named(name):
            self.log.append(f"<{name}")
            try:
                yield
            finally:
                self.log.append(f"{name}>")

        self.worker.use(lambda job: named("a"))
        self.worker.use(lambda job: named("b"))
        self.assertEqual(self.run_each(), (7, ["<a", "<b", "handler", "b>", "a>"]))
        self.assertEqual(self.run_each(KeyError()), (KeyError, ["<a", "<b", "handler", "KeyError", "b>", "a>"]))

    def test_middleware_can_change_an_outcome_but_not_swallow_it(self):
        @self.worker.use
        @contextlib.contextmanager
        def translate(job):
            try:
                with contextlib.suppress(OSError):
                    yield
            except KeyError as error:
                raise Fail("unknown") from error

        self.assertEqual(self.run_each(KeyError()), (Fail, ["handler", "KeyError"]))
        self.assertEqual(self.run_each(OSError()), (OSError, ["handler", "OSError"]))

    def test_hooks_get_only_failures_and_cannot_change_the_outcome(self):
        self.worker.on_error(lambda error, job: 1 / 0)
        for error, fields, is_reported in ((Snooze(1), {}, False), (postrider.Cancelled(), {}, False),
                                           (Retry(), {}, False), (Retry(), {"is_last": True}, True),
                                           (Fail(), {}, True)):
            self.assertEqual(self.run_each(error, **fields),
                             (type(error), ["handler"] + [type(error).__name__] * is_reported))

    def test_middleware_that_would_never_run_is_refused(self):
        def generator(job):
            yield

        @contextlib.asynccontextmanager
        async def asynchronous(job):
            yield

        for wrong in (generator, asynchronous, asyncio.sleep, None):
            self.assertRaises(TypeError, self.worker.use, wrong)
        self.assertRaises(TypeError, self.worker.on_error, asyncio.sleep)

    def test_a_span_continues_the_trace_and_has_no_message_of_an_exception(self):
        provider, exporter = TracerProvider(), InMemorySpanExporter()
        provider.add_span_processor(SimpleSpanProcessor(exporter))
        self.worker.use(middleware.opentelemetry(provider))
        self.run_each(KeyError("c4n4ry"), headers={"traceparent": f"00-{1:032x}-{2:016x}-01"})
        span = exporter.get_finished_spans()[0]
        self.assertEqual((span.name, span.context.trace_id, span.parent.span_id, span.attributes["error.type"]),
                         ("process plain", 1, 2, "KeyError"))
        self.assertEqual(span.attributes["messaging.operation.name"], "process")
        self.assertNotIn("c4n4ry", span.to_json())
        self.assertFalse(trace.get_current_span().get_span_context().is_valid)


class Examples(unittest.TestCase):
    def test_the_snippets_of_the_guides(self):
        subprocess.run([sys.executable, "-m", "unittest", "how_to_test"], cwd=HERE.parents[1] / "examples/python",
                       timeout=300, check=True)

    def test_the_webhooks_of_customers(self):
        subprocess.run([sys.executable, "-m", "unittest", "webhooks_test"],
                       cwd=HERE.parents[1] / "examples/python/webhooks", timeout=300, check=True)


class Types(unittest.TestCase):
    def test_a_wrong_payload_field_or_option_is_a_type_error(self):
        with tempfile.TemporaryDirectory() as cache:
            subprocess.run([sys.executable, "-m", "mypy", "--strict", "--follow-imports=silent", f"--cache-dir={cache}",
                            HERE / "python/typed_app.py"], timeout=500, check=True)
