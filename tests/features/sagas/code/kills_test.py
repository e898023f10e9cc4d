"""Kills workers within the last round trip of a step on PostgreSQL, directly and behind PgBouncer.

faults_test.py wraps the driver to reach each commit, and a wrapped driver sends each statement by itself.
"""

import urllib.parse

from stage import FINISHED, Case, eventually, refuse, transaction

# isort: split
from transaction_pooler import transaction_pooler

AT_GATE = "FROM pg_locks WHERE locktype = 'advisory' AND objid = 95 AND NOT granted" \
          " AND database = (SELECT oid FROM pg_database WHERE datname = current_database())"


class Direct(Case):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.db.sql("CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql"
                   " AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(95); RETURN NULL; END'")
        cls.addClassCleanup(cls.db.sql, "DROP FUNCTION gate CASCADE")
        cls.db.sql("CREATE CONSTRAINT TRIGGER gate AFTER INSERT ON @saga_history DEFERRABLE INITIALLY DEFERRED"
                   " FOR EACH ROW EXECUTE FUNCTION gate()")

    def variables(self) -> dict[str, str]:
        return {}

    def check(self, *, kills_worker: bool, at_commit: bool) -> None:
        queue = self.own_queue()
        worker = self.worker(queue, **self.variables())
        flow = self.flow(transaction("a"), transaction("b"), refuse("no"), queue=queue)
        then = None if at_commit else ("sql", "SET CONSTRAINTS box.gate IMMEDIATE")
        holds = [flow.hold(label, then) for label in ("b", "undo a")]
        self.addCleanup(self.db.sql, "SELECT pg_advisory_unlock_all()")
        flow.start()
        for hold in holds:
            eventually(lambda hold=hold: self.db.hurry() or hold.arrived.is_set(), 0.05)
            self.db.sql("SELECT pg_advisory_lock(95)")
            hold.release()
            [(session,)] = eventually(lambda: self.db.sql(f"SELECT pid {AT_GATE}"), 0.02)
            if kills_worker:
                worker.kill()
            else:
                self.db.sql("SELECT pg_terminate_backend(?)", session)
            self.db.sql("SELECT pg_advisory_unlock_all()")
            worker.revive()
        flow.until(lambda row: self.db.hurry() or row["state"] in FINISHED)
        flow.ends("compensated", "no")
        self.assertEqual(flow.effects, ["a", "b", "undo b", "undo a"])

    def test_a_worker_is_killed_during_the_write_of_the_journal(self) -> None:
        self.check(kills_worker=True, at_commit=False)

    def test_a_worker_is_killed_during_the_commit(self) -> None:
        self.check(kills_worker=True, at_commit=True)

    def test_a_session_ends_during_the_write_of_the_journal(self) -> None:
        self.check(kills_worker=False, at_commit=False)

    def test_a_session_ends_during_the_commit(self) -> None:
        self.check(kills_worker=False, at_commit=True)


class Pooled(Direct):
    def variables(self) -> dict[str, str]:
        port = urllib.parse.urlsplit(self.db.url).port
        pooler = self.enterContext(transaction_pooler(port, self.db.folder))
        return {"ACTOR_STORE": self.db.url.replace(f":{port}/", f":{pooler}/"), "ACTOR_POOLER": "1"}
