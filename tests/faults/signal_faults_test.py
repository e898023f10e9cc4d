"""Signals that mean nothing to a daemon, in numbers, and a daemon that is started twice."""

import contextlib
import pathlib
import signal

from harness import Deployment, eventually

JOBS = """
    [[routes]]
    name = "ship"
    events = ["order.*"]
    job = "ship"
    queue = "parcels"
    """


def children_of(process):
    """Zombies included."""
    children = []
    for thread in pathlib.Path(f"/proc/{process.pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # An idle thread has ended.
            children += (thread / "children").read_text().split()
    return children


class SignalFaults(Deployment):
    def test_F12_a_storm_of_signals_costs_no_attempt_and_a_thousand_children_are_reaped(self):
        self.configure(JOBS)
        relay = self.start("relay", "--loop")
        # `true` never reads its event, so the pipe to it breaks.
        worker = self.start("worker", "--queue", "parcels", "--concurrency", "16", "--exec", "true")
        self.sql("""WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 1000)
                    INSERT INTO outbox_events (type, payload) SELECT 'order.placed', '' || n FROM numbers""")

        def done_in_a_storm():
            for daemon in (relay, worker):
                for number in (signal.SIGPIPE, signal.SIGCHLD, signal.SIGSTOP, signal.SIGCONT):
                    daemon.process.send_signal(number)
            return len(self.receiver.accepted) >= 1000 and self.sql(
                "SELECT count(*) FROM outbox_deliveries WHERE kind = 'job' AND finished_at IS NOT NULL") == [(1000,)]
        eventually(done_in_a_storm, interval=0.005)

        self.assertEqual(self.sql("SELECT DISTINCT status FROM outbox_deliveries WHERE kind = 'job'"), [("completed",)])
        self.assertEqual(sorted(map(int, self.receiver.accepted)), list(range(1, 1001)))
        eventually(lambda: len(children_of(worker.process)) == 1)  # the guard against orphans
        self.assertEqual((relay.stop(), worker.stop()), (0, 0))

    def test_F8_a_relay_keeps_no_local_state_so_a_second_one_in_its_folder_stands_by(self):
        first = self.start("relay", "--loop")
        first.await_record("lease_gained")
        second = self.start("relay", "--loop")
        self.emit(payload="1")
        first.await_metric("events_routed_total", 1)
        second.await_metric("partitions_owned", 0)

        self.assertEqual(first.stop(), 0)
        self.emit(payload="2")

        second.await_metric("events_routed_total", 1)
        second.await_metric("position", 2)
        self.assertEqual(self.receiver.accepted, ["1", "2"])
