"""An application that runs with the client of 0.2.0 and with today's: unchanged_sagas.py FILE KEY begin|end.

`begin` runs each saga up to its wait, and `end` from there to its end. Both print what has happened as JSON.
"""

import contextlib
import contextvars
import dataclasses
import functools
import json
import logging
import sqlite3
import sys
import types

import postrider
from postrider.testing import check_histories, run_saga

FILE, KEY, MODE = sys.argv[1:]
worker, sagas, effects, warnings, errors = postrider.Worker(), [], [], [], {}
tenant = contextvars.ContextVar("tenant", default=None)


def connect():
    return contextlib.closing(sqlite3.connect(FILE))


def saga(function):
    sagas.append(worker.saga(function.__name__, connect)(function))


def note(*values):
    effects.extend(json.loads(json.dumps(values, default=repr)))


def end(saga):
    saga.wait("go")
    raise postrider.Refused("no")


def decline(_):
    raise postrider.Fail("gateway")


@dataclasses.dataclass(slots=True)
class Checkout:
    item: str = ""
    receipt: str | None = None

    def charge(self, _):
        return f"ch_{self.item}"

    def refund(self, *_):
        note(self.receipt)
        self.receipt = None

    def release(self, *_):
        note(self.item)


@saga
def result_in_an_attribute(saga, _):
    checkout = Checkout("a")
    checkout.receipt = saga.step("a", checkout.charge, undo=checkout.refund)
    saga.step("b", str, undo=checkout.refund)
    end(saga)


@saga
def beyond_what_is_followed(saga, _):
    order = {"a": {"b": {"c": {"d": {}}}}}
    order["a"]["b"]["c"]["d"]["id"] = saga.step("a", lambda _: "ch_a", undo=lambda *_: note(order["a"]["b"]["c"]["d"]))
    end(saga)


@saga
def derived_from_the_result(saga, _):
    code = "quote"
    code = saga.step("a", lambda _: f"booked {code}", undo=lambda *_: note(code)).upper()
    end(saga)


@saga
def replaced_later(saga, _):
    booking = saga.step("a", lambda _: "held", undo=lambda *_: note(booking))
    booking = saga.step("b", lambda _: "confirmed")
    end(saga)


@saga
def set_later(saga, _):
    status = "new"
    saga.step("a", str, undo=lambda *_: note(status))
    saga.step("b", str)
    status = "paid"
    end(saga)


@saga
def stack_of_results(saga, _):
    ids = []
    for item in "ab":
        ids.append(saga.step(item, lambda _, item=item: f"id_{item}", undo=lambda *_: note(ids.pop())))
    end(saga)


@saga
def failed_after_a_result(saga, _):
    saga.wait("go")
    receipt = saga.step("a", lambda _: "ch_a", undo=lambda *_: note(receipt))
    receipt = saga.step("b", decline, undo=lambda *_: note(receipt))


@saga
def one_variable_for_two_results(saga, _):
    receipt = saga.step("a", lambda _: "ch_a", undo=lambda *_: note(receipt))
    receipt = saga.step("b", lambda _: "ch_b", undo=lambda *_: note(receipt))
    end(saga)


@saga
def one_variable_for_two_items(saga, _):
    item = "apple"
    saga.step("a", lambda _: item and None, undo=lambda *_: note(item))
    item = "bread"
    saga.step("b", lambda _: item and None, undo=lambda *_: note(item))
    end(saga)


@saga
def loop_over_an_attribute(saga, _):
    checkout = Checkout()
    for checkout.item in ("apple", "bread"):
        saga.step(checkout.item, checkout.charge, undo=checkout.release)
    end(saga)


@saga
def loop_that_goes_on(saga, _):
    for item in ("apple", "bread"):
        saga.step(item, lambda _: item, undo=lambda *_: note(item))  # noqa: B023
        saga.wait("go", 0 if item == "bread" else None, name=f"after {item}")
    raise postrider.Refused("no")


@saga
def loop_that_stops(saga, _):
    saga.wait("go")
    for item in "ab":
        receipt = saga.step(item, str, undo=lambda *_: note(receipt))[:8]  # noqa: B023
    raise postrider.Refused("no")


@saga
def under_a_tenant(saga, _):
    token = tenant.set("acme")
    try:
        saga.step("a", str, undo=lambda *_: note(tenant.get()))
    finally:
        tenant.reset(token)
    end(saga)


@worker.saga("child", connect)
def child(saga, _) -> Checkout:
    return Checkout("a")


@saga
def annotated(saga, items: set[str]):
    result = saga.child("a", child, None)
    saga.step("b", str, undo=functools.partial(lambda *values: note(*values[:2]), items, result))
    end(saga)


def run(db, saga):
    effects.clear()
    warnings.clear()
    with contextlib.suppress(postrider.Fail):  # A stuck run raises its last error.
        run_saga(worker, db, saga, KEY, ["b", "a"], signals={"go": True} if MODE == "end" else {})
    return {"state": postrider.get_saga(db, saga, KEY).state, "effects": [*effects], "warnings": [*warnings]}


def keep(record):
    warnings.extend([record.getMessage()] * (record.levelno == logging.WARNING))
    if record.levelno == logging.ERROR:
        errors[record.getMessage().split()[1]] = record.getMessage()


logging.getLogger("postrider").addHandler(types.SimpleNamespace(level=0, handle=keep))
with connect() as db, db:
    db.execute("BEGIN")
    stuck = [each.saga for each in check_histories(worker, db) if each.key == KEY]
    print(json.dumps({"stuck": stuck, "warnings": [*warnings], "runs": {saga.name: run(db, saga) for saga in sagas},
                      "errors": errors}))
