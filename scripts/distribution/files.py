"""Runs commands, and copies and archives files."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]


def run(*words: str | Path, **variables: str) -> str:
    """Returns the output of a command that has to succeed."""
    done = subprocess.run(words, env=os.environ | variables, stdout=subprocess.PIPE, text=True,
                          check=False)
    if done.returncode != 0:
        sys.exit(f"dist: {words[0]} failed with exit code {done.returncode}.\n{done.stdout}")
    return done.stdout


def copy(source: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(source, target)


def archive(folder: Path, file: Path, *names: str) -> None:
    run("tar", "--create", "--auto-compress", "--sort=name", "--owner=0", "--group=0",
        "--numeric-owner", "--file", file, "--directory", folder, *names)
