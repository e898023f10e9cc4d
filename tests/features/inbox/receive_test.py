"""`postrider receive` with signed webhooks: duplicates, order, retries, dead letters, and each kind of handler."""

import concurrent.futures
import http.server
import json
import os
import socket
import subprocess
import sys
import threading

from support import BUILD, HERE, PROGRAM, SOURCE, TIMEOUT, ProgramTest, post_webhook

STDIO = ["--stdio", sys.executable, "-B", str(HERE / "message_handler.py")]


def run(*words):
    return subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True, timeout=3 * TIMEOUT).stdout


class ReceiveTest(ProgramTest):
    def start_server(self, name):
        script, folder = SOURCE / "scripts/servers" / name, self.folder / name
        url = run(script, "start", folder).split()[0]
        self.addCleanup(run, script, "stop", folder)
        return url

    def attempts(self):
        path = self.folder / "attempts"
        return [json.loads(line) for line in path.read_text().split("\n")[:-1]] if path.exists() else []

    def attempted(self):
        return [each["event"]["id"] for each in self.attempts()]

    def stored(self, status=None):
        return self.cli_json("inbox", "list", *(["--status", status] if status else []))["messages"]

    def execute(self, statement):
        """Returns the first value of the result, if there is one."""
        rows = self.sql(statement)
        return rows[0][0] if rows else None

    def count(self, rows):
        return int(self.execute(f"SELECT count(*) FROM {rows}"))

    def await_empty_inbox(self):
        self.eventually(lambda: not self.stored())

    def post(self, url, message_id, aggregate=None, **wish):
        headers = {"postrider-type": "order.placed"}
        if aggregate:
            headers |= {"postrider-aggregate-type": "order", "postrider-aggregate-id": aggregate}
        self.assertEqual(post_webhook(url, message_id, json.dumps(wish).encode(), headers), 200)


