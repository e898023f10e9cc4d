"""examples/polyglot_shop while every one of its processes is killed. tests/clients/prepare compiles the services."""

import contextlib
import os
import pathlib
import random
import shutil
import signal
import socket
import sqlite3
import subprocess
import time

from support import BUILD, PROGRAM, SOURCE, TIMEOUT, ProgramTest, is_running

COMPILED = pathlib.Path(os.environ.get("POSTRIDER_TEST_CLIENTS", BUILD / "tests/clients/work"))
ROUNDS = 8 if os.environ.get("POSTRIDER_TEST_FULL") else 2
# The services that consist of a handler and a `postrider`, one of which has started the other.
PAIRS = ["orders", "billing", "shipping"]


def handler_or_program_of(pid):
    """Returns the child of a process that is half of a pair, or None."""
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
            for child in (task / "children").read_text().split():
                if pathlib.Path(f"/proc/{child}/comm").read_text() != "postrider-guard\n" and is_running(child):
                    return int(child)
    return None


class PolyglotShop(ProgramTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(SOURCE / "examples/polyglot_shop", self.folder, dirs_exist_ok=True)
        shutil.copy(COMPILED / "billing.mjs", self.folder)
        for name in ["node_modules", "shipping"]:
            (self.folder / name).symlink_to(COMPILED / name)
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        del self.environment["POSTRIDER_STORE"]
        # Short timeouts make the takeovers quick, and many retries outlast the kills.
        self.environment |= {
            "BROKER": f"redis://127.0.0.1:{port}", "PATH": f"{os.path.dirname(PROGRAM)}:{os.environ['PATH']}",
            "PYTHONPATH": str(SOURCE / "clients/python"), "PYTHONDONTWRITEBYTECODE": "1",
            "POSTRIDER_RELAY_SLEEP": "20ms", "POSTRIDER_RELAY_LEASE_TIME": "2s", "POSTRIDER_RELAY_STORE_TIMEOUT": "1s",
            "POSTRIDER_RELAY_PROBE_MAX": "200ms", "POSTRIDER_WORKER_DEAD_AFTER": "3s", "POSTRIDER_ADMIN_LISTEN": "off",
            "POSTRIDER_RELAY_LEASE_RENEWAL": "300ms",
            "POSTRIDER_RECEIVE_TAKEOVER_AFTER": "500ms", "POSTRIDER_RECEIVE_RETRY_DELAYS": ",".join(["50ms"] * 50)}
        self.commands = dict(line.split(": ", 1) for line in (self.folder / "Procfile").read_text().splitlines())
        self.commands["redis"] = f"redis-server --bind 127.0.0.1 --port {port} --appendonly yes --appendfsync always"
        self.running, self.orders, self.orphans = {}, {}, []
        self.addCleanup(lambda: self.eventually(lambda: not any(map(is_running, self.orphans))))
        self.start("redis")
        self.eventually(lambda: "Ready to accept" in self.running["redis"].output())
        subprocess.run(["./setup"], cwd=self.folder, env=self.environment, check=True, capture_output=True)

    def tearDown(self):
        self.orphans += filter(None, (handler_or_program_of(each.popen.pid) for each in self.running.values()))

    def start(self, name):
        self.running[name] = self.spawn("sh", "-c", f"exec {self.commands[name]}", cwd=self.folder)

    def supervise(self):
        for name in self.commands:
            if name not in self.running or self.running[name].popen.poll() is not None:
                self.start(name)

    def query(self, service, statement):
        with contextlib.closing(sqlite3.connect(self.folder / f"{service}.db", timeout=TIMEOUT)) as database:
            return database.execute(statement).fetchall()

    def place_orders(self, count):
        """Returns the process that places them. A third of the orders cannot be shipped, and some cannot be paid."""
        for number in range(len(self.orders), len(self.orders) + count):
            self.orders[str(number)] = (f"c{number % 4}", 200_000 if number % 7 == 6 else 100 + number,
                                        "AQ" if number % 3 == 1 else "NL")
        script = f"import orders\nfor order, details in {self.orders}.items(): orders.place(order, *details)"
        return self.spawn("python3", "-c", script, cwd=self.folder)

    def kill(self, name, inner):
        def victim():
            self.supervise()
            outer = self.running[name].popen.pid
            child = handler_or_program_of(outer) if name in PAIRS else None
            self.orphans += [child] if child else []
            return child if inner else outer
        with contextlib.suppress(ProcessLookupError):
            os.kill(self.eventually(victim), signal.SIGKILL)

    def is_finished(self):
        self.supervise()
        return len(self.query("billing", "SELECT 1 FROM history")) >= 2 * len(self.orders)

    def test_each_effect_happens_once_and_in_order(self):
        seed = int(os.environ.get("POSTRIDER_TEST_SEED", random.randrange(1_000_000)))
        print(f"POSTRIDER_TEST_SEED={seed}")
        chance = random.Random(seed)
        victims = [(name, False) for name in self.commands] + [(name, True) for name in PAIRS]
        self.place_orders(2).wait()
        self.eventually(self.is_finished)

        for _ in range(ROUNDS):
            for name, inner in chance.sample(victims, len(victims)):
                placing = self.place_orders(5)
                time.sleep(chance.uniform(0.1, 0.4))
                self.kill(name, inner)
                placing.kill()
        self.assertEqual(self.place_orders(0).wait(), 0)
        self.eventually(self.is_finished)

        statuses = dict(self.query("orders", "SELECT id, status FROM orders"))
        ledger = self.query("billing", "SELECT order_id, cents FROM ledger ORDER BY id")
        shipments = [order for (order,) in self.query("shipping", "SELECT order_id FROM shipments")]
        for order, (_, cents, country) in self.orders.items():
            expected = (("cancelled", [], 0) if cents == 200_000 else
                        ("cancelled", [cents, -cents], 0) if country == "AQ" else ("confirmed", [cents], 1))
            booked = [amount for each, amount in ledger if each == order]
            self.assertEqual((statuses[order], booked, shipments.count(order)), expected, f"order {order}")
        sent = self.query("orders", """SELECT aggregate_id, type, CAST(payload AS TEXT) ->> 'order' FROM outbox_events
                                       WHERE type LIKE 'order.%' ORDER BY aggregate_id, seq""")
        self.assertEqual(len(sent), 2 * len(self.orders))
        self.assertEqual(self.query("billing", "SELECT customer, event, order_id FROM history ORDER BY 1, id"), sent)
        for service in PAIRS:
            self.assertEqual(self.query(service, "SELECT * FROM inbox_messages WHERE status = 'failed'"), [])
