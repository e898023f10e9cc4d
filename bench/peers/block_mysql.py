"""Plain jobs and those of three ordered subscribers on MySQL, with the Go worker. No peer here runs on MySQL."""

import time
from contextlib import ExitStack
from functools import cache
from urllib.parse import urlsplit

from block import Block, Figures
from block_jobs import start
from block_subscribers import CONTESTANTS, ORDERED, SUBSCRIBERS
from blocks import Bench
from contestants import WORKERS
from machine import LIVE, ROOT, call, until

PLAIN, SUBSCRIBED = "Postrider, Go, tuned", "Postrider, Go, tuned, three subscribers"
JOBS = 6000
EVENTS = """
    SET SESSION cte_max_recursion_depth = {count};
    INSERT INTO outbox_events (id, aggregate_type, aggregate_id, type, payload, routed_at)
    WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < {count})
    SELECT concat('00000000-0000-7000-8000-', lpad(n, 12, '0')), {aggregate}, '{type}',
      json_object('n', n, 'pad', repeat('x', 280)), {routed_at} FROM numbers"""
JOBS_OF_EVENTS = """
    INSERT INTO outbox_deliveries (id, event_seq, event_id, job, queue, available_at, priority, retry_delays,
      timeout_ms, timeout_limit_ms, on_worker_death, max_deaths, route, status, kind, transport, on_failed)
    SELECT id, seq, id, type, 'bench', utc_timestamp(6), 0, '[1000]', 600000, 86400000, 'retry', 2, '@enqueue',
      'pending', 'job', 'database', 'skip' FROM outbox_events"""


@cache
def server(bench: Bench) -> str:
    script, folder = ROOT / "scripts/servers/mysql", LIVE / "mysql"
    with bench.setup():
        call(ROOT / "scripts/fetch-mysql")
        url = call(script, "start", folder)
    bench.stack.callback(call, script, "stop", folder)
    return url


def query(url: str, *statements: str) -> str:
    return call("mariadb", "--no-defaults", "-N", "-h127.0.0.1", f"-P{urlsplit(url).port}", "-uapp", "-papp", "shop",
                "-e", ";".join(statements))


def mysql_jobs(bench: Bench, name: str) -> Figures:
    """The clock runs from the first handler to the last result. The server keeps its statistics by itself."""
    db, jobs = server(bench), bench.size(JOBS)
    worker = WORKERS[PLAIN] if name == PLAIN else CONTESTANTS[ORDERED]
    query(db, "DROP DATABASE shop", "CREATE DATABASE shop")
    worker.migrate(db)
    if name == PLAIN:
        query(db, EVENTS.format(count=jobs, aggregate="NULL, NULL", type="noop", routed_at="utc_timestamp(6)"),
              JOBS_OF_EVENTS)
    else:
        query(db, EVENTS.format(count=jobs // SUBSCRIBERS, aggregate="'order', n", type="order.paid", routed_at="NULL"))
    with ExitStack() as stack:
        witness = start(stack, worker, db, jobs)[0]
        if not (witness.says("all", 120) and until(lambda: query(db, worker.open_jobs) == "0", 10, 0.005)):
            raise RuntimeError(f"{name} has not finished its jobs: {witness.err.read_text()[-1500:]}")
        ended, starts = time.monotonic(), witness.last_words()
    return {"per_s": jobs / (ended - min(at for _, at in starts) / 1e6),
            "repeated": len(starts) - len({n for n, _ in starts})}


BLOCKS = [Block("mysql_jobs", [PLAIN, SUBSCRIBED], mysql_jobs, once=[PLAIN, SUBSCRIBED], profile="subscribers")]