class EveryStore:
    def test_duplicates_order_retries_and_dead_letters(self):
        receiver, url = self.listen("--retry-delays", "10ms,10ms", *STDIO)
        self.post(url, "a1", "a", retries=1)
        self.post(url, "a2", "a", fail_without="fix")
        self.post(url, "a3", "a")
        self.post(url, "b1", "b")
        dead = self.eventually(lambda: self.stored("failed"))[0]
        self.eventually(lambda: len(self.stored()) == 2)
        self.assertEqual((dead["message_id"], dead["failure_code"]), ("a2", "refused"))
        self.assertEqual(sorted(self.attempted()), ["a1", "a1", "a2", "b1"])

        (self.folder / "fix").touch()
        self.cli("inbox", "retry", str(dead["id"]))
        self.await_empty_inbox()
        self.post(url, "a1", "a", retries=1)
        self.post(url, "b1", "b", other="content")

        self.assertEqual([each["failure_code"] for each in self.stored()], ["content_conflict"])
        self.assertEqual([each for each in self.attempted() if each != "b1"], ["a1", "a1", "a2", "a2", "a3"])
        self.assertEqual(receiver.stop(), 0)
        self.assertEqual(receiver.records("receiver_stopped")[0]["processed"], 4)

    def test_a_dead_letter_says_why_and_its_line_goes_on_after_a_discard_or_a_manual_delete(self):
        receiver, url = self.listen(*STDIO)
        for aggregate in "ab":
            self.post(url, f"{aggregate}1", aggregate, fail_without="fix")
            self.post(url, f"{aggregate}2", aggregate)
            self.post(url, f"{aggregate}3", aggregate)
        self.assertRegex(self.await_record(receiver, "delivery_failed", 2)["detail"], "message [ab]1 ")
        first = self.stored("failed")[0]
        self.assertEqual(self.cli_json("inbox", "show", first["id"])["failure_detail"], "the file is missing")
        self.eventually(lambda: self.count("inbox_messages WHERE available_at > '2100-01-01'") == 4)
        self.cli("check", code=1)
        (backlog,) = [each for each in self.cli_json("status")["backlogs"] if each["feature"] == "inbox"]
        self.assertEqual((backlog["name"], backlog["failed"], backlog["waiting"]), ("billing/webhook", 2, 4))
        self.assertEqual(self.cli_json("inbox", "status")["consumers"][0]["behind"], 4)

        self.cli("inbox", "discard", first["id"])
        self.execute("DELETE FROM inbox_messages WHERE message_id = 'b1'")

        self.await_empty_inbox()
        self.assertEqual(sorted(self.attempted(), key=lambda each: each[0]), ["a1", "a2", "a3", "b1", "b2", "b3"])
        self.eventually(lambda: [each["processed"] for each in self.cli_json("inbox", "status")["receivers"]] == [4])

    def test_a_message_without_a_handler_waits_with_its_key_and_uses_no_attempt(self):
        _, url = self.listen(*STDIO)
        self.post(url, "a1", "a", unknown_without="fix")
        self.post(url, "a2", "a")
        self.eventually(lambda: [each["failure_code"] for each in self.stored()] == ["no_handler", "behind"])
        self.assertEqual(self.count("inbox_messages WHERE attempts = 0"), 2)
        (self.folder / "fix").touch()

        self.cli("inbox", "retry", str(self.stored()[0]["id"]))

        self.await_empty_inbox()
        self.assertEqual(self.attempted(), ["a1", "a1", "a2"])

    def listen_as(self, consumer, *words):
        receiver = self.spawn(PROGRAM, "receive", "--listen", "127.0.0.1:0", "--consumer", consumer, *words, *STDIO)
        return receiver, self.await_record(receiver, "receiver_started")["from"]

    def test_a_declared_rename_repeats_nothing_and_another_is_warned_of(self):
        old, old_url = self.listen_as("billing")
        new, new_url = self.listen_as("invoices", "--renamed-from", "billing")
        for url, message in ((old_url, "1"), (new_url, "1"), (new_url, "2"), (old_url, "2")):
            self.post(url, message)
            self.await_empty_inbox()
        self.assertEqual(self.attempted(), ["1", "2"])
        self.assertEqual((old.stop(), new.stop(), new.records("consumer_name_new")), (0, 0, []))

        for warnings in (1, 0):  # A second consumer is new only once.
            other, _ = self.listen_as("invoices")
            self.eventually(lambda: self.count("inbox_receivers WHERE state = 'up'"))
            other.stop()
            self.assertEqual(other.output().count("--renamed-from to 'billing'"), warnings)
        self.assertEqual(self.count("inbox_receivers"), 2)
        self.cli("check")

    def test_a_stored_message_belongs_to_its_queue(self):
        self.environment["POSTRIDER_RECEIVE_INBOX_QUEUE"] = "payments"
        payments, url = self.listen(*STDIO)
        self.post(url, "payment", "7", fail_without="fix")
        dead = self.eventually(lambda: self.stored("failed"))[0]
        self.assertEqual((dead["source"], dead["queue"]), ("default", "payments"))
        payments.stop()
        self.environment["POSTRIDER_RECEIVE_INBOX_QUEUE"] = "parcels"
        self.cli("inbox", "retry", dead["id"])

        _, url = self.listen(*STDIO)
        self.post(url, "parcel", "7")

        self.eventually(lambda: len(self.stored()) == 1)
        self.assertEqual(self.attempted(), ["payment", "parcel"])

    def test_messages_that_were_stored_without_a_queue_keep_their_place(self):
        receiver, url = self.listen(*STDIO)
        self.post(url, "a1", "a", fail_without="fix")
        self.post(url, "a2", "a")
        dead = self.eventually(lambda: self.stored("failed"))[0]
        receiver.stop()
        self.execute("UPDATE inbox_messages SET source = 'default', available_at = received_at")

        _, url = self.listen(*STDIO)
        self.post(url, "a3", "a")
        self.eventually(lambda: self.count("inbox_messages WHERE available_at > '2100-01-01'") == 2)
        (self.folder / "fix").touch()
        self.cli("inbox", "retry", dead["id"])

        self.await_empty_inbox()
        self.assertEqual(self.attempted(), ["a1", "a1", "a2", "a3"])

    def test_a_success_is_not_repeated_while_its_receipt_cannot_be_written(self):
        receiver, url = self.listen("--retry-delays", "none", *STDIO)
        self.post(url, "a1", "a", until="go")
        self.post(url, "a2", "a")
        self.eventually(self.attempts)
        self.execute("ALTER TABLE inbox_receipts RENAME TO away")
        (self.folder / "go").touch()
        self.await_record(receiver, "store_failed")

        self.execute("ALTER TABLE away RENAME TO inbox_receipts")

        self.await_empty_inbox()
        self.assertEqual(self.attempted(), ["a1", "a2"])


