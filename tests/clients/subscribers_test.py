"""The subscribers of one client. CLIENT_LANGUAGE and CLIENT_STORE choose the client and the database.

Each language has the same application on the database APP_URL. Its argument is `work`, `subscribe`, or `run_jobs`,
which moves time on by a minute. Except in C++, it can be `migrate`, or `write`, which writes the two events of an order
in a transaction each. It has the plain job order.export and these subscribers:

- `invoice` takes the typed event order.placed, and writes invoice.written with the order's name.
- `audit` takes order.* and invoice.written in the queue `audits`. It writes `noted` with the event's type, aggregate id
  and header `by`, but its first attempt at an order.placed fails. With APP_NEXT it is renamed to `journal`.
  It starts from the beginning.
- `mail` takes order.placed without an order, and fails in its definition's only attempt. APP_NEXT retires it.
- `Cart:sum` takes cart.changed, with the header `by` and the aggregate id as its unique key.
- `ledger` exists with APP_LEDGER. It takes account.*, halts, and fails for account.opened if that variable is `down`.
- `crm` exists with APP_HANG, except in C++. It takes lead.*, and hangs in its transaction until that file exists. The
  pool then has five connections. It notes its start in a file beside that one. APP_RETIRED lists subscribers to retire.

With APP_DISCARD, the worker is made with the option to discard events without a subscriber. With APP_MANUAL,
the process does not register its subscribers by itself.
"""

import collections
import contextlib
import json
import subprocess
import sys
from collections.abc import Callable, Iterator
from typing import Any

from stores_test import BUILD, HERE, KIND, LANGUAGE, PATIENCE, WORK, Tenants, eventually

import postrider

APP = {"python": [sys.executable, "-B", HERE / "python/subscribers_app.py"],
       "typescript": ["node", WORK / "subscribers_app.mjs"], "go": [WORK / "actor", "subscribers"],
       "cpp": [BUILD / "tests/clients/cpp/cpp-actor", "subscribers"]}[LANGUAGE]
JOBS_OF_AN_ORDER = {"invoice completed": 1, "audit completed": 3, "mail failed": 1}


def text(value: Any) -> str:
    return value.decode() if isinstance(value, bytes) else value


