"""Finds the `postrider` program and builds its command line."""

import os
import shutil
import sys
from collections.abc import Sequence
from pathlib import Path

from ._errors import ProgramError

BUNDLED = Path(__file__).parent / "program/bin/postrider"


def command(words: Sequence[str], schema: str, prefix: str) -> list[str]:
    program = os.environ.get("POSTRIDER") or (str(BUNDLED) if BUNDLED.exists() else "postrider")
    if not shutil.which(program):
        raise ProgramError(f"Cannot find the program {program}. Install the wheel that `make dist` builds, put"
                           " postrider on the PATH, or set POSTRIDER to its path.")
    return [program, *words, *(["--schema", schema] if schema else []), *(["--prefix", prefix] if prefix else [])]


def environment(store: str | None) -> dict[str, str]:
    """Passes the database URL in the environment, because other users of the host can read a command line."""
    return dict(os.environ) | ({"POSTRIDER_STORE": store} if store else {})


def main() -> None:
    """The `postrider` command of the wheel."""
    os.execv(BUNDLED, [str(BUNDLED), *sys.argv[1:]])
