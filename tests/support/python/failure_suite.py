"""The conformance suite of every loop that sends, copies or records batches.

A test class derives from `FailureSuite` and from `Loop`, in that order, and fills in the attributes and
abstract methods of `Loop`. The suite runs the real program on PostgreSQL, where triggers can stop it at
an exact commit and can fail its writes as a full disk does.
"""

import abc
import collections
import contextlib
import dataclasses
import json
import pathlib
import subprocess
import time
import uuid
from collections.abc import Iterator

from own_servers import PROGRAM, Postgres, ProgramTest, database_server, eventually, keep_log, running

KEYS = 7
GATE = 727_001  # The advisory lock for which a commit waits.


@dataclasses.dataclass(frozen=True)
class Item:
    """Items with the same `key` keep their order. The loop can never handle a `poison` item."""

    number: int
    size: int = 0
    poison: bool = False

    @property
    def key(self) -> str:
        return f"poison-{self.number}" if self.poison else str(self.number % KEYS)

    @property
    def payload(self) -> str:
        return json.dumps({"number": self.number, "poison": self.poison, "fill": "x" * self.size})


class Loop(ProgramTest, abc.ABC):
    """What the suite needs to know of a loop. `self.database` is empty, and `self.sql` a session on it."""

    COMMAND = ("relay", "--loop")
    # The commit that records progress changes such a row: the operation, the table, and a condition.
    COMMIT: tuple[str, str, str]
    # The `feature` of the loop's entry in the `backlogs` of `postrider status`, if it has one.
    FEATURE: str | None = None
    # How many items make several commits.
    ITEMS = 60
    # How many items may be handled again after one commit was lost.
    REPEATS_PER_LOST_COMMIT = 0
    # The peak memory of the process while it handles 192 MiB.
    MAX_MEMORY_MIB = 160

    @abc.abstractmethod
    def prepare(self) -> None:
        """Writes the configuration and migrates the database. Leases should be short."""

    @abc.abstractmethod
    def offer(self, items: list[Item]) -> None:
        """Makes the items wait. It is called once per test, before the process starts."""

    @abc.abstractmethod
    def handled(self) -> list[int]:
        """Returns the numbers of the items that have had their effect, in that order, with repeats."""

    @abc.abstractmethod
    def set_aside(self) -> int:
        """Returns how many items the program shows to an operator as set aside."""

    @abc.abstractmethod
    def outage(self) -> contextlib.AbstractContextManager[object]:
        """Makes what the loop writes to fail for every item."""

    def is_recorded(self) -> bool:
        """Tells whether the loop has stored that all is done, where that follows the effects."""
        return True

    @classmethod
    def setUpClass(cls) -> None:
        cls.port = cls.enterClassContext(database_server("postgres"))

    def setUp(self) -> None:
        super().setUp()
        self.database = self.enterContext(Postgres(self.port))
        self.sql = self.enterContext(self.database.session())
        self.prepare()

    @contextlib.contextmanager
    def process(self) -> Iterator["subprocess.Popen[bytes]"]:
        """Kills the process at the end."""
        log = self.folder / f"{uuid.uuid4()}.log"
        try:
            with (
                log.open("w") as errors,
                running(PROGRAM, *self.COMMAND, cwd=self.folder, stderr=errors) as process,
            ):
                yield process
        except AssertionError as failure:
            failure.add_note(log.read_text()[-4000:])
            raise
        keep_log(self, log.read_text())

    @contextlib.contextmanager
    def failing_writes(self, error: str, tables: list[str]) -> Iterator[None]:
        """Inserts and updates raise the condition `error`. `refused_writes` counts them."""
        self.sql.run(f"""
            CREATE SEQUENCE refused_writes;
            CREATE FUNCTION refuse_write() RETURNS trigger LANGUAGE plpgsql AS $$
            BEGIN PERFORM nextval('refused_writes'); RAISE {error}; END $$""")
        for table in tables:
            self.sql.run(f"""CREATE TRIGGER refuse_write BEFORE INSERT OR UPDATE ON {table}
                             FOR EACH ROW EXECUTE FUNCTION refuse_write()""")
        yield
        for table in tables:
            self.sql.run(f"DROP TRIGGER refuse_write ON {table}")

    def refused_writes(self) -> int:
        return int(self.sql.run("SELECT last_value - 1 + is_called::int FROM refused_writes")[0][0])


