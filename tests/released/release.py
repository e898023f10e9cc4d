"""What record.py and the tests of recorded releases have in common."""

import base64
import contextlib
import hashlib
import hmac
import io
import json
import pathlib
import re
import sys
import tarfile
import time
from collections.abc import Iterator
from typing import Any

from harness import BUILD, PATIENCE, SOURCE, Client, eventually

HERE = pathlib.Path(__file__).resolve().parent
SCHEMAS = sorted(int(re.sub(r"\D", "", path.name)) for path in HERE.glob("schema*.tar.xz"))
# Commands whose JSON output is recorded together with each database.
LISTINGS = ["status", "events --limit 1000", "deliveries", "dead list", "route list", "job list", "queue list",
            "worker list", "schedule list", "saga list", "saga versions", "inbox status", "inbox list", "audit"]
STATES = {
    "SELECT DISTINCT status FROM outbox_deliveries WHERE kind = 'publish'":
        {"pending", "completed", "failed", "discarded", "held"},
    "SELECT DISTINCT status FROM outbox_deliveries WHERE kind = 'job'":
        {"pending", "dispatched", "completed", "failed", "discarded", "cancelled"},
    "SELECT DISTINCT state FROM outbox_workers": {"running", "stopped", "dead"},
    "SELECT DISTINCT state FROM saga_instances":
        {"running", "waiting", "compensating", "completed", "compensated", "undo_failed", "needs_decision",
         "needs_version", "cancelled", "abandoned"},
    "SELECT DISTINCT state FROM saga_barrier": {"done", "refused", "undone"},
    "SELECT DISTINCT status FROM inbox_messages": {"pending", "failed"},
    "SELECT DISTINCT message_id FROM inbox_receipts WHERE consumer = 'billing'": {"A1", "A2", "A3"},
}

# What schema 13 has in addition.
LISTINGS_13 = ["replay list", "events excerpts 01900000-0000-7000-8000-000000000013"]
STATES_13 = {
    "SELECT DISTINCT state FROM outbox_replays": {"running", "completed", "failed", "cancelled"},
    "SELECT DISTINCT state FROM outbox_route_health": {"down", "failing", "throttled"},
    "SELECT DISTINCT method FROM outbox_adoptions": {"mark", "delete", "trigger"},
    "SELECT DISTINCT CASE WHEN problem IS NULL THEN 'old' ELSE 'invalid' END FROM outbox_adoption_skips":
        {"old", "invalid"},
    "SELECT DISTINCT route FROM outbox_excerpts WHERE route = 'search'": {"search"},
}
# Each of these routes takes the events that begin with its name. All but the first are left in the state of that name.
ENDPOINTS = ["search", "down", "failing", "throttled"]

# What schema 18 has in addition. The sagas are those of shop.py, and the messages are those of the consumer `crm`.
STATES_18 = {
    "SELECT DISTINCT state FROM saga_barrier": {"open", "done", "refused", "undone"},
    "SELECT DISTINCT state FROM saga_instances WHERE fingerprint = 'code'":
        {"running", "waiting", "compensating", "completed", "compensated"},
    "SELECT name FROM outbox_job_schedules": {"declared", "minutely", "paused"},
    "SELECT status FROM inbox_messages WHERE consumer = 'crm'": {"pending", "failed"},
    "SELECT kind FROM outbox_deliveries WHERE generation = 2 AND status = 'pending'": {"job", "publish"},
    "SELECT kind FROM outbox_deliveries WHERE generation = 2 AND status = 'completed'": {"job"},
}
RETRIED_EVENT = "01900000-0000-7000-8000-000000000018"

# What schema 23 has in addition.
STATES_23 = {
    "SELECT fairness_key FROM outbox_deliveries WHERE queue = 'fair' AND status = 'pending'": {"large", "small"},
    "SELECT status FROM outbox_deliveries WHERE expires_at IS NOT NULL": {"pending", "cancelled"},
    "SELECT message FROM outbox_job_errors WHERE type = 'ValueError'": {"no such warehouse"},
    "SELECT saga_key FROM saga_instances WHERE saga = 'refill' AND state = 'waiting'":
        {"before_patch", "after_patch", "to_undo"},
}


