"""The rule of docs/reference/values.md and typed events, without a database server."""

import concurrent.futures
import dataclasses
import datetime
import decimal
import enum
import functools
import json
import operator
import os
import random
import sqlite3
import uuid
import zlib
import zoneinfo
from contextlib import nullcontext
from typing import Annotated, Any, Literal, NewType, TypedDict

import pydantic
import pydantic_core
from python_api_test import HERE, WithDatabase

import postrider
from postrider import EventType, InvalidPayload, Job, JsonCodec, ResultNotStored
from postrider.testing import assert_events, make_attempt, make_message, run_handler, run_jobs, run_saga

TABLE = json.loads((HERE / "tables/values.json").read_text())
FullRefund, Closed, Reopened = (dataclasses.make_dataclass(name, [("order", int)])
                                for name in ("FullRefund", "Closed", "Reopened"))
PartRefund = dataclasses.make_dataclass("PartRefund", [("order", int), ("amount", str)])
Meeting = dataclasses.make_dataclass("Meeting", [("at", datetime.datetime)])
Note = dataclasses.make_dataclass("Note", [("extra", Any)])
Refund, Change = FullRefund | PartRefund, Closed | Reopened


class Patch(pydantic.BaseModel):
    name: str | None = None
    email: str | None = None


class Price(pydantic.BaseModel):
    cents: Annotated[int, pydantic.AfterValidator(lambda euros: euros * 100)]


def cycle(_):
    items = []
    items.append(items)
    return items


NOTATION = {"$integer": int, "$float": float, "$time": datetime.datetime.fromisoformat, "$decimal": decimal.Decimal,
            "$uuid": uuid.UUID, "$cut": lambda text: text + "\ud83d", "$cut_key": lambda text: {text + "\ud83d": 1},
            "$set": set, "$entries": dict, "$promise": lambda _: concurrent.futures.Future(), "$cycle": cycle,
            "$function": lambda _: print, "$opaque": lambda _: object()}


def value_of(written):
    if isinstance(written, list):
        return list(map(value_of, written))
    if not isinstance(written, dict):
        return written
    if "$record" in written:
        return globals()[written["$record"]](**value_of(written["fields"]))
    if (tag := next(iter(written), None)) in NOTATION:
        return NOTATION[tag](written[tag])
    return {key: value_of(each) for key, each in written.items()}


def cases(section):
    return [case for case in TABLE[section] if "python" in case.get("only", ["python"])]


def described(value, is_exact=True):
    """Tells apart what == does not: True and 1, and which fields of a model are set.

    Unless it is exact, it keeps the classes of records, and has the JSON form of everything else.
    """
    if isinstance(value, pydantic.BaseModel):
        return type(value), described(vars(value), is_exact), value.model_fields_set
    if dataclasses.is_dataclass(value):
        return type(value), described(vars(value), is_exact)
    if isinstance(value, dict):
        return {described(key, is_exact): described(each, is_exact) for key, each in value.items()}
    if isinstance(value, list | tuple) and is_exact:
        return type(value), [described(each) for each in value]
    if is_exact:
        return type(value), value.isoformat() if isinstance(value, datetime.datetime) else value
    if isinstance(value, list | tuple | set | frozenset):
        items = [described(each, False) for each in value]
        return sorted(items, key=lambda each: each if type(each) is str else "")
    value = int(value) if isinstance(value, bool) else value  # Pydantic reads true as Literal[1].
    return str(pydantic_core.to_jsonable_python(value)).replace("+00:00", "Z")


