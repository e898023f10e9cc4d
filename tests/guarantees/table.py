"""What Postrider promises in each situation, and where a cell differs by design.

situations.py has a function for each row. The trouble strikes the item a1. The items a2 and a3 come later and have its
key, b1 has another key, and n1 has another handler.
"""

import dataclasses
import enum


class Outcome(enum.Enum):
    """What becomes of the troubled work. columns.py says how each is reported, and the values are for README.md."""

    DELAYED = "waits"  # It continues by itself, and is a backlog meanwhile.
    FAILING = "is retried"
    UNREPORTED = "waits unreported"
    OUTAGE = "waits for the database"
    STUCK_HANDLER = "stuck handler"  # It keeps its slot until it returns.
    STUCK_SAGA = "stuck saga"
    DEAD_LETTER = "dead letter"


DELAYED, FAILING, UNREPORTED, OUTAGE, STUCK_HANDLER, STUCK_SAGA, DEAD_LETTER = Outcome


@dataclasses.dataclass(frozen=True)
class Promise:
    outcome: Outcome
    waiting: str  # These items do not start while the trouble lasts. All other sound items finish.
    order: str  # In the end, the items of the key "a" have finished in this order.
    may_wait: str = ""  # These items are free to wait or to finish.


@dataclasses.dataclass(frozen=True)
class Row:
    title: str
    promise: Promise


@dataclasses.dataclass(frozen=True)
class Difference:
    """It applies to the cells that match all of its lists of names. An empty list matches everything."""

    rows: str
    columns: str
    promise: Promise | None  # None means that the situation cannot arise.
    why: str
    runners: str = ""
    stores: str = ""


ROWS = {
    "times_out": Row("Hangs past its timeout", Promise(DEAD_LETTER, "a2", "a1 a2")),
    "ignores_timeout": Row("Hangs, and ignores its timeout", Promise(STUCK_HANDLER, "a2", "a1 a2")),
    "hangs": Row("Hangs while other work waits", Promise(DELAYED, "a2", "a1 a2")),
    "hangs_for_every_key": Row("Hangs for every key", Promise(DELAYED, "a2", "a1 a2")),
    "crashes": Row("Crashes its process every time", Promise(DEAD_LETTER, "a2", "a1 a2")),
    "fails_and_skips": Row("Fails for good, with `skip`", Promise(DEAD_LETTER, "", "a2 a3 a1")),
    "fails_and_halts": Row("Fails for good", Promise(DEAD_LETTER, "a2 a3", "a1 a2 a3")),
    "is_missing_for_a_week": Row("Is in no process for a week", Promise(DELAYED, "a2 b1", "a1 a2 a3")),
    "loses_the_database": Row("Loses the database", Promise(OUTAGE, "a2", "a1 a2 a3")),
    "is_stopped": Row("Is stopped with its process", Promise(DELAYED, "a3 b1", "a1 a2 a3")),
    "lacks_a_dependency_for_an_hour": Row("Needs a service that is down for an hour", Promise(FAILING, "a2", "a1 a2")),
    "returns_at_a_stop": Row("Returns early at a stop", Promise(DELAYED, "a2", "a1 a2")),
    "is_killed_in_its_only_attempt": Row("Is killed in its only attempt", Promise(DEAD_LETTER, "a2", "a1 a2")),
}

STARTED_BY_THE_PROGRAM = "program php stdio"

