# mypy: ignore-errors
from django.db import migrations, models


class Migration(migrations.Migration):
    initial = True
    operations = (
        migrations.CreateModel(
            name="Order",
            fields=[("id", models.BigAutoField(primary_key=True)), ("customer", models.TextField())],
        ),
        migrations.CreateModel(
            name="OutboxEvent", fields=[], options={"db_table": "outbox_events", "managed": False}
        ),
    )
