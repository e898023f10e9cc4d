"""A handler for the tests of `receive`. It appends each attempt to a file, and does what the payload says."""

import json
import os
import pathlib
import sqlite3
import sys
import threading
import time

FOLDER = pathlib.Path(os.environ["CONFORMANCE_DIR"])


def send(frame):
    os.write(1, b"\x1e" + json.dumps(frame).encode() + b"\n")


def write_own_receipt(receipt):
    with sqlite3.connect(FOLDER / "app.db", timeout=60) as database:
        database.execute("INSERT INTO inbox_receipts (consumer, source, message_id, content_hash) VALUES (?, ?, ?, ?)",
                         (receipt["consumer"], receipt["source"], receipt["message_id"],
                          bytes.fromhex(receipt["content_hash"])))


def wish_in(payload):
    return json.loads(payload) if payload.startswith("{") else {}


def handle(run):
    with (FOLDER / "attempts").open("a") as file:
        file.write(json.dumps(run) + "\n")
    wish = wish_in(run["event"].get("payload", ""))
    result = {"outcome": "done", "code": wish.get("code")}
    while "until" in wish and not (FOLDER / wish["until"]).exists():
        time.sleep(0.02)
    if wish.get("receipt"):
        write_own_receipt(run["receipt"])
    if wish.get("crash"):
        os._exit(3)
    if run["attempt"] <= wish.get("retries", 0):
        result = {"outcome": "retry", "code": "later"}
    if "fail_without" in wish and not (FOLDER / wish["fail_without"]).exists():
        result = {"outcome": "fail", "code": "refused", "detail": "the file is missing"}
    if "unknown_without" in wish and not (FOLDER / wish["unknown_without"]).exists():
        result = {"outcome": "fail", "code": "no_handler"}
    send({"type": "result", "id": run["id"]} | result)


send({"type": "hello", "protocol": 1})
for frame in map(json.loads, sys.stdin):
    if frame["type"] == "run":
        threading.Thread(target=handle, args=[frame], daemon=True).start()
