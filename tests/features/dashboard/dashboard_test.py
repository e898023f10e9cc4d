"""The dashboard in headless Chromium. Screenshots are kept in <build>/screenshots."""

import json
import re
import subprocess
import sys

from browser import SCREENS, Browser, Keys
from harness import JOB_ROUTE, LONG_AGO, SAGA_ROUTE, SCHEDULE, SOURCE, Client, Receiver, eventually
from sharded import Sharded

VIEWS = ["Dead letters", "Events", "Routes", "Jobs", "Queues", "Schedules", "Inbox", "Sagas", "Audit", "Overview"]
CODE_SAGA = """
import sqlite3, postrider, postrider.testing
worker, db, failures = postrider.Worker(), sqlite3.connect("app.db"), [OSError()]

def charge(key):
    if failures:
        raise failures.pop()
    return "receipt-17"

@worker.saga("place_order", lambda: db)
def place_order(saga, order):
    saga.transaction("stock", lambda db: None)
    saga.step("charge", charge)
    saga.child("label", "label")
    return saga.wait("approved")["by"]

worker.saga("label", lambda: db)(lambda saga, _: None)

with db:
    db.execute("BEGIN IMMEDIATE")
    postrider.start_saga(db, place_order, "4711", {})
postrider.testing.run_jobs(worker, db, advance=60)
"""
PARENT_SAGA = """
import sqlite3, sys, postrider, postrider.testing
worker, db = postrider.Worker(), sqlite3.connect("app.db")

@worker.saga("label", lambda: db)
def label(saga, parcel):
    if parcel in sys.argv:
        raise postrider.Refused("printer_down")

@worker.saga("place_order", lambda: db)
def place_order(saga, parcels):
    saga.pivot()
    saga.map("labels", label, parcels)

with db:
    db.execute("BEGIN IMMEDIATE")
    postrider.start_saga(db, place_order, "4711", ["a", "b"])
postrider.testing.run_jobs(worker, db)
"""
REFUND_SAGA = """
import sqlite3, sys, postrider, postrider.testing
worker, db = postrider.Worker(), sqlite3.connect("app.db")

def call_bank(*_):
    raise OSError()

@worker.saga("place_order", lambda: db)
def place_order(saga, order):
    saga.step("charge", call_bank, undo=call_bank, retry_delays=[3600], undo_retry_delays=[1])

with db:
    db.execute("BEGIN IMMEDIATE")
    postrider.start_saga(db, place_order, "4711", {})
postrider.testing.run_jobs(worker, db, advance=int(sys.argv[1]))
"""
ATTACKS = [escape + vector
           for escape in ("", '">', "'>", "</td></pre></script>")
           for vector in ("<script data-x>alert(1)</script>", "<img data-x src=x onerror=alert(1)>",
                          "<svg data-x onload=alert(1)>", "<a data-x href=javascript:alert(1)>x",
                          '" data-x onfocus="alert(1)', "&lt;b data-x&gt;${alert(1)}")]