def read_recording(schema):
    """Returns the text of each file of a release's archive, by its name."""
    with tarfile.open(HERE / f"schema{schema}.tar.xz") as archive:
        return {file.name: archive.extractfile(file).read().decode() for file in archive}


def write_recording(schema, texts):
    with tarfile.open(HERE / f"schema{schema}.tar.xz", "w:xz") as archive:
        for name, text in sorted(texts.items()):
            file = tarfile.TarInfo(name)
            file.size = len(text.encode())
            archive.addfile(file, io.BytesIO(text.encode()))


class Shop:
    """Runs shop.py and a receiver of webhooks in a deployment. The client is that of the tested program's tree."""

    def __init__(self, deployment):
        self.deployment = deployment
        self.command = [sys.executable, "-B", HERE / "shop.py"]
        deployment.environment |= {
            "POSTRIDER": str(BUILD / "bin/postrider"), "PYTHONPATH": str(SOURCE / "clients/python"),
            "POSTRIDER_WORKER_POLL": "50ms", "POSTRIDER_RECEIVE_WEBHOOK_SECRETS": deployment.environment["HOOK_SECRET"]}

    def run(self, *words):
        self.deployment.run_program(*self.command, *words)

    def work_until(self, expected):
        """Runs the worker until each statement has returned exactly its rows."""
        log = self.deployment.folder / "shop.log"
        with log.open("w") as file:
            worker = self.deployment.spawn(*self.command, "work", stderr=file)
        for statement, rows in expected.items():
            try:
                eventually(lambda statement=statement, rows=rows:
                           sorted(self.deployment.query(statement)) == sorted(rows), 0.2)
            except AssertionError:
                self.deployment.assertCountEqual(self.deployment.query(statement), rows, log.read_text())
        worker.terminate()
        worker.wait(PATIENCE)

    def saga_id(self, key):
        return self.deployment.query(f"SELECT id FROM saga_instances WHERE saga_key = '{key}'")[0]

    def reply(self, key):
        """Answers the command that the saga waits for."""
        [saga] = self.deployment.query(f"SELECT progress FROM saga_instances WHERE saga_key = '{key}'")
        self.deployment.cli("saga", "reply", self.saga_id(key), "--command-id", json.loads(saga)["wait"]["command"],
                            "--answer", "ok")

    def receive(self, script):
        return self.deployment.start("receive", "--listen", "127.0.0.1:0", "--consumer", "crm",
                                     "--retry-delays", "none", "--exec", "sh", "-c", script)

    def post(self, receiver, name):
        """Sends a message of the aggregate customer/1."""
        key = base64.b64decode(self.deployment.environment["HOOK_SECRET"].removeprefix("whsec_"))
        now, body = str(int(time.time())), json.dumps(name)
        signature = base64.b64encode(hmac.digest(key, f"{name}.{now}.{body}".encode(), "sha256")).decode()
        response = Client(receiver.started["from"]).request("POST", "/", body, {
            "webhook-id": name, "webhook-timestamp": now, "webhook-signature": f"v1,{signature}",
            "postrider-type": "customer.changed", "postrider-aggregate-type": "customer",
            "postrider-aggregate-id": "1"})
        self.deployment.assertEqual(response.status, 200)


class Tenants:
    """Two stores in one database, each with programs/app.cpp. Only the first app has a name."""

    NAMES = ("acme", "globex")

    def __init__(self, deployment, configuration):
        self.deployment = deployment
        (deployment.folder / "postrider.toml").write_text(configuration)

    def app(self, store):
        return ["env", f"POSTRIDER_STORE_NAME={store}", *["POSTRIDER_RECEIVE_CONSUMER=billing"] * (store == "acme"),
                BUILD / "bin/released-app"]

    def sell(self, order):
        for store in self.NAMES:
            self.deployment.run_program(*self.app(store), f"{store}-{order}")

    def work_until_idle(self):
        for store in self.NAMES:
            app = self.deployment.spawn(*self.app(store), stderr=None)
            unfinished = (f"SELECT 1 FROM {store}_saga_instances WHERE finished_at IS NULL UNION ALL"
                          f" SELECT 1 FROM {store}_outbox_deliveries WHERE finished_at IS NULL AND job = 'invoice'")
            eventually(lambda unfinished=unfinished: not self.deployment.query(unfinished), 0.2)
            eventually(lambda: len(effects := self.effects()) == 3 * sum("invoiced" in each for each in effects))
            app.terminate()
            self.deployment.assertEqual(app.wait(PATIENCE), 0)

    def effects(self):
        return (self.deployment.folder / "effects").read_text().splitlines()

    def identities(self):
        return {store: self.deployment.cli_json("identity", "--store", store) for store in self.NAMES}


