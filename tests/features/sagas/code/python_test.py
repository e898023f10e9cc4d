"""What only the Python client has: its types, its `async` rules, and the helpers of postrider.testing."""

import asyncio
import contextlib
import contextvars
import dataclasses
import datetime
import functools
import logging
import select
import sqlite3
import subprocess
import sys
import threading
import types
import unittest

import psycopg
import pydantic
import pymysql
import undo_forms
from stage import KIND, PREFIX, SCHEMA, SOURCE, Database, derive, eventually

import postrider
from postrider.testing import (
    Failure,
    MadeUpAttempt,
    acheck_histories,
    afail_each_step,
    arun_saga,
    check_histories,
    fail_each_step,
    run_handler,
    run_jobs,
    run_saga,
)

client = postrider.Client(schema=SCHEMA, prefix=PREFIX)


def setUpModule():
    global database
    database = Database()
    logging.getLogger("postrider").addHandler(logging.NullHandler())


def connect():
    if KIND == "sqlite":
        return contextlib.closing(sqlite3.connect(database.folder / "app.db"))
    if KIND == "postgres":
        return psycopg.connect(database.url)
    return pymysql.connect(host="127.0.0.1", port=database.connection.port, user="tester",
                           database=database.url.rpartition("/")[2])


def write(db, label):
    cursor = db.cursor()
    cursor.execute(f"INSERT INTO effects (label) VALUES ('{label}')")
    return cursor


@dataclasses.dataclass
class Parcel:
    weight: int
    due: datetime.date


class SoldOut(postrider.Refused):
    def __init__(self, others):
        super().__init__("sold_out")
        self.others, self.lock = others, threading.Lock()


def receipt_unless_b(item, _):
    if item == "b":
        raise postrider.Fail("gateway")
    return f"ch_{item}"


