"""The application whose sagas and jobs are in the databases since schema 18. A released client has started them.

A change of the saga's steps would make the recorded instances unreadable.

    shop.py work
    shop.py start PLAN...          each a JSON object, whose `name` is the key
    shop.py signal KEY=VALUE...
    shop.py start-refill PLAN...   likewise for the saga `refill`, which is there since schema 23
    shop.py signal-refill KEY=VALUE...
"""

import contextlib
import json
import os
import sqlite3
import sys
import urllib.parse

import postrider

STORE = os.environ["POSTRIDER_STORE"]
URL = urllib.parse.urlsplit(STORE)
worker = postrider.Worker()


def connect():
    if URL.scheme == "sqlite":
        return contextlib.closing(sqlite3.connect(URL.path, timeout=60))
    if URL.scheme == "postgresql":
        import psycopg2
        return contextlib.closing(psycopg2.connect(STORE))
    import pymysql
    return pymysql.connect(host=URL.hostname, port=URL.port, user=URL.username, database=URL.path[1:])


@worker.saga("order", connect, queue="shop")
def order(saga, plan):
    def note(db, effect):
        db.cursor().execute(f"INSERT INTO effects VALUES ('{plan['name']} {effect}')")
        return effect

    def refund(key, receipt):
        assert receipt == key, "the key or the result of the step has changed"

    saga.transaction("stock", lambda db: note(db, "taken"), undo=lambda db, done: note(db, f"un{done}"))
    saga.step("charge", lambda key: key, undo=refund, undo_retry_delays=[])
    if "hotel" in plan:
        saga.call("hotel", "hotel.book", {}, undo="hotel.cancel")
    parts = saga.map("parts", order, plan["parts"]) if "parts" in plan else []
    if "sleep" in plan:
        saga.sleep("pause", plan["sleep"])
    if not (plan["approved"] if "approved" in plan else saga.wait("approved")):
        raise postrider.Refused("not_approved")
    shipped = "+".join(["shipped", *parts])
    saga.transaction("ship", lambda db: note(db, shipped), undo=lambda db, _: note(db, "recalled"))
    return plan["name"]


def note_effect(db, effect):
    db.cursor().execute(f"INSERT INTO effects VALUES ('{effect}')")


@worker.saga("refill", connect, queue="shop")
def refill(saga, plan):
    """While the file `unpatched` exists, this is the code from before the patch."""
    saga.transaction("reserve", lambda db, order: note_effect(db, "{name} reserved {count}".format(**order)),
                     input=plan, undo=lambda db, order, _: note_effect(db, "{name} freed {count}".format(**order)))
    if not os.path.exists("unpatched") and saga.patched("inspection"):
        saga.transaction("inspect", note_effect, input=f"{plan['name']} inspected")
    price = saga.step("price", lambda _, count: 10 * count, input=plan["count"])
    if not saga.wait("approved"):
        raise postrider.Refused("not_approved")
    saga.transaction("pay", note_effect, input=f"{plan['name']} paid {price}")


@worker.job("locate")
def locate(_job):
    raise ValueError("no such warehouse")


@worker.job("add")
def add(job):
    if job.payload.get("needs_repair") and not os.path.exists("repaired"):
        raise postrider.Fail("broken")
    return {"sum": sum(job.payload["numbers"])}


worker.schedule("declared", "add", {"numbers": [2, 29]}, cron="0 0 29 2 *", timezone="Europe/Berlin", queue="shop")


def main(mode, *words):
    if mode == "work":
        worker.work(STORE, queues=["shop"])
        return
    saga = refill if mode.endswith("-refill") else order
    with connect() as db:
        if URL.scheme != "postgresql":
            db.cursor().execute("BEGIN IMMEDIATE" if URL.scheme == "sqlite" else "BEGIN")
        for word in words:
            if mode.startswith("start"):
                plan = json.loads(word)
                postrider.start_saga(db, saga, plan["name"], plan)
            else:
                key, value = word.split("=")
                postrider.signal(db, saga, key, "approved", json.loads(value))
        db.commit()


if __name__ == "__main__":
    main(*sys.argv[1:])
