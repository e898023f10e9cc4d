"""Records what a release writes and offers, into the archive schemaN.tar.xz of its schema version.

Run it once for each release, and never change the result. It needs pg_dump and mariadb-dump, and the
tree and a build of that release, with its servers running:

    cmake --build TREE/build/dev --target postrider record-inbox released-app released-named-app \\
        postgres-supervisor mariadb-supervisor
    TREE/build/dev/tests/postgres-supervisor start TREE/build/dev/tests/servers/postgres
    TREE/build/dev/tests/mariadb-supervisor start TREE/build/dev/tests/servers/mariadb   # and likewise mysql
    POSTRIDER_TEST_BUILD_DIR=TREE/build/dev PYTHONPATH=TREE/tests/support/python python3 tests/released/record.py
"""

import json
import re
import shlex
import time
import unittest

import empty_databases
import release
from harness import BUILD, Deployment, Receiver, eventually, need

SOURCE = BUILD.parents[1]
SCHEMA = len(list(SOURCE.glob("schema/sqlite/migrations/*.up.sql")))
FILES = {}
# Events with every kind of content. Their ids are fixed, so that tests can name them.
ORDERS = [
    {"payload": '{"customer":"Zo\u00eb \u6771\u4eac","total":12345678901234567890}', "header": "trace=a b"},
    {"payload": "<order/>", "content-type": "application/xml"},
    {"payload": "@binary", "content-type": "application/octet-stream"},
]

ADOPTED = {"marked": [], "deleted": ["--delete-rows"], "triggered": []}
MANY_STORES = """prefix = "{store}_"
[stores]
names = ["acme", "globex"]
[relay]
sleep = "50ms"
[worker]
poll = "50ms"
[[routes]]
name = "sales"
events = ["sale.made"]
to = "file:{store}.jsonl"
"""


def tearDownModule():
    """Stack traces name the folder of the tree, which says nothing about the release."""
    release.write_recording(SCHEMA, {name: text.replace(str(SOURCE), "/app") for name, text in FILES.items()})


class Speaking(Receiver.Handler):
    """Answers with a body, of which a route can keep an excerpt."""

    def answer(self, status):
        self.send_response(status)
        self.send_header("Content-Length", "7")
        self.end_headers()
        self.wfile.write(b"no room")


