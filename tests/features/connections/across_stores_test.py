"""What the stores of one process share: commands, a destination's rate, and a server's connections."""

import json
import os
import pty
import statistics
import subprocess
import time

import many_stores_test as stores
import own_servers as servers
import worker_of_stores_test as workers
from harness import Receiver, eventually


class Files(stores.Stores):
    run_in, create = stores.Files.run_in, stores.Files.create

    def send_to_endpoint(self, names, keys=""):
        self.receiver = self.enterContext(Receiver())
        self.write(stores.FILES, stores.names(names), self.receiver.url + "/{store}")
        with (self.folder / "postrider.toml").open("a") as file:
            file.write(f'http.plain_http = true\nhttp.allow = ["127.0.0.1"]\n{keys}')
        self.create(*names)

    def results(self, *words):
        return {each["store"]: each["result"] for each in self.cli_json(*words)["stores"]}

    def dead_letters(self):
        return [len(letters) for letters in self.results("dead", "list").values()]

    def reject_events(self):
        self.receiver.status = Receiver.REJECT
        self.spawn(servers.PROGRAM, "relay", stderr=subprocess.DEVNULL).wait()

    def test_a_route_is_paused_and_resumed_in_every_store_that_answers(self):
        self.write(stores.FILES, stores.names("abc"))
        self.create("a", "b")
        self.assertIn("ok: 2 of 3 stores", self.cli("route", "pause", "all", code=69))
        self.create("c")
        self.start("relay", "--loop").await_record("store_started", 3)
        self.await_events("c", 1)
        self.assertIn("problems found: a, b\n", self.cli("check", code=1))
        self.assertEqual(self.delivered("a") + self.delivered("b"), 0)
        self.cli("route", "resume", "all")
        self.await_events("ab", 1)

    def test_dead_letters_are_listed_and_retried_but_not_discarded_across_stores(self):
        self.send_to_endpoint("ab", 'http.statuses = ["400=rejected"]')
        self.reject_events()
        self.assertIn("--yes", self.cli("dead", "retry", "--all", code=64))
        self.assertIn("--store NAME", self.cli("dead", "discard", "--all", "--yes", code=64))
        self.assertIn("--store NAME", self.cli("dead", "list", "--after", "1:all", code=64))
        self.assertEqual(self.results("dead", "retry", "--all", "--dry-run")["a"], {"matched": 1, "changed": 0})
        self.assertEqual(self.dead_letters(), [1, 1])
        self.cli("dead", "retry", "--yes", self.results("dead", "list")["b"][0]["id"])
        self.assertEqual(self.dead_letters(), [1, 0])

        ours, theirs = pty.openpty()
        with open(ours, "rb", buffering=0) as screen, open(theirs, "rb"):
            retry = subprocess.Popen([servers.PROGRAM, "dead", "retry", "--all"], cwd=self.folder,
                                     stdin=theirs, stdout=theirs, stderr=theirs)
            self.addCleanup(retry.kill)
            shown = b""
            while b"[y/N]" not in shown:
                shown += screen.read(4096)
            self.assertIn(b"retry 1 dead letter in these stores?", shown)
            self.reject_events()  # This dead letter was not in the question.
            os.write(ours, b"y\n")
            self.assertEqual(retry.wait(), 0)
        self.assertEqual(self.dead_letters(), [0, 1])

    def test_stores_take_turns_at_one_rate(self):
        self.send_to_endpoint("abc", "http.rate = 20")
        for store in "ab":
            self.run_in(store, stores.INSERT.format("") + ", ('order.placed', '{}')" * 2000)
        begun = time.monotonic()
        self.start("relay", "--loop").await_record("store_started", 3)
        eventually(lambda: len(self.receiver.accepted) > 30)
        self.run_in("c", "INSERT INTO outbox_events (type, payload) VALUES ('order.placed', '[7]')")
        eventually(lambda: "[7]" in self.receiver.accepted)
        self.assertLessEqual(len(self.receiver.accepted), 1 + 20 * (time.monotonic() - begun))

    def test_a_copy_that_is_restored_over_a_running_store_runs_nothing(self):
        self.write(stores.FILES, stores.names("ab"))
        self.create("a", "b")
        self.cli("job", "enqueue", "quick", "--store", "a")
        self.run_in("a")
        self.run_in("a")
        self.write(stores.FILES, stores.names("b"))
        daemons = self.start("relay", "--loop"), workers.start_worker(self)
        self.cli("job", "enqueue", "quick", "--store", "b")
        with (servers.Sqlite(self.folder / "a.db").session() as original,
              servers.Sqlite(self.folder / "b.db").session() as replaced):
            eventually(lambda: replaced.count("outbox_events WHERE routed_at IS NOT NULL") == 2
                       and replaced.count("outbox_deliveries WHERE status = 'completed'"))
            original.connection.backup(replaced.connection)
        for daemon in daemons:
            self.assertIn("same identity as the store a", daemon.await_record("store_not_served")["detail"])
        self.assertEqual(self.delivered("b"), 2)
        self.cli("identity", "renew", "--store", "b", "--open-work=keep")
        self.await_events("b", 6)

    def test_a_store_that_leaves_the_list_with_open_work_is_reported(self):
        self.write(stores.FILES, stores.QUERY + 'query_url = "sqlite:catalog.db"')
        self.create("a", "b")
        self.cli("job", "enqueue", "mail", "--store", "b")
        self.run_in("catalog", "CREATE TABLE tenants AS SELECT 'a' AS id UNION SELECT 'b'")
        relay = self.start("relay", "--loop")
        self.await_events("ab", 1)
        self.run_in("catalog", "DELETE FROM tenants")
        self.assertIn("still has 1 job.", relay.await_record("store_removed_with_work")["detail"])
        self.assertEqual(relay.stop(), 0)
        self.assertEqual([each["store"] for each in stores.records(relay, "store_removed_with_work")], ["b"])


