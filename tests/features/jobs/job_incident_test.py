"""An operator reads why jobs have failed, finds them and acts on many at once. A viewer learns no text."""

import base64
import hmac
import json
import sys
import time

import servers
from harness import JOB_ROUTE, LONG_AGO, SAGA_ROUTE, Client, Deployment, Receiver, eventually

# It fails a job or a message whose payload has "bad", and quotes the payload. It succeeds once the file `fixed` exists.
HANDLER = r"""
import json, os, sys
print('\x1e{"type":"hello","protocol":1}', flush=True)
for frame in map(json.loads, sys.stdin):
    if frame["type"] == "run":
        payload = frame["event"]["payload"]
        thrown = {"type": "KeyError", "message": f"No Tax Number in {payload}\x1b[2J",
                  "stack": "first frame\n" + "é" * 30_000 + "\nlast frame"}
        answer = {"outcome": "retry", "code": "exception", "detail": "KeyError", "exception": thrown}
        if "bad" not in payload or os.path.exists("fixed"):
            answer = {"outcome": "done"}
        print("\x1e" + json.dumps({"type": "result", "id": frame["id"]} | answer), flush=True)
"""
STDIO = "--stdio", sys.executable, "-c", HANDLER
BAD = '{"bad":"c4n4ry"}'


class Base:
    def enqueue(self, name="bill", *words, payload=BAD, retries="none"):
        return self.cli("job", "enqueue", name, "--payload", payload, "--retry-delays", retries, *words).strip()

    def enqueue_many(self, name, payloads, *words):
        (self.folder / "lines").write_text("\n".join(map(json.dumps, payloads)))
        return self.cli("job", "enqueue", name, "--payloads", "@lines", *words).split()

    def work(self, *handler, unfinished=0):
        """Runs a worker until only so many jobs are open, and none of them is on its first attempt."""
        worker = self.start("worker", "--queue", "default", *(handler or STDIO))
        eventually(lambda: [attempts > 0 for attempts, in self.sql(
            "SELECT attempts FROM outbox_deliveries WHERE queue = 'default' AND status IN ('pending', 'dispatched')")]
            == [True] * unfinished)
        self.assertEqual(worker.stop(), 0)
        return worker.log.read_text()

    def ids(self, *words):
        return [job["id"] for job in self.cli_json("job", "list", *words)["jobs"]]

    def errors(self, job):
        return self.cli_json("job", "errors", job)["errors"]


