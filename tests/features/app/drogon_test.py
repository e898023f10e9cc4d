"""postrider/drogon.hpp and examples/cpp/drogon, with the Drogon of scripts/fetch-debian-13."""

import concurrent.futures
import contextlib
import json
import os
import subprocess
import sys
import urllib.parse
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

import administered
from own_servers import BUILD, PATIENCE, SOURCE, Proxy, eventually, free_port

sys.path.append(str(SOURCE / "tests/features/connections"))
from daemons import postgres_server

PROGRAMS = BUILD / "tests/features/app"
BLOCKED = "pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'"
# The first commit after an insert into the table fails.
FAIL_ONCE = """
    CREATE SEQUENCE commits_of_{0};
    CREATE FUNCTION fail_{0}() RETURNS trigger LANGUAGE plpgsql AS
      $$ BEGIN IF nextval('commits_of_{0}') = 1 THEN RAISE 'refused'; END IF; RETURN NULL; END $$;
    CREATE CONSTRAINT TRIGGER fail AFTER INSERT ON {0} INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION fail_{0}()"""


def command_of(program: str) -> list[str | Path]:
    """Drogon needs Debian 13's C library, and so its loader. Other libraries come from GCC and this system."""
    [loader] = (SOURCE / "build/sysroot-trixie").glob("usr/lib/*-linux-gnu/ld-linux-*")
    runtime = Path(subprocess.check_output(["g++", "-print-file-name=libstdc++.so.6"], text=True).strip())
    return [loader, "--library-path", f"{runtime.parent}:{loader.parent}", PROGRAMS / program]


class Writing(administered.Administered):
    def connection(self) -> tuple[str, str]:
        raise NotImplementedError

    def test_a_transaction_commits_with_all_that_it_wrote_or_fails(self) -> None:
        self.sql.run("CREATE TABLE effects (name varchar(20))")
        output = subprocess.check_output([*command_of("drogon-checks"), "write", *self.connection()], text=True,
                                         timeout=PATIENCE)
        self.assertEqual(output.splitlines(), ["caught", "caught_write: failed", "caught", "caught_statement: failed",
                                               "thrown: failed", "none: committed"])
        self.assertEqual(list(self.sql.run("SELECT name FROM effects")), [("none",)])
        self.assertEqual(self.sql.count("outbox_events"), 2)
        self.assertEqual(self.sql.count("outbox_deliveries WHERE job = 'follow_up'"), 1)
        [(payload,)] = self.sql.run("SELECT payload FROM outbox_events WHERE type = 'order.placed'")
        self.assertEqual(json.loads(payload), {"text": "'?\\ é"})


class OnSqlite(Writing, administered.OnSqlite):
    def connection(self) -> tuple[str, str]:
        return "sqlite", f"filename={self.database.path}"


class OnMariadb(Writing, administered.OnMariadb):
    def connection(self) -> tuple[str, str]:
        database = self.database
        return "mariadb", f"host=127.0.0.1 port={database.port} user=tester dbname={database.name}"


class WithService(administered.OnPostgres):
    def setUp(self) -> None:
        super().setUp()
        self.configure('worker = { heartbeat = "200ms", dead_after = "2s", grace = "1ms" }')
        self.enterContext(mock.patch.dict(os.environ, POSTRIDER_STORE=self.database.url()))

    def serve(self, program: str, *words: str) -> Any:
        loader, *rest = command_of(program)
        service = self.start(*rest, *words, program=loader)
        eventually(lambda: "app_started" in service.log() or service.poll() is not None)
        return service

    @contextlib.contextmanager
    def blocking(self, table: str) -> Iterator[None]:
        with self.database.session() as other:
            other.run(f"BEGIN; LOCK {table} IN SHARE MODE")
            yield

    def enqueue(self, *steps: str, attempts: int = 1) -> str:
        payload = json.dumps({"steps": steps})
        return str(self.cli("job", "enqueue", "script", "--payload", payload, "--max-attempts", str(attempts))).strip()

    def assert_completed_without_a_failed_attempt(self, *jobs: str) -> None:
        """The jobs need two attempts, because one with a single attempt never starts again."""
        self.assertEqual([self.end_of(job)[0] for job in jobs], ["completed"] * len(jobs))
        self.assertEqual(self.sql.run("SELECT max(attempts) FROM outbox_deliveries"), [(0,)])

    def end_of(self, job: str) -> tuple[str, str]:
        ended = f"SELECT status, failure_code FROM outbox_deliveries WHERE id = '{job}' AND finished_at IS NOT NULL"
        [(status, code)] = eventually(lambda: self.sql.run(ended), 0.1)
        return status, code