class Recording:
    SERIAL = "serial"
    BLOCK = "ALTER TABLE outbox_owed ADD CONSTRAINT blocked CHECK (NOT ({}))"
    UNBLOCK = "ALTER TABLE outbox_owed DROP CONSTRAINT blocked"

    def setUp(self):
        super().setUp()
        self.endpoints = {name: self.enterContext(Receiver()) for name in release.ENDPOINTS}
        self.endpoints["search"].RequestHandlerClass = Speaking

    def passes(self, count=2):
        for _ in range(count):
            self.cli("relay")

    def write_orders(self):
        self.cli("route", "pause", "paused", "--reason", "maintenance", "--operator", "ops")
        (self.folder / "binary").write_bytes(bytes(range(256)))
        for number, options in enumerate(ORDERS, 1):
            self.cli("emit", "--type", "order.placed", "--aggregate", f"order/{number}",
                     "--id", f"01900000-0000-7000-8000-00000000000{number}",
                     *(f"--{name}={value}" for name, value in options.items()))
        self.cli("emit", "--type", "unknown")
        self.receiver.status = Receiver.REJECT
        self.passes(1)
        self.cli("dead", "discard", "--route", "orders", "--limit", "1", "--yes", "--operator", "ops")

    def enqueue(self, queue, *options):
        return self.cli("job", "enqueue", "ship", "--queue", queue, "--payload", json.dumps(queue), *options).strip()

    def work(self, queue, script, until):
        worker = self.start("worker", "--queue", queue, "--exec", "sh", "-c", script)
        eventually(lambda: set(self.query(f"SELECT status FROM outbox_deliveries WHERE queue = '{queue}'")) == {until})
        return worker

    def write_jobs(self):
        self.enqueue("done")
        self.work("done", "true", "completed").stop()
        self.enqueue("crashed")
        crashed = self.work("crashed", "sleep 60", "dispatched").process
        crashed.kill()
        crashed.wait()
        discarded, _ = self.enqueue("failing"), self.enqueue("failing")
        self.work("failing", "false", "failed").stop()
        self.cli("dead", "discard", discarded, "--yes", "--operator", "ops")
        self.cli("job", "cancel", self.enqueue("cancelled"), "--operator", "ops")
        self.enqueue("waiting", "--serial-key", "customer-1", "--priority", "-5")
        self.cli("queue", "pause", "waiting", "--operator", "ops")

    def leave_a_running_job(self):
        self.enqueue("running")
        self.work("running", "sleep 60", "dispatched").process.kill()

    def reply(self, saga, command, answer):
        lines = map(json.loads, (self.folder / "commands.jsonl").read_text().splitlines())
        headers = [each["headers"] for each in lines if each["type"] == command and each["headers"]["saga-id"] == saga]
        self.cli("saga", "reply", saga, "--command-id", headers[-1]["saga-command-id"], "--answer", answer)
        self.passes()

    def start_trip(self, key, *replies):
        self.cli("emit", "--type", "trip.planned", "--payload", json.dumps({"trip": key}))
        self.passes()
        saga = self.cli_json("saga", "list", "--key", key)[0]["id"]
        for command, answer in replies:
            self.reply(saga, command, answer)
        return saga

    def write_sagas(self):
        """Each saga's key is the state that it is left in."""
        booked, charged, declined = ("hotel.book", "ok"), ("card.charge", "ok"), ("card.charge", "refused")
        self.start_trip("needs_decision", booked)
        self.start_trip("running")
        self.start_trip("waiting", booked, charged)
        self.cli("saga", "signal", self.start_trip("completed", booked, charged), "journey", "--operator", "ops")
        self.start_trip("compensating", booked, declined)
        self.start_trip("compensated", booked, declined, ("hotel.cancel", "ok"))
        self.start_trip("undo_failed", booked, declined, ("hotel.cancel", "refused"))
        self.cli("saga", "abandon", self.start_trip("abandoned"), "--reason", "duplicate", "--operator", "ops")
        cancelled = self.start_trip("cancelled")
        self.cli("saga", "cancel", cancelled, "--operator", "ops")
        self.passes()
        self.reply(cancelled, "hotel.book", "refused")
        time.sleep(3)  # The pivot's timeout.
        self.passes()

        unknown = self.start_trip("needs_version")
        release.configure(self, saga_version=2)
        self.reply(unknown, *booked)

    def write_archive(self):
        self.cli("emit", "--type", "hotel.listed", "--aggregate", "hotel/1", "--header", "a=b", "--payload", "{}")
        self.passes(1)
        self.environment["POSTRIDER_RETENTION_ARCHIVE_FILE"] = "archive.jsonl"
        self.cli("purge", "--events", "--older-than", "0s", "--operator", "ops")
        del self.environment["POSTRIDER_RETENTION_ARCHIVE_FILE"]

    def write_row(self, table, key, type_="'search.changed'"):
        self.query(f"INSERT INTO {table} (id, event_type, payload) VALUES ({key}, {type_}, '\"{table} {key}\"')")

    def adopt_tables(self):
        """Row 1 of `marked` is older than the adoption, and its row 2 is not a valid event."""
        for table, options in ADOPTED.items():
            sent = ", sent boolean NOT NULL DEFAULT false" if table == "marked" else ""
            self.query(f"CREATE TABLE {table} (id bigint PRIMARY KEY, event_type text, payload text{sent})")
            if table == "marked":
                self.write_row(table, 1)
            self.cli("migrate", "--adopt", table, *options)
            self.write_row(table, 3)
        self.write_row("marked", 2, "NULL")

    def replay(self):
        self.cli("replay", "--route", "search", "--since", "1h", "--yes", "--operator", "ops")
        return self.query("SELECT max(id) FROM outbox_replays")[0]

    def await_rows(self, statement, rows):
        eventually(lambda: set(self.query(statement)) >= rows, 0.2)

    def write_features_of_schema_13(self):
        search = self.endpoints["search"]
        self.adopt_tables()
        relay = self.start("relay", "--loop")
        eventually(lambda: len(search.accepted) == len(ADOPTED))
        self.cli("replay", "show", self.replay(), "--wait")
        search.status = Receiver.REJECT
        self.cli("replay", "show", self.replay(), "--wait", code=1)
        self.cli("emit", "--type", "search.refused", "--id", release.LISTINGS_13[-1].split()[-1], "--key", "shop/13")
        self.await_rows("SELECT route FROM outbox_excerpts", {"search"})
        self.cli("emit", "--type", "search.retried", "--id", release.RETRIED_EVENT, "--payload", "retried")
        self.await_rows(f"SELECT status FROM outbox_deliveries WHERE event_id = '{release.RETRIED_EVENT}'", {"failed"})

        for name, status, count in (("down", 503, 1), ("throttled", 429, 1), ("failing", 500, 64)):
            self.endpoints[name].status = status
            self.query("INSERT INTO outbox_events (type, payload) VALUES " + ", ".join([f"('{name}.x', '1')"] * count))
        self.await_rows("SELECT state FROM outbox_route_health", {"down", "failing", "throttled"})
        relay.stop()
        self.cli("replay", "cancel", self.replay(), "--operator", "ops")
        self.replay()
        for table in ADOPTED:
            self.write_row(table, 4)

    def add(self, *numbers, **more):
        payload = json.dumps({"numbers": numbers} | more)
        return self.cli("job", "enqueue", "add", "--queue", "shop", "--payload", payload).strip()

    def work_in_the_shop(self, shop):
        shop.work_until({"SELECT id FROM outbox_deliveries WHERE queue = 'shop' AND status IN ('pending', 'dispatched')"
                         " AND (serial_key IS NOT NULL OR job IN ('add', 'locate'))": []})

    def write_sagas_as_code_and_results(self, shop):
        """Each saga's key says where it is left, or how it is to end."""
        def start(**plans):
            shop.run("start", *(json.dumps({"name": name} | plan) for name, plan in plans.items()))

        start(shipped={"approved": True}, undone={"approved": False}, to_approve={}, to_refuse={}, signalled={},
              booking={"hotel": True, "approved": True}, undoing={"hotel": True, "approved": False},
              parent={"approved": True, "parts": [{"name": "early", "approved": True}, {"name": "late"}]},
              parent_to_refuse={"parts": [{"name": "part", "approved": True}]})
        self.add(1, 2)
        repaired, _ = self.add(3, 4, needs_repair=True), self.add(5, 6, needs_repair=True)
        self.work_in_the_shop(shop)
        shop.reply("undoing")
        start(asleep={"sleep": 120, "approved": True})
        (self.folder / "repaired").touch()
        self.cli("dead", "retry", repaired, "--yes", "--operator", "ops")
        self.work_in_the_shop(shop)
        shop.run("signal", "signalled=true")
        start(new={"approved": True})

    def write_patched_sagas_and_errors(self, shop):
        (self.folder / "unpatched").touch()
        shop.run("start-refill", '{"name": "before_patch", "count": 1}')
        self.cli("job", "enqueue", "locate", "--queue", "shop", "--retry-delays", "none")
        self.enqueue("expiring", "--expires-after", "1s")
        self.work_in_the_shop(shop)
        (self.folder / "unpatched").unlink()
        shop.run("start-refill", '{"name": "after_patch", "count": 2}', '{"name": "to_undo", "count": 3}')
        self.work_in_the_shop(shop)

    def leave_fairness_keys_and_expiries(self):
        for key in ["large"] * 4 + ["small"]:
            self.cli("job", "enqueue", "ship", "--queue", "fair", "--fairness-key", key, "--payload", json.dumps(key))
        self.enqueue("expiring", "--expires-after", "1s")

    def write_messages(self, shop):
        """`first` is processed, `second` is a dead letter, and `third` is stored behind it."""
        receiver = shop.receive("grep --quiet first")
        for name in "first", "second", "third":
            shop.post(receiver, name)
        self.await_rows("SELECT status FROM inbox_messages WHERE consumer = 'crm'", {"failed", "pending"})
        receiver.stop()

    def leave_retries_and_schedules(self):
        for delivery in self.query("SELECT id FROM outbox_deliveries WHERE status = 'failed'"
                                   f" AND (job = 'add' OR event_id = '{release.RETRIED_EVENT}')"):
            self.cli("dead", "retry", delivery, "--yes", "--operator", "ops")
        for name, number in ("minutely", 60), ("paused", 61):
            self.cli("schedule", "set", name, "--cron", "* * * * *", "--job", "add", "--queue", "shop",
                     "--payload", json.dumps({"numbers": [number]}), "--operator", "ops")
        self.cli("schedule", "pause", "paused", "--operator", "ops")

    def listings(self):
        jobs = self.query("SELECT delivery_id FROM outbox_job_results")
        sagas = self.query("SELECT id FROM saga_instances WHERE saga_key IN ('shipped', 'undoing', 'parent')"
                           " OR saga = 'refill'")
        shown = self.query("SELECT id FROM outbox_deliveries"
                           " WHERE job = 'locate' OR queue = 'expiring' OR fairness_key = 'small'")
        [message] = self.query("SELECT id FROM inbox_messages WHERE consumer = 'crm' AND status = 'failed'")
        return [*release.LISTINGS, *release.LISTINGS_13, *(f"job result {job}" for job in jobs),
                *(f"saga show {saga} --data" for saga in sagas), f"inbox show {message} --payload",
                *(f"job show {job}" for job in shown), "job list --error-contains warehouse"]

    def test_record(self):
        release.configure(self)
        self.cli("migrate")
        self.write_archive()
        self.write_orders()
        self.write_jobs()
        shop = release.Shop(self)
        self.query("CREATE TABLE effects (effect text)")
        self.write_patched_sagas_and_errors(shop)
        self.write_sagas_as_code_and_results(shop)
        self.write_messages(shop)
        self.write_sagas()
        self.write_features_of_schema_13()
        release.configure(self)  # Only now, because a relay with version 1 would resume the saga `needs_version`.
        self.cli("schedule", "run", "leap", "--operator", "ops")
        self.run_program(BUILD / "bin/record-inbox", self.STORE, *self.inbox_address())
        self.cli("emit", "--type", "order.unread", "--aggregate", "order/9", "--payload", "unread")
        self.leave_a_running_job()
        self.leave_retries_and_schedules()
        self.leave_fairness_keys_and_expiries()
        for query, states in (release.STATES | release.STATES_13 | release.STATES_18 | release.STATES_23).items():
            self.assertEqual(set(self.query(query)), states, query)

        FILES[f"{self.STORE}.sql"] = self.dump()
        outputs = {command: self.cli_json(*shlex.split(command)) for command in self.listings()}
        for name in ("recorded", "archive"):
            outputs[name] = list(map(json.loads, (self.folder / f"{name}.jsonl").read_text().splitlines()))
        FILES[f"{self.STORE}.json"] = json.dumps(outputs, indent=1)

    def test_record_many_stores_and_their_apps(self):
        """Order 1 is finished, a relay has routed order 2 for an app that is down, and order 3 is unread."""
        tenants = release.Tenants(self, MANY_STORES)
        self.cli("migrate")
        tenants.sell(1)
        tenants.work_until_idle()
        tenants.sell(2)
        self.passes()
        tenants.sell(3)
        FILES["stores.toml"] = MANY_STORES
        FILES[f"stores.{self.STORE}.sql"] = self.dump()
        FILES[f"stores.{self.STORE}.json"] = json.dumps(tenants.identities(), indent=1)

    def test_record_owed_events_route_versions_and_a_named_app(self):
        """The sagas of the parcels a and b wait for their signal. Parcel c was routed while the app was down."""
        depot = release.Depot(self)
        depot.configure("parcel.scanned", "parcel.weighed")
        self.cli("migrate")
        self.cli("route", "pause", "scans", "--operator", "ops")
        relay = self.start("relay", "--loop")
        relay.await_record("lease_gained")
        depot.run("a")
        depot.run("b")
        depot.work_until(["waiting"] * 2, ["a counted", "a loaded", "b counted", "b loaded"])
        depot.run("c")
        depot.scan(*range(depot.SCANS))
        self.await_rows("SELECT sum(events) FROM outbox_owed", {str(depot.SCANS)})
        depot.configure("parcel.scanned")
        canary = self.start("relay", "--loop")
        canary.await_record("route_redefined")
        self.assertEqual((canary.stop(), relay.stop()), (0, 0))
        depot.check_recorded_state()
        FILES[f"depot.{self.STORE}.sql"] = self.dump()

    def book_the_first_sales(self, ledger):
        """The invoice of sale 3 is a dead letter. Those of 4 to 6 have only their receipts, and 7 to 9 wait."""
        invoices = "SELECT count(*) FROM outbox_deliveries WHERE job = 'invoice' AND status = '{}'"
        ledger.configure(ledger.BILLING + ledger.FEE)
        self.cli("route", "pause", "billing", "--operator", "ops")
        relay, worker = self.start("relay", "--loop"), ledger.start("first")
        self.await_rows("SELECT route FROM outbox_route_holders", {"fee", "subscriber.invoice", "subscriber.mail"})
        eventually(lambda: "subscriber.mail" in ledger.states()["routes"])
        ledger.write("sale.made", range(3))
        self.await_rows(invoices.format("completed"), {"3"})
        (self.folder / "invoice.broken").touch()
        ledger.write("sale.made", [3])
        self.await_rows(invoices.format("failed"), {"1"})
        (self.folder / "invoice.broken").rename(self.folder / "invoice.unconfirmed")
        ledger.write("sale.made", range(4, 10))
        eventually(lambda: (len(ledger.booked("invoice")), len(ledger.booked("mail"))) == (6, 10), 0.2)
        ledger.stop(worker)
        self.assertEqual(relay.stop(), 0)

    def test_record_subscribers_absent_routes_and_unfinished_renames(self):
        """The later sales are owed to every route. The relay is killed between the two pages of a rename."""
        ledger = release.Ledger(self)
        self.cli("migrate")
        self.query(f"CREATE TABLE ledger (id {self.SERIAL} PRIMARY KEY, account text, sale integer)")
        self.book_the_first_sales(ledger)
        ledger.configure(ledger.BILLING)
        relay = self.start("relay", "--loop")
        relay.await_record("lease_gained")
        ledger.write("sale.made", range(10, ledger.SALES))
        ledger.write("meter.read", range(ledger.SALES, ledger.SALES + ledger.READINGS))
        self.await_rows("SELECT sum(events) FROM outbox_owed WHERE route = 'billing'",
                        {str(ledger.SALES + ledger.READINGS)})
        self.assertEqual(relay.stop(), 0)

        [last] = self.query("SELECT max(first_seq) FROM outbox_owed")
        self.query(self.BLOCK.format(f"route = 'accounts' AND first_seq = {last}"))
        ledger.configure(ledger.ACCOUNTS)
        relay = self.start("relay", "--loop")
        eventually(lambda: ledger.renames().get("billing"), 0.2)
        relay.process.kill()
        relay.process.wait()
        self.query(self.UNBLOCK)
        ledger.check_recorded_state(SCHEMA)
        FILES[f"ledger.{self.STORE}.sql"] = self.dump()

    def archive_a_payment_and_a_job(self, bank):
        """Returns the text of the archive."""
        with bank.working():
            self.await_rows("SELECT route FROM outbox_route_holders", {"subscriber.post", "subscriber.notify"})
            bank.pay(0)
            self.cli("job", "enqueue", "report", "--queue", "default", "--payload", '{"month": 1, "to": "the board"}')
            bank.await_postings(post=[0], notify=[0], report=[1])
            eventually(lambda: len(bank.sent()) == 1)
        self.environment["POSTRIDER_RETENTION_ARCHIVE_FILE"] = "archive.jsonl"
        self.cli("purge", "--events", "--older-than", "0s", "--operator", "ops")
        del self.environment["POSTRIDER_RETENTION_ARCHIVE_FILE"]
        archive = (self.folder / "archive.jsonl").read_text()
        self.assertCountEqual([json.loads(line)["type"] for line in archive.splitlines()], ["payment.made", "report"])
        return archive

    def test_record_a_halted_key_a_pause_a_rerun_an_erasure_and_a_replay(self):
        """The event `account.touched` never had a payload, and `account.closed` is erased."""
        bank = release.Bank(self)
        self.cli("migrate")
        self.query(f"CREATE TABLE postings (id {self.SERIAL} PRIMARY KEY, handler text, payment integer)")
        relay = self.start("relay", "--loop")
        relay.await_record("lease_gained")
        FILES[f"bank.{self.STORE}.archive.jsonl"] = self.archive_a_payment_and_a_job(bank)

        (self.folder / "post.broken").touch()
        with bank.working():
            bank.pay(1, 2, 3, 4)
            bank.await_postings(post=[0, 1, 2, 4], notify=[0, 1, 2, 3, 4])
            self.cli("route", "pause", "subscriber.notify", "--operator", "ops")
            time.sleep(12)  # A worker learns of a pause within one heartbeat.
            bank.pay(*range(5, bank.PAYMENTS))
            job = self.cli("job", "enqueue", "report", "--queue", "default", "--payload", '{"month": 2}').strip()
            bank.await_postings(post=[0, 1, 2, 4, 6], report=[1, 2])
        self.cli("job", "rerun", job, "--yes", "--operator", "ops")
        self.query("INSERT INTO outbox_events (type, aggregate_type, aggregate_id, payload) VALUES"
                   " ('account.touched', 'account', '0', NULL), ('account.closed', 'account', '9', '\"Ada\"')")
        eventually(lambda: len(bank.sent()) == bank.PAYMENTS + 2)
        eventually(lambda: not self.query("SELECT 1 FROM outbox_events WHERE routed_at IS NULL"), 0.2)
        self.cli("erase", "--aggregate", "account/9", "--yes", "--operator", "ops")

        self.cli("replay", "--route", "partner", "--since", "1h", "--rate", "2", "--yes", "--operator", "ops")
        self.await_rows("SELECT state FROM outbox_replays WHERE sent > 0", {"running"})
        self.assertEqual(relay.stop(), 0)
        bank.check_recorded_state()
        FILES[f"bank.{self.STORE}.sql"] = self.dump()
        FILES[f"bank.{self.STORE}.replayed.json"] = json.dumps(bank.sent()[bank.PAYMENTS + 2:], indent=1)


