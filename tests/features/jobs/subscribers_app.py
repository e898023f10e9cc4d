"""A worker whose subscribers come from its argument. Each writes its events into the table `ledger`."""

import json
import os
import sqlite3
import sys
import time
import urllib.parse
from pathlib import Path

import postrider

URL, VERSION = os.environ["POSTRIDER_STORE"], json.loads(sys.argv[1])
worker = postrider.Worker(concurrency=4)


def connect():
    parts = urllib.parse.urlsplit(URL)
    if parts.scheme == "sqlite":
        return sqlite3.connect(parts.path, timeout=30)
    if parts.scheme.startswith("postgres"):
        return __import__("psycopg").connect(URL)
    return __import__("pymysql").connect(host=parts.hostname, port=parts.port, user=parts.username,
                                         password=parts.password or "", database=parts.path[1:])


def handler_of(account):
    @postrider.inbox(connect)
    def book(job, db):
        db.cursor().execute(f"INSERT INTO ledger (account, n) VALUES ('{account}', {job.payload})")

    def handle(job):
        if Path(f"{account}.refuses.{job.payload}").exists():
            raise postrider.Fail("refused")
        while Path(f"{account}.blocks.{job.payload}").exists():
            Path(f"{account}.blocked").touch()
            time.sleep(0.05)
        book(job)
        if Path(f"{account}.unconfirmed").exists():  # It is as if the worker had died after the commit.
            raise postrider.Snooze(0.2)
    return handle


for retired in VERSION.pop("retired", []):
    worker.retire(retired)
for kind in VERSION.pop("messages", []):
    worker.message(kind)(handler_of(kind))
for key, options in VERSION.items():
    worker.job(options.pop("name", key), **options)(handler_of(key))
worker.subscribe() if "subscribe" in sys.argv else worker.work(args=sys.argv[2:])