class OnPostgres(Writing, WithService):
    def connection(self) -> tuple[str, str]:
        return "postgres", self.database.url()

    def test_a_handler_commits_all_or_nothing_whatever_it_does_to_its_transaction(self) -> None:
        self.sql.run("CREATE TABLE effects (name text)")
        effect = "INSERT INTO effects VALUES ('{}')".format
        whole = self.enqueue(effect("whole"), "typed", "write", "keyed")
        ignored = self.enqueue(effect("ignored"), "write", "SELECT 1 / 0 -- ignored")
        committed = self.enqueue(effect("committed"), "COMMIT")
        late = self.enqueue("ROLLBACK", effect("late"))
        service = self.serve("drogon-checks", "handle")
        self.assertEqual([self.end_of(job)[0] for job in (whole, ignored, committed)],
                         ["completed", "failed", "failed"])
        self.assertEqual(self.end_of(late), ("failed", "partly_committed"))
        self.stop(service)
        self.assertCountEqual(self.sql.run("SELECT name FROM effects"), [("late",), ("whole",), (r"-7 é \x0061",)])
        self.assertEqual(self.sql.count("outbox_events WHERE type <> 'script'"), 3)

    def test_a_lost_connection_uses_no_attempt_even_if_the_handler_ignores_it(self) -> None:
        self.sql.run("CREATE TABLE effects (name text)")
        with self.blocking("effects"):
            jobs = [self.enqueue("INSERT INTO effects VALUES ('a')", attempts=2),
                    self.enqueue("INSERT INTO effects VALUES ('b') -- ignored", "SELECT 1 -- ignored", attempts=2)]
            service = self.serve("drogon-checks", "handle")
            eventually(lambda: self.sql.count(BLOCKED) == len(jobs), 0.1)
            self.sql.run(f"SELECT pg_terminate_backend(pid, {PATIENCE * 1000}) FROM {BLOCKED}")
        self.assert_completed_without_a_failed_attempt(*jobs)
        self.stop(service)
        self.assertEqual(self.sql.run("SELECT name FROM effects ORDER BY name"), [("a",), ("b",)])

    def test_handlers_pass_a_host_that_is_down_and_follow_a_failover(self) -> None:
        self.sql.run("CREATE TABLE effects (name text)")
        first, second = (self.enterContext(Proxy(self.database.port)) for _ in range(2))
        first.tell("leave")
        url = f"postgresql://postgres@127.0.0.1:{first.port},localhost:{second.port}/{self.database.name}"
        with self.blocking("effects"):
            job = self.enqueue("INSERT INTO effects VALUES ('a')", attempts=2)
            with mock.patch.dict(os.environ, POSTRIDER_STORE=url):
                service = self.serve("drogon-checks", "handle")
            eventually(lambda: self.sql.count(BLOCKED) == 1 or service.poll() is not None, 0.1)
            first.tell("return")
            second.tell("leave", "both reset")
        self.assertIsNone(service.poll(), service.log())
        self.assert_completed_without_a_failed_attempt(job)
        self.stop(service)
        self.assertEqual(self.sql.run("SELECT name FROM effects"), [("a",)])

    def test_under_another_role_a_slow_commit_is_no_outage_and_a_query_is_cancelled(self) -> None:
        role = self.database.name
        self.sql.run(f"CREATE ROLE {role} IN ROLE pg_read_all_data, pg_write_all_data")
        self.addCleanup(self.sql.run, f"DROP ROLE {role}")
        self.sql.run("""
            CREATE TABLE effects (name text);
            CREATE FUNCTION dawdle() RETURNS trigger LANGUAGE plpgsql AS
              $$ BEGIN PERFORM pg_sleep(4); RETURN NULL; END $$;
            CREATE CONSTRAINT TRIGGER dawdle AFTER INSERT ON effects INITIALLY DEFERRED
              FOR EACH ROW EXECUTE FUNCTION dawdle()""")
        job = self.enqueue("INSERT INTO effects VALUES (current_user)", attempts=2)
        with mock.patch.dict(os.environ, PGOPTIONS=f"-c role={role}"):
            service = self.serve("drogon-checks", "handle")
        self.assert_completed_without_a_failed_attempt(job)
        self.assertEqual(self.sql.run("SELECT name, snoozes FROM effects, outbox_deliveries"), [(role, 0)])
        with self.blocking("effects"):
            self.enqueue("INSERT INTO effects VALUES ('blocked')")
            eventually(lambda: self.sql.count(BLOCKED) == 1, 0.1)
            self.stop(service)

    def test_an_app_that_cannot_run_stops_drogon_and_says_why(self) -> None:
        self.cli("migrate", "--down-to=0", "--yes")
        service = self.serve("drogon-checks", "handle")
        self.assertEqual(service.wait(PATIENCE), 1)
        self.assertIn("migrate", service.log())


