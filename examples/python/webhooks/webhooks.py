"""Sends order events to the endpoints that customers have registered. See docs/jobs/customer-webhooks.md.

It needs httpx, standardwebhooks, sqlalchemy[asyncio] and aiosqlite. Run `python webhooks.py`.
"""

import asyncio
import base64
import json
import os
import secrets
from dataclasses import dataclass
from datetime import UTC, datetime

from public_http import NotDelivered, post
from sqlalchemy import select, update
from sqlalchemy.ext.asyncio import AsyncSession, async_sessionmaker, create_async_engine
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column
from standardwebhooks import Webhook

import postrider

URL = os.environ.get("DATABASE_URL", "sqlite+aiosqlite:///app.db")
engine = create_async_engine(URL)
sessions = async_sessionmaker(engine)
worker = postrider.Worker(concurrency=100)


class Base(DeclarativeBase):
    pass


class Endpoint(Base):
    __tablename__ = "endpoints"
    __table_args__ = {"sqlite_autoincrement": True}  # A reused id would get the open jobs of another customer.
    id: Mapped[int] = mapped_column(primary_key=True)
    customer: Mapped[str] = mapped_column(index=True)
    url: Mapped[str]
    secret: Mapped[str] = mapped_column(default=lambda: "whsec_" + base64.b64encode(secrets.token_bytes(32)).decode())
    disabled_reason: Mapped[str | None]


@dataclass
class Delivery:
    endpoint_id: int
    event_id: str
    body: str


RETRY_DELAYS = [5, 60, 600, 3600, 6 * 3600, 17 * 3600]
DELIVER = postrider.Job("webhooks:deliver", Delivery, queue="webhooks", timeout=60, retry_delays=RETRY_DELAYS)


# [fan-out]
@worker.job("webhooks:fan_out", on="order.*")
@postrider.inbox(sessions)
async def fan_out(event: postrider.Attempt, db: AsyncSession) -> None:
    body = json.dumps({"type": event.type, "data": event.payload})
    enabled = select(Endpoint.id).filter_by(customer=event.payload["customer"], disabled_reason=None)
    for endpoint_id in await db.scalars(enabled):
        await postrider.aenqueue(db, DELIVER, Delivery(endpoint_id, event.id, body), serial_key=str(endpoint_id))
# [fan-out]


# [deliver]
@worker.job(DELIVER)
async def deliver(job: postrider.Attempt[Delivery]) -> str:
    async with sessions() as db:
        endpoint = await db.get(Endpoint, job.payload.endpoint_id)
    if not endpoint or endpoint.disabled_reason:
        return "skipped"
    try:
        await post(endpoint.url, job.payload.body, signed_headers(endpoint.secret, job.payload))
    except NotDelivered as error:
        if error.status != 410 and not job.is_last:
            raise postrider.Retry(str(error), delay=max(usual_delay(job), error.retry_after)) from None
        await disable(endpoint, str(error))
        return "given_up"
    return "delivered"
# [deliver]


def usual_delay(job: postrider.Attempt[Delivery]) -> int:
    """Retry-After never shortens this, or a busy endpoint would use all attempts within seconds and be disabled."""
    return RETRY_DELAYS[min(job.number, len(RETRY_DELAYS)) - 1]


def signed_headers(secret: str, delivery: Delivery) -> dict[str, str]:
    now = datetime.now(UTC)  # Receivers refuse an old timestamp, so a signature cannot be stored for a retry.
    return {"content-type": "application/json", "webhook-id": delivery.event_id,
            "webhook-timestamp": str(int(now.timestamp())),
            "webhook-signature": Webhook(secret).sign(delivery.event_id, now, delivery.body)}


async def disable(endpoint: Endpoint, reason: str) -> None:
    """Spares an endpoint whose URL has just been changed. To tell the customer, enqueue a mail in this transaction."""
    async with sessions.begin() as db:
        await db.execute(update(Endpoint).filter_by(id=endpoint.id, url=endpoint.url).values(disabled_reason=reason))


async def create_endpoints_table() -> None:
    async with engine.begin() as connection:
        await connection.run_sync(Base.metadata.create_all)
    await engine.dispose()  # The worker has another event loop.


if __name__ == "__main__":
    postrider.migrate(URL)
    asyncio.run(create_endpoints_table())
    worker.work(URL)
