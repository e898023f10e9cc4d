"""The options of a job that say how it runs. Their names and limits are those of `postrider job enqueue`."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, Literal, SupportsIndex, TypedDict

from ._errors import Duration, milliseconds
from ._statements import Policy, check_names

RETRY_DELAYS_MS = (1000, 5000, 30_000, 120_000, 600_000, 1_800_000, *[3_600_000] * 24)
DAY_MS = 86_400_000
MAX_RETRIES = 64
HOOKS = ("completed_event", "death_event", "failed_event", "retry_event")


def check_keywords(given: Mapping[str, object], known: type) -> None:
    if unknown := given.keys() - known.__annotations__.keys():
        raise TypeError(f"Unexpected keyword argument: {', '.join(sorted(unknown))}.")


def whole_number(name: str, value: object, minimum: int, maximum: int) -> int:
    if not isinstance(value, SupportsIndex) or isinstance(value, bool):
        raise TypeError(f"{name} must be an int, not {type(value).__name__}.")
    if not minimum <= int(value) <= maximum:
        raise ValueError(f"{name} must be from {minimum} to {maximum}.")
    return int(value)


def duration_ms(name: str, value: object, minimum_ms: int, maximum_days: int) -> int:
    if not isinstance(value, timedelta | int | float) or isinstance(value, bool):
        raise TypeError(f"{name} must be a timedelta or a number of seconds, not {type(value).__name__}.")
    seconds = value.total_seconds() if isinstance(value, timedelta) else value
    if not minimum_ms / 1000 <= seconds <= maximum_days * 86_400:
        raise ValueError(f"{name} must be from {minimum_ms} ms to {maximum_days} days. A number is in seconds.")
    return milliseconds(value)


@dataclass(frozen=True)
class Backoff:
    """Retry delays that start at `initial`, and grow by `factor` up to `maximum`.

    The worker shortens each delay by a random share of up to `jitter`, so that jobs which have failed together are not
    retried together.
    """

    initial: Duration = 1
    factor: float = 2
    maximum: Duration = 3600
    jitter: float = 0.5

    def __post_init__(self) -> None:
        if duration_ms("initial", self.initial, 1, 30) > duration_ms("maximum", self.maximum, 1, 30):
            raise ValueError("The backoff's maximum must be at least its initial delay.")
        if not isinstance(self.factor, int | float) or not isinstance(self.jitter, int | float):
            raise TypeError("The backoff's factor and jitter must be numbers.")
        if not 1 <= self.factor <= 100 or not 0 <= self.jitter <= 1:
            raise ValueError("The backoff's factor must be from 1 to 100, and its jitter from 0 to 1.")

    def _delays(self, retries: int) -> list[int]:
        initial, maximum = milliseconds(self.initial), milliseconds(self.maximum)
        return [round(min(initial * self.factor ** retry, maximum)) for retry in range(retries)]


class JobDefaults(TypedDict, total=False):
    queue: str
    priority: int
    """From -100 to 100. Lower numbers run first."""
    max_attempts: int | None
    """From 1 to 65. By default there is one more attempt than there are retry delays."""
    unique_key: str | None
    """While a job with this name and key waits or runs, the call writes nothing and returns that job's id."""
    serial_key: str | None
    """Jobs of a queue that have the same key run one at a time, in order."""
    serial_limit: int | None
    """How many jobs with the same serial key may run at once."""
    on_failed: Literal["halt", "skip"] | None
    """With "halt", a dead letter holds up the later jobs of its serial key. That is the default if the limit is 1."""
    fairness_key: str | None
    """Jobs of a queue that have different keys, such as their tenants, take turns. It sets no limit and no order."""
    expires_after: Duration | None
    """No attempt starts later than this after the job is first due. It is cancelled with the code `expired` instead."""
    timeout: Duration | None
    """The timeout of one attempt, by default 10 minutes."""
    timeout_limit: Duration | None
    """The maximum to which an attempt may extend its timeout. By default it is one day, or `timeout` if longer."""
    retry_delays: Sequence[Duration] | None
    """The delay before each retry, by default for a day. If `max_attempts` needs more, the last one is repeated."""
    backoff: Backoff | None
    on_worker_death: Literal["retry", "fail"] | None
    """What happens to the job if its worker crashes, by default "retry"."""
    max_deaths: int | None
    """The number of worker crashes after which the job is still retried, by default 2."""
    completed_event: str | None
    """This and the other hooks name the type of an event that Postrider writes when the job changes state."""
    retry_event: str | None
    failed_event: str | None
    death_event: str | None


