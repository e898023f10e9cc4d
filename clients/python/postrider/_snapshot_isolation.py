"""Keeps MariaDB from rolling back the transaction if our statement locks a row that is newer than its snapshot.

See docs/internals/writing.md.
"""

import re
from collections.abc import Callable
from functools import lru_cache

LOCKING = re.compile(r"INSERT|UPDATE|DELETE|SELECT.* (FOR UPDATE|LOCK IN SHARE MODE)$", re.DOTALL)
REAL_MYSQL = re.compile(r"8\.0\.(2[3-9]|[3-9]\d)|8\.[1-9]|9\.")
"""These need no comment. A proxy in front of MariaDB names an older version."""


@lru_cache(maxsize=16)
def comment_for(version: str) -> str:
    """Its number is the first version with the setting in the series of `version`, which may be empty."""
    series = ".".join(version.removeprefix("5.5.5-").split(".")[:2])
    since = {"10.11": 101108, "11.4": 110402}.get(series, 110501)
    return "" if REAL_MYSQL.match(version) else f"/*M!{since} SET STATEMENT innodb_snapshot_isolation=0 FOR */ "


def without_snapshot_isolation(sql: str, server_version: Callable[[], str]) -> str:
    return comment_for(server_version()) + sql if LOCKING.match(sql) else sql


def greeting_of(connection: object) -> str:
    """Returns the version that the server has announced to a driver's connection. That takes no round trip."""
    return str(getattr(connection, "get_server_info", str)())
