"""`erase` removes every copy of a customer's data from the store, or fails and names what is left."""

import contextlib
import itertools
import json
import threading

import servers
from harness import SAGA_ROUTE, Deployment, eventually
from shop import Shop

ADA, BOB = "Elm Street 17", "Oak Lane 2"  # without a canary, as a handler makes them the detail of its failure
ERASE_ADA = "erase", "--aggregate", "customer/ada"
UNREAD = "outbox_events WHERE routed_at IS NULL AND seq NOT IN (SELECT event_seq FROM outbox_deliveries)"


class Erasure(Shop):
    TABLES = "SELECT table_name FROM information_schema.tables WHERE table_schema = {} AND table_type = 'BASE TABLE'"

    def tables_with(self, text):
        def has_text(value):
            return text.encode() in (bytes(value) if isinstance(value, bytes | memoryview) else str(value).encode())
        tables = [name for (name,) in self.sql(self.TABLES.format(getattr(self, "SCHEMA", "")))]
        self.assertGreater(len(tables), 40)
        return {table for table in tables if any(map(has_text, itertools.chain(*self.sql(f"SELECT * FROM {table}"))))}

    def move(self, customer, address, **more):
        self.cli("emit", "--type", "customer.moved", "--aggregate", f"customer/{customer}",
                 "--payload", json.dumps({"address": address} | more), "--header", f"address={address}")

    def await_rest(self):
        eventually(lambda: not self.count(UNREAD)
                   + self.count("outbox_deliveries WHERE kind = 'job' AND status IN ('pending', 'dispatched')")
                   + self.count("saga_instances WHERE finished_at IS NULL AND saga <> 'place_order'"), 0.1)

    @contextlib.contextmanager
    def other_customers_moving(self):
        done = threading.Event()

        def write():
            for number in itertools.takewhile(lambda _: not done.wait(0.1), itertools.count()):
                self.move(number, f"Pine Road {number}")
        writer = threading.Thread(target=write)
        writer.start()
        try:
            yield
        finally:
            done.set()
            writer.join()

    def test_one_customer_of_a_busy_store_is_erased_from_every_table(self):
        self.configure(SAGA_ROUTE + '[[routes]]\nname = "log"\nevents = ["mail.*", "saga.*"]\nto = "file:log.jsonl"\n'
                       "[worker]\nkeep_excerpts = true")
        self.start_worker()
        self.start("relay", "--loop")
        receiver = self.start_receiver("crm")
        for customer, address in ("ada", ADA), ("bob", BOB):
            self.move(customer, address, jams=True)
            self.cli("emit", "--type", "order.placed", "--aggregate", f"customer/{customer}",
                     "--payload", json.dumps({"order": customer, "address": address}))
            self.post(receiver, f"m-{customer}", customer, {"undeliverable": address})
        eventually(lambda: self.count("outbox_deliveries WHERE status = 'failed'") == 4
                   and self.count("inbox_messages WHERE status = 'failed'") == 2, 0.1)
        self.await_rest()
        places = self.tables_with(BOB)
        self.assertGreaterEqual(places, {"outbox_events", "outbox_deliveries", "outbox_job_results",
                                         "outbox_job_errors", "inbox_messages", "saga_instances", "saga_barrier"})

        with self.other_customers_moving():
            self.assertRegex(self.cli(*ERASE_ADA, "--dry-run", "--yes"), r"would be erased.\n  \S+ \(customer.moved\)")
            self.assertEqual(self.tables_with(ADA), places)

            [order] = self.cli_json("saga", "list", "--saga", "place_order", "--key", "ada")
            left = self.cli(*ERASE_ADA, "--yes", code=75)
            for name in order["id"], "(consumer crm, failed)", "(print, failed)":
                self.assertIn(name, left)

            self.cli("saga", "abandon", order["id"], "--reason", "erasure")
            eventually(lambda: not self.count("outbox_events WHERE routed_at IS NULL AND type LIKE 'saga.%'"), 0.1)
            self.cli(*ERASE_ADA, "--yes", "--discard-dead")
        self.assertEqual(self.tables_with(ADA), set())
        self.assertEqual(self.tables_with(BOB), places)
        self.await_rest()
        self.cli("verify")

    def test_the_filters_of_jobs_select_what_has_no_aggregate(self):
        self.configure_only_jobs()
        self.start_worker()
        addresses = [ADA, BOB, "Zo\u00eb's Way 3", "Ash Court 4"]
        ids = [self.cli("job", "enqueue", job, "--queue", "default",
                        "--payload", json.dumps({"address": address})).strip()
               for job, address in zip(["mail", "print", "print", "print"], addresses, strict=True)]
        self.await_rest()

        def kept():
            return [address for address in addresses if self.tables_with(json.dumps(address)[1:-1])]
        self.cli("erase", "--payload-contains", "", "--yes", code=64)
        self.cli("erase", "--job", "print", "--status", "failed", "--yes")
        self.assertEqual(kept(), addresses)
        for count, selection in enumerate([("--payload-contains", "Elm Street"), (ids[1],),
                                           ("--job", "print", "--payload-contains", "Zo\u00eb"),
                                           ("--queue", "default")], 1):
            self.cli("erase", *selection, "--yes")
            self.assertEqual(kept(), addresses[count:])
        self.assertIn("whose payload was erased",
                      self.run_program("sh", "-c", '"$POSTRIDER" job rerun --all --yes 2>&1'))

    def test_an_archive_or_a_schedule_that_has_the_data_is_named(self):
        self.configure('[retention]\narchive_file = "archive.jsonl"')
        self.emit(aggregate_type="customer", aggregate_id="ada", payload=json.dumps(ADA))
        self.cli("relay")
        eventually(lambda: "1 event deleted" in self.cli("purge", "--events", "--older-than", "1ms"), 0.1)
        self.cli("schedule", "set", "reminder", "--cron", "@yearly", "--job", "mail", "--payload", json.dumps(ADA))

        self.assertIn("1 line of the archive", self.cli(*ERASE_ADA, "--yes", code=75))
        (self.folder / "archive.jsonl").unlink()
        self.cli(*ERASE_ADA, "--yes")
        self.assertIn("the schedule reminder", self.cli("erase", "--payload-contains", ADA, "--yes", code=75))


class OnSqlite(Erasure, Deployment):
    TABLES = "SELECT name FROM sqlite_master WHERE type = 'table'"


class OnPostgres(Erasure, servers.Postgres):
    pass


class OnMariadb(Erasure, servers.Mariadb):
    pass


class OnMysql(Erasure, servers.Mysql):
    pass
