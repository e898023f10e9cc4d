"""One worker of a client serves several stores. CLIENT_LANGUAGE and CLIENT_STORE choose the client and the database.

Each language has the same application. APP_URLS has the URL of each store's pool, or one for all under "*", and
APP_PREFIX fixes its client's prefix. The job `book` takes an order such as "acme/7", enqueues `mail` and starts a saga,
which calls the participant `charge` and then ships. Each of these steps writes an event such as done.book, with the
payload "acme/7 in acme" that ends with the store as the handler sees it. Java has no sagas.
"""

import contextlib
import json
import os
import pathlib
import random
import re
import select
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable
from typing import Any

import postrider

HERE = pathlib.Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "support/python"))
import own_servers as servers  # noqa: E402
from harness import BUILD, PATIENCE, Deployment, eventually, keep_log  # noqa: E402

LANGUAGE, KIND = os.environ["CLIENT_LANGUAGE"], os.environ["CLIENT_STORE"]
WORK = BUILD / "tests/clients/work"
APP = {"python": [sys.executable, "-B", HERE / "python/stores_app.py"], "typescript": ["node", WORK / "stores_app.mjs"],
       "go": [WORK / "actor", "stores"], "java": [HERE / "java/actor", WORK / "java", "stores"]}.get(LANGUAGE)
STEPS = ["book", "mail"] if LANGUAGE == "java" else ["book", "charge", "mail", "ship"]
DRIVERS = ["plain", "async", "django"] if (LANGUAGE, KIND) == ("python", "postgres") else ["plain"]
QUICK_RECOVERY = 'relay.lease_time = "5s"\nworker.heartbeat = "1s"\nworker.dead_after = "5s"'
ROUTES = '[[routes]]\nname = "notes"\nevents = ["done.*"]\nto = "file:{store}.jsonl"\n' + "".join(
    f'[[routes]]\nname = "{name}"\nevents = ["{event}"]\njob = "{job}"\nqueue = "default"\n'
    'on_worker_death = "retry"\nmax_deaths = 20\n'
    for name, event, job in (("charges", "charge", "charge"), ("replies", "saga.order.reply", "saga.order")))


def is_running(pid: int) -> bool:
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except FileNotFoundError, ProcessLookupError:
        return False


class Tenants(Deployment):
    routes = ROUTES

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment, self.entries = os.environ | {"ACTOR_SCHEMA": "", "ACTOR_PREFIX": ""}, []
        self.log = self.folder / "app.log"
        self.log.touch()
        self.addCleanup(lambda: keep_log(self, self.log.read_text()))
        self.orders: dict[str, list[str]] = {}

    def new_database(self, name: str) -> Any:
        if KIND == "sqlite":
            return servers.Sqlite(self.folder / f"{name}.db")
        port = int((BUILD / "tests/servers" / KIND / "address").read_text().split()[-1])
        return self.enterContext(getattr(servers, KIND.title())(port))

    def share_database(self, stores: list[str], key: str, more: str = "") -> None:
        """`key` is "schema" or "prefix"."""
        self.shared = self.new_database("all")
        self.sessions = dict.fromkeys(stores, self.enterContext(self.shared.session()))
        self.names, self.urls = {store: {key: f"{store}_"} for store in stores}, {"*": self.shared.url()}
        self.migrate(f'store = "{self.shared.url()}"\n{key} = "{{store}}_"\n{more}\n'
                     f'stores.names = {json.dumps(stores)}')

    def separate_databases(self, stores: list[str]) -> None:
        databases = {store: self.new_database(store) for store in stores}
        self.sessions = {store: self.enterContext(each.session()) for store, each in databases.items()}
        self.names = {store: {} for store in stores}
        self.urls = {store: each.url() for store, each in databases.items()}
        self.migrate("stores.urls = " + json.dumps([f"{store}={url}" for store, url in self.urls.items()]))

    def migrate(self, settings: str) -> None:
        (self.folder / "postrider.toml").write_text(f'admin.listen = "127.0.0.1:0"\n{settings}\n{self.routes}')
        # Hundreds of stores take longer than `cli` waits.
        self.assertEqual(self.spawn(BUILD / "bin/postrider", "migrate", stderr=subprocess.DEVNULL).wait(), 0)

    def start_app(self, driver: str = "plain", urls: dict[str, str] | None = None, **variables: str) -> Any:
        variables["APP_URLS"] = json.dumps(urls or self.urls)
        with self.log.open("a") as log:
            app = self.spawn("env", *map("=".join, variables.items()), *APP, driver, stderr=log)
        self.addCleanup(self.stop_app, app)
        return app

    def stop_app(self, app: Any) -> None:
        app.terminate()
        app.wait(PATIENCE)

    def sql(self, store: str, statement: str) -> list[tuple[Any, ...]]:
        """@ stands for the store's schema or prefix."""
        names = self.names[store]
        return self.sessions[store].run(statement.replace("@", "".join(names.values()) + "." * ("schema" in names)))

    def order(self, stores: Iterable[str]) -> None:
        for store in stores:
            orders = self.orders.setdefault(store, [])
            orders.append(f"{store}/{len(orders)}")
            self.sql(store, "BEGIN IMMEDIATE" if KIND == "sqlite" else "BEGIN")
            postrider.Client(**self.names[store]).enqueue(self.sessions[store].connection, "book", orders[-1])
            self.sql(store, "COMMIT")

    def notes(self, store: str) -> list[tuple[str, str]]:
        rows = self.sql(store, "SELECT type, payload FROM @outbox_events WHERE type LIKE 'done.%'")
        return sorted((type.decode() if isinstance(type, bytes) else type, json.loads(note)) for type, note in rows)

    def expected(self, store: str) -> list[tuple[str, str]]:
        return sorted((f"done.{step}", f"{order} in {store}") for step in STEPS for order in self.orders[store])

    def is_done(self, store: str) -> bool:
        return (len(self.notes(store)) >= len(self.expected(store))
                and not self.sql(store, "SELECT 1 FROM @outbox_deliveries WHERE status <> 'completed'"))

    def await_orders(self, stores: Iterable[str]) -> None:
        for store in stores:
            with contextlib.suppress(AssertionError):  # The comparison says more.
                eventually(lambda store=store: self.is_done(store))
            self.assertEqual(self.notes(store), self.expected(store), self.log.read_text()[-3000:])
            self.assertEqual(self.sql(store, "SELECT (SELECT count(*) FROM @inbox_receipts WHERE consumer = 'book'),"
                                             " (SELECT count(*) FROM @saga_instances WHERE state = 'completed')"),
                             [(len(self.orders[store]), len(self.orders[store]) * ("ship" in STEPS))])


