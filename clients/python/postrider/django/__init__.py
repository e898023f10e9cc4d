"""Postrider as a Django app. Add "postrider.django" to INSTALLED_APPS.

`worker` holds the handlers that `manage.py work` runs, and `client` uses the tables that the settings name.
"""

from typing import TYPE_CHECKING

from .._client import Client
from .._worker import Worker
from . import _app
from ._app import aenqueue, connect, enqueue

__all__ = ["aenqueue", "client", "connect", "enqueue", "worker"]

client: Client
worker: Worker

if not TYPE_CHECKING:
    def __getattr__(name: str) -> object:
        """Both need the settings, which may not be loaded yet when this module is imported."""
        if name in ("client", "worker"):
            return getattr(_app, name)()
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
