"""A relay that has lost its lease changes no report on the health of a route."""

import contextlib
import os
import signal
import sqlite3
import threading
import time

import empty_databases
from harness import PATIENCE, Receiver, eventually

CLEANUP_SECONDS = 2


class Endpoint(Receiver):
    """Holds each request until `answers` is set."""

    class Handler(Receiver.Handler):
        def do_POST(self):
            if not self.server.answers.is_set():
                self.server.holds.set()
            self.server.answers.wait(PATIENCE)
            with contextlib.suppress(OSError):
                super().do_POST()

    def __init__(self, status):
        self.answers, self.holds = threading.Event(), threading.Event()
        self.answers.set()
        super().__init__()
        self.status = status


class FormerOwner:
    """Each relay has its own endpoint, so that they can disagree about the route."""

    def setUp(self):
        super().setUp()
        self.cli("migrate")

    def relay(self, status, probe="100ms", route="hook", name="twin", share="false"):
        endpoint = self.enterContext(Endpoint(status))
        self.addCleanup(endpoint.answers.set)
        file = self.folder / f"{endpoint.server_port}.toml"
        file.write_text(f"""
            [relay]
            name = "{name}"
            share = {share}
            sleep = "50ms"
            lease_time = "3s"
            lease_renewal = "300ms"
            probe_min = "{probe}"
            probe_max = "{probe}"
            [admin]
            listen = "127.0.0.1:0"
            [[routes]]
            name = "{route}"
            to = "{endpoint.url}"
            timeout = "1m"
            [routes.http]
            plain_http = true
            allow = ["127.0.0.1"]
            statuses = ["503=unavailable"]""")
        return self.start("relay", "--loop", "--config", file), endpoint

    def write_event(self):
        self.cli("emit", "--type", "order.placed", "--payload", "{}")

    def reports(self):
        return self.query("SELECT address FROM outbox_route_health")

    def plant_report(self, route, relay):
        self.query(f"""INSERT INTO outbox_route_health (route, state, code, detail, address, relay, since, reported_at)
                       SELECT '{route}', 'throttled', 'behind', '', '{relay}', '{relay}', min(applied_at),
                         min(applied_at) FROM postrider_schema""")

    def freeze(self, relay):
        relay.process.send_signal(signal.SIGSTOP)

    def thaw_and_stop(self, relay):
        relay.process.send_signal(signal.SIGCONT)
        relay.await_record("lease_lost")
        relay.stop()

    def check_late_failure(self, **options):
        first, slow = self.relay(Receiver.DOWN, **options)
        slow.answers.clear()
        # A new route does not get an event that another relay has already read.
        eventually(lambda: "hook" in "".join(self.query("SELECT routes FROM outbox_stored_routes")))
        self.write_event()
        eventually(slow.holds.is_set)
        self.freeze(first)
        self.plant_report("behind:hook", "twin")
        _, healthy = self.relay(Receiver.ACCEPT, **options)
        eventually(lambda: healthy.accepted and not self.reports())
        slow.answers.set()
        self.thaw_and_stop(first)
        self.assertEqual(self.reports(), [])

        healthy.status = Receiver.DOWN
        self.write_event()
        self.assertIn(healthy.url, eventually(self.reports)[0])

    def test_a_late_failure_is_not_reported_and_a_true_outage_is(self):
        self.check_late_failure()

    def test_the_same_holds_for_the_lease_of_a_route(self):
        reader, _ = self.relay(Receiver.ACCEPT, route="other", name="reader")
        reader.await_record("lease_gained")
        self.check_late_failure()

    def test_a_late_success_or_cleanup_leaves_the_reports_of_the_new_owner(self):
        first, slow = self.relay(Receiver.DOWN)
        self.write_event()
        eventually(self.reports)
        slow.answers.clear()
        eventually(slow.holds.is_set)
        self.freeze(first)
        self.plant_report("behind:hook", "gone")
        _, down = self.relay(Receiver.DOWN, probe="5m")
        eventually(lambda: self.reports() == [down.url])
        self.plant_report("behind:hook", "twin")
        slow.status = Receiver.ACCEPT
        slow.answers.set()
        self.thaw_and_stop(first)
        self.assertCountEqual(self.reports(), [down.url, "twin"])


class OnServer(FormerOwner):
    def test_the_same_holds_for_shared_partitions(self):
        self.check_late_failure(share="true")

    def test_a_relay_that_joins_leaves_the_reports_of_the_other_owners(self):
        self.query("INSERT INTO outbox_events (type, aggregate_type, aggregate_id) VALUES " +
                   ", ".join(f"('order.placed', 'order', '{n}')" for n in range(30)))
        self.relay(Receiver.DOWN, name="fellow", share="true")
        eventually(self.reports)
        # A report that is deleted comes back with the next probe, but without this time.
        self.query("UPDATE outbox_route_health SET since = '2020-01-15'")
        _, healthy = self.relay(Receiver.ACCEPT, share="true")
        eventually(lambda: healthy.accepted)
        time.sleep(CLEANUP_SECONDS + 1)  # A cleanup that deletes nothing leaves no trace to wait for.
        self.assertEqual(self.query("SELECT relay FROM outbox_route_health WHERE since < '2021-01-01'"), ["fellow"])


class OnSqlite(FormerOwner, empty_databases.Sqlite):
    def freeze(self, relay):
        """A relay that froze in a transaction would keep the whole file locked."""
        with contextlib.closing(sqlite3.connect(self.folder / "old.db", timeout=PATIENCE)) as database:
            database.execute("BEGIN IMMEDIATE")
            super().freeze(relay)
            os.waitpid(relay.process.pid, os.WUNTRACED)


class OnPostgres(OnServer, empty_databases.Postgres):
    pass


class OnMariadb(OnServer, empty_databases.Mariadb):
    pass


class OnMysql(OnServer, empty_databases.Mysql):
    pass
