"""The dashboard and the commands report what has really happened."""

import datetime
import json
import sys
from typing import Any

import empty_databases
import stuck_shop
from browser import Browser
from harness import BUILD, JOB_ROUTE, SAGA_ROUTE, SCHEDULE, SOURCE, Receiver, eventually

SUBSCRIBER = """
import pathlib
import postrider

worker = postrider.Worker()

@worker.job("invoice", on="order.*", on_failed="halt", retry_delays=[])
def invoice(event):
    raise ValueError(pathlib.Path("error").read_text())

worker.work(args=[])
"""
WAITING_SAGA = """
[[sagas]]
name = "place_order"
version = {version}
started_by = "order.placed"
key = "order"
steps = [{{ name = "packing", signal = "parcel.packed" }}]
"""


def file_route(name: str, more: str = "") -> str:
    return f'[[routes]]\nname = "{name}"\nto = "file:{name}.jsonl"\n{more}\n'


class Outcomes:
    def setUp(self) -> None:
        super().setUp()
        self.cli("migrate")

    def write(self, kind: str = "order.placed", aggregate: str = "order/1", payload: str = "{}") -> str:
        event: str = self.cli("emit", "--type", kind, "--aggregate", aggregate, "--payload", payload).strip()
        return event

    def visit(self, address: str) -> None:
        self.browser.get(self.browser.current_url.partition("#")[0] + address)

    def timeline(self, event: str) -> dict[str, dict[str, Any]]:
        return {entry["route"]: entry for entry in self.cli_json("events", "show", event)["timeline"]}

    def outcome(self, event: str, route: str) -> list[str] | None:
        """Returns the state, followed by the codes of the reasons."""
        entry = self.timeline(event).get(route)
        return [entry["state"], *(reason["code"] for reason in entry["reasons"])] if entry else None

    def see_entry(self, route: str, state: str, text: str = "") -> None:
        self.use(f'//li[.//strong/a[.="{route}"]][.//strong/span[.="{state}"]][contains(., "{text}")]')

    def see_status(self, job: str, status: str) -> None:
        self.use(f'//tr[.//a[@href="#jobs/{job}"]]/td[@data-label="Status"]//span[.="{status}"]')

    def discard(self, *aggregates: str) -> list[str]:
        """Returns events that the route `orders` has discarded. Requires: no relay is running."""
        self.receiver.status = Receiver.REJECT
        events = [self.write(aggregate=aggregate) for aggregate in aggregates]
        self.cli("relay")
        self.cli("dead", "discard", "--all", "--yes")
        self.receiver.status = Receiver.ACCEPT
        return events

    def test_a_discarded_event_is_replayed_from_its_page(self) -> None:
        event, other = self.discard("order/1", "order/2")
        self.open(self.start("serve"))
        self.visit(f"#events/{event}")
        self.click(f"Replay {event} to orders")
        self.click("Start replay")
        self.see_entry("orders", "waiting", "It waits for replay 1, which the-operator started")
        self.assertEqual(self.evaluate("document.querySelectorAll('.timeline [aria-label^=Replay], "
                                       ".timeline [aria-label^=Discard]').length"), 0)

        self.start("relay", "--loop")
        self.see_entry("orders", "delivered", "It was delivered by replay 1")
        self.see("Replay again", "Before that, it was discarded")
        self.use('//div[h1]/span[.="done"]')
        self.photograph("event-replayed")
        self.assertEqual(len(self.receiver.accepted), 1)
        self.assertEqual(self.outcome(other, "orders"), ["discarded"])
        self.assertEqual([each["delivery"] for each in self.cli_json("events")["events"]], ["discarded", "done"])
        self.assertIn("orders: It was delivered by replay 1", self.cli("events", "show", event))

    def test_a_replay_is_credited_only_with_the_events_that_it_has_sent(self) -> None:
        def replay(route: str, *words: str, code: int = 0) -> None:
            self.cli("replay", "--route", route, "--yes", "--wait", *words, code=code)

        self.configure(file_route("log"))
        first, second = self.discard("order/1", "order/2")
        erased, cart, last = self.write(aggregate="order/3"), self.write("cart.viewed", "cart/1"), self.write()
        self.cli("relay")
        self.cli("erase", "--aggregate", "order/3", "--yes")
        self.configure(file_route("log") + file_route("late", 'events = ["order.*"]'))
        relay = self.start("relay", "--loop")
        replay("late")
        replay("orders")
        self.open(relay)
        self.visit(f"#events/{first}")
        self.see_entry("late", "delivered", "It was delivered by replay 1")
        self.see_entry("orders", "discarded")
        self.assertEqual([self.outcome(each, "late") for each in (erased, cart)], [None, None])
        self.assertEqual(self.outcome(last, "orders"), ["delivered", "replayed"])
        self.assertIn("orders: It was delivered again by replay 2", self.cli("events", "show", last))

        self.receiver.status = Receiver.REJECT
        replay("orders", "--include-discarded", "--aggregate", "order/2", code=1)
        self.assertEqual(self.outcome(second, "orders"), ["discarded", "replay_failed"])
        self.receiver.status = Receiver.ACCEPT
        self.cli("replay", "resume", "3", "--wait")
        self.assertEqual(self.outcome(second, "orders"), ["delivered", "replayed", "discarded_before"])
        self.assertEqual(self.outcome(first, "orders"), ["discarded"])

    def test_a_delivery_has_its_real_time_or_none(self) -> None:
        self.configure(file_route("log") + file_route("proven", 'record = "all"'))
        for route in ("orders", "proven"):
            self.cli("route", "pause", route)
        event = self.write()
        relay = self.start("relay", "--loop")
        eventually(lambda: self.cli_json("events", "show", event)["routed_at"])
        for route in ("orders", "proven"):
            self.cli("route", "resume", route)
        self.open(relay)
        self.visit(f"#events/{event}")
        self.see_entry("proven", "delivered", " UTC")
        self.see_entry("orders", "delivered")
        self.use('//li[.//strong/a[.="orders"]][not(contains(., " UTC"))]')
        self.use('//li[.//strong[.="Routed"]][contains(., " UTC")]')
        self.photograph("event-times")
        timeline = self.timeline(event)
        self.assertIsNone(timeline["orders"]["at"])
        self.assertGreater(timeline["proven"]["at"], self.cli_json("audit")["records"][0]["at"])

    def test_a_rerun_job_belongs_to_the_same_event(self) -> None:
        self.configure(JOB_ROUTE + file_route("log"))
        self.write("parcel.packed")
        self.cli("relay")
        [job] = self.cli_json("job", "list")["jobs"]
        self.cli("job", "cancel", job["id"])
        self.cli("job", "rerun", job["id"], "--yes")
        rerun = self.cli_json("job", "list", "--status", "pending")["jobs"][0]
        self.assertEqual(rerun["event_id"], job["event_id"])
        self.assertNotEqual(rerun["id"], job["id"])

    def test_repairs_of_sagas_are_audited(self) -> None:
        for version in (1, 2):
            (self.folder / f"v{version}.toml").write_text(WAITING_SAGA.format(version=version))
        self.configure('[[routes]]\nname = "sagas"\nto = "sagas:v1.toml"')
        for order in (1, 2, 3):
            self.write(aggregate=f"order/{order}", payload=json.dumps({"order": order}))
        self.cli("relay")
        *others, saga = (each["id"] for each in self.cli_json("saga", "list"))
        self.open(self.start("serve"))
        self.visit(f"#sagas?id={saga}")
        self.click(f"Cancel saga {saga}")
        self.enter("Reason", "ordered twice")
        self.see("Recorded.")
        self.go("Audit")
        self.use(f'//tr[td="the-operator"][td="saga_cancel"][td="{saga}"][td="ordered twice"]')

        self.cli("saga", "cancel", saga, "--reason", "nothing to do")
        self.cli("saga", "cancel", others[0], "--dry-run")
        self.cli("saga", "migrate", others[0], "--to", "2", "--file", "v2.toml", "--reason", "new")
        self.cli("saga", "repair", "abandon", "--saga", "place_order", "--state", "waiting", "--yes", "--reason", "x")
        self.assertCountEqual([(each["action"], each["object"], each["reason"])
                               for each in self.cli_json("audit")["records"] if each["action"].startswith("saga_")],
                              [("saga_cancel", saga, "ordered twice"), ("saga_migrate", others[0], "new"),
                               *(("saga_abandon", each, "x") for each in others)])

    def test_a_subscriber_shows_the_error_of_its_latest_attempt(self) -> None:
        self.configure_only_jobs()
        self.environment |= {"PYTHONPATH": str(SOURCE / "clients/python"), "POSTRIDER": str(BUILD / "bin/postrider")}
        (self.folder / "error").write_text("no tax rate")
        with (self.folder / "shop.log").open("w") as log:
            self.addCleanup(stuck_shop.stop, self.spawn(sys.executable, "-B", "-c", SUBSCRIBER, stderr=log))
        eventually(lambda: self.cli_json("route", "list"), 0.2)
        self.write()
        self.write("order.paid")
        self.open(self.start("serve"))
        self.visit("#routes/invoice")
        self.see("ValueError: no tax rate")
        (self.folder / "error").write_text("no address")
        self.cli("dead", "retry", "--all", "--yes")
        self.see("ValueError: no address")

    def test_a_list_follows_the_jobs_that_no_longer_match_its_filter(self) -> None:
        done, waiting = (self.cli_json("job", "enqueue", "bill", "--queue", queue, "--payload", '"c4n4ry"')["id"]
                         for queue in ("served", "idle"))
        serve = self.start("serve")
        self.open(serve)
        self.visit("#jobs?status=pending")
        self.see_status(done, "pending")
        self.start("worker", "--queue", "served", "--exec", "true")
        self.see_status(done, "completed")
        self.see_status(waiting, "pending")
        self.see("Other jobs match by now.", "c4n4ry")
        self.photograph("jobs-outdated")

        self.visit("#jobs?payload_contains=c4n4ry")
        self.see("This search does not repeat itself.")
        self.cli("job", "cancel", waiting)
        self.see_status(waiting, "cancelled")
        purged = "00000000-0000-7000-8000-000000000000"
        self.assertEqual([each["id"] for each in serve.get(f"jobs?ids={done},{purged}").json["jobs"]], [done])

    def test_running_a_schedule_says_what_it_has_done(self) -> None:
        def run(schedule: str, text: str) -> None:
            self.click(f"Run schedule {schedule}")
            self.click("Run schedule")
            self.see(text)

        self.configure(SCHEDULE)
        self.cli("schedule", "set", "report", "--cron", "0 0 29 2 *", "--unique-key", "report")
        self.open(self.start("serve"))
        self.go("Schedules")
        run("report", "Enqueued job")
        [job] = self.cli_json("job", "list")["jobs"]
        run("report", f"Nothing was enqueued, because job {job['id']} has the schedule's unique key.")
        self.screenshot("schedule-prevented")
        run("leap", "Wrote event")

    def test_a_dashboard_without_the_configuration_uses_the_stored_routes(self) -> None:
        self.configure(JOB_ROUTE + SAGA_ROUTE + file_route("log"))
        event = self.write("order.paid")
        self.start("relay", "--loop")
        eventually(lambda: self.cli_json("events", "show", event)["routed_at"])
        (self.folder / "postrider.toml").unlink()
        routes = ["commands", "log", "orders", "sagas", "ship"]
        self.assertEqual([each["route"] for each in self.cli_json("status")["routes"]], routes)
        self.assertIn("runs sagas", self.cli("replay", "--route", "sagas", "--dry-run", code=65))

        self.use_screen(1280, 900, "light")
        self.browser.get(self.start_dashboard()[1])
        self.use(f'//section[h2="Routes"]//tbody[count(tr) = {len(routes)}][count(.//button[.="Pause"]) = 4]')
        self.go("Routes")
        self.click("log")
        self.click("Replay events to log")
        self.click("Start replay")
        self.see("1 of 1 sent")
        self.click("Pause route log")
        self.enter("Reason", "disk full")
        self.use('//div[h1="log"][span="paused"][not(.//button[.="Test connection"])]')
        self.photograph("stored-route")
        self.visit(f"#events/{event}")
        self.click(f"Replay {event} to orders")

    def test_until_includes_all_of_the_time_that_it_names(self) -> None:
        event = self.write()
        relay = self.start("relay", "--loop")
        written = eventually(lambda: self.cli_json("events", "--state", "routed")["events"])[0]["created_at"]
        before = (datetime.datetime.fromisoformat(written) - datetime.timedelta(seconds=1)).strftime("%FT%TZ")
        for until, count in ((written[:19] + "Z", 1), (written[:21] + "Z", 1), (written, 1), (before, 0)):
            self.assertEqual(len(self.cli_json("events", "--until", until)["events"]), count, until)

        second = written[:19].replace("T", " ")
        self.open(relay)
        for until in (second, second[:10]):
            self.go("Routes")
            self.go("Events")
            self.enter("Written until", until)
            self.use(f'//main[@aria-busy="false"][.//a[.="Clear"]]//a[@href="#events/{event}"]')
        self.cli("replay", "--route", "orders", "--until", second + "Z", "--yes")
        self.go("Routes")
        self.see(f"until {second}")
        self.photograph("replays-until")
        self.assertIn(written[:19] + ".999999Z", self.cli("replay", "list"))


class OnSqlite(Outcomes, Browser, empty_databases.Sqlite):
    pass


class OnPostgres(Outcomes, Browser, empty_databases.Postgres):
    def setUp(self) -> None:
        super().setUp()
        self.environment["POSTRIDER_RELAY_MARK"] = "cursor"


class OnMysql(Outcomes, Browser, empty_databases.Mysql):
    pass