class Depot:
    """programs/named_app.cpp, beside relays that have the route `scans`. The app has no routes of its own."""

    SCANS = 70  # They take more than one row of outbox_owed.

    def __init__(self, deployment):
        self.deployment = deployment
        self.app = ["env", "POSTRIDER_CONFIG=depot.toml", BUILD / "bin/released-named-app"]
        (deployment.folder / "depot.toml").write_text('[relay]\nsleep = "50ms"\n[worker]\npoll = "50ms"\n')
        (deployment.folder / "effects").touch()

    def configure(self, *events):
        self.deployment.configure(f'[[routes]]\nname = "scans"\nevents = {json.dumps(events)}\nto = "file:scans.jsonl"')

    def scan(self, *numbers):
        rows = ", ".join(f"('parcel.scanned', 'belt', '{number % 7}', '{number}')" for number in numbers)
        self.deployment.query(f"INSERT INTO outbox_events (type, aggregate_type, aggregate_id, payload) VALUES {rows}")

    def run(self, *words):
        self.deployment.run_program(*self.app, *words)

    def work_until(self, states, effects):
        """Runs the app until its sagas, in the order of their keys, have these states, and checks its effects."""
        app, file = self.deployment.spawn(*self.app, stderr=None), self.deployment.folder / "effects"
        eventually(lambda: self.deployment.query("SELECT state FROM saga_instances ORDER BY saga_key") == states, 0.2)
        eventually(lambda: len(file.read_text().splitlines()) >= len(effects))
        app.terminate()
        self.deployment.assertEqual(app.wait(PATIENCE), 0)
        self.deployment.assertCountEqual(file.read_text().splitlines(), effects)

    def check_recorded_state(self, versions=0):
        """Since 0.6.0, the versions of a route end with their processes."""
        query = self.deployment.query
        stored = json.loads(query("SELECT routes FROM outbox_stored_routes")[0])
        self.deployment.assertIn("app.depot", stored)
        self.deployment.assertEqual(len(stored["postrider relay"].get("versions", [])), versions)
        self.deployment.assertEqual(query("SELECT sum(events) FROM outbox_owed"), [str(self.SCANS)])


