"""Excerpts of failed attempts: who sees them, and what removes them, on every database."""

import servers
from harness import JOB_ROUTE, Client, Deployment, Receiver, eventually

RESPONSE = b"c4n4ry: no such customer\r\n\x1b[2J\xff\0" + b"x" * 10_000


class Complaining(Receiver.Handler):
    def answer(self, status):
        self.send_response(status)
        self.send_header("Content-Length", str(len(RESPONSE)))
        self.end_headers()
        self.wfile.write(RESPONSE)


class Excerpts:
    def setUp(self):
        super().setUp()
        self.receiver.RequestHandlerClass = Complaining
        self.configure(f"""{JOB_ROUTE}
            retry_delays = []
            [[routes]]
            name = "kept"
            events = ["order.*"]
            to = "{self.receiver.url}/hook"
            keep_excerpts = true
            [routes.http]
            plain_http = true
            allow = ["127.0.0.1"]
            statuses = ["400=rejected"]""")

    def fail_event(self, aggregate, status=Receiver.REJECT):
        self.receiver.status = status
        event = self.cli("emit", "--type", "order.placed", "--aggregate", aggregate, "--payload", "{}").strip()
        self.cli("relay")
        return event

    def excerpts_of(self, event):
        return self.cli_json("events", "excerpts", event)["excerpts"]

    def stored(self):
        return [row[0] for row in self.sql("SELECT event_id FROM outbox_excerpts ORDER BY event_seq")]

    def test_a_route_that_asks_keeps_the_response_which_only_operators_see_and_nobody_logs(self):
        self.assertEqual(self.excerpts_of(self.fail_event("order/0", Receiver.ACCEPT)), [])
        self.receiver.status = Receiver.REJECT
        event = self.cli("emit", "--type", "order.placed", "--payload", "{}").strip()
        relay = self.start("relay", "--loop", "--log-level", "debug")

        [excerpt] = eventually(lambda: self.excerpts_of(event))

        self.assertEqual((excerpt["route"], excerpt["code"]), ("kept", "http_400"))
        self.assertRegex(excerpt["text"], r"^c4n4ry: no such customer\n \[2J\? x{4000,4096}$")
        relay.await_record("delivery_failed", 2)
        viewer, operator = (Client(relay.url, self.tokens[role]) for role in ("viewer", "operator"))
        self.assertEqual(viewer.post(f"events/{event}/excerpts").status, 403)
        for path in (f"events/{event}", "dead", "deliveries", "routes", "status"):
            self.assertNotIn("c4n4ry", viewer.get(path).text)
        self.assertEqual(operator.post(f"events/{event}/excerpts").json, {"excerpts": [excerpt]})
        self.assertIn("events excerpts: 'x' is not a valid id", operator.post("events/x/excerpts").text)
        self.assertEqual(self.audit(), [("the-operator", "excerpt_view", event, "")])

        self.receiver.status = 422
        self.cli("dead", "retry", "--route", "kept", "--yes")
        eventually(lambda: [each["code"] for each in self.excerpts_of(event)] == ["http_422"])
        relay.stop()
        self.assertNotIn("c4n4ry", relay.log.read_text())

    def test_a_worker_keeps_output_and_responses_only_when_it_is_asked_to(self):
        script = ["--exec", "sh", "-c", "seq 3000; echo c4n4ry >&2; exit 1"]
        self.receiver.status = Receiver.REJECT
        for keep, handler, expected in [("false", script, None), ("true", script, "\n3000\nc4n4ry"),
                                        ("true", ["--http", self.receiver.url], "xxx")]:
            self.environment["POSTRIDER_WORKER_KEEP_EXCERPTS"] = keep
            event = self.cli("emit", "--type", "parcel.packed", "--payload", "{}").strip()
            self.cli("relay")
            worker = self.start("worker", "--queue", "parcels", *handler)
            worker.await_record("delivery_failed")
            worker.stop()

            self.assertEqual([(each["route"], each["text"][-len(expected or ""):]) for each in self.excerpts_of(event)],
                             [("ship", expected)] if expected else [])
            self.assertNotIn("c4n4ry", worker.log.read_text())

    def test_erase_and_purge_remove_excerpts(self):
        events = [self.fail_event(f"order/{number}") for number in range(3)]
        self.cli("erase", "--aggregate", "order/1", "--discard-dead")
        self.assertEqual(self.stored(), events)

        self.cli("erase", "--aggregate", "order/1", "--discard-dead", "--yes")

        self.assertEqual(self.stored(), [events[0], events[2]])
        letters = [each["id"] for each in self.cli_json("dead", "list") if each["event_id"] == events[2]]
        self.cli("dead", "discard", *letters, "--yes")
        eventually(lambda: self.cli("purge", "--events", "--older-than", "1s") and self.stored() == events[:1], 0.3)
        self.cli("erase", "--older-than", "1ms", "--discard-dead", "--yes")
        self.assertEqual(self.stored(), [])
        for file in self.folder.glob("app.db*"):
            self.assertFalse(b"c4n4ry" in file.read_bytes(), file)

    def test_without_the_table_keeping_reading_and_erasing_ask_for_a_migration(self):
        event = self.fail_event("order/1", Receiver.ACCEPT)
        self.sql("DROP TABLE outbox_excerpts")

        self.assertIn("postrider migrate", self.cli("relay", code=78))
        self.assertIn("postrider migrate", self.cli("events", "excerpts", event, code=78))
        self.assertIn("postrider migrate", self.cli("erase", "--aggregate", "order/1", "--yes", code=78))


class OnSqlite(Excerpts, Deployment):
    pass


class OnPostgres(Excerpts, servers.Postgres):
    pass


class OnMariadb(Excerpts, servers.Mariadb):
    pass


class OnMysql(Excerpts, servers.Mysql):
    pass
