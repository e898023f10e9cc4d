"""Steps, their undos, waits, participants and children, with a worker that stays up."""

import itertools
import json
import subprocess

from stage import (
    BUG,
    DRIVER,
    HOUR,
    KIND,
    LANGUAGE,
    LONG_AGO,
    PIVOT,
    Case,
    call,
    derive,
    eventually,
    patched,
    refuse,
    sleep,
    step,
    tenant,
    transaction,
    wait,
)

AWKWARD = {"text": "'\"\\ %s ? $1 :p0 <é😀>\u0000", "long": [2**53 + 1, -2**63, 2**64 - 1], "half": 0.5, "none": None}


class Steps(Case):
    def test_steps_run_once_and_the_result_is_stored(self):
        flow = self.flow(transaction("a"), step("b"), sleep("nap", 10), PIVOT, transaction("c")).start()
        self.assertEqual(flow.ends("completed"), ["A", "B", None, None, "C"])
        self.assertEqual((flow.calls, flow.effects), (["a", "b", "c"], ["a", "c"]))
        self.assertEqual(flow.acts[1]["idempotency_key"], derive(flow.id, self.db.qualify("b"), "action"))
        self.assertEqual(flow.events("saga.flow.completed")[0][0],
                         {"key": flow.key, "result": ["A", "B", None, None, "C"]})
        self.assertEqual(flow.history, [
            "started version 1", "ok a transaction", "began b step", "ok b step", "began nap sleep", "ok nap sleep",
            "ok @pivot pivot", "ok c transaction", "state running -> completed"])
        self.assertEqual({name: (state, json.loads(code or "null"), json.loads(reply)) for name, state, code, reply
                          in self.db.sql("SELECT step, state, code, reply FROM @saga_barrier WHERE saga_id = ?"
                                         " AND step IN ('local/step/b', 'local/result')", flow.id)}, {
            "local/result": ("done", None, ["A", "B", None, None, "C"]),
            "local/step/b": ("done", {"n": 2, "kind": "step", "status": "ok", "code": "", "undo": "due", "attempts": 0,
                                      "round": 0}, "B")})

    def test_a_start_commits_with_its_transaction_and_happens_once(self):
        flow = self.flow(transaction("a")).start(rollback=True)
        self.assertIsNone(flow.request("get"))
        flow.start().start().ends("completed")
        with self.assertRaisesRegex(ValueError, "key_reused"):
            flow.start(input={"flow": "other input"})
        flow.start().settles()
        self.assertEqual(flow.effects, ["a"])

    def test_bad_arguments_are_refused_before_anything_is_written(self):
        flow = self.flow()
        for fields in ({"saga": "no spaces"}, {"saga": "x" * 60}, {"key": ""}, {"key": "é" * 128}, {"key": "a\nb"},
                       {"queue": "Upper"}, {"input": "x" * 2**20}):
            with self.subTest(list(fields)), self.assertRaisesRegex(ValueError, "invalid"):
                flow.start(**fields)
        for name, value in (("", 1), ("x" * 201, 1), ("big", "x" * 2**20)):
            with self.subTest(name[:3]), self.assertRaisesRegex(ValueError, "invalid"):
                flow.signal(name, value)
        self.assertEqual((flow.row["state"], self.db.sql("SELECT 1 FROM @saga_barrier WHERE saga_id = ?", flow.id)),
                         (None, []))

    def test_long_numbers_and_awkward_text_survive(self):
        flow = self.flow(transaction("é/%_ :a"), wait("go"), call("c", payload=AWKWARD), wait("end"), key="'é😀' %s ?")
        flow.input |= AWKWARD
        flow.plan("é/%_ :a", ("return", AWKWARD)).start().signal("go", AWKWARD)
        flow.reply(flow.command("c.do"), payload=json.dumps(AWKWARD))
        flow.signal("end", None)
        self.assertEqual(flow.ends("completed"), [AWKWARD, ["go", AWKWARD], AWKWARD, ["end", None]])
        self.assertEqual((flow.turns[-1]["input"], flow.events("c.do")[0][0]), (flow.input, AWKWARD))

    def test_a_refusal_rolls_back_its_step_and_undoes_the_others_in_reverse(self):
        flow = self.flow(transaction("a"), step("b"), transaction("c", undo=False), transaction("d"), step("e"))
        self.assertIsNone(flow.plan("d", ("refuse", "out_of_stock")).start().ends("compensated", "out_of_stock"))
        self.assertEqual(flow.calls, ["a", "b", "c", "d", "undo b", "undo a"])
        self.assertEqual(flow.effects, ["a", "c", "undo a"])
        self.assertEqual([(act["idempotency_key"], act["result"]) for act in flow.acts[4:]],
                         [(flow.acts[1]["idempotency_key"], "B"), (None, "A")])
        self.assertEqual(flow.history[-7:], [
            "ok c transaction", "refused d out_of_stock", "state running -> compensating", "undo_began b step",
            "undone b", "undone a", "state compensating -> compensated"])

    def test_an_action_that_stops_its_saga_runs_less_and_less_often(self):
        flow = self.flow(step("a")).plan("a", "nest", "nest").start()
        flow.until(lambda row: len(flow.calls) > 2 or row.get("stuck", {}).get("turns") == 2)
        self.assertEqual(flow.calls, ["a", "a"])
        flow.ends("completed")

    def test_a_step_is_retried_and_holds_no_worker_meanwhile(self):
        flow = self.flow(transaction("a", retry_ms=[0, HOUR]), step("b", retry_ms=[10]))
        flow.plan("a", "error", "error").plan("b", "error").start()
        flow.until(lambda row: len(flow.calls) == 2 and row["history_size"] == 3)
        flow.signal("unused")
        flow.settles()
        self.assertEqual((flow.calls, flow.row["wait"]["for"]), (["a", "a"], "retry"))
        flow.fire_timers()
        self.assertEqual(flow.ends("completed"), ["A", "B"])
        self.assertEqual((flow.calls, flow.effects), (["a", "a", "a", "b", "b"], ["a"]))

    def test_an_outside_step_without_attempts_left_is_undone_but_a_transaction_is_not(self):
        for kind, calls in ((step, ["undo b", "undo a"]), (transaction, ["undo a"])):
            flow = self.flow(transaction("a"), kind("b", retry_ms=[0])).plan("b", "error", "error").start()
            flow.ends("compensated", "retries_exhausted")
            self.assertEqual(flow.calls, ["a", "b", "b", *calls])
            self.assertEqual([act["result"] for act in flow.acts[3:]], [None, "A"][-len(calls):])

    def test_fail_skips_the_retries(self):
        flow = self.flow(step("a", retry_ms=[HOUR])).plan("a", ("fail", "hopeless")).start()
        flow.ends("compensated", "hopeless")
        self.assertEqual(flow.calls, ["a", "undo a"])

    def test_a_caught_error_is_seen_again_on_replay(self):
        flow = self.flow(step("a", catch="refusal"), transaction("b", catch="refusal"), wait("go"), transaction("c"))
        flow.plan("a", "error").plan("b", ("refuse", "no")).start().waits_at("go")
        self.assertEqual(flow.calls, ["a", "undo a", "b"])  # The outcome of a is unknown, so it is undone at once.
        flow.signal("go")
        self.assertEqual(flow.ends("completed"), [{"caught": "retries_exhausted"}, {"caught": "no"}, ["go", True], "C"])
        self.assertEqual(flow.calls, ["a", "undo a", "b", "c"])

    def test_an_undo_is_retried(self):
        flow = self.flow(transaction("a", undo_retry_ms=[0]), step("b", undo_retry_ms=[0]), refuse("no"))
        flow.plan("undo a", "error").plan("undo b", "error").start().ends("compensated", "no")
        self.assertEqual((flow.calls[2:], flow.effects), (["undo b"] * 2 + ["undo a"] * 2, ["a", "undo a"]))

    def test_a_failed_undo_is_never_reported_as_compensated(self):
        for outcomes in (["error", ("fail", "gone")], [("refuse", "cannot")]):
            flow = self.flow(transaction("a"), transaction("b", undo_retry_ms=[0]), refuse("no"))
            row = flow.plan("undo b", *outcomes).start().is_stuck("undo_failed")
            flow.cancel()
            flow.settles()
            self.assertEqual((row["stuck"]["step"], flow.row["state"]), ("b", "undo_failed"))
            self.assertEqual((flow.calls[2:], flow.effects), (["undo b"] * len(outcomes), ["a", "b"]))
            self.assertEqual([headers["saga-code"] for _, headers in flow.events("saga.flow.stuck")], ["undo_failed"])

    def test_a_failed_step_gives_the_function_its_last_error_on_every_replay(self):
        flow = self.flow(step("a", undo_retry_ms=[HOUR], catch="failure"), BUG)
        flow.plan("a", ("fail", "closed")).plan("undo a", "error").start().waits_at("a", undo=True)
        flow.fire_timers()
        flow.is_stuck("handler_failed")  # Two later errors have now been stored under the step's name.
        flow.plan("b", "error").deploy(flow.script[0], transaction("b", catch="failure"))
        first, second = flow.ends("completed")
        self.assertIn("closed", first[1])
        kind = {"python": "RuntimeError", "typescript": "Error", "go": "*errors.errorString",
                "cpp": "std::runtime_error"}[LANGUAGE]
        self.assertEqual(second, [kind, "c4n4ry"])

    def test_an_invalid_argument_is_reported_for_its_own_step(self):
        large = "x" * 2**20
        for bad in (step("b", input=large), call("b", payload=large), transaction("b", retry_ms=[-1]),
                    sleep("b", 100_000 * HOUR)):
            flow = self.flow(step("a"), bad).start()
            self.assertEqual(flow.until(lambda row: "stuck" in row)["stuck"]["step"], "b")
            flow.cancel()
            flow.ends("cancelled", "cancelled")

    def test_after_the_pivot_a_step_is_retried_without_end(self):
        flow = self.flow(transaction("a"), PIVOT, step("b")).plan("b", "error", ("fail", "hopeless"))
        hold = flow.hold("b")
        flow.start().is_stuck("retries_exhausted")
        eventually(lambda: flow.fire_timers() or hold.arrived.is_set())
        hold.release()
        flow.ends("completed")
        self.assertEqual((flow.calls, len(flow.events("saga.flow.stuck"))), (["a", "b", "b", "b"], 1))

    def test_after_the_pivot_a_refusal_undoes_nothing(self):
        flow = self.flow(transaction("a"), PIVOT, transaction("b")).plan("b", ("refuse", "no")).start()
        self.assertEqual(flow.is_stuck("refused_after_pivot")["state"], "needs_decision")
        flow.deploy(transaction("a"), PIVOT, transaction("b", catch="refusal"))
        self.assertEqual((flow.ends("completed"), flow.effects), (["A", None, {"caught": "no"}], ["a"]))

    def test_catching_everything_does_not_swallow_a_wait(self):
        flow = self.flow(wait("go", catch="everything"), transaction("a", catch="everything"), refuse("swallowed"))
        flow.start().waits_at("go")
        flow.settles()
        self.assertEqual((flow.row["state"], flow.calls), ("waiting", []))

    def test_a_result_that_cannot_be_stored_stops_the_saga_without_repeating_the_step(self):
        for outcome in ("not_json", ("return", "x" * 2**20)):
            flow = self.flow(transaction("a"), step("b")).plan("b", outcome).start()
            row = flow.is_stuck("invalid_result")
            self.assertEqual((row["stuck"], flow.calls), ({"step": "b", "turns": 1}, ["a", "b"]))
            flow.cancel()
            flow.ends("cancelled", "cancelled")
            self.assertEqual(flow.calls, ["a", "b", "undo b", "undo a"])

    def test_a_step_cannot_start_another(self):
        flow = self.flow(step("a")).plan("a", "nest").start()
        flow.until(lambda _: any(line.startswith("stuck inner handler_failed") for line in flow.history))
        flow.ends("completed")
        flow = self.flow(step("a"), refuse("no")).plan("undo a", "nest").start()
        flow.until(lambda _: any(line.startswith("stuck inner handler_failed") for line in flow.history))
        flow.ends("compensated", "no")

    def test_a_step_that_commits_is_neither_repeated_nor_taken_for_done(self):
        flow = self.flow(transaction("a", retry_ms=[0])).plan("a", "commit").start()
        if self.db.url.startswith("postgres"):  # That commit fails.
            flow.ends("completed")
        else:
            flow.is_stuck("partly_committed")
        self.assertEqual(flow.effects, ["a"])

    def test_what_a_step_or_an_undo_writes_after_its_own_rollback_takes_no_effect_twice(self):
        # No client recognises these statements.
        end = "ROLLBACK TRANSACTION own" if self.db.url.startswith("sqlite") else "ROLLBACK AND NO CHAIN"
        for label, lines in (("a", [end, "{}"]), ("undo a", [end, "BEGIN /* hidden */", "{}", "COMMIT -- hidden"])):
            with self.subTest(label):
                flow = self.flow(transaction("a", retry_ms=[0], undo_retry_ms=[0]), refuse("no"))
                write = f"INSERT INTO effects (saga_key, label) VALUES ('late {flow.key}', '')"
                flow.plan(label, ("sql", "\n".join(lines).format(write))).start()
                is_stuck = flow.until(lambda row: row["stuck_reason"] or row["state"] == "compensated")["stuck_reason"]
                if self.db.sql("SELECT 1 FROM effects WHERE saga_key = ?", f"late {flow.key}") or is_stuck:
                    self.assertEqual((is_stuck, flow.calls.count(label)), ("partly_committed", 1))
                    self.db.cli("saga", "retry-step", flow.id, "a")
                flow.ends("compensated", "no")
                self.assertEqual(flow.effects, ["a", "undo a"])

    def test_a_saga_moves_to_the_queue_that_it_names(self):
        flow = self.flow(wait("go"), saga="placed")
        flow.signal("early")
        self.assertEqual(flow.start().waits_at("go")["queue"], "elsewhere")
        flow.settles()
        flow.signal("go")
        flow.ends("completed")
        self.assertEqual(self.db.sql("SELECT queue FROM @outbox_deliveries WHERE serial_key = ?"
                                     " ORDER BY event_seq DESC LIMIT 1", flow.id), [("elsewhere",)])


