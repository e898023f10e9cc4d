# mypy: ignore-errors
"""Create the SQL with: postrider migrate --print > shop/migrations/0002_postrider.sql"""

from pathlib import Path

from django.db import migrations


def create_tables(_apps, schema_editor):
    script = Path(__file__).with_suffix(".sql").read_text()
    connection = schema_editor.connection
    if connection.vendor == "sqlite":  # RunSQL would split the triggers in the wrong places.
        connection.connection.executescript(script)
    else:
        schema_editor.execute(script, params=None)


class Migration(migrations.Migration):
    dependencies = (("shop", "0001_initial"),)
    operations = (migrations.RunPython(create_tables),)
