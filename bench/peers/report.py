"""Turns the runs into medians, the goals' ratios, and the published tables."""

import json
import re
from pathlib import Path
from statistics import median
from typing import Any, NamedTuple

import heaps
from block import Block, Goal
from machine import ROOT

Run = dict[str, Any]
WORST_COUNTS = ("missing", "repeated", "reordered")
PROFILES = ("production", "local", "subscribers", "application")


class Headline(NamedTuple):
    """A row in the project's README, from the saved rounds of a profile."""

    label: str
    profile: str
    block: str
    contestant: str


HEADLINES = [
    Headline("A backlog of events sent to Kafka", "production", "production_drain", "Postrider"),
    Headline("Jobs in one tuned Go worker", "production", "production_jobs", "Postrider, Go, tuned"),
    Headline("Jobs of three ordered subscribers in that worker", "subscribers", "production_subscriber_jobs",
             "Postrider, Go, tuned"),
]
ORDER = "Postrider also locks the aggregate, to keep its events in order."
TWO_ROWS = "Postrider writes two rows for a job, and the others one."
HEADERS = "By default, Postrider sends six headers. The poller sends two, and Debezium one."
HISTORY = "graphile-worker keeps no finished job."
ON_BOTH_DATABASES = [
    ("subscriber_writers", "per_s", "Your commits per second while three subscribers keep up",
     "Postrider writes one event, and River three jobs in one statement."),
    ("subscriber_writers", "peak_per_s", "Your commits per second in a burst, with three subscribers",
     "The writers do not wait for the jobs."),
    ("subscriber_jobs", "per_s", "Jobs of three subscribers per second",
     "Postrider also creates the jobs in this time. River's jobs already exist, and have no order."),
    ("receive", "per_s", "Messages received per second", "The hand-written consumers keep no order."),
    ("sagas", "per_s", "Sagas of three steps per second", "DBOS runs in Python, with SQLAlchemy."),
    ("retention", "per_s", "Events purged per second", "The purge pauses for a fifth of the time."),
    ("retention", "new_per_s", "Events written per second meanwhile", "The writers aim at 20,000."),
]
# The rows of the benchmark page: the block, the figure, its plain name, and what differs between the contestants.
PUBLISHED = [
    ("production_writers", "per_s", "Your commits per second, with an event", ORDER),
    ("production_job_writers", "per_s", "Your commits per second, with a job", TWO_ROWS),
    ("production_latency", "p50_ms", "From commit to Kafka, median in ms",
     "Debezium sends an event before the standby has it. Postrider and the poller wait for the standby."),
    ("production_latency", "p99_ms", "From commit to Kafka, p99 in ms",
     "As above. This figure depends on only about ten events."),
    ("production_drain", "per_s", "Backlog to Kafka, events per second", HEADERS),
    ("production_jobs", "per_s", "Jobs per second", HISTORY),
    ("sustained", "per_s", "Your commits per second, with an event in prepared SQL", ORDER),
    ("client", "per_s", "Your commits per second, with an event from Go", ORDER),
    ("latency", "p50_ms", "From commit to Kafka, median in ms", "A commit wakes Postrider. Debezium reads the WAL."),
    ("drain", "per_s", "Backlog to Kafka, events per second", HEADERS),
    ("drain", "peak_mib", "The relay's memory during that backlog, in MiB",
     "Debezium runs without Kafka Connect. Its memory follows its heap, so the benchmark tries several heaps."),
    ("enqueue_many", "per_s", "Jobs enqueued per second, in batches of 1,000",
     f"{TWO_ROWS} `InsertManyFast` returns no ids."),
    ("jobs", "per_s", "Jobs per second", f"{HISTORY} The defaults run from 1 to 100 jobs at once."),
    ("job_latency", "p50_ms", "From commit to a job's handler, median in ms",
     "Postrider's TypeScript worker gets its jobs through a second process."),
    ("held_snapshot", "slowdown", "How many times slower jobs get beside a long transaction",
     "Postrider skips the index entries that PostgreSQL cannot remove yet."),
    ("sleeping_sagas", "per_s", "Sagas per second beside sleeping ones", "A sleeping saga has no thread."),
    *((prefix + block, figure, f"{label}, {database}", "As above." if prefix else difference)
      for block, figure, label, difference in ON_BOTH_DATABASES
      for prefix, database in (("", "local"), ("production_", "production"))),
    *(row for block, database, whose in (("example_postgres", "PostgreSQL", "This includes the server's time."),
                                         ("example_sqlite", "SQLite", "The database runs in the same process."))
      for row in ((block, "per_s", f"Jobs per second of the README's example, on {database}",
                   "Ten threads each commit a row with its receipt."),
                  (block, "cpu_us", f"CPU time for such a job on {database}, in µs", whose))),
    ("mysql_jobs", "per_s", "Jobs per second on MySQL", "None of the peers runs on MySQL."),
]
PLAIN_NAMES = {"Debezium, 1 ms": "Debezium, tuned", "poller, equal delay": "poller with the same latency",
               "plain table, not read": "outbox table without a reader", "Postrider, lean": "Postrider, lean format",
               "Postrider, direct mode, own id": "Postrider, without the trigger and its lock"}
