"""The real 0.7.0 is running under traffic when `migrate` comes, and takes over again after a rollback.

POSTRIDER_TEST_RELEASED names the tree of that release, which build-release makes.
"""

import contextlib
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from typing import Any

import administered
import empty_databases
import release
from deployed import Deployed, renamed_from, route
from harness import BUILD, PATIENCE, SOURCE, Receiver, eventually

TREE = pathlib.Path(os.environ["POSTRIDER_TEST_RELEASED"])
RELEASED, TODAY = (TREE, TREE / "build/dev/bin"), (SOURCE, BUILD / "bin")
RECEIVE = ["receive", "--listen=127.0.0.1:0", "--consumer=crm", "--exec", "sh", "-c", "cat >> messages.jsonl"]
ROUTES = {"orders", "subscriber.post", "subscriber.notify", "app.message", "app.saga"}
# A migration gives way when it cannot get its locks, and asks to be run again.
MIGRATE = 'until "$0" migrate "$@"; do [ $? = 75 ] || exit 1; done'
# It applies the steps of its client at the start, and writes until the file `done` exists.
WRITER = """
import contextlib, itertools, os, sys, time
import postrider
from postrider import _schema
from shop import URL, connect
with connect() as db:
    _schema.apply(db, {"sqlite": "sqlite", "postgresql": "postgres"}.get(URL.scheme, "mysql"), "", "")
    db.commit()
    for number in itertools.takewhile(lambda _: not os.path.exists("done"), itertools.count(int(sys.argv[1]))):
        if URL.scheme != "postgresql":
            db.cursor().execute("BEGIN IMMEDIATE" if URL.scheme == "sqlite" else "BEGIN")
        postrider.emit(db, "payment.made", number, aggregate=("account", str(number % 4)))
        postrider.emit(db, "order.placed", number, aggregate=("order", str(number % 4)))
        db.commit()
        time.sleep(0.05)
"""


class Slow(Receiver.Handler):
    """The relay has events in flight at any moment."""

    def answer(self, status: int) -> None:
        time.sleep(0.1)
        super().answer(status)


class Daemons:
    """A relay, a receiver, a worker with subscribers and an App of one version."""

    def __init__(self, test: Any, version: tuple[pathlib.Path, pathlib.Path]) -> None:
        self.test, self.program = test, version[1] / "postrider"
        self.commands = {
            "worker": ["env", f"POSTRIDER={self.program}", f"PYTHONPATH={version[0]}/clients/python",
                       sys.executable, "-B", release.HERE / "bank.py"],
            "app": ["env", "POSTRIDER_CONFIG=app.toml", version[1] / "released-app"]}
        self.relay = test.start("relay", "--loop", program=self.program)
        self.receiver = test.start(*RECEIVE, program=self.program)
        self.logs, self.others = {}, {}
        for name, words in self.commands.items():
            with tempfile.NamedTemporaryFile(dir=test.folder, delete=False) as log:
                self.logs[name], self.others[name] = pathlib.Path(log.name), test.spawn(*words, stderr=log)

    def stop(self) -> None:
        processes = [self.relay.process, self.receiver.process, *self.others.values()]
        for process in processes:
            process.terminate()
        for process in processes:
            process.wait(PATIENCE)


