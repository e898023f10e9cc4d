from django.db import connection
from django.tasks import task
from django_tenants.utils import schema_context

import postrider
from notes.models import Note
from postrider.django import client, connect, worker


@task
def add_note(text: str) -> None:
    Note.objects.create(text=text)


@task
def pass_on(schema: str) -> None:
    with schema_context(schema):
        add_note.enqueue("passed on")


@task
def note_kind() -> None:
    add_note.enqueue(connection.tenant.kind)


@worker.job("note")
@client.inbox(connect)
async def note(job: postrider.Attempt[None], db: object) -> None:
    await Note.objects.acreate(text=f"async in {job.store.name}")


@worker.saga("notes", connect)
def notes(saga: postrider.Saga, text: str) -> None:
    saga.step("on its own thread", lambda _key: Note.objects.create(text=text).pk, timeout=60)


@worker.job("note_event", on="note.wanted")
def note_event(job: postrider.Attempt[str]) -> None:
    Note.objects.create(text=job.payload)
