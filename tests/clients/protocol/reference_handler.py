"""The conformance handler of docs/internals/handler-protocol.md, written without a client library."""

import base64
import json
import os
import pathlib
import queue
import signal
import subprocess
import sys
import threading
import traceback

FOLDER = pathlib.Path(os.environ["CONFORMANCE_DIR"])
GATHERED = threading.Barrier(4)
WRITING = threading.RLock()


class Attempt:
    def __init__(self, run, output):
        self.run, self.output = run, output
        self.cancelled, self.states = threading.Event(), queue.Queue()

    def update(self, **fields):
        send(self.output, {"type": "update", "id": self.run["id"]} | fields)
        return self.states.get()

    def work(self):
        try:
            result = behave(self.run.get("job", self.run["event"]["type"]), self) or {"outcome": "done"}
        except Exception as error:
            kind = type(error).__name__
            result = {"outcome": "retry", "code": "exception", "detail": kind,
                      "exception": {"type": kind, "traceback": traceback.format_exc()}}
        send(self.output, {"type": "result", "id": self.run["id"]} | result)


def behave(name, attempt):
    event = attempt.run["event"]
    match name:
        case "noop":
            pass
        case "echo":
            payload = event["payload"].encode() if "payload" in event else base64.b64decode(event["payload_base64"])
            (FOLDER / event["id"]).write_bytes(payload)
        case "fail":
            return {"outcome": "fail", "code": "refused", "detail": "on purpose"}
        case "retry":
            if attempt.run["attempt"] == 1:
                return {"outcome": "retry", "code": "later", "delay_ms": 10}
        case "snooze":
            return {"outcome": "snooze", "delay_ms": 3_600_000}
        case "throw":
            raise RuntimeError("conformance boom")
        case "print":
            print("conformance noise", end="", flush=True)
        case "steps":
            if attempt.run.get("checkpoint") != "page-2":
                attempt.update(percent=50, note="half")
                attempt.update(extend_ms=3_600_000)
                attempt.update(checkpoint="page-2")
                return {"outcome": "retry", "delay_ms": 10}
        case "wait":
            (FOLDER / event["id"]).touch()
            attempt.cancelled.wait()
            return {"outcome": "cancelled"}
        case "gather":
            GATHERED.wait()
        case "crash":
            os._exit(3)
        case _ if attempt.run.get("job"):
            return {"outcome": "snooze", "code": "no_handler", "delay_ms": 15_000}
        case _:
            return {"outcome": "fail", "code": "no_handler"}


def send(output, frame):
    with WRITING:
        os.write(output, b"\x1e" + json.dumps(frame).encode() + b"\n")


def serve(frames, output):
    send(output, {"type": "hello", "protocol": 1, "concurrency": 50})
    attempts = {}
    for frame in map(json.loads, frames):
        if frame["type"] == "run":
            attempts[frame["id"]] = Attempt(frame, output)
            threading.Thread(target=attempts[frame["id"]].work, daemon=True).start()
        elif frame["type"] == "cancel":
            attempts[frame["id"]].cancelled.set()
        elif frame["type"] == "state":
            attempts[frame["id"]].states.put(frame)


def main():
    if "POSTRIDER_STDIO" in os.environ:
        return serve(sys.stdin.buffer, sys.stdout.fileno())
    worker = subprocess.Popen([os.environ["POSTRIDER"], "worker", "--queue", "conformance", "--stdio", "-"],
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, process_group=0)
    signal.signal(signal.SIGTERM, lambda *_: send(worker.stdin.fileno(), {"type": "stop"}))
    serve(worker.stdout, worker.stdin.fileno())
    return 0 if worker.wait() == 0 else 1


if __name__ == "__main__":
    sys.exit(main())
