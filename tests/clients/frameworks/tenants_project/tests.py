from asgiref.sync import async_to_sync
from customers.models import Tenant
from django.conf import settings
from django.db import connection
from django.test import TestCase
from django_tenants.utils import schema_context, tenant_context
from notes.models import Note
from notes.tasks import add_note, note_kind, pass_on

import postrider
from postrider.django import client, enqueue
from postrider.django.testing import empty_tables, run_jobs


# [test]
class SignUp(TestCase):
    def test_a_new_tenant_runs_its_task(self) -> None:
        with tenant_context(Tenant.objects.create(schema_name="acme")):
            add_note.enqueue("welcome")
            run_jobs()
            self.assertEqual(Note.objects.get().text, "welcome")
# [test]


class Stores(TestCase):
    def test_each_call_reaches_the_store_of_its_tenant(self) -> None:
        Tenant.objects.create(schema_name="acme")
        with postrider.use_store(postrider.Store("acme", schema="acme")):
            add_note.enqueue("chosen")
        with schema_context("acme"):
            async_to_sync(client.aenqueue)(connection, "note")
        pass_on.enqueue("acme")
        self.assertEqual(len(run_jobs(raise_errors=True)), 4)
        self.assertEqual(connection.schema_name, "public")
        with schema_context("acme"):
            self.assertCountEqual([each.text for each in Note.objects.all()], ["chosen", "async in acme", "passed on"])
            add_note.enqueue("emptied")
        connection.check_constraints()
        empty_tables()
        self.assertEqual(run_jobs(), [])

    def test_a_handler_has_the_row_and_the_type_of_its_tenant(self) -> None:
        types = {"public": {"APPS": settings.SHARED_APPS}, "shop": {"APPS": settings.TENANT_APPS}}
        tenant = Tenant.objects.create(schema_name="acme")
        with self.settings(HAS_MULTI_TYPE_TENANTS=True, MULTI_TYPE_DATABASE_FIELD="kind", TENANT_TYPES=types):
            with tenant_context(tenant):
                note_kind.enqueue()
            pass_on.enqueue("acme")  # Its schema_context has no type.
            run_jobs(raise_errors=True)
        with tenant_context(tenant):
            self.assertCountEqual([each.text for each in Note.objects.all()], ["shop", "passed on"])

    def test_tenants_that_get_no_tables_share_the_public_ones(self) -> None:
        with self.settings(TENANT_APPS=["notes"]), tenant_context(Tenant.objects.create(schema_name="acme")):
            add_note.enqueue("shared")
            run_jobs()
            self.assertEqual(Note.objects.get().text, "shared")

    def test_a_schema_without_a_store_is_refused(self) -> None:
        with schema_context("Not-a-name"), self.assertRaisesRegex(postrider.Error, "cannot hold a store"):
            enqueue("note")
        connection.cursor().execute("CREATE SCHEMA bare")
        with schema_context("bare"), self.assertRaisesRegex(postrider.SchemaOutdated, "postrider migrate"):
            enqueue("note")
