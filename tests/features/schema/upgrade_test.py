"""A migration under a running relay of an older version that the new steps allow, on every database."""

import concurrent.futures
import contextlib
import threading

import empty_databases
from harness import BUILD, SAGA_ROUTE, Receiver, eventually

NEXT = BUILD / "tests/features/schema/postrider-next"
CURRENT = BUILD / "bin/postrider"
AGGREGATES = 4
ROUTES = """
    [[routes]]
    name = "recorded"
    events = ["order.early"]
    to = "file:recorded.jsonl"
    record = "all"
    [[routes]]
    name = "paused"
    events = ["order.early"]
    to = "file:paused.jsonl"
    """
# A migration gives way when it cannot get its locks, and asks to be run again.
MIGRATE = 'until "$0" migrate; do [ $? = 75 ] || exit 1; done'
UNTIL_RELEASED = "until [ -e released ]; do sleep 0.1; done"


class Upgrade:
    def write(self, type_, *payloads):
        rows = ", ".join(f"('{type_}', '{each % AGGREGATES}', '{type_}', '{each}')" for each in payloads)
        self.query(f"INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) VALUES {rows}")

    def await_states(self, states):
        eventually(lambda: set(self.query("SELECT status FROM outbox_deliveries")) == states, 0.1)

    def make_rows_in_every_state(self, old):
        self.run_program(old, "route", "pause", "paused")
        self.receiver.status = Receiver.REJECT
        self.write("order.early", -1, -2)
        self.write("unknown", -3)
        self.run_program(old, "relay")
        self.receiver.status = Receiver.ACCEPT
        self.run_program(old, "dead", "discard", "--route", "orders", "--limit", "1", "--yes")
        jobs = [self.run_program(old, "job", "enqueue", "ship", "--queue", "parcels") for _ in range(2)]
        self.run_program(old, "job", "cancel", jobs[0].strip())
        self.run_program(old, "job", "enqueue", "ship", "--queue", "unserved")  # A paused route has no pending rows.
        worker = self.start("worker", "--queue", "parcels", "--exec", "sh", "-c", UNTIL_RELEASED, program=old)
        self.addCleanup(worker.stop)
        self.addCleanup((self.folder / "released").touch)
        self.await_states({"pending", "dispatched", "completed", "failed", "discarded", "cancelled", "held"})

    def early_rows(self):
        return self.query("""
            SELECT e.id, e.seq, e.type, e.payload, e.created_at, e.routed_at, d.id, d.route, d.status,
              d.attempts, d.dispatch_id, d.failure_code, d.finished_at
            FROM outbox_events e LEFT JOIN outbox_deliveries d ON d.event_seq = e.seq
            WHERE e.type <> 'order.flowing' ORDER BY e.seq, d.id""")

    @contextlib.contextmanager
    def writing(self):
        """An application that commits the numbers from 0 on."""
        done = threading.Event()
        self.written = 0

        def keep_writing():
            while not done.wait(0.02):
                self.write("order.flowing", *range(self.written, self.written + AGGREGATES))
                self.written += AGGREGATES
        with concurrent.futures.ThreadPoolExecutor() as pool:
            writer = pool.submit(keep_writing)
            try:
                yield
            finally:
                done.set()
                writer.result()

    def await_an_event_written_from_now_on(self):
        number = self.written + AGGREGATES
        eventually(lambda: str(number) in self.receiver.accepted)

    def upgrade(self, old, new):
        self.configure(ROUTES)
        self.run_program(old, "migrate")
        self.make_rows_in_every_state(old)
        self.run_program(new, "status")  # It works before its migration has run.
        before = self.early_rows()

        old_relay = self.start("relay", "--loop", program=old)
        with self.writing():
            self.await_an_event_written_from_now_on()
            self.assertIn("applied", self.run_program("sh", "-c", MIGRATE, new))
            self.await_an_event_written_from_now_on()
            new_relay = self.start("relay", "--loop", program=new)
            eventually(lambda: new_relay.get("/readyz").status == 200)
            self.assertEqual(old_relay.stop(), 0)
            self.await_an_event_written_from_now_on()

        eventually(lambda: len(set(self.receiver.accepted)) == self.written)
        firsts = [int(each) for each in dict.fromkeys(self.receiver.accepted)]
        for aggregate in range(AGGREGATES):
            self.assertEqual([each for each in firsts if each % AGGREGATES == aggregate],
                             list(range(aggregate, self.written, AGGREGATES)))
        self.assertEqual(self.early_rows(), before)
        new_relay.stop()
        self.write("order.flowing", self.written)
        self.run_program(old, "relay")
        self.assertIn(str(self.written), self.receiver.accepted)
        self.finish_what_was_open(new)

    def finish_what_was_open(self, new):
        self.configure(ROUTES + '[[routes]]\nname = "late"\nevents = ["unknown"]\nto = "file:late.jsonl"')
        self.run_program(new, "route", "resume", "paused")
        self.run_program(new, "dead", "retry", "--all", "--yes")
        (self.folder / "released").touch()
        self.run_program(new, "relay", "--drain")

        self.assertEqual(self.receiver.accepted[-1], "-2")
        for name, lines in (("paused", 2), ("late", 1)):
            self.assertEqual((self.folder / f"{name}.jsonl").read_text().count("\n"), lines)
        jobs = "SELECT status FROM outbox_deliveries WHERE kind = 'job' ORDER BY event_seq"
        eventually(lambda: self.query(jobs) == ["cancelled", "completed", "pending"], 0.1)

    def test_a_migration_that_alters_the_tables_of_the_relay_loses_nothing(self):
        self.upgrade(CURRENT, NEXT)

    def test_the_migrated_tables_yield_the_gauges_of_sagas_and_partitions(self):
        self.configure(SAGA_ROUTE)
        self.cli("migrate")
        self.cli("emit", "--type", "order.placed", "--payload", '{"order":1}')
        self.cli("relay")
        self.cli("relay")  # routes what the saga has written
        self.write("order.flowing", *range(9))
        serve = self.start("serve")

        serve.await_metric('sagas{saga="place_order",state="running"}', 1)
        self.assertEqual(sum(each["backlog"] for each in serve.get("overview").json["status"]["partitions"]), 9)


class Sqlite(Upgrade, empty_databases.Sqlite):
    pass


class Postgres(Upgrade, empty_databases.Postgres):
    pass


class Mariadb(Upgrade, empty_databases.Mariadb):
    pass
