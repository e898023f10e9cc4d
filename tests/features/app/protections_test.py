"""How an App survives its handlers, a fork and the exit. The service is service_main.cpp."""

import json
import os
import re
import socket
import subprocess
from typing import Any

import administered
from own_servers import BUILD, PATIENCE, PROGRAM, Redis, eventually, free_port, keep_log
from round_trips import Wire


class WithService(administered.Administered):
    def serve(self, *commands: str, **variables: str) -> Any:
        self.configure(f'store = "{self.database.url()}"')
        path = self.folder / f"{len(list(self.folder.glob('*.log')))}.log"
        with path.open("w") as log:
            service: Any = self.enterContext(subprocess.Popen(
                BUILD / "tests/features/app/app-service", cwd=self.folder, stdin=subprocess.PIPE, stderr=log,
                env=os.environ | variables))
        self.addCleanup(service.kill)
        service.log = path.read_text
        self.addCleanup(lambda: keep_log(self, service.log()))
        self.tell(service, *commands)
        return service

    def tell(self, service: Any, *commands: str) -> None:
        os.write(service.stdin.fileno(), "".join(f"{command}\n" for command in commands).encode())

    def end(self, service: Any) -> None:
        service.stdin.close()
        self.assertEqual(service.wait(PATIENCE), 0, service.log())

    def enqueue_query(self, sql: str, *flags: str) -> None:
        self.cli("job", "enqueue", "query", "--payload", json.dumps({"sql": sql}), *flags)

    def jobs(self) -> list[tuple[str, str, int]]:
        return list(self.sql.run("SELECT job, status, attempts FROM outbox_deliveries ORDER BY event_seq"))

    def receive(self, *messages: tuple[str, str, list[str]], first: str = "health", **variables: str) -> Any:
        """A message is its name, its key, and the steps that follow its effect. `first` precedes `run`."""
        self.sql.run("CREATE TABLE effects (name varchar(20))")
        broker = self.enterContext(Redis(self.folder, self.enterContext(free_port())))
        broker.client.xgroup_create("orders", "shop", "0", mkstream=True)
        for name, key, steps in messages:
            script = json.dumps({"steps": [self.effect(name), *steps]})
            broker.client.xadd("orders", {"postrider-type": "script", "ce_partitionkey": key, "payload": script})
        return self.serve(first, "run", POSTRIDER_RECEIVE_FROM=f"redis://127.0.0.1:{broker.port}",
                          POSTRIDER_RECEIVE_FROM_QUEUE="orders", **variables)

    def effect(self, name: str) -> str:
        return f"INSERT INTO effects VALUES ('{name}')"

    def effects(self) -> list[str]:
        return sorted(name for name, in self.sql.run("SELECT name FROM effects"))

    def await_overdue(self, service: Any, count: int) -> None:
        """Waits until the metrics, `health` and `check` agree."""
        def is_reported() -> bool:
            seen = len(service.log())
            self.tell(service, "report")
            report = eventually(lambda: "problem: " in service.log()[seen:] and service.log()[seen:])
            return (bool(re.search(rf"(?m)^postrider_receiver_overdue_handlers{{.*}} {count}$", report))
                    and ("problem: a handler is overdue" in report) == bool(count))

        def check() -> str:
            return subprocess.run(
                [PROGRAM, "check"], cwd=self.folder, capture_output=True, text=True, check=False).stdout

        eventually(is_reported, 0.2)
        eventually(lambda: ("still runs after receive.timeout" in check()) == bool(count), 0.2)


class OnEachDatabase(WithService):
    ENDLESS: str

    def blocked_queries(self) -> int:
        return 0

    def test_a_global_app_finishes_its_job_and_writes_at_the_exit(self) -> None:
        service = self.serve("run", "nap")
        eventually(lambda: "napping" in service.log())
        self.end(service)
        self.assertEqual(self.jobs(), [("nap", "completed", 0), ("farewell", "pending", 0)])

    def test_a_stop_ends_a_blocked_query_without_using_an_attempt(self) -> None:
        self.enqueue_query(self.ENDLESS)
        service = self.serve("run", POSTRIDER_WORKER_GRACE="1ms")
        eventually(lambda: "querying" in service.log())
        self.end(service)
        self.assertEqual(self.jobs(), [("query", "pending", 0)])
        eventually(lambda: self.blocked_queries() == 0)

    def test_a_message_is_stopped_at_its_timeout_and_commits_nothing_later(self) -> None:
        service = self.receive(("held", "a", ["hold", self.effect("late")]), ("next", "a", []),
                               ("blocked", "b", [self.ENDLESS]), ("other", "c", []),
                               MAX_TRANSACTIONS="1", POSTRIDER_RECEIVE_CONCURRENCY="2", POSTRIDER_RECEIVE_PREFETCH="2",
                               POSTRIDER_RECEIVE_TIMEOUT="1s", POSTRIDER_RECEIVE_RETRY_DELAYS="10ms")
        once = ["held", "late", "next", "other"]
        eventually(lambda: self.effects() == once, 0.1)
        eventually(lambda: self.sql.count("inbox_messages WHERE status = 'failed'"), 0.1)
        self.assertEqual(self.sql.count("inbox_messages WHERE failure_code = 'timed_out' AND attempts = 2"), 1)
        self.await_overdue(service, 1)
        self.assertIn("handler_overdue", service.log())
        self.tell(service, "go on")
        self.await_overdue(service, 0)
        self.end(service)
        self.assertEqual(self.effects(), once)


