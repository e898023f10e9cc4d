"""Ways to write a Python undo without `input`, and what it then does. python_test.py refuses after each."""
# ruff: noqa: B023

import contextlib
import dataclasses
import functools
import types

import postrider

STOPS = "the saga stops"
FORMS = []


def undoes(*expected):
    return lambda form: FORMS.append((form, [*expected]))


@dataclasses.dataclass(slots=True)
class Checkout:
    undone: list
    receipt: str | None = None
    status: str = "new"
    item: str = ""

    def charge(self, _):
        return {"receipt": 4711}

    def reserve(self, _):
        return self.item

    def refund(self, *_):
        self.undone.append(self.receipt)

    def release(self, *_):
        self.undone.append(self.item)


def refund(checkout, *_):
    checkout.refund()


def returning(value):
    return lambda *_: value


def decline(_):
    raise postrider.Fail("gateway")


# The function assigns the result, or a part of it.

@undoes("two", "one", 7)
def result_in_an_attribute_and_in_a_loops_variable(saga, undone):
    order = types.SimpleNamespace(receipt=None)
    order.receipt = saga.step("a", returning(7), undo=lambda *_: undone.append(order.receipt))
    for item in ("one", "two"):
        receipt = saga.step(item, returning(item), undo=lambda *_: undone.append(receipt))


def ways_to_reach(own):
    return [own.refund, lambda *_: refund(own), functools.partial(refund, own), lambda *_, kept=own: refund(kept)]


@undoes("ch_3", "ch_2", "ch_1", "ch_0")
def result_through_self_a_helper_a_partial_or_a_default(saga, undone):
    for n in range(4):
        checkout = Checkout(undone)
        checkout.receipt = saga.step(f"a{n}", returning(f"ch_{n}"), undo=ways_to_reach(checkout)[n])
        checkout.status = saga.step(f"b{n}", returning("shipped"))


@undoes("ch_1")
def result_through_a_method_in_a_variable(saga, undone):
    checkout = Checkout(undone)
    give_back = checkout.refund
    checkout.receipt = saga.step("a", returning("ch_1"), undo=lambda *_: give_back())


def overwritten_by_a_later_step(way, saga, undone):
    checkout = Checkout(undone, "quote")
    saga.step("a", checkout.charge, undo=ways_to_reach(checkout)[way])
    checkout.receipt = saga.step("b", returning("other"))


for way in range(4):
    form = functools.partial(overwritten_by_a_later_step, way)
    form.__name__ = f"overwritten_by_a_later_step_{way}"
    undoes(STOPS)(form)


@undoes("booked quote")
def result_replaces_what_the_action_used(saga, undone):
    booking = "quote"
    booking = saga.step("a", lambda _: f"booked {booking}", undo=lambda *_: undone.append(booking))


@undoes(["x", "y"], "ch_1")
def parts_of_a_result(saga, undone):
    id, ids = None, []
    id = saga.step("a", returning({"id": "ch_1"}), undo=lambda *_: undone.append(id))["id"]
    ids += saga.step("b", returning(["x", "y"]), undo=lambda *_: undone.append(ids))


@undoes(4711)
def part_with_the_name_of_its_field(saga, undone):
    checkout = Checkout(undone)
    checkout.receipt = saga.step("a", checkout.charge, undo=checkout.refund)["receipt"]


@undoes("ch_b", "ch_a")
def results_by_key(saga, undone):
    receipts = {}
    for item in "ab":
        receipts[item] = saga.step(item, returning(f"ch_{item}"),
                                   undo=lambda *_, item=item: undone.append(receipts[item]))


@undoes(257, 256, True)
def result_replaces_a_placeholder(saga, undone):
    held, small, large = False, 0, 0
    held = saga.step("a", returning(True), undo=lambda *_: undone.append(held))
    small = saga.step("b", returning(256), undo=lambda *_: undone.append(small))
    large = saga.step("c", returning(257), undo=lambda *_: undone.append(large))


@undoes(2, None, 1)
def small_results_in_a_loop(saga, undone):
    for name, value in ("a", 1), ("b", None), ("c", 2):
        id = saga.step(name, returning(value), undo=lambda *_: undone.append(id))


@undoes(1, STOPS)
def counter_that_equals_the_result_by_chance(saga, undone):
    for n in range(2):
        saga.step(f"s{n}", returning(1), undo=lambda *_: undone.append(n))


@undoes(STOPS)
def part_that_may_be_meant_for_the_next_step(saga, undone):
    page = "first"
    page = saga.step("a", lambda _: {"next": page * 2}, undo=lambda *_: undone.append(page))["next"]


@undoes(STOPS)
def result_that_the_function_empties(saga, undone):
    seats = saga.step("a", returning(["1A", "1B"]), undo=lambda *_: undone.append(seats))
    seats.pop()


# The function assigns something that it has made of the result.

@undoes("CH_2")
def converted_result(saga, undone):
    text = None
    text = saga.step("a", returning("ch_2"), undo=lambda *_: undone.append(text)).upper()


@undoes("4711")
def converted_part_with_the_name_of_its_field(saga, undone):
    checkout = Checkout(undone)
    checkout.receipt = str(saga.step("a", checkout.charge, undo=checkout.refund)["receipt"])


@undoes("4711")
def converted_part_in_an_object_that_is_sent_whole(saga, undone):
    order = types.SimpleNamespace(receipt=None)
    order.receipt = str(saga.step("a", returning(4711), undo=lambda *_: undone.extend(vars(order).values())))


