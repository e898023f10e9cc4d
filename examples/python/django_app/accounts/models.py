from django.db import models


class Account(models.Model):
    email: "models.EmailField[str, str]" = models.EmailField(unique=True)
    credit: "models.IntegerField[int, int]" = models.IntegerField(default=0)
