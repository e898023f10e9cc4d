"""G6 with the real program: a slow route or a slow statement costs bystanders nothing."""

import contextlib
import json
import os
import threading

from lopsided_test import Endpoint
from own_servers import (PROGRAM, Mariadb, Mysql, Postgres, ProgramTest, Sqlite,
                     database_server, eventually, free_port, need, running)

KEYS, BACKLOG = 30, 600


class Deployment:
    def deploy(self, relay_settings):
        self.database = self.make_database()
        self.crm, self.orders = self.enterContext(Endpoint()), self.enterContext(Endpoint())
        routes = "".join(f"""
            [[routes]]
            name = "{name}"
            events = {events}
            to = "http://127.0.0.1:{endpoint.server_port}/"
            timeout = "5m"
            http = {{ plain_http = true, allow = ["127.0.0.1"] }}
            """ for name, events, endpoint in [("crm", '["crm", "both"]', self.crm),
                                               ("orders", '["order", "both"]', self.orders)])
        self.configure(f"""
            store = "{self.relay_url()}"
            admin.listen = "off"
            [relay]
            sleep = "50ms"
            {relay_settings}
            {routes}""")
        self.cli("migrate")
        self.sql = self.enterContext(self.database.session())

    def relay_url(self):
        return self.database.url()

    def write(self, event_type, numbers):
        rows = ", ".join(f"('{event_type}', '{n % KEYS}', '{event_type}', '{n}')" for n in numbers)
        self.sql.run("INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) "
                     f"VALUES {rows}")

    def start_relay(self, name):
        log = self.enterContext((self.folder / name).open("a"))
        return self.enterContext(running(PROGRAM, "relay", "--loop", cwd=self.folder, stderr=log))

    def log(self, name):
        return (self.folder / name).read_text()


