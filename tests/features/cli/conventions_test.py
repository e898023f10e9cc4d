"""What all commands have in common: the type filter, exit codes, JSON, the audit log and advice."""

import json
import re
import shlex
from collections.abc import Iterator

import servers
from harness import BUILD, LONG_AGO, SAGA_ROUTE, Deployment

UNKNOWN = "01890a5d-ac96-774b-bcce-b302099a8057"
# These run until they are stopped, or print a script or a file of their own format.
WITHOUT_JSON = {"worker", "receive", "serve", "dashboard", "top", "flow export", "flow graph", "completion bash",
                "completion zsh", "completion fish"}
TYPES = ["order.placed", "order.line.added", "order.", "order", "Order.placed", "orders.listed", "my.order.placed",
         "a_b.x", "aXb.x", "größe.neu"]
SELECTED = {"order.*": ["order.line.added", "order.placed"], "order.line.*": ["order.line.added"],
            "order": ["order"], "a_b.*": ["a_b.x"], "größe.*": ["größe.neu"], "*": sorted(TYPES), "cart.*": []}


class TypeFilter(Deployment):
    def test_every_command_selects_the_same_types(self) -> None:
        self.configure()
        path = self.folder / "postrider.toml"
        path.write_text(path.read_text().replace('["order.*"]', '["*"]'))
        self.receiver.status = self.receiver.REJECT
        self.run_program(BUILD / "bin/postrider", "emit", "--jsonl",
                         stdin="".join(json.dumps({"type": each, "payload": {}}) + "\n" for each in TYPES))
        self.cli("relay")
        for pattern, types in SELECTED.items():
            chosen = ["--type", pattern]
            self.assertEqual(sorted(row["type"] for row in self.cli_json("events", *chosen)["events"]), types)
            self.assertEqual(sorted(row["event_type"] for row in self.cli_json("dead", "list", *chosen)), types)
            self.assertEqual(self.cli_json("erase", *chosen)["left"], len(types))
        self.assertEqual(self.cli_json("dead", "discard", "--type=order.*", "--yes")["changed"], 2)
        self.assertEqual(self.cli_json("erase", "--type=order.*", "--yes")["erased"]["events"], 2)

        for each in TYPES:
            self.cli("job", "enqueue", "note", "--type", each)
        for pattern, types in SELECTED.items():
            jobs = self.cli_json("job", "list", "--type", pattern)["jobs"]
            self.assertEqual(sorted(row["event_type"] for row in jobs), types)
        self.assertEqual(self.cli_json("job", "cancel", "--type=order.*", "--yes")["changed"], 2)


class OnPostgres(TypeFilter, servers.Postgres):
    pass


class OnMysql(TypeFilter, servers.Mysql):
    pass


class OnMariadb(TypeFilter, servers.Mariadb):
    pass


