import os
import subprocess
import sys
from argparse import REMAINDER, ArgumentParser
from typing import Any

from django.core.management.base import BaseCommand, CommandError

from postrider import ProgramError, _program
from postrider.django import _checks, _settings


class Command(BaseCommand):
    help = "Runs a command of the program on this project's database, as in `manage.py postrider job list`."
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("words", nargs=REMAINDER, metavar="COMMAND")

    def handle(self, *args: str, **options: Any) -> None:
        chosen = _settings.options()
        names = {f"POSTRIDER_{key}": name for key, name in (("SCHEMA", chosen.SCHEMA), ("PREFIX", chosen.PREFIX))
                 if name}
        try:
            command = _program.command(options["words"] or ["--help"], "", "")
        except ProgramError as error:
            raise CommandError(error) from error
        environment = _program.environment(_settings.store_url()) | names
        if is_check_of_all_stores(options["words"]) and (problem := _checks.stray_work()):
            code = subprocess.call(command, env=environment)
            raise CommandError(problem, returncode=code or 1)
        if sys.platform == "win32":  # There, exec returns to the shell at once and loses the exit code.
            sys.exit(subprocess.call(command, env=environment))
        os.execvpe(command[0], command, environment)


def is_check_of_all_stores(words: list[str]) -> bool:
    """The program knows only the stores' databases, so it cannot find work in the project's main one."""
    flags = {word.partition("=")[0] for word in words}
    return words[:1] == ["check"] and not flags & {"--store", "--allow-other-tables", "--help", "-h"}