class InTransaction(unittest.TestCase):
    """Everything happens in the test's transaction, which is rolled back."""

    def setUp(self):
        self.db, self.worker = self.enterContext(connect()), postrider.Worker(schema=SCHEMA, prefix=PREFIX)
        self.db.cursor().execute("SELECT 1" if KIND == "postgres" else "BEGIN")
        self.addCleanup(self.db.rollback)

    def define(self, function, **options):
        self.worker = postrider.Worker(schema=SCHEMA, prefix=PREFIX)
        return self.worker.saga("flow", connect, **options)(function)

    def effects(self):
        cursor = self.db.cursor()
        cursor.execute("SELECT label FROM effects ORDER BY id")
        return [label for label, in cursor.fetchall()]

    def test_a_rehearsal_applies_the_deadline_and_ends_at_an_undo_that_keeps_failing(self):
        for state, undo in (("compensated", lambda *_: None), ("undo_failed", lambda *_: 1 / 0)):
            def flow(saga, _, undo=undo):
                saga.step("a", str, undo=undo)
                saga.wait("never")

            definition = self.define(flow, deadline=datetime.timedelta(days=2))
            self.assertEqual(run_saga(self.worker, self.db, definition, state, advance=86_400).state, "waiting")
            run = run_saga(self.worker, self.db, definition, state)
            self.assertEqual((run.state, run.failure_code), (state, "deadline"))

    def test_inputs_and_results_have_their_types_on_the_first_run_and_on_replay(self):
        parcel, seen = Parcel(3, datetime.date(2030, 1, 2)), []

        def flow(saga, input: Parcel):
            seen.append((input, saga.step("typed", lambda _: input, returns=Parcel),
                         saga.step("plain", lambda _: (1, 2)), saga.transaction("cursor", lambda db: write(db, "a"))))
            saga.sleep("nap", datetime.timedelta(days=300))
            return input

        definition = self.define(flow)
        run = run_saga(self.worker, self.db, definition, 17, parcel)
        self.assertEqual((seen, run.result), ([(parcel, parcel, [1, 2], None)] * 2, {"weight": 3, "due": "2030-01-02"}))
        self.assertEqual(database.sql("SELECT 1 FROM @saga_instances"), [])

    def test_a_field_that_pydantic_would_drop_is_not_lost_silently(self):
        class Lossy(pydantic.BaseModel):
            written: int = pydantic.Field(0, serialization_alias="Written")
            read: int = pydantic.Field(0, validation_alias="Read")
            ratio: float | None = None

        def typed(saga, input: Lossy):
            return input.ratio

        definition = self.define(typed)
        for model in (Lossy(written=7), Lossy(Read=7), Lossy(ratio="inf")):
            for saga in (definition, "flow"):
                with self.subTest(model=model, saga=saga), self.assertRaises(postrider.InvalidPayload):
                    client.start_saga(self.db, saga, "refused", model)
        self.assertIsNone(client.get_saga(self.db, "flow", "refused"))
        self.assertEqual(run_saga(self.worker, self.db, definition, "whole", Lossy(ratio=0.5)).result, 0.5)

        lossy = Lossy(written=7)
        untyped = self.define(lambda saga, input: [input["Written"], saga.step("a", lambda _: lossy)["Written"]])
        self.assertEqual(run_saga(self.worker, self.db, untyped, "untyped", lossy).result, [7, 7])
        for key, (reason, flow) in enumerate([
                ("invalid_result", lambda saga, _: saga.step("a", lambda _: lossy, returns=Lossy)),
                ("invalid_result", lambda saga, _: saga.transaction("a", lambda _: [lossy], returns=list[Lossy])),
                ("handler_failed", lambda saga, _: saga.child("a", "kid", lossy))]):
            self.define(flow)
            self.worker.saga("kid", connect)(typed)
            client.start_saga(self.db, "flow", key)
            run_jobs(self.worker, self.db)
            self.assertEqual(client.get_saga(self.db, "flow", key).stuck_reason, reason)

    def test_time_moves_only_as_far_as_asked(self):
        self.define(lambda saga, _: saga.wait("go", datetime.timedelta(days=2)))
        client.start_saga(self.db, "flow", "early")
        client.start_saga(self.db, "flow", "never")
        run_jobs(self.worker, self.db, advance=datetime.timedelta(days=1))
        self.assertEqual(client.get_saga(self.db, "flow", "never").waiting_for, "go")
        self.assertEqual(run_saga(self.worker, self.db, "flow", "early", signals={"go": 0}).result, 0)
        self.assertEqual(run_saga(self.worker, self.db, "flow", "never", advance=3600).state, "waiting")
        self.assertEqual(run_saga(self.worker, self.db, "flow", "never").state, "completed")

    def test_each_step_fails_in_each_way(self):
        def flow(saga, _):
            saga.transaction("a", lambda db: write(db, "a"), undo=lambda db, _: write(db, "undo a"))
            saga.step("b", str, undo=lambda key, result: None)
            saga.call("c", "c.do", undo="c.undo")
            saga.child("d", "kid")
            saga.pivot()
            saga.step("e", str, retry_delays=[])

        self.define(flow)
        self.worker.saga("kid", connect)(lambda saga, _: None)
        runs = list(fail_each_step(self.worker, self.db, "flow", lambda _: None))
        self.assertEqual([(run.failure, run.state, "".join(run.undone)) for run in runs], [
            (None, "completed", ""), (("a", "refusal"), "compensated", ""), (("a", "error"), "compensated", ""),
            (("b", "refusal"), "compensated", "a"), (("b", "error"), "compensated", "ba"),
            (("c", "refusal"), "compensated", "ba"), (("c", "error"), "compensated", "cba"),
            (("d", "refusal"), "compensated", "cba"), (("e", "error"), "completed", "")])
        self.assertEqual(self.effects(), ["a"] + ["a", "undo a"] * 5 + ["a"])
        with self.assertRaisesRegex(LookupError, "misspelt"):
            run_saga(self.worker, self.db, "flow", 1, fail=Failure("misspelt", "error"))

    def test_participants_answer_as_the_test_says(self):
        self.define(lambda saga, _: saga.call("a", "a.do", [1], undo="a.undo", timeout=60, retry_delays=[1]))
        runs = [run_saga(self.worker, self.db, "flow", key, replies={"a.do": reply})
                for key, reply in enumerate([7, postrider.Refused("full"), None])]
        self.assertEqual([(run.result, run.failure_code, [type for type, _ in run.commands]) for run in runs], [
            (7, "", ["a.do"]), (None, "full", ["a.do"]), (None, "timeout", ["a.do", "a.do", "a.undo"])])

    def test_a_received_message_is_a_reply_too(self):
        self.define(lambda saga, _: saga.call("a", "a.do"))
        id = run_saga(self.worker, self.db, "flow", 1, replies={"a.do": None}).id
        headers = {"saga-id": id, "saga-command-id": derive(id, database.qualify("a"), "0"), "saga-answer": "ok"}
        run_handler(self.worker, MadeUpAttempt({"attempt": 1, "last_attempt": False, "event": {
            "id": "m", "type": "saga.flow.reply", "payload": "7", "headers": headers, "content_type": ""}}), self.db)
        self.assertEqual(run_saga(self.worker, self.db, "flow", 1).result, 7)

    def test_a_bug_is_raised_and_reaches_the_error_hooks(self):
        self.define(lambda saga, input: input["missing"])
        self.worker.on_error(lambda error, attempt, seen=(seen := []): seen.append(type(error)))
        with self.assertRaises(KeyError):
            run_saga(self.worker, self.db, "flow", 1, {})
        self.define(lambda saga, input: "fixed")
        self.assertEqual((run_saga(self.worker, self.db, "flow", 1).result, seen), ("fixed", [KeyError]))

    def test_a_step_that_never_recovers_after_the_pivot_ends_the_run(self):
        self.define(lambda saga, _: (saga.pivot(), saga.step("a", lambda _: 1 / 0)))
        self.assertEqual(run_saga(self.worker, self.db, "flow", 1).stuck_reason, "retries_exhausted")

    def test_changed_code_is_checked_against_stored_sagas_without_running_a_step(self):
        def flow_with(*names):
            def flow(saga, _):
                for name in names:
                    saga.transaction(name, lambda db, name=name: write(db, name))
                saga.wait("go")
            return flow

        self.define(flow_with("a", "b"), version=2)
        run_saga(self.worker, self.db, "flow", "waits")
        run_saga(self.worker, self.db, "flow", "done", signals={"go": True})
        for names, version, finished, expected in (
                ("ab", 2, True, []), ("ba", 3, True, []), ("a", 2, False, [("waits", "definition_changed", "b")]),
                ("xab", 2, True, [("done", "definition_changed", "a"), ("waits", "definition_changed", "a")]),
                ("ab", 1, False, [("waits", "unknown_version", "")])):
            self.define(flow_with(*names), version=version)
            self.assertEqual(sorted(each[1:4] for each in check_histories(self.worker, self.db, finished=finished)),
                             expected)
        self.assertEqual(self.effects(), ["a", "b"] * 2)

    def test_a_plain_saga_does_not_take_a_coroutine_for_done(self):
        self.define(lambda saga, _: saga.step("a", lambda _: asyncio.sleep(0)))
        run = run_saga(self.worker, self.db, "flow", 1)
        self.assertEqual((run.stuck_reason, run.done), ("handler_failed", []))

    def undone_by(self, body, key=1):
        """Runs `body(saga, undone)` and a refusal. Returns the run, and what the undos have put into that list."""
        def flow(saga, _):
            body(saga, undone)
            raise postrider.Refused("no")

        undone = []
        self.define(flow)
        return run_saga(self.worker, self.db, "flow", key), undone

    def test_an_undo_sees_variables_and_context_as_they_were_at_its_step(self):
        local, variable = threading.local(), contextvars.ContextVar("variable", default="unset")

        @contextlib.contextmanager
        def tenant(name):
            local.name = name
            try:
                yield
            finally:
                local.name = None

        def body(saga, undone):
            def describe():
                return f"{item} {local.name} {variable.get()}"

            for item in ("a", "b", "fee"):
                with tenant(item.upper()):
                    if item != "fee":
                        saga.step(item, lambda _: describe(),
                                  undo=lambda _, result: undone.append((describe(), result)))
                variable.set(item)

        run, undone = self.undone_by(body)
        self.assertEqual((run.state, undone), ("compensated", [("b B a",) * 2, ("a A unset",) * 2]))

    def test_an_undo_has_the_right_effects_or_its_saga_stops_without_a_wrong_one(self):
        for form, expected in undo_forms.FORMS:
            with self.subTest(form.__name__):
                run, undone = self.undone_by(form, form.__name__)
                stops = undo_forms.STOPS in expected
                self.assertEqual((run.state, run.stuck_reason, undone + [undo_forms.STOPS] * stops),
                                 ("needs_decision", "handler_failed", expected) if stops else
                                 ("compensated", "", expected))

    def test_the_guides_loop_names_its_steps_by_key(self):
        @dataclasses.dataclass
        class Line:
            sku: str

        def body(saga, undone):
            order = types.SimpleNamespace(lines=[Line("b"), Line("a")])
            reserve, release = (lambda db, line: write(db, line.sku)), (lambda _db, line, _: undone.append(line.sku))
            # [loop]
            for line in sorted(order.lines, key=lambda line: line.sku):
                saga.transaction(f"reserve {line.sku}", reserve, input=line, undo=release)
            # [loop]

        run, undone = self.undone_by(body)
        self.assertEqual((run.done, self.effects(), undone), (["reserve a", "reserve b"], ["a", "b"], ["b", "a"]))

    def test_the_guides_patch_reaches_a_saga_that_has_not_passed_it(self):
        def flow(saga, order):
            send_confirmation, ship = (lambda *_: None), write
            # [patched]
            saga.wait("paid")
            if saga.patched("confirmation"):
                saga.step("confirm", send_confirmation, input=order)
            saga.transaction("ship", ship, input=order)
            # [patched]

        self.define(lambda saga, _: saga.wait("paid"))
        run_saga(self.worker, self.db, "flow", 1, "order")
        self.define(flow)
        run = run_saga(self.worker, self.db, "flow", 1, "order", signals={"paid": True})
        self.assertEqual((run.state, run.done[-2:], self.effects()), ("completed", ["confirm", "ship"], ["order"]))

    def test_the_undo_of_a_step_without_a_result_does_not_get_an_earlier_one(self):
        def loop(saga, undone):
            receipt = None
            for item in "ab":
                with contextlib.suppress(postrider.StepFailed):
                    receipt = saga.step(item, functools.partial(receipt_unless_b, item),
                                        undo=lambda *_: undone.append(receipt))  # noqa: B023
            undone.append(f"kept {receipt}")

        def unrolled(saga, undone):
            receipt = saga.step("a", str, undo=lambda *_: undone.append(receipt))
            receipt = saga.step("b", functools.partial(receipt_unless_b, "b"), undo=lambda *_: undone.append(receipt))

        def cancelled(saga, _):
            for item in "ab":
                receipt = saga.step(item, lambda _, item=item: f"ch_{'a'.index(item)}", retry_delays=[3600],
                                    undo=lambda *_: seen.append(receipt))  # noqa: B023

        self.assertEqual(self.undone_by(loop)[1], [None, "kept ch_a", "ch_a"])
        with self.assertRaises(postrider.Fail):  # A stuck run raises its last error.
            self.undone_by(unrolled, 2)
        self.assertEqual(client.get_saga(self.db, "flow", 2).stuck_reason, "handler_failed")
        self.assertIn("earlier step", check_histories(self.worker, self.db)[0].detail)
        seen = []
        self.define(cancelled)
        run_saga(self.worker, self.db, "flow", 3, advance=0)
        client.cancel_saga(self.db, "flow", 3)
        self.assertEqual((run_saga(self.worker, self.db, "flow", 3).state, seen), ("cancelled", [None, "ch_0"]))

    def test_an_undo_gets_the_defaults_that_its_action_had(self):
        def flow_with(default):
            class Line(pydantic.BaseModel):
                sku: str
                note: str = ""
                warehouse: str = default

            return lambda saga, _: (saga.step("a", lambda _, line: seen.append(line), input=Line(sku="a"),
                                              undo=lambda _key, line, _result: seen.append(line)), saga.wait("go"))

        seen = []
        self.define(flow_with("berlin"))
        run_saga(self.worker, self.db, "flow", 1)
        self.define(flow_with("paris"))
        client.cancel_saga(self.db, "flow", 1)
        self.assertEqual(run_saga(self.worker, self.db, "flow", 1).state, "cancelled")
        self.assertEqual((seen[1].model_dump(), "note" in seen[1].model_fields_set), (seen[0].model_dump(), False))

    def test_an_undo_that_could_mean_two_values_stops_the_saga_until_a_fix(self):
        def loop(saga, undone):
            for item in "ab":
                receipt = saga.step(item, str, undo=lambda *_: undone.append(receipt))[:8]  # noqa: B023

        def fixed(saga, undone):
            for item in "ab":
                saga.step(item, lambda *_: None, input=item, undo=lambda _key, item, _result: undone.append(item))

        run, undone = self.undone_by(loop)
        self.assertEqual((run.stuck_reason, undone), ("handler_failed", []))
        self.assertIn("receipt", check_histories(self.worker, self.db)[0].detail)
        run, undone = self.undone_by(fixed)
        self.assertEqual((run.state, undone), ("compensated", ["b", "a"]))

    def test_an_undo_can_use_and_change_what_is_not_the_functions_own(self):
        counts = {"undos": 0}

        def body(saga, _):
            def undo(*_):
                counts["undos"] += 1

            for name in "abc":
                saga.step(name, str, undo=undo)

        self.assertEqual((self.undone_by(body)[0].state, counts), ("compensated", {"undos": 3}))

    def test_a_steps_input_keeps_its_types_and_its_action_cannot_change_it(self):
        given = {"parcels": [Parcel(3, datetime.date(2030, 1, 2))], "pair": (1, {"x"})}

        def body(saga, undone):
            saga.transaction("a", lambda _, input: input.pop("parcels")[0].weight, input=given,
                             undo=lambda _, input, result: undone.append((input, result)))

        self.assertEqual(self.undone_by(body)[1], [(given, 3)])
        self.assertIn("parcels", given)

    def test_a_stored_input_is_read_into_a_class_that_has_gained_a_field(self):
        @dataclasses.dataclass
        class Insured(Parcel):
            value: int = 0

        def flow_with(parcel):
            return lambda saga, _: (saga.step("a", lambda *_: None, input=[parcel],
                                              undo=lambda _key, input, _result: undone.extend(input)), saga.wait("go"))

        undone, due = [], datetime.date(2030, 1, 2)
        self.define(flow_with(Parcel(3, due)))
        run_saga(self.worker, self.db, "flow", 1)
        self.define(flow_with(Insured(3, due, 50)))
        client.cancel_saga(self.db, "flow", 1)
        self.assertEqual((run_saga(self.worker, self.db, "flow", 1).state, undone),
                         ("cancelled", [Insured(3, due, 50)]))

    def test_a_renamed_field_of_the_input_stops_the_saga(self) -> None:
        @dataclasses.dataclass
        class Order:
            lines: list[str] = dataclasses.field(default_factory=list)

        @dataclasses.dataclass
        class Before:
            items: list[str] = dataclasses.field(default_factory=list)

        def before(saga: postrider.Saga, orders: list[Before]) -> None:
            saga.sleep("nap", 3600)

        def flow(saga: postrider.Saga, orders: list[Order]) -> int:
            saga.sleep("nap", 3600)
            return len(orders[0].lines)

        self.define(before)
        inputs = {"renamed": [{"items": ["a"]}], "also_extra": [{"items": ["a"], "more": 1}], "extra": [{"more": 1}]}
        for key, input in inputs.items():
            self.assertEqual(run_saga(self.worker, self.db, "flow", key, input, advance=1).state, "waiting")
        self.worker = postrider.Worker()
        self.define(flow)
        self.assertEqual({each.key for each in check_histories(self.worker, self.db)}, {"renamed", "also_extra"})
        with self.assertRaisesRegex(postrider.InvalidPayload, "lines is missing"):
            run_saga(self.worker, self.db, "flow", "renamed", inputs["renamed"])

    def test_a_new_saga_takes_an_input_with_unknown_fields_and_without_optional_ones(self) -> None:
        @dataclasses.dataclass
        class Order:
            lines: list[str] = dataclasses.field(default_factory=list)

        def flow(saga: postrider.Saga, orders: list[Order]) -> int:
            saga.sleep("nap", 3600)
            return len(orders[0].lines)

        self.define(flow)
        for key, (order, count) in enumerate([({}, 0), ({"lines": ["a"], "more": 1}, 1), ({"channel": "web"}, 0)]):
            self.assertEqual(run_saga(self.worker, self.db, "flow", key, [order]).result, count)

    def test_annotations_give_an_input_and_a_childs_result_their_types(self):
        def weigh(saga, due: datetime.date | None) -> list[Parcel]:
            return [Parcel(3, due)]

        def flow(saga, parcels: "dict[str, Parcel]"):
            seen.append((parcels, saga.child("weigh", child, parcels["a"].due)))

        seen, parcel = [], Parcel(3, datetime.date(2030, 1, 2))
        definition = self.define(flow)
        child = self.worker.saga("weigh", connect)(weigh)
        run_saga(self.worker, self.db, definition, 1, {"a": parcel})
        self.assertEqual(seen, [({"a": parcel}, [parcel])])
        with self.assertRaises(postrider.InvalidPayload):
            client.start_saga(self.db, definition, 2, {"a": 7})

    def test_an_annotation_may_be_an_alias_or_a_name_that_only_the_type_checker_knows(self):
        type Parcels = list[Parcel]

        def flow(saga: OnlyForTheChecker, parcels: Parcels) -> list[OnlyForTheChecker]:  # noqa: F821
            seen.append(parcels)

        seen, parcels = [], [Parcel(3, datetime.date(2030, 1, 2))]
        definition = self.define(flow)
        run_saga(self.worker, self.db, definition, 1, parcels)
        self.assertEqual(seen, [parcels])

    def test_a_refusal_keeps_its_class_and_attributes_on_a_replay(self):
        def book(_):
            raise SoldOut(["b", 2])

        def flow(saga, _):
            try:
                saga.step("book", book)
            except SoldOut as error:
                seen.append((error.code, error.others))
            saga.sleep("nap", 1)

        seen = []
        self.define(flow)
        self.assertEqual((run_saga(self.worker, self.db, "flow", 1).state, seen),
                         ("completed", [("sold_out", ["b", 2])] * 2))

    def test_the_check_of_histories_covers_children_names_and_queues(self):
        def deploy(step="book", name="flow", queue="rooms"):
            self.worker = postrider.Worker(schema=SCHEMA, prefix=PREFIX)
            self.worker.saga(name, connect)(lambda saga, _: (saga.child("a", "trip"), saga.wait("go")))
            self.worker.saga("trip", connect)(lambda saga, _: saga.child("a", "room"))
            self.worker.saga("room", connect, queue=queue)(lambda saga, _: saga.step(step, str))

        def found(**options):
            return [(each.saga, each.reason) for each in check_histories(self.worker, self.db, **options)]

        deploy()
        run_saga(self.worker, self.db, "flow", 1)
        self.assertEqual(found(), [])
        deploy(step="reserve")
        self.assertEqual((found(), found(finished=True)), ([("room", "definition_changed")],) * 2)
        deploy(name="order")
        self.assertEqual((found(), found(ignore=["flow"])), ([("flow", "unknown_saga")], []))
        deploy(queue="hotels")
        self.assertEqual((found(), found(queues=["default", "rooms"])), ([("room", "unserved_queue")], []))
        deploy()
        run_saga(self.worker, self.db, "flow", 1, signals={"go": True})
        deploy(step="reserve")
        self.assertEqual(found(), [])

    def test_an_undo_that_only_returns_a_function_is_not_done(self):
        def flow(saga, _):
            saga.transaction("a", lambda _: None, undo=lambda db, _: write)
            raise postrider.Refused("no")

        self.define(flow)
        run = run_saga(self.worker, self.db, "flow", 1)
        self.assertEqual((run.stuck_reason, run.undone), ("handler_failed", []))

    def test_an_undo_can_use_a_variable_that_is_assigned_later(self):
        def flow(saga, _):
            receipt = saga.transaction("a", lambda _: "receipt", undo=lambda db, _: write(db, receipt))
            for name in "bc":
                saga.transaction(name, lambda _: None, undo=lambda db, _, name=name: write(db, f"{name} {receipt}"))
            raise postrider.Refused("no")

        self.define(flow)
        self.assertEqual(run_saga(self.worker, self.db, "flow", 1).state, "compensated")
        self.assertEqual(sorted(self.effects()), ["b receipt", "c receipt", "receipt"])

    def test_an_async_saga_is_refused_on_django(self):
        async def flow(saga, _):
            pass

        with self.assertRaisesRegex(TypeError, "Django"):
            self.worker.saga("flow", postrider.django_connection)(flow)

    def test_bad_definitions_are_refused_at_once(self):
        for name, function, options in (("a b", lambda saga, input: 0, {}), ("a", lambda saga: 0, {}),
                                        ("a", lambda saga, input: 0, {"version": 0}),
                                        ("a", lambda saga, input: 0, {"queue": "A"})):
            with self.assertRaises((TypeError, ValueError)):
                self.worker.saga(name, connect, **options)(function)


