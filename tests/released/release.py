"""What record.py and the tests of recorded releases have in common."""

import hashlib
import pathlib
import re

HERE = pathlib.Path(__file__).resolve().parent
RELEASES = sorted(HERE.glob("schema*"))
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
    for step in source.glob("src/store/*/*migrations/*.sql"):
        store = "mysql" if step.parent.name == "mysql_migrations" else step.parts[-3]
        yield f"migration {store} {step.name} {hashlib.sha256(step.read_bytes()).hexdigest()[:16]}"


def interface(deployment, source):
    """Everything but the configuration keys, as lines of interface.txt."""
    return {*command_lines(deployment), *api_lines(deployment), *metric_lines(source), *file_lines(source)}
