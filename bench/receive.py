"""The block `receive` of `make bench`. It prints the pairs of its figures as one line of JSON.

Each round drains a full Redis stream into a migrated PostgreSQL database, with one row as the effect of a message.
Run it with the Python of `scripts/fetch-venv producers`.
"""

import argparse
import contextlib
import functools
import hashlib
import json
import os
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

import psycopg
import redis  # type: ignore[import-not-found]

SOURCE = Path(__file__).resolve().parents[1]
CONCURRENCY = 8
SHARING = ["--share-transactions=order.paid", "--concurrency=32"]
AGGREGATES = 1_000
STALL_SECONDS = 60
EFFECT = "INSERT INTO effects (message_id) VALUES (%s)"


def consume_by_hand(store: str, broker: str) -> None:
    """Commits a receipt with each effect, and acknowledges in batches. It keeps no order."""
    def consume(name: str) -> None:
        client: Any = redis.Redis.from_url(broker)
        connection = psycopg.connect(store)
        while True:
            for _, entries in client.xreadgroup("bench", name, {"orders": ">"}, count=32, block=100):
                for _, fields in entries:
                    message_id = fields[b"postrider-id"].decode()
                    with connection.transaction(), connection.cursor() as cursor:
                        cursor.execute("INSERT INTO inbox_receipts (consumer, source, message_id, content_hash) "
                                       "VALUES ('bench', 'default', %s, %s) ON CONFLICT DO NOTHING",
                                       (message_id, hashlib.sha256(fields[b"payload"]).digest()))
                        if cursor.rowcount:
                            cursor.execute(EFFECT, (message_id,))
                client.xack("orders", "bench", *(entry_id for entry_id, _ in entries))

    for number in range(CONCURRENCY):
        threading.Thread(target=consume, args=[str(number)]).start()


def consume_with_postrider(store: str, broker: str, args: Sequence[str] = ()) -> None:
    sys.path.insert(0, str(SOURCE / "clients/python"))
    import postrider

    local = threading.local()

    @contextlib.contextmanager
    def connect() -> Iterator[Any]:
        if not hasattr(local, "connection"):
            local.connection = psycopg.connect(store)
        yield local.connection

    def write_effect(message: postrider.Attempt, connection: Any) -> None:
        with connection.cursor() as cursor:
            cursor.execute(EFFECT, (message.id,))

    worker = postrider.Worker(concurrency=CONCURRENCY)
    worker.message("order.paid")(postrider.inbox(connect)(write_effect))
    worker.receive(store, broker=broker, queue="orders", consumer="bench", args=args)


CONSUMERS: dict[str, Callable[[str, str], None]] = {
    "by_hand": consume_by_hand, "postrider": consume_with_postrider,
    "shared": functools.partial(consume_with_postrider, args=SHARING)}


