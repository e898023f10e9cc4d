from django.db import migrations

from postrider.django._operations import ApplySteps


class Migration(migrations.Migration):
    dependencies = (("postrider", "0004_step_34"),)
    operations = (ApplySteps(to=35),)
