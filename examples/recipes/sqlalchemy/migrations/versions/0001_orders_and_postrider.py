# mypy: ignore-errors
"""Create the SQL with: postrider migrate --print > migrations/versions/0001_postrider.sql"""

import re
import sqlite3
from pathlib import Path

import sqlalchemy as sa
from alembic import op

revision = "0001"
down_revision = None


def statements_of(script, dialect):
    """Splits the script, because asyncpg, PyMySQL and sqlite3 take one statement at a time."""
    start = 0
    for token in re.finditer(r"--[^\n]*|'[^']*'|\$\$.*?\$\$|;", script, re.DOTALL):
        statement = script[start : token.end()]
        if token[0] == ";" and (dialect != "sqlite" or sqlite3.complete_statement(statement)):
            yield statement
            start = token.end()


def upgrade():
    op.create_table(
        "orders",
        sa.Column("id", sa.Integer, primary_key=True),
        sa.Column("customer", sa.Text, nullable=False),
    )
    script = Path(__file__).with_name("0001_postrider.sql").read_text()
    connection = op.get_bind()
    for statement in statements_of(script, connection.dialect.name):
        # op.execute would read the colons and percent signs as parameters.
        connection.exec_driver_sql(statement, execution_options={"no_parameters": True})