class OwnValues(Case):
    """An undo gets what its action had, and a name cannot come to stand for another step."""

    def test_an_action_and_its_undo_get_the_input_and_the_context_of_their_call(self):
        flow = self.flow(tenant("acme", transaction("a", input=AWKWARD), tenant("inner", step("b", input=[1]))),
                         step("c"), wait("go"), refuse("no")).start()
        flow.waits_at("go")
        flow.signal("go")
        flow.ends("compensated", "no")
        self.assertEqual([(act["label"], act["tenant"], act["input"], act["result"]) for act in flow.acts], [
            ("a", "acme", AWKWARD, None), ("b", "inner", [1], None), ("c", "", None, None),
            ("undo c", "", None, "C"), ("undo b", "inner", [1], "B"), ("undo a", "acme", AWKWARD, "A")])

    def test_a_name_that_stands_for_another_input_stops_the_saga(self):
        for kind in (transaction, step):
            flow = self.flow(kind("0", input={"sku": "a"}), wait("go"), kind("1", input={"sku": "b"})).start()
            flow.waits_at("go")
            flow.deploy(kind("0", input={"sku": "b"}), wait("go"), kind("1", input={"sku": "a"}))
            flow.signal("go")
            self.assertEqual((flow.is_stuck("definition_changed")["stuck"]["step"], flow.calls), ("0", ["0"]))

    def test_an_input_can_be_added_and_can_gain_a_field(self):
        flow = self.flow(step("a"), step("b", input={"sku": "x"}), wait("go")).start()
        flow.waits_at("go")
        flow.deploy(step("a", input=1), step("b", input={"sku": "x", "store": 2}), wait("go"))
        flow.cancel()
        flow.ends("cancelled", "cancelled")
        self.assertEqual([act["input"] for act in flow.acts[2:]], [{"sku": "x", "store": 2}, 1])

    def test_an_input_that_contains_another_is_not_repeated_under_another_number(self):
        small, large = {"a": 1}, {"a": 1, "b": 2}
        for first, second in ((small, large), (large, small)):
            flow = self.flow(step("b0", input=first), wait("go"), step("b1", input=second)).start()
            flow.waits_at("go")
            flow.deploy(step("b0", input=second), wait("go"), step("other", input=first), step("b1", input=first))
            flow.signal("go")
            self.assertEqual((flow.is_stuck("definition_changed")["stuck"]["step"], flow.calls),
                             ("b1", ["b0", "other"]))

    def test_a_command_can_change_but_is_undone_as_it_was_sent(self):
        flow = self.flow(call("a", payload={"seat": 1}), wait("go")).start()
        flow.reply(flow.command("a.do"))
        flow.waits_at("go")
        flow.deploy(call("a", payload={"seat": 2}), wait("go"))
        flow.cancel()
        flow.reply(flow.command("a.undo"))
        flow.ends("cancelled", "cancelled")
        self.assertEqual(flow.events("a.undo")[0][0], {"seat": 1})

    def test_a_command_or_a_child_is_not_repeated_under_another_name(self):
        flow = self.flow(call("0", command="book", payload="x"), wait("go")).start()
        flow.reply(flow.command("book"))
        flow.waits_at("go")
        flow.deploy(call("0", command="book", payload="y"), wait("go"), call("1", command="book", payload="x"))
        flow.signal("go")
        self.assertEqual((flow.is_stuck("definition_changed")["stuck"]["step"], len(flow.events("book"))), ("1", 1))

        parent = self.flow()
        op, _ = parent.children("kids", [], [])
        parent.script = [op, wait("go")]
        parent.start().waits_at("go")
        parent.deploy(op | {"inputs": op["inputs"][::-1]}, wait("go"))
        self.assertEqual(parent.is_stuck("definition_changed")["stuck"]["step"], "kids")