class Channels(WithDatabase):
    """Each method sends a value in one way, and returns what has arrived."""

    def setUp(self):
        super().setUp()
        self.numbers = iter(range(10**6))

    def as_payload(self, value, kind=None):
        name, seen = f"job{next(self.numbers)}", []
        job = name if kind is None else Job(name, kind)
        self.worker.job(job)(lambda attempt: seen.append(attempt.payload))
        postrider.enqueue(self.db, job, value)
        run_jobs(self.worker, self.db, raise_errors=True)
        return seen[0]

    def as_event(self, value, kind=None):
        event = "sent" if kind is None else EventType("sent", kind)
        with assert_events(self.db, "sent") as events:
            postrider.emit(self.db, event, value)
        self.stored = events[0].body
        return events[0].payload if kind is None else event.decode(events[0])

    def as_result(self, value):
        self.worker.job(name := f"job{next(self.numbers)}")(lambda _: value)
        job_id = postrider.enqueue(self.db, name)
        run_jobs(self.worker, self.db, raise_errors=True)
        return postrider.get_job(self.db, job_id).result

    def in_saga(self, function, value):
        saga = self.worker.saga(f"saga{next(self.numbers)}", nullcontext)(function)
        run_saga(self.worker, self.db, saga, "key", value)
        if postrider.get_saga(self.db, saga, "key").stuck_reason == "invalid_result":
            raise InvalidPayload("has stopped the saga")

    def as_saga_input(self, value, kind=None):
        def function(saga, given):
            seen.append(given)

        seen, function.__annotations__["given"] = [], kind
        self.in_saga(function, value)
        return seen[0]

    def as_step_result(self, value, kind=None):
        seen = []
        self.in_saga(lambda saga, _: seen.append(saga.step("step", lambda _: value, returns=kind)), None)
        return seen[0]


class Table(Channels):
    def check_stored(self, case, stored):
        if "instant" in case:
            self.assertEqual(*(datetime.datetime.fromisoformat(each["at"]) for each in (stored, case["instant"])))
        else:
            self.assertEqual(described(stored), described(json.loads(case["json"])))

    def check_refused(self, case, send, *arguments):
        with self.assertRaises(ResultNotStored if send == self.as_result else InvalidPayload) as caught:
            send(value_of(case["send"]), *arguments)
        if send not in (self.as_result, self.as_step_result):
            self.assertRegex(caught.exception.path, "^" + case["refused"].replace("[", r"\["))

    def test_a_value_without_a_type_arrives_as_its_json_form_or_is_refused(self):
        for case in cases("untyped"):
            for send in (self.as_payload, self.as_event, self.as_result, self.as_saga_input, self.as_step_result):
                with self.subTest(case["name"], way=send.__name__):
                    if "refused" in case:
                        self.check_refused(case, send)
                    else:
                        self.check_stored(case, send(value_of(case["send"])))

    def test_a_value_of_a_declared_type_arrives_equal_or_is_refused(self):
        for case in cases("typed"):
            kind, sent = globals()[case["type"]], None if "refused" in case else value_of(case["send"])
            for send in (self.as_event, self.as_payload, self.as_step_result,
                         *[self.as_saga_input] * isinstance(kind, type)):
                with self.subTest(case["name"], way=send.__name__):
                    if "refused" in case:
                        self.check_refused(case, send, kind)
                        continue
                    arrived = send(sent, kind)
                    self.assertEqual(described(vars(arrived) if "arrives" in case else arrived),
                                     described(case.get("arrives", sent)))
                    self.check_stored(case, json.loads(self.stored))

    def test_what_other_clients_have_stored_is_read(self):
        for case in cases("stored"):
            with self.subTest(case["name"]):
                read = JsonCodec(globals()[case["type"]] if "type" in case else Any).decode(case["json"].encode())
                self.assertEqual(read, value_of(case["arrives"]))

    def test_null_is_read_as_an_empty_container_but_not_written_for_one(self):
        cart = dataclasses.make_dataclass("Cart", [("ids", list[int]), ("counts", dict), ("tags", list[str] | None)])
        self.assertEqual(JsonCodec(cart).decode(b'{"ids":null,"counts":null,"tags":null}'), cart([], {}, None))
        self.assertRaises(InvalidPayload, JsonCodec(cart).encode, cart(None, {}, None))

    def test_a_result_that_was_not_stored_is_not_read_as_none(self):
        for case in TABLE["results"]:
            with self.subTest(case):
                name, result = f"job{next(self.numbers)}", json.loads(case["result"] or "null")
                returned = postrider.Fail() if case["status"] == "failed" else result
                self.worker.job(name)(lambda _, returned=returned: returned)
                job_id = postrider.enqueue(self.db, name)
                run_jobs(self.worker, self.db)
                self.db.execute("UPDATE outbox_deliveries SET failure_code = ? WHERE id = ?", (case["code"], job_id))
                self.db.commit()
                job = postrider.get_job(self.db, job_id)
                self.assertEqual(job.result_dropped, case["dropped"])
                if case["dropped"]:
                    self.assertRaises(ResultNotStored, getattr, job, "result")
                    self.assertRaises(ResultNotStored, postrider.wait_for_job, self.db, job_id)
                else:
                    self.assertEqual(job.result, result)
                self.db.execute("BEGIN")

    def test_the_result_of_a_handler_that_inbox_has_skipped_counts_as_not_stored(self):
        once = postrider.inbox(nullcontext)(lambda job, db: "the invoice")

        @self.worker.job("bill")
        def bill(job):
            once(job)
            if job.number == 1:
                raise OSError("as if the process had crashed after the commit")

        job_id = postrider.enqueue(self.db, "bill")
        self.assertEqual([run.result_dropped for run in run_jobs(self.worker, self.db, advance=5)], [False, True])
        self.assertRaises(ResultNotStored, getattr, postrider.get_job(self.db, job_id), "result")


