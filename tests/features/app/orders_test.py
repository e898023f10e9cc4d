"""The order service of examples/cpp/orders, alone and beside a relay."""

import collections
import json
import os
import random
import select
import socket
import subprocess
import time
from pathlib import Path

import administered
from own_servers import BUILD, eventually, free_port

SOURCE = Path(__file__).parents[3] / "examples/cpp/orders"
ORDERS = Path(os.environ.get("ORDERS", BUILD / "examples/orders")).resolve()


class OnPostgres(administered.OnPostgres):
    def use(self, database):
        """The replicas create Postrider's tables themselves."""
        self.sql = self.enterContext(database.session())
        self.sql.run((SOURCE / "schema.sql").read_text())
        self.url = database.url()
        self.configure(f'store = "{self.url}"')

    def await_entries(self, wanted):
        while (seen := self.sql.count("ledger")) < wanted:  # Each wait ends at the next progress.
            eventually(lambda seen=seen: self.sql.count("ledger") > seen, 0.1)

    def assert_each_effect_once(self, orders, replicas):
        self.await_entries(5 * orders)
        eventually(lambda: self.sql.count("saga_instances WHERE state IN ('completed', 'compensated')") == orders, 0.2)
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status = 'dispatched'") == 0, 0.2)
        for replica in replicas:
            eventually(lambda replica=replica: "app_started" in replica.log())
            self.stop(replica)
        expected = [(order, entry) for order in range(1, orders + 1)
                    for entry in ("invoiced", "counted", "reserved",
                                  *(("charged", "thanked") if order % 10 else ("released", "apologized")))]
        self.assertEqual(collections.Counter(self.sql.run("SELECT * FROM ledger")), collections.Counter(expected))
        self.assertEqual(self.sql.count("outbox_deliveries WHERE status IN ('failed', 'held')"), 0)

    def test_it_runs_until_sigterm(self):
        self.assertLessEqual(len((SOURCE / "main.cpp").read_text().splitlines()), 55)
        libraries = subprocess.check_output(["ldd", ORDERS], text=True)
        self.assertIn("libpq", libraries)
        self.assertNotRegex(libraries, "kafka|nats|rabbitmq|hiredis|mariadb|sqlite|curl")
        domain = next(line.split()[2] for line in libraries.splitlines() if "liborders_domain" in line)
        exported = subprocess.check_output(["nm", "--dynamic", "--defined-only", "--demangle", domain], text=True)
        self.assertNotRegex(exported, r"(?m)^\w+ \w postrider::")

        # The default schema has the tables of another service, where the library must write nothing.
        self.configure(f'store = "{self.url}"\nschema = "shop"')
        self.sql.run("SET search_path = shop, public")
        self.assert_each_effect_once(10, [self.start("10", program=ORDERS) for _ in range(2)])
        self.assertEqual(self.sql.count("shop.outbox_events WHERE aggregate_type = 'order'"), 20)
        self.assertEqual(self.sql.count("public.outbox_events"), 0)

    def test_its_handlers_connect_to_the_host_of_the_store(self):
        port = self.enterContext(free_port())
        self.configure(f'store = "{self.url.replace("@", f"@127.0.0.1:{port},")}"')
        app = self.start(program=ORDERS)
        eventually(lambda: "app_started" in app.log())
        with socket.create_server(("127.0.0.1", port)) as former_primary:
            self.sql.run("INSERT INTO orders VALUES (1)")
            self.sql.run("""INSERT INTO outbox_events (type, payload) VALUES ('order.placed', '{"id":1}')""")
            self.await_entries(1)
            self.assertEqual(select.select([former_primary], [], [], 0)[0], [])
        self.stop(app)

    def test_it_shares_its_routes_with_the_program(self):
        def place(order):
            self.sql.run(f"INSERT INTO orders VALUES ({order})")
            self.sql.run(f"""INSERT INTO outbox_events (type, payload) VALUES ('order.placed', '{{"id":{order}}}')""")

        def stored():
            routes = json.loads(self.cli("route", "list", "--format", "json"))
            return {each["route"]: each.get("stored") for each in routes}

        def sent():
            return len({json.loads(line)["id"] for line in (self.folder / "out.jsonl").read_text().splitlines()})

        relay = ("relay", "--to", "file:out.jsonl")
        self.cli("migrate")
        self.cli(*relay)
        place(1)
        app = self.start(program=ORDERS)
        self.await_entries(1)
        self.stop(app)
        self.assertRegex(self.cli("status"), r"The route all is owed \d+ events?\. No running process")
        place(2)
        self.cli(*relay, "--drain")
        self.assertEqual(sent(), 2)

        app = self.start(program=ORDERS)
        place(3)
        self.await_entries(3)
        loop = self.start(*relay, "--loop", "--listen", "127.0.0.1:0")
        eventually(lambda: sent() == 3)
        self.stop(app)

        self.assertEqual(stored()["app.orders.message"], {"app.orders": ["order.placed"]})
        [reply] = stored()["app.orders.saga"]["app.orders"]
        self.assertIn(reply, self.cli("route", "list"))
        self.cli("route", "forget", "app.orders.saga", "--type", "order.placed", code=65)
        self.cli("route", "forget", "app.orders.saga", "--type", reply)
        self.assertFalse(stored().get("app.orders.saga"))
        self.cli("route", "forget", "app.orders.message")
        self.cli("route", "forget", "app.orders.message", code=65)
        place(4)
        eventually(lambda: sent() == 4 and not self.sql.count("outbox_unrouted"))
        self.stop(loop)
        self.assertEqual((sent(), self.sql.count("outbox_deliveries WHERE kind = 'job'")), (4, 3))

    def test_each_effect_happens_once_under_kills(self):
        orders, kills, seed = 1000, 20, random.randrange(10**6)
        print(f"seed {seed}")
        chance = random.Random(seed)
        replicas = [self.start(str(orders), program=ORDERS) for _ in range(2)]
        for kill in range(1, kills + 1):
            self.await_entries(5 * orders * kill // (kills + 1))
            time.sleep(chance.uniform(0, 0.05))
            victim = replicas.pop(chance.randrange(2))
            self.assertIsNone(victim.poll(), victim.log())
            victim.kill()
            victim.wait()
            replicas.append(self.start(str(orders), program=ORDERS))
        self.assert_each_effect_once(orders, replicas)
