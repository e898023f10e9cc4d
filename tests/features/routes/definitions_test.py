"""Processes that disagree on what a route is: versions of one service, different services, and `--to`."""

import json
from typing import Any

import administered
from own_servers import eventually

WIDE = '[[routes]]\nname = "search"\nevents = ["a.b", "a.other"]\nto = "file:search.jsonl"\n'
NARROW = WIDE.replace('"a.b", ', "")
SHIP = '[[routes]]\nname = "ship"\nevents = ["a.b"]\njob = "ship"\nqueue = "parcels"\n'
QUICK = 'sleep = "50ms"\nlease_renewal = "200ms"\nlease_time = "1s"'  # A version outlives its process by 6 s.


class Definitions(administered.Administered):
    def routes(self, more: str) -> None:
        self.set_up(self.database.url(), more, QUICK)

    def relay(self, routes: str, until: str = "relay_started") -> Any:
        self.routes(routes)
        relay = self.start("relay", "--loop")
        eventually(lambda: until in relay.log())
        return relay

    def stored(self) -> Any:
        return json.loads(self.sql.run("SELECT routes FROM outbox_stored_routes")[0][0])

    def versions(self) -> list[Any]:
        return list(self.stored()["postrider relay"].get("versions", []))

    def await_search(self, *numbers: int) -> None:
        eventually(lambda: set(self.delivered("search.jsonl")) == set(numbers))

    def test_a_brief_canary_leaves_neither_its_filter_nor_its_queue_to_a_reader_without_the_routes(self) -> None:
        self.relay("", until="lease_gained")
        self.relay(WIDE + SHIP, until="lease_gained")
        canary = self.relay(NARROW + SHIP.replace("parcels", "letters"), until="route_redefined")
        self.write(0)
        self.await_search(0)
        self.stop(canary)
        self.write(1)
        eventually(lambda: not self.versions(), 0.1)
        self.write(2)
        self.await_search(0, 1, 2)
        self.assertEqual(self.sql.run("SELECT queue FROM outbox_deliveries WHERE event_seq = 3"), [("parcels",)])

    def test_a_route_that_is_owed_events_does_not_become_a_job_route(self) -> None:
        self.routes(WIDE)
        self.cli("route", "pause", "search")
        self.write(0)
        self.cli("relay")
        self.routes(SHIP.replace('name = "ship"', 'name = "search"'))
        self.assertIn("still owed events", self.cli("relay", code=78))
        self.cli("route", "forget", "search", "--discard")
        self.cli("relay")

    def test_owed_events_are_discarded_only_once_the_running_relay_lacks_their_route(self) -> None:
        self.routes(WIDE)
        self.cli("route", "pause", "search")
        relay = self.relay(WIDE, until="lease_gained")
        self.write(0)
        eventually(lambda: self.sql.count("outbox_owed WHERE bits <> 0"))
        self.assertIn("still has the route", self.cli("route", "forget", "search", "--discard", code=75))
        self.stop(relay)
        self.relay("", until="lease_gained")
        self.assertIn("discarded 1 event", self.cli("route", "forget", "search", "--discard"))

    def test_a_relay_that_stops_right_after_a_change_of_the_routes_releases_its_partitions(self) -> None:
        self.routes(WIDE)
        self.cli("relay")
        self.set_up(self.database.url(), "", 'lease_renewal = "30s"\nlease_time = "2m"')
        relay = self.start("relay", "--loop")
        eventually(lambda: "lease_gained" in relay.log())
        self.cli("route", "forget", "search")
        self.stop(relay)
        self.assertEqual(self.sql.count("outbox_partitions WHERE owner IS NOT NULL"), 0)


