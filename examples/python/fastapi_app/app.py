"""An API that counts words in the background. Run `alembic upgrade head`, and then `uvicorn app:app`."""

import asyncio
import os
import signal
import uuid
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from typing import Annotated

from fastapi import Depends, FastAPI, HTTPException
from pydantic import BaseModel
from sqlalchemy.ext.asyncio import AsyncSession, async_sessionmaker, create_async_engine
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column

import postrider

URL = os.environ.get("DATABASE_URL", "sqlite+aiosqlite:///app.db")
engine = create_async_engine(URL)
sessions = async_sessionmaker(engine)


class Base(DeclarativeBase):
    pass


class Document(Base):
    __tablename__ = "documents"
    id: Mapped[int] = mapped_column(primary_key=True)
    text: Mapped[str]
    title: Mapped[str | None]
    words: Mapped[int | None]


class NewDocument(BaseModel):
    text: str


# [job]
class Count(BaseModel):
    document_id: int


COUNT = postrider.Job("documents:count", Count, timeout=60)
worker = postrider.Worker()


@worker.job("documents:title", on="document.added")
@postrider.inbox(sessions)
async def set_title(event: postrider.Attempt, db: AsyncSession) -> None:
    document = await db.get_one(Document, event.payload["id"])
    document.title = document.text[:40]


@worker.job(COUNT)
@postrider.inbox(sessions)
async def count_words(job: postrider.Attempt[Count], db: AsyncSession) -> int:
    document = await db.get_one(Document, job.payload.document_id)
    document.words = len(document.text.split())
    return document.words
# [job]


# [lifespan]
def stop_the_server(working: asyncio.Task[None]) -> None:
    if not working.cancelled():  # An API whose worker has failed must not go on as if all were well.
        signal.raise_signal(signal.SIGTERM)


@asynccontextmanager
async def lifespan(_app: FastAPI) -> AsyncIterator[None]:
    """Runs the worker beside the API. For a process of its own, call worker.work(URL) instead."""
    working = asyncio.create_task(worker.awork(URL))
    working.add_done_callback(stop_the_server)
    yield
    working.cancel()  # This waits for running jobs.
    with suppress(asyncio.CancelledError):
        await working
# [lifespan]


app = FastAPI(lifespan=lifespan)


async def session() -> AsyncIterator[AsyncSession]:
    async with sessions() as db:
        yield db


# [endpoints]
@app.post("/documents", status_code=202)
async def add_document(new: NewDocument, db: Annotated[AsyncSession, Depends(session)]) -> dict[str, str]:
    db.add(document := Document(text=new.text))
    await db.flush()
    await postrider.aemit(db, "document.added", {"id": document.id})
    job = await postrider.aenqueue(db, COUNT, Count(document_id=document.id))
    await db.commit()  # The document, its event and its job commit together.
    return {"job": job}


@app.get("/jobs/{id}")
async def show_job(id: uuid.UUID, db: Annotated[AsyncSession, Depends(session)]) -> dict[str, object]:
    if not (job := await postrider.aget_job(db, id)):
        raise HTTPException(404)
    return {"status": job.status, "words": job.result}
# [endpoints]
