"""Turns the runs into medians, the goals' ratios, and the README's chart."""

import re
from statistics import median
from typing import Any

from machine import ROOT

Run = dict[str, Any]
WORST_COUNTS = ("missing", "repeated", "reordered")
TUNED_FOR_LATENCY = ["poller, tuned", "Debezium, 1 ms"]
# The workload, its block and figure, our contestant, the peers of which the best counts, and the goal.
GOALS = [
    ("backlog to Kafka", "drain", "per_s", "Postrider", ["poller, tuned"], "2 or more"),
    ("backlog to Kafka", "drain", "per_s", "Postrider", ["Debezium, tuned"], "3 or more"),
    ("backlog of 10 aggregates", "hot", "per_s", "Postrider", ["poller"], "1.5 or more"),
    ("median latency", "latency", "p50_ms", "Postrider", TUNED_FOR_LATENCY, "1 or less"),
    ("writers' rate", "sustained", "per_s", "Postrider", ["poller"], "0.9 or more"),
    ("delay under full load", "sustained", "p50_ms", "Postrider", ["poller"], "0.5 or less"),
    ("writers' rate", "sustained", "per_s", "Postrider, direct mode", ["poller"], "1 or more"),
    ("jobs", "jobs", "per_s", "Postrider, Go", ["River"], "1 or more"),
    ("jobs", "jobs", "per_s", "Postrider, TypeScript", ["graphile-worker"], "1 or more"),
    ("jobs", "jobs", "per_s", "Postrider, Go, tuned", ["graphile-worker, tuned"], "1.2 or more"),
    ("jobs", "jobs", "per_s", "Postrider, HTTP, tuned", ["River, tuned"], "1 or more"),
    ("jobs", "jobs", "per_s", "Postrider, HTTP", ["River"], "3 or more"),
    ("median job latency", "job_latency", "p50_ms", "Postrider, TypeScript", ["graphile-worker"], "1.5 or less"),
    ("memory in a drain", "drain", "peak_mib", "Postrider", ["Debezium, tuned"], "0.07 or less"),
]
CHARTED = [("drain", "per_s", "Backlog to Kafka, events per second"),
           ("latency", "p50_ms", "Median latency at 200 events per second, ms (lower is better)"),
           ("sustained", "per_s", "Business transactions per second beside the relay"),
           ("jobs", "per_s", "Jobs per second")]
Medians = dict[str, dict[str, dict[str, float]]]


def number(value: float) -> str:
    return f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}"


def medians(runs: list[Run]) -> Medians:
    """By block, contestant and figure. Counts that should be zero show their worst run."""
    found: Medians = {}
    for block, name in dict.fromkeys((run["block"], run["name"]) for run in runs):
        own = [run["figures"] for run in runs if (run["block"], run["name"]) == (block, name)]
        found.setdefault(block, {})[name] = {
            key: max(each[key] for each in own) if key in WORST_COUNTS else median(each[key] for each in own)
            for key in own[0]}
    return found


def table(heading: list[str], rows: list[list[str]]) -> str:
    return "".join(f"| {' | '.join(cells)} |\n" for cells in [heading, ["---"] * len(heading), *rows])


def tables(found: Medians) -> str:
    goals = []
    for workload, block, figure, ours, peers, goal in GOALS:
        values = {name: figures[figure] for name, figures in found.get(block, {}).items()}
        if all(name in values for name in [ours, *peers]):
            peer = min(peers, key=values.__getitem__)
            ratio, bound = values[ours] / values[peer], float(goal.split()[0])
            met = ratio >= bound if goal.endswith("more") else ratio <= bound
            goals.append([workload, ours, peer, f"{ratio:.2f}", goal, "yes" if met else "**no**"])
    parts = [table(["workload", "ours", "against", "ratio", "goal", "met"], goals)]
    for block, contestants in found.items():
        keys = list(next(iter(contestants.values())))
        rows = [[name, *(number(figures[key]) for key in keys)] for name, figures in contestants.items()]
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


def publish(found: Medians) -> None:
    page = ROOT / "bench/peers/README.md"
    between_marks = re.compile(r"(?s)(<!-- results -->\n).*(<!-- end of results -->)")
    page.write_text(between_marks.sub(lambda marks: marks[1] + tables(found) + marks[2], page.read_text()))
    (ROOT / "docs/images/peers.svg").write_text(chart(found))