Medians = dict[str, dict[str, dict[str, float]]]


class Ratio(NamedTuple):
    block: str
    goal: Goal
    peer: str
    value: float

    @property
    def met(self) -> bool | None:
        if not self.goal.bound:
            return None
        bound = float(self.goal.bound.split()[0])
        return self.value >= bound if self.goal.bound.endswith("more") else self.value <= bound


def number(value: float) -> str:
    return f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}"


def open_note(figures: dict[str, float], figure: str) -> str:
    """Says how much of a rate's work was not finished when its clock stopped."""
    percent = round(figures.get(figure.replace("per_s", "open_percent"), 0)) if figure.endswith("per_s") else 0
    return f" ({percent} % left open)" if percent else ""


def medians(runs: list[Run]) -> Medians:
    """By block, contestant and figure. Counts that should be zero show their worst run."""
    found: Medians = {}
    for block, name in dict.fromkeys((run["block"], run["name"]) for run in runs):
        own = [run["figures"] for run in runs if (run["block"], run["name"]) == (block, name)]
        of_smallest_heap = {}
        if "heap_mib" in own[0]:
            smallest = min((figures for figures in own if figures["per_s"]), key=lambda figures: figures["heap_mib"])
            own = heaps.that_keep_the_rate(own)
            of_smallest_heap = {key: smallest[key] for key in ("heap_mib", "peak_mib")}
        found.setdefault(block, {})[name] = {
            key: max(each[key] for each in own) if key in WORST_COUNTS else median(each[key] for each in own)
            for key in own[0]} | of_smallest_heap | {"runs": len(own)}
    return found


def table(heading: list[str], rows: list[list[str]]) -> str:
    return "".join(f"| {' | '.join(cells)} |\n" for cells in [heading, ["---"] * len(heading), *rows])


def ratios(found: Medians, blocks: dict[str, Block]) -> list[Ratio]:
    """Of the goals whose contestants have all run."""
    result = []
    for block in blocks.values():
        for goal in block.goals:
            values = {name: figures[goal.figure] for name, figures in found.get(block.name, {}).items()
                      if goal.figure in figures}
            if all(name in values for name in [goal.ours, *goal.peers]):
                best = min if goal.bound.endswith("less") else max
                peer = best(goal.peers, key=values.__getitem__, default="")
                result.append(Ratio(block.name, goal, peer, values[goal.ours] / max(values.get(peer, 1), 1e-9)))
    return result


def rounds_file(profile: str) -> Path:
    return ROOT / "bench/results" / profile / "runs.json"


