"""Crashes, outages, frozen workers, rolling deployments, restores and large sagas."""

import itertools
import json
import signal
import time

from stage import (
    BUG,
    FINISHED,
    HOUR,
    LONG_AGO,
    NOW,
    PIVOT,
    Case,
    Database,
    Flow,
    Worker,
    director,
    eventually,
    refuse,
    sleep,
    step,
    transaction,
    wait,
)


class Commits(Case):
    def sweep(self, fault, script_of, check):
        """Runs one saga for each of its commits, with the fault at that commit."""
        queue = self.own_queue()
        worker = self.worker(queue, ACTOR_COMMITS="1")
        for position in itertools.count(1):
            flow, commits = self.flow(queue=queue), itertools.count(1)
            children = script_of(flow)
            director.on_commit = lambda commits=commits, at=position: fault if next(commits) == at else None
            flow.start()
            flow.until(lambda row: worker.revive() or self.db.hurry() or row["state"] in FINISHED)
            eventually(lambda: worker.revive() or self.db.hurry() or not self.db.sql(
                "SELECT 1 FROM @outbox_deliveries WHERE queue = ? AND status IN ('pending', 'dispatched')", queue))
            with self.subTest(commit=position):
                check(flow, *children)
            if next(commits) <= position:
                return self.assertGreater(position, 5)

    def check_compensation(self, fault):
        def script_of(flow):
            flow.script = [transaction("a"), step("b"), transaction("c")]
            flow.plan("c", *[("refuse", "no")] * 2)
            return []

        def check(flow):
            flow.ends("compensated", "no")
            self.assertEqual(flow.effects, ["a", "undo a"])
            self.assertEqual([label for label, _ in itertools.groupby(flow.calls)], ["a", "b", "c", "undo b", "undo a"])
            self.assertEqual(len({act["idempotency_key"] for act in flow.acts} - {None}), 1)

        self.sweep(fault, script_of, check)

    def check_completion(self, fault):
        def script_of(flow):
            op, children = flow.children("kids", [transaction("a")])
            flow.script = [wait("go"), sleep("nap", 0), op, PIVOT]
            flow.signal("go", 1)
            return children

        def check(flow, child):
            self.assertEqual((flow.ends("completed"), child.effects), ([["go", 1], None, [["A"]], None], ["a"]))

        self.sweep(fault, script_of, check)


class LostAnswers(Commits):
    def test_the_answer_to_each_commit_is_lost(self):
        self.check_compensation("error_after")


class Crashes(Commits):
    def test_each_commit_fails(self):
        self.check_compensation("error_before")
        self.check_completion("error_before")

    def test_the_answer_to_each_commit_of_a_wait_is_lost(self):
        self.check_completion("error_after")

    def test_a_crash_before_each_commit(self):
        self.check_compensation("crash_before")
        self.check_completion("crash_before")

    def test_a_crash_after_each_commit(self):
        self.check_compensation("crash_after")
        self.check_completion("crash_after")

    def test_repeated_crashes_use_no_attempt_and_need_no_operator(self):
        queue = self.own_queue()
        flow, worker = self.flow(step("a"), queue=queue), self.worker(queue)
        holds = [flow.hold("a") for _ in range(6)]
        flow.start()
        for hold in holds:
            eventually(lambda hold=hold: self.db.hurry() or hold.arrived.is_set())
            worker.kill()
            worker.start()
        self.assertEqual(flow.ends("completed"), ["A"])

    def test_a_step_whose_worker_has_crashed_is_undone_after_a_cancellation(self):
        queue = self.own_queue()
        flow, worker = self.flow(step("a"), queue=queue), self.worker(queue)
        hold = flow.hold("a")
        flow.start()
        hold.wait()
        worker.kill()
        flow.cancel()
        worker.start()
        flow.ends("cancelled", "cancelled")
        self.assertEqual([(act["label"], act["result"]) for act in flow.acts], [("a", None), ("undo a", None)])