class EarlierAttempts(Case):
    def test_a_step_that_refuses_its_retry_is_undone_before_the_function_goes_on(self):
        flow = self.flow(step("a", retry_ms=[0], undo_retry_ms=[0], catch="refusal"), step("b", catch="refusal"),
                         transaction("c", retry_ms=[0], catch="refusal"))
        flow.plan("a", "error", ("refuse", "sold_out")).plan("undo a", "error").plan("b", ("refuse", "no"))
        flow.plan("c", "error", ("refuse", "none")).start()
        self.assertEqual(flow.ends("completed"), [{"caught": code} for code in ("sold_out", "no", "none")])
        self.assertEqual([(act["label"], act["attempt"], act["is_retry"], act["result"]) for act in flow.acts], [
            ("a", 1, False, None), ("a", 2, True, None), ("undo a", 1, False, None), ("undo a", 2, True, None),
            ("b", 1, False, None), ("c", 1, False, None), ("c", 2, True, None)])

    def test_so_is_one_whose_first_attempt_has_crashed(self):
        queue = self.own_queue()
        flow, worker = self.flow(step("a"), queue=queue), self.worker(queue)
        hold = flow.hold("a")
        flow.plan("a", ("refuse", "sold_out")).start()
        hold.wait()
        worker.kill()
        worker.start()
        flow.until(lambda row: self.db.hurry() or row["state"] == "compensated")
        self.assertEqual([(act["label"], act["is_retry"]) for act in flow.acts],
                         [("a", False), ("a", True), ("undo a", False)])

    def test_so_is_a_call_that_is_refused_after_a_timeout(self):
        flow = self.flow(call("a", retry_ms=[0])).start()
        flow.command("a.do")
        flow.fire_timers()
        flow.reply(flow.command("a.do", 2), "refused", code="sold_out")
        flow.reply(flow.command("a.undo"))
        flow.ends("compensated", "sold_out")

    def test_a_transaction_that_always_loses_its_connection_is_counted_and_fails(self):
        if KIND == "sqlite":
            self.skipTest("SQLite has no connection to lose.")
        end = "SELECT pg_terminate_backend(pg_backend_pid())" if KIND == "postgres" else "KILL CONNECTION_ID()"
        queue = self.own_queue()
        self.worker(queue)
        flow = self.flow(transaction("a"), transaction("b"), queue=queue).plan("b", *[("sql", end)] * 5).start()
        flow.until(lambda row: self.db.hurry() or row["state"] in ("completed", "compensated"))
        flow.ends("compensated", "retries_exhausted")
        self.assertEqual(flow.effects, ["a", "undo a"])
        self.assertEqual(sum(line.startswith("error b") for line in flow.history), flow.calls.count("b"))
        if KIND == "postgres":  # MySQL reports KILL as an error of the statement, which uses an attempt at once.
            self.assertEqual(flow.calls.count("b"), 5)


