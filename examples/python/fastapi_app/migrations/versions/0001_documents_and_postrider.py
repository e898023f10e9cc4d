import sqlalchemy as sa
from alembic import op

import postrider.alembic

revision = "0001"
down_revision = None


# [upgrade]
def upgrade() -> None:
    postrider.alembic.upgrade(to=47)
# [upgrade]
    op.create_table("documents", sa.Column("id", sa.Integer, primary_key=True),
                    sa.Column("text", sa.String, nullable=False), sa.Column("title", sa.String),
                    sa.Column("words", sa.Integer))
