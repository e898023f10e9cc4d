"""Definitions of jobs."""

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Generic, TypeVar, cast, overload

from ._codec import JsonCodec
from ._errors import InvalidPayload
from ._event import Event, new_id
from ._policy import JobDefaults, check_job, check_keywords, policy_of
from ._statements import Due, NewJob
from ._unset import restore_unset, with_unset
from ._values import encode

if TYPE_CHECKING:
    from typing import Unpack

P = TypeVar("P")


class Job(Generic[P]):
    """Ties a job's name to the type of its payload and to its default options.

    Pass it in place of the name to `enqueue` and to `Worker.job`. The type is a dataclass, a TypedDict, a Pydantic
    model, or a type of JSON such as `list[int]`. Without a type, the definition takes no payload, and a job that is
    enqueued by name arrives with its payload as plain JSON.

    `enqueue` raises InvalidPayload for a payload that would not arrive equal. If a worker gets one that does not fit,
    the job waits for a newer worker, with the code `invalid_payload`.
    """

    @overload
    def __init__(self: "Job[None]", name: str, **defaults: "Unpack[JobDefaults]") -> None: ...
    @overload
    def __init__(self, name: str, payload: type[P], **defaults: "Unpack[JobDefaults]") -> None: ...
    def __init__(self, name: str, payload: type[P] | None = None, **defaults: "Unpack[JobDefaults]") -> None:
        check_keywords(defaults, JobDefaults)
        check_job(name, defaults)
        policy_of({**defaults, "serial_key": "each call can give one"})
        self.name, self._defaults, self._kind = name, defaults, payload
        self._codec = None if payload is None else JsonCodec(payload)

    def __repr__(self) -> str:
        return f"Job({self.name!r})"

    def _encode(self, payload: P) -> bytes:
        if self._codec:
            return self._codec.encode(payload)
        if payload is not None:
            raise InvalidPayload("must be None, because the job has no payload type")
        return b"{}"

    def _decode(self, event: Event) -> P:
        payload = self._codec.decode(event.body) if self._codec else cast(P, None)
        restore_unset(payload, event._unset)
        return payload


def name_of(job: Job[Any] | str) -> str:
    if not isinstance(job, Job | str):
        raise TypeError(f'A job is a postrider.Job or a name such as "welcome", not {type(job).__name__}.')
    return job.name if isinstance(job, Job) else job


def event_of(job: Job[Any] | str, payload: object, headers: Mapping[str, str]) -> Event:
    if not isinstance(job, Job):
        return Event(new_id(), name_of(job), encode(payload), headers)
    return Event(new_id(), job.name, job._encode(payload), with_unset(headers, payload, job._kind))


def options_of(job: Job[Any] | str, given: Mapping[str, Any]) -> Mapping[str, Any]:
    """Adds a definition's defaults to the options of a call, whose `retry_delays` or `backoff` replaces both."""
    if not isinstance(job, Job):
        return given
    replaced = {"retry_delays": None, "backoff": None} if given.keys() & {"retry_delays", "backoff"} else {}
    return {**job._defaults, **replaced, **given}


def attempt_options(job: Job[Any]) -> dict[str, object]:
    """The options that the program gives to a job which was enqueued without its definition."""
    policy = policy_of({**job._defaults, "serial_limit": None})._asdict()
    return {name: policy[name] for name in (
        "retry_delays", "timeout_ms", "timeout_limit_ms", "on_worker_death", "max_deaths", "hooks")}


def new_job(job: Job[Any] | str, payload: object, options: Mapping[str, Any], *, is_template: bool = False) -> NewJob:
    """Checks a job, whose options already include the defaults. A batch's template has no payload."""
    name, replace, backoff = name_of(job), options.get("replace", False), options.get("backoff")
    check_job(name, options)
    if not isinstance(replace, bool):
        raise TypeError(f"replace must be True or False, not {type(replace).__name__}.")
    if replace and options.get("unique_key") is None:
        raise ValueError("replace needs a unique_key.")
    if options.get("on_failed") == "halt" and options.get("serial_key") is None and not is_template:
        raise ValueError('on_failed="halt" needs a serial_key.')
    if not replace and options.get("unique_key") is not None and options.get("expires_after") is not None:
        raise ValueError("unique_key with expires_after needs replace=True, or a job could be skipped for one that"
                         " then expires. A schedule can use a serial_key instead.")
    policy = policy_of(options)
    headers = options.get("headers") or {}
    event = Event(new_id(), name, b"", headers) if is_template else event_of(job, payload, headers)
    return NewJob(event, options.get("queue", "default"), Due.of(options.get("at"), options.get("delay")),
                  options.get("unique_key"), options.get("serial_key"), int(options.get("priority", 0)),
                  options.get("max_attempts") and int(options["max_attempts"]), policy, replace,
                  round(100 * backoff.jitter) if backoff else 0)