if KIND == "postgres":
    class EndOfTransaction(Case):
        """The guard's end, the journal's write and the commit may travel together. Each can fail."""

        def test_a_step_that_rolls_back_or_whose_commit_fails_uses_an_attempt(self):
            self.db.sql("CREATE TABLE checked_late (n integer UNIQUE DEFERRABLE INITIALLY DEFERRED)")
            for statement in ("ROLLBACK /* by itself */", "ROLLBACK AND CHAIN",
                              "INSERT INTO checked_late VALUES (1), (1)"):
                with self.subTest(statement):
                    flow = self.flow(transaction("a")).plan("a", ("sql", statement)).start()
                    flow.ends("compensated", "retries_exhausted")
                    self.assertEqual((flow.calls, flow.effects), (["a"], []))

        def test_a_failed_write_of_the_journal_commits_nothing_and_uses_no_attempt(self):
            queue = self.own_queue()
            self.worker(queue)
            flow = self.flow(transaction("a"), queue=queue).plan("a", ("sql", "SET LOCAL ROLE pg_monitor")).start()
            flow.until(lambda row: self.db.hurry() or row["state"] in ("completed", "compensated"))
            flow.ends("completed")
            self.assertEqual((flow.calls, flow.effects), (["a", "a"], ["a"]))

        if LANGUAGE == "cpp":  # Its write always checks the fence.
            def test_a_step_whose_write_misses_the_fence_commits_nothing(self):
                queue = self.own_queue()
                self.worker(queue)
                flow = self.flow(transaction("a"), queue=queue)
                flow.plan("a", ("sql", f"UPDATE box.app_saga_instances SET row_version = 99 WHERE id = '{flow.id}'"))
                flow.start().until(lambda row: self.db.hurry() or row["state"] == "completed")
                self.assertEqual((flow.calls, flow.effects), (["a", "a"], ["a"]))

        def test_an_announcement_commits_with_the_step_that_causes_it(self):
            flow = self.flow(transaction("a", retry_ms=[HOUR])).plan("a", "error").start()
            flow.waits_at("a")
            flow.settles()
            self.db.sql("UPDATE @saga_instances SET progress = progress::jsonb || ?::jsonb WHERE id = ?",
                        '{"overdue": true}', flow.id)
            flow.fire_timers()
            flow.ends("completed")
            codes = [headers["saga-code"] for _, headers in flow.events("saga.flow.stuck")]
            self.assertEqual((flow.effects, codes), (["a"], ["deadline_passed"]))


class Timeouts(Case):
    def test_an_attempt_that_hangs_fails_and_is_retried(self):
        flow = self.flow(step("a", timeout_ms=300, retry_ms=[0] * 100), step("b", timeout_ms=HOUR))
        hold = flow.hold("a")
        self.addCleanup(hold.release)
        self.assertEqual(flow.start().ends("completed"), ["A", "B"])
        self.assertIn("error a attempt 1: timeout", flow.history)

    def test_an_action_that_succeeds_after_its_timeout_has_failed(self):
        flow = self.flow(step("a", timeout_ms=300, undo_retry_ms=[0] * 100)).plan("a", ("block", 600))
        flow.start().ends("compensated", "retries_exhausted")
        self.assertIn("error a attempt 1: timeout", flow.history)

    def test_an_action_that_cannot_be_stopped_is_undone_again_when_it_ends(self):
        if LANGUAGE in ("go", "cpp") or "async" in DRIVER:
            self.skipTest("The attempt ends only when its action has.")
        flow = self.flow(step("a", timeout_ms=300, undo_retry_ms=[0] * 100))
        hold = flow.hold("a", ("return", "late"))
        flow.start().ends("compensated", "retries_exhausted")
        self.assertEqual({act["result"] for act in flow.acts}, {None})
        hold.release()
        eventually(lambda: ("undo a", "late") in [(act["label"], act["result"]) for act in flow.acts])


