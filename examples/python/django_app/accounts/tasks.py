from django.db.models import Sum

from accounts.models import Account

# [task]
from django.tasks import task


@task
def total_credit(domain: str) -> int:
    return Account.objects.filter(email__endswith=domain).aggregate(total=Sum("credit"))["total"] or 0
# [task]
