"""Sagas that the client of 0.2.0 has stored, and its workers beside today's."""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

from stage import (
    BUILD,
    FINISHED,
    HERE,
    KIND,
    LANGUAGE,
    PATIENCE,
    PIVOT,
    SOURCE,
    Case,
    Database,
    Flow,
    cleanups,
    refuse,
    sleep,
    step,
    transaction,
    wait,
)


def setUpModule():
    global released
    released = pathlib.Path(cleanups.enter_context(tempfile.TemporaryDirectory()))
    subprocess.run([SOURCE / "tests/released/build-client", BUILD, "bb27d10e", LANGUAGE, released, "all"], check=True)


@unittest.skipUnless((LANGUAGE, KIND) == ("python", "sqlite"), "Only Python's undos have changed their variables.")
class Stored(unittest.TestCase):
    """Today's client ends the sagas that the released one has begun, and is compared with the released one alone."""

    maxDiff = None

    @classmethod
    def setUpClass(cls):
        def run(source, key, mode, undos=""):
            return json.loads(subprocess.check_output(
                [sys.executable, "-B", HERE / "python/unchanged_sagas.py", file, key, mode], timeout=PATIENCE,
                env=os.environ | {"PYTHONPATH": str(source / "clients/python"), "POSTRIDER_SAGA_UNDOS": undos}))

        file = Database().folder / "app.db"
        run(released, "new", "begin")
        cls.new = run(SOURCE, "new", "end")
        cls.old = run(released, "old", "end")
        cls.strict, cls.with_setting = run(SOURCE, "strict", "end"), run(SOURCE, "set", "end", "last_values")

    def outcome(self, client, name):
        return client["runs"][name]["state"], client["runs"][name]["effects"]

    def test_an_undo_keeps_the_values_that_it_had(self):
        expected = {"result_in_an_attribute": ["ch_a", None], "beyond_what_is_followed": [{"id": "ch_a"}],
                    "annotated": [["b", "a"], {"item": "a", "receipt": None}]}
        for name, effects in expected.items():
            with self.subTest(name):
                self.assertEqual(self.outcome(self.old, name), ("compensated", effects))
                self.assertEqual(self.new["runs"][name], self.old["runs"][name])

    def test_an_undo_that_could_mean_two_values_keeps_the_last_with_a_warning(self):
        expected = {"derived_from_the_result": ["BOOKED QUOTE"], "replaced_later": ["confirmed"], "set_later": ["paid"],
                    "stack_of_results": ["id_b", "id_a"], "failed_after_a_result": ["ch_a", "ch_a"],
                    "loop_over_an_attribute": ["bread", "bread"]}
        for name, effects in expected.items():
            with self.subTest(name):
                self.assertEqual([self.outcome(client, name) for client in (self.old, self.new)],
                                 [("compensated", effects)] * 2)
                [warning] = self.new["runs"][name]["warnings"]
                self.assertRegex(warning, f"Saga {name} [-0-9a-f]{{36}}: the undo of '(a|b|apple)' uses ")

    def test_an_undo_gets_its_own_values_where_they_are_certain(self):
        expected = {"one_variable_for_two_results": ["ch_b", "ch_a"], "one_variable_for_two_items": ["bread", "apple"],
                    "loop_that_goes_on": ["bread", "apple"], "under_a_tenant": ["acme"]}
        for name, effects in expected.items():
            with self.subTest(name):
                self.assertNotEqual(self.outcome(self.old, name), ("compensated", effects))
                self.assertEqual(self.new["runs"][name], {"state": "compensated", "effects": effects, "warnings": []})

    def test_a_saga_stops_only_where_it_stopped_before(self):
        self.assertEqual([self.outcome(client, "loop_that_stops") for client in (self.old, self.new)],
                         [("needs_decision", [])] * 2)

    def test_a_setting_gives_a_new_saga_the_undos_of_a_stored_one(self):
        for name in self.new["runs"].keys() - {"annotated"}:
            with self.subTest(name):
                self.assertEqual(self.outcome(self.with_setting, name), self.outcome(self.new, name))
                self.assertEqual(*(len(client["runs"][name]["warnings"]) for client in (self.with_setting, self.new)))

    def test_a_saga_that_stops_names_the_setting_if_it_would_help(self):
        self.assertEqual(self.outcome(self.strict, "set_later"), ("needs_decision", []))
        self.assertIn("POSTRIDER_SAGA_UNDOS=last_values", self.strict["errors"]["set_later"])
        self.assertNotIn("POSTRIDER_SAGA_UNDOS", self.strict["errors"]["loop_that_stops"])

    def test_the_check_of_histories_warns_and_reports_nothing(self):
        self.assertEqual((self.new["stuck"], sorted(warning.split()[1] for warning in self.new["warnings"])),
                         ([], ["derived_from_the_result", "loop_over_an_attribute", "replaced_later", "set_later",
                               "stack_of_results"]))


