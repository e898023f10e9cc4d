"""examples/python/shop_saga while every one of its processes is killed at random."""

import collections
import contextlib
import json
import os
import pathlib
import random
import shutil
import signal
import sqlite3
import subprocess
import sys
import time
import unittest

import stage
from stage import BUILD, HERE, KIND, NOW, PATIENCE, SOURCE, Database

stage.SCHEMA, stage.PREFIX, stage.NAMES = "", "", []  # The example uses the default tables.
# Each decision is written again after a kill, so the placer is free to die at any point.
PLACER = """
import json, shop
for id, (cents, country, decision) in json.load(open("batch.json")).items():
    shop.place(shop.Order(id, cents, country))
    if decision in ("approve", "cancel"):
        getattr(shop, decision)(id)
"""
# The order, and then how its saga ends. Nobody decides about the last one, so its wait times out.
KINDS = [((2500, "NL", ""), "completed", ""), ((150_000, "NL", "approve"), "completed", ""),
         ((2500, "AQ", ""), "compensated", "no_courier"), ((600_000, "NL", ""), "compensated", "card_declined"),
         ((150_000, "NL", "cancel"), "cancelled", "cancelled"), ((150_000, "NL", ""), "compensated", "not_approved")]


class Shop(unittest.TestCase):
    def setUp(self):
        self.db = Database()
        self.folder = self.db.folder
        shutil.copytree(SOURCE / "examples/python/shop_saga", self.folder, dirs_exist_ok=True)
        (self.folder / "shop.db").symlink_to("app.db")
        (self.folder / "placer.py").write_text(PLACER)
        self.environment = os.environ | {
            "POSTRIDER_STORE": self.db.url, "POSTRIDER": str(BUILD / "bin/postrider"), "POSTRIDER_ADMIN_LISTEN": "off",
            "PYTHONPATH": str(SOURCE / "clients/python"), "POSTRIDER_RELAY_SLEEP": "50ms",
            "POSTRIDER_WORKER_POLL": "50ms", "POSTRIDER_RELAY_LEASE_TIME": "3s", "POSTRIDER_RELAY_STORE_TIMEOUT": "2s",
            "POSTRIDER_RELAY_LEASE_RENEWAL": "300ms", "POSTRIDER_WORKER_HEARTBEAT": "500ms",
            "POSTRIDER_WORKER_DEAD_AFTER": "5s"}
        self.commands = {"shop": ["shop.py", "work"], "second_shop": ["shop.py", "work"], "courier": ["courier.py"]}
        self.running, self.kills = {}, collections.Counter()
        self.addCleanup(self.kill_all)
        self.assertEqual(self.spawn("setup", "shop.py", "setup").wait(), 0)

    def spawn(self, name, *words):
        python = [sys.executable, "-B", *([HERE / "python/shop_on_postgres.py"] if KIND == "postgres" else [])]
        with (self.folder / f"{name}.log").open("a") as log:
            self.running[name] = subprocess.Popen([*python, *words], cwd=self.folder, env=self.environment,
                                                  stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        return self.running[name]

    def kill(self, name, which):
        """`which` slices the list of the process and its `postrider`."""
        process = self.running[name]
        if process.poll() is None:
            with contextlib.suppress(OSError):
                tasks = pathlib.Path(f"/proc/{process.pid}/task").glob("*/children")
                for pid in [process.pid, *(int(pid) for task in tasks for pid in task.read_text().split())][which]:
                    os.kill(pid, signal.SIGKILL)
                    self.kills[name] += 1

    def kill_all(self):
        for name, process in self.running.items():
            self.kill(name, slice(None))
            process.kill()
            process.wait()

    def supervise(self):
        for name, words in self.commands.items():
            if name not in self.running or self.running[name].poll() is not None:
                self.spawn(name, *words)

    def let_days_pass(self, orders):
        """Fires the timers of the cooling-off periods and of the approvals that never come, and ends retry delays."""
        timers = self.db.sql("SELECT d.id, e.payload FROM outbox_deliveries AS d JOIN outbox_events AS e"
                             f" ON e.seq = d.event_seq WHERE d.status = 'pending' AND d.available_at > {NOW}"
                             " AND d.serial_key IS NULL AND e.type = 'saga.place_order'")
        due = set()
        for id, key, progress in self.db.sql("SELECT id, saga_key, progress FROM saga_instances"
                                             " WHERE state = 'waiting'"):
            wait = json.loads(progress)["wait"]
            if wait["step"] == "cooling_off" or not orders[key][2]:
                due.add((id, wait["timer"]))
        jobs = [(job,) for job, payload in timers if (json.loads(payload)["id"], json.loads(payload)["timer"]) in due]
        for job, in jobs + self.db.sql("SELECT id FROM outbox_deliveries WHERE status = 'pending' AND attempts > 0"):
            self.db.sql(f"UPDATE outbox_deliveries SET available_at = {NOW} WHERE id = ? AND status = 'pending'", job)

    def finished(self):
        return self.db.sql("SELECT count(finished_at) FROM saga_instances WHERE saga = 'place_order'")[0][0]

    def play(self, count, batch, steps_per_kill):
        seed = int(os.environ.get("POSTRIDER_TEST_SEED", random.randrange(1_000_000)))
        print(f"POSTRIDER_TEST_SEED={seed}")
        chance, orders = random.Random(seed), {str(number): KINDS[number % len(KINDS)][0] for number in range(count)}
        placed, lines, killed_at, changed, victims = 0, 0, 0, time.monotonic(), []
        while (finished := self.finished()) < count:
            self.supervise()
            placer = self.running.get("placer")
            if placer and placer.poll() == 0:
                placed += batch
                del self.running["placer"]
            elif placed < min(count, finished + 2 * batch) and (not placer or placer.poll() is not None):
                (self.folder / "batch.json").write_text(json.dumps(dict(list(orders.items())[placed:placed + batch])))
                self.spawn("placer", "placer.py")
            self.let_days_pass(orders)
            time.sleep(chance.uniform(0.02, 0.2))
            [(now,)] = self.db.sql("SELECT count(*) FROM saga_history")
            lines, changed = now, changed if now == lines else time.monotonic()
            self.assertLess(time.monotonic() - changed, 2 * PATIENCE, self.db.sql(
                "SELECT saga, saga_key, state, progress FROM saga_instances WHERE finished_at IS NULL LIMIT 5"))
            if lines - killed_at >= steps_per_kill:  # Kills follow the progress, so a slow machine gets no more.
                victims = victims or chance.sample(list(self.commands), len(self.commands))
                self.kill(victims.pop(), chance.choice([slice(0, 1), slice(1, 2), slice(None)]))
                if "placer" in self.running and chance.random() < 0.5:
                    self.kill("placer", slice(0, 1))
                killed_at = lines
        print(f"{count} sagas, kills: {dict(self.kills)}")
        self.assertGreaterEqual(sum(self.kills.values()), 2)
        self.check(orders)

    def check(self, orders):
        def by_order(rows):
            found = collections.defaultdict(list)
            for order, value in rows:
                found[order].append(value)
            return found

        sagas = {key: tuple(rest) for key, *rest in self.db.sql(
            "SELECT saga_key, state, failure_code FROM saga_instances WHERE saga = 'place_order'")}
        events = by_order((json.loads(payload).get("id") or json.loads(payload)["key"], type) for type, payload in
                          self.db.sql("SELECT type, payload FROM outbox_events WHERE type LIKE 'stock.%' OR type LIKE"
                                      " 'courier.%' OR (type LIKE 'saga.place_order.%' AND type NOT LIKE '%.reply')"
                                      " ORDER BY seq"))
        bookings = by_order(self.db.sql("SELECT order_id, parcels FROM bookings ORDER BY parcels DESC"))
        labels = by_order(parcel.split("-") for parcel, in self.db.sql("SELECT parcel FROM labels ORDER BY parcel"))
        reviews = by_order(self.db.sql("SELECT order_id, 1 FROM reviews"))
        with contextlib.closing(sqlite3.connect(self.folder / "bank.db")) as bank:
            charges = by_order(bank.execute("SELECT order_id, refunded FROM charges"))
        sold = 0
        for id in orders:
            _, state, code = KINDS[int(id) % len(KINDS)]
            found = (events[id][:-1], charges[id], bookings[id], labels[id], reviews[id])
            reserved, booked, undone = ["stock.reserved"], ["stock.reserved", "courier.book"], ["stock.released"]
            allowed = {
                "": [(booked, [0], [2], ["0", "1"], [1])], "no_courier": [(booked + undone, [1], [], [], [])],
                "card_declined": [(reserved + undone, [], [], [], [])],
                "not_approved": [([*booked, "courier.cancel", *undone], [1], [2, -2], [], [])],
                "cancelled": [([], [], [], [], []), *((reserved + undone, each, [], [], []) for each in ([], [1])),
                              *(([*booked, "courier.cancel", *undone], [1], each, [], []) for each in ([], [2, -2]))]}
            self.assertEqual((sagas[id], events[id][-1]), ((state, code), f"saga.place_order.{state}"), f"order {id}")
            self.assertIn(found, allowed[code], f"order {id}")
            sold += state == "completed"
        self.assertEqual(self.db.sql("SELECT on_hand FROM stock"), [(10_000 - 2 * sold,)])
        self.assertEqual(self.db.sql("SELECT job, failure_code FROM outbox_deliveries WHERE status = 'failed'"), [])
        self.assertEqual(self.db.sql("SELECT note FROM saga_history WHERE what = 'stuck'"), [])


class Few(Shop):
    def test_24_sagas(self):
        self.play(24, 12, 60)


class Thousand(Shop):
    def test_1000_sagas(self):
        self.play(1000, 50, 100)