def turn_of(name, id):
    event = {"id": "m", "type": f"saga.{name}", "payload": f'{{"id":"{id}"}}', "headers": {}, "content_type": ""}
    attempt = MadeUpAttempt({"attempt": 1, "last_attempt": False, "job": f"saga.{name}", "queue": "default",
                             "event": event})
    attempt._joins_transaction = False  # As under a worker.
    return attempt


@unittest.skipUnless(KIND == "sqlite", "One database is enough.")
class OwnConnection(unittest.TestCase):
    def test_a_step_inside_a_transaction_of_the_function_stops_the_saga(self):
        worker, errors = postrider.Worker(schema=SCHEMA, prefix=PREFIX), []
        worker.on_error(lambda error, _: errors.append(error))
        with connect() as db:
            @worker.saga("nested", lambda: contextlib.nullcontext(db))
            def flow(saga, _):
                with db:
                    db.execute("BEGIN")
                    saga.step("a", str)

            with db:
                db.execute("BEGIN")
                id = client.start_saga(db, flow, 1)
            for table in ("outbox_events", "outbox_deliveries", "saga_history", "saga_instances"):
                self.addCleanup(database.sql, f"DELETE FROM @{table}")
            run_handler(worker, turn_of("nested", id))
            self.assertEqual((client.get_saga(db, flow, 1).stuck_reason, len(errors)), ("handler_failed", 1))

    def test_the_late_undo_of_an_overtaken_action_is_reported_if_it_may_look_for_its_result(self):
        def run(name, cards, uses_argument=False):
            worker, undone = postrider.Worker(schema=SCHEMA, prefix=PREFIX), ["start"]

            def charge(_, card):
                if card == "b":
                    database.cli("saga", "answer", id, "b", "refused")
                return f"ch_{card}"

            @worker.saga(name, connect)
            def flow(saga, _):
                receipt = None
                undos = (lambda *_: undone.append(receipt)), (lambda _key, _card, result: undone.append(result))
                for card in cards:
                    receipt = saga.step(card, charge, input=card, undo=undos[uses_argument])

            with connect() as db, db:
                db.execute("BEGIN")
                id = client.start_saga(db, flow, 1)
            with self.assertRaises(postrider.Snooze):
                worker._handlers["job", f"saga.{name}"](turn_of(name, id))
            with connect() as db:
                return client.get_saga(db, flow, 1).stuck_reason, undone[1:]

        for table in ("outbox_events", "outbox_deliveries", "saga_barrier", "saga_history", "saga_instances"):
            self.addCleanup(database.sql, f"DELETE FROM @{table}")
        self.assertEqual([run("second", "ab"), run("first", "b"), run("argument", "ab", True)],
                         [("late_undo_failed", []), ("late_undo_failed", [None]), ("", ["ch_b"])])

    def test_the_check_of_histories_raises_what_is_wrong_with_its_connection(self):
        async def flow(saga, _):
            pass

        worker = postrider.Worker(schema=SCHEMA, prefix=PREFIX)
        worker.saga("async", connect)(flow)
        with connect() as db, self.assertRaisesRegex(TypeError, "asynchronous connection"):
            db.execute("BEGIN")
            client.start_saga(db, "async", 1)
            check_histories(worker, db)

    def test_a_late_undo_never_gets_the_values_of_a_later_step(self):
        def run(name, undo_of):
            worker, released = postrider.Worker(schema=SCHEMA, prefix=PREFIX), threading.Event()
            self.addCleanup(released.set)

            @worker.saga(name, connect)
            def flow(saga, _):
                request = {}
                for request["hotel"], timeout in (("slow", 0.3), ("fast", None)):
                    with contextlib.suppress(postrider.StepFailed):
                        saga.step(request["hotel"], lambda _, given: given["hotel"] == "fast" or released.wait(),
                                  input=request, undo=undo_of(request), timeout=timeout, retry_delays=[],
                                  undo_retry_delays=[0] * 100)

            with connect() as db, db:
                db.execute("BEGIN")
                id = client.start_saga(db, flow, 1)
            with connect() as db:
                while not client.get_saga(db, flow, 1).finished:
                    run_handler(worker, turn_of(name, id))
                    self.assertEqual(client.get_saga(db, flow, 1).stuck_reason, "")
                threads = [each for each in threading.enumerate() if each.name == "postrider-step"]
                released.set()
                for thread in threads:
                    thread.join()
                return client.get_saga(db, flow, 1).stuck_reason

        for table in ("outbox_events", "outbox_deliveries", "saga_barrier", "saga_history", "saga_instances"):
            self.addCleanup(database.sql, f"DELETE FROM @{table}")
        logger = logging.getLogger("undone")
        with self.assertLogs(logger) as logs:
            self.assertEqual(run("by_input", lambda _: lambda _key, given, _result: logger.info(given["hotel"])), "")
            self.assertEqual(run("by_closure", lambda request: lambda *_: logger.info(request["hotel"])),
                             "late_undo_failed")
        self.assertEqual({record.msg for record in logs.records}, {"slow"})
        self.assertGreaterEqual(len(logs.records), 3)