class Reading(Case):
    def test_a_caller_waits_for_the_end(self):
        flow, refused = self.flow(wait("go"), sleep("nap", 50)), self.flow(refuse("no")).start()
        self.assertEqual(flow.request("wait", ms=HOUR), "not_found")
        self.assertEqual(flow.start().request("wait", ms=50), "timeout")
        flow.signal("go", AWKWARD)
        self.assertEqual(flow.request("wait", ms=HOUR), [["go", AWKWARD], None])
        self.assertEqual(refused.request("wait", ms=HOUR), "compensated")

    def test_sagas_are_listed_in_pages_newest_first(self):
        flows = [self.flow(op, saga="placed").start() for op in (BUG, wait("go"), wait("go"), wait("go"))]
        flows[0].is_stuck("handler_failed")
        for flow in flows[1:]:
            flow.waits_at("go")
        # Two start in the same instant, and are then in the order of their ids.
        for flow, year in zip(flows, (2021, 2022, 2022, 2023), strict=True):
            self.db.sql(f"UPDATE @saga_instances SET started_at = {LONG_AGO.replace('2020', str(year))} WHERE id = ?",
                        flow.id)
        waiting = [flow.key for flow in (flows[3], *sorted(flows[1:3], key=lambda flow: flow.id, reverse=True))]
        first = flows[0].request("list", state="waiting", limit=2)
        second = flows[0].request("list", state="waiting", limit=2, after=first["next"])
        self.assertEqual((first["keys"], second), (waiting[:2], {"keys": waiting[2:], "next": ""}))
        self.assertEqual(flows[0].request("list", stuck=True)["keys"], [flows[0].key])
        with self.assertRaisesRegex(ValueError, "invalid"):
            flows[0].request("list", state="done")


class Waits(Case):
    def test_a_sleeping_saga_has_only_a_timer_and_wakes_once(self):
        flow = self.flow(transaction("a"), sleep("nap", 400 * 24 * HOUR), transaction("b")).start()
        self.assertEqual(flow.waits_at("nap")["state"], "waiting")
        flow.settles()
        version = flow.row["row_version"]
        flow.signal("nap")
        flow.settles()
        self.assertEqual((flow.row["row_version"], flow.effects), (version, ["a"]))
        flow.fire_timers()
        flow.ends("completed")
        self.assertEqual(flow.effects, ["a", "b"])

    def test_a_deadline_that_has_passed_ends_a_wait_at_once(self):
        flow = self.flow(sleep("nap", -1), wait("none", timeout_ms=-1), wait("go", timeout_ms=-HOUR),
                         call("c", undo=False, timeout_ms=-1, catch="refusal"))
        flow.signal("go", 7)
        self.assertEqual(flow.start().ends("completed"), [None, None, ["go", 7], {"caught": "timeout"}])

    def test_a_sleep_outlives_retention(self):
        flow = self.flow(transaction("a"), sleep("nap"), wait("go")).start()
        flow.waits_at("nap")
        flow.signal("go", 7)
        flow.settles()
        self.db.sql(f"UPDATE @saga_barrier SET created_at = {LONG_AGO} WHERE saga_id = ?", flow.id)
        self.db.sql(f"UPDATE @saga_instances SET started_at = {LONG_AGO}, updated_at = {LONG_AGO} WHERE id = ?",
                    flow.id)
        self.db.relay()
        self.db.cli("purge", "--events", "--older-than=1ms")
        self.db.cli("saga", "purge", "--older-than=1ms")
        flow.fire_timers()
        self.assertEqual((flow.ends("completed"), flow.calls), (["A", None, ["go", 7]], ["a"]))

    def test_signals_wait_in_order_even_before_the_start(self):
        flow = self.flow(wait("first", "vote"), wait("second", "vote"), wait("third", "vote", timeout_ms=0))
        flow.signal("vote", "rolled back", rollback=True)
        flow.signal("vote", 1, idempotency_key="ada")
        flow.signal("vote", "repeated", idempotency_key="ada")
        flow.signal("vote", 2)
        flow.settles()
        self.assertEqual(flow.start().ends("completed"), [["vote", 1], ["vote", 2], None])

    def test_a_signal_twice_or_after_the_end_changes_nothing(self):
        flow = self.flow(wait("go"), transaction("a")).start()
        flow.waits_at("go")
        for value in (1, 2):
            flow.signal("go", value)
        flow.ends("completed")
        flow.signal("go", 3)
        flow.cancel()
        flow.settles()
        self.assertEqual((flow.ends("completed"), flow.effects), ([["go", 1], "A"], ["a"]))

    def test_a_signal_and_a_cancellation_say_what_has_become_of_them(self):
        flow, early = self.flow(wait("one"), PIVOT, wait("two")), self.flow()
        self.assertEqual([flow.signal("one", idempotency_key="k") for _ in range(2)], ["not_started", "duplicate"])
        self.assertEqual([early.cancel(), early.cancel()], ["not_started", "duplicate"])
        flow.start().waits_at("two")
        self.assertEqual([flow.cancel(), flow.signal("two")], ["past_pivot", "sent"])
        flow.ends("completed")
        self.assertEqual([flow.cancel(), flow.signal("two")], ["finished"] * 2)

    def test_the_winner_of_several_signals_and_a_timeout_is_stored(self):
        flow = self.flow(wait("one", "yes", "no", timeout_ms=HOUR), wait("two", "late", timeout_ms=HOUR), wait("end"))
        self.assertEqual(flow.start().waits_at("one")["wait"]["signals"], ["yes", "no"])
        flow.signal("no", "because")
        flow.signal("yes")
        flow.waits_at("two")
        flow.fire_timers()
        flow.waits_at("end")
        flow.signal("late")
        flow.signal("end")
        self.assertEqual(flow.ends("completed"), [["no", "because"], None, ["end", True]])

    def test_the_timer_of_an_earlier_wait_ends_no_later_one(self):
        flow = self.flow(wait("one", timeout_ms=HOUR), wait("two")).start()
        flow.waits_at("one")
        flow.signal("one")
        flow.waits_at("two")
        flow.fire_timers()
        eventually(lambda: not self.db.sql("SELECT 1 FROM @outbox_deliveries WHERE job = 'saga.flow'"
                                           " AND queue = 'default' AND status IN ('pending', 'dispatched')"))
        self.assertEqual((flow.row["wait"]["step"], flow.row["next_timer_at"]), ("two", None))


