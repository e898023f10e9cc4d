"""Tests the saga without the program: python3 -m unittest shop_test"""

import sqlite3
import tempfile
import unittest
from datetime import timedelta
from unittest import mock

import bank
from shop import TABLES, Order, place_order, worker

from postrider.testing import check_histories, create_tables, fail_each_step, run_saga


class PlaceOrderTest(unittest.TestCase):
    def setUp(self):
        self.enterContext(mock.patch("bank.FILE", f"{self.enterContext(tempfile.TemporaryDirectory())}/bank.db"))
        self.db = sqlite3.connect(":memory:")
        self.addCleanup(self.db.close)
        create_tables(self.db)
        for statement in TABLES:
            self.db.execute(statement)

    def on_hand(self):
        return self.db.execute("SELECT on_hand FROM stock").fetchone()[0]

    def paid(self, order_id):
        with bank.ledger() as ledger:
            return ledger.execute("SELECT total(cents) FROM charges WHERE order_id = ? AND NOT refunded",
                                  [order_id]).fetchone()[0]

    def test_an_approved_order_completes(self):
        run = run_saga(worker, self.db, place_order, "1", Order("1", 150_000, "NL"), signals={"approved": True})
        self.assertEqual(run.result, {"receipt": "receipt-1", "labels": ["label-1-0", "label-1-1"]})

# [run]
    def test_a_large_order_is_undone_without_approval(self):
        run = run_saga(worker, self.db, place_order, "1", Order("1", 150_000, "NL"))
        self.assertEqual((run.state, run.failure_code), ("compensated", "not_approved"))
        self.assertEqual(run.undone, ["courier", "charge", "stock"])
# [run]

    def test_no_failure_loses_stock_or_money(self):
        stock = self.on_hand()
        for run in fail_each_step(worker, self.db, place_order, lambda key: Order(key, 2500, "NL")):
            sold = run.state == "completed"
            stock -= 2 * sold
            self.assertTrue(run.finished, run.failure)
            self.assertEqual((self.on_hand(), self.paid(run.key)), (stock, 2500 * sold), run.failure)

    def test_stored_sagas_fit_the_code(self):
        run = run_saga(worker, self.db, place_order, "1", Order("1", 2500, "NL"), advance=timedelta(days=1))
        self.assertEqual(run.waiting_for, "cooling_off")
        self.assertEqual(check_histories(worker, self.db), [])
