"""When a handler under `inbox` gets the connection of sqlite3 that an earlier job has used."""

import concurrent.futures
import contextlib
import os
import pathlib
import sqlite3
import tempfile
import unittest
import warnings
from collections.abc import Callable

import postrider
from postrider._kept_connections import MAX_KEPT, KeptConnections
from postrider.testing import create_tables, make_attempt


class Kept(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(warnings.catch_warnings(action="ignore", category=ResourceWarning))
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.kept, self.opened = KeptConnections(), 0
        self.addCleanup(self.kept.close)
        self.path = self.create("app.db")
        self.step: Callable[[sqlite3.Connection], object]
        self.handler = postrider.inbox(self.connect)(self.handle)

    def create(self, name: str) -> pathlib.Path:
        with contextlib.closing(sqlite3.connect(self.folder / name)) as db:
            create_tables(db)
            db.commit()
        return self.folder / name

    def connect(self) -> sqlite3.Connection:
        self.opened = number = self.opened + 1
        db = sqlite3.connect(self.path)
        db.create_function("number", 0, lambda: number)
        return db

    def handle(self, _job: postrider.Attempt, db: sqlite3.Connection) -> None:
        self.used, = db.execute("SELECT number()").fetchone()
        self.step(db)

    def run_job(self, step: Callable[[sqlite3.Connection], object] = lambda _: None) -> int:
        """Returns the number of the connection that the handler has got."""
        attempt, self.step = make_attempt("a", {}), step
        attempt._connections = self.kept
        self.handler(attempt)
        return int(self.used)

    def test_a_thread_uses_one_connection_for_all_its_jobs(self) -> None:
        self.assertEqual([self.run_job(), self.run_job()], [1, 1])
        with concurrent.futures.ThreadPoolExecutor(1) as other:
            self.assertEqual([other.submit(self.run_job).result() for _ in range(2)], [3, 3])
        self.assertEqual(self.run_job(), 1)
        with contextlib.closing(sqlite3.connect(self.path)) as db:
            self.assertEqual(db.execute("SELECT count(*) FROM inbox_receipts").fetchone(), (5,))

    def test_no_job_finds_what_another_has_left_on_its_connection(self) -> None:
        with contextlib.closing(sqlite3.connect(self.path)) as db:
            db.execute("PRAGMA journal_mode = WAL")
        cursors: list[sqlite3.Cursor] = []
        steps: list[Callable[[sqlite3.Connection], object]] = [
            lambda db: db.execute("CREATE TEMP TABLE scratch (n)"),
            lambda db: db.execute("ATTACH ':memory:' AS scratch"),
            lambda db: db.executescript("PRAGMA recursive_triggers = ON"),
            lambda db: db.create_function("lower", 1, str.upper),
            lambda db: cursors.append(db.execute("SELECT * FROM sqlite_master"))]
        for number, step in enumerate(steps):
            with self.subTest(number):
                self.assertNotEqual(self.run_job(step), self.run_job())
                cursors.clear()

    def test_a_row_factory_lasts_for_one_job(self) -> None:
        self.run_job(lambda db: setattr(db, "row_factory", sqlite3.Row))
        self.assertEqual(self.run_job(lambda db: self.assertIsNone(db.row_factory)), 1)

    def test_a_failure_or_a_closed_connection_is_followed_by_a_new_one(self) -> None:
        self.assertRaises(ZeroDivisionError, self.run_job, lambda _: 1 / 0)
        raw: list[sqlite3.Connection] = []
        self.assertEqual(self.run_job(lambda db: raw.append(db.cursor().connection)), 2)
        raw[0].close()
        self.assertEqual(self.run_job(), 3)

    def test_each_job_gets_the_file_that_connect_has_chosen(self) -> None:
        first, second = self.path, self.create("other.db")
        used = []
        for self.path in (first, second, first, second):
            used.append(self.run_job())
        os.replace(self.create("restored.db"), second)
        self.assertEqual([*used, self.run_job()], [1, 2, 1, 2, 5])

    def test_few_are_kept_and_none_across_a_fork_or_a_shutdown(self) -> None:
        self.run_job()
        first, content = self.path, self.path.read_bytes()
        for number in range(MAX_KEPT):
            self.path = self.folder / f"{number}.db"
            self.path.write_bytes(content)
            self.run_job()
        self.path = first
        self.assertEqual(self.run_job(), self.opened)

        with warnings.catch_warnings(action="ignore", category=DeprecationWarning):
            os.waitpid(os.fork() or os._exit(0), 0)
        self.assertEqual(self.run_job(), self.opened)
        self.kept.close()
        self.assertNotEqual(self.run_job(), self.run_job())
