"""What the `postrider` commands write for a saga, and what the clients make of it."""

import json
import time

from stage import BUG, HOUR, LANGUAGE, PIVOT, Case, Flow, call, refuse, sleep, step, transaction, wait


class Repairs(Case):
    def repair(self, flow, command, *words, codes=(0,)):
        flow.settles()
        return self.db.cli("saga", command, flow.id, *words, "--reason=test", codes=codes)

    def test_a_failed_undo_is_retried_or_skipped(self):
        for words, effects in ((["retry"], ["undo b", "undo a"]), (["skip-step", "b"], ["undo a"]),
                               (["answer", "b", "ok"], ["undo a"])):
            flow = self.flow(transaction("a"), transaction("b"), refuse("no")).plan("undo b", ("fail", "gone"))
            flow.start().is_stuck("undo_failed")
            self.assertIn(flow.id, self.db.cli("saga", "list", "--stuck", "--format=json"))
            self.repair(flow, *words)
            flow.ends("compensated", "no")
            self.assertEqual(flow.effects[2:], effects)

    def test_the_slow_retries_of_an_undo_are_hurried_or_stopped(self):
        for words in (["retry-step", "a"], ["answer", "a", "refused"]):
            flow = self.flow(step("a", undo_retry_ms=[HOUR]), refuse("no")).plan("undo a", "error", "error").start()
            flow.waits_at("a", undo=True)
            flow.fire_timers()
            flow.is_stuck("undo_failed")
            self.repair(flow, *words)
            flow.settles()
            self.assertEqual((flow.row["state"], flow.row["next_timer_at"]),
                             ("undo_failed" if "refused" in words else "compensated", None))

    def test_a_refused_undo_command_is_sent_again_in_a_new_round(self):
        flow = self.flow(call("a"), refuse("no")).start()
        self.db.cli("saga", "reply", flow.id, f"--command-id={flow.command('a.do')['saga-command-id']}", "--answer=ok")
        flow.reply(flow.command("a.undo"), "refused", code="not_now")
        flow.is_stuck("undo_failed")
        self.repair(flow, "retry-step", "a")
        again = flow.command("a.undo", 2)
        self.assertEqual(again["saga-kind"], "undo")
        self.assertEqual(again["saga-round"], "1")
        flow.reply(again)
        flow.ends("compensated", "no")

    def test_an_open_step_is_retried_or_answered(self):
        flow = self.flow(step("a", retry_ms=[HOUR]), call("b"), wait("c", "go"), sleep("d"), call("e"))
        flow.plan("a", "error").start()
        for name, words in (("a", ["retry-step", "a"]), ("b", ["answer", "b", "ok"]), ("c", ["signal", "c"]),
                            ("d", ["skip-step", "d"]), ("e", ["answer", "e", "refused"])):
            flow.waits_at(name)
            self.assertIn(name, self.db.cli("saga", "show", flow.id))
            self.repair(flow, *words)
        flow.reply(flow.command("b.undo"))
        flow.ends("compensated", "operator")
        self.assertEqual((flow.calls, flow.events("e.undo")), (["a", "a", "undo a"], []))
        json.loads(self.db.cli("saga", "trace", flow.id, "--format=json"))

    def test_a_refusal_after_the_pivot_is_retried(self):
        flow = self.flow(PIVOT, transaction("a")).plan("a", ("refuse", "no")).start()
        flow.is_stuck("refused_after_pivot")
        self.repair(flow, "cancel", codes=range(1, 256))
        self.repair(flow, "retry-step", "a")
        self.assertEqual(flow.ends("completed"), [None, "A"])

    def rerun_of(self, child, round, script=None):
        """The saga that takes the child's place. It has the child's input, and so asks for the child's script."""
        child.script = script or child.script
        return Flow(self.db, child.script, f"{child.key}.{round}")

    def test_only_the_failed_children_run_again_after_the_pivot_and_with_new_keys(self):
        flow = self.flow()
        op, (first, failing, last) = flow.children("kids", *[[transaction("a"), step("b")]] * 3)
        flow.script = [PIVOT, op, transaction("after")]
        runs = [failing.plan("b", "error"), self.rerun_of(failing, 1).plan("b", "error"), self.rerun_of(failing, 2)]
        flow.start()
        for run in runs[:2]:
            run.ends("compensated", "retries_exhausted")
            flow.is_stuck("refused_after_pivot")
            shown = json.loads(self.db.cli("saga", "show", flow.id, "--format=json"))
            self.assertIn("failed children again", shown["advice"])
            self.assertEqual([(each["step"], each["child_ids"]) for each in shown["steps"]],
                             [("@pivot", []), ("kids", [first.id, run.id, last.id])])
            self.repair(run, "retry-step", "b", codes=(65,))
            self.repair(flow, "retry-step", "kids", "--dry-run")
            self.repair(flow, "retry-step", "kids")
            flow.settles()
        self.assertEqual(flow.ends("completed"), [None, [["A", "B"]] * 3, "AFTER"])
        self.assertEqual([each.effects for each in (first, *runs, last)],
                         [["a"], ["a", "undo a"], ["a", "undo a"], ["a"], ["a"]])
        self.assertEqual(len({run.acts[1]["idempotency_key"] for run in runs}), 3)
        self.assertEqual(flow.history.count("rerun kids 1 of 3 children"), 2)

    def test_a_child_that_runs_again_starts_new_children(self):
        flow = self.flow()
        op, (child,) = flow.children("kid", [])
        flow.script = [PIVOT, op]
        inner, (done, refused) = child.children("inner", [transaction("a")], [wait("go"), refuse("no")])
        child.script = [inner]
        flow.start()
        done.ends("completed")
        refused.signal("go")
        flow.is_stuck("refused_after_pivot")
        inner, new = self.rerun_of(child, 1).children("inner", *[[transaction("a")]] * 2)
        child.script = [inner]
        self.repair(flow, "retry-step", "kid")
        self.assertEqual(flow.ends("completed"), [None, [[[["A"], ["A"]]]]])
        self.assertEqual([each.effects for each in (done, *new)], [["a", "undo a"], ["a"], ["a"]])

    def test_a_failed_child_runs_again_while_another_waits_but_an_abandoned_one_never(self):
        flow = self.flow()
        op, (failing, slow) = flow.children("kids", [refuse("no")], [transaction("a"), wait("never")])
        flow.script = [PIVOT, op]
        flow.start()
        failing.ends("compensated", "no")
        slow.waits_at("never")
        again = self.rerun_of(failing, 1, [transaction("b")])
        self.repair(flow, "retry-step", "kids")
        again.ends("completed")
        self.repair(flow, "retry-step", "kids", codes=(65,))
        self.repair(slow, "abandon")
        flow.is_stuck("refused_after_pivot")
        self.assertIn("A child was abandoned", self.db.cli("saga", "show", flow.id))
        self.repair(flow, "retry-step", "kids", codes=(65,))
        self.repair(flow, "answer", "kids", "ok", "--value=[[1], [2]]")
        self.assertEqual((flow.ends("completed"), again.effects, slow.effects), ([None, [[1], [2]]], ["b"], ["a"]))

    def test_a_removed_step_is_skipped(self):
        flow = self.flow(transaction("a"), transaction("b"), wait("go")).start()
        flow.waits_at("go")
        flow.deploy(transaction("a"), wait("go"))
        flow.is_stuck("definition_changed")
        self.repair(flow, "skip-step", "b")
        flow.waits_at("go")
        self.repair(flow, "cancel")
        flow.ends("cancelled", "cancelled")
        self.assertEqual(flow.effects, ["a", "b", "undo a"])

    def test_a_skipped_transaction_that_has_never_committed_is_not_undone(self):
        flow = self.flow(transaction("a"), transaction("b", retry_ms=[HOUR]), refuse("no")).plan("b", "error").start()
        flow.waits_at("b")
        self.repair(flow, "skip-step", "b")
        flow.ends("compensated", "no")
        self.assertEqual(flow.effects, ["a", "undo a"])

    def test_a_started_step_whose_input_has_changed_is_skipped_without_running(self):
        flow = self.flow(step("a", input=1, retry_ms=[HOUR])).plan("a", "error").start()
        flow.waits_at("a")
        flow.deploy(step("a", input=2, retry_ms=[HOUR]))
        flow.is_stuck("definition_changed")
        self.repair(flow, "skip-step", "a")
        self.assertEqual((flow.ends("completed"), flow.calls), ([None], ["a"]))

    def test_a_saga_is_resumed_after_an_invalid_result_or_the_loss_of_its_jobs(self):
        flow = self.flow(step("a"), sleep("nap", 300)).plan("a", "not_json").start()
        flow.is_stuck("invalid_result")
        self.repair(flow, "resume")
        flow.until(lambda row: "wait" in row or row["state"] == "completed")
        self.db.sql("DELETE FROM @outbox_deliveries WHERE status = 'pending'")
        time.sleep(0.3)
        self.repair(flow, "resume", codes=range(256))  # On a slow machine the timer has won, and the saga is over.
        flow.ends("completed")

    def test_a_completed_saga_is_compensated(self):
        flow = self.flow(transaction("a"), step("b")).start()
        flow.ends("completed")
        self.repair(flow, "compensate")
        flow.until(lambda row: row["state"] == "cancelled")
        self.assertEqual(flow.calls, ["a", "b", "undo b", "undo a"])

    def test_an_abandoned_child_fails_its_parent(self):
        flow = self.flow()
        op, (child,) = flow.children("kids", [transaction("a"), BUG])
        flow.script = [op]
        flow.start()
        child.is_stuck("handler_failed")
        self.repair(child, "abandon")
        flow.ends("compensated", "abandoned")
        self.assertEqual(child.effects, ["a"])

    def test_an_operator_fences_a_running_step(self):
        flow = self.flow(step("a"), transaction("b"))
        hold = flow.hold("a")
        flow.start()
        hold.wait()
        self.db.cli("saga", "abandon", flow.id, "--reason=test")
        hold.release()
        flow.settles()
        self.assertEqual((flow.row["state"], flow.calls), ("abandoned", ["a"]))


