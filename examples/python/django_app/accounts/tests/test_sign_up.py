from datetime import timedelta

from django.core import mail
from django.test import TestCase

from accounts.models import Account
from accounts.tasks import total_credit
from postrider.django.testing import run_jobs


# [test]
class SignUp(TestCase):
    def test_the_mail_comes_at_once_and_the_bonus_after_a_week(self):
        self.client.post("/accounts", {"email": "ada@example.com"})
        run_jobs()
        self.assertEqual([message.to for message in mail.outbox], [["ada@example.com"]])
        self.assertEqual(Account.objects.get().credit, 0)
        run_jobs(advance=timedelta(days=7))
        self.assertEqual(Account.objects.get().credit, 10)
# [test]

    def test_a_task_returns_its_result(self):
        Account.objects.create(email="ada@example.com", credit=5)
        result = total_credit.enqueue("example.com")
        run_jobs()
        result.refresh()
        self.assertEqual(result.return_value, 5)
