"""A Django project that has nothing but the app, on the SQLite file prefixed.db."""

import os

from django.conf import settings
from django.core.management import execute_from_command_line

FILE = os.path.join(os.environ["CONFORMANCE_DIR"], "prefixed.db")
settings.configure(INSTALLED_APPS=["postrider.django"], POSTRIDER={"PREFIX": "app_"},
                   DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": FILE}})
execute_from_command_line()
