"""Searches for the smallest heap that keeps Debezium's rate, with one try in each round."""

from block import Figures

FIRST_MIB = 512
SMALLER_MIB = (48, 64, 96, 128, 192, 256, 384)
KEPT_SHARE = 0.85  # of the rate with the first heap, as rounds differ by about that much anyway


def that_keep_the_rate(runs: list[Figures]) -> list[Figures]:
    return [run for run in runs if run["per_s"] >= KEPT_SHARE * runs[0]["per_s"]]


def next_mib(runs: list[Figures]) -> int:
    if not runs:
        return FIRST_MIB
    enough = min(run["heap_mib"] for run in that_keep_the_rate(runs))
    too_small = max((run["heap_mib"] for run in runs if run["heap_mib"] < enough), default=0)
    untried = [mib for mib in SMALLER_MIB if too_small < mib < enough]
    return untried[len(untried) // 2] if untried else int(enough)