class Sqlite(Recording, empty_databases.Sqlite):
    SERIAL = "integer"
    BLOCK = ("CREATE TRIGGER blocked BEFORE INSERT ON outbox_owed BEGIN SELECT raise(ABORT, 'blocked')"
             " FROM (SELECT new.route AS route, new.first_seq AS first_seq) WHERE {}; END")
    UNBLOCK = "DROP TRIGGER blocked"

    def inbox_address(self):
        return ["old.db"]

    def dump(self):
        return "PRAGMA journal_mode = WAL;\n" + self.run_program(*self.shell, ".dump")


class Postgres(Recording, empty_databases.Postgres):
    def inbox_address(self):
        return [self.shell[1]]

    def write_features_of_schema_13(self):
        """Also leaves ranges of the cursor mark, an event of the insert mode `direct`, and a job from SQL."""
        self.environment["POSTRIDER_RELAY_MARK"] = "cursor"
        super().write_features_of_schema_13()
        self.assertTrue(self.query("SELECT 1 FROM outbox_routed_ranges"))
        self.cli("insert-mode", "direct", "--operator", "ops")
        self.query("INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload)"
                   " VALUES ('product', '1', 'search.changed', 'direct')")
        self.cli("insert-mode", "trigger", "--operator", "ops")
        self.query("SELECT postrider_enqueue('later', 'ship', '{}')")

    def dump(self):
        text = self.run_program(need("pg_dump"), "--no-owner", self.shell[1])
        # Older versions of psql do not know these commands.
        return re.sub(r"(?m)^\\(un)?restrict .*\n", "", text)