class OnPostgresInGerman(WithService):
    def fixture_port(self, _server: str) -> int:
        with mock.patch.dict(os.environ, LANGUAGE="de"):
            return int(self.enterContext(postgres_server()))

    def setUp(self) -> None:
        super().setUp()
        self.sql.run("CREATE TABLE effects (name text)")
        self.sql.run(f"ALTER DATABASE {self.database.name} SET lc_messages = 'C.UTF-8'")
        with self.database.session() as session, self.assertRaisesRegex(Exception, "Division durch Null"):
            session.run("SELECT 1 / 0")

    def test_a_handler_that_writes_after_its_own_rollback_is_not_repeated(self) -> None:
        job = self.enqueue("ROLLBACK", "INSERT INTO effects VALUES ('late')")
        service = self.serve("drogon-checks", "handle")
        self.assertEqual(self.end_of(job), ("failed", "partly_committed"))
        self.stop(service)

    def test_a_read_only_connection_uses_no_attempt(self) -> None:
        job = self.enqueue("INSERT INTO effects VALUES ('a')", attempts=2)
        service = self.serve("drogon-checks", "handle", "first-read-only")
        self.assert_completed_without_a_failed_attempt(job)
        self.stop(service)
        self.assertEqual(self.sql.run("SELECT snoozes FROM outbox_deliveries"), [(1,)])


class OnPostgresExample(WithService):
    def setUp(self) -> None:
        super().setUp()
        self.sql.run((SOURCE / "examples/cpp/drogon/schema.sql").read_text())
        self.port = self.enterContext(free_port())

    def open_shop(self) -> Any:
        return self.serve("drogon-shop", str(self.port))

    def place(self, order: int, customer: str = "") -> bool:
        query = urllib.parse.urlencode({"customer": customer or order})
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with contextlib.suppress(OSError):
            direct.open(f"http://127.0.0.1:{self.port}/orders/{order}?{query}", b"", PATIENCE).close()
            return True
        return False

    def assert_each_effect_once(self, shop: Any, *orders: int) -> None:
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status = 'completed'") >= len(orders), 0.1)
        self.stop(shop)
        for query in ("SELECT id FROM orders", "SELECT (payload::json ->> 'id')::bigint FROM outbox_events",
                      "SELECT order_id FROM invoices"):
            self.assertEqual(sorted(order for order, in self.sql.run(query)), list(orders), query)

    def test_a_write_that_throws_takes_its_order_along(self) -> None:
        shop = self.open_shop()
        self.assertFalse(self.place(1, "no aggregate has a\nline break"))
        self.assertTrue(self.place(2))
        self.assert_each_effect_once(shop, 2)

    def test_a_failed_commit_fails_its_request_or_repeats_its_subscriber(self) -> None:
        for table in ("orders", "invoices"):
            self.sql.run(FAIL_ONCE.format(table))
        shop = self.open_shop()
        self.assertEqual([self.place(1), self.place(1)], [False, True])
        self.assert_each_effect_once(shop, 1)
        self.assertEqual(self.sql.run("SELECT last_value FROM commits_of_invoices"), [(2,)])

    @contextlib.contextmanager
    def in_the_middle_of_both(self) -> Iterator[Any]:
        """The subscriber of order 1 waits in its transaction, and order 2 waits to write its event."""
        with concurrent.futures.ThreadPoolExecutor() as pool, self.blocking("invoices"):
            shop = self.open_shop()
            self.assertTrue(self.place(1))
            eventually(lambda: self.sql.count(BLOCKED) == 1, 0.1)
            with self.database.session() as rival:
                rival.run("BEGIN; INSERT INTO outbox_events (type, aggregate_type, aggregate_id)"
                          " VALUES ('holds.the.lock', 'customer', '2')")
                request = pool.submit(self.place, 2)
                eventually(lambda: self.sql.count(BLOCKED) == 2, 0.1)
                yield shop
            self.assertFalse(request.result())

    def test_a_kill_loses_and_repeats_nothing(self) -> None:
        with self.in_the_middle_of_both() as shop:
            shop.kill()
            shop.wait()
        shop = self.open_shop()
        self.assertTrue(self.place(2))
        self.assert_each_effect_once(shop, 1, 2)

    def test_sigterm_ends_both_transactions_and_uses_no_attempt(self) -> None:
        with self.in_the_middle_of_both() as shop:
            self.stop(shop)
        self.assertEqual(self.sql.run("SELECT status, attempts FROM outbox_deliveries"), [("pending", 0)])
        shop = self.open_shop()
        self.assertTrue(self.place(2))
        self.assert_each_effect_once(shop, 1, 2)