class FailureSuite:
    """The tests. They use only `Loop`."""

    def is_done(self, items: list[Item]) -> bool:
        good = {item.number for item in items if not item.poison}
        return (
            set(self.handled()) == good
            and self.set_aside() == len(items) - len(good)
            and self.is_recorded()
        )

    def await_done(self, items: list[Item], repeats: int) -> None:
        eventually(lambda: self.is_done(items), interval=0.1)
        handled = self.handled()
        by_key = collections.defaultdict(list)
        for number in dict.fromkeys(handled):
            by_key[items[number].key].append(number)
        self.assertEqual(by_key, {key: sorted(numbers) for key, numbers in by_key.items()})
        self.assertLessEqual(len(handled) - len(set(handled)), repeats)

    def test_poison_items_are_set_aside_and_stop_no_other(self) -> None:
        items = [Item(n, poison=n in (0, self.ITEMS // 2)) for n in range(self.ITEMS)]
        self.offer(items)
        with self.process():
            self.await_done(items, self.REPEATS_PER_LOST_COMMIT)

    def test_an_outage_sets_nothing_aside_and_is_seen(self) -> None:
        items = [Item(n) for n in range(self.ITEMS)]
        self.offer(items)
        with contextlib.ExitStack() as outage:
            outage.enter_context(self.outage())
            with self.process():
                eventually(self.is_seen_as_stuck, interval=0.3)
                self.assertEqual((self.handled(), self.set_aside()), ([], 0))
                outage.close()
                self.await_done(items, repeats=0)

    def is_seen_as_stuck(self) -> bool:
        """Waiting for this also makes the outage last longer than all retries."""
        words = [PROGRAM, "check", "--max-due-age", "2s", "--max-unrouted-age", "2s", "--format", "json"]
        check = subprocess.run(words, cwd=self.folder, capture_output=True, check=False)
        exceeded = [each["check"] for each in json.loads(check.stdout)["checks"] if each["exceeded"]]
        if self.FEATURE is None:
            return bool(exceeded)
        backlogs = json.loads(self.cli("status", "--format", "json"))["backlogs"]
        failing = any(each["feature"] == self.FEATURE and each["last_failure"] for each in backlogs)
        return failing and f"{self.FEATURE}_age" in exceeded

    def test_a_crash_before_and_after_each_commit_loses_nothing(self) -> None:
        items = [Item(n) for n in range(self.ITEMS)]
        self.offer(items)
        operation, table, condition = self.COMMIT
        self.sql.run(f"""
            CREATE FUNCTION await_gate() RETURNS trigger LANGUAGE plpgsql AS $$
            BEGIN PERFORM pg_advisory_xact_lock_shared({GATE}); RETURN NULL; END $$;
            CREATE CONSTRAINT TRIGGER await_gate AFTER {operation} ON {table} INITIALLY DEFERRED
            FOR EACH ROW WHEN ({condition}) EXECUTE FUNCTION await_gate()""")
        crashes = 0
        while self.crash_at_next_commit(items, commits=crashes % 2 == 1):
            crashes += 1
            self.assertLessEqual(crashes, 2 * len(items), "The loop makes no progress.")
        self.assertGreaterEqual(crashes, 4, "Raise ITEMS, so that there are several commits.")
        self.await_done(items, (crashes + 1) // 2 * self.REPEATS_PER_LOST_COMMIT)

    def crash_at_next_commit(self, items: list[Item], commits: bool) -> bool:
        """Kills the process while its commit waits at the gate. Returns false if all was done instead."""
        waiting = f"SELECT pid FROM pg_locks WHERE objid = {GATE} AND locktype = 'advisory' AND NOT granted"
        self.sql.run(f"SELECT pg_advisory_lock({GATE})")
        with self.process():
            eventually(lambda: self.sql.run(waiting) or self.is_done(items))
        sessions = self.sql.run(waiting)
        if not commits:
            self.sql.run(f"SELECT pg_terminate_backend(pid, 60000) FROM ({waiting}) AS waiting")
        self.sql.run(f"SELECT pg_advisory_unlock({GATE})")
        return bool(sessions)

    def test_memory_is_bounded_in_bytes(self) -> None:
        items = [Item(n, size=768 << 10) for n in range(256)]
        self.offer(items)
        with self.process() as process:
            for count in range(16, len(items), 16):  # Each step must be made within the usual timeout.
                eventually(lambda count=count: len(self.handled()) >= count, interval=0.2)
            self.await_done(items, repeats=0)
            status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
        self.assertLess(int(status.split("VmHWM:")[1].split()[0]) >> 10, self.MAX_MEMORY_MIB)

    def test_a_full_disk_sets_nothing_aside_and_repeats_one_batch_at_most(self) -> None:
        items = [Item(n) for n in range(self.ITEMS)]
        self.offer(items)
        # The pages of a lease have room for its next version, so only the progress fails.
        operation, table, condition = self.COMMIT
        self.sql.run(f"""
            CREATE SEQUENCE refused_writes;
            CREATE FUNCTION fill_disk() RETURNS trigger LANGUAGE plpgsql AS $$
            BEGIN PERFORM nextval('refused_writes'); RAISE disk_full; END $$;
            CREATE TRIGGER fill_disk AFTER {operation} ON {table}
            FOR EACH ROW WHEN ({condition}) EXECUTE FUNCTION fill_disk()""")
        with self.process():
            eventually(self.refused_writes)
            enough = time.monotonic() + 3  # A loop that repeats its work has done so by then.
            eventually(lambda: self.refused_writes() >= 5 and time.monotonic() > enough)
            self.assertEqual(self.set_aside(), 0)
            self.sql.run(f"DROP TRIGGER fill_disk ON {table}")
            self.await_done(items, self.REPEATS_PER_LOST_COMMIT)
