"""Who runs with which settings. Whatever is not named is at its default. Nobody compresses; all use acks=all."""

import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from machine import BIN, CACHE, HERE, LIVE, POSTRIDER, PYTHON, Process, call, flags, free_port, sql
from tables import payload

Settings = dict[str, object]


@dataclass
class Relay:
    table: str
    settings: Settings = field(default_factory=dict)
    warm_up = 2000  # events before a measurement of latency or of writers

    def prepare(self, db: str) -> None:
        """Runs before events are written."""

    def start(self, db: str, to: str, topic: str) -> Process:
        raise NotImplementedError


@dataclass
class Postrider(Relay):
    window: int | None = None
    format: str = "plain"

    def start(self, db: str, to: str, topic: str) -> Process:
        """Runs with the file that `postrider init` writes. Settings are added to its [relay]."""
        file = LIVE / "relay.toml"
        call(POSTRIDER, "init", "--force", "--config", file, "--store", db, "--to", to)
        added = "".join(f"{key} = {json.dumps(value)}\n" for key, value in self.settings.items())
        kept = [line for line in file.read_text().splitlines(True) if line.split(" ")[0] not in self.settings]
        text = "".join(kept).replace("[relay]\n", "[relay]\n" + added)
        if self.window:
            text = text.replace("\n[[routes]]\n", f"\n[[routes]]\nwindow = {self.window}\n")
        file.write_text(f'{text}[routes.kafka]\ntopic = "{topic}"\nformat = "{self.format}"\n')
        return Process("relay", POSTRIDER, "relay", "--loop", "--listen", "off", "--config", file)


class Poller(Relay):
    def start(self, db: str, to: str, topic: str) -> Process:
        return Process("relay", BIN / "poller", *flags(db=db, to=to, topic=topic, **self.settings))


@dataclass
class Debezium(Relay):
    heap_mib: int = 512
    warm_up = 60000

    def prepare(self, db: str) -> None:
        sql(db, "SELECT pg_create_logical_replication_slot('dbz', 'pgoutput')")

    def start(self, db: str, to: str, topic: str) -> Process:
        port, name = db.rsplit(":", 1)[1].split("/")
        (LIVE / "offsets").unlink(missing_ok=True)
        settings: Settings = {
            "name": "bench", "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
            "topic.prefix": "bench", "database.hostname": "127.0.0.1", "database.port": port,
            "database.user": urlsplit(db).username, "database.dbname": name,
            "plugin.name": "pgoutput", "slot.name": "dbz",
            "publication.name": "dbz", "publication.autocreate.mode": "disabled", "snapshot.mode": "no_data",
            "table.include.list": "public.outbox", "offset.storage.file.filename": LIVE / "offsets",
            "transforms": "outbox", "transforms.outbox.type": "io.debezium.transforms.outbox.EventRouter",
            "transforms.outbox.route.topic.replacement": topic, "producer.acks": "all",
            "producer.bootstrap.servers": to.removeprefix("kafka://"), "producer.batch.size": 524288,
            "extended.headers.enabled": "false", "statistics.metrics.enabled": "false", "record.processing.threads": 1}
        lines = [f"{key}={value}\n" for key, value in (settings | self.settings).items()]
        (LIVE / "debezium.properties").write_text("".join(lines))
        target = CACHE / "debezium/target"
        return Process("relay", "java", "-XX:+UseParallelGC", "-XX:+ExitOnOutOfMemoryError",
                       f"-Xms{self.heap_mib}m", f"-Xmx{self.heap_mib}m", "-cp",
                       f"{target}/classes:{target}/dependency/*", "Relay", "debezium.properties")