class OnPostgres(stores.OneDatabase):
    DATABASE, SERVER, COUNT, BUDGET = servers.Postgres, "POSTRIDER_TEST_POSTGRES", 4, 3
    CONNECTIONS = "pg_stat_activity WHERE backend_type = 'client backend' AND datname IN {}"
    READ_ONLY = "ALTER DATABASE {} SET default_transaction_read_only = {}"

    def setUp(self):
        super().setUp()
        port = self.shared_port(self.SERVER)
        self.databases = {f"s{n}": self.enterContext(self.DATABASE(port)) for n in range(self.COUNT)}
        self.session = self.enterContext(servers.Session(self.databases["s0"].connect(None)))
        urls = [f"{store}={each.url()}" for store, each in self.databases.items()]
        self.write(f"pool.max_connections = {self.BUDGET}", f"urls = {json.dumps(urls)}")
        self.cli("migrate")

    def serve_within_budget(self, daemon, total):
        rows, counts = self.CONNECTIONS.format(tuple(each.name for each in self.databases.values())), []
        eventually(lambda: counts.append(self.session.count(rows)) or (
            all(self.delivered(store) == total for store in self.databases) and stores.records(daemon, "pool_limited")))
        # A server lists a connection for a moment after it was closed.
        self.assertLessEqual(statistics.quantiles(counts, n=5)[-1], self.BUDGET)
        self.assertIn("rotate", daemon.await_record("pool_limited")["detail"])
        self.assertEqual(daemon.stop(), 0)

    def test_more_databases_than_connections_are_served_and_checked(self):
        for store, database in self.databases.items():
            self.cli("job", "enqueue", "quick", "--store", store)
            with database.session() as session:
                session.run(stores.INSERT.format(""))
        self.serve_within_budget(self.start("relay", "--loop"), 1)
        self.serve_within_budget(workers.start_worker(self), 2)
        self.cli("check")
        if self.READ_ONLY:
            self.session.run(self.READ_ONLY.format(self.databases["s1"].name, 1))
            self.addCleanup(self.session.run, self.READ_ONLY.format(self.databases["s1"].name, 0))
            self.assertRegex(self.cli("check", code=1), "(?s)is read-only.*problems found: s1\n")
            self.cli("check", "--allow-read-only")


class OnPostgresAtScale(OnPostgres):
    COUNT, BUDGET = 25, 10


class OnMariadb(OnPostgres):
    DATABASE, SERVER, READ_ONLY = servers.Mariadb, "POSTRIDER_TEST_MARIADB", None
    CONNECTIONS = "information_schema.processlist WHERE db IN {}"


class OnMysql(OnMariadb):
    DATABASE, READ_ONLY = servers.Mysql, "ALTER DATABASE {} READ ONLY = {}"