class EverydayValues(Channels):
    def test_a_step_may_return_parsed_json_of_which_its_type_reads_a_part(self):
        response, order = {"id": 7, "total": "25.00", "livemode": False}, Order(7, decimal.Decimal("25.00"))
        self.assertEqual(self.as_step_result(response, Order), order)
        self.assertEqual(self.as_step_result([response], list[Order]), [order])
        self.assertEqual(self.as_step_result("25.00", decimal.Decimal), order.total)
        self.assertEqual(self.as_step_result({"total": order.total}, dict[str, Any]), {"total": "25.00"})

    def test_a_computed_field_is_sent_if_no_type_computes_it_again(self):
        @dataclasses.dataclass
        class Line:
            count: int
            total: int = dataclasses.field(init=False)
            unassigned: int = dataclasses.field(init=False, compare=True)
            cache: object = dataclasses.field(init=False, compare=False, default_factory=object)
            _lock: object = dataclasses.field(init=False, default_factory=object)

            def __post_init__(self):
                self.total = self.count * 5

        for send in (self.as_payload, self.as_event, self.as_result, self.as_step_result):
            self.assertEqual(send(Line(2)), {"count": 2, "total": 10})
        self.assertEqual((self.as_event(Line(2), Line).total, self.stored), (10, b'{"count":2}'))

    def test_a_dictionary_of_a_union_does_not_become_its_model(self):
        with self.assertRaisesRegex(InvalidPayload, "would arrive as Patch, not as dict"):
            self.as_payload({"name": "A"}, Patch | dict[str, str])
        self.assertEqual(self.as_payload({"name": "A"}, Patch | None), Patch(name="A"))

    def test_another_member_of_a_union_is_refused_at_any_depth(self):
        child = dataclasses.make_dataclass("Child", [], bases=(Closed,))
        model = pydantic.create_model("Model", change=(Annotated[Change, "a note"] | None, None))
        for kind, value in ((Closed | child, child(7)), (list[Closed] | list[Reopened], [Reopened(7)]),
                            (dict[int, tuple[int, Change]], {1: (2, Reopened(7))}), (dict | Closed, Closed(7)),
                            (TypedDict("Row", {"a": Change}), {"a": Reopened(7)}), (model, model(change=Reopened(7))),
                            (decimal.Decimal | str, "007"), (enum.Enum("Other", "A B") | Color, Color.GREEN)):
            with self.subTest(kind):
                self.assertRaisesRegex(InvalidPayload, "would arrive as", self.as_payload, value, kind)

    def test_a_conversion_is_not_applied_twice(self):
        for convert, given in ((lambda a: a // 100, 500), (lambda a: f"+49{a}", "30"), (lambda a: [*a, "fee"], []),
                               (lambda a: not a, False), (lambda a: {f"x-{key}": 1 for key in a}, {"a": 1})):
            kind = pydantic.create_model("Model", a=(Annotated[type(given), pydantic.AfterValidator(convert)], ...))
            with self.subTest(given):
                self.assertRaisesRegex(InvalidPayload, "a second time", self.as_payload, [kind(a=given)], list[kind])
                self.assertEqual(self.as_payload([{"a": given}], list[kind])[0].a, convert(given))

    def test_an_alias_of_the_type_statement_is_read_as_its_value(self):
        type Refunds = FullRefund | list[Refunds]
        sent = [FullRefund(1), [FullRefund(2)]]
        self.assertEqual(self.as_payload(sent, list[Refunds]), sent)

    def test_a_key_may_have_any_type_of_integers(self):
        level = enum.IntEnum("Level", "LOW HIGH")
        for kind, key in ((NewType("UserId", int), 7), (level, level.HIGH), (Literal[1, 2], 2)):
            (arrived,) = self.as_payload({key: "a"}, dict[kind, str])
            self.assertIs(arrived, key)


class Item(pydantic.BaseModel):
    kind: Literal["item"] = "item"
    tax_rate: float = pydantic.Field(10.5, alias="taxRate")
    tags: list[str] = []
    id: uuid.UUID = pydantic.Field(default_factory=uuid.uuid4)
    parts: dict[str, list[Patch]] = pydantic.Field(default_factory=dict)


class PartialUpdates(Channels):
    def sent(self, value, kind):
        with assert_events(self.db, "sent") as events:
            postrider.emit(self.db, EventType("sent", kind), value)
        return events[0]

    def test_the_payload_has_all_fields_and_a_header_names_the_unset_ones(self):
        item = Item(taxRate=10.5, parts={"c4n4ry": [Patch(), Patch(name="A")], "b": []})
        event = self.sent(item, Item)
        self.assertEqual(event.body.decode(), item.model_dump_json(by_alias=True))
        self.assertEqual(json.loads(event.headers["pydantic-unset"]),
                         {"kind": 1, "tags": 1, "id": 1, "parts": [0, [{"name": 1, "email": 1}, {"email": 1}]]})
        for send in (self.as_event, self.as_payload):
            self.assertEqual(described(send(item, Item)), described(item))
        self.assertEqual(self.sent(Patch(name="A", email=None), Patch).headers, {})
        item.tags.append("added in place")
        self.assertEqual(self.as_event(item, Item).model_dump(exclude_unset=True)["tags"], ["added in place"])
        self.assertEqual(self.as_payload({"parts": {"a": [Patch()]}}, Item).parts["a"][0].model_fields_set, set())

    def test_a_default_of_another_type_and_any_key_of_pydantic_are_sent(self):
        class Export(pydantic.BaseModel):
            to: pydantic.HttpUrl = "https://example.com"
            formats: set[str] = []
            tags: Annotated[list[str] | None, pydantic.AfterValidator(lambda tags: tags or [])] = None
            parts: dict[datetime.timedelta, Patch]

        sent = Export(parts={datetime.timedelta(2): Patch(), datetime.timedelta(1): Patch(name=None)})
        self.assertEqual(self.as_payload(sent, Export).model_dump(exclude_unset=True),
                         sent.model_dump(exclude_unset=True))

    def test_a_reader_with_another_type_gets_every_value(self):
        class Newer(pydantic.BaseModel):
            phone: str = ""
            email: str | None = None
            name: str | None

        event = self.sent(Patch(), Patch)
        self.assertEqual(EventType("sent", Newer).decode(event).model_fields_set, {"name"})
        event.body = b'{"name":"A","email":"a@example.com"}'  # Another client has copied the headers.
        self.assertEqual(EventType("sent", Patch).decode(event).model_fields_set, {"name", "email"})
        damaged = dataclasses.replace(event, headers={"pydantic-unset": "c4n4ry"})
        self.assertRaisesRegex(InvalidPayload, "cannot be read", EventType("sent", Patch).decode, damaged)

    def test_the_header_of_a_long_list_is_small_or_left_out_with_a_warning(self):
        rng, shapes = random.Random(1), [Patch(), Patch(name="A"), Patch(email=None), Patch(name="A", email="a")]
        self.assertEqual(self.sent(shapes[1:2] * 1000, list[Patch]).headers, {"pydantic-unset": '[{"email":1}]'})
        mixed = rng.choices(shapes, k=1000)
        self.assertEqual(described(self.as_payload(mixed, list[Patch])), described(mixed))
        with self.assertLogs("postrider", "WARNING"):
            self.assertEqual(self.sent(rng.choices(shapes, k=20_000), list[Patch]).headers, {})

    def test_an_idempotency_key_does_not_cover_the_header(self):
        first = postrider.enqueue(self.db, "patch", {"name": "A", "email": None}, idempotency_key="k")
        self.assertEqual(postrider.enqueue(self.db, Job("patch", Patch), Patch(name="A"), idempotency_key="k"), first)

    def test_a_codec_and_the_helpers_for_tests_keep_an_update_partial(self):
        class Packed(Compressed):
            json = JsonCodec(Patch)

        for attempt in (make_message(EventType("patched", Patch, codec=Packed()), Patch(name="A"), headers={"a": "b"}),
                        make_attempt(Job("patch", Patch), Patch(name="A"), headers={"a": "b"})):
            self.assertEqual((attempt.payload.model_fields_set, attempt.headers), ({"name"}, {"a": "b"}))


class Color(enum.Enum):
    RED, GREEN = "red", 2


SCALARS = {
    int: [0, 1, -7, 2**53 + 1, -2**70], bool: [True, False], type(None): [None],
    float: [0.1, -2.5e300, 1.0, float("nan"), float("inf")],
    str: ["", "red", "1", "é😀\0", "\ud83d", "2030-01-02", str(uuid.UUID(int=7))],
    decimal.Decimal: [decimal.Decimal("5.00"), decimal.Decimal("1E+30")], uuid.UUID: [uuid.UUID(int=7)],
    datetime.date: [datetime.date(2030, 1, 2)], datetime.time: [datetime.time(3, 4, 5, 6)], Color: list(Color),
    datetime.datetime: [datetime.datetime(2030, 1, 2), datetime.datetime(2030, 1, 2, 3, 4, 5, 6, datetime.UTC),
                        datetime.datetime(2030, 10, 27, 2, 30, fold=1, tzinfo=zoneinfo.ZoneInfo("Europe/Berlin"))],
    Literal["a", 1]: ["a", 1], Any: [None, 1, {"a": [1.5]}, {1: 2}, datetime.date(2030, 1, 2), {1}]}


def generated(rng, depth):
    """Returns a type, and a function that makes a value of it."""
    shape = rng.choice(["scalar"] if depth == 0 else
                       ["scalar", "list", "tuple", "set", "dict", "union", "union", "dataclass", "model", "typed"])
    if shape in ("scalar", "set"):
        kind = rng.choice([each for each in SCALARS if shape == "scalar" or each is not Any])
        if shape == "set":
            return frozenset[kind], lambda: frozenset(rng.choices(SCALARS[kind], k=2))
        return kind, lambda: rng.choice(SCALARS[kind])
    kinds, makers = zip(*(generated(rng, depth - 1) for _ in range(rng.randint(1, 3))), strict=True)
    if shape == "list":
        return list[kinds[0]], lambda: [makers[0]() for _ in range(rng.randint(0, 2))]
    if shape == "tuple":
        return tuple[kinds], lambda: tuple(make() for make in makers)
    if shape == "dict":
        key = rng.choice([str, int, uuid.UUID, Color, datetime.date])
        return dict[key, kinds[0]], lambda: {each: makers[0]() for each in rng.choices(SCALARS[key], k=2)}
    if shape == "union":
        return functools.reduce(operator.or_, kinds), lambda: rng.choice(makers)()
    fields = dict(zip("abc", kinds, strict=False))
    if shape == "model":
        kind = pydantic.create_model("Model", **{name: (each, None) for name, each in fields.items()})
        return kind, lambda: kind.model_construct(**{name: make() for name, make in zip(fields, makers, strict=True)
                                                     if rng.random() < 0.7})
    kind = TypedDict("Typed", fields) if shape == "typed" else dataclasses.make_dataclass("Record", fields.items())
    return kind, lambda: kind(**{name: make() for name, make in zip(fields, makers, strict=True)})


class Property(Channels):
    def test_any_value_of_a_declared_type_keeps_its_classes_and_its_json_form_or_is_refused(self):
        arrivals, count = 0, int(os.environ.get("VALUE_SEEDS", "600"))
        for seed in range(count):
            with self.subTest(seed=seed):
                kind, make = generated(random.Random(seed), 3)
                sent = make()
                try:
                    arrived = self.as_payload(sent, kind)
                except InvalidPayload:
                    continue
                arrivals += described(arrived) == described(sent)
                self.assertEqual(described(arrived, False), described(sent, False))
        self.assertGreater(arrivals, count // 2)


@dataclasses.dataclass
class Order:
    id: int
    total: decimal.Decimal


# [codec]
class Compressed:
    content_type, json = "application/zlib", postrider.JsonCodec(Order)

    def encode(self, order):
        return zlib.compress(self.json.encode(order))

    def decode(self, body):
        return self.json.decode(zlib.decompress(body))
# [codec]


class WithRegistry(Compressed):
    def decode(self, body):
        if body == b"later":
            raise postrider.Retry("registry_down")
        return super().decode(body)


ORDER = Order(7, decimal.Decimal("25.00"))
PLACED = EventType("order.placed", Order, aggregate=lambda order: ("order", order.id))
PACKED = EventType("order.packed", Order, codec=WithRegistry())


class TypedEvents(WithDatabase):
    def test_the_definition_gives_the_aggregate_and_the_content_type(self):
        with assert_events(self.db, *["order.placed"] * 3, "order.packed") as events:
            postrider.emit(self.db, PLACED, ORDER)
            postrider.emit(self.db, PLACED, ORDER, aggregate=("cart", 1))
            postrider.emit_many(self.db, PLACED, [ORDER])
            postrider.emit(self.db, PACKED, ORDER)
        self.assertEqual([(event.aggregate, event.content_type) for event in events], [
            (("order", "7"), "application/json"), (("cart", "1"), "application/json"),
            (("order", "7"), "application/json"), (None, "application/zlib")])
        self.assertEqual(events[0].body, b'{"id":7,"total":"25.00"}')
        self.assertEqual([PLACED.decode(events[2]), PACKED.decode(events[3])], [ORDER] * 2)
        self.assertRaises(InvalidPayload, PACKED.decode, events[0])

    def test_the_example_of_the_guide(self):
        tx, worker = self.db, self.worker
        # [events]
        @dataclasses.dataclass
        class Order:
            id: int
            total: decimal.Decimal

        order_placed = postrider.EventType("order.placed", Order, aggregate=lambda order: ("order", order.id))

        postrider.emit(tx, order_placed, Order(7, decimal.Decimal("25.00")))

        @worker.job("reserve", on=order_placed)
        def reserve(attempt: postrider.Attempt[Order]) -> decimal.Decimal:
            return attempt.payload.total
        # [events]
        self.assertEqual([(run.name, run.result) for run in run_jobs(worker, tx)], [("reserve", "25.00")])
        worker.message(order_placed)(reserve)
        self.assertEqual(run_handler(worker, make_message(PLACED, ORDER)), ORDER.total)

    def test_a_mistake_writes_nothing(self):
        with assert_events(self.db):
            for error, call in ((InvalidPayload, lambda: postrider.emit(self.db, PACKED, Order("7", 1))),
                                (InvalidPayload, lambda: postrider.emit_many(self.db, PLACED, [ORDER, Order(8, "x")])),
                                (TypeError, lambda: postrider.emit(self.db, PLACED, ORDER, content_type="text/plain")),
                                (TypeError, lambda: postrider.emit_many(self.db, PACKED, [ORDER])),
                                (TypeError, lambda: EventType("a", Order, codec=zlib)),
                                (TypeError, lambda: EventType("a", sqlite3.Connection))):
                self.assertRaises(error, call)

    def test_a_handler_gets_the_payload_or_does_not_run(self):
        self.worker.message(PACKED)(postrider.inbox(nullcontext)(lambda message, db: message.payload))
        self.assertEqual(run_handler(self.worker, make_message(PACKED, ORDER), self.db), ORDER)
        for body, outcome, code, detail in (
                (b"c4n4ry", "fail", "invalid_payload", "payload cannot be decoded: error"),
                (zlib.compress(b'{"id":7}'), "fail", "invalid_payload", "payload.total is missing"),
                (b"later", "retry", "registry_down", None)):
            (message := make_message(PACKED, ORDER)).body = body
            with self.assertRaises((postrider.Fail, postrider.Retry)) as caught:
                run_handler(self.worker, message, self.db)
            self.assertEqual(caught.exception.result,
                             {"outcome": outcome, "code": code, "detail": detail, "delay_ms": None})

    def test_a_job_whose_event_does_not_fit_is_a_dead_letter(self):
        self.worker.job("order.placed")(PLACED.decode)
        job_id = postrider.enqueue(self.db, "order.placed", {"id": "c4n4ry", "total": "1"})
        run_jobs(self.worker, self.db)
        job = postrider.get_job(self.db, job_id)
        self.assertEqual((job.status, job.error_code, job.error_detail),
                         ("failed", "invalid_payload", "payload.id must be int, not str"))
