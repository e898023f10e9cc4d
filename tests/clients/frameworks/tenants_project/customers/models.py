from django.db import models
from django_tenants.models import DomainMixin, TenantMixin


class Tenant(TenantMixin):
    kind = models.TextField(default="shop")


class Domain(DomainMixin):
    pass
