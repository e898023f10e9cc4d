from django.db import migrations

from postrider.django._operations import ApplySteps


class Migration(migrations.Migration):
    initial = True
    operations = (ApplySteps(to=18),)