# If several differences match a cell, the last one applies.
DIFFERENCES = [
    # Routes
    Difference("ignores_timeout", "route", None,
               "A relay can always close its connection."),
    Difference("loses_the_database", "route", Promise(OUTAGE, "", "a1 a2 a3", may_wait="a2"),
               "A relay can still send the events that it has in memory."),
    Difference("returns_at_a_stop", "route", None,
               "A destination is never asked to stop."),
    Difference("lacks_a_dependency_for_an_hour", "route", None,
               "A route's dependency is its destination, whose outage uses no attempt, however long it lasts."),

    # Jobs of every kind
    Difference("ignores_timeout", "job job_route subscriber", Promise(DEAD_LETTER, "a2", "a1 a2"),
               "The program kills a handler that it has started, and hangs up on an endpoint.",
               runners=f"{STARTED_BY_THE_PROGRAM} java"),
    Difference("hangs_for_every_key", "job job_route saga", Promise(DELAYED, "a2 n1", "a1 a2"),
               "Jobs share their worker's slots, unless you give their queue a `queue_concurrency`."),
    Difference("returns_at_a_stop", "job job_route message", None,
               "The program hangs up on an endpoint, and ends a PHP handler by a signal.", runners="java php"),

    # Received messages
    Difference("ignores_timeout", "message", Promise(DEAD_LETTER, "a2", "a1 a2"),
               "The program kills a handler that it has started, and hangs up on an endpoint.",
               runners=f"{STARTED_BY_THE_PROGRAM} java"),
    Difference("ignores_timeout", "message", Promise(DEAD_LETTER, "a2", "a1 a2"),
               "An App ends the handler's transaction, so it can safely go on without it.", runners="cpp"),
    Difference("hangs", "message", Promise(UNREPORTED, "a2", "a1 a2"),
               "Messages stay in the broker until an attempt fails, so `receive.timeout` bounds the silence."),
    Difference("hangs_for_every_key", "message", Promise(UNREPORTED, "a2 n1", "a1 a2"),
               "Messages stay in the broker until an attempt fails, and the handlers of one queue share its slots."),
    Difference("hangs hangs_for_every_key ignores_timeout", "message", None,
               "An App's handler runs in a transaction, and SQLite has only one, so everything waits for it.",
               runners="cpp", stores="sqlite"),
    Difference("loses_the_database", "message", Promise(OUTAGE, "a2", "a1 a2 a3", may_wait="a1"),
               "An App's handler may notice that its transaction is lost, and give up.", runners="cpp"),
    Difference("loses_the_database", "message", Promise(OUTAGE, "a1 a2", "a1 a2 a3"),
               "An App's handler has SQLite's lock while it runs, so it can lose it only before it starts.",
               runners="cpp", stores="sqlite"),
    Difference("is_missing_for_a_week", "message", None,
               "A command or an endpoint gets the messages of every type.", runners="program php java"),
    Difference("returns_at_a_stop", "message", None,
               "An App's handler of messages has no stop token.", runners="cpp"),
    Difference("is_killed_in_its_only_attempt", "route message saga", None,
               "Only a job can be limited to one start. Events, messages and steps have ids that make a "
               "repetition safe."),

    # Sagas
    Difference("times_out crashes", "saga", Promise(STUCK_SAGA, "a2", "a1 a2"),
               "A saga cannot give up after its pivot, so it keeps trying."),
    Difference("ignores_timeout", "saga", Promise(STUCK_SAGA, "a2", "a1 a2"),
               "These clients leave such a step running, and try it again."),
    Difference("ignores_timeout", "saga", Promise(DELAYED, "a2", "a1 a2"),
               "These clients wait for the step, which may use the function's variables. It becomes a stuck handler "
               "only at the later timeout of the saga's job.", runners="cpp go"),
    Difference("fails_and_skips", "saga", None,
               "Only an operator or the saga's own code skips a step."),
    Difference("fails_and_halts", "saga", Promise(STUCK_SAGA, "a2 a3", "a1 a2 a3"),
               "A failed step is a state of its saga, which `saga retry` repairs."),
    Difference("returns_at_a_stop", "saga", None,
               "A step is not asked to stop with its process. What it returns is its result."),
    Difference("lacks_a_dependency_for_an_hour", "saga", Promise(STUCK_SAGA, "a2", "a1 a2"),
               "A saga cannot give up after its pivot, so it keeps trying."),
]


def matches(names: str, name: str) -> bool:
    return not names or name in names.split()


def promise_of(row: str, column: str, runner: str, store: str) -> Promise | None:
    promise: Promise | None = ROWS[row].promise
    for each in DIFFERENCES:
        if all(map(matches, (each.rows, each.columns, each.runners, each.stores), (row, column, runner, store),
                   strict=True)):
            promise = each.promise
    return promise
