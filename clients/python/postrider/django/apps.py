from django.apps import AppConfig
from django.db import connections

from .. import _django
from . import _tenants
from ._settings import options


class PostriderConfig(AppConfig):
    name = "postrider.django"
    label = "postrider"
    verbose_name = "Postrider"

    def ready(self) -> None:
        if _tenants.is_configured(connections[options().DATABASE]):
            _django.tenants = _tenants.SchemaTenants()
