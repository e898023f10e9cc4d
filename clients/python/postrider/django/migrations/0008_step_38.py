from django.db import migrations

from postrider.django._operations import ApplySteps


class Migration(migrations.Migration):
    dependencies = (("postrider", "0007_step_37"),)
    operations = (ApplySteps(to=38),)
