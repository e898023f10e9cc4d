"""`route test`, `doctor --deep`, and routing by aggregate type and headers.

The conformance suite checks RabbitMQ and Kafka, and aws_test.py checks SQS and SNS.
"""

import json
import socket
import subprocess
import sys

import redis

from harness import JOB_ROUTE, PATIENCE, SOURCE, Client, Deployment, eventually, need

BY_CONTENT = """
    [[routes]]
    name = "europe"
    events = ["sale.*"]
    aggregate_types = ["order", "refund"]
    match_headers = ["region=eu", "region=uk", "tier=*"]
    to = "file:europe.jsonl"
    [[routes]]
    name = "ship-eu"
    events = ["parcel.*"]
    match_headers = ["region=eu"]
    job = "ship"
    queue = "parcels"
    [[routes]]
    name = "ship-us"
    events = ["parcel.*"]
    match_headers = ["region=us"]
    job = "ship"
    queue = "parcels"
    """


def unused_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


class Routes(Deployment):
    def route_to(self, url, more=""):
        self.configure(f'[[routes]]\nname = "out"\nevents = ["out.*"]\nto = "{url}"\n{more}')

    def check(self, *words, code=0):
        """The one result of testing the route `out`."""
        output = self.cli("route", "test", "out", *words, "--format", "json", code=code)
        self.assertNotIn("c4n4ry", output)
        [result] = json.loads(output)["tests"]
        self.assertEqual(result["status"] == "failed", code == 1)
        return f"{result['code']} {result['detail']}"

    def serve(self, *words, ready):
        log = self.folder / "server.log"
        with log.open("w") as output:
            server = subprocess.Popen(words, cwd=self.folder, stdout=output, stderr=output)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        eventually(lambda: ready in log.read_text())

    def make_certificate(self):
        self.run_program(need("openssl"), *"""req -x509 -nodes -newkey ec -subj /CN=localhost -keyout key.pem
            -pkeyopt ec_paramgen_curve:P-256 -addext subjectAltName=IP:127.0.0.1 -out cert.pem""".split())

    def test_http_is_only_connected_to_unless_an_event_is_sent(self):
        self.assertIn("Connected to 127.0.0.1", self.cli("route", "test", "orders"))
        self.assertEqual((self.receiver.accepted, self.audit()), ([], []))

        self.cli("route", "test", "orders", "--send", "--payload", "[1]", "--operator", "ann", "--reason", "new hook")
        self.receiver.status = 400
        self.assertIn("answered 400", self.cli("route", "test", "orders", "--send", code=1))

        self.assertEqual(self.receiver.accepted, ["[1]"])
        self.assertEqual(self.audit()[0], ("ann", "route_test", "orders", "new hook"))
        self.assertEqual(self.sql("SELECT * FROM outbox_events"), [])
        self.route_to(f"http://127.0.0.1:{unused_port()}/", '[routes.http]\nplain_http = true\nallow = ["127.0.0.1"]')
        self.assertIn("the connection failed", self.check(code=1))

    def test_variables_in_an_address_are_shown_as_they_were_written(self):
        self.environment["HOOK_HOST"] = f"127.0.0.1:{unused_port()}"
        self.route_to("http://${HOOK_HOST}/in", '[routes.http]\nplain_http = true\nallow = ["127.0.0.1"]')
        self.cli("emit", "--type", "out.sent", "--aggregate", "out/1", "--payload", "{}")
        self.cli("relay", code=75)

        [tested] = json.loads(self.cli("route", "test", "out", "--format", "json", code=1))["tests"]
        [health] = self.cli_json("status")["route_health"]

        self.assertEqual([tested["to"], health["address"]], ["http://${HOOK_HOST}/in"] * 2)

    def test_config_shows_the_keys_and_defaults_that_the_destination_declares(self):
        for url, table, on_failed in [("smtps://127.0.0.1", "mail", "skip"), ("telegram:1:a", "telegram", "skip"),
                                      ("arn:aws:sqs:eu-west-1:123456789012:q", "aws", "halt"),
                                      ("rediss+sentinel://127.0.0.1/main", "redis", "halt")]:
            self.route_to(url)
            values = {each["key"]: each["value"] for each in self.cli_json("config", "show")}
            tables = {key.split(".")[2] for key in values if key.startswith("routes.out.") and key.count(".") == 3}
            self.assertEqual((tables, values["routes.out.on_failed"]), ({table}, f'"{on_failed}"'))

    def test_all_routes_are_tested_without_a_name_and_by_a_deep_doctor(self):
        self.route_to("file:out/events.jsonl", JOB_ROUTE)

        report = json.loads(self.cli("route", "test", "--format", "json", code=1))

        self.assertEqual([each["status"] for each in report["tests"]], ["ok", "failed", "not_tested"])
        self.assertNotIn("route_test_failed", self.cli("doctor", "--format", "json"))
        findings = json.loads(self.cli("doctor", "--deep", "--format", "json", code=1))["findings"]
        self.assertEqual([each["subject"] for each in findings if each["code"] == "route_test_failed"], ["route out"])
        (self.folder / "out").mkdir()
        self.assertIn("route out", self.cli_json("doctor", "--deep")["facts"])
        self.assertEqual(list((self.folder / "out").iterdir()), [])
        self.assertIn("Did you mean orders?", self.cli("route", "test", "order", code=65))
        self.assertIn("job enqueue", self.cli("route", "test", "ship", "--send", code=65))
        self.cli("route", "test", "--send", code=64)
        self.cli("route", "test", "--timeout", "0s", code=64)

    def test_redis_over_tls_needs_the_ca_the_password_and_the_stream(self):
        self.make_certificate()
        port = unused_port()
        self.serve(need("redis-server"), *f"""--bind 127.0.0.1 --port 0 --tls-port {port} --tls-cert-file cert.pem
            --tls-key-file key.pem --tls-auth-clients no --requirepass c4n4ry --appendonly yes""".split(),
                   ready="Ready to accept")
        client = redis.Redis("127.0.0.1", port, password="c4n4ry", ssl=True, ssl_ca_certs=self.folder / "cert.pem")
        self.addCleanup(client.close)
        url, trusted = f"rediss://:c4n4ry@127.0.0.1:{port}", '[routes.redis]\nca_file = "cert.pem"\n'
        self.route_to(url)
        self.assertIn("certificate", self.check(code=1))
        self.route_to(url.replace("c4n4ry", "c4n4ry2"), trusted)
        self.assertIn("auth_failed", self.check(code=1))
        self.route_to(url, trusted + 'stream = "{type}"')
        self.assertIn("depends on the event", self.check())
        self.assertIn("The stream out.a does not exist", self.check("--type", "out.a", code=1))
        client.xgroup_create("out.a", "readers", mkstream=True)
        self.assertIn("The stream out.a exists", self.check("--type", "out.a"))
        self.assertEqual(client.xlen("out.a"), 0)

        self.check("--type", "out.a", "--send")

        self.assertEqual([fields[b"postrider-test"] for _, fields in client.xrange("out.a")], [b"true"])

    def test_nats_needs_a_stream_for_the_subject(self):
        port = unused_port()
        self.serve(need("nats-server"), "-js", "-sd", ".", "-a", "127.0.0.1", "-p", str(port), ready="is ready")
        self.route_to(f"nats://127.0.0.1:{port}", '[routes.nats]\nsubject = "shop.events"')
        self.assertIn("No stream takes the subject shop.events", self.check(code=1))
        stream = json.dumps({"name": "shop", "subjects": ["shop.>"]})
        with socket.create_connection(("127.0.0.1", port), PATIENCE) as line, line.makefile() as replies:
            line.sendall(f"CONNECT {{}}\r\nSUB r 1\r\nPUB $JS.API.STREAM.CREATE.shop r {len(stream)}\r\n"
                         f"{stream}\r\n".encode())
            next(reply for reply in replies if reply.startswith("MSG"))

        self.assertIn("The stream shop takes the subject shop.events", self.check())
        self.check("--send")

    def test_mail_logs_in_and_names_the_sender_without_a_recipient(self):
        self.make_certificate()
        port = unused_port()
        self.serve(sys.executable, SOURCE / "tests/connectors/mail/smtp_server.py", str(port), ".", "starttls=1",
                   "certificate=cert.pem", "key=key.pem", "password=c4n4ry", ready="ready")
        for login, sender, code, expected in [("", "shop", 1, "auth_failed"),
                                              ("relay%40shop.example:c4n4ry2@", "shop", 1, "auth_failed"),
                                              ("relay%40shop.example:c4n4ry@", "from-553", 1, "553"),
                                              ("relay%40shop.example:c4n4ry@", "shop", 0, "accepted the login")]:
            self.route_to(f"smtp://{login}127.0.0.1:{port}",
                          f'keep_excerpts = true\n[routes.mail]\nfrom = "{sender}@shop.example"\nca_file = "cert.pem"')
            self.assertIn(expected, self.check(code=code))
        self.assertIn("was not delivered", self.check("--send", code=1))
        self.assertFalse((self.folder / "mails").exists())

        self.check("--send", "--payload", json.dumps({"to": "ann@shop.example", "subject": "Test", "text": "Hello"}))

        self.assertEqual(json.loads((self.folder / "mails").read_text())["subject"], "Test")
        refused = {"to": "rcpt-550@shop.example", "subject": "Test", "text": "Hello"}
        event = self.emit(type="out.a", payload=json.dumps(refused))
        self.cli("relay")
        self.assertIn("550 5.1.1 <rcpt-550@shop.example>", self.cli("events", "excerpts", event))

    def test_telegram_is_asked_who_the_bot_is(self):
        self.route_to("telegram:123:c4n4ry", f'[routes.telegram]\napi_url = "{self.receiver.url}"\nplain_http = true')
        self.assertIn("accepted the bot's token", self.check())
        self.receiver.status = 401
        self.assertIn("auth_failed", self.check(code=1))

    def test_the_api_tests_with_the_secrets_of_the_route_and_only_an_admin_sends(self):
        api = self.start("serve")
        operator = Client(api.url, self.tokens["operator"])

        self.assertEqual(operator.post("routes/orders/test").json["tests"][0]["status"], "ok")
        self.assertEqual(operator.post("routes/orders/test", send=True).status, 400)
        self.assertEqual(operator.post("routes/orders/send-test").status, 403)
        self.assertEqual(operator.post("routes/nobody/test").status, 422)
        self.assertEqual(api.post("routes/orders/send-test", payload="@postrider.toml").status, 400)
        self.assertEqual(self.receiver.accepted, [])
        self.assertTrue(api.post("routes/orders/send-test", payload="[2]").json["ok"])
        self.assertEqual(self.receiver.accepted, ["[2]"])
        self.receiver.status = 400
        self.assertFalse(api.post("routes/orders/send-test").json["ok"])
        self.assertEqual(operator.post("events/match").status, 400)
        self.assertEqual(operator.post("events/match", type="order.paid", header=["a=b"]).json,
                         {"ok": True, "tests": [], "matches": [{"route": "orders", "matches": True, "reason": ""}]})

    def test_routes_match_on_aggregate_type_and_headers_as_route_test_predicts(self):
        self.configure(BY_CONTENT)
        events = {}
        for kind, aggregate, headers, expected in [
            ("sale.made", "order", {"region": "eu", "tier": "gold"}, ["europe"]),
            ("sale.made", "refund", {"region": "uk", "tier": ""}, ["europe"]),
            ("sale.made", "order", {"region": "eu"}, []),
            ("sale.made", "order", {"region": "EU", "tier": "gold"}, []),
            ("sale.made", "invoice", {"region": "eu", "tier": "gold"}, []),
            ("sale.made", None, {"region": "eu", "tier": "gold"}, []),
            ("parcel.packed", None, {"region": "us"}, ["ship-us"]),
        ]:
            event = self.emit(type=kind, aggregate_type=aggregate, aggregate_id=aggregate and str(len(events)),
                              headers=json.dumps(headers))
            events[event] = expected
            flags = [f"--header={name}={value}" for name, value in headers.items()]
            flags += [f"--aggregate={aggregate}/1"] if aggregate else []
            for given in (["--event", event], ["--type", kind, *flags]):
                matches = self.cli_json("route", "test", *given)["matches"]
                self.assertEqual([each["route"] for each in matches if each["matches"]], expected, given)

        self.cli("relay")

        sent = [json.loads(line)["id"] for line in (self.folder / "europe.jsonl").read_text().splitlines()]
        self.assertEqual(sent, [event for event, routes in events.items() if routes == ["europe"]])
        self.assertEqual(self.sql("SELECT route FROM outbox_deliveries WHERE kind = 'job'"), [("ship-us",)])
        held = self.cli_json("events", "--state", "held")["events"]
        self.assertEqual({each["id"] for each in held}, {event for event, routes in events.items() if not routes})
        self.assertRegex(self.cli("route", "test", "--event", held[-1]["id"]), r"europe +no +The headers do not match")
        for event, expected in events.items():
            timeline = self.cli_json("events", "show", event)["timeline"]
            self.assertEqual([each["route"] for each in timeline if each["route"]], expected)

        self.configure(BY_CONTENT.replace(', "tier=*"', ""))
        self.cli("relay", "--drain")
        self.assertEqual(len((self.folder / "europe.jsonl").read_text().splitlines()), 3)

    def test_conditions_that_cannot_be_meant_are_refused(self):
        for written, meant, complaint in [("region = eu", "region=eu", "Write NAME=VALUE"),
                                          ("region", "region=eu", "Write NAME=VALUE"),
                                          ("region=e*", "region=eu", "exact value"),
                                          ("ord*", "refund", "exact types"),
                                          ("region=*", "region=us", "both create the job ship"),
                                          ("tier=gold", "region=us", "both create the job ship")]:
            self.configure(BY_CONTENT.replace(f'"{meant}"', f'"{written}"'))
            self.assertIn(complaint, self.cli("config", "check", code=78))