class OnServer:
    """A subclass has `SERVER`, and `client`, which returns the start of a command line and of a URL."""

    def create_store(self):
        address = BUILD / "tests/servers" / self.SERVER / "address"
        if not address.exists():
            self.skipTest(f"the fixture {self.SERVER}_up of CTest holds no server")
        shell, url = self.client(address.read_text().split()[-1])
        name = f"receive_{os.getpid()}"
        subprocess.run([*shell, f"CREATE DATABASE {name}"], check=True, capture_output=True)
        self.addCleanup(subprocess.run, [*shell, f"DROP DATABASE {name}"], check=True, capture_output=True)
        self.shell = self.client(address.read_text().split()[-1], name)[0]
        return f"{url}/{name}"

    def execute(self, statement):
        return subprocess.run([*self.shell, statement], check=True, capture_output=True, text=True).stdout


class OnPostgres(OnServer):
    SERVER = "postgres"

    def client(self, port, database="postgres"):
        url = f"postgresql://postgres@127.0.0.1:{port}"
        return ["psql", f"{url}/{database}", "-XAtc"], url


class Postgres(EveryStore, OnPostgres, ReceiveTest):
    pass


class OnMariadb(OnServer):
    SERVER = "mariadb"

    def client(self, port, database="information_schema"):
        return (["mariadb", "--no-defaults", "-utester", "-h127.0.0.1", f"-P{port}", database, "-Ne"],
                f"{self.SERVER}://tester@127.0.0.1:{port}")


class Mariadb(EveryStore, OnMariadb, ReceiveTest):
    pass


class Mysql(Mariadb):
    SERVER = "mysql"


