"""Evaluates the shipped alert rules with Prometheus's promtool."""

import functools
import json
import re
import subprocess
import tempfile

from harness import SOURCE, need

RULES = SOURCE / "monitoring/alerts.yml"
NAMES_IN_RULES = set(re.findall(r"postrider_\w+", RULES.read_text()))

Scrape = dict[str, float]  # Each key is a series with its labels.


def counts(check: str) -> bool:
    """Background work, such as a purge that an outage has delayed, is not late just because the limits are strict."""
    return not check.endswith("_age") or check in ("unrouted_age", "due_age", "route_age", "inbox_age")


def parse(text: str, instance: str) -> Scrape:
    """Keeps the series that the rules read, and adds the labels that Prometheus would add."""
    return {f'{name}{{job="postrider",instance="{instance}",{labels}}}': float(value)
            for name, labels, value in re.findall(r"(?m)^(\w+)(?:\{(.*)\})? (\S+)$", text)
            if name in NAMES_IN_RULES and all(map(counts, re.findall(r'\bcheck="(\w+)"', labels)))}


def firing(scrape: Scrape, earlier: Scrape) -> set[str]:
    """Returns the alerts that fire if the situation lasts for half an hour.

    Meanwhile, a counter keeps rising if it has risen since the earlier scrape.
    """
    inputs = []
    for series, value in sorted(scrape.items()):
        if "_total{" in series:
            values = f"0+{int(value > earlier.get(series, value))}x30"
        else:
            values = f"{value}+0x30"
        inputs.append({"series": series, "values": values})
    return evaluate(json.dumps(inputs))


@functools.cache
def evaluate(inputs: str) -> set[str]:
    """promtool only compares, so it is told to expect no alert, and then names those that fire."""
    query = {"expr": 'group by (alertname) (ALERTS{alertstate="firing"})', "eval_time": "30m", "exp_samples": []}
    test = {"interval": "1m", "input_series": json.loads(inputs), "promql_expr_test": [query]}
    with tempfile.NamedTemporaryFile("w") as file:
        json.dump({"rule_files": [str(RULES)], "tests": [test]}, file)
        file.flush()
        done = subprocess.run([need("promtool"), "test", "rules", file.name], text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    names = set(re.findall(r'alertname="(\w+)"', done.stdout))
    assert bool(names) == (done.returncode != 0), done.stdout
    return names