class Mariadb(Recording, empty_databases.Mariadb):
    def inbox_address(self):
        return [self.port_of("mariadb"), self.shell[-2]]

    def dump(self):
        return self.run_program(need("mariadb-dump"), *self.shell[1:-1], "--hex-blob", "--routines", "--skip-comments")


class Mysql(Recording, empty_databases.Mysql):
    def inbox_address(self):
        return [self.port_of("mysql"), self.shell[-2]]

    def inserts(self, table):
        columns = [line.split() for line in self.query(
            f"SELECT column_name, data_type FROM information_schema.columns WHERE table_schema = database()"
            f" AND table_name = '{table}' AND generation_expression = '' ORDER BY ordinal_position")]
        values = (f"concat('unhex(', quote(hex(`{name}`)), ')')" if re.search("binary|blob", kind)
                  else f"convert(quote(`{name}`) USING utf8mb4) COLLATE utf8mb4_bin" for name, kind in columns)
        return self.run_program(
            *self.shell[:-1], "--default-character-set=utf8mb4", "--raw", "-BNe",
            f"SELECT concat('INSERT INTO `{table}` ({', '.join(f'`{name}`' for name, _ in columns)}) VALUES (',"
            f" concat_ws(', ', {', '.join(values)}), ');') FROM `{table}`")

    def dump(self):
        """mariadb-dump would write values for generated columns, which MySQL refuses to load."""
        dump = [need("mariadb-dump"), *self.shell[1:-1], "--no-data", "--skip-comments"]
        tables = [line.split()[0] for line in self.query("SHOW FULL TABLES WHERE table_type = 'BASE TABLE'")]
        return "".join([self.run_program(*dump, "--skip-triggers"), "SET NAMES utf8mb4, foreign_key_checks = 0;\n",
                        *map(self.inserts, tables), self.run_program(*dump, "--no-create-info", *tables)])


