"""What all blocks share, and those of the relay. Each run has a fresh database and topic, and counts what arrived."""

import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from functools import cached_property

import heaps
from block import Block, Figures, Goal
from contestants import RELAYS, Debezium, Relay, Worker
from machine import LIVE, POSTRIDER, Process, ProcessEnded, call, kafka, postgres, probe, sql, until
from tables import BUSINESS, TABLES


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
            {insert} FROM generate_series(low::bigint, least(low + {per_commit}, {numbers.stop}) - 1) AS n; COMMIT;
        END LOOP; END $$""")


def analyze(db: str) -> None:
    """Vacuums and analyses only the tables that have grown enough for autovacuum, so small ones get no statistics."""
    grown = sql(db, """
        WITH tables AS MATERIALIZED (SELECT relid::regclass AS name, greatest(reltuples, 0) AS known
          FROM pg_stat_user_tables JOIN pg_class ON oid = relid)
        SELECT string_agg(name::text, ', ') FROM tables
        WHERE (xpath('//n/text()', query_to_xml('SELECT count(*) AS n FROM ' || name, false, true, '')))[1]
          ::text::bigint > 50 + 1.1 * known""")
    if grown:
        sql(db, f"VACUUM ANALYZE {grown}")


class Bench:
    role = "postgres"  # of the contestants

    def __init__(self, stack: ExitStack, quick: bool = False) -> None:
        self.stack, self.quick = stack, quick
        self.postgres, self.server = stack.enter_context(postgres())
        self.admin = f"{self.server}/postgres"
        self.server = self.server.replace("//postgres@", f"//{self.role}@")
        self.templates: dict[object, str] = {}
        self.runs = 0
        self.heaps_tried: list[Figures] = []
        self.setup_seconds = 0.0  # spent on what later runs need not repeat

    def size(self, full: int) -> int:
        return max(full // 100, 1) if self.quick else full

    @contextmanager
    def setup(self) -> Iterator[None]:
        before = self.setup_seconds - time.monotonic()
        yield
        self.setup_seconds = before + time.monotonic()

    @cached_property
    def to(self) -> str:
        """Starts Kafka, and lets its JVM compile the code for large batches and for small ones."""
        with self.setup():
            self.kafka, self.to = self.stack.enter_context(kafka())
            self.latency("poller, tuned", rate=2000, count=8000)
            for _ in range(self.size(2)):
                self.drain("Postrider")
        return self.to

    def template(self, key: object, fill: Callable[[str], None], base: str = "template1") -> str:
        if key not in self.templates:
            self.runs += 1
            name = f"template_{self.runs}"
            with self.setup():
                sql(self.admin, f"CREATE DATABASE {name} OWNER {self.role} TEMPLATE {base} STRATEGY file_copy")
                fill(f"{self.server}/{name}")
            self.templates[key] = name
        return self.templates[key]

    def nearby(self, db: str) -> str:
        """Returns the fastest way to a database, for writes that are not measured."""
        return db

    def retain_events(self, db: str, table: str) -> None:
        """Adds the history with which each run begins. The local profile has none."""

    def retain_jobs(self, db: str, worker: Worker) -> None:
        """The same for jobs."""

    def with_events(self, table: str, count: int = 0, aggregates: int = 10000) -> str:
        def create(db: str) -> None:
            if TABLES[table].migrated:
                call(POSTRIDER, "init", "--force", "--config", LIVE / "relay.toml", "--store", db)
                call(POSTRIDER, "migrate", "--config", LIVE / "relay.toml")
            sql(db, BUSINESS, TABLES[table].ddl, "VACUUM ANALYZE accounts")
            self.retain_events(db, table)

        def fill(db: str) -> None:
            load(db, table, range(count), aggregates=aggregates)
            analyze(db)
        base = self.template(table, create)
        return self.template((table, count, aggregates), fill, base) if count else base

    def with_jobs(self, worker: Worker, count: int) -> str:
        def create(db: str) -> None:
            worker.migrate(db)
            sql(db, BUSINESS, "VACUUM ANALYZE accounts")
            self.retain_jobs(db, worker)

        def fill(db: str) -> None:
            worker.load(db, count)
            analyze(db)
        base = self.template((worker.family, 0), create)
        return self.template((worker.family, count), fill, base) if count else base

    @contextmanager
    def fresh(self, template: str, to: str | None = None) -> Iterator[tuple[str, str]]:
        self.runs += 1
        name = f"run{self.runs}"
        sql(self.admin, f"CREATE DATABASE {name} OWNER {self.role} TEMPLATE {template} STRATEGY file_copy")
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

    def backlog(self, relay: Relay, count: int, aggregates: int = 10000, seconds: float = 90) -> Figures:
        """The times are the broker's, and nobody consumes while the clock runs."""
        to, count, from_log = self.to, self.size(count), isinstance(relay, Debezium)
        with self.fresh(self.with_events(relay.table, 0 if from_log else count, aggregates), to) as (db, topic):
            relay.prepare(db)
            if from_log:
                load(db, relay.table, range(count))
                analyze(db)
                sql(self.admin, "CHECKPOINT")
            spent = self.meter()
            with relay.start(db, to, topic) as process:
                until(lambda: not process.alive(), 0.3)
                probe("wait", to=to, topic=topic, count=count, seconds=seconds)
                used = spent([process], count) | {"peak_mib": process.peak_mib()}
            got = probe("read", to=to, topic=topic)
        events, since = (got["distinct"] / 2, got["middle"]) if from_log else (got["distinct"], got["first"])
        return {"per_s": events * 1000 / max(got["last"] - since, 1), **used, "missing": count - got["distinct"],
                "repeated": got["count"] - got["distinct"], "reordered": got["reordered"]}

    def backlog_in_next_heap(self, relay: Debezium) -> Figures:
        """Debezium gets a million events, of which the second half counts: its JVM is warm by then."""
        tried, relay = self.heaps_tried, replace(relay, heap_mib=heaps.next_mib(self.heaps_tried))
        if not tried:
            figures = self.backlog(relay, 1000000)
        else:
            figures = {"per_s": 0}  # unless the heap is large enough to finish
            with suppress(ProcessEnded):
                whole = self.backlog(relay, 1000000, seconds=20 + 1.5e6 / tried[0]["per_s"])
                figures = figures if whole["missing"] else whole
        tried.append(figures | {"heap_mib": relay.heap_mib})
        return tried[-1]

    def drain(self, name: str) -> Figures:
        relay = RELAYS[name]
        return self.backlog_in_next_heap(relay) if isinstance(relay, Debezium) else self.backlog(relay, 300000)

    def hot(self, name: str) -> Figures:
        return self.backlog(RELAYS[name], 200000, aggregates=10)

    @contextmanager
    def warm_relay(self, name: str) -> Iterator[tuple[str, dict[str, str], Process]]:
        relay, to = RELAYS[name], self.to
        warm_up = self.size(relay.warm_up)
        with self.fresh(self.with_events(relay.table), to) as (db, topic):
            relay.prepare(db)
            load(db, relay.table, range(-warm_up, 0), 1 if isinstance(relay, Debezium) else 100)
            sql(db, "ANALYZE outbox" if relay.table.startswith("poller") else "SELECT")
            with relay.start(db, to, topic) as process:
                if probe("wait", to=to, topic=topic, count=warm_up, seconds=60) < warm_up:
                    raise RuntimeError(f"{name} did not deliver its warm-up: {process.err.read_text()[-1500:]}")
                time.sleep(0.5)
                yield db, {"to": to, "topic": topic}, process

    def latency(self, name: str, rate: int = 200, count: int = 1200) -> Figures:
        """Commits at random moments, up to a consumer of the topic. Debezium first runs for 20 s under load."""
        count = max(self.size(count), 100)
        with self.warm_relay(name) as (db, where, _):
            insert = TABLES[RELAYS[name].table].insert
            if isinstance(RELAYS[name], Debezium):
                early = "($1::bigint - 1000000)"
                probe("trickle", db=self.nearby(db), sql=insert(scattered(early), early), rate=1500,
                      count=self.size(30000), seconds=5, **where)
            commits, arrivals = probe("trickle", db=db, sql=insert(scattered("$1::bigint"), "$1::bigint"), rate=rate,
                                      count=count, seconds=5 + 60 // rate, **where)
        return quantiles(commits, arrivals)


BLOCKS = [
    Block("drain", ["Postrider", "poller, tuned", "Postrider, lean", "Postrider, tuned", "poller", "Debezium, tuned"],
          Bench.drain, once=["poller"], goals=[
        Goal("backlog to Kafka", "per_s", "Postrider", ["poller, tuned"], "1.8 or more"),
        Goal("backlog to Kafka", "per_s", "Postrider, lean", ["poller, tuned"], "2 or more"),
        Goal("backlog to Kafka", "per_s", "Postrider, tuned", ["Debezium, tuned"]),
        Goal("the relay's own CPU time", "own_us", "Postrider, lean", ["poller, tuned"], "1 or less"),
        Goal("memory in a drain", "peak_mib", "Postrider", ["Debezium, tuned"])]),
    Block("hot", ["Postrider", "poller"], Bench.hot, goals=[
        Goal("backlog of 10 aggregates", "per_s", "Postrider", ["poller"], "1.5 or more")]),
    Block("latency", ["Postrider", "poller, tuned", "poller", "Debezium, 1 ms"], Bench.latency, once=["poller"], goals=[
        Goal("median latency", "p50_ms", "Postrider", ["poller, tuned", "Debezium, 1 ms"], "1 or less"),
        Goal("p99 latency", "p99_ms", "Postrider", ["Debezium, 1 ms"], "1 or less"),
        Goal("p99 latency", "p99_ms", "Postrider", ["poller, tuned"])]),
]
