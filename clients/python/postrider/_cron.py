"""Checks a cron expression and a time zone, so that a mistake is refused before it is stored."""

import contextlib
import re
import zoneinfo
from pathlib import Path
from typing import NamedTuple

NICKNAMES = ("@hourly", "@daily", "@midnight", "@weekly", "@monthly", "@yearly", "@annually")
DAYS_OF_MONTHS = (31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31)
PART = re.compile(r"(?:\*|(\w+)(?:-(\w+))?)(?:/([0-9]+))?", re.ASCII)


class Field(NamedTuple):
    name: str
    minimum: int
    maximum: int
    words: tuple[str, ...] = ()

    def number(self, text: str) -> int:
        if text in self.words:
            return self.minimum + self.words.index(text)
        if not text.isdigit() or not self.minimum <= int(text) <= self.maximum:
            raise ValueError(f"The cron expression's {self.name} must be from {self.minimum} to {self.maximum},"
                             f" not {text!r}.")
        return int(text)

    def values(self, part: str) -> range:
        if not (match := PART.fullmatch(part)):
            raise ValueError(f"The cron expression's {self.name} {part!r} is invalid. Write *, 5, 9-17 or */15.")
        start, step = match[1], int(match[3] or 1)
        end = match[2] or (str(self.maximum) if match[3] else start)
        first, last = (self.number(start), self.number(end)) if start else (self.minimum, self.maximum)
        if match[2] == "sun" and first > 0:
            last = 7
        if first > last or not 1 <= step <= self.maximum:
            raise ValueError(f"The cron expression's {self.name} {part!r} needs an ascending range, and a step from 1"
                             f" to {self.maximum}.")
        return range(first, last + 1, step)


FIELDS = (Field("minute", 0, 59), Field("hour", 0, 23), Field("day of the month", 1, 31),
          Field("month", 1, 12, tuple("jan feb mar apr may jun jul aug sep oct nov dec".split())),
          Field("day of the week", 0, 7, tuple("sun mon tue wed thu fri sat".split())))


def check_cron(expression: object) -> None:
    """Accepts what docs/jobs/schedules.md describes."""
    if not isinstance(expression, str):
        raise TypeError(f"cron must be a string, not {type(expression).__name__}.")
    texts = re.split("[ \t]+", expression.lower().strip(" \t"))
    if len(expression) > 256 or not expression.isascii() or (len(texts) != 5 and " ".join(texts) not in NICKNAMES):
        raise ValueError(f'cron must have five fields, such as "30 2 * * *", or be one of {", ".join(NICKNAMES)}.')
    if len(texts) == 5:
        _, _, days, months, _ = ([value for part in text.split(",") for value in field.values(part)]
                                 for field, text in zip(FIELDS, texts, strict=True))
        if texts[4].startswith("*") and min(days) > max(DAYS_OF_MONTHS[month - 1] for month in months):
            raise ValueError("No date matches the cron expression. Give a day that the month has.")


def _is_former_time_zone(name: str) -> bool:
    """Debian 13 has no files for names such as Asia/Calcutta, which browsers report, but it lists them."""
    for folder in zoneinfo.TZPATH:
        with contextlib.suppress(OSError), Path(folder, "tzdata.zi").open(encoding="utf-8") as source:
            return any(line.startswith("L ") and line.split()[2:] == [name] for line in source)
    return False


def check_time_zone(name: str) -> None:
    """A host without a tz database can check only the form of the name."""
    try:
        if name != "UTC":
            zoneinfo.ZoneInfo(name)
    except (zoneinfo.ZoneInfoNotFoundError, ValueError, OSError):
        if _is_former_time_zone(name):
            return
        if zoneinfo.available_timezones() or not re.fullmatch(r"[A-Za-z0-9_+/-]{1,64}", name):
            raise ValueError(f'The time zone {name!r} is unknown. Give a name such as "Europe/Berlin".') from None
