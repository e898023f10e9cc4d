from django.db import migrations

from postrider.django._operations import ApplySteps


class Migration(migrations.Migration):
    dependencies = (("postrider", "0006_step_36"),)
    operations = (ApplySteps(to=37),)
