"""Run these with `python -m unittest app_test`. They need neither a worker nor the program."""

import unittest

import httpx
from app import Base, Document, app, session, worker
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine

from postrider.testing import arun_jobs, create_tables


class Documents(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        engine = create_async_engine("sqlite+aiosqlite://")
        self.addAsyncCleanup(engine.dispose)
        async with engine.begin() as connection:
            await connection.run_sync(Base.metadata.create_all)
            await connection.run_sync(create_tables)
        self.db = AsyncSession(engine)
        self.addAsyncCleanup(self.db.close)
        app.dependency_overrides[session] = lambda: self.db
        self.api = httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://test")

    # [test]
    async def test_the_words_are_counted(self):
        job = (await self.api.post("/documents", json={"text": "one two three"})).json()["job"]
        await arun_jobs(worker, self.db, raise_errors=True)
        self.assertEqual((await self.api.get(f"/jobs/{job}")).json(), {"status": "completed", "words": 3})
        self.assertEqual((await self.db.get_one(Document, 1)).title, "one two three")
    # [test]
        self.assertEqual((await self.db.get_one(Document, 1)).words, 3)

    async def test_an_unknown_job_is_not_found(self):
        self.assertEqual((await self.api.get("/jobs/0199c3a0-52a0-7b3e-9c55-0d4e8a7b6c21")).status_code, 404)
