# mypy: ignore-errors
import json
import os
import uuid
from datetime import datetime

from sqlalchemy import CHAR, DateTime, Uuid, create_engine
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column


class Base(DeclarativeBase):
    pass


class Order(Base):
    __tablename__ = "orders"
    id: Mapped[int] = mapped_column(primary_key=True)
    customer: Mapped[str]


class OutboxEvent(Base):
    __tablename__ = "outbox_events"
    id: Mapped[uuid.UUID] = mapped_column(
        Uuid().with_variant(CHAR(36), "mysql", "mariadb"), primary_key=True, default=uuid.uuid4
    )
    aggregate_type: Mapped[str | None]
    aggregate_id: Mapped[str | None]
    type: Mapped[str]
    payload: Mapped[str]
    available_at: Mapped[datetime | None] = mapped_column(DateTime(timezone=True))


with Session(create_engine(os.environ["DATABASE_URL"])) as session, session.begin():
    order = Order(customer="Ada")
    session.add(order)
    session.flush()
    session.add(
        OutboxEvent(
            aggregate_type="order",
            aggregate_id=str(order.id),
            type="order.placed",
            payload=json.dumps({"order": order.id, "customer": order.customer}),
        )
    )
