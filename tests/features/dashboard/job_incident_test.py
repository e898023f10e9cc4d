"""A deployment breaks one job, and an operator repairs it in the dashboard."""

import json
import re
import subprocess
import sys
from unittest import mock

import empty_databases
from browser import Browser
from harness import BUILD, PATIENCE, SOURCE, eventually

MARKUP = "</pre><img data-x src=x onerror=alert(1)>"
APPLICATION = """
import postrider

worker = postrider.Worker()

def total_of(invoice):
    return invoice["FIELD"]  # MARKUP

@worker.job("send_invoice")
def send_invoice(job):
    return {"sent": f"c4n4ry-{total_of(job.payload)}"}

@worker.job("charge_card")
def charge_card(job):
    pass

worker.work(queues=["billing", "mail"])
""".replace("MARKUP", MARKUP)
INVOICES = 240
SECRETS = ("c4n4ry", "amount_due", "total_of", "c-1042")


class JobIncident:
    def setUp(self):
        super().setUp()
        self.configure_only_jobs()
        self.cli("migrate")
        self.environment |= {"PYTHONPATH": str(SOURCE / "clients/python"), "POSTRIDER": str(BUILD / "bin/postrider")}

    def deploy(self, field):
        """The invoices have the field `amount`."""
        (self.folder / "app.py").write_text(APPLICATION.replace("FIELD", field))
        worker = self.spawn(sys.executable, "-B", "app.py", stderr=subprocess.DEVNULL)
        self.addCleanup(self.stop, worker)
        return worker

    def stop(self, worker):
        worker.terminate()
        worker.wait(PATIENCE)

    def enqueue(self, name, customers):
        lines = [json.dumps({"customer": f"c-{each}", "amount": each % 90 + 10}) for each in customers]
        (self.folder / "payloads").write_text("\n".join(lines) + "\n")
        self.cli("job", "enqueue", name, "--queue", "billing", "--retry-delays", "1ms", "--payloads", "@payloads")

    def fill(self):
        """Adds completed jobs up to now. The oldest is the only one of customer c-1042."""
        self.query(self.FILL.format(jobs=self.JOBS) + f"""
            INSERT INTO outbox_deliveries (
              id, event_seq, event_id, route, status, kind, transport, on_failed, job, queue, priority, available_at,
              finished_at, retry_delays, timeout_ms, timeout_limit_ms, on_worker_death, max_deaths {self.SLOT})
            SELECT id, seq, id, '@enqueue', 'completed', 'job', 'database', 'skip', type,
              CASE type WHEN 'send_welcome' THEN 'mail' ELSE 'billing' END, 0, created_at, created_at, '[]', 600000,
              86400000, 'retry', 2 {self.SLOT}
            FROM outbox_events; ANALYZE""")

    def see_completed(self, count):
        self.see(f"{count:,} completed")

    def test_a_broken_job_is_explained_found_and_retried(self):
        self.fill()
        broken = self.deploy("amount_due")
        self.enqueue("send_invoice", range(1000, 1000 + INVOICES))
        self.enqueue("charge_card", range(2000, 2060))
        serve = self.start("serve")
        self.open(serve)
        self.see(f"{INVOICES} failed send_invoice jobs in the queue billing.")
        self.see_completed(self.JOBS + 60)
        self.assertNotIn("relay", self.evaluate("document.body.innerText"))
        eventually(lambda: self.chart_total("Failed") == INVOICES)
        self.photograph("jobs-overview")

        # Why do they fail?
        self.click("See why, and retry")
        self.see("'amount_due'", '"customer": "c-1239"', "Only the first 50 rows are shown.")
        self.photograph("jobs-failed")

        # A customer asks about an invoice. Their other job is the oldest in the table.
        self.search("c-1042")
        self.use('//tbody[count(tr) = 2][tr[1]//span[.="failed"]][tr[2]//span[.="completed"]]')
        self.photograph("jobs-search")
        self.click("send_invoice")
        self.see("KeyError: 'amount_due'", "in total_of", MARKUP, '"customer": "c-1042"', "Attempt 2 failed")
        self.assertIsNone(self.evaluate("document.querySelector('[data-x]')"))
        self.photograph("jobs-error")
        address = self.browser.current_url

        # The queue waits for the repaired version.
        self.click("billing")
        self.click("Pause queue billing")
        self.enter("Reason", "bad deployment")
        self.see("the-operator paused this queue")
        self.stop(broken)
        self.use('//tr[td[1]="send_invoice"]/td[@data-label="Failed"]/a', lambda link: link.click())
        self.click("Retry all matching")
        self.use(f'//dialog[.//h2[.="Retry {INVOICES} jobs?"]][.//dd[.="send_invoice"]][.//dd[.="billing"]]')
        self.photograph("jobs-confirm")
        self.enter("Reason", "rolled back")
        self.see(f"Retried {INVOICES} jobs.", "No jobs found.")

        self.go("Queues")
        self.click("billing")
        self.click("Resume queue billing")
        self.click("Resume queue")
        self.see(f"No worker serves this queue, which has {INVOICES} jobs due.")
        self.photograph("jobs-no-worker")
        self.deploy("amount")
        self.use('//tr[td[1]="send_invoice"][td[@data-label="Due"]="0"][td[@data-label="Running"]="0"]'
                 '[td[@data-label="Failed"]="0"]')
        self.use('//div[h1]/span[.="active"]')
        self.photograph("jobs-recovered")
        self.go("Overview")
        self.see("Nothing needs attention.")
        self.see_completed(self.JOBS + 60 + INVOICES)

        # The customer's job has kept its address and its attempts.
        self.browser.get(address)
        self.see("Attempt 1 failed", "Attempt 2 failed", "Retried by an operator")
        self.click("View result")
        self.see("c4n4ry-62")
        self.escape()
        self.photograph("jobs-retried")
        self.check_what_a_viewer_sees(serve, address)

    def check_what_a_viewer_sees(self, serve, address):
        self.click("Sign out")
        self.enter("Token", self.tokens["viewer"])
        self.see("the-viewer")
        pages = [(address, "Attempt 2 failed"), (f"{serve.url}/#jobs?name=invoice", "send_invoice"),
                 (f"{serve.url}/#queues/billing", "Jobs by name"), (f"{serve.url}/#events?jobs=shown", "charge_card"),
                 (f"{serve.url}/#audit", "the-operator"), (f"{serve.url}/#overview", "Nothing needs attention.")]
        for page, text in pages:
            self.browser.get(page)
            self.use(f'//main[@aria-busy="false"][contains(., "{text}")]')
            self.assertEqual([each for each in SECRETS if each in self.browser.page_source], [], page)
        self.browser.get(f"{serve.url}/#jobs?payload_contains=c-1042")
        self.see("Only an operator can search payloads and errors.")
        self.assertEqual(self.evaluate("document.querySelectorAll('tbody tr').length"), 0)


