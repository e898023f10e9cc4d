from django.db import migrations

from postrider.django._operations import ApplySteps


class Migration(migrations.Migration):
    dependencies = (("postrider", "0002_step_23"),)
    operations = (ApplySteps(to=28),)
