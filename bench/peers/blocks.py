"""The measurements. Each run has a fresh database and topic, and counts what arrived at the destination."""

import re
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import cached_property

from contestants import RELAYS, WORKERS, Debezium, Worker
from machine import LIVE, POSTRIDER, Process, call, kafka, postgres, probe, sql, until
from tables import BUSINESS, TABLES

Figures = dict[str, float]


def scattered(n: str, aggregates: int = 10000) -> str:
    return f"(abs({n}) * 7919 % {aggregates})"


def quantiles(commits: list[int], arrivals: list[list[int]]) -> Figures:
    """From just before COMMIT was sent to the first arrival. The first twentieth does not count."""
    first = {n: at for n, at in reversed(arrivals)}
    waits = sorted((at - commits[n]) / 1000 for n, at in first.items() if n >= len(commits) // 20)
    return {"p50_ms": waits[len(waits) // 2], "p99_ms": waits[int(len(waits) * .99)],
            "missing": len(commits) - len(first), "repeated": len(arrivals) - len(first)}


def load(db: str, table: str, numbers: range, per_commit: int = 100, aggregates: int = 10000) -> None:
    insert = TABLES[table].insert(scattered("n", aggregates), "n")
    sql(db, "SET synchronous_commit = off", f"""DO $$ BEGIN
        FOR low IN {numbers.start}..{numbers.stop - 1} BY {per_commit} LOOP
            {insert} FROM generate_series(low::bigint, low + {per_commit - 1}) AS n; COMMIT;
        END LOOP; END $$""")


class Bench:
    def __init__(self, stack: ExitStack) -> None:
        self.stack = stack
        self.postgres, self.server = stack.enter_context(postgres())
        self.admin = f"{self.server}/postgres"
        self.templates: dict[object, str] = {}
        self.runs = 0

    @cached_property
    def to(self) -> str:
        """Starts Kafka, and lets its JVM compile the code for large batches and for small ones."""
        self.kafka, self.to = self.stack.enter_context(kafka())
        self.latency("poller, tuned", rate=2000, count=10000)
        for _ in range(3):
            self.drain("Postrider")
        return self.to

    def template(self, key: object, fill: Callable[[str], None]) -> str:
        if key not in self.templates:
            name = self.templates[key] = f"template_{len(self.templates)}"
            sql(self.admin, f"CREATE DATABASE {name}")
            fill(f"{self.server}/{name}")
        return self.templates[key]

    def with_events(self, table: str, count: int = 0, aggregates: int = 10000) -> str:
        def fill(db: str) -> None:
            if TABLES[table].migrated:
                call(POSTRIDER, "init", "--force", "--config", LIVE / "relay.toml", "--store", db)
                call(POSTRIDER, "migrate", "--config", LIVE / "relay.toml")
            sql(db, BUSINESS, TABLES[table].ddl)
            load(db, table, range(count), aggregates=aggregates)
            sql(db, "VACUUM ANALYZE" if count else "VACUUM ANALYZE accounts")
        return self.template((table, count, aggregates), fill)

    def with_jobs(self, worker: Worker, count: int) -> str:
        def fill(db: str) -> None:
            worker.migrate(db)
            if count:
                worker.load(db, count)
                sql(db, "VACUUM ANALYZE")
        return self.template((worker.family, count), fill)

    @contextmanager
    def fresh(self, template: str, to: str | None = None) -> Iterator[tuple[str, str]]:
        self.runs += 1
        name = f"run{self.runs}"
        sql(self.admin, f"CREATE DATABASE {name} TEMPLATE {template} STRATEGY file_copy")
        if to:
            probe("create", to=to, topic=name)
        try:
            yield f"{self.server}/{name}", name
        finally:
            others = f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{name}'"
            until(lambda: not sql(self.admin, others), 10)
            sql(self.admin, "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots",
                f"DROP DATABASE {name} WITH (FORCE)")
            if to:
                probe("delete", to=to, topic=name)

    def meter(self, broker: bool = True) -> Callable[[list[Process], int], Figures]:
        """Returns a function that gives the CPU time per event from now on. Processes count from their start."""
        servers = {"postgres_us": self.postgres} | ({"broker_us": self.kafka} if broker else {})
        before = {name: server.cpu() for name, server in servers.items()}
        return lambda own, events: {"own_us": sum(each.cpu() for each in own) * 1e6 / events} | {
            name: (server.cpu() - before[name]) * 1e6 / events for name, server in servers.items()}

    def drain(self, name: str, count: int = 300000, aggregates: int = 10000) -> Figures:
        """A backlog. The times are the broker's, and nobody consumes while the clock runs.

        Debezium gets a million events, of which the second half counts: its JVM is warm by then.
        """
        relay, to = RELAYS[name], self.to
        from_log = isinstance(relay, Debezium)
        with self.fresh(self.with_events(relay.table, 0 if from_log else count, aggregates), to) as (db, topic):
            relay.prepare(db)
            if from_log:
                count = 1000000
                load(db, relay.table, range(count))
                sql(db, "VACUUM ANALYZE", "CHECKPOINT")
            spent = self.meter()
            with relay.start(db, to, topic) as process:
                until(lambda: not process.alive(), 0.3)
                probe("wait", to=to, topic=topic, count=count, seconds=90)
                used = spent([process], count) | {"peak_mib": process.peak_mib()}
            got = probe("read", to=to, topic=topic)
        events, since = (got["distinct"] / 2, got["middle"]) if from_log else (got["distinct"], got["first"])
        return {"per_s": events * 1000 / max(got["last"] - since, 1), **used, "missing": count - got["distinct"],
                "repeated": got["count"] - got["distinct"], "reordered": got["reordered"]}

    def hot(self, name: str) -> Figures:
        """The same with ten aggregates."""
        return self.drain(name, aggregates=10)

    @contextmanager
    def warm_relay(self, name: str) -> Iterator[tuple[str, dict[str, str], Process]]:
        relay, to = RELAYS[name], self.to
        with self.fresh(self.with_events(relay.table), to) as (db, topic):
            relay.prepare(db)
            load(db, relay.table, range(-relay.warm_up, 0), 1 if isinstance(relay, Debezium) else 100)
            sql(db, "ANALYZE outbox" if relay.table.startswith("poller") else "SELECT")
            with relay.start(db, to, topic) as process:
                if probe("wait", to=to, topic=topic, count=relay.warm_up, seconds=60) < relay.warm_up:
                    raise RuntimeError(f"{name} did not deliver its warm-up: {process.err.read_text()[-1500:]}")
                time.sleep(0.5)
                yield db, {"to": to, "topic": topic}, process

    def latency(self, name: str, rate: int = 200, count: int = 1200) -> Figures:
        """Commits at random moments, up to a consumer of the topic. Debezium first runs for 40 s under load."""
        with self.warm_relay(name) as (db, where, _):
            insert = TABLES[RELAYS[name].table].insert
            if isinstance(RELAYS[name], Debezium):
                early = "($1::bigint - 1000000)"
                probe("trickle", db=db, sql=insert(scattered(early), early), rate=1000, count=40000, seconds=5, **where)
            commits, arrivals = probe("trickle", db=db, sql=insert(scattered("$1::bigint"), "$1::bigint"), rate=rate,
                                      count=count, seconds=5, **where)
        return quantiles(commits, arrivals)

    def sustained(self, name: str) -> Figures:
        """Eight writers commit a business transaction with one event as fast as they can, beside the relay."""
        insert = TABLES[RELAYS[name].table].insert(":a::int", ":n::bigint")
        (LIVE / "business.sql").write_text(
            "\\set a random(0, 9999)\n\\set i :i + 1\n\\set n :i * 8 + :client_id\nBEGIN;\n"
            "UPDATE accounts SET balance = balance + 1 WHERE id = :a;\n"
            f"INSERT INTO journal (account, amount) VALUES (:a, 1);\n{insert};\nCOMMIT;\n")
        with self.warm_relay(name) as (db, where, process):
            spent = self.meter()
            out = call("pgbench", "-n", "-M", "prepared", "-c", 8, "-j", 2, "-T", 8, "-D", "i=0", "-f",
                       LIVE / "business.sql", db)
            count = int(re.findall(r"actually processed: (\d+)", out)[0])
            used = spent([process], count)
            probe("wait", count=RELAYS[name].warm_up + count, seconds=15, **where)
            got = probe("read", **where)
        return {"per_s": float(re.findall(r"tps = ([\d.]+)", out)[0]), "p50_ms": got["age_p50"], **used,
                "missing": count - got["distinct"], "repeated": got["count"] - got["distinct"]}

    def jobs(self, name: str, count: int = 50000) -> Figures:
        """From the first handler until the database has recorded the last result. A slow worker gets 8 s."""
        worker = WORKERS[name]
        with self.fresh(self.with_jobs(worker, count)) as (db, _), ExitStack() as stack:
            spent = self.meter(broker=False)
            processes = worker.start(stack, db, count)
            if processes[0].says("all", 8):
                until(lambda: sql(db, worker.open_jobs) == "0", 5, 0.005)
            done, ended = count - int(sql(db, worker.open_jobs)), time.monotonic()
            used = spent(processes, done)
            starts = processes[0].last_words()
        return {"per_s": done / (ended - min(at for _, at in starts) / 1e6), **used,
                "repeated": len(starts) - len({n for n, _ in starts})}

    def job_latency(self, name: str, count: int = 500) -> Figures:
        """100 jobs a second, from just before COMMIT to the handler."""
        worker = WORKERS[name]
        with self.fresh(self.with_jobs(worker, 0)) as (db, _), ExitStack() as stack:
            witness = worker.start(stack, db, count)[0]
            witness.says("ready", 20)
            time.sleep(0.5)
            enqueue = worker.enqueue(scattered("$1::bigint"), "$1::bigint")
            commits = probe("trickle", db=db, sql=f"SELECT {enqueue}", rate=100, count=count)
            witness.says("all", 5)
            return quantiles(commits, witness.last_words())


BLOCKS = {
    "drain": ["Postrider", "poller, tuned", "Postrider, tuned", "poller", "Debezium, tuned"],
    "hot": ["Postrider", "poller"],
    "latency": ["Postrider", "poller, tuned", "poller", "Debezium, 1 ms"],
    "sustained": ["Postrider", "poller", "Postrider, direct mode"],
    "jobs": list(WORKERS),
    "job_latency": ["Postrider, TypeScript", "graphile-worker"],
}