class LargeOnMariadb(OnMariadb, ReceiveTest):
    def test_a_message_above_max_allowed_packet_is_stored_whole_and_stops_nothing_else(self):
        fill = "0123456" * (int(self.execute("SELECT @@max_allowed_packet")) // 7)
        large = json.dumps({"fail_without": "fix", "fill": fill})
        url = self.start_server("redis")

        def redis(*words, last=None):
            subprocess.run(["redis-cli", "-u", url, *(["-x"] if last else []), *words], input=last, text=True,
                           check=True, capture_output=True)

        redis("XGROUP", "CREATE", "orders", "billing", "0", "MKSTREAM")
        for name, key, payload in [("large", "a", large), ("behind", "a", "{}"), ("other", "b", "{}")]:
            redis("XADD", "orders", "*", "postrider-id", name, "ce_partitionkey", key, "payload", last=payload)
        self.spawn(PROGRAM, "receive", "--from", url, "--from-queue", "orders", "--consumer", "billing", *STDIO)

        self.eventually(lambda: (self.count("inbox_receipts"), self.count("inbox_messages")) == (1, 2))
        (dead,) = self.stored("failed")
        self.assertEqual((dead["message_id"], dead["failure_detail"]), ("large", "the file is missing"))
        (self.folder / "fix").touch()
        (self.folder / "attempts").unlink()
        self.cli("inbox", "retry", dead["id"])

        self.await_empty_inbox()
        first, second = (each["event"] for each in self.attempts())
        self.assertTrue(first["payload"] == large)
        self.assertEqual((first["topic"], second["id"], self.count("inbox_parts")), ("orders", "behind", 0))


class LargeOnMysql(LargeOnMariadb):
    SERVER = "mysql"


class Sqlite(EveryStore, ReceiveTest):
    def test_only_signed_requests_with_an_id_are_accepted(self):
        _, url = self.listen(*STDIO)
        self.assertEqual(post_webhook(url, "m", b"{}", key=b"another key"), 401)
        self.assertEqual(post_webhook(url, "m", b"{}", age=600), 401)
        self.assertEqual(post_webhook(url, "", b"{}"), 400)
        body = json.dumps({"type": "invoice.paid", "text": "x" * 500_000}).encode()
        self.assertEqual(post_webhook(url, "m", body, {"Authorization": "Bearer x", "postrider-id": "forged"}), 200)

        self.await_empty_inbox()
        (event,) = [each["event"] for each in self.attempts()]
        self.assertEqual((event["id"], event["type"], event["payload"].encode()), ("m", "invoice.paid", body))
        self.assertEqual(sorted(event["headers"]), ["webhook-id", "webhook-timestamp"])

    def test_the_header_names_of_svix_and_chunked_bodies_are_accepted(self):
        _, url = self.listen(*STDIO)
        self.assertEqual(post_webhook(url, "m", b"{}", prefix="svix", key=b"another key"), 401)
        self.assertEqual(post_webhook(url, "m", b"0\r\n\r\n", {"Transfer-Encoding": "gzip, chunked"}), 400)
        self.assertEqual(post_webhook(url, "m", b'{"type":"invoice.paid"}', prefix="svix", chunked=True), 200)

        event = self.eventually(self.attempts)[0]["event"]
        self.assertEqual((event["id"], event["type"], event["topic"]), ("m", "invoice.paid", "/hooks"))
        self.assertEqual(sorted(event["headers"]), ["svix-id", "svix-timestamp"])

    def test_a_sender_that_expects_100_continue_is_asked_for_its_body(self):
        _, url = self.listen(*STDIO)
        port = int(url.split(":")[2].split("/")[0])
        for length, status in [(2, b"100"), (5 << 20, b"413")]:
            with socket.create_connection(("127.0.0.1", port), TIMEOUT) as line, line.makefile("rb") as answer:
                line.sendall(b"POST / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: %d\r\n\r\n" % length)
                self.assertEqual(answer.readline().split()[1], status)

        self.assertEqual(post_webhook(url, "m", b"[1]", {"Expect": "100-continue"}), 200)
        self.assertEqual(self.eventually(self.attempts)[0]["event"]["payload"], "[1]")

    def test_webhooks_are_stored_while_every_handler_is_busy(self):
        _, url = self.listen("--concurrency", "1", *STDIO)
        self.post(url, "0", "a", until="go")
        self.eventually(self.attempts)
        for number in range(1, 12):
            self.post(url, str(number), "a" if number % 2 else None)
        self.assertEqual((len(self.stored()), self.attempted()), (12, ["0"]))
        (self.folder / "go").touch()

        self.await_empty_inbox()
        self.assertEqual([each for each in map(int, self.attempted()) if each % 2], [1, 3, 5, 7, 9, 11])

    def test_another_consumer_does_not_inherit_the_former_name_in_a_shared_file(self):
        file = self.folder / "shared.toml"
        file.write_text('[receive]\nconsumer = "invoices"\nrenamed_from = "billing"\n')
        other = self.spawn(PROGRAM, "receive", "--config", file, "--listen=127.0.0.1:0", "--consumer=search", *STDIO)
        self.assertEqual(other.wait(), 78)
        self.assertIn("'search' would share its receipts", other.output())

    def test_a_crashed_receiver_is_missed_until_another_replaces_it_and_a_stopped_one_is_not(self):
        def states():
            return [each["state"] for each in self.cli_json("inbox", "status")["receivers"]]

        receiver, _ = self.listen(*STDIO)
        self.eventually(lambda: states() == ["up"])
        receiver.kill()
        self.execute("UPDATE inbox_receivers SET reported_at = strftime('%Y-%m-%dT%H:%M:%f000Z', 'now', '-1 hour')")
        self.assertEqual(states(), ["silent"])
        self.cli("check", code=1)

        receiver, _ = self.listen(*STDIO)
        self.eventually(lambda: states() == ["up"])
        self.assertEqual(receiver.stop(), 0)
        self.assertEqual(states(), [])
        self.cli("check")

    def test_check_fails_if_messages_wait_while_every_receiver_stands_by(self):
        def report(name, state, lag):
            self.execute(f"""REPLACE INTO inbox_receivers VALUES ('{name}', 'crm', 'amqp:orders', 'host/1', '{state}',
                'It stands by.', '2020-01-01T00:00:00.000000Z', {lag}, 0, 0, 0, NULL,
                strftime('%Y-%m-%dT%H:%M:%f000Z', 'now'))""")

        report("a", "standby", lag=0)
        self.cli("check")
        report("a", "standby", lag=19)
        self.cli("check", code=1)
        report("b", "up", lag=19)
        self.cli("check")

    def test_a_receipt_that_the_database_refuses_stops_nothing_else_and_repeats_nothing(self):
        self.execute("CREATE TRIGGER refuse BEFORE INSERT ON inbox_receipts WHEN new.message_id = 'bad' "
                     "BEGIN SELECT raise(ABORT, 'refused'); END")
        _, url = self.listen("--retry-delays", "10ms,10ms", *STDIO)
        self.post(url, "bad")
        self.eventually(lambda: self.stored("failed"))
        self.post(url, "good")

        self.eventually(lambda: self.count("inbox_receipts") == 1)
        self.assertEqual(self.attempted(), ["bad", "good"])

    def test_an_early_signal_lets_its_start_pass_and_an_edited_saga_needs_a_new_version(self):
        def orchestrate(version, timeout):
            (self.folder / "sagas.toml").write_text(
                f'[[sagas]]\nname = "ship"\nversion = {version}\nstarted_by = "order.placed"\nkey = "order"\n'
                f'[[sagas.steps]]\nname = "packing"\nsignal = "parcel.packed"\ntimeout = "{timeout}"\n')
            return self.listen("--retry-delays", ",".join(["200ms"] * 100), "--sagas", self.folder / "sagas.toml")

        def post(kind, order):
            headers = {"postrider-type": kind, "postrider-aggregate-type": "order", "postrider-aggregate-id": order}
            self.assertEqual(post_webhook(url, kind + order, json.dumps({"order": order}).encode(), headers), 200)

        receiver, url = orchestrate(1, "1h")
        post("parcel.packed", "7")
        post("order.placed", "7")
        self.eventually(lambda: self.count("saga_instances WHERE state = 'completed'"))
        receiver.stop()

        receiver, url = orchestrate(1, "2h")
        post("order.placed", "8")
        self.eventually(lambda: any("new version" in each["failure_detail"] for each in self.stored()))
        receiver.stop()
        self.assertEqual(self.count("saga_instances"), 1)

        orchestrate(2, "2h")
        self.eventually(lambda: self.count("saga_instances WHERE version = 2"))

    def test_a_relay_delivers_the_record_of_a_job(self):
        _, url = self.listen(*STDIO)
        (self.folder / "relay.toml").write_text(f"""
            [[routes]]
            name = "hook"
            events = ["*"]
            to = "{url}"
            http = {{ secrets = ["${{POSTRIDER_RECEIVE_WEBHOOK_SECRETS}}"], plain_http = true, allow = ["127.0.0.1"] }}
            """)
        self.cli("emit", "--type", "order.placed", "--aggregate", "order/\u00e4 100%", "--payload", "{}",
                 "--header", "tenant=\u00f6")
        self.cli("relay", "--config", self.folder / "relay.toml")

        event = self.eventually(self.attempts)[0]["event"]
        self.assertEqual((event["seq"], event["aggregate_id"], event["headers"]["tenant"]),
                         ("1", "\u00e4 100%", "\u00f6"))

    def test_a_receipt_that_the_handler_wrote_before_it_crashed_counts(self):
        receiver, url = self.listen("--retry-delays", "10ms", *STDIO)
        self.post(url, "committed", "a", receipt=True)
        self.post(url, "crashed", "a", receipt=True, crash=True)
        self.post(url, "next", "a")

        self.await_empty_inbox()
        self.assertEqual(self.attempted(), ["committed", "crashed", "next"])
        self.assertEqual(receiver.records("store_failed"), [])

    def test_copies_that_arrive_together_at_two_receivers_run_once(self):
        urls = [self.listen(*STDIO)[1] for _ in range(2)]
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda url: self.post(url, "m", until="go"), urls * 4))
        self.eventually(self.attempts)
        (self.folder / "go").touch()

        self.await_empty_inbox()
        self.assertEqual(self.attempted(), ["m"])

    def test_exec_gets_the_record_and_the_receipt(self):
        script = 'cat > "$0"; echo "$POSTRIDER_EVENT_ID $POSTRIDER_CONSUMER $POSTRIDER_CONTENT_HASH" >> "$0"'
        _, url = self.listen("--exec", "sh", "-c", script, self.folder / "got")
        self.post(url, "msg_1")

        self.await_empty_inbox()
        record, variables = (self.folder / "got").read_text().splitlines()
        self.assertEqual(json.loads(record)["id"], "msg_1")
        self.assertEqual(variables, f"msg_1 billing {self.sql('SELECT content_hash FROM inbox_receipts')[0][0].hex()}")

    def test_an_endpoint_that_is_down_uses_no_attempt(self):
        requests = []

        class Endpoint(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                record = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                requests.append((record["id"], self.headers["Postrider-Consumer"]))
                self.send_response_only(204)
                self.end_headers()

        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Endpoint, bind_and_activate=False))
        server.server_bind()
        receiver, url = self.listen("--retry-delays", "none", "--http", f"http://127.0.0.1:{server.server_port}")
        self.post(url, "m")
        self.await_record(receiver, "handler_unavailable")

        server.server_activate()
        threading.Thread(target=server.handle_request, daemon=True).start()

        self.await_empty_inbox()
        self.assertEqual(requests, [("m", "billing")])

    def test_sagas_start_get_replies_and_pass_on_the_trace(self):
        _, url = self.listen("--sagas", SOURCE / "examples/python/declared_saga/sagas.toml")
        trace = {"traceparent": "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01", "tracestate": "a=b"}

        def command(kind):
            found = self.eventually(lambda: self.sql("SELECT headers FROM outbox_events WHERE type = ?", kind))
            return json.loads(found[0][0])

        self.assertEqual(post_webhook(url, "start", b'{"order": 1}', {"postrider-type": "order.placed"} | trace), 200)
        reserve = command("stock.reserve")
        reply = {"postrider-type": reserve["saga-reply-type"], "saga-id": reserve["saga-id"],
                 "saga-command-id": reserve["saga-command-id"], "saga-answer": "ok"}
        self.assertEqual(post_webhook(url, "reply", b"{}", reply), 200)

        for headers in (reserve, command("payment.charge")):
            self.assertEqual(headers | trace, headers)

    def test_unusable_settings_are_explained(self):
        with socket.create_server(("127.0.0.1", 0)) as taken:
            for words, code, message in [
                    ("--consumer c --listen 127.0.0.1:0", 64, "--stdio CMD or --sagas FILE"),
                    ("--listen 127.0.0.1:0 --exec true", 78, "--consumer NAME"),
                    ("--consumer c --listen 127.0.0.1:0 --id-from json:id --exec true", 78, "json:/POINTER"),
                    ("--consumer c --listen 127.0.0.1:0 --share-transactions * --exec true", 78, "needs PostgreSQL"),
                    ("--consumer c --exec true", 78, "either --from URL or --listen"),
                    ("--consumer c --from ftp://127.0.0.1 --exec true", 78, "kafka://"),
                    ("--consumer c --from amqp://127.0.0.1 --exec true", 78, "--from-queue"),
                    (f"--consumer c --listen 127.0.0.1:{taken.getsockname()[1]} --exec true", 69, "cannot listen"),
                    ("--consumer c --listen 127.0.0.1:0 --prefix other_ --exec true", 78, "migrate")]:
                self.assertIn(message, self.cli("receive", *words.split(), code=code))
        del self.environment["POSTRIDER_RECEIVE_WEBHOOK_SECRETS"]
        unsigned = self.spawn(PROGRAM, "receive", "--consumer", "c", "--listen", "127.0.0.1:0", "--exec", "true")
        self.assertEqual(unsigned.wait(), 78)