class Languages(Case):
    def test_python_signals_a_saga_that_this_client_has_started(self):
        flow = self.flow(wait("first", "vote"), wait("second", "vote"), key="'é😀' 17").start()
        flow.waits_at("first")
        vote = {"op": "signal", "saga": "flow", "key": flow.key, "name": "vote", "value": AWKWARD,
                "idempotency_key": "é"}
        python = self.db.actor("requests", {}, "python", stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.assertEqual(json.loads(python.communicate(json.dumps(vote))[0]), {"result": "sent"})
        flow.waits_at("second")
        flow.signal("vote", "repeated", idempotency_key="é")
        flow.signal("vote", 2)
        self.assertEqual(flow.ends("completed"), [["vote", AWKWARD], ["vote", 2]])


class Cancellation(Case):
    def test_during_a_step_the_step_ends_and_is_undone(self):
        for script in ([step("b"), transaction("c")], [step("b")]):
            flow = self.flow(transaction("a"), *script)
            hold = flow.hold("b")
            flow.start()
            hold.wait()
            flow.cancel()
            hold.release()
            flow.ends("cancelled", "cancelled")
            self.assertEqual((flow.calls, flow.acts[2]["result"]), (["a", "b", "undo b", "undo a"], "B"))

    def test_during_a_transaction_the_next_step_does_not_start(self):
        if self.db.url.startswith("sqlite"):
            self.skipTest("The step's transaction keeps the cancellation from being written.")
        flow = self.flow(transaction("a"), PIVOT)
        hold = flow.hold("a")
        flow.start()
        hold.wait()
        flow.cancel()  # On MySQL this is newer than the step's snapshot.
        hold.release()
        flow.ends("cancelled", "cancelled")
        self.assertEqual(flow.effects, ["a", "undo a"])

    def test_it_ends_each_kind_of_wait_and_cannot_be_caught(self):
        for op, calls in ((sleep("b"), []), (wait("b"), []), (transaction("b", retry_ms=[HOUR]), ["b"]),
                          (step("b", retry_ms=[HOUR]), ["b", "undo b"])):
            flow = self.flow(transaction("a"), op | {"catch": "refusal"}, transaction("c")).plan("b", "error")
            flow.start().waits_at("b")
            flow.cancel()
            flow.ends("cancelled", "cancelled")
            self.assertEqual(flow.calls, ["a", *calls, "undo a"])

    def test_before_the_start_no_step_runs(self):
        flow = self.flow(transaction("a"))
        flow.cancel()
        flow.start().ends("cancelled", "cancelled")
        self.assertEqual(flow.calls, [])

    def test_after_the_pivot_it_has_no_effect(self):
        flow = self.flow(transaction("a"), PIVOT, wait("go"), transaction("b")).start()
        flow.waits_at("go")
        flow.cancel()
        flow.signal("go")
        flow.ends("completed")
        self.assertEqual(flow.effects, ["a", "b"])

    def test_it_frees_a_saga_that_a_bug_has_stopped(self):
        flow = self.flow(transaction("a"), BUG).start()
        flow.is_stuck("handler_failed")
        flow.cancel()
        flow.ends("cancelled", "cancelled")
        self.assertEqual(flow.effects, ["a", "undo a"])


class Participants(Case):
    def test_a_refused_call_is_not_undone_but_an_earlier_one_is(self):
        flow = self.flow(call("a"), call("b")).start()
        command, a = flow.command("a.do"), self.db.qualify("a")
        self.assertEqual(command, {
            "saga-id": flow.id, "saga-step": "a", "saga-command-id": derive(flow.id, a, "0"), "saga-round": "0",
            "saga-kind": "action", "saga-reply-type": "saga.flow.reply", "saga-store": a.partition("@")[2]})
        flow.reply(command, relay=False)
        flow.reply(command)
        second = flow.command("b.do")
        flow.reply(command, "refused", code="only the first reply counts", relay=False)
        flow.reply(second, "refused", code="full")
        undo = flow.command("a.undo")
        self.assertEqual((undo["saga-command-id"], flow.row["state"]), (derive(flow.id, a, "undo/0"), "compensating"))
        flow.reply(undo)
        flow.ends("compensated", "full")
        self.assertEqual([payload for payload, _ in flow.events("a.undo") + flow.events("b.undo")], [{"for": "a"}])

    def test_a_call_without_a_reply_is_repeated_and_then_undone(self):
        flow = self.flow(call("a", retry_ms=[0]), transaction("b")).start()
        first = flow.command("a.do")
        flow.fire_timers()
        self.assertEqual(flow.command("a.do", 2), first)
        flow.fire_timers()
        undo = flow.command("a.undo")
        flow.reply(first, relay=False)  # It is too late, and must not count as the undo's reply.
        flow.reply(undo, "refused", code="shipped")
        flow.is_stuck("undo_failed")
        self.assertEqual((flow.calls, len(flow.events("a.do"))), ([], 2))

    def test_a_reply_that_waits_for_the_relay_beats_its_timer(self):
        flow = self.flow(call("a")).start()
        flow.reply(flow.command("a.do"), payload='{"label": 7}', relay=False)
        flow.fire_timers()
        self.assertEqual(flow.ends("completed"), [{"label": 7}])

    def test_a_cancellation_undoes_a_call_that_has_no_reply_yet(self):
        flow = self.flow(call("a", timeout_ms=None)).start()
        flow.command("a.do")
        flow.cancel()
        flow.reply(flow.command("a.undo"))
        flow.ends("cancelled", "cancelled")

    def test_a_call_cannot_have_the_id_of_anothers_undo(self):
        for first, second in itertools.permutations(["stock", "stock/undo"]):
            flow = self.flow(call(first, command="take"), call(second, command="take")).start()
            flow.reply(flow.command("take"))
            self.assertEqual((flow.is_stuck("handler_failed")["stuck"]["step"], len(flow.events("take"))), (second, 1))

    def test_an_unreadable_reply_is_a_dead_letter(self):
        flow = self.flow(call("a")).start()
        command = flow.command("a.do")
        flow.reply(command, "maybe", relay=False)
        flow.reply(command | {"saga-id": derive("no", "such", "saga")}, relay=False)
        flow.reply(command, payload="not JSON")
        count = 4 if LANGUAGE == "cpp" else 2  # An App also has a route of its own for replies.
        eventually(lambda: len(self.db.sql("SELECT 1 FROM @outbox_deliveries WHERE status = 'failed'")) == count)
        self.dead_letters = ["invalid_reply"] * count
        flow.reply(command)
        flow.ends("completed")


class Children(Case):
    def parent(self, *scripts, before=(), after=(), **fields):
        flow = self.flow()
        op, children = flow.children("kids", *scripts, **fields)
        flow.script = [*before, op, *after]
        return flow, children

    def test_results_come_in_order_whenever_the_children_end(self):
        flow, (slow, quick) = self.parent([wait("go")], [transaction("a")],
                                          after=[{"op": "map", "name": "none", "inputs": []}])
        flow.start()
        quick.ends("completed")
        slow.signal("go", 1)
        self.assertEqual(flow.ends("completed"), [[[["go", 1]], ["A"]], []])
        self.assertEqual(self.db.sql("SELECT parent_id FROM @saga_instances WHERE id = ?", slow.id), [(flow.id,)])

    def test_a_failed_child_compensates_the_others_and_then_the_parent(self):
        flow, (done, running, failing) = self.parent(
            [transaction("a")], [transaction("a"), wait("never")], [wait("go"), refuse("no_label")],
            before=[transaction("first")])
        flow.start()
        done.ends("completed")
        running.waits_at("never")
        failing.signal("go")
        flow.ends("compensated", "no_label")
        for child in (done, running):
            child.ends("cancelled", "cancelled")
            self.assertEqual(child.effects, ["a", "undo a"])
        self.assertEqual(self.db.sql("SELECT label FROM effects ORDER BY id DESC LIMIT 1"), [("undo first",)])

    def test_a_parent_can_catch_the_failure(self):
        flow, _ = self.parent([refuse("no")], catch="refusal", after=[sleep("nap", 0)])
        self.assertEqual(flow.start().ends("completed"), [{"caught": "no"}, None])

    def test_cancelling_a_parent_reaches_its_grandchildren(self):
        flow, (child,) = self.parent([])
        op, grandchildren = child.children("kids", [transaction("a"), sleep("nap")], [transaction("a")])
        child.script = [op]
        flow.start()
        grandchildren[0].waits_at("nap")
        grandchildren[1].ends("completed")
        flow.cancel()
        flow.ends("cancelled", "cancelled")
        self.assertEqual([each.effects for each in grandchildren], [["a", "undo a"]] * 2)

    def test_a_child_beyond_its_pivot_cannot_be_undone(self):
        flow, (fixed, other) = self.parent([transaction("a"), PIVOT], [transaction("a")], after=[refuse("no")])
        flow.start().is_stuck("undo_failed")
        self.assertEqual((fixed.effects, other.effects), (["a"], ["a", "undo a"]))
        self.assertIn("undo_failed kids child_past_pivot", flow.history)

    def test_after_the_pivot_a_failed_child_leaves_the_others_alone(self):
        flow, (failing, slow) = self.parent([refuse("no")], [transaction("a"), wait("go")], before=[PIVOT],
                                            catch="refusal")
        flow.start()
        failing.ends("compensated", "no")
        slow.signal("go")
        self.assertEqual((flow.ends("completed"), slow.effects), ([None, {"caught": "no"}], ["a"]))

    def test_children_that_end_while_the_parent_is_cancelled_do_not_deadlock(self):
        flow, children = self.parent(*[[transaction("a"), transaction("b")]] * 20, after=[wait("never")])
        flow.start()
        eventually(lambda: any(child.acts for child in children), 0.005)
        flow.cancel()
        flow.ends("cancelled", "cancelled")
        for child in children:
            self.assertIn(child.effects, ([], ["a", "undo a"], ["a", "b", "undo b", "undo a"]))


class Deployments(Case):
    def waiting(self):
        flow = self.flow(transaction("a"), step("b"), wait("go"), refuse("no")).start()
        flow.waits_at("go")
        flow.settles()
        return flow

    def test_changed_code_that_cannot_go_on_names_the_step_and_resumes_after_the_fix(self):
        a, b, go = transaction("a"), step("b"), wait("go")
        for what, script, name in (
                ("removed", [a, go], "b"), ("renamed", [a, step("c"), go], "b"), ("ends early", [a], "b"),
                ("added before", [transaction("new"), a, b, go], "a"), ("refuses early", [a, refuse("no")], "b"),
                ("other kind", [a, transaction("b"), go], "b"), ("undo removed", [a, step("b", undo=False), go], "b")):
            with self.subTest(what):
                flow = self.waiting()
                original = flow.script
                flow.deploy(*script)
                row = flow.is_stuck("definition_changed")
                self.assertEqual((row["state"], row["stuck"]["step"]), ("needs_version", name))
                flow.signal("go")
                flow.cancel()
                flow.settles()
                self.assertEqual(flow.calls, ["a", "b"])
                flow.deploy(*original)
                flow.ends("cancelled", "cancelled")
                self.assertEqual(flow.calls, ["a", "b", "undo b", "undo a"])

    def test_steps_can_be_reordered_and_appended_and_gain_an_undo(self):
        flow = self.flow(transaction("a", undo=False), step("b"), wait("go")).start()
        flow.waits_at("go")
        flow.deploy(step("b"), transaction("a"), wait("go"), transaction("c"), refuse("no"))
        flow.signal("go")
        flow.ends("compensated", "no")
        self.assertEqual(flow.calls, ["a", "b", "c", "undo c", "undo b", "undo a"])

    def test_a_bug_compensates_nothing_and_the_saga_tries_again_by_itself(self):
        for script in ([BUG], [transaction("a")]):  # A repeated name is a bug, too.
            flow = self.flow(transaction("a"), *script).start()
            self.assertEqual(flow.is_stuck("handler_failed")["state"], "needs_decision")
            flow.until(lambda row, flow=flow: flow.fire_timers() or row["stuck"]["turns"] > 2)
            flow.script = [transaction("a"), transaction("b")]
            flow.until(lambda row, flow=flow: flow.fire_timers() or row["state"] == "completed")
            self.assertEqual((flow.effects, len(flow.events("saga.flow.stuck"))), (["a", "b"], 1))
            self.assertEqual(sum(line.startswith("stuck") for line in flow.history), 1)

    def test_a_fixed_saga_goes_back_to_its_wait_and_keeps_its_timer(self):
        flow = self.flow(sleep("nap")).start()
        before = flow.waits_at("nap")
        flow.deploy(BUG)
        flow.is_stuck("handler_failed")
        flow.deploy(sleep("nap"))
        after = flow.waits_at("nap")
        for name in ("state", "stuck_reason", "wait", "next_timer_at"):
            self.assertEqual(after[name], before[name])

    def test_a_wait_whose_timeout_is_removed_ends_only_with_its_signal(self):
        flow = self.flow(wait("approved", timeout_ms=HOUR), refuse("not_approved")).start()
        flow.waits_at("approved")
        flow.settles()
        flow.script = [wait("approved"), transaction("ship")]
        flow.fire_timers()
        flow.until(lambda row: row["next_timer_at"] is None)
        self.assertEqual((flow.row["state"], flow.calls), ("waiting", []))
        flow.signal("approved")
        self.assertEqual(flow.ends("completed"), [["approved", True], "SHIP"])

    def test_a_past_timeout_is_not_taken_for_the_signal_of_a_wait_without_one(self):
        flow = self.flow(wait("approved", timeout_ms=0), BUG).start()
        flow.is_stuck("handler_failed")
        flow.deploy(wait("approved"), transaction("ship"))
        self.assertEqual((flow.is_stuck("definition_changed")["stuck"]["step"], flow.calls), ("approved", []))
        flow.deploy(wait("approved", timeout_ms=0), wait("end"))
        flow.waits_at("end")
        flow.deploy(wait("approved"), wait("end"))
        flow.signal("end")
        self.assertEqual(flow.ends("completed"), [None, ["end", True]])

    def test_a_journal_that_has_lost_a_row_repeats_no_step(self):
        flow = self.waiting()
        self.db.sql("DELETE FROM @saga_barrier WHERE saga_id = ? AND step = 'local/step/b'", flow.id)
        flow.signal("go")
        flow.is_stuck("journal_damaged")
        self.assertEqual(flow.calls, ["a", "b"])


class Identity(Case):
    def test_a_saga_keeps_the_identity_under_which_it_has_begun(self):
        self.addCleanup(self.db.cli, "identity", "enable", "--step-header=plain")
        flows = {}
        for change in ("disable", "enable", "renew --open-work=keep --step-header=qualified"):
            self.db.cli("identity", *change.split())
            flow = self.flow(step("a"), wait("go"), call("b")).start()
            flow.waits_at("go")
            flows["" if change == "disable" else self.db.qualify("")] = flow
        self.assertEqual(len(flows), 3)
        for (suffix, flow), is_plain in zip(flows.items(), (False, True, False), strict=True):
            if suffix:
                self.db.cli("identity", "disable")
            flow.signal("go")
            command, key = flow.command("b.do"), derive(flow.id, "a" + suffix, "action")
            flow.reply(command, "refused", code="no")
            flow.ends("compensated", "no")
            self.assertEqual([act["idempotency_key"] for act in flow.acts], [key, key])
            self.assertEqual(command["saga-command-id"], derive(flow.id, "b" + suffix, "0"))
            self.assertEqual((command["saga-step"], command.get("saga-store")),
                             ("b", suffix[1:]) if is_plain else ("b" + suffix, None))
            shown = self.db.cli("saga", "show", flow.id, "--format=json")
            self.assertEqual((key in shown, "@patch" in shown), (True, False))

    def test_a_saga_that_has_lost_its_identity_uses_no_other_key(self):
        flow = self.flow(step("a"), wait("go"), refuse("no")).start()
        flow.waits_at("go")
        self.db.sql("DELETE FROM @saga_barrier WHERE saga_id = ? AND step LIKE 'local/step/@patch/%'", flow.id)
        flow.signal("go")
        flow.is_stuck("journal_damaged")
        self.assertEqual(flow.calls, ["a"])


class RollingDeployments(Case):
    def alerts(self, *flows):
        return [line for flow in flows for line in flow.history + flow.events("saga.flow.stuck")
                if "stuck" in str(line)]

    def test_the_starters_version_counts_and_an_old_worker_leaves_a_newer_saga_alone(self):
        queue = self.own_queue()
        old, new = self.flow(queue=queue), self.flow(queue=queue)
        op, (child,) = new.children("kids", [])
        old.script = child.script = lambda version, _: [transaction(f"v{version}")]
        new.script = [op]
        self.worker(queue)
        new.start(version=2).is_left_alone()
        self.assertEqual((new.turns, new.row["row_version"]), ([], 1))
        self.worker(queue, ACTOR_VERSION="2")
        old.start(version=1).ends("completed")
        new.until(lambda row: self.db.hurry() or row["state"] == "completed")
        self.assertEqual((old.effects, child.effects, self.alerts(old, new, child)), (["v1"], ["v2"], []))
        self.assertEqual(new.history[0], "started version 2")

    def test_a_saga_is_stuck_if_no_newer_worker_comes_for_ten_minutes(self):
        flow = self.flow().start(version=2)
        flow.is_left_alone()
        # An event cannot be changed, so a route makes a second turn of an old one.
        self.db.sql("INSERT INTO @outbox_events (id, type, payload, created_at)"
                    f" VALUES (?, 'saga.flow', ?, {LONG_AGO})", derive(flow.id), json.dumps({"id": flow.id}))
        self.db.relay()
        self.assertEqual(flow.is_stuck("unknown_version")["state"], "needs_version")

    def test_a_patch_applies_to_the_sagas_that_have_not_passed_its_place(self):
        before = [wait("paid"), transaction("ship"), wait("delivered")]
        after = [wait("paid"), patched("mail", [transaction("mail")]), *before[1:], patched("mail", [step("thanks")])]
        passed, behind = (self.flow(*before).start() for _ in range(2))
        passed.signal("paid")
        passed.waits_at("delivered")
        behind.waits_at("paid")
        passed.script = behind.script = after
        behind.signal("paid")
        behind.waits_at("delivered")
        behind.settles()
        behind.deploy(*before)
        behind.is_left_alone()
        behind.script = after
        for flow in (passed, behind):
            flow.signal("delivered")
            flow.until(lambda row: self.db.hurry() or row["state"] == "completed")
        self.assertEqual((passed.calls, behind.calls, self.alerts(passed, behind)),
                         (["ship"], ["mail", "ship", "thanks"], []))

    def test_a_deprecated_patch_fits_the_code_before_and_after_it(self):
        flow = self.flow({"op": "deprecate", "name": "mail"}, transaction("mail"), wait("one"), wait("two")).start()
        flow.waits_at("one")
        flow.script = [patched("mail", [transaction("mail")], [transaction("letter")]), wait("one"), wait("two")]
        flow.signal("one")
        flow.waits_at("two")
        flow.script = [transaction("mail"), wait("one"), wait("two")]
        flow.cancel()
        flow.ends("cancelled", "cancelled")
        self.assertEqual((flow.effects, self.alerts(flow)), (["mail", "undo mail"], []))
