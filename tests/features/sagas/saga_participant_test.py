"""A declared saga with the example participant in Python: commands and replies over HTTP."""

import contextlib
import sqlite3
import subprocess
import sys

from harness import PATIENCE, SOURCE, Deployment, eventually

EXAMPLE = SOURCE / "examples/python/declared_saga"


class SagaParticipant(Deployment):
    def setUp(self):
        super().setUp()
        token = self.add_token("stock", "--role", "participant")
        self.configure()
        self.api = self.start("serve")
        self.environment |= {"STOCK_TOKEN": "stock", "PARTICIPANT_TOKEN": token, "no_proxy": "*"}
        stock = self.spawn(sys.executable, EXAMPLE / "stock.py", "stock.db", "0", self.api.url,
                           stderr=subprocess.PIPE)
        self.url = self.enterContext(stock.stderr).readline().decode().split()[-1]

    def route_to_stock(self, pattern):
        self.configure(f"""
            [[routes]]
            name = "sagas"
            events = ["order.placed", "saga.*"]
            to = "sagas:{EXAMPLE}/sagas.toml"
            [[routes]]
            name = "stock"
            events = ["{pattern}"]
            to = "{self.url}"
            [routes.http]
            headers = ["Authorization: Bearer ${{STOCK_TOKEN}}"]
            plain_http = true
            allow = ["127.0.0.1"]
            """)

    def relay_until(self, statement):
        def after_a_pass():
            self.cli("relay")
            return self.sql(statement)
        return eventually(after_a_pass)[0][0]

    def place(self):
        self.emit(payload='{"order": 1, "items": 2}')
        return self.relay_until("SELECT id FROM saga_instances")

    def movements(self):
        with contextlib.closing(sqlite3.connect(self.folder / "stock.db", timeout=PATIENCE)) as stock:
            return [items for (items,) in stock.execute("SELECT items FROM movements")]

    def test_a_repeated_command_takes_effect_once_and_is_undone(self):
        self.route_to_stock("stock.*")
        saga = self.place()
        self.cli("saga", "retry", saga)
        self.relay_until("SELECT 1 FROM outbox_events WHERE type = 'payment.charge'")
        self.cli("saga", "answer", saga, "payment", "refused")

        self.relay_until("SELECT 1 FROM saga_instances WHERE state = 'compensated'")

        self.assertEqual(self.sql("SELECT 1 FROM outbox_events WHERE type = 'stock.reserve'"), [(1,)] * 2)
        self.assertEqual(self.movements(), [-2, 2])

    def test_ST23_an_undo_without_its_action_does_nothing_and_bars_the_action(self):
        self.route_to_stock("stock.release")
        saga = self.place()
        self.cli("saga", "skip-step", saga, "stock", "--reason", "no answer")
        self.cli("saga", "cancel", saga)
        self.relay_until("SELECT 1 FROM saga_instances WHERE state = 'cancelled'")

        self.route_to_stock("stock.*")

        self.relay_until("SELECT 1 FROM outbox_events WHERE headers ->> '$.saga-code' = 'undone'")
        self.assertEqual(self.movements(), [])