class Ledger:
    """ledger.py, beside relays that have a route to a file and a job route. Each customer has every third sale."""

    SALES = 15
    READINGS = 600  # A rename moves them in two pages.
    BILLING = '[[routes]]\nname = "billing"\nevents = ["*"]\nto = "file:billing.jsonl"\n'
    ACCOUNTS = BILLING.replace('"billing"', '"accounts"\nrenamed_from = "billing"')
    FEE = '[[routes]]\nname = "fee"\nevents = ["sale.*"]\njob = "charge"\nqueue = "fees"\n'

    def __init__(self, deployment):
        self.deployment = deployment
        Shop(deployment)  # It sets the environment of the client.

    def configure(self, routes):
        (self.deployment.folder / "postrider.toml").write_text(
            '[metrics]\nlisten = "127.0.0.1:0"\nworker_listen = "off"\n[worker]\nhousekeeping = false\n'
            f'[relay]\nsleep = "50ms"\nlease_renewal = "200ms"\nlease_time = "10s"\n{routes}')

    def write(self, type_, numbers):
        rows = ", ".join(f"('{type_}', 'customer', '{number % 3}', '{number}')" for number in numbers)
        self.deployment.query(f"INSERT INTO outbox_events (type, aggregate_type, aggregate_id, payload) VALUES {rows}")

    def start(self, version):
        return self.deployment.spawn(sys.executable, "-B", HERE / "ledger.py", version, stderr=None)

    def stop(self, worker):
        worker.terminate()
        self.deployment.assertEqual(worker.wait(PATIENCE), 0)

    def booked(self, account):
        rows = self.deployment.query(f"SELECT sale FROM ledger WHERE account = '{account}' ORDER BY id")
        return list(map(int, rows))

    def states(self):
        return json.loads(self.deployment.query("SELECT states FROM outbox_stored_routes")[0])

    def renames(self):
        """For each unfinished rename, whether some of its work has moved."""
        return {each["from"]: each["after_seq"] > 0 for each in self.states()["transfers"] if each["kind"] == 0}

    def check_recorded_state(self, schema):
        """Only in schema 36 has a worker begun to rename one subscriber, and dropped the other."""
        equal, query = self.deployment.assertEqual, self.deployment.query
        equal(self.renames(), {"billing": True} | ({"subscriber.invoice": False} if schema == 36 else {}))
        equal([self.states()["routes"][name]["is_absent"] for name in ("fee", "subscriber.mail")], [True, schema == 36])
        absent = {"subscriber.invoice", "subscriber.mail"} if schema == 36 else set()
        equal(set(query("SELECT route FROM outbox_owed")), {"accounts", "billing", "fee"} | absent)
        equal(sorted(query("SELECT status FROM outbox_deliveries WHERE job = 'invoice'")),
              ["completed"] * 3 + ["failed"] + ["pending"] * (6 if absent else self.SALES - 4))
        equal(sorted(self.booked("invoice")), [0, 1, 2, 4, 5, 6])


class Bank:
    """bank.py, beside relays whose route `partner` takes everything. Account 1 has the odd payments."""

    PAYMENTS = 8

    def __init__(self, deployment: Any) -> None:
        self.deployment = deployment
        Shop(deployment)  # It sets the environment of the client.
        (deployment.folder / "postrider.toml").write_text(
            '[metrics]\nlisten = "127.0.0.1:0"\nworker_listen = "off"\n[worker]\nhousekeeping = false\n'
            '[relay]\nsleep = "50ms"\n[[routes]]\nname = "partner"\nevents = ["*"]\nto = "file:partner.jsonl"\n')

    def pay(self, *numbers: int) -> None:
        rows = ", ".join(f"('payment.made', 'account', '{number % 2}', '{number}')" for number in numbers)
        self.deployment.query(f"INSERT INTO outbox_events (type, aggregate_type, aggregate_id, payload) VALUES {rows}")

    @contextlib.contextmanager
    def working(self) -> Iterator[None]:
        worker = self.deployment.spawn(sys.executable, "-B", HERE / "bank.py", stderr=None)
        yield
        worker.terminate()
        self.deployment.assertEqual(worker.wait(PATIENCE), 0)

    def postings(self, handler: str) -> list[int]:
        rows = self.deployment.query(f"SELECT payment FROM postings WHERE handler = '{handler}' ORDER BY id")
        return list(map(int, rows))

    def await_postings(self, **expected: list[int]) -> None:
        eventually(lambda: all(sorted(self.postings(name)) == each for name, each in expected.items()), 0.2)

    def statuses(self, job: str) -> list[str]:
        statuses: list[str] = self.deployment.query(
            f"SELECT status FROM outbox_deliveries WHERE job = '{job}' ORDER BY event_seq")
        return statuses

    def sent(self) -> list[dict[str, Any]]:
        file = self.deployment.folder / "partner.jsonl"
        return list(map(json.loads, file.read_text().splitlines())) if file.exists() else []

    def check_recorded_state(self) -> None:
        """The dead letter of payment 3 halts 5 and 7, and `notify` is paused since payment 5."""
        equal, query = self.deployment.assertEqual, self.deployment.query
        equal(self.statuses("post"),
              ["completed", "completed", "failed", "completed", "pending", "completed", "pending"])
        equal(sorted(self.postings("notify")), [0, 1, 2, 3, 4])
        equal(query("SELECT route FROM outbox_routes"), ["subscriber.notify"])
        equal(self.statuses("report"), ["completed", "pending"])
        equal(query("SELECT state FROM outbox_replays WHERE sent > 0"), ["running"])
        equal(query("SELECT type FROM outbox_events WHERE payload IS NULL AND headers IS NULL ORDER BY seq"),
              ["account.touched", "account.closed"])


