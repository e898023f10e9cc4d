from dataclasses import dataclass

from django.core.mail import send_mail
from django.db.models import F

import postrider
from accounts.models import Account
from postrider.django import client, connect, worker


# [jobs]
@dataclass
class SignedUp:
    account_id: int


SIGNED_UP = postrider.EventType("account.signed_up", SignedUp)
WELCOME = postrider.Job("accounts:welcome", SignedUp, queue="mail", timeout=30)
BONUS = postrider.Job("accounts:bonus", SignedUp)


@worker.job(WELCOME, on=SIGNED_UP)
def welcome(job: postrider.Attempt[SignedUp]) -> None:
    account = Account.objects.get(pk=job.payload.account_id)
    send_mail("Welcome", "Your account is ready.", None, [account.email])


@worker.job(BONUS)
@client.inbox(connect)  # The credit is added once, even if the job runs twice.
def add_bonus(job: postrider.Attempt[SignedUp], db: object) -> None:
    Account.objects.filter(pk=job.payload.account_id).update(credit=F("credit") + 10)


@worker.job("accounts:count", cron="0 3 * * *", timezone="Europe/Berlin")
def count_accounts(job: postrider.Attempt) -> int:
    return Account.objects.count()
# [jobs]
