"""The application of stores_test.py, which describes it. The argument names the driver."""

import json
import os
import sys
from typing import Any

import postrider

URLS, DRIVER = json.loads(os.environ["APP_URLS"]), sys.argv[1]
client = postrider.Client(prefix=os.environ.get("APP_PREFIX", ""))
worker = postrider.Worker(concurrency=20)


def open_pool(url: str) -> Any:
    import sqlalchemy.ext.asyncio

    scheme, rest = url.split(":", 1)
    url = {"postgresql": "postgresql+psycopg:", "sqlite": "sqlite:///"}.get(scheme, "mysql+pymysql:") + rest
    create = sqlalchemy.ext.asyncio.create_async_engine if DRIVER == "async" else sqlalchemy.create_engine
    return create(url, pool_size=5, max_overflow=0).connect


def open_django() -> Any:
    import django.conf
    from psycopg.conninfo import conninfo_to_dict

    databases = {name: {"ENGINE": "django.db.backends.postgresql", "NAME": url.rpartition("/")[2],
                        "OPTIONS": conninfo_to_dict(url)} for name, url in URLS.items()}
    django.conf.settings.configure(DATABASES={"default": databases.pop("*", {}), **databases},
                                   POSTRIDER={} if "*" in URLS else {"STORE_DATABASE": "{store}"})
    django.setup()
    import postrider.django

    return postrider.django.connect


connect = (open_django() if DRIVER == "django" else open_pool(URLS["*"]) if "*" in URLS
           else postrider.per_store(lambda store: open_pool(URLS[store.name])))


def begin(tx: Any) -> Any:
    return sys.modules["django.db.transaction"].atomic(tx.alias) if DRIVER == "django" else tx.begin()


def note(order: str) -> str:
    return f"{order} in {postrider.current_store().name}"


if DRIVER == "async":
    @worker.job("book")
    @client.inbox(connect)
    async def abook(job: postrider.Attempt, tx: Any) -> None:
        await client.aemit(tx, "done.book", f"{job.payload} in {job.store.name}")
        await client.aenqueue(tx, "mail", job.payload)
        await client.astart_saga(tx, "order", job.payload.split("/")[1], job.payload)

    @worker.job("mail")
    async def amail(job: postrider.Attempt) -> None:
        async with connect() as tx, tx.begin():
            await client.aemit(tx, "done.mail", note(job.payload))

    @worker.job("charge")
    @client.saga_step(connect)
    async def acharge(command: postrider.Attempt, tx: Any) -> None:
        await client.aemit(tx, "done.charge", note(command.payload))

    @worker.saga("order", connect)
    async def aorder(saga: postrider.AsyncSaga, order: str) -> None:
        await saga.call("charge", "charge", order)
        await saga.transaction("ship", lambda tx: client.aemit(tx, "done.ship", note(order)))
else:
    @worker.job("book")
    @client.inbox(connect)
    def book(job: postrider.Attempt, tx: Any) -> None:
        client.emit(tx, "done.book", f"{job.payload} in {job.store.name}")
        if DRIVER == "django":
            postrider.django.enqueue("mail", job.payload)
        else:
            client.enqueue(tx, "mail", job.payload)
        client.start_saga(tx, "order", job.payload.split("/")[1], job.payload)

    @worker.job("mail")
    def mail(job: postrider.Attempt) -> None:
        with connect() as tx, begin(tx):
            client.emit(tx, "done.mail", note(job.payload), idempotency_key=job.job_id)

    @worker.job("charge")
    @client.saga_step(connect)
    def charge(command: postrider.Attempt, tx: Any) -> None:
        client.emit(tx, "done.charge", note(command.payload))

    @worker.saga("order", connect)
    def order(saga: postrider.Saga, order: str) -> None:
        saga.call("charge", "charge", order)
        saga.transaction("ship", lambda tx: client.emit(tx, "done.ship", note(order)))

worker.work()
