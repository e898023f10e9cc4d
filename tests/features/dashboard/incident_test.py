"""An operator handles an incident in the dashboard. Screenshots are kept in <build>/screenshots."""

import contextlib

from browser import Browser
from harness import JOB_ROUTE, Receiver, eventually


class Incident(Browser):
    @contextlib.contextmanager
    def within_three_clicks(self):
        self.clicks = 0
        yield
        self.assertLessEqual(self.clicks, 3)

    def write(self, order, kind):
        payload = f"{kind} {order}"
        self.emit(type=kind, aggregate_type="order", aggregate_id=str(order), payload=payload)
        return payload

    def test_a_retry_warns_of_later_jobs_and_a_halted_key_is_released_from_the_job_that_waits(self):
        self.configure(JOB_ROUTE + 'serial_key = "{aggregate_id}"\nretry_delays = []\non_failed = "skip"\n'
                       + JOB_ROUTE.replace("ship", "bill") + 'serial_key = "bill-{aggregate_id}"\nretry_delays = []')
        for kind in ("parcel.lost", "parcel.found", "parcel.sent"):
            self.write(7, kind)
        relay = self.start("relay", "--loop")
        self.start("worker", "--queue", "parcels", "--exec", "sh", "-c", "! grep -q lost")
        eventually(lambda: sorted(self.sql("SELECT status FROM outbox_deliveries"))
                   == [("completed",)] * 2 + [("failed",)] * 2 + [("pending",)] * 2)
        self.open(relay)
        self.browser.get(f"{relay.url}/#dead")
        self.see("holds up its key")
        self.screenshot("halted-dead-letters")
        self.click("Retry all matching")
        self.see("2 later jobs or events of the same key have already run")
        self.escape()

        [(passed,)] = self.sql("SELECT id FROM outbox_deliveries WHERE job = 'ship' AND status = 'failed'")
        self.browser.get(f"{relay.url}/#jobs/{passed}")
        self.click(f"Retry job {passed}")
        self.see("2 later jobs or events of the same key have already run")
        self.photograph("retry-out-of-order")
        self.escape()

        [(waiting,), _] = self.sql("SELECT id FROM outbox_deliveries WHERE status = 'pending'")
        self.browser.get(f"{relay.url}/#jobs/{waiting}")
        self.see("It waits behind dead letter")
        self.screenshot("halted-job")
        self.click("Discard the dead letter")
        self.enter("Reason", "found again")
        eventually(lambda: self.sql("SELECT count(*) FROM outbox_deliveries WHERE status = 'completed'") == [(4,)])

    def test_an_outage_and_a_poison_event_are_found_explained_and_repaired(self):
        search = self.enterContext(Receiver())
        self.configure(f"""
            [[routes]]
            name = "search"
            events = ["order.*"]
            to = "{search.url}/index"
            http = {{ plain_http = true, allow = ["127.0.0.1"], statuses = ["503=unavailable"] }}
            """)
        relay = self.start("relay", "--loop")
        written = [self.write(order, "order.placed") for order in range(4700, 4711)]
        eventually(lambda: len(search.accepted) == len(self.receiver.accepted) == len(written))

        search.status, self.receiver.status = Receiver.DOWN, Receiver.REJECT
        written.append(self.write(4711, "order.placed"))
        letter = eventually(lambda: self.cli_json("dead", "list"))[0]
        self.receiver.status = Receiver.ACCEPT
        written += [self.write(4711, "order.paid"), self.write(4712, "order.placed")]
        eventually(lambda: max(relay.get("history").json["routes"].get("search", {}).get("waiting", [0])) == 3)

        # What is wrong? The charts already show the past.
        self.open(relay)
        self.see("Route search (", "has been down since", "1 dead letter")
        self.use("//canvas")
        self.photograph("incident-overview")
        with self.within_three_clicks():
            self.click("search")
            self.see("is down", "Waiting deliveries", "order/4712")
            self.photograph("route")
            self.click("Test connection of route search")
            self.see("The connection works. Delivery was not tested.")
            self.assertIsNone(self.evaluate("document.querySelector('dialog .good')"))
        self.photograph("route-test")
        self.escape()

        # Where is order 4711, and why does it wait?
        with self.within_three_clicks():
            self.search("4711")
            self.use('//tbody[count(tr) = 2][tr[1]//span[.="waiting"]][tr[2]//span[.="failed"]]')
            self.click("order.paid")
            self.see("behind dead letter", f"postrider dead retry {letter['id']}")
        self.use('//li[.//a[.="search"]]//span[.="waiting"]')
        self.photograph("event")

        # The page has its own address.
        self.browser.refresh()
        search.status = Receiver.ACCEPT
        with self.within_three_clicks():
            self.click("Retry the dead letter")
            self.click("Retry")
            self.use('//ol[count(.//span[.="delivered"]) = 2]')
        self.assertCountEqual(self.receiver.accepted, written)
        self.assertEqual([each for each in self.receiver.accepted if "4711" in each],
                         ["order.placed 4711", "order.paid 4711"])
        eventually(lambda: len(search.accepted) == len(written))
        self.photograph("event-delivered")

        # The search index has lost data, so the last hour is sent to it again.
        eventually(lambda: self.cli_json("replay", "--route", "search", "--dry-run")["total"] == len(written))
        search.accepted.clear()
        with self.within_three_clicks():
            self.click("search")
            self.click("Replay events to search")
            self.see("14 events of all types and all aggregates")
            self.photograph("replay")
            self.click("Start replay")
            self.see("completed", "14 of 14 sent")
        self.photograph("route-replayed")
        self.assertCountEqual(search.accepted, written)
        self.assertEqual(len(self.receiver.accepted), len(written))
        self.assertIn(("the-operator", "replay", "search", ""), self.audit())

    def test_a_route_that_cannot_deliver_is_nowhere_shown_as_healthy(self) -> None:
        self.configure('[[routes]]\nname = "log"\nto = "file:log.jsonl"')
        self.receiver.status = Receiver.DOWN
        self.open(self.start("serve"))
        self.use('//section[h2="Routes"]//tr[td="orders"]//span[.="no relay"]')
        self.start("relay", "--loop")
        self.sql("INSERT INTO outbox_events (type, aggregate_type, aggregate_id) VALUES "
                 + ", ".join(f"('order.placed', 'order', '{order}')" for order in range(200)))

        self.use('//section[h2="Background work"]//tr[td="orders"]//span[@class="badge bad"][.="down"]')
        self.assertEqual([each["state"] for each in self.cli_json("status")["backlogs"] if each["name"] == "orders"],
                         ["down"])
        self.assertRegex(self.cli("status"), "route +orders +down")
        self.assertIn("ok (no event was sent)", self.cli("route", "test", "orders"))

    def test_failed_jobs_are_grouped_by_cause_and_one_group_is_retried(self) -> None:
        errors = ["<b data-x>c4n4ry</b>"] + [f"card {each} has expired" for each in range(3)] + ["no tax number"] * 52
        (self.folder / "payloads").write_text("\n".join(f'"|{each}|"' for each in errors))
        self.cli("job", "enqueue", "bill", "--payloads", "@payloads")
        worker = self.start("worker", "--queue", "default", "--exec", "sh", "-c", "cut -d '|' -f 2; exit 1")
        self.open(self.start("serve"))
        self.see("56 failed bill jobs")
        worker.stop()

        with self.within_three_clicks():
            self.click("See why, and retry")
            self.see("52 jobs", "card * has expired", "<b data-x>*</b>")
            self.photograph("job-causes")
            self.use('//tr[td="3 jobs"]//button[.="Retry these"]', lambda button: button.click())
            self.click("Retry 3 jobs")
        self.use('//section[h2="Causes"]//tbody[count(tr) = 2]')
        self.assertEqual(len(self.cli_json("job", "list", "--status", "pending")["jobs"]), 3)
        self.click("1 job")
        self.use('//div[@aria-label="Jobs"]//tbody[count(tr) = 1][contains(., "c4n4ry")]')

        self.browser.back()
        self.click("Sign out")
        self.enter("Token", self.tokens["viewer"])
        self.see("the-viewer", "53 jobs")
        # A lower limit stands in for 10,000 failed jobs.
        self.evaluate("window.fetch = ((fetch) => (url, options) =>"
                      " fetch(url.replace('by_cause', 'limit=20&by_cause'), options))(window.fetch)")
        self.click("Count again")
        self.see("20 jobs", "Only the newest 20 failed jobs were counted.")
        self.assertNotIn("tax number", self.browser.page_source)

    def test_a_job_says_what_it_is_about_and_why_it_waits(self):
        self.configure(JOB_ROUTE + "retry_delays = []")
        self.emit(type="parcel.packed", aggregate_type="parcel", aggregate_id="7")
        self.open(self.start("relay", "--loop"))
        self.go("Jobs")
        self.see("ship · parcel.packed · parcel/7")
        self.click("ship")
        self.see("Created for", "postrider worker")
        self.photograph("job")

        worker = self.start("worker", "--queue", "parcels", "--exec", "false")
        self.see("Attempt 1 failed")
        self.use('//div[h1]/span[.="failed"]')
        self.photograph("job-failed")
        worker.stop()
        self.click("View response")
        self.see("No response was kept.")
        self.escape()
        self.click("Retry")
        self.click("Retry 1 job")
        self.see("Retried by an operator")
        self.assertEqual(len(self.cli_json("job", "list", "--status", "pending")["jobs"]), 1)