class OnSqlite(Definitions, administered.OnSqlite):
    def hand_routes_to_an_app(self) -> None:
        self.cli("relay")
        self.sql.run("UPDATE outbox_stored_routes SET routes = replace(routes, 'postrider relay', 'relay of shop')")

    def test_a_wider_filter_is_in_force_for_as_long_as_its_process_runs(self) -> None:
        def earliest_end() -> int:
            return int(min(each["until_ms"] for each in self.versions()))

        old = self.relay(NARROW, until="lease_gained")
        canary = self.relay(WIDE)
        eventually(lambda: "route_redefined" in old.log())
        first_end = earliest_end()
        eventually(lambda: earliest_end() > first_end + 6000, 0.1)
        self.write(0)
        self.await_search(0)

        self.stop(canary)
        eventually(lambda: not self.versions(), 0.1)
        self.write(1)
        eventually(lambda: 1 in self.delivered())
        self.stop(old)
        self.assertEqual((set(self.delivered("search.jsonl")), self.sql.count("outbox_owed WHERE bits <> 0")), ({0}, 0))

    def test_a_restart_with_a_narrower_filter_applies_it_at_once(self) -> None:
        self.stop(self.relay(WIDE, until="lease_gained"))
        self.write(0)
        self.routes(NARROW)
        self.cli("relay")
        self.assertEqual((self.delivered(), self.delivered("search.jsonl")), ([0], []))

    def test_an_app_and_the_relay_cannot_give_one_name_different_filters(self) -> None:
        self.routes(NARROW)
        self.hand_routes_to_an_app()
        self.routes(WIDE)
        self.assertIn("Rename this route", self.cli("relay", code=78))

        for routes in NARROW, WIDE:  # A shared route changes for both.
            self.routes(routes)
            self.cli("relay")
            self.cli("check")
        stored = self.stored()
        stored["relay of shop"]["routes"][1]["events"] = ["a.other"]  # Version 0.4.0 allowed this.
        self.sql.run(f"UPDATE outbox_stored_routes SET routes = '{json.dumps(stored)}'")
        self.assertRegex(self.cli("check", code=1), "search of 'relay of shop' .* another filter")

    def test_check_fails_while_they_give_one_name_different_destinations(self) -> None:
        self.routes(WIDE)
        self.hand_routes_to_an_app()
        elsewhere = WIDE.replace("search.jsonl", "elsewhere.jsonl")
        self.stop(self.relay(elsewhere, until="route_name_shared"))
        self.assertRegex(self.cli("check", code=1), "search of 'relay of shop' .* another destination")
        self.stop(self.relay(elsewhere.replace('"search"', '"index"'), until="lease_gained"))
        self.cli("check")

    def test_a_route_that_a_process_serves_is_not_forgotten(self) -> None:
        self.relay("", until="lease_gained")
        self.relay(WIDE, until="lease_gained")
        self.assertIn("still has the route", self.cli("route", "forget", "search", code=75))

    def test_the_flag_runs_a_real_route_that_keeps_its_events_between_passes(self) -> None:
        self.configure(f'store = "{self.database.url()}"')
        self.cli("relay", "--to=file:flag.jsonl")
        self.write(0)
        self.configure(f'store = "{self.database.url()}"\n{WIDE}')
        self.cli("relay")
        self.configure(f'store = "{self.database.url()}"')
        self.cli("relay", "--drain", "--to=file:flag.jsonl")
        self.assertEqual(self.delivered("flag.jsonl"), [0])

    def test_a_route_that_leaves_its_file_before_it_has_ever_run_is_withdrawn(self) -> None:
        for command in "migrate", "relay":
            self.routes(SHIP)
            self.cli("migrate")
            self.assertIn("ship", self.cli("route", "list"))
            self.routes("")
            self.cli(command)
            self.assertEqual([each["name"] for each in self.stored()["postrider relay"]["routes"]], ["all"])

    def test_a_route_whose_own_relay_has_switched_lapsing_off_never_lapses(self) -> None:
        self.routes(WIDE + '[retention]\nremoved_routes = "off"')
        self.cli("relay")
        self.routes("")
        self.write(0)
        self.cli("relay")
        self.sql.run(f"UPDATE outbox_route_absences SET absent_ms = {4 * 86_400_000}")
        self.cli("relay")
        self.routes(WIDE)
        self.cli("relay", "--drain")
        self.await_search(0)


class OnPostgres(Definitions, administered.OnPostgres):
    pass


class OnMariadb(Definitions, administered.OnMariadb):
    pass


class OnMysql(Definitions, administered.OnMysql):
    pass
