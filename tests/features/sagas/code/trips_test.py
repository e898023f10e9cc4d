"""Counts the round trips of a saga's steps, and the rows that they read."""

import urllib.parse

from stage import DIALECT, DRIVER, LANGUAGE, PREFIX, Case, Database, eventually, step, transaction

# isort: split
from round_trips import Wire, assert_trips, take, without_pool
from transaction_pooler import transaction_pooler

LIMIT = {"postgres": {"python": 2, "typescript": 2, "go": 2, "cpp": 6 if DRIVER == "pqxx" else 2},
         "mysql": {"python": 12, "typescript": 12, "go": 12, "cpp": 10}}
# Of a transaction, with the actor's own insert and event. With libpqxx, each of those also checks the transaction.
TRANSACTION_LIMIT = {"postgres": {"python": 4, "typescript": 4, "go": 4, "cpp": 8 if DRIVER == "pqxx" else 4},
                     "mysql": {"python": 14 if DRIVER == "sqlalchemy" else 13, "typescript": 17, "go": 14, "cpp": 12}}
STEPS = 30
OTHER_SAGAS = 5000


def of_handlers(wire):
    """On MySQL, the handlers of a C++ app log in as the program does. Only they reset the session's settings."""
    if (LANGUAGE, DIALECT) != ("cpp", "mysql"):
        return wire.of_client
    return [trips for trips in wire.of_program if any(b"sql_mode = DEFAULT" in trip for trip in trips)]


class RoundTrips(Case):
    def test_each_step_needs_the_same_few(self):
        self.check(step, LIMIT[DIALECT][LANGUAGE], self.db.url)

    if LANGUAGE in TRANSACTION_LIMIT[DIALECT]:
        def test_each_transaction_needs_the_same_few(self):
            limit = TRANSACTION_LIMIT[DIALECT][LANGUAGE]
            self.check(transaction, limit, self.db.url)
            if DIALECT == "postgres":
                port = urllib.parse.urlsplit(self.db.url).port
                pooler = self.enterContext(transaction_pooler(port, self.db.folder))
                self.check(transaction, limit, self.db.url.replace(f":{port}/", f":{pooler}/"), ACTOR_POOLER="1")

    def check(self, kind, limit, url, **variables):
        wire, queue = self.enterContext(Wire.before(url)), self.own_queue()
        # Without this option, Go's driver prepares each statement anew.
        option = "?interpolateParams=true" * ((LANGUAGE, DIALECT) == ("go", "mysql"))
        self.worker(queue, ACTOR_STORE=wire.url + option, **variables)
        flow = self.flow(*(kind(f"s{number}") for number in range(STEPS + 2)), queue=queue)
        first, last = flow.hold("s1"), flow.hold(f"s{STEPS + 1}")
        flow.start()
        first.wait()
        connections = of_handlers(wire)
        take(connections)
        first.release()
        last.wait()
        trips = without_pool(take(connections))
        last.release()
        flow.ends("completed")
        # A driver also prepares each statement once for each connection.
        assert_trips(self, f"a {kind.__name__}", trips, limit + 0.5, times=STEPS)
        if kind is transaction:
            self.assertEqual(len(flow.effects), STEPS + 2)
            self.assertLess(len(connections), 5, "connections")


if DIALECT == "postgres":
    class RowsRead(Case):
        def test_steps_do_not_read_other_sagas(self):
            self.db = Database()  # Its statistics count only this case.
            self.db.sql(
                "INSERT INTO @saga_instances (id, saga, version, fingerprint, saga_key, state, saga_data, progress,"
                " failure_code, stuck_reason, row_version, started_at, updated_at, finished_at)"
                " SELECT md5(n::text), 'other', 1, 'code', n, 'completed', '{}', '{}', '', '', 1, now(), now(), now()"
                f" FROM generate_series(1, {OTHER_SAGAS}) AS n")
            self.db.sql("ANALYZE @saga_instances")
            queue = self.own_queue()
            worker = self.worker(queue)
            flow = self.flow(*(kind(f"{kind.__name__}{number}") for number in range(STEPS)
                               for kind in (step, transaction)), queue=queue)
            flow.start()
            flow.ends("completed")
            worker.kill()  # A connection reports its counts when it ends.

            def counts():
                return self.db.sql("SELECT n_tup_upd, seq_tup_read + idx_tup_fetch FROM pg_stat_user_tables"
                                   " WHERE relname = ?", f"{PREFIX}saga_instances")[0]

            eventually(lambda: counts()[0] >= 2 * STEPS)
            self.assertLess(counts()[1], OTHER_SAGAS)
