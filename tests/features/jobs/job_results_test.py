"""Results are payload data, and the command line has the job operations of the clients."""

import json

import servers
from harness import Deployment, Receiver, eventually

ANSWER = """printf '%s' '{"outcome":"done","result":"{\\"card\\":\\"c4n4ry\\"}"}' >&$POSTRIDER_RESULT_FD"""
WORKER = "worker", "--queue", "default", "--exec", "bash", "-c", ANSWER
SECRET = '{"card":"c4n4ry"}'


class Results:
    def enqueue(self, *words):
        return self.cli("job", "enqueue", "app.tasks:charge", *words).strip()

    def await_completion(self, job):
        eventually(lambda: self.cli_json("job", "show", job)["status"] == "completed")
        return self.cli_json("job", "show", job)

    def test_a_result_is_hidden_from_viewers_and_is_erased_and_purged(self):
        erased, purged = self.enqueue("--aggregate", "user/1"), self.enqueue()
        self.assertIn("pending", self.cli("job", "result", erased, code=75))
        worker, api = self.start(*WORKER), self.start("serve")
        for job in (erased, purged):
            self.assertEqual(self.cli("job", "result", job, "--wait", "1m"), SECRET + "\n")
        self.assertEqual(api.post(f"jobs/{erased}/result").json["result"], SECRET)
        self.assertIn(("result_view", erased), [row[1:3] for row in self.audit()])
        api.token = self.tokens["viewer"]
        self.assertEqual(api.post(f"jobs/{erased}/result").status, 403)
        self.assertEqual(worker.stop(), 0)
        self.assertNotIn("c4n4ry", api.get(f"jobs/{erased}").text + api.get("jobs").text + worker.log.read_text())

        self.cli("erase", "--aggregate", "user/1", "--yes")
        self.assertEqual([self.cli_json("job", "result", job)["result"] for job in (erased, purged)], [None, SECRET])
        eventually(lambda: self.cli("purge", "--events", "--older-than", "1s")
                   and not self.sql("SELECT 1 FROM outbox_events"), interval=0.5)
        self.assertEqual(self.sql("SELECT result FROM outbox_job_results"), [])

    def test_a_batch_is_enqueued_whole_or_not_at_all(self):
        lines = self.folder / "lines"
        lines.write_text('{"n":1}\n\n{"n":\n')
        self.assertIn("line 3", self.cli("job", "enqueue", "a", "--payloads", "@lines", code=65))
        lines.write_text('{"n":1}\r\n\n{"n":2}')
        jobs = self.enqueue("--payloads", "@lines", "--backoff", "1s,5s", "--max-attempts", "5", "--serial-key", "k")
        self.assertEqual([job["id"] for job in self.cli_json("job", "list")["jobs"]], jobs.split()[::-1])
        self.assertEqual(self.sql("SELECT DISTINCT retry_delays, serial_limit FROM outbox_deliveries"),
                         [("[1000,2000,4000,5000]", 1)])
        self.assertEqual(self.cli_json("status")["events"]["unrouted"], 0)

    def test_a_job_that_no_worker_knows_is_reported_at_once_and_then_fails_the_check(self):
        self.enqueue()
        self.cli("job", "enqueue", "app.tasks:chrage")
        (self.folder / "handler.py").write_text("""if True:
            import json, sys
            print('\\x1e{"type":"hello","protocol":1}', flush=True)
            for frame in map(json.loads, sys.stdin):
                if frame["type"] == "run":
                    unknown = {"outcome": "snooze", "code": "no_handler", "delay_ms": 15000}
                    answer = {"outcome": "done", "result": 17} if frame["job"].endswith("charge") else unknown
                    print("\\x1e" + json.dumps({"type": "result", "id": frame["id"]} | answer), flush=True)""")
        worker = self.start("worker", "--queue", "default", "--stdio", "python3", "handler.py")
        self.assertIn("not JSON", worker.await_record("result_dropped")["detail"])
        eventually(lambda: "Did you mean app.tasks:charge?" in self.cli("status"))
        self.sql("UPDATE outbox_deliveries SET snoozes = 4 WHERE job = 'app.tasks:chrage'")
        self.assertIn("unknown_jobs_blocked", self.cli("check", code=1))

    def test_any_repeated_refusal_fails_the_check_but_a_snooze_or_a_retry_does_not(self):
        for job in ("refused", "snoozes", "retries", "yields"):
            self.cli("job", "enqueue", job)
        (self.folder / "handler.py").write_text("""if True:
            import json, sys
            print('\\x1e{"type":"hello","protocol":1}', flush=True)
            answers = {"refused": {"code": "new_reason"}, "snoozes": {}, "retries": {"outcome": "retry"},
                       "yields": {"code": "long_turn", "delay_ms": 999}}
            for frame in map(json.loads, sys.stdin):
                if frame["type"] == "run":
                    snooze = {"type": "result", "id": frame["id"], "outcome": "snooze", "delay_ms": 30000}
                    print("\\x1e" + json.dumps(snooze | answers[frame["job"]]), flush=True)""")
        self.start("worker", "--queue", "default", "--stdio", "python3", "handler.py")
        eventually(lambda: not self.sql("SELECT job FROM outbox_deliveries WHERE snoozes + attempts = 0"))
        self.sql("UPDATE outbox_deliveries SET snoozes = 4 WHERE job <> 'refused'")
        self.cli("check")
        self.sql("UPDATE outbox_deliveries SET snoozes = 4")
        self.assertRegex(self.cli("check", code=1), "(?s)refused_jobs_blocked +1 .*--job refused --code new_reason")
        self.sql("UPDATE outbox_deliveries SET failure_code = 'newer_saga' WHERE job = 'refused'")
        self.assertRegex(self.cli("check", code=1), "(?s)refused_jobs_blocked +1 .*Deploy that code again")


class Roles:
    def test_a_worker_stores_results_that_a_monitor_cannot_read(self):
        self.cli("migrate", "--grants")
        job = self.enqueue()
        self.act_as(self.login("worker"))
        self.start(*WORKER)
        self.act_as(self.login("monitor"))
        eventually(lambda: self.sql("SELECT 1 FROM outbox_job_results"))
        self.cli("job", "result", job, code=77)


class Echo(Receiver.Handler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["payload"].encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class OnSqlite(Results, Deployment):
    def test_the_json_body_of_an_endpoint_is_the_result(self):
        self.receiver.RequestHandlerClass = Echo
        self.start("worker", "--queue", "default", "--http", self.receiver.url)
        for body, code, result in ((SECRET, "", SECRET), ("OK", "", None), ("{oops", "result_not_json", None)):
            job = self.enqueue("--content-type", "text/plain", "--payload", body)
            self.assertEqual(self.cli_json("job", "result", job, "--wait", "1m"),
                             {"id": job, "status": "completed", "code": code, "result": result})


class OnPostgres(Results, Roles, servers.Postgres):
    pass


class OnMariadb(Results, servers.Mariadb):
    pass


class OnMysql(Results, Roles, servers.Mysql):
    pass