class Frozen(Case):
    def test_a_worker_that_wakes_after_the_compensation_commits_nothing_and_undoes_its_step_again(self):
        db = Database()  # All workers of a database need the same dead_after.
        timing = {"POSTRIDER_WORKER_HEARTBEAT": "500ms", "POSTRIDER_WORKER_DEAD_AFTER": "4s"}
        flows = [Flow(db, [transaction("a"), step("b"), transaction("c")]) for _ in range(2)]
        holds = [flow.hold("b") for flow in flows]
        self.workers = [frozen := Worker(db, **timing)]
        self.addCleanup(frozen.kill)
        for flow, hold in zip(flows, holds, strict=True):
            flow.start()
            hold.wait()
        frozen.send(signal.SIGSTOP)
        for flow in flows:
            flow.cancel()  # This comes first, or the other worker could run the step again.
        self.workers.append(other := Worker(db, **timing))
        self.addCleanup(other.kill)
        for flow in flows:
            flow.ends("cancelled", "cancelled")
        flows[1].plan("undo b", "error")
        for hold in holds:
            hold.release()
        frozen.process.send_signal(signal.SIGCONT)  # Its `postrider` stays frozen, so only the fence can stop it.
        flows[1].is_stuck("late_undo_failed")
        eventually(lambda: len(flows[0].calls) == 5)
        frozen.send(signal.SIGCONT)
        flows[0].ends("cancelled", "cancelled")
        for flow in flows:
            self.assertEqual([(act["label"], act["result"]) for act in flow.acts[2:]],
                             [("undo b", None), ("undo a", "A"), ("undo b", "B")])
            self.assertEqual((flow.effects, flow.row["state"]), (["a", "undo a"], "cancelled"))


class Outages(Case):
    def test_after_an_outage_a_signal_wins_only_if_it_was_sent_in_time(self):
        queue = self.own_queue()
        worker = self.worker(queue)
        early, late = (self.flow(wait("go", timeout_ms=HOUR), queue=queue).start() for _ in range(2))
        for flow in (early, late):
            flow.waits_at("go")
            flow.settles()
        worker.kill()
        early.signal("go")
        for flow in (early, late):
            self.db.sql(f"UPDATE @saga_instances SET next_timer_at = {NOW} WHERE id = ?", flow.id)
        self.db.sql(f"UPDATE @outbox_deliveries SET available_at = {LONG_AGO} WHERE queue = ? AND status = 'pending'"
                    " AND serial_key IS NULL", queue)
        time.sleep(0.01)  # SQLite's clock has milliseconds.
        late.signal("go")
        worker.start()
        self.assertEqual((early.ends("completed"), late.ends("completed")), ([["go", True]], [None]))

    def test_with_workers_alone_check_stays_green_and_sees_a_stuck_saga(self):
        db = Database()
        self.workers = [worker := Worker(db)]
        self.addCleanup(worker.kill)
        done, sleeping, broken = (Flow(db, [step("a"), *ops], saga="placed") for ops in ([], [sleep("nap")], [BUG]))
        done.start().ends("completed")
        sleeping.start().waits_at("nap")
        db.cli("check")
        broken.start().is_stuck("handler_failed")
        db.cli("check", codes=(1,))
        self.assertEqual(db.sql("SELECT type FROM @outbox_events WHERE routed_at IS NULL"), [])

    def test_two_versions_run_side_by_side(self):
        queue = self.own_queue()
        old, new = self.flow(queue=queue), self.flow(queue=queue)
        old.script = new.script = lambda version, _: [transaction("added")] * (version > 1) + [wait("go"), step("a")]
        for flow, version in ((old, "1"), (new, "2")):
            worker = self.worker(queue, ACTOR_VERSION=version)
            flow.start().waits_at("go")
            flow.settles()
            worker.kill()
        turns, worker = len(new.turns), self.worker(queue, ACTOR_VERSION="1")
        new.signal("go")
        new.is_left_alone()
        self.assertEqual((new.row["state"], len(new.turns)), ("waiting", turns))
        self.worker(queue, ACTOR_VERSION="2")
        new.until(lambda row: self.db.hurry() or row["state"] == "completed")
        new.settles()
        worker.kill()
        old.signal("go")
        old.ends("completed")
        self.assertEqual([(flow.calls, flow.request("get")["version"]) for flow in (old, new)],
                         [(["a"], 1), (["added", "a"], 2)])

    def test_after_a_restore_outside_steps_repeat_with_their_keys(self):
        flow = self.flow(transaction("a"), wait("go"), step("b"), transaction("c"), wait("end")).start()
        flow.waits_at("go")
        flow.settles()
        tables = {"@saga_instances": "id", "@saga_barrier": "saga_id", "@saga_history": "instance_id"}
        backup = {table: self.db.sql(f"SELECT * FROM {table} WHERE {column} = ?", flow.id)
                  for table, column in tables.items()}
        flow.signal("go")
        flow.waits_at("end")
        flow.settles()
        for table, column in tables.items():
            self.db.sql(f"DELETE FROM {table} WHERE {column} = ?", flow.id)
            for row in backup[table]:
                self.db.sql(f"INSERT INTO {table} VALUES ({', '.join('?' * len(row))})", *row)
        flow.signal("go")
        flow.signal("end")
        flow.ends("completed")
        self.assertEqual(flow.calls, ["a", "b", "c", "b", "c"])
        self.assertEqual(flow.acts[1], flow.acts[3])