class Incident(Base):
    def test_an_error_is_bounded_and_for_operators_only_and_is_erased_and_purged(self):
        erased, purged = self.enqueue("bill", "--aggregate", "user/1", retries="1ms"), self.enqueue()
        log = self.work()

        first, second = self.errors(erased)
        self.assertEqual([first["attempt"], second["attempt"], second["type"], second["message"]],
                         [1, 2, "KeyError", f"No Tax Number in {BAD} [2J"])
        self.assertRegex(second["stack"], r"^first frame\né+\n\[\.\.\.\]\né+\nlast frame$")
        self.assertLessEqual(len(second["stack"].encode()), 16 * 1024)
        self.assertIn("KeyError: No Tax Number", self.cli("job", "show", erased))

        url = self.start("serve").url
        viewer, operator = (Client(url, self.tokens[role]) for role in ("viewer", "operator"))
        self.assertEqual(operator.post(f"jobs/{erased}/errors").json, {"id": erased, "errors": [first, second]})
        self.assertEqual(self.audit()[-1], ("the-operator", "error_view", erased, ""))
        [found] = operator.post("jobs/search", payload_contains="c4n4ry", error_contains="c4n4ry", key="1").json["jobs"]
        self.assertEqual([found["id"], found["payload_preview"], found["error_message"]],
                         [erased, BAD, second["message"]])
        self.assertEqual(operator.post("jobs/retry", error_contains="c4n4ry", dry_run=True).json["matched"], 2)
        self.assertEqual([row[1] for row in self.audit()[-2:]], ["job_search"] * 2)
        self.assertEqual(operator.post("jobs/retry", payload_contains="c4n4ry", limit=1, yes=True).json["changed"], 1)
        self.cli("job", "cancel", erased)

        for path in (f"jobs/{erased}/errors", "jobs/search", "jobs/retry", "jobs/discard", "jobs/cancel", "jobs/rerun"):
            self.assertEqual(viewer.post(path, **{} if "errors" in path else {"dry_run": True}).status, 403, path)
        for query in ("payload_contains=c4", "error_contains=c4", "preview=true", "format=table"):
            self.assertEqual(viewer.get(f"jobs?{query}").status, 400, query)
        self.assertEqual(viewer.get('jobs?schedule=a%22,%22b').status, 422)
        for name in ("name", "job", "key", "code", "queue", "schedule"):
            self.assertEqual(viewer.get(f"jobs?{name}=c4n4ry").json["jobs"], [], name)
        seen = [viewer.get(path).text for path in (f"jobs/{erased}", f"jobs/{purged}", "jobs", "dead", "deliveries",
                                                   f"dead/{purged}", "audit", "status", "queues")]
        self.assertNotRegex("".join(seen) + log, "c4n4ry|Tax Number|first frame")

        self.cli("erase", "--aggregate", "user/1", "--yes")
        self.assertEqual([len(self.errors(job)) for job in (erased, purged)], [0, 1])
        self.assertIn("whose payload was erased", self.cli("job", "rerun", erased))
        self.cli("dead", "discard", purged, "--yes")
        eventually(lambda: self.cli("purge", "--events", "--older-than", "1s")
                   and not self.sql("SELECT 1 FROM outbox_events"), interval=0.5)
        self.assertEqual(self.sql("SELECT message FROM outbox_job_errors"), [])

    def test_a_job_fails_without_its_text_if_that_is_turned_off_or_its_table_is_unavailable(self):
        self.environment["POSTRIDER_WORKER_KEEP_ERRORS"] = "false"
        unwanted = self.enqueue()
        self.work()
        self.assertEqual(self.sql("SELECT message FROM outbox_job_errors"), [])
        self.assertEqual(self.errors(unwanted), [])

    def test_stack_traces_and_texts_without_spaces_keep_their_causes_apart(self) -> None:
        outputs = {
            "PHP Fatal error:  Uncaught DomainException: no address in /a.php:7\nStack trace:\n#0 {main}\n"
            "  thrown in /a.php on line 7": "DomainException: no address",
            "Fatal error: Uncaught PDOException: gone in /a.php:7\nStack trace:\n#0 {main}\n\n"
            "Next RuntimeException: not saved in /a.php:9\nStack trace:\n#0 {main}\n"
            "  thrown in /a.php on line 9": "RuntimeException: not saved",
            "/a.js:1\nthrow error;\n^\n\nError: refused\n    at main (/a.js:1:7) {\n  code: 'X'\n}\n\n"
            "Node.js v20.1.0": "Error: refused",
            "Caused by: java.io.IOException: closed\n\tat A.main(A.java:3)\n\t... 2 more":
                "Caused by: java.io.IOException: closed",
            "panic: no card\n\ngoroutine 1 [running]:\nmain.main()\n\t/a.go:4 +0x25": "panic: no card",
            "started\n  the last line": "  the last line",
            "订单101不存在": "订单*不存在", "订单202不存在": "订单*不存在", "用户a@b.example余额不足": "用户*余额不足",
            "状态码503，请重试": "状态码503，请重试"}
        self.enqueue_many("bill", outputs, "--retry-delays", "none")
        fail = "import json, sys; sys.exit(json.loads(json.load(sys.stdin)['payload']))"
        self.work("--exec", sys.executable, "-X", "utf8", "-c", fail)
        causes = self.cli_json("job", "list", "--by-cause")["causes"]
        self.assertCountEqual([each["error_message"] for each in causes], set(outputs.values()))

    def test_failed_jobs_are_counted_by_cause_and_a_cause_selects_exactly_its_jobs(self) -> None:
        texts = ["bad HTTP 503", "bad HTTP 503", "bad HTTP 404", "good"]
        texts += [f"bad café c-{7**number} of {name}@shop.example." for number, name in enumerate("abcd")]
        jobs = self.enqueue_many("bill", texts, "--retry-delays", "none")
        self.enqueue("ship", payload='"bad HTTP 503"')
        self.work()

        counted = self.cli_json("job", "list", "--by-cause")
        self.assertEqual([counted["matched"], counted["next"], [each["jobs"] for each in counted["causes"]]],
                         [8, None, [4, 2, 1, 1]])
        customers, outage = counted["causes"][:2]
        self.assertIn("* of *.", customers["error_message"])
        self.assertEqual(customers["example_id"], jobs[-1])
        self.assertRegex(self.cli("job", "list", "--by-cause"), f"{outage['cause']} +2 +bill +exception +KeyError.*503")
        cut = self.cli_json("job", "list", "--by-cause", "--limit", "3")
        self.assertEqual([cut["matched"], cut["search"]["cut"]], [3, "limit"])
        self.assertEqual(self.cli_json("job", "list", "--by-cause", "--after", cut["next"])["matched"], 5)
        self.cli("job", "list", "--by-cause", "--status", "pending", code=65)
        self.cli("job", "retry", "--cause", "", "--yes", code=64)

        url = self.start("serve").url
        viewer, operator = (Client(url, self.tokens[role]) for role in ("viewer", "operator"))
        self.assertEqual(operator.post("jobs/search", by_cause=True).json, counted)
        self.assertEqual([(each["jobs"], each["cause"], each["error_message"])
                          for each in viewer.get("jobs?by_cause=true").json["causes"]],
                         [(7, None, None), (1, None, None)])
        self.assertEqual(viewer.get(f"jobs?cause={outage['cause']}").status, 400)
        self.cli("job", "retry", "--cause", outage["cause"], "--yes")
        self.assertCountEqual(self.ids("--status", "pending"), jobs[:2])
        self.assertNotIn(outage["cause"], viewer.get("audit").text)

    def test_a_job_keeps_its_id_through_retries_and_is_listed_once(self):
        job = self.enqueue()
        for command in ("dead", "job", "dead"):
            self.work()
            self.assertEqual(self.cli_json(command, "retry", job, "--yes")["changed"], 1)
        [listed] = self.cli_json("job", "list")["jobs"]
        self.assertEqual([listed["id"], listed["status"], listed["generation"]], [job, "pending", 4])
        self.assertEqual(self.ids("--status", "failed"), [])
        shown = self.cli_json("job", "show", listed["delivery_id"])
        self.assertEqual([shown["id"], [each["generation"] for each in shown["failures"]]], [job, [1, 2, 3]])
        self.assertEqual([each["dispatch_id"] for each in self.errors(job)],
                         [each["dispatch_id"] for each in shown["failures"]])
        self.cli("job", "reschedule", job, "--available-at", "2090-01-01T00:00:00Z")
        self.assertEqual(self.cli_json("job", "show", job)["available_at"][:4], "2090")
        self.assertEqual(self.cli_json("job", "cancel", job)["status"], "cancelled")
        self.assertEqual(self.cli_json("job", "result", job)["id"], job)

    def test_a_search_finds_by_every_filter_in_pages_and_says_when_it_was_cut_short(self):
        wanted = self.enqueue("app.Invoices:send", "--unique-key=u-1", "--serial-key=s-1", "--aggregate=user/7",
                              "--queue", "mail", "--delay", "1h", payload=json.dumps({"name": "Müller 100%"}))
        others = self.enqueue_many("other", [{"name": f"n{n}"} for n in range(700)])
        for words in (["--name", "INVOICE"], ["--key", "u-1"], ["--key", "s-1"], ["--key", "7"], ["--key", "user/7"],
                      ["--payload-contains", "Müller"], ["--payload-contains", "%"], ["--queue", "mail"],
                      ["--status", "pending", "--job", "app.Invoices:send"]):
            self.assertEqual(self.ids(*words), [wanted], words)
        for words in (["--key", " "], ["--name", "_"], ["--status", "running"], ["--until", "1h"], ["--code", "x"]):
            self.assertEqual(self.ids(*words), [], words)

        api = self.start("serve")
        for query, cuts in (("limit=300", ["limit", "limit", None]), ("limit=1000&scan_timeout=0s", None)):
            pages = [api.get(f"jobs?{query}").json]
            while pages[-1]["next"]:
                pages.append(api.get(f"jobs?{query}&after={pages[-1]['next']}").json)
            self.assertEqual([job["id"] for page in pages for job in page["jobs"]], [*others[::-1], wanted])
            self.assertEqual([page["search"]["cut"] for page in pages], cuts or ["timeout", "timeout", None])
            self.assertEqual([0 < page["search"]["percent"] < 100 for page in pages[::2]], [True, False])

    def test_an_action_is_counted_first_and_changes_only_its_selection(self):
        dead = self.enqueue_many("bill", [{"bad": n} for n in range(12)], "--retry-delays", "none")
        backing_off, other = self.enqueue(retries="1h"), self.enqueue("ship")
        delayed = self.enqueue("bill", "--queue", "later", "--delay", "1h")
        self.work(unfinished=1)
        selection = "--job", "bill", "--error-contains", "tax number"

        self.assertIn("13 jobs in total", self.cli("job", "retry", *selection, "--dry-run"))
        self.assertIn("--yes", self.cli("job", "retry", *selection, code=64))
        self.assertIn("--key is empty", self.cli("job", "cancel", "--key", "", "--yes", code=64))
        self.assertIn("has failed or waits for a retry", self.cli("job", "retry", delayed, code=65))
        (self.folder / "fixed").touch()
        first = self.cli_json("job", "retry", *selection, "--yes", "--limit", "5")
        self.assertEqual(self.ids("--status", "failed"), [other, *dead[:4:-1]])
        rest = self.cli_json("job", "retry", *selection, "--yes", "--after", first["next"])
        self.assertEqual([first["changed"], rest["changed"], rest["next"]], [5, 8, None])
        self.work()
        self.assertEqual(self.ids("--status", "completed"), [backing_off, *dead[::-1]])

        first = self.cli_json("job", "rerun", "--job", "bill", "--yes", "--limit", "10")
        self.work()
        rest = self.cli_json("job", "rerun", "--job", "bill", "--yes", "--after", first["next"])
        self.assertEqual([first["changed"], rest["changed"], rest["next"]], [10, 3, None])
        self.assertEqual(self.cli_json("job", "cancel", "--status", "pending", "--yes", "--reason", "r")["changed"], 4)
        self.assertEqual(self.audit()[-1][1:], ("job_cancel", delayed, "r"))

    def test_a_job_runs_again_with_its_payload_and_options_unless_its_unique_key_is_taken(self):
        job = self.enqueue("bill", "--unique-key", "u", "--serial-key", "s", "--priority", "4", "--aggregate", "user/1",
                           "--header", "tenant=a", "--timeout", "9s", payload='{"é":1}', retries="3s")
        self.cli("job", "cancel", job)
        [copy] = self.cli_json("job", "rerun", job)["new_ids"]
        before, after = (self.cli_json("job", "show", each) for each in (job, copy))
        same = "job", "queue", "unique_key", "serial_key", "priority", "aggregate", "timeout_ms", "retry_delays_ms"
        self.assertEqual([after[field] for field in (*same, "status")], [*(before[field] for field in same), "pending"])
        self.assertEqual(len(set(self.sql("SELECT type, payload, headers FROM outbox_events"))), 1)
        self.assertEqual(self.cli_json("status")["events"]["unrouted"], 0)
        self.assertIn("same unique key", self.cli_json("job", "rerun", job)["detail"])

    def test_schedules_are_paged_and_show_their_last_jobs(self):
        for name in ("Digest:1", "digest:2", "other"):
            self.cli("schedule", "set", name, "--cron", "0 0 1 1 *", "--job", "bill", "--payload", BAD,
                     "--retry-delays", "none")
        _, *jobs = (self.cli_json("schedule", "run", name)["job_id"] for name in ("other", "digest:2", "digest:2"))
        self.sql("UPDATE outbox_job_schedules SET last_job_id = ? WHERE name = 'digest:2'", jobs[-1])
        self.work()
        api = self.start("serve")

        first = api.get("schedules?page=true&limit=1&name=DIGEST").json
        rest = api.get(f"schedules?page=true&limit=1&name=DIGEST&after={first['next']}").json
        self.assertEqual([(each["schedule"], each["last_job_status"], each["last_job_code"])
                          for each in first["schedules"] + rest["schedules"]],
                         [("Digest:1", None, None), ("digest:2", "failed", "exception")])
        self.assertIsNone(rest["next"])
        self.assertEqual([(job["id"], job["status"]) for job in api.get("schedules/digest:2").json["jobs"]],
                         [(job, "failed") for job in jobs[::-1]])
        self.cli("job", "retry", jobs[-1])
        self.assertEqual(api.get("schedules/digest:2").json["last_job_status"], "pending")
        self.assertEqual(api.get("schedules/digest").status, 404)