class Conventions(Deployment):
    def help_pages(self, command: str = "") -> Iterator[tuple[str, str]]:
        """Yields each command that does something itself, with its help."""
        page = self.cli(*command.split(), "--help")
        if not re.search(r"Usage: .* SUBCOMMAND$", page, re.MULTILINE):
            yield command, page
        for section in re.findall(r"^[\w ]*[cC]ommands:\n((?:  .*\n)+)", page, re.MULTILINE):
            for name in re.findall(r"^  ([a-z-]+)  ", section, re.MULTILINE):
                yield from self.help_pages(f"{command} {name}".strip())

    def subscribe(self, *patterns: str, code: int = 0) -> str:
        hello = json.dumps({"subscribers": [{"job": "Charge", "queue": "money", "on": patterns}]})
        return str(self.run_program(BUILD / "bin/postrider", "route", "subscribe", "--format=json", stdin=hello,
                                    code=code))

    def test_every_command_prints_json_and_checks_its_type_filter(self) -> None:
        pages = dict(self.help_pages())
        self.assertLessEqual({command for command, page in pages.items() if not re.search(r"--format \S*json", page)},
                             WITHOUT_JSON)
        filtering = [command for command, page in pages.items() if re.search("--type TYPE +Filter", page)]
        self.assertGreater(len(filtering), 12)
        for mistake in ("order*", "order.placed,order.paid"):
            for command in filtering:
                self.assertIn("a prefix such as order.*", self.cli(*command.split(), "--type", mistake, code=64))
            self.cli("events", "discard", "--type", mistake, "--yes", code=65)

    def test_patterns_select_stored_messages_and_work_in_the_api(self) -> None:
        self.store_failed_message("1")
        self.make_dead_letters(1)
        api = self.start("serve")
        for pattern, count in (("order.*", 1), ("cart.*", 0)):
            self.assertEqual(len(self.cli_json("inbox", "list", "--type", pattern)["messages"]), count)
            self.assertEqual(self.cli_json("erase", "--type", pattern)["left"], 2 * count)
            self.assertEqual(len(api.get(f"dead?type={pattern}").json), count)
        self.assertEqual(api.get("dead?type=order*").status, 400)

    def test_a_subscriber_with_a_list_in_one_pattern_is_refused(self) -> None:
        self.assertIn("Give each pattern as a string of its own", self.subscribe("order.placed, order.paid", code=78))
        self.assertEqual(json.loads(self.subscribe("order.placed", "order.paid"))["registered"], 1)

    def test_changes_print_json_and_are_audited(self) -> None:
        self.subscribe("cart.*")
        self.cli("route", "pause", "orders")
        self.assertIn(self.cli_json("emit", "--type=order.placed")["id"], self.cli("events"))
        self.cli("relay")
        [owed] = self.cli_json("deliveries")["deliveries"]
        self.assertEqual(self.cli_json("init", "--config=other.toml")["file"], "other.toml")
        for line, action, field, value in (
                (f"deliveries discard {owed['id']}", "delivery_discard", "id", owed["id"]),
                ("route resume orders", "route_resume", "changed", True),
                ("route pause Charge", "route_pause", "changed", True),
                ("queue pause money", "queue_pause", "queue", "money"),
                ("queue resume money", "queue_resume", "changed", True),
                ("queue limit default 5/1s", "queue_limit", "changed", True),
                ("route forget Charge", "route_forget", "changed", True),
                ("schedule set daily --cron @daily", "schedule_set", "schedule", "daily"),
                ("schedule pause daily", "schedule_pause", "changed", True),
                ("schedule resume daily", "schedule_resume", "changed", True),
                ("schedule delete daily", "schedule_delete", "schedule", "daily"),
                ("saga purge --older-than 1d", "saga_purge", "deleted", {"sagas": 0}),
                ("purge --events --older-than 0s", "purge", "deleted", {"events": 1})):
            answer = self.cli_json(*line.split(), "--operator=ann", "--reason=why")
            self.assertEqual((answer[field], bool(answer["message"])), (value, True), line)
            who, recorded, _, reason = self.audit()[-1]
            self.assertEqual((who, recorded, reason), ("ann", action, "why"), line)

    def test_an_unknown_id_or_name_exits_with_65_and_changes_nothing(self) -> None:
        self.configure(SAGA_ROUTE)
        job = self.cli_json("job", "enqueue", "note")["id"]
        before = self.audit()
        by_id = """dead show | dead retry --yes | dead discard --yes | deliveries show | deliveries retry
            | deliveries discard | events show | events excerpts | job show | job errors | job result | job retry
            | job cancel | job rerun | job reschedule | erase --yes | saga show | saga errors | saga values | saga trace
            | saga retry | saga cancel | route test --event"""
        by_number = """inbox show | inbox errors | inbox retry | inbox discard | events show | replay show
            | replay cancel | replay resume | target revive telegram:1"""
        by_name = """route show | route pause | route resume | route forget | route test | queue pause | queue resume
            | schedule show | schedule run | schedule pause | schedule resume | schedule delete | schedule forget
            | saga graph | replay --route | replay list --route | dead list --route | dead retry --yes --route
            | deliveries --route | migrate --adopt | migrate --release"""
        for commands, unknown in ((by_id, UNKNOWN), (by_number, "77"), (by_name, "ordres")):
            for command in commands.split("|"):
                with self.subTest(command.strip()):
                    self.cli(*command.split(), unknown, code=65)
        self.assertIn(UNKNOWN, self.cli("job", "cancel", job, UNKNOWN, code=65))
        self.cli("erase", "--saga", "place_order/77", "--yes", code=65)
        self.assertEqual(self.audit(), before)

    def test_a_pause_in_advance_needs_its_flag_and_then_holds(self) -> None:
        self.configure_only_jobs()
        for words in (["route", "pause", "Charge"], ["queue", "pause", "money"], ["queue", "limit", "money", "1/1s"]):
            self.assertIn("--in-advance", self.cli(*words, code=65))
        self.cli("queue", "pause", "money", "--in-advance")
        self.cli("queue", "resume", "money")
        self.cli("route", "pause", "all", "--in-advance", "route")
        self.cli("route", "pause", "Charge", "--in-advance", "subscriber")
        self.subscribe("order.*")

        self.assertTrue(self.cli_json("route", "show", "Charge")["paused"])
        for name in ("Charge", "all"):
            self.assertTrue(self.cli_json("route", "resume", name)["changed"])
        self.assertEqual(self.cli_json("status")["paused_routes"], [])

    def test_a_drain_leaves_delayed_events_and_later_retries(self) -> None:
        self.configure('[[routes]]\nname = "log"\nto = "file:log.jsonl"')
        path = self.folder / "postrider.toml"
        path.write_text(path.read_text().replace("[routes.http]", 'retry_delays = ["10ms", "1h"]\n[routes.http]')
                        .replace("400=rejected", "400=refused"))
        self.receiver.status = self.receiver.REJECT
        self.cli("emit", "--type=order.placed")
        self.cli("emit", "--type=order.rated", "--delay=3d")

        self.cli("relay", "--drain")

        self.assertEqual(len((self.folder / "log.jsonl").read_text().splitlines()), 1)
        waiting = self.cli_json("deliveries", "--route=orders", "--status=pending")["deliveries"]
        self.assertEqual(sorted(row["attempts"] for row in waiting), [0, 2])

    def test_the_advice_for_a_job_is_job_retry_and_works(self) -> None:
        failed, behind, waiting = (self.cli_json("job", "enqueue", "note", "--serial-key", key, "--delay=1h")["id"]
                                   for key in "aab")
        self.sql("UPDATE outbox_deliveries SET attempts = 1, failure_code = 'exit_1' WHERE id <> ?", behind)
        self.sql("UPDATE outbox_deliveries SET status = 'failed', finished_at = ? WHERE id = ?", LONG_AGO, failed)
        for shown, retried in ((failed, failed), (behind, failed), (waiting, waiting)):
            text = self.cli("job", "show", shown)
            self.assertEqual(re.findall(r"postrider \w+ retry \S+", text), [f"postrider job retry {retried}"])
        advice = re.findall(r"`postrider (\w+ retry .*)`", self.cli("deliveries", "retry", failed, code=65))
        self.assertEqual(advice, [f"job retry {failed}"])
        self.assertEqual(self.cli_json(*shlex.split(advice[0]), waiting)["changed"], 2)