@unittest.skipUnless(KIND == "postgres", "Only PostgreSQL ends a transaction that is idle.")
class IdleTransaction(unittest.TestCase):
    def test_its_end_is_counted_as_a_lost_connection(self):
        def idle(db):
            db.execute("SET idle_in_transaction_session_timeout = '1ms'")
            eventually(lambda: select.select([db.fileno()], [], [], 0)[0])
            db.execute("SELECT 1")

        worker = postrider.Worker(schema=SCHEMA, prefix=PREFIX)
        worker.saga("idle", connect)(lambda saga, _: saga.transaction("a", idle))
        with connect() as db, db.transaction():
            id = client.start_saga(db, "idle", 1)
        for table in ("outbox_events", "outbox_deliveries", "saga_barrier", "saga_history", "saga_instances"):
            self.addCleanup(database.sql, f"DELETE FROM @{table}")
        with self.assertRaises(postrider.Snooze):
            worker._handlers["job", "saga.idle"](turn_of("idle", id))
        self.assertEqual(database.sql("SELECT note FROM @saga_history WHERE what = 'error'"),
                         [("connection lost (1), no attempt used",)])


@unittest.skipUnless(KIND == "postgres", "psycopg is the asynchronous driver of these tests")
class Async(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.db = await psycopg.AsyncConnection.connect(database.url)
        self.addAsyncCleanup(self.db.close)
        await self.db.execute("SELECT 1")
        self.worker = postrider.Worker(schema=SCHEMA, prefix=PREFIX)
        self.define = self.worker.saga("flow", lambda: self.fail("The test's connection must be used."))

    async def test_the_helpers_run_an_async_saga(self):
        @self.define
        async def flow(saga, _):
            await saga.transaction("a", lambda db: db.execute("SELECT 1"), undo=lambda db, _: db.execute("SELECT 1"))
            await saga.step("b", lambda key: asyncio.sleep(0))
            await saga.sleep("nap", 3600)

        runs = [(run.state, run.undone) async for run in afail_each_step(self.worker, self.db, flow, lambda _: None)]
        self.assertEqual(runs, [("completed", [])] + [("compensated", [])] * 2 + [("compensated", ["a"])] * 2)
        self.assertEqual(await acheck_histories(self.worker, self.db, finished=True), [])

    async def test_a_refusal_within_a_task_group_is_compensated(self):
        @self.define
        async def flow(saga, _):
            await saga.step("a", str, undo=lambda *_: None)
            async with asyncio.TaskGroup() as group:
                group.create_task(saga.step("b", lambda _: postrider.Refused("no")))

        run = await arun_saga(self.worker, self.db, flow, 1)
        self.assertEqual((run.state, run.failure_code, run.undone), ("compensated", "no", ["a"]))

    async def test_a_cancelled_action_is_a_failed_attempt(self):
        @self.define
        async def flow(saga, how):
            async def action(_):
                calls.append("action")
                inner = asyncio.ensure_future(asyncio.Event().wait())
                (inner if how == "inside" else step).cancel()
                await inner

            step = asyncio.ensure_future(saga.step("a", action, undo=lambda *_: calls.append("undo"), retry_delays=[1]))
            await step

        for how in ("inside", "around"):
            with self.subTest(how):
                calls = []
                run = await arun_saga(self.worker, self.db, flow, how, how)
                self.assertEqual((run.state, calls), ("compensated", ["action", "action", "undo"]))

    async def test_a_loop_that_closes_uses_no_attempt(self):
        others, calls = asyncio.all_tasks(), []

        async def action(_):
            calls.append("action")
            if len(calls) == 1:
                for task in asyncio.all_tasks() - others | {asyncio.current_task()}:
                    task.cancel()
                await asyncio.Event().wait()

        @self.define
        async def flow(saga, _):
            await saga.step("a", action, retry_delays=[])

        run = await arun_saga(self.worker, self.db, flow, 1)
        self.assertEqual((run.state, calls), ("completed", ["action"] * 2))

    async def test_steps_that_overlap_or_are_not_awaited_stop_the_saga(self):
        @self.define
        async def flow(saga, how):
            first, second = (saga.step(name, lambda _: asyncio.sleep(0.01)) for name in "ab")
            if how == "gather":
                await asyncio.gather(first, second)
            elif how == "task":
                second.close()
                asyncio.ensure_future(first).add_done_callback(asyncio.Task.exception)
                await asyncio.sleep(0)
            else:
                first.close()
                second.close()

        for how in ("gather", "task", "forgotten"):
            with self.subTest(how):
                run = await arun_saga(self.worker, self.db, flow, how, how)
                self.assertEqual(run.stuck_reason, "handler_failed")


@unittest.skipUnless(KIND == "sqlite", "These need no server.")
class Example(unittest.TestCase):
    def test_the_unit_tests_of_the_shop_pass(self):
        subprocess.run([sys.executable, "-B", "-m", "unittest", "shop_test"], cwd=SOURCE / "examples/python/shop_saga",
                       check=True)
