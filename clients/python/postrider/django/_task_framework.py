"""Imports `django.tasks`, or the package django-tasks where the project uses that."""

import re
from importlib import metadata
from importlib.util import find_spec
from typing import TYPE_CHECKING

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured

__all__ = ["BaseTaskBackend", "TaskResultDoesNotExist", "base", "normalize_json", "signals"]


def require_package() -> None:
    try:
        version = metadata.version("django-tasks")
    except metadata.PackageNotFoundError:
        version = "none"
    if [int(part) for part in re.findall(r"\d+", version)] < [0, 12]:
        raise ImproperlyConfigured("Postrider's backend needs the django.tasks of Django 6.0 or later, or the package"
                                   f" django-tasks 0.12 or later. Your version of that package is {version}.")


if TYPE_CHECKING or "django_tasks" in settings.INSTALLED_APPS or not find_spec("django.tasks"):
    require_package()
    from django_tasks import base, signals
    from django_tasks.backends.base import BaseTaskBackend
    from django_tasks.exceptions import TaskResultDoesNotExist
    from django_tasks.utils import normalize_json
else:
    from django.tasks import base, signals
    from django.tasks.backends.base import BaseTaskBackend
    from django.tasks.exceptions import TaskResultDoesNotExist
    from django.utils.json import normalize_json
