from django.db import migrations

from postrider.django._operations import ApplySteps


class Migration(migrations.Migration):
    dependencies = (("postrider", "0003_step_28"),)
    operations = (ApplySteps(to=34),)
