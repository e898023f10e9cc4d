from django.apps import AppConfig

from ._settings import options


class PostriderConfig(AppConfig):
    name = "postrider.django"
    label = "postrider"
    verbose_name = "Postrider"

    def ready(self) -> None:
        options()
