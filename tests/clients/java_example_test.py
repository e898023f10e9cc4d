"""Kills the services of examples/java, their relay and their worker at random while 1,000 orders are placed."""

import concurrent.futures
import http.client
import os
import random
import socket
import subprocess
import threading
import time
import unittest
import urllib.request

from contract_test import BUILD, SOURCE, Database, eventually
from java_test import JAVA, start_broker, temporary_folder

ORDERS, CUSTOMERS, CLIENTS = 1000, 3, 6
VICTIMS = ["orders", "billing"] * 3 + ["relay"] * 4 + ["worker"] * 2  # A third worker crash would fail a job.


class Shop(unittest.TestCase):
    def setUp(self):
        self.folder = temporary_folder(self)
        subprocess.run([SOURCE / "scripts/build-java", self.folder, "clients/java", "examples/java"], check=True)
        self.orders, self.billing = (Database(name, migrated=False) for name in ("orders", "billing"))
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]
        self.environment = os.environ | {"KAFKA": start_broker(self, "kafka").removeprefix("kafka://"),
                                         "JOB_TOKEN": "token", "POSTRIDER_ADMIN_LISTEN": "off"}
        program, store = BUILD / "bin/postrider", f"--store={self.orders.url}"
        self.commands = {
            "orders": self.service("orders", self.orders, "--server.address=127.0.0.1", f"--server.port={self.port}"),
            # With a fixed member id, a restart does not wait for the group to miss the killed consumer.
            "billing": self.service("billing", self.billing, "--spring.kafka.consumer.properties.group.instance.id=a"),
            "relay": [program, "relay", "--loop", store, "--config", SOURCE / "examples/java/postrider.toml"],
            "worker": [program, "worker", store, "--queue=default", "--http", f"http://127.0.0.1:{self.port}/jobs",
                       "--http-header", "Authorization: Bearer ${JOB_TOKEN}"]}
        self.processes = {}
        self.addCleanup(lambda: [self.kill(name) for name in self.processes])

    def service(self, name, database, *options):
        return [*JAVA, "-jar", self.folder / f"examples/java/{name}/target/{name}-1.jar", *options,
                f"--spring.datasource.url=jdbc:{database.url.replace('postgres@', '')}",
                "--spring.datasource.username=postgres"]

    def start(self, name):
        with open(self.folder / f"{name}.log", "a") as log:
            self.processes[name] = subprocess.Popen(self.commands[name], cwd=self.folder, env=self.environment,
                                                    stdout=log, stderr=log)

    def kill(self, name):
        self.processes[name].kill()
        self.processes[name].wait()

    def put(self, path):
        """Repeats a request until the service answers. Any answer but a success fails the test."""
        def is_answered():
            try:
                urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                    urllib.request.Request(f"http://127.0.0.1:{self.port}{path}", method="PUT"), timeout=60).close()
            except urllib.error.HTTPError:
                raise
            except (OSError, http.client.HTTPException):
                return False
            return True

        self.await_slowly(is_answered)

    def await_slowly(self, condition):
        """A service may need minutes to start on a busy machine."""
        deadline = time.monotonic() + 300
        while not condition():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.05)

    def count(self, database, table):
        return database.sql(f"SELECT count(*) FROM {table}")[0][0]

    def place(self, number, permits):
        self.assertTrue(permits.acquire(timeout=600))
        customer = 1 + number % CUSTOMERS
        self.put(f"/orders/{number}?customerId={customer}&cents={number}")
        self.put(f"/customers/{customer}?address={number}")

    def test_each_order_is_billed_and_confirmed_once_and_in_order(self):
        try:
            self.place_orders_under_kills()
        except BaseException:
            for name in self.processes:
                print(f"==> {name}\n{(self.folder / f'{name}.log').read_text()[-4000:]}")
            raise
        invoices = self.billing.sql("SELECT order_id, customer_id, number FROM invoice ORDER BY id")
        self.assertEqual(sorted(order for order, _, _ in invoices), list(range(ORDERS)))
        for customer, count in self.orders.sql(f"SELECT id, orders FROM customer WHERE id <= {CUSTOMERS}"):
            self.assertEqual([number for _, owner, number in invoices if owner == customer], list(range(1, count + 1)))
        self.assertEqual(self.orders.sql("SELECT order_id FROM confirmation ORDER BY 1"), [(n,) for n in range(ORDERS)])
        for database in (self.orders, self.billing):
            self.assertEqual(database.sql("SELECT deadlocks FROM pg_stat_database WHERE datname = current_database()"),
                             [(0,)])
        for name in self.processes:
            self.assertNotIn("deadlock", (self.folder / f"{name}.log").read_text().lower())

    def place_orders_under_kills(self):
        seed = random.randrange(1 << 32)
        print("seed", seed)
        chance, permits = random.Random(seed), threading.Semaphore(0)
        self.start("orders")
        self.start("billing")
        self.put("/customers/1?address=first")
        self.await_slowly(lambda: self.billing.sql("SELECT to_regclass('invoice')") != [(None,)])
        self.start("relay")
        self.start("worker")
        # A victim is killed when it has just done a part of the orders that were let in for it.
        progress = {"orders": lambda: self.count(self.orders, "purchase"),
                    "billing": lambda: self.count(self.billing, "invoice"),
                    "relay": lambda: self.count(self.orders, "outbox_events WHERE routed_at IS NOT NULL"
                                                             " AND type = 'order.placed'"),
                    "worker": lambda: self.count(self.orders, "confirmation")}
        share = ORDERS // len(VICTIMS)
        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as clients:
            placed = [clients.submit(self.place, number, permits) for number in range(ORDERS)]
            try:
                for victim in chance.sample(VICTIMS, len(VICTIMS)):
                    goal = progress[victim]() + chance.randint(1, share // 2)
                    permits.release(share)
                    self.await_slowly(lambda victim=victim, goal=goal: progress[victim]() >= goal)
                    self.assertIsNone(self.processes[victim].poll())
                    self.kill(victim)
                    self.start(victim)
                permits.release(ORDERS)
                for each in placed:
                    each.result()
            finally:
                clients.shutdown(wait=False, cancel_futures=True)
                permits.release(ORDERS)
        self.await_slowly(lambda: self.count(self.billing, "inbox_receipts") == ORDERS and not self.count(
            self.orders, "outbox_deliveries WHERE status IN ('pending', 'dispatched')"))
        eventually(lambda: not self.count(self.orders, "outbox_events WHERE routed_at IS NULL"))