class Roles(Base):
    def test_a_worker_stores_errors_that_a_monitor_cannot_read(self):
        self.cli("migrate", "--grants")
        job = self.enqueue()
        self.act_as(self.login("worker"))
        self.work()
        self.assertFalse(self.may(self.connect(self.login("monitor")), "SELECT message FROM outbox_job_errors"))
        self.act_as(self.login("operator"))
        self.assertEqual(len(self.errors(job)), 1)
        self.cli("job", "retry", job)
        self.cli("job", "cancel", "--all", "--yes")
        self.assertEqual(self.cli_json("job", "rerun", job)["changed"], 1)


class Complaining(Receiver.Handler):
    def answer(self, status):
        self.send_response(status)
        self.send_header("Content-Length", "16")
        self.end_headers()
        self.wfile.write(b"no such customer")


class OnSqlite(Incident, Deployment):
    def test_the_output_of_a_command_and_the_response_of_an_endpoint_are_its_error(self):
        self.receiver.RequestHandlerClass, self.receiver.status = Complaining, Receiver.REJECT
        for handler, message, stack in (
                (["--exec", "sh", "-c", "echo one; echo two >&2; exit 1"], "two", "one\ntwo"),
                (["--http", self.receiver.url], "no such customer", "")):
            job = self.enqueue()
            self.work(*handler)
            self.assertEqual([(each["message"], each["stack"]) for each in self.errors(job)], [(message, stack)])

    def test_a_received_message_has_its_latest_error_for_operators_only(self):
        self.environment["POSTRIDER_RECEIVE_WEBHOOK_SECRETS"] = self.environment["HOOK_SECRET"]
        for keeps in ("true", "false"):
            self.environment["POSTRIDER_WORKER_KEEP_ERRORS"] = keeps
            receiver = self.start("receive", "--listen", "127.0.0.1:0", "--consumer", "crm", "--retry-delays", "1ms",
                                  *STDIO)
            self.assertEqual(self.send_webhook(receiver, keeps, BAD).status, 200)
            eventually(lambda: {status for status, in self.sql("SELECT status FROM inbox_messages")} == {"failed"})
            self.assertEqual(receiver.stop(), 0)
            self.assertNotIn("c4n4ry", receiver.log.read_text())

        api = self.start("serve")
        self.assertEqual([[each["message"] for each in api.post(f"inbox/{number}/errors").json["errors"]]
                          for number in (1, 2)], [[f"No Tax Number in {BAD} [2J"], []])
        self.assertEqual(self.audit()[0][1:3], ("error_view", "inbox 1"))
        self.assertIn("No Tax Number", self.cli("inbox", "show", "1"))
        api.token = self.tokens["viewer"]
        self.assertEqual(api.post("inbox/1/errors").status, 403)
        self.assertNotIn("c4n4ry", api.get("inbox/1").text + api.get("inbox").text)

    def send_webhook(self, receiver, name, body):
        key, now = base64.b64decode(self.environment["HOOK_SECRET"].removeprefix("whsec_")), str(int(time.time()))
        signature = base64.b64encode(hmac.digest(key, f"{name}.{now}.{body}".encode(), "sha256")).decode()
        return Client(receiver.started["from"]).request("POST", "/", body, {
            "webhook-id": name, "webhook-timestamp": now, "webhook-signature": f"v1,{signature}"})

    def test_a_change_of_a_queue_that_nothing_has_is_refused(self):
        self.configure(JOB_ROUTE)
        self.enqueue("send", "--queue", "mail")
        for words in (["pause", "mial"], ["limit", "mial", "1/1s"], ["resume", "mial"]):
            self.assertIn("has the queue 'mial'. Did you mean mail?", self.cli("queue", *words, code=65))
        for words in (["mail"], ["parcels"], ["mial", "--in-advance"]):
            self.cli("queue", "pause", *words)
        first = self.cli_json("queue", "list", "--page", "--limit", "2")
        rest = self.cli_json("queue", "list", "--page", "--after", first["next"])
        self.assertEqual([[each["queue"] for each in page["queues"]] for page in (first, rest)],
                         [["mail", "mial"], ["parcels"]])

    def test_sagas_are_paged_although_they_have_started_at_the_same_time(self):
        self.configure(SAGA_ROUTE)
        sagas = sorted((self.start_saga(key) for key in range(3)), reverse=True)
        self.sql("UPDATE saga_instances SET started_at = ?", LONG_AGO)
        first = self.cli_json("saga", "list", "--page", "--limit", "2")
        rest = self.cli_json("saga", "list", "--page", "--after", first["next"])
        self.assertEqual(([each["id"] for each in first["sagas"] + rest["sagas"]], rest["next"]), (sagas, None))

    def test_the_timer_of_a_declared_saga_cannot_be_discarded(self):
        self.configure(SAGA_ROUTE)
        saga = self.start_saga(1)
        self.cli("relay")
        [(timer,)] = self.sql("SELECT id FROM outbox_deliveries WHERE status = 'pending' LIMIT 1")
        self.assertIn(f"postrider saga cancel {saga}", self.cli("deliveries", "discard", timer, code=65))

    def test_a_payload_that_only_looks_like_json_is_refused(self):
        for command in (["emit", "--type", "a"], ["job", "enqueue", "a"]):
            self.assertIn("not valid JSON", self.cli(*command, "--payload", "{id:1}", code=65))
            self.cli(*command, "--payload", "{id:1}", "--content-type", "text/plain")
        self.assertEqual(self.sql("SELECT content_type FROM outbox_events"), [("text/plain",)] * 2)


class OnPostgres(Incident, Roles, servers.Postgres):
    pass


class OnMariadb(Incident, servers.Mariadb):
    pass


class OnMysql(Incident, Roles, servers.Mysql):
    pass
