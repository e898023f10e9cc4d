"""The built program on a database of its own, for the tests of long-lived handlers and of `receive`."""

import base64
import contextlib
import hmac
import http.client
import json
import os
import pathlib
import signal
import sqlite3
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.parse

HERE = pathlib.Path(__file__).resolve().parent
SOURCE = HERE.parents[2]
BUILD = pathlib.Path(os.environ.get("POSTRIDER_TEST_BUILD_DIR", SOURCE / "build/release"))
PROGRAM = os.path.abspath(os.environ.get("POSTRIDER", BUILD / "bin/postrider"))
WORKER = (PROGRAM, "worker", "--queue", "conformance")
RECEIVER = (PROGRAM, "receive", "--listen", "127.0.0.1:0", "--consumer", "billing")
REFERENCE_HANDLER = [sys.executable, "-B", str(HERE / "reference_handler.py")]
TIMEOUT = 60  # seconds; a test that runs into it fails
WEBHOOK_KEY = b"a key that only these tests use."


class Process:
    """A process that leads its own group, with its standard error in a file."""

    def __init__(self, words, log, **options):
        self.log = log
        with log.open("wb") as file:
            options = {"stdin": subprocess.DEVNULL, "stdout": file} | options
            self.popen = subprocess.Popen(words, stderr=file, start_new_session=True, **options)

    def output(self):
        return self.log.read_text(errors="replace")

    def records(self, kind):
        """A handler's own output can precede a record on its line."""
        lines = self.output().split("\n")[:-1]
        return [json.loads(line[line.index('{"time"'):]) for line in lines if f'"kind":"{kind}"' in line]

    def wait(self):
        return self.popen.wait(TIMEOUT)

    def stop(self):
        self.popen.terminate()
        return self.wait()

    def kill(self):
        if self.popen.poll() is None:
            os.killpg(self.popen.pid, signal.SIGKILL)
        self.wait()


def is_running(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


def post_webhook(url, message_id, body, headers=None, key=WEBHOOK_KEY, age=0, prefix="webhook", chunked=False):
    """Signs as Standard Webhooks describes it, and returns the status."""
    at = str(int(time.time()) - age)
    signature = base64.b64encode(hmac.digest(key, f"{message_id}.{at}.".encode() + body, "sha256")).decode()
    signed = {f"{prefix}-id": message_id, f"{prefix}-timestamp": at, f"{prefix}-signature": f"v1,{signature}",
              "content-type": "application/json"}
    with contextlib.closing(http.client.HTTPConnection(urllib.parse.urlsplit(url).netloc, timeout=TIMEOUT)) as line:
        line.request("POST", "/hooks", iter([body[:3], body[3:]]) if chunked else body, signed | (headers or {}))
        return line.getresponse().status


class ProgramTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.processes = []
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("POSTRIDER_")}
        self.environment = inherited | {
            "POSTRIDER": PROGRAM, "POSTRIDER_STORE": self.create_store(), "CONFORMANCE_DIR": str(self.folder),
            "POSTRIDER_LOG_FORMAT": "json", "POSTRIDER_WORKER_POLL": "20ms", "POSTRIDER_WORKER_HEARTBEAT": "200ms",
            "POSTRIDER_WORKER_DEAD_AFTER": "2m", "POSTRIDER_RELAY_STORE_TIMEOUT": "1m",
            "POSTRIDER_RELAY_LEASE_TIME": "2m",
            "POSTRIDER_RECEIVE_WEBHOOK_SECRETS": "whsec_" + base64.b64encode(WEBHOOK_KEY).decode()}
        self.cli("migrate")

    def create_store(self):
        return f"sqlite:{self.folder}/app.db"

    def eventually(self, condition):
        """Returns the first true result of `condition`."""
        deadline, pause = time.monotonic() + TIMEOUT, 0.02
        while not (result := condition()):
            if time.monotonic() > deadline:
                self.fail("timed out\n" + "\n".join(each.output()[-4000:] for each in self.processes))
            time.sleep(pause)
            pause = min(pause * 1.1, 0.2)
        return result

    def cli(self, *words, code=0, stdin=b""):
        done = subprocess.run([PROGRAM, *words], env=self.environment, input=stdin, capture_output=True,
                              timeout=TIMEOUT, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return (done.stderr if code else done.stdout).decode()

    def cli_json(self, *words, **options):
        return json.loads(self.cli(*words, "--format", "json", **options))

    def spawn(self, *words, **options):
        process = Process(words, self.folder / f"{len(self.processes)}.log", env=self.environment, **options)
        self.processes.append(process)
        self.addCleanup(process.kill)
        return process

    def await_record(self, process, kind, count=1):
        def find():
            ended = process.popen.poll() is not None
            found = process.records(kind)
            self.assertTrue(len(found) >= count or not ended, process.output())
            return len(found) >= count and found[count - 1]
        return self.eventually(find)

    def listen(self, *words):
        """Starts a receiver of webhooks, and returns it with its URL."""
        receiver = self.spawn(*RECEIVER, *words)
        return receiver, self.await_record(receiver, "receiver_started")["from"]

    def sql(self, statement, *values):
        connection = sqlite3.connect(self.folder / "app.db", timeout=TIMEOUT, isolation_level=None)
        with contextlib.closing(connection) as database:
            database.row_factory = sqlite3.Row
            return database.execute(statement, values).fetchall()

    def enqueue(self, job, *words, payload=b"{}"):
        """Returns the job's id."""
        return self.cli_json("job", "enqueue", job, "--queue", "conformance", "--payload", "-", *words,
                             stdin=payload)["id"]

    def job(self, job_id):
        return self.sql("SELECT * FROM outbox_deliveries WHERE id = ?", job_id)[0]

    def await_job(self, job_id, **expected):
        def matching():
            row = self.job(job_id)
            return all(row[name] == value for name, value in expected.items()) and row
        return self.eventually(matching)

    def start_waiting_job(self, *words):
        """Returns once the conformance handler runs it."""
        job = self.enqueue("wait", *words)
        self.eventually((self.folder / self.job(job)["event_id"]).exists)
        return job


class HandlerTest(ProgramTest):
    def connect(self, *words, command=WORKER, **hello):
        """This process is the handler. Returns the frame `ready`."""
        self.worker = self.spawn(*command, *words, "--stdio", "-", stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.enterContext(self.worker.popen.stdout)
        self.enterContext(self.worker.popen.stdin)
        self.send({"type": "hello", "protocol": 1} | hello)
        return self.read()

    def send(self, frame):
        text = frame if isinstance(frame, bytes) else json.dumps(frame).encode()
        self.worker.popen.stdin.write(b"\x1e" + text + b"\n")
        self.worker.popen.stdin.flush()

    def read(self):
        return json.loads(self.worker.popen.stdout.readline())

    def run_job(self, *words):
        job = self.enqueue("any", *words)
        return job, self.read()["id"]
