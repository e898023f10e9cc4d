"""The application of markers_test.py. Without arguments it is a handler, and with a key it starts a saga."""

import contextlib
import logging
import os
import pathlib
import sys
from typing import Any

import psycopg2

import postrider

logging.disable()  # What an application logs is its own business.
worker = postrider.Worker()


def connect() -> contextlib.AbstractContextManager[Any]:
    return contextlib.closing(psycopg2.connect(os.environ["APP_DATABASE"]))


def keep(name: str, value: object) -> None:
    with pathlib.Path("handled", name).open("a") as file:
        print(value, file=file)


@worker.job("reset")
def reset(attempt: postrider.Attempt[dict[str, Any]]) -> str:
    keep("input", attempt.payload)
    if attempt.payload["fails"]:
        raise ValueError("c4n4ry-output")
    return "c4n4ry-output"


def decline(_key: str, _applicant: object) -> None:
    raise ValueError("c4n4ry-output")


@worker.saga("check", connect, announce=True)
def check(saga: postrider.Saga[Any], applicant: dict[str, str]) -> None:
    saga.step("score", decline, input=applicant, retry_delays=[3600])


@worker.saga("enrol", connect, announce=True)
def enrol(saga: postrider.Saga[Any], applicant: dict[str, str]) -> None:
    keep("input", applicant)
    saga.step("register", lambda _key, _applicant: "c4n4ry-output", input=applicant)
    saga.map("checks", check, [applicant])


if sys.argv[1:]:
    with connect() as connection, connection:
        postrider.start_saga(connection, enrol, sys.argv[1], {"passport": "c4n4ry-saga"})
else:
    keep("environment", dict(os.environ))
    worker.work()
