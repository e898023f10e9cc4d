from datetime import timedelta

from django.db import transaction
from django.http import HttpRequest, JsonResponse
from django.urls import path
from django.views.decorators.http import require_POST

from accounts.jobs import BONUS, WELCOME, SignedUp
from accounts.models import Account
from postrider.django import enqueue


# [view]
@require_POST
@transaction.atomic  # The account and its jobs commit together, or not at all.
def sign_up(request: HttpRequest) -> JsonResponse:
    account = Account.objects.create(email=request.POST["email"])
    enqueue(WELCOME, SignedUp(account.pk))
    enqueue(BONUS, SignedUp(account.pk), delay=timedelta(days=7))
    return JsonResponse({"id": account.pk}, status=201)
# [view]


urlpatterns = [path("accounts", sign_up)]
