"""A test case with daemons, writers and an empty database on each of the servers that CTest holds."""

import concurrent.futures
import contextlib
import itertools
import json
import subprocess
import threading

import own_servers as servers
from migrated_template import create_mysql_tables, migrated_template
from own_servers import BUILD, PATIENCE, PROGRAM, ProgramTest, eventually, keep_log, running

AGGREGATES = 3


class Administered(ProgramTest):
    """A subclass calls `use`. The route `all` writes the events of type a.* to out.jsonl."""

    ROUTE = 'to = "file:out.jsonl"'
    WRITE_INTERVAL = 0.03

    def use(self, database):
        self.database = database
        self.sql = self.enterContext(database.session())
        self.configure(f'store = "{database.url()}"')  # A migration would register the route.
        self.cli("migrate")
        self.set_up(database.url())

    def set_up(self, store, more="", relay=""):
        self.configure(f"""
            store = "{store}"
            admin.listen = "off"
            [relay]
            probe_max = "500ms"
            {relay}
            [[routes]]
            name = "all"
            events = ["a.*"]
            {self.ROUTE}
            {more}""")

    def fixture_port(self, server):
        address = BUILD / "tests/servers" / server / "address"
        if not address.exists():
            self.skipTest(f"the fixture {server}_up of CTest holds no server")
        return int(address.read_text().split()[-1])

    def start(self, *words, program=PROGRAM):
        """The process has the attribute `log`, a function that returns its output so far."""
        path = self.folder / f"{len(list(self.folder.glob('*.log')))}.log"
        with path.open("w") as log:
            process = self.enterContext(running(program, *words, cwd=self.folder, stdout=log, stderr=subprocess.STDOUT))
        process.log = path.read_text
        self.addCleanup(lambda: keep_log(self, process.log()))
        return process

    def stop(self, process):
        process.terminate()
        self.assertEqual(process.wait(PATIENCE), 0, process.log())

    def write(self, *numbers, session=None):
        rows = ", ".join(f"('k', '{number % AGGREGATES}', 'a.b', '{number}')" for number in numbers)
        (session or self.sql).run(
            f"INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) VALUES {rows}")

    def delivered(self, name="out.jsonl"):
        path = self.folder / name
        return [int(json.loads(line)["payload"]) for line in path.read_text().split("\n")[:-1]] if path.exists() else []

    def impatient(self, session):
        """Makes its statements fail when they have waited 5 s for a lock."""
        session.run({servers.Sqlite: "PRAGMA busy_timeout = 5000", servers.Postgres: "SET lock_timeout = '5s'"}.get(
            type(self.database), "SET lock_wait_timeout = 5, innodb_lock_wait_timeout = 5"))
        return session

    @contextlib.contextmanager
    def writing(self):
        """An application that commits the numbers from 0 on. `self.written` counts them."""
        done, self.written = threading.Event(), 0

        def keep_writing():
            with self.impatient(self.database.session()) as session:
                for number in itertools.takewhile(lambda _: not done.wait(self.WRITE_INTERVAL), itertools.count()):
                    self.write(number, session=session)
                    self.written = number + 1
        with concurrent.futures.ThreadPoolExecutor() as pool:
            writer = pool.submit(keep_writing)
            try:
                yield
            finally:
                done.set()
                writer.result()

    def await_a_new_event(self):
        number = self.written + 1
        eventually(lambda: number in self.delivered(), 0.1)

    def assert_all_arrive_in_order(self, count):
        eventually(lambda: len(set(self.delivered())) >= count, 0.1)
        firsts = list(dict.fromkeys(self.delivered()))
        for aggregate in range(AGGREGATES):
            self.assertEqual([each for each in firsts if each % AGGREGATES == aggregate],
                             list(range(aggregate, count, AGGREGATES)))


class OnSqlite(Administered):
    def setUp(self):
        super().setUp()
        self.use(servers.Sqlite(self.folder / "app.db"))


class OnPostgres(Administered):
    def setUp(self):
        super().setUp()
        port = self.fixture_port("postgres")
        self.use(self.enterContext(servers.Postgres(port, migrated_template(port))))


class OnMariadb(Administered):
    def setUp(self):
        super().setUp()
        self.use(self.enterContext(servers.Mariadb(self.fixture_port("mariadb"))))


class OnMysql(Administered):
    def setUp(self):
        super().setUp()
        database = self.enterContext(servers.Mysql(self.fixture_port("mysql")))
        create_mysql_tables(database.port, database.name)
        self.use(database)
        # The program's user could not drop a view that an administrator has defined.
        definition = self.sql.run("SHOW CREATE VIEW outbox")[0][1]
        self.sql.run("ALTER DEFINER = app VIEW " + definition.partition(" VIEW ")[2])
