"""The settings of the guide's django-tenants project. The test adds its database."""

SECRET_KEY, DEFAULT_AUTO_FIELD = "only for this test", "django.db.models.BigAutoField"
DATABASE_ROUTERS = ["django_tenants.routers.TenantSyncRouter"]
TENANT_MODEL, TENANT_DOMAIN_MODEL = "customers.Tenant", "customers.Domain"
TASKS = {"default": {"BACKEND": "postrider.django.tasks.Backend"}}

# [settings]
SHARED_APPS = ["django_tenants", "django.contrib.contenttypes", "customers", "postrider.django"]
TENANT_APPS = ["notes", "postrider.django"]
POSTRIDER = {"SCHEMA": ""}  # Each schema is a store.
# [settings]
INSTALLED_APPS = [*SHARED_APPS, "notes"]