RELAYS: dict[str, Relay] = {
    "Postrider": Postrider("postrider"),
    "Postrider, direct mode": Postrider("postrider direct"),
    "Postrider, direct mode, own id": Postrider("postrider direct, own id"),
    "Postrider, lean": Postrider("postrider", format="lean"),
    "Postrider, tuned": Postrider("postrider", {"batch": 5000}, window=10000, format="lean"),
    "Debezium, tuned": Debezium("debezium", {"max.batch.size": 8192, "max.queue.size": 32768, "poll.interval.ms": 50}),
    "Debezium, 1 ms": Debezium("debezium", {"poll.interval.ms": 1, "producer.linger.ms": 0}),
    "poller": Poller("poller", {"batch": 1000, "sleep": "100ms"}),
    "poller, equal delay": Poller("poller", {"batch": 1000, "sleep": "10ms"}),
    "poller, tuned": Poller("poller, one index", {"batch": 5000, "sleep": "5ms", "delete": "true"}),
}


@dataclass
class Worker:
    settings: Settings = field(default_factory=dict)
    family = ""  # those of one family share their tables
    open_jobs = ""

    def migrate(self, db: str) -> None:
        raise NotImplementedError

    def enqueue(self, a: str, n: str) -> str:
        """Returns the SQL expression that adds a job."""
        raise NotImplementedError

    def enqueue_all(self, numbers: str) -> str:
        """Returns the rest of a SELECT that adds a job for each `n` of the table expression `numbers`."""
        return f"{self.enqueue('n % 10000', 'n')} FROM {numbers}"

    def load(self, db: str, count: int) -> None:
        """Commits batches of 500, on two connections."""
        enqueue = self.enqueue_all(f"generate_series(low::bigint, least(low + 500, {count}) - 1) AS n")

        def load_from(first: int) -> None:
            sql(db, "SET synchronous_commit = off", f"""DO $$ BEGIN
                FOR low IN {first}..{count - 1} BY 1000 LOOP PERFORM {enqueue}; COMMIT; END LOOP; END $$""")
        with ThreadPoolExecutor() as pool:
            list(pool.map(load_from, (0, 500)))

    def start(self, stack: ExitStack, db: str, count: int) -> list[Process]:
        """Returns all processes. The first one knows when the handlers began."""
        raise NotImplementedError


class River(Worker):
    family = "river"
    open_jobs = "SELECT count(*) FROM river_job WHERE state IN ('available', 'running', 'retryable', 'discarded')"

    def migrate(self, db: str) -> None:
        call(BIN / "river", *flags(db=db, do="migrate"))

    def load(self, db: str, count: int) -> None:
        call(BIN / "river", *flags(db=db, do="load", expect=count))

    def start(self, stack: ExitStack, db: str, count: int) -> list[Process]:
        return [stack.enter_context(Process("worker", BIN / "river", *flags(db=db, expect=count, **self.settings)))]


class Graphile(Worker):
    family = "graphile"
    open_jobs = "SELECT count(*) FROM graphile_worker._private_jobs"
    command = "node", CACHE / "node/graphile.js"

    def migrate(self, db: str) -> None:
        call(*self.command, "migrate", db)

    def enqueue(self, a: str, n: str) -> str:
        return f"(graphile_worker.add_job('noop', {payload(a, n)}::json)).id"

    def enqueue_all(self, numbers: str) -> str:
        job = f"ROW('noop', {payload('n % 10000', 'n')}::json, NULL, NULL, NULL, NULL, NULL, NULL)"
        return f"graphile_worker.add_jobs(ARRAY(SELECT {job}::graphile_worker.job_spec FROM {numbers}))"

    def start(self, stack: ExitStack, db: str, count: int) -> list[Process]:
        return [stack.enter_context(Process("worker", *self.command, "work", db, count, json.dumps(self.settings)))]


class Procrastinate(Worker):
    family = "procrastinate"
    open_jobs = "SELECT count(*) FROM procrastinate_jobs WHERE status IN ('todo', 'doing', 'failed')"
    command = PYTHON, HERE / "python/procrastinate_worker.py"

    def migrate(self, db: str) -> None:
        call(*self.command, "migrate", db)

    def load(self, db: str, count: int) -> None:
        call(*self.command, "load", db, count)

    def start(self, stack: ExitStack, db: str, count: int) -> list[Process]:
        return [stack.enter_context(Process("worker", *self.command, "work", db, count, json.dumps(self.settings)))]