class Sqlite(JobIncident, Browser, empty_databases.Sqlite):
    JOBS, SLOT = 3000, ""
    FILL = """WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {jobs}),
                timed AS (SELECT i, strftime('%Y-%m-%dT%H:%M:%f000Z', 'now',
                  ((i - {jobs} - 1) * (1.2 + (i * i % 7) * 0.02)) || ' seconds') AS at FROM n)
              INSERT INTO outbox_events (id, type, payload, created_at, routed_at)
              SELECT printf('00000000-0000-7000-8000-%012d', i), iif(i % 3 = 0, 'send_welcome', 'charge_card'),
                json_object('customer', iif(i = 1, 'c-1042', 'd-' || i)), at, at FROM timed;"""


class MillionOnPostgres(JobIncident, Browser, empty_databases.Postgres):
    JOBS, SLOT = 1_000_000, ", slot"
    FILL = """SET session_replication_role = replica;
              SELECT setval('outbox_events_seq', {jobs});
              INSERT INTO outbox_events (seq, xid, slot, id, type, payload, created_at, routed_at)
              SELECT i, '3', 0, lpad(to_hex(i), 32, '0')::uuid,
                CASE i % 3 WHEN 0 THEN 'send_welcome' ELSE 'charge_card' END,
                json_build_object('customer', CASE i WHEN 1 THEN 'c-1042' ELSE 'd-' || i END), at, at
              FROM generate_series(1, {jobs}) AS i,
                LATERAL (SELECT now() - ({jobs} - i) * (interval '400 ms' + i % 7 * interval '9 ms') AS at) AS t;"""

    def setUp(self):
        super().setUp()
        # After a slow count, the dashboard's figures rest for up to a minute.
        self.enterContext(mock.patch("harness.PATIENCE", 2 * PATIENCE))

    def see_completed(self, count):
        """So many jobs are estimated."""
        shown = eventually(lambda: re.search(r"about ([\d,]+) completed", self.evaluate("document.body.innerText")))
        self.assertAlmostEqual(int(shown[1].replace(",", "")), count, delta=count / 200)
