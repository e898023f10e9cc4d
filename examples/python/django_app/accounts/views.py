from datetime import timedelta

from django.db import connection, transaction
from django.http import HttpRequest, JsonResponse
from django.urls import path
from django.views.decorators.http import require_POST

from accounts.jobs import BONUS, SIGNED_UP, SignedUp
from accounts.models import Account
from postrider.django import client, enqueue


# [view]
@require_POST
@transaction.atomic  # The account, its event and its job commit together, or not at all.
def sign_up(request: HttpRequest) -> JsonResponse:
    account = Account.objects.create(email=request.POST["email"])
    client.emit(connection, SIGNED_UP, SignedUp(account.pk))
    enqueue(BONUS, SignedUp(account.pk), delay=timedelta(days=7))
    return JsonResponse({"id": account.pk}, status=201)
# [view]


urlpatterns = [path("accounts", sign_up)]
