"""The controls of the admin server, as docs/internals/controls.md numbers them."""

import concurrent.futures
import contextlib
import os
import re
import select
import signal
import ssl

from harness import PATIENCE, ROLES, Client, Deployment, eventually, need


def concrete(path):
    return path.format(id="01890a5d-ac96-774b-bcce-b302099a8057", name="orders")


def status_of_raw(client, request):
    with client.connect() as line:
        line.sendall(request)
        answer = line.makefile("rb").read()
    assert answer.count(b"HTTP/1.1 ") == 1, answer
    return int(answer.split()[1])


class Security(Deployment):
    def test_S1_an_address_beyond_loopback_needs_both_tls_and_tokens(self):
        self.run_program(need("openssl"), *"""req -x509 -nodes -newkey ec -subj /CN=localhost
            -pkeyopt ec_paramgen_curve:P-256 -keyout key.pem -out cert.pem""".split())
        tls = 'certificate_file = "cert.pem"\nkey_file = "key.pem"'
        for command in (["serve"], ["relay", "--loop"]):
            for address in ("0.0.0.0:0", "[::]:0"):
                self.assertIn("TLS and tokens", self.cli(*command, "--listen", address, code=78))
        self.configure(admin=tls)
        api = self.start("serve", "--listen", "0.0.0.0:0")
        self.assertRaises(OSError, api.get, "status")
        api.tls = ssl.create_default_context(cafile=self.folder / "cert.pem")
        self.assertEqual(api.get("status").status, 200)

        self.entries.clear()
        self.configure(admin=tls)
        self.assertIn("TLS and tokens", self.cli("serve", "--listen", "0.0.0.0:0", code=78))

    def test_S2_every_endpoint_refuses_bad_tokens_and_lower_roles(self):
        expired = self.add_token("gone", "--role", "admin", "--expires-in", "1ms")
        current = self.add_token("here", "--expires-in", "1d")
        participant = self.add_token("stock", "--role", "participant")
        self.configure()
        api = self.start("serve")
        stored_hash = self.entries[2].split(":")[2]
        for method, path, operation in api.endpoints():
            def status(token):
                return Client(api.url, token).request(method, concrete(path), "{}").status
            self.assertEqual(status(None), 401, path)
            for token in ("", "wrong", api.token[:-1], api.token + "0", expired, stored_hash):
                self.assertIn(status(token), (401, 429), path)
            replies = path.endswith("/replies")
            for role in ["viewer"] if replies else ROLES[:ROLES.index(operation["x-role"])]:
                self.assertEqual(status(self.tokens[role]), 403, path)
            self.assertEqual(status(participant) == 403, not replies, path)
        self.assertEqual(self.audit(), [])
        self.assertEqual(Client(api.url, current).get("status").status, 200)

    def test_S2_without_tokens_only_health_and_metrics_are_served(self):
        endpoints = self.start("serve").endpoints()
        self.entries.clear()
        self.configure()
        for command in (["serve"], ["relay", "--loop"]):
            api = self.start(*command)
            eventually(lambda api=api: {api.get(path).status for path in ("/healthz", "/readyz", "/metrics")} == {200})
            for method, path, _ in [("GET", "/", None), *(each for each in endpoints if each[1] != "/metrics")]:
                answer = api.request(method, concrete(path), "{}")
                self.assertEqual(answer.status, 403, path)
                self.assertRegex(answer.text, "postrider dashboard.*postrider token")
        self.assertEqual(self.start_dashboard()[2].get("events").status, 200)

    def test_S2_the_link_of_the_dashboard_is_an_operator_for_one_run_and_on_loopback_only(self):
        event = self.emit(payload="canary")
        self.configure("", 'hosts = ["example.org"]')
        self.environment["POSTRIDER_ADMIN_LISTEN"] = "0.0.0.0:0"
        process, _, api = self.start_dashboard()

        self.assertTrue(api.url.startswith("http://127.0.0.1:"))
        self.assertEqual(api.post(f"events/{event}/payload").json["payload"], "canary")
        self.assertEqual(api.post("events/emit", type="a").status, 403)
        for token in (None, self.tokens["admin"]):
            self.assertEqual(Client(api.url, token).get("status").status, 401)
        process.terminate()
        self.assertEqual(process.wait(), 0)
        self.assertEqual(Client(self.start_dashboard()[2].url, api.token).get("status").status, 401)
        self.assertIn("loopback", self.cli("dashboard", "--listen", "0.0.0.0:0", code=64))

    def test_S3_guesses_learn_nothing_and_get_429_without_locking_out_valid_tokens(self):
        expired = self.add_token("gone", "--expires-in", "1ms")
        self.configure()
        api = self.start("serve")
        guesser = Client(api.url, "wrong")
        self.assertEqual(guesser.get("status").text, Client(api.url, expired).get("status").text)

        statuses = [guesser.get("status").status for _ in range(19)]

        self.assertEqual(statuses, [401] * 18 + [429])
        self.assertEqual(api.get("status").status, 200)

    def test_S4_other_origins_forms_and_gets_change_nothing(self):
        api = self.start("serve")
        for headers, status in [({"Origin": "https://evil.example"}, 403),
                                ({"Origin": "null"}, 403),
                                ({"Origin": self.receiver.url}, 403),
                                ({"Sec-Fetch-Site": "same-site"}, 403),
                                ({"Content-Type": "text/plain"}, 415),
                                ({"Content-Type": "application/x-www-form-urlencoded"}, 415)]:
            self.assertEqual(api.request("POST", "routes/orders/pause", "{}", headers).status, status)
        with self.database() as database:
            before = database.execute("PRAGMA data_version").fetchall()
            for method, path, _ in api.endpoints():
                self.assertEqual(api.get(concrete(path)).status == 405, method == "POST", path)
            self.assertEqual(database.execute("PRAGMA data_version").fetchall(), before)
        self.assertEqual(self.audit(), [])
        self.assertTrue(api.request("POST", "routes/orders/pause", "{}", {"Origin": api.url}).json)

    def test_S5_a_foreign_host_name_is_refused(self):
        self.configure(admin='hosts = ["Outbox.example"]')
        api = self.start("serve")
        for path in ("/", "/metrics", "status"):
            for host in ("evil.example", "localhost.evil.example", "127.0.0.1.evil.example:80", ""):
                self.assertEqual(api.get(path, {"Host": host}).status, 421, host)
            for host in ("LOCALHOST:9", "[::1]", "[::1]:9", "127.0.0.1", "outbox.example:443"):
                self.assertEqual(api.get(path, {"Host": host}).status, 200, host)

    def test_S7_errors_are_never_html_and_a_404_echoes_nothing(self):
        api = self.start("serve")
        for text in ("<script>mark</script>", "%3Cmark%3E", "%0d%0aX-Mark:1", "%ffmark", "../mark"):
            for path in (f"/{text}", f"events/{text}", f"events?{text}=1", f"events?id={text}"):
                answer = api.get(path)
                self.assertIn(answer.status, (400, 404, 422), path)
                self.assertEqual(answer.headers["Content-Type"], "application/problem+json")
                self.assertNotIn("X-Mark", answer.headers)
                self.assertFalse(answer.status == 404 and "mark" in answer.text, path)

    def test_S8_every_response_forbids_framing_caching_and_sniffing(self):
        api = self.start("serve")
        for path in ("/", "/app.js", "/healthz", "/metrics", "/nothing", "status", "purge"):
            headers = api.get(path).headers
            self.assertRegex(headers["Content-Security-Policy"], "default-src 'none'.*frame-ancestors 'none'")
            self.assertNotIn("unsafe", headers["Content-Security-Policy"])
            self.assertEqual(headers["Cache-Control"], "no-store")
            self.assertEqual(headers["X-Content-Type-Options"], "nosniff")
            self.assertEqual(headers["Referrer-Policy"], "no-referrer")

    def test_S9_a_payload_is_shown_only_to_operators_and_only_once_it_is_audited(self):
        event = self.emit(payload="canary")
        url = self.start("serve").url
        viewer, operator = (Client(url, self.tokens[role]) for role in ROLES[:2])

        self.assertEqual(viewer.post(f"events/{event}/payload").status, 403)
        self.assertEqual(operator.get(f"events/{event}?payload=true").status, 400)
        self.assertEqual(operator.post(f"events/{event}/payload").json["payload"], "canary")
        self.assertEqual(self.audit(), [("the-operator", "payload_view", event, "")])

        self.sql("""CREATE TRIGGER no_audit BEFORE INSERT ON postrider_audit
                    BEGIN SELECT RAISE(ABORT, 'no'); END""")
        self.assertNotIn("canary", operator.post(f"events/{event}/payload").text)

    def test_S11_no_answer_and_no_log_line_holds_a_payload_a_secret_or_a_token(self):
        self.environment["TARGET"] = "file:canary.jsonl"
        self.configure('[[routes]]\nname = "copy"\nto = "${TARGET}"')
        letter = self.make_dead_letters(1, payload="canary", headers='{"a":"canary"}')[0]
        api = self.start("relay", "--loop", "--log-level", "debug")
        Client(api.url, "canary").get("status")

        seen = [api.get(path.format(id=id_, name=id_)).text for method, path, _ in api.endpoints()
                for id_ in (letter["id"], letter["event_id"]) if method == "GET"]
        self.entries.append(api.token)  # pasted in the place of its hash
        self.configure()
        seen += [api.log.read_text(), self.cli("serve", code=78)]

        self.assertNotRegex("".join(seen), f"canary|{api.token}")

    def test_a_request_cannot_reach_other_options_of_its_command(self):
        api = self.start("serve")
        for name in ("store", "config", "prefix", "operator", "format", "help"):
            self.assertEqual(api.post("routes/orders/pause", **{name: "x"}).status, 400)
        for name in ("--help", "-h", "--store=sqlite:x.db", "++", "--", "resume", "orders%00"):
            self.assertIn(api.post(f"routes/{name}/pause").status, (400, 422), name)
        for word in ("--all", "--", "++", "[]", "{}", "list"):
            self.assertIn(api.post("dead/retry", ids=[word], yes=True).status, (400, 422), word)

        api.post("routes/orders/pause", reason="x --operator=root")

        self.assertEqual(self.audit(), [("the-admin", "route_pause", "orders", "x --operator=root")])

    def test_S19_oversized_and_ambiguous_requests_are_refused(self):
        api = self.start("serve")
        start = b"GET /healthz HTTP/1.1\r\nHost: localhost\r\n"
        for rest, status in [(b"X: " + b"x" * 100_000, 431),
                             (b"X: x\r\n" * 5000 + b"\r\n", 431),
                             (b"Content-Length: 70000\r\n\r\n" + b"x" * 70_000, 413),
                             (b"Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", 400),
                             (b"Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n", 200),
                             (b"Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n", 400),
                             (b"Transfer-Encoding: chunked\r\n\r\n" + (b"3e8\r\n" + b"x" * 1000 + b"\r\n") * 70, 413),
                             (b"Content-Length: 1\r\nContent-Length: 2\r\n\r\nab", 400),
                             (b"Content-Length: 1\r\nContent-Length: 1\r\n\r\na", 400),
                             (b"X: x\nY: y\r\n\r\n", 400),
                             (b"\r\n" + start + b"\r\n", 200)]:
            self.assertEqual(status_of_raw(api, start + rest), status, rest[:60])

    def test_S19_slow_clients_neither_lock_others_out_nor_stay(self):
        self.environment["POSTRIDER_SECURITY_CORE_DUMPS"] = "true"  # or only root sees its descriptors
        api = self.start("serve")
        for _ in range(900):  # within the usual limit of 1024 descriptors
            line = self.enterContext(api.connect())
            line.sendall(b"GET / HTTP/1.1\r\nX: ")

        self.assertEqual(api.get("status").status, 200)
        self.assertLess(len(os.listdir(f"/proc/{api.process.pid}/fd")), 200)

        def is_cut_off_although_it_keeps_sending():
            with contextlib.suppress(OSError):
                line.send(b"x")
            return select.select([line], [], [], 0)[0]
        eventually(is_cut_off_although_it_keeps_sending, interval=0.2)

    def test_S20_commands_on_a_locked_database_starve_neither_health_nor_metrics(self):
        self.environment["POSTRIDER_RELAY_STORE_TIMEOUT"] = "5m"
        api = self.start("serve")
        with concurrent.futures.ThreadPoolExecutor(40) as pool, self.database() as database:
            database.execute("BEGIN EXCLUSIVE")
            calls = [pool.submit(api.post, "routes/orders/pause") for _ in range(40)]
            answers = concurrent.futures.as_completed(calls, PATIENCE)
            self.assertTrue(any("Too many requests" in each.result().text for each in answers))

            self.assertEqual(api.get("/healthz").status, 200)
            api.await_metric("sample_success", 1)
            self.assertFalse(all(each.done() for each in calls))
        self.assertEqual(api.stop(), 0)

    def test_S22_deeply_nested_json_is_refused(self):
        api = self.start("serve")
        body = '{"ids":' + "[" * 30_000 + "]" * 30_000 + "}"
        self.assertEqual(api.request("POST", "dead/retry", body).status, 400)

    def test_S27_a_bulk_change_needs_a_selection_and_a_yes(self):
        self.make_dead_letters(2)
        api = self.start("serve")
        for parameters in ({"yes": True}, {"all": True}, {"all": True, "yes": False},
                           {"route": "", "yes": True}, {"route": "orders", "ids": [], "yes": True}):
            self.assertEqual(api.post("dead/discard", **parameters).status, 400, parameters)
        self.assertEqual(api.post("dead/discard?dry_run=true", all=True, yes=True).status, 400)
        self.assertEqual(api.post("dead/discard", all=True, dry_run=True).json, {"matched": 2, "changed": 0})
        self.assertEqual(api.post("dead/discard", all=True, yes=True).json, {"matched": 2, "changed": 2})

    def test_S35_the_metrics_address_serves_nothing_else_and_no_label_comes_from_an_event(self):
        self.environment["POSTRIDER_METRICS_LISTEN"] = "127.0.0.1:0"
        self.receiver.status = self.receiver.REJECT
        scraper = Client(self.start("relay", "--loop").started["metrics"])
        for kind in ("order.marked", "marked"):
            self.emit(type=kind, aggregate_type="marked", aggregate_id=kind, payload="canary")
        scraper.await_metric('dead_letters_total{route="orders"}', 1)
        scraper.await_metric("held_events", 1)

        self.assertNotRegex(" ".join(scraper.metrics()), "canary|marked|[0-9a-f]{8}-")
        for path in ("/", "status", "events"):
            self.assertEqual(scraper.get(path).status, 404)

    def test_S35_metrics_beyond_loopback_need_a_token_and_health_does_not(self):
        self.environment |= {f"POSTRIDER_METRICS_{key}": "0.0.0.0:0" for key in ("LISTEN", "WORKER_LISTEN")}
        commands = (["worker", "--queue", "parcels", "--exec", "true"], ["serve"])
        for command in commands:
            daemon = self.start(*command)
            url = daemon.started["metrics"]
            for token, status in [(None, 401), ("wrong", 401), (self.tokens["viewer"], 200)]:
                self.assertEqual(Client(url, token).get("/metrics").status, status)
            self.assertEqual(Client(url).get("/healthz").status, 200)

        del self.entries[0]
        self.configure()
        eventually(lambda: daemon.process.send_signal(signal.SIGHUP)
                   or Client(url, self.tokens["viewer"]).get("/metrics").status == 401)

        self.entries.clear()
        self.configure()
        for command in commands:
            self.assertIn("needs a token", self.cli(*command, code=78))
        self.environment["POSTRIDER_METRICS_ANONYMOUS"] = "true"
        self.assertEqual(Client(self.start("serve").started["metrics"]).get("/metrics").status, 200)

    def test_S36_strangers_learn_neither_version_nor_database_errors(self):
        self.environment["POSTRIDER_STORE"] = "sqlite:missing.db"
        api = self.start("serve")
        version = api.get("openapi.json").json["info"]["version"]
        eventually(lambda: "database" in api.get("/readyz").text)
        for path in ("/", "/readyz", "/healthz", "/metrics", "/x", "version", "openapi.json", "status"):
            answer = Client(api.url).get(path)
            self.assertNotRegex(f"{answer.headers}{answer.text}", f"(?i){re.escape(version)}|missing|sqlite|beast")
