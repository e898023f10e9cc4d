"""Finds and starts the `postrider` program."""

import logging
import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

from ._errors import ProgramError

BUNDLED = Path(__file__).parent / "program/bin/postrider"
WORD = re.compile(r"""(?:"[^"]*"|'[^']*'|[^ \t\r\n"'])+""")
QUOTED = re.compile(r"""(["'])(.*?)\1""", re.DOTALL)
CONTAINER = "docker run -i --rm -e POSTRIDER_STORE -e POSTRIDER_RECEIVE_FROM postrider:VERSION"


def locate() -> list[str]:
    """Looks in the variable POSTRIDER, then in the package, and then leaves it to the PATH.

    Unless the variable names a file, it is a command. Quotes keep a word together, and a backslash is an ordinary
    character, so that a path of Windows needs no escapes.
    """
    value = os.environ.get("POSTRIDER")
    if not value:
        return [str(BUNDLED) if BUNDLED.exists() else "postrider"]
    if os.path.isfile(value):
        return [value]
    words = [QUOTED.sub(r"\2", word) for word in WORD.findall(value)]
    if WORD.sub("", value).strip(" \t\r\n") or not words or not words[0]:
        raise ProgramError("POSTRIDER must be a path or a command. Start it with a program, and close each quote.")
    return words


def command(words: Sequence[str], schema: str, prefix: str) -> list[str]:
    program = locate()
    if not shutil.which(program[0]):  # The other words can hold a secret.
        advice = ("Install the wheel for Linux that `make dist` builds, put postrider on the PATH, or set POSTRIDER to"
                  " its path or to a command that runs it." if sys.platform == "linux" else
                  "Postrider's program runs only on Linux. Load the image that `make dist` builds into Docker, and set"
                  f" POSTRIDER to `{CONTAINER}`. See docs/start/laptop.md.")
        raise ProgramError(f"Cannot find the program {program[0]}. {advice}")
    return [*program, *words, *(["--schema", schema] if schema else []), *(["--prefix", prefix] if prefix else [])]


def environment(store: str | None) -> dict[str, str]:
    """Passes the database URL in the environment, because other users of the host can read a command line."""
    variables = dict(os.environ) | ({"POSTRIDER_STORE": store} if store else {})
    if sys.platform != "linux" and variables.get("POSTRIDER_STORE", "").startswith("sqlite:"):
        logging.getLogger("postrider").warning(
            "SQLite's locks do not reach into a virtual machine, so sharing the file with the program can corrupt it."
            " Use PostgreSQL or MySQL, or run the application in the container too.")
    return variables


def failure(verb: str, code: int) -> ProgramError:
    advice = " If POSTRIDER starts a container, it needs -i, and -e for each variable, such as POSTRIDER_STORE."
    return ProgramError(f"postrider {verb} failed with exit code {code}.{advice if len(locate()) > 1 else ''}")


class Child:
    """The program with --stdio. It has its own process group, so that Ctrl-C reaches only the application."""

    def __init__(self, words: Sequence[str], variables: Mapping[str, str]) -> None:
        self.is_wrapped = len(locate()) > 1
        flags = 0
        if sys.platform == "win32":
            flags = subprocess.CREATE_NEW_PROCESS_GROUP
        self.process = subprocess.Popen([*words, "--stdio", "-"], env=variables, stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, start_new_session=True, creationflags=flags)

    def signal(self) -> None:
        """Sends SIGTERM, except on Windows, where that would kill the child while handlers still run."""
        if sys.platform != "win32":
            self.process.send_signal(signal.SIGTERM)


def main() -> None:
    """The `postrider` command of the wheel."""
    os.execv(BUNDLED, [str(BUNDLED), *sys.argv[1:]])
