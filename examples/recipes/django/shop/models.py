# mypy: ignore-errors
import json
import uuid

from django.db import models, transaction


class Order(models.Model):
    customer = models.TextField()


class OutboxEvent(models.Model):
    id = models.UUIDField(primary_key=True, default=uuid.uuid4)
    aggregate_type = models.TextField(null=True)
    aggregate_id = models.TextField(null=True)
    type = models.TextField()
    payload = models.TextField()
    available_at = models.DateTimeField(null=True)

    class Meta:
        managed = False  # Postrider's own SQL creates the table.
        db_table = "outbox_events"


@transaction.atomic
def place_order(customer):
    order = Order.objects.create(customer=customer)
    OutboxEvent.objects.create(
        aggregate_type="order",
        aggregate_id=str(order.pk),
        type="order.placed",
        payload=json.dumps({"order": order.pk, "customer": customer}),
    )
