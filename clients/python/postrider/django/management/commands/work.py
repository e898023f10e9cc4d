from argparse import ArgumentParser
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.db import connections

from postrider import ProgramError
from postrider.django import _app, _settings


class Command(BaseCommand):
    help = "Runs the jobs, tasks, schedules and sagas of the installed apps."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--queue", action="append", metavar="QUEUE[:WEIGHT]",
                            help="A queue to serve. It may be repeated. The default is the setting QUEUES, or else"
                                 " every queue that the project's definitions name.")
        parser.add_argument("--concurrency", type=int, help="The maximum number of concurrent jobs.")
        parser.add_argument("--relay", action="store_true", help="Also deliver events to their routes.")
        parser.add_argument("--idle-timeout", type=float, metavar="SECONDS",
                            help="Exit when no job has run for this long.")
        parser.add_argument("further", nargs="*", metavar="-- OPTION", help="Further options of `postrider worker`.")

    def handle(self, *args: str, **options: Any) -> None:
        worker = _app.loaded_worker()
        if options["concurrency"] is not None:
            if not 1 <= options["concurrency"] <= 1000:
                raise CommandError("--concurrency must be from 1 to 1000.")
            worker._concurrency = options["concurrency"]
        connections.close_all()
        try:
            worker.work(_settings.store_url(), queues=options["queue"] or _app.queues(), args=options["further"],
                        idle_timeout=options["idle_timeout"], relay=options["relay"])
        except ProgramError as error:
            raise CommandError(error) from error
