"""Counts the program's round trips to the database. The clients and sagas each have a trips_test.py too."""

import collections
import contextlib
import itertools
import json
import re
import sys
import time

import servers
from harness import JOB_ROUTE, eventually
from round_trips import Wire, assert_trips, take

BEGIN = re.compile(rb"session_begin|START TRANSACTION")
END = re.compile(rb"session_(commit|end_snapshot|rollback)|(^|;)(COMMIT|ROLLBACK)")
SIZES = (1, 100)
ROWS = 50  # of the rarer operations
SHARED_LIMITS = {"migrate": 15, "status": 15, "dead retry": 12, "job enqueue": 8, "job cancel": 12,
                 "dead retry with ids": 12, "saga repair": 10, "300 jobs": 400, "deferred jobs": 1, "rerouting": 5,
                 "lost jobs": 16, "schedules": 4, "adopted rows": 20, "inbox lines": 12}
HANDLER = """
import json, sys
def say(**frame):
    print("\\x1e" + json.dumps(frame), flush=True)
say(type="hello", protocol=1, **json.loads(sys.argv[1]))
for frame in map(json.loads, sys.stdin):
    if frame["type"] == "run":
        say(type="result", id=frame["id"], outcome="done")
"""


def handler(**hello):
    return "--stdio", sys.executable, "-c", HANDLER, json.dumps(hello)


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
        for check in (self.check_batches, self.check_renewal, self.check_many_jobs, self.check_deferred_jobs,
                      self.check_ordered_jobs,
                      self.check_lost_jobs, self.check_schedules, self.check_adopted_rows, self.check_inbox_lines,
                      self.check_saga_repair, self.check_priorities):
            self.forget_trips()
            with self.subTest(check.__name__):
                check()

    def forget_trips(self):
        take([*self.wire.of_program, self.wire.in_order])

    def count(self, rows):
        return self.sql(f"SELECT count(*) FROM {rows}")[0][0]

    def insert(self, target, row):
        """`row` has the placeholder {n}."""
        self.sql(f"INSERT INTO {target} VALUES " + ", ".join(f"({row.format(n=n)})" for n in range(ROWS)))

    def run_until_none(self, rows, *command):
        self.forget_trips()
        daemon = self.start(*command)
        eventually(lambda: not self.count(rows))
        daemon.stop()

    def between(self, what):
        """Returns the round trips from each one with a certain statement to the next, the fewest first.

        It leaves out the kinds that are much rarer than that statement, which belong to the daemon's other duties.
        """
        kinds = [(frozenset(re.findall(rb"[a-z]{3,}_[a-z_]{3,}", trip)), trip) for trip in list(self.wire.in_order)]
        counts = collections.Counter(kind for kind, _ in kinds)
        marks = [trip for _, trip in kinds if re.search(self.STATEMENTS[what], trip)]
        trips = [trip for kind, trip in kinds if trip in marks or 2 * counts[kind] > len(marks)]
        places = [at for at, trip in enumerate(trips) if trip in marks]
        return sorted((trips[start:end] for start, end in itertools.pairwise(places)), key=len)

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
        ids = [letter["id"] for letter in self.cli_json("dead", "list", "--limit", str(size))]
        self.assert_command("dead retry with ids", "dead", "retry", *ids, "--dry-run")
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

    def check_batches(self):
        for size in SIZES:
            self.assert_batch("batch", size)
        self.make_dead_letters(1, aggregate_type="order", aggregate_id="blocked")
        self.assert_batch("batch beside a dead letter", 2)

    def assert_batch(self, what, size):
        self.write_events(12 * size)
        with self.relay_to_file(f'batch = {size}, lease_time = "2m", lease_renewal = "10s"'):
            eventually(lambda: not self.count(self.UNROUTED))
        batches = self.between("settle")
        assert_trips(self, what, batches[len(batches) // 3], self.LIMITS[what])

    def check_renewal(self):
        with self.relay_to_file('lease_time = "1s", lease_renewal = "300ms"'):
            eventually(lambda: len(found := self.between("renewal")) > 4
                       and (len(found[0]) <= self.LIMITS["renewal"] or len(found) > 30))
            assert_trips(self, "a whole renewal", self.between("renewal")[0], self.LIMITS["renewal"])

    @contextlib.contextmanager
    def relay_to_file(self, keys):
        (self.folder / "file.toml").write_text(f"""
            admin.listen = "127.0.0.1:0"
            relay = {{ sleep = "1h", {keys} }}
            routes = [{{ name = "orders", to = "file:events.jsonl" }}]""")
        self.forget_trips()
        relay = self.start("relay", "--loop", "--config", "file.toml")
        try:
            yield
        finally:
            relay.stop()

    def check_many_jobs(self):
        """This counts all that the worker sends, from its start to its end."""
        self.cli("job", "enqueue", "many", "--payloads", "{}\n" * 300)
        self.run_until_none("outbox_deliveries WHERE job = 'many' AND status <> 'completed'",
                            "worker", "--queue", "default", "--concurrency", "200", *handler())
        assert_trips(self, "300 jobs", self.wire.in_order, self.LIMITS["300 jobs"])

    def check_ordered_jobs(self):
        """Each has its own serial key, and no statement is made for a single key."""
        self.cli("job", "enqueue", "ordered", "--queue", "keys", "--payloads", "{}\n" * 300)
        self.sql("UPDATE outbox_deliveries SET serial_key = id, serial_limit = 1 WHERE job = 'ordered'")
        self.forget_trips()
        self.run_until_none("outbox_deliveries WHERE job = 'ordered' AND status <> 'completed'",
                            "worker", "--queue", "keys", "--concurrency", "20", *handler())
        sent = b"".join(self.wire.in_order)
        self.assertLess(sent.count(b"open_serial_key = "), 150)
        self.assertLess(sent.count(b"fetch_serial_jobs"), 8)

    def enqueue_and_change(self, name, assignments, *words):
        self.cli("job", "enqueue", name, "--queue", "parcels", "--payloads", "{}\n" * ROWS, *words)
        self.sql(f"UPDATE outbox_deliveries SET {assignments} WHERE job = '{name}'")

    def check_deferred_jobs(self):
        """Half of them are duplicates. Other jobs are still meant for a broker."""
        self.configure(JOB_ROUTE)
        self.enqueue_and_change("ship",
                                f"route = 'ship', transport = 'broker', unique_key = 2 * mod(event_seq, {ROWS})")
        self.enqueue_and_change("later", f"""route = '@deferred:ship', job = '@deferred:ship', transport = 'broker',
            failure_code = 'unique_key_locked', failure_detail = 'ship', unique_key = mod(event_seq, {ROWS})""")
        self.run_until_none("outbox_deliveries WHERE transport = 'broker'", "relay", "--loop")
        self.assertEqual(self.count("outbox_deliveries WHERE job = 'ship'"), ROWS + ROWS // 2)
        assert_trips(self, "deferred jobs", [*itertools.chain(*self.matching("deferred jobs"))],
                     self.LIMITS["deferred jobs"])
        self.assert_longest("rerouting")

    def check_lost_jobs(self):
        """They have hooks, and their worker's id lies between those of many live ones."""
        running = """dispatch_id = id, dispatched_at = '2001-01-01', deaths = 2, delivery_timeout_at = '2100-01-01',
                     status = 'dispatched'"""
        self.enqueue_and_change("running", f"{running}, worker = id")
        dead = self.sql("SELECT id FROM outbox_deliveries WHERE job = 'running' ORDER BY id")[ROWS // 2][0]
        self.sql("""INSERT INTO outbox_workers (id, name, host, pid, version, queues, state, started_at, last_seen_at)
                    SELECT id, 'w', 'h', 1, '1', '[]', 'running', '2001-01-01', '2100-01-01'
                    FROM outbox_deliveries WHERE job = 'running' AND id <> ?""", dead)
        self.enqueue_and_change("lost", f"{running}, worker = '{dead}'", "--failed-event", "job.lost",
                                "--on-worker-death", "fail")
        self.run_until_none("outbox_deliveries WHERE job = 'lost' AND status = 'dispatched'", "relay", "--loop")
        self.assertEqual(self.count("outbox_events WHERE type = 'job.lost'"), ROWS)
        self.assertEqual(self.count("outbox_deliveries WHERE status = 'dispatched'"), ROWS - 1)
        self.assert_longest("lost jobs")

    def check_schedules(self):
        schedules = [{"name": f"s{n}", "cron": "0 0 29 2 *"} for n in range(ROWS)]
        worker = self.start("worker", "--queue", "default", *handler(schedules=schedules))
        eventually(lambda: self.count("outbox_job_schedules") == ROWS)
        worker.stop()
        self.assert_longest("schedules")

    def check_adopted_rows(self):
        """An operator sends all rows again, beside as many that are not valid events."""
        self.sql("""CREATE TABLE own (id serial PRIMARY KEY, aggregate_type text, aggregate_id text, type text,
                    payload text, sent_at timestamp NULL)""")
        self.cli("migrate", "--adopt", "own", "--yes")
        self.configure('[[routes]]\nname = "pages"\nevents = ["page.*", "job.*"]\nto = "file:events.jsonl"')
        target = "own (aggregate_type, aggregate_id, type, payload)"
        self.insert(target, "'page', mod({n}, 10), 'page.changed', '{n}'")
        self.cli("relay", "--drain")
        events = "SELECT id, seq FROM outbox_events WHERE type = 'page.changed'"
        before = dict(self.sql(events))
        self.sql("UPDATE own SET sent_at = NULL")
        self.insert(target, "NULL, NULL, '', '{n}'")
        self.run_until_none("own WHERE sent_at IS NULL AND type <> ''", "relay", "--loop")
        self.assertEqual([seq > before[event] for event, seq in self.sql(events)], [True] * ROWS)
        self.assertEqual(self.count("outbox_adoption_skips"), ROWS)
        self.assert_longest("adopted rows")

    def check_inbox_lines(self):
        """Each message is parked behind one that has been deleted by hand."""
        self.insert("""inbox_messages (consumer, source, message_id, content_hash, ordering_key, version, type,
                       partition_key, headers, body, status, attempts, failure_code, available_at, received_at)""",
                    f"""'billing', 'default', 'm{{n}}', '{"h" * 32}', 'order/{{n}}', -1, 'x', '', '', '', 'pending', 0,
                        'behind', '2200-01-01', '2001-01-01'""")
        self.environment["POSTRIDER_RECEIVE_WEBHOOK_SECRETS"] = self.environment["HOOK_SECRET"]
        self.run_until_none("inbox_messages WHERE available_at > '2100-01-01'",
                            "receive", "--listen", "127.0.0.1:0", "--consumer", "billing", *handler())
        self.assert_longest("inbox lines")

    def check_saga_repair(self):
        """This is the search. Each repair has a transaction of its own, so that a refusal stops no other."""
        self.insert("""saga_instances (id, saga, version, fingerprint, saga_key, state, saga_data, progress,
                       failure_code, stuck_reason, row_version, started_at, updated_at)""",
                    "'s{n}', 'order', 1, 'code', '{n}', 'waiting', '1', '', '', '', 1, '2001-01-01', '2001-01-01'")
        self.sql("UPDATE saga_instances SET progress = ?", json.dumps({
            "steps": [], "timers": [], "last_generation": 0, "history_size": 0, "turned_back": False,
            "cancelled": False, "overdue": False, "parked": "", "held": [], "locks": [], "parent_undoes": False,
            "wait": {"step": "pay", "for": "retry"}}))
        self.assert_command("saga repair", "saga", "repair", "skip-step", "--saga", "order", "--state", "waiting",
                            "--step", "ship", "--yes")

    def check_priorities(self):
        self.enqueue_and_change("ranked", f"queue = 'ranked', priority = 4 * mod(event_seq, {ROWS}) - 100")
        self.run_until_none("outbox_deliveries WHERE job = 'ranked' AND status = 'pending'",
                            "worker", "--queue", "ranked", "--concurrency", str(ROWS), *handler())
        self.assertLess(max(map(len, self.wire.in_order)), 256 << 10, "the bytes of one round trip")


class OnPostgres(RoundTrips, servers.Postgres):
    UNROUTED = "outbox_unrouted"
    LIMITS = SHARED_LIMITS | {"claim": 1, "settle": 1, "settle of retries": 1, "batch": 2, "fetch": 1, "record": 1,
                              "batch beside a dead letter": 2, "renewal": 1}
    STATEMENTS = {"claim": rb"events_claim", "settle": rb"events_set_routed",
                  "settle of retries": rb"deliveries_update",
                  "fetch": rb"jobs_take|jobs_dispatch", "record": rb"jobs_record",
                  "renewal": rb"partitions_(lease|renew)", "deferred jobs": rb"jobs_(release|delete)_deferred",
                  "rerouting": rb"jobs_reroute", "lost jobs": rb"jobs_lost", "schedules": rb"job_schedules_renew",
                  "adopted rows": rb"adoption_skip_row", "inbox lines": rb"inbox_messages_lines|m.ordering_key > "}

    def test_an_event_after_a_quiet_time_waits_for_no_check(self):
        def trips_with(statement):
            return [trip for trip in list(wire.in_order) if statement in trip]

        wire = self.enterContext(Wire.before(self.environment["POSTRIDER_STORE"]))
        self.environment["POSTRIDER_STORE"] = wire.url
        begun, relay = time.monotonic(), self.start("relay", "--loop")
        for number in range(1, 9):
            self.emit()
            eventually(lambda count=number: len(self.receiver.accepted) == count)
            polls = len(trips_with(b"events_look"))
            eventually(lambda before=polls: len(trips_with(b"events_look")) > before + 3)
        relay.stop()
        checks = trips_with(b"events_numbering")
        self.assertGreater(len(checks), 3)
        of_history = 2 + (time.monotonic() - begun) // 2  # An empty claim checks that every two seconds.
        self.assertLessEqual(len([trip for trip in checks if b"events_claim" not in trip]), of_history)


class OnMariadb(RoundTrips, servers.Mariadb):
    UNROUTED = "outbox_events WHERE routed_at IS NULL"
    LIMITS = SHARED_LIMITS | {"claim": 1, "settle": 3, "settle of retries": 3, "batch": 4, "fetch": 3, "record": 2,
                              "batch beside a dead letter": 6, "renewal": 2}
    STATEMENTS = {"claim": rb"0 AS part", "settle": rb"SET routed_at",
                  "settle of retries": rb"SET status = 'completed'",
                  "fetch": rb"SET status = 'dispatched'", "record": rb"SET status = 'completed'",
                  "renewal": rb"SET leased_until", "deferred jobs": rb"unique_key_locked",
                  "rerouting": rb"SET transport", "lost jobs": rb"d.worker > ''", "schedules": rb"SET declared_until",
                  "adopted rows": rb"INTO outbox_adoption_skips", "inbox lines": rb"m.ordering_key > "}

    def test_idle_polls_are_cheap_and_an_event_after_them_waits_for_no_check(self):
        def count(statement, without=b"\0\0"):
            return sum(statement in trip and without not in trip for trip in list(wire.in_order))

        claim, poll, tail, heads = b"0 AS part", b"SELECT coalesce(max(seq)", b"next_not_cached", b"d.open_route > ''"
        wire = self.enterContext(Wire.before(self.environment["POSTRIDER_STORE"]))
        self.environment |= {"POSTRIDER_STORE": wire.url, "POSTRIDER_RELAY_SOURCE": "auto"}
        relay = self.start("relay", "--loop")
        eventually(lambda: count(poll) > 25)
        begun = time.monotonic()
        wire.in_order.clear()
        for number in range(1, 7):
            self.emit()
            eventually(lambda sent=number: len(self.receiver.accepted) == sent)
            polls = count(poll)
            eventually(lambda before=polls: count(poll) > before + 25)
        relay.stop()
        self.assertEqual((count(claim), count(heads), count(heads, without=claim)), (6, 6, 0))
        self.assertGreater(count(tail), 3)
        self.assertLessEqual(count(tail, without=claim), 2 + (time.monotonic() - begun) // 2)


class OnMysql(OnMariadb, servers.Mysql):
    pass