class Subscribers(Tenants):
    routes = ""

    def one_store(self) -> None:
        self.shared = self.new_database("main")
        self.sessions, self.names = {"main": self.enterContext(self.shared.session())}, {"main": {}}
        self.migrate(f'store = "{self.shared.url()}"')

    def command(self, mode: str, *variables: str) -> list[Any]:
        return ["env", f"APP_URL={self.shared.url()}", *variables, *APP, mode]

    def call(self, mode: str, *variables: str, code: int = 0) -> str:
        done = subprocess.run(self.command(mode, *variables), cwd=self.folder, capture_output=True, text=True,
                              timeout=2 * PATIENCE, check=False)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr

    @contextlib.contextmanager
    def working(self, *variables: str) -> Iterator[None]:
        with self.log.open("a") as log:
            app = self.spawn(*self.command("work", *variables), stderr=log)
        try:
            yield
        finally:
            self.stop_app(app)

    def emit(self, *types: str, store: str = "main", **options: Any) -> None:
        self.sql(store, "BEGIN IMMEDIATE" if KIND == "sqlite" else "BEGIN")
        for each in types:
            postrider.Client(**self.names[store]).emit(self.sessions[store].connection, each, {"name": store},
                                                       aggregate=("order", 7), headers={"by": store}, **options)
        self.sql(store, "COMMIT")

    def written(self, event_type: str, store: str) -> list[str]:
        rows = self.sql(store, f"SELECT payload FROM @outbox_events WHERE type = '{event_type}' ORDER BY seq")
        return [json.loads(payload) for payload, in rows]

    def jobs(self, store: str = "main") -> dict[str, int]:
        rows = self.sql(store, "SELECT job, status FROM @outbox_deliveries WHERE kind = 'job'"
                               " AND failure_code <> 'duplicate'")
        return dict(collections.Counter(" ".join(map(text, row)) for row in rows))

    def await_jobs(self, expected: dict[str, int], store: str = "main") -> None:
        with contextlib.suppress(AssertionError):  # The comparison says more.
            eventually(lambda: self.jobs(store) == expected)
        self.assertEqual(self.jobs(store), expected, self.log.read_text()[-3000:])

    def check_order(self, store: str = "main") -> None:
        self.assertEqual(self.written("invoice.written", store), [store])
        notes = self.written("noted", store)
        notes.remove("invoice.written  ")
        self.assertEqual(notes, [f"order.placed 7 {store}", f"order.paid 7 {store}"])
        self.assertEqual(self.sql(store, "SELECT attempts, serial_key FROM @outbox_deliveries WHERE job = 'mail'"),
                         [(1, None)])
        self.assertEqual(self.sql(store, "SELECT count(*) FROM @outbox_deliveries WHERE queue = 'audits'"), [(3,)])

    def test_only_a_subscriber_that_starts_from_the_beginning_is_owed_routed_events(self) -> None:
        self.one_store()
        self.emit("order.placed")
        self.sql("main", "UPDATE outbox_events SET routed_at = created_at")
        self.call("subscribe")
        self.assertEqual([text(route) for route, in self.sql("main", "SELECT route FROM outbox_owed")],
                         ["subscriber.audit"])

    def test_a_worker_alone_runs_them_and_the_next_version_renames_and_retires(self) -> None:
        self.one_store()
        self.emit("order.placed", "order.paid")
        with self.working():
            self.await_jobs(JOBS_OF_AN_ORDER)
        self.check_order()
        self.assertEqual(self.sql("main", "SELECT count(*) FROM inbox_receipts WHERE consumer = 'subscriber'"), [(4,)])
        with self.working("APP_NEXT=1"):
            self.emit("order.paid")
            eventually(lambda: len(self.written("noted", "main")) == 4)
            self.emit("order.placed")
            self.await_jobs(JOBS_OF_AN_ORDER | {"invoice completed": 2, "journal completed": 3})
        self.assertEqual(self.sql("main", "SELECT count(*) FROM outbox_owed"), [(0,)])

    def test_once_registered_in_many_stores_they_get_what_a_relay_has_read_before_the_first_worker(self) -> None:
        self.share_database(stores := ["acme", "bolt"], "schema" if KIND == "postgres" else "prefix")
        self.call("subscribe")
        for store in stores:
            self.emit("order.placed", "order.paid", store=store)
        self.cli("relay", "--to=file:{store}.jsonl")
        with self.working():
            for store in stores:
                self.await_jobs(JOBS_OF_AN_ORDER, store)
                self.check_order(store)

    def test_the_worker_can_discard_events_without_a_subscriber(self) -> None:
        self.one_store()
        self.emit("user.deleted", "cart.changed")
        with self.working("APP_DISCARD=1"):
            self.await_jobs({"Cart:sum completed": 1})
        self.assertEqual(self.sql("main", "SELECT count(*) FROM outbox_deliveries"), [(1,)])
        self.assertEqual(self.sql("main", "SELECT count(*) FROM outbox_events WHERE routed_at IS NULL"), [(0,)])

    def test_run_jobs_runs_them_once_for_each_event_without_the_program(self) -> None:
        self.one_store()
        self.cli("job", "enqueue", "order.export", "--queue=default")
        self.emit("order.placed", "order.paid", "orders.counted", "cart.changed", "cart.changed")
        expected = JOBS_OF_AN_ORDER | {"order.export completed": 1, "Cart:sum completed": 1}
        self.call("run_jobs", "POSTRIDER=missing")
        self.assertEqual(self.jobs(), expected)
        self.check_order()
        self.emit("order.shipped", delay=59)
        self.emit("order.archived", delay=3600)
        self.call("run_jobs", "POSTRIDER=missing")
        self.assertEqual(self.jobs(), expected | {"audit completed": 4, "audit pending": 1})

    def test_later_events_wait_behind_a_halting_dead_letter_until_it_is_retried(self) -> None:
        self.one_store()
        self.emit("account.opened", "account.charged")
        with self.working("APP_LEDGER=down"):
            self.await_jobs({"ledger failed": 1, "ledger pending": 1})
            self.cli("job", "enqueue", "order.export", "--queue=default")  # Its fetch has to pass the waiting job.
            self.await_jobs({"ledger failed": 1, "ledger pending": 1, "order.export completed": 1})
        self.cli("job", "retry", "--all", "--yes")
        with self.working("APP_LEDGER=up"):
            self.await_jobs({"ledger failed": 1, "ledger completed": 2, "order.export completed": 1})

    def test_run_jobs_leaves_the_events_behind_a_halting_dead_letter_until_it_is_retried(self) -> None:
        self.one_store()
        self.emit("account.opened", "account.charged")
        self.call("run_jobs", "POSTRIDER=missing", "APP_LEDGER=down")
        self.assertEqual(self.jobs(), {"ledger failed": 1, "ledger pending": 1})
        self.cli("job", "retry", "--all", "--yes")
        self.call("run_jobs", "POSTRIDER=missing", "APP_LEDGER=up")
        self.assertEqual(self.jobs(), {"ledger failed": 1, "ledger completed": 2})

    if LANGUAGE != "cpp":
        def beside_a_relay(self, release: Callable[[], object]) -> None:
            """The relay takes every event, so a subscriber gets only those that it is registered for in time."""
            self.routes = '[[routes]]\nname = "all"\nto = "file:all.jsonl"'
            self.one_store()
            self.start("relay", "--loop")
            sent = self.folder / "all.jsonl"
            self.emit("relay.runs")
            eventually(lambda: sent.exists() and "relay.runs" in sent.read_text())
            release()
            eventually(lambda: "order.paid" in sent.read_text())
            with self.working():
                self.await_jobs(JOBS_OF_AN_ORDER)
            self.check_order()

        def test_migrate_registers_them_for_the_events_of_other_writers(self) -> None:
            def release() -> None:
                self.call("migrate")
                self.emit("order.placed", "order.paid")

            self.beside_a_relay(release)

        def test_the_first_write_registers_them_in_time_for_its_own_event(self) -> None:
            self.beside_a_relay(lambda: self.assertEqual(self.call("write"), ""))

        def test_a_writer_that_cannot_register_them_warns_once_and_goes_on(self) -> None:
            self.one_store()
            obstacles = {"POSTRIDER=missing": "program"}
            if KIND == "postgres":
                url = self.shared.url()
                reader = f"{url}{'&' if '?' in url else '?'}options=-crole%3Dpg_read_all_data"
                obstacles[f"POSTRIDER_STORE={reader}"] = "may not store subscribers"
            for variable, reason in obstacles.items():
                warnings = self.call("write", variable)
                self.assertEqual(warnings.count("can miss events until a worker starts"), 1, warnings)
                self.assertIn(reason, warnings)
            self.assertEqual(self.call("write", "POSTRIDER=missing", "APP_MANUAL=1"), "")
            self.assertEqual(self.sql("main", "SELECT count(*) FROM outbox_events"), [(2 * len(obstacles) + 2,)])

    if LANGUAGE != "cpp" and KIND != "sqlite":
        def test_one_that_hangs_in_its_transactions_leaves_a_connection_to_the_others(self) -> None:
            self.one_store()
            self.emit(*["lead.found"] * 6)
            with self.working(f"APP_HANG={self.folder / 'release'}"):
                self.await_jobs({"crm dispatched": 6})
                self.emit("order.placed", "order.paid")
                self.await_jobs(JOBS_OF_AN_ORDER | {"crm dispatched": 6})
                (self.folder / "release").touch()
                self.await_jobs(JOBS_OF_AN_ORDER | {"crm completed": 6})

        def test_the_only_one_gets_every_transaction_of_the_pool(self) -> None:
            self.one_store()
            self.emit(*["lead.found"] * 6)
            with self.working(f"APP_HANG={self.folder / 'release'}", "APP_RETIRED=invoice audit mail Cart:sum"):
                eventually(lambda: len(list(self.folder.glob("release.*"))) == 4)
                (self.folder / "release").touch()
                self.await_jobs({"crm completed": 6})
