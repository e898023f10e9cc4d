"""Sagas of three transactions: postrider_sagas.py psycopg|sqlalchemy|sleep URL COUNT STARTERS. Prints seconds."""

import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any

import psycopg
import psycopg_pool
import sqlalchemy
from sqlalchemy.orm import sessionmaker

import postrider

mode, url, count, starters = sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4])
connect: Callable[[], Any]
if mode == "sqlalchemy":
    connect = sessionmaker(sqlalchemy.create_engine(url.replace("postgresql", "postgresql+psycopg", 1),
                                                    pool_size=10 + starters))
else:
    connect = psycopg_pool.ConnectionPool(url, min_size=10 + starters, open=True).connection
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


def start(n: int) -> None:
    with connect() as db, db.begin() if mode == "sqlalchemy" else db.transaction():
        postrider.start_saga(db, "sleeper" if mode == "sleep" else "three", n, n)


def run(numbers: range, watcher: psycopg.Connection[Any]) -> None:
    with ThreadPoolExecutor(starters) as threads:
        list(threads.map(start, numbers))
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