BASIC_OPTIONS = {"queue", "priority", "max_attempts", "unique_key", "serial_key"}
POLICY_OPTIONS = JobDefaults.__annotations__.keys() - BASIC_OPTIONS


def check_name(kind: str, name: object) -> None:
    if not isinstance(name, str):
        raise TypeError(f"A {kind}'s name must be a string, not {type(name).__name__}.")
    if not re.fullmatch(r"[a-zA-Z0-9_.:-]{1,255}", name):
        raise ValueError(f"A {kind}'s name has 1 to 255 letters, digits, underscores, dots, colons or hyphens.")


def check_headers(headers: Any) -> None:
    if headers and not hasattr(headers, "items"):
        raise TypeError(f"headers must be a dictionary, not {type(headers).__name__}.")
    if headers and not all(isinstance(text, str) for pair in headers.items() for text in pair):
        raise ValueError("The names and values of headers must be strings.")


def check_job(name: object, options: Mapping[str, Any]) -> None:
    """Checks the name, and the options that `policy_of` does not read."""
    check_name("job", name)
    if not isinstance(queue := options.get("queue", "default"), str):
        raise TypeError(f"queue must be a string, not {type(queue).__name__}.")
    if not re.fullmatch(r"[a-z0-9_.-]{1,64}", queue):
        raise ValueError("A queue's name has 1 to 64 lower-case letters, digits, underscores, dots or hyphens.")
    whole_number("priority", options.get("priority", 0), -100, 100)
    if options.get("max_attempts") is not None:
        whole_number("max_attempts", options["max_attempts"], 1, MAX_RETRIES + 1)
    check_names(unique_key=options.get("unique_key"), serial_key=options.get("serial_key"))
    check_headers(headers := options.get("headers") or {})
    if any("\0" in text for pair in headers.items() for text in pair):  # PostgreSQL's jsonb cannot hold it.
        raise ValueError("A job's headers must not contain the character NUL.")


def policy_of(options: Mapping[str, Any]) -> Policy:
    given = {name: value for name, value in options.items() if value is not None}
    timeout = duration_ms("timeout", given.get("timeout", 600), 100, 7)
    limit = duration_ms("timeout_limit", given.get("timeout_limit", max(timeout, DAY_MS) / 1000), 100, 7)
    if limit < timeout:
        raise ValueError("timeout_limit must be at least the timeout, which is 10 minutes by default.")
    if (on_worker_death := given.get("on_worker_death", "retry")) not in ("retry", "fail"):
        raise ValueError('on_worker_death must be "retry" or "fail".')
    serial_limit = whole_number("serial_limit", given.get("serial_limit", 1), 1, 1000)
    if serial_limit > 1 and "serial_key" not in given:
        raise ValueError("serial_limit needs a serial_key.")
    if (on_failed := given.get("on_failed")) not in (None, "halt", "skip"):
        raise ValueError('on_failed must be "halt" or "skip".')
    hooks = {name: given[name] for name in HOOKS if name in given}
    check_names(**hooks)
    if any("*" in event_type for event_type in hooks.values()):
        raise ValueError("A hook names one event type, so it must not contain *.")
    max_deaths = whole_number("max_deaths", given.get("max_deaths", 2 if on_worker_death == "retry" else 0), 0, 100)
    check_names(fairness_key=given.get("fairness_key"))
    expiry = duration_ms("expires_after", given["expires_after"], 1, 365) if "expires_after" in given else None
    return Policy(_retry_delays(given), timeout, limit, on_worker_death, max_deaths,
                  serial_limit if "serial_key" in given else None, hooks or None, POLICY_OPTIONS.isdisjoint(given),
                  given.get("fairness_key"), expiry, on_failed)


def _retry_delays(given: Mapping[str, Any]) -> list[int]:
    delays = list(RETRY_DELAYS_MS)
    if "retry_delays" in given:
        if "backoff" in given:
            raise ValueError("Give either retry_delays or backoff.")
        if not isinstance(given["retry_delays"], Sequence) or isinstance(given["retry_delays"], str | bytes):
            raise TypeError("retry_delays must be a list of durations.")
        delays = [duration_ms("A retry delay", delay, 1, 30) for delay in given["retry_delays"]]
    retries = given.get("max_attempts", len(delays) + 1) - 1
    if len(delays) > MAX_RETRIES or (retries and not delays):
        raise ValueError("retry_delays can have up to 64 delays, and needs one if max_attempts is more than 1.")
    if "backoff" not in given:
        return [delays[min(retry, len(delays) - 1)] for retry in range(retries)]
    if not isinstance(given["backoff"], Backoff):
        raise TypeError("backoff must be a postrider.Backoff.")
    return given["backoff"]._delays(retries)
