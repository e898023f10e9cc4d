"""Counts what a job in a batch costs PostgreSQL and the worker, with both under Callgrind."""

import json
import os
import pathlib
import re
import signal
import subprocess
import tempfile

import own_servers as servers
import psycopg2
from harness import Deployment, eventually, need

# In thousands, for PostgreSQL 15 and an optimized build.
LIMITS = {"enqueue": 150, "fetch and record": 305, "worker": 62, "purge": 145}
BATCH, FEW, MANY = 500, 1000, 3000
PROGRAMS = "/usr/lib/postgresql/15/bin"


def frame(**fields):
    return "\x1e" + json.dumps(fields, separators=(",", ":")) + "\n"


def run_jobs(program, jobs, environment):
    """It answers whole batches, so that their size does not depend on the machine."""
    with subprocess.Popen([*program, "worker", "--queue", "default", "--stdio", "-"], env=environment, text=True,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as worker:
        print(end=frame(type="hello", protocol=1, concurrency=BATCH), file=worker.stdin, flush=True)
        runs = (each["id"] for each in map(json.loads, worker.stdout) if each["type"] == "run")
        for _ in range(jobs // BATCH):
            results = [frame(type="result", id=next(runs), outcome="done") for _ in range(BATCH)]
            print(end="".join(results), file=worker.stdin, flush=True)
        print(end=frame(type="stop"), file=worker.stdin, flush=True)
        worker.stdout.read()


class JobInstructions(Deployment):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.folder.chmod(0o777)
        self.url = f"postgresql://postgres@/postgres?host={self.folder}"
        self.environment = os.environ | {
            "POSTRIDER_STORE": self.url, "POSTRIDER_RELAY_STORE_TIMEOUT": "5m", "POSTRIDER_WORKER_HEARTBEAT": "5m",
            "POSTRIDER_WORKER_DEAD_AFTER": "30m", "POSTRIDER_WORKER_HOUSEKEEPING": "false"}
        # valgrind needs a temporary folder, and the server's user may not write to that of the run.
        self.owner = {"cwd": self.folder, "user": "nobody" if os.geteuid() == 0 else None,
                      "env": os.environ | {"TMPDIR": str(self.folder)}}
        subprocess.run([need(f"{PROGRAMS}/initdb"), "-N", "-A", "trust", "-U", "postgres", "-E", "UTF8", "--no-locale",
                        "data"], check=True, stdout=subprocess.DEVNULL, **self.owner)

    def callgrind(self, name):
        return need("valgrind"), "-q", "--tool=callgrind", "--vgdb=no", f"--callgrind-out-file={self.folder}/{name}.%p"

    def take_count(self, name):
        total = 0
        for path in self.folder.glob(f"{name}.*"):
            total += sum(map(int, re.findall(r"(?m)^summary: (\d+)", path.read_text())))
            path.unlink()
        return total

    def on_server(self, work, *wrapper):
        """A process writes its count when it ends, so each step has a server of its own."""
        with servers.running(*wrapper, f"{PROGRAMS}/postgres", "-D", "data", "-k", self.folder, "-h", "", "-F",
                             "--autovacuum=off", "--jit=off", "--full_page_writes=off", **self.owner) as server:
            state = self.folder / "data/postmaster.pid"
            eventually(lambda: state.exists() and "ready" in state.read_text())
            work()
            server.send_signal(signal.SIGINT)
            server.wait()
        return self.take_count("server")

    def enqueue(self, jobs):
        with servers.Session(psycopg2.connect(self.url)) as session:
            for first in range(0, jobs, FEW):
                batch = [{"id": f"{jobs:016}{n:016}", "payload": json.dumps({"text": "x" * 288})}
                         for n in range(first, first + FEW)]
                session.run(f"""SELECT postrider_enqueue_jobs('{json.dumps(batch)}', '{{"job": "mail"}}')""")
            session.connection.commit()

    def count(self, jobs):
        worker = *self.callgrind("worker"), servers.PROGRAM
        steps = {"enqueue": lambda: self.enqueue(jobs),
                 "fetch and record": lambda: run_jobs(worker, jobs, self.environment),
                 "purge": lambda: self.assertIn(str(jobs), self.cli("purge", "--events", "--older-than", "1s"))}
        # Only the execution of statements counts, so it does not matter how many connections plan them.
        server = *self.callgrind("server"), "--toggle-collect=PortalRun"
        return {name: self.on_server(step, *server) for name, step in steps.items()} | {
            "worker": self.take_count("worker")}

    def test_a_job_stays_within_its_instructions(self):
        self.on_server(lambda: self.cli("migrate"))
        few, many = self.count(FEW), self.count(MANY)
        for step, limit in LIMITS.items():
            thousands = (many[step] - few[step]) / (MANY - FEW) / 1000
            print(f"{step}: {thousands:.0f} thousand instructions")
            with self.subTest(step):
                self.assertTrue(limit / 2 < thousands <= limit, thousands)
