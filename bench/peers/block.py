"""What a block of measurements declares. `run` reads the list BLOCKS of each file block_*.py."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

Figures = dict[str, float]


@dataclass(frozen=True)
class Goal:
    """Our figure, divided by that of the best peer. Without peers, the bound applies to the figure itself."""

    workload: str
    figure: str
    ours: str
    peers: Sequence[str]
    bound: str = ""
    """Such as "1.2 or more" or "1 or less". A ratio without a bound is only shown."""


@dataclass(frozen=True)
class Block:
    name: str
    contestants: Sequence[str]
    measure: Callable[[Any, str], Figures]
    """Runs one contestant once. Its arguments are the `Bench` and the contestant's name."""
    goals: Sequence[Goal] = ()
    once: Sequence[str] = ()
    """These contestants run only in the first round, to save time."""
    profile: str = "local"
    """Its table in bench/README.md, one of `report.PROFILES`. A profile is published only as a whole."""