class Apart(Tenants):
    STORES = ["acme", "birch"]

    def run_orders(self) -> None:
        self.start("relay", "--loop")
        for driver in DRIVERS:
            self.order(self.STORES * 2)
            app = self.start_app(driver)
            self.await_orders(self.STORES)
            self.stop_app(app)

    def assert_refused(self, advice: str, **application: Any) -> None:
        """An order of birch waits, and leaves nothing in any store."""
        for driver in DRIVERS if os.environ.get("POSTRIDER_TEST_FULL") else DRIVERS[:1]:
            self.log.write_text("")
            self.order(["birch"])
            app = self.start_app(driver, **application)
            (job,) = eventually(lambda: self.sql(
                "birch", "SELECT attempts FROM @outbox_deliveries WHERE status = 'pending' AND failure_code = "
                + ("'http_500'" if LANGUAGE == "java" else "'wrong_store'")))
            self.stop_app(app)
            self.assertEqual(job, (int(LANGUAGE == "java"),))
            self.assertIn("leads to the store acme" if LANGUAGE == "java" else advice, self.log.read_text())
            for store in self.STORES:
                self.assertEqual(self.notes(store) + self.sql(store, "SELECT 1 FROM @inbox_receipts"), [])
            self.sql("birch", "DELETE FROM @outbox_deliveries")
            self.orders.clear()

    def test_each_database_gets_its_own_work_and_a_wrong_connection_gets_none(self) -> None:
        self.separate_databases(self.STORES)
        self.assert_refused("has a database of its own", urls={"*": self.urls["acme"]})
        self.assert_refused("leads to the store acme", urls=dict.fromkeys(self.STORES, self.urls["acme"]))
        self.run_orders()

    def test_each_prefix_gets_its_own_work_and_a_client_of_one_gets_none_of_another(self) -> None:
        self.share_database(self.STORES, "prefix")
        self.assert_refused("so that it follows each job's store", APP_PREFIX="acme_")
        self.run_orders()
        self.order(["birch"])
        self.start_app(POSTRIDER_STORE_NAME="birch")
        self.await_orders(self.STORES)