class OnServer(OnEachDatabase):
    SESSION: str
    SESSIONS: str
    ROUND_TRIPS: int

    def blocked_queries(self) -> int:
        return sum(query == self.ENDLESS for _, query in self.sql.run(self.SESSIONS))

    def test_a_transaction_needs_few_round_trips_besides_its_handlers(self) -> None:
        wire = self.enterContext(Wire.before(self.database.url()))
        for _ in range(3):
            self.enqueue_query("SELECT 'counted'")
        self.serve("run", POSTRIDER_STORE=wire.url, MAX_TRANSACTIONS="1")
        eventually(lambda: self.jobs() == 3 * [("query", "completed", 0)], 0.1)
        own = [at for trips in wire.of_client + wire.of_program for at, trip in enumerate(trips) if b"counted'" in trip]
        self.assertEqual(own[2] - own[1] - 1, self.ROUND_TRIPS)

    def test_a_child_neither_uses_nor_closes_its_parents_connections(self) -> None:
        service = self.serve("migrate", self.SESSION, f"fork {self.SESSION}", "fork migrate", "fork health",
                             self.SESSION, "migrate", POSTRIDER_POOL_IDLE_TIMEOUT="1m")
        self.end(service)
        before, child, after = re.findall(r"got (\d+)", service.log())
        self.assertEqual((child == before, after), (False, before))

    def test_handlers_wait_for_a_connection_for_free_and_give_it_back(self) -> None:
        self.enqueue_query(self.ENDLESS, "--timeout", "2s", "--max-attempts", "1")
        for _ in range(3):
            self.enqueue_query(self.SESSION, "--timeout", "2s", "--max-attempts", "1")
        service = self.serve("run", MAX_TRANSACTIONS="1", POSTRIDER_POOL_IDLE_TIMEOUT="1s")
        eventually(lambda: "querying" in service.log())
        self.tell(service, "SELECT 'own'")
        eventually(lambda: [status for _, status, _ in self.jobs()] == ["failed"] + 3 * ["completed"], 0.1)
        self.assertLess(service.log().index("got own"), service.log().rindex("querying"))
        session = int(re.findall(r"got (\d+)", service.log())[-1])
        eventually(lambda: session not in dict(self.sql.run(self.SESSIONS)), 0.1)

    def test_waiting_behind_the_transaction_of_a_saga_is_free_too(self) -> None:
        service = self.serve("hoard", "run", MAX_TRANSACTIONS="1")
        eventually(lambda: "hoarding" in service.log())
        self.enqueue_query(self.SESSION, "--timeout", "1s", "--max-attempts", "1")
        dispatches: set[object] = set()
        while len(dispatches) < 2:  # It is handed back after a while, and fetched again.
            dispatches.update(eventually(lambda: set(self.sql.run(
                "SELECT dispatch_id FROM outbox_deliveries WHERE job = 'query' AND status = 'dispatched'"))
                - dispatches, 0.1))
        self.tell(service, "go on")
        eventually(lambda: ("query", "completed", 0) in self.jobs(), 0.1)

    def test_it_is_not_live_while_hung_handlers_hold_every_connection(self) -> None:
        def reports(answer: str) -> bool:
            self.tell(service, "health")
            return [line for line in service.log().splitlines() if line.endswith("live")][-1:] == [answer]

        service = self.serve("run", MAX_TRANSACTIONS="1", POSTRIDER_WORKER_KILL_GRACE="100ms")
        eventually(lambda: reports("live"), 0.1)
        self.cli("job", "enqueue", "hold", "--timeout", "1s", "--max-attempts", "1")
        eventually(lambda: reports("not live"), 0.1)
        self.tell(service, "go on")
        eventually(lambda: reports("live"), 0.1)

    def test_two_replicas_log_no_warning_and_leave_most_connections(self) -> None:
        replicas = [self.serve("run", POSTRIDER_RELAY_LEASE_TIME="3s", POSTRIDER_RELAY_LEASE_RENEWAL="200ms")
                    for _ in range(2)]
        eventually(lambda: all("app_started" in replica.log() for replica in replicas))
        renewals: set[object] = set()
        while len(renewals) < 20:  # A shared name would be reported after one lease time.
            renewals.update(eventually(
                lambda: set(self.sql.run("SELECT max(leased_until) FROM outbox_partitions")) - renewals, 0.1))
        [(allowed,)] = self.sql.run("SHOW max_connections" if "pg_" in self.SESSION else "SELECT @@max_connections")
        for replica in replicas:
            # With such frequent renewals, a busy machine is enough for the warning store_slow.
            self.assertNotRegex(replica.log(), '"warning","kind":"(?!store_slow")')
            self.assertIn(f'"max_transactions":{int(allowed) // 4}', replica.log())


