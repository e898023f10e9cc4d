# mypy: ignore-errors
"""Create the SQL with: postrider migrate --print > migrations/versions/0001_postrider.sql"""

from pathlib import Path

import sqlalchemy as sa
from alembic import op

revision = "0001"
down_revision = None


def upgrade():
    op.create_table(
        "orders",
        sa.Column("id", sa.Integer, primary_key=True),
        sa.Column("customer", sa.Text, nullable=False),
    )
    script = Path(__file__).with_name("0001_postrider.sql").read_text()
    connection = op.get_bind()
    if connection.dialect.name == "sqlite":
        connection.connection.executescript(script)
    else:  # op.execute would read the colons and percent signs as parameters.
        connection.exec_driver_sql(script, execution_options={"no_parameters": True})
