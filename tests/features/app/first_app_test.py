"""The program of the README, which is examples/cpp/first_app."""

import os
import signal
import sqlite3
import subprocess
import tempfile
import unittest
from contextlib import closing
from pathlib import Path

from harness import BUILD, eventually
from pages import shown

SHOP = Path(os.environ.get("SHOP", BUILD / "examples/first_app")).resolve()


class OnSqlite(unittest.TestCase):
    def test_each_start_confirms_its_order_and_writes_one_invoice(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

        def invoices():
            with closing(sqlite3.connect(folder / "shop.db", timeout=60)) as db:
                return [order for [order] in db.execute("SELECT order_id FROM invoices ORDER BY 1")]

        for order in (1, 2):
            with (open(folder / "printed", "w") as printed,
                  subprocess.Popen([SHOP], cwd=folder, stdout=printed) as shop):
                try:
                    eventually(lambda order=order: f"Confirmed order {order}" in (folder / "printed").read_text())
                    eventually(lambda order=order: order in invoices())
                finally:
                    shop.send_signal(signal.SIGTERM)
            if order == 1:
                self.assertEqual((folder / "printed").read_text(), shown("README.md", "Confirmed order"))
        self.assertEqual(invoices(), [1, 2])
