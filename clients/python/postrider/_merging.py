"""Sends several statements in one round trip. Only psycopg 3 can include BEGIN, and returns the result of each."""

import importlib
import sys
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from typing import Any

from ._statements import Rows, Statement

PSYCOPG_IDLE = 0
PSYCOPG_FATAL_ERROR = 7
COMMIT: Statement = ("COMMIT", ())


class Script(str):
    """Statements without placeholders. Its result has a row for each, with psycopg's `PGresult`."""


def can_begin_in_script(connection: Any) -> bool:
    return bool(connection.pgconn.transaction_status == PSYCOPG_IDLE and not connection.pgconn.pipeline_status)


def has_pipelines() -> bool:
    """They need psycopg 3.1 and libpq 14."""
    pipeline = getattr(sys.modules["psycopg"], "Pipeline", None)
    return bool(pipeline and pipeline.is_supported())


@contextmanager
def collecting(errors: list[Exception]) -> Iterator[None]:
    """If an error left a pipeline's block, psycopg would log a warning about the statements that were skipped."""
    try:
        yield
    except Exception as error:
        errors.append(error)


def merged_begin(connection: Any) -> str:
    """Returns the BEGIN that psycopg would send."""
    words = ["BEGIN"]
    if connection.isolation_level is not None:
        words.append(f"ISOLATION LEVEL {connection.isolation_level.name.replace('_', ' ')}")
    if connection.read_only is not None:
        words.append("READ ONLY" if connection.read_only else "READ WRITE")
    if connection.deferrable is not None:
        words.append("DEFERRABLE" if connection.deferrable else "NOT DEFERRABLE")
    return " ".join(words)


def running(connection: Any, script: Script) -> Generator[Any, Any, Rows]:
    """The argument of `connection.wait`.

    A cursor would first send a BEGIN of its own. Autocommit would prevent that, but it would also commit what a handler
    writes after a ROLLBACK statement.
    """
    connection.pgconn.send_query(script.encode())
    results = yield from sys.modules["psycopg.generators"].execute(connection.pgconn)
    for result in results:
        if result.status == PSYCOPG_FATAL_ERROR:
            raise importlib.import_module("psycopg.errors").error_from_result(result, connection.info.encoding)
    return [(result,) for result in results]
