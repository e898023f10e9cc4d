"""Sagas whose service is down for longer than all their retries, and sagas that run out of time."""

import collections

from stage import HOUR, NOW, PIVOT, Case, Flow, call, eventually, refuse, step, transaction, wait


class Bank:
    """While it is down, it takes a charge but loses the answer, and refunds nothing."""

    def __init__(self):
        self.is_down, self.charges = True, {}

    def serve(self, question):
        if question["label"] == "charge":
            self.charges[question["idempotency_key"]] = question["input"]
        elif not self.is_down:
            self.charges.pop(question["idempotency_key"], None)
        return {"then": "error" if self.is_down else "return", "value": None}


class Booking(Flow):
    def __init__(self, db, bank, cents):
        super().__init__(db, [transaction("seat"), step("charge", input=cents, undo_retry_ms=[HOUR])])
        self.bank = bank

    def act(self, question):
        answer = super().act(question)
        return self.bank.serve(question) if question["label"].endswith("charge") else answer


class Hundred(Case):
    def test_a_hundred_sagas_outlast_an_outage_without_an_operator(self):
        def an_hour_passes():
            for job, in self.db.sql("SELECT id FROM @outbox_deliveries WHERE status = 'pending'"):
                self.db.sql(f"UPDATE @outbox_deliveries SET available_at = {NOW} WHERE id = ? AND status = 'pending'",
                            job)

        def all_reach(state, undos):
            for flow in flows:
                eventually(lambda flow=flow: flow.calls.count("undo charge") >= undos, 0.02)
                flow.settles()
            self.assertEqual({(flow.row["state"], flow.calls.count("undo charge")) for flow in flows}, {(state, undos)})

        def ledger():
            keys = {flow.key for flow in flows}
            rows = self.db.sql("SELECT saga_key, label FROM effects")
            return sum(bank.charges.values()), collections.Counter(label for key, label in rows if key in keys)

        bank = Bank()
        flows = [Booking(self.db, bank, cents).start() for cents in range(1, 101)]
        all_reach("running", 1)
        an_hour_passes()
        all_reach("undo_failed", 2)
        self.assertEqual(ledger(), (5050, {"seat": 100}))
        bank.is_down = False
        an_hour_passes()
        all_reach("compensated", 3)
        self.assertEqual(ledger(), (0, {"seat": 100, "undo seat": 100}))
        self.assertEqual({flow.row["stuck_reason"] for flow in flows}, {""})


class SlowUndos(Case):
    def test_an_undo_stays_reported_while_it_is_retried_and_is_announced_once(self):
        for kind in (step, transaction):
            flow = self.flow(transaction("a"), kind("b", undo_retry_ms=[HOUR]), refuse("no"))
            flow.plan("undo b", *["error"] * 4).start()
            for failures, reason in enumerate(["", "undo_failed", "undo_failed", "undo_failed"], 1):
                eventually(lambda flow=flow, failures=failures: flow.calls.count("undo b") == failures, 0.02)
                flow.settles()
                self.assertEqual((flow.row["stuck_reason"], "undo a" in flow.calls), (reason, False))
                flow.fire_timers()
            flow.ends("compensated", "no")
            self.assertEqual(len(flow.events("saga.flow.stuck")), 1)
            self.assertEqual([line for line in flow.history if line.startswith("state")], [
                "state running -> compensating", "state compensating -> undo_failed",
                "state undo_failed -> compensating", "state compensating -> compensated"])

    def test_an_undo_command_is_sent_until_it_is_answered(self):
        flow = self.flow(call("a")).start()
        flow.command("a.do")
        for count in (1, 2, 3):
            flow.fire_timers()
            self.assertEqual(flow.command("a.undo", count), flow.command("a.undo"))
        flow.is_stuck("undo_failed")
        flow.reply(flow.command("a.undo"))
        flow.ends("compensated", "timeout")


class Deadlines(Case):
    def pass_deadline(self, flow, until="status = 'completed'"):
        [(job,)] = self.db.sql("SELECT d.id FROM @outbox_deliveries AS d JOIN @outbox_events AS e"
                               " ON e.seq = d.event_seq WHERE e.payload LIKE ?", f"%{flow.id}%-1}}")
        self.db.sql(f"UPDATE @outbox_deliveries SET available_at = {NOW} WHERE id = ? AND status = 'pending'", job)
        eventually(lambda: self.db.sql(f"SELECT 1 FROM @outbox_deliveries WHERE id = ? AND {until}", job), 0.02)

    def test_a_saga_that_waits_is_compensated_with_its_children(self):
        flow = self.flow(saga="timed")
        children, [child] = flow.children("kids", [transaction("b"), wait("never")])
        flow.script = [transaction("a"), children | {"catch": "everything"}]
        flow.start()
        child.waits_at("never")
        self.pass_deadline(flow)
        flow.ends("compensated", "deadline")
        self.assertEqual((flow.effects, child.effects), (["a", "undo a"], ["b", "undo b"]))

    def test_a_running_step_ends_and_is_undone_with_its_result(self):
        flow = self.flow(step("a"), PIVOT, saga="timed")
        hold = flow.hold("a")
        flow.start()
        hold.wait()
        self.pass_deadline(flow)
        hold.release()
        flow.ends("compensated", "deadline")
        self.assertEqual([(act["label"], act["result"]) for act in flow.acts], [("a", None), ("undo a", "A")])

    def test_after_the_pivot_the_saga_is_reported_until_it_ends(self):
        flow = self.flow(PIVOT, step("a"), wait("b"), wait("c"), saga="timed")
        hold = flow.hold("a")
        flow.start()
        hold.wait()
        self.pass_deadline(flow, until="snoozes > 0")
        hold.release()
        flow.waits_at("b")
        self.pass_deadline(flow)
        flow.is_stuck("deadline_passed")
        flow.signal("b")
        self.assertEqual(flow.waits_at("c")["stuck_reason"], "deadline_passed")
        flow.signal("c")
        flow.ends("completed")
        self.assertEqual([headers["saga-code"] for _, headers in flow.events("saga.timed.stuck")], ["deadline_passed"])
        self.assertEqual(flow.calls, ["a"])

    def test_a_saga_that_has_ended_is_left_alone(self):
        flow = self.flow(step("a"), saga="timed").start()
        flow.ends("completed")
        before = flow.row
        self.pass_deadline(flow)
        flow.settles()
        self.assertEqual(flow.row, before)
