"""Private data appears only where the table in docs/operate/security.md says.

Each kind of data has a marker. The commands and their flags come from --help, and the endpoints from the OpenAPI
document, so a new one fails this test until it is listed here.
"""

import base64
import collections
import contextlib
import hmac
import itertools
import json
import pathlib
import re
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import Any

import servers
from harness import BUILD, PATIENCE, SOURCE, Client, Daemon, Receiver, eventually

PROGRAM = BUILD / "bin/postrider"
APP = sys.executable, str(pathlib.Path(__file__).with_name("marker_app.py"))
SAGAS = SOURCE / "examples/python/declared_saga/sagas.toml"
MARKER = re.compile(r"c4n4ry-(event|job|saga|output|password)")
ROWS = {"an event's": "event", "a job's": "job", "a saga's": "saga", "a handler's": "output", "a password": "password"}
PASSWORD = "c4n4ry-password"

# These neither open a store nor read the configuration.
WITHOUT_DATA = ["completion bash", "completion fish", "completion zsh", "flow export", "flow graph", "flow merge",
                "init", "token", "version"]
# The manual allows these places, but the store of this test has nothing that they would show.
WITHOUT_SUCH_DATA = {"POST inbox/{id}/errors", "inbox errors", "inbox show", "job list --by-cause", "route test --send",
                     "saga show"}
# The methods of the test start these.
STARTED = ["dashboard", "receive", "relay", "serve", "worker"]
# Each runs with every flag and in every format. A word in braces stands for all members of that collection.
READING = """
    audit | check | config check | config show | dead list | dead show {dead} | deliveries
    deliveries show {deliveries} | doctor | events | events excerpts {events} | events index | events show {events}
    identity | inbox errors {inbox} | inbox list | inbox show {inbox} | inbox status | insert-mode | job errors {jobs}
    job list | job result {jobs} | job show {jobs} | queue history | queue list | replay list | replay show {replays}
    route list | route plan | route show all | route test | route test all --event {events} | saga errors {sagas}
    saga graph place_order | saga list | saga locks | saga show {sagas} | saga trace {sagas} | saga values {sagas}
    saga versions | schedule list | schedule show nightly | status | target list | top --iterations 1
    verify --save written/records | worker list"""
ENDLESS_FLAGS = {"--follow", "--wait"}
# These run as they are written, in this order.
CHANGING = """
    attempt checkpoint 1 | attempt current | attempt extend 1s | attempt progress 1
    emit --type note --payload "c4n4ry-event" | job enqueue reset --delay 1h --payload "c4n4ry-job"
    schedule set nightly --cron @daily --job reset --payload "c4n4ry-job" | schedule run nightly
    schedule pause nightly | schedule resume nightly | schedule delete nightly | schedule forget nightly
    job reschedule {jobs} --delay 2h | job rerun --all --yes | job retry --all --yes | job cancel --all --yes
    job discard --all --dry-run | dead retry --all --dry-run | dead discard --all --yes | deliveries retry {deliveries}
    deliveries discard {deliveries} | events discard --type note --yes | inbox retry --all --yes
    inbox discard --all --yes | queue limit default 1/1s | queue pause default | queue resume default
    route pause all | route resume all | route forget gone | route subscribe | rebuild all --dry-run
    replay --route all --dry-run | replay cancel {replays} | replay resume {replays} | target revive telegram:1 7
    saga retry {sagas} score | saga answer {sagas} score ok | saga skip-step {sagas} stock
    saga signal {sagas} packing | saga resume {sagas} | saga migrate {sagas} --to 1
    saga reply {sagas} --command-id 01890a5d-ac96-774b-bcce-b302099a8057 --answer ok
    saga repair cancel --saga enrol --stuck --dry-run | saga cancel {sagas} | saga compensate {sagas}
    saga abandon {sagas} | saga purge --older-than 1d | erase --older-than 1ms --yes | purge | migrate
    source create notify | source drop notify"""
# The parameters without which an endpoint refuses the request. Flags are added as for commands.
PARAMETERS: dict[str, dict[str, Any]] = {
    "dead discard": {"all": True}, "dead retry": {"all": True}, "emit": {"type": "note"},
    "erase": {"older_than": "1d"}, "events discard": {"type": ["note"]}, "inbox discard": {"all": True},
    "inbox retry": {"all": True}, "job enqueue": {"name": "reset", "payload": '"c4n4ry-job"'},
    "queue limit": {"rate": "1/1s"}, "replay": {"route": "all"}, "saga answer": {"step": "score", "outcome": "ok"},
    "saga graph": {"name": "place_order"}, "saga migrate": {"to": 1}, "saga purge": {"older_than": "1d"},
    "saga repair": {"action": "cancel", "saga": "enrol", "stuck": True}, "saga retry": {"step": "score"},
    "saga reply": {"command_id": "01890a5d-ac96-774b-bcce-b302099a8057", "answer": "ok"},
    "saga signal": {"step": "packing"}, "saga skip-step": {"step": "stock"},
    "target revive": {"destination": "telegram:1", "target": 7}}