class Upgrade:
    SERIAL = "serial"
    REFUSAL = "needs_newer_relay"

    def prepare(self: Any) -> None:
        self.shop = release.Shop(self)
        self.receiver.RequestHandlerClass = Slow
        self.environment |= {"POSTRIDER_RELAY_LEASE_RENEWAL": "500ms", "POSTRIDER_WORKER_HEARTBEAT": "500ms"}
        (self.folder / "app.toml").write_text('[relay]\nsleep = "50ms"\n')
        for name in "effects", "messages.jsonl":
            (self.folder / name).touch()
        self.run_program(RELEASED[1] / "postrider", "migrate")
        self.query(f"CREATE TABLE postings (id {self.SERIAL} PRIMARY KEY, handler text, payment integer)")
        self.sales = self.messages = 0

    @contextlib.contextmanager
    def writing(self: Any) -> Iterator[None]:
        """Both writers have the libraries of 0.7.0, and the test fails if either of them does."""
        done, failures = self.folder / "done", []

        def sell() -> None:
            try:
                while not done.exists():
                    self.run_program("env", "POSTRIDER_CONFIG=app.toml", RELEASED[1] / "released-app", str(self.sales))
                    self.sales += 1
                    time.sleep(0.3)
            except AssertionError as failure:
                failures.append(failure)
        done.unlink(missing_ok=True)
        writer = self.spawn("env", f"PYTHONPATH={TREE}/clients/python:{release.HERE}", sys.executable, "-Bc", WRITER,
                            str(self.payments()), stderr=None)
        seller = threading.Thread(target=sell)
        seller.start()
        try:
            yield
        finally:
            done.touch()
            seller.join()
        self.assertEqual((writer.wait(PATIENCE), failures), (0, []))

    def payments(self: Any) -> int:
        return int(self.query("SELECT count(*) FROM outbox_events WHERE type = 'payment.made'")[0])

    def lines(self: Any, name: str) -> list[str]:
        return str((self.folder / name).read_text()).splitlines()

    def posted(self: Any, handler: str) -> list[int]:
        return list(map(int, self.query(f"SELECT payment FROM postings WHERE handler = '{handler}' ORDER BY id")))

    def post(self: Any, daemons: Daemons) -> None:
        self.shop.post(daemons.receiver, str(self.messages))
        self.messages += 1

    def await_progress(self: Any, daemons: Daemons) -> None:
        payment, sale = self.payments() + 4, self.sales + 1
        self.post(daemons)
        eventually(lambda: str(payment) in self.receiver.accepted and payment in self.posted("post")
                   and f"{sale} charged" in self.lines("effects"), 0.2)

    def check_that_they_are_shut_out(self: Any, old: Daemons) -> None:
        eventually(lambda: self.REFUSAL in old.relay.log.read_text())
        sent, payments = len(self.receiver.accepted), self.payments()
        eventually(lambda: self.payments() > payments + 10, 0.2)
        self.assertEqual(len(self.receiver.accepted), sent)
        for words in [old.program, "relay"], [old.program, *RECEIVE], *old.commands.values():
            done = subprocess.run(words, cwd=self.folder, env=self.environment, capture_output=True, text=True,
                                  timeout=PATIENCE, check=False)
            self.assertNotEqual(done.returncode, 0, words)
            self.assertIn("needs Postrider 0.8.0 or later, and this is 0.7.0", done.stderr)

    def check_that_everything_took_effect_once(self: Any) -> None:
        def by_account(numbers: Any) -> list[int]:
            return sorted(map(int, numbers), key=lambda number: number % 4)
        payments = range(self.payments())
        effects = [f"{sale} {effect}" for sale in range(self.sales) for effect in ("invoiced", "counted", "charged")]
        eventually(lambda: len(set(self.receiver.accepted)) == len(payments)
                   and set(self.lines("effects")) == set(effects)
                   and len(self.posted("post") + self.posted("notify")) >= 2 * len(payments), 0.2)
        # A relay that is shut out cannot record what it has just sent, so a webhook may get that again.
        for arrived in dict.fromkeys(self.receiver.accepted), self.posted("post"), self.posted("notify"):
            self.assertEqual(by_account(arrived), by_account(payments))
        self.assertCountEqual(self.lines("effects"), effects)
        self.assertEqual([int(json.loads(line)["id"]) for line in self.lines("messages.jsonl")],
                         list(range(self.messages)))

    def test_nothing_is_lost_or_doubled_and_no_writer_fails(self: Any) -> None:
        self.prepare()
        old = Daemons(self, RELEASED)
        eventually(lambda: ROUTES <= set(self.query("SELECT route FROM outbox_route_holders")), 0.2)
        with self.writing():
            self.await_progress(old)
            self.run_program("sh", "-c", MIGRATE, TODAY[1] / "postrider")
            self.post(old)
            self.check_that_they_are_shut_out(old)
            old.stop()
        with self.writing():  # They start on the new schema.
            new = Daemons(self, TODAY)
            self.await_progress(new)
            new.stop()
            self.run_program("sh", "-c", MIGRATE, TODAY[1] / "postrider", "--down-to=39")
            self.await_progress(Daemons(self, RELEASED))
        self.check_that_everything_took_effect_once()