class PostriderWorker(Worker):
    family = "postrider"
    open_jobs = """SELECT (SELECT count(*) FROM outbox_deliveries WHERE status = 'pending' AND transport = 'database')
        + (SELECT count(*) FROM outbox_deliveries WHERE status = 'dispatched')"""

    def migrate(self, db: str) -> None:
        call(POSTRIDER, "migrate", "--store", db, cwd=LIVE)

    def enqueue(self, a: str, n: str) -> str:
        return f"postrider_enqueue('bench', 'noop', {payload(a, n)})"


def open_subscriber_jobs(subscribers: int) -> str:
    """Returns a query that also counts the jobs without a row, and those of unrouted events."""
    return (f"{PostriderWorker.open_jobs} + (SELECT coalesce(sum(events), 0) FROM outbox_owed)"
            f" + {subscribers} * (SELECT count(*) FROM outbox_events WHERE routed_at IS NULL)")


class EmbeddedCpp(PostriderWorker):
    def start(self, stack: ExitStack, db: str, count: int) -> list[Process]:
        settings = [str(word) for setting in self.settings.items() for word in setting]
        program = POSTRIDER.parents[1] / "bench/bench-worker"
        return [stack.enter_context(Process("worker", program, db, count, *settings))]


class GoClient(PostriderWorker):
    def start(self, stack: ExitStack, db: str, count: int) -> list[Process]:
        return [stack.enter_context(Process("worker", BIN / "client", *flags(db=db, expect=count, **self.settings)))]


class TypeScriptClient(PostriderWorker):
    def start(self, stack: ExitStack, db: str, count: int) -> list[Process]:
        return [stack.enter_context(
            Process("worker", "node", CACHE / "node/client.js", db, count, json.dumps(self.settings)))]


class PythonClient(PostriderWorker):
    def start(self, stack: ExitStack, db: str, count: int) -> list[Process]:
        return [stack.enter_context(
            Process("worker", PYTHON, HERE / "python/postrider_worker.py", db, count, json.dumps(self.settings)))]


class OverHttp(PostriderWorker):
    def start(self, stack: ExitStack, db: str, count: int) -> list[Process]:
        port = free_port()
        endpoint = stack.enter_context(Process("endpoint", BIN / "endpoint", *flags(port=port, expect=count)))
        endpoint.says("ready", 5)
        options = [f"--{key}={value}" for key, value in self.settings.items()]
        return [endpoint, stack.enter_context(Process(
            "worker", POSTRIDER, "worker", "--store", db, "--queue", "bench", *options, "--http",
            f"http://127.0.0.1:{port}/"))]


WORKERS: dict[str, Worker] = {
    "Postrider, C++": EmbeddedCpp(),
    "Postrider, C++, tuned": EmbeddedCpp({"worker.concurrency": 500}),
    "Postrider, Go": GoClient(),
    "Postrider, Go, tuned": GoClient({"concurrency": 1000}),
    "Postrider, TypeScript": TypeScriptClient(),
    "Postrider, TypeScript, tuned": TypeScriptClient({"concurrency": 1000}),
    "Postrider, Python": PythonClient(),
    "Postrider, Python, tuned": PythonClient({"concurrency": 1000, "async": True}),
    "Postrider, HTTP": OverHttp(),
    "Postrider, HTTP, tuned": OverHttp({"concurrency": 500}),
    "River": River(),
    "River, tuned": River({"workers": 2000, "cooldown": "2ms", "poll": "20ms"}),  # as its own `river bench`
    "graphile-worker": Graphile(),
    "graphile-worker, tuned": Graphile({"concurrentJobs": 24, "maxPoolSize": 25, "localQueue": {"size": 500},
                                        "completeJobBatchDelay": 0, "failJobBatchDelay": 0}),
    "Procrastinate": Procrastinate(),
    "Procrastinate, tuned": Procrastinate({"concurrency": 30, "pool": {"min_size": 10, "max_size": 10}}),
}
