"""A database as production has it: at a distance, with a synchronous standby, an ordinary role and a history."""

import os
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import cache, cached_property

from block import Block, Figures, Goal
from blocks import Bench, analyze, load
from contestants import Worker
from machine import BIN, LIVE, POSTRIDER, Process, call, flags, free_port, listens, postgres_program, sql, until
from tables import TABLES, payload

RETAINED = 1_000_000
# graphile-worker deletes its finished jobs.
FINISHED_JOBS = {
    "postrider": f"""SET postrider.copying_job = on;
        WITH events AS (
          INSERT INTO outbox_events (type, payload, routed_at, slot, xid, seq)
          SELECT 'noop', {payload('n', 'n')}, now(), 0, pg_current_xact_id(), nextval('outbox_events_seq')
          FROM :numbers RETURNING id, seq)
        INSERT INTO outbox_deliveries (id, event_seq, event_id, slot, route, status, retry_delays, timeout_ms,
          on_failed, available_at, finished_at, attempts, kind, job, queue, transport, priority, on_worker_death,
          max_deaths, timeout_limit_ms)
        SELECT id, seq, id, 0, '@enqueue', 'completed', '[1000]', 600000, 'skip', now(), now(), 1, 'job', 'noop',
          'bench', 'database', 0, 'retry', 2, 86400000 FROM events""",
    "river": f"""INSERT INTO river_job (kind, args, state, attempt, max_attempts, attempted_at, finalized_at)
        SELECT 'noop', {payload('n', 'n')}::jsonb, 'completed', 1, 25, now(), now() FROM :numbers""",
}


class Production(Bench):
    role = "app"

    def __init__(self, local: Bench) -> None:
        """Shares the broker that `local` has warmed."""
        super().__init__(local.stack, local.quick)
        self.local, self.runs = local, 1000  # Its topics get other names.
        self.port = int(self.server.rpartition(":")[2])
        self.distant_port = self.behind("1ms")
        (LIVE / "standby").mkdir()
        self.stack.enter_context(Process(
            "standby", postgres_program("pg_receivewal"), "--synchronous", "-D", "standby", "-U", "postgres", "-h",
            "127.0.0.1", "-p", self.behind("3ms")))
        sql(self.admin, "CREATE ROLE app LOGIN REPLICATION", "ALTER SYSTEM SET wal_keep_size = '2GB'",
            "ALTER SYSTEM SET synchronous_standby_names = pg_receivewal", "SELECT pg_reload_conf()")
        if not until(lambda: sql(self.admin, "SELECT sync_state FROM pg_stat_replication") == "sync", 30):
            raise RuntimeError("The standby has not become synchronous.")

    def behind(self, delay: str) -> int:
        port = free_port()
        self.stack.enter_context(
            Process(f"distance-{delay}", BIN / "distance", *flags(port=port, to=self.port, delay=delay)))
        until(lambda: listens(port), 10)
        return port

    @cached_property
    def to(self) -> str:
        address = self.local.to
        self.kafka = self.local.kafka
        return address

    @contextmanager
    def setup(self) -> Iterator[None]:
        with self.local.setup():
            yield

    def nearby(self, db: str) -> str:
        return db.replace(f":{self.distant_port}/", f":{self.port}/") + "?options=-csynchronous_commit%3Dlocal"

    def retain_events(self, db: str, table: str) -> None:
        if table == "poller, one index":  # That poller deletes what it has sent.
            return
        sql(db, "ALTER TABLE outbox ALTER sent_at SET DEFAULT now()" if table == "poller" else "SELECT")
        load(db, table, range(10 * RETAINED, 10 * RETAINED + self.size(RETAINED)), per_commit=1000)
        sql(db, "ALTER TABLE outbox ALTER sent_at DROP DEFAULT" if table == "poller" else "SELECT")
        if TABLES[table].migrated:
            config, sent = LIVE / "relay.toml", LIVE / "retained.jsonl"
            call(POSTRIDER, "init", "--force", "--config", config, "--store", db, "--to", f"file:{sent}")
            call(POSTRIDER, "relay", "--drain", "--config", config)
            sent.unlink()
        analyze(db)

    def retain_jobs(self, db: str, worker: Worker) -> None:
        if statement := FINISHED_JOBS.get(worker.family):
            sql(db, statement.replace(":numbers", f"generate_series(1, {self.size(RETAINED)}) AS n"))
            analyze(db)

    @contextmanager
    def fresh(self, template: str, to: str | None = None) -> Iterator[tuple[str, str]]:
        with super().fresh(template, to) as (db, name):
            for segment in sorted((LIVE / "standby").iterdir())[:-2]:
                segment.unlink()
            os.sync()
            yield db.replace(f":{self.port}/", f":{self.distant_port}/"), name


production_beside = cache(Production)


def on_both_databases(name: str, contestants: Sequence[str], measure: Callable[[Bench, str], Figures],
                      goals: Sequence[Goal], once: Sequence[str] = (), profile: str = "application") -> list[Block]:
    """Returns the two blocks of a workload."""
    return [Block(name, contestants, measure, goals, once, profile),
            Block(f"production_{name}", contestants, lambda bench, who: measure(production_beside(bench), who), goals,
                  once, profile)]