class SideBySide(Case):
    """Both workers have the same steps. The released actor ignores their inputs, as code from before them would."""

    def setUp(self):
        super().setUp()
        self.db.cli("identity", "disable")  # as in a store that a release has created
        self.queue = self.own_queue()

    def start_worker(self, is_new):
        return self.worker(self.queue, source=SOURCE if is_new else released)

    def replace(self, worker, is_new):
        worker.process.terminate()
        worker.process.wait(PATIENCE)
        return self.start_worker(is_new)

    def test_an_undo_that_the_released_worker_has_given_up_stays_with_the_operator(self):
        worker = self.start_worker(False)
        flow = self.flow(step("a"), refuse("no"), queue=self.queue).plan("undo a", "error").start()
        flow.is_stuck("undo_failed")
        self.replace(worker, True)
        flow.signal("unused")
        flow.settles()
        self.assertEqual((flow.row["state"], flow.row["next_timer_at"], flow.calls),
                         ("undo_failed", None, ["a", "undo a"]))

    def test_a_parent_whose_children_run_again_waits_for_a_new_worker(self):
        worker = self.start_worker(False)
        flow = self.flow(queue=self.queue)
        kids, (done, failed) = flow.children("kids", *[[transaction("a")]] * 2)
        flow.script, again = [PIVOT, kids], Flow(self.db, [], f"{failed.key}.1")
        failed.plan("a", "error")
        flow.start().is_stuck("refused_after_pivot")
        self.db.cli("saga", "retry-step", flow.id, "kids")
        again.ends("completed")
        flow.settles()
        self.replace(worker, True)
        flow.until(lambda row: flow.fire_timers() or self.db.hurry() or row["state"] in FINISHED)
        self.assertEqual((flow.ends("completed"), done.effects, again.effects), ([None, [["A"]] * 2], ["a"], ["a"]))

    def order(self, ending):
        flow = self.flow(queue=self.queue)
        kids, flow.kids = flow.children("kids", *[[transaction("k", input=n), sleep("nap", 1)] for n in range(2)])
        flow.script = [transaction("a", input="A"), step("b", input="B"), wait("one"), kids,
                       step("c", input="C", retry_ms=[0]), transaction("d", input="D"), wait("two"),
                       *[refuse("no")] * (ending == "compensated")]
        flow.ending = ending
        return flow.plan("c", "error").start()

    def let_end(self, flow):
        return flow.cancel() if flow.ending == "cancelled" else flow.signal("two")

    def check(self, flow):
        flow.until(lambda row: self.db.hurry() or row["state"] in FINISHED)
        flow.ends(flow.ending, {"completed": "", "compensated": "no", "cancelled": "cancelled"}[flow.ending])
        is_undone = flow.ending != "completed"
        self.assertEqual(flow.effects, ["a", "d"] + ["undo d", "undo a"] * is_undone)
        self.assertEqual([*dict.fromkeys(flow.calls)], [*"abcd"] + [f"undo {name}" for name in "dcba"] * is_undone)
        self.assertEqual([kid.effects for kid in flow.kids], [["k"] + ["undo k"] * is_undone] * 2)
        self.assertEqual([line for each in (flow, *flow.kids) for line in each.history if line.startswith("stuck")], [])
        for act in flow.acts:
            name = act["label"].removeprefix("undo ")
            first = flow.acts[flow.calls.index(name)]
            self.assertEqual((act["idempotency_key"], act["result"], act.get("input", name.upper())),
                             (first["idempotency_key"], None if name == act["label"] else name.upper(), name.upper()))

    def reach_second_wait(self, flow):
        flow.until(lambda row: self.db.hurry() or row.get("wait", {}).get("step") == "two")

    def take_turns(self, is_new):
        """The releases replace each other after each wait, and by a kill in the middle of an undo."""
        worker = self.start_worker(is_new)
        flows = [self.order(ending) for ending in ("compensated", "completed", "cancelled")]
        for flow in flows:
            flow.waits_at("one")
        worker = self.replace(worker, not is_new)
        for flow in flows:
            flow.signal("one")
            self.reach_second_wait(flow)
        worker = self.replace(worker, is_new)
        hold = flows[0].hold("undo b")
        self.let_end(flows[0])
        hold.wait()
        worker.kill()
        self.start_worker(not is_new)
        for flow in flows[1:]:
            self.let_end(flow)
        for flow in flows:
            self.check(flow)
        by_new = ["attempt" in act for act in flows[0].acts if act["label"] in ("a", "d", "undo b")]
        self.assertEqual(by_new, [is_new, not is_new] * 2)

    def test_a_new_worker_goes_on_with_the_sagas_of_an_old_one(self):
        self.take_turns(is_new=False)

    def test_an_old_worker_goes_on_with_the_sagas_of_a_new_one(self):
        self.take_turns(is_new=True)

    def test_both_work_on_the_same_sagas_at_once(self):
        for is_new in (False, True):
            self.start_worker(is_new)
        flows = [self.order(ending) for ending in ("completed", "compensated", "cancelled") * 6]
        for flow in flows:
            flow.signal("one")
        for flow in flows:
            self.reach_second_wait(flow)
            self.let_end(flow)
        for flow in flows:
            self.check(flow)
