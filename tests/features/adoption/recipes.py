"""Runs a recipe of examples/recipes as docs/integrations/orms.md describes it."""

import json
import shutil

from harness import BUILD, SOURCE
from pages import shown


class Recipes:
    def follow(self, recipe, url, beginning, migration_url=None):
        """Runs the block with this beginning. Only DATABASE_URL names the store, in the framework's own spelling."""
        self.cli("migrate", "--down-to", "0", "--yes")
        (self.folder / "postrider.toml").unlink()
        shutil.copytree(SOURCE / "examples/recipes" / recipe, self.folder, dirs_exist_ok=True)
        self.environment.pop("POSTRIDER_STORE", None)
        path = f"{BUILD}/bin:{SOURCE}/build/recipes-python/bin:{self.environment['PATH']}"
        self.environment |= {"DATABASE_URL": url, "POSTRIDER_TO": "file:out.jsonl", "PATH": path}
        for command in shown("docs/integrations/orms.md", beginning).splitlines():
            self.environment["DATABASE_URL"] = migration_url if migration_url and "migrat" in command else url
            self.run_program("sh", "-c", command)

        self.assertEqual(self.cli("migrate"), "The tables are up to date.\n")
        (event,) = self.relay(None)
        self.assertEqual((event["type"], event["aggregate_id"], json.loads(event["payload"])),
                         ("order.placed", "1", {"order": 1, "customer": "Ada"}))

    def address(self):
        return f"127.0.0.1:{self.port}/{self.name}"
