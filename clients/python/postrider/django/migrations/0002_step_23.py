from django.db import migrations

from postrider.django._operations import ApplySteps


class Migration(migrations.Migration):
    dependencies = (("postrider", "0001_initial"),)
    operations = (ApplySteps(to=23),)