def shown_to_users(lines):
    """Keeps the lines of interface.txt whose name is in the user docs or the examples."""
    paths = [SOURCE / "README.md", *SOURCE.glob("clients/*/README.md"), *SOURCE.glob("examples/**/*"),
             *(page for page in SOURCE.glob("docs/**/*.md") if "internals" not in page.relative_to(SOURCE).parts)]
    text = "".join(path.read_text(errors="replace") for path in paths if path.is_file())
    for line in lines:
        kind, *words = line.split()
        name = words[0] if kind == "metric" else words[-1].rpartition(".")[2] if kind == "key" else words[-1]
        if kind != "migration" and name.removeprefix("/api/v1") in text:
            yield line


class Interface(Deployment):
    def test_record(self):
        lines = release.interface(self, SOURCE)
        for section, rows in re.findall(r"(?ms)^## (.*?)\n(.*?)(?=^## |\Z)",
                                        (SOURCE / "docs/reference/configuration.md").read_text()):
            prefix = "" if section == "Top level" else f"{section}."
            lines |= {f"key {prefix}{key}" for key in re.findall(r"(?m)^\| `(\w+)` \|", rows)}
        FILES["interface.txt"] = "".join(f"{line}\n" for line in sorted(lines))
        FILES["shown.txt"] = "".join(f"{line}\n" for line in sorted(shown_to_users(lines)))
        FILES["help.txt"] = "".join(f"$ {' '.join(['postrider', *words])} --help\n{text}"
                                    for words, text in release.help_pages(self))


if __name__ == "__main__":
    unittest.main()
