"""A worker of 0.3.0 beside today's, in a store that has its identity in its keys."""

import pathlib
import subprocess
import tempfile

from stage import BUILD, FINISHED, HOUR, LANGUAGE, PATIENCE, SOURCE, Case, Flow, Worker, derive, refuse, step


class MixedKeys(Case):
    def fails_once(self, queue: str) -> Flow:
        flow = self.flow(step("a", retry_ms=[HOUR]), refuse("no"), queue=queue).plan("a", "error").start()
        flow.waits_at("a")
        return flow

    def stop(self, worker: Worker) -> None:
        worker.process.terminate()
        worker.process.wait(PATIENCE)

    def test_all_attempts_of_a_step_and_its_undo_have_one_key(self) -> None:
        released = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run([SOURCE / "tests/released/build-client", BUILD, "862e8713", LANGUAGE, released, "all"],
                       check=True)
        queue = self.own_queue()
        worker = self.worker(queue)
        by_new = self.fails_once(queue)
        self.stop(worker)

        worker = self.worker(queue, source=released)
        by_old = self.fails_once(queue)
        by_new.fire_timers()
        by_new.is_left_alone()
        self.stop(worker)
        self.assertEqual(by_new.calls, ["a"])

        self.worker(queue)
        by_old.fire_timers()
        for flow, name in ((by_new, self.db.qualify("a")), (by_old, "a")):
            flow.until(lambda row: self.db.hurry() or row["state"] in FINISHED)
            flow.ends("compensated", "no")
            self.assertEqual([act["idempotency_key"] for act in flow.acts], [derive(flow.id, name, "action")] * 3)
