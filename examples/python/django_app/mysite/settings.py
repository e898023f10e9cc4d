from pathlib import Path

SECRET_KEY = "only for this example"
DEBUG = True
ROOT_URLCONF = "accounts.views"
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
EMAIL_BACKEND = "django.core.mail.backends.console.EmailBackend"
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": Path(__file__).parents[1] / "app.db",
                         "OPTIONS": {"transaction_mode": "IMMEDIATE"}}}

# [settings]
INSTALLED_APPS = ["postrider.django", "accounts"]
TASKS = {"default": {"BACKEND": "postrider.django.tasks.Backend"}}  # only if you use django.tasks
# [settings]
