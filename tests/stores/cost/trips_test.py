"""Counts the program's round trips to the database. The clients and sagas each have a trips_test.py too."""

import re

import servers
from harness import eventually
from round_trips import Wire, assert_trips, take

BEGIN = re.compile(rb"session_begin|START TRANSACTION")
END = re.compile(rb"session_(commit|end_snapshot|rollback)|(^|;)(COMMIT|ROLLBACK)")
SIZES = (1, 100)
COMMAND_LIMITS = {"migrate": 8, "status": 15, "dead retry": 12, "job enqueue": 8, "job cancel": 12}


def transactions(trips):
    """Groups the round trips of one connection."""
    groups, is_open = [], False
    for trip in trips:
        if not is_open:
            groups.append([])
        groups[-1].append(trip)
        is_open = (is_open or BEGIN.search(trip)) and not END.search(trip)
    return groups


class RoundTrips:
    def test_no_operation_needs_more_for_more_rows(self):
        self.wire = self.enterContext(Wire.before(self.environment["POSTRIDER_STORE"]))
        self.environment["POSTRIDER_STORE"] = self.wire.url
        self.assert_command("migrate", "migrate")
        for size in SIZES:
            self.check_relay(size)
            self.check_jobs(size)
        self.check_renewal()

    def assert_command(self, what, *words, code=0):
        take(self.wire.of_program)
        self.cli(*words, code=code)
        assert_trips(self, what, take(self.wire.of_program), self.LIMITS[what])

    def matching(self, what):
        """A daemon's other duties go by the clock, so only the transactions with a certain statement count."""
        return [group for trips in self.wire.of_program for group in transactions(list(trips))
                if any(re.search(self.STATEMENTS[what], trip) for trip in group)]

    def assert_longest(self, what):
        assert_trips(self, what, max(self.matching(what), key=len, default=[]), self.LIMITS[what])

    def write_events(self, size):
        rows = ", ".join(f"('order.placed', '1', 'order', '{size}-{number}')" for number in range(size))
        self.sql(f"INSERT INTO outbox_events (type, payload, aggregate_type, aggregate_id) VALUES {rows}")

    def check_relay(self, size):
        self.write_events(size)
        self.cli("relay")
        self.assert_longest("claim")
        self.assert_longest("settle")
        self.write_events(size)
        self.receiver.status = self.receiver.REJECT
        self.cli("relay")
        self.receiver.status = self.receiver.ACCEPT
        self.assert_command("dead retry", "dead", "retry", "--all", "--yes")
        self.cli("relay")
        self.assert_longest("settle of retries")

    def check_jobs(self, size):
        def enqueue():
            self.assert_command("job enqueue", "job", "enqueue", "report", "--payloads", "{}\n" * size)

        enqueue()
        self.assert_command("status", "status")
        self.assert_command("job cancel", "job", "cancel", "--job", "report", "--yes")
        enqueue()
        worker = self.start("worker", "--queue", "default", "--concurrency", "100", "--exec", "true")
        eventually(lambda: not self.sql(
            "SELECT 1 FROM outbox_deliveries WHERE kind = 'job' AND status IN ('pending', 'dispatched')"))
        worker.stop()
        self.assert_longest("fetch")
        self.assert_longest("record")

    def check_renewal(self):
        self.environment["POSTRIDER_RELAY_LEASE_TIME"] = "3s"
        take(self.wire.of_program)
        relay = self.start("relay", "--loop")
        eventually(lambda: len(self.matching("renewal")) > 1)
        assert_trips(self, "renewal", min(self.matching("renewal"), key=len), self.LIMITS["renewal"])
        relay.stop()


class OnPostgres(RoundTrips, servers.Postgres):
    LIMITS = COMMAND_LIMITS | {"claim": 1, "settle": 1, "settle of retries": 1, "fetch": 1, "record": 1, "renewal": 1}
    STATEMENTS = {"claim": rb"events_claim", "settle": rb"events_set_routed",
                  "settle of retries": rb"deliveries_update",
                  "fetch": rb"jobs_take|jobs_dispatch", "record": rb"jobs_record",
                  "renewal": rb"partitions_(lease|renew)"}


class OnMariadb(RoundTrips, servers.Mariadb):
    LIMITS = COMMAND_LIMITS | {"claim": 1, "settle": 3, "settle of retries": 3, "fetch": 3, "record": 2, "renewal": 1}
    STATEMENTS = {"claim": rb"0 AS part", "settle": rb"SET routed_at",
                  "settle of retries": rb"SET status = 'completed'",
                  "fetch": rb"SET status = 'dispatched'", "record": rb"SET status = 'completed'",
                  "renewal": rb"SET leased_until"}


class OnMysql(OnMariadb, servers.Mysql):
    pass
