"""The admin API against its OpenAPI document and against the command line."""

import http.client
import json
import signal

from harness import JOB_ROUTE, LONG_AGO, SAGA_ROUTE, SCHEDULE, SOURCE, Client, Deployment, eventually

SAGA_CHANGES = ["retry-step", "skip-step", "signal", "answer", "cancel", "compensate", "abandon", "migrate", "resume"]
SAGA_REPAIRS = [f"sagas/{{id}}/{each}" for each in SAGA_CHANGES] + ["sagas/repair"]  # They have tests of their own.
NOT_IN_THE_AUDIT = ["sagas/{id}/replies", "events/match", "routes/{name}/test"]


def next_event(stream):
    """None after a comment, which the server sends while nothing changes."""
    lines = []
    while line := stream.readline().strip():
        lines.append(line.partition(b":")[2])
    return json.loads(b"".join(lines) or "null")


def without_ages(value):
    if isinstance(value, dict):
        return {key: without_ages(each) for key, each in value.items() if "age_ms" not in key}
    return [without_ages(each) for each in value] if isinstance(value, list) else value


class Api(Deployment):
    def populate(self):
        """Returns the id or name of one member of each collection."""
        self.configure(JOB_ROUTE + SCHEDULE + SCHEDULE.replace("leap", "old"))
        letter = self.make_dead_letters(2)[0]
        self.configure(JOB_ROUTE + SCHEDULE + SAGA_ROUTE)
        saga = self.start_saga(1)
        self.store_failed_message("m1")
        self.store_failed_message("m2")
        self.sql("""INSERT INTO outbox_targets (destination, target, state, reason, event_id, moved_to, since)
                    VALUES ('telegram:1', '-42', 'dead', 'blocked', '', '', ?)""", LONG_AGO)
        job = self.cli_json("job", "enqueue", "ship", "--queue", "parcels", "--delay", "1h")
        self.emit()
        self.sql("UPDATE outbox_events SET routed_at = created_at WHERE seq = (SELECT max(seq) FROM outbox_events)")
        self.cli("replay", "--route", "orders", "--yes")
        return {"replays": "1", "events": letter["event_id"], "deliveries": letter["id"], "dead": letter["id"],
                "jobs": job["id"], "sagas": saga, "inbox": "1"}

    def test_every_documented_get_answers_as_its_command_does(self):
        ids = self.populate()
        api = self.start("serve")
        for method, path, operation in api.endpoints():
            if method != "GET":
                continue
            with self.subTest(path):
                id_ = [ids[path.split("/")[3]]] if "{id}" in path else []
                if path.endswith("schedules/{name}"):
                    path, id_ = path.replace("{name}", "{id}"), ["leap"]
                if path.endswith("/graph"):
                    path, id_ = path + "?name={id}", ["place_order"]
                answer = api.get(path.replace("{id}", "".join(id_)))
                self.assertEqual(answer.status, 200, answer.text)
                self.assertIn(answer.headers.get_content_type(), operation["responses"]["200"]["content"])
                # These two exit with 1 when they find something.
                if operation.get("x-command") not in (None, "check", "doctor"):
                    printed = self.cli_json(*operation["x-command"].split(), *id_)
                    self.assertEqual(without_ages(answer.json), without_ages(printed))

    def test_every_documented_post_acts_and_is_audited_under_the_name_of_the_token(self):
        ids = self.populate()
        [pending] = self.sql("""INSERT INTO outbox_deliveries (id, event_seq, event_id, route, status, retry_delays,
                                  available_at)
                                SELECT id, seq, id, 'other', 'pending', '[]', created_at FROM outbox_events
                                WHERE seq = 1 RETURNING id""")[0]
        self.cli("schedule", "set", "sync:17", "--cron", "@daily")
        self.cli("emit", "--type", "nobody.asks")
        self.sql("""INSERT INTO outbox_deliveries (id, event_seq, event_id, route, status, available_at)
                    SELECT id, seq, id, '', 'held', created_at FROM outbox_events WHERE type = 'nobody.asks'""")
        api = self.start("serve")
        calls = [
            ("events/discard", "", {"type": ["nobody.*"], "yes": True}, "events_discard"),
            ("deliveries/{id}/retry", pending, {}, "delivery_retry"),
            ("deliveries/{id}/discard", pending, {}, "delivery_discard"),
            ("events/{id}/payload", ids["events"], {}, "payload_view"),
            ("events/{id}/excerpts", ids["events"], {}, "excerpt_view"),
            ("routes/{name}/send-test", "orders", {}, "route_test"),
            ("dead/retry", "", {"ids": [ids["dead"]], "yes": True}, "dead_retry"),
            ("dead/discard", "", {"route": "orders", "yes": True}, "dead_discard"),
            ("routes/{name}/pause", "orders", {}, "route_pause"),
            ("routes/{name}/resume", "orders", {}, "route_resume"),
            ("replays/start", "", {"route": "orders", "since": "1h", "rate": 5, "yes": True}, "replay"),
            ("replays/{id}/cancel", "1", {}, "replay_cancel"),
            ("replays/{id}/resume", "1", {"skip_failed": True}, "replay_resume"),
            ("jobs/{id}/reschedule", ids["jobs"], {"delay": "2h"}, "job_reschedule"),
            ("jobs/{id}/result", ids["jobs"], {}, "result_view"),
            ("jobs/{id}/errors", ids["jobs"], {}, "error_view"),
            ("inbox/{id}/errors", "1", {}, "error_view"),
            ("sagas/{id}/errors", ids["sagas"], {}, "error_view"),
            ("sagas/{id}/values", ids["sagas"], {}, "result_view"),
            ("jobs/search", "", {"payload_contains": "a"}, "job_search"),
            ("jobs/retry", "", {"error_contains": "a", "yes": True}, "job_search"),
            ("jobs/discard", "", {"error_contains": "a", "yes": True}, "job_search"),
            ("jobs/{id}/cancel", ids["jobs"], {}, "job_cancel"),
            ("jobs/rerun", "", {"ids": [ids["jobs"]]}, "job_rerun"),
            ("jobs/cancel", "", {"queue": "parcels", "yes": True}, "job_cancel"),
            ("jobs/enqueue", "", {"name": "ship", "queue": "parcels", "priority": -1}, "job_enqueue"),
            ("inbox/retry", "", {"ids": [1]}, "inbox_retry"),
            ("inbox/discard", "", {"ids": [2]}, "inbox_discard"),
            ("targets/revive", "", {"target": -42, "destination": "telegram:1"}, "target_revive"),
            ("queues/{name}/pause", "parcels", {}, "queue_pause"),
            ("queues/{name}/resume", "parcels", {}, "queue_resume"),
            ("queues/{name}/limit", "parcels", {"rate": "5/1m"}, "queue_limit"),
            ("schedules/{name}/run", "leap", {}, "schedule_run"),
            ("schedules/{name}/pause", "leap", {}, "schedule_pause"),
            ("schedules/{name}/resume", "leap", {}, "schedule_resume"),
            ("schedules/{name}/delete", "sync:17", {}, "schedule_delete"),
            ("schedules/{name}/forget", "old", {}, "schedule_forget"),
            ("events/emit", "", {"type": "a"}, "emit"),
            ("sagas/purge", "", {"older_than": "1d"}, "saga_purge"),
            ("migrate", "", {}, "migrate"),
        ]
        for path, member, parameters, action in calls:
            self.assertTrue(api.post(path.format(id=member, name=member), **parameters).json)
            self.assertEqual(self.audit()[-1][:2], ("the-admin", action))
        erased = api.post("erase", older_than="1ms", yes=True)
        self.assertEqual(erased.status, 503)
        self.assertRegex(erased.text, "events? erased.*not finished")
        self.assertEqual(self.audit()[-1][:2], ("the-admin", "erase"))
        eventually(lambda: api.post("purge", events=True, older_than="1s").json
                   and self.audit()[-1][:2] == ("the-admin", "purge"), interval=0.3)

        self.assertEqual({path for method, path, _ in api.endpoints() if method == "POST"},
                         {f"/api/v1/{call[0]}" for call in calls}
                         | {f"/api/v1/{path}" for path in ["erase", "purge", *SAGA_REPAIRS, *NOT_IN_THE_AUDIT]})

    def test_the_audit_the_inbox_and_sagas_are_filtered_by_time(self):
        self.configure(SAGA_ROUTE)
        self.start_saga(1)
        self.store_failed_message("m1")
        self.sql("""WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1503)
                    INSERT INTO postrider_audit (at, who, action, object, reason)
                    SELECT iif(i <= 3, ?, '2021-01-01T00:00:00.000000Z'), 'ann', 'purge', i, '' FROM n""", LONG_AGO)
        api = self.start("serve")
        first = api.get("audit?until=2020-06-01T00:00:00Z&limit=2").json
        rest = api.get(f"audit?until=2020-06-01T00:00:00Z&limit=2&after={first['next']}").json
        self.assertEqual([each["object"] for each in first["records"] + rest["records"]], ["3", "2", "1"])
        self.assertIsNone(rest["next"])
        self.assertEqual([each["action"] for each in api.get("audit?since=1h").json["records"]], ["migrate"])
        self.assertEqual([len(api.get(f"inbox?{bound}=1h").json["messages"]) for bound in ("since", "until")], [0, 1])
        self.assertEqual([len(api.get(f"sagas?{bound}=1h").json) for bound in ("since", "until")], [1, 0])

    def test_repairs_of_a_saga_stand_in_its_history_under_the_name_of_the_token(self):
        self.configure(SAGA_ROUTE)
        sagas = [self.start_saga(key) for key in range(3)]
        api = self.start("serve")
        for saga, change, parameters in [
            (0, "retry-step", {"step": "stock"}), (0, "skip-step", {"step": "stock"}),
            (0, "answer", {"outcome": "ok", "step": "payment"}), (0, "signal", {"step": "packing"}),
            (0, "abandon", {}), (1, "cancel", {}), (2, "compensate", {}),
        ]:
            history = api.post(f"sagas/{sagas[saga]}/{change}", reason="asked", **parameters).json["history"]
            self.assertIn("the-admin", [each["actor"] for each in history], change)
            action = {"answer": "answer_ok"}.get(change, change.replace("-", "_"))
            self.assertEqual(self.audit()[-1], ("the-admin", f"saga_{action}", sagas[saga], "asked"))
            self.cli("relay")

        self.assertIn("written as code", api.post(f"sagas/{sagas[1]}/signal", step="packing", value="1").text)
        self.assertIn("one saga at a time", api.post("sagas/repair", action="abandon", saga="place_order", stuck=True).text)
        self.assertEqual(api.post(f"sagas/{sagas[0]}/resume").json["state"], "abandoned")  # nothing is held
        self.assertIn("no such saga definition", api.post(f"sagas/{sagas[1]}/migrate", to=2).text)
        self.assertIn("1 saga deleted", api.post("sagas/purge", older_than="1ms").json["message"])

    def test_a_search_by_header_is_refused_to_a_viewer_unless_a_setting_allows_it(self):
        self.emit(headers='{"pin": "7"}')
        refusal = Client(self.start("serve").url, self.tokens["viewer"]).get("events?header=pin%3D7")
        self.assertEqual(refusal.status, 403)
        self.assertIn("viewers_search_headers", refusal.text)
        self.configure(admin="viewers_search_headers = true")
        viewer = Client(self.start("serve").url, self.tokens["viewer"])
        for query in ("header=pin%3D7", "search=7"):
            self.assertEqual(len(viewer.get(f"events?{query}").json["events"]), 1)

    def test_an_empty_database_is_migrated_and_takes_an_event_but_no_file_of_the_daemon(self):
        self.cli("migrate", "--down-to", "0", "--yes")
        api = self.start("serve")
        self.assertIn("The tables are ready", api.post("migrate").json["message"])
        for payload in ("@postrider.toml", "-"):
            self.assertEqual(api.post("events/emit", type="a", payload=payload).status, 400)
            self.assertEqual(api.post("jobs/enqueue", name="a", queue="b", payload=payload).status, 400)

        for payload in ("{}", "[1, 2]", "[]", "[@postrider.toml]", '"@postrider.toml"'):
            event = api.post("events/emit", type="a", payload=payload, content_type="text/plain").json["message"]
            self.assertEqual(api.post(f"events/{event}/payload").json["payload"], payload)

    def open_stream(self, api):
        with api.connect() as line:
            line.sendall(f"GET /api/v1/overview HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n"
                         f"Authorization: Bearer {api.token}\r\n\r\n".encode())
            stream = self.enterContext(http.client.HTTPResponse(line))
        stream.begin()
        return stream

    def test_a_stream_pushes_changes_until_its_token_is_revoked(self):
        api = self.start("serve")
        api.await_metric("stored_events", 0)
        stream = self.open_stream(api)
        self.assertEqual(next_event(stream)["status"]["events"]["total"], 0)
        self.emit()
        eventually(lambda: (event := next_event(stream)) and event["status"]["events"]["total"] == 1)

        self.entries.pop()
        self.configure()
        api.process.send_signal(signal.SIGHUP)

        eventually(lambda: stream.read1() == b"")
        self.assertEqual(self.open_stream(api).status, 401)

    def test_streams_are_bounded_and_hold_up_neither_scrapes_nor_a_stop(self):
        self.environment["POSTRIDER_METRICS_SAMPLE_INTERVAL"] = "1m"
        api = self.start("serve")
        streams = [self.open_stream(api) for _ in range(17)]
        self.assertEqual([each.status for each in streams], [200] * 16 + [503])
        self.assertEqual(api.get("/metrics").status, 200)

        streams[0].close()

        eventually(lambda: self.open_stream(api).status == 200, interval=0.5)
        self.assertEqual(api.stop(), 0)

    def test_a_posted_reply_moves_a_declared_saga_on(self):
        self.configure(f"""
            [[routes]]
            name = "sagas"
            events = ["order.placed", "saga.*"]
            to = "sagas:{SOURCE}/examples/python/declared_saga/sagas.toml"
            """)
        self.sql("INSERT INTO outbox_events (type, payload) VALUES ('order.placed', ?)", '{"order":1}')
        api = self.start("relay", "--loop")
        saga = eventually(lambda: api.get("sagas?key=1").json)[0]["id"]
        [(command_id,)] = self.sql("SELECT json_extract(headers, '$.saga-command-id') "
                                   "FROM outbox_events WHERE type = 'stock.reserve'")
        reply = {"command_id": command_id, "answer": "refused", "code": "out_of_stock"}

        self.assertEqual(api.post("sagas/unknown/replies", **reply).status, 422)
        self.assertEqual(api.post(f"sagas/{saga}/replies", **reply).json, {"accepted": True})

        [ended] = eventually(lambda: api.get("sagas?state=compensated").json)
        self.assertEqual(ended["failure_code"], "out_of_stock")

    def test_the_manual_lists_every_endpoint_with_its_role(self):
        manual = (SOURCE / "docs/reference/api.md").read_text()
        for method, path, operation in self.start("serve").endpoints():
            row = f"| `{method} {path}` | {operation['x-role']} |"
            self.assertTrue(row in manual, row)

    def test_the_curl_example_of_the_manual_works(self):
        self.make_dead_letters(1)
        self.environment |= {"ADMIN_URL": self.start("serve").url, "no_proxy": "*",
                             "TOKEN": self.tokens["operator"]}
        blocks = (SOURCE / "docs/operate/admin.md").read_text().split("```")
        script = next(block for block in blocks if "curl" in block).removeprefix("bash")

        self.assertRegex(self.run_program("sh", "-ec", script), '(?s)"failed".*"changed": 1')

    def test_lists_are_filtered_and_paged(self):
        ids = [self.emit(type="a b&c") for _ in range(3)]
        self.emit()
        api = self.start("serve")

        first = api.get("events?type=a+b%26c&limit=2").json
        second = api.get(f"events?type=a+b%26c&after={first['next']}").json

        self.assertEqual([each["id"] for each in first["events"] + second["events"]], ids[::-1])

    def test_mistakes_get_a_status_and_a_reason(self):
        api = self.start("serve")
        for answer, status, reason in [
            (api.get("events?limit=0"), 400, "limit"),
            (api.get("events?limit=1&limit=2"), 400, "once"),
            (api.get("events?type=%zz"), 400, "malformed"),
            (api.get("events?typ=x"), 400, "takes: [id, type"),
            (api.get("deliveries?due=maybe"), 400, "true or false"),
            (api.get("events?since=soon"), 422, "duration"),
            (api.get("events/01890a5d-ac96-774b-bcce-b302099a8057"), 404, "Not found"),
            (api.post("status"), 405, "method"),
            (api.post("routes/order/pause"), 422, "Did you mean orders?"),
            (api.post("queues/parcels/limit"), 400, "rate"),
            (api.request("POST", "purge", "{"), 400, "JSON"),
        ]:
            self.assertEqual(answer.status, status, answer.text)
            self.assertEqual(answer.headers["Content-Type"], "application/problem+json")
            self.assertIn(reason, answer.text)

    def test_the_history_tells_written_from_routed(self):
        api = self.start("serve")

        def has_seen(written, routed):
            return any((point["written_per_second"] > 0, point["routed_per_second"] > 0)
                       == (written, routed) for point in api.get("overview").json["history"])
        eventually(lambda: has_seen(False, False))
        eventually(lambda: self.emit() and has_seen(True, False), interval=0.2)
        samples = len(api.get("overview").json["history"])
        eventually(lambda: len(api.get("overview").json["history"]) > samples + 1)
        self.cli("relay")
        eventually(lambda: has_seen(False, True))