class Bench:
    def __init__(self, options: argparse.Namespace, broker: str) -> None:
        self.options, self.broker = options, broker
        self.cpp = Path(options.program).resolve().parents[1] / "bench/bench-consumer"
        self.client: Any = redis.Redis.from_url(broker)
        self.connection: Any = psycopg.connect(options.store)
        self.connection.autocommit = True
        self.sql("CREATE TABLE effects (message_id text PRIMARY KEY, at timestamptz DEFAULT clock_timestamp())")

    def sql(self, statement: str) -> Any:
        with self.connection.cursor() as cursor:
            cursor.execute(statement)
            return cursor.fetchone()[0] if cursor.description else None

    def fill_stream(self) -> None:
        self.client.delete("orders")
        self.client.xgroup_create("orders", "bench", "0", mkstream=True)
        with self.client.pipeline(transaction=False) as pipeline:
            for number in range(self.options.messages):
                pipeline.xadd("orders", {
                    "postrider-id": str(uuid.UUID(int=number + 1)), "postrider-type": "order.paid",
                    "postrider-aggregate-type": "order",
                    "postrider-aggregate-id": number % AGGREGATES, "payload": json.dumps({"text": "x" * 288})})
            pipeline.execute()

    def store_line(self) -> None:
        """Stores a dead letter and the messages behind it, as a receiver does."""
        self.sql(f"""
            INSERT INTO inbox_messages (consumer, source, message_id, content_hash, ordering_key, version, type,
              partition_key, headers, body, status, attempts, failure_code, available_at, received_at)
            SELECT 'bench', 'default' || chr(31) || 'redis:orders', 'waiting-' || n, sha256(''), 'shop/1', -1,
              'order.paid', '', '', '', CASE n WHEN 0 THEN 'failed' ELSE 'pending' END, 0,
              CASE n WHEN 0 THEN 'refused' ELSE 'behind' END, now() + interval '36500 days', now()
            FROM generate_series(0, {self.options.waiting}) AS n""")
        self.sql("VACUUM ANALYZE inbox_messages")
        self.sql("CHECKPOINT")

    def rate(self, consumer: str) -> float:
        """The clock runs from the first effect to the last, so that starting Python does not count."""
        self.sql("TRUNCATE effects, inbox_receipts")
        self.fill_stream()
        environment = os.environ | {"POSTRIDER": self.options.program, "POSTRIDER_LOG_LEVEL": "error"}
        command = [sys.executable, "-B", __file__, "--store", self.options.store, "--consume", consumer, self.broker]
        if consumer.startswith("cpp_"):
            command = [str(self.cpp), consumer.removeprefix("cpp_"), self.options.store, self.broker]
        with subprocess.Popen(command, env=environment) as process:
            try:
                self.await_effects(process)
            finally:
                process.terminate()
        return float(self.sql("SELECT (count(*) - 1) / extract(epoch FROM max(at) - min(at)) FROM effects"))

    def await_effects(self, process: "subprocess.Popen[bytes]") -> None:
        done, progress_at = 0, time.monotonic()
        while done < self.options.messages:
            time.sleep(0.2)
            if (count := self.sql("SELECT count(*) FROM effects")) > done:
                done, progress_at = count, time.monotonic()
            elif process.poll() is not None or time.monotonic() > progress_at + STALL_SECONDS:
                sys.exit(f"The consumer stopped after {done} messages.")

    def measure(self) -> dict[str, list[tuple[float, float]]]:
        rounds = [{consumer: self.rate(consumer) for consumer in CONSUMERS} for _ in range(self.options.pairs)]
        self.store_line()
        return {"receive": [(each["by_hand"], each["postrider"]) for each in rounds],
                "receive_shared": [(each["by_hand"], each["shared"]) for each in rounds],
                "receive_beside_line": [(each["postrider"], self.rate("postrider")) for each in rounds]}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--store", required=True, help="the URL of an empty, migrated database")
    parser.add_argument("--program", default=str(SOURCE / "build/release/bin/postrider"))
    parser.add_argument("--messages", type=int, default=3_000, help="of each round")
    parser.add_argument("--waiting", type=int, default=1_000_000, help="messages behind the dead letter")
    parser.add_argument("--pairs", type=int, default=3)
    parser.add_argument("--only", choices=[*CONSUMERS, "cpp_app", "cpp_shared", "cpp_by_hand"],
                        help="print the rate of one round of this consumer")
    parser.add_argument("--consume", nargs=2, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.consume:
        CONSUMERS[options.consume[0]](options.store, options.consume[1])
        return
    server = SOURCE / "scripts/servers/redis"
    with tempfile.TemporaryDirectory() as parent:
        Path(parent).chmod(0o755)
        broker = subprocess.check_output([server, "start", f"{parent}/redis"], text=True).strip()
        try:
            bench = Bench(options, broker)
            figures = bench.rate(options.only) if options.only else bench.measure()
        finally:
            subprocess.run([server, "stop", f"{parent}/redis"], check=True)
    print(json.dumps(figures))


if __name__ == "__main__":
    main()
