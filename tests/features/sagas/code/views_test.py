"""What operators see of a saga, and the ways in which the program passes on replies and signals."""

import json
import os
import pty
import select
import subprocess

from stage import (
    BUG,
    BUILD,
    LONG_AGO,
    NAMES,
    NOW,
    PATIENCE,
    PIVOT,
    Case,
    Database,
    Flow,
    Worker,
    call,
    eventually,
    refuse,
    sleep,
    step,
    transaction,
    wait,
)


class Views(Case):
    def show(self, flow, *words):
        return json.loads(self.db.cli("saga", "show", flow.id, "--format=json", *words))

    def steps(self, flow):
        return [(each["step"], each["kind"], each["state"], each["attempts"], each["waits_for"])
                for each in self.show(flow)["steps"]]

    def test_they_have_each_step_and_what_the_saga_waits_for(self):
        flow = self.flow(transaction("a;<b>"), step("b", retry_ms=[1]), wait("answer", "yes", "no", timeout_ms=10**7))
        flow.plan("b", "error").start().waits_at("answer")
        self.assertEqual(self.steps(flow), [("a;<b>", "transaction", "ok", 1, None), ("b", "step", "ok", 2, None),
                                            ("answer", "wait", "waiting", 1, "signal yes or no")])
        shown = self.show(flow, "--data")
        self.assertEqual((shown["next_timer"], shown["next_timer_step"], shown["saga_data"]),
                         ("timeout", "answer", flow.input))
        listed = json.loads(self.db.cli("saga", "list", f"--key={flow.key}", "--format=json"))
        self.assertEqual([(each["id"], each["state"]) for each in listed], [(flow.id, "waiting")])
        self.assertIn(("flow", 1, "code"), [(each["saga"], each["version"], each["fingerprint"])
                                            for each in json.loads(self.db.cli("saga", "versions", "--format=json"))])
        trace = self.db.cli("saga", "trace", flow.id)
        self.assertIn("answer waits for signal yes or no", trace)
        self.assertNotIn("<b>", trace + self.db.cli("saga", "show", flow.id, "--format=mermaid"))
        self.db.cli("saga", "signal", flow.id, "answer")
        self.assertEqual(flow.ends("completed")[-1], ["yes", True])

    def test_they_have_each_steps_key_duration_children_and_values(self):
        flow = self.flow()
        op, children = flow.children("kids", [], [])
        flow.script = [step("a", input={"n": 2**64 - 1}, retry_ms=[1]), sleep("nap", 40), op, wait("go")]
        flow.plan("a", "error", ("return", "s3cr3t")).start().waits_at("go")
        a, nap, kids, go = self.show(flow)["steps"]
        self.assertEqual((a["key"], kids["children"], kids["child_ids"], go["duration_ms"]),
                         (flow.acts[0]["idempotency_key"], 2, [child.id for child in children], None))
        self.assertGreaterEqual(nap["duration_ms"], 30)
        text = self.db.cli("saga", "show", flow.id)
        self.assertEqual([part in text for part in (a["key"], children[1].id, "s3cr3t")], [True, True, False])
        a, _, kids, go = json.loads(self.db.cli("saga", "values", flow.id, "--format=json"))["steps"]
        self.assertEqual((a["input"], a["result"], a["error"], kids["input"], kids["result"], go["result"]),
                         (f'{{"n":{2**64 - 1}}}', '"s3cr3t"', "RuntimeError: c4n4ry", None, "[[],[]]", None))
        self.assertIn('result  "s3cr3t"', self.db.cli("saga", "values", flow.id))

    def test_an_operator_gives_values_and_replaces_a_result_only_while_the_saga_is_stuck(self):
        def operator(*words, codes=(0,)):
            flow.settles()
            self.db.cli("saga", words[0], flow.id, *words[1:], codes=codes)

        flow = self.flow(step("a"), wait("one"), call("b"), wait("two", "yes"), BUG).start()
        flow.waits_at("one")
        for words in (["signal", "one", "--value={"], ["signal", "one", "--value", ""],
                      ["answer", "a", "ok", "--value=1"], ["answer", "one", "refused", "--value=1"]):
            operator(*words, codes=(64, 65))
        for name, words in (("one", ["signal", "one", '--value={"by": "s3cr3t"}']),
                            ("b", ["answer", "b", "ok", f"--value=[{2**64 - 1}]"]),
                            ("two", ["answer", "two", "ok", "--value=2"])):
            flow.waits_at(name)
            operator(*words)
        flow.is_stuck("handler_failed")
        operator("answer", "a", "ok", '--value="other"')
        flow.deploy(*flow.script[:-1])
        self.assertEqual(flow.ends("completed"), ["other", ["one", {"by": "s3cr3t"}], [2**64 - 1], ["yes", 2]])
        self.assertEqual((flow.calls, "s3cr3t" in str(flow.history)), (["a"], False))

    def test_a_repair_works_on_a_filter(self):
        def repair(*words):
            return json.loads(self.db.cli("saga", "repair", *words, "--saga=placed", "--format=json"))

        stuck = [self.flow(step(name), refuse("no"), saga="placed").plan(f"undo {name}", ("fail", "gone"))
                 for name in "aab"]
        broken, early, late = (self.flow(*ops, saga="placed") for ops in ([BUG], [wait("x")], [PIVOT, wait("x")]))
        for flow in stuck:
            flow.start().is_stuck("undo_failed")
        broken.start().is_stuck("handler_failed")
        for flow in (early, late):
            flow.start().waits_at("x")
        for words in (["cancel", "--yes"], ["cancel", "--stuck"], ["signal", "--stuck", "--yes"]):
            self.db.cli("saga", "repair", *words, "--saga=placed", codes=(64,))
        counted = repair("retry-step", "--stuck", "--step=a", "--dry-run")
        self.assertEqual((counted["matched"], counted["changed"], stuck[0].row["state"]), (2, 2, "undo_failed"))
        self.assertEqual(repair("retry-step", "--stuck-reason=undo_failed", "--yes")["changed"], 3)
        for flow in stuck:
            flow.ends("compensated", "no")
        self.assertIn("Left 1 alone: the saga has passed its pivot",
                      repair("cancel", "--state=waiting", "--yes")["message"])
        early.ends("cancelled", "cancelled")
        repair("signal", "--state=waiting", "--step=x", "--value=7", "--yes")
        self.assertEqual((late.ends("completed"), broken.row["state"]), ([None, ["x", 7]], "needs_decision"))
        repair("abandon", "--stuck", "--reason=test", "--yes")
        broken.ends("abandoned")

    def test_a_filter_reaches_only_the_step_at_which_a_saga_was_counted(self):
        def repair(*words):
            return self.db.cli("saga", "repair", *words, "--saga=placed", "--yes")

        early = self.flow(wait("docs"), wait("approved"), saga="placed").start()
        broken = self.flow(step("charge"), BUG, saga="placed").start()
        early.waits_at("docs")
        broken.is_stuck("handler_failed")
        self.assertIn("Changed 0 of 0", repair("signal", "--state=waiting", "--step=approved"))
        self.assertIn("has a result", repair("answer", "--stuck", "--step=charge", "--outcome=ok", "--value=1"))

        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, theirs)
        asking = self.enterContext(subprocess.Popen(
            [BUILD / "bin/postrider", "saga", "repair", "skip-step", "--saga=placed", "--state=waiting",
             "--reason=test", f"--store={self.db.url}", *NAMES],
            stdin=theirs, stdout=subprocess.PIPE, stderr=theirs, text=True))
        self.addCleanup(asking.kill)
        prompt = b""
        while b"1 saga?" not in prompt:
            self.assertTrue(select.select([ours], [], [], PATIENCE)[0], prompt)
            prompt += os.read(ours, 1000)
        early.signal("docs")
        early.waits_at("approved")
        os.write(ours, b"y\n")
        self.assertIn("gone on to another step", asking.communicate(timeout=PATIENCE)[0])
        for flow in (early, broken):
            self.db.cli("saga", "abandon", flow.id, "--reason=test")

    def test_a_filter_leaves_a_wait_alone_whose_signal_no_worker_has_taken(self):
        worker = self.worker(queue := self.own_queue())
        flow = self.flow(wait("first", "approved"), wait("second", "approved"), queue=queue).start()
        flow.waits_at("first")
        worker.kill()
        outputs = [self.db.cli("saga", "repair", action, "--saga=flow", "--state=waiting", "--step=first", "--yes",
                               "--reason=test") for action in ("signal", "signal", "skip-step")]
        self.assertEqual(["already has its signal" in output for output in outputs], [False, True, True])
        self.assertEqual(len(self.db.sql("SELECT 1 FROM @saga_barrier WHERE saga_id = ? AND code = 'approved'",
                                         flow.id)), 1)
        self.db.cli("saga", "abandon", flow.id, "--reason=test")

    def test_check_reports_a_stuck_saga_and_a_dry_run_leaves_it(self):
        flow = self.flow(step("a"), refuse("no")).plan("undo a", ("fail", "gone")).start()
        flow.is_stuck("undo_failed")
        self.assertIn("saga", self.db.cli("check", codes=(1,)))
        self.assertIn(flow.id, self.db.cli("saga", "list", "--stuck"))
        self.db.cli("saga", "retry-step", flow.id, "a", "--dry-run")
        self.assertEqual(self.steps(flow), [("a", "step", "undo_failed", 1, "an operator")])

    def test_sagas_that_wait_in_a_served_queue_are_not_stuck(self):
        db = Database()
        self.workers = [worker := Worker(db, ACTOR_QUEUE="busy", POSTRIDER_WORKER_CONCURRENCY="1")]
        self.addCleanup(worker.kill)
        first, queued = (Flow(db, [step("a")], queue="busy") for _ in range(2))
        unserved = Flow(db, [], saga="placed", queue="bus")
        hold = first.hold("a")
        first.start()
        hold.wait()
        for flow in (queued, unserved):
            db.sql(f"UPDATE @saga_instances SET next_timer_at = {LONG_AGO} WHERE id = ?", flow.start().id)
        listed = json.loads(db.cli("saga", "list", "--stuck", "--format=json"))
        self.assertEqual([(each["id"], each["stuck_reason"]) for each in listed], [(unserved.id, "timer_overdue")])
        self.assertIsNone(json.loads(db.cli("saga", "show", queued.id, "--format=json"))["stuck_reason"])
        self.assertEqual(json.loads(db.cli("status", "--format=json"))["stuck_sagas"], 1)
        hold.release()
        queued.ends("completed")

    def test_check_reports_a_step_that_keeps_failing_before_its_retries_end(self):
        def is_reported():
            return "failing_sagas" in db.cli("check", codes=(0, 1))

        db = self.db
        flow = self.flow(step("a", retry_ms=[0] * 4 + [3_600_000] * 3)).plan("a", *["error"] * 6).start()
        for failures in (5, 6):
            flow.until(lambda _, failures=failures: any(f"attempt {failures}:" in line for line in flow.history))
            self.assertEqual(is_reported(), failures == 6)
            flow.fire_timers()
        flow.ends("completed")
        self.assertFalse(is_reported())

    def test_a_saga_whose_undo_keeps_crashing_its_worker_is_stuck_until_it_goes_on(self):
        def stuck():
            listed = json.loads(db.cli("saga", "list", "--stuck", "--format=json"))
            return [(each["id"], each["state"], each["stuck_reason"]) for each in listed]

        def count():
            return json.loads(db.cli("status", "--format=json"))["stuck_sagas"]

        def crash():
            hold = flow.hold("undo a")
            worker.revive()
            eventually(lambda: db.hurry() or worker.revive() or hold.arrived.is_set(), 0.02)
            worker.process.kill()
            worker.process.wait()
            eventually(lambda: not db.sql("SELECT 1 FROM @outbox_deliveries WHERE status = 'dispatched'"), 0.02)

        db = Database()
        self.workers = [worker := Worker(db)]
        self.addCleanup(worker.kill)
        Flow(db, [wait("go")]).start().waits_at("go")
        flow = Flow(db, [step("a"), wait("go"), refuse("no")]).start()
        flow.waits_at("go")
        flow.settles()
        worker.process.terminate()
        worker.process.wait()
        flow.signal("go")
        crash()
        self.assertEqual((stuck(), count()), ([], 0))
        # This spares the test the five crashes in between.
        db.sql("UPDATE @outbox_deliveries SET attempts = 3 WHERE serial_key = ? AND status = 'pending'", flow.id)
        crash()
        self.assertEqual((stuck(), count()), ([(flow.id, "compensating", "keeps_crashing")], 1))
        self.assertIn("crashes or hangs", db.cli("saga", "show", flow.id))
        self.assertIn("stuck_sagas", db.cli("check", codes=(1,)))
        self.assertIn("1 instance stuck in the state compensating: keeps_crashing", db.cli("top", "--iterations=1"))
        worker.start()
        flow.until(lambda row: db.hurry() or row["state"] == "compensated")
        flow.settles()
        self.assertEqual((stuck(), count()), ([], 0))

    def test_a_saga_whose_crashes_have_made_a_dead_letter_is_stuck_until_it_is_resumed(self):
        flow = self.flow(wait("go"), queue=self.own_queue()).start()
        self.db.sql("UPDATE @outbox_deliveries SET status = 'failed', attempts = 65, failure_code = 'oom_killed',"
                    f" finished_at = {NOW} WHERE serial_key = ?", flow.id)
        self.dead_letters = ["oom_killed"]
        self.assertIn(flow.id, self.db.cli("saga", "list", "--stuck"))
        self.db.cli("saga", "repair", "resume", "--saga=flow", "--stuck-reason=keeps_crashing", "--yes")
        self.assertNotIn(flow.id, self.db.cli("saga", "list", "--stuck"))

    def test_a_saga_beyond_its_pivot_cannot_be_cancelled(self):
        flow = self.flow(transaction("a"), PIVOT, wait("never")).start()
        flow.waits_at("never")
        for verb in ("cancel", "compensate"):
            self.db.cli("saga", verb, flow.id, codes=(64, 65))

    def test_a_reply_can_come_from_the_command_line_or_a_route_to_declared_sagas(self):
        (self.db.folder / "sagas.toml").write_text(
            '[[sagas]]\nname = "other"\nkey = "id"\n[[sagas.steps]]\nname = "a"\nsignal = "other.a"\n')
        (self.db.folder / "declared.toml").write_text(
            '[[routes]]\nname = "declared"\nevents = ["saga.flow.reply"]\nto = "sagas:sagas.toml"\n')
        flow = self.flow(call("a"), call("b")).start()
        command = flow.command("a.do")["saga-command-id"]
        self.db.cli("saga", "reply", flow.id, f"--command-id={command}", "--answer=ok", f"--payload=[{2**53 + 1}]")
        flow.reply(flow.command("b.do"), payload="7", relay=False)
        self.db.cli("relay", "--drain", "--config=declared.toml")
        self.assertEqual(flow.ends("completed"), [[2**53 + 1], 7])
