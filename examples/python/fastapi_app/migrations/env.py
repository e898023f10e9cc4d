import asyncio

from alembic import context
from app import Base, engine
from sqlalchemy import Connection

import postrider.alembic


def migrate(connection: Connection) -> None:
    # [filters]
    context.configure(connection=connection, target_metadata=Base.metadata, **postrider.alembic.filters())
    # [filters]
    context.run_migrations()


async def main() -> None:
    async with engine.begin() as connection:
        await connection.run_sync(migrate)
    await engine.dispose()


asyncio.run(main())
