"""Tests how_to.py without the program: python3 -m unittest how_to_test"""

import io
import logging
import sqlite3
import unittest
from datetime import timedelta

import how_to
import sentry_sdk
from how_to import EXPORT, SEND_MAIL, Mail, worker

import postrider
from postrider.testing import create_tables, make_attempt, run_handler, run_jobs


# [run-jobs]
class MailTest(unittest.TestCase):
    def test_a_mail_is_given_up_after_eight_attempts(self):
        db = sqlite3.connect(":memory:")
        self.addCleanup(db.close)
        create_tables(db)
        db.execute("BEGIN")
        job_id = postrider.enqueue(db, SEND_MAIL, Mail("ada@down.example"))

        self.assertEqual([run.outcome for run in run_jobs(worker, db)], ["retry"])
        self.assertEqual(len(run_jobs(worker, db, advance=timedelta(hours=1))), 7)
        self.assertEqual(postrider.get_job(db, job_id).status, "failed")
# [run-jobs]


# [handler]
class HandlerTest(unittest.TestCase):
    def test_a_mail_is_sent(self):
        attempt = make_attempt(SEND_MAIL, Mail("ada@example.org"))
        self.assertEqual(run_handler(worker, attempt), {"sent_to": "ada@example.org"})
# [handler]

    def test_a_bad_address_is_not_retried(self):
        with self.assertRaises(postrider.Fail):
            run_handler(worker, make_attempt(SEND_MAIL, Mail("ada")))


def setUpModule():
    logging.getLogger("postrider").addHandler(logging.NullHandler())


class OtherSnippets(unittest.TestCase):
    def setUp(self):
        self.db = sqlite3.connect(":memory:")
        self.addCleanup(self.db.close)
        create_tables(self.db)
        self.db.execute("BEGIN")
        how_to.sent.clear()
        how_to.copied.clear()

    def test_an_export_stops_when_asked_and_resumes_at_its_checkpoint(self):
        attempt = make_attempt(EXPORT, [7, 8, 9])
        attempt.cancelled.set()
        self.assertRaises(postrider.Cancelled, run_handler, worker, attempt)
        self.assertEqual(attempt.updates, [{"checkpoint": "1", "extend_ms": 30_000}])
        run_handler(worker, make_attempt(EXPORT, [7, 8, 9], checkpoint="1"))
        self.assertEqual(how_to.copied, [7, 8, 9])

    def test_a_reminder_is_postponed_or_dropped(self):
        _, postponed, dropped = (how_to.remind_tomorrow(self.db, f"{name}@example.org") for name in "abc")
        self.assertTrue(how_to.postpone_reminder(self.db, postponed) and how_to.drop_reminder(self.db, dropped))
        run_jobs(worker, self.db, advance=timedelta(days=6))
        self.assertEqual(how_to.sent, ["a@example.org"])
        run_jobs(worker, self.db, advance=timedelta(days=1))
        self.assertEqual(how_to.sent, ["a@example.org", "b@example.org"])

    def test_only_the_latest_cart_is_exported(self):
        for items in ([1], [2], [3]):
            how_to.cart_changed(self.db, 17, items)
        run_jobs(worker, self.db, advance=5)
        self.assertEqual(how_to.copied, [3])

    def test_a_failing_subscriber_holds_up_no_other(self):
        for kind in "order.placed", "order.paid":
            postrider.emit(self.db, kind, {"email": "ada@down.example"}, aggregate=("order", 17))
        self.assertEqual({(run.name, run.outcome) for run in run_jobs(worker, self.db)},
                         {("confirm", "retry"), ("reindex", "done")})
        self.assertCountEqual(how_to.indexed, ["order.placed", "order.paid"])

    def test_a_code_has_an_expiry(self):
        how_to.request_code(self.db, 17)
        expiring = self.db.execute("SELECT job FROM outbox_deliveries WHERE expires_at > available_at")
        self.assertEqual(expiring.fetchall(), [("send_code",)])

    def test_a_second_export_is_skipped(self):
        self.assertEqual([how_to.request_export(self.db, 1, [1]) for _ in range(2)],
                         ["Your export has started.", "Your export is already in progress."])

    def test_a_subscription_is_a_schedule(self):
        how_to.subscribe(self.db, 17, "ada@example.org", "Europe/London")
        query = "SELECT name, job, payload FROM outbox_job_schedules"
        self.assertEqual(self.db.execute(query).fetchall(), [("digest:17", "mail:send", '{"to":"ada@example.org"}')])
        how_to.unsubscribe(self.db, 17)
        self.assertEqual(self.db.execute(query).fetchall(), [])

    def test_a_log_line_names_its_job(self):
        handler = logging.StreamHandler(io.StringIO())
        how_to.add_job_to_logs(handler)
        how_to.log.setLevel(logging.INFO)
        how_to.log.addHandler(handler)
        self.addCleanup(how_to.log.removeHandler, handler)
        run_handler(worker, attempt := make_attempt("report", number=2, headers={"postrider-slot": "today"}))
        how_to.log.info("Idle.")
        self.assertEqual(handler.stream.getvalue(),
                         f"report {attempt.job_id} #2 Writing the report for today.\n- - #- Idle.\n")

    def test_sentry_gets_one_event_for_an_exception(self):
        events = []

        class Transport(sentry_sdk.Transport):
            def capture_envelope(self, envelope):
                events.extend(filter(None, [envelope.get_event()]))

        sentry_sdk.init("http://key@sentry.invalid/1", transport=Transport, auto_enabling_integrations=False)
        self.addCleanup(sentry_sdk.get_global_scope().set_client, None)
        postrider.enqueue(self.db, SEND_MAIL, Mail("ada@down.example"))
        run_jobs(worker, self.db)
        self.assertEqual([(event["exception"]["values"][-1]["type"], event["tags"]) for event in events],
                         [("ConnectionError", {"job": "mail:send", "attempt": "1"})])
