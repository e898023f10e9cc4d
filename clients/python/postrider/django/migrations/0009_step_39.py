from django.db import migrations

from postrider.django._operations import ApplySteps


class Migration(migrations.Migration):
    dependencies = (("postrider", "0008_step_38"),)
    operations = (ApplySteps(to=39),)
