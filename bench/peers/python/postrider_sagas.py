"""Sagas of three transactions: postrider_sagas.py psycopg|sqlalchemy|sleep URL COUNT. Prints the seconds they took."""

import sys
import threading
import time
from collections.abc import Callable
from functools import partial
from typing import Any

import psycopg
import psycopg_pool
import sqlalchemy
from sqlalchemy.orm import sessionmaker

import postrider

mode, url, count = sys.argv[1], sys.argv[2], int(sys.argv[3])
connect: Callable[[], Any]
if mode == "sqlalchemy":
    connect = sessionmaker(sqlalchemy.create_engine(url.replace("postgresql", "postgresql+psycopg", 1), pool_size=11))
else:
    connect = psycopg_pool.ConnectionPool(url, min_size=11, open=True).connection
worker = postrider.Worker()


def write(n: int, db: Any) -> None:
    if mode == "sqlalchemy":
        db.execute(sqlalchemy.text("INSERT INTO effects VALUES (:n)"), {"n": n})
    else:
        db.execute("INSERT INTO effects VALUES (%s)", [n])


@worker.saga("three", connect)
def three(saga: postrider.Saga[Any], n: int) -> None:
    for step in "abc":
        saga.transaction(step, partial(write, n))


@worker.saga("sleeper", connect)
def sleeper(saga: postrider.Saga[Any], n: int) -> None:
    saga.sleep("long", 30 * 86400)


def run(numbers: range, watcher: psycopg.Connection[Any]) -> None:
    for n in numbers:
        with connect() as db, db.begin() if mode == "sqlalchemy" else db.transaction():
            postrider.start_saga(db, "sleeper" if mode == "sleep" else "three", n, n)
    ended = "state = 'waiting'" if mode == "sleep" else "finished_at IS NOT NULL"
    while watcher.execute(f"SELECT count(*) FROM saga_instances WHERE {ended}").fetchall() != [(numbers.stop,)]:
        time.sleep(0.02)


threading.Thread(target=worker.work, args=[url]).start()
with psycopg.connect(url, autocommit=True) as watching:
    run(range(1), watching)
    began = time.monotonic()
    run(range(1, count + 1), watching)
    print(time.monotonic() - began)
worker.stop()