class Large(Case):
    def patiently(self, flow):
        """Waits while there is progress, or the saga's own turn runs: it starts all children in one transaction."""
        while flow.row["state"] not in FINISHED and not flow.row["stuck_reason"]:
            count = self.db.sql("SELECT count(*) FROM @saga_history")
            time.sleep(1)  # Counting without a pause would take the server's CPU from the saga.
            eventually(lambda count=count: flow.row["state"] in FINISHED or flow.row["stuck_reason"]
                       or self.db.sql("SELECT count(*) FROM @saga_history") != count
                       or self.db.sql("SELECT 1 FROM @outbox_deliveries WHERE status = 'dispatched' AND serial_key = ?",
                                      flow.id), 0.5)

    def test_a_thousand_children_cost_their_parent_few_turns(self):
        flow = self.flow()
        op, _ = flow.children("kids", *[[]] * 1000)
        flow.script = [op, refuse("no")]
        self.patiently(flow.start())
        flow.ends("compensated", "no")
        self.assertEqual(self.db.sql("SELECT state, count(*) FROM @saga_instances WHERE parent_id = ? GROUP BY state",
                                     flow.id), [("cancelled", 1000)])
        self.assertLess(len(flow.turns), 50)  # About 16 are expected.

    def test_limits_are_refused_clearly(self):
        many = self.flow({"op": "map", "name": "kids", "inputs": [None] * 10_001}).start()
        self.assertEqual(many.is_stuck("limit_exceeded")["stuck"]["step"], "kids")
        large = self.flow(*(step(f"s{number}") for number in range(17)))
        for op in large.script:
            large.plan(op["name"], ("return", "x" * (2**20 - 2)))
        self.patiently(large.start())
        self.assertEqual(large.is_stuck("limit_exceeded")["stuck"]["step"], "s16")
        parent = self.flow()
        op, children = parent.children("kids", *[[step("a")]] * 5)
        parent.script = [op]
        for child in children:
            child.plan("a", ("return", "x" * 1_000_000))
        self.assertEqual(parent.start().is_stuck("limit_exceeded")["stuck"]["step"], "kids")

    def test_a_saga_has_at_most_5000_steps(self):
        flow = self.flow(wait("s0")).start()
        progress = json.loads(flow.waits_at("s0")["progress"]) | {"entries": 4999 + 1}  # with the store's marker
        flow.settles()
        entry = {"kind": "sleep", "status": "ok", "code": "", "undo": "", "attempts": 0, "round": 0}
        rows = ", ".join(f"('{flow.id}', 'local/step/s{n}', 'done', 0, '{json.dumps(entry | {'n': n + 1})}', 'null',"
                         f" {LONG_AGO})" for n in range(1, 4999))
        self.db.sql(f"INSERT INTO @saga_barrier VALUES {rows}")
        self.db.sql("UPDATE @saga_instances SET progress = ? WHERE id = ?", json.dumps(progress), flow.id)
        flow.script = [*(sleep(f"s{n}") for n in range(1, 4999)), wait("s0"), transaction("last"), transaction("more")]
        flow.signal("s0")
        self.assertEqual((flow.is_stuck("limit_exceeded")["stuck"]["step"], flow.effects), ("more", ["last"]))
