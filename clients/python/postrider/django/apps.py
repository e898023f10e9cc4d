from django.apps import AppConfig
from django.core import checks
from django.db import connections
from django.db.models.signals import post_migrate

from .. import _django
from . import _checks, _operations, _subscribing, _tenants
from ._settings import options


class PostriderConfig(AppConfig):
    name = "postrider.django"
    label = "postrider"
    verbose_name = "Postrider"

    def ready(self) -> None:
        post_migrate.connect(_operations.after_migrate, sender=self)  # Subscribers need the tables.
        post_migrate.connect(_subscribing.after_migrate, sender=self)
        post_migrate.connect(_checks.after_flush, sender=self)
        checks.register(_checks.check_sqlite)
        checks.register(_checks.check_stray_work, checks.Tags.database)
        if _tenants.is_configured(connections[options().DATABASE]):
            _django.tenants = _tenants.SchemaTenants()