def headlines() -> str:
    rows = []
    for line in HEADLINES:
        figures = medians(json.loads(rounds_file(line.profile).read_text()))[line.block][line.contestant]
        rows.append([line.label, number(figures["per_s"]) + open_note(figures, "per_s")])
    return table(["workload", "per second"], rows)


def tables(found: Medians, blocks: dict[str, Block]) -> str:
    verdicts = {True: "yes", False: "**no**", None: ""}
    goals = [[f"`{each.block}`", each.goal.workload, each.goal.ours, each.peer, f"{each.value:.2f}", each.goal.bound,
              verdicts[each.met]] for each in ratios(found, blocks)]
    parts = [table(["block", "workload", "ours", "against", "ratio", "goal", "met"], goals)]
    for block, contestants in found.items():
        keys = list(dict.fromkeys(key for figures in contestants.values() for key in figures))
        rows = [[name, *(number(figures[key]) if key in figures else "" for key in keys)]
                for name, figures in contestants.items()]
        parts.append(table([f"`{block}`", *(f"`{key}`" for key in keys)], rows))
    return "\n".join(parts)


def heap_note(figures: dict[str, float], figure: str) -> str:
    is_relevant = figure == "peak_mib" and "heap_mib" in figures
    return f", with a heap of {number(figures['heap_mib'])}" if is_relevant else ""


def summary(found: Medians, version: str) -> str:
    """For the benchmark page: every contestant's value of each published figure."""
    rows = []
    for block, figure, label, difference in PUBLISHED:
        if block in found:
            values = [f"{PLAIN_NAMES.get(name, name)}: {number(each[figure])}{heap_note(each, figure)}"
                      f"{open_note(each, figure)}"
                      for name, each in found[block].items() if figure in each]
            ours = [value.removeprefix("Postrider").lstrip(",: ") for value in values if value.startswith("Postrider")]
            others = [value for value in values if not value.startswith("Postrider")]
            rows.append([label, "<br>".join(ours), "<br>".join(others), difference])
    measured = [(block, name, each) for block in found for name, each in found[block].items()]
    counts = [each["runs"] for _, _, each in measured]
    rounds = " to ".join(map(number, sorted({min(counts), max(counts)})))
    faults = [f"In `{block}`, {name} had {number(each[count])} {count}."
              for block, name, each in measured for count in WORST_COUNTS if each.get(count)]
    return "\n".join([f"These figures are for version {version}. Rounds per figure: {rounds}.",
                      *(faults or ["No round counted a missing, repeated or reordered item."]), "",
                      table(["workload", "Postrider", "others", "what differs"], rows)])


def fill_in(page: Path, mark: str, text: str) -> None:
    between_marks = re.compile(rf"(?s)(<!-- {mark} -->\n).*(<!-- end of {mark} -->)")
    page.write_text(between_marks.sub(lambda marks: marks[1] + text + marks[2], page.read_text()))


def publish(runs: list[Run], blocks: dict[str, Block]) -> list[str]:
    """Replaces each profile of which all contestants have run, so that none mixes runs. Returns the others."""
    measured, left_out = medians([run for run in runs if not run["quick"]]), []
    for profile in dict.fromkeys(blocks[run["block"]].profile for run in runs):
        found = {name: measured.get(name, {}) for name in blocks if blocks[name].profile == profile}
        if any(found[name].keys() != set(blocks[name].contestants) for name in found):
            left_out.append(f"publishing the profile {profile}, which lacks a full run of some contestant")
            continue
        fill_in(ROOT / "bench/README.md", profile, summary(found, runs[0]["version"]))
        rounds = rounds_file(profile)
        rounds.parent.mkdir(parents=True, exist_ok=True)
        rounds.write_text("[" + ",\n".join(json.dumps(run) for run in runs if run["block"] in found) + "]\n")
        fill_in(ROOT / "README.md", "results", headlines())
    return left_out