def lines_of(table: str) -> list[str]:
    return [line.strip() for line in re.split(r"[|\n]", table.strip())]


def places_in_the_manual() -> dict[str, set[str]]:
    section = (SOURCE / "docs/operate/security.md").read_text().partition("## Where data appears")[2]
    rows = re.findall(r"^\| (an? [^|]*)\|(.*)\|$", section.partition("\n## ")[0], re.MULTILINE)
    return {marker: set(re.findall("`(.*?)`", places))
            for data, places in rows for words, marker in ROWS.items() if data.startswith(words)}


class OnPostgres(servers.Postgres):
    def setUp(self) -> None:
        super().setUp()
        self.seen: dict[str, set[str]] = collections.defaultdict(set)
        self.participant = self.add_token("stock", "--role", "participant")
        self.telemetry = self.enterContext(Receiver())
        refusing = self.enterContext(socket.socket())
        refusing.bind(("127.0.0.1", 0))
        url = self.environment.pop("POSTRIDER_STORE")
        self.environment |= {
            "APP_DATABASE": url, "DATABASE_URL": url.replace("@", f":{PASSWORD}@"), "PGPASSWORD": PASSWORD,
            "PARTNER_TOKEN": PASSWORD, "POSTRIDER_RECEIVE_WEBHOOK_SECRETS": self.environment["HOOK_SECRET"],
            "PYTHONPATH": str(SOURCE / "clients/python"), "PYTHONDONTWRITEBYTECODE": "1"}
        for name in ("handled", "written"):
            (self.folder / name).mkdir()
        http = f"""[routes.http]
            plain_http = true
            allow = ["127.0.0.1"]
            headers = ["Authorization: Bearer ${{PARTNER_TOKEN}}", "X-Key: {PASSWORD}"]"""
        (self.folder / "postrider.toml").write_text(f"""
            log.level = "debug"
            relay.sleep = "50ms"
            worker.keep_excerpts = true
            retention.archive_file = "archive.jsonl"
            metrics = {{sample_interval = "100ms", worker_listen = "127.0.0.1:0"}}
            admin = {{listen = "127.0.0.1:0", tokens = {json.dumps(self.entries)}}}
            alerts.url = "{self.telemetry.url}/alerts?token={PASSWORD}"
            tracing.url = "{self.telemetry.url}/v1/traces"
            [[routes]]
            name = "all"
            to = "{self.receiver.url}/hook"
            {http}
            [[routes]]
            name = "down"
            events = ["order.placed"]
            to = "http://127.0.0.1:{refusing.getsockname()[1]}/hook?token={PASSWORD}"
            {http}
            [[routes]]
            name = "sagas"
            events = ["order.placed"]
            to = "sagas:{SAGAS}"
            """)

    def note(self, place: str, text: str) -> None:
        for marker in MARKER.findall(text):
            self.seen[marker].add(place)

    def note_effects(self, place: str) -> None:
        """Attributes to `place` what has been sent, written to a file or given to a handler since the last call."""
        while self.receiver.accepted:
            self.note(place, self.receiver.accepted.pop())
        for path in [*self.folder.glob("written/*"), *self.folder.glob("handled/*")]:
            self.note("the environment of a handler" if path.name == "environment" else place, path.read_text())
            path.unlink()

    def call(self, place: str, *words: str) -> subprocess.CompletedProcess[str]:
        done = subprocess.run([PROGRAM, *words], cwd=self.folder, env=self.environment, input="", text=True,
                              capture_output=True, timeout=PATIENCE, check=False)
        self.note(place, done.stdout + done.stderr)
        self.note_effects(place)
        return done

    @contextlib.contextmanager
    def running(self, place: str, *words: str) -> Iterator[Daemon]:
        daemon = self.start(*words)
        yield daemon
        self.note("the metrics", daemon.get("/metrics").text)
        daemon.stop()
        self.note("the log", daemon.log.read_text())
        self.note_effects(place)

    def await_rows(self, count: int, rows: str) -> None:
        eventually(lambda: self.sql(f"SELECT count(*) FROM {rows}")[0][0] >= count)

    def run_jobs_and_sagas(self) -> None:
        def enqueue(queue: str, fails: bool) -> None:
            self.cli("job", "enqueue", "reset", "--queue", queue, "--max-attempts", "1",
                     "--payload", json.dumps({"token": "c4n4ry-job", "fails": fails}),
                     "--completed-event", "reset.done", "--failed-event", "reset.failed")

        self.cli("schedule", "set", "nightly", "--cron", "@daily", "--job", "reset", "--payload", '"c4n4ry-job"')
        for fails in (False, True):
            enqueue("default", fails)
        self.run_program(*APP, "ada")
        with self.running("worker", "worker", "--queue", "default", "--stdio", *APP):
            self.await_rows(1, "saga_barrier WHERE reply LIKE '%ValueError%'")
            self.await_rows(2, "outbox_events WHERE type LIKE 'reset.%'")
        failing = "--exec", "sh", "-c", "cat > handled/input; env > handled/environment; echo c4n4ry-out''put; exit 1"
        for count, handler in enumerate([failing, ("--http", self.receiver.url)], 3):
            enqueue("other", False)
            with self.running("worker", "worker", "--queue", "other", *handler):
                self.await_rows(count, "outbox_events WHERE type LIKE 'reset.%'")

    def receive_a_message(self) -> None:
        handler = "--exec", "sh", "-c", "cat > handled/input; env > handled/environment; exit 1"
        with self.running("receive", "receive", "--listen", "127.0.0.1:0", "--consumer", "crm", *handler) as receiver:
            key = base64.b64decode(self.environment["HOOK_SECRET"].removeprefix("whsec_"))
            now, body = str(int(time.time())), '{"type": "lead", "note": "c4n4ry-event"}'
            signature = base64.b64encode(hmac.digest(key, f"m1.{now}.{body}".encode(), "sha256")).decode()
            Client(receiver.started["from"]).request("POST", "/", body, {
                "webhook-id": "m1", "webhook-timestamp": now, "webhook-signature": f"v1,{signature}"})
            self.await_rows(1, "inbox_messages WHERE status = 'failed'")

    def relay_and_replay(self) -> None:
        self.cli("emit", "--type", "order.placed", "--payload", '{"order": 1, "address": "c4n4ry-event"}')
        with self.running("relay", "relay", "--loop"):
            eventually(lambda: any("c4n4ry-event" in body for body in self.receiver.accepted))
            self.await_rows(1, "saga_instances WHERE saga = 'place_order'")
        self.replay()

    def replay(self, *flags: str) -> None:
        with self.running("replay", "relay", "--loop"):
            done = self.call("replay", "replay", "--route", "all", "--yes", "--wait", *flags)
            self.assertEqual(done.returncode, 0, done.stderr)

    def archive_and_replay(self) -> None:
        archive = self.folder / "archive.jsonl"
        jobs = "SELECT 1 FROM outbox_deliveries WHERE job = 'reset' AND status = 'completed'"
        eventually(lambda: self.call("purge", "purge", "--events", "--older-than", "1s") and archive.exists()
                   and not self.sql(jobs), interval=0.5)
        self.note("retention.archive_file", archive.read_text())
        self.replay("--archive")

    def members(self) -> dict[str, list[str]]:
        """Returns ids by collection. Of the many events and jobs, one of each type and state is enough."""
        deliveries = """SELECT DISTINCT ON (e.type, d.status, d.queue) d.id FROM outbox_deliveries AS d
                        JOIN outbox_events AS e ON e.seq = d.event_seq"""
        queries = {"events": """SELECT DISTINCT ON (type, x.event_id) id FROM outbox_events
                                LEFT JOIN outbox_excerpts AS x ON x.event_id::text = id::text""",
                   "deliveries": deliveries, "jobs": deliveries + " WHERE d.queue IS NOT NULL",
                   "dead": "SELECT id FROM outbox_deliveries WHERE status = 'failed'",
                   "inbox": "SELECT id FROM inbox_messages", "sagas": "SELECT id FROM saga_instances",
                   "replays": "SELECT id FROM outbox_replays"}
        ids = {name: [str(row[0]) for row in self.sql(query)] for name, query in queries.items()}
        self.assertTrue(all(ids.values()), ids)
        return ids | {"routes": ["all", "down"], "queues": ["default"], "schedules": ["nightly"]}

    def help_pages(self, command: str = "") -> Iterator[tuple[str, str]]:
        """Yields each command that does something itself, with its help."""
        page = self.cli(*command.split(), "--help")
        if not re.search(r"Usage: .* SUBCOMMAND$", page, re.MULTILINE):
            yield command, page
        for section in re.findall(r"^[\w ]*[cC]ommands:\n((?:  .*\n)+)", page, re.MULTILINE):
            for name in re.findall(r"^  ([a-z-]+)  ", section, re.MULTILINE):
                yield from self.help_pages(f"{command} {name}".strip())

    def run_commands(self, table: str, pages: dict[str, str], ids: dict[str, list[str]]) -> set[str]:
        """Returns the commands that it has run."""
        commands = set()
        for line in lines_of(table):
            command = max((each for each in pages if f"{line} ".startswith(f"{each} ")), key=len)
            commands.add(command)
            collection = re.search(r"{(\w+)}", line)
            formats = re.search(r"^  --format (\S+)", pages[command], re.MULTILINE)
            options = [["--format", each] for each in formats[1].split("|")] if formats else [[]]
            flags = set(re.findall(r"^  (--[a-z-]+)  ", pages[command], re.MULTILINE)) - ENDLESS_FLAGS
            shown_without_flag: set[str] = set()
            for flag in ["", *sorted(flags)] if table is READING else [""]:
                for member, chosen in itertools.product(ids[collection[1]] if collection else [""], options):
                    words = re.sub(r"{\w+}", member, line).split() + chosen + flag.split()
                    place = f"{command} {flag}".strip()
                    done = self.call(place, *words)
                    if not flag and command != "route subscribe" and not command.startswith("attempt"):
                        self.assertNotIn("--help", done.stderr, words)  # It has understood its arguments.
                if not flag:
                    shown_without_flag = {marker for marker, places in self.seen.items() if command in places}
                for marker in shown_without_flag if flag else []:
                    self.seen[marker].discard(f"{command} {flag}")
        return commands

    def follow_events(self) -> None:
        with (self.folder / "written/followed").open("w") as output:
            process = self.spawn("sh", "-c", 'exec "$0" events --follow --format json >&2', PROGRAM, stderr=output)
        eventually(lambda: "order.placed" in (self.folder / "written/followed").read_text())
        process.terminate()
        process.wait()
        self.note_effects("events --follow")

    def call_endpoints(self, api: Daemon, ids: dict[str, list[str]]) -> None:
        dashboard, _, operator = self.start_dashboard()
        outsiders = {"anybody": Client(api.url), "a participant": Client(api.url, self.participant),
                     "a viewer": Client(api.url, self.tokens["viewer"])}
        for method, path, operation in api.endpoints():
            body = operation.get("requestBody", {}).get("content", {}).get("application/json", {}).get("schema", {})
            types = body.get("properties", {}) | {
                each["name"]: each["schema"] for each in operation.get("parameters", [])}
            given = PARAMETERS.get(operation.get("x-command"), {})
            if path.endswith("/match"):
                given = {"type": "order.placed"}
            elif "all" in types:
                given = given | {"all": True}
            if "dry_run" in types:  # The later commands need the data.
                given = given | {"dry_run": True}
            variants = [given, *(given | {name: True} for name in types if types[name].get("type") == "boolean")]
            variants += [given | {"event": event} for event in ids["events"] if "event" in types]
            members = ids[path.split("/")[3]] if "{" in path else [""]
            place = f"{method} {path.removeprefix('/api/v1/')}"
            for member, parameters in itertools.product(members, variants):
                target = re.sub(r"{\w+}", member, path)
                if method == "GET":
                    target += "?" + "&".join(f"{name}={str(value).lower()}" for name, value in parameters.items())
                for who, client in [*outsiders.items(), ("", operator), ("", api)]:
                    answer = client.request(method, target, json.dumps(parameters) if method == "POST" else None)
                    self.note(f"{place} for {who}" if who else place, answer.text)
                    self.note_effects(place)
                self.assertFalse(parameters is given and answer.status == 400, (place, answer.text))
        dashboard.terminate()

    def test_S9_S11_markers_appear_only_where_the_manual_says(self) -> None:
        self.run_jobs_and_sagas()
        self.receive_a_message()
        self.relay_and_replay()

        pages, ids = dict(self.help_pages()), self.members()
        commands = self.run_commands(READING, pages, ids)
        self.follow_events()
        with self.running("serve", "serve") as api:
            self.call_endpoints(api, ids)
        self.archive_and_replay()
        commands |= self.run_commands(CHANGING, pages, ids)

        self.assertTrue(self.telemetry.accepted)
        self.note("alerts and traces", "".join(self.telemetry.accepted))
        self.note("the audit log", str(self.sql("SELECT * FROM postrider_audit")))
        self.assertEqual(set(pages), commands | {*WITHOUT_DATA, *STARTED})
        self.maxDiff = None
        allowed = places_in_the_manual()
        self.assertEqual({marker: self.seen[marker] - set(places) for marker, places in allowed.items()},
                         {marker: set() for marker in ROWS.values()})
        unseen = {place for marker, places in allowed.items() for place in set(places) - self.seen[marker]}
        self.assertLessEqual(unseen, WITHOUT_SUCH_DATA)
