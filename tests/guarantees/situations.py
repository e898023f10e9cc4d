"""The rows of the table. Each brings a cell into trouble and out of it, and table.py says what must happen."""

import time

from cell import Cell
from director import CRASH, DONE, ERROR, FAIL, HANG
from table import Outcome

MINUTE, HOUR, WEEK = 60, 3600, 8 * 24 * 3600  # The extra day passes the default retention period.
# A sound item would have to be this slow in both of its attempts to become a dead letter on a loaded machine.
SHORT_TIMEOUT_MS = 3000


def times_out(cell: Cell) -> None:
    cell.policy.timeout_ms, cell.policy.retry_delays_ms = SHORT_TIMEOUT_MS, (10,)
    cell.start()
    cell.director.tell(HANG, "a1")
    cell.offer("b1")
    cell.await_finished("b1")  # The process is warm, so that it spends the timeout in the handler.
    cell.await_effects("b1")  # A timeout of its own could otherwise kill the process under a1.
    cell.offer("a1 a2")
    cell.await_started("a1")
    if cell.promise.outcome is Outcome.DELAYED:  # Nothing shows when the timeout has passed.
        deadline = time.monotonic() + SHORT_TIMEOUT_MS / 1000
        cell.wait("the timeout passes", lambda: time.monotonic() > deadline)
    cell.check_trouble("timed_out|timeout")
    if cell.promise.outcome is Outcome.DEAD_LETTER:
        cell.test.assertLessEqual(cell.director.started.count("a1"), 2, cell.describe())
        if cell.runner.handler or (cell.runner.application and not cell.policy.ignores_stop):  # It can be stopped.
            cell.wait("the handler is stopped", lambda: not cell.director.hanging())
    cell.recover()
    cell.check_end()


def ignores_timeout(cell: Cell) -> None:
    cell.policy.ignores_stop = True
    times_out(cell)


def hangs(cell: Cell) -> None:
    cell.start()
    cell.director.tell(HANG, "a1")
    cell.offer("a1 a2")
    cell.await_started("a1")
    cell.offer("b1 n1")
    cell.check_trouble()
    cell.recover()
    cell.check_end()
    cell.test.assertCountEqual(cell.director.started, cell.offered)


def hangs_for_every_key(cell: Cell) -> None:
    items = [f"{key}1" for key in "abcdefgh"]
    cell.start()
    cell.director.tell(HANG, *items)
    cell.offer(" ".join([*items, "a2"]))
    slots = cell.SLOTS if "n1" in cell.promise.waiting else cell.SLOTS * 4 // 5
    cell.wait(f"{slots} handlers hang", lambda: len(cell.director.hanging()) >= slots)
    cell.offer("n1")
    cell.check_trouble()
    cell.recover()
    cell.check_end()
    cell.test.assertCountEqual(cell.director.started, cell.offered)


def crashes(cell: Cell) -> None:
    """b1 is running during the first crash, and must not be blamed."""
    cell.policy.retry_delays_ms = (10,) * 5
    cell.start()
    cell.is_supervised = True
    cell.director.tell(DONE if cell.handler_locks_database else HANG, "b1")
    cell.director.tell(CRASH, "a1")
    cell.offer("b1")
    cell.await_started("b1")
    cell.offer("a1 a2")
    cell.await_started("a1")
    cell.director.tell(DONE, "b1")

    def ends_crashes() -> bool:
        """A saga would go on crashing, and could do so before every look at it has ended."""
        if is_set_aside := cell.column.is_set_aside():
            cell.director.tell(HANG, "a1")
        return is_set_aside

    cell.wait("a1 is set aside", ends_crashes)
    cell.check_trouble("worker_died|relay_crashed|receiver_crashed|connection_lost")
    cell.test.assertLessEqual(len(cell.column.dead_letters()), 1, cell.describe())
    blamed = cell.values("SELECT id FROM outbox_deliveries WHERE status = 'completed' AND attempts > 0")
    cell.test.assertEqual(blamed, [], cell.describe())
    cell.recover()
    cell.check_end()


def fails(cell: Cell, on_failed: str) -> None:
    """a2 is waiting when a1 fails, and a3 comes afterwards."""
    cell.policy.on_failed = on_failed
    cell.start()
    cell.director.tell(FAIL, "a1")
    cell.offer("a1 a2")
    cell.wait("a1 fails", cell.column.is_set_aside)
    cell.offer("a3 b1 n1")
    cell.check_trouble("refused|exit_1|http_400|http_422|permanent_failure")
    cell.recover()
    cell.check_end()
    cell.test.assertCountEqual(cell.director.started, [*cell.offered, "a1"])


def fails_and_skips(cell: Cell) -> None:
    fails(cell, "skip")


def fails_and_halts(cell: Cell) -> None:
    fails(cell, "")


