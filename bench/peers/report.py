"""Turns the runs into medians, the goals' ratios, and the published tables and chart."""

import json
import re
import textwrap
from pathlib import Path
from statistics import median
from typing import Any, NamedTuple

import heaps
from block import Block, Goal
from machine import HERE, ROOT

Run = dict[str, Any]
WORST_COUNTS = ("missing", "repeated", "reordered")
PUBLISHED = HERE / "results.json"


class Headline(NamedTuple):
    """A ratio in the project's README."""

    block: str
    figure: str
    ours: str
    peer: str
    name: str
    elsewhere: float | None = None  # The ratio on the second machine that README.md describes.


HEADLINES = {
    "Backlog to Kafka": [
        Headline("drain", "per_s", "Postrider", "Debezium, tuned", "Debezium's rate", 1.71),
        Headline("drain", "peak_mib", "Postrider", "Debezium, tuned", "its memory", 0.17),
        Headline("drain", "per_s", "Postrider", "poller, tuned", "a poller's rate", 1.37)],
    "Latency": [
        Headline("latency", "p50_ms", "Postrider", "Debezium, 1 ms", "Debezium's median", 0.92),
        Headline("latency", "p99_ms", "Postrider", "Debezium, 1 ms", "its p99", 0.82)],
    "Your own transactions per second": [
        Headline("sustained", "per_s", "Postrider", "poller", "the rate with a poller's table", 0.74)],
    "Jobs per second": [
        Headline("jobs", "per_s", "Postrider, TypeScript, tuned", "graphile-worker, tuned", "graphile-worker", 0.62),
        Headline("jobs", "per_s", "Postrider, Go, tuned", "River, tuned", "River", 0.97),
        Headline("jobs", "per_s", "Postrider, Python, tuned", "Procrastinate, tuned", "Procrastinate", 23)],
    "Other rates": [
        Headline("enqueue_many", "per_s", "Postrider, Go", "River", "River for batches of jobs", 0.57),
        Headline("sagas", "per_s", "Postrider, SQLAlchemy", "DBOS, tuned", "DBOS for sagas, both with SQLAlchemy",
                 1.22)],
}
CHARTED = [("drain", "per_s", "Backlog to Kafka, events per second"),
           ("latency", "p50_ms", "Median latency at 200 events per second, ms (lower is better)"),
           ("sustained", "per_s", "Business transactions per second beside the relay"),
           ("jobs", "per_s", "Jobs per second")]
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


def span(found: Medians, line: Headline) -> str:
    """Returns the ratios of both machines, the smaller one first."""
    block = found[line.block]
    both = [block[line.ours][line.figure] / block[line.peer][line.figure], line.elsewhere]
    texts = [f"{value:.{2 if value < 1 else 1 if value < 10 else 0}f}" for value in sorted(filter(None, both))]
    return " to ".join(dict.fromkeys(texts))


def headlines(found: Medians) -> str:
    lines = []
    for label, wanted in HEADLINES.items():
        parts = [f"{span(found, line)} × {line.name}" for line in wanted
                 if {line.ours, line.peer} <= found.get(line.block, {}).keys()]
        if parts:
            lines += textwrap.wrap(f"- **{label}:** {', '.join(parts)}.", 120, subsequent_indent="  ",
                                   break_on_hyphens=False)
    return "".join(f"{line}\n" for line in lines)


def tables(found: Medians, blocks: dict[str, Block]) -> str:
    verdicts = {True: "yes", False: "**no**", None: ""}
    goals = [[each.goal.workload, each.goal.ours, each.peer or "itself at first", f"{each.value:.2f}", each.goal.bound,
              verdicts[each.met]] for each in ratios(found, blocks)]
    parts = [table(["workload", "ours", "against", "ratio", "goal", "met"], goals)]
    for block, contestants in found.items():
        keys = list(dict.fromkeys(key for figures in contestants.values() for key in figures))
        rows = [[name, *(number(figures[key]) if key in figures else "" for key in keys)]
                for name, figures in contestants.items()]
        parts.append(table([f"`{block}`", *(f"`{key}`" for key in keys)], rows))
    return "\n".join(parts)


def chart(found: Medians) -> str:
    shapes, y = [], 0
    for block, figure, title in CHARTED:
        y += 28
        shapes.append(f'<text x="10" y="{y}" font-weight="bold">{title}</text>')
        values = {name: figures[figure] for name, figures in found[block].items()}
        for name, value in sorted(values.items(), key=lambda item: item[1], reverse=figure == "per_s"):
            y += 18
            width, colour = 440 * value / max(values.values()), "#2563eb" if "Postrider" in name else "#9ca3af"
            shapes.append(f'<text x="220" y="{y}" text-anchor="end">{name}</text>'
                          f'<rect x="228" y="{y - 11}" width="{width:.0f}" height="13" fill="{colour}"/>'
                          f'<text x="{234 + width:.0f}" y="{y}">{number(value)}</text>')
    return "\n".join([f'<svg xmlns="http://www.w3.org/2000/svg" width="740" height="{y + 14}" font-size="13" '
                      'font-family="sans-serif">', '<rect width="100%" height="100%" fill="white"/>', *shapes,
                      "</svg>\n"])


def fill_in(page: Path, text: str) -> None:
    between_marks = re.compile(r"(?s)(<!-- results -->\n).*(<!-- end of results -->)")
    page.write_text(between_marks.sub(lambda marks: marks[1] + text + marks[2], page.read_text()))


def publish(runs: list[Run], blocks: dict[str, Block]) -> list[str]:
    """Replaces each block of which all contestants have run, and keeps the others. Returns what it has left out."""
    found: Medians = json.loads(PUBLISHED.read_text())
    measured = medians([run for run in runs if not run["quick"]])
    left_out = []
    for name in dict.fromkeys(run["block"] for run in runs):
        if measured.get(name, {}).keys() == set(blocks[name].contestants):
            found[name] = measured[name]
        else:
            left_out.append(f"publishing {name}, which lacks a full run of some contestant")
    found = {name: found[name] for name in blocks if name in found}
    PUBLISHED.write_text(json.dumps(found, indent=1) + "\n")
    fill_in(HERE / "README.md", tables(found, blocks))
    fill_in(ROOT / "README.md", headlines(found))
    (ROOT / "docs/images/peers.svg").write_text(chart(found))
    return left_out
