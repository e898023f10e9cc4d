"""The updates of an attempt that have to wait for the commit of its handler's transaction."""

from typing import Any

from ._statements import Dialect


class HeldProgress:
    """A checkpoint waits, so that it cannot outlive a rollback of the work that it describes.

    On SQLite every update of a job waits, because the transaction holds the lock that Postrider needs to store it.
    """

    def __init__(self, job_id: str | None, dialect: Dialect) -> None:
        self.holds_all = dialect == "sqlite" and job_id is not None
        self.fields: dict[str, Any] = {}

    def keep(self, **fields: object) -> bool:
        """Returns True if nothing is left to send. Otherwise the caller sends all but the checkpoint."""
        self.fields |= {name: value for name, value in fields.items()
                        if value is not None and (self.holds_all or name == "checkpoint")}
        return self.holds_all
