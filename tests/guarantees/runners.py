"""The processes that run handlers. README.md describes the application that each of them has."""

import dataclasses
import os
import pathlib
import sys

from harness import BUILD, SOURCE

PROGRAM = os.environ.get("POSTRIDER", BUILD / "bin/postrider")
CLIENTS, COMPILED = SOURCE / "tests/clients", BUILD / "tests/clients/work"
PYTHON_APP = (sys.executable, "-B", CLIENTS / "python/guarantees_app.py")

Words = tuple[str | pathlib.Path, ...]


@dataclasses.dataclass(frozen=True)
class Runner:
    name: str
    columns: tuple[str, ...]
    application: Words = ()  # It starts the program itself, or needs none.
    handler: Words = ()  # Otherwise the program is started with these arguments.
    endpoint: Words = ()  # Or it calls this server, whose last argument is a port.
    has_inbox: bool = True  # Its handlers write the table `effects`, together with a receipt.
    has_protocol: bool = True  # Its handlers can say that they lack a job, or have lost the database.

    def command(self, arguments: list[str]) -> Words:
        """`arguments` are those with which the program would do the column's work."""
        return self.application or (PROGRAM, *arguments, *(() if arguments[0] == "relay" else self.handler))


ANY_LANGUAGE = ("job", "job_route", "message")
CLIENT = (*ANY_LANGUAGE, "subscriber", "saga")

RUNNERS = {runner.name: runner for runner in (
    Runner("program", ("route", *ANY_LANGUAGE), handler=("--exec", pathlib.Path(__file__).with_name("handler")),
           has_inbox=False, has_protocol=False),
    Runner("stdio", CLIENT, handler=("--stdio", *PYTHON_APP)),
    Runner("cpp", ("route", *CLIENT), application=(BUILD / "tests/clients/cpp/cpp-actor", "guarantees")),
    Runner("python", CLIENT, application=PYTHON_APP),
    Runner("typescript", CLIENT, application=("node", COMPILED / "guarantees_app.mjs")),
    Runner("go", CLIENT, application=(COMPILED / "actor", "guarantees")),
    Runner("java", ANY_LANGUAGE, endpoint=(CLIENTS / "java/actor", COMPILED / "java", "guarantees"),
           has_protocol=False),
    Runner("php", ANY_LANGUAGE, handler=("--exec", "php", CLIENTS / "php/guarantees_app.php"), has_protocol=False),
)}
