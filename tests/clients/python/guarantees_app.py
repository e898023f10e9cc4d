"""The application of tests/guarantees, whose README.md describes it."""

import contextlib
import json
import os
import select
import signal
import socket
import sqlite3
import urllib.parse
from collections.abc import Callable
from typing import Any

import postrider

COLUMN, URL = os.environ["APP_COLUMN"], urllib.parse.urlsplit(os.environ["APP_URL"])
POLICY: dict[str, Any] = {}
if timeout_ms := os.environ["APP_TIMEOUT_MS"]:
    POLICY["timeout"] = int(timeout_ms) / 1000
if delays_ms := os.environ["APP_RETRY_DELAYS_MS"]:
    POLICY["retry_delays"] = [delay / 1000 for delay in json.loads(delays_ms)]
ON_FAILED = {"on_failed": "skip"} if os.environ["APP_ON_FAILED"] else {}
worker = postrider.Worker()


def connect() -> Any:
    if URL.scheme == "sqlite":
        return contextlib.closing(sqlite3.connect(URL.path, timeout=60))
    if URL.scheme == "postgresql":
        import psycopg
        return psycopg.connect(URL.geturl())
    import pymysql
    return pymysql.connect(host=URL.hostname, port=URL.port, user=URL.username, database=URL.path[1:],
                           ssl_disabled=True)


def ask(item: str, should_stop: Callable[[], bool], failure: type[Exception]) -> None:
    with socket.create_connection(("127.0.0.1", int(os.environ["APP_DIRECTOR"]))) as director:
        director.sendall(f"GET /{item} HTTP/1.0\r\n\r\n".encode())
        while not select.select([director], [], [], 0.05)[0]:
            if should_stop() and not os.environ["APP_IGNORES_STOP"]:
                raise postrider.Cancelled
        response = director.recv(4096, socket.MSG_WAITALL)
    if response.endswith(b"crash"):
        os.kill(os.getpid(), signal.SIGKILL)
    if response.endswith(b"error"):
        raise ConnectionError("The service is down.")
    if not response.endswith(b"done"):
        raise failure("refused")


def take_effect(tx: Any, item: str) -> None:
    tx.cursor().execute(f"INSERT INTO effects (item) VALUES ('{item}')")


take_effect_once = postrider.inbox(connect)(lambda attempt, tx: take_effect(tx, attempt.payload))


def handle(attempt: postrider.Attempt[str]) -> object:
    try:
        ask(attempt.payload, lambda: attempt.cancelled, postrider.Fail)
    except postrider.Cancelled:
        if os.environ["APP_RETURNS_AT_STOP"]:
            return None
        raise
    return take_effect_once(attempt)


def take_steps(saga: postrider.Saga[Any], key: str) -> None:
    saga.pivot()
    for item in (f"{key}1", f"{key}2", f"{key}3"):
        saga.wait(item, name=f"wait {item}")
        saga.step(item, lambda _key, item: ask(item, lambda: False, postrider.Refused), input=item, **POLICY)
        saga.transaction(f"effect {item}", take_effect, input=item)


for name in os.environ["APP_HANDLERS"].split():
    if COLUMN == "subscriber":
        worker.job(name, on=f"{name}.*", **POLICY, **ON_FAILED)(handle)
    elif COLUMN == "message":
        worker.message(f"{name}.item")(handle)
    elif COLUMN == "saga":
        worker.saga(name, connect)(take_steps)
    else:
        worker.job(name)(handle)

if COLUMN == "message":
    worker.receive()
else:
    worker.work(relay=COLUMN == "job_route")