def endpoint_routes(endpoints):
    """The routes of schema 13. `endpoints` has a `Receiver` for each of ENDPOINTS."""
    return "".join(f"""
        [[routes]]
        name = "{name}"
        events = ["{name}.*"]
        to = "{endpoint.url}/hook"
        keep_excerpts = {str(name == "search").lower()}
        retry_delays = ["2s", "2s", "2s", "2s", "2s", "2s", "2s", "2s", "2s", "2s"]
        [routes.http]
        secrets = ["${{HOOK_SECRET}}"]
        plain_http = true
        allow = ["127.0.0.1"]
        statuses = ["400=rejected"]
        """ for name, endpoint in endpoints.items())


def configure(deployment, more="", saga_version=1):
    """Adds to the route `orders` of the harness."""
    sagas = (HERE / "sagas.toml").read_text().replace("version = 1", f"version = {saga_version}")
    (deployment.folder / "sagas.toml").write_text(sagas)
    deployment.configure(f"""
        [[routes]]
        name = "recorded"
        events = ["order.*"]
        to = "file:recorded.jsonl"
        record = "all"
        [[routes]]
        name = "paused"
        events = ["order.*"]
        to = "file:paused.jsonl"
        [[routes]]
        name = "sagas"
        events = ["trip.*", "saga.*"]
        to = "sagas:sagas.toml"
        order = "none"
        [[routes]]
        name = "commands"
        events = ["hotel.*", "card.*"]
        to = "file:commands.jsonl"
        [[schedules]]
        name = "leap"
        cron = "0 0 29 2 *"
        type = "report.due"
        {endpoint_routes(getattr(deployment, "endpoints", {}))}
        {more}""")


def help_pages(deployment, words=()):
    """Yields the words and the help of each command."""
    text = deployment.cli(*words, "--help")
    yield words, text
    for section in re.findall(r"(?ms)^[\w ]*commands:\n(.*?)(?:^$|\Z)", text):
        for name in re.findall(r"(?m)^  ([a-z][\w-]*)", section):
            yield from help_pages(deployment, (*words, name))


def command_lines(deployment):
    """Each command, and each command with each of its flags."""
    for words, text in help_pages(deployment):
        if words:
            yield " ".join(["command", *words])
        for flag in re.findall(r"(?m)^  (?:-\w, ?)?(--[\w-]+)", text):
            yield " ".join(["flag", *words, flag])


def api_lines(deployment):
    for method, path, operation in deployment.start("serve").endpoints():
        yield f"route {method} {path}"
        body = operation.get("requestBody", {}).get("content", {}).get("application/json", {}).get("schema", {})
        for name in [each["name"] for each in operation.get("parameters", [])] + list(body.get("properties", {})):
            yield f"parameter {method} {path} {name}"


def metric_lines(source):
    """Another test keeps this page equal to what the program exports."""
    page = (source / "docs/reference/metrics.md").read_text()
    for name, kind, labels in re.findall(r"(?m)^\| `(postrider_\w+)` \| (\w+) \| ([^|]*)\|", page):
        yield f"metric {name} {kind}"
        yield from (f"label {name} {label}" for label in re.findall(r"\w+", labels))


def file_lines(source):
    for header in source.glob("include/**/*.hpp"):
        yield f"header {header.relative_to(source / 'include')}"
    for step in source.glob("schema/*/migrations/*.up.sql"):
        store = step.parts[-3]
        yield f"migration {store} {step.name} {hashlib.sha256(step.read_bytes()).hexdigest()[:16]}"


def interface(deployment, source):
    """Everything but the configuration keys, as lines of interface.txt."""
    return {*command_lines(deployment), *api_lines(deployment), *metric_lines(source), *file_lines(source)}