def book_by_kind(saga, undone, references):
    def cancel(kind, *_):
        undone.append(("void" if kind == "flight" else "cancel", references.get(kind)))

    for n, kind in enumerate(["flight", "hotel"]):
        references[kind] = str(saga.step(kind, returning(900 + n), undo=functools.partial(cancel, kind)))


@undoes(("cancel", "901"), ("void", "900"))
def converted_results_under_computed_keys(saga, undone):
    book_by_kind(saga, undone, {})


@undoes(STOPS)
def converted_results_replace_values_under_computed_keys(saga, undone):
    book_by_kind(saga, undone, {"flight": "none", "hotel": "none"})


@undoes(STOPS)
def converted_result_replaces_what_the_action_used(saga, undone):
    code = "quote"
    code = saga.step("a", lambda _: code, undo=lambda *_: undone.append(code)).upper()


@undoes(STOPS)
def converted_results_in_a_loops_variable(saga, undone):
    for item in "ab":
        receipt = saga.step(item, returning(f"ch_{item}"), undo=lambda *_: undone.append(receipt)).upper()


@undoes(STOPS)
def copy_of_a_result_that_the_function_empties(saga, undone):
    seats = sorted(saga.step("a", returning(["1A", "1B"]), undo=lambda *_: undone.append(seats)))
    saga.step("b", str)
    seats.pop()


@undoes(STOPS)
def object_that_is_replaced_by_one_with_the_result(saga, undone):
    checkout = Checkout(undone)
    paid = saga.step("a", lambda _: f"ch_{checkout.status}", undo=lambda *_: checkout.refund())
    checkout = dataclasses.replace(checkout, receipt=paid)


@undoes(STOPS)
def object_that_a_loop_replaces_by_one_with_each_result(saga, undone):
    checkout = Checkout(undone)
    for item in "ab":
        paid = saga.step(item, lambda _: f"ch_{checkout.status}", undo=lambda *_: checkout.refund())
        checkout = dataclasses.replace(checkout, receipt=paid)


@undoes(STOPS)
def flag_that_is_set_after_the_step(saga, undone):
    checkout = Checkout(undone)
    saga.step("a", lambda _: checkout.status, undo=lambda *_: undone.append(checkout.status))
    checkout.status = "charged"


# The function changes what the step has worked on.

@undoes("bread", "apple")
def loops_variable(saga, undone):
    for item in ("apple", "bread", "fee"):
        if item != "fee":
            saga.step(item, lambda _: item, undo=lambda *_: undone.append(item))


@undoes({"count": 2}, {"count": 1})
def loops_variable_that_contains_a_small_result_by_chance(saga, undone):
    for line in {"count": 1}, {"count": 2}:
        saga.step(f"s{line['count']}", lambda _: line and 2, undo=lambda *_: undone.append(line))


@undoes("bread", STOPS)
def loops_attribute(saga, undone):
    checkout = Checkout(undone)
    for checkout.item in ("apple", "bread"):
        saga.step(checkout.item, checkout.reserve, undo=checkout.release)


@undoes(STOPS)
def variable_of_a_single_step(saga, undone):
    item = "apple"
    saga.step("a", lambda _: item, undo=lambda *_: undone.append(item))
    item = "fee"


# The result is where the step's own notes do not reach.

def hold_lines(saga, undone, count):
    def release(at, *_):
        undone.append(order.lines[at].hold)

    order = types.SimpleNamespace(lines=[types.SimpleNamespace(hold=None) for _ in range(count)])
    for at, line in enumerate(order.lines):
        line.hold = saga.step(f"s{at}", returning(f"h{at}"), undo=functools.partial(release, at))


@undoes(*(f"h{at}" for at in range(15, -1, -1)))
def sixteen_lines(saga, undone):
    hold_lines(saga, undone, 16)


@undoes(STOPS)
def seventeen_lines(saga, undone):
    hold_lines(saga, undone, 17)


@undoes(STOPS)
def below_three_levels(saga, undone):
    order = {"a": {"b": {"c": {"id": None}}}}
    order["a"]["b"]["c"]["id"] = saga.step("a", returning("ch_a"), undo=lambda *_: undone.append(order["a"]["b"]["c"]))


@undoes(STOPS)
def in_a_large_collection(saga, undone):
    holds = [None] * 300
    holds[7] = saga.step("a", returning("h7"), undo=lambda *_: undone.append(holds[7]))


@undoes(300)
def large_collections_that_do_not_change(saga, undone):
    lines = [{"n": n, "tags": {"x"}} for n in range(300)]
    order = types.SimpleNamespace(few=lines[:20], all=lines)
    saga.step("a", str, undo=lambda *_: undone.append(order.few and len(order.all)))


# Actions assign, or fail.

@undoes(("ch_1", "paid"))
def assigned_by_actions_in_the_same_turn(saga, undone):
    checkout = Checkout(undone)
    saga.step("a", lambda _: setattr(checkout, "receipt", "ch_1"))
    saga.step("b", lambda _: setattr(checkout, "status", "paid"),
              undo=lambda *_: undone.append((checkout.receipt, checkout.status)))


@undoes(None, "ch_a")
def failed_step_in_a_loop(saga, undone):
    for item, action in ("a", returning("ch_a")), ("b", decline):
        with contextlib.suppress(postrider.StepFailed):
            receipt = saga.step(item, action, undo=lambda *_: undone.append(receipt))