class SlowRoute(Deployment):
    def routes_behind(self):
        routes = json.loads(self.cli("status", "--format", "json"))["routes"]
        return [route["route"] for route in routes if route["behind"]]

    def test_a_route_passes_the_backlog_of_a_slow_one_which_stays_in_order(self):
        self.deploy('batch = 50\nsettle_timeout = "300ms"\nlease_time = "2m"')
        speed_up = threading.Event()
        self.crm.answer = lambda _: (speed_up.wait(5), 200)[1]
        self.write("crm", range(BACKLOG - KEYS))
        self.write("both", range(BACKLOG - KEYS, BACKLOG))
        self.write("order", [BACKLOG])
        self.start_relay("relay")

        eventually(lambda: len(self.orders.accepted) == KEYS + 1)
        self.assertLess(len(self.crm.accepted), BACKLOG // 2)
        eventually(lambda: self.sql.count("outbox_route_health WHERE route LIKE '%crm'"))
        self.assertIn("crm", self.routes_behind())
        self.assertIn("Route crm has been behind since", self.cli("status"))
        self.assertIn("route_behind", self.log("relay"))

        speed_up.set()
        eventually(lambda: len(self.crm.accepted) >= BACKLOG)
        eventually(lambda: not self.sql.count("outbox_route_health"))
        self.assertEqual(self.routes_behind(), [])
        self.assertIn("route_caught_up", self.log("relay"))

        def aggregate(number):
            return "both" if number >= BACKLOG - KEYS else "crm", number % KEYS

        self.assertEqual(sorted(map(int, self.crm.accepted), key=aggregate), sorted(range(BACKLOG), key=aggregate))

    def test_a_job_does_not_pass_its_predecessor_that_waits_for_a_slow_route(self):
        self.deploy("""settle_timeout = "1m"
            [[routes]]
            name = "stock"
            job = "update_stock"
            queue = "stock"
            serial_key = "{aggregate_id}"
            """)
        answered = threading.Event()
        self.crm.answer = lambda _: (answered.wait(60), 200)[1]
        self.sql.run("INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) VALUES "
                     "('order', 'a', 'crm', '1'), ('order', 'a', 'cancelled', '2'), ('order', 'b', 'cancelled', '3')")
        self.start_relay("relay")

        eventually(lambda: self.sql.count("outbox_deliveries WHERE serial_key = 'b'"))
        self.assertEqual(self.sql.count("outbox_deliveries WHERE serial_key = 'a'"), 0)
        answered.set()
        eventually(lambda: self.sql.count("outbox_deliveries WHERE serial_key = 'a'") == 2)


class SlowStatement(Deployment):
    @classmethod
    def setUpClass(cls):
        cls.port = cls.enterClassContext(database_server(cls.DATABASE.__name__.lower()))

    def make_database(self):
        return self.enterContext(self.DATABASE(self.port))

    def leases(self):
        return self.sql.run("SELECT DISTINCT owner, token, crashes FROM outbox_partitions")

    def start_owner_and_standby(self, store_timeout):
        self.deploy(f'lease_time = "2s"\nlease_renewal = "200ms"\nstore_timeout = "{store_timeout}"')
        self.start_relay("owner")
        eventually(lambda: "lease_gained" in self.log("owner"))
        self.start_relay("standby")
        eventually(lambda: "relay_started" in self.log("standby"))

    @contextlib.contextmanager
    def holding(self, *statements):
        with self.database.session() as session:
            for statement in statements:
                session.run(statement)
            yield

    def test_a_read_that_times_out_costs_no_lease_and_is_named(self):
        self.start_owner_and_standby("4s")
        before = self.leases()
        with self.holding(*self.LOCK_DELIVERIES):
            eventually(lambda: "store_failed" in self.log("owner"))
        self.write("order", [1])
        eventually(lambda: self.orders.accepted)

        self.assertEqual(self.leases(), before)
        self.assertIn("store_slow", self.log("owner"))
        failure = next(line for line in self.log("owner").splitlines() if "store_failed" in line)
        self.assertRegex(json.loads(failure)["detail"], "a statement on (deliveries|events)")

    def test_a_settle_that_outlasts_the_lease_costs_no_partition(self):
        self.start_owner_and_standby("1m")
        before = self.leases()
        locked = threading.Event()
        self.orders.answer = lambda _: (locked.wait(30), 200)[1]
        self.write("order", [1])
        with self.holding("BEGIN", "SELECT seq FROM outbox_events FOR UPDATE"):
            locked.set()
            eventually(lambda: "storing results has taken" in self.log("owner"))
            self.sql.run(self.SLEEP.format(3))
        eventually(lambda: self.sql.count("outbox_events WHERE routed_at IS NOT NULL"))

        self.assertEqual(self.leases(), before)
        self.assertEqual(self.orders.accepted, ["1"])


class OnSqlite(SlowRoute, ProgramTest):
    def make_database(self):
        return Sqlite(self.folder / "app.db")


class PostgresStatements(SlowStatement):
    DATABASE = Postgres
    LOCK_DELIVERIES = ("BEGIN", "LOCK TABLE outbox_deliveries")
    SLEEP = "SELECT pg_sleep({})"


class OnPostgres(PostgresStatements, SlowRoute, ProgramTest):
    pass


class ThroughPgBouncer(PostgresStatements, ProgramTest):
    def relay_url(self):
        port = self.enterContext(free_port())
        self.folder.chmod(0o755)
        (self.folder / "pool.ini").write_text(
            f"[databases]\n* = host=127.0.0.1 port={self.port} user=postgres\n"
            f"[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\n"
            "auth_type = any\npool_mode = transaction\nlogfile =\n")
        user = ["-u", "nobody"] if os.geteuid() == 0 else []
        log = self.enterContext((self.folder / "pool").open("a"))
        self.enterContext(running(need("/usr/sbin/pgbouncer"), *user, "pool.ini", cwd=self.folder,
                                  stderr=log))
        eventually(lambda: "process up" in self.log("pool"))
        return self.database.url(port=port)


class HandOver(PostgresStatements, ProgramTest):
    def test_a_relay_whose_reads_keep_failing_hands_over_without_a_crash(self):
        self.start_owner_and_standby("1s")
        with self.holding(*self.LOCK_DELIVERIES):
            eventually(lambda: "lease_gained" in self.log("standby"))

        self.assertIn("lease_handed_over", self.log("owner"))
        self.assertNotIn("did not release", self.log("standby"))


class OnMariadb(SlowStatement, SlowRoute, ProgramTest):
    DATABASE = Mariadb
    LOCK_DELIVERIES = ("LOCK TABLES outbox_deliveries WRITE",)
    SLEEP = "SELECT sleep({})"


class OnMysql(OnMariadb):
    DATABASE = Mysql
