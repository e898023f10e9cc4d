from django.db import migrations

from postrider.django._operations import ApplySteps


class Migration(migrations.Migration):
    dependencies = (("postrider", "0009_step_39"),)
    operations = (ApplySteps(to=47),)