class OnSqlite(OnEachDatabase, administered.OnSqlite):
    ENDLESS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT count(*) FROM n"

    def test_an_exception_that_obeys_a_stop_uses_no_attempt(self) -> None:
        self.cli("job", "enqueue", "obey")
        service = self.serve("run", POSTRIDER_WORKER_GRACE="1ms")
        eventually(lambda: "obeying" in service.log())
        self.end(service)
        self.assertEqual(self.jobs(), [("obey", "pending", 0)])

    def test_it_is_not_live_once_hung_handlers_hold_every_thread(self) -> None:
        def reports(answer: str) -> bool:
            self.tell(service, "health")
            return answer in service.log().splitlines()

        self.cli("job", "enqueue", "hang", "--timeout", "1s", "--max-attempts", "1")
        service = self.serve("run", POSTRIDER_WORKER_CONCURRENCY="2", POSTRIDER_WORKER_KILL_GRACE="100ms")
        eventually(lambda: "handler_stuck" in service.log())
        self.cli("job", "enqueue", "nap")
        eventually(lambda: ("nap", "completed", 0) in self.jobs(), 0.1)
        eventually(lambda: reports("live"), 0.1)
        self.cli("job", "enqueue", "hang", "--timeout", "1s")
        eventually(lambda: reports("not live"), 0.1)


class OnPostgres(OnServer, administered.OnPostgres):
    ROUND_TRIPS = 2
    ENDLESS = "SELECT pg_sleep(3600)"
    SESSION = "SELECT CAST(pg_backend_pid() AS text)"
    SESSIONS = "SELECT pid, query FROM pg_stat_activity WHERE datname = current_database()"

    def test_the_default_timeout_is_enforced_too(self) -> None:
        service = self.receive(("held", "a", ["hold"]), first="shorten the default timeout",
                               POSTRIDER_RECEIVE_RETRY_DELAYS="1h")
        self.await_overdue(service, 1)
        eventually(lambda: self.sql.count("inbox_messages WHERE failure_code = 'timed_out'"), 0.1)
        self.assertEqual(self.effects(), [])

    def test_a_handler_that_hangs_in_a_shared_transaction_holds_up_no_other_message(self) -> None:
        others = [(f"other{number}", str(number), []) for number in range(6)]
        service = self.receive(("first", "a", []), ("slow", "a", ["SELECT CAST(pg_sleep(0.05) AS text)"]), *others[:3],
                               *((f"second{number}", str(number), ["hold"]) for number in range(3)), *others[3:],
                               POSTRIDER_RECEIVE_SHARE_TRANSACTIONS="script", POSTRIDER_RECEIVE_TIMEOUT="1s",
                               POSTRIDER_RECEIVE_RETRY_DELAYS="10ms")
        eventually(lambda: len(self.effects()) >= 11, 0.1)
        self.tell(service, "go on")
        self.end(service)
        self.assertEqual(len(set(self.effects())), len(self.effects()))

    def test_migrate_waits_out_an_outage(self) -> None:
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            port = closed.getsockname()[1]
            service = self.serve("migrate", POSTRIDER_STORE=f"postgresql://shop@127.0.0.1:{port}/shop")
            eventually(lambda: "waiting for the database" in service.log())
            closed.listen()
            closed.settimeout(PATIENCE)
            closed.accept()[0].close()  # It has tried again.
            self.assertIsNone(service.poll())


class OnMysqlOrMariadb(OnServer):
    ROUND_TRIPS = 7
    ENDLESS = "SELECT CONCAT('slept ', SLEEP(3600))"
    SESSION = "SELECT CAST(CONNECTION_ID() AS CHAR)"
    SESSIONS = "SELECT id, info FROM information_schema.processlist WHERE db = DATABASE()"


class OnMysql(OnMysqlOrMariadb, administered.OnMysql):
    pass


class OnMariadb(OnMysqlOrMariadb, administered.OnMariadb):
    pass
