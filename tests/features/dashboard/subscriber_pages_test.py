"""An operator finds and repairs stuck subscribers in the dashboard."""

import stuck_shop
from browser import Browser
from harness import eventually
from stuck_shop import CONFIRM


class SubscriberPages(Browser):
    def problems(self) -> list[str]:
        found: list[str] = self.evaluate("[...document.querySelectorAll('[aria-label=Problems] li')]"
                                         ".map((item) => item.innerText.replaceAll(/\\s+/g, ' '))")
        return found

    def test_blocked_keys_name_their_jobs_and_are_repaired_from_the_page_of_their_subscriber(self) -> None:
        stuck_shop.block_order_7(self)
        self.open(self.start("serve"))
        self.see("with 2 jobs behind a dead letter", "with 2 jobs behind a retry")
        halted, retrying, *others = self.problems()
        self.assertRegex(halted, "^critical The subscriber invoice has 1 blocked key.* View error")
        self.assertRegex(retrying, f"^warning The subscriber {CONFIRM} has 1 blocked key")
        self.assertEqual([each for each in others if "behind" in each], [])
        self.photograph("subscribers-overview")

        self.click("invoice")
        self.see("Jobs that hold up others", "ValueError: no tax rate for <b>Atlantis</b>", "order.*")
        self.photograph("subscriber-halted")
        (self.folder / "fixed").touch()
        jobs = dict(self.sql("SELECT job, id FROM outbox_deliveries WHERE failure_code <> ''"))
        self.click(f"Retry {jobs['invoice']}")
        self.enter("Reason", "fixed")
        self.see("active")

        self.browser.get(self.browser.current_url.partition("#")[0] + f"#routes/{CONFIRM}")
        self.see("The next attempt is in", "no tax rate", "order.paid, order.placed, order.shipped")
        self.photograph("subscriber-retrying")
        self.click("default")
        self.see("2 of them blocked", "A job of order/7 holds up 2 jobs")
        self.photograph("queue-blocked")
        self.click(f"Retry now job {jobs[CONFIRM]}")
        self.enter("Reason", "fixed")
        eventually(lambda: self.sql("SELECT count(*) FROM outbox_deliveries WHERE status = 'completed'") == [(12,)])
        self.go("Overview")
        self.see("Nothing needs attention.")

    def test_a_subscriber_is_paused_and_one_without_a_worker_asks_for_no_relay(self) -> None:
        (self.folder / "fixed").touch()
        self.configure_only_jobs()
        worker = stuck_shop.start_worker(self)
        self.open(self.start("serve"))
        self.go("Routes")
        self.click(f"Pause subscriber {CONFIRM}")
        self.enter("Reason", "wrong template")
        self.see("paused")
        self.assertEqual([each["subscriber"]["name"] for each in self.cli_json("route", "list") if each["paused"]],
                         [CONFIRM])
        self.photograph("subscribers")

        stuck_shop.stop(worker)
        self.emit()
        self.go("Overview")
        self.see("The subscriber invoice has no worker", f"The subscriber {CONFIRM} is paused.")
        self.assertEqual([each for each in self.problems() if "relay" in each], [])
        self.photograph("subscribers-absent")

    def test_a_new_subscriber_is_given_the_events_that_it_has_missed(self) -> None:
        def await_jobs(count: int) -> None:
            eventually(lambda: self.sql("SELECT status FROM outbox_deliveries") == [("completed",)] * count)

        self.configure_only_jobs()
        first = stuck_shop.start_worker(self, "search")
        self.emit(aggregate_type="order", aggregate_id="1")
        await_jobs(1)
        stuck_shop.stop(first)
        stuck_shop.start_worker(self)
        eventually(lambda: len(self.cli_json("route", "list")) == 3, 0.2)
        self.emit(type="order.paid", aggregate_type="order", aggregate_id="1")
        await_jobs(4)

        self.open(self.start("serve"))
        self.go("Routes")
        self.click("invoice")
        self.click("Replay events to subscriber.invoice")
        self.see("1 event of all types", "Left out: 1 with a job.", "1 event would follow a newer event",
                 "postrider rebuild")
        self.photograph("subscriber-replay")
        self.use('//input[@name="out_of_order"]', lambda box: box.click())
        self.click("Start replay")
        await_jobs(5)
