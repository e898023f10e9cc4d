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
        self.see("The destination of search is down", "1 dead letter")
        self.use("//canvas")
        self.photograph("incident-overview")
        with self.within_three_clicks():
            self.click("search")
            self.see("is down", "Waiting deliveries", "order/4712")
            self.photograph("route")
            self.click("Test route search")
            self.see("The test passed.")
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