class Dashboard(Browser, Sharded):
    def test_many_stores_are_listed_by_health_and_each_opens(self):
        self.make_troubled_stores()
        self.receiver.status = Receiver.REJECT
        relay = self.start("relay", "--loop")
        self.open(relay)
        rows = "[...document.querySelectorAll('tbody tr')].map((row) => `${row.cells[0].innerText} ${row.cells[1].innerText}`)"
        eventually(lambda: self.evaluate(rows) == ["delta down", "cedar warning", "birch paused", "acme ok"])
        self.photograph("stores")

        self.receiver.status = Receiver.ACCEPT
        self.click("cedar")
        self.see("Stores / cedar", "The route orders has 1 dead letter.")
        self.photograph("one-of-many-stores")
        self.go("Dead letters")
        self.click(f"Select {relay.get('stores/cedar/dead').json[0]['id']}")
        self.click("Retry 1 selected")
        self.see("Store: cedar")
        self.enter("Reason", "the receiver works again")
        eventually(lambda: self.receiver.accepted)

        self.go("Stores")
        self.search("CED")
        eventually(lambda: self.evaluate(rows) == ["cedar ok"])
        self.click("Show all")
        self.click("delta")
        self.see("Stores / delta", "open the database")
        self.browser.get(f"{relay.url}/?store=other")
        self.see("There is no store of this name.")

    def test_a_route_that_is_paused_or_unserved_shows_what_waits_for_it(self):
        self.cli("route", "pause", "orders")
        self.emit()
        self.emit()
        serve = self.start("serve")
        self.open(serve)
        self.see("up to 2")

        self.configure('[[routes]]\nname = "search"\nto = "file:search.jsonl"')
        self.cli("route", "resume", "orders")
        self.cli("relay")
        self.configure()
        self.emit()
        self.start("relay", "--loop")
        self.see("The route search is owed 1 event. No running process has this route.", "unserved")

    def test_an_outage_is_seen_and_dead_letters_are_retried_and_discarded(self):
        letter = self.make_dead_letters(2, payload='{"order":7}')[0]
        self.make_dead_letters(1, type="order.viewed")
        self.receiver.status = Receiver.DOWN
        self.emit()
        relay = self.start("relay", "--loop")
        self.open(relay)
        self.see("has been down since", "3 dead letters")
        self.receiver.status = Receiver.ACCEPT

        self.go("Dead letters")
        self.click(f"Select {letter['id']}")
        self.click("Retry 1 selected")
        self.see("Retry 1 dead letter?")
        self.screenshot("confirm")
        self.enter("Reason", "receiver is mended")
        eventually(lambda: '{"order":7}' in self.receiver.accepted)
        self.assertIn(("the-operator", "dead_retry", letter["id"], "receiver is mended"), self.audit())

        self.use("//body[not(dialog)]")
        self.use('//input[@name="type"]', lambda field: field.send_keys("order.viewed"))
        self.use('//button[.="Discard all matching"][@disabled]')
        self.click("Filter")
        self.use("//tbody[count(tr) = 1]")
        self.click("Discard all matching")
        self.use('//dialog[.//dd[.="all routes"]][.//dd[.="order.viewed"]][.//h2[.="Discard 1 dead letter?"]]')
        self.screenshot("confirm-filter")
        self.click("Discard")
        self.see("No dead letters.")
        self.assertEqual([each["event_type"] for each in self.cli_json("dead", "list")], ["order.placed"])

        self.go("Overview")
        self.click("Pause route orders")
        self.click("Pause route")
        self.click("Resume route orders")
        self.click("Resume route")
        self.see("active")
        self.use("//canvas")
        relay.stop()
        self.see("Postrider is not responding.")

    def test_the_overview_lists_each_problem_once_with_the_worst_first(self):
        self.make_dead_letters(2)
        self.store_failed_message("m1")
        for job in ("invoice", "invoice", "refund", "report"):
            self.cli("job", "enqueue", job, "--queue", "billing")
        self.sql("UPDATE outbox_deliveries SET status = 'failed', failure_code = 'exit_1', finished_at = available_at"
                 " WHERE job <> 'report'")
        self.cli("queue", "pause", "mail", "--in-advance")
        self.emit(created_at=LONG_AGO)
        self.open(self.start("serve"))
        self.see("No relay is running.")
        rows = self.evaluate("[...document.querySelectorAll('.problems li')]"
                             ".map((row) => [...row.children].map((part) => part.innerText).join(' | '))")
        for row, pattern in zip(rows, [
            "critical . No relay is running. Start postrider relay",
            "warning . There are 2 failed invoice jobs in the queue billing.* retry",
            "warning . There is 1 failed refund job in the queue billing.* retry",
            "warning . The route orders has 2 dead letters.* Retry or discard",
            "warning . The inbox billing has set 1 received message aside.* Retry or discard",
            "notice . Queue billing has 1 job due, and no worker serves it. Start a worker",
            "notice . The queue mail is paused.* Resume",
        ], strict=True):
            self.assertRegex(row, pattern)
        self.photograph("problems")

    def test_a_late_route_is_critical_exactly_when_check_fails(self):
        def shown_after(minutes):
            self.sql("UPDATE outbox_deliveries SET available_at = strftime('%Y-%m-%dT%H:%M:%f000Z', 'now', ?)"
                     " WHERE status = 'pending'", f"-{minutes} minutes")
            self.use(f'//div[@class="card tile"][starts-with(., "Lag")]/strong[starts-with(., "{minutes}")]')
            return self.evaluate("[...document.querySelectorAll('.problems .badge, .tile .bad')]"
                                 ".map((each) => each.innerText)")

        self.make_dead_letters(1)
        relay = self.start("relay", "--loop")
        relay.await_record("lease_gained")
        relay.process.kill()  # Its lease remains.
        relay.process.wait()
        self.cli("dead", "retry", "--all", "--yes")
        self.open(self.start("serve"))
        self.assertEqual(shown_after(10), [])
        self.see("Nothing needs attention.")
        self.cli("check")
        self.assertEqual(shown_after(20)[0], "critical")
        self.see("The route orders has work that has been due for 20m")
        self.cli("check", code=1)

    def test_lists_hide_jobs_show_that_they_load_and_withstand_awkward_values(self):
        self.make_dead_letters(1, type="order.\u202egpj.exe")
        self.emit(type="saga.order.timer")
        key = "k" * 190
        self.cli("job", "enqueue", "welcome", "--queue", "q" * 60, "--unique-key", key)
        self.cli("schedule", "set", key[:100], "--cron", "@yearly", "--job", "send_report", "--queue", "mail")
        self.store_failed_message("m1")
        self.sql("UPDATE inbox_messages SET ordering_key = ?", key)
        self.open(self.start("serve"))
        for view, rows in (("events", 3), ("deliveries", 2)):
            self.evaluate(f"location.hash = '#{view}'")
            self.use(f'//main[h1="{view.title()}"]//tbody[count(tr) = 1]//a[.="order.\\u202egpj.exe"]')
            self.photograph(f"{view}-without-jobs")
            self.use('//select[@name="jobs"]/option[.="shown"]', lambda option: option.click())
            self.click("Filter")
            self.use(f'//tbody[count(tr) = {rows}][contains(., "welcome")]')

        for view, text in (("Jobs", "welcome"), ("Inbox", "billing"), ("Schedules", "send_report")):
            self.go(view)
            self.see(text)
            for size, screen in SCREENS:
                self.use_screen(*screen)
                self.screenshot(f"{size}-long-key-{view.lower()}")
                self.assertEqual(set(self.evaluate("""[...document.querySelectorAll('td button')].map((each) =>
                    each.getBoundingClientRect().right <= each.closest('.card').getBoundingClientRect().right)""")),
                    {True})
        self.click(key[:100])
        self.use('//dl[dd="send_report"][dd="mail"]')

        self.assertNotIn("Loading", self.evaluate("document.body.innerText"))
        self.evaluate("window.fetch = () => new Promise(() => {})")
        self.click("Events")
        self.see("Loading…")
        self.screenshot("loading")

    def test_a_viewer_cannot_confirm_the_value_of_a_header(self):
        def found(daemon, role):
            answers = [Client(daemon.url, self.tokens[role]).get(f"events?{query}")
                       for query in ("search=c4n4ry", "header=pin%3Dc4n4ry", "search=order.placed")]
            return [len(each.json["events"]) if each.status == 200 else each.status for each in answers]

        self.emit(headers='{"pin": "c4n4ry"}')
        serve = self.start("serve")
        self.assertEqual((found(serve, "viewer"), found(serve, "operator")), ([0, 403, 1], [1, 1, 1]))
        self.open(serve, "viewer")
        self.search("c4n4ry")
        self.see("No events found.", "Only an operator can search the values of headers.")
        self.configure(admin="viewers_search_headers = true")
        self.assertEqual(found(self.start("serve"), "viewer"), [1, 1, 1])

    def test_a_saga_shows_its_diagram_and_what_it_waits_for_and_is_repaired(self):
        self.configure(SAGA_ROUTE)
        self.start_saga(4711)
        self.store_failed_message("m1")
        self.open(self.start("relay", "--loop"))
        self.use('//li[@data-code="work_failing"]/a[.="Retry or discard"]', lambda link: link.click())
        self.click("View error of message 1")
        self.see("No message was stored.")
        self.escape()
        self.click("Discard message 1")
        self.click("Discard message")
        self.see("No messages found.")

        self.go("Sagas")
        self.click("4711")
        self.see("Waits for reply to stock.reserve")
        self.click("Mark as done (stock)")
        self.enter("Reason", "reserved by phone")
        self.see("Waits for reply to payment.charge", "reserved by phone")
        self.use('//ol[count(li) = 4]/li[1]//span[.="ok"]')
        for size, screen in SCREENS:
            self.use_screen(*screen)
            self.screenshot(f"{size}-saga")
        self.click("Mark as refused (payment)")
        self.enter("Reason", "declined by the bank")
        self.see("compensating", "Waits for reply to stock.release")
        self.click("Stop retrying undo (stock)")
        self.enter("Reason", "")
        self.see("use “Retry undo”, or undo the step by hand and use “Mark as undone”.")
        self.click("Retry undo (stock)")
        self.enter("Reason", "")
        self.see("Waits for reply to stock.release")

    def test_the_repairs_of_a_failed_refund_say_that_they_concern_the_undo(self) -> None:
        def run_saga(seconds: int) -> None:
            subprocess.run([sys.executable, "-B", "-c", REFUND_SAGA, str(seconds)], cwd=self.folder, check=True,
                           capture_output=True, env={"PYTHONPATH": str(SOURCE / "clients/python")})

        run_saga(0)
        self.open(self.start("serve"))
        self.go("Sagas")
        self.click("4711")
        self.click("Mark as done (charge)")
        run_saga(4000)  # The refund begins and fails while the dialog is open.
        self.enter("Reason", "the card was charged")
        self.see("The step has changed in the meantime, so nothing was recorded.")
        self.escape()

        self.see("This saga is stuck: undo failed.", "undo it by hand, stop that with “Stop retrying undo”")
        self.use('//div[contains(@class, "advice")]/following-sibling::section[h2="Timeline"]')
        self.assertEqual(self.evaluate("[...document.querySelectorAll('td button')].map((each) => each.textContent)"),
                         ["Retry undo", "Stop retrying undo", "Mark as undone"])
        self.photograph("saga-undo-failed")
        [saga] = self.cli_json("saga", "list")
        warning = "stop that with `saga answer ID charge refused`"
        self.assertIn(warning, self.cli("saga", "show", saga["id"]))
        self.assertIn(warning, self.cli_json("saga", "show", saga["id"])["advice"])
        self.click("Stop retrying undo (charge)")
        self.enter("Reason", "")
        self.use('//td[@data-label="Waits for"][.="an operator"]')
        self.assertNotIn(warning, self.cli_json("saga", "show", saga["id"])["advice"])
        self.click("Mark as undone (charge)")
        self.enter("Reason", "refunded by phone")
        self.see("refunded by phone")
        run_saga(0)
        self.assertEqual(self.cli_json("saga", "list")[0]["state"], "compensated")

    def test_a_saga_that_is_written_as_code_has_a_timeline_and_is_signalled(self):
        def run_saga():
            subprocess.run([sys.executable, "-B", "-c", CODE_SAGA], cwd=self.folder, check=True, capture_output=True,
                           env={"PYTHONPATH": str(SOURCE / "clients/python")})

        run_saga()
        self.open(self.start("serve"))
        self.go("Sagas")
        self.click("4711")
        self.see("Timeline", "signal approved")
        self.click("View errors")
        self.see("Step charge", "OSError")
        self.escape()
        self.use('//tr[td[@data-label="Step"]="charge"]/td[@data-label="Attempts" and .="2"]')
        self.click("Show values")
        self.see('"receipt-17"')
        self.click("Child 1")
        self.see("label v1")
        self.browser.back()
        self.click("Show values")
        self.see('"receipt-17"')
        for size, screen in SCREENS:
            self.use_screen(*screen)
            self.screenshot(f"{size}-timeline")
        self.click("Send signal (approved)")
        self.enter("Reason", "approved by phone")
        self.see("approved by phone")
        run_saga()
        self.see("This saga is stuck: handler failed.", "replace it with “Replace result”.")
        self.click("Replace result (approved)")
        self.enter("Result", '{"by": "ada"}')
        self.see("with a value")
        self.evaluate("location.hash = '#sagas?saga=place_order&stuck=true'")
        self.click("Resume all")
        self.see("Would change 1 of 1 saga.")
        self.enter("Reason", "")
        self.see("Changed 1 of 1 saga.")
        run_saga()
        self.go("Sagas")
        self.click("4711")
        self.see("needs_decision -> completed")

    def test_a_child_that_has_failed_after_the_pivot_is_run_again(self):
        def run_saga(*failing):
            subprocess.run([sys.executable, "-B", "-c", PARENT_SAGA, *failing], cwd=self.folder, check=True,
                           capture_output=True, env={"PYTHONPATH": str(SOURCE / "clients/python")})

        run_saga("b")
        self.open(self.start("serve"))
        self.go("Sagas")
        self.click("4711")
        self.see("use “Retry step” on this saga")
        self.click("Retry step (labels)")
        self.see("Completed and abandoned children do not.")
        self.enter("Reason", "the printer is back")
        self.see("1 of 2 children")
        run_saga()
        self.see("running -> completed")

    def test_the_overview_follows_the_stream_when_polling_brings_nothing(self):
        self.open(self.start("serve"))
        self.evaluate("""window.fetch = ((fetch) => (url, options) =>
            options.headers.Accept ? fetch(url, options) : new Promise(() => {}))(window.fetch)""")
        self.emit()
        self.see("1 unrouted")

    def test_a_wrong_token_is_told_and_a_viewer_cannot_act(self):
        self.use_screen(1280, 900, "light")
        self.browser.get(self.start("serve").url)
        self.enter("Token", "wrong")
        self.see("A valid bearer token is required.")
        self.enter("Token", Keys.BACKSPACE * 5 + self.tokens["viewer"])
        self.see("No relay is running.")
        self.use('//button[.="Pause"][@disabled]')
        self.click("Sign out")
        self.use('//dialog[@aria-label="Sign in"]')

    def test_the_link_signs_in_and_only_jobs_need_a_worker_and_no_relay(self):
        self.configure_only_jobs()
        self.cli("job", "enqueue", "welcome", "--queue", "mail")
        _, link, _ = self.start_dashboard()
        self.use_screen(1280, 900, "light")
        self.browser.get(link)
        self.see("· operator", "Queue mail has 1 job due, and no worker serves it.")
        self.assertNotIn("token", self.browser.current_url)
        self.screenshot("no-worker")

        self.start("worker", "--queue", "mail", "--exec", "true")
        self.see("Nothing needs attention.", "1 completed")
        self.assertNotRegex(self.evaluate("document.querySelector('main').innerText"), "(?i)relay|route|@enqueue")
        self.click("mail")
        self.see("Jobs by name", "welcome", "1 worker")
        eventually(lambda: self.chart_total("Completed") == 1)

    def test_jobs_begin_with_their_states_and_the_first_job_fits_on_a_phone(self):
        def see_jobs(state, counts, rows):
            self.use(f'//a[@aria-current][span="{state}"]')
            self.use(f'//tbody[count(tr) = {rows}]')
            eventually(lambda: counts.split() == self.evaluate(
                "[...document.querySelectorAll('.states strong')].map((each) => each.textContent)"))

        def choose(state):
            self.use(f'//a[span="{state}"]', lambda link: link.click())

        def add_filter(label, text):
            self.use('//details[not(@open)]/summary', lambda summary: summary.click())
            self.enter(label, text)
            self.see(f"· {label} {text}")

        self.configure_only_jobs()
        for name, queue in [("welcome", "mail"), ("welcome", "mail"), ("export", "reports"), ("charge", "billing")]:
            self.cli("job", "enqueue", name, "--queue", queue)
        self.start("worker", "--queue", "billing", "--exec", "false")
        self.open(self.start("serve"))
        self.go("Jobs")
        see_jobs("All", "4 3 0 1 0 0 0", rows=4)
        self.photograph("jobs-states")
        self.use_screen(390, 844, "light")
        self.assertLess(self.evaluate("document.querySelector('tbody tr').getBoundingClientRect().bottom"), 844)

        choose("Pending")
        add_filter("Queue", "mail")
        see_jobs("Pending", "2 2 0 0 0 0 0", rows=2)
        choose("All")
        see_jobs("All", "2 2 0 0 0 0 0", rows=2)
        add_filter("Changed since", "1h")
        see_jobs("All", "", rows=2)

    def test_schedules_come_in_pages_and_their_jobs_are_selected_and_changed(self):
        self.configure_only_jobs()
        self.cli("schedule", "set", "sync:0", "--cron", "@yearly", "--job", "sync", "--queue", "mail")
        with self.database() as database:
            others = ", ".join(row[1] for row in database.execute("PRAGMA table_info(outbox_job_schedules)").fetchall()[1:])
            database.execute(f"""WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 2000)
                                 INSERT INTO outbox_job_schedules SELECT 'sync:' || i, {others}
                                 FROM n, outbox_job_schedules""")
        for _ in range(2):
            self.cli("schedule", "run", "sync:1234")
        # Only a regular run records its job.
        self.sql("UPDATE outbox_job_schedules SET last_job_id = (SELECT max(id) FROM outbox_deliveries) "
                 "WHERE name = 'sync:1234'")
        self.cli("job", "enqueue", "other", "--queue", "mail")
        self.open(self.start("serve"))

        self.go("Schedules")
        self.use("//tbody[count(tr) = 50]")
        self.click("Next page")
        self.use('//tbody[count(tr) = 50][not(.//a[.="sync:0"])]')
        self.enter("Name contains", "1234")
        self.use('//tbody[count(tr) = 1]//span[.="pending"]')
        self.photograph("schedules")
        self.click("sync:1234")
        self.use('//*[@aria-label="Last jobs"]//tbody[count(tr) = 2]')
        self.photograph("schedule")

        self.click("Show all its jobs")
        self.click("Select this page")
        self.click("Cancel 2 selected")
        self.click("Cancel 2 jobs")
        self.click("Select none")
        self.click("Rerun all matching")
        self.click("Rerun 2 jobs")
        self.see("Enqueued 2 jobs.")
        self.assertCountEqual([(each["job"], each["status"]) for each in self.cli_json("job", "list")["jobs"]],
                              [("sync", "cancelled"), ("sync", "pending")] * 2 + [("other", "pending")])

    def test_S4_a_page_of_another_origin_changes_nothing(self):
        serve = self.start("serve")
        self.open(serve)
        self.browser.get(self.receiver.url)
        self.browser.execute_async_script("""
            const [url, done] = arguments;
            fetch(url, {method: 'POST', mode: 'no-cors', credentials: 'include', body: '{}'})
              .catch(() => {})
              .then(() => Object.assign(new Image(), {src: url, onerror: () => {
                document.body.innerHTML = `<form method=post action=${url}><button>Win</button></form>`;
                done();
              }}));""", f"{serve.url}/api/v1/routes/orders/pause")
        self.click("Win")
        self.use('//body[contains(., "other origins are refused")]')
        self.assertEqual(self.audit(), [])
        self.browser.get("about:blank")
        self.browser.get_log("browser")  # the attacker's errors are not ours

    def test_S6_markup_in_events_failures_names_and_the_audit_stays_text(self):
        every = " ".join(ATTACKS)
        letter = self.make_dead_letters(1, type="order." + ATTACKS[1], payload=every)[0]
        self.sql("UPDATE outbox_deliveries SET failure_detail = ?", ATTACKS[2])
        for attack in ATTACKS:
            event = self.emit(type=attack, aggregate_type="x", aggregate_id=attack, payload=every,
                              content_type=attack, headers=json.dumps({"x": attack}))
            self.sql("INSERT INTO postrider_audit VALUES (NULL, ?2, ?1, ?1, ?1, ?1, ?1)",
                     attack, letter["finished_at"])
        self.start("worker", "--name", ATTACKS[1], "--queue", "parcels", "--exec", "true")
        self.environment["POSTRIDER_RELAY_NAME"] = ATTACKS[2]
        self.open(self.start("relay", "--loop"))

        def see_as_text(*texts):
            self.see(*texts)
            self.assertIsNone(self.evaluate("document.querySelector('[data-x]')"))
        see_as_text(ATTACKS[2])
        for view, texts in [("Queues", ATTACKS[1:2]), ("Audit", ATTACKS), ("Events", ATTACKS)]:
            self.go(view)
            see_as_text(*texts)
        self.use(f'//a[@href="#events/{event}"]', lambda link: link.click())
        see_as_text("Content type", ATTACKS[-1])
        self.go("Dead letters")
        self.use(f'//a[@href="#events/{letter["event_id"]}"]', lambda link: link.click())
        see_as_text("Timeline", ATTACKS[1], ATTACKS[2])
        self.click("View payload")
        see_as_text(every)

    def fill(self, events, dead):
        """Routed events, the first of them with a copy of a real dead letter."""
        self.make_dead_letters(1)
        with self.database() as database:
            columns = [row[1] for row in database.execute("PRAGMA table_info(outbox_deliveries)")]
            own = {"id": "e.id", "event_id": "e.id", "event_seq": "e.seq"}
            database.executescript(f"""
                PRAGMA ignore_check_constraints = ON;
                PRAGMA synchronous = OFF;
                WITH RECURSIVE n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < {events})
                INSERT INTO outbox_events (id, aggregate_type, aggregate_id, type, payload, created_at, routed_at)
                SELECT printf('00000000-0000-7000-8000-%012x', i), 'order', i, 'order.placed', '{{}}',
                  '2100-01-01T00:00:00.000000Z', '2100-01-01T00:00:00.000000Z' FROM n;
                INSERT INTO outbox_deliveries
                SELECT {", ".join(own.get(name, f"d.{name}") for name in columns)}
                FROM outbox_deliveries d, outbox_events e WHERE e.seq BETWEEN 2 AND {dead};""")

    def test_every_view_works_with_a_million_events_on_a_large_and_a_small_screen(self):
        self.configure(JOB_ROUTE + SCHEDULE)
        self.fill(events=1_000_000, dead=10_000)
        self.configure(JOB_ROUTE + SCHEDULE + SAGA_ROUTE)
        self.start_saga(4711)
        self.store_failed_message("m1")
        job = self.cli_json("job", "enqueue", "ship", "--queue", "parcels")["id"]
        serve = self.start("serve")
        self.open(serve)
        self.see("The route orders has 10000 dead letters.", "10,000", "of about")
        estimate = re.search(r"of about ([\d,]+) events", self.evaluate("document.body.innerText"))[1]
        self.assertAlmostEqual(int(estimate.replace(",", "")), 1_000_000, delta=5_000)
        for size, screen in SCREENS:
            self.use_screen(*screen)
            for view in VIEWS:
                self.go(view)
                self.use("//tbody/tr")
                took = self.evaluate("performance.getEntriesByName('view').at(-1).duration")
                print(f"{view}, {size} screen: {took:.0f} ms")
                self.assertLessEqual(self.evaluate("document.documentElement.scrollWidth"), screen[0])
                self.screenshot(f"{size}-{view.split()[0].lower()}")

        self.search("order/17")
        self.use('//progress[@aria-label="Search progress"] | //td[.="order/17"]')
        self.use('//td[.="order/17"]')
        self.go("Dead letters")
        self.see("Only the first 50 rows are shown.")
        self.go("Events")
        self.click("Older")
        self.see("order/999950")
        self.go("Jobs")
        self.click(f"Cancel job {job}")
        self.click("Cancel job")
        self.use('//td//span[.="cancelled"]')
        loaded = self.evaluate("performance.getEntriesByType('resource').map((each) => each.name)")
        self.assertEqual([url for url in loaded if not url.startswith(serve.url)], [])
