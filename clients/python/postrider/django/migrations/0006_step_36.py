from django.db import migrations

from postrider.django._operations import ApplySteps


class Migration(migrations.Migration):
    dependencies = (("postrider", "0005_step_35"),)
    operations = (ApplySteps(to=36),)
