"""Values that the Python client of 0.2.0 accepted, and what arrived. That client passes this file too."""

import dataclasses
import datetime
import decimal
import enum
import sqlite3
import threading
import unittest
import uuid
from contextlib import closing, nullcontext
from typing import Annotated, Any, TypedDict

import pydantic

import postrider
from postrider.testing import create_tables, run_jobs, run_saga

ID, DAY = uuid.UUID(int=7), datetime.date(2031, 5, 6)
Size = enum.Enum("Size", {"SMALL": "s"})
User = dataclasses.make_dataclass("User", [("id", int)])
Admin = dataclasses.make_dataclass("Admin", [("level", int)], bases=(User,))
UserRow = dataclasses.make_dataclass("UserRow", [("id", int), ("name", str)])


class Key(TypedDict):
    id: int


class Account(pydantic.BaseModel):
    email: Annotated[str, pydantic.AfterValidator(str.lower)] = "a"
    note: Annotated[str, pydantic.PlainSerializer(lambda note: note[:3])] = ""
    extra: Any = None


class Guest(Account):
    email: str = "guest"


class Price(pydantic.BaseModel):
    amount: Annotated[int, pydantic.PlainSerializer(lambda euros: euros * 100)]


@dataclasses.dataclass
class Upload:
    name: str
    tries: int = dataclasses.field(init=False, default=0)


@dataclasses.dataclass
class Guarded:
    name: str
    lock: object = dataclasses.field(init=False, default_factory=threading.Lock)
    owner: object = dataclasses.field(init=False)

    def __post_init__(self):
        self.owner = self


def changed(record, **fields):
    for name, value in fields.items():
        setattr(record, name, value)
    return record


# The declared type of a field, what is sent in it, and what arrives.
TYPED = [
    (uuid.UUID, str(ID), ID), (str, ID, str(ID)), (str | uuid.UUID, ID, str(ID)), (uuid.UUID | None, str(ID), ID),
    (datetime.date, "2031-05-06", DAY), (decimal.Decimal, "5.10", decimal.Decimal("5.10")),
    (Size, "s", Size.SMALL), (str, Size.SMALL, "s"),
    (tuple[int, str], [1, "a"], (1, "a")), (set[int], [2, 1, 2], {1, 2}), (list[int], {2, 1}, [1, 2]),
    (dict, {1: DAY}, {"1": "2031-05-06"}), (dict[int, int], {"1": 2}, {1: 2}),
    (dict[str, Any], {"a": [decimal.Decimal(5), User(7), {1}]}, {"a": ["5", {"id": 7}, [1]]}),
    (Key, {"id": 7, "name": "a"}, {"id": 7}), (Key, UserRow(7, "a"), {"id": 7}),
    (list[User], [{"id": 7, "name": "a"}, UserRow(8, "a")], [User(7), User(8)]), (User | None, Admin(7, 1), User(7)),
    (Upload, changed(Upload("a"), tries=2), Upload("a")),
    (Account, Account(note="abcdef", extra={1: DAY}), Account(note="abc", extra={"1": "2031-05-06"})),
    (Account, changed(Account(), email="Ada"), Account(email="ada")), (Account, Guest(), Account(email="guest")),
    (Any, Account(), {"email": "a", "note": "", "extra": None}), (Price, Price(amount=5), Price(amount=500)),
]


class AcceptedValues(unittest.TestCase):
    def arrivals(self, kind, sent):
        """As a job's payload, a saga's input and a step's result."""
        worker, seen, job = postrider.Worker(), [], postrider.Job("a", kind) if kind else "a"
        worker.job(job)(lambda attempt: seen.append(attempt.payload))

        @worker.saga("b", nullcontext)
        def saga(saga, given: kind):
            seen.extend([given, saga.step("c", lambda _: sent, returns=kind)])

        with closing(sqlite3.connect(":memory:")) as db:
            self.empty.backup(db)
            db.execute("BEGIN")
            postrider.enqueue(db, job, sent)
            run_jobs(worker, db)
            run_saga(worker, db, saga, "key", sent)
        return list(map(repr, seen))

    def setUp(self):
        self.empty = self.enterContext(closing(sqlite3.connect(":memory:")))
        create_tables(self.empty)
        self.empty.commit()

    def test_a_value_arrives_as_its_declared_type_reads_its_json_form(self):
        for kind, sent, arrives in TYPED:
            with self.subTest(kind=kind, sent=sent):
                box = dataclasses.make_dataclass("Box", [("value", kind)])
                self.assertEqual(self.arrivals(box, box(sent)), [repr(box(arrives))] * 3)

    def test_a_row_may_stand_for_the_whole_value(self):
        self.assertEqual(self.arrivals(User, {"id": 7, "since": DAY}), [repr(User(7))] * 3)

    def test_a_computed_field_needs_no_json_form(self):
        self.assertEqual(self.arrivals(None, Guarded("a")), [repr({"name": "a"})] * 3)


if __name__ == "__main__":
    unittest.main()
