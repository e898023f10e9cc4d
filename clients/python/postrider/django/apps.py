from django.apps import AppConfig
from django.db import connections
from django.db.models.signals import post_migrate

from .. import _django
from . import _subscribing, _tenants
from ._settings import options


class PostriderConfig(AppConfig):
    name = "postrider.django"
    label = "postrider"
    verbose_name = "Postrider"

    def ready(self) -> None:
        post_migrate.connect(_subscribing.after_migrate, sender=self)
        if _tenants.is_configured(connections[options().DATABASE]):
            _django.tenants = _tenants.SchemaTenants()