class Retention(Case):
    def family(self):
        flow = self.flow()
        op, (child,) = flow.children("kids", [step("a")])
        flow.script, flow.input = [step("a"), op, wait("go")], flow.input | {"name": "s3cr3t"}
        for each in (flow, child):
            each.plan("a", ("return", "s3cr3t"))
        flow.start().waits_at("go")
        return flow, child

    def finish(self, flow):
        flow.signal("go", "s3cr3t")
        flow.ends("completed")
        flow.settles()
        self.db.relay()

    def rows(self, *flows):
        return [row for flow in flows for statement in (
            "SELECT saga_data FROM @saga_instances WHERE id = ?", "SELECT reply FROM @saga_barrier WHERE saga_id = ?",
            "SELECT note FROM @saga_history WHERE instance_id = ?") for row, in self.db.sql(statement, flow.id)]

    def test_erasure_removes_all_data_of_a_finished_saga(self):
        flow, child = self.family()
        self.db.cli("erase", f"--saga=flow/{flow.key}", "--yes", codes=(75,))
        self.finish(flow)
        self.assertEqual(flow.request("get")["result"], ["s3cr3t", [["s3cr3t"]], ["go", "s3cr3t"]])
        self.db.cli("erase", f"--saga=flow/{flow.key}", "--yes")
        self.assertNotIn("s3cr3t", str(self.rows(flow, child)))
        self.assertEqual(self.db.sql("SELECT type FROM @outbox_events WHERE payload LIKE '%s3cr3t%' AND (payload LIKE ?"
                                     " OR payload LIKE ?)", f'%"{flow.key}"%', f"%{flow.id}%"), [])
        self.assertEqual([flow.request("get")[name] for name in ("state", "result")], ["completed", None])

    def test_the_errors_of_steps_and_of_the_function_are_stored_unless_that_is_off_and_are_erased(self):
        def errors(flow):
            return json.loads(self.db.cli("saga", "errors", flow.id, "--format=json"))["errors"]

        self.worker(queue := self.own_queue(), POSTRIDER_WORKER_KEEP_ERRORS="false")
        kept, dropped = (self.flow(step("a", retry_ms=[1, 1]), step("b"), BUG, **where)
                         .plan("a", "error", "error").start() for where in ({}, {"queue": queue}))
        for flow in (kept, dropped):
            flow.is_stuck("handler_failed")
        of_step, of_function = errors(kept)
        self.assertEqual((of_step["step"], of_function["step"], errors(dropped)), ("a", "b", []))
        self.assertIn("c4n4ry", of_step["message"])
        if LANGUAGE != "cpp":  # Its exceptions carry no stack trace.
            self.assertIn("c4n4ry", of_step["stack"])
        self.assertNotIn("c4n4ry", "".join(self.db.cli("saga", view, kept.id, "--format=json")
                                           for view in ("show", "trace")))
        for flow in (kept, dropped):
            flow.cancel()
            flow.ends("cancelled", "cancelled")
            flow.settles()
        self.db.sql("INSERT INTO @outbox_job_results (delivery_id, result)"
                    " SELECT id, '4711' FROM @outbox_deliveries WHERE serial_key = ? LIMIT 1", dropped.id)
        # No route takes the announcements `stuck` and `cancelled`, so those two events stay.
        self.assertIn("1 saga erased", self.db.cli("erase", f"--saga=flow/{kept.key}", "--yes", codes=(75,)))
        self.assertEqual(errors(kept), [])
        self.assertEqual(len(self.db.sql("SELECT 1 FROM @outbox_job_results WHERE result = '4711'")), 1)

    def test_the_timer_of_an_unfinished_saga_cannot_be_cancelled(self):
        flow = self.flow(wait("go", timeout_ms=10**7)).start()
        flow.waits_at("go")
        selection = f"--payload-contains={flow.id}", "--status=pending", "--name=saga.", "--format=json"
        flow.settles()
        [timer] = json.loads(self.db.cli("job", "list", *selection))["jobs"]
        self.db.cli("job", "cancel", timer["id"], codes=(65,))
        answer = json.loads(self.db.cli("job", "cancel", *selection, "--yes"))
        self.assertEqual(answer["changed"], 0)
        self.assertIn("postrider saga cancel", answer["detail"])
        flow.signal("go")
        flow.ends("completed")
        self.db.cli("job", "cancel", timer["id"])

    def test_a_purge_spares_a_child_until_its_parent_goes_and_leaves_no_row(self):
        flow, child = self.family()
        self.db.cli("saga", "purge", "--older-than=1ms")
        self.assertEqual(child.row["state"], "completed")
        self.finish(flow)
        never_started = self.flow()
        never_started.signal("go")
        never_started.settles()
        self.db.cli("saga", "purge", "--older-than=1ms")
        self.assertEqual(self.rows(flow, child, never_started), [])

    def test_a_purge_of_participants_spares_known_sagas_and_those_with_a_recent_step(self):
        flow, _ = self.family()
        kept = [(flow.id, "pay", 2020), ("slow", "pay", 2020), ("slow", "ship", 2037)]
        midnight = "T00:00:00.000000Z" if self.db.url.startswith("sqlite") else ""
        rows = kept + [(f"gone{number}", "pay", 2020) for number in range(210)]
        self.db.sql("INSERT INTO @saga_barrier (saga_id, step, state, round_no, code, reply, created_at) VALUES "
                    + ", ".join(f"('{saga}', '{step}', 'done', 0, 'made_up', '', '{year}-01-01{midnight}')"
                                for saga, step, year in rows))
        self.addCleanup(self.db.sql, "DELETE FROM @saga_barrier WHERE code = 'made_up'")
        self.db.cli("saga", "purge", "--older-than=30d")
        self.assertIn("210 rows", self.db.cli("saga", "purge", "--older-than=30d", "--participants"))
        self.assertEqual(len(self.db.sql("SELECT 1 FROM @saga_barrier WHERE code = 'made_up'")), len(kept))
        self.finish(flow)