class Sqlite(Upgrade, empty_databases.Sqlite):
    SERIAL = "integer"


class Postgres(Upgrade, empty_databases.Postgres):
    REFUSAL = "this store was upgraded, and needs a newer Postrider"

    def check_that_they_are_shut_out(self, old: Daemons) -> None:
        super().check_that_they_are_shut_out(old)
        for name, process in old.others.items():
            self.assertNotEqual(process.wait(PATIENCE), 0)
            self.assertIn("this store was upgraded, and needs", old.logs[name].read_text())


class Mariadb(Upgrade, empty_databases.Mariadb):
    pass


class Mysql(Upgrade, empty_databases.Mysql):
    pass


class Routes(Deployed, administered.OnSqlite):
    """The last release leaves its work half done, because a trigger refuses to move any."""

    def use(self, database: Any) -> None:
        self.database, self.sql = database, self.enterContext(database.session())
        self.released("migrate", "")

    def released(self, words: str, routes: str) -> None:
        status = self.start(*words.split(), self.config(routes), program=RELEASED[1] / "postrider")
        self.assertIn(status.wait(PATIENCE), (0, 75), status.log())

    def stall(self, routes: str) -> None:
        self.sql.run("CREATE TRIGGER stall BEFORE INSERT ON outbox_owed BEGIN SELECT raise(ABORT, 'not yet'); END")
        self.released("relay", routes)
        self.sql.run("DROP TRIGGER stall")

    def test_its_absent_routes_side_places_and_unfinished_transfers_go_on(self) -> None:
        first = route("old", events="a.b") + route("feed", "internal", "user.*") + route("gone", events="lone")
        for name in "old", "feed":
            self.released(f"route pause {name}", first)
        self.write(0, 1)
        self.emit("user.new", 2)
        self.released("relay --drain", first)
        self.emit("lone", 3)
        second = route("feed", "partner", "shipped")
        self.released("relay --drain", route("old", events="a.b") + second)
        second += route("new", "old", "a.b", renamed_from("old")) + route("heir", events="lone")
        self.stall(second)
        [(states,)] = self.sql.run("SELECT states FROM outbox_stored_routes")
        self.assertLessEqual({"old", "gone"}, {each["from"] for each in json.loads(states)["transfers"]})
        self.assertEqual(self.sql.count("outbox_owed WHERE route LIKE 'feed@%'"), 1)

        self.cli("migrate", self.config(second))
        for name in "new", "feed":
            self.cli("route", "resume", name, self.config(second))
        self.drain(second)
        self.drain(second + route("own", "internal", "user.*") + route("gone", events="lone"))

        sent = {name: sorted(self.sent(name)) for name in ("old", "internal", "partner", "heir", "gone")}
        self.assertEqual(sent, {"old": [0, 1], "internal": [2], "partner": [], "heir": [3], "gone": [3]})
        self.assertEqual(self.sql.count("outbox_owed"), 0)

    def test_a_backlog_that_its_narrower_filter_has_left_is_set_aside(self) -> None:
        self.released("route pause feed", route("feed", events="*"))
        self.write(0)
        self.emit("user.reset", 1)
        for events in "*", "a.*":
            self.released("relay --drain", route("audit", events="*") + route("feed", events=events))
        for words in ["migrate"], ["route", "resume", "feed"], ["relay", "--drain"]:
            self.cli(*words, self.config(route("audit", events="*") + route("feed")))
        self.assertEqual((self.sent("feed"), self.sql.count("outbox_owed WHERE route LIKE 'feed@%'")), ([0], 1))
