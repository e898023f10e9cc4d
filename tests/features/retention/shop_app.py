"""The application of erasure_test.py and receipts_test.py. It copies a customer's address wherever it can."""

import contextlib
import logging
import os
import pathlib
import sqlite3
import urllib.parse

import psycopg2
import pymysql

import postrider

logging.disable()  # What an application logs is its own business.
URL = urllib.parse.urlsplit(os.environ["POSTRIDER_STORE"])
worker = postrider.Worker()


def connect():
    if URL.scheme == "sqlite":
        return contextlib.closing(sqlite3.connect(URL.path, timeout=60))
    if URL.scheme == "postgresql":
        return contextlib.closing(psycopg2.connect(URL.geturl()))
    return pymysql.connect(host=URL.hostname, port=URL.port, user=URL.username, database=URL.path[1:])


@worker.saga("verify", connect)
def verify(saga, address):
    return saga.step("look_up", lambda _key: address)


@worker.saga("onboard", connect, announce=True)
def onboard(saga, customer):
    saga.transaction("welcome", lambda db: postrider.enqueue(db, "print", customer) and customer["address"])
    return saga.map("checks", verify, [customer["address"]])


@worker.job("invoice", on="customer.moved")
@postrider.inbox(connect)
def invoice(event, db):
    postrider.enqueue(db, "mail", event.payload, unique_key=event.payload["address"], retry_delays=[0.001],
                      completed_event="mail.sent")
    postrider.start_saga(db, onboard, event.aggregate[1], event.payload)


@worker.job("mail")
def mail(job):
    address = job.payload["address"]
    job.update(note=address, checkpoint=address)
    if job.number == 1:
        raise ValueError(address)
    with connect() as db:
        if URL.scheme != "postgresql":
            db.cursor().execute("BEGIN IMMEDIATE" if URL.scheme == "sqlite" else "BEGIN")
        postrider.enqueue(db, "print", job.payload, serial_key=address)
        db.commit()
    return address


@worker.job("print")
def print_letter(job):
    if job.payload.get("jams"):
        raise postrider.Fail("jam", job.payload["address"])


@postrider.inbox(connect)
def book(_attempt, db):
    db.cursor().execute("INSERT INTO bookings VALUES (100)")


@worker.job("pay")
@worker.job("charge", on="payment.due")
def pay(attempt):
    book(attempt)
    if not pathlib.Path("fixed").exists():
        raise postrider.Fail("bad_address")


worker.work()
