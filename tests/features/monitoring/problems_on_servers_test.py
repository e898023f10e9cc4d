"""The problems that SQLite cannot have."""

import concurrent.futures
import contextlib
import json
from typing import Any

import psycopg2

import empty_databases
import metrics_test
from harness import eventually
from problems_test import ALERTS, NO_RELAY, Agreeing, described
from sharded import Sharded


class OnPostgres(Agreeing, empty_databases.Postgres):
    def connect(self) -> Any:
        return self.enterContext(contextlib.closing(psycopg2.connect(self.environment["POSTRIDER_STORE"])))

    def test_a_writer_waits_and_a_partition_has_no_owner(self) -> None:
        self.configure('[alerts]\nmax_lock_wait = "1ms"')
        self.cli("migrate")
        self.hold_lease()
        self.query("UPDATE outbox_partitions SET owner = NULL, leased_until = NULL, session_lock = NULL"
                   " WHERE partition = 1")
        insert = "INSERT INTO outbox_events (type, aggregate_type, aggregate_id) VALUES ('a', 'order', '1')"
        waiter, threads = self.connect(), self.enterContext(concurrent.futures.ThreadPoolExecutor())
        holder = self.connect()  # It is closed first, which ends the wait.
        holder.cursor().execute(insert)
        threads.submit(waiter.cursor().execute, insert)
        self.agree("critical lock_wait writers", "notice partitions_without_owner partitions")


class ManyOnPostgres(Sharded, empty_databases.Postgres):
    promtool_test = metrics_test.Metrics.promtool_test

    def test_a_store_is_read_only(self) -> None:
        self.configure_stores("acme")
        self.environment["POSTRIDER_SCHEMA"] = "tenant_{store}"
        self.cli("migrate")
        database = self.environment["POSTRIDER_STORE"].rpartition("/")[2]
        self.query(f"ALTER DATABASE {database} SET default_transaction_read_only = on")
        serve = self.start("serve")

        check = json.loads(self.cli("check", "--store=acme", "--format=json", code=1))
        self.assertEqual(described(check["problems"]), ["critical read_only database", NO_RELAY])
        eventually(lambda: serve.get("stores").json["stores"][0]["problem"] == check["problems"][0]["text"])
        self.promtool_test(metrics_test.replayed(serve=serve.metrics()), {
            'group by (alertname, store) (ALERTS{alertstate="firing"})':
                [f'{{alertname="Postrider{ALERTS["read_only"]}",store="acme"}}']})