class Blocked(Tenants):
    def test_a_locked_schema_leaves_connections_of_the_pool_to_the_others(self) -> None:
        self.share_database(["acme", "birch"], "schema")
        self.start("relay", "--loop")
        self.order(["acme"] * 6)
        with self.shared.session() as holder:
            holder.run("BEGIN; LOCK acme_.inbox_receipts IN SHARE MODE")
            self.start_app()
            eventually(lambda: self.sessions["acme"].count(
                "pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'"
                " AND application_name NOT LIKE 'postrider%'") >= 3)
            self.order(["birch"])
            self.await_orders(["birch"])
            self.assertEqual(self.notes("acme"), [])
        self.await_orders(["acme"])

    def test_a_silent_database_delays_no_other(self) -> None:
        self.separate_databases(["acme", "birch"])
        self.start("relay", "--loop")
        self.order(["acme"] * 6)
        with socket.create_server(("127.0.0.1", 0)) as silent:
            self.start_app(urls=self.urls | {"acme": servers.Postgres(silent.getsockname()[1]).url()})
            self.assertTrue(select.select([silent], [], [], PATIENCE)[0])
            self.order(["birch"])
            self.await_orders(["birch"])
            self.assertEqual(self.notes("acme"), [])


class Ledger(Tenants):
    """LEDGER_SCHEMAS is the number of stores. Each round gives each an order, and kills one of the three processes."""

    def measure(self) -> None:
        status = "".join(pathlib.Path(f"/proc/{pid}/status").read_text()
                         for pid in (self.relay.process.pid, self.app.pid, self.worker))
        threads, kilobytes = (sum(map(int, re.findall(rf"{field}:\s+(\d+)", status))) for field in ("Threads", "VmHWM"))
        now = {"connections": self.connections(), "threads": threads, "MB": kilobytes * 1024 // 10**6}
        self.peaks = {name: max(value, self.peaks.get(name, 0)) for name, value in now.items()}

    def connections(self) -> int:
        return self.sessions["t0"].count("pg_stat_activity WHERE datname = current_database()"
                                         " AND backend_type = 'client backend' AND pid <> pg_backend_pid()")

    def is_done(self, store: str) -> bool:
        self.measure()
        return super().is_done(store)

    def has_booked(self, store: str) -> bool:
        self.measure()
        return ("done.book", f"{self.orders[store][-1]} in {store}") in self.notes(store)

    def start_worker(self) -> None:
        starts = self.log.read_text().count("worker_started")
        self.app = self.start_app()
        eventually(lambda: self.log.read_text().count("worker_started") > starts)
        self.worker = int(pathlib.Path(f"/proc/{self.app.pid}/task/{self.app.pid}/children").read_text())

    def kill(self, victim: str) -> None:
        if victim == "relay":
            self.relay.process.kill()
            self.relay = self.start("relay", "--loop")
            return
        os.kill(self.app.pid if victim == "application" else self.worker, signal.SIGKILL)
        self.app.wait(PATIENCE)
        eventually(lambda: not is_running(self.worker))
        self.start_worker()

    def delivered(self, store: str) -> list[tuple[str, str]]:
        """A kill can repeat a line, or cut one off."""
        path, notes = self.folder / f"{store}.jsonl", set()
        for line in path.read_text().splitlines() if path.exists() else []:
            with contextlib.suppress(ValueError):
                notes.add(((event := json.loads(line))["type"], json.loads(event["payload"])))
        return sorted(notes)

    def await_progress(self, stores: list[str]) -> None:
        """The stores take turns, so one may finish only with the last. This waits as long as any writes new notes."""
        def count() -> int:
            return sum(len(self.notes(store)) for store in stores)

        with contextlib.suppress(AssertionError):  # await_orders says what is missing.
            while (before := count()) < sum(len(self.expected(store)) for store in stores):
                print(f"{time.strftime('%T')} {before} notes", flush=True)
                time.sleep(len(stores) / 40)  # Counting without a pause would take the server's CPU.
                eventually(lambda before=before: count() > before)

    def test_every_order_of_every_schema_takes_effect_once_through_kills(self) -> None:
        stores = [f"t{number}" for number in range(int(os.environ["LEDGER_SCHEMAS"]))]
        self.share_database(stores, "schema", "pool.max_connections = 7\n" + QUICK_RECOVERY * (len(stores) < 10))
        self.peaks: dict[str, int] = {}
        self.relay = self.start("relay", "--loop")
        self.start_worker()
        for victim in ("worker", "application", "relay"):
            self.order(stores)
            for store in random.sample(stores, 2):
                eventually(lambda store=store: self.has_booked(store))
            self.kill(victim)
        self.await_progress(stores)
        self.await_orders(stores)
        for store in stores:
            eventually(lambda store=store: self.delivered(store) == self.expected(store))
        print(f"\n{len(stores)} schemas, peaks:", ", ".join(f"{value} {name}" for name, value in self.peaks.items()))
        # An idle store has two threads. On a busy machine, each of its calls that waits for a connection has another.
        for name, limit in {"connections": 20, "threads": 100 + 5 * len(stores), "MB": 600}.items():
            self.assertLessEqual(self.peaks[name], limit, name)
