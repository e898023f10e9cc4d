"""A ledger of events and jobs, written while the node that takes the writes is killed."""

import concurrent.futures
import contextlib
import threading

import database_clusters as clusters
from cluster_case import JOB_ROUTE, MULTI_PRIMARY, ClusterCase

ACCOUNTS, ENTRIES_PER_PHASE = 3, 40


class Ledger(ClusterCase):
    def keep_booking(self, account: int) -> None:
        """Commits entries with their events, and rolls every fifth back. After an error it tries the next node."""
        node, number = 0, account
        while not self.done.wait(0.3):
            with contextlib.suppress(*clusters.DATABASE_ERRORS), self.session(node) as session:
                while not self.done.wait(0.1):
                    number += ACCOUNTS
                    session.run("BEGIN")
                    session.run(f"INSERT INTO ledger VALUES ({number})")
                    self.write(number, session=session)
                    session.run("COMMIT" if number % 5 else "ROLLBACK")
                    if number % 5:
                        self.confirmed.append(number)
                        self.writable_node = node
            node = (node + 1) % self.cluster.SIZE

    def await_progress(self) -> None:
        wanted = len(self.confirmed) + ENTRIES_PER_PHASE
        self.until(lambda: len(self.confirmed) >= wanted)
        self.until(lambda: len(set(self.delivered("jobs"))) >= wanted)

    def test_every_committed_entry_has_its_event_in_order_and_its_job(self) -> None:
        self.done = threading.Event()
        self.confirmed: list[int] = []
        self.sql.run("CREATE TABLE ledger (number int PRIMARY KEY)")
        self.set_up(self.url(0), JOB_ROUTE)
        nodes = range(self.cluster.SIZE)
        for order in (nodes, nodes[::-1]):
            self.start_relay(*order)
            self.start_worker(*order)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            writers = [pool.submit(self.keep_booking, account) for account in range(ACCOUNTS)]
            try:
                self.await_progress()
                self.cluster.kill(0)
                self.await_progress()
            finally:
                self.done.set()
        for writer in writers:
            writer.result()

        sql = self.enterContext(self.session(self.writable_node))
        entries = [number for number, in sql.run("SELECT number FROM ledger ORDER BY number")]
        self.assertLessEqual(set(self.confirmed), set(entries))
        self.until(lambda: sql.count("outbox_deliveries WHERE kind = 'job' AND status = 'completed'") >= len(entries))
        self.until(lambda: sql.count("outbox_deliveries WHERE status <> 'completed'") == 0)
        for daemon in self.daemons:
            self.until(lambda log=daemon.log: log().rfind('"store_failed"') <= log().rfind('"store_recovered"'))
        for daemon in self.daemons:
            self.stop(daemon)
        for account in range(ACCOUNTS):
            self.assertEqual([each for each in dict.fromkeys(self.delivered()) if each % ACCOUNTS == account],
                             [each for each in entries if each % ACCOUNTS == account])
        self.assertEqual(sorted(self.delivered("jobs")), entries)
        self.assertEqual(sql.count("outbox_deliveries WHERE attempts + deaths > 0"), 0)
        self.cli("verify", "--store", self.url(*nodes))


class PostgresUnderPatroni(Ledger):
    cluster = clusters.Patroni()


class Galera(Ledger):
    cluster = clusters.Galera()


class SinglePrimary(Ledger):
    cluster = clusters.Group()


class MultiPrimary(Ledger):
    cluster = clusters.Group(MULTI_PRIMARY)