def is_missing_for_a_week(cell: Cell) -> None:
    """A version without the handler `main` is deployed while a1 runs. a2 is older than that version, and b1 newer."""
    def deploy(*handlers: str, after: int) -> None:
        cell.stop()
        cell.database.pass_time(after)
        cell.handlers = handlers
        cell.start()

    cell.start()
    cell.director.tell(HANG, "a1")
    cell.offer("a1 a2")
    cell.await_started("a1")
    deploy("other", after=MINUTE)
    cell.offer("b1 n1")
    cell.await_finished("n1")
    cell.stop()
    # A worker refuses a job that it lacks every 15 seconds, and counts that.
    cell.database.sql.run("UPDATE outbox_deliveries SET snoozes = 1000 WHERE failure_code = 'no_handler'")
    deploy("other", after=WEEK)
    cell.cli("purge")
    cell.offer("n2")
    cell.check_trouble(limits=())
    cell.director.heal()
    deploy("main", "other", after=MINUTE)
    cell.offer("a3")
    cell.await_finished("a3")
    cell.recover()
    cell.check_end()


def loses_the_database(cell: Cell) -> None:
    """a1 returns during the outage, so that neither its effect nor its result can be stored."""
    cell.policy.store_timeout_ms = 1000
    is_excused = cell.runner.has_protocol or not cell.runner.has_inbox
    if not is_excused:
        cell.policy.retry_delays_ms = (500,) * 64
    cell.database.prepare_outage()
    cell.start()
    cell.serve_metrics()
    if cell.column.name == "message":
        cell.wait("the receiver reports", lambda: cell.values("SELECT id FROM inbox_receivers WHERE state = 'up'"))
    cell.director.tell(HANG, "a1")
    if not cell.handler_locks_database:
        cell.offer("a1 a2")
        cell.await_started("a1")
    with cell.database.outage():
        cell.director.heal()
        if cell.handler_locks_database:
            cell.offer("a1 a2")
        cell.wait("the process notices", lambda: cell.process.records(r"\w*(store|record|database)\w*_failed"))
        cell.check_trouble()
    cell.offer("a3 b1")
    cell.check_end()
    cell.test.assertFalse(cell.process.has_ended())
    if is_excused:
        cell.check_no_attempt_is_used()


def is_stopped(cell: Cell) -> None:
    """a1 returns within the grace period of the first stop. a2 outlasts that of the second one."""
    cell.policy.grace_ms = 10 * MINUTE * 1000
    cell.start()
    cell.director.tell(HANG, "a1", "a2")
    cell.offer("a1")
    cell.await_started("a1")
    cell.process.popen.terminate()
    cell.cli("status")  # Meanwhile, a process that did not wait would exit.
    cell.test.assertEqual(cell.director.hanging(), ["a1"])
    cell.director.tell(DONE, "a1")
    cell.await_exit()
    cell.test.assertEqual(cell.process.popen.returncode, 0, cell.describe())
    cell.policy.grace_ms = 100
    cell.start()
    cell.offer("a2 a3")
    cell.await_started("a2")
    cell.stop()
    cell.offer("b1")
    cell.database.pass_time(WEEK)
    cell.check_trouble(limits=())
    cell.recover()
    cell.start()
    cell.check_end()
    cell.test.assertCountEqual([item for item in cell.director.started if item != "a2"], ["a1", "a3", "b1"])
    cell.check_no_attempt_is_used()


def lacks_a_dependency_for_an_hour(cell: Cell) -> None:
    """Each attempt of a1 fails with an ordinary error. The process is stopped whenever time passes."""
    def pass_time(seconds: int) -> None:
        cell.stop()
        cell.database.pass_time(seconds)
        cell.start()

    cell.policy.grace_ms = 10_000
    cell.start()
    cell.director.tell(ERROR, "a1")
    cell.offer("a1 a2")
    for attempts, pause in enumerate((2, 6, 31, 121, 601, 1801, 1801), 1):
        cell.wait(f"a1 starts {attempts} times", lambda least=attempts: cell.director.started.count("a1") >= least)
        pass_time(pause)
    cell.offer("b1 n1")
    cell.check_trouble(limits=())
    cell.recover()
    pass_time(HOUR)
    cell.check_end()


def returns_at_a_stop(cell: Cell) -> None:
    """The handler of a1 sees the request to stop, and returns without having done its work."""
    cell.policy.returns_at_stop = True
    cell.start()
    cell.director.tell(HANG, "a1")
    cell.offer("a1 a2")
    cell.await_started("a1")
    cell.stop()
    cell.database.pass_time(WEEK)
    cell.check_trouble(limits=())
    cell.recover()
    cell.start()
    cell.check_end()
    cell.check_no_attempt_is_used()


def is_killed_in_its_only_attempt(cell: Cell) -> None:
    cell.policy.retry_delays_ms = ()
    cell.start()
    cell.director.tell(HANG, "a1")
    cell.offer("a1 a2")
    cell.await_started("a1")
    cell.process.close()
    cell.database.pass_time(HOUR)
    cell.start()
    cell.offer("b1")
    cell.check_trouble("worker_died|may_have_run")
    cell.test.assertEqual(cell.director.started.count("a1"), 1, cell.describe())
    cell.recover()
    cell.check_end()
