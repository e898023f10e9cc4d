import logging
import os
import sys
from argparse import ArgumentParser
from typing import Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError
from django.db import connections

from postrider import Error
from postrider._calls import job_log, log
from postrider.django import _app, _settings, _supervisor, _tenants


class Command(BaseCommand):
    help = "Runs the jobs, tasks, subscribers, schedules and sagas of the installed apps."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--queue", action="append", metavar="QUEUE[:WEIGHT]",
                            help="A queue to serve. It may be repeated. The default is the setting QUEUES, then"
                                 " worker.queues, and then every queue that the project's definitions name.")
        parser.add_argument("--concurrency", type=int, help="The maximum number of concurrent jobs.")
        parser.add_argument("--queue-concurrency", action="append", metavar="QUEUE=COUNT",
                            help="The maximum number of concurrent jobs from one queue, in each process. It may be"
                                 " repeated.")
        parser.add_argument("--relay", action="store_true", help="Also deliver events to their routes.")
        parser.add_argument("--idle-timeout", type=float, metavar="SECONDS",
                            help="Exit when no job has run for this long.")
        parser.add_argument("--reload", action="store_true", help="Restart when the code changes, for development.")
        parser.add_argument("--processes", type=int, metavar="COUNT",
                            help="Run this many worker processes, and replace those that crash or reach --max-jobs.")
        parser.add_argument("--max-jobs", type=int, metavar="COUNT",
                            help="Stop the process gracefully when this many attempts have ended.")
        parser.add_argument("further", nargs="*", metavar="-- OPTION", help="Further options of `postrider worker`.")

    def handle(self, *args: str, **options: Any) -> None:
        for name, maximum in (("concurrency", 1000), ("processes", 1000), ("max_jobs", 10**9)):
            if options[name] is not None and not 1 <= options[name] <= maximum:
                raise CommandError(f"--{name.replace('_', '-')} must be from 1 to {maximum}.")
        child = _supervisor.child_number()
        if child is None and (options["processes"] or options["reload"]):
            connections.close_all()
            sys.exit(_supervisor.Supervisor(options["processes"] or 1, options["reload"]).run())
        worker, store = _app.loaded_worker(), _settings.store_url()
        worker._jobs_left = options["max_jobs"]
        worker._concurrency = min(options["concurrency"] or worker._concurrency, options["max_jobs"] or sys.maxsize)
        if options["verbosity"] > (0 if settings.DEBUG else 1):
            show_finished_jobs()
        connections.close_all()
        limits = [f"--queue-concurrency={limit}" for limit in options["queue_concurrency"] or ()]
        further = options["further"]
        if not further:
            warn_of_unlisted_tenants()
        flags = {word.partition("=")[0] for word in further}
        if "--schema" in flags:  # With django-tenants, the schema has a default.
            worker._names = "", worker._names[1]
        if options["concurrency"] and "--concurrency" not in flags:
            limits.append(f"--concurrency={worker._concurrency}")  # A flag wins over worker.concurrency.
        try:
            worker.work(store, queues=options["queue"] or _settings.options().QUEUES or None, args=[*limits, *further],
                        idle_timeout=options["idle_timeout"], relay=options["relay"] and not child)
        except Error as error:
            raise CommandError(error) from error
        if child is not None and (worker._jobs_left == 0 or worker._was_signalled):
            sys.exit(_supervisor.REPLACE_ME)


def warn_of_unlisted_tenants() -> None:
    has_settings = os.path.exists("postrider.toml") or any(
        name.startswith(("POSTRIDER_CONFIG", "POSTRIDER_STORES_", "POSTRIDER_SCHEMA")) for name in os.environ)
    if _tenants.is_configured(connections[_settings.options().DATABASE]) and not has_settings:
        log.warning("This folder has no postrider.toml, so the worker serves no tenant's schema. List the tenants in"
                    ' its [stores], or remove POSTRIDER["SCHEMA"] if they share one set of tables.')


def show_finished_jobs() -> None:
    """Leaves it to the setting LOGGING if that gives Postrider's loggers a level."""
    if not (log.level or job_log.level):
        job_log.setLevel(logging.INFO)
    if not job_log.hasHandlers():
        job_log.addHandler(logging.StreamHandler())
