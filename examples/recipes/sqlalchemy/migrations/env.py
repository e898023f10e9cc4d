# mypy: ignore-errors
import asyncio
import os

from alembic import context
from sqlalchemy import create_engine, make_url


def migrate(connection):
    context.configure(connection=connection)
    context.run_migrations()


async def migrate_async(url):
    from sqlalchemy.ext.asyncio import create_async_engine

    engine = create_async_engine(url)
    async with engine.begin() as connection:
        await connection.run_sync(migrate)
    await engine.dispose()


url = make_url(os.environ["DATABASE_URL"])
if url.get_dialect().is_async:
    asyncio.run(migrate_async(url))
else:
    with create_engine(url).begin() as connection:
        migrate(connection)
