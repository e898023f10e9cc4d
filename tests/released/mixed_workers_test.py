"""Serial keys, rates, turns and expiry hold while workers of the last release run beside today's.

POSTRIDER_TEST_RELEASED names the program of that release. Without it, today's program stands in for it.
"""

import collections
import os
import sys

import empty_databases
from harness import BUILD, eventually

TODAY = BUILD / "bin/postrider"
RELEASED = os.environ.get("POSTRIDER_TEST_RELEASED", TODAY)
CONCURRENCY = 3

# Notes when each job begins and ends. Jobs end only once the file `gate` exists.
HANDLER = r"""
import json, os, sys, threading, time
log = os.open("runs", os.O_WRONLY | os.O_APPEND | os.O_CREAT)
def send(**frame):
    os.write(1, b"\x1e" + json.dumps(frame).encode() + b"\n")
def run(frame):
    job = f"{sys.argv[1]} {frame['job']} {frame['event']['payload']}\n"
    os.write(log, f"begin {job}".encode())
    while time.sleep(0.005) or not os.path.exists("gate"):
        pass
    os.write(log, f"end {job}".encode())
    send(type="result", id=frame["id"], outcome="done")
send(type="hello", protocol=1, concurrency=100)
for frame in map(json.loads, sys.stdin):
    if frame["type"] == "run":
        threading.Thread(target=run, args=[frame], daemon=True).start()
"""


class MixedWorkers:
    def enqueue(self, queue: str, job: str, count: int, *options: str) -> None:
        (self.folder / "payloads").write_text("".join(f"{n}\n" for n in range(count)))
        self.cli("job", "enqueue", job, "--queue", queue, "--payloads", "@payloads", *options)

    def lines(self) -> list[list[str]]:
        return [line.split() for line in (self.folder / "runs").read_text().splitlines()]

    def work(self, queue: str, left: int = 0) -> list[list[str]]:
        """Runs both workers until `left` jobs are open. No job ends before each worker has begun one."""
        (self.folder / "runs").write_text("")
        (self.folder / "gate").unlink(missing_ok=True)
        workers = [self.start("worker", "--queue", queue, "--concurrency", str(CONCURRENCY),
                              "--stdio", sys.executable, "-c", HANDLER, name, program=program)
                   for name, program in [("old", RELEASED), ("new", TODAY)]]
        eventually(lambda: {line[1] for line in self.lines()} == {"old", "new"})
        (self.folder / "gate").touch()
        count = f"SELECT count(*) FROM outbox_deliveries WHERE queue = '{queue}' AND finished_at IS NULL"
        eventually(lambda: int(self.query(count)[0]) <= left, 0.2)
        for worker in workers:
            self.assertEqual(worker.stop(), 0)
        return self.lines()

    def check_serial_keys(self) -> None:
        limits = {"a": 1, "b": 1, "wide": 3}
        for key, limit in limits.items():
            self.enqueue("serial", key, 40, "--serial-key", key, "--serial-limit", str(limit))
        unfinished = {key: list(range(40)) for key in limits}
        for step, _, key, number in self.work("serial"):
            self.assertIn(int(number), unfinished[key][:limits[key]], f"{key} has run out of order")
            if step == "end":
                unfinished[key].remove(int(number))
        self.assertEqual(unfinished, {key: [] for key in limits})

    def check_rate(self) -> None:
        self.cli("queue", "limit", "rated", "30/24h")
        self.enqueue("rated", "send", 60)
        self.assertEqual(sum(line[0] == "begin" for line in self.work("rated", left=30)), 30)

    def check_turns_and_expiry(self) -> None:
        self.enqueue("fair", "stale", 10, "--expires-after", "1ms")
        self.enqueue("fair", "busy", 120, "--fairness-key", "busy")
        self.enqueue("fair", "quiet", 2, "--fairness-key", "quiet")
        begun = [job for step, _, job, _ in self.work("fair") if step == "begin"]
        self.assertEqual(collections.Counter(begun), {"busy": 120, "quiet": 2})
        self.assertEqual(begun[:60].count("quiet"), 2)
        self.assertEqual(self.query("SELECT count(*) FROM outbox_deliveries WHERE failure_code = 'expired'"), ["10"])

    def test_both_workers_keep_every_rule(self) -> None:
        self.environment["POSTRIDER_WORKER_POLL"] = "20ms"
        self.cli("migrate")
        self.check_serial_keys()
        self.check_rate()
        self.check_turns_and_expiry()


class Sqlite(MixedWorkers, empty_databases.Sqlite):
    pass


class Postgres(MixedWorkers, empty_databases.Postgres):
    pass


class Mysql(MixedWorkers, empty_databases.Mysql):
    pass


class Mariadb(MixedWorkers, empty_databases.Mariadb):
    pass
