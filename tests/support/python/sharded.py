"""A deployment whose configuration has many stores, each in a SQLite file of its name."""

import contextlib
import json
import sqlite3

from harness import PATIENCE, Deployment


class Sharded(Deployment):
    """`sql` and `emit` work on the store that `on` has chosen."""

    chosen = "app"

    def configure_stores(self, *names, more=""):
        """`more` continues the table [stores]."""
        self.configure(f"[stores]\nnames = {json.dumps(names)}\n{more}")
        path = self.folder / "postrider.toml"
        path.write_text(path.read_text().replace("sqlite:app.db", "sqlite:{store}.db", 1))

    def on(self, store):
        self.chosen = store
        return self

    def database(self):
        path = self.folder / f"{self.chosen}.db"
        return contextlib.closing(sqlite3.connect(path, timeout=PATIENCE, isolation_level=None))

    def make_troubled_stores(self, more=""):
        """acme is healthy, birch has a paused route, cedar has an event to send, and delta is no database."""
        self.configure_stores("acme", "birch", "cedar", "delta", more=more)
        (self.folder / "delta.db").mkdir()
        self.assertIn("ok: 3 of 4 stores", self.cli("migrate", code=74))
        self.cli("route", "pause", "orders", "--store", "birch")
        self.on("cedar").emit()
